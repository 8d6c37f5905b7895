//! `cbba`: the consensus-based bundle algorithm, the standard of multi-robot task allocation.
//!
//! Agents are the container nodes, and tasks are the request nodes. Each node takes tasks into its
//! *bundle*, the highest marginal gain first, as long as it outbids the winner that it knows. With
//! [routes](huddle_model::route), the gain is what the best insertion of the task adds to the score
//! of the node's route, so of equal credits the shorter detour wins; without, it is the node's base
//! credits. Nodes send their winners and winning bids to their neighbours. A node that is outbid
//! releases that task and all that it took later.
//!
//! ```text
//!        A  B  C     A path A - B - C, with capacity for one task each.
//! x bids 7  6        A and B both take x. B learns of A's 7, gives x up and takes y.
//! y bids    6  5     C learns of B's 6 and gives y up.
//! ```
//!
//! In every order of messages, the result is that of the sequential greedy algorithm. That is worth
//! at least half of the optimum if marginal gains diminish and none is negative [1, section V].
//!
//! - `bundle` builds a node's bundle.
//! - `belief` holds winners, winning bids and time stamps, and merges them (Table I).
//! - `gossip` is the agent. Its head proves that the algorithm converges.
//! - `embedding` routes the edges of the request between the winners.
//! - `inspect` describes states for `huddle check`.
//!
//! The original \[1\] runs in rounds, and needs gains that diminish. What lifts both limits:
//!
//! - *Nodes send when their beliefs change* \[2\], and are silent otherwise. Time stamps date the
//!   information, not its arrival. In \[2\] they are clock times, one per task; here they count each
//!   bidder's retractions, so no clocks are needed.
//! - *Bid warping* \[3\]: a bid is at most the previous one of the bundle, although the node still
//!   chooses by true gains. Routes need this, since a task is often worth more once a neighbouring
//!   one is on the route.
//! - *A retraction reopens the bundle.* If the winner of a task withdraws, a node that had passed
//!   over that task releases what it took instead. Otherwise the result would depend on timing.
//!
//! Two points follow from Huddle's problems. A task that is not optional is taken even for a gain of
//! 0 or less, and required ones are taken first. Compositions are ignored with a warning, so the
//! stitching may break them.
//!
//! 1. H.-L. Choi, L. Brunet, J. P. How, "Consensus-Based Decentralized Auctions for Robust Task
//!    Allocation", IEEE Transactions on Robotics 25(4), 2009.
//! 2. L. B. Johnson, S. S. Ponda, H.-L. Choi, J. P. How, "Improving the Efficiency of a Decentralized
//!    Tasking Algorithm for UAV Teams with Asynchronous Communications", AIAA Guidance, Navigation,
//!    and Control Conference, 2010.
//! 3. L. B. Johnson, H.-L. Choi, S. S. Ponda, J. P. How, "Allowing Non-Submodular Score Functions in
//!    Distributed Task Allocation", IEEE Conference on Decision and Control, 2012.

mod belief;
mod bundle;
mod embedding;
mod gossip;
mod inspect;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use huddle_model::bidding::Bidding;
use huddle_model::parameter::{self, ParameterKind, ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::time::{MILLISECOND, Nanos};
use huddle_model::{LinkOffer, NodeNames, Tender};

use crate::clock::DutchClock;
use crate::strategy::common::GossipSettings;
use crate::strategy::links::LinkTable;

pub use belief::{Beliefs, Claim};
pub use bundle::Pick;
pub use gossip::CbbaAgent;

/// The default of the parameter `rebroadcast_ms`.
const REBROADCAST_MS: u64 = 100;

/// The `cbba` strategy for one tender.
#[derive(Debug)]
pub struct Cbba {
    tender: Arc<Tender>,
    links: LinkTable,
    /// Only for summaries of messages.
    names: NodeNames,
    gossip: GossipSettings,
    clock: Option<DutchClock>,
    /// The parameter `warping`.
    warps: bool,
    /// The parameters `rebroadcasts` and `rebroadcast_ms`.
    rebroadcasts: u32,
    rebroadcast_interval: Nanos,
}

impl Cbba {
    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        let summary = "the consensus-based bundle algorithm of Choi, Brunet and How; it plans \
                       routes, and ignores compositions";
        let warping = ParameterSpec::new(
            "warping",
            ParameterKind::Boolean,
            "whether a bid is at most the previous one of the bundle; without that, nodes may never \
             agree on routes",
        );
        let rebroadcasts = ParameterSpec::new(
            "rebroadcasts",
            ParameterKind::Integer(0, 1_000_000),
            "how often a node repeats its beliefs to all neighbours after their last change; by \
             default 0, but where the raw transport loses messages, so often that all are lost once \
             in a million times, from 10 to 200",
        );
        let rebroadcast_ms = ParameterSpec::new(
            "rebroadcast_ms",
            ParameterKind::Integer(1, 86_400_000),
            "the time between two rebroadcasts",
        );
        StrategySpec {
            name: "cbba".to_owned(),
            summary: summary.to_owned(),
            parameters: vec![
                warping.or(true),
                rebroadcasts,
                rebroadcast_ms.or(REBROADCAST_MS as i64),
            ],
            one_outcome: true,
            plans_routes: true,
            finds_paths: true,
            takes: WorkKinds::Request,
        }
    }

    /// The strategy for a tender. `links` are the offers of all links, which it only numbers.
    /// `clock` is that of a Dutch auction.
    pub fn new(
        tender: Arc<Tender>,
        bidding: &Bidding,
        names: NodeNames,
        links: &[LinkOffer],
        clock: Option<DutchClock>,
    ) -> Self {
        let whole = |name, default| parameter::whole(&bidding.parameters, name, default);
        Self {
            rebroadcasts: whole("rebroadcasts", 0) as u32,
            rebroadcast_interval: whole("rebroadcast_ms", REBROADCAST_MS) * MILLISECOND,
            links: LinkTable::new(&tender.request, links),
            tender,
            names,
            gossip: GossipSettings::new(bidding),
            clock,
            warps: parameter::boolean(&bidding.parameters, "warping", true),
        }
    }
}
