//! Interning: equal values are stored once, and each gets a number. Whatever is computed from a
//! value can then be memoised by that number.

use std::hash::Hash;
use std::ops::{Deref, Index};
use std::rc::Rc;

use rustc_hash::FxHashMap;

/// A value, and a summary `D` by which states that contain it are compared.
pub struct Interned<T, D = ()> {
    /// No other value of its store ever has this number.
    pub id: u64,
    pub value: T,
    pub summary: D,
}

/// Values by their keys `K`.
pub struct Interner<K, T, D = ()> {
    by_key: FxHashMap<K, Rc<Interned<T, D>>>,
    count: u64,
    /// All values by their numbers, if they are kept.
    all: Option<Vec<Rc<Interned<T, D>>>>,
}

impl<K: Hash + Eq, T, D> Interner<K, T, D> {
    pub fn new() -> Self {
        Self {
            by_key: FxHashMap::default(),
            count: 0,
            all: None,
        }
    }

    /// A store that keeps all values, so that their numbers can be used as an index.
    pub fn indexed() -> Self {
        Self {
            all: Some(Vec::new()),
            ..Self::new()
        }
    }

    /// The stored value with this key. If there is none, it is this value. One without a key is
    /// never shared.
    pub fn intern(
        &mut self,
        key: Option<K>,
        value: T,
        summarise: impl FnOnce(&T) -> D,
    ) -> Rc<Interned<T, D>> {
        let new = || {
            let stored = Rc::new(Interned {
                id: self.count,
                summary: summarise(&value),
                value,
            });
            self.count += 1;
            if let Some(all) = &mut self.all {
                all.push(Rc::clone(&stored));
            }
            stored
        };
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

impl<K, T, D> Index<u32> for Interner<K, T, D> {
    type Output = Rc<Interned<T, D>>;

    fn index(&self, id: u32) -> &Self::Output {
        &self.all.as_ref().expect("the store is indexed")[id as usize]
    }
}

impl<T, D> Deref for Interned<T, D> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}
