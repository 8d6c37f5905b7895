//! Step 3 of the selection: drops the bids that cannot reach the ceiling of their bundle.

use smallvec::SmallVec;

use super::super::ceiling::Total;
use super::super::problem::{Bid, BidId, Problem};

/// A total that the bids of a bundle must reach. A bid reaches it if, together with the highest
/// bids for the bundle's other items, it has more credits, or equal credits and nodes at least as
/// low. Otherwise a problem in which all credits are equal would retain every bid.
pub struct Threshold<'a> {
    total: &'a Total,
    /// By item of the bundle.
    highest: SmallVec<&'a Bid, 4>,
}

impl<'a> Threshold<'a> {
    /// `highest` has the best bid for each item of the bundle. `None` if there is no ceiling or an
    /// item has no bid yet, so that every bid must be kept.
    pub fn new(
        problem: &'a Problem,
        ceiling: Option<&'a Total>,
        highest: impl Iterator<Item = Option<BidId>>,
    ) -> Option<Self> {
        let mut threshold = Self {
            total: ceiling?,
            highest: SmallVec::new(),
        };
        for id in highest {
            threshold.highest.push(problem.bid(id?));
        }
        Some(threshold)
    }

    #[inline]
    pub fn is_reached_by(&self, bid: &Bid) -> bool {
        let bids = self.highest.iter().map(|highest| {
            if highest.item == bid.item {
                bid
            } else {
                highest
            }
        });
        let credits = bids
            .clone()
            .fold(0, |sum, bid| bid.credits.micros().saturating_add(sum));
        let by_nodes = || self.total.nodes.0.iter().cmp(bids.map(|bid| &bid.node));
        credits
            .cmp(&self.total.credits.micros())
            .then_with(by_nodes)
            .is_ge()
    }
}

/// Drops the bids that cannot reach a ceiling from the list of each item of its bundle.
pub fn cut_below(problem: &Problem, ceiling: Option<&Total>, bids: &mut [&[BidId]]) {
    let highest = bids.iter().map(|ids| ids.first().copied());
    let Some(threshold) = Threshold::new(problem, ceiling, highest) else {
        return;
    };
    for ids in bids {
        // The better of two bids reaches every total that the worse one reaches.
        *ids = &ids[..ids.partition_point(|id| threshold.is_reached_by(problem.bid(*id)))];
    }
}
