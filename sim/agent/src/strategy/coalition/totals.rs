//! Totals of a bundle: choices of one bid per item that are compatible with each other.
//!
//! Totals are compared like stitchings: more credits first, then lower nodes. To try only bids that
//! can go together, bids are grouped by the value that most items of the bundle share.

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::ops::Range;

use huddle_problem::model::{ContainerId, Credits};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::choice::{Contest, Steps};
use super::problem::{Bid, Bundle, Problem, ShareClass};

/// The step limit of the simple search. After it, the branch and bound of `choice` takes over.
const MAX_DEPTH_FIRST_STEPS: u64 = 1_000;

/// One list of bids per item of a bundle, best first.
pub type Lists<'a> = SmallVec<[&'a [Bid]; 4]>;

/// One bid for each item of a bundle.
pub type Choice = SmallVec<[Bid; 4]>;

/// The credits of a choice, and the node of each item in item order. The greater of two totals is
/// the better one.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Total {
    pub credits: Credits,
    pub nodes: Reverse<SmallVec<[ContainerId; 4]>>,
}

impl Total {
    /// The total of these bids, one per item, in item order.
    pub fn of<'a>(bids: impl IntoIterator<Item = &'a Bid>) -> Self {
        let mut nodes = SmallVec::new();
        let credits = bids
            .into_iter()
            .inspect(|bid| nodes.push(bid.node))
            .map(|bid| bid.credits)
            .sum();
        Self {
            credits,
            nodes: Reverse(nodes),
        }
    }

    /// Its bids, if all of them are in the lists.
    pub fn choice(&self, bids: &[&[Bid]]) -> Option<Choice> {
        let items = bids.iter().zip(&self.nodes.0);
        items
            .map(|(bids, node)| bids.iter().find(|bid| bid.node == *node).copied())
            .collect()
    }
}

/// A node or value that an item outside the bundle takes by a tie.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Blocked {
    /// The position of the tie in `Bundle::outside`.
    pub tie: usize,
    /// The number of the node or value.
    pub target: u32,
}

/// The bids of a bundle, split into one *cell* for each value of a class. Items outside the class
/// have all their bids in every cell. Cells without a bid for every item are left out.
pub struct Cells {
    /// By item; sorted by value if the item is in the class.
    bids: SmallVec<[Vec<Bid>; 4]>,
    /// Cell by cell, one range of bids per item.
    ranges: Vec<Range<usize>>,
}

impl Cells {
    pub fn new(problem: &Problem, bundle: &Bundle, class: &ShareClass, bids: &[&[Bid]]) -> Self {
        let value_of = |bid: &Bid| problem.symbol(bid, class.attribute);
        let is_bound: SmallVec<[bool; 16]> = bundle
            .items
            .iter()
            .map(|item| class.items.contains(item))
            .collect();
        let mut bids: SmallVec<[Vec<Bid>; 4]> = bids.iter().map(|bids| bids.to_vec()).collect();
        for (bids, _) in bids
            .iter_mut()
            .zip(&is_bound)
            .filter(|(_, is_bound)| **is_bound)
        {
            bids.sort_by_key(value_of);
        }
        let mut ranges = Vec::new();
        let first = bundle.items.partition_point(|item| *item < class.items[0]);
        for value in bids[first].iter().map(value_of).dedup() {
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
    pub fn iter(&self) -> impl Iterator<Item = Lists<'_>> {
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

/// Finds the best total of one bundle with several items.
pub struct Totals<'a> {
    problem: &'a Problem,
    bundle: &'a Bundle,
    bids: Lists<'a>,
    cells: Cells,
    contest: OnceCell<Contest<'a>>,
}

impl<'a> Totals<'a> {
    pub fn new(problem: &'a Problem, bundle: &'a Bundle, bids: Lists<'a>) -> Self {
        let cells = Cells::new(problem, bundle, &bundle.classes[0], &bids);
        Self {
            problem,
            bundle,
            bids,
            cells,
            contest: OnceCell::new(),
        }
    }

    /// The bids of the best total that uses nothing of `blocked`, in item order. When the steps run
    /// out, it is the best one found. `known` is a valid total to start from.
    ///
    /// A depth-first search is fastest for small bundles. If it takes too long, the exact search of
    /// `choice` finds the same total.
    pub fn best(
        &self,
        blocked: &[Blocked],
        known: Option<&Total>,
        steps: &mut Steps,
    ) -> Option<Choice> {
        let Self {
            problem, bundle, ..
        } = *self;
        let known = known.and_then(|known| known.choice(&self.bids));
        let is_free = |bid: &Bid| {
            blocked.iter().all(|blocked| {
                let (tie, _) = &bundle.outside[blocked.tie];
                problem.target(bid, tie.constraint) != blocked.target
                    || !problem.is_exposed(bid, tie)
            })
        };
        if self.contest.get().is_none() {
            let few = MAX_DEPTH_FIRST_STEPS.min(steps.left);
            let best = known.clone().map(|known| (Total::of(&known), known));
            let mut search = DepthFirst {
                problem,
                is_free,
                chosen: Choice::new(),
                best,
                steps: few,
            };
            let finished = self
                .cells
                .iter()
                .try_for_each(|cell| search.descend(&cell, Credits::ZERO));
            steps.take((few - search.steps) as usize);
            if finished.is_some() {
                return search.best.map(|(_, choice)| choice);
            }
        }
        let contest = self.contest.get_or_init(|| {
            Contest::new(problem, &[bundle], |item| {
                self.bids[bundle.items.partition_point(|own| *own < item)]
            })
        });
        contest
            .best_total(is_free, known.as_deref(), steps)
            .map(Choice::from_vec)
    }
}

/// A depth-first search, item by item, for the best total of the bids that are free.
struct DepthFirst<'a, F> {
    problem: &'a Problem,
    is_free: F,
    chosen: Choice,
    best: Option<(Total, Choice)>,
    steps: u64,
}

impl<F: Fn(&Bid) -> bool> DepthFirst<'_, F> {
    /// Looks for better totals that begin with the chosen bids, which have these credits, and go on
    /// with one bid of each list. `None` if the steps do not suffice.
    fn descend(&mut self, lists: &[&[Bid]], credits: Credits) -> Option<()> {
        let Some((bids, later)) = lists.split_first() else {
            let total = Total::of(&self.chosen);
            if self.best.as_ref().is_none_or(|(best, _)| total > *best) {
                self.best = Some((total, self.chosen.clone()));
            }
            return Some(());
        };
        let rest: Credits = later.iter().map(|bids| bids[0].credits).sum();
        for bid in *bids {
            self.steps = self.steps.checked_sub(1)?;
            if let Some((best, _)) = &self.best {
                let most = credits + bid.credits + rest;
                let nodes = self.chosen.iter().chain([bid]).map(|bid| &bid.node);
                if most < best.credits {
                    break;
                }
                // With higher nodes, equal credits are not enough.
                if most == best.credits && nodes.gt(&best.nodes.0[..=self.chosen.len()]) {
                    continue;
                }
            }
            if (self.is_free)(bid) && self.problem.may_join(&self.chosen, bid) {
                self.chosen.push(*bid);
                self.descend(later, credits + bid.credits)?;
                self.chosen.pop();
            }
        }
        Some(())
    }
}
