//! Tables in the state of a node.

use std::collections::VecDeque;
use std::hash::{BuildHasher, Hash, Hasher};
use std::ops::{Deref, DerefMut};

use huddle_problem::plan::Nanos;
use rustc_hash::{FxBuildHasher, FxHashMap};
use serde::{Deserialize, Serialize};

/// A hash table that can be hashed itself: equal tables have equal hashes, in whatever order they were filled.
#[derive(Clone, Serialize, Deserialize)]
#[serde(bound(deserialize = "K: Deserialize<'de> + Hash + Eq, V: Deserialize<'de>"))]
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
        let entries = self.0.iter().map(|entry| FxBuildHasher.hash_one(entry));
        state.write_u64(entries.fold(self.0.len() as u64, u64::wrapping_add));
    }
}

/// Entries in the order in which they came, so that the oldest are soon found and forgotten.
#[derive(Clone, Serialize, Deserialize)]
pub struct Ring<K: Hash + Eq, V> {
    entries: VecDeque<(Nanos, K, V)>,
    /// The number of each entry. Numbers wrap around.
    numbers: FxHashMap<K, u32>,
    /// The number of the oldest entry.
    first: u32,
}

impl<K: Hash + Eq, V> Default for Ring<K, V> {
    fn default() -> Self {
        Self { entries: VecDeque::new(), numbers: FxHashMap::default(), first: 0 }
    }
}

impl<K: Hash + Eq, V: Hash> Hash for Ring<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.entries.hash(state);
    }
}

impl<K: Hash + Eq + Copy, V> Ring<K, V> {
    fn position(&self, key: &K) -> Option<usize> {
        match self.entries.back()? {
            (_, newest, _) if newest == key => Some(self.entries.len() - 1),
            _ => Some(self.numbers.get(key)?.wrapping_sub(self.first) as usize),
        }
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        Some(&self.entries[self.position(key)?].2)
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.position(key).map(|position| &mut self.entries[position].2)
    }

    /// The oldest value and the newest.
    pub fn ends(&self) -> impl Iterator<Item = &V> {
        self.entries.front().into_iter().chain(self.entries.back()).map(|(.., value)| value)
    }

    /// Adds an entry with a new key.
    pub fn push(&mut self, now: Nanos, key: K, value: V) {
        self.numbers.insert(key, self.first.wrapping_add(self.entries.len() as u32));
        self.entries.push_back((now, key, value));
    }

    /// Takes out the oldest entry, if it came before this time.
    pub fn pop_before(&mut self, time: Nanos) -> Option<(K, V)> {
        let (_, key, value) = self.entries.pop_front_if(|(since, ..)| *since < time)?;
        self.numbers.remove(&key);
        self.first = if self.entries.is_empty() { 0 } else { self.first.wrapping_add(1) };
        Some((key, value))
    }

    /// Remembers something from now on, and forgets what is older than `span`. Returns whether it is new.
    pub fn insert(&mut self, now: Nanos, span: Nanos, key: K, value: V) -> bool {
        while self.pop_before(now.saturating_sub(span)).is_some() {}
        let Some(known) = self.get_mut(&key) else {
            self.push(now, key, value);
            return true;
        };
        *known = value;
        false
    }
}
