//! `cbba`: the consensus-based bundle algorithm, the published method to compare with.
//!
//! H.-L. Choi, L. Brunet, J. P. How, "Consensus-Based Decentralized Auctions for Robust Task
//! Allocation", IEEE Transactions on Robotics 25(4), 2009. Agents are the container nodes, and
//! tasks are the request nodes. The score of a task is the node's base credits, whatever else the
//! node holds. So marginal gains never rise, as the paper requires.
//!
//! Each node takes tasks into its *bundle*, best first, as long as it has capacity (L_t in the
//! paper) and outbids the winner it knows. Then it sends its winners and winning bids to its
//! neighbours. On a path A - B - C with capacity for one task each:
//!
//! ```text
//!        A  B  C
//! x bids 7  6        A and B both take x. B learns of A's 7, gives x up and takes y.
//! y bids    6  5     C learns of B's 6 and gives y up.
//! ```
//!
//! The result is that of a sequential greedy assignment: at least half of the highest possible
//! welfare if no credits are negative (section V).
//!
//! - `belief` holds the winning bids (y) and winners (z) that a node knows. Its view is z.
//! - `table` decides between a node's belief and a neighbour's (Table I).
//! - `gossip` is the agent, with its bundle (algorithm 3), messages and time stamps (s). Its head
//!   proves that the algorithm terminates.
//!
//! Five points are left open by the paper or needed in an asynchronous network:
//!
//! - *Time stamps are counts.* In the paper, s is the time when a message was received, which is
//!   also when it was sent, because all agents send at once. Here messages take time, so a stamp is
//!   the number of times that the bidder has sent. It dates the information, not its arrival. A
//!   message is ignored if a later one on the same link, or later news of its sender by another
//!   route, has overtaken it.
//! - *Silence.* The paper's agents send in every iteration. Here a node sends only if its neighbour
//!   may hold something else.
//! - *A bid of 0 or less is a bid.* A task without a winner loses to any bid, because in this
//!   simulator no request node is left out to gain welfare.
//! - *Tasks may need different amounts.* The paper limits their number. Here a node stops at the
//!   first task for which it has no capacity, even if a later one would fit. Otherwise it might
//!   have to give up that one when it loses another, and its claims could change forever.
//! - *Compositions are not part of the model.* They are ignored with a warning, so the stitching
//!   may break them.

mod belief;
mod gossip;
mod table;

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::sync::Arc;

use huddle_problem::model::{ContainerId, Credits, Demand, Instance, RequestId};
use huddle_problem::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::Bidding;
use itertools::Itertools;

use crate::clock::DutchClock;
use crate::strategy::Hints;
use crate::strategy::common::GossipSettings;

pub use belief::{Beliefs, Win};
pub use gossip::{CbbaAgent, CbbaMessage};
pub use table::{Action, resolve};

/// The `cbba` strategy for one problem.
#[derive(Debug)]
pub struct Cbba {
    instance: Arc<Instance>,
    /// By request node.
    demands: Vec<Demand>,
    gossip: GossipSettings,
    clock: Option<DutchClock>,
    /// By container node, the position of its time stamp. Only nodes that can bid need one.
    stamp_of: Vec<Option<usize>>,
    bidders: usize,
}

impl Cbba {
    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        let summary = "the consensus-based bundle algorithm of Choi, Brunet and How; it ignores \
                       compositions, and its messages grow with the container";
        let name = "cbba".to_owned();
        let summary = summary.to_owned();
        StrategySpec {
            name,
            summary,
            parameters: Vec::new(),
            one_outcome: true,
            takes: WorkKinds::Request,
        }
    }

    /// The strategy for a problem.
    pub fn new(instance: &Arc<Instance>, bidding: &Bidding) -> Self {
        let mut bidders = 0;
        let mut stamp_of = Vec::new();
        let mut possible = Vec::new();
        for scores in instance
            .container
            .nodes()
            .map(|node| scores(instance, node))
        {
            possible.extend(
                [scores.first(), scores.last()]
                    .into_iter()
                    .flatten()
                    .map(|(_, score)| *score),
            );
            stamp_of.push((!scores.is_empty()).then_some(bidders));
            bidders += usize::from(!scores.is_empty());
        }
        Self {
            instance: Arc::clone(instance),
            demands: instance
                .request
                .ids()
                .map(|request| instance.demand(request))
                .collect(),
            gossip: GossipSettings::new(bidding),
            clock: DutchClock::new(bidding, possible.into_iter()),
            stamp_of,
            bidders,
        }
    }
}

/// The bids that a node can make, best first; of equal ones, the earlier request node first.
fn scores(instance: &Instance, node: ContainerId) -> Vec<(RequestId, Credits)> {
    let scores = instance
        .request
        .ids()
        .filter_map(|request| Some((request, instance.base_credits(node, request).ok()?)));
    scores.sorted_by_key(|(_, score)| Reverse(*score)).collect()
}

impl Hints for Cbba {}
