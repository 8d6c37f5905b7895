//! Random schedules, for scenarios with too many states to explore. They can find a counterexample,
//! but prove nothing.

use huddle_protocol::Protocol;
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use rustc_hash::FxHashMap;

use super::LinkOrder;
use super::key::Key;
use super::run::{Run, all_happen};
use super::search::MAX_STEPS;
use huddle_runtime::Control;
use huddle_runtime::schedule::Step;

/// Number of steps after which cycles are no longer looked for.
const MAX_WATCHED_STEPS: usize = 4_000;

/// Most visits to a state that are remembered.
const MAX_VISITS: usize = 8;

/// The chance that the next event is a fault, if the budget allows one.
const FAULT_CHANCE: f64 = 0.125;

/// The chance that a schedule which prefers old or new events takes any.
const EXCEPTION_CHANCE: f64 = 0.25;

/// How a random schedule ended.
pub enum Sampled {
    /// Nothing was pending any more.
    Quiescent,
    /// An agent could not go on, for this reason.
    Failed(String),
    /// In a fair cycle, with the numbers of steps after which each round begins, and the last one
    /// ends.
    Cycle(Vec<usize>),
}

/// Continues a run at random; `None` if it reaches the limit of steps, or is cancelled. The first
/// schedule always takes the event that has been pending longest. Later ones take turns in
/// preferring no event, new ones, and old ones.
pub fn sample(
    run: &mut Run<'_>,
    index: u64,
    mut source: ChaCha8Rng,
    control: &Control,
) -> Option<Sampled> {
    let rules = run.agents.rules;
    // What can happen next, and since which step; longest pending first.
    let mut choices: Vec<(usize, Step)> = Vec::new();
    // By state, after how many steps it was visited, and what was pending then.
    let mut visits: FxHashMap<Key, Vec<(usize, Vec<Step>)>> = FxHashMap::default();
    while run.steps.len() < MAX_STEPS && !control.is_cancelled() {
        if let Some(reason) = run
            .locals
            .iter()
            .find_map(|local| rules.strategy.failure(&local.agent.value))
        {
            return Some(Sampled::Failed(reason));
        }
        let faults = run.possible_faults();
        if !faults.is_empty() && source.random_bool(FAULT_CHANCE) {
            run.take_all(&[faults[source.random_range(0..faults.len() as u32) as usize]]);
            continue;
        }
        let since: FxHashMap<Step, usize> = choices
            .drain(..)
            .map(|(since, step)| (step, since))
            .collect();
        let dated = |step| (since.get(&step).copied().unwrap_or(run.steps.len()), step);
        choices.extend(run.choices(rules.order).into_iter().map(dated));
        choices.sort();
        let Some(newest) = choices.len().checked_sub(1) else {
            return Some(Sampled::Quiescent);
        };
        let any = source.random_range(0..=newest as u32) as usize;
        let position = match (index % 3, source.random_bool(EXCEPTION_CHANCE)) {
            _ if index == 0 => 0,
            (1, _) | (_, true) => any,
            (2, _) => newest,
            _ => 0,
        };
        // A timer that is set again counts as new.
        run.take_all(&[choices.remove(position).1]);
        if run.steps.len() < MAX_WATCHED_STEPS
            && let Some(key) = run.key()
        {
            let visits = visits.entry(run.faults.key_of(key)).or_default();
            // The run is back in an earlier state. That is a livelock only if the cycle is fair:
            // everything that was pending then has happened since.
            if let Some(first) = visits
                .iter()
                .position(|(from, pending)| all_happen(pending, &run.steps[*from..]))
            {
                let rounds = visits[first..]
                    .iter()
                    .map(|(from, _)| *from)
                    .chain([run.steps.len()]);
                return Some(Sampled::Cycle(rounds.collect()));
            }
            if visits.len() < MAX_VISITS {
                visits.push((run.steps.len(), run.choices(LinkOrder::Any)));
            }
        }
    }
    None
}
