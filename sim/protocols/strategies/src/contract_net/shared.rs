//! Parts of a node that most steps leave alone.
//!
//! `huddle check` copies and hashes a node for each of its steps. So copies share these parts until
//! they change them, and the hash of a part is computed only once.

use std::hash::{BuildHasher, Hash, Hasher};
use std::ops::{Deref, DerefMut};
use std::sync::OnceLock;

use foldhash::quality::FixedState;

use triomphe::Arc;

/// A value that is copied on write, and its hash once that is known.
#[derive(Clone, Default)]
pub struct Shared<T>(Arc<(OnceLock<u64>, T)>);

impl<T> Shared<T> {
    pub fn new(value: T) -> Self {
        Self(Arc::new((OnceLock::new(), value)))
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        &self.0.1
    }
}

impl<T: Clone> DerefMut for Shared<T> {
    fn deref_mut(&mut self) -> &mut T {
        let (hash, value) = Arc::make_mut(&mut self.0);
        hash.take();
        value
    }
}

impl<T: Hash> Hash for Shared<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let (hash, value) = &*self.0;
        state.write_u64(*hash.get_or_init(|| FixedState::default().hash_one(value)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_gives_a_copy_a_new_hash_and_leaves_the_original_alone() {
        let hash = |list: &Shared<Vec<u8>>| FixedState::default().hash_one(list);
        let original = Shared::default();
        let before = hash(&original);
        let mut copy = original.clone();
        copy.push(1);
        assert_ne!(hash(&copy), before);
        assert_eq!((original.len(), hash(&original)), (0, before));
        copy.pop();
        assert_eq!(hash(&copy), before);
    }
}
