//! How a node with resources, or under `same` and `diff`, bids: on the best knapsack at the present
//! prices.
//!
//! There may be no prices at which every item has exactly one taker. So prices move both ways, and
//! nothing is guaranteed but an end:
//!
//! - To take another node's item costs one *step* more, and to keep one's own earns two. Without this
//!   hysteresis, nodes would swap bundles for ever.
//! - A node releases what is no longer in its best knapsack. An item that nobody takes gets cheaper,
//!   down to its reserve price.
//! - The step of an item depends on how often it has changed hands. It shrinks, so that prices can
//!   settle, and then grows until nobody finds a change worth it.
//! - After [`CONTESTED`] changes, an item can no longer be taken from its holder. After [`FINAL`], it
//!   is not released either.

use serde::{Deserialize, Serialize};

use super::items::Candidate;
use super::knapsack::{Knapsack, Packing};
use super::list::{Entry, Price, PriceList, Quote};
use super::terms::Terms;

/// The version of an entry counts its changes of hands in multiples of this, and the markdowns since
/// the last one in the rest. No price can be marked down so often.
const CHANGE: u32 = 1 << 16;

/// So many changes of hands end the bidding on an item.
const CONTESTED: u32 = 400;

/// After so many, it stays with its holder.
const FINAL: u32 = 2 * CONTESTED;

/// Steps of the search for the best knapsack, and of all searches for its margins together.
const SEARCH_STEPS: usize = 20_000;

/// More than any other gain, but far from overflowing in a sum.
const PRICELESS: Price = 1 << 100;

/// The step of an item, by the number of its changes of hands.
#[derive(Debug)]
pub struct Steps(Vec<Price>);

impl Steps {
    pub fn new(terms: &Terms) -> Self {
        let mut shrinking = terms.spread as f64 / 6.0;
        let mut growing = terms.increment as f64;
        let mut steps = Vec::new();
        for _ in 0..CONTESTED {
            steps.push(shrinking.max(growing) as Price);
            shrinking *= 0.8;
            growing *= 1.03;
        }
        Self(steps)
    }

    fn of(&self, entry: &Entry) -> Price {
        self.0[changes(entry).min(CONTESTED - 1) as usize]
    }
}

/// What only the node itself knows.
#[derive(Debug, Serialize, Deserialize)]
pub struct Bundles {
    /// In the order of the knapsack's sizes.
    pub candidates: Vec<Candidate>,
    pub knapsack: Knapsack,
}

/// Where a node stands in the auction.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct BundleBidder {
    /// Whether it has made its choice at the present prices.
    is_content: bool,
    /// What was on offer when it began to wait.
    offers: Vec<Quote>,
}

impl BundleBidder {
    /// Merges an entry from a neighbour.
    pub fn hear(&mut self, quote: &Quote, neighbour: usize, list: &mut PriceList) {
        if list.merge(quote, neighbour) {
            self.is_content = false;
        }
    }

    /// Exchanges what it holds for the best knapsack, if that is better.
    pub fn act(&mut self, own: &Bundles, list: &mut PriceList, terms: &Terms, steps: &Steps) {
        if std::mem::replace(&mut self.is_content, true) {
            return;
        }
        let mut gains = Vec::with_capacity(own.candidates.len());
        let mut held = Packing::default();
        for (position, candidate) in own.candidates.iter().enumerate() {
            gains.push(gain(candidate, list, terms, steps));
            if list.holds(candidate.item) {
                held.items.push(position);
                held.gain += gains[position];
            }
        }
        let best = own.knapsack.pack(&gains, held.clone(), SEARCH_STEPS);
        let mut released = held.items;
        released.retain(|position| !best.items.contains(position));
        let is_final =
            |position: &usize| changes(&list.entries()[own.candidates[*position].item]) >= FINAL;
        if released.iter().any(is_final) {
            // The search was cut short.
            return;
        }

        let mut taken = best.items.clone();
        taken.retain(|position| !list.holds(own.candidates[*position].item));
        for &position in &taken {
            let Candidate { item, value } = own.candidates[position];
            let entry = list.entries()[item];
            let mut price = entry.price;
            if entry.holder.is_some() {
                price += steps.of(&entry);
            }
            if terms.jumps {
                // Items may be wanted only together, so they share half of the margin.
                let lead = margin(own, &mut gains, &best, position, SEARCH_STEPS / taken.len());
                price += lead / (2 * taken.len() as Price);
            }
            let bid = Entry {
                version: (changes(&entry) + 1) * CHANGE,
                price: price.min(value.into()),
                holder: Some(list.owner()),
            };
            list.publish(item, bid);
        }
        for position in released {
            let item = own.candidates[position].item;
            let entry = list.entries()[item];
            let offer = Entry {
                version: (changes(&entry) + 1) * CHANGE,
                price: (entry.price - steps.of(&entry)).max(terms.reserves[item]),
                holder: None,
            };
            list.publish(item, offer);
        }
    }

    /// Whether it should wait to see if anybody takes what is on offer.
    pub fn starts_waiting(&mut self, list: &PriceList, terms: &Terms) -> bool {
        for (item, &entry) in list.entries().iter().enumerate() {
            if entry.holder.is_none() && entry.price > terms.reserves[item] {
                self.offers.push(Quote { item, entry });
            }
        }
        !self.offers.is_empty()
    }

    /// Marks down what nobody has taken while it waited, by half as much again each time. All nodes
    /// arrive at the same entry, so it does not matter who is first.
    pub fn has_waited(&mut self, list: &mut PriceList, terms: &Terms, steps: &Steps) {
        for Quote { item, entry } in std::mem::take(&mut self.offers) {
            if list.entries()[item] != entry {
                continue;
            }
            let markdowns = 0..entry.version % CHANGE;
            let cut = markdowns.fold(steps.of(&entry), |cut, _| cut + (cut + 1) / 2);
            let offer = Entry {
                version: entry.version + 1,
                price: (entry.price - cut).max(terms.reserves[item]),
                holder: None,
            };
            list.publish(item, offer);
            self.is_content = false;
        }
    }

    /// Whether it has made its choice at the present prices.
    pub fn is_content(&self) -> bool {
        self.is_content
    }

    /// What it will mark down unless it changes.
    pub fn offers(&self) -> &[Quote] {
        &self.offers
    }
}

fn changes(entry: &Entry) -> u32 {
    entry.version / CHANGE
}

/// What an item counts for in the node's knapsack.
fn gain(candidate: &Candidate, list: &PriceList, terms: &Terms, steps: &Steps) -> Price {
    let Candidate { item, value } = *candidate;
    let entry = &list.entries()[item];
    let profit = Price::from(value) - entry.price;
    let changes = changes(entry);
    if entry.holder.is_none() {
        profit
    } else if !list.holds(item) {
        if changes < CONTESTED {
            profit - steps.of(entry)
        } else {
            0
        }
    } else if changes < CONTESTED {
        profit + 2 * steps.of(entry)
    } else if changes < FINAL {
        // It only makes way for what is better at any price.
        Price::from(value) - terms.reserves[item]
    } else {
        PRICELESS
    }
}

/// How much the best knapsack would lose without one of its items.
fn margin(
    own: &Bundles,
    gains: &mut [Price],
    best: &Packing,
    position: usize,
    steps: usize,
) -> Price {
    let gain = std::mem::take(&mut gains[position]);
    let mut rest = best.clone();
    rest.items.retain(|other| *other != position);
    rest.gain -= gain;
    let without = own.knapsack.pack(gains, rest, steps);
    gains[position] = gain;
    (best.gain - without.gain).max(0)
}
