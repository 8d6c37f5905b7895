//! Stable sorts that share one copy of the sorting algorithm.
//!
//! `slice::sort_by` is compiled again for every type and every closure, at about 5 kB of machine
//! code each. These methods have the same results, but compare through a pointer, which takes about
//! twice as long. Use them unless a profile shows the sort.

use std::cmp::Ordering;
use std::vec;

use smallvec::SmallVec;

/// Sorts a slice. Equal items keep their order.
pub trait OrderSlice<T> {
    /// As `sort_by`.
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// As `sort_by_cached_key`.
    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    /// As `sort_by_key`.
    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.order_by(|one, other| key(one).cmp(&key(other)));
    }

    /// As `sort`.
    fn order(&mut self)
    where
        T: Ord,
    {
        self.order_by(T::cmp);
    }
}

impl<T> OrderSlice<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        if self.len() < 2 {
            return;
        }
        let sources = sorted_positions(self.len(), &mut |one, other| {
            compare(&self[one], &self[other])
        });
        permute(sources, &mut |one, other| self.swap(one, other));
    }

    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        if self.len() < 2 {
            return;
        }
        let keys: Vec<K> = self.iter().map(key).collect();
        let sources = sorted_positions(keys.len(), &mut |one, other| keys[one].cmp(&keys[other]));
        permute(sources, &mut |one, other| self.swap(one, other));
    }
}

/// Sorts the items of an iterator. Equal items keep their order.
pub trait OrderItems: Iterator + Sized {
    /// As [`OrderSlice::order_by`].
    fn ordered_by(
        self,
        compare: impl FnMut(&Self::Item, &Self::Item) -> Ordering,
    ) -> vec::IntoIter<Self::Item> {
        let mut items: Vec<_> = self.collect();
        items.order_by(compare);
        items.into_iter()
    }

    /// As [`OrderSlice::order_by_cached_key`].
    fn ordered_by_cached_key<K: Ord>(
        self,
        key: impl FnMut(&Self::Item) -> K,
    ) -> vec::IntoIter<Self::Item> {
        let mut items: Vec<_> = self.collect();
        items.order_by_cached_key(key);
        items.into_iter()
    }

    /// As [`OrderSlice::order_by_key`].
    fn ordered_by_key<K: Ord>(
        self,
        mut key: impl FnMut(&Self::Item) -> K,
    ) -> vec::IntoIter<Self::Item> {
        self.ordered_by(|one, other| key(one).cmp(&key(other)))
    }

    /// As [`OrderSlice::order`].
    fn ordered(self) -> vec::IntoIter<Self::Item>
    where
        Self::Item: Ord,
    {
        self.ordered_by(Ord::cmp)
    }
}

impl<I: Iterator> OrderItems for I {}

/// For each position of the sorted items, the position at which that item stands now.
type Sources = SmallVec<usize, 16>;

#[inline(never)]
fn sorted_positions(count: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Sources {
    let mut positions: Sources = (0..count).collect();
    positions.sort_by(|one, other| compare(*one, *other));
    positions
}

/// Moves each item to its place, one cycle of the permutation after the other.
#[inline(never)]
fn permute(mut sources: Sources, swap: &mut dyn FnMut(usize, usize)) {
    let sources = sources.as_mut_slice();
    for first in 0..sources.len() {
        let mut position = first;
        while sources[position] != first {
            let source = std::mem::replace(&mut sources[position], position);
            swap(position, source);
            position = source;
        }
        sources[position] = position;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_the_standard_library(keys in prop::collection::vec(0..9_u8, 0..80)) {
            let items: Vec<(usize, u8)> = keys.into_iter().enumerate().collect();
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.1);

            let by_key = items.iter().copied().ordered_by_key(|item| item.1);
            prop_assert_eq!(by_key.as_slice(), &expected[..]);
            let by_cached_key = items.iter().copied().ordered_by_cached_key(|item| item.1);
            prop_assert_eq!(by_cached_key.as_slice(), &expected[..]);
            let by_themselves = expected.into_iter().ordered();
            prop_assert_eq!(by_themselves.as_slice(), &items[..]);
        }
    }
}
