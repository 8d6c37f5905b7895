//! The model for requests and elections. They *converge* if the graph was explored completely, has no fair cycle (every run ends),
//! and all its ends agree on one view for each component of the network.
//!
//! A cycle is a counterexample only if it is *fair*: after a few rounds, everything that was pending at its start has happened. Then it
//! can repeat for ever although every message arrives. The module `fairness` tries to prove that there is no such cycle.

use std::rc::Rc;

use huddle_agent::{AnyStrategy, Insight};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Plan;
use huddle_problem::random::{Purpose, stream};
use huddle_problem::wording::counted;
use rand_chacha::ChaCha8Rng;
use rustc_hash::FxHashMap;

use super::agents::{Agents, Rules};
use super::cycle::{components, shortest_cycle};
use super::endings::{Ending, Endings, Views};
use super::fairness::{Transition, may_be_fair};
use super::faults::{FaultCount, Faults};
use super::graph::{Graph, Reached, StateId};
use super::key::{Key, Signature};
use super::local::Local;
use super::pool::{Action, Bursts, LocalId, MOST_SILENT, Move, Pool, Silent};
use super::run::{Run, all_happen};
use super::sampling::{Sampled, sample};
use super::search::{Model, search};
use super::{Checked, Explored, Finding, LinkOrder, Settings};
use crate::control::Control;
use crate::schedule::Step;

/// After the first counterexample, a shorter one is sought until this many times as many states are expanded.
const PATIENCE: u64 = 4;

/// Number of expanded states from which cycles are looked for while the graph still grows.
const FIRST_LOOK: u64 = 2_000;

/// Most states from which a fair cycle is sought: in one component, and of all components together.
const ENTRIES_MAX: usize = 48;

/// Most rounds in which a cycle must prove to be fair.
const ROUNDS_MAX: usize = 8;

/// Least rounds, so that a replay shows the repetition.
const ROUNDS_SHOWN: usize = 3;

/// Why a graph that is complete decides nothing.
const NO_FAIR_CYCLE: &str = "cycles were found, but none in which every message arrives within a few rounds";

/// Checks a plan. `faults` are the faults to explore, if any.
pub fn check(
    strategy: &AnyStrategy,
    plan: &Plan,
    settings: &Settings,
    faults: Option<Faults>,
    control: &Control,
) -> Checked {
    let rules = Rules { strategy, plan, order: settings.order, faults };
    let mut model = Convergence::new(&rules, settings.pruned);
    let mut checked = search(&mut model, settings, control);
    checked.budget_exhausted = model.endings.budget_exhausted;
    checked.notices.extend(strategy.notices());
    checked
}

/// The state of all nodes.
#[derive(Clone)]
pub struct State {
    locals: Rc<[LocalId]>,
    /// Number of events on the way to it.
    events: u32,
    faults: FaultCount,
}

/// A state as the graph gets it. Most are known already, so a successor gets its own list of local states only when it is expanded,
/// and its key follows from the nodes that have changed. With the reserved room of the graph, that saves a fifth of `benches/check.yaml`.
pub struct Successor {
    /// Its events and faults include the last move, but its local states do not.
    state: State,
    last: Option<Move>,
}

impl Successor {
    /// `nodes` is the key of its local states after the last move.
    #[inline]
    fn reached(self, nodes: Key) -> Reached<Self> {
        Reached { key: self.state.faults.key_of(nodes), distance: self.state.events.into(), state: self }
    }
}

pub struct Convergence<'a> {
    rules: &'a Rules<'a>,
    pool: Pool<'a>,
    /// The state after the common start.
    start: State,
    pub endings: Endings,
    /// Numbers of expanded states: when to look for cycles again, and when to stop seeking a shorter counterexample.
    next_look: u64,
    patience_ends: Option<u64>,
}

impl<'a> Convergence<'a> {
    pub fn new(rules: &'a Rules<'a>, pruned: bool) -> Self {
        let Run { agents, locals, steps, faults } = Run::with(Agents::of_graph(rules, pruned)).started();
        let mut pool = Pool::new(agents);
        let locals = locals.into_iter().map(|local| pool.enter(local)).collect();
        let start = State { locals, events: steps.len() as u32, faults };
        Self { rules, pool, start, endings: Endings::default(), next_look: FIRST_LOOK, patience_ends: None }
    }

    fn reached(&mut self, state: State) -> Reached<Successor> {
        let key = self.pool.keys.key(self.pool.keys.signature(&state.locals), &state.locals);
        Successor { state, last: None }.reached(key)
    }

    /// Applies the last move.
    fn complete(&mut self, Successor { mut state, last }: Successor) -> State {
        if let Some(last) = last {
            self.pool.apply(last, Rc::make_mut(&mut state.locals), &mut Signature::default());
        }
        state
    }

    /// The state after a burst; `None` if the burst cannot happen, or the run would have too many faults.
    #[inline(always)]
    fn after(&self, state: &State, silent: Silent, last: Move) -> Option<Successor> {
        let Action { steps, faults, .. } = self.pool.action(last);
        let (events, faults) =
            (state.events + silent.length + steps.len() as u32, state.faults.plus(*faults));
        let fits = faults.fits(self.rules.budget());
        // A message to a node that is gone is lost anyway. That is no fault of the network, and single runs have no such step.
        let is_gone = |loss: &Step| self.pool.is_gone(state.locals[loss.node.index()]);
        let is_lost_anyway = state.faults.crashes > 0 && steps[1..].iter().any(is_gone);
        (fits && !is_lost_anyway).then(|| Successor {
            state: State { locals: Rc::clone(&state.locals), events, faults },
            last: Some(last),
        })
    }

    /// What can happen next at each node.
    fn bursts(&mut self, state: &State) -> Vec<Rc<Bursts>> {
        state.locals.iter().map(|local| self.pool.bursts(*local, state.faults)).collect()
    }

    /// The same with all bursts that end alike, since they may take different messages.
    fn all_bursts(&mut self, state: &State) -> Vec<Rc<Bursts>> {
        state.locals.iter().map(|local| Rc::new(self.pool.all_bursts(*local, state.faults))).collect()
    }

    /// Visits each successor of a state whose nodes have these bursts, with a function that tells the steps to it.
    fn successors(
        &mut self,
        state: &State,
        nodes: &[Rc<Bursts>],
        mut visit: impl FnMut(Reached<Successor>, &dyn Fn() -> Vec<Step>),
    ) {
        let (mut locals, before) = (state.locals.to_vec(), self.pool.keys.signature(&state.locals));
        for node in nodes {
            for (silent, last) in &node.bursts {
                if let Some(next) = self.after(state, *silent, *last) {
                    let mut sum = before;
                    self.pool.apply(*last, &mut locals, &mut sum);
                    let key = self.pool.keys.key(sum, &locals);
                    locals.copy_from_slice(&state.locals);
                    visit(next.reached(key), &|| self.pool.steps(*silent, Some(*last)));
                }
            }
        }
        if state.events == self.start.events && self.rules.budget().losses > 0 {
            for (next, losses) in self.first_losses(state).into_iter().skip(1) {
                visit(self.reached(next), &|| losses.clone());
            }
        }
    }

    /// Every choice of losses among the messages of the common start, beginning with none. Later messages are lost in their burst.
    fn first_losses(&mut self, start: &State) -> Vec<(State, Vec<Step>)> {
        let locals: Vec<_> = start.locals.iter().map(|local| self.pool.local(*local)).collect();
        let mut found = vec![(start.clone(), Vec::new())];
        for losses in locals.iter().flat_map(Local::inbox).map(|in_flight| in_flight.losses()) {
            for (state, before) in found.clone() {
                found.extend(losses.into_iter().filter_map(|loss| {
                    let lost = self.pool.step(state.locals[loss.node.index()], loss.kind)?;
                    let next = self.after(&state, Silent::default(), lost)?;
                    Some((self.complete(next), [&before[..], &[loss]].concat()))
                }));
            }
        }
        found
    }

    /// The successors of a state whose nodes have these bursts, each with the steps to it.
    fn transitions(&mut self, state: &State, nodes: &[Rc<Bursts>]) -> Vec<(Reached<Successor>, Vec<Step>)> {
        let mut transitions = Vec::new();
        self.successors(state, nodes, |next, steps| transitions.push((next, steps())));
        transitions
    }

    /// Records the ends that a state leads to without a further message.
    fn end(&mut self, id: StateId, state: &State, nodes: &[Rc<Bursts>]) {
        if nodes.iter().any(|node| node.rests.is_empty()) {
            return;
        }
        // Nodes come to rest independently, so their ways to rest can be combined freely. Varying one node at a time is enough to
        // find out whether there is more than one end.
        let others = |node: usize| (1..nodes[node].rests.len()).map(move |way| (node, way));
        for (varied, way) in [(0, 0)].into_iter().chain((0..nodes.len()).flat_map(others)) {
            let (mut views, mut steps) = (Vec::new(), Vec::new());
            for (node, bursts) in nodes.iter().enumerate() {
                let (silent, rest) = &bursts.rests[if node == varied { way } else { 0 }];
                views.push(self.endings.view(self.rules.strategy, self.pool.without_inbox(*rest)));
                steps.extend(self.pool.steps(*silent, None));
            }
            let cost = u64::from(state.events) + steps.len() as u64;
            self.endings.enter(Ending { views, cost, state: id, steps });
        }
    }

    /// Follows a way through the graph with real agents.
    pub fn follow(&mut self, way: &[usize]) -> (Run<'a>, State) {
        let (mut run, mut state) = (Run::new(self.rules).started(), self.start.clone());
        for position in way {
            let nodes = self.bursts(&state);
            let (next, steps) = self.transitions(&state, &nodes).swap_remove(*position);
            run.follow(&self.pool.agents, &steps);
            state = self.complete(next.state);
        }
        (run, state)
    }

    fn views(&mut self, run: &Run<'_>) -> Views {
        run.locals.iter().map(|local| self.endings.view(self.rules.strategy, local)).collect()
    }

    /// The whole run to an end. `way` leads to its state.
    pub fn run_to(&mut self, way: &[usize], ending: &Ending) -> Run<'a> {
        let (mut run, _) = self.follow(way);
        run.follow(&self.pool.agents, &ending.steps);
        // The graph has dropped the messages without effect.
        while let Some(step) = run.choices(self.rules.order).first() {
            run.take_all(&[*step]);
        }
        assert_eq!(self.views(&run), ending.views, "a replay must end like the explored run");
        run
    }

    /// Adds an end, and the run to it, to a counterexample.
    fn show(&mut self, way: &[usize], ending: &Ending, checked: &mut Checked) {
        checked.outcomes.push(self.endings.end(&ending.views));
        checked.schedules.push(self.run_to(way, ending).schedule(Vec::new()));
    }

    /// Repeats the shortest cycle through a state of a component until everything that was pending there has happened. Returns the run,
    /// and the numbers of steps after which each round begins; `None` if the cycle is not fair.
    pub fn go_round(
        &mut self,
        graph: &Graph<Successor>,
        component: &[StateId],
        entry: StateId,
    ) -> Option<(Run<'a>, Vec<usize>)> {
        let cycle = shortest_cycle(graph, component, entry)?;
        let (mut run, mut state) = self.follow(&graph.way_to(entry));
        let pending = run.choices(LinkOrder::Any);
        let mut rounds = vec![run.steps.len()];
        for round in 1..=ROUNDS_MAX {
            for target in &cycle {
                let nodes = self.all_bursts(&state);
                let mut ways = self.transitions(&state, &nodes);
                ways.retain(|(next, _)| graph.find(next.key) == Some(*target));
                // The least steps are those that take the oldest messages.
                let numbered = |step: &Step| run.numbered(&self.pool.agents, *step);
                let (next, steps) =
                    ways.into_iter().min_by_key(|(_, steps)| Vec::from_iter(steps.iter().map(numbered)))?;
                run.follow(&self.pool.agents, &steps);
                state = self.complete(next.state);
            }
            rounds.push(run.steps.len());
            if round >= ROUNDS_SHOWN && all_happen(&pending, &run.steps[rounds[0]..]) {
                return Some((run, rounds));
            }
        }
        None
    }

    /// Whether a fair run may stay in a component for ever.
    pub fn may_stay_in(&mut self, graph: &Graph<Successor>, component: &[StateId]) -> bool {
        let positions: FxHashMap<StateId, u32> = component.iter().copied().zip(0..).collect();
        let mut is_reached = vec![false; component.len()];
        let (mut open, mut within) = (vec![(0, self.follow(&graph.way_to(component[0])).1)], Vec::new());
        is_reached[0] = true;
        while let Some((from, state)) = open.pop() {
            let nodes = self.all_bursts(&state);
            for (next, steps) in self.transitions(&state, &nodes) {
                // States with equal keys have the same successors, unless a strategy leaves too much out of its descriptions.
                let Some(target) = graph.find(next.key) else { return true };
                let (Some(&to), Some(last)) = (positions.get(&target), next.state.last) else { continue };
                let next = self.complete(next.state);
                let mut one = Transition {
                    states: (from, to),
                    node: steps[0].node,
                    waiting: Vec::new(),
                    stuck: Vec::new(),
                };
                for (node, (before, after)) in state.locals.iter().zip(&*next.locals).enumerate() {
                    let messages = self.pool.waiting([*before, *after], &steps, last);
                    let is_untouched = node != one.node.index() && messages.iter().all(|(_, waits)| *waits);
                    one.stuck.extend(
                        (is_untouched && nodes[node].rests.is_empty()).then_some(ContainerId::at(node)),
                    );
                    one.waiting
                        .extend(messages.into_iter().filter_map(|(alike, waits)| waits.then_some(alike)));
                }
                within.push(one);
                if !std::mem::replace(&mut is_reached[to as usize], true) {
                    open.push((to, next));
                }
            }
        }
        is_reached.contains(&false) || may_be_fair(&within)
    }

    /// Enters a run that never ends, if it finds one in the graph so far. Returns `false` if it has proven that there is none.
    fn may_be_endless(&mut self, graph: &Graph<Successor>, checked: &mut Checked) -> bool {
        let (mut possible, whole) = (Vec::new(), checked.explored.whole);
        checked.unfair_cycles = false;
        for component in components(graph) {
            checked.unfair_cycles = true;
            // The proof goes through all states of a component. So large ones wait until the graph is complete.
            if (whole || component.len() <= ENTRIES_MAX) && !self.may_stay_in(graph, &component) {
                continue;
            }
            let entries = component.iter().take(ENTRIES_MAX);
            let fair = entries.filter_map(|entry| self.go_round(graph, &component, *entry));
            if let Some((run, rounds)) = fair.min_by_key(|(_, rounds)| rounds[1]) {
                (checked.finding, checked.schedules) = (Finding::Endless, vec![run.schedule(rounds)]);
                return true;
            }
            possible.push(component[0]);
        }
        // A fair cycle may need several cycles of the graph, or silent events that it leaves out. A run that takes the oldest events has both.
        for entry in possible.iter().filter(|_| whole).take(ENTRIES_MAX) {
            let (mut run, _) = self.follow(&graph.way_to(*entry));
            let source = stream(0, Purpose::Schedule, 0);
            if let Some(Sampled::Cycle(rounds)) = sample(&mut run, 0, source, &Control::default()) {
                (checked.finding, checked.schedules) = (Finding::Endless, vec![run.schedule(rounds)]);
                break;
            }
        }
        !possible.is_empty()
    }
}

/// Enters a run after which an agent cannot go on.
fn fail(run: Run<'_>, reason: &str, checked: &mut Checked) {
    (checked.finding, checked.schedules) = (Finding::Fails, vec![run.schedule(Vec::new())]);
    checked.story = reason.lines().map(str::to_owned).collect();
}

impl Model for Convergence<'_> {
    type State = Successor;
    /// Why an agent cannot go on.
    type Violation = String;

    fn start(&mut self) -> Reached<Successor> {
        self.reached(self.start.clone())
    }

    fn expand(
        &mut self,
        id: StateId,
        state: Successor,
        found: &mut Vec<Reached<Successor>>,
    ) -> Option<Self::Violation> {
        let state = self.complete(state);
        let nodes = self.bursts(&state);
        let failure = nodes.iter().find_map(|node| node.failure.clone());
        if failure.is_none() {
            self.end(id, &state, &nodes);
            self.successors(&state, &nodes, |next, _| found.push(next));
        }
        failure
    }

    fn refute(&mut self, way: &[usize], reason: Self::Violation, checked: &mut Checked) {
        let (run, _) = self.follow(way);
        checked.explored.local_states = self.pool.locals.len() as u64;
        fail(run, &reason, checked);
    }

    fn conclude(&mut self, graph: &Graph<Successor>, is_last: bool, checked: &mut Checked) -> bool {
        checked.explored.local_states = self.pool.locals.len() as u64;
        let Explored { expanded, whole, .. } = checked.explored;
        if !self.pool.is_described || self.pool.is_too_large {
            let why = match self.pool.is_described {
                true => format!(
                    "one node can reach more than {} without a message",
                    counted(MOST_SILENT as u64, "state")
                ),
                false => format!("`{}` cannot describe its states here", self.rules.plan.bidding.strategy),
            };
            checked.notices.push(format!("{why}, so only random schedules are tried"));
            checked.explored = Explored::default();
            return true;
        }
        let mut may_be_endless = true;
        if whole || expanded >= self.next_look {
            self.next_look = expanded * 2;
            may_be_endless = self.may_be_endless(graph, checked);
            if checked.finding == Finding::Endless {
                return true;
            }
        }
        if let Some((finding, ends)) = self.endings.counterexample(self.rules) {
            let is_shortest = graph.next_distance().is_none_or(|next| next >= ends[ends.len() - 1].cost);
            let is_patient = expanded < *self.patience_ends.get_or_insert(expanded * PATIENCE + FIRST_LOOK);
            if !is_shortest {
                if is_patient && !is_last {
                    return false;
                }
                checked.notices.push("there may be a shorter counterexample".to_owned());
            }
            checked.finding = finding;
            ends.iter().for_each(|end| self.show(&graph.way_to(end.state), end, checked));
        } else if whole && may_be_endless {
            checked.notices.push(NO_FAIR_CYCLE.to_owned());
        } else if whole && !self.endings.found.is_empty() {
            (checked.finding, checked.outcomes) = (Finding::Converges, self.endings.outcomes());
            let notice = "some nodes keep each other busy for as long as an earlier message or timer is late, so runs can have any length";
            checked.notices.extend(checked.unfair_cycles.then(|| notice.to_owned()));
        }
        checked.finding != Finding::Undecided
    }

    fn sample(&mut self, index: u64, source: ChaCha8Rng, control: &Control, checked: &mut Checked) -> bool {
        if index == 0 {
            self.endings.found.clear();
        }
        let mut run = Run::new(self.rules).started();
        let Some(sampled) = sample(&mut run, index, source, control) else { return false };
        checked.outcomes.clear();
        match sampled {
            Sampled::Failed(reason) => fail(run, &reason, checked),
            Sampled::Cycle(rounds) => {
                checked.notices.retain(|notice| notice != NO_FAIR_CYCLE);
                (checked.finding, checked.schedules) = (Finding::Endless, vec![run.schedule(rounds)])
            }
            Sampled::Silent => {
                let (views, steps) = (self.views(&run), run.steps.split_off(self.start.events as usize));
                self.endings.enter(Ending { views, cost: index, state: 0, steps });
                if let Some((finding, ends)) = self.endings.counterexample(self.rules) {
                    checked.finding = finding;
                    ends.iter().for_each(|end| self.show(&[], end, checked));
                } else {
                    checked.outcomes = self.endings.outcomes();
                }
            }
        }
        true
    }
}
