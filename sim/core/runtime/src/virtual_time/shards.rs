//! A shard is a group of nodes with their pending events. Shards send each other messages through
//! mailboxes, on several threads at once.

use std::hash::BuildHasher;
use std::ops::Range;

use huddle_problem::event::MessageKind;
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Nanos;
use huddle_problem::random::mix;
use huddle_protocol::{Decision, Protocol, Serializable};
use parking_lot::{Mutex, MutexGuard};
use rustc_hash::FxBuildHasher;
use serde::{Deserialize, Serialize};

use super::division::Division;
use super::queue::{Order, Queue};
use crate::ending::Footprints;
use crate::environment::Environment;
use crate::nodes::{Driven, Key, Nodes, NumberedClient, Pending, Report, Scheduled};
use crate::peers::{PeerError, read, write};
use huddle_problem::faults::NodeStep;

/// Buckets of the queue within the typical latency, unless buckets are windows.
const BUCKETS: Nanos = 2;

/// How far shards advance before the engine looks at the whole run again.
#[derive(Clone, Copy)]
pub struct Turn {
    /// No later event is handled, and nothing that this one causes.
    pub last: Key,
    /// A shard that goes in time order stops after so many events.
    pub max_events: u64,
}

/// The shards of this process, with the type of their strategy hidden. Shards are given by their
/// position among those of all processes.
pub trait Simulation: Sync {
    /// The next event in any of these shards, as far as this process knows. In windows, only the
    /// window is right.
    fn next(&self, shards: Range<usize>) -> Option<Key>;

    /// Makes the nodes of a shard, and schedules their starts. These are the starts of all nodes,
    /// in node order.
    fn begin(&self, shard: usize, starts: &[(ContainerId, Nanos)]);

    /// Simulates a turn in a shard.
    fn advance(&self, shard: usize, turn: Turn);

    /// Injects a fault into a shard.
    fn apply(&self, shard: usize, fault: NodeStep);

    /// What has happened in a shard since the last call.
    fn take_report(&self, shard: usize) -> Report;

    /// The messages in flight that arrive up to `last`, apart from heartbeats.
    fn deliveries(&self, last: Key) -> Vec<Key>;

    /// The view of a node.
    fn decide(&self, node: ContainerId) -> Decision;

    /// Takes the messages for these shards of another process.
    fn take_mail(&self, shards: Range<usize>) -> Vec<u8>;

    /// Reads the messages for all own shards from the front of these bytes.
    fn receive_mail(&self, bytes: &mut &[u8]) -> Result<(), PeerError>;

    /// Serialises the whole state of a shard.
    fn save(&self, shard: usize) -> Vec<u8>;

    /// Replaces a shard by its saved state.
    fn restore(&self, shard: usize, saved: &[u8]) -> Result<(), PeerError>;

    /// Whether the strategy can run in cycles.
    fn can_recur(&self) -> bool;

    /// A hash of the state of the whole run, and the number of pending events. If the hash is the
    /// same again, the run continues as it did before. If several processes simulate the run, the
    /// shards of all must be given as `saved`.
    fn state(
        &self,
        now: Nanos,
        saved: Option<Vec<Vec<u8>>>,
    ) -> Result<Option<(u64, usize)>, PeerError>;

    fn footprints(&self, now: Nanos) -> Footprints;

    /// See [`huddle_protocol::Protocol::warnings`].
    fn warnings(&self) -> Vec<String>;
}

/// The next event of a shard, if it belongs to this turn.
pub fn next_in_turn(simulation: &dyn Simulation, shard: usize, turn: Turn) -> Option<Key> {
    simulation
        .next(shard..shard + 1)
        .filter(|next| *next <= turn.last)
}

/// Merges the reports of several shards about the same turn into at most one.
pub fn merged(reports: Vec<Report>) -> Vec<Report> {
    reports
        .into_iter()
        .reduce(Report::merge)
        .into_iter()
        .collect()
}

pub struct Shards<'a, S: Protocol> {
    strategy: Driven<'a, S>,
    /// Only a run that is saved or divided among processes needs it.
    codec: Option<Codec<S>>,
    environment: &'a Environment,
    division: &'a Division,
    own: Vec<Mutex<Shard<S>>>,
    /// The clients of a run of jobs, until its only shard begins.
    clients: Mutex<Vec<NumberedClient>>,
    /// For the shards of all processes.
    mailboxes: Vec<Mutex<Mailbox<S::Message>>>,
}

#[derive(Serialize, Deserialize)]
#[serde(bound = "S::Agent: Serializable")]
struct Shard<S: Protocol> {
    nodes: Nodes<S>,
    queue: Queue<S::Message>,
    /// By receiving shard, the messages of this turn. Empty between visits.
    #[serde(skip)]
    outboxes: Vec<Vec<Scheduled<S::Message>>>,
}

struct Mailbox<M> {
    messages: Vec<Scheduled<M>>,
    /// The first of these messages and of the events in the shard's queue. Both are behind one
    /// lock, so no mail is overlooked.
    next: Option<Key>,
}

impl<M> Mailbox<M> {
    /// Moves `next` forward to this key, if that is earlier.
    fn lower_next(&mut self, key: Option<Key>) {
        self.next = self.next.into_iter().chain(key).min();
    }

    fn add(&mut self, messages: Vec<Scheduled<M>>) {
        self.lower_next(messages.iter().map(|message| message.key).min());
        self.messages.extend(messages);
    }
}

/// Turns a shard into bytes, and back.
struct Codec<S: Protocol> {
    write: fn(&Shard<S>) -> Vec<u8>,
    read: fn(&mut &[u8]) -> Result<Shard<S>, PeerError>,
}

impl<'a, S: Protocol> Shards<'a, S> {
    /// The same shards, which can be saved and sent to other processes.
    pub fn serializable(self) -> Self
    where
        S::Agent: Serializable,
    {
        Self {
            codec: Some(Codec { write, read }),
            ..self
        }
    }

    fn codec(&self) -> &Codec<S> {
        let codec = self.codec.as_ref();
        codec.expect("a run whose agents cannot be serialized has no peers")
    }

    /// The shards of this process, without nodes until they [begin](Simulation::begin).
    pub fn new(
        strategy: Driven<'a, S>,
        environment: &'a Environment,
        division: &'a Division,
        clients: Vec<NumberedClient>,
    ) -> Self {
        let (order, width) = match division.windows {
            Some(windows) => (Order::Node, windows.width),
            None => (Order::Time, environment.durations().typical() / BUCKETS),
        };
        let shard = |_| {
            Mutex::new(Shard {
                nodes: Nodes::default(),
                queue: Queue::new(order, width),
                outboxes: Vec::new(),
            })
        };
        let mailbox = |_| {
            Mutex::new(Mailbox {
                messages: Vec::new(),
                next: None,
            })
        };
        let own = division.own.clone().map(shard);
        let mailboxes = (0..division.shards()).map(mailbox);
        Self {
            strategy,
            codec: None,
            environment,
            division,
            own: own.collect(),
            clients: Mutex::new(clients),
            mailboxes: mailboxes.collect(),
        }
    }

    /// Shows the agents of this process, in node order.
    pub fn inspect(&self, inspect: &mut dyn FnMut(&[&S::Agent])) {
        let shards: Vec<_> = self.own.iter().map(Mutex::lock).collect();
        inspect(
            &shards
                .iter()
                .flat_map(|shard| shard.nodes.agents())
                .collect::<Vec<_>>(),
        );
    }

    /// Gives the clients back after the run.
    pub fn into_clients(self) -> Vec<NumberedClient> {
        let shards = self.own.into_iter().map(Mutex::into_inner);
        shards
            .flat_map(|mut shard| shard.nodes.take_clients())
            .collect()
    }

    fn lock(&self, shard: usize) -> MutexGuard<'_, Shard<S>> {
        self.own[shard - self.division.own.start].lock()
    }

    /// Lets a shard take its mail, act, and send its messages. What other shards send meanwhile is
    /// for later turns.
    fn visit<T>(&self, position: usize, act: impl FnOnce(&mut Shard<S>) -> T) -> T {
        let mut shard = self.lock(position);
        self.take_own_mail(position, &mut shard);
        shard.outboxes.resize_with(self.mailboxes.len(), Vec::new);
        let result = act(&mut shard);
        self.send_mail(position, &mut shard);
        result
    }

    fn take_own_mail(&self, position: usize, shard: &mut Shard<S>) {
        let mut mailbox = self.mailboxes[position].lock();
        mailbox.next = None;
        for message in std::mem::take(&mut mailbox.messages) {
            shard.queue.push(message);
        }
    }

    fn send_mail(&self, position: usize, shard: &mut Shard<S>) {
        for (outbox, mailbox) in shard.outboxes.iter_mut().zip(&self.mailboxes) {
            if !outbox.is_empty() {
                mailbox.lock().add(std::mem::take(outbox));
            }
        }
        // In time order, the engine needs the exact next event. A window must stay closed, since
        // other shards may still send into it.
        if self.division.windows.is_none() {
            shard.queue.open();
        }
        self.mailboxes[position]
            .lock()
            .lower_next(shard.queue.peek());
    }

    fn handle(&self, position: usize, shard: &mut Shard<S>, scheduled: Scheduled<S::Message>) {
        shard
            .nodes
            .handle(&self.strategy, self.environment, scheduled);
        shard.route(position, self.division);
    }

    fn advance_in_time_order(&self, position: usize, shard: &mut Shard<S>, turn: Turn) {
        for _ in 0..turn.max_events {
            shard.queue.open();
            let Some(key) = shard.queue.peek().filter(|key| *key <= turn.last) else {
                return;
            };
            let Some(scheduled) = shard.queue.pop() else {
                return;
            };
            self.handle(position, shard, scheduled);
            // What the last event causes at the same moment can have a lower key, but belongs to
            // the next turn.
            if key == turn.last || shard.nodes.report.failure.is_some() {
                return;
            }
        }
    }

    /// Simulates a window. Events are left over only if a limit ends the run in this window.
    fn advance_node_by_node(&self, position: usize, shard: &mut Shard<S>, last: Key) {
        shard.queue.open();
        let mut left_over = Vec::new();
        let mut finished_node = None;
        while let Some(scheduled @ Scheduled { key, .. }) = shard.queue.pop() {
            // These would come after the last event in time order: later ones, and whatever the
            // last one has caused at its node.
            if key > last || finished_node == Some(key.receiver) {
                left_over.push(scheduled);
                continue;
            }
            if key == last {
                finished_node = Some(key.receiver);
            }
            self.handle(position, shard, scheduled);
        }
        for scheduled in left_over {
            shard.queue.push(scheduled);
        }
    }

    /// See [`Simulation::state`].
    fn state_of(&self, shards: &[&Shard<S>], now: Nanos) -> Option<(u64, usize)> {
        let agents: Vec<_> = shards
            .iter()
            .flat_map(|shard| shard.nodes.agents())
            .collect();
        let pending = shards
            .iter()
            .flat_map(|shard| shard.queue.until(Key::last_at(Nanos::MAX)));
        let pending: Vec<_> = pending.ordered_by_key(|(key, _)| *key).collect();
        let received = shards
            .iter()
            .flat_map(|shard| shard.nodes.received())
            .map(|it| (it.key, &it.event));
        let mut messages = Vec::new();
        let mut rest = Vec::new();
        for (key, event) in pending.iter().copied().chain(received) {
            if let Pending::Delivery {
                neighbour, message, ..
            } = event
            {
                messages.push((key.receiver, *neighbour as usize, message));
            }
        }
        for (key, event) in &pending {
            let timer = if let Pending::Timer(timer, _) = event {
                Some(*timer)
            } else {
                None
            };
            rest.push((key.at - now, key.receiver, key.sender, timer));
        }
        let state = self.strategy.views?.recurrence_of(&agents, &messages)?;
        Some((mix(FxBuildHasher.hash_one((state, rest))), pending.len()))
    }
}

impl<S: Protocol> Shard<S> {
    /// Puts what the nodes have scheduled into the queue, or into the outbox for another shard.
    fn route(&mut self, own: usize, division: &Division) {
        for scheduled in self.nodes.scheduled.drain(..) {
            match division.shard_at(scheduled.key.slot) {
                shard if shard == own => self.queue.push(scheduled),
                shard => self.outboxes[shard].push(scheduled),
            }
        }
    }
}

impl<S: Protocol> Simulation for Shards<'_, S> {
    fn next(&self, shards: Range<usize>) -> Option<Key> {
        self.mailboxes[shards]
            .iter()
            .filter_map(|mailbox| mailbox.lock().next)
            .min()
    }

    fn begin(&self, position: usize, starts: &[(ContainerId, Nanos)]) {
        let nodes = self.division.nodes_of(position);
        let first = starts.partition_point(|(node, _)| *node < nodes[0]);
        let starts = starts[first..]
            .iter()
            .take_while(|(node, _)| Some(node) <= nodes.last());
        self.visit(position, |shard| {
            shard.nodes = Nodes::new(self.strategy.protocol, self.environment, nodes);
            for (node, at) in starts.filter(|(node, _)| self.division.shard_of(*node) == position) {
                shard
                    .nodes
                    .schedule(self.environment.own_key(*at, *node), Pending::Start);
                shard.route(position, self.division);
            }
            let clients = std::mem::take(&mut *self.clients.lock());
            shard
                .nodes
                .begin_jobs(&self.strategy, self.environment, nodes, clients);
            shard.route(position, self.division);
        });
    }

    fn advance(&self, position: usize, turn: Turn) {
        self.visit(position, |shard| match self.division.windows {
            Some(_) => self.advance_node_by_node(position, shard, turn.last),
            None => self.advance_in_time_order(position, shard, turn),
        });
    }

    fn apply(&self, position: usize, fault: NodeStep) {
        self.visit(position, |shard| {
            shard.nodes.apply(&self.strategy, self.environment, fault);
            shard.route(position, self.division);
        });
    }

    fn take_report(&self, shard: usize) -> Report {
        std::mem::take(&mut self.lock(shard).nodes.report)
    }

    fn deliveries(&self, last: Key) -> Vec<Key> {
        let mut keys = Vec::new();
        for shard in self.division.own.clone() {
            self.visit(shard, |shard| {
                for (key, event) in shard.queue.until(last) {
                    if let Pending::Delivery { message, .. } = event
                        && self.strategy.topic(message).kind != MessageKind::Heartbeat
                    {
                        keys.push(key);
                    }
                }
            });
        }
        keys
    }

    fn decide(&self, node: ContainerId) -> Decision {
        let shard = self.lock(self.division.shard_of(node));
        let views = self.strategy.views.expect("only views are decided");
        views.view_of(shard.nodes.agent(self.division.slots.of(node)))
    }

    fn take_mail(&self, shards: Range<usize>) -> Vec<u8> {
        let take = |mailbox: &Mutex<Mailbox<_>>| {
            let mut mailbox = mailbox.lock();
            mailbox.next = None;
            std::mem::take(&mut mailbox.messages)
        };
        write(&self.mailboxes[shards].iter().map(take).collect::<Vec<_>>())
    }

    fn receive_mail(&self, bytes: &mut &[u8]) -> Result<(), PeerError> {
        let mail: Vec<Vec<_>> = read(bytes)?;
        for (messages, mailbox) in mail
            .into_iter()
            .zip(&self.mailboxes[self.division.own.clone()])
        {
            mailbox.lock().add(messages);
        }
        Ok(())
    }

    fn save(&self, shard: usize) -> Vec<u8> {
        self.visit(shard, |shard| (self.codec().write)(shard))
    }

    fn restore(&self, shard: usize, mut saved: &[u8]) -> Result<(), PeerError> {
        self.visit(shard, |shard| {
            (self.codec().read)(&mut saved).map(|saved| *shard = saved)
        })
    }

    fn can_recur(&self) -> bool {
        self.strategy
            .views
            .is_some_and(|views| views.recurrence_of(&[], &[]).is_some())
    }

    fn state(
        &self,
        now: Nanos,
        saved: Option<Vec<Vec<u8>>>,
    ) -> Result<Option<(u64, usize)>, PeerError> {
        let Some(saved) = saved else {
            return Ok(self.state_of(&[&self.lock(0)], now));
        };
        let shards = saved
            .iter()
            .map(|saved| (self.codec().read)(&mut &saved[..]))
            .collect::<Result<Vec<Shard<S>>, PeerError>>()?;
        Ok(self.state_of(&shards.iter().collect::<Vec<_>>(), now))
    }

    fn footprints(&self, now: Nanos) -> Footprints {
        let mut footprints = Footprints::default();
        for shard in &self.own {
            let nodes = &shard.lock().nodes;
            if let Some(views) = self.strategy.views {
                for agent in nodes.agents() {
                    footprints.add(&views.footprint_of(agent));
                }
            }
            footprints.backlog = footprints.backlog.max(nodes.backlog(self.environment, now));
        }
        footprints
    }

    fn warnings(&self) -> Vec<String> {
        self.strategy.warnings()
    }
}
