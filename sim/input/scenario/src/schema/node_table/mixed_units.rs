//! Warnings about columns of robots and tasks that are compared, but seem to differ in their units.

use crate::import::Role;
use crate::import::table::units::Quantity;
use crate::import::table::words;
use crate::schema::overlay;
use crate::schema::prelude::*;
use crate::schema::routes::fleet::CAPACITY;

/// Units of loads, each with its spellings. None of them is converted.
const OF_LOADS: [&[&str]; 6] = [
    &["g", "grams"],
    &["kg", "kgs", "kilograms"],
    &["t", "ton", "tons", "tonne", "tonnes"],
    &["lb", "lbs", "pounds"],
    &["l", "litres", "liters"],
    &["m3", "cbm"],
];

/// Warns about the tables of the scenario at `at`.
pub fn warn(at: &Cursor) {
    if !at.has("routes") {
        return;
    }
    let tables = at.context.tables.borrow();
    let mut roles = Vec::new();
    for section in ["container", "request"] {
        let own = tables.get(section).into_iter().flat_map(|it| &it.roles);
        roles.extend(own.map(|role| (section, role)));
    }
    warn_about_lengths(at, &roles);
    warn_about_loads(at, &roles);
}

/// Warns of bare lengths beside coordinates that are not in metres. Each role has its section.
fn warn_about_lengths(at: &Cursor, roles: &[(&str, &Role)]) -> Option<()> {
    let (converted, unit) = roles.iter().find_map(|(_, role)| {
        let unit = role.unit.filter(|unit| unit.convert(1.0) != 1.0)?;
        ["x", "y"]
            .contains(&&*role.attribute)
            .then_some((role, unit))
    })?;
    let beside = format!("{} is in `{}`", quoted(&converted.heading), unit.name);
    let is_bare = |role: &Role| {
        role.unit.is_none() && Quantity::of(&role.attribute) == Some(Quantity::Length)
    };
    for (section, role) in roles.iter().filter(|(_, role)| is_bare(role)) {
        let [same, metres] =
            [unit.name, "m"].map(|it| overlay::copying(&role.attribute, &role.heading, Some(it)));
        at.context.warn(format!(
            "{section}: the column {} counts as metres, but {beside}; write {same} or {metres} \
             under `{section}.attributes`",
            quoted(&role.heading)
        ));
    }
    // A range of 5,000 beside kilometres is meant as metres.
    let range = at.node.get("container")?.get("range")?.content.number()?;
    if range > 0.0 && range < unit.convert(0.1) {
        at.context.warn(format!(
            "container: `range` is {range} m, but {beside}; for {range} {}, write `range: {}`",
            unit.name,
            unit.convert(range)
        ));
    }
    Some(())
}

/// Warns if the headings of capacities and demands end in different units.
fn warn_about_loads(at: &Cursor, roles: &[(&str, &Role)]) -> Option<()> {
    let column = |attribute: &str| {
        let (_, role) = roles.iter().find(|(_, role)| role.attribute == attribute)?;
        let last = words::of(&role.heading).pop()?;
        let unit = OF_LOADS.iter().position(|it| it.contains(&&*last))?;
        Some((quoted(&role.heading), unit))
    };
    let ((capacity, one), (demand, other)) = (column(CAPACITY)?, column("demand")?);
    if one != other {
        at.context.warn(format!(
            "request: {demand} is compared with {capacity} as it is written, since loads are not \
             converted; give both columns the same unit"
        ));
    }
    Some(())
}
