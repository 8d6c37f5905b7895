//! Selects the nodes of a container to draw: all, or, if it is large, the surroundings of the
//! holders and a sample. An excerpt mostly stays connected.

use std::collections::BTreeSet;
use std::iter::successors;

use huddle_problem::random::{Purpose, draw};
use huddle_record::GraphRecord;

use super::container::Format;
use crate::adjacency::Adjacency;

/// The positions of the nodes to draw, in rising order.
pub fn choose(
    graph: &GraphRecord,
    holders: &BTreeSet<usize>,
    format: &Format,
    seed: u64,
) -> Vec<usize> {
    let count = graph.container.len();
    if count <= format.whole {
        return (0..count).collect();
    }
    let adjacency = Adjacency::of(count, &graph.container_edges);
    let mut reached = vec![false; count];
    // The next node on the way from each node to a holder, or, in components without a holder, to
    // the lowest node.
    let mut towards = vec![None; count];
    for (node, from) in holders
        .iter()
        .copied()
        .chain(0..count)
        .flat_map(|start| adjacency.search(&[start], &mut reached))
    {
        towards[node] = Some(from).filter(|from| *from != node);
    }
    // Adds a node and the path to it, unless there would be more than `max` nodes.
    let add_with_path = |chosen: &mut BTreeSet<usize>, node: usize, max: usize| {
        let path = successors(Some(node), |node| {
            towards[*node].filter(|next| !chosen.contains(next))
        });
        let path: Vec<usize> = path.take(max + 1).collect();
        if path.len() + chosen.len() <= max {
            chosen.extend(path);
        }
    };
    // Holders come first, so that they are kept even if the paths between them are too long.
    let mut chosen: BTreeSet<usize> = holders.iter().copied().take(format.whole).collect();
    for holder in holders {
        add_with_path(&mut chosen, *holder, format.whole);
    }
    for holder in holders {
        chosen.extend(
            adjacency.0[*holder]
                .iter()
                .take(format.neighbours.min(format.whole - chosen.len())),
        );
    }
    for attempt in 0..2 * format.excerpt as u64 {
        let node = draw(seed, Purpose::Layout, u64::MAX, attempt) % count as u64;
        add_with_path(&mut chosen, node as usize, format.excerpt);
    }
    chosen.into_iter().collect()
}
