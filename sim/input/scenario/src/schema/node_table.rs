//! What a scenario remembers of a table of nodes: the line of each, the roles of its columns, and
//! the columns that nothing reads.

pub mod description;
pub mod hints;
mod mixed_units;

use std::collections::BTreeMap;
use std::path::PathBuf;

use huddle_problem::diagnostic::{Diagnostic, TextPosition};
use huddle_problem::model::TYPE_ATTRIBUTE;
use huddle_problem::model::route::ROBOT_ATTRIBUTES;

use super::formula::misspelt;
use super::mentions;
use super::overlay;
use super::prelude::*;
use super::routes::fleet::{CAPACITY, MAX_LENGTH};
use super::routes::places::OF_ROBOTS;
use super::routes::travel;
use crate::import::table::units::Quantity;
use crate::import::{Imported, Role};
use description::Notation;
pub use hints::missing_column;

/// A table with a row for each node of the container or of the request.
#[derive(Debug)]
pub struct NodeTable {
    /// The file.
    pub path: PathBuf,
    /// The attributes that its columns give.
    pub columns: Vec<String>,
    /// Its nodes, in the order of the rows.
    names: Vec<Box<str>>,
    /// Where each row begins.
    rows: Vec<TextPosition>,
    /// The column with their names.
    pub id: Option<String>,
    /// What its other columns give, by their headings or through `attributes`.
    roles: Vec<Role>,
    /// How the times among these are written.
    notations: BTreeMap<String, Notation>,
    /// The names of the rows that are left out.
    skipped: Vec<String>,
}

impl NodeTable {
    /// The table in a file. It takes what is about the table from the graph that was `imported`.
    pub fn new(path: PathBuf, imported: &mut Imported, skipped: Vec<String>) -> Self {
        let graph = &imported.builder;
        let notation = |name: &str| Some((name.to_owned(), Notation::of(name, graph)?));
        Self {
            path,
            columns: graph.attributes().map(str::to_owned).collect(),
            names: graph.names().iter().map(Box::from).collect(),
            rows: std::mem::take(&mut imported.rows),
            id: imported.headings.ids.pop(),
            roles: std::mem::take(&mut imported.headings.roles),
            notations: graph.attributes().filter_map(notation).collect(),
            skipped,
        }
    }

    /// Notes that an attribute of the `nodes` is now a copy of another one.
    pub fn assign(&mut self, mut role: Role, nodes: &Container) {
        // The source may be what another heading gives, such as `latitude` of `lat`.
        let source = self.roles.iter().find(|it| it.attribute == role.heading);
        let heading = source.map(|source| source.heading.clone());
        self.forget(&role.attribute);
        let Some(heading) = heading else {
            return;
        };
        role.heading = heading;
        let notation = Notation::of(&role.attribute, nodes);
        self.notations
            .extend(notation.map(|it| (role.attribute.clone(), it)));
        self.roles.push(role);
    }

    /// Notes that an attribute no longer comes from the table.
    pub fn forget(&mut self, attribute: &str) {
        self.roles.retain(|role| role.attribute != attribute);
        self.notations.remove(attribute);
    }

    /// Whether the column with this heading gives an attribute of another name.
    pub fn has_role(&self, heading: &str) -> bool {
        let mut roles = self.roles.iter();
        roles.any(|role| role.heading == heading && role.attribute != heading)
    }

    /// Whether a column gives this attribute.
    pub fn has(&self, attribute: &str) -> bool {
        self.columns.iter().any(|column| column == attribute)
    }

    /// A diagnostic about an attribute of a node, in its row; `None` if it has no row.
    pub fn diagnostic(
        &self,
        node: &str,
        attribute: &str,
        message: &str,
        hint: Option<String>,
    ) -> Option<Diagnostic> {
        let row = self.names.iter().position(|name| **name == *node)?;
        Some(Diagnostic {
            field: format!("row[{}].{attribute}", row + 1),
            ..Diagnostic::new(&self.path, Some(self.rows[row]), message, hint)
        })
    }
}

/// Names the columns of a table of bidders that nothing reads, and refuses a misspelt one. `at` is
/// the scenario, and `limits` are the columns that have become limits of robots.
pub fn check_columns(at: &Cursor, limits: &[&str]) {
    mixed_units::warn(at);
    let tables = at.context.tables.borrow();
    let (Some(table), Some(section)) = (tables.get("container"), at.get("container")) else {
        return;
    };
    let mut known = vec![TYPE_ATTRIBUTE];
    if at.has("routes") {
        known.extend(ROBOT_ATTRIBUTES);
        known.extend(OF_ROBOTS.iter().flat_map(|place| place.degrees));
        if travel::is_given(at) {
            known.extend(OF_ROBOTS.map(|place| place.name));
        }
        known.push("speed");
    } else if section.has("range") || at.has("network") {
        // Positions give links and latencies.
        known.extend(["x", "y", "z", "latitude", "longitude"]);
    }
    let mentioned = mentions::of(at.node);
    let is_read = |column: &str| {
        let sections = ["events", "network", "bidding"].iter();
        let mut selectors = sections.filter_map(|key| at.node.get(key));
        known.contains(&column)
            || limits.contains(&column)
            || table.has_role(column)
            || mentioned.contains(column)
            || selectors.any(|section| mentions::occurs_in(section, column))
    };
    let of_fleet: &[&str] = if at.has("routes") {
        &[CAPACITY, MAX_LENGTH]
    } else {
        &[]
    };
    let container = at.container();
    let is_lacking = |name: &&str| container.is_some_and(|it| it.column(name).is_none());
    for column in table.columns.iter().filter(|column| !is_read(column)) {
        let unread = format!("nothing reads the column {}", quoted(column));
        let lacking = known.iter().chain(of_fleet).copied().filter(is_lacking);
        if let Some(meant) = misspelt(column, lacking) {
            let hint = format!(
                "did you mean {}? Then write `attributes: {{{meant}: {{attribute: {column}}}}}`; if \
                 not, remove or rename it",
                quoted(meant)
            );
            section.on_key().refuse(unread, Some(hint));
        } else if column == CAPACITY && !at.has(CAPACITY) {
            let how = "`capacity: {attribute: capacity}` makes it a limit";
            at.context.warn(format!("container: {unread}; {how}"));
        } else {
            let how = hints::unread_column(at, "container", column).unwrap_or_default();
            at.context.warn(format!("container: {unread}{how}"));
        }
    }
    if at.has("routes") {
        check_speed(&section, table);
    }
    check_events(at, table);
}

/// Refuses a bare speed beside coordinates in another unit than metres. `at` is the container.
fn check_speed(at: &Cursor, table: &NodeTable) -> Option<()> {
    let role = |attribute: &str| table.roles.iter().find(|it| it.attribute == attribute);
    let length = role("x")?
        .unit
        .filter(|unit| unit.convert(1.0) != 1.0)?
        .name;
    let speed = role("speed").filter(|speed| speed.unit.is_none())?;
    let of_length = Quantity::Speed.units().map(|unit| unit.name);
    let of_length = of_length.filter(|name| name.split('/').next() == Some(length));
    let usual = if length == "mi" { "mph" } else { "km/h" };
    let units = [usual].into_iter().chain(of_length).chain(["m/s"]).unique();
    let mut keys = units.map(|unit| overlay::copying("speed", &speed.heading, Some(unit)));
    at.on_key().fail(
        format!(
            "the coordinates are in `{length}`, but the column {} has no unit",
            quoted(&speed.heading)
        ),
        Some(format!(
            "under `container.attributes`, write {}",
            keys.join(" or ")
        )),
    )
}

/// Refuses an event that sets a column with a unit, which is converted only when the table is read.
fn check_events(at: &Cursor, table: &NodeTable) -> Option<()> {
    let events = at.get("events").filter(|_| !at.context.is_stored)?;
    let changes = events
        .node
        .items()
        .iter()
        .filter_map(|it| it.get("attributes"));
    let is_set = |role: &&Role| {
        changes
            .clone()
            .any(|it| mentions::occurs_in(it, &role.heading))
    };
    let converted = table.roles.iter().filter(|role| role.unit.is_some());
    let role = converted
        .filter(|role| role.heading != role.attribute)
        .find(is_set)?;
    let [heading, attribute] = [&role.heading, &role.attribute].map(|name| quoted(name));
    events.on_key().fail(
        format!("an event names the column {heading}, but robots follow {attribute}"),
        Some(format!("set {attribute}, in metres and seconds")),
    )
}
