//! Users' text in the cells of tables.
//!
//! A spreadsheet takes a cell of CSV that begins with `=`, `+`, `-` or `@` for a formula. So all
//! CSV files have an apostrophe before such a text, as OWASP recommends against "CSV injection",
//! and readers remove it. Numbers are left alone, and Parquet has the exact text.
//!
//! A spreadsheet may split lines at `;` or at tabs. It then sees no quotes around Huddle's cells,
//! and begins a cell of its own within them. So each *part* of a cell is escaped: the text from
//! its start, and from behind each separator or line break.

use std::borrow::Cow;
use std::io::Write;

use itertools::Itertools;

use crate::FormatVersion;

/// The characters behind which some spreadsheet begins a cell.
const SEPARATORS: [char; 5] = [',', ';', '\t', '\r', '\n'];

/// The characters with which a formula can begin.
const FORMULA_SIGNS: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\n'];

/// The parts of a text, each with the separator at its end.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(SEPARATORS)
}

/// Whether a part would be a formula without the quotes, spaces and apostrophes at its start. Those
/// with apostrophes get one more, so that [`unescaped`] can tell them apart.
fn looks_like_formula(part: &str) -> bool {
    part.trim_start_matches(['\'', '"', ' '])
        .starts_with(FORMULA_SIGNS)
}

fn escaped(text: &str) -> Cow<'_, str> {
    if !parts(text).any(looks_like_formula) {
        return text.into();
    }
    let mut cell = String::new();
    for part in parts(text) {
        if looks_like_formula(part) {
            cell.push('\'');
        }
        cell.push_str(part);
    }
    cell.into()
}

/// The text that a cell of CSV stands for, in a folder of this format.
pub fn unescaped(cell: &str, version: FormatVersion) -> Cow<'_, str> {
    if version == FormatVersion::FIRST || !cell.contains('\'') {
        return cell.into();
    }
    if version == FormatVersion::SECOND {
        return unescaped_start(cell).into();
    }
    let texts = parts(cell).map(|part| match part.strip_prefix('\'') {
        Some(text) if looks_like_formula(text) => text,
        _ => part,
    });
    texts.collect::<String>().into()
}

/// The second format escapes only the start of a cell, and no formula behind a quote.
fn unescaped_start(cell: &str) -> &str {
    let is_formula = cell
        .trim_start_matches('\'')
        .trim_start_matches(' ')
        .starts_with(FORMULA_SIGNS);
    match cell.strip_prefix('\'') {
        Some(text) if is_formula => text,
        _ => cell,
    }
}

/// Writes a header or a row of CSV, none of whose cells is a formula.
pub(crate) fn write_record(
    table: &mut csv::Writer<impl Write>,
    cells: impl IntoIterator<Item = impl AsRef<str>>,
) -> csv::Result<()> {
    for (column, cell) in cells.into_iter().enumerate() {
        let text = cell.as_ref();
        // Where commas do not separate, a name such as `-3` in the first column and the cells
        // behind it would form one formula. No table has negative numbers there.
        if column > 0 && text.starts_with(['+', '-']) && text.parse().is_ok_and(f64::is_finite) {
            table.write_field(text)?;
        } else {
            table.write_field(escaped(text).as_bytes())?;
        }
    }
    table.write_record(None::<&[u8]>)
}

/// Several names in one cell, with spaces between them. A name that could not be told from its
/// neighbours is in double quotes, as in CSV.
///
/// ```
/// use huddle_record::text::name_list;
///
/// assert_eq!(name_list(["Graz", "St Pölten"]), r#"Graz "St Pölten""#);
/// ```
pub fn name_list<'n>(names: impl IntoIterator<Item = &'n str>) -> String {
    let quoted = |name: &'n str| -> Cow<'n, str> {
        if name.is_empty() || name.starts_with('"') || name.contains(char::is_whitespace) {
            format!("\"{}\"", name.replace('"', "\"\"")).into()
        } else {
            name.into()
        }
    };
    names.into_iter().map(quoted).join(" ")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Short texts of the characters that matter.
    const TEXTS: &str = "['\"=,; \t\n1a-]{0,6}";

    fn line(cells: &[impl AsRef<str>]) -> String {
        let mut table = csv::Writer::from_writer(Vec::new());
        write_record(&mut table, cells).unwrap();
        String::from_utf8(table.into_inner().unwrap()).unwrap()
    }

    fn split(text: &str, separator: u8) -> Vec<String> {
        let mut builder = csv::ReaderBuilder::new();
        builder
            .has_headers(false)
            .flexible(true)
            .delimiter(separator);
        let mut cells = Vec::new();
        for row in builder.from_reader(text.as_bytes()).into_records() {
            cells.extend(row.unwrap().iter().map(str::to_owned));
        }
        cells
    }

    #[test]
    fn formulas_get_an_apostrophe_and_numbers_do_not() {
        for text in ["=A1", "+a", "-1-1", "@b", " =1", "\t1", "-inf", "'=1"] {
            assert_eq!(line(&["0", text]), format!("0,'{text}\n"));
        }
        for text in ["-3", "-0.5", "+1e3", "a=1", "a;b", "'s-Hertogenbosch", ""] {
            assert_eq!(line(&["0", text]), format!("0,{text}\n"));
        }
        assert_eq!(line(&["0", "a;=1"]), "0,a;'=1\n");
    }

    #[test]
    fn earlier_formats_have_fewer_escapes() {
        assert_eq!(unescaped("'=1", FormatVersion::FIRST), "'=1");
        assert_eq!(unescaped("'=1;'=2", FormatVersion::SECOND), "=1;'=2");
        assert_eq!(unescaped("'\"=1", FormatVersion::SECOND), "'\"=1");
    }

    proptest! {
        #[test]
        fn every_text_reads_back(texts in prop::collection::vec(TEXTS, 2..4)) {
            let cells = split(&line(&texts), b',');
            let read = cells.iter().map(|cell| unescaped(cell, FormatVersion::CURRENT));
            prop_assert_eq!(read.collect_vec(), texts);
        }

        #[test]
        fn no_separator_reveals_a_formula(texts in prop::collection::vec(TEXTS, 2..4)) {
            for separator in *b",;\t" {
                for cell in split(&line(&texts).repeat(2), separator) {
                    let is_formula = cell.trim_start_matches(' ').starts_with(['=', '-']);
                    prop_assert!(!is_formula || cell.parse::<f64>().is_ok(), "{:?}", cell);
                }
            }
        }

        #[test]
        fn a_reader_of_csv_splits_a_list_into_its_names(
            names in prop::collection::vec("[a\"' \n]{0,3}", 1..4),
        ) {
            let list = name_list(names.iter().map(String::as_str));
            let mut reader = csv::ReaderBuilder::new().delimiter(b' ').from_reader(list.as_bytes());
            prop_assert_eq!(reader.headers().unwrap(), &names);
        }
    }
}
