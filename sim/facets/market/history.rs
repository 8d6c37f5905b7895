//! Follows the prices and other values that nodes record.
//!
//! Each node has a price list of its own, and they differ while news is on its way. The history is
//! that of the list on which they would agree if nobody bid any more. So a bid that is outdated when
//! it is made does not show as a fall of the price.

use std::collections::{BTreeMap, HashSet};
use std::io;

use huddle_problem::event::{Event, EventKind, Observer, ValueName};
use huddle_problem::model::{ContainerId, Credits, RequestId};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_problem::wording::count;

use super::drop_outs::Losers;
use super::last_prices::LastPrices;
use super::restarts::Restarts;
use crate::FacetObserver;

/// The most rows that are kept.
const MAX_ROWS: usize = 500_000;

/// A price with its holder. They are compared in the order of their fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Standing {
    version: u64,
    /// The price as it was recorded.
    recorded: Credits,
    pub holder: Option<ContainerId>,
    /// What the holder would pay.
    pub price: Credits,
}

/// A request node after a node has recorded something about it.
#[derive(Clone, Debug)]
pub struct Row {
    pub at: Nanos,
    pub request: RequestId,
    pub standing: Option<Standing>,
    pub values: Vec<(ValueName, f64)>,
    /// The node that has recorded it.
    node: ContainerId,
}

/// All that the nodes of a run have recorded.
#[derive(Clone, Debug)]
pub struct History {
    /// In time order.
    pub rows: Vec<Row>,
    /// How often a price or its holder has changed.
    pub changes: u64,
    pub last: LastPrices,
    /// Empty under standing bids, where each loser has a last bid of its own.
    pub losers: Losers,
    /// `None` unless faults can begin new auctions, whose payments matter.
    restarts: Option<Restarts>,
    standing: BTreeMap<RequestId, Standing>,
    is_thinned: bool,
}

impl History {
    /// The empty history of a run; `None` if its events would say nothing of the market.
    pub fn of(run: &Run) -> Option<Self> {
        let restarts = Restarts::of(run);
        (run.protocol.records_prices || restarts.is_some()).then(|| Self {
            rows: Vec::new(),
            changes: 0,
            last: LastPrices::new(run.protocol.pricing),
            losers: Losers::default(),
            restarts,
            standing: BTreeMap::new(),
            is_thinned: false,
        })
    }

    pub fn warning(&self) -> Option<String> {
        let limit = count(MAX_ROWS as u64);
        let text = format!("`prices.csv` is thinned out to at most {limit} rows.");
        self.is_thinned.then_some(text)
    }

    fn set_price(&mut self, event: &Event, request: RequestId, new: Standing) {
        let before = self.standing.get(&request).copied();
        let is_outdated = new.version > 0 && Some(new) < before;
        if !self.last.are_standing_bids() {
            if !is_outdated {
                self.losers.set_price(request, new);
            } else if let Some(bidder) = new.holder {
                self.losers.bid(request, bidder);
            }
        }
        if is_outdated {
            return;
        }
        self.standing.insert(request, new);
        if before.is_none_or(|it| it.price != new.price || it.holder != new.holder) {
            self.changes += 1;
            self.add_row(event, request);
        }
    }

    /// What one node records about a request node at one moment shares a row.
    fn set_value(&mut self, event: &Event, request: RequestId, name: ValueName, value: f64) {
        let has_row = self.rows.last().is_some_and(|last| {
            (last.at, last.node, last.request) == (event.at, event.node, request)
                && last.values.iter().all(|(other, _)| *other != name)
        });
        if !has_row {
            self.add_row(event, request);
        }
        if let Some(row) = self.rows.last_mut() {
            row.values.push((name, value));
        }
    }

    fn add_row(&mut self, event: &Event, request: RequestId) {
        if self.rows.len() == MAX_ROWS {
            self.thin_out();
        }
        self.rows.push(Row {
            // A live run may report an event late.
            at: self.rows.last().map_or(0, |last| last.at).max(event.at),
            request,
            standing: self.standing.get(&request).copied(),
            values: Vec::new(),
            node: event.node,
        });
    }

    /// Drops every other row of each request node, but not its last.
    fn thin_out(&mut self) {
        let mut skips_next = HashSet::new();
        self.rows.reverse();
        self.rows
            .retain(|row| !skips_next.remove(&row.request) && skips_next.insert(row.request));
        self.rows.reverse();
        self.is_thinned = true;
    }
}

impl Observer for History {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if let Some(restarts) = &mut self.restarts {
            restarts.observe(event, &self.last);
        }
        self.last.observe(event);
        match event.kind {
            EventKind::Bid { request, .. } if !self.last.are_standing_bids() => {
                self.losers.bid(request, event.node);
            }
            EventKind::Price {
                request,
                price,
                is_held,
                version,
            } => {
                let holder = is_held.then_some(event.node);
                let new = Standing {
                    version,
                    recorded: price,
                    holder,
                    price: holder.map_or(price, |node| self.last.within_bid(node, price)),
                };
                self.set_price(event, request, new);
            }
            EventKind::Value {
                request,
                name,
                value,
            } => self.set_value(event, request, name, value),
            _ => {}
        }
        Ok(())
    }
}

impl FacetObserver for History {
    fn finish(mut self: Box<Self>, outcome: &mut Outcome) {
        // A strategy of one's own may name a request node that the problem does not have.
        let requests = outcome.request().problem.request.len();
        self.rows.retain(|row| row.request.index() < requests);
        if let Some(restarts) = self.restarts.take() {
            outcome.sections.insert(restarts);
        }
        if !self.rows.is_empty() {
            outcome.sections.insert(*self);
        }
    }
}
