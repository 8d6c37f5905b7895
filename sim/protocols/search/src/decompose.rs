//! Splits a problem into parts that can be solved one by one.
//!
//! Two items interact if a condition lists both, if an edge with a path joins them, if both have a
//! bid from a node that cannot take everything it bids on, or if their edges may compete for a link.
//! Without this step, the search trees of independent parts would multiply.

use std::hash::{Hash, Hasher};

use huddle_model::order::OrderSlice;
use huddle_model::{ContainerId, Demand, Free, FreeCapacity, RequestId, no_demand};
use petgraph::unionfind::UnionFind;
use rustc_hash::{FxHashMap, FxHasher};
use smallvec::SmallVec;

use crate::network::Network;
use crate::problem::{Item, Problem};

/// The conditions that list an item: the position of each, and how many of the item's request nodes
/// it lists.
pub type Listings = SmallVec<(usize, i64), 2>;

/// Up to so many tasks stay in the order of their items, by which ties are broken. With more, the
/// budget rarely suffices for that, and alike ones are merged wherever they stand.
const MAX_ORDERED: usize = 64;

/// Items that are interchangeable, such as the replicas of a request node.
#[derive(Debug)]
pub struct Copies {
    /// In ascending order.
    pub items: SmallVec<usize, 2>,
    pub listings: Listings,
    /// The positions of the edges with a path that lead from it to other items.
    pub edges: Vec<usize>,
}

/// By edge of the request, the items of its start and its end; `None` if it needs no path, or if an
/// end is in no item.
pub fn ends_of_edges(problem: &Problem) -> Vec<Option<[usize; 2]>> {
    if !problem.edges.iter().any(|edge| edge.needs_path()) {
        return Vec::new();
    }
    let item_of = items_by_request(problem);
    let edges = problem.edges.iter().map(|edge| {
        let ends = [*item_of.get(&edge.from)?, *item_of.get(&edge.to)?];
        edge.needs_path().then_some(ends)
    });
    edges.collect()
}

/// The independent parts of a problem, those with the fewest bids first. `ends` is the result of
/// [`ends_of_edges`].
pub fn decompose(
    problem: &Problem,
    network: &Network,
    ends: &[Option<[usize; 2]>],
) -> Vec<Vec<Copies>> {
    let mut all = merge_copies(problem, ends);
    let mut interacting = UnionFind::new(all.len());

    let mut first_with_demand = None;
    for (position, ends) in ends.iter().enumerate() {
        let Some(ends) = ends.filter(|[start, end]| start != end) else {
            continue;
        };
        let [start, end] = ends.map(|item| all.partition_point(|it| it.items[0] < item));
        all[start].edges.push(position);
        interacting.union(start, end);
        let mut amounts = problem.edges[position].demand.iter();
        if network.is_contended && amounts.any(|amount| *amount > 0) {
            interacting.union(*first_with_demand.get_or_insert(start), start);
        }
    }

    let mut first_listed = vec![None; problem.conditions.len()];
    for (position, copies) in all.iter().enumerate() {
        for (condition, _) in &copies.listings {
            interacting.union(*first_listed[*condition].get_or_insert(position), position);
        }
    }
    for contenders in contenders(problem, &all) {
        for other in &contenders {
            interacting.union(contenders[0], *other);
        }
    }

    let mut part_of_root = vec![None; all.len()];
    let mut parts: Vec<Vec<Copies>> = Vec::new();
    for (position, copies) in all.into_iter().enumerate() {
        let part = *part_of_root[interacting.find_mut(position)].get_or_insert_with(|| {
            parts.push(Vec::new());
            parts.len() - 1
        });
        parts[part].push(copies);
    }
    let bids = |copies: &Copies| problem.items[copies.items[0]].bids.len();
    parts.order_by_cached_key(|part| part.iter().map(bids).sum::<usize>());
    parts
}

fn merge_copies(problem: &Problem, ends: &[Option<[usize; 2]>]) -> Vec<Copies> {
    let mut has_edges = vec![false; problem.items.len()];
    for [start, end] in ends.iter().flatten().filter(|[start, end]| start != end) {
        has_edges[*start] = true;
        has_edges[*end] = true;
    }
    let mut all: Vec<Copies> = Vec::new();
    for (position, listings) in listings(problem).into_iter().enumerate() {
        if let Some(last) = all.last_mut()
            && !has_edges[position - 1]
            && !has_edges[position]
            && last.listings == listings
            && are_alike(&problem.items[position - 1], &problem.items[position])
        {
            last.items.push(position);
        } else {
            all.push(Copies {
                items: SmallVec::from([position]),
                listings,
                edges: Vec::new(),
            });
        }
    }
    if all.len() > MAX_ORDERED {
        all = merge_scattered(problem, all, &has_edges);
    }
    all
}

/// Merges copies that are alike, although other items stand between them.
fn merge_scattered(problem: &Problem, all: Vec<Copies>, has_edges: &[bool]) -> Vec<Copies> {
    let mut merged: Vec<Copies> = Vec::new();
    let mut by_hash = FxHashMap::default();
    for copies in all {
        if has_edges[copies.items[0]] {
            merged.push(copies);
            continue;
        }
        let item = &problem.items[copies.items[0]];
        let mut hasher = FxHasher::default();
        (&copies.listings, item.required, item.non_optional).hash(&mut hasher);
        for bid in item.bids {
            (bid.node, bid.credits.micros(), bid.demands).hash(&mut hasher);
        }
        let positions: &mut SmallVec<usize, 1> = by_hash.entry(hasher.finish()).or_default();
        let is_alike = |position: &&usize| {
            let other = &merged[**position];
            other.listings == copies.listings && are_alike(&problem.items[other.items[0]], item)
        };
        if let Some(&position) = positions.iter().find(is_alike) {
            merged[position].items.extend(copies.items);
        } else {
            positions.push(merged.len());
            merged.push(copies);
        }
    }
    merged
}

fn are_alike(left: &Item, right: &Item) -> bool {
    // Thousands of copies may share one list of thousands of bids.
    let have_same_bids = std::ptr::eq(left.bids, right.bids) || left.bids == right.bids;
    have_same_bids && left.required == right.required && left.non_optional == right.non_optional
}

fn items_by_request(problem: &Problem) -> FxHashMap<RequestId, usize> {
    let mut item_of = FxHashMap::default();
    for (position, item) in problem.items.iter().enumerate() {
        item_of.extend(item.requests.iter().map(|request| (*request, position)));
    }
    item_of
}

/// The listings of each item.
fn listings(problem: &Problem) -> Vec<Listings> {
    let mut listings = vec![Listings::new(); problem.items.len()];
    if problem.conditions.is_empty() {
        return listings;
    }
    let item_of = items_by_request(problem);
    for (position, condition) in problem.conditions.iter().enumerate() {
        for item in condition.nodes.iter().filter_map(|node| item_of.get(node)) {
            match listings[*item].last_mut() {
                Some((last, count)) if *last == position => *count += 1,
                _ => listings[*item].push((position, 1)),
            }
        }
    }
    listings
}

/// What all items together ask of one node.
struct Asked<'a> {
    capacity: &'a FreeCapacity,
    total: Demand,
    by: SmallVec<usize, 4>,
}

/// For each node whose capacity may not suffice, the positions of the copies that it bids on.
fn contenders(problem: &Problem, all: &[Copies]) -> impl Iterator<Item = SmallVec<usize, 4>> {
    let mut nodes: FxHashMap<ContainerId, Asked> = FxHashMap::default();
    for (position, copies) in all.iter().enumerate().filter(|_| all.len() > 1) {
        for bid in problem.items[copies.items[0]].bids {
            let Some(capacity) = (problem.capacity)(bid.node) else {
                continue;
            };
            let asked = nodes.entry(bid.node).or_insert_with(|| Asked {
                capacity,
                total: no_demand(capacity.resources()),
                by: SmallVec::new(),
            });
            asked.by.push(position);
            for (resource, total) in asked.total.iter_mut().enumerate() {
                let wanted = bid.demand(resource);
                *total = total.saturating_add(wanted.saturating_mul(copies.items.len() as u64));
            }
        }
    }
    let is_contended = |asked: &Asked| {
        let mut totals = asked.total.iter().enumerate();
        totals.any(|(resource, total)| match asked.capacity.free(resource) {
            Free::Amount(amount) => total > amount,
            // Whether parts fit into units does not follow from their sum.
            Free::Units(_) => *total > 0,
        })
    };
    // Unions give the same sets in any order.
    let contended: Vec<_> = nodes
        .into_values()
        .filter(is_contended)
        .map(|asked| asked.by)
        .collect();
    contended.into_iter()
}
