//! Keys of global states. States with equal keys behave alike, so the graph stores only one of
//! them.
//!
//! A key is a 128-bit hash of the descriptions of all nodes. Of the readings of a counter, it
//! covers only their order in the whole system, and which of them are marked.

use huddle_problem::model::ContainerId;
use huddle_protocol::description::{Description, Reading};
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::pool::LocalId;

pub type Key = u128;

/// In place of the position of a reading: it only marks others. It is sorted behind them.
const MARK: u32 = u32::MAX;

/// All orders are forgotten when there are so many, which limits the memory that they take.
const MAX_ORDERS: usize = 200_000;

/// The key of the state in which the nodes have these descriptions.
pub fn key(nodes: &[Description]) -> Key {
    let order = order(nodes.iter().flat_map(Description::readings));
    nodes
        .iter()
        .map(Description::plain)
        .fold(order, u128::wrapping_add)
}

/// The two parts of the description of a local state, as hashes.
struct Signature {
    /// Of everything except the values of readings.
    plain: u128,
    /// Of the node and its readings.
    readings: u128,
}

/// Makes the same keys as [`key`], but sorts each combination of readings only once. The eight
/// million keys of a triangle with a loss and a crash have 84,000 of these.
#[derive(Default)]
pub struct Keys {
    /// By local state.
    signatures: Vec<Signature>,
    /// The readings of single nodes, by their hash.
    readings: FxHashMap<u128, Box<[Reading]>>,
    /// The results of [`order`], by the sum of the hashes of the readings of all nodes.
    orders: FxHashMap<u128, u128>,
}

impl Keys {
    /// Adds the description of the next local state.
    pub fn push(&mut self, node: ContainerId, local: &Description) {
        let mut hash = Description::default();
        hash.word(node.0.into());
        for reading in local.readings() {
            hash.words([reading.counter, reading.value, reading.mark.into()]);
        }
        let readings = hash.plain();
        self.readings
            .entry(readings)
            .or_insert_with(|| local.readings().into());
        self.signatures.push(Signature {
            plain: local.plain(),
            readings,
        });
    }

    /// The key of the state in which the nodes have these local states.
    pub fn key(&mut self, locals: &[LocalId]) -> Key {
        let signatures = locals.iter().map(|local| &self.signatures[*local as usize]);
        let mut plain = 0_u128;
        let mut readings = 0_u128;
        for signature in signatures.clone() {
            plain = plain.wrapping_add(signature.plain);
            readings = readings.wrapping_add(signature.readings);
        }
        if let Some(order) = self.orders.get(&readings) {
            return plain.wrapping_add(*order);
        }
        if self.orders.len() >= MAX_ORDERS {
            self.orders.clear();
        }
        let order = order(signatures.flat_map(|signature| &self.readings[&signature.readings]));
        self.orders.insert(readings, order);
        plain.wrapping_add(order)
    }
}

/// A hash of the order of all readings of a state, and of their marks.
fn order<'r>(all: impl Iterator<Item = &'r Reading>) -> u128 {
    let mut count = 0;
    // Counter and value in one number, and the position among all readings.
    let mut readings: SmallVec<(u128, u32), 64> = SmallVec::new();
    for Reading {
        counter,
        value,
        mark,
    } in all
    {
        readings.push((
            u128::from(*counter) << 64 | u128::from(*value),
            if *mark { MARK } else { count },
        ));
        count += u32::from(!mark);
    }
    if count == 0 {
        return 0;
    }
    // The plain hashes tell the counter at each position. So the sorted positions, in groups of
    // equal value, tell all ranks.
    readings.sort_unstable();
    let mut order = Description::default();
    for equal in readings.chunk_by(|one, other| one.0 == other.0) {
        let is_marked = equal[equal.len() - 1].1 == MARK;
        for (index, (_, position)) in equal
            .iter()
            .take_while(|(_, position)| *position != MARK)
            .enumerate()
        {
            order.word(
                u64::from(*position) << 2 | u64::from(index == 0) << 1 | u64::from(is_marked),
            );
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
        for (counter, value) in marked {
            nodes[0].mark(*counter, *value);
        }
        for (position, (counter, value)) in values.into_iter().enumerate() {
            nodes[1 + position / 2].reading(counter, value);
        }
        super::key(&nodes)
    }

    proptest! {
        #[test]
        fn memoising_orders_changes_no_key(
            states in vec(vec(vec((0_u64..2, 0_u64..3, any::<bool>()), 0..3), 1..4), 1..100),
        ) {
            let mut keys = Keys::default();
            for state in states {
                let mut nodes = vec![Description::default(); state.len()];
                for (node, readings) in nodes.iter_mut().zip(state) {
                    for (counter, value, is_mark) in readings {
                        if is_mark {
                            node.mark(counter, value);
                        } else {
                            node.reading(counter, value);
                        }
                    }
                }
                let first = keys.signatures.len() as LocalId;
                let locals: Vec<_> = (first..).take(nodes.len()).collect();
                for (local, node) in nodes.iter().zip(0..) {
                    keys.push(ContainerId(node), local);
                }
                prop_assert_eq!(keys.key(&locals), super::key(&nodes));
            }
        }
    }

    #[test]
    fn marks_without_a_reading_of_the_same_value_are_ignored() {
        let values = [(1, 5), (2, 9), (1, 5), (1, 7)];
        let base = key(values);
        assert_eq!(base, key_with_marks(values, &[(1, 6), (1, 8), (3, 5)]));
        assert_ne!(base, key_with_marks(values, &[(1, 7)]));
        assert_ne!(
            key_with_marks(values, &[(1, 5)]),
            key_with_marks(values, &[(1, 7)])
        );
        assert_eq!(
            key_with_marks(values, &[(1, 5)]),
            key_with_marks(values, &[(1, 5), (1, 6), (1, 4)])
        );
    }

    #[test]
    fn only_the_order_of_readings_of_the_same_counter_matters() {
        let base = key([(1, 5), (2, 9), (1, 5), (1, 7)]);
        assert_eq!(base, key([(1, 50), (2, 1), (1, 50), (1, 51)]));
        assert_ne!(
            base,
            key([(1, 5), (2, 9), (1, 6), (1, 7)]),
            "equal readings became different"
        );
        assert_ne!(
            base,
            key([(1, 7), (2, 9), (1, 7), (1, 5)]),
            "the order was reversed"
        );
    }
}
