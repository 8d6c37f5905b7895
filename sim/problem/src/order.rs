//! Stable sorting that compiles quickly.
//!
//! The standard library's sorts are compiled anew for every type and every closure, and they are
//! large: they made up a third of `huddle-agent`. These are for the optimised crates. Long lists
//! are compared through a pointer, which is slower. Where sorting takes much of a run, as in the
//! event queue, use the standard library.
//!
//! ```
//! use huddle_problem::order::{Order, Ordered};
//!
//! let mut bids = [("A", 2), ("B", 1), ("C", 2)];
//! bids.order_by_key(|(_, credits)| *credits);
//! assert_eq!(bids, [("B", 1), ("A", 2), ("C", 2)]);
//! assert!("bca".chars().ordered().eq("abc".chars()));
//! ```

use std::cmp::Ordering;
use std::vec::IntoIter;

/// Lists up to this length are sorted by insertion, as in the standard library.
const SHORT: usize = 20;

/// Sorts a slice. Equal elements keep their order.
pub trait Order<T> {
    /// Like [`slice::sort_by`].
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_key`].
    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.order_by(|one, other| key(one).cmp(&key(other)));
    }

    /// Like [`slice::sort`].
    fn order(&mut self)
    where
        T: Ord,
    {
        self.order_by(T::cmp);
    }
}

impl<T> Order<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        if self.len() > SHORT {
            let swaps = swaps(self.len(), &mut |one, other| {
                compare(&self[one], &self[other])
            });
            return {
                for (position, other) in swaps.into_iter().enumerate() {
                    self.swap(position, other);
                }
            };
        }
        for mut position in 1..self.len() {
            while position > 0 && compare(&self[position], &self[position - 1]).is_lt() {
                self.swap(position, position - 1);
                position -= 1;
            }
        }
    }
}

/// For each position of a list in turn, the one to swap it with, so that the list is sorted in the
/// end.
fn swaps(length: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|one, other| compare(*one, *other));
    for position in 0..length {
        // An element before this position has been swapped away.
        while sources[position] < position {
            sources[position] = sources[sources[position]];
        }
    }
    sources
}

/// Sorts the items of an iterator. Equal items keep their order.
pub trait Ordered: Iterator + Sized {
    /// The items in the order of their keys.
    fn ordered_by_key<K: Ord>(self, key: impl FnMut(&Self::Item) -> K) -> IntoIter<Self::Item> {
        let mut items = Vec::from_iter(self);
        items.order_by_key(key);
        items.into_iter()
    }

    /// The items in ascending order.
    fn ordered(self) -> IntoIter<Self::Item>
    where
        Self::Item: Ord,
    {
        let mut items = Vec::from_iter(self);
        items.order();
        items.into_iter()
    }

    /// Like [`collect`](Iterator::collect). For a `BTreeMap` or a `BTreeSet`, that would compile a
    /// sort of its own.
    fn collect_one_by_one<C: Default + Extend<Self::Item>>(self) -> C {
        let mut collection = C::default();
        collection.extend(self);
        collection
    }
}

impl<I: Iterator> Ordered for I {}

/// Sorts values into `count` groups, by counting. Each value comes with the number of its group,
/// and keeps its order within it. Returns where each group starts and the last one ends, and the
/// values. Used for links, this saves a fifth of the time to read a million nodes.
pub fn in_groups<T: Copy>(
    count: usize,
    values: impl Iterator<Item = (u32, T)> + Clone,
) -> (Vec<u32>, Vec<T>) {
    let mut starts = vec![0; count + 1];
    for (group, _) in values.clone() {
        starts[group as usize + 1] += 1;
    }
    for group in 1..=count {
        starts[group] += starts[group - 1];
    }
    let Some((_, first)) = values.clone().next() else {
        return (starts, Vec::new());
    };
    let mut sorted = vec![first; starts[count] as usize];
    let mut next = starts.clone();
    for (group, value) in values {
        sorted[next[group as usize] as usize] = value;
        next[group as usize] += 1;
    }
    (starts, sorted)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_the_standard_library(keys in prop::collection::vec(0_u8..30, 0..4 * SHORT)) {
            let mut own: Vec<(usize, u8)> = keys.into_iter().enumerate().collect();
            let mut standard = own.clone();
            own.order_by_key(|(_, key)| *key);
            standard.sort_by_key(|(_, key)| *key);
            prop_assert_eq!(own, standard);
        }

        #[test]
        fn each_group_has_its_values_in_their_order(groups in prop::collection::vec(0_u32..8, 0..40)) {
            let values = groups.into_iter().zip(0_u8..);
            let (starts, sorted) = in_groups(8, values.clone());
            prop_assert_eq!(starts.len(), 9);
            for (range, group) in starts.windows(2).zip(0..) {
                let own = values.clone().filter(|value| value.0 == group).map(|(_, value)| value);
                prop_assert_eq!(&sorted[range[0] as usize..range[1] as usize], Vec::from_iter(own));
            }
        }
    }
}
