//! Packets between resilient agents: a header with acknowledgements, and at most one message of the
//! strategy.

use serde::{Deserialize, Serialize};

use super::Epoch;

/// A selective acknowledgement: the sequence numbers that arrived on one directed link in one
/// epoch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Received {
    /// Every number up to this one arrived.
    pub through: u32,
    /// Bit k: number `through + 2 + k` arrived as well.
    pub beyond: u64,
}

impl Received {
    /// Whether a number arrived.
    pub fn contains(&self, number: u32) -> bool {
        number <= self.through
            || number
                .checked_sub(self.through + 2)
                .is_some_and(|bit| bit < 64 && self.beyond >> bit & 1 == 1)
    }

    /// All numbers that arrived.
    pub fn numbers(&self) -> impl Iterator<Item = u32> + '_ {
        let beyond = (0..64)
            .filter(|bit| self.beyond >> bit & 1 == 1)
            .map(|bit| self.through + 2 + bit);
        (1..=self.through).chain(beyond)
    }

    /// Records a number. Returns `false` if it arrived before, or is too far ahead to be recorded
    /// and will be retransmitted.
    pub fn insert(&mut self, number: u32) -> bool {
        if self.contains(number) || number - self.through > 65 {
            return false;
        }
        if number == self.through + 1 {
            // The number after the new `through` is missing again; it has no bit.
            let arrived = 1 + self.beyond.trailing_ones();
            self.through += arrived;
            self.beyond = self.beyond.unbounded_shr(arrived);
        } else {
            self.beyond |= 1 << (number - self.through - 2);
        }
        true
    }
}

/// Why a packet is sent. This only decides how it is counted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Occasion {
    /// The sender has a new message, acknowledgement or epoch.
    News,
    /// An acknowledgement is overdue.
    Timeout,
    /// It is time for a heartbeat.
    Heartbeat,
}

/// The number of a message that is neither acknowledged nor retransmitted: a heartbeat of the inner
/// protocol.
pub(super) const UNNUMBERED: u32 = 0;

/// One packet on a directed link.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Packet<M> {
    /// The sender's incarnation, which rises with every restart without memory.
    pub incarnation: u16,
    /// The receiver's incarnation, as far as the sender knows.
    pub heard_incarnation: u16,
    /// The sender's epoch.
    pub epoch: Epoch,
    /// Whether the sender has heard the receiver recently.
    pub hears_you: bool,
    /// Whether the receiver must acknowledge this packet.
    pub wants_acknowledgement: bool,
    /// Whether the sender is about to leave.
    pub leaves: bool,
    /// Why it is sent.
    pub occasion: Occasion,
    /// Messages that the sender received from the receiver in this epoch.
    pub received: Received,
    /// A message of the inner protocol, and its number on this link in this epoch, from 1.
    pub body: Option<(u32, M)>,
}

/// Bytes of a packet without its body: incarnations 2 + 2, epoch 8, flags 1, received 12, number 4.
pub const HEADER_BYTES: u32 = 29;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_number_is_accepted_once_in_any_order() {
        let mut received = Received::default();
        let order = [3, 1, 5, 2, 2, 4, 7, 3, 6, 1, 8];
        let fresh: Vec<u32> = order
            .into_iter()
            .filter(|number| received.insert(*number))
            .collect();
        assert_eq!(fresh, [3, 1, 5, 2, 4, 7, 6, 8]);
        assert_eq!(
            received,
            Received {
                through: 8,
                beyond: 0
            }
        );
    }

    #[test]
    fn a_number_too_far_ahead_is_refused_until_the_gap_closes() {
        let mut received = Received::default();
        assert!(!received.insert(66));
        assert!(received.insert(65));
        assert!(!received.contains(66));
        assert!(received.insert(1));
        assert!(received.insert(66));
        assert!(received.contains(65) && !received.contains(2));
    }
}
