//! The request as `coalition` sees it: items, bundles and ties.
//!
//! ```text
//! same:  {a, b}       →  item {a, b}                 one node for both
//! share: {b, c} zone  →  bundle {a, b} + {c}         stitched together or not at all, in one zone
//! diff:  {c, d}       →  tie between {c} and {d}     the node of one is taken from the other
//! ```
//!
//! `compile` builds these, and numbers all bids that can be made. Agents gain nothing from the
//! numbers that they could not tell from the bids; they only make sets cheaper to compare and
//! merge.

mod capacities;
mod compile;

use std::sync::Arc;

use huddle_problem::model::{ContainerId, Credits, Instance, RequestId};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use self::capacities::Capacities;
use super::ceiling::CeilingRule;
use super::retain::Retained;

/// The position of an item.
pub type ItemId = usize;

/// The position of an attribute among those by which compositions judge.
pub type AttributeId = usize;

/// The number of an attribute's value, from 1; 0 if the node lacks the attribute.
pub type Symbol = u32;

/// The number of a bid among all that can be made in the problem, sorted by item, then best first.
/// So the lower of two numbers for one item is the better bid, and a set of bids is a sorted list
/// of numbers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct BidId(pub u32);

/// The numbers of some bids: one list per item, best first.
pub type ByItem<'a> = SmallVec<[&'a [BidId]; 8]>;

/// A container node's bid for an item. It never changes. When the problem changes, or the bidder
/// restarts without memory, all bids are made again, and the epoch on the messages tells the two
/// generations apart.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bid {
    /// Sum of base credits over the item's request nodes.
    pub credits: Credits,
    /// The item that it bids on.
    pub item: ItemId,
    /// The container node that bids.
    pub node: ContainerId,
    /// The number of its *key*: the bidder's values of the attributes within which bids for the
    /// item are compared.
    pub key: u32,
}

/// Request nodes that must be on one container node.
#[derive(Clone, Default, Debug)]
pub struct Item {
    /// Its request nodes in order. Items are ordered by their first request node.
    pub requests: Vec<RequestId>,
    pub bundle: usize,
    /// The constraints between a bid for this item and a bid for another, ascending.
    pub constraints: Vec<(Constraint, ItemId)>,
    /// The attributes that a bidder must have, ascending.
    pub needs: Vec<AttributeId>,
    /// The number of its `nshare` ties by attribute. The attribute with the most choices of values
    /// is last.
    pub nshare: Vec<(AttributeId, usize)>,
    /// How many other items can take a node from it but no value.
    pub node_ties: usize,
    /// Those of `nshare` that count among the bids of one key. The other attributes are part of the
    /// key.
    pub value_ties: Vec<(AttributeId, usize)>,
    /// The attributes that make the key of its bids.
    pub key: Vec<AttributeId>,
    /// The number after that of its last bid.
    bids_end: u32,
}

impl Item {
    /// Whether it has this constraint with another item.
    pub fn is_tied(&self, constraint: Constraint, other: ItemId) -> bool {
        self.constraints.binary_search(&(constraint, other)).is_ok()
    }

    /// The wire size of a bid for it: bidder (4 bytes), item (2), incarnation (2), version (4),
    /// credits (8), and 8 bytes per attribute value.
    pub fn bid_bytes(&self) -> usize {
        20 + 8 * self.needs.len()
    }
}

/// A constraint between two bids for different items.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Constraint {
    DifferentNode,
    DifferentValue(AttributeId),
    SameValue(AttributeId),
}

impl Constraint {
    /// Whether it keeps two bids apart.
    pub fn is_tie(self) -> bool {
        !matches!(self, Self::SameValue(_))
    }
}

/// Items of a bundle that must have one value of an attribute.
#[derive(Debug)]
pub struct ShareClass {
    pub attribute: AttributeId,
    pub items: Vec<ItemId>,
}

/// Items that are stitched together or not at all.
#[derive(Default, Debug)]
pub struct Bundle {
    pub items: Vec<ItemId>,
    /// The values that its items share; the class with the most items first.
    pub classes: Vec<ShareClass>,
    /// If it has several items: its ties to items of other bundles, each with the number of such
    /// items.
    pub outside: Vec<(OutsideTie, usize)>,
    pub rule: CeilingRule,
    /// Whether its own conditions contradict each other, such as a `diff` inside a `same`. It gets
    /// no bids.
    pub impossible: bool,
}

/// A tie between a bundle and an item outside, which can take one node or value from it.
#[derive(PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct OutsideTie {
    /// Whether a node or a value is taken.
    pub constraint: Constraint,
    /// The bundle's items that lose what is taken, ascending.
    pub items: Vec<ItemId>,
    /// The bundle's items that lose a node only if it has little capacity, ascending.
    pub crowded: Vec<ItemId>,
}

/// A compiled problem, shared by all agents of a run.
#[derive(Debug)]
pub struct Problem {
    instance: Arc<Instance>,
    pub(super) items: Vec<Item>,
    /// By their first item.
    pub(super) bundles: Vec<Bundle>,
    /// The bundles that ties connect. Where capacity is limited, all compete and form one
    /// component.
    pub(super) components: Vec<Vec<usize>>,
    /// By attribute and container node.
    symbols: Vec<Vec<Symbol>>,
    /// By attribute, how many values the container has.
    pub(super) value_counts: Vec<usize>,
    pub(super) capacities: Capacities,
    /// All bids that can be made, by number.
    pub(super) bids: Vec<Bid>,
    /// The number of different keys.
    pub(super) keys: usize,
    /// The bids of all nodes, node by node.
    by_node: Vec<BidId>,
    /// By node, where its bids start in `by_node`; then the end.
    node_starts: Vec<u32>,
    /// Most bids retained per item.
    pub(super) cap: usize,
    /// Most steps of the search for one ceiling.
    pub(super) ceiling_budget: u64,
    /// Whether bids are dropped for the ceiling of their bundle.
    pub(super) has_ceilings: bool,
    /// Whether some conditions are no ties, so that they judge many bids together.
    pub(super) has_further_conditions: bool,
    empty_set: Retained,
}

impl Problem {
    /// The container, request and conditions that it was compiled from.
    pub fn instance(&self) -> &Arc<Instance> {
        &self.instance
    }

    /// The empty set, which every node holds before it starts.
    pub fn empty_set(&self) -> &Retained {
        &self.empty_set
    }

    /// A bid by its number.
    #[inline]
    pub fn bid(&self, id: BidId) -> &Bid {
        &self.bids[id.0 as usize]
    }

    /// The numbers of all bids of a node, in the order in which it makes them.
    pub fn ids_of(&self, node: ContainerId) -> &[BidId] {
        &self.by_node
            [self.node_starts[node.index()] as usize..self.node_starts[node.index() + 1] as usize]
    }

    /// Sorts each node's bids by a key computed from their credits; equal ones stay in item order.
    pub(super) fn order_bids_of_nodes<T: Ord>(&mut self, key: impl Fn(Credits) -> T) {
        for range in self.node_starts.windows(2) {
            let ids = &mut self.by_node[range[0] as usize..range[1] as usize];
            ids.sort_by_key(|id| key(self.bids[id.0 as usize].credits));
        }
    }

    /// Splits ascending numbers of bids by item.
    pub(super) fn by_item<'a>(&self, mut ids: &'a [BidId]) -> ByItem<'a> {
        let of_item = |item: &Item| {
            let (own, rest) = ids.split_at(ids.partition_point(|id| id.0 < item.bids_end));
            ids = rest;
            own
        };
        self.items.iter().map(of_item).collect()
    }

    /// The bids with these numbers, for searches that look at them many times.
    pub(super) fn look_up(&self, ids: &[BidId]) -> Vec<Bid> {
        ids.iter().map(|id| *self.bid(*id)).collect()
    }

    /// The bidder's value of an attribute.
    #[inline]
    pub(super) fn symbol(&self, bid: &Bid, attribute: AttributeId) -> Symbol {
        self.symbols[attribute][bid.node.index()]
    }

    /// The *target* of a bid: the number of the node or value that a constraint compares.
    #[inline]
    pub(super) fn target(&self, bid: &Bid, constraint: Constraint) -> u32 {
        match constraint {
            Constraint::DifferentNode => bid.node.0,
            Constraint::DifferentValue(attribute) | Constraint::SameValue(attribute) => {
                self.symbol(bid, attribute)
            }
        }
    }

    /// Whether two bids meet a constraint.
    pub(super) fn satisfies(&self, left: &Bid, right: &Bid, constraint: Constraint) -> bool {
        (self.target(left, constraint) != self.target(right, constraint)) == constraint.is_tie()
    }

    /// Whether another item can take a node from an item but no value: by a `diff` or, where
    /// capacity is limited, in any case. An item that is tied by `nshare` takes a value and with it
    /// the node.
    pub(super) fn takes_node(&self, other: ItemId, from: ItemId) -> bool {
        let item = &self.items[from];
        let takes_value = |(attribute, _): &(AttributeId, usize)| {
            item.is_tied(Constraint::DifferentValue(*attribute), other)
        };
        other != from
            && (self.capacities.are_limited() || item.is_tied(Constraint::DifferentNode, other))
            && !item.nshare.iter().any(takes_value)
    }

    /// Whether a bid is lost when an outside item takes its target by this tie. Where only capacity
    /// is limited, a node with capacity for the whole request is never lost.
    pub(super) fn is_exposed(&self, bid: &Bid, tie: &OutsideTie) -> bool {
        tie.items.contains(&bid.item)
            || (tie.crowded.contains(&bid.item) && !self.capacities.hold_all(bid.node))
    }

    /// Whether a bid meets all constraints with the chosen ones, and its node has capacity for it.
    pub(super) fn may_join(&self, chosen: &[Bid], bid: &Bid) -> bool {
        let item = &self.items[bid.item];
        // The list has each constraint once for every other item, which may be hundreds. With 200
        // items that must differ, looking at each constraint only once saves about a third of the
        // run.
        let after = |(last, _): &&(Constraint, ItemId)| {
            item.constraints.get(
                item.constraints
                    .partition_point(|(constraint, _)| constraint <= last),
            )
        };
        let is_met = |&(constraint, _): &(Constraint, ItemId)| {
            chosen.iter().all(|other| {
                self.satisfies(bid, other, constraint) || !item.is_tied(constraint, other.item)
            })
        };
        std::iter::successors(item.constraints.first(), after).all(is_met)
            && self.has_capacity(chosen, bid)
    }

    /// Whether the bid's node has capacity for it beside the chosen bids.
    pub(super) fn has_capacity(&self, chosen: &[Bid], bid: &Bid) -> bool {
        let on_node = chosen
            .iter()
            .filter(|other| other.node == bid.node)
            .chain([bid]);
        self.capacities.hold(
            bid.node,
            on_node.flat_map(|bid| &self.items[bid.item].requests),
        )
    }

    /// The names of an item's request nodes.
    pub(super) fn names(&self, item: ItemId) -> impl Iterator<Item = &str> {
        self.items[item]
            .requests
            .iter()
            .map(|request| self.instance.request.name(*request))
    }
}
