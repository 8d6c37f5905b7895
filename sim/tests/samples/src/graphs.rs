//! Graphs as lists of edges, for layouts and charts.

use std::collections::BTreeSet;

use huddle_problem::random::{Purpose, draw};

/// Edges between positions of nodes.
pub type Edges = Vec<(u32, u32)>;

/// A path of nodes.
pub fn path(nodes: u32) -> Edges {
    (1..nodes).map(|node| (node - 1, node)).collect()
}

/// A square grid.
pub fn grid(side: u32) -> Edges {
    let across = (0..side * side)
        .filter(|node| node % side > 0)
        .map(|node| (node - 1, node));
    across
        .chain((side..side * side).map(|node| (node - side, node)))
        .collect()
}

/// A preferential-attachment graph (Barabási and Albert, 1999) with `links` links per new node.
pub fn barabasi_albert(nodes: u32, links: usize) -> Edges {
    let mut edges = Vec::new();
    let mut ends = vec![0];
    for node in 1..nodes {
        let mut targets = BTreeSet::new();
        for attempt in 0..links as u64 * 2 {
            let pick = draw(7, Purpose::Topology, u64::from(node), attempt) % ends.len() as u64;
            if targets.len() < links {
                targets.insert(ends[pick as usize]);
            }
        }
        for target in targets {
            edges.push((target, node));
            ends.extend([target, node]);
        }
    }
    edges
}
