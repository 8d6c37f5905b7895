//! The agents and messages of a check. This is the only place that runs the code of a strategy's
//! steps.
//!
//! A graph has many local states, but they are made of far fewer agents and messages. So each of
//! these is interned, and the steps of agents are memoised. That makes a
//! check several times faster. A single run memoises nothing: it must work without descriptions,
//! and it confirms what the graph has found.

use std::rc::Rc;

use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::Plan;
use huddle_protocol::{
    AnyStrategy, AnyValue, Description, Input, Inspect, Outbox, Protocol, Timer,
};
use rustc_hash::FxHashMap;

use super::LinkOrder;
use super::faults::{FaultBudget, Faults};
use super::interner::{Interned, Interner};
use super::local::InFlight;
use super::prices::{LastPrices, PaymentBasis};
use huddle_runtime::schedule::Step;

/// This bit tells the [name](Agents::name) of a message from its number on a link.
const IS_NAME: u32 = 1 << 31;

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
        self.faults
            .as_ref()
            .map(|faults| faults.budget)
            .unwrap_or_default()
    }
}

/// An agent, and what a check knows about it.
pub type AgentRef = Rc<Interned<AnyValue, AgentSummary>>;

/// What tells an agent from others.
pub struct AgentSummary {
    /// Of its state and its prices; `None` if the strategy cannot describe it.
    pub description: Option<Description>,
    /// Empty unless [payments depend on them](Agents::payment_basis).
    pub prices: LastPrices,
}

/// A message on one directed link.
pub type MessageRef = Rc<Interned<AnyValue>>;

/// A message with the step in which it arrives.
pub type InFlightRef = Rc<Interned<InFlight>>;

/// An agent after a step, and what it did in that step.
pub type StepResult = Rc<(AgentRef, Outbox<MessageRef>)>;

/// What a message in flight can still do to its receiver.
#[derive(Clone)]
pub enum Effect {
    /// It only changes the agent's own bookkeeping. This is the agent afterwards.
    Absorbed(AgentRef),
    Pending(Rc<Description>),
}

/// What is remembered of one agent.
#[derive(Default)]
struct Memo {
    /// By message or timer; neither for a start.
    reactions: FxHashMap<(Option<u32>, Option<Timer>), StepResult>,
    /// By message. Several bare nodes of the pool have the same agent, and the strategy is asked
    /// only once for all of them.
    effects: FxHashMap<u32, Effect>,
}

pub struct Agents<'a> {
    pub rules: &'a Rules<'a>,
    /// Whether messages without effect are dropped, and events that commute are explored in one
    /// order only.
    pub reduced: bool,
    /// What is kept beside each agent, since payments depend on it.
    pub payment_basis: Option<PaymentBasis>,
    memoises: bool,
    agents: Interner<u128, AnyValue, AgentSummary>,
    messages: Interner<u128, AnyValue>,
    /// By the number of the message, and the arrival.
    pub in_flight: Interner<(u64, Step), InFlight>,
    /// Equal effects are stored once.
    effects: FxHashMap<u128, Rc<Description>>,
    /// By node and incarnation.
    fresh: FxHashMap<(ContainerId, u16), AgentRef>,
    /// By agent; empty in a single run.
    memos: Vec<Memo>,
}

impl<'a> Agents<'a> {
    /// Agents for a single run.
    pub fn of_run(rules: &'a Rules<'a>) -> Self {
        Self {
            rules,
            reduced: false,
            payment_basis: None,
            memoises: false,
            agents: Interner::new(),
            messages: Interner::new(),
            in_flight: Interner::new(),
            effects: FxHashMap::default(),
            fresh: FxHashMap::default(),
            memos: Vec::new(),
        }
    }

    /// The same agents, each with the notes on which payments depend.
    pub fn keeping(self, payment_basis: Option<PaymentBasis>) -> Self {
        Self {
            payment_basis,
            ..self
        }
    }

    /// Agents for a graph. Their steps must not depend on the time.
    pub fn of_graph(rules: &'a Rules<'a>, reduced: bool) -> Self {
        let messages = Interner::indexed();
        let in_flight = Interner::indexed();
        Self {
            reduced,
            memoises: true,
            messages,
            in_flight,
            ..Self::of_run(rules)
        }
    }

    /// The agent of a node before it starts.
    pub fn fresh(&mut self, node: ContainerId, incarnation: u16) -> AgentRef {
        if !self.fresh.contains_key(&(node, incarnation)) {
            let local = self.rules.plan.network.local(self.rules.container(), node);
            let agent = self.rules.strategy.agent(&local, incarnation);
            let agent = self.agent(node, agent, LastPrices::default());
            self.fresh.insert((node, incarnation), agent);
        }
        Rc::clone(&self.fresh[&(node, incarnation)])
    }

    /// Agents are shared only if they are equal with all counters. Otherwise a node would speak
    /// with the numbers of another run.
    fn agent(&mut self, node: ContainerId, agent: AnyValue, prices: LastPrices) -> AgentRef {
        let mut state = Description::default();
        state.word(node.0.into());
        if self.payment_basis.is_some() {
            prices.describe(&mut state);
        }
        let state = self
            .rules
            .strategy
            .describe(node, &agent, &mut state)
            .then_some(state);
        let key = state
            .as_ref()
            .filter(|_| self.memoises)
            .map(Description::exact);
        let summary = AgentSummary {
            description: state,
            prices,
        };
        let agent = self.agents.intern(key, agent, |_| summary);
        if self.memoises && self.memos.len() == agent.id as usize {
            self.memos.push(Memo::default());
        }
        agent
    }

    /// A message from a node to the neighbour at this position.
    pub fn message(
        &mut self,
        from: ContainerId,
        neighbour: usize,
        message: AnyValue,
    ) -> MessageRef {
        let to = self.rules.container().neighbours(from)[neighbour];
        let key = self.memoises.then(|| {
            let mut content = Description::default();
            content.word(u64::from(from.0) << 32 | neighbour as u64);
            self.rules
                .strategy
                .describe_content((from, to), &message, &mut content);
            content.exact()
        });
        self.messages.intern(key, message, |_| ())
    }

    /// What the steps of a graph call a message, in place of its number on the link; `None` if they
    /// use that number.
    ///
    /// With faults, many runs reach the same state after different numbers of messages. Without
    /// these numbers, a triangle with a loss and a crash has half as many local states. Links that
    /// keep the order of messages need the numbers.
    pub fn name(&self, message: &MessageRef) -> Option<u32> {
        let is_named =
            self.memoises && self.rules.faults.is_some() && self.rules.order == LinkOrder::Any;
        is_named.then_some(IS_NAME | message.id as u32)
    }

    /// The message with this [name](Self::name); `None` for a number on a link.
    pub fn named(&self, name: u32) -> Option<&AnyValue> {
        (name & IS_NAME != 0).then(|| &self.messages[name & !IS_NAME].value)
    }

    /// A message that arrives in this step.
    pub fn in_flight(&mut self, message: MessageRef, arrival: Step) -> InFlightRef {
        let key = self.memoises.then_some((message.id, arrival));
        self.in_flight
            .intern(key, InFlight { arrival, message }, |_| ())
    }

    /// One step of the agent of a node.
    pub fn step(
        &mut self,
        (node, agent): (ContainerId, &AgentRef),
        input: Input<MessageRef>,
    ) -> StepResult {
        let id = agent.id as usize;
        let key = match &input {
            Input::Message { message, .. } => (Some(message.id as u32), None),
            Input::Timer(timer) => (None, Some(*timer)),
            _ => (None, None),
        };
        if let Some(reaction) = self.memos.get(id).and_then(|memo| memo.reactions.get(&key)) {
            return Rc::clone(reaction);
        }
        let input = input.map(|message| message.value.clone());
        let mut prices = agent.summary.prices.clone();
        let mut agent = agent.value.clone();
        let mut outbox = Outbox::default();
        self.rules.strategy.step(&mut agent, input, 0, &mut outbox);
        if let Some(basis) = self.payment_basis {
            prices.update(node, &outbox.notes, basis);
        }
        if self.memoises {
            // A graph records nothing.
            outbox.notes = Vec::new();
        }
        let outbox = outbox.map(|to, message| self.message(node, to, message));
        let reaction = Rc::new((self.agent(node, agent, prices), outbox));
        if let Some(memo) = self.memos.get_mut(id) {
            memo.reactions.insert(key, Rc::clone(&reaction));
        }
        reaction
    }

    /// What a message in flight can still do to this agent of its receiver.
    pub fn effect(&mut self, agent: &AgentRef, in_flight: &InFlight) -> Effect {
        let memo = self.memos.get(agent.id as usize);
        match memo.and_then(|memo| memo.effects.get(&(in_flight.message.id as u32))) {
            Some(effect) => effect.clone(),
            None => self.find_effect(agent, in_flight),
        }
    }

    fn find_effect(&mut self, agent: &AgentRef, in_flight: &InFlight) -> Effect {
        let id = agent.id as usize;
        let key = in_flight.message.id as u32;
        let strategy = self.rules.strategy;
        let message = &in_flight.message.value;
        let node = in_flight.arrival.node;
        let neighbour = in_flight.neighbour();
        // A message that cannot change what the agent does is taken at once, since its place in the
        // order of events makes no difference.
        let effect = if self.reduced && strategy.is_spent(&agent.value, neighbour, message) {
            let mut after = agent.value.clone();
            strategy.absorb(&mut after, neighbour, message);
            Effect::Absorbed(self.agent(node, after, agent.summary.prices.clone()))
        } else {
            let mut effect = Description::default();
            effect.word(in_flight.channel());
            // Without a description of the agent, its states are never compared.
            if agent.summary.description.is_some() {
                strategy.describe_message((node, &agent.value), neighbour, message, &mut effect);
            }
            Effect::Pending(if self.memoises {
                Rc::clone(
                    self.effects
                        .entry(effect.exact())
                        .or_insert_with(|| effect.into()),
                )
            } else {
                effect.into()
            })
        };
        if let Some(memo) = self.memos.get_mut(id) {
            memo.effects.insert(key, effect.clone());
        }
        effect
    }
}
