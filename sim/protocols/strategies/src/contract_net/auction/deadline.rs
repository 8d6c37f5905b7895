//! Auctions that close on time, as with `reply-by` in FIPA's contract net.
//!
//! ```text
//! announcement ──────────────── half-time ─────────────────────────── deadline
//!     answers are merged        every node passes on what it has,     the entry decides
//!     until they are complete   and from then on each bid at once
//! ```
//!
//! A node that the announcement has reached by half-time is also near enough for its answer to
//! return. So no node needs to know a latency, and every bid counts whose round trip is shorter than
//! the deadline. The announcement says when the auction closes, so clocks must agree.

use huddle_model::time::Nanos;

use crate::contract_net::{Alarm, Settings, Step};

impl Settings {
    /// The half-time of an auction that closes at this moment.
    pub(super) fn half_time(&self, closes: Nanos) -> Nanos {
        closes.saturating_sub(self.deadline.unwrap_or(0) / 2)
    }
}

impl Step<'_> {
    /// When an auction closes that is opened now.
    pub(super) fn closing_time(&self) -> Nanos {
        self.now
            .saturating_add(self.net.deadline.unwrap_or(Nanos::MAX))
    }

    /// This node has just asked its neighbours, and must not wait for them too long.
    pub(super) fn expect_deadline(&mut self, position: usize) {
        let (id, auction) = self.node.auctions.all.at(position);
        if self.net.deadline.is_none() || auction.waiting == 0 {
            return;
        }
        let due = if auction.is_own {
            auction.closes
        } else {
            self.net.half_time(auction.closes)
        };
        if due <= self.now {
            self.pass_on_after_half_time(position);
        } else if self.node.auctions.deadlines.insert((due, id)) {
            self.set(due, Alarm::Deadline);
        }
    }

    /// Gives the parent a partial answer, if it is time for that.
    pub(super) fn pass_on_after_half_time(&mut self, position: usize) {
        let (id, auction) = self.node.auctions.all.at(position);
        let second_half = self.net.half_time(auction.closes)..auction.closes;
        if let Some(parent) = auction.parent
            && auction.waiting > 0
            && second_half.contains(&self.now)
        {
            self.effects.send(parent.into(), auction.answer(id, false));
        }
    }

    /// Acts on the auctions that are due, unless they are complete.
    pub(in crate::contract_net) fn meet_deadlines(&mut self) {
        while let Some(&(due, id)) = self.node.auctions.deadlines.first()
            && due <= self.now
        {
            let auctions = &mut self.node.auctions;
            auctions.deadlines.pop_first();
            let Some(position) = auctions.all.position(&id) else {
                continue;
            };
            let (_, auction) = auctions.all.at(position);
            if !auction.is_own {
                self.pass_on_after_half_time(position);
            } else if !auction.is_over {
                self.close(position);
            }
        }
    }

    /// Sets the timers again that were lost in a pause.
    pub(in crate::contract_net) fn resume_deadlines(&mut self) {
        for (due, _) in self.node.auctions.deadlines.clone() {
            self.set(due, Alarm::Deadline);
        }
    }
}
