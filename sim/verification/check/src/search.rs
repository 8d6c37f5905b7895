//! The main loop of the model checker: a breadth-first search of a model's states, and random
//! schedules if that decides nothing.
//!
//! Transitions can have different lengths, so "breadth-first" means by distance, as in Dijkstra's
//! algorithm. Short counterexamples are therefore found first.

use std::time::Instant;

use huddle_problem::random::{Purpose, stream};
use rand_chacha::ChaCha8Rng;

use super::graph::{Graph, Reached, StateId};
use super::{CheckResult, Conclusion, RandomSearch, Settings};
use huddle_runtime::Control;

/// The most states that are expanded between two looks at results, limits and cancellation.
const STATES_PER_LOOK: usize = 256;

/// A random schedule is abandoned after this many steps.
pub const MAX_STEPS: usize = 20_000;

/// A transition system, and what must be true of it.
pub trait Model {
    type State;
    /// A safety violation: something that shows in a single state or transition.
    type Violation;

    fn initial(&mut self) -> Reached<Self::State>;

    /// All successors of a state. Their order must be the same each time, since
    /// [paths](Graph::path_to) refer to it.
    fn successors(
        &mut self,
        id: StateId,
        state: Self::State,
    ) -> Result<Vec<Reached<Self::State>>, Self::Violation>;

    /// Writes the counterexample for a violation in the state at the end of this path.
    fn report_violation(
        &mut self,
        path: &[usize],
        violation: Self::Violation,
        result: &mut CheckResult,
    );

    /// Writes what follows from the graph as a whole, such as a cycle or a proof. Returns whether
    /// the search can stop. If this look `is_last`, it stops anyway.
    fn conclude(
        &mut self,
        graph: &Graph<Self::State>,
        is_last: bool,
        result: &mut CheckResult,
    ) -> bool;

    /// Runs the random schedule with this index, and writes what follows from it. Returns whether
    /// the schedule came to an end.
    fn sample(
        &mut self,
        index: u64,
        source: ChaCha8Rng,
        control: &Control,
        result: &mut CheckResult,
    ) -> bool;
}

/// Checks a model.
pub fn search(model: &mut impl Model, settings: &Settings, control: &Control) -> CheckResult {
    let mut result = CheckResult::default();
    search_exhaustively(model, settings, control, &mut result);
    search_randomly(model, settings, control, &mut result);
    result.interrupted = control.is_cancelled() && result.conclusion == Conclusion::Undecided;
    result
}

fn search_exhaustively(
    model: &mut impl Model,
    settings: &Settings,
    control: &Control,
    result: &mut CheckResult,
) {
    let mut graph = Graph::new(model.initial());
    loop {
        result.stats = graph.stats();
        report_progress(settings, result);

        let is_last = result.stats.is_complete
            || result.stats.states >= settings.states
            || control.is_cancelled();
        if model.conclude(&graph, is_last, result) || is_last {
            return;
        }

        if let Err((state, violation)) = expand_nearest(&mut graph, model, STATES_PER_LOOK) {
            result.stats = graph.stats();
            // The frontier may be empty, but the violating state was not expanded.
            result.stats.is_complete = false;
            model.report_violation(&graph.path_to(state), violation, result);
            return;
        }
    }
}

/// Expands up to `limit` of the nearest states, and stops at the first one with a violation.
pub fn expand_nearest<M: Model>(
    graph: &mut Graph<M::State>,
    model: &mut M,
    limit: usize,
) -> Result<(), (StateId, M::Violation)> {
    for (id, state) in graph.pop_nearest(limit) {
        match model.successors(id, state) {
            Ok(successors) => graph.add_successors(id, successors),
            Err(violation) => return Err((id, violation)),
        }
    }
    Ok(())
}

/// Tries random schedules for as long as nothing is decided. They can refute, but never prove.
fn search_randomly(
    model: &mut impl Model,
    settings: &Settings,
    control: &Control,
    result: &mut CheckResult,
) {
    let started = Instant::now();
    for index in 0..settings.schedules {
        if result.conclusion != Conclusion::Undecided || control.is_cancelled() {
            return;
        }
        let source = stream(settings.seed, Purpose::Schedule, index);
        let has_ended = model.sample(index, source, control, result);

        let search = result.random_search.get_or_insert(RandomSearch {
            seed: settings.seed,
            ..RandomSearch::default()
        });
        search.schedules += 1;
        search.unfinished += u64::from(!has_ended);
        search.duration = started.elapsed();
        result.stats.schedules += 1;
        report_progress(settings, result);
    }
}

fn report_progress(settings: &Settings, result: &CheckResult) {
    if let Some(listener) = &settings.listener {
        listener(&result.stats);
    }
}
