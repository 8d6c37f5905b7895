//! What container nodes have room for: the section `resources`, the key `demand` of request nodes
//! and jobs, and the key `capacity`.

use huddle_problem::model::{Capacity, Demand, FreeCapacity, Resource, WHOLE};
use huddle_problem::plan::faults::Faults;

use super::prelude::*;

/// The section.
pub const RESOURCES: Form = Form::Map(&by("attributes of container nodes", RESOURCE, 1));

const RESOURCE: Form = declare! {
    /// A resource. What a container node has of it is the attribute of that name; without the
    /// attribute it has none.
    ("resources") {
        /// whether it comes in units, as GPUs do: a demand is then a part of one unit, or a number
        /// of free units
        "units" = Boolean.or("false"),
    }
};

const BY_ATTRIBUTE: Form = declare! {
    /// Each container node takes as many request nodes as an attribute of its own says.
    ("capacity") {
        /// the attribute that holds each node's capacity
        "attribute" = Text.required(),
    }
};

readable! {
    Capacity: Form::Any(&[u32::FORM, BY_ATTRIBUTE]) => |at| match at.node.content {
        Content::Map(_) => at.declared_fields()?.field("attribute").map(Capacity::Attribute),
        Content::Integer(_) => at.integer().map(Capacity::Uniform),
        _ => at.unfit(),
    },
    Demand: Form::Map(&by("resources", Form::Number(0.0, MAX_NEEDED), 1)) => read_demand,
}

/// The most that one request node or task may need of a resource.
pub const MAX_NEEDED: f64 = 1e9;

/// The most that all nodes may have of a resource, so that sums in millionths fit into 64 bits.
pub const MOST: f64 = 1e12;

/// Values that are no capacities or amounts are reported up to this number.
const MAX_UNFIT: usize = 50;

/// Reads the section, and checks what nodes have.
pub fn read(at: &Cursor) -> Option<Vec<Resource>> {
    // Where a task holds a unit, one byte says of which resource.
    if let Some(extra) = at.each_entry().nth(usize::from(u8::MAX) + 1) {
        return extra
            .on_key()
            .fail("with this one there are more than 256 resources", None);
    }
    at.read_entries(|entry| {
        let name = entry.key();
        let in_units = entry.declared_fields().and_then(|at| at.field("units")) == Some(true);
        check_values(entry, name, &amounts(in_units));
        let values = at
            .container()
            .into_iter()
            .flat_map(|container| container.values(name));
        let total: f64 = values.filter_map(|(_, value)| value.number()).sum();
        if total > MOST {
            let message = format!(
                "all nodes together have {total:e} of {}, more than {MOST:e}",
                quoted(name)
            );
            entry
                .on_key()
                .refuse(message, "use a larger unit, such as GiB for bytes");
        }
        Some(Resource {
            name: name.into(),
            in_units,
        })
    })
}

/// Which values fit, and the same in words.
type Fitting = (fn(f64) -> bool, String);

fn amounts(in_units: bool) -> Fitting {
    const UNITS: f64 = FreeCapacity::MAX_UNITS as f64;
    if in_units {
        (
            |number| (0.0..=UNITS).contains(&number) && number.fract() == 0.0,
            format!("a whole number of units from 0 to {UNITS}"),
        )
    } else {
        (
            |number| (0.0..=MOST).contains(&number),
            format!("a number from 0 to {MOST:e}"),
        )
    }
}

/// Checks the capacities that nodes have, and the capacities and amounts that the events of a
/// scenario give them.
pub fn check(scenario: &Cursor, faults: &Faults) {
    let check_changes = |at: &Cursor, name: &str, (fits, expected): &Fitting| {
        if let Some(value) = faults
            .values_set(name)
            .find(|value| !value.number().is_some_and(fits))
        {
            let message = format!(
                "an event changes {} to {}, expected {expected}",
                quoted(name),
                described(value)
            );
            at.on_key().refuse(message, None);
        }
    };
    let resources = scenario.get("resources");
    let capacity = scenario.get("capacity");
    for (resource, entry) in scenario
        .resources
        .unwrap_or_default()
        .iter()
        .zip(resources.iter().flat_map(Cursor::each_entry))
    {
        check_changes(&entry, &resource.name, &amounts(resource.in_units));
    }
    if let Some(at) = capacity
        .as_ref()
        .and_then(|capacity| capacity.get("attribute"))
        && let Some(name) = at.node.text()
    {
        let expected = "a whole number of request nodes, 0 or more".to_owned();
        let capacities: Fitting = (
            |number| (0.0..=i64::MAX as f64).contains(&number) && number.fract() == 0.0,
            expected,
        );
        check_values(&at, name, &capacities);
        check_changes(&at, name, &capacities);
    }
}

/// A value with its kind, for messages.
pub fn described(value: &Value) -> String {
    format!("the {} {}", value.kind(), quoted(&value.to_string()))
}

/// Refuses an attribute that no node has, and values of it that do not fit: where they are written,
/// or at `at`.
pub(super) fn check_values(at: &Cursor, name: &str, (fits, expected): &Fitting) -> Option<()> {
    at.check_attribute(name);
    let container = at.container()?;
    let document = at.document();
    let section = document.get("container")?;
    let nodes = section.get("nodes");
    for (node, value) in container
        .values(name)
        .filter(|(_, value)| !value.number().is_some_and(fits))
        .take(MAX_UNFIT)
    {
        let node = container.name(node);
        let written = nodes.as_ref().and_then(|nodes| nodes.get(node));
        let written = written.as_ref().and_then(|node| node.get(name));
        let Some(written) = written.filter(|at| at.node.content.value().as_ref() == Some(value))
        else {
            let name = quoted(name);
            let node = quoted(node);
            let value = described(value);
            return at.on_key().fail(
                format!("{name} of the container node {node} is {value}, expected {expected}"),
                None,
            );
        };
        written.unfit_for::<()>(expected);
    }
    Some(())
}

fn read_demand(at: &Cursor) -> Option<Demand> {
    let resources = at.resources?;
    let mut all = Demand::from_elem(0, resources.len());
    for entry in at.entries()? {
        let Some((position, amount)) = find_resource(&entry).zip(entry.number()) else {
            continue;
        };
        match demand(amount, &resources[position]) {
            Ok(amount) => all[position] = amount,
            Err(why) => entry.refuse(
                format!(
                    "found {} of {}; {why}",
                    entry.node.describe(),
                    quoted(entry.key())
                ),
                None,
            ),
        }
    }
    Some(all)
}

/// The position of the resource that a key names, or a diagnostic.
pub fn find_resource(at: &Cursor) -> Option<usize> {
    let name = at.key();
    let resources = at.resources?;
    if resources.is_empty() {
        let hint = format!("declare it: `resources: {{{name}: {{}}}}`");
        return at
            .on_key()
            .fail(format!("unknown resource {}", quoted(name)), Some(hint));
    }
    at.on_key().find(
        "unknown resource",
        name,
        resources.iter().map(|resource| &*resource.name),
    )
}

/// An amount in millionths, or why a task cannot need that.
pub fn demand(amount: f64, resource: &Resource) -> Result<u64, String> {
    if !(0.0..=MAX_NEEDED).contains(&amount) {
        return Err(format!("a demand is a number from 0 to {MAX_NEEDED:e}"));
    }
    if resource.in_units && amount > 1.0 && amount.fract() != 0.0 {
        let name = quoted(&resource.name);
        return Err(format!(
            "{name} comes in units: a task takes up to 1, or a whole number of units"
        ));
    }
    // It is rounded down, so that six tasks that need a sixth each fit together. The hundredth
    // makes up for errors of floats.
    Ok((amount * WHOLE as f64 + 0.01) as u64)
}
