//! The model for requests and elections. They *converge* if the graph was explored completely, has
//! no fair cycle (every run ends), and all its ends agree on one view for each component of the
//! network.
//!
//! A cycle is a counterexample only if it is *fair*: after a few rounds, everything that was
//! pending at its start has happened. Then it can repeat for ever although every message arrives.
//! The module `fairness` tries to prove that there is no such cycle.

use std::iter;
use std::mem::take;

use huddle_agent::{AnyStrategy, Inspect};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Plan;
use huddle_problem::random::{Purpose, stream};
use huddle_problem::wording::counted;
use rand_chacha::ChaCha8Rng;
use rustc_hash::FxHashMap;

use super::agents::{Agents, Rules};
use super::batch::{Batches, Open, State, enter_on_second_thread};
use super::cycle::{Cycles, components, shortest_cycle};
use super::endings::{Ending, Endings, Views};
use super::fairness::{Transition, may_be_fair};
use super::faults::Faults;
use super::graph::{Graph, Reached, StateId, Strides};
use super::key::Keys;
use super::local::Local;
use super::pool::{Bursts, MAX_SILENT, Move, Pool, Silent};
use super::run::{Run, all_happen};
use super::sampling::{Sampled, sample};
use super::search::{Model, search};
use super::{CheckResult, Conclusion, LinkOrder, SearchStats, Settings};
use crate::control::Control;
use crate::schedule::Step;

/// After the first counterexample, a shorter one is sought until this many times as many states are
/// expanded.
const PATIENCE: u64 = 4;

/// Number of expanded states from which cycles are looked for while the graph still grows.
const FIRST_LOOK: u64 = 2_000;

/// Most states from which a fair cycle is sought: in one component, and of all components together.
const MAX_ENTRIES: usize = 48;

/// Most rounds in which a cycle must prove to be fair.
const MAX_ROUNDS: usize = 8;

/// Least rounds, so that a replay shows the repetition.
const ROUNDS_SHOWN: usize = 3;

/// Why a graph that is complete decides nothing.
const NO_FAIR_CYCLE: &str =
    "cycles were found, but none in which every message arrives within a few rounds";

/// Checks a plan. `faults` are the faults to explore, if any.
pub fn check(
    strategy: &AnyStrategy,
    plan: &Plan,
    settings: &Settings,
    faults: Option<Faults>,
    control: &Control,
) -> CheckResult {
    let rules = Rules {
        strategy,
        plan,
        order: settings.order,
        faults,
    };
    let mut model = Convergence::new(&rules, settings.reduced);
    let mut result = search(&mut model, settings, control);
    result.budget_exhausted = model.endings.budget_exhausted;
    result.warnings.extend(strategy.warnings());
    result
}

pub struct Convergence<'a> {
    rules: &'a Rules<'a>,
    pool: Pool<'a>,
    keys: Keys,
    /// The state after the common start.
    start: State,
    pub endings: Endings,
    /// Whether the latest strides had a new end, or a shorter run to one.
    has_new_end: bool,
    /// The state in which an agent cannot go on, and why.
    failed: Option<(StateId, String)>,
    /// Numbers of expanded states: when to look for cycles again, and when to stop seeking a
    /// shorter counterexample.
    next_look: u64,
    patience_ends: Option<u64>,
    cycles: Cycles,
}

impl<'a> Convergence<'a> {
    pub fn new(rules: &'a Rules<'a>, reduced: bool) -> Self {
        let Run {
            agents,
            locals,
            steps,
            faults,
        } = Run::with(Agents::of_graph(rules, reduced)).started();
        let mut pool = Pool::new(agents);
        let locals = locals.into_iter().map(|local| pool.enter(local)).collect();
        let start = State {
            locals,
            events: steps.len() as u32,
            faults,
        };
        Self {
            rules,
            pool,
            keys: Keys::default(),
            start,
            endings: Endings::default(),
            has_new_end: false,
            failed: None,
            next_look: FIRST_LOOK,
            patience_ends: None,
            cycles: Cycles::default(),
        }
    }

    fn reached(&mut self, state: &State) -> Reached {
        self.keys.add(take(&mut self.pool.described));
        Reached {
            key: state.faults.key_of(self.keys.key(&state.locals)),
            distance: state.events.into(),
        }
    }

    /// What can happen next at each node.
    fn bursts(&mut self, state: &State) -> Vec<Bursts> {
        state
            .locals
            .iter()
            .map(|local| self.pool.bursts(*local, state.faults))
            .collect()
    }

    /// The same with all bursts that end alike, since they may take different messages.
    fn all_bursts(&mut self, state: &State) -> Vec<Bursts> {
        state
            .locals
            .iter()
            .map(|local| self.pool.all_bursts(*local, state.faults))
            .collect()
    }

    /// The successors of a state whose nodes have these bursts, each with the steps to it, and the
    /// last move of its burst. [`Batches`] have the same order.
    fn successors(
        &mut self,
        state: &State,
        nodes: &[Bursts],
    ) -> Vec<(State, Vec<Step>, Option<Move>)> {
        let mut found = Vec::new();
        for &(silent, last) in nodes.iter().flat_map(|node| &*node.bursts) {
            if state.allows(self.pool.action(last), &self.pool) {
                let next = state.after((silent, last), &mut self.pool);
                found.push((next, self.pool.steps(silent, Some(last)), Some(last)));
            }
        }
        if state.events == self.start.events && self.rules.budget().losses > 0 {
            found.extend(
                self.first_losses(state)
                    .into_iter()
                    .skip(1)
                    .map(|(next, losses)| (next, losses, None)),
            );
        }
        found
    }

    /// Every choice of losses among the messages of the common start, beginning with none. Later
    /// messages are lost in their burst.
    fn first_losses(&mut self, start: &State) -> Vec<(State, Vec<Step>)> {
        let locals: Vec<_> = start
            .locals
            .iter()
            .map(|local| self.pool.local(*local))
            .collect();
        let mut found = vec![(start.clone(), Vec::new())];
        for losses in locals
            .iter()
            .flat_map(Local::inbox)
            .map(|in_flight| in_flight.losses())
        {
            for (state, before) in found.clone() {
                found.extend(losses.into_iter().filter_map(|loss| {
                    let lost = self.pool.step(state.locals[loss.node.index()], loss.kind)?;
                    let is_allowed = state.allows(self.pool.action(lost), &self.pool);
                    let next = is_allowed
                        .then(|| state.after((Silent::default(), lost), &mut self.pool))?;
                    Some((next, [&before[..], &[loss]].concat()))
                }));
            }
        }
        found
    }

    /// Enters the successors of the start. A batch cannot do that, since the first losses are not
    /// bursts.
    fn enter_start(&mut self, start: &State, nodes: &[Bursts], graph: &mut Graph<Open>) {
        let found = self.successors(start, nodes);
        let reached = Vec::from_iter(found.iter().map(|(next, ..)| self.reached(next)));
        graph.enter(&reached, &[(0, found.len())], |position| {
            Open::Whole(found[position].0.clone())
        });
    }

    /// Records the ends of these states, up to the first in which an agent cannot go on. Returns
    /// their bursts, by state and then by node.
    fn visit(&mut self, states: &[(StateId, State)]) -> Vec<Bursts> {
        let mut bursts = Vec::with_capacity(states.len() * self.start.locals.len());
        for (id, state) in states {
            let first = bursts.len();
            bursts.extend(
                state
                    .locals
                    .iter()
                    .map(|local| self.pool.bursts(*local, state.faults)),
            );
            if let Some(reason) = self.failure(state, &bursts[first..]) {
                self.failed = Some((*id, reason));
                bursts.truncate(first);
                break;
            }
            self.end(*id, state, &bursts[first..]);
        }
        bursts
    }

    /// Whether nothing new can be concluded with so many expanded states.
    fn is_uneventful(&self, expanded: u64) -> bool {
        let is_due =
            expanded >= self.next_look || self.patience_ends.is_some_and(|end| expanded >= end);
        !(is_due || self.has_new_end || self.failed.is_some() || self.pool.is_too_large)
            && self.pool.is_described
    }

    /// Why an agent cannot go on in a state whose nodes have these bursts.
    fn failure(&self, state: &State, nodes: &[Bursts]) -> Option<String> {
        let mut stuck = nodes
            .iter()
            .zip(&state.locals)
            .filter(|(node, _)| node.bursts.len() + node.rests.len() == 0);
        stuck
            .find_map(|(_, local)| self.pool.failure(*local))
            .map(str::to_owned)
    }

    /// Records the ends that a state leads to without a further message.
    fn end(&mut self, id: StateId, state: &State, nodes: &[Bursts]) {
        if nodes.iter().any(|node| node.rests.is_empty()) {
            return;
        }
        // Nodes come to rest independently, so their ways to rest can be combined freely. Varying
        // one node at a time is enough to find out whether there is more than one end.
        let others = |node: usize| (1..nodes[node].rests.len()).map(move |way| (node, way));
        for (varied, way) in [(0, 0)]
            .into_iter()
            .chain((0..nodes.len()).flat_map(others))
        {
            let mut views = Vec::new();
            let mut steps = Vec::new();
            for (node, bursts) in nodes.iter().enumerate() {
                let (silent, rest) = &self.pool.rests
                    [bursts.rests.start as usize + if node == varied { way } else { 0 }];
                views.push(
                    self.endings
                        .view(self.rules.strategy, self.pool.without_inbox(*rest)),
                );
                steps.extend(self.pool.steps(*silent, None));
            }
            let cost = u64::from(state.events) + steps.len() as u64;
            self.has_new_end |= self.endings.enter(Ending {
                views,
                cost,
                state: id,
                steps,
            });
        }
    }

    /// Follows a way through the graph with real agents.
    pub fn follow(&mut self, way: &[usize]) -> (Run<'a>, State) {
        let mut run = Run::new(self.rules).started();
        let mut state = self.start.clone();
        for position in way {
            let nodes = self.bursts(&state);
            let (next, steps, _) = self.successors(&state, &nodes).swap_remove(*position);
            run.follow(&self.pool.agents, &steps);
            state = next;
        }
        (run, state)
    }

    fn views(&mut self, run: &Run<'_>) -> Views {
        run.locals
            .iter()
            .map(|local| self.endings.view(self.rules.strategy, local))
            .collect()
    }

    /// The whole run to an end. `way` leads to its state.
    pub fn run_to(&mut self, way: &[usize], ending: &Ending) -> Run<'a> {
        let (mut run, _) = self.follow(way);
        run.follow(&self.pool.agents, &ending.steps);
        // The graph has dropped the messages without effect.
        while let Some(step) = run.choices(self.rules.order).first() {
            run.take_all(&[*step]);
        }
        assert_eq!(
            self.views(&run),
            ending.views,
            "a replay must end like the explored run"
        );
        run
    }

    /// Adds an end, and the run to it, to a counterexample.
    fn show(&mut self, way: &[usize], ending: &Ending, result: &mut CheckResult) {
        result.outcomes.push(self.endings.end(&ending.views));
        result
            .schedules
            .push(self.run_to(way, ending).schedule(Vec::new()));
    }

    /// Repeats the shortest cycle through a state of a component until everything that was pending
    /// there has happened. Returns the run, and the numbers of steps after which each round begins;
    /// `None` if the cycle is not fair.
    pub fn go_round(
        &mut self,
        graph: &Graph<Open>,
        component: &[StateId],
        entry: StateId,
    ) -> Option<(Run<'a>, Vec<usize>)> {
        let cycle = shortest_cycle(graph, component, entry)?;
        let (mut run, mut state) = self.follow(&graph.way_to(entry));
        let pending = run.choices(LinkOrder::Any);
        let mut rounds = vec![run.steps.len()];
        for round in 1..=MAX_ROUNDS {
            for target in &cycle {
                let nodes = self.all_bursts(&state);
                let mut ways = self.successors(&state, &nodes);
                ways.retain(|(next, ..)| graph.find(self.reached(next).key) == Some(*target));
                // The least steps are those that take the oldest messages.
                let numbered = |step: &Step| run.numbered(&self.pool.agents, *step);
                let (next, steps, _) = ways
                    .into_iter()
                    .min_by_key(|(_, steps, _)| Vec::from_iter(steps.iter().map(numbered)))?;
                run.follow(&self.pool.agents, &steps);
                state = next;
            }
            rounds.push(run.steps.len());
            if round >= ROUNDS_SHOWN && all_happen(&pending, &run.steps[rounds[0]..]) {
                return Some((run, rounds));
            }
        }
        None
    }

    /// Whether a fair run may stay in a component for ever.
    pub fn may_stay_in(&mut self, graph: &Graph<Open>, component: &[StateId]) -> bool {
        let positions: FxHashMap<StateId, u32> = component.iter().copied().zip(0..).collect();
        let mut is_reached = vec![false; component.len()];
        let mut open = vec![(0, self.follow(&graph.way_to(component[0])).1)];
        let mut within = Vec::new();
        is_reached[0] = true;
        while let Some((from, state)) = open.pop() {
            let nodes = self.all_bursts(&state);
            for (next, steps, last) in self.successors(&state, &nodes) {
                // States with equal keys have the same successors, unless a strategy leaves too
                // much out of its descriptions.
                let Some(target) = graph.find(self.reached(&next).key) else {
                    return true;
                };
                let (Some(&to), Some(last)) = (positions.get(&target), last) else {
                    continue;
                };
                let mut one = Transition {
                    states: (from, to),
                    node: steps[0].node,
                    waiting: Vec::new(),
                    stuck: Vec::new(),
                };
                for (node, (before, after)) in state.locals.iter().zip(&*next.locals).enumerate() {
                    let messages = self.pool.waiting([*before, *after], &steps, last);
                    let is_untouched =
                        node != one.node.index() && messages.iter().all(|(_, waits)| *waits);
                    one.stuck.extend(
                        (is_untouched && nodes[node].rests.is_empty())
                            .then_some(ContainerId::at(node)),
                    );
                    one.waiting.extend(
                        messages
                            .into_iter()
                            .filter_map(|(alike, waits)| waits.then_some(alike)),
                    );
                }
                within.push(one);
                if !std::mem::replace(&mut is_reached[to as usize], true) {
                    open.push((to, next));
                }
            }
        }
        is_reached.contains(&false) || may_be_fair(&within)
    }

    /// Enters a run that never ends, if it finds one in the graph so far. Returns `false` if it has
    /// proven that there is none.
    fn may_be_endless(&mut self, graph: &Graph<Open>, result: &mut CheckResult) -> bool {
        let mut possible = Vec::new();
        let is_complete = result.stats.is_complete;
        result.unfair_cycles = false;
        for component in components(graph, &mut self.cycles) {
            result.unfair_cycles = true;
            // The proof goes through all states of a component. So large ones wait until the graph
            // is complete.
            if (is_complete || component.len() <= MAX_ENTRIES)
                && !self.may_stay_in(graph, &component)
            {
                continue;
            }
            let entries = component.iter().take(MAX_ENTRIES);
            let fair = entries.filter_map(|entry| self.go_round(graph, &component, *entry));
            if let Some((run, rounds)) = fair.min_by_key(|(_, rounds)| rounds[1]) {
                result.conclusion = Conclusion::Livelock;
                result.schedules = vec![run.schedule(rounds)];
                return true;
            }
            possible.push(component[0]);
        }
        // A fair cycle may need several cycles of the graph, or silent events that it leaves out. A
        // run that takes the oldest events has both.
        for entry in possible.iter().filter(|_| is_complete).take(MAX_ENTRIES) {
            let (mut run, _) = self.follow(&graph.way_to(*entry));
            let source = stream(0, Purpose::Schedule, 0);
            if let Some(Sampled::Cycle(rounds)) = sample(&mut run, 0, source, &Control::default()) {
                result.conclusion = Conclusion::Livelock;
                result.schedules = vec![run.schedule(rounds)];
                break;
            }
        }
        !possible.is_empty()
    }
}

/// Enters a run after which an agent cannot go on.
fn fail(run: Run<'_>, reason: &str, result: &mut CheckResult) {
    result.conclusion = Conclusion::AgentFails;
    result.schedules = vec![run.schedule(Vec::new())];
    result.trace = reason.lines().map(str::to_owned).collect();
}

impl Model for Convergence<'_> {
    type State = Open;
    /// Why an agent cannot go on.
    type Violation = String;

    fn start(&mut self) -> (Reached, Open) {
        let start = self.start.clone();
        (self.reached(&start), Open::Whole(start))
    }

    fn expand(
        &mut self,
        strides: &mut Strides<Open>,
        graph: &mut Graph<Open>,
        may_go_on: impl Fn(u64) -> bool,
    ) -> Option<(StateId, String)> {
        self.has_new_end = false;
        if strides
            .pop_front_if(|_| graph.expanded.is_empty())
            .is_some()
        {
            let states = [(0, self.start.clone())];
            let nodes = self.visit(&states);
            if self.failed.is_none() {
                self.enter_start(&states[0].1, &nodes, graph);
            }
            return self.failed.take();
        }
        let mut keys = take(&mut self.keys);
        let mut expanded = graph.expanded.len() as u64;
        let mut successors = 0;
        let nodes = self.start.locals.len();
        let mut goes_on = true;
        let takes_several = strides.len() > 1 && may_go_on(0);
        let mut work = iter::from_fn(|| {
            let states = Open::states(strides.pop_front_if(|_| goes_on)?, &mut self.pool);
            expanded += states.len() as u64;
            let bursts = self.visit(&states);
            let batches = Batches::of(states.into_iter().zip(bursts.chunks(nodes)), &mut self.pool);
            successors += batches.successors();
            goes_on = self.is_uneventful(expanded) && may_go_on(successors);
            Some(batches)
        });
        if takes_several {
            enter_on_second_thread(&mut work, nodes, &mut keys, graph);
        }
        for batches in work {
            batches.enter(&mut keys, graph);
        }
        self.keys = keys;
        self.failed.take()
    }

    fn refute(&mut self, way: &[usize], reason: Self::Violation, result: &mut CheckResult) {
        let (run, _) = self.follow(way);
        result.stats.local_states = self.pool.locals.len() as u64;
        fail(run, &reason, result);
    }

    fn conclude(&mut self, graph: &Graph<Open>, is_last: bool, result: &mut CheckResult) -> bool {
        result.stats.local_states = self.pool.locals.len() as u64;
        let SearchStats {
            expanded,
            is_complete,
            ..
        } = result.stats;
        if !self.pool.is_described || self.pool.is_too_large {
            let why = if self.pool.is_described {
                format!(
                    "one node can reach more than {} without a message",
                    counted(MAX_SILENT as u64, "state")
                )
            } else {
                format!(
                    "`{}` cannot describe its states here",
                    self.rules.plan.bidding.strategy
                )
            };
            result
                .warnings
                .push(format!("{why}, so only random schedules are tried"));
            result.stats = SearchStats::default();
            return true;
        }
        let mut may_be_endless = true;
        if is_complete || expanded >= self.next_look {
            self.next_look = expanded * 2;
            may_be_endless = self.may_be_endless(graph, result);
            if result.conclusion == Conclusion::Livelock {
                return true;
            }
        }
        if let Some((conclusion, ends)) = self.endings.counterexample(self.rules) {
            let is_shortest = graph
                .next_distance()
                .is_none_or(|next| next >= ends[ends.len() - 1].cost);
            let is_patient = expanded
                < *self
                    .patience_ends
                    .get_or_insert(expanded * PATIENCE + FIRST_LOOK);
            if !is_shortest {
                if is_patient && !is_last {
                    return false;
                }
                result
                    .warnings
                    .push("there may be a shorter counterexample".to_owned());
            }
            result.conclusion = conclusion;
            for end in &ends {
                self.show(&graph.way_to(end.state), end, result);
            }
        } else if is_complete && may_be_endless {
            result.warnings.push(NO_FAIR_CYCLE.to_owned());
        } else if is_complete && !self.endings.found.is_empty() {
            result.conclusion = Conclusion::Converges;
            result.outcomes = self.endings.outcomes();
            let warning = "some nodes keep each other busy for as long as an earlier message or \
                          timer is late, so runs can have any length";
            result
                .warnings
                .extend(result.unfair_cycles.then(|| warning.to_owned()));
        }
        result.conclusion != Conclusion::Undecided
    }

    fn sample(
        &mut self,
        index: u64,
        source: ChaCha8Rng,
        control: &Control,
        result: &mut CheckResult,
    ) -> bool {
        if index == 0 {
            self.endings.found.clear();
        }
        let mut run = Run::new(self.rules).started();
        let Some(sampled) = sample(&mut run, index, source, control) else {
            return false;
        };
        result.outcomes.clear();
        match sampled {
            Sampled::Failed(reason) => fail(run, &reason, result),
            Sampled::Cycle(rounds) => {
                result.warnings.retain(|warning| warning != NO_FAIR_CYCLE);
                result.conclusion = Conclusion::Livelock;
                result.schedules = vec![run.schedule(rounds)];
            }
            Sampled::Silent => {
                let views = self.views(&run);
                let steps = run.steps.split_off(self.start.events as usize);
                self.endings.enter(Ending {
                    views,
                    cost: index,
                    state: 0,
                    steps,
                });
                if let Some((conclusion, ends)) = self.endings.counterexample(self.rules) {
                    result.conclusion = conclusion;
                    for end in &ends {
                        self.show(&[], end, result);
                    }
                } else {
                    result.outcomes = self.endings.outcomes();
                }
            }
        }
        true
    }
}

#[cfg(test)]
impl Convergence<'_> {
    /// The keys of all successors of the state that a way leads to, worked out one by one.
    pub fn keys_after(&mut self, way: &[usize]) -> Vec<super::Key> {
        let (_, state) = self.follow(way);
        let nodes = self.all_bursts(&state);
        self.successors(&state, &nodes)
            .iter()
            .map(|(next, ..)| self.reached(next).key)
            .collect()
    }
}
