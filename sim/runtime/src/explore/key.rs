//! Keys of system states. States with equal keys behave alike, so the graph stores only one of
//! them.
//!
//! A key is a 128-bit hash of the descriptions of all nodes. Of the readings of a counter, it
//! covers only their order in the whole system, and which of them are marked.

use std::num::Wrapping;

use huddle_agent::description::{Description, Reading};
use huddle_problem::model::ContainerId;
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use super::pool::LocalId;
use super::table::Table;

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

/// Descriptions of local states on their way to [`Keys`].
#[derive(Default)]
pub struct Described {
    /// The node, the plain hash, and the number of readings.
    locals: Vec<(ContainerId, Key, usize)>,
    readings: Vec<Reading>,
}

impl Described {
    pub fn push(&mut self, node: ContainerId, local: &Description) {
        self.locals
            .push((node, local.plain(), local.readings().len()));
        self.readings.extend_from_slice(local.readings());
    }
}

/// Sums of hashes over some nodes. If one node changes, the others need not be read again.
#[derive(Clone, Copy, Default)]
#[repr(align(32))]
pub struct Signature {
    /// Of everything except the values of readings.
    plain: Wrapping<u128>,
    /// Of the readings; 0 if there are none.
    readings: Wrapping<u128>,
}

/// Makes the same keys as [`key`], but sorts each combination of readings only once. The eight
/// million keys of a triangle with a loss and a crash have 84,000 of these.
#[derive(Default)]
pub struct Keys {
    /// By local state.
    signatures: Vec<Signature>,
    /// All different readings. Under `classic`, a node has dozens, and keeping only their positions
    /// saves a seventh of the memory.
    distinct: IndexSet<Reading, FxBuildHasher>,
    /// The positions of the readings of single nodes, by their hash.
    readings: FxHashMap<Wrapping<u128>, Box<[u32]>>,
    /// By the hash of all readings of a state.
    orders: Table<Key, u128>,
}

impl Keys {
    /// Adds the next local states.
    pub fn add(&mut self, new: Described) {
        let mut readings = new.readings.into_iter();
        let mut positions = Vec::new();
        for (node, plain, count) in new.locals {
            positions.clear();
            positions.extend(
                readings
                    .by_ref()
                    .take(count)
                    .map(|reading| self.distinct.insert_full(reading).0 as u32),
            );
            let mut hash = Description::default();
            hash.words([&node.0].into_iter().chain(&positions).copied());
            let readings = Wrapping(if positions.is_empty() {
                0
            } else {
                hash.plain()
            });
            self.readings
                .entry(readings)
                .or_insert_with(|| positions[..].into());
            self.signatures.push(Signature {
                plain: Wrapping(plain),
                readings,
            });
        }
    }

    /// The signature of these local states together.
    #[inline]
    pub fn signature(&self, locals: &[LocalId]) -> Signature {
        let all = locals.iter().map(|local| &self.signatures[*local as usize]);
        all.fold(Signature::default(), |sum, one| Signature {
            plain: sum.plain + one.plain,
            readings: sum.readings + one.readings,
        })
    }

    /// Replaces one local state by another in a signature.
    #[inline]
    pub fn replace(&self, sum: &mut Signature, old: LocalId, new: LocalId) {
        let old = &self.signatures[old as usize];
        let new = &self.signatures[new as usize];
        sum.plain += new.plain - old.plain;
        sum.readings += new.readings - old.readings;
    }

    /// The key of a state with this signature, unless its readings have yet to be sorted.
    #[inline]
    pub fn known_key(&self, sum: Signature) -> Option<Key> {
        let order = if sum.readings.0 == 0 {
            0
        } else {
            self.orders.get(sum.readings.0)?
        };
        Some(sum.plain.0.wrapping_add(order))
    }

    /// The key of the state in which the nodes have these local states.
    pub fn key(&mut self, locals: &[LocalId]) -> Key {
        let sum = self.signature(locals);
        self.known_key(sum).unwrap_or_else(|| {
            if self.orders.len() >= MAX_ORDERS {
                self.orders = Table::default();
            }
            let readings =
                |local: &LocalId| &self.readings[&self.signatures[*local as usize].readings];
            let order = order(
                locals
                    .iter()
                    .flat_map(readings)
                    .map(|position| &self.distinct[*position as usize]),
            );
            self.orders.add(sum.readings.0, order);
            sum.plain.0.wrapping_add(order)
        })
    }
}

/// A hash of the order of all readings of a state, and of their marks.
fn order<'r>(all: impl Iterator<Item = &'r Reading>) -> u128 {
    let mut count = 0;
    // Counter and value in one number, and the position among all readings.
    let mut readings: SmallVec<[(u128, u32); 64]> = SmallVec::new();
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
        fn remembering_orders_and_replacing_nodes_changes_no_key(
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
                let locals: Vec<_> = (keys.signatures.len() as LocalId..).take(nodes.len()).collect();
                let mut described = Described::default();
                for (local, node) in nodes.iter().zip(0..) { described.push(ContainerId(node), local); }
                keys.add(described);
                prop_assert_eq!(keys.key(&locals), super::key(&nodes));
                let mut sum = keys.signature(&vec![0; locals.len()]);
                for local in &locals { keys.replace(&mut sum, 0, *local); }
                prop_assert_eq!(keys.known_key(sum), Some(super::key(&nodes)));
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
