//! The cells of CSV tables (RFC 4180): of edges, of jobs, and of recorded trajectories.
//!
//! The crate `csv` is not used here, since it says neither where cells start nor whether a quote is
//! closed.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::Regex;

use super::scanner::{NO_CLOSING_QUOTE, ParseError, Scanner};

/// A whole cell in quotes, within one line of a table with `|`.
static QUOTED_BETWEEN_BARS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"^"([^"\r\n]|"")*"([|\r\n]|$)"#).expect("the pattern is correct")
});

/// A value of a row.
pub(crate) struct Cell<'t> {
    /// The byte at which it starts.
    pub at: usize,
    /// Without quotes, and without spaces around it.
    pub text: Cow<'t, str>,
    /// Whether it begins with a quote that nothing closes.
    is_open: bool,
}

/// The rows of a table, without empty lines.
pub(crate) fn rows(text: &str) -> impl Iterator<Item = Vec<Cell<'_>>> {
    rows_by(
        separator(text),
        text,
        text.len() - text.trim_start_matches('\u{feff}').len(),
    )
}

/// What divides the first row most often: `,`, a tab, `|` or `;`.
pub(crate) fn separator(text: &str) -> &'static str {
    let text = text.trim_start_matches('\u{feff}');
    let columns = |separator: &&str| {
        rows_by(separator, text, 0)
            .next()
            .map(|header| header.len())
    };
    [";", "|", "\t", ","]
        .into_iter()
        .max_by_key(columns)
        .unwrap_or(",")
}

/// Whether a row says anything. A spreadsheet writes an empty one as `;;`.
pub(crate) fn has_values(cells: &[Cell]) -> bool {
    cells
        .iter()
        .any(|cell| cell.is_open || !cell.text.is_empty())
}

/// The rows with a given separator, from a byte on.
pub(crate) fn rows_by<'t>(
    separator: &'t str,
    text: &'t str,
    at: usize,
) -> impl Iterator<Item = Vec<Cell<'t>>> {
    let mut scanner = Scanner { text, at };
    std::iter::from_fn(move || row(&mut scanner, separator))
}

/// Refuses a row that has swallowed the lines after a stray quote.
pub(crate) fn check_closed(cells: &[Cell]) -> Result<(), ParseError> {
    cells
        .iter()
        .find(|cell| cell.is_open)
        .map_or(Ok(()), |cell| {
            Err(ParseError::new(cell.at, NO_CLOSING_QUOTE))
        })
}

/// The next row that is not an empty line.
fn row<'t>(scanner: &mut Scanner<'t>, separator: &str) -> Option<Vec<Cell<'t>>> {
    let is_line_break = |character| matches!(character, '\r' | '\n');
    scanner.take_while(is_line_break);
    let mut cells = Vec::new();
    while (cells.is_empty() && !scanner.rest().is_empty()) || scanner.take(separator) {
        let at = scanner.at;
        let mut text = Cow::Borrowed("");
        scanner.take_while(|character| character == ' ');
        // Slurm quotes nothing, and names of jobs can hold anything. Other tools that write `|`
        // quote whole cells.
        let may_be_quoted = separator != "|"
            || scanner.rest().starts_with('"') && QUOTED_BETWEEN_BARS.is_match(scanner.rest());
        let is_quoted = may_be_quoted && scanner.take("\"");
        if is_quoted {
            text += scanner.take_while(|character| character != '"');
            while scanner.take("\"\"") {
                text = text + "\"" + scanner.take_while(|character| character != '"');
            }
        }
        let is_closed = !is_quoted || scanner.take("\"");
        let rest = scanner
            .take_while(|character| !is_line_break(character) && !separator.starts_with(character));
        // A stray quote seems to be closed by one that opens a cell of a later row.
        let is_open = !is_closed || (text.contains(is_line_break) && !rest.trim().is_empty());
        text += rest;
        if text.trim().len() < text.len() {
            text = text.trim().to_owned().into();
        }
        cells.push(Cell { at, text, is_open });
    }
    (!cells.is_empty()).then_some(cells)
}
