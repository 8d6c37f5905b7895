//! What a run records of mobile entities, and of the cluster heads (`leaders`) that they attach to.
//!
//! ```text
//! summary.json   handovers and metrics, beside those of jobs
//! terms.csv      the attachments of each entity
//! map.json       positions of nodes, trajectories of entities, and cluster heads
//! ```

use std::path::Path;

use huddle_record::file::{read_json, read_rows};
use huddle_record::{FileError, FormatVersion, ReadError};
use serde::{Deserialize, Serialize};

/// Metrics of entities in a summary.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MobilitySummary {
    /// Number of entities.
    pub entities: usize,
    /// Number of cluster heads at the start.
    pub leaders: usize,
    /// How far all entities went, in kilometres.
    pub km: f64,
    /// Handovers per kilometre; `null` if nothing moved.
    #[serde(rename = "hand_offs_per_km")]
    pub handovers_per_km: Option<f64>,
    /// The share of handovers after which the entity returned to its previous cluster head within
    /// 300 s; `null` without handovers.
    #[serde(rename = "undone")]
    pub ping_pong_rate: Option<f64>,
    /// The total time for which entities were attached to a cluster head that was down.
    pub dead_leader_ms: f64,
    /// The total time for which entities were attached to one of two cluster heads that should have
    /// merged, as after a partition.
    pub two_leaders_ms: f64,
    /// The total time for which entities were detached.
    pub no_leader_ms: f64,
    /// Messages of the election of cluster heads. Heartbeats are not counted.
    pub election_messages: u64,
    /// Every handover, by entity and time.
    #[serde(rename = "hand_offs")]
    pub handovers: Vec<HandoverRecord>,
}

/// An entity changes its cluster head.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct HandoverRecord {
    /// The name of the entity.
    pub entity: String,
    /// Its previous cluster head.
    pub from: String,
    /// Its new cluster head.
    pub to: String,
    /// When, in milliseconds.
    pub at_ms: f64,
    /// Its position, in metres to the east.
    pub x: f64,
    /// Its position, in metres to the north.
    pub y: f64,
}

/// An interval in which an entity is attached to one cluster head: a row of `terms.csv`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AttachmentRecord {
    /// The name of the entity.
    pub entity: String,
    /// The name of its cluster head.
    pub leader: String,
    /// From when, in milliseconds.
    pub from_ms: f64,
    /// Until when, in milliseconds.
    pub to_ms: f64,
}

/// What a page needs to draw nodes and entities.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MapRecord {
    /// The moment that is shown first, in milliseconds.
    pub at_ms: f64,
    /// The nodes that have a position or are cluster heads.
    pub nodes: Vec<MapNode>,
    /// The links between them, by position.
    pub links: Vec<(usize, usize)>,
    /// The trajectory of each entity; simplified if there are too many points.
    #[serde(rename = "ways")]
    pub trajectories: Vec<Trajectory>,
    /// If this is above 1, there are too many points, and only one in so many entities has its
    /// trips.
    pub drawn_every: usize,
    /// Every change of a node's cluster head: its time in microseconds, and the indices of both
    /// nodes.
    pub leaders: Vec<(u64, u32, Option<u32>)>,
}

impl MapRecord {
    /// The approximate limit on the points of all trajectories together.
    pub const MAX_POINTS: usize = 100_000;

    /// Whether it lists every node that its links and leaders name.
    fn has_all_nodes(&self) -> bool {
        let led = self
            .leaders
            .iter()
            .map(|(_, node, leader)| leader.unwrap_or(0).max(*node) as usize);
        self.links
            .iter()
            .map(|(from, to)| *from.max(to))
            .chain(led)
            .all(|node| node < self.nodes.len())
    }
}

/// The trajectory of an entity.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Trajectory {
    /// The name of the entity.
    pub name: String,
    /// Its type, such as `car`.
    pub kind: String,
    /// Its trips, between which it is away: points with the time in microseconds, and metres to the
    /// east and to the north.
    pub trips: Vec<Vec<(u64, f64, f64)>>,
}

/// A node on the map.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MapNode {
    /// Its name in the container.
    pub name: String,
    /// Metres to the east; `None` for a cluster head without a position.
    pub x: Option<f64>,
    /// Metres to the north.
    pub y: Option<f64>,
}

/// The files that only runs with mobile entities have.
#[derive(Clone, Debug, PartialEq)]
pub struct MobilityRecording {
    /// `terms.csv`, by entity and time.
    pub attachments: Vec<AttachmentRecord>,
    /// `map.json`.
    pub map: MapRecord,
}

impl MobilityRecording {
    /// The name of the table of attachments.
    pub const ATTACHMENTS_FILE_NAME: &str = "terms.csv";
    /// The name of the map.
    pub const MAP_FILE_NAME: &str = "map.json";

    pub(super) fn read(folder: &Path, version: FormatVersion) -> Result<Self, ReadError> {
        let path = folder.join(Self::MAP_FILE_NAME);
        let map: MapRecord = read_json(&path)?;
        if !map.has_all_nodes() {
            return Err(ReadError {
                path,
                reason: FileError::UnlistedNode("a link or a cluster head"),
            });
        }
        let attachments = read_rows(&folder.join(Self::ATTACHMENTS_FILE_NAME), version)?;
        Ok(Self { attachments, map })
    }
}
