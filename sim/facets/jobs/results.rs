//! Judges runs of jobs: their metrics, and what must hold in every run. Writes their files.

pub mod auctions;
mod check;
mod disruption;
mod embedding;
mod replay;

use std::cmp::Reverse;
use std::io;
use std::ops::RangeInclusive;
use std::path::Path;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{ContainerId, UNLIMITED};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::{Nanos, Plan, Transport};
use huddle_problem::run::Run;
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{
    JobRecord, JobState, JobsOutcome, LinkTraffic, LoadSample, Reservation,
};
use huddle_problem::workload::refusal::{Filter, Refusal};
use huddle_problem::workload::{Kind, MeasurementPeriod, Rule, WHOLE, WhenFull, Workload, Worth};
use huddle_record::file::write_file;
use huddle_record::jobs::*;
use huddle_record::table::Columns;
use huddle_record::text::name_list;
use huddle_record::{Recording, Summary};
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use crate::market::jobs::{Ledger, add_columns_of_jobs, is_market};
use crate::{milliseconds, percentile};

pub(crate) use check::{detection_time, if_promised, invariants};
pub(crate) use replay::{ends_of_copies, stage};

/// The workload of a plan that has one, as all plans in this module do.
fn workload(plan: &Plan) -> &Workload {
    plan.workload().expect("the plan has a workload")
}

/// The summary of jobs before any has arrived.
pub fn planned(workload: &Workload) -> JobsSummary {
    let credits = match &workload.rule {
        Rule::Formula(formula) => formula.source(),
        Rule::Learned(_) => "learned",
        rule => rule.name().unwrap_or_default(),
    };
    let names = || workload.resources.iter().map(|it| it.name.to_string());
    JobsSummary {
        credits: credits.to_owned(),
        requested: names().map(|name| (name, Some(0.0))).collect(),
        allocated: names().map(|name| (name, 0.0)).collect(),
        ..Default::default()
    }
}

/// Summarises what became of jobs. `messages` are the protocol's own.
pub fn summarise(run: &Run, outcome: &JobsOutcome, messages: u64) -> JobsSummary {
    let plan = &run.plan;
    let workload = workload(plan);
    let container = &plan.instance.container;
    let states = || outcome.jobs.iter().map(|job| job.state);
    let [no_room, too_large, entry_down, too_expensive, no_answer] = [
        JobState::NoCapacity,
        JobState::TooLarge,
        JobState::EntryDown,
        JobState::TooExpensive,
        JobState::NoAnswer,
    ]
    .map(|reason| states().filter(|state| *state == reason).count() as u64);
    let last = outcome.time_series.last();
    // The job of a client has no run time until it is withdrawn.
    let runs_on = plan.clients().is_none() && !outcome.has_run_times();
    let totals = outcome.total_capacities(workload, container);
    let shares = |amount: &dyn Fn(usize) -> f64| -> IndexMap<String, Option<f64>> {
        let names = workload.resources.iter().map(|it| it.name.to_string());
        let share = |resource: usize| totals[resource].share(amount(resource));
        names.zip((0..).map(share)).collect()
    };
    let allocated = match last {
        Some(load) if runs_on => shares(&|resource| load.allocated[resource] as f64),
        _ if outcome.period.is_all_warm_up(outcome.ended_at) => IndexMap::new(),
        _ => shares(&|resource| outcome.mean_allocated[resource]),
    };
    let allocated = allocated
        .into_iter()
        .filter_map(|(name, share)| Some((name, share?)))
        .collect();
    let measured_jobs = outcome.measured_jobs().count();
    let is_left_out = outcome.period.from > 0 && measured_jobs == 0;
    let is_sampled = |kind: &Kind| !matches!(kind.worth, None | Some(Worth::Constant(_)));
    let differ_in_worth = workload.has_worth() || workload.kinds.iter().any(is_sampled);
    let has_earnings = differ_in_worth && !is_left_out;
    let messages = messages.saturating_sub(outcome.warm_up_messages);
    let lasted = outcome.period.overlap(0, outcome.quiescent_at());
    // Bits per millisecond are kilobits per second.
    let rate = |bytes: u64| bytes as f64 * 8.0 / milliseconds(lasted);
    let kbit_per_s = outcome.busiest_link.map(
        |LinkTraffic {
             from,
             to,
             bytes: most,
         }| TrafficSummary {
            per_node: rate(outcome.bytes) / container.len() as f64,
            busiest_link: rate(most),
            busiest: [from, to].map(|node| container.name(node).to_owned()),
        },
    );
    let running_at_start = running_at_start(workload, outcome);
    JobsSummary {
        counts: counts_in(workload, states()),
        refused: RefusedCounts {
            no_room,
            too_large,
            entry_down,
            too_expensive: is_market(plan).then_some(too_expensive),
            no_answer: run.protocol.deadline.and(Some(no_answer)),
        },
        unplaced: unplaced(workload, outcome),
        requested: shares(&|resource| last.map_or(0.0, |load| load.requested[resource] as f64)),
        allocated,
        allocated_is_final: runs_on,
        measurement: measurement(workload, outcome),
        earned: has_earnings.then(|| outcome.earned(workload, is_market(plan))),
        embedding: embedding::summarise(workload, outcome),
        running_at_start,
        time_to_place_ms: time_to_place(outcome, running_at_start, Some(outcome.ended_at)),
        messages_per_job: messages as f64 / measured_jobs.max(1) as f64,
        kbit_per_s: kbit_per_s.filter(|_| lasted > 0),
        awards: ReservationCounts {
            made: outcome.awards.made,
            refused: outcome.awards.refused,
        },
        disruptions: disruption::summarise(run, outcome),
        ..planned(workload)
    }
}

/// What the means and shares describe; `None` if that is the whole run.
fn measurement(workload: &Workload, outcome: &JobsOutcome) -> Option<Measurement> {
    let period = outcome.period;
    (period != MeasurementPeriod::WHOLE_RUN).then(|| Measurement {
        from_ms: milliseconds(period.from),
        until_ms: milliseconds(period.until.min(outcome.ended_at)),
        jobs: counts_in(workload, outcome.measured_jobs().map(|job| job.state)),
        decided: (period.from > 0).then(|| decisions(outcome)),
    })
}

/// From the warm-up to the last arrival, or to the end of a run that is cut short before that.
pub(crate) fn arrival_window(outcome: &JobsOutcome) -> RangeInclusive<Nanos> {
    let last = match outcome.period.until {
        Nanos::MAX => outcome.jobs.last().map_or(0, |record| record.job.arrives),
        planned => planned.min(outcome.ended_at),
    };
    outcome.period.from..=last
}

/// The decisions in that window. Later ones meet a cluster that empties, so counting jobs by their
/// arrival would reward slow auctions.
fn decisions(outcome: &JobsOutcome) -> Decisions {
    let window = arrival_window(outcome);
    let mut first_starts = outcome.jobs.iter().map(|it| it.started).collect_vec();
    for execution in &outcome.interrupted {
        let first = &mut first_starts[execution.job as usize];
        *first = Some(first.unwrap_or(Nanos::MAX).min(execution.started));
    }
    let mut decisions = Decisions::default();
    for (record, first_start) in outcome.jobs.iter().zip(first_starts) {
        if let Some(at) = first_start {
            decisions.started += u64::from(window.contains(&at));
        } else if record.state.is_refused() {
            // Nobody notes when a job is forgotten.
            let at = record.ended.unwrap_or(record.job.arrives);
            decisions.refused += u64::from(window.contains(&at));
        }
    }
    decisions
}

/// Whether a run of jobs has ended as a recorded one did, as far as the recording tells.
pub fn repeats(recorded: &Recording, outcome: &Outcome) -> bool {
    let summary = &recorded.summary;
    let jobs = &recorded.jobs.replay.jobs;
    let mut again = summarise(&outcome.run, outcome.jobs(), outcome.messages);
    let mut before = summary.jobs().clone();
    forget_words(&mut again);
    forget_words(&mut before);
    if before.measurement.is_none() && again.measurement.take().is_some() {
        // An earlier release has taken these means over the whole run, so they cannot be compared.
        again.allocated.clone_from(&before.allocated);
        again.kbit_per_s.clone_from(&before.kbit_per_s);
    }
    if let Some((again, before)) = again.measurement.as_mut().zip(before.measurement) {
        // An earlier release has not counted them.
        again.decided = again.decided.filter(|_| before.decided.is_some());
    }
    // It is compared as it would be stored.
    let again =
        serde_json::to_string(&again).and_then(|text| serde_json::from_str::<JobsSummary>(&text));
    if !again.is_ok_and(|again| again == before) {
        return false;
    }
    if jobs.is_empty() {
        // Only the accounts of a market tell which nodes have got the jobs.
        crate::market::jobs::has_same_payments(summary, outcome)
    } else {
        *jobs == replay::replay(&outcome.run, outcome.jobs()).jobs
    }
}

/// Reasons and descriptions are no part of how a run ends, and each release may word and group them
/// in its own way.
fn forget_words(summary: &mut JobsSummary) {
    summary.unplaced.clear();
    for event in summary.disruptions.iter_mut().flat_map(|it| &mut it.events) {
        event.what.clear();
        event.unplaced.clear();
    }
}

/// How many jobs are in each state.
pub fn counts(states: impl Iterator<Item = JobState>) -> JobCounts {
    let mut counts = JobCounts::default();
    for state in states {
        counts.arrived += 1;
        match state {
            JobState::Running => counts.running += 1,
            JobState::Waiting => counts.waiting += 1,
            JobState::Finished => counts.finished += 1,
            JobState::Lost => counts.lost += 1,
            JobState::NoCapacity
            | JobState::TooLarge
            | JobState::EntryDown
            | JobState::TooExpensive
            | JobState::NoAnswer => counts.refused += 1,
            JobState::Abandoned => *counts.abandoned.get_or_insert(0) += 1,
        }
    }
    counts
}

/// The same for jobs of a workload. If these have a patience, it also says that none was abandoned.
fn counts_in(workload: &Workload, states: impl Iterator<Item = JobState>) -> JobCounts {
    let mut counts = counts(states);
    if workload.has_patience() {
        counts.abandoned.get_or_insert(0);
    }
    counts
}

/// What the user should know about a run of jobs.
pub fn warnings(run: &Run, verdict: Verdict, outcome: &JobsOutcome) -> Vec<String> {
    let plan = &run.plan;
    let truncated = Some(outcome.truncated_searches)
        .filter(|jobs| *jobs > 0)
        .map(|jobs| {
            format!(
                "A job had too many placements to try them all ({}), so there may be better nodes \
                 for it.",
                counted(jobs, "time")
            )
        });
    let starved_by_message_loss = (verdict == Verdict::Completed)
        .then(|| starved_by_message_loss(run, outcome))
        .flatten();
    let is_time_up = verdict == Verdict::Exhausted && outcome.ended_at >= plan.run.until.time;
    let time_up = is_time_up.then(|| huddle_runtime::time_limit_warning(plan));
    let has_unused_priorities = run.protocol.has_servers() && workload(plan).has_priorities();
    let no_preemption = has_unused_priorities
        .then(|| "A scheduler on a node serves jobs by priority, but does not preempt.".to_owned());
    let is_silent = run.protocol.has_servers() && plan.transport() == Transport::Raw;
    let no_heartbeats = is_silent.then(|| {
        "Under `network.transport: raw`, nodes send no heartbeats. In a real cluster, these would \
         add to the traffic."
            .to_owned()
    });
    let container = &plan.instance.container;
    let is_apart =
        container.len() > 1 && container.directed_links() == 0 && !outcome.jobs.is_empty();
    let no_links = (is_apart && !run.protocol.is_oracle).then(|| {
        "The container has no edges, so no message can travel. `container.generate` links its \
         nodes."
            .to_owned()
    });
    let is_in_line = workload(plan).when_full == WhenFull::Wait && !workload(plan).overtaking;
    let has_no_line = !run.protocol.is_oracle && plan.clients().is_none();
    let overtakes = (has_no_line && is_in_line && workload(plan).kinds.len() > 1).then(|| {
        "Any job that fits starts, as with `overtaking: true`, even if an earlier one waits. Only \
         `central` without `at` serves jobs first come, first served."
            .to_owned()
    });
    let outbid = (outcome.awards.outbid > 0).then(|| {
        format!(
            "{} still had bids in the last attempt, but the capacity was gone before the award. \
             If other nodes have free capacity, more `attempts` can help.",
            counted(outcome.awards.outbid, "refused job")
        )
    });
    chain!(
        time_up,
        nothing_measured(outcome),
        forgotten(plan, outcome),
        late_servers(run),
        truncated,
        starved_by_message_loss,
        outbid,
        unanswered(outcome),
        beyond_reach(run, outcome),
        no_preemption,
        no_heartbeats,
        no_links,
        overtakes
    )
    .collect()
}

/// Says if the deadline is too short for any answer.
fn unanswered(outcome: &JobsOutcome) -> Option<String> {
    let is_unanswered = |(job, record): (u32, &JobRecord)| {
        let is_late = record.state == JobState::Waiting && outcome.late_bidders.contains_key(&job);
        record.bids_received == Some(0) && (record.state == JobState::NoAnswer || is_late)
    };
    (!outcome.jobs.is_empty() && (0..).zip(&outcome.jobs).all(is_unanswered)).then(|| {
        "No answer met the `deadline`. It must be longer than a round trip to the nearest bidders."
            .to_owned()
    })
}

/// Says why means are missing. A scenario is only checked with its own seed, and a run may be
/// interrupted.
fn nothing_measured(outcome: &JobsOutcome) -> Option<String> {
    let period = outcome.period;
    let has_no_jobs = period.from > 0 && outcome.measured_jobs().next().is_none();
    (has_no_jobs || period.is_all_warm_up(outcome.ended_at)).then(|| {
        "No job arrived after `workload.warm_up`, so means and shares are missing. Shorten the \
         warm-up, or let more jobs arrive."
            .to_owned()
    })
}

/// Says if jobs count as refused that were waiting at first. Whoever looks only for lost jobs would
/// miss them.
fn forgotten(plan: &Plan, outcome: &JobsOutcome) -> Option<String> {
    let jobs = outcome
        .jobs
        .iter()
        .filter(|job| job.state == JobState::EntryDown && job.ended.is_none())
        .count();
    (jobs > 0 && plan.clients().is_none()).then(|| {
        format!(
            "{} arrived but never started. If the nodes that know of a job go down before it \
             starts, it counts as refused (`entry_down`), not as `lost`.",
            counted(jobs as u64, "job")
        )
    })
}

/// Says if jobs run from the start, but no server is there to know of them.
fn late_servers(run: &Run) -> Option<String> {
    let plan = &run.plan;
    let servers = &run.protocol.servers;
    let absent = plan.faults.absent();
    let are_late = !servers.is_empty() && servers.iter().all(|server| absent.contains(server));
    (are_late
        && workload(plan)
            .kinds
            .iter()
            .any(|kind| !kind.running.is_empty()))
    .then(|| {
        "All servers join later, with empty disks. So nodes stop the jobs that are `running` from \
         the start."
            .to_owned()
    })
}

/// Says if the first job that was refused was not announced to all nodes, although the scenario asks
/// for the greatest reach.
fn beyond_reach(run: &Run, outcome: &JobsOutcome) -> Option<String> {
    let plan = &run.plan;
    let reach = run.protocol.reach.filter(|reach| reach.is_greatest)?.hops;
    let mut refused = outcome.jobs.iter().positions(|job| job.state.is_refused());
    let job = refused.find(|job| outcome.refusal(*job).is_some_and(has_feasible_node))?;
    let nodes = plan
        .instance
        .container
        .by_hops(outcome.jobs[job].job.entry, |_| true);
    let beyond = nodes.filter(|(_, hops)| *hops > reach.into()).count();
    let nodes = counted(beyond as u64, "node");
    (beyond > 0).then(|| {
        format!(
            "Even `reach: all` ends after {reach} hops, so job {job} was not announced to {nodes}."
        )
    })
}

fn has_feasible_node(refusal: &Refusal) -> bool {
    refusal
        .obstacles
        .iter()
        .any(|(obstacle, _)| obstacle.filter == Filter::Passed)
}

/// Says if jobs may wait only because messages to or from a scheduler on a node were lost.
fn starved_by_message_loss(run: &Run, outcome: &JobsOutcome) -> Option<String> {
    let plan = &run.plan;
    if !run.protocol.has_servers() || plan.network.impairment.worst_loss() == 0.0 {
        return None;
    }
    // Such a job waits for its old node, however long the run goes on.
    let is_once = |job: &JobRecord| workload(plan).kinds[job.job.kind as usize].at_most_once;
    let executions = outcome
        .interrupted
        .iter()
        .map(|execution| execution.job as usize);
    let held_back = executions
        .filter(|job| is_once(&outcome.jobs[*job]))
        .collect::<std::collections::BTreeSet<_>>();
    let waiting = outcome
        .jobs
        .iter()
        .positions(|job| job.state == JobState::Waiting);
    let jobs = waiting
        .filter(|job| !held_back.contains(job))
        .filter(|job| outcome.refusal(*job).is_some_and(has_feasible_node))
        .count();
    (jobs > 0).then(|| {
        format!(
            "Nodes may have capacity for {} that still waited at the end. Messages to or \
             from the scheduler were lost.",
            counted(jobs as u64, "job")
        )
    })
}

/// The kinds of which most jobs have no place at the end. Jobs of a kind with different reasons
/// are listed apart.
fn unplaced(workload: &Workload, outcome: &JobsOutcome) -> Vec<Unplaced> {
    let mut kinds: IndexMap<(u32, String), Unplaced> = IndexMap::new();
    // Thousands of jobs share one reason, which is put into words once.
    let mut texts = std::collections::HashMap::new();
    for (number, record) in outcome.jobs.iter().enumerate() {
        let Some(refusal) = outcome.refusal(number) else {
            continue;
        };
        let job = &record.job;
        let name = &workload.kinds[job.kind as usize].name;
        let why: &String = texts
            .entry(std::ptr::from_ref(refusal))
            .or_insert_with(|| refusal.to_string());
        let first = || Unplaced {
            kind: name.to_string(),
            jobs: 0,
            why: why.clone(),
            example_at_ms: None,
        };
        let alike = kinds.entry((job.kind, why.clone())).or_insert_with(first);
        alike.jobs += 1;
        if record.state == JobState::NoCapacity && refusal.at != record.ended {
            alike.example_at_ms = refusal.at.map(crate::milliseconds);
        }
    }
    kinds
        .into_values()
        .ordered_by_key(|kind| Reverse(kind.jobs))
        .take(JobsSummary::MAX_UNPLACED)
        .collect()
}

/// When each job started for the first time, if it did.
fn first_starts(outcome: &JobsOutcome) -> Vec<Option<Nanos>> {
    let mut starts = outcome.jobs.iter().map(|job| job.started).collect_vec();
    for execution in &outcome.interrupted {
        let start = starts[execution.job as usize].get_or_insert(execution.started);
        *start = execution.started.min(*start);
    }
    starts
}

/// How many jobs were `running` when the run started. Their waits are 0.
fn running_at_start(workload: &Workload, outcome: &JobsOutcome) -> usize {
    if workload.kinds.iter().all(|kind| kind.running.is_empty()) {
        return 0;
    }
    let at_once = first_starts(outcome)
        .into_iter()
        .zip(&outcome.jobs)
        .filter(|(start, _)| *start == Some(0));
    let kinds = at_once.counts_by(|(_, record)| record.job.kind as usize);
    kinds
        .into_iter()
        .map(|(kind, jobs)| jobs.min(workload.kinds[kind].running.len()))
        .sum()
}

/// Jobs that still wait count with their wait until a moment, or for ever: without them, a queue
/// that grows without end would look short. Jobs that are `running` when the run starts do not
/// count, since nobody has placed them, and neither do those of the warm-up.
pub fn time_to_place(
    outcome: &JobsOutcome,
    running_at_start: usize,
    until: Option<Nanos>,
) -> Option<Quantiles> {
    // Any warm-up leaves out the jobs that run from the start already.
    let settled = if outcome.period.from == 0 {
        running_at_start
    } else {
        0
    };
    let waits = first_starts(outcome)
        .into_iter()
        .zip(&outcome.jobs)
        .filter(|(_, record)| outcome.period.includes(&record.job))
        .filter_map(|(start, record)| {
            let arrives = record.job.arrives;
            let wait = start.or(until).map_or(f64::INFINITY, |end| {
                milliseconds(end.saturating_sub(arrives))
            });
            (start.is_some() || record.state == JobState::Waiting).then_some(wait)
        });
    let waits = waits.ordered_by(f64::total_cmp).skip(settled).collect_vec();
    let mean = waits.iter().sum::<f64>() / waits.len() as f64;
    Some(Quantiles {
        median: percentile(&waits, 50)?,
        p99: percentile(&waits, 99)?,
        mean,
    })
}

/// Writes the files that only runs of jobs have into a folder. An error names the file.
pub fn write(folder: &Path, outcome: &Outcome, summary: &Summary) -> io::Result<()> {
    let run = &outcome.run;
    let plan = &run.plan;
    let ledger = outcome.sections.get();
    let outcome = outcome.jobs();
    write_jobs(folder, plan, outcome, ledger)?;
    if summary.jobs().disruptions.is_some() {
        disruption::write_moves(folder, plan, outcome)?;
        write_reservations(folder, plan, outcome)?;
    }
    write_load(folder, plan, outcome)?;
    write_nodes(folder, plan, outcome)?;
    let replay = replay::replay(run, outcome);
    if workload(plan).needs_links() {
        embedding::write_paths(folder, plan, outcome)?;
        embedding::write_links(folder, plan, &replay.links)?;
    }
    // These two are on one line, since nobody reads them but the page.
    let auctions = auctions::records(run, outcome);
    if !auctions.is_empty() {
        write_file(&folder.join(AuctionRecord::FILE_NAME), |file| {
            Ok(serde_json::to_writer(file, &auctions)?)
        })?;
    }
    write_file(&folder.join(Replay::FILE_NAME), |file| {
        Ok(serde_json::to_writer(file, &replay)?)
    })
}

fn write_jobs(
    folder: &Path,
    plan: &Plan,
    outcome: &JobsOutcome,
    ledger: Option<&Ledger>,
) -> io::Result<()> {
    let jobs = &outcome.jobs;
    let bills = ledger.map(|ledger| ledger.bills(outcome));
    let starts = first_starts(outcome);
    let container = &plan.instance.container;
    let mut columns = Columns::<usize>::new();
    columns.integer("job", |&job| job as u64);
    columns.text("kind", |&job| {
        &workload(plan).kinds[jobs[job].job.kind as usize].name
    });
    columns.text("entry", |&job| container.name(jobs[job].job.entry));
    columns.number("arrives_ms", |&job| milliseconds(jobs[job].job.arrives));
    columns.number("started_ms", |&job| starts[job].map(milliseconds));
    columns.number("ended_ms", |&job| {
        jobs[job].started.and(jobs[job].ended).map(milliseconds)
    });
    columns.text("state", |&job| jobs[job].state.name());
    columns.text("nodes", |&job| {
        let places = jobs[job].places.iter();
        name_list(places.map(|place| container.name(place.node)))
    });
    columns.text("why", |&job| {
        outcome
            .refusal(job)
            .map(ToString::to_string)
            .unwrap_or_default()
    });
    let ids = plan.job_ids();
    if !ids.is_empty() {
        columns.text("id", |&job| ids.get(job).map_or("", |id| id));
    }
    columns.number("lifetime_ms", |&job| jobs[job].job.runs.map(milliseconds));
    if let Some(bills) = &bills {
        add_columns_of_jobs(&mut columns, plan.bidding.per, outcome, bills);
    }
    // Jobs of a kind share a reason, which need not be from the moment of this job.
    columns.number("why_at_ms", |&job| {
        outcome.refusal(job)?.at.map(milliseconds)
    });
    columns.integer("bids_received", |&job| {
        jobs[job].bids_received.map(u64::from)
    });
    if workload(plan).has_patience() {
        columns.number("patience_ms", |&job| {
            jobs[job].job.patience.map(milliseconds)
        });
    }
    columns.csv_and_parquet(folder, JOBS)?.write(0..jobs.len())
}

fn write_reservations(folder: &Path, plan: &Plan, outcome: &JobsOutcome) -> io::Result<()> {
    let mut columns = Columns::<Reservation>::new();
    columns.integer("job", |reservation| u64::from(reservation.job));
    columns.text("tasks", |reservation| {
        reservation.tasks.iter().map(|(task, _)| task).join(" ")
    });
    columns.text("node", |reservation| {
        plan.instance.container.name(reservation.node)
    });
    columns.number("from_ms", |reservation| milliseconds(reservation.from));
    columns.number("to_ms", |reservation| {
        reservation
            .to
            .filter(|to| *to < Nanos::MAX)
            .map(milliseconds)
    });
    columns
        .csv_and_parquet(folder, RESERVATIONS)?
        .write(outcome.all_reservations().iter())
}

fn write_load(folder: &Path, plan: &Plan, outcome: &JobsOutcome) -> io::Result<()> {
    let workload = workload(plan);
    let mut columns = Columns::<LoadSample>::new();
    columns.number("time_ms", |load| milliseconds(load.at));
    columns.integer("arrived", |load| load.arrived);
    columns.integer("running", |load| load.running);
    columns.integer("waiting", |load| load.waiting);
    let totals = outcome.total_capacities(workload, &plan.instance.container);
    let amounts: [fn(&LoadSample, usize) -> f64; 3] = [
        |load, resource| load.requested[resource] as f64,
        |load, resource| load.allocated[resource] as f64,
        |load, resource| load.mean_allocated[resource],
    ];
    for (what, amount) in ["requested", "allocated", "mean_allocated"]
        .into_iter()
        .zip(amounts)
    {
        for (position, resource) in workload.resources.iter().enumerate() {
            let total = totals[position];
            columns.number(&format!("{what}[{}]", resource.name), move |load| {
                total.share(amount(load, position))
            });
        }
    }
    columns.number("mean_running", |load| load.mean_running);
    columns.number("mean_waiting", |load| load.mean_waiting);
    columns
        .csv(folder.join(LOAD_FILE_NAME))?
        .write(&outcome.time_series)
}

fn write_nodes(folder: &Path, plan: &Plan, outcome: &JobsOutcome) -> io::Result<()> {
    let resources = &workload(plan).resources;
    let container = &plan.instance.container;
    let most = &outcome.peak_amounts(workload(plan), &plan.instance.container);
    let mut columns = Columns::<ContainerId>::new();
    columns.text("node", |node| container.name(*node));
    let amounts: [&dyn Fn(usize, usize) -> Option<u64>; 2] = [
        &|node, resource| Some(most[node][resource]).filter(|amount| *amount < UNLIMITED),
        &|node, resource| {
            let free = &outcome.free_capacities[node];
            (!free.is_unlimited(resource)).then(|| free.amount(resource))
        },
    ];
    for (what, amount) in ["amount", "free"].into_iter().zip(amounts) {
        for (position, resource) in resources.iter().enumerate() {
            let name = format!("{what}[{}]", resource.name);
            columns.number(&name, move |node| {
                amount(node.index(), position).map(in_units)
            });
        }
    }
    columns
        .csv(folder.join(NODES_FILE_NAME))?
        .write(container.nodes().take(outcome.free_capacities.len()))
}

/// Converts millionths of a resource to units.
pub(crate) fn in_units(amount: u64) -> f64 {
    amount as f64 / WHOLE as f64
}
