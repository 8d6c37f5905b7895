//! Values to write into a scenario, in flow style on one line.

use crate::tree::{Content, Node};

/// A value to write.
#[derive(Clone, PartialEq, Debug)]
pub enum Written {
    /// Nothing.
    Null,
    /// `true` or `false`.
    Boolean(bool),
    /// A finite number.
    Number(f64),
    /// A string.
    Text(String),
    /// A list.
    List(Vec<Written>),
    /// A mapping, in this order.
    Map(Vec<(String, Written)>),
}

impl Written {
    /// One number, or bounds where they differ.
    pub fn bounds(min: f64, max: f64) -> Self {
        if min == max {
            return Self::Number(min);
        }
        let bound = |key: &str, number| (key.to_owned(), Self::Number(number));
        Self::Map(vec![bound("at_least", min), bound("at_most", max)])
    }

    /// The same in the tree of a document.
    pub(super) fn node(&self) -> Node {
        Node::new(match self {
            Self::Null => Content::Null,
            Self::Boolean(flag) => Content::Boolean(*flag),
            Self::Number(number) => Content::Float(*number),
            Self::Text(text) => Content::Text(text.clone()),
            Self::List(items) => Content::List(items.iter().map(Self::node).collect()),
            Self::Map(entries) => {
                return Node::map(entries.iter().map(|(name, value)| (name, value.node())));
            }
        })
    }
}
