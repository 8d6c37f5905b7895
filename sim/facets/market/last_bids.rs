//! `last_bids.csv`: where each standing bid has stopped, those of the losers included.

use std::io;
use std::path::Path;

use huddle_problem::outcome::Outcome;
use huddle_record::file::{if_present, read_rows};
use huddle_record::table::Columns;
use huddle_record::{FileError, FormatVersion, LastBid, LastBids, ReadError};

use super::last_prices::LastPrices;
use crate::milliseconds;

const FILE_NAME: &str = "last_bids.csv";

pub fn write(folder: &Path, outcome: &Outcome, prices: &LastPrices) -> io::Result<()> {
    let end = outcome.request();
    let problem = prices.last_problem(outcome);
    let problem = problem.as_bid(outcome.run.plan.bidding.bid.as_ref());
    let mut rows = Vec::new();
    for (request, node, bid, at) in prices.standing_bids(&problem) {
        let held = end.holdings.by_node.get(&node);
        rows.push(LastBid {
            request: problem.request.name(request).to_owned(),
            node: problem.container.name(node).to_owned(),
            bid: bid.to_f64(),
            time_ms: milliseconds(at),
            holds: held.is_some_and(|held| held.contains(&request)),
        });
    }

    let mut columns = Columns::<LastBid>::new();
    columns.text("request", |row| row.request.clone());
    columns.text("node", |row| row.node.clone());
    columns.number("bid", |row| row.bid);
    columns.number("time_ms", |row| row.time_ms);
    columns.boolean("holds", |row| row.holds);
    columns.csv(folder.join(FILE_NAME))?.write(&rows)
}

/// The table of a run, if it has one.
pub fn read(folder: &Path, version: FormatVersion) -> Result<Option<LastBids>, ReadError> {
    if_present(&folder.join(FILE_NAME), |path| {
        let rows: Vec<LastBid> = read_rows(path, version)?;
        if rows
            .iter()
            .all(|it| it.bid.is_finite() && it.time_ms.is_finite())
        {
            return Ok(LastBids(rows));
        }
        Err(ReadError {
            path: path.to_owned(),
            reason: FileError::Io(io::Error::other("a number is damaged")),
        })
    })
}
