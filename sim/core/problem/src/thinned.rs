//! Downsampling of a stream of unknown length into bounded memory.

/// Keeps every item until the list is full, then every second one, then every fourth, and so on.
#[derive(Clone, Debug)]
pub struct Thinned<T> {
    capacity: usize,
    stride: u64,
    total: u64,
    items: Vec<T>,
}

impl<T> Thinned<T> {
    /// An empty list of at most `capacity` items.
    pub fn new(capacity: usize) -> Self {
        Self {
            capacity: capacity.max(1),
            stride: 1,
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
        if self.total.is_multiple_of(self.stride) && self.items.len() == self.capacity {
            // Dropping every second item leaves exactly those at multiples of the doubled stride.
            self.items = self.items.drain(..).step_by(2).collect();
            self.stride *= 2;
        }
        let is_kept = self.total.is_multiple_of(self.stride);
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

    /// How often the list was halved. While this does not change, items are only appended.
    pub fn thinned(&self) -> u32 {
        self.stride.ilog2()
    }
}
