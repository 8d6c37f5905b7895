//! A leaf node that can take nothing, or that no job can afford, changes no placement and no payment.
//!
//! It may change when messages arrive. So the strategy must have one result in every order of messages,
//! or the auctions must not overlap.

use serde_json::json;

use super::scenario::{Results, Scenario, Work};
use super::{Checked, close, equal, for_random_scenarios, generate};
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
    let (one, other) = (scenario.run(), larger.run());
    larger.blame(compare(&one, &other))?;
    larger.blame(equal(
        "welfare",
        one.metric("welfare"),
        other.metric("welfare"),
    ))
}

fn compare(one: &Results, other: &Results) -> Checked {
    equal("verdict", one.verdict(), other.verdict())?;
    equal("done", &one.done, &other.done)?;
    equal("holders", &one.holders, &other.holders)?;
    equal("preempted", &one.preempted, &other.preempted)?;
    equal("payments", &one.payments, &other.payments)?;
    equal("routes", &one.summary["routes"], &other.summary["routes"])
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

/// Makes the time at which a waiting job is tried independent of why it waits. A job that is too
/// expensive holds up no others, and is tried by its worth; so jobs must overtake each other anyway,
/// and differ in priority. Under `contract_net` it has longer pauses; so no retry may succeed.
fn retry_alike(dice: &mut Dice, market: &mut Scenario) {
    if market.keys["bidding"]["strategy"]["contract_net"].is_null() {
        let workload = &mut market.keys["workload"];
        if workload["when_full"] == "wait" {
            workload["overtaking"] = true.into();
        }
        return;
    }
    if dice.one_in(2) {
        market.keys["workload"]["when_full"] = "refuse".into();
        return generate::separate_auctions(market);
    }
    // No capacity is ever released, since a job takes just what its only victim had.
    for kind in generate::kinds_of(market) {
        kind.remove("lifetime");
        if kind.contains_key("demand") {
            kind["demand"]["cpu"] = 1.into();
        }
    }
}

#[test]
fn a_node_that_no_job_can_afford_changes_no_placement_preemption_or_payment() {
    for_random_scenarios(300, |dice| {
        let mut market = generate::market(dice);
        retry_alike(dice, &mut market);
        let mut larger = market.clone();
        let name = dice.pick(&["a-leaf", "leaf"]);
        larger.keys["container"]["nodes"][name] =
            json!({"type": "anode", "cpu": dice.pick(&[0, 2, 100]), "cost": 211, "disk": "ssd"});
        larger.link(&dice.pick(&market.nodes()), name);
        let pairs = generate::per_job_and_second(&market).into_iter();
        for (market, larger) in pairs.zip(generate::per_job_and_second(&larger)) {
            let (one, other) = (market.run(), larger.run());
            larger.blame(compare(&one, &other))?;
            // Elsewhere, the leaf delays auctions, and so changes for how long jobs run.
            if market.keys["bidding"]["strategy"] == "central" {
                let welfare = [one, other].map(|it| it.metric("welfare"));
                larger.blame(close(
                    "welfare",
                    welfare[0].map(|it| it / 1e3),
                    welfare[1].map(|it| it / 1e3),
                ))?;
            }
        }
        Ok(())
    });
}
