//! Which nodes decide where a job may run that must never run twice.
//!
//! Each node has a *quorum*: itself and the two nearest nodes of its zone. A job runs under the
//! quorum of its node, so faults in other zones do not concern it. When the job moves, the old
//! quorum hands it over to the new one by *joint consensus* (D. Ongaro and J. Ousterhout, "In search
//! of an understandable consensus algorithm", USENIX ATC 2014, section 6):
//!
//! ```text
//!  current: A   ──propose──▶   current: A, proposed: B   ──commit──▶   current: B
//!  a majority of A decides     majorities of A and of B                a majority of B
//! ```
//!
//! Members store the [`Configuration`]. Whoever knows only of A must ask a majority of A, and so
//! learns of B. That argument needs members that remember. So a member counts for a quorum only
//! while it has a *seat* in it: while the configuration that it stores names that quorum. One that
//! has lost its memory has no seat until a rightful holder gives it one.
//!
//! If most members of a quorum have lost their seats, nobody can tell whether they had handed the
//! job over, or to whom. It is then taken from [everywhere](Members::Everywhere): from a majority
//! of every quorum that there is.

use std::collections::{BTreeMap, BTreeSet};

use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, Value};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::{ContractNet, Job, Route, Step};

/// The number of members of a quorum.
const SIZE: usize = 3;

/// The ids of the members of a quorum, in ascending order.
pub(super) type MemberIds = SmallVec<ContainerId, SIZE>;

/// The members of the quorum that a job has when it is submitted, in ascending order. Each has its
/// seat without being told, but only in the incarnation that is given here.
pub type FirstQuorum = SmallVec<(ContainerId, u16), SIZE>;

/// The members of the quorum of a node in ascending order, each with the route from that node.
pub type NodeQuorum = SmallVec<(ContainerId, Route), SIZE>;

/// Says who the members of a [`Quorum`] are.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Members {
    /// Those that the entry of the job has named.
    First,
    /// Those of the quorum of this node.
    Around(ContainerId),
    /// Those of all quorums, of each of which a majority must agree. They need no seats.
    Everywhere,
}

/// One of the quorums that a job has, one after the other. Later ones compare as greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Quorum {
    /// Higher than that of all quorums that its proposer knew of.
    pub epoch: u32,
    /// Who belongs to it.
    pub members: Members,
    /// When it was proposed, by the proposer's clock. A node that has lost its memory may use an
    /// epoch again, and seats in the earlier quorum must not count for the later one.
    pub proposed_at: Nanos,
}

impl Quorum {
    /// The quorum of a job that has just been submitted.
    pub const FIRST: Self = Self {
        epoch: 0,
        members: Members::First,
        proposed_at: 0,
    };

    pub(super) const WIRE_BYTES: usize = 16;
}

/// The quorums that may be in charge of a job.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Configuration {
    /// The last one that is known to have taken over.
    pub current: Quorum,
    /// Later ones, which may have taken over since, in ascending order.
    pub proposed: Vec<Quorum>,
}

impl Default for Configuration {
    fn default() -> Self {
        Self::of(Quorum::FIRST)
    }
}

impl Configuration {
    /// One quorum is in charge, and no handover has begun.
    pub(super) fn of(current: Quorum) -> Self {
        Self {
            current,
            proposed: Vec::new(),
        }
    }

    /// All of its quorums, in ascending order.
    pub(super) fn quorums(&self) -> impl DoubleEndedIterator<Item = Quorum> {
        std::iter::once(self.current).chain(self.proposed.iter().copied())
    }

    /// The latest of its quorums.
    pub(super) fn last(&self) -> Quorum {
        self.proposed.last().copied().unwrap_or(self.current)
    }

    /// A quorum that comes after all of these.
    pub(super) fn successor(&self, members: Members, now: Nanos) -> Quorum {
        Quorum {
            epoch: self.last().epoch + 1,
            members,
            proposed_at: now,
        }
    }

    /// Adds what another node knows.
    pub(super) fn merge(&mut self, other: &Self) {
        self.current = self.current.max(other.current);
        self.proposed.extend(&other.proposed);
        self.proposed.retain(|it| it.epoch > self.current.epoch);
        self.proposed.order();
        self.proposed.dedup();
    }

    pub(super) fn wire_bytes(&self) -> usize {
        1 + (1 + self.proposed.len()) * Quorum::WIRE_BYTES
    }
}

impl ContractNet {
    /// The members of the quorum of a node.
    pub(super) fn members_around(&self, node: ContainerId) -> MemberIds {
        match self.quorums.get(&node) {
            Some(quorum) => quorum.iter().map(|(member, _)| *member).collect(),
            None => SmallVec::from([node]),
        }
    }

    /// The members of a quorum of a job; `None` if they are everywhere.
    pub(super) fn members(&self, job: &Job, quorum: Quorum) -> Option<MemberIds> {
        match quorum.members {
            Members::First => Some(job.first_quorum.iter().map(|(member, _)| *member).collect()),
            Members::Around(node) => Some(self.members_around(node)),
            Members::Everywhere => None,
        }
    }

    /// Whether something is true of a majority of a quorum.
    pub(super) fn has_majority(
        &self,
        job: &Job,
        quorum: Quorum,
        agrees: &dyn Fn(ContainerId) -> bool,
    ) -> bool {
        if let Some(members) = self.members(job, quorum) {
            return is_majority(&members, agrees);
        }
        let mut nodes = self.quorums.keys();
        self.has_majority(job, Quorum::FIRST, agrees)
            && nodes.all(|node| is_majority(&self.members_around(*node), agrees))
    }
}

/// Whether something is true of most of these members.
pub(super) fn is_majority(members: &[ContainerId], agrees: &dyn Fn(ContainerId) -> bool) -> bool {
    let count = members.iter().filter(|member| agrees(**member)).count();
    count * 2 > members.len()
}

impl Step<'_> {
    /// The first quorum of a job that arrives here. A member has a seat only under its current
    /// incarnation, and this node knows those of its neighbours. So they come first.
    pub(super) fn first_quorum(&self) -> FirstQuorum {
        let id = self.node.id;
        let own = self.net.members_around(id);
        let links = self.node.own.links.iter();
        let neighbours = links
            .zip(&self.node.neighbours)
            .filter(|(_, neighbour)| !neighbour.is_lost())
            .ordered_by_key(|(link, it)| (!own.contains(&link.neighbour), it.is_outside()))
            .map(|(link, neighbour)| (link.neighbour, neighbour.incarnation().unwrap_or(0)));
        let candidates = std::iter::once((id, self.node.incarnation))
            .chain(neighbours)
            .chain(own.iter().map(|member| (*member, 0)));
        let mut members: FirstQuorum = candidates
            .unique_by(|(member, _)| *member)
            .take(own.len())
            .collect();
        members.order();
        members
    }
}

/// The quorum of each node of a cluster: the node itself, and the two nearest nodes of its zone, by
/// hops. Those that it reaches without leaving the zone come first. Where the zone has too few
/// nodes, the nearest other nodes fill the quorum, from different zones if they are equally near.
///
/// `nodes` has all nodes, by id. A node without the attribute is a zone of its own. One that
/// reaches fewer than two others is the only member of its quorum, since a majority of two would
/// need both.
pub fn quorums(nodes: &[Local], zone_attribute: &str) -> BTreeMap<ContainerId, NodeQuorum> {
    let zones: Vec<Option<&Value>> = nodes
        .iter()
        .map(|node| node.attributes.get(zone_attribute))
        .collect();
    let sizes = zones.iter().flatten().counts();
    let mut quorums = BTreeMap::new();
    for node in nodes {
        let zone = zones[node.id.index()];
        let is_inside = |other: ContainerId| zone.is_some() && zones[other.index()] == zone;
        let in_zone = zone.map_or(1, |zone| sizes[&zone]).min(SIZE);
        let mut members: NodeQuorum = SmallVec::from([(node.id, Route::new())]);

        // Both searches stop as soon as they can, so that large clusters do not take long.
        let within = layers(nodes, node.id, &is_inside).flatten();
        members.extend(within.take(SIZE - 1));
        let missing = in_zone - members.len();
        let around = layers(nodes, node.id, &|_| true).flatten();
        let is_new = |other: ContainerId| members.iter().all(|(member, _)| *member != other);
        let found: NodeQuorum = around
            .filter(|(other, _)| is_inside(*other) && is_new(*other))
            .take(missing)
            .collect();
        members.extend(found);

        let mut around = layers(nodes, node.id, &|_| true);
        while members.len() < SIZE
            && let Some(mut layer) = around.next()
        {
            layer.retain(|(other, _)| !is_inside(*other));
            while members.len() < SIZE && !layer.is_empty() {
                let has_new_zone = |(other, _): &(ContainerId, Route)| {
                    let zone = zones[other.index()];
                    zone.is_none() || members.iter().all(|(it, _)| zones[it.index()] != zone)
                };
                let best = layer.iter().position(has_new_zone).unwrap_or(0);
                members.push(layer.remove(best));
            }
        }
        if members.len() < SIZE {
            members.truncate(1);
        }
        members.order();
        quorums.insert(node.id, members);
    }
    quorums
}

/// The nodes that are one hop from a node, those that are two hops from it, and so on, each with
/// the route there. Routes lead only through nodes that are allowed.
fn layers<'n>(
    nodes: &'n [Local],
    from: ContainerId,
    is_allowed: &'n dyn Fn(ContainerId) -> bool,
) -> impl Iterator<Item = Vec<(ContainerId, Route)>> + 'n {
    let mut seen = BTreeSet::from([from]);
    let mut layer = vec![(from, Route::new())];
    std::iter::from_fn(move || {
        let mut next = Vec::new();
        for (node, route) in &layer {
            for (position, link) in nodes[node.index()].links.iter().enumerate() {
                if is_allowed(link.neighbour) && seen.insert(link.neighbour) {
                    let mut longer = route.clone();
                    longer.insert(0, position as u16);
                    next.push((link.neighbour, longer));
                }
            }
        }
        layer.clone_from(&next);
        (!next.is_empty()).then_some(next)
    })
}
