//! Finds the best nodes for a job of several tasks.
//!
//! Tasks that must run on one node (`same`) are one *item*. The credit of an item on a node is that
//! of taking it alone; the best placement has the largest sum of credits less the cost of its paths,
//! meets all conditions, and has capacity for every task and edge. So a job is a request whose nodes
//! are stitched together or not at all.

mod affordable;
mod deal;

use std::cmp::Reverse;
use std::sync::Arc;

use huddle_model::job::affinity::TieBreak;
use huddle_model::job::{Deal, JobRef, Kind, NoDeal, Scorer};
use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::{
    Composition, CompositionCondition, ContainerId, Credits, Demand, Enforce, FreeCapacity, Hosts,
    LinkOffer, Paths, RequestId,
};
use itertools::Itertools;

use crate::{Bid, DEFAULT_BUDGET, Item, Problem, search};

pub use affordable::{BidsOnTasks, Search};
pub use huddle_model::job::{Place, Shape};

/// The steps of the search for one job. A run places thousands of jobs, but only one request.
const BUDGET: u64 = DEFAULT_BUDGET / 20;

/// The steps for a job with paths. Its optimum can rarely be proven, so it would use up any budget.
const BUDGET_WITH_PATHS: u64 = DEFAULT_BUDGET / 100;

/// The steps for each path of a job whose items are pinned, if those above have not sufficed.
const STEPS_PER_PINNED_PATH: u64 = DEFAULT_BUDGET / 50;

/// An item with at most so many candidates counts as pinned.
const MAX_PINNED: usize = 3;

/// A node that can take an item.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Candidate {
    /// A node that passed all filters.
    pub node: ContainerId,
    /// Its bid for the item alone.
    pub credits: Credits,
}

/// The nodes for a job.
#[derive(Clone, Debug, Default)]
pub struct Placement {
    /// The node of every task; `None` if no placement was found.
    pub nodes: Option<Vec<ContainerId>>,
    /// The path of every edge that needs one.
    pub paths: Paths,
    /// The credits of its bids, less what paths and violations of soft conditions cost.
    pub welfare: Credits,
    /// Whether the search used up its budget, so that a better placement may exist.
    pub is_truncated: bool,
}

/// The nodes for a job, and the units that its tasks hold there.
#[derive(Clone, Debug, Default)]
pub struct Best {
    /// The place of every task; `None` if no placement was found.
    pub places: Option<Vec<Place>>,
    /// The path of every edge that needs one.
    pub paths: Paths,
    /// Whether the search used up its budget, so that a better placement may exist.
    pub is_truncated: bool,
}

impl Best {
    /// Whether no placement was found, although it is not proven that there is none.
    pub fn is_undecided(&self) -> bool {
        self.places.is_none() && self.is_truncated
    }
}

/// Finds the best placement of a job. `candidates` has the nodes that can take each item of the
/// shape, best first; of items that are alike, only those of the first are read. `capacity` says what a
/// candidate has free, and `links` what paths can take.
pub fn place<'c>(
    kind: &Kind,
    shape: &Shape,
    hosts: &impl Hosts,
    candidates: &[Vec<Candidate>],
    capacity: impl Fn(ContainerId) -> &'c FreeCapacity,
    links: &[LinkOffer],
    ties: TieBreak,
) -> Placement {
    if shape
        .alike
        .iter()
        .any(|first| candidates[*first].is_empty())
    {
        return Placement::default();
    }
    let all_or_none = CompositionCondition {
        nodes: kind.request.ids().collect(),
        composition: Composition::Together,
        enforce: Enforce::Hard,
    };
    let is_met_by_items = |it: &CompositionCondition| {
        it.composition == Composition::Same && it.enforce == Enforce::Hard
    };
    let conditions = kind.between_tasks().filter(|it| !is_met_by_items(it));
    let conditions = conditions.chain([&all_or_none]).collect_vec();

    // Unless conditions or paths tell nodes apart, an item needs no more candidates than there are
    // items: the others leave one of them to it.
    let are_nodes_alike = conditions.iter().all(|it| {
        use Composition::{AtMost, Diff, Together};
        matches!(
            it.composition,
            Diff | Together
                | AtMost {
                    attribute: None,
                    ..
                }
        )
    });
    let most = if are_nodes_alike && !kind.request.has_paths() {
        shape.items.len()
    } else {
        usize::MAX
    };

    // Items that are alike share one list of bids, and follow each other so that they are copies.
    let firsts = shape.alike.iter().copied().ordered().dedup().collect_vec();
    let demands_of = |first: &usize| -> Vec<Demand> {
        let tasks = shape.items[*first].iter();
        tasks
            .map(|task| kind.demands[usize::from(*task)].clone())
            .collect()
    };
    let demands = firsts.iter().map(demands_of).collect_vec();
    let bids = firsts.iter().zip(&demands).map(|(first, demands)| {
        let bid = |&Candidate { node, credits }| Bid {
            node,
            credits,
            demands,
        };
        candidates[*first].iter().take(most).map(bid).collect_vec()
    });
    let bids = bids.collect_vec();
    let order = (0..shape.items.len())
        .ordered_by_key(|item| shape.alike[*item])
        .collect_vec();
    let tasks = order.iter().flat_map(|item| &shape.items[*item]);
    let tasks = tasks.map(|task| RequestId((*task).into())).collect_vec();
    let mut rest = tasks.as_slice();
    let mut items = Vec::with_capacity(order.len());
    for item in order {
        let (requests, later) = rest.split_at(shape.items[item].len());
        rest = later;
        items.push(Item {
            requests,
            required: 0,
            non_optional: requests.len(),
            bids: &bids[firsts.partition_point(|first| *first < shape.alike[item])],
        });
    }

    let problem = Problem {
        items: &items,
        conditions: &conditions,
        hosts,
        capacity: &|node| Some(capacity(node)),
        edges: &kind.request.edges,
        links,
        ties,
    };
    let budget = if kind.request.has_paths() {
        BUDGET_WITH_PATHS
    } else {
        BUDGET
    };
    let mut solution = search(&problem, budget);
    if solution.gap.is_some() && solution.nodes.contains(&None) {
        let budget = budget_for_routing(&problem);
        if budget > BUDGET_WITH_PATHS {
            solution = search(&problem, budget);
        }
    }
    let mut nodes = vec![None; tasks.len()];
    for (item, node) in items.iter().zip(solution.nodes) {
        for task in item.requests {
            nodes[task.index()] = node;
        }
    }
    Placement {
        nodes: nodes.into_iter().collect(),
        paths: solution.paths,
        welfare: solution.welfare,
        is_truncated: solution.gap.is_some(),
    }
}

/// The steps of a second search, if the first has ended without a placement. A job whose items are
/// mostly pinned cannot evade full links by taking other hosts, so its edges must negotiate for them.
fn budget_for_routing(problem: &Problem) -> u64 {
    let pinned = problem
        .items
        .iter()
        .filter(|it| it.bids.len() <= MAX_PINNED);
    if 2 * pinned.count() < problem.items.len() {
        return 0;
    }
    let paths = problem.edges.iter().filter(|it| it.needs_path()).count();
    (paths as u64 * STEPS_PER_PINNED_PATH).min(DEFAULT_BUDGET)
}

/// Finds the best placement of a job, given with its kind and its shape, among the bids of all
/// nodes that are up. `free_capacities` and `is_up` have an entry for each node. `links` are those
/// that are up, with what they have free.
pub fn best_of_all(
    (job, kind, shape): (JobRef, usize, &Shape),
    scorer: &Scorer,
    hosts: &impl Hosts,
    free_capacities: &[FreeCapacity],
    is_up: &[bool],
    links: &[LinkOffer],
) -> Best {
    let candidates = all_candidates((job, kind, shape), scorer, free_capacities, is_up);
    let capacity = |node: ContainerId| &free_capacities[node.index()];
    let found = place(
        scorer.kind(kind),
        shape,
        hosts,
        &candidates,
        capacity,
        links,
        TieBreak::default(),
    );
    with_units(found, scorer, kind, free_capacities)
}

/// The same in a market, with the deal for that placement.
///
/// # Errors
/// If there is no placement, or even the cheapest one is too expensive.
pub fn best_deal_of_all(
    (job, kind, shape): (JobRef, usize, &Shape),
    scorer: &Scorer,
    hosts: &impl Hosts,
    free_capacities: &[FreeCapacity],
    is_up: &[bool],
    links: &[LinkOffer],
) -> Result<(Best, Arc<Deal>), NoDeal> {
    let candidates = all_candidates((job, kind, shape), scorer, free_capacities, is_up);
    let capacity = |node: ContainerId| &free_capacities[node.index()];
    let wanted = scorer.kind(kind);
    let auctioneer = scorer.scoring().auctioneer(job);
    let search = |kind: &Kind, shape: &Shape, among: &[Vec<Candidate>]| {
        place(kind, shape, hosts, among, capacity, links, auctioneer.ties)
    };
    let of_item = |(tasks, candidates): (&Vec<u16>, Vec<Candidate>)| {
        let offer = |it: Candidate| scorer.offer(kind, tasks, it.node, it.credits);
        candidates.into_iter().map(offer).collect_vec()
    };
    let offers = shape
        .items
        .iter()
        .zip(candidates)
        .map(of_item)
        .collect_vec();
    let value = |item: usize, node: ContainerId| {
        let bidder = scorer.bidder(node);
        let value = bidder.value(job, wanted, &shape.items[item], capacity(node));
        value.expect("a node that bids has a value")
    };
    let bids = BidsOnTasks {
        auctioneer,
        kind: wanted,
        shape,
        offers: &offers,
        search: &search,
    };
    let (found, deal) = bids.award(value)?;
    Ok((with_units(found, scorer, kind, free_capacities), deal))
}

/// The bids of all nodes that are up, as [`place`] takes them.
fn all_candidates(
    (job, kind, shape): (JobRef, usize, &Shape),
    scorer: &Scorer,
    free_capacities: &[FreeCapacity],
    is_up: &[bool],
) -> Vec<Vec<Candidate>> {
    let mut candidates = vec![Vec::new(); shape.items.len()];
    if exceeds_total_capacity(&[scorer.kind(kind)], free_capacities) {
        return candidates;
    }
    for first in shape.alike.iter().copied().ordered().dedup() {
        let item = &shape.items[first];
        for (position, capacity) in free_capacities.iter().enumerate() {
            let node = ContainerId::at(position);
            if is_up[position]
                && item
                    .iter()
                    .all(|task| scorer.may_run(kind, usize::from(*task), node))
                && let Some(credits) = scorer.bid(job, kind, item, node, capacity)
            {
                candidates[first].push(Candidate { node, credits });
            }
        }
        candidates[first].order_by_key(|bid| (Reverse(bid.credits), bid.node));
    }
    candidates
}

fn with_units(
    found: Placement,
    scorer: &Scorer,
    kind: usize,
    free_capacities: &[FreeCapacity],
) -> Best {
    let nodes = found.nodes;
    Best {
        places: nodes.and_then(|nodes| choose_units(scorer, kind, &nodes, free_capacities)),
        paths: found.paths,
        is_truncated: found.is_truncated,
    }
}

/// Lets each node choose the units for its tasks. `nodes` has the node of each task.
fn choose_units(
    scorer: &Scorer,
    kind: usize,
    nodes: &[ContainerId],
    free_capacities: &[FreeCapacity],
) -> Option<Vec<Place>> {
    let node_of = |task: &u16| nodes[usize::from(*task)];
    let tasks = (0..nodes.len())
        .map(|task| task as u16)
        .ordered_by_key(node_of)
        .collect_vec();
    let mut places = vec![None; nodes.len()];
    for tasks in tasks.chunk_by(|left, right| node_of(left) == node_of(right)) {
        let node = node_of(&tasks[0]);
        let held = scorer.take_all(
            kind,
            tasks,
            node,
            &mut free_capacities[node.index()].clone(),
        )?;
        for (task, held) in tasks.iter().zip(held) {
            places[usize::from(*task)] = Some(Place { node, held });
        }
    }
    places.into_iter().collect()
}

/// Whether one job of each of these kinds needs more of some resource than is free on all nodes
/// together. A search takes much longer than this sum.
pub fn exceeds_total_capacity(kinds: &[&Kind], free_capacities: &[FreeCapacity]) -> bool {
    (0..kinds.first().map_or(0, |kind| kind.demands[0].len())).any(|resource| {
        let needed = kinds
            .iter()
            .map(|kind| kind.total(resource))
            .fold(0, u64::saturating_add);
        needed
            > free_capacities
                .iter()
                .map(|capacity| capacity.amount(resource))
                .fold(0, u64::saturating_add)
    })
}
