//! The jobs that wait at a scheduler for a lower price.
//!
//! Such a job may never become affordable, so it holds up no other. Of each kind, the one that is
//! worth most is tried first, and the others only when it has started. So a retry takes one search
//! for each kind, however many jobs wait, unless bids depend on the worth.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::Credits;
use crate::job::{JobRef, Kind};

/// Jobs that were too expensive.
#[derive(Clone, Default)]
pub struct PricedOut {
    jobs: BTreeSet<Turn>,
}

/// The place of a job among them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    priority: Reverse<i64>,
    kind: usize,
    worth: Reverse<Option<Credits>>,
    job: u32,
}

impl Turn {
    fn new(job: JobRef, position: usize, kind: &Kind) -> Self {
        Self {
            priority: Reverse(kind.priority),
            kind: position,
            worth: Reverse(job.worth),
            job: job.id,
        }
    }
}

impl PricedOut {
    /// Adds a job of the kind at this position.
    pub fn insert(&mut self, job: JobRef, position: usize, kind: &Kind) {
        self.jobs.insert(Turn::new(job, position, kind));
    }

    /// Removes such a job, if it is there.
    pub fn remove(&mut self, job: JobRef, position: usize, kind: &Kind) {
        self.jobs.remove(&Turn::new(job, position, kind));
    }

    /// The position of the kind of each job.
    pub fn kinds(&self) -> impl Iterator<Item = usize> {
        self.jobs.iter().map(|turn| turn.kind)
    }

    /// Tries the jobs again that have at least this priority, the highest first. `start` says whether
    /// the job with a number has started. Returns whether any has.
    pub fn retry(
        &mut self,
        priority: i64,
        bids_read_worth: bool,
        mut start: impl FnMut(u32) -> bool,
    ) -> bool {
        let before = self.jobs.len();
        let mut next = self.jobs.first().copied();
        while let Some(turn) = next.filter(|turn| turn.priority.0 >= priority) {
            let from = if start(turn.job) {
                self.jobs.remove(&turn);
                turn
            } else {
                // Of its kind, a job that is worth less can only start if it gets other bids.
                Turn {
                    worth: if bids_read_worth {
                        turn.worth
                    } else {
                        Reverse(None)
                    },
                    job: u32::MAX,
                    ..turn
                }
            };
            next = self.jobs.range(from..).next().copied();
        }
        self.jobs.len() < before
    }
}
