//! The step from the bids on a job to its award, under every strategy.
//!
//! ```text
//! bids with free capacity ──▶ the best affordable one ──────────────────────────────▶ Deal
//!        ╰─ none ──▶ bids that preempt ──▶ the affordable one that loses least ──╯
//!                           ╰─ none ──▶ too expensive, or no placement if nobody has bid
//! ```
//!
//! Strategies differ only in how bids reach the deciding node, and in when that stops waiting for
//! more. For a job of several tasks, the same step needs a search: see `huddle_search::placement`.

use std::cmp::Reverse;
use std::sync::Arc;

use super::affinity::TieBreak;
use super::{Deal, JobRef, NoDeal, Offer, Offers};
use crate::Credits;
use crate::bidding::Payment;

/// The rules by which one job is awarded.
#[derive(Clone, Copy, Debug)]
pub struct Auctioneer {
    /// The job, whose worth is the reserve.
    pub job: JobRef,
    /// What the winners pay.
    pub payment: Payment,
    /// Decides between equal bids.
    pub ties: TieBreak,
}

/// The bids on a job of one task that a deciding node has. They are asked for only when needed.
pub trait ReceivedBids {
    /// The bids of nodes with free capacity, in any order.
    fn with_free_capacity(&mut self) -> Offers;

    /// The bids of nodes that would preempt other jobs, the one that loses least first.
    fn with_preemption(&mut self) -> Offers {
        Offers::new()
    }

    /// The true value behind one of these bids.
    fn value(&self, offer: &Offer) -> Credits;
}

impl Auctioneer {
    /// Orders the bids of nodes with free capacity on a job of one task: the greatest rank wins.
    /// Those that are too expensive come last, by their price.
    pub fn rank(self, offer: &Offer) -> impl Ord + use<> {
        let is_affordable = self.job.accepts(offer.bid);
        let amount = if is_affordable {
            offer.score()
        } else {
            offer.bid
        };
        (is_affordable, amount, self.ties.rank(offer.node))
    }

    /// The deal for a job of one task. Its first offer is the one that has won.
    ///
    /// # Errors
    /// If no node bids, or none within the worth of the job.
    pub fn award(self, bids: &mut impl ReceivedBids) -> Result<Arc<Deal>, NoDeal> {
        let mut offers = bids.with_free_capacity();
        offers.sort_by_cached_key(|offer| Reverse(self.rank(offer)));
        // Others leave only for lack of affordable capacity, and never for a lower price.
        if !offers.iter().any(|offer| self.job.accepts(offer.bid)) {
            offers.extend(bids.with_preemption());
        }
        let all = offers.clone();
        Deal::for_one_task(self.job, self.payment, offers, |node| {
            let winner = all.iter().find(|offer| offer.node == node);
            bids.value(winner.expect("only bids are chosen"))
        })
    }
}
