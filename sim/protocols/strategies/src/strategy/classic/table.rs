//! What bidders tell each other, and the table in which a node keeps it.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::random::mix;
use huddle_model::{Attributes, ContainerId, Credits, Local, RequestId};
use serde::{Deserialize, Serialize};

use super::BiddingRules;
use super::rule::{OwnBids, base_bids};
use crate::job::digest_of;
use crate::wire::{AMOUNT, ID};

/// The holder of a request node, and the credits with which it took it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Claim {
    pub node: ContainerId,
    pub credits: Credits,
}

/// The claim on each request node.
pub type Claims = [Option<Claim>];

/// What others must know of a bidder to apply `share` and `nshare`. It never changes.
#[derive(Debug, Serialize, Deserialize)]
pub struct Profile {
    pub node: ContainerId,
    /// Those of its attributes that the conditions compare.
    pub labels: Attributes,
    /// Its base credits for the members of a `share`.
    pub shared_bids: OwnBids,
    /// Empty unless there is a `share`.
    pub neighbours: Vec<ContainerId>,
}

impl Profile {
    pub fn new(rules: &BiddingRules, local: &Local) -> Self {
        let labels = rules
            .conditions()
            .filter_map(|condition| condition.composition.attribute())
            .filter_map(|name| Some((name, local.attributes.get(name)?.clone())));
        let mut profile = Self {
            node: local.id,
            labels: labels.collect(),
            shared_bids: OwnBids::new(),
            neighbours: Vec::new(),
        };
        if rules.shares().next().is_some() {
            profile.shared_bids = base_bids(&rules.tender, local.host());
            profile
                .shared_bids
                .retain(|request, _| rules.shares().any(|it| it.nodes.contains(request)));
            profile.neighbours = local.links.iter().map(|link| link.neighbour).collect();
        }
        profile
    }
}

/// All that one bidder has told at one time.
#[derive(Debug, Serialize, Deserialize)]
pub struct Entry {
    pub profile: Arc<Profile>,
    /// Rises whenever the bidder changes its entry.
    pub version: u32,
    pub bids: OwnBids,
    /// The credits of its claims. Empty under `classic_sync`, whose walker carries all claims.
    pub held: OwnBids,
}

impl Entry {
    /// The bidder.
    pub fn node(&self) -> ContainerId {
        self.profile.node
    }

    /// Equal for equal bids of one bidder.
    fn fingerprint(&self) -> u64 {
        mix(digest_of(&(self.node(), &self.bids)))
    }

    /// Its size on the wire.
    pub fn wire_bytes(&self) -> usize {
        let profile = &self.profile;
        let amounts = self.bids.len() + self.held.len() + profile.shared_bids.len();
        2 * ID
            + amounts * (ID + AMOUNT)
            + profile.labels.as_ref().entries().len() * AMOUNT
            + profile.neighbours.len() * ID
    }
}

/// One entry for each bidder that a node has heard of.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Table {
    entries: BTreeMap<ContainerId, Arc<Entry>>,
    /// The bidders in the order in which they were first heard of. It breaks ties between groups.
    order: Vec<ContainerId>,
    fingerprint: u64,
}

impl Table {
    /// Adds an entry, or replaces that of its bidder.
    pub fn insert(&mut self, entry: Arc<Entry>) {
        let node = entry.node();
        self.fingerprint = self.fingerprint.wrapping_add(entry.fingerprint());
        match self.entries.insert(node, entry) {
            Some(old) => self.fingerprint = self.fingerprint.wrapping_sub(old.fingerprint()),
            None => self.order.push(node),
        }
    }

    pub fn get(&self, bidder: ContainerId) -> Option<&Arc<Entry>> {
        self.entries.get(&bidder)
    }

    /// The entries in the order of their bidders.
    pub fn entries(&self) -> impl Iterator<Item = &Arc<Entry>> + Clone {
        self.entries.values()
    }

    pub fn in_order_of_learning(&self) -> impl Iterator<Item = &Arc<Entry>> {
        self.order.iter().map(|bidder| &self.entries[bidder])
    }

    /// Whether any bidder bids on a request node.
    pub fn has_bid_on(&self, request: RequestId) -> bool {
        self.entries()
            .any(|entry| entry.bids.contains_key(&request))
    }

    /// Equal for tables with the same bids of the same bidders.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }
}
