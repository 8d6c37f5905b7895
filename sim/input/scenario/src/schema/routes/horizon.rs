//! Times are 64-bit counts of nanoseconds, and a run ends after 292 years. No route may get that far.
//! Likewise, routes are compared by their lengths in 64-bit counts of millionths.

use huddle_problem::model::route::{Place, Robot, Routes, Task};
use huddle_problem::model::time::SECOND;

use crate::schema::prelude::*;

const MAX_YEARS: f64 = 250.0;

const SECONDS_PER_YEAR: f64 = 365.0 * 86_400.0;

/// The most that the extent of all places, times the number of tasks, may be.
const MAX_TOTAL_LENGTH: f64 = 1e12;

/// If all places are closer together than this, rounding decides between routes.
const MIN_EXTENT: f64 = 1e-3;

/// Refuses places whose distances are too long or too short to compare routes by them.
pub fn check_extent(at: &Cursor, routes: &Routes, tasks: &[Task]) {
    // Earlier releases have accepted them, and what they stored must open.
    let Some(container) = at
        .container()
        .filter(|_| !at.context.is_stored && !tasks.is_empty())
    else {
        return;
    };
    let robots = container
        .nodes()
        .filter_map(|node| Robot::read(routes, container.host(node).attributes).ok());
    let ends = robots
        .flat_map(|robot| [Some(robot.place), robot.end])
        .flatten();
    let extent = Place::diagonal(ends.chain(tasks.iter().map(|task| task.place)));
    let (problem, unit) = if extent * tasks.len() as f64 > MAX_TOTAL_LENGTH {
        (
            format!("so that routes could be longer than {MAX_TOTAL_LENGTH:e} together"),
            "larger",
        )
    } else if extent > 0.0 && extent < MIN_EXTENT {
        (
            "but lengths are compared in steps of a millionth".to_owned(),
            "smaller",
        )
    } else {
        return;
    };
    at.on_key().refuse(
        format!("the places of robots and tasks span {extent:.1e}, {problem}"),
        Some(format!("give `x`, `y` and `speed` in a {unit} unit")),
    );
}

/// Refuses the first robot that could take too long if it did all tasks, in the worst order.
pub fn check(at: &Cursor, section: Option<Cursor>, routes: &Routes, tasks: &[Task]) {
    let Some(container) = at.container() else {
        return;
    };
    let Some(first) = tasks.first() else {
        return;
    };
    let seconds = |time: Nanos| time as f64 / SECOND as f64;
    let work: f64 = tasks.iter().map(|task| seconds(task.duration)).sum();
    let last_opening = tasks.iter().map(|task| task.earliest).max().unwrap_or(0);
    let between_tasks = Place::diagonal(tasks.iter().map(|task| task.place));

    for node in container.nodes() {
        let Ok(robot) = Robot::read(routes, container.host(node).attributes) else {
            continue;
        };
        if robot.latest.is_some() {
            // Its shift ends every route in time.
            continue;
        }
        // The journeys from its start and to its end point can go by way of the first task.
        let ends = [Some(robot.place), robot.end].into_iter().flatten();
        let outside: f64 = ends.map(|place| place.distance(first.place)).sum();
        let length = outside + between_tasks * (tasks.len() + 1) as f64;
        let length = length.min(robot.max_length.unwrap_or(f64::INFINITY));
        let longest = seconds(last_opening.max(robot.earliest)) + work + length / robot.speed;
        if longest > MAX_YEARS * SECONDS_PER_YEAR {
            let name = container.name(node);
            let message = format!(
                "a route of the robot {} could take more than {MAX_YEARS} years: its `speed`, in \
                 units of `x` and `y` per second, is too low for the distances, or the tasks last too long",
                quoted(name)
            );
            return super::refuse_attribute(at, section, name, "speed", &message, None);
        }
    }
}
