//! Messages between nodes that are not neighbours. They follow the route on which a bid came, and
//! their answers go back.
//!
//! Under the reliable transport, only the sender retransmits a packet. So the chance that it gets
//! through falls exponentially with the hops. On a long route, each node therefore sends several
//! copies, and the next one passes on the first that arrives.

use std::sync::Arc;

use huddle_model::event::MessageKind;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Credits, HeldUnits};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::claim_log::Claim;
use super::links::load_bytes;
use super::quorum::Configuration;
use super::quorum_member::{LeaseDecision, LeaseReply, LeaseRequest};
use super::worker::Worker;
use super::{AuctionId, Bid, ForMetrics, Job, JobId, Message, Step};
use crate::LinkLoads;
use crate::wire::AMOUNT;

/// The route to a node: at each node on it, the position of the next one among its neighbours. The
/// first step is last.
pub type Route = SmallVec<u16, 6>;

/// What all copies of a message have in common: the node that made them, and a number.
pub type Serial = (ContainerId, u32);

/// The most copies of a packet that go over one link. With more, a link that loses nearly all would
/// carry little else.
const MAX_COPIES: usize = 8;

/// How many copies should cross a link that loses this share of all messages, on a route of so many
/// hops. It is the number with which an answer costs the fewest messages, if all links are like
/// this one.
fn copies(loss: f64, hops: usize) -> usize {
    let cost = |copies: usize| {
        let gets_there_and_back =
            libm::pow(1.0 - libm::pow(loss, copies as f64), 2.0 * hops as f64);
        copies as f64 / gets_there_and_back
    };
    let mut best = (1, cost(1));
    for copies in 2..=MAX_COPIES {
        // No answer costs less than its copies. So more copies cannot be cheaper.
        if copies as f64 >= best.1 {
            break;
        }
        best = std::cmp::min_by(best, (copies, cost(copies)), |one, other| {
            one.1.total_cmp(&other.1)
        });
    }
    best.0
}

/// The nodes that a search is for.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub enum Recipients {
    /// These nodes.
    Listed(SmallVec<ContainerId, 3>),
    /// All nodes but the sender.
    All,
}

impl Recipients {
    pub(super) fn wire_bytes(&self) -> usize {
        match self {
            Self::Listed(nodes) => 4 * nodes.len(),
            Self::All => 4,
        }
    }

    pub(super) fn summarise(&self, name: impl Fn(ContainerId) -> String) -> String {
        match self {
            Self::Listed(nodes) => nodes.iter().map(|node| name(*node)).join(", "),
            Self::All => "all".to_owned(),
        }
    }
}

/// What one node tells another about a job.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Packet {
    /// The node at which its route began.
    pub from: ContainerId,
    /// The job that this is about.
    pub job: JobId,
    /// The version of that job.
    pub version: u32,
    /// What it says.
    pub content: Content,
    /// The rest of its route; empty in a search.
    pub route: Route,
    /// The route back from the receiver to the sender.
    pub back: Route,
    /// That of its content, unless it is retransmitted or renews a lease.
    pub kind: ForMetrics<MessageKind>,
}

impl Packet {
    pub(super) fn wire_bytes(&self) -> usize {
        (self.route.len() + self.back.len()) * 2 + self.content.wire_bytes()
    }
}

/// What a [`Packet`] says.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub enum Content {
    /// The receiver should run the job, and hold it from now on.
    Award(Box<Award>),
    /// The sender is responsible for the job now, and its neighbours know.
    Accepted(Claim),
    /// This node has no free capacity for the job, or not any more.
    Refused(ContainerId),
    /// The sender gives an award back, since this node has answered no request for capacity.
    Silent(ContainerId),
    /// The holder of a job that must never run twice asks what the receiver's clock shows, so that
    /// it can say until when a lease lasts.
    AskTime,
    /// What the sender's clock shows.
    Time(Nanos),
    /// The holder of the job asks for capacity for some of its tasks, or renews the lease.
    Reserve(Reserve),
    /// Confirms a reservation for the tasks, with the units that each got. Also tells the time, if
    /// the lease counts from one.
    Reserved(SmallVec<HeldUnits, 1>, Option<Nanos>),
    /// Releases all that the job has on the receiver.
    Release,
    /// Acknowledges that the job has nothing on the sender any more.
    Released {
        /// Whether the reservation lasted until the release.
        lasted: bool,
    },
    /// Asks a quorum member for a lease on a job that must never run twice.
    RequestLease(Box<LeaseRequest>),
    /// Answers that request.
    LeaseReply(Box<LeaseReply>),
    /// Releases the leases that the sender has requested up to this time.
    ReleaseLease(Nanos),
    /// Tells a quorum member, or the coordinator of its group, that the job has finished.
    Done(Claim),
    /// The job must leave this node, since one that excludes it was there before.
    Move,
    /// The job needs a place. The receiver, which coordinates its group, should look for one.
    TakeBack {
        /// What to place.
        job: Arc<Job>,
        /// Whether it has never had a place.
        is_new: bool,
    },
    /// The job waited at the sender until the receiver, which coordinates its group, claimed it.
    Origin {
        /// Whether it has never had a place.
        is_new: bool,
    },
    /// The receiver should announce the job for so many hops. The version is the number of the
    /// auction.
    CallForBids(Arc<Job>, u8),
    /// The bids of that auction, with routes from the sender.
    Bids {
        /// Those worth knowing.
        bids: Vec<Bid>,
        /// Whether some answers have missed the deadline.
        lacks_answers: bool,
    },
    /// That auction has closed without a bid, and answers were missing.
    NoAnswer,
    /// Something that is repeated until it is acknowledged, with a number that its copies share.
    Notice(u32, Box<Content>),
    /// Acknowledges the notice with this number.
    Noted(u32),
}

/// Hands over a job.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Award {
    /// What to run.
    pub job: Arc<Job>,
    /// The incarnation of the receiver when it bid. An award to an earlier one is void.
    pub incarnation: u16,
    /// Whether the job is in the claim log.
    pub is_claimed: bool,
    /// The nodes for all tasks in ascending order, and then those that only give links. The first
    /// one is the receiver. Routes begin at the sender.
    pub workers: SmallVec<Worker, 1>,
}

/// Asks for capacity.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Reserve {
    /// The positions of the tasks.
    pub tasks: SmallVec<u16, 1>,
    /// What the paths of the job take of the receiver's links; empty in a renewal.
    pub links: LinkLoads,
    /// The incarnation of the receiver when it bid.
    pub incarnation: u16,
    /// For how long, if the lease is not renewed.
    pub lease: Nanos,
    /// From when the lease counts, by the receiver's clock; `None` if it counts from the arrival of
    /// this message.
    pub counts_from: Option<Nanos>,
    /// Whether jobs of lower priorities are preempted.
    pub preempts: bool,
    /// What the receiver pays for the tasks, in a market; `None` in a renewal.
    pub payment: Option<Credits>,
    /// The job, as long as its holder still looks for capacity. Once it runs, only leases are
    /// renewed, and the receiver knows it.
    pub job: Option<Arc<Job>>,
}

impl Reserve {
    /// Whether the job runs.
    pub(super) fn is_renewal(&self) -> bool {
        self.job.is_none()
    }
}

impl Content {
    pub(super) fn kind(&self) -> MessageKind {
        match self {
            Self::Award(_) | Self::Reserve(_) => MessageKind::Reserve,
            Self::Accepted(..) | Self::Reserved(..) => MessageKind::Reserved,
            Self::Refused(_) | Self::Silent(_) | Self::Move | Self::TakeBack { .. } => {
                MessageKind::Refused
            }
            Self::Notice(_, content) => content.kind(),
            Self::Noted(_) => MessageKind::Acknowledgement,
            Self::Origin { .. } => MessageKind::Claims,
            Self::CallForBids(..) => MessageKind::Announce,
            Self::Bids { .. } | Self::NoAnswer => MessageKind::Answer,
            Self::Release => MessageKind::Release,
            Self::Released { .. } => MessageKind::Released,
            Self::RequestLease(_)
            | Self::LeaseReply(_)
            | Self::ReleaseLease(_)
            | Self::Done(_)
            | Self::AskTime
            | Self::Time(_) => MessageKind::QuorumLease,
        }
    }

    /// What it says in a few words.
    pub(super) fn summarise(&self, name: impl Fn(ContainerId) -> String) -> String {
        match self {
            Self::Award(award) => {
                format!("run it, and hold it; {} nodes", award.workers.len())
            }
            Self::Accepted(claim) => format!("{} holds it", name(claim.holder)),
            Self::Refused(node) => format!("{} has no free capacity", name(*node)),
            Self::Silent(node) => format!("{} does not answer", name(*node)),
            Self::Notice(_, content) => content.summarise(name),
            Self::Noted(_) => "has got the notice".to_owned(),
            Self::AskTime => "what time is it?".to_owned(),
            Self::Time(_) => "tells the time".to_owned(),
            Self::Reserve(reserve) if reserve.tasks.is_empty() && reserve.is_renewal() => {
                "keep the links".to_owned()
            }
            Self::Reserve(reserve) if reserve.tasks.is_empty() => "capacity on links?".to_owned(),
            Self::Reserve(reserve) if reserve.is_renewal() => {
                format!("keep tasks {:?}", reserve.tasks)
            }
            Self::Reserve(reserve) => format!("capacity for tasks {:?}?", reserve.tasks),
            Self::Reserved(..) => "has reserved capacity".to_owned(),
            Self::Release => "release the capacity".to_owned(),
            Self::Released { .. } => "has released the capacity".to_owned(),
            Self::RequestLease(request) => match &request.store {
                None => "may it run here?".to_owned(),
                Some((_, stored)) if stored.proposed.is_empty() => {
                    format!("quorum {} is in charge", stored.current.epoch)
                }
                Some((_, stored)) => format!("hand it over to quorum {}", stored.last().epoch),
            },
            Self::LeaseReply(reply) => {
                let decision = match reply.decision {
                    LeaseDecision::Granted => "it may run",
                    LeaseDecision::Deferred => "it may not run yet",
                    LeaseDecision::Refused => "another node has the lease",
                    LeaseDecision::Finished => "it has finished",
                };
                match &reply.configuration {
                    Some(stored) => format!("{decision}; knows quorum {}", stored.last().epoch),
                    None => decision.to_owned(),
                }
            }
            Self::ReleaseLease(_) => "it may run elsewhere".to_owned(),
            Self::Done(_) => "it has finished".to_owned(),
            Self::Move => "it must leave".to_owned(),
            Self::TakeBack { .. } => "it needs a place".to_owned(),
            Self::Origin { .. } => "it waited here".to_owned(),
            Self::CallForBids(_, hops) => format!("announce it up to {hops} hops"),
            Self::NoAnswer => "nobody has bid in time".to_owned(),
            Self::Bids { bids, .. } if bids.is_empty() => "bids from nobody".to_owned(),
            Self::Bids { bids, .. } => {
                let mut bidders = bids.iter().map(|bid| name(bid.node));
                format!("bids from {}", bidders.join(", "))
            }
        }
    }

    fn wire_bytes(&self) -> usize {
        match self {
            Self::Award(award) => {
                let workers = award.workers.iter().map(Worker::wire_bytes);
                4 + award.job.wire_bytes() + workers.sum::<usize>()
            }
            Self::Accepted(claim) | Self::Done(claim) => {
                claim.wire_bytes() + claim.job.kind_bytes()
            }
            Self::TakeBack { job, .. } => 1 + job.wire_bytes(),
            Self::Refused(_) | Self::Silent(_) | Self::Noted(_) => 5,
            Self::Notice(_, content) => 4 + content.wire_bytes(),
            Self::Reserve(reserve) => {
                12 + reserve.tasks.len() * 2
                    + load_bytes(&reserve.links)
                    + reserve.payment.map_or(0, |_| AMOUNT)
                    + reserve.counts_from.map_or(0, |_| 8)
                    + reserve.job.as_deref().map_or(0, Job::wire_bytes)
            }
            Self::Reserved(held, time) => {
                1 + held.iter().map(|held| 1 + held.len() * 3).sum::<usize>()
                    + time.map_or(0, |_| 8)
            }
            Self::RequestLease(request) => {
                let stored = request.store.as_ref();
                9 + stored.map_or(0, |(_, stored)| 6 + stored.wire_bytes())
            }
            Self::LeaseReply(reply) => {
                let stored = reply.configuration.as_ref();
                16 + stored.map_or(0, Configuration::wire_bytes)
            }
            Self::ReleaseLease(_) | Self::Time(_) => 9,
            Self::CallForBids(job, _) => 2 + job.wire_bytes(),
            Self::Bids { bids, .. } => 1 + bids.iter().map(Bid::wire_bytes).sum::<usize>(),
            Self::Origin { .. }
            | Self::NoAnswer
            | Self::AskTime
            | Self::Release
            | Self::Released { .. }
            | Self::Move => 1,
        }
    }
}

impl Step<'_> {
    /// Sends a packet to a node: on this route, or by flooding. One to the node itself is
    /// read at once.
    pub(super) fn post(
        &mut self,
        to: ContainerId,
        route: Option<Route>,
        job: JobId,
        version: u32,
        content: Content,
    ) {
        self.post_as(content.kind(), to, route, job, version, content);
    }

    /// The same for a packet that counts as another kind of message than its content.
    pub(super) fn post_as(
        &mut self,
        kind: MessageKind,
        to: ContainerId,
        route: Option<Route>,
        job: JobId,
        version: u32,
        content: Content,
    ) {
        let packet = self.packet(kind, job, version, content);
        if to == self.node.id {
            return self.read(packet);
        }
        match route {
            Some(route) if route.is_empty() => {}
            Some(route) => self.pass_on(Box::new(Packet { route, ..packet })),
            None => self.begin_search(&Recipients::Listed(SmallVec::from([to])), packet),
        }
    }

    /// Sends a packet to other nodes, all in one search.
    pub(super) fn flood(
        &mut self,
        kind: MessageKind,
        to: &Recipients,
        job: JobId,
        version: u32,
        content: Content,
    ) {
        self.begin_search(to, self.packet(kind, job, version, content));
    }

    fn begin_search(&mut self, to: &Recipients, packet: Packet) {
        let serial = self.next_serial();
        self.is_new(serial);
        self.spread(to, serial, &packet);
    }

    /// A packet from this node that has no route yet.
    fn packet(&self, kind: MessageKind, job: JobId, version: u32, content: Content) -> Packet {
        Packet {
            from: self.node.id,
            job,
            version,
            content,
            route: Route::new(),
            back: Route::new(),
            kind: ForMetrics(kind),
        }
    }

    /// A neighbour has sent a packet.
    pub(super) fn carry(&mut self, from: u16, mut packet: Box<Packet>) {
        packet.back.push(from);
        self.pass_on(packet);
    }

    /// Sends a packet to the next node on its route, or reads it if the route ends here.
    fn pass_on(&mut self, mut packet: Box<Packet>) {
        let hops = packet.route.len() + packet.back.len();
        let Some(next) = packet.route.pop() else {
            return self.read(*packet);
        };
        match self.copies(next, hops) {
            // Without a serial, duplicates would multiply with every hop.
            1 if !self
                .net
                .reliability
                .is_some_and(|reliability| reliability.has_duplicates) =>
            {
                self.net
                    .send_or_drop(self.effects, self.now, next, Message::Packet(packet));
            }
            copies => {
                let serial = self.next_serial();
                self.send_copies(next, copies, |is_repeated| Message::Copy {
                    serial,
                    packet: packet.clone(),
                    is_repeated,
                });
            }
        }
    }

    /// A neighbour has passed on a search for nodes.
    pub(super) fn search(
        &mut self,
        from: u16,
        to: &Recipients,
        serial: Serial,
        mut packet: Box<Packet>,
    ) {
        packet.back.push(from);
        let is_new = self.is_new(serial);
        let (is_read, is_for_others) = match to {
            Recipients::Listed(nodes) => {
                // Every copy is answered, since answers can get lost. But a job must be placed
                // again only once.
                let may_repeat = !matches!(packet.content, Content::TakeBack { .. });
                let is_read = nodes.contains(&self.node.id) && (is_new || may_repeat);
                (is_read, nodes[..] != [self.node.id])
            }
            Recipients::All => (is_new, true),
        };
        if is_new && is_for_others {
            self.spread(to, serial, &packet);
        }
        if is_read {
            self.read(*packet);
        }
    }

    /// Sends a search to all neighbours but the one that it came from. They share the copies, since
    /// the node may lie behind any of them.
    fn spread(&mut self, to: &Recipients, serial: Serial, packet: &Packet) {
        let from = packet.back.last().copied();
        let hops = packet.back.len() + 1;
        let neighbours = self.node.own.links.len();
        let others = neighbours - usize::from(from.is_some());
        let message = |is_repeated| Message::Search {
            to: Box::new(to.clone()),
            serial,
            packet: Box::new(packet.clone()),
            is_repeated,
        };
        for neighbour in (0..neighbours as u16).filter(|neighbour| Some(*neighbour) != from) {
            self.send_copies(
                neighbour,
                self.copies(neighbour, hops).div_ceil(others),
                message,
            );
        }
    }

    /// How many copies of a packet a neighbour must get, on a route of so many hops. A link that is
    /// busy has no time for more than one.
    fn copies(&self, neighbour: u16, hops: usize) -> usize {
        let neighbour = usize::from(neighbour);
        let loss = self.node.own.links[neighbour].loss;
        if self.net.is_reliable() && loss > 0.0 && self.effects.busy_until(neighbour) <= self.now {
            copies(loss, hops)
        } else {
            1
        }
    }

    fn send_copies(
        &mut self,
        neighbour: u16,
        copies: usize,
        message: impl Fn(ForMetrics<bool>) -> Message,
    ) {
        for copy in 0..copies {
            let message = message(ForMetrics(copy > 0));
            self.net
                .send_or_drop(self.effects, self.now, neighbour, message);
        }
    }

    pub(super) fn next_serial(&mut self) -> Serial {
        self.node.last_serial = self.node.last_serial.wrapping_add(1);
        (self.node.id, self.node.last_serial)
    }

    /// Whether this is the first message with this serial that arrives here.
    pub(super) fn is_new(&mut self, serial: Serial) -> bool {
        // Under the raw transport, searches are rare, and nothing makes the lease fit the network.
        let span = if self.net.is_reliable() {
            self.net.lease
        } else {
            Nanos::MAX
        };
        self.node.seen.insert(self.now, span, serial, ())
    }

    /// A packet has arrived.
    fn read(&mut self, packet: Packet) {
        let Packet {
            from,
            job,
            version,
            content,
            back,
            kind,
            ..
        } = packet;
        let is_renewal = kind.0 == MessageKind::Heartbeat;
        match content {
            Content::Award(award) => self.awarded((from, back), version, *award),
            Content::Accepted(claim) => self.accepted(claim),
            Content::Refused(node) => self.refused(job, version, node),
            Content::Silent(node) => self.missed_confirmation(job, version, node),
            Content::Notice(number, content) => {
                self.post(
                    from,
                    Some(back.clone()),
                    job,
                    version,
                    Content::Noted(number),
                );
                if self.is_new((from, number)) {
                    self.read(Packet {
                        from,
                        job,
                        version,
                        content: *content,
                        route: Route::new(),
                        back,
                        kind,
                    });
                }
            }
            Content::Noted(number) => self.on_noted(number),
            Content::AskTime => self.post(from, Some(back), job, version, Content::Time(self.now)),
            Content::Time(time) => self.told_time(from, job, version, time),
            Content::Reserve(reserve) => self.reserve((from, back), job, version, &reserve),
            Content::Reserved(held, time) => self.reserved((from, back), job, version, held, time),
            Content::Release => self.on_release((from, back), job, version),
            Content::Released { lasted } => self.on_released(from, job, version, lasted),
            Content::RequestLease(request) => {
                let reply = self.on_lease_request((from, version), job, *request);
                let reply = Content::LeaseReply(Box::new(reply));
                let kind = if is_renewal {
                    MessageKind::Heartbeat
                } else {
                    reply.kind()
                };
                self.post_as(kind, from, Some(back), job, version, reply);
            }
            Content::LeaseReply(reply) => self.on_lease_reply((from, back), job, version, *reply),
            Content::ReleaseLease(sent) => self.on_lease_release((from, version), job, sent),
            Content::Done(claim) => self.told_of_end(claim),
            Content::Move => self.must_move(job, version),
            Content::TakeBack { job, is_new } => {
                self.take_back((from, back), &job, version, is_new);
            }
            Content::Origin { is_new } => self.note_origin(job, (from, back), is_new),
            Content::CallForBids(announced, reach) => {
                let id = AuctionId {
                    job,
                    by: from,
                    number: version,
                };
                self.open_for(back, id, announced, reach);
            }
            Content::Bids {
                bids,
                lacks_answers,
            } => self.on_bids(&back, job, version, bids, lacks_answers),
            Content::NoAnswer => self.unanswered(job, version),
        }
    }
}
