//! The books of a market. A job can be interrupted, and can even run twice at a time. It pays once
//! and is worth its worth once, but all work has its cost.
//!
//! | | `per: job` | `per: second` |
//! |---|---|---|
//! | pays | the first placement that finishes, or else the oldest that still runs | at each moment the oldest that runs, until one has finished |
//! | earns the worth, and positive credits | the same | the first that finishes, or else the oldest that still runs; without a lifetime, at each moment the oldest |
//! | has negative credits | that one whole, and each other by the share of the lifetime that it ran | each one for as long as it ran |

use std::iter::Sum;
use std::ops::Add;
use std::sync::Arc;

use huddle_problem::model::Credits;
use huddle_problem::plan::{MAX_RUN_TIME, Nanos, Per, SECOND};
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::{Deal, Job, Share};

use super::starts::{Start, starts};

/// All placements, by job and then by their start.
#[derive(Debug)]
pub struct Ledger {
    pub placements: Vec<Placement>,
}

/// One start of a job.
#[derive(Debug)]
pub struct Placement {
    pub job: u32,
    pub started: Nanos,
    /// When it stopped there, whether or not another copy had started; `None` if it still runs.
    pub ended: Option<Nanos>,
    pub deal: Arc<Deal>,
    /// Whether its nodes were chosen by their bids. Otherwise the job ran there from the start, and
    /// its deal has only their true values.
    pub is_awarded: bool,
    /// How many times its bids and payments count, in billionths: once or not at all, or for each
    /// second. `None` if it is not paid for.
    pub counts: Option<u64>,
    /// How its negative credits count.
    pub costs: Accrual,
    /// How the worth of the job and positive credits count.
    pub earnings: Accrual,
}

/// How many times an amount counts, in billionths, and the time over which that accrues evenly.
#[derive(Clone, Copy, Debug, Default)]
pub struct Accrual {
    pub counts: u64,
    from: Nanos,
    until: Nanos,
}

impl Accrual {
    /// Once for each second.
    fn by_second(from: Nanos, until: Nanos) -> Self {
        Self {
            counts: until - from,
            from,
            until,
        }
    }

    /// How many times the amount counts between two moments.
    fn between(self, from: Nanos, until: Nanos) -> f64 {
        if self.from == self.until {
            return times(self.counts) * f64::from((from..until).contains(&self.from));
        }
        let overlap = self.until.min(until).saturating_sub(self.from.max(from));
        times(self.counts) * overlap as f64 / (self.until - self.from) as f64
    }
}

/// Sums in millionths of a credit. Those of a long run can exceed the range of [`Credits`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Amounts {
    pub value: i128,
    pub bid: i128,
    pub payment: i128,
}

/// The sums of one job over all its placements.
#[derive(Clone, Copy, Debug, Default)]
pub struct Bill {
    pub amounts: Amounts,
    /// What its owner has gained; 0 if it states no worth.
    pub worth: i128,
    /// The most that its owner may have paid: its worth for the time that it pays for.
    pub budget: i128,
    /// As for a [`Placement`].
    pub counts: Option<u64>,
}

/// What counts once.
const ONCE: u64 = SECOND;

/// Millionths as credits.
pub fn in_credits(micros: i128) -> f64 {
    micros as f64 / 1e6
}

/// Billionths as a number.
pub fn times(counts: u64) -> f64 {
    counts as f64 / ONCE as f64
}

/// So many billionths of an amount, rounded up. As a payment and its reserve are rounded the same
/// way, no owner pays a millionth more than the worth of its job.
fn scaled(amount: Credits, counts: u64) -> i128 {
    -(-i128::from(amount.micros()) * i128::from(counts)).div_euclid(ONCE.into())
}

impl Ledger {
    /// `is_complete` says whether the run has come to its end, and was not cut short.
    pub fn of(run: &Run, outcome: &JobsOutcome, is_complete: bool) -> Self {
        let plan = &run.plan;
        // Nothing changes after the last event, so jobs that never end run until the time limit.
        let limit = Some(plan.run.until.time).filter(|it| is_complete && *it < MAX_RUN_TIME);
        let end = limit.unwrap_or(0).max(outcome.ended_at);
        let mut placements = Vec::new();
        for starts in starts(run, outcome).chunk_by(|one, other| one.job == other.job) {
            let record = &outcome.jobs[starts[0].job as usize];
            let mut of_job: Vec<Placement> = starts.iter().map(Placement::new).collect();
            let earner = match record.state {
                JobState::Finished => starts.iter().position(|it| it.has_finished_first),
                _ => starts.iter().position(|it| it.ended.is_none()),
            };
            match plan.bidding.per {
                Per::Job => count_once(&mut of_job, record, earner, end),
                Per::Second => count_time(&mut of_job, record, earner, end),
            }
            placements.append(&mut of_job);
        }
        Self { placements }
    }

    /// The placements of one job.
    pub fn of_job(&self, job: usize) -> &[Placement] {
        let before = |job: usize| {
            self.placements
                .partition_point(|it| (it.job as usize) < job)
        };
        &self.placements[before(job)..before(job + 1)]
    }

    /// For each job, its sums; `None` if it has never started.
    pub fn bills(&self, outcome: &JobsOutcome) -> Vec<Option<Bill>> {
        let mut bills: Vec<Option<Bill>> = vec![None; outcome.jobs.len()];
        for placement in &self.placements {
            let job = placement.job as usize;
            let reserve = Credits::ZERO - outcome.jobs[job].job.worth.unwrap_or_default();
            let bill = bills[job].get_or_insert_default();
            bill.amounts = bill.amounts + placement.amounts().map(|(_, amounts)| amounts).sum();
            bill.worth -= scaled(reserve, placement.earnings.counts);
            if let Some(counts) = placement.counts {
                bill.budget -= scaled(reserve, counts);
                *bill.counts.get_or_insert(0) += counts;
            }
        }
        bills
    }

    /// The welfare that accrues between two moments, in credits.
    pub fn welfare_between(&self, outcome: &JobsOutcome, from: Nanos, until: Nanos) -> f64 {
        let mut welfare = 0.0;
        for placement in &self.placements {
            let worth = outcome.jobs[placement.job as usize].job.worth;
            let values = placement.deal.shares.iter().map(|share| share.value);
            for amount in values.chain(worth) {
                welfare += amount.to_f64() * placement.accrual_of(amount).between(from, until);
            }
        }
        welfare
    }
}

/// Enters the placements of a job under `per: job`. `earner` is the position of the one that has
/// finished first, or else of the oldest that still runs. The books close at `end`.
fn count_once(of_job: &mut [Placement], record: &JobRecord, earner: Option<usize>, end: Nanos) {
    let payer = match record.state {
        JobState::Finished => earner.filter(|it| of_job[*it].is_awarded),
        _ => of_job
            .iter()
            .position(|it| it.is_awarded && it.ended.is_none()),
    };
    for (position, placement) in of_job.iter_mut().enumerate() {
        let from = placement.started;
        let stopped = placement.stopped(&record.job, end);
        let whole = Accrual {
            counts: ONCE,
            from,
            until: record
                .job
                .runs
                .map_or(stopped, |runs| from.saturating_add(runs)),
        };
        let (pays, earns) = (payer == Some(position), earner == Some(position));
        placement.counts = pays.then_some(ONCE);
        placement.earnings = if earns { whole } else { Accrual::default() };
        placement.costs = match record.job.runs {
            Some(runs @ 1..) if !pays && !earns => Accrual {
                counts: (u128::from(stopped - from) * u128::from(ONCE) / u128::from(runs)) as u64,
                from,
                until: stopped,
            },
            _ => whole,
        };
    }
}

/// The same under `per: second`.
fn count_time(of_job: &mut [Placement], record: &JobRecord, earner: Option<usize>, end: Nanos) {
    let finished = record.ended.filter(|_| record.state == JobState::Finished);
    let mut paid = Covered::until(finished.unwrap_or(end));
    let mut served = Covered::until(end);
    for (position, placement) in of_job.iter_mut().enumerate() {
        placement.costs =
            Accrual::by_second(placement.started, placement.stopped(&record.job, end));
        if placement.is_awarded {
            placement.counts = paid.add(placement).map(|time| time.counts);
        }
        let earnings = match record.job.runs {
            Some(_) => (earner == Some(position)).then_some(placement.costs),
            None => served.add(placement),
        };
        placement.earnings = earnings.unwrap_or_default();
    }
}

/// The time in which some copy of a job has run, up to an end.
struct Covered {
    so_far: Nanos,
    end: Nanos,
}

impl Covered {
    fn until(end: Nanos) -> Self {
        Self { so_far: 0, end }
    }

    /// Adds the next younger copy. Returns the time in which it is the oldest that runs.
    fn add(&mut self, placement: &Placement) -> Option<Accrual> {
        let from = placement.started.max(self.so_far);
        let until = placement.ended.unwrap_or(self.end).min(self.end);
        // A younger copy counts only if it outlasts the older ones. A job of no length does count.
        if until > from || until == placement.started && from == until {
            self.so_far = until;
            return Some(Accrual::by_second(from, until));
        }
        None
    }
}

impl Placement {
    /// One of which nothing counts yet.
    fn new(start: &Start) -> Self {
        Self {
            job: start.job,
            started: start.started,
            ended: start.ended,
            deal: Arc::clone(&start.deal),
            is_awarded: start.is_awarded,
            counts: None,
            costs: Accrual::default(),
            earnings: Accrual::default(),
        }
    }

    /// Until when it has run, if the books close at `end`.
    fn stopped(&self, job: &Job, end: Nanos) -> Nanos {
        let due = self.started.saturating_add(job.runs.unwrap_or(Nanos::MAX));
        self.ended.unwrap_or(end).clamp(self.started, due)
    }

    fn accrual_of(&self, value: Credits) -> Accrual {
        if value < Credits::ZERO {
            self.costs
        } else {
            self.earnings
        }
    }

    /// What it has meant to each of its nodes in the end.
    pub fn amounts(&self) -> impl Iterator<Item = (&Share, Amounts)> {
        let counts = self.counts.unwrap_or(0);
        self.deal.shares.iter().map(move |share| {
            let amounts = Amounts {
                value: scaled(share.value, self.accrual_of(share.value).counts),
                bid: scaled(share.bid, counts),
                payment: scaled(share.payment, counts),
            };
            (share, amounts)
        })
    }

    /// The same if it is paid for, and otherwise nothing.
    pub fn paid(&self) -> impl Iterator<Item = (&Share, Amounts)> {
        self.amounts().filter(|_| self.counts.is_some())
    }
}

impl Add for Amounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            value: self.value + other.value,
            bid: self.bid + other.bid,
            payment: self.payment + other.payment,
        }
    }
}

impl Sum for Amounts {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(Self::default(), Add::add)
    }
}
