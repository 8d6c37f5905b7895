//! Finds the header of a table, and its separator. What stands above the header is a title.

use std::cmp::Reverse;

use itertools::{Itertools, iproduct};

use super::{Cell, CsvTable, has_values, is_number, is_word};

/// The header is searched for among this many lines that are not empty.
const MAX_TITLE_LINES: usize = 30;

/// The first lines of a text.
struct Top<'t> {
    /// The byte at which each starts.
    starts: Vec<usize>,
    /// That of Excel's line `sep=;`, or else the usual ones.
    separators: Vec<&'t str>,
}

impl<'t> Top<'t> {
    fn of(text: &'t str) -> Self {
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
        Self {
            starts: starts.collect(),
            separators,
        }
    }

    /// Each of the lines with values as the header of a table.
    fn candidates(&self, text: &'t str, separator: &'t str) -> Vec<CsvTable<'t>> {
        let starts = self.starts.iter();
        let tables = starts.map(|start| CsvTable::at(text, *start, separator));
        tables.filter(|table| has_values(&table.header)).collect()
    }
}

/// The separator of a line such as `sep=;`. A spreadsheet may have saved it again as a row.
fn declared_separator(line: &str) -> Option<&str> {
    let rest = line.trim_start_matches('"').strip_prefix("sep=")?;
    rest.get(..1).filter(|it| !["\r", "\n", "\""].contains(it))
}

/// The table whose header has the most known columns; `None` if no line has one.
pub fn by_columns<'t>(text: &'t str, is_known: impl Fn(&str) -> bool) -> Option<CsvTable<'t>> {
    let Top { starts, separators } = Top::of(text);
    let known = |table: &CsvTable| {
        let names = table.header.iter().filter(|cell| is_known(&cell.text));
        names.unique_by(|cell| cell.text.to_lowercase()).count()
    };
    let candidates = iproduct!(starts, separators)
        .map(|(start, separator)| CsvTable::at(text, start, separator));
    let best = candidates.min_by_key(|table| {
        // A title may be a single word that is also the name of a column.
        let is_single = table.width < 2;
        let cells = table.header.len();
        (
            Reverse(known(table)),
            is_single,
            table.start(),
            Reverse(cells),
        )
    });
    best.filter(|table| known(table) > 0)
}

/// The table whose header is the first line that fills all columns.
pub fn by_shape(text: &str) -> CsvTable<'_> {
    let top = Top::of(text);
    // Of several that fit, the last counts: commas may be decimal marks.
    let by_separator = top.separators.iter().map(|it| top.candidates(text, it));
    let mut lines = by_separator
        .max_by_key(|lines| longest_block(lines))
        .unwrap_or_default();
    if longest_block(&lines) == 0 {
        // NumPy and R separate cells by spaces. NumPy writes comments above them, and R begins each
        // row with its name, usually in quotes.
        let mut spaced = top.candidates(text, " ");
        spaced.retain(|line| line.header[0].text != "#");
        let is_row = |line: &CsvTable| {
            // A single column may have names such as `van 1`.
            let names = usize::from(line.width > 2);
            let has_numbers = line.header[names..].iter().all(|cell| !is_word(&cell.text));
            has_numbers || line.width > 1 && text[line.start()..].starts_with('"')
        };
        if spaced.last().is_some_and(is_row) {
            lines = spaced;
        }
    }
    if lines.is_empty() {
        return CsvTable::at(text, text.len(), ",");
    }
    let header = header_among(&lines);
    lines.swap_remove(header)
}

/// The most lines in a row that have the same number of cells, and more than one.
fn longest_block(lines: &[CsvTable]) -> usize {
    let blocks = lines.chunk_by(|one, other| one.header.len() == other.header.len());
    let split = blocks.filter(|block| block[0].header.len() > 1);
    split.map(<[_]>::len).max().unwrap_or(0)
}

/// The position of the header among the first lines, of which there is at least one.
fn header_among(lines: &[CsvTable]) -> usize {
    let width = lines.iter().map(|line| line.width).max().unwrap_or(0);
    let is_filled = |cell: &Cell| !cell.text.is_empty();
    let is_full =
        |line: &CsvTable| line.width == width && line.header[..width].iter().skip(1).all(is_filled);
    let has_numbers = |line: &CsvTable| line.header.iter().any(|cell| is_number(&cell.text));
    let mut header = lines.iter().position(is_full).unwrap_or(lines.len() - 1);

    // A title with commas can fill all columns, too. A gap parts it from the names.
    while let [line, next, ..] = &lines[header..]
        && is_full(next)
        && !has_numbers(next)
        && (is_followed_by_gap(line, next) || line.header[0].text.starts_with('#'))
    {
        header += 1;
    }
    // A row with gaps, or a header with too few names, must not be skipped as a title.
    while header > 0 && has_numbers(&lines[header]) {
        let above = &lines[header - 1];
        let is_single = above.header.iter().skip(1).all(|cell| !is_filled(cell));
        let is_title = if is_single {
            width > 1 && !has_numbers(above)
        } else {
            let has_words = above.header[1..].iter().any(|cell| is_word(&cell.text));
            is_followed_by_gap(above, &lines[header]) && (has_words || lines[header].has_index())
        };
        if is_title {
            break;
        }
        header -= 1;
    }
    header
}

/// Whether an empty row stands between two lines.
fn is_followed_by_gap(line: &CsvTable, next: &CsvTable) -> bool {
    let between = line.text.get(line.body..next.start()).unwrap_or_default();
    between.matches('\n').count() > 1
}
