//! The formula `link_cost`: what one link costs on the path of one edge.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::time::MILLISECOND;
use crate::{ContainerId, Credits, Demand, Expression, LinkOffer, WHOLE};

/// A formula for the cost of a link, in credits.
///
/// It can read `demand.NAME` of the request edge, and of the link its attributes, its `latency` in
/// milliseconds, and `free.NAME` as it was offered, before any edge of the request took from it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LinkCost {
    formula: Expression,
    /// The names of the resources of links.
    resources: Vec<Arc<str>>,
}

/// A formula reads a resource that links do not have.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("unknown resource of edges `{0}`")]
pub struct UnknownResource(pub String);

/// Why a link has no valid cost for an edge.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum LinkCostError {
    /// The formula reads an attribute that the link lacks, or that is not a number.
    #[error("the link lacks a number that `link_cost` needs")]
    Missing,
    /// The cost is below 0.
    #[error("the cost of the link is negative")]
    Negative,
    /// The cost is finite, but exceeds [`Credits::LIMIT`].
    #[error("the cost of the link is out of range")]
    OutOfRange,
    /// The cost is infinite or undefined, as after a division by zero.
    #[error("the cost of the link is not finite")]
    NotFinite,
}

/// What a name in the formula stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Input<'n> {
    Demand(&'n str),
    Free(&'n str),
    Latency,
    Attribute(&'n str),
}

impl<'n> Input<'n> {
    fn of(name: &'n str) -> Self {
        match name.split_once('.') {
            Some(("demand", resource)) => Self::Demand(resource),
            Some(("free", resource)) => Self::Free(resource),
            None if name == "latency" => Self::Latency,
            _ => Self::Attribute(name),
        }
    }
}

impl LinkCost {
    /// Binds a formula to the names of the resources of links.
    ///
    /// # Errors
    /// When it reads `demand.NAME` or `free.NAME` of another resource.
    pub fn new(formula: Expression, resources: &[Arc<str>]) -> Result<Self, UnknownResource> {
        let cost = Self {
            formula,
            resources: resources.to_vec(),
        };
        for input in cost.inputs() {
            if let Input::Demand(resource) | Input::Free(resource) = input
                && cost.position(resource).is_none()
            {
                return Err(UnknownResource(resource.to_owned()));
            }
        }
        Ok(cost)
    }

    /// The formula.
    pub fn formula(&self) -> &Expression {
        &self.formula
    }

    /// Whether it reads the latency of the link.
    pub fn reads_latency(&self) -> bool {
        self.inputs().any(|input| input == Input::Latency)
    }

    /// Whether it reads what the link has free.
    pub fn reads_free(&self) -> bool {
        self.inputs().any(|input| matches!(input, Input::Free(_)))
    }

    /// The attributes of the link that it reads.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        self.inputs().filter_map(|input| match input {
            Input::Attribute(name) => Some(name),
            _ => None,
        })
    }

    /// The cost of a link for an edge with this demand, which is in millionths, on a path that
    /// enters the link at `start`.
    ///
    /// # Errors
    /// When the result is missing, negative or out of range.
    pub fn evaluate(
        &self,
        demand: &Demand,
        link: &LinkOffer,
        start: ContainerId,
    ) -> Result<Credits, LinkCostError> {
        let amount = |amounts: &Demand, resource: &str| {
            let millionths = amounts.get(self.position(resource)?).copied();
            Some(millionths.unwrap_or(0) as f64 / WHOLE as f64)
        };
        let value = |name: &str| match Input::of(name) {
            Input::Demand(resource) => amount(demand, resource),
            Input::Free(resource) => amount(&link.free, resource),
            Input::Latency => Some(link.latency_from(start) as f64 / MILLISECOND as f64),
            Input::Attribute(name) => link.attribute(name)?.in_formula(),
        };
        let cost = self.formula.evaluate_with(f64::NAN, value);
        let cost = cost.ok_or(LinkCostError::Missing)?;
        match Credits::from_f64(cost) {
            Some(credits) if credits >= Credits::ZERO => Ok(credits),
            _ if cost < 0.0 => Err(LinkCostError::Negative),
            _ if cost.is_finite() => Err(LinkCostError::OutOfRange),
            _ => Err(LinkCostError::NotFinite),
        }
    }

    fn inputs(&self) -> impl Iterator<Item = Input<'_>> {
        self.formula.attributes().iter().map(|name| Input::of(name))
    }

    fn position(&self, resource: &str) -> Option<usize> {
        self.resources.iter().position(|name| **name == *resource)
    }
}
