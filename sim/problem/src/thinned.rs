//! A list of bounded length with an even selection of all items.

/// Keeps every item until the list is full, then every second one, then every fourth, and so on.
#[derive(Clone, Debug)]
pub struct Thinned<T> {
    most: usize,
    every: u64,
    total: u64,
    items: Vec<T>,
}

impl<T> Thinned<T> {
    /// An empty list of at most `most` items.
    pub fn new(most: usize) -> Self {
        Self {
            most: most.max(1),
            every: 1,
            total: 0,
            items: Vec::new(),
        }
    }

    /// Adds the next item, and returns whether it is kept for now.
    pub fn push(&mut self, item: T) -> bool {
        self.push_with(|| item)
    }

    /// Like [`push`](Self::push), but the item is only made if it is kept.
    pub fn push_with(&mut self, item: impl FnOnce() -> T) -> bool {
        if self.total.is_multiple_of(self.every) && self.items.len() == self.most {
            self.items = self.items.drain(..).step_by(2).collect();
            self.every *= 2;
        }
        let is_kept = self.total.is_multiple_of(self.every);
        self.items.extend(is_kept.then(item));
        self.total += 1;
        is_kept
    }

    /// The items kept, in order.
    pub fn items(&self) -> &[T] {
        &self.items
    }

    /// The items kept, mutable.
    pub fn items_mut(&mut self) -> &mut [T] {
        &mut self.items
    }

    /// The items kept, and the number of all items.
    pub fn into_parts(self) -> (Vec<T>, u64) {
        (self.items, self.total)
    }

    /// The number of all items, kept or not.
    pub fn total(&self) -> u64 {
        self.total
    }

    /// How often items were removed. While this does not change, items are only added.
    pub fn thinned(&self) -> u32 {
        self.every.ilog2()
    }
}
