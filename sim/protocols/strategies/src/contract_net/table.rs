//! Tables in the state of a node.

use std::collections::VecDeque;
use std::hash::{BuildHasher, Hash, Hasher};
use std::ops::{Deref, DerefMut};

use huddle_model::random::mix;
use huddle_model::time::Nanos;
use rustc_hash::{FxBuildHasher, FxHashMap};

/// A hash table that can be hashed itself: equal tables have equal hashes, in whatever order they
/// were filled.
#[derive(Clone)]
pub struct Table<K, V>(FxHashMap<K, V>);

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        Self(FxHashMap::default())
    }
}

impl<K, V> Deref for Table<K, V> {
    type Target = FxHashMap<K, V>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<K, V> DerefMut for Table<K, V> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl<K: Hash, V: Hash> Hash for Table<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // This hash is nearly linear. Without mixing, the sum could stay the same when two keys
        // swap their values.
        let entries = self
            .0
            .iter()
            .map(|entry| mix(FxBuildHasher.hash_one(entry)));
        state.write_u64(entries.fold(self.0.len() as u64, u64::wrapping_add));
    }
}

/// So many of the newest entries of a [`Ring`] are searched one by one. Most rings have no more,
/// and their hash table would only cause cache misses.
const NEWEST: usize = 16;

/// Entries in the order in which they came, so that the oldest can be forgotten.
#[derive(Clone)]
pub struct Ring<K: Hash + Eq, V> {
    /// The keys, and when they came.
    keys: VecDeque<(Nanos, K)>,
    values: VecDeque<V>,
    /// The numbers of all entries but the newest. Numbers wrap around.
    older: FxHashMap<K, u32>,
    /// The number of the oldest entry.
    first: u32,
}

impl<K: Hash + Eq, V> Default for Ring<K, V> {
    fn default() -> Self {
        Self {
            keys: VecDeque::new(),
            values: VecDeque::new(),
            older: FxHashMap::default(),
            first: 0,
        }
    }
}

impl<K: Hash + Eq, V: Hash> Hash for Ring<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.keys, &self.values).hash(state);
    }
}

impl<K: Hash + Eq + Copy, V> Ring<K, V> {
    /// The position of an entry. It changes only when entries are taken out.
    #[inline]
    pub fn position(&self, key: &K) -> Option<usize> {
        let newest =
            (self.older.len()..self.keys.len()).rfind(|position| self.keys[*position].1 == *key);
        newest.or_else(|| Some(self.older.get(key)?.wrapping_sub(self.first) as usize))
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        self.position(key).map(|position| &self.values[position])
    }

    /// The entry at a position.
    pub fn at(&mut self, position: usize) -> (K, &mut V) {
        (self.keys[position].1, &mut self.values[position])
    }

    /// Adds an entry with a new key, and returns its position.
    pub fn push(&mut self, now: Nanos, key: K, value: V) -> usize {
        let position = self.older.len();
        if self.keys.len() - position == NEWEST {
            self.older.insert(
                self.keys[position].1,
                self.first.wrapping_add(position as u32),
            );
        }
        self.keys.push_back((now, key));
        self.values.push_back(value);
        self.keys.len() - 1
    }

    /// Forgets the entries that are older than `span`. Those that are still needed count as new.
    #[inline]
    pub fn forget(&mut self, now: Nanos, span: Nanos, is_needed: impl Fn(&V) -> bool) {
        while let Some((_, key)) = self
            .keys
            .pop_front_if(|(since, _)| *since < now.saturating_sub(span))
        {
            if !self.older.is_empty() {
                self.older.remove(&key);
                self.first = self.first.wrapping_add(1);
            }
            if !is_needed(&self.values[0]) {
                self.values.pop_front();
            } else if let Some(value) = self.values.pop_front() {
                self.push(now, key, value);
            }
        }
    }

    /// Remembers something, and forgets what is older than `span`. A known key gets the new value,
    /// but keeps its age. Returns whether it is new.
    pub fn insert(&mut self, now: Nanos, span: Nanos, key: K, value: V) -> bool {
        self.forget(now, span, |_| false);
        let Some(known) = self.position(&key) else {
            self.push(now, key, value);
            return true;
        };
        self.values[known] = value;
        false
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_ring_remembers_what_a_plain_list_does(
            span in 0_u64..100,
            steps in prop::collection::vec((0_u64..4, 0_u8..80), 1..300),
        ) {
            let mut ring = Ring::default();
            let mut list = Vec::<(Nanos, u8, usize)>::new();
            let mut now = 0;
            for (value, (delay, key)) in steps.into_iter().enumerate() {
                now += delay;
                list.retain(|(since, ..)| since + span >= now);
                let known = list.iter().position(|(_, known, _)| *known == key);
                match known {
                    Some(position) => list[position].2 = value,
                    None => list.push((now, key, value)),
                }
                prop_assert_eq!(ring.insert(now, span, key, value), known.is_none());
                for key in 0..80 {
                    prop_assert_eq!(
                        ring.get(&key),
                        list.iter().find(|it| it.1 == key).map(|it| &it.2)
                    );
                }
            }
        }
    }
}
