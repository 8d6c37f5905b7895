//! What nodes do with events and faults, in simulated time and in live runs alike.
//!
//! ```text
//! event, fault ──▶ Nodes ──▶ Protocol::step ──▶ NodeEffects ──┬─▶ scheduled events
//!                                                             ╰─▶ Report: traffic, views, jobs
//! ```
//!
//! A runtime only has to bring every scheduled event back to its node at the right time. The
//! virtual runtime puts it into a queue, and the live runtime into the mailbox of an actor.

mod driven;
mod inbox;
mod jobs;
mod links;
mod radio;
mod tasks;
mod world;

use huddle_problem::event::{Event, EventKind, MessageKind, Topic};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::{Nanos, Transport};
use huddle_protocol::{Effects, Input, JobEvent, JobId, Protocol, Serializable, Signal, Timer};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

pub use self::driven::Driven;
use self::inbox::Inbox;
use self::jobs::NodeJobs;
pub use self::jobs::NumberedClient;
pub use self::links::sending_time;
use self::links::{Arrival, Envelope, Links};
use crate::client::ClientInput;
use crate::environment::Environment;
use crate::jobs::{Dated, Entry};
use crate::quiescence::{Activity, LongTimer};
use crate::schedule::{self, StepKind};
use crate::tracker::ViewChange;
use crate::traffic::Traffic;
use huddle_problem::faults::{NodeStep, Step};

/// The order of events: by time, receiver, sender, and the sender's own number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Key {
    pub at: Nanos,
    pub receiver: ContainerId,
    /// The receiver itself for timers and starts.
    pub sender: ContainerId,
    /// Number among the events from this sender to this receiver. In a run with a world, a message
    /// has the number of its transmission, which rises in the same order.
    pub number: u32,
    /// The [slot](Environment::slots) of the receiver, which tells its shard and its place there.
    pub slot: u32,
}

impl Key {
    /// No event of a moment comes before this.
    pub fn first_at(at: Nanos) -> Self {
        Self {
            at,
            receiver: ContainerId(0),
            sender: ContainerId(0),
            number: 0,
            slot: 0,
        }
    }

    /// Every event of a moment comes before this.
    pub fn last_at(at: Nanos) -> Self {
        let last = ContainerId(u32::MAX);
        Self {
            at,
            receiver: last,
            sender: last,
            number: u32::MAX,
            slot: u32::MAX,
        }
    }

    /// The number of the transmission, if this is the key of a message.
    fn transmission(self, environment: &Environment) -> Option<u32> {
        environment.world.is_some().then_some(self.number)
    }

    /// The first event that the node in this slot causes itself.
    pub fn own(at: Nanos, node: ContainerId, slot: u32) -> Self {
        Self {
            at,
            receiver: node,
            sender: node,
            number: 0,
            slot,
        }
    }
}

/// Something that is going to happen at a node.
#[derive(Debug, Serialize, Deserialize)]
pub struct Scheduled<M> {
    pub key: Key,
    pub event: Pending<M>,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Pending<M> {
    Start,
    /// A timer, and the incarnation of the node that set it.
    Timer(Timer, u16),
    /// A task of the node ends, unless it has been stopped.
    TaskEnd,
    /// The timer of the client at this position among those of the node.
    Client(u32),
    /// The node has processed its message with this number.
    Processed(u64),
    Delivery {
        /// Position of the sender among the receiver's neighbours.
        neighbour: u32,
        /// Length of the causal chain that ends with this message.
        hops: u32,
        message: M,
    },
    /// A message would arrive now, but it was lost on its way.
    Loss {
        topic: Topic,
        bytes: u32,
    },
    /// The world changes, or has a percept for the node.
    World,
}

impl<M> Pending<M> {
    /// Whether this is a start or a timer that a run must wait for.
    #[inline]
    fn is_awaited(&self) -> bool {
        match self {
            Self::Start => true,
            Self::Timer(timer, _) => *timer != Timer::HEARTBEAT,
            _ => false,
        }
    }
}

/// What has happened at some nodes since their last report.
#[derive(Default, Serialize, Deserialize)]
pub struct Report {
    /// The time of the last event or fault.
    pub latest: Nanos,
    /// Number of events, including timers and starts.
    pub events: u64,
    pub traffic: Traffic,
    pub activity: Activity,
    /// The most by which the number of messages in flight had risen when one was sent.
    pub peak: Option<i64>,
    pub changes: Vec<(Nanos, ContainerId, ViewChange)>,
    /// For the log of a run of jobs, which has only one process.
    #[serde(skip)]
    pub jobs: Vec<Dated>,
    /// See [`Environment::reports_timers`].
    #[serde(skip)]
    pub long_timers: Vec<LongTimer>,
    /// Whether an event that was scheduled earlier has become [void](Nodes::is_void).
    #[serde(skip)]
    pub has_voided_events: bool,
    /// For observers. Other processes hear of them when the run is over.
    #[serde(skip)]
    pub notes: Vec<Event>,
    /// See [`Environment::reports_steps`].
    #[serde(skip)]
    pub steps: Vec<schedule::Step>,
    /// The first agent that could not go on: where, when and why.
    #[serde(skip)]
    pub failure: Option<((ContainerId, Nanos), String)>,
}

impl Report {
    /// Adds the report of other nodes about the same time. Peaks cannot be added.
    pub fn merge(mut self, other: Self) -> Self {
        self.latest = self.latest.max(other.latest);
        self.events += other.events;
        self.activity.add(&other.activity, &self.traffic);
        self.traffic.add(&other.traffic);
        self.changes.extend(other.changes);
        self.jobs.extend(other.jobs);
        self.notes.extend(other.notes);
        self
    }

    /// Notes a step that is more than a heartbeat.
    #[inline]
    fn mark_step(&mut self, at: Nanos) {
        self.activity.last_step = self.activity.last_step.max(at);
    }

    /// The same, if a message that is sent, delivered or lost is more than a heartbeat.
    #[inline]
    fn mark_message(&mut self, at: Nanos, kind: MessageKind) {
        if kind != MessageKind::Heartbeat {
            self.mark_step(at);
        }
    }

    /// Notes a step that has changed a job or a node.
    fn mark_change(&mut self, at: Nanos) {
        self.mark_step(at);
        self.activity.last_change = Some((at, self.traffic));
    }

    /// Adds an entry about the receiver of an event to the log of jobs.
    fn log(&mut self, key: Key, entry: Entry) {
        self.jobs.push((key.at, key.receiver, entry));
    }

    #[inline]
    fn note(&mut self, environment: &Environment, at: Nanos, node: ContainerId, kind: EventKind) {
        if environment.observes(node)
            || kind
                .other_end()
                .is_some_and(|other| environment.observes(other))
        {
            self.notes.push(Event { at, node, kind });
        }
    }
}

/// Some nodes, with their agents and outgoing links.
#[derive(Serialize, Deserialize)]
#[serde(bound = "S::Agent: Serializable")]
pub struct Nodes<S: Protocol> {
    /// The [slot](Environment::slots) of the first.
    first: u32,
    nodes: Vec<(S::Agent, NodeState)>,
    links: Links,
    /// Empty unless nodes take time to process messages.
    inboxes: Vec<Inbox<Scheduled<S::Message>>>,
    /// Timers that expired while their node was down.
    stashed: FxHashMap<ContainerId, Vec<Timer>>,
    /// The tasks and clients of each node. Empty in the run of a request.
    #[serde(skip)]
    jobs: Vec<NodeJobs>,
    /// What the nodes have scheduled. The runtime takes it after every call.
    #[serde(skip)]
    pub scheduled: Vec<Scheduled<S::Message>>,
    #[serde(skip)]
    pub report: Report,
}

/// What a runtime knows about a node, besides its agent.
#[derive(Default, Serialize, Deserialize)]
struct NodeState {
    /// The position of its first link among the [`Links`].
    first_link: u32,
    /// Longest causal chain that has reached the node.
    hops: u32,
    /// Number of events that the node has scheduled for itself.
    own_events: u32,
    /// The timers of this incarnation that a run waits for, unless the node is down.
    awaited_timers: u32,
    /// How often the node has restarted without memory.
    incarnation: u16,
    is_down: bool,
}

impl NodeState {
    /// Notes an event that the node schedules for itself. Returns whether the run now waits for it.
    #[inline]
    fn begin_wait<M>(&mut self, event: &Pending<M>) -> bool {
        match event {
            Pending::Timer(..) if event.is_awaited() => {
                self.awaited_timers += 1;
                !self.is_down
            }
            _ => event.is_awaited(),
        }
    }

    /// Notes that such an event is due. Returns whether the run was waiting for it.
    #[inline]
    fn end_wait<M>(&mut self, event: &Pending<M>) -> bool {
        match event {
            Pending::Timer(_, incarnation) if *incarnation != self.incarnation => false,
            Pending::Timer(..) if event.is_awaited() => {
                self.awaited_timers -= 1;
                !self.is_down
            }
            _ => event.is_awaited(),
        }
    }

    /// The key of the next event that the node causes itself.
    fn next_key(&mut self, at: Nanos, node: ContainerId, slot: u32) -> Key {
        self.own_events += 1;
        Key {
            number: self.own_events - 1,
            ..Key::own(at, node, slot)
        }
    }
}

impl<S: Protocol> Default for Nodes<S> {
    fn default() -> Self {
        Self {
            first: 0,
            nodes: Vec::new(),
            links: Links::default(),
            inboxes: Vec::new(),
            stashed: FxHashMap::default(),
            jobs: Vec::new(),
            scheduled: Vec::new(),
            report: Report::default(),
        }
    }
}

impl<S: Protocol> Nodes<S> {
    /// These nodes, before they start. There is at least one, and their [slots](Environment::slots)
    /// are consecutive.
    pub fn new(protocol: &S, environment: &Environment, nodes: &[ContainerId]) -> Self {
        let mut links = 0;
        let node = |&node| {
            let state = NodeState {
                first_link: links,
                is_down: environment.is_absent(node),
                ..NodeState::default()
            };
            links += environment.container().links(node).len() as u32;
            (protocol.agent(&environment.first_local(node), 0), state)
        };
        let inboxes = if environment.plan.network.has_processing() {
            nodes.len()
        } else {
            0
        };
        Self {
            first: environment.slots.of(nodes[0]),
            nodes: nodes.iter().map(node).collect(),
            links: Links::new(environment, nodes, links as usize),
            inboxes: (0..inboxes).map(|_| Inbox::new()).collect(),
            ..Self::default()
        }
    }

    /// Where the node in a slot is in the lists.
    fn index(&self, slot: u32) -> usize {
        (slot - self.first) as usize
    }

    /// The agent in a [slot](Environment::slots).
    pub fn agent(&self, slot: u32) -> &S::Agent {
        &self.nodes[self.index(slot)].0
    }

    pub fn agents(&self) -> impl Iterator<Item = &S::Agent> {
        self.nodes.iter().map(|(agent, _)| agent)
    }

    /// The messages that have arrived and are not processed yet, by node and in order.
    pub fn received(&self) -> impl Iterator<Item = &Scheduled<S::Message>> {
        self.inboxes.iter().flat_map(Inbox::iter)
    }

    /// How long the busiest link or node needs for the messages that wait for it. A world watches
    /// the queues of links by itself.
    pub fn backlog(&self, environment: &Environment, now: Nanos) -> Nanos {
        let waiting = self
            .inboxes
            .iter()
            .map(|inbox| inbox.iter().count())
            .max()
            .unwrap_or(0);
        let processing = waiting as f64 * environment.plan.network.processing.mean();
        let sending = match environment.world {
            Some(_) => 0,
            None => self.links.all_free_at().saturating_sub(now),
        };
        sending.max(processing as Nanos)
    }

    /// Schedules an event that the receiver of this key causes itself, at the time of the key.
    pub fn schedule(
        &mut self,
        Key {
            at, receiver, slot, ..
        }: Key,
        event: Pending<S::Message>,
    ) {
        let index = self.index(slot);
        let state = &mut self.nodes[index].1;
        let key = state.next_key(at, receiver, slot);
        self.report.activity.timers += i64::from(state.begin_wait(&event));
        self.scheduled.push(Scheduled { key, event });
    }

    /// Handles an event. A node that takes time to process messages answers once it has processed
    /// one, unless it went down before.
    pub fn handle(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        scheduled: Scheduled<S::Message>,
    ) {
        let key @ Key { at: now, .. } = scheduled.key;
        if environment.world.is_some() && !self.perceive(protocol, environment, key) {
            return;
        }
        self.report.latest = self.report.latest.max(now);
        self.report.events += 1;
        let index = self.index(key.slot);
        let state = &mut self.nodes[index].1;
        if state.end_wait(&scheduled.event) {
            self.report.activity.timers -= 1;
            // A node that has crashed before its start takes no step.
            if !state.is_down {
                self.report.mark_step(now);
            }
        }
        self.end_tasks(protocol, environment, key);
        match (&scheduled.event, self.inboxes.get_mut(index)) {
            (Pending::TaskEnd | Pending::World, _) => {}
            (Pending::Client(client), _) => self.wake_client(key, *client as usize),
            (Pending::Loss { .. }, _) => self.lose(protocol, environment, now, scheduled),
            // In simulated time, the sender knows this beforehand. In a live run, a message can be
            // late.
            (Pending::Delivery { .. }, _) if self.nodes[index].1.is_down => {
                self.lose(protocol, environment, now, scheduled);
            }
            // The link has gone while the message was on its way.
            (Pending::Delivery { .. }, _) if !environment.is_linked(key.sender, key.receiver) => {
                self.lose(protocol, environment, now, scheduled);
            }
            // Processing takes time, so the message queues. An idle node begins with it at once.
            (Pending::Delivery { .. }, Some(inbox)) => {
                if inbox.arrive(scheduled) {
                    self.begin_processing(environment, key);
                }
            }
            (Pending::Processed(number), Some(inbox)) => {
                // The message is gone if the node has crashed since it began with it.
                if let Some(processed) = inbox.finish(*number) {
                    self.deliver(protocol, environment, now, processed);
                    self.begin_processing(environment, key);
                }
            }
            _ => self.deliver(protocol, environment, now, scheduled),
        }
        self.serve_clients(protocol, environment, key);
        self.follow_world(protocol, environment, now);
    }

    /// Lets the receiver of an event process the next message that waits for it, if any.
    fn begin_processing(&mut self, environment: &Environment, key: Key) {
        let index = self.index(key.slot);
        if let Some(number) = self.inboxes[index].begin() {
            let at = key
                .at
                .saturating_add(environment.durations().processing(key.receiver, number));
            self.schedule(Key { at, ..key }, Pending::Processed(number));
        }
    }

    /// Gives an event to the agent. A timer of an earlier incarnation is ignored; one at a node
    /// that is down waits.
    fn deliver(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        now: Nanos,
        event: Scheduled<S::Message>,
    ) {
        let Scheduled {
            key:
                key @ Key {
                    receiver: node,
                    sender: from,
                    number,
                    slot,
                    ..
                },
            event,
        } = event;
        let index = self.index(slot);
        let state = &mut self.nodes[index].1;
        let (kind, input) = match event {
            Pending::Start if !state.is_down => (StepKind::Start, Input::Start),
            Pending::Timer(timer, incarnation) if incarnation == state.incarnation => {
                if state.is_down {
                    return self.stashed.entry(node).or_default().push(timer);
                }
                (StepKind::Timer(timer), Input::Timer(timer))
            }
            Pending::Delivery {
                neighbour,
                hops,
                message,
            } => {
                let topic = protocol.topic(&message);
                self.report
                    .traffic
                    .deliver(topic.kind, hops, &mut state.hops);
                self.report.mark_message(now, topic.kind);
                self.trace_delivery(environment, Key { at: now, ..key }, topic);
                if environment.observes(node) || environment.observes(from) {
                    let bytes = protocol.wire_bytes(&message);
                    self.report.note(
                        environment,
                        now,
                        node,
                        EventKind::Delivered {
                            from,
                            bytes,
                            hops,
                            topic,
                            transmission: key.transmission(environment),
                        },
                    );
                }
                let input = Input::Message {
                    neighbour: neighbour as usize,
                    message,
                };
                (
                    StepKind::Delivery {
                        neighbour,
                        number: number.wrapping_add(1),
                    },
                    input,
                )
            }
            // The start of a node that is down, or a timer of an earlier incarnation.
            _ => return,
        };
        if environment.reports_steps {
            self.report.steps.push(schedule::Step { node, kind });
        }
        self.step(protocol, environment, Key::own(now, node, slot), input);
    }

    /// Drops a message that its receiver will not process.
    fn lose(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        now: Nanos,
        lost: Scheduled<S::Message>,
    ) {
        let (Topic { kind, about }, bytes) = match &lost.event {
            Pending::Delivery { message, .. } => {
                (protocol.topic(message), protocol.wire_bytes(message))
            }
            Pending::Loss { topic, bytes } => (*topic, *bytes),
            _ => return,
        };
        self.report.traffic.lose(kind);
        self.report.mark_message(now, kind);
        if environment.jobs.is_some() && environment.plan.transport() == Transport::Raw {
            let key = Key {
                at: now,
                ..lost.key
            };
            self.report.log(key, Entry::LostForGood(about));
        }
        let event = EventKind::Lost {
            to: lost.key.receiver,
            bytes,
            kind,
            transmission: lost.key.transmission(environment),
            is_collision: false,
        };
        self.report.note(environment, now, lost.key.sender, event);
    }

    /// Injects a fault into one of these nodes.
    pub fn apply(&mut self, protocol: &Driven<S>, environment: &Environment, fault: NodeStep) {
        let NodeStep {
            at: now,
            node,
            step,
        } = fault;
        self.report.latest = self.report.latest.max(now);
        let key = environment.own_key(now, node);
        let index = self.index(key.slot);
        self.end_tasks(protocol, environment, key);
        if let Some(shared) = &environment.world {
            let mut world = shared.world.lock();
            world.advance(now);
            if world.is_over() {
                return;
            }
            world.apply_fault(node, step);
            drop(world);
            self.follow_channel(protocol, environment, now);
        }
        let disturb = |nodes: &mut Self, how| nodes.step(protocol, environment, key, how);
        match step {
            Step::ProblemChanged(problem) => {
                let attributes = environment.attributes(node, problem);
                disturb(self, Input::AttributesChanged(attributes));
                if environment.jobs.is_none() {
                    disturb(self, Input::ProblemChanged(problem));
                }
            }
            Step::Down { leaves } => {
                if leaves {
                    // Its jobs end before its last messages, which may already look for other
                    // places for them.
                    self.stop_tasks(key);
                    disturb(self, Input::Leaving);
                }
                let state = &mut self.nodes[index].1;
                if !std::mem::replace(&mut state.is_down, true) {
                    // Its timers have no effect now, so they must not prolong the run.
                    self.report.activity.timers -= i64::from(state.awaited_timers);
                }
                self.stop_tasks(key);
                self.tell_clients(key, ClientInput::EntryDown);
                self.links.free(
                    self.nodes[index].1.first_link,
                    environment.container().links(node).len(),
                    now,
                );
                let gone = protocol.views.map(|_| (now, node, ViewChange::Gone));
                self.report.changes.extend(gone);
                self.report.note(environment, now, node, EventKind::Stopped);
                for received in self
                    .inboxes
                    .get_mut(index)
                    .map(Inbox::drop_all)
                    .unwrap_or_default()
                {
                    self.lose(protocol, environment, now, received);
                }
            }
            Step::Up { memory } => {
                let (agent, state) = &mut self.nodes[index];
                state.is_down = false;
                if memory {
                    self.report.activity.timers += i64::from(state.awaited_timers);
                } else {
                    state.awaited_timers = 0;
                    state.incarnation += 1;
                    *agent = protocol.agent(&environment.local(node, now), state.incarnation);
                }
                let incarnation = state.incarnation;
                let timers = self.stashed.remove(&node);
                if let Some(fingerprint) = fingerprint(protocol, agent) {
                    self.report
                        .changes
                        .push((now, node, ViewChange::Back(fingerprint)));
                }
                self.report
                    .note(environment, now, node, EventKind::Restarted { incarnation });
                if memory {
                    // Timers that expired during the pause fire now. Without memory, they are lost.
                    for timer in timers.unwrap_or_default() {
                        self.schedule(key, Pending::Timer(timer, incarnation));
                    }
                    if let Some(attributes) = environment.changed_attributes(node, now) {
                        disturb(self, Input::AttributesChanged(attributes));
                    }
                    disturb(self, Input::Resumed);
                }
                // A node must not bid on an old problem. Hearing of the new one starts it, too.
                let faults = environment
                    .faults
                    .as_ref()
                    .filter(|_| environment.plan.workload().is_none())
                    .filter(|_| environment.plan.transport() == Transport::Reliable);
                if !faults.is_some_and(|faults| faults.tells_of_problem(node, now)) {
                    self.step(protocol, environment, key, Input::Start);
                }
                self.tell_clients(key, ClientInput::EntryUp { memory });
            }
        }
        self.serve_clients(protocol, environment, key);
        self.follow_world(protocol, environment, now);
        self.report.mark_change(now);
    }

    /// Steps the receiver of an event, and reports whether its state changed or it failed.
    fn step(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        key: Key,
        input: Input<S::Message>,
    ) {
        let now = key.at;
        let node = key.receiver;
        let bidders = environment.plan.bidding.bidders();
        if let Some(bidders) = bidders {
            bidders.advance(now);
        }
        let (agent, mut effects) = self.effects(protocol.protocol, environment, key);
        let before = fingerprint(protocol, agent);
        protocol.step(agent, input, now, &mut effects);
        let report = effects.report;
        if effects.has_changed_a_job {
            report.mark_change(now);
        }
        if let Some(fingerprint) = fingerprint(protocol, agent).filter(|it| Some(*it) != before) {
            report.mark_step(now);
            report
                .changes
                .push((now, node, ViewChange::State(fingerprint)));
            report.note(
                environment,
                now,
                node,
                EventKind::StateChanged { fingerprint },
            );
        }
        if let Some(reason) = protocol.failure(agent) {
            report.failure.get_or_insert(((node, now), reason));
        }
        if let Some(it) = bidders.and_then(|bidders| bidders.failure()) {
            report.failure.get_or_insert(((it.node, it.at), it.reason));
        }
    }

    /// The agent that gets an event, and what it can do in its step.
    #[inline]
    fn effects<'a>(
        &'a mut self,
        protocol: &'a S,
        environment: &'a Environment,
        key: Key,
    ) -> (&'a mut S::Agent, NodeEffects<'a, S>) {
        let index = self.index(key.slot);
        let (agent, state) = &mut self.nodes[index];
        let effects = NodeEffects {
            protocol,
            environment,
            node: key.receiver,
            slot: key.slot,
            now: key.at,
            state,
            jobs: self.jobs.get_mut(index),
            links: &mut self.links,
            scheduled: &mut self.scheduled,
            report: &mut self.report,
            has_changed_a_job: false,
        };
        (agent, effects)
    }
}

/// The fingerprint of the state behind the view of an agent, if it has one.
#[inline]
fn fingerprint<S: Protocol>(protocol: &Driven<S>, agent: &S::Agent) -> Option<u64> {
    Some(protocol.views?.fingerprint_of(agent))
}

/// Carries out the effects of one agent during one step.
struct NodeEffects<'a, S: Protocol> {
    protocol: &'a S,
    environment: &'a Environment,
    node: ContainerId,
    slot: u32,
    now: Nanos,
    state: &'a mut NodeState,
    jobs: Option<&'a mut NodeJobs>,
    links: &'a mut Links,
    scheduled: &'a mut Vec<Scheduled<S::Message>>,
    report: &'a mut Report,
    has_changed_a_job: bool,
}

impl<S: Protocol> NodeEffects<'_, S> {
    /// The envelope of a message that the node sends now.
    #[inline]
    fn envelope(&self, message: &S::Message) -> Envelope {
        Envelope {
            topic: self.protocol.topic(message),
            bytes: self.protocol.wire_bytes(message),
            hops: self.state.hops + 1,
            transmission: None,
            sent_at: self.now,
        }
    }

    /// Counts and notes a message to a node.
    #[inline]
    fn report_sent(
        &mut self,
        to: ContainerId,
        topic: Topic,
        bytes: u32,
        transmission: Option<u32>,
    ) {
        let kind = topic.kind;
        let report = &mut *self.report;
        report.mark_message(self.now, kind);
        report.traffic.send(kind, bytes);
        report.peak = report.peak.max(Some(report.traffic.balance()));
        let sent = EventKind::Sent {
            to,
            bytes,
            kind,
            transmission,
        };
        report.note(self.environment, self.now, self.node, sent);
    }

    /// Sends a message on the link at this position.
    #[inline]
    fn send_on(&mut self, link: u32, envelope: Envelope, message: S::Message) {
        let to = self.links.target(link);
        self.report_sent(to, envelope.topic, envelope.bytes, envelope.transmission);
        self.carry(link, envelope, message);
    }

    /// Schedules the arrival or the loss of a message that has been reported as sent.
    #[inline]
    fn carry(&mut self, link: u32, envelope: Envelope, message: S::Message) {
        let Envelope {
            topic, bytes, hops, ..
        } = envelope;
        let (used, (original, copy)) = self.links.carry(
            self.environment,
            self.report,
            (self.node, self.now),
            link,
            envelope,
        );
        self.log_message(&message, (topic, bytes), (link, used.sent));
        let slot = self.links.slot_of_target(link);
        let delivery = |Arrival { at, is_lost }, message| Scheduled {
            key: Key {
                at,
                receiver: used.target,
                sender: self.node,
                number: envelope.transmission.unwrap_or(used.sent),
                slot,
            },
            event: if is_lost {
                Pending::Loss { topic, bytes }
            } else {
                Pending::Delivery {
                    neighbour: used.back,
                    hops,
                    message,
                }
            },
        };
        if let Some(copy) = copy {
            self.scheduled.push(delivery(copy, message.clone()));
        }
        self.scheduled.push(delivery(original, message));
    }
}

impl<S: Protocol> Effects<S::Message> for NodeEffects<'_, S> {
    fn send(&mut self, neighbour: usize, message: S::Message) {
        let link = self.state.first_link + neighbour as u32;
        if let Some(shared) = &self.environment.world {
            let to = self.links.target(link);
            return self.transmit(shared, Some(to), &[neighbour], message);
        }
        self.send_on(link, self.envelope(&message), message);
    }

    fn broadcast(&mut self, neighbours: &[usize], message: S::Message) {
        if let Some(shared) = &self.environment.world {
            return self.transmit(shared, None, neighbours, message);
        }
        for neighbour in neighbours {
            self.send(*neighbour, message.clone());
        }
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        let key = self
            .state
            .next_key(self.now.saturating_add(delay), self.node, self.slot);
        let event = Pending::Timer(timer, self.state.incarnation);
        if self.environment.reports_timers && event.is_awaited() {
            let set_at = self.now;
            LongTimer { set_at, delay }.join(&mut self.report.long_timers);
        }
        self.report.activity.timers += i64::from(self.state.begin_wait(&event));
        self.scheduled.push(Scheduled { key, event });
    }

    fn busy_until(&self, neighbour: usize) -> Nanos {
        self.links
            .busy_until(self.state.first_link + neighbour as u32)
    }

    fn is_recorded(&self) -> bool {
        self.environment.observes(self.node)
    }

    fn start_task(&mut self, job: JobId, task: u16) {
        self.run_task((job, task));
    }

    fn stop_task(&mut self, job: JobId, task: u16) {
        self.end_task((job, task));
    }

    fn report(&mut self, job: JobId, event: JobEvent) {
        self.publish(job, event);
    }

    fn act(&mut self, action: Signal) {
        if let Some(shared) = &self.environment.world {
            shared.world.lock().act(self.node, &action);
        }
    }

    fn note(&mut self, what: EventKind) {
        self.has_changed_a_job |= matches!(what, EventKind::Job { .. });
        if self.is_recorded() {
            self.report.notes.push(Event {
                at: self.now,
                node: self.node,
                kind: what,
            });
        }
    }
}
