//! The legs of planned routes: those of the outcome, and those that robots planned on the way to it.

use huddle_problem::model::{ContainerId, Instance, RequestId};
use huddle_problem::outcome::{Holdings, RouteChange};
use huddle_record::TimeSeriesRecord;
use itertools::Itertools;

use super::record::{Legs, LegsBuilder};

/// The legs of a run that has ended.
pub fn legs_at_end(problem: &Instance, outcome: &Holdings, changes: &[RouteChange]) -> Legs {
    let route = |robot: &ContainerId, tasks: &[RequestId]| {
        (*robot, tasks.iter().map(|task| task.index()).collect())
    };
    let held = outcome
        .by_node
        .iter()
        .map(|(robot, tasks)| route(robot, tasks));
    let changes = changes.iter().rev().map(|it| route(&it.node, &it.route));
    legs(problem, held, changes)
}

/// The legs of a run that goes on, for its live page.
pub fn legs_so_far(problem: &Instance, series: &TimeSeriesRecord) -> Legs {
    let changes = series.routes.iter().rev();
    let changes =
        changes.filter_map(|it| Some((problem.container.find(&it.node)?, it.route.clone())));
    legs(
        problem,
        changes.clone().unique_by(|(robot, _)| *robot),
        changes,
    )
}

/// The legs of all `present` routes, and of as many `earlier` ones as fit.
fn legs(
    problem: &Instance,
    present: impl Iterator<Item = (ContainerId, Vec<usize>)>,
    earlier: impl Iterator<Item = (ContainerId, Vec<usize>)>,
) -> Legs {
    let Some(mut legs) = LegsBuilder::new(problem) else {
        return Legs::default();
    };
    for (robot, tasks) in present {
        legs.add_route(robot.index(), &tasks);
    }
    for (robot, tasks) in earlier {
        if legs.is_full() {
            break;
        }
        legs.add_route(robot.index(), &tasks);
    }
    legs.finish()
}
