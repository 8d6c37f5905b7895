//! A Job of Kubernetes that loses more pods than it has retries fails, and ends all its other pods.
//!
//! ```text
//! node a (lost)   train-0  web        web takes the place of train-1,
//! node b          train-1             which ends together with train-0
//! ```
//!
//! The scheduler knows nothing of retries. So a plan is run again, in which the pods of such Jobs
//! end when the nodes are lost.

use std::collections::{BTreeMap, BTreeSet};

use crate::directory::Owner;
use huddle_problem::workload::Job;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::refusal::Refusal;
use itertools::Itertools;

use super::{CHANGE, Cluster, Error, Variant};

/// The kinds of Jobs that fail, each with the reason why its pods do not run.
type Failed = BTreeMap<usize, String>;

/// Simulates a variant again until no more Jobs fail. Their pods are [`JobState::Lost`] if they ran
/// before the change.
pub(super) fn with_failing_jobs(
    cluster: &Cluster,
    variant: &Variant,
    mut outcome: JobsOutcome,
) -> Result<JobsOutcome, Error> {
    let lost = variant
        .lost
        .iter()
        .map(|node| cluster.container().name(*node))
        .collect_vec();
    if lost.is_empty()
        || cluster
            .directory
            .owners
            .values()
            .all(|owner| owner.retries.is_none())
    {
        return Ok(outcome);
    }
    let executions = outcome
        .executions()
        .filter(|execution| execution.started < CHANGE && execution.ended >= CHANGE);
    let ran = executions
        .map(|execution| execution.job as usize)
        .collect::<BTreeSet<_>>();
    let mut failed = Failed::new();
    while let Some(more) = failing(cluster, &outcome, &lost, &failed) {
        failed.extend(more);
        let mut plan = cluster.plan(variant);
        let workload = plan.workload_mut();
        for (kind, why) in &failed {
            workload.kinds[*kind].held = Some(why.as_str().into());
        }
        let end = |job: &Job| Job {
            runs: failed.contains_key(&(job.kind as usize)).then_some(CHANGE),
            ..*job
        };
        workload.generated = workload
            .generated
            .as_ref()
            .map(|jobs| jobs.iter().map(end).collect());
        outcome = cluster.simulate(&plan, variant.order)?;
        // Pods that these Jobs had yet to start now never do. Others that take their capacity
        // before the change still count as waiting.
        outcome.interrupted.retain(|execution| {
            execution.started >= CHANGE || ran.contains(&(execution.job as usize))
        });
    }
    for job in ran {
        let kind = outcome.jobs[job].job.kind as usize;
        if let Some(why) = failed.get(&kind) {
            outcome.jobs[job].state = JobState::Lost;
            outcome.refusals[kind] = Some(Refusal {
                held: Some(why.clone()),
                ..Refusal::default()
            });
        }
    }
    Ok(outcome)
}

/// The next Jobs that fail, if any do. These are the ones that lose too many pods with their nodes,
/// or else the most important ones that are preempted too often: the capacity that they release may
/// spare the others.
fn failing(
    cluster: &Cluster,
    outcome: &JobsOutcome,
    lost: &[&str],
    failed: &Failed,
) -> Option<Failed> {
    let kinds = &cluster.workload().kinds;
    let may_fail =
        |kind: &usize| cluster.owner(*kind).retries.is_some() && !failed.contains_key(kind);
    let executions = outcome
        .interrupted
        .iter()
        .filter(|execution| execution.ended >= CHANGE);
    let losses = executions.map(|execution| {
        (
            outcome.jobs[execution.job as usize].job.kind as usize,
            execution.is_preempted,
        )
    });
    let losses = losses.filter(|(kind, _)| may_fail(kind));
    let losses = losses
        .map(|(kind, is_preempted)| (cluster.owner(kind).to_string(), is_preempted))
        .into_group_map();
    let is_stranded = |owner: &Owner| {
        owner
            .stranded
            .iter()
            .any(|(_, node)| lost.contains(&&**node))
    };
    let stranded = (0..kinds.len())
        .map(|kind| cluster.owner(kind))
        .filter(|it| is_stranded(it))
        .collect_vec();
    let mut by_nodes = Vec::new();
    let mut by_preemption = Vec::new();
    for kind in (0..kinds.len()).filter(may_fail) {
        let owner @ Owner {
            retries: Some(retries),
            ..
        } = cluster.owner(kind)
        else {
            continue;
        };
        let losses = losses
            .get(&owner.to_string())
            .map_or(&[][..], Vec::as_slice);
        let with_nodes = losses.iter().filter(|is_preempted| !**is_preempted).count();
        let is_hit = with_nodes > 0 || stranded.iter().any(|other| other.is(owner));
        if is_hit && retries.is_exceeded(with_nodes) {
            by_nodes.push((kind, format!("stops for good: {retries}")));
        } else if !losses.is_empty() && retries.is_exceeded(losses.len()) {
            by_preemption.push((
                kind,
                format!(
                    "stops for good: pods of a higher priority preempt some of its pods, and \
                     {retries}"
                ),
            ));
        }
    }
    let by_preemption = by_preemption
        .into_iter()
        .max_set_by_key(|(kind, _)| kinds[*kind].priority);
    [by_nodes, by_preemption]
        .into_iter()
        .find(|next| !next.is_empty())
        .map(Failed::from_iter)
}
