//! Heartbeats between neighbours: failure detection and anti-entropy, so that the jobs of a node
//! that falls silent are not lost.
//!
//! Every quarter of a lease, a node sends a heartbeat to each neighbour, with the jobs that it
//! holds and the claims that the neighbour lacks. A neighbour that is silent for a lease is lost,
//! and so are the jobs of one that returns without memory. Each of its neighbours then claims them,
//! after a random time, unless another one was first.
//!
//! Neighbours are the *guards* of a job. A job is safe when enough of them have acknowledged that
//! they know it, one of them in another zone. Nodes have a *depth*: 0 with neighbours in another
//! zone, otherwise one more than their shallowest neighbour. Lists of jobs are passed on from
//! deeper nodes to shallower ones, so that they leave the zone.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hash, Hasher};

use huddle_model::event::MessageKind;
use huddle_model::order::OrderSlice;
use huddle_model::random::{Purpose, below, draw};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Value};
use itertools::Itertools;
use rustc_hash::{FxBuildHasher, FxHasher};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::claim_log::{Claim, Phase};
use super::holding::Holding;
use super::{Alarm, ForMetrics, Message, Node, Rule, Step};
use crate::wire::value_bytes;

/// So many neighbours must know a job before somebody else may forget it.
pub const GUARDS: usize = 2;

/// Unacknowledged heartbeats that a node remembers for each neighbour: the oldest and the newest.
/// If it forgot the oldest, no answer would ever acknowledge anything on a link with a long queue,
/// and the repeated heartbeats would keep the queue long.
const MAX_UNACKNOWLEDGED: usize = 32;

/// A sign of life, which also carries job lists, claims and an acknowledgement.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    /// How often the sender has restarted without memory.
    pub incarnation: u16,
    /// Rises with each heartbeat on this link.
    pub number: u32,
    /// The incarnation of the receiver, and the number of its last heartbeat that the sender has
    /// heard and passed on.
    pub acknowledges: Option<(u16, u32)>,
    /// Whether the receiver should answer at once.
    pub wants_answer: bool,
    /// Whether the sender is about to stop.
    pub leaves: bool,
    /// How far the sender is from another zone.
    pub depth: u8,
    /// Its zone; `None` if it is a zone of its own.
    pub zone: Option<Value>,
    /// The jobs that the sender and deeper nodes behind it hold; `None` if they are those that the
    /// receiver has acknowledged.
    pub held: Option<Vec<Claim>>,
    /// Claims that the receiver may lack.
    pub claims: Vec<Claim>,
    /// Only regular ones count as heartbeats. Others bring news, repeat it, or acknowledge it.
    pub kind: ForMetrics<MessageKind>,
}

impl Heartbeat {
    pub(super) fn wire_bytes(&self) -> usize {
        let claims = self.held.iter().flatten().chain(&self.claims);
        // A kind is spelled out for its first job only.
        let jobs = claims.clone().map(|claim| &claim.job);
        let kinds = jobs
            .filter(|job| !job.is_coordinator())
            .unique_by(|job| job.kind_id);
        16 + self.zone.as_ref().map_or(0, value_bytes)
            + claims.map(Claim::wire_bytes).sum::<usize>()
            + kinds.map(|job| job.kind_bytes()).sum::<usize>()
    }

    /// What it says in a few words.
    pub(super) fn summarise(&self, name: impl Fn(ContainerId) -> String) -> String {
        let say = |claim: &Claim| {
            format!(
                "job {} {:?} on {}, version {}",
                claim.job.id,
                claim.phase,
                name(claim.holder),
                claim.version
            )
        };
        let list = |held: &Vec<Claim>| {
            let jobs: Vec<u32> = held.iter().map(|claim| claim.job.id).collect();
            format!("{jobs:?}")
        };
        let held = self.held.as_ref().map_or("as before".to_owned(), list);
        let claims: Vec<String> = self.claims.iter().map(say).collect();
        format!(
            "heartbeat {}; holds {held}; claims: {}",
            self.number,
            claims.join(", ")
        )
    }
}

/// A neighbour, as a node knows it.
#[derive(Clone, Default)]
pub struct Neighbour {
    /// `None` until it was heard.
    incarnation: Option<u16>,
    heard: Nanos,
    is_lost: bool,
    /// Whether its last heartbeat came from another zone.
    is_outside: bool,
    depth: u8,
    /// When its jobs are claimed, if it is lost.
    claims_at: Nanos,
    held: BTreeMap<u32, Claim>,
    /// What it held before it lost its memory.
    orphans: BTreeMap<u32, Claim>,
    /// What was claimed since it was lost. Once is enough.
    claimed: Vec<u32>,
    /// The number of its last heartbeat.
    last: u32,
    /// The number of its last heartbeat that may be acknowledged.
    passed_on: u32,
    /// Whether it was answered before that heartbeat could be acknowledged.
    is_put_off: bool,
    /// The own list of jobs that first had those of this neighbour.
    list_with_its_jobs: u32,
    /// The number of the last heartbeat to it, and when that was sent.
    said: (u32, Nanos),
    /// The list and the claims that it was last told.
    told: Versions,
    /// Those that it has acknowledged.
    confirmed: Versions,
    /// The first heartbeat with the present list of jobs, and a hash of that list.
    list: (u32, u64),
    /// The last heartbeat that it has acknowledged.
    acknowledged_heartbeat: u32,
    unconfirmed: SmallVec<(u32, Versions), 2>,
}

/// The version of a list of jobs, and the number of a change of the claim log.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Versions {
    list: u32,
    claims: u32,
}

/// Heartbeats never end, and nodes send them in any order. So their numbers count only as far as
/// something is unacknowledged. What is left out here belongs in [`Node::heartbeat_numbers`].
impl Hash for Neighbour {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (
            self.incarnation,
            self.heard,
            self.is_lost,
            self.is_outside,
            self.depth,
            self.claims_at,
        )
            .hash(state);
        (
            &self.held,
            &self.orphans,
            &self.claimed,
            self.list_with_its_jobs,
        )
            .hash(state);
        (
            self.said.1,
            self.told,
            self.confirmed,
            self.list.1,
            self.knows_list(),
        )
            .hash(state);
        (self.last == self.passed_on, self.is_put_off).hash(state);
        if self.awaits_acknowledgement() {
            (self.said.0 - self.acknowledged_heartbeat, &self.unconfirmed).hash(state);
        }
    }
}

impl Neighbour {
    /// Whether it has acknowledged the present list of jobs.
    fn knows_list(&self) -> bool {
        self.acknowledged_heartbeat >= self.list.0
    }

    fn awaits_acknowledgement(&self) -> bool {
        !self.knows_list() || self.told != self.confirmed
    }

    /// Whether a heartbeat is older than the last one.
    fn has_heard(&self, heartbeat: &Heartbeat) -> bool {
        (Some(heartbeat.incarnation), heartbeat.number) <= (self.incarnation, self.last)
    }

    /// Whether a heartbeat tells more than that this neighbour is there.
    fn has_news(&self, heartbeat: &Heartbeat) -> bool {
        heartbeat.held.is_some()
            || !heartbeat.claims.is_empty()
            || heartbeat.leaves
            || heartbeat.depth != self.depth
            || Some(heartbeat.incarnation) != self.incarnation
            || self.is_lost
            || self.awaits_acknowledgement()
    }

    /// Whether it has left, or was silent for a lease.
    pub fn is_lost(&self) -> bool {
        self.is_lost
    }

    /// `None` until it was heard.
    pub fn incarnation(&self) -> Option<u16> {
        self.incarnation
    }

    /// Whether it is known to be in another zone.
    pub fn is_outside(&self) -> bool {
        self.is_outside
    }

    fn is_up(&self) -> bool {
        !self.is_lost && self.incarnation.is_some()
    }

    /// Whether it may not know the present lists.
    fn is_behind(&self, present: Versions) -> bool {
        self.confirmed.list < present.list || self.confirmed.claims < present.claims
    }

    /// When its jobs will be claimed, if they will.
    fn next_claims(&self, now: Nanos) -> Nanos {
        let has_jobs = self.is_lost || !self.orphans.is_empty();
        if has_jobs && self.claims_at > now {
            self.claims_at
        } else {
            Nanos::MAX
        }
    }

    /// What it held, and whether that was before it lost its memory.
    #[cfg(test)]
    pub fn lists(&self, job: u32) -> impl Iterator<Item = (&Claim, bool)> {
        let known = [(self.held.get(&job), false), (self.orphans.get(&job), true)];
        known
            .into_iter()
            .filter_map(|(claim, is_orphan)| Some((claim?, is_orphan)))
    }

    /// After a pause, nobody counts as silent.
    pub fn is_heard_again(&mut self, now: Nanos) {
        self.heard = now;
    }
}

impl Node {
    /// Numbers its lists of jobs and its claims anew, without gaps. Only their order matters, so
    /// nodes that differ in nothing else become equal.
    pub(super) fn renumber(&mut self) {
        let mut lists: Numbers = SmallVec::from([&mut self.list, &mut self.deeper_since]);
        // Shared parts are borrowed for a change only where needed, since that copies them.
        let mut logged: SmallVec<u32, 8> = self.claims.numbers().collect();
        let mut claims: Numbers = logged.iter_mut().collect();
        if self.held.values().any(Holding::has_giver) {
            lists.extend(self.held.values_mut().filter_map(Holding::list_from_giver));
        }
        for neighbour in &mut self.neighbours {
            lists.push(&mut neighbour.list_with_its_jobs);
            let unconfirmed = neighbour.unconfirmed.iter_mut().map(|(_, told)| told);
            for told in unconfirmed.chain([&mut neighbour.told, &mut neighbour.confirmed]) {
                lists.push(&mut told.list);
                claims.push(&mut told.claims);
            }
        }
        close_gaps(lists);
        if close_gaps(claims) {
            self.claims.renumber(&logged);
        }
    }

    /// A hash of the numbers of its heartbeats, which its [`Hash`] leaves out. Nodes that are equal
    /// in both hashes behave alike in every way.
    pub(super) fn heartbeat_numbers(&self) -> u64 {
        let mut state = FxHasher::default();
        for neighbour in &self.neighbours {
            // All fields are named, so that a new one cannot be left out of both hashes unnoticed.
            #[rustfmt::skip]
            let Neighbour {
                last, passed_on, said, list, acknowledged_heartbeat, unconfirmed,
                incarnation: _, heard: _, is_lost: _, is_outside: _, depth: _, claims_at: _,
                held: _, orphans: _, claimed: _, list_with_its_jobs: _, told: _, confirmed: _,
                is_put_off: _,
            } = neighbour;
            (
                last,
                passed_on,
                said,
                list,
                acknowledged_heartbeat,
                unconfirmed,
            )
                .hash(&mut state);
        }
        state.finish()
    }

    /// Whether a message is so old that it has no effect any more.
    pub(super) fn is_void(&self, neighbour: usize, message: &Message) -> bool {
        // A node that sends no heartbeats keeps nothing about its neighbours.
        let Message::Heartbeat(heartbeat) = message else {
            return false;
        };
        self.neighbours[neighbour].has_heard(heartbeat)
    }

    /// Whether a message tells this node more than that its neighbour is there. If not, it does not
    /// matter when it arrives.
    pub(super) fn learns(&self, neighbour: usize, message: &Message) -> bool {
        match message {
            Message::Heartbeat(heartbeat) => self.neighbours[neighbour].has_news(heartbeat),
            _ => true,
        }
    }
}

/// Numbers that are given anew after every step of a check.
type Numbers<'a> = SmallVec<&'a mut u32, 32>;

/// Replaces numbers by smaller ones in the same order. What is zero stays so. Returns whether any
/// has changed.
fn close_gaps(mut numbers: Numbers) -> bool {
    // Numbers without a gap fill the lowest bits of a word, and need no sorting.
    let used = numbers
        .iter()
        .fold(1_u64, |used, number| used | 1 << (**number).min(63));
    if used.checked_add(1).is_some_and(u64::is_power_of_two) {
        return false;
    }
    numbers.order_by_key(|number| **number);
    let mut before = 0;
    let mut rank = 0;
    for number in numbers {
        rank += u32::from(*number != before);
        before = std::mem::replace(number, rank);
    }
    before != rank
}

impl Step<'_> {
    fn present(&self) -> Versions {
        Versions {
            list: self.node.list,
            claims: self.node.claims.last(),
        }
    }

    fn id_of(&self, neighbour: usize) -> ContainerId {
        self.node.own.links[neighbour].neighbour
    }

    /// The time until a heartbeat without an answer is repeated.
    fn retry(&self) -> Nanos {
        self.net.lease / 20
    }

    /// A job runs already when it is submitted. If that is on a neighbour, this node knows it as if
    /// from a heartbeat.
    pub(super) fn guard(&mut self, claim: Claim) {
        let mut links = self.node.own.links.iter();
        let position = links.position(|link| link.neighbour == claim.holder);
        if let Some(neighbour) = position.and_then(|it| self.node.neighbours.get_mut(it)) {
            neighbour.held.insert(claim.job.id, claim);
        }
    }

    /// A random time in which one neighbour of a lost node claims its jobs before the others do.
    pub(super) fn jitter(&self, about: ContainerId) -> Nanos {
        let bits = draw(
            self.net.seed,
            Purpose::Pause,
            u64::from(self.node.id.0) << 32 | u64::from(about.0),
            self.now,
        );
        below(self.net.heartbeat_interval(), bits)
    }

    /// Whether any neighbour has been heard.
    #[cfg(test)]
    pub(super) fn has_neighbours(&self) -> bool {
        self.node.neighbours.iter().any(Neighbour::is_up)
    }

    /// How far it is to a node with enough neighbours, one of them in another zone. What a
    /// neighbour hears leaves out the route through itself. Otherwise, two nodes that are cut off
    /// would go on believing that the other one knows a route.
    fn depth(&self, listener: Option<usize>) -> u8 {
        let deepest = self.net.deepest;
        let up = self
            .node
            .neighbours
            .iter()
            .enumerate()
            .filter(|(_, other)| other.is_up());
        let routes = up
            .clone()
            .filter(|(position, _)| Some(*position) != listener);
        let next = || {
            routes
                .map(|(_, other)| other.depth + 1)
                .min()
                .unwrap_or(deepest + 1)
        };
        if up.clone().take(GUARDS).count() < GUARDS {
            next().min(deepest + 1)
        } else if up.clone().any(|(position, _)| self.is_outside(position)) {
            0
        } else {
            next().min(deepest)
        }
    }

    /// Whether its depth has fallen, and it has neighbours in its zone. They must hear so soon:
    /// until then, their lists do not leave the zone.
    fn is_nearer_to_edge(&self) -> bool {
        let has_neighbour_inside =
            || (0..self.node.neighbours.len()).any(|other| !self.is_outside(other));
        self.node.depth > 0 && has_neighbour_inside() && self.depth(None) < self.node.depth
    }

    /// Whether a neighbour is in another zone.
    fn is_outside(&self, neighbour: usize) -> bool {
        self.node.neighbours[neighbour].is_outside
    }

    /// Whether enough neighbours have acknowledged this list of jobs, one of them on a route out of
    /// the zone. Those that were not heard yet count until they are lost. Otherwise a node that has
    /// just started would need no guard at all.
    pub(super) fn is_guarded(&self, list: u32, guards: usize, but: Option<usize>) -> bool {
        let depth = self.depth(None);
        let list = list.max(self.node.deeper_since);
        let knows = |other: &Neighbour| other.confirmed.list >= list;
        let others = self.node.neighbours.iter().enumerate();
        let others = others.filter(|(position, other)| !other.is_lost && Some(*position) != but);
        let is_exit = |(position, other): &(usize, &Neighbour)| {
            other.depth < depth || self.is_outside(*position)
        };
        let mut exits = others.clone().filter(is_exit).peekable();
        // A hub may have thousands of neighbours, so they are counted only as far as needed.
        let needed = others.clone().take(guards).count();
        others
            .filter(|(_, other)| knows(other))
            .take(needed)
            .count()
            == needed
            && (exits.peek().is_none() || exits.any(|(_, other)| knows(other)))
    }

    /// A neighbour sends a heartbeat.
    pub(super) fn on_heartbeat(&mut self, from: u16, heartbeat: Heartbeat) {
        let now = self.now;
        let position = usize::from(from);
        let depth = self.depth(None);
        let claims_at = now + self.jitter(self.id_of(position));
        let own = self.node.incarnation;
        let neighbour = &mut self.node.neighbours[position];
        if neighbour.has_heard(&heartbeat) {
            return;
        }
        if neighbour.incarnation != Some(heartbeat.incarnation) {
            let held = std::mem::take(&mut neighbour.held);
            if neighbour.incarnation.is_some() || heartbeat.incarnation > 0 {
                neighbour.orphans.extend(held);
                neighbour.claims_at = claims_at;
            }
            neighbour.incarnation = Some(heartbeat.incarnation);
            neighbour.passed_on = 0;
            neighbour.acknowledged_heartbeat = 0;
            // It may acknowledge a heartbeat that only said "as before".
            neighbour.list = (0, 0);
            neighbour.confirmed = Versions::default();
            neighbour.told = Versions::default();
            neighbour.unconfirmed.clear();
            self.node.claims.is_forgotten_by(from);
        }
        neighbour.last = heartbeat.number;
        neighbour.heard = now;
        neighbour.is_outside = heartbeat.zone.is_none() || heartbeat.zone != self.node.own.zone;
        if std::mem::replace(&mut neighbour.is_lost, heartbeat.leaves) {
            neighbour.claimed.clear();
        }
        if heartbeat.leaves {
            neighbour.claims_at = claims_at;
        }
        if let Some((_, number)) = heartbeat
            .acknowledges
            .filter(|(incarnation, _)| *incarnation == own)
        {
            neighbour.acknowledged_heartbeat = neighbour.acknowledged_heartbeat.max(number);
            // A later heartbeat says all that an earlier one did.
            let count = neighbour
                .unconfirmed
                .iter()
                .take_while(|(sent, _)| *sent <= number)
                .count();
            for (_, told) in neighbour.unconfirmed.drain(..count) {
                neighbour.confirmed.list = neighbour.confirmed.list.max(told.list);
                neighbour.confirmed.claims = neighbour.confirmed.claims.max(told.claims);
            }
        }
        let held: Option<BTreeMap<u32, Claim>> = heartbeat.held.map(|held| {
            held.into_iter()
                .map(|claim| (claim.job.id, claim))
                .collect()
        });
        let is_same = held.as_ref().is_none_or(|held| *held == neighbour.held);
        let has_changed = neighbour.depth != heartbeat.depth || !is_same;
        neighbour.depth = heartbeat.depth;
        if let Some(held) = held {
            neighbour.held = held;
        }
        if has_changed && heartbeat.depth > depth {
            // Others must know, too.
            self.node.list += 1;
            self.node.neighbours[position].list_with_its_jobs = self.node.list;
        }
        if heartbeat.leaves {
            self.lose_links_to(self.id_of(position));
        }
        for claim in heartbeat.claims {
            self.hear(claim, Some(from));
        }
        self.compare_jobs(from, !is_same);
        if heartbeat.wants_answer {
            self.acknowledge(position);
        }
        // Deeper neighbours need not ask again, which would cost a pause for each hop to the edge
        // of the zone.
        let depth = self.depth(None);
        for other in 0..self.node.neighbours.len() {
            if self.node.neighbours[other].is_put_off && self.has_passed_on(other, depth) {
                self.acknowledge(other);
            }
        }
        self.confirm_awards();
    }

    /// Whether this node, at this depth, has done its part for the jobs of a neighbour. A deeper
    /// one relies on it to tell others of them.
    fn has_passed_on(&self, position: usize, depth: u8) -> bool {
        let neighbour = &self.node.neighbours[position];
        neighbour.depth <= depth
            || self.is_guarded(neighbour.list_with_its_jobs, 1, Some(position))
            || !self.net.follows(Rule::ConfirmLater)
    }

    /// Notices jobs that a neighbour holds although they run here, too, or are done.
    fn compare_jobs(&mut self, from: u16, has_changed: bool) {
        let id = self.id_of(usize::from(from));
        let theirs = &self.node.neighbours[usize::from(from)].held;
        let runs_there = |claim: &&Claim| claim.holder == id && claim.phase == Phase::Running;
        let mut found: Vec<Claim> = Vec::new();
        for job in self
            .node
            .held
            .iter()
            .filter(|(_, held)| held.runs())
            .map(|(job, _)| *job)
        {
            found.extend(theirs.get(&job).filter(runs_there).cloned());
        }
        if has_changed {
            let over = theirs
                .iter()
                .filter(|(job, _)| self.node.over.contains(job));
            found.extend(over.map(|(_, claim)| claim.clone()));
        }
        for claim in found {
            self.hear(claim, None);
        }
    }

    fn acknowledge(&mut self, to: usize) {
        self.send_heartbeat(to, MessageKind::Acknowledgement, false, false);
    }

    /// The jobs that this node and deeper ones behind it hold, as a neighbour should know them.
    fn list_for(&self, to: usize, depth: u8) -> Vec<&Claim> {
        let id = self.id_of(to);
        let mut held: BTreeMap<u32, &Claim> = BTreeMap::new();
        let others = self.node.neighbours.iter().enumerate();
        // Until this node has claimed the jobs of a lost one, others must know them, too.
        let passes_on = |(position, other): &(usize, &Neighbour)| {
            let has_jobs = !other.held.is_empty() || !other.orphans.is_empty();
            has_jobs
                && *position != to
                && (other.depth > depth || other.is_lost)
                && self.net.follows(Rule::PassOn)
        };
        for (_, other) in others.filter(passes_on) {
            for (job, claim) in other.held.iter().chain(&other.orphans) {
                let is_outdated = self
                    .node
                    .claims
                    .get(*job)
                    .is_some_and(|known| known.is_news_to(claim));
                if claim.holder != id
                    && !is_outdated
                    && held.get(job).is_none_or(|it| claim.is_news_to(it))
                {
                    held.insert(*job, claim);
                }
            }
        }
        for (job, holding) in self.node.held.iter() {
            if !holding.job().is_bound {
                held.insert(*job, &holding.claim);
            }
        }
        held.into_values().collect()
    }

    /// Sends a heartbeat to a neighbour.
    fn send_heartbeat(&mut self, to: usize, kind: MessageKind, wants_answer: bool, leaves: bool) {
        let depth = self.depth(None);
        let present = self.present();
        let list = self.list_for(to, depth);
        let hash = FxBuildHasher.hash_one(&list);
        let neighbour = &self.node.neighbours[to];
        let is_new_list = neighbour.list.0 == 0 || neighbour.list.1 != hash;
        let held =
            (is_new_list || !neighbour.knows_list()).then(|| list.into_iter().cloned().collect());
        let has_passed_on = self.has_passed_on(to, depth);
        let neighbour = &mut self.node.neighbours[to];
        neighbour.is_put_off = !has_passed_on;
        if has_passed_on {
            neighbour.passed_on = neighbour.last;
        }
        let number = neighbour.said.0 + 1;
        neighbour.said = (number, self.now);
        neighbour.told = present;
        if is_new_list {
            neighbour.list = (number, hash);
        }
        neighbour.unconfirmed.push((number, present));
        if neighbour.unconfirmed.len() > MAX_UNACKNOWLEDGED {
            neighbour.unconfirmed.remove(MAX_UNACKNOWLEDGED / 2);
        }
        let acknowledges = neighbour
            .incarnation
            .map(|incarnation| (incarnation, neighbour.passed_on));
        let claims: Vec<Claim> = self
            .node
            .claims
            .since(neighbour.confirmed.claims, to as u16)
            .cloned()
            .collect();
        let heartbeat = Heartbeat {
            incarnation: self.node.incarnation,
            number,
            acknowledges,
            wants_answer: !leaves && (wants_answer || !claims.is_empty()),
            leaves,
            depth: self.depth(Some(to)),
            zone: self.node.own.zone.clone(),
            held,
            claims,
            kind: ForMetrics(kind),
        };
        self.net.send_or_drop(
            self.effects,
            self.now,
            to as u16,
            Message::Heartbeat(Box::new(heartbeat)),
        );
    }

    /// This node is about to stop. Its neighbours need not find out by themselves.
    pub(super) fn leave(&mut self) {
        for neighbour in 0..self.node.neighbours.len() {
            self.send_heartbeat(neighbour, MessageKind::Claims, false, true);
        }
    }

    /// Sends its first heartbeats soon, with the jobs that are submitted as it starts.
    pub(super) fn begin_to_watch(&mut self) {
        if let Some(reliability) = self.net.reliability {
            self.schedule_tick(self.now + reliability.round_trip / 2);
        }
    }

    /// Checks on its neighbours at once, and from then on.
    pub(super) fn watch_again(&mut self) {
        if self.net.is_reliable() {
            self.schedule_tick(self.now);
        }
    }

    /// What this node knows has changed. Neighbours hear it soon, so that several changes share a
    /// heartbeat.
    pub(super) fn heartbeat_soon(&mut self) {
        let Some(reliability) = self.net.reliability.filter(|_| self.node.has_started) else {
            return;
        };
        let present = self.present();
        let is_behind = |other: &Neighbour| !other.is_lost && other.told != present;
        if self.node.neighbours.iter().any(is_behind) || self.is_nearer_to_edge() {
            self.schedule_tick(self.now + reliability.round_trip / 2);
        }
    }

    /// A tick is only ever brought forward. If messages that arrive just when it is due could put
    /// it off, it might never come.
    fn schedule_tick(&mut self, at: Nanos) {
        if at < self.node.tick_at {
            self.node.tick_at = at;
            self.set(at, Alarm::HeartbeatTick);
        }
    }

    /// Sends a heartbeat where it is time, and claims the jobs of lost neighbours.
    pub(super) fn heartbeat_tick(&mut self) {
        let now = self.now;
        if now < self.node.tick_at {
            return;
        }
        self.node.tick_at = Nanos::MAX;

        for position in 0..self.node.neighbours.len() {
            let claims_at = now + self.jitter(self.id_of(position));
            let neighbour = &mut self.node.neighbours[position];
            if !neighbour.is_lost && neighbour.heard + self.net.lease < now {
                neighbour.is_lost = true;
                neighbour.claims_at = claims_at;
                self.lose_links_to(self.id_of(position));
            }
            if now >= self.node.neighbours[position].claims_at {
                self.claim_jobs_of(position);
            }
        }
        let depth = self.depth(None);
        self.node.list += u32::from(self.is_nearer_to_edge());
        if depth > self.node.depth {
            // What was acknowledged before was not passed on.
            self.node.list += 1;
            self.node.deeper_since = self.node.list;
        }
        self.node.depth = depth;
        self.forget_finished();
        self.ask_for_silent_holders();
        self.coordinate();
        let mut next = self.publish_if_drained(self.retry());
        let is_regular = now >= self.node.last_heartbeat + self.net.heartbeat_interval();
        if is_regular {
            self.node.last_heartbeat = now;
        }
        next = next.min(self.node.last_heartbeat + self.net.heartbeat_interval());
        for position in 0..self.node.neighbours.len() {
            let present = self.present();
            let neighbour = &self.node.neighbours[position];
            let is_silent = neighbour.heard + self.net.lease / 2 < now;
            let is_behind = !neighbour.is_lost && (neighbour.is_behind(present) || is_silent);
            let is_due = neighbour.told != present || now >= neighbour.said.1 + self.retry();
            if is_regular || is_behind && is_due {
                let kind = if is_regular {
                    MessageKind::Heartbeat
                } else if neighbour.told == present {
                    MessageKind::Retransmission
                } else {
                    MessageKind::Claims
                };
                self.send_heartbeat(position, kind, is_behind, false);
            }
            let neighbour = &self.node.neighbours[position];
            if is_behind {
                next = next.min(neighbour.said.1 + self.retry());
            }
            // Whoever is silent for half a lease is asked from then on, not only from the next
            // regular heartbeat on.
            let silent_at = neighbour.heard + self.net.lease / 2 + 1;
            if !neighbour.is_lost && silent_at > now {
                next = next.min(silent_at);
            }
            next = next.min(neighbour.next_claims(now));
        }
        self.schedule_tick(next.max(now + 1));
    }

    /// Forgets jobs that ended so long ago that no cut can hide a copy of them any more.
    fn forget_finished(&mut self) {
        let Some(moment) = self.now.checked_sub(self.net.recall_time()) else {
            return;
        };
        while let Some(job) = self.node.over.take_older(moment) {
            self.node.claims.forget(job);
            // The last list of a neighbour that is still gone would bring the job back.
            for neighbour in &mut self.node.neighbours {
                neighbour.held.remove(&job);
                neighbour.orphans.remove(&job);
            }
        }
    }

    /// Claims what a lost neighbour held, and what one held that has lost its memory.
    fn claim_jobs_of(&mut self, position: usize) {
        let id = self.id_of(position);
        let neighbour = &mut self.node.neighbours[position];
        let mut gone = std::mem::take(&mut neighbour.orphans);
        if neighbour.is_lost {
            let published = self.node.claims.iter();
            let published = published.filter(|claim| claim.holder == id && claim.is_held());
            gone.extend(neighbour.held.clone());
            gone.extend(published.map(|claim| (claim.job.id, claim.clone())));
            gone.retain(|job, _| !neighbour.claimed.contains(job));
            neighbour.claimed.extend(gone.keys());
        }
        for (job, claim) in gone {
            if !self
                .node
                .claims
                .get(job)
                .is_some_and(|known| known.is_news_to(&claim))
            {
                self.claim(&claim);
            }
        }
    }
}
