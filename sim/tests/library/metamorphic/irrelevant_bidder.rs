//! A leaf node that can take nothing changes no placement.
//!
//! It may change when messages arrive. So the strategy must have one result in every order of messages,
//! or the auctions must not overlap.

use serde_json::json;

use super::scenario::{Results, Scenario, Work};
use super::{Checked, equal, for_random_scenarios, generate};
use crate::support::Dice;

/// Adds a copy of a node as its neighbour, but with a type that fits nothing, or without capacity.
fn with_leaf(dice: &mut Dice, scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    let neighbour = dice.pick(&scenario.nodes());
    let mut leaf = scenario.keys["container"]["nodes"][&neighbour].clone();
    if leaf["cpu"].is_null() || dice.one_in(2) {
        leaf["type"] = "idle".into();
    } else {
        leaf["cpu"] = json!(0);
    }
    // It comes before or after all other nodes.
    let name = dice.pick(&["a-leaf", "leaf"]);
    scenario.keys["container"]["nodes"][name] = leaf;
    scenario.link(&neighbour, name);
    scenario
}

fn check(dice: &mut Dice, scenario: &Scenario) -> Checked {
    let larger = with_leaf(dice, scenario);
    larger.blame(compare(&scenario.run(), &larger.run()))
}

fn compare(one: &Results, other: &Results) -> Checked {
    equal("verdict", one.verdict(), other.verdict())?;
    equal("done", &one.done, &other.done)?;
    equal("holders", &one.holders, &other.holders)?;
    equal("preempted", &one.preempted, &other.preempted)?;
    equal("routes", &one.summary["routes"], &other.summary["routes"])?;
    equal("welfare", one.metric("welfare"), other.metric("welfare"))
}

#[test]
fn a_request_keeps_its_stitching() {
    for_random_scenarios(300, |dice| {
        let scenario = generate::any(dice, Work::Request, &["coalition", "contract_net", "cbba"]);
        check(dice, &scenario)
    });
}

#[test]
fn greedy_robots_keep_their_routes() {
    for_random_scenarios(200, |dice| {
        let scenario = generate::any(dice, Work::Routes, &["cbba", "ssi"]);
        check(dice, &scenario)
    });
}

#[test]
fn jobs_keep_their_nodes_and_preempt_the_same_others() {
    for_random_scenarios(300, |dice| {
        let mut scenario = generate::any(dice, Work::Jobs, &["central", "contract_net"]);
        generate::separate_auctions(&mut scenario);
        check(dice, &scenario)
    });
}

#[test]
fn the_tasks_of_a_mission_keep_their_robots() {
    for_random_scenarios(200, |dice| {
        let scenario = generate::any(dice, Work::Mission, &["cbba", "nearest"]);
        check(dice, &scenario)
    });
}
