//! The agent: its timers, its route, and its claims. How it trades is in `trading`.
//!
//! A task is on the robot's route exactly if its ledger names the robot as the holder. Only while it
//! waits for the outcome of a trade can the ledger be ahead.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_model::event::EventKind;
use huddle_model::order::OrderSlice;
use huddle_model::route::{Bidder, OpenRoute, Route, RouteObjective, Score, Travel};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::Exchange;
use super::groups::Attempts;
use super::ledger::{Claim, Entry, Ledger};
use super::links::{Links, RETRANSMIT};
use super::message::{Message, Profile};
use super::retransmission::Packet;
use super::trading::{Partner, Pending};
use crate::strategy::common::FLUSH;
use crate::{Effects, Footprint, Input, Timer};

/// The timer after which a robot plans.
const PLAN: Timer = Timer(1);

/// A robot takes it that no news is under way after so many hops without any.
const PATIENCE_IN_HOPS: u64 = 4;

/// The state of one node under `exchange`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExchangeAgent {
    pub(super) profile: Arc<Profile>,
    /// `None` if the node is no robot, and only passes messages on.
    pub(super) bidder: Option<Arc<Bidder>>,
    pub(super) objective: RouteObjective,
    /// How long it waits for things to settle. This only saves work.
    patience: Nanos,
    pub(super) ledger: Ledger,
    pub(super) links: Links,
    pub(super) route: Vec<RequestId>,
    /// How often the route has changed.
    pub(super) revision: u32,
    /// The nodes that it can trade with.
    pub(super) partners: BTreeMap<ContainerId, Partner>,
    /// The trade whose outcome the robot waits for. Until then, it takes no other tasks.
    pub(super) pending: Option<Pending>,
    pub(super) progress: Progress,
}

/// What a node has done, and has yet to do.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Progress {
    pub started: bool,
    flush_pending: bool,
    plan_pending: bool,
    /// Whether a free task may fit into the route.
    may_claim: bool,
    /// Whether there may be something to offer or to plan.
    pub may_plan: bool,
    claims: Claims,
    /// Whether it knows of another robot. If not, it plans by itself.
    pub has_company: bool,
    pub attempts: Attempts,
}

/// Whether claims are still spreading. Until they are settled, a trade would soon be outdated.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
enum Claims {
    #[default]
    Changing,
    /// None has changed since the timer for planning was set.
    Quiet,
    Settled,
}

impl ExchangeAgent {
    pub(super) fn new(strategy: &Exchange, local: &Local) -> Self {
        let bidder = Bidder::of_all(&strategy.tender, local.host());
        let interval = strategy.gossip_interval;
        let latency = local.links.iter().map(|link| link.latency).max();
        let hop = latency.unwrap_or(0).saturating_add(interval);
        // An acknowledgement may wait for a gossip interval.
        let timeout = strategy
            .retransmit_after
            .map(|it| it.saturating_add(interval));
        Self {
            profile: Arc::new(Profile {
                node: local.id,
                attributes: local.attributes.clone(),
                incoming: local.incoming,
            }),
            links: Links::new(local, bidder.is_some(), timeout),
            bidder: bidder.map(Arc::new),
            objective: strategy.tender.route_objective(),
            patience: hop.saturating_mul(PATIENCE_IN_HOPS),
            ledger: Ledger::new(strategy.tender.request.len()),
            route: Vec::new(),
            revision: 0,
            partners: BTreeMap::new(),
            pending: None,
            progress: Progress::default(),
        }
    }

    pub(super) fn node(&self) -> ContainerId {
        self.profile.node
    }

    /// The route that the robot would drive if it had to set off now.
    pub fn driven_route(&self) -> &[RequestId] {
        self.pending.as_ref().map_or(&self.route, |it| &it.interim)
    }

    pub(super) fn footprint(&self) -> Footprint {
        let entries = self.ledger.entries();
        let offers = self.partners.values().filter_map(|it| it.offer.as_ref());
        let routes = offers.map(|offer| &offer.route).chain([&self.route]);
        let routes: usize = routes.map(|route| size_of_val(&**route)).sum();
        let bidder = self.bidder.as_ref().map_or(0, |bidder| bidder.bytes());
        let others = size_of_val(&*self.links.all) + self.partners.len() * size_of::<Partner>();
        Footprint {
            bids: entries.iter().filter(|entry| !entry.is_free()).count(),
            bytes: size_of_val(self) + size_of_val(entries) + others + routes + bidder,
            ..Footprint::default()
        }
    }

    pub(super) fn step(
        &mut self,
        strategy: &Exchange,
        input: Input<Packet>,
        now: Nanos,
        effects: &mut impl Effects<Packet>,
    ) {
        let travel = strategy.tender.travel();
        // A node starts by itself or when the first message wakes it, whichever comes first.
        if !self.progress.started {
            if !matches!(input, Input::Start | Input::Message { .. }) {
                return;
            }
            self.progress.started = true;
            effects.note(EventKind::Started);
            if let Some(bidder) = &self.bidder {
                self.claim(
                    travel,
                    Claim::first(self.objective, travel, bidder, self.node()),
                );
            }
        }
        let interval = strategy.gossip_interval;
        let mut flushes = interval == 0;
        let mut pause = interval;
        match input {
            Input::Message { neighbour, message } => {
                if let Some(message) = self.links.receive(neighbour, message) {
                    self.hear(strategy, neighbour, &message);
                }
            }
            Input::Timer(FLUSH) => {
                self.progress.flush_pending = false;
                flushes = true;
            }
            Input::Timer(PLAN) => {
                self.progress.plan_pending = false;
                if self.progress.claims != Claims::Changing && self.pending.is_none() {
                    self.progress.claims = Claims::Settled;
                    self.plan(strategy);
                    // Partners get time to act before the robot plans more thoroughly.
                    pause = self.patience;
                }
            }
            Input::Timer(RETRANSMIT) => self.links.retransmit(now, effects),
            _ => {}
        }

        if flushes && self.can_claim() {
            self.claim_free_tasks(travel);
        }
        self.links.send(&self.ledger, flushes, now, effects);
        if !self.progress.flush_pending && (self.can_claim() || self.links.have_news()) {
            self.progress.flush_pending = true;
            effects.wake_after(interval, FLUSH);
        }
        self.schedule_planning(pause, effects);
    }

    fn schedule_planning(&mut self, mut pause: Nanos, effects: &mut impl Effects<Packet>) {
        let progress = &mut self.progress;
        let is_free = self.bidder.is_some() && self.pending.is_none() && !progress.plan_pending;
        if is_free && progress.may_plan {
            if progress.claims == Claims::Changing {
                progress.claims = Claims::Quiet;
                pause = self.patience;
            }
            progress.plan_pending = true;
            effects.wake_after(pause, PLAN);
        }
    }

    fn can_claim(&self) -> bool {
        self.progress.may_claim && self.pending.is_none()
    }

    fn hear(&mut self, strategy: &Exchange, link: usize, message: &Message) {
        let travel = strategy.tender.travel();
        if let Some(greeting) = &message.greeting {
            self.meet(strategy, link, greeting);
        }
        self.merge(&message.entries, Some(link));
        self.take_route(travel, self.route.clone());
        for letter in &message.letters {
            if letter.to == self.node() {
                self.read(travel, link, letter);
            } else if let Some(onward) = self.links.find(letter.to) {
                self.links.post(onward, letter.clone());
            }
        }
        self.answer_proposals(travel);
    }

    /// Enters what this node has written, or what the neighbour on a link `knows`.
    pub(super) fn merge(&mut self, entries: &[(RequestId, Entry)], knows: Option<usize>) {
        for &(task, entry) in entries {
            if self.ledger.merge(task, entry) {
                self.progress.claims = Claims::Changing;
                self.progress.may_plan = true;
                self.progress.may_claim |= entry.is_free();
                self.links.spread(task, entry);
            }
            if let Some(link) = knows
                && entry.origin() == self.ledger.of(task).origin()
            {
                self.links.all[link].unsent.remove(&task);
            }
        }
    }

    /// Takes a feasible route, without the tasks that the ledger gives to others.
    pub(super) fn take_route(&mut self, travel: &Travel, mut route: Vec<RequestId>) {
        let holder = Some(self.node());
        let lost = route.extract_if(.., |task| self.ledger.of(*task).holder != holder);
        let lost: BTreeSet<RequestId> = lost.collect();
        // A lost task may have been a shortcut. And times are rounded, so even the direct way can
        // be a nanosecond too late.
        if !lost.is_empty()
            && let Some(mut pending) = self.pending.take()
        {
            pending.interim.retain(|task| !lost.contains(task));
            while !self.is_feasible(travel, &pending.interim) && pending.interim.pop().is_some() {}
            self.pending = Some(pending);
        }
        while !lost.is_empty()
            && !self.is_feasible(travel, &route)
            && let Some(task) = route.pop()
        {
            self.merge(&[(task, self.ledger.of(task).released())], None);
        }
        if route != self.route {
            self.route = route;
            self.revision += 1;
            self.progress.may_claim |= self.ledger.free().next().is_some();
            self.progress.may_plan = true;
            self.progress.attempts.reopen(self.profile.node);
            for partner in self.partners.values_mut() {
                partner.is_offered = false;
            }
        }
    }

    fn is_feasible(&self, travel: &Travel, route: &[RequestId]) -> bool {
        self.bidder.as_ref().is_some_and(|bidder| {
            let tasks = route.iter().filter_map(|task| bidder.tasks[task.index()]);
            Route::new(travel, bidder.robot, tasks).check().is_ok()
        })
    }

    fn claim_free_tasks(&mut self, travel: &Travel) {
        let mut claims = Vec::new();
        if let Some(bidder) = &self.bidder {
            let free = self
                .ledger
                .free()
                .filter(|it| bidder.tasks[it.index()].is_some());
            let claim =
                |it: RequestId| Claim::new(self.objective, travel, bidder, it.index(), self.node());
            claims.extend(free.map(|task| (task, claim(task))));
        }
        self.claim(travel, claims);
    }

    /// Takes those of some free tasks that fit, beginning with the best claim.
    fn claim(&mut self, travel: &Travel, mut claims: Vec<(RequestId, Claim)>) {
        let node = self.node();
        claims.order_by_key(|(_, claim)| Reverse(*claim));
        let mut route = self.route.clone();
        // A task that is not worth its detour may be so once a later one is on the route.
        loop {
            let taken = self.insert_into(travel, &mut route, claims.iter().map(|(task, _)| *task));
            if taken.is_empty() {
                break;
            }
            let won = claims.extract_if(.., |(task, _)| taken.contains(task));
            let entry = |(task, claim)| (task, self.ledger.of(task).claimed(claim, node));
            let entries = won.map(entry).collect_vec();
            self.merge(&entries, None);
        }
        self.take_route(travel, route);
        self.progress.may_claim = false;
    }

    /// Inserts tasks into a route of this robot, one after the other. Returns those that fit and
    /// add anything.
    pub(super) fn insert_into(
        &self,
        travel: &Travel,
        route: &mut Vec<RequestId>,
        tasks: impl Iterator<Item = RequestId>,
    ) -> BTreeSet<RequestId> {
        let mut inserted = BTreeSet::new();
        let Some(bidder) = &self.bidder else {
            return inserted;
        };
        let valued = |task: &RequestId| bidder.tasks[task.index()];
        let mut open = OpenRoute::new(
            self.objective,
            travel,
            bidder.robot,
            route.iter().filter_map(valued),
        );
        for task in tasks.filter_map(|task| valued(&task)) {
            let together = route.iter().chain([&task.request]).map(|it| it.index());
            if bidder.holds(together)
                && let Some(insertion) = open.best_insertion(task, Score::NOTHING)
            {
                open.insert(insertion.position, task);
                route.insert(insertion.position, task.request);
                inserted.insert(task.request);
            }
        }
        inserted
    }
}
