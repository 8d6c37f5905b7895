//! Which column of a table of nodes has their names.

use huddle_problem::diagnostic::quoted;
use itertools::Itertools;
use rustc_hash::FxHashSet;

use super::Rows;
use crate::import::Options;
use crate::import::scanner::ParseError;
use crate::import::table::{CsvTable, words};

/// The usual names of that column, in the order in which they count.
const PLAIN: [&str; 2] = ["name", "id"];

/// Whether a column has one of the usual names.
pub fn is_plain(column: &str) -> bool {
    PLAIN.iter().any(|name| name.eq_ignore_ascii_case(column))
}

/// The position of the column: the one that `keys.id` names, or else the one that plainly has ids.
pub(super) fn column(
    table: &CsvTable,
    rows: &Rows,
    options: &Options,
) -> Result<Option<usize>, ParseError> {
    if let Some(name) = &options.keys.id {
        return table.required_column(name).map(Some);
    }
    let heading = |column: usize| &*table.header[column].text;
    let skipped: FxHashSet<&str> = options.skip.iter().map(String::as_str).collect();
    let is_unique = |column: &usize| {
        let mut seen = FxHashSet::default();
        let names = rows.iter().map(|mut row| row.swap_remove(*column).text);
        // A depot may be both the first row and the last.
        let mut names = names.filter(|name| !skipped.contains(&**name));
        names.all(|name| !name.is_empty() && seen.insert(name))
    };
    let plain = PLAIN
        .iter()
        .filter_map(|name| table.column(name))
        .collect_vec();
    let mut own = Vec::new();
    let mut leading = Vec::new();
    let mut others = Vec::new();
    for column in 0..table.width() {
        let name = heading(column);
        let is_of_lots = words::names_lots(name);
        let is_known = is_of_lots || words::names_bidders(name);
        let has_suffix = words::identified_by(name).is_some();
        if is_known && is_of_lots != options.is_request {
            // In a table of tasks, `vehicle_id` says who does them.
        } else if is_known && has_suffix {
            own.push(column);
        } else if column == usize::from(table.has_index()) && words::names_rows(name) {
            leading.push(column);
        } else if has_suffix {
            others.push(column);
        }
    }
    // Repeats in a column that is called like the nodes are a mistake. `depot_id` may have them.
    let repeated = plain.first().or(own.first()).copied();
    if !own.is_empty() {
        others.clear();
    }
    if let Some(column) = plain.into_iter().find(is_unique) {
        return Ok(Some(column));
    }
    for candidates in [own, leading, others] {
        match candidates.into_iter().filter(is_unique).collect_vec()[..] {
            [] => {}
            [column] => return Ok(Some(column)),
            [one, other, ..] => {
                let [one, other] = [one, other].map(heading);
                let message = format!(
                    "the ids of the rows may be in the column {} or in {}",
                    quoted(one),
                    quoted(other)
                );
                let hint = format!("beside `file`, write `keys: {{id: {one}}}`, or name the other");
                return Err(ParseError::new(table.start(), message).with_hint(hint));
            }
        }
    }
    Ok(repeated.or((table.has_index() && is_unique(&0)).then_some(0)))
}
