//! The market: what nodes pay for what they hold, and how prices came about.
//!
//! ```text
//! events ──▶ history (prices, values) ──▶ prices.csv, last_bids.csv, drop_outs.csv ──▶ chart, replay, explain
//!               │ last prices, restarts
//!               ▼
//! outcome ──▶ settlement (holders ──▶ vcg, final prices ──▶ limits) ──▶ payments ──▶ table, screen, chart
//! ```
//!
//! Strategies act on `bidding.bid`, and are refused by `bidding.payment`, so [`huddle_scenario`] reads
//! both keys.
//!
//! A request is paid for after the run. The nodes that place [`jobs`] agree on payments as they go, and
//! the same accounts sum these up.

mod bid_table;
mod drop_outs;
mod final_prices;
mod history;
mod holder;
pub mod jobs;
mod last_bids;
mod last_prices;
mod limits;
mod live;
mod metrics;
mod noticed;
mod page;
mod payments;
mod payments_chart;
mod prices_chart;
mod restarts;
mod screen;
mod settlement;
mod side;
mod table;
mod vcg;

use std::io;
use std::path::Path;

pub(crate) use self::payments::Settled;
use huddle_chart::Chart;
use huddle_problem::metric::Section;
pub use huddle_problem::model::Limit;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_record::{LastBids, ReadError, Recording, Summary};
pub use huddle_record::{PriceRow, PriceSummary, PriceTable};
use huddle_scenario::reading::Cursor;
use huddle_screen::table::Rows;

use self::history::History;
pub use self::live::LivePrices;
use self::payments::Bidders;
pub use self::payments::{Account, Payments};
pub use self::restarts::{EarlierAuction, LastAuction};
pub use self::settlement::pay_final_prices;
use self::side::Side;
use crate::page::{Module, PageData, modules};
use crate::{Facet, FacetObserver, Files, Keys, Presentation, Results, Shown};

/// The price of each request node over time, with its changes of holder.
pub const PRICES: Chart = Chart::new("prices", prices_chart::compose);

/// The value, the bid and the payment of each holder.
pub const PAYMENTS: Chart = Chart::new("payments", payments_chart::compose);

/// The facet.
pub struct Market;

impl Facet for Market {
    fn name(&self) -> &'static str {
        "market"
    }

    /// Only the run shows whether there are prices.
    fn is_used(&self, plan: &Plan) -> bool {
        plan.work.has_views()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        has_payments(summary) && !summary.has_jobs() || summary.sections.has("price_changes")
    }
}

fn has_payments(summary: &Summary) -> bool {
    summary.sections.has("revenue") || summary.sections.has("payment_rule")
}

impl Keys for Market {
    fn read_keys(&self, at: &Cursor, plan: &mut Plan) {
        if let Some(bidders) = Bidders::read(at, plan) {
            plan.sections.insert(bidders);
        }
    }
}

impl Results for Market {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&metrics::METRICS)
    }

    fn observer(&self, run: &Run) -> Option<Box<dyn FacetObserver>> {
        if let Some(shared) = run.sections.get::<LivePrices>() {
            return Some(Box::new(shared.clone()));
        }
        Some(Box::new(History::of(run)?))
    }

    fn begin(&self, run: &Run, recording: &mut Recording) {
        if run.protocol.records_prices {
            let prices = PriceSummary { price_changes: 0 };
            recording.summary.sections.add(&prices);
        }
    }

    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary) {
        if let Some(history) = outcome.sections.get::<History>() {
            let price_changes = history.changes;
            summary.sections.add(&PriceSummary { price_changes });
            summary.warnings.extend(history.warning());
        }
        if payments::apply_to(plan) {
            let settled = Settled::of(outcome);
            summary.sections.add(&settled.payments);
            summary.warnings.extend(settled.warnings);
            // A study must not keep a run that lacks its payments only by chance.
            summary.partial |= settled.is_cut_short;
        }
    }

    fn write(
        &self,
        _: &Plan,
        outcome: &Outcome,
        summary: &Summary,
        files: &Files,
    ) -> io::Result<()> {
        if let Some(payments) = summary.sections.get::<Payments>() {
            payments.write(files.folder)?;
        }
        let history = outcome.sections.get::<History>();
        let Some(history) = history.filter(|_| files.level >= RecordLevel::Metrics) else {
            return Ok(());
        };
        if history.last.are_standing_bids() {
            last_bids::write(files.folder, outcome, &history.last)?;
        } else if history.losers.has_prices() {
            history.losers.write(files.folder, outcome, &history.last)?;
        }
        table::write(files.folder, &outcome.request().problem, history)
    }

    fn read(&self, folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        let summary = &recording.summary;
        if has_payments(summary) {
            summary.section::<Payments>(folder)?;
        }
        if summary.sections.has("price_changes") {
            summary.section::<PriceSummary>(folder)?;
        }
        let version = summary.format_version;
        if let Some(table) = table::read(folder, version)? {
            recording.sections.insert(table);
        }
        if let Some(bids) = last_bids::read(folder, version)? {
            recording.sections.insert(bids);
        }
        let losers = drop_outs::read(folder, version)?;
        if let Some(losers) = losers.or_else(|| drop_outs::migrate(recording)) {
            recording.sections.insert(losers);
        }
        Ok(())
    }
}

impl Presentation for Market {
    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        if let Some(payments) = run.summary.sections.get::<Payments>() {
            rows.add("payments", screen::accounts(&payments));
            let total = [screen::total(&payments)].into_iter();
            rows.add(
                payments.name_of_total(),
                total.chain(screen::origin(&payments)),
            );
            rows.add("auction", screen::auctions(&payments));
        }
    }

    fn charts(&self) -> &'static [Chart] {
        &[PRICES, PAYMENTS]
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        if let Some(table) = recording.sections.get::<PriceTable>() {
            let side = Side::of(recording, table);
            data.insert("prices", &page::series(&side.table(table)));
            data.insert("is_bidding_open", &recording.summary.is_bidding_open());
            let standing = recording.sections.get::<LastBids>();
            data.insert("has_standing_bids", &standing.is_some());
            data.insert("price_sign", &side.shown(1.0));
            data.insert("paid", &prices_chart::paid(recording, table, side));
            data.insert(
                "price_falls",
                &prices_chart::why_prices_fall(recording, table, side),
            );
        }
    }

    fn modules(&self) -> &'static [Module] {
        modules!["market-page.js", "payments.js", "prices.js"]
    }

    fn entry_module(&self) -> Option<&'static str> {
        Some("huddle/market-page.js")
    }
}
