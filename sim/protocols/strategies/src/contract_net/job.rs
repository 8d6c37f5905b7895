//! A job as it travels between nodes, and what nodes say about themselves for its conditions.
//!
//! No node has a list of jobs. Announcements, awards, reservations and claims carry the [`Job`],
//! and a node keeps it for as long as it has a part in it.

use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::Arc;

use huddle_model::job::affinity::Peer;
use huddle_model::job::{JobRef, Kind, Relations};
use huddle_model::time::Nanos;
use huddle_model::{Attributes, ContainerId, Credits, Value};
use huddle_search::placement::Shape;
use rustc_hash::FxBuildHasher;
use serde::{Deserialize, Serialize};

use super::quorum::{FirstQuorum, Quorum};
use super::settings::{ContainerSize, Settings};
use crate::JobId;
use crate::wire::{AMOUNT, ID, NAME, kind_bytes, relation_bytes, value_bytes};

/// The id of the job that coordinates the first group. Other jobs have lower ones.
pub(super) const FIRST: JobId = 1 << 28;

/// A job, as its entry describes it to other nodes, with what its next holder must know of its past.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Job {
    /// The id that its client gave it.
    pub id: JobId,
    /// Its tasks, their demands and their conditions.
    pub kind: Arc<Kind>,
    /// The number by which the conditions of other kinds refer to that kind.
    pub kind_id: u32,
    pub(super) terms: Arc<Terms>,
    /// The most that its owner pays, if that is stated and bids or payments depend on it.
    pub worth: Option<Credits>,
    /// How long it runs, if bids can read that.
    pub lifetime: Option<Nanos>,
    /// The last moment for its first start; `None` if it has no patience, or is known to have
    /// started.
    pub start_by: Option<Nanos>,
    /// The node where it was submitted.
    pub entry: ContainerId,
    /// The first coordinator of its group, or else the node where it was submitted.
    pub home: ContainerId,
    /// Whether it is bound to its entry, which holds it until its client withdraws it. If the entry
    /// is lost, nobody claims the job.
    pub is_bound: bool,
    /// The members of its first quorum. Empty unless it may run at most once, and the transport is
    /// reliable.
    pub first_quorum: FirstQuorum,
    /// The last quorum that is known to have been in charge of it.
    pub quorum: Quorum,
    /// When it was started last, by the clock of that node, but later than all starts that this
    /// node knew of (a Lamport timestamp). Only the reliable transport notes it.
    pub last_start: Option<Nanos>,
    /// The zone where it ran then, if it belongs to a group.
    pub last_zone: Option<Value>,
}

/// What follows from a kind and from the kinds that refer to it. Entries work it out once.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Terms {
    pub shape: Shape,
    pub relations: Relations,
    /// The first of the kinds that conditions relate to this one.
    pub group: Option<u32>,
    /// Whether bids must carry [`Labels`].
    pub needs_labels: bool,
    /// Whether bids must say what links offer.
    pub needs_links: bool,
    /// The size of the kind on the wire.
    wire_bytes: usize,
    /// The size of what formulas read of each job, besides its worth.
    fact_bytes: usize,
    /// About how large the bids in an answer can become.
    answer_bytes: usize,
}

impl Terms {
    pub fn new(kind: &Kind, relations: Relations, group: Option<u32>, settings: &Settings) -> Self {
        let between_jobs = relations.conditions().iter();
        let between_jobs: usize = between_jobs.map(|it| relation_bytes(it.kinds.len())).sum();
        let shape = Shape::of(kind);
        Self {
            answer_bytes: answer_bytes(kind, &shape, settings.size),
            fact_bytes: settings.scoring.bytes_of_facts(),
            shape,
            needs_links: kind.needs_links(),
            needs_labels: !relations.is_plain() || !relations.compared_attributes(kind).is_empty(),
            relations,
            group,
            wire_bytes: kind_bytes(kind) + between_jobs,
        }
    }
}

fn answer_bytes(kind: &Kind, shape: &Shape, size: ContainerSize) -> usize {
    const BID: usize = 24;
    const FREE_CAPACITY: usize = 32;
    const LINK: usize = 32;
    let bid = if kind.demands.len() == 1 {
        BID
    } else {
        BID + FREE_CAPACITY
    };
    let bids = (shape.items.len() + 1) * bid;
    if kind.needs_links() {
        // No bid is dropped on the way.
        size.nodes.max(1) * bids + size.links * LINK
    } else {
        bids
    }
}

impl Job {
    /// The job that coordinates the group of this one; `None` if there is no group.
    pub(super) fn coordinator(&self) -> Option<Arc<Self>> {
        Some(Arc::new(Self {
            id: FIRST + self.group()?,
            start_by: None,
            is_bound: false,
            first_quorum: FirstQuorum::new(),
            quorum: Quorum::FIRST,
            last_start: None,
            last_zone: None,
            ..self.clone()
        }))
    }

    /// Whether it only coordinates others. It then needs no capacity, and its kind has no meaning.
    pub(super) fn is_coordinator(&self) -> bool {
        self.id >= FIRST
    }

    /// The group of the jobs whose nodes depend on each other's.
    pub(super) fn group(&self) -> Option<u32> {
        self.terms.group.filter(|_| !self.is_coordinator())
    }

    /// Whether it runs only under a quorum lease.
    pub(super) fn is_at_most_once(&self) -> bool {
        !self.first_quorum.is_empty()
    }

    pub(super) fn reference(&self) -> JobRef {
        JobRef {
            id: self.id,
            worth: self.worth,
            entry: self.entry,
            lifetime: self.lifetime,
        }
    }

    /// Whether its patience has ended, so that no node may start it.
    pub(super) fn is_abandoned(&self, now: Nanos) -> bool {
        self.start_by.is_some_and(|last| last < now)
    }

    pub(super) fn has_one_task(&self) -> bool {
        self.kind.demands.len() == 1
    }

    /// Its size on the wire, besides its id.
    pub(super) fn wire_bytes(&self) -> usize {
        self.own_bytes() + self.kind_bytes()
    }

    /// About how many bytes a packet with this job and its answer have together.
    pub(super) fn exchange_bytes(&self) -> usize {
        const PACKET: usize = 32;
        2 * (PACKET + self.wire_bytes())
    }

    /// About how many bytes an announcement of this job and its answer have together.
    pub(super) fn auction_bytes(&self) -> usize {
        self.wire_bytes() + self.terms.answer_bytes
    }

    /// The part of its size that differs between jobs of one kind, and the id of the kind.
    pub(super) fn own_bytes(&self) -> usize {
        const INCARNATION: usize = 2;
        const TIME: usize = 8;
        if self.is_coordinator() {
            return 0;
        }
        2 * ID
            + self.worth.map_or(0, |_| AMOUNT)
            + self.terms.fact_bytes
            + self.start_by.map_or(0, |_| TIME)
            + self.first_quorum.len() * (ID + INCARNATION)
            + usize::from(self.quorum != Quorum::FIRST) * Quorum::WIRE_BYTES
            + usize::from(self.last_start.is_some()) * TIME
            + self.last_zone.as_ref().map_or(0, value_bytes)
    }

    /// The part of its size that describes its kind.
    pub(super) fn kind_bytes(&self) -> usize {
        self.terms.wire_bytes
    }
}

impl PartialEq for Job {
    fn eq(&self, other: &Self) -> bool {
        (self.id, self.quorum, self.last_start) == (other.id, other.quorum, other.last_start)
            && self.last_zone == other.last_zone
            && self.start_by == other.start_by
    }
}

impl Eq for Job {}

impl Hash for Job {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.id, self.last_start, &self.last_zone).hash(state);
        if let Some(last) = self.start_by {
            last.hash(state);
        }
        if self.is_at_most_once() {
            (&self.first_quorum, self.quorum).hash(state);
        }
    }
}

/// Those attributes of a node that conditions compare between nodes, such as its zone.
#[derive(PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Labels {
    /// Heartbeats hash their lists of claims, which must not take long.
    hash: u64,
    attributes: Attributes,
    wire_bytes: usize,
}

impl Labels {
    /// What a node has of the attributes with these names.
    pub(super) fn new(node: &Attributes, names: &[String]) -> Arc<Self> {
        let entries: Vec<(&String, Value)> = names
            .iter()
            .filter_map(|name| Some((name, node.get(name)?.clone())))
            .collect();
        let sizes = entries.iter().map(|(_, value)| NAME + value_bytes(value));
        Arc::new(Self {
            hash: FxBuildHasher.hash_one(&entries),
            wire_bytes: 1 + sizes.sum::<usize>(),
            attributes: entries.into_iter().collect(),
        })
    }

    /// The node with these labels.
    pub(super) fn of(&self, id: ContainerId) -> Peer<'_> {
        Peer {
            id,
            attributes: self.attributes.as_ref(),
        }
    }

    pub(super) fn get(&self, name: &str) -> Option<&Value> {
        self.attributes.get(name)
    }

    pub(super) fn wire_bytes(&self) -> usize {
        self.wire_bytes
    }
}

impl Hash for Labels {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.hash.hash(state);
    }
}
