//! What shares of a resource refer to.
//!
//! There is no share of an unlimited amount. So shares describe the nodes that have a limit, and what
//! jobs hold on other nodes is not part of them.

use super::{Demand, Workload};
use crate::model::{Container, ContainerId, UNLIMITED};

/// What all nodes have of one resource.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TotalCapacity {
    /// The sum of the highest limit that each node has during the run, in millionths.
    pub limited: u64,
    /// Whether a node has no limit at some time.
    pub has_unlimited: bool,
}

impl TotalCapacity {
    /// The totals by resource. `changes` are the amounts that events give to nodes.
    pub fn of<'a>(
        workload: &Workload,
        container: &Container,
        changes: impl Iterator<Item = (ContainerId, &'a Demand)> + Clone,
    ) -> Vec<Self> {
        let total = |resource| {
            let at_start = |node| (node, workload.amount(resource, container, node));
            let later = changes
                .clone()
                .map(|(node, amounts)| (node, amounts[resource]));
            let mut peaks = vec![0; container.len()];
            let mut has_unlimited = false;
            for (node, amount) in container.nodes().map(at_start).chain(later) {
                if amount == UNLIMITED {
                    has_unlimited = true;
                } else {
                    peaks[node.index()] = amount.max(peaks[node.index()]);
                }
            }
            Self {
                limited: peaks.into_iter().fold(0, u64::saturating_add),
                has_unlimited,
            }
        };
        (0..workload.resources.len()).map(total).collect()
    }

    /// An amount in millionths as a share of the total; `None` if there is nothing to compare it
    /// with.
    pub fn share(self, amount: f64) -> Option<f64> {
        if self.limited > 0 {
            Some(amount / self.limited as f64)
        } else {
            (amount == 0.0 && !self.has_unlimited).then_some(0.0)
        }
    }
}
