//! Why jobs have no place. All of it looks back on a run that is over, and returns data.
//!
//! | module | finds |
//! |---|---|
//! | `bottleneck` | an edge that is wider than every path, in a job or in a request |
//! | `kinds` | what was wrong with each node, for the jobs of a kind |
//! | `links` | which link was full, for a job with paths |
//! | `losses` | the jobs that a lost message has stranded |
//! | `moment` | the container just before one job was placed or refused, and all bids on it |
//! | `refused` | what was wrong with each node, for each refused job of a small run |
#![forbid(unsafe_code)]

mod bottleneck;
mod kinds;
mod links;
mod losses;
mod moment;
mod refused;

use std::sync::Arc;

use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::refusal::Refusal;

pub use bottleneck::{Bottleneck, Placements};
pub use kinds::refusal_at;
pub use moment::{Bids, Moment};

/// Adds the reasons why jobs have no place to the outcome of a run. It is complete if no limit has
/// ended it.
///
/// # Panics
/// When the plan has no workload.
pub fn explain(run: &Run, outcome: &mut JobsOutcome, is_complete: bool) {
    // The oracle has noted its reasons when it refused the jobs.
    if !run.protocol.is_oracle {
        outcome.refusals = kinds::refusals(run, outcome, is_complete);
    }
    refused::explain(run, outcome);
    links::explain_links(run, outcome);
    explain_own_fates(outcome);
    let has_crashes = run.faults().is_some_and(|it| !it.steps().is_empty());
    // After a deadline, nodes try again, so no single message strands a job.
    if run.protocol.deadline.is_none() {
        losses::explain(outcome, has_crashes);
    }
}

/// Enters the reasons that have nothing to do with the state of nodes. Amounts and times differ from
/// job to job, and are in its record. So many jobs can share one reason.
fn explain_own_fates(outcome: &mut JobsOutcome) {
    let [too_expensive, no_answer, abandoned] = [
        "too expensive: the best bids ask for more than the job is worth",
        "bids or confirmations were late or lost, and none of the `attempts` found a place without them",
        "abandoned: it had not started when its `patience` ended",
    ]
    .map(|reason| {
        Arc::new(Refusal {
            held: Some(reason.to_owned()),
            ..Refusal::default()
        })
    });
    for (job, record) in (0..).zip(&outcome.jobs) {
        let reason = match record.state {
            JobState::NoAnswer => &no_answer,
            JobState::Abandoned => &abandoned,
            _ if record.is_priced_out() => &too_expensive,
            _ => continue,
        };
        outcome.own_refusals.insert(job, Arc::clone(reason));
    }
}

/// Why one job has no place; `None` if it has one. Links are full only for a while, so for a job
/// with paths and without a reason of its own, this searches again.
///
/// # Panics
/// When the plan has no workload.
pub fn refusal_of(run: &Run, outcome: &JobsOutcome, job: usize) -> Option<Refusal> {
    let workload = run.plan.workload().expect("the plan has a workload");
    let record = &outcome.jobs[job];
    let is_blocked =
        workload.kinds[record.job.kind as usize].needs_links() && record.state.has_no_place();
    if is_blocked && !outcome.own_refusals.contains_key(&(job as u32)) {
        let (_, refusal) = links::refusals_with_links(run, outcome, &[job]).pop()?;
        return Some(refusal);
    }
    outcome.refusal(job).cloned()
}
