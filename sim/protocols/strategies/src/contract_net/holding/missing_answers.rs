//! Auctions that find no place while answers are missing. They do not show that the cluster is full,
//! so the job is announced again soon.

use std::sync::Arc;

use huddle_model::job::NoDeal;
use huddle_model::time::Nanos;

use crate::contract_net::bids::Bidders;
use crate::contract_net::{JobEvent, JobId, Step};

/// While answers are missing, the jobs that wait at a node ask about so many nodes in a short pause.
const QUESTIONS_PER_PAUSE: usize = 32;

impl Step<'_> {
    /// An auction has closed without a bid, and answers were missing.
    pub fn unanswered(&mut self, id: JobId, number: u32) {
        if self.note_closed(id, number, &Bidders::default(), true) {
            self.got_too_few_answers(id);
        }
    }

    /// The bids in time give no placement, but the missing ones might.
    pub(super) fn got_too_few_answers(&mut self, id: JobId) {
        let Some(holding) = self.node.held.get_mut(&id) else {
            return;
        };
        holding.bids.clear();
        if holding.announced < self.net.attempts {
            self.look_for_place(id);
        } else {
            self.got_no_answer(id);
        }
    }

    /// The last attempt for a job has failed for lack of an answer.
    pub(super) fn got_no_answer(&mut self, id: JobId) {
        let holding = &self.node.held[&id];
        let job = Arc::clone(holding.job());
        if holding.may_be_refused(self.net) {
            self.effects.report(id, JobEvent::Unanswered);
        }
        self.found_no_place(&job, NoDeal::NoPlacement);
    }

    /// This pause does not grow with failures. But some answers may never come in time, so it grows
    /// with the backlog and the cluster, which bounds the rate of messages.
    pub(super) fn pause_after_missing_answers(&self) -> Nanos {
        /// With so many jobs, the usual pause is shorter in any cluster.
        const LONG_BACKLOG: usize = 32 * QUESTIONS_PER_PAUSE;
        let nodes = self.net.size.nodes.max(1);
        let waiting = self.node.held.values().filter(|holding| !holding.runs());
        let questions = waiting.take(LONG_BACKLOG.div_ceil(nodes)).count() * nodes;
        let short = self.net.pause / 4;
        short.saturating_mul(questions.div_ceil(QUESTIONS_PER_PAUSE) as u64)
    }
}
