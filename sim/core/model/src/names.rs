//! Stores names of nodes in a single string, which takes less memory than one string each.

use std::fmt;
use std::sync::OnceLock;

use crate::ContainerId;
use crate::order::OrderSlice;

/// The names of container nodes. Protocols need them only to describe messages for people.
#[derive(Clone, Default)]
pub struct NodeNames {
    text: String,
    /// The end of each name in `text`.
    ends: Vec<usize>,
    /// All nodes in the order of their names. It is made at the first look-up: scenarios over a
    /// million generated nodes seldom name any.
    sorted: OnceLock<Vec<ContainerId>>,
}

impl NodeNames {
    /// Adds a node.
    pub fn push(&mut self, name: &str) -> ContainerId {
        self.sorted.take();
        self.text.push_str(name);
        self.ends.push(self.text.len());
        ContainerId::at(self.len() - 1)
    }

    /// Whether there are no nodes.
    pub fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    /// The number of nodes.
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    /// The name of a node.
    pub fn of(&self, node: ContainerId) -> &str {
        let start = node
            .index()
            .checked_sub(1)
            .map_or(0, |before| self.ends[before]);
        &self.text[start..self.ends[node.index()]]
    }

    /// All names in order.
    pub fn iter(&self) -> impl Iterator<Item = &str> + Clone {
        (0..self.len()).map(|position| self.of(ContainerId::at(position)))
    }

    /// The first node with this name.
    pub fn find(&self, name: &str) -> Option<ContainerId> {
        let sorted = self.sorted.get_or_init(|| {
            let mut nodes: Vec<ContainerId> = (0..self.len()).map(ContainerId::at).collect();
            nodes.order_by_key(|node| self.of(*node));
            nodes
        });
        let first = sorted.partition_point(|node| self.of(*node) < name);
        sorted
            .get(first)
            .copied()
            .filter(|node| self.of(*node) == name)
    }
}

/// The same whether a name has been looked up or not.
impl fmt::Debug for NodeNames {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_come_back_as_they_were_given() {
        let given = ["n0", "", "Zürich", "", "n"];
        let mut names = NodeNames::default();
        for name in &given {
            names.push(name);
        }
        assert_eq!(names.iter().collect::<Vec<_>>(), given);
        assert_eq!((names.len(), names.of(ContainerId(2))), (5, "Zürich"));
        let found = ["", "n", "m"].map(|name| names.find(name));
        assert_eq!(found, [Some(ContainerId(1)), Some(ContainerId(4)), None]);
    }
}
