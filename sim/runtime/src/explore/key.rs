//! Keys of system states. States with equal keys behave alike, so the graph stores only one of them.
//!
//! A key is a 128-bit hash of the descriptions of all nodes. Of the readings of a counter, it covers only their order in the whole
//! system, and which of them are marked.

use huddle_agent::description::{Description, Reading};
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

pub type Key = u128;

/// In place of the position of a reading: it only marks others. It is sorted behind them.
const MARK: u32 = u32::MAX;

/// All orders are forgotten when there are so many, which limits the memory that they take.
const ORDERS_MAX: usize = 200_000;

/// The key of the state in which the nodes have these descriptions.
pub fn key(nodes: &[Description]) -> Key {
    let order = order(nodes.iter().flat_map(Description::readings));
    nodes.iter().map(Description::plain).fold(order, u128::wrapping_add)
}

/// What a key needs of the description of one node.
#[derive(Clone, Copy, Default)]
pub struct Signature {
    /// Hash of the node's number and of everything in its state except the values of readings.
    plain: u128,
    /// The position of its list of readings, unless that is empty.
    readings: Option<u32>,
}

/// Makes the same keys as [`key`], but sorts each combination of readings only once. The eight million keys of a triangle with a loss
/// and a crash have 84,000 of these. The module `pool` says how much time that saves.
#[derive(Default)]
pub struct Keys {
    readings: IndexSet<Box<[Reading]>, FxBuildHasher>,
    /// By the positions of the lists of readings.
    orders: FxHashMap<SmallVec<[u32; 6]>, u128>,
}

impl Keys {
    pub fn sign(&mut self, node: &Description) -> Signature {
        let readings = (!node.readings().is_empty()).then(|| {
            let known = self.readings.get_index_of(node.readings());
            known.unwrap_or_else(|| self.readings.insert_full(node.readings().into()).0) as u32
        });
        Signature { plain: node.plain(), readings }
    }

    /// The key of the state in which the nodes have these signatures; `None` if one is missing.
    #[inline]
    pub fn key(&mut self, nodes: impl Iterator<Item = Option<Signature>>) -> Option<Key> {
        let (mut sum, mut lists) = (0_u128, SmallVec::new());
        for node in nodes {
            sum = sum.wrapping_add(node?.plain);
            if let Some(readings) = node?.readings {
                lists.push(readings);
            }
        }
        if lists.is_empty() {
            return Some(sum);
        }
        if let Some(order) = self.orders.get(&lists) {
            return Some(sum.wrapping_add(*order));
        }
        if self.orders.len() >= ORDERS_MAX {
            self.orders.clear();
        }
        let order = order(lists.iter().flat_map(|list| &self.readings[*list as usize]));
        self.orders.insert(lists, order);
        Some(sum.wrapping_add(order))
    }
}

/// A hash of the order of all readings of a state, and of their marks.
fn order<'r>(all: impl Iterator<Item = &'r Reading>) -> u128 {
    let mut count = 0;
    // Counter and value in one number, and the position among all readings.
    let mut readings: SmallVec<[(u128, u32); 64]> = SmallVec::new();
    for Reading { counter, value, mark } in all {
        readings.push((u128::from(*counter) << 64 | u128::from(*value), if *mark { MARK } else { count }));
        count += u32::from(!mark);
    }
    if count == 0 {
        return 0;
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
    order.plain()
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn key(values: [(u64, u64); 4]) -> Key {
        key_with_marks(values, &[])
    }

    fn key_with_marks(values: [(u64, u64); 4], marked: &[(u64, u64)]) -> Key {
        let mut nodes = [(); 3].map(|()| Description::default());
        marked.iter().for_each(|(counter, value)| nodes[0].mark(*counter, *value));
        for (position, (counter, value)) in values.into_iter().enumerate() {
            nodes[1 + position / 2].reading(counter, value);
        }
        super::key(&nodes)
    }

    proptest! {
        #[test]
        fn remembering_orders_changes_no_key(
            states in vec(vec(vec((0_u64..2, 0_u64..3, any::<bool>()), 0..3), 1..4), 1..100),
        ) {
            let mut keys = Keys::default();
            for state in states {
                let mut nodes = vec![Description::default(); state.len()];
                for (node, readings) in nodes.iter_mut().zip(state) {
                    for (counter, value, is_mark) in readings {
                        if is_mark { node.mark(counter, value) } else { node.reading(counter, value) }
                    }
                }
                let signatures: Vec<_> = nodes.iter().map(|node| Some(keys.sign(node))).collect();
                prop_assert_eq!(keys.key(signatures.into_iter()), Some(super::key(&nodes)));
            }
        }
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
