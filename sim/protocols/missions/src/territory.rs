//! The nodes of a map that idle robots explore.
//!
//! A robot goes only where it can return from, so it stays in its strongly connected component. Its
//! waypoints are the nodes of that component within `mission.area`.

use std::sync::{Arc, OnceLock};

use huddle_model::route::{Map, Place, Task};
use itertools::Itertools;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::DiGraph;

use crate::{Area, Mission};

#[derive(Debug)]
pub struct Territory {
    map: Arc<Map>,
    area: Option<Area>,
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
        let mut graph = DiGraph::<(), ()>::with_capacity(map.node_count(), map.edge_count());
        for _ in 0..map.node_count() {
            graph.add_node(());
        }
        graph.extend_with_edges(map.edges().map(|edge| (edge.from, edge.to)));
        let members = kosaraju_scc(&graph);
        let mut territory = Self {
            map: Arc::clone(map),
            area: mission.area,
            sensing: mission.sensing,
            components: vec![0; map.node_count()],
            waypoints: vec![Vec::new(); members.len()],
            views: vec![OnceLock::new(); tasks],
        };
        for (component, nodes) in members.iter().enumerate() {
            for node in nodes {
                territory.components[node.index()] = component;
            }
        }
        for (node, place) in (0..).zip(map.places()) {
            if territory.contains(*place) {
                territory.waypoints[territory.components[node as usize]].push(node);
            }
        }
        territory
    }

    /// Whether a place is a waypoint, for the robots that are in its component.
    pub fn contains(&self, place: Place) -> bool {
        place.node.is_some() && self.area.is_none_or(|area| area.contains(place))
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
