//! The attributes of request nodes: those written on a node, and those that `request.attributes`
//! samples or lists for all of them.
//!
//! Some names have a meaning of their own, wherever the value comes from. `type`, `required`,
//! `optional` and `reserve` are the keys of the same name, and an attribute that is named like a
//! resource is the demand for it, unless `demand` gives one.

use huddle_problem::model::route::{TASK_ATTRIBUTES, Team};
use huddle_problem::model::{
    Amount, ContainerBuilder, Credits, Necessity, RESERVE_ATTRIBUTE, RequestNode, TYPE_ATTRIBUTE,
};
use huddle_problem::random::{Purpose, draw};

use super::{MAX_VALUES, NODE, types_for};
use crate::import::position::POSITION;
use crate::schema::prelude::*;
use crate::schema::{container, duration, overlay, resources};

const REQUIRED: &str = "required";
const OPTIONAL: &str = "optional";
const DEMAND: &str = "demand";

/// Reads the attributes that are written on a node, and whether it is required or optional.
pub fn read_written(at: &Cursor, node: &mut RequestNode) {
    for entry in at.each_entry() {
        let name = entry.key();
        let is_declared = at.form.key(name).is_some();
        if let Some(why) = not_for_tasks(name).filter(|_| !is_declared) {
            let message = format!("the tasks of a job do not take `{name}`");
            entry.on_key().refuse(message, why);
        } else if name == POSITION && entry.is_list() {
            for (axis, coordinate) in container::read_position(&entry).unwrap_or_default() {
                set(&entry, node, &axis, coordinate);
            }
        } else if [REQUIRED, OPTIONAL].contains(&name) {
            if let Some(flag) = entry.boolean() {
                set(&entry, node, name, flag.into());
            }
        } else if name == RESERVE_ATTRIBUTE {
            if let Some(value) = entry.number().and_then(|_| entry.value()) {
                set(&entry, node, name, value);
            }
        } else if name == Team::ATTRIBUTE && is_declared && entry.is_mapping() {
            read_roles(&entry, node);
        } else if is_declared && ![POSITION, Team::ATTRIBUTE].contains(&name) {
            // The node's reader has read it.
        } else if entry.is_list() || entry.is_mapping() {
            refuse_nested(&entry, at.form.section());
        } else if is_misspelt_type(at, name) {
            let known = at.form.section().names();
            entry.on_key().find("unknown key", name, known);
        } else if let Some(value) = entry.value() {
            set(&entry, node, name, value);
        }
    }
}

/// Reads a team by types into the attributes that a table has for it.
fn read_roles(at: &Cursor, node: &mut RequestNode) {
    if !at.document().has("routes") {
        return at.refuse(
            "only the tasks of a mission have teams",
            "add `routes` and `mission`",
        );
    }
    if at.node.entries().is_empty() {
        return at.refuse("a team needs at least one robot", "{drone: 1, rover: 2}");
    }
    for role in at.each_entry() {
        if let Some(robots) = role.number().and_then(|_| role.value()) {
            let name = format!("{}.{}", Team::ATTRIBUTE, role.key_of_value());
            node.attributes.insert(name, robots);
        }
    }
}

/// Whether a key looks like the `type` that a node lacks. A warning about it would come too late:
/// the scenario is refused.
fn is_misspelt_type(node: &Cursor, key: &str) -> bool {
    let needs_type = node
        .form
        .key(TYPE_ATTRIBUTE)
        .is_some_and(|it| it.is_required);
    needs_type
        && !node.has(TYPE_ATTRIBUTE)
        && node
            .context
            .nearest(key, [TYPE_ATTRIBUTE].into_iter())
            .is_some()
}

/// Why the tasks of a job lack this key of request nodes, and what to use instead.
pub fn not_for_tasks(key: &str) -> Option<&'static str> {
    match key {
        REQUIRED | OPTIONAL => {
            Some("a job starts all of its tasks or none; `priority` ranks whole jobs")
        }
        RESERVE_ATTRIBUTE => Some("jobs have no payments; if it means something else, rename it"),
        "only" => Some("a kind of job selects nodes by their attributes, with `conditions`"),
        "scores" => Some("`credits` says what a job is worth to a node"),
        _ => None,
    }
}

/// A list or a mapping is no attribute. It is an attempt at a random value or at several values, or
/// a misspelt key.
fn refuse_nested(at: &Cursor, node: &Section) {
    let is_distribution = matches!(
        at.node.entries(),
        [(key, _)] if crate::attributes::Overlay::FORM.key(&key.text).is_some()
    );
    if is_distribution {
        at.refuse(
            "an attribute of one node is a single value",
            "random attributes go under `request.attributes`",
        );
    } else if at.key() != Team::ATTRIBUTE && at.context.nearest(at.key(), node.names()).is_some() {
        at.on_key().find("unknown key", at.key(), node.names());
    } else {
        let one = match at.key() {
            "x" | "y" | "z" | "to_x" | "to_y" | "to_z" => "number",
            name if TASK_ATTRIBUTES.contains(&name) => "duration",
            _ => "value",
        };
        let found = if at.is_list() { "a list" } else { "a mapping" };
        let message = format!("{} takes one {one}, not {found}", quoted(at.key()));
        let hint = match at.key() {
            "earliest" | "latest" => "a task has a single time window".to_owned(),
            _ => format!(
                "any key but {} is an attribute",
                node.names().map(quoted).join(", ")
            ),
        };
        at.refuse(message, Some(hint));
    }
}

/// Gives the nodes that are requested what the `attributes` of the section at `at` sample or list,
/// the scores of its table, and the demands that follow from their attributes.
///
/// A node's value depends on its position among all nodes, requested now or not. So it stays the
/// same when an event changes the request.
pub fn complete(at: &Cursor, nodes: &mut [RequestNode]) -> Option<()> {
    if let Some(overlays) = at.get("attributes") {
        overlays.strictly(|overlays| {
            lay_all(overlays, nodes, seed(at));
            Some(())
        })?;
    }
    if let Some(table) = at.get("scores") {
        super::scores::apply(&table, nodes)?;
    }
    for node in nodes {
        derive_demands(at, node);
    }
    Some(())
}

/// The seed from which the section at `at` samples.
pub fn seed(at: &Cursor) -> u64 {
    let own = at.optional("seed", u64::read);
    let seed = own.or(at.built.map(|built| built.seed)).unwrap_or(0);
    // With the container's random streams, every task would lie exactly where a container node is.
    draw(seed, Purpose::RequestAttributes, 0, 0)
}

fn lay_all(overlays: &Cursor, nodes: &mut [RequestNode], seed: u64) {
    if overlays.node.entries().len() * nodes.len() > MAX_VALUES {
        let message = format!("including replicas, there are more than {MAX_VALUES} attributes");
        return overlays.refuse(message, None);
    }
    // Overlays are laid on graphs, whichever side of the problem these stand for.
    let mut graph = ContainerBuilder::default();
    for node in &*nodes {
        graph.node(&node.name);
    }
    for (position, node) in graph.nodes().zip(&*nodes) {
        graph.attribute(position, TYPE_ATTRIBUTE, node.kind.clone());
        for (name, value) in &node.attributes {
            graph.attribute(position, name, value.clone());
        }
    }

    for overlay in overlays.each_entry() {
        let name = overlay.key();
        let takes_values = [
            TYPE_ATTRIBUTE,
            REQUIRED,
            OPTIONAL,
            RESERVE_ATTRIBUTE,
            DEMAND,
            Team::ATTRIBUTE,
        ]
        .contains(&name);
        if !takes_values && NODE.form.key(name).is_some() {
            let hint = match name {
                POSITION => "give `x` and `y`",
                _ => "write it on the nodes",
            };
            let message = format!("`{name}` is a key of request nodes, not an attribute");
            overlay.on_key().refuse(message, hint);
            continue;
        }
        if overlay::lay(&overlay, Some(&mut graph), seed).is_none() {
            continue;
        }
        for name in [name, overlay::attribute_of(&overlay)].into_iter().dedup() {
            for (position, value) in graph.values(name) {
                let node = &mut nodes[position.index()];
                // One diagnostic is enough for all nodes.
                if node.is_requested() && set(&overlay, node, name, value.clone()).is_none() {
                    break;
                }
            }
        }
    }
}

/// Sets one attribute, or adds a diagnostic at `at`.
fn set(at: &Cursor, node: &mut RequestNode, name: &str, value: Value) -> Option<()> {
    match name {
        TYPE_ATTRIBUTE => {
            node.fits = types_for(at, &value)?;
            node.is_unmapped = node.fits.is_empty();
            node.kind = value;
        }
        REQUIRED => set_necessity(at, node, Necessity::Required, &value)?,
        OPTIONAL => set_necessity(at, node, Necessity::Optional, &value)?,
        RESERVE_ATTRIBUTE if value.number().and_then(Credits::from_f64).is_none() => {
            let found = resources::described(&value);
            let limit = Credits::LIMIT;
            let message = format!("found {found} for `reserve`, expected credits within ±{limit}");
            return at.fail(message, None);
        }
        DEMAND => {
            let Some(number) = value.number() else {
                let found = resources::described(&value);
                return at.fail(
                    format!("found {found} for `demand`, expected a number"),
                    None,
                );
            };
            node.demand.set(0, resources::plain_demand(at, number)?);
        }
        _ => {
            let mut all = at.resources.unwrap_or_default().iter();
            let resource = all.find(|resource| *resource.name == *name);
            // Routes convert times themselves, and must tell `30s` from a number in their unit.
            let is_text_of_task = value.as_text().is_some() && at.document().has("routes");
            let value = if is_text_of_task && resource.is_none() {
                value
            } else {
                duration::in_seconds(value)
            };
            if let Some(resource) = resource
                && let Err(why) = resource.demand(value.number().unwrap_or(f64::NAN))
            {
                let found = resources::described(&value);
                let message = format!("found {found} for the resource {}; {why}", quoted(name));
                return at.fail(message, None);
            }
            node.attributes.insert(name.to_owned(), value);
        }
    }
    Some(())
}

fn set_necessity(
    at: &Cursor,
    node: &mut RequestNode,
    necessity: Necessity,
    flag: &Value,
) -> Option<()> {
    let Value::Boolean(is_set) = *flag else {
        let found = resources::described(flag);
        return at.fail(format!("found {found}, expected true or false"), None);
    };
    if !is_set {
        if node.necessity == necessity {
            node.necessity = Necessity::Normal;
        }
    } else if [Necessity::Normal, necessity].contains(&node.necessity) {
        node.necessity = necessity;
    } else {
        return at.fail("a request node cannot be both required and optional", None);
    }
    Some(())
}

/// Makes the attributes that are named like a resource the demands that the node does not state.
pub fn derive_demands(at: &Cursor, node: &mut RequestNode) {
    for (position, resource) in at.resources.unwrap_or_default().iter().enumerate() {
        let number = node.attribute(&resource.name).and_then(Value::number);
        // Other values have been refused where they were set.
        if let Some(Ok(amount)) = number.map(|number| resource.demand(number))
            && node.demand.get(position).is_none()
        {
            node.demand.set(position, Amount::Fixed(amount));
        }
    }
}
