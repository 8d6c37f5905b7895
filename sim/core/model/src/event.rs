//! The events of a run. Every runtime reports the same ones, and recordings are made from them
//! alone.
//!
//! An [`Observer`] receives events while the run is going on:
//!
//! ```
//! use huddle_model::event::{Event, EventKind, Observer};
//!
//! struct MessageCount(u64);
//!
//! impl Observer for MessageCount {
//!     fn observe(&mut self, event: &Event) -> std::io::Result<()> {
//!         self.0 += u64::from(matches!(event.kind, EventKind::Sent { .. }));
//!         Ok(())
//!     }
//! }
//! ```
//!
//! Pairs and options of observers are observers, too.

mod value_name;

use serde::{Deserialize, Serialize};

pub use self::value_name::ValueName;
use crate::time::Nanos;
use crate::{ContainerId, Credits, RequestId};

/// Something that happened at a node.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Event {
    /// Nanoseconds since the start of the run.
    pub at: Nanos,
    /// Where it happened. For a message, see [`EventKind::other_end`].
    pub node: ContainerId,
    /// What happened, with its details.
    pub kind: EventKind,
}

/// The kinds of events, each with its details.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum EventKind {
    /// The node started, on its own or because of a message.
    Started,
    /// The node announced or changed a bid.
    Bid {
        /// The request node.
        request: RequestId,
        /// The bid: base credits, boosted by some strategies.
        credits: Credits,
        /// The version of the bid; rises with every change.
        version: u32,
    },
    /// The node withdrew its bid on a request node.
    BidWithdrawn {
        /// The request node.
        request: RequestId,
        /// The version of the withdrawal.
        version: u32,
    },
    /// The node now names another holder of a request node. Only strategies with explicit claims
    /// report this.
    Assigned {
        /// The request node.
        request: RequestId,
        /// The new holder; `None` if the claim was deleted.
        holder: Option<ContainerId>,
        /// The winning bid; 0 if the claim was deleted.
        credits: Credits,
    },
    /// The node sent a message.
    Sent {
        /// The receiver.
        to: ContainerId,
        /// Size on the wire, in bytes.
        bytes: u32,
        /// Its role in the protocol.
        kind: MessageKind,
        /// The number of its transmission, in a mission. All receivers of a broadcast share it.
        transmission: Option<u32>,
    },
    /// The node processed a message.
    Delivered {
        /// The sender.
        from: ContainerId,
        /// Size on the wire, in bytes.
        bytes: u32,
        /// Length of the causal chain of messages that ends with this one.
        hops: u32,
        /// Its kind and subject.
        topic: Topic,
        /// The number of its transmission, in a mission. All receivers of a broadcast share it.
        transmission: Option<u32>,
    },
    /// A message from the node was duplicated in transit.
    Duplicated {
        /// The receiver.
        to: ContainerId,
        /// Size on the wire, in bytes.
        bytes: u32,
        /// Its role in the protocol.
        kind: MessageKind,
        /// The number of its transmission, in a mission. All receivers of a broadcast share it.
        transmission: Option<u32>,
    },
    /// A message from the node, or a copy of it, was lost in transit or arrived at a stopped node.
    /// The time is that at which it would have been delivered, or at which its frame was destroyed.
    Lost {
        /// The receiver.
        to: ContainerId,
        /// Size on the wire, in bytes.
        bytes: u32,
        /// Its role in the protocol.
        kind: MessageKind,
        /// The number of its transmission, in a mission. All receivers of a broadcast share it.
        transmission: Option<u32>,
        /// Whether another frame on a shared channel destroyed it.
        is_collision: bool,
    },
    /// A job that arrived or ran at the node changed its state.
    Job {
        /// Its index in the order of arrival.
        job: u32,
        /// The state transition.
        change: JobChange,
    },
    /// The node crashed or left.
    Stopped,
    /// The node started again.
    Restarted {
        /// The number of restarts in which it lost its state.
        incarnation: u16,
    },
    /// The node's shared state changed.
    StateChanged {
        /// Fingerprint of the new state.
        fingerprint: u64,
    },
    /// The node set the price of a request node. It goes to `prices.csv`.
    Price {
        /// The request node.
        request: RequestId,
        /// What its holder would pay.
        price: Credits,
        /// Whether the node holds it at that price. If not, it is on offer.
        is_held: bool,
        /// Nodes set prices at the same time, and not all of them come to count. Of two prices with
        /// versions, that with the higher version counts, then the higher one, and then that of the
        /// later node. With 0, the price has no version, and always counts. It has 36 bits at most.
        version: u64,
    },
    /// The node recorded a value of its own for a request node. It gets a column in `prices.csv`.
    Value {
        /// The request node.
        request: RequestId,
        /// The name of the column.
        name: ValueName,
        /// The value.
        value: f64,
    },
    /// The node recorded a number of its own. The mean of all with this name is a metric.
    Recorded {
        /// The name of the metric, after `recorded.`.
        name: ValueName,
        /// The number.
        value: f64,
    },
}

named! {
    /// A state transition of a job.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
    pub enum JobChange {
        /// It arrived.
        Arrived = "job_arrived",
        /// It started to run.
        Started = "job_started",
        /// It lost its node or was preempted, and must be placed again.
        Interrupted = "job_interrupted",
        /// It ran to completion.
        Finished = "job_finished",
        /// It was refused; `jobs.csv` says why.
        Refused = "job_refused",
        /// Its patience ended before it had started.
        Abandoned = "job_abandoned",
    }
}

/// The kind and the subject of a message, without its payload.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Topic {
    /// Its role in the protocol.
    pub kind: MessageKind,
    /// The index of the request node or the job that it concerns; `None` for several, or none.
    pub about: Option<u32>,
}

named! {
    /// The role of a message. Protocols share a kind where they mean the same.
    #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
    pub enum MessageKind {
        /// Not known: the strategy does not say.
        #[default]
        Message = "message",
        /// Bids that the sender knows.
        Bids = "bids",
        /// Who claims which request node, without new bids.
        Claims = "claims",
        /// An acknowledgement, without payload.
        Acknowledgement = "receipt",
        /// A message that is sent again, since it was not acknowledged in time.
        Retransmission = "retransmission",
        /// Asks for bids on a job, or on the request.
        Announce = "announce",
        /// Answers an announcement with bids, or a proposal.
        Answer = "answer",
        /// Requests a reservation for a job, or renews its lease.
        Reserve = "reserve",
        /// Grants a reservation.
        Reserved = "reserved",
        /// Denies a reservation.
        Refused = "refused",
        /// Releases the reservation of a job.
        Release = "give_back",
        /// Confirms a release.
        Released = "returned",
        /// Tells a neighbour that the sender is alive. It keeps no run going.
        Heartbeat = "hello",
        /// Requests or grants the quorum lease that an at-most-once job needs to run.
        QuorumLease = "permit",
        /// Tells a scheduler what became of jobs at a node.
        Report = "report",
        /// Tells a node which jobs to run.
        Orders = "orders",
        /// Replicates the job list between the servers of a control plane.
        Replicate = "replicate",
        /// Offers a robot's route to a neighbour, for it to plan with.
        Offer = "offer",
        /// Proposes a trade of tasks.
        Proposal = "proposal",
    }
}

named! {
    /// A step of an auction.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
    pub enum AuctionStep {
        /// Nodes are asked for bids.
        Announce = "announce",
        /// They answer with bids, of their own or of others behind them.
        Bid = "bid",
        /// Neither they nor others behind them have capacity.
        Decline = "decline",
        /// The entry and the best nodes agree.
        Award = "award",
    }
}

/// The three kinds of traffic that a run counts separately.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TrafficClass {
    /// The protocol's own messages, each counted when it is first sent.
    Protocol,
    /// Acknowledgements and retransmissions: the cost of reliable delivery.
    Acknowledgement,
    /// Heartbeats: the cost of failure detection. They never end, so they are given as a rate.
    Heartbeat,
}

impl MessageKind {
    /// How messages of this kind are counted.
    #[inline]
    pub fn class(self) -> TrafficClass {
        match self {
            Self::Acknowledgement | Self::Retransmission => TrafficClass::Acknowledgement,
            Self::Heartbeat => TrafficClass::Heartbeat,
            _ => TrafficClass::Protocol,
        }
    }
}

impl EventKind {
    /// Its name in recordings.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Started => "started",
            Self::Bid { .. } => "bid",
            Self::BidWithdrawn { .. } => "bid_withdrawn",
            Self::Assigned { .. } => "assigned",
            Self::Sent { .. } => "sent",
            Self::Delivered { .. } => "delivered",
            Self::Duplicated { .. } => "doubled",
            Self::Lost { .. } => "lost",
            Self::Job { change, .. } => change.name(),
            Self::Stopped => "stopped",
            Self::Restarted { .. } => "restarted",
            Self::StateChanged { .. } => "state_changed",
            Self::Price { .. } => "price",
            Self::Value { .. } => "value",
            Self::Recorded { .. } => "recorded",
        }
    }

    /// The kind of the message; `None` for other events.
    pub fn message(&self) -> Option<MessageKind> {
        match self {
            Self::Sent { kind, .. } | Self::Duplicated { kind, .. } | Self::Lost { kind, .. } => {
                Some(*kind)
            }
            Self::Delivered { topic, .. } => Some(topic.kind),
            _ => None,
        }
    }

    /// The number of the transmission of a message in a mission; `None` for other events.
    pub fn transmission(&self) -> Option<u32> {
        match self {
            Self::Sent { transmission, .. }
            | Self::Delivered { transmission, .. }
            | Self::Duplicated { transmission, .. }
            | Self::Lost { transmission, .. } => *transmission,
            _ => None,
        }
    }

    /// The other node involved in a message; `None` for other events.
    pub fn other_end(&self) -> Option<ContainerId> {
        match self {
            Self::Sent { to, .. } | Self::Duplicated { to, .. } | Self::Lost { to, .. } => {
                Some(*to)
            }
            Self::Delivered { from, .. } => Some(*from),
            _ => None,
        }
    }
}

/// Receives the events of a run, in the order of time. A live run with more than a million waiting
/// events may report some late.
pub trait Observer: Send {
    /// Receives one event.
    ///
    /// # Errors
    /// When the observer cannot continue, for example because its disk is full. This ends the run
    /// with the same error.
    fn observe(&mut self, event: &Event) -> std::io::Result<()>;

    /// Whether the observer needs the events at a node, and messages to it. A run may skip events
    /// that no observer needs.
    fn wants(&self, _node: ContainerId) -> bool {
        true
    }
}

impl Observer for Vec<Event> {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        self.push(*event);
        Ok(())
    }
}

impl<O: Observer + ?Sized> Observer for &mut O {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        (**self).observe(event)
    }

    fn wants(&self, node: ContainerId) -> bool {
        (**self).wants(node)
    }
}

/// Passes every event to the first observer, then to the second.
impl<A: Observer, B: Observer> Observer for (A, B) {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        self.0.observe(event)?;
        self.1.observe(event)
    }

    fn wants(&self, node: ContainerId) -> bool {
        self.0.wants(node) || self.1.wants(node)
    }
}

/// Passes events on if there is an observer.
impl<O: Observer> Observer for Option<O> {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        self.as_mut()
            .map_or(Ok(()), |observer| observer.observe(event))
    }

    fn wants(&self, node: ContainerId) -> bool {
        self.as_ref().is_some_and(|observer| observer.wants(node))
    }
}
