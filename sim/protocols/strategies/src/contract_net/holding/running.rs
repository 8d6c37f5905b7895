//! How a holder runs a job: it reserves capacity for all tasks, renews their leases, and finds out
//! whether they lasted until the end.

use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::HeldUnits;
use huddle_model::event::MessageKind;
use huddle_model::job::Place;
use huddle_model::order::OrderSlice;
use huddle_model::time::Nanos;
use smallvec::SmallVec;

use super::{Holding, State};
use crate::contract_net::claim_log::{Claim, Phase};
use crate::contract_net::packet::{Content, Reserve, Route};
use crate::contract_net::worker::Worker;
use crate::contract_net::{Job, JobEvent, JobId, Rule, Step};

impl Step<'_> {
    /// It has the quorum lease to run a job here.
    pub fn start_with_quorum(&mut self, job: JobId) {
        let Some(holding) = self
            .node
            .held
            .get_mut(&job)
            .filter(|it| it.state == State::AwaitingQuorum)
        else {
            return;
        };
        // If the capacity is gone, the next attempt can follow soon. Jobs of several tasks keep
        // their quorum lease, and must not meet again.
        if holding.job().has_one_task() {
            holding.announced_at = self.now;
        }
        // Capacity is reserved on one node after the other, but all can tell the time at once. The
        // first is this one, and the second is asked anyway.
        let version = holding.reserved;
        for worker in holding.workers.clone().into_iter().skip(2) {
            self.post(worker.node, worker.route, job, version, Content::AskTime);
        }
        self.begin_to_reserve(job);
    }

    /// For how long it has waited for a quorum, if it does.
    pub fn asks_since(&self, job: JobId) -> Option<Nanos> {
        let holding = self.node.held.get(&job)?;
        (holding.state == State::AwaitingQuorum).then_some(holding.since)
    }

    /// A job has lost its quorum lease. It stops before another node can start it, and goes on here
    /// when it has a new one.
    pub fn pause(&mut self, job: JobId) {
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let workers = holding.take_reservations();
        let reserved = holding.reserved;
        let born = holding.claim.version + 1;
        holding.claim.version = born;
        holding.claim.born = born;
        holding.claim.phase = Phase::AwaitingQuorum;
        holding.reserved = born;
        holding.transition(State::AwaitingQuorum, now);
        let claim = holding.claim.clone();
        self.node.list += 1;
        self.effects.stop_task(job, 0);
        self.release_all(job, reserved, workers);
        self.effects.report(job, JobEvent::Pending);
        self.publish_if_known(claim);
        self.request_quorum_lease(job);
    }

    /// Begins to ask the workers of a job for capacity.
    pub(super) fn begin_to_reserve(&mut self, job: JobId) {
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        holding.transition(State::Reserving, self.now);
        self.reserve_next(job);
    }

    /// Asks the next worker for capacity, or runs the job if all have given it.
    fn reserve_next(&mut self, job: JobId) {
        if self.abandon_if_late(job) {
            return;
        }
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let open = holding.workers.iter().filter(|worker| !worker.is_reserved);
        let Some(next) = open.map(|worker| worker.node).min() else {
            return self.run(job);
        };
        // Leases expire, and whoever handed over the job loses patience. So if it
        // takes long, all others are asked at once.
        let is_slow = self.net.is_reliable() && now >= holding.since + self.net.lease / 8;
        for worker in &mut holding.workers {
            if worker.node == next || is_slow && !worker.is_reserved {
                worker.since = Some(now);
            }
        }
        self.remind_workers(job);
    }

    /// Asks all workers for capacity that owe an answer, and gives up those that gave none for
    /// long.
    pub(super) fn remind_workers(&mut self, job: JobId) {
        let net = self.net;
        let now = self.now;
        let Some(holding) = self.node.held.get(&job) else {
            return;
        };
        let version = holding.reserved;
        let is_running = holding.runs();
        let patience = if is_running { net.lease } else { net.lease / 4 };
        // Under the raw transport, a new auction would have to get through the same losses first.
        let is_refusable = holding.job().is_bound || net.refuses_when_full(holding.job());
        let may_wait = !is_running && !is_refusable;
        let persistence = if may_wait { net.lease * 3 } else { 0 };
        // Tasks must not keep their reservations without a quorum lease.
        let deadline = self
            .quorum_lease_end(job)
            .filter(|_| !is_running)
            .unwrap_or(Nanos::MAX);
        let mut next = if is_running {
            self.next_lease_request(job)
        } else {
            deadline
        };
        let mut messages = Vec::new();
        for worker in &holding.workers {
            let Some(since) = worker.since else { continue };
            let waited = now - since;
            let is_silent = if net.is_reliable() {
                waited >= patience
            } else {
                net.has_had_attempts(since, now) && waited >= persistence
            };
            // Only auctions with a deadline tell silence from a lack of capacity.
            if is_silent && net.deadline.is_some() {
                return self.missed_confirmation(job, version, worker.node);
            }
            if is_silent || now >= deadline {
                return self.refused(job, version, worker.node);
            }
            let route = worker
                .route
                .clone()
                .filter(|_| !net.is_reliable() || waited < net.lease / 8);
            let timeout = net.timeout(route.as_ref(), holding.job().exchange_bytes());
            if let Some(timeout) = timeout.or(net.raw_timeout()) {
                next = next.min(now + timeout);
            }
            let content = self.request_capacity(holding.job(), worker, is_running);
            let kind = if is_running {
                MessageKind::Heartbeat
            } else if waited > 0 {
                MessageKind::Retransmission
            } else {
                content.kind()
            };
            messages.push((kind, worker.node, route, content));
        }
        self.wake(job, next);
        for (kind, node, route, content) in messages {
            self.post_as(kind, node, route, job, version, content);
        }
    }

    /// The next question to a worker.
    fn request_capacity(&self, job: &Arc<Job>, worker: &Worker, is_running: bool) -> Content {
        let now = self.now;
        let lease = self.net.lease;
        let (counts_from, lease) = match (self.quorum_lease_end(job.id), worker.clock) {
            // What the holder runs itself needs no renewal.
            _ if worker.node == self.node.id => (None, Nanos::MAX),
            (Some(until), _) if !self.net.follows(Rule::Time) => (None, until.saturating_sub(now)),
            // The time was told before it was heard. So this lease ends before the quorum lease
            // does, however late the messages are.
            (Some(until), Some((told, heard))) => (Some(told), until.saturating_sub(heard)),
            (Some(_), None) => return Content::AskTime,
            (None, _) if self.net.is_reliable() => (None, lease + lease / 2),
            (None, _) => (None, Nanos::MAX),
        };
        let tasks = worker.tasks.clone();
        let incarnation = worker.incarnation;
        let preempts = worker.preempts;
        let links = if is_running {
            Vec::new()
        } else {
            worker.links.clone()
        };
        Content::Reserve(Reserve {
            tasks,
            links,
            incarnation,
            lease,
            counts_from,
            preempts,
            payment: worker.payment.filter(|_| !is_running),
            job: (!is_running).then(|| Arc::clone(job)),
        })
    }

    /// A worker has told the time. If its turn has come, it is asked for capacity.
    pub fn told_time(&mut self, from: ContainerId, job: JobId, version: u32, time: Nanos) {
        let Some(holding) = self
            .node
            .held
            .get_mut(&job)
            .filter(|it| it.reserved == version)
        else {
            return;
        };
        let is_unknown = |worker: &&mut Worker| worker.node == from && worker.clock.is_none();
        let Some(worker) = holding.workers.iter_mut().find(is_unknown) else {
            return;
        };
        worker.clock = Some((time, self.now));
        if worker.since.is_some() {
            worker.since = Some(self.now);
            self.remind_workers(job);
        }
    }

    /// A worker has reserved capacity, or renewed the lease.
    pub fn reserved(
        &mut self,
        (from, back): (ContainerId, Route),
        job: JobId,
        version: u32,
        held: SmallVec<HeldUnits, 1>,
        time: Option<Nanos>,
    ) {
        let is_its = |holding: &&mut Holding| holding.reserved == version;
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else {
            return;
        };
        let Some(worker) = holding
            .workers
            .iter_mut()
            .find(|worker| worker.node == from)
        else {
            return;
        };
        // A late copy must not put off the next renewal.
        if worker.since.take().is_none() {
            return;
        }
        worker.is_reserved = true;
        worker.held = held;
        if let Some(time) = time.filter(|time| worker.clock.is_none_or(|(told, _)| told < *time)) {
            worker.clock = Some((time, self.now));
        }
        if self.net.is_reliable() {
            worker.route = Some(back);
        }
        match holding.state {
            _ if holding.workers.iter().any(|worker| worker.since.is_some()) => {}
            State::Reserving => self.reserve_next(job),
            State::Running => self.rest(job),
            _ => {}
        }
    }

    /// All tasks have reservations.
    fn run(&mut self, job: JobId) {
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        holding.transition(State::Running, now);
        holding.claim.version = holding.claim.version.max(holding.reserved);
        holding.claim.born = holding.reserved;
        holding.claim.phase = Phase::Running;
        holding.bids = Vec::new();
        holding.is_new = false;
        holding.announced = 0;
        holding.failures = 0;
        holding.priced_out = 0;
        holding.origin = None;
        if self.net.is_reliable() {
            let job = Arc::make_mut(&mut holding.claim.job);
            job.last_start = Some(job.last_start.map_or(now, |earlier| now.max(earlier + 1)));
            job.last_zone = job.group().and_then(|_| self.node.own.zone.clone());
        }
        if holding.job().start_by.is_some() {
            Arc::make_mut(&mut holding.claim.job).start_by = None;
        }
        holding.attempts = 0;

        let mut places: SmallVec<(u16, Place), 1> = SmallVec::new();
        for worker in &holding.workers {
            let tasks = worker.tasks.iter().zip(&worker.held);
            places.extend(tasks.map(|(task, held)| {
                (
                    *task,
                    Place {
                        node: worker.node,
                        held: held.clone(),
                    },
                )
            }));
        }
        places.order_by_key(|(task, _)| *task);
        let claim = holding.claim.clone();
        self.node.list += 1;
        if let Some((_, _, list)) = &mut holding.giver {
            *list = self.node.list;
        }
        if let Some(paths) = holding.workers[0].paths.as_deref() {
            self.effects.report(job, JobEvent::Routed(paths.clone()));
        }
        if let Some(deal) = &holding.workers[0].deal {
            self.effects.report(job, JobEvent::Deal(Arc::clone(deal)));
        }
        self.effects.report(
            job,
            JobEvent::Started(places.into_iter().map(|(_, place)| place).collect()),
        );
        // All tasks take equally long, so the first one stands for them.
        self.effects.start_task(job, 0);
        self.publish_if_known(claim.clone());
        self.place_member(&claim);
        self.rest(job);
        self.confirm_awards();
    }

    /// Waits until the leases of a running job, or its quorum lease, must be renewed.
    pub fn rest(&mut self, job: JobId) {
        let Some(holding) = self.node.held.get(&job) else {
            return;
        };
        let has_other_workers = holding.workers.iter().any(|it| it.node != self.node.id);
        let renewal = if self.net.is_reliable() && has_other_workers {
            self.next_round(holding)
        } else {
            Nanos::MAX
        };
        self.wake(job, renewal.min(self.next_lease_request(job)));
    }

    /// When the leases of a running job must be renewed. Those that end with a quorum lease are
    /// shorter, and leave less time to repeat what gets lost.
    fn next_round(&self, holding: &Holding) -> Nanos {
        let is_short = holding.job().is_at_most_once()
            && self.net.reliability.is_some_and(|it| it.has_losses());
        holding.since + self.net.lease / if is_short { 8 } else { 4 }
    }

    /// Begins another round of renewals, unless the last one is young and lacks answers. If all
    /// workers were asked again for each lost message, a round of a large job would never end.
    pub(super) fn renew_if_due(&mut self, job: JobId) {
        let Some(holding) = self.node.held.get(&job).filter(|holding| holding.runs()) else {
            return;
        };
        let is_open = holding.workers.iter().any(|worker| worker.since.is_some());
        if is_open && self.now < self.next_round(holding) {
            self.remind_workers(job);
        } else {
            self.renew_leases(job);
        }
    }

    /// Asks all other workers to keep their reservations.
    pub fn renew_leases(&mut self, job: JobId) {
        let now = self.now;
        let id = self.node.id;
        let Some(holding) = self
            .node
            .held
            .get_mut(&job)
            .filter(|holding| holding.runs())
        else {
            return;
        };
        let mut others = holding
            .workers
            .iter_mut()
            .filter(|worker| worker.node != id)
            .peekable();
        if others.peek().is_none() {
            return self.rest(job);
        }
        for worker in others {
            worker.since.get_or_insert(now);
        }
        if holding.state == State::Running {
            holding.since = now;
        }
        self.remind_workers(job);
    }

    /// A job has run to completion. Under the reliable transport, the other nodes first confirm
    /// that they had its tasks until now.
    pub fn end_tasks(&mut self, job: JobId) {
        let now = self.now;
        let id = self.node.id;
        let runs = |holding: &&mut Holding| holding.state == State::Running;
        let Some(holding) = self.node.held.get_mut(&job).filter(runs) else {
            return;
        };
        let is_sure = !self.net.is_reliable() || !self.net.follows(Rule::Last);
        if is_sure || holding.workers.iter().all(|worker| worker.node == id) {
            return self.finish(job);
        }
        let workers = holding.take_reservations();
        let reserved = holding.reserved;
        holding.workers.retain(|worker| worker.node != id);
        holding.transition(State::Ending, now);
        self.wake(job, now + self.net.lease / 4);
        self.release_all(job, reserved, workers);
    }

    /// Floods a search for the nodes that have not acknowledged the end of a job. Without an answer
    /// for a lease, it must run again.
    pub(super) fn ask_if_lasted(&mut self, job: JobId) {
        let Some(holding) = self.node.held.get(&job) else {
            return;
        };
        if self.now >= holding.since + self.net.lease {
            return self.place_again(job);
        }
        let workers = holding.workers.clone();
        let reserved = holding.reserved;
        self.wake(job, self.now + self.net.lease / 4);
        for worker in workers {
            let kind = MessageKind::Retransmission;
            self.post_as(kind, worker.node, None, job, reserved, Content::Release);
        }
    }

    /// A node has ended its tasks of a job, or had lost them before.
    pub fn ended(&mut self, job: JobId, version: u32, node: ContainerId, lasted: bool) {
        let ends =
            |holding: &&mut Holding| holding.state == State::Ending && holding.reserved == version;
        let Some(holding) = self.node.held.get_mut(&job).filter(ends) else {
            return;
        };
        if !lasted && holding.workers.iter().any(|worker| worker.node == node) {
            return self.place_again(job);
        }
        holding.workers.retain(|worker| worker.node != node);
        if holding.workers.is_empty() {
            self.finish(job);
        }
    }

    /// A job is over.
    pub(super) fn finish(&mut self, job: JobId) {
        let Some(holding) = self.node.held.get(&job) else {
            return;
        };
        let claim = holding.claim.in_phase(Phase::Done);
        let placed_by = holding.placed_by.clone();
        self.effects.report(job, JobEvent::Finished);
        self.end(&claim.job);
        if claim.job.group().is_some() {
            self.tell_coordinator_of_end(&claim, placed_by);
        } else {
            self.publish_if_known(claim.clone());
        }
        self.tell_quorum_of_end(&claim);
        self.relinquish(job);
    }

    /// A job of a group has finished, so its place is free for others. The route on which it was
    /// handed over is fastest. The log reaches the coordinator whatever gets lost or fails.
    fn tell_coordinator_of_end(&mut self, claim: &Claim, route: Option<Route>) {
        self.publish(claim.clone());
        let job = &claim.job;
        if let Some(coordinator) = self.coordinator(job).filter(|it| *it != self.node.id) {
            self.notify(
                coordinator,
                route,
                job.id,
                claim.version,
                Content::Done(claim.clone()),
            );
        }
    }

    /// Notes that a job is over.
    pub fn end(&mut self, job: &Job) {
        self.forget_member(job);
        if self.net.is_reliable() && !job.is_bound {
            self.node.over.insert(job.id, self.now);
        }
    }
}
