//! Plans the routes of robots that are under way, with the planner of static routes.

use huddle_model::order::OrderItems;
use huddle_model::route::planner::{self, Search};
use huddle_model::route::{Bidder, Robot, Route, RouteObjective, Task, Travel, Visit};
use huddle_model::time::Nanos;
use huddle_model::{Credits, Host, RequestId};
use itertools::Itertools;

use crate::{Briefing, Onboard};

/// A robot, where and when it can set off anew, and the tasks that it has not begun.
#[derive(Clone)]
pub struct Party<'a> {
    pub host: Host<'a>,
    pub robot: Robot,
    /// The tasks that have used up resources by then.
    pub served: Vec<RequestId>,
    pub route: Vec<RequestId>,
}

impl<'a> Party<'a> {
    /// A robot itself; `None` if it only relays messages.
    pub fn of(robot: &'a Onboard) -> Option<Self> {
        Some(Self {
            host: robot.local().host(),
            robot: robot.when_free()?,
            served: robot.status.served_when_free(robot.now()),
            route: robot.ahead().to_vec(),
        })
    }

    /// Of some tasks, the one that it can finish first.
    ///
    /// A discount can make the worth of a far task round to nothing, so that no planner takes it. A
    /// robot that would be idle does so nevertheless.
    pub fn soonest(&self, briefing: &Briefing, tasks: &[RequestId]) -> Option<RequestId> {
        let bidder = briefing.bidder(self.host, self.robot, &self.served, tasks);
        let objective = briefing.instance.route_objective();
        let positions = (0..tasks.len()).filter(|position| bidder.holds([*position].into_iter()));
        let visits = positions.filter_map(|position| {
            alone(
                objective,
                briefing.travel(),
                self.robot,
                bidder.tasks[position]?,
            )
        });
        visits
            .min_by_key(Visit::ends)
            .map(|visit| visit.task.request)
    }
}

/// Whether doing a task adds anything. Credits count only under `reward`.
pub fn is_worthwhile(objective: RouteObjective, task: &Task) -> bool {
    objective != RouteObjective::Reward || task.credits > Credits::ZERO
}

/// The visit of a robot that goes straight to a task, if that is feasible and worthwhile.
pub fn alone(
    objective: RouteObjective,
    travel: &Travel,
    robot: Robot,
    task: Task,
) -> Option<Visit> {
    let visit = robot.visit(travel, None, task);
    let is_feasible = !visit.is_late() && robot.allows(robot.finish(travel, &visit));
    (is_feasible && is_worthwhile(objective, &task)).then_some(visit)
}

/// The visit of a robot that goes straight to a task after its work, if it can do that.
pub fn next_visit(robot: &Onboard, task: RequestId) -> Option<Visit> {
    if !robot.holds([task]) || robot.working_on() == Some(task) {
        return None;
    }
    alone(
        robot.objective(),
        robot.travel(),
        robot.when_free()?,
        robot.task(task)?,
    )
}

/// Improves the routes of some robots, which may also take `free` tasks. A task that does not fit
/// any more is dropped, and one that several have stays with the first.
pub fn improve(
    briefing: &Briefing,
    parties: &mut [Party],
    free: &[RequestId],
    now: Nanos,
    search: Search,
    may_go_on: impl FnMut() -> bool,
) {
    if parties.is_empty() {
        return;
    }
    // The times of the bidders count from here, so the planner must not subtract the start again.
    let origin = now.max(briefing.instance.start_of_routes());
    let travel = briefing.travel();
    let search = Search { start: 0, ..search };
    let held = parties.iter().flat_map(|party| &party.route);
    let tasks = held.chain(free).copied().ordered().dedup().collect_vec();
    let mut is_held = vec![false; tasks.len()];
    let mut bidders = Vec::new();
    let mut routes = Vec::new();
    for party in &*parties {
        let mut bidder = briefing.bidder(party.host, party.robot, &party.served, &tasks);
        let positions = party
            .route
            .iter()
            .map(|task| tasks.partition_point(|other| other < task));
        let route = feasible_part(
            travel,
            &bidder,
            positions.filter(|position| !is_held[*position]),
        );
        for position in &route {
            is_held[*position] = true;
        }
        if search.objective == RouteObjective::Makespan {
            count_from(origin, &mut bidder);
        }
        bidders.push(bidder);
        routes.push(route);
    }
    let routes = planner::improve(travel, &bidders, &routes, search, may_go_on).unwrap_or(routes);
    for (party, route) in parties.iter_mut().zip(routes) {
        party.route = route.into_iter().map(|position| tasks[position]).collect();
    }
}

/// The tasks of a route that a robot can do, in their order.
fn feasible_part(
    travel: &Travel,
    bidder: &Bidder,
    route: impl Iterator<Item = usize>,
) -> Vec<usize> {
    let mut kept = Vec::new();
    let mut schedule = Route::new(travel, bidder.robot, []);
    for position in route {
        let Some(task) = bidder.tasks[position] else {
            continue;
        };
        let visit = bidder.robot.visit(travel, schedule.visits.last(), task);
        if !visit.is_late()
            && bidder.robot.allows(bidder.robot.finish(travel, &visit))
            && bidder.holds(kept.iter().copied().chain([position]))
        {
            kept.push(position);
            schedule.visits.push(visit);
        }
    }
    kept
}

/// Lets all times count from now. The planner compares the ends of routes by their ratios, which
/// the time that has passed would flatten.
fn count_from(now: Nanos, bidder: &mut Bidder) {
    if bidder.robot.is_off_duty(now) {
        bidder.tasks.fill(None);
    }
    let shift = |earliest: &mut Nanos, latest: &mut Option<Nanos>| {
        *earliest = earliest.saturating_sub(now);
        *latest = latest.map(|latest| latest.saturating_sub(now));
    };
    shift(&mut bidder.robot.earliest, &mut bidder.robot.latest);
    for task in &mut bidder.tasks {
        task.take_if(|task| task.latest.is_some_and(|latest| latest < now));
        if let Some(task) = task {
            shift(&mut task.earliest, &mut task.latest);
        }
    }
}
