//! How full all nodes are, by zone.

use std::collections::BTreeSet;
use std::io;

use huddle_problem::model::ContainerId;
use itertools::Itertools;
use serde::Serialize;

use super::in_units;
use super::{Cluster, Variant};

/// All nodes at one moment.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Map {
    /// The names of resources.
    pub resources: Vec<String>,
    /// The nodes of each zone, or all if they have none.
    pub zones: Vec<(String, Vec<NodeUse>)>,
}

/// What pods use of a node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct NodeUse {
    /// Its name.
    pub name: String,
    /// Whether it was lost, or was not ready to begin with.
    pub is_lost: bool,
    /// Of each resource, what pods use and what they can use. What those of DaemonSets take is left
    /// out.
    pub amounts: Vec<(f64, f64)>,
}

impl Cluster<'_> {
    /// How full all nodes are before and after a change.
    ///
    /// # Errors
    /// When it was interrupted.
    pub fn before_and_after(&self, variant: &Variant) -> io::Result<[Map; 2]> {
        let before = Variant {
            order: variant.order,
            ..Variant::default()
        };
        let cluster = self.at(variant.moment);
        Ok([cluster.map(&before)?, cluster.map(variant)?])
    }

    fn map(&self, variant: &Variant) -> io::Result<Map> {
        let workload = self.workload();
        let container = self.container();
        let rooms = self.run(variant)?.free_capacities;
        let lost = variant.lost();
        let node = |node: usize| {
            let id = ContainerId::at(node);
            let amounts = (0..workload.resources.len()).map(|resource| {
                let has = workload.amount(resource, container, id);
                (
                    in_units(has.saturating_sub(rooms[node].amount(resource))),
                    in_units(has),
                )
            });
            let is_lost = self.directory.not_ready.contains(&node) || lost.contains(&id);
            NodeUse {
                name: container.name(id).to_owned(),
                is_lost,
                amounts: amounts.collect(),
            }
        };
        let mut zones = Vec::new();
        let mut others = BTreeSet::from_iter(0..container.len());
        for (zone, nodes) in self.directory.nodes_by("zone").into_iter().flatten() {
            for node in &nodes {
                others.remove(node);
            }
            zones.push((
                format!("zone {zone}"),
                nodes.into_iter().map(node).collect_vec(),
            ));
        }
        if !others.is_empty() {
            let name = if zones.is_empty() {
                "all nodes"
            } else {
                "no zone"
            };
            zones.push((name.to_owned(), others.into_iter().map(node).collect()));
        }
        Ok(Map {
            resources: workload
                .resources
                .iter()
                .map(|it| it.name.to_string())
                .collect(),
            zones,
        })
    }
}
