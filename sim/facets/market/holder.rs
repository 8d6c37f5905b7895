//! What a holder has bid, and what a rule charges it.

use std::collections::BTreeMap;

use huddle_problem::model::{ContainerId, Credits, Instance, Limit, RequestId};
use huddle_problem::outcome::Holdings;

/// What one node holds, and has bid on that.
pub struct Holder<'a> {
    pub node: ContainerId,
    /// With routes, in the order of its visits.
    pub requests: &'a [RequestId],
    /// On all of them together.
    pub bid: Credits,
    bids: BTreeMap<RequestId, Option<Credits>>,
}

impl<'a> Holder<'a> {
    /// All holders in the order of the container. The credits of the problem are the bids.
    pub fn all(as_bid: &Instance, holdings: &'a Holdings) -> Vec<Self> {
        let holder = |(node, requests): (&ContainerId, &'a Vec<RequestId>)| Self {
            node: *node,
            requests,
            bid: worth(as_bid, *node, requests),
            bids: as_bid.worths(*node, requests),
        };
        holdings.by_node.iter().map(holder).collect()
    }

    /// Its bid on one of its request nodes.
    pub fn bid_on(&self, request: RequestId) -> Credits {
        self.bids[&request].unwrap_or_default()
    }

    /// What its request nodes are worth to it by the credits of a problem.
    pub fn value(&self, problem: &Instance) -> Credits {
        worth(problem, self.node, self.requests)
    }
}

/// What these request nodes are worth to a node; with routes, in this order.
fn worth(problem: &Instance, node: ContainerId, requests: &[RequestId]) -> Credits {
    if problem.routes.is_some() {
        // The welfare has the rounded sum of a route, and not the sum of rounded visits.
        let route = problem.schedule(node, requests);
        return route.map_or(Credits::ZERO, |route| route.worth());
    }
    let credits = requests.iter().map(|it| problem.value(node, *it));
    credits.flatten().sum()
}

/// What a rule asks of a holder, before any [limits](super::limits).
#[derive(Clone, Copy)]
pub struct Charge {
    pub amount: Credits,
    /// The most that the exact amount can be; `None` if nothing is proven about it.
    pub at_most: Option<Credits>,
    /// Why it exceeds the holder's bid, if it does.
    pub excess: Limit,
    /// The limit that the amount already keeps to, if any.
    pub limit: Option<Limit>,
}

impl Charge {
    /// A bid or a price, which needs no search.
    pub fn exact(amount: Credits) -> Self {
        Self {
            amount,
            at_most: Some(amount),
            excess: Limit::PriceAboveBid,
            limit: None,
        }
    }

    /// The same, but not below a floor.
    pub fn at_least(self, floor: Credits) -> Self {
        Self {
            amount: self.amount.max(floor),
            at_most: self.at_most.map(|most| most.max(floor)),
            ..self
        }
    }
}
