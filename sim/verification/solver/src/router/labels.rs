//! The cheapest paths from one node, within a limit on latency.
//!
//! This is Dijkstra's algorithm with several *labels* per node. Labels are settled in the order of
//! their costs, so a later one of a node is only worth keeping if it is faster than all earlier
//! ones. Source: E. Q. V. Martins, "On a multicriteria shortest path problem", European Journal of
//! Operational Research 16, 1984.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use huddle_problem::model::{ContainerId, Credits, EdgeId, Path};
use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;

use super::{Router, WORK_PER_HOP};

/// A path from the source. Labels are compared in the order of their fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Label {
    cost: Credits,
    hops: u32,
    /// Always 0 without a limit, so that each node has one label.
    latency: Nanos,
    node: ContainerId,
    /// The position of the label that it extends, and the link by which it does.
    previous: Option<(usize, EdgeId)>,
}

/// The settled labels of a search.
pub struct Labels {
    settled: Vec<Label>,
    /// By node, the position of its cheapest label, and the latency of its fastest.
    reached: FxHashMap<ContainerId, (usize, Nanos)>,
}

impl Labels {
    /// Searches until `target` is reached, or else all that can be. `cost` is that of the hop at
    /// a position; `None` closes the hop.
    pub fn search(
        router: &Router,
        source: ContainerId,
        target: Option<ContainerId>,
        limit: Option<Nanos>,
        cost: impl Fn(usize) -> Option<Credits>,
    ) -> Self {
        let mut labels = Self {
            settled: Vec::new(),
            reached: FxHashMap::default(),
        };
        let mut open = BinaryHeap::from([Reverse(Label {
            cost: Credits::ZERO,
            hops: 0,
            latency: 0,
            node: source,
            previous: None,
        })]);
        let mut hops = 1;
        while let Some(Reverse(label)) = open.pop() {
            if labels.dominate(label.node, label.latency) {
                continue;
            }
            let position = labels.settled.len();
            labels.settled.push(label);
            let (_, fastest) = labels.reached.entry(label.node).or_insert((position, 0));
            *fastest = label.latency;
            if Some(label.node) == target {
                break;
            }

            hops += router.exits[label.node.index()].len();
            for &exit in &router.exits[label.node.index()] {
                let hop = router.hops[exit];
                let node = hop.to;
                let latency = limit.map_or(0, |_| label.latency.saturating_add(hop.latency));
                if latency > limit.unwrap_or(0) || labels.dominate(node, latency) {
                    continue;
                }
                if let Some(cost) = cost(exit) {
                    open.push(Reverse(Label {
                        cost: label.cost + cost,
                        hops: label.hops + 1,
                        latency,
                        node,
                        previous: Some((position, router.links[hop.link].id)),
                    }));
                }
            }
        }
        router.meter.charge(hops * WORK_PER_HOP);
        labels
    }

    /// The cost of the cheapest path to a node.
    pub fn cost_to(&self, node: ContainerId) -> Option<Credits> {
        let (cheapest, _) = self.reached.get(&node)?;
        Some(self.settled[*cheapest].cost)
    }

    /// The cheapest path to a node, with its cost.
    pub fn path_to(&self, node: ContainerId) -> Option<(Credits, Path)> {
        let (cheapest, _) = self.reached.get(&node)?;
        let mut label = &self.settled[*cheapest];
        let cost = label.cost;
        let mut path = Path::at(node);
        while let Some((previous, link)) = label.previous {
            label = &self.settled[previous];
            path.nodes.push(label.node);
            path.links.push(link);
        }
        path.nodes.reverse();
        path.links.reverse();
        Some((cost, path))
    }

    /// Whether a settled label of a node is at least as fast.
    fn dominate(&self, node: ContainerId, latency: Nanos) -> bool {
        let reached = self.reached.get(&node);
        reached.is_some_and(|(_, fastest)| *fastest <= latency)
    }
}
