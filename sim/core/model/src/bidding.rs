//! The settings of the bidding, which all nodes of a run share.

use std::sync::Arc;

use crate::bidder::{Bid, Bidders};
use crate::parameter::Parameters;
use crate::time::{Distribution, MILLISECOND, Nanos};
use crate::{ContainerId, Expression};

/// How nodes bid.
#[derive(Clone, Debug)]
pub struct Bidding {
    /// The name of the strategy.
    pub strategy: String,
    /// Its parameters; others have their defaults.
    pub parameters: Parameters,
    /// When bids are announced.
    pub auction: Auction,
    /// Changes within this time are sent as one message; with 0, each is sent immediately.
    pub gossip_interval: Nanos,
    /// Which nodes start on their own, and when.
    pub start: Start,
    /// What nodes act on in place of their credits: see [`Tender::bid`](crate::Tender::bid).
    pub bid: Option<Bid>,
    /// What nodes pay for what they hold.
    pub payment: Payment,
    /// What the amounts of a job are for.
    pub per: Per,
    /// A long time for news to reach a neighbour. It is derived from the network before a run, for
    /// the strategies that wait for silence.
    pub hop_time: Nanos,
    /// When an answer is overdue, if nothing below the strategy retransmits. This is no key of
    /// scenarios: a run under the raw transport derives it from the network.
    pub retransmit_after: Option<Nanos>,
}

impl Bidding {
    /// The formula by which nodes bid, if there is one.
    pub fn formula(&self) -> Option<&Expression> {
        self.bid.as_ref()?.formula()
    }

    /// The bidders of the nodes, if they have any.
    pub fn bidders(&self) -> Option<&Arc<Bidders>> {
        self.bid.as_ref()?.bidders()
    }

    /// The defaults for a plan with a workload.
    pub fn of_jobs() -> Self {
        Self {
            strategy: "central".to_owned(),
            ..Self::default()
        }
    }
}

impl Default for Bidding {
    fn default() -> Self {
        Self {
            strategy: "coalition".to_owned(),
            parameters: Parameters::default(),
            auction: Auction::English,
            gossip_interval: 5 * MILLISECOND,
            start: Start::default(),
            bid: None,
            payment: Payment::None,
            per: Per::Job,
            hop_time: 10 * MILLISECOND,
            retransmit_after: None,
        }
    }
}

named! {
    /// What a node pays for the request nodes or the tasks that it holds.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Payment {
        /// Nothing.
        None = "none",
        /// Its bids.
        FirstPrice = "first_price",
        /// What the others lose because it takes part, after Vickrey, Clarke and Groves.
        Vcg = "vcg",
        /// The last prices that it has set.
        Price = "price",
    }
}

named! {
    /// What the worth of a job, and the values, bids and payments of its nodes, are for.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Per {
        /// The whole job.
        Job = "job",
        /// Each second in which it runs.
        Second = "second",
    }
}

/// When bids are announced.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Auction {
    /// Immediately.
    #[default]
    English,
    /// When a descending clock reaches the bid.
    Dutch {
        /// The time in which the clock falls from the highest to the lowest bid.
        duration: Nanos,
        /// The credits at which the clock starts; by default, the highest bid.
        start: Option<f64>,
    },
}

impl Auction {
    /// Its name in scenarios and recordings.
    pub fn name(&self) -> &'static str {
        match self {
            Self::English => "english",
            Self::Dutch { .. } => "dutch",
        }
    }
}

/// Which nodes start on their own, and when. Other nodes start with the first message that they
/// receive.
#[derive(Clone, PartialEq, Debug)]
pub enum Start {
    /// Every node, at a random time.
    All(Distribution),
    /// These nodes, at time 0. In each connected component without one of them, the lowest node.
    Nodes(Vec<ContainerId>),
}

impl Default for Start {
    fn default() -> Self {
        Self::All(Distribution::Constant(0))
    }
}
