//! The resilient agent of one node: the strategy's agent for the current tag, and one
//! [`ReliableLine`] per neighbour.

use huddle_problem::event::EventKind;
use huddle_problem::model::{ContainerId, Credits};
use huddle_problem::plan::Nanos;
use serde::{Deserialize, Serialize};

use super::line::ReliableLine;
use super::packet::{Packet, Tag};
use super::{Resilient, Timing};
use crate::strategy::{Disturbance, Input, Inspect, Strategy, Timer, World};

/// The timer for sending again and probing. Timers of the inner agent have numbers from 1.
pub(super) const TICK: Timer = Timer(0);

/// The state of one node.
#[derive(Debug, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct ResilientAgent<S: Strategy> {
    node: ContainerId,
    pub(super) incarnation: u16,
    pub(super) tag: Tag,
    pub(super) inner: S::Agent,
    pub(super) started: bool,
    /// One per neighbour.
    pub(super) lines: Box<[ReliableLine<S::Message>]>,
    /// Pending timers of the inner agent, by the number under which they were set.
    pub(super) timers: Vec<(u32, Timer)>,
    timers_set: u32,
    pub(super) tick_at: Option<Nanos>,
    probe_at: Option<Nanos>,
    versions: Versions,
}

impl<S: Strategy> Clone for ResilientAgent<S> {
    fn clone(&self) -> Self {
        Self {
            inner: self.inner.clone(),
            lines: self.lines.clone(),
            timers: self.timers.clone(),
            ..*self
        }
    }
}

/// Keeps the versions of this node's bids rising, although each new inner agent counts from the
/// start.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Versions {
    base: u32,
    highest: u32,
}

impl<S: Inspect> ResilientAgent<S> {
    pub(super) fn new(resilient: &Resilient<S>, node: ContainerId, incarnation: u16) -> Self {
        // A neighbour that is silent at the start has not started yet. A node that restarts must
        // announce itself.
        let line = ReliableLine::new(&resilient.timing, incarnation == 0);
        Self {
            node,
            incarnation,
            tag: Tag::default(),
            inner: resilient.strategy(0).agent(node, 0),
            started: false,
            lines: vec![line; resilient.degrees[node.index()] as usize].into_boxed_slice(),
            timers: Vec::new(),
            timers_set: 0,
            tick_at: None,
            probe_at: None,
            versions: Versions::default(),
        }
    }

    /// The strategy's agent.
    pub fn inner(&self) -> &S::Agent {
        &self.inner
    }

    /// The current tag.
    pub fn tag(&self) -> Tag {
        self.tag
    }

    /// A packet for a neighbour, without a message.
    pub(super) fn packet(
        &self,
        neighbour: usize,
        timing: &Timing,
        now: Nanos,
    ) -> Packet<S::Message> {
        let line = &self.lines[neighbour];
        Packet {
            incarnation: self.incarnation,
            heard_incarnation: line.incarnation,
            tag: self.tag,
            hears_you: line.is_heard(timing, now),
            asks: line.usable && !line.confirmed,
            leaves: false,
            received: line.received,
            body: None,
        }
    }
}

/// An agent with its surroundings, during one step.
pub(super) struct AgentStep<'a, S: Strategy, W> {
    pub agent: &'a mut ResilientAgent<S>,
    pub resilient: &'a Resilient<S>,
    pub now: Nanos,
    pub world: &'a mut W,
}

impl<S: Inspect, W: World<Packet<S::Message>>> AgentStep<'_, S, W> {
    pub fn handle(mut self, input: Input<Packet<S::Message>>) {
        match input {
            Input::Start => self.begin(),
            Input::Message { neighbour, message } => {
                self.begin();
                self.hear(neighbour, message);
            }
            Input::Timer(TICK) => self.tick(),
            // Timers of earlier tags are ignored.
            Input::Timer(Timer(number)) => {
                if let Some(position) = self
                    .agent
                    .timers
                    .iter()
                    .position(|(pending, _)| *pending == number)
                {
                    let (_, timer) = self.agent.timers.swap_remove(position);
                    self.step_inner(Input::Timer(timer));
                }
            }
            Input::Disturbed(Disturbance::Resumed) => {
                for line in &mut self.agent.lines {
                    line.trust(self.now);
                }
            }
            Input::Disturbed(Disturbance::ProblemChanged(problem)) => {
                if problem > self.agent.tag.problem {
                    self.renew(Tag { problem, epoch: 0 });
                }
                // The news may reach this node alone, so it cannot wait for a neighbour to wake it.
                self.begin();
            }
            // It says goodbye and nothing more. If it returns with its memory, it trusts its
            // neighbours again.
            Input::Disturbed(Disturbance::Leaving) => {
                for neighbour in 0..self.agent.lines.len() {
                    let packet = self
                        .agent
                        .packet(neighbour, &self.resilient.timing, self.now);
                    self.world.send(
                        neighbour,
                        Packet {
                            leaves: true,
                            asks: false,
                            ..packet
                        },
                    );
                }
                return;
            }
        }
        self.attend();
    }

    /// Starts a new epoch without a neighbour that is taken for dead.
    pub fn lose(mut self, neighbour: usize) {
        self.agent.lines[neighbour].usable = false;
        self.renew(self.agent.tag.next());
        self.attend();
    }

    /// Starts the node, unless it has started.
    fn begin(&mut self) {
        let timing = &self.resilient.timing;
        if !self.agent.started {
            for line in &mut self.agent.lines {
                line.trust(self.now);
            }
            let first = (self.now + timing.probe_interval).min(timing.probe_until);
            self.agent.probe_at = (self.now < timing.probe_until).then_some(first);
            self.step_inner(Input::Start);
            self.agent.started = true;
        }
    }

    fn hear(&mut self, neighbour: usize, packet: Packet<S::Message>) {
        let line = &mut self.agent.lines[neighbour];
        if packet.incarnation < line.incarnation {
            // Sent before the neighbour restarted.
            return;
        }
        let was_usable = line.usable;
        let restarted = line.usable && packet.incarnation > line.incarnation;
        let is_mutual = packet.hears_you && packet.heard_incarnation == self.agent.incarnation;
        line.hear(&self.resilient.timing, self.now, is_mutual);
        line.incarnation = packet.incarnation;
        line.usable = (line.usable || is_mutual) && !packet.leaves;
        line.owes_answer |= packet.asks;
        if restarted || line.usable != was_usable {
            return self.renew(self.agent.tag.max(packet.tag).next());
        }
        // If it was sent to this node before it restarted, the answer tells the sender about the
        // restart.
        if packet.heard_incarnation < self.agent.incarnation || packet.tag < self.agent.tag {
            return;
        }
        if packet.tag > self.agent.tag {
            self.renew(packet.tag);
        }
        let line = &mut self.agent.lines[neighbour];
        line.acknowledge(&packet, &self.resilient.timing, self.now);
        if let Some((_, message)) = packet
            .body
            .filter(|(number, _)| line.usable && line.received.insert(*number))
        {
            self.step_inner(Input::Message { neighbour, message });
        }
    }

    /// Gives up lost neighbours, probes, and sends again what is due.
    fn tick(&mut self) {
        let now = self.now;
        let timing = &self.resilient.timing;
        self.agent.tick_at.take_if(|at| *at <= now);
        if self
            .agent
            .lines
            .iter_mut()
            .fold(false, |any, line| line.give_up_overdue(timing, now) | any)
        {
            self.renew(self.agent.tag.next());
        }
        if let Some(at) = self.agent.probe_at.filter(|at| *at <= now) {
            for neighbour in 0..self.agent.lines.len() {
                if self.agent.lines[neighbour].probe(
                    at <= timing.probe_until,
                    self.world.busy_until(neighbour) > now,
                ) {
                    self.transmit(neighbour, None);
                }
            }
            let next = now + timing.probe_interval;
            let owes = self.agent.lines.iter().any(ReliableLine::owes_probes);
            self.agent.probe_at = (next <= timing.probe_until || owes).then_some(next);
        }
        for neighbour in 0..self.agent.lines.len() {
            for body in
                self.agent.lines[neighbour].retry(timing, now, || self.world.busy_until(neighbour))
            {
                self.transmit(neighbour, body);
            }
        }
    }

    /// Replaces the inner agent by a new one for a later tag. It starts without any assignments.
    fn renew(&mut self, tag: Tag) {
        let agent = &mut *self.agent;
        let strategy = self.resilient.strategy(agent.tag.problem);
        if strategy.notes_assignments() {
            for (request, _) in strategy
                .decide(&strategy.snapshot(&agent.inner))
                .stitching
                .stitches()
            {
                self.world.note(EventKind::Assigned {
                    request,
                    holder: None,
                    credits: Credits::ZERO,
                });
            }
        }
        agent.tag = tag;
        agent.inner = self.resilient.strategy(tag.problem).agent(agent.node, 0);
        agent.timers.clear();
        agent.versions.base = agent.versions.highest;
        for line in &mut agent.lines {
            line.renew(&self.resilient.timing);
        }
        if agent.started {
            self.step_inner(Input::Start);
        }
    }

    fn step_inner(&mut self, input: Input<S::Message>) {
        let ResilientAgent {
            inner,
            tag,
            versions,
            started,
            ..
        } = &mut *self.agent;
        let mut inside = InnerWorld {
            world: &mut *self.world,
            versions,
            has_started: *started,
            sent: Vec::new(),
            set: Vec::new(),
        };
        self.resilient
            .strategy(tag.problem)
            .step(inner, input, self.now, &mut inside);
        let InnerWorld { sent, set, .. } = inside;
        for (delay, timer) in set {
            self.agent.timers_set += 1;
            self.agent.timers.push((self.agent.timers_set, timer));
            self.world.wake_after(delay, Timer(self.agent.timers_set));
        }
        for (neighbour, message) in sent {
            // A lost neighbour receives everything again when it is found.
            if self.agent.lines[neighbour].usable {
                let number = self.agent.lines[neighbour].keep(&message);
                self.transmit(neighbour, Some((number, message)));
            }
        }
    }

    /// Answers the neighbours that wait for it, and sets the timer for the next tick.
    fn attend(&mut self) {
        if !self.agent.started {
            return;
        }
        // On a busy link, one answer to everything follows once it is free.
        let mut free_at: Option<Nanos> = None;
        for neighbour in 0..self.agent.lines.len() {
            let line = &self.agent.lines[neighbour];
            if line.owes_answer || (line.is_restless() && line.due.is_none()) {
                match self.world.busy_until(neighbour) {
                    until if until > self.now => {
                        free_at = Some(until.min(free_at.unwrap_or(until)));
                    }
                    _ => self.transmit(neighbour, None),
                }
            }
        }
        let due = self
            .agent
            .lines
            .iter()
            .filter(|line| line.usable)
            .filter_map(|line| line.due);
        let Some(next) = due.chain(self.agent.probe_at).chain(free_at).min() else {
            return;
        };
        if self.agent.tick_at.is_none_or(|at| next < at) {
            self.agent.tick_at = Some(next);
            self.world.wake_after(next.saturating_sub(self.now), TICK);
        }
    }

    fn transmit(&mut self, neighbour: usize, body: Option<(u32, S::Message)>) {
        let packet = self
            .agent
            .packet(neighbour, &self.resilient.timing, self.now);
        let line = &mut self.agent.lines[neighbour];
        let asks = packet.asks || (line.usable && body.is_some());
        line.transmitted(asks, self.now);
        self.world.send(
            neighbour,
            Packet {
                asks,
                body,
                ..packet
            },
        );
    }
}

/// The world as the inner agent sees it. Its messages and timers are collected until its step is
/// over.
struct InnerWorld<'a, M, W> {
    world: &'a mut W,
    versions: &'a mut Versions,
    has_started: bool,
    sent: Vec<(usize, M)>,
    set: Vec<(Nanos, Timer)>,
}

impl<M: Clone, W: World<Packet<M>>> World<M> for InnerWorld<'_, M, W> {
    fn send(&mut self, neighbour: usize, message: M) {
        self.sent.push((neighbour, message));
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        self.set.push((delay, timer));
    }

    fn note(&mut self, mut what: EventKind) {
        if let EventKind::Bid { version, .. } | EventKind::BidWithdrawn { version, .. } = &mut what
        {
            *version += self.versions.base;
            self.versions.highest = self.versions.highest.max(*version);
        }
        // A new epoch is not a new start of the node.
        if !(self.has_started && matches!(what, EventKind::Started)) {
            self.world.note(what);
        }
    }
}
