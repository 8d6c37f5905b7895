//! The paths that request edges are stitched to, and the load that they put on links.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{ContainerId, Demand, EdgeId, RequestEdge};

/// A path in the container, from the node that holds the start of a request edge to the node that
/// holds its end.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Path {
    /// The nodes on it, with both ends; a single one if the ends are on the same node.
    pub nodes: Vec<ContainerId>,
    /// The link from each node to the next. There can be parallel ones.
    pub links: Vec<EdgeId>,
}

/// By position in [`Request::edges`](crate::Request::edges), the path of each edge that
/// [needs one](RequestEdge::needs_path) and whose ends are both stitched.
pub type Paths = BTreeMap<usize, Path>;

impl Path {
    /// The path of an edge whose ends are both on this node. It is free.
    pub fn at(node: ContainerId) -> Self {
        Self {
            nodes: vec![node],
            links: Vec::new(),
        }
    }

    /// Each link, between the node before it and the node after it.
    pub fn hops(&self) -> impl Iterator<Item = (ContainerId, EdgeId, ContainerId)> {
        let ends = self.nodes.windows(2);
        ends.zip(&self.links)
            .map(|(ends, link)| (ends[0], *link, ends[1]))
    }
}

/// What the paths of these edges take of each link that is on one of them, in millionths.
pub fn link_loads(edges: &[RequestEdge], paths: &Paths) -> BTreeMap<EdgeId, Demand> {
    let mut loads: BTreeMap<EdgeId, Demand> = BTreeMap::new();
    for (position, edge) in edges.iter().enumerate() {
        let Some(path) = paths.get(&position) else {
            continue;
        };
        for link in &path.links {
            let load = loads.entry(*link).or_default();
            if load.len() < edge.demand.len() {
                load.resize(edge.demand.len(), 0);
            }
            for (sum, amount) in load.iter_mut().zip(&edge.demand) {
                *sum = sum.saturating_add(*amount);
            }
        }
    }
    loads
}
