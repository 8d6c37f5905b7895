//! Jobs that wait for a lower price, which may never come.
//!
//! Announcing all of them at regular times would take quadratic time, so their pauses double without
//! a cap. But then a run could end with a job asleep beside an idle node that it can afford. So of
//! each kind, a holder keeps announcing the job that is worth most: the *probe*. Once that finds a
//! place, the next one takes over.
//!
//! If bids vary by job, the probe says nothing about the others, and no holder hears of capacity
//! that is released far away. So every job must be announced again before a run ends, and the run
//! waits for the longest pause. To keep that short, pauses then grow only in proportion to what
//! their node holds, so that its announcements still have a bounded rate.

use std::cmp::Reverse;

use huddle_model::time::Nanos;

use super::Holding;
use super::placing::DOUBLINGS;
use crate::contract_net::{Job, Step};

/// If bids vary by job, a node with a backlog announces about so many of its jobs in a usual pause.
const JOBS_PER_PAUSE: usize = 4;

/// The greatest is the probe.
fn rank(job: &Job) -> impl Ord + use<> {
    (job.worth, Reverse(job.id))
}

impl Step<'_> {
    /// The other jobs of its kind that wait here for a lower price.
    fn priced_out_like(&self, job: &Job) -> impl Iterator<Item = &Holding> {
        // The order is arbitrary, but a job that is no probe soon meets one that is worth more.
        self.node.held.values().filter(|holding| {
            let other = holding.job();
            holding.priced_out > 0 && other.kind_id == job.kind_id && other.id != job.id
        })
    }

    /// A job was too expensive for all nodes in its widest reach. Returns its pause, which would
    /// otherwise be `usual`.
    pub(super) fn price_out(&mut self, job: &Job, usual: Nanos) -> Nanos {
        let is_probe = self
            .priced_out_like(job)
            .all(|other| rank(other.job()) < rank(job));
        let Some(holding) = self.node.held.get_mut(&job.id) else {
            return usual;
        };
        holding.priced_out = holding.priced_out.saturating_add(1);
        if is_probe {
            return usual;
        }
        let doublings = u16::from(holding.priced_out).saturating_sub(DOUBLINGS);
        let mut factor = 2_u64.saturating_pow(doublings.into());
        if self.net.scoring.varies_by_job() {
            factor = factor.min(self.node.held.len().div_ceil(JOBS_PER_PAUSE) as u64);
        }
        usual.saturating_mul(factor)
    }

    /// A job has found an affordable place, or is abandoned. If it was too expensive before, it may
    /// have been the probe, so the next job of its kind is announced soon.
    pub(super) fn wake_next_probe(&mut self, job: &Job) {
        let holding = self.node.held.get_mut(&job.id);
        if holding.is_none_or(|holding| std::mem::take(&mut holding.priced_out) == 0) {
            return;
        }
        let soon = self.now + self.net.pause;
        let next = self.priced_out_like(job).max_by_key(|it| rank(it.job()));
        let asleep = next.filter(|holding| holding.has_no_place() && holding.due > soon);
        if let Some(next) = asleep.map(|holding| holding.job().id) {
            self.wake(next, soon);
        }
    }
}
