//! The request as `coalition` sees it: items, bundles and ties.
//!
//! ```text
//! same:  {a, b}       →  item {a, b}                 one node for both
//! share: {b, c} zone  →  bundle {a, b} + {c}         stitched together or not at all, in one zone
//! diff:  {c, d}       →  tie between {c} and {d}     the node of one is taken from the other
//! ```
//!
//! `compile` builds these from the request alone. It also numbers all bids that can be made, and
//! `bidders` stores what they say. That is only compression: a node looks up no bid but its own and
//! those that it was sent, and the order of two numbers follows from the two bids.

mod bidders;
mod compile;

use std::ops::Range;
use std::sync::Arc;

use huddle_model::order::OrderSlice;
use huddle_model::{ContainerId, Credits, LinkOffer, NodeNames, RequestId, Tender};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use self::bidders::Bidders;
use super::ceiling::CeilingRule;
use super::retain::Retained;
use crate::strategy::links::LinkTable;

/// The position of an item.
pub type ItemId = usize;

/// The position of an attribute among those by which compositions judge.
pub type AttributeId = usize;

/// The number of an attribute's value.
pub type Symbol = u32;

/// The number of a bid among all that can be made in the problem, sorted by item, then best first.
/// So the lower of two numbers for one item is the better bid. The offers of links are numbered after all bids.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct BidId(pub u32);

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
    /// The number of request nodes of all earlier items.
    requests_before: usize,
    pub bundle: usize,
    /// The constraints between a bid for this item and a bid for another, ascending.
    pub constraints: Vec<(Constraint, ItemId)>,
    /// The attributes that a bidder must have, ascending.
    pub needs: Vec<AttributeId>,
    /// The number of its `nshare` ties by attribute. The attribute with the most ties is last.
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
    /// If it has several request nodes: the credits of each, bid by bid.
    parts: Vec<Credits>,
    /// The wire size of a bid for it.
    pub bid_bytes: usize,
}

impl Item {
    /// Whether it has this constraint with another item.
    pub fn is_tied(&self, constraint: Constraint, other: ItemId) -> bool {
        self.constraints.binary_search(&(constraint, other)).is_ok()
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
    pub rule: CeilingRule,
    /// Whether its own conditions contradict each other, such as a `diff` inside a `same`. It gets
    /// no bids.
    pub impossible: bool,
}

/// A compiled request with the table of all bids, shared by all agents of a run.
#[derive(Debug)]
pub struct Problem {
    tender: Arc<Tender>,
    pub(in crate::strategy) node_names: NodeNames,
    pub(in crate::strategy) items: Vec<Item>,
    /// By their first item.
    pub(super) bundles: Vec<Bundle>,
    pub(super) bidders: Bidders,
    /// All bids that can be made, by number.
    pub(in crate::strategy) bids: Vec<Bid>,
    /// The offers of links; none if no edge needs a path.
    pub(in crate::strategy) links: LinkTable,
    /// The number of different keys.
    pub(super) keys: usize,
    /// The bids of all nodes, node by node.
    by_node: Vec<BidId>,
    /// By node, where its bids start in `by_node`; then the end.
    node_starts: Vec<u32>,
    /// Most bids retained per item.
    pub(super) cap: usize,
    empty_set: Retained,
}

impl Problem {
    /// The request and conditions that it was compiled from.
    pub fn tender(&self) -> &Tender {
        &self.tender
    }

    /// Drops no bid for a ceiling from now on.
    pub(super) fn remove_ceilings(&mut self) {
        for bundle in &mut self.bundles {
            bundle.rule = CeilingRule::None;
        }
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

    /// The request nodes of a bid, each with its part of the credits.
    pub(in crate::strategy) fn parts(
        &self,
        id: BidId,
    ) -> impl Iterator<Item = (RequestId, Credits)> {
        let bid = self.bid(id);
        let item = &self.items[bid.item];
        let credits = match item.requests.len() {
            1 => std::slice::from_ref(&bid.credits),
            count => &item.parts[item.parts.len() - (item.bids_end - id.0) as usize * count..],
        };
        item.requests.iter().copied().zip(credits.iter().copied())
    }

    /// The numbers of all bids of a node, in the order in which it makes them.
    pub fn ids_of(&self, node: ContainerId) -> &[BidId] {
        &self.by_node
            [self.node_starts[node.index()] as usize..self.node_starts[node.index() + 1] as usize]
    }

    /// The numbers of all bids of a node, and of all links that it owns.
    pub fn offers_of(&self, node: ContainerId) -> impl Iterator<Item = BidId> {
        let links = self.links.owned_by(node).map(|it| self.id_of_link(it));
        self.ids_of(node).iter().copied().chain(links)
    }

    /// The number that an offer of the table of links has in a set.
    pub(super) fn id_of_link(&self, number: usize) -> BidId {
        BidId((self.bids.len() + number) as u32)
    }

    /// The offer that has a number in a set; `None` if that is a bid.
    #[inline]
    pub(super) fn link(&self, id: BidId) -> Option<&LinkOffer> {
        let number = (id.0 as usize).checked_sub(self.bids.len())?;
        Some(self.links.offer(number))
    }

    /// The number of parts of a set: one for each item, and one for links.
    pub(super) fn part_count(&self) -> usize {
        self.items.len() + 1
    }

    /// The position of the part that has the offers of links.
    pub(super) fn part_of_links(&self) -> usize {
        self.items.len()
    }

    /// The numbers that can be in a part.
    pub(super) fn numbers_of_part(&self, position: usize) -> Range<u32> {
        let previous = position.checked_sub(1);
        let start = previous.map_or(0, |item| self.items[item].bids_end);
        match self.items.get(position) {
            Some(item) => start..item.bids_end,
            None => start..start + self.links.len() as u32,
        }
    }

    /// The wire size of so many members of a part.
    pub(super) fn wire_bytes(&self, position: usize, members: usize) -> usize {
        match self.items.get(position) {
            Some(item) => members * item.bid_bytes,
            None => self.links.wire_bytes(members),
        }
    }

    /// How many bids an item keeps, if these are simply its best ones. `None` if it matters what
    /// else they say.
    pub(super) fn places(&self, position: ItemId) -> Option<usize> {
        let item = &self.items[position];
        if !matches!(self.bundles[item.bundle].rule, CeilingRule::None) {
            return None;
        }
        let places = self.cap.min(item.node_ties + 1);
        let has_one_key = item.key.is_empty() && item.value_ties.is_empty();
        // With that many places for each key, step 1 drops nothing that the cap would keep.
        let all_keys_fit = places >= self.cap.min(self.node_names.len());
        (has_one_key || all_keys_fit).then_some(places)
    }

    /// No set of this problem has a larger wire size.
    pub(super) fn max_wire_bytes(&self) -> usize {
        let of_part = |position| {
            let mut members = self.numbers_of_part(position).len();
            if position != self.part_of_links() {
                members = members.min(self.places(position).unwrap_or(self.cap));
            }
            self.wire_bytes(position, members)
        };
        (0..self.part_count()).map(of_part).sum()
    }

    /// Sorts each node's bids by a key computed from their credits; equal ones stay in item order.
    pub(super) fn order_bids_of_nodes<T: Ord>(&mut self, key: impl Fn(Credits) -> T) {
        for range in self.node_starts.windows(2) {
            let ids = &mut self.by_node[range[0] as usize..range[1] as usize];
            ids.order_by_key(|id| key(self.bids[id.0 as usize].credits));
        }
    }

    /// The bids with these numbers, for those who look at them many times.
    pub(super) fn look_up(&self, ids: &[BidId]) -> Vec<Bid> {
        ids.iter().map(|id| *self.bid(*id)).collect()
    }

    /// The bidder's value of an attribute.
    #[inline]
    pub(super) fn symbol(&self, bid: &Bid, attribute: AttributeId) -> Symbol {
        self.bidders.symbol(bid.node, attribute)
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
            && (self.bidders.are_limited() || item.is_tied(Constraint::DifferentNode, other))
            && !item.nshare.iter().any(takes_value)
    }

    /// A warning for each bundle that gets no bids, since its own conditions rule it out.
    pub(in crate::strategy) fn contradictions(&self) -> impl Iterator<Item = String> {
        let impossible = self.bundles.iter().filter(|bundle| bundle.impossible);
        impossible.map(|bundle| {
            let mut names = bundle.items.iter().flat_map(|item| self.names(*item));
            let names = names.join(", ");
            format!("{names} can never be stitched: their conditions contradict each other.")
        })
    }

    /// The names of an item's request nodes.
    pub(in crate::strategy) fn names(&self, item: ItemId) -> impl Iterator<Item = &str> {
        self.items[item]
            .requests
            .iter()
            .map(|request| self.tender.request.name(*request))
    }
}
