//! How a node with slots bids: Bertsekas' auction, with an increment that scales itself.
//!
//! A node fills each free slot with the item that leaves it the most profit. It raises the price by
//! the increment and, with jump bids, by its lead over the best item that it leaves.
//!
//! Small increments end close to the optimum, but equal items then cause price wars of millions of
//! bids. So the auction has *phases*, each with its own increment. The phase is the version of all
//! entries. Any node may open the next one at any time, and the others join when they see it:
//!
//! | a node finds that | it opens a phase with |
//! |---|---|
//! | it has had to bid many times | a coarser increment |
//! | nothing happens, and an item that nobody holds is above its reserve price | the same increment, and twice the cut |
//! | nothing happens, and the increment is not the finest | a finer increment |
//!
//! Whoever enters a phase puts all items on offer again, and cuts their prices by what the phase
//! before may have overshot. A phase that is opened too early costs time, but never welfare.
//!
//! # What holds at rest
//!
//! All nodes are in one phase with the finest increment ε, and have equal lists. Prices only rise
//! within a phase, so what a node holds is still within ε of the best that it could have instead
//! (ε-complementary slackness). Items without a holder are at their reserve prices. By duality, no
//! assignment is better by more than ε for each item that is held.
//!
//! # Why it comes to rest
//!
//! Each phase has finitely many bids, since no price rises above the bidder's value. Cuts double
//! until all prices are at their reserves, and then no item can be left above it. A node bears more
//! bids in each phase than in the one before, so that it finally sees a price war through.

use std::cmp::Reverse;

use huddle_model::order::OrderSlice;
use serde::{Deserialize, Serialize};

use super::items::Candidate;
use super::list::{Entry, Price, PriceList, Quote};
use super::terms::Terms;

/// Each level has so many times the increment of the one below.
const FACTOR: Price = 8;

/// So many increments of the first coarse phase make up the spread of bids, at most.
const COARSE_STEPS: Price = 150;

/// How often a node bids in the first phase before it takes that for a price war. It bears as many
/// bids more in each later one.
const TURNS: Price = 10;

/// A phase of the auction. Phases are compared in the order of their fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
struct Phase {
    /// How many have come before it.
    number: u16,
    /// How many times its increment is coarser than the finest, by [`FACTOR`] each time.
    level: u8,
    /// 0 if it begins the auction or answers a price war, 1 if it refines the phase before, and more
    /// with each repetition.
    attempt: u8,
}

impl Phase {
    fn version(self) -> u32 {
        u32::from(self.number) << 16 | u32::from(self.level) << 8 | u32::from(self.attempt)
    }

    fn of_version(version: u32) -> Self {
        Self {
            number: (version >> 16) as u16,
            level: (version >> 8) as u8,
            attempt: version as u8,
        }
    }

    fn next(self, level: u8, attempt: u8) -> Self {
        Self {
            number: self.number + 1,
            level,
            attempt,
        }
    }

    /// The phase that answers a price war.
    fn coarser(self, terms: &Terms) -> Self {
        // A war that outlasts the first coarse phases is about an offset, which is far away.
        let levels = if self.number < 2 { 1 } else { 2 };
        let mut next = self.next(self.level.saturating_add(levels), 0);
        // Finer levels would only see the same war.
        while self.number == 0 && next.increment(terms) * COARSE_STEPS < terms.spread {
            next.level += 1;
        }
        next
    }

    fn increment(self, terms: &Terms) -> Price {
        let factor = FACTOR.saturating_pow(self.level.into());
        terms.increment.saturating_mul(factor)
    }

    /// By how many increments prices fall when it begins.
    fn cut(self) -> Price {
        match self.attempt {
            0 => 0,
            // At first, that is two increments of the phase before.
            attempt => FACTOR.saturating_mul(Price::saturating_pow(2, attempt.into())),
        }
    }

    /// How often a node bids before it takes that for a price war. Bidding the cut away is none.
    fn max_turns(self) -> Price {
        let turns = TURNS * (1 + Price::from(self.number));
        turns.saturating_add(self.cut().saturating_mul(FACTOR))
    }
}

/// What only the node itself knows.
#[derive(Debug, Serialize, Deserialize)]
pub struct Slots {
    count: usize,
    /// Of equally profitable items, it takes the first.
    candidates: Vec<Candidate>,
}

impl Slots {
    /// `position` is that of the node in the container.
    pub fn new(count: usize, mut candidates: Vec<Candidate>, position: usize) -> Self {
        let count = count.min(candidates.len());
        if count > 0 {
            // Each node starts elsewhere, or all would break ties towards the same item.
            let first = position * count % candidates.len();
            candidates.rotate_left(first);
        }
        Self { count, candidates }
    }

    /// In the order of their items, but beginning anywhere.
    pub fn candidates(&self) -> &[Candidate] {
        &self.candidates
    }

    pub fn bytes(&self) -> usize {
        size_of_val(&*self.candidates)
    }
}

/// Where a node stands in the auction.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SlotBidder {
    phase: Phase,
    /// How often it has bid in this phase.
    turns: u32,
    /// How many items it held after its last look at the prices. These only rise, so it need not
    /// look again until it is outbid.
    content_with: Option<usize>,
    /// Whether a price has changed since the node last waited for silence.
    has_heard: bool,
}

/// An item, and what it would leave the node at its present price.
#[derive(Clone, Copy)]
struct Bargain {
    item: usize,
    profit: Price,
}

impl SlotBidder {
    /// Merges an entry from a neighbour.
    pub fn hear(&mut self, quote: &Quote, neighbour: usize, list: &mut PriceList, terms: &Terms) {
        if quote.entry.version > self.phase.version() {
            self.enter(Phase::of_version(quote.entry.version), list, terms);
        }
        self.has_heard |= list.merge(quote, neighbour);
    }

    /// Bids for its free slots, if anything is worth its price.
    pub fn act(&mut self, slots: &Slots, list: &mut PriceList, terms: &Terms) {
        if Price::from(self.turns) > self.phase.max_turns() {
            self.enter(self.phase.coarser(terms), list, terms);
        }
        if self.content_with != Some(list.held()) {
            self.bid(slots, list, terms);
            self.content_with = Some(list.held());
        }
    }

    /// Whether it should wait for silence, after which it may have to open a phase. The first phase
    /// needs no other if it ends.
    pub fn starts_waiting(&mut self) -> bool {
        std::mem::take(&mut self.has_heard) && self.phase != Phase::default()
    }

    /// How many times the usual time it waits. Phases that end too early lead to ever more phases,
    /// so many of them show that the network is slower than was thought.
    pub fn patience(&self) -> u64 {
        1 << (self.phase.number / 12).min(16)
    }

    /// Opens the next phase, if one is needed and nothing has happened while it waited.
    pub fn has_waited(&mut self, list: &mut PriceList, terms: &Terms) {
        if self.has_heard {
            return;
        }
        let Phase { level, attempt, .. } = self.phase;
        let mut prices = list.entries().iter().zip(&terms.reserves);
        let has_orphans = prices.any(|(it, reserve)| it.holder.is_none() && it.price > *reserve);
        if has_orphans {
            self.enter(self.phase.next(level, attempt + 1), list, terms);
        } else if level > 0 {
            self.enter(self.phase.next(level - 1, 1), list, terms);
        }
    }

    /// All that decides what it does next, besides its list.
    pub fn words(&self) -> [u32; 3] {
        let waits = self.has_heard && self.phase != Phase::default();
        [self.phase.version(), self.turns, waits.into()]
    }

    fn enter(&mut self, phase: Phase, list: &mut PriceList, terms: &Terms) {
        let cut = phase.increment(terms).saturating_mul(phase.cut());
        for (item, reserve) in terms.reserves.iter().enumerate() {
            let entry = Entry {
                version: phase.version(),
                price: list.entries()[item].price.saturating_sub(cut).max(*reserve),
                holder: None,
            };
            list.derive(item, entry);
        }
        // Any one entry tells the neighbours of the phase.
        list.announce(0);
        *self = Self {
            phase,
            has_heard: true,
            ..Self::default()
        };
    }

    fn bid(&mut self, slots: &Slots, list: &mut PriceList, terms: &Terms) {
        let free = slots.count.saturating_sub(list.held());
        if free == 0 {
            return;
        }
        let mut bargains = Vec::new();
        for &Candidate { item, value } in &slots.candidates {
            let profit = Price::from(value) - list.entries()[item].price;
            if profit > 0 && !list.holds(item) {
                bargains.push(Bargain { item, profit });
            }
        }
        bargains.order_by_key(|bargain| Reverse(bargain.profit));
        let runner_up = bargains.get(free).map_or(0, |bargain| bargain.profit);
        bargains.truncate(free);

        for &Bargain { item, profit } in &bargains {
            let lead = if terms.jumps { profit - runner_up } else { 0 };
            // No node bids more than the item is worth to it.
            let raise = self.phase.increment(terms).saturating_add(lead).min(profit);
            let entry = Entry {
                version: self.phase.version(),
                price: list.entries()[item].price + raise,
                holder: Some(list.owner()),
            };
            list.publish(item, entry);
        }
        if !bargains.is_empty() {
            self.turns += 1;
            self.has_heard = true;
        }
    }
}
