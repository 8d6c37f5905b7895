//! Who holds which job, as far as nodes have told each other.
//!
//! Every job has one *holder*: the node that runs it, or where it waits for room. Most jobs keep their first one, and only its neighbours know
//! it. A job enters the log when somebody *claims* it, since its holder seems to be gone. Each node has a copy of the log. Of two claims to a
//! job the greater one stays, so it does not matter in which order they come, or how often: copies that have heard the same are equal.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::ContainerId;
use huddle_problem::order::Ordered;
use huddle_problem::plan::Nanos;
use serde::{Deserialize, Serialize};

/// What becomes of a job.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Phase {
    /// It waits for room.
    Waits,
    /// It has a place, and waits for permits to run there.
    Asks,
    /// It runs.
    Runs,
    /// It has run as long as it should.
    Done,
}

/// What is known of a job.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Claim {
    /// Rises with each change.
    pub version: u32,
    /// What becomes of it.
    pub phase: Phase,
    /// The version with which this holder began.
    pub born: u32,
    /// The node that looks after it.
    pub holder: ContainerId,
}

impl Claim {
    /// Whether this is later news than the other claim. A job that is done stays done.
    pub fn is_news_to(&self, other: &Self) -> bool {
        let order =
            |it: &Self| (it.phase == Phase::Done, it.version, it.phase, Reverse(it.born), Reverse(it.holder));
        order(self) > order(other)
    }

    /// Of two holders the one with the lower rank keeps the job: it runs there, and has for longer.
    pub fn rank(&self) -> (bool, u32, ContainerId) {
        (self.phase != Phase::Runs, self.born, self.holder)
    }
}

/// All claims that a node knows.
#[derive(Clone, Default, Hash, Serialize, Deserialize)]
pub struct ClaimLog {
    entries: BTreeMap<u32, Entry>,
    /// The jobs, by the number of their entry.
    order: BTreeMap<u32, u32>,
    last: u32,
    /// The jobs for which this node has asked if the holder still is there.
    questioned: BTreeSet<u32>,
    /// The jobs that wait. Each beat looks at these two sets. With them, an imported cluster is simulated a tenth faster.
    waiting: BTreeSet<u32>,
}

#[derive(Clone, Hash, Serialize, Deserialize)]
struct Entry {
    claim: Claim,
    /// Rises with each change of the log.
    number: u32,
    /// The neighbour that told it.
    from: Option<u16>,
    changed: Nanos,
}

impl ClaimLog {
    pub fn get(&self, job: u32) -> Option<&Claim> {
        self.entries.get(&job).map(|entry| &entry.claim)
    }

    pub fn iter(&self) -> impl Iterator<Item = (u32, &Claim)> {
        self.entries.iter().map(|(job, entry)| (*job, &entry.claim))
    }

    /// The claims of jobs that wait for room.
    pub fn waiting(&self) -> impl Iterator<Item = (u32, &Claim)> {
        self.waiting.iter().map(|job| (*job, &self.entries[job].claim))
    }

    /// The numbers of all changes.
    pub fn numbers(&self) -> impl Iterator<Item = u32> {
        self.entries.values().map(|entry| entry.number).chain([self.last])
    }

    /// Replaces these numbers, in the same order.
    pub fn renumber(&mut self, numbers: &[u32]) {
        let own = self.entries.values_mut().map(|entry| &mut entry.number).chain([&mut self.last]);
        own.zip(numbers).for_each(|(own, number)| *own = *number);
        self.order = self.entries.iter().map(|(job, entry)| (entry.number, *job)).collect_one_by_one();
    }

    /// The number of the last change.
    pub fn last(&self) -> u32 {
        self.last
    }

    /// Whether this claim is new here, and no other one is later news.
    pub fn lacks(&self, job: u32, claim: &Claim) -> bool {
        self.get(job).is_none_or(|known| claim.is_news_to(known))
    }

    /// Enters a claim unless a greater one is known. Returns whether it was news.
    pub fn enter(&mut self, job: u32, claim: Claim, from: Option<u16>, now: Nanos) -> bool {
        let is_news = self.lacks(job, &claim);
        if is_news {
            self.forget(job);
            self.last += 1;
            self.order.insert(self.last, job);
            self.entries.insert(job, Entry { claim, number: self.last, from, changed: now });
            self.waiting.extend((claim.phase == Phase::Waits).then_some(job));
        }
        is_news
    }

    /// What has changed since a number, but for what this neighbour told.
    pub fn since(&self, number: u32, neighbour: u16) -> impl Iterator<Item = (u32, Claim)> {
        let later = self.order.range(number + 1..).map(|(_, job)| (*job, &self.entries[job]));
        later.filter(move |(_, entry)| entry.from != Some(neighbour)).map(|(job, entry)| (job, entry.claim))
    }

    /// A neighbour has lost its memory, and must hear everything again.
    pub fn is_forgotten_by(&mut self, neighbour: u16) {
        let told = self.entries.values_mut().filter(|entry| entry.from == Some(neighbour));
        told.for_each(|entry| entry.from = None);
    }

    pub fn forget(&mut self, job: u32) {
        if let Some(entry) = self.entries.remove(&job) {
            self.order.remove(&entry.number);
            self.questioned.remove(&job);
            self.waiting.remove(&job);
        }
    }

    /// Claims of others to jobs that are not done, which have not changed since a moment. Whoever holds them may be gone, with all that knew it.
    pub fn unchanged_since(&self, moment: Nanos, own: ContainerId) -> Vec<(u32, Claim)> {
        let is_silent = |entry: &Entry| {
            entry.changed < moment && entry.claim.phase != Phase::Done && entry.claim.holder != own
        };
        let silent =
            self.entries.iter().filter(|(job, entry)| is_silent(entry) && !self.questioned.contains(job));
        silent.map(|(job, entry)| (*job, entry.claim)).collect()
    }

    /// Marks a claim as a question: if it does not change, its holder is gone.
    pub fn question(&mut self, job: u32) {
        self.questioned.extend(self.entries.contains_key(&job).then_some(job));
    }

    /// Questions that nobody has answered since a moment.
    pub fn unanswered_since(&self, moment: Nanos) -> Vec<(u32, Claim)> {
        let open = self.questioned.iter().map(|job| (*job, &self.entries[job]));
        open.filter(|(_, entry)| entry.changed < moment).map(|(job, entry)| (job, entry.claim)).collect()
    }
}
