//! Whose turn it is among the jobs that wait.
//!
//! Jobs wait by priority, and then in the order of their arrival. A web server that must run beside
//! a cache would hold up that cache for ever, so such kinds have lines of their own. With
//! `overtaking`, jobs wait in the [`Queue`](huddle_problem::model::job::Queue) instead.

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::collections::BTreeSet;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::{MILLISECOND, Nanos};
use huddle_problem::workload::{WhenFull, Workload};
use indexmap::IndexSet;

use super::Central;

/// How long the scheduler looks at a job that waits: just enough for tables to tell which of
/// several starts first.
const TIME_PER_JOB: Nanos = MILLISECOND / 1_000;

/// A line of waiting jobs: their priority, and their kind if they must run near others, or others
/// near them. While none of the jobs that they need runs, the line is passed over, since they may
/// be waiting behind it.
pub(super) type Line = (Reverse<i64>, Option<usize>);

/// For each kind, the line in which its jobs wait.
pub(super) fn lines(workload: &Workload) -> Vec<Line> {
    let mut lines: Vec<Line> = workload
        .kinds
        .iter()
        .map(|kind| (Reverse(kind.priority), None))
        .collect();
    // Backfilling lets others pass anyway, and keeps the capacity of the first job.
    if workload.when_full == WhenFull::Wait {
        for kind in 0..lines.len() {
            for needed in needed_nearby(workload, kind) {
                for own in needed.iter().map(|other| *other as usize).chain([kind]) {
                    lines[own].1 = Some(own);
                }
            }
        }
    }
    lines
}

/// For each condition that keeps a kind near jobs of other kinds, these kinds.
pub(super) fn needed_nearby(workload: &Workload, kind: usize) -> impl Iterator<Item = &[u32]> {
    workload.kinds[kind]
        .needs_nearby()
        .filter(move |kinds| !kinds.contains(&(kind as u32)))
}

impl Central {
    /// A job waits behind those of a higher priority. Among its equals, it waits behind those that
    /// arrived earlier, also if it has run before. With `overtaking`, it joins the end of the
    /// queue.
    pub(super) fn wait(&mut self, job: usize) {
        if self.workload.overtaking {
            return self.enqueue(job);
        }
        if !self.fits_empty(self.kind_of(job)) {
            return self.aside.push(job as u32);
        }
        let equals = self
            .waiting
            .entry(self.lines[self.kind_of(job)])
            .or_default();
        equals.insert(
            equals.partition_point(|other| *other < job as u32),
            job as u32,
        );
    }

    /// A job joins the end of the queue.
    pub(super) fn enqueue(&mut self, job: usize) {
        let class = (self.kind_of(job), self.priority(job as u32));
        self.queued += 1;
        self.queue.push(job as u32, class, self.queued);
        if self.job_tracker.jobs[job].job.patience.is_some() {
            self.orders.insert(job, self.queued);
        }
    }

    /// The patience of a job ends, wherever it waits. It may have held up others.
    pub(super) fn abandon(&mut self, job: usize) {
        let kind = self.kind_of(job);
        if let Some(equals) = self.waiting.get_mut(&self.lines[kind])
            && let Ok(position) = equals.binary_search(&(job as u32))
        {
            equals.remove(position);
        } else {
            self.aside.retain(|other| *other as usize != job);
        }
        if let Some(order) = self.orders.remove(&job) {
            self.queue.remove((kind, self.priority(job as u32)), order);
        }
        let reference = self.reference(job);
        self.queue
            .priced_out
            .remove(reference, kind, &self.workload.kinds[kind]);
        self.award(job, &[], None);
        self.job_tracker.abandon(job);
        self.admit_waiting();
        self.place_preempted();
    }

    /// Whether some job runs for each condition that keeps a kind near others.
    pub(super) fn has_neighbours(&self, kind: usize) -> bool {
        needed_nearby(&self.workload, kind)
            .all(|kinds| kinds.iter().any(|kind| self.running[*kind as usize] > 0))
    }

    /// The waiting job whose turn it is, without `overtaking`.
    pub(super) fn first(&self) -> Option<u32> {
        self.first_in_line().map(|(job, _)| job)
    }

    /// The same with its line.
    fn first_in_line(&self) -> Option<(u32, Line)> {
        let heads = self
            .waiting
            .iter()
            .filter_map(|(line, jobs)| Some((*jobs.front()?, *line)));
        let mut heads =
            heads.filter(|(_, (_, kind))| kind.is_none_or(|kind| self.has_neighbours(kind)));
        let first @ (_, (priority, _)) = heads.next()?;
        Some(
            heads
                .take_while(|(_, (other, _))| *other == priority)
                .fold(first, Ord::min),
        )
    }

    /// Sets aside the waiting jobs for which no node is left, and lets those wait in line again
    /// that have one.
    pub(super) fn set_aside_unplaceable(&mut self) {
        let mut waiting = std::mem::take(&mut self.waiting);
        let mut others = std::mem::take(&mut self.aside);
        for jobs in waiting.values_mut() {
            jobs.retain(|job| {
                let fits = self.fits_empty(self.kind_of(*job as usize));
                others.extend((!fits).then_some(job));
                fits
            });
        }
        self.waiting = waiting;
        for job in others {
            self.wait(job as usize);
        }
    }

    /// Starts the waiting jobs that can, also those that were too expensive.
    pub(super) fn admit_waiting(&mut self) {
        self.admit_in_line();
        while self.retry_priced_out() {
            self.admit_in_line();
        }
    }

    /// Starts waiting jobs up to the first for which there is no capacity; with `overtaking`, soon
    /// and one after the other. Where new jobs are refused, only those wait that have lost their
    /// node, and all start that can.
    fn admit_in_line(&mut self) {
        if self.workload.when_full == WhenFull::Refuse {
            while self.start_next() {}
            return;
        }
        if self.workload.overtaking {
            let next = self
                .queue
                .next()
                .map(|_| self.job_tracker.load.at + TIME_PER_JOB);
            self.next_in_queue = self.next_in_queue.or(next);
            return;
        }
        loop {
            // Those that have just been preempted may come before all that wait.
            for job in std::mem::take(&mut self.preempted) {
                self.wait(job);
            }
            // Each priority begins with its jobs that were too expensive.
            if self.retry_priced_out() {
                continue;
            }
            if let Some((_, line)) = self
                .first_in_line()
                .filter(|(job, _)| self.serve(*job as usize))
            {
                self.waiting.entry(line).or_default().pop_front();
            } else if !self.start_needed() {
                break;
            }
        }
        self.backfill();
    }

    /// If some node would take the first job beside the jobs that it needs, it must not hold these
    /// up. Starts one of them, or one that they need in turn; returns whether one has found a
    /// place.
    pub(super) fn start_needed(&mut self) -> bool {
        let Some((_, (_, Some(kind)))) = self.first_in_line() else {
            return false;
        };
        let mut needed = IndexSet::from([kind]);
        let mut looked_at = 0;
        while let Some(&kind) = needed.get_index(looked_at) {
            needed.extend(
                needed_nearby(&self.workload, kind)
                    .flatten()
                    .map(|kind| *kind as usize),
            );
            looked_at += 1;
        }
        let next = needed.into_iter().skip(1).filter_map(|kind| {
            let line = self.lines[kind];
            Some((*self.waiting.get(&line)?.front()?, line))
        });
        let next: Vec<(u32, Line)> = next.collect();
        if next.is_empty() || !self.lacks_only_neighbours(kind) {
            return false;
        }
        let started = next.into_iter().find(|(job, _)| self.serve(*job as usize));
        started
            .and_then(|(_, line)| self.waiting.get_mut(&line)?.pop_front())
            .is_some()
    }

    /// Whether some node has all that a job of a kind needs, except for other jobs nearby.
    fn lacks_only_neighbours(&self, kind: usize) -> bool {
        let is_up = |node: ContainerId| self.is_up[node.index()];
        let view = self
            .scorer
            .affinities()
            .view(kind, &self.tallies[kind], is_up);
        self.nodes_with_capacity(kind, &self.free_capacities, &self.is_up)
            .any(|node| view.lacks_only_neighbours(node))
    }

    /// Starts the first job in the queue for which there is capacity; returns whether there is one.
    pub(super) fn start_next(&mut self) -> bool {
        let spare = OnceCell::new();
        loop {
            if self.retry_priced_out() {
                return true;
            }
            let Some((job, kind)) = self.queue.next() else {
                return false;
            };
            if !self.is_ruled_out(kind, &spare) && self.serve(job as usize) {
                self.queue.pop(kind);
                return true;
            }
            self.queue.set_stuck(kind);
        }
    }

    /// Notes why jobs still wait at the end.
    pub(super) fn explain_waiting(&mut self) {
        let waiting = self
            .waiting
            .values()
            .flatten()
            .chain(&self.aside)
            .map(|job| self.kind_of(*job as usize));
        let waiting: BTreeSet<usize> = waiting
            .chain(self.queue.kinds())
            .chain(self.queue.priced_out.kinds())
            .collect();
        for kind in waiting {
            self.refusals[kind] = Some(self.refusal(kind, true));
        }
    }
}
