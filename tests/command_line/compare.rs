//! `huddle compare`: its screen, its files, what it refuses.

use std::fs;

use crate::place::{APART, Place, ROW, TWO_GROUPS, files_below};
use crate::placement::two_nodes;

fn shipped(name: &str) -> String {
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("scenarios")
        .join(name);
    std::fs::read_to_string(file).expect("the scenario is shipped")
}

#[test]
fn on_never_settles_classic_never_converges_and_coalition_always_does_to_the_optimum() {
    let place = Place::with(&[("never-settles.yaml", &shipped("never-settles.yaml"))]);
    let ended = place.run("compare --format json --no-charts --seeds 5 never-settles.yaml");
    assert_eq!(
        (ended.code, ended.error.as_str()),
        (Some(0), ""),
        "what a scenario expects is not judged"
    );
    let told = &ended.json_lines()[0]["study"];
    assert_eq!(
        told["optimum"],
        serde_json::json!({"stitched": 2, "welfare": 13.0, "proven": true})
    );
    let share =
        |variant: usize, key: &str| told["variants"][variant]["metrics"][key]["mean"].as_f64();
    assert_eq!(
        [
            share(0, "converged"),
            share(0, "valid"),
            share(0, "optimal")
        ],
        [Some(1.0); 3]
    );
    assert_eq!(
        [
            share(1, "converged"),
            share(1, "valid"),
            share(1, "optimal")
        ],
        [Some(0.0); 3]
    );
    assert_eq!(
        told["variants"][1]["verdicts"],
        serde_json::json!({"oscillating": 5})
    );
    assert_eq!(
        [share(3, "converged"), share(3, "optimal")],
        [None, Some(1.0)]
    );
}

#[test]
fn the_json_of_a_comparison_as_expected_and_equal_to_its_file() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let line = &place
        .run("compare --format json --no-charts --with coalition,greedy --seeds 4 two.yaml")
        .json_lines()[0];
    let mut told = line["study"].clone();
    let folder = place.path(line["output"].as_str().unwrap());
    let file = std::fs::read_to_string(folder.join("study.json")).unwrap();
    assert_eq!(
        told,
        serde_json::from_str::<serde_json::Value>(&file).unwrap()
    );
    told.as_object_mut().unwrap().remove("measured");
    insta::assert_snapshot!(serde_json::to_string_pretty(&told).unwrap());
}

#[test]
fn files_do_not_depend_on_the_number_of_jobs_except_for_measurements() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    for jobs in [1, 2, 7] {
        let ended = place.run(&format!(
            "compare --parallel-runs {jobs} --seeds 12 --output out{jobs} two.yaml"
        ));
        assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""));
    }
    let files = files_below(&place.path("out1"));
    let names: Vec<_> = files
        .iter()
        .filter_map(|file| file.file_name()?.to_str())
        .collect();
    let expected = [
        ".lock",
        "ecdf.png",
        "ecdf.svg",
        "recipe.json",
        "report.html",
        "runs.csv",
        "runs.parquet",
        "study.json",
        "study.png",
        "study.svg",
        "variants.csv",
    ];
    assert_eq!(names, expected);
    for file in &files {
        let read = |jobs: u32| {
            let bytes = std::fs::read(place.path(&format!("out{jobs}")).join(file)).unwrap();
            if !file.ends_with("study.json") {
                return bytes;
            }
            let mut json: serde_json::Value = serde_json::from_slice(&bytes).unwrap();
            json["measured"] = serde_json::Value::Null;
            json.to_string().into_bytes()
        };
        assert!(
            read(1) == read(2) && read(1) == read(7),
            "{}",
            file.display()
        );
    }
}

#[test]
fn the_screen_of_five_contenders_fits_80_columns() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended = place.run_at_default_width(
        "compare --no-charts --with coalition,classic,cbba,exact,evolutionary two.yaml",
    );
    for line in ended
        .output
        .lines()
        .filter(|line| !line.contains("output/"))
    {
        assert!(line.chars().count() <= 80, "{line}");
    }
    assert!(
        ended
            .output
            .contains("\noptimum 5 with 2 request nodes stitched\n"),
        "{}",
        ended.output
    );
    assert!(ended.output.contains("100%"), "{}", ended.output);
}

#[test]
fn unknown_and_repeated_contenders_are_refused_with_a_suggestion() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("same.yaml", TWO_GROUPS)]);
    let unknown = place.run("compare --with coalitoin two.yaml");
    assert_eq!((unknown.code, unknown.output.as_str()), (Some(2), ""));
    assert!(
        unknown.error.contains("did you mean `coalition`?")
            && unknown.error.contains("`exhaustive`"),
        "{unknown:?}"
    );
    for (arguments, hint) in [
        ("compare --with greedy,exact,greedy two.yaml", "twice"),
        ("compare --exact-limit 60 two.yaml", "unit"),
        ("compare --seeds 0 two.yaml", "--seeds"),
        (
            "compare --seed 18446744073709551615 two.yaml",
            "largest seed",
        ),
        ("compare two.yaml same.yaml", "same folder"),
    ] {
        let ended = place.run(arguments);
        assert_eq!(
            (ended.code, ended.output.as_str()),
            (Some(2), ""),
            "{arguments}: {ended:?}"
        );
        assert!(ended.error.contains(hint), "{arguments}: {ended:?}");
    }
    assert!(!place.path("output").exists());
}

#[test]
fn the_optimum_of_a_run_that_loses_a_node_does_without_that_node() {
    let crash = format!("{TWO_GROUPS}events: [{{at: 1s, crash: X}}]\n");
    let place = Place::with(&[("crash.yaml", &crash), ("two.yaml", TWO_GROUPS)]);
    let ended =
        place.run("compare --format json --no-charts --seeds 2 --with coalition,exact crash.yaml");
    let told = &ended.json_lines()[0]["study"];
    let [own, exact] = [0, 1].map(|variant| &told["variants"][variant]["metrics"]);
    assert_eq!(
        (&own["optimal"]["mean"], &own["welfare"]["mean"]),
        (&serde_json::json!(1.0), &exact["welfare"]["mean"])
    );
    let whole = place.run("compare --format json --no-charts --seeds 2 --with exact two.yaml");
    let whole = &whole.json_lines()[0]["study"]["variants"][0]["metrics"]["welfare"]["mean"];
    assert!(
        whole.as_f64() > exact["welfare"]["mean"].as_f64(),
        "the lost node was worth something: {whole}, {exact}"
    );
}

#[test]
fn an_infeasible_request_is_explained_by_its_smallest_conflict() {
    let place = Place::with(&[
        ("infeasible.yaml", &shipped("conditions/infeasible.yaml")),
        ("two.yaml", TWO_GROUPS),
    ]);
    let options = "--no-charts --seeds 1 --with coalition,exact";
    let ended = place.run(&format!("compare --format json {options} infeasible.yaml"));
    let expected = serde_json::json!({
        "demands": [
            "antenna exists for sensor", "gpu exists for filter", "same over sensor, filter"
        ],
        "minimal": true,
        "smallest": true,
        "at_least": 3,
    });
    assert_eq!(ended.json_lines()[0]["study"]["conflict"], expected);
    let ended = place.run(&format!("compare {options} infeasible.yaml"));
    let sentence =
        "\nno stitching can meet all of: antenna exists for sensor; gpu exists for filter; ";
    assert!(ended.output.contains(sentence), "{}", ended.output);
    assert!(
        ended
            .output
            .lines()
            .take(6)
            .all(|line| line.chars().count() <= 100),
        "{}",
        ended.output
    );
    let ended = place.run(&format!("compare --format json {options} two.yaml"));
    assert_eq!(
        ended.json_lines()[0]["study"]["conflict"],
        serde_json::Value::Null
    );
}

#[test]
fn two_settings_of_one_strategy_or_solver_can_be_compared() {
    let place = Place::with(&[(
        "two.yaml",
        &format!("{TWO_GROUPS}solvers: {{repair: {{max_steps: 0}}}}\n"),
    )]);
    let with = "coalition,coalition:gossip_interval=50ms,repair,repair:max_steps=500:noise=0.2";
    let line = &place
        .run(&format!(
            "compare --format json --no-charts --seeds 8 --with {with} two.yaml"
        ))
        .json_lines()[0];
    let told = line["study"]["variants"].as_array().unwrap();
    let names: Vec<&str> = told
        .iter()
        .map(|variant| variant["name"].as_str().unwrap())
        .collect();
    assert_eq!(names.join(","), with);
    let median = |variant: usize| {
        told[variant]["metrics"]["converged_at_ms"]["median"]
            .as_f64()
            .unwrap()
    };
    assert!(
        median(1) > median(0),
        "a longer gossip interval takes longer: {} and {}",
        median(1),
        median(0)
    );
    let valid = |variant: usize| told[variant]["metrics"]["valid"]["mean"].as_f64().unwrap();
    assert!(
        valid(2) < valid(3),
        "no repair at all, as the scenario says, leaves more broken: {told:?}"
    );
    let table = std::fs::read_to_string(
        place
            .path(line["output"].as_str().unwrap())
            .join("runs.csv"),
    )
    .unwrap();
    assert_eq!(
        table.matches(",repair:max_steps=500:noise=0.2,").count(),
        8,
        "{table}"
    );
}

#[test]
fn wrong_settings_are_refused_with_their_range_or_similar_names() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    for (with, hints) in [
        (
            "evolutionary:mutation=1.5",
            [
                "expected a number from 0 to 1",
                "solvers.evolutionary.mutation",
            ],
        ),
        (
            "evolutionary:populaton=50",
            [
                "did you mean `population`?",
                "expected one of `population`, `cutoff`",
            ],
        ),
        (
            "classic:gossip_intervall=5ms",
            ["did you mean `gossip_interval`?", "`assigned_boost`"],
        ),
        ("repair:noise", ["write KEY=VALUE", "repair:max_steps=1000"]),
        (
            "greedy:steps=1",
            [
                "the solver `greedy` has no parameter `steps`",
                "takes no parameters",
            ],
        ),
        (
            "repair:noise=0.1,repair:noise=0.1",
            ["`repair:noise=0.1` is listed twice", "--with"],
        ),
    ] {
        let ended = place.run(&format!("compare --with {with} two.yaml"));
        assert_eq!(
            (ended.code, ended.output.as_str()),
            (Some(2), ""),
            "{with}: {ended:?}"
        );
        assert!(
            hints.iter().all(|hint| ended.error.contains(hint)),
            "{with}: {}",
            ended.error
        );
    }
    assert!(!place.path("output").exists());
    let wrong = format!("{TWO_GROUPS}solvers: {{evolutionry: {{}}, repair: {{noise: 2}}}}\n");
    let place = Place::with(&[("wrong.yaml", &wrong)]);
    let ended = place.run("validate wrong.yaml");
    assert_eq!(ended.code, Some(2));
    for hint in [
        "did you mean `evolutionary`?",
        "solvers.repair.noise",
        "from 0 to 1",
        "wrong.yaml:",
    ] {
        assert!(ended.output.contains(hint), "{}", ended.output);
    }
}

const DRAWN: &str = "\
version: 1
name: drawn
container:
  generate: {topology: erdos_renyi, nodes: 12, probability: 0.3, connected: true}
  attributes: {type: {choice: [a, b]}, worth: {uniform: [1, 9]}}
request: {nodes: {x: {type: a}, y: {type: b}, z: {type: b}}}
mapping: {a: a, b: b}
credits: worth
capacity: 1
";

#[test]
fn contenders_are_compared_on_many_problems_and_the_screen_answers_in_a_sentence() {
    let place = Place::with(&[("drawn.yaml", DRAWN), ("two.yaml", TWO_GROUPS)]);
    let ended = place
        .run("compare --format json --no-charts --problems 12 --with coalition,random drawn.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let told = &ended.json_lines()[0]["study"];
    assert_eq!(
        (&told["problems"], &told["contrasts"][0]["pairs"]),
        (&12.into(), &12.into())
    );
    assert_eq!(told["variants"][0]["metrics"]["optimal"]["mean"], 1.0);
    let screen = place
        .run("compare --no-charts --problems 12 --with coalition,random drawn.yaml")
        .output;
    assert!(
        screen.contains("random instead of coalition: ")
            && screen.replace("\n ", "").contains("of the optimum −"),
        "{screen}"
    );
    assert!(screen.contains("over problems of this kind"), "{screen}");
    let both = place.run(
        "compare --format json --no-charts --problems 1 --with coalition,greedy drawn.yaml \
         two.yaml",
    );
    assert_eq!(both.json_lines()[0]["study"]["problems"], 2);
    let fixed = place.run("compare --problems 5 two.yaml");
    assert!(
        fixed.code == Some(2) && fixed.error.contains("or `request` is random"),
        "{fixed:?}"
    );
}

/// Two nodes that are full, so that a job never runs again if its node crashes.
const FULL: &str = "version: 1\nname: full\ncontainer: {nodes: {A: {cpu: 2}, B: {cpu: 2}}, edges: \
                    [[A, B]]}\nresources: {cpu: {}}
workload: {order: listed, jobs: {web: {replicas: 2, demand: {cpu: 2}}}}\nevents: [{at: 10s, crash: \
                    A}]\n";

#[test]
fn without_faults_no_interrupted_job_waits() {
    let place = Place::with(&[("full.yaml", FULL)]);
    let ended = place.run(r#"compare --format json --no-charts --seeds 2 --vary events=[],[{"at":"10s","crash":"A"}] full.yaml"#);
    let variants = &ended.json_lines()[0]["study"]["variants"];
    assert_eq!(
        [0, 1].map(|it| variants[it]["metrics"]["disturbed.waiting"]["mean"].as_f64()),
        [Some(0.0), Some(1.0)]
    );
}

#[test]
fn a_field_cannot_be_set_and_vary() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended =
        place.run("compare --vary network.latency=1ms,2ms --set network.latency=7ms two.yaml");
    assert!(
        ended.code == Some(2) && ended.error.contains("is set, but it also varies"),
        "{ended:?}"
    );
}

#[test]
fn an_outage_that_never_ends_is_within_no_bounds() {
    for key in ["median_outage_ms", "longest_outage_ms"] {
        let text = format!("{FULL}expect: {{disturbed: {{{key}: {{at_most: 1}}}}}}\n");
        assert_eq!(
            Place::with(&[("full.yaml", &text)])
                .run("test full.yaml")
                .code,
            Some(1),
            "{key}"
        );
    }
}

#[test]
fn times_of_a_scheduler_are_refused_unless_it_runs_on_a_node() {
    let place = Place::with(&[(
        "full.yaml",
        &format!("{FULL}bidding: {{strategy: {{central: {{heartbeat: 5}}}}}}\n"),
    )]);
    let ended = place.run("run full.yaml");
    assert!(
        ended.code == Some(2) && ended.error.contains("`heartbeat` needs `at`"),
        "{ended:?}"
    );
}

#[test]
fn a_comparison_refuses_a_strategy_that_cannot_run_the_events() {
    let place = Place::with(&[(
        "two.yaml",
        &format!("{TWO_GROUPS}events: [{{at: 5ms, crash: B}}]\n"),
    )]);
    let ended = place.run("compare --with coalition,contract_net two.yaml");
    assert!(
        ended.code == Some(2)
            && ended
                .error
                .contains("does not support `events` with a request"),
        "{ended:?}"
    );
    assert_eq!(
        place.run("compare --no-charts --seeds 1 two.yaml").code,
        Some(0)
    );
}

#[test]
fn comparisons_of_other_runs_keep_their_own_folders() {
    let place = Place::with(&[("city.yaml", &shipped("edge-city.yaml"))]);
    let options = [
        "--seeds 1 --seed 5",
        "--seeds 1 --set run.seed=5",
        "--problems 2 --seeds 2",
        "--problems 4",
    ];
    let folder = |options| {
        let line = format!(
            "compare --format json --no-charts --exact-limit 1ms --with greedy {options} city.yaml"
        );
        place.run(&line).json_lines()[0]["output"].to_string()
    };
    let folders = options.map(folder);
    assert_eq!(
        std::collections::BTreeSet::from_iter(&folders).len(),
        options.len(),
        "{folders:?}"
    );
}

#[test]
fn a_parameter_that_varies_goes_to_the_contenders_that_have_it() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let metrics = |options: &str| {
        let ended = place.run(&format!(
            "compare --format json --no-charts --seeds 3 {options} two.yaml"
        ));
        assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""));
        let variants = ended.json_lines()[0]["study"]["variants"]
            .as_array()
            .unwrap()
            .clone();
        variants
            .iter()
            .map(|variant| variant["metrics"]["messages"].clone())
            .collect::<Vec<_>>()
    };
    let varied = metrics(
        "--set bidding.strategy=coalition --with classic,coalition --vary bidding.bid_boost=0,9",
    );
    assert_eq!(
        varied,
        metrics(
            "--with classic:bid_boost=0,classic:bid_boost=9,coalition,coalition:auction=english"
        )
    );
    let refused =
        place.run("compare --with coalition,greedy --vary bidding.bid_boost=0,9 two.yaml");
    assert_eq!(refused.code, Some(2));
    assert!(
        refused
            .error
            .contains("none of the strategies that are compared"),
        "{}",
        refused.error
    );
}

#[test]
fn a_sentence_begins_with_a_strategy_being_never_valid() {
    let place = Place::with(&[("apart.yaml", APART)]);
    let screen = place
        .run("compare --no-charts --with coalition,cbba --seeds 5 apart.yaml")
        .output;
    assert!(
        screen.contains("cbba instead of coalition: valid in 0 of 5 runs instead of 5"),
        "{screen}"
    );
    assert!(!screen.contains("of the optimum −"), "{screen}");
}

/// What `compare` says of a scenario with these options, in one line.
fn compared(scenario: &str, options: &str) -> String {
    let ended = Place::with(&[("it.yaml", scenario)])
        .run(&format!("compare --no-charts it.yaml {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended
        .output
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn differences_are_tested_wherever_some_runs_are_random() {
    let vary = "--seeds 5 --vary network.processing=0ms,1ms";
    let on_one_link = APART.replace(
        "{latency: {uniform: [1ms, 9ms]}}",
        "{links: [{from: left, to: right, latency: {uniform: [1ms, 9ms]}}]}",
    );
    assert!(compared(&on_one_link, &format!("--with coalition {vary}")).contains("paired t-test"));
    let screen = compared(APART, &format!("--with coalition,greedy {vary}"));
    // Five pairs that differ alike are too few for the sign test.
    assert!(
        screen.contains("processing 1ms instead of 0ms with coalition: no significant difference"),
        "{screen}"
    );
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
    let ended = place.run(
        "compare --no-charts --format json --with coalition --problems 1 --seeds 3 apart.yaml \
         two.yaml",
    );
    let valid = &ended.json_lines()[0]["study"]["variants"][0]["metrics"]["valid"];
    // scipy.stats.binomtest(2, 2).proportion_ci(method="wilson")
    assert!(
        (valid["low"].as_f64().unwrap() - 0.342_38).abs() < 1e-5 && valid["high"] == 1.0,
        "{valid}"
    );
}

/// The number of messages of each run of a sweep of a job on a ring, which grows with `reach`.
fn messages_by_variant(options: &str) -> Vec<String> {
    let scenario = "{version: 1, name: it, container: {generate: {topology: ring, nodes: 9}, \
                    attributes: {cpu: {constant: 1}}},
        resources: {cpu: {}}, workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 1}}, \
                    bidding: {strategy: contract_net}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    let ended = place.run(&format!("sweep it.yaml --no-charts --name it {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    column(&place, "messages")
}

/// A column of the runs of the sweep `it`.
fn column(place: &Place, name: &str) -> Vec<String> {
    let mut table = csv::Reader::from_path(place.path("output/it/sweep/runs.csv")).unwrap();
    let at = table
        .headers()
        .unwrap()
        .iter()
        .position(|header| header == name)
        .unwrap();
    table
        .records()
        .map(|row| row.unwrap()[at].to_owned())
        .collect()
}

#[test]
fn each_variant_runs_with_the_parameter_that_its_row_names() {
    let expected = messages_by_variant("--vary bidding.reach=2,3");
    assert_ne!(expected[0], expected[1]);
    assert_eq!(
        messages_by_variant("--vary contender=contract_net:reach=2..3"),
        expected
    );
    let whole = r#"--set bidding.reach=1 --vary bidding.strategy={"contract_net":{"reach":2}},{"contract_net":{"reach":3}}"#;
    assert_eq!(messages_by_variant(whole), expected);
}

#[test]
fn a_parameter_that_varies_reaches_all_contenders_that_have_it() {
    let place = Place::with(&[(
        "it.yaml",
        include_str!("../../scenarios/strategies/triangle.yaml"),
    )]);
    let messages = |vary: &str| {
        let sweep = "sweep it.yaml --no-charts --fresh --name it --set bidding.strategy=classic";
        assert_eq!(
            place
                .run(&format!(
                    "{sweep} --vary {vary} --vary bidding.bid_boost=1,5"
                ))
                .code,
            Some(0)
        );
        column(&place, "messages")
    };
    let expected = messages("bidding.strategy=classic,classic_sync");
    assert_ne!(expected[2], expected[3]);
    assert_eq!(messages("contender=classic,classic_sync"), expected);
}

#[test]
fn a_contender_brings_its_own_rule_of_payment() {
    let scenario = "{version: 1, name: it, container: {nodes: {A: {type: host}, B: {type: host}}, \
                    edges: [[A, B]]}, request: {nodes: {x: {type: lot, scores: {A: 9, B: 4}}}}, \
                    mapping: {lot: host}, bidding: {payment: first_price}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    let sweep = "sweep it.yaml --no-charts --name it --seeds 1 --vary \
                 contender=coalition,coalition:payment=vcg";
    let ended = place.run(sweep);
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let revenues = column(&place, "revenue");
    let revenues: Vec<f64> = revenues.iter().map(|it| it.parse().unwrap()).collect();
    assert_eq!(revenues, [9.0, 4.0]);

    for refused in [
        "compare it.yaml --with coalition:payment=price",
        "compare it.yaml --with coalition:payment=vcg --vary bidding.payment=none,vcg",
    ] {
        assert_eq!(place.run(refused).code, Some(2), "{refused}");
    }
}

#[test]
fn comparisons_with_other_settings_have_folders_of_their_own() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let options = [
        "network.loss=0,0.1",
        "network.duplication=0,0.1",
        "network.loss=0,0.1 --set network.latency=2ms",
    ];
    for options in options {
        let compare =
            format!("compare two.yaml --no-charts --seeds 1 --set name=it --vary {options}");
        assert_eq!(place.run(&compare).code, Some(0));
    }
    let names = fs::read_dir(place.path("output/it"))
        .unwrap()
        .map(|entry| entry.unwrap().file_name());
    assert_eq!(
        names
            .filter(|name| name.to_string_lossy().starts_with("compare"))
            .count(),
        options.len()
    );
}

#[test]
fn a_comparison_says_if_exhaustive_did_not_search_and_can_vary_the_settings_of_a_solver() {
    let scenario = "{version: 1, name: it, container: {generate: {topology: ring, nodes: 100}, \
                    attributes: {type: {constant: host}}},
        request: {nodes: {r: {type: job, replicas: 12}}}, mapping: {job: host}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    let screen = place
        .run("compare it.yaml --no-charts --seeds 1 --with exhaustive")
        .output;
    assert!(
        screen.contains("did not search") && screen.contains("more than 10^19"),
        "{screen}"
    );
    let vary = "compare it.yaml --no-charts --seeds 1 --vary solvers.evolutionary.population=2,3";
    assert_eq!(place.run(&format!("{vary} --with greedy")).code, Some(2));
    assert_eq!(
        place.run(&format!("{vary} --with evolutionary")).code,
        Some(0)
    );
}

#[test]
fn a_comparison_says_if_a_variant_only_stopped_earlier() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let screen = place
        .run("compare two.yaml --no-charts --seeds 2 --vary run.until.time=60s,1ms")
        .output;
    let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        screen.contains("in 2 of 2 runs, at least one of the two stopped at a limit"),
        "{screen}"
    );
}

#[test]
fn a_comparison_says_if_central_keeps_the_node_that_the_scenario_gives_it() {
    let text = two_nodes(
        "web: {demand: {cpu: 1}}",
        "bidding: {strategy: {central: {at: a}}}",
    );
    let says = |with| {
        compared(&text, &format!("--seeds 1 --with {with},contract_net")).contains("keeps the `at`")
    };
    assert_eq!(["central", "central:at=a"].map(says), [true, false]);
}

#[test]
fn one_seed_tests_nothing_and_the_values_of_a_seed_that_varies_are_no_sample() {
    let text = "version: 1\nname: it\ncontainer: {pools: {n: {count: 4, cpu: 8}}, generate: \
                {topology: ring}}\nresources: {cpu: {}}\nworkload: {jobs: {small: {demand: {cpu: \
                1}}, large: {demand: {cpu: 6}}}, arrivals: {rate: 1}, lifetime: {exponential: \
                {mean: 9s}}, until: {jobs: 50}}";
    let compare = |other| {
        compared(
            text,
            &format!("--with central --seeds 1 --vary credits=best_fit,spread --vary {other}"),
        )
    };
    let single = compare("workload.arrivals.rate=1,1000");
    assert!(
        single.contains("too few to test") && !single.contains("no significant difference"),
        "{single}"
    );
    let sample = compare("workload.seed=1,2,3");
    assert!(
        sample.contains("hold for these values of it only"),
        "{sample}"
    );
}

#[test]
fn contenders_with_long_names_get_letters_in_the_chart() {
    let names = [1, 2].map(|boost| format!("classic:bid_boost={boost}:assigned_boost=1"));
    let place = Place::with(&[("it.yaml", TWO_GROUPS)]);
    let ended = place.run(&format!(
        "compare --format json --seeds 1 --with {},coalition it.yaml",
        names.join(",")
    ));
    let folder = ended.json_lines()[0]["output"].as_str().unwrap().to_owned();
    let chart = fs::read_to_string(place.path(&folder).join("study.svg")).unwrap();
    assert!(
        chart.contains(&format!("B is {}.", names[1])) && !chart.contains('…'),
        "{chart}"
    );
}

/// Large jobs wait for a node that small ones keep busy.
const QUEUE: &str = "{version: 1, name: it, resources: {cpu: {}},
    container: {pools: {m: {count: 6, cpu: 8}}, generate: {topology: ring}},
    workload: {jobs: {small: {demand: {cpu: 1}}, big: {demand: {cpu: 6}}}, arrivals: {rate: 2}, \
                     lifetime: 10s, until: {jobs: 60}, when_full: wait}}";

/// What `compare` prints about [`QUEUE`], in one line.
fn comparison(options: &str) -> String {
    let ended = Place::with(&[("it.yaml", QUEUE)])
        .run(&format!("compare it.yaml --seeds 5 --no-charts {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    Vec::from_iter(ended.output.split_whitespace()).join(" ")
}

#[test]
fn a_run_without_an_outage_is_compared_with_one_that_has_some() {
    let output = comparison(r#"--with contract_net --vary events=[],[{"at":"20s","crash":"m-0"}]"#);
    assert!(
        output.contains("longest outage") && !output.contains("different runs: `disturbed.longest"),
        "{output}"
    );
}

#[test]
fn a_comparison_says_what_its_sentences_are_about() {
    let output = comparison("--with central,contract_net --vary credits=best_fit,spread");
    assert!(
        output.contains("instead of central with credits ")
            && output.contains("first come, first served"),
        "{output}"
    );
    let output =
        comparison("--with contract_net:reach=1,contract_net:reach=3 --set run.until.messages=100");
    assert!(
        output.contains("at least one of the two stopped"),
        "{output}"
    );
    assert!(
        output.contains("(first seen with contract_net:reach=1, seed 0)"),
        "{output}"
    );
}

#[test]
fn a_conflict_with_a_spread_is_one_by_itself() {
    let text = "version: 1\nname: it\nrequest: {nodes: {w: {type: s, replicas: 3}}}\nmapping: {s: \
                h}\ncapacity: {attribute: slots}\ncontainer: {nodes: {A: {type: h, zone: a, disk: \
                ssd}, B: {type: h, zone: b, disk: ssd, slots: 0}, C: {type: h, zone: b, disk: \
                hdd}}, edges: [[A, B], [A, C]]}\nconditions: [{spread: {nodes: [w], attribute: \
                zone, skew: 1}}, {eq: {node: w, attribute: disk, value: ssd}}]";
    // If any of them may be on C, zone b has room.
    assert_eq!(
        compared(text, "--seeds 1 --with exact")
            .matches("disk eq ssd for w-")
            .count(),
        3
    );
}

#[test]
fn the_conflict_of_a_thousand_copies_names_one_of_them() {
    let text = "version: 1\nname: it\ncontainer: {nodes: {A: {type: h, rank: 0}}}\nrequest: \
                {nodes: {w: {type: s, replicas: 1000}}}\nmapping: {s: h}\nconditions: [{gte: \
                {node: w, attribute: rank, value: 1}}]";
    assert!(
        compared(text, "--seeds 1 --with greedy")
            .contains("no stitching can meet: rank gte 1 for w-1 ")
    );
}

#[test]
fn comparisons_of_other_scenarios_do_not_replace_each_other() {
    let place = Place::with(&[("a.yaml", APART), ("b.yaml", TWO_GROUPS), ("c.yaml", ROW)]);
    let [one, other] = ["b", "c"].map(|second| {
        let ended = place.run(&format!(
            "compare --no-charts --format json --with greedy --problems 1 a.yaml {second}.yaml"
        ));
        ended.json_lines()[0]["output"].clone()
    });
    assert_ne!(one, other);
}

#[test]
fn contenders_and_runtimes_can_vary_like_other_fields() {
    assert!(
        compared(ROW, "--seeds 1 --vary run.runtime=virtual,live").contains("; virtual and live")
    );
    compared(
        ROW,
        "--seeds 1 --vary contender=exhaustive,classic --candidates 3",
    );
    let twice = Place::with(&[("it.yaml", ROW)])
        .run("compare it.yaml --vary contender=classic:bid_boost=1..2,classic:bid_boost=2");
    assert!(
        twice
            .error
            .contains("`classic:bid_boost=2` is listed twice"),
        "{twice:?}"
    );
}

#[test]
fn a_mean_over_problems_says_how_many_runs_it_leaves_out() {
    let place = Place::with(&[("it.yaml", &shipped("edge-city.yaml"))]);
    let sweep = "sweep it.yaml --name it --no-charts --set bidding.strategy=classic --set \
                 request.edges=[] --vary run.until.time=700ms,100ms --problems 3 --seeds 4";
    let screen = place.run(sweep).output;
    let runs = fs::read_to_string(place.path("output/it/sweep/runs.csv")).expect("it is written");
    let converged = runs
        .lines()
        .filter(|row| row.contains(",700ms,converged,"))
        .count();
    assert!(
        (3..12).contains(&converged) && screen.contains(&format!("(n={converged})")),
        "{converged}: {screen}"
    );
    assert!(
        !screen.contains("in place of")
            && place
                .run(sweep)
                .output
                .contains("in place of an earlier folder")
    );
}

#[test]
fn runs_that_all_stop_at_a_limit_get_a_caveat_and_no_chart_of_their_convergence() {
    let place = Place::with(&[("it.yaml", &shipped("faults/lossy-network.yaml"))]);
    let screen = place
        .run(
            "sweep it.yaml --name it --set run.until.time=20ms --vary network.loss=0.1,0.9 \
             --seeds 3",
        )
        .output;
    assert!(
        screen
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
            .contains("in 3 of 3 runs, at least one"),
        "{screen}"
    );
    let [study, ecdf] =
        ["study", "ecdf"].map(|chart| place.path(&format!("output/it/sweep/{chart}.svg")).exists());
    assert!(study && !ecdf);
}

#[test]
fn fields_with_the_same_last_key_are_told_apart() {
    let text = two_nodes("a: {demand: {cpu: 1}}, b: {demand: {cpu: 1}}", "");
    let screen = compared(
        &text,
        "--seeds 1 --with central --vary workload.jobs.a.demand.cpu=1,2 --vary \
         workload.jobs.b.demand.cpu=1,2",
    );
    assert!(
        screen.contains("a.demand.cpu 2 instead of 1 with b.demand.cpu "),
        "{screen}"
    );
}

#[test]
fn of_many_numbers_only_the_farthest_is_tested_and_a_title_does_not_speak_for_the_others() {
    let study = |values: &str| {
        let line = compared(
            APART,
            &format!("--format json --seeds 3 --with coalition --vary run.until.time={values}"),
        );
        serde_json::from_str::<serde_json::Value>(&line).expect("it is JSON")["study"].take()
    };
    let [six, three, two] = ["50s,90s,60s,61s,62s,63s", "50s,90s,60s", "50s,60s"].map(study);
    assert_eq!(six["contrasts"][0]["to"], "90s");
    assert_eq!(
        six["headline"],
        "6 variants: no significant difference from time 50s, but not all values were tested"
    );
    assert_eq!(three["contrasts"][1]["to"], "60s");
    assert_eq!(
        three["headline"],
        "3 variants: no significant difference from time 50s"
    );
    assert_eq!(two["headline"], "2 variants: no significant difference");
}

#[test]
fn the_table_of_runs_names_their_scenarios_and_the_screen_has_the_welfare_of_incomplete_stitchings()
{
    let place = Place::with(&[
        ("city.yaml", &shipped("edge-city.yaml")),
        ("two.yaml", TWO_GROUPS),
    ]);
    let screen = place
        .run(
            "compare --no-charts city.yaml two.yaml --problems 1 --with classic,coalition \
              --set request.edges=[]",
        )
        .output;
    assert!(screen.contains("welfare"), "{screen}");
    let runs = files_below(&place.path("output"))
        .into_iter()
        .find(|file| file.ends_with("runs.csv"))
        .expect("it is written");
    let runs = fs::read_to_string(place.path("output").join(runs)).expect("it can be read");
    assert!(
        runs.contains(",0,city.yaml,") && runs.contains(",1,two.yaml,"),
        "{runs}"
    );
}

#[test]
fn random_points_from_ranges_make_a_table_but_no_figure() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run(
        "sweep two.yaml --name it --no-charts --vary network.latency=1ms..9ms --latin-hypercube 3",
    );
    let figure = |format: &str| {
        place.run(&format!(
            "figure --format {format} output/it/sweep/study.json"
        ))
    };
    assert_eq!(figure("markdown").code, Some(0));
    assert!(figure("pdf").error.contains("write a table instead"));
}

/// The best stitching costs 5 credits, and 3 more since both nodes are in one zone.
const COSTS: &str = "{version: 1, name: it, container: {nodes: {A: {type: h, zone: a}, B: {type: \
                     h, zone: a}}, edges: [[A, B]]}, mapping: {t: h},
    request: {nodes: {x: {type: t, scores: {A: -1, B: -2}}, y: {type: t, scores: {A: -3, B: \
                     -90}}}},
    conditions: [diff: {nodes: [x, y]}, nshare: {nodes: [x, y], attribute: zone, enforce: soft, \
                     weight: 3}]}";

#[test]
fn costs_are_compared_by_the_least_cost_as_a_share_of_theirs() {
    let output = Place::with(&[("it.yaml", COSTS)])
        .run("compare it.yaml --with exact,greedy --no-charts")
        .output;
    // The least cost is 8, and that of `greedy` is 94.
    assert!(output.contains(" 8.5%"), "{output}");
}

#[test]
fn a_run_shows_the_breaches_that_lower_its_welfare() {
    let output = Place::with(&[("it.yaml", COSTS)])
        .run("run it.yaml --no-charts")
        .output;
    assert!(
        output.contains("breaches") && output.contains("it costs 3 credits"),
        "{output}"
    );
}

#[test]
fn a_table_for_a_paper_says_whose_search_reached_its_limit() {
    let place = Place::with(&[("it.yaml", COSTS)]);
    let study = place.run(
        "compare it.yaml --with exact,coalition:decision_budget=1 --seeds 2 --no-charts --format \
         json",
    );
    let folder = study.json_lines()[0]["output"].as_str().unwrap().to_owned();
    let ended = place.run(&format!("figure --format markdown {folder}/study.json"));
    assert!(
        format!("{ended:?}").contains("in 2 runs with coalition:decision_budget=1"),
        "{ended:?}"
    );
}

#[test]
fn a_sweep_names_the_strategy_that_a_sentence_is_about_and_the_attribute_that_it_makes_up() {
    let place = Place::with(&[("it.yaml", &shipped("never-settles.yaml"))]);
    let screen = |options: &str| {
        let ended = place.run(&format!("sweep it.yaml --no-charts {options}"));
        (ended.output + &ended.error)
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    };
    let some = screen("--vary bidding.strategy=coalition,classic --vary network.latency=1ms,20ms");
    assert!(
        some.contains("latency 20ms instead of 1ms with coalition: "),
        "{some}"
    );
    let typo = screen("--vary container.attributes.cpus.constant=1,2");
    assert!(typo.contains("no node has `cpus`"), "{typo}");
}

/// Three services on a random mesh. `classic` and `cbba` do not keep two of them in one zone.
const MESH: &str = "\
version: 1
name: mesh
container:
  generate: {topology: random_geometric, nodes: 14, radius: 0.4, connected: true}
  attributes: {type: {constant: host}, price: {uniform: [1, 9]}, zone: {choice: [a, b]}}
request:
  nodes: {front: {type: service}, middle: {type: service}, back: {type: service}}
mapping: {service: host}
conditions: [share: {nodes: [front, middle], attribute: zone}]
capacity: 1
credits: 20 - price
network: {latency: {uniform: [1ms, 5ms]}}
";

/// The `study.json` of a comparison.
fn study(scenario: &str, options: &str) -> serde_json::Value {
    let ended = Place::with(&[("it.yaml", scenario)]).run(&format!(
        "compare --no-charts --format json it.yaml {options}"
    ));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended.json_lines()[0]["study"].clone()
}

#[test]
fn costs_are_compared_in_all_runs_and_a_ratio_is_that_of_the_means_in_the_table() {
    let options = "--problems 12 --with coalition,cbba,exact";
    let study = study(MESH, options);
    let mean =
        |variant: usize, key: &str| study["variants"][variant]["metrics"][key]["mean"].as_f64();
    let valid = mean(1, "valid").unwrap();
    assert!(
        0.0 < valid && valid < 1.0,
        "cbba is sometimes valid: {valid}"
    );
    let bytes = &study["contrasts"][0]["metrics"]["bytes"];
    assert_eq!(bytes["compared"], 12);
    let ratio = mean(1, "bytes").unwrap() / mean(0, "bytes").unwrap();
    assert!((bytes["ratio"]["value"].as_f64().unwrap() - ratio).abs() < 1e-9);
    let sentences = study["conclusions"].as_array().unwrap().iter();
    let sentences: Vec<_> = sentences.map(|it| it.as_str().unwrap()).collect();
    let has_ratio = |it: &&str| it.contains(": bytes ") && it.ends_with("] times lower");
    assert!(
        sentences[0].starts_with("cbba instead of coalition: valid in ")
            && sentences.iter().any(has_ratio),
        "{sentences:?}"
    );
    assert_eq!(study["variants"][1]["metrics"]["welfare"]["runs"], 12);
    assert!(study["headline"].as_str().unwrap().starts_with("valid: "));
    let screen = compared(MESH, options);
    assert_eq!(
        screen.matches(" contender ").count(),
        1,
        "one table: {screen}"
    );
}

#[test]
fn a_comparison_says_if_the_order_of_contenders_depends_on_a_field() {
    let study = study(
        MESH,
        "--problems 8 --with coalition,contract_net --vary bidding.gossip_interval=0ms,40ms",
    );
    let conclusions = study["conclusions"].as_array().unwrap();
    let is_reversal = |sentence: &str| {
        sentence.starts_with("contract_net instead of coalition: time to converge ")
            && sentence.contains("times higher with gossip_interval 0ms")
            && sentence.contains("times lower with gossip_interval 40ms")
    };
    assert!(
        conclusions
            .iter()
            .any(|it| is_reversal(it.as_str().unwrap())),
        "{conclusions:?}"
    );
}

#[test]
fn a_run_that_never_settles_has_no_cost_and_is_not_optimal() {
    // Under `classic`, both nodes move their bids between the two tasks in lockstep.
    let twins = "\
version: 1
name: twins
container: {nodes: {left: {type: host}, right: {type: host}}, edges: [[left, right]]}
request: {nodes: {one: {type: task}, two: {type: task}}}
mapping: {task: host}
conditions: [diff: {nodes: [one, two]}]
bidding: {gossip_interval: 0ms}
network: {latency: 4ms}
";
    let study = study(twins, "--seeds 2 --with coalition,classic");
    let classic = &study["variants"][1];
    assert_eq!(classic["verdicts"]["oscillating"], 2);
    for key in ["messages", "bytes", "optimality"] {
        assert!(classic["metrics"][key].is_null(), "{key}");
    }
    assert_eq!(classic["metrics"]["optimal"]["mean"], 0.0);
    assert_eq!(
        study["conclusions"][0],
        "classic instead of coalition: converged in 0 of 2 runs instead of 2"
    );
}

#[test]
fn problems_go_on_where_a_random_container_lacks_a_type() {
    let scenario = |fitting: &str| {
        format!(
            "{{version: 1, name: it, request: {{nodes: {{db: {{type: store}}}}}}, mapping: {{store: {fitting}}},
            container: {{generate: {{topology: path, nodes: 3}}, attributes: {{type: {{choice: {{disk: 4, flash: 1}}}}}}}}}}"
        )
    };
    let complete = |fitting| {
        let study = study(&scenario(fitting), "--problems 20 --with coalition");
        assert_eq!(study["runs"], 20);
        study["variants"][0]["metrics"]["complete"]["mean"]
            .as_f64()
            .unwrap()
    };
    assert_eq!(complete("[disk, flash]"), 1.0);
    assert!(
        (0.1..0.9).contains(&complete("flash")),
        "some problems have no solution"
    );
    let typo = Place::with(&[("it.yaml", &scenario("[disk, flush]"))]).run("validate it.yaml");
    assert_eq!(typo.code, Some(2));
}

#[test]
fn by_default_only_those_that_find_paths_are_compared_where_edges_need_them() {
    let place = Place::with(&[("it.yaml", &shipped("paths/service-chain.yaml"))]);
    let screen = place.run("compare --no-charts --seeds 1 it.yaml").output;
    assert!(
        screen.contains("cbba") && !screen.contains("classic"),
        "{screen}"
    );
    let refused = place.run("compare --with classic,coalition it.yaml").error;
    assert!(refused.contains("`classic` cannot find paths"), "{refused}");
}
