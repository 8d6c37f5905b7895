//! The routes that robots drive, by name: their tasks, their times and their lengths.

use huddle_problem::model::route::Visit;
use huddle_problem::model::{Credits, Instance};
use huddle_problem::outcome::Holdings;
use huddle_problem::plan::{Nanos, SECOND};
use huddle_record::{Travel, TripSummary, VisitSummary};
use indexmap::IndexMap;

use crate::milliseconds;
use crate::views::summary::names;

/// The tasks of each robot that has any, in order; `None` if the problem has no routes.
pub fn by_name(instance: &Instance, holdings: &Holdings) -> Option<IndexMap<String, Vec<String>>> {
    instance.routes.as_ref()?;
    let named = holdings.by_node.iter().map(|(robot, tasks)| {
        let name = instance.container.name(*robot).to_owned();
        (name, names(instance, tasks.iter().copied()))
    });
    Some(named.collect())
}

/// The times of all routes.
pub fn schedules(instance: &Instance, holdings: &Holdings) -> IndexMap<String, Vec<VisitSummary>> {
    let summarise = |visit: &Visit| VisitSummary {
        task: instance.request.name(visit.task.request).to_owned(),
        arrives_s: seconds(visit.arrives),
        starts_s: seconds(visit.starts),
        leaves_s: visit
            .task
            .destination
            .is_some()
            .then(|| seconds(visit.leaves())),
        ends_s: seconds(visit.ends()),
        earliest_s: seconds(visit.task.earliest),
        latest_s: visit.task.latest.map(seconds),
        travelled: visit.travelled,
        worth: Credits::rounded(visit.worth).to_f64(),
    };
    let schedules = holdings.routes(instance).map(|(robot, route)| {
        let name = instance.container.name(robot).to_owned();
        (name, route.visits.iter().map(summarise).collect())
    });
    schedules.collect()
}

/// The beginning and the end of all routes.
pub fn trips(instance: &Instance, holdings: &Holdings) -> IndexMap<String, TripSummary> {
    let trips = holdings.routes(instance).map(|(robot, route)| {
        let trip = TripSummary {
            leaves_s: seconds(route.robot.earliest),
            ends_s: seconds(route.finish().ends),
            length: route.length(),
            end: route.robot.end.map(|end| [end.x, end.y]),
        };
        (instance.container.name(robot).to_owned(), trip)
    });
    trips.collect()
}

pub(super) fn seconds(time: Nanos) -> f64 {
    time as f64 / SECOND as f64
}

/// How far and for how long the robots travel; `None` if the problem has no routes.
pub fn travel(instance: &Instance, holdings: &Holdings) -> Option<Travel> {
    let start = instance.routes.as_ref()?.start;
    let mut travel = Travel {
        start_s: seconds(start),
        ..Travel::default()
    };
    let mut makespan = 0;
    for (_, route) in holdings.routes(instance) {
        travel.distance += route.length();
        travel.longest_distance = travel.longest_distance.max(route.length());
        makespan = makespan.max(route.finish().ends.saturating_sub(start));
    }
    travel.makespan_ms = Some(milliseconds(makespan));
    Some(travel)
}
