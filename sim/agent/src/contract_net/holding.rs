//! What the holder of a job does: it looks for the best nodes among those that bid, and hands the job over to them, or runs it itself.
//!
//! ```text
//!  claimed, or evicted       arrives
//!          │                    │
//!          ▼                    ▼            no bids
//!       Listens ──────────▶ Collects ◀──────────────▶ Pauses
//!          ▲                    │
//!          │ no answer          ▼
//!          ╰──────────────── Awards ──▶ the new holder: Asks, Reserves ──▶ Runs ──▶ the end
//! ```
//!
//! A holder forgets the job only when the next one has enough guards, or when claims show that another node runs it.

use std::cmp::Reverse;

use huddle_problem::model::ContainerId;
use huddle_problem::order::Order;
use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, below, draw};
use huddle_problem::workload::placement::{Candidate, Place, best};
use huddle_problem::workload::{Held, Room, WhenFull};
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::claim_log::{Claim, Phase};
use super::neighbour::GUARDS;
use super::packet::{self, Content, Reserve, Route};
use super::permit::Permits;
use super::worker::Worker;
use super::{Alarm, AuctionId, Bid, ContractNet, JobEvent, Rule, Step};

/// A job, as the node sees it that looks after it.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Holding {
    pub claim: Claim,
    state: State,
    /// When something must happen. Earlier timers have no meaning.
    due: Nanos,
    /// When the present state began.
    since: Nanos,
    /// When it was announced last.
    announced_at: Nanos,
    /// How often it was announced since it last had a place.
    announced: u16,
    /// How many choices of nodes were tried.
    attempts: u16,
    /// Whether it looks for its first place, and may be refused.
    is_new: bool,
    bids: Vec<Bid>,
    /// The nodes that should run it, or do.
    workers: SmallVec<[Worker; 1]>,
    /// The version with which they reserved room.
    reserved: u32,
    /// Who handed it over and waits for the news that it is safe, and the list of jobs that first had it.
    giver: Option<(ContainerId, Route, u32)>,
    ends: Option<Nanos>,
    /// Whether somebody ever claimed it.
    is_claimed: bool,
    pub(super) permits: Permits,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
enum State {
    /// Waits until another job of its group is placed.
    Queues,
    /// Waits for objections to its claim.
    Listens,
    /// Waits before it announces the job again.
    Pauses,
    /// Waits for the bids of the auction with this number.
    Collects(u32),
    /// Waits until another node has taken the job.
    Awards,
    /// Waits for permits to run the job here.
    Asks,
    /// Waits for room on the worker at this position.
    Reserves(usize),
    /// The job runs.
    Runs,
    /// It has run as long as it should, if all nodes say that they lasted.
    Ends,
}

impl Holding {
    fn new(claim: Claim, state: State, now: Nanos) -> Self {
        Self {
            claim,
            state,
            due: now,
            since: now,
            announced_at: now,
            announced: 0,
            attempts: 0,
            is_new: false,
            bids: Vec::new(),
            workers: SmallVec::new(),
            reserved: 0,
            giver: None,
            ends: None,
            is_claimed: false,
            permits: Permits::default(),
        }
    }

    /// A job that arrives here.
    fn arrives(holder: ContainerId, now: Nanos) -> Self {
        let claim = Claim { version: 1, phase: Phase::Waits, born: 1, holder };
        Self { is_new: true, ..Self::new(claim, State::Pauses, now) }
    }

    /// A job that runs here when the run starts.
    pub(super) fn settled(place: &Place, ends: Option<Nanos>) -> Self {
        let worker = Worker {
            node: place.node,
            incarnation: 0,
            way: Some(Route::new()),
            tasks: SmallVec::from_elem(0, 1),
            held: SmallVec::from_elem(place.held.clone(), 1),
            since: None,
        };
        Self { ends, workers: SmallVec::from_elem(worker, 1), ..Self::coordinates(place.node, 1, 0) }
    }

    /// A job that only coordinates others.
    pub(super) fn coordinates(holder: ContainerId, version: u32, now: Nanos) -> Self {
        let claim = Claim { version, phase: Phase::Runs, born: version, holder };
        Self { reserved: version, ..Self::new(claim, State::Runs, now) }
    }

    /// The list of jobs that first had it, if somebody waits for the news that it is safe.
    pub(super) fn list_from_giver(&mut self) -> Option<&mut u32> {
        self.giver.as_mut().map(|(_, _, list)| list)
    }

    pub(super) fn runs(&self) -> bool {
        matches!(self.state, State::Runs | State::Ends)
    }

    /// Whether it looks for a place right now, so that no other job of its group may.
    pub(super) fn is_placing(&self) -> bool {
        match self.state {
            State::Queues | State::Runs | State::Ends => false,
            State::Pauses => !self.bids.is_empty(),
            _ => true,
        }
    }

    pub(super) fn queues(&self) -> bool {
        self.state == State::Queues
    }

    /// Whether it found no place, and nothing but other jobs can change that.
    pub(super) fn waits_for_ever(&self) -> bool {
        self.state == State::Pauses && self.due == Nanos::MAX
    }

    /// It is looked at again once it has its turn.
    pub(super) fn queue(&mut self, now: Nanos) {
        self.turn(State::Queues, now);
    }

    /// Its workers with the room that they gave. It has none of it any more.
    fn take_room(&mut self) -> SmallVec<[Worker; 1]> {
        let workers = self.workers.clone();
        for worker in &mut self.workers {
            (worker.held, worker.since) = (SmallVec::new(), None);
        }
        workers
    }

    fn turn(&mut self, state: State, now: Nanos) {
        (self.state, self.since) = (state, now);
    }
}

impl ContractNet {
    /// The best nodes for a job among those that bid, in ascending order; none if they have no room for all tasks.
    pub(super) fn choose(
        &self,
        problem: u32,
        job: u32,
        bids: &[Bid],
        others: &[(u32, ContainerId)],
    ) -> SmallVec<[Worker; 1]> {
        let number = self.job(job).kind as usize;
        let (kind, shape) = (&self.workload.kinds[number], &self.shapes[number]);
        let worker = |bid: &Bid, tasks: SmallVec<[u16; 1]>| Worker {
            node: bid.node,
            incarnation: bid.incarnation,
            way: Some(bid.way.clone()),
            tasks,
            held: SmallVec::new(),
            since: None,
        };
        let single = |bid: &Bid| worker(bid, SmallVec::from_elem(0, 1));
        let affinities = self.scorer(problem).affinities();
        if !affinities.is_plain(number) {
            let offers = bids.iter().filter_map(|bid| Some((bid.node, bid.credits?)));
            let known: FxHashSet<ContainerId> = bids.iter().map(|bid| bid.node).collect();
            // Nodes that may not run the job never bid, but some conditions count them.
            let is_there = |node| known.contains(&node) || !self.scorer(problem).may_run(number, 0, node);
            let best =
                affinities.best(number, offers, &affinities.tally(number, others), is_there, usize::MAX);
            let best = best.and_then(|node| bids.iter().find(|bid| bid.node == node));
            return best.map(single).into_iter().collect();
        }
        if kind.demands.len() == 1 {
            let best = bids.iter().min_by_key(|bid| (Reverse(bid.credits), bid.node));
            return best.map(single).into_iter().collect();
        }
        let candidates: Vec<Vec<Candidate>> = (0..shape.items.len())
            .map(|item| {
                let on_it = bids.iter().filter(|bid| usize::from(bid.item) == item);
                let mut on_it: Vec<Candidate> = on_it
                    .filter_map(|bid| Some(Candidate { node: bid.node, credits: bid.credits? }))
                    .collect();
                on_it.order_by_key(|bid| (Reverse(bid.credits), bid.node));
                on_it
            })
            .collect();
        let candidates: Vec<&[Candidate]> =
            shape.alike.iter().map(|first| candidates[*first].as_slice()).collect();
        let of_node = |node: ContainerId| {
            bids.iter().find(|bid| bid.node == node).expect("only nodes that bid are candidates")
        };
        let room = |node: ContainerId| -> &Room {
            of_node(node).room.as_deref().expect("bids on several items tell what is free")
        };
        let found =
            best((number, kind, shape), self.scorer(problem), self.container(problem), &candidates, room);
        let mut workers: SmallVec<[Worker; 1]> = SmallVec::new();
        for (task, place) in found.places.into_iter().flatten().enumerate() {
            let known = workers.iter().position(|worker| worker.node == place.node).unwrap_or_else(|| {
                workers.push(worker(of_node(place.node), SmallVec::new()));
                workers.len() - 1
            });
            workers[known].tasks.push(task as u16);
        }
        workers.order_by_key(|worker| worker.node);
        workers
    }
}

impl Step<'_> {
    /// A job arrives here.
    pub(super) fn take_charge(&mut self, job: u32) {
        self.node.held.insert(job, Holding::arrives(self.node.id, self.now));
        self.node.list += 1;
        self.look_for_place(job);
    }

    /// Sets the next time at which something must happen to a job.
    pub(super) fn wake(&mut self, job: u32, at: Nanos) {
        if let Some(holding) = self.node.held.get_mut(&job) {
            holding.due = at;
            if at < Nanos::MAX {
                self.set(at, Alarm::Job(job));
            }
        }
    }

    /// Enters a claim in the log if somebody ever claimed this job. Otherwise only neighbours need to know it.
    fn publish_if_known(&mut self, job: u32, claim: Claim) {
        let is_claimed = self.node.held.get(&job).is_some_and(|holding| holding.is_claimed);
        if is_claimed || self.node.claims.get(job).is_some() {
            self.publish(job, claim);
        }
    }

    /// Enters a claim in the log. Hosts stay out of it, since nobody stands in for their framework.
    pub(super) fn publish(&mut self, job: u32, claim: Claim) {
        if self.net.has_outages() && !self.net.is_host(job) {
            self.node.claims.enter(job, claim, None, self.now);
        }
    }

    /// A timer of a job expires.
    pub(super) fn go_on(&mut self, job: u32) {
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job).filter(|holding| holding.due <= now) else { return };
        match holding.state {
            State::Queues | State::Collects(_) => {}
            State::Listens | State::Pauses => self.look_for_place(job),
            State::Awards => self.repeat_award(job),
            State::Asks => self.ask_for_permits(job),
            State::Reserves(_) => self.remind_workers(job),
            State::Runs if holding.ends.is_some_and(|ends| ends <= now) => self.end_tasks(job),
            State::Runs => {
                self.ask_for_permits(job);
                self.renew_leases(job);
            }
            State::Ends => self.ask_if_lasted(job),
        }
    }

    /// Announces a job, if it may be placed from here, and now.
    pub(super) fn look_for_place(&mut self, job: u32) {
        let (now, id, may_place) = (self.now, self.node.id, self.may_place(job));
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        if ContractNet::is_coordinator(job) {
            // It needs no room.
            *holding = Holding::coordinates(id, holding.claim.version + 1, now);
            let claim = holding.claim;
            self.node.list += 1;
            return self.publish(job, claim);
        }
        if holding.claim.phase == Phase::Asks {
            holding.claim =
                Claim { version: holding.claim.version + 1, phase: Phase::Waits, ..holding.claim };
        }
        if !may_place {
            // The coordinator will claim it, unless it is beyond a cut that never heals.
            let claim = holding.claim;
            holding.turn(State::Pauses, now);
            holding.bids.clear();
            self.publish(job, claim);
            if self.is_late() {
                return self.wait_for_ever(job);
            }
            return self.wake(job, now + self.net.lease);
        }
        if !self.has_turn(job) {
            if let Some(holding) = self.node.held.get_mut(&job) {
                holding.turn(State::Queues, now);
            }
            return;
        }
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        holding.turn(State::Collects(self.node.next_auction), now);
        holding.announced += 1;
        holding.announced_at = now;
        self.open_auction(job);
    }

    /// Asks all nodes in reach for bids.
    pub(super) fn open_auction(&mut self, job: u32) {
        let number = self.node.next_auction;
        self.node.next_auction += 1;
        self.open(AuctionId { job, by: self.node.id, number });
    }

    /// All nodes in reach have answered. `may_change` says whether any of them will have more room once a job ends.
    pub(super) fn award(&mut self, job: u32, number: u32, bids: Vec<Bid>, may_change: bool) {
        let others = self.others(job);
        let Some(holding) = self.node.held.get_mut(&job).filter(|it| it.state == State::Collects(number))
        else {
            return self.move_misplaced(job, &bids);
        };
        holding.bids = bids;
        let workers = self.net.choose(self.node.problem, job, &holding.bids, &others);
        match workers.is_empty() {
            true => self.has_no_room(job, may_change),
            false => self.offer(job, workers),
        }
    }

    /// Hands a job over to these nodes.
    fn offer(&mut self, job: u32, workers: SmallVec<[Worker; 1]>) {
        let (now, id) = (self.now, self.node.id);
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        // The version between is that of the new holder.
        holding.claim.version += 2;
        let stays = workers[0].node == id || self.net.is_host(job);
        holding.workers = workers;
        holding.reserved = holding.claim.version + 1;
        if !stays {
            holding.turn(State::Awards, now);
            self.repeat_award(job)
        } else if self.net.is_once(job) {
            holding.turn(State::Asks, now);
            self.ask_for_permits(job);
        } else {
            self.reserve_next(job, 0);
        }
    }

    /// Tells the best node to take a job, until it answers.
    fn repeat_award(&mut self, job: u32) {
        let (net, now) = (self.net, self.now);
        let is_known = self.node.claims.get(job).is_some();
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        let is_claimed = is_known || holding.is_claimed;
        let Some(worker) = holding.workers.first() else { return };
        if net.has_outages() && now >= holding.since + net.lease / 2 {
            // Did it start there or not?
            return self.ask_who_runs(job);
        }
        let (node, way, version) = (worker.node, worker.way.clone(), holding.reserved);
        let award =
            packet::Award { incarnation: worker.incarnation, is_claimed, workers: holding.workers.clone() };
        if let Some(reliability) = net.reliability {
            self.wake(job, now + reliability.within(way.as_ref()) + reliability.round_trip);
        }
        self.post(node, way, job, version, Content::Award(Box::new(award)));
    }

    /// Claims a job that waits here, and listens for some time. If it runs elsewhere, that node objects.
    pub(super) fn ask_who_runs(&mut self, job: u32) {
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        let known = self.node.claims.get(job).map_or(0, |claim| claim.version);
        holding.claim.version = known.max(holding.claim.version + 1) + 1;
        // As it may run, it cannot be refused any more.
        holding.is_new = false;
        holding.turn(State::Listens, self.now);
        let claim = holding.claim;
        self.publish(job, claim);
        self.wake(job, self.now + self.net.lease / 4);
    }

    /// Another node hands over a job.
    pub(super) fn awarded(
        &mut self,
        (from, back): (ContainerId, Route),
        job: u32,
        version: u32,
        award: packet::Award,
    ) {
        let (now, id) = (self.now, self.node.id);
        let claim = Claim { version, phase: Phase::Waits, born: version, holder: id };
        if self.node.over.contains_key(&job) {
            let claim = Claim { phase: Phase::Done, ..claim };
            return self.post(from, Some(back), job, version, Content::Accepted(claim, None));
        }
        if let Some(holding) = self.node.held.get_mut(&job)
            && (holding.runs() || holding.claim.version >= version)
        {
            // The answer was lost, or is still to come.
            if holding.giver.is_none() {
                holding.giver = Some((from, back, self.node.list));
                self.node.unconfirmed.push(job);
            }
            return self.confirm_awards();
        }
        let known = self.node.claims.get(job);
        let is_outdated = known.is_some_and(|known| known.is_news_to(&Claim { phase: Phase::Runs, ..claim }));
        let answered = self.node.answered.get(&(job, version)).copied();
        if answered == Some(true) {
            // It took the job, and has passed it on.
            let claim = Claim { phase: Phase::Runs, ..claim };
            return self.post(from, Some(back), job, version, Content::Accepted(claim, None));
        }
        if award.incarnation != self.node.incarnation {
            // It may have run here before this node lost its memory. The sender will ask everybody.
            return;
        }
        if is_outdated || answered.is_some() || self.is_barred(job) {
            self.remember_answer(job, version, false);
            return self.post(from, Some(back), job, version, Content::Refused(id));
        }
        self.remember_answer(job, version, true);
        let mut workers = award.workers;
        let own_way = workers[0].way.take().unwrap_or_default();
        for worker in &mut workers {
            worker.way = match (worker.node == id, worker.node == from) {
                (true, _) => Some(Route::new()),
                (_, true) => Some(back.clone()),
                _ => worker.way.take().map(|way| {
                    // It leads back towards the sender, up to the node where the ways from there part.
                    let steps = way.iter().rev().zip(own_way.iter().rev());
                    let shared = steps.take_while(|(one, other)| one == other).count().min(back.len());
                    way[..way.len() - shared].iter().chain(&back[shared..]).copied().collect()
                }),
            };
        }
        self.node.list += 1;
        let giver = Some((from, back, self.node.list));
        let (state, claim) = match self.net.is_once(job) {
            true => (State::Asks, Claim { phase: Phase::Asks, ..claim }),
            false => (State::Reserves(0), claim),
        };
        let is_claimed = award.is_claimed;
        let holding =
            Holding { workers, reserved: version, giver, is_claimed, ..Holding::new(claim, state, now) };
        if let Some(earlier) = self.node.held.insert(job, holding) {
            self.release(job, earlier.reserved, earlier.workers);
        }
        self.node.unconfirmed.push(job);
        match state {
            State::Asks => {
                self.world.tell(job, JobEvent::Waits);
                self.ask_for_permits(job);
            }
            _ => self.reserve_next(job, 0),
        }
    }

    fn remember_answer(&mut self, job: u32, version: u32, takes: bool) {
        if self.net.reliability.is_some() {
            self.node.answered.insert(self.now, self.net.lease * 3, (job, version), takes);
        }
    }

    /// It has the permits to run a job here.
    pub(super) fn start_permitted(&mut self, job: u32) {
        if self.node.held.get(&job).is_some_and(|holding| holding.state == State::Asks) {
            self.reserve_next(job, 0);
        }
    }

    /// For how long it has waited for permits, if it does.
    pub(super) fn asks_since(&self, job: u32) -> Option<Nanos> {
        let holding = self.node.held.get(&job)?;
        (holding.state == State::Asks).then_some(holding.since)
    }

    /// A job has lost its permits. It stops before another node can start it, and goes on here when it has new ones.
    pub(super) fn pause(&mut self, job: u32) {
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        let (workers, reserved) = (holding.take_room(), holding.reserved);
        let born = holding.claim.version + 1;
        holding.claim = Claim { version: born, phase: Phase::Asks, born, ..holding.claim };
        holding.reserved = born;
        holding.turn(State::Asks, now);
        let claim = holding.claim;
        self.node.list += 1;
        self.release(job, reserved, workers);
        self.world.tell(job, JobEvent::Waits);
        self.publish_if_known(job, claim);
        self.ask_for_permits(job);
    }

    /// Asks the worker at a position for room.
    fn reserve_next(&mut self, job: u32, position: usize) {
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        holding.turn(State::Reserves(position), now);
        holding.workers[position].since = Some(now);
        self.remind_workers(job);
    }

    /// Asks all workers for room that owe an answer, and gives up those that gave none for long.
    fn remind_workers(&mut self, job: u32) {
        let (net, now, id) = (self.net, self.now, self.node.id);
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        let is_running = holding.runs();
        let patience = if is_running { net.lease } else { net.lease / 4 };
        let version = holding.reserved;
        let lease = match net.reliability {
            Some(reliability) if net.is_once(job) && now < reliability.until => {
                holding.permits.valid_until(net.voters(job).len()).saturating_sub(now)
            }
            // From some time after the last fault, nobody needs to renew it any more.
            Some(reliability)
                if reliability.watches(now + if is_running { reliability.lease } else { 0 }) =>
            {
                reliability.lease + reliability.lease / 2
            }
            _ => Nanos::MAX,
        };
        let mut next = Nanos::MAX;
        let mut messages: Vec<(ContainerId, Option<Route>, Content)> = Vec::new();
        for worker in &mut holding.workers {
            let Some(since) = worker.since else { continue };
            let waited = now - since;
            if net.has_outages() && waited >= patience {
                let node = worker.node;
                return self.refused(job, version, node);
            }
            let way = worker.way.clone().filter(|_| !net.has_outages() || waited < net.lease / 8);
            if let Some(reliability) = net.reliability {
                next = next.min(
                    now + reliability.within(way.as_ref()).max(if way.is_none() {
                        net.lease / 16
                    } else {
                        0
                    }),
                );
            }
            let (tasks, incarnation) = (worker.tasks.clone(), worker.incarnation);
            // What the holder runs itself needs no renewal.
            let lease = if worker.node == id { Nanos::MAX } else { lease };
            let reserve = Reserve { tasks, incarnation, lease, is_running };
            messages.push((worker.node, way, Content::Reserve(reserve)));
        }
        let next = if is_running { next.min(self.next_duty(job)) } else { next };
        self.wake(job, next);
        for (node, way, content) in messages {
            self.post(node, way, job, version, content);
        }
    }

    /// A worker has reserved room, or renewed the lease.
    pub(super) fn reserved(
        &mut self,
        (from, back): (ContainerId, Route),
        job: u32,
        version: u32,
        held: SmallVec<[Held; 1]>,
    ) {
        let is_its = |holding: &&mut Holding| holding.reserved == version;
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else { return };
        let Some(position) = holding.workers.iter().position(|worker| worker.node == from) else { return };
        let worker = &mut holding.workers[position];
        worker.since = None;
        worker.held = held;
        if self.net.reliability.is_some() {
            worker.way = Some(back);
        }
        match holding.state {
            State::Reserves(present) if present == position => match position + 1 < holding.workers.len() {
                true => self.reserve_next(job, position + 1),
                false => self.run(job),
            },
            State::Runs if holding.workers.iter().all(|worker| worker.since.is_none()) => self.rest(job),
            _ => {}
        }
    }

    /// All tasks have room.
    fn run(&mut self, job: u32) {
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        holding.turn(State::Runs, now);
        holding.claim = Claim {
            version: holding.claim.version.max(holding.reserved),
            phase: Phase::Runs,
            born: holding.reserved,
            ..holding.claim
        };
        holding.bids = Vec::new();
        (holding.is_new, holding.announced, holding.attempts) = (false, 0, 0);
        holding.ends = self.net.job(job).runs.map(|runs| now.saturating_add(runs));
        let mut places: SmallVec<[(u16, Place); 1]> = SmallVec::new();
        for worker in &holding.workers {
            let tasks = worker.tasks.iter().zip(&worker.held);
            places.extend(tasks.map(|(task, held)| (*task, Place { node: worker.node, held: held.clone() })));
        }
        places.order_by_key(|(task, _)| *task);
        let (claim, ends) = (holding.claim, holding.ends);
        self.node.list += 1;
        if let Some((_, _, list)) = &mut holding.giver {
            *list = self.node.list;
        }
        self.world.tell(job, JobEvent::Started(places.into_iter().map(|(_, place)| place).collect()));
        self.publish_if_known(job, claim);
        self.place_member(job, claim, ends);
        self.rest(job);
        self.confirm_awards();
    }

    /// Waits until the job ends, or its leases or permits must be renewed.
    pub(super) fn rest(&mut self, job: u32) {
        let (net, now, id) = (self.net, self.now, self.node.id);
        let Some(holding) = self.node.held.get(&job) else { return };
        // Some may have been given shortly before the end of all leases.
        let may_have = net.reliability.is_some_and(|reliability| {
            reliability.has_outages && now < reliability.until.saturating_add(reliability.lease)
        });
        let has_leases = may_have && holding.workers.iter().any(|worker| worker.node != id);
        let renewal = if has_leases { now + net.lease / 4 } else { Nanos::MAX };
        self.wake(job, renewal.min(self.next_duty(job)));
    }

    /// When a running job ends, or must ask for permits.
    fn next_duty(&self, job: u32) -> Nanos {
        let ends = self.node.held.get(&job).and_then(|holding| holding.ends).unwrap_or(Nanos::MAX);
        ends.min(self.next_question(job))
    }

    pub(super) fn renew_leases(&mut self, job: u32) {
        let (now, id) = (self.now, self.node.id);
        let Some(holding) = self.node.held.get_mut(&job).filter(|holding| holding.runs()) else { return };
        let mut others = holding.workers.iter_mut().filter(|worker| worker.node != id).peekable();
        if others.peek().is_none() {
            return self.rest(job);
        }
        others.for_each(|worker| _ = worker.since.get_or_insert(now));
        self.remind_workers(job);
    }

    /// A node has no room for a job, or not any more.
    pub(super) fn refused(&mut self, job: u32, version: u32, node: ContainerId) {
        let is_its = |holding: &&mut Holding| holding.reserved == version;
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else { return };
        match holding.state {
            State::Awards => self.try_next(job, node),
            State::Runs | State::Ends if holding.workers.iter().any(|worker| worker.node == node) => {
                self.place_again(job);
            }
            State::Reserves(_) => {
                let workers = std::mem::take(&mut holding.workers);
                // Some of them may keep their room until the permits end.
                holding.permits = Permits::default();
                // One that needs permits was taken over before it had them, and one that found its place from here is this node's own.
                let is_award = holding.claim.born == version && !self.net.is_once(job);
                let giver = if is_award { holding.giver.take() } else { None };
                // A copy of the question may still get room from the node that refused.
                let may_give = |worker: &Worker| worker.node != node || self.net.reliability.is_some();
                let workers = workers.into_iter().filter(may_give);
                self.release(job, version, workers.collect::<SmallVec<[Worker; 1]>>());
                match giver {
                    // Whoever handed it over knows other nodes.
                    Some((giver, back, _)) => {
                        self.remember_answer(job, version, false);
                        self.post(giver, Some(back), job, version, Content::Refused(node));
                        self.fall_back(job, node);
                    }
                    None => self.try_next(job, node),
                }
            }
            _ => {}
        }
    }

    /// A job that was handed over has no room here. It goes on waiting if this node looked after it before, as others rely on that.
    fn fall_back(&mut self, job: u32, refused: ContainerId) {
        let id = self.node.id;
        let earlier = self.node.claims.get(job).filter(|claim| claim.holder == id).map(|claim| claim.born);
        match (earlier, self.node.held.get_mut(&job)) {
            (Some(born), Some(holding)) => {
                holding.claim.born = born;
                let claim = holding.claim;
                self.publish(job, claim);
                self.try_next(job, refused);
            }
            _ => {
                self.node.held.remove(&job);
                self.node.list += 1;
            }
        }
    }

    /// Tries the next best nodes, without this one.
    fn try_next(&mut self, job: u32, refused: ContainerId) {
        let (net, now, others) = (self.net, self.now, self.others(job));
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        holding.bids.retain(|bid| bid.node != refused);
        let workers = net.choose(self.node.problem, job, &holding.bids, &others);
        if !workers.is_empty() {
            holding.attempts = holding.attempts.saturating_add(1);
            return self.offer(job, workers);
        }
        if holding.announced >= net.attempts {
            return self.has_no_room(job, true);
        }
        // Whoever lost waits for a random time, up to that of the last attempt, so that the same jobs do not meet again. A job that has run since
        // was announced long ago.
        let bits = draw(net.seed, Purpose::Pause, job.into(), holding.attempts.into());
        holding.attempts = holding.attempts.saturating_add(1);
        let pause = 1 + below((now - holding.announced_at).min(net.lease), bits);
        holding.turn(State::Pauses, now);
        self.wake(job, now + pause);
    }

    /// No node in reach has room. A job that has run before waits, and so does a new one if the workload says so.
    fn has_no_room(&mut self, job: u32, may_change: bool) {
        let (net, now) = (self.net, self.now);
        // Without outages, jobs that end, or jobs that leave for others, nothing will change.
        let may_change = may_change || now < net.last_eviction || self.is_watched();
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        if net.is_host(job) || holding.is_new && net.workload.when_full == WhenFull::Refuse {
            // It does not count as over: beyond a cut, it may have found a place.
            self.node.held.remove(&job);
            self.node.list += 1;
            self.world.tell(job, JobEvent::Refused);
            if net.has_outages() {
                self.world.tell(job, JobEvent::LetGo);
            }
            return;
        }
        self.world.tell(job, JobEvent::Waits);
        holding.turn(State::Pauses, now);
        holding.bids.clear();
        let doublings = holding.announced.min(3);
        let next = if may_change { now + ((net.lease / 4) << doublings) } else { Nanos::MAX };
        self.wake(job, next);
    }

    /// Whether this node had resources, and has none now.
    pub(super) fn is_drained(&self) -> bool {
        let (workload, id) = (&self.net.workload, self.node.id);
        let has = |problem, resource| workload.amount(resource, self.net.container(problem), id) > 0;
        let has_any = |problem| (0..workload.resources.len()).any(|resource| has(problem, resource));
        !has_any(self.node.problem) && (0..self.node.problem).any(has_any)
    }

    /// A drained node may soon go down, and its neighbours with it. So it tells all nodes of the jobs that have not left it within `patience`.
    /// Returns when to look again.
    pub(super) fn publish_if_drained(&mut self, patience: Nanos) -> Nanos {
        if self.node.held.values().all(Holding::runs) || !self.is_drained() {
            return Nanos::MAX;
        }
        let (now, net, mut next) = (self.now, self.net, Nanos::MAX);
        let stays = |job: u32, holding: &Holding| {
            let may_be_refused = holding.is_new && net.workload.when_full == WhenFull::Refuse;
            !(holding.runs() || may_be_refused || net.is_host(job))
        };
        for (job, holding) in self.node.held.iter().filter(|(job, holding)| stays(**job, holding)) {
            if matches!(holding.state, State::Pauses | State::Queues)
                || holding.announced_at + patience <= now
            {
                self.node.claims.enter(*job, holding.claim, None, now);
            } else {
                next = next.min(holding.announced_at + patience);
            }
        }
        next
    }

    /// Long after the last fault, a job still lacks something that other nodes must give. It stops trying, so that the run can end.
    pub(super) fn wait_for_ever(&mut self, job: u32) {
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        holding.turn(State::Pauses, self.now);
        holding.bids.clear();
        self.world.tell(job, JobEvent::Waits);
        self.wake(job, Nanos::MAX);
    }

    /// A running job has lost a node, and needs another place.
    pub(super) fn place_again(&mut self, job: u32) {
        let (now, id) = (self.now, self.node.id);
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        let workers = std::mem::take(&mut holding.workers);
        let (reserved, born, is_running) = (holding.reserved, holding.claim.version + 1, holding.runs());
        let claim = Claim { version: born, phase: Phase::Waits, born, holder: id };
        let giver = holding.giver.take();
        *holding = Holding { giver, ..Holding::new(claim, State::Pauses, now) };
        self.node.list += 1;
        self.release(job, reserved, workers);
        if is_running {
            self.world.tell(job, JobEvent::Interrupted);
        }
        self.world.tell(job, JobEvent::Waits);
        self.publish_if_known(job, claim);
        match self.net.fixed_coordinator(job).filter(|coordinator| *coordinator != id) {
            Some(coordinator) => {
                self.let_go(job);
                self.post(coordinator, None, job, born, Content::TakeBack);
            }
            None => self.look_for_place(job),
        }
    }

    /// A job that was placed from here must leave its node.
    pub(super) fn take_back(&mut self, job: u32, version: u32) {
        let claim = Claim { version, phase: Phase::Waits, born: version, holder: self.node.id };
        self.node.held.insert(job, Holding::new(claim, State::Pauses, self.now));
        self.node.list += 1;
        self.forget_member(job);
        self.look_for_place(job);
    }

    /// Forgets a job that others look after, or that is over.
    pub(super) fn let_go(&mut self, job: u32) {
        let Some(holding) = self.node.held.remove(&job) else { return };
        self.node.list += 1;
        if holding.giver.is_some() && !holding.runs() {
            // A copy of the award must not make its giver believe that the job runs here.
            self.remember_answer(job, holding.reserved, false);
        }
        self.release(job, holding.reserved, holding.workers);
        if self.net.has_outages() {
            self.world.tell(job, JobEvent::LetGo);
        }
    }

    /// A job has run as long as it should. If nodes can fail, the others first confirm that they had its tasks until now.
    fn end_tasks(&mut self, job: u32) {
        let (now, id) = (self.now, self.node.id);
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        let is_sure = !self.net.has_outages() || !self.net.follows(Rule::Last);
        if is_sure || holding.workers.iter().all(|worker| worker.node == id) {
            return self.finish(job);
        }
        let (workers, reserved) = (holding.take_room(), holding.reserved);
        holding.workers.retain(|worker| worker.node != id);
        holding.turn(State::Ends, now);
        self.wake(job, now + self.net.lease / 4);
        self.release(job, reserved, workers);
    }

    /// Looks on all ways for the nodes that have not confirmed the end of a job. Without an answer for a lease, it must run again.
    fn ask_if_lasted(&mut self, job: u32) {
        let Some(holding) = self.node.held.get(&job) else { return };
        if self.now >= holding.since + self.net.lease {
            return self.place_again(job);
        }
        let (workers, reserved) = (holding.workers.clone(), holding.reserved);
        self.wake(job, self.now + self.net.lease / 4);
        for worker in workers {
            self.post(worker.node, None, job, reserved, Content::GiveBack);
        }
    }

    /// A node has ended its tasks of a job, or had lost them before.
    pub(super) fn ended(&mut self, job: u32, version: u32, node: ContainerId, lasted: bool) {
        let ends = |holding: &&mut Holding| holding.state == State::Ends && holding.reserved == version;
        let Some(holding) = self.node.held.get_mut(&job).filter(ends) else { return };
        if !lasted {
            return self.refused(job, version, node);
        }
        holding.workers.retain(|worker| worker.node != node);
        if holding.workers.is_empty() {
            self.finish(job);
        }
    }

    /// A job is over.
    fn finish(&mut self, job: u32) {
        let Some(holding) = self.node.held.get(&job) else { return };
        let claim = Claim { phase: Phase::Done, ..holding.claim };
        self.world.tell(job, JobEvent::Finished);
        self.end(job);
        self.publish_if_known(job, claim);
        self.let_go(job);
    }

    /// Remembers that a job is over.
    fn end(&mut self, job: u32) {
        if self.net.has_outages() && !self.net.is_host(job) {
            self.node.over.entry(job).or_insert(self.now);
        }
    }

    /// The framework whose host this is gives it back. A host that looks for a place must first find one.
    pub(super) fn give_back_host(&mut self, job: u32) {
        if self.node.held.get(&job).is_some_and(Holding::runs) {
            self.finish(job);
        }
    }

    /// Another node has taken a job.
    pub(super) fn accepted(&mut self, job: u32, claim: Claim, still_runs: Option<Nanos>) {
        let is_done = claim.phase == Phase::Done;
        if is_done {
            self.end(job);
            self.publish_if_known(job, claim);
        }
        // Even if the answer comes late, when this node has begun to ask whether the job runs.
        let waits = self.node.held.get(&job).filter(|it| !it.runs() && claim.version > it.claim.born);
        let Some(version) = waits.map(|holding| holding.claim.version) else { return };
        if !is_done {
            let claim = Claim { version: claim.version.max(version + 1), ..claim };
            self.publish_if_known(job, claim);
            self.place_member(job, claim, still_runs.map(|time| self.now.saturating_add(time)));
        }
        self.let_go(job);
    }

    /// Tells others that jobs which they handed over are safe.
    pub(super) fn confirm_awards(&mut self) {
        for job in std::mem::take(&mut self.node.unconfirmed) {
            let Some(holding) = self.node.held.get(&job) else { continue };
            let Some((_, _, list)) = holding.giver else { continue };
            let is_settled = holding.runs() || self.net.is_once(job);
            if !is_settled || !self.is_safe(list) {
                self.node.unconfirmed.push(job);
                continue;
            }
            let Some(holding) = self.node.held.get_mut(&job) else { continue };
            let ends = holding.ends.map(|ends| ends.saturating_sub(self.now));
            // If it still waits for permits, its coordinator will hear from the log that it has started.
            holding.is_claimed |= !holding.runs() && self.net.group(job).is_some();
            let (claim, reserved) = (holding.claim, holding.reserved);
            if let Some((giver, back, _)) = holding.giver.take() {
                self.post(giver, Some(back), job, reserved, Content::Accepted(claim, ends));
            }
        }
    }

    /// Whether enough neighbours know a list of jobs.
    fn is_safe(&self, list: u32) -> bool {
        !self.is_watched() || self.is_guarded(list, GUARDS, None) || !self.net.follows(Rule::Guard)
    }

    /// This node looks after a job whose holder seems to be gone. Whoever runs it objects.
    pub(super) fn claim(&mut self, job: u32, last: Claim) {
        if self.node.over.contains_key(&job) {
            return self.publish(job, Claim { phase: Phase::Done, ..last });
        }
        let known = self.node.claims.get(job).map_or(0, |claim| claim.version);
        let version = known.max(last.version) + 1;
        if let Some(holding) = self.node.held.get_mut(&job) {
            holding.claim.version = holding.claim.version.max(version);
            let claim = holding.claim;
            return self.publish(job, claim);
        }
        let claim = Claim { version, phase: Phase::Waits, born: version, holder: self.node.id };
        self.node.held.insert(job, Holding::new(claim, State::Listens, self.now));
        self.node.list += 1;
        if !ContractNet::is_coordinator(job) {
            self.world.tell(job, JobEvent::Waits);
        }
        self.publish(job, claim);
        let patience = if self.net.follows(Rule::Listen) { self.net.lease / 4 } else { 0 };
        self.wake(job, self.now + patience);
    }

    /// Somebody claims a job.
    pub(super) fn hear(&mut self, job: u32, claim: Claim, from: Option<u16>) {
        if !self.node.claims.enter(job, claim, from, self.now) {
            return;
        }
        if ContractNet::is_coordinator(job) {
            self.publish_members(job);
        }
        if claim.phase == Phase::Done {
            self.end(job);
            return self.let_go(job);
        }
        if self.node.over.contains_key(&job) {
            return self.publish(job, Claim { phase: Phase::Done, ..claim });
        }
        let id = self.node.id;
        let Some(holding) = self.node.held.get(&job) else {
            if claim.holder == id && self.net.follows(Rule::Remember) {
                // This node has lost its memory.
                self.claim(job, claim);
            }
            return;
        };
        // A waiting job goes to whom it was given, and if it belongs to a group, to the coordinator.
        let is_given = holding.state == State::Awards
            && holding.workers.first().is_some_and(|worker| worker.node == claim.holder)
            && claim.version > holding.claim.version;
        let is_wanted = is_given || !holding.runs() && self.coordinator(job) == Some(claim.holder);
        // With permits, no other copy can run now, whatever the claims say.
        let is_permitted = self.net.is_once(job) && holding.runs();
        let is_older = holding.claim.rank() < claim.rank() && self.net.follows(Rule::Object);
        let stays = claim.holder == id || is_permitted || is_older && !is_wanted;
        if !stays {
            return self.let_go(job);
        }
        let Some(holding) = self.node.held.get_mut(&job) else { return };
        if !holding.claim.is_news_to(&claim) {
            holding.claim.version = claim.version + 1;
        }
        let own = holding.claim;
        self.publish(job, own);
    }

    /// After a pause: what ran here has stopped, and may run elsewhere.
    pub(super) fn claim_all(&mut self) {
        let is_host = |job: &u32| self.net.is_host(*job);
        let hosts: Vec<u32> = self.node.held.keys().copied().filter(is_host).collect();
        for job in hosts {
            // Its framework begins anew, too.
            self.give_back_host(job);
            self.let_go(job);
        }
        self.stop_all();
        for (job, holding) in std::mem::take(&mut self.node.held) {
            self.claim(job, holding.claim);
        }
    }
}
