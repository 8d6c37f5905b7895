//! A stream of jobs as a market: what owners have paid, and what nodes have earned.
//!
//! ```text
//! all starts, with their deals ──▶ ledger (what counts, and for how long) ──▶ totals, invariant
//!                                   ╰──▶ jobs.csv, awards.csv, job_bids.csv, market.csv ──▶ chart, page
//! ```
//!
//! The deals themselves are made during the run, by whichever node chooses among the bids: see
//! [`Deal`](huddle_problem::workload::Deal).

mod chart;
mod check;
pub(crate) mod explain;
mod ledger;
mod metrics;
mod page;
mod series;
mod starts;
mod tables;
mod totals;

use std::io;
use std::path::Path;

use huddle_chart::Chart;
use huddle_problem::metric::Section;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{MAX_RUN_TIME, Payment, Per, Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_problem::workload::Workload;
use huddle_record::{ReadError, Recording, Summary};
use huddle_runtime::Unsupported;
use huddle_screen::table::Rows;

pub(crate) use self::ledger::Ledger;
pub use self::metrics::superseded_metrics;
pub use self::series::{Interval, intervals};
pub(crate) use self::tables::add_columns_of_jobs;
use self::totals::Totals;
use super::payments::Account;
use super::{PAYMENTS, Payments, payments, screen};
use crate::page::{Module, PageData, modules};
use crate::{Facet, Files, Keys, Presentation, Purpose, Results, Shown, invariant};

/// The price of jobs and the load over time.
pub const MARKET: Chart = Chart::new("market", chart::compose);

/// The facet of the market, for runs of jobs.
pub struct JobMarket;

/// Whether the jobs of a plan are paid for.
pub(crate) fn is_market(plan: &Plan) -> bool {
    plan.jobs().is_some() && plan.bidding.payment != Payment::None
}

/// Refuses a rent for jobs that never end, unless the run says until when it is due.
pub(crate) fn check_end_of_rent(plan: &Plan, workload: &Workload) -> Result<(), Unsupported> {
    if !is_market(plan) || plan.bidding.per != Per::Second || plan.run.until.time < MAX_RUN_TIME {
        return Ok(());
    }
    let Some(kind) = workload.endless_kind() else {
        return Ok(());
    };
    let reason = format!(
        "the jobs of `{}` never end, so `per: second` would charge them for ever; give them a \
         `lifetime`, or end the run with `run.until.time`",
        kind.name
    );
    Err(Unsupported::at("bidding.per", reason))
}

/// Whether each node is paid in a run what a stored summary says; true of a run without payments.
pub(crate) fn has_same_payments(stored: &Summary, outcome: &Outcome) -> bool {
    let Some((before, ledger)) = stored.sections.get::<Totals>().zip(outcome.sections.get()) else {
        return true;
    };
    let again = Totals::of(&outcome.run.plan, outcome.jobs(), ledger);
    let [before, again] = [before, again].map(|totals| totals.payments.into_iter());
    let paid = |account: Account| (account.node, account.payment);
    before.map(paid).eq(again.map(paid))
}

fn ledger(outcome: &Outcome) -> &Ledger {
    outcome.sections.get().expect("a market has a ledger")
}

impl Facet for JobMarket {
    fn name(&self) -> &'static str {
        "market of jobs"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        is_market(plan)
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.sections.has("owner_surplus")
    }

    fn refusal(&self, _: &Plan, purpose: Purpose) -> Option<&'static str> {
        (purpose == Purpose::Learning)
            .then_some("is a market, and the scores of a learned table are no money")
    }
}

impl Keys for JobMarket {}

impl Results for JobMarket {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&metrics::METRICS)
    }

    fn begin(&self, run: &Run, recording: &mut Recording) {
        recording.summary.sections.add(&Totals::planned(&run.plan));
    }

    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let ledger = ledger(outcome);
        summary
            .sections
            .add(&Totals::of(plan, outcome.jobs(), ledger));
        let status = check::paid_fairly(plan, outcome.jobs(), ledger);
        summary
            .invariants
            .extend(invariant::summarise([("payments_within_limits", status)]));
        summary.warnings.extend(totals::warnings(plan, ledger));
    }

    fn write(
        &self,
        plan: &Plan,
        outcome: &Outcome,
        summary: &Summary,
        files: &Files,
    ) -> io::Result<()> {
        if let Some(totals) = summary.sections.get::<Totals>() {
            payments::write_accounts(files.folder, &totals.payments)?;
        }
        if files.level >= RecordLevel::Metrics {
            tables::write(files.folder, plan, outcome.jobs(), ledger(outcome))?;
            series::write(files.folder, outcome.jobs(), ledger(outcome))?;
        }
        Ok(())
    }

    fn read(&self, folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        let version = recording.summary.format_version;
        recording.summary.section::<Totals>(folder)?;
        if let Some(series) = series::read(folder, version)? {
            recording.sections.insert(series);
        }
        // The page of a large run has no single jobs.
        if !recording.jobs.replay.jobs.is_empty() {
            recording.sections.insert(tables::read(folder, version)?);
        }
        Ok(())
    }
}

impl Presentation for JobMarket {
    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        let sections = &run.summary.sections;
        if let Some((payments, totals)) = sections.get::<Payments>().zip(sections.get::<Totals>()) {
            let jobs = run.summary.jobs.as_ref();
            let period = jobs.and_then(|jobs| jobs.measurement.as_ref());
            let total = screen::total(&payments) + &totals.mean_in_words(period);
            rows.add(payments.name_of_total(), [total]);
            rows.add("welfare", totals.welfare_in_words(period));
            rows.add("payments", screen::accounts(&payments));
        }
    }

    fn charts(&self) -> &'static [Chart] {
        &[MARKET, PAYMENTS]
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        page::add_data(recording, data);
    }

    fn modules(&self) -> &'static [Module] {
        modules!["job-market-page.js"]
    }

    fn entry_module(&self) -> Option<&'static str> {
        Some("huddle/job-market-page.js")
    }
}
