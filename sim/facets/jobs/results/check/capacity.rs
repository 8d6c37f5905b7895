//! What jobs reserve is there, is all that they need, and is given back.

use std::collections::HashMap;

use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, Value};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::{Execution, JobState, Reservation};
use huddle_problem::workload::{Place, WHOLE};
use itertools::Itertools;

use super::{Checker, ms};
use crate::invariant::Status;

/// A node and a resource; for one unit its position, too.
type Supply = (ContainerId, usize, Option<u16>);

impl Checker<'_> {
    /// What a node has of a resource at the start, in millionths.
    fn amount(&self, node: ContainerId, resource: usize) -> u64 {
        let value = self
            .plan
            .instance
            .container
            .attribute(node, &self.workload.resources[resource].name);
        if value.is_some_and(Value::is_unlimited) {
            return huddle_problem::model::UNLIMITED;
        }
        (value.and_then(Value::number).unwrap_or(0.0) * WHOLE as f64).round() as u64
    }

    /// What a job takes from where.
    fn taken(&self, reservation: &Reservation) -> Vec<(Supply, u64)> {
        let node = reservation.node;
        let mut taken = Vec::new();
        for (task, held) in &reservation.tasks {
            let demand = &self.kind(reservation.job).demands[usize::from(*task)];
            let amounts = demand.iter().enumerate().filter(|(_, amount)| **amount > 0);
            taken.extend(amounts.map(|(resource, amount)| ((node, resource, None), *amount)));
            for (resource, unit) in held {
                let resource = usize::from(*resource);
                taken.push(((node, resource, Some(*unit)), demand[resource].min(WHOLE)));
            }
        }
        taken
    }

    pub(super) fn not_oversubscribed(&self) -> Status {
        // At one moment, jobs that ran leave first, then amounts change, then others start.
        #[derive(PartialEq, Eq, PartialOrd, Ord)]
        enum Change {
            Ends(usize),
            Resizes(usize),
            Starts(usize),
        }
        let mut changes: Vec<(Nanos, Change)> = Vec::new();
        for (number, Reservation { from, to, .. }) in self.reservations.iter().enumerate() {
            if *to != Some(*from) {
                changes.push((*from, Change::Starts(number)));
                changes.extend(to.map(|to| (to, Change::Ends(number))));
            }
        }
        let resized = self.outcome.amounts.iter().enumerate();
        changes.extend(resized.map(|(number, (at, ..))| (*at, Change::Resizes(number))));
        changes.order();
        let mut amounts: HashMap<(ContainerId, usize), u64> = HashMap::new();
        let mut used: HashMap<Supply, u64> = HashMap::new();
        for (at, change) in changes {
            let mut touched: Vec<Supply> = Vec::new();
            match change {
                Change::Ends(number) => {
                    for (supply, amount) in self.taken(&self.reservations[number]) {
                        *used.entry(supply).or_default() -= amount;
                    }
                }
                Change::Starts(number) => {
                    for (supply, amount) in self.taken(&self.reservations[number]) {
                        *used.entry(supply).or_default() += amount;
                        touched.push(supply);
                    }
                }
                Change::Resizes(number) => {
                    let (_, node, now) = &self.outcome.amounts[number];
                    amounts.extend(
                        (0..)
                            .map(|resource| (*node, resource))
                            .zip(now.iter().copied()),
                    );
                    touched.extend(used.keys().filter(|supply| supply.0 == *node));
                }
            }
            for (node, resource, unit) in touched {
                let has = *amounts
                    .entry((node, resource))
                    .or_insert_with(|| self.amount(node, resource));
                let most = match unit {
                    None => has,
                    Some(unit) if (u64::from(unit) + 1) * WHOLE <= has => WHOLE,
                    Some(_) => 0,
                };
                if used[&(node, resource, unit)] > most {
                    let name = self.name(node);
                    let resource = &self.workload.resources[resource].name;
                    return Status::Violated(format!(
                        "at {} ms, {name} gives more {resource} than it has",
                        ms(at)
                    ));
                }
            }
        }
        Status::Holds
    }

    pub(super) fn nothing_leaks(&self, is_at_rest: bool) -> Status {
        if !is_at_rest {
            return Status::NotChecked("the run ended while releases could still be in flight");
        }
        if self.outcome.free_capacities.len() < self.plan.instance.container.len() {
            return Status::NotChecked("not all nodes reported their free capacity");
        }
        let running = self.reservations.iter().filter(|it| {
            let job = &self.outcome.jobs[it.job as usize];
            let runs_there = job.state == JobState::Running
                && job.places.iter().any(|place| place.node == it.node);
            it.to.is_none_or(|to| to == Nanos::MAX) && (runs_there || self.is_copy_beyond_cut(it))
        });
        let held = running
            .flat_map(|reservation| self.taken(reservation))
            .into_grouping_map()
            .sum();
        let resized = self
            .outcome
            .amounts
            .iter()
            .map(|(_, node, amounts)| (*node, amounts));
        let last: HashMap<ContainerId, _> = resized.collect();
        for (node, capacity) in (0..).map(ContainerId).zip(&self.outcome.free_capacities) {
            for resource in 0..self.workload.resources.len() {
                let held = held.get(&(node, resource, None)).copied().unwrap_or(0);
                let has = last
                    .get(&node)
                    .map_or_else(|| self.amount(node, resource), |now| now[resource]);
                if capacity.amount(resource) + held != has {
                    let name = self.name(node);
                    let resource = &self.workload.resources[resource].name;
                    return Status::Violated(format!(
                        "what {name} has free of {resource} does not match the jobs that run there"
                    ));
                }
            }
        }
        Status::Holds
    }

    /// Whether a job started on this reservation, and the run ends with the node out of reach of
    /// where the job started last.
    pub(super) fn is_copy_beyond_cut(&self, &Reservation { job, node, .. }: &Reservation) -> bool {
        let mut executions = self
            .outcome
            .interrupted
            .iter()
            .filter(|execution| execution.job == job);
        let is_apart =
            |last: &Place| !self.network.side_at(node, FaultTimeline::END)[last.node.index()];
        executions.any(|execution| execution.places.iter().any(|place| place.node == node))
            && self.outcome.jobs[job as usize]
                .places
                .first()
                .is_some_and(is_apart)
    }

    pub(super) fn placed_whole(&self) -> Status {
        if self.outcome.reservations.is_empty() {
            return Status::NotApplicable;
        }
        let by_job = self
            .reservations
            .iter()
            .into_group_map_by(|reservation| reservation.job);
        let have_run = self
            .outcome
            .executions()
            .filter(|execution| execution.ended > execution.started);
        for Execution {
            job,
            started,
            places,
            ..
        } in have_run
        {
            let all = by_job.get(&job).map_or(&[][..], Vec::as_slice);
            for (task, place) in places.iter().enumerate() {
                // A node can stop while its answer is in flight.
                let lasts = |to: Nanos| to >= started || self.network.is_down(place.node, to);
                let is_reserved = all.iter().any(|reservation| {
                    reservation.node == place.node
                        && reservation.from <= started
                        && reservation.to.is_none_or(lasts)
                        && reservation
                            .tasks
                            .contains(&(task as u16, place.held.clone()))
                });
                if !is_reserved {
                    let name = self.name(place.node);
                    return Status::Violated(format!(
                        "job {job} starts, but {name} has no reservation for its task {task}"
                    ));
                }
            }
        }
        Status::Holds
    }
}
