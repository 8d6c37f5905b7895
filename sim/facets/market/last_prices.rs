//! Where the bidding stands: all that payments read of the events of a run.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::event::{Event, EventKind};
use huddle_problem::model::{ContainerId, Credits, Instance, RequestId};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Nanos;
use huddle_problem::run::{Pricing, Run};

use super::noticed::Noticed;

/// The last prices and bids of each node.
#[derive(Clone, Debug, Default)]
pub struct LastPrices {
    pub pricing: Pricing,
    /// The last price at which each node has held each request node.
    held_at: BTreeMap<(ContainerId, RequestId), Credits>,
    /// With subsidies, the last bid of each node, since no node pays more than that.
    last_bids: BTreeMap<ContainerId, Credits>,
    /// With standing bids, the last one of each node on each request node, and its time.
    standing_bids: BTreeMap<(RequestId, ContainerId), (Credits, Nanos)>,
    noticed: Noticed,
}

impl LastPrices {
    /// Before any event.
    pub fn new(pricing: Pricing) -> Self {
        Self {
            pricing,
            ..Self::default()
        }
    }

    pub fn observe(&mut self, event: &Event) {
        self.noticed.observe(event, self.pricing);
        let node = event.node;
        match event.kind {
            EventKind::Bid {
                request, credits, ..
            } => match self.pricing {
                Pricing::Plain => {}
                Pricing::Subsidised => {
                    self.last_bids.insert(node, credits);
                }
                Pricing::StandingBids => {
                    let bid = (credits, event.at);
                    self.standing_bids.insert((request, node), bid);
                }
            },
            EventKind::Price {
                request,
                price,
                is_held: true,
                ..
            } => {
                let price = self.within_bid(node, price);
                self.held_at.insert((node, request), price);
            }
            _ => {}
        }
    }

    /// What a node would pay of a price that it records now.
    pub fn within_bid(&self, node: ContainerId, price: Credits) -> Credits {
        let bid = self.last_bids.get(&node);
        bid.map_or(price, |bid| price.min(*bid))
    }

    /// The last price at which a node has said that it holds a request node.
    pub fn held_at(&self, node: ContainerId, request: RequestId) -> Option<Credits> {
        self.held_at.get(&(node, request)).copied()
    }

    pub fn are_standing_bids(&self) -> bool {
        self.pricing == Pricing::StandingBids
    }

    /// The problem in which these prices were set, if `left` is what faults have left at a moment.
    pub fn problem(&self, run: &Run, left: &Arc<Instance>, now: Nanos) -> Arc<Instance> {
        match run.events() {
            // Plain prices do not show when a strategy starts over, and rest on no rival's bid.
            Some(timeline) if self.pricing != Pricing::Plain => {
                self.noticed.problem(timeline, left, now)
            }
            _ => Arc::clone(left),
        }
    }

    /// The same at the end of a run.
    pub fn last_problem(&self, outcome: &Outcome) -> Arc<Instance> {
        let run = &outcome.run;
        self.problem(run, &outcome.request().problem, run.plan.run.until.time)
    }

    /// The standing bids in the auction of this problem, each with its time. The bids of earlier
    /// auctions are void.
    pub fn standing_bids(
        &self,
        as_bid: &Instance,
    ) -> impl Iterator<Item = (RequestId, ContainerId, Credits, Nanos)> {
        let all = self.standing_bids.iter();
        let all = all.map(|(&(request, node), &(bid, at))| (request, node, bid, at));
        all.filter(|&(request, node, ..)| {
            request.index() < as_bid.request.len()
                && as_bid.container.component_of(node).is_some()
                && as_bid.base_credits(node, request).is_ok()
        })
    }
}
