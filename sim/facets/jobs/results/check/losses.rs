//! A job is only lost with the nodes that knew it.

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::{Execution, JobState};
use huddle_problem::workload::{Job, Place};
use itertools::Itertools;

use super::{Checker, ms};
use crate::invariant::Status;

impl Checker<'_> {
    pub(super) fn none_is_lost(&self) -> Status {
        if let Some(clients) = self.plan.clients() {
            return Status::NotChecked(clients.why_unchecked);
        }
        if self.outcome.reservations.is_empty() && self.network.schedule.is_some() {
            // The oracle forgets nothing. For it, a job is lost if no other node has capacity.
            return if self.run.protocol.is_oracle {
                Status::NotApplicable
            } else {
                Status::NotChecked("no node reported a reservation")
            };
        }
        if self.has_lost_disks(Nanos::MAX) {
            return Status::NotChecked("most servers lost their disks, so any job may be lost");
        }
        let executions = self
            .outcome
            .interrupted
            .iter()
            .into_group_map_by(|execution| execution.job);
        let promises = self.promises();
        let waits = self
            .outcome
            .forgotten
            .iter()
            .map(|&(job, node, at)| (job, (node, at)))
            .into_group_map();
        for (record, job) in self.outcome.jobs.iter().zip(0..) {
            // The lowest node looks after a job that runs.
            let holder = |execution: &&Execution| {
                Some((
                    execution.places.iter().map(|place| place.node).min()?,
                    execution.ended,
                ))
            };
            let Job { entry, arrives, .. } = record.job;
            if record.job.patience.is_some() && self.may_have_started_unheard(executions.get(&job))
            {
                continue;
            }
            let mut losses = waits.get(&job).cloned().unwrap_or_default();
            match record.state {
                JobState::Lost => losses.extend(
                    executions
                        .get(&job)
                        .into_iter()
                        .flatten()
                        .max_by_key(|it| it.ended)
                        .and_then(holder),
                ),
                JobState::EntryDown if !self.network.fails_soon(entry, arrives) => {
                    losses.extend(
                        self.network
                            .stops(entry)
                            .filter(|at| *at > arrives)
                            .map(|at| (entry, at)),
                    );
                }
                _ => continue,
            }
            // Neighbours need a moment to hear of a job that has just arrived. Until then, only its
            // entry may know it.
            let is_new = |node, at: Nanos| {
                (node == entry || self.network.fails_soon(entry, arrives))
                    && at < arrives.saturating_add(self.network.moment)
            };
            // While no server leads, only its entry knows a new job.
            let is_unconfirmed = |node| {
                let has_waited =
                    record.state == JobState::EntryDown && !self.network.is_settled(arrives);
                node == entry && has_waited && self.has_servers()
            };
            let may_be_lost = |&(node, at): &(ContainerId, Nanos)| {
                let may_forget = match &promises {
                    Some(promises) => promises.may_lose(node, at, arrives),
                    None => self.network.may_forget(node, at),
                };
                is_new(node, at) || is_unconfirmed(node) || may_forget
            };
            // A node that never stops has no excuse, whatever happens to the other nodes of its
            // job.
            losses.retain(|(node, _)| {
                self.has_servers() || self.network.stops(*node).next().is_some()
            });
            if !losses.iter().any(may_be_lost) {
                return Status::Violated(match losses.into_iter().max_by_key(|(_, at)| *at) {
                    Some((node, at)) => {
                        let name = self.name(node);
                        let at = ms(at);
                        format!(
                            "job {job} is lost at {at} ms with {name}, though other nodes knew it"
                        )
                    }
                    None => format!("job {job} is lost, though no node that held it has failed"),
                });
            }
        }
        Status::Holds
    }

    /// Whether a fault may have kept the news of a job's first start from those that look after it.
    /// They must not start it once its patience has ended.
    fn may_have_started_unheard(&self, executions: Option<&Vec<&Execution>>) -> bool {
        let first = executions.into_iter().flatten().min_by_key(|it| it.started);
        first.is_some_and(|it| {
            let heard = it.started.saturating_add(self.network.moment);
            let is_lossy = self.has_unreliable_links();
            let fails_soon = |place: &Place| self.network.fails_soon(place.node, it.started);
            !self.network.is_settled(heard) || is_lossy && it.places.iter().any(fails_soon)
        })
    }

    /// Whether most servers of a control plane have stopped until a moment, and do not return with
    /// what they knew. One that joins late knows nothing either.
    pub(super) fn has_lost_disks(&self, at: Nanos) -> bool {
        let servers = &self.run.protocol.servers;
        let Some(schedule) = &self.network.schedule else {
            return false;
        };
        let has_lost_disk = |server: &&ContainerId| {
            let mut steps = schedule
                .steps()
                .iter()
                .enumerate()
                .take_while(|(_, it)| it.at <= at);
            !schedule.is_present_at_start(**server)
                || steps
                    .any(|(position, it)| it.node == **server && schedule.loses_memory(position))
        };
        servers.iter().filter(has_lost_disk).count() * 2 > servers.len()
    }
}
