//! The jobs that wait at a scheduler for a lower price, and when each is tried again.
//!
//! Such a job may never become affordable, so it holds up no other. Trying all of them after each
//! change would take quadratic time. So only some are *due*:
//!
//! | bids | due |
//! |---|---|
//! | are the same for all jobs of a kind | after each change, the job of each kind that is worth most |
//! | vary by job | each job after 1, 2, 4, … releases of capacity, and all for a last chance |

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use crate::Credits;
use crate::job::{JobRef, Kind};

/// Jobs that were too expensive.
#[derive(Clone)]
pub struct PricedOut {
    do_bids_vary: bool,
    jobs: BTreeMap<Turn, BackOff>,
    due: BTreeSet<Turn>,
    /// If bids vary: the other jobs, by the number of the release at which they are due.
    deferred: BTreeSet<(u64, Turn)>,
    releases: u64,
    /// How often something has changed for deferred jobs since their last chance.
    missed_changes: u64,
    sweep: Option<Sweep>,
}

/// The last chance: a pass over all jobs. Once it has filled the cheap nodes, it pauses until they
/// are free again. To try the rest each time would make a long backlog quadratic as it drains.
#[derive(Clone, Copy, Default)]
struct Sweep {
    /// The job that was tried last.
    last: Option<Turn>,
    /// Whether a job has started since it began or was resumed.
    has_started: bool,
    is_paused: bool,
}

/// The place of a job among them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    priority: Reverse<i64>,
    kind: usize,
    worth: Reverse<Option<Credits>>,
    job: u32,
}

/// The pause of a job and its end, both in releases.
#[derive(Clone, Copy)]
struct BackOff {
    pause: u64,
    until: u64,
}

impl Turn {
    fn new(job: JobRef, position: usize, kind: &Kind) -> Self {
        Self {
            priority: Reverse(kind.priority),
            kind: position,
            worth: Reverse(job.worth),
            job: job.id,
        }
    }

    /// A place behind all jobs of its kind.
    fn end_of_kind(self) -> Self {
        Self {
            worth: Reverse(None),
            job: u32::MAX,
            ..self
        }
    }
}

impl PricedOut {
    pub(super) fn new(do_bids_vary: bool) -> Self {
        Self {
            do_bids_vary,
            jobs: BTreeMap::new(),
            due: BTreeSet::new(),
            deferred: BTreeSet::new(),
            releases: 0,
            missed_changes: 0,
            sweep: None,
        }
    }

    /// Adds a job of the kind at this position, which has just been too expensive.
    pub fn insert(&mut self, job: JobRef, position: usize, kind: &Kind) {
        self.defer(Turn::new(job, position, kind), 1);
    }

    fn defer(&mut self, turn: Turn, pause: u64) {
        let until = self.releases.saturating_add(pause);
        self.jobs.insert(turn, BackOff { pause, until });
        if self.do_bids_vary {
            self.deferred.insert((until, turn));
        }
    }

    /// Removes such a job, if it is there.
    pub fn remove(&mut self, job: JobRef, position: usize, kind: &Kind) {
        let turn = Turn::new(job, position, kind);
        if let Some(BackOff { until, .. }) = self.jobs.remove(&turn) {
            self.due.remove(&turn);
            self.deferred.remove(&(until, turn));
            // Another job of its kind is now worth most.
            self.note_change();
        }
    }

    /// The position of the kind of each job.
    pub fn kinds(&self) -> impl Iterator<Item = usize> {
        self.jobs.keys().map(|turn| turn.kind)
    }

    /// Bids may have changed, as when a job has started.
    pub fn note_change(&mut self) {
        if self.do_bids_vary {
            self.missed_changes += u64::from(!self.deferred.is_empty());
            return;
        }
        let mut next = self.jobs.keys().next();
        while let Some(first) = next {
            self.due.insert(*first);
            next = self
                .jobs
                .range(first.end_of_kind()..)
                .next()
                .map(|(turn, _)| turn);
        }
    }

    /// A job has left its nodes, or a node has returned or changed.
    pub fn note_release(&mut self) {
        self.releases += 1;
        while let Some(&(until, turn)) = self.deferred.first()
            && until <= self.releases
        {
            self.deferred.pop_first();
            self.due.insert(turn);
        }
        self.note_change();
    }

    /// How many changes have passed without a try of all jobs.
    pub fn missed_changes(&self) -> u64 {
        self.missed_changes
    }

    /// Whether the last chance has begun, and waits to go on.
    pub fn is_last_chance_paused(&self) -> bool {
        self.sweep.is_some_and(|sweep| sweep.is_paused)
    }

    /// Makes all jobs due in turn if some have missed a change. Returns whether any has. Call it
    /// whenever nothing else happens.
    pub fn give_last_chance(&mut self) -> bool {
        if let Some(sweep) = self.sweep.as_mut().filter(|sweep| sweep.is_paused) {
            sweep.is_paused = false;
            sweep.has_started = false;
            return true;
        }
        let has_missed = std::mem::take(&mut self.missed_changes) > 0;
        if has_missed {
            self.sweep = Some(Sweep::default());
        }
        has_missed
    }

    /// The job that gets its last chance now, if any does.
    fn next_in_sweep(&mut self) -> Option<Turn> {
        let sweep = self.sweep.as_mut().filter(|sweep| !sweep.is_paused)?;
        let has_failed = sweep.last.map(|last| self.jobs.contains_key(&last));
        sweep.has_started |= has_failed == Some(false);
        if sweep.has_started && has_failed == Some(true) {
            sweep.is_paused = true;
            return None;
        }
        let after = sweep.last.map_or(Bound::Unbounded, Bound::Excluded);
        let next = self.jobs.range((after, Bound::Unbounded)).next();
        if next.is_none() {
            self.sweep = None;
        }
        next.map(|(turn, _)| *turn)
    }

    /// Takes the first job that is due, if it has at least this priority. It goes on waiting.
    pub(super) fn take_due(&mut self, priority: i64) -> Option<u32> {
        let in_sweep = self.next_in_sweep();
        let first = in_sweep.iter().chain(self.due.first()).min();
        let turn = *first.filter(|it| it.priority.0 >= priority)?;
        if let Some(sweep) = self.sweep.as_mut().filter(|_| in_sweep == Some(turn)) {
            sweep.last = Some(turn);
        }
        let BackOff { pause, until } = self.jobs[&turn];
        self.due.remove(&turn);
        self.deferred.remove(&(until, turn));
        self.defer(turn, pause.saturating_mul(2));
        Some(turn.job)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The tries until a cluster with 10 cheap places has worked off a backlog, of which it can
    /// afford the jobs that are worth most.
    fn tries_to_drain(jobs: u32) -> u32 {
        let kind = Kind::single("job", [1]);
        let job = |id: u32| JobRef {
            id,
            worth: Some(Credits::rounded(id.into())),
            ..JobRef::ANY
        };
        let mut waiting = PricedOut::new(true);
        for id in 0..jobs {
            waiting.insert(job(id), 0, &kind);
        }
        let mut tries = 0;
        let mut running = 10;
        loop {
            if running > 0 {
                running -= 1;
                waiting.note_release();
            } else if !waiting.give_last_chance() {
                break;
            }
            while let Some(id) = waiting.take_due(0) {
                tries += 1;
                if running < 10 && id >= jobs / 2 {
                    running += 1;
                    waiting.remove(job(id), 0, &kind);
                }
            }
        }
        assert_eq!(waiting.kinds().count() as u32, jobs / 2);
        tries
    }

    #[test]
    fn ten_times_the_backlog_takes_at_most_fifteen_times_the_tries() {
        let (few, many) = (tries_to_drain(1_000), tries_to_drain(10_000));
        assert!(many <= 15 * few, "{few}, then {many}");
    }
}
