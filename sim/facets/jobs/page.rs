//! What the page shows of jobs. Times are in microseconds since the start of the run.

use huddle_problem::outcome::Verdict;
use huddle_problem::workload::outcome::JobState;
use huddle_record::Recording;
use huddle_record::jobs::{JobsRecording, LoadRecord, Replay, Stage};
use itertools::Itertools;
use serde_json::{Value, json};

use crate::page::{PageData, micros, rounded};
use crate::views::page::graph::network_map;

/// The most points of the curve of times to place.
const MAX_WAITS: usize = 500;

/// Adds the data for the scripts.
pub fn add_data(recording: &Recording, data: &mut PageData) {
    let summary = recording.summary.jobs();
    let jobs = &recording.jobs;
    let scarcest = summary
        .scarcest()
        .and_then(|name| summary.requested.get_index_of(name));
    let hits = summary
        .disruptions
        .iter()
        .flat_map(|it| &it.events)
        .filter(|event| event.interrupted > 0);
    // A job can be lost long after the event, when its lease ends.
    let lost = jobs
        .replay
        .jobs
        .iter()
        .filter(|job| JobState::ALL.get(job.3 as usize) == Some(&JobState::Lost));
    let lost_ms = lost.filter_map(|(.., executions)| Some(executions.last()?.1? as f64 / 1e3));
    let last_hit_ms = hits
        .map(|event| event.at_ms)
        .chain(lost_ms)
        .fold(0.0, f64::max);
    let fullest = |resource: usize| {
        jobs.time_series
            .iter()
            .filter(|load| load.at_ms >= last_hit_ms)
            .max_by(|one, other| {
                one.allocated[resource]
                    .total_cmp(&other.allocated[resource])
                    .then(one.waiting.total_cmp(&other.waiting))
            })
    };
    // A run is best seen at the worst moment of a fault. Without one, that is the end if jobs
    // run on or wait. Otherwise it is when nodes are fullest, but not before jobs lost their
    // nodes. Of equally full moments, the one with the longest queue counts, and then the last.
    let worst = worst_moment(jobs);
    let shown = match (worst, scarcest.and_then(fullest)) {
        (Some(load), _) => micros(load.at_ms),
        (_, Some(load)) if summary.counts.running + summary.counts.waiting == 0 => {
            micros(load.at_ms)
        }
        _ => micros(recording.summary.ended_at_ms).max(last_event(recording)),
    };
    let rest = json!({
        // The position of the resource that jobs ask for most.
        "scarcest": scarcest.unwrap_or(0),
        "shown": shown,
        // How many jobs a fault keeps waiting then. A comparison opens where this is highest.
        "backlog": worst.map(|load| load.waiting),
        "states": JobState::ALL.iter().map(|state| state.name()).collect_vec(),
        "unlimited": Stage::UNLIMITED,
        "letters": String::from_utf8_lossy(Replay::LETTERS),
        "time_series": load(jobs, summary.requested.len()),
        "network": network_map(recording),
        "auctions": jobs.auctions,
        "waits": waits(&jobs.waits_ms),
    });
    data.insert_all(&rest);
    // These can be large, so they are not copied.
    data.insert("replay", &jobs.replay);
    data.insert("reasons", &jobs.reasons);
    data.last_until(last_event(recording));
}

/// The time of the last change of the load of a link; 0 if the run was cut short. A run ends with
/// its last job, but links are only free once the messages that release them have arrived.
fn last_event(recording: &Recording) -> u64 {
    let summary = &recording.summary;
    if summary.partial || summary.verdict != Verdict::Completed.name() {
        return 0;
    }
    let links = recording.jobs.replay.links.links.iter();
    let changes = links.filter_map(|link| link.load.last());
    changes.map(|(at, _)| *at).max().unwrap_or(0)
}

/// The last of the moments at which most jobs wait while a fault lasts. `None` if as many waited
/// before any fault, or still wait at the end of the run, which then shows the same.
fn worst_moment(jobs: &JobsRecording) -> Option<&LoadRecord> {
    let losses = jobs.replay.stage.news.iter().filter(|news| news.is_loss);
    let is_disrupted = |load: &&LoadRecord| {
        let at = micros(load.at_ms);
        let mut losses = losses.clone();
        losses.any(|loss| (loss.at..loss.until.unwrap_or(u64::MAX)).contains(&at))
    };
    let disrupted = jobs.time_series.iter().filter(is_disrupted);
    let worst = disrupted.max_by(|one, other| one.waiting.total_cmp(&other.waiting))?;
    let first_loss = losses.clone().next()?.at;
    let mut rows = jobs.time_series.iter();
    let before = rows.rfind(|load| micros(load.at_ms) < first_loss);
    let mut usual = before.into_iter().chain(jobs.time_series.last());
    usual
        .all(|load| load.waiting < worst.waiting)
        .then_some(worst)
}

/// The load over time; `requested` and `allocated` have a list for each resource.
fn load(jobs: &JobsRecording, resources: usize) -> Value {
    let column = |of: fn(&LoadRecord) -> f64| jobs.time_series.iter().map(of).collect_vec();
    let by_resource = |of: fn(&LoadRecord) -> &[f64]| {
        let shares = |resource: usize| {
            jobs.time_series
                .iter()
                .map(|load| rounded(of(load)[resource]))
                .collect_vec()
        };
        (0..resources).map(shares).collect_vec()
    };
    let mean = |position: usize| {
        jobs.time_series
            .iter()
            .map(|load| rounded(load.means[position]))
            .collect_vec()
    };
    json!({
        "at": jobs.time_series.iter().map(|load| micros(load.at_ms)).collect_vec(),
        "arrived": column(|load| load.arrived),
        "running": column(|load| load.running),
        "waiting": column(|load| load.waiting),
        "refused": jobs.replay.refused,
        "requested": by_resource(|load| &load.requested),
        "allocated": by_resource(|load| &load.allocated),
        "means": {
            "allocated": by_resource(|load| &load.means),
            "running": mean(resources),
            "waiting": mean(resources + 1),
        },
    })
}

/// The cumulative distribution of the time from arrival to start.
fn waits(sorted_ms: &[f64]) -> Value {
    let all = sorted_ms.len();
    let ranks = (0..all)
        .step_by(all.div_ceil(MAX_WAITS).max(1))
        .chain(all.checked_sub(1));
    let (time, share): (Vec<u64>, Vec<f64>) = ranks
        .map(|rank| (micros(sorted_ms[rank]), (rank + 1) as f64 / all as f64))
        .unzip();
    json!({"time": time, "share": share})
}
