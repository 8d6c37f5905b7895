//! `ssi`: the sequential single-item auction, by gossip.
//!
//! In each round, every robot bids on the free task that adds the most to its route, and the best of
//! these bids wins its task. With open routes and the objective `distance`, this insertion heuristic
//! drives at most twice the optimum \[1\].
//!
//! There is no auctioneer, and no node knows when it has heard all bids of a round. So nodes gossip
//! the list of *awards*, one for each round. Of two lists, that with the better bid in the first round
//! in which they differ wins.
//!
//! ```text
//! A has  x→A  y→A           B's bid in round 2 is better, so A takes B's list.
//! B has  x→A  z→B  y→B      If A can beat y→B in round 3, it replaces that award by its own.
//! ```
//!
//! A node opens the next round when its list has stood for a while. If that was too early, later
//! rounds are merely held again. Lists only improve, and there are finitely many, so all nodes end with
//! the best one: the result of the sequential greedy algorithm.
//!
//! 1. M. G. Lagoudakis et al., "Auction-Based Multi-Robot Routing", Robotics: Science and Systems,
//!    2005; S. Koenig et al., "The Power of Sequential Single-Item Auctions for Agent Coordination",
//!    AAAI, 2006.

mod awards;
mod bids;

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::bidding::Bidding;
use huddle_model::event::{EventKind, MessageKind, Topic};
use huddle_model::parameter::{StrategySpec, WorkKinds};
use huddle_model::route::{Bidder, Travel};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, NodeNames, Stitching, Tender};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::strategy::Inspect;
use crate::strategy::common::{FLUSH, GossipSettings};
use crate::wire::{self, HEADER, ID};
use crate::{Decision, Description, Effects, Footprint, Input, Protocol, Strategy, Timer};
use awards::{Award, Awards};
use bids::Bids;

/// The timer that ends a round.
const ROUND: Timer = Timer(1);

/// The `ssi` strategy for one tender.
#[derive(Debug)]
pub struct Ssi {
    tender: Arc<Tender>,
    /// Only for summaries of messages.
    names: NodeNames,
    gossip: GossipSettings,
}

/// How the sender's list differs from the one that it last sent on this link.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Change {
    /// Its number on the link, from 0.
    number: u32,
    /// So many awards stay.
    kept: usize,
    /// These follow them.
    awards: Vec<Award>,
}

/// The state of one node under `ssi`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SsiAgent {
    /// `None` if the node is no robot, and only passes awards on.
    bids: Option<Bids>,
    awards: Awards,
    /// The number of rounds in which the node cannot beat the award.
    conceded: usize,
    links: Vec<Link>,
    /// How long the list must stand before the node opens the next round.
    patience: Nanos,
    started: bool,
    flush_pending: bool,
    /// While the timer of a round runs: the fingerprint of the list when it was set.
    waits_with: Option<u64>,
    /// Whether the node has no bid for the next round.
    passes: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Link {
    /// The lists that were last sent and received.
    sent: Awards,
    received: Awards,
    /// The numbers of changes that led to these.
    changes_sent: u32,
    changes_received: u32,
    /// Changes that have overtaken an earlier one.
    early: BTreeMap<u32, Change>,
    /// Whether the neighbour may need a message to start.
    is_asleep: bool,
}

impl Ssi {
    /// Its name in scenarios.
    pub const NAME: &str = "ssi";

    /// Name and description.
    pub fn spec() -> StrategySpec {
        StrategySpec {
            name: Self::NAME.to_owned(),
            summary: "the sequential single-item auction: the best bid of each round wins one \
                      task; only for routes"
                .to_owned(),
            parameters: Vec::new(),
            one_outcome: true,
            plans_routes: true,
            finds_paths: false,
            takes: WorkKinds::Request,
        }
    }

    /// The strategy for a tender with routes.
    pub fn new(tender: Arc<Tender>, bidding: &Bidding, names: NodeNames) -> Self {
        Self {
            tender,
            names,
            gossip: GossipSettings::new(bidding),
        }
    }
}

impl SsiAgent {
    fn hear(&mut self, neighbour: usize, change: Change) {
        let link = &mut self.links[neighbour];
        link.is_asleep = false;
        if change.number >= link.changes_received {
            link.early.insert(change.number, change);
        }
        while let Some(change) = link.early.remove(&link.changes_received) {
            link.changes_received += 1;
            link.received.replace_from(change.kept, &change.awards);
        }
        if link.received.beats(&self.awards) {
            let kept = self.awards.follow(&link.received);
            self.conceded = self.conceded.min(kept);
            self.passes = false;
        }
    }

    /// Replaces the first award that the node can beat, and drops those after it.
    fn contest(&mut self, travel: &Travel) {
        while self.conceded < self.awards.len() {
            self.bid(travel, self.conceded);
        }
    }

    /// Bids in a round that the node has not conceded. Returns whether it wins, as far as it knows.
    fn bid(&mut self, travel: &Travel, round: usize) -> bool {
        let bids = self.bids.as_mut();
        let own = bids.and_then(|bids| bids.in_round(travel, &self.awards, round));
        let wins = own > self.awards.get(round);
        if wins {
            self.awards.replace_from(round, own.as_slice());
        }
        self.conceded = self.awards.len().min(round + 1);
        wins
    }

    fn lacks_awards(&self, link: &Link) -> bool {
        let own = self.awards.fingerprint();
        link.is_asleep || own != link.sent.fingerprint() && own != link.received.fingerprint()
    }

    fn flush(&mut self, travel: &Travel, effects: &mut impl Effects<Change>) {
        self.flush_pending = false;
        self.contest(travel);
        for neighbour in 0..self.links.len() {
            if self.lacks_awards(&self.links[neighbour]) {
                let link = &mut self.links[neighbour];
                let kept = link.sent.follow(&self.awards);
                let change = Change {
                    number: link.changes_sent,
                    kept,
                    awards: self.awards.iter().skip(kept).collect(),
                };
                link.changes_sent += 1;
                link.is_asleep = false;
                effects.send(neighbour, change);
            }
        }
    }
}

impl Protocol for Ssi {
    type Agent = SsiAgent;
    type Message = Change;

    fn agent(&self, local: &Local, _incarnation: u16) -> SsiAgent {
        let link = Link {
            is_asleep: self.gossip.wakes_others,
            ..Link::default()
        };
        let latency = local.links.iter().map(|link| link.latency).max();
        let hop = latency.unwrap_or(0).saturating_add(self.gossip.interval);
        let bidder = Bidder::of_all(&self.tender, local.host());
        SsiAgent {
            bids: bidder.map(|it| Bids::new(local.id, self.tender.route_objective(), it)),
            awards: Awards::default(),
            conceded: 0,
            links: vec![link; local.links.len()],
            patience: hop,
            started: false,
            flush_pending: false,
            waits_with: None,
            passes: false,
        }
    }

    fn step<E: Effects<Change>>(
        &self,
        agent: &mut SsiAgent,
        input: Input<Change>,
        _now: Nanos,
        effects: &mut E,
    ) {
        let travel = self.tender.travel();
        // A node starts by itself or when the first message wakes it, whichever comes first.
        if !agent.started && matches!(input, Input::Start | Input::Message { .. }) {
            agent.started = true;
            effects.note(EventKind::Started);
            agent.passes = !agent.bid(travel, 0);
        }
        match input {
            Input::Message { neighbour, message } => agent.hear(neighbour, message),
            Input::Timer(ROUND) => {
                agent.contest(travel);
                if agent.waits_with.take() == Some(agent.awards.fingerprint()) {
                    agent.passes = !agent.bid(travel, agent.awards.len());
                    agent.flush(travel, effects);
                }
            }
            Input::Timer(_) => agent.flush(travel, effects),
            _ => {}
        }
        if !agent.started {
            return;
        }

        let has_news = agent.conceded < agent.awards.len()
            || agent.links.iter().any(|link| agent.lacks_awards(link));
        if self.gossip.interval == 0 {
            agent.flush(travel, effects);
        } else if has_news && !agent.flush_pending {
            agent.flush_pending = true;
            effects.wake_after(self.gossip.interval, FLUSH);
        }
        if !agent.passes && agent.waits_with.is_none() && agent.bids.is_some() {
            agent.waits_with = Some(agent.awards.fingerprint());
            effects.wake_after(agent.patience, ROUND);
        }
    }

    /// For each award: the task, the robot, the position on its route, and its bid.
    fn wire_bytes(&self, change: &Change) -> u32 {
        let award = 2 * ID + wire::STOP + wire::bid_bytes(self.tender.route_objective());
        (HEADER + ID + change.awards.len() * award) as u32
    }

    fn topic(&self, _change: &Change) -> Topic {
        Topic {
            kind: MessageKind::Bids,
            about: None,
        }
    }

    /// Such as `from round 2: x: A, y: B`.
    fn summarise(&self, change: &Change) -> String {
        let request = &self.tender.request;
        let award = |it: &Award| format!("{}: {}", request.name(it.task), self.names.of(it.robot));
        if change.awards.is_empty() {
            return "no bids".to_owned();
        }
        let awards = change.awards.iter().map(award).join(", ");
        format!("from round {}: {awards}", change.kept + 1)
    }
}

impl Strategy for Ssi {
    type Snapshot = Awards;

    fn fingerprint(&self, agent: &SsiAgent) -> u64 {
        agent.awards.fingerprint()
    }

    fn snapshot(&self, agent: &SsiAgent) -> Awards {
        agent.awards.clone()
    }

    fn decide(&self, awards: &Awards) -> Decision {
        let mut routes: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for award in awards.iter() {
            let route = routes.entry(award.robot).or_default();
            route.insert(award.position.min(route.len()), award.task);
        }
        Decision::of(Stitching::from_routes(self.tender.request.len(), routes))
    }

    fn footprint(&self, agent: &SsiAgent) -> Footprint {
        let of_links = agent.links.iter();
        let of_links = of_links.map(|link| link.sent.len() + link.received.len());
        let awards = agent.awards.len() + of_links.sum::<usize>();
        let bids = agent.bids.as_ref().map_or(0, Bids::bytes);
        Footprint {
            bids: agent.awards.len(),
            bytes: size_of_val(agent) + awards * size_of::<Award>() + bids,
            ..Footprint::default()
        }
    }
}

impl Inspect for Ssi {
    fn describe(&self, _node: ContainerId, agent: &SsiAgent, state: &mut Description) -> bool {
        state.words([agent.started, agent.flush_pending, agent.passes]);
        state.serialized(&(agent.awards.fingerprint(), agent.conceded, agent.waits_with));
        state.serialized(&agent.links);
        true
    }
}
