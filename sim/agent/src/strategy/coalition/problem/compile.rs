//! Compiles an instance into items, bundles, ties and bids. See the parent module for an example.
//!
//! How bids are selected is decided here, from the problem alone and never from the bids known so
//! far. So all nodes use the same rules.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::grouping::group_by_index;
use huddle_problem::model::{Composition, Container, Credits, Enforce, Instance, RequestId};
use itertools::Itertools;
use petgraph::unionfind::UnionFind;
use rustc_hash::FxHashMap;

use super::super::ceiling::CeilingRule;
use super::super::cover;
use super::super::retain::Retained;
use super::{
    AttributeId, Bid, BidId, Bundle, Capacities, Constraint, Item, ItemId, OutsideTie, Problem,
    ShareClass, Symbol,
};
use crate::strategy::common::is_basic;

/// A hard composition, in terms of items.
struct HardComposition {
    /// What it asks of any two of its items, if that is all that it asks.
    constraint: Option<Constraint>,
    attribute: Option<AttributeId>,
    /// The item of each of its request nodes.
    items: Vec<ItemId>,
}

impl Problem {
    /// Compiles an instance. At most `cap` bids are retained per item, and the search for one
    /// ceiling takes at most `ceiling_budget` steps.
    pub fn new(instance: &Arc<Instance>, cap: usize, ceiling_budget: u64) -> Self {
        let conditions = || {
            instance
                .composition_conditions()
                .map(|(_, condition)| condition)
        };
        let attributes = conditions().filter_map(|condition| condition.composition.attribute());
        let attributes = attributes.sorted().dedup().collect_vec();
        let symbols = attributes
            .iter()
            .map(|name| number_values(&instance.container, name))
            .collect_vec();
        let has_further_conditions = !conditions().all(is_basic);
        let mut problem = Self {
            instance: Arc::clone(instance),
            items: join_same(instance),
            bundles: Vec::new(),
            components: Vec::new(),
            value_counts: symbols
                .iter()
                .map(|all| all.iter().max().map_or(0, |most| *most as usize))
                .collect(),
            symbols,
            capacities: Capacities::new(instance),
            bids: Vec::new(),
            keys: 0,
            by_node: Vec::new(),
            node_starts: Vec::new(),
            cap,
            ceiling_budget,
            has_ceilings: !has_further_conditions,
            has_further_conditions,
            empty_set: Retained::default(),
        };
        let compositions = problem.hard_compositions(&attributes);
        problem.bundle_items(&compositions);
        problem.constrain_items(&compositions);
        for position in 0..problem.bundles.len() {
            problem.bundles[position].impossible = problem.is_impossible(position, &compositions);
            if problem.bundles[position].items.len() > 1 {
                problem.bundles[position].outside = problem.outside_ties(position);
                problem.bundles[position].rule =
                    CeilingRule::of(&problem, &problem.bundles[position]);
            }
        }
        if has_further_conditions {
            problem.compare_within_equal_nodes();
        } else {
            problem.compare_within_shared_values();
        }
        problem.components = problem.find_components();
        problem.number_bids();
        problem
    }

    fn hard_compositions(&self, attributes: &[&str]) -> Vec<HardComposition> {
        let mut item_of = vec![0; self.instance.request.len()];
        for (position, item) in self.items.iter().enumerate() {
            for request in &item.requests {
                item_of[request.index()] = position;
            }
        }
        let conditions = self
            .instance
            .composition_conditions()
            .map(|(_, condition)| condition);
        let compositions = conditions
            .filter(|condition| condition.enforce == Enforce::Hard)
            .map(|condition| {
                let attribute = condition
                    .composition
                    .attribute()
                    .and_then(|name| attributes.binary_search(&name).ok());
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
        for attribute in 0..self.symbols.len() {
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
            .sorted()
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
            .sorted_by_key(|class| Reverse(class.items.len()))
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
            for (left, right) in items.iter().copied().tuple_combinations() {
                self.items[left].constraints.push((constraint, right));
                self.items[right].constraints.push((constraint, left));
            }
        }
        for item in &mut self.items {
            item.needs = item.needs.drain(..).sorted().dedup().collect();
            item.constraints = item.constraints.drain(..).sorted().dedup().collect();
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
            cover::sort_by_choices(&mut item.nshare, &self.value_counts);
        }
    }

    /// Whether a bundle's own conditions rule out every stitching of it: a `diff` or `nshare`
    /// inside one item, an `nshare` between items that `share` the same attribute, or more items
    /// that must differ than there are values.
    fn is_impossible(&self, bundle: usize, compositions: &[HardComposition]) -> bool {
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
        let lacks_values = |composition: &HardComposition| {
            let Some(Constraint::DifferentValue(attribute)) = composition.constraint else {
                return false;
            };
            let inside = composition
                .items
                .iter()
                .filter(|item| self.items[**item].bundle == bundle);
            inside.count() > self.value_counts[attribute]
        };
        self.bundles[bundle].items.iter().any(contradicts_itself)
            || compositions.iter().any(lacks_values)
    }

    /// The ties of outside items to a bundle. Each outside item takes one node, and one value of
    /// each attribute.
    fn outside_ties(&self, bundle: usize) -> Vec<(OutsideTie, usize)> {
        let inside = || self.bundles[bundle].items.iter().copied();
        let mut ties = Vec::new();
        for (position, outsider) in self
            .items
            .iter()
            .enumerate()
            .filter(|(_, item)| item.bundle != bundle)
        {
            let constraint = Constraint::DifferentNode;
            let losing = inside().filter(|item| self.takes_node(position, *item));
            let (items, crowded) = losing.partition(|item| outsider.is_tied(constraint, *item));
            ties.push(OutsideTie {
                constraint,
                items,
                crowded,
            });
            for (attribute, _) in &outsider.nshare {
                let constraint = Constraint::DifferentValue(*attribute);
                let items = inside()
                    .filter(|item| outsider.is_tied(constraint, *item))
                    .collect();
                ties.push(OutsideTie {
                    constraint,
                    items,
                    crowded: Vec::new(),
                });
            }
        }
        ties.retain(|tie| !tie.items.is_empty() || !tie.crowded.is_empty());
        ties.into_iter()
            .sorted()
            .dedup_with_count()
            .map(|(count, tie)| (tie, count))
            .collect()
    }

    /// Lets each item keep the bids that can be the best of their shared values, after ties have
    /// taken others away. If a cover over all `nshare` attributes takes too long to search, bids
    /// are also compared only within equal values of all these attributes but one.
    fn compare_within_shared_values(&mut self) {
        for position in 0..self.items.len() {
            let node_ties = (0..self.items.len())
                .filter(|other| self.takes_node(*other, position))
                .count();
            let item = &mut self.items[position];
            let bundle = &self.bundles[item.bundle];
            let shared = bundle
                .classes
                .iter()
                .filter(|class| bundle.items.len() > 1 && class.items.contains(&position));
            let is_searched = cover::can_be_searched(&item.nshare, &self.value_counts);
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
    /// where it matters which node that is, or how many, all bids are kept.
    fn compare_within_equal_nodes(&mut self) {
        let depends_on_nodes = self
            .instance
            .composition_conditions()
            .any(|(_, condition)| {
                matches!(
                    (&condition.composition, condition.enforce),
                    (Composition::Near(_), _) | (Composition::Same, Enforce::Soft(_))
                )
            });
        let others = if depends_on_nodes {
            self.instance.container.len()
        } else {
            self.items.len().saturating_sub(1)
        };
        for item in &mut self.items {
            item.node_ties = others;
            item.key = (0..self.symbols.len()).collect();
        }
    }

    fn find_components(&self) -> Vec<Vec<usize>> {
        let tied = self.items.iter().flat_map(|item| {
            item.constraints
                .iter()
                .map(|(_, other)| [item.bundle, self.items[*other].bundle])
        });
        let competing = (1..self.bundles.len())
            .filter(|_| self.capacities.are_limited())
            .map(|bundle| [0, bundle]);
        join(self.bundles.len(), tied.chain(competing))
    }

    /// Lists the bids of all nodes for all items that they can take.
    fn number_bids(&mut self) {
        let instance = &self.instance;
        let mut keys = FxHashMap::default();
        let mut bids = Vec::new();
        for (position, item) in self.items.iter_mut().enumerate() {
            let base = item
                .requests
                .iter()
                .map(|request| instance.base_credits_for(*request))
                .collect_vec();
            for node in instance
                .container
                .nodes()
                .filter(|_| !self.bundles[item.bundle].impossible)
            {
                let symbol = |attribute: &AttributeId| self.symbols[*attribute][node.index()];
                if self.capacities.hold(node, item.requests.iter())
                    && item.needs.iter().all(|need| symbol(need) != 0)
                    && let Ok(credits) = base
                        .iter()
                        .map(|base| base(node))
                        .sum::<Result<Credits, _>>()
                {
                    // A key is an earlier key with one more value. The key without values is 0.
                    let key = item.key.iter().fold(0, |key, attribute| {
                        let next = keys.len() as u32 + 1;
                        *keys.entry((key, symbol(attribute))).or_insert(next)
                    });
                    bids.push((credits, node, key));
                }
            }
            // The sort is stable, so equal bids stay in the order of their nodes.
            bids.sort_by_key(|(credits, ..)| Reverse(*credits));
            self.bids
                .extend(bids.drain(..).map(|(credits, node, key)| Bid {
                    credits,
                    item: position,
                    node,
                    key,
                }));
            item.bids_end = self.bids.len() as u32;
        }
        let numbered = self
            .bids
            .iter()
            .zip(0..)
            .map(|(bid, id)| (bid.node.0, BidId(id)));
        (self.node_starts, self.by_node) = group_by_index(instance.container.len(), numbered);
        self.keys = keys.len() + 1;
    }
}

/// Joins request nodes by `same` into items.
fn join_same(instance: &Instance) -> Vec<Item> {
    let same = instance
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
    let item = |set: Vec<usize>| Item {
        requests: set.into_iter().map(RequestId::at).collect(),
        ..Item::default()
    };
    join(instance.request.len(), same)
        .into_iter()
        .sorted()
        .map(item)
        .collect()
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

/// The symbol of each node for an attribute.
fn number_values(container: &Container, attribute: &str) -> Vec<Symbol> {
    let column = container.column(attribute);
    let mut symbols = FxHashMap::default();
    let symbol = |node| {
        let next = symbols.len() as Symbol + 1;
        column
            .as_ref()
            .and_then(|column| column.get(node))
            .map_or(0, |value| *symbols.entry(value).or_insert(next))
    };
    container.nodes().map(symbol).collect()
}
