//! Message counts. All runtimes count sent, delivered and lost messages here.
//!
//! Heartbeats never end, so they are counted by themselves, and no other count includes them.

use huddle_problem::event::{MessageKind, TrafficClass};
use huddle_problem::plan::{Nanos, SECOND};
use serde::{Deserialize, Serialize};

/// Message counts at one moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Traffic {
    /// The protocol's own messages sent so far.
    pub sent: u64,
    /// Acknowledgements and retransmissions sent so far. The counts below include them.
    pub acknowledgements: u64,
    /// Messages processed so far.
    pub delivered: u64,
    /// Messages lost so far, in the network or at a node that was down.
    pub lost: u64,
    /// Messages duplicated by the network so far.
    pub duplicated: u64,
    /// Bytes sent so far.
    pub bytes: u64,
    /// Length of the longest causal chain of messages so far.
    pub hops: u32,
    /// Most messages in flight at once since the last sample; 0 if the runtime does not count them.
    pub peak_in_flight: u64,
    /// Heartbeats sent so far.
    pub heartbeats: u64,
    /// How many more heartbeats were sent or duplicated than processed or lost. It can be negative
    /// in the counts of some nodes or some time.
    pub heartbeats_in_flight: i64,
}

impl Traffic {
    /// Counts a message that a node sends.
    #[inline]
    pub fn send(&mut self, kind: MessageKind, bytes: u32) {
        match kind.class() {
            TrafficClass::Protocol => self.sent += 1,
            TrafficClass::Acknowledgement => self.acknowledgements += 1,
            TrafficClass::Heartbeat => {
                self.heartbeats += 1;
                self.heartbeats_in_flight += 1;
                return;
            }
        }
        self.bytes += u64::from(bytes);
    }

    /// Counts a message that is lost.
    pub fn lose(&mut self, kind: MessageKind) {
        if kind == MessageKind::Heartbeat {
            self.heartbeats_in_flight -= 1;
        } else {
            self.lost += 1;
        }
    }

    /// Counts a copy that the network makes.
    pub fn duplicate(&mut self, kind: MessageKind) {
        if kind == MessageKind::Heartbeat {
            self.heartbeats_in_flight += 1;
        } else {
            self.duplicated += 1;
        }
    }

    /// Counts a message that a node processes. It ends a causal chain of `hops` messages; `reached`
    /// is the longest chain that has reached the node.
    #[inline]
    pub fn deliver(&mut self, kind: MessageKind, hops: u32, reached: &mut u32) {
        if kind == MessageKind::Heartbeat {
            self.heartbeats_in_flight -= 1;
            return;
        }
        self.delivered += 1;
        self.hops = self.hops.max(hops);
        *reached = hops.max(*reached);
    }

    /// Messages that were sent and neither processed nor lost.
    pub fn in_flight(&self) -> u64 {
        self.balance().max(0) as u64
    }

    /// Messages and heartbeats that are on their way, and so take memory.
    pub fn all_in_flight(&self) -> u64 {
        (self.balance() + self.heartbeats_in_flight).max(0) as u64
    }

    /// [`Self::in_flight`] for counts of some nodes or some time, in which more messages may arrive than are
    /// sent.
    pub fn balance(&self) -> i64 {
        let sent = self.sent + self.acknowledgements + self.duplicated;
        sent as i64 - (self.delivered + self.lost) as i64
    }

    /// The heartbeats in a second, if these counts cover so much time.
    pub fn heartbeats_per_second(&self, time: Nanos) -> f64 {
        self.heartbeats as f64 * SECOND as f64 / time.max(1) as f64
    }

    /// Updates the largest number of messages in flight.
    pub fn watch_in_flight(&mut self) {
        self.peak_in_flight = self.peak_in_flight.max(self.in_flight());
    }

    /// Adds what others counted.
    pub fn add(&mut self, other: &Self) {
        self.sent += other.sent;
        self.acknowledgements += other.acknowledgements;
        self.heartbeats += other.heartbeats;
        self.heartbeats_in_flight += other.heartbeats_in_flight;
        self.delivered += other.delivered;
        self.lost += other.lost;
        self.duplicated += other.duplicated;
        self.bytes += other.bytes;
        self.hops = self.hops.max(other.hops);
    }
}
