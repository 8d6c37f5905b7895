//! Caches the bids for jobs of one task. Nodes in the same state bid the same, so only one node per
//! state is scored.

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::affinity::{Tally, TieBreak, View};
use super::{Deal, JobRef, Offer, Offers, Scorer};
use crate::random::below;
use crate::{ContainerId, Credits, FreeCapacity};

/// The bids of all nodes, for a central scheduler. It must report each change of free capacity, and
/// [`forget`](Self::forget) the bids when it gets another scorer.
#[derive(Clone)]
pub struct BidCache {
    /// For each node, its class: see [`Scorer::classes`].
    classes: Vec<u32>,
    /// All states by their numbers: a class, and what is free.
    numbers: IndexSet<(u32, FreeCapacity), FxBuildHasher>,
    /// For each node, the number of its state.
    states: Vec<u32>,
    /// By state, the nodes in it.
    nodes: BTreeMap<u32, BTreeSet<ContainerId>>,
    /// For each state, what is the same for all kinds.
    shared: Vec<Option<f64>>,
    /// For the first of all kinds that get the same bids: what nodes bid, by state; `None` until
    /// one is asked.
    known: Vec<Vec<Option<Option<Credits>>>>,
    /// How many entries `known` has allocated.
    entries: usize,
    /// Where the round-robin over nodes continues, if not all are scored.
    next: usize,
}

/// The cache is cleared once it has this many more states than there are nodes.
const MAX_FORMER_STATES: usize = 20_000;

/// Or once there are so many entries, and [`ENTRIES_PER_NODE`] more for each node. In a measured
/// trace, each job can be a kind of its own.
const MAX_ENTRIES: usize = 4_000_000;
const ENTRIES_PER_NODE: usize = 64;

impl BidCache {
    /// For so many kinds of jobs. `free_capacities` is what each node has free, in the order of the
    /// nodes.
    pub fn new<'r>(
        scorer: &Scorer,
        kinds: usize,
        free_capacities: impl ExactSizeIterator<Item = &'r FreeCapacity>,
    ) -> Self {
        let mut bids = Self {
            classes: scorer.classes(),
            numbers: IndexSet::default(),
            states: vec![0; free_capacities.len()],
            nodes: BTreeMap::new(),
            shared: Vec::new(),
            known: vec![Vec::new(); kinds],
            entries: 0,
            next: 0,
        };
        for (node, capacity) in free_capacities.enumerate() {
            bids.changed(ContainerId::at(node), capacity);
        }
        bids
    }

    /// Clears the cache. The round-robin position is kept.
    pub fn forget(&mut self, scorer: &Scorer) {
        let free_capacities = self
            .states
            .iter()
            .map(|state| &self.numbers[*state as usize].1);
        *self = Self {
            next: self.next,
            ..Self::new(scorer, self.known.len(), free_capacities)
        };
    }

    /// Notes what a node has free now.
    pub fn changed(&mut self, node: ContainerId, capacity: &FreeCapacity) {
        let state = self
            .numbers
            .insert_full((self.classes[node.index()], capacity.clone()))
            .0 as u32;
        let former = std::mem::replace(&mut self.states[node.index()], state);
        if let Entry::Occupied(mut others) = self.nodes.entry(former) {
            others.get_mut().remove(&node);
            if others.get().is_empty() {
                others.remove();
            }
        }
        self.nodes.entry(state).or_default().insert(node);
    }

    /// The best node that is up for the only task of a job; `None` if none takes it. `tally` is
    /// that of its kind. At most `most` bids are compared.
    pub fn best(
        &mut self,
        scorer: &Scorer,
        (job, kind): (JobRef, usize),
        tally: &Tally,
        is_up: impl Fn(ContainerId) -> bool + Copy,
        most: usize,
        ties: TieBreak,
    ) -> Option<ContainerId> {
        self.prepare(scorer, kind);
        let affinities = scorer.affinities();
        // Random bids differ on all nodes, so going by states would only take longer.
        if affinities.is_plain(kind) && most == self.states.len() && !scorer.varies_by_job() {
            return self.highest(scorer, (job, kind), is_up, ties);
        }
        let view = affinities.view(kind, tally, is_up);
        let open = self.in_turn(scorer, (job, kind), is_up, &view, most);
        affinities.best(kind, &view, is_up, open, ties)
    }

    /// In a market, the bids of nodes that are up: all, or at least the best few.
    pub fn offers(
        &mut self,
        scorer: &Scorer,
        (job, kind): (JobRef, usize),
        tally: &Tally,
        is_up: impl Fn(ContainerId) -> bool + Copy,
    ) -> Offers {
        self.prepare(scorer, kind);
        let affinities = scorer.affinities();
        if affinities.is_plain(kind) {
            return self.highest_offers(scorer, (job, kind), is_up);
        }
        let view = affinities.view(kind, tally, is_up);
        let open = self.in_turn(scorer, (job, kind), is_up, &view, self.states.len());
        let mut offers = view.offers(is_up, open);
        for offer in &mut offers {
            offer.penalty =
                offer.penalty + scorer.bidder(offer.node).penalty(scorer.kind(kind), &[0]);
        }
        offers
    }

    /// The round-robin position: the node that is scored next if not all are.
    pub fn turn(&self) -> usize {
        self.next
    }

    /// Makes ready for the bids on a kind.
    fn prepare(&mut self, scorer: &Scorer, kind: usize) {
        let nodes = self.states.len();
        if self.numbers.len() > nodes + MAX_FORMER_STATES
            || self.entries > MAX_ENTRIES + ENTRIES_PER_NODE * nodes
        {
            self.forget(scorer);
        }
        let known = &mut self.known[scorer.alike(kind)];
        self.entries += self.numbers.len() - known.len();
        if scorer.varies_by_job() {
            known.clear();
        }
        known.resize(self.numbers.len(), None);
        self.shared.resize(self.numbers.len(), None);
    }

    /// The first `most` bids for the only task of a job, from nodes that are up and open to it. It
    /// goes on where the last call stopped.
    fn in_turn(
        &mut self,
        scorer: &Scorer,
        (job, kind): (JobRef, usize),
        is_up: impl Fn(ContainerId) -> bool,
        view: &View,
        most: usize,
    ) -> Vec<(ContainerId, Credits)> {
        let Self {
            numbers,
            states,
            shared,
            known,
            next,
            ..
        } = self;
        let known = &mut known[scorer.alike(kind)][..];
        let states = &states[..];
        let mut bids = Vec::with_capacity(most);
        for node in (*next..states.len()).chain(0..*next) {
            let id = ContainerId::at(node);
            let state = states[node] as usize;
            let ask = || {
                let capacity = &numbers[state].1;
                let bidder = scorer.bidder(id);
                bidder.bid_cached(job, scorer.kind(kind), &[0], capacity, &mut shared[state])
            };
            if is_up(id)
                && scorer.may_run(kind, 0, id)
                && let Some(bid) = *known[state].get_or_insert_with(ask)
                && view.is_open(id)
            {
                bids.push((id, bid));
                if bids.len() == most {
                    *next = node + 1;
                    break;
                }
            }
        }
        bids
    }

    /// The highest few bids on the only task of a job, the best first.
    fn highest_offers(
        &mut self,
        scorer: &Scorer,
        (job, kind): (JobRef, usize),
        is_up: impl Fn(ContainerId) -> bool,
    ) -> Offers {
        let known = &mut self.known[scorer.alike(kind)];
        let auctioneer = scorer.scoring().auctioneer(job);
        let mut offers = Offers::new();
        for (state, nodes) in &self.nodes {
            let state = *state as usize;
            let mut nodes = nodes.iter().copied().filter(|node| is_up(*node)).peekable();
            // The nodes of a state are alike, so the first one bids for all.
            let Some(&first) = nodes.peek().filter(|node| scorer.may_run(kind, 0, **node)) else {
                continue;
            };
            let ask = || scorer.bid(job, kind, &[0], first, &self.numbers[state].1);
            let Some(bid) = *known[state].get_or_insert_with(ask) else {
                continue;
            };
            let offer = scorer.offer(kind, &[0], first, bid);
            let last = offers.get(Deal::MAX_OFFERS - 1);
            if last.is_some_and(|last| {
                auctioneer.rank(last)
                    > auctioneer.rank(&Offer {
                        node: last.node,
                        ..offer
                    })
            }) {
                continue;
            }
            for offer in nodes.map(|node| Offer { node, ..offer }) {
                let rank = auctioneer.rank(&offer);
                let position = offers.partition_point(|other| auctioneer.rank(other) > rank);
                if position < Deal::MAX_OFFERS {
                    offers.truncate(Deal::MAX_OFFERS - 1);
                    offers.insert(position, offer);
                }
            }
        }
        offers
    }

    /// The node that bids most for the only task of a job.
    fn highest(
        &mut self,
        scorer: &Scorer,
        (job, kind): (JobRef, usize),
        is_up: impl Fn(ContainerId) -> bool,
        ties: TieBreak,
    ) -> Option<ContainerId> {
        let known = &mut self.known[scorer.alike(kind)];
        let mut best = None;
        // Ranking all nodes of a state would take too long, so the first from here on stands for
        // them.
        let from = ContainerId::at(
            ties.0
                .map_or(0, |bits| below(self.states.len() as u64, bits) as usize),
        );
        for (state, nodes) in &self.nodes {
            let state = *state as usize;
            if known[state].is_some_and(|bid| bid < best.map(|(most, _)| most) || bid.is_none()) {
                continue;
            }
            let is_up = |node: &&ContainerId| is_up(**node);
            let first = nodes
                .range(from..)
                .find(is_up)
                .or_else(|| nodes.range(..from).find(is_up));
            let Some(&node) = first else { continue };
            if !scorer.may_run(kind, 0, node) {
                continue;
            }
            let ask = || {
                scorer.bidder(node).bid_cached(
                    job,
                    scorer.kind(kind),
                    &[0],
                    &self.numbers[state].1,
                    &mut self.shared[state],
                )
            };
            let bid = known[state]
                .get_or_insert_with(ask)
                .map(|credits| (credits, ties.rank(node)));
            best = best.max(bid);
        }
        best.map(|(_, (_, Reverse(node)))| node)
    }
}
