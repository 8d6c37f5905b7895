//! How full all nodes are before and after a change, by zone.

use huddle_problem::model::ContainerId;
use huddle_problem::workload::outcome::JobsOutcome;
use itertools::Itertools;
use serde::Serialize;

use super::{Cluster, Error, Variant, in_units};

/// All nodes of a cluster.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Map {
    resources: Vec<String>,
    zones: Vec<Zone>,
}

#[derive(Clone, Debug, Serialize)]
struct Zone {
    /// Such as `zone a`, or `all nodes` if there are no zones.
    name: String,
    nodes: Vec<Node>,
}

#[derive(Clone, Debug, Serialize)]
struct Node {
    name: String,
    is_ready: bool,
    /// Whether the change takes it away.
    is_gone: bool,
    /// In the order of [`Map::resources`].
    usage: Vec<Usage>,
}

/// What pods request of one resource. What DaemonSets take is left out of all three amounts.
#[derive(Clone, Debug, Serialize)]
struct Usage {
    allocatable: f64,
    before: f64,
    after: f64,
}

impl Cluster<'_> {
    /// The nodes in a variant, and without its change.
    pub(crate) fn map(&self, variant: &Variant) -> Result<Map, Error> {
        let cluster = self.at(variant.moment);
        let workload = cluster.workload();
        let container = cluster.container();
        let before = cluster.run(&Variant {
            order: variant.order,
            ..Variant::default()
        })?;
        let after = cluster.run(variant)?;
        let node = |position: usize| {
            let id = ContainerId::at(position);
            let usage = (0..workload.resources.len()).map(|resource| {
                let allocatable = workload.amount(resource, container, id);
                let used = |outcome: &JobsOutcome| {
                    in_units(
                        allocatable
                            .saturating_sub(outcome.free_capacities[position].amount(resource)),
                    )
                };
                Usage {
                    allocatable: in_units(allocatable),
                    before: used(&before),
                    after: used(&after),
                }
            });
            Node {
                name: container.name(id).to_owned(),
                is_ready: !self.directory.not_ready.contains(&position),
                is_gone: variant.lost.contains(&id),
                usage: usage.collect(),
            }
        };
        let mut zones = Vec::new();
        let mut has_zone = vec![false; container.len()];
        for (zone, nodes) in self.directory.nodes_by("zone").unwrap_or_default() {
            for position in &nodes {
                has_zone[*position] = true;
            }
            zones.push(Zone {
                name: format!("zone {zone}"),
                nodes: nodes.into_iter().map(node).collect(),
            });
        }
        let others = has_zone.iter().positions(|it| !it).map(node).collect_vec();
        if !others.is_empty() {
            let name = if zones.is_empty() {
                "all nodes"
            } else {
                "no zone"
            };
            zones.push(Zone {
                name: name.to_owned(),
                nodes: others,
            });
        }
        let resources = workload.resources.iter().map(|it| it.name.to_string());
        Ok(Map {
            resources: resources.collect(),
            zones,
        })
    }
}
