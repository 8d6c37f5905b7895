//! The invariants of a run of jobs. The checks look only at the records of the run and at the
//! capacities of nodes, and share no code with any scheduler.
//!
//! | invariant | applies | what holds |
//! |---|---|---|
//! | `not_oversubscribed` | always | the tasks on a node never need more than its capacity, unit by unit |
//! | `one_state` | always | every job ends in one state, and its times and nodes fit that state |
//! | `starts_within_patience` | if jobs have a patience | no job starts for the first time after its patience has ended |
//! | `nothing_leaks` | always | at the end, exactly what running jobs hold is allocated; beyond a partition that never heals, a job may have another copy |
//! | `placed_whole` | if nodes report reservations | when a job starts, each of its tasks has a reservation |
//! | `never_twice` | if nodes report reservations, or nothing fails | once the cluster has settled after a fault, no task is reserved on two nodes, and a task of an at-most-once job never is; reservations of failed attempts do not count. If nothing fails, no job starts after it has finished; under `contract_net`, an at-most-once job only does if its end was not confirmed or is forgotten |
//! | `stays_put` | always | a running job is interrupted only if a node of it fails or shrinks, if it is preempted, if another copy runs, or if nodes that it depends on may be unreachable. Under `contract_net`, a job of one task stops only for an older copy, or without a majority of its quorum |
//! | `none_is_lost` | except under the oracle with faults | a running or waiting job is lost only with most of the nodes that knew it; under `contract_net`, only if its node has no neighbour that stays up, and not with its zone alone |
//! | `none_is_stranded` | under `contract_net`, if all faults have ended and the run has ended by itself | no job of one task waits while a node would take it |
//! | `fits_others` | with hard conditions between jobs | a job starts only where these allow it, unless the cluster has not settled after a fault |
//! | `links_not_oversubscribed` | if jobs need links | the paths over a link never need more than it has |
//! | `paths_valid` | if jobs need links | when a job starts, each edge that needs a path has one between its hosts, within its limit on latency, and reserved |
//! | `links_released` | if nodes reserve links | at the end, only the paths of running jobs hold links; beyond a partition that never heals, a job may have another copy |
//! | `leaves_failed_links` | if jobs need links, and something fails | no job stays on a link that is down, or leads to a node that is down, for more than two leases; under the oracle, not at all |
//!
//! Nodes report their reservations in runs with faults, except under the oracle `central`. A check
//! that must skip part of what its invariant covers still reports violations in the rest, but
//! otherwise says "not checked", never "holds".

mod capacity;
mod conditions;
mod copies;
mod interruptions;
mod links;
mod losses;
mod neighbours;
mod network;
mod promises;
mod quorums;

use std::borrow::Cow;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::{Nanos, Plan, SECOND};
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome, Reservation};
use huddle_problem::workload::{Kind, Workload};
use huddle_record::InvariantSummary;

use self::network::Network;
use crate::invariant::{self, Status};

/// The verdicts on all invariants that apply to a run. `quiet_for` is how long after its end
/// nothing is known to have happened to jobs. It is complete if no limit has ended it.
pub fn invariants(
    run: &Run,
    outcome: &JobsOutcome,
    quiet_for: Nanos,
    is_complete: bool,
) -> Vec<InvariantSummary> {
    let plan = &run.plan;
    let workload = super::workload(plan);
    let network = Network::new(run);
    // Releases may still be in flight, and a partitioned node keeps a reservation until its lease
    // expires.
    let is_at_rest = quiet_for >= SECOND + network.patience;
    let checker = Checker {
        run,
        plan,
        workload,
        outcome,
        reservations: outcome.all_reservations(),
        network,
    };
    let cut_at = if is_at_rest {
        Nanos::MAX
    } else {
        outcome.ended_at
    };
    let if_promised = |status| if_promised(plan, status);
    invariant::summarise([
        ("not_oversubscribed", checker.not_oversubscribed()),
        ("one_state", one_state(&outcome.jobs)),
        (
            "starts_within_patience",
            starts_within_patience(workload, outcome),
        ),
        (
            "nothing_leaks",
            if_promised(checker.nothing_leaks(is_at_rest)),
        ),
        ("placed_whole", checker.placed_whole()),
        ("never_twice", if_promised(checker.never_twice(cut_at))),
        ("stays_put", checker.stays_put()),
        ("none_is_lost", if_promised(checker.none_is_lost())),
        (
            "none_is_stranded",
            if_promised(checker.none_is_stranded(is_complete)),
        ),
        ("fits_others", if_promised(checker.fits_others(cut_at))),
        (
            "links_not_oversubscribed",
            checker.links_not_oversubscribed(),
        ),
        ("paths_valid", checker.paths_valid()),
        (
            "links_released",
            if_promised(checker.links_released(is_at_rest)),
        ),
        ("leaves_failed_links", checker.leaves_failed_links()),
    ])
}

/// The verdict on an invariant that needs every message to arrive once, or a transport that makes up
/// for it.
pub fn if_promised(plan: &Plan, status: Status) -> Status {
    let is_unprotected = plan.has_unrepaired_faults();
    match status {
        Status::Violated(_) if is_unprotected => Status::NotChecked(
            "it does not hold in this run, but the raw transport does not promise it under faults",
        ),
        status => status,
    }
}

/// The time within which the entry of a job detects that its node is gone.
pub fn detection_time(run: &Run) -> Nanos {
    Network::new(run).patience
}

/// A time in whole milliseconds, for messages.
fn ms(time: Nanos) -> u64 {
    time / 1_000_000
}

struct Checker<'a> {
    run: &'a Run,
    plan: &'a Plan,
    workload: &'a Workload,
    outcome: &'a JobsOutcome,
    reservations: Cow<'a, [Reservation]>,
    network: Network<'a>,
}

impl Checker<'_> {
    fn name(&self, node: ContainerId) -> &str {
        self.plan.instance.container.name(node)
    }

    fn kind(&self, job: u32) -> &Kind {
        &self.workload.kinds[self.outcome.jobs[job as usize].job.kind as usize]
    }

    fn has_servers(&self) -> bool {
        self.run.protocol.has_servers()
    }
}

/// Within this time after a job was preempted, the preempting job starts.
const PATIENCE: Nanos = SECOND;

fn starts_within_patience(workload: &Workload, outcome: &JobsOutcome) -> Status {
    if !workload.has_patience() {
        return Status::NotApplicable;
    }
    let starts = super::first_starts(outcome).into_iter();
    for (number, (started, record)) in starts.zip(&outcome.jobs).enumerate() {
        if let (Some(started), Some(last)) = (started, record.job.start_by())
            && started > last
        {
            return Status::Violated(format!(
                "job {number} starts at {} ms, although its patience has ended at {} ms",
                ms(started),
                ms(last)
            ));
        }
    }
    Status::Holds
}

fn one_state(jobs: &[JobRecord]) -> Status {
    for (
        number,
        JobRecord {
            job,
            state,
            started,
            ended,
            places,
            ..
        },
    ) in jobs.iter().enumerate()
    {
        let fits = match (state, started, ended) {
            (JobState::Finished, Some(from), Some(to)) => {
                !places.is_empty() && job.runs.is_some_and(|runs| from + runs == *to)
            }
            (JobState::Running, Some(_), None) => !places.is_empty(),
            (JobState::Finished | JobState::Running, ..) => false,
            _ => started.is_none(),
        };
        if !fits {
            return Status::Violated(format!(
                "job {number} is {}, but its times are those of another state",
                state.name()
            ));
        }
    }
    Status::Holds
}

#[cfg(test)]
mod tests;
