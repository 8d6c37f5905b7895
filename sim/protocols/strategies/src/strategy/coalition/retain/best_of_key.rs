//! Step 1 of the selection: within a key, keeps the bids that can be the best after ties have taken
//! some away.
//!
//! Each node tie of an item can take one node, each `nshare` tie one value of its attribute. A bid
//! is kept if and only if ties can take all better bids of its key and leave this one. Applying
//! this to the union of two selections gives the selection from all bids, so the order of merging
//! does not matter (the selection is a *join*).
//!
//! - Without `nshare` ties, the first N bids are kept, where N is the number of node ties plus one.
//! - With `nshare` ties over one attribute, the values that most of the better bids have are taken
//!   first, and node ties must suffice for the rest. Counting decides.
//! - With ties over several attributes this is a vertex cover with a limit per attribute. It is
//!   searched if the ties are few. Otherwise a bid is compared only with those that have equal
//!   values of all attributes but one. That keeps more bids and loses none.
//!
//! Which case applies depends on the request alone, so it is the same at all nodes.

#[cfg(test)]
mod tests;

use std::cell::RefCell;

use huddle_model::Credits;

use super::super::cover::Rivals;
use super::super::problem::{Bid, BidId, Item, Problem};
use super::Ids;
use super::members::Part;

/// How many bids have one key, and their credits.
#[derive(Clone, Copy, Default)]
pub struct KeySum {
    pub bids: usize,
    pub credits: Credits,
}

impl KeySum {
    #[inline]
    pub fn add(&mut self, bid: &Bid) {
        *self = Self {
            bids: self.bids + 1,
            credits: self.credits + bid.credits,
        };
    }
}

/// Runs `act` on a table by key, in which the sums for the keys of these bids are 0. Most sets have
/// bids for few of many keys, so each thread keeps one table and does not clear the other sums.
/// Calls must not be nested.
pub fn with_key_sums<'a, R>(
    problem: &Problem,
    bids: impl Iterator<Item = &'a Bid>,
    act: impl FnOnce(&mut [KeySum]) -> R,
) -> R {
    thread_local!(static SUMS: RefCell<Vec<KeySum>> = const { RefCell::new(Vec::new()) });
    SUMS.with_borrow_mut(|sums| {
        sums.resize(sums.len().max(problem.keys), KeySum::default());
        for bid in bids {
            sums[bid.key as usize] = KeySum::default();
        }
        act(sums)
    })
}

/// Adds those bids of an item to `kept` that pass step 1. `selected` are bids that passed it
/// together before. All lists are ascending.
pub fn keep_best_of_keys(
    problem: &Problem,
    item: &Item,
    ids: &[BidId],
    selected: Part,
    kept: &mut Ids,
) {
    if item.value_ties.is_empty() {
        keep_first_of_keys(problem, item, ids, kept);
        return;
    }
    let key = |id: &BidId| problem.bid(*id).key;
    let first = kept.len();
    let mut by_key = ids.to_vec();
    let has_keys = !item.key.is_empty();
    if has_keys {
        by_key.sort_by_key(key);
    }
    for ids in by_key.chunk_by(|left, right| !has_keys || key(left) == key(right)) {
        // Bids that are better than every new bid pass as before.
        let settled = ids.iter().take_while(|id| selected.contains(**id)).count();
        // Dropped bids are no rivals: whatever takes all kept bids takes them too.
        let mut better = Rivals::new(problem, item.node_ties, &item.value_ties);
        for (position, id) in ids.iter().enumerate() {
            if position < settled || better.can_be_taken(Some(problem.bid(*id))) {
                better.add(problem.bid(*id));
                kept.push(*id);
            } else if !better.can_be_taken(None) {
                // One of the better bids is left in any case.
                break;
            }
        }
    }
    // The bids were visited key by key.
    kept[first..].sort_unstable();
}

/// Step 1 for an item without `nshare` ties: each key has a fixed number of places, and its first
/// bids take them.
fn keep_first_of_keys(problem: &Problem, item: &Item, ids: &[BidId], kept: &mut Ids) {
    let places = item.node_ties + 1;
    if item.key.is_empty() || ids.len() <= places {
        // All bids have the same key, or there is a place for each. So nothing needs counting.
        kept.extend_from_slice(&ids[..ids.len().min(places)]);
        return;
    }
    with_key_sums(problem, ids.iter().map(|id| problem.bid(*id)), |sums| {
        for id in ids {
            let sum = &mut sums[problem.bid(*id).key as usize];
            sum.bids += 1;
            if sum.bids <= places {
                kept.push(*id);
            }
        }
    });
}

/// Whether a bid would pass step 1 beside the `better` ones of its item.
pub fn is_among_best_of_key(
    problem: &Problem,
    better: impl Iterator<Item = BidId>,
    bid: &Bid,
) -> bool {
    let item = &problem.items[bid.item];
    let mut better = better
        .map(|id| problem.bid(id))
        .filter(|rival| rival.key == bid.key);
    if item.value_ties.is_empty() {
        return better.nth(item.node_ties).is_none();
    }
    let mut rivals = Rivals::new(problem, item.node_ties, &item.value_ties);
    for rival in better {
        rivals.add(rival);
    }
    rivals.can_be_taken(Some(bid))
}
