//! The paths on a map that the robots of a mission have planned, for its page.

use huddle_missions::Briefing;
use huddle_missions::log::MissionLog;
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{ContainerId, RequestId};
use huddle_problem::plan::Nanos;
use itertools::{Itertools, chain};

use crate::routes::record::{Legs, LegsBuilder, Stop};

/// A route of a robot, as `mission.json` lists them.
struct Plan<'a> {
    robot: ContainerId,
    /// Its position among those of its robot.
    number: usize,
    tasks: &'a [RequestId],
    until: Nanos,
}

/// The legs of all present routes, and of as many earlier ones as fit. Up to the end of a route, the
/// trajectory shows the way to its first task, so only the rest of that is a leg.
pub fn legs(briefing: &Briefing, log: &MissionLog) -> Legs {
    let Some(mut legs) = LegsBuilder::new(&briefing.instance) else {
        return Legs::default();
    };
    let visits = log
        .visits
        .iter()
        .into_group_map_by(|it| (it.robot, it.task));
    for plan in plans(log).into_iter().ordered_by_key(|it| it.until).rev() {
        if legs.is_full() && plan.until < log.ended_at {
            break;
        }
        let Some(&first) = plan.tasks.first() else {
            continue;
        };
        let tasks = plan.tasks.iter().map(|task| task.index()).collect_vec();
        legs.add_tasks(&tasks);

        let mut own = visits.get(&(plan.robot, first)).into_iter().flatten();
        let is_loaded = own.any(|it| {
            it.left
                .is_some_and(|at| (at..=it.ended).contains(&plan.until))
        });
        let goal = if is_loaded {
            Stop::Destination(first.index())
        } else {
            Stop::Task(first.index())
        };
        let stops = [Stop::Underway(plan.robot.index(), plan.number), goal];
        let trajectory = &log.trajectories[plan.robot.index()];
        let (passed, ahead) =
            trajectory.split_at(trajectory.partition_point(|it| it.at < plan.until));
        let place = log.place(plan.robot, plan.until);
        // A robot finishes its edge before it turns. The log ends before that if it is still on it.
        if let Some(end) = ahead.iter().position(|it| it.place.node.is_some()) {
            let edge = ahead[..=end].iter().map(|it| it.place);
            legs.add_rest(stops, chain([place], edge).collect());
        } else if let Some(node) = passed.iter().rev().find_map(|it| it.place.node) {
            legs.add_rest_after(stops, node, place);
        }
    }
    legs.finish()
}

fn plans(log: &MissionLog) -> Vec<Plan<'_>> {
    let mut by_robot = vec![Vec::new(); log.trajectories.len()];
    for change in &log.routes {
        let changes: &mut Vec<(Nanos, &[RequestId])> = &mut by_robot[change.robot.index()];
        changes.pop_if(|(since, _)| *since == change.at);
        changes.push((change.at, change.tasks()));
    }
    let mut plans = Vec::new();
    for (robot, changes) in by_robot.iter().enumerate() {
        for (number, (_, tasks)) in changes.iter().enumerate() {
            plans.push(Plan {
                robot: ContainerId::at(robot),
                number,
                tasks,
                until: changes.get(number + 1).map_or(log.ended_at, |(at, _)| *at),
            });
        }
    }
    plans
}
