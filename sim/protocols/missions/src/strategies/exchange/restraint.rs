//! Which free tasks a robot leaves to robots that it cannot ask.
//!
//! Robots out of range take the same free tasks. If each group planned for all of them, its robots
//! would drive away from their own work, towards tasks that others are about to do. Nothing is lost
//! for good, since an idle robot takes any task that is left. So a robot that may run out of time or
//! of range leaves none.

use huddle_model::order::OrderSlice;
use huddle_model::route::{OpenRoute, Place, Robot, RouteObjective, Score};
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;

use super::{NORM, reckon};
use crate::strategies::board::Board;
use crate::strategies::planning::Party;
use crate::{Discovery, Onboard};

/// If n robots are spread at random over a square, the nearest one is on average this share of the
/// diagonal, over √n, away from a point.
const SPACING: f64 = 0.35;

/// Of some free tasks, those that the robot should plan for, in ascending order.
pub fn own_part(robot: &Onboard, board: &Board, free: Vec<RequestId>) -> Vec<RequestId> {
    let is_limited = |it: Robot| it.latest.is_some() || it.max_length.is_some();
    // Others know nothing of what the robot has discovered. The rules below weigh times, which
    // only `makespan` does.
    if free.is_empty()
        || robot.briefing.mission.tasks != Discovery::Announced
        || robot.objective() != RouteObjective::Makespan
        || robot.robot.is_none_or(is_limited)
    {
        return free;
    }
    // A task with a deadline cannot wait for a robot that may not come.
    let has_deadline = |task: &RequestId| robot.briefing.tasks[task.index()].latest.is_some();
    let (mut part, rest): (Vec<_>, Vec<_>) = free.into_iter().partition(has_deadline);
    let nearby = nearby(robot, board, rest);
    part.extend(not_better_elsewhere(robot, board, nearby));
    part.order();
    part
}

/// While there are robots of which it has heard nothing, a robot takes only the tasks that it reaches
/// from its route in steps that are shorter than the way of such a robot would be.
fn nearby(robot: &Onboard, board: &Board, mut tasks: Vec<RequestId>) -> Vec<RequestId> {
    let briefing = &robot.briefing;
    let can_help = |node: &ContainerId| {
        let host = briefing.instance.container.host(*node);
        let can_do = |task: &RequestId| briefing.task(host, *task).is_some();
        briefing.robot(*node).is_some() && tasks.iter().any(can_do)
    };
    let unheard = robot
        .out_of_range()
        .filter(|node| board.of(*node).is_none());
    let unheard = unheard.filter(can_help).count();
    if unheard == 0 {
        return tasks;
    }
    let Some(free) = robot.when_free() else {
        return tasks;
    };
    let travel = robot.travel();
    let details = |task: &RequestId| &briefing.tasks[task.index()];
    let diagonal = if travel.is_euclidean() {
        let all = robot.open_tasks().map(|task| details(&task).place);
        Place::diagonal(all.chain([free.place]))
    } else {
        briefing.fleet.span(briefing, robot.open_tasks())
    };
    let way = SPACING * diagonal / (unheard as f64).sqrt();
    let range = briefing.mission.range.unwrap_or(f64::INFINITY);
    if range < way {
        // It would hardly hear what the others have done, and must then fetch the rest piecemeal.
        return tasks;
    }
    let mut step = way;
    if travel.is_euclidean() {
        // A task within half of the range is nearer to it than to any robot out of range.
        step = way.max(range / 2.0);
    }

    let last_place = |task: &RequestId| details(task).last_place();
    let mut frontier = robot.route().iter().map(last_place).collect_vec();
    frontier.push(free.place);
    let mut reached = Vec::new();
    while let Some(from) = frontier.pop() {
        let is_near = |task: &mut RequestId| travel.distance(from, details(task).place) <= step;
        for task in tasks.extract_if(.., is_near) {
            frontier.push(last_place(&task));
            reached.push(task);
        }
    }
    reached
}

/// Leaves out the tasks that fit better into the known plan of a robot out of range.
fn not_better_elsewhere(
    robot: &Onboard,
    board: &Board,
    mut tasks: Vec<RequestId>,
) -> Vec<RequestId> {
    let Some(own) = Party::of(robot).filter(|_| !tasks.is_empty()) else {
        return tasks;
    };
    let absent = robot.out_of_range();
    let others = absent.filter_map(|other| reckon(robot, other, board.of(other)?));
    let others = others.map(|it| costs(robot, it.party)).collect_vec();
    let own = costs(robot, own);
    tasks.retain(|task| {
        let mut rivals = others.iter().filter_map(|cost| cost(*task));
        own(*task).is_some_and(|own| rivals.all(|rival| own <= rival))
    });
    tasks
}

/// What a task would add to the norm that trades minimise, if it fits into the route of a party.
fn costs<'a>(robot: &'a Onboard, party: Party<'a>) -> impl Fn(RequestId) -> Option<f64> + 'a {
    let task = move |task| robot.briefing.task(party.host, task);
    let tasks = party.route.iter().copied().filter_map(task);
    let route = OpenRoute::new(RouteObjective::Makespan, robot.travel(), party.robot, tasks);
    let power = |route: &OpenRoute| {
        let time = route.finish().ends.saturating_sub(robot.now());
        (0..NORM).map(|_| time as f64).product::<f64>()
    };
    move |id| {
        let task = task(id)?;
        let position = route.best_insertion(task, Score::NOTHING)?.position;
        let mut longer = route.clone();
        longer.insert(position, task);
        Some(power(&longer) - power(&route))
    }
}
