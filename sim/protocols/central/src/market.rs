//! Auctions, and jobs that are too expensive: they leave their line, and wait for a lower price.

use std::sync::Arc;

use huddle_problem::model::job::ReceivedBids;
use huddle_problem::model::{ContainerId, Credits};
use huddle_problem::workload::preemption::Victims;
use huddle_problem::workload::{Deal, NoDeal, Offer, Offers, Place};
use rustc_hash::FxHashMap;

use super::{Central, Found};

/// The bids of all nodes on a job of one task.
struct AllBids<'c> {
    central: &'c mut Central,
    job: usize,
    may_preempt: bool,
    /// The nodes that would preempt, once they have been asked.
    preemptions: Vec<(ContainerId, Victims)>,
}

impl AllBids<'_> {
    /// The jobs that must leave if this bid wins.
    fn victims(&self, offer: &Offer) -> &[u32] {
        let is_its = |(node, _): &&(ContainerId, Victims)| offer.preempts && *node == offer.node;
        let found = self.preemptions.iter().find(is_its);
        found.map_or(&[], |(_, victims)| &victims.jobs)
    }
}

impl ReceivedBids for AllBids<'_> {
    fn with_free_capacity(&mut self) -> Offers {
        let central = &mut *self.central;
        let kind = central.kind_of(self.job);
        let wanted = (central.reference(self.job), kind);
        let is_up = |node: ContainerId| central.is_up[node.index()];
        central
            .bids
            .offers(&central.scorer, wanted, &central.tallies[kind], is_up)
    }

    fn with_preemption(&mut self) -> Offers {
        if !self.may_preempt {
            return Offers::new();
        }
        let job = self.job;
        let mut offers = FxHashMap::default();
        self.preemptions = self.central.preemptions(job, |central, node, victims| {
            let offer = central.offer_without(job, node, &victims.jobs);
            offers.insert(node, offer);
            offer.is_some_and(|offer| central.reference(job).accepts(offer.bid))
        });
        let nodes = self.preemptions.iter();
        nodes.filter_map(|(node, _)| offers[node]).collect()
    }

    fn value(&self, offer: &Offer) -> Credits {
        let central = &*self.central;
        let wanted = (central.reference(self.job), central.kind_of(self.job));
        let capacity = central.free_without(offer.node, self.victims(offer));
        central.scorer.value(wanted, offer.node, &capacity)
    }
}

impl Central {
    /// Whether the jobs of a kind have one task, and pay for it.
    pub(super) fn is_auctioned(&self, kind: usize) -> bool {
        self.scorer.scoring().is_market() && self.workload.kinds[kind].demands.len() == 1
    }

    /// Awards such a job, and takes what it needs from the winner.
    pub(super) fn auction(&mut self, job: usize, may_preempt: bool) -> Result<Found, NoDeal> {
        let auctioneer = self.scorer.scoring().auctioneer(self.reference(job));
        let mut bids = AllBids {
            central: self,
            job,
            may_preempt,
            preemptions: Vec::new(),
        };
        let deal = auctioneer.award(&mut bids)?;
        let winner = deal.offers[0];
        let victims = bids.victims(&winner).to_vec();
        self.evict(winner.node, &victims);
        Ok(Found {
            deal: Some(deal),
            ..Found::at(vec![self.take(self.kind_of(job), winner.node)])
        })
    }

    /// What a node bids on a job as if these others had left.
    fn offer_without(&self, job: usize, node: ContainerId, victims: &[u32]) -> Option<Offer> {
        let capacity = self.free_without(node, victims);
        let (reference, kind) = (self.reference(job), self.kind_of(job));
        let bid = self.scorer.bid(reference, kind, &[0], node, &capacity)?;
        Some(Offer {
            preempts: true,
            ..self.scorer.offer(kind, &[0], node, bid)
        })
    }

    /// Tells the bidders on a job that it has these places and terms. Without any, all have lost.
    pub(super) fn award(&self, job: usize, places: &[Place], deal: Option<&Arc<Deal>>) {
        if let Some(bidders) = self.run.plan.bidding.bidders() {
            if let Some(deal) = deal {
                bidders.expect(job as u32, deal);
            }
            bidders.award(job as u32, places);
        }
    }

    /// Gives a waiting job its turn. Returns whether it leaves its line: it has started, or it is
    /// too expensive.
    pub(super) fn serve(&mut self, job: usize) -> bool {
        match self.start(job) {
            Ok(()) => true,
            Err(NoDeal::NoPlacement) => false,
            Err(why) => {
                self.price_out(job, why);
                true
            }
        }
    }

    /// A job waits for a lower price from now on.
    pub(super) fn price_out(&mut self, job: usize, why: NoDeal) {
        let kind = self.kind_of(job);
        self.award(job, &[], None);
        self.job_tracker.failed(job, why);
        self.queue
            .priced_out
            .insert(self.reference(job), kind, &self.workload.kinds[kind]);
    }

    /// The priority of the job whose turn it is. A job that was too expensive has left the line before
    /// all of its own priority, so it is ahead of that job unless its priority is lower.
    fn priority_in_turn(&self) -> i64 {
        self.first().map_or(i64::MIN, |first| self.priority(first))
    }

    /// Tries such jobs while it is their turn, until one starts. Returns whether one has.
    pub(super) fn retry_priced_out(&mut self) -> bool {
        while let Some(job) = self.queue.take_priced_out(self.priority_in_turn()) {
            let job = job as usize;
            if let Err(why) = self.start(job) {
                self.award(job, &[], None);
                self.job_tracker.failed(job, why);
                continue;
            }
            let (reference, kind) = (self.reference(job), self.kind_of(job));
            self.queue
                .priced_out
                .remove(reference, kind, &self.workload.kinds[kind]);
            return true;
        }
        false
    }
}
