//! Compiles a tender into items, bundles, ties and bids. See the parent module for an example.
//!
//! How bids are selected is decided here, from the tender alone and never from any bids. So
//! all nodes use the same rules.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::grouping::group_by_index;
use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::{
    Composition, ContainerId, Credits, Enforce, Host, LinkOffer, NodeNames, RequestId, Tender,
};
use itertools::Itertools;
use petgraph::unionfind::UnionFind;
use rustc_hash::FxHashMap;

use super::super::ceiling::CeilingRule;
use super::super::cover;
use super::super::retain::Retained;
use super::{
    AttributeId, Bid, BidId, Bidders, Bundle, Constraint, Item, ItemId, Problem, ShareClass,
};
use crate::strategy::common::is_basic;
use crate::strategy::links::LinkTable;
use crate::wire::{AMOUNT, ID};

/// A hard composition, in terms of items.
struct HardComposition {
    /// What it asks of any two of its items, if that is all that it asks.
    constraint: Option<Constraint>,
    attribute: Option<AttributeId>,
    /// The item of each of its request nodes.
    items: Vec<ItemId>,
}

impl Problem {
    /// Compiles a tender, and lists the bids of the nodes with these names. `host` gives what each
    /// of them knows about itself. `links` are the offers of all links.
    pub fn new<'h>(
        tender: Arc<Tender>,
        node_names: NodeNames,
        host: impl Fn(ContainerId) -> Host<'h>,
        links: &[LinkOffer],
    ) -> Self {
        let hosts = (0..node_names.len()).map(|node| host(ContainerId::at(node)));
        let items = join_same(&tender);
        let mut problem = Self {
            bidders: Bidders::new(&tender, &items, hosts),
            links: LinkTable::new(&tender.request, links),
            tender,
            node_names,
            items,
            bundles: Vec::new(),
            bids: Vec::new(),
            keys: 0,
            by_node: Vec::new(),
            node_starts: Vec::new(),
            cap: usize::MAX,
            empty_set: Retained::default(),
        };
        let compositions = problem.hard_compositions();
        problem.bundle_items(&compositions);
        problem.constrain_items(&compositions);
        for position in 0..problem.bundles.len() {
            problem.bundles[position].impossible = problem.is_impossible(position);
        }
        let tender = &problem.tender;
        if tender.composition_conditions().all(|(_, it)| is_basic(it))
            && !tender.request.has_paths()
        {
            problem.compare_within_shared_values();
            problem.choose_ceiling_rules();
        } else {
            problem.compare_within_equal_nodes();
        }
        problem.measure_bids();
        problem.number_bids(host);
        problem
    }

    /// Sets the wire size of the bids for each item. A bid stands for itself: it has all that a node
    /// reads about its bidder, even if another bid in the same message has that too.
    fn measure_bids(&mut self) {
        // The bidder, the item, the incarnation, the version and the credits.
        const BID: usize = ID + 2 + 2 + ID + AMOUNT;
        for item in &mut self.items {
            // Values are only tested for equality, so a hash stands for each.
            let attributes = item.needs.iter().chain(&item.key).unique().count();
            item.bid_bytes =
                BID + attributes * AMOUNT + self.bidders.limit_bytes(&self.tender, item);
        }
    }

    fn hard_compositions(&self) -> Vec<HardComposition> {
        let mut item_of = vec![0; self.tender.request.len()];
        for (position, item) in self.items.iter().enumerate() {
            for request in &item.requests {
                item_of[request.index()] = position;
            }
        }
        let conditions = self
            .tender
            .composition_conditions()
            .map(|(_, condition)| condition);
        let compositions = conditions
            .filter(|condition| condition.enforce == Enforce::Hard)
            .map(|condition| {
                let attribute = condition
                    .composition
                    .attribute()
                    .and_then(|name| self.bidders.find_attribute(name));
                let constraint = match condition.composition {
                    Composition::Diff => Some(Constraint::DifferentNode),
                    Composition::Nshare(_) => attribute.map(Constraint::DifferentValue),
                    Composition::Share(_) => attribute.map(Constraint::SameValue),
                    _ => None,
                };
                let items = condition
                    .nodes
                    .iter()
                    .map(|request| item_of[request.index()])
                    .collect();
                HardComposition {
                    constraint,
                    attribute,
                    items,
                }
            });
        compositions.collect()
    }

    /// Joins items by `share` into bundles. Conditions over one attribute that have an item in
    /// common form one class.
    fn bundle_items(&mut self, compositions: &[HardComposition]) {
        let mut classes = Vec::new();
        for attribute in 0..self.bidders.attributes() {
            let shares = compositions
                .iter()
                .filter(|it| it.constraint == Some(Constraint::SameValue(attribute)));
            let shares = shares.map(|share| &*share.items);
            let is_listed =
                |items: &Vec<ItemId>| shares.clone().any(|share| share.contains(&items[0]));
            let joined = join(self.items.len(), shares.clone())
                .into_iter()
                .filter(is_listed);
            classes.extend(joined.map(|items| ShareClass { attribute, items }));
        }
        for items in join(self.items.len(), classes.iter().map(|class| &class.items))
            .into_iter()
            .ordered()
        {
            for item in &items {
                self.items[*item].bundle = self.bundles.len();
            }
            self.bundles.push(Bundle {
                items,
                ..Bundle::default()
            });
        }
        for class in classes
            .into_iter()
            .ordered_by_key(|class| Reverse(class.items.len()))
        {
            self.bundles[self.items[class.items[0]].bundle]
                .classes
                .push(class);
        }
    }

    /// Adds the constraints between items, and the attributes that bidders must have.
    fn constrain_items(&mut self, compositions: &[HardComposition]) {
        for composition in compositions {
            for item in &composition.items {
                self.items[*item].needs.extend(composition.attribute);
            }
        }
        let ties = compositions
            .iter()
            .filter_map(|it| Some((it.constraint.filter(|tie| tie.is_tie())?, &it.items)));
        let classes = self.bundles.iter().flat_map(|bundle| &bundle.classes);
        let shares = classes.map(|class| (Constraint::SameValue(class.attribute), &class.items));
        for (constraint, items) in ties.chain(shares) {
            // An item that is listed twice is paired with itself.
            for [left, right] in items.iter().copied().array_combinations() {
                self.items[left].constraints.push((constraint, right));
                self.items[right].constraints.push((constraint, left));
            }
        }
        for item in &mut self.items {
            item.needs = item.needs.drain(..).ordered().dedup().collect();
            item.constraints = item.constraints.drain(..).ordered().dedup().collect();
            for (count, constraint) in item
                .constraints
                .iter()
                .map(|(constraint, _)| constraint)
                .dedup_with_count()
            {
                if let Constraint::DifferentValue(attribute) = constraint {
                    item.nshare.push((*attribute, count));
                }
            }
            item.nshare.order_by_key(|(_, count)| *count);
        }
    }

    /// Whether a bundle's own conditions rule out every stitching of it: a `diff` or `nshare`
    /// inside one item, or an `nshare` between items that `share` the same attribute.
    fn is_impossible(&self, bundle: usize) -> bool {
        let contradicts_itself = |position: &ItemId| {
            let item = &self.items[*position];
            item.constraints
                .iter()
                .any(|(constraint, other)| match constraint {
                    Constraint::SameValue(attribute) => {
                        item.is_tied(Constraint::DifferentValue(*attribute), *other)
                    }
                    _ => other == position,
                })
        };
        self.bundles[bundle].items.iter().any(contradicts_itself)
    }

    fn choose_ceiling_rules(&mut self) {
        for position in 0..self.bundles.len() {
            if self.bundles[position].items.len() > 1 {
                self.bundles[position].rule = CeilingRule::of(self, position);
            }
        }
    }

    /// How many other items [take a node](Self::takes_node) from an item. Only those that it has
    /// constraints with are looked at, so that many replicas take linear time.
    fn count_node_ties(&self, position: ItemId) -> usize {
        let related = self.items[position]
            .constraints
            .iter()
            .map(|(_, other)| *other);
        let related = related.chain([position]).ordered().dedup().collect_vec();
        let tied = related
            .iter()
            .filter(|other| self.takes_node(**other, position));
        let unrelated = self.items.len() - related.len();
        tied.count()
            + if self.bidders.are_limited() {
                unrelated
            } else {
                0
            }
    }

    /// Lets each item keep the bids that can be the best of their shared values, after ties have
    /// taken others away. If a cover over all `nshare` attributes takes too long to search, bids
    /// are also compared only within equal values of all these attributes but one.
    fn compare_within_shared_values(&mut self) {
        for position in 0..self.items.len() {
            let node_ties = self.count_node_ties(position);
            let item = &mut self.items[position];
            let bundle = &self.bundles[item.bundle];
            let shared = bundle
                .classes
                .iter()
                .filter(|class| bundle.items.len() > 1 && class.items.contains(&position));
            let is_searched = cover::can_be_searched(&item.nshare);
            let (in_key, value_ties) = item.nshare.split_at(if is_searched {
                0
            } else {
                item.nshare.len() - 1
            });
            item.key = shared
                .map(|class| class.attribute)
                .chain(in_key.iter().map(|tie| tie.0))
                .collect();
            item.node_ties = node_ties;
            item.value_ties = value_ties.to_vec();
        }
    }

    /// Lets each item keep as many of its best bids as there are items, among nodes that are equal
    /// in all attributes. If a stitching has another bid, the other items leave one of these nodes
    /// free, and the item can move there: all values are equal, and one node more is in use. Only
    /// where it matters which node that is, or how many, all bids are kept: under a soft `same`, and
    /// at the ends of edges that need paths.
    fn compare_within_equal_nodes(&mut self) {
        let counts_nodes = self.tender.composition_conditions().any(|(_, condition)| {
            condition.composition == Composition::Same && condition.enforce != Enforce::Hard
        });
        let mut is_end = vec![false; self.tender.request.len()];
        for (_, edge) in self.tender.request.edges_with_paths() {
            is_end[edge.from.index()] = true;
            is_end[edge.to.index()] = true;
        }
        let others = self.items.len().saturating_sub(1);
        for item in &mut self.items {
            let keeps_all = counts_nodes || item.requests.iter().any(|it| is_end[it.index()]);
            item.node_ties = if keeps_all {
                self.node_names.len()
            } else {
                others
            };
            item.key = (0..self.bidders.attributes()).collect();
        }
    }

    /// Lists the bids of all nodes for all items that they can take.
    fn number_bids<'h>(&mut self, host: impl Fn(ContainerId) -> Host<'h>) {
        let nodes = self.node_names.len();
        let mut keys = FxHashMap::default();
        let mut bids = Vec::new();
        for (position, item) in self.items.iter_mut().enumerate() {
            let base = item
                .requests
                .iter()
                .map(|request| self.tender.base_credits_for(*request))
                .collect_vec();
            let is_possible = !self.bundles[item.bundle].impossible;
            for node in (0..nodes).map(ContainerId::at).filter(|_| is_possible) {
                let parts = base.iter().map(|base| base(host(node)));
                if let Ok(credits) = parts.sum::<Result<Credits, _>>()
                    && self.bidders.can_hold(node, item)
                    && item
                        .needs
                        .iter()
                        .all(|need| self.bidders.has_attribute(node, *need))
                {
                    // A key is an earlier key with one more value. The key without values is 0.
                    let key = item.key.iter().fold(0, |key, attribute| {
                        let next = keys.len() as u32 + 1;
                        let symbol = self.bidders.symbol(node, *attribute);
                        *keys.entry((key, symbol)).or_insert(next)
                    });
                    bids.push((credits, node, key));
                }
            }
            // The sort is stable, so equal bids stay in the order of their nodes.
            bids.order_by_key(|(credits, ..)| Reverse(*credits));
            for (credits, node, key) in bids.drain(..) {
                self.bids.push(Bid {
                    credits,
                    item: position,
                    node,
                    key,
                });
                if base.len() > 1 {
                    item.parts
                        .extend(base.iter().filter_map(|base| base(host(node)).ok()));
                }
            }
            item.bids_end = self.bids.len() as u32;
        }
        let numbered = self
            .bids
            .iter()
            .zip(0..)
            .map(|(bid, id)| (bid.node.0, BidId(id)));
        (self.node_starts, self.by_node) = group_by_index(nodes, numbered);
        self.keys = keys.len() + 1;
    }
}

/// Joins request nodes by `same` into items.
fn join_same(tender: &Tender) -> Vec<Item> {
    let same = tender
        .composition_conditions()
        .filter_map(|(_, condition)| {
            let is_same =
                condition.composition == Composition::Same && condition.enforce == Enforce::Hard;
            is_same.then(|| {
                condition
                    .nodes
                    .iter()
                    .map(|request| request.index())
                    .collect_vec()
            })
        });
    let mut items = Vec::new();
    let mut requests_before = 0;
    for set in join(tender.request.len(), same).into_iter().ordered() {
        items.push(Item {
            requests: set.iter().copied().map(RequestId::at).collect(),
            requests_before,
            ..Item::default()
        });
        requests_before += set.len();
    }
    items
}

/// Divides the numbers below `count` into the smallest sets that keep each of some lists together.
/// Each set is ascending.
fn join(count: usize, lists: impl Iterator<Item: AsRef<[usize]>>) -> Vec<Vec<usize>> {
    let mut union = UnionFind::new(count);
    for list in lists {
        for member in list.as_ref() {
            union.union(list.as_ref()[0], *member);
        }
    }
    let mut sets: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for member in 0..count {
        sets.entry(union.find_mut(member)).or_default().push(member);
    }
    sets.into_values().collect()
}
