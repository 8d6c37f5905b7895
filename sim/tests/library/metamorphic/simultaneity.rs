//! Whether events come at one instant or a nanosecond apart, the verdict is the same, and so is the work
//! that gets done.
//!
//! A nanosecond can change the order of messages, and so the choices of a heuristic. So the work must not
//! depend on luck: either the strategy has one result in every order, or nothing is too late or too much.

use super::scenario::{Results, Scenario, Work};
use super::{Checked, equal, faults, for_random_scenarios, generate};
use crate::support::Dice;

/// Compares a run in which faults coincide with one in which they come in a random order.
fn check(
    dice: &mut Dice,
    scenario: &Scenario,
    compare: impl Fn(&Results, &Results) -> Checked,
) -> Checked {
    let mut faults = faults::random(dice, scenario);
    let together = faults::apply(scenario, &faults).run();
    let mut delays = Vec::from_iter(0..faults.len() as u64);
    for fault in &mut faults {
        fault.at += delays.swap_remove(dice.below(delays.len()));
    }
    let scenario = faults::apply(scenario, &faults);
    let apart = scenario.run();
    scenario.blame(equal("verdict", together.verdict(), apart.verdict()))?;
    scenario.blame(compare(&together, &apart))
}

fn same_work(one: &Results, other: &Results) -> Checked {
    equal("done", &one.done, &other.done)
}

fn same_holders(one: &Results, other: &Results) -> Checked {
    equal("holders", &one.holders, &other.holders)
}

/// Lets every task wait for ever.
fn without_deadlines(mut scenario: Scenario) -> Scenario {
    generate::remove_from_tasks(&mut scenario, "latest");
    scenario
}

#[test]
fn a_request_ends_with_the_same_stitching() {
    for_random_scenarios(200, |dice| {
        let scenario = generate::any(dice, Work::Request, &["coalition", "cbba"]);
        check(dice, &scenario, same_holders)
    });
}

#[test]
fn greedy_robots_plan_the_same_routes() {
    for_random_scenarios(100, |dice| {
        let scenario = generate::any(dice, Work::Routes, &["cbba", "ssi"]);
        check(dice, &scenario, |one, other| {
            equal("routes", &one.summary["routes"], &other.summary["routes"])
        })
    });
}

#[test]
fn robots_that_trade_plan_the_same_tasks_if_all_fit() {
    for_random_scenarios(50, |dice| {
        let mut scenario = without_deadlines(generate::routes(dice, "a", "exchange"));
        scenario.keys["capacity"] = 100.into();
        check(dice, &scenario, same_work)
    });
}

#[test]
fn the_same_jobs_run_if_they_may_wait_and_all_fit() {
    for_random_scenarios(100, |dice| {
        let strategies = ["central", "central with at", "contract_net"];
        let mut scenario = generate::any(dice, Work::Jobs, &strategies);
        scenario.keys["workload"]["when_full"] = "wait".into();
        for node in scenario.nodes() {
            scenario.keys["container"]["nodes"][node]["cpu"] = 40.into();
        }
        check(dice, &scenario, |one, other| {
            // A node that leaves just as its links return can hand its jobs over, or lose them.
            let when = |what: &'static str| {
                let events = one.summary["disturbances"].as_array().into_iter().flatten();
                let events = events.filter(move |event| event["what"] == what);
                events.map(|event| &event["at_ms"])
            };
            if when("leaves").any(|at| when("work").any(|returns| returns == at)) {
                return Ok(());
            }
            same_work(one, other)
        })
    });
}

#[test]
fn a_mission_does_the_same_tasks_if_none_expires() {
    for_random_scenarios(300, |dice| {
        let strategies = ["exchange", "cbba", "ssi", "nearest", "central"];
        let scenario = without_deadlines(generate::any(dice, Work::Mission, &strategies));
        check(dice, &scenario, same_work)
    });
}
