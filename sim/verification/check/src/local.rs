//! One node and everything pending there: its start, its timers, and the messages in flight to it.
//!
//! Between two events at a node, only the messages in flight to it can change. So the state of the
//! system consists of one local state per node, and what can happen next at a node depends on its
//! local state alone.

use std::cmp::Ordering;
use std::rc::Rc;

use huddle_problem::event::EventKind;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{Container, ContainerId};
use huddle_protocol::{Description, Input, Inspect, Timer};
use smallvec::SmallVec;

use super::LinkOrder;
use super::agents::{AgentRef, Agents, Effect, InFlightRef, MessageRef, Rules};
use huddle_runtime::schedule::{Step, StepKind};

/// A message in flight, or a signal that follows from a fault.
pub struct InFlight {
    /// The step in which it arrives: a delivery, a time-out, a detection or a probe.
    pub arrival: Step,
    pub message: MessageRef,
}

impl InFlight {
    /// Position of the sender among the receiver's neighbours.
    pub fn neighbour(&self) -> usize {
        self.arrival
            .kind
            .neighbour()
            .expect("it comes from a neighbour") as usize
    }

    /// Whether an agent sent it.
    pub fn is_message(&self) -> bool {
        matches!(self.arrival.kind, StepKind::Delivery { .. })
    }

    /// The sender and the kind of arrival, in one number.
    pub fn channel(&self) -> u64 {
        let kind = match self.arrival.kind {
            StepKind::Delivery { .. } => 0,
            StepKind::Timeout { .. } => 1,
            StepKind::Detection { .. } => 2,
            _ => 3,
        };
        (self.neighbour() as u64) << 2 | kind
    }

    /// How many messages of an inbox were sent before this one on its channel.
    fn ahead_in<'i>(&self, inbox: impl Iterator<Item = &'i Queued>) -> usize {
        let others = inbox.map(|other| &other.in_flight);
        others
            .filter(|other| other.channel() == self.channel() && other.arrival < self.arrival)
            .count()
    }

    /// Whether it can be the next of an inbox to arrive.
    pub fn may_arrive<'i>(
        &self,
        inbox: impl Iterator<Item = &'i Queued>,
        order: LinkOrder,
    ) -> bool {
        order == LinkOrder::Any || !self.is_message() || self.ahead_in(inbox) == 0
    }

    /// A message to a neighbour of a node. `arrival` gets the position of that node among the
    /// receiver's neighbours.
    fn towards(
        agents: &mut Agents<'_>,
        (from, neighbour): (ContainerId, usize),
        message: MessageRef,
        arrival: impl FnOnce(u32) -> StepKind,
    ) -> InFlightRef {
        let (node, back) = other_end(agents.rules.container(), from, neighbour);
        agents.in_flight(
            message,
            Step {
                node,
                kind: arrival(back),
            },
        )
    }

    /// The time-out at the sender if this message or its acknowledgement is lost; `None` if the
    /// sender does not wait for one.
    pub fn timeout(&self, agents: &mut Agents<'_>) -> Option<InFlightRef> {
        let Step {
            node,
            kind: StepKind::Delivery { number, .. },
        } = self.arrival
        else {
            return None;
        };
        let signal = (agents.rules.faults.as_ref()?.overdue)(&self.message.value)?;
        let signal = agents.message(node, self.neighbour(), signal);
        let number = agents.name(&signal).unwrap_or(number);
        let arrival = |neighbour| StepKind::Timeout { neighbour, number };
        Some(Self::towards(
            agents,
            (node, self.neighbour()),
            signal,
            arrival,
        ))
    }

    /// The steps in which this message, or else its acknowledgement, is lost.
    pub fn losses(&self) -> [Step; 2] {
        let neighbour = self.neighbour() as u32;
        let number = self.arrival.kind.number();
        let kinds = [
            StepKind::Loss { neighbour, number },
            StepKind::Unacknowledged { neighbour, number },
        ];
        kinds.map(|kind| Step {
            kind,
            ..self.arrival
        })
    }
}

/// A message in an inbox, with what it can still do to the agent there.
#[derive(Clone)]
pub struct Queued {
    pub in_flight: InFlightRef,
    pub effect: Rc<Description>,
}

impl Queued {
    /// The order of an inbox: by sender and effect, so that states with equal descriptions list
    /// their messages alike.
    pub fn compare(&self, other: &Self) -> Ordering {
        let by_channel = self.in_flight.channel().cmp(&other.in_flight.channel());
        by_channel
            .then_with(|| self.effect.plain().cmp(&other.effect.plain()))
            .then_with(|| self.effect.readings().cmp(other.effect.readings()))
            .then_with(|| self.in_flight.arrival.cmp(&other.in_flight.arrival))
    }
}

/// The neighbour of a node at this position, and the position of the node among the neighbours of
/// that one.
pub fn other_end(container: &Container, node: ContainerId, neighbour: usize) -> (ContainerId, u32) {
    let link = container.links(node).start + neighbour as u32;
    let target = container.target(link);
    (
        target,
        container.reverse(link) - container.links(target).start,
    )
}

/// What leaves a node in an event, and its notes for the recording.
pub type Output = (SmallVec<InFlightRef, 4>, Vec<EventKind>);

/// A node of a graph as numbers: see [`LocalState::pack`].
pub type Packed = SmallVec<u32, 10>;

/// One node and everything pending there.
#[derive(Clone)]
pub struct LocalState {
    pub node: ContainerId,
    pub agent: AgentRef,
    /// Whether it has yet to start by itself.
    pub start_pending: bool,
    pub timers: SmallVec<Timer, 2>,
    /// Messages sent so far, by neighbour. Those with a [name](Agents::name) do not count.
    pub sent: SmallVec<u32, 4>,
    /// Number of crashes so far.
    pub incarnation: u16,
    /// Whether it has crashed and not restarted.
    pub is_down: bool,
    /// In the order of [`Queued::compare`].
    pub inbox: Vec<Queued>,
}

impl LocalState {
    /// A node in its initial state. It waits to be woken.
    pub fn new(agents: &mut Agents<'_>, node: ContainerId) -> Self {
        let sent = SmallVec::from_elem(0, agents.rules.container().neighbours(node).len());
        let agent = agents.fresh(node, 0);
        let timers = SmallVec::new();
        let inbox = Vec::new();
        Self {
            node,
            agent,
            start_pending: false,
            timers,
            sent,
            incarnation: 0,
            is_down: false,
            inbox,
        }
    }

    /// What is in flight to it.
    pub fn inbox(&self) -> impl Iterator<Item = &InFlightRef> {
        self.inbox.iter().map(|queued| &queued.in_flight)
    }

    /// Whether it is down for good.
    pub fn is_gone(&self, rules: &Rules<'_>) -> bool {
        self.is_down && !rules.budget().restarts
    }

    /// Whether nothing is pending.
    pub fn is_quiescent(&self, rules: &Rules<'_>) -> bool {
        let is_idle = !self.start_pending && self.timers.is_empty() && self.inbox.is_empty();
        if self.is_down {
            self.is_gone(rules)
        } else {
            is_idle
        }
    }

    /// Everything that can happen next at this node, except faults. With [`LinkOrder::Any`], that
    /// is all that is pending.
    pub fn events(&self, rules: &Rules<'_>, order: LinkOrder) -> SmallVec<StepKind, 8> {
        if self.is_down {
            return SmallVec::from_iter(rules.budget().restarts.then_some(StepKind::Restart));
        }
        let mut events = SmallVec::new();
        if self.start_pending {
            events.push(StepKind::Start);
        }
        for equal in self.timers.chunk_by(Timer::eq) {
            events.push(StepKind::Timer(equal[0]));
        }
        let next = self
            .inbox()
            .filter(|in_flight| in_flight.may_arrive(self.inbox.iter(), order));
        events.extend(next.map(|in_flight| in_flight.arrival.kind));
        events
    }

    /// The false suspicions that this node can have now, if they are explored.
    pub fn suspicions(&self, rules: &Rules<'_>) -> Vec<StepKind> {
        let faults = rules
            .faults
            .as_ref()
            .filter(|faults| faults.budget.false_alarms > 0 && !self.is_down);
        let Some(faults) = faults else {
            return Vec::new();
        };
        let matters = |neighbour: &usize| {
            !rules
                .strategy
                .is_spent(&self.agent.value, *neighbour, &faults.suspicion)
        };
        let neighbours = (0..self.sent.len()).filter(matters);
        neighbours
            .map(|neighbour| StepKind::Suspicion {
                neighbour: neighbour as u32,
            })
            .collect()
    }

    /// Lets an event happen. Returns `None`, and changes nothing, if it cannot happen now.
    pub fn step(&mut self, agents: &mut Agents<'_>, kind: StepKind) -> Option<Output> {
        let rules = agents.rules;
        let node = self.node;
        let mut probe = None;
        let input = match kind {
            // The agent notices nothing, but the sender will time out. If only the acknowledgement
            // is lost, the message itself stays in flight.
            StepKind::Loss { neighbour, number }
            | StepKind::Unacknowledged { neighbour, number } => {
                let position = self.position(StepKind::Delivery { neighbour, number })?;
                let timeout = self.inbox[position].in_flight.timeout(agents)?;
                if matches!(kind, StepKind::Loss { .. }) {
                    self.inbox.remove(position);
                }
                return Some((SmallVec::from([timeout]), Vec::new()));
            }
            StepKind::Restart if self.is_down && rules.budget().restarts => {
                self.is_down = false;
                Input::Start
            }
            _ if self.is_down => return None,
            StepKind::Crash => return Some((self.crash(agents)?, Vec::new())),
            StepKind::Start => std::mem::take(&mut self.start_pending).then_some(Input::Start)?,
            StepKind::Timer(timer) => {
                Input::Timer(self.timers.remove(self.timers.binary_search(&timer).ok()?))
            }
            // The suspected neighbour is alive, so it will probe this node at some later time.
            StepKind::Suspicion { neighbour } => {
                let faults = rules
                    .faults
                    .as_ref()
                    .filter(|_| self.suspicions(rules).contains(&kind))?;
                let neighbour = neighbour as usize;
                let signal = agents.message(node, neighbour, faults.suspected.clone());
                let arrival = |neighbour| StepKind::Probe { neighbour };
                probe = Some(InFlight::towards(
                    agents,
                    (node, neighbour),
                    signal,
                    arrival,
                ));
                let message = agents.message(node, neighbour, faults.suspicion.clone());
                Input::Message { neighbour, message }
            }
            // A delivery, a time-out, a detection or a probe: all wait in the inbox.
            _ => {
                let in_flight = self.inbox.remove(self.position(kind)?).in_flight;
                Input::Message {
                    neighbour: in_flight.neighbour(),
                    message: Rc::clone(&in_flight.message),
                }
            }
        };
        let reaction = agents.step((node, &self.agent), input);
        let (agent, outbox) = &*reaction;
        self.agent = Rc::clone(agent);
        self.timers
            .extend(outbox.timers.iter().map(|(_, timer)| *timer));
        self.timers.order();
        self.normalise_inbox(agents);
        let sent = outbox.sent.iter().map(|(to, message)| {
            // The node has yet to notice this crash again.
            if let Some(ended) = rules
                .faults
                .as_ref()
                .and_then(|faults| (faults.crash_in)(&message.value))
            {
                let kind = StepKind::Detection {
                    neighbour: *to as u32,
                    incarnation: u32::from(ended) + 1,
                };
                return agents.in_flight(Rc::clone(message), Step { node, kind });
            }
            let number = agents.name(message).unwrap_or_else(|| {
                self.sent[*to] += 1;
                self.sent[*to]
            });
            let arrival = |neighbour| StepKind::Delivery { neighbour, number };
            InFlight::towards(agents, (node, *to), Rc::clone(message), arrival)
        });
        Some((sent.chain(probe).collect(), outbox.notes.clone()))
    }

    /// The position in the inbox of what arrives in this event.
    fn position(&self, arrival: StepKind) -> Option<usize> {
        self.inbox()
            .position(|in_flight| in_flight.arrival.kind == arrival)
    }

    /// Crashes the node, and returns the signals by which its neighbours notice. Messages in flight
    /// to it are lost, because its next incarnation would ignore them. After a restart it can still
    /// notice crashes of neighbours.
    fn crash(&mut self, agents: &mut Agents<'_>) -> Option<SmallVec<InFlightRef, 4>> {
        let rules = agents.rules;
        let node = self.node;
        let faults = rules.faults.as_ref()?;
        let signal = (faults.crashed)(self.incarnation);
        let restarts = faults.budget.restarts;
        self.is_down = true;
        self.start_pending = false;
        self.incarnation += 1;
        self.timers.clear();
        self.inbox.retain(|one| {
            restarts && matches!(one.in_flight.arrival.kind, StepKind::Detection { .. })
        });
        if restarts {
            self.agent = agents.fresh(node, self.incarnation);
            self.normalise_inbox(agents);
        }
        let arrival = |neighbour| StepKind::Detection {
            neighbour,
            incarnation: self.incarnation.into(),
        };
        let to = |to| {
            let signal = agents.message(node, to, signal.clone());
            InFlight::towards(agents, (node, to), signal, arrival)
        };
        Some((0..self.sent.len()).map(to).collect())
    }

    /// Adds a message in flight to the node, unless the node is down for good.
    pub fn enqueue(&mut self, agents: &mut Agents<'_>, in_flight: InFlightRef) {
        if self.is_gone(agents.rules) {
            return;
        }
        match agents.effect(&self.agent, &in_flight) {
            Effect::Pending(effect) => {
                self.inbox.push(Queued { in_flight, effect });
                self.inbox.order_by(Queued::compare);
            }
            Effect::Absorbed(agent) => {
                self.agent = agent;
                self.normalise_inbox(agents);
            }
        }
    }

    /// After a change of the agent, drops the messages that have no effect any more, and sorts the
    /// others.
    fn normalise_inbox(&mut self, agents: &mut Agents<'_>) {
        let mut position = 0;
        while let Some(queued) = self.inbox.get_mut(position) {
            match agents.effect(&self.agent, &queued.in_flight) {
                Effect::Pending(effect) => {
                    queued.effect = effect;
                    position += 1;
                }
                Effect::Absorbed(agent) => {
                    self.inbox.remove(position);
                    // The other messages may have another effect on the changed agent.
                    self.agent = agent;
                    position = 0;
                }
            }
        }
        self.inbox.order_by(Queued::compare);
    }

    /// Its incarnation, whether it is down, and whether it has yet to start, in one number.
    fn status(&self) -> u32 {
        u32::from(self.incarnation) << 2
            | u32::from(self.is_down) << 1
            | u32::from(self.start_pending)
    }

    /// Everything except the inbox, including the message numbers that schedules need.
    pub fn pack(&self) -> Packed {
        let mut packed = Packed::from([
            self.node.0,
            self.agent.id as u32,
            self.status(),
            self.timers.len() as u32,
        ]);
        packed.extend(self.timers.iter().map(|timer| timer.0));
        packed.extend(&self.sent);
        packed
    }

    /// Describes all that can influence what the node does with this inbox; `None` if the strategy
    /// cannot.
    pub fn describe<'i>(
        &self,
        inbox: impl Iterator<Item = &'i Queued> + Clone,
        rules: &Rules<'_>,
    ) -> Option<Description> {
        let mut state = Description::default();
        state.word(u64::from(self.node.0) << 32 | u64::from(self.status()));
        for timer in &self.timers {
            state.word(timer.0.into());
        }
        state.word(u64::MAX);
        if !self.is_gone(rules) {
            state.part(self.agent.summary.description.as_ref()?);
        }
        for Queued { in_flight, effect } in inbox.clone() {
            state.part(effect);
            if rules.order == LinkOrder::Fifo {
                state.word(in_flight.ahead_in(inbox.clone()) as u64);
            }
        }
        Some(state)
    }
}
