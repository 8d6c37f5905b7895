//! Descriptions of states, by which `huddle check` recognises states that it has seen before.
//!
//! Some numbers only ever rise, such as versions of bids and message numbers. Compared by value,
//! they would make every state of an endless run a new one. They are therefore written as *readings
//! of a counter*, of which only the order matters:
//!
//! ```text
//! readings 5, 9, 5 ──▶ ranks 0, 1, 0 ◀── readings 50, 51, 50
//! ```
//!
//! States with equal descriptions must behave alike, whatever happens next. Where a strategy leaves
//! something out, the check can miss counterexamples.

use std::sync::atomic::{AtomicU64, Ordering};

use huddle_model::random::mix;
use serde::Serialize;

use crate::to_bytes;

/// Part of a state, written word by word in a fixed order.
#[derive(Clone, Debug)]
pub struct Description {
    lanes: [u64; 2],
    aside: u64,
    readings: Vec<Reading>,
}

/// The value of a counter.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Reading {
    /// Which counter this is, as made by [`counter`].
    pub counter: u64,
    /// Only its order among the other readings of the counter matters.
    pub value: u64,
    /// Whether this only marks other readings with this value: see [`Description::mark`].
    pub mark: bool,
}

impl Default for Description {
    fn default() -> Self {
        Self {
            lanes: [0x243f_6a88_85a3_08d3, 0x1319_8a2e_0370_7344],
            aside: 0,
            readings: Vec::new(),
        }
    }
}

impl Description {
    /// Writes a word that is compared by value.
    #[inline]
    pub fn word(&mut self, word: u64) {
        let [first, second] = &mut self.lanes;
        *first = mix(*first ^ word).wrapping_add(0x9e37_79b9_7f4a_7c15);
        *second = mix(second
            .rotate_left(23)
            .wrapping_add(word.wrapping_mul(0xd6e8_feb8_6659_fd93)));
    }

    /// Writes several numbers or flags, each as a word.
    pub fn words(&mut self, words: impl IntoIterator<Item: Into<u64>>) {
        for word in words {
            self.word(word.into());
        }
    }

    /// Writes all of a value. One that cannot be serialized equals no other.
    pub fn serialized(&mut self, value: &impl Serialize) {
        static FAILURES: AtomicU64 = AtomicU64::new(0);
        match to_bytes(value) {
            Ok(bytes) => {
                self.word(bytes.len() as u64);
                self.words(bytes);
            }
            Err(_) => self.word(u64::MAX - FAILURES.fetch_add(1, Ordering::Relaxed)),
        }
    }

    /// Writes a reading of a counter. Only its order among all readings of this counter in the
    /// state is compared.
    pub fn reading(&mut self, counter: u64, value: u64) {
        self.word(counter);
        self.readings.push(Reading {
            counter,
            value,
            mark: false,
        });
    }

    /// Marks all readings of a counter that have this value; without such a reading it has no
    /// effect. So of a set, such as the numbers of received messages, only those values count that
    /// another part of the state refers to.
    pub fn mark(&mut self, counter: u64, value: u64) {
        self.readings.push(Reading {
            counter,
            value,
            mark: true,
        });
    }

    /// Writes something that does not influence behaviour but distinguishes local states, such as
    /// how far one of the node's own counters has come. [`Self::plain`] ignores it, [`Self::exact`]
    /// includes it.
    pub fn aside(&mut self, word: u64) {
        self.aside = mix(self.aside ^ mix(word)).wrapping_add(0x9e37_79b9_7f4a_7c15);
    }

    /// Writes another description as part of this one.
    pub fn part(&mut self, part: &Description) {
        for word in part.lanes {
            self.word(word);
        }
        self.aside(part.aside);
        self.readings.extend_from_slice(&part.readings);
    }

    /// A 128-bit hash of everything except the values of readings and what was written aside. Each
    /// word goes through two different chains of bijections, so among a billion different states
    /// the chance of a collision is about 10⁻²¹.
    pub fn plain(&self) -> u128 {
        u128::from(self.lanes[0]) << 64 | u128::from(self.lanes[1])
    }

    /// The readings in the order in which they were written.
    pub fn readings(&self) -> &[Reading] {
        &self.readings
    }

    /// A 128-bit hash of everything, including the values of readings.
    pub fn exact(&self) -> u128 {
        let mut all = Self {
            lanes: self.lanes,
            aside: 0,
            readings: Vec::new(),
        };
        all.word(self.aside);
        for reading in &self.readings {
            all.word(reading.counter);
            all.word(reading.value << 1 | u64::from(reading.mark));
        }
        all.plain()
    }
}

/// The identifier of a counter, from its kind and two coordinates, such as both ends of a link.
pub fn counter(kind: u64, first: u64, second: u64) -> u64 {
    mix(mix(mix(kind) ^ first).wrapping_add(second))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_plain_hash_depends_on_the_order_of_words_but_not_on_the_values_of_readings() {
        let written = |words: [u64; 2], value: u64| {
            let mut description = Description::default();
            for word in words {
                description.word(word);
            }
            description.reading(7, value);
            description
        };
        assert_eq!(written([1, 2], 3).plain(), written([1, 2], 9).plain());
        assert_ne!(written([1, 2], 3).plain(), written([2, 1], 3).plain());
        assert_ne!(written([1, 2], 3).exact(), written([1, 2], 9).exact());
        let marked = |counter| {
            let mut description = Description::default();
            description.mark(counter, 3);
            description.exact()
        };
        assert_ne!(
            marked(7),
            marked(8),
            "marks of different counters were confused"
        );
        assert_eq!(
            written([1, 2], 3).readings(),
            [Reading {
                counter: 7,
                value: 3,
                mark: false
            }]
        );
    }
}
