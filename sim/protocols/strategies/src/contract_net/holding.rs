//! What the holder of a job does: it looks for the best nodes among those that bid, and hands the
//! job over to them, or runs it itself.
//!
//! ```text
//!  claimed, or evicted            arrives
//!          │                         │
//!          ▼                         ▼            no bids
//!  AwaitingObjections ───────▶ CollectingBids ◀───────────▶ BackingOff
//!          ▲                         │
//!          │ no answer               ▼
//!          ╰───────────────────── Awarding
//!                                    │ at the new holder
//!                                    ▼
//!                              AwaitingQuorum ──▶ Reserving ──▶ Running ──▶ Ending
//! ```
//!
//! A holder forgets the job only when the next one has enough guards, or when claims show that
//! another node runs it.

mod choosing;
mod missing_answers;
mod origin;
mod patience;
mod placing;
mod priced_out;
mod running;

use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::job::Place;
use huddle_model::time::Nanos;
use smallvec::SmallVec;

use super::claim_log::{Claim, Phase};
use super::coordinator::Urgency;
use super::heartbeat::GUARDS;
use super::packet::{Content, Route};
use super::quorum_lease::QuorumLease;
use super::worker::{Tenancy, Worker};
use super::{Alarm, Bid, ContractNet, Job, JobEvent, JobId, Rule, Step};

/// A job, as its holder sees it.
#[derive(Clone, Hash)]
pub struct Holding {
    pub claim: Claim,
    state: State,
    /// When something must happen. Earlier timers have no meaning.
    due: Nanos,
    /// When the present state began; while the job runs, when its leases were renewed last.
    since: Nanos,
    /// When it was announced last.
    announced_at: Nanos,
    /// How often it was announced since it last had a place.
    announced: u16,
    /// How many of these auctions found no free capacity. Each doubles the reach of the next.
    failures: u8,
    /// How many of them had the widest reach, and found it too expensive.
    priced_out: u8,
    /// Whether answers were missing in the last of them, or in the reservations that followed.
    lacks_answers: bool,
    /// Whether a node has ever left a request for capacity unanswered. What it has reserved may then be
    /// in the way of the next auction.
    has_met_silence: bool,
    /// The node from which it is announced and the route there, unless that is this node.
    origin: Option<(ContainerId, Route)>,
    /// The coordinator that should have claimed it by the time that it is due.
    left_to: Option<ContainerId>,
    /// How many choices of nodes were tried.
    attempts: u16,
    /// Under `vcg`, how many nodes have refused it since it was announced last.
    refusals: u8,
    /// Whether it looks for its first place, and may be refused.
    is_new: bool,
    bids: Vec<Bid>,
    /// The nodes that should run it, or do.
    workers: SmallVec<Worker, 1>,
    /// The version with which they reserved capacity.
    reserved: u32,
    /// Who handed it over and waits for the news that it is safe, and the list of jobs that first
    /// had it.
    giver: Option<(ContainerId, Route, u32)>,
    /// The route to the node that handed it over, if it belongs to a group.
    placed_by: Option<Route>,
    /// Whether somebody ever claimed it.
    is_claimed: bool,
    /// Whether this node has claimed it and not run it since, so that somebody may still object.
    may_be_elsewhere: bool,
    pub(super) quorum_lease: QuorumLease,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum State {
    /// Waits until another job of its group is placed.
    Queued,
    /// Waits for objections to its claim.
    AwaitingObjections,
    /// Waits before it announces the job again.
    BackingOff,
    /// Waits for the bids of the auction with this number.
    CollectingBids(u32),
    /// Waits until another node has taken the job.
    Awarding,
    /// Waits for a quorum to run the job here.
    AwaitingQuorum,
    /// Waits until its workers have reserved capacity.
    Reserving,
    /// The job runs.
    Running,
    /// It has run as long as it should, if all nodes say that they lasted.
    Ending,
}

/// How a node has answered an award.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reply {
    /// It has taken the job.
    Taken,
    /// It, or another node of the job, had no free capacity.
    Refused,
    /// This node of the job has answered no request for capacity.
    Silent(ContainerId),
}

impl Reply {
    /// The packet that gives the job back; `full` is the node that lacks capacity, if one does.
    fn refusal(self, full: ContainerId) -> Content {
        match self {
            Self::Silent(node) => Content::Silent(node),
            _ => Content::Refused(full),
        }
    }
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
            failures: 0,
            priced_out: 0,
            lacks_answers: false,
            has_met_silence: false,
            origin: None,
            left_to: None,
            attempts: 0,
            refusals: 0,
            is_new: false,
            bids: Vec::new(),
            workers: SmallVec::new(),
            reserved: 0,
            giver: None,
            placed_by: None,
            is_claimed: false,
            may_be_elsewhere: state == State::AwaitingObjections,
            quorum_lease: QuorumLease::default(),
        }
    }

    /// A job that runs here without an auction.
    pub(super) fn running(claim: Claim, now: Nanos) -> Self {
        Self {
            reserved: claim.version,
            ..Self::new(claim, State::Running, now)
        }
    }

    pub(super) fn job(&self) -> &Arc<Job> {
        &self.claim.job
    }

    /// The list of jobs that first had it, if somebody waits for the news that it is safe.
    pub(super) fn list_from_giver(&mut self) -> Option<&mut u32> {
        self.giver.as_mut().map(|(_, _, list)| list)
    }

    pub(super) fn has_giver(&self) -> bool {
        self.giver.is_some()
    }

    pub(super) fn runs(&self) -> bool {
        matches!(self.state, State::Running | State::Ending)
    }

    /// Whether it looks for a place right now, so that no other job of its group may.
    pub(super) fn is_placing(&self) -> bool {
        match self.state {
            State::Queued | State::Running | State::Ending => false,
            State::BackingOff | State::AwaitingQuorum => !self.bids.is_empty(),
            _ => true,
        }
    }

    /// Whether it is refused if it finds no place, and does not wait.
    fn may_be_refused(&self, net: &ContractNet) -> bool {
        self.job().is_bound || self.is_new && net.refuses_when_full(self.job())
    }

    /// Whether it waits to hear if another node has started it.
    fn is_in_doubt(&self) -> bool {
        matches!(self.state, State::Awarding | State::AwaitingObjections)
    }

    /// How many hops it is announced next (an expanding ring search).
    fn reach(&self, net: &ContractNet) -> u8 {
        let factor = 1_u8.checked_shl(self.failures.into()).unwrap_or(u8::MAX);
        let widest = net.widest_reach_of(self.job());
        net.reach.saturating_mul(factor).min(widest)
    }

    /// How often it was announced since it last had a place.
    pub(super) fn announced(&self) -> u16 {
        self.announced
    }

    /// When it was announced last, or else when this node began to hold it.
    pub(super) fn announced_at(&self) -> Nanos {
        self.announced_at
    }

    pub(super) fn queues(&self) -> bool {
        self.state == State::Queued
    }

    /// Why it needs a turn in its group.
    pub(super) fn urgency(&self) -> Urgency {
        match (self.announced, self.is_new) {
            (0, false) => Urgency::LostItsNode,
            (0, true) => Urgency::IsNew,
            _ => Urgency::IsRetried,
        }
    }

    /// Whether it found no place, and waits for its next try.
    pub(super) fn has_no_place(&self) -> bool {
        self.state == State::BackingOff && self.bids.is_empty()
    }

    /// It is looked at again once it has its turn.
    pub(super) fn queue(&mut self, now: Nanos) {
        self.transition(State::Queued, now);
    }

    /// Takes out its workers with their reservations.
    fn take_reservations(&mut self) -> SmallVec<Worker, 1> {
        let workers = self.workers.clone();
        for worker in &mut self.workers {
            worker.is_reserved = false;
            worker.held = SmallVec::new();
            worker.since = None;
            worker.clock = None;
        }
        workers
    }

    /// Begins another state. A timer that was set in the last one has no meaning in it.
    fn transition(&mut self, state: State, now: Nanos) {
        self.state = state;
        self.since = now;
        self.due = Nanos::MAX;
        match state {
            State::AwaitingObjections => self.may_be_elsewhere = true,
            State::Running => self.may_be_elsewhere = false,
            _ => {}
        }
    }
}

impl Step<'_> {
    /// The claim with which this node begins to hold a job.
    pub(super) fn own_claim(&self, job: &Arc<Job>, version: u32, phase: Phase) -> Claim {
        Claim::new(job, version, phase, self.node.id, &self.node.own.labels)
    }

    /// A job arrives here.
    pub(super) fn take_charge(&mut self, job: &Arc<Job>) {
        let claim = self.own_claim(job, 1, Phase::Pending);
        let holding = Holding {
            is_new: true,
            ..Holding::new(claim, State::BackingOff, self.now)
        };
        self.node.held.insert(job.id, holding);
        self.node.list += 1;
        self.effects.report(job.id, JobEvent::Pending);
        self.expect_end_of_patience(job);
        self.look_for_place(job.id);
    }

    /// A job of one task runs here already when it is submitted.
    pub(super) fn adopt(&mut self, claim: Claim, place: &Place) {
        let job = Arc::clone(&claim.job);
        let id = self.node.id;
        self.node
            .free_capacity
            .take_held(&job.kind.demands[0], &place.held);
        let tasks = SmallVec::from([(0, place.held.clone())]);
        let tenancy = Tenancy::own(Arc::clone(&job), id, tasks);
        self.node.tenancies.insert(job.id, tenancy);

        let mut holding = Holding::running(claim, self.now);
        holding.workers.push(Worker {
            node: id,
            incarnation: self.node.incarnation,
            route: Some(Route::new()),
            tasks: SmallVec::from([0]),
            links: Vec::new(),
            paths: None,
            payment: None,
            deal: None,
            preempts: false,
            is_reserved: true,
            held: SmallVec::from([place.held.clone()]),
            since: None,
            clock: None,
        });
        self.node.held.insert(job.id, holding);
        self.node.list += 1;
        if job.is_at_most_once() {
            self.presume_quorum_lease(job.id);
        }
    }

    /// Sets the next time at which something must happen to a job.
    pub(super) fn wake(&mut self, job: JobId, at: Nanos) {
        if let Some(holding) = self.node.held.get_mut(&job) {
            holding.due = at;
            if at < Nanos::MAX {
                self.set(at, Alarm::Job(job));
            }
        }
    }

    /// Enters a claim in the log if somebody ever claimed this job. Otherwise only neighbours need
    /// to know it.
    fn publish_if_known(&mut self, claim: Claim) {
        let job = claim.job.id;
        let is_claimed = self.node.held.get(&job).is_some_and(|it| it.is_claimed);
        if is_claimed || self.node.claims.get(job).is_some() {
            self.publish(claim);
        }
    }

    /// Enters a claim in the log. Jobs that are bound to their entry stay out of it.
    pub(super) fn publish(&mut self, claim: Claim) {
        if self.net.is_reliable() && !claim.job.is_bound {
            self.node.claims.enter(claim, None, self.now);
        }
    }

    /// A timer of a job expires.
    pub(super) fn on_job_timer(&mut self, job: JobId) {
        let now = self.now;
        let is_in_doubt = self.node.held.get(&job).is_some_and(Holding::is_in_doubt);
        if !is_in_doubt && self.abandon_if_late(job) {
            return;
        }
        let Some(holding) = self
            .node
            .held
            .get_mut(&job)
            .filter(|holding| holding.due <= now)
        else {
            return;
        };
        match holding.state {
            State::Queued => {}
            State::CollectingBids(number) => self.call_for_bids(job, number),
            State::AwaitingObjections | State::BackingOff => self.look_for_place(job),
            State::Awarding => self.retransmit_award(job),
            State::AwaitingQuorum => {
                // The quorum may stay silent for long. Other jobs of its group need their turns,
                // and then these bids are out of date.
                holding.bids.clear();
                self.request_quorum_lease(job);
            }
            State::Reserving => self.remind_workers(job),

            State::Running => {
                self.request_quorum_lease(job);
                self.renew_if_due(job);
            }
            State::Ending => self.ask_if_lasted(job),
        }
    }

    /// Whether this node had resources, and has none now.
    pub(super) fn is_drained(&self) -> bool {
        self.node.own.had_resources && !self.node.own.has_resources()
    }

    /// The labels of this node have changed. Coordinators must hear that for the jobs that have
    /// their place here.
    pub(super) fn relabel(&mut self) {
        let mut changed = Vec::new();
        for Holding { claim, .. } in self.node.held.values_mut() {
            let Some(labels) = &mut claim.labels else {
                continue;
            };
            *labels = Arc::clone(&self.node.own.labels);
            if claim.phase != Phase::Pending {
                claim.version += 1;
                changed.push(claim.clone());
            }
        }
        for claim in changed {
            self.node.list += 1;
            self.publish(claim);
        }
    }

    /// A drained node may soon go down, and its neighbours with it. So it tells all nodes of the
    /// jobs that have not left it within `patience`. Returns when to look again.
    pub(super) fn publish_if_drained(&mut self, patience: Nanos) -> Nanos {
        if self.node.held.values().all(Holding::runs) || !self.is_drained() {
            return Nanos::MAX;
        }
        let now = self.now;
        let net = self.net;
        let mut next = Nanos::MAX;
        let stays = |holding: &&Holding| {
            let may_be_refused = holding.is_new && net.refuses_when_full(holding.job());
            !(holding.runs() || may_be_refused || holding.job().is_bound)
        };
        for holding in self.node.held.values().filter(stays) {
            if matches!(holding.state, State::BackingOff | State::Queued)
                || holding.announced_at + patience <= now
            {
                self.node.claims.enter(holding.claim.clone(), None, now);
            } else {
                next = next.min(holding.announced_at + patience);
            }
        }
        next
    }

    /// A running job has lost a node, and needs another place.
    pub(super) fn place_again(&mut self, job: JobId) {
        self.release_quorum_lease(job);
        let Some(earlier) = self.node.held.remove(&job) else {
            return;
        };
        let claim = self.own_claim(earlier.job(), earlier.claim.version + 1, Phase::Pending);
        let was_running = earlier.runs();
        let holding = Holding {
            giver: earlier.giver,
            ..Holding::new(claim.clone(), State::BackingOff, self.now)
        };
        self.node.held.insert(job, holding);
        self.node.list += 1;
        self.release_all(job, earlier.reserved, earlier.workers);
        if was_running {
            self.effects.stop_task(job, 0);
            self.effects.report(job, JobEvent::Interrupted);
        }
        self.effects.report(job, JobEvent::Pending);
        self.forget_member(&claim.job);
        self.publish_if_known(claim);
        self.look_for_place(job);
    }

    /// A job of a group that this node coordinates needs a place. It comes from `origin`.
    pub(super) fn take_back(
        &mut self,
        origin: (ContainerId, Route),
        job: &Arc<Job>,
        version: u32,
        is_new: bool,
    ) {
        let claim = self.own_claim(job, version, Phase::Pending);
        let holding = Holding::new(claim, State::BackingOff, self.now);
        self.node.held.insert(job.id, holding);
        self.node.list += 1;
        self.effects.report(job.id, JobEvent::Pending);
        self.forget_member(job);
        self.expect_end_of_patience(job);
        self.note_origin(job.id, origin, is_new);
        self.look_for_place(job.id);
    }

    /// Forgets a job that others hold, or that is over.
    pub(super) fn relinquish(&mut self, job: JobId) {
        if self.asks_since(job).is_some() {
            self.release_quorum_lease(job);
        }
        let Some(holding) = self.node.held.remove(&job) else {
            return;
        };
        self.node.list += 1;
        if holding.job().is_coordinator() {
            return;
        }
        if holding.state == State::Running {
            self.effects.stop_task(job, 0);
        }
        if let Some((giver, ..)) = holding.giver
            && !holding.runs()
        {
            // A copy of the award must not make its giver believe that the job runs here.
            self.remember_answer(job, giver, holding.reserved, Reply::Refused);
        }
        self.release_all(job, holding.reserved, holding.workers);
        self.effects.report(job, JobEvent::Relinquished);
    }

    /// The client of a job withdraws it. A job that is still looking for a place must first
    /// find one.
    pub(super) fn withdraw(&mut self, job: JobId) {
        if self.node.held.get(&job).is_some_and(Holding::runs) {
            self.finish(job);
        }
    }

    /// Another node has taken a job.
    pub(super) fn accepted(&mut self, mut claim: Claim) {
        let job = claim.job.id;
        let is_done = claim.phase == Phase::Done;
        if is_done {
            self.end(&claim.job);
            self.publish_if_known(claim.clone());
        }
        // Even if the answer comes late, when this node has begun to ask whether the job runs.
        let waits = self
            .node
            .held
            .get(&job)
            .filter(|it| !it.runs() && claim.version > it.claim.born);
        let Some(version) = waits.map(|holding| holding.claim.version) else {
            return;
        };
        if !is_done {
            claim.version = claim.version.max(version + 1);
            self.publish_if_known(claim.clone());
            self.place_member(&claim);
        }
        self.relinquish(job);
    }

    /// Tells others that jobs which they handed over are safe.
    pub(super) fn confirm_awards(&mut self) {
        for job in std::mem::take(&mut self.node.unconfirmed) {
            let Some(holding) = self.node.held.get(&job) else {
                continue;
            };
            let Some((_, _, list)) = holding.giver else {
                continue;
            };
            let is_settled = holding.runs() || holding.job().is_at_most_once();
            if !is_settled || !self.is_safe(list) {
                self.node.unconfirmed.push(job);
                continue;
            }
            let Some(holding) = self.node.held.get_mut(&job) else {
                continue;
            };

            // If it still waits for a quorum, its coordinator will hear from the log that it has
            // started.
            holding.is_claimed |= !holding.runs() && holding.job().group().is_some();
            let claim = holding.claim.clone();
            let reserved = holding.reserved;
            if let Some((giver, back, _)) = holding.giver.take() {
                self.post(giver, Some(back), job, reserved, Content::Accepted(claim));
            }
        }
    }

    /// Whether enough neighbours know a list of jobs.
    fn is_safe(&self, list: u32) -> bool {
        !self.net.is_reliable()
            || self.is_guarded(list, GUARDS, None)
            || !self.net.follows(Rule::Guard)
    }

    /// This node is responsible for a job whose holder seems to be gone. Whoever runs it objects.
    pub(super) fn claim(&mut self, last: &Claim) {
        let job = last.job.id;
        if self.node.over.contains(&job) {
            return self.publish(last.in_phase(Phase::Done));
        }
        let known = self.node.claims.get(job).map_or(0, |claim| claim.version);
        let version = known.max(last.version) + 1;
        if let Some(holding) = self.node.held.get_mut(&job) {
            holding.claim.version = holding.claim.version.max(version);
            let claim = holding.claim.clone();
            return self.publish(claim);
        }
        let claim = self.own_claim(&last.job, version, Phase::Pending);
        let holding = Holding::new(claim.clone(), State::AwaitingObjections, self.now);
        self.node.held.insert(job, holding);
        self.node.list += 1;
        if !last.job.is_coordinator() {
            self.effects.report(job, JobEvent::Pending);
        }
        self.publish(claim);
        self.expect_end_of_patience(&last.job);
        let patience = if self.net.follows(Rule::Listen) {
            self.net.lease / 4
        } else {
            0
        };
        self.wake(job, self.now + patience);
    }

    /// Somebody claims a job.
    pub(super) fn hear(&mut self, claim: Claim, from: Option<u16>) {
        let job = claim.job.id;
        if !self.node.claims.enter(claim.clone(), from, self.now) {
            return;
        }
        if claim.job.is_coordinator() {
            self.publish_members(job);
        }
        if claim.phase == Phase::Done {
            self.end(&claim.job);
            return self.relinquish(job);
        }
        if self.node.over.contains(&job) {
            return self.publish(claim.in_phase(Phase::Done));
        }
        let id = self.node.id;
        let Some(holding) = self.node.held.get(&job) else {
            if claim.holder == id && claim.is_held() && self.net.follows(Rule::Remember) {
                // This node has lost its memory.
                self.claim(&claim);
            }
            return;
        };
        // A waiting job goes to whom it was given, and if it belongs to a group, to the
        // coordinator.
        let is_given = holding.state == State::Awarding
            && holding
                .workers
                .first()
                .is_some_and(|worker| worker.node == claim.holder)
            && claim.version > holding.claim.version;
        let is_taken_over = !holding.runs() && self.coordinator(&claim.job) == Some(claim.holder);
        let is_wanted = is_given || is_taken_over;
        // With a quorum lease, no other copy can run now, whatever the claims say.
        let has_quorum_lease = claim.job.is_at_most_once() && holding.runs();
        let is_older = holding.claim.rank() < claim.rank() && self.net.follows(Rule::Object);
        // The claimant would drop the job at the end of its patience, although it has started.
        let knows_of_start = holding.job().start_by.is_none() && claim.job.start_by.is_some();
        let stays = claim.holder == id
            || !claim.is_held()
            || has_quorum_lease
            || knows_of_start
            || is_older && !is_wanted;
        if !stays {
            if is_taken_over && claim.phase == Phase::Pending {
                let content = Content::Origin {
                    is_new: holding.is_new,
                };
                self.post(claim.holder, None, job, claim.version, content);
            }
            return self.relinquish(job);
        }
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        if !holding.runs() && claim.job.quorum > holding.job().quorum {
            Arc::make_mut(&mut holding.claim.job).quorum = claim.job.quorum;
        }
        if holding.job().start_by.is_some() && claim.job.start_by.is_none() {
            Arc::make_mut(&mut holding.claim.job).start_by = None;
        }
        if !holding.claim.is_news_to(&claim) {
            holding.claim.version = claim.version + 1;
        }
        let own = holding.claim.clone();
        self.publish(own);
    }

    /// After a pause: what ran here has stopped, and may run elsewhere.
    pub(super) fn claim_all(&mut self) {
        let bound = self
            .node
            .held
            .values()
            .map(Holding::job)
            .filter(|job| job.is_bound);
        let bound: Vec<JobId> = bound.map(|job| job.id).collect();
        for job in bound {
            // Its client begins anew, too.
            self.withdraw(job);
            self.relinquish(job);
        }
        self.stop_all();
        for (job, holding) in std::mem::take(&mut *self.node.held) {
            // Its tasks here had ended before the pause. After a short one, the other nodes still
            // know whether theirs lasted.
            if holding.state == State::Ending && self.now < holding.since + self.net.lease / 2 {
                self.node.held.insert(job, holding);
            } else if holding.state == State::Awarding && self.net.raw_timeout().is_some() {
                // It may have started, and the raw transport has no claims to find that out.
                self.node.held.insert(job, holding);
                self.wake(job, self.now);
            } else {
                self.claim(&holding.claim);
            }
        }
    }
}
