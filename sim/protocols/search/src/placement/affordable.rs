//! Finds the best placement among those that a job of several tasks can afford.
//!
//! Placements are compared by their bids, paths and soft conditions, but only the bids must meet
//! the reserve. So the best one can be too expensive while others are not. An affordable one must
//! then have a higher bid on some item. That is the branching of a branch and bound, whose bound is
//! the search without a reserve, and whose first incumbent is the cheapest placement.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::sync::Arc;

use huddle_model::job::{Auctioneer, Kind, Offer};
use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::{Credits, Enforce, Expression, LinkCost};
use itertools::Itertools;

use super::{Candidate, Placement, Shape};

/// How many searches may follow the cheapest placement. With paths, each uses up its whole budget.
const MAX_BRANCHES: usize = 64;
const MAX_BRANCHES_WITH_PATHS: usize = 16;

/// [`place`](super::place) on the nodes and links that the deciding node knows.
pub type Search<'s> = &'s dyn Fn(&Kind, &Shape, &[Vec<Candidate>]) -> Placement;

/// For each item, the lowest bid that it may have. Among items that are alike, they descend.
type Floors = Vec<Credits>;

/// The bids on a job of several tasks.
#[derive(Clone, Copy)]
pub struct BidsOnTasks<'b> {
    /// The rules of the award.
    pub auctioneer: Auctioneer,
    /// The kind of the job.
    pub kind: &'b Kind,
    /// Its shape.
    pub shape: &'b Shape,
    /// The bids on each item, in any order. Of items that are alike, only the first has any.
    pub offers: &'b [Vec<Offer>],
    /// Finds the best placement among some of them.
    pub search: Search<'b>,
}

impl BidsOnTasks<'_> {
    /// The best placement that the job can afford, as far as the budget allows to find it.
    pub(super) fn best_affordable(&self) -> Option<Placement> {
        let floors = self.lowest_affordable_bids()?;
        let best = self.best_above(&floors);
        if best.nodes.is_none() || self.is_affordable(&best) {
            return best.nodes.is_some().then_some(best);
        }
        if !self.has_other_costs() {
            return None;
        }
        let cheapest = self.cheapest().filter(|it| self.is_affordable(it))?;
        Some(self.improve(self.with_other_costs(cheapest), &best, &floors))
    }

    /// The placement with the highest sum of bids. Its welfare leaves out all other costs.
    pub(super) fn cheapest(&self) -> Option<Placement> {
        let of_item = |offers: &Vec<Offer>| self.candidates(offers.iter(), |offer| offer.bid);
        let candidates = self.offers.iter().map(of_item).collect_vec();
        let found = (self.search)(&without_other_costs(self.kind), self.shape, &candidates);
        found.nodes.is_some().then_some(found)
    }

    /// The same placement as it compares with others, on the best paths between its nodes.
    pub(super) fn with_other_costs(&self, placement: Placement) -> Placement {
        let pinned = |offer| self.candidates([offer].into_iter(), Offer::score);
        let candidates = self.winners(&placement).map(pinned).collect_vec();
        let shape = Shape {
            alike: (0..candidates.len()).collect(),
            ..self.shape.clone()
        };
        let found = (self.search)(self.kind, &shape, &candidates);
        if found.nodes.is_some() {
            found
        } else {
            // Routing is a heuristic, and has missed the paths that are known.
            Placement {
                is_truncated: true,
                ..placement
            }
        }
    }

    /// The bid on each item in a placement that was found.
    pub(super) fn winners(&self, placement: &Placement) -> impl Iterator<Item = &Offer> {
        let nodes = placement.nodes.as_deref().unwrap_or_default();
        let items = self.shape.items.iter().zip(&self.shape.alike);
        items.map(|(tasks, first)| {
            let node = nodes[usize::from(tasks[0])];
            let own = self.offers[*first].iter().find(|offer| offer.node == node);
            own.expect("only bids are chosen")
        })
    }

    pub(super) fn is_affordable(&self, placement: &Placement) -> bool {
        let sum = self.winners(placement).map(|offer| offer.bid).sum();
        self.auctioneer.job.accepts(sum)
    }

    /// Whether placements are compared by more than their bids.
    fn has_other_costs(&self) -> bool {
        let mut between_tasks = self.kind.between_tasks();
        self.kind.has_path_costs()
            || self.kind.has_preferences()
            || between_tasks.any(|condition| condition.enforce != Enforce::Hard)
    }

    /// A lower bid would miss the reserve even beside the best bids on all other items. `None` if
    /// an item has no bid.
    fn lowest_affordable_bids(&self) -> Option<Floors> {
        let highest = |first: &usize| self.offers[*first].iter().map(|offer| offer.bid).max();
        let highest: Vec<Credits> = self
            .shape
            .alike
            .iter()
            .map(highest)
            .collect::<Option<_>>()?;
        let Some(worth) = self.auctioneer.job.worth else {
            return Some(vec![Credits::ZERO - Credits::LIMIT; highest.len()]);
        };
        let slack = highest.iter().copied().sum::<Credits>() + worth;
        Some(highest.into_iter().map(|bid| bid - slack).collect())
    }

    /// The best placement in which no bid is below its floor, whatever it costs.
    fn best_above(&self, floors: &[Credits]) -> Placement {
        let classes = self.shape.alike.iter().zip(floors).collect_vec();
        let first_of = |class| classes.iter().take_while(|other| *other != class).count();
        let shape = Shape {
            alike: classes.iter().map(first_of).collect(),
            ..self.shape.clone()
        };
        let mut candidates = vec![Vec::new(); classes.len()];
        for item in shape.alike.iter().copied().unique() {
            let (first, floor) = classes[item];
            let above = self.offers[*first].iter().filter(|it| it.bid >= *floor);
            candidates[item] = self.candidates(above, Offer::score);
        }
        (self.search)(self.kind, &shape, &candidates)
    }

    /// Bids as the search takes them, the best first.
    fn candidates<'o>(
        &self,
        offers: impl Iterator<Item = &'o Offer>,
        credits: fn(&Offer) -> Credits,
    ) -> Vec<Candidate> {
        let candidate = |offer: &Offer| Candidate {
            node: offer.node,
            credits: credits(offer),
        };
        let mut candidates = offers.map(candidate).collect_vec();
        let ties = self.auctioneer.ties;
        candidates.order_by_cached_key(|it| Reverse((it.credits, ties.rank(it.node))));
        candidates
    }

    /// Looks for an affordable placement that beats `best`. The best one above these floors is
    /// `too_expensive`.
    fn improve(
        &self,
        mut best: Placement,
        too_expensive: &Placement,
        floors: &[Credits],
    ) -> Placement {
        let mut searches_left = if self.kind.request.has_paths() {
            MAX_BRANCHES_WITH_PATHS
        } else {
            MAX_BRANCHES
        };
        let mut searched = BTreeSet::new();
        let mut open = BinaryHeap::from(self.branches(too_expensive, floors));
        while let Some((bound, floors)) = open.pop() {
            if bound <= best.welfare {
                break;
            }
            if !searched.insert(floors.clone()) {
                continue;
            }
            if searches_left == 0 {
                best.is_truncated = true;
                break;
            }
            searches_left -= 1;
            let found = self.best_above(&floors);
            if found.nodes.is_none() || found.welfare <= best.welfare {
                continue;
            }
            if self.is_affordable(&found) {
                best = found;
            } else {
                open.extend(self.branches(&found, &floors));
            }
        }
        best
    }

    /// Higher floors that together admit every placement that is cheaper than this one, each with a
    /// bound on its welfare. Items that are alike can swap their nodes, so their bids are compared
    /// in descending order.
    fn branches(&self, placement: &Placement, floors: &[Credits]) -> Vec<(Credits, Floors)> {
        let bids = self.winners(placement).map(|offer| offer.bid).collect_vec();
        let alike = &self.shape.alike;
        let mut branches = Vec::new();
        for first in alike.iter().unique() {
            let items = alike.iter().positions(|other| other == first).collect_vec();
            let descending = items.iter().map(|item| bids[*item]).ordered().rev();
            for (rank, bid) in descending.enumerate() {
                let offers = self.offers[*first].iter().map(|offer| offer.bid);
                let Some(next) = offers.filter(|other| *other > bid).min() else {
                    continue;
                };
                let mut raised = floors.to_vec();
                for item in &items[..=rank] {
                    raised[*item] = raised[*item].max(next);
                }
                branches.push((placement.welfare, raised));
            }
        }
        branches
    }
}

/// A kind whose paths are free, and that has no soft conditions between its tasks.
fn without_other_costs(kind: &Kind) -> Kind {
    let mut kind = kind.clone();
    kind.conditions.retain(|condition| {
        condition
            .as_composition()
            .is_none_or(|it| it.enforce == Enforce::Hard)
    });
    for edge in kind.request.edges.iter_mut().filter(|it| it.needs_path()) {
        let nothing = Expression::parse("0").expect("it is a formula");
        let free = LinkCost::new(nothing, &[]).expect("it reads no resource");
        edge.link_cost = Some(Arc::new(free));
    }
    kind
}
