//! Selects the victims of a preemption, as `DefaultPreemption` of the Kubernetes scheduler does.
//!
//! A scheduler that sees all nodes and a node that bids for itself decide by the same rules.

use rustc_hash::FxHashMap;

use crate::order::OrderSlice;

/// A node whose jobs may be preempted for a pending job.
pub trait PreemptibleNode {
    /// Tentatively removes a job from the node, or adds it back.
    fn set_aside(&mut self, job: u32, is_aside: bool);
    /// Whether the pending job fits now.
    fn has_place(&self) -> bool;
}

/// The jobs to preempt on one node.
#[derive(Debug)]
pub struct Victims {
    /// The most important one first.
    pub jobs: Vec<u32>,
    /// How many of them violate the disruption budget of their kind.
    pub budget_violations: usize,
}

/// The cost of a preemption, compared lexicographically, least is best: budget violations, the
/// highest priority of a victim, the sum of their priorities (offset to be positive), and their
/// number.
pub type Cost = (usize, Option<i64>, i128, usize);

impl Victims {
    /// The fewest and least important jobs that must leave. `lower` are those that may, by position
    /// and kind, with the most important one first; `spare` says how many jobs of a kind its
    /// disruption budget can do without. `None` if it is no help when all of them leave.
    ///
    /// Afterwards the node looks as it did before.
    pub fn among(
        node: &mut impl PreemptibleNode,
        lower: &[(u32, usize)],
        spare: impl Fn(usize) -> u32,
    ) -> Option<Self> {
        if lower.is_empty() {
            return None;
        }
        // Jobs whose eviction would violate a disruption budget are the first to be reprieved.
        let mut budgets: FxHashMap<usize, u32> = FxHashMap::default();
        let mut is_missed = |kind: usize| {
            let left = budgets.entry(kind).or_insert_with(|| spare(kind));
            std::mem::replace(left, left.saturating_sub(1)) == 0
        };
        let (missed, others): (Vec<(u32, usize)>, Vec<_>) = lower
            .iter()
            .copied()
            .partition(|(_, kind)| is_missed(*kind));
        // Remove all candidates, then add back as many as possible, the most important first.
        for (job, _) in lower {
            node.set_aside(*job, true);
        }
        let helps = node.has_place();
        let mut jobs = Vec::new();
        let mut missing = 0;
        for (position, (job, _)) in missed.iter().chain(&others).enumerate() {
            node.set_aside(*job, false);
            if helps && !node.has_place() {
                node.set_aside(*job, true);
                jobs.push(*job);
                missing += usize::from(position < missed.len());
            }
        }
        for job in &jobs {
            node.set_aside(*job, false);
        }
        jobs.order_by_key(|job| lower.iter().position(|(other, _)| other == job));
        helps.then_some(Self {
            jobs,
            budget_violations: missing,
        })
    }

    /// The cost of preempting them. `priority` gives that of a job.
    pub fn cost(&self, priority: impl Fn(u32) -> i64) -> Cost {
        let sum = self
            .jobs
            .iter()
            .map(|job| i128::from(priority(*job)) + (1 << 31))
            .sum();
        (
            self.budget_violations,
            self.jobs.first().map(|job| priority(*job)),
            sum,
            self.jobs.len(),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A node with four cores, and the cores that each of its jobs has.
    struct Machine {
        jobs: Vec<u64>,
        free: u64,
        needed: u64,
    }

    impl PreemptibleNode for Machine {
        fn set_aside(&mut self, job: u32, is_aside: bool) {
            let cores = self.jobs[job as usize];
            self.free = if is_aside {
                self.free + cores
            } else {
                self.free - cores
            };
        }

        fn has_place(&self) -> bool {
            self.free >= self.needed
        }
    }

    /// The jobs that leave a full node for one that needs so many cores. Each of them is of a kind
    /// of its own; `kept` says which kinds must keep their only job.
    fn leaving(jobs: [u64; 3], needed: u64, kept: [u32; 3]) -> Option<(Vec<u32>, usize)> {
        let mut node = Machine {
            jobs: jobs.into(),
            free: 0,
            needed,
        };
        let lower = [(0, 0), (1, 1), (2, 2)];
        let victims = Victims::among(&mut node, &lower, |kind| 1 - kept[kind]);
        assert_eq!(node.free, 0, "nothing has changed");
        victims.map(|victims| (victims.jobs, victims.budget_violations))
    }

    #[test]
    fn no_more_jobs_leave_than_needed_and_the_least_important_ones_first() {
        assert_eq!(leaving([1, 1, 2], 1, [0, 0, 0]), Some((vec![2], 0)));
        assert_eq!(leaving([2, 1, 1], 2, [0, 0, 0]), Some((vec![1, 2], 0)));
        assert_eq!(leaving([1, 1, 2], 5, [0, 0, 0]), None);
    }

    #[test]
    fn jobs_that_their_kind_would_miss_leave_last() {
        assert_eq!(leaving([1, 1, 1], 1, [0, 0, 1]), Some((vec![1], 0)));
        assert_eq!(leaving([1, 1, 1], 2, [1, 0, 1]), Some((vec![1, 2], 1)));
    }
}
