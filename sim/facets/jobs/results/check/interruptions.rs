//! A running job is only interrupted for a reason.

use huddle_problem::model::{Composition, Enforce};
use huddle_problem::workload::outcome::{Execution, JobsOutcome, Reservation};
use huddle_problem::workload::{Relation, Workload};
use itertools::Itertools;

use super::neighbours::Neighbours;
use super::promises::Promises;
use super::{Checker, PATIENCE, ms};
use crate::invariant::Status;

impl Checker<'_> {
    pub(super) fn stays_put(&self) -> Status {
        if let Some(node) = self.node_with_wrong_quorum() {
            let name = self.name(node);
            return Status::Violated(format!("the quorum of {name} is not the promised one"));
        }
        let mut status = Status::Holds;
        let by_job = self
            .outcome
            .reservations
            .iter()
            .into_group_map_by(|reservation| reservation.job);
        let promises = self.promises();
        let promises_for = |job| {
            let has_one_task = self.kind(job).demands.len() == 1;
            promises.as_ref().filter(|_| has_one_task)
        };
        let stopped = promises.iter().flat_map(Promises::stopped_copies);
        let stopped = stopped.collect_vec();
        let interrupted = self.outcome.interrupted.iter();
        let others = interrupted.filter(|execution| promises_for(execution.job).is_none());
        for execution @ &Execution {
            job,
            ended,
            ref places,
            ..
        } in others.chain(&stopped)
        {
            let kind = self.kind(job);
            let nodes = places.iter().map(|place| place.node).collect_vec();
            let since = ended.saturating_sub(self.network.patience);
            let is_resized =
                |(at, node, _): &(_, _, _)| nodes.contains(node) && (since..=ended).contains(at);
            let mut elsewhere = by_job
                .get(&job)
                .into_iter()
                .flatten()
                .filter(|it| !nodes.contains(&it.node));
            let has_copy =
                elsewhere.any(|it| it.from <= ended && it.to.is_none_or(|to| to >= since));
            // Jobs of clients, tasks on several nodes, quorum leases, and jobs that exclude
            // each other need others, who may be out of reach. So does every job under a scheduler
            // on a node, which evicts what it does not hear of.
            let is_of_client = self.plan.clients().is_some();
            let has_leases = is_of_client || kind.demands.len() > 1 || kind.at_most_once;
            let needs_others = has_leases || self.has_servers() || !kind.relations.is_empty();
            let has_reason = nodes.iter().any(|node| self.network.was_down(*node, ended))
                || self.outcome.amounts.iter().any(is_resized)
                || is_preempted_by_priority(
                    self.workload,
                    self.outcome,
                    &self.reservations,
                    execution,
                )
                || self.has_lost_disks(ended)
                || match promises_for(job) {
                    Some(promises) => promises.may_stop(execution, &by_job[&job]),
                    None => !self.network.is_settled(ended) && (needs_others || has_copy),
                }
                || self.is_separated(execution);
            if has_reason {
                continue;
            }
            let has_losses = self.plan.network.impairment.worst_loss() > 0.0;
            if has_losses && (has_leases || has_copy || self.has_servers())
                || has_leases && self.has_unreliable_links()
            {
                // Lost renewals or heartbeats can end a job at any time, and leave no record.
                status = Status::NotChecked(
                    "a job was interrupted, possibly because messages were lost or late",
                );
            } else {
                return Status::Violated(format!(
                    "at {} ms, job {job} is interrupted for no reason",
                    ms(ended)
                ));
            }
        }
        status
    }

    /// Whether an execution ended on a node where it violates anti-affinity, which an outage can
    /// cause. The job moves only once there is capacity elsewhere, which may be much later.
    fn is_separated(&self, execution: &Execution) -> bool {
        use Composition::{AtMost, Diff, Nshare};
        let kind = self.kind(execution.job);
        let number = self.outcome.jobs[execution.job as usize].job.kind;
        let others = |kinds: &[u32]| {
            // Another one may have ended while the order to move was in flight.
            let since = execution.ended.saturating_sub(self.network.patience);
            let runs = |it: &Reservation| {
                it.job != execution.job
                    && it.from <= execution.ended
                    && it.to.is_none_or(|to| to > since)
            };
            let is_counted =
                |it: &Reservation| kinds.contains(&self.outcome.jobs[it.job as usize].job.kind);
            self.reservations
                .iter()
                .filter(|it| runs(it) && is_counted(it))
                .map(|it| it.node)
                .collect()
        };
        let view = Neighbours {
            container: self.network.container_at(execution.ended),
            kinds: &self.workload.kinds,
            number,
            node: execution.places[0].node,
            others: &others,
            overtaking: &|_| Vec::new(),
            uncertain: &|_| Vec::new(),
            in_reach: None,
            is_down: &|_| false,
        };
        let keeps_away = |it: &&Relation| {
            it.enforce == Enforce::Hard
                && matches!(it.composition, Diff | Nshare(_) | AtMost { .. })
        };
        let was_settled = self
            .network
            .settled
            .iter()
            .any(|(from, to)| *from <= execution.started && execution.ended < *to);
        !was_settled
            && kind
                .relations
                .iter()
                .filter(keeps_away)
                .any(|relation| !view.allows(relation, &[]))
    }
}

/// Whether a job of a higher priority got a reservation on a node of an execution when that ended.
/// `all` are the reservations, in time order.
fn is_preempted_by_priority(
    workload: &Workload,
    outcome: &JobsOutcome,
    all: &[Reservation],
    execution: &Execution,
) -> bool {
    let priority = |job: u32| workload.kinds[outcome.jobs[job as usize].job.kind as usize].priority;
    let is_higher = |other: &Reservation| {
        priority(other.job) > priority(execution.job)
            && execution
                .places
                .iter()
                .any(|place| place.node == other.node)
    };
    let later = &all[all.partition_point(|it| it.from < execution.ended)..];
    workload.has_priorities()
        && later
            .iter()
            .take_while(|it| it.from <= execution.ended + PATIENCE)
            .any(is_higher)
}
