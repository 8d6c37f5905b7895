//! The section `routes`: container nodes are robots, and request nodes are tasks at places.

pub mod clock;
mod events;
pub mod fleet;
mod horizon;
pub mod locator;
pub mod places;
mod start;
pub mod teams;
pub mod travel;

pub use events::check_joins;
use std::sync::Arc;

use huddle_problem::model::route::{
    AttributeError, MaxLength, Robot, RouteObjective, Routes, Task,
};
use huddle_problem::model::{Condition, Credits, Necessity, Request, RequestNode};
use huddle_problem::plan::Bidding;
use huddle_problem::plan::faults::{Fault, Faults, RequestChange};

use super::calendar;
use super::duration::UNITS;
use super::node_table;
use super::prelude::*;
use crate::import::table::units::Quantity;
use clock::Clock;
use places::Misplaced;

/// The most pairs of a container node and a task. Every robot values every task, and keeps track of
/// who holds it.
const MAX_PAIRS: usize = 2_000_000;

const LENGTH: Form = Form::Number(0.0, f64::MAX);

words!(RouteObjective {
    Reward,
    Distance,
    Makespan
});

section! {
    /// What a container node takes has an order. It leaves its `x`, `y` and `z`, and travels at its
    /// `speed`, in their unit per second: in straight lines, unless there is a map or a matrix. It may
    /// have a shift (`earliest`, `latest`) and an end point (`end_x`, `end_y`, `end_z`). Request nodes
    /// have a place, and may have a time window for their start (`earliest`, `latest`), a `duration`,
    /// and as deliveries a destination (`to_x`, `to_y`, `to_z`). All request nodes are optional. Places
    /// may also be given by `latitude` and `longitude`, or on a map and in a matrix by `place`, and
    /// times as `08:00` or as dates. Routes begin with the earliest shift.
    Routes("routes") {
        /// `reward`: the highest welfare; `distance`: the most tasks, on the shortest routes;
        /// `makespan`: the most tasks, with the earliest end of the last robot. Ties go to the shorter
        /// routes
        objective = RouteObjective::FORM.or("reward"),
        /// a task is worth its credits × discount ^ (seconds until its start, from its `earliest` or
        /// else from the earliest shift)
        discount = Number(0.0, 1.0).or("1").such_as(&["0.95"]) => read_discount,
        /// the maximum length of a route, with the journey to its end point; by default the column
        /// `max_length` of a table of robots, or else unlimited
        max_length = MaxLength::FORM.such_as(&["2000", "{attribute: battery}"]),
        /// whether robots without an end point return to their start
        "return" = Boolean.or("false"),
        /// the unit of plain numbers under `earliest`, `latest`, `duration` and `appears`, and in
        /// `times`, by default `s`, unless their column has its own; it does not apply to `speed`
        "time_unit" = Word(&UNITS),
        /// a graph file or a grid, along whose shortest paths robots travel; an edge has a `length`, by
        /// default the distance of its ends
        "map" = travel::MAP.such_as(&["maps/city.graphml", "{file: maps/floor.map, cell: 0.5}"]),
        /// a square table, as a file or a list of rows, with the length of the trip from each row to each
        /// column; an empty cell means no way. Without `times`, these follow from `speed`, by default 1
        "distances" = travel::MATRIX.such_as(&["distances.csv", "[[0, 4], [5, 0]]"]),
        /// the same with the times of the trips, for every robot. Without `distances`, these follow
        /// from `speed`, by default 1
        "times" = travel::MATRIX.such_as(&["times.csv"]),
        ..Routes::default()
    }
}

section! {
    /// A maximum length for each container node.
    struct OwnLength("routes.max_length") {
        /// the attribute that has it; a node without it has no limit
        attribute: String = Name("a container attribute").required().such_as(&["battery"]) => read_attribute,
        /// the unit of its numbers, in place of one at the end of its name
        unit: Option<String> = Name("a unit").such_as(&["km"]),
    }
}

readable! {
    MaxLength: Form::Any(&[LENGTH, OwnLength::FORM]) => |at| {
        if !at.is_mapping() {
            return at.number().map(MaxLength::Uniform);
        }
        let source = at.strictly(OwnLength::read)?.attribute;
        Some(MaxLength::Attribute(fleet::attribute_of_max_length(at, source)))
    },
}

fn read_discount(at: &Cursor) -> Option<f64> {
    match at.number()? {
        0.0 => at.fail("with a discount of 0, no task is worth anything", "0.95"),
        discount => Some(discount),
    }
}

fn read_attribute(at: &Cursor) -> Option<String> {
    let name = at.name()?;
    at.find(
        super::lookup::NO_ATTRIBUTE,
        &name,
        at.container()?.attributes(),
    )?;
    Some(name.into_owned())
}

/// Reads the section, and checks that the strategy and the request fit it, also after events have
/// changed the request. All request nodes become optional.
pub fn read(
    at: &Cursor,
    bidding: Option<&Bidding>,
    problem: &mut RequestChange,
    faults: &mut Faults,
) -> Option<Routes> {
    let at_key = at.on_key();
    if let Some(bidding) = bidding {
        check_strategy(&at_key, bidding);
    }
    at.optional("time_unit", Cursor::word);
    let mut routes = Routes {
        returns: at
            .get("return")
            .and_then(|at| at.boolean())
            .unwrap_or(false),
        travel: at.travel().clone(),
        ..Routes::read(at)?
    };
    routes.max_length = routes.max_length.or_else(|| fleet::max_length(at));
    let errors = at.context.count();
    let document = at.document();
    if convert_times(&at_key, Some(&document), &mut problem.request).is_some()
        && let Some(start) = Clock::of(at).start(&at_key, &problem.request)
    {
        routes.start = (start * SECOND as f64).round() as Nanos;
        prepare(&at_key, Some(&document), &routes, problem);
    }
    for event in &mut faults.events {
        // Later requests would repeat the mistakes of earlier ones.
        if let Fault::Request(change) = &mut event.fault
            && at.context.count() == errors
        {
            let change = Arc::make_mut(change);
            if convert_times(&at_key, None, &mut change.request).is_some() {
                prepare(&at_key, None, &routes, change);
            }
        }
    }
    if at.context.count() == errors {
        events::check(&at.document(), &routes.travel, &problem.request, faults);
    }
    if let Some(locator) = at.built.and_then(|built| built.locator.as_ref()) {
        if at.context.count() == errors {
            locator.check_units(at);
        }
        locator.describe(at);
    }
    Some(routes)
}

/// Turns the times of all tasks into seconds, and checks their teams. `source` is as for [`prepare`].
fn convert_times(at: &Cursor, source: Option<&Cursor>, request: &mut Request) -> Option<()> {
    let clock = Clock::of(at);
    for task in &mut request.nodes {
        if let Err(error) = clock.convert_task(task) {
            refuse_task(at, source, task, &error);
            return None;
        }
    }
    teams::read(at, source, request)
}

fn refuse_task(at: &Cursor, source: Option<&Cursor>, task: &RequestNode, error: &AttributeError) {
    let mistake = Misplaced {
        attribute: error.name.clone(),
        problem: problem_with(error, task.attribute(&error.name)),
        hint: None,
    };
    mistake.refuse_task(at, source, task);
}

/// What is wrong with the value of an attribute, as the end of a sentence about its node.
fn problem_with(error: &AttributeError, value: Option<&Value>) -> String {
    let is_time = Quantity::of(&error.name) == Some(Quantity::Time);
    let text = value.and_then(Value::as_text).filter(|_| is_time);
    match text.and_then(|text| Some((quoted(text), calendar::mistake_in(text)?))) {
        Some((text, mistake)) => format!("but its `{}`, {text}, {mistake}", error.name),
        None => format!("so its {error}"),
    }
}

/// Checks that a request can be done on routes, and makes all its nodes optional. `source` is the
/// document, if that has the request as it is and no event has changed it.
fn prepare(at: &Cursor, source: Option<&Cursor>, routes: &Routes, problem: &mut RequestChange) {
    let RequestChange {
        request,
        conditions,
    } = problem;
    let robots = at.container().map_or(0, |container| container.len());
    if robots * request.len() > MAX_PAIRS {
        return at.refuse(
            format!(
                "too many pairs of a robot and a task: {robots} × {}, the limit is {MAX_PAIRS}",
                request.len()
            ),
            "split the problem into regions",
        );
    }
    if let Some(edge) = request.edges.first() {
        let [from, to] = [edge.from, edge.to].map(|end| quoted(request.name(end)));
        let section = source.and_then(|document| document.get("request"));
        let edges = section.as_ref().and_then(|section| section.get("edges"));
        edges.as_ref().map_or(*at, Cursor::on_key).refuse(
            format!(
                "routes cannot be combined with edges between tasks, such as from {from} to {to}"
            ),
            "remove them; time windows can keep tasks in order",
        );
    }
    if let Some(condition) = conditions.iter().find_map(Condition::as_composition) {
        let rule = &condition.composition;
        at.refuse(
            format!("routes cannot be combined with conditions between tasks, such as `{rule}`"),
            None,
        );
    }
    let required = request
        .nodes
        .iter()
        .find(|it| it.necessity == Necessity::Required);
    if let Some(task) = required {
        let name = quoted(&task.name);
        at.refuse(
            format!("with routes every task is optional, but {name} is `required`"),
            "give it more credits",
        );
    }
    for node in &mut request.nodes {
        node.necessity = Necessity::Optional;
    }

    // Many nodes often have the same mistake, so only the first is reported.
    let mut tasks = Vec::new();
    for id in request.requested().collect_vec() {
        let node = &mut request.nodes[id.index()];
        clock::open_at(routes.start as f64 / SECOND as f64, node);
        if let Err(mistake) = places::place_task(at, node) {
            mistake.refuse_task(at, source, node);
            break;
        }
        match Task::read(&routes.travel, id, node, Credits::ZERO) {
            Err(error) => refuse_task(at, source, node, &error),
            Ok(task) if task.latest.is_some_and(|latest| latest < task.earliest) => {
                let name = quoted(&node.name);
                let message = format!("the `latest` of {name} is before its `earliest`");
                let hint = clock::after_midnight(task.earliest, task.latest);
                let section = source.and_then(|document| document.get("request"));
                refuse_attribute(at, section, &node.name, "latest", &message, hint);
            }
            Ok(task) => {
                tasks.push(task);
                continue;
            }
        }
        break;
    }
    places::check_map(at, request);
    // A node that fits no task only relays messages.
    let robot_error = at.container().and_then(|container| {
        container.nodes().find_map(|node| {
            let host = container.host(node);
            let (error, hint) = match Robot::read(routes, host.attributes) {
                Err(error) => (error, None),
                Ok(robot) if robot.is_off_duty(robot.earliest) => {
                    let error = AttributeError {
                        name: "latest".to_owned(),
                        expected: "no earlier than its `earliest`",
                    };
                    (error, clock::after_midnight(robot.earliest, robot.latest))
                }
                Ok(_) => return None,
            };
            let fits = |task| request.fits(host, task);
            let name = container.name(node);
            let problem = problem_with(&error, container.attribute(node, &error.name));
            request
                .ids()
                .any(fits)
                .then_some((name, error.name, problem, hint))
        })
    });
    let section = source.and_then(|document| document.get("container"));
    if routes.travel.is_euclidean() || at.context.is_empty() {
        // On a map, this searches the shortest paths, which would delay other errors.
        horizon::check(at, section, routes, &tasks);
    }
    if at.context.is_empty() {
        horizon::check_extent(at, routes, &tasks);
    }
    if source.is_some() && at.context.is_empty() {
        Clock::of(at).warn_about_unit(at, routes, &tasks);
        clock::warn_about_midnight(at, routes, request, &tasks);
    }
    if let Some((node, attribute, problem, hint)) = robot_error {
        let name = quoted(node);
        let message = format!("the container node {name} is a robot, {problem}");
        refuse_attribute(at, section, node, &attribute, &message, hint);
    }
}

/// Points at an attribute of a node of `section`, or at the node if the attribute is not written
/// there. A node of a table is reported in its row; any other that is generated, imported or added
/// by an event, at `at`.
fn refuse_attribute(
    at: &Cursor,
    section: Option<Cursor>,
    node: &str,
    attribute: &str,
    message: &str,
    hint: Option<String>,
) {
    let tables = at.context.tables.borrow();
    if let Some(key) = section.map(|section| section.key())
        && let Some(table) = tables.get(key)
        && let hint = hint
            .clone()
            .or_else(|| node_table::missing_column(at, key, attribute))
        && let Some(diagnostic) = table.diagnostic(node, attribute, message, hint)
    {
        return at.report(diagnostic);
    }
    let nodes = section.as_ref().and_then(|section| section.get("nodes"));
    let node = nodes.as_ref().and_then(|nodes| nodes.get(node));
    // `robots.drone` may be written within `robots`.
    let outer = attribute.split('.').next().unwrap_or(attribute);
    let value = node
        .as_ref()
        .and_then(|node| node.get(attribute).or_else(|| node.get(outer)));
    let place = value.or(node.as_ref().map(Cursor::on_key));
    place.unwrap_or(*at).refuse(message, hint);
}

/// Refuses a strategy that cannot plan routes.
fn check_strategy(at: &Cursor, bidding: &Bidding) {
    let name = &bidding.strategy;
    let able = at.own_strategies().filter(|spec| spec.plans_routes);
    if able.clone().all(|spec| spec.name != *name) {
        let able = able.map(|spec| quoted(&spec.name)).join(", ");
        at.refuse(
            format!("the strategy {} cannot plan routes", quoted(name)),
            Some(format!("set `bidding.strategy` to one that can: {able}")),
        );
    }
}
