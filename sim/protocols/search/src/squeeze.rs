//! Looks for a complete solution among overloaded ones.
//!
//! Where capacity is tight, a valid solution that lacks one task is no nearer to a complete one
//! than thousands of others, so the count of tasks guides no search. The overload does. All copies
//! are placed, whether they fit or not, and moves and swaps reduce the weighted overload of the
//! rows. A row that stays overloaded gains weight, which leads out of local minima. See M. Yagiura,
//! T. Ibaraki and F. Glover, "An ejection chain approach for the generalized assignment problem",
//! INFORMS Journal on Computing 16(2), 2004.
//!
//! The rules that hold a group in one domain are kept at all times: see `groups`.

mod groups;

use huddle_model::random::combine;
use itertools::Itertools;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use self::groups::Groups;
use crate::assignment::Assignment;
use crate::budget::Budget;
use crate::component::{Component, HostId, OfferId, RowId, TaskId};

/// The steps that it takes to try a move and to undo it.
const TRIAL_STEPS: usize = 3;

/// Costs that differ by less are equal but for rounding.
const TOLERANCE: f64 = 1e-9;

/// The range of the weights. At the low end, a task accepts overload to get to where it takes less.
const MIN_WEIGHT: f64 = 0.5;
const MAX_WEIGHT: f64 = 1e4;

/// The factors on the weights of the rows that are overloaded, and of the others.
const GROWTH: f64 = 1.2;
const DECAY: f64 = 0.9;

/// Weights that decay quickly keep copies on good hosts, but soon forget which rows are hard to
/// relieve, and the overload then circles among these. So they decay slowly after this many rounds
/// for each copy.
const QUICK_ROUNDS: u64 = 10;
const SLOW_DECAY: f64 = 0.99;

/// What it costs to go from the highest credits to the lowest, where these count. It is low, so
/// that they decide only between changes that do about as much for the overload.
const CREDIT_WEIGHT: f64 = 0.1;

/// The most copies with which one tries to swap at a time.
const MAX_PARTNERS: usize = 512;

/// Places the `wanted` number of copies of each task; groups must be wanted whole or not at all.
/// Returns `None` if the budget ends first, or if what fits the rows violates a rule that rows do not
/// express.
pub fn squeeze<'c>(
    component: &'c Component<'c>,
    wanted: &[u32],
    budget: &mut Budget,
) -> Option<Assignment<'c>> {
    let mut search = Overloaded::new(component, budget);
    search.add_missing(wanted, budget)?;
    search.resolve(budget)
}

/// The same, but as far as possible on the offers of a valid `draft`, which has good hosts and lacks
/// some copies.
pub fn squeeze_into<'c>(
    draft: &Assignment<'c>,
    wanted: &[u32],
    budget: &mut Budget,
) -> Option<Assignment<'c>> {
    let component = draft.component;
    let mut search = Overloaded::new(component, budget);
    search.cost_of_credit = CREDIT_WEIGHT / credit_range(component);
    for offer in draft.offers() {
        if search.missing(component.offers[offer].task, wanted) > 0 {
            search.put(offer);
        }
    }
    search.add_missing(wanted, budget)?;
    search.resolve(budget)
}

/// The difference between the highest and the lowest credits; at least 1.
fn credit_range(component: &Component) -> f64 {
    let credits = component.offers.iter().map(|offer| offer.credits as f64);
    let (lowest, highest) = credits.minmax().into_option().unwrap_or_default();
    (highest - lowest).max(1.0)
}

/// An assignment that may exceed the limits of rows.
struct Overloaded<'c> {
    component: &'c Component<'c>,
    offer_at: FxHashMap<(TaskId, HostId), OfferId>,
    /// By copy.
    offers: Vec<OfferId>,
    /// By task.
    copies_of: Vec<SmallVec<usize, 1>>,
    groups: Groups,
    /// By row, the load less the limit.
    excess: Vec<f64>,
    /// By row, what overload costs, where load as such costs 1.
    weights: Vec<f64>,
    /// What it costs to give up a millionth of a credit.
    cost_of_credit: f64,
    /// The number of copies that were relieved so far, which seeds the random choices.
    round: u64,
}

/// Copies with their new offers: one for a move, two for a swap, or those of a whole group.
type Change = SmallVec<(usize, OfferId), 2>;

impl<'c> Overloaded<'c> {
    fn new(component: &'c Component<'c>, budget: &mut Budget) -> Self {
        budget.spend(TRIAL_STEPS * component.offers.len());
        let offers = component.offers.iter().enumerate();
        Self {
            component,
            offer_at: offers.map(|(id, it)| ((it.task, it.host), id)).collect(),
            offers: Vec::new(),
            copies_of: vec![SmallVec::new(); component.tasks.len()],
            groups: Groups::new(component),
            excess: component.rows.iter().map(|row| -row.limit as f64).collect(),
            weights: vec![MIN_WEIGHT; component.rows.len()],
            cost_of_credit: 0.0,
            round: 0,
        }
    }

    /// Moves and swaps copies until all fit.
    fn resolve(mut self, budget: &mut Budget) -> Option<Assignment<'c>> {
        while let Some(copy) = self.pick_culprit(budget) {
            if budget.is_exhausted() {
                return None;
            }
            self.relieve(copy, budget);
            self.round += 1;
        }

        let mut assignment = Assignment::new(self.component);
        for offer in self.offers {
            if !assignment.admits(offer) {
                return None;
            }
            assignment.place(offer);
        }
        assignment.is_valid().then_some(assignment)
    }

    /// How many of the wanted copies of a task are not placed.
    fn missing(&self, task: TaskId, wanted: &[u32]) -> usize {
        wanted[task] as usize - self.copies_of[task].len()
    }

    /// Places each missing copy where it costs least, unless the budget is exhausted. Groups go
    /// first, since they have less choice.
    fn add_missing(&mut self, wanted: &[u32], budget: &mut Budget) -> Option<()> {
        for group in 0..self.groups.tasks.len() {
            if self.missing(self.groups.tasks[group][0], wanted) > 0 {
                self.add_group(group, budget)?;
            }
        }
        for task in 0..wanted.len() {
            for _ in 0..self.missing(task, wanted) {
                if budget.is_exhausted() {
                    return None;
                }
                let offer = self.cheapest_offer(task, budget)?;
                self.put(offer);
            }
        }
        Some(())
    }

    /// Where one more copy of a task costs least, as far as its group allows.
    fn cheapest_offer(&self, task: TaskId, budget: &mut Budget) -> Option<OfferId> {
        let offers = self.groups.offers_in_cell(self.component, task);
        budget.spend(TRIAL_STEPS * offers.len());
        let allowed = offers.filter(|offer| self.groups.allow(self.component, *offer));
        let costs = allowed.map(|offer| (offer, self.cost(offer)));
        let (offer, _) = costs.min_by(|left, right| left.1.total_cmp(&right.1))?;
        Some(offer)
    }

    fn put(&mut self, offer: OfferId) {
        self.count(offer, 1.0);
        self.groups.enter(self.component, offer);
        self.copies_of[self.component.offers[offer].task].push(self.offers.len());
        self.offers.push(offer);
    }

    /// A random copy that uses an overloaded row; `None` if all fit.
    fn pick_culprit(&self, budget: &mut Budget) -> Option<usize> {
        budget.spend(self.offers.len());
        let is_culprit = |copy: &usize| {
            let uses = self.component.uses(self.offers[*copy]);
            uses.iter().any(|used| self.is_overloaded(used.row))
        };
        (0..self.offers.len())
            .filter(is_culprit)
            .min_by_key(|copy| combine(self.round, *copy as u64))
    }

    /// Makes the best change for a copy, unless it does harm. If it does no good, the weights adapt.
    fn relieve(&mut self, copy: usize, budget: &mut Budget) {
        let helps =
            |best: &Option<(Change, f64)>| matches!(best, Some((_, cost)) if *cost < -TOLERANCE);
        let mut best = self.best_change(copy, budget);
        if !helps(&best)
            && let Some(group) = self.groups.group_of[self.component.offers[self.offers[copy]].task]
        {
            // Nothing is gained within the domain of its group, which may be too small.
            let changes = best.into_iter().chain(self.best_relocation(group, budget));
            best = changes.min_by(|left, right| left.1.total_cmp(&right.1));
        }
        let is_stuck = !helps(&best);
        if let Some((change, cost)) = best
            && cost <= TOLERANCE
        {
            for (copy, offer) in change {
                self.count(self.offers[copy], -1.0);
                self.count(offer, 1.0);
                self.groups.enter(self.component, offer);
                self.offers[copy] = offer;
            }
        }
        if is_stuck {
            self.adapt_weights(budget);
        }
    }

    fn adapt_weights(&mut self, budget: &mut Budget) {
        budget.spend(self.weights.len());
        let is_hard = self.round > QUICK_ROUNDS * self.offers.len() as u64;
        let decay = if is_hard { SLOW_DECAY } else { DECAY };
        for row in 0..self.weights.len() {
            let factor = if self.is_overloaded(row) {
                GROWTH
            } else {
                decay
            };
            self.weights[row] = (self.weights[row] * factor).clamp(MIN_WEIGHT, MAX_WEIGHT);
        }
    }

    /// The cheapest move or swap of a copy, and what it adds to the cost.
    fn best_change(&mut self, copy: usize, budget: &mut Budget) -> Option<(Change, f64)> {
        let from = self.offers[copy];
        let moves = self.component.task_of(from).offers.clone();
        let stride = self.offers.len().div_ceil(MAX_PARTNERS);
        budget.spend(TRIAL_STEPS * (moves.len() + 2 * self.offers.len() / stride));
        let mut best: Option<(Change, f64)> = None;
        let mut consider = |change: &[(usize, OfferId)], cost: f64| {
            if best.as_ref().is_none_or(|(_, least)| cost < *least) {
                best = Some((change.into(), cost));
            }
        };

        self.count(from, -1.0);
        let saved = self.cost(from);
        for to in moves.filter(|to| *to != from && self.groups.allow(self.component, *to)) {
            consider(&[(copy, to)], self.cost(to) - saved);
        }
        // Many swaps tie. If the first copies always won, the overload would circle among them.
        for other in (copy + 1..self.offers.len()).chain(0..copy).step_by(stride) {
            let other_from = self.offers[other];
            let Some((to, other_to)) = self.swapped(from, other_from) else {
                continue;
            };
            self.count(other_from, -1.0);
            let mut cost = self.cost(to) - self.cost(other_from) - saved;
            self.count(to, 1.0);
            cost += self.cost(other_to);
            self.count(to, -1.0);
            self.count(other_from, 1.0);
            consider(&[(copy, to), (other, other_to)], cost);
        }
        self.count(from, 1.0);
        best
    }

    /// The offers of two copies after they have traded hosts, if they can and it changes anything.
    fn swapped(&self, first: OfferId, second: OfferId) -> Option<(OfferId, OfferId)> {
        let first = &self.component.offers[first];
        let second = &self.component.offers[second];
        if first.host == second.host || first.task == second.task {
            return None;
        }
        let offer_at = |task: TaskId, host: HostId| {
            let offer = *self.offer_at.get(&(task, host))?;
            self.groups.allow(self.component, offer).then_some(offer)
        };
        Some((
            offer_at(first.task, second.host)?,
            offer_at(second.task, first.host)?,
        ))
    }

    /// What one more copy on an offer costs. Load costs something even where it fits, since a task
    /// that takes more than it would elsewhere wastes capacity that others need.
    fn cost(&self, offer: OfferId) -> f64 {
        let mut cost = -self.cost_of_credit * self.component.offers[offer].credits as f64;
        for used in self.component.uses(offer) {
            let amount = used.amount as f64;
            let overload = (self.excess[used.row] + amount).max(0.0).min(amount);
            let scale = self.component.rows[used.row].scale as f64;
            cost += (amount + self.weights[used.row] * overload) / scale;
        }
        cost
    }

    /// Enters a copy in its rows with a `sign` of 1, or takes it out with −1.
    fn count(&mut self, offer: OfferId, sign: f64) {
        for used in self.component.uses(offer) {
            self.excess[used.row] += sign * used.amount as f64;
        }
    }

    fn is_overloaded(&self, row: RowId) -> bool {
        self.excess[row] > 0.0
    }
}
