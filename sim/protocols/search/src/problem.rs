//! The input of a search: what bids say, and nothing else of the container.

use huddle_model::job::affinity::TieBreak;
use huddle_model::{
    CompositionCondition, ContainerId, Credits, Demand, FreeCapacity, Hosts, LinkOffer,
    RequestEdge, RequestId,
};

/// Items with their bids, and what limits the choice among these.
pub struct Problem<'a> {
    /// What is to be stitched. Neighbours in this list that are equal in all respects are treated
    /// as copies of one item, whose permutations are not searched. In a long list, they need not be
    /// neighbours.
    pub items: &'a [Item<'a>],
    /// The conditions between the request nodes of the items, hard and soft.
    pub conditions: &'a [&'a CompositionCondition],
    /// The attribute values that the conditions compare. Only bidders are looked up.
    pub hosts: &'a dyn Hosts,
    /// What a bidder has free; `None` if that is enough for everything.
    pub capacity: &'a dyn Fn(ContainerId) -> Option<&'a FreeCapacity>,
    /// The edges of the request. Those that need no path, or have an end in no item, are ignored.
    pub edges: &'a [RequestEdge],
    /// The links that paths can take, each once, in any order. Their ends need not be bidders.
    pub links: &'a [LinkOffer],
    /// Which of equally good nodes is preferred; by default the lowest.
    pub ties: TieBreak,
}

/// Request nodes that are bid on as one, and go to one container node.
#[derive(Clone, Copy, Debug)]
pub struct Item<'a> {
    /// Its request nodes, by which conditions refer to it.
    pub requests: &'a [RequestId],
    /// How many of them are required.
    pub required: usize,
    /// How many of them are not optional, including the required ones.
    pub non_optional: usize,
    /// At most one bid of each container node, in any order.
    pub bids: &'a [Bid<'a>],
}

/// A container node's bid for an item.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bid<'a> {
    /// The bidder.
    pub node: ContainerId,
    /// What the whole item is worth there.
    pub credits: Credits,
    /// What each request node of the item takes of the bidder's capacity.
    pub demands: &'a [Demand],
}

impl Bid<'_> {
    /// What the whole item takes of a resource, in millionths.
    pub(crate) fn demand(&self, resource: usize) -> u64 {
        self.amounts(resource).fold(0, u64::saturating_add)
    }

    /// What each of its request nodes takes of a resource, in millionths.
    pub(crate) fn amounts(&self, resource: usize) -> impl Iterator<Item = u64> {
        self.demands
            .iter()
            .filter_map(move |demand| demand.get(resource).copied())
    }
}
