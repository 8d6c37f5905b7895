//! Finds out what events did to jobs: which lost their node, how long it took until each ran again,
//! and why some never did.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::io;
use std::path::Path;

use huddle_problem::faults::{FaultAnnotation, FaultTimeline, annotations};
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::run::Run;
use huddle_problem::workload::Workload;
use huddle_problem::workload::outcome::{Execution, JobState, JobsOutcome, Reservation};
use huddle_record::jobs::{DisruptionImpact, DisruptionSummary, MOVES, Unplaced};
use huddle_record::table::Columns;
use huddle_record::text::name_list;
use huddle_refusals::refusal_at;
use indexmap::IndexMap;
use itertools::Itertools;

use super::embedding::time_on_broken_paths;
use super::{counts, workload};
use crate::{milliseconds, percentile};

/// What events and jobs of a higher priority did to jobs; `None` if nothing could take the node of
/// a job.
pub(super) fn summarise(run: &Run, outcome: &JobsOutcome) -> Option<DisruptionSummary> {
    let plan = &run.plan;
    if !plan.has_faults() && !workload(plan).has_priorities() {
        return None;
    }
    let schedule = run.timeline();
    let outages = &outcome.interrupted;
    let reservations = outcome.all_reservations();
    let resources = workload(plan)
        .resources
        .iter()
        .map(|resource| &*resource.name)
        .collect_vec();
    let duplicated = duplicated(plan, outcome);
    let mut losses = annotations(schedule, &plan.instance.container, &resources);
    // A node that was drained is not missed when it goes down, unless it is a scheduler.
    let servers = &run.protocol.servers;
    let stops_server = |news: &FaultAnnotation| {
        news.nodes
            .iter()
            .any(|node| servers.contains(node) && schedule.is_down(*node, news.at))
    };
    losses.retain(|news| (news.is_loss || stops_server(news)) && news.at <= outcome.ended_at);
    // Each outage belongs to the last events before it, unless the job had to leave for a more
    // important one.
    let moments = losses.chunk_by(|one, other| one.at == other.at);
    let mut events = moments.map(|news| (news, Vec::new())).collect_vec();
    for execution in outages.iter().filter(|execution| !execution.is_preempted) {
        let last = events
            .partition_point(|(news, _)| news[0].at <= execution.ended)
            .checked_sub(1);
        if let Some(last) = last {
            events[last].1.push(execution);
        }
    }
    events.retain(|(news, hit)| news.iter().any(|news| news.is_loss) || !hit.is_empty());
    let listed = events
        .iter()
        .ordered_by_key(|(_, hit)| Reverse(hit.len()))
        .take(DisruptionSummary::MAX_EVENTS);
    let why = |execution: &Execution| {
        let kind = outcome.jobs[execution.job as usize].job.kind as usize;
        let refusal = |at| refusal_at(run, outcome, &reservations, kind, at);
        if let Some(at) = execution.settled {
            return refusal(at).to_string();
        }
        let last = outcome
            .refusal(execution.job as usize)
            .cloned()
            .unwrap_or_else(|| refusal(outcome.quiescent_at()));
        let has_changed = schedule
            .steps()
            .iter()
            .any(|it| execution.ended < it.at && it.at <= outcome.ended_at);
        if has_changed {
            format!("at the end, {last}")
        } else {
            last.to_string()
        }
    };
    let listed = listed
        .ordered_by_key(|(news, _)| news[0].at)
        .map(|(news, hit)| DisruptionImpact {
            at_ms: milliseconds(news[0].at),
            what: news.iter().map(|news| &news.text).join("; "),
            unplaced: unplaced(run, outcome, schedule, hit, why),
            ..statistics(hit, &duplicated)
        });
    let total = statistics(&outages.iter().collect_vec(), &duplicated);
    let state = |execution: &Execution| outcome.jobs[execution.job as usize].state;
    let last = outages.iter().rev().unique_by(|execution| execution.job);
    let ends = counts(last.clone().map(state));
    let open =
        last.filter(|execution| matches!(state(execution), JobState::Waiting | JobState::Lost));
    let lasting = open
        .map(|execution| outcome.ended_at.saturating_sub(execution.ended))
        .max();
    let repeated = reservations.iter().filter(|reservation| {
        let job = &outcome.jobs[reservation.job as usize];
        job.state == JobState::Finished && job.ended.is_some_and(|ended| reservation.from > ended)
    });
    Some(DisruptionSummary {
        interrupted: total.interrupted,
        preempted: outages
            .iter()
            .filter(|execution| execution.is_preempted)
            .count() as u64,
        resumed: total.resumed,
        lost: ends.lost,
        waiting: ends.waiting,
        median_outage_ms: total.median_outage_ms,
        longest_outage_ms: lasting
            .map(milliseconds)
            .into_iter()
            .chain(total.longest_outage_ms)
            .reduce(f64::max),
        duplicated: duplicated.iter().map(|(job, ..)| job).dedup().count() as u64,
        duplicated_ms: milliseconds(duplicated.iter().map(|(_, from, to)| to - from).sum()),
        on_broken_paths_ms: time_on_broken_paths(plan, schedule, outcome).map(milliseconds),
        repeated: repeated.unique_by(|reservation| reservation.job).count() as u64,
        messages: total.messages,
        events: listed.collect(),
        events_total: events.len(),
    })
}

/// How many outages there are, how long they last, and how many messages they cost. `duplicated`
/// says when jobs ran twice.
fn statistics(outages: &[&Execution], duplicated: &[(u32, Nanos, Nanos)]) -> DisruptionImpact {
    let lengths = outages.iter().filter_map(|execution| {
        Some((
            execution.resumed()?.saturating_sub(execution.ended),
            execution.job,
        ))
    });
    let lengths = lengths.ordered().collect_vec();
    // Where one copy takes over from another, the job never stands still.
    let stood_still = |(length, job): &&(Nanos, u32)| {
        *length > 0
            || duplicated
                .binary_search_by_key(job, |(job, ..)| *job)
                .is_err()
    };
    let real = lengths
        .iter()
        .filter(stood_still)
        .map(|(length, _)| milliseconds(*length))
        .collect_vec();
    let longest_outage_ms = lengths.last().map(|(length, _)| milliseconds(*length));
    DisruptionImpact {
        interrupted: outages.len() as u64,
        resumed: lengths.len() as u64,
        median_outage_ms: percentile(&real, 50).or(longest_outage_ms),
        longest_outage_ms,
        messages: outages.iter().map(|execution| execution.messages).sum(),
        ..DisruptionImpact::default()
    }
}

/// The reservations that nodes report, without those of failed attempts: a job of several tasks
/// releases them unused if another node refuses, and tries again before that news has arrived
/// everywhere.
pub(super) fn used_reservations<'o>(
    workload: &'o Workload,
    outcome: &'o JobsOutcome,
) -> impl Iterator<Item = &'o Reservation> {
    let has_tasks = |job: u32| {
        workload.kinds[outcome.jobs[job as usize].job.kind as usize]
            .demands
            .len()
            > 1
    };
    let executions = LazyCell::new(move || {
        outcome
            .executions()
            .filter(|execution| has_tasks(execution.job))
            .into_group_map_by(|execution| execution.job)
    });
    outcome.reservations.iter().filter(move |it| {
        let to = it.to.unwrap_or(Nanos::MAX);
        let uses = |execution: &Execution| {
            let is_here =
                |(task, _): &(u16, _)| execution.places[usize::from(*task)].node == it.node;
            (it.from..=to).contains(&execution.started) && it.tasks.iter().all(is_here)
        };
        // Once a job has finished, further starts are not recorded. A reservation from before its
        // start is that of an earlier attempt.
        let record = &outcome.jobs[it.job as usize];
        let is_late = record.state == JobState::Finished
            && record.ended < Some(to)
            && record.started <= Some(it.from);
        !has_tasks(it.job)
            || is_late
            || executions
                .get(&it.job)
                .is_some_and(|executions| executions.iter().any(uses))
    })
}

/// When jobs ran twice: one of their tasks was reserved on two nodes at once, from when until when.
pub(super) fn duplicated(plan: &Plan, outcome: &JobsOutcome) -> Vec<(u32, Nanos, Nanos)> {
    let ended_at = outcome.ended_at;
    let executions = used_reservations(workload(plan), outcome).flat_map(|it| {
        // The start of a second copy can be the last thing that happens.
        let to = it.to.unwrap_or(Nanos::MAX);
        it.tasks
            .iter()
            .map(move |(task, _)| ((it.job, *task), it.from, to))
    });
    let mut duplicated = Vec::new();
    let mut last = ((u32::MAX, 0), 0);
    for (task, from, to) in executions.ordered() {
        let known = if last.0 == task { last.1 } else { 0 };
        if known.min(to) > from && from <= ended_at {
            duplicated.push((task.0, from, known.min(to).min(ended_at)));
        }
        last = (task, known.max(to));
    }
    // A moment counts once for a job, however many of its tasks ran twice.
    let join = |one: (u32, Nanos, Nanos), next: (u32, Nanos, Nanos)| {
        if one.0 == next.0 && next.1 <= one.2 {
            Ok((one.0, one.1, one.2.max(next.2)))
        } else {
            Err((one, next))
        }
    };
    duplicated.into_iter().ordered().coalesce(join).collect()
}

/// Writes a row for each time that a job lost its node.
pub(super) fn write_moves(folder: &Path, plan: &Plan, outcome: &JobsOutcome) -> io::Result<()> {
    let name = |node: ContainerId| plan.instance.container.name(node);
    let kind = |execution: &Execution| outcome.jobs[execution.job as usize].job.kind as usize;
    let mut columns = Columns::<&Execution>::new();
    columns.integer("job", |execution| u64::from(execution.job));
    columns.text("kind", |execution| {
        &workload(plan).kinds[kind(execution)].name
    });
    columns.number("lost_ms", |execution| milliseconds(execution.ended));
    columns.number("again_ms", |execution| {
        execution.resumed().map(milliseconds)
    });
    columns.text("from", |execution| {
        let places = execution.places.iter();
        name_list(places.map(|place| name(place.node)))
    });
    columns.text("to", |execution| {
        let places = execution.next.iter();
        name_list(places.map(|place| name(place.node)))
    });
    columns
        .csv_and_parquet(folder, MOVES)?
        .write(&outcome.interrupted)
}

/// The jobs of these outages that never ran again, by kind. `why` tells the reason for the first of
/// a kind.
fn unplaced(
    run: &Run,
    outcome: &JobsOutcome,
    schedule: &FaultTimeline,
    outages: &[&Execution],
    why: impl Fn(&Execution) -> String,
) -> Vec<Unplaced> {
    let plan = &run.plan;
    let mut kinds: IndexMap<(usize, bool), (u64, &Execution)> = IndexMap::new();
    for execution in outages
        .iter()
        .filter(|execution| execution.resumed().is_none())
    {
        let record = &outcome.jobs[execution.job as usize];
        let entry = plan
            .clients()
            .map(|it| it.entries[record.job.kind as usize]);
        let is_orphan = entry.is_some_and(|entry| schedule.is_down(entry, execution.ended));
        let is_forgotten =
            record.state == JobState::Lost && (execution.settled.is_none() || is_orphan);
        kinds
            .entry((record.job.kind as usize, is_forgotten))
            .or_insert((0, execution))
            .0 += 1;
    }
    let forgotten = if let Some(clients) = plan.clients() {
        &format!("its {} released it, or was lost", clients.noun)
    } else if run.protocol.has_servers() {
        "the servers that knew it have lost their disks"
    } else {
        "the node that managed it was lost, too"
    };
    let kinds = kinds
        .into_iter()
        .ordered_by_key(|(_, (jobs, _))| Reverse(*jobs));
    let unplaced = kinds.take(DisruptionSummary::MAX_UNPLACED).map(
        |((kind, is_forgotten), (jobs, execution))| {
            let why = if is_forgotten {
                forgotten.to_owned()
            } else {
                why(execution)
            };
            Unplaced {
                kind: workload(plan).kinds[kind].name.to_string(),
                jobs,
                why,
                example_at_ms: None,
            }
        },
    );
    unplaced.collect()
}
