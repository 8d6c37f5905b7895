//! Whether ties can take away all bids of a list.
//!
//! A tie of `diff` takes one node, a tie of `nshare` one value of its attribute. This is a vertex
//! cover problem with a limit per attribute, solved by branch and bound. The values of the last
//! attribute need no search, only counting.

use std::cmp::Reverse;

use huddle_model::order::OrderSlice;
use itertools::Itertools;
use smallvec::SmallVec;

use super::problem::{AttributeId, Bid, Problem, Symbol};

/// An attribute, and how many of its values ties can take.
pub type ValueTies = (AttributeId, usize);

/// Up to this many orders in which ties can be spent, a cover is searched.
const MAX_ORDERS: f64 = 1_000.0;

/// Whether ties over several attributes are few enough for a search. Which attribute each next tie
/// is spent on decides which bid is the best one left, so the number of these orders also limits
/// the bids that are kept.
pub fn can_be_searched(ties: &[ValueTies]) -> bool {
    // A multinomial coefficient, factor by factor.
    let mut orders = 1.0;
    let mut spent = 0.0;
    for (_, count) in ties {
        for nth in 1..=*count {
            spent += 1.0;
            orders *= spent / nth as f64;
        }
    }
    orders <= MAX_ORDERS
}

/// Bids of one item that compete with each other, and the ties that can take them away.
pub struct Rivals<'a> {
    problem: &'a Problem,
    node_ties: usize,
    value_ties: &'a [ValueTies],
    len: usize,
    /// With ties over several attributes: the bids.
    bids: Vec<&'a Bid>,
    /// With ties over one attribute: how many bids have each of its values, the most frequent value
    /// first.
    counts: SmallVec<(usize, Symbol), 16>,
}

impl<'a> Rivals<'a> {
    /// No bids yet.
    pub fn new(problem: &'a Problem, node_ties: usize, value_ties: &'a [ValueTies]) -> Self {
        Self {
            problem,
            node_ties,
            value_ties,
            len: 0,
            bids: Vec::new(),
            counts: SmallVec::new(),
        }
    }

    pub fn add(&mut self, bid: &'a Bid) {
        self.len += 1;
        let [(attribute, _)] = self.value_ties else {
            self.bids.push(bid);
            return;
        };
        let value = self.problem.symbol(bid, *attribute);
        let counts = self.counts.as_mut_slice();
        let Some(position) = counts.iter().position(|(_, known)| *known == value) else {
            self.counts.push((1, value));
            return;
        };
        // The first of the values that were equally frequent so far can become more frequent
        // without breaking the order.
        let (count, _) = counts[position];
        let mut first = 0;
        for (other, _) in &counts[..position] {
            first += usize::from(*other > count);
        }
        counts.swap(first, position);
        counts[first].0 += 1;
    }

    /// Whether ties can take away all these bids, but neither the node nor a value of the `spared`
    /// bid.
    pub fn can_be_taken(&self, spared: Option<&Bid>) -> bool {
        if self.len <= self.node_ties {
            return true;
        }
        let spared_value = |attribute| spared.map(|spared| self.problem.symbol(spared, attribute));
        if let [(attribute, most)] = *self.value_ties {
            let spared = spared_value(attribute);
            let others = self
                .counts
                .iter()
                .filter(|(_, value)| Some(*value) != spared);
            return self.len
                <= self.node_ties + others.take(most).map(|(count, _)| count).sum::<usize>();
        }
        self.cover(&self.bids, self.value_ties, 0, spared, &mut Vec::new())
    }

    /// Whether some ties and the node ties can take these bids. Of the ties over the first
    /// attribute, `spent` are spent, and they must leave the values in `kept`. Counting the most
    /// frequent values gives a bound.
    fn cover(
        &self,
        bids: &[&Bid],
        ties: &[ValueTies],
        spent: usize,
        spared: Option<&Bid>,
        kept: &mut Vec<Symbol>,
    ) -> bool {
        let (Some((&(attribute, most), later)), true) =
            (ties.split_first(), bids.len() > self.node_ties)
        else {
            return bids.len() <= self.node_ties;
        };
        let taken = |values: &[(usize, Symbol)], most| {
            values
                .iter()
                .take(most)
                .map(|(count, _)| count)
                .sum::<usize>()
        };
        let here = self.frequencies(bids, attribute, spared, kept);
        let most = most - spent;
        let taken_later = later
            .iter()
            .map(|(other, most)| taken(&self.frequencies(bids, *other, spared, &[]), *most));
        let is_within_reach =
            bids.len() <= taken(&here, most) + taken_later.sum::<usize>() + self.node_ties;
        if later.is_empty() || !is_within_reach {
            return is_within_reach;
        }
        let without = |values: &[(usize, Symbol)]| {
            let is_left = |bid: &&Bid| {
                values
                    .iter()
                    .all(|(_, value)| *value != self.problem.symbol(bid, attribute))
            };
            bids.iter().copied().filter(is_left).collect_vec()
        };
        if most == 0 || here.len() <= most {
            return self.cover(
                &without(&here[..most.min(here.len())]),
                later,
                0,
                spared,
                &mut Vec::new(),
            );
        }
        if self.cover(&without(&here[..1]), ties, spent + 1, spared, kept) {
            return true;
        }
        kept.push(here[0].1);
        let exists = self.cover(bids, ties, spent, spared, kept);
        kept.pop();
        exists
    }

    /// How many bids have each value that may be taken, the most frequent value first.
    fn frequencies(
        &self,
        bids: &[&Bid],
        attribute: AttributeId,
        spared: Option<&Bid>,
        kept: &[Symbol],
    ) -> SmallVec<(usize, Symbol), 16> {
        let value = |bid: &Bid| self.problem.symbol(bid, attribute);
        let mut values: SmallVec<Symbol, 64> = bids.iter().map(|bid| value(bid)).collect();
        values.sort_unstable();
        let may_be_taken = |(_, other): &(usize, Symbol)| {
            spared.map(value) != Some(*other) && !kept.contains(other)
        };
        let mut counts: SmallVec<_, _> = values
            .into_iter()
            .dedup_with_count()
            .filter(may_be_taken)
            .collect();
        counts.order_by_key(|count| Reverse(*count));
        counts
    }
}
