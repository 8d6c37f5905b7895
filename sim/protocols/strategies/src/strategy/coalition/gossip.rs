//! The agent of `coalition`: merges retained sets and passes them on until all its neighbours hold
//! the same one.
//!
//! ```text
//! start        ──▶ make the own bids     ──╮
//! message      ──▶ put it in the inbox   ──┼──▶ gossip interval ──▶ flush: merge the inbox,
//! Dutch clock  ──▶ make the next own bid ──╯                        then send the news
//! ```
//!
//! The retained set is a delta-state CRDT, synchronised by anti-entropy: the [`Channel`] to each
//! neighbour knows whether that neighbour lacks our set, and which of its members. Sets are
//! reference counted, so sending one does not copy it.
//!
//! Merging is the expensive part. So messages are collected for a gossip interval and merged at
//! once; a hub with a thousand neighbours would otherwise merge a thousand times. Where sets are
//! large, a [`Gathering`] comes first, and puts off all gossip intervals until it ends.

use huddle_model::ContainerId;
use huddle_model::Local;
use huddle_model::event::{EventKind, MessageKind, Topic};
use huddle_model::order::OrderSlice;
use huddle_model::time::Nanos;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::Coalition;
use super::channel::{Channel, CoalitionMessage, News};
use super::gathering::{Completion, Gathering, Phase};
use super::problem::{BidId, Problem};
use super::retain::Retained;
use crate::strategy::common::{CLOCK, FLUSH};
use crate::strategy::{Decision, Footprint, Strategy};
use crate::wire::{AMOUNT, HEADER};
use crate::{DutchClock, Effects, Input, Protocol, Timer};

/// The timers that end the wait for a late message, one for each neighbour, are numbered from here.
const PATIENCE: Timer = Timer(1 << 31);

/// The timer that counts down to the deadline of a [`Gathering`].
const TICK: Timer = Timer(PATIENCE.0 - 1);

/// The state of one node under `coalition`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CoalitionAgent {
    node: ContainerId,
    retained: Retained,
    /// That of `retained`. Most steps need nothing else of the set, and then do not wait for memory.
    fingerprint: u64,
    /// The set at the end of the last gossip interval, which neighbours were told.
    pub(super) told: Retained,
    pub(super) started: bool,
    /// How many of its own bids the node has made. It makes them in the order of
    /// [`Problem::ids_of`]. The set does not tell: a bid that it has dropped is known to its owner
    /// alone, and may have to be offered again.
    pub(super) bids_made: u32,
    /// Under a Dutch clock, the position of the earliest own bid for which a timer is running.
    pub(super) scheduled_bid: Option<u32>,
    /// Whether a gossip interval has ended yet. With `hold_back`, the first has another length.
    pub(super) has_flushed: bool,
    /// Whether the timer [`FLUSH`] is running.
    pub(super) flush_pending: bool,
    /// By the position of the neighbour.
    pub(super) channels: Box<[Channel]>,
    /// How long it waits for a message that was overtaken: the longest mean latency of its links.
    patience: Nanos,
    /// Messages that wait for the next flush, each with the position of its sender.
    pub(super) inbox: Vec<(usize, CoalitionMessage)>,
    /// Present while the node has started, but does not gossip yet.
    pub(super) gathering: Option<Box<Gathering>>,
}

impl Protocol for Coalition {
    type Agent = CoalitionAgent;
    type Message = CoalitionMessage;

    fn agent(&self, local: &Local, _incarnation: u16) -> CoalitionAgent {
        let mut retained = self.problem.empty_set().clone();
        let link = self.gossip.link(retained.fingerprint());
        // No set drops an offer, so a node need not remember which ones are its own.
        if !local.offers.is_empty() {
            let offered = self.problem.links.offered_by(local);
            let ids = offered.map(|number| self.problem.id_of_link(number));
            retained = Retained::merge(&self.problem, &[&retained], ids);
        }
        let channels = local
            .links
            .iter()
            .map(|it| Channel::new(link.clone(), it.neighbour, it.loss > 0.0));
        CoalitionAgent {
            node: local.id,
            fingerprint: retained.fingerprint(),
            retained,
            told: self.problem.empty_set().clone(),
            started: false,
            bids_made: 0,
            scheduled_bid: None,
            has_flushed: false,
            flush_pending: false,
            channels: channels.collect(),
            patience: local.links.iter().map(|it| it.latency).max().unwrap_or(0),
            inbox: Vec::new(),
            gathering: None,
        }
    }

    fn step<E: Effects<CoalitionMessage>>(
        &self,
        agent: &mut CoalitionAgent,
        input: Input<CoalitionMessage>,
        now: Nanos,
        effects: &mut E,
    ) {
        // A node starts by itself or when the first message wakes it, whichever comes first.
        if !agent.started && !matches!(input, Input::Timer(_)) {
            agent.start(self, now, effects);
        }
        match input {
            Input::Message { neighbour, message } => {
                let phase = message.phase;
                if phase != Phase::Probe {
                    agent.receive(self, neighbour, message, now, effects);
                }
                match phase {
                    Phase::Probe | Phase::Echo => agent.gather(self, neighbour, now, effects),
                    Phase::Gossip => agent.stop_gathering(self, now, effects),
                }
            }
            Input::Timer(TICK) => agent.count_tick(self, now, effects),
            Input::Timer(FLUSH) => agent.flush(self, now, effects),
            Input::Timer(timer) if timer >= PATIENCE => {
                let neighbour = (timer.0 - PATIENCE.0) as usize;
                agent.channels[neighbour].lose_patience();
                agent.answer(self, neighbour, now, effects);
            }
            Input::Timer(timer) => {
                agent.make_scheduled_bid(self, bid_of_timer(timer), now, effects);
            }
            // Disruptions are the business of `Resilient`, which replaces this agent by a new one.
            _ => {}
        }
    }

    fn wire_bytes(&self, message: &CoalitionMessage) -> u32 {
        let wanted = message.wanted.map_or(0, |_| AMOUNT);
        (HEADER + wanted) as u32 + message.carried_bytes
    }

    fn topic(&self, message: &CoalitionMessage) -> Topic {
        let only = message.retained.only_item();
        let about =
            only.and_then(|item| self.problem.items[item].requests.iter().exactly_one().ok());
        let kind = match message.phase {
            Phase::Probe => MessageKind::Announce,
            Phase::Echo | Phase::Gossip => MessageKind::Bids,
        };
        Topic {
            kind,
            about: about.map(|request| request.0),
        }
    }

    fn summarise(&self, message: &CoalitionMessage) -> String {
        if message.phase == Phase::Probe {
            return "asks for bids".to_owned();
        }
        let set = message.retained.summarise(&self.problem);
        let news = if message.is_difference {
            "what is new in "
        } else {
            ""
        };
        let request = message.wanted.map_or("", |_| "; asks for a repair");
        format!("{news}{set}{request}")
    }

    fn warnings(&self) -> Vec<String> {
        let held_back = self.holds_back_unasked.then(|| {
            format!(
                "On a container this large, `hold_back` is {}: nodes send fewer messages, and agree \
                 later. `--strategy coalition:hold_back=0` gossips as on smaller ones.",
                self.hold_back
            )
        });
        let gathered = self.gathers_unasked.then(|| {
            format!(
                "With sets this large, `gather_hops` is {}: nodes send fewer messages, and agree \
                 later. `--strategy coalition:gather_hops=0` gossips from the start.",
                self.gather_hops
            )
        });
        self.problem
            .contradictions()
            .chain(held_back)
            .chain(gathered)
            .chain(self.clock.iter().map(DutchClock::warning))
            .collect()
    }
}

impl Strategy for Coalition {
    type Snapshot = Retained;

    fn fingerprint(&self, agent: &CoalitionAgent) -> u64 {
        agent.fingerprint
    }

    fn snapshot(&self, agent: &CoalitionAgent) -> Retained {
        agent.retained.clone()
    }

    fn decide(&self, retained: &Retained) -> Decision {
        super::decide::decide(&self.problem, retained, self.budget)
    }

    fn footprint(&self, agent: &CoalitionAgent) -> Footprint {
        Footprint {
            bids: agent.retained.bid_count(&self.problem),
            capped: agent.retained.capped(),
            bytes: size_of_val(agent) + size_of_val(&*agent.channels) + agent.retained.bytes(),
        }
    }
}

impl CoalitionAgent {
    /// The set that the node holds. It does not include messages that wait for the next flush.
    pub fn retained(&self) -> &Retained {
        &self.retained
    }

    /// The bids that the node itself has made so far.
    pub(super) fn own_bids<'a>(&self, problem: &'a Problem) -> &'a [BidId] {
        &problem.ids_of(self.node)[..self.bids_made as usize]
    }

    fn start(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        self.started = true;
        effects.note(EventKind::Started);

        if strategy.clock.is_some() {
            self.schedule_next_bid(strategy, now, effects);
        } else {
            // In an English auction, all bids are made at once.
            let bids = strategy.problem.ids_of(self.node);
            self.bids_made = bids.len() as u32;
            for bid in bids {
                strategy.note_bid(*bid, effects);
            }
            self.merge_own_bids(&strategy.problem);
        }
        self.start_gathering(strategy, now, effects);
        // Even a node without bids may have to send, in order to wake its neighbours.
        self.schedule_flush(strategy, now, effects);
    }

    fn start_gathering(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        let is_reliable = effects.is_reliable();
        if self
            .channels
            .iter()
            .any(|it| it.loses_messages(is_reliable))
        {
            // Some probe or echo would be lost, and all nodes would wait for the deadline.
            return;
        }
        let is_root = self.node == strategy.root;
        let links = self.channels.len();
        let delay = strategy.gossip_delay(links, true);
        let hop = self.patience.saturating_add(delay);
        if let Some(gathering) = Gathering::new(is_root, links, strategy.gather_hops, hop, now) {
            effects.wake_after(gathering.tick(), TICK);
            self.gathering = Some(Box::new(gathering));
            if is_root {
                self.probe(strategy, None, effects);
            }
        }
    }

    /// Probes all neighbours but the parent.
    fn probe(
        &self,
        strategy: &Coalition,
        parent: Option<usize>,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        for neighbour in (0..self.channels.len()).filter(|it| Some(*it) != parent) {
            effects.send(neighbour, CoalitionMessage::probe(&strategy.problem));
        }
    }

    /// Acts on the probe or echo of a neighbour, unless the node gossips already.
    fn gather(
        &mut self,
        strategy: &Coalition,
        neighbour: usize,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        let Some(gathering) = &mut self.gathering else {
            return;
        };
        let is_parent = gathering.record(neighbour);
        let completion = gathering.complete();
        if is_parent {
            self.probe(strategy, Some(neighbour), effects);
        }
        match completion {
            Some(Completion::Echo(parent)) => {
                self.merge_news(strategy, now, effects);
                // `told` stays as it is, since the other neighbours do not get this set.
                let news = News::new(strategy, &self.retained, &self.told);
                let mut message = self.channels[parent].message(&news, effects.is_reliable());
                message.phase = Phase::Echo;
                effects.send(parent, message);
            }
            Some(Completion::Gossip) => self.stop_gathering(strategy, now, effects),
            None => {}
        }
    }

    fn count_tick(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        let Some(gathering) = &mut self.gathering else {
            return;
        };
        if gathering.count_tick() {
            effects.wake_after(gathering.tick(), TICK);
        } else {
            self.stop_gathering(strategy, now, effects);
        }
    }

    fn stop_gathering(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        if self.gathering.take().is_some() {
            self.schedule_flush(strategy, now, effects);
        }
    }

    fn receive(
        &mut self,
        strategy: &Coalition,
        neighbour: usize,
        message: CoalitionMessage,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        let was_waiting = self.channels[neighbour].is_waiting();
        let mut next = self.channels[neighbour].accept(message, self.fingerprint);
        while let Some(message) = next {
            self.read(strategy, neighbour, message);
            next = self.channels[neighbour].release();
        }
        if !was_waiting && self.channels[neighbour].is_waiting() {
            effects.wake_after(self.patience, Timer(PATIENCE.0 + neighbour as u32));
        }
        self.answer(strategy, neighbour, now, effects);
    }

    /// Begins a gossip interval if a neighbour has brought news, or is owed a message.
    fn answer(
        &mut self,
        strategy: &Coalition,
        neighbour: usize,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        // Without news, a neighbour needs an answer if it is behind, unless our set is already on
        // its way there.
        let fingerprint = self.fingerprint;
        if !self.inbox.is_empty() || self.channels[neighbour].must_send(fingerprint) {
            self.schedule_flush(strategy, now, effects);
        }
    }

    fn read(&mut self, strategy: &Coalition, neighbour: usize, message: CoalitionMessage) {
        let fingerprint = self.fingerprint;
        let may_change_set = if message.header.fingerprint == fingerprint {
            false
        } else if self.flush_pending || self.gathering.is_some() {
            // A merge is coming anyway. Adding a set to it is cheaper than testing its bids now.
            true
        } else {
            self.retained
                .admits_some_of(&strategy.problem, &message.retained)
        };

        if may_change_set {
            // The link is updated after the merge: only then is it known whether the neighbour
            // lacks anything.
            self.inbox.push((neighbour, message));
        } else {
            self.channels[neighbour].record(message, fingerprint, false);
        }
    }

    /// Begins a gossip interval if there is something to merge or to send.
    fn schedule_flush(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        if self.gathering.is_some() {
            return;
        }
        if strategy.gossip.interval == 0 {
            // The scenario wants every change to be sent at once.
            self.flush(strategy, now, effects);
            return;
        }
        if self.flush_pending {
            // The interval is not extended, or a steady stream of messages would silence the node.
            return;
        }

        let fingerprint = self.fingerprint;
        if !self.inbox.is_empty() || self.channels.iter().any(|it| it.must_send(fingerprint)) {
            self.flush_pending = true;
            let delay = strategy.gossip_delay(self.channels.len(), self.has_flushed);
            effects.wake_after(delay, FLUSH);
        }
    }

    /// Ends a gossip interval: merges the inbox, then sends the news to all neighbours that may not
    /// hold the set.
    fn flush(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        self.has_flushed = true;
        self.flush_pending = false;

        self.merge_news(strategy, now, effects);

        let fingerprint = self.fingerprint;
        let news = News::new(strategy, &self.retained, &self.told);
        for (neighbour, channel) in self.channels.iter_mut().enumerate() {
            channel.catch_up(fingerprint);
            if channel.must_send(fingerprint) {
                let free_at = effects.busy_until(neighbour);
                if free_at > now {
                    // By the time a queued message left, the neighbour may have much of it.
                    if channel.postpone(&news, free_at, now) {
                        effects.wake_after(free_at - now, FLUSH);
                    }
                    continue;
                }
                let message = channel.message(&news, effects.is_reliable());
                effects.send(neighbour, message);
            }
            channel.settle(fingerprint);
        }
        self.told = self.retained.clone();
    }

    fn merge_news(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        let before = self.fingerprint;
        self.merge_inbox(strategy);
        if self.fingerprint != before {
            // The new set may admit an own bid that the old one ruled out.
            self.schedule_next_bid(strategy, now, effects);
        }
    }

    fn merge_inbox(&mut self, strategy: &Coalition) {
        let inbox = std::mem::take(&mut self.inbox);

        // Neighbours often send the same set, and each is merged only once.
        let mut sets = SmallVec::<&Retained, 8>::new();
        sets.push(&self.retained);
        sets.extend(inbox.iter().map(|(_, message)| &message.retained));
        sets.order_by_key(|set| set.fingerprint());
        sets.dedup_by_key(|set| set.fingerprint());
        let merged = (sets.len() > 1).then(|| {
            // Own bids that were dropped take part again. With a new highest bid on another item of
            // their bundle, they may reach the ceiling after all, and nobody else knows them.
            let own = if strategy.has_ceilings || strategy.clock.is_some() {
                self.own_bids(&strategy.problem)
            } else {
                &[]
            };
            Retained::merge(&strategy.problem, &sets, own.iter().copied())
        });
        drop(sets);
        if let Some(merged) = merged {
            self.hold(merged);
        }

        for (neighbour, message) in inbox {
            self.channels[neighbour].record(message, self.fingerprint, true);
        }
    }

    fn hold(&mut self, set: Retained) {
        self.fingerprint = set.fingerprint();
        self.retained = set;
    }

    fn merge_own_bids(&mut self, problem: &Problem) {
        let bids = self.own_bids(problem);
        if bids.iter().any(|bid| self.retained.admits(problem, *bid)) {
            self.hold(Retained::merge(
                problem,
                &[&self.retained],
                bids.iter().copied(),
            ));
        }
    }

    /// Under a Dutch clock, sets a timer for the next own bid that the set admits. Bids that cannot
    /// win are skipped, which is how a Dutch auction saves messages.
    fn schedule_next_bid(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        let Some(clock) = &strategy.clock else { return };
        let bids = strategy.problem.ids_of(self.node);
        let admits = |bid| self.retained.admits(&strategy.problem, bid);

        // If a timer is running, only an earlier bid needs another. Later ones follow from there.
        let end = self.scheduled_bid.unwrap_or(bids.len() as u32);
        let next = (self.bids_made..end).find(|position| admits(bids[*position as usize]));
        if let Some(position) = next {
            self.scheduled_bid = Some(position);
            let credits = strategy.problem.bid(bids[position as usize]).credits;
            // If the clock has passed these credits, the bid is made at once.
            let delay = clock.reaches(credits).saturating_sub(now);
            effects.wake_after(delay, timer_of_bid(position));
        }
    }

    /// The Dutch clock has reached the own bid at this position.
    fn make_scheduled_bid(
        &mut self,
        strategy: &Coalition,
        position: u32,
        now: Nanos,
        effects: &mut impl Effects<CoalitionMessage>,
    ) {
        // Timers cannot be cancelled, so this one may be stale: the node may be further by now, or
        // wait for another bid.
        self.bids_made = self.bids_made.max(position + 1);
        if self.scheduled_bid == Some(position) {
            self.scheduled_bid = None;
        }

        // Better bids may have arrived since the timer was set.
        let bid = strategy.problem.ids_of(self.node)[position as usize];
        if self.retained.admits(&strategy.problem, bid) {
            strategy.note_bid(bid, effects);
            self.merge_own_bids(&strategy.problem);
            self.schedule_flush(strategy, now, effects);
        }
        self.schedule_next_bid(strategy, now, effects);
    }
}

/// Each own bid has a timer of its own, numbered from [`CLOCK`] on.
fn timer_of_bid(position: u32) -> Timer {
    Timer(CLOCK.0 + position)
}

fn bid_of_timer(timer: Timer) -> u32 {
    timer.0 - CLOCK.0
}
