//! The model for requests and elections. They *converge* if the graph was explored completely, has
//! no fair cycle (every run ends), and all its ends agree on one view for each component of the
//! network.
//!
//! A cycle is a counterexample only if it is *fair*: after a few rounds, everything that was
//! pending at its start has happened. Then it can repeat for ever although every message arrives.
//! The module `fairness` tries to prove that there is no such cycle.

use std::rc::Rc;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Plan;
use huddle_problem::random::{Purpose, stream};
use huddle_problem::wording::counted;
use huddle_protocol::{AnyStrategy, Inspect, Protocol};
use itertools::Itertools;
use rand_chacha::ChaCha8Rng;
use rustc_hash::FxHashMap;

use super::agents::{Agents, Rules};
use super::cycle::{components, shortest_cycle};
use super::endings::{Ending, Endings, Views};
use super::fairness::{Transition, may_be_fair};
use super::faults::Faults;
use super::graph::{Graph, Reached, StateId};
use super::local::LocalState;
use super::pool::{Enabled, MAX_INVISIBLE_STATES, MacroStep, Pool, Prefix, Quiescence};
use super::prices::PaymentBasis;
use super::run::{Run, all_happen};
use super::sampling::{Sampled, sample};
use super::search::{Model, search};
use super::state::{State, Unexpanded};
use super::{CheckResult, Conclusion, LinkOrder, SearchStats, Settings};
use huddle_runtime::Control;
use huddle_runtime::schedule::Step;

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

/// What a proof adds if the graph has cycles.
const ONLY_UNFAIR_CYCLES: &str = "some nodes keep each other busy for as long as an earlier \
                                  message or timer is late, so runs can have any length";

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
    let basis = PaymentBasis::of(plan.bidding.payment, settings.pricing);
    let mut model = Convergence::new(&rules, settings.reduced, basis);
    let mut result = search(&mut model, settings, control);
    result.budget_exhausted = model.endings.budget_exhausted;
    result.intact_ends = model.endings.take_intact();
    result.warnings.extend(strategy.warnings());
    result
}

pub struct Convergence<'a> {
    rules: &'a Rules<'a>,
    pool: Pool<'a>,
    /// The state after the common start of all nodes.
    initial: State,
    pub endings: Endings,
    /// The number of expanded states at which to look for cycles again.
    next_look: u64,
    /// The number of expanded states at which to stop seeking a shorter counterexample.
    patience_ends: Option<u64>,
}

/// What happens between a state and one of its successors.
enum Edge {
    Macro(MacroStep),
    /// Some messages of the common start are lost. Later ones are lost in their macro step.
    InitialLosses(Vec<Step>),
}

impl<'a> Convergence<'a> {
    pub fn new(rules: &'a Rules<'a>, reduced: bool, basis: Option<PaymentBasis>) -> Self {
        let run = Run::with(Agents::of_graph(rules, reduced).keeping(basis)).started();
        let mut pool = Pool::new(run.agents);
        let initial = State {
            locals: run
                .locals
                .into_iter()
                .map(|local| pool.intern(local))
                .collect(),
            events: run.steps.len() as u32,
            faults: run.faults,
        };
        Self {
            rules,
            pool,
            initial,
            endings: Endings::default(),
            next_look: FIRST_LOOK,
            patience_ends: None,
        }
    }

    /// What can happen next, by node.
    fn enabled(&mut self, state: &State) -> Vec<Rc<Enabled>> {
        state
            .locals
            .iter()
            .map(|local| self.pool.enabled(*local, state.faults))
            .collect()
    }

    /// The same, including macro steps that end alike.
    fn all_enabled(&mut self, state: &State) -> Vec<Rc<Enabled>> {
        state
            .locals
            .iter()
            .map(|local| self.pool.all_enabled(*local, state.faults))
            .collect()
    }

    /// The successors of a state, given what is enabled at its nodes.
    fn edges(&mut self, state: &State, nodes: &[Rc<Enabled>]) -> Vec<(Edge, State)> {
        let mut edges = Vec::with_capacity(nodes.iter().map(|node| node.macro_steps.len()).sum());
        for &step in nodes.iter().flat_map(|node| &node.macro_steps) {
            if state.allows(self.pool.action(step.last), &self.pool) {
                edges.push((Edge::Macro(step), state.after(step, &mut self.pool)));
            }
        }
        let is_initial = state.events == self.initial.events;
        if is_initial && self.rules.budget().losses > 0 {
            for (losses, next) in self.initial_losses(state) {
                edges.push((Edge::InitialLosses(losses), next));
            }
        }
        edges
    }

    fn steps(&self, edge: &Edge) -> Vec<Step> {
        match edge {
            Edge::Macro(step) => self.pool.steps(*step),
            Edge::InitialLosses(losses) => losses.clone(),
        }
    }

    /// Every choice of one or more losses among the messages of the common start.
    fn initial_losses(&mut self, initial: &State) -> Vec<(Vec<Step>, State)> {
        let locals: Vec<_> = initial
            .locals
            .iter()
            .map(|local| self.pool.local(*local))
            .collect();
        let mut choices = vec![(Vec::new(), initial.clone())];
        for in_flight in locals.iter().flat_map(LocalState::inbox) {
            // Each choice so far may also lose this message, or its acknowledgement.
            for (earlier, state) in choices.clone() {
                for loss in in_flight.losses() {
                    if let Some(last) = self.pool.step(state.locals[loss.node.index()], loss.kind)
                        && state.allows(self.pool.action(last), &self.pool)
                    {
                        let step = MacroStep {
                            prefix: Prefix::default(),
                            last,
                        };
                        let losses = [&earlier[..], &[loss]].concat();
                        choices.push((losses, state.after(step, &mut self.pool)));
                    }
                }
            }
        }
        choices.split_off(1)
    }

    /// Records the ends that a state leads to without a further message.
    fn record_endings(&mut self, id: StateId, state: &State, nodes: &[Rc<Enabled>]) {
        // Some node must still send, so no run ends here.
        if nodes.iter().any(|node| node.quiescences.is_empty()) {
            return;
        }
        if self.rules.strategy.outcome_may_vary() || self.pool.agents.payment_basis.is_some() {
            // Each combination is an outcome that must be judged.
            let choices = nodes.iter().map(|node| node.quiescences.iter());
            for quiescences in choices.multi_cartesian_product() {
                self.record_ending(id, state, &quiescences);
            }
            return;
        }
        let shortest: Vec<&Quiescence> = nodes.iter().map(|node| &node.quiescences[0]).collect();
        self.record_ending(id, state, &shortest);
        // Nodes become quiescent independently, so their choices can be combined freely. Varying
        // one node at a time is enough to find out whether there is more than one end.
        for (position, node) in nodes.iter().enumerate() {
            for other in &node.quiescences[1..] {
                let mut varied = shortest.clone();
                varied[position] = other;
                self.record_ending(id, state, &varied);
            }
        }
    }

    fn record_ending(&mut self, id: StateId, state: &State, nodes: &[&Quiescence]) {
        let mut views = Vec::new();
        let mut steps = Vec::new();
        for quiescence in nodes {
            let local = self.pool.quiescent_node(quiescence);
            views.push(self.endings.view(self.rules.strategy, local));
            steps.extend(self.pool.prefix_steps(quiescence.prefix));
        }
        let ending = Ending {
            views,
            cost: u64::from(state.events) + steps.len() as u64,
            state: id,
            steps,
        };
        let locals = nodes.iter().map(|it| self.pool.quiescent_node(it));
        self.endings.record(ending, locals);
    }

    /// Gives a schedule to each intact end that has none, if there are expectations to judge it by.
    fn add_schedules(&mut self, path_to: impl Fn(StateId) -> Vec<usize>) {
        if self.rules.plan.expect.is_empty() {
            return;
        }
        for position in 0..self.endings.intact.len() {
            let witness = &self.endings.intact[position];
            if witness.schedule.is_none() {
                let ending = witness.ending.clone();
                let run = self.run_to(&path_to(ending.state), &ending);
                self.endings.intact[position].schedule = Some(run.schedule(Vec::new()));
            }
        }
    }

    /// Follows a path through the graph with real agents.
    pub fn follow(&mut self, path: &[usize]) -> (Run<'a>, State) {
        let mut run = Run::new(self.rules).started();
        let mut state = self.initial.clone();
        for choice in path {
            let nodes = self.enabled(&state);
            let (edge, next) = self.edges(&state, &nodes).swap_remove(*choice);
            run.follow(&self.pool.agents, &self.steps(&edge));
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

    /// The whole run to an end. `path` leads to its state.
    pub fn run_to(&mut self, path: &[usize], ending: &Ending) -> Run<'a> {
        let (mut run, _) = self.follow(path);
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
    fn report_ending(&mut self, path: &[usize], ending: &Ending, result: &mut CheckResult) {
        let end = self.endings.end(&ending.views);
        if result.conclusion == Conclusion::Violated {
            result.trace.extend(end.flaw(&self.rules.plan.instance));
        }
        result.outcomes.push(end);
        result
            .schedules
            .push(self.run_to(path, ending).schedule(Vec::new()));
    }

    /// Repeats the shortest cycle through a state of a component until everything that was pending
    /// there has happened. Returns the run, and the numbers of steps after which each round begins;
    /// `None` if the cycle is not fair.
    pub fn repeat_cycle(
        &mut self,
        graph: &Graph<Unexpanded>,
        component: &[StateId],
        entry: StateId,
    ) -> Option<(Run<'a>, Vec<usize>)> {
        let cycle = shortest_cycle(graph, component, entry)?;
        let (mut run, mut state) = self.follow(&graph.path_to(entry));
        let pending = run.choices(LinkOrder::Any);
        let mut rounds = vec![run.steps.len()];
        for round in 1..=MAX_ROUNDS {
            for target in &cycle {
                let nodes = self.all_enabled(&state);
                let mut candidates = Vec::new();
                for (edge, next) in self.edges(&state, &nodes) {
                    if graph.find(next.key(&mut self.pool)) == Some(*target) {
                        candidates.push((self.steps(&edge), next));
                    }
                }
                // To be fair, take the oldest messages. These have the lowest numbers.
                let numbered = |step: &Step| run.numbered(&self.pool.agents, *step);
                let (steps, next) = candidates
                    .into_iter()
                    .min_by_key(|(steps, _)| steps.iter().map(numbered).collect::<Vec<_>>())?;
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
    pub fn may_stay_in(&mut self, graph: &Graph<Unexpanded>, component: &[StateId]) -> bool {
        let positions: FxHashMap<StateId, u32> = component.iter().copied().zip(0..).collect();
        let mut is_reached = vec![false; component.len()];
        let mut open = vec![(0, self.follow(&graph.path_to(component[0])).1)];
        let mut within = Vec::new();
        is_reached[0] = true;
        while let Some((from, state)) = open.pop() {
            let nodes = self.all_enabled(&state);
            for (edge, next) in self.edges(&state, &nodes) {
                // States with equal keys have the same successors, unless a strategy leaves too
                // much out of its descriptions. Then nothing can be proven.
                let Some(target) = graph.find(next.key(&mut self.pool)) else {
                    return true;
                };
                // Only edges within the component matter. Losses are never on a cycle.
                let (Some(&to), Edge::Macro(step)) = (positions.get(&target), edge) else {
                    continue;
                };
                within.push(self.transition((from, to), &state, &next, step, &nodes));
                if !is_reached[to as usize] {
                    is_reached[to as usize] = true;
                    open.push((to, next));
                }
            }
        }
        is_reached.contains(&false) || may_be_fair(&within)
    }

    /// What a macro step leaves pending. `nodes` says what is enabled before it.
    fn transition(
        &self,
        states: (u32, u32),
        before: &State,
        after: &State,
        step: MacroStep,
        nodes: &[Rc<Enabled>],
    ) -> Transition {
        let steps = self.pool.steps(step);
        let mut transition = Transition {
            states,
            node: steps[0].node,
            waiting: Vec::new(),
            stuck: Vec::new(),
        };
        for (index, enabled) in nodes.iter().enumerate() {
            let node = ContainerId::at(index);
            let classes =
                self.pool
                    .waiting(before.locals[index], after.locals[index], &steps, step.last);
            let is_untouched = node != transition.node && classes.iter().all(|(_, waits)| *waits);
            if is_untouched && enabled.quiescences.is_empty() {
                transition.stuck.push(node);
            }
            let waiting = classes.into_iter().filter(|(_, waits)| *waits);
            transition.waiting.extend(waiting.map(|(class, _)| class));
        }
        transition
    }

    /// Looks for a fair cycle in the graph so far.
    fn find_livelock(&mut self, graph: &Graph<Unexpanded>) -> Liveness<'a> {
        let is_complete = graph.stats().is_complete;
        let components = components(graph);
        if components.is_empty() {
            return Liveness::Acyclic;
        }
        let mut undecided = Vec::new();
        for component in components {
            // The proof of unfairness goes through all states of a component. So large ones wait
            // until the graph is complete.
            let tries_proof = is_complete || component.len() <= MAX_ENTRIES;
            if tries_proof && !self.may_stay_in(graph, &component) {
                continue;
            }
            let entries = component.iter().take(MAX_ENTRIES);
            let fair = entries.filter_map(|entry| self.repeat_cycle(graph, &component, *entry));
            // Show the one whose first round ends earliest.
            if let Some((run, rounds)) = fair.min_by_key(|(_, rounds)| rounds[1]) {
                return Liveness::Livelock(Box::new(run), rounds);
            }
            undecided.push(component[0]);
        }
        if undecided.is_empty() {
            return Liveness::OnlyUnfairCycles;
        }
        if is_complete {
            // A fair cycle may need several cycles of the graph, or invisible events that it leaves
            // out. A run that always takes the oldest event has both.
            for entry in undecided.iter().take(MAX_ENTRIES) {
                let (mut run, _) = self.follow(&graph.path_to(*entry));
                let source = stream(0, Purpose::Schedule, 0);
                if let Some(Sampled::Cycle(rounds)) =
                    sample(&mut run, 0, source, &Control::default())
                {
                    return Liveness::Livelock(Box::new(run), rounds);
                }
            }
        }
        Liveness::Unknown
    }

    /// Why the graph does not represent the system, so that nothing follows from it.
    fn why_unsound(&self) -> Option<String> {
        if !self.pool.is_described {
            let strategy = &self.rules.plan.bidding.strategy;
            Some(format!("`{strategy}` cannot describe its states here"))
        } else if self.pool.is_too_large {
            let states = counted(MAX_INVISIBLE_STATES as u64, "state");
            Some(format!(
                "one node can reach more than {states} without a message"
            ))
        } else {
            None
        }
    }
}

/// What the cycles of a graph say about runs that never end.
enum Liveness<'a> {
    Acyclic,
    /// It is proven that every fair run leaves all cycles.
    OnlyUnfairCycles,
    /// A run that repeats a fair cycle, and the numbers of steps after which each round begins.
    Livelock(Box<Run<'a>>, Vec<usize>),
    /// Some cycles were neither shown to be fair nor proven to be unfair.
    Unknown,
}

fn report_failure(run: Run<'_>, reason: &str, result: &mut CheckResult) {
    result.conclusion = Conclusion::AgentFails;
    result.schedules = vec![run.schedule(Vec::new())];
    result.trace = reason.lines().map(str::to_owned).collect();
}

fn report_livelock(run: Run<'_>, rounds: Vec<usize>, result: &mut CheckResult) {
    result.conclusion = Conclusion::Livelock;
    result.schedules = vec![run.schedule(rounds)];
}

impl Model for Convergence<'_> {
    type State = Unexpanded;
    /// Why an agent cannot go on.
    type Violation = String;

    fn initial(&mut self) -> Reached<Unexpanded> {
        Reached {
            key: self.initial.key(&mut self.pool),
            distance: self.initial.events.into(),
            state: Unexpanded::Whole(self.initial.clone()),
        }
    }

    fn successors(
        &mut self,
        id: StateId,
        state: Unexpanded,
    ) -> Result<Vec<Reached<Unexpanded>>, String> {
        let state = Rc::new(state.into_state(&mut self.pool));
        let nodes = self.enabled(&state);
        for (local, node) in state.locals.iter().zip(&nodes) {
            // Nothing is enabled at a node whose agent has failed.
            if node.macro_steps.is_empty()
                && node.quiescences.is_empty()
                && let Some(reason) = self.pool.failure(*local)
            {
                return Err(reason.to_owned());
            }
        }
        self.record_endings(id, &state, &nodes);

        let edges = self.edges(&state, &nodes);
        let successors = edges.into_iter().map(|(edge, next)| Reached {
            key: next.key(&mut self.pool),
            distance: next.events.into(),
            state: match edge {
                Edge::Macro(step) => Unexpanded::After(Rc::clone(&state), step),
                Edge::InitialLosses(_) => Unexpanded::Whole(next),
            },
        });
        Ok(successors.collect())
    }

    fn report_violation(&mut self, path: &[usize], reason: String, result: &mut CheckResult) {
        let (run, _) = self.follow(path);
        result.stats.local_states = self.pool.local_states();
        report_failure(run, &reason, result);
    }

    fn conclude(
        &mut self,
        graph: &Graph<Unexpanded>,
        is_last: bool,
        result: &mut CheckResult,
    ) -> bool {
        if let Some(why) = self.why_unsound() {
            result
                .warnings
                .push(format!("{why}, so only random schedules are tried"));
            result.stats = SearchStats::default();
            self.endings.intact.clear();
            return true;
        }
        result.stats.local_states = self.pool.local_states();
        let expanded = result.stats.expanded;
        let is_complete = result.stats.is_complete;

        // Liveness. A look at the cycles reads the whole graph, so it waits until that has doubled.
        let mut all_runs_end = false;
        if is_complete || expanded >= self.next_look {
            self.next_look = expanded * 2;
            let liveness = self.find_livelock(graph);
            result.unfair_cycles = !matches!(liveness, Liveness::Acyclic);
            match liveness {
                Liveness::Livelock(run, rounds) => {
                    report_livelock(*run, rounds, result);
                    return true;
                }
                Liveness::Acyclic | Liveness::OnlyUnfairCycles => all_runs_end = is_complete,
                Liveness::Unknown => {}
            }
        }

        // Safety: the runs that end must agree, in themselves and with each other.
        if let Some((conclusion, ends)) = self.endings.counterexample(self.rules) {
            // An end lies some invisible events beyond its state, so a state that is still in the
            // frontier may lead to a nearer one.
            let cost = ends[ends.len() - 1].cost;
            let is_shortest = graph.next_distance().is_none_or(|next| next >= cost);
            let patience_ends = *self
                .patience_ends
                .get_or_insert(expanded * PATIENCE + FIRST_LOOK);
            if !is_shortest {
                if expanded < patience_ends && !is_last {
                    return false;
                }
                result
                    .warnings
                    .push("there may be a shorter counterexample".to_owned());
            }
            result.conclusion = conclusion;
            for end in &ends {
                self.report_ending(&graph.path_to(end.state), end, result);
            }
            return true;
        }

        if is_last {
            self.add_schedules(|state| graph.path_to(state));
        }
        // No counterexample. That is a proof only if no state is left and no cycle is in doubt.
        if all_runs_end && !self.endings.found.is_empty() {
            result.conclusion = if self.rules.strategy.outcome_may_vary() {
                Conclusion::Holds
            } else {
                Conclusion::Converges
            };
            result.outcomes = self.endings.outcomes(self.rules);
            if result.unfair_cycles {
                result.warnings.push(ONLY_UNFAIR_CYCLES.to_owned());
            }
        } else if is_complete && !all_runs_end {
            result.warnings.push(NO_FAIR_CYCLE.to_owned());
        }
        is_complete
    }

    fn sample(
        &mut self,
        index: u64,
        source: ChaCha8Rng,
        control: &Control,
        result: &mut CheckResult,
    ) -> bool {
        // The ends of the graph have paths in it, and costs that cannot be compared with these.
        if index == 0 {
            self.endings.found.clear();
        }
        let agents = Agents::of_run(self.rules).keeping(self.pool.agents.payment_basis);
        let mut run = Run::with(agents).started();
        let Some(sampled) = sample(&mut run, index, source, control) else {
            return false;
        };
        result.outcomes.clear();
        match sampled {
            Sampled::Failed(reason) => report_failure(run, &reason, result),
            Sampled::Cycle(rounds) => {
                result.warnings.retain(|warning| warning != NO_FAIR_CYCLE);
                report_livelock(run, rounds, result);
            }
            Sampled::Quiescent => {
                let views = self.views(&run);
                let ending = Ending {
                    views,
                    cost: index,
                    state: 0,
                    steps: run.steps.split_off(self.initial.events as usize),
                };
                self.endings.record(ending, run.locals.iter());
                self.add_schedules(|_| Vec::new());
                if let Some((conclusion, ends)) = self.endings.counterexample(self.rules) {
                    result.conclusion = conclusion;
                    for end in &ends {
                        self.report_ending(&[], end, result);
                    }
                } else {
                    result.outcomes = self.endings.outcomes(self.rules);
                }
            }
        }
        true
    }
}

#[cfg(test)]
impl Convergence<'_> {
    /// The keys of the successors of the state at the end of a path, including those of macro steps
    /// that end alike.
    pub fn keys_after(&mut self, path: &[usize]) -> Vec<super::Key> {
        let (_, state) = self.follow(path);
        let nodes = self.all_enabled(&state);
        let edges = self.edges(&state, &nodes);
        edges
            .iter()
            .map(|(_, next)| next.key(&mut self.pool))
            .collect()
    }
}
