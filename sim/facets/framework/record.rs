//! What a run records of frameworks.
//!
//! ```text
//! summary.json     metrics of each framework, under `frameworks`
//! queue.csv        one row per job of a framework
//! frameworks.csv   queues and hosts over time
//! ```
//!
//! In such a run the other files are about hosts: each is a job that runs until its framework
//! releases it.

use std::path::Path;

use huddle_record::file::read_rows;
use huddle_record::jobs::{JobCounts, LOAD_FILE_NAME};
use huddle_record::{ReadError, Summary};
use indexmap::IndexMap;
use serde::{Deserialize, Serialize};

/// The key that frameworks add to a summary.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FrameworksSummary {
    /// The metrics of each framework, by name.
    pub frameworks: IndexMap<String, FrameworkSummary>,
}

impl FrameworksSummary {
    /// That of a summary; empty if the run had no frameworks.
    pub fn of(summary: &Summary) -> Self {
        summary.sections.get().unwrap_or_default()
    }
}

/// The time series of each framework, by name and by time; empty if a run recorded only its summary.
#[derive(Clone, Debug, Default)]
pub struct FrameworksRecording(pub IndexMap<String, Vec<FrameworkSampleRecord>>);

impl FrameworksRecording {
    pub(super) fn read(folder: &Path, summary: &Summary) -> Result<Self, ReadError> {
        let FrameworksSummary { frameworks } = summary.section(folder)?;
        let mut series: IndexMap<_, _> = frameworks
            .into_keys()
            .map(|name| (name, Vec::new()))
            .collect();
        // Without the tables of jobs, the run recorded only its summary.
        if folder.join(LOAD_FILE_NAME).exists() {
            let path = folder.join(TIME_SERIES_FILE_NAME);
            for moment in read_rows::<FrameworkSampleRecord>(&path, summary.format_version)? {
                series
                    .entry(moment.framework.clone())
                    .or_default()
                    .push(moment);
            }
        }
        Ok(Self(series))
    }
}

/// The metrics of a framework.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FrameworkSummary {
    /// How many of its jobs ended in each state.
    pub jobs: JobCounts,
    /// Seconds from arrival to start, or to the end of the run for jobs that still wait; `null`
    /// without jobs.
    pub wait_s: Option<WaitTimes>,
    /// How many hosts it held, and their churn.
    pub hosts: HostMetrics,
    /// The ratio that its controller looks at.
    pub ratio: RatioMetrics,
}

/// Statistics of the time that jobs waited in a queue, in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct WaitTimes {
    /// The arithmetic mean.
    pub mean: f64,
    /// The 50th percentile.
    pub median: f64,
    /// The 99th percentile.
    pub p99: f64,
}

/// The hosts of a framework.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct HostMetrics {
    /// How many it held, on average over the whole run.
    pub mean: f64,
    /// Hosts acquired.
    pub taken: u64,
    /// Hosts released.
    pub returned: u64,
    /// Hosts acquired per simulated day.
    pub taken_per_day: f64,
    /// Hosts released per simulated day.
    pub returned_per_day: f64,
    /// Host hours: the total time for which it held hosts.
    pub hours: f64,
}

/// The ratio of running jobs to others. Only times with pending jobs count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RatioMetrics {
    /// The setpoint of the controller; `null` if it has none.
    pub target: Option<f64>,
    /// The mean over time; `null` if nothing was ever pending.
    pub mean: Option<f64>,
    /// By how much the ratio was above the target at most, as a share of the target; `null` if it
    /// never reached it.
    pub overshoot: Option<f64>,
    /// Seconds until the ratio stayed within 10% of the target; `null` if it did not.
    pub settling_s: Option<f64>,
    /// The target minus the mean ratio in the last quarter of the run; `null` if nothing was
    /// pending then.
    pub steady_error: Option<f64>,
}

/// A sample of a framework's time series: a row of `frameworks.csv`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FrameworkSampleRecord {
    /// The name of the framework.
    pub framework: String,
    /// When, in milliseconds.
    pub time_ms: f64,
    /// Jobs that waited.
    pub waiting: u32,
    /// Jobs that ran.
    pub running: u32,
    /// Hosts that it held.
    pub held: u32,
    /// Hosts that its controller wanted.
    pub wanted: u32,
    /// The ratio; empty if nothing was pending.
    pub ratio: Option<f64>,
    /// The mean of `waiting` until the next row.
    pub mean_waiting: f64,
    /// The same for `running`.
    pub mean_running: f64,
    /// The same for `held`.
    pub mean_held: f64,
    /// The same for `wanted`.
    pub mean_wanted: f64,
    /// The same for `ratio`; empty if nothing was pending.
    pub mean_ratio: Option<f64>,
}

/// The name of the table of jobs.
pub const QUEUE_FILE_NAME: &str = "queue.csv";
/// The name of the table with the time series of all frameworks.
pub const TIME_SERIES_FILE_NAME: &str = "frameworks.csv";
