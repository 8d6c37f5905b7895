//! Jobs whose nodes depend on each other's: replicas that spread over zones, or a cache that runs
//! where its application does.
//!
//! All jobs of such a *group* go to one node, their coordinator. It places them one after the
//! other, so that it knows where the others run. Were they placed at the same time, two could each
//! find a zone without the other.
//!
//! Claims of these jobs carry the labels of their holder, so the coordinator can compare places. It
//! is told when a job ends.
//!
//! Under the reliable transport, coordinating is a job itself. It needs no capacity, and is always
//! in the claim log, so that everybody knows the coordinator. If its node is lost, another one
//! claims it, and all nodes tell which jobs of the group they hold. So does a node whose waiting job
//! the coordinator has not taken over within a lease. After a cut, both sides have a coordinator;
//! the older one stays. If two running jobs then exclude each other, it looks for
//! another place for the younger one. Jobs that started side by side without a conflict stay, even
//! if a condition would now keep one of them from starting there.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::time::Nanos;
use itertools::Itertools;
use rustc_hash::FxHashSet;

use super::claim_log::{Claim, Phase};
use super::holding::Holding;
use super::job::FIRST;
use super::packet::Content;
use super::{Bid, Job, JobId, Rule, Step};

/// Jobs whose holders nobody has mentioned for so many leases are asked for: the holder and all of
/// its neighbours may be gone.
const SILENT_LEASES: u64 = 30;

/// What a coordinator knows of its group.
#[derive(Clone, Default, Hash)]
pub struct Group {
    /// The job whose turn it is.
    placing: Option<u32>,
    /// Those that wait for their turn, as (why, since when, job).
    queue: BTreeSet<(Urgency, Nanos, u32)>,
    members: BTreeMap<u32, Member>,
    /// The running jobs that are known not to exclude each other, each with the `born` and the
    /// holder of its claim.
    accepted: BTreeSet<(u32, u32, ContainerId)>,
    /// A running job that an older one excludes, and when to look for another place for it.
    misplaced: Option<(u32, Nanos)>,
}

/// Why a job needs a turn, in the order in which jobs get one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Urgency {
    LostItsNode,
    IsNew,
    IsRetried,
}

#[cfg(test)]
impl Group {
    pub fn has_member(&self, job: JobId) -> bool {
        self.members.contains_key(&job)
    }
}

/// A job of a group that was placed from here.
#[derive(Clone, Hash)]
struct Member {
    claim: Claim,
    /// When somebody mentioned it last.
    heard: Nanos,
}

/// Jobs with the same number take turns: those of a group, and copies that arrive together. Without
/// turns, all copies would go to the node that is best for the first one.
fn turns(job: &Job) -> Option<u32> {
    let is_copy = job.kind.replicas > 1;
    job.group()
        .or_else(|| is_copy.then_some(FIRST + job.kind_id))
}

/// Whether other jobs keep a job away from its holder. Conditions that bring jobs together count
/// only when one is placed.
fn is_excluded<'c>(claim: &Claim, others: impl IntoIterator<Item = &'c Claim>) -> bool {
    let Some((_, holder)) = claim.kind_and_peer() else {
        return false;
    };
    let others: Vec<_> = others
        .into_iter()
        .filter_map(Claim::kind_and_peer)
        .collect();
    claim.job.terms.relations.keeps_away(holder, &others)
}

/// What tells one stay of a job on a node from others.
fn stay(claim: &Claim) -> (JobId, u32, ContainerId) {
    (claim.job.id, claim.born, claim.holder)
}

/// A running job that an older one of its group excludes, since both sides of a cut have placed
/// one. `places` has the oldest first.
fn misplaced<'c>(
    places: &[&'c Claim],
    accepted: &BTreeSet<(u32, u32, ContainerId)>,
) -> Option<&'c Claim> {
    let is_accepted = |claim: &Claim| accepted.contains(&stay(claim));
    // Only a job that ran before it was submitted has a place with its first version.
    let ran_at_start = |claim: &Claim| claim.born == 1;
    let is_misplaced = |position: &usize| {
        let own = places[*position];
        let is_excluded_by = |counts: &dyn Fn(&Claim) -> bool| {
            let older = places[..*position].iter().copied();
            counts(own) && is_excluded(own, older.filter(|older| counts(older)))
        };
        is_excluded_by(&|_| true) && !is_excluded_by(&is_accepted) && !is_excluded_by(&ran_at_start)
    };
    // Among jobs that are all accepted, none is misplaced. In a quiet group, that is all of them.
    let first = places.iter().position(|it| !is_accepted(it))?;
    let position = (first..places.len()).find(is_misplaced)?;
    Some(places[position])
}

impl Step<'_> {
    /// The first job of a group has arrived here, so this node coordinates them, unless another one
    /// does since this node was lost.
    pub(super) fn create_group(&mut self, job: &Job) {
        if !self.net.is_reliable() || self.coordinator(job).is_some() {
            return;
        }
        if let Some(coordinator) = job.coordinator() {
            self.begin_to_coordinate(&coordinator, 1);
        }
    }

    /// Runs the job that coordinates a group.
    pub(super) fn begin_to_coordinate(&mut self, coordinator: &Arc<Job>, version: u32) {
        let claim = self.own_claim(coordinator, version, Phase::Running);
        let holding = Holding::running(claim.clone(), self.now);
        self.node.held.insert(coordinator.id, holding);
        self.node.list += 1;
        self.publish(claim);
        let group = Some(coordinator.id - FIRST);
        let held = self.node.held.iter();
        let waiting = held.filter(|(_, held)| held.has_no_place() && held.job().group() == group);
        let waiting: Vec<JobId> = waiting.map(|(job, _)| *job).collect();
        for job in waiting {
            self.wake(job, self.now);
        }
    }

    /// Claims to coordinate the group of a job, since nobody seems to. The coordinator may be
    /// beyond a cut, or lost with all that knew it. If it is there after all, it objects.
    pub(super) fn claim_group(&mut self, job: &Job) {
        if let Some(coordinator) = job.coordinator() {
            self.claim(&self.own_claim(&coordinator, 1, Phase::Running));
        }
    }

    /// The node that coordinates the group of a job, if one is known. Under the raw transport, it
    /// is always its home.
    pub(super) fn coordinator(&self, job: &Job) -> Option<ContainerId> {
        let group = job.group()?;
        if self.net.is_reliable() {
            Some(self.node.claims.get(FIRST + group)?.holder)
        } else {
            Some(job.home)
        }
    }

    /// Whether this node may place a job.
    pub(super) fn may_place(&self, job: &Job) -> bool {
        match job.group() {
            None => true,
            Some(group) if self.net.is_reliable() => {
                let coordinator = self.node.held.get(&(FIRST + group));
                coordinator.is_some_and(Holding::runs)
            }
            Some(_) => job.home == self.node.id,
        }
    }

    /// Whether a job last ran in another zone than that of this node.
    fn is_foreign(&self, job: &Job) -> bool {
        job.last_zone.is_some() && job.last_zone != self.node.own.zone
    }

    /// Whether a job from another zone must let one of this zone try first. If this zone is cut off,
    /// the job from outside probably still runs there, and would take the place that the other one
    /// has just left.
    pub(super) fn gives_way(&self, job: &Job) -> bool {
        let is_patient = |held: &Holding| self.now < held.announced_at() + 4 * self.net.lease;
        if !self.is_foreign(job) || !self.node.held.get(&job.id).is_some_and(is_patient) {
            return false;
        }
        let held = self.node.held.values();
        let untried = held.filter(|it| it.announced() == 0).map(|it| &it.claim);
        let logged = self.node.claims.iter();
        let elsewhere = logged.filter(|claim| claim.holder != self.node.id);
        untried.chain(elsewhere).any(|other| {
            other.phase == Phase::Pending
                && other.job.group() == job.group()
                && !self.is_foreign(&other.job)
        })
    }

    /// Whether a job may be placed now. Otherwise it waits for its turn.
    pub(super) fn has_turn(&mut self, job: &Job) -> bool {
        let Some(group) = turns(job) else {
            return true;
        };
        let known = self.node.groups.entry(group).or_default();
        let has_turn = *known.placing.get_or_insert(job.id) == job.id;
        if !has_turn && let Some(held) = self.node.held.get(&job.id) {
            known.queue.insert((held.urgency(), self.now, job.id));
        }
        has_turn
    }

    /// Lets the next job of each group have its turn where the last one has a place, or finds none
    /// for now.
    pub(super) fn next_turns(&mut self) {
        if self.node.groups.is_empty() {
            return;
        }
        let groups: Vec<u32> = self.node.groups.keys().copied().collect();
        for group in groups {
            while let Some(known) = self.node.groups.get_mut(&group) {
                let is_placing = |job| self.node.held.get(&job).is_some_and(Holding::is_placing);
                if known.placing.is_some_and(is_placing) {
                    break;
                }
                known.placing = None;
                let Some((.., next)) = known.queue.pop_first() else {
                    break;
                };
                if self.node.held.get(&next).is_some_and(Holding::queues) {
                    self.look_for_place(next);
                }
            }
        }
    }

    /// Notes where a job of a group runs that was placed from here.
    pub(super) fn place_member(&mut self, claim: &Claim) {
        let job = &*claim.job;
        let Some(group) = job.group().filter(|_| self.may_place(job)) else {
            return;
        };
        let members = &mut self.node.groups.entry(group).or_default().members;
        let known = members.get(&job.id);
        if known.is_none_or(|known| claim.is_news_to(&known.claim)) {
            let member = Member {
                claim: claim.clone(),
                heard: self.now,
            };
            members.insert(job.id, member);
            self.accept(claim, group);
            self.wake_dependants(job.kind_id, group);
        }
    }

    /// A job of a group runs no longer where it was placed from here.
    pub(super) fn forget_member(&mut self, job: &Job) {
        if let Some(group) = job.group().and_then(|it| self.node.groups.get_mut(&it)) {
            group.members.remove(&job.id);
        }
    }

    /// A job of a kind has started. Those that must run near it might otherwise pause until it has
    /// ended. Only the first of each kind is woken, since they may lack something else. If that one
    /// starts, it wakes the next.
    fn wake_dependants(&mut self, started: u32, group: u32) {
        let mut woken = FxHashSet::default();
        for (id, held) in self.node.held.iter_mut() {
            let other = held.job();
            if !held.has_no_place() || other.group() != Some(group) {
                continue;
            }
            let kind = other.kind_id;
            let is_helped = other
                .kind
                .needs_nearby()
                .flatten()
                .any(|needed| *needed == started || kind == started);
            if is_helped && woken.insert(kind) {
                held.queue(self.now);
                let queue = &mut self.node.groups.entry(group).or_default().queue;
                queue.insert((Urgency::IsRetried, self.now, *id));
            }
        }
    }

    /// A job has left its place. Of each kind in its group, one that waits may try at once: one of
    /// this zone, and then the one that has waited longest. Otherwise jobs whose quorums are out of
    /// reach could take that place again and again. Returns whether any waits.
    pub(super) fn offer_vacancy(&mut self, left: &Job) -> bool {
        let is_rival = |held: &&Holding| {
            let other = held.job();
            held.has_no_place() && other.id != left.id && other.group() == left.group()
        };
        let held = self.node.held.values().filter(|_| left.group().is_some());
        let first_of_each_kind: Vec<JobId> = held
            .filter(is_rival)
            .ordered_by_key(|held| (self.is_foreign(held.job()), Reverse(held.announced())))
            .unique_by(|held| held.job().kind_id)
            .map(|held| held.job().id)
            .collect();
        for job in &first_of_each_kind {
            self.wake(*job, self.now);
        }
        !first_of_each_kind.is_empty()
    }

    /// Where the jobs of a group run, as far as this node knows.
    fn places(&self, group: u32) -> BTreeMap<JobId, &Claim> {
        let known = self.node.groups.get(&group).into_iter();
        let members = known.flat_map(|known| known.members.values());
        let logged = self.node.claims.iter();
        let own = self.node.held.values().map(|holding| &holding.claim);
        let mut places: BTreeMap<JobId, &Claim> = BTreeMap::new();
        for claim in members.map(|it| &it.claim).chain(logged).chain(own) {
            if claim.job.group() == Some(group) {
                let known = places.entry(claim.job.id).or_insert(claim);
                if claim.is_news_to(known) {
                    *known = claim;
                }
            }
        }
        // A job that waits for a quorum starts as soon as it has one, without asking the
        // coordinator again.
        let has_place =
            |claim: &Claim| matches!(claim.phase, Phase::AwaitingQuorum | Phase::Running);
        places.retain(|job, claim| has_place(claim) && !self.node.over.contains(job));
        places
    }

    /// The other jobs of its group that run, as far as this node knows.
    pub(super) fn others(&self, job: &Job) -> Vec<&Claim> {
        let Some(group) = job.group() else {
            return Vec::new();
        };
        let mut places = self.places(group);
        places.remove(&job.id);
        places.into_values().collect()
    }

    /// Whether jobs that run here rule out the claim of this node to another one.
    pub(super) fn is_barred(&self, claim: &Claim) -> bool {
        let running = self.node.held.values().filter(|held| held.runs());
        let others = running.map(|held| &held.claim);
        is_excluded(claim, others.filter(|other| other.job.id != claim.job.id))
    }

    /// The coordinator of a group has changed, or asks: it must know where all jobs of the group
    /// are.
    pub(super) fn publish_members(&mut self, coordinator: JobId) {
        let group = coordinator - FIRST;
        let own = self.node.held.values().map(|holding| &holding.claim);
        let mut members: Vec<Claim> = own
            .filter(|claim| claim.job.group() == Some(group))
            .cloned()
            .collect();
        let is_here = self.node.held.get(&coordinator).is_some_and(Holding::runs);
        if !is_here && let Some(known) = self.node.groups.get_mut(&group) {
            // If the new coordinator has moved some, their later claims stand. Others may be known
            // to nobody else.
            let placed = std::mem::take(&mut known.members).into_values();
            members.extend(placed.map(|member| member.claim));
        }
        for claim in members {
            self.publish(claim);
        }
    }

    /// A job of a group has found no place, perhaps because of one that was lost with all nodes that
    /// knew it. Once that one is in the log, its node claims it as soon as it is back.
    pub(super) fn publish_placed(&mut self, job: &Job) {
        let group = job.group().and_then(|group| self.node.groups.get(&group));
        let members = group.into_iter().flat_map(|group| group.members.values());
        let is_unknown = |claim: &&Claim| self.node.claims.get(claim.job.id).is_none();
        let placed = members.map(|member| &member.claim).filter(is_unknown);
        for claim in placed.cloned().collect_vec() {
            self.publish(claim);
        }
    }

    /// Notes that a job has started without a conflict with the known running jobs of its group.
    fn accept(&mut self, claim: &Claim, group: u32) {
        if !self.net.is_reliable() {
            return;
        }
        let others = self.others(&claim.job);
        let is_right = !is_excluded(claim, others.iter().copied());
        let in_sight: FxHashSet<JobId> = others.iter().map(|other| other.job.id).collect();
        let accepted = &mut self.node.groups.entry(group).or_default().accepted;
        // One that is out of sight may come back, and has not been heeded.
        accepted.retain(|(other, ..)| in_sight.contains(other));
        accepted.extend(is_right.then_some(stay(claim)));
    }

    /// Looks for another place for a job that an older one has excluded for a whole lease.
    fn separate(&mut self, group: u32) {
        let mut accepted = std::mem::take(&mut self.node.groups.entry(group).or_default().accepted);
        let mut places: Vec<&Claim> = self.places(group).into_values().collect();
        places.order_by_key(|claim| {
            let (waits, started, born, _) = claim.rank();
            (waits, started, born, claim.job.id)
        });
        let misplaced = misplaced(&places, &accepted).map(|claim| Arc::clone(&claim.job));
        if misplaced.is_none() {
            accepted = places.into_iter().map(stay).collect();
        }
        let known = self.node.groups.entry(group).or_default();
        known.accepted = accepted;
        let earlier = known.misplaced.take();
        let Some(job) = misplaced else {
            return;
        };
        let in_a_lease = self.now + self.net.lease;
        let due = earlier.filter(|(other, _)| *other == job.id);
        let due = due.map_or(in_a_lease, |(_, due)| due);
        if due <= self.now {
            known.misplaced = Some((job.id, in_a_lease));
            let reach = self.net.widest_reach_of(&job);
            self.open_auction(job, self.node.next_auction, reach);
        } else {
            known.misplaced = Some((job.id, due));
        }
    }

    /// All nodes have answered for a job that runs where it should not. It moves if there is a
    /// better place.
    pub(super) fn move_misplaced(&mut self, job: &Job, bids: &[Bid]) {
        let Some(group) = job.group() else {
            return;
        };
        let misplaced = self.node.groups.get(&group).and_then(|it| it.misplaced);
        if misplaced.is_none_or(|(other, _)| other != job.id) {
            return;
        }
        let Some((_, born, holder)) = self.places(group).get(&job.id).map(|it| stay(it)) else {
            return;
        };
        if self.choose(job, bids).is_ok() {
            self.post(holder, None, job.id, born, Content::Move);
        }
    }

    /// Takes over jobs of its groups that wait elsewhere, and separates those that exclude each
    /// other.
    pub(super) fn coordinate(&mut self) {
        if self.node.held.range(FIRST..).next().is_none() {
            return;
        }
        let waiting = self.node.claims.iter().filter(|claim| {
            claim.phase == Phase::Pending
                && claim.holder != self.node.id
                && claim.job.group().is_some()
                && !self.node.held.contains_key(&claim.job.id)
                && self.may_place(&claim.job)
        });
        for claim in waiting.cloned().ordered_by_key(|claim| claim.job.id) {
            self.claim(&claim);
            self.offer_vacancy(&claim.job);
        }
        let coordinates = self
            .node
            .held
            .range(FIRST..)
            .filter(|(_, holding)| holding.runs());
        let groups: Vec<u32> = coordinates.map(|(job, _)| job - FIRST).collect();
        for group in groups {
            self.separate(group);
        }
    }

    /// Asks for jobs whose holders may be gone together with all that knew them, and claims those
    /// for which nobody answers.
    pub(super) fn ask_for_silent_holders(&mut self) {
        let now = self.now;
        let id = self.node.id;
        let lease = self.net.lease;
        for claim in self.node.claims.unanswered_since(now.saturating_sub(lease)) {
            self.claim(&claim);
        }
        let patience = lease * SILENT_LEASES + self.jitter(id) * 8;
        let Some(moment) = now
            .checked_sub(patience)
            .filter(|_| self.net.follows(Rule::Ask))
        else {
            return;
        };
        let mut silent = self.node.claims.unchanged_since(moment, id);
        for known in self.node.groups.values_mut() {
            for (job, member) in &mut known.members {
                if member.heard < moment
                    && member.claim.holder != id
                    && self.node.claims.get(*job).is_none()
                {
                    member.heard = now;
                    silent.push(member.claim.clone());
                }
            }
        }
        for mut claim in silent {
            let job = claim.job.id;
            claim.version += 1;
            self.publish(claim);
            self.node.claims.question(job);
        }
    }

    /// The coordinator has found another place for a job that runs here.
    pub(super) fn must_move(&mut self, job: JobId, born: u32) {
        if self
            .node
            .held
            .get(&job)
            .is_some_and(|holding| holding.runs() && holding.claim.born == born)
        {
            self.place_again(job);
        }
    }
}
