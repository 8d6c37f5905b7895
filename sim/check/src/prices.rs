//! The prices at which nodes hold request nodes, where these are paid.
//!
//! A price is a note, and no part of an agent. But two runs that end with different prices are
//! different outcomes for whoever pays them. So a check keeps the last prices beside each agent, and
//! tells states apart by them.

use std::collections::BTreeMap;

use huddle_problem::event::{Event, EventKind};
use huddle_problem::model::{ContainerId, Credits, RequestId};
use huddle_protocol::Description;

use super::FinalViews;

/// The last price that a node has recorded as the holder of a request node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct HeldPrice {
    /// The holder.
    pub node: ContainerId,
    /// What it holds.
    pub request: RequestId,
    /// As it was recorded.
    pub price: Credits,
    /// The bid that it has noted just before, if any.
    pub bid: Option<Credits>,
}

impl HeldPrice {
    /// The events by which an observer of a run would have learnt of it.
    pub fn events(&self) -> impl Iterator<Item = Event> {
        let Self {
            node,
            request,
            price,
            bid,
        } = *self;
        let bid = bid.map(|credits| EventKind::Bid {
            request,
            credits,
            version: 0,
        });
        let price = EventKind::Price {
            request,
            price,
            is_held: true,
            version: 0,
        };
        bid.into_iter()
            .chain([price])
            .map(move |kind| Event { at: 0, node, kind })
    }
}

/// An end of runs in which all nodes remain, with its prices.
#[derive(Clone, Debug)]
pub struct PricedOutcome {
    /// The views of all nodes.
    pub views: FinalViews,
    /// Each list of prices with which some run ends in these views.
    pub price_lists: Vec<Vec<HeldPrice>>,
}

/// The last prices of one node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct LastPrices(BTreeMap<RequestId, HeldPrice>);

impl LastPrices {
    /// Enters the notes of one step of the node.
    pub fn update(&mut self, node: ContainerId, notes: &[EventKind]) {
        let mut bid = None;
        for note in notes {
            match *note {
                EventKind::Bid { credits, .. } => bid = Some(credits),
                // It must bid anew before it pays, and the old price would only multiply the states.
                EventKind::BidWithdrawn { request, .. } => {
                    self.0.remove(&request);
                }
                EventKind::Price {
                    request,
                    price,
                    is_held: true,
                    ..
                } => {
                    let held = HeldPrice {
                        node,
                        request,
                        price,
                        bid,
                    };
                    self.0.insert(request, held);
                }
                _ => {}
            }
        }
    }

    pub fn get(&self, request: RequestId) -> Option<HeldPrice> {
        self.0.get(&request).copied()
    }

    pub fn describe(&self, state: &mut Description) {
        state.word(self.0.len() as u64);
        for held in self.0.values() {
            state.word(held.request.0.into());
            state.word(held.price.micros() as u64);
            state.word(held.bid.unwrap_or(Credits::from_micros(i64::MAX)).micros() as u64);
        }
    }
}
