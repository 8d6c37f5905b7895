//! What Huddle says of runs. Each of these claims was once wrong, or had no reason.

use std::fs;

use crate::place::{Place, TWO_GROUPS};
use crate::placement::{BURST, two_nodes};

/// Both jobs may run on either node, but not on the same one, which `cbba` does not know.
const APART: &str = "\
version: 1
name: apart
container:
  nodes: {left: {type: host, cores: 8}, right: {type: host, cores: 4}}
  edges: [[left, right]]
request: {nodes: {web: {type: job}, db: {type: job}}}
mapping: {job: host}
conditions:
  - gte: {node: web, attribute: cores, value: 1}
  - gte: {node: db, attribute: cores, value: 1}
  - diff: {nodes: [web, db]}
network: {latency: {uniform: [1ms, 9ms]}}
";

/// A controller that gives its only host back after the first job, and never takes another one.
const STUCK: &str = "\
version: 1
name: stuck
container: {pools: {node: {count: 4, cpu: 1}}, generate: {topology: ring}}
resources: {cpu: {}}
frameworks:
  queue:
    workload: {jobs: {task: {demand: {cpu: 1}, lifetime: 10min}}, arrivals: {interval: 2min}, until: {jobs: 12}}
    host: {cpu: 1}
    control: {pid: {interval: 10s, windup: always}}
";

#[test]
fn a_rule_that_is_never_valid_is_compared_in_nothing_else() {
    let place = Place::with(&[("apart.yaml", APART)]);
    let screen = place.run("compare --no-charts --with coalition,cbba --seeds 5 apart.yaml").output;
    assert!(screen.contains("cbba is valid in none of 5 runs"), "{screen}");
    assert!(!screen.contains("instead of"), "{screen}");
}

#[test]
fn a_step_that_comes_from_acknowledgements_is_not_said_to_come_from_losses() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let screen = place.run("sweep two.yaml --vary network.loss=0,0.000001 --seeds 5 --name loss").output;
    let chart = fs::read_to_string(place.path("output/loss/sweep/study.svg")).unwrap();
    for text in [screen, chart] {
        assert!(text.contains("is no effect of what varies"), "{text}");
    }
}

#[test]
fn hosts_that_a_framework_gives_back_are_neither_jobs_nor_refused() {
    let place = Place::with(&[("queue.yaml", &STUCK.replace("always", "outward"))]);
    let screen = place.run("run queue.yaml").output;
    assert!(
        screen.contains("12 of 12") && screen.contains("\n  hosts ") && !screen.contains("\n  jobs "),
        "{screen}"
    );
    assert!(!screen.contains("refused"), "{screen}");
}

#[test]
fn a_controller_that_lets_jobs_wait_for_ever_is_not_the_faster_one() {
    let place = Place::with(&[("stuck.yaml", STUCK)]);
    let screen = place.run("run stuck.yaml").output;
    let words: Vec<&str> = screen.split_whitespace().collect();
    assert!(words.join(" ").contains("1 of 12 ≥ "), "{screen}");
    let vary = "--vary frameworks.queue.control.pid.windup=always,outward";
    let screen = place.run(&format!("compare --no-charts --seeds 2 {vary} stuck.yaml")).output;
    assert!(screen.contains("queue: waiting jobs −11") && screen.contains("≥ "), "{screen}");
    assert!(screen.contains("queue: mean wait so far −"), "{screen}");
}

/// What `compare` says of a scenario with these options, in one line.
fn compared(scenario: &str, options: &str) -> String {
    let ended = Place::with(&[("it.yaml", scenario)]).run(&format!("compare --no-charts it.yaml {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended.output.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn differences_are_tested_wherever_some_runs_are_random() {
    let vary = "--seeds 5 --vary network.processing=0ms,1ms";
    let on_one_link = APART.replace(
        "{latency: {uniform: [1ms, 9ms]}}",
        "{links: [{from: left, to: right, latency: {uniform: [1ms, 9ms]}}]}",
    );
    assert!(compared(&on_one_link, &format!("--with coalition {vary}")).contains("Student's t"));
    let screen = compared(APART, &format!("--with coalition,greedy {vary}"));
    // Five pairs that differ alike are too few for the sign test.
    assert!(screen.contains("time to converge in 5 of 10 runs (p = 0.06)"), "{screen}");
}

#[test]
fn no_optimum_is_named_if_variants_have_different_ones() {
    let screen = |field| compared(APART, &format!("--with coalition --seeds 2 --vary {field}"));
    assert!(screen("network.processing=0ms,1ms").contains("request nodes stitched"));
    assert!(!screen("container.nodes.left.cores=8,80").contains("request nodes stitched"));
}

#[test]
fn a_share_of_few_problems_has_the_interval_of_wilson_however_many_seeds_each_has() {
    let place = Place::with(&[("apart.yaml", APART), ("two.yaml", TWO_GROUPS)]);
    let ended = place
        .run("compare --no-charts --format json --with coalition --problems 1 --seeds 3 apart.yaml two.yaml");
    let valid = &ended.json_lines()[0]["study"]["variants"][0]["metrics"]["valid"];
    // scipy.stats.binomtest(2, 2).proportion_ci(method="wilson")
    assert!((valid["low"].as_f64().unwrap() - 0.342_38).abs() < 1e-5 && valid["high"] == 1.0, "{valid}");
}

#[test]
fn notices_of_runs_are_not_lost_when_a_sweep_is_merged_or_repeated() {
    let place = Place::with(&[("apart.yaml", APART)]);
    let sweep = "sweep apart.yaml --no-charts --name z --vary bidding.strategy=coalition,cbba";
    for part in ["", "", "--shard 1/2", "--shard 2/2"] {
        let screen = place.run(&format!("{sweep} {part}")).output;
        assert_eq!(screen.contains("ignores `diff`"), part.is_empty(), "{screen}");
    }
    let screen = place.run("merge --no-charts output/z/journal-1of2 output/z/journal-2of2").output;
    assert_eq!(screen.matches("ignores `diff`").count(), 1, "{screen}");
}

#[test]
fn no_node_is_said_to_bid_on_a_job_whose_room_others_took_first() {
    let scenario = "{version: 1, name: full, container: {pools: {n: {count: 2, cpu: 1}}, generate: {topology: complete}}, resources: {cpu: {}},
        workload: {order: listed, jobs: {j: {replicas: 3, demand: {cpu: 1}}}}, bidding: {strategy: contract_net}}";
    let jobs = Place::with(&[("full.yaml", scenario)]).run("explain --format json full.yaml j").json_lines();
    let refused = jobs.iter().find(|job| job["node"].is_null()).expect("one of three is refused");
    assert_eq!(refused["bids"], serde_json::json!([]));
}

#[test]
fn a_key_in_quotes_is_set_whatever_it_holds() {
    let place = Place::with(&[("it.yaml", &APART.replace("right", "k8s.io"))]);
    let ended = place.run(r#"run --no-charts --format json it.yaml --set container.nodes."k8s.io".cores=40"#);
    assert_eq!(ended.json_lines()[0]["welfare"].as_f64(), Some(48.0), "{ended:?}");
}

/// Two nodes without a link, of which only the second has room.
const UNLINKED: &str = "version: 1
name: apart
container: {nodes: {west: {x: 0, y: 0, cpu: 0}, east: {x: 500, y: 0, cpu: 1}}}
resources: {cpu: {}}
entities: {car: {way: [[0s, 0, 0], [100s, 500, 0]]}}
clusters: {leaders: all, jobs: follow}
workload: {jobs: {x: {demand: {cpu: 1}, lifetime: 80s}}, arrivals: {interval: 1s}, until: {jobs: 1}}
bidding: {strategy: contract_net}
";

#[test]
fn a_node_out_of_reach_makes_no_bid_and_a_job_that_follows_without_having_started_is_reported() {
    let place = Place::with(&[("apart.yaml", UNLINKED)]);
    let screen = place.run("run apart.yaml --no-charts").output;
    assert!(screen.contains("1 job did not start within a second"), "{screen}");
    let told = place.run("explain output/apart/seed0-contract_net-virtual 0").output;
    assert!(told.ends_with("  no node bid\n  with room, but out of reach: 1 node\n"), "{told}");
}

#[test]
fn the_best_bid_that_explain_shows_is_that_of_the_node_that_a_scheduler_chose() {
    let scenario = "version: 1
name: busy
container: {nodes: {a: {cpu: 4}, b: {cpu: 6}, c: {cpu: 9}}}
resources: {cpu: {}}
credits: spread
workload:
  jobs:
    low: {demand: {cpu: 2}, where: [{diff: {enforce: soft, weight: 5}}]}
    mid: {demand: {cpu: 1}, priority: 1}
    high: {demand: {cpu: 3}, priority: 9}
  arrivals: {rate: 1}
  lifetime: 10s
  when_full: wait
  until: {jobs: 100}
";
    let faulty =
        format!("{scenario}events: [{{at: 20s, crash: c, lasts: 17s}}, {{at: 61s, drain: b, lasts: 15s}}]");
    let place = Place::with(&[("busy.yaml", scenario), ("faulty.yaml", &faulty)]);
    let jobs = Vec::from_iter((0..100).map(|job| job.to_string())).join(" ");
    for (file, what) in [("busy.yaml", "was evicted from"), ("faulty.yaml", "lost c after 20 s")] {
        assert!(place.run(&format!("explain {file} {jobs}")).output.contains(what));
        for job in place.run(&format!("explain --format json {file} {jobs}")).json_lines() {
            let bids = job["bids"].as_array().expect("it is a list");
            let own = bids.iter().find(|bid| bid["node"] == job["node"]);
            assert!(own.is_some_and(|own| own["credits"] == bids[0]["credits"]), "{job}");
        }
    }
}

#[test]
fn validate_refuses_what_a_strategy_cannot_run() {
    let refused =
        Place::with(&[("apart.yaml", UNLINKED)]).run("validate apart.yaml --set workload.when_full=backfill");
    assert!(refused.code == Some(2) && refused.output.contains("cannot plan ahead"), "{refused:?}");
}

#[test]
fn run_points_at_the_line_that_a_strategy_cannot_follow() {
    let text = format!("{UNLINKED}\nrun:\n  runtime: live\n");
    let refused = Place::with(&[("apart.yaml", &text)]).run("run apart.yaml --strategy central");
    let place = format!("apart.yaml:{}:12", text.lines().count());
    assert!(refused.code == Some(2) && refused.error.contains(&place), "{refused:?}");
}

#[test]
fn nodes_do_not_bid_on_jobs_of_entities_that_depend_on_each_other() {
    let related = UNLINKED.replace("lifetime: 80s", "where: [{diff: {}}]");
    let refused = Place::with(&[("apart.yaml", &related)]).run("run apart.yaml");
    assert!(refused.code == Some(2) && refused.error.contains("must enter at one node"), "{refused:?}");
}

#[test]
fn a_controller_that_swings_to_the_end_has_not_settled_and_jobs_that_are_left_are_counted() {
    let scenario = include_str!("../../scenarios/step-response.yaml");
    let run = "run step.yaml --no-charts --set frameworks.tasks.control.pid.gains=[100,1,0]";
    let screen = Place::with(&[("step.yaml", scenario)]).run(run).output;
    assert!(screen.contains("never settled") && screen.contains("still waiting"), "{screen}");
}

#[test]
fn a_sweep_does_not_resume_after_a_file_has_changed_that_only_one_variant_reads() {
    let scenario =
        "{version: 1, name: it, container: {file: one.edgelist, attributes: {type: {cycle: [host]}}},
        request: {nodes: {r: {type: job}}}, mapping: {job: host}}";
    let place =
        Place::with(&[("it.yaml", scenario), ("one.edgelist", "a b\n"), ("two.edgelist", "a b\nb c\n")]);
    let sweep = "sweep it.yaml --no-charts --vary container.file=one.edgelist,two.edgelist";
    assert_eq!([place.run(sweep).code, place.run(sweep).code], [Some(0); 2]);
    fs::write(place.path("two.edgelist"), "a b\na c\n").unwrap();
    let refused = place.run(sweep);
    assert!(refused.code == Some(2) && refused.error.contains("--fresh"), "{refused:?}");
}

#[test]
fn parts_of_a_sweep_are_not_merged_if_a_file_has_changed_that_only_one_variant_of_a_later_scenario_reads() {
    let scenario =
        "{version: 1, name: it, container: {file: one.edgelist, attributes: {type: {cycle: [host]}}},
        request: {nodes: {r: {type: job}}}, mapping: {job: host}}";
    let study = "{version: 1, scenario: [a/it.yaml, b/it.yaml], vary: {container.file: [one.edgelist, two.edgelist]}}";
    let place = Place::with(&[("study.yaml", study)]);
    for folder in ["a", "b"].map(|folder| place.path(folder)) {
        fs::create_dir(&folder).unwrap();
        for (name, text) in [("it.yaml", scenario), ("one.edgelist", "a b\n"), ("two.edgelist", "a b\nb c\n")]
        {
            fs::write(folder.join(name), text).unwrap();
        }
    }
    assert_eq!(place.run("sweep study.yaml --shard 1/2").code, Some(0));
    fs::write(place.path("b/two.edgelist"), "a b\na c\n").unwrap();
    assert_eq!(place.run("sweep study.yaml --shard 2/2").code, Some(0));
    let refused = place.run("merge output/study/journal-1of2 output/study/journal-2of2");
    assert!(refused.code == Some(2) && refused.error.contains("different studies"), "{refused:?}");
}

/// The number of messages of each run of a sweep of a job on a ring, which grows with `reach`.
fn messages_by_variant(options: &str) -> Vec<String> {
    let scenario = "{version: 1, name: it, container: {generate: {topology: ring, nodes: 9}, attributes: {cpu: {constant: 1}}},
        resources: {cpu: {}}, workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 1}}, bidding: {strategy: contract_net}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    let ended = place.run(&format!("sweep it.yaml --no-charts --name it {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    column(&place, "messages")
}

/// A column of the runs of the sweep `it`.
fn column(place: &Place, name: &str) -> Vec<String> {
    let mut table = csv::Reader::from_path(place.path("output/it/sweep/runs.csv")).unwrap();
    let at = table.headers().unwrap().iter().position(|header| header == name).unwrap();
    table.records().map(|row| row.unwrap()[at].to_owned()).collect()
}

#[test]
fn each_variant_runs_with_the_parameter_that_its_row_names() {
    let expected = messages_by_variant("--vary bidding.reach=2,3");
    assert_ne!(expected[0], expected[1]);
    assert_eq!(messages_by_variant("--vary contender=contract_net:reach=2..3"), expected);
    let whole = r#"--set bidding.reach=1 --vary bidding.strategy={"contract_net":{"reach":2}},{"contract_net":{"reach":3}}"#;
    assert_eq!(messages_by_variant(whole), expected);
}

#[test]
fn a_parameter_that_varies_reaches_all_contenders_that_have_it() {
    let place = Place::with(&[("it.yaml", include_str!("../../scenarios/triangle.yaml"))]);
    let messages = |vary: &str| {
        let sweep = "sweep it.yaml --no-charts --fresh --name it --set bidding.strategy=classic";
        assert_eq!(place.run(&format!("{sweep} --vary {vary} --vary bidding.bid_boost=1,5")).code, Some(0));
        column(&place, "messages")
    };
    let expected = messages("bidding.strategy=classic,classic_sync");
    assert_ne!(expected[2], expected[3]);
    assert_eq!(messages("contender=classic,classic_sync"), expected);
}

#[test]
fn comparisons_with_other_settings_have_folders_of_their_own() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let options =
        ["network.loss=0,0.1", "network.duplication=0,0.1", "network.loss=0,0.1 --set network.latency=2ms"];
    for options in options {
        let compare = format!("compare two.yaml --no-charts --seeds 1 --set name=it --vary {options}");
        assert_eq!(place.run(&compare).code, Some(0));
    }
    let names = fs::read_dir(place.path("output/it")).unwrap().map(|entry| entry.unwrap().file_name());
    assert_eq!(names.filter(|name| name.to_string_lossy().starts_with("compare")).count(), options.len());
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
fn settings_that_mean_nothing_to_a_framework_are_refused() {
    let scenario = "version: 1
name: idle
container: {nodes: {a: {cpu: 4, rack: 1}}}
resources: {cpu: {}}
frameworks:
  batch:
    host: {cpu: 1}
    workload:
      jobs: {j: {demand: {cpu: 1}, lifetime: 1s, worth: 2, at_most_once: true}}
      guards: {over: rack}
      until: {jobs: 1}
";
    let refused = Place::with(&[("idle.yaml", scenario)]).run("run idle.yaml");
    assert_eq!(refused.error.matches("has no effect on the jobs of a framework").count(), 3, "{refused:?}");
}

#[test]
fn a_log_whose_last_line_was_cut_off_is_refused() {
    let scenario = "{version: 1, name: log, container: {nodes: {a: {cpu: 64}}}, resources: {cpu: {}}, workload: {file: it.swf}}";
    let log = "1 0 0 60 16 -1 -1 16 60 -1 1 1 1 1 1 1 -1 -1\n2 5 0 60 1";
    let refused = Place::with(&[("log.yaml", scenario), ("it.swf", log)]).run("run log.yaml");
    assert!(
        refused.error.contains("line 2 of the log has 5 numbers, but the first job has 18"),
        "{refused:?}"
    );
}

#[test]
fn times_of_strategies_may_have_a_unit() {
    let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/rolling-upgrade.yaml");
    let run = |lease: &str| {
        let set = format!("--set bidding.strategy.contract_net.lease={lease}");
        Place::with(&[]).run(&format!("run --no-charts --format json {scenario} {set}"))
    };
    let [number, unit, other] =
        ["60", "1min", "10s"].map(|lease| run(lease).json_lines()[0]["messages"].clone());
    assert!(number == unit && number != other, "{number}, {unit}, {other}");
    assert!(run("1500ms").error.contains("expected whole seconds"));
}

#[test]
fn a_limit_on_the_time_that_cuts_a_way_exhausts_the_run_even_before_anybody_sets_out() {
    let place = Place::with(&[("late.yaml", &UNLINKED.replace("[0s, 0, 0]", "[2s, 0, 0]"))]);
    let verdict = |limit: &str| {
        let ended =
            place.run(&format!("run late.yaml --no-charts --format json --set run.until.time={limit}"));
        ended.json_lines().first().unwrap_or_else(|| panic!("{ended:?}"))["verdict"].clone()
    };
    assert_eq!(["1s", "99s", "1h"].map(verdict), ["exhausted", "exhausted", "completed"]);
}

#[test]
fn a_run_ends_with_its_last_message_if_duplicates_reach_the_limit() {
    let scenario = "version: 1
name: doubled
container: {nodes: {a: {cpu: 4}, b: {cpu: 4}}, edges: [[a, b]]}
resources: {cpu: {}}
workload: {jobs: {j: {demand: {cpu: 4}}}, arrivals: {interval: 1ms}, until: {jobs: 3}, when_full: wait}
bidding: {strategy: contract_net}
network: {duplication: 0.9}
run: {until: {messages: 10}}
";
    let ended = Place::with(&[("doubled.yaml", scenario)]).run("run doubled.yaml --no-charts --format json");
    assert!(ended.json_lines()[0]["ended_at_ms"].as_f64().unwrap() < 1e3, "{ended:?}");
}

#[test]
fn a_job_that_runs_from_the_start_passes_the_check() {
    let scenario = "version: 1
name: running
container: {nodes: {a: {cpu: 1}, b: {cpu: 1}}, edges: [[a, b]]}
resources: {cpu: {}}
workload: {order: listed, jobs: {web: {demand: {cpu: 1}, running: [b]}}}
bidding: {strategy: contract_net}
";
    let place = Place::with(&[("running.yaml", scenario)]);
    for faults in ["", "--crashes 1"] {
        let ended = place.run(&format!("check running.yaml {faults}"));
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
}

#[test]
fn a_comparison_says_if_exhaustive_did_not_search_and_can_vary_the_settings_of_a_solver() {
    let scenario = "{version: 1, name: it, container: {generate: {topology: ring, nodes: 100}, attributes: {type: {constant: host}}},
        request: {nodes: {r: {type: job, replicas: 12}}}, mapping: {job: host}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    let screen = place.run("compare it.yaml --no-charts --seeds 1 --with exhaustive").output;
    assert!(screen.contains("did not search") && screen.contains("more than 10^19"), "{screen}");
    let vary = "compare it.yaml --no-charts --seeds 1 --vary solvers.evolutionary.population=2,3";
    assert_eq!(place.run(&format!("{vary} --with greedy")).code, Some(2));
    assert_eq!(place.run(&format!("{vary} --with evolutionary")).code, Some(0));
}

#[test]
fn a_request_that_runs_out_of_time_names_the_limit() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let screen = place.run("run two.yaml --no-charts --set run.until.time=1ms").output;
    assert!(screen.contains("`run.until.time`"), "{screen}");
}

#[test]
fn the_limit_of_messages_holds_for_the_first_election() {
    let scenario = "{version: 1, name: it, container: {generate: {topology: random_geometric, nodes: 30, radius: 0.4, connected: true}},
        entities: {car: {type: car, count: 2, walk: {speed: [5, 15], time: 10s}}}, clusters: {hops: 2, scale: 3000}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    assert_eq!(place.run("run it.yaml --no-charts").code, Some(0));
    let refused = place.run("run it.yaml --no-charts --set run.until.messages=50");
    assert!(refused.code == Some(2) && refused.error.contains("`run.until.messages`"), "{refused:?}");
}

#[test]
fn a_comparison_says_if_a_variant_only_stopped_earlier() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let screen = place.run("compare two.yaml --no-charts --seeds 2 --vary run.until.time=60s,1ms").output;
    let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(screen.contains("in 2 of 2 runs, at least one of the two stopped at a limit"), "{screen}");
}

#[test]
fn the_screen_lists_the_events_that_stopped_most_jobs() {
    let harmless: String = (1..9).map(|at| format!("{{at: {at}s, crash: idle, lasts: 1ms}}, ")).collect();
    let scenario = format!(
        "{{version: 1, name: it, container: {{nodes: {{busy: {{cpu: 1}}, idle: {{cpu: 0}}}}}}, resources: {{cpu: {{}}}}, bidding: {{strategy: central}},
        workload: {{order: listed, jobs: {{web: {{demand: {{cpu: 1}}}}}}}}, events: [{harmless}{{at: 9s, crash: busy, lasts: 1s}}]}}"
    );
    let screen = Place::with(&[("it.yaml", &scenario)]).run("run it.yaml --no-charts").output;
    assert!(screen.contains("busy crashes"), "{screen}");
}

/// `x` goes to `B`, and then to `A` when `B` has fewer cores.
const CHANGING: &str = "{version: 1, name: it, container: {nodes: {A: {type: host, cores: 2}, B: {type: host, cores: 9}}, edges: [[A, B]]},
    request: {nodes: {x: {type: job}}}, mapping: {job: host}, conditions: [{gte: {node: x, attribute: cores, value: 1}}],
    events: [{at: 1s, attributes: {node: B, values: {cores: 0}}}MORE]}";

fn summary_of_changing(more: &str, options: &str) -> serde_json::Value {
    let place = Place::with(&[("it.yaml", &CHANGING.replace("MORE", more))]);
    let ended = place.run(&format!("run it.yaml --no-charts --format json {options}"));
    serde_json::from_str(&ended.output).unwrap_or_else(|_| panic!("{ended:?}"))
}

#[test]
fn a_request_is_not_judged_by_changes_after_its_time_limit() {
    let summary = summary_of_changing("", "--set run.until.time=500ms");
    assert_eq!((&summary["stitching"]["x"], &summary["valid"]), (&"B".into(), &true.into()));
    assert_eq!(summary["verdict"], "exhausted");
}

#[test]
fn flips_count_before_the_last_request_node_is_added() {
    let summary = summary_of_changing(", {at: 3s, request: {nodes: {x: {type: job}, z: {type: job}}}}", "");
    assert!(summary["flips"].as_u64() > Some(0), "{summary}");
}

/// Three nodes in a row, of which the first bids most.
const ROW: &str = "version: 1
name: row
container: {nodes: {A: {type: a}, B: {type: a}, C: {type: a}}, edges: [[A, B], [B, C]]}
request: {nodes: {x: {type: t, scores: {A: 10, B: 5, C: 2}}}}
mapping: {t: a}
";

/// The summary of a run that must succeed.
pub fn summary(text: &str, options: &str) -> serde_json::Value {
    let ended =
        Place::with(&[("it.yaml", text)]).run(&format!("run --no-charts --format json it.yaml {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended.json_lines().remove(0)
}

#[test]
fn a_walk_spreads_the_only_bid() {
    let text =
        ROW.replace("A: {type: a}, B: {type: a}", "A: {type: b}, B: {type: b}").replace("A: 10, B: 5, ", "");
    assert_eq!(summary(&text, "--strategy classic_sync")["verdict"], "converged");
}

#[test]
fn a_walk_cannot_begin_at_a_node_that_does_not_start() {
    let text = format!("{ROW}bidding: {{strategy: {{classic_sync: {{start: C}}}}, start: A}}");
    assert!(Place::with(&[("it.yaml", &text)]).run("run it.yaml").error.contains("should begin at `C`"));
}

#[test]
fn a_crash_is_noticed_even_if_probes_travel_longer_than_the_detector_waits() {
    let rest = "network: {latency: 300ms, detector: {interval: 20ms, lost_after: 100ms}}
events: [{at: 5s, crash: A}]
expect: {stitching: {x: B}}";
    summary(&format!("{ROW}{rest}"), "");
}

#[test]
fn a_dutch_clock_falls_from_the_start_of_the_nodes() {
    let text = format!("{ROW}bidding: {{auction: {{dutch: {{duration: 800ms}}}}}}");
    let messages = |options| summary(&text, options)["messages"].clone();
    assert_eq!(messages("--set bidding.start=20s"), messages(""));
    assert_ne!(messages("--set bidding.auction=english"), messages(""));
}

#[test]
fn the_latency_of_a_link_also_counts_in_a_live_run() {
    let text = format!("{ROW}network: {{links: [{{from: A, to: B, latency: 200ms}}]}}");
    assert!(summary(&text, "--runtime live")["converged_at_ms"].as_f64().unwrap() >= 200.0);
}

/// Two linked masts, and a car that is in range of the first one after 20 s.
const MASTS: &str = "version: 1
name: masts
container: {nodes: {west: {x: 0, y: 0, cpu: 2}, east: {x: 500, y: 0, cpu: 2}}, edges: [[west, east]]}
resources: {cpu: {}}
entities: {car: {way: [[0s, -500, 0], [100s, 500, 0]]}}
clusters: {leaders: all, range: 300 m}
workload: {jobs: {x: {demand: {cpu: 1}}}, arrivals: {interval: 100s}, until: {jobs: 1}}
";

#[test]
fn a_job_that_runs_from_the_start_needs_no_entity() {
    let text = MASTS.replace("{x: {demand: {cpu: 1}}}", "{x: {demand: {cpu: 1}, running: [east]}}");
    let place = Place::with(&[("it.yaml", &text)]);
    place.run("run --no-charts --strategy central it.yaml");
    let jobs = fs::read_to_string(place.path("output/masts/seed0-central-virtual/jobs.csv")).unwrap();
    assert!(jobs.contains(",0,0,,running,east,"), "{jobs}");
}

#[test]
fn jobs_without_an_entity_are_counted_up_to_the_time_limit() {
    let late = "entities: {late: {way: [[600s, 0, 0], [700s, 10, 0]]}, ";
    let text =
        MASTS.replace("entities: {", late).replace("[100s, 500", "[90s, 500").replace("jobs: 1", "jobs: 9");
    let notices = summary(&text, "--set run.until.time=450s")["notices"].to_string();
    assert!(notices.contains("4 jobs never arrived"), "{notices}");
}

#[test]
fn a_job_that_follows_and_has_to_start_again_is_reported() {
    let text = MASTS.replace("range: 300 m", "jobs: follow")
        + "events: [{at: 20s, crash: west, lasts: 1s}, {at: 30s, crash: east, lasts: 1s}]";
    let notices = summary(&text, "--strategy central")["notices"].to_string();
    assert!(notices.contains("had to start again"), "{notices}");
}

/// Two frameworks with one job each.
const QUEUES: &str = "version: 1
name: queues
container: {nodes: {q: {cpu: 0}, w: {cpu: 1}}, edges: [[q, w]]}
resources: {cpu: {}}
frameworks:
  a: {entry: q, host: {cpu: 1}, workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 3d}}, arrivals: {interval: 1s}, until: {jobs: 1}}}
  b: {entry: q, host: {cpu: 1}, workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 1min}}, arrivals: {interval: 1s}, until: {jobs: 1}}}
bidding: {strategy: central}
";

#[test]
fn a_framework_waits_for_a_job_that_runs_again_and_for_a_host_that_starts() {
    for (events, options) in
        [("events: [{at: 2d, crash: w, lasts: 1s}]", ""), ("", "--set frameworks.a.startup=25h")]
    {
        let notices = summary(&format!("{QUEUES}{events}"), options)["notices"].to_string();
        assert!(!notices.contains("for ever"), "{events}{options}: {notices}");
    }
}

#[test]
fn the_best_random_bid_for_a_host_is_that_of_the_node_that_got_it() {
    let nodes =
        "container: {pools: {node: {count: 6, cpu: 1}}, generate: {topology: complete}}\ncredits: random";
    let text = QUEUES.replace("container: {nodes: {q: {cpu: 0}, w: {cpu: 1}}, edges: [[q, w]]}", nodes);
    let text = text.replace("entry: q", "idle: 1s").replace("3d", "1s").replace("1min", "1s");
    let text = text.replacen("1s}, until: {jobs: 1}", "100s}, until: {jobs: 4}", 1);
    let place = Place::with(&[("it.yaml", &text)]);
    place.run("run --no-charts --strategy contract_net it.yaml");
    let hosts =
        place.run("explain --format json output/queues/seed0-contract_net-virtual 2 3 4").json_lines();
    assert!(
        hosts.len() == 3 && hosts.iter().all(|host| host["node"] == host["bids"][0]["node"]),
        "{hosts:?}"
    );
}

#[test]
fn a_way_without_a_step_to_its_goal_is_not_complete_and_no_way_is_explained_as_a_stitching() {
    assert_eq!(summary(ROW, "--strategy q_routing")["complete"], false);
    let place = Place::with(&[("it.yaml", ROW)]);
    place.run("run --no-charts --strategy q_routing it.yaml");
    assert!(place.run("explain output/row/seed0-q_routing-virtual").error.contains("finds a way"));
}

#[test]
fn other_components_neither_take_a_request_node_from_its_holder_nor_make_equal_outcomes_differ() {
    let place = Place::with(&[("it.yaml", &ROW.replace("[A, B], ", ""))]);
    place.run("run --no-charts it.yaml");
    let told = place.run("explain output/row/seed0-coalition-virtual").output;
    assert!(told.contains("held by A") && !told.contains("then B"), "{told}");
    let study =
        place.run("compare --no-charts --format json --with coalition,exact --seeds 1 it.yaml").json_lines();
    let runs = fs::read_to_string(place.path(study[0]["output"].as_str().unwrap()).join("runs.csv")).unwrap();
    let rows: Vec<Vec<&str>> = runs.lines().map(|row| row.split(',').collect()).collect();
    let outcome = rows[0].iter().position(|name| *name == "outcome").unwrap();
    assert_eq!(rows[1][outcome], rows[2][outcome]);
}

#[test]
fn a_small_population_evolves() {
    let text = "version: 1
name: small
container: {nodes: {A: {type: a}, B: {type: a}, C: {type: a}}, edges: [[A, B], [B, C]]}
request: {nodes: {x: {type: t, replicas: 3}}}
mapping: {t: a}
conditions: [{same: {nodes: [x]}}]
";
    let with = "evolutionary:population=4:max_steps=0,evolutionary:population=4:max_steps=1000";
    let ended = Place::with(&[("it.yaml", text)])
        .run(&format!("compare --no-charts --format json --with {with} it.yaml"));
    let valid = |variant: usize| {
        ended.json_lines()[0]["study"]["variants"][variant]["metrics"]["valid"]["mean"].as_f64()
    };
    assert!(valid(1) > valid(0), "{ended:?}");
}

#[test]
fn in_a_check_a_dutch_clock_reaches_every_bid() {
    let text = format!("{ROW}bidding: {{start: 1s, auction: {{dutch: {{duration: 800ms}}}}}}");
    let place = Place::with(&[("it.yaml", &text)]);
    for strategy in ["coalition", "cbba", "classic", "classic_sync"] {
        let ended = place.run(&format!("check it.yaml --random 20 --strategy {strategy}"));
        assert!(ended.output.contains("x → A") && !ended.output.contains("nothing stitched"), "{ended:?}");
    }
}

#[test]
fn jobs_that_follow_entities_cannot_promise_to_run_once() {
    let moving = "entities: {car: {way: [[0s, 0, 0], [9s, 1, 0]]}}\nclusters: {jobs: follow}";
    let ended = Place::with(&[("it.yaml", &format!("{BURST}{moving}"))]).run("validate it.yaml");
    assert!(ended.code == Some(2) && ended.output.contains("but `k` is `at_most_once`"), "{ended:?}");
}

#[test]
fn a_run_lasts_until_a_framework_gives_up_whoever_places_its_hosts() {
    let end = |strategy| summary(STUCK, &format!("--strategy {strategy}"))["ended_at_ms"].as_f64().unwrap();
    assert!(end("central") >= 86_400e3 && (end("central") - end("contract_net")).abs() < 1e3);
}

#[test]
fn options_for_events_are_refused_where_there_are_none() {
    let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/taxi-day.yaml");
    let refused = Place::with(&[]).run(&format!("run {scenario} --events csv"));
    assert!(refused.code == Some(2) && refused.error.contains("have no events"), "{refused:?}");
}

#[test]
fn a_copy_that_takes_over_from_another_is_no_outage() {
    let text = "version: 1\nname: cut\ncontainer: {pools: {a: {count: 4, zone: a, cpu: 4}, b: {count: 4, zone: b, cpu: 4}}, generate: {topology: complete}}\n\
        resources: {cpu: {}}\ncredits: spread\nworkload: {order: listed, jobs: {web: {demand: {cpu: 1}, replicas: 14}}}\n\
        events: [{at: 20s, crash: a-2}, {at: 100s, partition: {zone: b}, lasts: 60s}]\n";
    let found = &summary(text, "--strategy contract_net")["disturbed"];
    assert!(
        found["doubled"].as_u64() > Some(2) && found["median_outage_ms"].as_f64() > Some(10e3),
        "{found}"
    );
}

#[test]
fn explain_knows_what_jobs_count_as_whom_they_preempt_and_which_never_needed_a_bid() {
    let explain = |jobs: &str, rest: &str, job: &str| {
        Place::with(&[("it.yaml", &two_nodes(jobs, rest))]).run(&format!("explain it.yaml {job}")).output
    };
    let jobs = "first: {demand: {cpu: 0.1}, counts_as: {cpu: 3}}, second: {demand: {cpu: 1}}, third: {demand: {cpu: 1}}";
    let told = explain(jobs, "credits: least_allocated", "third");
    assert!(told.contains("2 nodes bid") && !told.contains("other room"), "{told}");
    let jobs = "low: {demand: {cpu: 4}, replicas: 2, running: [a, b]}, high: {demand: {cpu: 4}, priority: 1}";
    let told = explain(jobs, "", "0 1 2");
    assert!(told.contains("It preempted job") && told.contains("ran there from the start"), "{told}");
}

#[test]
fn the_reward_is_the_resource_that_jobs_hold_longest() {
    let jobs = "short: {demand: {gpu: 2}, lifetime: 1ms}, long: {demand: {cpu: 4}, lifetime: 100s}";
    let text = format!(
        "version: 1\nname: it\ncontainer: {{nodes: {{a: {{cpu: 8, gpu: 2}}}}}}\nresources: {{cpu: {{}}, gpu: {{}}}}\n\
        workload: {{jobs: {{{jobs}}}, arrivals: {{rate: 1}}, until: {{jobs: 50}}}}\n"
    );
    let told = Place::with(&[("it.yaml", &text)]).run("learn it.yaml --episodes 4 -o table.json");
    assert!(told.output.contains("cpu allocated"), "{told:?}");
}

#[test]
fn a_comparison_says_if_central_keeps_the_node_that_the_scenario_gives_it() {
    let text = two_nodes("web: {demand: {cpu: 1}}", "bidding: {strategy: {central: {at: a}}}");
    let says =
        |with| compared(&text, &format!("--seeds 1 --with {with},contract_net")).contains("keeps the `at`");
    assert_eq!(["central", "central:at=a"].map(says), [true, false]);
}

#[test]
fn a_run_does_not_wait_for_a_framework_that_is_done_to_give_up() {
    let text = STUCK.replace("pid: {interval: 10s, windup: always}", "backlog: {maximum: 3}");
    let text = text.replace("10min", "30s").replace("jobs: 12", "jobs: 2");
    let end = |strategy| summary(&text, &format!("--strategy {strategy}"))["ended_at_ms"].as_f64().unwrap();
    assert!((end("central") - end("contract_net")).abs() < 10e3);
}

#[test]
fn a_conflict_with_a_spread_is_one_by_itself() {
    let text = "version: 1\nname: it\nrequest: {nodes: {w: {type: s, replicas: 3}}}\nmapping: {s: h}\ncapacity: {attribute: slots}\n\
        container: {nodes: {A: {type: h, zone: a, disk: ssd}, B: {type: h, zone: b, disk: ssd, slots: 0}, C: {type: h, zone: b, disk: hdd}}, \
        edges: [[A, B], [A, C]]}\nconditions: [{spread: {nodes: [w], attribute: zone, skew: 1}}, {eq: {node: w, attribute: disk, value: ssd}}]";
    // If any of them may be on C, zone b has room.
    assert_eq!(compared(text, "--seeds 1 --with exact").matches("disk eq ssd for w-").count(), 3);
}

#[test]
fn the_conflict_of_a_thousand_copies_names_one_of_them() {
    let text = "version: 1\nname: it\ncontainer: {nodes: {A: {type: h, rank: 0}}}\nrequest: {nodes: {w: {type: s, replicas: 1000}}}\n\
        mapping: {s: h}\nconditions: [{gte: {node: w, attribute: rank, value: 1}}]";
    assert!(compared(text, "--seeds 1 --with greedy").contains("no stitching can meet: rank gte 1 for w-1 "));
}

#[test]
fn one_seed_tests_nothing_and_the_values_of_a_seed_that_varies_are_no_sample() {
    let text = "version: 1\nname: it\ncontainer: {pools: {n: {count: 4, cpu: 8}}, generate: {topology: ring}}\nresources: {cpu: {}}\n\
        workload: {jobs: {small: {demand: {cpu: 1}}, large: {demand: {cpu: 6}}}, arrivals: {rate: 1}, lifetime: {exponential: {mean: 9s}}, until: {jobs: 50}}";
    let compare = |other| {
        compared(text, &format!("--with central --seeds 1 --vary credits=best_fit,spread --vary {other}"))
    };
    let single = compare("workload.arrivals.rate=1,1000");
    assert!(single.contains("too few to test") && !single.contains("no difference shown"), "{single}");
    let sample = compare("workload.seed=1,2,3");
    assert!(sample.contains("hold for these values of it only"), "{sample}");
}

#[test]
fn a_request_that_runs_out_of_messages_says_that_later_events_count() {
    let found = summary_of_changing("", "--set run.until.messages=1");
    assert!(found["notices"].to_string().contains("even if the run did not get to them"), "{found}");
}

#[test]
fn nothing_is_added_to_a_time_limit_that_jobs_do_not_have() {
    let place = Place::with(&[("it.yaml", &two_nodes("j: {demand: {cpu: 1}}", ""))]);
    assert_eq!(place.run("run it.yaml --set run.until.time=+10min").code, Some(2));
}

#[test]
fn every_host_that_starts_has_arrived_in_the_table_of_events() {
    let place = Place::with(&[("it.yaml", QUEUES)]);
    assert_eq!(place.run("run --no-charts --events csv --strategy contract_net it.yaml").code, Some(0));
    let folder = fs::read_dir(place.path("output")).unwrap().next().unwrap().unwrap().path();
    let events = fs::read_to_string(folder.join("seed0-contract_net-virtual/events.csv")).unwrap();
    assert!((1..=events.matches("job_arrived").count()).contains(&events.matches("job_started").count()));
}

#[test]
fn a_formula_reads_true_as_one_and_tells_of_text() {
    let nodes = "A: {type: a, ssd: false}, B: {type: a, ssd: true}, C: {type: a, ssd: fast}";
    let text = format!(
        "version: 1\nname: it\ncontainer: {{nodes: {{{nodes}}}, edges: [[A, B], [B, C]]}}
request: {{nodes: {{x: {{type: a}}}}}}\nmapping: {{a: a}}\ncredits: 1 + 10 * ssd"
    );
    let summary = summary(&text, "");
    assert_eq!((&summary["stitching"]["x"], &summary["welfare"]), (&"B".into(), &11.0.into()));
    assert!(summary["notices"].to_string().contains("`ssd` of the node `C` is the text `fast`"), "{summary}");
}

#[test]
fn a_live_run_of_frameworks_ends_when_its_work_is_done() {
    let text = "\
version: 1
name: it
container: {nodes: {A: {cpu: 2}, B: {cpu: 2}}, edges: [[A, B]]}
resources: {cpu: {}}
frameworks:
  batch:
    workload: {jobs: {w: {demand: {cpu: 1}, lifetime: 100ms}}, until: {jobs: 3}}
    host: {cpu: 1}
    control: greedy
bidding: {strategy: {contract_net: {reach: all}}}
";
    // It once waited for a day.
    let place = Place::with(&[("it.yaml", text)]);
    place
        .huddle("run --no-charts --runtime live it.yaml")
        .timeout(std::time::Duration::from_secs(60))
        .assert()
        .success();
}

#[test]
fn contenders_with_long_names_get_letters_in_the_chart() {
    let names = [1, 2].map(|boost| format!("classic:bid_boost={boost}:assigned_boost=1"));
    let place = Place::with(&[("it.yaml", TWO_GROUPS)]);
    let ended =
        place.run(&format!("compare --format json --seeds 1 --with {},coalition it.yaml", names.join(",")));
    let folder = ended.json_lines()[0]["output"].as_str().unwrap().to_owned();
    let chart = fs::read_to_string(place.path(&folder).join("study.svg")).unwrap();
    assert!(chart.contains(&format!("B is {}.", names[1])) && !chart.contains('…'), "{chart}");
}

#[test]
fn a_term_goes_on_if_an_entity_hears_its_leader_through_another_one() {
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
    let terms = fs::read_to_string(place.path("output/it/seed0-central-virtual/terms.csv")).unwrap();
    assert!(terms.contains("leaving,mast,0.0,60000.0"), "{terms}");
}

#[test]
fn a_change_of_leader_at_the_end_of_a_way_is_no_hand_off() {
    let text =
        "{version: 1, name: it, container: {nodes: {a: {x: 0, y: 0}, b: {x: 500, y: 0}}, edges: [[a, b]]},
        entities: {car: {way: [[0s, 0, 0], [40s, 100, 0]]}}, clusters: {leaders: all, time_to_trigger: 5s},
        events: [{at: 30s, crash: a, lasts: 5s}]}";
    let ended = Place::with(&[("it.yaml", text)]).run("run --no-charts it.yaml");
    assert!(ended.output.contains("car obeys b after a from 30.2 s on"), "{ended:?}");
}

#[test]
fn a_validator_counts_the_edges_of_a_type_that_an_event_sets() {
    let text = "{version: 1, name: it, container: {nodes: {a: {type: x}, b: {type: x}}, edges: [[a, b]]},
        request: {nodes: {r: {type: t}}}, mapping: {t: y}, validate: {max_incoming_edges: {y: 1}},
        events: [{at: 1s, attributes: {node: b, values: {type: y}}}],
        expect: {stitching: {r: b}, validators: {max_incoming_edges.y: false}}}";
    let ended = Place::with(&[("it.yaml", text)]).run("test it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_verdict_that_such_a_run_never_has_is_refused() {
    for (text, verdict) in [(APART, "completed"), (STUCK, "converged")] {
        let place = Place::with(&[("it.yaml", &format!("{text}expect: {{verdict: {verdict}}}\n"))]);
        let ended = place.run("validate it.yaml");
        assert!(ended.code == Some(2) && format!("{ended:?}").contains("never has the verdict"), "{ended:?}");
    }
}

#[test]
fn the_timeline_of_a_live_run_has_the_last_change_when_it_happened() {
    let text = "{version: 1, name: it, container: {nodes: {A: {type: s}, B: {type: s}, C: {type: s}}, edges: [[A, B], [B, C]]},
        request: {nodes: {x: {type: t}}}, mapping: {t: s}, network: {latency: 5ms}, events: [{at: 200ms, crash: A}]}";
    let place = Place::with(&[("it.yaml", text)]);
    let ended = place.run("run --no-charts --runtime live --format json it.yaml");
    let converged = ended.json_lines()[0]["converged_at_ms"].as_f64().expect("it converges");
    let timeline = fs::read_to_string(place.path("output/it/seed0-coalition-live/timeline.csv")).unwrap();
    let rows = timeline.lines().skip(1).map(|row| Vec::from_iter(row.split(',').take(2)));
    let mut until_then = rows.filter(|row| row[0].parse::<f64>().unwrap() <= converged + 100.0);
    assert_eq!(until_then.by_ref().last().unwrap()[1], "1", "{converged}: {timeline}");
}

#[test]
fn busy_nodes_are_not_taken_for_dead_after_a_crash() {
    let text =
        "{version: 1, name: it, request: {nodes: {x: {type: t, replicas: 3}}}, mapping: {t: a}, capacity: 1,
        container: {generate: {topology: barabasi_albert, nodes: 300, m: 2}, seed: 1,
            attributes: {type: {constant: a}, rank: {uniform_int: [0, 10000]}}},
        conditions: [{gte: {node: x, attribute: rank, value: 0}}],
        network: {latency: 5ms, processing: 5ms}, events: [{at: 30s, crash: n20}]}";
    let converged = summary(text, "--set run.until.time=1h")["converged_at_ms"].as_f64().unwrap();
    assert!(converged < 60e3, "{converged}");
}

#[test]
fn all_nodes_learn_which_places_count_for_spread() {
    let text = "{version: 1, name: it, request: {nodes: {web: {type: t, replicas: 3}}}, mapping: {t: s},
        container: {nodes: {A: {type: s, zone: a, up: 1}, B: {type: s, zone: b, up: 0}}, edges: [[A, B]]},
        conditions: [{eq: {node: web, attribute: up, value: 1}}, {spread: {nodes: [web], attribute: zone, skew: 1}}],
        events: [{at: 1s, crash: B}, {at: 2s, attributes: {node: B, values: {up: 1}}}]}";
    assert_eq!(summary(text, "")["valid"], true);
}

/// Large jobs wait for a node that small ones keep busy.
const QUEUE: &str = "{version: 1, name: it, resources: {cpu: {}},
    container: {pools: {m: {count: 6, cpu: 8}}, generate: {topology: ring}},
    workload: {jobs: {small: {demand: {cpu: 1}}, big: {demand: {cpu: 6}}}, arrivals: {rate: 2}, lifetime: 10s, until: {jobs: 60}, when_full: wait}}";

/// What `compare` prints about [`QUEUE`], in one line.
fn comparison(options: &str) -> String {
    let ended =
        Place::with(&[("it.yaml", QUEUE)]).run(&format!("compare it.yaml --seeds 5 --no-charts {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    Vec::from_iter(ended.output.split_whitespace()).join(" ")
}

#[test]
fn a_run_without_an_outage_is_compared_with_one_that_has_some() {
    let output = comparison(r#"--with contract_net --vary events=[],[{"at":"20s","crash":"m-0"}]"#);
    assert!(output.contains("longest outage +") || output.contains("longest outage so far +"), "{output}");
}

#[test]
fn a_comparison_says_what_its_figures_are_about() {
    let output = comparison("--with central,contract_net --vary credits=best_fit,spread");
    assert!(output.contains("on average over credits") && output.contains("keeps jobs in line"), "{output}");
    let output = comparison("--with contract_net:reach=1,contract_net:reach=3 --set run.until.messages=100");
    assert!(output.contains("at least one of the two stopped"), "{output}");
    assert!(output.contains("(first seen with contract_net:reach=1, seed 0)"), "{output}");
}

#[test]
fn a_job_runs_twice_if_its_second_copy_starts_as_the_run_ends() {
    let text = "{version: 1, name: it, resources: {cpu: {}}, container: {nodes: {a: {cpu: 4}, b: {cpu: 4}}, edges: [[a, b]]},
        workload: {jobs: {web: {demand: {cpu: 4}, running: [b]}}, order: listed}, events: [{at: 1s, partition: [b]}]}";
    assert_eq!(summary(text, "--set bidding.strategy.central.at=a")["disturbed"]["doubled"], 1);
}
