//! The tables from which each payment can be confirmed.
//!
//! ```text
//! jobs.csv       gains the sums for each job
//! awards.csv     a row for each node of each placement, with the amounts as they were agreed
//! job_bids.csv   the best bids behind each placement, and behind each job that is too expensive
//! ```

use std::io;
use std::path::Path;

use huddle_problem::model::{Credits, Limit};
use huddle_problem::plan::{Per, Plan};
use huddle_problem::workload::outcome::JobsOutcome;
use huddle_problem::workload::{Offer, Share};
use huddle_record::file::read_rows;
use huddle_record::table::Columns;
use huddle_record::{FormatVersion, ReadError};
use serde::Deserialize;

use super::ledger::{Bill, Ledger, Placement, in_credits, times};
use crate::milliseconds;

pub const AWARDS: &str = "awards.csv";
const BIDS: &str = "job_bids.csv";

/// Adds the columns of `jobs.csv`, whose rows are the numbers of jobs.
pub fn add_columns_of_jobs<'a>(
    columns: &mut Columns<'a, usize>,
    per: Per,
    outcome: &'a JobsOutcome,
    bills: &'a [Option<Bill>],
) {
    let stated = |job: usize| outcome.jobs[job].job.worth.map(Credits::to_f64);
    let amount = |job: usize, of: fn(Bill) -> i128| bills[job].map(of).map(in_credits);
    columns.number("worth", move |&job| match per {
        Per::Job => stated(job),
        Per::Second => stated(job).and(amount(job, |bill| bill.worth)),
    });
    columns.number("value", move |&job| amount(job, |bill| bill.amounts.value));
    let if_paid = move |job: usize, of: fn(Bill) -> i128| bills[job]?.counts.and(amount(job, of));
    columns.number("bid", move |&job| if_paid(job, |bill| bill.amounts.bid));
    columns.number("payment", move |&job| {
        if_paid(job, |bill| bill.amounts.payment)
    });
    let refused_bid = |job: usize| {
        let record = &outcome.jobs[job];
        let deal = record
            .deal
            .as_ref()
            .filter(|it| record.is_priced_out() && !it.shares.is_empty());
        deal.map(|deal| deal.bid().to_f64())
    };
    columns.number("refused_bid", move |&job| refused_bid(job));
    if per == Per::Second {
        columns.number("worth_per_s", move |&job| stated(job));
        columns.number("paid_s", |&job| bills[job]?.counts.map(times));
    }
}

/// Writes the other two tables.
pub fn write(folder: &Path, plan: &Plan, outcome: &JobsOutcome, ledger: &Ledger) -> io::Result<()> {
    write_awards(folder, plan, ledger)?;
    write_bids(folder, plan, outcome, ledger)
}

fn write_awards(folder: &Path, plan: &Plan, ledger: &Ledger) -> io::Result<()> {
    let container = &plan.instance.container;
    let mut columns = Columns::<(usize, &Placement, &Share)>::new();
    columns.integer("job", |(_, it, _)| u64::from(it.job));
    columns.integer("placement", |(number, ..)| *number as u64);
    columns.number("started_ms", |(_, it, _)| milliseconds(it.started));
    columns.number("ended_ms", |(_, it, _)| it.ended.map(milliseconds));
    columns.text("node", |(.., share)| container.name(share.node));
    columns.number("value", |(.., share)| share.value.to_f64());
    columns.number("bid", |(.., share)| share.bid.to_f64());
    columns.number("payment", |(.., share)| share.payment.to_f64());
    columns.number("margin", |(.., share)| share.margin.map(Credits::to_f64));
    columns.text("limit", |(.., share)| share.limit.map_or("", Limit::name));
    columns.number("counts", |(_, it, _)| times(it.counts.unwrap_or(0)));
    columns.number("cost_counts", |(_, it, _)| times(it.costs.counts));
    columns.number("worth_counts", |(_, it, _)| times(it.earnings.counts));
    let placements = ledger.placements.iter().enumerate();
    let rows = placements
        .flat_map(|(number, it)| it.deal.shares.iter().map(move |share| (number, it, share)));
    columns.csv(folder.join(AWARDS))?.write(rows)
}

/// A bid, with its job and the number of the placement that it led to.
struct BidOnJob<'a> {
    job: usize,
    placement: Option<usize>,
    offer: &'a Offer,
}

fn write_bids(
    folder: &Path,
    plan: &Plan,
    outcome: &JobsOutcome,
    ledger: &Ledger,
) -> io::Result<()> {
    let container = &plan.instance.container;
    let kinds = &plan.workload().expect("a market has jobs").kinds;
    let mut columns = Columns::<BidOnJob>::new();
    columns.integer("job", |row| row.job as u64);
    columns.integer("placement", |row| row.placement.map(|number| number as u64));
    columns.text("task", |row| {
        let kind = &kinds[outcome.jobs[row.job].job.kind as usize];
        &*kind.request.nodes[usize::from(row.offer.task)].name
    });
    columns.text("node", |row| container.name(row.offer.node));
    columns.number("bid", |row| row.offer.bid.to_f64());
    columns.number("penalty", |row| row.offer.penalty.to_f64());
    columns.boolean("preempts", |row| row.offer.preempts);

    let mut table = columns.csv(folder.join(BIDS))?;
    let mut placements = ledger.placements.iter().enumerate().peekable();
    for (job, record) in outcome.jobs.iter().enumerate() {
        let own = std::iter::from_fn(|| placements.next_if(|(_, it)| it.job as usize == job));
        let refused = record.deal.iter().filter(|_| record.is_priced_out());
        let deals = own.map(|(number, it)| (Some(number), &it.deal));
        for (placement, deal) in deals.chain(refused.map(|deal| (None, deal))) {
            for offer in &deal.offers {
                table.push(&BidOnJob {
                    job,
                    placement,
                    offer,
                })?;
            }
        }
    }
    table.finish()
}

/// The three tables, as far as the page needs them.
#[derive(Debug)]
pub struct Tables {
    pub jobs: Vec<JobRow>,
    pub awards: Vec<AwardRow>,
    pub bids: Vec<BidRow>,
}

#[derive(Debug, Deserialize)]
pub struct JobRow {
    pub worth: Option<f64>,
    pub refused_bid: Option<f64>,
    #[serde(default)]
    pub worth_per_s: Option<f64>,
}

#[derive(Debug, Deserialize)]
pub struct AwardRow {
    pub job: u32,
    pub placement: u64,
    pub node: String,
    pub value: f64,
    pub bid: f64,
    pub payment: f64,
    pub limit: Option<Limit>,
    pub counts: f64,
}

#[derive(Debug, Deserialize)]
pub struct BidRow {
    pub job: u32,
    pub placement: Option<u64>,
    pub task: String,
    pub node: String,
    pub bid: f64,
    pub penalty: f64,
    pub preempts: bool,
}

pub fn read(folder: &Path, version: FormatVersion) -> Result<Tables, ReadError> {
    Ok(Tables {
        jobs: read_rows(&folder.join("jobs.csv"), version)?,
        awards: read_rows(&folder.join(AWARDS), version)?,
        bids: read_rows(&folder.join(BIDS), version)?,
    })
}
