//! Scenarios with jobs in all commands that work on scenarios with a request.

use std::fs;

use serde_json::Value as Json;

use crate::explain::UNLINKED;
use crate::place::{Place, summary};
use crate::placement::two_nodes;

/// Thirty nodes that fill up, and more jobs than fit.
pub const FULL: &str = "\
version: 1
name: full
container:
  pools: {large: {count: 10, cpu: 8}, small: {count: 20, cpu: 4}}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}}
workload:
  jobs: {one: {weight: 3, demand: {cpu: 1}}, three: {demand: {cpu: 3}}}
  arrivals: {rate: 100}
  until: {requested: {cpu: 130%}}
credits: best_fit
network: {latency: {uniform: [1ms, 10ms]}}
run: {seed: 1}
";

fn read(place: &Place, file: &str) -> String {
    fs::read_to_string(place.path(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

#[test]
fn contenders_place_the_same_jobs_and_are_told_apart_in_a_sentence() {
    let place = Place::with(&[("full.yaml", FULL)]);
    let ended = place.run("compare full.yaml --seeds 5");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    for reach in 1..=3 {
        let sentence = format!("contract_net:reach={reach} instead of central: ");
        assert!(ended.output.contains(&sentence), "{}", ended.output);
    }
    let of_json =
        place.run("compare full.yaml --seeds 5 --with central,contract_net:reach=2 --format json");
    let summary = &of_json.json_lines()[0]["study"];
    let difference = &summary["contrasts"][0]["metrics"];
    assert_eq!(
        difference["jobs.arrived"]["mean"], 0.0,
        "both get the same jobs"
    );
    assert_eq!(difference["requested.cpu"]["high"], 0.0, "with every seed");
    assert!(
        difference["messages_per_job"]["low"].as_f64() > Some(1.0),
        "{difference}"
    );
    let folder = of_json.json_lines()[0]["output"]
        .as_str()
        .expect("a folder")
        .to_owned();
    let runs = read(&place, &format!("{folder}/runs.csv"));
    assert_eq!(runs.lines().count(), 11);
    assert!(place.path(&folder).join("study.svg").is_file());
    let wrong = place.run("compare full.yaml --with coalition");
    assert_eq!(wrong.code, Some(2));
    assert!(
        wrong
            .error
            .contains("`coalition` is for a request, and `full` has jobs"),
        "{}",
        wrong.error
    );
}

#[test]
fn repeated_runs_have_a_common_summary() {
    let place = Place::with(&[("full.yaml", FULL)]);
    let ended = place.run("run full.yaml --seeds 4 --no-charts");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(ended.output.contains("full: 4 runs"), "{}", ended.output);
    let summary = read(
        &place,
        "output/full/repeat-seed1to4-central-virtual/study.json",
    );
    let summary: Json = serde_json::from_str(&summary).expect("it is JSON");
    let arrived = &summary["variants"][0]["metrics"]["jobs.arrived"];
    assert_eq!(arrived["runs"], 4);
    assert!(
        arrived["low"].as_f64() < arrived["mean"].as_f64(),
        "each seed draws its own jobs: {arrived}"
    );
}

#[test]
fn a_sweep_shows_how_much_is_allocated_for_each_value() {
    let place = Place::with(&[("full.yaml", FULL)]);
    let command = "sweep full.yaml --vary credits=best_fit,spread --seeds 4 --name it";
    let ended = place.run(command);
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(
        ended.output.contains("allocated") && !ended.output.contains("converged"),
        "{}",
        ended.output
    );
    let points = read(&place, "output/it/sweep/variants.csv");
    let heading = points.lines().next().expect("a heading");
    assert!(heading.starts_with("variant,credits,runs,"), "{heading}");
    assert_eq!(read(&place, "output/it/sweep/runs.csv").lines().count(), 9);
    assert!(place.path("output/it/sweep/study.svg").is_file());
}

#[test]
fn results_of_jobs_can_be_blessed_and_every_metric_of_the_summary_expected() {
    let place = Place::with(&[("full.yaml", FULL)]);
    assert_eq!(place.run("test --bless full.yaml").code, Some(0));
    let blessed = read(&place, "full.yaml");
    assert!(
        blessed.contains("\n  verdict: completed\n  jobs: {refused: "),
        "{blessed}"
    );
    assert_eq!(place.run("test full.yaml").code, Some(0));

    let expect = "expect:
  verdict: completed
  jobs: {arrived: {at_least: 50}, running: {at_least: 1}, waiting: 0, finished: 0, refused: 0, \
                  lost: 0}
  refused: {no_room: {at_least: 1}, too_large: 0, entry_down: 0}
  requested: {cpu: {at_least: 1.2, at_most: 1.3}}
  allocated: {cpu: {at_least: 0.9, at_most: 1}}
  time_to_place_ms: {median: 0, p99: {at_most: 1}}
  messages: 0
  messages_per_job: 0
  bytes: 0
  awards: {made: 0, refused: 0}
  ended_at_ms: {at_least: 100}
";
    fs::write(place.path("all.yaml"), format!("{FULL}{expect}")).expect("it is written");
    let ended = place.run("run all.yaml --no-charts --quiet");
    let unmet: Vec<&str> = ended.output.lines().collect();
    assert!(
        unmet.len() == 1 && unmet[0].contains("jobs.refused"),
        "{unmet:?}"
    );
    assert_eq!(place.run("test --bless all.yaml").code, Some(0));
    assert!(
        read(&place, "all.yaml").contains("at_most: 1.3}"),
        "what is met stays"
    );
    assert_eq!(place.run("test all.yaml").code, Some(0));
}

#[test]
fn the_report_of_a_run_of_jobs_is_built_from_its_folder() {
    let place = Place::with(&[("full.yaml", FULL)]);
    assert_eq!(place.run("run full.yaml --no-charts").code, Some(0));
    let ended = place.run("report output/full");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let report = read(&place, "output/full/seed1-central-virtual/report.html");
    assert_eq!(place.run("run full.yaml").code, Some(0));
    assert_eq!(
        read(&place, "output/full/seed1-central-virtual/report.html"),
        report,
        "huddle run writes the same"
    );
}

#[test]
fn more_hysteresis_gives_fewer_handovers_of_the_same_entities() {
    let place = Place::with(&[(
        "taxis.yaml",
        include_str!("../../scenarios/mobility/taxi-day.yaml"),
    )]);
    let compare = "compare taxis.yaml --seeds 1 --format json";
    let ended = place.run(&format!("{compare} --vary clusters.hysteresis=0m,400m"));
    let pair = &ended.json_lines()[0]["study"]["contrasts"][0];
    assert_eq!([&pair["to"], &pair["from"]], ["400m", "0m"]);
    assert!(
        pair["metrics"]["hand_offs"]["mean"].as_f64() < Some(-100.0),
        "{pair}"
    );
    let alike = place.run(compare);
    assert!(
        alike.code == Some(2) && alike.error.contains("--vary"),
        "{alike:?}"
    );
}

#[test]
fn validate_refuses_what_a_strategy_cannot_run() {
    let refused = Place::with(&[("apart.yaml", UNLINKED)])
        .run("validate apart.yaml --set workload.when_full=backfill");
    assert!(
        refused.code == Some(2) && refused.output.contains("cannot plan ahead"),
        "{refused:?}"
    );
}

#[test]
fn run_points_at_the_line_that_a_strategy_cannot_follow() {
    let text = format!("{UNLINKED}\nrun:\n  runtime: live\n");
    let refused = Place::with(&[("apart.yaml", &text)]).run("run apart.yaml --strategy central");
    let place = format!("apart.yaml:{}:12", text.lines().count());
    assert!(
        refused.code == Some(2) && refused.error.contains(&place),
        "{refused:?}"
    );
}

#[test]
fn a_log_whose_last_line_was_cut_off_is_refused() {
    let scenario = "{version: 1, name: log, container: {nodes: {a: {cpu: 64}}}, resources: {cpu: \
                    {}}, workload: {file: it.swf}}";
    let log = "1 0 0 60 16 -1 -1 16 60 -1 1 1 1 1 1 1 -1 -1\n2 5 0 60 1";
    let refused = Place::with(&[("log.yaml", scenario), ("it.swf", log)]).run("run log.yaml");
    assert!(
        refused
            .error
            .contains("line 2 of the log has 5 numbers, but the first job has 18"),
        "{refused:?}"
    );
}

#[test]
fn times_of_strategies_may_have_a_unit() {
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/jobs/rolling-upgrade.yaml"
    );
    let run = |lease: &str| {
        let set = format!("--set bidding.strategy.contract_net.lease={lease}");
        Place::with(&[]).run(&format!("run --no-charts --format json {scenario} {set}"))
    };
    let [number, unit, other] =
        ["60", "1min", "10s"].map(|lease| run(lease).json_lines()[0]["messages"].clone());
    assert!(
        number == unit && number != other,
        "{number}, {unit}, {other}"
    );
    assert!(run("1500ms").error.contains("expected whole seconds"));
}

#[test]
fn the_limit_of_messages_holds_for_the_first_election() {
    let scenario = "{version: 1, name: it, container: {generate: {topology: random_geometric, \
                    nodes: 30, radius: 0.4, connected: true}},
        entities: {car: {type: car, count: 2, walk: {speed: [5, 15], time: 10s}}}, clusters: \
                    {hops: 2, scale: 3000}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    assert_eq!(place.run("run it.yaml --no-charts").code, Some(0));
    let refused = place.run("run it.yaml --no-charts --set run.until.messages=50");
    assert!(
        refused.code == Some(2) && refused.error.contains("`run.until.messages`"),
        "{refused:?}"
    );
}

#[test]
fn nothing_is_added_to_a_time_limit_that_jobs_do_not_have() {
    let place = Place::with(&[("it.yaml", &two_nodes("j: {demand: {cpu: 1}}", ""))]);
    assert_eq!(
        place.run("run it.yaml --set run.until.time=+10min").code,
        Some(2)
    );
}

#[test]
fn a_limit_on_the_time_counts_the_copies_of_jobs_and_a_list_ends_by_itself() {
    let text = "{version: 1, name: it, container: {nodes: {a: {cpu: 4}}}, resources: {cpu: {}},
        workload: {jobs: {web: {demand: {cpu: 1}, replicas: 1000}}, arrivals: {interval: 1s}, \
                until: {time: 10d}}}";
    let validate = |text: &str| Place::with(&[("it.yaml", text)]).run("validate it.yaml");
    assert!(
        validate(text)
            .output
            .contains("too many jobs: about 864000000")
    );
    assert_eq!(
        validate(&text.replace("interval: 1s}", "interval: 1ms}, order: listed")).code,
        Some(0)
    );
}

/// Two nodes, of which only the second has a fast disk.
fn one_kind(kind: &str) -> String {
    format!(
        "{{version: 1, name: it, resources: {{cpu: {{}}}}, workload: {{order: listed, jobs: {{j: \
         {kind}}}}},
        container: {{nodes: {{A: {{type: a, cpu: 4}}, B: {{type: a, cpu: 4, ssd: true}}}}, edges: \
         [[A, B]]}}}}"
    )
}

#[test]
fn a_wish_of_the_highest_weight_rules_no_node_out() {
    let text = one_kind(
        "{demand: {cpu: 1}, where: [{exists: {attribute: ssd, enforce: soft, weight: \
         1000000000}}]}",
    );
    let ended = Place::with(&[("it.yaml", &text)])
        .run("explain --format json it.yaml 0 --set credits=spread");
    assert_eq!(ended.json_lines()[0]["node"], "B", "{ended:?}");
}

#[test]
fn a_wish_that_rounds_to_nothing_gets_a_warning() {
    let text = one_kind(
        "{demand: {cpu: 1}, where: [{exists: {attribute: ssd, enforce: soft, weight: 0.4}}]}",
    );
    assert!(
        summary(&text, "--set credits=least_allocated")["notices"]
            .to_string()
            .contains("round to 0")
    );
}

#[test]
fn jobs_are_placed_by_fragmentation_even_if_no_kind_has_a_weight() {
    let text = one_kind("{weight: 0, replicas: 3, running: [A], demand: {cpu: 1}}")
        .replace("order: listed", "arrivals: {rate: 1}, until: {jobs: 3}");
    assert_eq!(
        summary(
            &text,
            "--set credits=fragmentation --set resources.cpu.units=true"
        )["jobs"]["running"],
        3
    );
}

#[test]
fn the_recorded_scenario_keeps_the_types_of_tasks_as_they_were_written() {
    let text =
        one_kind("{request: {nodes: {x: {type: 1.10, demand: {cpu: 1}}}}, mapping: {1.10: a}}");
    let place = Place::with(&[("it.yaml", &text)]);
    place.run("run --no-charts it.yaml --seed 2");
    let ended = place.run("validate output/it/seed2-central-virtual/scenario.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_job_that_moves_at_once_is_interrupted_before_it_starts_again() {
    let text = one_kind("{demand: {cpu: 1}}")
        .replace("name: it,", "name: it, events: [{at: 10s, crash: A}],");
    let place = Place::with(&[("it.yaml", &text)]);
    place.run("run --no-charts it.yaml --record-format csv");
    let events =
        fs::read_to_string(place.path("output/it/seed0-central-virtual/events.csv")).unwrap();
    let kinds = events
        .lines()
        .filter_map(|line| line.split(',').nth(2)?.strip_prefix("job_"));
    assert_eq!(
        Vec::from_iter(kinds),
        ["arrived", "started", "interrupted", "started"]
    );
}

/// Jobs that wait, on two nodes under a scheduler at `at`.
fn under_servers(at: &str, cpu: u32, jobs: &str, rest: &str) -> String {
    format!(
        "{{version: 1, name: it, resources: {{cpu: {{}}}}, bidding: {{strategy: {{central: {{at: \
         {at}}}}}}},
        container: {{nodes: {{A: {{cpu: {cpu}}}, B: {{cpu: 0}}}}, edges: [[A, B]]}},
        workload: {{order: listed, when_full: wait, arrivals: {{interval: 0s}}, jobs: {jobs}}}, \
         {rest}}}"
    )
}

#[test]
fn several_servers_place_many_jobs_that_arrive_before_they_know_the_route_to_each_other() {
    let text = under_servers(
        "[A, B]",
        400,
        "{web: {demand: {cpu: 1}, replicas: 100}}",
        "network: {latency: 5ms}",
    );
    for seed in 0..4 {
        assert_eq!(
            summary(&text, &format!("--seed {seed}"))["jobs"]["running"],
            100,
            "seed {seed}"
        );
    }
}

#[test]
fn the_node_of_the_leader_may_shrink_in_the_moment_in_which_its_jobs_end() {
    let jobs = "{one: {demand: {cpu: 1}, lifetime: 10s}, two: {demand: {cpu: 2}, lifetime: 10s},
        stays: {demand: {cpu: 3}}, waits: {demand: {cpu: 2}}}";
    let text = under_servers(
        "A",
        6,
        jobs,
        "events: [{at: 10s, attributes: {node: A, values: {cpu: 4}}}]",
    );
    let jobs = &summary(&text.replace(", B: {cpu: 0}}, edges: [[A, B]]", "}"), "")["jobs"];
    assert_eq!(
        [&jobs["finished"], &jobs["running"], &jobs["waiting"]],
        [2, 1, 1]
    );
}

#[test]
fn the_jobs_of_a_node_that_crashes_before_its_first_report_are_started_elsewhere() {
    let rest = "network: {latency: 5ms}, events: [{at: 1ms, crash: B}]";
    let text = under_servers("A", 1, "{web: {demand: {cpu: 1}, running: [B]}}", rest);
    assert_eq!(
        summary(&text.replace("B: {cpu: 0}", "B: {cpu: 1}"), "")["jobs"]["running"],
        1
    );
}

#[test]
fn a_job_may_start_beside_one_that_ends_in_the_moment_of_its_own_start() {
    let text = "{version: 1, name: it, container: {nodes: {A: {cpu: 8}}}, resources: {cpu: {}},
        workload: {order: listed, when_full: wait, arrivals: {interval: 1s},
            jobs: {cache: {demand: {cpu: 1}, where: [{same: {jobs: [db]}}]}, db: {demand: {cpu: \
                1}, lifetime: 0s}}}}";
    assert_eq!(summary(text, "")["jobs"]["running"], 1);
}

#[test]
fn a_leader_that_pauses_before_the_first_reports_gives_nodes_time_to_report() {
    let rest = "network: {latency: 5ms}, events: [{at: 1ms, crash: A, lasts: 61s, memory: true}]";
    let text = under_servers(
        "A, evict_after: 5",
        1,
        "{web: {demand: {cpu: 1}, running: [B]}}",
        rest,
    );
    assert_eq!(
        summary(&text.replace("B: {cpu: 0}", "B: {cpu: 1}"), "")["disturbed"]["doubled"],
        0
    );
}

#[test]
fn each_of_many_kinds_is_told_why_it_was_refused_at_that_time() {
    let kinds: String = (0..25)
        .map(|kind| format!(", k{kind}: {{demand: {{cpu: 1}}}}"))
        .collect();
    let text = format!(
        "{{version: 1, name: it, container: {{nodes: {{A: {{cpu: 1}}}}}}, resources: {{cpu: \
         {{}}}}, bidding: {{strategy: contract_net}},
        workload: {{order: listed, arrivals: {{interval: 1s}}, jobs: {{first: {{demand: {{cpu: \
         1}}, lifetime: 100s}}{kinds}}}}}}}"
    );
    let place = Place::with(&[("it.yaml", &text)]);
    assert_eq!(place.run("run --no-charts it.yaml").code, Some(0));
    let jobs =
        fs::read_to_string(place.path("output/it/seed0-contract_net-virtual/jobs.csv")).unwrap();
    assert_eq!(jobs.matches("1 with too little cpu").count(), 25, "{jobs}");
}

#[test]
fn tasks_that_choose_one_by_one_do_not_begin_on_a_node_that_lacks_an_attribute() {
    let text = "{version: 1, name: it, resources: {cpu: {}}, network: {latency: 1ms}, bidding: \
                {strategy: central},
        container: {generate: {topology: star}, pools: {bare: {count: 30, cpu: 16, zone: a}, one: \
                {count: 15, cpu: 16, zone: a, rack: 1},
            other: {count: 15, cpu: 16, zone: b, rack: 2}}},
        workload: {order: listed, jobs: {shop: {
            request: {nodes: {web: {demand: {cpu: 1}, replicas: 30}, db: {demand: {cpu: 8}}, log: \
                {demand: {cpu: 0.5}}},
                edges: [{from: db, to: web, latency: {at_most: 30ms}}]},
            conditions: [{nshare: {nodes: [db, log], attribute: rack}}, {spread: {nodes: [web, \
                db], attribute: zone, skew: 1}}]}}}}";
    assert_eq!(summary(text, "")["jobs"]["running"], 1);
}

/// Each cache needs a node with a web server, and the caches arrive first.
const CACHES: &str = "{version: 1, name: it, container: {pools: {n: {count: 5, cpu: 16}}, \
                      generate: {topology: star}}, resources: {cpu: {}},
    workload: {order: listed, jobs: {cache: {replicas: 3, demand: {cpu: 1}, where: [{same: {jobs: \
                      [web]}}, {diff: {}}]},
        web: {replicas: 3, demand: {cpu: 1}, where: [{diff: {}}]}, batch: {replicas: 10, demand: \
                      {cpu: 1}}}}}";

#[test]
fn a_job_does_not_hold_up_those_that_it_must_be_near() {
    for arrivals in ["", "--set workload.arrivals.interval=1s"] {
        let options = format!("--strategy central --set workload.when_full=wait {arrivals}");
        assert_eq!(
            summary(CACHES, &options)["jobs"]["running"],
            16,
            "{arrivals}"
        );
    }
}

#[test]
fn a_job_that_is_refused_before_its_neighbours_start_is_told_that_they_were_missing() {
    let place = Place::with(&[("it.yaml", CACHES)]);
    let ended = place
        .run("run --no-charts --strategy contract_net --set workload.arrivals.interval=1s it.yaml");
    assert!(
        ended.output.contains("cache: 0 of 5 nodes: 5 without web"),
        "{}",
        ended.output
    );
}

#[test]
fn a_job_that_another_condition_keeps_waiting_lets_no_neighbours_take_its_capacity() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 2, cpu: 4}}}, resources: \
                {cpu: {}}, bidding: {strategy: central},
        workload: {order: listed, when_full: wait, arrivals: {interval: 1s}, jobs: {
            old: {replicas: 2, demand: {cpu: 1}, lifetime: 10s, where: [{diff: {}}]}, first: \
                {demand: {cpu: 1}},
            cache: {demand: {cpu: 3}, where: [{same: {jobs: [first, web]}}, {diff: {jobs: \
                [old]}}]}, web: {replicas: 2, demand: {cpu: 2}}}}}";
    assert_eq!(summary(text, "")["jobs"]["waiting"], 0);
}

#[test]
fn validate_finds_an_upgrade_with_more_steps_than_a_run_can_have() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 1100, cpu: 1, zone: a}}, \
                generate: {topology: ring}}, resources: {cpu: {}},
        workload: {jobs: {x: {demand: {cpu: 1}}}, order: listed}, events: [{at: 1s, upgrade: \
                {nodes: {zone: a}, takes: 1s}}]}";
    let ended = Place::with(&[("it.yaml", text)]).run("validate it.yaml");
    assert!(
        ended.code == Some(2) && ended.output.contains("raise `at_once`"),
        "{ended:?}"
    );
}

/// What a run prints in which jobs of a core come to the node `a` with one core, beside the node
/// `s` with none.
fn beside_a_server(kind: &str, workload: &str, rest: &str, options: &str) -> String {
    let scenario = format!(
        "version: 1\nname: s\ncontainer: {{nodes: {{a: {{cpu: 1}}, s: {{cpu: 0}}}}, edges: [[a, \
         s]]}}\nresources: {{cpu: {{}}}}
workload: {{jobs: {{k: {{demand: {{cpu: 1}}, {kind}}}}}, when_full: wait, {workload}}}\n{rest}"
    );
    Place::with(&[("s.yaml", &scenario)])
        .run(&format!("run s.yaml --no-charts {options}"))
        .output
}

#[test]
fn a_run_says_if_waiting_jobs_were_forgotten_or_no_server_knew_the_running_ones() {
    let run = |kind, event: &str| {
        let rest = format!("bidding: {{strategy: {{central: {{at: s}}}}}}\nevents: [{event}]");
        beside_a_server(
            kind,
            "arrivals: {interval: 1s}, until: {jobs: 3}",
            &rest,
            "",
        )
    };
    let crash = |memory: bool| {
        run(
            "lifetime: 40s",
            &format!("{{at: 39s, crash: s, lasts: 30s, memory: {memory}}}"),
        )
    };
    assert!(
        crash(false).contains("2 jobs arrived but never started")
            && !crash(true).contains("never started")
    );
    let is_told = |kind| run(kind, "{at: 5s, join: s}").contains("All servers join later");
    assert!(is_told("running: [a]") && !is_told("lifetime: 1s"));
}

/// The scheduler is drained and crashes much later. The job that runs is lost, and the four that
/// wait are forgotten.
const FORGOTTEN: &str = "{version: 1, name: it, resources: {cpu: {}},
    container: {nodes: {s: {cpu: 1}, w: {cpu: 2}, x: {cpu: 0.5}}, edges: [[s, w], [s, x]]},
    workload: {jobs: {web: {demand: {cpu: 2}}}, arrivals: {interval: 1s}, until: {jobs: 5}, \
                         when_full: wait},
    bidding: {strategy: {central: {at: s}}},
    events: [{at: 10s, drain: [s]}, {at: 20s, crash: [x], lasts: 5s}, {at: 600s, crash: [s], \
                         lasts: 30s}]}";

#[test]
fn the_loss_of_a_job_is_put_down_to_a_drained_node_that_crashes_and_is_an_outage() {
    let ended = Place::with(&[("it.yaml", FORGOTTEN)]).run("run it.yaml --no-charts --format json");
    let text = &ended.output;
    assert!(
        text.contains(r#""what":"s goes down","interrupted":1"#),
        "{ended:?}"
    );
    assert!(
        !text.contains(r#""longest_outage_ms":null,"doubled""#),
        "{ended:?}"
    );
}

#[test]
fn unlimited_nodes_take_all_jobs_that_limited_ones_cannot() {
    let text = "\
version: 1
name: cloud
container:
  pools: {edge: {count: 2, ram: 4}, cloud: {count: 5, ram: unlimited}}
  generate: {topology: complete}
resources: {ram: {}}
workload: {jobs: {large: {demand: {ram: 1000000}}}, until: {jobs: 50}}
";
    for options in [
        "--strategy central",
        "--strategy contract_net",
        "--set credits=spread",
    ] {
        assert_eq!(summary(text, options)["jobs"]["running"], 50, "{options}");
    }
}

#[test]
fn best_fit_still_tells_limited_nodes_apart_beside_an_unlimited_one() {
    let text = "\
version: 1
name: tightest
container:
  nodes: {cloud: {ram: unlimited}, loose: {ram: 8}, tight: {ram: 3}}
  edges: [[cloud, loose], [loose, tight]]
resources: {ram: {}}
workload: {jobs: {small: {demand: {ram: 3}}}, until: {jobs: 1}}
";
    let place = Place::with(&[("s.yaml", text)]);
    let run = place.run("run s.yaml --strategy central --no-charts --output out");
    assert_eq!(run.code, Some(0), "{run:?}");
    let jobs =
        fs::read_to_string(place.path("out/tightest/seed0-central-virtual/jobs.csv")).unwrap();
    assert!(jobs.contains("tight"), "{jobs}");
}
