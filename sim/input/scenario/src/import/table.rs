//! The reader of all tables: of jobs, traces, scores, nodes and edges.
//!
//! ```text
//! text ──▶ header (title, separator) ──▶ rows of cells ──▶ records (closed, full, no totals)
//! ```
//!
//! It knows how people and their tools save a table. What the columns mean is left to its users.

mod cells;
mod header;
pub mod totals;
pub mod units;
mod wording;
pub mod words;

use std::borrow::Cow;
use std::sync::LazyLock;

use huddle_problem::diagnostic::quoted;
use huddle_problem::wording::counted;
use itertools::Itertools;
use regex::Regex;
use rustc_hash::FxHashSet;

use super::scanner::{ParseError, Scanner, locator};
pub use cells::{Cell, check_closed, has_values};
pub use wording::{listed, role_in};

/// A number such as `1.200` or `1,200`, either of which is 1200 in some languages.
static THOUSANDS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^-?[1-9][0-9]{0,2}[.,][0-9]{3}$").expect("the pattern is correct")
});

/// This many rows at the end of a table may sum it up: a total, a mean, and the extremes.
pub(super) const MAX_SUMMARY_ROWS: usize = 4;

/// A table whose header has been found.
pub struct CsvTable<'t> {
    /// The names of the columns.
    pub header: Vec<Cell<'t>>,
    /// What stands between cells.
    pub separator: &'t str,
    text: &'t str,
    /// The byte at which the rows begin.
    body: usize,
    /// The number of columns, without those at the end that have no name.
    width: usize,
    /// The number of empty columns to the left of the table.
    margin: usize,
}

impl<'t> CsvTable<'t> {
    /// The table whose header is the first line with the most of the `wanted` columns, in any case.
    pub fn new(text: &'t str, wanted: &[&str]) -> Self {
        Self::with_columns(text, |name| {
            wanted.iter().any(|it| it.eq_ignore_ascii_case(name))
        })
    }

    /// The same for any columns that are known. If no line has one, the shape of the table decides.
    pub fn with_columns(text: &'t str, is_known: impl Fn(&str) -> bool) -> Self {
        let table = header::by_columns(text, is_known);
        table.map_or_else(|| Self::by_shape(text), Self::with_implied_index)
    }

    /// The table whose columns may have any names.
    pub fn by_shape(text: &'t str) -> Self {
        header::by_shape(text).with_implied_index()
    }

    /// The same table with an empty name for its index, if R's `write.table` has left that out. R
    /// quotes names or separates by spaces. With commas, a surplus cell may be a decimal fraction.
    fn with_implied_index(mut self) -> Self {
        let is_quoted = |cell: &Cell| self.text[cell.at..].starts_with('"');
        let is_indexed = |row: Vec<Cell>| {
            row.len() == self.width + 1
                && has_values(&row[self.width..])
                && (self.separator == " " || is_quoted(&row[0]))
        };
        if self.separator != ","
            && self.width > 0
            && !self.has_index()
            && self.rows().next().is_some_and(is_indexed)
        {
            let index = Cell::implied(self.start(), String::new());
            self.header.insert(0, index);
            self.width += 1;
        }
        self
    }

    /// The table whose header starts at a byte.
    fn at(text: &'t str, start: usize, separator: &'t str) -> Self {
        let mut scanner = Scanner { text, at: start };
        let header = cells::row(&mut scanner, separator, 0).unwrap_or_default();
        // A spreadsheet also writes columns that were once in use.
        let last = header.iter().rposition(|cell| !cell.text.is_empty());
        Self {
            width: last.map_or(0, |last| last + 1),
            header,
            separator,
            text,
            body: scanner.at,
            margin: 0,
        }
    }

    /// The same table if what was taken for its header is its first row.
    pub fn without_header(self) -> Self {
        Self {
            body: self.start(),
            width: self.header.len(),
            header: Vec::new(),
            ..self
        }
    }

    /// The same table without the empty columns to its left, as in a sheet that begins at B2. One
    /// directly before numbers stays, since it may be an index without names.
    pub fn without_margin(mut self) -> Self {
        let is_empty = |cell: &Cell| cell.text.is_empty();
        let indent = |row: &[Cell]| row.iter().take_while(|cell| is_empty(cell)).count();
        let Some(first) = self.rows().find(|row| has_values(row)) else {
            return self;
        };
        let margin = indent(&first).min(indent(&self.header));
        if margin > 0
            && margin < self.width
            && is_word(&first[margin].text)
            && self.rows().all(|row| row.iter().take(margin).all(is_empty))
        {
            self.header.drain(..margin);
            self.width -= margin;
            self.margin = margin;
        }
        self
    }

    /// The byte at which the header starts.
    pub fn start(&self) -> usize {
        self.header.first().map_or(0, |cell| cell.at)
    }

    /// The number of the line that has a byte, from 1.
    pub fn line_of(&self, at: usize) -> usize {
        locator(self.text)(at).line
    }

    /// The number of columns that are in use.
    pub fn width(&self) -> usize {
        self.width
    }

    /// The position of the first column of a name, in any case.
    pub fn column(&self, name: &str) -> Option<usize> {
        let mut names = self.header.iter();
        names.position(|cell| cell.text.eq_ignore_ascii_case(name))
    }

    /// The position of the only column of a name. Its case counts only among several.
    pub fn required_column(&self, name: &str) -> Result<usize, ParseError> {
        let names = self.header.iter().map(|cell| &*cell.text);
        let mut found = names.clone().positions(|it| it == name).collect_vec();
        if found.is_empty() {
            found.extend(self.column(name));
        }
        let (problem, hint) = match found[..] {
            [column] => return Ok(column),
            [] => (
                "no column".to_owned(),
                format!("it has {}", names.map(quoted).join(", ")),
            ),
            _ => (
                format!("{} columns named", found.len()),
                "give the columns distinct names".to_owned(),
            ),
        };
        let message = format!("the table has {problem} {}", quoted(name));
        Err(ParseError::new(self.start(), message).with_hint(hint))
    }

    /// Whether the first column is an index without a name, as pandas and R write it.
    pub fn has_index(&self) -> bool {
        let first = self.header.first();
        first.is_some_and(|cell| matches!(&*cell.text, "" | "Unnamed: 0"))
    }

    /// An error for each column after the index that has no name, or that of an earlier one.
    pub fn misnamed_columns(&self) -> Vec<ParseError> {
        let mut seen = FxHashSet::default();
        let mut errors = Vec::new();
        let columns = (1..).zip(self.header.iter().take(self.width));
        for (number, Cell { at, text, .. }) in columns.skip(usize::from(self.has_index())) {
            if text.is_empty() {
                let error = ParseError::new(*at, format!("column {number} has no name"));
                errors.push(error.with_hint("give it a name, or leave it out"));
            } else if !seen.insert(text) {
                let message = format!("duplicate column {}", quoted(text));
                errors.push(ParseError::new(*at, message));
            }
        }
        errors
    }

    /// The rows below the header, without empty lines, and without the copies of the header that
    /// files have if several were joined.
    pub fn rows(&self) -> impl Iterator<Item = Vec<Cell<'t>>> {
        self.rows_from(self.body)
    }

    /// The row that begins at a byte, which must be that of a first cell.
    pub(super) fn row_at(&self, at: usize) -> Vec<Cell<'t>> {
        let mut scanner = Scanner {
            text: self.text,
            at,
        };
        cells::row(&mut scanner, self.separator, self.width).unwrap_or_default()
    }

    fn rows_from(&self, at: usize) -> impl Iterator<Item = Vec<Cell<'t>>> {
        let mut scanner = Scanner {
            text: self.text,
            at,
        };
        // Each of the files may begin with a byte order mark.
        let is_name = |(cell, name): (&Cell, &Cell)| {
            let text = cell.text.trim_start_matches('\u{feff}').trim_matches('"');
            text.eq_ignore_ascii_case(&name.text)
        };
        // Under a header of numbers, a row may have the same ones.
        let is_repeatable = self.header.iter().any(|cell| is_word(&cell.text));
        let is_header = move |cells: &[Cell]| {
            is_repeatable
                && cells.len() == self.header.len()
                && cells.iter().zip(&self.header).all(is_name)
        };
        let next_row = move || {
            let mut row = cells::row(&mut scanner, self.separator, self.width)?;
            row.drain(..self.margin.min(row.len() - 1));
            Some(row)
        };
        std::iter::from_fn(next_row).filter(move |cells| !is_header(cells))
    }

    /// The rows that have values, each with a cell for each column, or what is wrong with it.
    pub fn records(&self) -> impl Iterator<Item = Result<Vec<Cell<'t>>, ParseError>> {
        self.rows().filter(|row| has_values(row)).map(|row| {
            self.check_cells(&row)?;
            self.check_no_total(&row)?;
            Ok(row)
        })
    }

    /// Refuses a row with a stray quote, or with too few or too many cells.
    pub fn check_cells(&self, row: &[Cell]) -> Result<(), ParseError> {
        check_closed(row)?;
        if row.len() >= self.width && !has_values(&row[self.width..]) {
            return Ok(());
        }
        let message = format!(
            "the row has {}, but there are {}",
            counted(row.len() as u64, "cell"),
            counted(self.width as u64, "column")
        );
        Err(ParseError::new(row[0].at, message))
    }

    /// Refuses one of the last rows if a spreadsheet has added up the others in it.
    pub fn check_no_total(&self, row: &[Cell]) -> Result<(), ParseError> {
        let Some(label) = row.iter().find(|cell| !cell.text.is_empty()) else {
            return Ok(());
        };
        if !words::is_total(&label.text) {
            return Ok(());
        }
        let mut rest = self.rows_from(row[0].at).filter(|row| has_values(row));
        if rest.nth(MAX_SUMMARY_ROWS).is_some() {
            return Ok(());
        }
        Err(totals::refusal("row", label).with_hint("remove it; if it is no sum, rename it"))
    }

    /// The finite number in a cell, if it has one.
    pub fn number(&self, cell: &Cell) -> Option<f64> {
        let number = self.with_decimal_point(&cell.text).parse::<f64>().ok();
        number.filter(|number| number.is_finite())
    }

    /// The text of a cell, with a point for the decimal comma of a number. Spreadsheets separate
    /// cells by `;` where the comma is the decimal mark.
    pub fn with_decimal_point<'c>(&self, text: &'c str) -> Cow<'c, str> {
        if self.separator == ";" && text.contains(',') {
            let number = text.replace(',', ".");
            if number.parse::<f64>().is_ok() {
                return number.into();
            }
        }
        text.into()
    }

    /// Refuses a number in these columns of a table with `;` whose mark may separate thousands:
    /// `1.200`, unless a number such as `0.5` shows that the point is the decimal mark, and `1,200`
    /// if one does.
    pub fn check_decimal_mark(&self, columns: &[usize]) -> Result<(), ParseError> {
        if self.separator != ";" || !self.text[self.body..].contains('.') {
            return Ok(());
        }
        let has_commas = self.text[self.body..].contains(',');
        let mut with_point = None;
        let mut with_comma = None;
        let mut has_decimal_point = false;
        for row in self.rows() {
            for cell in columns.iter().filter_map(|column| row.get(*column)) {
                let has_point = cell.text.contains('.');
                if THOUSANDS.is_match(&cell.text) {
                    let first = if has_point {
                        &mut with_point
                    } else {
                        &mut with_comma
                    };
                    first.get_or_insert_with(|| (cell.at, quoted(&cell.text)));
                } else if has_point && cell.text.parse::<f64>().is_ok() {
                    has_decimal_point = true;
                }
            }
            if has_decimal_point && !has_commas {
                break;
            }
        }
        let (mark, ambiguous) = if has_decimal_point {
            ("comma", with_comma)
        } else {
            ("point", with_point)
        };
        let Some((at, number)) = ambiguous else {
            return Ok(());
        };
        let message =
            format!("in a table with `;`, the {mark} in {number} may be a thousands separator");
        let hint = format!("remove it; if it is a decimal {mark}, add a 0 to this number");
        Err(ParseError::new(at, message).with_hint(hint))
    }
}

/// Whether a cell has a number, with either decimal mark.
fn is_number(text: &str) -> bool {
    text.replace(',', ".").parse::<f64>().is_ok()
}

/// Whether a cell has a value that is no number.
fn is_word(text: &str) -> bool {
    !is_number(text) && !words::is_missing(text)
}
