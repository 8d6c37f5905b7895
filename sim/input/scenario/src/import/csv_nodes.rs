//! Nodes as a table, such as tasks or robots: CSV with a header, and a row for each node.
//!
//! ```text
//! name,x,y,earliest,latest
//! pump,12,20,0,100
//! ```
//!
//! One column may [name the nodes](ids); without it, they are numbered from 1. Every further column
//! is an attribute, and an empty cell leaves it out. Columns with a meaning may be written in any
//! case. This form has no edges.

pub(super) mod columns;
mod ids;

use std::borrow::Cow;

use huddle_problem::diagnostic::quoted;
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::table::totals::{self, Series, Totals};
use super::table::{Cell, CsvTable, MAX_SUMMARY_ROWS, check_closed, has_values, words};
use super::{Draft, Options, ParseError};
use crate::writing;
use columns::ONLY;

/// The table in a text, if it has a column of names or one with a meaning. Robots and tasks need
/// neither, so that the error is about the columns that they lack.
pub(super) fn table<'t>(text: &'t str, options: &Options) -> Option<CsvTable<'t>> {
    let id = options.keys.id.as_deref();
    // A word such as `van` is not searched for, since rows have it as their type.
    let is_known = |column: &str| {
        meaning(column, options).is_some()
            || ids::is_plain(column)
            || words::identified_by(column).is_some()
            || id.is_some_and(|id| id.eq_ignore_ascii_case(column))
    };
    let table = CsvTable::with_columns(text, is_known);
    let mut columns = table.header.iter().map(|cell| &*cell.text);
    let has_names = columns.clone().any(words::names_rows);
    let has_places = columns.any(|it| {
        matches!(
            meaning(it, options),
            Some("x" | "y" | "latitude" | "longitude" | "speed")
        )
    });
    (id.is_some() || has_names || has_places || options.has_routes).then_some(table)
}

/// Whether a table has a column of places.
pub(super) fn has_places(table: &CsvTable, options: &Options) -> bool {
    let mut columns = table.header.iter();
    columns.any(|cell| matches!(meaning(&cell.text, options), Some("x" | "latitude")))
}

/// The attribute with a meaning that a column may give.
fn meaning(column: &str, options: &Options) -> Option<&'static str> {
    let implied = || Some(options.has_routes.then(|| columns::implied(column))??.0);
    columns::meaning(column).or_else(implied)
}

/// Reads a table into a draft.
pub(super) fn read(
    table: &CsvTable,
    options: &Options,
    draft: &mut Draft,
) -> Result<(), ParseError> {
    check_closed(&table.header)?;
    for error in table.misnamed_columns() {
        draft.report(error);
    }
    let mut rows = Rows::find(table, draft)?;
    remove_totals(table, &mut rows, options.totals)?;
    rows.starts.retain(|start| {
        let checked = table.check_cells(&table.row_at(*start));
        checked.map_err(|error| draft.report(error)).is_ok()
    });
    let id = ids::column(table, &rows, options)?;

    let header = &table.header[..table.width()];
    let columns = columns::find(table, id, options)?;
    draft
        .headings
        .ids
        .extend(id.map(|id| header[id].text.to_string()));
    draft
        .headings
        .roles
        .extend(columns.iter().map(|column| column.role(table)));
    let numbers = columns.iter().filter(|column| column.attribute != ONLY);
    table.check_decimal_mark(&numbers.map(|column| column.position).collect_vec())?;

    // All nodes must be there before the first attribute.
    let mut nodes = Vec::with_capacity(rows.starts.len());
    let mut skipped: FxHashMap<&str, bool> = options.skip.iter().map(|it| (&**it, false)).collect();
    for (row, cells) in (1_usize..).zip(rows.iter()) {
        let number = || Cell::implied(cells[0].at, row.to_string());
        let cell = id.map_or_else(|| Cow::Owned(number()), |id| Cow::Borrowed(&cells[id]));
        let Cell { at, text: name, .. } = &*cell;
        if let Some(is_found) = skipped.get_mut(&**name) {
            *is_found = true;
            nodes.push(None);
            continue;
        }
        let field = || format!("row[{row}].{}", id.map_or("", |id| &header[id].text));
        if name.is_empty() {
            draft.refuse(*at, &field(), "the name of a node is missing");
        } else if draft.find(name).is_some() {
            let message = format!("duplicate node {}", quoted(name));
            let error = ParseError::new(*at, message)
                .with_hint("if another column has the ids, name it: `keys: {id: COLUMN}`");
            draft.report(ParseError {
                field: field(),
                ..error
            });
        }
        nodes.push(Some(draft.node(name, *at)?));
    }
    if let Some(unknown) = options.skip.iter().find(|name| !skipped[&***name]) {
        let now = match id.map(|id| &*header[id].text) {
            Some("") => "they are named by the index".to_owned(),
            Some(heading) => format!("their names are in the column {}", quoted(heading)),
            None => "they are numbered from 1".to_owned(),
        };
        let has_name = |cells: Vec<Cell>| cells.iter().position(|it| it.text == **unknown);
        let column = rows.iter().find_map(has_name);
        let column = column.map_or("COLUMN".into(), |it| writing::text(&header[it].text));
        let hint = format!("{now}; `keys: {{id: {column}}}` names them by another column");
        let message = format!("`skip` names {}, but no row is called so", quoted(unknown));
        return Err(ParseError::new(table.start(), message).with_hint(hint));
    }
    for (node, cells) in nodes.into_iter().zip(rows.iter()) {
        let Some(node) = node else {
            continue;
        };
        draft.rows.push(cells[0].at);
        let mut attributes = Vec::with_capacity(columns.len());
        for column in &columns {
            if let Some(value) = column.value(table, &cells[column.position], draft) {
                attributes.push((column.attribute.to_owned(), value));
            }
        }
        draft.attributes(node, attributes, cells[0].at)?;
    }
    Ok(())
}

/// The rows of a table that have values. Only their places are kept, since a cell takes twenty times
/// the memory of a short number.
struct Rows<'a, 't> {
    table: &'a CsvTable<'t>,
    /// The byte at which each begins.
    starts: Vec<usize>,
}

impl<'a, 't> Rows<'a, 't> {
    /// Fails if they are more than a draft takes, even if the last ones are totals.
    fn find(table: &'a CsvTable<'t>, draft: &Draft) -> Result<Self, ParseError> {
        let max = draft.max_nodes();
        let too_many = max.saturating_add(MAX_SUMMARY_ROWS + 2);
        let rows = table.rows().filter(|row| has_values(row));
        let starts = rows.map(|row| row[0].at).take(too_many).collect_vec();
        if starts.len() == too_many {
            draft.check_nodes(too_many, starts[max])?;
        }
        Ok(Self { table, starts })
    }

    fn iter(&self) -> impl Iterator<Item = Vec<Cell<'t>>> {
        self.starts.iter().map(|start| self.table.row_at(*start))
    }

    /// The numbers in each of some columns.
    fn series(&self, columns: &[usize]) -> Vec<Series> {
        let mut all = vec![Series::default(); columns.len()];
        for row in self.iter() {
            for (series, column) in all.iter_mut().zip(columns) {
                series.push(row.get(*column).and_then(|cell| self.table.number(cell)));
            }
        }
        all
    }
}

/// Takes out the rows at the end of a table that sum up the others, or refuses them.
fn remove_totals(
    table: &CsvTable,
    rows: &mut Rows,
    choice: Option<Totals>,
) -> Result<(), ParseError> {
    // pandas numbers a total like any other row.
    let label_of = |row: &[Cell]| {
        let is_number = |cell: &Cell| table.has_index() && table.number(cell).is_some();
        let first = usize::from(row.first().is_some_and(is_number));
        (first..row.len()).find(|column| !row[*column].text.is_empty())
    };
    let first = rows.starts.len().saturating_sub(MAX_SUMMARY_ROWS);
    for start in rows.starts.split_off(first) {
        let row = table.row_at(start);
        if let Some(label) = label_of(&row)
            && words::is_total(&row[label].text)
            && totals::is_skipped(choice, "row", &row[label])?
        {
            continue;
        }
        rows.starts.push(start);
    }

    if let Some(last) = rows.starts.last().map(|start| table.row_at(*start))
        && let Some(label) = label_of(&last)
    {
        let numeric = (label + 1..last.len()).filter(|it| table.number(&last[*it]).is_some());
        // Most labels rule a total out, and then the table need not be read for its sums.
        let series = std::iter::once_with(|| rows.series(&numeric.collect_vec())).flatten();
        if totals::has_sums(&last[label].text, series)
            && totals::is_skipped(choice, "row", &last[label])?
        {
            rows.starts.pop();
        }
    }
    Ok(())
}
