//! `market.csv`: the deals of a run in equal intervals of time.

use std::io;
use std::path::Path;
use std::sync::Arc;

use huddle_problem::plan::Nanos;
use huddle_problem::workload::Deal;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_record::file::{if_present, read_rows, write_rows};
use huddle_record::{FormatVersion, ReadError};
use serde::{Deserialize, Serialize};

use super::ledger::Ledger;
use crate::milliseconds;

const FILE_NAME: &str = "market.csv";

/// An interval has about this many jobs, within the limits on the number of intervals.
const JOBS_PER_INTERVAL: usize = 20;
const MIN_INTERVALS: usize = 10;
const MAX_INTERVALS: usize = 100;

/// All intervals in order; none if nothing was decided.
#[derive(Debug)]
pub struct Series(pub Vec<Interval>);

/// The placements that have started in one interval. Amounts are those agreed for a whole job, and
/// `None` if there was none.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Interval {
    /// When it begins.
    pub from_ms: f64,
    /// When it ends.
    pub until_ms: f64,
    /// The number of placements.
    pub started: u64,
    /// The jobs that were refused as too expensive.
    pub too_expensive: u64,
    /// Those that were refused for any other reason.
    pub refused_otherwise: u64,
    /// What a placement was truly worth to its nodes, on average.
    pub mean_value: Option<f64>,
    /// What they paid for it, on average.
    pub mean_payment: Option<f64>,
    /// The least that they paid.
    pub lowest_payment: Option<f64>,
    /// The most that they paid.
    pub highest_payment: Option<f64>,
}

impl Series {
    /// Whether nodes are paid. Pictures then show costs and prices as positive amounts.
    pub fn is_purchase(&self) -> bool {
        let sum = |it: &Interval| Some(it.mean_payment? * it.started as f64);
        self.0.iter().filter_map(sum).sum::<f64>() <= 0.0
    }
}

pub fn write(folder: &Path, outcome: &JobsOutcome, ledger: &Ledger) -> io::Result<()> {
    let refused = outcome.jobs.iter().filter(|it| it.state.is_refused());
    let refusals: Vec<_> = refused
        .filter_map(|it| Some((it.ended?, it.state)))
        .collect();
    let placements = ledger.placements.iter().filter(|it| it.is_awarded);
    let deals: Vec<_> = placements
        .map(|it| (it.started, Arc::clone(&it.deal)))
        .collect();
    write_rows(
        &folder.join(FILE_NAME),
        intervals(&deals, &refusals).into_iter(),
    )
}

pub fn read(folder: &Path, version: FormatVersion) -> Result<Option<Series>, ReadError> {
    if_present(&folder.join(FILE_NAME), |path| {
        read_rows(path, version).map(Series)
    })
}

/// The rows of `market.csv` for the starts and refusals of jobs, each with its time.
pub fn intervals(deals: &[(Nanos, Arc<Deal>)], refusals: &[(Nanos, JobState)]) -> Vec<Interval> {
    let starts = deals.iter().map(|(started, _)| *started);
    let Some(last) = starts.chain(refusals.iter().map(|(at, _)| *at)).max() else {
        return Vec::new();
    };
    let decided = deals.len() + refusals.len();
    let count = (decided / JOBS_PER_INTERVAL).clamp(MIN_INTERVALS, MAX_INTERVALS) as u64;
    let length = last / count + 1;
    let interval = |number: u64| Interval {
        from_ms: milliseconds(number * length),
        until_ms: milliseconds((number + 1) * length),
        ..Interval::default()
    };
    let mut intervals: Vec<Interval> = (0..=last / length).map(interval).collect();
    for &(at, state) in refusals {
        let interval = &mut intervals[(at / length) as usize];
        match state {
            JobState::TooExpensive => interval.too_expensive += 1,
            _ => interval.refused_otherwise += 1,
        }
    }
    for (started, deal) in deals {
        let interval = &mut intervals[(started / length) as usize];
        let payment = deal.payment().to_f64();
        interval.started += 1;
        *interval.mean_value.get_or_insert_default() += deal.value().to_f64();
        *interval.mean_payment.get_or_insert_default() += payment;
        interval.lowest_payment = Some(interval.lowest_payment.unwrap_or(payment).min(payment));
        interval.highest_payment = Some(interval.highest_payment.unwrap_or(payment).max(payment));
    }
    // So far, the means are sums.
    for interval in &mut intervals {
        let means = [&mut interval.mean_value, &mut interval.mean_payment];
        for mean in means.into_iter().flatten() {
            *mean /= interval.started as f64;
        }
    }
    intervals
}
