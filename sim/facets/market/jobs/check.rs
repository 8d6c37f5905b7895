//! The invariant `payments_within_limits`: what nodes receive is what owners pay, no owner pays more
//! than its job is worth, and no node gets less than it asked.

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Plan;
use huddle_problem::workload::Place;
use huddle_problem::workload::outcome::JobsOutcome;
use itertools::Itertools;

use super::ledger::{Ledger, in_credits};
use crate::invariant::Status;

pub fn paid_fairly(plan: &Plan, outcome: &JobsOutcome, ledger: &Ledger) -> Status {
    let violation = misdirected(plan, outcome)
        .or_else(|| above_worth(outcome, ledger))
        .or_else(|| below_bid(plan, ledger));
    violation.map_or(Status::Holds, Status::Violated)
}

/// The money of an owner must go to exactly the nodes that run its job.
fn misdirected(plan: &Plan, outcome: &JobsOutcome) -> Option<String> {
    let kinds = &plan.workload()?.kinds;
    let hosts = |places: &[Place]| -> Vec<ContainerId> {
        places.iter().map(|it| it.node).ordered().dedup().collect()
    };
    outcome.executions().find_map(|execution| {
        let job = execution.job;
        let Some(deal) = &execution.deal else {
            let kind = &kinds[outcome.jobs[job as usize].job.kind as usize];
            // A scheduler may also restart such a job where it was, without an auction.
            let mut places = execution.places.iter();
            let ran_before = places.all(|place| kind.running.contains(&place.node));
            return (!ran_before).then(|| format!("job {job} starts without a deal"));
        };
        let paid = deal.shares.iter().map(|share| share.node);
        (!paid.eq(hosts(&execution.places)))
            .then(|| format!("job {job} pays other nodes than those that run it"))
    })
}

fn above_worth(outcome: &JobsOutcome, ledger: &Ledger) -> Option<String> {
    let bills = ledger.bills(outcome).into_iter().zip(&outcome.jobs);
    bills.enumerate().find_map(|(job, (bill, record))| {
        let bill = record.job.worth.and(bill)?;
        (bill.budget + bill.amounts.payment < 0).then(|| {
            let paid = in_credits(-bill.amounts.payment);
            let worth = in_credits(bill.budget);
            format!("the owner of job {job} pays {paid}, although it is worth {worth}")
        })
    })
}

fn below_bid(plan: &Plan, ledger: &Ledger) -> Option<String> {
    ledger.placements.iter().find_map(|placement| {
        let (share, _) = placement.paid().find(|(_, it)| it.payment > it.bid)?;
        let node = plan.instance.container.name(share.node);
        Some(format!(
            "{node} gets less for job {} than it asked",
            placement.job
        ))
    })
}
