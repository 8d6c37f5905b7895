//! What followers see of a run of jobs.

use std::sync::Arc;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::{JobState, LoadSample};
use huddle_problem::workload::{Deal, Demand};

/// The state of a run of jobs at one moment.
#[derive(Clone, Debug, Default)]
pub struct JobsSnapshot {
    /// Simulated time; in live runs, wall-clock time.
    pub at: Nanos,
    /// Jobs that have arrived.
    pub arrived: u64,
    /// Jobs that run.
    pub running: u64,
    /// Jobs that wait for their first place.
    pub waiting: u64,
    /// Jobs that have lost a node and wait for another.
    pub moving: u64,
    /// Jobs that ran as long as they should.
    pub finished: u64,
    /// When each job arrived that was refused and never ran, in time order.
    pub refused: Vec<Nanos>,
    /// When each of them was refused, and why, in any order.
    pub refusals: Vec<(Nanos, JobState)>,
    /// In a market, when each placement started and what was agreed, in any order.
    pub deals: Vec<(Nanos, Arc<Deal>)>,
    /// Jobs that lost a node and found no other.
    pub lost: u64,
    /// Jobs whose patience ended before they had started.
    pub abandoned: u64,
    /// Messages sent.
    pub messages: u64,
    /// What jobs hold on each node, by resource, in millionths.
    pub used: Vec<Demand>,
    /// The last jobs that lost a node, by time; at most [`JobsSnapshot::MAX_MOVES`].
    pub moves: Vec<Move>,
    /// Every time that a job lost a node, and when it ran again, if it did.
    pub outages: Vec<(Nanos, Option<Nanos>)>,
    /// The run so far: at most [`JobsSnapshot::MAX_LOADS`] moments, and the last change.
    pub time_series: Vec<LoadSample>,
}

impl JobsSnapshot {
    /// The most moves that are shown.
    pub const MAX_MOVES: usize = 200;
    /// The most earlier moments of the time series.
    pub const MAX_LOADS: usize = 512;
}

/// A job that has lost a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Move {
    /// The position of the job.
    pub job: u32,
    /// When it lost the node.
    pub lost: Nanos,
    /// When it ran again, or was given up.
    pub settled: Option<Nanos>,
    /// The node of its first task that went somewhere else, or of its first task.
    pub from: ContainerId,
    /// Where the same task ran next, if the job ran again.
    pub to: Option<ContainerId>,
}
