//! The nodes of a map that idle robots explore.
//!
//! A robot goes only where it can return from, so it stays in its strongly connected component. Its
//! waypoints are the nodes of that component within `mission.area`. If no distance lies between them, it
//! would pass one after another without end and in no time, so only the first of them counts.

use std::sync::{Arc, OnceLock};

use huddle_model::route::{Map, Place, Task};
use itertools::Itertools;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::DiGraph;

use crate::Mission;

#[derive(Debug)]
pub struct Territory {
    map: Arc<Map>,
    sensing: f64,
    /// By node, the number of its component.
    components: Vec<usize>,
    /// By component, in ascending order.
    waypoints: Vec<Vec<u32>>,
    /// By task, the components with a waypoint from which it is seen.
    views: Vec<OnceLock<Vec<usize>>>,
}

impl Territory {
    pub fn new(map: &Arc<Map>, mission: &Mission, tasks: usize) -> Self {
        let components = strong_components(map, f64::INFINITY);
        let count = components.iter().max().map_or(0, |last| last + 1);
        let mut waypoints: Vec<Vec<u32>> = vec![Vec::new(); count];
        for (node, place) in (0..).zip(map.places()) {
            if mission.area.is_none_or(|area| area.contains(*place)) {
                waypoints[components[node as usize]].push(node);
            }
        }
        if map.edges().any(|edge| edge.length == 0.0) {
            let spots = strong_components(map, 0.0);
            for nodes in &mut waypoints {
                if nodes.iter().map(|node| spots[*node as usize]).all_equal() {
                    nodes.truncate(1);
                }
            }
        }
        Self {
            map: Arc::clone(map),
            sensing: mission.sensing,
            components,
            waypoints,
            views: vec![OnceLock::new(); tasks],
        }
    }

    /// Whether a place is a waypoint, for the robots that are in its component.
    pub fn contains(&self, place: Place) -> bool {
        let is_waypoint = |node: u32| self.waypoints(place).binary_search(&node).is_ok();
        place.node.is_some_and(is_waypoint)
    }

    /// The waypoints of all components.
    pub fn places(&self) -> impl Iterator<Item = Place> {
        let places = self.map.places().iter().copied();
        places.filter(|place| self.contains(*place))
    }

    fn component(&self, place: Place) -> usize {
        self.components[place.node.expect("robots turn at nodes") as usize]
    }

    /// The waypoints of a robot at a node.
    pub fn waypoints(&self, from: Place) -> &[u32] {
        &self.waypoints[self.component(from)]
    }

    /// Whether a robot that explores from a node will sooner or later see a task.
    pub fn shows(&self, from: Place, task: &Task) -> bool {
        let component = self.component(from);
        if self.contains(task.place) && self.component(task.place) == component {
            return true;
        }
        let views = self.views[task.request.index()].get_or_init(|| {
            let places = self.places();
            let near = places.filter(|place| place.distance(task.place) <= self.sensing);
            near.map(|place| self.component(place)).unique().collect()
        });
        views.contains(&component)
    }
}

/// By node, the number of its strongly connected component among the edges up to some length.
fn strong_components(map: &Map, longest: f64) -> Vec<usize> {
    let mut graph = DiGraph::<(), ()>::with_capacity(map.node_count(), map.edge_count());
    for _ in 0..map.node_count() {
        graph.add_node(());
    }
    let edges = map.edges().filter(|edge| edge.length <= longest);
    graph.extend_with_edges(edges.map(|edge| (edge.from, edge.to)));
    let mut components = vec![0; map.node_count()];
    for (component, nodes) in kosaraju_scc(&graph).iter().enumerate() {
        for node in nodes {
            components[node.index()] = component;
        }
    }
    components
}
