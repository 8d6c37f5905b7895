//! Edges as a table: CSV (RFC 4180) with a header, as spreadsheets, pandas and Gephi write it.
//!
//! ```text
//! source,target,delay,directed
//! Aarhus,Odense,5,false
//! ```
//!
//! The columns `source` and `target`, `from` and `to`, or `src` and `dst` (in any case), name the
//! ends; a column `directed`, or Gephi's `Type`, says of each edge whether it is directed; every
//! further column is an attribute of the edge. The header is the line that has the columns of the
//! ends; they also show the separator. Spaces around a value are ignored. A
//! node exists from its first mention; this form has no nodes without edges and no node attributes.
//! A table without such columns may be one of nodes (`csv_nodes`).

use std::collections::BTreeMap;

use huddle_problem::diagnostic::quoted;
use rustc_hash::FxHashSet;

use super::cells::{Cell, CsvTable, check_closed, has_values};
use super::draft::direction;
use super::{Draft, ParseError, csv_nodes, untyped};

/// The names of the columns in which edges start and end.
pub(super) const END_COLUMNS: [[&str; 2]; 3] =
    [["source", "target"], ["from", "to"], ["src", "dst"]];

const HINT: &str = "expected a header such as `source,target` or `from;to`, or for nodes `name,x,y`; \
                    for lines such as `a b`, use the format `edge_list`";

/// Reads a text into a draft.
pub(super) fn read(text: &str, draft: &mut Draft) -> Result<(), ParseError> {
    let table = CsvTable::new(text, END_COLUMNS.as_flattened());
    let mut pairs = END_COLUMNS
        .into_iter()
        .filter_map(|[from, to]| Some([table.column(from)?, table.column(to)?]));
    let Some(ends) = pairs.next() else {
        // With one end and no places, it is a table of edges whose other end is misspelt.
        let mut ends = END_COLUMNS.as_flattened().iter();
        let has_an_end = ends.any(|end| table.column(end).is_some());
        if let Some(nodes) = csv_nodes::table(text)
            && (!has_an_end || csv_nodes::has_places(&nodes))
        {
            return csv_nodes::read(&nodes, draft);
        }
        let start = table.start();
        let line = quoted(text[start..].lines().next().unwrap_or_default().trim());
        let message = format!("the header, {line}, has no columns `source` and `target`");
        return Err(ParseError::new(start, message).with_hint(HINT));
    };
    let header = &table.header;
    check_closed(header)?;
    if let Some(others) = pairs.next() {
        let [[from, to], [one, other]] =
            [ends, others].map(|pair| pair.map(|it| quoted(&header[it].text)));
        draft.warnings.push(format!(
            "the columns {from} and {to} are taken as the ends of edges, not {one} and {other}"
        ));
    }
    for_each_row(&table, &ends, draft, |number, cells, draft| {
        add_edge(number, cells, header, ends, draft)
    })
}

/// Checks the columns of a table, and reads each row that has a cell for each of them, with its
/// number. The columns of `names` hold no numbers.
pub(super) fn for_each_row(
    table: &CsvTable,
    names: &[usize],
    draft: &mut Draft,
    mut read: impl FnMut(usize, &[Cell], &mut Draft) -> Result<(), ParseError>,
) -> Result<(), ParseError> {
    // A spreadsheet also writes columns that were once in use.
    let width = table.header.len();
    let unnamed = table
        .header
        .iter()
        .rev()
        .take_while(|name| name.text.is_empty());
    let header = &table.header[..width - unnamed.count()];
    let attributes: Vec<usize> = (0..width).filter(|it| !names.contains(it)).collect();
    table.check_decimal_mark(&attributes)?;
    let mut seen = FxHashSet::default();
    for (column, Cell { at, text: name, .. }) in (1..).zip(header) {
        if name.is_empty() {
            let hint = "give it a name, or leave it out (pandas: to_csv(..., index=False))";
            draft.report(
                ParseError::new(*at, format!("column {column} has no name")).with_hint(hint),
            );
        } else if !seen.insert(name) {
            draft.refuse(*at, "", format!("duplicate column {}", quoted(name)));
        }
    }
    for (number, cells) in (1..)
        .zip(table.rows())
        .filter(|(_, cells)| has_values(cells))
    {
        let is_padded = cells.len() == width
            && cells[header.len()..]
                .iter()
                .all(|cell| cell.text.is_empty());
        let found = cells.len();
        let columns = header.len();
        if is_padded || found == columns {
            read(number, &cells[..columns], draft)?;
        } else {
            let values = if found == 1 { "value" } else { "values" };
            let message = format!("the row has {found} {values}, but there are {columns} columns");
            draft.refuse(
                cells[columns.min(found - 1)].at,
                &format!("row[{number}]"),
                message,
            );
        }
        check_closed(&cells)?;
    }
    Ok(())
}

/// Adds the edge of a row, or reports what is wrong with the row. `ends` are the columns of its
/// nodes.
fn add_edge(
    row: usize,
    cells: &[Cell],
    header: &[Cell],
    ends: [usize; 2],
    draft: &mut Draft,
) -> Result<(), ParseError> {
    let mut attributes = BTreeMap::new();
    for (column, (Cell { at, text, .. }, Cell { text: name, .. })) in
        cells.iter().zip(header).enumerate()
    {
        if ends.contains(&column) && text.is_empty() {
            draft.refuse(
                *at,
                &format!("row[{row}].{name}"),
                "the name of a node is missing",
            );
        } else if !ends.contains(&column)
            && let Some(value) = untyped::value(text, draft)
        {
            if name.eq_ignore_ascii_case("directed") && direction(name, &value).is_none() {
                let message = format!("found {}, expected true or false", quoted(text));
                draft.refuse(*at, &format!("row[{row}].directed"), message);
            }
            attributes.insert(name.to_string(), value);
        }
    }
    let ends = ends.map(|column| draft.node(&cells[column].text));
    draft.edge(ends, None, attributes)
}
