//! Finds the best choice of compatible bids, at most one per item.
//!
//! This is the winner determination problem of a combinatorial auction, solved by branch and bound.
//! Decisions choose among all bundles, which may stay out; totals choose within one bundle, which
//! may not.
//!
//! A [`Contest`] arranges the bids:
//!
//! - a *slot* is an item, with its bids as *candidates*;
//! - a *group* is a bundle: all its slots are filled or none;
//! - a *class* is a set of slots in a group that need one common value;
//! - a *clique* is a set of slots that all exclude each other's node, or value;
//! - a *clash* is any other constraint between two slots.
//!
//! `relax` gives a bound by ignoring clashes: within each clique, `matching` assigns nodes or
//! values to slots in the best way. `search` branches where the relaxed choice breaks a constraint.

mod clique;
mod matching;
mod relax;
mod search;
mod state;

use std::iter::Sum;
use std::ops::{Add, AddAssign, Range, Sub};

use itertools::Itertools;

use self::clique::Clique;
use self::search::BranchAndBound;
use self::state::{GroupStatus, Options};
use super::problem::{Bid, Bundle, Constraint, ItemId, Problem, ShareClass};

/// Equal choices are decided by the lowest nodes, slot by slot. One search compares as many slots
/// as fit this range; the next ones follow when these are settled.
const TIE_BREAK_RANGE: i128 = 1 << 96;

/// The merit of one more request node: more than twice the credits that 2¹⁶ items can have in
/// total.
pub const STITCHED: i128 = 1 << 80;

/// The *merit* of a bid: [`STITCHED`] for each request node, plus the credits in millionths.
pub fn merit(problem: &Problem, bid: &Bid) -> i128 {
    STITCHED * problem.items[bid.item].requests.len() as i128 + i128::from(bid.credits.micros())
}

/// The worth of a bid or a choice, or a difference of two. Worths are added by field and compared
/// in that order, so they behave like numbers. One search finds the best choice and, of equally
/// good ones, the one on the lowest nodes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
struct Worth {
    merit: i128,
    /// Higher for lower nodes; earlier items count more than all later ones together.
    tie_break: i128,
}

impl Add for Worth {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            merit: self.merit + other.merit,
            tie_break: self.tie_break + other.tie_break,
        }
    }
}

impl Sub for Worth {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self {
            merit: self.merit - other.merit,
            tie_break: self.tie_break - other.tie_break,
        }
    }
}

impl AddAssign for Worth {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl Sum for Worth {
    fn sum<I: Iterator<Item = Self>>(worths: I) -> Self {
        worths.fold(Self::default(), Add::add)
    }
}

/// The step budget of a search. A step is one bid or placement looked at, so the budget bounds the
/// time.
#[derive(Debug)]
pub struct Steps {
    /// What is left of the budget.
    pub left: u64,
    /// More steps for as long as nothing is found.
    pub reserve: u64,
    /// Whether the search needed more steps than its budget.
    pub exhausted: bool,
}

impl Steps {
    /// A budget without a reserve.
    pub fn new(budget: u64) -> Self {
        Self {
            left: budget,
            reserve: 0,
            exhausted: false,
        }
    }

    pub fn take(&mut self, steps: usize) {
        let steps = steps as u64;
        self.exhausted |= steps >= self.left;
        self.reserve = self.reserve.saturating_sub(steps.saturating_sub(self.left));
        self.left = self.left.saturating_sub(steps);
    }

    /// Whether a search must end now, given whether it has found something.
    pub fn end(&self, has_found: bool) -> bool {
        self.left == 0 && (has_found || self.reserve == 0)
    }
}

/// The bids to choose from, and the constraints between them.
pub struct Contest<'a> {
    problem: &'a Problem,
    /// By item.
    slots: Vec<ItemSlot>,
    /// By slot, best first.
    candidates: Vec<CandidateBid>,
    groups: Vec<SlotGroup>,
    cliques: Vec<Clique>,
    /// The pairs of slots with a tie that no clique covers.
    clashes: Vec<(usize, usize, Constraint)>,
}

/// An item and the range of its candidates.
struct ItemSlot {
    item: ItemId,
    group: usize,
    candidates: Range<usize>,
}

/// A bid for a slot.
struct CandidateBid {
    bid: Bid,
    slot: usize,
    merit: i128,
    /// One plus the number of the slot's nodes that are higher than this one.
    above: usize,
    /// The node or value that it takes from the other slots of its clique, and how many of them can
    /// take it.
    target: (u32, usize),
}

/// Slots that are filled together or not at all.
struct SlotGroup {
    slots: Vec<usize>,
    /// The largest first.
    classes: Vec<SlotClass>,
}

/// Slots of a group that must have one value of an attribute.
struct SlotClass {
    slots: Vec<usize>,
    /// The number of different values that candidates have.
    values: usize,
    candidates: Vec<ClassMember>,
}

/// A candidate for a slot of a class.
struct ClassMember {
    candidate: usize,
    /// The position of its slot in the class.
    nth: usize,
    /// The position of its value among those of the class.
    value: usize,
}

impl<'a> Contest<'a> {
    /// `bids_for` gives the bids of an item, best first.
    pub fn new<'b>(
        problem: &'a Problem,
        bundles: &[&Bundle],
        bids_for: impl Fn(ItemId) -> &'b [Bid],
    ) -> Self {
        let mut slots = Vec::new();
        let mut candidates = Vec::new();
        let items = bundles
            .iter()
            .enumerate()
            .flat_map(|(group, bundle)| bundle.items.iter().map(move |item| (*item, group)));
        for (slot, (item, group)) in items.sorted().enumerate() {
            let first = candidates.len();
            let nodes = bids_for(item)
                .iter()
                .map(|bid| bid.node)
                .sorted()
                .collect_vec();
            candidates.extend(bids_for(item).iter().map(|bid| {
                let above = nodes.len() - nodes.partition_point(|node| *node < bid.node);
                CandidateBid {
                    bid: *bid,
                    slot,
                    merit: merit(problem, bid),
                    above,
                    target: (0, 1),
                }
            }));
            slots.push(ItemSlot {
                item,
                group,
                candidates: first..candidates.len(),
            });
        }
        let mut contest = Self {
            problem,
            slots,
            candidates,
            groups: Vec::new(),
            cliques: Vec::new(),
            clashes: Vec::new(),
        };
        for bundle in bundles {
            let classes = bundle.classes.iter().filter(|class| class.items.len() > 1);
            let classes = classes.map(|class| contest.class(class)).collect();
            contest.groups.push(SlotGroup {
                slots: contest.slots_of(&bundle.items),
                classes,
            });
        }
        contest.form_cliques();
        contest
    }

    fn class(&self, class: &ShareClass) -> SlotClass {
        let slots = self.slots_of(&class.items);
        let symbol = |candidate: usize| self.problem.symbol(self.bid(candidate), class.attribute);
        let members = slots.iter().enumerate();
        let members = members.flat_map(|(nth, slot)| {
            self.slots[*slot]
                .candidates
                .clone()
                .map(move |candidate| (candidate, nth))
        });
        let values = members
            .clone()
            .map(|(candidate, _)| symbol(candidate))
            .sorted()
            .dedup()
            .collect_vec();
        let value_of = |candidate| values.partition_point(|value| *value < symbol(candidate));
        let candidates = members
            .map(|(candidate, nth)| ClassMember {
                candidate,
                nth,
                value: value_of(candidate),
            })
            .collect();
        SlotClass {
            slots,
            values: values.len(),
            candidates,
        }
    }

    fn slot_of(&self, item: ItemId) -> Option<usize> {
        self.slots
            .binary_search_by_key(&item, |slot| slot.item)
            .ok()
    }

    fn slots_of(&self, items: &[ItemId]) -> Vec<usize> {
        items
            .iter()
            .filter_map(|item| self.slot_of(*item))
            .collect()
    }

    fn bid(&self, candidate: usize) -> &Bid {
        &self.candidates[candidate].bid
    }

    /// The best choice with a bid that is free for every slot, in item order. `known` is such a
    /// choice, to start from. When the steps run out, the result is the best one found.
    pub fn best_total(
        &self,
        is_free: impl Fn(&Bid) -> bool,
        known: Option<&[Bid]>,
        steps: &mut Steps,
    ) -> Option<Vec<Bid>> {
        let mut options = Options::new(self, GroupStatus::Filled);
        for slot in 0..self.slots.len() {
            options.keep(slot, &is_free);
        }
        let find = |(slot, bid): (&ItemSlot, &Bid)| {
            slot.candidates
                .clone()
                .find(|candidate| self.bid(*candidate) == bid)
        };
        self.best(
            options,
            known.and_then(|known| self.slots.iter().zip(known).map(find).collect()),
            steps,
        )
    }

    /// The best choice in which groups may stay out. When the steps run out, it is the best one
    /// found.
    pub fn best_stitching(&self, steps: &mut Steps) -> Vec<Bid> {
        self.best(Options::new(self, GroupStatus::Open), None, steps)
            .unwrap_or_default()
    }

    /// Searches for the most merit and the lowest nodes of the first slots, fixes these slots, and
    /// repeats for the next ones.
    fn best(
        &self,
        mut options: Options<'_>,
        mut best: Option<Vec<usize>>,
        steps: &mut Steps,
    ) -> Option<Vec<Bid>> {
        let mut first = 0;
        while first < self.slots.len() {
            let (worths, end) = self.worths(first);
            let found = BranchAndBound::find(self, worths, options.clone(), best, steps)?;
            for slot in first..end {
                match found
                    .iter()
                    .find(|candidate| self.candidates[**candidate].slot == slot)
                {
                    Some(chosen) => options.fix(*chosen),
                    None => options.status[self.slots[slot].group] = GroupStatus::LeftOut,
                }
            }
            first = end;
            best = Some(found);
            if steps.end(true) {
                break;
            }
        }
        Some(
            best.into_iter()
                .flatten()
                .map(|candidate| *self.bid(candidate))
                .collect(),
        )
    }

    /// The worth of each candidate, with a tie-break for as many slots from `first` on as fit; and
    /// where these end.
    fn worths(&self, first: usize) -> (Vec<Worth>, usize) {
        let positions = |slot: usize| self.slots[slot].candidates.len() as i128 + 1;
        let mut end = first + 1;
        let mut range = positions(first);
        while end < self.slots.len() && range.saturating_mul(positions(end)) <= TIE_BREAK_RANGE {
            range *= positions(end);
            end += 1;
        }
        let mut weights = vec![0; self.slots.len()];
        for (slot, weight) in weights.iter_mut().enumerate().take(end).skip(first) {
            range /= positions(slot);
            *weight = range;
        }
        let worth = |it: &CandidateBid| Worth {
            merit: it.merit,
            tie_break: weights[it.slot] * it.above as i128,
        };
        (self.candidates.iter().map(worth).collect(), end)
    }
}
