//! Events that routes cannot follow. Routes are planned from time 0, before any robot sets off, so a
//! robot would do a task before it exists, or start from where it only gets later.

use huddle_problem::model::route::{PlaceAttributes, ROBOT_ATTRIBUTES, Task, Travel};
use huddle_problem::model::{Credits, Request, RequestId};
use huddle_problem::plan::SECOND;
use huddle_problem::plan::faults::{Fault, Faults};

use super::places::OF_ROBOTS;
use crate::schema::event::time_of;
use crate::schema::prelude::*;

const WHY: &str = "but routes are planned from time 0";

/// Refuses the events of a scenario that add or change a task, or change the place, the shift or
/// the speed of a robot.
pub fn check(document: &Cursor, travel: &Travel, first: &Request, faults: &Faults) {
    let Some(events) = document.get("events") else {
        return;
    };
    for event in events.items() {
        let Some(change) = event.get("attributes") else {
            continue;
        };
        let refuse = |at: &Cursor, name: &str| {
            let gives = |place: PlaceAttributes| {
                place.degrees.contains(&name) || place.name == name && !travel.is_euclidean()
            };
            let is_place = OF_ROBOTS.into_iter().any(gives);
            if name == "speed" || is_place || ROBOT_ATTRIBUTES.contains(&name) {
                at.refuse(
                    format!("this event changes the {} of a robot, {WHY}", quoted(name)),
                    "give the robot this value from the start; robots move in a `mission`",
                );
            }
        };
        for value in change.get("values").iter().flat_map(Cursor::each_entry) {
            refuse(&value.on_key(), value.key());
        }
        if let Some(attribute) = change.get("attribute") {
            refuse(&attribute, attribute.node.text().unwrap_or_default());
        }
    }

    let mut before = first;
    for event in &faults.events {
        let Fault::Request(change) = &event.fault else {
            continue;
        };
        let after = &change.request;
        if let Some(id) = after
            .requested()
            .find(|id| task(travel, after, *id) != task(travel, before, *id))
        {
            let verb = if task(travel, before, id).is_none() {
                "adds"
            } else {
                "changes"
            };
            let is_it = |entry: &Cursor| entry.has("request") && time_of(entry.node) == event.at;
            return events.items().find(is_it).unwrap_or(events).refuse(
                format!(
                    "this event {verb} the task {}, {WHY}",
                    quoted(after.name(id))
                ),
                "a task that comes later has `appears`, in a `mission`; one that is known from the \
                 start has `earliest`",
            );
        }
        before = after;
    }
}

/// Refuses a robot that joins after its shift has begun: it would drive before it exists.
pub fn check_joins(at: &Cursor, faults: &Faults) {
    let document = at.document();
    let (Some(events), Some(robots)) = (document.get("events"), at.container()) else {
        return;
    };
    for event in &faults.events {
        let Fault::Join(node) = event.fault else {
            continue;
        };
        let number = |name| robots.attribute(node, name).and_then(Value::number);
        let joins_at = event.at as f64 / SECOND as f64;
        if number("speed").is_some() && number("earliest").unwrap_or(0.0) < joins_at {
            let is_it = |entry: &Cursor| entry.has("join") && time_of(entry.node) == event.at;
            let name = quoted(robots.name(node));
            return events.items().find(is_it).unwrap_or(events).refuse(
                format!("the robot {name} joins after its shift has begun, {WHY}"),
                Some(format!("give it `earliest: {joins_at}`, or a later time")),
            );
        }
    }
}

/// The place and the times of a task; `None` if it is not requested.
fn task(travel: &Travel, request: &Request, id: RequestId) -> Option<Task> {
    let node = request.nodes.get(id.index())?;
    if !node.is_requested() {
        return None;
    }
    Task::read(travel, id, node, Credits::ZERO).ok()
}
