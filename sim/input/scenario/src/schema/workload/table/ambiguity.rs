//! Cells of a table of jobs that can be read in two ways. They are refused, since a wrong guess
//! would give a plausible result.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::Expression;
use itertools::Itertools;

use super::{Columns, cell_size, is_of_slurm, units};
use crate::import::scanner::ParseError;
use crate::import::table::words::is_missing;
use crate::import::table::{Cell, CsvTable};
use crate::schema::calendar::{check_short_time, may_be_serial_date, serial_dates};

/// Refuses the first such cell among those that the formulas read.
pub(super) fn check(table: &CsvTable, columns: &Columns) -> Result<(), ParseError> {
    let times = columns.times().map(|(_, formula)| formula).collect_vec();
    let others = [&columns.weight, &columns.worth, &columns.parts];
    let demands = columns.demand.iter().map(|(_, formula)| formula);
    let all = demands
        .chain(others.into_iter().flatten())
        .chain(times.iter().copied());
    table.check_decimal_mark(&all.flat_map(|it| positions(table, it)).collect_vec())?;

    for formula in &times {
        units::check(table, formula)?;
    }
    if let Some(arrival) = &columns.arrival {
        check_serial_dates(table, arrival)?;
    }
    // A single column is a duration, such as 43200 for twelve hours.
    if let Some(lifetime) = &columns.lifetime
        && lifetime.attributes().len() > 1
    {
        check_serial_dates(table, lifetime)?;
    }

    let read = times
        .iter()
        .map(|it| (*it, positions(table, it)))
        .collect_vec();
    for row in table.rows() {
        for (formula, positions) in &read {
            for cell in positions.iter().filter_map(|column| row.get(*column)) {
                check_time(table, formula, cell)?;
            }
        }
        table.check_no_total(&row)?;
    }
    Ok(())
}

/// The positions of the columns that a formula reads.
fn positions(table: &CsvTable, formula: &Expression) -> Vec<usize> {
    let is_read = |cell: &Cell| formula.attributes().iter().any(|name| *name == cell.text);
    table.header.iter().positions(is_read).collect()
}

/// Whether a formula says itself how its cells become seconds.
pub(super) fn converts_units(formula: &Expression) -> bool {
    formula.source().contains(['*', '/'])
}

/// Refuses a formula all of whose cells may be serial dates.
fn check_serial_dates(table: &CsvTable, formula: &Expression) -> Result<(), ParseError> {
    if converts_units(formula) || units::of(formula).is_some() {
        return Ok(());
    }
    let columns = positions(table, formula);
    let mut first = None;
    for row in table.rows() {
        for &column in &columns {
            let Some(cell) = row.get(column).filter(|cell| !is_missing(&cell.text)) else {
                continue;
            };
            if !may_be_serial_date(&table.with_decimal_point(&cell.text)) {
                return Ok(());
            }
            first.get_or_insert_with(|| {
                ParseError::new(
                    cell.at,
                    serial_dates(&table.header[column].text, &cell.text),
                )
            });
        }
    }
    let Some(error) = first else {
        return Ok(());
    };
    let source = formula.source();
    Err(error.with_hint(format!(
        "write the formula as `({source}) * 86400` for days, or `({source}) * 1` for seconds"
    )))
}

/// Refuses a time whose unit is not clear.
fn check_time(table: &CsvTable, formula: &Expression, cell: &Cell) -> Result<(), ParseError> {
    if !is_of_slurm(table) {
        check_short_time(cell)?;
    }
    // A time may be worked out from a size, as for a transfer.
    if cell_size(&cell.text).is_some() && !converts_units(formula) {
        let message = format!(
            "the time {} may be a duration, but is written as a size in bytes",
            quoted(&cell.text)
        );
        let hint = "write seconds, or 30 minutes as `00:30:00`";
        return Err(ParseError::new(cell.at, message).with_hint(hint));
    }
    Ok(())
}
