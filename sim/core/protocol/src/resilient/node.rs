//! The resilient agent of one node: the strategy's agent for the current epoch, and one
//! [`ReliableLink`] per neighbour.

use std::borrow::Cow;

use huddle_model::event::{EventKind, MessageKind};
use huddle_model::time::Nanos;
use huddle_model::{Credits, Local};
use serde::{Deserialize, Serialize};

use super::Resilient;
use super::epoch::Epoch;
use super::packet::{Occasion, Packet, UNNUMBERED};
use super::retransmission::ReliableLink;
use crate::{Effects, Input, JobEvent, JobId, Protocol, Serializable, Timer};

/// The timer for retransmissions. Timers of the inner agent have numbers from 1.
pub(super) const TICK: Timer = Timer(0);

/// The state of one node.
#[derive(Debug, Serialize, Deserialize)]
#[serde(bound = "S::Agent: Serializable")]
pub struct ResilientAgent<S: Protocol> {
    /// Every epoch makes a new inner agent from this.
    local: Local,
    pub(super) incarnation: u16,
    pub(super) epoch: Epoch,
    pub(super) inner: S::Agent,
    pub(super) started: bool,
    /// One per neighbour.
    pub(super) links: Box<[ReliableLink<S::Message>]>,
    /// Pending timers of the inner agent, by the number under which they were set.
    pub(super) timers: Vec<(u32, Timer)>,
    timers_set: u32,
    /// When the inner agent's timers [`Timer::HEARTBEAT`] expire.
    inner_heartbeats: Vec<Nanos>,
    pub(super) tick_at: Option<Nanos>,
    probe_at: Nanos,
    versions: Versions,
}

impl<S: Protocol> Clone for ResilientAgent<S> {
    fn clone(&self) -> Self {
        Self {
            local: self.local.clone(),
            inner: self.inner.clone(),
            links: self.links.clone(),
            timers: self.timers.clone(),
            inner_heartbeats: self.inner_heartbeats.clone(),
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

impl<S: Protocol> Resilient<S> {
    fn inner_agent(&self, local: &Local, incarnation: u16) -> S::Agent {
        // An agent that lives for one epoch never meets the traces of an earlier one.
        let is_restarted = self.restarts();
        self.inner
            .agent(local, if is_restarted { 0 } else { incarnation })
    }
}

impl<S: Protocol> ResilientAgent<S> {
    pub(super) fn new(resilient: &Resilient<S>, local: &Local, incarnation: u16) -> Self {
        // A neighbour that is silent at the start has not started yet. A node that restarts must
        // announce itself.
        let link = ReliableLink::new(&resilient.timing, incarnation == 0);
        Self {
            local: local.clone(),
            incarnation,
            epoch: Epoch::default(),
            inner: resilient.inner_agent(local, incarnation),
            started: false,
            links: vec![link; local.links.len()].into_boxed_slice(),
            timers: Vec::new(),
            timers_set: 0,
            inner_heartbeats: Vec::new(),
            tick_at: None,
            probe_at: 0,
            versions: Versions::default(),
        }
    }

    /// Replaces the inner agent by a new one. If every change of neighbours does that, the new one
    /// has no links to offer that lead to a lost neighbour.
    pub(super) fn renew_inner(&mut self, resilient: &Resilient<S>) {
        let mut local = Cow::Borrowed(&self.local);
        if resilient.restarts() && !local.offers.is_empty() {
            let links = self.local.links.iter().zip(&self.links);
            for (lost, _) in links.filter(|(_, link)| !link.usable) {
                let offers = &mut local.to_mut().offers;
                offers.retain(|offer| ![offer.from, offer.to].contains(&lost.neighbour));
            }
        }
        self.inner = resilient.inner_agent(&local, self.incarnation);
    }

    /// The strategy's agent.
    pub fn inner(&self) -> &S::Agent {
        &self.inner
    }

    /// The latest epoch that this node has begun or heard of.
    pub fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// A packet for a neighbour, without a message.
    pub(super) fn packet(&self, neighbour: usize, now: Nanos) -> Packet<S::Message> {
        let link = &self.links[neighbour];
        Packet {
            incarnation: self.incarnation,
            heard_incarnation: link.incarnation,
            epoch: self.epoch,
            hears_you: link.is_heard(now),
            wants_acknowledgement: link.usable && !link.confirmed,
            leaves: false,
            occasion: Occasion::News,
            received: link.received,
            body: None,
        }
    }
}

/// An agent with its surroundings, during one step.
pub(super) struct AgentStep<'a, S: Protocol, E> {
    pub agent: &'a mut ResilientAgent<S>,
    pub resilient: &'a Resilient<S>,
    pub now: Nanos,
    pub effects: &'a mut E,
}

impl<S: Protocol, E: Effects<Packet<S::Message>>> AgentStep<'_, S, E> {
    pub fn handle(mut self, input: Input<Packet<S::Message>>) {
        match input {
            Input::Start => self.begin(),
            Input::Message { neighbour, message } => {
                self.begin();
                self.hear(neighbour, message);
            }
            Input::Timer(TICK) => self.retransmit(),
            Input::Timer(Timer::HEARTBEAT) => self.heartbeat(),
            // Timers of earlier epochs are ignored.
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
            // For a request, the change of the problem follows, and begins a new epoch.
            Input::AttributesChanged(attributes) if self.resilient.epochs.is_some() => {
                self.agent.local.attributes = attributes;
                return;
            }
            Input::AttributesChanged(attributes) => {
                self.step_inner(Input::AttributesChanged(attributes));
            }
            Input::Submit(job) => self.step_inner(Input::Submit(job)),
            Input::Withdraw(job) => self.step_inner(Input::Withdraw(job)),
            Input::TaskEnded { job, task } => self.step_inner(Input::TaskEnded { job, task }),
            // Only this transport watches neighbours.
            Input::NeighbourDown(_) | Input::NeighbourUp(_) => return,
            Input::Resumed => {
                for link in &mut self.agent.links {
                    link.trust(self.now);
                }
                if self.agent.started && !self.restarts() {
                    self.step_inner(Input::Resumed);
                }
            }
            Input::ProblemChanged(problem) => {
                if problem > self.agent.epoch.problem {
                    self.enter_epoch(Epoch { problem, number: 0 });
                }
                // The news may reach this node alone, so it cannot wait for a neighbour to wake it.
                self.begin();
            }
            // It says goodbye and nothing more. If it returns with its memory, it trusts its
            // neighbours again.
            // Runs with a world have no reliable transport.
            Input::Percept(_) => {}
            Input::Leaving => {
                if self.resilient.epochs.is_none() {
                    // Jobs may still be handed over, ahead of the goodbye.
                    self.step_inner(Input::Leaving);
                }
                for neighbour in 0..self.agent.links.len() {
                    let packet = self.agent.packet(neighbour, self.now);
                    self.effects.send(
                        neighbour,
                        Packet {
                            leaves: true,
                            wants_acknowledgement: false,
                            ..packet
                        },
                    );
                }
                return;
            }
        }
        self.acknowledge_and_schedule();
    }

    fn restarts(&self) -> bool {
        self.resilient.restarts()
    }

    /// Starts a new epoch without a neighbour that is taken for dead.
    pub fn lose(mut self, neighbour: usize) {
        self.agent.links[neighbour].usable = false;
        self.enter_epoch(self.agent.epoch.next());
        self.acknowledge_and_schedule();
    }

    /// Starts the node, unless it has started.
    fn begin(&mut self) {
        if !self.agent.started {
            for link in &mut self.agent.links {
                link.trust(self.now);
            }
            self.schedule_probes();
            self.step_inner(Input::Start);
            self.agent.started = true;
        }
    }

    fn hear(&mut self, neighbour: usize, packet: Packet<S::Message>) {
        let link = &mut self.agent.links[neighbour];
        if packet.incarnation < link.incarnation {
            // Sent before the neighbour restarted.
            return;
        }
        let was_usable = link.usable;
        let is_new = packet.incarnation > link.incarnation;
        let is_mutual = packet.hears_you && packet.heard_incarnation == self.agent.incarnation;
        if is_mutual && !was_usable && !is_new {
            link.double_patience();
        }
        link.hear(&self.resilient.timing, self.now, is_mutual);
        link.incarnation = packet.incarnation;
        link.usable = (link.usable || is_mutual) && !packet.leaves;
        link.owes_acknowledgement |= packet.wants_acknowledgement;
        let has_gone = was_usable && (is_new || !link.usable);
        let has_come = link.usable && (is_new || !was_usable);
        if !self.restarts() {
            if is_new {
                // What was on its way to the earlier incarnation is void.
                self.agent.links[neighbour].start_over(&self.resilient.timing);
            }
            if has_gone {
                self.step_inner(Input::NeighbourDown(neighbour));
            }
            if has_come {
                self.step_inner(Input::NeighbourUp(neighbour));
            }
        } else if has_gone || has_come {
            // The set of neighbours has changed, so the strategy starts over. The new epoch is
            // above both known ones, so that the neighbour starts over too.
            self.enter_epoch(self.agent.epoch.max(packet.epoch).next());
            return;
        }
        // If it was sent to this node before it restarted, the answer tells the sender about the
        // restart.
        if packet.heard_incarnation < self.agent.incarnation || packet.epoch < self.agent.epoch {
            return;
        }
        if packet.epoch > self.agent.epoch {
            // Some other node has seen a change. Its epoch spreads through the network like this.
            self.enter_epoch(packet.epoch);
        }
        let link = &mut self.agent.links[neighbour];
        link.acknowledge(&packet, &self.resilient.timing, self.now);
        if let Some((number, message)) = packet.body
            && link.usable
            && (number == UNNUMBERED || link.received.insert(number))
        {
            self.step_inner(Input::Message { neighbour, message });
        }
    }

    /// Does what is due periodically, for this node or for its inner agent.
    fn heartbeat(&mut self) {
        if self.agent.probe_at <= self.now {
            self.detect_failures();
            self.probe();
        }
        let expiries = &mut self.agent.inner_heartbeats;
        if let Some(position) = expiries.iter().position(|at| *at <= self.now) {
            expiries.swap_remove(position);
            self.step_inner(Input::Timer(Timer::HEARTBEAT));
        }
    }

    /// Gives up the neighbours that have been silent for too long.
    fn detect_failures(&mut self) {
        let timing = &self.resilient.timing;
        let mut lost = Vec::new();
        let mut is_any_late = false;
        for (neighbour, link) in self.agent.links.iter_mut().enumerate() {
            if link.give_up_overdue(self.now) {
                lost.push(neighbour);
            }
            is_any_late |= link.usable && link.silence(self.now) > timing.longest_silence;
        }
        if !self.restarts() {
            for neighbour in lost {
                self.step_inner(Input::NeighbourDown(neighbour));
            }
        } else if !lost.is_empty() {
            self.enter_epoch(self.agent.epoch.next());
        }
        // After false alarms, a verdict takes longer than the settings say. An ordinary timer shows
        // that one is still pending.
        if is_any_late {
            self.effects.wake_after(timing.probe_interval, TICK);
        }
    }

    /// Sends a heartbeat to each neighbour, lost or not.
    fn probe(&mut self) {
        for neighbour in 0..self.agent.links.len() {
            // A neighbour hears what is still leaving, so a heartbeat behind that would be useless.
            if self.effects.busy_until(neighbour) <= self.now {
                self.transmit(neighbour, None, Occasion::Heartbeat);
            }
        }
        self.schedule_probes();
    }

    fn schedule_probes(&mut self) {
        let interval = self.resilient.timing.probe_interval;
        self.agent.probe_at = self.now + interval;
        self.effects.wake_after(interval, Timer::HEARTBEAT);
    }

    /// Retransmits what is due.
    fn retransmit(&mut self) {
        let now = self.now;
        let timing = &self.resilient.timing;
        self.agent.tick_at.take_if(|at| *at <= now);
        for neighbour in 0..self.agent.links.len() {
            for body in self.agent.links[neighbour].due_retransmissions(timing, now) {
                self.transmit(neighbour, body, Occasion::Timeout);
            }
        }
    }

    /// Replaces the inner agent by a new one for a later epoch. It starts without any assignments.
    fn enter_epoch(&mut self, epoch: Epoch) {
        let agent = &mut *self.agent;
        if let Some(epochs) = &self.resilient.epochs {
            for request in (epochs.noted_assignments)(&self.resilient.inner, &agent.inner) {
                self.effects.note(EventKind::Assigned {
                    request,
                    holder: None,
                    credits: Credits::ZERO,
                });
            }
        }
        agent.epoch = epoch;
        agent.renew_inner(self.resilient);
        agent.timers.clear();
        agent.inner_heartbeats.clear();
        agent.versions.base = agent.versions.highest;
        for link in &mut agent.links {
            link.start_over(&self.resilient.timing);
        }
        if epoch.problem > 0 {
            self.step_inner(Input::ProblemChanged(epoch.problem));
        }
        if !self.agent.started {
            return;
        }
        self.step_inner(Input::Start);
        for neighbour in 0..self.agent.links.len() {
            if !self.restarts() && !self.agent.links[neighbour].usable {
                self.step_inner(Input::NeighbourDown(neighbour));
            }
        }
    }

    fn step_inner(&mut self, input: Input<S::Message>) {
        let ResilientAgent {
            inner,
            versions,
            epoch,
            started,
            ..
        } = &mut *self.agent;
        let mut inside = InnerEffects {
            effects: &mut *self.effects,
            versions,
            epoch: *epoch,
            has_started: *started,
            sent: Vec::new(),
            set: Vec::new(),
        };
        self.resilient
            .inner
            .step(inner, input, self.now, &mut inside);
        let InnerEffects { sent, set, .. } = inside;
        for (delay, timer) in set {
            if timer == Timer::HEARTBEAT {
                self.agent.inner_heartbeats.push(self.now + delay);
                self.effects.wake_after(delay, timer);
                continue;
            }
            self.agent.timers_set += 1;
            self.agent.timers.push((self.agent.timers_set, timer));
            self.effects.wake_after(delay, Timer(self.agent.timers_set));
        }
        for (neighbour, message) in sent {
            // A lost neighbour receives everything again when it is found.
            if !self.agent.links[neighbour].usable {
                continue;
            }
            if self.resilient.inner.topic(&message).kind == MessageKind::Heartbeat {
                self.transmit(neighbour, Some((UNNUMBERED, message)), Occasion::Heartbeat);
            } else {
                let number = self.agent.links[neighbour].enqueue(&message);
                self.transmit(neighbour, Some((number, message)), Occasion::News);
            }
        }
    }

    /// Sends the acknowledgements that neighbours wait for, and sets the timer for the next tick.
    fn acknowledge_and_schedule(&mut self) {
        if !self.agent.started {
            return;
        }
        // On a busy link, one cumulative acknowledgement follows once it is free.
        let mut free_at: Option<Nanos> = None;
        for neighbour in 0..self.agent.links.len() {
            let link = &self.agent.links[neighbour];
            if link.owes_acknowledgement || (link.awaits_acknowledgement() && link.due.is_none()) {
                match self.effects.busy_until(neighbour) {
                    until if until > self.now => {
                        free_at = Some(until.min(free_at.unwrap_or(until)));
                    }
                    _ => self.transmit(neighbour, None, Occasion::News),
                }
            }
        }
        let due = self
            .agent
            .links
            .iter()
            .filter(|link| link.usable)
            .filter_map(|link| link.due);
        let Some(next) = due.chain(free_at).min() else {
            return;
        };
        if self.agent.tick_at.is_none_or(|at| next < at) {
            self.agent.tick_at = Some(next);
            self.effects.wake_after(next.saturating_sub(self.now), TICK);
        }
    }

    fn transmit(&mut self, neighbour: usize, body: Option<(u32, S::Message)>, occasion: Occasion) {
        let packet = self.agent.packet(neighbour, self.now);
        let link = &mut self.agent.links[neighbour];
        let mut wants_acknowledgement = false;
        // Heartbeats stand apart: nothing waits for them, and they settle no debt.
        if occasion != Occasion::Heartbeat {
            wants_acknowledgement = packet.wants_acknowledgement || (link.usable && body.is_some());
            link.transmitted(wants_acknowledgement, self.now);
        }
        self.effects.send(
            neighbour,
            Packet {
                wants_acknowledgement,
                occasion,
                body,
                ..packet
            },
        );
        if occasion != Occasion::Heartbeat {
            link.busy_until = self.effects.busy_until(neighbour);
        }
    }
}

/// The world as the inner agent sees it. Its messages and timers are collected until its step is
/// over.
struct InnerEffects<'a, M, E> {
    effects: &'a mut E,
    versions: &'a mut Versions,
    epoch: Epoch,
    has_started: bool,
    sent: Vec<(usize, M)>,
    set: Vec<(Nanos, Timer)>,
}

impl<M: Clone, E: Effects<Packet<M>>> Effects<M> for InnerEffects<'_, M, E> {
    fn send(&mut self, neighbour: usize, message: M) {
        self.sent.push((neighbour, message));
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        self.set.push((delay, timer));
    }

    fn start_task(&mut self, job: JobId, task: u16) {
        self.effects.start_task(job, task);
    }

    fn stop_task(&mut self, job: JobId, task: u16) {
        self.effects.stop_task(job, task);
    }

    fn busy_until(&self, neighbour: usize) -> Nanos {
        self.effects.busy_until(neighbour)
    }

    fn is_reliable(&self) -> bool {
        true
    }

    fn report(&mut self, job: JobId, event: JobEvent) {
        self.effects.report(job, event);
    }

    fn note(&mut self, mut what: EventKind) {
        if let EventKind::Bid { version, .. } | EventKind::BidWithdrawn { version, .. } = &mut what
        {
            *version += self.versions.base;
            self.versions.highest = self.versions.highest.max(*version);
        }
        if let EventKind::Price { version, .. } = &mut what
            && *version > 0
        {
            // The prices of a new auction replace all earlier ones.
            *version = version.saturating_add(self.epoch.rank() << 36);
        }
        // A new epoch is not a new start of the node.
        if !(self.has_started && matches!(what, EventKind::Started)) {
            self.effects.note(what);
        }
    }
}
