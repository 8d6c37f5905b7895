//! The retained set: the bids that can still matter, whatever other bids turn up.
//!
//! [`Retained::select`] is the definition. It takes three steps:
//!
//! 1. `best_of_key` drops a bid if enough better ones have equal shared values (its *key*). Enough
//!    means that ties cannot take them all away.
//! 2. The cap `retention_cap` limits the bids per item. It comes before the ceiling because better
//!    bids of an item pass every test that a worse one passes, so all nodes at quiescence keep the
//!    same ones.
//! 3. A bid is dropped if it cannot reach the `ceiling` of its bundle.
//!
//! All offers of links are kept.
//!
//! Without a ceiling, selecting from selections gives the same set as selecting from all bids, in
//! whatever order. So merging is a join, and the set is a state-based CRDT. A bid that misses a
//! ceiling may reach it later, so its owner adds it again at each merge.
//!
//! [`Retained::merge`] gives the same set faster. It reuses what is known about the sets to merge.
//! [`Retained::admits`] tests single bids against a set, so that most messages need no new
//! selection.
//!
//! The highest bid of each item is always in the set: with the highest bids of the other items it
//! reaches every total. So the tests can read the highest bids off the set.

mod best_of_key;
mod difference;
mod members;
mod merge;
mod serialize;
mod threshold;

use huddle_model::LinkOffer;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use triomphe::ThinArc;

pub use self::best_of_key::with_key_sums;
pub use self::difference::Difference;

use self::best_of_key::is_among_best_of_key;
use self::members::{Part, Scratch};
use self::threshold::Threshold;
use super::ceiling::Total;
use super::problem::{Bid, BidId, ItemId, Problem};
use crate::strategy::links;

const EMPTY_FINGERPRINT: u64 = 0x243f_6a88_85a3_08d3;

/// Bid numbers while a set is computed.
type Ids = Vec<BidId>;

/// A retained set. Cloning it copies a reference: near the end of a run, nearly all nodes share the
/// same few sets.
#[derive(Clone, Debug)]
pub struct Retained(ThinArc<Head, u32>);

/// What is stored in front of the members, in the same allocation.
#[derive(Default, Hash, Debug, Serialize, Deserialize)]
struct Head {
    fingerprint: u64,
    wire_bytes: u32,
    capped: bool,
    /// The number of its parts; 0 if it is empty.
    parts: u32,
    /// The item of all its bids, if they have the same.
    only_item: Option<u32>,
    /// The ceilings by bundle, ascending.
    ceilings: SmallVec<(usize, Total), 1>,
}

impl Head {
    fn ceiling(&self, bundle: usize) -> Option<&Total> {
        self.ceilings
            .iter()
            .find(|(position, _)| *position == bundle)
            .map(|(_, ceiling)| ceiling)
    }
}

impl Default for Retained {
    fn default() -> Self {
        Self(ThinArc::from_header_and_slice(
            Head {
                fingerprint: EMPTY_FINGERPRINT,
                ..Head::default()
            },
            &[],
        ))
    }
}

impl Retained {
    /// Selects from these bids, which may repeat.
    pub fn select(problem: &Problem, bids: impl IntoIterator<Item = BidId>) -> Self {
        Self::merge(problem, &[], bids)
    }

    /// Selects from all bids of some sets and from `news`, which may repeat. If the result equals
    /// one of the sets, it shares that set's memory.
    pub fn merge(problem: &Problem, sets: &[&Self], news: impl IntoIterator<Item = BidId>) -> Self {
        let mut news: SmallVec<u32, 16> = news.into_iter().map(|id| id.0).collect();
        news.sort_unstable();
        news.dedup();
        merge::merge(problem, sets, &news)
    }

    fn head(&self) -> &Head {
        &self.0.header.header
    }

    fn words(&self) -> &[u32] {
        &self.0.slice
    }

    #[inline]
    fn part(&self, position: usize) -> Part<'_> {
        Part::of(self.words(), position)
    }

    /// The numbers of the bids, ascending: by item, best first. Those of links follow.
    pub fn ids(&self) -> Vec<BidId> {
        let parts = (0..self.head().parts as usize).map(|position| self.part(position));
        parts.flat_map(Part::iter).collect()
    }

    /// The bids for an item, best first.
    pub(super) fn bids_for(&self, item: ItemId) -> impl Iterator<Item = BidId> {
        self.part(item).iter()
    }

    /// The number of its bids, without links.
    pub fn bid_count(&self, problem: &Problem) -> usize {
        let items = 0..problem.items.len();
        items.map(|item| self.part(item).len()).sum()
    }

    /// The item of all its bids, if they have the same.
    pub(super) fn only_item(&self) -> Option<ItemId> {
        self.head().only_item.map(|item| item as usize)
    }

    /// The offers of links.
    pub fn links<'a>(&'a self, problem: &'a Problem) -> impl Iterator<Item = &'a LinkOffer> {
        let links = self.part(problem.part_of_links());
        links.iter().filter_map(|id| problem.link(id))
    }

    /// The bids in words, such as `x: A 3, B 2; y: none`.
    pub(crate) fn summarise(&self, problem: &Problem) -> String {
        let name_and_credits =
            |bid: &Bid| format!("{} {}", problem.node_names.of(bid.node), bid.credits);
        let mut items = (0..problem.items.len()).map(|item| {
            let bids = self
                .bids_for(item)
                .map(|id| name_and_credits(problem.bid(id)))
                .join(", ");
            format!(
                "{}: {}",
                problem.names(item).join("+"),
                if bids.is_empty() { "none" } else { &bids }
            )
        });
        items.join("; ") + &links::summarise(self.links(problem), &problem.node_names)
    }

    /// The ceilings with the positions of their bundles, ascending. Single items never have one.
    pub fn ceilings(&self) -> impl Iterator<Item = (usize, &Total)> {
        self.head()
            .ceilings
            .iter()
            .map(|(bundle, ceiling)| (*bundle, ceiling))
    }

    /// Equal for equal sets.
    pub fn fingerprint(&self) -> u64 {
        self.head().fingerprint
    }

    /// The wire size of all bids.
    pub fn wire_bytes(&self) -> u32 {
        self.head().wire_bytes
    }

    /// Whether an item has as many bids as the cap allows, so that others may have been dropped.
    pub fn capped(&self) -> bool {
        self.head().capped
    }

    /// About the bytes of the set in memory, divided by the number of nodes that share it.
    pub fn bytes(&self) -> usize {
        let Head { ceilings, .. } = self.head();
        let spilled = usize::from(ceilings.spilled()) * size_of_val(&**ceilings);
        // The allocation also holds the reference count and the length.
        let all = size_of::<Head>() + 2 * size_of::<usize>() + size_of_val(self.words()) + spilled;
        all / self.0.with_arc(triomphe::Arc::count).max(1)
    }

    /// Whether selecting from this set and one more bid would change the set.
    ///
    /// If a set admits no bid of a list, it also stays the same with the whole list: a bid that
    /// raises the highest bid of its item, or a ceiling, is always admitted itself.
    pub fn admits(&self, problem: &Problem, id: BidId) -> bool {
        if problem.link(id).is_some() {
            return !self.part(problem.part_of_links()).contains(id);
        }
        let item = problem.bid(id).item;
        !self.part(item).contains(id) && self.admits_some(problem, item, Part::List(&[id.0]))
    }

    /// Whether another set has a bid that this one admits.
    pub fn admits_some_of(&self, problem: &Problem, theirs: &Self) -> bool {
        let mut scratch = Scratch::default();
        // Links come last, and any of them is admitted.
        (0..problem.part_count()).rev().any(|position| {
            let unknown = scratch.difference(theirs.part(position), self.part(position));
            !unknown.is_empty()
                && (position == problem.part_of_links()
                    || self.admits_some(problem, position, unknown))
        })
    }

    /// Whether the set admits one of some bids for an item, none of which it has.
    fn admits_some(&self, problem: &Problem, item: ItemId, unknown: Part) -> bool {
        let rivals = self.part(item);
        // Bids are sorted best first.
        let better_than = |id: BidId| rivals.iter().take_while(move |rival| *rival < id);
        if let Some(places) = problem.places(item) {
            let best = unknown.iter().next();
            return rivals.len() < places || best < rivals.last();
        }

        let bundle = problem.items[item].bundle;
        let items = problem.bundles[bundle].items.iter();
        let highest = items.map(|item| self.bids_for(*item).next());
        let threshold = Threshold::new(problem, self.head().ceiling(bundle), highest);
        for id in unknown.iter() {
            let bid = problem.bid(id);
            let is_too_low = threshold.as_ref().is_some_and(|it| !it.is_reached_by(bid));
            if is_too_low || (rivals.len() >= problem.cap && Some(id) > rivals.last()) {
                // So are all worse ones.
                return false;
            }
            if is_among_best_of_key(problem, better_than(id), bid) {
                return true;
            }
        }
        false
    }
}
