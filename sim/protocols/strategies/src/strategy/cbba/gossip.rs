//! The agent: merges what its neighbours believe, rebuilds its bundle, and sends what has changed.
//!
//! # Why it converges without rounds
//!
//! **Claim.** Let bids be warped, the problem and the links of a connected component stay as they
//! are, and every message arrive, in any order and perhaps more than once. Then all nodes fall
//! silent, and all hold the result of the sequential greedy algorithm, which repeatedly gives a free
//! request node to the node that gains the most by it.
//!
//! **Proof.** Three facts hold whenever a node sends.
//!
//! 1. A node's bundle is the one that it would build from nothing against the claims of others that
//!    it knows, and its bids fall along it.
//! 2. A node's claims only rise as long as its time stamps stay the same: a merge drops a claim only
//!    for a higher one or a later stamp, and a node that lowers a claim of its own raises its stamp.
//! 3. Each change of claims or stamps is sent to all neighbours that do not have it.
//!
//! Let sequential greedy give j₁ to i₁, then j₂ to i₂, and so on. Warping does not change this order:
//! a gain that has risen above the node's previous bid is the highest of all, whether warped or not.
//! Suppose that all nodes believe in the first n − 1 winners for good. By 1, every bundle then begins
//! with what its node has won so far, and every further bid that is made from now on is at most that
//! of iₙ on jₙ. Higher claims on jₙ may be left from earlier, but only finitely many. The highest of
//! them spreads, by 2 and 3, until it is outdated or reaches its bidder, who no longer makes it, and
//! so raises its stamp. When the last is gone, iₙ claims jₙ, nobody outbids it, and the claim spreads
//! to all. After the last winner nobody can gain anything, so no bundle changes, stamps stop rising,
//! and by 2 the claims do, too.
//!
//! If gains are fixed and all request nodes take the same capacity, no node ever retracts. Claims
//! then only rise, and all nodes have heard of n winners after n · D · t, where D is the diameter in hops and
//! t the longest time per hop. This is the paper's bound (theorem 1), with t in place of a round.

use std::sync::Arc;

use huddle_model::event::{EventKind, MessageKind, Topic};
use huddle_model::random::{combine, mix};
use huddle_model::time::Nanos;
use huddle_model::{Local, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::Cbba;
use super::belief::{Beliefs, Claim};
use super::bundle::{Bidder, Pick};
use super::embedding::with_paths;
use crate::strategy::common::{CLOCK, ClockTimer, FLUSH};
use crate::strategy::{ignored, links};
use crate::{Decision, DutchClock, Effects, Footprint, Input, Protocol, Strategy, Timer, wire};

/// The timer for the next rebroadcast.
const REBROADCAST: Timer = Timer(2);

/// The state of one node under `cbba`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CbbaAgent {
    bidder: Arc<Bidder>,
    pub(super) bundle: Vec<Pick>,
    /// The beliefs as of the last bundle construction. They are the node's view.
    pub(super) beliefs: Beliefs,
    /// The same, merged with all messages since.
    pub(super) heard: Beliefs,
    /// By neighbour, whether it may lack what this node has heard.
    pub(super) unsent: Vec<bool>,
    pub(super) started: bool,
    pub(super) flush_pending: bool,
    /// How often the node will still repeat its beliefs. A timer runs unless that is 0.
    pub(super) rebroadcasts_left: u32,
    clock: ClockTimer,
    /// How often the node's own bids have changed, for the recording.
    version: u32,
}

impl Protocol for Cbba {
    type Agent = CbbaAgent;
    /// A message has all beliefs of its sender.
    type Message = Beliefs;

    fn agent(&self, local: &Local, _incarnation: u16) -> CbbaAgent {
        let offered = self.links.offered_by(local);
        let beliefs = Beliefs::with_links(self.tender.request.len(), offered, self.links.len());
        let has_news = self.gossip.wakes_others || beliefs.link_count() > 0;
        CbbaAgent {
            bidder: Arc::new(Bidder::new(&self.tender, local.host(), self.warps)),
            bundle: Vec::new(),
            heard: beliefs.clone(),
            beliefs,
            unsent: vec![has_news; local.links.len()],
            started: false,
            flush_pending: false,
            rebroadcasts_left: 0,
            clock: ClockTimer::default(),
            version: 0,
        }
    }

    fn step<E: Effects<Beliefs>>(
        &self,
        agent: &mut CbbaAgent,
        input: Input<Beliefs>,
        now: Nanos,
        effects: &mut E,
    ) {
        // A node starts by itself or when the first message wakes it, whichever comes first.
        if !agent.started && matches!(input, Input::Start | Input::Message { .. }) {
            agent.started = true;
            effects.note(EventKind::Started);
            agent.rebuild(self, now, effects);
        }
        match input {
            Input::Message { neighbour, message } => {
                let mut merged = agent.heard.clone();
                merged.merge(&message);
                agent.hear(merged);
                if agent.heard == message {
                    agent.unsent[neighbour] = false;
                }
            }
            Input::Timer(CLOCK) => {
                // The Dutch clock has reached the bid at which the bundle had to stop.
                agent.clock.expire(now);
                agent.rebuild(self, now, effects);
            }
            Input::Timer(REBROADCAST) => agent.rebroadcast(self, effects),
            Input::Timer(_) => agent.flush(self, now, effects),
            _ => {}
        }

        // News is acted on at once, or collected for a gossip interval that begins with the first.
        // Building the bundle only once for all of it saves most of the work.
        if self.gossip.interval == 0 {
            agent.flush(self, now, effects);
        } else if agent.started && !agent.flush_pending && agent.has_news() {
            agent.flush_pending = true;
            effects.wake_after(self.gossip.interval, FLUSH);
        }
    }

    /// 4 bytes for the number of time stamps, and 8 for each (bidder, stamp); 1 per request node, 12
    /// more if it has a winner (winner, bid). With routes, a bid is longer, and has a position on a
    /// route. The offers of links come on top.
    fn wire_bytes(&self, message: &Beliefs) -> u32 {
        let on_route = wire::bid_bytes(self.tender.route_objective()) + wire::STOP;
        let claim_bytes = |claim: &Option<Claim>| match claim {
            None => 1,
            Some(Claim { stop: None, .. }) => 13,
            Some(_) => (1 + wire::ID + on_route) as u32,
        };
        let claims: u32 = message.claims().iter().map(claim_bytes).sum();
        let links = self.links.wire_bytes(message.link_count());
        4 + 8 * message.stamps().len() as u32 + claims + links as u32
    }

    /// A message has all winning bids, on whatever request node.
    fn topic(&self, _message: &Beliefs) -> Topic {
        Topic {
            kind: MessageKind::Bids,
            about: None,
        }
    }

    /// Such as `x: A 7, y: B 6`.
    fn summarise(&self, message: &Beliefs) -> String {
        let request = &self.tender.request;
        let claims = request.ids().filter_map(|id| {
            let Claim { node, bid, .. } = message.of(id)?;
            let credits = bid.credits + request.threshold(&[id]);
            Some(format!(
                "{}: {} {credits}",
                request.name(id),
                self.names.of(node)
            ))
        });
        let claims = match claims.collect_vec() {
            claims if claims.is_empty() => "no claims".to_owned(),
            claims => claims.join(", "),
        };
        let offers = message.links().map(|number| self.links.offer(number));
        claims + &links::summarise(offers, &self.names)
    }

    fn warnings(&self) -> Vec<String> {
        let compositions = ignored("cbba", &self.tender, |_| false);
        compositions
            .into_iter()
            .chain(self.clock.iter().map(DutchClock::warning))
            .collect()
    }
}

impl Strategy for Cbba {
    type Snapshot = Beliefs;

    fn fingerprint(&self, agent: &CbbaAgent) -> u64 {
        let of_links = agent.beliefs.link_words().fold(0, combine);
        agent.beliefs.claims().iter().fold(of_links, |sum, claim| {
            let word = claim.map_or(u64::MAX, |claim| {
                u64::from(claim.stop.unwrap_or(0)) << 32 | u64::from(claim.node.0)
            });
            mix(sum ^ word)
        })
    }

    fn snapshot(&self, agent: &CbbaAgent) -> Beliefs {
        agent.beliefs.clone()
    }

    fn decide(&self, beliefs: &Beliefs) -> Decision {
        let request = &self.tender.request;
        if !request.has_paths() {
            return Decision::of(beliefs.view());
        }
        let offers = beliefs.links().map(|it| self.links.offer(it).clone());
        let offers = offers.collect_vec();
        Decision {
            // Each edge looks at each link at least once.
            steps: (offers.len() * request.edges.len()) as u64,
            ..Decision::of(with_paths(request, beliefs.view(), &offers))
        }
    }

    fn footprint(&self, agent: &CbbaAgent) -> Footprint {
        let own = agent.bidder.bytes() + size_of_val(&*agent.bundle);
        let heard = size_of_val(agent.beliefs.claims())
            + size_of_val(agent.beliefs.stamps())
            + self.links.len().div_ceil(8)
            + size_of_val(&*agent.unsent);
        Footprint {
            bids: agent.beliefs.claims().iter().flatten().count(),
            bytes: size_of_val(agent) + own + heard,
            ..Footprint::default()
        }
    }
}

impl CbbaAgent {
    /// The winner and the winning bid of each request node, as far as this node knows.
    pub fn beliefs(&self) -> &Beliefs {
        &self.beliefs
    }

    /// The request nodes that the node claims, in the order in which it took them.
    pub fn bundle(&self) -> &[Pick] {
        &self.bundle
    }

    /// Whether the bundle may be out of date, or a neighbour is.
    fn has_news(&self) -> bool {
        self.heard != self.beliefs || self.unsent.contains(&true)
    }

    fn hear(&mut self, beliefs: Beliefs) {
        if beliefs != self.heard {
            self.heard = beliefs;
            self.unsent.fill(true);
        }
    }

    /// Rebuilds the bundle against what the node has heard, and takes that over with its own claims
    /// in it.
    fn rebuild(&mut self, strategy: &Cbba, now: Nanos, effects: &mut impl Effects<Beliefs>) {
        let travel = strategy.tender.travel();
        let kept = self
            .bidder
            .picks_to_keep(travel, &self.bundle, &self.beliefs, &self.heard);
        self.bundle.truncate(kept);
        self.bidder.extend(travel, &mut self.bundle, &self.heard);
        if let Some(clock) = strategy.clock {
            // Bids fall along the bundle, so the clock reaches each before all that follow. Only
            // reserves can change that order; a pick then waits for those before it.
            let threshold = |pick: &Pick| strategy.tender.request.threshold(&[pick.request]);
            let reached = |pick: &Pick| clock.reaches(pick.bid.credits + threshold(pick));
            let is_early = |pick: &Pick| reached(pick) > self.clock.time(now);
            if let Some(first) = self.bundle.iter().skip(kept).position(is_early) {
                self.clock
                    .set(reached(&self.bundle[kept + first]), now, effects);
                self.bundle.truncate(kept + first);
            }
        }

        let beliefs = self.with_own_claims(&self.heard);
        self.note_changes(strategy, &beliefs, effects);
        self.beliefs = beliefs.clone();
        self.hear(beliefs);
    }

    /// Replaces what some beliefs say about this node by its bundle.
    fn with_own_claims(&self, heard: &Beliefs) -> Beliefs {
        let node = self.bidder.node;
        let mut own = vec![None; heard.claims().len()];
        for (request, claim) in self.bidder.claims(&self.bundle) {
            own[request.index()] = Some(claim);
        }

        let mut beliefs = heard.clone();
        let mut retracts = false;
        for (position, (own, heard)) in own.into_iter().zip(heard.claims()).enumerate() {
            let claim = own.or(heard.filter(|claim| claim.node != node));
            retracts |= claim < *heard;
            beliefs.set(RequestId::at(position), claim);
        }
        // Among equal stamps the higher claim wins, so a lower one needs a later stamp. A claim that
        // is merely outbid needs none.
        if retracts {
            beliefs.renew(node);
        }
        beliefs
    }

    /// Reports how new beliefs differ from the present ones.
    fn note_changes(
        &mut self,
        strategy: &Cbba,
        beliefs: &Beliefs,
        effects: &mut impl Effects<Beliefs>,
    ) {
        let node = self.bidder.node;
        let own_bid =
            |claim: &Option<Claim>| claim.filter(|it| it.node == node).map(|it| it.bid.credits);
        let winner = |claim: &Option<Claim>| claim.map(|claim| claim.node);
        let pairs = self.beliefs.claims().iter().zip(beliefs.claims());
        for (position, (before, after)) in pairs.enumerate() {
            let request = RequestId::at(position);
            // Claims are ranked by their surplus, but the recording has whole bids.
            let whole = |surplus| surplus + strategy.tender.request.threshold(&[request]);
            // The node's own bid shows in the recording only while it wins.
            if own_bid(before) != own_bid(after) {
                self.version += 1;
                let version = self.version;
                effects.note(match own_bid(after) {
                    Some(surplus) => EventKind::Bid {
                        request,
                        credits: whole(surplus),
                        version,
                    },
                    None => EventKind::BidWithdrawn { request, version },
                });
            }
            if winner(before) != winner(after) {
                effects.note(EventKind::Assigned {
                    request,
                    holder: winner(after),
                    credits: after
                        .map(|claim| whole(claim.bid.credits))
                        .unwrap_or_default(),
                });
            }
        }
    }

    /// Acts on what the node has heard, and sends its beliefs to all neighbours that may lack them.
    fn flush(&mut self, strategy: &Cbba, now: Nanos, effects: &mut impl Effects<Beliefs>) {
        self.flush_pending = false;
        if self.heard != self.beliefs {
            self.rebuild(strategy, now, effects);
        }
        if strategy.rebroadcasts > 0 && self.unsent.contains(&true) {
            let was_silent = self.rebroadcasts_left == 0;
            self.rebroadcasts_left = strategy.rebroadcasts;
            if was_silent {
                effects.wake_after(strategy.rebroadcast_interval, REBROADCAST);
            }
        }
        for (neighbour, unsent) in self.unsent.iter_mut().enumerate() {
            if std::mem::take(unsent) {
                effects.send(neighbour, self.beliefs.clone());
            }
        }
    }

    /// Repeats its beliefs to all neighbours, since it cannot know which messages were lost.
    fn rebroadcast(&mut self, strategy: &Cbba, effects: &mut impl Effects<Beliefs>) {
        for neighbour in 0..self.unsent.len() {
            effects.send(neighbour, self.beliefs.clone());
        }
        self.rebroadcasts_left -= 1;
        if self.rebroadcasts_left > 0 {
            effects.wake_after(strategy.rebroadcast_interval, REBROADCAST);
        }
    }
}
