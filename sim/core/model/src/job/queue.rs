//! The jobs that wait at a central scheduler, and may overtake each other.

mod priced_out;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::Scoring;
pub use priced_out::PricedOut;

/// The place of a job in the queue: higher priorities first, then by the order that it was given.
type Position = (Reverse<i64>, u64);

/// Jobs that wait, by kind. Of a kind that has found no capacity, none is tried again before
/// something changes for it.
#[derive(Clone)]
pub struct Queue {
    kinds: Vec<BTreeMap<Position, u32>>,
    count: usize,
    /// The first job of each kind that may find capacity.
    ready: BTreeSet<(Position, usize)>,
    stuck: BTreeSet<usize>,
    /// The jobs that wait for a lower price instead.
    pub priced_out: PricedOut,
}

impl Queue {
    /// An empty queue for this many kinds, whose jobs get their bids by this rule.
    pub fn new(kinds: usize, scoring: &Scoring) -> Self {
        Self {
            kinds: vec![BTreeMap::new(); kinds],
            count: 0,
            ready: BTreeSet::new(),
            stuck: BTreeSet::new(),
            priced_out: PricedOut::new(scoring.varies_by_job()),
        }
    }

    /// Whether no job waits for capacity.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Adds a job. Among those of its priority, the lowest `order` comes first.
    pub fn push(&mut self, job: u32, (kind, priority): (usize, i64), order: u64) {
        self.change(kind, |jobs| {
            jobs.insert((Reverse(priority), order), job);
        });
    }

    /// Removes a job that was added with these arguments, if it still waits for capacity.
    pub fn remove(&mut self, (kind, priority): (usize, i64), order: u64) {
        self.change(kind, |jobs| _ = jobs.remove(&(Reverse(priority), order)));
    }

    /// The first job that may find capacity, and its kind.
    pub fn next(&self) -> Option<(u32, usize)> {
        let (position, kind) = self.ready.first()?;
        Some((self.kinds[*kind][position], *kind))
    }

    /// The job that was too expensive and has its turn now, if one has at least this priority. It
    /// comes before all of its own priority that wait for capacity, since it has left the queue ahead
    /// of them. Unless it is [removed](PricedOut::remove), its try counts as failed.
    pub fn take_priced_out(&mut self, priority: i64) -> Option<u32> {
        let first = self.ready.first();
        let in_turn = first.map_or(i64::MIN, |((Reverse(priority), _), _)| *priority);
        self.priced_out.take_due(priority.max(in_turn))
    }

    /// The first job of a kind no longer waits.
    pub fn pop(&mut self, kind: usize) {
        self.change(kind, |jobs| _ = jobs.pop_first());
    }

    fn change(&mut self, kind: usize, change: impl Fn(&mut BTreeMap<Position, u32>)) {
        let first = |jobs: &BTreeMap<Position, u32>| {
            jobs.first_key_value()
                .map(|(position, _)| (*position, kind))
        };
        let before = first(&self.kinds[kind]);
        self.count -= self.kinds[kind].len();
        change(&mut self.kinds[kind]);
        self.count += self.kinds[kind].len();
        if !self.stuck.contains(&kind) {
            if let Some(before) = &before {
                self.ready.remove(before);
            }
            self.ready.extend(first(&self.kinds[kind]));
        }
    }

    /// Whether a kind has found no capacity, and nothing has changed for it since.
    pub fn is_stuck(&self, kind: usize) -> bool {
        self.stuck.contains(&kind)
    }

    /// A job of this kind has found no capacity.
    pub fn set_stuck(&mut self, kind: usize) {
        self.stuck.insert(kind);
        if let Some((position, _)) = self.kinds[kind].first_key_value() {
            self.ready.remove(&(*position, kind));
        }
    }

    /// Jobs of this kind may find capacity again.
    pub fn set_free(&mut self, kind: usize) {
        if self.stuck.remove(&kind) {
            self.change(kind, |_| ());
        }
    }

    /// The kinds that have found no capacity.
    pub fn stuck(&self) -> Vec<usize> {
        self.stuck.iter().copied().collect()
    }

    /// Nodes have more capacity than before, so that any job may find some.
    pub fn set_all_free(&mut self) {
        while let Some(kind) = self.stuck.first().copied() {
            self.set_free(kind);
        }
    }

    /// The kinds of which jobs wait for capacity.
    pub fn kinds(&self) -> Vec<usize> {
        (0..self.kinds.len())
            .filter(|kind| !self.kinds[*kind].is_empty())
            .collect()
    }
}
