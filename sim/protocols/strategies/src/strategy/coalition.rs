//! `coalition`: the default strategy. Every message order ends in the same, best stitching.
//!
//! Nodes gossip a *retained set*: the few bids of their part that can still matter. Once all nodes
//! hold the same set, each one decides from it by the same search. For example, let `x` and
//! `y` exclude each other's node (`diff`):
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
//! 1. `problem` compiles the request: `same` joins request nodes into *items*, `share` joins items
//!    into *bundles*, and `diff` and `nshare` become *ties*. It also numbers every bid that can be
//!    made, best first.
//! 2. `gossip` is the agent. On its first `step`, it adds the node's own bids to its retained set.
//!    When a gossip interval ends, `flush` merges the sets of neighbours into it, and each
//!    `channel` sends on what its neighbour lacks. Where sets are large, `gathering` first
//!    collects all bids along a spanning tree.
//! 3. `retain` selects the bids to keep at each merge. For bundles of several items it computes a
//!    `ceiling`, which the bundle reaches whatever ties take away. Bids that cannot reach it are
//!    dropped.
//! 4. `decide` turns the set into a stitching, by the search of `huddle-search`.
//!
//! Conditions that are no ties, such as `spread` and all soft compositions, judge many bids
//! together. With one of them, more bids are kept.
//!
//! # Links
//!
//! If edges of the request need paths, each node also offers the links that it owns. Offers travel
//! in the retained set and are never dropped, nor are the bids on the ends of such edges: any of
//! them may be what a cheap path needs.

mod ceiling;
mod channel;
mod cover;
mod decide;
mod gathering;
mod gossip;
mod inspect;
mod problem;
mod retain;

use huddle_model::bidding::{Auction, Bidding, Start};
use huddle_model::event::EventKind;
use huddle_model::parameter::{ParameterKind, ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Value};

use self::ceiling::CeilingRule;
use crate::Effects;
use crate::clock::DutchClock;
use crate::strategy::common::GossipSettings;

pub use channel::CoalitionMessage;
pub(super) use decide::decide_among;
pub use gathering::Phase;
pub use gossip::CoalitionAgent;
pub use problem::{Bid, BidId, ItemId, Problem};
pub use retain::Retained;

/// The version that every bid is recorded with.
const BID_VERSION: u32 = 1;

/// The default `whole_set_bytes`: such a set fits into one packet.
const PACKET_BYTES: u32 = 1024;

/// Up to this many nodes, all sets are sent whole by default. Few messages replace each other there,
/// and `huddle check` has far fewer states to explore if none of them waits.
const SMALL_CONTAINER: usize = 12;

/// From this many nodes on, gossip is held back by default. Otherwise each node passes on many
/// bids that better ones are about to replace, and simulating that takes most of the time.
const LARGE_CONTAINER: usize = 100_000;

/// The default `hold_back` of such a container.
const LARGE_HOLD_BACK: u64 = 24;

/// From this many nodes on, large sets are gathered by default. Gossip ends after few rounds in a
/// smaller container.
const GATHERING_CONTAINER: usize = 500;

/// A set is large from this wire size on.
const LARGE_SET_BYTES: u32 = 32_000;

/// The default `gather_hops`, for each doubling of the nodes. Gathering crosses the container three
/// times, and paths in a small world have up to about two hops for each doubling.
const HOPS_PER_DOUBLING: u64 = 6;

/// The `coalition` strategy for one problem.
#[derive(Debug)]
pub struct Coalition {
    problem: Problem,
    gossip: GossipSettings,
    /// The extra delay before gossip, in gossip intervals, for a node with one link; it is divided
    /// by the number of links.
    hold_back: u64,
    /// Whether that follows from the size of the container, and not from the scenario.
    holds_back_unasked: bool,
    /// The deadline for gathering bids, in hops; with 0, nodes gossip from the start.
    gather_hops: u64,
    /// Whether that follows from the size of the problem, and not from the scenario.
    gathers_unasked: bool,
    /// The node that gathers them.
    root: ContainerId,
    clock: Option<DutchClock>,
    /// The maximum number of search steps of one decision.
    budget: u64,
    /// Sets up to this wire size are sent whole.
    whole_set_bytes: u32,
    /// Whether some set can be larger.
    sends_differences: bool,
    /// Whether some bundle has a ceiling. Otherwise a dropped bid never matters again.
    has_ceilings: bool,
}

impl Coalition {
    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        let summary = "gossips the few bids that can still matter; every message order ends in \
                       the same, best stitching";
        let cap = "the maximum number of bids retained per item (request nodes joined by `same`)";
        let hold_back = "extra delay before a node passes on news, in gossip intervals, divided \
                         by the node's links; 0 turns it off. By default 0, or 24 on 100,000 nodes \
                         and more with the default `gossip_interval`";
        let whole = "sets up to this size are sent whole; of larger ones, a message carries only \
                     what the neighbour lacks. By default 1024, or no limit on up to 12 nodes";
        let gather = "nodes first gather all bids along a spanning tree, and gossip when that is \
                      done, or after the time of this many hops; 0 turns it off. By default 0, or \
                      6 for each doubling of the nodes if there are 500 or more, the auction is \
                      English, and the retained set of all bids has at least 32 kB";
        let integer = |name, summary, least, most, default: i64| {
            ParameterSpec::new(name, ParameterKind::Integer(least, most), summary).or(default)
        };
        StrategySpec {
            name: "coalition".to_owned(),
            summary: summary.to_owned(),
            one_outcome: true,
            plans_routes: false,
            finds_paths: true,
            takes: WorkKinds::Request,
            parameters: vec![
                integer("retention_cap", cap, 1, 1_000_000, 4096),
                ParameterSpec::new("hold_back", ParameterKind::Integer(0, 1_000_000), hold_back),
                ParameterSpec::new("gather_hops", ParameterKind::Integer(0, 1_000_000), gather),
                ParameterSpec::new(
                    "whole_set_bytes",
                    ParameterKind::Integer(0, 1_000_000_000),
                    whole,
                ),
                integer(
                    "decision_budget",
                    "the maximum number of search steps of one decision on a request",
                    1,
                    i64::MAX,
                    huddle_search::DEFAULT_BUDGET as i64,
                ),
            ],
        }
    }

    /// The rules for bids that are gathered once, where no node can offer a bid again that others
    /// dropped. All bids are made at once.
    pub(crate) fn without_ceilings(mut problem: Problem, bidding: &Bidding) -> Self {
        problem.remove_ceilings();
        let mut bidding = Bidding {
            auction: Auction::English,
            ..bidding.clone()
        };
        // Finding the default would take a selection from all bids.
        let gather_hops = "gather_hops".to_owned();
        bidding.parameters.insert(gather_hops, Value::Integer(0));
        Self {
            // Nothing is gossiped.
            holds_back_unasked: false,
            ..Self::new(problem, &bidding)
        }
    }

    /// The strategy for a problem, with the parameters of `bidding` or their defaults.
    pub fn new(mut problem: Problem, bidding: &Bidding) -> Self {
        let parameter = |name: &str| match bidding.parameters.get(name) {
            Some(Value::Integer(number)) => *number as u64,
            _ => Self::spec().integer_default(name) as u64,
        };
        problem.cap = parameter("retention_cap") as usize;
        // Like its duration, the range of a Dutch clock is a setting that all nodes are given.
        let clock = DutchClock::new(bidding, problem.bids.iter().map(|bid| bid.credits));
        if let Some(clock) = &clock {
            problem.order_bids_of_nodes(|credits| clock.reaches(credits));
        }
        let is_set = bidding.parameters.contains_key("hold_back");
        let holds_back_unasked = !is_set
            && problem.node_names.len() >= LARGE_CONTAINER
            && bidding.gossip_interval == Bidding::default().gossip_interval;
        let hold_back = if is_set {
            parameter("hold_back")
        } else if holds_back_unasked {
            LARGE_HOLD_BACK
        } else {
            0
        };
        let budget = parameter("decision_budget");
        let whole_set_bytes = if bidding.parameters.contains_key("whole_set_bytes") {
            parameter("whole_set_bytes") as u32
        } else if problem.node_names.len() <= SMALL_CONTAINER {
            u32::MAX
        } else {
            PACKET_BYTES
        };
        let has_hops = bidding.parameters.contains_key("gather_hops");
        let gathers_unasked = !has_hops && clock.is_none() && gains_by_gathering(&problem);
        let gather_hops = if has_hops {
            parameter("gather_hops")
        } else if gathers_unasked {
            HOPS_PER_DOUBLING * u64::from(problem.node_names.len().ilog2())
        } else {
            0
        };
        // The root must start by itself.
        let root = match &bidding.start {
            Start::All(_) => None,
            Start::Nodes(nodes) => nodes.first().copied(),
        };
        let mut rules = problem.bundles.iter().map(|bundle| &bundle.rule);
        Self {
            whole_set_bytes,
            sends_differences: problem.max_wire_bytes() > whole_set_bytes as usize,
            has_ceilings: rules.any(|rule| !matches!(rule, CeilingRule::None)),
            problem,
            gossip: GossipSettings::new(bidding),
            hold_back,
            holds_back_unasked,
            gather_hops,
            gathers_unasked,
            root: root.unwrap_or(ContainerId(0)),
            clock,
            budget,
        }
    }

    /// Records a bid as one event per request node.
    pub(crate) fn note_bid<M>(&self, bid: BidId, effects: &mut impl Effects<M>) {
        if !effects.is_recorded() {
            return;
        }
        for (request, credits) in self.problem.parts(bid) {
            effects.note(EventKind::Bid {
                request,
                credits,
                version: BID_VERSION,
            });
        }
    }

    /// The request as items, bundles and ties, with all bids that can be made.
    pub fn problem(&self) -> &Problem {
        &self.problem
    }

    /// How long a node with this many links collects news before it gossips.
    ///
    /// With `hold_back`, hubs wait longest before their first message, because their many
    /// neighbours have news for them. Later, nodes with few links wait longest, because hubs have
    /// already told most of their neighbours.
    fn gossip_delay(&self, links: usize, has_flushed: bool) -> Nanos {
        let links = links.max(1) as u64;
        let interval = self.gossip.interval;
        let delay = match (self.hold_back, has_flushed) {
            (0, _) => interval,
            (_, false) => interval.saturating_mul(1 + u64::from(links.ilog2())),
            (hold_back, true) => {
                interval.saturating_add(interval.saturating_mul(hold_back) / links)
            }
        };
        // This is added to the current time, which no scenario lets exceed `Nanos::MAX / 4`.
        delay.min(Nanos::MAX / 4)
    }

    /// What is retained of all bids of some nodes. If they are a connected component, each of them
    /// must hold this set when the run is quiescent.
    pub fn retained_of(&self, nodes: &[ContainerId]) -> Retained {
        Retained::select(
            &self.problem,
            nodes.iter().flat_map(|node| self.problem.offers_of(*node)),
        )
    }
}

/// Whether gossip would take many rounds, in which nodes merge large sets.
fn gains_by_gathering(problem: &Problem) -> bool {
    let all = (0..problem.part_count()).flat_map(|part| problem.numbers_of_part(part));
    problem.node_names.len() >= GATHERING_CONTAINER
        && problem.max_wire_bytes() >= LARGE_SET_BYTES as usize
        && Retained::select(problem, all.map(BidId)).wire_bytes() >= LARGE_SET_BYTES
}
