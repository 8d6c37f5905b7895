//! Counts the request nodes of one condition while they are decided, and what follows for every
//! completion.
//!
//! A *place* is what the condition counts request nodes by: a container node or a value.

use huddle_problem::model::{
    Composition, CompositionCondition, Container, ContainerId, Enforce, Instance,
};
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::super::problem::{Bid, Problem};

/// How a condition counts an item.
#[derive(Clone)]
pub struct Listing {
    /// The number of the condition's tally.
    pub tally: usize,
    /// How many of the item's request nodes the condition lists.
    pub count: u32,
    /// By bid.
    pub spots: Vec<Spot>,
}

/// Where a condition counts a bid.
#[derive(Clone, Copy)]
pub enum Spot {
    /// Its node lacks the attribute.
    Lacking,
    Nowhere,
    At(usize),
}

impl Spot {
    pub fn place(self) -> Option<usize> {
        if let Self::At(place) = self {
            Some(place)
        } else {
            None
        }
    }
}

/// A condition with the counts of a branch.
pub struct Tally<'a> {
    pub condition: &'a CompositionCondition,
    container: &'a Container,
    /// By place, how many request nodes can be there, whatever else is.
    capacity: Vec<u32>,
    /// Whether some bids count nowhere.
    has_nowhere: bool,
    /// By place, how many are there.
    counts: Vec<u32>,
    /// The container nodes of those that are stitched.
    held: Vec<ContainerId>,
    now: Sums,
    /// The sums before each decision.
    before: Vec<Sums>,
}

/// Numbers of request nodes.
#[derive(Clone, Copy, Default)]
struct Sums {
    lacking: u32,
    left_out: u32,
    /// Those that are not decided yet.
    open: u32,
    /// The violations that remain in every completion.
    violations: u32,
    /// How many of the open ones find all places taken.
    excess: u32,
}

impl<'a> Tally<'a> {
    /// The tally with this number, before any item is decided. It adds itself to the listings of
    /// its items.
    pub fn new(
        problem: &'a Problem,
        number: usize,
        condition: &'a CompositionCondition,
        bids: &[Vec<Bid>],
        listings: &mut [Vec<Listing>],
    ) -> Self {
        let container = &problem.instance().container;
        let mut places = FxHashMap::default();
        let mut place_of_node = FxHashMap::default();
        let mut spot = |bid: &Bid| match (
            condition.composition.location(container, bid.node),
            &condition.composition,
        ) {
            (None, _) => Spot::Lacking,
            (_, Composition::Spread { among, .. })
                if among.nodes.binary_search(&bid.node).is_err() =>
            {
                Spot::Nowhere
            }
            (Some(location), _) => {
                let next = places.len();
                Spot::At(
                    *place_of_node
                        .entry(bid.node)
                        .or_insert(*places.entry(location).or_insert(next)),
                )
            }
        };
        let mut wanted = Vec::new();
        let mut has_nowhere = false;
        let mut now = Sums::default();
        for ((item, bids), listings) in problem.items.iter().zip(bids).zip(listings) {
            let count = item
                .requests
                .iter()
                .filter(|request| condition.nodes.contains(request))
                .count() as u32;
            if count > 0 {
                let spots = bids.iter().map(&mut spot).collect_vec();
                has_nowhere |= spots.iter().any(|spot| spot.place().is_none());
                wanted.extend(
                    spots
                        .iter()
                        .filter_map(|spot| spot.place())
                        .sorted()
                        .dedup()
                        .map(|place| (place, count)),
                );
                listings.push(Listing {
                    tally: number,
                    count,
                    spots,
                });
                let sum = if bids.is_empty() {
                    &mut now.left_out
                } else {
                    &mut now.open
                };
                *sum += count;
            }
        }
        // A place takes no more request nodes than have a bid there, and than its nodes have
        // capacity for.
        let mut bidding = vec![0; places.len()];
        let mut fitting = vec![0_usize; places.len()];
        for (place, count) in wanted {
            bidding[place] += count as usize;
        }
        let capacity = problem
            .capacities
            .capacity_for(condition.nodes.iter().map(std::slice::from_ref).collect());
        let most = max_per_node(problem.instance(), condition);
        for (node, place) in place_of_node {
            fitting[place] = fitting[place].saturating_add(capacity(node).min(most));
        }
        let capacity = bidding
            .into_iter()
            .zip(fitting)
            .map(|(bidding, fitting)| fitting.min(bidding) as u32)
            .collect();
        let counts = vec![0; places.len()];
        let held = Vec::new();
        let before = Vec::new();
        let mut tally = Self {
            condition,
            container,
            capacity,
            has_nowhere,
            counts,
            held,
            now,
            before,
        };
        tally.count_violations();
        tally
    }

    /// The number of places.
    pub fn places(&self) -> usize {
        self.counts.len()
    }

    /// Puts this many request nodes on a container node, or leaves them out.
    pub fn decide(&mut self, count: u32, placed: Option<(ContainerId, Spot)>) {
        self.before.push(self.now);
        self.now.open -= count;
        self.held.extend(
            placed
                .iter()
                .flat_map(|(node, _)| std::iter::repeat_n(*node, count as usize)),
        );
        match placed {
            None => self.now.left_out += count,
            Some((_, Spot::At(place))) => self.counts[place] += count,
            Some((_, Spot::Lacking)) => self.now.lacking += count,
            Some((_, Spot::Nowhere)) => {}
        }
        self.count_violations();
    }

    /// Releases the last decision, which was for this many request nodes and this spot.
    pub fn undo(&mut self, count: u32, spot: Option<Spot>) {
        self.now = self.before.pop().expect("each decision is noted");
        self.held
            .truncate(self.held.len() - spot.map_or(0, |_| count as usize));
        if let Some(Spot::At(place)) = spot {
            self.counts[place] -= count;
        }
    }

    /// The most request nodes that can be at a place without a violation, in any completion.
    pub fn max_at(&self, place: usize) -> u32 {
        self.most().min(self.capacity[place])
    }

    /// Whether no completion meets the condition, if it is hard.
    pub fn is_broken(&self) -> bool {
        let is_partial = self.now.left_out > 0 && !self.held.is_empty();
        self.condition.enforce == Enforce::Hard
            && (self.now.violations > 0 || (is_partial && self.condition.composition.all_or_none()))
    }

    /// What every completion pays for the condition, if it is soft and so many request nodes are
    /// left out.
    pub fn cost(&self, excluded: u32) -> i128 {
        let Enforce::Soft(weight) = self.condition.enforce else {
            return 0;
        };
        let violations = self.now.violations + self.now.excess.saturating_sub(excluded);
        i128::from(weight.micros()) * i128::from(violations)
    }

    /// How many of the open request nodes no completion can stitch, if the condition is hard.
    pub fn excluded(&self) -> u32 {
        if self.condition.enforce == Enforce::Hard {
            self.now.excess
        } else {
            0
        }
    }

    /// Counts violations and excess.
    fn count_violations(&mut self) {
        let composition = &self.condition.composition;
        (self.now.violations, self.now.excess) = match composition {
            Composition::Together => (0, 0),
            Composition::Near(_) => (composition.breaches(&self.held, self.container) as u32, 0),
            Composition::Same | Composition::Share(_) => (
                (self.counts.iter().filter(|count| **count > 0).count() as u32).saturating_sub(1),
                0,
            ),
            _ => {
                let most = self.most();
                let places = self.capacity.iter().zip(&self.counts);
                let free = places
                    .map(|(capacity, count)| most.min(*capacity).saturating_sub(*count))
                    .sum::<u32>();
                let beyond = self
                    .counts
                    .iter()
                    .map(|count| count.saturating_sub(most))
                    .sum::<u32>();
                (
                    beyond,
                    if self.has_nowhere {
                        0
                    } else {
                        self.now.open.saturating_sub(free)
                    },
                )
            }
        };
        self.now.violations += self.now.lacking;
    }

    /// The most request nodes that a place may have without a violation, in any completion.
    fn most(&self) -> u32 {
        match &self.condition.composition {
            Composition::AtMost { count, .. } => *count,
            Composition::Spread { skew, among, .. } => {
                // The others go where the fewest are.
                let mut least = 0;
                if self.counts.len() == among.count {
                    let highest = self.capacity.iter().copied().min().unwrap_or(0);
                    let lacking = |least: u32| {
                        self.counts
                            .iter()
                            .map(|count| least.saturating_sub(*count))
                            .sum::<u32>()
                    };
                    while least < highest && lacking(least + 1) <= self.now.open {
                        least += 1;
                    }
                }
                least.saturating_add(*skew)
            }
            _ => 1,
        }
    }
}

/// How many request nodes of a condition any container node can hold at most by hard conditions on
/// all of them.
fn max_per_node(instance: &Instance, condition: &CompositionCondition) -> usize {
    let limits = instance.composition_conditions().filter_map(|(_, other)| {
        let most = match (&other.composition, other.enforce) {
            (Composition::Diff | Composition::Nshare(_), Enforce::Hard) => 1,
            (Composition::AtMost { count, .. }, Enforce::Hard) => *count as usize,
            _ => return None,
        };
        condition
            .nodes
            .iter()
            .all(|request| other.nodes.contains(request))
            .then_some(most)
    });
    limits.min().unwrap_or(usize::MAX)
}
