//! What the page shows of entities. Times are in microseconds since the start of the run.

use std::collections::HashMap;

use serde::Serialize;

use super::cluster_heads;
use super::record::{MapNode, MapRecord, MobilityRecording, Trajectory};
use crate::page::micros;

/// Entities that move, and the cluster heads to which they were attached.
#[derive(Serialize)]
pub struct Mobility<'r> {
    nodes: &'r [MapNode],
    links: &'r [(usize, usize)],
    entities: &'r [Trajectory],
    drawn_every: usize,
    head_changes: Vec<HeadChange>,
    attachments: Vec<Attachment>,
    /// The colour of each node as a cluster head.
    colors: Vec<String>,
}

/// From this time on, a node has another cluster head, or none. Nodes are given by index.
#[derive(Serialize)]
struct HeadChange {
    at: u64,
    node: u32,
    head: Option<u32>,
}

/// An interval in which an entity was attached to a cluster head, both given by index.
#[derive(Serialize)]
struct Attachment {
    entity: usize,
    head: usize,
    from: u64,
    to: u64,
}

impl<'r> Mobility<'r> {
    pub fn of(moved: &'r MobilityRecording) -> Self {
        let MapRecord {
            nodes,
            links,
            trajectories,
            leaders,
            ..
        } = &moved.map;
        let entities: HashMap<&str, usize> = trajectories
            .iter()
            .map(|trajectory| &*trajectory.name)
            .zip(0..)
            .collect();
        let positions: HashMap<&str, usize> =
            nodes.iter().map(|node| &*node.name).zip(0..).collect();
        let attachments = moved.attachments.iter().filter_map(|term| {
            Some(Attachment {
                entity: *entities.get(&*term.entity)?,
                head: *positions.get(&*term.leader)?,
                from: micros(term.from_ms),
                to: micros(term.to_ms),
            })
        });
        let head_changes = leaders
            .iter()
            .map(|&(at, node, head)| HeadChange { at, node, head });
        Self {
            nodes,
            links,
            entities: trajectories,
            drawn_every: moved.map.drawn_every,
            head_changes: head_changes.collect(),
            attachments: attachments.collect(),
            colors: cluster_heads::colors(moved),
        }
    }
}
