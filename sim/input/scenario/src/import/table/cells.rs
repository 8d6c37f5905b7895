//! The cells of a row of CSV (RFC 4180).
//!
//! The crate `csv` is not used here, since it says neither where cells start nor whether a quote is
//! closed.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::Regex;

use crate::import::draft::MAX_KEYS;
use crate::import::scanner::{NO_CLOSING_QUOTE, ParseError, Scanner};

/// A whole cell in quotes, within one line of a table with `|`.
static QUOTED_BETWEEN_BARS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"^"([^"\r\n]|"")*"([|\r\n]|$)"#).expect("the pattern is correct")
});

/// A value of a row.
#[derive(Clone)]
pub struct Cell<'t> {
    /// The byte at which it starts.
    pub at: usize,
    /// Without quotes, and without spaces around it.
    pub text: Cow<'t, str>,
    flaw: Option<Flaw>,
}

/// Why a row cannot be read from a cell on.
#[derive(Clone, Copy)]
enum Flaw {
    /// The cell begins with a quote that nothing closes.
    OpenQuote,
    /// The row has more than [`MAX_KEYS`] cells, and the rest are left out.
    TooManyCells,
}

impl Cell<'_> {
    /// A name that the table leaves out, for what begins at a byte.
    pub fn implied(at: usize, text: String) -> Self {
        Self {
            at,
            text: text.into(),
            flaw: None,
        }
    }
}

/// Whether a row says anything. A spreadsheet writes an empty one as `;;`.
pub fn has_values(cells: &[Cell]) -> bool {
    cells
        .iter()
        .any(|cell| cell.flaw.is_some() || !cell.text.is_empty())
}

/// Refuses a row that does not end where it should: it has swallowed the lines after a stray quote,
/// or has too many cells.
pub fn check_closed(cells: &[Cell]) -> Result<(), ParseError> {
    match cells.iter().find_map(|cell| Some((cell.at, cell.flaw?))) {
        Some((at, Flaw::OpenQuote)) => Err(ParseError::new(at, NO_CLOSING_QUOTE)),
        Some((at, Flaw::TooManyCells)) => Err(ParseError::new(
            at,
            format!("too many cells in a row: the limit is {MAX_KEYS}"),
        )),
        None => Ok(()),
    }
}

/// The next row that is not an empty line. It is expected to have `width` cells. The separator is
/// one byte.
pub(super) fn row<'t>(
    scanner: &mut Scanner<'t>,
    separator: &str,
    width: usize,
) -> Option<Vec<Cell<'t>>> {
    scanner.take_while(is_line_break);
    if scanner.rest().is_empty() {
        return None;
    }
    let separator = separator.as_bytes()[0];
    // A file of short rows under a long header must not allocate for the whole header each time.
    let mut cells: Vec<Cell> = Vec::with_capacity(width.min(64));
    loop {
        if cells.len() == MAX_KEYS {
            cells[MAX_KEYS - 1].flaw = Some(Flaw::TooManyCells);
            // The rest is not split. With `\n` as the separator, it is one cell.
            rest_of_cell(scanner, b'\n');
            return Some(cells);
        }
        cells.push(cell(scanner, separator));
        if scanner.text.as_bytes().get(scanner.at) != Some(&separator) {
            return Some(cells);
        }
        scanner.at += 1;
    }
}

fn cell<'t>(scanner: &mut Scanner<'t>, separator: u8) -> Cell<'t> {
    let at = scanner.at;
    scanner.take_while(|character| character == ' ');
    // Slurm quotes nothing, and names of jobs can hold anything. Other tools that write `|` quote
    // whole cells.
    let is_quoted = scanner.rest().starts_with('"')
        && (separator != b'|' || QUOTED_BETWEEN_BARS.is_match(scanner.rest()));
    if !is_quoted {
        return Cell {
            at,
            text: rest_of_cell(scanner, separator).trim().into(),
            flaw: None,
        };
    }

    scanner.take("\"");
    let mut text = Cow::Borrowed(scanner.take_while(|character| character != '"'));
    while scanner.take("\"\"") {
        text = text + "\"" + scanner.take_while(|character| character != '"');
    }
    let is_closed = scanner.take("\"");
    let rest = rest_of_cell(scanner, separator);
    // A stray quote seems to be closed by one that opens a cell of a later row.
    let is_open = !is_closed || (text.contains(is_line_break) && !rest.trim().is_empty());
    text += rest;
    if text.trim().len() < text.len() {
        text = text.trim().to_owned().into();
    }
    Cell {
        at,
        text,
        flaw: is_open.then_some(Flaw::OpenQuote),
    }
}

fn rest_of_cell<'t>(scanner: &mut Scanner<'t>, separator: u8) -> &'t str {
    let rest = scanner.rest();
    let ends_cell = |byte| byte == separator || byte == b'\n' || byte == b'\r';
    scanner.advance(rest.bytes().position(ends_cell).unwrap_or(rest.len()))
}

fn is_line_break(character: char) -> bool {
    matches!(character, '\r' | '\n')
}
