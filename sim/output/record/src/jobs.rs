//! The files of a run of jobs.
//!
//! ```text
//! summary.json           result and metrics
//! jobs.csv, .parquet     one row per job
//! moves.csv, .parquet    one row for each interruption of a job, if events or priorities disrupt it
//! load.csv               requested and allocated amounts over time
//! nodes.csv              what each node has, and what is free at the end
//! paths.csv, .parquet    the path of each edge of each job, if jobs need links
//! links.csv              what each link has, and its mean and peak load, if jobs need links
//! replay.json            where every job ran, and when, for the page
//! auctions.json          how some jobs found their nodes, for the replay; not under `central`
//! ```

mod auction;
mod disruption;
mod links;
mod replay;
mod stored;

use std::collections::BTreeMap;
use std::path::Path;

use huddle_problem::model::order::OrderSlice;
use indexmap::{IndexMap, IndexSet};
use serde::{Deserialize, Serialize};

use crate::Summary;
use crate::file::{ReadError, if_present, read_csv, read_json};

pub use auction::{AuctionMessageRecord, AuctionRecord, DeadlineRecord};
pub use disruption::{DisruptionImpact, DisruptionSummary, Unplaced};
pub use links::{EmbeddingSummary, LinkLine, LinkLoads, PathsLine};
pub use replay::{Attribute, Incident, JobLine, KindEdge, KindGraph, Replay, Stage, StayLine};
pub use stored::StoredJob;

/// What became of the jobs of a run: a part of its [`Summary`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct JobsSummary {
    /// The rule or the formula for credits.
    pub credits: String,
    /// How many jobs ended in each state.
    #[serde(rename = "jobs")]
    pub counts: JobCounts,
    /// How many jobs were refused for each reason.
    pub refused: RefusedCounts,
    /// The kinds of which most jobs have no place at the end, and why; `jobs.csv` has all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unplaced: Vec<Unplaced>,
    /// What all jobs asked for, as a share of what the nodes with a limit have, by resource; `None`
    /// if they have nothing to compare it with.
    pub requested: IndexMap<String, Option<f64>>,
    /// What running jobs hold on the nodes with a limit, as a share of what these have, by resource:
    /// at the end if no job that ran has a run time, otherwise the mean over the measurement period.
    /// Empty if the warm-up has left no time for that. A resource that is unlimited wherever it
    /// exists is left out.
    pub allocated: IndexMap<String, f64>,
    /// Whether that is the share at the end.
    pub allocated_is_final: bool,
    /// What the means and shares describe; left out if that is the whole run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measurement: Option<Measurement>,
    /// The worth of the measured jobs that ran, as a share of the worth of all of them; left out
    /// if all jobs are worth the same.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earned: Option<f64>,
    /// The metrics of embedding, if the edges of jobs have demands. Their keys are flattened into
    /// the summary.
    #[serde(flatten)]
    pub embedding: Option<EmbeddingSummary>,
    /// How many jobs were `running` when the run started. They have no time to place.
    pub running_at_start: usize,
    /// Milliseconds from arrival to start, or so far; `null` if no job was placed or waits.
    pub time_to_place_ms: Option<Quantiles>,
    /// Messages sent, divided by jobs arrived; both without the warm-up.
    pub messages_per_job: f64,
    /// How much was sent; left out if nothing was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kbit_per_s: Option<TrafficSummary>,
    /// Reservations that jobs asked nodes for.
    pub awards: ReservationCounts,
    /// What events and preemptions did to jobs; absent in runs without events, unreliable links or
    /// priorities.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "disturbed")]
    pub disruptions: Option<DisruptionSummary>,
}

/// The measurement period of a run, and the jobs that count in its means and shares.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Measurement {
    /// The end of the warm-up, in milliseconds.
    pub from_ms: f64,
    /// The last generated arrival, or the end of the run. If that is not after `from_ms`, nothing
    /// was measured.
    pub until_ms: f64,
    /// How the jobs ended that arrived after the warm-up.
    pub jobs: JobCounts,
    /// The decisions between the warm-up and the last arrival; left out if there is no warm-up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided: Option<Decisions>,
}

/// How many jobs have started for the first time, or were refused, within some time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Decisions {
    /// Those that have started.
    pub started: u64,
    /// Those that were refused.
    pub refused: u64,
}

impl Measurement {
    /// The share of refusals, if any job counts.
    pub fn refused_share(&self) -> Option<f64> {
        let (refused, all) = match self.decided {
            Some(Decisions { started, refused }) => (refused, started + refused),
            None => (self.jobs.refused, self.jobs.arrived),
        };
        (all > 0).then(|| refused as f64 / all as f64)
    }
}

/// Means over the measurement period, in kilobits per second.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TrafficSummary {
    /// What a node sends.
    pub per_node: f64,
    /// What is sent on the link with the most, in one direction.
    pub busiest_link: f64,
    /// The sender and the receiver there.
    pub busiest: [String; 2],
}

/// How many jobs ended in each state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct JobCounts {
    /// All jobs.
    pub arrived: u64,
    /// Still running at the end.
    pub running: u64,
    /// Still waiting when a limit ended the run.
    pub waiting: u64,
    /// Ran to completion.
    pub finished: u64,
    /// Never ran.
    pub refused: u64,
    /// Were interrupted, and found no other place.
    pub lost: u64,
    /// Had not started when their patience ended; left out if no job has a patience.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub abandoned: Option<u64>,
}

/// How many jobs were refused for each reason.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RefusedCounts {
    /// No node had capacity.
    pub no_room: u64,
    /// They would not fit even if nothing else ran.
    pub too_large: u64,
    /// The node at which they arrived was down.
    pub entry_down: u64,
    /// The best bids asked for more than they are worth; left out if there is no market.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub too_expensive: Option<u64>,
    /// No answer has arrived in time; left out if auctions have no deadline.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub no_answer: Option<u64>,
}

/// Reservations that jobs asked nodes for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ReservationCounts {
    /// Granted.
    pub made: u64,
    /// Denied, since another job had reserved the capacity first.
    pub refused: u64,
}

/// The median, the 99th percentile and the mean.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Quantiles {
    /// The 50th percentile.
    pub median: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// The arithmetic mean.
    pub mean: f64,
}

impl JobsSummary {
    /// The most kinds in `unplaced`.
    pub const MAX_UNPLACED: usize = 20;

    /// How the jobs ended that count in means and shares.
    pub fn measured_jobs(&self) -> JobCounts {
        self.measurement
            .map_or(self.counts, |measurement| measurement.jobs)
    }

    /// How long jobs wait, with times in words: `half of the jobs start within 74 ms, 99% within
    /// 97 ms`. Refused and abandoned ones do not count.
    pub fn waits(&self, noun: &str, time: impl Fn(f64) -> String) -> Option<String> {
        let Quantiles { median, p99, .. } = self.time_to_place_ms?;
        let median = time(median);
        let p99 = time(p99);
        let jobs = self.measured_jobs();
        let are_some_left_out = jobs.refused + jobs.abandoned.unwrap_or(0) > 0;
        let which = if are_some_left_out { "accepted " } else { "" };
        Some(match jobs.waiting {
            0 => format!("half of the {which}{noun}s start within {median}, 99% within {p99}"),
            // Nobody knows how long these will have waited in the end.
            count => format!(
                "so far, half of the {which}{noun}s have waited up to {median}, 99% up to {p99}; \
                 {count} still wait{}",
                if count == 1 { "s" } else { "" }
            ),
        })
    }

    /// The name of the resource that jobs ask for most, relative to what all nodes have.
    pub fn scarcest(&self) -> Option<&str> {
        let most = self
            .requested
            .iter()
            .filter_map(|(name, share)| Some((name, (*share)?)))
            .rev()
            .max_by(|(_, one), (_, other)| one.total_cmp(other));
        most.map(|(name, _)| name.as_str())
    }
}

/// All nodes at one moment: a row of `load.csv`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LoadRecord {
    /// When, in milliseconds.
    pub at_ms: f64,
    /// Jobs that had arrived.
    pub arrived: f64,
    /// Jobs that ran.
    pub running: f64,
    /// Jobs that waited.
    pub waiting: f64,
    /// What all jobs so far asked for, as a share of what all nodes have, by resource.
    pub requested: Vec<f64>,
    /// What running jobs held, as a share of what all nodes have, by resource.
    pub allocated: Vec<f64>,
    /// The means until the next row: `allocated` by resource, and then `running` and `waiting`.
    pub means: Vec<f64>,
}

/// The files that only runs of jobs have. Empty if a run recorded only its summary.
#[derive(Clone, Debug, Default)]
pub struct JobsRecording {
    /// The time series of the run, by time.
    pub time_series: Vec<LoadRecord>,
    /// Milliseconds from arrival to start of every measured job that started, in ascending order.
    pub waits_ms: Vec<f64>,
    /// Why jobs have no place; empty unless the replay lists the jobs.
    pub reasons: JobReasons,
    /// Where every job ran, and when.
    pub replay: Replay,
    /// How some jobs found their nodes.
    pub auctions: Vec<AuctionRecord>,
}

/// The column `why` of `jobs.csv`. Many jobs have the same reason, so each is kept once.
#[derive(Clone, Debug, Default, Serialize)]
pub struct JobReasons {
    /// The reasons.
    pub texts: IndexSet<String>,
    /// For each job that has a reason, by its number: the position of that in `texts`.
    pub of_job: BTreeMap<u64, usize>,
}

/// Names of files, without extension for `jobs`.
pub const JOBS: &str = "jobs";
/// When each node had capacity for which tasks of a job, in runs with events; without extension.
pub const RESERVATIONS: &str = "reservations";
/// The jobs that were interrupted; without extension.
pub const MOVES: &str = "moves";
/// The paths of the edges of jobs; without extension.
pub const PATHS: &str = "paths";
/// The capacity and the load of each link.
pub const LINKS_FILE_NAME: &str = "links.csv";
/// The time series of the run.
pub const LOAD_FILE_NAME: &str = "load.csv";
/// The capacity of each node, and what is free at the end.
pub const NODES_FILE_NAME: &str = "nodes.csv";

impl JobsRecording {
    /// Reads the files beside a summary back.
    ///
    /// # Errors
    /// When a file is missing or damaged; the error names it.
    pub(super) fn read(folder: &Path, run: &Summary) -> Result<Self, ReadError> {
        let summary = run.jobs();
        let mut recording = Self::default();
        let path = folder.join(LOAD_FILE_NAME);
        if !path.exists() {
            return Ok(recording);
        }
        let resources = summary.requested.len();
        read_csv(&path, |row| {
            let at_ms = row.finite(0)?;
            let arrived = row.finite(1)?;
            let running = row.finite(2)?;
            let waiting = row.finite(3)?;
            // A resource without limited amounts has no shares, and nothing draws them.
            let shares = |first: usize| -> Result<Vec<f64>, _> {
                let share = |column| match row.optional::<f64>(column)? {
                    Some(_) => row.finite(column),
                    None => Ok(0.0),
                };
                (first..first + resources).map(share).collect()
            };
            let requested = shares(4)?;
            let allocated = shares(4 + resources)?;
            let mut means = shares(4 + 2 * resources)?;
            means.extend(row.numbers(4 + 3 * resources, 2)?);
            recording.time_series.push(LoadRecord {
                at_ms,
                arrived,
                running,
                waiting,
                requested,
                allocated,
                means,
            });
            Ok(())
        })?;
        let path = folder.join(format!("{JOBS}.csv"));
        let keeps_reasons = summary.counts.arrived <= Replay::MAX_JOBS as u64;
        let warm_up_ms = summary.measurement.map_or(0.0, |measured| measured.from_ms);
        let mut jobs = 0;
        read_csv(&path, |row| {
            let arrives_ms = row.finite(3)?;
            if let Some(started_ms) = row.optional::<f64>(4)?
                && arrives_ms >= warm_up_ms
            {
                recording.waits_ms.push(started_ms - arrives_ms);
            }
            if keeps_reasons && let Some(why) = row.name(8, run.format_version) {
                let (position, _) = recording.reasons.texts.insert_full(why.into());
                recording.reasons.of_job.insert(jobs, position);
            }
            jobs += 1;
            Ok(())
        })?;
        run.check_count(&path, "jobs", jobs, summary.counts.arrived)?;
        recording.waits_ms.order_by(f64::total_cmp);
        // Any warm-up has left out the jobs that run from the start already.
        if warm_up_ms == 0.0 {
            let settled = summary.running_at_start.min(recording.waits_ms.len());
            recording.waits_ms.drain(..settled);
        }
        let path = folder.join(Replay::FILE_NAME);
        recording.replay = read_json(&path)?;
        if let listed @ 1.. = recording.replay.jobs.len() {
            run.check_count(&path, "jobs", listed as u64, summary.counts.arrived)?;
        }
        recording.auctions =
            if_present(&folder.join(AuctionRecord::FILE_NAME), read_json)?.unwrap_or_default();
        Ok(recording)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_without_resources_reads_back_unless_a_number_is_damaged() {
        let folder = tempfile::tempdir().unwrap();
        let replay = serde_json::to_string(&Replay::default()).unwrap();
        let load = "time_ms,arrived,running,waiting,mean_running,mean_waiting\n0,1,2,3,4,5\n";
        for (name, text) in [
            (LOAD_FILE_NAME, load),
            ("jobs.csv", "job\n"),
            (Replay::FILE_NAME, &replay),
        ] {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        let summary = Summary {
            jobs: Some(Box::default()),
            ..Summary::default()
        };
        let recording = JobsRecording::read(folder.path(), &summary).unwrap();
        assert_eq!(recording.time_series[0].waiting, 3.0);
        std::fs::write(folder.path().join(LOAD_FILE_NAME), load.replace('3', "NaN")).unwrap();
        let error = JobsRecording::read(folder.path(), &summary)
            .unwrap_err()
            .to_string();
        assert!(error.contains("column `waiting` holds `NaN`"), "{error}");
    }
}
