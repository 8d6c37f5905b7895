//! The keys `attributes` and `edge_attributes`: values that are laid over the nodes of a container
//! or a request, or over edges.

use std::collections::BTreeSet;

use huddle_problem::model::ContainerBuilder;

use super::lookup::VALUES;
use super::mentions;
use super::prelude::*;
use super::routes::clock;
use crate::attributes::{self, Overlay};
use crate::import::table::units::{self, Quantity, Unit};
use crate::import::table::words;
use crate::import::{ALIASES, Role, untyped};
use crate::writing;

choice! {
    /// One value of an attribute for each node or edge; it replaces the value in the graph.
    Overlay("container.attributes");
    /// one of these values, sampled uniformly or by weight
    "choice" = Any(&[VALUES, Map(&by("values", Number(0.0, f64::MAX), 1))])
        .such_as(&["[a, b]", "{a: 3, b: 1}"]) => read_choice,
    /// a uniformly distributed integer; both bounds are inclusive
    "uniform_int" = Pair(&i64::FORM).such_as(&["[0, 9]"]) => |at| {
        at.both(i64::read).map(|(min, max)| Overlay::UniformInt(min, max))
    },
    /// a uniformly distributed number
    "uniform" = Pair(&f64::FORM).such_as(&["[0.0, 1.0]"]) => |at| {
        at.both(f64::read).map(|(min, max)| Overlay::Uniform(min, max))
    },
    /// a normally distributed number with this mean and standard deviation
    "normal" = Pair(&f64::FORM).such_as(&["[100, 15]"]) => |at| {
        at.both(f64::read).map(|(mean, deviation)| Overlay::Normal { mean, deviation })
    },
    /// an exponentially distributed number with this mean
    "exponential" = Number(0.0, f64::MAX).such_as(&["3.5"]) => |at| Some(Overlay::Exponential { mean: at.number()? }),
    /// these values, round-robin
    "cycle" = VALUES.such_as(&["[r1, r2, r3]"]) => |at| at.all().map(Overlay::Cycle),
    /// the same value for all nodes
    "constant" = Form::Value.such_as(&["berlin"]) => |at| at.value().map(Overlay::Constant),
    /// a value for each of these nodes; other nodes keep their values
    "by_node" = Map(&by("node names", Value, 0)).such_as(&["{n3: 7, n9: 2}"]) => read_by_node,
    /// the value of this other attribute; nodes without it keep their values. With `routes`, a speed, a
    /// coordinate, a length or a time is converted if that name ends in a unit, as `speed_kmh` does
    "attribute" = Name("an attribute").such_as(&["kind"]) => |at| Some(Overlay::Copy(at.name()?.into())),
}

/// What gives an attribute to nodes.
pub const OF_NODES: Form = Form::Any(&[Overlay::FORM, Measured::FORM]);

section! {
    /// The value of another attribute, converted to seconds, metres or metres per second.
    struct Measured("container.attributes.attribute") {
        /// that attribute; nodes without it keep their values
        attribute: String = Name("an attribute").required().such_as(&["pace"]),
        /// the unit of its numbers, such as `min`, `km` or `km/h`, in place of one at the end of its
        /// name or `routes.time_unit`
        unit: String = Name("a unit").required().such_as(&["km/h"]),
    }
}

/// Gives an attribute to the nodes. Without a builder its declaration is only checked.
pub fn lay(at: &Cursor, builder: Option<&mut ContainerBuilder>, seed: u64) -> Option<()> {
    let overlay = if at.has("unit") {
        Overlay::Copy(at.strictly(Measured::read)?.attribute)
    } else {
        Overlay::read(&Cursor {
            nodes: builder.as_ref().map(|builder| builder.names()),
            form: Overlay::FORM,
            ..*at
        })?
    };
    let builder = builder?;
    let attribute = attribute_of(at);
    if let Overlay::Copy(source) = &overlay {
        let message = format!("no {} node has the attribute", graph_of(at));
        at.get("attribute")?
            .find(&message, source, builder.attributes())?;
        let quantity = Quantity::of(attribute).filter(|_| at.document().has("routes"));
        // After an error about the unit, a missing attribute would be a second one.
        let unit = unit_of(at, source, quantity, builder);
        copy(at, builder, source, attribute, unit.flatten());
        unit?;
    } else {
        let value = at.each_entry().next()?;
        attributes::lay(builder, attribute, &overlay, seed)
            .map_err(|error| value.refuse(error, None))
            .ok()?;
        if !matches!(overlay, Overlay::ByNode(_))
            && let Some(table) = at.context.tables.borrow_mut().get_mut(graph_of(at))
        {
            table.forget(attribute);
        }
    }
    if attribute != at.key() && mentions::in_formulas(at.document().node).contains(at.key()) {
        let same = Overlay::Copy(attribute.to_owned());
        attributes::lay(builder, at.key(), &same, seed).ok()?;
    }
    Some(())
}

/// The attribute that the overlay at `at` gives: with routes, `lat` stands for `latitude`.
pub fn attribute_of<'a>(at: &Cursor<'a>) -> &'a str {
    let alias = ALIASES.iter().find(|(short, _)| *short == at.key());
    match alias {
        Some((_, long)) if at.document().has("routes") => long,
        _ => at.key(),
    }
}

/// The attributes that the overlays of a section give to all its nodes.
pub fn given(section: &Cursor) -> BTreeSet<String> {
    let Some(overlays) = section.get("attributes").filter(Cursor::is_mapping) else {
        return BTreeSet::new();
    };
    let whole = overlays.each_entry().filter(|it| !it.has("by_node"));
    whole.map(|it| attribute_of(&it).to_owned()).collect()
}

/// The unit of the attribute `source`, which the mapping at `at` reads as a `quantity`: the one
/// that it states, or else the one in which the name ends. `None` after a diagnostic.
pub fn unit_of(
    at: &Cursor,
    source: &str,
    quantity: Option<Quantity>,
    nodes: &Container,
) -> Option<Option<&'static Unit>> {
    let Some(stated) = at.get("unit") else {
        let unit = quantity.and_then(|quantity| units::split(source, quantity));
        if unit.is_some()
            && let Some(maximum) = units::maximum_beside(source, nodes.attributes())
        {
            let [minutes, seconds] = ["min", "s"].map(|it| copying(at.key(), source, Some(it)));
            let hint = format!("write {minutes} or {seconds}");
            return at.fail(units::minutes_or_minimum(source, maximum), Some(hint));
        }
        // Times of day and dates need no unit.
        if let Some(quantity) = quantity.filter(|_| !at.context.is_stored)
            && let Some(doubt) = units::doubt(source, quantity)
            && nodes
                .values(source)
                .any(|(_, value)| value.number().is_some())
        {
            let unit = doubt.likely.map_or(quantity.base(), |unit| unit.name);
            let hint = format!(
                "if its numbers are in `{unit}`, write {}; `unit` may be {}",
                copying(at.key(), source, Some(unit)),
                quantity.listed()
            );
            return at.fail(doubt.message, Some(hint));
        }
        return Some(unit.map(|(_, unit)| unit));
    };
    let name = stated.name()?;
    let fits = |unit: &&Unit| quantity.is_none_or(|it| it == unit.quantity);
    let Some(unit) = Unit::named(&name).filter(fits) else {
        let all = vec![Quantity::Time, Quantity::Length, Quantity::Speed];
        let fitting = quantity
            .map_or(all, |it| vec![it])
            .into_iter()
            .map(Quantity::listed)
            .join(", ");
        return stated.fail(
            format!("{} is not a unit of {}", quoted(&name), quoted(at.key())),
            Some(format!("expected one of {fitting}")),
        );
    };
    if source == at.key()
        && unit.convert(1.0) != 1.0
        && mentions::in_formulas(at.document().node).contains(source)
    {
        let renamed = writing::text(&format!("{source}_{}", unit.name.replace('/', "")));
        return stated.fail(
            format!(
                "a formula or a condition reads {}, which may mean the number in {}, or the converted one",
                quoted(source),
                unit.name
            ),
            Some(format!(
                "call it `{renamed}` where it is given and where it is read; that keeps its numbers"
            )),
        );
    }
    Some(Some(unit))
}

/// Gives nodes the values of their attribute `source` as an `attribute`, converted from a unit.
pub fn copy(
    at: &Cursor,
    nodes: &mut ContainerBuilder,
    source: &str,
    attribute: &str,
    unit: Option<&'static Unit>,
) {
    let has_routes = at.document().has("routes");
    let value_of = |value: &Value| match unit {
        Some(unit) => converted(if has_routes { attribute } else { "" }, value, unit),
        None => Some(value.clone()),
    };
    let values = nodes.values(source);
    let values = values.filter_map(|(node, value)| Some((node, value_of(value)?)));
    for (node, value) in values.collect_vec() {
        nodes.attribute(node, attribute, value);
    }
    if let Some(table) = at.context.tables.borrow_mut().get_mut(graph_of(at)) {
        let role = Role {
            heading: source.to_owned(),
            attribute: attribute.to_owned(),
            unit,
        };
        table.assign(role, nodes);
    }
}

/// A number of some unit as the value of an attribute of robots or tasks. Any other value stays as
/// it is, unless it says that it is missing.
pub fn converted(attribute: &str, value: &Value, unit: &Unit) -> Option<Value> {
    let text = value.as_text();
    if text.is_some_and(words::is_missing) {
        return None;
    }
    // `08` is a number here, and no code.
    let of_text = || untyped::number(text?).ok()?.number();
    let Some(number) = value.number().or_else(of_text) else {
        return Some(value.clone());
    };
    if Quantity::of(attribute) == Some(Quantity::Time) {
        // As a duration, it is no plain number, to which `time_unit` would apply.
        let seconds = clock::in_seconds(number, unit.convert(1.0));
        return Some(Value::text(format!("{seconds}s")));
    }
    Some(Value::Float(unit.convert(number).clamp(f64::MIN, f64::MAX)))
}

/// The key that gives an attribute the values of a column, for a hint.
pub fn copying(attribute: &str, column: &str, unit: Option<&str>) -> String {
    let unit = unit.map_or(String::new(), |unit| format!(", unit: {unit}"));
    let column = writing::text(column);
    format!("`{attribute}: {{attribute: {column}{unit}}}`")
}

/// Gives an attribute to the edges.
pub fn lay_on_edges(at: &Cursor, builder: &mut ContainerBuilder, seed: u64) -> Option<()> {
    let overlay = Overlay::read(at)?;
    let value = at.each_entry().next()?;
    if let Overlay::Copy(name) = &overlay {
        let known = builder.edges().iter().flat_map(|it| it.attributes.keys());
        let known: BTreeSet<&str> = known.map(String::as_str).collect();
        value.find("no edge has the attribute", name, known.iter().copied())?;
    }
    attributes::lay_on_edges(builder, at.key(), &overlay, seed)
        .map_err(|error| value.refuse(error, None))
        .ok()
}

/// The section that a value is in: overlays serve `container` and `request`.
fn graph_of<'a>(at: &Cursor<'a>) -> &'a str {
    match at.parent {
        Some((parent, _)) if parent.parent.is_some() => graph_of(parent),
        _ => at.key(),
    }
}

fn read_by_node(at: &Cursor) -> Option<Overlay> {
    let message = format!("unknown {} node", graph_of(at));
    let values = at.read_entries(|entry| {
        let node = at.nodes.and_then(|nodes| {
            let unknown = || entry.on_key().unknown(&message, entry.key(), nodes.iter());
            nodes.find(entry.key()).or_else(unknown)
        });
        node.zip(entry.value())
    });
    values.map(Overlay::ByNode)
}

/// Weights by value. Keys are strings, unless they are written as numbers or booleans.
fn read_choice(at: &Cursor) -> Option<Overlay> {
    let weights = if at.is_mapping() {
        at.strictly(|at| at.read_entries(|entry| entry.key_value().zip(entry.number())))?
    } else {
        at.all()?.into_iter().map(|value| (value, 1.0)).collect()
    };
    Some(Overlay::Choice(weights))
}
