//! The units of the times in a table of jobs, and the line that says how it was read.
//!
//! A time that is just a column has the unit in which the heading ends. Any longer formula sees the
//! numbers as they are written.

use huddle_problem::model::{Expression, Resource};
use huddle_problem::wording::counted;
use itertools::Itertools;

use super::ambiguity::converts_units;
use super::{Columns, JobList};
use crate::import::scanner::ParseError;
use crate::import::table::units::{self, Quantity, Unit};
use crate::import::table::{CsvTable, has_values, role_in};

/// The unit of a time whose formula is just a column, if its heading ends in one.
pub(super) fn of(formula: &Expression) -> Option<&'static Unit> {
    Some(units::split(bare_column(formula)?, Quantity::Time)?.1)
}

/// The column that is all of a formula.
fn bare_column(formula: &Expression) -> Option<&str> {
    let [column] = formula.attributes() else {
        return None;
    };
    (formula.source().trim().trim_matches(['{', '}']) == column).then_some(column)
}

/// Refuses a time that reads numbers with a unit in their heading, but may or may not mean it.
pub(super) fn check(table: &CsvTable, formula: &Expression) -> Result<(), ParseError> {
    let source = formula.source();
    let refuse = |message, factor: f64| {
        let hint = format!(
            "write the formula as `({source}) * {factor}` to convert it, or `({source}) * 1` for seconds"
        );
        Err(ParseError::new(table.start(), message).with_hint(hint))
    };
    let first = table.rows().find(|row| has_values(row)).unwrap_or_default();
    for name in formula
        .attributes()
        .iter()
        .filter(|_| !converts_units(formula))
    {
        let cell = table.column(name).and_then(|column| first.get(column));
        if let Some(doubt) = bare_column(formula).and_then(|it| units::doubt(it, Quantity::Time))
            && cell.is_some_and(|it| table.number(it).is_some())
        {
            let (unit, factor) = doubt
                .likely
                .map_or(("s", 1.0), |it| (it.name, it.convert(1.0)));
            let hint = format!(
                "multiply it by the seconds in its unit: for `{unit}`, write `\"{source} * {factor}\"`"
            );
            return Err(ParseError::new(table.start(), doubt.message).with_hint(hint));
        }
        let Some((_, unit)) = units::split(name, Quantity::Time) else {
            continue;
        };
        let factor = unit.convert(1.0);
        if factor == 1.0 || cell.is_some_and(|it| it.text.contains(':')) {
            continue;
        }
        let headings = table.header.iter().map(|cell| &*cell.text);
        if let Some(maximum) = units::maximum_beside(name, headings) {
            return refuse(units::minutes_or_minimum(name, maximum), factor);
        }
        if of(formula).is_none() {
            let message = format!(
                "the column `{name}` seems to be in `{}`, but `{source}` takes its numbers for seconds",
                unit.name
            );
            return refuse(message, factor);
        }
    }
    Ok(())
}

/// How a table with these `names` of columns was read.
pub(super) fn describe(
    list: &JobList,
    columns: &Columns,
    names: &[String],
    resources: &[Resource],
) -> String {
    let size = if list.is_weighted {
        counted(list.kinds.len() as u64, "kind") + " of jobs"
    } else {
        counted(list.jobs.len() as u64, "job")
    };
    let times = columns.times().map(|(role, formula)| {
        let unit = of(formula).map_or("s", |unit| unit.name);
        format!("{} ({unit})", role_in(role, formula.source()))
    });
    let demands = columns.demand.iter();
    let demands = demands.map(|(resource, formula)| (&*resources[*resource].name, formula));
    let others = [
        ("parts", &columns.parts),
        ("worth", &columns.worth),
        ("weight", &columns.weight),
    ];
    let others = others
        .into_iter()
        .filter_map(|(role, it)| Some((role, it.as_ref()?)));
    let formulas = demands
        .chain(others)
        .map(|(role, it)| role_in(role, it.source()));
    let restrictions = columns.r#where.iter();
    let restrictions = restrictions.map(|(attribute, column)| role_in(attribute, &names[*column]));
    let entry = columns.entry.map(|column| role_in("entry", &names[column]));
    let mut roles = times.chain(formulas).chain(entry).chain(restrictions);
    format!("{size}; {}", roles.join(", "))
}
