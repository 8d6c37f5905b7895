//! Jobs as nodes know them, and what nodes report about them.
//!
//! The least that a [`Protocol`] does for a job of one task:
//!
//! ```text
//! at the entry        Input::Submit ──▶ messages that carry the JobSpec, or report Refused
//! where it is placed  report Reserved and Started, start_task
//!                     Input::TaskEnded ──▶ report Finished and Released
//! ```
//!
//! For a job whose edges need paths, the owner of each link also reports `LinksReserved` and
//! `LinksReleased`, and whoever reports `Started` reports `Routed` just before. In a market, it
//! also reports `Deal`.
//!
//! No node has the list of jobs. None knows how long one will really take, unless bids read that.

use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::Arc;

use foldhash::quality::FixedState;
use huddle_model::event::JobChange;
use huddle_model::job::{Deal, JobRef, Kind, NoDeal, Place};
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{Attributes, ContainerId, Credits, Demand, EdgeId, HeldUnits, Paths};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::Protocol;

/// Identifies a job. Jobs are numbered from 0, in the order of their arrival.
pub type JobId = u32;

/// A job as its client describes it. Messages carry it in an [`Arc`], and two are equal if their
/// ids are.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct JobSpec {
    /// Unique within a run.
    pub id: JobId,
    /// Its tasks, their demands and their conditions.
    pub kind: Arc<Kind>,
    /// The number by which the relations of other kinds refer to that kind.
    pub kind_id: u32,
    /// How long its user expects it to run, if the user says.
    pub estimate: Option<Nanos>,
    /// The most that its owner pays, if that is stated.
    pub worth: Option<Credits>,
    /// How long it really runs, if bids can read that.
    pub lifetime: Option<Nanos>,
    /// The last moment for its first start, if it has a patience.
    pub start_by: Option<Nanos>,
    /// The node at which it is submitted.
    pub entry: ContainerId,
    /// The node that coordinates the jobs on which it depends, unless another one has taken over.
    /// For a job without conditions between jobs, this is its entry.
    pub home: ContainerId,
    /// What ends it.
    pub ends: Ends,
    /// Where it runs already, if it was placed before the run began. The driver has started its
    /// task there, so the node reports neither `Reserved` nor `Started`.
    pub running: Option<Running>,
}

impl JobSpec {
    /// What bids on it can depend on, besides its kind.
    pub fn reference(&self) -> JobRef {
        JobRef {
            id: self.id,
            worth: self.worth,
            entry: self.entry,
            lifetime: self.lifetime,
        }
    }

    /// Whether its patience has ended, so that no node may start it.
    pub fn is_abandoned(&self, now: Nanos) -> bool {
        self.start_by.is_some_and(|last| last < now)
    }

    /// The job as it is once it has started: it can start again at any time.
    pub fn after_start(self: &Arc<Self>) -> Arc<Self> {
        if self.start_by.is_none() {
            return Arc::clone(self);
        }
        Arc::new(Self {
            start_by: None,
            ..Self::clone(self)
        })
    }
}

impl PartialEq for JobSpec {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl Eq for JobSpec {}

impl Hash for JobSpec {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.id.hash(state);
    }
}

/// What ends a job.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Ends {
    /// It is a batch job: its tasks run to completion.
    ByItself,
    /// It is a service.
    Never,
    /// It runs until its client withdraws it, and is of no use once its entry is lost.
    WhenWithdrawn,
}

/// Where a job of one task runs when the run begins.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Running {
    /// The node, and the units that the task holds there.
    pub place: Place,
    /// The attributes of that node.
    pub attributes: Attributes,
}

/// What became of a job, as a node knows it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum JobEvent {
    /// All of its tasks have reservations, at these places.
    Started(Vec<Place>),
    /// It ran to completion, or was withdrawn.
    Finished,
    /// It has lost a node, or must leave it.
    Interrupted,
    /// No node in reach had free capacity, and it does not wait.
    Refused,
    /// It is about to be refused, since the nodes that bid in its last attempt have no capacity any
    /// more.
    Outbid,
    /// It is about to be refused, since no answer has arrived in time.
    Unanswered,
    /// This node drops it, since its patience has ended and it is not known to have started.
    Abandoned,
    /// This node answers in the auction with this number, which has a deadline. It has a bid, or has
    /// heard of the auction too late.
    Answering(u64),
    /// This node decides the auction with this number.
    Closed {
        /// Tells the auctions of the job apart.
        auction: u64,
        /// The nodes whose bids have reached it, directly or merged, in ascending order.
        bidders: Vec<ContainerId>,
    },
    /// It has no place yet, and this node is its holder.
    Pending,
    /// This node is not its holder any more.
    Relinquished,
    /// This node has reserved capacity for these of its tasks.
    Reserved(Tasks),
    /// This node has no free capacity for it any more.
    Denied,
    /// This node has released the capacity of these tasks.
    Released(Tasks),
    /// The capacity that it has just released here goes to a job of a higher priority.
    Preempted,
    /// Its edges have these paths in the start that is reported next.
    Routed(Paths),
    /// In a market, these are the terms of the start that is reported next.
    Deal(Arc<Deal>),
    /// In a market, an attempt to place it has failed. If it is refused next, this is the reason.
    NoDeal(NoDeal),
    /// This node has reserved capacity for it on links that it owns.
    LinksReserved(LinkLoads),
    /// This node has released all that it had reserved for it on links.
    LinksReleased,
}

impl JobEvent {
    /// The transition that the event log shows for it, if any.
    pub fn change(&self) -> Option<JobChange> {
        match self {
            Self::Started(_) => Some(JobChange::Started),
            Self::Interrupted => Some(JobChange::Interrupted),
            Self::Finished => Some(JobChange::Finished),
            Self::Refused => Some(JobChange::Refused),
            Self::Abandoned => Some(JobChange::Abandoned),
            _ => None,
        }
    }
}

/// Tasks of a job by their positions, and the units that each has.
pub type Tasks = SmallVec<(u16, HeldUnits), 1>;

/// Links, and what a job takes of each: by link resource, in millionths.
pub type LinkLoads = Vec<(EdgeId, Demand)>;

/// A protocol that places jobs. All items have defaults, so `impl JobProtocol for MyProtocol {}` is
/// enough to start with. The methods serve reports and the model checker, and change no run.
pub trait JobProtocol: Protocol {
    /// Whether it retransmits and detects failures by itself where the transport is reliable.
    /// Otherwise it then runs inside [`Resilient`](crate::Resilient), and is told when a neighbour
    /// goes down or comes up.
    fn has_own_transport(&self) -> bool {
        false
    }

    /// Whether a node lets go of a waiting job only when another one holds it. Then a job whose
    /// holders have all crashed is known to be lost, even in a run that was cut short.
    fn hands_over_safely(&self) -> bool {
        false
    }

    /// For how long a node may be silent before others act on it. The model checker measures in
    /// this unit when faults happen, and how long jobs may take to settle.
    fn lease(&self) -> Nanos {
        10 * SECOND
    }

    /// A hash of everything in an agent that can influence what it does, apart from its
    /// [counters](Self::counters). Without one, the model checker cannot compare states, and tries
    /// random schedules only.
    fn digest(&self, agent: &Self::Agent) -> Option<u64> {
        let _ = agent;
        None
    }

    /// A hash of the sequence numbers that the digest leaves out, since only their order matters.
    fn counters(&self, agent: &Self::Agent) -> u64 {
        let _ = agent;
        0
    }

    /// A hash of everything in a message that can influence its receiver. By default, messages
    /// count as equal only if they are serialized alike.
    fn message_digest(&self, message: &Self::Message) -> u64 {
        digest_of(&crate::to_bytes(message).expect("memory takes every message"))
    }

    /// Brings an agent into a normal form after a step, so that more states are equal.
    fn normalise(&self, agent: &mut Self::Agent) {
        let _ = agent;
    }

    /// Whether the receiver learns nothing from a message, as from a heartbeat without news. The
    /// model checker delivers it at once, since its order among other messages does not matter.
    fn is_routine(
        &self,
        receiver: &Self::Agent,
        neighbour: usize,
        message: &Self::Message,
    ) -> bool {
        let _ = (receiver, neighbour, message);
        false
    }

    /// Whether a message is so late that it has no effect any more, whenever it arrives.
    fn is_void(&self, receiver: &Self::Agent, neighbour: usize, message: &Self::Message) -> bool {
        let _ = (receiver, neighbour, message);
        false
    }
}

/// A hash that is the same in every run, for [`JobProtocol::digest`].
pub fn digest_of(value: &impl Hash) -> u64 {
    FixedState::default().hash_one(value)
}
