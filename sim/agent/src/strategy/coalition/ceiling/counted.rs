//! A lower bound of the ceiling, by counting. It is used where ties can be spent in too many ways
//! to try them all.
//!
//! A *cell* is one value for each `share` class of the bundle. Suppose outside items take N nodes
//! from a cell. Then each item still has its best bid after skipping N, plus those that the
//! bundle's other items can take. These bids are a total, and the best total of the cell is at
//! least as good.
//!
//! Cells with different values of a class over all items have no nodes in common, so a node taken
//! from one is not taken from another. Bringing all cells below a total therefore takes the sum of
//! the nodes that each cell needs. The bound is the best total for which that sum is more than
//! outside items can take.
//!
//! With more bids this bound only rises, like the ceiling itself, and all bids that it is made of
//! reach it.

use itertools::Itertools;

use super::super::cover::{self, Rivals, ValueTies};
use super::super::problem::{Bid, Bundle, Constraint, ItemId, Problem, ShareClass};
use super::super::totals::{Cells, Total};

/// What ties can take from a bundle.
#[derive(Debug)]
pub struct Counting {
    /// The number of outside items that take a node.
    nodes: usize,
    /// By class, how many of its values outside items can take.
    blocked_values: Vec<usize>,
    /// By item, how many nodes the other items of the bundle can take from it, and its ties over
    /// values that it does not share.
    items: Vec<(usize, Vec<ValueTies>)>,
}

impl Counting {
    /// `None` if there are too many choices of values.
    pub fn new(problem: &Problem, bundle: &Bundle) -> Option<Self> {
        let of_item = |own: &ItemId| {
            let nodes = bundle
                .items
                .iter()
                .filter(|other| problem.takes_node(**other, *own))
                .count();
            let shared = bundle
                .classes
                .iter()
                .filter(|class| class.items.contains(own));
            let mut values = problem.items[*own].nshare.clone();
            values
                .retain(|(attribute, _)| shared.clone().all(|class| class.attribute != *attribute));
            cover::can_be_searched(&values, &problem.value_counts).then_some((nodes, values))
        };
        let ties = |constraint| {
            bundle
                .outside
                .iter()
                .filter(move |(tie, _)| tie.constraint == constraint)
        };
        let of_class = |class: &ShareClass| {
            let ties = ties(Constraint::DifferentValue(class.attribute));
            let hitting =
                ties.filter(|(tie, _)| tie.items.iter().any(|item| class.items.contains(item)));
            hitting.map(|(_, count)| count).sum::<usize>()
        };
        Some(Self {
            nodes: ties(Constraint::DifferentNode)
                .map(|(_, count)| count)
                .sum(),
            blocked_values: bundle.classes.iter().map(of_class).collect(),
            items: bundle.items.iter().map(of_item).collect::<Option<_>>()?,
        })
    }

    /// The bound for a bundle, from the bids of each of its items, best first.
    pub fn ceiling(&self, problem: &Problem, bundle: &Bundle, bids: &[&[Bid]]) -> Option<Total> {
        if bundle.classes[0].items.len() < bundle.items.len() {
            // Cells may have nodes in common, so each must withstand all outside items by itself.
            return self
                .totals_left(problem, bundle, 0, bids)
                .into_iter()
                .nth(self.nodes);
        }
        let cells = Cells::new(problem, bundle, &bundle.classes[0], bids);
        let of_values = cells
            .iter()
            .map(|bids| self.totals_left(problem, bundle, 1, &bids))
            .collect_vec();
        let withstands = |total: &Total| {
            let needed = of_values
                .iter()
                .map(|totals| totals.iter().take_while(|own| *own >= total).count());
            needed
                .sorted()
                .rev()
                .skip(self.blocked_values[0])
                .sum::<usize>()
                > self.nodes
        };
        // The worse a total, the more nodes it takes to get below it.
        let totals = of_values.iter().flatten().sorted().collect_vec();
        totals[..totals.partition_point(|total| withstands(total))]
            .last()
            .copied()
            .cloned()
    }

    /// The totals left after losing no node, one, two and so on, over all cells of the classes from
    /// this one on. Ties on values of the classes take the best cells.
    fn totals_left(
        &self,
        problem: &Problem,
        bundle: &Bundle,
        class: usize,
        bids: &[&[Bid]],
    ) -> Vec<Total> {
        if class == bundle.classes.len() {
            let left = |nodes: usize| {
                let items = bids.iter().zip(&self.items);
                let left = items.map(|(bids, (inside, values))| {
                    worst_left(problem, bids, nodes + inside, values)
                });
                left.collect::<Option<Vec<_>>>().map(Total::of)
            };
            return (0..=self.nodes).map_while(left).collect();
        }
        let cells = Cells::new(problem, bundle, &bundle.classes[class], bids);
        let of_values = cells
            .iter()
            .map(|bids| self.totals_left(problem, bundle, class + 1, &bids))
            .collect_vec();
        let left = |nodes: usize| {
            let totals = of_values.iter().filter_map(|totals| totals.get(nodes));
            totals
                .sorted()
                .nth_back(self.blocked_values[class])
                .cloned()
        };
        (0..=self.nodes).map_while(left).collect()
    }
}

/// The worst bid that can become the best one left when this many nodes and values are taken.
fn worst_left<'a>(
    problem: &Problem,
    bids: &'a [Bid],
    nodes: usize,
    values: &[ValueTies],
) -> Option<&'a Bid> {
    if values.is_empty() {
        return bids.get(nodes);
    }
    let mut better = Rivals::new(problem, nodes, values);
    for bid in bids {
        if better.can_be_taken(Some(bid)) {
            better.add(bid);
            if !better.can_be_taken(None) {
                return Some(bid);
            }
        }
    }
    None
}
