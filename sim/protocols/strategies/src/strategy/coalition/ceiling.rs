//! The ceiling of a bundle: a total that is left whatever outside items take.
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
//! A ceiling is found by counting, without a search. It may be lower than the worst that ties can
//! really do; then more bids are kept, and none is lost.

mod counted;

use std::cmp::Reverse;

use huddle_model::{ContainerId, Credits};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use self::counted::{Counting, Lists};
use super::problem::{Bid, BidId, Bundle, Problem};
use super::retain::with_key_sums;

/// The credits of one bid for each item of a bundle, and their nodes in item order. Totals are
/// compared like stitchings: more credits are better, and then lower nodes.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Total {
    pub credits: Credits,
    pub nodes: Reverse<SmallVec<ContainerId, 4>>,
}

impl Total {
    /// The total of these bids, one per item, in item order.
    #[inline]
    pub fn of<'a>(bids: impl IntoIterator<Item = &'a Bid>) -> Self {
        let mut credits = Credits::ZERO;
        let mut nodes = SmallVec::new();
        for bid in bids {
            credits = credits + bid.credits;
            nodes.push(bid.node);
        }
        Self {
            credits,
            nodes: Reverse(nodes),
        }
    }
}

/// How the ceiling of a bundle is computed.
#[derive(Default, Debug)]
pub enum CeilingRule {
    /// Its items need one common value and nothing else. So the best bids of a key always go
    /// together, and the ceiling is the total of the best key.
    BestKey,
    /// By counting what ties can take away.
    Counted(Counting),
    /// There is no ceiling, so no bid is dropped for it.
    #[default]
    None,
}

impl CeilingRule {
    /// The rule for the bundle at this position, which has several items.
    pub fn of(problem: &Problem, position: usize) -> Self {
        let bundle = &problem.bundles[position];
        let mut constraints = bundle
            .items
            .iter()
            .flat_map(|item| &problem.items[*item].constraints);
        if bundle.classes.len() == 1
            && !problem.bidders.are_limited()
            && !constraints.any(|(it, _)| it.is_tie())
        {
            return Self::BestKey;
        }
        Counting::new(problem, position).map_or(Self::None, Self::Counted)
    }
}

/// Computes the ceiling of a bundle from the bids of each of its items. `None` if ties may leave no total
/// at all. With more bids it can only rise.
pub fn ceiling(problem: &Problem, bundle: &Bundle, by_item: &[&[BidId]]) -> Option<Total> {
    if by_item.iter().any(|ids| ids.is_empty()) {
        return None;
    }
    match &bundle.rule {
        CeilingRule::BestKey => best_key(problem, by_item),
        CeilingRule::Counted(counting) => {
            let bids = by_item.iter().map(|ids| problem.look_up(ids)).collect_vec();
            let lists: Lists = bids.iter().map(Vec::as_slice).collect();
            counting.ceiling(problem, bundle, &lists)
        }
        CeilingRule::None => None,
    }
}

/// The total of the best key that has a bid for every item. No item may have two bids with one key.
fn best_key(problem: &Problem, by_item: &[&[BidId]]) -> Option<Total> {
    let bids_for = |item: usize| by_item[item].iter().map(|id| problem.bid(*id));
    let items = 0..by_item.len();
    // Sums of keys without a bid for the first item are never read.
    let best = with_key_sums(problem, bids_for(0), |sums| {
        for item in items.clone() {
            for bid in bids_for(item) {
                sums[bid.key as usize].add(bid);
            }
        }
        let complete = bids_for(0).filter(|bid| sums[bid.key as usize].bids == by_item.len());
        // Different keys have different nodes, so the first node decides between equal credits.
        complete.max_by_key(|bid| (sums[bid.key as usize].credits, Reverse(bid.node)))
    })?;
    let of_best_key = |item| bids_for(item).find(|bid| bid.key == best.key);
    Some(Total::of(items.filter_map(of_best_key)))
}
