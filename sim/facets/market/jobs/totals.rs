//! The sums over all jobs and for each node, as the summary has them.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::{ContainerId, Expression, Limit};
use huddle_problem::plan::{Nanos, Plan, SECOND};
use huddle_problem::workload::outcome::JobsOutcome;
use huddle_record::jobs::Measurement;
use huddle_screen::wording::{amount, counted, milliseconds, only_if};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::ledger::{Amounts, Bill, Ledger, in_credits};
use super::tables::AWARDS;
use crate::jobs::results::arrival_window;
use crate::market::Account;
use crate::market::payments::{Bidders, names};

/// All amounts are in credits. The keys that [`Payments`](crate::market::Payments) has mean the same
/// there.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Totals {
    pub payment_rule: String,
    /// `job` or `second`.
    pub payment_per: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bid_formula: Option<Expression>,
    pub revenue: f64,
    /// The values of nodes and the worth of jobs together.
    pub welfare: f64,
    /// What accrues of it between the warm-up and the last arrival, divided by that time.
    #[serde(default)]
    pub welfare_per_s: Option<f64>,
    /// Whether the means over time end at the last arrival.
    #[serde(default)]
    pub is_stream: bool,
    /// Over all jobs that have a lifetime.
    #[serde(default)]
    pub mean_lifetime_ms: Option<f64>,
    /// The worth of jobs and the payments together.
    pub owner_surplus: f64,
    /// Over the jobs after the warm-up that pay.
    pub mean_payment: Option<f64>,
    /// The same two as the owners see them: the negatives of `revenue` and `mean_payment`.
    #[serde(default)]
    pub spending: f64,
    #[serde(default)]
    pub mean_price: Option<f64>,
    pub utility: IndexMap<String, f64>,
    pub payments: Vec<Account>,
}

impl Totals {
    /// Those of a run in which nothing has been paid.
    pub fn planned(plan: &Plan) -> Self {
        Self {
            payment_rule: plan.bidding.payment.name().to_owned(),
            payment_per: plan.bidding.per.name().to_owned(),
            bid_formula: plan.bidding.formula().cloned(),
            ..Self::default()
        }
    }

    pub fn of(plan: &Plan, outcome: &JobsOutcome, ledger: &Ledger) -> Self {
        let bills = ledger.bills(outcome);
        let all: Amounts = bills.iter().flatten().map(|bill| bill.amounts).sum();
        let worth: i128 = bills.iter().flatten().map(|bill| bill.worth).sum();
        let measured = bills.iter().zip(&outcome.jobs);
        let measured = measured.filter(|(_, record)| outcome.period.includes(&record.job));
        let paid = |bill: Bill| bill.counts.map(|_| bill.amounts.payment);
        let measured = measured
            .filter_map(|(bill, _)| paid((*bill)?))
            .collect_vec();
        let mean =
            |sum: i128| (!measured.is_empty()).then(|| in_credits(sum) / measured.len() as f64);
        let paid: i128 = measured.iter().sum();

        let accounts = accounts(plan, ledger);
        let bidders = Bidders::of(plan).into_iter();
        let mut utility: IndexMap<_, _> = bidders.map(|name| (name.to_owned(), 0.0)).collect();
        for account in &accounts {
            if let Some(utility) = utility.get_mut(&account.node) {
                *utility = account.utility;
            }
        }
        Self {
            revenue: in_credits(all.payment),
            welfare: in_credits(all.value + worth),
            owner_surplus: in_credits(worth + all.payment),
            welfare_per_s: welfare_per_s(outcome, ledger),
            is_stream: outcome.period.until < Nanos::MAX,
            mean_lifetime_ms: mean_lifetime_ms(outcome),
            mean_payment: mean(paid),
            spending: in_credits(-all.payment),
            mean_price: mean(-paid),
            utility,
            payments: accounts,
            ..Self::planned(plan)
        }
    }

    /// The end of the row with the revenue.
    pub fn mean_in_words(&self, period: Option<&Measurement>) -> String {
        let has_warm_up = period.is_some_and(|period| period.from_ms > 0.0);
        self.mean_payment.map_or(String::new(), |mean| {
            format!(
                "; {} for a job on average{}",
                amount(rounded_mean(mean.abs())),
                only_if(has_warm_up, " after the warm-up, which the total includes")
            )
        })
    }

    /// The welfare of a stream as a rate; otherwise the total, and who gets it. Both if the period
    /// is too short to stand for the run.
    pub fn welfare_in_words(&self, period: Option<&Measurement>) -> Vec<String> {
        let total = format!(
            "{}: {} for the owners of jobs, {} for nodes",
            amount(self.welfare),
            amount(self.owner_surplus),
            amount(self.welfare - self.owner_surplus)
        );
        let Some((rate, period)) = self.welfare_per_s.filter(|_| self.is_stream).zip(period) else {
            return vec![total];
        };
        let rate = amount(rounded_mean(rate));
        let until = milliseconds(period.until_ms);
        let mut lines = vec![if period.from_ms == 0.0 {
            format!("{rate} per second in the first {until}")
        } else {
            let from = milliseconds(period.from_ms);
            format!("{rate} per second from {from} to {until}")
        }];
        if Some(period.until_ms - period.from_ms) < self.mean_lifetime_ms {
            lines.push(format!("in the whole run {total}"));
        }
        lines
    }
}

fn mean_lifetime_ms(outcome: &JobsOutcome) -> Option<f64> {
    let lifetimes = outcome.jobs.iter().filter_map(|record| record.job.runs);
    let count = lifetimes.clone().count();
    (count > 0).then(|| lifetimes.map(crate::milliseconds).sum::<f64>() / count as f64)
}

/// Three significant digits of a mean, but all before the point.
pub fn rounded_mean(mean: f64) -> f64 {
    if mean.abs() >= 100.0 {
        return mean.round();
    }
    format!("{mean:.2e}").parse().unwrap_or(mean)
}

/// The total would also count the jobs that start on the cluster as it empties, and so reward
/// whatever delays them.
fn welfare_per_s(outcome: &JobsOutcome, ledger: &Ledger) -> Option<f64> {
    let window = arrival_window(outcome);
    let length = window
        .end()
        .checked_sub(*window.start())
        .filter(|it| *it > 0)?;
    let welfare = ledger.welfare_between(outcome, *window.start(), *window.end());
    Some(welfare * SECOND as f64 / length as f64)
}

/// One for each node that has run a job, with a limit if that applied to all its payments.
fn accounts(plan: &Plan, ledger: &Ledger) -> Vec<Account> {
    let mut sums: BTreeMap<ContainerId, Amounts> = BTreeMap::new();
    for (share, amounts) in ledger.placements.iter().flat_map(|it| it.amounts()) {
        let sum = sums.entry(share.node).or_default();
        *sum = *sum + amounts;
    }
    let mut limits: BTreeMap<ContainerId, Option<Limit>> = BTreeMap::new();
    for (share, _) in ledger.placements.iter().flat_map(|it| it.paid()) {
        let limit = limits.entry(share.node).or_insert(share.limit);
        *limit = limit.filter(|limit| Some(*limit) == share.limit);
    }
    let account = |(node, sum): (ContainerId, Amounts)| Account {
        node: plan.instance.container.name(node).to_owned(),
        value: in_credits(sum.value),
        bid: in_credits(sum.bid),
        payment: in_credits(sum.payment),
        utility: in_credits(sum.value - sum.payment),
        estimated: false,
        limit: limits.get(&node).copied().flatten(),
    };
    sums.into_iter().map(account).collect()
}

/// For each kind of limit, names the nodes whose payments it has changed.
pub fn warnings(plan: &Plan, ledger: &Ledger) -> Vec<String> {
    let mut limited: BTreeMap<Limit, (BTreeSet<u32>, BTreeSet<ContainerId>)> = BTreeMap::new();
    for placement in &ledger.placements {
        for (share, _) in placement.paid() {
            if let Some(limit) = share.limit {
                let (jobs, nodes) = limited.entry(limit).or_default();
                jobs.insert(placement.job);
                nodes.insert(share.node);
            }
        }
    }
    let container = &plan.instance.container;
    let warning = |(limit, (jobs, nodes)): (Limit, (BTreeSet<u32>, BTreeSet<ContainerId>))| {
        let nodes = nodes.iter().map(|node| container.name(*node)).collect_vec();
        format!(
            "For {}, the payment of {} is limited {}, since {}. So lying may pay.",
            counted(jobs.len() as u64, "job"),
            names(&nodes, AWARDS),
            words(limit),
            cause(limit)
        )
    };
    limited.into_iter().map(warning).collect()
}

/// [`Limit::words`] for a job.
pub fn words(limit: Limit) -> &'static str {
    match limit {
        Limit::Reserve | Limit::GroupReserve => "by the worth of the job",
        _ => limit.words(),
    }
}

/// [`Limit::cause`] for a job.
pub fn cause(limit: Limit) -> &'static str {
    match limit {
        Limit::Pivotal => "no rival bid was known, and the job has no `worth`",
        Limit::NotOptimal => {
            "the search has missed a better placement, or a cheaper node would have had to preempt \
             more"
        }
        Limit::PriceAboveBid => "the protocol would have given the node less than it asked",
        Limit::Reserve | Limit::GroupReserve => "the owner would have paid more than that",
    }
}
