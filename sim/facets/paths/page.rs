//! The paths of a request's edges on its page.

use huddle_record::{GraphRecord, LinkResource, PathChangeRecord, Summary};
use itertools::Itertools;
use serde_json::{Value, json};

use crate::page::micros;
use crate::style;
use crate::views::chart::stitching::traffic::path_color;

/// Turns paths into data for the page of one run.
#[derive(Debug, Default)]
pub struct PathData {
    /// The place on the map of each container node.
    place_of: Vec<u32>,
    resources: Vec<LinkResource>,
}

impl PathData {
    pub fn new(graph: &GraphRecord, place_of: &[u32]) -> Self {
        Self {
            place_of: place_of.to_vec(),
            resources: graph.link_resources.clone(),
        }
    }

    /// Each change with its time, its edge, the places on the path, and its links with what they
    /// have of each resource.
    pub fn changes(&self, changes: &[PathChangeRecord]) -> Value {
        let place = |node: &u32| self.place_of.get(*node as usize);
        let changes = changes.iter().map(|change| {
            let places = change.nodes.iter().filter_map(place).collect_vec();
            self.path(micros(change.at_ms), change.edge, &places, &change.links)
        });
        changes.collect()
    }

    /// One path, from a time on.
    pub fn path(&self, at: u64, edge: usize, places: &[&u32], links: &[u32]) -> Value {
        let link = |link: &u32| {
            let resources = self.resources.iter();
            let capacities = resources.map(|it| it.capacities.get(*link as usize));
            json!({"id": link, "capacities": capacities.collect_vec()})
        };
        let links = links.iter().map(link).collect_vec();
        json!({"at": at, "edge": edge, "places": places, "links": links})
    }

    /// What does not change: the colour and the demands of each request edge. `None` if no edge
    /// needs a path.
    pub fn outline(&self, graph: &GraphRecord, summary: &Summary) -> Option<Value> {
        if !summary.has_paths() {
            return None;
        }
        let edges = graph.request_edges.len();
        let colors = (0..edges).map(|edge| style::css(path_color(edge, edges)));
        let resources = self.resources.iter();
        let resources = resources.map(|it| json!({"name": it.name, "demands": it.demands}));
        Some(json!({
            "colors": colors.collect_vec(),
            "resources": resources.collect_vec(),
        }))
    }
}
