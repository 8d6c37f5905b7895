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
//! Conditions on where other jobs run are not foreseen: the reservation only looks at room.

use std::cmp::Reverse;

use huddle_problem::order::Order;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::JobState;
use huddle_problem::workload::{Job, Room, WhenFull};
use rustc_hash::FxHashSet;

use super::Central;

/// When the first waiting job will start, and what nodes have free then.
struct Reservation {
    at: Nanos,
    rooms: Vec<Room>,
}

impl Central<'_> {
    /// Starts all waiting jobs that do not delay the first one.
    pub(super) fn backfill(&mut self) {
        let first = match self.waiting.front() {
            Some(first) if self.workload.when_full == WhenFull::Backfill && self.waiting.len() > 1 => {
                *first as usize
            }
            _ => return,
        };
        let now = self.job_tracker.load.at;
        let mut reservation = self.reservation(first);
        let mut without_room = FxHashSet::default();
        let mut position = 1;
        while let Some(job) = self.waiting.get(position).map(|job| *job as usize) {
            position += 1;
            let kind = self.kind_of(job);
            if without_room.contains(&kind) {
                continue;
            }
            let Some(places) = self.find(job, kind) else {
                without_room.insert(kind);
                continue;
            };
            // If no end of a job helps the first one, a node that returns may. A job without end must not take its room until then.
            let ends = expected_end(&self.job_tracker.jobs[job].job, now);
            if ends > reservation.at || ends == Nanos::MAX && !self.steps.is_empty() {
                let mut rest = reservation.rooms.clone();
                for (place, demand) in places.iter().zip(&self.workload.kinds[kind].demands) {
                    rest[place.node.index()].take_held(demand, &place.held);
                }
                if !self.has_room(first, self.kind_of(first), &rest, &self.is_up) {
                    self.return_places(kind, &places);
                    continue;
                }
                reservation.rooms = rest;
            }
            position -= 1;
            self.waiting.remove(position);
            self.run(job, places);
        }
    }

    fn reservation(&self, job: usize) -> Reservation {
        let now = self.job_tracker.load.at;
        // Jobs that never end are not among these.
        let ends = self.ends.iter().filter_map(|Reverse((at, job))| {
            let record = &self.job_tracker.jobs[*job as usize];
            let (started, runs) = record.started.zip(record.job.runs)?;
            let is_running = record.state == JobState::Running && started + runs == *at;
            // One that runs longer than expected can end at any time.
            is_running.then(|| (expected_end(&record.job, started).max(now), *job as usize))
        });
        let mut ends: Vec<(Nanos, usize)> = ends.collect();
        ends.order();
        // A job that started twice in one moment has two entries.
        ends.dedup();
        let rooms_after = |ended: usize| {
            let mut rooms = self.rooms.clone();
            for (_, job) in &ends[..ended] {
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
            match self.has_room(job, self.kind_of(job), &rooms_after(middle), &self.is_up) {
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
