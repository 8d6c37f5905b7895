//! Tables that would pass for a matrix, but may be something else.

use huddle_problem::diagnostic::quoted;
use itertools::Itertools;

use super::{Line, not_square};
use crate::import::scanner::ParseError;
use crate::import::table::{Cell, CsvTable, words};

const STARTS: [&str; 5] = ["from", "source", "src", "origin", "start"];
const ENDS: [&str; 6] = ["to", "target", "dst", "destination", "dest", "end"];

/// A hint spells out this many names.
const MAX_NAMES: usize = 12;

/// Refuses a table with a row for each trip, such as `from,to,time`.
pub fn check_no_list(table: &CsvTable) -> Result<(), ParseError> {
    let begins_with = |cell: &Cell, wanted: &[&str]| {
        let words = words::of(&cell.text);
        words.first().is_some_and(|word| wanted.contains(&&**word))
    };
    let mut triples = table.header[..table.width()].iter().tuple_windows();
    let Some((from, to, value)) =
        triples.find(|(from, to, _)| begins_with(from, &STARTS) && begins_with(to, &ENDS))
    else {
        return Ok(());
    };
    // Two places of a matrix may have such names.
    if table.rows().any(|row| row[0].text == to.text) {
        return Ok(());
    }
    let message = format!(
        "with the columns {} and {}, this is a list of trips, and no matrix",
        quoted(&from.text),
        quoted(&to.text)
    );
    let hint = format!(
        "for shortest paths over these trips, call the columns `from,to,length`, and write `map: \
         {{file: FILE, directed: true}}`; for a matrix, save pandas' `table.pivot(index={:?}, \
         columns={:?}, values={:?})`",
        from.text, to.text, value.text
    );
    Err(ParseError::new(from.at, message).with_hint(hint))
}

/// Refuses a table of numbers whose first line, `top`, or whose first column may have names. The
/// cells of that line are empty beyond its `width`.
pub fn check_no_names(top: &[Cell], width: usize, lines: &[Line]) -> Result<(), ParseError> {
    let above = top[..width].iter().map(|cell| &*cell.text).collect_vec();
    let firsts = lines.iter().map(|line| &*line.first.text);
    let before = above[..1].iter().copied().chain(firsts).collect_vec();
    let (at, rows, columns) = (top[0].at, before.len(), above.len());
    let hint = if rows == columns + 1 && top.len() < rows && may_be_names(&above) {
        format!(
            "if the first line has names, make it `place,{}`, and begin each row with its name",
            header(&above)
        )
    } else if columns == rows + 1 && may_be_names(&before) {
        format!(
            "if the first column has names, write the line `place,{}` above it",
            header(&before)
        )
    } else if above == before && may_be_names(&above[1..]) && count_below(&above[1..], rows) >= 2 {
        // Every symmetric matrix begins alike in both directions. But only names that are also
        // numbers of rows would lead to a wrong trip, and not to an unknown `place`.
        let numbers = (0..rows).map(|row| row.to_string()).collect_vec();
        let hint = format!(
            "write `place` into the first cell if they are names, and else the line `{}` above them",
            header(&numbers)
        );
        return Err(ParseError::new(at, super::NAMES_OR_TRIPS).with_hint(hint));
    } else {
        return Ok(());
    };
    Err(not_square(at, rows, "this one", columns, "value").with_hint(hint))
}

/// Whether some texts are different whole numbers.
fn may_be_names(texts: &[&str]) -> bool {
    texts.iter().all(|text| text.parse::<u64>().is_ok()) && texts.iter().all_unique()
}

fn count_below(numbers: &[&str], bound: usize) -> usize {
    let numbers = numbers.iter().filter_map(|text| text.parse::<usize>().ok());
    numbers.filter(|number| *number < bound).count()
}

fn header(names: &[impl AsRef<str>]) -> String {
    let shown = names.iter().take(MAX_NAMES).map(AsRef::as_ref);
    shown
        .chain((names.len() > MAX_NAMES).then_some("…"))
        .join(",")
}
