//! The agent: merges retained sets and passes them on until all its neighbours hold the same one.
//!
//! Every message carries the sender's whole set with its fingerprint. If the receiver holds more,
//! it answers. Sets are shared, not copied, so sending one costs a reference.
//!
//! Most messages need no look at either set: the agent and the message both carry the fingerprint
//! of theirs. A set with news waits in `unread` until the gossip interval ends. A hub with a
//! thousand neighbours would otherwise select a thousand times.

use huddle_problem::event::EventKind;
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use serde::{Deserialize, Serialize};
use smallvec::{SmallVec, smallvec};

use super::Coalition;
use super::problem::{BidId, Problem};
use super::retain::Retained;
use crate::link::{Link, Stamp};
use crate::strategy::common::{CLOCK, FLUSH};
use crate::strategy::{Decision, Footprint, Input, Strategy, Timer, World};

/// How many earlier messages to check for the same set before a set is merged.
const REPETITIONS_SOUGHT: usize = 16;

/// The value of `awaited` while no timer of the clock is set.
const NO_BID: u32 = u32::MAX;

/// A message to a neighbour: the set that the sender holds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CoalitionMessage {
    /// The sender's retained set.
    pub retained: Retained,
    /// The message's number and what the sender has received on this link.
    pub stamp: Stamp,
}

/// The state of one node under `coalition`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CoalitionAgent {
    retained: Retained,
    /// The fingerprint of `retained`, kept here so that comparing it does not read the set.
    fingerprint: u64,
    node: ContainerId,
    /// How many of its own bids the node has made, in their order. The agent must remember this
    /// because a bid that is not retained is known to its owner alone.
    pub(super) announced: u32,
    /// The next of its own bids that the node will make when the Dutch clock reaches it. Bids that
    /// the set does not admit are skipped. Its position is added to the number of the timer
    /// `CLOCK`.
    pub(super) awaited: u32,
    pub(super) started: bool,
    pub(super) has_gossiped: bool,
    pub(super) flush_pending: bool,
    pub(super) links: Box<[Link]>,
    /// Messages that may have news, with the positions of their senders, until the gossip interval
    /// ends.
    pub(super) unread: Vec<(u32, CoalitionMessage)>,
}

impl Strategy for Coalition {
    type Agent = CoalitionAgent;
    type Message = CoalitionMessage;
    type Snapshot = Retained;

    fn agent(&self, node: ContainerId, _incarnation: u16) -> CoalitionAgent {
        let neighbours = self.problem.instance().container.neighbours(node).len();
        let retained = self.problem.nothing_retained().clone();
        CoalitionAgent {
            fingerprint: retained.fingerprint(),
            links: vec![self.gossip.link(retained.fingerprint()); neighbours].into(),
            retained,
            node,
            announced: 0,
            awaited: NO_BID,
            started: false,
            has_gossiped: false,
            flush_pending: false,
            unread: Vec::new(),
        }
    }

    fn step<W: World<CoalitionMessage>>(
        &self,
        agent: &mut CoalitionAgent,
        input: Input<CoalitionMessage>,
        now: Nanos,
        world: &mut W,
    ) {
        if !agent.started && !matches!(input, Input::Timer(_)) {
            agent.start(self, now, world);
        }
        match input {
            Input::Start | Input::Disturbed(_) => {}
            Input::Message { neighbour, message } => {
                if agent.receive(&self.problem, neighbour, message) {
                    agent.request_flush(self, now, world);
                }
            }
            Input::Timer(FLUSH) => agent.flush(self, now, world),
            Input::Timer(timer) => agent.announce(self, timer.0 - CLOCK.0, now, world),
        }
    }

    fn fingerprint(&self, agent: &CoalitionAgent) -> u64 {
        agent.fingerprint
    }

    fn snapshot(&self, agent: &CoalitionAgent) -> Retained {
        agent.retained.clone()
    }

    fn decide(&self, retained: &Retained) -> Decision {
        super::decide::decide(&self.problem, retained, self.budget)
    }

    /// A header of fingerprint, number and acknowledgement (16 bytes), then the bids.
    fn wire_bytes(&self, message: &CoalitionMessage) -> u32 {
        16 + message.retained.wire_bytes()
    }

    fn footprint(&self, agent: &CoalitionAgent) -> Footprint {
        Footprint {
            bids: agent.retained.ids().len(),
            capped: agent.retained.capped(),
            pruning_incomplete: agent.retained.has_open_bundles(),
            bytes: size_of_val(agent) + size_of_val(&*agent.links) + agent.retained.bytes(),
        }
    }
}

impl CoalitionAgent {
    /// The set that the node holds.
    pub fn retained(&self) -> &Retained {
        &self.retained
    }

    fn set_retained(&mut self, retained: Retained) {
        self.fingerprint = retained.fingerprint();
        self.retained = retained;
    }

    /// Makes all of the node's own bids at once or, under a Dutch clock, waits for the first.
    fn start(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        world: &mut impl World<CoalitionMessage>,
    ) {
        self.started = true;
        world.note(EventKind::Started);
        if strategy.clock.is_none() {
            let own = strategy.problem.ids_of(self.node);
            self.announced = own.len() as u32;
            for id in own {
                strategy.note_bid(*id, world);
            }
            self.offer_own(&strategy.problem);
        }
        self.await_clock(strategy, now, world);
        self.request_flush(strategy, now, world);
    }

    /// Sets a timer for the next own bid that the set admits. Must be called again whenever the set
    /// changes, because then other bids may be admitted.
    fn await_clock(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        world: &mut impl World<CoalitionMessage>,
    ) {
        let Some(clock) = &strategy.clock else { return };
        let own = strategy.problem.ids_of(self.node);
        let admits = self.retained.admission(&strategy.problem);
        if let Some(next) = (self.announced..self.awaited.min(own.len() as u32))
            .find(|bid| admits(&own[*bid as usize]))
        {
            self.awaited = next;
            let reached = clock.reaches(strategy.problem.bid(own[next as usize]).credits);
            world.wake_after(reached.saturating_sub(now), Timer(CLOCK.0 + next));
        }
    }

    /// The Dutch clock reached a bid: the node makes it, unless it no longer matters.
    fn announce(
        &mut self,
        strategy: &Coalition,
        bid: u32,
        now: Nanos,
        world: &mut impl World<CoalitionMessage>,
    ) {
        self.announced = self.announced.max(bid + 1);
        if self.awaited == bid {
            self.awaited = NO_BID;
        }
        let id = strategy.problem.ids_of(self.node)[bid as usize];
        if self.retained.admission(&strategy.problem)(&id) {
            strategy.note_bid(id, world);
            self.offer_own(&strategy.problem);
            self.request_flush(strategy, now, world);
        }
        self.await_clock(strategy, now, world);
    }

    /// Adds the node's own bids to the set if it admits any.
    fn offer_own(&mut self, problem: &Problem) {
        let own = self.announced_bids(problem);
        if own.iter().any(self.retained.admission(problem)) {
            self.set_retained(Retained::merge(
                problem,
                &[&self.retained],
                own.iter().copied(),
            ));
        }
    }

    /// The own bids that the node has made.
    pub(super) fn announced_bids<'a>(&self, problem: &'a Problem) -> &'a [BidId] {
        &problem.ids_of(self.node)[..self.announced as usize]
    }

    /// Receives a message. If it has no news, only the link is updated. Otherwise it waits for the
    /// end of the gossip interval, so that the news of many neighbours takes one selection. If that
    /// timer is already running, any other set counts as possible news without a look at its bids.
    /// Returns whether a gossip interval must begin.
    fn receive(&mut self, problem: &Problem, neighbour: usize, message: CoalitionMessage) -> bool {
        let may_bring_news = message.stamp.fingerprint != self.fingerprint
            && (self.flush_pending || self.retained.admits_some_of(problem, &message.retained));
        if may_bring_news {
            self.unread.push((neighbour as u32, message));
        } else {
            self.links[neighbour].hear(message.stamp, self.fingerprint);
        }
        !self.flush_pending
            && (may_bring_news || self.links[neighbour].is_restless(self.fingerprint))
    }

    /// Merges the unread messages into the set and updates their links.
    fn merge_unread(&mut self, problem: &Problem) {
        let unread = std::mem::take(&mut self.unread);
        let mut sets: SmallVec<[&Retained; 8]> = smallvec![&self.retained];
        for (position, (_, message)) in unread.iter().enumerate() {
            let fingerprint = message.stamp.fingerprint;
            let mut before = unread[position.saturating_sub(REPETITIONS_SOUGHT)..position].iter();
            if fingerprint != self.fingerprint
                && before.all(|(_, other)| other.stamp.fingerprint != fingerprint)
            {
                sets.push(&message.retained);
            }
        }
        // Own bids that were dropped count again: a new highest bid can bring them back.
        let merged = (sets.len() > 1)
            .then(|| Retained::merge(problem, &sets, self.announced_bids(problem).iter().copied()));
        drop(sets);
        if let Some(merged) = merged {
            self.set_retained(merged);
        }
        for (neighbour, message) in unread {
            self.links[neighbour as usize].hear(message.stamp, self.fingerprint);
        }
    }

    fn request_flush(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        world: &mut impl World<CoalitionMessage>,
    ) {
        let is_restless = |link: &Link| link.is_restless(self.fingerprint);
        if strategy.gossip.interval == 0 {
            self.flush(strategy, now, world);
        } else if !self.flush_pending
            && (!self.unread.is_empty() || self.links.iter().any(is_restless))
        {
            self.flush_pending = true;
            world.wake_after(
                strategy.gossip_delay(self.links.len(), self.has_gossiped),
                FLUSH,
            );
        }
    }

    /// Ends a gossip interval: merges the unread messages, then sends the set to all neighbours
    /// that may not hold it.
    fn flush(
        &mut self,
        strategy: &Coalition,
        now: Nanos,
        world: &mut impl World<CoalitionMessage>,
    ) {
        let before = self.fingerprint;
        self.merge_unread(&strategy.problem);
        self.has_gossiped = true;
        self.flush_pending = false;
        if self.fingerprint != before {
            self.await_clock(strategy, now, world);
        }
        for (neighbour, link) in self.links.iter_mut().enumerate() {
            if link.is_restless(self.fingerprint) {
                let stamp = link.tell(self.fingerprint);
                world.send(
                    neighbour,
                    CoalitionMessage {
                        retained: self.retained.clone(),
                        stamp,
                    },
                );
            }
        }
    }
}
