//! `prices.csv`: a row for each change of a price or of its holder.
//!
//! The columns are `time_ms`, `request`, `price` and `holder`, which is empty while a request node is
//! on offer. Each other value that a strategy records has a further column.

use std::io;
use std::path::Path;

use huddle_problem::event::ValueName;
use huddle_problem::model::Instance;
use huddle_problem::model::order::OrderItems;
use huddle_record::file::{if_present, read_rows};
use huddle_record::table::Columns;
use huddle_record::{FileError, FormatVersion, PriceRow, PriceTable, ReadError};
use indexmap::IndexMap;
use itertools::Itertools;

use super::history::{History, Row};
use crate::milliseconds;

const FILE_NAME: &str = "prices.csv";

pub fn write(folder: &Path, problem: &Instance, history: &History) -> io::Result<()> {
    let [time, request, price, holder] = ValueName::RESERVED;
    let mut columns = Columns::<Row>::new();
    columns.number(time, |row| milliseconds(row.at));
    columns.text(request, |row| problem.request.name(row.request));
    columns.number(price, |row| row.standing.map(|it| it.price.to_f64()));
    columns.text(holder, |row| {
        let node = row.standing.and_then(|it| it.holder);
        node.map_or("", |node| problem.container.name(node))
    });
    for name in value_names(history) {
        columns.number(&name.to_string(), move |row| value_of(row, name));
    }
    columns.csv(folder.join(FILE_NAME))?.write(&history.rows)
}

/// The table as it would be read if it were written now.
pub fn of(problem: &Instance, history: &History) -> PriceTable {
    let names = value_names(history);
    let mut table = PriceTable {
        value_names: names.iter().map(ValueName::to_string).collect(),
        requests: IndexMap::new(),
    };
    // A strategy of one's own may name a request node that the problem does not have.
    let rows = history.rows.iter();
    for row in rows.filter(|row| row.request.index() < problem.request.len()) {
        let holder = row.standing.and_then(|it| it.holder);
        let request = problem.request.name(row.request).to_owned();
        table.requests.entry(request).or_default().push(PriceRow {
            at_ms: milliseconds(row.at),
            price: row.standing.map(|it| it.price.to_f64()),
            holder: holder.map(|node| problem.container.name(node).to_owned()),
            values: names.iter().map(|name| value_of(row, *name)).collect(),
        });
    }
    table
}

fn value_names(history: &History) -> Vec<ValueName> {
    let values = history.rows.iter().flat_map(|row| &row.values);
    let names = values.map(|(name, _)| *name).unique();
    names.ordered_by_cached_key(ValueName::to_string).collect()
}

fn value_of(row: &Row, name: ValueName) -> Option<f64> {
    let found = row.values.iter().find(|(other, _)| *other == name);
    found.map(|(_, value)| *value)
}

/// The table of a run, if it has one.
pub fn read(folder: &Path, version: FormatVersion) -> Result<Option<PriceTable>, ReadError> {
    if_present(&folder.join(FILE_NAME), |path| {
        parse(read_rows(path, version)?).ok_or_else(|| ReadError {
            path: path.to_owned(),
            reason: FileError::Io(io::Error::other("a column or a number is damaged")),
        })
    })
}

fn parse(rows: Vec<IndexMap<String, String>>) -> Option<PriceTable> {
    let [time, request, price, holder] = ValueName::RESERVED;
    let names = rows.first().into_iter().flat_map(IndexMap::keys);
    let mut table = PriceTable {
        value_names: names.skip(ValueName::RESERVED.len()).cloned().collect(),
        requests: IndexMap::new(),
    };
    for cells in rows {
        let number = |name: &str| match cells.get(name)?.as_str() {
            "" => Some(None),
            cell => cell
                .parse()
                .ok()
                .filter(|it: &f64| it.is_finite())
                .map(Some),
        };
        let values = table.value_names.iter().map(|name| number(name));
        let holder = cells.get(holder)?;
        let row = PriceRow {
            at_ms: number(time)??,
            price: number(price)?,
            holder: (!holder.is_empty()).then(|| holder.clone()),
            values: values.collect::<Option<_>>()?,
        };
        let rows = table.requests.entry(cells.get(request)?.clone());
        rows.or_default().push(row);
    }
    Some(table)
}
