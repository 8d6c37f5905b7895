//! Validators: limits on incoming edges. They judge the final stitching, or, if promoted, already
//! restrict bids.

use super::{Container, ContainerId, Stitching, Value};

/// A limit on incoming edges for container nodes of one type.
///
/// A container node's incoming edges are its stitches and its [incoming edges in the
/// container](Container::incoming).
#[derive(Clone, Debug, PartialEq)]
pub struct Validator {
    /// The type of container nodes that it limits.
    pub kind: Value,
    /// The most incoming edges.
    pub edges: u32,
    /// Limits only nodes whose attribute `rank` is at least this (`max_incoming_rank`); without it,
    /// all nodes of the type (`max_incoming_edges`).
    pub rank: Option<f64>,
    /// Whether it is promoted to a hard limit on bids.
    pub promote: bool,
}

impl Validator {
    /// Its name in the scenario format and in reports.
    pub fn name(&self) -> String {
        match self.rank {
            None => format!("max_incoming_edges.{}", self.kind),
            Some(_) => format!("max_incoming_rank.{}", self.kind),
        }
    }

    /// Whether it limits a container node.
    pub fn applies_to(&self, container: &Container, node: ContainerId) -> bool {
        container.kind(node) == Some(&self.kind)
            && self.rank.is_none_or(|limit| {
                container
                    .attribute(node, "rank")
                    .and_then(Value::number)
                    .is_some_and(|rank| rank >= limit)
            })
    }

    /// The number of request nodes that a container node may hold; `None` if it is not limited.
    pub fn slots(&self, container: &Container, node: ContainerId) -> Option<u32> {
        self.applies_to(container, node)
            .then(|| self.edges.saturating_sub(container.incoming(node)))
    }

    /// The first container node over its limit, in a sentence; `None` if the stitching passes.
    /// Nodes that have failed permanently do not count.
    pub fn broken_by(&self, stitching: &Stitching, container: &Container) -> Option<String> {
        let mut incoming: Vec<u32> = container
            .nodes()
            .map(|node| container.incoming(node))
            .collect();
        for (_, node) in stitching.stitches() {
            incoming[node.index()] += 1;
        }
        let is_over = |node: &ContainerId| {
            incoming[node.index()] > self.edges && self.applies_to(container, *node)
        };
        let over = container
            .nodes()
            .filter(|node| container.component_of(*node).is_some())
            .find(is_over)?;
        let name = container.name(over);
        let count = incoming[over.index()];
        let max = self.edges;
        let rank = self.rank.map_or(String::new(), |rank| {
            format!(" while its rank is at least {rank}")
        });
        Some(format!(
            "node {name} has {count} incoming edges, at most {max} are allowed{rank}"
        ))
    }
}
