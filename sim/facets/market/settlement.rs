//! From the end of one auction to what each holder pays.
//!
//! | rule | charges | with standing bids |
//! |---|---|---|
//! | `first_price` | the bids | the standing bids |
//! | `price` | the [last prices](super::final_prices) | what [VCG](super::vcg) charges for the standing bids |
//! | `vcg` | what VCG charges for the bids | the same: it reads the values up to which nodes would bid |
//!
//! The [limits](super::limits) then apply to all of them.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::event::Event;
use huddle_problem::model::{ContainerId, Credits, Instance, RequestId};
use huddle_problem::outcome::Holdings;
use huddle_problem::plan::{Bidding, Payment};
use huddle_problem::run::Run;
use itertools::{Itertools, izip};

use super::holder::{Charge, Holder};
use super::last_prices::LastPrices;
use super::limits::{self, Limited};
use super::{bid_table, final_prices, vcg};

/// What each holder pays if a run ends with these holdings, after these events.
///
/// # Errors
/// Why there are no payments.
pub fn pay_final_prices(
    run: &Run,
    holdings: &Holdings,
    events: impl Iterator<Item = Event>,
) -> Result<BTreeMap<ContainerId, Credits>, &'static str> {
    let mut prices = LastPrices::new(run.protocol.pricing);
    for event in events {
        prices.observe(&event);
    }
    let end = AuctionEnd {
        bidding: &run.plan.bidding,
        problem: &run.plan.instance,
        as_noticed: Arc::clone(&run.plan.instance),
        holdings,
        prices: &prices,
    };
    if !end.is_valid() {
        return Err("what the nodes hold is not valid");
    }
    let shares = end.settle(vcg::WORK)?.shares.into_iter();
    Ok(shares.map(|it| (it.node, it.limited.payment)).collect())
}

/// How an auction has ended.
pub struct AuctionEnd<'a> {
    pub bidding: &'a Bidding,
    /// Its credits are the true values.
    pub problem: &'a Arc<Instance>,
    /// The same, with the nodes and links whose loss no node has noticed.
    pub as_noticed: Arc<Instance>,
    pub holdings: &'a Holdings,
    pub prices: &'a LastPrices,
}

/// What the holders pay.
pub struct Settlement {
    /// In the order of the container.
    pub shares: Vec<Share>,
    /// By how much they may be too low together; `None` if that is not known.
    pub gap: Option<Credits>,
}

/// The sums over all that one node holds.
pub struct Share {
    pub node: ContainerId,
    pub value: Credits,
    /// What it has announced: its standing bids, if the auction has such.
    pub bid: Credits,
    pub limited: Limited,
    /// Whether the payment is only an estimate.
    pub is_estimated: bool,
}

impl Settlement {
    pub fn revenue(&self) -> Credits {
        self.shares.iter().map(|it| it.limited.payment).sum()
    }
}

impl AuctionEnd<'_> {
    /// Only valid holdings are paid for.
    pub fn is_valid(&self) -> bool {
        let bid = self.bidding.bid.as_ref();
        self.holdings
            .violations_as_bid(self.problem, bid)
            .is_empty()
    }

    /// The payments for valid holdings. Searches for optima take at most this much work.
    ///
    /// # Errors
    /// Why there are none.
    pub fn settle(&self, work: u64) -> Result<Settlement, &'static str> {
        let as_bid = self.as_charged();
        let holders = Holder::all(&as_bid, self.holdings);
        let stitching = &self.holdings.stitching;
        let charges = match self.bidding.payment {
            Payment::None => vec![Charge::exact(Credits::ZERO); holders.len()],
            Payment::FirstPrice => holders.iter().map(|it| Charge::exact(it.bid)).collect(),
            Payment::Vcg => vcg::charges(&as_bid, stitching, &holders, work)?,
            Payment::Price if self.prices.are_standing_bids() => {
                let mut charges = vcg::charges(&as_bid, stitching, &holders, work)?;
                // VCG would pay a holder without which others lose a whole group. A seller does not.
                if bid_table::bids(&as_bid).all(|(.., bid)| bid >= Credits::ZERO) {
                    for charge in &mut charges {
                        *charge = charge.at_least(Credits::ZERO);
                    }
                }
                charges
            }
            Payment::Price => final_prices::charges(&as_bid, self.prices, &holders)?,
        };
        Ok(self.limit(&as_bid, &holders, &charges))
    }

    /// What each holder pays for each of its request nodes: its price or its bid, less an equal part
    /// of what it pays less than these together. `payments` are in the order of the holders.
    pub fn divide(
        &self,
        payments: impl Iterator<Item = Credits>,
    ) -> BTreeMap<(ContainerId, RequestId), f64> {
        let mut parts = BTreeMap::new();
        let holders = Holder::all(&self.as_charged(), self.holdings);
        for (holder, payment) in holders.iter().zip(payments) {
            let own = |request: RequestId| match self.bidding.payment {
                Payment::None => Credits::ZERO,
                Payment::Price if !self.prices.are_standing_bids() => {
                    let price = self.prices.held_at(holder.node, request);
                    price.unwrap_or_default()
                }
                _ => holder.bid_on(request),
            };
            let sum: Credits = holder.requests.iter().map(|it| own(*it)).sum();
            let part = (sum - payment).to_f64() / holder.requests.len() as f64;
            for request in holder.requests {
                let payment = own(*request) - Credits::rounded(part);
                parts.insert((holder.node, *request), payment.to_f64());
            }
        }
        parts
    }

    /// The problem whose credits are the bids that the rule reads.
    fn as_charged(&self) -> Arc<Instance> {
        let bid = self.bidding.bid.as_ref();
        if self.bidding.payment == Payment::Vcg {
            // An observer computes these payments, and it knows of every fault.
            return self.problem.as_bid(bid);
        }
        let as_bid = self.as_noticed.as_bid(bid);
        self.at_standing_bids(&as_bid).map_or(as_bid, Arc::new)
    }

    /// The problem whose credits are the standing bids, if the auction has such.
    fn at_standing_bids(&self, as_bid: &Instance) -> Option<Instance> {
        let bids = self.prices.standing_bids(as_bid);
        let bids = bids.map(|(request, node, bid, _)| (request, node, bid));
        let has_such = self.prices.are_standing_bids();
        has_such.then(|| bid_table::with_bids(as_bid, bids))
    }

    /// A payment is exact if it stays the same when all charges are as high as they can be.
    fn limit(&self, as_bid: &Instance, holders: &[Holder], charges: &[Charge]) -> Settlement {
        let apply = |charges: &[Charge]| match self.bidding.payment {
            // Without a rule, no money changes hands, whatever the bids and the reserves are.
            Payment::None => vec![Limited::default(); charges.len()],
            _ => limits::apply(as_bid, holders, charges),
        };
        let raise = |(holder, charge): (&Holder, &Charge)| Charge {
            amount: charge.at_most.unwrap_or(holder.bid),
            ..*charge
        };
        let highest = apply(&holders.iter().zip(charges).map(raise).collect_vec());

        let standing = self.at_standing_bids(as_bid);
        let mut shares = Vec::with_capacity(holders.len());
        let mut gap = Credits::ZERO;
        for (holder, charge, limited, highest) in izip!(holders, charges, apply(charges), highest) {
            gap = gap + highest.payment - limited.payment;
            shares.push(Share {
                node: holder.node,
                value: holder.value(self.problem),
                bid: standing.as_ref().map_or(holder.bid, |it| holder.value(it)),
                limited,
                is_estimated: charge.at_most.is_none() || limited.payment != highest.payment,
            });
        }
        let is_bounded = charges.iter().all(|charge| charge.at_most.is_some());
        Settlement {
            shares,
            gap: is_bounded.then_some(gap),
        }
    }
}
