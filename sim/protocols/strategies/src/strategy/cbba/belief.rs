//! A node's beliefs: the winning bids (y in the paper), the winners (z) and the time stamps (s),
//! and how it merges those of a neighbour (the consensus phase).
//!
//! Table I of the paper has 17 rows, which come down to one rule: a claim is *outdated* if the other
//! side has later news of its bidder, and of the claims that are not outdated the higher one stays.
//! If none is left, the request node is reset. The tests compare the rule with each row.
//!
//! In the paper, stamps rise in every round. Here a bidder's stamp rises only when it retracts a
//! claim, so equal stamps are the usual case. Both claims then count, as in the asynchronous rules
//! of Johnson et al. (2010).

use std::cmp::Reverse;
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::order::OrderItems;
use huddle_model::route::Score;
use huddle_model::{ContainerId, RequestId, Stitching};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

/// A bid that wins a request node, as far as somebody knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Claim {
    /// The bidder.
    pub node: ContainerId,
    /// Its bid. Without routes, that has only credits.
    pub bid: Score,
    /// The position of the request node on the bidder's route; `None` without routes. It is sent
    /// along so that all nodes know all routes.
    pub stop: Option<u32>,
}

/// The greater claim wins: that with the higher bid, or else that of the lower node.
impl Ord for Claim {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        let key = |claim: &Self| (claim.bid, Reverse(claim.node), claim.stop);
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for Claim {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

/// The beliefs of one node. Clones share their memory until one of them changes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Beliefs {
    /// By request node; `None` if no claim is known.
    claims: Arc<[Option<Claim>]>,
    /// How often each bidder is known to have retracted, sorted by bidder and without zeros.
    stamps: Arc<[(ContainerId, u32)]>,
    /// The numbers of the offers of links that are known; `None` if no edge needs a path. Offers
    /// never change, so they need no stamps.
    links: Option<Arc<FixedBitSet>>,
}

impl Beliefs {
    /// The beliefs of a node that knows of no claim.
    pub fn none(requests: usize) -> Self {
        Self {
            claims: vec![None; requests].into(),
            stamps: Arc::default(),
            links: None,
        }
    }

    /// The same for a node that knows these of so many offers of links.
    pub fn with_links(requests: usize, known: impl Iterator<Item = usize>, offers: usize) -> Self {
        let links = (offers > 0).then(|| {
            let mut links = FixedBitSet::with_capacity(offers);
            links.extend(known);
            Arc::new(links)
        });
        Self {
            links,
            ..Self::none(requests)
        }
    }

    /// The numbers of the offers of links that are known, ascending.
    pub fn links(&self) -> impl Iterator<Item = usize> {
        self.links.iter().flat_map(|links| links.ones())
    }

    /// How many these are.
    pub fn link_count(&self) -> usize {
        self.links.as_ref().map_or(0, |links| links.count_ones(..))
    }

    /// The same numbers as the words of a bit set.
    pub fn link_words(&self) -> impl Iterator<Item = u64> {
        let words = self.links.iter().flat_map(|links| links.as_slice());
        words.map(|word| *word as u64)
    }

    /// The winning claim of each request node.
    pub fn claims(&self) -> &[Option<Claim>] {
        &self.claims
    }

    /// The winning claim of one request node.
    pub fn of(&self, request: RequestId) -> Option<Claim> {
        self.claims[request.index()]
    }

    /// Changes the winning claim of a request node.
    pub fn set(&mut self, request: RequestId, claim: Option<Claim>) {
        if self.of(request) != claim {
            Arc::make_mut(&mut self.claims)[request.index()] = claim;
        }
    }

    /// The bidders that are known to have retracted, in ascending order, with their time stamps.
    pub fn stamps(&self) -> &[(ContainerId, u32)] {
        &self.stamps
    }

    /// The time stamp of a bidder: how often it is known to have retracted.
    pub fn stamp(&self, node: ContainerId) -> u32 {
        let found = self.stamps.binary_search_by_key(&node, |(node, _)| *node);
        found.map_or(0, |position| self.stamps[position].1)
    }

    /// Raises the time stamp of a bidder. Its claims in all other beliefs are then outdated.
    pub fn renew(&mut self, node: ContainerId) {
        self.merge_stamps(&[(node, self.stamp(node) + 1)]);
    }

    /// Whether these beliefs have later news of a claim's bidder than the `source` of the claim.
    pub fn outdates(&self, claim: &Claim, source: &Self) -> bool {
        self.stamp(claim.node) > source.stamp(claim.node)
    }

    /// Merges the beliefs of a neighbour into these.
    pub fn merge(&mut self, said: &Self) {
        for request in (0..self.claims.len()).map(RequestId::at) {
            // A claim that both have stands, whoever has the later news.
            if self.of(request) != said.of(request) {
                let own = self.of(request).filter(|it| !said.outdates(it, self));
                let theirs = said.of(request).filter(|it| !self.outdates(it, said));
                self.set(request, own.max(theirs));
            }
        }
        // Only now, since the rule compares the stamps as they were before.
        self.merge_stamps(&said.stamps);
        if let (Some(own), Some(theirs)) = (&mut self.links, &said.links)
            && !theirs.is_subset(own)
        {
            Arc::make_mut(own).union_with(theirs);
        }
    }

    fn merge_stamps(&mut self, others: &[(ContainerId, u32)]) {
        if others.iter().any(|(node, it)| *it > self.stamp(*node)) {
            let all = self.stamps.iter().merge(others).copied();
            // The later stamp of a bidder is sorted behind the earlier one.
            let latest = all.coalesce(|one, next| {
                if one.0 == next.0 {
                    Ok(next)
                } else {
                    Err((one, next))
                }
            });
            self.stamps = latest.collect();
        }
    }

    /// The node's view: the winners, and their routes if the problem has any.
    pub fn view(&self) -> Stitching {
        let winners = self.claims.iter().map(|claim| claim.map(|it| it.node));
        let stops = self.claims.iter().enumerate().filter_map(|(at, claim)| {
            let claim = (*claim)?;
            Some((claim.node, claim.stop?, RequestId::at(at)))
        });
        let mut view = Stitching::from(winners.collect_vec());
        view.set_order(stops.ordered().map(|(.., request)| request).collect());
        view
    }
}

#[cfg(test)]
mod tests;
