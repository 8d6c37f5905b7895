//! The trace of a few auctions: who told whom what, and when. The page of a run replays them.

use std::collections::BTreeMap;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::{Auction, AuctionMessage, JobsOutcome};
use huddle_protocol::JobId;

/// The jobs whose auctions are recorded.
#[derive(Clone, Copy)]
pub struct Traced {
    first: JobId,
    /// Every so many jobs from then on, one is recorded.
    stride: u32,
    count: u32,
}

impl Traced {
    /// The job `wanted`, or else a few that are spread evenly over so many listed jobs.
    pub fn new(listed: usize, wanted: Option<JobId>) -> Self {
        let count = JobsOutcome::MAX_AUCTIONS;
        Self {
            first: wanted.unwrap_or(0),
            stride: (listed.saturating_sub(1) / (count - 1)).max(1) as u32,
            count: if wanted.is_some() { 1 } else { count as u32 },
        }
    }

    #[inline]
    pub fn contains(self, job: JobId) -> bool {
        job.checked_sub(self.first).is_some_and(|after| {
            after.is_multiple_of(self.stride) && after / self.stride < self.count
        })
    }
}

/// The messages of the traced auctions so far.
#[derive(Default)]
pub struct AuctionTrace {
    auctions: BTreeMap<JobId, OpenAuction>,
}

#[derive(Default)]
struct OpenAuction {
    /// Each message, with its number on its link.
    messages: Vec<(AuctionMessage, u32)>,
    has_ended: bool,
}

impl AuctionTrace {
    /// Enters a message that is the one with this number on its link.
    pub fn sent(&mut self, job: JobId, message: AuctionMessage, number: u32) {
        let auction = self.auctions.entry(job).or_default();
        if !auction.has_ended && auction.messages.len() < Auction::MAX_MESSAGES {
            auction.messages.push((message, number));
        }
    }

    /// Enters the arrival of such a message. Of two copies, the first counts.
    pub fn heard(&mut self, job: JobId, link: (ContainerId, ContainerId), number: u32, now: Nanos) {
        let Some(auction) = self.auctions.get_mut(&job) else {
            return;
        };
        let mut messages = auction.messages.iter_mut();
        if let Some((message, _)) =
            messages.find(|(it, own)| ((it.from, it.to), *own) == (link, number))
        {
            message.received.get_or_insert(now);
        }
    }

    /// The job runs or is refused. What is on its way will still be heard.
    pub fn ended(&mut self, job: JobId) {
        self.auctions.entry(job).or_default().has_ended = true;
    }

    pub fn close(self) -> Vec<Auction> {
        let closed = |(job, open): (JobId, OpenAuction)| Auction {
            job,
            messages: open
                .messages
                .into_iter()
                .map(|(message, _)| message)
                .collect(),
        };
        let auctions = self.auctions.into_iter().map(closed);
        auctions
            .filter(|auction| !auction.messages.is_empty())
            .collect()
    }
}
