//! When routes begin if times are dates, but no robot has a shift.
//!
//! Midnight would depend on the time zone, and count hours of waiting towards the makespan.

use huddle_problem::model::route::{Robot, Routes, Task};
use huddle_problem::model::{Credits, Request};

use super::{MAX_PAIRS, places};
use crate::schema::calendar::CALENDAR;
use crate::schema::prelude::*;

/// The last whole second at which every robot can set off and be at any task when its window opens.
/// `None` if no window opens at a date. Nodes with mistakes are reported later.
pub fn in_time_for_windows(at: &Cursor, request: &Request) -> Option<f64> {
    let container = at.container()?;
    if container.len() * request.len() > MAX_PAIRS {
        return None;
    }
    let routes = Routes {
        travel: at.travel().clone(),
        ..Routes::default()
    };
    let robots = robots(container, &routes);
    let mut start = f64::INFINITY;
    for (id, node) in request.ids().zip(&request.nodes) {
        let opens = node.attribute("earliest").and_then(Value::number);
        let Some(opens) = opens.filter(|seconds| *seconds > CALENDAR) else {
            continue;
        };
        let mut node = node.clone();
        places::place_task(at, &mut node).ok()?;
        let Ok(task) = Task::read(&routes.travel, id, &node, Credits::ZERO) else {
            continue;
        };
        for robot in &robots {
            let seconds = routes.travel.seconds(robot.place, task.place, robot.speed);
            if seconds.is_finite() {
                start = start.min(opens - seconds);
            }
        }
    }
    start.is_finite().then(|| start.floor().max(0.0))
}

/// The container nodes that are valid robots.
pub fn robots(container: &Container, routes: &Routes) -> Vec<Robot> {
    let read = |node| Robot::read(routes, container.host(node).attributes).ok();
    container.nodes().filter_map(read).collect()
}
