//! A scheduler that runs on a node, as in Kubernetes: it hears of nodes late, and can be cut off
//! together with its site.
//!
//! ```text
//! job ──▶ node where it arrives ──report──▶ server that leads ──orders──▶ node that runs the job
//!                                           (chooses the node)  ◀─report──
//! ```
//!
//! - The nodes in `at` are *servers*. They keep the list of all jobs, and one of them leads: see
//!   `server`.
//! - Every node reports to the leader: its attributes, jobs that arrived there, and jobs that
//!   ended. The leader knows a node only from these reports. A node runs what it is told, also while it is cut off, until it hears otherwise.
//! - Messages are routed along *beacons*, which servers send through the whole network. The
//!   neighbour from which a node first hears the latest one is the next hop to that server. So a
//!   route around a broken link is found with the next beacon.
//!
//! Under the reliable transport, nodes report at regular times, and whatever is not acknowledged is
//! retransmitted. Times and their names are those of Kubernetes
//! 1.34: nodes report every 10 s (`nodeStatusUpdateFrequency`), one that is silent for 50 s is not
//! ready (`node-monitor-grace-period`), and after another 300 s its jobs are started elsewhere
//! (`tolerationSeconds` of `node.kubernetes.io/unreachable`).
//!
//! These times hold for any number of silent nodes. In Kubernetes they hold only for the first one
//! of a zone: its node lifecycle controller begins to evict from one node of a zone every 10 s. If
//! at least three nodes and 55% of a zone are silent, but not all, it stops, or slows down to one
//! every 100 s in a zone of more than 50. So it recovers from large outages later than this
//! scheduler, or not at all.

mod server;
mod tracked;

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::event::{MessageKind, Topic};
use huddle_model::job::{Deal, Kind, Place, Scoring, WhenFull};
use huddle_model::parameter::{ParameterKind, ParameterSpec, Parameters, names, whole};
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{Attributes, ContainerId, Demand, FreeCapacity, HeldUnits, Local, NodeNames};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::contract_net::Route;
use crate::job::{JobEvent, JobId, JobProtocol, JobSpec, Tasks};
use crate::protocol::{Effects, Input, Protocol, Timer};
use crate::wire::{AMOUNT, ID, attribute_bytes, kind_bytes, relation_bytes};
use server::{Change, LostNodes, Server};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Shows every node the route to a server. `term` is above 0 if that one leads.
    Beacon {
        /// The position of the server in `at`.
        server: u8,
        /// Rises with each new leader.
        term: u32,
        /// Tells a server's beacons apart.
        number: u64,
    },
    /// Goes to a server.
    Up {
        /// Its position in `at`.
        server: u8,
        /// The route back from the receiver.
        back: Route,
        /// What it says.
        content: Content,
    },
    /// Goes from the leader to a node.
    Down {
        /// The rest of the route.
        route: Route,
        /// What the node must do.
        orders: Orders,
    },
}

/// What servers hear.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Content {
    /// A node says how it is.
    Report(Report),
    /// What the leader knows, for another server.
    Append {
        /// The leader's position in `at`.
        leader: u8,
        /// The term in which it leads.
        term: u32,
        /// The last change that this leads to; 0 if the leader only asks for an answer.
        version: u32,
        /// Whether these are all jobs, and not only those that changed.
        is_complete: bool,
        /// The records that the receiver lacks.
        changes: Vec<Change>,
        /// The nodes that count as lost.
        lost: LostNodes,
        /// Whether this is its last message as leader.
        resigns: bool,
    },
    /// A server has everything up to a version.
    Appended {
        /// That server.
        server: u8,
        /// The term of the leader.
        term: u32,
        /// The last change that it has.
        version: u32,
        /// Whether it answers an `Append` without changes, which the leader sends at regular times.
        is_heartbeat: bool,
    },
    /// A server wants to lead. `last` is the term and the version of the last change that it knows.
    Vote {
        /// That server.
        server: u8,
        /// The term in which it would lead.
        term: u32,
        /// What it knows.
        last: (u32, u32),
    },
    /// A server grants its vote.
    Granted {
        /// That server.
        server: u8,
        /// The term for which the vote counts.
        term: u32,
        /// Whether it has a list of jobs. One that has just lost its disk has none.
        is_informed: bool,
    },
}

/// How a node is.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Report {
    /// The node that reports.
    node: ContainerId,
    /// How often it restarted without memory.
    incarnation: u16,
    /// Rises with each report of this incarnation.
    number: u32,
    /// Why it is sent, for the counts of traffic.
    purpose: MessageKind,
    /// The present attributes of the node.
    attributes: Attributes,
    /// The last orders that it carried out: the term, and their version.
    orders: (u32, u32),
    /// Whether it is about to stop.
    leaves: bool,
    /// What the leader has not acknowledged yet.
    news: Vec<JobUpdate>,
}

/// What became of a job at a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct JobUpdate {
    number: u32,
    job: Arc<JobSpec>,
    status: JobStatus,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum JobStatus {
    Arrived,
    /// It has started for the first time. Only a job with a patience needs to tell.
    Started,
    Ended,
    /// There is insufficient capacity for it here.
    Refused,
    /// It stopped when the node went down, and could start here again.
    Stopped,
}

impl JobStatus {
    /// Whether the job was ordered to run on the node, and does not.
    fn has_left(self) -> bool {
        matches!(self, Self::Ended | Self::Refused | Self::Stopped)
    }
}

/// What a node must run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Orders {
    /// Why they are sent, for the counts of traffic.
    purpose: MessageKind,
    /// The incarnation of the node that they are for. They build on what that one has carried out
    /// and told.
    incarnation: u16,
    /// The number of the last report that the leader had from the node.
    reported: u32,
    term: u32,
    version: u32,
    /// Whether the node must stop all other jobs.
    is_complete: bool,
    /// In ascending order of their ids.
    start: Vec<Assignment>,
    stop: Vec<JobId>,
    /// The number of the last news that the leader has heard from this node.
    heard: u32,
}

/// A job on a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Assignment {
    job: Arc<JobSpec>,
    /// The units that its only task holds.
    held: HeldUnits,
    /// What the node is paid, in a market.
    deal: Option<Arc<Deal>>,
}

/// What the operator of a cluster tells all of its nodes.
pub struct Settings {
    /// The names of all nodes. Only their number affects a run.
    pub names: NodeNames,
    /// The rule by which the leader chooses a node.
    pub scoring: Arc<Scoring>,
    /// The kinds of jobs, to which their relations refer by position.
    pub kinds: Vec<Arc<Kind>>,
    /// What happens to a new job for which no node has free capacity.
    pub when_full: WhenFull,
    /// The jobs that run when the run begins, which the servers have on their disks.
    pub running: Vec<Arc<JobSpec>>,
    /// Whether nodes send heartbeats, and retransmit what is not acknowledged.
    pub is_reliable: bool,
}

/// The scheduler and the nodes that it controls, for one run.
pub struct ControlPlane {
    settings: Settings,
    servers: Vec<ContainerId>,
    times: Times,
}

/// After which time somebody acts.
#[derive(Clone, Copy, Debug)]
struct Times {
    heartbeat: Nanos,
    not_ready: Nanos,
    evict: Nanos,
    takeover: Nanos,
}

/// The state of a node.
#[derive(Clone)]
pub struct Node {
    id: ContainerId,
    attributes: Attributes,
    neighbours: u16,
    incarnation: u16,
    has_started: bool,
    /// Whether it has said that it leaves, so that its jobs may run elsewhere.
    has_left: bool,
    /// The number of the last report in which it said that it leaves; 0 if there was none.
    farewell: u32,
    /// What it has free.
    free_capacity: FreeCapacity,
    /// The jobs that run here.
    running: BTreeMap<JobId, Assignment>,
    news: Vec<JobUpdate>,
    /// Since when it has waited for the leader to acknowledge any news.
    unanswered_since: Nanos,
    /// The number of the last news.
    told: u32,
    /// The number of the last report.
    reported: u32,
    /// For each server, the next hop, and the number of the last beacon.
    routes: Vec<(Option<u16>, u64)>,
    /// The highest term that it has heard of, and who leads in it.
    term: u32,
    leader: Option<u8>,
    orders: (u32, u32),
    /// When the next regular report is due.
    heartbeat_at: Nanos,
    /// When it reports again because of unacknowledged news, and how often it has.
    retransmissions: (Nanos, u32),
    server: Option<Box<Server>>,
}

/// What a timer is for.
#[derive(Clone, Copy)]
enum Alarm {
    Heartbeat,
    /// News may not have been heard.
    Retransmit,
    /// The server monitors nodes and other servers.
    Watch,
    /// Jobs that are too expensive may get another try.
    LastChance,
    /// The patience of a waiting job may have ended.
    Patience,
}

impl From<Alarm> for Timer {
    fn from(alarm: Alarm) -> Self {
        Self(alarm as u32)
    }
}

impl From<Timer> for Alarm {
    fn from(Timer(bits): Timer) -> Self {
        match bits {
            0 => Self::Heartbeat,
            1 => Self::Retransmit,
            2 => Self::Watch,
            3 => Self::LastChance,
            _ => Self::Patience,
        }
    }
}

const AT: &str = "at";
const HEARTBEAT: &str = "heartbeat";
const NOT_READY_AFTER: &str = "not_ready_after";
const EVICT_AFTER: &str = "evict_after";
const TAKEOVER_AFTER: &str = "takeover_after";

/// The first pause before news is retransmitted. It doubles up to the time between two heartbeats.
const RETRANSMIT_AFTER: Nanos = SECOND;

/// Each report has all updates that are not acknowledged. With more than these, a node reports less
/// often while it gets no answer.
const FEW_UPDATES: usize = 64;

/// Each incarnation of a server has so many numbers for its beacons.
const BEACONS: u64 = 1 << 32;

/// A route has at most so many hops more than there are nodes. Beacons that change could otherwise
/// send a message round in circles.
const SPARE_HOPS: usize = 255;

impl Times {
    fn patience(self) -> Nanos {
        self.heartbeat + self.not_ready + self.evict + self.takeover + 2 * server::MONITOR
    }

    fn of(parameters: &Parameters) -> Self {
        let seconds = |name, default| whole(parameters, name, default) * SECOND;
        Self {
            heartbeat: seconds(HEARTBEAT, 10),
            not_ready: seconds(NOT_READY_AFTER, 50),
            evict: seconds(EVICT_AFTER, 300),
            takeover: seconds(TAKEOVER_AFTER, 15),
        }
    }
}

impl ControlPlane {
    /// The parameters of `central` that are about a scheduler on a node.
    pub fn parameters() -> Vec<ParameterSpec> {
        let seconds = |name, summary, default: i64| {
            ParameterSpec::new(name, ParameterKind::Seconds, summary).or(default)
        };
        let at = "the node on which the scheduler runs, or up to seven, of which one leads; by \
                  default it sees everything at once";
        vec![
            ParameterSpec::new(AT, ParameterKind::ContainerNodes(7), at),
            seconds(
                HEARTBEAT,
                "with `at`: the time between two reports of a node to the scheduler",
                10,
            ),
            seconds(
                NOT_READY_AFTER,
                "with `at`: a node that is silent for this long gets no more jobs",
                50,
            ),
            seconds(
                EVICT_AFTER,
                "with `at`: after this further time, its jobs are started elsewhere, however \
                 many nodes are silent; Kubernetes also limits the rate of evictions",
                300,
            ),
            seconds(
                TAKEOVER_AFTER,
                "with `at`: a leader that is silent for this long is replaced",
                15,
            ),
        ]
    }

    /// Whether nodes report more often than the scheduler gives them up.
    pub fn hears_in_time(parameters: &Parameters) -> bool {
        let times = Times::of(parameters);
        times.heartbeat < times.not_ready
    }

    /// The name of a time among these parameters that only a scheduler on a node has, such as
    /// `heartbeat`.
    pub fn given_time(parameters: &Parameters) -> Option<&'static str> {
        [HEARTBEAT, NOT_READY_AFTER, EVICT_AFTER, TAKEOVER_AFTER]
            .into_iter()
            .find(|name| parameters.contains_key(*name))
    }

    /// Whether these parameters put the scheduler on a node.
    pub fn is_selected(parameters: &Parameters) -> bool {
        parameters.contains_key(AT)
    }

    /// The nodes that these parameters name as servers.
    pub fn servers(parameters: &Parameters, nodes: &NodeNames) -> Vec<ContainerId> {
        names(parameters, AT)
            .filter_map(|name| nodes.find(name))
            .collect()
    }

    /// The longest time until the jobs of a node that is lost are started elsewhere.
    pub fn patience(parameters: &Parameters) -> Nanos {
        Times::of(parameters).patience()
    }

    /// A scheduler on the nodes that `parameters` name.
    pub fn new(settings: Settings, parameters: &Parameters) -> Self {
        Self {
            servers: Self::servers(parameters, &settings.names),
            times: Times::of(parameters),
            settings,
        }
    }

    /// What a node with these attributes has free when nothing runs.
    fn capacity(&self, attributes: &Attributes) -> FreeCapacity {
        Scoring::capacity(self.settings.scoring.resources(), attributes.as_ref())
    }

    /// The size of a job's demands, conditions, worth and patience on the wire.
    fn job_bytes(&self, job: &JobSpec) -> usize {
        let relations = job.kind.relations.iter();
        let relations: usize = relations.map(|it| relation_bytes(it.kinds.len())).sum();
        let has_worth = job.worth.is_some() && self.settings.scoring.needs_worth();
        ID + kind_bytes(&job.kind)
            + relations
            + usize::from(has_worth) * AMOUNT
            + self.settings.scoring.bytes_of_facts()
            + job.start_by.map_or(0, |_| size_of::<Nanos>())
    }
}

impl Protocol for ControlPlane {
    type Agent = Node;
    type Message = Message;

    fn agent(&self, local: &Local, incarnation: u16) -> Node {
        Node {
            id: local.id,
            attributes: local.attributes.clone(),
            neighbours: local.links.len() as u16,
            incarnation,
            has_started: false,
            has_left: false,
            farewell: 0,
            free_capacity: self.capacity(&local.attributes),
            running: BTreeMap::new(),
            news: Vec::new(),
            unanswered_since: 0,
            told: 0,
            reported: 0,
            routes: vec![(None, 0); self.servers.len()],
            term: 0,
            leader: None,
            orders: (0, 0),
            heartbeat_at: 0,
            retransmissions: (0, 0),
            server: None,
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
        match input {
            Input::Start => step.start(),
            Input::Resumed => step.resume(),
            Input::Leaving => step.leave(),
            Input::Submit(job) => step.submit(job),
            Input::TaskEnded { job, .. } => step.finish(job),
            Input::AttributesChanged(attributes) => step.adapt(attributes),
            Input::Timer(timer) => match timer.into() {
                Alarm::Heartbeat => step.heartbeat_tick(),
                Alarm::Retransmit => step.retransmit(),
                Alarm::Watch => step.watch(),
                Alarm::LastChance => step.give_last_chance(),
                Alarm::Patience => step.on_end_of_patience(),
            },
            Input::Message { neighbour, message } => step.receive(neighbour as u16, message),
            // It has a failure detector of its own, and takes no jobs that can be withdrawn.
            _ => {}
        }
    }

    fn wire_bytes(&self, message: &Message) -> u32 {
        const HEADER: usize = 12;
        let bytes = match message {
            Message::Beacon { .. } => 9,
            Message::Up { back, content, .. } => {
                let content = match content {
                    Content::Report(report) => {
                        let news = |news: &JobUpdate| {
                            9 + if news.status == JobStatus::Arrived {
                                self.job_bytes(&news.job)
                            } else {
                                0
                            }
                        };
                        16 + attribute_bytes(&report.attributes)
                            + report.news.iter().map(news).sum::<usize>()
                    }
                    Content::Append { changes, lost, .. } => {
                        let changes = changes.iter().map(|change| change.wire_bytes(self));
                        10 + changes.sum::<usize>() + lost.len() * 8
                    }
                    Content::Appended { .. } | Content::Granted { .. } => 9,
                    Content::Vote { .. } => 13,
                };
                HEADER + back.len() * 2 + content
            }
            Message::Down { route, orders } => {
                let start = orders.start.iter().map(|it| {
                    4 + it.held.len() * 3
                        + it.deal.as_ref().map_or(0, |_| AMOUNT)
                        + self.job_bytes(&it.job)
                });
                HEADER + route.len() * 2 + 19 + start.sum::<usize>() + orders.stop.len() * 4
            }
        };
        bytes as u32
    }

    fn summarise(&self, message: &Message) -> String {
        let name = |server: u8| self.settings.names.of(self.servers[usize::from(server)]);
        match message {
            Message::Beacon {
                server, term: 0, ..
            } => format!("the route to {}", name(*server)),
            Message::Beacon { server, .. } => {
                format!("the route to {}, which leads", name(*server))
            }
            Message::Up { content, .. } => match content {
                Content::Report(Report { node, news, .. }) => {
                    format!(
                        "{} is up, {} news",
                        self.settings.names.of(*node),
                        news.len()
                    )
                }
                Content::Append { resigns: true, .. } => "the leader resigns".to_owned(),
                Content::Append { changes, .. } => format!("{} jobs changed", changes.len()),
                Content::Appended { server, .. } => format!("{} knows that", name(*server)),
                Content::Vote { server, .. } => format!("may {} lead?", name(*server)),
                Content::Granted { .. } => "yes, lead".to_owned(),
            },
            Message::Down { orders, .. } => {
                format!(
                    "start {} jobs, stop {}",
                    orders.start.len(),
                    orders.stop.len()
                )
            }
        }
    }

    fn topic(&self, message: &Message) -> Topic {
        let (kind, about) = match message {
            Message::Beacon { .. } => (MessageKind::Heartbeat, None),
            Message::Up { content, .. } => match content {
                Content::Report(report) => {
                    let jobs = report.news.iter().map(|news| news.job.id);
                    (report.purpose, jobs.exactly_one().ok())
                }
                Content::Append {
                    changes,
                    resigns: false,
                    ..
                } if changes.is_empty() => (MessageKind::Heartbeat, None),
                Content::Appended {
                    is_heartbeat: true, ..
                } => (MessageKind::Heartbeat, None),
                Content::Appended { .. } => (MessageKind::Acknowledgement, None),
                Content::Append { .. } | Content::Vote { .. } | Content::Granted { .. } => {
                    (MessageKind::Replicate, None)
                }
            },
            Message::Down { orders, .. } => {
                let started = orders.start.iter().map(|it| it.job.id);
                let jobs = started.chain(orders.stop.iter().copied());
                (orders.purpose, jobs.exactly_one().ok())
            }
        };
        if self.settings.is_reliable {
            return Topic { kind, about };
        }
        // Under the raw transport nothing is repeated, so every message is needed to place jobs.
        let kind = match message {
            Message::Beacon { .. } => MessageKind::Announce,
            Message::Up {
                content: Content::Report(_),
                ..
            } => MessageKind::Report,
            Message::Up { .. } => MessageKind::Replicate,
            Message::Down { .. } => MessageKind::Orders,
        };
        Topic { kind, about }
    }
}

impl JobProtocol for ControlPlane {
    fn has_own_transport(&self) -> bool {
        true
    }

    /// An entry holds a job until a quorum of servers knows it.
    fn hands_over_safely(&self) -> bool {
        true
    }

    fn lease(&self) -> Nanos {
        self.times.patience()
    }
}

/// What the only task of a job needs.
fn demand(job: &JobSpec) -> &Demand {
    &job.kind.demands[0]
}

/// [`FreeCapacity::refill`] with jobs and what they hold.
fn refill<'j>(
    free_capacity: &mut FreeCapacity,
    jobs: impl Iterator<Item = (&'j JobSpec, &'j HeldUnits)>,
) -> Vec<JobId> {
    free_capacity.refill(jobs.map(|(job, held)| {
        (
            job.id,
            job.kind.priority,
            std::iter::once((demand(job), held)),
        )
    }))
}

/// One step of a node.
struct Step<'s, E> {
    net: &'s ControlPlane,
    node: &'s mut Node,
    now: Nanos,
    effects: &'s mut E,
}

impl<E: Effects<Message>> Step<'_, E> {
    fn set(&mut self, at: Nanos, alarm: Alarm) {
        self.effects
            .wake_after(at.saturating_sub(self.now), alarm.into());
    }

    fn start(&mut self) {
        if std::mem::replace(&mut self.node.has_started, true) {
            return;
        }
        self.open_server();
        if self.net.settings.is_reliable {
            // Nodes do not all report at once.
            let phase = self.net.times.heartbeat / 64 * (u64::from(self.node.id.0) % 64);
            self.set(self.now + phase, Alarm::Heartbeat);
        }
    }

    /// Goes on after a pause. What ran here has stopped, and may run elsewhere. Like a kubelet, the
    /// node starts only what the leader then tells it.
    fn resume(&mut self) {
        // The leader may not have heard that it left.
        let status = if std::mem::take(&mut self.node.has_left) {
            JobStatus::Refused
        } else {
            JobStatus::Stopped
        };
        let running = self.node.running.keys().copied().collect_vec();
        let stopped = running
            .into_iter()
            .filter_map(|job| self.stop(job))
            .collect_vec();
        self.reopen_server();
        for job in stopped {
            self.tell_leader(job, status);
        }
        if self.net.settings.is_reliable {
            self.set(self.now, Alarm::Heartbeat);
        }
    }

    /// Says goodbye, so that the leader places its jobs elsewhere at once.
    fn leave(&mut self) {
        self.node.has_left = true;
        self.report(MessageKind::Report);
        self.node.farewell = self.node.reported;
        self.resign();
    }

    fn submit(&mut self, job: Arc<JobSpec>) {
        match &job.running {
            None => {
                self.effects.report(job.id, JobEvent::Pending);
                self.tell_leader(job, JobStatus::Arrived);
            }
            Some(running) if running.place.node == self.node.id => {
                let held = running.place.held.clone();
                self.node.free_capacity.take_held(demand(&job), &held);
                self.node.running.insert(
                    job.id,
                    Assignment {
                        job,
                        held,
                        deal: None,
                    },
                );
            }
            // It runs elsewhere, and the servers know that.
            Some(_) => {}
        }
    }

    /// A job is not lost as long as some node holds it: its entry until a leader acknowledges it,
    /// and every server that knows it.
    fn tell_whether_held(&mut self, job: JobId) {
        let is_listed = self
            .node
            .server
            .as_ref()
            .is_some_and(|server| server.holds(job));
        let is_held = is_listed
            || self
                .node
                .news
                .iter()
                .any(|it| it.job.id == job && it.status == JobStatus::Arrived);
        self.effects.report(
            job,
            if is_held {
                JobEvent::Pending
            } else {
                JobEvent::Relinquished
            },
        );
    }

    fn heartbeat_tick(&mut self) {
        if self.now >= self.node.heartbeat_at {
            self.node.heartbeat_at = self.now + self.net.times.heartbeat;
            self.set(self.node.heartbeat_at, Alarm::Heartbeat);
            self.send_beacon();
            self.report(MessageKind::Heartbeat);
        }
    }

    fn tell_leader(&mut self, job: Arc<JobSpec>, status: JobStatus) {
        self.note(job, status);
        let will_retransmit = self.node.retransmissions.0 > self.now;
        if !(will_retransmit && self.has_backlog(RETRANSMIT_AFTER)) {
            self.report(MessageKind::Report);
        }
    }

    /// Keeps news for the next report.
    fn note(&mut self, job: Arc<JobSpec>, status: JobStatus) {
        if self.node.news.is_empty() {
            self.node.unanswered_since = self.now;
        }
        self.node.told += 1;
        self.node.news.push(JobUpdate {
            number: self.node.told,
            job,
            status,
        });
        self.node.retransmissions.1 = 0;
    }

    /// Whether it has many updates, and the leader has acknowledged none for this long.
    fn has_backlog(&self, time: Nanos) -> bool {
        self.node.news.len() > FEW_UPDATES
            && self.now >= self.node.unanswered_since.saturating_add(time)
    }

    /// Whether it puts off its reports until the next beacon of the leader. Otherwise traffic would
    /// grow with the square of an outage.
    fn is_cut_off(&self) -> bool {
        self.net.settings.is_reliable && self.has_backlog(self.net.times.not_ready)
    }

    fn retransmit(&mut self) {
        if self.node.retransmissions.0 <= self.now && !self.node.news.is_empty() {
            self.report(MessageKind::Retransmission);
        }
    }

    fn report(&mut self, purpose: MessageKind) {
        self.node.reported += 1;
        let is_put_off = !self.node.has_left && self.is_cut_off();
        if let Some(leader) = self.node.leader.filter(|_| !is_put_off) {
            let report = Report {
                node: self.node.id,
                incarnation: self.node.incarnation,
                number: self.node.reported,
                purpose,
                attributes: self.node.attributes.clone(),
                orders: self.node.orders,
                leaves: self.node.has_left,
                news: self.node.news.clone(),
            };
            self.post(leader, Route::new(), Content::Report(report));
        }
        let (at, times) = self.node.retransmissions;
        if self.net.settings.is_reliable && !self.node.news.is_empty() && at <= self.now {
            let pause = (RETRANSMIT_AFTER << times.min(10)).min(self.net.times.heartbeat);
            self.node.retransmissions = (self.now + pause, times + u32::from(!is_put_off));
            self.set(self.now + pause, Alarm::Retransmit);
        }
    }

    /// Sends something to a server.
    fn post(&mut self, server: u8, back: Route, content: Content) {
        if self.net.servers[usize::from(server)] == self.node.id {
            return self.read(back, content);
        }
        if let (Some(next), _) = self.node.routes[usize::from(server)]
            && back.len() < self.net.settings.names.len() + SPARE_HOPS
        {
            self.effects.send(
                next.into(),
                Message::Up {
                    server,
                    back,
                    content,
                },
            );
        }
    }

    fn receive(&mut self, from: u16, message: Message) {
        match message {
            Message::Beacon {
                server,
                term,
                number,
            } => self.see(from, (server, term, number)),
            Message::Up {
                server,
                mut back,
                content,
            } => {
                back.push(from);
                self.post(server, back, content);
            }
            Message::Down { mut route, orders } => match route.pop() {
                Some(next) => self
                    .effects
                    .send(next.into(), Message::Down { route, orders }),
                None => self.carry_out(orders),
            },
        }
    }

    /// A beacon shows the route to a server, and who leads.
    fn see(&mut self, from: u16, (server, term, number): (u8, u32, u64)) {
        let route = &mut self.node.routes[usize::from(server)];
        if number <= route.1 || self.net.servers[usize::from(server)] == self.node.id {
            return;
        }
        let is_first = route.0.is_none();
        let has_restarted = number / BEACONS > route.1 / BEACONS;
        *route = (Some(from), number);
        self.spread_beacon(Some(from), (server, term, number));
        if has_restarted {
            self.welcome(server);
        } else if is_first {
            self.meet(server.into());
        }
    }

    /// Tells all neighbours of a beacon, but the one that it came from.
    fn spread_beacon(&mut self, from: Option<u16>, (server, term, number): (u8, u32, u64)) {
        for neighbour in (0..self.node.neighbours).filter(|neighbour| Some(*neighbour) != from) {
            self.effects.send(
                neighbour.into(),
                Message::Beacon {
                    server,
                    term,
                    number,
                },
            );
        }
        self.follow(server, term);
    }

    fn follow(&mut self, server: u8, term: u32) {
        let is_back =
            self.node.leader == Some(server) && term == self.node.term && self.is_cut_off();
        if term > self.node.term || is_back {
            self.node.term = term;
            self.node.leader = Some(server);
            self.node.unanswered_since = self.now;
            self.report(MessageKind::Report);
        } else if self.node.leader == Some(server) && term < self.node.term {
            self.node.leader = None;
        }
    }

    /// Runs what the leader wants.
    fn carry_out(&mut self, orders: Orders) {
        let Orders {
            purpose: _,
            incarnation,
            reported,
            term,
            version,
            is_complete,
            start,
            stop,
            heard,
        } = orders;
        let is_outdated = (term, version) < self.node.orders || term < self.node.term;
        // When the leader hears that a node leaves, it places the jobs of its earlier orders
        // elsewhere.
        let is_from_before_leaving = reported < self.node.farewell;
        if is_outdated || is_from_before_leaving || incarnation != self.node.incarnation {
            return;
        }
        let known: Vec<_> = self
            .node
            .news
            .extract_if(.., |news| news.number <= heard)
            .collect();
        if !known.is_empty() {
            self.node.unanswered_since = self.now;
        }
        for news in known
            .iter()
            .filter(|news| news.status == JobStatus::Arrived)
        {
            self.tell_whether_held(news.job.id);
        }
        let is_new = (term, version) > self.node.orders;
        self.node.orders = (term, version);
        let is_selected = |job: &JobId| start.binary_search_by_key(job, |it| it.job.id).is_ok();
        let others = self
            .node
            .running
            .keys()
            .copied()
            .filter(|job| is_complete && !is_selected(job));
        // The leader may have evicted a job while it did not hear this node, and then have given it
        // other units here.
        let has_moved = |ordered: &&Assignment| {
            let present = self.node.running.get(&ordered.job.id);
            is_new && present.is_some_and(|present| present.held != ordered.held)
        };
        let moved = start.iter().filter(has_moved).map(|it| it.job.id);
        for job in others.chain(stop).chain(moved).collect::<Vec<_>>() {
            self.stop(job);
        }
        // A late copy of the last orders may still list a job whose end the leader has
        // acknowledged.
        for assignment in start.into_iter().filter(|_| is_new) {
            let job = assignment.job.id;
            let has_ended = self
                .node
                .news
                .iter()
                .any(|news| news.job.id == job && news.status.has_left());
            if !has_ended && !self.node.running.contains_key(&job) {
                self.begin(assignment);
            }
        }
        if is_new {
            self.report(MessageKind::Acknowledgement);
        }
    }

    /// Whether the present attributes of this node allow a job. They may have changed since the
    /// last report that the leader has.
    fn admits(&self, job: &JobSpec) -> bool {
        let has_run_here = job
            .running
            .as_ref()
            .is_some_and(|running| running.place.node == self.node.id);
        has_run_here
            || job
                .kind
                .may_run(self.node.id, self.node.attributes.as_ref(), 0)
    }

    fn begin(&mut self, mut assignment: Assignment) {
        let Assignment { job, held, deal } = &assignment;
        if job.is_abandoned(self.now) {
            return self.tell_leader(assignment.job, JobStatus::Refused);
        }
        if !self.admits(job)
            || !self
                .node
                .free_capacity
                .keep(std::iter::once((demand(job), held)))
        {
            self.effects.report(job.id, JobEvent::Denied);
            return self.tell_leader(assignment.job, JobStatus::Refused);
        }
        let place = Place {
            node: self.node.id,
            held: held.clone(),
        };
        self.effects.report(job.id, JobEvent::Reserved(tasks(held)));
        if let Some(deal) = deal {
            self.effects
                .report(job.id, JobEvent::Deal(Arc::clone(deal)));
        }
        self.effects.report(job.id, JobEvent::Started(vec![place]));
        self.effects.start_task(job.id, 0);
        if job.start_by.is_some() {
            assignment.job = job.after_start();
            // The acknowledgement of these orders takes the news along.
            self.note(Arc::clone(&assignment.job), JobStatus::Started);
        }
        self.node.running.insert(assignment.job.id, assignment);
    }

    /// Stops a job and releases its capacity. Returns the job if it ran here.
    fn stop(&mut self, job: JobId) -> Option<Arc<JobSpec>> {
        let Assignment { job, held, .. } = self.node.running.remove(&job)?;
        self.effects.stop_task(job.id, 0);
        self.node.free_capacity.release(demand(&job), &held);
        self.effects
            .report(job.id, JobEvent::Released(tasks(&held)));
        Some(job)
    }

    fn finish(&mut self, job: JobId) {
        self.effects.report(job, JobEvent::Finished);
        if let Some(job) = self.stop(job) {
            self.tell_leader(job, JobStatus::Ended);
        }
    }

    /// The node has other attributes from now on. Jobs for which it has become too small must go.
    fn adapt(&mut self, attributes: Attributes) {
        let mut free_capacity = self.net.capacity(&attributes);
        self.node.attributes = attributes;
        let running = self.node.running.values().map(|it| (&*it.job, &it.held));
        // If the leader is on this node, its orders come at once. So the leader must hear of all
        // these jobs in one report.
        for job in refill(&mut free_capacity, running) {
            if let Some(job) = self.stop(job) {
                self.note(job, JobStatus::Refused);
            }
        }
        self.node.free_capacity = free_capacity;
        self.report(MessageKind::Report);
    }
}

/// What the only task of a job holds.
fn tasks(held: &HeldUnits) -> Tasks {
    std::iter::once((0, held.clone())).collect()
}
