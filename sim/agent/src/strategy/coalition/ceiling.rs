//! The ceiling of a bundle: the best total that is left after outside items have taken the worst
//! they can.
//!
//! For example, let items `x` and `y` of a bundle share a zone, and let `z` outside exclude the
//! nodes of both:
//!
//! ```text
//! zone 1: x bids 9 on A, y bids 8 on B   total 17
//! zone 2: x bids 6 on C, y bids 7 on D   total 13
//! zone 3: x bids 2 on E, y bids 3 on F   total  5
//! ```
//!
//! `z` can take one node, say A. Then 13 is left, so 13 is the ceiling. A bid that stays below the
//! ceiling even with the highest bids for the other items is in no best stitching: x on E has at
//! most 2 + 8 = 10.
//!
//! Formally, the ceiling is the minimum, over all sets of nodes and values that outside ties can
//! take (one per tie), of the best total that avoids them. If there are too many sets to search,
//! `counted` gives a lower bound, with which more bids are kept and none is lost. `adversary` does
//! the search.

mod adversary;
mod counted;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;

use itertools::Itertools;
use serde::{Deserialize, Serialize};

use self::counted::Counting;
use super::choice::Steps;
use super::problem::{BidId, Bundle, Problem};
use super::retain::with_key_sums;
use super::totals::{Blocked, Lists, Total};

/// Up to this many sets of nodes and values that outside ties can take, the ceiling is searched.
const MAX_SETS: f64 = 1_000.0;

/// A ceiling, and what outside ties must take to lower the bundle to it.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Ceiling {
    /// The best total that is left.
    pub total: Total,
    /// The nodes and values that are taken.
    pub blocked: Box<[Blocked]>,
}

/// How the ceiling of a bundle is computed.
#[derive(Default, Debug)]
pub enum CeilingRule {
    /// Its items need one common value and nothing else. So the best bids of a key always go
    /// together, and the ceiling is the total of the best key.
    BestKey,
    /// By a search over everything that ties can take away.
    Searched,
    /// By counting, which gives a lower bound. It is used where the search would take too long.
    Counted(Counting),
    /// There is no ceiling, so no bid is dropped for it.
    #[default]
    None,
}

impl CeilingRule {
    /// The rule for a bundle with several items.
    pub fn of(problem: &Problem, bundle: &Bundle) -> Self {
        let mut constraints = bundle
            .items
            .iter()
            .flat_map(|item| &problem.items[*item].constraints);
        if bundle.classes.len() == 1
            && !problem.capacities.are_limited()
            && !constraints.any(|(it, _)| it.is_tie())
        {
            return Self::BestKey;
        }
        // Each tie may hit any of its items.
        let sets = bundle.outside.iter().map(|(tie, count)| {
            let hit = (tie.items.len() + tie.crowded.len()) as f64;
            (0..=*count as i32)
                .map(|taken| hit.powi(taken))
                .sum::<f64>()
        });
        if sets.product::<f64>() <= MAX_SETS {
            return Self::Searched;
        }
        Counting::new(problem, bundle).map_or(Self::None, Self::Counted)
    }
}

/// Computes the ceiling of a bundle from the bids of all items. `None` if ties may leave no total
/// at all. `known` is the ceiling for some of these bids; with more bids it can only rise. If the
/// steps run out, the result is meaningless.
pub fn ceiling(
    problem: &Problem,
    bundle: &Bundle,
    by_item: &[&[BidId]],
    known: Option<&Ceiling>,
    steps: &mut Steps,
) -> Option<Ceiling> {
    if bundle.items.iter().any(|item| by_item[*item].is_empty()) {
        return None;
    }
    let look_up = || {
        bundle
            .items
            .iter()
            .map(|item| problem.look_up(by_item[*item]))
            .collect_vec()
    };
    let total = match &bundle.rule {
        CeilingRule::BestKey => best_key(problem, bundle, by_item),
        CeilingRule::Searched => {
            return adversary::ceiling(
                problem,
                bundle,
                look_up().iter().map(Vec::as_slice).collect(),
                known,
                steps,
            );
        }
        CeilingRule::Counted(counting) => counting.ceiling(
            problem,
            bundle,
            &look_up().iter().map(Vec::as_slice).collect::<Lists>(),
        ),
        CeilingRule::None => None,
    };
    Some(Ceiling {
        total: total?,
        blocked: Box::default(),
    })
}

/// The total of the best key that has a bid for every item. No item may have two bids with one key.
fn best_key(problem: &Problem, bundle: &Bundle, by_item: &[&[BidId]]) -> Option<Total> {
    let bids_for = |item: &usize| by_item[*item].iter().map(|id| problem.bid(*id));
    let firsts = bids_for(&bundle.items[0]);
    // Sums of keys without a bid for the first item are never read.
    let best = with_key_sums(problem, firsts.clone(), |sums| {
        for item in &bundle.items {
            for bid in bids_for(item) {
                sums[bid.key as usize].add(bid);
            }
        }
        let complete = firsts.filter(|bid| sums[bid.key as usize].bids == bundle.items.len());
        // Different keys have different nodes, so the first node decides between equal credits.
        complete.max_by_key(|bid| (sums[bid.key as usize].credits, Reverse(bid.node)))
    })?;
    Some(Total::of(bundle.items.iter().filter_map(|item| {
        bids_for(item).find(|bid| bid.key == best.key)
    })))
}
