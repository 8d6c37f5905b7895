//! What a request node needs of each resource. It may depend on the container node that takes it,
//! as the time for a task depends on the speed of a robot.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{ContainerId, Demand, Expression, Resource, WHOLE};

/// The most that one request node or task may need of a resource.
pub const MAX_DEMAND: f64 = 1e9;

/// What a request node needs of one resource.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Amount {
    /// The same on every container node, in millionths.
    Fixed(u64),
    /// A formula over the attributes of the container node and `request.NAME`, in whole amounts.
    Formula(Arc<Expression>),
    /// A table, in millionths. A container node that is missing from it cannot take the request
    /// node.
    ByNode(Arc<BTreeMap<ContainerId, u64>>),
}

/// The demands of a request node as the scenario states them, by the position of the resource.
/// [`RequestNode::demand_on`](crate::RequestNode::demand_on) works them out for one container node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct DemandSpec(Vec<Option<Amount>>);

impl DemandSpec {
    /// The demand for a resource; `None` if none is stated, which counts as 0.
    pub fn get(&self, resource: usize) -> Option<&Amount> {
        self.0.get(resource)?.as_ref()
    }

    /// States the demand for a resource.
    pub fn set(&mut self, resource: usize, amount: Amount) {
        if self.0.len() <= resource {
            self.0.resize(resource + 1, None);
        }
        self.0[resource] = Some(amount);
    }

    /// Whether it needs nothing, wherever it is.
    pub fn is_zero(&self) -> bool {
        let mut amounts = self.0.iter().flatten();
        amounts.all(|amount| matches!(amount, Amount::Fixed(0)))
    }

    /// The demand, if it is the same on every container node.
    pub fn fixed(&self) -> Option<Demand> {
        let amounts = self.0.iter().map(|amount| match amount {
            None => Some(0),
            Some(Amount::Fixed(amount)) => Some(*amount),
            Some(Amount::Formula(_) | Amount::ByNode(_)) => None,
        });
        amounts.collect()
    }

    /// The formulas among the demands.
    pub fn formulas(&self) -> impl Iterator<Item = &Expression> {
        self.0.iter().filter_map(|amount| match amount {
            Some(Amount::Formula(formula)) => Some(&**formula),
            _ => None,
        })
    }
}

/// The same demand on every container node.
impl From<Demand> for DemandSpec {
    fn from(demand: Demand) -> Self {
        let stated = |amount| (amount > 0).then_some(Amount::Fixed(amount));
        Self(demand.into_iter().map(stated).collect())
    }
}

/// Why a number is not a valid demand.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DemandError {
    /// It is negative, too large, or not finite.
    #[error("a demand is a number from 0 to {MAX_DEMAND:e}")]
    OutOfRange,
    /// It is above 1 and not an integer, and the resource comes in units.
    #[error("it comes in units: a demand is a fraction of one unit, or an integer")]
    SplitsUnits,
}

impl Resource {
    /// Converts a demand for this resource to millionths.
    ///
    /// # Errors
    /// When the number is not a valid demand.
    pub fn demand(&self, amount: f64) -> Result<u64, DemandError> {
        if !(0.0..=MAX_DEMAND).contains(&amount) {
            return Err(DemandError::OutOfRange);
        }
        if self.in_units && amount > 1.0 && amount.fract() != 0.0 {
            return Err(DemandError::SplitsUnits);
        }
        // It is rounded down, so that six tasks that need a sixth each fit together. The hundredth
        // makes up for errors of floats.
        Ok((amount * WHOLE as f64 + 0.01) as u64)
    }
}
