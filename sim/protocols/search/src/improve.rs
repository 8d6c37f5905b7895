//! Local search by moves and swaps.
//!
//! A *move* takes one copy to another offer, or places one that was left out. If the host is full,
//! the copy may *eject* an occupant, which then moves on or is left out. A swap is the case in
//! which the occupant moves to the host that the first copy has left.

use smallvec::SmallVec;

use crate::assignment::Assignment;
use crate::budget::Budget;
use crate::component::{OfferId, TaskId};
use crate::score::{Level, Score};

/// The steps that it takes to place a copy and to remove it again.
const TRIAL_STEPS: usize = 10;

/// Improves a valid assignment until no move or swap helps, or the budget is exhausted.
pub fn improve(assignment: &mut Assignment, budget: &mut Budget) {
    let component = assignment.component;
    loop {
        let before = assignment.score();
        for (id, task) in component.tasks.iter().enumerate() {
            while assignment.unplaced(id) > 0 && try_moves(assignment, id, None, budget) {}
            for offer in task.offers.clone() {
                while assignment.taken(offer) > 0 && try_moves(assignment, id, Some(offer), budget)
                {
                }
            }
        }
        if assignment.score() == before {
            return;
        }
    }
}

/// Places the copies that are left out, as far as moves can. In a large problem, [`improve`] would
/// not get round to them.
pub fn fill_up(assignment: &mut Assignment, budget: &mut Budget) {
    for task in 0..assignment.component.tasks.len() {
        while assignment.unplaced(task) > 0 && try_moves(assignment, task, None, budget) {}
    }
}

/// Makes the first move of one copy that improves the assignment; returns whether there was one.
fn try_moves(
    assignment: &mut Assignment,
    task: TaskId,
    from: Option<OfferId>,
    budget: &mut Budget,
) -> bool {
    assignment.component.network.charge(budget);
    if budget.is_exhausted() {
        return false;
    }
    let to_beat = assignment.score();
    if let Some(offer) = from {
        assignment.remove(offer);
    }
    let has_moved = settle(assignment, task, to_beat, true, budget);
    if let Some(offer) = from.filter(|_| !has_moved) {
        assignment.place(offer);
    }
    has_moved
}

/// Finds an offer for a copy that has none, or leaves it out, so that the assignment is valid and
/// better than `to_beat`. If that fails, the assignment is as before.
fn settle(
    assignment: &mut Assignment,
    task: TaskId,
    to_beat: Score,
    may_eject: bool,
    budget: &mut Budget,
) -> bool {
    let component = assignment.component;
    let is_better = |assignment: &Assignment| assignment.is_valid() && assignment.score() > to_beat;
    budget.spend(TRIAL_STEPS + component.tasks[task].offers.len());
    for offer in component.tasks[task].offers.clone() {
        // One of the two copies of a good swap gains, so it is enough to start with that one.
        let mut at_best = assignment.score();
        at_best += component.score_of(offer);
        at_best[Level::Welfare] += assignment.penalty() + assignment.distance();
        if at_best <= to_beat {
            continue;
        }
        if assignment.admits(offer) {
            budget.spend(TRIAL_STEPS);
            assignment.place(offer);
            if is_better(assignment) {
                return true;
            }
            assignment.remove(offer);
        } else if may_eject && eject_for(assignment, offer, to_beat, budget) {
            return true;
        }
    }
    is_better(assignment)
}

/// Tries to place a copy on an offer in place of an occupant of its host.
fn eject_for(
    assignment: &mut Assignment,
    offer: OfferId,
    to_beat: Score,
    budget: &mut Budget,
) -> bool {
    let offers = &assignment.component.offers;
    let occupants: SmallVec<OfferId, 16> = assignment.occupants(offers[offer].host).into();
    for occupant in occupants {
        assignment.component.network.charge(budget);
        if occupant == offer || budget.is_exhausted() {
            continue;
        }
        budget.spend(TRIAL_STEPS);
        assignment.remove(occupant);
        if assignment.admits(offer) {
            assignment.place(offer);
            if settle(assignment, offers[occupant].task, to_beat, false, budget) {
                return true;
            }
            assignment.remove(offer);
        }
        assignment.place(occupant);
    }
    false
}

/// Leaves out the optional tasks that add nothing, each with those that cannot stay without it.
pub fn drop_idle_tasks(assignment: &mut Assignment) {
    // Once a task is gone, another one may pay alone for a violation that they shared.
    while drop_idle_tasks_once(assignment) {}
}

/// One pass over the placed copies. Returns whether it left any out.
fn drop_idle_tasks_once(assignment: &mut Assignment) -> bool {
    let component = assignment.component;
    let mut has_dropped = false;
    for offer in assignment.offers().into_iter().rev() {
        if !component.task_of(offer).is_optional() || assignment.taken(offer) == 0 {
            continue;
        }
        let before = assignment.score();
        assignment.remove(offer);
        let dependents = assignment.repair();
        if assignment.score() < before {
            for offer in dependents.into_iter().chain([offer]) {
                assignment.place(offer);
            }
        } else {
            has_dropped = true;
        }
    }
    has_dropped
}
