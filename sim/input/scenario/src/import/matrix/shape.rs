//! Which cells of a table of scores are names. A table with two readings is refused, since a wrong
//! guess would give a plausible result.

use huddle_problem::diagnostic::quoted;
use itertools::Itertools;

use super::{Known, Layout, is_forbidden, list};
use crate::import::scanner::ParseError;
use crate::import::table::{Cell, CsvTable, has_values, words};

/// The usual shape, for hints.
pub const EXAMPLE: &str = "the first line names the request nodes, and each further one begins \
                           with a container node: `node,x,y`, then `A,10,7`";

/// Where a table has its names and its scores.
pub enum Shape {
    /// A score for each pair of a row and a column.
    Matrix(Grid),
    /// A bid in each row, with its container node, its request node and its score in these columns.
    List([usize; 3]),
}

/// The columns of a matrix. Those that only number or label the rows are in neither field.
pub struct Grid {
    /// The column with the names of the rows.
    pub names: Option<usize>,
    /// The columns with scores.
    pub scores: Vec<usize>,
    /// Whether the rows are request nodes.
    pub is_transposed: bool,
}

impl Shape {
    pub fn of(table: &CsvTable, layout: &Layout, known: Known) -> Result<Self, ParseError> {
        if let Some(names) = &layout.bids {
            let [bidder, lot, score] = names.each_ref().map(|name| table.required_column(name));
            return Ok(Self::List([bidder?, lot?, score?]));
        }
        let is_transposed = layout.transposed == Some(true);
        let (is_row, is_column) = if is_transposed {
            (known.is_lot, known.is_bidder)
        } else {
            (known.is_bidder, known.is_lot)
        };
        if layout.row_names.is_none() && is_stacked(table) {
            // Its levels are the rows and the columns of a matrix, unless their names say otherwise.
            let has_bidders = |level| cells(table, level).all(|it| (known.is_bidder)(&it.text));
            let by_names = || !has_bidders(0) && has_bidders(1);
            let is_swapped = layout.transposed.unwrap_or_else(by_names);
            return Ok(Self::List(if is_swapped { [1, 0, 2] } else { [0, 1, 2] }));
        }
        if layout.header.is_none() {
            check_header(table, is_row)?;
        }
        if let Some(error) = table.misnamed_columns().into_iter().next() {
            return Err(error);
        }
        let has_row_names = match layout.row_names {
            Some(has_row_names) => Ok(has_row_names),
            None => has_row_names(table, is_row, is_column),
        };
        if layout.row_names.is_none() && layout.transposed.is_none() && !is_numbered(table) {
            let has_names = *has_row_names.as_ref().unwrap_or(&false);
            let labels = label_columns(table, has_names, is_row, is_column);
            if let Some(columns) = list::columns(table, &labels, known)? {
                return Ok(Self::List(columns));
            }
        }
        let has_row_names = has_row_names?;
        let labels = label_columns(table, has_row_names, is_row, is_column);
        let grid = Grid {
            names: name_column(table, &labels, has_row_names, is_row),
            scores: (0..table.width())
                .filter(|it| labels.binary_search(it).is_err())
                .collect(),
            is_transposed,
        };
        if grid.scores.is_empty() {
            let error = ParseError::new(table.start(), "the table has no column of scores");
            return Err(error.with_hint(EXAMPLE));
        }
        if !has_row_names && table.has_index() {
            return Err(ParseError::new(table.start(), "column 1 has no name"));
        }
        if layout.transposed.is_none() {
            check_orientation(table, &grid, known)?;
        }
        Ok(Self::Matrix(grid))
    }
}

/// The columns of a matrix that say which row it is, in order: the first if it has names, the one
/// that pandas' `reset_index` puts behind a new index, and any of ids.
fn label_columns(
    table: &CsvTable,
    has_row_names: bool,
    is_row: &dyn Fn(&str) -> bool,
    is_column: &dyn Fn(&str) -> bool,
) -> Vec<usize> {
    let heading = |column: usize| table.header.get(column).map_or("", |cell| &*cell.text);
    let has_old_index = || {
        let is_index = table.has_index() && !has_words(table, 0) || words::names_ids(heading(0));
        // Scores such as `$7` or a repeated `none` must be refused, and not skipped as names.
        let is_name = |cell: Cell| {
            if is_score(table, &cell) {
                words::names_bidders(heading(1)) && is_row(&cell.text)
            } else {
                cell.text.starts_with(char::is_alphabetic) || is_row(&cell.text)
            }
        };
        is_index && cells(table, 1).all(is_name) && cells(table, 1).map(|it| it.text).all_unique()
    };
    let is_label = |column: &usize| match *column {
        0 => has_row_names,
        _ if is_column(heading(*column)) => false,
        1 if has_old_index() => true,
        _ => words::names_ids(heading(*column)),
    };
    (0..table.width()).filter(is_label).collect()
}

/// The one of the `labels` that names the rows: preferably as the scenario does, or else in words.
fn name_column(
    table: &CsvTable,
    labels: &[usize],
    has_row_names: bool,
    is_row: &dyn Fn(&str) -> bool,
) -> Option<usize> {
    if labels == [0] {
        return Some(0);
    }
    // An index of numbers may name container nodes by chance, so it comes last.
    let mut labels = labels.to_vec();
    if table.has_index() && has_row_names && !has_words(table, 0) {
        labels.rotate_left(1);
    }
    let is_declared = |column: &usize| cells(table, *column).take(2).all(|it| is_row(&it.text));
    let declared = labels.iter().copied().find(is_declared);
    if !has_row_names {
        return declared;
    }
    let in_words = labels.iter().copied().find(|it| has_words(table, *it));
    declared.or(in_words).or(labels.first().copied())
}

/// Refuses a matrix whose columns, rather than its rows, are named like container nodes.
fn check_orientation(table: &CsvTable, grid: &Grid, known: Known) -> Result<(), ParseError> {
    let headings = grid.scores.iter().filter_map(|it| table.header.get(*it));
    let mut headings = headings.filter(|it| !words::is_total(&it.text)).peekable();
    // Numbers name container nodes by chance, and so may the rows, unless they are headed like lots.
    let corner = grid.names.and_then(|column| table.header.get(column));
    let has_rows_of_lots = corner.is_some_and(|cell| words::names_lots(&cell.text));
    let is_bidder = |cell: &Cell| {
        (known.is_bidder)(&cell.text)
            && !(known.is_lot)(&cell.text)
            && (has_rows_of_lots || !is_score(table, cell))
    };
    let first_row = grid.names.and_then(|column| cells(table, column).next());
    if headings.peek().is_none()
        || !headings.all(is_bidder)
        || !has_rows_of_lots && first_row.is_some_and(|name| (known.is_bidder)(&name.text))
    {
        return Ok(());
    }
    let message = "the columns are named like container nodes, so the rows may be request nodes";
    let hint = "under `request`, write `layout: {transposed: true}` if they are, or `layout: \
                {transposed: false}` if not";
    Err(ParseError::new(table.start(), message).with_hint(hint))
}

/// Whether a column begins with words. One may be a mistyped score; two settle it, without a pass
/// over a large table.
fn has_words(table: &CsvTable, column: usize) -> bool {
    cells(table, column)
        .take(2)
        .all(|cell| !is_score(table, &cell))
}

/// The cells of a column, in the rows that have values.
fn cells<'t>(table: &CsvTable<'t>, column: usize) -> impl Iterator<Item = Cell<'t>> {
    let rows = table.rows().filter(|row| has_values(row));
    rows.filter_map(move |row| row.into_iter().nth(column))
}

pub(super) fn is_score(table: &CsvTable, cell: &Cell) -> bool {
    is_forbidden(&cell.text) || table.with_decimal_point(&cell.text).parse::<f64>().is_ok()
}

/// Whether the header is `0,1,2`, as pandas writes it for an array.
fn is_numbered(table: &CsvTable) -> bool {
    let mut names = table.header.iter().take(table.width()).enumerate();
    !table.header.is_empty() && names.all(|(number, cell)| cell.text == number.to_string())
}

/// Whether the header is `,,0`, as pandas writes it for a stacked frame whose levels have no names.
fn is_stacked(table: &CsvTable) -> bool {
    let names = table.header.iter().map(|cell| &*cell.text).collect_vec();
    matches!(names[..], ["", "", last] if last == "0" || words::names_scores(last))
        && cells(table, 1).all(|cell| !cell.text.is_empty())
}

/// Refuses a first line that may be a row of scores.
fn check_header(table: &CsvTable, is_row: &dyn Fn(&str) -> bool) -> Result<(), ParseError> {
    let [first, others @ ..] = &table.header[..table.width().max(1)] else {
        return Ok(());
    };
    if is_numbered(table) || !others.iter().all(|cell| is_score(table, cell)) {
        return Ok(());
    }
    let may_be_row = if table.has_index() {
        // Numbers that name columns are whole. An empty cell may also be a forbidden pair.
        others.iter().any(|cell| cell.text.parse::<u64>().is_err())
    } else {
        is_score(table, first) || is_row(&first.text) && !words::names_rows(&first.text)
    };
    if !may_be_row {
        return Ok(());
    }
    let message = "the first line may be a row of scores, or a header with numbers as names";
    let hint = "under `request`, write `layout: {header: false}` for scores, or `layout: {header: \
                true}` for names";
    Err(ParseError::new(table.start(), message).with_hint(hint))
}

/// Whether the first column of a matrix has names. The functions say which names rows and columns
/// have in the scenario.
fn has_row_names(
    table: &CsvTable,
    is_row: &dyn Fn(&str) -> bool,
    is_column: &dyn Fn(&str) -> bool,
) -> Result<bool, ParseError> {
    let heading = table.header.first().map(|cell| &*cell.text);
    let is_declared = heading.is_some_and(is_column);
    if table.has_index() || !is_declared && heading.is_some_and(words::names_rows) {
        return Ok(true);
    }
    if has_words(table, 0) {
        return Ok(true);
    }
    let first = cells(table, 0).collect_vec();
    let is_number = |cell: &Cell| is_score(table, cell) && !is_forbidden(&cell.text);
    if !first.iter().any(is_number) {
        let has_words = !first.iter().all(|cell| is_score(table, cell));
        return Ok(has_words || heading.is_some() && !is_declared && !is_numbered(table));
    }
    if is_declared || is_numbered(table) && first.iter().all(|cell| is_score(table, cell)) {
        return Ok(false);
    }
    let is_distinct = first.iter().map(|cell| &cell.text).all_unique();
    if is_distinct && heading.is_some() && first.iter().all(|cell| is_row(&cell.text)) {
        return Ok(true);
    }
    // As in pandas and NumPy, an array without a header has no names of rows either.
    let are_whole = first.iter().all(|cell| cell.text.parse::<i64>().is_ok());
    let may_be_names = heading.is_some() && is_distinct && are_whole;
    if first.iter().all(|cell| is_score(table, cell)) && !may_be_names {
        return Ok(false);
    }
    let name = heading.map_or(String::new(), |name| format!(", {},", quoted(name)));
    let message = format!("the first column{name} may have scores, or the names of the rows");
    let hint = "under `request`, write `layout: {row_names: false}` for scores, or `layout: \
                {row_names: true}` for names";
    Err(ParseError::new(table.start(), message).with_hint(hint))
}
