//! No job runs twice, at once or one time after the other.

use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::Execution;
use itertools::Itertools;

use super::{Checker, ms};
use crate::invariant::Status;
use crate::jobs::results::disruption::used_reservations;

impl Checker<'_> {
    /// A reservation that is not released is known to last until `end`.
    pub(super) fn never_twice(&self, end: Nanos) -> Status {
        let has_losses = self.plan.network.impairment.worst_loss() > 0.0;
        // Lost heartbeats can make nodes give up a job at any time, and its node may not hear of
        // that for long.
        let misses_heartbeats = self.has_servers() && has_losses;
        let has_events =
            |schedule: &FaultTimeline| schedule.has_outages() || schedule.problems().len() > 1;
        let may_repeat = self.network.schedule.is_some_and(has_events) || has_losses;
        if let Some(Execution { job, started, .. }) =
            self.outcome.reruns.first().filter(|_| !may_repeat)
        {
            return Status::Violated(format!(
                "at {} ms, job {job} starts again, although it has finished",
                ms(*started)
            ));
        }
        // Reservations that are derived from the records of jobs cannot overlap.
        if may_repeat && self.outcome.reservations.is_empty() {
            return Status::NotApplicable;
        }
        let mut status = self
            .promises()
            .map_or(Status::Holds, |promises| promises.finishes_once());
        if matches!(status, Status::Violated(_)) {
            return status;
        }
        let lasting =
            used_reservations(self.workload, self.outcome).filter(|it| it.to != Some(it.from));
        let tasks =
            lasting.flat_map(|it| it.tasks.iter().map(move |(task, _)| ((it.job, *task), it)));
        for ((job, task), mut all) in tasks
            .into_group_map()
            .into_iter()
            .ordered_by_key(|(task, _)| *task)
        {
            all.order_by_key(|reservation| reservation.from);
            let is_strict = self.kind(job).at_most_once;
            if !is_strict && misses_heartbeats {
                status = Status::NotChecked(
                    "with message loss, a scheduler on a node may evict a job that keeps running",
                );
                continue;
            }
            for (position, one) in all.iter().enumerate() {
                let until = one.to.unwrap_or(Nanos::MAX);
                for other in all[position + 1..]
                    .iter()
                    .take_while(|other| other.from < until)
                {
                    let both = (other.from, until.min(other.to.unwrap_or(end)));
                    let broken = if is_strict {
                        Some(both.0)
                    } else {
                        self.network.settled_between(both)
                    };
                    let Some(at) = broken.map(ms) else {
                        // Both copies last to the end, so it is open whether one of them would have
                        // stopped.
                        if one.to.is_none() && other.to.is_none() {
                            status = Status::NotChecked(
                                "a job had two copies when the run ended, before the cluster had \
                                 settled",
                            );
                        }
                        continue;
                    };
                    let one = self.name(one.node);
                    let two = self.name(other.node);
                    return Status::Violated(format!(
                        "at {at} ms, task {task} of job {job} is reserved on {one} and on {two}"
                    ));
                }
            }
        }
        status
    }
}
