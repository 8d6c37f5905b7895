//! Compares `coalition` and `contract_net` with the exact solver, which shares no code with it, on
//! random instances too large for brute force.
//!
//! `HUDDLE_FIRST` and `HUDDLE_INSTANCES` choose a range of seeds. `HUDDLE_RUN_SECONDS` and
//! `HUDDLE_EXACT_SECONDS` limit the time of one run and one proof. Every miss is printed with the
//! seed that reproduces it.

mod case;
mod tally;

use std::time::Duration;

use huddle_sim::results::expectation::Judge;

use crate::support::{from_environment, outcome, plan_of_text};
use case::{Case, Size};
use tally::{Judgement, Tally};

fn exact_limit() -> Duration {
    Duration::from_secs(from_environment("HUDDLE_EXACT_SECONDS", 60))
}

fn judge_all(size: Size, instances: u64) -> Tally {
    let first = from_environment("HUDDLE_FIRST", 0);
    let limit = Duration::from_secs(from_environment("HUDDLE_RUN_SECONDS", 300));
    let mut tally = Tally::default();
    for seed in first..first + from_environment("HUDDLE_INSTANCES", instances) {
        tally.count(&Case { size, seed }.judge_apart(limit, exact_limit()));
    }
    println!("{tally}");
    tally
}

#[test]
fn on_300_instances_of_up_to_30_nodes_every_run_ends_agreed_valid_and_optimal() {
    judge_here("coalition", Size::Medium, 300);
}

#[test]
fn asking_all_nodes_once_finds_the_same_optimum() {
    judge_here("contract_net", Size::Medium, 300);
}

#[test]
#[ignore = "takes an hour; run by `just optimality`"]
fn on_10_000_instances_of_up_to_30_nodes_asking_all_nodes_once_finds_the_optimum() {
    judge_here("contract_net", Size::Medium, 10_000);
}

#[test]
fn with_scarce_resources_every_run_ends_agreed_valid_and_optimal() {
    judge_here("coalition", Size::Scarce, 300);
    judge_here("contract_net", Size::Scarce, 300);
}

#[test]
#[ignore = "takes minutes; run by `just optimality`"]
fn on_10_000_instances_with_scarce_resources_every_run_ends_agreed_valid_and_optimal() {
    judge_here("coalition", Size::Scarce, 10_000);
}

/// Judges all cases in this process, which is faster for small ones.
fn judge_here(strategy: &str, size: Size, instances: u64) {
    let mut tally = Tally::default();
    let first = from_environment("HUDDLE_FIRST", 0);
    for seed in first..first + from_environment("HUDDLE_INSTANCES", instances) {
        tally.count(&Case { size, seed }.judge(strategy, exact_limit(), |_| {}));
    }
    println!("{tally}");
    assert!(tally.is_clean(), "{tally}");
}

#[test]
#[ignore = "takes an hour; run by `just optimality`"]
fn on_10_000_instances_of_up_to_30_nodes_every_run_ends_agreed_valid_and_optimal() {
    let tally = judge_all(Size::Medium, 10_000);
    assert!(tally.is_clean(), "{tally}");
}

#[test]
#[ignore = "takes hours; run by `just optimality`"]
fn on_300_instances_of_up_to_2_000_nodes_every_miss_is_explained_by_the_outcome() {
    let tally = judge_all(Size::Large, 300);
    assert!(tally.is_explained(), "{tally}");
}

/// Not a test by itself: judges one case for `judge_apart` in a process that can be killed.
#[test]
#[ignore = "run by the other tests, one process per case"]
fn one_case_apart() {
    if let Some(case) = Case::from_environment() {
        let proved = |judgement: &Judgement| println!("{}", judgement.to_line());
        println!(
            "{}",
            case.judge("coalition", exact_limit(), proved).to_line()
        );
    }
}

#[test]
fn charts_have_the_optimum_under_limits_on_latencies_if_their_budget_proves_it() {
    let optimum = |side: u32| {
        let text = format!(
            "version: 1
name: grid
container:
  generate: {{topology: grid, rows: {side}, columns: {side}}}
  attributes: {{type: {{constant: host}}}}
request:
  nodes: {{x: {{type: task}}, y: {{type: task}}}}
  edges: [{{from: x, to: y, latency: {{at_most: 1ms}}}}]
mapping: {{task: host}}
network: {{latency: 1ms}}"
        );
        let plan = plan_of_text("grid", &text);
        Judge::new(&plan).known_optimum(&outcome(&plan, None))
    };
    assert_eq!(optimum(3), Some(2.0));
    assert_eq!(optimum(10), Some(2.0));
}
