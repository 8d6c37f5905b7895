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
use itertools::Itertools;

use super::draft::direction;
use super::table::{Cell, CsvTable, check_closed, has_values, words};
use super::{Draft, Options, ParseError, Role, csv_nodes, untyped};

/// The names of the columns in which edges start and end.
pub(super) const END_COLUMNS: [[&str; 2]; 3] =
    [["source", "target"], ["from", "to"], ["src", "dst"]];

const HINT: &str = "expected a header such as `source,target` or `from;to`, or for nodes `name,x,y`; \
                    `keys: {id: COLUMN}` names another column of nodes; for lines such as `a b`, use \
                    the format `edge_list`";

/// Reads a text into a draft.
pub(super) fn read(text: &str, options: &Options, draft: &mut Draft) -> Result<(), ParseError> {
    let table = CsvTable::new(text, END_COLUMNS.as_flattened());
    let mut pairs = END_COLUMNS
        .into_iter()
        .filter_map(|[from, to]| Some([table.column(from)?, table.column(to)?]));
    let ends = pairs.next();
    if ends.is_none() || options.keys.id.is_some() {
        // With one end and no places, it is a table of edges whose other end is misspelt.
        let is_end = |cell: &Cell| {
            let name = words::identified_by(&cell.text).unwrap_or(&cell.text);
            let mut ends = END_COLUMNS.as_flattened().iter();
            ends.any(|end| end.eq_ignore_ascii_case(name))
        };
        let may_be_edges = options.keys.id.is_none() && table.header.iter().any(is_end);
        if let Some(nodes) = csv_nodes::table(text, options)
            && (!may_be_edges || csv_nodes::has_places(&nodes, options))
        {
            return csv_nodes::read(&nodes, options, draft);
        }
    }
    let Some(ends) = ends else {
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
    let attributes = (0..table.width()).filter(|column| !ends.contains(column));
    table.check_decimal_mark(&attributes.collect_vec())?;
    let heading = |column: usize| header[column].text.to_string();
    draft.headings.ids = ends.map(heading).into();
    let others = (usize::from(table.has_index())..table.width()).filter(|it| !ends.contains(it));
    draft.headings.roles.extend(others.map(|column| Role {
        heading: heading(column),
        attribute: heading(column),
        unit: None,
    }));
    for error in table.misnamed_columns() {
        draft.report(error);
    }
    // The first cell names a node, which may well be called `sum`. A total would lack an end.
    for (row, cells) in (1..).zip(table.rows()) {
        if !has_values(&cells) {
            continue;
        }
        match table.check_cells(&cells) {
            Ok(()) => add_edge(row, &cells, &table, ends, draft)?,
            Err(error) => draft.report(ParseError {
                field: format!("row[{row}]"),
                ..error
            }),
        }
    }
    Ok(())
}

/// Adds the edge of a row, or reports what is wrong with the row. `ends` are the columns of its
/// nodes.
fn add_edge(
    row: usize,
    cells: &[Cell],
    table: &CsvTable,
    ends: [usize; 2],
    draft: &mut Draft,
) -> Result<(), ParseError> {
    let mut attributes = BTreeMap::new();
    for column in usize::from(table.has_index())..table.width() {
        let Cell { at, text, .. } = &cells[column];
        let name = &table.header[column].text;
        if ends.contains(&column) && text.is_empty() {
            draft.refuse(
                *at,
                &format!("row[{row}].{name}"),
                "the name of a node is missing",
            );
        } else if !ends.contains(&column)
            && let Some(value) = untyped::value(&table.with_decimal_point(text), draft)
        {
            if name.eq_ignore_ascii_case("directed") && direction(name, &value).is_none() {
                let message = format!("found {}, expected true or false", quoted(text));
                draft.refuse(*at, &format!("row[{row}].directed"), message);
            }
            attributes.insert(name.to_string(), value);
        }
    }
    let [from, to] = ends.map(|column| draft.node(&cells[column].text, cells[column].at));
    draft.edge([from?, to?], None, attributes, cells[0].at)
}
