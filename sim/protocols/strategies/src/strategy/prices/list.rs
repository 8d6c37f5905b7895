//! A node's copy of the price list, and which of its entries the neighbours still lack.
//!
//! Of two entries for an item, the greater wins. So the list is a state-based CRDT: all copies become
//! equal, in whatever order and however often messages arrive.

use huddle_model::ContainerId;
use huddle_model::random::mix;
use serde::{Deserialize, Serialize};

/// Millionths of a credit. An offset is a multiple of all credits together, which can exceed 64 bits.
pub type Price = i128;

/// What an item costs, and who holds it. Entries are compared in the order of their fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Entry {
    /// A price can only fall if this rises.
    pub version: u32,
    /// In millionths of a credit.
    pub price: Price,
    /// The node that has bid this price; `None` if the item is on offer.
    pub holder: Option<ContainerId>,
}

/// An entry in a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Quote {
    /// The position of a request node, or of a `same` group, among the items of the auction.
    pub item: usize,
    /// Its price and its holder.
    pub entry: Entry,
}

/// A change of the list that its owner has made, or by which it has lost an item.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Change {
    pub item: usize,
    /// The new entry.
    pub entry: Entry,
    /// Whether the owner held the item before.
    pub was_held: bool,
}

/// How far an entry has spread from this node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Spread {
    /// Every neighbour has it, or will.
    Sent,
    /// It goes out with the next message, except to the neighbours that have sent it here. Each of
    /// the first 64 has a bit.
    Due { senders: u64 },
    /// Each node has derived its own. That of this node is only sent if a lower one arrives.
    Derived,
}

/// The price list of one node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PriceList {
    owner: ContainerId,
    entries: Vec<Entry>,
    spreads: Vec<Spread>,
    /// The items whose entries may be due.
    due: Vec<usize>,
    /// What the recording has yet to be told.
    changes: Vec<Change>,
    held: usize,
    fingerprint: u64,
}

impl PriceList {
    /// A list in which all items are on offer at these prices.
    pub fn new(owner: ContainerId, prices: impl Iterator<Item = Price>) -> Self {
        let on_offer = |price| Entry {
            version: 0,
            price,
            holder: None,
        };
        let entries: Vec<Entry> = prices.map(on_offer).collect();
        Self {
            owner,
            spreads: vec![Spread::Sent; entries.len()],
            due: Vec::new(),
            changes: Vec::new(),
            held: 0,
            fingerprint: 0,
            entries,
        }
    }

    pub fn owner(&self) -> ContainerId {
        self.owner
    }

    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    pub fn spreads(&self) -> &[Spread] {
        &self.spreads
    }

    /// Whether the owner holds an item.
    pub fn holds(&self, item: usize) -> bool {
        self.entries[item].holder == Some(self.owner)
    }

    /// The number of items that the owner holds.
    pub fn held(&self) -> usize {
        self.held
    }

    /// A hash of who holds what.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// Whether there may be something to send.
    pub fn has_news(&self) -> bool {
        !self.due.is_empty()
    }

    /// Enters what the owner has decided.
    pub fn publish(&mut self, item: usize, entry: Entry) {
        self.replace(item, entry, true);
        self.announce(item);
    }

    /// Enters what all nodes work out for themselves, so that it need not be sent.
    pub fn derive(&mut self, item: usize, entry: Entry) {
        self.replace(item, entry, false);
        self.spreads[item] = Spread::Derived;
    }

    /// Has the entry of an item sent to all neighbours.
    pub fn announce(&mut self, item: usize) {
        if !matches!(self.spreads[item], Spread::Due { .. }) {
            self.due.push(item);
        }
        self.spreads[item] = Spread::Due { senders: 0 };
    }

    /// Merges an entry from a neighbour. Returns whether it has replaced that of the list.
    pub fn merge(&mut self, quote: &Quote, neighbour: usize) -> bool {
        let Quote { item, entry } = *quote;
        let own = self.entries[item];
        if entry > own {
            self.replace(item, entry, false);
            self.announce(item);
        } else if entry.version == own.version && self.spreads[item] == Spread::Derived {
            // The sender has derived a lower price, from a list that was behind this one.
            self.announce(item);
        }
        if entry >= own
            && let Spread::Due { senders } = &mut self.spreads[item]
        {
            *senders |= bit(neighbour);
        }
        entry > own
    }

    /// Whether merging an entry can have any effect, now or later.
    pub fn can_use(&self, quote: &Quote) -> bool {
        let own = self.entries[quote.item];
        match self.spreads[quote.item] {
            Spread::Sent => quote.entry > own,
            Spread::Due { .. } => quote.entry >= own,
            Spread::Derived => quote.entry.version >= own.version,
        }
    }

    /// Passes the entries that are due to `send`, as one message for each neighbour that lacks any.
    pub fn flush(&mut self, neighbours: usize, mut send: impl FnMut(usize, Vec<Quote>)) {
        self.due.sort_unstable();
        self.due.dedup();
        for neighbour in 0..neighbours {
            let mut quotes = Vec::new();
            for &item in &self.due {
                if let Spread::Due { senders } = self.spreads[item]
                    && senders & bit(neighbour) == 0
                {
                    let entry = self.entries[item];
                    quotes.push(Quote { item, entry });
                }
            }
            if !quotes.is_empty() {
                send(neighbour, quotes);
            }
        }
        for item in self.due.drain(..) {
            if self.spreads[item] != Spread::Derived {
                self.spreads[item] = Spread::Sent;
            }
        }
    }

    /// What the owner has bid, lost or marked down since the last call.
    pub fn take_changes(&mut self) -> Vec<Change> {
        std::mem::take(&mut self.changes)
    }

    fn replace(&mut self, item: usize, entry: Entry, is_own: bool) {
        let was_held = self.holds(item);
        if is_own || was_held {
            self.changes.push(Change {
                item,
                entry,
                was_held,
            });
        }
        let before = std::mem::replace(&mut self.entries[item], entry).holder;
        self.held += usize::from(entry.holder == Some(self.owner));
        self.held -= usize::from(was_held);
        for holder in [before, entry.holder].into_iter().flatten() {
            self.fingerprint ^= mix((item as u64 + 1) << 32 | u64::from(holder.0));
        }
    }
}

fn bit(neighbour: usize) -> u64 {
    1_u64.checked_shl(neighbour as u32).unwrap_or(0)
}
