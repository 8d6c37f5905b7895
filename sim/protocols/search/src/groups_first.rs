//! A solution in which all-or-none groups have the first choice.
//!
//! A group needs capacity for all its copies at once, and often in one domain. Once single tasks have
//! spread over the domains, no move of one copy brings it in, and a tree takes too long to return to
//! its first decisions. So the groups are squeezed in by themselves, and the other tasks get the rest.

use std::cmp::Reverse;

use huddle_model::order::OrderSlice;

use crate::assignment::Assignment;
use crate::budget::Budget;
use crate::component::{Component, OfferId, TaskId};
use crate::improve::{fill_up, improve};
use crate::score::Level;
use crate::squeeze::squeeze_into;

/// One attempt may take this many steps for each offer. Squeezing never finds out that groups do not
/// fit, which the tree proves at once in a small problem.
const STEPS_PER_OFFER: u64 = 1_000;

/// Places as many as it can of the groups that count for a `level`, beside what the `incumbent` has
/// for the level before. Returns `None` if it has nothing to add to that.
pub fn groups_first<'c>(
    component: &'c Component<'c>,
    incumbent: &[OfferId],
    level: Level,
    budget: &mut Budget,
) -> Option<Assignment<'c>> {
    let mut groups = component.groups();
    if groups.is_empty() || component.is_one_block() {
        return None;
    }

    let mut kept = incumbent.to_vec();
    kept.retain(|it| level > Level::Required && component.task_of(*it).counts_for(Level::Required));
    let mut copies = component.copies_on(&kept);
    component.complete_groups(&mut copies);
    let mut kept = incumbent.to_vec();
    kept.retain(|offer| copies[component.offers[*offer].task] > 0);
    let mut solution = Assignment::of(component, &kept);

    let count = |group: &[TaskId]| -> i64 {
        let tasks = group.iter().map(|task| &component.tasks[*task]);
        tasks
            .map(|it| it.counts[level as usize] * i64::from(it.copies()))
            .sum()
    };
    groups.retain(|group| copies[group[0]] == 0 && count(group) > 0);
    groups.order_by_key(|group| Reverse(count(group)));
    if !insert(&mut solution, &groups, budget) {
        return None;
    }
    fill_up(&mut solution, budget);
    improve(&mut solution, budget);
    Some(solution)
}

/// Adds all these groups to a solution, or else those of each half that fit, the earlier ones first.
/// Returns whether it has added any.
fn insert(solution: &mut Assignment, groups: &[Vec<TaskId>], budget: &mut Budget) -> bool {
    if groups.is_empty() || budget.is_exhausted() {
        return false;
    }
    let component = solution.component;
    let mut wanted = component.copies_on(&solution.offers());
    for &task in groups.iter().flatten() {
        wanted[task] = component.tasks[task].copies();
    }
    let steps = (budget.left() / 3).min(STEPS_PER_OFFER * component.offers.len() as u64);
    if let Some(squeezed) = budget.lend(steps, |budget| squeeze_into(solution, &wanted, budget)) {
        *solution = squeezed;
        return true;
    }
    if groups.len() == 1 {
        return false;
    }
    let (earlier, later) = groups.split_at(groups.len() / 2);
    let has_earlier = insert(solution, earlier, budget);
    let has_later = insert(solution, later, budget);
    has_earlier || has_later
}
