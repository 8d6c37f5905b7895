//! Puts recorded auctions into words that need no plan.

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{Auction, AuctionMessage, JobState, JobsOutcome};
use huddle_record::jobs::{AuctionMessageRecord, AuctionRecord, DeadlineRecord};
use indexmap::IndexSet;
use itertools::Itertools;

use super::workload;
use crate::milliseconds;

/// Who has met the deadline of the last auction of a job; `None` if there was no such auction.
pub fn deadline(run: &Run, outcome: &JobsOutcome, job: usize) -> Option<DeadlineRecord> {
    let late = outcome
        .late_bidders
        .get(&(job as u32))
        .into_iter()
        .flatten();
    let name = |node: &ContainerId| run.plan.instance.container.name(*node).to_owned();
    Some(DeadlineRecord {
        deadline_ms: milliseconds(run.protocol.deadline?),
        bids_received: outcome.jobs[job].bids_received?,
        late: late.map(name).collect(),
    })
}

/// The auctions that were traced, for the page of the run.
///
/// # Panics
/// When the plan has no workload.
pub fn records(run: &Run, outcome: &JobsOutcome) -> Vec<AuctionRecord> {
    let plan = &run.plan;
    let record = |auction: &Auction| {
        let job = outcome.jobs.get(auction.job as usize)?.job;
        let first = outcome
            .executions()
            .filter(|execution| execution.job == auction.job)
            .min_by_key(|execution| execution.started);
        let mut nodes = IndexSet::from([job.entry]);
        let mut position = |node: ContainerId| nodes.insert_full(node).0 as u32;
        let said = |AuctionMessage {
                        from,
                        to,
                        sent,
                        received: heard,
                        step,
                    }: &AuctionMessage| AuctionMessageRecord {
            from: position(*from),
            to: position(*to),
            sent_ms: milliseconds(*sent),
            heard_ms: heard.map(milliseconds),
            step: step.name().to_owned(),
        };
        let messages = auction.messages.iter().map(said).collect();
        let places = first.iter().flat_map(|execution| &execution.places);
        let winners = places
            .map(|place| position(place.node))
            .ordered()
            .dedup()
            .collect();
        let was_interrupted = outcome.interrupted.iter().any(|it| it.job == auction.job);
        Some(AuctionRecord {
            deadline: deadline(run, outcome, auction.job as usize).filter(|_| !was_interrupted),
            is_abandoned: outcome.jobs[auction.job as usize].state == JobState::Abandoned,
            job: auction.job,
            kind: workload(plan).kinds[job.kind as usize].name.to_string(),
            arrives_ms: milliseconds(job.arrives),
            started_ms: first.map(|execution| milliseconds(execution.started)),
            winners,
            messages,
            nodes: nodes
                .iter()
                .map(|node| plan.instance.container.name(*node).to_owned())
                .collect(),
        })
    };
    outcome.auctions.iter().filter_map(record).collect()
}
