//! `huddle compare`: its screen, its files, what it refuses.

use crate::place::{Place, TWO_GROUPS, files_below};

fn shipped(name: &str) -> String {
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(name);
    std::fs::read_to_string(file).expect("the scenario is shipped")
}

#[test]
fn on_never_settles_classic_never_converges_and_coalition_always_does_to_the_optimum() {
    let place = Place::with(&[("never-settles.yaml", &shipped("never-settles.yaml"))]);
    let ended = place.run("compare --format json --no-charts --seeds 5 never-settles.yaml");
    assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""), "what a scenario expects is not judged");
    let told = &ended.json_lines()[0]["study"];
    assert_eq!(told["optimum"], serde_json::json!({"stitched": 2, "welfare": 13.0, "proven": true}));
    let share = |variant: usize, key: &str| told["variants"][variant]["metrics"][key]["mean"].as_f64();
    assert_eq!([share(0, "converged"), share(0, "valid"), share(0, "optimal")], [Some(1.0); 3]);
    assert_eq!([share(1, "converged"), share(1, "valid"), share(1, "optimal")], [Some(0.0); 3]);
    assert_eq!(told["variants"][1]["verdicts"], serde_json::json!({"oscillating": 5}));
    assert_eq!([share(3, "converged"), share(3, "optimal")], [None, Some(1.0)]);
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
    assert_eq!(told, serde_json::from_str::<serde_json::Value>(&file).unwrap());
    told.as_object_mut().unwrap().remove("measured");
    insta::assert_snapshot!(serde_json::to_string_pretty(&told).unwrap());
}

#[test]
fn files_do_not_depend_on_the_number_of_jobs_except_for_measurements() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    for jobs in [1, 2, 7] {
        let ended = place.run(&format!("compare --parallel {jobs} --seeds 12 --output out{jobs} two.yaml"));
        assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""));
    }
    let files = files_below(&place.path("out1"));
    let names: Vec<_> = files.iter().filter_map(|file| file.file_name()?.to_str()).collect();
    let expected = [
        ".lock",
        "ecdf.png",
        "ecdf.svg",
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
        assert!(read(1) == read(2) && read(1) == read(7), "{}", file.display());
    }
}

#[test]
fn the_screen_stays_within_100_columns() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended = place.run("compare --no-charts --with coalition,classic,cbba,exact,evolutionary two.yaml");
    for line in ended.output.lines().filter(|line| !line.starts_with("  output")) {
        assert!(line.chars().count() <= 100, "{line}");
    }
    assert!(ended.output.contains("\noptimum 5 with 2 request nodes stitched\n"), "{}", ended.output);
    assert!(ended.output.contains("100 [83.9–100] %"), "{}", ended.output);
}

#[test]
fn unknown_and_repeated_contenders_are_refused_with_a_suggestion() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("same.yaml", TWO_GROUPS)]);
    let unknown = place.run("compare --with coalitoin two.yaml");
    assert_eq!((unknown.code, unknown.output.as_str()), (Some(2), ""));
    assert!(
        unknown.error.contains("did you mean `coalition`?") && unknown.error.contains("`exhaustive`"),
        "{unknown:?}"
    );
    for (arguments, hint) in [
        ("compare --with greedy,exact,greedy two.yaml", "twice"),
        ("compare --exact-limit 60 two.yaml", "unit"),
        ("compare --seeds 0 two.yaml", "--seeds"),
        ("compare --seed 18446744073709551615 two.yaml", "largest seed"),
        ("compare two.yaml same.yaml", "same folder"),
    ] {
        let ended = place.run(arguments);
        assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""), "{arguments}: {ended:?}");
        assert!(ended.error.contains(hint), "{arguments}: {ended:?}");
    }
    assert!(!place.path("output").exists());
}

#[test]
fn the_optimum_of_a_run_that_loses_a_node_does_without_that_node() {
    let crash = format!("{TWO_GROUPS}events: [{{at: 1s, crash: X}}]\n");
    let place = Place::with(&[("crash.yaml", &crash), ("two.yaml", TWO_GROUPS)]);
    let ended = place.run("compare --format json --no-charts --seeds 2 --with coalition,exact crash.yaml");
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
    let place = Place::with(&[("infeasible.yaml", &shipped("infeasible.yaml")), ("two.yaml", TWO_GROUPS)]);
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
    let sentence = "\nno stitching can meet all of: antenna exists for sensor; gpu exists for filter; ";
    assert!(ended.output.contains(sentence), "{}", ended.output);
    assert!(ended.output.lines().take(6).all(|line| line.chars().count() <= 100), "{}", ended.output);
    let ended = place.run(&format!("compare --format json {options} two.yaml"));
    assert_eq!(ended.json_lines()[0]["study"]["conflict"], serde_json::Value::Null);
}

#[test]
fn two_settings_of_one_strategy_or_solver_can_be_compared() {
    let place = Place::with(&[("two.yaml", &format!("{TWO_GROUPS}solvers: {{repair: {{max_steps: 0}}}}\n"))]);
    let with = "coalition,coalition:gossip_interval=50ms,repair,repair:max_steps=500:noise=0.2";
    let line = &place
        .run(&format!("compare --format json --no-charts --seeds 8 --with {with} two.yaml"))
        .json_lines()[0];
    let told = line["study"]["variants"].as_array().unwrap();
    let names: Vec<&str> = told.iter().map(|variant| variant["name"].as_str().unwrap()).collect();
    assert_eq!(names.join(","), with);
    let median = |variant: usize| told[variant]["metrics"]["converged_at_ms"]["median"].as_f64().unwrap();
    assert!(median(1) > median(0), "a longer gossip interval takes longer: {} and {}", median(1), median(0));
    let valid = |variant: usize| told[variant]["metrics"]["valid"]["mean"].as_f64().unwrap();
    assert!(valid(2) < valid(3), "no repair at all, as the scenario says, leaves more broken: {told:?}");
    let table =
        std::fs::read_to_string(place.path(line["output"].as_str().unwrap()).join("runs.csv")).unwrap();
    assert_eq!(table.matches(",repair:max_steps=500:noise=0.2,").count(), 8, "{table}");
}

#[test]
fn wrong_settings_are_refused_with_their_range_or_similar_names() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    for (with, hints) in [
        ("evolutionary:mutation=1.5", ["expected a number from 0 to 1", "solvers.evolutionary.mutation"]),
        ("evolutionary:populaton=50", ["did you mean `population`?", "these fit: `population`, `cutoff`"]),
        ("classic:gossip_intervall=5ms", ["did you mean `gossip_interval`?", "`assigned_boost`"]),
        ("repair:noise", ["write KEY=VALUE", "repair:max_steps=1000"]),
        ("greedy:steps=1", ["the solver `greedy` has no parameter `steps`", "takes no parameters"]),
        ("repair:noise=0.1,repair:noise=0.1", ["names `repair:noise=0.1` twice", "--with"]),
    ] {
        let ended = place.run(&format!("compare --with {with} two.yaml"));
        assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""), "{with}: {ended:?}");
        assert!(hints.iter().all(|hint| ended.error.contains(hint)), "{with}: {}", ended.error);
    }
    assert!(!place.path("output").exists());
    let wrong = format!("{TWO_GROUPS}solvers: {{evolutionry: {{}}, repair: {{noise: 2}}}}\n");
    let place = Place::with(&[("wrong.yaml", &wrong)]);
    let ended = place.run("validate wrong.yaml");
    assert_eq!(ended.code, Some(2));
    for hint in ["did you mean `evolutionary`?", "solvers.repair.noise", "from 0 to 1", "wrong.yaml:"] {
        assert!(ended.output.contains(hint), "{}", ended.output);
    }
}

const DRAWN: &str = "\
version: 1
name: drawn
container:
  generate: {topology: erdos_renyi, nodes: 12, probability: 0.3}
  attributes: {type: {choice: [a, b]}, worth: {uniform: [1, 9]}}
request: {nodes: {x: {type: a}, y: {type: b}, z: {type: b}}}
mapping: {a: a, b: b}
credits: worth
capacity: 1
";

#[test]
fn contenders_are_compared_on_many_problems_and_the_screen_answers_in_a_sentence() {
    let place = Place::with(&[("drawn.yaml", DRAWN), ("two.yaml", TWO_GROUPS)]);
    let ended =
        place.run("compare --format json --no-charts --problems 12 --with coalition,random drawn.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let told = &ended.json_lines()[0]["study"];
    assert_eq!((&told["problems"], &told["contrasts"][0]["pairs"]), (&12.into(), &12.into()));
    assert_eq!(told["variants"][0]["metrics"]["optimal"]["mean"], 1.0);
    let screen = place.run("compare --no-charts --problems 12 --with coalition,random drawn.yaml").output;
    assert!(
        screen.contains("random instead of coalition: ") && screen.contains("of the optimum −"),
        "{screen}"
    );
    assert!(screen.contains("about problems of this kind"), "{screen}");
    let both = place
        .run("compare --format json --no-charts --problems 1 --with coalition,greedy drawn.yaml two.yaml");
    assert_eq!(both.json_lines()[0]["study"]["problems"], 2);
    let fixed = place.run("compare --problems 5 two.yaml");
    assert!(fixed.code == Some(2) && fixed.error.contains("nothing in `container` is random"), "{fixed:?}");
}

/// Two nodes that are full, so that a job never runs again if its node crashes.
const FULL: &str = "version: 1\nname: full\ncontainer: {nodes: {A: {cpu: 2}, B: {cpu: 2}}, edges: [[A, B]]}\nresources: {cpu: {}}
workload: {order: listed, jobs: {web: {replicas: 2, demand: {cpu: 2}}}}\nevents: [{at: 10s, crash: A}]\n";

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
    let ended = place.run("compare --vary network.latency=1ms,2ms --set network.latency=7ms two.yaml");
    assert!(ended.code == Some(2) && ended.error.contains("is set, but it also varies"), "{ended:?}");
}

#[test]
fn an_outage_that_never_ends_is_within_no_bounds() {
    for key in ["median_outage_ms", "longest_outage_ms"] {
        let text = format!("{FULL}expect: {{disturbed: {{{key}: {{at_most: 1}}}}}}\n");
        assert_eq!(Place::with(&[("full.yaml", &text)]).run("test full.yaml").code, Some(1), "{key}");
    }
}

#[test]
fn times_of_a_scheduler_are_refused_unless_it_runs_on_a_node() {
    let place = Place::with(&[(
        "full.yaml",
        &format!("{FULL}bidding: {{strategy: {{central: {{heartbeat: 5}}}}}}\n"),
    )]);
    let ended = place.run("run full.yaml");
    assert!(ended.code == Some(2) && ended.error.contains("`heartbeat` needs `at`"), "{ended:?}");
}

#[test]
fn a_comparison_refuses_a_strategy_that_cannot_run_the_events() {
    let place = Place::with(&[("two.yaml", &format!("{TWO_GROUPS}events: [{{at: 5ms, crash: B}}]\n"))]);
    let ended = place.run("compare --with coalition,contract_net two.yaml");
    assert!(ended.code == Some(2) && ended.error.contains("a request has no `events`"), "{ended:?}");
    assert_eq!(place.run("compare --no-charts --seeds 1 two.yaml").code, Some(0));
}

#[test]
fn comparisons_of_other_runs_keep_their_own_folders() {
    let place = Place::with(&[("city.yaml", &shipped("edge-city.yaml"))]);
    let options =
        ["--seeds 1 --seed 5", "--seeds 1 --set run.seed=5", "--problems 2 --seeds 2", "--problems 4"];
    let folder = |options| {
        let line =
            format!("compare --format json --no-charts --exact-limit 1ms --with greedy {options} city.yaml");
        place.run(&line).json_lines()[0]["output"].to_string()
    };
    let folders = options.map(folder);
    assert_eq!(std::collections::BTreeSet::from_iter(&folders).len(), options.len(), "{folders:?}");
}

#[test]
fn a_parameter_that_varies_goes_to_the_contenders_that_have_it() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let metrics = |options: &str| {
        let ended = place.run(&format!("compare --format json --no-charts --seeds 3 {options} two.yaml"));
        assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""));
        let variants = ended.json_lines()[0]["study"]["variants"].as_array().unwrap().clone();
        variants.iter().map(|variant| variant["metrics"]["messages"].clone()).collect::<Vec<_>>()
    };
    let varied =
        metrics("--set bidding.strategy=coalition --with classic,coalition --vary bidding.bid_boost=0,9");
    assert_eq!(
        varied,
        metrics("--with classic:bid_boost=0,classic:bid_boost=9,coalition,coalition:auction=english")
    );
    let refused = place.run("compare --with coalition,greedy --vary bidding.bid_boost=0,9 two.yaml");
    assert_eq!(refused.code, Some(2));
    assert!(refused.error.contains("none of the strategies that are compared"), "{}", refused.error);
}
