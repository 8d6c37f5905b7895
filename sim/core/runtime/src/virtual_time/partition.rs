//! Which process simulates which node of a large run.
//!
//! A message between processes must be written, sent and read, and after each window all wait for
//! the slowest. So neighbours should be together, and every process should get its share of hubs
//! and of leaves, which are busy at different times. Ranges of nodes achieve that in a grid, but
//! not in a random graph.
//!
//! Here, each node in turn joins the process that has most of its neighbours, unless that one is
//! too far ahead. This is repeated a few times. (J. Nishimura and J. Ugander, "Restreaming graph
//! partitioning", KDD 2013.) In a Barabási–Albert graph, a fifth of the links then cross between
//! two processes, instead of half.

use std::cmp::Reverse;

use huddle_problem::model::{Container, ContainerId};

/// Further passes cut hardly fewer links.
const PASSES: usize = 3;

/// A process may be ahead of the others by its whole load divided by this.
const PARTS: usize = 1_000;

/// The work of a node. It counts like two of its links, since it also has timers and memory of its
/// own.
fn load(container: &Container, node: ContainerId) -> usize {
    2 + container.links(node).len()
}

fn whole_load(container: &Container) -> usize {
    container.nodes().map(|node| load(container, node)).sum()
}

/// The process of each node, if all get ranges with about the same load.
pub fn in_ranges(container: &Container, processes: usize) -> Vec<u32> {
    let whole = whole_load(container);
    let mut so_far = 0;
    let process = |node| {
        let process = so_far * processes / whole;
        so_far += load(container, node);
        process as u32
    };
    container.nodes().map(process).collect()
}

/// The process of each node, so that all have about the same load, and few links are cut.
pub fn by_neighbours(container: &Container, processes: usize) -> Vec<u32> {
    let ranges = in_ranges(container, processes);
    let streamed = stream(container, processes);
    if cut(container, &streamed) < cut(container, &ranges) {
        streamed
    } else {
        ranges
    }
}

fn stream(container: &Container, processes: usize) -> Vec<u32> {
    let lead = whole_load(container) / processes / PARTS;
    // The last count is for neighbours that have no process yet.
    let mut owners = vec![processes as u32; container.len()];
    let mut counts = vec![0_u32; processes + 1];
    for _ in 0..PASSES {
        let mut loads = vec![0; processes];
        for node in container.nodes() {
            counts.fill(0);
            for other in container.neighbours(node) {
                counts[owners[other.index()] as usize] += 1;
            }
            let most = loads.iter().min().map_or(0, |least| least + lead);
            let rank = |process: &usize| {
                (
                    loads[*process] > most,
                    Reverse(counts[*process]),
                    loads[*process],
                )
            };
            let best = (0..processes).min_by_key(rank).expect("there is a process");
            loads[best] += load(container, node);
            owners[node.index()] = best as u32;
        }
    }
    owners
}

/// The number of directed links between processes.
fn cut(container: &Container, owners: &[u32]) -> usize {
    let of = |(node, own): (ContainerId, &u32)| {
        container
            .neighbours(node)
            .iter()
            .filter(|other| owners[other.index()] != *own)
            .count()
    };
    container.nodes().zip(owners).map(of).sum()
}

#[cfg(test)]
mod tests {
    use huddle_problem::model::ContainerBuilder;
    use huddle_problem::random::mix;

    use super::*;

    const NODES: u32 = 20_000;

    /// A tree in which each node but the first has an earlier one as its parent.
    fn tree(parent: impl Fn(u32) -> u32) -> Container {
        let mut builder = ContainerBuilder::default();
        for node in 0..NODES {
            builder.node(node.to_string());
        }
        for node in 1..NODES {
            builder.undirected(ContainerId(node), ContainerId(parent(node)));
        }
        builder.build()
    }

    #[test]
    fn a_path_is_cut_once_between_two_processes() {
        let path = tree(|node| node - 1);
        for processes in 1..6 {
            let owners = by_neighbours(&path, processes);
            assert_eq!(owners.chunk_by(u32::eq).count(), processes);
        }
    }

    #[test]
    fn in_a_random_tree_few_links_are_cut_and_all_get_their_share_of_the_hubs() {
        let tree = tree(|node| mix(node.into()) as u32 % node);
        for processes in 2..6 {
            let owners = by_neighbours(&tree, processes);
            assert!(4 * cut(&tree, &owners) < cut(&tree, &in_ranges(&tree, processes)));
            // The first nodes have the most links.
            for first in [tree.len() / 10, tree.len()] {
                let mut loads = vec![0; processes];
                for node in tree.nodes().take(first) {
                    loads[owners[node.index()] as usize] += load(&tree, node);
                }
                loads.sort_unstable();
                assert!(loads[processes - 1] * 100 < loads[0] * 102, "{loads:?}");
            }
        }
    }
}
