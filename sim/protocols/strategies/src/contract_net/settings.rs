//! What all nodes are told before they start.
//!
//! An operator would choose these settings from the cluster, the network and the mix of jobs. None
//! of them depends on faults, or on when jobs arrive.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use huddle_model::job::{Kind, Scoring, WhenFull};
use huddle_model::parameter::Parameters;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, NodeNames};

use super::heartbeat::GUARDS;
use super::quorum::{NodeQuorum, quorums};
use super::{ContractNet, Job, MAX_HOPS, Route, auction};

/// The least limit of depths, and the greatest.
const DEEPEST: RangeInclusive<u8> = 9..=250;

/// The settings of [`ContractNet`].
#[derive(Clone)]
pub struct Settings {
    /// The rule by which nodes bid.
    pub scoring: Arc<Scoring>,
    /// The kinds that may be submitted, by [`kind_id`](crate::JobSpec::kind_id). They tell an entry
    /// which jobs belong to a group, and every node which of its attributes conditions compare.
    pub kinds: Vec<Arc<Kind>>,
    /// What happens to a new job for which there is no free capacity.
    pub when_full: WhenFull,
    /// The seed of pauses and of sampled bids.
    pub seed: u64,
    /// How many hops a job is announced at first.
    pub reach: u8,
    /// How many hops a job is announced after it has failed often enough; at most 250. No fewer
    /// than `reach` count.
    pub widest_reach: u8,
    /// How often a job is announced before it is refused, if others take what was offered.
    pub attempts: u16,
    /// For how long an auction stays open at most; `None` until all have answered.
    pub deadline: Option<Nanos>,
    /// For how long a neighbour may be silent before it counts as lost.
    pub lease: Nanos,
    /// The first pause before a job that found no free capacity is announced again: at most a
    /// quarter of a lease. Later ones are up to eight times as long.
    pub pause: Nanos,
    /// For how long a node remembers an auction. An announcement that arrives later makes it ask
    /// its neighbours again.
    pub memory: Nanos,
    /// `None` for the raw transport, under which nothing is acknowledged, repeated or watched.
    pub reliability: Option<Reliability>,
    /// The attribute that tells zones apart. A node without it is a zone of its own.
    pub zone_attribute: String,
    /// The limit of the depths of nodes in their zones. Without it, nodes that are cut off from
    /// other zones would count up forever.
    pub deepest: u8,
    /// The quorum of the jobs that run on a node and may run at most once. All nodes must have the
    /// same table, with all nodes in it.
    pub quorums: BTreeMap<ContainerId, NodeQuorum>,
    /// Bounds the size of the bids on a job with paths, for which time-outs must allow.
    pub size: ContainerSize,
    /// Only for summaries of messages. Without them, nodes are given by their ids.
    pub names: NodeNames,
}

/// How large a container is.
#[derive(Clone, Copy, Debug, Default)]
pub struct ContainerSize {
    /// The number of its nodes.
    pub nodes: usize,
    /// The number of the links that paths can take.
    pub links: usize,
}

/// What nodes must know of their network to retransmit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reliability {
    /// Within this time a short message reaches a neighbour, and its answer returns.
    pub round_trip: Nanos,
    /// How much longer that takes for each byte on the slowest link; 0 if bandwidth is unlimited.
    pub byte_time: Nanos,
    /// A neighbour that answers none of so many questions is gone. At least 2.
    pub attempts: u32,
    /// Whether links may duplicate a message.
    pub has_duplicates: bool,
}

impl Reliability {
    /// The round trip for a message and an answer that have so many bytes together.
    pub(super) fn round_trip_with(&self, bytes: usize) -> Nanos {
        let transmission = self.byte_time.saturating_mul(bytes as u64);
        self.round_trip.saturating_add(transmission)
    }

    /// Whether messages get lost even between neighbours that are up. Otherwise two questions are
    /// enough.
    pub fn has_losses(&self) -> bool {
        self.attempts > 2
    }
}

impl Settings {
    /// The settings that the parameters of the strategy ask for, with the raw transport. Jobs that
    /// find no free capacity are refused.
    pub fn new(scoring: Arc<Scoring>, kinds: Vec<Arc<Kind>>, parameters: &Parameters) -> Self {
        let lease = ContractNet::lease(parameters);
        Self {
            scoring,
            kinds,
            when_full: WhenFull::Refuse,
            seed: 0,
            reach: ContractNet::reach(parameters),
            widest_reach: MAX_HOPS,
            attempts: ContractNet::attempts(parameters),
            deadline: ContractNet::deadline(parameters),
            lease,
            pause: lease / 4,
            memory: auction::MEMORY,
            reliability: None,
            zone_attribute: "zone".to_owned(),
            deepest: *DEEPEST.start(),
            quorums: BTreeMap::new(),
            size: ContainerSize::default(),
            names: NodeNames::default(),
        }
    }

    /// Switches to the reliable transport, and chooses [`deepest`](Self::deepest) and
    /// [`quorums`](Self::quorums) for a cluster. `nodes` has all of its nodes, by id.
    pub fn make_reliable(&mut self, reliability: Reliability, nodes: &[Local]) {
        self.reliability = Some(reliability);
        self.deepest = depth_limit(nodes, &self.zone_attribute);
        if self.kinds.iter().any(|kind| kind.at_most_once) {
            self.quorums = quorums(nodes, &self.zone_attribute);
        }
    }

    /// Whether nodes retransmit, and watch each other.
    pub(super) fn is_reliable(&self) -> bool {
        self.reliability.is_some()
    }

    /// After this time, the holder of a job repeats a packet that has no answer, if the transport
    /// does not see to that.
    pub(super) fn raw_timeout(&self) -> Option<Nanos> {
        self.deadline.filter(|_| !self.is_reliable())
    }

    /// Whether awards and requests for capacity are repeated, so that their answers must agree.
    pub(super) fn repeats(&self) -> bool {
        self.is_reliable() || self.deadline.is_some()
    }

    /// Whether a packet that was first sent at a moment has had all its attempts under the raw
    /// transport.
    pub(super) fn has_had_attempts(&self, since: Nanos, now: Nanos) -> bool {
        self.raw_timeout()
            .is_some_and(|timeout| now - since >= timeout * u64::from(self.attempts))
    }

    /// The most hops that a job is ever announced. The nodes of one with several tasks must be able
    /// to answer each other in time.
    pub(super) fn widest_reach_of(&self, job: &Job) -> u8 {
        let limit = if job.has_one_task() {
            u8::MAX
        } else {
            MAX_HOPS
        };
        self.widest_reach.min(limit).max(self.reach)
    }

    /// The time between two regular heartbeats to a neighbour.
    pub(super) fn heartbeat_interval(&self) -> Nanos {
        self.lease / 4
    }

    /// For how long a node remembers that a job is over, and how it has answered an award or a
    /// reservation. No cut may last longer, and no copy of a message wait longer in a queue.
    pub(super) fn recall_time(&self) -> Nanos {
        self.lease.saturating_mul(360)
    }

    /// The time until a search is repeated. It is long, as searches are costly.
    pub(super) fn search_timeout(&self) -> Nanos {
        self.lease / 16
    }

    /// Within this time a packet reaches a node, on a route or by a search, and its answer returns.
    /// Both have so many `bytes` together. `None` if nothing is retransmitted.
    pub(super) fn timeout(&self, route: Option<&Route>, bytes: usize) -> Option<Nanos> {
        let round_trip = self.reliability?.round_trip_with(bytes);
        Some(route.map_or(self.search_timeout(), |route| {
            round_trip.saturating_mul(route.len() as u64 + 1)
        }))
    }
}

/// Twice the greatest depth of a node, which allows for routes that faults make twice as long.
fn depth_limit(nodes: &[Local], zone_attribute: &str) -> u8 {
    let zone = |node: usize| nodes[node].attributes.get(zone_attribute);
    let neighbours = |node: usize| nodes[node].links.iter().map(|link| link.neighbour.index());
    let mut is_known: Vec<bool> = (0..nodes.len())
        .map(|node| {
            let is_outside = |other| zone(node).is_none() || zone(other) != zone(node);
            neighbours(node).len() >= GUARDS && neighbours(node).any(is_outside)
        })
        .collect();
    let mut layer: Vec<usize> = (0..nodes.len()).filter(|node| is_known[*node]).collect();
    let mut limit = 0_u8;
    loop {
        layer = layer
            .into_iter()
            .flat_map(neighbours)
            .filter(|node| !std::mem::replace(&mut is_known[*node], true))
            .collect();
        if layer.is_empty() {
            return limit.clamp(*DEEPEST.start(), *DEEPEST.end());
        }
        limit = limit.saturating_add(2);
    }
}
