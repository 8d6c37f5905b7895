//! What holders pay under the rule `price`, unless they have standing bids: their last prices,
//! without any subsidy.
//!
//! So that as many request nodes as possible are taken, a strategy may open below every bid. Where
//! too few nodes compete, nobody bids that subsidy away. So each price has a floor.

use huddle_problem::model::{Composition, Condition, Credits, Instance, RequestId};
use huddle_problem::run::Pricing;
use itertools::Itertools;

use super::holder::{Charge, Holder};
use super::last_prices::LastPrices;

/// The charges of the holders. The credits of the problem are the bids.
///
/// # Errors
/// Why there are none.
pub fn charges(
    as_bid: &Instance,
    last: &LastPrices,
    holders: &[Holder],
) -> Result<Vec<Charge>, &'static str> {
    const NO_PRICE: &str = "a node holds a request node for which it has recorded no price";
    let floors = Floors::new(as_bid, last.pricing);

    // The request nodes of a `same` group have one price, of which each has an arbitrary share.
    let is_same = |composition: &Composition| *composition == Composition::Same;
    let items = Condition::groups(&as_bid.conditions, &as_bid.request, is_same);
    let mut item_of = vec![0; as_bid.request.len()];
    for (item, members) in items.iter().enumerate() {
        for request in members {
            item_of[request.index()] = item;
        }
    }

    let mut charges = Vec::with_capacity(holders.len());
    for holder in holders {
        let mut amount = Credits::ZERO;
        let held = holder.requests.iter().map(|it| item_of[it.index()]);
        for members in held.unique().map(|item| &items[item]) {
            let prices = members.iter().map(|it| last.held_at(holder.node, *it));
            let price = prices.sum::<Option<Credits>>().ok_or(NO_PRICE)?;
            amount = amount + floors.of(members).map_or(price, |floor| price.max(floor));
        }
        charges.push(Charge::exact(amount));
    }
    Ok(charges)
}

/// The lowest prices that are paid.
struct Floors<'a> {
    as_bid: &'a Instance,
    /// Whether a price below all bids is known to be a subsidy. A strategy of one's own may mean
    /// it, as with a posted price.
    has_subsidies: bool,
    /// Whether a payment may be negative: only if some bid is.
    has_negative_bids: bool,
}

impl<'a> Floors<'a> {
    fn new(as_bid: &'a Instance, pricing: Pricing) -> Self {
        let mut requests = as_bid.request.requested();
        Self {
            as_bid,
            has_subsidies: pricing == Pricing::Subsidised,
            has_negative_bids: requests.any(|it| highest_cost(as_bid, &[it]) < Credits::ZERO),
        }
    }

    /// The floor of request nodes that have one holder and one price, if they have any.
    fn of(&self, members: &[RequestId]) -> Option<Credits> {
        let request = &self.as_bid.request;
        // A group with several holders meets its reserves together, and not one by one.
        let has_own_reserve = request.reserve(members[0]).is_some()
            && (self.has_subsidies || !self.as_bid.is_in_group(members[0]));
        let floor = if has_own_reserve {
            Some(request.total_reserve(members.iter().copied()))
        } else if self.has_subsidies {
            Some(highest_cost(self.as_bid, members))
        } else {
            None
        };
        if self.has_negative_bids {
            return floor;
        }
        floor.max(Some(Credits::ZERO))
    }
}

/// The lowest bid of any node of the auction on these request nodes together, or 0 if none is negative.
fn highest_cost(as_bid: &Instance, members: &[RequestId]) -> Credits {
    let credits = members.iter().map(|it| as_bid.base_credits_for(*it));
    let credits = credits.collect_vec();
    let live = as_bid.container.components().iter().flatten();
    let bids = live.filter_map(|node| credits.iter().map(|it| it(*node).ok()).sum());
    bids.fold(Credits::ZERO, Credits::min)
}
