//! One end of a reliable link: sequence numbers, acknowledgements, retransmission with exponential
//! back-off, and the failure detector for the neighbour at the other end.

use std::collections::VecDeque;

use huddle_problem::plan::Nanos;
use serde::{Deserialize, Serialize};

use super::Timing;
use super::packet::{Packet, Received};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReliableLink<M> {
    /// The neighbour's latest known incarnation.
    pub incarnation: u16,
    /// Whether the neighbour has crashed for good. Only a check tells a node that.
    pub is_gone: bool,
    /// Whether messages are sent to the neighbour, because it is not lost.
    pub usable: bool,
    /// Whether the neighbour is known to have this node's epoch.
    pub confirmed: bool,
    /// Messages received in this epoch.
    pub received: Received,
    /// Whether the neighbour waits for an acknowledgement.
    pub owes_acknowledgement: bool,
    /// When to retransmit.
    pub due: Option<Nanos>,
    /// When the neighbour last sent anything.
    heard_at: Nanos,
    /// When the neighbour last said that it hears this node.
    mutual_at: Nanos,
    /// Messages sent with this epoch.
    pub sent: u32,
    /// Unacknowledged messages with their numbers.
    unacknowledged: VecDeque<(u32, M)>,
    timeout: Nanos,
    /// How often something was retransmitted since the neighbour last said that it hears this node.
    attempts: u32,
    /// How many attempts the neighbour may leave unanswered.
    max_attempts: u32,
    /// Probes of a lost neighbour that were not sent, since the link was busy.
    deferred_probes: u32,
}

impl<M: Clone> ReliableLink<M> {
    /// The link to a neighbour that is assumed to be alive.
    pub fn new(timing: &Timing, confirmed: bool) -> Self {
        Self {
            incarnation: 0,
            is_gone: false,
            usable: true,
            confirmed,
            received: Received::default(),
            owes_acknowledgement: false,
            due: None,
            heard_at: 0,
            mutual_at: 0,
            sent: 0,
            unacknowledged: VecDeque::new(),
            timeout: timing.initial_timeout,
            attempts: 0,
            max_attempts: timing.max_attempts,
            deferred_probes: 0,
        }
    }

    /// Forgets everything that belongs to an earlier epoch. The neighbour learns the new epoch at
    /// once.
    pub fn enter_epoch(&mut self, timing: &Timing) {
        self.owes_acknowledgement |= self.usable;
        self.confirmed = false;
        self.received = Received::default();
        self.sent = 0;
        self.unacknowledged.clear();
        self.timeout = timing.initial_timeout;
        self.due = None;
    }

    /// Starts to watch the neighbour, as if it had just been heard.
    pub fn trust(&mut self, now: Nanos) {
        self.heard_at = now;
        self.mutual_at = now;
    }

    /// Records a packet of the neighbour's current incarnation.
    pub fn hear(&mut self, timing: &Timing, now: Nanos, is_mutual: bool) {
        self.heard_at = now;
        if is_mutual {
            self.mutual_at = now;
            self.attempts = 0;
        }
        // It seemed to be gone, so it was asked only rarely.
        if is_mutual && self.timeout > timing.max_timeout {
            self.timeout = timing.initial_timeout;
            self.due = self.due.map(|due| due.min(now + timing.initial_timeout));
        }
    }

    /// Whether the neighbour was heard recently. If so at `declare_until`, this no longer changes.
    pub fn is_heard(&self, timing: &Timing, now: Nanos) -> bool {
        timing.probe_until == 0
            || self.heard_at.saturating_add(timing.lost_after) >= now.min(timing.declare_until)
    }

    /// Declares the neighbour lost if it is overdue. Returns whether it was.
    pub fn give_up_overdue(&mut self, timing: &Timing, now: Nanos) -> bool {
        let is_overdue = self.mutual_at.saturating_add(timing.lost_after) < now;
        let is_silent = is_overdue && now <= timing.declare_until;
        let is_deaf = is_overdue && timing.probe_until > 0 && self.attempts > self.max_attempts;
        if !self.usable || !(is_silent || is_deaf) {
            return false;
        }
        // Its answer may only wait behind a long message. That would be retransmitted in each new
        // epoch, so the patience must grow.
        if is_deaf {
            self.max_attempts = self.max_attempts.saturating_mul(2);
        }
        self.usable = false;
        true
    }

    /// Whether to send a probe at the time for one. A neighbour hears what is still leaving, so a
    /// probe behind that would be of no use. But a lost neighbour gets it later, after the regular
    /// ones.
    pub fn probe(&mut self, is_regular: bool, is_busy: bool) -> bool {
        let is_late = !is_regular && !is_busy && self.owes_probes();
        self.deferred_probes = self.deferred_probes
            + u32::from(is_regular && is_busy && !self.usable)
            - u32::from(is_late);
        is_late || (is_regular && !is_busy)
    }

    /// Whether a lost neighbour has yet to get probes that were put off.
    pub fn owes_probes(&self) -> bool {
        !self.usable && self.deferred_probes > 0
    }

    /// Numbers a message and keeps it until it is acknowledged.
    pub fn enqueue(&mut self, message: &M) -> u32 {
        self.sent += 1;
        self.unacknowledged.push_back((self.sent, message.clone()));
        self.sent
    }

    /// Records a packet with this node's epoch, and removes the messages that it acknowledges.
    pub fn acknowledge(&mut self, packet: &Packet<M>, timing: &Timing, now: Nanos) {
        self.confirmed = true;
        let before = self.unacknowledged.len();
        self.unacknowledged
            .retain(|(number, _)| !packet.received.contains(*number));
        if self.unacknowledged.len() < before {
            self.timeout = timing.initial_timeout;
            self.due = Some(now + self.timeout);
        }
        if !self.awaits_acknowledgement() {
            self.due = None;
        }
    }

    /// Treats everything sent as acknowledged.
    pub fn settle(&mut self) {
        self.confirmed |= self.usable;
        self.unacknowledged.clear();
        self.due = None;
    }

    /// Treats a message, or with `None` the current epoch, as not acknowledged in time.
    pub fn unsettle(&mut self, body: Option<(u32, M)>) {
        self.confirmed &= body.is_some();
        self.unacknowledged.extend(body);
        self.due = Some(0);
    }

    /// Whether anything still needs an acknowledgement.
    pub fn awaits_acknowledgement(&self) -> bool {
        self.usable && (!self.confirmed || !self.unacknowledged.is_empty())
    }

    /// Records that a packet was sent, and whether it asks for an acknowledgement.
    pub fn transmitted(&mut self, wants_acknowledgement: bool, now: Nanos) {
        self.owes_acknowledgement = false;
        self.due = self
            .due
            .or(wants_acknowledgement.then_some(now + self.timeout));
    }

    /// If it is time to retransmit: backs off, and returns the bodies of the packets, oldest first.
    /// It waits until everything sent so far has left, and could be answered.
    pub fn due_retransmissions(
        &mut self,
        timing: &Timing,
        now: Nanos,
        busy_until: impl FnOnce() -> Nanos,
    ) -> Vec<Option<(u32, M)>> {
        let is_due = self.usable && self.due.take_if(|due| *due <= now).is_some();
        if !is_due || !self.awaits_acknowledgement() {
            return Vec::new();
        }
        let busy_until = busy_until();
        if busy_until > now {
            self.due = Some(busy_until.saturating_add(self.timeout));
            return Vec::new();
        }
        self.attempts += 1;
        // A neighbour that has answered none of all these attempts is all but certainly gone,
        // however long the detector waits.
        let is_gone = timing.probe_until > 0 && self.attempts > self.max_attempts;
        let longest = if is_gone {
            timing.max_timeout.max(timing.probe_interval)
        } else {
            timing.max_timeout
        };
        self.timeout = (self.timeout * 2).min(longest);
        self.due = Some(now + self.timeout);
        let bodies = self
            .unacknowledged
            .iter()
            .take(timing.max_retransmissions)
            .cloned()
            .map(Some);
        // Without a message, the packet only tells the epoch.
        bodies
            .chain(self.unacknowledged.is_empty().then_some(None))
            .collect()
    }
}
