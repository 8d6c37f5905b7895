//! The award of a job of several tasks. `vcg` searches once more for each node with tasks, without
//! the bids of that node; its links stay.
//!
//! Paths and soft conditions decide which affordable placement is the best, and so by how much it
//! beats the others. But nobody is paid for them.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::job::{Auctioneer, Deal, NoDeal, Offers, Share};
use huddle_model::order::OrderItems;
use huddle_model::{ContainerId, Credits};

use super::{BidsOnTasks, Placement};

impl BidsOnTasks<'_> {
    /// The best affordable placement, and the deal for it: [`Auctioneer::award`] for several tasks.
    /// `value` gives what an item is truly worth to a node that has bid on it.
    ///
    /// # Errors
    /// If there is no placement, or even the cheapest one is too expensive.
    pub fn award(
        &self,
        value: impl Fn(usize, ContainerId) -> Credits,
    ) -> Result<(Placement, Arc<Deal>), NoDeal> {
        let Auctioneer { job, payment, .. } = self.auctioneer;
        let cheapest = || {
            // Without a reserve, this would repeat the search that has just failed.
            let found = job.worth.and_then(|_| self.cheapest())?;
            Some(if self.is_affordable(&found) {
                self.with_other_costs(found)
            } else {
                found
            })
        };
        let found = self
            .best_affordable()
            .or_else(cheapest)
            .ok_or(NoDeal::NoPlacement)?;

        let mut sums: BTreeMap<ContainerId, Share> = BTreeMap::new();
        for (offer, first) in self.winners(&found).zip(&self.shape.alike) {
            let node = offer.node;
            let nothing = Share::new(node, Credits::ZERO, Credits::ZERO);
            let sum = sums.entry(node).or_insert(nothing);
            *sum = Share::new(node, sum.value + value(*first, node), sum.bid + offer.bid);
        }
        let deal = Deal {
            offers: self.best_offers(|node| sums.contains_key(&node)),
            shares: sums.into_values().collect(),
        };
        let margin = |absent: ContainerId| {
            let mut others = self.offers.to_vec();
            for of_item in &mut others {
                of_item.retain(|offer| offer.node != absent);
            }
            let without = BidsOnTasks {
                offers: &others,
                ..*self
            };
            Some(found.welfare - without.best_affordable()?.welfare)
        };
        let deal = deal.close(job, payment, margin)?;
        Ok((found, deal))
    }

    /// The bids of the winners, and on each item the best ones: one more than there are items.
    /// Unless conditions or paths tell nodes apart, no payment depends on any other.
    fn best_offers(&self, has_won: impl Fn(ContainerId) -> bool) -> Offers {
        let ties = self.auctioneer.ties;
        let mut best = Offers::new();
        for of_item in self.offers {
            let ranked = of_item
                .iter()
                .ordered_by_key(|it| Reverse((it.score(), ties.rank(it.node))));
            for (rank, offer) in ranked.enumerate() {
                if rank <= self.shape.items.len() || has_won(offer.node) {
                    best.push(*offer);
                }
            }
        }
        best
    }
}
