//! Every start of a job, with the time for which it really ran.
//!
//! The record of a job follows one copy at a time, and ends when the job has finished. But beyond a
//! partition, other copies go on, or start later. Their reservations tell for how long.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use huddle_problem::model::Credits;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{Execution, JobState, JobsOutcome};
use huddle_problem::workload::{Deal, Place, Scorer, Share};
use itertools::Itertools;

use crate::jobs::results::ends_of_copies;

pub struct Start {
    pub job: u32,
    pub started: Nanos,
    /// `None` if it still runs.
    pub ended: Option<Nanos>,
    /// Whether the job was finished when this one ended.
    pub has_finished_first: bool,
    /// See [`Placement::is_awarded`](super::ledger::Placement::is_awarded).
    pub is_awarded: bool,
    pub deal: Arc<Deal>,
}

/// All starts, by job and then by time.
pub fn starts(run: &Run, outcome: &JobsOutcome) -> Vec<Start> {
    let plan = &run.plan;
    let scorer = LazyCell::new(|| {
        let workload = plan.workload().expect("a market has jobs").with_counts();
        workload.scorer(&plan.instance.container, plan, run.seed)
    });
    let start =
        |job: u32, started: Nanos, ended: Nanos, places: &[Place], deal: Option<&Arc<Deal>>| {
            let runs = outcome.jobs[job as usize].job.runs;
            let due = started.saturating_add(runs.unwrap_or(Nanos::MAX));
            Start {
                job,
                started,
                // A node may keep its reservation for a moment longer.
                ended: (ended < Nanos::MAX).then_some(ended.min(due)),
                has_finished_first: false,
                is_awarded: deal.is_some(),
                deal: deal.map_or_else(
                    || without_payment(&scorer, outcome, job, places),
                    Arc::clone,
                ),
            }
        };
    let copy =
        |it: &Execution, ended| start(it.job, it.started, ended, &it.places, it.deal.as_ref());

    let interrupted = outcome
        .interrupted
        .iter()
        .zip(ends_of_copies(plan, outcome));
    let mut starts = interrupted.map(|(it, ended)| copy(it, ended)).collect_vec();
    for (job, record) in (0..).zip(&outcome.jobs) {
        if let Some(started) = record.started {
            let ended = record.ended.unwrap_or(Nanos::MAX);
            starts.push(Start {
                has_finished_first: record.state == JobState::Finished,
                ..start(job, started, ended, &record.places, record.deal.as_ref())
            });
        }
    }
    let reruns = outcome.reruns.iter().zip(ends_of_reruns(outcome));
    starts.extend(reruns.map(|(it, ended)| copy(it, ended)));
    starts.order_by_key(|it| (it.job, it.started));
    starts
}

/// For each rerun, when the first of its nodes gave up its reservation; [`Nanos::MAX`] if none has.
fn ends_of_reruns(outcome: &JobsOutcome) -> Vec<Nanos> {
    let jobs: BTreeSet<u32> = outcome.reruns.iter().map(|it| it.job).collect();
    let reservations = outcome
        .reservations
        .iter()
        .filter(|it| jobs.contains(&it.job));
    let reservations = reservations.into_group_map_by(|it| (it.job, it.node));
    let end = |rerun: &Execution| {
        let released = |place: &Place| {
            let on_node = reservations.get(&(rerun.job, place.node))?;
            on_node.iter().rfind(|it| it.from <= rerun.started)?.to
        };
        let first = rerun.places.iter().filter_map(released).min();
        first.unwrap_or(Nanos::MAX).max(rerun.started)
    };
    outcome.reruns.iter().map(end).collect()
}

/// The terms of a job that runs from the start: nobody has bid, so its node has only its true value,
/// as it would state it when idle.
fn without_payment(
    scorer: &Scorer,
    outcome: &JobsOutcome,
    job: u32,
    places: &[Place],
) -> Arc<Deal> {
    let wanted = &outcome.jobs[job as usize].job;
    let node = places[0].node;
    let bidder = scorer.bidder(node);
    let kind = scorer.kind(wanted.kind as usize);
    let value = bidder.value(
        wanted.reference(job as usize),
        kind,
        &[0],
        &bidder.capacity(),
    );
    let share = Share::new(node, value.unwrap_or_default(), Credits::ZERO);
    Arc::new(Deal {
        shares: [share].into(),
        ..Deal::default()
    })
}
