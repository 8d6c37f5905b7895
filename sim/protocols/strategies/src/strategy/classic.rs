//! The bidding rule of graph_stitcher: `classic_sync` in that tool's synchronous walk, and `classic`
//! in a network with real delays.
//!
//! Each node has a table of the bids of all bidders that it has heard of, and knows who claims
//! which request node. Whenever it is told something, it computes its bids again, and claims each
//! request node on which it bids more than the present claim. A claim keeps its credits when the bid
//! behind it falls or is dropped; only a group that gives way under `share` releases its claims.
//!
//! So without capacities, holders always settle, although not always on a valid stitching. Bids need
//! not: under `diff`, a node raises its bid on the request node that nobody bids on, which removes
//! the reason for it.
//!
//! - `rule` computes a node's bids, and `groups` compares the groups of a `share`.
//! - `table` stores what bidders have told. It grows with the container, so these strategies are for
//!   hundreds of nodes.
//! - `bidder` connects both: it bids and claims. `gossip` (`classic`) and `walk` (`classic_sync`) use
//!   it.
//! - `inspect` describes the states of `classic`, so that runs that never end are detected.

mod bidder;
mod gossip;
mod groups;
mod inspect;
mod rule;
mod table;
mod walk;

use std::sync::Arc;

use huddle_model::bidding::Bidding;
use huddle_model::parameter::{self, ParameterKind, ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::{Composition, CompositionCondition, Host, NodeNames, Tender};

use crate::clock::DutchClock;
use crate::strategy::common::is_basic;
use crate::strategy::ignored;

pub use gossip::{Classic, ClassicAgent, ClassicMessage};
pub use walk::{ClassicSync, WalkMessage, Walker};

use rule::{Boost, base_bids};

/// The published factor for a bid that an assignment of another node helps.
const ASSIGNED_BOOST: f64 = 1.5;

/// The published factor for a bid that a bid of another node helps.
const BID_BOOST: f64 = 1.25;

/// The settings that all nodes of a run share.
#[derive(Debug)]
pub struct BiddingRules {
    tender: Arc<Tender>,
    names: NodeNames,
    assigned_boost: Boost,
    bid_boost: Boost,
    clock: Option<DutchClock>,
}

impl BiddingRules {
    /// The rule for a call for bids, with the parameters of `bidding` or their defaults. `hosts` only
    /// set the range of a Dutch clock.
    pub fn new<'h>(
        tender: Arc<Tender>,
        bidding: &Bidding,
        names: NodeNames,
        hosts: impl Iterator<Item = Host<'h>>,
    ) -> Self {
        let boost =
            |name, default| Boost::new(parameter::number(&bidding.parameters, name, default));
        let assigned_boost = boost("assigned_boost", ASSIGNED_BOOST);
        let bid_boost = boost("bid_boost", BID_BOOST);
        // The clock must start high enough for boosted bids.
        let base = hosts.flat_map(|host| base_bids(&tender, host).into_values());
        let clock = DutchClock::new(
            bidding,
            base.flat_map(|credits| [credits, assigned_boost.of(credits)]),
        );
        Self {
            tender,
            names,
            assigned_boost,
            bid_boost,
            clock,
        }
    }

    /// The compositions that the rule knows, in the order in which it applies them.
    fn conditions(&self) -> impl Iterator<Item = &CompositionCondition> {
        let all = self.tender.composition_conditions();
        all.map(|(_, condition)| condition)
            .filter(|condition| is_basic(condition))
    }

    /// The conditions `share`, for which nodes compare groups.
    fn shares(&self) -> impl Iterator<Item = &CompositionCondition> {
        self.conditions()
            .filter(|condition| matches!(condition.composition, Composition::Share(_)))
    }

    fn warnings(&self) -> Vec<String> {
        let ignored = ignored("classic", &self.tender, is_basic);
        ignored
            .into_iter()
            .chain(self.clock.iter().map(DutchClock::warning))
            .collect()
    }
}

/// The spec of a strategy with the parameters of the rule.
fn spec(name: &str, summary: &str) -> StrategySpec {
    let kind = ParameterKind::Number(0.0, 1_000.0);
    let boost = |name, summary, default: f64| ParameterSpec::new(name, kind, summary).or(default);
    let parameters = vec![
        boost(
            "assigned_boost",
            "factor on a bid that another node's assignment helps",
            ASSIGNED_BOOST,
        ),
        boost(
            "bid_boost",
            "factor on a bid that another node's bid helps",
            BID_BOOST,
        ),
    ];
    let name = name.to_owned();
    let summary = summary.to_owned();
    StrategySpec {
        name,
        summary,
        parameters,
        one_outcome: false,
        plans_routes: false,
        finds_paths: false,
        takes: WorkKinds::Request,
    }
}
