//! Keys of system states. States with equal keys behave alike, so the graph stores only one of them.
//!
//! A key is a 128-bit hash of the descriptions of all nodes. Of the readings of a counter, it covers only their order in the whole
//! system, and which of them are marked.

use huddle_agent::description::{Description, Reading};
use smallvec::SmallVec;

pub type Key = u128;

/// What a key needs of the description of one node.
#[derive(Default)]
pub struct Signature {
    /// Hash of the node's number and of everything in its state except the values of readings.
    plain: u128,
    readings: Box<[Reading]>,
}

impl From<Description> for Signature {
    fn from(description: Description) -> Self {
        Self { plain: description.plain(), readings: description.readings().into() }
    }
}

/// In place of the position of a reading: it only marks others. It is sorted behind them.
const MARK: u32 = u32::MAX;

/// The key of the state in which the nodes have these signatures; `None` if one is missing.
pub fn key<'s>(nodes: impl Iterator<Item = &'s Option<Signature>>) -> Option<Key> {
    let (mut sum, mut count) = (0_u128, 0);
    // Counter and value in one number, and the position among all readings.
    let mut readings: SmallVec<[(u128, u32); 64]> = SmallVec::new();
    for node in nodes {
        let node = node.as_ref()?;
        sum = sum.wrapping_add(node.plain);
        for Reading { counter, value, mark } in &node.readings {
            readings
                .push((u128::from(*counter) << 64 | u128::from(*value), if *mark { MARK } else { count }));
            count += u32::from(!mark);
        }
    }
    if count == 0 {
        return Some(sum);
    }
    // The plain hashes tell the counter at each position. So the sorted positions, in groups of equal value, tell all ranks.
    readings.sort_unstable();
    let mut order = Description::default();
    for equal in readings.chunk_by(|one, other| one.0 == other.0) {
        let is_marked = equal[equal.len() - 1].1 == MARK;
        for (index, (_, position)) in equal.iter().take_while(|(_, position)| *position != MARK).enumerate() {
            order.word(u64::from(*position) << 2 | u64::from(index == 0) << 1 | u64::from(is_marked));
        }
    }
    Some(sum.wrapping_add(order.plain()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(values: [(u64, u64); 4]) -> Key {
        key_with_marks(values, &[])
    }

    fn key_with_marks(values: [(u64, u64); 4], marked: &[(u64, u64)]) -> Key {
        let reading = |mark| move |(counter, value)| Reading { counter, value, mark };
        let readings = values.map(reading(false));
        let (left, right) = readings.split_at(2);
        let marks: Vec<Reading> = marked.iter().copied().map(reading(true)).collect();
        let nodes = [(1, &marks[..]), (2, left), (4, right)];
        let nodes = nodes.map(|(plain, readings)| Some(Signature { plain, readings: readings.into() }));
        super::key(nodes.iter()).expect("all have a signature")
    }

    #[test]
    fn marks_without_a_reading_of_the_same_value_are_ignored() {
        let values = [(1, 5), (2, 9), (1, 5), (1, 7)];
        let base = key(values);
        assert_eq!(base, key_with_marks(values, &[(1, 6), (1, 8), (3, 5)]));
        assert_ne!(base, key_with_marks(values, &[(1, 7)]));
        assert_ne!(key_with_marks(values, &[(1, 5)]), key_with_marks(values, &[(1, 7)]));
        assert_eq!(key_with_marks(values, &[(1, 5)]), key_with_marks(values, &[(1, 5), (1, 6), (1, 4)]));
    }

    #[test]
    fn only_the_order_of_readings_of_the_same_counter_matters() {
        let base = key([(1, 5), (2, 9), (1, 5), (1, 7)]);
        assert_eq!(base, key([(1, 50), (2, 1), (1, 50), (1, 51)]));
        assert_ne!(base, key([(1, 5), (2, 9), (1, 6), (1, 7)]), "equal readings became different");
        assert_ne!(base, key([(1, 7), (2, 9), (1, 7), (1, 5)]), "the order was reversed");
    }
}
