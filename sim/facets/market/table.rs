//! `prices.csv`: a row for each change of a price or of its holder.
//!
//! The columns are `time_ms`, `request`, `price` and `holder`, which is empty while a request node is
//! on offer. Each other value that a strategy records has a further column.

use std::io;
use std::path::Path;

use huddle_problem::event::ValueName;
use huddle_problem::model::Instance;
use huddle_problem::wording::decimal;
use huddle_record::file::{if_present, read_rows};
use huddle_record::table::Columns;
use huddle_record::{FileError, FormatVersion, ReadError};
use indexmap::IndexMap;
use itertools::Itertools;

use super::history::{History, Row};
use crate::milliseconds;

const FILE_NAME: &str = "prices.csv";

/// The table as it was read back.
#[derive(Clone, Debug, Default)]
pub struct PriceTable {
    /// The names of the further columns.
    pub value_names: Vec<String>,
    /// The rows of each request node by its name, in time order.
    pub requests: IndexMap<String, Vec<PriceRow>>,
}

/// A request node at one moment.
#[derive(Clone, Debug)]
pub struct PriceRow {
    /// Milliseconds since the start of the run.
    pub at_ms: f64,
    /// In credits; `None` if only other values were recorded so far.
    pub price: Option<f64>,
    /// The name of the node that holds it at this price.
    pub holder: Option<String>,
    /// In the order of [`PriceTable::value_names`].
    pub values: Vec<Option<f64>>,
}

impl PriceTable {
    /// In a few words, at which price a node that does not hold a request node has given up on it.
    ///
    /// A bid that is outdated when it is made has no row, so `last_bid_ms` says when the node has
    /// bid last, if that is known.
    pub fn fate(&self, request: &str, node: &str, last_bid_ms: Option<f64>) -> Option<String> {
        let rows = self.requests.get(request)?;
        let last_price = self.final_price(request)?;
        let end = decimal(last_price, 6);
        let last_own = rows
            .iter()
            .rposition(|row| row.holder.as_deref() == Some(node));
        let at_last_bid = last_bid_ms.and_then(|at| rows.iter().rposition(|row| row.at_ms <= at));
        let Some(from) = last_own.map(|row| row + 1).max(at_last_bid) else {
            return Some(format!(
                "never had the highest bid, and the bidding ended at {end}"
            ));
        };
        let next = rows[from..].iter().find(|row| row.holder.is_some());
        let price = next.or(rows.last())?.price?;
        if price > last_price {
            // That price was cut later, or had a subsidy that the last one has not.
            return Some(format!("dropped out, and stayed out at a price of {end}"));
        }
        Some(format!("dropped out at a price of {}", decimal(price, 6)))
    }

    /// The last price of a request node.
    pub fn final_price(&self, request: &str) -> Option<f64> {
        self.requests.get(request)?.last()?.price
    }
}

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
    let values = history.rows.iter().flat_map(|row| &row.values);
    let names = values.map(|(name, _)| *name).unique();
    for name in names.sorted_by_cached_key(ValueName::to_string) {
        columns.number(&name.to_string(), move |row| {
            let found = row.values.iter().find(|(other, _)| *other == name);
            found.map(|(_, value)| *value)
        });
    }
    columns.csv(folder.join(FILE_NAME))?.write(&history.rows)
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
