//! A node's copy of all standing bids, and which of them its neighbours still lack.
//!
//! Of two copies of one bid, the higher counts. So the table is a state-based CRDT: all copies become
//! equal, in whatever order and however often messages arrive. The offer of a link is an entry that
//! never rises.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::Credits;
use huddle_model::random::{combine, mix};
use serde::{Deserialize, Serialize};

/// What one node bids on one item for now.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct StandingBid {
    /// For all request nodes of the item together.
    pub credits: Credits,
    /// 1 for the opening bid, and one more with each raise. Only the recording reads it.
    pub version: u32,
}

/// An entry in a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Quote {
    /// Stands for a bidder and an item, or for a link.
    pub number: usize,
    /// The bid; for a link, one of no credits.
    pub bid: StandingBid,
}

/// The bids and links that a node knows. Clones share their entries.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StandingBids {
    /// By number. An entry that is not known has version 0.
    entries: Arc<Vec<StandingBid>>,
    fingerprint: u64,
}

impl StandingBids {
    /// The entry with a number, if it is known.
    pub fn get(&self, number: usize) -> Option<StandingBid> {
        Some(self.entries[number]).filter(|bid| bid.version > 0)
    }

    /// A hash of all that a view depends on.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// The sum of all versions. It grows with all news, so it tells which of two views is later.
    pub fn progress(&self) -> u64 {
        self.entries.iter().map(|bid| u64::from(bid.version)).sum()
    }

    fn set(&mut self, Quote { number, bid }: Quote) {
        let hash = |bid: StandingBid| combine(mix(number as u64 + 1), bid.credits.micros() as u64);
        self.fingerprint ^= self.get(number).map_or(0, hash) ^ hash(bid);
        Arc::make_mut(&mut self.entries)[number] = bid;
    }
}

/// The table of one node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Table {
    known: StandingBids,
    /// The entries that go out with the next message, each with the neighbours that have sent it
    /// here and need no copy. Each of the first 64 has a bit.
    due: BTreeMap<usize, u64>,
}

impl Table {
    /// A table with room for this many entries, none of which is known.
    pub fn new(entries: usize) -> Self {
        let known = StandingBids {
            entries: Arc::new(vec![StandingBid::default(); entries]),
            fingerprint: 0,
        };
        Self {
            known,
            due: BTreeMap::new(),
        }
    }

    pub fn known(&self) -> &StandingBids {
        &self.known
    }

    pub fn due(&self) -> &BTreeMap<usize, u64> {
        &self.due
    }

    /// Enters a bid or a link of the node itself.
    pub fn publish(&mut self, number: usize, credits: Credits) {
        let version = self.known.entries[number].version + 1;
        let bid = StandingBid { credits, version };
        self.known.set(Quote { number, bid });
        self.due.insert(number, 0);
    }

    /// Merges an entry from a neighbour. Returns whether it is news.
    pub fn merge(&mut self, quote: Quote, neighbour: usize) -> bool {
        let is_news = self.is_news(&quote);
        if is_news {
            self.known.set(quote);
            self.due.insert(quote.number, bit(neighbour));
        } else if self.saves_a_copy(&quote) {
            *self.due.entry(quote.number).or_default() |= bit(neighbour);
        }
        is_news
    }

    /// Whether merging an entry can have any effect, now or later.
    pub fn can_use(&self, quote: &Quote) -> bool {
        self.is_news(quote) || self.saves_a_copy(quote)
    }

    fn is_news(&self, quote: &Quote) -> bool {
        let own = self.known.get(quote.number);
        own.is_none_or(|own| own.credits < quote.bid.credits)
    }

    /// Whether the sender has just what this node is about to send.
    fn saves_a_copy(&self, quote: &Quote) -> bool {
        self.known.entries[quote.number].credits == quote.bid.credits
            && self.due.contains_key(&quote.number)
    }

    /// The entries that are due, and that a neighbour may lack.
    pub fn news_for(&self, neighbour: usize) -> Vec<Quote> {
        let mut quotes = Vec::new();
        for (&number, senders) in &self.due {
            if senders & bit(neighbour) == 0 {
                let bid = self.known.entries[number];
                quotes.push(Quote { number, bid });
            }
        }
        quotes
    }

    /// Records that all neighbours were sent their news.
    pub fn clear_due(&mut self) {
        self.due.clear();
    }
}

fn bit(neighbour: usize) -> u64 {
    1_u64.checked_shl(neighbour as u32).unwrap_or(0)
}
