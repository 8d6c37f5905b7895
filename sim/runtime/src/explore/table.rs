//! A hash table for keys that are hashes already.

/// A table with linear probing that is at most half full. Its keys are hashes already, and never 0.
pub struct Table<K, V> {
    slots: Vec<Slot<K, V>>,
    count: usize,
}

/// Packed, since the alignment of `u128` would make it much larger. A free one has the key 0.
#[derive(Clone, Copy, Default)]
#[repr(C, packed(4))]
struct Slot<K, V>(K, V);

impl<K: Copy + Default, V: Copy + Default> Default for Table<K, V> {
    fn default() -> Self {
        Self {
            slots: vec![Slot::default(); 16],
            count: 0,
        }
    }
}

impl<K: Copy + Default + Eq + Into<u128>, V: Copy + Default> Table<K, V> {
    pub fn len(&self) -> usize {
        self.count
    }

    #[inline]
    pub fn get(&self, key: K) -> Option<V> {
        self.find(key, |_| true)
    }

    /// The right one of the values with a key.
    #[inline]
    pub fn find(&self, key: K, is_right: impl Fn(V) -> bool) -> Option<V> {
        self.search(key, is_right).ok()
    }

    /// Adds a value, also if others have the same key.
    pub fn add(&mut self, key: K, value: V) {
        assert!(key != K::default(), "the key 0 marks free slots");
        self.count += 1;
        if self.count * 2 > self.slots.len() {
            let larger = vec![Slot::default(); self.slots.len() * 2];
            let old = std::mem::replace(&mut self.slots, larger).into_iter();
            for slot in old.filter(|&Slot(key, _)| key != K::default()) {
                self.place(slot);
            }
        }
        self.place(Slot(key, value));
    }

    fn place(&mut self, slot: Slot<K, V>) {
        if let Err(free) = self.search(slot.0, |_| false) {
            self.slots[free] = slot;
        }
    }

    fn wrap(&self, position: usize) -> usize {
        position & (self.slots.len() - 1)
    }

    /// The right value, or else the position of the first free slot for its key.
    #[inline]
    fn search(&self, key: K, is_right: impl Fn(V) -> bool) -> Result<V, usize> {
        let mut position = self.wrap(key.into() as usize);
        loop {
            let Slot(other, value) = self.slots[position];
            if other == key && is_right(value) {
                return Ok(value);
            } else if other == K::default() {
                return Err(position);
            }
            position = self.wrap(position + 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_table_finds_what_was_added_and_nothing_else(added in vec((1_u32..300, 0_u8..3), 0..200)) {
            let mut table = Table::default();
            for (key, value) in &added { table.add(*key, *value); }
            for (key, value) in itertools::iproduct!(1..300, 0..3) {
                prop_assert_eq!(table.find(key, |it| it == value), added.contains(&(key, value)).then_some(value));
            }
        }
    }
}
