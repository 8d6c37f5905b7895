//! Random auctions, and their optima by brute force.

use std::cmp::Reverse;
use std::fmt::Write;

use itertools::Itertools;

use crate::support::Dice;

/// What ties the first two lots, or all of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tie {
    None,
    Diff,
    Nshare,
    Same,
    Share,
    Together,
}

/// How many lots have a reserve.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reserves {
    None,
    Some,
    All,
}

/// Bidders `n0`, `n1` and so on, in two zones by turns, and lots `r0`, `r1` and so on.
#[derive(Clone, Debug)]
pub struct Auction {
    /// By bidder and lot; `None` for a forbidden pair.
    pub values: Vec<Vec<Option<i64>>>,
    pub reserves: Vec<Option<i64>>,
    /// By bidder.
    capacities: Vec<usize>,
    /// By lot, what it takes of a capacity.
    sizes: Vec<usize>,
    pub tie: Tie,
}

impl Auction {
    /// A sale, a purchase, or a mix. Values are few, so that many bids equal a reserve.
    pub fn random(dice: &mut Dice, reserves: Reserves, ties: &[Tie]) -> Self {
        let bidders = 2 + dice.below(3);
        let lots = 2 + dice.below(3);
        let lowest = [0, -12, -6][dice.below(3)];
        let value = |dice: &mut Dice| lowest + dice.below(12) as i64;
        let largest = 1 + dice.below(2);
        let most = 1 + dice.below(3);

        let mut values = vec![Vec::new(); bidders];
        for row in &mut values {
            for _ in 0..lots {
                row.push((dice.below(5) > 0).then(|| value(dice)));
            }
        }
        let mut auction = Self {
            values,
            reserves: Vec::new(),
            capacities: (0..bidders).map(|_| 1 + dice.below(most)).collect(),
            sizes: (0..lots).map(|_| 1 + dice.below(largest)).collect(),
            tie: ties[dice.below(ties.len())],
        };
        for lot in 0..lots {
            let has_reserve = match reserves {
                _ if lot > 0 && auction.group().contains(&lot) => auction.reserves[0].is_some(),
                Reserves::None => false,
                Reserves::Some => dice.below(2) == 0,
                Reserves::All => true,
            };
            auction.reserves.push(has_reserve.then(|| value(dice)));
        }
        auction
    }

    /// The lots that are sold all or none.
    pub fn group(&self) -> std::ops::Range<usize> {
        match self.tie {
            Tie::None | Tie::Diff | Tie::Nshare => 0..0,
            Tie::Same | Tie::Share => 0..2,
            Tie::Together => 0..self.sizes.len(),
        }
    }

    /// The scenario, with more sections at its end.
    pub fn text(&self, rest: &str) -> String {
        let mut text = "version: 1\nname: auction\ncontainer:\n  nodes:\n".to_owned();
        for (bidder, cpu) in self.capacities.iter().enumerate() {
            let zone = bidder % 2;
            let _ = writeln!(
                text,
                "    n{bidder}: {{type: host, cpu: {cpu}, zone: {zone}, number: {bidder}}}"
            );
        }
        let pairs = (0..self.values.len()).array_combinations();
        let edges = pairs
            .map(|[one, other]| format!("[n{one}, n{other}]"))
            .join(", ");
        let _ = writeln!(text, "  edges: [{edges}]\nrequest:\n  nodes:");
        for (lot, cpu) in self.sizes.iter().enumerate() {
            let mut scores = self.values.iter().enumerate().map(|(bidder, row)| {
                let score = row[lot].map_or("forbidden".to_owned(), |it| it.to_string());
                format!("n{bidder}: {score}")
            });
            let scores = scores.join(", ");
            let reserve = self.reserves[lot].map_or(String::new(), |it| format!(", reserve: {it}"));
            let _ = writeln!(
                text,
                "    r{lot}: {{type: lot, cpu: {cpu}, scores: {{{scores}}}{reserve}}}"
            );
        }
        text += match self.tie {
            Tie::None => "",
            Tie::Diff => "conditions: [{diff: {nodes: [r0, r1]}}]\n",
            Tie::Nshare => "conditions: [{nshare: {nodes: [r0, r1], attribute: zone}}]\n",
            Tie::Same => "conditions: [{same: {nodes: [r0, r1]}}]\n",
            Tie::Share => "conditions: [{share: {nodes: [r0, r1], attribute: zone}}]\n",
            Tie::Together => "  together: true\n",
        };
        text + "mapping: {lot: host}\nresources: {cpu: {}}\n" + rest
    }

    /// The most lots without a reserve that can be sold, and then the highest welfare. An owner
    /// with a reserve has an outside option: to keep the lot, which is worth that much.
    pub fn best(&self, absent: Option<usize>) -> (usize, i64) {
        let bidders = (0..self.values.len()).filter(|bidder| Some(*bidder) != absent);
        let choices = bidders.map(Some).chain([None]).collect_vec();
        let all = self.sizes.iter().map(|_| choices.clone());
        let all = all.multi_cartesian_product();
        all.filter_map(|holders| self.worth(&holders))
            .max()
            .unwrap()
    }

    /// Whether a bidder has a cost, and fewer than `count` lots can be sold without it.
    pub fn is_last_resort(&self, bidder: usize, count: usize) -> bool {
        let mut values = self.values[bidder].iter().zip(&self.sizes);
        let has_cost = values.any(|(value, size)| {
            value.is_some_and(|value| value < 0) && *size <= self.capacities[bidder]
        });
        has_cost && self.best(Some(bidder)).0 < count
    }

    /// The highest welfare with the most lots, of which a bidder has as few as possible. Its
    /// positive values count as 0.
    pub fn best_with_fewest(&self, bidder: usize) -> i64 {
        let mut counted = self.clone();
        for value in counted.values[bidder].iter_mut().flatten() {
            *value = (*value).min(0);
        }
        let choices = (0..self.values.len()).map(Some).chain([None]);
        let all = self.sizes.iter().map(|_| choices.clone());
        let ranks = all.multi_cartesian_product().filter_map(|holders| {
            let (count, welfare) = counted.worth(&holders)?;
            let own = holders.iter().filter(|it| **it == Some(bidder)).count();
            Some((count, Reverse(own), welfare))
        });
        ranks.max().unwrap().2
    }

    /// What an allocation counts for; `None` if it is not allowed.
    fn worth(&self, holders: &[Option<usize>]) -> Option<(usize, i64)> {
        let mut free = self.capacities.clone();
        let mut without_reserve = 0;
        let mut welfare = 0;
        for (lot, holder) in holders.iter().enumerate() {
            let Some(holder) = *holder else { continue };
            free[holder] = free[holder].checked_sub(self.sizes[lot])?;
            without_reserve += usize::from(self.reserves[lot].is_none());
            welfare += self.values[holder][lot]? - self.reserves[lot].unwrap_or(0);
        }
        let is_whole = self.group().map(|lot| holders[lot].is_some()).all_equal();
        let is_met = match (self.tie, holders[0], holders[1]) {
            (Tie::Diff, Some(one), Some(other)) => one != other,
            (Tie::Nshare, Some(one), Some(other)) => one % 2 != other % 2,
            (Tie::Same, Some(one), Some(other)) => one == other,
            (Tie::Share, Some(one), Some(other)) => one % 2 == other % 2,
            _ => true,
        };
        (is_whole && is_met).then_some((without_reserve, welfare))
    }
}

/// The position of a bidder or a lot.
pub fn position(name: &str) -> usize {
    name[1..].parse().unwrap()
}
