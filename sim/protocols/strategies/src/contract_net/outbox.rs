//! Packets that a node repeats until they are acknowledged, although it has no job that waits for the
//! answer: releases of capacity, and *notices*.
//!
//! A notice is what the claim log would spread under the reliable transport: that a job needs a place,
//! has ended, or has lost a node. The raw transport has no log, so there a deadline makes up for lost
//! notices, as it does for lost awards.

use huddle_model::ContainerId;
use huddle_model::event::MessageKind;
use huddle_model::time::Nanos;

use super::packet::{Content, Route};
use super::{Alarm, JobId, Step};

/// A packet that its receiver has yet to acknowledge.
#[derive(Clone, Hash)]
pub struct Unacknowledged {
    job: JobId,
    version: u32,
    node: ContainerId,
    route: Option<Route>,
    content: Content,
    since: Nanos,
    /// It is not repeated before this time.
    quiet_until: Nanos,
}

impl Step<'_> {
    /// Sends a packet, and repeats it if nodes repeat any.
    pub(super) fn post_until_acknowledged(
        &mut self,
        node: ContainerId,
        route: Option<Route>,
        job: JobId,
        version: u32,
        content: Content,
    ) {
        if !self.net.repeats() || node == self.node.id {
            return self.post(node, route, job, version, content);
        }
        self.post(node, route.clone(), job, version, content.clone());
        self.node.outbox.push(Unacknowledged {
            job,
            version,
            node,
            route,
            content,
            since: self.now,
            quiet_until: 0,
        });
        self.expect_acknowledgements();
    }

    /// Sends a notice.
    pub(super) fn notify(
        &mut self,
        node: ContainerId,
        route: Option<Route>,
        job: JobId,
        version: u32,
        content: Content,
    ) {
        if self.net.raw_timeout().is_none() || node == self.node.id {
            return self.post(node, route, job, version, content);
        }
        let (_, number) = self.next_serial();
        let notice = Content::Notice(number, Box::new(content));
        self.post_until_acknowledged(node, route, job, version, notice);
    }

    /// Sets the timer for retransmissions, unless it is set.
    pub(super) fn expect_acknowledgements(&mut self) {
        let timeout = |route| self.net.timeout(route, 0).or(self.net.raw_timeout());
        let outbox = self.node.outbox.iter();
        let next = outbox.filter_map(|it| timeout(it.route.as_ref())).min();
        if let Some(next) = next
            && self.node.outbox_at == Nanos::MAX
        {
            self.node.outbox_at = self.now + next;
            self.set(self.node.outbox_at, Alarm::Outbox);
        }
    }

    /// Retransmits the packets that nobody has acknowledged.
    pub(super) fn retransmit_outbox(&mut self) {
        let round_trip = self.net.reliability.map(|it| it.round_trip);
        let Some(round_trip) = round_trip.or(self.net.deadline) else {
            return;
        };
        if self.now < self.node.outbox_at {
            return;
        }
        self.node.outbox_at = Nanos::MAX;
        // By then, the leases have ended by themselves. The raw transport has none, so there a node
        // never gives up.
        if self.net.is_reliable() {
            let since = self.now.saturating_sub(self.net.lease * 2);
            self.node.outbox.retain(|it| it.since >= since);
        }
        let mut due = Vec::new();
        let outbox = self.node.outbox.iter_mut();
        for one in outbox.filter(|it| it.quiet_until <= self.now) {
            // A node that stays silent is probably down. So the pauses grow, up to those between
            // two searches.
            let pause = (self.now.saturating_sub(one.since) / 8).min(self.net.search_timeout());
            if pause > 2 * round_trip {
                one.quiet_until = self.now + pause;
            }
            due.push(one.clone());
        }
        for one in due {
            let kind = MessageKind::Retransmission;
            self.post_as(kind, one.node, one.route, one.job, one.version, one.content);
        }
        self.expect_acknowledgements();
    }

    /// A node acknowledges a release.
    pub(super) fn on_released(
        &mut self,
        from: ContainerId,
        job: JobId,
        version: u32,
        lasted: bool,
    ) {
        self.node.outbox.retain(|it| {
            let is_release = matches!(it.content, Content::Release);
            !is_release || (it.node, it.job, it.version) != (from, job, version)
        });
        self.ended(job, version, from, lasted);
    }

    /// The notice with this number has arrived.
    pub(super) fn on_noted(&mut self, number: u32) {
        self.node
            .outbox
            .retain(|it| !matches!(it.content, Content::Notice(own, _) if own == number));
    }
}
