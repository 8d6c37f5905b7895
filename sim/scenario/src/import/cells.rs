//! The cells of CSV tables (RFC 4180): of edges, of jobs, and of recorded trajectories.
//!
//! The crate `csv` is not used here, since it says neither where cells start nor whether a quote is
//! closed.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::sync::LazyLock;

use huddle_problem::diagnostic::quoted;
use itertools::iproduct;
use regex::Regex;

use super::scanner::{NO_CLOSING_QUOTE, ParseError, Scanner};

/// A whole cell in quotes, within one line of a table with `|`.
static QUOTED_BETWEEN_BARS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"^"([^"\r\n]|"")*"([|\r\n]|$)"#).expect("the pattern is correct")
});

/// A number such as `1.200`, which is 1200 in many languages.
static THOUSANDS: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"^-?[1-9][0-9]{0,2}\.[0-9]{3}$").expect("the pattern is correct"));

/// A value of a row.
pub struct Cell<'t> {
    /// The byte at which it starts.
    pub at: usize,
    /// Without quotes, and without spaces around it.
    pub text: Cow<'t, str>,
    /// Whether it begins with a quote that nothing closes.
    is_open: bool,
}

/// The header is searched for among so many lines that are not empty.
const MAX_TITLE_LINES: usize = 30;

/// A table whose header has been found.
pub struct CsvTable<'t> {
    /// The names of the columns.
    pub header: Vec<Cell<'t>>,
    /// What stands between cells.
    pub separator: &'t str,
    text: &'t str,
    /// The byte after the header.
    body: usize,
}

impl<'t> CsvTable<'t> {
    /// Finds the header: the first line that has the most of the `wanted` columns, in any case.
    /// What stands above it is a title. The separator is that of Excel's line `sep=;`, or else
    /// `,`, a tab, `|` or `;`: whichever gives these columns, or the most.
    pub fn new(text: &'t str, wanted: &[&str]) -> Self {
        let mut lines = text
            .split_inclusive(['\n', '\r'])
            .scan(0, |end, line| {
                *end += line.len();
                Some((*end - line.len(), line))
            })
            .filter(|(_, line)| !line.trim().is_empty())
            .peekable();
        let declared = lines.peek().and_then(|(_, line)| declared_separator(line));
        let separators = match declared {
            Some(separator) => {
                lines.next();
                vec![separator]
            }
            None => vec![",", "\t", "|", ";"],
        };
        let starts = lines.take(MAX_TITLE_LINES).map(|(start, _)| start);
        let candidates = iproduct!(starts, separators)
            .map(|(start, separator)| (start, Self::at(text, start, separator)));
        let best = candidates.min_by_key(|(start, table)| {
            let found = wanted.iter().filter(|name| table.column(name).is_some());
            (Reverse(found.count()), *start, Reverse(table.header.len()))
        });
        best.map_or_else(|| Self::at(text, text.len(), ","), |(_, table)| table)
    }

    /// The table whose header starts at a byte.
    fn at(text: &'t str, start: usize, separator: &'t str) -> Self {
        let mut scanner = Scanner { text, at: start };
        Self {
            header: row(&mut scanner, separator).unwrap_or_default(),
            separator,
            text,
            body: scanner.at,
        }
    }

    /// The byte at which the header starts.
    pub fn start(&self) -> usize {
        self.header.first().map_or(0, |cell| cell.at)
    }

    /// The position of the first column of a name, in any case.
    pub fn column(&self, name: &str) -> Option<usize> {
        let mut names = self.header.iter();
        names.position(|cell| cell.text.eq_ignore_ascii_case(name))
    }

    /// The rows below the header, without empty lines, and without the copies of the header that
    /// files have if several were joined.
    pub fn rows(&self) -> impl Iterator<Item = Vec<Cell<'t>>> {
        let mut scanner = Scanner {
            text: self.text,
            at: self.body,
        };
        // Each of the files may begin with a byte order mark.
        let is_name = |(cell, name): (&Cell, &Cell)| {
            let text = cell.text.trim_start_matches('\u{feff}').trim_matches('"');
            text.eq_ignore_ascii_case(&name.text)
        };
        let is_header = move |cells: &[Cell]| {
            cells.len() == self.header.len() && cells.iter().zip(&self.header).all(is_name)
        };
        std::iter::from_fn(move || row(&mut scanner, self.separator))
            .filter(move |cells| !is_header(cells))
    }

    /// Refuses a number such as `1.200` in these columns of a table with `;`. Spreadsheets write
    /// that separator where the comma is the decimal mark and a point separates thousands. Another
    /// number, such as `0.5`, can show that the point is the decimal mark.
    pub fn check_decimal_mark(&self, columns: &[usize]) -> Result<(), ParseError> {
        if self.separator != ";" {
            return Ok(());
        }
        let mut ambiguous = None;
        for row in self.rows() {
            for cell in columns.iter().filter_map(|column| row.get(*column)) {
                if THOUSANDS.is_match(&cell.text) {
                    ambiguous.get_or_insert_with(|| (cell.at, quoted(&cell.text)));
                } else if cell.text.contains('.') && cell.text.parse::<f64>().is_ok() {
                    return Ok(());
                }
            }
        }
        let Some((at, number)) = ambiguous else {
            return Ok(());
        };
        let message =
            format!("in a table with `;`, the point in {number} may be a thousands separator");
        let hint = "remove it; if it is a decimal point, add a 0 to this number";
        Err(ParseError::new(at, message).with_hint(hint))
    }
}

/// The separator of a line such as `sep=;`. A spreadsheet may have saved it again as a row.
fn declared_separator(line: &str) -> Option<&str> {
    let rest = line.trim_start_matches('"').strip_prefix("sep=")?;
    rest.get(..1).filter(|it| !["\r", "\n", "\""].contains(it))
}

/// Whether a row says anything. A spreadsheet writes an empty one as `;;`.
pub fn has_values(cells: &[Cell]) -> bool {
    cells
        .iter()
        .any(|cell| cell.is_open || !cell.text.is_empty())
}

/// Refuses a row that has swallowed the lines after a stray quote.
pub fn check_closed(cells: &[Cell]) -> Result<(), ParseError> {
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
        scanner.take_while(|character| character == ' ' && separator != " ");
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
