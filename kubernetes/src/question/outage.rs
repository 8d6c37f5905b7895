//! Workloads that fall to zero or below their disruption budget.

use std::collections::BTreeSet;
use std::fmt;

use huddle_problem::model::ContainerId;
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::refusal::{Filter, Refusal};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::{CHANGE, Cluster, moment};
use crate::directory::NO_CONTROLLER;

/// A workload that has no ready pod left, or fewer than its disruption budget requires.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outage {
    /// The workload, or the budget if that covers other pods than those of one workload.
    pub of: String,
    /// How many of its pods were ready before the loss.
    pub before: u64,
    /// How many are ready afterwards.
    pub left: u64,
    /// The minimum of the budget that is violated; `None` if only falling to zero is the trouble.
    pub budget: Option<u64>,
    /// Why its pods do not run again, such as `its disk is in zone a`.
    pub cause: String,
    /// Whether it recovers once the lost nodes are deleted.
    pub until_deleted: bool,
    /// Whether it follows from its own pods alone, wherever others are placed.
    #[serde(skip)]
    pub(super) is_certain: bool,
}

impl fmt::Display for Outage {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let before = counted(self.before, "pod");
        write!(formatter, "{} falls to {} of {before}", self.of, self.left)?;
        if let Some(minimum) = self.budget.filter(|_| self.left > 0) {
            write!(formatter, ", below its disruption budget of {minimum}")?;
        }
        if self.until_deleted {
            write!(formatter, " until the lost nodes are deleted")?;
        }
        write!(formatter, " ({})", self.cause)
    }
}

/// How many workloads have these outages. Each may have one in either phase of a loss.
pub(super) fn workloads(outages: &[Outage]) -> usize {
    outages.iter().unique_by(|outage| &outage.of).count()
}

/// The pods of a run in which nodes are lost.
pub(super) struct Loss<'l> {
    pub cluster: &'l Cluster<'l>,
    pub outcome: &'l JobsOutcome,
    pub nodes: &'l [ContainerId],
    /// The jobs of pods on lost nodes that were not ready to begin with.
    pub stranded: &'l [usize],
    /// The jobs that are not replaced yet, although the run has placed them.
    pub held: &'l BTreeSet<usize>,
}

/// The most reasons against nodes that a cause names.
const MAX_OBSTACLES: usize = 3;

/// The ready pods of one kind.
#[derive(Clone, Default)]
struct Tally {
    before: u64,
    after: u64,
    /// The jobs that were ready, and are not any more.
    down: Vec<usize>,
}

impl Loss<'_> {
    /// All outages; workloads that fall to zero come first.
    pub fn outages(&self) -> Vec<Outage> {
        let cluster = self.cluster;
        let tallies = self.tallies();
        let kinds = 0..tallies.len();
        let mut outages: Vec<Outage> = Vec::new();
        let hit = kinds.clone().filter(|kind| !tallies[*kind].down.is_empty());
        for kind in hit
            .clone()
            .unique_by(|kind| cluster.owner(*kind).to_string())
        {
            let owner = cluster.owner(kind);
            let own = kinds.clone().filter(|it| cluster.owner(*it).is(owner));
            outages.extend(self.outage(owner.to_string(), own, &tallies, None));
        }
        let budgets = hit.flat_map(|kind| &cluster.owner(kind).budgets);
        for (name, budget) in budgets.unique_by(|(name, _)| *name) {
            if outages.iter().all(|outage| outage.of != *name) {
                let covered = kinds
                    .clone()
                    .filter(|it| cluster.owner(*it).budgets.contains_key(name));
                let minimum = Some(budget.min_available);
                outages.extend(self.outage(name.clone(), covered, &tallies, minimum));
            }
        }
        outages
    }

    fn tallies(&self) -> Vec<Tally> {
        let Self {
            cluster, outcome, ..
        } = self;
        let mut ran = vec![false; outcome.jobs.len()];
        for execution in outcome.executions() {
            ran[execution.job as usize] |= execution.started < CHANGE && execution.ended >= CHANGE;
        }
        let displaced = cluster.displaced(outcome).0;
        let kinds = 0..cluster.workload().kinds.len();
        let owners = kinds.map(|kind| cluster.owner(kind)).collect_vec();
        let mut tallies = vec![Tally::default(); owners.len()];
        for (job, position) in cluster.positions(outcome).into_iter().enumerate() {
            let record = &outcome.jobs[job];
            let owner = owners[record.job.kind as usize];
            // The loss of a node that is not ready is charged with the pods that it had.
            let is_stranded = self.stranded.contains(&job);
            if owner.not_ready.contains(&position) && !is_stranded {
                continue;
            }
            let was_up = ran[job] || is_stranded;
            let is_up = record.state == JobState::Running
                && !self.held.contains(&job)
                && !(owner.is_bare() && displaced.contains(&job));
            let tally = &mut tallies[record.job.kind as usize];
            tally.before += u64::from(was_up);
            tally.after += u64::from(is_up);
            if was_up && !is_up {
                tally.down.push(job);
            }
        }
        tallies
    }

    /// The outage of these kinds together, if the loss leaves them fewer pods than their `budget`
    /// requires, or without one none at all.
    fn outage(
        &self,
        of: String,
        kinds: impl Iterator<Item = usize>,
        tallies: &[Tally],
        budget: Option<u64>,
    ) -> Option<Outage> {
        let tallies = kinds.map(|kind| &tallies[kind]).collect_vec();
        let before = tallies.iter().map(|tally| tally.before).sum();
        let left = tallies.iter().map(|tally| tally.after).sum();
        if left >= before || left >= budget.unwrap_or(1) {
            return None;
        }
        let fits = moment::fits_empty_nodes(&self.cluster.plan, self.nodes);
        let is_certain = |job: &usize| {
            let kind = self.outcome.jobs[*job].job.kind as usize;
            // Only the simulation has put a pod without a node on one of the lost ones.
            let is_bound = *job < self.cluster.settled() || self.stranded.contains(job);
            is_bound && (self.held.contains(job) || self.cluster.owner(kind).is_bare())
                || self.cluster.is_hopeless(self.outcome, kind, &fits)
        };
        let mut down = tallies.iter().flat_map(|tally| &tally.down);
        // Pods that are held back are why an outage is deeper until the nodes are deleted.
        let example = down.clone().min_by_key(|job| !self.held.contains(job))?;
        Some(Outage {
            of,
            before,
            left,
            budget,
            cause: self.cause(*example),
            until_deleted: false,
            is_certain: down.all(is_certain),
        })
    }

    /// Why a job does not run again, in a few words.
    fn cause(&self, job: usize) -> String {
        let cluster = self.cluster;
        let owner = cluster.owner(self.outcome.jobs[job].job.kind as usize);
        if owner.is_bare() {
            return NO_CONTROLLER.to_owned();
        }
        if let Some(why) = owner.awaits_node_deletion
            && self.held.contains(&job)
        {
            return why.to_owned();
        }
        if let Some(disk) = cluster.lost_disk(owner, self.nodes) {
            return disk;
        }
        self.outcome.refusal(job).map(cause).unwrap_or_default()
    }
}

/// What is wrong with the remaining nodes that come closest to taking a pod.
fn cause(refusal: &Refusal) -> String {
    if let Some(held) = &refusal.held {
        return held.clone();
    }
    let obstacles = refusal.obstacles.iter();
    let closest = obstacles
        .filter(|(obstacle, _)| obstacle.filter != Filter::Up)
        .max_set_by_key(|(obstacle, _)| obstacle.filter);
    if closest.is_empty() {
        return "no node is left".to_owned();
    }
    let mut named = closest
        .iter()
        .take(MAX_OBSTACLES)
        .map(|(obstacle, count)| format!("{count} {}", obstacle.what));
    format!("no node fits: {}", named.join(", "))
}
