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

mod shape;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::Credits;
use indexmap::IndexMap;
use itertools::Itertools;

use super::scanner::ParseError;
use super::table::{self, Cell, CsvTable, check_closed, has_values, words};
use shape::Shape;

/// What a scenario says about the layout of its table. `None` leaves it to the table.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// Whether the first line names the columns.
    pub header: Option<bool>,
    /// Whether the first column names the rows.
    pub row_names: Option<bool>,
    /// Whether the rows of a matrix are request nodes.
    pub transposed: bool,
    /// The columns of a list: of container nodes, of request nodes, and of scores.
    pub bids: Option<[String; 3]>,
}

/// What the rest of a scenario says about the cells of its table.
#[derive(Clone, Copy)]
pub(crate) struct Known<'a> {
    /// Whether a container node has this name.
    pub is_bidder: &'a dyn Fn(&str) -> bool,
    /// Whether the scenario declares a request node of this name.
    pub is_lot: &'a dyn Fn(&str) -> bool,
    /// Whether a formula may turn scores into costs, of which an infinite one forbids a pair.
    pub has_formula: bool,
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
        match self.shape {
            Shape::Matrix {
                has_row_names,
                is_transposed: false,
            } => self.columns(has_row_names, self.known.is_lot),
            _ => Ok(self.read()?.lots),
        }
    }

    /// Reads all rows.
    pub fn read(&self) -> Result<Scores<'t>, ParseError> {
        let scores = match self.shape {
            Shape::Matrix {
                has_row_names,
                is_transposed,
            } => self.read_matrix(has_row_names, is_transposed)?,
            Shape::List(columns) => self.read_list(columns)?,
        };
        if scores.bidders.is_empty() || scores.lots.is_empty() {
            let message = "there is no row below the header";
            return Err(ParseError::new(self.table.start(), message).with_hint(shape::EXAMPLE));
        }
        Ok(scores)
    }

    /// The names of the columns of a matrix that have scores.
    fn columns(
        &self,
        has_row_names: bool,
        is_declared: &dyn Fn(&str) -> bool,
    ) -> Result<Vec<Cell<'t>>, ParseError> {
        let positions = usize::from(has_row_names)..self.table.width();
        if self.table.header.is_empty() {
            return Ok(positions.map(|_| Cell::implied(0, String::new())).collect());
        }
        let names = &self.table.header[positions];
        for name in names {
            check_no_total("column", name, is_declared)?;
        }
        Ok(names.to_vec())
    }

    fn read_matrix(
        &self,
        has_row_names: bool,
        is_transposed: bool,
    ) -> Result<Scores<'t>, ParseError> {
        let (is_row, is_column) = if is_transposed {
            (self.known.is_lot, self.known.is_bidder)
        } else {
            (self.known.is_bidder, self.known.is_lot)
        };
        let columns = self.columns(has_row_names, is_column)?;
        let positions = usize::from(has_row_names)..self.table.width();
        self.table
            .check_decimal_mark(&positions.clone().collect_vec())?;

        let mut rows = Vec::new();
        let mut bids = vec![Vec::new(); if is_transposed { 0 } else { columns.len() }];
        for cells in self.table.rows().filter(|cells| has_values(cells)) {
            self.table.check_cells(&cells)?;
            let row = rows.len();
            self.check_count((row + 1) * columns.len(), &cells[0])?;
            if has_row_names {
                check_no_total("row", &cells[0], is_row)?;
                rows.push(cells[0].clone());
            } else {
                rows.push(Cell::implied(cells[0].at, String::new()));
            }
            if is_transposed {
                bids.push(Vec::new());
            }
            for (column, cell) in cells[positions.clone()].iter().enumerate() {
                match self.score(cell)? {
                    Some(score) if is_transposed => bids[row].push((column, score)),
                    Some(score) => bids[column].push((row, score)),
                    None => {}
                }
            }
        }
        // These are the margins of a pivot table of pandas.
        if let (Some(row), Some(column)) = (rows.last(), columns.last())
            && row.text == "All"
            && column.text == "All"
        {
            return Err(table::total("column", column));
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
        })
    }

    fn read_list(&self, [bidder, lot, score]: [usize; 3]) -> Result<Scores<'t>, ParseError> {
        self.table.check_decimal_mark(&[score])?;
        let mut bidders = IndexMap::new();
        let mut lots = IndexMap::new();
        let mut pairs = rustc_hash::FxHashSet::default();
        let mut bids = Vec::new();
        for cells in self.table.rows().filter(|cells| has_values(cells)) {
            self.table.check_cells(&cells)?;
            self.check_count(pairs.len() + 1, &cells[0])?;
            check_no_total("row", &cells[bidder], self.known.is_bidder)?;
            check_no_total("row", &cells[lot], self.known.is_lot)?;
            let from = position_of(&cells[bidder], &mut bidders)?;
            let on = position_of(&cells[lot], &mut lots)?;
            if !pairs.insert((from, on)) {
                let [bidder, lot] = [bidder, lot].map(|column| quoted(&cells[column].text));
                let message = format!("duplicate score of {bidder} for {lot}");
                return Err(ParseError::new(cells[0].at, message));
            }
            bids.resize_with(lots.len(), Vec::new);
            bids[on].extend(self.score(&cells[score])?.map(|score| (from, score)));
        }
        Ok(Scores {
            bidders: bidders.into_values().collect(),
            lots: lots.into_values().collect(),
            bids,
        })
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

/// Refuses the label of a total, unless the scenario has a node of that name.
fn check_no_total(
    what: &str,
    label: &Cell,
    is_declared: &dyn Fn(&str) -> bool,
) -> Result<(), ParseError> {
    if words::is_total(&label.text) && !is_declared(&label.text) {
        return Err(table::total(what, label));
    }
    Ok(())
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
