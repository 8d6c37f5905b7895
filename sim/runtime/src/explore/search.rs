//! The search that all checks share: it builds the graph of a model, and tries random schedules if
//! that decides nothing.

use std::time::{Duration, Instant};

use huddle_problem::random::{Purpose, stream};
use rand_chacha::ChaCha8Rng;

use super::graph::{Graph, Reached, StateId, Strides};
use super::{CheckResult, Conclusion, RandomSearch, SearchStats, Settings};
use crate::control::Control;

/// States to expand between two looks at results and limits.
const STRIDE: usize = 256;

/// After this time, a model that expands several strides in one go stops for progress and
/// cancellation. No result depends on it.
const TURN: Duration = Duration::from_millis(100);

/// Most steps of a random schedule.
pub const MAX_STEPS: usize = 20_000;

/// A system whose runs are explored, and what must be true of them.
pub trait Model {
    type State;
    /// What can go wrong in a state, or soon after it.
    type Violation;

    fn start(&mut self) -> (Reached, Self::State);

    /// Takes the first stride, and [enters](Graph::enter) the successors of its states, always in
    /// the same order. Stops before the first state with a violation.
    ///
    /// It may take further strides as long as it has nothing new to conclude, and `may_go_on` is
    /// true for its number of successors so far.
    fn expand(
        &mut self,
        strides: &mut Strides<Self::State>,
        graph: &mut Graph<Self::State>,
        may_go_on: impl Fn(u64) -> bool,
    ) -> Option<(StateId, Self::Violation)>;

    /// Enters the counterexample for a violation in the state that this [way](Graph::way_to) leads
    /// to.
    fn refute(&mut self, way: &[usize], violation: Self::Violation, result: &mut CheckResult);

    /// Enters what follows from the graph so far. Returns whether more states would be of no use.
    /// If it `is_last`, none will come.
    fn conclude(
        &mut self,
        graph: &Graph<Self::State>,
        is_last: bool,
        result: &mut CheckResult,
    ) -> bool;

    /// Tries the random schedule with this index, and enters what follows from it. Returns whether
    /// it came to an end.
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
    let tell = |result: &CheckResult| {
        if let Some(listener) = &settings.listener {
            listener(&result.stats);
        }
    };
    let mut result = CheckResult::default();
    let mut graph = Graph::new(model.start());
    loop {
        result.stats = graph.stats();
        tell(&result);
        let SearchStats {
            is_complete,
            states,
            ..
        } = result.stats;
        let is_last = is_complete || states >= settings.states || control.is_cancelled();
        if model.conclude(&graph, is_last, &mut result) || is_last {
            break;
        }
        let started = Instant::now();
        let may_go_on =
            |successors| states + successors < settings.states && started.elapsed() < TURN;
        if let Some((state, violation)) = graph.expand(model, STRIDE, may_go_on) {
            result.stats = SearchStats {
                is_complete: false,
                ..graph.stats()
            };
            model.refute(&graph.way_to(state), violation, &mut result);
            break;
        }
    }
    let started = Instant::now();
    for index in 0..settings.schedules {
        if result.conclusion != Conclusion::Undecided || control.is_cancelled() {
            break;
        }
        let source = stream(settings.seed, Purpose::Schedule, index);
        let has_ended = model.sample(index, source, control, &mut result);
        let searched = result.random_search.get_or_insert(RandomSearch {
            seed: settings.seed,
            ..RandomSearch::default()
        });
        searched.schedules += 1;
        searched.duration = started.elapsed();
        searched.unfinished += u64::from(!has_ended);
        result.stats.schedules += 1;
        tell(&result);
    }
    result.interrupted = control.is_cancelled() && result.conclusion == Conclusion::Undecided;
    result
}
