//! Keeps payments where both sides would accept them: no holder pays more than it bid, and no
//! owner gets less than its reserve.
//!
//! Both limits are on a holder's *gain*, which is its bid less its payment. A gain is at least 0. It
//! is paid out of what bids have above the reserves: first out of the request nodes that stand
//! alone, and then out of the groups in which the holder has a part. If the holders of a group ask
//! for more than it has, all their gains from it shrink by one factor.

use huddle_problem::model::{Credits, Instance, Limit, RequestId, apportion};
use itertools::Itertools;

use super::holder::{Charge, Holder};

/// A payment within the limits.
#[derive(Clone, Copy, Default)]
pub struct Limited {
    pub payment: Credits,
    /// `None` if it is what the rule says.
    pub limit: Option<Limit>,
}

/// The payments of holders that are charged this much. The credits of the problem are the bids.
pub fn apply(as_bid: &Instance, holders: &[Holder], charges: &[Charge]) -> Vec<Limited> {
    let mut payments = Vec::with_capacity(holders.len());
    for (holder, charge) in holders.iter().zip(charges) {
        let excess = (charge.amount > holder.bid).then_some(charge.excess);
        payments.push(Limited {
            payment: charge.amount.min(holder.bid),
            limit: excess.or(charge.limit),
        });
    }

    let mut groups = Groups::new(as_bid, holders);
    for (position, (holder, limited)) in holders.iter().zip(&mut payments).enumerate() {
        let Some(least) = groups.least_payment(as_bid, holder) else {
            continue;
        };
        if limited.payment < least && !groups.claim(position, holder, least - limited.payment) {
            *limited = Limited {
                payment: least,
                limit: Some(Limit::Reserve),
            };
        }
    }
    for group in &groups.all {
        group.shrink_claims(&mut payments);
    }
    payments
}

/// The least that a holder pays for a request node without a reserve. It is given away at worst, or
/// bought at its cost if nobody else can take it. `None` if it is bought at whatever rivals ask.
fn least_without_reserve(
    as_bid: &Instance,
    holder: &Holder,
    request: RequestId,
) -> Option<Credits> {
    let own = holder.bid_on(request).min(Credits::ZERO);
    let credits = as_bid.base_credits_for(request);
    let live = as_bid.container.components().iter().flatten();
    let rivals = live.filter(|node| **node != holder.node);
    match rivals.filter_map(|node| credits(*node).ok()).min() {
        Some(lowest) if lowest.min(own) < Credits::ZERO => None,
        _ => Some(own),
    }
}

/// The groups of several request nodes that are judged by the sum of their reserves.
struct Groups {
    all: Vec<Group>,
    /// By request node, the position of its group.
    of_request: Vec<Option<usize>>,
}

#[derive(Default)]
struct Group {
    /// What its bids have above its reserves.
    surplus: Credits,
    /// The positions of the holders that gain from it.
    holders: Vec<usize>,
    /// How much each of them would gain.
    claims: Vec<Credits>,
}

impl Groups {
    fn new(as_bid: &Instance, holders: &[Holder]) -> Self {
        let mut all = Vec::new();
        let mut of_request = vec![None; as_bid.request.len()];
        for members in as_bid.reserve_groups().iter().filter(|it| it.len() > 1) {
            for request in members {
                of_request[request.index()] = Some(all.len());
            }
            all.push(Group::default());
        }
        for holder in holders {
            for &request in holder.requests {
                if let Some(position) = of_request[request.index()] {
                    let surplus = holder.bid_on(request) - as_bid.request.total_reserve([request]);
                    all[position].surplus = all[position].surplus + surplus;
                }
            }
        }
        for group in &mut all {
            // Rounded bids may miss the sum by some millionths.
            group.surplus = group.surplus.max(Credits::ZERO);
        }
        Self { all, of_request }
    }

    /// The least that a holder can pay without a gain from any group; `None` if there is no limit.
    ///
    /// A payment is one amount for all that a node holds, so request nodes without a reserve count too.
    fn least_payment(&self, as_bid: &Instance, holder: &Holder) -> Option<Credits> {
        let mut reserves = holder.requests.iter().map(|it| as_bid.request.reserve(*it));
        if reserves.all(|reserve| reserve.is_none()) {
            return None;
        }
        let least = |&request: &RequestId| match as_bid.request.reserve(request) {
            None => least_without_reserve(as_bid, holder, request),
            Some(_) if self.of_request[request.index()].is_some() => Some(holder.bid_on(request)),
            reserve => reserve,
        };
        let least: Option<Credits> = holder.requests.iter().map(least).sum();
        Some(least?.min(holder.bid))
    }

    /// Divides a gain among the groups of a holder, in proportion to their surpluses. Returns
    /// whether it is in any group.
    fn claim(&mut self, position: usize, holder: &Holder, gain: Credits) -> bool {
        let own = holder
            .requests
            .iter()
            .filter_map(|it| self.of_request[it.index()]);
        let own = own.unique().collect_vec();
        let surpluses = own.iter().map(|it| self.all[*it].surplus).collect_vec();
        for (group, claim) in own.iter().zip(apportion(gain, &surpluses)) {
            if claim > Credits::ZERO {
                self.all[*group].holders.push(position);
                self.all[*group].claims.push(claim);
            }
        }
        !own.is_empty()
    }
}

impl Group {
    /// Raises the payments of its holders, if they claim more than its surplus.
    fn shrink_claims(&self, payments: &mut [Limited]) {
        if self.claims.iter().copied().sum::<Credits>() <= self.surplus {
            return;
        }
        let granted = apportion(self.surplus, &self.claims);
        for ((holder, claim), granted) in self.holders.iter().zip(&self.claims).zip(granted) {
            payments[*holder] = Limited {
                payment: payments[*holder].payment + (*claim - granted),
                limit: Some(Limit::GroupReserve),
            };
        }
    }
}
