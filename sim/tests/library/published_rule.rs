//! `classic_sync` against the results of graph_stitcher's `BiddingStitcher`, commit 45b0588.

use std::fs;

use huddle_samples::real_data;
use huddle_sim::record::Summary;
use huddle_sim::solver::exhaustive;
use serde_json::{Value, json};

use crate::support::{outcome, plan_of_text, plan_with, run, shipped_file, stitches};

/// The lines of `bidding.jsonl` on which the tool's result changes from run to run. It values a group
/// from the first of its nodes, in a set that Python orders by memory addresses.
const BY_ACCIDENT: [usize; 3] = [6, 69, 179];

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// A problem of `bidding.jsonl` as a scenario with this strategy.
fn scenario(problem: &Value, strategy: &Value) -> String {
    let thresholds = items(&problem["conditions"]["attributes"]).map(|condition| {
        assert_eq!(condition[0], "lg");
        let node = &condition[1][0];
        let test = &condition[1][1];
        json!({"gt": {"node": node, "attribute": test[0], "value": test[1], "enforce": "soft"}})
    });
    let compositions = items(&problem["conditions"]["compositions"]).map(|condition| {
        let fields = &condition[1];
        match condition[0].as_str().unwrap() {
            kind @ ("same" | "diff") => json!({kind: {"nodes": fields}}),
            kind => json!({kind: {"attribute": fields[0], "nodes": fields[1]}}),
        }
    });
    let request = problem["request"].as_object().unwrap().iter();
    let request = request.map(|(name, kind)| (name.clone(), json!({"type": kind})));
    json!({
        "version": 1,
        "name": "random",
        "container": {"nodes": problem["nodes"], "edges": problem["edges"]},
        "request": {"nodes": serde_json::Map::from_iter(request)},
        "mapping": problem["mapping"],
        "conditions": Vec::from_iter(thresholds.chain(compositions)),
        "bidding": {"strategy": strategy},
    })
    .to_string()
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn the_walk_ends_with_the_stitching_of_the_tool_on_random_problems() {
    let text = fs::read_to_string(real_data("graph_stitcher").join("bidding.jsonl")).unwrap();
    assert_eq!(text.lines().count(), 200);
    for (line, number) in text.lines().zip(1..) {
        let problem: Value = serde_json::from_str(line).unwrap();
        let walk = json!({"classic_sync": {"start": problem["start"]}});
        let summary = run(&plan_of_text("random", &scenario(&problem, &walk)));
        assert_eq!(summary.verdict, "converged", "line {number}");
        if BY_ACCIDENT.contains(&number) {
            continue;
        }
        let request = summary.request();
        assert_eq!(
            json!(request.stitching),
            problem["stitching"],
            "line {number}"
        );
        assert_eq!(
            request.complete && request.valid == Some(true),
            problem["complete_and_valid"],
            "line {number}"
        );
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn an_ascending_auction_ends_at_the_optimum_of_the_same_problems() {
    let text = fs::read_to_string(real_data("graph_stitcher").join("bidding.jsonl")).unwrap();
    assert_eq!(text.lines().count(), 200);
    for (line, number) in text.lines().zip(1..) {
        let problem: Value = serde_json::from_str(line).unwrap();
        let plan = plan_of_text("random", &scenario(&problem, &json!("ascending")));
        let outcome = outcome(&plan, None);
        assert!(outcome.request().converged_at.is_some(), "line {number}");
        let found = outcome.stitching();
        assert!(plan.instance.violations(found).is_empty(), "line {number}");
        assert_eq!(
            plan.instance.objective(found),
            plan.instance
                .objective(exhaustive::best(&plan.instance).stitching()),
            "line {number}"
        );
    }
}

/// A walk over hosts that bid 1 + rank on `x` and on `y`.
fn walk(nodes: &str, edges: &str, composition: &str) -> Summary {
    let text = format!(
        "version: 1
name: walk
container: {{nodes: {{{nodes}}}, edges: [{edges}]}}
request: {{nodes: {{x: {{type: t}}, y: {{type: t}}}}}}
mapping: {{t: h}}
conditions:
  - gt: {{node: x, attribute: rank, value: 0, enforce: soft}}
  - gt: {{node: y, attribute: rank, value: 0, enforce: soft}}
  {composition}
bidding: {{strategy: classic_sync}}
"
    );
    run(&plan_of_text("walk", &text))
}

#[test]
fn nshare_boosts_only_the_members_after_the_first_that_is_claimed() {
    let summary = walk(
        "A: {type: h, zone: east, rank: 0}, B: {type: h, zone: west, rank: 5}, C: {type: h, zone: \
         east, rank: 6}",
        "[A, B], [B, C], [C, A]",
        "- nshare: {nodes: [x, y], attribute: zone}",
    );
    assert_eq!(summary.verdict, "converged");
    assert_eq!(stitches(&summary), [("x", "C"), ("y", "B")]);
}

#[test]
fn of_equal_bids_the_one_that_the_walk_meets_first_wins() {
    let nodes = "A: {type: other}, B: {type: h, rank: 1}, C: {type: h, rank: 1}";
    for (edges, first) in [
        ("[A, B], [A, C]", "B"),
        ("[A, C], [A, B]", "C"),
        ("[A, B], [C, A]", "C"),
    ] {
        assert_eq!(
            stitches(&walk(nodes, edges, "")),
            [("x", first), ("y", first)],
            "{edges}"
        );
    }
}

#[test]
fn a_group_is_worth_only_what_is_connected_to_its_first_node() {
    let nodes = "A: {type: h, zone: east, rank: 1}, B: {type: h, zone: west, rank: 5}, C: {type: h, \
                 zone: east, rank: 6}";
    let share = "- share: {nodes: [x, y], attribute: zone}";
    for (edges, holder) in [("[A, B], [B, C]", "B"), ("[A, B], [B, C], [A, C]", "C")] {
        let summary = walk(nodes, edges, share);
        assert_eq!(
            stitches(&summary),
            [("x", holder), ("y", holder)],
            "{edges}"
        );
    }
}

#[test]
fn the_walk_ends_at_once_if_neither_its_start_nor_a_neighbour_bids() {
    let nodes = "A: {type: other}, B: {type: other}, C: {type: h, rank: 1}";
    assert_eq!(stitches(&walk(nodes, "[A, B], [B, C]", "")), []);
}

/// The tool recurses on this problem until Python's stack is full.
#[test]
fn the_walk_does_not_end_where_the_tool_does_not() {
    for strategy in ["classic_sync", "classic"] {
        let plan = plan_with(
            &shipped_file("never-settles"),
            &[("bidding.strategy", strategy)],
        );
        assert_eq!(run(&plan).verdict, "oscillating", "{strategy}");
    }
}
