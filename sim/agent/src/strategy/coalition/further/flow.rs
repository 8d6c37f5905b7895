//! Bounds a choice by what can flow from items, through the places of conditions, to container
//! nodes with capacity.
//!
//! The cheapest flow is found by successive shortest paths: R. K. Ahuja, T. L. Magnanti, J. B.
//! Orlin, "Network Flows", 1993, section 9.7. The solvers of `petgraph` know no costs.

use std::collections::VecDeque;

use huddle_problem::model::{CompositionCondition, Enforce};
use rustc_hash::{FxHashMap, FxHashSet};

use super::super::choice::STITCHED;
use super::ItemSearch;

/// The capacity of an arc that limits nothing.
const ANY: u32 = u16::MAX as u32;

impl ItemSearch<'_> {
    /// The most that any choice is worth: as many request nodes as can flow through the places of
    /// conditions to nodes with capacity, and the most credits with which so many flow to nodes
    /// with capacity.
    pub(super) fn upper_bound(&self) -> i128 {
        let (stitched, _) = self.flow(true, u32::MAX);
        let (_, credits) = self.flow(false, stitched);
        STITCHED * i128::from(stitched) + credits
    }

    /// How many request nodes, up to `most`, flow to nodes with capacity, and with how many
    /// credits. They pass the places of one condition that counts values, or that counts nodes.
    /// Credits are those of single nodes, so they are meaningless `by_value`.
    fn flow(&self, by_value: bool, most: u32) -> (u32, i128) {
        let requests = self.problem.items.iter().flat_map(|item| &item.requests);
        let capacity = self
            .problem
            .capacities
            .capacity_for(requests.map(std::slice::from_ref).collect());
        let mut network = FlowNetwork::default();
        let source = network.point();
        let sink = network.point();
        // By condition and place, or by container node, where the flow enters and leaves.
        let mut gates: FxHashMap<(Option<usize>, usize), (usize, usize)> = FxHashMap::default();
        for ((item, bids), listings) in self.problem.items.iter().zip(self.bids).zip(&self.listings)
        {
            let start = network.point();
            let count = item.requests.len() as u32;
            network.arc(source, start, count, 0);
            let counting = |of_values: bool| {
                listings.iter().find(|listing| {
                    let CompositionCondition {
                        composition,
                        enforce,
                        ..
                    } = self.tallies[listing.tally].condition;
                    let counts = *enforce == Enforce::Hard && composition.counts_places();
                    counts
                        && listing.count == count
                        && composition.attribute().is_some() == of_values
                })
            };
            let stages = [counting(true).filter(|_| by_value), counting(false)];
            for (position, bid) in bids.iter().enumerate() {
                // Rounded so that the parts of a bid are never worth less than the whole.
                let cost = if by_value {
                    0
                } else {
                    (-bid.credits.micros()).div_euclid(i64::from(count))
                };
                let places = stages.iter().flatten().filter_map(|listing| {
                    let place = listing.spots[position].place()?;
                    Some((
                        (Some(listing.tally), place),
                        self.tallies[listing.tally].max_at(place),
                    ))
                });
                let node = (
                    (None, bid.node.index()),
                    capacity(bid.node).try_into().unwrap_or(ANY),
                );
                let mut from = start;
                let mut cost = cost.into();
                for (key, most) in places.chain([node]) {
                    let (enter, leave) = *gates
                        .entry(key)
                        .or_insert_with(|| (network.point(), network.point()));
                    network.arc(enter, leave, most, 0);
                    network.arc(from, enter, ANY, cost);
                    from = leave;
                    cost = 0;
                }
                network.arc(from, sink, ANY, 0);
            }
        }
        let (sent, cost) = network.send(source, sink, most);
        (sent, -cost)
    }
}

/// A network, and what flows in it.
#[derive(Default)]
struct FlowNetwork {
    /// In pairs: each arc, and its reverse.
    arcs: Vec<FlowArc>,
    /// By point, the arcs that start there.
    points: Vec<Vec<usize>>,
    joined: FxHashSet<(usize, usize)>,
}

struct FlowArc {
    to: usize,
    /// How much more fits.
    left: u32,
    cost: i128,
}

impl FlowNetwork {
    fn point(&mut self) -> usize {
        self.points.push(Vec::new());
        self.points.len() - 1
    }

    /// Adds an arc for at most this much, unless the points have one. The arcs must form no cycle.
    fn arc(&mut self, from: usize, to: usize, most: u32, cost: i128) {
        if self.joined.insert((from, to)) {
            self.points[from].push(self.arcs.len());
            self.points[to].push(self.arcs.len() + 1);
            self.arcs.extend([
                FlowArc {
                    to,
                    left: most,
                    cost,
                },
                FlowArc {
                    to: from,
                    left: 0,
                    cost: -cost,
                },
            ]);
        }
    }

    /// Sends up to `most`, and returns how much arrives at which cost.
    fn send(&mut self, from: usize, to: usize, most: u32) -> (u32, i128) {
        let mut sent = 0;
        let mut paid = 0;
        while sent < most
            && let Some(path) = self.cheapest_path(from, to)
        {
            let fits = path
                .iter()
                .map(|arc| self.arcs[*arc].left)
                .fold(most - sent, u32::min);
            for arc in path {
                self.arcs[arc].left -= fits;
                self.arcs[arc ^ 1].left += fits;
                paid += self.arcs[arc].cost * i128::from(fits);
            }
            sent += fits;
        }
        (sent, paid)
    }

    /// The arcs of the cheapest path, the last first. This is the algorithm of Bellman and Ford,
    /// with a queue.
    fn cheapest_path(&self, from: usize, to: usize) -> Option<Vec<usize>> {
        let points = self.points.len();
        let mut costs = vec![i128::MAX; points];
        let mut last_arc = vec![None; points];
        let mut is_queued = vec![false; points];
        costs[from] = 0;
        let mut queue = VecDeque::from([from]);
        while let Some(point) = queue.pop_front() {
            is_queued[point] = false;
            for number in &self.points[point] {
                let arc = &self.arcs[*number];
                if arc.left > 0 && costs[point] + arc.cost < costs[arc.to] {
                    costs[arc.to] = costs[point] + arc.cost;
                    last_arc[arc.to] = Some(*number);
                    if !std::mem::replace(&mut is_queued[arc.to], true) {
                        queue.push_back(arc.to);
                    }
                }
            }
        }
        Some(
            std::iter::successors(Some(last_arc[to]?), |arc| last_arc[self.arcs[arc ^ 1].to])
                .collect(),
        )
    }
}
