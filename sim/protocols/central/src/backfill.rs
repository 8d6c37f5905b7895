//! EASY backfilling: jobs may overtake others that wait, as long as the first of them starts no
//! later.
//!
//! The first waiting job gets a reservation: the time at which there will be capacity for it if
//! running jobs end when their users expect it, and what else will be free then. A later job starts
//! now if it should have ended by then, or if it only takes what the first one leaves over. The
//! rule is that of the scheduler EASY (D. Lifka, "The ANL/IBM SP Scheduling System", 1995), which
//! Slurm and others have made common.
//!
//! ```text
//! nodes  ████ runs ████│ first waiting job      now ─▶ the first one waits for both nodes;
//!        ▒ short ▒     │ first waiting job             `short` ends before that, and starts now
//! ```
//!
//! The reservation only looks at capacity. So a job that the first one must avoid starts only if it
//! should have ended by then.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, Enforce};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::{Demand, FreeCapacity, Job, NoDeal, WhenFull};
use huddle_search::placement::{Place, exceeds_total_capacity};
use rustc_hash::{FxHashMap, FxHashSet};

use super::waiting::needed_nearby;
use super::{Central, Found};
use huddle_problem::faults::{NodeStep, Step};

/// When the first waiting job will start, what nodes have free then, and which are up.
struct Reservation {
    at: Nanos,
    free_capacities: Vec<FreeCapacity>,
    is_up: Vec<bool>,
}

impl Central {
    /// Starts all waiting jobs that do not delay the first one.
    pub(super) fn backfill(&mut self) {
        let has_others = || self.waiting.values().flatten().nth(1).is_some();
        let Some(first) = self
            .first()
            .filter(|_| self.workload.when_full == WhenFull::Backfill && has_others())
        else {
            return;
        };
        let now = self.job_tracker.load.at;
        let first = first as usize;
        let (mut reservation, can_start) = self.reservation(first);
        let is_up = std::mem::take(&mut reservation.is_up);
        // Jobs that the first one needs nearby must start, and so must all others if nothing else
        // will make way for it.
        let needed: Vec<u32> = needed_nearby(&self.workload, self.kind_of(first))
            .flatten()
            .copied()
            .collect();
        let keeps_away = reservation.at < Nanos::MAX && self.has_neighbours(self.kind_of(first));
        // Which node it will get is not known if it waits for a label.
        let needs_label = !can_start
            && self.will_be_opened(self.kind_of(first))
            && !self.has_capacity(
                self.reference(first),
                self.kind_of(first),
                &self.empty,
                &is_up,
            );
        let mut without_room = FxHashSet::default();
        let mut is_watched = false;
        let mut without_spare = FxHashSet::default();
        // The attempts since the last start whose places would have delayed the first job. An equal
        // attempt finds the same places, and can be left out if it changed nothing. Long queues
        // repeat most attempts.
        let mut in_the_way = FxHashSet::default();
        let is_by_chance = self.scorer.varies_by_job() || self.workload.breaks_ties_randomly;
        // For each kind, the highest worth that was too little since the last start.
        let mut too_little = FxHashMap::default();
        let mut starts = |central: &mut Self, job: usize| {
            let kind = central.kind_of(job);
            let ends = expected_end(&central.job_tracker.jobs[job].job, now);
            if job == first || without_room.contains(&kind) || needs_label && ends == Nanos::MAX {
                return false;
            }
            let can_yield =
                central.may_preempt(first) && central.is_below(kind, central.kind_of(first));
            let can_delay =
                can_start && !can_yield && (ends > reservation.at || ends == Nanos::MAX);
            if can_delay
                && keeps_away
                && !needed.contains(&(kind as u32))
                && central.avoids(central.kind_of(first), kind)
            {
                return false;
            }
            let attempt = (kind, central.bids.turn(), central.truncated_searches);
            if can_delay && !is_by_chance && in_the_way.contains(&attempt) {
                return false;
            }
            let worth = central.reference(job).worth;
            if !is_by_chance && too_little.get(&kind).is_some_and(|most| worth <= *most) {
                return false;
            }
            let mut found = match central.find(job, kind) {
                Ok(found) => found,
                Err(NoDeal::NoPlacement) => {
                    without_room.insert(kind);
                    return false;
                }
                // It keeps its place in the line.
                Err(NoDeal::TooExpensive(_)) => {
                    too_little.insert(kind, worth);
                    return false;
                }
            };
            if can_delay {
                let mut rest = central.without(&reservation.free_capacities, kind, &found.places);
                if !central.has_capacity(
                    central.reference(first),
                    central.kind_of(first),
                    &rest,
                    &is_up,
                ) {
                    central.return_places(kind, &found.places);
                    let is_untried = !without_spare.contains(&kind);
                    let spare = is_untried
                        .then(|| central.beside(job, first, &reservation.free_capacities, &is_up));
                    let Some(spare) = spare.flatten() else {
                        without_spare.insert(kind);
                        in_the_way.extend((central.bids.turn() == attempt.1).then_some(attempt));
                        return false;
                    };
                    central.take_places(kind, &spare.places);
                    rest = central.without(&reservation.free_capacities, kind, &spare.places);
                    found = spare;
                }
                reservation.free_capacities = rest;
            }
            central.run(job, found);
            in_the_way.clear();
            too_little.clear();
            is_watched |= central.scorer.affinities().watchers(kind).next().is_some();
            true
        };
        let mut waiting = std::mem::take(&mut self.waiting);
        for jobs in waiting.values_mut() {
            jobs.retain(|job| !starts(self, *job as usize));
        }
        self.waiting = waiting;
        // Jobs that wait for others like these may have a place now.
        if is_watched {
            self.admit_waiting();
        }
    }

    /// The reservation of a job, and whether it fits then. Nodes that return or grow may let it
    /// start before enough jobs have ended.
    fn reservation(&self, job: usize) -> (Reservation, bool) {
        let by_ends = self.first_fit_in_time(job, &[]);
        let latest = by_ends.0.at;
        let steps = || self.steps.iter().take_while(|step| step.at < latest);
        let grows = |node: ContainerId, problem: u32| {
            let container = &self.problems[problem as usize].container;
            let mut resources = 0..self.workload.resources.len();
            resources.any(|it| {
                self.workload.amount(it, container, node) > self.empty[node.index()].amount(it)
            })
        };
        let helpful = steps().filter(|NodeStep { node, step, .. }| match *step {
            Step::Up { .. } => !self.is_up[node.index()],
            // A node that is down may have another size when it returns.
            Step::ProblemChanged(problem) => grows(*node, problem) || !self.is_up[node.index()],
            Step::Down { .. } => false,
        });
        let helpful: Vec<_> = helpful.collect();
        let (mut reservation, can_start) = if helpful.is_empty() {
            by_ends
        } else {
            self.first_fit_in_time(job, &helpful)
        };
        // A label may let it start earlier.
        let opening = steps().filter(|_| can_start).find(|it| match it.step {
            Step::ProblemChanged(problem) => {
                self.opens(self.kind_of(job), it.node, &self.problems[problem as usize])
            }
            _ => false,
        });
        reservation.at = opening.map_or(reservation.at, |step| step.at.min(reservation.at));
        (reservation, can_start)
    }

    /// What is left of these free capacities if a job of a kind has these places.
    fn without(
        &self,
        free_capacities: &[FreeCapacity],
        kind: usize,
        places: &[Place],
    ) -> Vec<FreeCapacity> {
        let mut rest = free_capacities.to_vec();
        for (place, demand) in places.iter().zip(&self.workload.kinds[kind].demands) {
            // If the node will have lost that capacity by then, the job will be gone, too.
            rest[place.node.index()].keep([(demand, &place.held)].into_iter());
        }
        rest
    }

    /// Whether a hard condition of one of two kinds can keep it away from jobs of the other.
    fn avoids(&self, one: usize, other: usize) -> bool {
        [(one, other), (other, one)]
            .into_iter()
            .any(|(one, other)| {
                let mut hard = self.workload.kinds[one]
                    .relations
                    .iter()
                    .filter(|it| it.enforce == Enforce::Hard);
                hard.any(|it| it.composition.counts_places() && it.kinds.contains(&(other as u32)))
            })
    }

    /// The best places for a job in what the first one will leave of `free_capacities`. Jobs that
    /// depend on others get none, and those of several tasks none on its nodes.
    fn beside(
        &self,
        job: usize,
        first: usize,
        free_capacities: &[FreeCapacity],
        will_be_up: &[bool],
    ) -> Option<Found> {
        let kind =
            Some(self.kind_of(job)).filter(|kind| self.scorer.affinities().is_plain(*kind))?;
        // This sum saves half of the time for the log of KTH-SP2. It says nothing if nodes change:
        // the job may have lost its capacity by then.
        let both = [kind, self.kind_of(first)].map(|kind| &self.workload.kinds[kind]);
        if self.problems.len() <= 1 && exceeds_total_capacity(&both, free_capacities) {
            return None;
        }
        let taken = self
            .search(
                self.reference(first),
                self.kind_of(first),
                free_capacities,
                will_be_up,
                &[],
            )
            .places?;
        let mut is_spare = self.is_up.clone();
        let rest = self.without(free_capacities, self.kind_of(first), &taken);
        for node in taken.iter().map(|place| place.node.index()) {
            is_spare[node] &=
                matches!(&self.workload.kinds[kind].demands[..], [only] if rest[node].fits(only));
        }
        let (found, _) = self.find_among(job, &is_spare, &[]).ok()?;
        // It may get other units than those that are left over.
        let rest = self.without(free_capacities, kind, &found.places);
        self.has_capacity(
            self.reference(first),
            self.kind_of(first),
            &rest,
            will_be_up,
        )
        .then_some(found)
    }

    /// The first moment at which a job fits, if running jobs end as expected and these steps
    /// happen, and whether there is one.
    fn first_fit_in_time(&self, job: usize, steps: &[&NodeStep]) -> (Reservation, bool) {
        let now = self.job_tracker.load.at;
        // The jobs that it can preempt are as good as gone.
        let kind = self.kind_of(job);
        let tenants = if self.has_victims(job) {
            &self.tenants[..]
        } else {
            &[]
        };
        let tenants = tenants.iter().flatten().map(|job| *job as usize);
        let lower: BTreeSet<usize> = tenants
            .filter(|other| self.is_below(self.kind_of(*other), kind))
            .collect();
        // One that runs longer than expected can end at any time.
        let ends = self
            .expected_ends
            .iter()
            .map(|(at, job)| (now.max(*at), *job));
        let ends = ends.filter(|(_, job)| !lower.contains(job));
        if steps.is_empty()
            && let Some(found) = self.first_slots(kind, &lower, ends.clone())
        {
            return found;
        }
        let ends: Vec<_> = ends.collect();
        let state = |at: Nanos| {
            let mut free_capacities = self.free_capacities.clone();
            let mut is_up = self.is_up.clone();
            let ended = &ends[..ends.partition_point(|(end, _)| *end <= at)];
            let gone = || ended.iter().map(|(_, job)| job).chain(&lower);
            for (place, demand) in gone().flat_map(|job| self.tasks(*job)) {
                free_capacities[place.node.index()].release(demand, &place.held);
            }
            let gone = LazyCell::new(|| FxHashSet::from_iter(gone()));
            let size = |free: &FreeCapacity| {
                (0..self.workload.resources.len())
                    .map(|it| free.amount(it))
                    .collect::<Vec<_>>()
            };
            let mut returned = FxHashMap::default();
            for NodeStep { node, step, at } in steps.iter().take_while(|step| step.at <= at) {
                let Step::ProblemChanged(problem) = *step else {
                    is_up[node.index()] = true;
                    returned.entry(*node).or_insert(*at);
                    continue;
                };
                let is_away =
                    !self.is_up[node.index()] && returned.get(node).is_none_or(|since| since == at);
                let mut free = self
                    .workload
                    .capacity(&self.problems[problem as usize].container, *node);
                let jobs: BTreeSet<usize> = self.tenants[node.index()]
                    .iter()
                    .map(|job| *job as usize)
                    .collect();
                self.refill(
                    *node,
                    &mut free,
                    jobs.into_iter().filter(|job| !gone.contains(job)),
                );
                if is_away || size(&free) > size(&free_capacities[node.index()]) {
                    free_capacities[node.index()] = free;
                }
            }
            Reservation {
                at,
                free_capacities,
                is_up,
            }
        };
        let mut moments: Vec<_> = ends
            .iter()
            .map(|(at, _)| *at)
            .chain(steps.iter().map(|it| it.at))
            .collect();
        moments.order();
        // Free capacity only grows from one moment to the next, so few of them need a search.
        let has_capacity = |it: &Reservation| {
            self.has_capacity(self.reference(job), kind, &it.free_capacities, &it.is_up)
        };
        let first = moments.get(moments.partition_point(|at| !has_capacity(&state(*at))));
        let reservation = state(first.copied().unwrap_or(Nanos::MAX));
        let can_start = first.is_some() || has_capacity(&reservation);
        (reservation, can_start)
    }

    /// The same without steps, if it is enough to count [slots](Self::slots). This looks only at
    /// the jobs that must end, which makes a run on 2,000 nodes more than ten times as fast.
    fn first_slots(
        &self,
        kind: usize,
        gone: &BTreeSet<usize>,
        ends: impl Iterator<Item = (Nanos, usize)>,
    ) -> Option<(Reservation, bool)> {
        let slots = self.slots(kind, &self.is_up)?;
        let needed = self.workload.kinds[kind].demands.len();
        let mut free_capacities = self.free_capacities.clone();
        let mut free_slots: usize = self
            .instance
            .container
            .nodes()
            .map(|node| slots(node, &free_capacities[node.index()]))
            .sum();
        let mut gain = |job: usize| -> usize {
            let gains = self.tasks(job).map(|(Place { node, held }, demand)| {
                let free = &mut free_capacities[node.index()];
                let before = slots(*node, free);
                free.release(demand, held);
                slots(*node, free) - before
            });
            gains.sum()
        };
        for job in gone {
            free_slots += gain(*job);
        }
        let mut at = Nanos::MAX;
        for (end, job) in ends {
            if end > at {
                break;
            }
            free_slots += gain(job);
            if free_slots >= needed {
                at = end;
            }
        }
        Some((
            Reservation {
                at,
                free_capacities,
                is_up: self.is_up.clone(),
            },
            free_slots >= needed,
        ))
    }

    /// Where each task of a running job is, and what it needs.
    pub(super) fn tasks(&self, job: usize) -> impl Iterator<Item = (&Place, &Demand)> {
        self.job_tracker.jobs[job]
            .places
            .iter()
            .zip(&self.workload.kinds[self.kind_of(job)].demands)
    }

    /// The entry of a running job in `expected_ends`, if it has one.
    pub(super) fn planned_end(&self, job: usize) -> Option<(Nanos, usize)> {
        let record = &self.job_tracker.jobs[job];
        let is_planned = self.workload.when_full == WhenFull::Backfill && record.job.runs.is_some();
        record
            .started
            .filter(|_| is_planned)
            .map(|started| (expected_end(&record.job, started), job))
    }
}

/// When a job that starts now should end, if its user is right.
fn expected_end(job: &Job, started: Nanos) -> Nanos {
    job.estimate
        .or(job.runs)
        .map_or(Nanos::MAX, |runs| started.saturating_add(runs))
}
