//! Nodes as a table, such as tasks or robots: CSV with a header, and a row for each node.
//!
//! ```text
//! name,x,y,earliest,latest
//! pump,12,20,0,100
//! ```
//!
//! The column `name` or `id` names the nodes; without it, they are numbered from 1. Every further
//! column is an attribute, and an empty cell leaves it out. Columns that routes read may be written
//! in any case. This form has no edges.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::route::{ROBOT_ATTRIBUTES, TASK_ATTRIBUTES};
use itertools::Itertools;

use super::cells::{Cell, CsvTable, check_closed};
use super::csv_edges::for_each_row;
use super::{Draft, ParseError, untyped};

/// The columns that name nodes.
const NAMES: [&str; 2] = ["name", "id"];

/// Further columns with a meaning.
const KNOWN: [&str; 6] = [
    "type",
    "speed",
    "latitude",
    "longitude",
    "end_latitude",
    "end_longitude",
];

/// Short names of some.
const ALIASES: [(&str, &str); 6] = [
    ("lat", "latitude"),
    ("lon", "longitude"),
    ("lng", "longitude"),
    ("end_lat", "end_latitude"),
    ("end_lon", "end_longitude"),
    ("end_lng", "end_longitude"),
];

/// The table in a text, if it has a column of names or of places.
pub(super) fn table(text: &str) -> Option<CsvTable<'_>> {
    let wanted = [
        "name",
        "id",
        "x",
        "y",
        "latitude",
        "longitude",
        "lat",
        "lon",
        "lng",
    ];
    let table = CsvTable::new(text, &wanted);
    let has_any = wanted.iter().any(|name| table.column(name).is_some());
    has_any.then_some(table)
}

/// Whether a table has a column of places.
pub(super) fn has_places(table: &CsvTable) -> bool {
    let mut names = ["x", "latitude", "lat"].into_iter();
    names.any(|name| table.column(name).is_some())
}

/// Reads a table into a draft.
pub(super) fn read(table: &CsvTable, draft: &mut Draft) -> Result<(), ParseError> {
    check_closed(&table.header)?;
    let names = NAMES.iter().find_map(|name| table.column(name));
    let columns = table
        .header
        .iter()
        .map(|cell| attribute(&cell.text))
        .collect_vec();
    if let Some(twice) = columns.iter().duplicates().find(|it| is_known(it)) {
        let message = format!("two columns give the attribute {}", quoted(twice));
        return Err(ParseError::new(table.start(), message));
    }

    let mut nodes = Vec::new();
    for_each_row(table, names.as_slice(), draft, |row, cells, draft| {
        let name = names.map_or_else(|| row.to_string(), |it| cells[it].text.to_string());
        let mut attributes = Vec::new();
        for (column, Cell { at, text, .. }) in cells.iter().enumerate() {
            let field = || format!("row[{row}].{}", columns[column]);
            if Some(column) == names {
                if name.is_empty() {
                    draft.refuse(*at, &field(), "the name of a node is missing");
                } else if draft.find(&name).is_some() {
                    draft.refuse(*at, &field(), format!("duplicate node {}", quoted(&name)));
                }
            } else if columns[column] != "type"
                && is_known(columns[column])
                && has_decimal_comma(text)
            {
                let message = format!(
                    "found {}, expected a number with a decimal point",
                    quoted(text)
                );
                draft.refuse(*at, &field(), message);
            } else if let Some(value) = untyped::value(text, draft) {
                attributes.push((columns[column].to_owned(), value));
            }
        }
        nodes.push((draft.node(&name), attributes));
        Ok(())
    })?;
    // All nodes must be there before the first attribute.
    for (node, attributes) in nodes {
        draft.attributes(node, attributes)?;
    }
    Ok(())
}

/// The attribute that a column gives.
fn attribute(column: &str) -> &str {
    let spellings = known().map(|name| (name, name)).chain(ALIASES);
    let mut fitting = spellings.filter(|(spelling, _)| spelling.eq_ignore_ascii_case(column));
    fitting.next().map_or(column, |(_, name)| name)
}

fn known() -> impl Iterator<Item = &'static str> {
    KNOWN
        .into_iter()
        .chain(ROBOT_ATTRIBUTES)
        .chain(TASK_ATTRIBUTES)
}

fn is_known(attribute: &str) -> bool {
    known().any(|name| name == attribute)
}

fn has_decimal_comma(text: &str) -> bool {
    text.contains(',') && text.replace(',', ".").parse::<f64>().is_ok()
}
