//! The result of a run: its verdict, its cost, and a section for each kind of work that it had.
//!
//! A run is *quiescent* when no message is in flight and no timer is set, apart from heartbeats.
//! What became of a request is what the nodes hold at the end, whether or not they agree: see
//! [`Holdings`].

mod holdings;
mod time_series;

use std::fmt;
use std::sync::{Arc, LazyLock};

pub use self::holdings::Holdings;
pub use self::time_series::{
    MessageHistogram, NodeView, RouteChange, Sample, TimeSeries, View, ViewHistory,
};
use crate::model::{ContainerId, Credits, Gap, Instance, RequestId, Stitching};
use crate::plan::Nanos;
use crate::run::Run;
use crate::sections::Sections;
use crate::workload::outcome::JobsOutcome;

named! {
    /// How a run ended.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Verdict {
        /// The run is quiescent, and all nodes of each component agree. Nodes that know only their
        /// own part agree if no two of them hold the same request node.
        Converged = "converged",
        /// The run is quiescent, but nodes of a component disagree, or no node is left.
        Disagreement = "disagreement",
        /// The run repeats the same states for ever.
        Oscillating = "oscillating",
        /// The run was interrupted or reached a limit first.
        Exhausted = "exhausted",
        /// All jobs have arrived, and nothing more will happen. Nodes never fall silent while jobs
        /// come, so this is no verdict on agreement.
        Completed = "completed",
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

/// The result of one run.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// What was run.
    pub run: Arc<Run>,
    /// The verdict.
    pub verdict: Verdict,
    /// Whether the run was interrupted; everything else is then the state at that time.
    pub partial: bool,
    /// The time of the last event. The wait which showed that the run was over does not count.
    pub ended_at: Nanos,
    /// The protocol's own messages, without acknowledgements, retransmissions and heartbeats.
    pub messages: u64,
    /// Acknowledgements and retransmissions sent.
    pub acknowledgements: u64,
    /// Heartbeats that all nodes together send in a second. No other count includes them.
    pub heartbeats_per_second: f64,
    /// Messages and acknowledgements delivered, with duplicates.
    pub delivered: u64,
    /// Those that were lost, in transit or at a stopped node.
    pub lost: u64,
    /// Those that were duplicated in transit.
    pub duplicated: u64,
    /// Bytes of the messages, acknowledgements and retransmissions sent.
    pub bytes: u64,
    /// What became of the request, if the plan has one.
    pub request: Option<Box<RequestOutcome>>,
    /// What became of the jobs, if the plan has any.
    pub jobs: Option<Box<JobsOutcome>>,
    /// What other facets have found.
    pub sections: Sections,
    /// Mean memory per node at the end in bytes, as counted by the strategy; 0 if it does not
    /// count.
    pub bytes_per_node: f64,
    /// Warnings for the user, one sentence each.
    pub warnings: Vec<String>,
}

impl Outcome {
    /// Whether so many messages were delivered, or so many were not, that this
    /// [limit](crate::plan::Limits::messages) is reached.
    pub fn has_reached_message_limit(&self, limit: u64) -> bool {
        let sent = self.messages + self.acknowledgements + self.duplicated;
        self.delivered.max(sent.saturating_sub(self.delivered)) >= limit
    }

    /// What became of the request; empty if the plan has none.
    pub fn request(&self) -> &RequestOutcome {
        static EMPTY: LazyLock<RequestOutcome> = LazyLock::new(RequestOutcome::default);
        self.request.as_deref().unwrap_or_else(|| &EMPTY)
    }

    /// As [`request`](Self::request), to be changed.
    pub fn request_mut(&mut self) -> &mut RequestOutcome {
        self.request.get_or_insert_default()
    }

    /// What became of the jobs; empty if the plan has none.
    pub fn jobs(&self) -> &JobsOutcome {
        static EMPTY: LazyLock<JobsOutcome> = LazyLock::new(JobsOutcome::default);
        self.jobs.as_deref().unwrap_or_else(|| &EMPTY)
    }

    /// As [`jobs`](Self::jobs), to be kept.
    pub fn into_jobs(self) -> JobsOutcome {
        *self.jobs.unwrap_or_default()
    }

    /// What the nodes hold at the end. Of several holders, it names the most valuable one.
    pub fn stitching(&self) -> &Stitching {
        &self.request().holdings.stitching
    }
}

/// What became of a request.
#[derive(Clone, Debug, Default)]
pub struct RequestOutcome {
    /// The problem at the end of the run. Events may have changed that of the plan.
    pub problem: Arc<Instance>,
    /// What the live nodes hold at the end.
    pub holdings: Holdings,
    /// `false` if the run ended with too many different views to search them all. The holdings are
    /// then only those of the leading view of each component, and may be invalid unnoticed.
    pub is_checked: bool,
    /// One entry per connected component, in the order of
    /// [`Container::components`](crate::model::Container::components). If nodes or links were lost
    /// for good, one per component of the rest of the container, ordered by lowest node.
    pub components: Vec<ComponentOutcome>,
    /// Length of the longest causal chain of messages.
    pub hops: u32,
    /// How often a request node passed from one holder to another in the leading view.
    pub reassignments: u64,
    /// Share of nodes that have the leading view of their component at the end; `None` if each node
    /// knows only its own part.
    pub agreement: Option<f64>,
    /// The time of the last change of any node's view, if the run converged.
    pub converged_at: Option<Nanos>,
    /// The time of the last fault, message or timer other than a heartbeat, if the run is
    /// quiescent.
    pub quiescent_at: Option<Nanos>,
    /// The largest number of bids in the shared state of any node.
    pub retained_max: usize,
    /// Whether the cap on retained bids removed any bid at the end.
    pub retention_capped: bool,
    /// Whether the search for a stitching reached its limit, so that the stitching may not be the
    /// best.
    pub decision_budget_exhausted: bool,
    /// How much better than the holdings the optimum can be at most; 0 if the nodes have proven them
    /// optimal. `None` if the strategy knows no bound, if bids may have been dropped or lost, or unless
    /// the run converged on holdings that are valid and the view of one component.
    pub gap: Option<Gap>,
    /// One period of an oscillation, if a whole one was observed.
    pub cycle: Option<Cycle>,
    /// What followed each moment with events, in time order.
    pub recoveries: Vec<Recovery>,
    /// When request nodes had holders in several partitions.
    pub split_brain: SplitBrain,
    /// The time series of the run.
    pub time_series: TimeSeries,
}

/// What followed the events of one moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Recovery {
    /// When the events happened.
    pub at: Nanos,
    /// The time until all nodes that were up agreed on a valid stitching, and kept it until an event
    /// or the end of the run. `None` if they never did, or if the events only began faults, and these
    /// ended first.
    pub took: Option<Nanos>,
    /// If they agreed on an invalid stitching before the next event, the time until then.
    pub invalid_after: Option<Nanos>,
}

/// The times at which live nodes in different partitions held the same request node, each by its own
/// view.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SplitBrain {
    /// For how long that was so for any request node.
    pub duration: Nanos,
    /// The longest [`MAX_SPANS`](Self::MAX_SPANS) of these times, by their beginnings.
    pub spans: Vec<HeldTwice>,
}

impl SplitBrain {
    /// The maximum number of spans that are kept.
    pub const MAX_SPANS: usize = 1_000;
}

/// A span of time in which a request node had the same holders in several partitions.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HeldTwice {
    /// The request node.
    pub request: RequestId,
    /// When the span begins.
    pub from: Nanos,
    /// When it ends, at the latest with the run.
    pub until: Nanos,
    /// One holder in each partition; at most [`MAX_HOLDERS`](Self::MAX_HOLDERS).
    pub holders: Vec<ContainerId>,
}

impl HeldTwice {
    /// The maximum number of holders that are named.
    pub const MAX_HOLDERS: usize = 8;
}

/// One period of an oscillation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Cycle {
    /// Its length. If durations are random, other periods may be shorter or longer.
    pub period: Nanos,
    /// Number of changes of any node's view.
    pub view_changes: u64,
    /// The reassignments in the order of time. Each request node ends with the holder that it
    /// started with.
    pub changes: Vec<HolderChange>,
}

/// A request node gets another holder, or loses its holder.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HolderChange {
    /// Time since the start of the period, or of the run.
    pub at: Nanos,
    /// The request node.
    pub request: RequestId,
    /// The holder before; `None` if the leading view had none.
    pub from: Option<ContainerId>,
    /// The holder afterwards.
    pub to: Option<ContainerId>,
}

/// The result of one connected component.
#[derive(Clone, Debug)]
pub struct ComponentOutcome {
    /// Its lowest node.
    pub lowest: ContainerId,
    /// Number of its nodes.
    pub nodes: usize,
    /// What they hold, as in [`Holdings::stitching`].
    pub stitching: Stitching,
    /// Its welfare.
    pub welfare: Credits,
    /// The view of most of them at the end; of equally frequent ones, the better stitching.
    pub leading_view: Stitching,
    /// Share of nodes that have this view; `None` if each node knows only its own part.
    pub agreement: Option<f64>,
}
