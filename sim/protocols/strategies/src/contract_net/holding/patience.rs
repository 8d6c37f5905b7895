//! Jobs that must start by a certain time, or never.
//!
//! The job carries that time until it starts. So a holder that has not heard of a start drops the
//! job, even if it may have started elsewhere: to start it now could be a first start that is late.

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
