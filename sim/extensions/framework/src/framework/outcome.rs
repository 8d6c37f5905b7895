//! The results of a framework.

use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_problem::workload::outcome::JobState;

/// A job in the queue of a framework.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QueuedJob {
    /// Its kind, arrival and run time.
    pub job: Job,
    /// How many hosts it needs.
    pub needs: u32,
    /// Its state at the end.
    pub state: JobState,
    /// The time of its last start.
    pub started: Option<Nanos>,
    /// When it finished or was refused.
    pub ended: Option<Nanos>,
}

/// One uninterrupted execution of a queued job: until it finished or lost one of its hosts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QueuedExecution {
    /// The position of the job in the queue's list.
    pub job: u32,
    /// Its hosts: positions in the list of jobs that nodes placed.
    pub hosts: Vec<u32>,
    /// When it started.
    pub from: Nanos,
    /// When it ended; `None` if it was still running at the end of the run.
    pub to: Option<Nanos>,
}

/// One sample of a framework's time series.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct FrameworkSample {
    /// Nanoseconds since the start of the run.
    pub at: Nanos,
    /// Jobs that waited.
    pub waiting: u32,
    /// Jobs that ran.
    pub running: u32,
    /// Hosts that it held.
    pub held: u32,
    /// Hosts that its controller wanted.
    pub wanted: u32,
    /// The ratio of running jobs; `None` if nothing was pending.
    pub ratio: Option<f64>,
    /// The time-weighted means of `waiting`, `running`, `held` and `wanted` until the next sample.
    pub means: [f64; 4],
    /// The same for `ratio`, over the time in which something was pending.
    pub mean_ratio: Option<f64>,
}

/// The results of one framework.
#[derive(Clone, PartialEq, Debug)]
pub struct FrameworkOutcome {
    /// Its jobs, by time of arrival.
    pub jobs: Vec<QueuedJob>,
    /// Where jobs ran, by time of their start.
    pub executions: Vec<QueuedExecution>,
    /// At most [`FrameworkOutcome::MAX_SAMPLES`] evenly spaced samples, and the last one.
    pub time_series: Vec<FrameworkSample>,
    /// The ratio over time. Only times with pending jobs count.
    pub ratio: RatioStatistics,
}

impl FrameworkOutcome {
    /// Longer time series are downsampled.
    pub const MAX_SAMPLES: usize = 4_096;
}

/// The step response of a controller: statistics of its ratio over time.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct RatioStatistics {
    /// Its mean over time; `None` if nothing was ever pending.
    pub mean: Option<f64>,
    /// Its steady state: the mean in the last quarter of the run.
    pub late: Option<f64>,
    /// The highest ratio that lasted for some time, if it reached the target.
    pub highest: Option<f64>,
    /// The last time at which it was not within [`RatioStatistics::BAND`] of the target; `None`
    /// without a target.
    pub last_outside: Option<Nanos>,
    /// Whether it was within that band at the end.
    pub has_settled: bool,
}

impl RatioStatistics {
    /// A ratio has settled once it stays within this share of the target.
    pub const BAND: f64 = 0.1;
}
