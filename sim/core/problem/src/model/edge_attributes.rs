//! The attributes of an edge of the container.
//!
//! A container can have millions of edges. So each has a sorted slice, whose names it shares with
//! other edges; a map would take 600 bytes for a single attribute.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Index;
use std::sync::Arc;

use rustc_hash::FxHashSet;

use super::Value;

/// The name of an attribute, behind a pointer of one word.
type Name = Arc<String>;

/// The attributes of an edge, by name.
#[derive(Clone, Default, PartialEq)]
pub struct EdgeAttributes(Box<[(Name, Value)]>);

impl EdgeAttributes {
    /// The value of an attribute, if the edge has it.
    pub fn get(&self, name: &str) -> Option<&Value> {
        Some(&self.0[self.position(name).ok()?].1)
    }

    /// Whether the edge has an attribute.
    pub fn contains_key(&self, name: &str) -> bool {
        self.position(name).is_ok()
    }

    /// The names with their values, in alphabetical order.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&String, &Value)> + Clone {
        self.0.iter().map(|(name, value)| (&**name, value))
    }

    /// The names, in alphabetical order.
    pub fn keys(&self) -> impl ExactSizeIterator<Item = &String> + Clone {
        self.iter().map(|(name, _)| name)
    }

    /// The number of attributes.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Sets an attribute.
    pub(super) fn insert(&mut self, name: &str, value: Value) {
        match self.position(name) {
            Ok(position) => self.0[position].1 = value,
            Err(position) => {
                let mut entries = std::mem::take(&mut self.0).into_vec();
                entries.reserve_exact(1);
                entries.insert(position, (Arc::new(name.to_owned()), value));
                self.0 = entries.into();
            }
        }
    }

    fn position(&self, name: &str) -> Result<usize, usize> {
        self.0
            .binary_search_by_key(&name, |(name, _)| name.as_str())
    }
}

impl From<BTreeMap<String, Value>> for EdgeAttributes {
    fn from(attributes: BTreeMap<String, Value>) -> Self {
        let entries = attributes.into_iter();
        Self(
            entries
                .map(|(name, value)| (Arc::new(name), value))
                .collect(),
        )
    }
}

impl<const N: usize> From<[(String, Value); N]> for EdgeAttributes {
    fn from(attributes: [(String, Value); N]) -> Self {
        BTreeMap::from(attributes).into()
    }
}

impl Index<&str> for EdgeAttributes {
    type Output = Value;

    fn index(&self, name: &str) -> &Value {
        self.get(name).expect("the edge has this attribute")
    }
}

impl fmt::Debug for EdgeAttributes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_map().entries(self.iter()).finish()
    }
}

/// The names of the attributes that the edges of one container have.
#[derive(Clone, Debug, Default)]
pub(super) struct SharedNames(FxHashSet<Name>);

impl SharedNames {
    /// Lets an edge use the copies of its names that other edges use.
    pub fn share(&mut self, attributes: &mut EdgeAttributes) {
        for (name, _) in &mut attributes.0 {
            match self.0.get(&*name) {
                Some(known) => *name = Arc::clone(known),
                None => _ = self.0.insert(Arc::clone(name)),
            }
        }
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }
}
