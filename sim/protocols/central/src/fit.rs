//! Whether nodes could run a job: with the capacity that they have, when they are empty, or after
//! events.
//!
//! A job that would not even fit on empty nodes is too large. If it waits, it holds up no others.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::sync::Arc;

use huddle_problem::model::{ContainerId, Instance, RequestId};
use huddle_problem::workload::{FreeCapacity, JobRef};
use huddle_search::placement::{Best, best_of_all};
use itertools::Itertools;

use super::Central;
use huddle_problem::faults::{NodeStep, Step};
use huddle_runtime::job_tracker::full_capacities;

/// Whether a job fits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fit {
    Yes,
    No,
    /// The search for all its tasks gave up.
    Unknown,
}

impl Central {
    /// Whether nodes that have this free could run a job, also if they would rather keep their
    /// capacity for better ones.
    pub(super) fn has_capacity(
        &self,
        job: JobRef,
        kind: usize,
        free_capacities: &[FreeCapacity],
        is_up: &[bool],
    ) -> bool {
        self.fit(job, kind, free_capacities, is_up) == Fit::Yes
    }

    fn fit(
        &self,
        job: JobRef,
        kind: usize,
        free_capacities: &[FreeCapacity],
        is_up: &[bool],
    ) -> Fit {
        if let Some(slots) = self.slots(kind, is_up) {
            let mut missing = self.workload.kinds[kind].demands.len();
            let fits = self.instance.container.nodes().any(|node| {
                missing = missing.saturating_sub(slots(node, &free_capacities[node.index()]));
                missing == 0
            });
            return if fits { Fit::Yes } else { Fit::No };
        }
        // Only backfilling asks about busy nodes, and it takes no jobs with paths.
        let links = self.links.idle(&self.instance.container, is_up);
        match self.search(job, kind, free_capacities, is_up, &links) {
            Best {
                places: Some(_), ..
            } => Fit::Yes,
            Best {
                is_truncated: true, ..
            } => Fit::Unknown,
            _ => Fit::No,
        }
    }

    /// How many tasks of one job a node with some capacity can take. A job fits if there are slots
    /// for all its tasks. `None` if only a search can tell, for example because the tasks differ.
    /// Counting saves more than half of the time of backfilling parallel jobs.
    pub(super) fn slots(
        &self,
        number: usize,
        is_up: &[bool],
    ) -> Option<impl Fn(ContainerId, &FreeCapacity) -> usize> {
        let kind = &self.workload.kinds[number];
        let tasks = kind.demands.len();
        let demand = &kind.demands[0];
        // In a plain shape, the only condition is that all tasks run on different nodes.
        let most = if kind.between_tasks().next().is_some() {
            1
        } else {
            tasks
        };
        let slots = move |node: ContainerId, free: &FreeCapacity| {
            let is_open =
                is_up[node.index()] && self.scorer.may_run(number, 0, node) && free.fits(demand);
            if is_open {
                free.slots(demand).min(most as u64) as usize
            } else {
                0
            }
        };
        (tasks == 1 || self.shapes[number].is_plain && !self.workload.rule.may_decline())
            .then_some(slots)
    }

    /// The nodes that may run the first task of a kind, and have capacity for it.
    pub(super) fn nodes_with_capacity(
        &self,
        kind: usize,
        free_capacities: &[FreeCapacity],
        is_up: &[bool],
    ) -> impl Iterator<Item = ContainerId> {
        let demand = &self.workload.kinds[kind].demands[0];
        self.instance.container.nodes().filter(move |node| {
            is_up[node.index()]
                && self.scorer.may_run(kind, 0, *node)
                && free_capacities[node.index()].fits(demand)
        })
    }

    /// Whether a job of a kind is known to fit if nothing else runs, now or after events.
    pub(super) fn fits_empty(&mut self, kind: usize) -> bool {
        self.fit_if_empty(kind) == Fit::Yes
    }

    /// The same, but it also tells when that is not known.
    pub(super) fn fit_if_empty(&mut self, kind: usize) -> Fit {
        if let Some(known) = self.fit_if_empty[kind] {
            return known;
        }
        let now = self.fit(JobRef::ANY, kind, &self.empty, &self.is_up);
        let fits_later = || {
            self.has_capacity(
                JobRef::ANY,
                kind,
                &self.largest_capacities(),
                &self.will_be_up(),
            ) || self.will_be_opened(kind)
        };
        let fit = if now != Fit::Yes && !self.steps.is_empty() && fits_later() {
            Fit::Yes
        } else {
            now
        };
        *self.fit_if_empty[kind].insert(fit)
    }

    /// Whether any node that is up, or will come back, has the attributes that a kind asks for.
    pub(super) fn has_candidates(&self, kind: usize) -> bool {
        // This is asked for every job that is too large, and mostly the first node answers it.
        let will_be_up = LazyCell::new(|| self.will_be_up());
        let counts = |node: &ContainerId| self.is_up[node.index()] || will_be_up[node.index()];
        let nodes = || self.instance.container.nodes().filter(counts);
        let mut tasks = 0..self.workload.kinds[kind].demands.len();
        tasks.all(|task| nodes().any(|node| self.scorer.may_run(kind, task, node)))
    }

    /// For each node, whether it is up or will come back.
    pub(super) fn will_be_up(&self) -> Vec<bool> {
        let mut is_up = self.is_up.clone();
        let returns = self
            .steps
            .iter()
            .filter(|step| matches!(step.step, Step::Up { .. }));
        for step in returns {
            is_up[step.node.index()] = true;
        }
        is_up
    }

    /// The nodes that events will change, each with the problem from then on.
    fn changes(&self) -> impl Iterator<Item = (ContainerId, &Arc<Instance>)> {
        self.steps
            .iter()
            .filter_map(|NodeStep { node, step, .. }| match step {
                Step::ProblemChanged(problem) => Some((*node, &self.problems[*problem as usize])),
                _ => None,
            })
    }

    /// For each node, the largest capacity that it has or will have. A drain can end, for example.
    fn largest_capacities(&self) -> Cow<'_, [FreeCapacity]> {
        let size = |free: &FreeCapacity| {
            (0..self.workload.resources.len())
                .map(|it| free.amount(it))
                .collect::<Vec<_>>()
        };
        let mut free_capacities = Cow::Borrowed(&self.empty[..]);
        for (node, problem) in self.changes() {
            let free = self.workload.capacity(&problem.container, node);
            if size(&free) > size(&free_capacities[node.index()]) {
                free_capacities.to_mut()[node.index()] = free;
            }
        }
        free_capacities
    }

    /// Whether a later problem lets a task of a kind run on a node on which it may not run now.
    pub(super) fn opens(&self, number: usize, node: ContainerId, problem: &Instance) -> bool {
        let kind = &self.workload.kinds[number];
        let may_run_then = |task: usize| {
            kind.request.nodes[task].admits(node)
                && kind
                    .base(problem.container.attributes_of(node), RequestId::at(task))
                    .is_some()
        };
        (0..kind.demands.len())
            .any(|task| !self.scorer.may_run(number, task, node) && may_run_then(task))
    }

    /// Whether an event will free capacity for a job, by a label, or by more of one resource and
    /// less of another. For a job of several tasks, only labels count, since each look takes a
    /// search.
    pub(super) fn will_be_opened(&self, number: usize) -> bool {
        let kind = &self.workload.kinds[number];
        let is_up = self.will_be_up();
        let mut changes = self.changes().filter(|(node, _)| is_up[node.index()]);
        if let [demand] = &kind.demands[..] {
            return changes.any(|(node, problem)| {
                kind.request.nodes[0].admits(node)
                    && kind
                        .base(problem.container.attributes_of(node), RequestId(0))
                        .is_some()
                    && self
                        .workload
                        .capacity(&problem.container, node)
                        .fits(demand)
            });
        }
        let opens =
            |(node, problem): &(ContainerId, &Arc<Instance>)| self.opens(number, *node, problem);
        changes
            .filter(opens)
            .map(|(_, problem)| problem)
            .dedup_by(|one, other| Arc::ptr_eq(one, other))
            .any(|problem| {
                let scorer = self
                    .workload
                    .scorer(&problem.container, &self.run.plan, self.seed);
                let free_capacities = full_capacities(&self.workload, &problem.container);
                best_of_all(
                    (JobRef::ANY, number, &self.shapes[number]),
                    &scorer,
                    &problem.container,
                    &free_capacities,
                    &is_up,
                    problem.container.link_offers(),
                )
                .places
                .is_some()
            })
    }
}
