//! Construction by regret.
//!
//! The task that would lose most if it had to take its second-best offer goes first: S. Martello
//! and P. Toth, "Knapsack Problems", 1990, section 7.4. Offers are compared by their values in the
//! relaxation, so a task leaves scarce capacity to those that make more of it.
//!
//! Comparing all tasks before each placement takes quadratic time. In a large problem, a whole batch
//! of the most urgent ones is therefore placed after each comparison.

use std::cmp::Ordering;

use huddle_model::order::OrderSlice;

use crate::assignment::Assignment;
use crate::branch::{Branch, Open};
use crate::budget::Budget;
use crate::component::{Component, OfferId, TaskId};
use crate::score::Level;

/// Comparing tasks may take this part of the budget, or else [`MIN_COMPARING_STEPS`].
const COMPARING_SHARE: u64 = 16;
const MIN_COMPARING_STEPS: u64 = 200_000;

/// Builds a valid solution from a root branch whose relaxation for this `level` was evaluated. Once
/// the budget is exhausted, the tasks that are left simply take their turns.
pub fn construct<'c>(
    component: &'c Component<'c>,
    root: &Branch,
    level: Level,
    budget: &mut Budget,
) -> Assignment<'c> {
    let mut assignment = Assignment::new(component);
    add_by_regret(&mut assignment, root, |_| true, level, budget);
    assignment
}

/// Adds the tasks that are selected to an assignment, and makes it valid.
pub fn add_by_regret(
    assignment: &mut Assignment,
    root: &Branch,
    is_selected: impl Fn(TaskId) -> bool,
    level: Level,
    budget: &mut Budget,
) {
    let mut waiting = Vec::new();
    for open in root.open.iter().rev().filter(|open| is_selected(open.task)) {
        budget.spend(4 * open.candidates.len());
        waiting.push(Waiting::new(assignment.component, root, open));
    }

    let batch = batch_size(assignment, &waiting, budget);
    let mut choices = Vec::with_capacity(waiting.len());
    while !waiting.is_empty() && !budget.is_exhausted() {
        choices.clear();
        waiting.retain_mut(|task| {
            let choice = task.choose(assignment, level, budget);
            if let Some(choice) = choice {
                choices.push((choices.len(), choice));
            }
            choice.is_some()
        });
        // Of equally urgent tasks, the earlier one goes first.
        let order = |(left, of_left): &(usize, Choice), (right, of_right): &(usize, Choice)| {
            let by_urgency = of_right.urgency.partial_cmp(&of_left.urgency);
            by_urgency.unwrap_or(Ordering::Equal).then(right.cmp(left))
        };
        if batch < choices.len() {
            choices.select_nth_unstable_by(batch - 1, order);
            choices.truncate(batch);
        }
        choices.sort_unstable_by(order);
        for (rank, (position, choice)) in choices.iter().enumerate() {
            if rank == 0 {
                assignment.place(choice.offer);
            } else if let Some(choice) = waiting[*position].choose(assignment, level, budget)
                && choice.is_balanced
            {
                // The copies before it may have taken its offer, or filled its domain of a `spread`.
                assignment.place(choice.offer);
            }
        }
    }
    for task in waiting.iter_mut().rev() {
        while let Some(choice) = task.choose(assignment, level, budget) {
            assignment.place(choice.offer);
        }
    }
    assignment.repair();
    assignment.component.network.charge(budget);
}

/// How many copies must be placed after each comparison, so that comparing keeps to its share.
fn batch_size(assignment: &Assignment, waiting: &[Waiting], budget: &Budget) -> usize {
    let mut copies = 0;
    let mut steps = 0;
    for task in waiting {
        copies += u64::from(assignment.unplaced(task.task));
        // Distances reorder the offers of a task with edges, so it looks at all of them.
        steps += match assignment.component.tasks[task.task].edges.len() {
            0 => 4,
            edges => (task.offers.len() * 2 * (1 + edges)) as u64,
        };
    }
    // On average, half of the tasks are still waiting.
    let share = (budget.left() / COMPARING_SHARE).max(MIN_COMPARING_STEPS);
    (copies * steps / 2).div_ceil(share).max(1) as usize
}

/// A task with copies to place.
struct Waiting {
    task: TaskId,
    is_needed: bool,
    /// Its offers with their values, the best last. Those that are no longer admitted are removed
    /// when they are met, so that many copies take linear time.
    offers: Vec<(OfferId, f64)>,
}

/// The best offer of a task.
#[derive(Clone, Copy)]
struct Choice {
    offer: OfferId,
    /// Whether it keeps all hard `spread` rules.
    is_balanced: bool,
    /// Whether it is required, its regret, and then its value.
    urgency: (bool, f64, f64),
}

/// How good an offer is at the moment: whether it keeps all hard `spread` rules, and its value less
/// the soft rules that it violates.
pub type Merit = (bool, f64);

impl Waiting {
    fn new(component: &Component, root: &Branch, open: &Open) -> Self {
        let candidates = root
            .candidates_of(open)
            .iter()
            .filter(|it| it.value.is_finite());
        let mut offers: Vec<_> = candidates.map(|it| (it.offer, it.value)).collect();
        offers.order_by(|(left, left_value), (right, right_value)| {
            let by_credits = || {
                component.offers[*left]
                    .credits
                    .cmp(&component.offers[*right].credits)
            };
            let by_node = || {
                component
                    .position_of(*right)
                    .cmp(&component.position_of(*left))
            };
            let by_value = left_value
                .partial_cmp(right_value)
                .unwrap_or(Ordering::Equal);
            by_value.then_with(by_credits).then_with(by_node)
        });
        Self {
            task: open.task,
            is_needed: open.is_needed,
            offers,
        }
    }

    /// `None` if the task is done, or has no offer left that is worth taking.
    fn choose(
        &mut self,
        assignment: &Assignment,
        level: Level,
        budget: &mut Budget,
    ) -> Option<Choice> {
        if assignment.unplaced(self.task) == 0 {
            return None;
        }
        let mut best: Option<(OfferId, Merit)> = None;
        let mut second: Merit = (false, f64::NEG_INFINITY);
        for position in (0..self.offers.len()).rev() {
            let (offer, value) = self.offers[position];
            if second >= (true, value) {
                break;
            }
            budget.spend(2);
            if !assignment.admits(offer) {
                self.offers.remove(position);
                continue;
            }
            let mut merit = merit(assignment, offer, value, level);
            if level == Level::Welfare {
                merit.1 -= assignment.added_distance(offer).unwrap_or(0) as f64;
            }
            if best.is_none_or(|(_, best)| merit > best) {
                merit = best
                    .replace((offer, merit))
                    .map_or(second, |(_, former)| former);
            }
            if merit > second {
                second = merit;
            }
        }
        let (offer, (is_balanced, value)) = best?;

        let component = assignment.component;
        let task = &component.tasks[self.task];
        let is_free_to_go = task.is_optional() && task.block.is_none();
        if is_free_to_go && component.offers[offer].credits <= 0 {
            return None;
        }
        let mut alternative = if second.0 {
            second.1
        } else {
            f64::NEG_INFINITY
        };
        if !self.is_needed {
            alternative = alternative.max(0.0);
        }
        // A task that can only unbalance a `spread` waits for others to fill the emptier domains.
        let regret = if is_balanced {
            value - alternative
        } else {
            f64::NEG_INFINITY
        };
        Some(Choice {
            offer,
            is_balanced,
            urgency: (task.counts[Level::Required as usize] > 0, regret, value),
        })
    }
}

pub fn merit(assignment: &Assignment, offer: OfferId, mut value: f64, level: Level) -> Merit {
    let component = assignment.component;
    let mut is_balanced = true;
    for membership in &component.task_of(offer).memberships {
        let violations = assignment.added_violations(*membership, offer);
        match component.rules[membership.rule].weight {
            None => is_balanced &= violations <= 0,
            Some(weight) if level == Level::Welfare => value -= weight as f64 * violations as f64,
            Some(_) => {}
        }
    }
    (is_balanced, value)
}
