//! What the raw transport cannot do for a request, and what a run waits for.

use std::fs;

use crate::place::{Place, summary};

const PAIR: &str = "\
version: 1
name: pair
container: {nodes: {A: {type: h, rank: 1}, B: {type: h, rank: 2}}, edges: [[A, B]]}
request: {nodes: {x: {type: t}}}
mapping: {t: h}
credits: rank
";

const CHANGES: [&str; 3] = [
    "{at: 1s, attributes: {node: A, values: {rank: 9}}}",
    "{rate: 5, until: 2s, attributes: {attribute: rank, values: [3, 4]}}",
    "{at: 1s, request: {nodes: {y: {type: t}}}}",
];

#[test]
fn changes_that_nodes_would_ignore_are_refused_by_every_command() {
    for change in CHANGES {
        let text = format!("{PAIR}events: [{change}]\n");
        let place = Place::with(&[
            ("it.yaml", &text),
            ("raw.yaml", &format!("{text}network: {{transport: raw}}")),
        ]);
        for command in [
            "run raw.yaml",
            "run it.yaml --set network.transport=raw --strategy cbba",
            "validate raw.yaml",
            "compare raw.yaml --with coalition,cbba",
            "compare it.yaml --with coalition --vary network.transport=reliable,raw",
        ] {
            let ended = place.run(command);
            let said = format!("{}{}", ended.output, ended.error);
            assert!(
                ended.code == Some(2) && said.contains("events` change"),
                "{command}: {ended:?}"
            );
        }
        assert_eq!(summary(&text, "")["verdict"], "converged");
    }
}

#[test]
fn a_stored_run_with_such_changes_is_still_explained() {
    let place = Place::with(&[("it.yaml", &format!("{PAIR}events: [{}]", CHANGES[0]))]);
    assert_eq!(
        place
            .run("run it.yaml --no-charts --set network.transport=reliable")
            .code,
        Some(0)
    );
    let runs = fs::read_dir(place.path("output/pair")).unwrap();
    let folder = runs
        .map(|it| it.unwrap().path())
        .find(|it| it.join("summary.json").exists())
        .unwrap();
    let scenario = folder.join("scenario.yaml");
    fs::write(
        &scenario,
        format!(
            "{PAIR}events: [{}]\nnetwork: {{transport: raw}}",
            CHANGES[0]
        ),
    )
    .unwrap();
    fs::rename(folder, place.path("stored")).unwrap();
    for command in ["explain stored x", "report stored"] {
        let ended = place.run(command);
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
}

#[test]
fn the_timers_of_a_crashed_node_do_not_prolong_a_run() {
    // Only A bids. It crashes while it waits to send its bid.
    let text = PAIR.replace("B: {type: h", "B: {type: relay") + "events: [{at: 1s, crash: A}]";
    for options in [
        "--set bidding.gossip_interval=30s",
        "--set bidding.gossip_interval=30s --set network.transport=raw",
        "--set bidding.gossip_interval=30s --set run.until.time=10s",
    ] {
        let found = summary(&text, options);
        assert_eq!(found["verdict"], "converged", "{options}");
        assert_eq!(found["ended_at_ms"], 1000.0, "{options}");
    }
}
