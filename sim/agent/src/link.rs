//! When gossip on a link can stop: what a node knows of its neighbour's state.
//!
//! A link is at rest when both ends hold the same shared state. Every message carries the
//! fingerprint of its sender's state, and a receiver in a different state answers. That a state was
//! sent once does not prove that the neighbour still holds it; only the neighbour's own fingerprint
//! does.

use huddle_problem::model::ContainerId;
use serde::{Deserialize, Serialize};

use super::description::{Description, counter};

/// One end of the link to a neighbour.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Link {
    heard: u64,
    told: u64,
    heard_number: u32,
    told_number: u32,
}

/// What every message reports about the link it travels on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Stamp {
    /// Fingerprint of the sender's state.
    pub fingerprint: u64,
    /// Number of this message on its directed link, from 1.
    pub number: u32,
    /// The highest message number that the sender had received in the opposite direction.
    pub heard: u32,
}

impl Link {
    /// A link to a neighbour that has not sent anything yet. `silence_means` is the fingerprint of
    /// the state that a silent neighbour is assumed to hold; with `None` nothing is assumed, and
    /// this node must send its state.
    pub fn new(silence_means: Option<u64>, present: u64) -> Self {
        let known = silence_means.unwrap_or(!present);
        Self {
            heard: known,
            told: known,
            heard_number: 0,
            told_number: 0,
        }
    }

    /// Whether this state must be sent: the neighbour has not reported it, and was not sent it.
    pub fn is_restless(&self, fingerprint: u64) -> bool {
        self.heard != fingerprint && self.told != fingerprint
    }

    /// Records a message. `fingerprint` is that of this node's state after merging the message.
    pub fn hear(&mut self, stamp: Stamp, fingerprint: u64) {
        if stamp.number > self.heard_number {
            self.heard = stamp.fingerprint;
            self.heard_number = stamp.number;
        }
        // The neighbour has processed everything that was sent and still holds a different state:
        // send again.
        let processed_all = stamp.heard == self.told_number;
        if stamp.fingerprint != fingerprint && self.told == fingerprint && processed_all {
            self.told = !fingerprint;
        }
    }

    /// Records that this state is sent now, and returns the stamp for the message.
    pub fn tell(&mut self, fingerprint: u64) -> Stamp {
        self.told = fingerprint;
        self.told_number += 1;
        Stamp {
            fingerprint,
            number: self.told_number,
            heard: self.heard_number,
        }
    }

    /// The fingerprint that the neighbour last reported.
    pub fn heard(&self) -> u64 {
        self.heard
    }

    /// The fingerprint of the state last sent to the neighbour.
    pub fn told(&self) -> u64 {
        self.told
    }

    /// Writes down the message numbers between `node` and `neighbour`, in both directions.
    pub fn describe(&self, node: ContainerId, neighbour: ContainerId, state: &mut Description) {
        state.reading(numbers_on(neighbour, node), u64::from(self.heard_number));
        state.reading(numbers_on(node, neighbour), u64::from(self.told_number));
    }

    /// Writes aside everything that the link remembers. A stored state stands for all with the same
    /// description, so its numbers must be those that its neighbours know.
    pub fn set_aside(&self, state: &mut Description) {
        for fingerprint in [self.heard, self.told] {
            state.aside(fingerprint);
        }
        state.aside(u64::from(self.heard_number) << 32 | u64::from(self.told_number));
    }

    /// Writes down what the stamp of a message in flight from `neighbour` to `node` can still
    /// change, except its fingerprint. A number below the highest one received makes no difference,
    /// nor does an acknowledgement of anything but the latest message.
    pub fn describe_stamp(
        &self,
        node: ContainerId,
        neighbour: ContainerId,
        stamp: Stamp,
        state: &mut Description,
    ) {
        let number = stamp.number.max(self.heard_number);
        state.reading(numbers_on(neighbour, node), u64::from(number));
        state.word(u64::from(stamp.heard == self.told_number));
    }

    /// Whether this stamp is newer than every one received so far.
    pub fn is_news(&self, stamp: Stamp) -> bool {
        stamp.number > self.heard_number
    }
}

impl Stamp {
    /// Writes the stamp aside, where it does not influence behaviour.
    pub fn set_aside(&self, state: &mut Description) {
        state.aside(self.fingerprint);
        state.aside(u64::from(self.number) << 32 | u64::from(self.heard));
    }

    /// Writes down the stamp of a message from the first node to the second.
    pub fn describe(&self, (from, to): (ContainerId, ContainerId), state: &mut Description) {
        state.word(self.fingerprint);
        state.reading(numbers_on(from, to), u64::from(self.number));
        state.reading(numbers_on(to, from), u64::from(self.heard));
    }
}

/// The counter of message numbers from one node to another.
fn numbers_on(from: ContainerId, to: ContainerId) -> u64 {
    counter(1, u64::from(from.0), u64::from(to.0))
}
