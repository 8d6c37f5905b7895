//! Type erasure: one type for all protocols, one for all strategies, and one for all protocols for
//! jobs.
//!
//! A runtime is compiled again for every type of protocol that it is used with, which takes much
//! longer than compiling the protocol. With an erased one it is compiled once. Each message then
//! costs an allocation, and each step a dynamic call.
//!
//! ```text
//! AnyProtocol ──▶ dyn Step ──▶ Erased<P> ──▶ P
//!                              downcasts agents and messages
//! ```

mod agent;
mod jobs;

use std::any::Any;
use std::cell::OnceCell;
use std::marker::PhantomData;
use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::Local;
use huddle_model::event::{AuctionStep, EventKind, Topic};
use huddle_model::time::Nanos;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub use self::agent::AnyAgent;
pub use self::jobs::AnyJobProtocol;
use crate::serialize::{sets_once, to_bytes};
use crate::strategy::{Decision, Footprint, Inspect, Strategy};
use crate::{
    Description, DutchClock, Effects, Input, JobEvent, JobId, Protocol, Serializable, Signal, Timer,
};

/// A protocol of any type. By default it can only be stepped; `C` is a contract beyond that.
pub struct AnyProtocol<C: ?Sized = dyn Step<Agent = AnyAgent>>(Arc<C>);

impl AnyProtocol {
    /// Erases the type of a protocol.
    pub fn of<P: Protocol>(protocol: P) -> Self {
        Self(Arc::new(Erased::<P, AnyAgent>(
            Arc::new(protocol),
            PhantomData,
        )))
    }
}

/// A strategy of any type.
pub type AnyStrategy = AnyProtocol<dyn ForRequests>;

impl AnyStrategy {
    /// Erases the type of a strategy.
    pub fn new(strategy: impl Inspect) -> Self {
        Arc::new(strategy).into()
    }
}

impl<S: Inspect> From<Arc<S>> for AnyStrategy {
    /// The same strategy: others can read what it has learned from its agents.
    fn from(strategy: Arc<S>) -> Self {
        Self(Arc::new(Erased::<S, AnyValue>(strategy, PhantomData)))
    }
}

/// An agent, a message or a snapshot of some strategy.
pub struct AnyValue(Box<dyn Value>);

impl AnyValue {
    /// Erases the type of a value.
    pub fn new(value: impl Serializable) -> Self {
        Self(Box::new(value))
    }

    /// Downcasts the value, and deserializes it first if necessary.
    ///
    /// # Panics
    /// If it has another type.
    pub fn get<T: Serializable>(&self) -> &T {
        let value: &dyn Any = &*self.0;
        value.downcast_ref().unwrap_or_else(|| {
            let serialized: &Serialized = value.downcast_ref().expect(WRONG_TYPE);
            let value: &dyn Any = &**serialized.value.get_or_init(|| serialized.read::<T>());
            value.downcast_ref().expect(WRONG_TYPE)
        })
    }

    fn get_mut<T: Serializable>(&mut self) -> &mut T {
        if let Some(serialized) = (&*self.0 as &dyn Any).downcast_ref::<Serialized>() {
            self.0 = serialized.read::<T>();
        }
        let value: &mut dyn Any = &mut *self.0;
        value.downcast_mut().expect(WRONG_TYPE)
    }

    fn take<T: Serializable>(mut self) -> T {
        self.get_mut::<T>();
        let value: Box<dyn Any> = self.0;
        *value.downcast().expect(WRONG_TYPE)
    }
}

const WRONG_TYPE: &str = "a value returns only to the strategy that made it";

impl Clone for AnyValue {
    fn clone(&self) -> Self {
        (*self.0).duplicate()
    }
}

impl Serialize for AnyValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.0.write())
    }
}

impl<'de> Deserialize<'de> for AnyValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = Vec::deserialize(deserializer)?;
        Ok(Self(Box::new(Serialized {
            bytes,
            value: OnceCell::new(),
        })))
    }
}

trait Value: Any + Send {
    fn duplicate(&self) -> AnyValue;
    fn write(&self) -> Vec<u8>;
}

impl<T: Serializable> Value for T {
    fn duplicate(&self) -> AnyValue {
        AnyValue::new(self.clone())
    }

    fn write(&self) -> Vec<u8> {
        to_bytes(self).expect("memory takes every value")
    }
}

/// A value that was serialized. It is read when its strategy needs it, since nobody else knows
/// its type.
struct Serialized {
    bytes: Vec<u8>,
    value: OnceCell<Box<dyn Value>>,
}

impl Serialized {
    fn read<T: Serializable>(&self) -> Box<dyn Value> {
        Box::new(sets_once(|| postcard::from_bytes::<T>(&self.bytes)).expect(WRONG_TYPE))
    }
}

impl Value for Serialized {
    fn duplicate(&self) -> AnyValue {
        AnyValue(Box::new(Self {
            bytes: self.bytes.clone(),
            value: OnceCell::new(),
        }))
    }

    fn write(&self) -> Vec<u8> {
        self.bytes.clone()
    }
}

/// Holds an agent of the type `T`, without naming that type itself.
pub trait Holds<T>: Clone + Send + 'static {
    fn hold(agent: T) -> Self;
    fn held(&self) -> &T;
    fn held_mut(&mut self) -> &mut T;
}

impl<T: Serializable> Holds<T> for AnyValue {
    fn hold(agent: T) -> Self {
        Self::new(agent)
    }

    fn held(&self) -> &T {
        self.get()
    }

    fn held_mut(&mut self) -> &mut T {
        self.get_mut()
    }
}

/// A protocol whose messages have erased types, and whose agents are held by an `A`.
struct Erased<P, A = AnyValue>(Arc<P>, PhantomData<fn() -> A>);

/// Such a protocol, with a step that can be called through a pointer.
pub trait Step: Protocol<Message = AnyValue> {
    fn step_in(
        &self,
        agent: &mut Self::Agent,
        input: Input<AnyValue>,
        now: Nanos,
        effects: &mut dyn Effects<AnyValue>,
    );
}

/// The contract of an erased strategy.
pub trait ForRequests: Step + Inspect<Agent = AnyValue, Snapshot = AnyValue> {}

impl<S: Inspect> ForRequests for Erased<S> {}

impl<P: Protocol, A: Holds<P::Agent>> Step for Erased<P, A> {
    fn step_in(
        &self,
        agent: &mut A,
        input: Input<AnyValue>,
        now: Nanos,
        effects: &mut dyn Effects<AnyValue>,
    ) {
        let input = input.map(AnyValue::take);
        let mut effects: &mut dyn Effects<P::Message> = &mut ErasingEffects(effects);
        self.0.step(agent.held_mut(), input, now, &mut effects);
    }
}

impl<P: Protocol, A: Holds<P::Agent>> Protocol for Erased<P, A> {
    type Agent = A;
    type Message = AnyValue;

    fn agent(&self, local: &Local, incarnation: u16) -> A {
        A::hold(self.0.agent(local, incarnation))
    }

    fn step<E: Effects<AnyValue>>(
        &self,
        agent: &mut A,
        input: Input<AnyValue>,
        now: Nanos,
        effects: &mut E,
    ) {
        self.step_in(agent, input, now, effects);
    }

    fn wire_bytes(&self, message: &AnyValue) -> u32 {
        self.0.wire_bytes(message.get())
    }

    fn topic(&self, message: &AnyValue) -> Topic {
        self.0.topic(message.get())
    }

    fn auction_step(&self, message: &AnyValue) -> Option<AuctionStep> {
        self.0.auction_step(message.get())
    }

    fn summarise(&self, message: &AnyValue) -> String {
        self.0.summarise(message.get())
    }

    fn warnings(&self) -> Vec<String> {
        self.0.warnings()
    }

    fn can_fail(&self) -> bool {
        self.0.can_fail()
    }

    fn failure(&self, agent: &A) -> Option<String> {
        self.0.failure(agent.held())
    }
}

impl<S: Inspect> Strategy for Erased<S> {
    type Snapshot = AnyValue;

    fn fingerprint(&self, agent: &AnyValue) -> u64 {
        self.0.fingerprint(agent.get())
    }

    fn snapshot(&self, agent: &AnyValue) -> AnyValue {
        AnyValue::new(self.0.snapshot(agent.get()))
    }

    fn decide(&self, snapshot: &AnyValue) -> Decision {
        self.0.decide(snapshot.get())
    }

    fn footprint(&self, agent: &AnyValue) -> Footprint {
        self.0.footprint(agent.get())
    }
}

impl<S: Inspect> Inspect for Erased<S> {
    fn recurrence(
        &self,
        agents: &[&AnyValue],
        messages: &[(ContainerId, usize, &AnyValue)],
    ) -> Option<u64> {
        let agents: Vec<&S::Agent> = agents.iter().map(|agent| agent.get()).collect();
        let messages: Vec<_> = messages
            .iter()
            .map(|(node, neighbour, message)| (*node, *neighbour, message.get()))
            .collect();
        self.0.recurrence(&agents, &messages)
    }

    fn describe(&self, node: ContainerId, agent: &AnyValue, state: &mut Description) -> bool {
        self.0.describe(node, agent.get(), state)
    }

    fn describe_message(
        &self,
        (node, receiver): (ContainerId, &AnyValue),
        neighbour: usize,
        message: &AnyValue,
        state: &mut Description,
    ) {
        self.0
            .describe_message((node, receiver.get()), neighbour, message.get(), state);
    }

    fn describe_content(
        &self,
        link: (ContainerId, ContainerId),
        message: &AnyValue,
        state: &mut Description,
    ) {
        self.0.describe_content(link, message.get(), state);
    }

    fn is_spent(&self, receiver: &AnyValue, neighbour: usize, message: &AnyValue) -> bool {
        self.0.is_spent(receiver.get(), neighbour, message.get())
    }

    fn absorb(&self, receiver: &mut AnyValue, neighbour: usize, message: &AnyValue) {
        self.0.absorb(receiver.get_mut(), neighbour, message.get());
    }

    fn notes_assignments(&self) -> bool {
        self.0.notes_assignments()
    }

    fn restarts_after_faults(&self) -> bool {
        self.0.restarts_after_faults()
    }

    fn dutch_clock(&self) -> Option<DutchClock> {
        self.0.dutch_clock()
    }

    fn views_are_local(&self) -> bool {
        self.0.views_are_local()
    }

    fn outcome_may_vary(&self) -> bool {
        self.0.outcome_may_vary()
    }
}

/// Erases the type of the messages that an agent sends.
struct ErasingEffects<'w>(&'w mut dyn Effects<AnyValue>);

impl<M: Serializable> Effects<M> for ErasingEffects<'_> {
    fn send(&mut self, neighbour: usize, message: M) {
        self.0.send(neighbour, AnyValue::new(message));
    }

    fn broadcast(&mut self, neighbours: &[usize], message: M) {
        self.0.broadcast(neighbours, AnyValue::new(message));
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        self.0.wake_after(delay, timer);
    }

    fn busy_until(&self, neighbour: usize) -> Nanos {
        self.0.busy_until(neighbour)
    }

    fn is_reliable(&self) -> bool {
        self.0.is_reliable()
    }

    fn is_recorded(&self) -> bool {
        self.0.is_recorded()
    }

    fn start_task(&mut self, job: JobId, task: u16) {
        self.0.start_task(job, task);
    }

    fn stop_task(&mut self, job: JobId, task: u16) {
        self.0.stop_task(job, task);
    }

    fn report(&mut self, job: JobId, event: JobEvent) {
        self.0.report(job, event);
    }

    fn act(&mut self, action: Signal) {
        self.0.act(action);
    }

    fn note(&mut self, what: EventKind) {
        self.0.note(what);
    }
}

impl<C: Step + ?Sized> Protocol for AnyProtocol<C> {
    type Agent = C::Agent;
    type Message = AnyValue;

    fn agent(&self, local: &Local, incarnation: u16) -> C::Agent {
        self.0.agent(local, incarnation)
    }

    fn step<E: Effects<AnyValue>>(
        &self,
        agent: &mut C::Agent,
        input: Input<AnyValue>,
        now: Nanos,
        effects: &mut E,
    ) {
        self.0.step_in(agent, input, now, effects);
    }

    fn wire_bytes(&self, message: &AnyValue) -> u32 {
        self.0.wire_bytes(message)
    }

    fn topic(&self, message: &AnyValue) -> Topic {
        self.0.topic(message)
    }

    fn auction_step(&self, message: &AnyValue) -> Option<AuctionStep> {
        self.0.auction_step(message)
    }

    fn summarise(&self, message: &AnyValue) -> String {
        self.0.summarise(message)
    }

    fn warnings(&self) -> Vec<String> {
        self.0.warnings()
    }

    fn can_fail(&self) -> bool {
        self.0.can_fail()
    }

    fn failure(&self, agent: &C::Agent) -> Option<String> {
        self.0.failure(agent)
    }
}

impl Strategy for AnyStrategy {
    type Snapshot = AnyValue;

    fn fingerprint(&self, agent: &AnyValue) -> u64 {
        self.0.fingerprint(agent)
    }

    fn snapshot(&self, agent: &AnyValue) -> AnyValue {
        self.0.snapshot(agent)
    }

    fn decide(&self, snapshot: &AnyValue) -> Decision {
        self.0.decide(snapshot)
    }

    fn footprint(&self, agent: &AnyValue) -> Footprint {
        self.0.footprint(agent)
    }
}

impl Inspect for AnyStrategy {
    fn recurrence(
        &self,
        agents: &[&AnyValue],
        messages: &[(ContainerId, usize, &AnyValue)],
    ) -> Option<u64> {
        self.0.recurrence(agents, messages)
    }

    fn describe(&self, node: ContainerId, agent: &AnyValue, state: &mut Description) -> bool {
        self.0.describe(node, agent, state)
    }

    fn describe_message(
        &self,
        receiver: (ContainerId, &AnyValue),
        neighbour: usize,
        message: &AnyValue,
        state: &mut Description,
    ) {
        self.0.describe_message(receiver, neighbour, message, state);
    }

    fn describe_content(
        &self,
        link: (ContainerId, ContainerId),
        message: &AnyValue,
        state: &mut Description,
    ) {
        self.0.describe_content(link, message, state);
    }

    fn is_spent(&self, receiver: &AnyValue, neighbour: usize, message: &AnyValue) -> bool {
        self.0.is_spent(receiver, neighbour, message)
    }

    fn absorb(&self, receiver: &mut AnyValue, neighbour: usize, message: &AnyValue) {
        self.0.absorb(receiver, neighbour, message);
    }

    fn notes_assignments(&self) -> bool {
        self.0.notes_assignments()
    }

    fn restarts_after_faults(&self) -> bool {
        self.0.restarts_after_faults()
    }

    fn dutch_clock(&self) -> Option<DutchClock> {
        self.0.dutch_clock()
    }

    fn views_are_local(&self) -> bool {
        self.0.views_are_local()
    }

    fn outcome_may_vary(&self) -> bool {
        self.0.outcome_may_vary()
    }
}
