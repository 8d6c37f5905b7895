//! What a scenario remembers of a table of nodes: the line of each, and the columns that nothing
//! reads.

use std::path::PathBuf;

use huddle_problem::diagnostic::{Diagnostic, TextPosition};
use huddle_problem::model::route::ROBOT_ATTRIBUTES;
use huddle_problem::model::{ContainerBuilder, TYPE_ATTRIBUTE};

use super::formula::misspelt;
use super::mentions;
use super::prelude::*;
use super::routes::fleet::{CAPACITY, MAX_LENGTH};
use super::routes::places::DEGREES;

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
}

impl NodeTable {
    /// The table in a file, from the graph that it gives.
    pub fn new(path: PathBuf, graph: &ContainerBuilder, rows: Vec<TextPosition>) -> Self {
        Self {
            path,
            columns: graph.attributes().map(str::to_owned).collect(),
            names: graph.names().iter().map(Box::from).collect(),
            rows,
        }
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

    /// The first column that has one of these words in its name.
    fn column_with(&self, words: &[&str]) -> Option<&str> {
        let is_among = |word: &str| words.iter().any(|it| it.eq_ignore_ascii_case(word));
        let mut columns = self.columns.iter().map(String::as_str);
        columns.find(|column| column.split(|it: char| !it.is_alphabetic()).any(is_among))
    }
}

/// Attributes that robots or tasks need together, each with the words that their columns may have.
const NEEDED: [&[(&str, &[&str])]; 3] = [
    &[("x", &["x", "easting"]), ("y", &["y", "northing"])],
    &[
        ("latitude", &["lat", "latitude"]),
        ("longitude", &["lon", "lng", "long", "longitude"]),
    ],
    &[("speed", &["speed", "velocity"])],
];

/// A hint on how to give an attribute to the nodes of a `section`, if their table has no column for
/// it.
pub fn missing_column(at: &Cursor, section: &str, attribute: &str) -> Option<String> {
    let tables = at.context.tables.borrow();
    let table = tables.get(section)?;
    let overlays = at.document().node.get(section)?.get("attributes");
    let is_given =
        |name: &str| table.has(name) || overlays.is_some_and(|it| it.get(name).is_some());
    if is_given(attribute) {
        return None;
    }
    // A place may be in either pair of columns.
    let is_wanted = |group: &&[(&str, &[&str])]| match attribute {
        "x" | "y" => group.len() == 2,
        _ => group.iter().any(|(name, _)| *name == attribute),
    };
    for group in NEEDED.into_iter().filter(is_wanted) {
        let missing = group.iter().filter(|(name, _)| !is_given(name));
        let lines = missing.map(|(name, words)| {
            let column = table.column_with(words)?;
            Some(format!("`{name}: {{attribute: {column}}}`"))
        });
        match lines.collect::<Option<Vec<_>>>() {
            // The places are there in degrees, and the message says why they do not count.
            Some(lines) if lines.is_empty() => return None,
            Some(lines) => {
                let lines = lines.join(" and ");
                return Some(format!("under `{section}.attributes`, write {lines}"));
            }
            None => {}
        }
    }
    Some(format!(
        "the table has no such column; under `{section}.attributes`, write `{attribute}: \
         {{attribute: COLUMN}}` or `{attribute}: {{constant: NUMBER}}`"
    ))
}

/// Names the columns of a table of bidders that nothing reads, and refuses a misspelt one. `at` is
/// the scenario, and `limits` are the columns that have become limits of robots.
pub fn check_columns(at: &Cursor, limits: &[&str]) {
    let tables = at.context.tables.borrow();
    let (Some(table), Some(section)) = (tables.get("container"), at.get("container")) else {
        return;
    };
    let mut known = vec![TYPE_ATTRIBUTE];
    if at.has("routes") {
        known.extend(ROBOT_ATTRIBUTES);
        known.extend(DEGREES.as_flattened());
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
            at.context.warn(format!("container: {unread}"));
        }
    }
}
