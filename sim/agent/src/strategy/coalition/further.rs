//! Decides problems with conditions that are no ties: `spread`, `at_most`, `together`, latencies,
//! and all soft ones.
//!
//! Whether two bids go together then depends on the other bids. So the search takes item after
//! item, tries its bids and leaving it out, and counts along. It gives up a branch once no
//! completion can beat the best choice so far:
//!
//! - The bound of a branch is its merit, plus the best bid of each further item, less the
//!   violations that nothing can avoid any more.
//! - Where a condition has capacity for only some of the further request nodes, the bound leaves
//!   out the others.
//! - No choice is worth more than what could flow through the places of conditions to the nodes
//!   with capacity.
//! - Of items that are alike, such as copies of one request node, a later one takes no better bid:
//!   the other order was tried.
//!
//! Of equally good choices the first one found counts. All nodes search the same bids in the same
//! order, so they agree.

mod flow;
mod tally;

use std::cmp::Reverse;

use huddle_problem::model::{Composition, Enforce, linked_order};
use itertools::Itertools;

use self::tally::{Listing, Tally};
use super::choice::{Steps, merit};
use super::problem::{Bid, ItemId, Problem};

/// The best choice of the bids of each item, or the best one found when the steps run out. Items
/// are decided in this `order`.
pub fn decide(
    problem: &Problem,
    by_item: &[Vec<Bid>],
    order: &[ItemId],
    steps: &mut Steps,
) -> Vec<Bid> {
    let mut search = ItemSearch::new(problem, by_item, order);
    if (by_item.len() * by_item.iter().map(Vec::len).sum::<usize>()) as u64 <= steps.left {
        search.ceiling = search.upper_bound();
    }
    search.run(steps);
    search.best.map_or_else(Vec::new, |(_, bids)| bids)
}

/// The position of an item's bid; `None` if the item is left out.
type Pick = Option<usize>;

/// A depth-first search, with one item at each depth.
struct ItemSearch<'a> {
    problem: &'a Problem,
    /// By item, best first.
    bids: &'a [Vec<Bid>],
    /// By item, how conditions count it.
    listings: Vec<Vec<Listing>>,
    /// By depth, the item that is decided there.
    order: &'a [ItemId],
    /// By depth, the last one before it whose item is alike.
    alike: Vec<Option<usize>>,
    /// By depth, the merit that its item and all further ones can have.
    rest: Vec<i128>,
    /// The least merit of a request node that is stitched.
    least: i128,
    /// No choice is worth more.
    ceiling: i128,
    /// By condition.
    tallies: Vec<Tally<'a>>,
    /// For the items decided so far.
    picks: Vec<Pick>,
    chosen: Vec<Bid>,
    merit: i128,
    best: Option<(i128, Vec<Bid>)>,
}

impl<'a> ItemSearch<'a> {
    fn new(problem: &'a Problem, bids: &'a [Vec<Bid>], order: &'a [ItemId]) -> Self {
        let conditions = problem
            .instance()
            .composition_conditions()
            .map(|(_, condition)| condition);
        // What `same` asks for is met by items.
        let conditions = conditions
            .filter(|it| it.composition != Composition::Same || it.enforce != Enforce::Hard);
        let mut listings = vec![Vec::new(); bids.len()];
        let tallies = conditions
            .enumerate()
            .map(|(number, it)| Tally::new(problem, number, it, bids, &mut listings));
        let tallies = tallies.collect();
        let traits = order.iter().map(|&position| {
            let item = &problem.items[position];
            let demands = item
                .requests
                .iter()
                .map(|request| problem.instance().demand(*request))
                .collect_vec();
            let listed = listings[position]
                .iter()
                .map(|listing| (listing.tally, listing.count))
                .collect_vec();
            (
                listed,
                demands,
                bids[position]
                    .iter()
                    .map(|bid| (bid.node, bid.credits))
                    .collect_vec(),
            )
        });
        let traits = traits.collect_vec();
        let mut rest = vec![0; bids.len() + 1];
        let mut least = Vec::new();
        for (depth, item) in order.iter().enumerate().rev() {
            let most = bids[*item].first().map(|bid| merit(problem, bid));
            rest[depth] = rest[depth + 1] + most.unwrap_or(0);
            least.extend(most.map(|most| most / problem.items[*item].requests.len() as i128));
        }
        Self {
            problem,
            bids,
            listings,
            order,
            alike: (0..bids.len())
                .map(|depth| (0..depth).rfind(|other| traits[*other] == traits[depth]))
                .collect(),
            rest,
            least: least.into_iter().min().unwrap_or(0),
            ceiling: i128::MAX,
            tallies,
            picks: Vec::new(),
            chosen: Vec::new(),
            merit: 0,
            best: None,
        }
    }

    fn run(&mut self, steps: &mut Steps) {
        // By depth, the branches that are left.
        let mut open =
            Vec::from_iter((!self.bids.is_empty()).then(|| self.branches(self.bound(), steps)));
        // The first way down is a greedy choice. It is followed as far as it leads, whatever the
        // budget.
        let mut is_first = true;
        while let Some(branches) = open
            .last_mut()
            .filter(|_| is_first || !steps.end(self.best.is_some()))
        {
            let next = branches.next();
            if self.picks.len() == open.len() {
                is_first = false;
                self.undo();
            }
            let Some((bound, pick)) = next else {
                open.pop();
                continue;
            };
            let exact = if self.beats(bound) {
                self.bound_with(pick)
            } else {
                None
            };
            let Some(bound) = exact.filter(|bound| self.beats(*bound)) else {
                continue;
            };
            self.pick(pick);
            if self.picks.len() == self.bids.len() {
                self.best = Some((bound, self.chosen.clone()));
            } else {
                open.push(self.branches(bound, steps));
            }
        }
    }

    /// The picks for the next item with their bounds, the most promising first. `most` is the bound
    /// without a pick. Once one reaches it, the others need no look yet, and have this bound as
    /// well.
    fn branches(&mut self, most: i128, steps: &mut Steps) -> std::vec::IntoIter<(i128, Pick)> {
        let depth = self.picks.len();
        let item = self.next();
        let first = self.alike[depth].map_or(0, |alike| self.picks[alike].unwrap_or(usize::MAX));
        let places: usize = self.listings[item]
            .iter()
            .map(|listing| self.tallies[listing.tally].places())
            .sum();
        let mut branches: Vec<(i128, Pick)> = Vec::new();
        for (position, bid) in self.bids[item].iter().enumerate().skip(first) {
            // Further bids have less merit.
            if !self.beats(self.merit + merit(self.problem, bid) + self.rest[depth + 1]) {
                break;
            }
            if branches.last().is_some_and(|(bound, _)| *bound == most) {
                branches.push((most, Some(position)));
                continue;
            }
            steps.take(1 + self.tallies.len() + self.chosen.len() + 2 * places);
            branches.extend(
                self.bound_with(Some(position))
                    .map(|bound| (bound, Some(position))),
            );
        }
        branches.extend(self.bound_with(None).map(|bound| (bound, None)));
        // The sort is stable: of equal branches, the one with the better bid comes first.
        branches
            .into_iter()
            .sorted_by_key(|(bound, _)| Reverse(*bound))
    }

    /// The item to decide next.
    fn next(&self) -> ItemId {
        self.order[self.picks.len()]
    }

    fn beats(&self, worth: i128) -> bool {
        self.best.as_ref().is_none_or(|(best, _)| worth > *best)
    }

    /// The bound with this pick for the next item; `None` if there is no capacity, or if it breaks
    /// a hard condition.
    fn bound_with(&mut self, pick: Pick) -> Option<i128> {
        let item = self.next();
        if pick.is_some_and(|position| {
            !self
                .problem
                .has_capacity(&self.chosen, &self.bids[item][position])
        }) {
            return None;
        }
        self.pick(pick);
        let is_broken = self.listings[item]
            .iter()
            .any(|listing| self.tallies[listing.tally].is_broken());
        let bound = (!is_broken).then(|| self.bound());
        self.undo();
        bound
    }

    /// The most that a choice with the picks so far can be worth.
    fn bound(&self) -> i128 {
        let excluded = self.tallies.iter().map(Tally::excluded).max().unwrap_or(0);
        let costs: i128 = self.tallies.iter().map(|tally| tally.cost(excluded)).sum();
        let most =
            self.merit + self.rest[self.picks.len()] - costs - i128::from(excluded) * self.least;
        most.min(self.ceiling)
    }

    /// Decides the next item.
    fn pick(&mut self, pick: Pick) {
        let bids = &self.bids[self.next()];
        let listings = &self.listings[self.next()];
        // Items without bids count as left out from the start.
        for listing in listings.iter().filter(|_| !bids.is_empty()) {
            let placed = pick.map(|position| (bids[position].node, listing.spots[position]));
            self.tallies[listing.tally].decide(listing.count, placed);
        }
        if let Some(position) = pick {
            self.merit += merit(self.problem, &bids[position]);
            self.chosen.push(bids[position]);
        }
        self.picks.push(pick);
    }

    /// Releases the last pick.
    fn undo(&mut self) {
        let pick = self.picks.pop().flatten();
        let bids = &self.bids[self.next()];
        let listings = &self.listings[self.next()];
        for listing in listings.iter().filter(|_| !bids.is_empty()) {
            self.tallies[listing.tally]
                .undo(listing.count, pick.map(|position| listing.spots[position]));
        }
        if let Some(position) = pick {
            self.merit -= merit(self.problem, &bids[position]);
            self.chosen.pop();
        }
    }
}

/// The items in the order of [`linked_order`].
pub fn linked(problem: &Problem) -> Vec<ItemId> {
    let instance = problem.instance();
    let mut item_of = vec![0; instance.request.len()];
    for (position, item) in problem.items.iter().enumerate() {
        for request in &item.requests {
            item_of[request.index()] = position;
        }
    }
    let conditions = instance
        .composition_conditions()
        .map(|(_, condition)| condition);
    let size = |item: ItemId| instance.demand(problem.items[item].requests[0]);
    linked_order(
        problem.items.len(),
        |request| item_of[request.index()],
        conditions,
        size,
    )
}
