//! What holders pay under the rule `price`: their last prices, without any subsidy.
//!
//! So that as many request nodes as possible are taken, a strategy may open below every bid. Where
//! too few nodes compete, nobody bids that subsidy away. So each price has a floor.

use std::collections::BTreeMap;

use huddle_problem::event::{Event, Observer};
use huddle_problem::model::{Composition, Condition, ContainerId, Credits, Instance, RequestId};
use huddle_problem::outcome::Holdings;
use huddle_problem::run::Run;
use itertools::Itertools;

use super::history::History;
use super::holder::{Charge, Holder};
use super::limits;

/// What each holder pays if a run ends with these holdings, after these events.
///
/// # Errors
/// Why there are no payments.
pub fn pay_final_prices(
    run: &Run,
    holdings: &Holdings,
    events: impl Iterator<Item = Event>,
) -> Result<BTreeMap<ContainerId, Credits>, &'static str> {
    let plan = &run.plan;
    let bid = plan.bidding.bid.as_ref();
    if !holdings.violations_as_bid(&plan.instance, bid).is_empty() {
        return Err("what the nodes hold is not valid");
    }
    let mut history = History::new(run.protocol.pricing);
    for event in events {
        history.observe(&event).expect("a history writes no file");
    }
    let as_bid = plan.instance.as_bid(bid);
    let holders = Holder::all(&as_bid, holdings);
    let charges = charges(&as_bid, Some(&history), &holders)?;
    let payments = holders
        .iter()
        .zip(limits::apply(&as_bid, &holders, &charges));
    Ok(payments
        .map(|(holder, it)| (holder.node, it.payment))
        .collect())
}

/// The charges of the holders. The credits of the problem are the bids.
///
/// # Errors
/// Why there are none.
pub fn charges(
    as_bid: &Instance,
    history: Option<&History>,
    holders: &[Holder],
) -> Result<Vec<Charge>, &'static str> {
    const NO_PRICE: &str = "a node holds a request node for which it has recorded no price";
    let floors = Floors::new(as_bid, history);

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
            let prices = members
                .iter()
                .map(|it| history?.last_price(holder.node, *it));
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
    fn new(as_bid: &'a Instance, history: Option<&History>) -> Self {
        let mut requests = as_bid.request.requested();
        // A standing bid opens at a negative reserve, also where the node's value is above 0.
        let has_standing_bids = history.is_some_and(|it| it.standing_bids.is_some());
        Self {
            as_bid,
            has_subsidies: history.is_some_and(History::has_subsidies),
            has_negative_bids: has_standing_bids
                || requests.any(|it| highest_cost(as_bid, &[it]) < Credits::ZERO),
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

/// The lowest bid of a live node on these request nodes together, or 0 if none is negative.
fn highest_cost(as_bid: &Instance, members: &[RequestId]) -> Credits {
    let credits = members.iter().map(|it| as_bid.base_credits_for(*it));
    let credits = credits.collect_vec();
    let live = as_bid.container.components().iter().flatten();
    let bids = live.filter_map(|node| credits.iter().map(|it| it(*node).ok()).sum());
    bids.fold(Credits::ZERO, Credits::min)
}
