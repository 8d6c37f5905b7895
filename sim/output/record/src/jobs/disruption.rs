//! What crashes, drains and other events did to jobs.

use serde::{Deserialize, Serialize};

/// What all events and preemptions of a run did to jobs. An *outage* of a job is the time from the
/// loss of its node or link until it runs again.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct DisruptionSummary {
    /// How often a job lost its node or a link.
    pub interrupted: u64,
    /// How many of these interruptions were preemptions.
    pub preempted: u64,
    /// How often a job ran again after an interruption.
    pub resumed: u64,
    /// How many of them found no other node.
    pub lost: u64,
    /// How many of them still waited at the end.
    pub waiting: u64,
    /// The median outage in milliseconds; `null` if no job ran again.
    pub median_outage_ms: Option<f64>,
    /// The longest outage in milliseconds. One that lasts until the end of the run counts with its
    /// length so far.
    pub longest_outage_ms: Option<f64>,
    /// How many jobs ran on two nodes at once, as can happen beyond a partition.
    #[serde(rename = "doubled")]
    pub duplicated: u64,
    /// The total time for which they did.
    #[serde(rename = "doubled_ms")]
    pub duplicated_ms: f64,
    /// The total time for which jobs counted as running although one of their paths was broken,
    /// since no node had noticed. It is not part of their outages. Left out if no job needs links.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_broken_paths_ms: Option<f64>,
    /// How many jobs ran again although they had finished, since nobody else had heard of it.
    pub repeated: u64,
    /// Messages about these jobs during their outages.
    pub messages: u64,
    /// The disruptive events, by time. If there are too many, those that hit the most jobs.
    pub events: Vec<DisruptionImpact>,
    /// The number of disruptive events, listed or not.
    pub events_total: usize,
}

impl DisruptionSummary {
    /// The most events that are listed.
    pub const MAX_EVENTS: usize = 50;

    /// The most kinds of jobs for which an event says why they found no node.
    pub const MAX_UNPLACED: usize = 5;
}

/// What the events at one moment did to jobs, until the next ones.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct DisruptionImpact {
    /// When, in milliseconds.
    pub at_ms: f64,
    /// What happened, such as `zone a crashes (4 nodes)`.
    pub what: String,
    /// How many jobs were interrupted.
    pub interrupted: u64,
    /// How many of them ran again.
    pub resumed: u64,
    /// The median outage in milliseconds.
    pub median_outage_ms: Option<f64>,
    /// The longest outage in milliseconds.
    pub longest_outage_ms: Option<f64>,
    /// Messages about these jobs during their outages.
    pub messages: u64,
    /// The jobs that found no other node.
    pub unplaced: Vec<Unplaced>,
}

/// Jobs of one kind that found no other node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Unplaced {
    /// The name of the kind.
    pub kind: String,
    /// How many jobs.
    pub jobs: u64,
    /// What was wrong with the nodes, for the first of these jobs.
    pub why: String,
    /// If these jobs were refused at several moments, the one that `why` describes, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub example_at_ms: Option<f64>,
}
