//! Resources that are unlimited on some nodes, or on all.

use std::collections::HashMap;
use std::fs;

use serde_json::Value as Json;

use crate::place::Place;

/// Two small nodes and a cloud, with jobs that overflow into it. No node has a limit for `disk`.
const CLOUD: &str = "\
version: 1
name: cloud
container:
  nodes:
    a: {ram: 4, disk: unlimited}
    b: {ram: 6, disk: unlimited}
    cloud: {ram: unlimited, disk: unlimited}
  edges: [[a, b], [b, cloud]]
resources: {ram: {}, disk: {}}
workload:
  jobs: {one: {demand: {ram: 2, disk: 1}}}
  arrivals: {interval: 1s}
  until: {jobs: 20}
";

type Row = HashMap<String, String>;

/// The summary of a run, and two of its tables.
fn run(text: &str, options: &str, tables: [&str; 2]) -> (Json, [Vec<Row>; 2]) {
    let place = Place::with(&[("it.yaml", text)]);
    let ended = place.run(&format!("run it.yaml --format json {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let runs = fs::read_dir(place.path("output/cloud")).unwrap();
    let folder = runs
        .map(|it| it.unwrap().path())
        .find(|it| it.join("summary.json").exists())
        .unwrap();
    let rows = |table| {
        let mut reader = csv::Reader::from_path(folder.join(table)).unwrap();
        reader.deserialize().map(Result::unwrap).collect()
    };
    (ended.json_lines().remove(0), tables.map(rows))
}

#[test]
fn shares_describe_the_nodes_with_a_limit_and_no_table_has_a_number_for_the_others() {
    for options in ["--strategy central", "--strategy contract_net"] {
        let (summary, [nodes, load]) = run(CLOUD, options, ["nodes.csv", "load.csv"]);
        assert_eq!(summary["jobs"]["running"], 20);
        assert_eq!(summary["allocated"], serde_json::json!({"ram": 1.0}));
        assert_eq!(
            summary["requested"],
            serde_json::json!({"ram": 4.0, "disk": null})
        );
        for (node, expected) in nodes.iter().zip([["4", "0"], ["6", "0"], ["", ""]]) {
            assert_eq!([&node["amount[ram]"], &node["free[ram]"]], expected);
            assert_eq!([&node["amount[disk]"], &node["free[disk]"]], ["", ""]);
        }
        let last = load.last().unwrap();
        assert_eq!(
            [&last["allocated[ram]"], &last["allocated[disk]"]],
            ["1", ""]
        );
    }
}

#[test]
fn the_share_at_the_end_follows_from_the_jobs_while_nodes_gain_and_lose_their_limits() {
    // Each has the nodes with a limit in the end, and the sum of the highest limits.
    let changes: [(&str, &[&str], f64); 4] = [
        (
            "attributes: {node: cloud, values: {ram: 14}}",
            &["a", "b", "cloud"],
            24.0,
        ),
        (
            "attributes: {node: a, values: {ram: unlimited}}",
            &["b"],
            10.0,
        ),
        ("crash: b", &["a"], 10.0),
        ("drain: cloud", &["a", "b"], 10.0),
    ];
    for (change, limited, total) in changes {
        for options in ["--strategy central", "--strategy contract_net"] {
            let text = format!("{CLOUD}events: [{{at: 12500ms, {change}}}]");
            let (summary, [jobs, _]) = run(&text, options, ["jobs.csv", "nodes.csv"]);
            let counts =
                |job: &&Row| job["state"] == "running" && limited.contains(&&*job["nodes"]);
            let held = 2.0 * jobs.iter().filter(counts).count() as f64;
            assert_eq!(
                summary["allocated"]["ram"],
                held / total,
                "{change} {options}"
            );
        }
    }
}

#[test]
fn a_stream_cannot_end_at_a_share_of_what_is_unlimited() {
    let text = CLOUD.replace("jobs: 20", "requested: {ram: 130%}");
    let refused = Place::with(&[("it.yaml", &text)]).run("run it.yaml");
    assert!(
        refused.code == Some(2) && refused.error.contains("`ram` is unlimited"),
        "{refused:?}"
    );
}
