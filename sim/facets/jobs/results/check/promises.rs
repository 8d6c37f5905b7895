//! What `contract_net` promises beyond other strategies. Each function checks one sentence of
//! `docs/explanation/guarantees.md`, with the times that it names.

use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::{Nanos, Transport};
use huddle_problem::workload::Place;
use huddle_problem::workload::outcome::{Execution, JobState, Reservation};
use huddle_problem::workload::refusal::Filter;
use huddle_runtime::timing::lease;
use itertools::Itertools;

use super::{Checker, ms};
use crate::invariant::Status;
use crate::jobs::results::disruption::used_reservations;

/// For so many leases, nodes remember that a job has finished.
const LEASES_OF_MEMORY: u64 = 360;

/// A run of `contract_net` under the reliable transport, with faults.
pub(super) struct Promises<'a> {
    checker: &'a Checker<'a>,
    timeline: &'a FaultTimeline,
    lease: Nanos,
}

impl<'a> Checker<'a> {
    fn has_auctions(&self) -> bool {
        self.run.protocol.promises_recovery && self.plan.clients().is_none()
    }

    /// Whether messages may be lost, or wait in queues. Records do not show when that happens.
    pub(super) fn has_unreliable_links(&self) -> bool {
        let network = &self.plan.network;
        network.impairment.worst_loss() > 0.0
            || network.impairment.min_bandwidth().is_some()
            || network.has_processing()
    }

    /// `None` if the promises do not apply to this run, or no fault puts them to the test.
    pub(super) fn promises(&'a self) -> Option<Promises<'a>> {
        let timeline = self.network.schedule?;
        let applies = self.has_auctions() && self.plan.transport() == Transport::Reliable;
        applies.then(|| Promises {
            checker: self,
            timeline,
            lease: lease(self.run),
        })
    }

    /// If all faults have ended and the run has ended by itself, no job of one task waits while a
    /// node would take it.
    pub(super) fn none_is_stranded(&self, is_complete: bool) -> Status {
        let container = self.network.container;
        let has_lasting_outage = self.network.schedule.is_some_and(|timeline| {
            has_outage(
                self,
                timeline,
                FaultTimeline::END,
                FaultTimeline::END,
                &|_| true,
            )
        });
        if !self.has_auctions() || !is_complete || has_lasting_outage {
            return Status::NotApplicable;
        }
        let mut status = Status::Holds;
        let jobs = self.outcome.jobs.iter().enumerate();
        let waiting =
            jobs.filter(|(_, record)| record.state == JobState::Waiting && !record.is_priced_out());
        for (job, record) in waiting.unique_by(|(_, record)| record.job.kind) {
            let nearest = self.outcome.refusal(job).into_iter();
            let mut nearest = nearest.flat_map(|refusal| &refusal.nearest);
            let open = nearest.find(|it| it.obstacle.filter == Filter::Passed);
            let Some(open) = open.filter(|_| self.kind(job as u32).demands.len() == 1) else {
                continue;
            };
            let widest = self
                .run
                .protocol
                .reach
                .map_or(u32::MAX, |it| it.widest.into());
            let around = container.by_hops(open.node, |_| true);
            if around.filter(|(_, hops)| *hops <= widest).count() < container.len() {
                status = Status::NotChecked(
                    "a job waits, and a node with free capacity may be beyond its widest search",
                );
            } else if self.run.protocol.deadline.is_some() {
                status = Status::NotChecked(
                    "a job waits beside free capacity, possibly because bids missed the deadline",
                );
            } else if self.has_unreliable_links() {
                status = Status::NotChecked(
                    "a job waits beside free capacity, possibly because messages were lost or late",
                );
            } else {
                let kind = &self.workload.kinds[record.job.kind as usize].name;
                let node = self.name(open.node);
                return Status::Violated(format!(
                    "job {job} ({kind}) waits at the end, although {node} would take it"
                ));
            }
        }
        status
    }
}

/// Whether any link, or a node that counts, is down at some time from `from` to `to`.
fn has_outage(
    checker: &Checker,
    timeline: &FaultTimeline,
    from: Nanos,
    to: Nanos,
    counts: &dyn Fn(ContainerId) -> bool,
) -> bool {
    let container = checker.network.container;
    container.nodes().any(|node| {
        let mut links = container.links(node);
        counts(node) && timeline.is_down_during(node, from, to)
            || links.any(|link| timeline.is_cut(container, link, from, to))
    })
}

impl Promises<'_> {
    /// The quorum that the protocol has declared for a node.
    fn members(&self, node: ContainerId) -> &[ContainerId] {
        &self.checker.run.protocol.quorums[node.index()]
    }

    /// Whether one node reaches another one all the time from `from` to `to`.
    fn stays_in_reach(
        &self,
        node: ContainerId,
        other: ContainerId,
        from: Nanos,
        to: Nanos,
    ) -> bool {
        let container = self.checker.network.container;
        let steps = self.timeline.steps().iter().map(|step| step.at);
        let changes = steps.chain(self.timeline.link_changes().into_keys());
        let moments = changes.filter(|at| (from..=to).contains(at));
        !self.timeline.is_down_during(other, from, to)
            && moments.chain([from]).all(|at| {
                let works = |link| self.timeline.carries(container, link, at);
                container.by_hops(node, works).any(|(it, _)| it == other)
            })
    }

    /// The copies of jobs of one task that were stopped before the job had finished. The records of
    /// jobs do not have them all, since they follow only the copy that started last.
    pub(super) fn stopped_copies(&self) -> impl Iterator<Item = Execution> {
        let outcome = self.checker.outcome;
        outcome.reservations.iter().filter_map(|reservation| {
            let record = &outcome.jobs[reservation.job as usize];
            let ended = reservation.to.filter(|to| *to < Nanos::MAX)?;
            let has_finished =
                record.state == JobState::Finished && record.ended.is_some_and(|at| at <= ended);
            let has_one_task = self.checker.kind(reservation.job).demands.len() == 1;
            let place = Place {
                node: reservation.node,
                held: reservation.tasks.first()?.1.clone(),
            };
            (has_one_task && !has_finished).then(|| Execution {
                job: reservation.job,
                started: reservation.from,
                ended,
                places: vec![place],
                ..Execution::default()
            })
        })
    }

    /// Whether a job of one task may stop although nothing has happened to its node. `copies` are
    /// all its reservations.
    pub(super) fn may_stop(&self, execution: &Execution, copies: &[&Reservation]) -> bool {
        let node = execution.places[0].node;
        if !self.checker.kind(execution.job).at_most_once {
            let is_older = |copy: &&Reservation| {
                copy.node != node
                    && copy.from <= execution.started
                    && self.may_seem_to_run(copy, execution)
            };
            return !self.checker.network.is_settled(execution.ended)
                && copies.iter().any(is_older);
        }
        let from = execution.ended.saturating_sub(2 * self.lease);
        let members = self.members(node);
        let is_steady =
            |member: &&ContainerId| self.stays_in_reach(node, **member, from, execution.ended);
        members.iter().filter(is_steady).count() * 2 <= members.len()
    }

    /// Whether a copy ran beside an execution, or the news that it had stopped before may not have
    /// spread by the end of that execution.
    fn may_seem_to_run(&self, copy: &Reservation, execution: &Execution) -> bool {
        let Some(stopped) = copy.to.filter(|to| *to < execution.started) else {
            return true;
        };
        let known_at = stopped.saturating_add(2 * self.lease);
        let is_other = |node| node != copy.node;
        execution.ended <= known_at
            || has_outage(self.checker, self.timeline, stopped, known_at, &is_other)
    }

    /// Whether a job that arrived at a moment may be lost when the node that holds it goes down.
    pub(super) fn may_lose(&self, node: ContainerId, at: Nanos, arrived: Nanos) -> bool {
        let container = self.checker.network.container;
        // A neighbour hears the next regular heartbeat after it is back, unless that gets lost.
        let to_catch_up = if self.checker.has_unreliable_links() {
            2 * self.lease
        } else {
            self.lease / 2
        };
        let from = at.saturating_sub(to_catch_up);
        let to = at.saturating_add(2 * self.lease);
        let has_steady_neighbour = container.links(node).any(|link| {
            !self
                .timeline
                .is_down_during(container.target(link), from, to)
                && !self.timeline.is_cut(container, link, from, to)
        });
        let is_known_outside = arrived.saturating_add(self.lease) <= at;
        !(has_steady_neighbour || is_known_outside && self.only_its_zone_fails(node, at))
    }

    /// Whether all nodes of the zone of a node go down at a moment, others are left, and nothing
    /// else is down within two leases.
    fn only_its_zone_fails(&self, node: ContainerId, at: Nanos) -> bool {
        let checker = self.checker;
        let container = checker.network.container;
        let attribute = checker.workload.guarded_over(container);
        let Some(zone) = container.attribute(node, attribute) else {
            return false;
        };
        let is_inside = |node| container.attribute(node, attribute) == Some(zone);
        let from = at.saturating_sub(2 * self.lease);
        let to = at.saturating_add(2 * self.lease);
        let fails_then = |node| {
            let before = at.saturating_sub(1);
            self.timeline.is_down(node, at) && !self.timeline.is_down_during(node, from, before)
        };
        let mut connected = container.by_hops(node, |_| true);
        container
            .nodes()
            .filter(|it| is_inside(*it))
            .all(fails_then)
            && connected.any(|(other, _)| !is_inside(other))
            && !has_outage(checker, self.timeline, from, to, &|it| !is_inside(it))
    }

    /// A job that may run at most once does not start again after it has finished, unless its end
    /// was not confirmed or is forgotten.
    pub(super) fn finishes_once(&self) -> Status {
        let checker = self.checker;
        let mut status = Status::Holds;
        let used = used_reservations(checker.workload, checker.outcome);
        let again = used.filter_map(|it| {
            let record = &checker.outcome.jobs[it.job as usize];
            let ended = record.ended.filter(|ended| *ended < it.from)?;
            let is_once = record.state == JobState::Finished && checker.kind(it.job).at_most_once;
            is_once.then_some((it.job, &record.places, ended, it.from))
        });
        for (job, places, ended, at) in again.unique_by(|(job, ..)| *job) {
            if self.may_be_unconfirmed(places, ended) || self.may_be_forgotten(places, ended, at) {
                continue;
            }
            if !checker.has_unreliable_links() {
                return Status::Violated(format!(
                    "at {} ms, job {job} starts again, although it has finished",
                    ms(at)
                ));
            }
            status = Status::NotChecked(
                "a finished job started again, possibly because messages were lost or late",
            );
        }
        status
    }

    /// Whether the news of the end of a job may have missed its quorum, or one of several nodes may
    /// not have confirmed that it kept its task.
    fn may_be_unconfirmed(&self, places: &[Place], ended: Nanos) -> bool {
        let checker = self.checker;
        let from = ended.saturating_sub(self.lease);
        let to = ended.saturating_add(checker.network.moment);
        let is_resized = |(at, node, _): &(Nanos, ContainerId, _)| {
            (ended..=to).contains(at) && places.iter().any(|place| place.node == *node)
        };
        has_outage(checker, self.timeline, from, to, &|_| true)
            || places.len() > 1 && checker.outcome.amounts.iter().any(is_resized)
    }

    /// Whether most of the quorum of a job may have forgotten its end by a later moment.
    fn may_be_forgotten(&self, places: &[Place], ended: Nanos, later: Nanos) -> bool {
        let Some(holder) = places.iter().map(|place| place.node).min() else {
            return false;
        };
        let has_forgotten = |member: &&ContainerId| {
            self.timeline.steps().iter().any(|it| {
                it.node == **member
                    && it.step == Step::Up { memory: false }
                    && (ended..=later).contains(&it.at)
            })
        };
        let members = self.members(holder);
        later - ended >= self.lease.saturating_mul(LEASES_OF_MEMORY)
            || members.iter().filter(has_forgotten).count() * 2 > members.len()
    }
}
