//! Maps on which a robot cannot get everywhere, or gets there in no time.

use serde_json::{Value, json};

use super::{load, summary};

/// The nodes A to E lie on a line, 10 apart. Each link is a start, an end and a length.
fn run(links: &[(&str, &str, u32)], robot: &str, tasks: &str, more: &str) -> Value {
    let nodes = ["A", "B", "C", "D", "E"].into_iter().zip(0..);
    let nodes = nodes.map(|(id, at)| json!({"id": id, "x": 10 * at, "y": 0}));
    let links = links
        .iter()
        .map(|(from, to, length)| json!({"source": from, "target": to, "length": length}));
    let map = json!({
        "directed": true,
        "nodes": Vec::from_iter(nodes),
        "links": Vec::from_iter(links),
    });
    let sections = format!(
        "container: {{nodes: {{R: {{type: r, speed: 1, {robot}}}}}}}\n\
         request: {{nodes: {{{tasks}}}}}\nroutes: {{objective: distance, map: m.json}}\n{more}"
    );
    summary(&load(&sections, &[("m.json", &map.to_string())]).unwrap())
}

/// C and D are dead ends, and no link leads to E.
const FORK: [(&str, &str, u32); 4] = [
    ("A", "B", 10),
    ("B", "A", 10),
    ("B", "C", 10),
    ("B", "D", 20),
];

#[test]
fn the_reason_says_which_way_is_missing() {
    let home = "no robot can get to its end point afterwards: R has no way from `C` to `A`";
    for (task, reason) in [
        (
            "place: E",
            "no robot can reach it: R has no way from `A` to `E`",
        ),
        (
            "place: B, to_place: E",
            "no robot can deliver it: R has no way from `B` to `E`",
        ),
        ("place: C", home),
        ("place: B, to_place: C", home),
    ] {
        let tasks = format!("a: {{type: t, {task}}}");
        let found = run(&FORK, "place: A, end_place: A", &tasks, "mission: {}");
        assert_eq!(found["not_done"]["a"], reason);
    }
}

#[test]
fn an_explorer_stays_at_its_only_waypoint_until_a_task_appears() {
    let task = "a: {type: t, place: C, appears: 100s}";
    let mission = "mission: {idle: explore, area: {x: [5, 15], y: [-1, 1]}}";
    let found = run(&FORK, "place: A", task, mission);
    assert_eq!(found["verdict"], "completed");
    assert_eq!(found["makespan_ms"], 110_000.0);
    assert_eq!(found["distance"], 20.0);
}

#[test]
fn waypoints_with_no_distance_between_them_count_as_one() {
    let pair = [("A", "B", 0), ("B", "A", 0), ("B", "C", 10)];
    let ring = [("A", "B", 0), ("B", "D", 0), ("D", "A", 0), ("B", "C", 10)];
    for links in [&pair[..], &ring[..]] {
        for start in ["place: A", "place: B"] {
            let task = "a: {type: t, place: C, appears: 100s}";
            let found = run(links, start, task, "mission: {idle: explore}");
            assert_eq!(found["verdict"], "completed", "{links:?}, {start}");
            assert_eq!(found["makespan_ms"], 110_000.0, "{links:?}, {start}");
            assert_eq!(found["distance"], 10.0, "{links:?}, {start}");
        }
    }
}
