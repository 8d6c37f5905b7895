//! Runs with entities that move: the jobs that follow them, and their leaders.

use std::fs;

use crate::explain::UNLINKED;
use crate::place::{Place, summary};
use crate::placement::BURST;

#[test]
fn nodes_do_not_bid_on_jobs_of_entities_that_depend_on_each_other() {
    let related = UNLINKED.replace("lifetime: 80s", "where: [{diff: {}}]");
    let refused = Place::with(&[("apart.yaml", &related)]).run("run apart.yaml");
    assert!(
        refused.code == Some(2) && refused.error.contains("must enter at one node"),
        "{refused:?}"
    );
}

#[test]
fn entities_may_lose_all_nodes_for_good() {
    let scenario = "version: 1
name: dark
container: {nodes: {west: {x: 0, y: 0}, east: {x: 500, y: 0}}, edges: [[west, east]]}
entities: {car: {way: [[0s, 0, 0], [100s, 500, 0]]}}
clusters: {hops: 1}
events: [{at: 40s, crash: west}, {at: 40s, crash: east}]
";
    let ended = Place::with(&[("dark.yaml", scenario)]).run("run dark.yaml --format json");
    let summary = &ended.json_lines()[0];
    let unled = ["dead_leader_ms", "no_leader_ms"].map(|key| summary[key].as_f64().unwrap());
    assert!((unled[0] + unled[1] - 60_000.0).abs() < 1e-6, "{ended:?}");
}

#[test]
fn a_limit_on_the_time_that_cuts_a_trajectory_exhausts_the_run_even_before_anybody_sets_out() {
    let place = Place::with(&[("late.yaml", &UNLINKED.replace("[0s, 0, 0]", "[2s, 0, 0]"))]);
    let verdict = |limit: &str| {
        let ended = place.run(&format!(
            "run late.yaml --no-charts --format json --set run.until.time={limit}"
        ));
        ended
            .json_lines()
            .first()
            .unwrap_or_else(|| panic!("{ended:?}"))["verdict"]
            .clone()
    };
    assert_eq!(
        ["1s", "99s", "1h"].map(verdict),
        ["exhausted", "exhausted", "completed"]
    );
}

/// Two linked masts, and a car that is in range of the first one after 20 s.
const MASTS: &str = "version: 1
name: masts
container: {nodes: {west: {x: 0, y: 0, cpu: 2}, east: {x: 500, y: 0, cpu: 2}}, edges: [[west, \
                     east]]}
resources: {cpu: {}}
entities: {car: {way: [[0s, -500, 0], [100s, 500, 0]]}}
clusters: {leaders: all, range: 300 m}
workload: {jobs: {x: {demand: {cpu: 1}}}, arrivals: {interval: 100s}, until: {jobs: 1}}
";

#[test]
fn a_job_that_runs_from_the_start_needs_no_entity() {
    let text = MASTS.replace(
        "{x: {demand: {cpu: 1}}}",
        "{x: {demand: {cpu: 1}, running: [east]}}",
    );
    let place = Place::with(&[("it.yaml", &text)]);
    place.run("run --no-charts --strategy central it.yaml");
    let jobs =
        fs::read_to_string(place.path("output/masts/seed0-central-virtual/jobs.csv")).unwrap();
    assert!(jobs.contains(",0,0,,running,east,"), "{jobs}");
}

#[test]
fn jobs_without_an_entity_are_counted_up_to_the_time_limit() {
    let late = "entities: {late: {way: [[600s, 0, 0], [700s, 10, 0]]}, ";
    let text = MASTS
        .replace("entities: {", late)
        .replace("[100s, 500", "[90s, 500")
        .replace("jobs: 1", "jobs: 9");
    let warnings = summary(&text, "--set run.until.time=450s")["notices"].to_string();
    assert!(warnings.contains("4 jobs never arrived"), "{warnings}");
}

#[test]
fn a_job_that_follows_and_has_to_start_again_is_reported() {
    let text = MASTS.replace("range: 300 m", "jobs: follow")
        + "events: [{at: 20s, crash: west, lasts: 1s}, {at: 30s, crash: east, lasts: 1s}]";
    let warnings = summary(&text, "--strategy central")["notices"].to_string();
    assert!(warnings.contains("had to start again"), "{warnings}");
}

#[test]
fn jobs_that_follow_entities_cannot_promise_to_run_once() {
    let moving = "entities: {car: {way: [[0s, 0, 0], [9s, 1, 0]]}}\nclusters: {jobs: follow}";
    let ended = Place::with(&[("it.yaml", &format!("{BURST}{moving}"))]).run("validate it.yaml");
    assert!(
        ended.code == Some(2) && ended.output.contains("but `k` is `at_most_once`"),
        "{ended:?}"
    );
}

#[test]
fn a_copy_that_takes_over_from_another_is_no_outage() {
    let text = "version: 1\nname: cut\ncontainer: {pools: {a: {count: 4, zone: a, cpu: 4}, b: \
                {count: 4, zone: b, cpu: 4}}, generate: {topology: complete}}\nresources: {cpu: \
                {}}\ncredits: spread\nworkload: {order: listed, jobs: {web: {demand: {cpu: 1}, \
                replicas: 14}}}\nevents: [{at: 20s, crash: a-2}, {at: 100s, partition: {zone: b}, \
                lasts: 60s}]\n";
    let found = &summary(text, "--strategy contract_net")["disturbed"];
    assert!(
        found["doubled"].as_u64() > Some(2) && found["median_outage_ms"].as_f64() > Some(10e3),
        "{found}"
    );
}

#[test]
fn an_attachment_goes_on_if_an_entity_hears_its_cluster_head_through_another_one() {
    let text = "\
version: 1
name: it
container: {nodes: {mast: {x: 0, y: 0}}}
entities:
  near: {way: [[0s, 200, 0], [60s, 200, 1]]}
  leaving: {way: [[0s, 250, 0], [60s, 350, 0]]}
clusters: {leaders: all, range: 300 m, relay: 200 m}
";
    let place = Place::with(&[("it.yaml", text)]);
    assert_eq!(place.run("run --no-charts it.yaml").code, Some(0));
    let terms =
        fs::read_to_string(place.path("output/it/seed0-central-virtual/terms.csv")).unwrap();
    assert!(terms.contains("leaving,mast,0.0,60000.0"), "{terms}");
}

#[test]
fn a_change_of_cluster_head_at_the_end_of_a_trajectory_is_no_handover() {
    let text = "{version: 1, name: it, container: {nodes: {a: {x: 0, y: 0}, b: {x: 500, y: 0}}, \
                edges: [[a, b]]},
        entities: {car: {way: [[0s, 0, 0], [40s, 100, 0]]}}, clusters: {leaders: all, \
                time_to_trigger: 5s},
        events: [{at: 30s, crash: a, lasts: 5s}]}";
    let ended = Place::with(&[("it.yaml", text)]).run("run --no-charts it.yaml");
    assert!(
        ended
            .output
            .contains("car is handed over from a to b at 30.3 s"),
        "{ended:?}"
    );
}

#[test]
fn a_huge_hysteresis_prevents_all_handovers() {
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/mobility/which-cluster.yaml"
    );
    let ended = Place::with(&[]).run(&format!(
        "run --no-charts --format json {scenario} --set clusters.hysteresis=9999dB"
    ));
    assert_eq!(ended.json_lines()[0]["hand_offs_per_km"], 0.0, "{ended:?}");
}

#[test]
fn a_map_that_names_an_unknown_node_is_refused() {
    let place = Place::with(&[]);
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/mobility/which-cluster.yaml"
    );
    place.run(&format!("run --no-charts {scenario}"));
    let file = place.path("output/which-cluster/seed0-central-virtual/map.json");
    let mut map: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    map["leaders"][0][1] = 99_999.into();
    fs::write(file, map.to_string()).unwrap();
    let refused = place.run("report output/which-cluster");
    assert!(
        refused.code == Some(2) && refused.error.contains("map.json"),
        "{refused:?}"
    );
}

#[test]
fn a_trace_may_have_semicolons_and_times_that_differ_only_by_rounding() {
    let text = "{version: 1, name: it, container: {nodes: {A: {x: 0, y: 0}}}, clusters: {leaders: \
                all},
        entities: {t: {trace: {file: it.csv}}}, run: {until: {time: 10s}}}";
    let trace = "time;entity;x;y\n0.3;a;0;0\n5;a;1;1\n0.30000000000000004;b;0;0\n";
    let ended = Place::with(&[("it.yaml", text), ("it.csv", trace)])
        .run("run --no-charts --format json it.yaml");
    assert_eq!(ended.json_lines()[0]["entities"], 2, "{ended:?}");
}

/// The summary of a run with two traces.
fn with_traces(one: &str, other: &str) -> serde_json::Value {
    let text = "{version: 1, name: it, container: {nodes: {A: {x: 0, y: 0}}}, clusters: {leaders: \
                all},
        entities: {one: {trace: {file: one.csv}}, other: {trace: {file: other.csv}}}}";
    let place = Place::with(&[("it.yaml", text), ("one.csv", one), ("other.csv", other)]);
    place
        .run("run --no-charts --format json it.yaml")
        .json_lines()
        .remove(0)
}

#[test]
fn traces_with_dates_share_one_clock_unless_they_are_weeks_apart() {
    let trace = |hour: &str| format!("time,x,y\n{hour}:00,0,0\n{hour}:10:00,5,5\n");
    let minutes = |hour| {
        let summary = with_traces(&trace("2024-05-01 08"), &trace(hour));
        (summary["ended_at_ms"].as_f64().unwrap() / 60e3).round()
    };
    assert_eq!(
        ["2024-05-01 09", "2024-06-01 09"].map(minutes),
        [70.0, 10.0]
    );
}

#[test]
fn a_column_of_a_trace_that_seems_to_name_entities_is_refused() {
    let text = "{version: 1, name: it, container: {nodes: {A: {x: 0, y: 0}}}, clusters: {leaders: \
                all}, entities: {one: {trace: {file: it.csv}}}}";
    let run = |trace| Place::with(&[("it.yaml", text), ("it.csv", trace)]).run("validate it.yaml");
    let cabs = run("time,hired,cab,x,y\n0,0,a,0,0\n1,0,b,900,0\n2,1,a,1,0\n3,1,b,901,0\n");
    assert!(cabs.output.contains("{entity: cab}"), "{cabs:?}");
    assert_eq!(cabs.code, Some(2));
    let one = run("time,hired,x,y\n0,0,0,0\n1,0,5,0\n2,1,10,0\n3,1,15,0\n");
    assert_eq!(one.code, Some(0), "{one:?}");
}

#[test]
fn beats_do_not_pile_up_on_a_slow_link() {
    // The hub tells `far` of twelve leaders, which takes longer than the time between two beats.
    let mut nodes = String::new();
    let mut edges = String::new();
    for arm in 0..12 {
        nodes += &format!(
            "m{arm}: {{x: 0, y: 10, w: 0}}, l{arm}: {{x: -100, y: 0, w: {}}}, ",
            100 - arm
        );
        edges += &format!("[hub, m{arm}], [m{arm}, l{arm}], ");
    }
    let text = format!(
        "{{version: 1, name: it, events: [{{at: 100s, crash: l0}}], clusters: {{hops: 3, prefer: \
         w, range: 200 m}},
        container: {{nodes: {{{nodes}hub: {{x: 0, y: 0, w: 0}}, far: {{x: 1000, y: 0, w: 0}}}}, \
         edges: [{edges}[hub, far]]}},
        entities: {{car: {{type: car, way: [[0s, 1000, 1], [200s, 1000, 2]]}}}},
        network: {{latency: 1ms, duplication: 1e-9, links: [{{from: hub, to: far, bandwidth: \
         1kB/s}}]}}}}"
    );
    let without = summary(&text, "")["no_leader_ms"].as_f64().unwrap();
    assert!(without < 5_000.0, "{without}");
}

#[test]
fn the_load_has_a_row_for_the_end_of_a_job_that_also_runs_beyond_a_cut() {
    let text = "version: 1
name: it
container:
  nodes: {a: {x: 0, y: 0, cpu: 2}, b: {x: 300, y: 0, cpu: 2}, c: {x: 600, y: 0, cpu: 2}, d: {x: \
                900, y: 0, cpu: 2}, e: {x: 1200, y: 0, cpu: 2}}
  edges: [[a, b], [b, c], [c, d], [d, e]]
resources: {cpu: {}}
entities: {car: {type: car, way: [[0s, 0, 50], [60s, 1200, 50]]}}
clusters: {hops: 1, range: 400 m, hysteresis: 20 m, jobs: follow}
workload: {jobs: {task: {demand: {cpu: 1}, lifetime: 30s}}, arrivals: {interval: 10s}, until: \
                {time: 60s}}
bidding: {strategy: {contract_net: {reach: 1}}}
events: [{at: 25s, crash: c, lasts: 20s}]
";
    let place = Place::with(&[("it.yaml", text)]);
    let folder = place.path(
        place
            .run("run --no-charts --format json it.yaml")
            .json_lines()[0]["output"]
            .as_str()
            .unwrap(),
    );
    let column = |file: &str, name: &str| -> Vec<String> {
        let mut table = csv::Reader::from_path(folder.join(file)).unwrap();
        let position = table
            .headers()
            .unwrap()
            .iter()
            .position(|head| head == name)
            .unwrap();
        table
            .records()
            .map(|row| row.unwrap()[position].to_owned())
            .collect()
    };
    let moments = column("load.csv", "time_ms");
    for ended in column("jobs.csv", "ended_ms")
        .iter()
        .filter(|ended| !ended.is_empty())
    {
        assert!(moments.contains(ended), "{ended} is not among {moments:?}");
    }
}

/// The summary of a run in which entities follow a trace between two nodes.
fn traced(rows: impl Iterator<Item = String>, gap: &str) -> serde_json::Value {
    let text = format!(
        "{{version: 1, name: it, container: {{nodes: {{west: {{x: 0, y: 0}}, east: {{x: 1000, y: \
         0}}}}}},
        entities: {{car: {{trace: {{file: it.csv{gap}}}}}}}, clusters: {{leaders: all}}}}"
    );
    let place = Place::with(&[
        ("it.yaml", &text),
        (
            "it.csv",
            &format!("time,entity,x,y\n{}", String::from_iter(rows)),
        ),
    ]);
    place
        .run("run --no-charts --format json it.yaml")
        .json_lines()
        .remove(0)
}

#[test]
fn a_gap_as_long_as_the_steps_of_a_trace_with_dates_keeps_all_legs() {
    let rows = (0..=100).map(|step| {
        format!(
            "2024-05-01T08:00:{:04.1}Z,a,{},0\n",
            f64::from(step) / 10.0,
            step * 10
        )
    });
    assert_eq!(traced(rows, ", gap: 100ms")["km"], 1.0);
}

#[test]
fn ways_of_centuries_in_all_are_summed_up_and_rows_without_a_date_are_named() {
    let summary = traced(
        (0..12).map(|car| format!("0,{car},0,0\n1714550400,{car},10,0\n")),
        "",
    );
    assert_eq!(summary["no_leader_ms"], 0.0);
    assert!(
        summary["notices"]
            .to_string()
            .contains("with a placeholder date"),
        "{summary}"
    );
}

#[test]
fn a_map_that_is_too_large_to_be_flat_gets_a_warning() {
    let warnings = |north: f64| {
        let text = format!(
            "{{version: 1, name: it, container: {{nodes: {{a: {{latitude: 52, longitude: 13}}, b: \
             {{latitude: {north}, longitude: 13}}, c: {{latitude: 52, longitude: {north}}}}}}},
            entities: {{car: {{way: [[0s, 0, 0], [1s, 1, 0]]}}}}, clusters: {{leaders: all}}}}"
        );
        summary(&text, "")["notices"].to_string()
    };
    assert!(warnings(-30.0).contains("flat") && !warnings(40.0).contains("flat"));
}

#[test]
fn nobody_attaches_to_a_given_cluster_head_before_it_has_joined() {
    let scenario = "{version: 1, name: it, container: {nodes: {a: {x: 0, y: 0}, b: {x: 500, y: \
                    0}}, edges: [[a, b]]},
        entities: {car: {way: [[0s, 0, 0], [100s, 500, 0]]}}, clusters: {leaders: all},
        network: {detector: {interval: 1s, lost_after: 30s}}, events: [{at: 20s, join: a}]}";
    let ended = Place::with(&[("it.yaml", scenario)]).run("run it.yaml --no-charts --format json");
    assert_eq!(ended.json_lines()[0]["dead_leader_ms"], 0.0, "{ended:?}");
}

#[test]
fn no_leg_is_longer_than_the_gap_by_rounding_alone() {
    let rows: String = (0..=100)
        .map(|step| format!("{:.1},{step},0\n", 2e7 + f64::from(step) / 10.0))
        .collect();
    let scenario = "{version: 1, name: it, container: {nodes: {a: {x: 0, y: 0}}}, clusters: \
                    {leaders: all},
        entities: {car: {trace: {file: ways.csv, gap: 100ms}}}}";
    let place = Place::with(&[
        ("it.yaml", scenario),
        ("ways.csv", &format!("time,x,y\n{rows}")),
    ]);
    let ended = place.run("run it.yaml --no-charts --format json");
    assert!(
        (ended.json_lines()[0]["km"].as_f64().unwrap() - 0.1).abs() < 1e-6,
        "{ended:?}"
    );
}

/// A car that drives from one mast to another, with more keys for `clusters`.
fn drive(clusters: &str) -> String {
    format!(
        "version: 1\nname: drive\n\
         container: {{nodes: {{west: {{x: 0, y: 0, rank: 1}}, east: {{x: 500, y: 0, rank: 2}}}}, edges: [[west, east]]}}\n\
         entities: {{car: {{way: [[0s, -100, 0], [9s, -100, 0], [29s, 500, 0]]}}}}\n\
         clusters: {{{clusters}}}\n"
    )
}

#[test]
fn a_huge_range_is_unlimited_and_its_edge_belongs_to_a_range() {
    let unlimited = summary(&drive("leaders: all"), "");
    for zeros in [5, 153, 160, 400] {
        let range = format!("leaders: all, range: 1{} m", "0".repeat(zeros));
        let found = summary(&drive(&range), "");
        assert_eq!(found["hand_offs"], unlimited["hand_offs"], "{zeros}");
        assert_eq!(found["no_leader_ms"], 0.0, "{zeros}");
    }
    // The car hears the west while it stands, and nothing on 300 m of its way, at 30 m/s.
    let found = summary(&drive("leaders: all, range: 100 m"), "");
    let unheard_ms = found["no_leader_ms"].as_f64().unwrap();
    assert!((unheard_ms - 10_000.0).abs() < 1e-3, "{unheard_ms}");
}

#[test]
fn what_clusters_could_not_follow_is_refused() {
    let change =
        |values| format!("events: [{{at: 1s, attributes: {{node: west, values: {{{values}}}}}}}]");
    let cut = "events: [{at: 1s, link_down: [west, east]}]";
    for (text, expected) in [
        (drive("leaders: all") + &change("x: 9"), "events change `x`"),
        (
            drive("prefer: rank") + &change("rank: 9"),
            "events change `rank`",
        ),
        (
            drive("leaders: [west]") + cut,
            "failed links change nothing",
        ),
        (
            drive("leaders: all").replace("x: 500", "x: 1e160"),
            "m from the origin",
        ),
    ] {
        let refused = Place::with(&[("it.yaml", &text)]).run("run it.yaml");
        assert!(
            refused.code == Some(2) && refused.error.contains(expected),
            "{refused:?}"
        );
    }
    summary(&(drive("prefer: rank") + cut), "");
}
