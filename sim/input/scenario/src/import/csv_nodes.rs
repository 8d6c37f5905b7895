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

mod ids;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::route::{ROBOT_ATTRIBUTES, TASK_ATTRIBUTES};
use huddle_problem::model::{TYPE_ATTRIBUTE, Value};
use itertools::Itertools;

use super::table::totals::{self, Series, Totals};
use super::table::{Cell, CsvTable, MAX_SUMMARY_ROWS, check_closed, has_values, words};
use super::{Draft, Options, ParseError, untyped};

/// The column that lists the only container nodes that may take a request node.
const ONLY: &str = "only";

/// Columns of numbers, besides those that the model names.
const NUMBERS: [&str; 5] = [
    "speed",
    "latitude",
    "longitude",
    "end_latitude",
    "end_longitude",
];

/// Columns whose names a scenario may also use for purposes of its own.
const OPTIONAL: [&str; 9] = [
    "capacity",
    "max_length",
    "demand",
    "appears",
    "robots",
    "reserve",
    "required",
    "optional",
    ONLY,
];

/// Short names of some columns.
const ALIASES: [(&str, &str); 6] = [
    ("lat", "latitude"),
    ("lon", "longitude"),
    ("lng", "longitude"),
    ("end_lat", "end_latitude"),
    ("end_lon", "end_longitude"),
    ("end_lng", "end_longitude"),
];

/// What routing tools call the columns of robots and tasks. Such a name counts only if the scenario
/// does not read it, and no other column has that meaning.
const SYNONYMS: [(&str, &[&str]); 7] = [
    ("x", &["start_x", "xcoord"]),
    ("y", &["start_y", "ycoord"]),
    ("latitude", &["start_lat", "start_latitude"]),
    ("longitude", &["start_lon", "start_lng", "start_longitude"]),
    (
        "earliest",
        &["shift_start", "tw_start", "time_window_start", "ready_time"],
    ),
    (
        "latest",
        &["shift_end", "tw_end", "time_window_end", "due_time"],
    ),
    ("duration", &["service_time", "service_duration"]),
];

/// The table in a text, if it has a column of names or one with a meaning.
pub(super) fn table<'t>(text: &'t str, options: &Options) -> Option<CsvTable<'t>> {
    let id = options.keys.id.as_deref();
    // A word such as `van` is not searched for, since rows have it as their type.
    let is_known = |column: &str| {
        meaning(column).is_some()
            || ids::is_plain(column)
            || words::identified_by(column).is_some()
            || id.is_some_and(|id| id.eq_ignore_ascii_case(column))
    };
    let table = CsvTable::with_columns(text, is_known);
    let mut columns = table.header.iter().map(|cell| &*cell.text);
    let has_names = columns.clone().any(words::names_rows);
    let has_places = columns.any(|it| {
        matches!(
            meaning(it),
            Some("x" | "y" | "latitude" | "longitude" | "speed")
        )
    });
    (id.is_some() || has_names || has_places).then_some(table)
}

/// Whether a table has a column of places.
pub(super) fn has_places(table: &CsvTable) -> bool {
    let mut columns = table.header.iter();
    columns.any(|cell| matches!(meaning(&cell.text), Some("x" | "latitude")))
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
    let mut columns = Vec::new();
    for (position, Cell { text, .. }) in header.iter().enumerate() {
        let is_read = options.mentioned.contains(&**text);
        let is_index = position == 0 && table.has_index();
        if !is_index && (Some(position) != id || is_read && !ids::is_plain(text)) {
            columns.push(Column::new(position, text, is_read));
        }
    }
    if options.has_routes {
        apply_synonyms(&mut columns, options);
    }
    let names = columns.iter().map(|column| column.attribute);
    if let Some(twice) = names.duplicates().find(|name| meaning(name).is_some()) {
        let message = format!("two columns give the attribute {}", quoted(twice));
        return Err(ParseError::new(table.start(), message));
    }
    let numbers = columns.iter().filter(|column| column.attribute != ONLY);
    table.check_decimal_mark(&numbers.map(|column| column.position).collect_vec())?;

    // All nodes must be there before the first attribute.
    let mut nodes = Vec::with_capacity(rows.starts.len());
    for (row, cells) in (1_usize..).zip(rows.iter()) {
        let Some(id) = id else {
            nodes.push(draft.node(&row.to_string(), cells[0].at)?);
            continue;
        };
        let Cell { at, text: name, .. } = &cells[id];
        let field = || format!("row[{row}].{}", header[id].text);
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
        nodes.push(draft.node(name, *at)?);
    }
    for (node, cells) in nodes.into_iter().zip(rows.iter()) {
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

/// Gives their meaning to the columns with [`SYNONYMS`].
fn apply_synonyms(columns: &mut [Column], options: &Options) {
    for (attribute, synonyms) in SYNONYMS {
        let is_synonym = |heading: &str| {
            let spelling = heading.replace([' ', '-'], "_").to_ascii_lowercase();
            synonyms.contains(&&*spelling) && !options.mentioned.contains(heading)
        };
        if columns.iter().all(|column| column.attribute != attribute)
            && let Some(column) = columns.iter_mut().find(|it| is_synonym(it.attribute))
        {
            *column = Column::new(column.position, attribute, false);
        }
    }
}

/// A column that gives an attribute.
struct Column<'t> {
    position: usize,
    attribute: &'t str,
    /// Whether its meaning calls for a number or a time.
    is_numeric: bool,
}

impl<'t> Column<'t> {
    /// `is_read` says whether the scenario mentions the column as it is written.
    fn new(position: usize, heading: &'t str, is_read: bool) -> Self {
        let attribute = match meaning(heading) {
            Some(name) if is_read && OPTIONAL.contains(&name) => heading,
            Some(name) => name,
            None => heading,
        };
        let is_known = meaning(attribute) == Some(attribute);
        Self {
            position,
            attribute,
            is_numeric: is_known && !is_read && ![TYPE_ATTRIBUTE, ONLY].contains(&attribute),
        }
    }

    /// The value in a cell; `None` if it has none, or an error.
    fn value(&self, table: &CsvTable, cell: &Cell, draft: &mut Draft) -> Option<Value> {
        if self.attribute == ONLY {
            // `1,2` are two names.
            return (!words::is_missing(&cell.text)).then(|| draft.text(&cell.text));
        }
        let text = table.with_decimal_point(&cell.text);
        let value = untyped::value(&text, draft)?;
        if value.as_text().is_none() || self.attribute == TYPE_ATTRIBUTE {
            return Some(value);
        }
        if untyped::is_infinite(&text) {
            return draft.infinite("node", self.attribute, &text);
        }
        if !self.is_numeric {
            return Some(value);
        }
        if words::is_missing(&text) {
            return None;
        }
        if text.contains(',') && text.replace(',', ".").parse::<f64>().is_ok() {
            let expected = "a number with a decimal point and without commas";
            draft.report(ParseError {
                field: format!("row[{}].{}", draft.rows.len(), self.attribute),
                ..ParseError::unexpected(cell.at, &quoted(&text), expected)
            });
            return None;
        }
        // Here, `+5` and `007` are no codes.
        Some(untyped::number(&text).unwrap_or(value))
    }
}

/// The attribute with a meaning that a column stands for, such as `max_length` for `Max length`.
fn meaning(column: &str) -> Option<&'static str> {
    let column = column.replace([' ', '-'], "_");
    let known = NUMBERS
        .into_iter()
        .chain(OPTIONAL)
        .chain([TYPE_ATTRIBUTE])
        .chain(ROBOT_ATTRIBUTES)
        .chain(TASK_ATTRIBUTES);
    let mut spellings = known.map(|name| (name, name)).chain(ALIASES);
    let (_, name) = spellings.find(|(spelling, _)| spelling.eq_ignore_ascii_case(&column))?;
    Some(name)
}
