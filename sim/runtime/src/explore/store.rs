//! Stores equal values once, and gives each a number. Whatever is computed from a value can then be remembered by that number.

use std::hash::Hash;
use std::rc::Rc;

use rustc_hash::FxHashMap;

/// A value, and a summary `D` by which states that contain it are compared.
pub struct Stored<T, D = ()> {
    /// No other value of its store ever has this number.
    pub id: u64,
    pub value: T,
    pub summary: D,
}

/// Values by their keys `K`.
pub struct Store<K, T, D = ()> {
    by_key: FxHashMap<K, Rc<Stored<T, D>>>,
    count: u64,
}

impl<K: Hash + Eq, T, D> Store<K, T, D> {
    pub fn new() -> Self {
        Self { by_key: FxHashMap::default(), count: 0 }
    }

    /// The stored value with this key. If there is none, it is this value. One without a key is never shared.
    pub fn share(&mut self, key: Option<K>, value: T, summarise: impl FnOnce(&T) -> D) -> Rc<Stored<T, D>> {
        self.count += 1;
        let new = || Rc::new(Stored { id: self.count, summary: summarise(&value), value });
        match key {
            Some(key) => Rc::clone(self.by_key.entry(key).or_insert_with(new)),
            None => new(),
        }
    }

    /// Lets go of all values. Those that are in use stay valid.
    pub fn clear(&mut self) {
        self.by_key.clear();
    }
}
