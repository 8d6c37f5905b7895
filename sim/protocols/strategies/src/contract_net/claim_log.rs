//! The claim log: a state-based CRDT that says who holds which job.
//!
//! Every job has one *holder*: the node that runs it, or where it is pending. Most jobs keep their
//! first one, and only its neighbours know it. A job enters the log when somebody *claims* it,
//! since its holder seems to be gone.
//!
//! Each node has a replica of the log. Merging keeps the greater of two claims to a job, which is
//! commutative, associative and idempotent. So replicas that have received the same claims are
//! equal, in whatever order and however often these came (M. Shapiro et al., "Conflict-free
//! replicated data types", SSS 2011). Replicas are synchronised by anti-entropy: each heartbeat
//! carries the claims that its receiver has not acknowledged.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::job::affinity::Peer;
use huddle_model::order::OrderItems;
use huddle_model::time::Nanos;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::table::Table;
use super::{Job, JobId, Labels};

/// What becomes of a job.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Phase {
    /// It found no free capacity, and does not wait. Nobody holds it. Beyond a cut, it may have found
    /// a place all the same, so a later claim still counts.
    Refused,
    /// It waits for free capacity.
    Pending,
    /// It has a place, and waits for a quorum to run there.
    AwaitingQuorum,
    /// It runs.
    Running,
    /// It has run as long as it should.
    Done,
}

/// What is known of a job.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Claim {
    /// Whoever knows a claim can start the job again.
    pub job: Arc<Job>,
    /// Rises with each change.
    pub version: u32,
    /// What becomes of it.
    pub phase: Phase,
    /// The version with which this holder began.
    pub born: u32,
    /// The node that is responsible for it.
    pub holder: ContainerId,
    /// Those of the holder, if the job belongs to a group. Its coordinator compares them.
    pub labels: Option<Arc<Labels>>,
}

impl Claim {
    /// The claim with which a holder begins.
    pub(super) fn new(
        job: &Arc<Job>,
        version: u32,
        phase: Phase,
        holder: ContainerId,
        labels: &Arc<Labels>,
    ) -> Self {
        Self {
            job: Arc::clone(job),
            version,
            phase,
            born: version,
            holder,
            labels: job.group().map(|_| Arc::clone(labels)),
        }
    }

    /// The same claim in another phase.
    pub(super) fn in_phase(&self, phase: Phase) -> Self {
        Self {
            phase,
            ..self.clone()
        }
    }

    /// Whether its holder is responsible for the job, which is not over.
    pub(super) fn is_held(&self) -> bool {
        !matches!(self.phase, Phase::Refused | Phase::Done)
    }

    /// The kind of a job of a group, and its holder.
    pub(super) fn kind_and_peer(&self) -> Option<(u32, Peer<'_>)> {
        Some((self.job.kind_id, self.labels.as_ref()?.of(self.holder)))
    }

    /// Its size on the wire, without the description of the job's kind.
    pub(super) fn wire_bytes(&self) -> usize {
        17 + self.job.own_bytes() + self.labels.as_deref().map_or(0, Labels::wire_bytes)
    }

    /// Whether this is later news than the other claim. A job that is done stays done.
    pub fn is_news_to(&self, other: &Self) -> bool {
        let order = |it: &Self| {
            (
                it.phase == Phase::Done,
                it.version,
                it.phase,
                Reverse(it.born),
                Reverse(it.holder),
            )
        };
        order(self) > order(other)
    }

    /// Of two holders the one with the lower rank keeps the job: it runs there, and has for longer.
    pub fn rank(&self) -> (bool, Option<Nanos>, u32, ContainerId) {
        let runs = self.phase == Phase::Running;
        let started = self.job.last_start.filter(|_| runs);
        (!runs, started, self.born, self.holder)
    }
}

/// All claims that a node knows.
///
/// After a partition, every node knows thousands, and each heartbeat repeats those that are not
/// acknowledged. So they lie in one list, in the order in which heartbeats read them. Trees would
/// take several times as long.
#[derive(Clone, Default)]
pub struct ClaimLog {
    /// The oldest first. Void ones are dropped when the list is full.
    entries: Vec<Entry>,
    /// By job, the position of its valid entry.
    positions: FxHashMap<u32, u32>,
    last: u32,
    /// The jobs for which this node has asked if the holder still is there.
    questioned: BTreeSet<u32>,
}

#[derive(Clone, Hash)]
struct Entry {
    job: JobId,
    claim: Claim,
    /// Rises with each change of the log.
    number: u32,
    /// The neighbour that told it.
    from: Option<u16>,
    changed: Nanos,
    /// Whether it was replaced or forgotten.
    is_void: bool,
}

fn valid(entries: &[Entry]) -> impl Iterator<Item = &Entry> {
    entries.iter().filter(|entry| !entry.is_void)
}

/// Leaves out void entries.
impl Hash for ClaimLog {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.positions.len(), self.last, &self.questioned).hash(state);
        for entry in valid(&self.entries) {
            entry.hash(state);
        }
    }
}

impl ClaimLog {
    fn entry(&self, job: JobId) -> Option<&Entry> {
        self.positions
            .get(&job)
            .map(|position| &self.entries[*position as usize])
    }

    pub fn get(&self, job: JobId) -> Option<&Claim> {
        self.entry(job).map(|entry| &entry.claim)
    }

    /// When the claim to a job was entered, if it says that this node holds the job.
    pub fn held_since(&self, job: JobId, holder: ContainerId) -> Option<Nanos> {
        let entry = self.entry(job)?;
        (entry.claim.holder == holder && entry.claim.is_held()).then_some(entry.changed)
    }

    /// The claims, in the order in which they were entered.
    pub fn iter(&self) -> impl Iterator<Item = &Claim> {
        valid(&self.entries).map(|entry| &entry.claim)
    }

    /// The numbers of all changes.
    pub fn numbers(&self) -> impl Iterator<Item = u32> {
        valid(&self.entries)
            .map(|entry| entry.number)
            .chain([self.last])
    }

    /// Replaces these numbers by others that compare alike.
    pub fn renumber(&mut self, numbers: &[u32]) {
        self.compact();
        let own = self
            .entries
            .iter_mut()
            .map(|entry| &mut entry.number)
            .chain([&mut self.last]);
        for (own, number) in own.zip(numbers) {
            *own = *number;
        }
    }

    /// The number of the last change.
    pub fn last(&self) -> u32 {
        self.last
    }

    /// Enters a claim unless a greater one is known. Returns whether it was news. `now` must not
    /// fall from one call to the next.
    pub fn enter(&mut self, claim: Claim, from: Option<u16>, now: Nanos) -> bool {
        let job = claim.job.id;
        let is_news = self.get(job).is_none_or(|known| claim.is_news_to(known));
        if is_news {
            self.forget(job);
            if self.entries.len() == self.entries.capacity() {
                self.compact();
                // Doubling would waste too much: the logs can be most of the memory of a run.
                self.entries.reserve_exact(self.entries.len() / 4 + 1);
            }
            self.last += 1;
            self.positions.insert(job, self.entries.len() as u32);
            self.entries.push(Entry {
                job,
                claim,
                number: self.last,
                from,
                changed: now,
                is_void: false,
            });
        }
        is_news
    }

    /// What has changed since a number, but for what this neighbour told.
    pub fn since(&self, number: u32, neighbour: u16) -> impl Iterator<Item = &Claim> {
        // Each change has added one entry at the end.
        let first = self
            .entries
            .len()
            .saturating_sub(self.last.saturating_sub(number) as usize);
        let is_new = move |entry: &&Entry| entry.number > number && entry.from != Some(neighbour);
        valid(&self.entries[first..])
            .filter(is_new)
            .map(|entry| &entry.claim)
    }

    /// A neighbour has lost its memory, and must hear everything again.
    pub fn is_forgotten_by(&mut self, neighbour: u16) {
        let told = self
            .entries
            .iter_mut()
            .filter(|entry| entry.from == Some(neighbour));
        for entry in told {
            entry.from = None;
        }
    }

    pub fn forget(&mut self, job: JobId) {
        if let Some(position) = self.positions.remove(&job) {
            self.entries[position as usize].is_void = true;
            self.questioned.remove(&job);
        }
    }

    /// Drops the void entries.
    fn compact(&mut self) {
        self.entries.retain(|entry| !entry.is_void);
        for (entry, position) in self.entries.iter().zip(0..) {
            self.positions.insert(entry.job, position);
        }
    }

    /// Claims of others to jobs that are not done, which have not changed since a moment. Whoever
    /// holds them may be gone, with all that knew it. They are in the order of the jobs.
    pub fn unchanged_since(&self, moment: Nanos, own: ContainerId) -> Vec<Claim> {
        let old = &self.entries[..self.entries.partition_point(|entry| entry.changed < moment)];
        let is_silent = |Entry { job, claim, .. }: &&Entry| {
            claim.is_held() && claim.holder != own && !self.questioned.contains(job)
        };
        let silent = valid(old).filter(is_silent).ordered_by_key(|it| it.job);
        silent.map(|entry| entry.claim.clone()).collect()
    }

    /// Marks a claim as a question: if it does not change, its holder is gone.
    pub fn question(&mut self, job: JobId) {
        self.questioned
            .extend(self.positions.contains_key(&job).then_some(job));
    }

    /// Questions that nobody has answered since a moment.
    pub fn unanswered_since(&self, moment: Nanos) -> Vec<Claim> {
        let open = self.questioned.iter().filter_map(|job| self.entry(*job));
        open.filter(|entry| entry.changed < moment)
            .map(|entry| entry.claim.clone())
            .collect()
    }
}

/// The jobs of which a node knows that they are over.
#[derive(Clone, Default, Hash)]
pub struct Finished {
    jobs: Table<u32, ()>,
    /// The same jobs by the time at which it heard so. Each heartbeat interval looks for old ones.
    by_time: BTreeSet<(Nanos, u32)>,
}

impl Finished {
    pub fn contains(&self, job: &u32) -> bool {
        self.jobs.contains_key(job)
    }

    /// Adds a job. A known one keeps its time.
    pub fn insert(&mut self, job: JobId, now: Nanos) {
        if self.jobs.insert(job, ()).is_none() {
            self.by_time.insert((now, job));
        }
    }

    /// Takes out a job that was added before a moment.
    pub fn take_older(&mut self, moment: Nanos) -> Option<u32> {
        let (_, job) = *self.by_time.first().filter(|(at, _)| *at < moment)?;
        self.by_time.pop_first();
        self.jobs.remove(&job);
        Some(job)
    }
}

#[cfg(test)]
mod tests {
    use itertools::Itertools;

    use std::hash::BuildHasher;

    use proptest::prelude::*;
    use rustc_hash::FxBuildHasher;

    use super::*;

    proptest! {
        #[test]
        fn a_log_tells_what_a_plain_list_does(
            steps in prop::collection::vec((0_u8..8, 0_u32..12, 0_u32..9, 0_u16..3), 0..120),
        ) {
            let any_job = crate::contract_net::tests::any_job();
            let mut log = ClaimLog::default();
            let mut list = Vec::<Entry>::new();
            for ((action, job, version, from), now) in steps.into_iter().zip(0..) {
                let claim = Claim {
                    job: Arc::new(Job { id: job, ..any_job.clone() }),
                    version,
                    phase: Phase::Running,
                    born: 1,
                    holder: ContainerId(1),
                    labels: None,
                };
                if action == 0 {
                    log.forget(job);
                    list.retain(|entry| entry.job != job);
                } else if action == 1 {
                    log.renumber(&Vec::from_iter(1..=list.len() as u32 + 1));
                    for (entry, number) in list.iter_mut().zip(1..) {
                        entry.number = number;
                    }
                } else {
                    let is_news = list
                        .iter()
                        .all(|entry| entry.job != job || entry.claim.version < version);
                    prop_assert_eq!(log.enter(claim.clone(), Some(from), now), is_news);
                    if is_news {
                        list.retain(|entry| entry.job != job);
                        list.push(Entry {
                            job,
                            claim,
                            number: log.last(),
                            from: Some(from),
                            changed: now,
                            is_void: false,
                        });
                    }
                }
                let told = |entry: &Entry| entry.claim.clone();
                for number in 0..=log.last() {
                    let later = list
                        .iter()
                        .filter(|entry| entry.number > number && entry.from != Some(from));
                    prop_assert!(log.since(number, from).cloned().eq(later.map(told)));
                }
                let old = list
                    .iter()
                    .filter(|entry| entry.changed < now / 2)
                    .sorted_by_key(|entry| entry.job);
                prop_assert_eq!(
                    log.unchanged_since(now / 2, ContainerId(0)),
                    Vec::from_iter(old.map(told))
                );
                let without_void = ClaimLog {
                    entries: list.clone(),
                    ..log.clone()
                };
                prop_assert_eq!(
                    FxBuildHasher.hash_one(&log),
                    FxBuildHasher.hash_one(&without_void)
                );
            }
        }
    }

    #[test]
    fn a_finished_job_is_forgotten_by_the_time_at_which_it_was_first_heard_of() {
        let mut over = Finished::default();
        for (job, now) in [(7, 10), (3, 20), (7, 30)] {
            over.insert(job, now);
        }
        assert_eq!(
            [10, 11, 20].map(|moment| over.take_older(moment)),
            [None, Some(7), None]
        );
        assert_eq!([7, 3].map(|job| over.contains(&job)), [false, true]);
        assert_eq!(
            [99, 99].map(|moment| over.take_older(moment)),
            [Some(3), None]
        );
    }
}
