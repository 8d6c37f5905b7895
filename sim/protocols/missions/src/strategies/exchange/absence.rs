//! When a robot no longer believes the plan of another one.
//!
//! It cannot tell a robot that has crashed from one that has changed its plan out of range. But
//! either way the plan is void, and waiting for its claims to lapse would only cost time.

use fixedbitset::FixedBitSet;
use huddle_model::ContainerId;
use huddle_model::time::Nanos;

use super::reckon;
use crate::Onboard;
use crate::strategies::board::{Board, Claim, Intent};

/// A robot that should be within this share of the radio range is missing. At the edge, it may only
/// have just turned.
const CERTAIN_RANGE: f64 = 0.9;

/// Revokes the plans of robots that are missing: they should be within range but are not, or should
/// have begun a task that this robot sees open. Returns when it must look again.
pub fn revoke_broken_plans(
    robot: &Onboard,
    board: &mut Board,
    fixed_links: &FixedBitSet,
) -> Option<Nanos> {
    let mut next_look = None;
    for other in robot.out_of_range() {
        let Some(plan) = board.of(other) else {
            continue;
        };
        let is_standing =
            |claim: &&Claim| !board.has_lapsed(claim, robot.now()) && robot.is_open(claim.task);
        let mut standing = plan.claims.iter().filter(is_standing).peekable();
        if standing.peek().is_none() {
            continue;
        }
        let in_sight = standing.find(|claim| robot.sees(claim.task));
        let overdue_at = in_sight.map(|claim| {
            let task = &robot.briefing.tasks[claim.task.index()];
            let carrier = plan.outset.as_ref().map(|outset| &outset.robot);
            let carries = carrier.map_or(0, |it| it.delivery(robot.travel(), task).time);
            let starts = claim
                .ends
                .saturating_sub(carries)
                .saturating_sub(task.duration);
            starts.saturating_add(board.grace())
        });
        if overdue_at.is_some_and(|at| at <= robot.now())
            || should_be_heard(robot, other, plan, fixed_links)
        {
            board.revoke(other);
        } else {
            next_look = next_look.into_iter().chain(overdue_at).min();
        }
    }
    next_look
}

/// Whether another robot would be a neighbour if it followed its plan.
fn should_be_heard(
    robot: &Onboard,
    other: ContainerId,
    plan: &Intent,
    fixed_links: &FixedBitSet,
) -> bool {
    let link = robot.briefing.instance.container.link(robot.id(), other);
    if link.is_some_and(|link| fixed_links.contains(link as usize)) {
        return true;
    }
    // After its last task, a plan does not say where the robot goes.
    let is_under_way = plan.claims.last().is_some_and(|it| it.ends > robot.now());
    let Some(range) = robot.briefing.mission.range.filter(|_| is_under_way) else {
        return false;
    };
    let position = reckon(robot, other, plan).and_then(|it| it.position);
    position.is_some_and(|it| it.distance(robot.position()) < CERTAIN_RANGE * range)
}
