//! The agents and messages of a check. This is the only place that runs the code of a strategy's steps.
//!
//! A graph has many local states, but they are made of far fewer agents and messages. So each of these is stored once, and each step
//! of an agent is taken once and then remembered. That makes a check several times faster. A single run remembers nothing: it must
//! work without descriptions, and it confirms what the graph has found.

use std::rc::Rc;

use huddle_agent::{AnyStrategy, AnyValue, Description, Input, Insight, Strategy, Timer, World};
use huddle_problem::event::EventKind;
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::{Nanos, Plan};
use rustc_hash::FxHashMap;

use super::LinkOrder;
use super::faults::{FaultBudget, Faults};
use super::local::InFlight;
use super::store::{Store, Stored};

/// What does not change during a check or a replay.
pub struct Rules<'a> {
    pub strategy: &'a AnyStrategy,
    pub plan: &'a Plan,
    pub order: LinkOrder,
    /// The faults to explore, if any.
    pub faults: Option<Faults>,
}

impl<'a> Rules<'a> {
    pub fn container(&self) -> &'a Container {
        &self.plan.instance.container
    }

    pub fn budget(&self) -> FaultBudget {
        self.faults.as_ref().map(|faults| faults.budget).unwrap_or_default()
    }
}

/// An agent, with its description if the strategy has one.
pub type AgentRef = Rc<Stored<AnyValue, Option<Description>>>;

/// A message on one directed link.
pub type MessageRef = Rc<Stored<AnyValue>>;

/// An agent after a step, and what it did in that step.
pub type Reaction = Rc<(AgentRef, Outbox<MessageRef>)>;

/// What a message in flight can still do to its receiver.
#[derive(Clone)]
pub enum Effect<A> {
    /// It only changes the agent's own bookkeeping. This is the agent afterwards.
    Absorbed(A),
    Pending(Rc<Description>),
}

pub struct Agents<'a> {
    pub rules: &'a Rules<'a>,
    /// Whether messages without effect are dropped, and events that commute are explored in one order only.
    pub pruned: bool,
    remembers: bool,
    agents: Store<u128, AnyValue, Option<Description>>,
    messages: Store<u128, AnyValue>,
    /// By node and incarnation.
    fresh: FxHashMap<(ContainerId, u16), AgentRef>,
    /// By agent, and by message or timer; neither for a start.
    reactions: FxHashMap<(u64, Option<u64>, Option<Timer>), Reaction>,
    /// By agent and message.
    effects: FxHashMap<(u64, u64), Effect<AgentRef>>,
}

impl<'a> Agents<'a> {
    /// Agents for a single run.
    pub fn of_run(rules: &'a Rules<'a>) -> Self {
        let (agents, messages) = (Store::new(), Store::new());
        let (fresh, reactions, effects) = Default::default();
        Self { rules, pruned: false, remembers: false, agents, messages, fresh, reactions, effects }
    }

    /// Agents for a graph. Their steps must not depend on the time.
    pub fn of_graph(rules: &'a Rules<'a>, pruned: bool) -> Self {
        Self { pruned, remembers: true, ..Self::of_run(rules) }
    }

    /// The agent of a node before it starts.
    pub fn fresh(&mut self, node: ContainerId, incarnation: u16) -> AgentRef {
        if !self.fresh.contains_key(&(node, incarnation)) {
            let agent = self.agent(node, self.rules.strategy.agent(node, incarnation));
            self.fresh.insert((node, incarnation), agent);
        }
        Rc::clone(&self.fresh[&(node, incarnation)])
    }

    /// Agents are shared only if they are equal with all counters. Otherwise a node would speak with the numbers of another run.
    fn agent(&mut self, node: ContainerId, agent: AnyValue) -> AgentRef {
        let mut state = Description::default();
        state.word(node.0.into());
        let state = self.rules.strategy.describe(node, &agent, &mut state).then_some(state);
        let key = state.as_ref().filter(|_| self.remembers).map(Description::exact);
        self.agents.share(key, agent, |_| state)
    }

    /// A message from a node to the neighbour at this position.
    pub fn message(&mut self, from: ContainerId, neighbour: usize, message: AnyValue) -> MessageRef {
        let to = self.rules.container().neighbours(from)[neighbour];
        let mut content = Description::default();
        content.word(u64::from(from.0) << 32 | neighbour as u64);
        let is_shared =
            self.remembers && self.rules.strategy.describe_content((from, to), &message, &mut content);
        self.messages.share(is_shared.then(|| content.exact()), message, |_| ())
    }

    /// One step of the agent of a node.
    pub fn step(
        &mut self,
        (node, agent): (ContainerId, &AgentRef),
        input: Input<MessageRef>,
        now: Nanos,
    ) -> Reaction {
        let key = match &input {
            Input::Message { message, .. } => (agent.id, Some(message.id), None),
            Input::Timer(timer) => (agent.id, None, Some(*timer)),
            _ => (agent.id, None, None),
        };
        if let Some(reaction) = self.reactions.get(&key) {
            return Rc::clone(reaction);
        }
        let input = match input {
            Input::Message { neighbour, message } => {
                Input::Message { neighbour, message: message.value.clone() }
            }
            Input::Timer(timer) => Input::Timer(timer),
            _ => Input::Start,
        };
        let (mut agent, mut outbox) = (agent.value.clone(), Outbox::new());
        self.rules.strategy.step(&mut agent, input, now, &mut outbox);
        let Outbox { sent, timers, notes } = outbox;
        let sent = sent.into_iter().map(|(to, message)| (to, self.message(node, to, message))).collect();
        let reaction = Rc::new((self.agent(node, agent), Outbox { sent, timers, notes }));
        if self.remembers {
            self.reactions.insert(key, Rc::clone(&reaction));
        }
        reaction
    }

    /// What a message in flight can still do to this agent of its receiver.
    pub fn effect(&mut self, agent: &AgentRef, in_flight: &InFlight) -> Effect<AgentRef> {
        let key = (agent.id, in_flight.message.id);
        if let Some(effect) = self.effects.get(&key) {
            return effect.clone();
        }
        let (strategy, message) = (self.rules.strategy, &in_flight.message.value);
        let (node, neighbour) = (in_flight.arrival.node, in_flight.neighbour());
        let mut after = self.pruned.then(|| agent.value.clone());
        let effect = match after.take_if(|after| strategy.absorb(after, neighbour, message)) {
            Some(after) => Effect::Absorbed(self.agent(node, after)),
            None => {
                let mut effect = Description::default();
                effect.word(in_flight.channel());
                strategy.describe_message((node, &agent.value), neighbour, message, &mut effect);
                Effect::Pending(Rc::new(effect))
            }
        };
        if self.remembers {
            self.effects.insert(key, effect.clone());
        }
        effect
    }
}

/// Collects what an agent does in a step.
pub struct Outbox<M> {
    /// Messages, each with the position of the neighbour that it goes to.
    pub sent: Vec<(usize, M)>,
    pub timers: Vec<Timer>,
    /// Events for the recording.
    pub notes: Vec<EventKind>,
}

impl<M> Outbox<M> {
    pub fn new() -> Self {
        Self { sent: Vec::new(), timers: Vec::new(), notes: Vec::new() }
    }
}

impl<M> World<M> for Outbox<M> {
    fn send(&mut self, neighbour: usize, message: M) {
        self.sent.push((neighbour, message));
    }

    fn wake_after(&mut self, _delay: Nanos, timer: Timer) {
        self.timers.push(timer);
    }

    fn note(&mut self, what: EventKind) {
        self.notes.push(what);
    }
}
