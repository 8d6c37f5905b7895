//! A job is announced from where it last ran, or arrived: its *origin*.
//!
//! Usually it waits there. A job of a group waits at its coordinator, which may be far away. The
//! coordinator then lets the origin hold the auction, and chooses among the bids itself.

use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::event::MessageKind;

use super::State;
use crate::contract_net::bids::Bidders;
use crate::contract_net::packet::{Content, Route};
use crate::contract_net::{Bid, JobId, Step};

impl Step<'_> {
    /// A node has left a job to this one, which coordinates its group. If the job is new, it may be
    /// refused, and nobody can run it who would object.
    pub fn note_origin(&mut self, job: JobId, origin: (ContainerId, Route), is_new: bool) {
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        if holding.runs() || holding.announced > 0 || holding.origin.is_some() {
            return;
        }
        holding.origin = Some(origin);
        holding.is_new = is_new;
        holding.may_be_elsewhere &= !is_new;
        if is_new && holding.state == State::AwaitingObjections {
            self.look_for_place(job);
        }
    }

    /// Asks the origin of a job to hold the auction with this number, until it sends the bids.
    pub(super) fn call_for_bids(&mut self, id: JobId, number: u32) {
        let net = self.net;
        let now = self.now;
        let Some(holding) = self.node.held.get(&id) else {
            return;
        };
        let Some((origin, route)) = holding.origin.clone() else {
            return self.look_for_place(id);
        };
        if net.is_reliable() && now >= holding.since + net.lease / 2 {
            // Other jobs that come from there must not hold up their groups for as long.
            for holding in self.node.held.values_mut() {
                holding.origin.take_if(|(node, _)| *node == origin);
            }
            return self.look_for_place(id);
        }
        // The auction itself may take a whole deadline.
        let first_timeout = holding.since.saturating_add(net.deadline.unwrap_or(0));
        if now > first_timeout && net.has_had_attempts(first_timeout, now) {
            return self.unanswered(id, number);
        }
        let content = Content::CallForBids(Arc::clone(holding.job()), holding.reach(net));
        let kind = if now > holding.since {
            MessageKind::Retransmission
        } else {
            content.kind()
        };
        if net.is_reliable() {
            self.wake(id, now + net.search_timeout());
        } else if let Some(timeout) = net.raw_timeout() {
            self.wake(id, now + timeout);
        }
        self.post_as(kind, origin, Some(route), id, number, content);
    }

    /// The origin of a job sends the bids of an auction. Their routes begin there.
    pub fn on_bids(
        &mut self,
        to_origin: &Route,
        id: JobId,
        number: u32,
        mut bids: Vec<Bid>,
        lacks_answers: bool,
    ) {
        let holding = self.node.held.get(&id);
        let Some(holding) = holding.filter(|it| it.state == State::CollectingBids(number)) else {
            return;
        };
        for bid in &mut bids {
            bid.route.extend(to_origin);
        }
        let job = Arc::clone(holding.job());
        let mut bidders = Bidders::default();
        bidders.add(&mut bids);
        self.award(&job, number, bids, &bidders, lacks_answers);
    }
}
