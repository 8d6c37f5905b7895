//! Divides a container that is too large to be shown node by node into groups.
//!
//! Central nodes are spread over the container, starting with the holders. Every other node joins
//! the nearest central node, or the first of several. So each group is connected, and distant nodes
//! are in different groups.

use std::collections::BTreeSet;

use huddle_problem::model::order::OrderItems;
use huddle_problem::random::{Purpose, draw, mix};
use huddle_record::GraphRecord;
use itertools::Itertools;

use crate::adjacency::Adjacency;

/// Number of groups, unless the container has more connected components.
const TARGET_GROUPS: usize = 300;
/// Maximum number of groups around holders.
const MAX_HELD: usize = 200;
/// Maximum number of groups; the rest of the nodes share one more.
const MAX_GROUPS: usize = 600;

/// For each of so many groups, the member that stands for it in a colouring. `group_of` has the
/// group of each candidate. The choice is random: the first nodes of a generated graph are its
/// hubs, which learn of a new view long before the others.
pub fn representatives(
    group_of: impl Iterator<Item = Option<u32>>,
    groups: usize,
) -> Vec<Option<usize>> {
    let mut chosen = vec![None; groups];
    let candidates = group_of
        .enumerate()
        .ordered_by_key(|(node, _)| mix(*node as u64 + 1));
    for (node, group) in candidates {
        if let Some(group) = group {
            chosen[group as usize].get_or_insert(node);
        }
    }
    chosen
}

/// The group of each node, and the central node of each group.
pub fn divide(graph: &GraphRecord, holders: BTreeSet<usize>, seed: u64) -> (Vec<u32>, Vec<usize>) {
    let nodes = graph.container.len();
    let random = (0..4 * TARGET_GROUPS as u64)
        .map(|attempt| (draw(seed, Purpose::Layout, u64::MAX, attempt) % nodes as u64) as usize);
    let starts = holders
        .into_iter()
        .take(MAX_HELD)
        .chain(random)
        .unique()
        .take(TARGET_GROUPS)
        .collect_vec();
    let adjacency = Adjacency::of(nodes, &graph.container_edges);
    let mut reached = vec![false; nodes];
    let mut found = adjacency.search(&starts, &mut reached);
    // Components without a central node get their lowest node.
    found.extend((0..nodes).flat_map(|start| adjacency.search(&[start], &mut reached)));
    let mut groups = vec![0; nodes];
    let mut centres = Vec::new();
    for (node, from) in found {
        if node == from && centres.len() <= MAX_GROUPS {
            centres.push(node);
        }
        groups[node] = if node == from {
            centres.len() as u32 - 1
        } else {
            groups[from]
        };
    }
    (groups, centres)
}
