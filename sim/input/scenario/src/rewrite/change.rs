//! Makes a change in the tree of a document, which does not depend on the layout of the text.

use huddle_problem::model::order::OrderItems;

use super::{Change, RewriteError, Written};
use crate::tree::{Content, Key, Node};

/// Makes a change in the section `expect` of a document.
pub fn make(root: &mut Node, change: &Change) -> Result<(), RewriteError> {
    match change {
        Change::Set { path, value } => set(at(root, path)?, value),
        Change::OneOf { path, values } => {
            let node = at(root, path)?;
            if let (Content::Map(_), [Written::Map(entries)]) = (&node.content, &values[..])
                && entries.iter().any(|(key, _)| node.get(key).is_none())
            {
                return Err(RewriteError::SideEffect(
                    "a name stands for several replicas",
                ));
            }
            choose(node, values);
        }
        Change::Bounds { path, least, most } => bound(at(root, path)?, *least, *most),
        Change::Add { entries } => {
            if root.get("expect").is_none() {
                extend(root, [(Key::new("expect"), Node::new(Content::Null))]);
            }
            extend(
                at(root, &[])?,
                entries
                    .iter()
                    .map(|(key, value)| (Key::new(key), value.node())),
            );
        }
    }
    Ok(())
}

fn at<'n>(root: &'n mut Node, path: &[String]) -> Result<&'n mut Node, RewriteError> {
    let node = root
        .get_mut("expect")
        .and_then(|section| path.iter().try_fold(section, |node, key| node.get_mut(key)));
    node.ok_or(RewriteError::SideEffect("there is nothing to change"))
}

/// Adds entries to a mapping; nothing counts as an empty one.
fn extend(node: &mut Node, more: impl IntoIterator<Item = (Key, Node)>) {
    match &mut node.content {
        Content::Map(entries) => entries.extend(more),
        Content::Null => node.content = Content::Map(more.into_iter().collect()),
        _ => {}
    }
}

fn set(node: &mut Node, value: &Written) {
    match (&mut node.content, value) {
        (Content::Map(_), Written::Map(entries)) => {
            for (key, value) in entries {
                if let Some(below) = node.get_mut(key) {
                    set(below, value);
                }
            }
        }
        (content, _) => *content = value.node().content,
    }
}

fn choose(node: &mut Node, values: &[Written]) {
    match (&mut node.content, values) {
        (Content::List(items), _) => {
            for value in values.iter().map(Written::node) {
                items.extend(
                    Some(value).filter(|value| !items.iter().any(|item| same(item, value))),
                );
            }
        }
        (_, [value]) => set(node, value),
        // The present value comes first, so that it can stay as it is written.
        _ => {
            node.content = Content::List(
                values
                    .iter()
                    .map(Written::node)
                    .ordered_by_key(|item| !same(item, node))
                    .collect(),
            );
        }
    }
}

fn bound(node: &mut Node, least: f64, most: f64) {
    let Content::Map(entries) = &mut node.content else {
        return set(node, &Written::bounds(least, most));
    };
    for (key, Node { content, .. }) in entries {
        match key.text.as_str() {
            "at_least" if content.number().is_none_or(|bound| bound > least) => {
                *content = Content::Float(least);
            }
            "at_most" if content.number().is_none_or(|bound| bound < most) => {
                *content = Content::Float(most);
            }
            _ => {}
        }
    }
}

/// Whether two values are the same wherever they stand. Mappings have no order, and 1 is 1.0.
pub fn same(left: &Node, right: &Node) -> bool {
    match (&left.content, &right.content) {
        (Content::List(left), Content::List(right)) => {
            left.len() == right.len()
                && left
                    .iter()
                    .zip(right)
                    .all(|(left, right)| same(left, right))
        }
        (Content::Map(left), Content::Map(right)) => {
            // Nearly always they have one order; only mappings made from values may differ in it.
            let is_there = |(position, (key, value)): (usize, &(Key, Node))| {
                let is_key = |(other, _): &&(Key, Node)| other.text == key.text;
                let found = right
                    .get(position)
                    .filter(is_key)
                    .or_else(|| right.iter().find(is_key));
                found.is_some_and(|(_, found)| same(value, found))
            };
            left.len() == right.len() && left.iter().enumerate().all(is_there)
        }
        (left, right) => match (left.number(), right.number()) {
            (Some(left), Some(right)) => left == right || left.is_nan() && right.is_nan(),
            _ => left == right,
        },
    }
}
