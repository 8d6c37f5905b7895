//! Where the jobs of entities enter.

use crate::mobility::{Entity, Mobility, MobilityOutcome};
use huddle_problem::model::Container;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, below, draw};
use huddle_problem::workload::{Job, Workload};

/// Random entities are sampled so often until one is there. After that, all that are there are
/// listed.
const DRAWS: u64 = 64;

/// The jobs of a run, each at the cluster head that its entity is attached to. An entity without a
/// cluster head keeps its jobs until it has one; jobs that it still has at the end are the second
/// result. A job that follows its entity ends at a handover, and the rest of it arrives at the new
/// cluster head as a job of its own. Jobs that are `running` from the start belong to no entity.
/// Jobs from `limit` on are not counted in the second result.
pub fn enter(
    workload: &Workload,
    container: &Container,
    (mobility, outcome): (&Mobility, &MobilityOutcome),
    run_seed: u64,
    limit: Nanos,
) -> (Vec<Job>, usize) {
    let seed = workload.seed.unwrap_or(run_seed);
    let mut jobs = Vec::new();
    let mut kept = 0;
    let mut running: Vec<_> = workload
        .kinds
        .iter()
        .map(|kind| kind.running.iter())
        .collect();
    for (number, job) in workload.jobs(container, run_seed).into_iter().enumerate() {
        if job.arrives == 0 && running[job.kind as usize].next().is_some() {
            jobs.push(job);
            continue;
        }
        let entity = entity_at(&mobility.entities, job.arrives, seed, number as u64);
        let terms = entity
            .and_then(|entity| outcome.attachments.get(entity))
            .map(Vec::as_slice)
            .unwrap_or_default();
        let next = terms.partition_point(|term| term.to <= job.arrives);
        let mut terms = terms[next..].iter().peekable();
        let Some(term) = terms.next() else {
            kept += usize::from(job.arrives < limit);
            continue;
        };
        let mut leg = Job {
            arrives: job.arrives.max(term.from),
            entry: term.head,
            ..job
        };
        while let Some(term) = terms.next_if(|_| mobility.jobs_follow) {
            let ran = term.from - leg.arrives;
            if leg.runs.is_some_and(|runs| runs <= ran) {
                break;
            }
            if term.head == leg.entry {
                continue;
            }
            jobs.push(Job {
                runs: Some(ran),
                ..leg
            });
            let left = leg.runs.map(|runs| runs - ran);
            let estimate = leg.estimate.map(|all| {
                if all == Nanos::MAX {
                    all
                } else {
                    all.saturating_sub(ran)
                }
            });
            leg = Job {
                arrives: term.from,
                runs: left,
                estimate,
                entry: term.head,
                ..leg
            };
        }
        jobs.push(leg);
    }
    jobs.order_by_key(|job| job.arrives);
    (jobs, kept)
}

/// An entity that is on its way at a time, all equally likely; `None` if there is none.
fn entity_at(entities: &[Entity], at: Nanos, seed: u64, job: u64) -> Option<usize> {
    let drawn = (0..DRAWS).map(|number| {
        below(
            entities.len() as u64,
            draw(seed, Purpose::Submitter, job, number),
        ) as usize
    });
    let mut drawn = drawn.filter(|entity| {
        entities
            .get(*entity)
            .is_some_and(|entity| entity.is_present(at))
    });
    drawn.next().or_else(|| {
        let there: Vec<usize> = (0..entities.len())
            .filter(|entity| entities[*entity].is_present(at))
            .collect();
        let bits = draw(seed, Purpose::Submitter, job, DRAWS);
        there
            .get(below(there.len().max(1) as u64, bits) as usize)
            .copied()
    })
}
