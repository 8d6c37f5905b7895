//! A recording: everything that charts and pages show, as read back from the files of a run.

use std::collections::BTreeMap;

use huddle_problem::outcome::MessageHistogram;
use huddle_problem::plan::Nanos;
use huddle_problem::sections::Sections;
use huddle_profile::Profile;

use super::jobs::JobsRecording;
use super::paths::PathChangeRecord;
use super::routes::RouteChangeRecord;
use super::summary::Summary;
use super::views::ViewsRecord;

/// A run read back from its folder.
#[derive(Clone, Debug, Default)]
pub struct Recording {
    /// `summary.json`.
    pub summary: Summary,
    /// `graph.json`: both graphs; absent if the container was too large to be recorded.
    pub graph: Option<GraphRecord>,
    /// `timeline.csv` and the files beside it; absent at record level `summary`.
    pub time_series: Option<TimeSeriesRecord>,
    /// The bids from `events.parquet`; absent if events were not recorded.
    pub bids: Option<BidRecord>,
    /// Messages, state changes, starts and stops from the same file; absent if events were not
    /// recorded.
    pub traffic: Option<TrafficRecord>,
    /// Every delivery from the same file; absent if events were not recorded, or there are too many
    /// deliveries.
    pub deliveries: Option<Profile>,
    /// The other files of a run of jobs.
    pub jobs: JobsRecording,
    /// `reasons.json`: why bids did not win; empty if events were not recorded.
    pub reasons: Reasons,
    /// `unstitched.json`: why request nodes have no holder, by their names.
    pub unstitched: BTreeMap<String, String>,
    /// What other facets have read from files of their own.
    pub sections: Sections,
}

/// For each request node, the container nodes that could have it but do not, each with the reason.
pub type Reasons = BTreeMap<String, BTreeMap<String, String>>;

impl Recording {
    /// Name of the file with [`Reasons`] in the folder of a run.
    pub const REASONS_FILE_NAME: &str = "reasons.json";

    /// Name of the file with the reasons for unstitched request nodes. Runs without any have none.
    pub const UNSTITCHED_FILE_NAME: &str = "unstitched.json";
}

/// The container and request graphs by name.
#[derive(Clone, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct GraphRecord {
    /// Container nodes in order.
    pub container: Vec<GraphNode>,
    /// Container edges as positions in `container`, as in the scenario, with parallel edges and
    /// self-loops.
    pub container_edges: Vec<(u32, u32)>,
    /// Additional links for gossip, as positions in `container`, each pair once.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub container_shortcuts: Vec<(u32, u32)>,
    /// When links were down in a run of a request. Their positions count edges first, and then
    /// shortcuts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cuts: Vec<Cut>,
    /// Request nodes in order.
    pub request: Vec<GraphNode>,
    /// Request edges as positions in `request`.
    pub request_edges: Vec<(u32, u32)>,
    /// The attributes of container nodes that conditions name, and then those that `credits` reads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deciding_attributes: Vec<String>,
    /// The resources of links.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub link_resources: Vec<LinkResource>,
    /// If events change the problem of a request: what it was at the start, and after each change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<ProblemRecord>,
    /// The `x` and `y` to which robots go after their last task, by their positions in `container`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub end_points: BTreeMap<u32, [f64; 2]>,
}

/// The problem from some moment on, as far as it changes during the run.
#[derive(Clone, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct ProblemRecord {
    /// From when, in microseconds.
    pub at: u64,
    /// The positions of the request nodes that are not requested: not yet, or not any more.
    pub unrequested: Vec<u32>,
    /// The container nodes that have just changed, by position. At the start, those that will.
    pub nodes: BTreeMap<u32, GraphNode>,
}

/// A resource of links, such as bandwidth.
#[derive(Clone, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct LinkResource {
    /// Its name.
    pub name: String,
    /// What each edge of the container has of it; `None` if that is unlimited.
    pub capacities: Vec<Option<f64>>,
    /// What each edge of the request takes of it.
    pub demands: Vec<f64>,
}

/// A link is down: its position, from when, and until when (`None` if it stays down), in
/// microseconds.
pub type Cut = (usize, u64, Option<u64>);

/// A node of either graph.
#[derive(Clone, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct GraphNode {
    /// Its name.
    pub name: String,
    /// Its type, as text; empty when it has none.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its numeric attribute `rank`, if it has one.
    pub rank: Option<f64>,
    /// All its other attributes; of a request node, what it needs of each resource.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<String, serde_json::Value>,
}

/// How the run of a request unfolded. The vectors are columns with one entry per sample.
///
/// Holders, welfare and validity are all those of the *leading view*: the stitching that the most
/// live nodes believe in.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TimeSeriesRecord {
    /// Time in milliseconds.
    pub time_ms: Vec<f64>,
    /// The share of live nodes that hold the leading view of their component, from 0 to 1. Empty
    /// if each node knows only its own part; the other columns then show what all nodes hold.
    pub agreement: Vec<f64>,
    /// What the leading view is worth, in credits.
    pub welfare: Vec<f64>,
    /// Whether its holders are up and break no hard condition.
    pub valid: Vec<bool>,
    /// The welfare of the best stitching, where it has been proven.
    pub optimum: Vec<Option<f64>>,
    /// The number of request nodes that the leading view stitches.
    pub stitched: Vec<u64>,
    /// Messages sent so far.
    pub messages: Vec<u64>,
    /// The holders of each request node, in request order.
    pub requests: Vec<RequestSeries>,
    /// Which node held which view when.
    pub views: ViewsRecord,
    /// Which robot planned which route when, in time order; empty without routes.
    pub routes: Vec<RouteChangeRecord>,
    /// Which paths the leading view had when, in time order; empty if no edge needs one.
    pub paths: Vec<PathChangeRecord>,
    /// When messages were sent.
    pub histogram: MessageHistogram,
}

impl TimeSeriesRecord {
    /// The end of a run with these samples: `ended_at_ms`, or the time of the last sample if that
    /// is later.
    pub fn end_ms(&self, ended_at_ms: f64) -> f64 {
        let times = self.time_ms.iter().copied().chain([ended_at_ms]);
        times.filter(|time| time.is_finite()).fold(0.0, f64::max)
    }
}

/// Samples of one request node over time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RequestSeries {
    /// Its name.
    pub name: String,
    /// The name of its holder in the leading view, at each sample.
    pub holder: Vec<Option<String>>,
    /// How often it has passed from one holder to another, up to each sample.
    pub reassignments: Vec<u64>,
}

/// The bids of a run in time order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BidRecord {
    /// At most [`BidRecord::MAX_BIDS`] bids: of each request node every bidder's highest, then a
    /// random sample of the rest.
    pub bids: Vec<RecordedBid>,
    /// The number of bids recorded.
    pub total: u64,
}

impl BidRecord {
    /// Maximum number of bids read back for charts.
    pub const MAX_BIDS: usize = 50_000;
}

/// One bid, changed bid or withdrawal.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordedBid {
    /// When.
    pub at: Nanos,
    /// Name of the bidder.
    pub bidder: String,
    /// Position of the request node in the request graph.
    pub request: u32,
    /// Credits bid; `None` for a withdrawal.
    pub credits: Option<f64>,
}

/// Messages, state changes, starts and stops of a run, each in time order. If there are too many,
/// every second, fourth, ... is kept.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TrafficRecord {
    /// Messages; at most [`TrafficRecord::MAX_MESSAGES`].
    pub flights: Vec<Flight>,
    /// The number of messages sent.
    pub messages: u64,
    /// Changes of a node's shared state; at most [`TrafficRecord::MAX_CHANGES`].
    pub states: Vec<StateChange>,
    /// The number of state changes recorded.
    pub states_total: u64,
    /// Starts, stops and restarts; at most [`TrafficRecord::MAX_CHANGES`].
    pub statuses: Vec<StatusChange>,
    /// The number of starts, stops and restarts recorded.
    pub statuses_total: u64,
}

impl TrafficRecord {
    /// Maximum number of messages read back.
    pub const MAX_MESSAGES: usize = 20_000;

    /// Maximum number of state changes, and of starts and stops.
    pub const MAX_CHANGES: usize = 20_000;
}

/// One message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Flight {
    /// When it was sent.
    pub sent: Nanos,
    /// Position of the sender in the container.
    pub from: u32,
    /// Position of the receiver.
    pub to: u32,
    /// How it ended.
    pub end: FlightEnd,
}

/// How a message ended.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum FlightEnd {
    /// The receiver processed it at this time.
    Processed(Nanos),
    /// It was lost at this time.
    Lost(Nanos),
    /// It was still in flight when the run ended.
    Unknown,
}

/// A node's shared state changed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StateChange {
    /// When.
    pub at: Nanos,
    /// Position of the node in the container.
    pub node: u32,
}

/// A node started or restarted, or stopped.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StatusChange {
    /// When.
    pub at: Nanos,
    /// Position of the node in the container.
    pub node: u32,
    /// Whether it is up afterwards.
    pub up: bool,
}
