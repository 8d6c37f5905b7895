//! A single run, event by event. Nothing is pruned, so message numbers are those of a real run, as
//! schedules need them.

use huddle_problem::model::ContainerId;
use huddle_problem::plan::{Distribution, Latency, Start};
use huddle_protocol::{AnyValue, Protocol};
use indexmap::IndexMap;

use super::LinkOrder;
use super::agents::{Agents, Rules};
use super::faults::FaultCount;
use super::key::{Key, key};
use super::local::{LocalState, Output};
use huddle_runtime::durations::Durations;
use huddle_runtime::schedule::{Replay, Step, StepKind};

pub struct Run<'a> {
    pub agents: Agents<'a>,
    pub locals: Vec<LocalState>,
    pub steps: Vec<Step>,
    pub faults: FaultCount,
}

impl<'a> Run<'a> {
    /// A run in which nothing has happened yet.
    pub fn new(rules: &'a Rules<'a>) -> Self {
        Self::with(Agents::of_run(rules))
    }

    /// The same with agents that are going to be those of a graph.
    pub fn with(mut agents: Agents<'a>) -> Self {
        let plan = agents.rules.plan;
        let container = agents.rules.container();
        let mut locals: Vec<_> = container
            .nodes()
            .map(|node| LocalState::new(&mut agents, node))
            .collect();
        let starts =
            Durations::new(plan.run.seed, &plan.network).starts(container, &plan.bidding.start);
        for (node, _) in &starts {
            locals[node.index()].start_pending = true;
        }
        Self {
            agents,
            locals,
            steps: Vec::new(),
            faults: FaultCount::default(),
        }
    }

    /// The run after the common start of all runs: if all nodes start at the same time, each starts
    /// before it receives anything.
    pub fn started(mut self) -> Self {
        let plan = self.agents.rules.plan;
        if matches!(plan.bidding.start, Start::All(Distribution::Constant(_)))
            && takes_time(&plan.network.latency)
            && plan
                .network
                .impairment
                .links
                .values()
                .filter_map(|link| link.latency)
                .all(|it| it.least() > 0)
        {
            self.take_all(&self.choices(LinkOrder::Any));
        }
        self
    }

    pub fn agent(&self, node: ContainerId) -> &AnyValue {
        &self.locals[node.index()].agent.value
    }

    /// Takes a step; `None` if it cannot happen now. For the nodes, it is always time 0.
    pub fn take(&mut self, step: Step) -> Option<Output> {
        let (sent, notes) = self.locals[step.node.index()].step(&mut self.agents, step.kind)?;
        for in_flight in &sent {
            self.locals[in_flight.arrival.node.index()]
                .enqueue(&mut self.agents, in_flight.clone());
        }
        self.faults = self.faults.after(step.kind);
        self.steps.push(step);
        Some((sent, notes))
    }

    /// Takes steps that are known to be possible.
    pub fn take_all(&mut self, steps: &[Step]) {
        for step in steps {
            assert!(self.take(*step).is_some(), "{step:?} is not pending");
        }
    }

    /// Takes the steps of a graph with these agents.
    pub fn follow(&mut self, graph: &Agents<'_>, steps: &[Step]) {
        for step in steps {
            self.take_all(&[self.numbered(graph, *step)]);
        }
    }

    /// A step of a graph as this run calls it. If several copies of a [named](Agents::name) message
    /// are in flight, the oldest arrives. The newest is lost, since a graph loses messages when
    /// they are sent.
    pub fn numbered(&self, graph: &Agents<'_>, mut step: Step) -> Step {
        use StepKind::{Delivery, Loss, Timeout, Unacknowledged};
        let is_loss = step.kind.is_fault();
        let (Delivery { neighbour, number }
        | Loss { neighbour, number }
        | Unacknowledged { neighbour, number }
        | Timeout { neighbour, number }) = &mut step.kind
        else {
            return step;
        };
        let (Some(named), Some(faults)) = (graph.named(*number), &graph.rules.faults) else {
            return step;
        };
        let from_there = self.locals[step.node.index()]
            .inbox()
            .filter(|it| it.neighbour() == *neighbour as usize);
        let copies = from_there.filter(|in_flight| (faults.is_copy)(&in_flight.message, named));
        let numbers = copies.map(|in_flight| in_flight.arrival.kind.number());
        *number = if is_loss {
            numbers.max()
        } else {
            numbers.min()
        }
        .expect("the message is in flight");
        step
    }

    /// Everything that can happen next, except faults. With [`LinkOrder::Any`], that is all that is
    /// pending.
    pub fn choices(&self, order: LinkOrder) -> Vec<Step> {
        let at = |local: &LocalState| steps_at(local.node, local.events(self.agents.rules, order));
        self.locals.iter().flat_map(at).collect()
    }

    /// Every fault that may happen next.
    pub fn possible_faults(&self) -> Vec<Step> {
        let rules = self.agents.rules;
        let Some(faults) = &rules.faults else {
            return Vec::new();
        };
        let mut steps = Vec::new();
        for local in &self.locals {
            steps.extend(steps_at(
                local.node,
                (!local.is_down).then_some(StepKind::Crash),
            ));
            steps.extend(steps_at(local.node, local.suspicions(rules)));
            for in_flight in local.inbox().filter(|in_flight| in_flight.is_message()) {
                if (faults.overdue)(&in_flight.message.value).is_some() {
                    steps.extend(in_flight.losses());
                }
            }
        }
        steps.retain(|step| self.faults.after(step.kind).fits(faults.budget));
        steps
    }

    /// The key of the state of the nodes; `None` if the strategy cannot describe it.
    pub fn key(&self) -> Option<Key> {
        let nodes = self
            .locals
            .iter()
            .map(|local| local.describe(local.inbox.iter(), self.agents.rules));
        Some(key(&nodes.collect::<Option<Vec<_>>>()?))
    }

    /// The schedule of this run, with its story.
    pub fn schedule(self, rounds: Vec<usize>) -> Replay {
        let rules = self.agents.rules;
        let mut again = Self::new(rules);
        let trace = self.steps.iter().map(|step| again.narrate(*step)).collect();
        Replay {
            resilient: rules.faults.is_some(),
            ..Replay::new(rules.plan, self.steps, rounds, trace)
        }
    }

    /// Takes a step, and tells it in words, such as "B hears A (message 1): ...; tells C: ...".
    fn narrate(&mut self, step: Step) -> String {
        let strategy = self.agents.rules.strategy;
        let container = self.agents.rules.container();
        let local = &self.locals[step.node.index()];
        let heard = local
            .inbox()
            .find(|heard| heard.arrival == step && heard.is_message());
        let heard = heard.map(|heard| strategy.summarise(&heard.message.value));
        let mut line = step.in_words(container);
        line.extend(
            heard
                .filter(|what| !what.is_empty())
                .map(|what| format!(": {what}")),
        );
        let (sent, _) = self.take(step).expect("it was taken before");
        let mut receivers: IndexMap<String, Vec<&str>> = IndexMap::new();
        for in_flight in sent.iter().filter(|in_flight| in_flight.is_message()) {
            let what = strategy.summarise(&in_flight.message.value);
            receivers
                .entry(what)
                .or_default()
                .push(container.name(in_flight.arrival.node));
        }
        line.extend(receivers.iter().map(|(what, to)| {
            if what.is_empty() {
                format!("; sends to {}", to.join(", "))
            } else {
                format!("; tells {}: {what}", to.join(", "))
            }
        }));
        line
    }
}

fn steps_at(
    node: ContainerId,
    events: impl IntoIterator<Item = StepKind>,
) -> impl Iterator<Item = Step> {
    events.into_iter().map(move |kind| Step { node, kind })
}

/// Whether every message takes time to arrive.
fn takes_time(latency: &Latency) -> bool {
    match latency {
        Latency::PerLink(latencies) => latencies.iter().all(|latency| *latency > 0),
        Latency::Sampled(distribution) => distribution.least() > 0,
        Latency::Overlaid {
            edges, shortcuts, ..
        } => takes_time(edges) && shortcuts.least() > 0,
    }
}

/// Whether everything pending happens in these steps. Messages are matched by number, timers and
/// starts by kind.
pub fn all_happen(pending: &[Step], steps: &[Step]) -> bool {
    pending.iter().all(|step| steps.contains(step))
}
