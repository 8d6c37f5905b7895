//! Metamorphic tests: each compares runs of two scenarios whose results must be related.
//!
//! A judge that replays one run proves that it is consistent, and so misses a rule that is
//! consistently wrong. A relation between two runs needs no expected value.
//!
//! ```text
//! seed ──▶ generate ──▶ Scenario ──▶ Results ──┐
//!                          │                   ├──▶ must be related
//!                          ╰─ a change ──▶ Results
//! ```
//!
//! Each test states the conditions under which its relation holds. `HUDDLE_RELATIONS` sets the number
//! of scenarios of each test, and `HUDDLE_FIRST_RELATION` the first seed. A failure prints its scenario.

mod faults;
mod generate;
mod idle_limits;
mod independence;
mod irrelevant_bidder;
mod no_gain_from_a_fault;
mod scale;
mod scenario;
mod simultaneity;
mod stopping;

use crate::support::{Dice, cases, from_environment};

/// What is wrong with a pair of runs.
type Checked = Result<(), String>;

/// Checks a relation for some seeds, of which `thorough` is the number in a thorough test.
fn for_random_scenarios(thorough: u64, relation: impl Fn(&mut Dice) -> Checked) {
    let first = from_environment("HUDDLE_FIRST_RELATION", 0);
    let count = cases("HUDDLE_RELATIONS", thorough);
    let mut failures = Vec::new();
    for seed in first..first + count {
        if let Err(problem) = relation(&mut Dice { seed, thrown: 0 }) {
            failures.push((seed, problem));
        }
    }
    if let Some((seed, problem)) = failures.first() {
        let seeds = Vec::from_iter(failures.iter().map(|(seed, _)| seed));
        panic!(
            "{} of {count} failed: {seeds:?}\nseed {seed}: {problem}",
            seeds.len()
        );
    }
}

/// Fails unless two values are equal.
fn equal<T: PartialEq + std::fmt::Debug>(what: &str, one: T, other: T) -> Checked {
    if one == other {
        return Ok(());
    }
    Err(format!("{what}: {one:?}\nbut {other:?}"))
}

/// Fails unless two numbers are equal but for rounding, or both absent.
fn close(what: &str, one: Option<f64>, other: Option<f64>) -> Checked {
    match (one, other) {
        (Some(one), Some(other)) if (one - other).abs() <= 1e-3 + 1e-9 * one.abs() => Ok(()),
        _ => equal(what, one, other),
    }
}
