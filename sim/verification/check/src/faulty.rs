//! Strategies with faults, for exhaustive checking: resilient agents driven by losses and crashes
//! instead of time.
//!
//! The agents are those of runs with faults ([`Resilient`]), with their message numbers, epochs,
//! duplicates and restarts. Only the effects of time are replaced:
//!
//! - Everything sent counts as acknowledged, unless the message or its acknowledgement is lost.
//!   Then the sender's time-out fires at any later time. Earlier time-outs would only duplicate the
//!   message, and duplicates are dropped.
//! - Answers to neighbours that are not lost are left out: they only acknowledge, or repeat what
//!   the node announces anyway.
//! - Each neighbour notices a crash at any later time. If it lasts, it is noticed again whenever a
//!   late packet has made the node look alive.
//! - A neighbour is falsely suspected as often as the budget allows. Then it probes at any
//!   later time, and is found again. After a restart, a probe also takes the place of a lost packet
//!   that is out of date. There are no other probes.

use std::mem::discriminant;
use std::sync::Arc;

use huddle_problem::model::Local;
use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::plan::Nanos;
use huddle_protocol::strategy::{Decision, Footprint, Inspect, Strategy};
use huddle_protocol::{
    AnyStrategy, AnyValue, Description, Effects, Input, Outbox, Packet, Protocol, Resilient,
    ResilientAgent, TIMELESS,
};
use serde::{Deserialize, Serialize};

use super::faults::{FaultBudget, Faults};

type Agent = ResilientAgent<AnyStrategy>;

/// A resilient strategy without time.
struct Faulty {
    resilient: Resilient<AnyStrategy>,
    instance: Arc<Instance>,
    /// Whether crashed nodes stay away. Otherwise their restart ends a wrong belief that they are
    /// alive, and a second notice is left out.
    crashes_last: bool,
}

/// What a node can receive.
#[derive(Clone, Serialize, Deserialize)]
pub enum Wire {
    /// A packet.
    Packet(Packet<AnyValue>),
    /// The time-out of a packet that it sent.
    Overdue(Packet<AnyValue>),
    /// The crash of a neighbour in this incarnation. If a node sends it, it is for that node
    /// itself.
    Crashed(u16),
    /// The false suspicion that a neighbour is dead.
    Suspicion,
    /// The time to probe a neighbour that has suspected this node.
    Suspected,
    /// The probe. It is repeated until it arrives, so its loss is no event.
    Probe(Packet<AnyValue>),
    /// Nothing. Used instead of a time-out, it makes a loss permanent.
    #[cfg(test)]
    Answered,
}

/// Makes a strategy resilient. Returns it with the faults to explore, and the signals by which its
/// agents learn of them.
pub fn with_faults(
    strategy: AnyStrategy,
    instance: &Arc<Instance>,
    budget: FaultBudget,
) -> (AnyStrategy, Faults) {
    let resilient = Resilient::new(strategy, TIMELESS);
    let crashed = |incarnation| AnyValue::new(Wire::Crashed(incarnation));
    let suspicion = AnyValue::new(Wire::Suspicion);
    let suspected = AnyValue::new(Wire::Suspected);
    let faulty = Faulty {
        resilient,
        instance: Arc::clone(instance),
        crashes_last: !budget.restarts,
    };
    let crash_in = |wire: &AnyValue| {
        if let Wire::Crashed(number) = wire.get() {
            Some(*number)
        } else {
            None
        }
    };
    (
        AnyStrategy::new(faulty),
        Faults {
            budget,
            overdue,
            is_copy,
            crashed,
            crash_in,
            suspicion,
            suspected,
        },
    )
}

/// The time-out of a lost packet. Only packets that ask for an answer are retransmitted.
fn overdue(wire: &AnyValue) -> Option<AnyValue> {
    match wire.get() {
        Wire::Packet(packet) if packet.wants_acknowledgement => {
            Some(AnyValue::new(Wire::Overdue(packet.clone())))
        }
        _ => None,
    }
}

/// Within a run, the head of a packet says what it carries.
fn is_copy(one: &AnyValue, other: &AnyValue) -> bool {
    let head = |wire: &Wire| {
        let (Wire::Packet(packet) | Wire::Overdue(packet) | Wire::Probe(packet)) = wire else {
            return None;
        };
        let number = packet.body.as_ref().map(|(number, _)| *number);
        Some((
            discriminant(wire),
            packet.incarnation,
            packet.heard_incarnation,
            packet.epoch,
            packet.wants_acknowledgement,
            number,
        ))
    };
    head(one.get()) == head(other.get())
}

impl Protocol for Faulty {
    type Agent = Agent;
    type Message = Wire;

    fn agent(&self, local: &Local, incarnation: u16) -> Agent {
        self.resilient.agent(local, incarnation)
    }

    fn step<E: Effects<Wire>>(
        &self,
        agent: &mut Agent,
        input: Input<Wire>,
        _now: Nanos,
        effects: &mut E,
    ) {
        let resilient = &self.resilient;
        let mut outbox = Outbox::default();
        let mut probed = None;
        match input {
            Input::Start => resilient.step(agent, Input::Start, 0, &mut outbox),
            Input::Timer(kind) => {
                if let Some(number) = agent.longest_pending(kind) {
                    resilient.step(agent, Input::Timer(number), 0, &mut outbox);
                }
            }
            Input::Message { neighbour, message } => match message {
                Wire::Packet(message) | Wire::Probe(message) => {
                    let before = agent.trusts_the_dead(neighbour);
                    resilient.step(agent, Input::Message { neighbour, message }, 0, &mut outbox);
                    if !before && agent.trusts_the_dead(neighbour) {
                        // Where crashes last, each node has only its first incarnation.
                        effects.send(neighbour, Wire::Crashed(0));
                    }
                }
                Wire::Overdue(packet) if agent.must_probe(neighbour, &packet) => {
                    probed = Some(neighbour);
                }
                Wire::Overdue(packet) => agent.time_out(resilient, neighbour, packet, &mut outbox),
                Wire::Crashed(incarnation) => {
                    agent.note_crash(neighbour, self.crashes_last);
                    agent.give_up(resilient, neighbour, incarnation, &mut outbox);
                }
                Wire::Suspicion => agent.suspect(resilient, neighbour, &mut outbox),
                Wire::Suspected => {
                    resilient.step(agent, Input::Start, 0, &mut outbox);
                    probed = Some(neighbour);
                }
                #[cfg(test)]
                Wire::Answered => return,
            },
            // Faults arrive as messages here.
            _ => return,
        }
        for (neighbour, packet) in outbox.sent {
            let is_answer =
                !packet.wants_acknowledgement && !packet.leaves && packet.body.is_none();
            if !(is_answer && agent.acknowledgement_is_redundant(neighbour)) {
                effects.send(neighbour, Wire::Packet(packet));
            }
        }
        for kind in outbox
            .timers
            .into_iter()
            .filter_map(|(_, number)| agent.inner_timer(number))
        {
            effects.wake_after(0, kind);
        }
        for note in outbox.notes {
            effects.note(note);
        }
        agent.settle();
        if let Some(neighbour) = probed {
            effects.send(neighbour, Wire::Probe(agent.probe(neighbour)));
        }
    }

    fn wire_bytes(&self, message: &Wire) -> u32 {
        match message {
            Wire::Packet(packet) | Wire::Probe(packet) => self.resilient.wire_bytes(packet),
            _ => 0,
        }
    }

    fn failure(&self, agent: &Agent) -> Option<String> {
        self.resilient.failure(agent)
    }

    fn summarise(&self, message: &Wire) -> String {
        let (Wire::Packet(packet) | Wire::Probe(packet)) = message else {
            return String::new();
        };
        let strategy = self.resilient.inner();
        let said = packet
            .body
            .as_ref()
            .map(|(_, message)| strategy.summarise(message))
            .unwrap_or_default();
        match (packet.epoch.number, said.is_empty()) {
            (0, _) => said,
            (epoch, true) => format!("epoch {epoch}"),
            (epoch, false) => format!("epoch {epoch}: {said}"),
        }
    }

    fn warnings(&self) -> Vec<String> {
        self.resilient.inner().warnings()
    }
}

impl Strategy for Faulty {
    type Snapshot = <Resilient<AnyStrategy> as Strategy>::Snapshot;

    fn fingerprint(&self, agent: &Agent) -> u64 {
        self.resilient.fingerprint(agent)
    }

    fn snapshot(&self, agent: &Agent) -> Self::Snapshot {
        self.resilient.snapshot(agent)
    }

    fn decide(&self, snapshot: &Self::Snapshot) -> Decision {
        self.resilient.decide(snapshot)
    }

    fn footprint(&self, agent: &Agent) -> Footprint {
        self.resilient.footprint(agent)
    }
}

impl Inspect for Faulty {
    fn describe(&self, node: ContainerId, agent: &Agent, state: &mut Description) -> bool {
        let neighbours = self.instance.container.neighbours(node);
        agent.describe(&self.resilient, (node, neighbours), state)
    }

    fn describe_message(
        &self,
        (node, receiver): (ContainerId, &Agent),
        neighbour: usize,
        message: &Wire,
        state: &mut Description,
    ) {
        let sender = self.instance.container.neighbours(node)[neighbour];
        match message {
            Wire::Packet(packet) | Wire::Probe(packet) => {
                receiver.describe_packet(&self.resilient, (sender, node), neighbour, packet, state);
            }
            Wire::Overdue(packet) => {
                receiver.describe_overdue(&self.resilient, (node, sender), packet, state);
            }
            Wire::Crashed(incarnation) => state.word(u64::from(*incarnation)),
            Wire::Suspicion | Wire::Suspected => {}
            #[cfg(test)]
            Wire::Answered => {}
        }
    }

    fn describe_content(
        &self,
        link: (ContainerId, ContainerId),
        message: &Wire,
        state: &mut Description,
    ) {
        let (kind, packet) = match message {
            Wire::Packet(packet) => (0, Some(packet)),
            Wire::Overdue(packet) => (1, Some(packet)),
            Wire::Probe(packet) => (2, Some(packet)),
            Wire::Suspicion => (3, None),
            Wire::Suspected => (4, None),
            Wire::Crashed(incarnation) => (5 + u64::from(*incarnation), None),
            #[cfg(test)]
            Wire::Answered => return,
        };
        state.word(kind);
        let Some(Packet {
            incarnation,
            heard_incarnation,
            epoch,
            wants_acknowledgement,
            body,
            ..
        }) = packet
        else {
            return;
        };
        state.word(
            u64::from(*incarnation) << 32
                | u64::from(*heard_incarnation) << 1
                | u64::from(*wants_acknowledgement),
        );
        state.word(u64::from(epoch.number));
        if let Some((number, message)) = body {
            state.word(u64::from(*number));
            self.resilient
                .inner()
                .describe_content(link, message, state);
        }
    }

    fn is_spent(&self, receiver: &Agent, neighbour: usize, message: &Wire) -> bool {
        match message {
            Wire::Packet(packet) | Wire::Probe(packet) => {
                receiver.is_spent(&self.resilient, neighbour, packet)
            }
            Wire::Overdue(packet) => {
                receiver.is_moot(neighbour, packet) && !receiver.must_probe(neighbour, packet)
            }
            Wire::Crashed(incarnation) => receiver.has_given_up(neighbour, *incarnation),
            Wire::Suspicion => !receiver.may_suspect(neighbour),
            Wire::Suspected => false,
            #[cfg(test)]
            Wire::Answered => true,
        }
    }

    fn absorb(&self, receiver: &mut Agent, neighbour: usize, message: &Wire) {
        match message {
            Wire::Packet(packet) => receiver.note_number(neighbour, packet),
            Wire::Crashed(_) => receiver.note_crash(neighbour, self.crashes_last),
            _ => {}
        }
    }

    fn views_are_local(&self) -> bool {
        self.resilient.inner().views_are_local()
    }

    fn outcome_may_vary(&self) -> bool {
        self.resilient.inner().outcome_may_vary()
    }
}
