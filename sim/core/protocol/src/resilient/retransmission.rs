//! One end of a reliable link: sequence numbers, acknowledgements, retransmission with exponential
//! back-off, and the failure detector for the neighbour at the other end.

use std::collections::VecDeque;

use huddle_model::time::Nanos;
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
    /// When everything but heartbeats that was sent so far has left.
    pub busy_until: Nanos,
    /// How often something was retransmitted since the neighbour last said that it hears this node.
    attempts: u32,
    /// For how long the neighbour may be silent before it counts as lost.
    patience: Nanos,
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
            busy_until: 0,
            attempts: 0,
            patience: timing.lost_after,
        }
    }

    /// Forgets everything that belongs to an earlier epoch, or to an earlier incarnation of the
    /// neighbour. The neighbour hears from this node at once.
    pub fn start_over(&mut self, timing: &Timing) {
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

    /// Whether the neighbour was heard recently.
    pub fn is_heard(&self, now: Nanos) -> bool {
        self.heard_at.saturating_add(self.patience) >= now
    }

    /// For how long the neighbour has not said that it hears this node.
    pub fn silence(&self, now: Nanos) -> Nanos {
        now.saturating_sub(self.mutual_at)
    }

    /// Declares the neighbour lost if it is overdue. Returns whether it was.
    pub fn give_up_overdue(&mut self, now: Nanos) -> bool {
        let is_overdue = self.usable && self.silence(now) > self.patience;
        if is_overdue {
            self.usable = false;
        }
        is_overdue
    }

    /// Waits twice as long from now on, since the neighbour was given up although it had not
    /// crashed. Its heartbeats may have waited behind a long message. That is sent again in each
    /// epoch, so with the same patience the false alarm would recur for ever.
    pub fn double_patience(&mut self) {
        self.patience = self.patience.saturating_mul(2);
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
    /// It waits until everything sent so far has left, and could be answered. It does not wait for
    /// heartbeats, which could be in the way every time.
    pub fn due_retransmissions(&mut self, timing: &Timing, now: Nanos) -> Vec<Option<(u32, M)>> {
        let is_due = self.usable && self.due.take_if(|due| *due <= now).is_some();
        if !is_due || !self.awaits_acknowledgement() {
            return Vec::new();
        }
        if self.busy_until > now {
            self.due = Some(self.busy_until.saturating_add(self.timeout));
            return Vec::new();
        }
        self.attempts += 1;
        // A neighbour that has answered none of all these attempts is all but certainly gone,
        // however long the detector waits.
        let is_gone = self.attempts > timing.max_attempts;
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
