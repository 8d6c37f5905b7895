//! The limits in a table of robots: its columns `capacity` and `max_length`.
//!
//! They hold unless the scenario sets these limits itself, or reads the column for something else.

use huddle_problem::model::route::MaxLength;
use huddle_problem::model::{Capacity, ContainerBuilder, Request, Resource};

use crate::import::table::units::{self, Quantity::Length};
use crate::import::table::words;
use crate::schema::node_table::hints::DEMAND;
use crate::schema::prelude::*;
use crate::schema::resources::{self, Quantity};
use crate::schema::{mentions, overlay, request};

/// The column with the load of a robot, or with the number of its tasks.
pub const CAPACITY: &str = "capacity";

/// The column with the length of its longest route.
pub const MAX_LENGTH: &str = "max_length";

/// The attribute with that length if it was converted, since formulas see the original one.
const IN_METRES: &str = "max_length_m";

/// Whether the robots come from a table and have this attribute, which the scenario does not read.
fn has_limit(at: &Cursor, attribute: &str) -> bool {
    let document = at.document();
    let overlays = document
        .node
        .get("container")
        .and_then(|it| it.get("attributes"));
    let is_overlaid = overlays.is_some_and(|it| it.get(attribute).is_some());
    let tables = at.context.tables.borrow();
    let table = tables.get("container");
    document.has("routes")
        && table.is_some_and(|table| table.has(attribute) || is_overlaid)
        && !mentions::of(document.node).contains(attribute)
}

/// Gives robots with an empty cell no limit. A node without a resource would have none of it.
pub fn fill_capacities(at: &Cursor, robots: &mut ContainerBuilder) {
    if !has_limit(at, CAPACITY) {
        return;
    }
    for node in robots.nodes() {
        if Container::attribute(robots, node, CAPACITY).is_none() {
            robots.attribute(node, CAPACITY, Value::text(Value::UNLIMITED));
        }
    }
}

/// Gives robots their longest route in metres, if `routes.max_length` names an attribute with a
/// unit. `at` is the container.
pub fn convert_max_length(at: &Cursor, robots: &mut ContainerBuilder) -> Option<()> {
    let routes = at.sibling("routes")?;
    let limit = routes.get(MAX_LENGTH)?;
    let source = limit.node.get("attribute")?.text()?;
    let unit = overlay::unit_of(&limit, source, Some(Length), robots)??;
    overlay::copy(at, robots, source, IN_METRES, Some(unit));
    Some(())
}

/// The attribute that has the longest route if the scenario names `source` for it, at `at`.
pub fn attribute_of_max_length(at: &Cursor, source: String) -> String {
    if at.has("unit") || units::split(&source, Length).is_some() {
        IN_METRES.to_owned()
    } else {
        source
    }
}

/// The resources of a scenario that declares none: the `capacity` of robots, for which tasks may
/// turn out to have a demand.
pub fn implied_resources(at: &Cursor) -> Option<Vec<Resource>> {
    if at.has("routes") && at.container().is_none() {
        // Robots that could not be read may have one.
        return None;
    }
    if !has_limit(at, CAPACITY) {
        return Some(Vec::new());
    }
    let container = at.get("container")?;
    let file = container.get("file")?;
    let mut section = Node::map([(CAPACITY, Node::new(Content::Map(Vec::new())))]);
    request::file::locate(&mut section, file.mark);
    resources::read(&Cursor {
        node: &section,
        form: resources::RESOURCES,
        ..file
    })
}

/// Gives effect to the column `capacity`, and returns all columns that are limits. `at` is the
/// scenario, and `unread` are the numbers that tasks have in vain.
pub fn apply(
    at: &Cursor,
    request: &Request,
    unread: &[&str],
    resources: &mut Vec<Resource>,
    capacity: &mut Option<Capacity>,
) -> Vec<&'static str> {
    let mut limits = Vec::new();
    if apply_capacity(at, request, unread, resources, capacity) {
        limits.push(CAPACITY);
    }
    if max_length(at).is_some() {
        limits.push(MAX_LENGTH);
    }
    limits
}

/// The limit that the column `max_length` sets, if `routes` sets none.
pub fn max_length(at: &Cursor) -> Option<MaxLength> {
    let is_set = at.document().get("routes")?.has(MAX_LENGTH);
    (!is_set && has_limit(at, MAX_LENGTH)).then(|| MaxLength::Attribute(MAX_LENGTH.to_owned()))
}

/// Makes the column `capacity` a load if tasks have a demand for it, and else the number of tasks.
/// Returns whether it is either.
fn apply_capacity(
    at: &Cursor,
    request: &Request,
    unread: &[&str],
    resources: &mut Vec<Resource>,
    capacity: &mut Option<Capacity>,
) -> bool {
    if !has_limit(at, CAPACITY) {
        return false;
    }
    if !at.has("resources") {
        let mut tasks = request.nodes.iter();
        if tasks.any(|task| task.demand.get(0).is_some()) {
            return true;
        }
        resources.clear();
    }
    if at.has(CAPACITY) {
        return false;
    }
    if let Some(container) = at.get("container")
        && (at.has("resources") || refuse_possible_loads(&container, unread).is_none())
    {
        resources::check_values(&container, CAPACITY, Quantity::Slots);
    }
    *capacity = Some(Capacity::Attribute(CAPACITY.to_owned()));
    true
}

/// Refuses the `capacity` of the container at `at` if it may limit one of the `unread` numbers of tasks.
/// `None` if there is no such number.
fn refuse_possible_loads(at: &Cursor, unread: &[&str]) -> Option<()> {
    let mut numbers = unread.iter().filter(|name| !words::names_ids(name));
    let likely = numbers.clone().find(|name| words::has_any(name, DEMAND.1));
    let load = likely
        .or(numbers.next())
        .filter(|_| !at.context.is_stored)?;
    at.on_key().refuse(
        format!(
            "the `capacity` of a robot may be its number of tasks, or a limit on their {}, which \
             nothing reads",
            quoted(load)
        ),
        Some(format!(
            "for a load, write {} under `request.attributes`; for a number of tasks, write \
             `capacity: {{attribute: capacity}}` at the top level",
            overlay::copying("demand", load, None)
        )),
    );
    Some(())
}
