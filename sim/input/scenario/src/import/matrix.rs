//! Scores as a table, as spreadsheets, pandas and R write it: a matrix, or a list of bids.
//!
//! ```text
//! node,x,y          bidder,item,value
//! A,10,7.5          A,x,10
//! B,4,              A,y,7.5
//!                   B,x,4
//! ```
//!
//! An empty cell of a matrix is a forbidden pair, and so is one that a list lacks. [`shape`] tells
//! the two apart.

mod list;
mod shape;

use std::collections::BTreeSet;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::Credits;
use huddle_problem::wording::counted;
use indexmap::IndexMap;
use rustc_hash::FxHashMap;

use super::scanner::ParseError;
use super::table::totals::{self, Series, Totals};
use super::table::{Cell, CsvTable, check_closed, has_values, listed, role_in, words};
use shape::{Grid, Shape};

/// What a scenario says about the layout of its table. `None` leaves it to the table.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// Whether the first line names the columns.
    pub header: Option<bool>,
    /// Whether the first column names the rows.
    pub row_names: Option<bool>,
    /// Whether the rows of a matrix are request nodes.
    pub transposed: Option<bool>,
    /// The columns of a list: of container nodes, of request nodes, and of scores.
    pub bids: Option<[String; 3]>,
}

/// Which of several bids of one bidder on one lot counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Repeats {
    /// The one with the highest score, as it is written.
    Highest,
    /// The one with the lowest.
    Lowest,
    /// The one in the last row.
    Last,
}

impl Repeats {
    /// The word for it in a scenario.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Highest => "highest",
            Self::Lowest => "lowest",
            Self::Last => "last",
        }
    }

    /// The score that counts. NaN is an empty cell: it loses to any number, unless it is the last.
    fn choose(self, earlier: f64, later: f64) -> f64 {
        match self {
            Self::Highest => earlier.max(later),
            Self::Lowest => earlier.min(later),
            Self::Last => later,
        }
    }
}

/// What the rest of a scenario says about the cells of its table.
#[derive(Clone, Copy)]
pub(crate) struct Known<'a> {
    /// Whether a container node has this name.
    pub is_bidder: &'a dyn Fn(&str) -> bool,
    /// The number of container nodes.
    pub bidders: usize,
    /// The heading of their names, if they come from a table.
    pub bidders_heading: Option<&'a str>,
    /// Whether the scenario declares a request node of this name.
    pub is_lot: &'a dyn Fn(&str) -> bool,
    /// Whether a formula may turn scores into costs, of which an infinite one forbids a pair.
    pub has_formula: bool,
    /// What becomes of totals; `None` refuses them.
    pub totals: Option<Totals>,
    /// What becomes of repeated bids; `None` refuses them.
    pub repeats: Option<Repeats>,
    /// The most scores that are read.
    pub max_scores: usize,
}

/// A table whose shape is known.
pub(crate) struct Matrix<'t, 'k> {
    table: CsvTable<'t>,
    shape: Shape,
    known: Known<'k>,
}

/// The contents of a table. Rows or columns without names have empty ones.
pub(crate) struct Scores<'t> {
    /// The names of container nodes.
    pub bidders: Vec<Cell<'t>>,
    /// The names of request nodes.
    pub lots: Vec<Cell<'t>>,
    /// For each lot, the positions of the bidders that may take it, with their scores.
    pub bids: Vec<Vec<(usize, f64)>>,
    /// The number of rows that repeat a bidder and a lot.
    pub repeated: usize,
}

impl<'t, 'k> Matrix<'t, 'k> {
    /// Finds the header and the shape.
    pub fn new(text: &'t str, layout: &Layout, known: Known<'k>) -> Result<Self, ParseError> {
        let mut table = match &layout.bids {
            Some(columns) => CsvTable::new(text, &columns.each_ref().map(String::as_str)),
            None => CsvTable::by_shape(text),
        };
        check_closed(&table.header)?;
        if !has_values(&table.header) {
            return Err(ParseError::new(None, "the table has no values"));
        }
        if layout.header == Some(false) {
            table = table.without_header();
        } else if layout.row_names.is_none() {
            table = table.without_margin();
        }
        let shape = Shape::of(&table, layout, known)?;
        Ok(Self {
            table,
            shape,
            known,
        })
    }

    /// The names of the request nodes. The rows are read only if they have these.
    pub fn lots(&self) -> Result<Vec<Cell<'t>>, ParseError> {
        match &self.shape {
            Shape::Matrix(grid) if !grid.is_transposed => {
                Ok(self.headings(&self.columns(grid, self.known.is_lot)?))
            }
            _ => Ok(self.read()?.lots),
        }
    }

    /// Reads all rows.
    pub fn read(&self) -> Result<Scores<'t>, ParseError> {
        let scores = match &self.shape {
            Shape::Matrix(grid) => self.read_matrix(grid)?,
            Shape::List(columns) => self.read_list(*columns)?,
        };
        if scores.bidders.is_empty() || scores.lots.is_empty() {
            let message = "there is no row below the header";
            return Err(ParseError::new(self.table.start(), message).with_hint(shape::EXAMPLE));
        }
        Ok(scores)
    }

    /// The positions of the columns of a matrix that have scores, without totals.
    fn columns(
        &self,
        grid: &Grid,
        is_declared: &dyn Fn(&str) -> bool,
    ) -> Result<Vec<usize>, ParseError> {
        let header = &self.table.header;
        if header.is_empty() {
            return Ok(grid.scores.clone());
        }
        let mut columns = Vec::new();
        for column in &grid.scores {
            let label = &header[*column];
            let is_total = || words::is_total(&label.text);
            if !self.skips("column", label, is_declared, is_total)? {
                columns.push(*column);
            }
        }
        if let Some(last) = columns.last() {
            let label = &header[*last];
            let series = |row: Vec<Cell>| {
                let numbers = columns.iter().map(|it| self.table.number(row.get(*it)?));
                numbers.collect()
            };
            let is_total = || {
                totals::has_sums(&label.text, self.table.rows().map(series))
                    || self.has_margins(grid)
            };
            if self.skips("column", label, is_declared, is_total)? {
                columns.pop();
            }
        }
        Ok(columns)
    }

    /// Whether the last row and the last column are the margins of a pivot table of pandas, which
    /// may be means.
    fn has_margins(&self, grid: &Grid) -> bool {
        let is_margin = |cell: Option<&Cell>| cell.is_some_and(|cell| cell.text == "All");
        let last_row = || self.table.rows().filter(|row| has_values(row)).last();
        is_margin(grid.scores.last().and_then(|it| self.table.header.get(*it)))
            && last_row().is_some_and(|row| is_margin(grid.names.and_then(|it| row.get(it))))
    }

    /// Whether a `row` or a `column` is left out as a total. None is that names a node of the
    /// scenario.
    fn skips(
        &self,
        what: &str,
        label: &Cell,
        is_declared: &dyn Fn(&str) -> bool,
        is_total: impl FnOnce() -> bool,
    ) -> Result<bool, ParseError> {
        if !is_total() || is_declared(&label.text) {
            return Ok(false);
        }
        totals::is_skipped(self.known.totals, what, label)
    }

    /// The names of some columns, which are empty in a table without a header.
    fn headings(&self, columns: &[usize]) -> Vec<Cell<'t>> {
        let names = columns.iter().map(|it| self.table.header.get(*it).cloned());
        let unnamed = || Cell::implied(0, String::new());
        names.map(|name| name.unwrap_or_else(unnamed)).collect()
    }

    fn read_matrix(&self, grid: &Grid) -> Result<Scores<'t>, ParseError> {
        let is_transposed = grid.is_transposed;
        let (is_row, is_column) = if is_transposed {
            (self.known.is_lot, self.known.is_bidder)
        } else {
            (self.known.is_bidder, self.known.is_lot)
        };
        let positions = self.columns(grid, is_column)?;
        let columns = self.headings(&positions);
        self.table.check_decimal_mark(&positions)?;

        let mut rows = Vec::new();
        let mut bids = vec![Vec::new(); if is_transposed { 0 } else { columns.len() }];
        let mut series = vec![Series::default(); columns.len()];
        for cells in self.table.rows().filter(|cells| has_values(cells)) {
            self.table.check_cells(&cells)?;
            let row = rows.len();
            self.check_count((row + 1) * columns.len(), &cells[0])?;
            let name = match grid.names {
                Some(column) => cells[column].clone(),
                None => Cell::implied(cells[0].at, String::new()),
            };
            if self.skips("row", &name, is_row, || words::is_total(&name.text))? {
                continue;
            }
            rows.push(name);
            if is_transposed {
                bids.push(Vec::new());
            }
            for (column, position) in positions.iter().enumerate() {
                let score = self.score(&cells[*position])?;
                series[column].push(score);
                match score {
                    Some(score) if is_transposed => bids[row].push((column, score)),
                    Some(score) => bids[column].push((row, score)),
                    None => {}
                }
            }
        }
        let is_total = |name: &Cell| totals::has_sums(&name.text, series) || self.has_margins(grid);
        if let Some(last) = rows.last()
            && self.skips("row", last, is_row, || is_total(last))?
        {
            rows.pop();
            if is_transposed {
                bids.pop();
            } else {
                for column in &mut bids {
                    column.pop_if(|(row, _)| *row == rows.len());
                }
            }
        }
        let (bidders, lots) = if is_transposed {
            (columns, rows)
        } else {
            (rows, columns)
        };
        Ok(Scores {
            bidders,
            lots,
            bids,
            repeated: 0,
        })
    }

    fn read_list(&self, [bidder, lot, score]: [usize; 3]) -> Result<Scores<'t>, ParseError> {
        self.table.check_decimal_mark(&[score])?;
        let mut bidders = IndexMap::new();
        let mut lots = IndexMap::new();
        // For each pair, its position among the bids on its lot.
        let mut pairs = FxHashMap::default();
        let mut bids: Vec<Vec<(usize, f64)>> = Vec::new();
        let mut repeated = 0;
        for cells in self.table.rows().filter(|cells| has_values(cells)) {
            self.table.check_cells(&cells)?;
            self.check_count(pairs.len() + 1, &cells[0])?;
            let is_skipped = |name: &Cell, is_declared: &dyn Fn(&str) -> bool| {
                self.skips("row", name, is_declared, || words::is_total(&name.text))
            };
            if is_skipped(&cells[bidder], self.known.is_bidder)?
                || is_skipped(&cells[lot], self.known.is_lot)?
            {
                continue;
            }
            let from = position_of(&cells[bidder], &mut bidders)?;
            let on = position_of(&cells[lot], &mut lots)?;
            bids.resize_with(lots.len(), Vec::new);
            let score = self.score(&cells[score])?.unwrap_or(f64::NAN);
            let next = bids[on].len() as u32;
            let position = *pairs.entry((from as u32, on as u32)).or_insert(next);
            match (bids[on].get_mut(position as usize), self.known.repeats) {
                (None, _) => bids[on].push((from, score)),
                (Some((_, earlier)), Some(repeats)) => {
                    *earlier = repeats.choose(*earlier, score);
                    repeated += 1;
                }
                (Some(_), None) => return Err(self.repetition(&cells, [bidder, lot])),
            }
        }
        for bids in &mut bids {
            bids.retain(|(_, score)| !score.is_nan());
        }
        Ok(Scores {
            bidders: bidders.into_values().collect(),
            lots: lots.into_values().collect(),
            bids,
            repeated,
        })
    }

    /// The error about a row whose bidder and lot, in these columns, an earlier one has too.
    fn repetition(&self, row: &[Cell], columns: [usize; 2]) -> ParseError {
        let is_same = |other: &Vec<Cell>| {
            let has_cell = |column: &usize| {
                other
                    .get(*column)
                    .is_some_and(|it| it.text == row[*column].text)
            };
            columns.iter().all(has_cell)
        };
        let first = self
            .table
            .rows()
            .find(is_same)
            .map_or(0, |first| first[0].at);
        let [bidder, lot] = columns.map(|column| quoted(&row[column].text));
        let line = self.table.line_of(first);
        let message = format!("duplicate score of {bidder} for {lot}; the first is in line {line}");
        let hint = "under `request`, write `repeats: highest`, `repeats: lowest` or `repeats: last` \
                    for the last row";
        ParseError::new(row[0].at, message).with_hint(hint)
    }

    /// How the table was read, if it gave these scores.
    pub fn describe(&self, scores: &Scores) -> String {
        let heading = |column: usize| match self.table.header.get(column) {
            Some(cell) if !cell.text.is_empty() => cell.text.to_string(),
            _ => format!("in column {}", column + 1),
        };
        let bids = counted(
            scores.bids.iter().map(Vec::len).sum::<usize>() as u64,
            "bid",
        );
        let (mut parts, used) = match &self.shape {
            Shape::List(columns) => {
                let roles = ["bidder", "lot", "value"].iter().zip(columns);
                let roles = roles.map(|(role, column)| role_in(role, &heading(*column)));
                (
                    vec![bids, roles.collect::<Vec<_>>().join(", ")],
                    columns.to_vec(),
                )
            }
            Shape::Matrix(grid) => {
                let mut sides = [(&scores.bidders, "bidder"), (&scores.lots, "lot")];
                sides.rotate_left(usize::from(grid.is_transposed));
                let [rows, columns] = sides.map(|(names, noun)| counted(names.len() as u64, noun));
                let name = grid
                    .names
                    .map(|it| format!(", {}", role_in("name", &heading(it))));
                let layout = format!(
                    "{rows} in rows, {columns} in columns{}",
                    name.unwrap_or_default()
                );
                let used = grid.scores.iter().copied().chain(grid.names).collect();
                (vec![format!("a matrix of {bids}"), layout], used)
            }
        };
        let used: BTreeSet<usize> = used.into_iter().collect();
        let others = self.table.header.iter().enumerate();
        let others =
            others.filter(|(column, cell)| !used.contains(column) && !cell.text.is_empty());
        parts.extend(listed("not read", others.map(|(_, cell)| &*cell.text)));
        if let Some(repeats) = self.known.repeats.filter(|_| scores.repeated > 0) {
            let rows = counted(scores.repeated as u64, "repeated bid");
            let which = match repeats {
                Repeats::Last => "last row",
                _ => repeats.name(),
            };
            parts.push(format!("{rows}, and the {which} counts"));
        }
        parts.join("; ")
    }

    /// Whether the rows are single bids, whose order says nothing about that of the bidders.
    pub fn is_list(&self) -> bool {
        matches!(self.shape, Shape::List(_))
    }

    fn check_count(&self, scores: usize, row: &Cell) -> Result<(), ParseError> {
        let max = self.known.max_scores;
        if scores > max {
            let message = format!("there are more than {max} scores");
            return Err(ParseError::new(row.at, message));
        }
        Ok(())
    }

    /// The score in a cell; `None` for a forbidden pair.
    fn score(&self, cell: &Cell) -> Result<Option<f64>, ParseError> {
        let text = &*cell.text;
        match self.table.with_decimal_point(text).parse::<f64>() {
            Ok(number) if Credits::from_f64(number).is_some() => Ok(Some(number)),
            Ok(f64::INFINITY) if !self.known.has_formula => {
                let message = format!("found {}, but scores are gains", quoted(text));
                let hint = "`-inf` forbids a pair; if the scores are costs, add `credits: -base`";
                Err(ParseError::new(cell.at, message).with_hint(hint))
            }
            Ok(number) if !number.is_finite() => Ok(None),
            _ if is_forbidden(text) => Ok(None),
            _ => {
                let expected = format!("a number within ±{}", Credits::LIMIT);
                let hint = "write it without a unit or a thousands separator, and with a decimal \
                            comma only in a table with `;`; an empty cell forbids a pair";
                Err(ParseError::unexpected(cell.at, &quoted(text), &expected).with_hint(hint))
            }
        }
    }
}

fn is_forbidden(text: &str) -> bool {
    words::is_missing(text) || text.eq_ignore_ascii_case("forbidden")
}

/// The position of a name among those of a list so far, to which it is added if it is new.
fn position_of<'t>(
    name: &Cell<'t>,
    names: &mut IndexMap<String, Cell<'t>>,
) -> Result<usize, ParseError> {
    if name.text.is_empty() {
        return Err(ParseError::new(name.at, "the name of a node is missing"));
    }
    let known = names.get_index_of(&*name.text);
    Ok(known.unwrap_or_else(|| names.insert_full(name.text.to_string(), name.clone()).0))
}
