//! The prices and bids from which payments follow, where these can depend on the order of messages.
//!
//! A price is a note, and no part of an agent. But two runs that end with different prices are
//! different outcomes for whoever pays them. So a check keeps the last prices beside each agent, and
//! tells states apart by them.

use std::collections::BTreeMap;

use huddle_problem::event::{Event, EventKind};
use huddle_problem::model::{ContainerId, Credits, RequestId, Stitching};
use huddle_problem::plan::Payment;
use huddle_problem::run::Pricing;
use huddle_protocol::Description;

/// What payments depend on, besides the stitching.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PaymentBasis {
    /// The last prices of the holders.
    Prices,
    /// The standing bids of all nodes.
    StandingBids,
}

impl PaymentBasis {
    /// That of a rule, under a strategy with such prices; `None` if the stitching decides.
    pub fn of(payment: Payment, pricing: Pricing) -> Option<Self> {
        match (payment, pricing) {
            (Payment::Price | Payment::FirstPrice, Pricing::StandingBids) => {
                Some(Self::StandingBids)
            }
            (Payment::Price, _) => Some(Self::Prices),
            _ => None,
        }
    }
}

/// What a node has last noted about a request node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Quote {
    /// Who has noted it.
    pub node: ContainerId,
    /// What it is about.
    pub request: RequestId,
    /// The price at which it holds it; `None` for a standing bid.
    pub price: Option<Credits>,
    /// Its standing bid, or the bid that it has noted just before the price.
    pub bid: Option<Credits>,
}

impl Quote {
    /// The events by which an observer of a run would have learnt of it.
    pub fn events(&self) -> impl Iterator<Item = Event> {
        let Self { node, request, .. } = *self;
        let bid = self.bid.map(|credits| EventKind::Bid {
            request,
            credits,
            version: 0,
        });
        let price = self.price.map(|price| EventKind::Price {
            request,
            price,
            is_held: true,
            version: 0,
        });
        let kinds = bid.into_iter().chain(price);
        kinds.map(move |kind| Event { at: 0, node, kind })
    }
}

/// The last quotes of one node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct LastPrices(BTreeMap<RequestId, Quote>);

impl LastPrices {
    /// Enters the notes of one step of the node.
    pub fn update(&mut self, node: ContainerId, notes: &[EventKind], basis: PaymentBasis) {
        let mut bid = None;
        for note in notes {
            let (request, price) = match (*note, basis) {
                (EventKind::Bid { credits, .. }, PaymentBasis::Prices) => {
                    bid = Some(credits);
                    continue;
                }
                (
                    EventKind::Bid {
                        request, credits, ..
                    },
                    PaymentBasis::StandingBids,
                ) => {
                    bid = Some(credits);
                    (request, None)
                }
                (
                    EventKind::Price {
                        request,
                        price,
                        is_held: true,
                        ..
                    },
                    PaymentBasis::Prices,
                ) => (request, Some(price)),
                // It must bid anew before it pays, and the old price would only multiply the states.
                (EventKind::BidWithdrawn { request, .. }, _) => {
                    self.0.remove(&request);
                    continue;
                }
                _ => continue,
            };
            let quote = Quote {
                node,
                request,
                price,
                bid,
            };
            self.0.insert(request, quote);
        }
    }

    /// Those that count if the node ends with this view: all standing bids, and the prices of what
    /// it holds.
    pub fn in_view(&self, view: &Stitching) -> impl Iterator<Item = Quote> {
        let quotes = self.0.values().copied();
        quotes.filter(|it| it.price.is_none() || view.get(it.request) == Some(it.node))
    }

    pub fn describe(&self, state: &mut Description) {
        state.word(self.0.len() as u64);
        for quote in self.0.values() {
            state.word(quote.request.0.into());
            for amount in [quote.price, quote.bid] {
                state.word(amount.map_or(i64::MAX, Credits::micros) as u64);
            }
        }
    }
}
