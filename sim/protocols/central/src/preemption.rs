//! Jobs of a higher priority preempt others, as in `DefaultPreemption` of the Kubernetes
//! scheduler.

use std::cmp::Reverse;
use std::sync::Arc;

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::workload::preemption::{PreemptibleNode, Victims};
use huddle_problem::workload::{FreeCapacity, NoDeal};

use super::{Central, Found};

/// The least number of nodes that are compared, if there are so many; of more than ten times as
/// many, a tenth. The search goes on until one of them leaves enough jobs of each kind `available`.
const MIN_CANDIDATES: usize = 100;

impl Central {
    /// Finds the node on which the least important jobs must leave for a job of a higher priority,
    /// and lets them. They are placed again later.
    pub(super) fn preempt_for(&mut self, job: usize, kind: usize) -> Result<Found, NoDeal> {
        let best = self.preemptions(job, |_, _, _| true).into_iter().next();
        let (node, victims) = best.ok_or(NoDeal::NoPlacement)?;
        self.evict(node, &victims.jobs);
        Ok(Found::at(vec![self.take(kind, node)]))
    }

    /// The nodes that would take a job if others left, the one that loses least first. Only
    /// those for which `counts` holds bring the search nearer to its end.
    pub(super) fn preemptions(
        &mut self,
        job: usize,
        mut counts: impl FnMut(&Self, ContainerId, &Victims) -> bool,
    ) -> Vec<(ContainerId, Victims)> {
        if !self.has_victims(job) {
            return Vec::new();
        }
        let kind = self.kind_of(job);
        let most = MIN_CANDIDATES.max(self.free_capacities.len() / 10);
        let nodes: Vec<ContainerId> = self.instance.container.nodes().collect();
        let mut found = Vec::new();
        let mut counted = 0;
        let mut is_harmless = false;
        for node in nodes {
            let Some(victims) = self.victims(kind, node) else {
                continue;
            };
            if counts(self, node, &victims) {
                is_harmless |= victims.cost(|_| 0).0 == 0;
                counted += 1;
            }
            found.push((node, victims));
            if is_harmless && counted >= most {
                break;
            }
        }
        let rank =
            |(node, victims): &(_, _)| (self.loss(victims), Reverse(self.ties(job).rank(*node)));
        found.order_by_cached_key(rank);
        found
    }

    /// These jobs leave a node for one of a higher priority.
    pub(super) fn evict(&mut self, node: ContainerId, victims: &[u32]) {
        for victim in victims.iter().map(|victim| *victim as usize) {
            self.release_capacity(victim);
            self.job_tracker.interrupt(victim);
            self.job_tracker.preempted(victim, node);
            self.preempted.push(victim);
        }
    }

    /// What a node would have free if these jobs left.
    pub(super) fn free_without(&self, node: ContainerId, victims: &[u32]) -> FreeCapacity {
        let mut free = self.free_capacities[node.index()].clone();
        for (place, demand) in victims.iter().flat_map(|it| self.tasks(*it as usize)) {
            free.release(demand, &place.held);
        }
        free
    }

    /// Whether a job preempts lower priorities if it finds no free capacity.
    pub(super) fn may_preempt(&self, job: usize) -> bool {
        let kind = &self.workload.kinds[self.kind_of(job)];
        let is_early = |time| self.job_tracker.jobs[job].job.arrives < time;
        kind.preempts
            && kind.demands.len() == 1
            && self.workload.preempts_before.is_none_or(is_early)
    }

    /// Whether any jobs run that a job may preempt.
    pub(super) fn has_victims(&self, job: usize) -> bool {
        let kind = self.kind_of(job);
        let is_lower = |(other, running): (usize, &u32)| *running > 0 && self.is_below(other, kind);
        self.may_preempt(job) && self.running.iter().enumerate().any(is_lower)
    }

    /// Whether jobs of a kind must leave for those of another one.
    pub(super) fn is_below(&self, kind: usize, other: usize) -> bool {
        let kinds = &self.workload.kinds;
        kinds[kind].priority < kinds[other].priority && kinds[kind].demands.len() == 1
    }

    /// The jobs that must leave a node so that it can take another one; `None` if that is no help.
    fn victims(&mut self, kind: usize, node: ContainerId) -> Option<Victims> {
        let fits_empty = self.empty[node.index()].fits(&self.workload.kinds[kind].demands[0]);
        if !fits_empty || !self.is_up[node.index()] || !self.scorer.may_run(kind, 0, node) {
            return None;
        }
        let tenants = self.tenants[node.index()]
            .iter()
            .map(|job| (*job, self.kind_of(*job as usize)));
        let mut lower: Vec<(u32, usize)> = tenants
            .filter(|(_, other)| self.is_below(*other, kind))
            .collect();
        lower.order_by_key(|(job, _)| {
            (
                Reverse(self.priority(*job)),
                self.job_tracker.jobs[*job as usize].started,
                *job,
            )
        });
        // Nobody changes these numbers while a node is looked at.
        let running = std::mem::take(&mut self.running);
        let workload = &Arc::clone(&self.workload);
        let mut candidate = Candidate {
            central: self,
            kind,
            node,
        };
        let victims = Victims::among(&mut candidate, &lower, |kind| {
            running[kind].saturating_sub(workload.kinds[kind].available)
        });
        self.running = running;
        // A node that has capacity as it is did not want the job.
        victims.filter(|victims| !victims.jobs.is_empty())
    }

    /// What is lost if these jobs leave; the least is best.
    fn loss(&self, victims: &Victims) -> impl Ord + use<> {
        let priority = |job| self.priority(job);
        let highest = victims.jobs.first().copied().map(priority);
        let first = victims
            .jobs
            .iter()
            .filter(|job| Some(priority(**job)) == highest);
        let first = first
            .filter_map(|job| self.job_tracker.jobs[*job as usize].started)
            .min();
        (victims.cost(priority), Reverse(first))
    }
}

/// A node that may have to let jobs go for one of this kind.
struct Candidate<'c> {
    central: &'c mut Central,
    kind: usize,
    node: ContainerId,
}

impl PreemptibleNode for Candidate<'_> {
    fn set_aside(&mut self, job: u32, is_aside: bool) {
        let Self { central, node, .. } = self;
        let record = &central.job_tracker.jobs[job as usize];
        let kind = record.job.kind as usize;
        let demand = &central.workload.kinds[kind].demands[0];
        let held = &record.places[0].held;
        let free = &mut central.free_capacities[node.index()];
        if is_aside {
            free.release(demand, held);
        } else {
            free.take_held(demand, held);
        }
        central
            .scorer
            .affinities()
            .count(&mut central.tallies, kind, *node, !is_aside);
    }

    fn has_place(&self) -> bool {
        let Self {
            central,
            kind,
            node,
        } = self;
        let view = || {
            let is_up = |node: ContainerId| central.is_up[node.index()];
            central
                .scorer
                .affinities()
                .view(*kind, &central.tallies[*kind], is_up)
        };
        central
            .scorer
            .has_place(*kind, *node, &central.free_capacities[node.index()])
            && view().is_open(*node)
    }
}
