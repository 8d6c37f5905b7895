//! The metrics and files of frameworks, and the invariant about their hosts.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use huddle_framework::framework::{
    Framework, FrameworkOutcome, QueuedExecution, QueuedJob, RatioStatistics,
};
use huddle_problem::model::order::OrderItems;
use huddle_problem::outcome::Verdict;
use huddle_problem::plan::{Nanos, SECOND};
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_record::file::write_rows;
use huddle_record::table::Columns;
use indexmap::IndexMap;
use itertools::{Itertools, izip};

use super::record::*;
use crate::invariant::Status;
use crate::jobs::results::counts;
use crate::{milliseconds, percentile};

const DAY: f64 = 86_400.0;

/// Summarises what became of frameworks, by name.
pub fn summarise(
    frameworks: &[Framework],
    found: &[FrameworkOutcome],
    outcome: &JobsOutcome,
) -> IndexMap<String, FrameworkSummary> {
    let hosts = hosts(frameworks.len(), outcome);
    let summaries = izip!(frameworks, found, hosts).map(|(framework, found, hosts)| {
        let jobs = counts(found.jobs.iter().map(|job| job.state));
        let ratio = ratio(framework.controller.target(), found);
        let summary = FrameworkSummary {
            jobs,
            wait_s: waits(found, outcome.ended_at),
            hosts,
            ratio,
        };
        (framework.name.to_string(), summary)
    });
    summaries.collect()
}

fn seconds(nanos: Nanos) -> f64 {
    nanos as f64 / SECOND as f64
}

fn waits(found: &FrameworkOutcome, now: Nanos) -> Option<WaitTimes> {
    // Without those that still wait, a queue that grows without end would look short.
    let until = |job: &QueuedJob| {
        job.started
            .or_else(|| (job.state == JobState::Waiting).then_some(now))
    };
    let waited = found
        .jobs
        .iter()
        .filter_map(|job| Some(until(job)?.saturating_sub(job.job.arrives)));
    let waited = waited.ordered().map(seconds).collect_vec();
    let mean = waited.iter().sum::<f64>() / waited.len() as f64;
    Some(WaitTimes {
        mean,
        median: percentile(&waited, 50)?,
        p99: percentile(&waited, 99)?,
    })
}

/// The metrics of hosts, as the cluster reports them: each is a job whose kind is the position of
/// its framework.
fn hosts(frameworks: usize, outcome: &JobsOutcome) -> Vec<HostMetrics> {
    let mut all = vec![HostMetrics::default(); frameworks];
    for execution in outcome.executions() {
        let hosts = &mut all[outcome.jobs[execution.job as usize].job.kind as usize];
        hosts.taken += 1;
        hosts.returned += u64::from(execution.ended < Nanos::MAX);
        hosts.hours += seconds(execution.ended.min(outcome.ended_at) - execution.started) / 3_600.0;
    }
    let days = seconds(outcome.ended_at) / DAY;
    for hosts in all.iter_mut().filter(|_| days > 0.0) {
        hosts.mean = hosts.hours / (days * 24.0);
        hosts.taken_per_day = hosts.taken as f64 / days;
        hosts.returned_per_day = hosts.returned as f64 / days;
    }
    all
}

fn ratio(target: Option<f64>, found: &FrameworkOutcome) -> RatioMetrics {
    let RatioStatistics {
        mean,
        late,
        highest,
        last_outside,
        has_settled,
    } = found.ratio;
    let above = |target: f64| {
        (target > 0.0)
            .then(|| highest.map(|highest| highest / target - 1.0))
            .flatten()
    };
    RatioMetrics {
        target,
        mean,
        overshoot: target.and_then(above),
        settling_s: last_outside.filter(|_| has_settled).map(seconds),
        steady_error: target.zip(late).map(|(target, late)| target - late),
    }
}

/// Writes the files of frameworks into the folder of a run.
///
/// # Errors
/// When a file cannot be written; the error names it.
pub fn write(
    folder: &Path,
    frameworks: &[Framework],
    found: &[FrameworkOutcome],
) -> io::Result<()> {
    let all = || frameworks.iter().zip(found);
    let mut columns = Columns::<(&Framework, usize, &QueuedJob)>::new();
    columns.text("framework", |(framework, ..)| &*framework.name);
    columns.integer("job", |(_, number, _)| *number as u64);
    columns.text("kind", |(framework, _, it)| {
        &*framework.workload.kinds[it.job.kind as usize].name
    });
    columns.integer("hosts", |(.., it)| u64::from(it.needs));
    columns.number("arrives_ms", |(.., it)| milliseconds(it.job.arrives));
    columns.number("started_ms", |(.., it)| it.started.map(milliseconds));
    columns.number("ended_ms", |(.., it)| it.ended.map(milliseconds));
    columns.text("state", |(.., it)| it.state.name());
    let jobs = all().flat_map(|(framework, found)| {
        found
            .jobs
            .iter()
            .enumerate()
            .map(move |(number, job)| (framework, number, job))
    });
    columns.csv(folder.join(QUEUE_FILE_NAME))?.write(jobs)?;
    let moments = all().flat_map(|(framework, found)| {
        found
            .time_series
            .iter()
            .map(|moment| FrameworkSampleRecord {
                framework: framework.name.to_string(),
                time_ms: milliseconds(moment.at),
                waiting: moment.waiting,
                running: moment.running,
                held: moment.held,
                wanted: moment.wanted,
                ratio: moment.ratio,
                mean_waiting: moment.means[0],
                mean_running: moment.means[1],
                mean_held: moment.means[2],
                mean_wanted: moment.means[3],
                mean_ratio: moment.mean_ratio,
            })
    });
    write_rows(&folder.join(TIME_SERIES_FILE_NAME), moments)
}

/// The invariant `jobs_on_own_hosts`: whether jobs ran only on hosts of their own framework, with as many as they need, and never two
/// at once on a host. `patience` is the time within which an entry detects that a host is gone.
pub(crate) fn jobs_on_own_hosts(
    frameworks: &[Framework],
    found: &[FrameworkOutcome],
    outcome: &JobsOutcome,
    patience: Nanos,
) -> Status {
    let held = outcome
        .executions()
        .map(|execution| (execution.job, (execution.started, execution.ended)))
        .into_group_map();
    let mut used: BTreeMap<u32, Vec<(Nanos, Nanos)>> = BTreeMap::new();
    for (number, (framework, found)) in frameworks.iter().zip(found).enumerate() {
        let name = &framework.name;
        for QueuedExecution {
            job,
            hosts,
            from,
            to,
        } in &found.executions
        {
            let to = to.unwrap_or(outcome.ended_at);
            let needs = found.jobs[*job as usize].needs as usize;
            if hosts.len() != needs {
                return Status::Violated(format!(
                    "job {job} of {name} needs {needs} hosts, and has {}",
                    hosts.len()
                ));
            }
            for host in hosts {
                let is_own = outcome.jobs[*host as usize].job.kind as usize == number;
                let mut times = held.get(host).into_iter().flatten();
                if !is_own
                    || !times
                        .any(|(start, end)| start <= from && to <= end.saturating_add(patience))
                {
                    return Status::Violated(format!(
                        "job {job} of {name} runs on host {host}, which {name} does not hold"
                    ));
                }
                used.entry(*host).or_default().push((*from, to));
            }
        }
    }
    for (host, spans) in used {
        if spans
            .iter()
            .ordered()
            .tuple_windows()
            .any(|((_, end), (next, _))| next < end)
        {
            return Status::Violated(format!("two jobs run on host {host} at once"));
        }
    }
    Status::Holds
}

/// What the user should know about jobs of frameworks that never ran.
pub fn warnings(
    frameworks: &[Framework],
    found: &[FrameworkOutcome],
    verdict: Verdict,
) -> Vec<String> {
    let stuck = frameworks
        .iter()
        .zip(found)
        .filter_map(|(framework, found)| {
            let name = &framework.name;
            let waiting = counts(found.jobs.iter().map(|job| job.state)).waiting;
            (waiting > 0 && verdict == Verdict::Completed).then(|| {
                let waiting = counted(waiting, "job");
                format!(
                    "{name} has given up on {waiting}: for at least a day, it did not have the \
                     hosts to start one."
                )
            })
        });
    let too_large = frameworks
        .iter()
        .zip(found)
        .filter_map(|(framework, found)| {
            let refused = found
                .jobs
                .iter()
                .filter(|job| job.state == JobState::TooLarge);
            let needs = refused.map(|job| job.needs).min()?;
            let limit = match framework
                .controller
                .max_hosts()
                .filter(|most| *most < needs)
            {
                Some(most) => format!("its controller holds at most {most}"),
                None => "the nodes in its reach lack the capacity for so many".to_owned(),
            };
            Some(format!(
                "{} has refused jobs that need {} or more: {limit}.",
                framework.name,
                counted(needs.into(), "host")
            ))
        });
    stuck.chain(too_large).collect()
}
