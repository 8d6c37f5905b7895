//! What happens to jobs when nodes crash, are drained or are upgraded.

use std::fs;
use std::process::Command;

use serde_json::Value as Json;

use crate::place::{Place, summary};

/// Three zones of two nodes. Every node runs two jobs; a third of all room is free.
pub const ZONES: &str = "\
version: 1
name: zones
container:
  pools: {a: {count: 2, zone: a, cpu: 3}, b: {count: 2, zone: b, cpu: 3}, c: {count: 2, zone: c, \
                         cpu: 3}}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}}
workload:
  jobs: {web: {demand: {cpu: 1}}}
  arrivals: {interval: 10ms}
  until: {jobs: 12}
credits: spread
network: {latency: {uniform: [1ms, 5ms]}}
run: {seed: 1}
";

fn run(events: &str, strategy: &str) -> (Place, String, Json) {
    let scenario = format!("{ZONES}events: [{events}]\nbidding: {{strategy: {strategy}}}\n");
    let place = Place::with(&[("zones.yaml", &scenario)]);
    let ended = place.run("run zones.yaml --no-charts");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let folders = fs::read_dir(place.path("output/zones"))
        .expect("it ran")
        .flatten();
    let folder = folders
        .map(|entry| entry.path())
        .find(|path| path.is_dir())
        .expect("one run");
    let summary = fs::read_to_string(folder.join("summary.json")).expect("a summary");
    let moves = fs::read_to_string(folder.join("moves.csv")).expect("the moves");
    (
        place,
        moves,
        serde_json::from_str(&summary).expect("it is JSON"),
    )
}

/// Where jobs were that lost their node, and where they are now.
fn ways(moves: &str) -> Vec<(&str, &str)> {
    let cells = moves
        .lines()
        .skip(1)
        .map(|job| job.split(',').skip(4).collect::<Vec<&str>>());
    cells.map(|cells| (cells[0], cells[1])).collect()
}

#[test]
fn jobs_of_a_lost_zone_move_to_the_others_and_no_other_job_does() {
    for strategy in ["central", "{contract_net: {reach: 3}}"] {
        let (_, moves, summary) = run("{at: 1s, crash: {zone: a}}", strategy);
        let event = &summary["disturbed"]["events"][0];
        assert_eq!(event["what"], "zone a crashes (2 nodes)", "{strategy}");
        let [interrupted, resumed] =
            ["interrupted", "resumed"].map(|key| event[key].as_u64().unwrap_or(0));
        let ways = ways(&moves);
        assert_eq!(ways.len() as u64, interrupted, "{strategy}: {moves}");
        assert!(
            ways.iter()
                .all(|(from, to)| from.starts_with("a-") && !to.starts_with("a-")),
            "{moves}"
        );
        assert_eq!(
            ways.iter().filter(|(_, to)| !to.is_empty()).count() as u64,
            resumed,
            "{moves}"
        );
        let longest = event["longest_outage_ms"].as_f64().expect("some ran again");
        if strategy == "central" {
            assert_eq!(
                (interrupted, resumed, longest),
                (4, 4, 0.0),
                "it knows at once"
            );
            continue;
        }
        assert!(
            longest > 1_000.0 && event["messages"].as_u64() > Some(10),
            "leases end first: {event}"
        );
        // Jobs that had arrived in the same zone are forgotten with it.
        for unplaced in event["unplaced"].as_array().expect("a list") {
            assert_eq!(unplaced["why"], "the node that managed it was lost, too");
        }
    }
}

#[test]
fn jobs_leave_a_drained_node_within_milliseconds() {
    let (_, moves, summary) = run(
        "{at: 1s, drain: {zone: [a], cpu: 3}, lasts: 1s}",
        "contract_net",
    );
    let disturbed = &summary["disturbed"];
    assert_eq!(
        disturbed["events"][0]["what"],
        "zone a is drained (2 nodes)"
    );
    assert!(disturbed["interrupted"].as_u64() >= Some(4), "{disturbed}");
    assert_eq!(disturbed["interrupted"], disturbed["resumed"]);
    assert!(
        disturbed["longest_outage_ms"].as_f64() < Some(200.0),
        "{disturbed}"
    );
    assert!(
        ways(&moves)
            .iter()
            .all(|(_, to)| !to.is_empty() && !to.starts_with("a-")),
        "{moves}"
    );
}

#[test]
fn an_upgrade_replaces_all_nodes_without_losing_a_job() {
    for strategy in ["central", "contract_net"] {
        let (_, _, summary) = run(
            "{at: 1s, upgrade: {nodes: {zone: [a, b, c]}, at_once: 2, takes: 5s}}",
            strategy,
        );
        let disturbed = &summary["disturbed"];
        assert_eq!(
            disturbed["events"].as_array().map(Vec::len),
            Some(3),
            "{strategy}: {disturbed}"
        );
        assert!(
            disturbed["interrupted"].as_u64() >= Some(8),
            "{strategy}: {disturbed}"
        );
        assert_eq!(disturbed["interrupted"], disturbed["resumed"], "{strategy}");
        assert!(
            disturbed["longest_outage_ms"].as_f64() < Some(5_000.0),
            "{strategy}: {disturbed}"
        );
        assert_eq!(summary["jobs"]["running"], 12, "{strategy}");
    }
}

#[test]
fn jobs_that_find_no_other_node_are_named_with_the_reason() {
    let (place, _, summary) = run("{at: 1s, crash: {zone: [a, b]}}", "central");
    let unplaced = &summary["disturbed"]["events"][0]["unplaced"][0];
    assert_eq!(
        [&unplaced["kind"], &unplaced["why"]],
        ["web", "0 of 6 nodes: 4 down, 2 with too little cpu"]
    );
    assert_eq!(unplaced["jobs"], 6, "two nodes hold six jobs");
    let screen = place.run("run zones.yaml --no-charts").output;
    assert!(screen.contains("1 s  zone a, b crash"), "{screen}");
    assert!(
        screen.contains("no other node for 6 web: 0 of 6 nodes: 4 down, 2 with too little cpu"),
        "{screen}"
    );
}

#[test]
fn a_selector_that_matches_nothing_is_refused_with_what_would_fit() {
    let place = Place::with(&[]);
    for (event, found, fits) in [
        (
            "crash: {zone: d}",
            "no container node has this `zone`",
            "expected one of `a`, `b`, `c`",
        ),
        (
            "drain: {zon: a}",
            "no container node has the attribute `zon`",
            "did you mean `zone`?",
        ),
        (
            "leave: {zone: a, cpu: 4}",
            "no container node has this `cpu`",
            "expected `3`",
        ),
        (
            "upgrade: {nodes: {zone: a}}",
            "missing key `takes`",
            "takes: ",
        ),
    ] {
        fs::write(
            place.path("x.yaml"),
            format!("{ZONES}events: [{{at: 1s, {event}}}]\n"),
        )
        .expect("written");
        let ended = place.run("validate x.yaml");
        assert_eq!(ended.code, Some(2), "{ended:?}");
        let told = format!("{}{}", ended.output, ended.error);
        assert!(
            told.contains(found) && told.contains(fits) && told.contains("x.yaml:1"),
            "{event}: {told}"
        );
    }
}

/// The tables of a run are enough to count its jobs: a short program in Python finds what the run
/// says.
#[test]
#[ignore = "needs python3"]
fn an_independent_program_counts_the_same_jobs() {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/command_line/recount.py");
    let scenario = fs::read_to_string(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/jobs/offline-region.yaml"
    ));
    let place = Place::with(&[("offline.yaml", &scenario.expect("it is shipped"))]);
    for (name, change) in [
        ("central", ""),
        ("bidding", "--set bidding.strategy=contract_net"),
    ] {
        place.run(&format!("run offline.yaml --no-charts -o {name} {change}"));
        let runs = fs::read_dir(place.path(&format!("{name}/offline-region")))
            .expect("it ran")
            .flatten();
        let run = runs
            .map(|entry| entry.path())
            .find(|path| path.is_dir())
            .expect("one run");
        let counted = Command::new("python3")
            .arg(script)
            .arg(run)
            .output()
            .expect("it starts");
        assert!(
            counted.status.success(),
            "{name}: {}",
            String::from_utf8_lossy(&counted.stdout)
        );
    }
}

#[test]
fn a_job_that_was_moved_off_a_node_that_returns_moves_once_and_is_not_preempted() {
    let text = "version: 1
name: back
container: {nodes: {A: {cpu: 1}, B: {cpu: 8}}, edges: [[A, B]]}
resources: {cpu: {}}
workload:
  order: listed
  jobs: {batch: {demand: {cpu: 1}, running: [B]}, web: {demand: {cpu: 2}, priority: 1}}
  arrivals: {interval: 500s}
  when_full: wait
events: [{at: 20s, crash: B, lasts: 10min, memory: true}]
bidding: {strategy: {central: {at: A}}}
";
    for text in [
        text,
        &text.replace(
            "crash: B, lasts: 10min, memory: true",
            "partition: [B], lasts: 10min",
        ),
    ] {
        let place = Place::with(&[("back.yaml", text)]);
        let ended = place.run("run back.yaml --no-charts");
        assert!(
            ended.code == Some(0) && !ended.output.contains("preemption"),
            "{ended:?}"
        );
        let moves = fs::read_to_string(place.path("output/back/seed0-central-virtual/moves.csv"));
        assert_eq!(ways(&moves.expect("the moves")), [("B", "A")]);
    }
}

#[test]
fn jobs_that_are_refused_while_their_zone_is_down_are_not_too_large_or_out_of_reach() {
    let text = ZONES
        .replace("{cpu: 1}}", "{cpu: 1}, where: {zone: c}}")
        .replace("10ms}", "20s}");
    for (strategy, lasts, said) in [
        ("central", "", "lack of capacity"),
        ("contract_net", ", lasts: 60s", "2 down"),
    ] {
        let rest = format!(
            "events: [{{at: 10s, crash: {{zone: c}}{lasts}}}]\nbidding: {{strategy: {strategy}}}\n"
        );
        let place = Place::with(&[("zones.yaml", &(text.replace("jobs: 12", "jobs: 6") + &rest))]);
        let ended = place.run("run zones.yaml --no-charts");
        assert!(
            ended.output.contains(said) && !ended.output.contains("too large"),
            "{ended:?}"
        );
    }
}

#[test]
fn the_crash_of_a_router_without_resources_is_a_disruption() {
    let text = "version: 1\nname: relay\ncontainer: {nodes: {S: {cpu: 8}, R: {}, W: {cpu: 2}}, \
                edges: [[S, R], [R, W]]}
resources: {cpu: {}}\nworkload: {order: listed, jobs: {w: {demand: {cpu: 1}}}}\nevents: [{at: 10s, \
                crash: R}]\n";
    let ended = Place::with(&[("relay.yaml", text)]).run("run --no-charts relay.yaml");
    assert!(
        ended.output.contains("R crashes: no job interrupted"),
        "{ended:?}"
    );
}

#[test]
fn the_screen_lists_the_events_that_stopped_most_jobs() {
    let harmless: String = (1..9)
        .map(|at| format!("{{at: {at}s, crash: idle, lasts: 1ms}}, "))
        .collect();
    let scenario = format!(
        "{{version: 1, name: it, container: {{nodes: {{busy: {{cpu: 1}}, idle: {{cpu: 0}}}}}}, \
         resources: {{cpu: {{}}}}, bidding: {{strategy: central}},
        workload: {{order: listed, jobs: {{web: {{demand: {{cpu: 1}}}}}}}}, events: \
         [{harmless}{{at: 9s, crash: busy, lasts: 1s}}]}}"
    );
    let screen = Place::with(&[("it.yaml", &scenario)])
        .run("run it.yaml --no-charts")
        .output;
    assert!(screen.contains("busy crashes"), "{screen}");
}

#[test]
fn a_job_runs_twice_if_its_second_copy_starts_as_the_run_ends() {
    let text = "{version: 1, name: it, resources: {cpu: {}}, container: {nodes: {a: {cpu: 4}, b: \
                {cpu: 4}}, edges: [[a, b]]},
        workload: {jobs: {web: {demand: {cpu: 4}, running: [b]}}, order: listed}, events: [{at: \
                1s, partition: [b]}]}";
    assert_eq!(
        summary(text, "--set bidding.strategy.central.at=a")["disturbed"]["doubled"],
        1
    );
}

#[test]
fn a_node_that_loses_one_of_its_resources_is_not_drained() {
    let text = "{version: 1, name: it, container: {nodes: {a: {cpu: 4, gpu: 1}}}, resources: \
                {cpu: {}, gpu: {}},
        workload: {jobs: {train: {demand: {cpu: 1, gpu: 1}}}, until: {jobs: 1}},
        events: [{at: 5s, attributes: {node: a, values: {gpu: 0}}}]}";
    let screen = Place::with(&[("it.yaml", text)])
        .run("run --no-charts it.yaml")
        .output;
    assert!(screen.contains("1 with too little gpu"), "{screen}");
}

#[test]
fn a_reason_from_the_end_of_the_run_says_so() {
    let text = "{version: 1, name: it, resources: {cpu: {}}, container: {nodes: {a: {cpu: 4}, b: \
                {cpu: 4}}},
        workload: {order: listed, jobs: {web: {replicas: 2, demand: {cpu: 4}}}}, events: [{at: \
                10s, crash: a}, {at: 1h, crash: b}]}";
    let events = &crate::place::summary(text, "")["disturbed"]["events"];
    let why = |event: usize| events[event]["unplaced"][0]["why"].as_str();
    assert_eq!(
        [why(0), why(1)],
        [
            Some("at the end, 0 of 2 nodes: 2 down"),
            Some("0 of 2 nodes: 2 down")
        ]
    );
}

#[test]
fn a_finished_job_gets_no_quorum_lease_when_a_node_that_claimed_it_is_reached_again() {
    for seconds in 61..=63 {
        let text = format!(
            "{{version: 1, name: it, container: {{pools: {{n: {{count: 4, cpu: 4}}}}, generate: \
             {{topology: complete}}}}, resources: {{cpu: {{}}}},
            workload: {{order: listed, jobs: {{ledger: {{demand: {{cpu: 1}}, at_most_once: true, \
             lifetime: 30s}}}}}}, network: {{latency: 5ms}},
            events: [{{at: 10s, partition: n-3, lasts: {seconds}s}}], bidding: {{strategy: \
             contract_net}}}}"
        );
        for seed in 0..4 {
            let found = crate::place::summary(&text, &format!("--seed {seed}"));
            assert_eq!(
                found["disturbed"]["repeated"].as_u64().unwrap_or(0),
                0,
                "{seconds} s, seed {seed}"
            );
        }
    }
}

#[test]
fn a_job_may_run_again_if_a_node_is_drained_before_it_hears_of_the_end() {
    let text = "{version: 1, name: it, container: {nodes: {a: {cpu: 1}, b: {cpu: 1}}, edges: [[a, \
                b]]}, resources: {cpu: {}},
        workload: {order: listed, jobs: {pair: {replicas: 2, together: true, demand: {cpu: 1}, \
                lifetime: 10s}}},
        bidding: {strategy: contract_net}, network: {latency: 50ms}, events: [{at: 10.22s, drain: \
                b, lasts: 5s}]}";
    let ended = crate::place::Place::with(&[("it.yaml", text)]).run("run --no-charts it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_spread_over_two_places_holds_while_the_first_job_of_one_is_in_flight() {
    let text = "{version: 1, name: it, container: {nodes: {a: {cpu: 8, zone: a}, b: {cpu: 8, \
                zone: b}}, edges: [[a, b]]}, resources: {cpu: {}},
        workload: {order: listed, jobs: {web: {replicas: 6, demand: {cpu: 1}, where: [spread: \
                {attribute: zone, skew: 1, places: 2}]}}},
        bidding: {strategy: {central: {at: a}}}, network: {latency: 5ms, duplication: 0.01}}";
    let ended = crate::place::Place::with(&[("it.yaml", text)]).run("run --no-charts it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_node_that_returns_after_hours_does_not_bring_back_a_job_that_has_finished_elsewhere() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 3, cpu: 1}}, generate: \
                {topology: complete}}, resources: {cpu: {}},
        workload: {order: listed, jobs: {batch: {demand: {cpu: 1}, lifetime: 60s, running: \
                [n-2]}}},
        bidding: {strategy: contract_net}, events: [{at: 30s, crash: n-2, lasts: 2h}]}";
    assert_eq!(
        crate::place::summary(text, "")["disturbed"]["repeated"]
            .as_u64()
            .unwrap_or(0),
        0
    );
}

#[test]
fn a_node_takes_the_job_that_arrives_in_the_moment_of_its_return() {
    for (strategy, memory) in itertools::iproduct!(
        ["central", "contract_net", "{central: {at: A}}"],
        [true, false]
    ) {
        let text = format!(
            "{{version: 1, name: it, container: {{nodes: {{A: {{cpu: 9}}}}}}, resources: {{cpu: \
             {{}}}}, bidding: {{strategy: {strategy}}},
            workload: {{jobs: {{a: {{demand: {{cpu: 1}}, lifetime: 1s}}}}, arrivals: {{interval: \
             10s}}, until: {{jobs: 6}}}},
            events: [{{at: 15s, crash: A, lasts: 15s, memory: {memory}}}]}}"
        );
        assert_eq!(
            crate::place::summary(&text, "")["jobs"]["finished"],
            5,
            "{strategy}, {memory}"
        );
    }
}

#[test]
fn a_node_that_returns_crashes_and_restarts_in_one_moment_gives_no_more_than_it_has() {
    let text = "{version: 1, name: it, container: {nodes: {A: {cpu: 3}, B: {cpu: 3}}, edges: [[A, \
                B]]}, resources: {cpu: {}},
        workload: {jobs: {a: {demand: {cpu: 2}, lifetime: 20s, at_most_once: true}}, arrivals: \
                {interval: 5s}, until: {jobs: 6}, when_full: wait},
        bidding: {strategy: {central: {at: A}}},
        events: [{at: 10s, drain: A, lasts: 10s}, {at: 20s, leave: A}, {at: 30s, restart: A, \
                memory: true}, {at: 30s, crash: A}, {at: 30s, restart: A}]}";
    let found = summary(text, "");
    let properties = found["properties"].as_array().unwrap();
    assert!(properties.iter().all(|it| it["ok"] != false));
}

#[test]
fn a_node_that_leaves_and_returns_ignores_the_orders_that_were_in_flight() {
    for at in (0..600).step_by(50) {
        let text = format!(
            "{{version: 1, name: it, container: {{nodes: {{A: {{cpu: 0}}, B: {{cpu: 9}}, C: \
             {{cpu: 1}}}}, edges: [[A, B], [A, C]]}},
            resources: {{cpu: {{}}}}, credits: spread, bidding: {{strategy: {{central: {{at: \
             A}}}}}}, network: {{latency: 100ms}},
            workload: {{jobs: {{a: {{demand: {{cpu: 1}}, at_most_once: true}}}}, arrivals: \
             {{interval: 1s}}, until: {{jobs: 1}}, when_full: wait}},
            events: [{{at: {at}ms, leave: B}}, {{at: {}ms, restart: B, memory: true}}]}}",
            at + 10
        );
        let found = summary(&text, "");
        assert!(
            found["properties"]
                .as_array()
                .unwrap()
                .iter()
                .all(|it| it["ok"] != false),
            "{at}"
        );
        assert_eq!(found["jobs"]["running"], 1, "{at}");
    }
}

/// An event that moves all hosts of [`framework_with`] to its entry.
const HOSTS_ON_B: &str = "{at: 1s, drain: A, lasts: 50s}";

/// The summary of a framework at B whose jobs arrive every five seconds.
fn framework_with(events: &str) -> Json {
    let text = format!(
        "{{version: 1, name: it, container: {{nodes: {{A: {{cpu: 3}}, B: {{cpu: 4}}}}, edges: \
         [[A, B]]}}, resources: {{cpu: {{}}}},
        frameworks: {{batch: {{entry: B, host: {{cpu: 1}}, idle: 0s, control: {{fixed: 2}},
        workload: {{jobs: {{a: {{demand: {{cpu: 1}}, lifetime: 10s}}}}, arrivals: {{interval: \
         5s}}, until: {{jobs: 5}}}}}}}},
        bidding: {{strategy: contract_net}}, network: {{latency: 0ms}}, events: [{events}]}}"
    );
    summary(&text, "")
}

#[test]
fn a_pause_without_length_costs_a_framework_the_same_jobs_and_hosts_as_a_short_one() {
    for at in [0, 12_000] {
        let [instant, short] = [at, at + 1].map(|end| {
            let pause =
                format!("{{at: {at}ms, crash: B}}, {{at: {end}ms, restart: B, memory: true}}");
            framework_with(&format!("{HOSTS_ON_B}, {pause}"))
        });
        assert_eq!(
            instant["frameworks"]["batch"]["jobs"], short["frameworks"]["batch"]["jobs"],
            "{at}"
        );
        assert_eq!(instant["jobs"]["lost"], short["jobs"]["lost"], "{at}");
    }
}

#[test]
fn jobs_that_lose_their_hosts_just_before_their_framework_crashes_are_lost() {
    let events = "{at: 12s, drain: B, lasts: 5s}, {at: 12s, crash: B}, {at: 12s, restart: B}";
    let jobs = &framework_with(&format!("{HOSTS_ON_B}, {events}"))["frameworks"]["batch"]["jobs"];
    assert_eq!(
        [&jobs["finished"], &jobs["lost"], &jobs["waiting"]],
        [3, 2, 0]
    );
}

#[test]
fn a_framework_takes_its_two_hosts_only_once_more_after_its_entry_has_stopped() {
    for memory in [true, false] {
        let found = framework_with(&format!(
            "{{at: 12s, crash: B}}, {{at: 13s, restart: B, memory: {memory}}}"
        ));
        assert_eq!(
            found["frameworks"]["batch"]["hosts"]["taken"], 4,
            "{memory}"
        );
    }
}

#[test]
fn releasing_hosts_to_a_dead_node_does_not_flood_a_fast_link() {
    let found = framework_with("{at: 1s, drain: B, lasts: 500s}, {at: 29s, crash: A}");
    assert_eq!(found["jobs"]["lost"], 2);
    // Without growing pauses, 21,000 messages are lost.
    assert!(
        found["messages_lost"].as_u64().unwrap() < 2_000,
        "{}",
        found["messages_lost"]
    );
}

#[test]
fn a_node_that_crashes_twice_in_one_moment_is_named_once() {
    let found = framework_with("{at: 7s, crash: A}, {at: 7s, restart: A}, {at: 7s, crash: A}");
    assert_eq!(found["disturbed"]["events"][0]["what"], "A crashes");
}

#[test]
fn a_change_of_a_node_that_is_down_is_listed_when_it_happens() {
    let text = "{version: 1, name: it, container: {nodes: {A: {type: h, cpu: 9}, B: {type: h, \
                cpu: 1}}, edges: [[A, B]]},
        request: {nodes: {x: {type: t}}}, mapping: {t: h}, credits: cpu,
        events: [{at: 1s, crash: A, lasts: 5s}, {at: 2s, attributes: {node: A, values: {cpu: \
                100}}}]}";
    let found = crate::place::summary(text, "");
    let change = found["disturbances"]
        .as_array()
        .unwrap()
        .iter()
        .find(|it| it["what"] == "problem");
    assert_eq!(change.unwrap()["at_ms"], 2_000.0);
}

#[test]
fn a_coordinator_does_not_bring_back_a_job_that_finished_hours_ago() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 4, cpu: 2}}, generate: \
                {topology: complete}}, resources: {cpu: {}},
        workload: {order: listed, jobs: {ledger: {demand: {cpu: 1}, replicas: 2, lifetime: 60s, \
                at_most_once: true, where: [diff: {}], running: [n-0, n-2]}}},
        bidding: {strategy: contract_net}, events: [{at: 30s, leave: n-2, lasts: 20s}, {at: 2h, \
                crash: n-3, lasts: 1s}]}";
    assert_eq!(
        crate::place::summary(text, "")["disturbed"]["repeated"]
            .as_u64()
            .unwrap_or(0),
        0
    );
}

#[test]
fn a_crash_that_takes_no_time_explains_a_lost_job() {
    let text = "{version: 1, name: it, container: {nodes: {A: {cpu: 4}}}, resources: {cpu: {}}, \
                bidding: {strategy: contract_net},
        workload: {order: listed, jobs: {a: {demand: {cpu: 1}, lifetime: 60s}}}, events: [{at: \
                10s, crash: A}, {at: 10s, restart: A}]}";
    let ended = crate::place::Place::with(&[("it.yaml", text)]).run("run --no-charts it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_shared_reason_comes_with_the_moment_that_it_describes() {
    // Jobs are refused before and after the crash, and never end.
    let text = "\
version: 1
name: why
container: {nodes: {a: {cpu: 1}, b: {cpu: 1}}, edges: [[a, b]]}
resources: {cpu: {}}
workload: {jobs: {one: {demand: {cpu: 1}, entry: a}}, arrivals: {interval: 10s}, until: {jobs: 9}}
events: [{at: 55s, crash: b}]
";
    for strategy in ["central", "contract_net"] {
        let place = Place::with(&[("it.yaml", text)]);
        let ended = place.run(&format!("run it.yaml --no-charts --strategy {strategy}"));
        assert_eq!(ended.code, Some(0), "{ended:?}");
        let table = place.path(&format!("output/why/seed0-{strategy}-virtual/jobs.csv"));
        let mut reader = csv::Reader::from_path(table).unwrap();
        let rows = reader.deserialize().map(Result::unwrap);
        let rows: Vec<std::collections::HashMap<String, String>> = rows.collect();
        let refused: Vec<_> = rows
            .iter()
            .filter(|row| row["state"].starts_with("refused"))
            .collect();
        assert_eq!(refused.len(), 7);
        for row in refused {
            let is_after_crash = row["why_at_ms"].parse::<f64>().unwrap() >= 55_000.0;
            assert_eq!(row["why"].contains("down"), is_after_crash, "{row:?}");
        }
    }
}
