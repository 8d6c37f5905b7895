//! How a holder finds a place for a job: it opens an auction, hands the job over to the best node,
//! and tries the next one if that refuses.

use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::event::MessageKind;
use huddle_model::job::NoDeal;
use huddle_model::random::{Purpose, below, draw};
use huddle_model::time::Nanos;
use smallvec::SmallVec;

use super::{Holding, Reply, State};
use crate::contract_net::bids::Bidders;
use crate::contract_net::claim_log::Phase;
use crate::contract_net::packet::{self, Content, Route};
use crate::contract_net::worker::{BEST_LAST_RESORT, Worker};
use crate::contract_net::{AuctionId, Bid, Job, JobEvent, JobId, Step};

/// The pause of a job that finds no free capacity doubles so many times.
pub(super) const DOUBLINGS: u16 = 3;

impl Step<'_> {
    /// Announces a job, if it may be placed from here, and now.
    pub fn look_for_place(&mut self, id: JobId) {
        if self.abandon_if_late(id) {
            return;
        }
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&id) else {
            return;
        };
        let job = Arc::clone(holding.job());
        if job.is_coordinator() {
            // It needs no capacity.
            let version = holding.claim.version + 1;
            return self.begin_to_coordinate(&job, version);
        }
        let had_place = holding.claim.phase == Phase::AwaitingQuorum;
        if had_place {
            holding.claim.version += 1;
            holding.claim.phase = Phase::Pending;
        }
        if !self.may_place(&job) {
            return self.leave_to_coordinator(&job);
        }
        let gives_way = had_place && self.offer_vacancy(&job) || self.gives_way(&job);
        let has_turn = !gives_way && self.has_turn(&job);
        let Some(holding) = self.node.held.get_mut(&id) else {
            return;
        };
        if gives_way {
            if had_place {
                holding.announced = 0;
            }
            holding.transition(State::BackingOff, now);
            holding.bids.clear();
            return self.wake(id, now + self.net.lease / 8);
        }
        if !has_turn {
            return holding.transition(State::Queued, now);
        }
        // Jobs that arrive together all want the best nodes, and only a few get them in each round.
        // Any node is better than being refused.
        // A random choice for several tasks could exceed the worth, although others would not.
        let takes_any = job.has_one_task() || job.worth.is_none();
        let sampling = match holding.is_new && self.net.refuses_when_full(&job) && takes_any {
            _ if holding.attempts < self.net.attempts => 0,
            true => AuctionId::RANDOM_BIDS,
            false => AuctionId::RANDOM_TIES,
        };
        let is_in_log = self.node.claims.held_since(id, self.node.id).is_some();
        let claimed = if holding.may_be_elsewhere && is_in_log {
            AuctionId::CLAIMED
        } else {
            0
        };
        let number = self.node.next_auction | sampling | claimed;
        holding.transition(State::CollectingBids(number), now);
        holding.announced = holding.announced.saturating_add(1);
        holding.announced_at = now;
        holding.left_to = None;
        let reach = holding.reach(self.net);
        if holding.origin.is_some() {
            self.node.next_auction += 1;
            self.call_for_bids(id, number);
        } else {
            self.open_auction(job, number, reach);
        }
    }

    /// A job waits here, but only the coordinator of its group may place it.
    fn leave_to_coordinator(&mut self, job: &Arc<Job>) {
        let coordinator = self.coordinator(job);
        let Some(holding) = self.node.held.get_mut(&job.id) else {
            return;
        };
        let claim = holding.claim.clone();
        let is_new = holding.is_new;
        if self.net.is_reliable() {
            // The coordinator will claim it. Until then, this node is responsible.
            holding.transition(State::BackingOff, self.now);
            holding.bids.clear();
            let had_its_time = std::mem::replace(&mut holding.left_to, coordinator) == coordinator;
            self.publish(claim);
            if coordinator.is_none() || had_its_time {
                self.claim_group(job);
            }
            self.wake(job.id, self.now + self.net.lease);
        } else {
            self.relinquish(job.id);
            let content = Content::TakeBack {
                job: Arc::clone(job),
                is_new,
            };
            self.notify(job.home, None, job.id, claim.version, content);
        }
    }

    /// Asks all nodes within so many hops for bids.
    pub fn open_auction(&mut self, job: Arc<Job>, number: u32, reach: u8) {
        self.node.next_auction += 1;
        let id = AuctionId {
            job: job.id,
            by: self.node.id,
            number,
        };
        self.open(id, job, reach);
    }

    /// Reports the end of an auction if a job waits for it here. Returns whether it does.
    pub(super) fn note_closed(
        &mut self,
        job: JobId,
        number: u32,
        bidders: &Bidders,
        lacks_answers: bool,
    ) -> bool {
        let is_its = |holding: &&mut Holding| holding.state == State::CollectingBids(number);
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else {
            return false;
        };
        holding.lacks_answers =
            lacks_answers || holding.has_met_silence && holding.may_be_refused(self.net);
        let by = self.node.id;
        let closed = JobEvent::Closed {
            auction: AuctionId { job, by, number }.key(),
            bidders: bidders.distinct(),
        };
        self.effects.report(job, closed);
        true
    }

    /// All nodes in reach have answered, or the deadline has come.
    pub(in crate::contract_net) fn award(
        &mut self,
        job: &Job,
        number: u32,
        bids: Vec<Bid>,
        bidders: &Bidders,
        lacks_answers: bool,
    ) {
        if !self.note_closed(job.id, number, bidders, lacks_answers) {
            return self.move_misplaced(job, &bids);
        }
        let choice = self.choose(job, &bids);
        let Some(holding) = self.node.held.get_mut(&job.id) else {
            return;
        };
        holding.bids = bids;
        holding.refusals = 0;
        let lacks_answers = holding.lacks_answers;
        match choice {
            Ok(workers) => {
                self.wake_next_probe(job);
                self.offer(job, workers);
            }
            Err(NoDeal::NoPlacement) if lacks_answers => self.got_too_few_answers(job.id),
            Err(why) => self.found_no_place(job, why),
        }
    }

    /// Hands a job over to these nodes.
    fn offer(&mut self, job: &Job, mut workers: SmallVec<Worker, 1>) {
        if self.abandon_if_late(job.id) {
            return;
        }
        let now = self.now;
        let id = self.node.id;
        let Some(holding) = self.node.held.get(&job.id) else {
            return;
        };
        // After its last attempt, a job that loses another race would be refused, or wait for a
        // long time. So it may preempt others.
        workers[0].preempts |= holding.announced >= self.net.attempts && self.net.may_preempt(job);
        if workers[0].node == id && self.comes_too_late(job, &workers[0]) {
            return self.try_next(job.id, id);
        }
        let Some(holding) = self.node.held.get_mut(&job.id) else {
            return;
        };
        // The version between is that of the new holder.
        holding.claim.version += 2;
        let stays = workers[0].node == id || job.is_bound;
        holding.workers = workers;
        holding.reserved = holding.claim.version + 1;
        if !stays {
            holding.claim.phase = Phase::Pending;
            holding.transition(State::Awarding, now);
            self.retransmit_award(job.id);
        } else if job.is_at_most_once() {
            holding.claim.phase = Phase::AwaitingQuorum;
            holding.transition(State::AwaitingQuorum, now);
            self.request_quorum_lease(job.id);
        } else {
            self.begin_to_reserve(job.id);
        }
    }

    /// Whether a job that needs a quorum lease would find no free capacity here once it has that,
    /// since others have just begun to ask for theirs. Each search for a quorum member reaches all
    /// nodes, so it is cheaper to refuse the job at once.
    fn comes_too_late(&self, job: &Job, worker: &Worker) -> bool {
        if !job.is_at_most_once() || worker.preempts {
            return false;
        }
        let mut free_capacity = self.node.free_capacity.clone();
        for holding in self.node.held.values() {
            let other = holding.job();
            // One that has asked for longer may never reach its quorum.
            let asks = holding.state == State::AwaitingQuorum
                && self.now < holding.since + self.net.lease / 4;
            if !asks || other.id == job.id || other.kind.priority < job.kind.priority {
                continue;
            }
            for task in holding.workers.iter().take(1).flat_map(|own| &own.tasks) {
                let demand = &other.kind.demands[usize::from(*task)];
                if free_capacity.fits(demand) {
                    free_capacity.take(demand, None);
                }
            }
        }
        let fits = |task: &u16| free_capacity.fits(&job.kind.demands[usize::from(*task)]);
        !worker.tasks.iter().all(fits)
    }

    /// Tells the best node to take a job, until it answers.
    pub(super) fn retransmit_award(&mut self, job: JobId) {
        let net = self.net;
        let now = self.now;
        let is_known = self.node.claims.get(job).is_some();
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let is_claimed = is_known || holding.is_claimed;
        let Some(worker) = holding.workers.first() else {
            return;
        };
        if net.is_reliable() && now >= holding.since + net.lease / 2 {
            // Did it start there or not?
            return self.ask_who_runs(job);
        }
        let has_had_attempts = net.has_had_attempts(holding.since, now);
        if has_had_attempts && holding.may_be_refused(net) {
            return self.got_no_answer(job);
        }
        let node = worker.node;
        let route = worker.route.clone();
        let version = holding.reserved;
        let award = packet::Award {
            job: Arc::clone(holding.job()),
            incarnation: worker.incarnation,
            is_claimed,
            workers: holding.workers.clone(),
        };
        let kind = if now > holding.since {
            MessageKind::Retransmission
        } else {
            MessageKind::Reserve
        };
        let timeout = net.timeout(route.as_ref(), award.job.exchange_bytes());
        if let Some((timeout, reliability)) = timeout.zip(net.reliability) {
            // The receiver answers when its neighbours know the job.
            self.wake(job, now + timeout + reliability.round_trip);
        } else if let Some(timeout) = net.raw_timeout() {
            // It may run there, so a job that waits can go to no other node. It only asks less often.
            let least = if has_had_attempts {
                net.search_timeout()
            } else {
                0
            };
            self.wake(job, now + timeout.max(least));
        }
        let content = Content::Award(Box::new(award));
        self.post_as(kind, node, route, job, version, content);
    }

    /// Claims a job that waits here, and listens for some time. If it runs elsewhere, that node
    /// objects.
    pub fn ask_who_runs(&mut self, job: JobId) {
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let known = self.node.claims.get(job).map_or(0, |claim| claim.version);
        holding.claim.version = known.max(holding.claim.version + 1) + 1;
        // As it may run, it cannot be refused any more.
        holding.is_new = false;
        holding.transition(State::AwaitingObjections, self.now);
        let claim = holding.claim.clone();
        self.publish(claim);
        self.wake(job, self.now + self.net.lease / 4);
    }

    /// Another node hands over a job.
    pub fn awarded(
        &mut self,
        (from, back): (ContainerId, Route),
        version: u32,
        award: packet::Award,
    ) {
        let now = self.now;
        let id = self.node.id;
        let job = award.job.id;
        let claim = self.own_claim(&award.job, version, Phase::Pending);
        if self.node.over.contains(&job) {
            let answer = Content::Accepted(claim.in_phase(Phase::Done));
            return self.post(from, Some(back), job, version, answer);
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
        let is_outdated =
            known.is_some_and(|known| known.is_news_to(&claim.in_phase(Phase::Running)));
        let answered = self.node.answered.get(&(job, from, version)).copied();
        // Under the raw transport, a node that has lost its memory never holds the job again.
        let is_recent =
            |at: Nanos| !self.net.is_reliable() || now.saturating_sub(at) <= self.net.lease * 3;
        if answered.is_some_and(|(reply, at)| reply == Reply::Taken && is_recent(at)) {
            // It took the job, and has passed it on. Much later, this may be another award with the
            // same version, from a node that has lost its memory. That one is refused.
            let answer = Content::Accepted(claim.in_phase(Phase::Running));
            return self.post(from, Some(back), job, version, answer);
        }
        if award.incarnation != self.node.incarnation {
            // It may have run here before this node lost its memory. The sender will ask everybody.
            return;
        }
        if is_outdated
            || answered.is_some()
            || award.job.is_abandoned(now)
            || self.is_barred(&claim)
            || self.comes_too_late(&award.job, &award.workers[0])
        {
            let reply = match answered {
                Some((silent @ Reply::Silent(_), _)) => silent,
                _ => Reply::Refused,
            };
            self.remember_answer(job, from, version, reply);
            return self.post(from, Some(back), job, version, reply.refusal(id));
        }
        self.remember_answer(job, from, version, Reply::Taken);
        let mut workers = award.workers;
        let own_route = workers[0].route.take().unwrap_or_default();
        for worker in &mut workers {
            worker.route = match (worker.node == id, worker.node == from) {
                (true, _) => Some(Route::new()),
                (_, true) => Some(back.clone()),
                _ => worker.route.take().map(|route| {
                    // It leads back towards the sender, up to the node where the routes from there
                    // part.
                    let steps = route.iter().rev().zip(own_route.iter().rev());
                    let shared = steps
                        .take_while(|(one, other)| one == other)
                        .count()
                        .min(back.len());
                    route[..route.len() - shared]
                        .iter()
                        .chain(&back[shared..])
                        .copied()
                        .collect()
                }),
            };
        }
        self.node.list += 1;
        let placed_by = award.job.group().map(|_| back.clone());
        let giver = Some((from, back, self.node.list));
        let (state, claim) = if award.job.is_at_most_once() {
            (State::AwaitingQuorum, claim.in_phase(Phase::AwaitingQuorum))
        } else {
            (State::Reserving, claim)
        };
        let is_claimed = award.is_claimed;
        let holding = Holding {
            workers,
            reserved: version,
            giver,
            placed_by,
            is_claimed,
            ..Holding::new(claim, state, now)
        };
        if let Some(earlier) = self.node.held.insert(job, holding) {
            self.release_all(job, earlier.reserved, earlier.workers);
        }
        self.node.unconfirmed.push(job);
        self.expect_end_of_patience(&award.job);
        match state {
            State::AwaitingQuorum => {
                self.effects.report(job, JobEvent::Pending);
                self.request_quorum_lease(job);
            }
            _ => self.begin_to_reserve(job),
        }
    }

    pub(super) fn remember_answer(
        &mut self,
        job: JobId,
        giver: ContainerId,
        version: u32,
        reply: Reply,
    ) {
        if !self.net.repeats() {
            return;
        }
        // Under the raw transport, an award may be repeated for ever.
        let span = if self.net.is_reliable() {
            self.net.recall_time()
        } else {
            Nanos::MAX
        };
        let award = (job, giver, version);
        self.node
            .answered
            .insert(self.now, span, award, (reply, self.now));
    }

    /// A node has no free capacity for a job, or not any more.
    pub fn refused(&mut self, job: JobId, version: u32, node: ContainerId) {
        self.do_without(job, version, node, Reply::Refused);
    }

    /// A node has answered no request for capacity, which does not show that it has none.
    pub fn missed_confirmation(&mut self, job: JobId, version: u32, node: ContainerId) {
        self.do_without(job, version, node, Reply::Silent(node));
    }

    /// A job cannot have a node that was chosen for it, for this reason.
    fn do_without(&mut self, job: JobId, version: u32, node: ContainerId, why: Reply) {
        let is_its = |holding: &&mut Holding| holding.reserved == version;
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else {
            return;
        };
        if why == Reply::Silent(node) {
            holding.lacks_answers = true;
            holding.has_met_silence = true;
        }
        match holding.state {
            State::Awarding => self.try_next(job, node),
            // Once the job ends, a node also refuses a late renewal. It says by itself whether it
            // lasted.
            State::Running if holding.workers.iter().any(|worker| worker.node == node) => {
                self.place_again(job);
            }
            State::Reserving => {
                let workers = std::mem::take(&mut holding.workers);
                // One that needs a quorum lease was taken over before it had that, and one that
                // found its place from here is this node's own.
                let is_award = holding.claim.born == version && !holding.job().is_at_most_once();
                let giver = if is_award { holding.giver.take() } else { None };
                // A copy of the question may still get capacity from the node that refused.
                let may_give = |worker: &Worker| worker.node != node || self.net.repeats();
                let workers = workers.into_iter().filter(may_give);
                self.release_all(job, version, workers.collect::<SmallVec<Worker, 1>>());
                self.release_quorum_lease(job);
                match giver {
                    // Whoever handed it over knows other nodes.
                    Some((giver, back, _)) => {
                        self.remember_answer(job, giver, version, why);
                        self.post(giver, Some(back), job, version, why.refusal(node));
                        self.fall_back(job, node);
                    }
                    None => self.try_next(job, node),
                }
            }
            _ => {}
        }
    }

    /// A job that was handed over has no free capacity here. It goes on waiting if this node held
    /// it before, as others rely on that.
    fn fall_back(&mut self, job: JobId, refused: ContainerId) {
        let id = self.node.id;
        let earlier = self
            .node
            .claims
            .get(job)
            .filter(|claim| claim.holder == id)
            .map(|claim| claim.born);
        match (earlier, self.node.held.get_mut(&job)) {
            (Some(born), Some(holding)) => {
                holding.claim.born = born;
                let claim = holding.claim.clone();
                self.publish(claim);
                self.try_next(job, refused);
            }
            _ => {
                self.node.held.remove(&job);
                self.node.list += 1;
            }
        }
    }

    /// Tries the next best nodes, without this one.
    fn try_next(&mut self, id: JobId, refused: ContainerId) {
        let net = self.net;
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&id) else {
            return;
        };
        let job = &*Arc::clone(holding.job());
        let mut may_miss_capacity = false;
        if job.terms.relations.is_plain() {
            holding.bids.retain(|bid| bid.node != refused);
        } else {
            // Only two bids of each place were kept, so other nodes there may still have free
            // capacity.
            let had_capacity =
                |bid: &Bid| bid.node == refused && bid.credits > Some(BEST_LAST_RESORT);
            may_miss_capacity =
                holding.announced < net.attempts && holding.bids.iter().any(had_capacity);
            // Its bid may be the only sign of its place, which still counts for a `spread`.
            for bid in holding.bids.iter_mut().filter(|bid| bid.node == refused) {
                bid.credits = None;
                bid.quote = None;
            }
        }
        holding.refusals = holding.refusals.saturating_add(net.pays_by_rivals().into());
        // The bids that were kept allow for one refusal. After that, the rival that should set the
        // price may have been dropped on the way.
        let may_miss_rival = holding.refusals > 1 && holding.announced < net.attempts;
        let choice = self.choose(job, &self.node.held[&id].bids);
        let Some(holding) = self.node.held.get_mut(&id) else {
            return;
        };
        let why = match choice {
            Ok(workers) if !(may_miss_rival || workers[0].preempts && may_miss_capacity) => {
                holding.attempts = holding.attempts.saturating_add(1);
                return self.offer(job, workers);
            }
            Ok(_) => NoDeal::NoPlacement,
            Err(why) => why,
        };
        if holding.announced >= net.attempts {
            if holding.lacks_answers && why == NoDeal::NoPlacement {
                return self.got_no_answer(id);
            }
            if holding.is_new && net.refuses_when_full(job) && why == NoDeal::NoPlacement {
                self.effects.report(id, JobEvent::Outbid);
            }
            return self.found_no_place(job, why);
        }
        // Whoever lost waits for a random time, up to that of the last attempt, so that the same
        // jobs do not meet again. A job that has run since was announced long ago.
        let bits = draw(net.seed, Purpose::Pause, id.into(), holding.attempts.into());
        holding.attempts = holding.attempts.saturating_add(1);
        let pause = 1 + below((now - holding.announced_at).min(net.lease), bits);
        holding.transition(State::BackingOff, now);
        self.wake(id, now + pause);
    }

    /// No node in reach has free capacity, or all ask too much. A job that has run before waits, and
    /// so does a new one if the settings say so. A job that waits is announced again and again, and
    /// further.
    pub(super) fn found_no_place(&mut self, job: &Job, why: NoDeal) {
        self.publish_placed(job);
        let net = self.net;
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job.id) else {
            return;
        };
        let is_too_expensive = matches!(why, NoDeal::TooExpensive(_));
        let lacks_answers = holding.lacks_answers;
        // Silence does not refute what an earlier auction has found out about the price.
        if net.scoring.is_market() && (is_too_expensive || !lacks_answers) {
            self.effects.report(job.id, JobEvent::NoDeal(why));
        }
        if holding.may_be_refused(net) {
            // It does not count as over: beyond a cut, it may have found a place.
            let mut claim = holding.claim.in_phase(Phase::Refused);
            claim.version += 1;
            self.publish_if_known(claim);
            self.node.held.remove(&job.id);
            self.node.list += 1;
            self.effects.report(job.id, JobEvent::Refused);
            self.effects.report(job.id, JobEvent::Relinquished);
            return;
        }
        self.effects.report(job.id, JobEvent::Pending);
        holding.transition(State::BackingOff, now);
        holding.bids.clear();
        // The pause grows with the ring that was searched, so that all rings together take no
        // longer than two of the longest pauses.
        let longest = net.pause << DOUBLINGS;
        let widest = net.widest_reach_of(job);
        let reach = holding.reach(net);
        let for_ring = longest.saturating_mul(reach.into()) / u64::from(widest);
        let mut pause = for_ring.min(net.pause << holding.announced.min(DOUBLINGS));
        let announced = holding.announced;
        holding.failures = holding.failures.saturating_add(1);
        if reach == widest {
            // If an origin is gone, each job that relies on it holds up its group.
            holding.origin = None;
        }
        if lacks_answers {
            pause = pause.min(self.pause_after_missing_answers());
        }
        // The first pauses have jitter. Otherwise jobs that arrived together would all try at the
        // same times, with capacity unused in between.
        if announced <= net.attempts.saturating_add(DOUBLINGS) {
            pause -= below(
                pause / 2 + 1,
                draw(
                    net.seed,
                    Purpose::Pause,
                    job.id.into(),
                    !u64::from(announced),
                ),
            );
        }
        if is_too_expensive && reach == widest {
            pause = self.price_out(job, pause);
        }
        self.retry_in_time(job, now.saturating_add(pause), reach);
    }
}
