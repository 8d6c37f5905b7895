//! Validators: limits on incoming edges. They judge the final stitching, or, if promoted, already
//! restrict bids.

use crate::{AttributesRef, Host, Value};

/// A limit on incoming edges for container nodes of one type.
///
/// A container node's incoming edges are its stitches and its [incoming edges in the
/// container](Host::incoming).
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
    pub fn applies_to(&self, node: AttributesRef) -> bool {
        node.kind() == Some(&self.kind)
            && self.rank.is_none_or(|limit| {
                node.get("rank")
                    .and_then(Value::number)
                    .is_some_and(|rank| rank >= limit)
            })
    }

    /// The number of request nodes that a container node may hold; `None` if it is not limited.
    pub fn slots(&self, node: Host) -> Option<u32> {
        self.applies_to(node.attributes)
            .then(|| self.edges.saturating_sub(node.incoming))
    }
}
