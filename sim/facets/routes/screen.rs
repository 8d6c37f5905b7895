//! The routes of robots on the screen of a run.

use huddle_problem::metric::Unit;
use huddle_record::{RequestSummary, Travel};
use huddle_screen::console::printable;
use huddle_screen::wording::{amount, at_most, count, milliseconds};

use crate::views::screen::{MAX_CHAIN, MAX_NAME_WIDTH, MAX_ROWS, first_rows};

/// One row per route: its tasks, what they are worth, and when the robot is done.
pub fn routes(request: &RequestSummary) -> Vec<String> {
    if request.schedules.is_empty() {
        return vec!["none".to_owned()];
    }
    let width = |name: &String| printable(name).chars().count().min(MAX_NAME_WIDTH);
    let robots = request.schedules.keys().take(MAX_ROWS);
    let left = robots.map(width).max().unwrap_or(0);
    first_rows(request.schedules.iter().map(|(robot, visits)| {
        let tasks = visits.iter().map(|visit| printable(&visit.task));
        let tasks = at_most(MAX_CHAIN, tasks, |more| format!("{} more", count(more)));
        let worth = amount(visits.iter().map(|visit| visit.worth).sum());
        let ends = milliseconds(done_s(request, robot) * 1e3);
        format!(
            "{:<left$} → {}; worth {worth}, done after {ends}",
            printable(robot),
            tasks.join(" → ")
        )
    }))
}

/// When the earliest shift begins, on the clock of the scenario.
pub fn start_s(request: &RequestSummary) -> f64 {
    request.travel.map_or(0.0, |travel| travel.start_s)
}

/// When a robot is done, counted from the earliest shift. Runs of 0.1.0 have only the times of tasks.
pub fn done_s(request: &RequestSummary, robot: &str) -> f64 {
    let last = request
        .schedules
        .get(robot)
        .and_then(|visits| visits.last());
    let trip = request.trips.get(robot).map(|trip| trip.ends_s);
    let ends_s = trip.or(last.map(|visit| visit.ends_s));
    ends_s.map_or(0.0, |ends_s| ends_s - start_s(request))
}

pub fn travel(travel: Travel) -> String {
    let end = match travel.makespan_ms {
        Some(makespan) => format!("all are done after {}", milliseconds(makespan)),
        None => "no makespan, since the routes are not final".to_owned(),
    };
    format!(
        "{} in all, {} on the longest route; {end}",
        Unit::Number.text(travel.distance),
        Unit::Number.text(travel.longest_distance),
    )
}
