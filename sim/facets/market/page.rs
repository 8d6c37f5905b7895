//! What the page shows of prices.

use serde::Serialize;

use super::prices_chart::{MAX_LINES, MAX_NAMED, color, thinned};
use super::{PriceRow, PriceTable};
use crate::geometry::greatest;
use crate::page::micros;
use crate::style;

/// One column of `prices.csv`.
#[derive(Serialize)]
pub struct Column<'t> {
    /// `None` for the prices.
    name: Option<&'t str>,
    lines: Vec<Line<'t>>,
}

/// Its values for one request node.
#[derive(Serialize)]
struct Line<'t> {
    request: &'t str,
    color: String,
    is_named: bool,
    /// Whether it is drawn only while its request node is selected.
    is_hidden: bool,
    /// In microseconds.
    at: Vec<u64>,
    values: Vec<f64>,
    holders: Vec<Option<&'t str>>,
}

/// The prices, and then all other values.
pub fn series(table: &PriceTable) -> Vec<Column<'_>> {
    let mut columns = vec![column(table, None, |row| row.price)];
    for (position, name) in table.value_names.iter().enumerate() {
        columns.push(column(table, Some(name), |row| row.values[position]));
    }
    columns.retain(|column| !column.lines.is_empty());
    columns
}

fn column<'t>(
    table: &'t PriceTable,
    name: Option<&'t str>,
    cell: impl Fn(&PriceRow) -> Option<f64>,
) -> Column<'t> {
    let end_ms = greatest(table.requests.values().flatten().map(|row| row.at_ms));
    let mut lines = Vec::new();
    for (position, (request, rows)) in table.requests.iter().enumerate() {
        let is_hidden = position >= MAX_LINES;
        // Together, the hidden lines have about as many steps as ten others.
        let coarseness = if is_hidden {
            table.requests.len() as f64 / 10.0
        } else {
            1.0
        };
        let filled = rows.iter().filter(|row| cell(row).is_some());
        let kept = thinned(filled.map(|row| (row.at_ms, row)), end_ms * coarseness);
        if !kept.is_empty() {
            lines.push(Line {
                request,
                color: style::css(color(position)),
                is_named: position < MAX_NAMED,
                is_hidden,
                at: kept.iter().map(|(at_ms, _)| micros(*at_ms)).collect(),
                values: kept.iter().filter_map(|(_, row)| cell(row)).collect(),
                holders: kept.iter().map(|(_, row)| row.holder.as_deref()).collect(),
            });
        }
    }
    Column { name, lines }
}
