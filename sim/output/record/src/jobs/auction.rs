//! The messages of a few auctions, for their replay.

use serde::{Deserialize, Serialize};

/// How one job found its nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AuctionRecord {
    /// The number of the job, from 0 by time of arrival.
    pub job: u32,
    /// The name of its kind.
    pub kind: String,
    /// When it arrived, in milliseconds.
    pub arrives_ms: f64,
    /// When it started for the first time; `null` if it never did.
    pub started_ms: Option<f64>,
    /// The names of all nodes that took part. The first one is the entry.
    pub nodes: Vec<String>,
    /// The nodes that ran the job, by their position in `nodes`.
    pub winners: Vec<u32>,
    /// Its messages, by the time when they were sent.
    pub messages: Vec<AuctionMessageRecord>,
    /// Who has met the deadline; left out if there is none, or if the job was placed again later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline: Option<DeadlineRecord>,
    /// Whether its patience ended before it had started.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_abandoned: bool,
}

/// What became of the bids in the last auction of a job, which had a deadline.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct DeadlineRecord {
    /// How long the auction was open at most, in milliseconds.
    pub deadline_ms: f64,
    /// How many nodes had their bids in time.
    pub bids_received: u32,
    /// The names of the nodes whose bids were late or lost, or that heard of the auction too late.
    pub late: Vec<String>,
}

/// A message between neighbours.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AuctionMessageRecord {
    /// The sender, by its position in `nodes`.
    pub from: u32,
    /// The receiver, by its position in `nodes`.
    pub to: u32,
    /// When it was sent, in milliseconds.
    pub sent_ms: f64,
    /// When it was received; `null` if it was lost.
    pub heard_ms: Option<f64>,
    /// `announce`, `bid`, `decline` or `award`.
    pub step: String,
}

impl AuctionRecord {
    /// Name of the file with a list of them. Runs without auctions have none.
    pub const FILE_NAME: &str = "auctions.json";
}
