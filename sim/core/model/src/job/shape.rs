//! How the tasks of a job belong together.

use serde::{Deserialize, Serialize};

use super::Kind;
use crate::{AttributeCondition, Composition, CompositionCondition, Condition, Enforce};

/// Tasks that must run on one node.
pub type Item = Vec<u16>;

/// How the tasks of a kind belong together.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Shape {
    /// The tasks in groups that must run on one node, by first task.
    pub items: Vec<Item>,
    /// For each item, the first one that needs the same and is bound by the same conditions. An
    /// item at an edge with a path is like no other.
    pub alike: Vec<usize>,
    /// Whether all items are interchangeable, and nothing but `diff` relates them. Counting slots
    /// then tells whether a job fits.
    pub is_plain: bool,
}

impl Shape {
    /// The shape of a kind.
    pub fn of(kind: &Kind) -> Self {
        let count = kind.demands.len();
        let mut item_of: Vec<usize> = (0..count).collect();
        let is_same = |condition: &&CompositionCondition| {
            condition.composition == Composition::Same && condition.enforce == Enforce::Hard
        };
        for condition in kind.between_tasks().filter(is_same) {
            let joined: Vec<usize> = condition
                .nodes
                .iter()
                .map(|task| item_of[task.index()])
                .collect();
            let first = joined.iter().copied().min().unwrap_or(0);
            for item in item_of.iter_mut().filter(|item| joined.contains(item)) {
                *item = first;
            }
        }
        let mut items = vec![Item::new(); count];
        for (item, task) in item_of.iter().zip(0..count as u16) {
            items[*item].push(task);
        }
        items.retain(|item| !item.is_empty());
        let relates = |condition: &CompositionCondition, task: u16| {
            condition.nodes.iter().any(|node| node.0 == u32::from(task))
        };
        // Tests are compared as text, since regular expressions have no equality.
        let mut tests = vec![Vec::new(); count];
        for condition in &kind.conditions {
            if let Condition::Attribute(AttributeCondition {
                node,
                attribute,
                test,
                enforce,
            }) = condition
            {
                tests[node.index()].push((attribute, format!("{test:?}"), enforce));
            }
        }
        let mut has_path = vec![false; count];
        for (_, edge) in kind.request.edges_with_paths() {
            has_path[edge.from.index()] = true;
            has_path[edge.to.index()] = true;
        }
        let alike = |item: &Item, other: &Item| {
            let [one, another] = [item, other].map(|item| item.as_slice());
            let ([one], [another]) = (one, another) else {
                return false;
            };
            let task = |task: &u16| &kind.request.nodes[usize::from(*task)];
            !has_path[usize::from(*one)]
                && !has_path[usize::from(*another)]
                && kind.demands[usize::from(*one)] == kind.demands[usize::from(*another)]
                && task(one).fits == task(another).fits
                && task(one).only == task(another).only
                && task(one).attributes == task(another).attributes
                && kind
                    .between_tasks()
                    .all(|condition| relates(condition, *one) == relates(condition, *another))
                && tests[usize::from(*one)] == tests[usize::from(*another)]
        };
        let first_alike = |(position, item): (usize, &Item)| {
            items[..position]
                .iter()
                .position(|other| alike(item, other))
                .unwrap_or(position)
        };
        let alike: Vec<usize> = items.iter().enumerate().map(first_alike).collect();
        let is_diff = |it: &CompositionCondition| {
            it.composition == Composition::Diff && it.enforce == Enforce::Hard
        };
        let is_plain = alike.iter().all(|first| *first == 0)
            && kind.between_tasks().all(is_diff)
            && !kind.request.has_paths();
        Self {
            items,
            alike,
            is_plain,
        }
    }
}
