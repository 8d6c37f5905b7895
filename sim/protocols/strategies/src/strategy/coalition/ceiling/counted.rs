//! Counts what ties can take from a bundle, and what is certain to be left.
//!
//! A *cell* is one value for each `share` class of the bundle. Suppose outside items take N nodes
//! from a cell. Then each item still has its best bid after skipping N, plus those that the
//! bundle's earlier items can take. These bids are a total, and the best total of the cell is at
//! least as good.
//!
//! Cells with different values of a class over all items have no nodes in common, so a node taken
//! from one is not taken from another. Bringing all cells below a total therefore takes the sum of
//! the nodes that each cell needs. The ceiling is the best total for which that sum is more than
//! outside items can take.
//!
//! With more bids this ceiling only rises, and all bids that it is made of reach it.

use std::ops::Range;

use huddle_model::order::{OrderItems, OrderSlice};
use itertools::Itertools;
use smallvec::SmallVec;

use super::super::cover::{self, Rivals, ValueTies};
use super::super::problem::{
    AttributeId, Bid, Bundle, Constraint, ItemId, Problem, ShareClass, Symbol,
};
use super::Total;

/// One list of bids per item of a bundle, best first.
pub type Lists<'a> = SmallVec<&'a [Bid], 4>;

/// What ties can take from a bundle.
#[derive(Debug)]
pub struct Counting {
    /// The number of outside items that take a node.
    nodes: usize,
    /// By class, how many of its values outside items can take.
    blocked_values: Vec<usize>,
    items: Vec<Exposure>,
}

/// What ties can take from one item of the bundle.
#[derive(Debug)]
struct Exposure {
    /// How many nodes the items of the bundle before it can take, and those after it.
    inside: [usize; 2],
    /// How many nodes outside items can take.
    outside: usize,
    /// Its ties over values that it does not share.
    values: Vec<ValueTies>,
}

impl Counting {
    /// For the bundle at this position. `None` if counting cannot tell what is left.
    pub fn new(problem: &Problem, position: usize) -> Option<Self> {
        let bundle = &problem.bundles[position];
        let is_inside = |item: &ItemId| problem.items[*item].bundle == position;
        let outsiders = (0..problem.items.len()).filter(|item| !is_inside(item));

        let mut blocked_values = Vec::new();
        for class in &bundle.classes {
            let constraints = class
                .items
                .iter()
                .flat_map(|item| &problem.items[*item].constraints);
            let takers = constraints
                .filter(|(constraint, _)| {
                    *constraint == Constraint::DifferentValue(class.attribute)
                })
                .map(|(_, other)| *other)
                .unique();
            // An item of the bundle that shares no value of this attribute avoids that of the
            // class.
            let (insiders, outsiders): (Vec<_>, Vec<_>) = takers.partition(is_inside);
            if insiders
                .iter()
                .any(|item| shares(bundle, *item, class.attribute))
            {
                return None;
            }
            blocked_values.push(outsiders.len());
        }

        let exposure = |own: &ItemId| {
            let takes_node = |other: &ItemId| problem.takes_node(*other, *own);
            let (before, after) = bundle
                .items
                .split_at(bundle.items.partition_point(|item| item < own));
            let mut values = problem.items[*own].nshare.clone();
            values.retain(|(attribute, _)| !shares(bundle, *own, *attribute));
            cover::can_be_searched(&values).then(|| Exposure {
                inside: [before, after]
                    .map(|items| items.iter().copied().filter(takes_node).count()),
                outside: outsiders.clone().filter(takes_node).count(),
                values,
            })
        };
        let takes_node = |other: &ItemId| {
            bundle
                .items
                .iter()
                .any(|own| problem.takes_node(*other, *own))
        };
        Some(Self {
            nodes: outsiders.clone().filter(takes_node).count(),
            blocked_values,
            items: bundle.items.iter().map(exposure).collect::<Option<_>>()?,
        })
    }

    /// The ceiling of a bundle, from the bids of each of its items, best first.
    pub fn ceiling(&self, problem: &Problem, bundle: &Bundle, bids: &[&[Bid]]) -> Option<Total> {
        if bundle.classes[0].items.len() < bundle.items.len() {
            // Cells may have nodes in common, so each must withstand all outside items by itself.
            return self.totals_left(problem, bundle, 0, bids).nth(self.nodes);
        }
        let cells = Cells::new(problem, bundle, &bundle.classes[0], bids);
        let cells = cells.iter().collect_vec();
        // The worse a total, the more nodes it takes to get below it. So totals are visited best
        // first, and most are never computed.
        let of_cells = cells.iter().enumerate().map(|(cell, bids)| {
            let totals = self.totals_left(problem, bundle, 1, bids);
            totals.map(move |total| (total, cell))
        });
        // By cell, the nodes that it takes to get below the present total; and the same descending.
        let mut needed = vec![0; cells.len()];
        let mut descending = vec![0; cells.len()];
        let mut needed_in_all = 0;
        for (total, cell) in of_cells.kmerge_by(|left, right| left.0 > right.0) {
            let rank = descending.partition_point(|other| *other > needed[cell]);
            descending[rank] += 1;
            needed[cell] += 1;
            // Ties on values take the cells that would need the most nodes.
            needed_in_all += usize::from(rank >= self.blocked_values[0]);
            if needed_in_all > self.nodes {
                return Some(total);
            }
        }
        None
    }

    /// The totals left after losing no node, one, two and so on, over all cells of the classes from
    /// this one on. Ties on values of the classes take the best cells.
    fn totals_left<'a>(
        &'a self,
        problem: &'a Problem,
        bundle: &Bundle,
        class: usize,
        bids: &'a [&'a [Bid]],
    ) -> Box<dyn Iterator<Item = Total> + 'a> {
        if class == bundle.classes.len() {
            // The items choose in turn, so only earlier ones take nodes. Either direction will do.
            let in_turn = move |nodes: usize, direction: usize| {
                let mut left = SmallVec::<&Bid, 4>::new();
                for (bids, exposure) in bids.iter().zip(&self.items) {
                    let lost = nodes.min(exposure.outside) + exposure.inside[direction];
                    left.push(worst_left(problem, bids, lost, &exposure.values)?);
                }
                Some(Total::of(left.iter().copied()))
            };
            let left = move |nodes: usize| in_turn(nodes, 0).max(in_turn(nodes, 1));
            return Box::new((0..=self.nodes).map_while(left));
        }
        let cells = Cells::new(problem, bundle, &bundle.classes[class], bids);
        let of_values = cells
            .iter()
            .map(|bids| {
                self.totals_left(problem, bundle, class + 1, &bids)
                    .collect_vec()
            })
            .collect_vec();
        let blocked_values = self.blocked_values[class];
        let left = move |nodes: usize| {
            let totals = of_values.iter().filter_map(|totals| totals.get(nodes));
            totals.ordered().nth_back(blocked_values).cloned()
        };
        Box::new((0..=self.nodes).map_while(left))
    }
}

/// Whether an item must have the same value of an attribute as others of its bundle.
fn shares(bundle: &Bundle, item: ItemId, attribute: AttributeId) -> bool {
    let mut classes = bundle.classes.iter();
    classes.any(|class| class.attribute == attribute && class.items.contains(&item))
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

/// The bids of a bundle, split into one *cell* for each value of a class. Items outside the class
/// have all their bids in every cell. Cells without a bid for every item are left out.
struct Cells {
    /// By item; sorted by value if the item is in the class.
    bids: SmallVec<Vec<Bid>, 4>,
    /// Cell by cell, one range of bids per item.
    ranges: Vec<Range<usize>>,
}

impl Cells {
    fn new(problem: &Problem, bundle: &Bundle, class: &ShareClass, bids: &[&[Bid]]) -> Self {
        let value_of = |bid: &Bid| problem.symbol(bid, class.attribute);
        let is_bound: SmallVec<bool, 16> = bundle
            .items
            .iter()
            .map(|item| class.items.contains(item))
            .collect();
        let arranged = |(bids, is_bound): (&&[Bid], &bool)| {
            if *is_bound {
                sorted_by_value(bids, value_of)
            } else {
                bids.to_vec()
            }
        };
        let bids: SmallVec<Vec<Bid>, 4> = bids.iter().zip(&is_bound).map(arranged).collect();
        let mut ranges = Vec::new();
        let first = bundle.items.partition_point(|item| *item < class.items[0]);
        let mut rest = bids[first].as_slice();
        while let Some(value) = rest.first().map(value_of) {
            rest = &rest[rest.partition_point(|bid| value_of(bid) == value)..];
            let before = ranges.len();
            ranges.extend(
                bids.iter()
                    .zip(&is_bound)
                    .map(|(bids, is_bound)| match is_bound {
                        true => {
                            bids.partition_point(|bid| value_of(bid) < value)
                                ..bids.partition_point(|bid| value_of(bid) <= value)
                        }
                        false => 0..bids.len(),
                    }),
            );
            if ranges[before..].iter().any(Range::is_empty) {
                ranges.truncate(before);
            }
        }
        Self { bids, ranges }
    }

    /// The cells by ascending value.
    fn iter(&self) -> impl Iterator<Item = Lists<'_>> {
        let cells = self.ranges.chunks(self.bids.len());
        cells.map(|ranges| {
            self.bids
                .iter()
                .zip(ranges)
                .map(|(bids, range)| &bids[range.clone()])
                .collect()
        })
    }
}

/// A stable sort. Few values are usual, and then their bids are counted instead of compared.
fn sorted_by_value(bids: &[Bid], value_of: impl Fn(&Bid) -> Symbol) -> Vec<Bid> {
    let mut sorted = bids.to_vec();
    let mut starts = vec![0; bids.len() + 1];
    for bid in bids {
        let Some(count) = starts.get_mut(value_of(bid) as usize + 1) else {
            sorted.order_by_key(value_of);
            return sorted;
        };
        *count += 1;
    }
    for value in 1..starts.len() {
        starts[value] += starts[value - 1];
    }
    for bid in bids {
        let start = &mut starts[value_of(bid) as usize];
        sorted[*start] = *bid;
        *start += 1;
    }
    sorted
}
