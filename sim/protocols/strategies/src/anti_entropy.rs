//! Anti-entropy on one link: decides when a node must send its state to a neighbour.
//!
//! Every message carries the fingerprint of its sender's state, and a receiver in a different state
//! answers with its own. A link is quiescent when both ends hold the same state. After A. Demers et
//! al., "Epidemic algorithms for replicated database maintenance", PODC 1987, but triggered by
//! changes instead of a period, so that a run can end.
//!
//! ```text
//! A holds a, B holds b      A ── a ──▶ B    B merges, and holds ab, which A has not reported
//!                           A ◀── ab ── B   A merges, and holds ab, which B has reported: silence
//! ```
//!
//! A [`Link`] stays silent about a state that it has last sent or received. That assumes that a
//! node never returns to an earlier state. A strategy whose states can shrink must send on its own
//! when they do.

use huddle_model::ContainerId;
use serde::{Deserialize, Serialize};

use super::description::{Description, counter};

/// One end of the link to a neighbour: the fingerprints and sequence numbers of the newest messages
/// in both directions.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Link {
    received: u64,
    sent: u64,
    received_sequence: u32,
    sent_sequence: u32,
}

/// The header of every gossip message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LinkHeader {
    /// Fingerprint of the sender's state.
    pub fingerprint: u64,
    /// Sequence number of this message on its directed link, from 1.
    pub sequence: u32,
    /// The highest sequence number that the sender had received in the opposite direction.
    pub acknowledged: u32,
}

impl Link {
    /// A link to a neighbour that has not sent anything yet. `silence_means` is the fingerprint of
    /// the state that a silent neighbour is assumed to hold. With `None` nothing is assumed, and
    /// this node must send even its `initial` state.
    pub fn new(silence_means: Option<u64>, initial: u64) -> Self {
        let assumed = silence_means.unwrap_or(other_than(initial));
        Self {
            received: assumed,
            sent: assumed,
            received_sequence: 0,
            sent_sequence: 0,
        }
    }

    /// Whether the state with this fingerprint must be sent: the neighbour has not reported it, and
    /// was not sent it.
    pub fn needs_sync(&self, fingerprint: u64) -> bool {
        self.received != fingerprint && self.sent != fingerprint
    }

    /// Records a message. `fingerprint` is that of this node's state after merging the message.
    pub fn record_received(&mut self, header: LinkHeader, fingerprint: u64) {
        // A message that was overtaken describes a state that the neighbour has left.
        if self.is_newest(header) {
            self.received = header.fingerprint;
            self.received_sequence = header.sequence;
        }

        // The neighbour differs although this state was sent to it. If the two messages merely
        // crossed, it will catch up by itself. But if it has acknowledged the message, it has read
        // this state and lost part of it, so the state counts as unsent again.
        let is_acknowledged = header.acknowledged == self.sent_sequence;
        if header.fingerprint != fingerprint && self.sent == fingerprint && is_acknowledged {
            self.sent = other_than(fingerprint);
        }
    }

    /// Records that the state with this fingerprint is sent now, and returns the message's header.
    pub fn record_sent(&mut self, fingerprint: u64) -> LinkHeader {
        self.sent = fingerprint;
        self.sent_sequence += 1;
        LinkHeader {
            fingerprint,
            sequence: self.sent_sequence,
            acknowledged: self.received_sequence,
        }
    }

    /// Whether a message was sent later than every one received so far.
    pub fn is_newest(&self, header: LinkHeader) -> bool {
        header.sequence > self.received_sequence
    }

    /// The fingerprint that the neighbour last reported.
    pub fn last_received(&self) -> u64 {
        self.received
    }

    /// The fingerprint of the state last sent to the neighbour.
    pub fn last_sent(&self) -> u64 {
        self.sent
    }

    /// Describes the sequence numbers between `node` and `neighbour`, in both directions.
    pub fn describe(&self, node: ContainerId, neighbour: ContainerId, state: &mut Description) {
        let incoming = sequence_counter(neighbour, node);
        let outgoing = sequence_counter(node, neighbour);
        state.reading(incoming, u64::from(self.received_sequence));
        state.reading(outgoing, u64::from(self.sent_sequence));
    }

    /// Writes [aside](Description::aside) everything that the link remembers. A stored state stands
    /// for all with the same description, so its numbers must be those that its neighbours know.
    pub fn set_aside(&self, state: &mut Description) {
        state.aside(self.received);
        state.aside(self.sent);
        state.aside(u64::from(self.received_sequence) << 32 | u64::from(self.sent_sequence));
    }

    /// Describes what the header of a message in flight from `neighbour` to `node` can still
    /// change, except its fingerprint. A sequence number below the highest one received makes no
    /// difference, nor does an acknowledgement of anything but the latest message.
    pub fn describe_header(
        &self,
        node: ContainerId,
        neighbour: ContainerId,
        header: LinkHeader,
        state: &mut Description,
    ) {
        let sequence = header.sequence.max(self.received_sequence);
        state.reading(sequence_counter(neighbour, node), u64::from(sequence));
        state.word(u64::from(header.acknowledged == self.sent_sequence));
    }
}

impl LinkHeader {
    /// Writes the header [aside](Description::aside), for strategies whose behaviour does not
    /// depend on it.
    pub fn set_aside(&self, state: &mut Description) {
        state.aside(self.fingerprint);
        state.aside(u64::from(self.sequence) << 32 | u64::from(self.acknowledged));
    }

    /// Describes which message comes before this one, from the first node to the second.
    pub(crate) fn describe_predecessor(
        &self,
        (from, to): (ContainerId, ContainerId),
        state: &mut Description,
    ) {
        state.reading(sequence_counter(from, to), u64::from(self.sequence - 1));
    }

    /// Describes the header of a message from the first node to the second.
    pub fn describe(&self, (from, to): (ContainerId, ContainerId), state: &mut Description) {
        state.word(self.fingerprint);
        state.reading(sequence_counter(from, to), u64::from(self.sequence));
        state.reading(sequence_counter(to, from), u64::from(self.acknowledged));
    }
}

/// A placeholder that differs from a fingerprint, and is as unlikely as any hash to match another.
fn other_than(fingerprint: u64) -> u64 {
    !fingerprint
}

/// The counter of sequence numbers from one node to another.
fn sequence_counter(from: ContainerId, to: ContainerId) -> u64 {
    counter(1, u64::from(from.0), u64::from(to.0))
}
