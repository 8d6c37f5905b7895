//! Which attribute each column of a table of nodes gives, and in which unit.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::route::{ROBOT_ATTRIBUTES, TASK_ATTRIBUTES};
use huddle_problem::model::{TYPE_ATTRIBUTE, Value};
use itertools::Itertools;

use super::ids;
use crate::import::table::units::{self, Quantity, Unit};
use crate::import::table::{Cell, CsvTable, words};
use crate::import::{Draft, Options, ParseError, Role, untyped};
use crate::schema::overlay;

/// The column that lists the only container nodes that may take a request node.
pub const ONLY: &str = "only";

/// Columns of numbers, besides those that the model names.
const NUMBERS: [&str; 7] = [
    "speed",
    "latitude",
    "longitude",
    "end_latitude",
    "end_longitude",
    "to_latitude",
    "to_longitude",
];

/// Columns that name a node of a map, or a row of a matrix.
const PLACES: [&str; 3] = ["place", "end_place", "to_place"];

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
pub const ALIASES: [(&str, &str); 9] = [
    ("lat", "latitude"),
    ("lon", "longitude"),
    ("lng", "longitude"),
    ("end_lat", "end_latitude"),
    ("end_lon", "end_longitude"),
    ("end_lng", "end_longitude"),
    ("to_lat", "to_latitude"),
    ("to_lon", "to_longitude"),
    ("to_lng", "to_longitude"),
];

/// What routing tools call the columns of robots and tasks. Such a name counts only if the scenario
/// does not read it, and no other column has that meaning.
const SYNONYMS: [(&str, &[&str]); 8] = [
    ("x", &["start_x", "xcoord", "x_coord"]),
    ("y", &["start_y", "ycoord", "y_coord"]),
    ("z", &["start_z", "altitude"]),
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

/// A column that gives an attribute. One column of a table may give two: its own, and one with a
/// meaning.
pub struct Column<'t> {
    pub position: usize,
    pub attribute: &'t str,
    /// The unit from which its numbers are converted.
    unit: Option<&'static Unit>,
    /// Whether its meaning calls for a number or a time.
    is_numeric: bool,
}

/// The attributes that a table gives. `id` is the column with the names of its nodes.
pub fn find<'t>(
    table: &'t CsvTable,
    id: Option<usize>,
    options: &Options,
) -> Result<Vec<Column<'t>>, ParseError> {
    let mut columns = Vec::new();
    for (position, Cell { text, .. }) in table.header[..table.width()].iter().enumerate() {
        let is_read = options.mentioned.contains(&**text);
        let is_index = position == 0 && table.has_index();
        if is_index || Some(position) == id && (!is_read || ids::is_plain(text)) {
            continue;
        }
        let meant =
            meaning(text).filter(|name| !is_read || *name != text && !OPTIONAL.contains(name));
        columns.extend(meant.map(|name| Column::with_meaning(position, name, None)));
        if is_read || meant.is_none() {
            columns.push(Column::as_written(position, text));
        }
    }
    if options.has_routes {
        add_implied(table, &mut columns, options)?;
    }
    let names = columns.iter().map(|column| column.attribute);
    if let Some(twice) = names.duplicates().find(|name| meaning(name).is_some()) {
        let message = format!("two columns give the attribute {}", quoted(twice));
        return Err(ParseError::new(table.start(), message));
    }
    Ok(columns)
}

/// Gives their meaning to the columns with [`SYNONYMS`] or units, where nothing else has it.
fn add_implied(
    table: &CsvTable,
    columns: &mut Vec<Column>,
    options: &Options,
) -> Result<(), ParseError> {
    let heading = |column: &Column| &*table.header[column.position].text;
    let is_given = |attribute: &str| {
        options.overlaid.contains(attribute) || columns.iter().any(|it| it.attribute == attribute)
    };
    let mut candidates = Vec::new();
    for column in &*columns {
        if let Some((attribute, unit)) = implied(column.attribute)
            && !is_given(attribute)
            && (unit.is_some() || !options.mentioned.contains(column.attribute))
        {
            candidates.push(Column::with_meaning(column.position, attribute, unit));
        }
    }

    let key = |column: &Column, unit| overlay::copying(column.attribute, heading(column), unit);
    let section = if options.is_request {
        "request"
    } else {
        "container"
    };
    let refuse = |message, one, other| {
        let hint = format!("under `{section}.attributes`, write {one} or {other}");
        Err(ParseError::new(table.start(), message).with_hint(hint))
    };
    for (index, column) in candidates.iter().enumerate() {
        let mut later = candidates[index + 1..].iter();
        if let Some(other) = later.find(|other| other.attribute == column.attribute) {
            let [name, first, second] =
                [column.attribute, heading(column), heading(other)].map(quoted);
            let message = format!("{name} may be in the column {first} or in {second}");
            return refuse(message, key(column, None), key(other, None));
        }
        let headings = table.header.iter().map(|cell| &*cell.text);
        if let Some(maximum) = units::maximum_beside(heading(column), headings) {
            let message = units::minutes_or_minimum(heading(column), maximum);
            return refuse(message, key(column, Some("min")), key(column, Some("s")));
        }
    }

    for column in candidates {
        // Formulas see a column with a unit as it is written, so that one stays.
        let mut written = columns.iter_mut().filter(|_| column.unit.is_none());
        match written.find(|it| it.position == column.position) {
            Some(written) => *written = column,
            None => columns.push(column),
        }
    }
    Ok(())
}

impl<'t> Column<'t> {
    fn as_written(position: usize, heading: &'t str) -> Self {
        Self {
            position,
            attribute: heading,
            unit: None,
            is_numeric: false,
        }
    }

    fn with_meaning(position: usize, attribute: &'static str, unit: Option<&'static Unit>) -> Self {
        Self {
            position,
            attribute,
            unit,
            is_numeric: ![TYPE_ATTRIBUTE, ONLY].contains(&attribute)
                && !PLACES.contains(&attribute),
        }
    }

    /// What a scenario remembers of it.
    pub fn role(&self, table: &CsvTable) -> Role {
        Role {
            heading: table.header[self.position].text.to_string(),
            attribute: self.attribute.to_owned(),
            unit: self.unit,
        }
    }

    /// The value in a cell; `None` if it has none, or an error.
    pub fn value(&self, table: &CsvTable, cell: &Cell, draft: &mut Draft) -> Option<Value> {
        let value = self.written_value(table, cell, draft)?;
        match self.unit {
            Some(unit) => overlay::converted(self.attribute, &value, unit),
            None => Some(value),
        }
    }

    fn written_value(&self, table: &CsvTable, cell: &Cell, draft: &mut Draft) -> Option<Value> {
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
        let is_moment = ["earliest", "latest", "appears"].contains(&self.attribute);
        if let [b'0', b'0'..=b'9', b'0'..=b'5', b'0'..=b'9'] = text.as_bytes()
            && let Ok(number @ 1..) = text.parse::<u32>()
            && is_moment
            && self.unit.is_none()
        {
            let message = format!("{} may be a time of day, or a plain number", quoted(&text));
            let (hours, minutes) = text.split_at(2);
            let hint = format!("write all times like `{hours}:{minutes}`, or like `{number}`");
            draft.report(ParseError {
                field: format!("row[{}].{}", draft.rows.len(), self.attribute),
                ..ParseError::new(cell.at, message).with_hint(hint)
            });
            return None;
        }
        // Here, `+5` and `007` are no codes.
        Some(untyped::number(&text).unwrap_or(value))
    }
}

/// The attribute with a meaning that a column stands for, such as `max_length` for `Max length`.
pub fn meaning(column: &str) -> Option<&'static str> {
    let column = column.replace([' ', '-'], "_");
    let known = NUMBERS
        .into_iter()
        .chain(OPTIONAL)
        .chain(PLACES)
        .chain([TYPE_ATTRIBUTE])
        .chain(ROBOT_ATTRIBUTES)
        .chain(TASK_ATTRIBUTES);
    let mut spellings = known.map(|name| (name, name)).chain(ALIASES);
    let (_, name) = spellings.find(|(spelling, _)| spelling.eq_ignore_ascii_case(&column))?;
    Some(name)
}

/// The attribute of robots or tasks that a column stands for by a synonym, or by its name and a unit.
pub fn implied(column: &str) -> Option<(&'static str, Option<&'static Unit>)> {
    let by_synonym = |spelling: &str| {
        let mut all = SYNONYMS.iter();
        Some(all.find(|(_, synonyms)| synonyms.contains(&spelling))?.0)
    };
    if let Some(attribute) = by_synonym(&words::of(column).join("_")) {
        return Some((attribute, None));
    }
    let quantities = [Quantity::Time, Quantity::Length, Quantity::Speed];
    quantities.into_iter().find_map(|quantity| {
        let (stem, unit) = units::split(column, quantity)?;
        let attribute = meaning(&stem).or_else(|| by_synonym(&stem))?;
        (Quantity::of(attribute) == Some(quantity)).then_some((attribute, Some(unit)))
    })
}
