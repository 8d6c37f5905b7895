//! The agent: merges the prices that it hears, bids once per gossip interval, and sends the entries
//! that have changed.

use std::sync::Arc;

use huddle_model::event::{EventKind, MessageKind, Topic};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, Stitching};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::Prices;
use super::bundles::{BundleBidder, Bundles};
use super::list::{Change, Entry, Price, PriceList, Quote};
use super::slots::{SlotBidder, Slots};
use super::terms::credits;
use crate::strategy::common::FLUSH;
use crate::{Decision, Effects, Footprint, Input, Protocol, Strategy, Timer, wire};

/// The timer by which a node finds out that others have not bid.
const SILENCE: Timer = Timer(2);

/// The state of one node under `prices`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PricesAgent {
    pub(super) bidder: Bidder,
    pub(super) list: PriceList,
    neighbours: usize,
    pub(super) started: bool,
    pub(super) flush_pending: bool,
    pub(super) is_waiting: bool,
    /// How often the node's own bids have changed, for the recording.
    version: u32,
}

/// What only the node knows, and where it stands in the auction.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Bidder {
    Slots(Arc<Slots>, SlotBidder),
    Bundles(Arc<Bundles>, BundleBidder),
}

impl Bidder {
    /// What an item is worth to the node, if it bids on it.
    fn value(&self, item: usize) -> Option<Price> {
        let candidates = match self {
            Self::Slots(slots, _) => slots.candidates(),
            Self::Bundles(own, _) => &own.candidates,
        };
        let first = candidates.first()?.item;
        let place = |item: usize| (item < first, item);
        let found = candidates.binary_search_by_key(&place(item), |it| place(it.item));
        Some(candidates[found.ok()?].value.into())
    }
}

impl Protocol for Prices {
    type Agent = PricesAgent;
    /// The entries that have changed since the last message, in the order of their items.
    type Message = Vec<Quote>;

    fn agent(&self, local: &Local, _incarnation: u16) -> PricesAgent {
        let host = local.host();
        let candidates = self.items.candidates(host);
        let bidder = if self.items.are_alike() {
            let slots = Slots::new(self.items.slots(host), candidates, local.id.index());
            Bidder::Slots(Arc::new(slots), SlotBidder::default())
        } else {
            let bundles = Bundles {
                knapsack: self.items.knapsack(host, &candidates),
                candidates,
            };
            Bidder::Bundles(Arc::new(bundles), BundleBidder::default())
        };
        let mut list = PriceList::new(local.id, self.terms.openings.iter().copied());
        if self.gossip.wakes_others && !list.entries().is_empty() {
            // Its neighbours must be woken even if it has nothing to bid.
            list.announce(0);
        }
        PricesAgent {
            bidder,
            list,
            neighbours: local.links.len(),
            started: false,
            flush_pending: false,
            is_waiting: false,
            version: 0,
        }
    }

    fn step<E: Effects<Vec<Quote>>>(
        &self,
        agent: &mut PricesAgent,
        input: Input<Vec<Quote>>,
        _now: Nanos,
        effects: &mut E,
    ) {
        // A node starts by itself or when the first message wakes it, whichever comes first.
        let starts = !agent.started && matches!(input, Input::Start | Input::Message { .. });
        if starts {
            agent.started = true;
            effects.note(EventKind::Started);
        }
        let is_due = matches!(input, Input::Timer(_));
        match input {
            Input::Message { neighbour, message } => agent.hear(self, &message, neighbour),
            Input::Timer(SILENCE) => agent.has_waited(self),
            Input::Timer(_) => agent.flush_pending = false,
            _ => {}
        }

        // News is collected for a gossip interval that begins with the first. So a node chooses only
        // once for all of it, and passes on no price that is already outbid.
        let has_news = agent.started && (starts || agent.list.has_news());
        if is_due || has_news && self.gossip.interval == 0 {
            agent.act(self, effects);
        } else if has_news && !agent.flush_pending {
            agent.flush_pending = true;
            effects.wake_after(self.gossip.interval, FLUSH);
        }
        for change in agent.list.take_changes() {
            agent.note(self, change, effects);
        }
    }

    /// A header, and the item, the price and the holder of each entry. A version is sent once for
    /// entries in a row that have the same.
    fn wire_bytes(&self, message: &Vec<Quote>) -> u32 {
        /// There are at most 65,535 request nodes.
        const ITEM: usize = 2;
        let versions = message.iter().map(|quote| quote.entry.version).dedup();
        let entries = message.len() * (ITEM + wire::AMOUNT + wire::ID);
        (wire::HEADER + entries + versions.count() * wire::ID) as u32
    }

    fn topic(&self, message: &Vec<Quote>) -> Topic {
        let about = match message[..] {
            [only] => Some(self.items.members(only.item)[0].0),
            _ => None,
        };
        Topic {
            kind: MessageKind::Bids,
            about,
        }
    }

    /// Such as `x: A 7, y: on offer 2.5`.
    fn summarise(&self, message: &Vec<Quote>) -> String {
        let request = &self.items.tender.request;
        let mut quotes = message.iter().map(|Quote { item, entry }| {
            let name = request.name(self.items.members(*item)[0]);
            let reserve = request.total_reserve(self.items.members(*item).iter().copied());
            let price = reserve + credits(self.terms.without_offset(entry.price));
            match entry.holder {
                Some(holder) => format!("{name}: {} {price}", self.names.of(holder)),
                None => format!("{name}: on offer {price}"),
            }
        });
        quotes.join(", ")
    }
}

impl Strategy for Prices {
    /// The holder of each item.
    type Snapshot = Vec<Option<ContainerId>>;

    fn fingerprint(&self, agent: &PricesAgent) -> u64 {
        // Even a view that stays empty is decided once, since it has a gap.
        agent.list.fingerprint() ^ u64::from(agent.started)
    }

    fn snapshot(&self, agent: &PricesAgent) -> Self::Snapshot {
        agent.list.entries().iter().map(|it| it.holder).collect()
    }

    fn decide(&self, holders: &Self::Snapshot) -> Decision {
        let mut view = vec![None; self.items.tender.request.len()];
        for (item, holder) in holders.iter().enumerate() {
            for request in self.items.members(item) {
                view[request.index()] = *holder;
            }
        }
        Decision {
            gap: self.gap,
            ..Decision::of(Stitching::from(view))
        }
    }

    fn footprint(&self, agent: &PricesAgent) -> Footprint {
        let entries = agent.list.entries();
        let own = match &agent.bidder {
            Bidder::Slots(slots, _) => slots.bytes(),
            Bidder::Bundles(own, _) => {
                size_of_val(&*own.candidates) + size_of_val(&*own.knapsack.sizes)
            }
        };
        let list = size_of_val(entries) + size_of_val(agent.list.spreads());
        Footprint {
            bids: entries.iter().filter(|it| it.holder.is_some()).count(),
            bytes: size_of_val(agent) + own + list,
            ..Footprint::default()
        }
    }
}

impl PricesAgent {
    fn hear(&mut self, strategy: &Prices, message: &[Quote], neighbour: usize) {
        let list = &mut self.list;
        for quote in message {
            match &mut self.bidder {
                Bidder::Slots(_, bidder) => bidder.hear(quote, neighbour, list, &strategy.terms),
                Bidder::Bundles(_, bidder) => bidder.hear(quote, neighbour, list),
            }
        }
    }

    fn has_waited(&mut self, Prices { terms, steps, .. }: &Prices) {
        self.is_waiting = false;
        match &mut self.bidder {
            Bidder::Slots(_, bidder) => bidder.has_waited(&mut self.list, terms),
            Bidder::Bundles(_, bidder) => bidder.has_waited(&mut self.list, terms, steps),
        }
    }

    /// Bids at the prices that it knows, and tells its neighbours what they lack.
    fn act(&mut self, strategy: &Prices, effects: &mut impl Effects<Vec<Quote>>) {
        let Prices { terms, steps, .. } = strategy;
        let list = &mut self.list;
        let mut patience = strategy.patience;
        let starts_waiting = match &mut self.bidder {
            Bidder::Slots(slots, bidder) => {
                bidder.act(slots, list, terms);
                patience = patience.saturating_mul(bidder.patience());
                !self.is_waiting && bidder.starts_waiting()
            }
            Bidder::Bundles(own, bidder) => {
                bidder.act(own, list, terms, steps);
                !self.is_waiting && bidder.starts_waiting(list, terms)
            }
        };
        if starts_waiting {
            self.is_waiting = true;
            effects.wake_after(patience, SILENCE);
        }
        list.flush(self.neighbours, |neighbour, quotes| {
            effects.send(neighbour, quotes);
        });
    }

    /// Tells the recording of a change. The request nodes of a `same` group share its price,
    /// each on top of its own reserve.
    ///
    /// What a price has above the value of its holder comes from an offset, and is no part of the
    /// bid. The price itself is recorded with it, since it tells which of two bids has won.
    fn note(&mut self, strategy: &Prices, change: Change, effects: &mut impl Effects<Vec<Quote>>) {
        let Entry { holder, price, .. } = change.entry;
        let is_held = holder == Some(self.list.owner());
        let members = strategy.items.members(change.item);
        let price = strategy.terms.without_offset(price);
        let value = self.bidder.value(change.item);
        // A surplus has a millionth more than the bid for each reserve, which is no part of a price.
        let wanted = &strategy.items.tender.request;
        let excess = wanted.total_reserve(members.iter().copied()) - wanted.threshold(members);
        let value = value.map(|value| value - Price::from(excess.micros()));
        let bid = value.map_or(price, |value| value.min(price));
        for (position, &request) in members.iter().enumerate() {
            let share = |sum: Price| (sum + position as Price).div_euclid(members.len() as Price);
            let reserve = wanted.reserve(request).unwrap_or_default();
            self.version += 1;
            let version = self.version;
            if is_held {
                effects.note(EventKind::Bid {
                    request,
                    credits: reserve + credits(share(bid)),
                    version,
                });
            } else if change.was_held {
                effects.note(EventKind::BidWithdrawn { request, version });
            }
            // A node that is outbid leaves the price to the new holder.
            if is_held || holder.is_none() {
                effects.note(EventKind::Price {
                    request,
                    price: reserve + credits(share(price)),
                    is_held,
                    version: strategy.terms.rank(&change.entry),
                });
            }
        }
    }
}
