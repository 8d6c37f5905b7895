//! Shortest paths from the entries of jobs, over the edges of the container as it starts.

use huddle_model::job::{Distance, Distances};
use petgraph::algo::dijkstra;
use petgraph::graph::{DiGraph, NodeIndex};

use crate::plan::{Nanos, Plan};

/// The distances between the nodes of a plan.
pub(super) fn of(plan: &Plan) -> Distances {
    let container = &plan.instance.container;
    let mut graph = DiGraph::<(), Nanos>::new();
    for _ in container.nodes() {
        graph.add_node(());
    }
    for node in container.nodes() {
        let links = plan.network.local(container, node).links;
        // A shortcut only carries gossip, and brings no user closer.
        for link in links.iter().filter(|link| !link.is_shortcut) {
            graph.add_edge(node.0.into(), link.neighbour.0.into(), link.latency);
        }
    }
    Distances::new(move |entry| {
        let hops = dijkstra(&graph, entry.0.into(), None, |_| 1);
        let latencies = dijkstra(&graph, entry.0.into(), None, |it| u128::from(*it.weight()));
        let distance = |node: NodeIndex| {
            Some(Distance {
                hops: *hops.get(&node)?,
                latency: Nanos::try_from(latencies[&node]).unwrap_or(Nanos::MAX),
            })
        };
        graph.node_indices().map(distance).collect()
    })
}
