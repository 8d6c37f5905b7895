//! Message counts. All runtimes count sent, delivered and lost messages here.

use serde::{Deserialize, Serialize};

/// Message counts at one moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Traffic {
    /// Messages sent so far.
    pub sent: u64,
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
}

impl Traffic {
    /// Counts a message that a node sends.
    pub fn send(&mut self, bytes: u32) {
        self.sent += 1;
        self.bytes += u64::from(bytes);
    }

    /// Counts a message that a node processes. It ends a causal chain of `hops` messages; `reached`
    /// is the longest chain that has reached the node.
    pub fn deliver(&mut self, hops: u32, reached: &mut u32) {
        self.delivered += 1;
        self.hops = self.hops.max(hops);
        *reached = hops.max(*reached);
    }

    /// Messages that were sent and neither processed nor lost.
    pub fn in_flight(&self) -> u64 {
        self.balance().max(0) as u64
    }

    /// The same for counts of some nodes or some time, in which more messages may arrive than are
    /// sent.
    pub(crate) fn balance(&self) -> i64 {
        (self.sent + self.duplicated) as i64 - (self.delivered + self.lost) as i64
    }

    /// Updates the largest number of messages in flight.
    pub fn watch_in_flight(&mut self) {
        self.peak_in_flight = self.peak_in_flight.max(self.in_flight());
    }

    /// Adds what others counted.
    pub fn add(&mut self, other: &Self) {
        self.sent += other.sent;
        self.delivered += other.delivered;
        self.lost += other.lost;
        self.duplicated += other.duplicated;
        self.bytes += other.bytes;
        self.hops = self.hops.max(other.hops);
    }
}
