//! Times are 64-bit counts of nanoseconds, and a run ends after 292 years. No route may get that far.
//! Likewise, routes are compared by their lengths in 64-bit counts of millionths.

use huddle_problem::model::route::{Robot, Routes, Task, Travel};
use huddle_problem::model::time::SECOND;

use crate::schema::prelude::*;

const MAX_YEARS: f64 = 250.0;

const SECONDS_PER_YEAR: f64 = 365.0 * 86_400.0;

/// The most that the extent of all places, times the number of tasks, may be.
const MAX_TOTAL_LENGTH: f64 = 1e12;

/// If all places are closer together than this, rounding decides between routes.
const MIN_EXTENT: f64 = 1e-3;

const NO_WAY: &str = "leave a cell empty where there is no way";

/// Refuses places whose distances are too long or too short to compare routes by them.
pub fn check_extent(at: &Cursor, routes: &Routes, tasks: &[Task]) {
    // Earlier releases have accepted them, and what they stored must open.
    let Some(container) = at
        .container()
        .filter(|_| !at.context.is_stored && !tasks.is_empty())
    else {
        return;
    };
    let extent = span(container, routes, tasks);
    let (problem, unit) = if extent * trips(tasks) as f64 > MAX_TOTAL_LENGTH {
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
        Some(match routes.travel {
            Travel::Straight => format!("give `x`, `y` and `speed` in a {unit} unit"),
            Travel::Map(_) => format!("give the map and `speed` in a {unit} unit"),
            Travel::Matrix(_) => format!("give the matrix in a {unit} unit; {NO_WAY}"),
        }),
    );
}

/// No trip between two places of robots or tasks is longer than this.
fn span(container: &Container, routes: &Routes, tasks: &[Task]) -> f64 {
    let robots = super::start::robots(container, routes).into_iter();
    let ends = robots.flat_map(|robot| [Some(robot.place), robot.end]);
    let places = ends.flatten().chain(tasks.iter().flat_map(Task::places));
    routes.travel.span(&places.collect_vec())
}

/// The number of trips to the places of some tasks.
fn trips(tasks: &[Task]) -> usize {
    tasks.iter().flat_map(Task::places).count()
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
    let trips = (trips(tasks) + 1) as f64;
    let travel = &routes.travel;
    let longest_trip = if travel.is_euclidean() {
        travel.span(&tasks.iter().flat_map(Task::places).collect_vec())
    } else {
        span(container, routes, tasks)
    };
    let longest_time = match travel {
        Travel::Matrix(matrix) => matrix.longest_time(),
        Travel::Straight | Travel::Map(_) => None,
    };

    for node in container.nodes() {
        let Ok(robot) = Robot::read(routes, container.host(node).attributes) else {
            continue;
        };
        if robot.latest.is_some() {
            // Its shift ends every route in time.
            continue;
        }
        let mut length = longest_trip * trips;
        if travel.is_euclidean() {
            // The journeys from its start and to its end point can go by way of the first task.
            let ends = [Some(robot.place), robot.end].into_iter().flatten();
            length += ends.map(|place| place.distance(first.place)).sum::<f64>();
        }
        let length = length.min(robot.max_length.unwrap_or(f64::INFINITY));
        let driving = longest_time.map_or(length / robot.speed, |time| time * trips);
        let longest = seconds(last_opening.max(robot.earliest)) + work + driving;
        if longest > MAX_YEARS * SECONDS_PER_YEAR {
            let name = container.name(node);
            let cause = match longest_time {
                Some(_) => "the `times` are too long",
                None if travel.is_euclidean() => {
                    "its `speed`, in units of `x` and `y` per second, is too low for the distances"
                }
                None => "its `speed`, in units of length per second, is too low for the distances",
            };
            let message = format!(
                "a route of the robot {} could take more than {MAX_YEARS} years: {cause}, or the \
                 tasks last too long",
                quoted(name)
            );
            let hint = matches!(travel, Travel::Matrix(_)).then(|| NO_WAY.to_owned());
            return super::refuse_attribute(at, section, name, "speed", &message, hint);
        }
    }
}
