//! `coalition`: the default strategy. Every message order ends in the same, best stitching.
//!
//! Nodes gossip a *retained set*: the few bids of their part that can still matter. Once all nodes hold the same set,
//! each one decides from it by the same exact search. For example, let `x` and `y` exclude each other's node (`diff`):
//!
//! ```text
//!        A  B  C  D
//! x bids 9  7  4  2     y can take one node from x, so x keeps its two best bids: A 9 and B 7
//! y bids 8  3  5  1     likewise A 8 and C 5
//! ```
//!
//! All other bids are dropped. The best choice from these four is `x` on B and `y` on A, worth 15.
//!
//! # The path of a bid
//!
//! 1. `problem` compiles the request: `same` joins request nodes into *items*, `share` joins items into *bundles*, and
//!    `diff` and `nshare` become *ties*. It also numbers every bid that can be made, best first.
//! 2. `gossip` is the agent. On its first `step`, it adds the node's own bids to its retained set. When a gossip
//!    interval ends, `flush` merges the sets of neighbours into it and sends the result on.
//! 3. `retain` selects the bids to keep at each merge. For bundles of several items it computes a `ceiling`, which the
//!    bundle reaches whatever ties take away. Bids that cannot reach it are dropped.
//! 4. `decide` turns the set into a stitching. `choice` is the exact search behind it, and `totals` uses the same
//!    search for the best total of one bundle.
//!
//! Conditions that are no ties, such as `spread` and all soft compositions, judge many bids together. With one of them, more bids are
//! kept, and `further` decides.

mod bid;
mod ceiling;
mod choice;
mod cover;
mod decide;
mod further;
mod gossip;
mod key_counts;
mod message;
mod problem;
mod retain;
mod totals;

use std::sync::Arc;

use huddle_problem::event::{EventKind, MessageKind, Topic};
use huddle_problem::model::{ContainerId, Instance, Value};
use huddle_problem::parameter::{ParameterKind, ParameterSpec, StrategySpec, Takes};
use huddle_problem::plan::{Auction, Bidding, Nanos, Start};

use crate::Description;
use crate::clock::DutchClock;
use crate::strategy::{Coming, Decision, Footprint, Input, Insight, Speed, Strategy, World};

pub use bid::{Bid, BidId, ItemId};
pub use gossip::CoalitionAgent;
pub use message::CoalitionMessage;
pub use problem::Problem;
pub use retain::{Retained, apart, sets_once};

/// The `coalition` strategy for one problem.
#[derive(Debug)]
pub struct Coalition {
    problem: Problem,
    gossip_interval: Nanos,
    /// The extra delay before gossip, in gossip intervals, for a node with one link; it is divided by the number of
    /// links.
    hold_back: u64,
    clock: Option<DutchClock>,
    wakes_others: bool,
    budget: u64,
}

impl Coalition {
    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        StrategySpec {
            name: "coalition".to_owned(),
            one_outcome: true,
            takes: Takes::Request,
            summary:
                "gossips the few bids that can still matter; every message order ends in the same, best \
                      stitching"
                    .to_owned(),
            parameters: vec![
                ParameterSpec {
                    name: "retention_cap",
                    summary: "most bids retained per item (request nodes joined by `same`)",
                    kind: ParameterKind::Integer(1, 1_000_000),
                    default: Some(Value::Integer(4096)),
                },
                ParameterSpec {
                    name: "ceiling_budget",
                    summary: "most search steps for the least worth of request nodes joined by `share`; \
                              if they do not suffice, more of their bids are kept",
                    kind: ParameterKind::Integer(1, i64::MAX),
                    default: Some(Value::Integer(100_000)),
                },
                ParameterSpec {
                    name: "hold_back",
                    summary: "extra delay before a node passes on news, in gossip intervals, \
                              divided by the node's links; 0 turns it off",
                    kind: ParameterKind::Integer(0, 1_000_000),
                    default: Some(Value::Integer(0)),
                },
                ParameterSpec {
                    name: "decision_budget",
                    summary: "most search steps of one decision",
                    kind: ParameterKind::Integer(1, i64::MAX),
                    default: Some(Value::Integer(2_000_000)),
                },
            ],
        }
    }

    /// The rules for bids that are gathered once, where no node can offer a bid again that others dropped. All bids are made at once.
    pub(crate) fn without_ceilings(instance: &Arc<Instance>, bidding: &Bidding) -> Self {
        let bidding = Bidding { auction: Auction::English, ..bidding.clone() };
        let strategy = Self::new(instance, &bidding);
        Self { problem: strategy.problem.without_ceilings(), ..strategy }
    }

    /// The strategy for a problem, with the parameters of `bidding` or their defaults.
    pub fn new(instance: &Arc<Instance>, bidding: &Bidding) -> Self {
        let parameter = |name: &str| match bidding.parameters.get(name) {
            Some(Value::Integer(number)) => *number,
            _ => Self::spec().integer_default(name),
        };
        let mut problem = Problem::new(Arc::clone(instance), parameter("retention_cap") as usize)
            .with_ceiling_budget(parameter("ceiling_budget") as u64);
        let nodes = instance.container.nodes();
        let possible = nodes.flat_map(|node| problem.bids_of(node)).map(|bid| bid.credits);
        let clock = DutchClock::new(&bidding.auction, possible);
        if let Some(clock) = &clock {
            problem.order_bids_of_nodes(|credits| clock.reaches(credits));
        }
        Self {
            problem,
            gossip_interval: bidding.gossip_interval,
            hold_back: parameter("hold_back") as u64,
            clock,
            wakes_others: matches!(bidding.start, Start::Nodes(_)),
            budget: parameter("decision_budget") as u64,
        }
    }

    /// Records a bid as one event per request node.
    pub(crate) fn note_bid<M, W: World<M>>(&self, bid: BidId, world: &mut W) {
        if !world.is_recorded() {
            return;
        }
        let (problem, instance) = (&self.problem, self.problem.instance());
        let bid = problem.bid(bid);
        let requests = &problem.item(bid.item).requests;
        for request in requests {
            // An item with one request node: the bid has the credits of that request node.
            let credits = match requests.len() {
                1 => Ok(bid.credits),
                _ => instance.base_credits(bid.node, *request),
            };
            if let Ok(credits) = credits {
                world.note(EventKind::Bid { request: *request, credits, version: Bid::VERSION });
            }
        }
    }

    /// The compiled problem.
    pub fn problem(&self) -> &Problem {
        &self.problem
    }

    /// How long a node with this many links collects news before it gossips.
    ///
    /// With `hold_back`, hubs wait longest before their first message, because their many neighbours have news for
    /// them. Later, nodes with few links wait longest, because hubs have already told most of their neighbours.
    fn gossip_delay(&self, links: usize, has_gossiped: bool) -> Nanos {
        let (links, interval) = (links.max(1) as u64, self.gossip_interval);
        let gossip_delay = match (self.hold_back, has_gossiped) {
            (0, _) => interval,
            (_, false) => interval.saturating_mul(1 + u64::from(links.ilog2())),
            (hold_back, true) => interval.saturating_add(interval.saturating_mul(hold_back) / links),
        };
        // This is added to the current time, which no scenario lets exceed `Nanos::MAX / 4`.
        gossip_delay.min(Nanos::MAX / 4)
    }

    /// The set that every node of a part must hold when the run is at rest: what is retained of all the part's bids.
    pub fn retained_of_part(&self, part: usize) -> Retained {
        let nodes = &self.problem.instance().container.parts()[part];
        let bids: Vec<Bid> = nodes.iter().flat_map(|node| self.problem.bids_of(*node)).collect();
        Retained::select(&self.problem, bids)
    }
}

impl Strategy for Coalition {
    type Agent = CoalitionAgent;
    type Message = CoalitionMessage;
    type Snapshot = Retained;

    fn agent(&self, node: ContainerId, _incarnation: u16) -> CoalitionAgent {
        CoalitionAgent::new(self, node)
    }

    fn step<W: World<CoalitionMessage>>(
        &self,
        agent: &mut CoalitionAgent,
        input: Input<CoalitionMessage>,
        now: Nanos,
        world: &mut W,
    ) {
        agent.step(self, input, now, world);
    }

    fn fingerprint(&self, agent: &CoalitionAgent) -> u64 {
        agent.fingerprint()
    }

    fn snapshot(&self, agent: &CoalitionAgent) -> Retained {
        agent.retained().clone()
    }

    fn decide(&self, retained: &Retained) -> Decision {
        decide::decide(&self.problem, retained, self.budget)
    }

    fn wire_bytes(&self, message: &CoalitionMessage) -> u32 {
        message.wire_bytes()
    }

    fn footprint(&self, agent: &CoalitionAgent) -> Footprint {
        agent.footprint()
    }
}

impl Insight for Coalition {
    /// This also works with a Dutch clock: whatever its duration, any node may be the first that it reaches.
    fn describe(&self, node: ContainerId, agent: &CoalitionAgent, state: &mut Description) -> bool {
        agent.describe(&self.problem, node, state);
        true
    }

    fn describe_message(
        &self,
        (node, receiver): (ContainerId, &CoalitionAgent),
        neighbour: usize,
        message: &CoalitionMessage,
        state: &mut Description,
    ) {
        receiver.describe_message(&self.problem, node, neighbour, message, state);
    }

    fn describe_content(
        &self,
        way: (ContainerId, ContainerId),
        message: &CoalitionMessage,
        state: &mut Description,
    ) -> bool {
        message.describe(&self.problem, way, state);
        true
    }

    fn is_spent(&self, receiver: &CoalitionAgent, neighbour: usize, message: &CoalitionMessage) -> bool {
        receiver.is_spent(&self.problem, neighbour, message)
    }

    fn topic(&self, message: &CoalitionMessage) -> Topic {
        let ids = message.retained.ids();
        let item = |id: Option<&BidId>| id.map(|id| self.problem.bid(*id).item);
        // The bids are in the order of their items.
        let only = item(ids.first()).filter(|first| item(ids.last()) == Some(*first));
        let requests = only.map(|item| &*self.problem.item(item).requests);
        let about = requests.and_then(|requests| if let [one] = requests { Some(one.0) } else { None });
        Topic { kind: MessageKind::Bids, about }
    }

    fn summarise(&self, message: &CoalitionMessage) -> String {
        message.retained.tell(&self.problem)
    }

    fn notices(&self) -> Vec<String> {
        let mut notices = self.problem.notices();
        notices.extend(self.clock.iter().map(DutchClock::notice));
        notices
    }
}

impl Speed for Coalition {
    fn read_ahead(&self, agent: &CoalitionAgent, coming: Coming<'_, CoalitionMessage>) -> u64 {
        agent.read_ahead(coming)
    }
}
