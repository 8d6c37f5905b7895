//! What `coalition` sends: differences against whole sets, on slow and lossy links, and if it gathers
//! bids first.

use huddle_catalogue::requests as strategies;
use huddle_samples::effort::some_of;
use huddle_sim::agent::Protocol;
use huddle_sim::outcome::{Outcome, Verdict};

use crate::support::{outcome_of_seed, plan_of_text, scaled};

/// Assigns 24 tasks to 40 hosts. Each node ends with far more bids than are sent whole.
fn assignment(parameters: &str, network: &str, seed: u64) -> Outcome {
    let outcome = assignment_with_events(parameters, network, "", seed);
    assert_eq!(outcome.verdict, Verdict::Converged, "{network}");
    outcome
}

fn assignment_with_events(parameters: &str, network: &str, events: &str, seed: u64) -> Outcome {
    let text = format!(
        "version: 1
name: assignment
container:
  generate: {{topology: random_regular, nodes: 40, degree: 4}}
  attributes: {{type: {{constant: host}}, x: {{uniform: [0, 100]}}}}
request:
  nodes: {{t: {{type: task, replicas: 24}}}}
  attributes: {{x: {{uniform: [0, 100]}}}}
mapping: {{task: host}}
capacity: 1
credits: 200 - distance(x, 0, request.x, 0)
bidding: {{strategy: {{coalition: {{{parameters}}}}}, start: {{uniform: [0ms, 200ms]}}}}
network: {{latency: {{uniform: [5ms, 40ms]}}, {network}}}
events: [{events}]
"
    );
    outcome_of_seed(&plan_of_text("assignment", &text), seed, None)
}

#[test]
fn differences_take_a_fifth_of_the_bytes_of_whole_sets_and_end_alike() {
    for seed in 0..scaled(3) {
        let whole = assignment("whole_set_bytes: 1000000", "", seed);
        let differences = assignment("", "", seed);
        assert_eq!(differences.stitching(), whole.stitching());
        assert!(
            5 * differences.bytes < whole.bytes,
            "{} against {}",
            differences.bytes,
            whole.bytes
        );
        // Each node must get the final 24 bids for each task, except its own, from somewhere.
        assert!(differences.bytes > 40 * 23 * 24 * 20);
    }
}

#[test]
fn slow_links_take_time_but_hardly_more_bytes() {
    for transport in ["raw", "reliable"] {
        let bytes = |bandwidth| {
            let network = format!("transport: {transport}, bandwidth: {bandwidth}");
            assignment("", &network, 1).bytes
        };
        let slow = bytes("20kB/s");
        let fast = bytes("1GB/s");
        assert!(
            slow < fast + fast / 10,
            "{transport}: {slow} against {fast}"
        );
    }
}

#[test]
fn lost_and_repeated_differences_do_not_change_the_outcome() {
    let faultless = assignment("", "", 0);
    for network in [
        "transport: raw, duplication: 0.3",
        "transport: reliable, loss: 0.2",
    ] {
        let outcome = assignment("", network, 0);
        assert_eq!(outcome.stitching(), faultless.stitching(), "{network}");
    }
}

#[test]
fn links_that_lose_messages_for_good_carry_whole_sets() {
    let bytes = |parameters, transport| {
        let network = format!("transport: {transport}, loss: 0.02");
        assignment(parameters, &network, 0).bytes
    };
    let whole = "whole_set_bytes: 1000000";
    assert_eq!(bytes("", "raw"), bytes(whole, "raw"));
    assert!(3 * bytes("", "reliable") < bytes(whole, "reliable"));
}

#[test]
fn gathering_takes_about_two_messages_in_each_direction_of_a_link_and_ends_alike() {
    for seed in 0..scaled(3) {
        let gossiped = assignment("", "", seed);
        let gathered = assignment("gather_hops: 60", "", seed);
        assert_eq!(gathered.stitching(), gossiped.stitching());
        assert!(gathered.messages <= 2 * 40 * 4, "{}", gathered.messages);
        assert!(gossiped.messages > 4 * gathered.messages);
    }
}

#[test]
fn faults_while_bids_are_gathered_do_not_change_the_outcome() {
    // The root is n0. Nodes that leave for good do so before any bid has left them.
    let faults = [
        ("transport: raw, duplication: 0.3", ""),
        ("transport: raw, loss: 0.02", ""),
        ("transport: raw", "{at: 0ms, crash: n0}"),
        ("transport: raw", "{at: 0ms, crash: n7}"),
        ("transport: raw", "{at: 0ms, partition: [n3]}"),
        ("transport: reliable, loss: 0.2", ""),
        ("transport: reliable", "{at: 250ms, crash: n0}"),
        ("transport: reliable", "{at: 250ms, crash: n7, lasts: 3s}"),
        (
            "transport: reliable",
            "{at: 250ms, partition: [n0, n1], lasts: 3s}",
        ),
    ];
    for (network, events) in some_of(faults) {
        let [gossiped, gathered] = ["", "gather_hops: 60"]
            .map(|parameters| assignment_with_events(parameters, network, events, 0));
        assert_eq!(gathered.verdict, Verdict::Converged, "{network} {events}");
        assert_eq!(
            gathered.stitching(),
            gossiped.stitching(),
            "{network} {events}"
        );
    }
}

#[test]
fn only_large_sets_in_a_large_container_are_gathered_by_default() {
    let gathers = |nodes: u32, tasks: u32, parameters: &str| {
        let text = format!(
            "version: 1
name: large
container: {{generate: {{topology: ring, nodes: {nodes}}}, attributes: {{type: {{constant: host}}}}}}
request: {{nodes: {{t: {{type: task, replicas: {tasks}}}}}}}
mapping: {{task: host}}
capacity: 1
bidding: {{strategy: {{coalition: {{{parameters}}}}}}}
"
        );
        let plan = plan_of_text("large", &text);
        let warnings = strategies::coalition(&plan.instance, &plan.bidding).warnings();
        warnings.iter().any(|it| it.contains("`gather_hops` is 48"))
    };
    assert!(gathers(500, 50, ""));
    assert!(!gathers(500, 50, "gather_hops: 0"));
    assert!(!gathers(500, 5, ""));
    assert!(!gathers(499, 50, ""));
}

#[test]
fn a_very_large_container_holds_gossip_back_unless_told_otherwise() {
    let warnings = |nodes: u32, parameters: &str| {
        let text = format!(
            "version: 1
name: large
container: {{generate: {{topology: ring, nodes: {nodes}}}, attributes: {{type: {{constant: host}}}}}}
request: {{nodes: {{t: {{type: task}}}}}}
mapping: {{task: host}}
bidding: {{strategy: {{coalition: {{{parameters}}}}}}}
"
        );
        let plan = plan_of_text("large", &text);
        strategies::coalition(&plan.instance, &plan.bidding).warnings()
    };
    assert!(warnings(100_000, "")[0].contains("`hold_back` is 24"));
    assert!(warnings(100_000, "hold_back: 0").is_empty());
    assert!(warnings(1_000, "").is_empty());
}
