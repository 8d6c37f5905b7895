//! Who is paid what for one placement of a job. The node that chooses among the bids makes the
//! deal, from the bids that it has.
//!
//! ```text
//! bids ──▶ best placement ──▶ Deal at the bids ──▶ discounts of `vcg`, or prices ──▶ limits
//!                                  ╰──▶ too expensive, if the bids miss the reserve
//! ```
//!
//! Costs are negative values, so a node that is paid 12 has a payment of −12. Its *gain* is its bid
//! less its payment. No gain is below 0, and all together leave the owner at least nothing.
//!
//! ```
//! use huddle_model::bidding::Payment;
//! use huddle_model::job::{Deal, JobRef, Offer};
//! use huddle_model::{ContainerId, Credits};
//!
//! let job = JobRef { id: 0, worth: Some(Credits::rounded(10.0)), ..JobRef::ANY };
//! let asks = |node, cost: f64| Offer::new(ContainerId(node), Credits::rounded(-cost));
//! let offers = [asks(1, 4.0), asks(0, 7.0)].into_iter().collect();
//! let deal = Deal::for_one_task(job, Payment::Vcg, offers, |_| Credits::rounded(-4.0)).unwrap();
//! assert_eq!(deal.payment().to_f64(), -7.0); // the second price
//! ```

use std::cmp::Reverse;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::JobRef;
use crate::bidding::Payment;
use crate::order::OrderSlice;
use crate::{ContainerId, Credits, Limit, apportion};

/// The terms of one placement of a job, and the bids that it was chosen from.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Deal {
    /// One for each node with tasks, in ascending order.
    pub shares: SmallVec<Share, 1>,
    /// The best bids, by task. They have no effect any more, and are only kept for the record.
    pub offers: Offers,
}

/// What one node gets for its tasks of a job.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Share {
    /// The node that runs them.
    pub node: ContainerId,
    /// What they were truly worth to it when it bid.
    pub value: Credits,
    /// What it has bid on them.
    pub bid: Credits,
    /// What it pays; negative if it is paid.
    pub payment: Credits,
    /// Under `vcg`, by how much the placement beats the best one without this node, if there is one.
    pub margin: Option<Credits>,
    /// Why the payment is not what its rule says, if it is not.
    pub limit: Option<Limit>,
}

/// A bid that the deciding node had.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Offer {
    /// The task; of several that run together or are alike, the first.
    pub task: u16,
    /// The node that bids.
    pub node: ContainerId,
    /// What it bids.
    pub bid: Credits,
    /// What soft conditions on attributes and between jobs count against the node. It is no money.
    pub penalty: Credits,
    /// Whether other jobs would have to leave the node.
    pub preempts: bool,
}

/// Bids on one job.
pub type Offers = SmallVec<Offer, { Deal::MAX_OFFERS }>;

/// Why an attempt to place a job has failed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum NoDeal {
    /// The bids, if there were any, give no placement.
    NoPlacement,
    /// Even the cheapest placement asks for more than the job is worth. This would have been the deal.
    TooExpensive(Arc<Deal>),
}

impl Share {
    /// The share of a node that pays its bid.
    pub fn new(node: ContainerId, value: Credits, bid: Credits) -> Self {
        Self {
            node,
            value,
            bid,
            payment: bid,
            margin: None,
            limit: None,
        }
    }
}

impl Offer {
    /// A bid of a node with free capacity on the first task.
    pub fn new(node: ContainerId, bid: Credits) -> Self {
        Self {
            task: 0,
            node,
            bid,
            penalty: Credits::ZERO,
            preempts: false,
        }
    }

    /// What it counts for when nodes are compared.
    pub fn score(&self) -> Credits {
        self.bid - self.penalty
    }
}

impl Deal {
    /// This many bids on a job of one task are kept.
    pub const MAX_OFFERS: usize = 3;

    /// The deal for a job of one task: with the first of these bids that its owner accepts. `value`
    /// gives the true value of a node.
    ///
    /// # Errors
    /// If there is no such bid.
    pub fn for_one_task(
        job: JobRef,
        payment: Payment,
        mut offers: Offers,
        value: impl FnOnce(ContainerId) -> Credits,
    ) -> Result<Arc<Self>, NoDeal> {
        let accepted = offers.iter().position(|offer| job.accepts(offer.bid));
        let cheapest = || (0..offers.len()).min_by_key(|it| Reverse(offers[*it].bid));
        let best = accepted.or_else(cheapest).ok_or(NoDeal::NoPlacement)?;
        offers.swap(0, best);
        offers[1..].order_by_key(|it| (!job.accepts(it.bid), Reverse(it.score()), it.node));
        offers.truncate(Self::MAX_OFFERS);
        offers.shrink_to_fit();

        let best = offers[0];
        let rival = offers.get(1).filter(|rival| job.accepts(rival.bid));
        let margin = rival.map(|rival| best.score() - rival.score());
        let share = Share::new(best.node, value(best.node), best.bid);
        let deal = Self {
            shares: SmallVec::from([share]),
            offers,
        };
        deal.close(job, payment, |_| margin)
    }

    /// Settles a deal in which each node pays its bid so far. Only `vcg` asks for the
    /// [`margin`](Share::margin) of a node.
    ///
    /// # Errors
    /// If the bids miss the reserve of the job.
    pub fn close(
        mut self,
        job: JobRef,
        payment: Payment,
        mut margin: impl FnMut(ContainerId) -> Option<Credits>,
    ) -> Result<Arc<Self>, NoDeal> {
        if !job.accepts(self.bid()) {
            return Err(NoDeal::TooExpensive(Arc::new(self)));
        }
        if payment != Payment::Vcg {
            return Ok(Arc::new(self));
        }
        let surplus = self.surplus(job);
        for share in &mut self.shares {
            share.margin = margin(share.node);
            // To leave the job out is one more alternative to the node.
            match share.margin.into_iter().chain(surplus).min() {
                None => share.limit = Some(Limit::Pivotal),
                Some(gain) if gain < Credits::ZERO => share.limit = Some(Limit::NotOptimal),
                Some(gain) => share.payment = share.bid - gain,
            }
        }
        self.shrink_gains(job);
        Ok(Arc::new(self))
    }

    /// Lets each node pay the price that a protocol has set for it, within the limits.
    pub fn charge(&mut self, job: JobRef, mut price: impl FnMut(ContainerId) -> Credits) {
        for share in &mut self.shares {
            let price = price(share.node);
            share.payment = price.min(share.bid);
            share.limit = (price > share.bid).then_some(Limit::PriceAboveBid);
        }
        self.shrink_gains(job);
    }

    /// If the gains together exceed what the bids have above the reserve, all shrink by one factor.
    fn shrink_gains(&mut self, job: JobRef) {
        let Some(surplus) = self.surplus(job).filter(|_| !job.accepts(self.payment())) else {
            return;
        };
        let limit = match self.shares.len() {
            1 => Limit::Reserve,
            _ => Limit::GroupReserve,
        };
        let gains: Vec<Credits> = self.shares.iter().map(|it| it.bid - it.payment).collect();
        let granted = apportion(surplus.max(Credits::ZERO), &gains);
        for (share, granted) in self.shares.iter_mut().zip(granted) {
            if share.bid - granted != share.payment {
                share.payment = share.bid - granted;
                share.limit = Some(limit);
            }
        }
    }

    /// What the bids have above the reserve, if the job has one.
    fn surplus(&self, job: JobRef) -> Option<Credits> {
        job.worth.map(|worth| self.bid() + worth)
    }

    /// The sum of the true values.
    pub fn value(&self) -> Credits {
        self.shares.iter().map(|share| share.value).sum()
    }

    /// The sum of the bids.
    pub fn bid(&self) -> Credits {
        self.shares.iter().map(|share| share.bid).sum()
    }

    /// The sum of the payments. The owner of the job pays its negative.
    pub fn payment(&self) -> Credits {
        self.shares.iter().map(|share| share.payment).sum()
    }

    /// What a node pays, if it has a share.
    pub fn payment_of(&self, node: ContainerId) -> Option<Credits> {
        let position = self.shares.binary_search_by_key(&node, |share| share.node);
        position.ok().map(|position| self.shares[position].payment)
    }
}
