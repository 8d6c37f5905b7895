//! What a scenario says takes effect, or is refused.

use std::path::Path;

use huddle_sim::Registry;
use huddle_sim::plan::{Plan, SECOND};
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::solver::{self, Limits};

use crate::support::{run, stitches};

/// Two hosts, of which `A` bids more.
const PAIR: [&str; 5] = [
    "version: 1",
    "name: pair",
    "container: {nodes: {A: {type: h, cpu: 4, rank: 9}, B: {type: h, cpu: 4, rank: 1}}, edges: [[A, B]]}",
    "request: {nodes: {x: {type: t}}}",
    "mapping: {t: h}",
];

/// From `x` on `A` to `y` on `B`, in at most 10 ms.
const STREAM: &str = "request: {nodes: {x: {type: t, only: A}, y: {type: t, only: B}}, edges: [{from: x, to: y, latency: 10ms}]}";

/// Reads [`PAIR`] with these lines in place of or below its own.
fn load(lines: &[&str]) -> Result<Plan, String> {
    let key = |line: &str| line.split(':').next().map(str::to_owned);
    let has_jobs = lines.iter().any(|line| line.starts_with("workload"));
    let is_replaced = |own: &str| {
        lines.iter().any(|line| key(line) == key(own)) || has_jobs && PAIR[3..].contains(&own)
    };
    let kept = PAIR.iter().filter(|own| !is_replaced(own));
    let text: String = kept.chain(lines).flat_map(|line| [*line, "\n"]).collect();
    let specs = Registry::default().specs();
    load_text(&text, Path::new("pair.yaml"), &Overrides::default(), &specs)
        .map_err(|found| found.to_string())
}

fn plan(lines: &[&str]) -> Plan {
    load(lines).unwrap()
}

fn assert_refused(lines: &[&str], expected: &str) {
    let Err(error) = load(lines) else {
        panic!("{lines:?} is accepted")
    };
    assert!(error.contains(expected), "{lines:?}: {error}");
}

/// Asserts that `coalition` and all solvers stitch so many request nodes, validly.
fn assert_all_stitch(plan: &Plan, count: usize) {
    let summary = run(plan);
    assert_eq!(stitches(&summary).len(), count);
    for solver in solver::all().into_iter().filter(|it| !it.needs_routes) {
        let solved = solver.solve(&plan.instance, 1, Limits::NONE);
        let stitching = &solved.components[0].stitching;
        assert_eq!(stitching.stitched(), count, "{}", solver.name);
        assert!(plan.instance.is_valid(stitching), "{}", solver.name);
    }
}

#[test]
fn events_happen_however_late_they_are() {
    for (event, holder) in [
        ("{at: 3min, crash: A}", "B"),
        ("{at: 1s, crash: A, lasts: 3min}", "A"),
        ("{at: 3min, join: A}", "A"),
        ("{at: 1h, attributes: {node: B, values: {rank: 20}}}", "B"),
        ("{at: 1s, upgrade: {nodes: [A], takes: 3min}}", "A"),
        ("{rate: 5, from: 3min, until: 184s, crash: [A]}", "B"),
        (
            "{rate: 5, until: 4s, crash: [A], lasts: {exponential: {mean: 2min}}}",
            "A",
        ),
    ] {
        let summary = run(&plan(&["credits: rank", &format!("events: [{event}]")]));
        assert_eq!(summary.verdict, "converged", "{event}");
        assert_eq!(stitches(&summary), [("x", holder)], "{event}");
    }
    let late = plan(&["events: [{at: 100s, crash: A, lasts: 20s}]"]);
    assert_eq!(late.run.until.time, 180 * SECOND);
}

#[test]
fn events_that_a_time_limit_cuts_off_are_named() {
    let events =
        "events: [{at: 9s, crash: A}, {at: 5s, link_down: [A, B]}, {at: 1s, leave: B, lasts: 7s}]";
    let limit = "run: {until: {time: 5s}}";
    let jobs = "workload: {jobs: {web: {demand: {cpu: 1}}}, order: listed}";
    for plan in [
        plan(&[events, limit]),
        plan(&[events, limit, jobs, "resources: {cpu: {}}"]),
    ] {
        assert_eq!(plan.run.until.time, 5 * SECOND);
        let expected = "run.until.time: the limit of 5 s cuts off events[2] (`leave` until 8 s), events[0] (`crash` at 9 s)";
        assert_eq!(plan.warnings, [expected]);
    }
}

#[test]
fn a_request_that_is_all_or_nothing_may_lack_optional_nodes_but_never_has_only_those() {
    for (nodes, count) in [
        (
            "p: {type: t, cpu: 3}, q: {type: t, cpu: 3}, extra: {type: t, cpu: 2, optional: true}",
            2,
        ),
        (
            "p: {type: t, cpu: 3}, q: {type: t, cpu: 3}, extra: {type: t, cpu: 1, optional: true}",
            3,
        ),
        (
            "p: {type: t, cpu: 3}, q: {type: t, cpu: 5}, extra: {type: t, cpu: 1, optional: true}",
            0,
        ),
        (
            "p: {type: t, cpu: 5}, extra: {type: t, cpu: 1, optional: true}",
            0,
        ),
        (
            "p: {type: t, cpu: 5, optional: true}, extra: {type: t, cpu: 1, optional: true}",
            1,
        ),
    ] {
        let request = format!("request: {{nodes: {{{nodes}}}, together: true}}");
        assert_all_stitch(&plan(&["resources: {cpu: {}}", &request]), count);
    }
}

#[test]
fn a_path_has_the_latency_of_its_own_direction() {
    let slow = |from: &str, to: &str| {
        format!("network: {{latency: 2ms, links: [{{from: {from}, to: {to}, latency: 80ms}}]}}")
    };
    assert_all_stitch(&plan(&[STREAM, &slow("B", "A")]), 2);
    assert_eq!(stitches(&run(&plan(&[STREAM, &slow("A", "B")]))).len(), 1);

    let both_ways = STREAM.replace("10ms", "10ms, directed: false");
    for network in [slow("A", "B"), slow("B", "A")] {
        assert_eq!(stitches(&run(&plan(&[&both_ways, &network]))).len(), 1);
    }
}

#[test]
fn the_default_latency_judges_no_links_that_have_their_own() {
    for (attribute, hint) in [
        ("delay: 80ms", "{attribute: delay}"),
        ("Latency_ms: 80", "{attribute: Latency_ms, unit: ms}"),
    ] {
        let container = PAIR[2].replace("[A, B]", &format!("{{from: A, to: B, {attribute}}}"));
        assert_refused(&[&container, STREAM], hint);
        let unlimited = STREAM.replace(", latency: 10ms", "");
        assert_refused(&[&container, &unlimited, "link_cost: latency"], hint);

        let read = format!("network: {{latency: {hint}}}");
        assert_eq!(stitches(&run(&plan(&[&container, STREAM, &read]))).len(), 1);
        let uniform = plan(&[&container, STREAM, "network: {latency: 1ms}"]);
        assert_eq!(stitches(&run(&uniform)).len(), 2);
    }
}

#[test]
fn credits_that_cannot_be_bid_are_refused() {
    let beyond = "are not finite, or beyond ±1000000000";
    assert_refused(&["credits: rank * 2e8"], &format!("`x` on `A` {beyond}"));
    assert_refused(
        &["credits: 1 / (rank - 1)"],
        &format!("`x` on `B` {beyond}"),
    );
    for event in [
        "{at: 1s, attributes: {node: B, values: {rank: 2e9}}}",
        "{rate: 1, until: 2s, attributes: {nodes: [B], attribute: rank, values: [1, 2e9]}}",
    ] {
        let events = format!("events: [{event}]");
        assert_refused(&["credits: rank", &events], "`x` on `B` after `events`");
    }

    let jobs = "workload: {jobs: {web: {demand: {cpu: 1}}}, order: listed}";
    for (credits, expected) in [
        ("credits: free.cpu * 1e9", "`web` on `A` are not"),
        ("credits: 1 / (free.cpu - demand.cpu)", "nearly full"),
    ] {
        assert_refused(&[jobs, "resources: {cpu: {}}", credits], expected);
    }
    assert_refused(&[STREAM, "link_cost: latency * 2e9"], "the cost is beyond");
}

#[test]
fn a_forbidden_score_rules_a_node_out() {
    let request = "request: {nodes: {x: {type: t, scores: {A: forbidden, B: -5}}}}";
    assert_eq!(stitches(&run(&plan(&[request]))), [("x", "B")]);
    assert_all_stitch(&plan(&[&request.replace("-5", "forbidden")]), 0);
}

#[test]
fn a_range_that_gives_too_many_edges_is_refused_before_they_are_made() {
    let container = "container: {pools: {p: {count: 20000, type: h}}, attributes: {x: {uniform: [0, 9]}, y: {uniform: [0, 9]}}, range: 50}";
    assert_refused(&[container], "too many edges");
}

#[test]
fn what_would_silently_change_the_result_is_refused() {
    let node = |keys: &str| format!("request: {{nodes: {{x: {{type: t, {keys}}}}}}}");
    let quoted = PAIR[2].replace("rank: 9", "rank: \"9\"");
    let priced = PAIR[2].replace("[[A, B]]", "[{from: A, to: B, price: \"3\"}]");
    let cases: [(&[&str], &str); 12] = [
        (
            &[&priced, STREAM, "link_cost: or(price, 1)"],
            "from `A` to `B` is the string `3`",
        ),
        (
            &["events: [{at: 1s, attributes: {node: A, values: {rank: \"2\"}}}]"],
            "`rank` is a number on container nodes",
        ),
        (
            &["events: [{at: 1s, restart: A}]"],
            "a reboot is a `crash` with `lasts`",
        ),
        (
            &["events: [{at: 1s, partition: A}, {at: 2s, link_up: [A, B]}]"],
            "a partition ends with `heal`",
        ),
        (&[&node("requierd: true")], "`requierd`"),
        (&[&node("CPU: 9"), "resources: {cpu: {}}"], "`CPU`"),
        (
            &[&node("size: \"2\""), "credits: request.size"],
            "a formula cannot read",
        ),
        (&[&node("scores: {A: 1.0e-8, B: 2.0e-8}")], "rounded to 0"),
        (
            &[&node("demand: {cpu: 2 - rank}"), "resources: {cpu: {}}"],
            "on `A` is -7",
        ),
        (&[&quoted, "credits: rank"], "a formula cannot read"),
        (
            &[
                &quoted,
                "conditions: [gt: {node: x, attribute: rank, value: 5}]",
            ],
            "`gt` cannot compare",
        ),
        (
            &["conditions: [neq: {node: x, attribute: rank, value: \"9\"}]"],
            "true for every container node",
        ),
    ];
    for (lines, expected) in cases {
        assert_refused(lines, expected);
    }
    // These are alike by chance, or too large for a node that could not take them anyway.
    plan(&[&node("gpu: 1"), "resources: {cpu: {}}"]);
    plan(&[&node("cores: 1")]);
    plan(&[
        &node("demand: {cpu: 8 / (rank - 1)}"),
        "resources: {cpu: {}}",
    ]);
}

#[test]
fn a_list_in_place_of_an_attribute_is_named_as_such() {
    let request = "request: {nodes: {x: {type: t, latest: [1, 5], tags: [a]}}}";
    assert_refused(&[request], "`latest` takes one duration, not a list");
    assert_refused(&[request], "`tags` takes one value, not a list");
}

#[test]
fn a_key_in_another_case_is_refused_in_the_files_of_requests() {
    let folder = tempfile::tempdir().unwrap();
    let container = PAIR[2].replace("[[A, B]]", "[{from: A, to: B, bw: 10}]");
    for (of_node, of_edge, named) in [
        ("", r#", "BW": 100"#, "`BW`"),
        ("", r#", "Latency": "1ms""#, "`Latency`"),
        (r#", "Only": ["B"]"#, "", "Only"),
        (r#", "Demand": {"cpu": 9}"#, "", "Demand"),
    ] {
        let nodes = r#"{"id": "x", "type": "h"}, {"id": "y", "type": "h""#;
        let edges = r#""edges": [{"source": "x", "target": "y""#;
        let graph = format!(
            r#"{{"graph": {{"arrival": 0}}, "nodes": [{nodes}{of_node}}}], {edges}{of_edge}}}]}}"#
        );
        for (section, name) in [("request", "one.json"), ("workload", "all.jsonl")] {
            let file = folder.path().join(name);
            std::fs::write(&file, &graph).unwrap();
            let work = format!("{section}: {{file: {file:?}}}");
            let mut lines = vec![&*container, "resources: {cpu: {}, bw: {of: edges}}", &work];
            lines.extend((section == "request").then_some("mapping: {h: h}"));
            assert_refused(&lines, named);
        }
    }
}
