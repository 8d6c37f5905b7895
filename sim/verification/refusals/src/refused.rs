//! Gives each refused job the reason of its own moment. Jobs of one kind may have lacked different
//! things: one a resource, and a later one a node that was down.

use std::collections::HashMap;
use std::sync::Arc;

use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use itertools::Itertools;

use crate::kinds::{open_at_refusal, unheard};
use crate::moment::Moment;

/// The most steps for all these reasons, since each run of a study pays for them. A step is a look
/// at another job. In a run that needs more, jobs share the reason of their kind.
const MAX_STEPS: usize = 300_000;

/// The steps for a look at a node.
const STEPS_PER_NODE: usize = 5;

/// Adds the reasons of the jobs that were refused at another moment than that of their kind.
pub fn explain(run: &Run, outcome: &mut JobsOutcome) {
    let plan = &run.plan;
    let workload = plan.workload().expect("the plan has a workload");
    let needs_own = |record: &JobRecord| {
        let kind = record.job.kind as usize;
        let shared = outcome.refusals.get(kind).and_then(Option::as_ref);
        record.state == JobState::NoCapacity
            && !workload.kinds[kind].needs_links()
            && shared
                .is_some_and(|it| it.held.is_none() && !it.is_undecided && it.at != record.ended)
    };
    let jobs = outcome.jobs.iter().positions(needs_own).collect_vec();
    let tasks = |job: &usize| {
        workload.kinds[outcome.jobs[*job].job.kind as usize]
            .demands
            .len()
    };
    let nodes = STEPS_PER_NODE * plan.instance.container.len();
    let steps = jobs
        .iter()
        .map(|job| outcome.jobs.len() + nodes * tasks(job));
    // Clients ask again and again for the same.
    if jobs.is_empty() || outcome.are_on_demand || steps.sum::<usize>() > MAX_STEPS {
        return;
    }

    let workload = &workload.with_counts();
    let open = open_at_refusal(run, unheard(run));
    let mut scorers = HashMap::new();
    let mut reasons = Vec::new();
    for job in jobs {
        let moment = Moment::before(job, outcome, run, workload);
        let scorer = scorers
            .entry(Arc::as_ptr(moment.problem))
            .or_insert_with(|| workload.scorer(&moment.problem.container, plan, run.seed));
        let refusal = moment.refusal(scorer);
        let refusal = if tasks(&job) > 1 {
            refusal.with_open_nodes(
                "with capacity for a task, but no placement of all tasks was found",
            )
        } else if run.protocol.is_oracle {
            refusal.with_open_nodes("with capacity, but ruled out by conditions")
        } else {
            refusal.with_open_nodes(&open)
        };
        reasons.push((job as u32, Arc::new(refusal)));
    }
    outcome.own_refusals.extend(reasons);
}
