//! A list that notes which of its items may have changed.
//!
//! After each report, the leader looks for nodes that need orders. Most need none, and have not
//! changed since it last looked. Leaving them out saves about half of the time of a run on 5,000
//! nodes.

use std::collections::BTreeSet;
use std::ops::{Deref, Index, IndexMut};

/// An item is *open* at first, and whenever it has been borrowed for a change. Only
/// [`Tracked::visit_open`] closes it.
#[derive(Clone)]
pub struct Tracked<T> {
    items: Vec<T>,
    open: BTreeSet<usize>,
}

impl<T> Tracked<T> {
    pub fn new(items: Vec<T>) -> Self {
        Self {
            open: (0..items.len()).collect(),
            items,
        }
    }

    /// Opens all items, and returns them.
    pub fn open_all(&mut self) -> &mut [T] {
        self.open = (0..self.items.len()).collect();
        &mut self.items
    }

    /// Visits the open items in order, each with its position. Then closes those that are idle.
    pub fn visit_open(
        &mut self,
        is_idle: impl Fn(&T) -> bool,
        mut visit: impl FnMut(usize, &mut T),
    ) {
        self.open.retain(|position| {
            visit(*position, &mut self.items[*position]);
            !is_idle(&self.items[*position])
        });
    }
}

impl<T> Deref for Tracked<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.items
    }
}

impl<T> Index<usize> for Tracked<T> {
    type Output = T;

    fn index(&self, position: usize) -> &T {
        &self.items[position]
    }
}

impl<T> IndexMut<usize> for Tracked<T> {
    fn index_mut(&mut self, position: usize) -> &mut T {
        self.open.insert(position);
        &mut self.items[position]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_idle_item_is_left_out_until_it_changes() {
        let mut list = Tracked::new(vec![1, 3, 1]);
        list.visit_open(|count| *count == 0, |_, count| *count -= 1);
        assert_eq!(*list, [0, 2, 0]);
        list[0] = 5;
        list.visit_open(|count| *count == 0, |_, count| *count -= 1);
        assert_eq!(*list, [4, 1, 0]);
        list.open_all();
        list.visit_open(|count| *count == 0, |_, count| *count -= 1);
        assert_eq!(*list, [3, 0, -1]);
    }
}
