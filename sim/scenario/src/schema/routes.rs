//! The section `routes`: container nodes are robots, and request nodes are tasks at places.

mod events;
mod horizon;
pub mod places;

pub use events::check_joins;
use std::sync::Arc;

use huddle_problem::model::route::{
    AttributeError, MaxLength, Robot, RouteObjective, Routes, Task,
};
use huddle_problem::model::{Condition, Credits, Necessity};
use huddle_problem::plan::Bidding;
use huddle_problem::plan::faults::{Fault, Faults, RequestChange};

use super::prelude::*;

/// The strategy of a scenario with routes that names none.
const DEFAULT_STRATEGY: &str = "exchange";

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
    /// What a container node takes has an order. It leaves its `x`, `y` and `z`, and travels in straight
    /// lines at its `speed`, in their unit per second. It may have a shift (`earliest`, `latest`) and
    /// an end point (`end_x`, `end_y`, `end_z`). Request nodes have a place, and may have a time window
    /// for their start (`earliest`, `latest`) and a `duration`. All of them are optional. Places may
    /// also be given by `latitude` and `longitude`.
    Routes("routes") {
        /// `reward`: the highest welfare; `distance`: the most tasks, on the shortest routes;
        /// `makespan`: the most tasks, with the earliest end of the last robot. Ties go to the shorter
        /// routes
        objective = RouteObjective::FORM.or("reward"),
        /// a task is worth its credits × discount ^ (seconds from `earliest`, or 0, to its start)
        discount = Number(0.0, 1.0).or("1").such_as(&["0.95"]) => read_discount,
        /// the maximum length of a route, with the journey to its end point; unlimited by default
        max_length = MaxLength::FORM.such_as(&["2000", "{attribute: battery}"]),
        /// whether robots without an end point return to their start
        "return" = Boolean.or("false"),
        ..Routes::default()
    }
}

choice! {
    /// A maximum length for each container node.
    MaxLength("routes.max_length") or LENGTH => |at| at.number().map(MaxLength::Uniform);
    /// the attribute that has it; a node without it has no limit
    "attribute" = Name("a container attribute").such_as(&["battery"]) => read_attribute,
}

fn read_discount(at: &Cursor) -> Option<f64> {
    match at.number()? {
        0.0 => at.fail("with a discount of 0, no task is worth anything", "0.95"),
        discount => Some(discount),
    }
}

fn read_attribute(at: &Cursor) -> Option<MaxLength> {
    let name = at.name()?;
    at.find(
        super::lookup::NO_ATTRIBUTE,
        &name,
        at.container()?.attributes(),
    )?;
    Some(MaxLength::Attribute(name.into_owned()))
}

/// Reads the section, and checks that the strategy and the request fit it, also after events have
/// changed the request. All request nodes become optional.
pub fn read(
    at: &Cursor,
    bidding: Option<&mut Bidding>,
    problem: &mut RequestChange,
    faults: &mut Faults,
) -> Option<Routes> {
    let at_key = at.on_key();
    if let Some(bidding) = bidding {
        let section = at.document().node.get("bidding");
        if section.and_then(|it| it.get("strategy")).is_none() {
            DEFAULT_STRATEGY.clone_into(&mut bidding.strategy);
        }
        check_strategy(&at_key, bidding);
    }
    let routes = Routes {
        returns: at
            .get("return")
            .and_then(|at| at.boolean())
            .unwrap_or(false),
        ..Routes::read(at)?
    };
    let errors = at.context.count();
    prepare(&at_key, Some(&at.document()), &routes, problem);
    for event in &mut faults.events {
        // Later requests would repeat the mistakes of earlier ones.
        if let Fault::Request(change) = &mut event.fault
            && at.context.count() == errors
        {
            prepare(&at_key, None, &routes, Arc::make_mut(change));
        }
    }
    if at.context.count() == errors {
        events::check(&at.document(), &problem.request, faults);
    }
    Some(routes)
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
        let name = quoted(request.name(id));
        let node = &mut request.nodes[id.index()];
        let placed = places::place_task(at, node);
        let (attribute, message) = match placed.and_then(|()| Task::read(id, node, Credits::ZERO)) {
            Err(error) => {
                let message = format!("the request node {name} is a task, so its {error}");
                (error.name, message)
            }
            Ok(task) if task.latest.is_some_and(|latest| latest < task.earliest) => {
                let message = format!("the `latest` of {name} is before its `earliest`");
                ("latest".to_owned(), message)
            }
            Ok(task) => {
                tasks.push(task);
                continue;
            }
        };
        let section = source.and_then(|document| document.get("request"));
        refuse_attribute(at, section, request.name(id), &attribute, &message);
        break;
    }
    // A node that fits no task only relays messages.
    let robot_error = at.container().and_then(|container| {
        container.nodes().find_map(|node| {
            let host = container.host(node);
            let error = match Robot::read(routes, host.attributes) {
                Err(error) => error,
                Ok(robot) if robot.is_off_duty(robot.earliest) => AttributeError {
                    name: "latest".to_owned(),
                    expected: "no earlier than its `earliest`",
                },
                Ok(_) => return None,
            };
            let fits = |task| request.fits(host, task);
            let name = container.name(node);
            request.ids().any(fits).then_some((name, error))
        })
    });
    let section = source.and_then(|document| document.get("container"));
    horizon::check(at, section, routes, &tasks);
    if let Some((node, error)) = robot_error {
        let name = quoted(node);
        let message = format!("the container node {name} is a robot, so its {error}");
        refuse_attribute(at, section, node, &error.name, &message);
    }
}

/// Points at an attribute of a node of `section`, or at the node if the attribute is not written
/// there. Nodes that are generated, imported or added by events are reported at `at`.
fn refuse_attribute(
    at: &Cursor,
    section: Option<Cursor>,
    node: &str,
    attribute: &str,
    message: &str,
) {
    let nodes = section.as_ref().and_then(|section| section.get("nodes"));
    let node = nodes.as_ref().and_then(|nodes| nodes.get(node));
    let value = node.as_ref().and_then(|node| node.get(attribute));
    let place = value.or(node.as_ref().map(Cursor::on_key));
    place.unwrap_or(*at).refuse(message, None);
}

/// Refuses a strategy that cannot plan routes.
fn check_strategy(at: &Cursor, bidding: &Bidding) {
    let name = &bidding.strategy;
    let able = at.strategies.iter().filter(|spec| spec.plans_routes);
    if able.clone().all(|spec| spec.name != *name) {
        let able = able.map(|spec| quoted(&spec.name)).join(", ");
        at.refuse(
            format!("the strategy {} cannot plan routes", quoted(name)),
            Some(format!("set `bidding.strategy` to one that can: {able}")),
        );
    }
}
