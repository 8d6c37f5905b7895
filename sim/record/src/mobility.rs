//! What a run records of entities that move, and of the clusters that they obey.
//!
//! ```text
//! summary.json   hand-offs and figures, beside those of jobs
//! terms.csv      whom each entity obeyed, and when
//! map.json       where nodes are, how entities move, and who leads
//! ```

use serde::{Deserialize, Serialize};

/// Figures of entities in a summary.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MobilitySummary {
    /// Number of entities.
    pub entities: usize,
    /// Number of leaders at the start.
    pub leaders: usize,
    /// How far all entities went, in kilometres.
    pub km: f64,
    /// Hand-offs by kilometre; `null` if nothing moved.
    pub hand_offs_per_km: Option<f64>,
    /// The share of hand-offs after which the entity went back to its former leader within 300 s;
    /// `null` without hand-offs.
    pub undone: Option<f64>,
    /// For how long entities obeyed a leader that was down, in milliseconds; the sum of all
    /// entities.
    pub dead_leader_ms: f64,
    /// For how long entities obeyed one of two leaders that were too near to each other, as after a
    /// partition, in milliseconds.
    pub two_leaders_ms: f64,
    /// For how long entities obeyed nobody, in milliseconds.
    pub no_leader_ms: f64,
    /// Messages by which leaders were elected. Nodes that only assure each other that they are
    /// there are not counted in quiet times.
    pub election_messages: u64,
    /// Every change of a leader, by entity and time.
    pub hand_offs: Vec<HandOffRecord>,
}

/// An entity obeys another leader.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct HandOffRecord {
    /// The entity.
    pub entity: String,
    /// Its former leader.
    pub from: String,
    /// Its new leader.
    pub to: String,
    /// When, in milliseconds.
    pub at_ms: f64,
    /// Where, in metres.
    pub x: f64,
    /// Where, in metres.
    pub y: f64,
}

/// An entity obeys a leader for a while: a row of `terms.csv`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TermRecord {
    /// The entity.
    pub entity: String,
    /// The leader.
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
    /// The nodes that stand somewhere, or lead.
    pub nodes: Vec<Spot>,
    /// The links between them, by position.
    pub links: Vec<(usize, usize)>,
    /// Where each entity goes; thinned if there are too many points.
    pub ways: Vec<Way>,
    /// If this is above 1, there are too many points, and only one in so many entities has its
    /// trips.
    pub drawn_every: usize,
    /// Which nodes have which leader over time: each change with its time in microseconds, and the
    /// positions of both nodes.
    pub leaders: Vec<(u64, u32, Option<u32>)>,
}

impl MapRecord {
    /// About the most points of all ways together.
    pub const MAX_POINTS: usize = 100_000;

    /// Whether it lists every node that its links and leaders name.
    pub(crate) fn has_all_nodes(&self) -> bool {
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

/// Where an entity goes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Way {
    /// The entity.
    pub name: String,
    /// What it is.
    pub kind: String,
    /// Its trips, between which it is away: points with the time in microseconds, and metres to the
    /// east and to the north.
    pub trips: Vec<Vec<(u64, f64, f64)>>,
}

/// A node on the map.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Spot {
    /// Its name.
    pub name: String,
    /// Metres to the east; `None` for a leader that has no place.
    pub x: Option<f64>,
    /// Metres to the north.
    pub y: Option<f64>,
}

/// Entities that move, and whom they obeyed.
#[derive(Clone, Debug, PartialEq)]
pub struct MobilityRecording {
    /// The terms, by entity and time.
    pub terms: Vec<TermRecord>,
    /// The map.
    pub map: MapRecord,
}

impl MobilityRecording {
    /// The name of the table of terms.
    pub const TERMS_FILE_NAME: &str = "terms.csv";
    /// The name of the map.
    pub const MAP_FILE_NAME: &str = "map.json";
}
