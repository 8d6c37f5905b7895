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
//!
//! If the items do not all fit, some are left out at any price. Nodes would then displace one item by
//! the next, while prices sink by a whole offset and the steps outgrow the bids. So once an item that
//! has had a holder is marked down far below all bids, a second round begins, *rationing*. If the
//! demands exceed all capacity together, it is the only one.
//!
//! - All items are on offer anew, at their reserve prices. But nodes count only a small part of the
//!   subsidy, so prices keep to the scale of the bids, and these decide what is left out.
//! - That part may be too small to make up for a low bid. So when all is silent, a node counts the
//!   whole subsidy, and takes the *leftovers* that are better than what it holds. Nobody can take
//!   those from it.

use serde::{Deserialize, Serialize};

use super::items::Candidate;
use super::list::{Entry, Price, PriceList, Quote, Spread};
use super::terms::Terms;
use super::version::{Round, Version};
use crate::strategy::knapsack::{Knapsack, Packing};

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
        self.0[Version::of(entry).changes.min(CONTESTED - 1) as usize]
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
    silence: Silence,
}

/// For how long the list has been as it is, while items are rationed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Silence {
    /// It has changed since the node last began to wait.
    #[default]
    Broken,
    /// It has not, and the node is still waiting.
    Awaited,
    /// It has not changed in a whole wait, so what is on offer is left over.
    Reached,
    /// The node has considered these leftovers.
    Heeded,
}

/// What a node would rather hold than what it does.
struct Exchange {
    /// By candidate, what it counts for.
    gains: Vec<Price>,
    best: Packing,
    /// Positions among the candidates.
    taken: Vec<usize>,
    released: Vec<usize>,
    /// The changes of hands that the items which are taken then have at least.
    min_changes: u32,
}

impl BundleBidder {
    /// Merges an entry from a neighbour.
    pub fn hear(&mut self, quote: &Quote, neighbour: usize, list: &mut PriceList) {
        if list.merge(quote, neighbour) {
            self.is_content = false;
            self.silence = Silence::Broken;
        }
    }

    /// Exchanges what it holds for the best knapsack, if that is better.
    pub fn act(&mut self, own: &Bundles, list: &mut PriceList, terms: &Terms, steps: &Steps) {
        let exchange = if !self.is_content {
            self.is_content = true;
            join_rationing(list, terms);
            Exchange::best(own, list, |it| gain(it, list, terms, steps))
        } else if self.silence == Silence::Reached {
            self.silence = Silence::Heeded;
            let exchange = Exchange::best(own, list, |it| gain_among_leftovers(it, list, terms));
            exchange.map(|exchange| Exchange {
                min_changes: CONTESTED,
                ..exchange
            })
        } else {
            None
        };
        if let Some(exchange) = exchange {
            self.silence = Silence::Broken;
            exchange.publish(own, list, terms, steps);
        }
    }

    /// Whether it should wait to see if anybody takes what is on offer.
    pub fn starts_waiting(&mut self, list: &PriceList, terms: &Terms) -> bool {
        let mut may_have_leftovers = false;
        for (item, &entry) in list.entries().iter().enumerate() {
            if entry.holder.is_some() {
                continue;
            }
            if entry.price > terms.reserves[item] {
                self.offers.push(Quote { item, entry });
            }
            may_have_leftovers |= Version::of(&entry).round == Round::Rationing;
        }
        if may_have_leftovers && self.offers.is_empty() && self.silence == Silence::Broken {
            self.silence = Silence::Awaited;
            return true;
        }
        !self.offers.is_empty()
    }

    /// Marks down what nobody has taken while it waited. All nodes arrive at the same entry, so it
    /// does not matter who is first.
    pub fn has_waited(&mut self, list: &mut PriceList, terms: &Terms, steps: &Steps) {
        if self.silence == Silence::Awaited {
            self.silence = Silence::Reached;
        }
        for Quote { item, entry } in std::mem::take(&mut self.offers) {
            if list.entries()[item] == entry {
                list.publish(item, marked_down(item, &entry, terms, steps));
                self.is_content = false;
            }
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

    pub fn silence(&self) -> Silence {
        self.silence
    }
}

impl Exchange {
    /// The best knapsack if candidates count for so much; `None` if the node holds that already.
    fn best(own: &Bundles, list: &PriceList, gain: impl Fn(&Candidate) -> Price) -> Option<Self> {
        let gains: Vec<Price> = own.candidates.iter().map(gain).collect();
        let mut held = Packing::default();
        for (position, candidate) in own.candidates.iter().enumerate() {
            if list.holds(candidate.item) {
                held.items.push(position);
                held.gain += gains[position];
            }
        }
        let best = own.knapsack.pack(&gains, held.clone(), SEARCH_STEPS);
        let mut released = held.items;
        released.retain(|position| !best.items.contains(position));
        if released
            .iter()
            .any(|position| gains[*position] == PRICELESS)
        {
            // The search was cut short.
            return None;
        }

        let mut taken = best.items.clone();
        taken.retain(|position| !list.holds(own.candidates[*position].item));
        if taken.is_empty() && released.is_empty() {
            return None;
        }
        Some(Self {
            gains,
            best,
            taken,
            released,
            min_changes: 0,
        })
    }

    /// Bids on what is taken, and offers what is released.
    fn publish(mut self, own: &Bundles, list: &mut PriceList, terms: &Terms, steps: &Steps) {
        for &position in &self.taken {
            let candidate = &own.candidates[position];
            let entry = list.entries()[candidate.item];
            let mut price = entry.price;
            if entry.holder.is_some() {
                price += steps.of(&entry);
            }
            if terms.jumps {
                // Items may be wanted only together, so they share half of the margin.
                let search_steps = SEARCH_STEPS / self.taken.len();
                let lead = margin(own, &mut self.gains, &self.best, position, search_steps);
                price += lead / (2 * self.taken.len() as Price);
            }
            let mut version = Version::of(&entry).after_change();
            version.changes = version.changes.max(self.min_changes);
            let limit = highest_price(candidate, &entry, terms).max(entry.price);
            let bid = Entry {
                version: version.number(),
                price: price.min(limit),
                holder: Some(list.owner()),
            };
            list.publish(candidate.item, bid);
        }
        for position in self.released {
            let item = own.candidates[position].item;
            let entry = list.entries()[item];
            let offer = Entry {
                version: Version::of(&entry).after_change().number(),
                price: (entry.price - steps.of(&entry)).max(terms.reserves[item]),
                holder: None,
            };
            list.publish(item, offer);
        }
    }
}

/// An offer that nobody has taken, after its next markdown. Each cuts half as much again as the last.
fn marked_down(item: usize, entry: &Entry, terms: &Terms, steps: &Steps) -> Entry {
    let version = Version::of(entry);
    let cut = (0..version.markdowns).fold(steps.of(entry), |cut, _| cut + (cut + 1) / 2);
    let price = (entry.price - cut).max(terms.reserves[item]);
    // What no node has ever taken has displaced nothing, and may have no bidder at all.
    if version.round == Round::Placing && version.changes > 0 && terms.is_glut(item, price) {
        return rationed(item, terms);
    }
    Entry {
        version: version.after_markdown().number(),
        price,
        holder: None,
    }
}

/// The entry of an item when rationing begins.
fn rationed(item: usize, terms: &Terms) -> Entry {
    Entry {
        version: Version::RATIONING.number(),
        price: terms.reserves[item],
        holder: None,
    }
}

/// Once any item is rationed, all are. In an overfull auction, they are from the start.
fn join_rationing(list: &mut PriceList, terms: &Terms) {
    let is_rationed = |entry: &Entry| Version::of(entry).round == Round::Rationing;
    if !terms.is_overfull && !list.entries().iter().any(is_rationed) {
        return;
    }
    for item in 0..list.entries().len() {
        if is_rationed(&list.entries()[item]) {
            continue;
        }
        // The entry may be the one by which the node is to wake its neighbours.
        let is_due = matches!(list.spreads()[item], Spread::Due { .. });
        list.derive(item, rationed(item, terms));
        if is_due {
            list.announce(item);
        }
    }
}

/// The price at which an item leaves the node no profit.
fn highest_price(candidate: &Candidate, entry: &Entry, terms: &Terms) -> Price {
    let value = Price::from(candidate.value);
    match Version::of(entry).round {
        Round::Placing => value,
        Round::Rationing => value + terms.reserves[candidate.item] + terms.rations[candidate.item],
    }
}

/// What an item counts for in the node's knapsack.
fn gain(candidate: &Candidate, list: &PriceList, terms: &Terms, steps: &Steps) -> Price {
    let entry = &list.entries()[candidate.item];
    let profit = highest_price(candidate, entry, terms) - entry.price;
    let is_contested = Version::of(entry).changes >= CONTESTED;
    match entry.holder {
        None => profit,
        // Its own only makes way for what is better at any price.
        Some(_) if is_contested => gain_among_leftovers(candidate, list, terms),
        Some(holder) if holder == list.owner() => profit + 2 * steps.of(entry),
        Some(_) => profit - steps.of(entry),
    }
}

/// What an item counts for with its whole subsidy and whatever its price, if no other node holds it.
fn gain_among_leftovers(candidate: &Candidate, list: &PriceList, terms: &Terms) -> Price {
    let entry = &list.entries()[candidate.item];
    match entry.holder {
        Some(holder) if holder != list.owner() => 0,
        Some(_) if Version::of(entry).changes >= FINAL => PRICELESS,
        _ => Price::from(candidate.value) - terms.reserves[candidate.item],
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
