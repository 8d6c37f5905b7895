//! The capacity of container nodes: the section `resources`, the key `demand` of request nodes
//! and jobs, and the key `capacity`.

use std::sync::Arc;

use huddle_problem::model::{
    Amount, Capacity, Demand, DemandSpec, FreeCapacity, MAX_DEMAND, Resource, no_demand,
};
use huddle_problem::plan::faults::Faults;

use super::formula;
use super::prelude::*;
use crate::writing;

/// The section.
pub const RESOURCES: Form = Form::Map(&by("attributes of container nodes or edges", RESOURCE, 1));

const RESOURCE: Form = declare! {
    /// A resource. The capacity of a container node or edge is its attribute of the same name: a
    /// number, or `unlimited`. Without the attribute it is 0.
    ("resources") {
        /// what has it; both directions of an edge share its capacity, unless it is directed
        "of" = Word(&["nodes", "edges"]).or("nodes"),
        /// whether it comes in discrete units, as GPUs do: a demand is then a fraction of one unit,
        /// or a number of whole units
        "units" = Boolean.or("false"),
    }
};

const BY_ATTRIBUTE: Form = declare! {
    /// The maximum number of request nodes is an attribute of each container node.
    ("capacity") {
        /// the attribute that holds each node's capacity
        "attribute" = Text.required(),
    }
};

readable! {
    Capacity: Form::Any(&[u32::FORM, BY_ATTRIBUTE]) => |at| match at.node.content {
        Content::Map(_) => at.declared_fields()?.field("attribute").map(Capacity::Attribute),
        Content::Integer(_) => at.integer().map(Capacity::Uniform),
        _ => at.mismatch(),
    },
    Demand: Form::Map(&by("resources", AMOUNT, 1)) => read_demand,
    DemandSpec: Form::Any(&[Form::Map(&by("resources", AMOUNT_BY_NODE, 1)), AMOUNT]) => read_demand_spec,
}

const AMOUNT: Form = Form::Number(0.0, MAX_DEMAND);

/// A number, a formula, or a table.
const AMOUNT_BY_NODE: Form = Form::Any(&[
    AMOUNT,
    Form::Text,
    Form::Map(&by("container nodes", AMOUNT, 1)),
]);

/// The most that all nodes may have of a resource, so that sums in millionths fit into 64 bits.
pub const MAX_TOTAL_AMOUNT: f64 = 1e12;

/// Values that are no capacities or amounts are reported up to this number.
const MAX_INVALID: usize = 50;

/// Whether an entry of the section is a resource of edges. An invalid `of` most likely means that,
/// since nodes need none.
pub fn is_of_edges(entry: &Cursor) -> bool {
    let owner = entry.node.get("of");
    owner.is_some_and(|owner| owner.text() != Some("nodes"))
}

/// Reads the section, and checks what nodes have. Returns the resources of nodes.
pub fn read(at: &Cursor) -> Option<Vec<Resource>> {
    // Where a task holds a unit, one byte says of which resource.
    if let Some(extra) = at.each_entry().nth(usize::from(u8::MAX) + 1) {
        return extra
            .on_key()
            .fail("there are more than 256 resources", None);
    }
    at.read_entries(|entry| {
        let name = entry.key();
        let fields = entry.declared_fields();
        let in_units = fields.and_then(|at| at.field("units")) == Some(true);
        if let Some(owner) = entry.get("of")
            && !matches!(owner.node.text(), Some("nodes" | "edges"))
        {
            owner.mismatch::<()>();
        }
        if is_of_edges(entry) {
            if in_units {
                let message = "a resource of edges cannot come in units";
                entry.get("units")?.refuse(message, "remove `units`");
            }
            return None;
        }
        let quantity = Quantity::of_resource(in_units);
        check_values(entry, name, quantity);
        let values = at
            .container()
            .into_iter()
            .flat_map(|container| container.values(name));
        // Invalid values have an error of their own.
        let valid = values.filter(|(_, value)| quantity.admits(value));
        let total: f64 = valid.filter_map(|(_, value)| value.number()).sum();
        if total > MAX_TOTAL_AMOUNT {
            let message = format!(
                "all nodes together have {total:e} of {}, more than {MAX_TOTAL_AMOUNT:e}",
                quoted(name)
            );
            entry.on_key().refuse(
                message,
                Some(format!(
                    "{LARGER_UNIT}, or write `unlimited` for a node without a limit"
                )),
            );
        }
        Some(Resource {
            name: name.into(),
            in_units,
        })
    })
}

/// What an attribute is used as, which determines its valid values.
#[derive(Clone, Copy)]
pub(super) enum Quantity {
    /// The amount of a divisible resource.
    Amount,
    /// The number of units of a resource, such as GPUs.
    Units,
    /// The number of request nodes that a node can hold.
    Slots,
    /// The rank of a node, for a validator.
    Rank,
}

impl Quantity {
    fn of_resource(in_units: bool) -> Self {
        if in_units { Self::Units } else { Self::Amount }
    }

    pub(super) fn admits(self, value: &Value) -> bool {
        let Some(number) = value.number() else {
            return value.is_unlimited() && matches!(self, Self::Amount | Self::Slots);
        };
        let is_integer_up_to = |max: f64| (0.0..=max).contains(&number) && number.fract() == 0.0;
        match self {
            Self::Amount => (0.0..=MAX_TOTAL_AMOUNT).contains(&number),
            Self::Units => is_integer_up_to(FreeCapacity::MAX_UNITS as f64),
            Self::Slots => is_integer_up_to(i64::MAX as f64),
            Self::Rank => true,
        }
    }

    pub(super) fn expected(self) -> String {
        match self {
            Self::Amount => format!("a number from 0 to {MAX_TOTAL_AMOUNT:e}, or `unlimited`"),
            Self::Units => format!(
                "an integer number of units from 0 to {}",
                FreeCapacity::MAX_UNITS
            ),
            Self::Slots => "a non-negative integer, or `unlimited`".to_owned(),
            Self::Rank => "a number".to_owned(),
        }
    }

    /// What to do about an amount that is too large. `replacement` says where `unlimited` goes.
    fn hint(self, value: &Value, replacement: &str) -> Option<String> {
        let is_too_large = matches!(self, Self::Amount) && value.number()? > MAX_TOTAL_AMOUNT;
        is_too_large.then(|| format!("for no limit, write {replacement}; otherwise {LARGER_UNIT}"))
    }
}

const LARGER_UNIT: &str = "use a larger unit, such as GiB for bytes";

/// Checks the capacities that nodes have, and the capacities and amounts that the events of a
/// scenario give them.
pub fn check(scenario: &Cursor, faults: &Faults) {
    let check_changes = |at: &Cursor, name: &str, quantity: Quantity| {
        if let Some(value) = faults
            .values_set(name)
            .find(|value| !quantity.admits(value))
        {
            let message = format!(
                "an event changes {} to {}, expected {}",
                quoted(name),
                described(value),
                quantity.expected()
            );
            at.on_key()
                .refuse(message, quantity.hint(value, "`unlimited`"));
        }
    };
    let resources = scenario.get("resources");
    let capacity = scenario.get("capacity");
    let entries = resources.iter().flat_map(Cursor::each_entry);
    for (resource, entry) in scenario
        .resources
        .unwrap_or_default()
        .iter()
        .zip(entries.filter(|entry| !is_of_edges(entry)))
    {
        check_changes(
            &entry,
            &resource.name,
            Quantity::of_resource(resource.in_units),
        );
    }
    if let Some(at) = capacity
        .as_ref()
        .and_then(|capacity| capacity.get("attribute"))
        && let Some(name) = at.node.text()
    {
        check_values(&at, name, Quantity::Slots);
        check_changes(&at, name, Quantity::Slots);
    }
}

/// A value with its kind, for messages.
pub fn described(value: &Value) -> String {
    format!("the {} {}", value.kind(), quoted(&value.to_string()))
}

/// Refuses an attribute that no node has, and values of it that do not fit: where they are written,
/// or at `at`.
pub(super) fn check_values(at: &Cursor, name: &str, quantity: Quantity) -> Option<()> {
    let expected = quantity.expected();
    at.check_attribute(name);
    let container = at.container()?;
    let document = at.document();
    let section = document.get("container")?;
    let nodes = section.get("nodes");
    for (node, value) in container
        .values(name)
        .filter(|(_, value)| !quantity.admits(value))
        .take(MAX_INVALID)
    {
        let node = container.name(node);
        let written = nodes.as_ref().and_then(|nodes| nodes.get(node));
        let written = written.as_ref().and_then(|node| node.get(name));
        let Some(written) = written.filter(|at| at.node.content.value().as_ref() == Some(value))
        else {
            let message = format!(
                "{} of the container node {} is {}, expected {expected}",
                quoted(name),
                quoted(node),
                described(value)
            );
            // The value is from a file or a pool, and an override is easier than an edit.
            let replacement = format!(
                "`attributes: {{{}: {{by_node: {{{}: unlimited}}}}}}` under `container`",
                writing::name(name),
                writing::name(node)
            );
            return at
                .on_key()
                .fail(message, quantity.hint(value, &replacement));
        };
        written.refuse(
            format!("found {}, expected {expected}", written.node.describe()),
            quantity.hint(value, "`unlimited`"),
        );
    }
    Some(())
}

/// Reads the demand of a job's task.
fn read_demand(at: &Cursor) -> Option<Demand> {
    let resources = at.resources?;
    let mut all = no_demand(resources.len());
    for entry in at.entries()? {
        let position = find_resource(&entry);
        if entry.is_mapping() || entry.node.text().is_some() {
            entry.refuse(
                format!(
                    "found {}, expected a number from 0 to {MAX_DEMAND:e}",
                    entry.node.describe()
                ),
                "a job needs the same on every node; formulas and tables are for a `request`",
            );
        } else if let Some((position, number)) = position.zip(entry.number()) {
            all[position] = in_millionths(&entry, number, &resources[position]).unwrap_or(0);
        }
    }
    Some(all)
}

/// Reads the demand of a request node.
fn read_demand_spec(at: &Cursor) -> Option<DemandSpec> {
    let resources = at.resources?;
    let mut spec = DemandSpec::default();
    if at.node.content.number().is_some() {
        spec.set(0, plain_demand(at, at.number()?)?);
        return Some(spec);
    }
    for entry in at.entries()? {
        if let Some(position) = find_resource(&entry)
            && let Some(amount) = read_amount(&entry, &resources[position])
        {
            spec.set(position, amount);
        }
    }
    Some(spec)
}

/// A demand that names no resource, which is that for the only one.
pub fn plain_demand(at: &Cursor, number: f64) -> Option<Amount> {
    let resources = at.resources?;
    let (found, hint) = match resources {
        [resource] => return in_millionths(at, number, resource).map(Amount::Fixed),
        [] => (
            "there is no resource",
            "declare one, as in `resources: {payload: {}}`, and give it to the container nodes, as \
             in `payload: {constant: 10}` under `container.attributes`"
                .to_owned(),
        ),
        [first, ..] => (
            "there are several resources",
            format!(
                "name one, as in `demand: {{{0}: 2}}`, or call the column `{0}`",
                first.name
            ),
        ),
    };
    at.fail(
        format!("the `demand` is a plain number, but {found}"),
        Some(hint),
    )
}

fn read_amount(at: &Cursor, resource: &Resource) -> Option<Amount> {
    let read_number = |at: &Cursor| in_millionths(at, at.number()?, resource);
    match at.node.content {
        Content::Integer(_) | Content::Float(_) => read_number(at).map(Amount::Fixed),
        Content::Text(_) => Some(Amount::Formula(Arc::new(formula::read_demand(at)?))),
        Content::Map(_) => {
            let table = at.read_entries(|entry| {
                let node = entry.on_key().node_named(entry.key());
                node.zip(read_number(entry))
            });
            Some(Amount::ByNode(Arc::new(table?)))
        }
        _ => at.mismatch(),
    }
}

pub(super) fn in_millionths(at: &Cursor, number: f64, resource: &Resource) -> Option<u64> {
    match resource.demand(number) {
        Ok(amount) => Some(amount),
        Err(why) => {
            let found = at.node.describe();
            let name = quoted(&resource.name);
            at.fail(format!("found {found} of {name}; {why}"), None)
        }
    }
}

/// The position of the resource that a key names, or a diagnostic.
pub fn find_resource(at: &Cursor) -> Option<usize> {
    let name = at.key();
    let resources = at.resources?;
    let mut of_edges = at.links.iter().flat_map(|links| &links.resources);
    if of_edges.any(|resource| **resource == *name) {
        return at.on_key().fail(
            format!("{} is a resource of edges, not of nodes", quoted(name)),
            "put this demand on an edge of the request",
        );
    }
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
