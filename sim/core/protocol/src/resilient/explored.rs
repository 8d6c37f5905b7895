//! Resilient agents without time, for `huddle check`.
//!
//! The check explores orders of events, not durations. It replaces time-outs by their effects:
//!
//! - A time-out that fires too early only duplicates a message, and duplicates are dropped. So a
//!   node only retransmits what was lost, or whose acknowledgement was lost. Everything else counts
//!   as acknowledged when it is sent ([`ResilientAgent::settle`]).
//! - A neighbour is given up at any moment after it has crashed. If it stays away, that happens
//!   again whenever a late packet has made it look alive. A living one is given up when the check
//!   says so, and probes later.

use huddle_model::ContainerId;
use huddle_model::order::OrderItems;
use huddle_model::time::Nanos;

use super::epoch::Epoch;
use super::node::{AgentStep, ResilientAgent, TICK};
use super::packet::Packet;
use super::{Resilient, Timing};
use crate::description::{Description, counter};
use crate::strategy::Inspect;
use crate::{Effects, Input, Protocol, Timer};

/// Time-outs for runs without time.
pub const TIMELESS: Timing = Timing {
    initial_timeout: 1,
    max_timeout: 1,
    max_attempts: u32::MAX,
    max_retransmissions: usize::MAX,
    probe_interval: 1,
    lost_after: Nanos::MAX,
    longest_silence: Nanos::MAX,
};

impl<S: Inspect> ResilientAgent<S> {
    /// Treats everything sent as acknowledged.
    pub fn settle(&mut self) {
        for link in &mut self.links {
            link.settle();
        }
        self.tick_at = None;
    }

    /// Retransmits a packet that was lost, or whose acknowledgement was lost, unless its epoch is
    /// out of date.
    pub fn time_out<E: Effects<Packet<S::Message>>>(
        &mut self,
        resilient: &Resilient<S>,
        neighbour: usize,
        packet: Packet<S::Message>,
        effects: &mut E,
    ) {
        if packet.epoch == self.epoch && packet.incarnation == self.incarnation {
            self.links[neighbour].unsettle(packet.body);
            resilient.step(self, Input::Timer(TICK), 0, effects);
        }
    }

    /// Gives up a neighbour that crashed in this incarnation.
    pub fn give_up<E: Effects<Packet<S::Message>>>(
        &mut self,
        resilient: &Resilient<S>,
        neighbour: usize,
        incarnation: u16,
        effects: &mut E,
    ) {
        if self.has_given_up(neighbour, incarnation) {
            return;
        }
        if self.started {
            AgentStep {
                agent: self,
                resilient,
                now: 0,
                effects,
            }
            .lose(neighbour);
        } else {
            // A node that has not started has sent nothing that would have to be repeated. It
            // starts now, because nobody else may be left to wake it.
            self.links[neighbour].usable = false;
            self.renew_inner(resilient);
            resilient.step(self, Input::Start, 0, effects);
        }
    }

    /// Records whether a neighbour that has crashed stays away.
    pub fn note_crash(&mut self, neighbour: usize, lasts: bool) {
        self.links[neighbour].is_gone = lasts;
    }

    /// Whether this agent takes a neighbour for alive again that has crashed for good.
    pub fn trusts_the_dead(&self, neighbour: usize) -> bool {
        self.links[neighbour].is_gone && self.links[neighbour].usable
    }

    /// Takes a living neighbour for dead.
    pub fn suspect<E: Effects<Packet<S::Message>>>(
        &mut self,
        resilient: &Resilient<S>,
        neighbour: usize,
        effects: &mut E,
    ) {
        if self.may_suspect(neighbour) {
            AgentStep {
                agent: self,
                resilient,
                now: 0,
                effects,
            }
            .lose(neighbour);
        }
    }

    /// Whether this agent can take a neighbour for dead.
    pub fn may_suspect(&self, neighbour: usize) -> bool {
        self.started && self.links[neighbour].usable
    }

    /// A packet that asks a neighbour for an answer.
    pub fn probe(&self, neighbour: usize) -> Packet<S::Message> {
        Packet {
            wants_acknowledgement: true,
            ..self.packet(neighbour, 0)
        }
    }

    /// The kind of the pending inner timer with this number.
    pub fn inner_timer(&self, number: Timer) -> Option<Timer> {
        let pending = self.timers.iter().find(|(pending, _)| *pending == number.0);
        pending.map(|(_, timer)| *timer)
    }

    /// The number of the inner timer of this kind that has been pending longest.
    pub fn longest_pending(&self, kind: Timer) -> Option<Timer> {
        let pending = self.timers.iter().filter(|(_, timer)| *timer == kind);
        pending.map(|(number, _)| Timer(*number)).min()
    }

    /// Whether an acknowledgement would tell a neighbour nothing new. A node that restarts or
    /// raises its epoch announces this to all neighbours that are not lost, and repeats it until it
    /// is acknowledged.
    pub fn acknowledgement_is_redundant(&self, neighbour: usize) -> bool {
        self.started && self.links[neighbour].usable
    }

    /// Whether a packet has no effect on this agent, whenever it arrives.
    pub fn is_spent(
        &self,
        resilient: &Resilient<S>,
        neighbour: usize,
        packet: &Packet<S::Message>,
    ) -> bool {
        let link = &self.links[neighbour];
        if packet.incarnation < link.incarnation {
            return true;
        }
        if packet.heard_incarnation < self.incarnation {
            // Sent to this node before it restarted. The restart is announced anyway, unless the
            // neighbour was given up.
            return link.usable && packet.incarnation == link.incarnation;
        }
        let is_known =
            self.acknowledgement_is_redundant(neighbour) && packet.incarnation == link.incarnation;
        is_known
            && packet.epoch <= self.epoch
            && (packet.epoch < self.epoch
                || packet.body.as_ref().is_none_or(|(number, message)| {
                    link.received.contains(*number)
                        || resilient.inner.is_spent(&self.inner, neighbour, message)
                }))
    }

    /// Records the number of a packet that has no other effect.
    pub fn note_number(&mut self, neighbour: usize, packet: &Packet<S::Message>) {
        if packet.epoch == self.epoch
            && packet.incarnation == self.links[neighbour].incarnation
            && packet.heard_incarnation == self.incarnation
            && let Some((number, _)) = &packet.body
        {
            self.links[neighbour].received.insert(*number);
        }
    }

    /// Whether the time-out of a packet that this agent sent no longer has an effect.
    pub fn is_moot(&self, neighbour: usize, packet: &Packet<S::Message>) -> bool {
        packet.epoch < self.epoch
            || packet.incarnation < self.incarnation
            || !self.links[neighbour].usable
    }

    /// Whether a probe must take the place of a lost packet that is not retransmitted. After a
    /// restart at either end, the neighbour may have waited for it to find this node.
    pub fn must_probe(&self, neighbour: usize, packet: &Packet<S::Message>) -> bool {
        let has_restarted = self.incarnation > 0 || self.links[neighbour].incarnation > 0;
        has_restarted && packet.incarnation == self.incarnation && self.is_moot(neighbour, packet)
    }

    /// Whether noticing this crash of a neighbour no longer has an effect.
    pub fn has_given_up(&self, neighbour: usize, incarnation: u16) -> bool {
        !self.links[neighbour].usable || self.links[neighbour].incarnation > incarnation
    }

    /// Describes everything that can influence the agent in a run without time. Everything sent
    /// must be settled.
    pub fn describe(
        &self,
        resilient: &Resilient<S>,
        (node, neighbours): (ContainerId, &[ContainerId]),
        state: &mut Description,
    ) -> bool {
        state.words([
            self.incarnation.into(),
            self.started.into(),
            self.epoch.problem,
            self.epoch.number,
        ]);
        for (position, link) in self.links.iter().enumerate() {
            state.words([
                link.incarnation,
                link.usable.into(),
                link.confirmed.into(),
                link.is_gone.into(),
            ]);
            let here = (node, self.incarnation);
            let there = (neighbours[position], link.incarnation);
            // A received number matters only while a copy of that message is, or may still be, in
            // flight.
            let numbers = numbers_on(there, here, self.epoch);
            state.aside(u64::from(link.sent));
            for number in link.received.numbers() {
                state.mark(numbers, u64::from(number));
            }
        }
        state.words(self.timers.iter().map(|(_, timer)| timer.0).ordered());
        state.word(u64::MAX);
        resilient.inner.describe(node, &self.inner, state)
    }

    /// Describes the effect that a packet in flight from `sender` to `node`, this agent's node,
    /// can still have.
    pub fn describe_packet(
        &self,
        resilient: &Resilient<S>,
        (sender, node): (ContainerId, ContainerId),
        neighbour: usize,
        packet: &Packet<S::Message>,
        state: &mut Description,
    ) {
        describe_head(packet, state);
        let Some((number, message)) = &packet.body else {
            return;
        };
        let link = &self.links[neighbour];
        let incarnations = (packet.incarnation, packet.heard_incarnation);
        let numbers = numbers_on(
            (sender, incarnations.0),
            (node, incarnations.1),
            packet.epoch,
        );
        state.reading(numbers, u64::from(*number));
        let sender_is_gone =
            !link.usable && packet.incarnation == link.incarnation && packet.epoch <= self.epoch;
        if sender_is_gone || packet.incarnation < link.incarnation {
            // The message neither reaches the strategy nor is retransmitted. One of the sender's
            // next incarnation can: another may make this node find it before.
            return;
        }
        let strategy = &resilient.inner;
        if packet.epoch == self.epoch && incarnations == (link.incarnation, self.incarnation) {
            strategy.describe_message((node, &self.inner), neighbour, message, state);
        } else if packet.epoch >= self.epoch {
            strategy.describe_content((sender, node), message, state);
        }
    }

    /// Describes a packet that this agent will retransmit.
    pub fn describe_overdue(
        &self,
        resilient: &Resilient<S>,
        link: (ContainerId, ContainerId),
        packet: &Packet<S::Message>,
        state: &mut Description,
    ) {
        describe_head(packet, state);
        let Some((number, message)) = &packet.body else {
            return;
        };
        let here = (link.0, packet.incarnation);
        let there = (link.1, packet.heard_incarnation);
        state.reading(numbers_on(here, there, packet.epoch), u64::from(*number));
        if packet.epoch < self.epoch || packet.incarnation < self.incarnation {
            // It is out of date and will not be retransmitted.
            return;
        }
        resilient.inner.describe_content(link, message, state);
    }
}

/// A node and its incarnation.
type Incarnation = (ContainerId, u16);

/// The counter of message numbers between two incarnations in an epoch.
fn numbers_on(from: Incarnation, to: Incarnation, epoch: Epoch) -> u64 {
    let kind = 3 + (u64::from(epoch.problem) << 32 | u64::from(epoch.number));
    let [from, to] = [from, to].map(|(node, number)| u64::from(number) << 32 | u64::from(node.0));
    counter(kind, from, to)
}

fn describe_head<M>(packet: &Packet<M>, state: &mut Description) {
    state.word(u64::from(packet.incarnation) << 16 | u64::from(packet.heard_incarnation));
    state.words([packet.wants_acknowledgement, packet.body.is_some()]);
    state.word(u64::from(packet.epoch.problem) << 32 | u64::from(packet.epoch.number));
}
