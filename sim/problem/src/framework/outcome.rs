//! What became of the jobs of a framework.

use crate::plan::Nanos;
use crate::workload::Job;
use crate::workload::outcome::JobState;

/// A job in the queue of a framework.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QueuedJob {
    /// The job.
    pub job: Job,
    /// How many hosts it needs.
    pub needs: u32,
    /// Its state at the end.
    pub state: JobState,
    /// When it started to run, for the last time.
    pub started: Option<Nanos>,
    /// When it left.
    pub ended: Option<Nanos>,
}

/// A job on its hosts, until it left or lost one of them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Stint {
    /// The position of the job in the queue's list.
    pub job: u32,
    /// Its hosts: positions in the list of jobs that nodes placed.
    pub hosts: Vec<u32>,
    /// From when.
    pub from: Nanos,
    /// Until when; `None` if it still ran at the end.
    pub to: Option<Nanos>,
}

/// A framework at one moment.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Moment {
    /// When.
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
    /// In a time series, the means of `waiting`, `running`, `held` and `wanted` until the next
    /// moment.
    pub means: [f64; 4],
    /// The same for `ratio`, over the time in which something was pending.
    pub mean_ratio: Option<f64>,
}

/// What became of a framework.
#[derive(Clone, PartialEq, Debug)]
pub struct FrameworkOutcome {
    /// Its jobs, by time of arrival.
    pub jobs: Vec<QueuedJob>,
    /// Where jobs ran, by time of their start.
    pub stints: Vec<Stint>,
    /// Its time series: at most [`FrameworkOutcome::MAX_MOMENTS`] moments, and the last one.
    pub time_series: Vec<Moment>,
    /// The ratio over time. Only times with pending jobs count.
    pub ratio: RatioSeries,
}

impl FrameworkOutcome {
    /// The most moments in its time series.
    pub const MAX_MOMENTS: usize = 4_096;
}

/// What is known of the ratio over time.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct RatioSeries {
    /// Its mean over time; `None` if nothing was ever pending.
    pub mean: Option<f64>,
    /// Its mean in the last quarter of the run.
    pub late: Option<f64>,
    /// The highest ratio that lasted for some time, if it reached the target.
    pub highest: Option<f64>,
    /// The last time at which it was not within [`RatioSeries::BAND`] of the target; `None` without
    /// a target.
    pub last_outside: Option<Nanos>,
    /// Whether it was there at the end.
    pub has_settled: bool,
}

impl RatioSeries {
    /// A ratio has settled once it stays within this share of the target.
    pub const BAND: f64 = 0.1;
}
