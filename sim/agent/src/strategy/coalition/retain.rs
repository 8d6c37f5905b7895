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
//! Selecting from selections gives the same set as selecting from all bids, in whatever order. So
//! merging is a join, and the set is a state-based CRDT.
//!
//! [`Retained::merge`] gives the same set faster. It reuses what is known about the sets to merge.
//! [`Retained::admission`] tests single bids against a set, so that most messages need no new
//! selection.
//!
//! The highest bid of each item is always in the set: with the highest bids of the other items it
//! reaches every total. So the tests can read the highest bids off the set.

mod best_of_key;
mod serialize;

use fixedbitset::FixedBitSet;
use huddle_model::LinkOffer;
use huddle_model::random::mix;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use triomphe::ThinArc;

pub use self::best_of_key::with_key_sums;

use self::best_of_key::{is_among_best_of_key, keep_best_of_keys};
use super::ceiling::{CeilingRule, Total, ceiling};
use super::problem::{Bid, BidId, Problem};
use crate::strategy::links;

/// The fingerprint of a set is this number, plus a hash of each bid.
const EMPTY_FINGERPRINT: u64 = 0x243f_6a88_85a3_08d3;

/// Keeps the hash of the first bid from being 0.
const BID_SALT: u64 = 0x517c_c1b7_2722_0a95;

/// Lists with fewer numbers together are always merged in pairs.
const LONG_UNION: usize = 512;

/// Bid numbers while a set is computed; most sets are small enough to stay off the heap.
type Ids = SmallVec<[BidId; 64]>;

/// A retained set. Cloning it copies a reference: near the end of a run, nearly all nodes share the
/// same few sets.
#[derive(Clone, Debug)]
pub struct Retained(ThinArc<Head, BidId>);

/// What is stored in front of the bid numbers, in the same allocation.
#[derive(Default, Hash, Debug, Serialize, Deserialize)]
struct Head {
    fingerprint: u64,
    wire_bytes: u32,
    capped: bool,
    /// The ceilings by bundle, ascending.
    ceilings: SmallVec<[(usize, Total); 1]>,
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
        Self::select_with(problem, &ascending(bids), &[], false)
    }

    /// Selects from all bids of some sets and from `news`, which may repeat. If the result equals
    /// one of the sets, it shares that set's memory.
    pub fn merge(problem: &Problem, sets: &[&Self], news: impl IntoIterator<Item = BidId>) -> Self {
        let news = ascending(news);
        let lists: SmallVec<[&[BidId]; 8]> =
            sets.iter().map(|set| set.ids()).chain([&*news]).collect();
        let ids = union(&lists);
        // More bids can only raise a ceiling, unless the cap drops bids that it depends on.
        let ceilings_rise = ids.len() <= problem.cap
            || problem
                .by_item(&ids)
                .iter()
                .all(|ids| ids.len() <= problem.cap);
        Self::select_with(problem, &ids, sets, ceilings_rise)
    }

    /// Selects from ascending bids, with the help of the `sets` that they come from.
    /// `ceilings_rise` says that no ceiling can be lower than in one of these sets.
    fn select_with(problem: &Problem, ids: &[BidId], sets: &[&Self], ceilings_rise: bool) -> Self {
        let mut head = Head::default();

        // A shortcut before the three steps: the highest known ceiling of a bundle is a floor for
        // its new one, so bids that cannot reach it are dropped right away. The bids that the new
        // ceiling depends on all remain.
        let mut by_item = problem.by_item(ids);
        let bundles = problem.bundles.iter().enumerate();
        let with_ceilings = bundles.filter(|(_, bundle)| !matches!(bundle.rule, CeilingRule::None));
        for (position, _) in with_ceilings.clone().filter(|_| ceilings_rise) {
            let known = sets.iter().filter_map(|set| set.head().ceiling(position));
            cut_below(problem, position, known.max(), &mut by_item);
        }

        // Steps 1 and 2. The bids of a set have passed step 1 together, so the largest set saves
        // the most work.
        let selected = sets
            .iter()
            .map(|set| set.ids())
            .max_by_key(|ids| ids.len())
            .unwrap_or_default();
        let mut kept = Ids::new();
        for (item, ids) in problem.items.iter().zip(&by_item) {
            let end = kept.len() + problem.cap;
            keep_best_of_keys(problem, item, ids, selected, &mut kept);
            kept.truncate(end);
        }

        // Step 3.
        let mut by_item = problem.by_item(&kept);
        for (position, bundle) in with_ceilings {
            let has_same_bids = |set: &Self| {
                let theirs = problem.by_item(set.ids());
                bundle
                    .items
                    .iter()
                    .all(|item| theirs[*item] == by_item[*item])
            };
            let is_costly = !matches!(bundle.rule, CeilingRule::BestKey);
            let found = match sets.iter().find(|set| is_costly && has_same_bids(set)) {
                // The merge has changed nothing for this bundle, so its ceiling is known.
                Some(same) => same.head().ceiling(position).cloned(),
                None => ceiling(problem, bundle, &by_item),
            };
            if let Some(ceiling) = found {
                cut_below(problem, position, Some(&ceiling), &mut by_item);
                head.ceilings.push((position, ceiling));
            }
        }
        let (_, links) = problem.split_off_links(ids);
        Self::from_parts(problem, head, &by_item, links, sets)
    }

    /// The set of these bids and links, with the ceilings of `head`; one of `sets` if that is equal.
    fn from_parts(
        problem: &Problem,
        mut head: Head,
        by_item: &[&[BidId]],
        links: &[BidId],
        sets: &[&Self],
    ) -> Self {
        let mut ids = Ids::new();
        for of_item in by_item {
            ids.extend_from_slice(of_item);
        }
        ids.extend_from_slice(links);
        // A sum of hashes does not depend on the order in which bids were learned.
        head.fingerprint = EMPTY_FINGERPRINT;
        for id in &ids {
            let hash = mix(u64::from(id.0) ^ BID_SALT);
            head.fingerprint = head.fingerprint.wrapping_add(hash);
        }
        if let Some(same) = sets
            .iter()
            .find(|set| set.fingerprint() == head.fingerprint)
        {
            // Sharing that set, instead of allocating an equal one, is what lets a million nodes
            // end with one copy.
            return (*same).clone();
        }
        // Bids may have been dropped in an earlier selection. That shows only in an item that is
        // full.
        head.capped = by_item.iter().any(|ids| ids.len() >= problem.cap);
        let bytes = problem
            .items
            .iter()
            .zip(by_item)
            .map(|(item, ids)| ids.len() * item.bid_bytes);
        head.wire_bytes = (bytes.sum::<usize>() + problem.links.wire_bytes(links.len())) as u32;
        Self(ThinArc::from_header_and_slice(head, &ids))
    }

    fn head(&self) -> &Head {
        &self.0.header.header
    }

    /// The numbers of the bids, ascending: by item, best first. Those of links follow.
    pub fn ids(&self) -> &[BidId] {
        &self.0.slice
    }

    /// The same without links.
    pub fn bids(&self, problem: &Problem) -> &[BidId] {
        problem.split_off_links(self.ids()).0
    }

    /// The offers of links.
    pub fn links<'a>(&'a self, problem: &'a Problem) -> impl Iterator<Item = &'a LinkOffer> {
        let (_, links) = problem.split_off_links(self.ids());
        links.iter().filter_map(|id| problem.link(*id))
    }

    /// The bids in words, such as `x: A 3, B 2; y: none`.
    pub(crate) fn summarise(&self, problem: &Problem) -> String {
        let name_and_credits =
            |bid: &Bid| format!("{} {}", problem.node_names.of(bid.node), bid.credits);
        let mut items = problem
            .by_item(self.ids())
            .into_iter()
            .enumerate()
            .map(|(item, ids)| {
                let bids = ids
                    .iter()
                    .map(|id| name_and_credits(problem.bid(*id)))
                    .join(", ");
                format!(
                    "{}: {}",
                    problem.names(item).join("+"),
                    if ids.is_empty() { "none" } else { &bids }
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
        // The allocation also holds the reference count and the number of bids.
        let all = size_of::<Head>() + 2 * size_of::<usize>() + size_of_val(self.ids()) + spilled;
        all / self.0.with_arc(triomphe::Arc::count).max(1)
    }

    /// A test of whether selecting from this set and one more bid would change the set.
    ///
    /// If a set admits no bid of a list, it also stays the same with the whole list: a bid that
    /// raises the highest bid of its item, or a ceiling, is always admitted itself.
    pub fn admission<'a>(&'a self, problem: &'a Problem) -> impl Fn(&BidId) -> bool + 'a {
        let by_item = problem.by_item(self.ids());
        move |id| {
            if problem.link(*id).is_some() {
                return self.ids().binary_search(id).is_err();
            }
            let bid = problem.bid(*id);
            let rivals = by_item[bid.item];
            let bundle = problem.items[bid.item].bundle;
            let threshold = Threshold::new(problem, bundle, self.head().ceiling(bundle), &by_item);
            if threshold.is_some_and(|threshold| !threshold.is_reached_by(bid)) {
                return false;
            }
            match rivals.binary_search(id) {
                // The set has this bid already.
                Ok(_) => false,
                // Bids are sorted best first, so its position is the number of better ones.
                Err(better) => {
                    better < problem.cap && is_among_best_of_key(problem, &rivals[..better], bid)
                }
            }
        }
    }

    /// Whether another set has a bid that this one admits.
    pub fn admits_some_of(&self, problem: &Problem, theirs: &Self) -> bool {
        // Both sets are walked side by side.
        let own = self.ids();
        let mut next = 0;
        let is_unknown = |id: &&BidId| {
            while next < own.len() && own[next].0 < id.0 {
                next += 1;
            }
            own.get(next) != Some(id)
        };
        let mut unknown = theirs.ids().iter().filter(is_unknown).peekable();
        // Mostly no bid is unknown, and then the test need not even be prepared.
        unknown.peek().is_some() && unknown.any(self.admission(problem))
    }
}

/// A total that the bids of a bundle must reach. A bid reaches it if, together with the highest
/// bids for the bundle's other items, it has more credits, or equal credits and nodes at least as
/// low. Otherwise a problem in which all credits are equal would retain every bid.
struct Threshold<'a> {
    total: &'a Total,
    /// By item of the bundle.
    highest: SmallVec<[&'a Bid; 4]>,
}

impl<'a> Threshold<'a> {
    /// `None` if there is no ceiling or an item has no bid yet, so that every bid must be kept.
    fn new(
        problem: &'a Problem,
        bundle: usize,
        ceiling: Option<&'a Total>,
        by_item: &[&[BidId]],
    ) -> Option<Self> {
        let mut threshold = Self {
            total: ceiling?,
            highest: SmallVec::new(),
        };
        for item in &problem.bundles[bundle].items {
            threshold
                .highest
                .push(problem.bid(*by_item[*item].first()?));
        }
        Some(threshold)
    }

    #[inline]
    fn is_reached_by(&self, bid: &Bid) -> bool {
        let bids = self.highest.iter().map(|highest| {
            if highest.item == bid.item {
                bid
            } else {
                highest
            }
        });
        let credits = bids
            .clone()
            .fold(0, |sum, bid| bid.credits.micros().saturating_add(sum));
        let by_nodes = || self.total.nodes.0.iter().cmp(bids.map(|bid| &bid.node));
        credits
            .cmp(&self.total.credits.micros())
            .then_with(by_nodes)
            .is_ge()
    }
}

/// Step 3: drops the bids of a bundle that cannot reach a ceiling.
fn cut_below(problem: &Problem, bundle: usize, ceiling: Option<&Total>, by_item: &mut [&[BidId]]) {
    let Some(threshold) = Threshold::new(problem, bundle, ceiling, by_item) else {
        return;
    };
    for item in &problem.bundles[bundle].items {
        // The better of two bids reaches every total that the worse one reaches.
        let ids = by_item[*item];
        by_item[*item] =
            &ids[..ids.partition_point(|id| threshold.is_reached_by(problem.bid(*id)))];
    }
}

fn ascending(ids: impl IntoIterator<Item = BidId>) -> Ids {
    let mut ids: Ids = ids.into_iter().collect();
    ids.sort_unstable();
    ids.dedup();
    ids
}

/// All bids of some ascending lists, ascending and each once.
///
/// The lists mostly overlap. Merging them in pairs removes duplicates early, where sorting their
/// concatenation would carry them all along. Long lists with a good share of all numbers, as paths
/// make them, are faster to mark in a bit set.
fn union(lists: &[&[BidId]]) -> Ids {
    let length: usize = lists.iter().map(|ids| ids.len()).sum();
    if length >= LONG_UNION
        && let Some(highest) = lists.iter().filter_map(|ids| ids.last()).max()
        && highest.0 as usize <= 16 * length
    {
        let mut marks = FixedBitSet::with_capacity(highest.0 as usize + 1);
        for ids in lists {
            for id in *ids {
                marks.insert(id.0 as usize);
            }
        }
        return marks.ones().map(|number| BidId(number as u32)).collect();
    }
    match *lists {
        [] => Ids::new(),
        [only] => Ids::from_slice(only),
        [left, right] => left.iter().merge(right).dedup().copied().collect(),
        _ => {
            let (left, right) = lists.split_at(lists.len() / 2);
            union(&[&union(left), &union(right)])
        }
    }
}
