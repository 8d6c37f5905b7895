//! The line that says how a table of nodes or edges was read.

use huddle_problem::model::route::{MaxLength, PlaceAttributes};
use huddle_problem::model::{Capacity, TYPE_ATTRIBUTE};
use huddle_problem::plan::Plan;
use huddle_problem::wording::counted;

use super::NodeTable;
use crate::import::table::units::Quantity;
use crate::import::table::{listed, role_in};
use crate::import::{Headings, Role, meaning};
use crate::schema::calendar;
use crate::schema::prelude::*;
use crate::schema::routes::fleet::{CAPACITY, MAX_LENGTH};

/// The attributes that have a meaning in any table of request nodes.
const OF_LOTS: [&str; 5] = ["demand", "only", "reserve", "required", "optional"];

/// How the times in a column are written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Notation {
    /// Some are plain numbers, whose unit the scenario gives.
    Plain,
    Dates,
}

impl Notation {
    /// That of an attribute, if it is a time whose cells do not tell all.
    pub fn of(attribute: &str, nodes: &Container) -> Option<Self> {
        if Quantity::of(attribute) != Some(Quantity::Time) {
            return None;
        }
        let values = || nodes.values(attribute).map(|(_, value)| value);
        if values().any(|value| value.number().is_some()) {
            return Some(Self::Plain);
        }
        calendar::moment(values().next()?.as_text()?).map(|_| Self::Dates)
    }
}

/// Says how the tables of nodes of a finished plan were read. `at` is the scenario.
pub fn describe_all(at: &Cursor, plan: &Plan) {
    let tables = at.context.tables.borrow();
    let has_metres = |role: &Role| role.unit.is_some_and(|it| it.quantity != Quantity::Time);
    let is_metric = at.built.is_some_and(|built| built.projection.is_some())
        || tables
            .values()
            .flat_map(|table| &table.roles)
            .any(has_metres);
    for key in ["container", "request"] {
        if let (Some(table), Some(section)) = (tables.get(key), at.get(key)) {
            let line = Line {
                section,
                table,
                plan,
                is_metric,
            };
            at.context.describe_table(&table.path, &line.text());
        }
    }
}

/// How a table with so many edges was read.
pub fn of_edges(count: usize, headings: &Headings) -> String {
    let ends = ["source", "target"].iter().zip(&headings.ids);
    let ends = ends.map(|(end, heading)| role_in(end, heading)).join(", ");
    let others = headings.roles.iter().map(|role| &*role.heading);
    let parts = [counted(count as u64, "edge"), ends].into_iter();
    parts.chain(listed("other columns", others)).join("; ")
}

struct Line<'a> {
    section: Cursor<'a>,
    table: &'a NodeTable,
    plan: &'a Plan,
    /// Whether anything has a unit of length, so that bare lengths are metres.
    is_metric: bool,
}

impl Line<'_> {
    fn text(&self) -> String {
        let table = self.table;
        let noun = match (self.is_container(), self.has_routes()) {
            (true, true) => "robot",
            (true, false) => "container node",
            (false, true) => "task",
            (false, false) => "request node",
        };
        let names = match table.id.as_deref() {
            Some("") => "named by the index".to_owned(),
            Some(heading) => role_in("name", heading),
            None => "numbered from 1".to_owned(),
        };
        let (roles, others): (Vec<_>, Vec<_>) = table.roles.iter().partition(|it| self.is_role(it));
        let others = others.iter().map(|other| &*other.heading);
        let others = others.filter(|heading| roles.iter().all(|role| role.heading != *heading));
        let others = others.filter(|heading| table.id.as_deref() != Some(heading));
        let others = listed("other columns", others);
        let roles = roles.iter().map(|role| {
            let note = self.note(role).map(|note| format!(" ({note})"));
            let note = note.filter(|note| !role.heading.ends_with(note));
            role_in(self.name_of(role), &role.heading) + &note.unwrap_or_default()
        });
        let links = self.section.built.and_then(|built| built.default_links);
        [
            Some(counted(table.names.len() as u64, noun)),
            Some([names].into_iter().chain(roles).join(", ")),
            others,
            listed("skipped", table.skipped.iter().map(String::as_str)),
            links
                .filter(|_| self.is_container())
                .map(|it| it.describe()),
        ]
        .into_iter()
        .flatten()
        .join("; ")
    }

    fn is_container(&self) -> bool {
        self.section.key() == "container"
    }

    fn has_routes(&self) -> bool {
        self.plan.instance.routes.is_some()
    }

    /// What a role is called. Any attribute may have the longest routes.
    fn name_of<'r>(&self, role: &'r Role) -> &'r str {
        let routes = self.plan.instance.routes.as_ref();
        match routes.and_then(|routes| routes.max_length.as_ref()) {
            Some(MaxLength::Attribute(name)) if self.is_container() && *name == role.attribute => {
                MAX_LENGTH
            }
            _ => &role.attribute,
        }
    }

    /// Whether a column has a meaning here, or gives an attribute of another name.
    fn is_role(&self, role: &Role) -> bool {
        let name = self.name_of(role);
        if name == PlaceAttributes::OWN.name && self.plan.instance.travel().is_euclidean() {
            return false;
        }
        name != role.heading
            || role.unit.is_some()
            || name == TYPE_ATTRIBUTE
            || self.has_routes() && (meaning(name) == Some(name) || name.starts_with("robots."))
            || self.section.has("range") && ["x", "y"].contains(&name)
            || !self.is_container() && OF_LOTS.contains(&name)
    }

    /// The unit of a column, or what it counts.
    fn note(&self, role: &Role) -> Option<&str> {
        if let Some(unit) = role.unit {
            return Some(unit.name);
        }
        if !self.has_routes() {
            return None;
        }
        let instance = &self.plan.instance;
        match Quantity::of(self.name_of(role)) {
            Some(Quantity::Time) => match self.table.notations.get(&role.attribute)? {
                Notation::Dates => Some("dates, UTC unless they have an offset"),
                Notation::Plain => {
                    let routes = self.section.document().node.get("routes")?;
                    Some(routes.get("time_unit").and_then(Node::text).unwrap_or("s"))
                }
            },
            Some(Quantity::Length) => self.is_metric.then_some("m"),
            Some(Quantity::Speed) => Some(if self.is_metric { "m/s" } else { "per s" }),
            None if role.attribute != CAPACITY => None,
            None => match &instance.capacity {
                Some(Capacity::Attribute(name)) if name == CAPACITY => Some("number of tasks"),
                _ => {
                    let mut resources = instance.resources.iter();
                    resources.any(|it| &*it.name == CAPACITY).then_some("load")
                }
            },
        }
    }
}
