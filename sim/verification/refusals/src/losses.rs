//! Finds the jobs that lost messages have stranded. The raw transport repeats nothing, so a job whose
//! announcement, bid or award is lost waits for good, whatever nodes have free.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::refusal::{Filter, Refusal};

const STRANDED: &str = "stranded by a lost message, which the raw transport does not retransmit";

const BESIDE_LOSSES: &str = "with capacity, but messages were lost, which the raw transport does \
                             not retransmit";

/// Enters the losses among the reasons why jobs have no place.
pub fn explain(outcome: &mut JobsOutcome, has_crashes: bool) {
    let Some(stalled) = &outcome.stalled else {
        return;
    };
    let mut by_kind = BTreeMap::new();
    let mut waits = BTreeSet::new();
    for (record, job) in outcome.jobs.iter().zip(0..) {
        let kind = record.job.kind as usize;
        // A job is also lost with the message that hands it over.
        let is_stuck =
            record.state == JobState::Waiting || record.state == JobState::Lost && !has_crashes;
        let Some(refusal) = outcome.refusals.get(kind).and_then(Option::as_ref) else {
            continue;
        };
        if !is_stuck || refusal.held.is_some() {
            continue;
        }
        if stalled.contains(&job) {
            let reason = by_kind.entry(kind).or_insert_with(|| stranded(refusal));
            outcome.own_refusals.insert(job, Arc::clone(reason));
        } else {
            waits.insert(kind);
        }
    }
    // Other jobs may queue behind a stranded one, or have a scheduler that never heard of a node.
    for kind in waits {
        let refusal = &mut outcome.refusals[kind];
        *refusal = refusal.take().map(|it| it.with_open_nodes(BESIDE_LOSSES));
    }
}

/// The reason for a stranded job, of a kind with this refusal.
fn stranded(refusal: &Refusal) -> Arc<Refusal> {
    let mut obstacles = refusal.obstacles.iter();
    let would_fit =
        refusal.full_link.is_none() && obstacles.any(|(it, _)| it.filter == Filter::Passed);
    let reason = if would_fit {
        STRANDED.to_owned()
    } else {
        format!("{STRANDED}; at the end it would not fit either: {refusal}")
    };
    Arc::new(Refusal {
        held: Some(reason),
        ..refusal.clone()
    })
}
