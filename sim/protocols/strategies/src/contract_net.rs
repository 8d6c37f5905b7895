//! Jobs find their nodes without a scheduler: one auction for each job, among the nodes around its
//! holder.
//!
//! After R. G. Smith, "The contract net protocol", IEEE Transactions on Computers 29(12), 1980,
//! with gossip in place of a manager who knows all contractors:
//!
//! 1. **Announce.** The node where a job arrives is its first *holder*. It announces the job to its
//!    neighbours. They pass it on until `reach` hops are used up.
//! 2. **Bid.** Nodes with free capacity answer with bids. Answers retrace the route of the
//!    announcement, and are merged on the way.
//! 3. **Award.** When all have answered, or at the `deadline`, the holder hands the job over to the
//!    best node. If that one has no free capacity any more, it tries the next best one. When no bid
//!    is left, it announces the job again. A job that waits is announced twice as far after each
//!    failure.
//! 4. **Run.** The new holder starts the job, and is responsible for it until its end. One with
//!    several tasks first reserves capacity for the others.
//!
//! Many auctions run at the same time. They meet only in what a node has free. In a market, the holder
//! also sets the payments when it awards the job. A bid binds its node for that auction, whatever it
//! has won since.
//!
//! Under the raw transport that is all: without a deadline, what gets lost stays lost. Under the
//! reliable one, nodes retransmit, and neighbours exchange heartbeats and *claim* the jobs of one
//! that falls silent. A claim is a question to the whole network: whoever still runs the job
//! objects, and keeps it.
//! `docs/design/jobs.md` explains the protocol, and why no job is lost.
//!
//! A node knows the [`Settings`], its own attributes and links, and what messages have told it. It
//! never stops watching its neighbours, nor retrying a job that waits.
//!
//! | module | what it has |
//! |---|---|
//! | `settings` | what all nodes are told before they start |
//! | `job` | a job as messages carry it |
//! | `auction` | how all nodes in reach are asked, exactly as often as needed |
//! | `holding` | what the holder of a job does |
//! | `worker` | reservation and release of capacity for the tasks of a job |
//! | `links` | what a node offers of its links, and the reservations that make a path |
//! | `claim_log` | who holds which job: a state-based CRDT |
//! | `heartbeat` | failure detection, anti-entropy, and claims on the jobs of lost neighbours |
//! | `coordinator` | jobs whose nodes depend on each other |
//! | `quorum` | the nodes that decide where a job may run that must never run twice |
//! | `quorum_lease`, `quorum_member` | what its holder does, and what they do |
//! | `packet` | messages between nodes that are not neighbours |
//! | `outbox` | those that are repeated until they are acknowledged |
//! | `ask_all` | the same for one request, among all nodes |

mod ask_all;
mod auction;
mod bids;
mod claim_log;
mod coordinator;
mod heartbeat;
mod holding;
mod job;
mod links;
mod outbox;
mod packet;
mod quorum;
mod quorum_lease;
mod quorum_member;
mod settings;
mod shared;
mod table;
#[cfg(test)]
mod tests;
mod worker;

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use huddle_model::bidding::Payment;
use huddle_model::event::{AuctionStep, MessageKind, Topic};
use huddle_model::job::{Bidder, Relations, WhenFull, relation};
use huddle_model::parameter::{
    ParameterKind, ParameterSpec, Parameters, StrategySpec, WorkKinds, whole,
};
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{Attributes, ContainerId, FreeCapacity, Local, LocalLink, Value};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::job::digest_of;
use crate::{Effects, Ends, Input, JobEvent, JobId, JobProtocol, JobSpec, Protocol, Tasks, Timer};
pub use ask_all::AskAll;
use auction::Auctions;
pub use bids::{Bid, Quote};
pub use claim_log::{Claim, Phase};
use claim_log::{ClaimLog, Finished};
use coordinator::Group;
pub use heartbeat::Heartbeat;
use heartbeat::Neighbour;
use holding::{Holding, Reply};
use job::Terms;
pub use job::{Job, Labels};
use links::OwnLinks;
use outbox::Unacknowledged;
pub use packet::{Content, Packet, Recipients, Route, Serial};
pub use quorum::{Configuration, FirstQuorum, Members, NodeQuorum, Quorum, quorums};
use quorum_member::Grant;
pub use quorum_member::{LeaseDecision, LeaseReply, LeaseRequest, Revision};
pub use settings::{ContainerSize, Reliability, Settings};
use shared::Shared;
use table::{Ring, Table};
use worker::Tenancy;

/// An auction. Every announcement of a job is one of its own, so that late answers to an earlier
/// one change nothing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct AuctionId {
    /// The job that it is for.
    pub job: JobId,
    /// The node that holds it.
    pub by: ContainerId,
    /// Tells the auctions of that node apart. Its highest bits are [`Self::RANDOM_BIDS`],
    /// [`Self::RANDOM_TIES`] and [`Self::CLAIMED`].
    pub number: u32,
}

impl AuctionId {
    /// Says that a few bids are sampled at random, and the best of them wins. As a field of its
    /// own, it would make all messages larger.
    pub const RANDOM_BIDS: u32 = 1 << 31;
    /// Says that ties between equal bids are broken at random.
    pub const RANDOM_TIES: u32 = 1 << 30;
    /// Says that the holder has claimed the job, which may run elsewhere, or be done.
    pub const CLAIMED: u32 = 1 << 29;
    const RANDOM_FLAGS: u32 = Self::RANDOM_BIDS | Self::RANDOM_TIES;
    const FLAGS: u32 = Self::RANDOM_FLAGS | Self::CLAIMED;

    /// Tells it from the other auctions of its job, in reports.
    fn key(self) -> u64 {
        u64::from(self.by.0) << 32 | u64::from(self.number)
    }
}

/// What nodes send each other. Nearly all messages are announcements and answers, so the rest is
/// boxed to keep these small.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Asks for bids on a job.
    Announce {
        /// Identifies this attempt to place it.
        auction: AuctionId,
        /// What to bid on.
        job: Arc<Job>,
        /// Hops that are left behind the receiver.
        hops: u8,
        /// When the auction closes; [`Nanos::MAX`] without a deadline.
        closes: Nanos,
        /// Whether it was sent before.
        is_repeated: ForMetrics<bool>,
    },
    /// Answers an announcement with these `hops`.
    Answer {
        /// Identifies the job and this attempt to place it.
        auction: AuctionId,
        /// The hops of the announcement.
        hops: u8,
        /// The bids worth knowing.
        bids: Box<[Bid]>,
        /// Whether more bids may follow, since the sender still waits for others.
        is_partial: bool,
        /// Whether it was sent before.
        is_repeated: ForMetrics<bool>,
    },
    /// Answers a repeated announcement: the sender is there, but still waits for others.
    Wait(AuctionId),
    /// Sent to each neighbour at regular times, and when there is news.
    Heartbeat(Box<Heartbeat>),
    /// Goes to a node that is not a neighbour.
    Packet(Box<Packet>),
    /// One of several copies of a packet, on a link that loses or duplicates messages.
    Copy {
        /// Tells it from copies of other packets.
        serial: Serial,
        /// What it says.
        packet: Box<Packet>,
        /// Whether an earlier copy went over the same link.
        is_repeated: ForMetrics<bool>,
    },
    /// Looks for nodes by flooding, since no routes to them are known.
    Search {
        /// The nodes that are searched for.
        to: Box<Recipients>,
        /// Tells searches apart.
        serial: Serial,
        /// What it says.
        packet: Box<Packet>,
        /// Whether an earlier copy went over the same link.
        is_repeated: ForMetrics<bool>,
    },
}

/// A part of a message that only says how to count it. It takes no bytes on the wire, and does not
/// tell messages apart.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ForMetrics<T>(pub T);

impl<T> Hash for ForMetrics<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The protocol, with the settings of one run.
pub struct ContractNet {
    settings: Settings,
    /// What an entry adds to the jobs of each kind.
    terms: Vec<Arc<Terms>>,
    /// The names of the attributes that are [`Labels`].
    compared_attributes: Vec<String>,
    /// Jobs of this priority preempt no others.
    lowest_priority: i64,
    #[cfg(test)]
    without: Option<Rule>,
}

impl Deref for ContractNet {
    type Target = Settings;

    fn deref(&self) -> &Settings {
        &self.settings
    }
}

/// Rules that keep jobs from getting lost. Tests switch off one at a time, and must notice.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Rule {
    /// Who claims a job waits for objections before it looks for a place, and so does who bids on it.
    Listen,
    /// The older copy of a job objects to a younger one.
    Object,
    /// A node claims what it should hold but does not know.
    Remember,
    /// A job is handed over for good when enough neighbours know it.
    Guard,
    /// Lists of jobs are passed on towards other zones.
    PassOn,
    /// A neighbour acknowledges the list of a deeper one when it has passed it on.
    ConfirmLater,
    /// A job without a quorum lease stops.
    Fence,
    /// A quorum takes over only when a majority of the last one has stored that.
    HandOver,
    /// A quorum member that has lost its memory does not count until it has a seat again.
    Seat,
    /// The leases of a job with a quorum lease count from a time that the worker has told, and not
    /// from the arrival of a message.
    Time,
    /// Jobs that nobody has mentioned for long are asked for.
    Ask,
    /// A job of several tasks has ended only when all nodes say that they had them until then.
    Last,
}

/// What a node knows about itself.
#[derive(Clone)]
struct Own {
    links: Vec<LocalLink>,
    bidder: Bidder,
    labels: Arc<Labels>,
    zone: Option<Value>,
    /// Whether it had resources at some time. A node that has lost them all is drained.
    had_resources: bool,
}

impl Own {
    fn has_resources(&self) -> bool {
        self.bidder.amounts().iter().any(|amount| *amount > 0)
    }
}

/// The rest follows from the attributes, or never changes.
impl Hash for Own {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.bidder.attributes(), self.had_resources).hash(state);
    }
}

/// The last version with which a node released or denied a reservation, whether the job had it
/// until then, and when that was.
type ReleaseRecord = ((u32, bool), Nanos);

/// The job, the sender and the version of an award.
type AwardId = (JobId, ContainerId, u32);

/// The state of a node.
#[derive(Clone, Hash)]
pub struct Node {
    id: ContainerId,
    /// How often it has restarted without memory.
    incarnation: u16,
    has_started: bool,
    /// When it started with this incarnation.
    started: Nanos,
    own: Shared<Own>,
    /// What it has free.
    free_capacity: FreeCapacity,
    /// The links that it owns, with what they have free.
    links: OwnLinks,
    /// Auctions that it takes part in.
    auctions: Auctions,
    /// The number of the next one that it opens.
    next_auction: u32,
    /// Jobs that it holds.
    held: Shared<BTreeMap<u32, Holding>>,
    /// Rises with each change of what it holds.
    list: u32,
    /// The reservations of jobs on this node.
    tenancies: Shared<Table<u32, Tenancy>>,
    /// Packets that other nodes have yet to acknowledge.
    outbox: Vec<Unacknowledged>,
    /// When they are retransmitted next; [`Nanos::MAX`] if no timer is set.
    outbox_at: Nanos,
    /// The reservations that it has released or denied, by job and holder. A late request for one
    /// of them is void.
    released: Shared<Ring<(u32, ContainerId), ReleaseRecord>>,
    /// Awards that it has answered, by job, sender and version: how, and when.
    /// Two holders of a job may use the same versions.
    answered: Shared<Ring<AwardId, (Reply, Nanos)>>,
    /// Jobs that were handed over to it, whose givers wait for the news that they are safe.
    unconfirmed: Vec<u32>,
    /// Jobs that have run as long as they should.
    over: Shared<Finished>,
    claims: Shared<ClaimLog>,
    neighbours: Vec<Neighbour>,
    /// How far it is from another zone, and the list of jobs since which it is so far.
    depth: u8,
    deeper_since: u32,
    /// The last regular heartbeat, and when it checks on its neighbours next: [`Nanos::MAX`] if no
    /// timer is set.
    last_heartbeat: Nanos,
    tick_at: Nanos,
    /// Groups of jobs that it places one after the other.
    groups: BTreeMap<u32, Group>,
    /// The leases that it has granted as a quorum member, by job.
    grants: BTreeMap<u32, Grant>,
    /// When it released the lease of a quorum member for a job, as long as that could count.
    leases_released_at: BTreeMap<(u32, ContainerId), Nanos>,
    /// Until then it does not bid on jobs that need a quorum, since its own did not answer.
    abstains_until: Nanos,
    /// Messages of which more copies may arrive.
    seen: Shared<Ring<Serial, ()>>,
    last_serial: u32,
}

impl Node {
    /// The container node on which this agent runs.
    #[inline]
    pub fn id(&self) -> ContainerId {
        self.id
    }
}

/// What a timer is for.
#[derive(Clone, Copy)]
enum Alarm {
    /// Neighbours expect a heartbeat.
    HeartbeatTick,
    /// Nobody has acknowledged a packet.
    Outbox,
    /// An auction has reached its half-time, or closes.
    Deadline,
    /// The holder of a job goes on.
    Job(u32),
    /// The lease of a job may have ended.
    Tenancy(u32),
    /// Questions of an auction may have been lost. The number is the node's own.
    Auction(u32),
}

impl From<Alarm> for Timer {
    fn from(alarm: Alarm) -> Self {
        let (kind, number) = match alarm {
            Alarm::HeartbeatTick => (0, 0),
            Alarm::Outbox => (0, 1),
            Alarm::Deadline => (0, 2),
            Alarm::Job(job) => (1, job),
            Alarm::Tenancy(job) => (2, job),
            Alarm::Auction(number) => (3, number),
        };
        Self(number << 2 | kind)
    }
}

impl From<Timer> for Alarm {
    fn from(Timer(bits): Timer) -> Self {
        let number = bits >> 2;
        match (bits & 3, number) {
            (0, 0) => Self::HeartbeatTick,
            (0, 1) => Self::Outbox,
            (0, _) => Self::Deadline,
            (1, _) => Self::Job(number),
            (2, _) => Self::Tenancy(number),
            _ => Self::Auction(number),
        }
    }
}

const REACH: &str = "reach";
/// The greatest `reach`. The nodes of a job can be twice as far apart, and must still answer each
/// other within a quarter of a lease.
pub const MAX_HOPS: u8 = 32;
const ATTEMPTS: &str = "attempts";
const LEASE: &str = "lease";
const DEADLINE: &str = "deadline";

impl ContractNet {
    /// Its name and parameters.
    pub fn spec() -> StrategySpec {
        let parameter =
            |name, summary, kind, default: i64| ParameterSpec::new(name, kind, summary).or(default);
        StrategySpec {
            name: "contract_net".to_owned(),
            summary:
                "one auction for each job, among the nodes around the one where it arrives; no \
                      scheduler"
                    .to_owned(),
            parameters: vec![
                parameter(
                    REACH,
                    "how many hops a job is announced at first; `all` for 32. A job that waits \
                     is announced twice as far after each failure",
                    ParameterKind::IntegerOr(1, MAX_HOPS.into(), "all"),
                    3,
                ),
                parameter(
                    ATTEMPTS,
                    "how often a job is announced before it is refused, if others take the \
                     capacity that was offered, or no answer meets the `deadline`; in the later \
                     attempts, bids are sampled at random; for a job that may wait, only equal ones",
                    ParameterKind::Integer(1, 1_000),
                    8,
                ),
                parameter(
                    LEASE,
                    "for how many seconds a node may be silent before its neighbours claim its \
                     jobs, under the reliable transport",
                    ParameterKind::Seconds,
                    10,
                ),
                ParameterSpec::new(
                    DEADLINE,
                    ParameterKind::Duration,
                    "an auction closes at most this long after its announcement, and later bids do \
                     not count; by default it waits for all answers",
                ),
            ],
            one_outcome: false,
            plans_routes: false,
            finds_paths: true,
            takes: WorkKinds::Jobs,
        }
    }

    /// How many hops these parameters let a job be announced.
    pub fn reach(parameters: &Parameters) -> u8 {
        match parameters.get(REACH) {
            Some(Value::Text(_)) => MAX_HOPS,
            _ => whole(parameters, REACH, 3) as u8,
        }
    }

    /// The lease that these parameters ask for.
    pub fn lease(parameters: &Parameters) -> Nanos {
        whole(parameters, LEASE, 10) * SECOND
    }

    /// The deadline that these parameters ask for, if any.
    pub fn deadline(parameters: &Parameters) -> Option<Nanos> {
        let is_given = parameters.contains_key(DEADLINE);
        is_given.then(|| whole(parameters, DEADLINE, 0))
    }

    /// How often these parameters let a job be announced before it is refused.
    pub fn attempts(parameters: &Parameters) -> u16 {
        whole(parameters, ATTEMPTS, 8) as u16
    }

    /// The protocol with these settings.
    pub fn new(settings: Settings) -> Self {
        let kinds = &settings.kinds;
        let relations = Relations::of_all(kinds, settings.scoring.rule());
        let compared_attributes = relations
            .iter()
            .zip(kinds)
            .flat_map(|(relations, kind)| relations.compared_attributes(kind))
            .unique()
            .map(str::to_owned)
            .collect();
        let terms = itertools::izip!(kinds, relations, relation::groups(kinds))
            .map(|(kind, relations, group)| Arc::new(Terms::new(kind, relations, group, &settings)))
            .collect();
        let priorities = kinds.iter().map(|kind| kind.priority);
        Self {
            terms,
            compared_attributes,
            lowest_priority: priorities.min().unwrap_or_default(),
            settings,
            #[cfg(test)]
            without: None,
        }
    }

    /// Whether nodes follow a rule. Outside of tests they follow all.
    #[cfg_attr(not(test), expect(clippy::unused_self, reason = "tests ask it"))]
    fn follows(&self, _rule: Rule) -> bool {
        #[cfg(test)]
        return self.without != Some(_rule);
        #[cfg(not(test))]
        true
    }

    /// A job that a client has submitted, as other nodes get it.
    fn job(&self, spec: &JobSpec, first_quorum: FirstQuorum) -> Arc<Job> {
        let terms = Arc::clone(&self.terms[spec.kind_id as usize]);
        let running = spec.running.as_ref().filter(|_| terms.group.is_some());
        let last_zone = running.and_then(|it| it.attributes.get(&self.zone_attribute));
        Arc::new(Job {
            id: spec.id,
            kind: Arc::clone(&spec.kind),
            kind_id: spec.kind_id,
            terms,
            worth: spec.worth.filter(|_| self.scoring.needs_worth()),
            lifetime: spec.lifetime,
            start_by: spec.start_by,
            entry: spec.entry,
            home: spec.home,
            is_bound: spec.ends == Ends::WhenWithdrawn,
            first_quorum,
            quorum: Quorum::FIRST,
            last_start: None,
            last_zone: last_zone.filter(|_| self.is_reliable()).cloned(),
        })
    }

    /// What a node with these links and attributes knows about itself.
    fn own(&self, id: ContainerId, links: Vec<LocalLink>, attributes: Attributes) -> Own {
        let mut own = Own {
            links,
            labels: Labels::new(&attributes, &self.compared_attributes),
            zone: attributes.get(&self.zone_attribute).cloned(),
            bidder: Bidder::new(&self.scoring, id, attributes),
            had_resources: false,
        };
        own.had_resources = own.has_resources();
        own
    }

    /// Sends a message to a neighbour. The reliable transport drops it if the link has a long
    /// queue, since what gets lost is repeated anyway. If all copies were queued, they would hold
    /// up the answer, and the queue would grow forever.
    #[inline]
    fn send_or_drop(
        &self,
        effects: &mut dyn Effects<Message>,
        now: Nanos,
        neighbour: u16,
        message: Message,
    ) {
        let neighbour = usize::from(neighbour);
        let longest_wait = match &message {
            _ if !self.is_reliable() => return effects.send(neighbour, message),
            Message::Heartbeat(heartbeat) if heartbeat.leaves => Nanos::MAX,
            // Other messages must not keep heartbeats out, or the node would count as lost.
            Message::Heartbeat(_) => self.lease / 4,
            _ => self.lease / 8,
        };
        if effects.busy_until(neighbour).saturating_sub(now) <= longest_wait {
            effects.send(neighbour, message);
        }
    }

    /// Whether a job that has never had a place is refused if it finds none.
    fn refuses_when_full(&self, job: &Job) -> bool {
        self.when_full == WhenFull::Refuse && !job.is_bound
    }

    /// Whether payments depend on the bids that lose.
    fn pays_by_rivals(&self) -> bool {
        self.scoring.payment() == Payment::Vcg
    }

    /// The name of a node, for people.
    fn name(&self, node: ContainerId) -> String {
        if node.index() < self.names.len() {
            self.names.of(node).to_owned()
        } else {
            format!("node {}", node.0)
        }
    }
}

impl Protocol for ContractNet {
    type Agent = Node;
    type Message = Message;

    fn agent(&self, local: &Local, incarnation: u16) -> Node {
        let neighbours = local.links.len();
        let watched = if self.is_reliable() { neighbours } else { 0 };
        let own = self.own(local.id, local.links.clone(), local.attributes.clone());
        Node {
            id: local.id,
            incarnation,
            has_started: false,
            started: 0,
            free_capacity: own.bidder.capacity(),
            links: OwnLinks::new(local),
            own: Shared::new(own),
            auctions: Auctions::new(neighbours),
            next_auction: u32::from(incarnation) << 20 & !AuctionId::FLAGS,
            held: Shared::default(),
            list: 1,
            tenancies: Shared::default(),
            outbox: Vec::new(),
            outbox_at: Nanos::MAX,
            released: Shared::default(),
            answered: Shared::default(),
            unconfirmed: Vec::new(),
            over: Shared::default(),
            claims: Shared::default(),
            neighbours: vec![Neighbour::default(); watched],
            depth: self.deepest + 1,
            deeper_since: 0,
            last_heartbeat: 0,
            tick_at: Nanos::MAX,
            groups: BTreeMap::new(),
            grants: BTreeMap::new(),
            leases_released_at: BTreeMap::new(),
            abstains_until: 0,
            seen: Shared::default(),
            // Others remember the numbers that it gave before it lost its memory.
            last_serial: u32::from(incarnation) << 24,
        }
    }

    fn step<E: Effects<Message>>(
        &self,
        node: &mut Node,
        input: Input<Message>,
        now: Nanos,
        effects: &mut E,
    ) {
        let mut step = Step {
            net: self,
            node,
            now,
            effects,
        };
        step.handle(input);
    }

    fn wire_bytes(&self, message: &Message) -> u32 {
        // An auction, or the job, version and sender of a packet.
        const HEAD: usize = 12;
        let bytes = match message {
            Message::Announce { job, .. } => {
                HEAD + 1 + job.wire_bytes() + self.deadline.map_or(0, |_| size_of::<Nanos>())
            }
            Message::Answer { bids, .. } => {
                HEAD + 1 + bids.iter().map(Bid::wire_bytes).sum::<usize>()
            }
            Message::Wait(_) => HEAD,
            Message::Heartbeat(heartbeat) => heartbeat.wire_bytes(),
            Message::Packet(packet) => HEAD + packet.wire_bytes(),
            Message::Copy { packet, .. } => HEAD + 8 + packet.wire_bytes(),
            Message::Search { to, packet, .. } => HEAD + 8 + to.wire_bytes() + packet.wire_bytes(),
        };
        bytes as u32
    }

    fn auction_step(&self, message: &Message) -> Option<AuctionStep> {
        match message {
            Message::Announce { .. } => Some(AuctionStep::Announce),
            Message::Answer { bids, .. } if bids.is_empty() => Some(AuctionStep::Decline),
            Message::Answer { .. } => Some(AuctionStep::Bid),
            Message::Packet(packet)
            | Message::Copy { packet, .. }
            | Message::Search { packet, .. } => Some(match packet.content {
                Content::CallForBids(..) => AuctionStep::Announce,
                Content::Bids { .. } => AuctionStep::Bid,
                Content::NoAnswer => AuctionStep::Decline,
                _ => AuctionStep::Award,
            }),
            Message::Wait(_) | Message::Heartbeat(_) => None,
        }
    }

    fn topic(&self, message: &Message) -> Topic {
        let (kind, about, is_repeated) = match message {
            Message::Announce {
                auction,
                is_repeated,
                ..
            } => (MessageKind::Announce, Some(auction.job), is_repeated.0),
            Message::Answer {
                auction,
                is_repeated,
                ..
            } => (MessageKind::Answer, Some(auction.job), is_repeated.0),
            Message::Wait(_) => (MessageKind::Acknowledgement, None, false),
            Message::Heartbeat(heartbeat) => (heartbeat.kind.0, None, false),
            Message::Packet(packet) => (packet.kind.0, Some(packet.job), false),
            Message::Copy {
                packet,
                is_repeated,
                ..
            }
            | Message::Search {
                packet,
                is_repeated,
                ..
            } => (packet.kind.0, Some(packet.job), is_repeated.0),
        };
        // All copies of a renewal recur for as long as the job runs, so they belong to the rate.
        let kind = if is_repeated && kind != MessageKind::Heartbeat {
            MessageKind::Retransmission
        } else {
            kind
        };
        Topic { kind, about }
    }

    fn summarise(&self, message: &Message) -> String {
        let name = |node: ContainerId| self.name(node);
        let about = |auction: &AuctionId| format!("job {} of {}", auction.job, name(auction.by));
        let say = |packet: &Packet| {
            let content = packet.content.summarise(name);
            format!("job {}, from {}: {content}", packet.job, name(packet.from))
        };
        match message {
            Message::Announce { auction, hops, .. } => {
                format!("{}: bids, up to {hops} hops further?", about(auction))
            }
            Message::Answer { auction, bids, .. } if bids.is_empty() => {
                format!("{}: bids from nobody", about(auction))
            }
            Message::Answer { auction, bids, .. } => {
                let bidders = bids.iter().map(|bid| name(bid.node)).join(", ");
                format!("{}: bids from {bidders}", about(auction))
            }
            Message::Wait(auction) => format!("{}: bids will follow", about(auction)),
            Message::Heartbeat(heartbeat) => heartbeat.summarise(name),
            Message::Packet(packet) | Message::Copy { packet, .. } => say(packet),
            Message::Search { to, packet, .. } => {
                format!("for {}: {}", to.summarise(name), say(packet))
            }
        }
    }
}

impl JobProtocol for ContractNet {
    fn has_own_transport(&self) -> bool {
        true
    }

    fn lease(&self) -> Nanos {
        self.settings.lease
    }

    fn digest(&self, node: &Node) -> Option<u64> {
        Some(digest_of(node))
    }

    fn counters(&self, node: &Node) -> u64 {
        node.heartbeat_numbers()
    }

    fn message_digest(&self, message: &Message) -> u64 {
        digest_of(message)
    }

    fn normalise(&self, node: &mut Node) {
        node.renumber();
    }

    fn is_routine(&self, receiver: &Node, neighbour: usize, message: &Message) -> bool {
        !receiver.learns(neighbour, message)
    }

    fn is_void(&self, receiver: &Node, neighbour: usize, message: &Message) -> bool {
        receiver.is_void(neighbour, message)
    }
}

/// One step of a node.
struct Step<'s> {
    net: &'s ContractNet,
    node: &'s mut Node,
    now: Nanos,
    effects: &'s mut dyn Effects<Message>,
}

impl Step<'_> {
    fn handle(&mut self, input: Input<Message>) {
        self.node.auctions.forget(self.now, self.net.memory);
        match input {
            Input::Start => self.start(),
            Input::Resumed => self.resume(),
            Input::Leaving => self.leave(),

            Input::AttributesChanged(attributes) => self.adapt(attributes),
            Input::Submit(spec) => self.submit(&spec),
            Input::Withdraw(job) => self.withdraw(job),
            Input::TaskEnded { job, .. } => self.end_tasks(job),
            Input::Timer(timer) => match timer.into() {
                Alarm::HeartbeatTick => self.heartbeat_tick(),
                Alarm::Outbox => self.retransmit_outbox(),
                Alarm::Deadline => self.meet_deadlines(),
                Alarm::Job(job) => self.on_job_timer(job),
                Alarm::Tenancy(job) => self.check_lease(job),
                Alarm::Auction(number) => self.ask_again(number),
            },
            Input::Message { neighbour, message } => self.receive(neighbour as u16, message),
            // It has a failure detector of its own, and no request.
            Input::NeighbourDown(_)
            | Input::NeighbourUp(_)
            | Input::ProblemChanged(_)
            | Input::Percept(_) => {}
        }
        self.next_turns();
        self.heartbeat_soon();
    }

    fn set(&mut self, at: Nanos, alarm: Alarm) {
        self.effects
            .wake_after(at.saturating_sub(self.now), alarm.into());
    }

    fn start(&mut self) {
        if std::mem::replace(&mut self.node.has_started, true) {
            return;
        }
        self.node.started = self.now;
        for neighbour in &mut self.node.neighbours {
            neighbour.is_heard_again(self.now);
        }
        self.begin_to_watch();
    }

    /// Goes on after a pause.
    fn resume(&mut self) {
        // Its timers were lost.
        self.node.tick_at = Nanos::MAX;
        self.node.outbox_at = Nanos::MAX;
        self.expect_acknowledgements();
        // It may have stopped before it started.
        self.start();
        for neighbour in &mut self.node.neighbours {
            neighbour.is_heard_again(self.now);
        }
        // An auction that ends now must not start a job that is then taken for stopped.
        self.claim_all();
        self.resume_auctions();
        self.resume_deadlines();
        self.watch_again();
    }

    /// A client hands over a job. One that runs already is submitted where it runs, at the
    /// neighbours of that node, and at its home.
    fn submit(&mut self, spec: &JobSpec) {
        let first_quorum = match &spec.running {
            _ if !spec.kind.at_most_once || !self.net.is_reliable() => FirstQuorum::new(),
            Some(running) => {
                let members = self.net.members_around(running.place.node);
                members.into_iter().map(|member| (member, 0)).collect()
            }
            None => self.first_quorum(),
        };
        let job = self.net.job(spec, first_quorum);
        let is_home = spec.home == self.node.id;
        if is_home {
            self.create_group(&job);
        }
        let Some(running) = &spec.running else {
            return self.take_charge(&job);
        };
        let labels = Labels::new(&running.attributes, &self.net.compared_attributes);
        let claim = Claim::new(&job, 1, Phase::Running, running.place.node, &labels);
        if is_home {
            self.place_member(&claim);
        }
        if running.place.node == self.node.id {
            self.adopt(claim, &running.place);
        } else {
            self.guard(claim);
        }
    }

    fn receive(&mut self, from: u16, message: Message) {
        self.node.auctions.is_heard(from);
        match message {
            Message::Announce {
                auction,
                job,
                hops,
                closes,
                ..
            } => self.announced(from, auction, job, hops, closes),
            Message::Answer {
                auction,
                hops,
                bids,
                is_partial,
                ..
            } => self.collect(from, auction, hops, bids, is_partial),
            Message::Wait(auction) => self.wait_longer(from, auction),
            Message::Heartbeat(heartbeat) => self.on_heartbeat(from, *heartbeat),
            Message::Packet(packet) => self.carry(from, packet),
            Message::Copy { serial, packet, .. } => {
                if self.is_new(serial) {
                    self.carry(from, packet);
                }
            }
            Message::Search {
                to, serial, packet, ..
            } => self.search(from, &to, serial, packet),
        }
    }
}
