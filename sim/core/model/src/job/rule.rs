//! Scoring rules: what a node bids for a job, given its free capacity.
//!
//! | rule | credits | source |
//! |---|---|---|
//! | `random` | random, for each job and node | |
//! | `best_fit` | the less is left free, the better | the study below |
//! | `spread` | the more is left free, the better | `LeastAllocated` of the Kubernetes scheduler |
//! | `least_allocated`, `most_allocated` | the emptier, or the fuller, the better, by `cpu` and `memory` alone; and the more evenly both are used | the scores of the Kubernetes scheduler: [`Affinities`](super::Affinities) |
//! | `fragmentation` | the less it fragments the node for popular jobs, the better | Weng et al., "Beware of Fragmentation", USENIX ATC 2023 |
//! | `path_cost` | 0, so that the cost of paths decides; `best_fit` for jobs whose paths are free | |
//! | `grc` | none: `central` matches tasks and nodes by their ranks | Gong et al., "Toward profit-seeking virtual network embedding algorithm via global resource capacity", INFOCOM 2014 |
//! | `learned` | the less the capacity that it takes is worth, the better | a table from `huddle learn` |

mod allocated;
pub(super) mod fragments;
pub(super) mod learned;

use std::sync::Arc;

pub(super) use allocated::Allocated;
pub(super) use fragments::Fragments;
pub(super) use learned::Valuer;
pub use learned::{Learned, Loss, Row};

use super::Kind;
use crate::{Demand, Expression, Free, FreeCapacity};

/// The scoring rule by which nodes bid for jobs.
#[derive(Clone, Debug, Default)]
pub enum Rule {
    /// A random number for each job and node.
    Random,
    /// The sum over all resources of what is left free, as a share of the largest amount on any
    /// node; negative.
    #[default]
    BestFit,
    /// The mean over all resources of the share of the node's amount that is left free.
    Spread,
    /// The points of the Kubernetes scheduler, which prefers empty nodes.
    LeastAllocated,
    /// The same, where it is set to prefer full ones.
    MostAllocated,
    /// The increase in fragmentation that the job causes; negative.
    Fragmentation,
    /// All nodes bid 0 for a job whose paths have a cost, so that this cost decides. Other jobs get
    /// the bids of [`Self::BestFit`].
    PathCost,
    /// Global resource capacity: a scheduler ranks the tasks and all nodes, and matches them in
    /// that order. No single node knows its rank, so all bid 0.
    Grc,
    /// What the capacity that it takes is worth, from a table; negative.
    Learned(Arc<Learned>),
    /// A formula over the node's attributes, its base credits, and what it has free (`free.cpu`).
    Formula(Box<Expression>),
}

impl Rule {
    /// Whether it gives the scores of the Kubernetes scheduler.
    pub fn is_kubernetes(&self) -> bool {
        matches!(self, Self::LeastAllocated | Self::MostAllocated)
    }

    /// Whether a node adds the weights of soft conditions to its bid. The points of Kubernetes for
    /// them are scaled by those of all nodes, which one alone does not know.
    pub(super) fn adds_preferences(&self, kind: &Kind) -> bool {
        !self.is_kubernetes() || kind.demands.len() > 1
    }

    /// Its formula, if it is one.
    pub fn formula(&self) -> Option<&Expression> {
        match self {
            Self::Formula(formula) => Some(formula),
            _ => None,
        }
    }

    /// Whether a node with capacity may give no bid.
    pub fn may_decline(&self) -> bool {
        matches!(self, Self::Formula(_) | Self::Learned(_))
    }

    /// Whether all nodes that have capacity for a task of this kind bid 0.
    pub(super) fn is_indifferent(&self, kind: &Kind) -> bool {
        match self {
            Self::PathCost => kind.has_path_costs(),
            Self::Grc => true,
            _ => false,
        }
    }

    /// The names of the rules that score single nodes.
    pub const NAMES: [&str; 6] = [
        "random",
        "best_fit",
        "spread",
        "least_allocated",
        "most_allocated",
        "fragmentation",
    ];

    /// The rule of that name.
    pub fn named(name: &str) -> Option<Self> {
        [
            Self::Random,
            Self::BestFit,
            Self::Spread,
            Self::LeastAllocated,
            Self::MostAllocated,
            Self::Fragmentation,
            Self::PathCost,
            Self::Grc,
        ]
        .into_iter()
        .find(|rule| rule.name() == Some(name))
    }

    /// Its name; `None` for tables and formulas.
    pub fn name(&self) -> Option<&'static str> {
        let position = match self {
            Self::Random => 0,
            Self::BestFit => 1,
            Self::Spread => 2,
            Self::LeastAllocated => 3,
            Self::MostAllocated => 4,
            Self::Fragmentation => 5,
            Self::PathCost => return Some("path_cost"),
            Self::Grc => return Some("grc"),
            Self::Learned(_) | Self::Formula(_) => return None,
        };
        Some(Self::NAMES[position])
    }
}

/// The prefix of what a node has free, in formulas.
pub const FREE: &str = "free.";

/// The highest value that a node's free capacity can have after it has taken a task, and the unit
/// from which the task then takes its part of the `divided` resource; of several, the fullest. The
/// task must fit.
fn best_unit(
    capacity: &FreeCapacity,
    demand: &Demand,
    divided: Option<usize>,
    worth: impl Fn(&FreeCapacity) -> f64,
) -> (f64, Option<(usize, u16)>) {
    let worth = |unit: Option<(usize, u16)>| {
        let mut after = capacity.clone();
        after.take(demand, unit);
        worth(&after)
    };
    let Some(resource) = divided else {
        return (worth(None), None);
    };
    let rests = units(capacity, resource);
    let mut best: Option<(f64, u32, u16)> = None;
    for (unit, rest) in rests.iter().enumerate() {
        if u64::from(*rest) < demand[resource] || rests[..unit].contains(rest) {
            continue;
        }
        let found = (worth(Some((resource, unit as u16))), *rest, unit as u16);
        if best
            .is_none_or(|(most, fullest, _)| found.0 > most || found.0 == most && *rest < fullest)
        {
            best = Some(found);
        }
    }
    best.map_or_else(
        || (worth(None), None),
        |(worth, _, unit)| (worth, Some((resource, unit))),
    )
}

/// The rests of the units of a resource.
fn units(capacity: &FreeCapacity, resource: usize) -> &[u32] {
    match capacity.free(resource) {
        Free::Units(units) => units,
        Free::Amount(_) => &[],
    }
}
