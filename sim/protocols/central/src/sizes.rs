//! Tells from sorted amounts alone that a job of several tasks cannot fit.
//!
//! With `overtaking`, every job that ends gives each waiting one another try. In a long queue nearly
//! all of these fail, and this test sees that a thousand times faster than a search.

use std::cmp::Reverse;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Composition, Enforce};
use huddle_problem::workload::{FreeCapacity, Kind};
use itertools::Itertools;

/// What the tasks of a kind need.
pub(super) struct Needs {
    /// By resource, the demands in descending order.
    demands: Vec<Vec<u64>>,
    /// Whether each task needs a node of its own.
    are_apart: bool,
}

impl Needs {
    /// `None` for a single task, for which the best node is found quickly, and which may preempt.
    pub fn of(kind: &Kind) -> Option<Self> {
        let [first, _, ..] = &kind.demands[..] else {
            return None;
        };
        let of_resource = |resource| descending(kind.demands.iter().map(|it| it[resource]));
        let are_apart = kind.between_tasks().any(|condition| {
            condition.composition == Composition::Diff
                && condition.enforce == Enforce::Hard
                && condition.nodes.iter().unique().count() == kind.demands.len()
        });
        Some(Self {
            demands: (0..first.len()).map(of_resource).collect(),
            are_apart,
        })
    }

    /// Whether some resource is certainly too scarce.
    pub fn exceed(&self, spare: &Spare) -> bool {
        self.demands.iter().zip(&spare.0).any(|(demands, free)| {
            if self.are_apart {
                // The k largest tasks need k nodes, each of which holds the smallest of them.
                demands.iter().zip(free).any(|(demand, free)| demand > free)
            } else {
                exceed_shared_nodes(demands, free)
            }
        })
    }
}

/// What the nodes have free: by resource, the amounts in descending order.
pub(super) struct Spare(Vec<Vec<u64>>);

impl Spare {
    pub fn of(nodes: &[FreeCapacity]) -> Self {
        let resources = nodes.first().map_or(0, FreeCapacity::resources);
        let of_resource = |resource| descending(nodes.iter().map(|it| it.amount(resource)));
        Self((0..resources).map(of_resource).collect())
    }
}

/// Whether the k largest tasks, for some k, need more than all nodes have that hold the smallest of
/// them.
fn exceed_shared_nodes(demands: &[u64], free: &[u64]) -> bool {
    let mut nodes = free.iter().peekable();
    let mut needed = 0_u128;
    let mut available = 0_u128;
    demands.iter().any(|demand| {
        needed += u128::from(*demand);
        while available < needed
            && let Some(amount) = nodes.next_if(|amount| *amount >= demand)
        {
            available += u128::from(*amount);
        }
        available < needed
    })
}

fn descending(amounts: impl Iterator<Item = u64>) -> Vec<u64> {
    amounts.ordered_by_key(|it| Reverse(*it)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Tries every node for every task.
    fn can_pack(demands: &[u64], free: &mut [u64], are_apart: bool) -> bool {
        let Some((demand, rest)) = demands.split_first() else {
            return true;
        };
        (0..free.len()).any(|node| {
            let before = free[node];
            if before < *demand {
                return false;
            }
            free[node] = if are_apart { 0 } else { before - demand };
            let fits = can_pack(rest, free, are_apart);
            free[node] = before;
            fits
        })
    }

    #[test]
    fn no_job_that_fits_is_ruled_out_and_tasks_apart_are_judged_exactly() {
        let triples = || (1..=6_u64).rev().combinations_with_replacement(3);
        for (demands, mut free) in triples().cartesian_product(triples().collect_vec()) {
            for are_apart in [false, true] {
                let needs = Needs {
                    demands: vec![demands.clone()],
                    are_apart,
                };
                let is_ruled_out = needs.exceed(&Spare(vec![free.clone()]));
                let fits = can_pack(&demands, &mut free, are_apart);
                assert!(!(is_ruled_out && fits), "{demands:?} on {free:?}");
                assert!(
                    is_ruled_out || fits || !are_apart,
                    "{demands:?} on {free:?}"
                );
            }
        }
        assert!(exceed_shared_nodes(&[4, 4], &[7, 3, 3]));
    }
}
