//! EASY backfilling: jobs may overtake others that wait, as long as the first of them starts no later.
//!
//! The first waiting job gets a reservation: the time at which there will be room for it if running jobs end when their users expect it, and
//! what else will be free then. A later job starts now if it should have ended by then, or if it only takes what the first one leaves over.
//! The rule is that of the scheduler EASY (D. Lifka, "The ANL/IBM SP Scheduling System", 1995), which Slurm and others have made common.
//!
//! ```text
//! nodes  ████ runs ████│ first waiting job      now ─▶ the first one waits for both nodes;
//!        ▒ short ▒     │ first waiting job             `short` ends before that, and starts now
//! ```
//!
//! The reservation only looks at room. So a job that the first one must avoid starts only if it should have ended by then.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use huddle_problem::model::{ContainerId, Enforce};
use huddle_problem::order::Order;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::placement::Place;
use huddle_problem::workload::{Job, Room, WhenFull};
use rustc_hash::FxHashSet;

use super::Central;
use super::waiting::needed_nearby;
use crate::faults::{NodeStep, Step};

/// When the first waiting job will start, and what nodes have free then.
struct Reservation {
    at: Nanos,
    rooms: Vec<Room>,
}

impl Central<'_> {
    /// Starts all waiting jobs that do not delay the first one.
    pub(super) fn backfill(&mut self) {
        let has_others = || self.waiting.values().flatten().nth(1).is_some();
        let Some(first) =
            self.first().filter(|_| self.workload.when_full == WhenFull::Backfill && has_others())
        else {
            return;
        };
        let (now, first) = (self.job_tracker.load.at, first as usize);
        let mut reservation = self.reservation(first);
        // If no end of a job helps the first one, a node that returns may. Jobs that take its room must have ended by then.
        let has_time = reservation.at < Nanos::MAX;
        let is_up = if has_time { self.is_up.clone() } else { self.will_be_up() };
        let can_start = has_time || self.wait_for_nodes(first, &mut reservation, &is_up);
        // Jobs that the first one needs nearby must start, and so must all others if nothing else will make way for it.
        let needed: Vec<u32> = needed_nearby(self.workload, self.kind_of(first)).flatten().copied().collect();
        let keeps_away = reservation.at < Nanos::MAX && self.has_neighbours(self.kind_of(first));
        // Which node it will get is not known if it waits for a label.
        let needs_label = !can_start
            && self.will_be_opened(self.kind_of(first))
            && !self.has_room(first, self.kind_of(first), &self.empty, &is_up);
        let (mut without_room, mut is_watched) = (FxHashSet::default(), false);
        let mut without_spare = FxHashSet::default();
        let mut starts = |central: &mut Self, job: usize| {
            let kind = central.kind_of(job);
            let ends = expected_end(&central.job_tracker.jobs[job].job, now);
            if job == first || without_room.contains(&kind) || needs_label && ends == Nanos::MAX {
                return false;
            }
            let can_yield = central.may_preempt(first) && central.is_below(kind, central.kind_of(first));
            let can_delay = can_start && !can_yield && (ends > reservation.at || ends == Nanos::MAX);
            if can_delay
                && keeps_away
                && !needed.contains(&(kind as u32))
                && central.avoids(central.kind_of(first), kind)
            {
                return false;
            }
            let Some(mut places) = central.find(job, kind) else {
                without_room.insert(kind);
                return false;
            };
            if can_delay {
                let mut rest = central.without(&reservation.rooms, kind, &places);
                if !central.has_room(first, central.kind_of(first), &rest, &is_up) {
                    central.return_places(kind, &places);
                    let is_untried = !without_spare.contains(&kind);
                    let spare = is_untried.then(|| central.beside(job, first, &reservation.rooms, &is_up));
                    let Some(spare) = spare.flatten() else {
                        without_spare.insert(kind);
                        return false;
                    };
                    central.take_places(kind, &spare);
                    (rest, places) = (central.without(&reservation.rooms, kind, &spare), spare);
                }
                reservation.rooms = rest;
            }
            central.run(job, places);
            is_watched |= central.scorer.affinities().watchers(kind).next().is_some();
            true
        };
        let mut waiting = std::mem::take(&mut self.waiting);
        waiting.values_mut().for_each(|jobs| jobs.retain(|job| !starts(self, *job as usize)));
        self.waiting = waiting;
        // Jobs that wait for others like these may have a place now.
        if is_watched {
            self.admit_waiting();
        }
    }

    /// Plans with the nodes that will return or grow, and returns whether a job then has room. If so, the reservation is for the first such moment.
    fn wait_for_nodes(&self, job: usize, reservation: &mut Reservation, will_be_up: &[bool]) -> bool {
        let (kind, before) = (self.kind_of(job), reservation.rooms.clone());
        self.add_coming_room(&mut reservation.rooms);
        if !self.has_room(job, kind, &reservation.rooms, will_be_up) {
            return false;
        }
        let grows = |node: ContainerId, problem: u32| {
            let container = &self.problems[problem as usize].container;
            let mut resources = 0..self.workload.resources.len();
            resources
                .any(|it| self.workload.amount(it, container, node) > self.empty[node.index()].amount(it))
        };
        let helpful = self.steps.iter().filter(|NodeStep { node, step, .. }| match *step {
            Step::Up { .. } => !self.is_up[node.index()],
            Step::ProblemChanged(problem) => grows(*node, problem),
            Step::Down { .. } => false,
        });
        let helpful = Vec::from_iter(helpful);
        // Room only grows along these steps, so few of them need a search.
        let is_too_early = |last: &&NodeStep| {
            let (mut rooms, mut is_up) = (before.clone(), self.is_up.clone());
            for NodeStep { node, step, .. } in helpful.iter().take_while(|step| step.at <= last.at) {
                match step {
                    Step::Up { .. } => is_up[node.index()] = true,
                    _ => rooms[node.index()] = reservation.rooms[node.index()].clone(),
                }
            }
            !self.has_room(job, kind, &rooms, &is_up)
        };
        let enough = helpful.get(helpful.partition_point(is_too_early)).copied();
        // A label may let it start earlier.
        let opening = self.steps.iter().find(|it| match it.step {
            Step::ProblemChanged(problem) => self.opens(kind, it.node, &self.problems[problem as usize]),
            _ => false,
        });
        reservation.at = enough.into_iter().chain(opening).map(|step| step.at).min().unwrap_or(Nanos::MAX);
        true
    }

    /// Gives the nodes that will grow their largest room, without what jobs hold for ever.
    fn add_coming_room(&self, rooms: &mut [Room]) {
        let largest = self.largest_rooms();
        for (node, _) in self.changes().filter(|(node, _)| largest[node.index()] != self.empty[node.index()])
        {
            let mut room = largest[node.index()].clone();
            let jobs: BTreeSet<usize> = self.tenants[node.index()].iter().map(|job| *job as usize).collect();
            let for_ever = jobs.into_iter().filter(|job| self.job_tracker.jobs[*job].job.runs.is_none());
            self.refill(node, &mut room, for_ever);
            rooms[node.index()] = room;
        }
    }

    /// What is left of these rooms if a job of a kind has these places.
    fn without(&self, rooms: &[Room], kind: usize, places: &[Place]) -> Vec<Room> {
        let mut rest = rooms.to_vec();
        for (place, demand) in places.iter().zip(&self.workload.kinds[kind].demands) {
            // If the node will have lost that room by then, the job will be gone, too.
            rest[place.node.index()].keep([(demand, &place.held)].into_iter());
        }
        rest
    }

    /// Whether a hard condition of one of two kinds can keep it away from jobs of the other.
    fn avoids(&self, one: usize, other: usize) -> bool {
        [(one, other), (other, one)].into_iter().any(|(one, other)| {
            let mut hard = self.workload.kinds[one].relations.iter().filter(|it| it.enforce == Enforce::Hard);
            hard.any(|it| it.composition.counts_places() && it.kinds.contains(&(other as u32)))
        })
    }

    /// The best places for a job in what the first one will leave of `rooms`. Jobs that depend on others get none, and those of several
    /// tasks none on its nodes.
    fn beside(&self, job: usize, first: usize, rooms: &[Room], will_be_up: &[bool]) -> Option<Vec<Place>> {
        let kind = Some(self.kind_of(job)).filter(|kind| self.scorer.affinities().is_plain(*kind))?;
        let taken = self.search(first, self.kind_of(first), rooms, will_be_up).places?;
        let (mut is_spare, rest) = (self.is_up.clone(), self.without(rooms, self.kind_of(first), &taken));
        for node in taken.iter().map(|place| place.node.index()) {
            is_spare[node] &=
                matches!(&self.workload.kinds[kind].demands[..], [only] if rest[node].fits(only));
        }
        let places = self.search(job, kind, &self.rooms, &is_spare).places?;
        // It may get other units than those that are left over.
        let rest = self.without(rooms, kind, &places);
        self.has_room(first, self.kind_of(first), &rest, will_be_up).then_some(places)
    }

    fn reservation(&self, job: usize) -> Reservation {
        let now = self.job_tracker.load.at;
        // Jobs that never end are not among these.
        let ends =
            self.ends.iter().filter(|Reverse(end)| self.will_end(*end)).filter_map(|Reverse((_, job))| {
                let record = &self.job_tracker.jobs[*job as usize];
                // One that runs longer than expected can end at any time.
                Some((expected_end(&record.job, record.started?).max(now), *job as usize))
            });
        let mut ends: Vec<(Nanos, usize)> = ends.collect();
        ends.order();
        // A job that started twice in one moment has two entries.
        ends.dedup();
        // The jobs that it can preempt are as good as gone.
        let kind = self.kind_of(job);
        let tenants =
            self.tenants.iter().filter(|_| self.may_preempt(job)).flatten().map(|job| *job as usize);
        let lower: BTreeSet<usize> =
            tenants.filter(|other| self.is_below(self.kind_of(*other), kind)).collect();
        ends.retain(|(_, job)| !lower.contains(job));
        let rooms_after = |ended: usize| {
            let mut rooms = self.rooms.clone();
            for job in ends[..ended].iter().map(|(_, job)| job).chain(&lower) {
                let record = &self.job_tracker.jobs[*job];
                let demands = &self.workload.kinds[record.job.kind as usize].demands;
                for (place, demand) in record.places.iter().zip(demands) {
                    rooms[place.node.index()].give_back(demand, &place.held);
                }
            }
            rooms
        };
        // The more jobs have ended, the more room there is.
        let (mut too_few, mut enough) = (0, ends.len() + 1);
        while enough - too_few > 1 {
            let middle = too_few.midpoint(enough);
            match self.has_room(job, kind, &rooms_after(middle), &self.is_up) {
                true => enough = middle,
                false => too_few = middle,
            }
        }
        let at = ends.get(enough - 1).map_or(Nanos::MAX, |(at, _)| *at);
        Reservation { at, rooms: rooms_after(ends.partition_point(|(end, _)| *end <= at)) }
    }
}

/// When a job that starts now should end, if its user is right.
fn expected_end(job: &Job, started: Nanos) -> Nanos {
    job.estimate.or(job.runs).map_or(Nanos::MAX, |runs| started.saturating_add(runs))
}
