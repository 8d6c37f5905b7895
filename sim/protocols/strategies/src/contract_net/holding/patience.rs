//! Jobs that must start by a certain time, or never.
//!
//! The job carries that time until it starts. So a holder that has not heard of a start drops the
//! job, even if it may have started elsewhere: to start it now could be a first start that is late.

use huddle_model::time::Nanos;

use crate::contract_net::claim_log::Phase;
use crate::contract_net::packet::Content;
use crate::contract_net::{Alarm, Job, JobEvent, JobId, Step};

impl Step<'_> {
    /// This node has begun to hold a job.
    pub(super) fn expect_end_of_patience(&mut self, job: &Job) {
        if let Some(last) = job.start_by {
            self.set(last.saturating_add(1), Alarm::Job(job.id));
        }
    }

    /// A job has found no place within `reach`. It is announced again when it is `due`, unless that is
    /// too late to start it: then it gets a last try before, among all nodes.
    pub(super) fn retry_in_time(&mut self, job: &Job, mut due: Nanos, reach: u8) {
        if let Some(last) = job.start_by
            && let Some(holding) = self.node.held.get_mut(&job.id)
        {
            // The auction, the award and the reservations may each take as long as this auction
            // would have taken with the widest reach.
            let widest = self.net.widest_reach_of(job);
            let took = self.now - holding.announced_at;
            let needed = took.saturating_mul(3 * u64::from(widest)) / u64::from(reach);
            let last_try = last.saturating_sub(needed.max(self.net.pause / 16));
            if last_try < due && (self.now < last_try || reach < widest) {
                holding.failures = u8::MAX;
                due = last_try.max(self.now);
            }
        }
        self.wake(job.id, due);
    }

    /// Drops a job whose patience has ended. Returns whether it has.
    pub(super) fn abandon_if_late(&mut self, id: JobId) -> bool {
        let holding = self.node.held.get(&id);
        let Some(holding) = holding.filter(|it| it.job().is_abandoned(self.now)) else {
            return false;
        };
        let giver = holding.giver.clone();
        let version = holding.reserved;
        let mut claim = holding.claim.in_phase(Phase::Refused);
        claim.version += 1;

        self.wake_next_probe(&claim.job);
        self.forget_member(&claim.job);
        self.release_quorum_lease(id);
        if giver.is_none() {
            self.publish_if_known(claim);
            self.effects.report(id, JobEvent::Abandoned);
        }
        self.relinquish(id);
        // Whoever handed it over still holds it, and drops it in turn.
        if let Some((giver, back, _)) = giver {
            let refusal = Content::Refused(self.node.id);
            self.post(giver, Some(back), id, version, refusal);
        }
        true
    }
}
