//! Resilient gossip: runs any strategy on networks that lose and duplicate messages, and among
//! nodes that come and go.
//!
//! ```text
//! runtime ◀── packets, timers ──▶ ResilientAgent ◀── messages, timers ──▶ agent of the strategy
//! ```
//!
//! Strategies assume that each message arrives exactly once and that neighbours stay. [`Resilient`]
//! makes both true. It is what `network.transport: reliable` means for a request.
//!
//! - **Lost and duplicated messages.** Messages are numbered per directed link, acknowledged, and
//!   retransmitted after a time-out that backs off. Each one reaches the strategy once.
//! - **Failure detection.** Neighbours send each other heartbeats for as long as they run. A
//!   neighbour counts as lost if for some time none of its packets has said that it hears this
//!   node, as found when one does again, and as restarted when its incarnation rises. That time
//!   doubles whenever a lost neighbour turns out not to have crashed, so false alarms die out.
//!   (Chandra and Toueg, "Unreliable failure detectors for reliable distributed systems", JACM
//!   43(2), 1996: an eventually perfect detector.)
//! - **Epochs.** A node that loses or finds a neighbour, or sees it restart, raises its [`Epoch`].
//!   Epochs merge by maximum: a node that sees a later epoch replaces its inner agent by a new one
//!   for the problem of that epoch, and starts it. Messages with earlier epochs do not reach the
//!   strategy. The new agent cannot offer links to lost neighbours, so paths avoid them.
//! - **Or only news.** A strategy can [choose](Inspect::restarts_after_faults) to keep its agents.
//!   They are then told when a neighbour goes down or comes up, and only a change of the problem
//!   begins an epoch. A protocol for jobs is never restarted, and has no epochs.
//!
//! Why only reachable, living bidders count at the end: suppose a bid of a node that is now dead or
//! cut off survived in the last epoch. It reached the remaining nodes over a link whose far end had
//! not failed yet. When the near end noticed the failure, it raised its epoch above the one in
//! which it had received the bid, so that epoch was not the last. If two nodes raise their epochs
//! to the same value, the inner protocol runs among both, as both intended.

mod epoch;
mod explored;
mod node;
mod packet;
mod retransmission;

use huddle_model::event::{AuctionStep, MessageKind, Topic};
use huddle_model::time::Nanos;
use huddle_model::{Local, RequestId};

use crate::strategy::{Decision, Footprint, Inspect, Strategy};
use crate::{Effects, Input, JobProtocol, Protocol};

pub use epoch::Epoch;
pub use explored::TIMELESS;
pub use node::ResilientAgent;
pub use packet::{HEADER_BYTES, Occasion, Packet, Received};

/// Time-outs of resilient agents.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timing {
    /// The time until the first retransmission of a message.
    pub initial_timeout: Nanos,
    /// The limit of the exponential back-off between two retransmissions.
    pub max_timeout: Nanos,
    /// A neighbour that answers none of so many attempts is probably gone. Until it counts as lost,
    /// it is only asked once in a `probe_interval`.
    pub max_attempts: u32,
    /// The maximum number of messages that are retransmitted at once on one link.
    pub max_retransmissions: usize,
    /// Time between two heartbeats.
    pub probe_interval: Nanos,
    /// A neighbour is lost if for this long none of its packets has said that it hears this node.
    pub lost_after: Nanos,
    /// No losses explain a silence of this length, which is at least `lost_after`.
    pub longest_silence: Nanos,
}

/// A protocol that tolerates faults.
pub struct Resilient<S: Protocol> {
    inner: S,
    timing: Timing,
    /// `None` for jobs: an agent that runs tasks cannot start over.
    epochs: Option<Epochs<S>>,
}

/// When and how the agents of a strategy start over.
struct Epochs<S: Protocol> {
    /// See [`Inspect::restarts_after_faults`].
    follow_faults: bool,
    /// The request nodes for which an agent has [noted](Inspect::notes_assignments) a holder.
    noted_assignments: fn(&S, &S::Agent) -> Vec<RequestId>,
}

impl<S: Inspect> Resilient<S> {
    /// Wraps a strategy for a request.
    pub fn new(inner: S, timing: Timing) -> Self {
        let noted_assignments = |strategy: &S, agent: &S::Agent| {
            if !strategy.notes_assignments() {
                return Vec::new();
            }
            let view = strategy.decide(&strategy.snapshot(agent)).stitching;
            view.stitches().map(|(request, _)| request).collect()
        };
        let epochs = Some(Epochs {
            follow_faults: inner.restarts_after_faults(),
            noted_assignments,
        });
        Self {
            inner,
            timing,
            epochs,
        }
    }
}

impl<S: Protocol> Resilient<S> {
    /// Wraps a protocol for jobs.
    pub fn for_jobs(inner: S, timing: Timing) -> Self {
        Self {
            inner,
            timing,
            epochs: None,
        }
    }

    fn restarts(&self) -> bool {
        self.epochs
            .as_ref()
            .is_some_and(|epochs| epochs.follow_faults)
    }

    /// The protocol inside.
    pub fn inner(&self) -> &S {
        &self.inner
    }
}

impl<S: Protocol> Protocol for Resilient<S> {
    type Agent = ResilientAgent<S>;
    type Message = Packet<S::Message>;

    fn agent(&self, local: &Local, incarnation: u16) -> ResilientAgent<S> {
        ResilientAgent::new(self, local, incarnation)
    }

    fn step<E: Effects<Self::Message>>(
        &self,
        agent: &mut ResilientAgent<S>,
        input: Input<Self::Message>,
        now: Nanos,
        effects: &mut E,
    ) {
        node::AgentStep {
            agent,
            resilient: self,
            now,
            effects,
        }
        .handle(input);
    }

    fn wire_bytes(&self, packet: &Packet<S::Message>) -> u32 {
        let body = packet.body.as_ref();
        packet::HEADER_BYTES + body.map_or(0, |(_, message)| self.inner.wire_bytes(message))
    }

    fn auction_step(&self, packet: &Packet<S::Message>) -> Option<AuctionStep> {
        let (_, message) = packet.body.as_ref()?;
        self.inner.auction_step(message)
    }

    fn topic(&self, packet: &Packet<S::Message>) -> Topic {
        let inner = packet
            .body
            .as_ref()
            .map(|(_, message)| self.inner.topic(message));
        let kind = match (packet.occasion, inner) {
            (Occasion::Heartbeat, _) => MessageKind::Heartbeat,
            (Occasion::Timeout, _) => MessageKind::Retransmission,
            (Occasion::News, Some(inner)) => inner.kind,
            (Occasion::News, None) => MessageKind::Acknowledgement,
        };
        Topic {
            kind,
            about: inner.and_then(|inner| inner.about),
        }
    }

    fn warnings(&self) -> Vec<String> {
        self.inner.warnings()
    }

    fn can_fail(&self) -> bool {
        self.inner.can_fail()
    }

    fn failure(&self, agent: &ResilientAgent<S>) -> Option<String> {
        self.inner.failure(agent.inner())
    }
}

impl<S: JobProtocol> JobProtocol for Resilient<S> {
    fn has_own_transport(&self) -> bool {
        true
    }

    fn hands_over_safely(&self) -> bool {
        self.inner.hands_over_safely()
    }
}

impl<S: Inspect> Strategy for Resilient<S> {
    type Snapshot = S::Snapshot;

    fn fingerprint(&self, agent: &ResilientAgent<S>) -> u64 {
        self.inner.fingerprint(agent.inner())
    }

    fn snapshot(&self, agent: &ResilientAgent<S>) -> S::Snapshot {
        self.inner.snapshot(agent.inner())
    }

    fn decide(&self, snapshot: &S::Snapshot) -> Decision {
        self.inner.decide(snapshot)
    }

    fn footprint(&self, agent: &ResilientAgent<S>) -> Footprint {
        let inner = self.inner.footprint(agent.inner());
        let own = size_of_val(agent) - size_of_val(&agent.inner) + size_of_val(&*agent.links);
        Footprint {
            bytes: inner.bytes + own,
            ..inner
        }
    }
}

impl<S: Inspect> Inspect for Resilient<S> {
    fn views_are_local(&self) -> bool {
        self.inner.views_are_local()
    }
}
