//! `drop_outs.csv`: the price that has beaten the last bid of each loser.
//!
//! It does not follow from `prices.csv`, in which a bid that is outdated when it is made has no row.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use huddle_problem::model::{ContainerId, Credits, RequestId};
use huddle_problem::outcome::Outcome;
use huddle_record::file::{if_present, read_rows};
use huddle_record::table::Columns;
use huddle_record::{
    DropOut, DropOuts, FileError, FormatVersion, LastBids, PriceTable, ReadError, Recording,
};

use super::history::Standing;
use super::last_prices::LastPrices;
use crate::views::chart::disruptions;

const FILE_NAME: &str = "drop_outs.csv";

/// Follows the bidders on each request node.
#[derive(Clone, Debug, Default)]
pub struct Losers(BTreeMap<RequestId, Bidding>);

#[derive(Clone, Debug, Default)]
struct Bidding {
    standing: Option<Standing>,
    /// The nodes whose last bid nobody has beaten since.
    unbeaten: BTreeSet<ContainerId>,
    /// The others, each with the price that has beaten it.
    beaten: BTreeMap<ContainerId, Credits>,
}

impl Losers {
    /// A node bids. Unless it becomes the holder, it has lost to the price that stands.
    pub fn bid(&mut self, request: RequestId, node: ContainerId) {
        let bidding = self.0.entry(request).or_default();
        match bidding.standing {
            Some(Standing {
                holder: Some(holder),
                price,
                ..
            }) if holder != node => {
                bidding.beaten.insert(node, price);
            }
            _ => {
                bidding.beaten.remove(&node);
                bidding.unbeaten.insert(node);
            }
        }
    }

    /// A request node has another price or holder.
    pub fn set_price(&mut self, request: RequestId, standing: Standing) {
        let bidding = self.0.entry(request).or_default();
        bidding.standing = Some(standing);
        if let Some(holder) = standing.holder {
            for node in std::mem::replace(&mut bidding.unbeaten, BTreeSet::from([holder])) {
                bidding.beaten.insert(node, standing.price);
            }
            bidding.beaten.remove(&holder);
        }
    }

    /// Writes the table. It leaves out the nodes that are known to be gone, whose bids are void.
    pub fn write(&self, folder: &Path, outcome: &Outcome, prices: &LastPrices) -> io::Result<()> {
        let problem = prices.last_problem(outcome);
        let mut rows = Vec::new();
        for (request, bidding) in self.0.range(..RequestId::at(problem.request.len())) {
            let Some(standing) = bidding.standing else {
                continue;
            };
            let mut losers = bidding.beaten.clone();
            if standing.holder.is_none() {
                // These have released it, and have not taken it again at its last price.
                losers.extend(bidding.unbeaten.iter().map(|node| (*node, standing.price)));
            }
            losers.retain(|node, _| problem.container.component_of(*node).is_some());
            rows.extend(losers.into_iter().map(|(node, price)| DropOut {
                request: problem.request.name(*request).to_owned(),
                node: problem.container.name(node).to_owned(),
                price: price.to_f64(),
            }));
        }

        let mut columns = Columns::<DropOut>::new();
        columns.text("request", |row| row.request.clone());
        columns.text("node", |row| row.node.clone());
        columns.number("price", |row| row.price);
        columns.csv(folder.join(FILE_NAME))?.write(&rows)
    }

    /// Whether any price was recorded, and not only other values.
    pub fn has_prices(&self) -> bool {
        self.0.values().any(|bidding| bidding.standing.is_some())
    }
}

/// The table of a run, if it has one.
pub fn read(folder: &Path, version: FormatVersion) -> Result<Option<DropOuts>, ReadError> {
    if_present(&folder.join(FILE_NAME), |path| {
        let rows: Vec<DropOut> = read_rows(path, version)?;
        if rows.iter().all(|row| row.price.is_finite()) {
            return Ok(DropOuts(rows));
        }
        Err(ReadError {
            path: path.to_owned(),
            reason: FileError::Io(io::Error::other("a number is damaged")),
        })
    })
}

/// Derives the table for a folder from before 0.4.0, which has none, from its prices and events.
/// `None` if any bid is missing, since the prices alone would be misleading.
pub fn migrate(recording: &Recording) -> Option<DropOuts> {
    let prices = recording.sections.get::<PriceTable>()?;
    let record = recording.bids.as_ref()?;
    let requests = &recording.time_series.as_ref()?.requests;
    let has_all_bids =
        record.total == record.bids.len() as u64 && recording.summary.event_nodes.is_none();
    if !has_all_bids || recording.sections.get::<LastBids>().is_some() {
        return None;
    }

    // For each request node and bidder, the first row of prices that can have beaten its last bid.
    let mut first_rows: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    let mut advance = |names, row: usize| {
        let first = first_rows.entry(names).or_default();
        *first = row.max(*first);
    };
    for (request, rows) in &prices.requests {
        for (position, row) in rows.iter().enumerate() {
            if let Some(holder) = &row.holder {
                advance((request.as_str(), holder.as_str()), position + 1);
            }
        }
    }
    for bid in record.bids.iter().filter(|bid| bid.credits.is_some()) {
        let request = requests.get(bid.request as usize)?.name.as_str();
        let rows = prices.requests.get(request).map_or(&[][..], Vec::as_slice);
        let at_ms = crate::milliseconds(bid.at);
        let later = rows.partition_point(|row| row.at_ms <= at_ms);
        advance((request, bid.bidder.as_str()), later.saturating_sub(1));
    }

    // The folder does not say whether the bids of these nodes still count.
    let gone = disruptions::stopped(&recording.summary.disruptions);
    first_rows.retain(|(_, node), _| !gone.contains(node));

    let losers = first_rows
        .into_iter()
        .filter_map(|((request, node), first)| {
            let rows = prices.requests.get(request)?;
            let next_held = rows[first..].iter().find(|row| row.holder.is_some());
            let beating = next_held.or(rows.last())?;
            if beating.holder.as_deref() == Some(node) {
                return None;
            }
            Some(DropOut {
                request: request.to_owned(),
                node: node.to_owned(),
                price: beating.price?,
            })
        });
    Some(DropOuts(losers.collect()))
}
