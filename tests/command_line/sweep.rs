//! `huddle sweep` and `huddle sweep --merge`, as a user meets them: killed, resumed, parted, wrong.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use crate::place::{APART, BAD, Place, TWO_GROUPS};

const VARY: &str = "--vary bidding.strategy=coalition,classic --vary \
                    bidding.gossip_interval=0ms..8ms/2ms --name it";

fn tables(place: &Place, output: &str) -> Vec<Vec<u8>> {
    [
        "runs.csv",
        "runs.parquet",
        "variants.csv",
        "study.json",
        "study.svg",
    ]
    .map(|name| place.path(&format!("{output}/it/sweep/{name}")))
    .map(|path: PathBuf| {
        let bytes = fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let Ok(mut json) = serde_json::from_slice::<serde_json::Value>(&bytes) else {
            return bytes;
        };
        // Wall-clock times differ.
        json["measured"] = serde_json::Value::Null;
        json.to_string().into_bytes()
    })
    .to_vec()
}

#[test]
fn a_sweep_leaves_tables_charts_and_a_screen_with_the_difference_of_two_settings() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended = place.run(&format!(
        "sweep two.yaml {VARY} --seeds 4 --exact-limit 10s"
    ));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    for told in [
        "40 runs of 10 variants",
        "classic instead of coalition",
        "paired t-test",
        "optimal",
    ] {
        assert!(
            ended.output.contains(told),
            "`{told}` is missing: {}",
            ended.output
        );
    }
    assert!(place.path("output/it/sweep/study.png").exists());
    let text = String::from_utf8(tables(&place, "output").remove(0)).unwrap();
    assert_eq!(text.lines().count(), 41);
    assert!(text.starts_with(
        "run,variant,problem,seed,bidding.strategy,bidding.gossip_interval,verdict,converged,"
    ));
    let json = &place
        .run(&format!(
            "sweep two.yaml {VARY} --seeds 4 --exact-limit 10s --format json"
        ))
        .json_lines()[0];
    assert_eq!(
        json["study"]["runs"].as_u64(),
        Some(40),
        "a finished sweep is only told again"
    );
}

/// Kills a sweep so often at random moments; returns how often it was caught under way.
fn kill_often(place: &Place, command: &str, kills: u32) -> u32 {
    let mut caught = 0;
    for kill in 0..kills {
        let mut child = place.huddle_process(command).spawn().unwrap();
        std::thread::sleep(Duration::from_millis(u64::from(kill * 37 % 101) + 20));
        // On Unix this is the signal that no process can catch.
        child.kill().unwrap();
        caught += u32::from(child.wait().unwrap().code().is_none());
    }
    caught
}

fn compare_killed_with_undisturbed(seeds: u32, kills: u32) {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let command = format!("sweep two.yaml {VARY} --quiet --seeds {seeds}");
    let caught = kill_often(&place, &format!("{command} --output killed"), kills);
    assert!(
        caught > 0,
        "every run of the program was over before it was killed"
    );
    let resumed = place.run(&format!("{command} --output killed"));
    assert_eq!(resumed.code, Some(0), "{resumed:?}");
    assert_eq!(
        place.run(&format!("{command} --output whole")).code,
        Some(0)
    );
    assert!(
        tables(&place, "killed") == tables(&place, "whole"),
        "the tables differ"
    );
}

#[test]
fn a_sweep_that_is_killed_repeatedly_gives_the_same_tables_as_an_undisturbed_one() {
    compare_killed_with_undisturbed(60, 5);
}

#[test]
#[ignore = "takes a minute; run by `just sweeps`"]
fn a_sweep_of_ten_thousand_runs_killed_twenty_times_gives_the_same_tables() {
    compare_killed_with_undisturbed(1_000, 20);
}

#[test]
fn merged_shards_give_the_tables_of_the_whole_sweep() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let command = format!("sweep two.yaml {VARY} --quiet --seeds 3");
    for part in 1..=3 {
        assert_eq!(
            place
                .run(&format!("{command} --shard {part}/3 --output parts"))
                .code,
            Some(0)
        );
    }
    let journals = "parts/it/journal-3of3 parts/it/journal-1of3 parts/it/journal-2of3";
    assert_eq!(
        place
            .run(&format!("sweep --merge {journals} --quiet --output merged"))
            .code,
        Some(0)
    );
    assert_eq!(
        place.run(&format!("{command} --output whole")).code,
        Some(0)
    );
    assert!(
        tables(&place, "merged") == tables(&place, "whole"),
        "the tables differ"
    );
    let missing = place.run("sweep --merge parts/it/journal-1of3 parts/it/journal-2of3");
    assert_eq!(missing.code, Some(2));
    assert!(
        missing.error.contains("shard 3 of 3 is missing"),
        "{missing:?}"
    );
}

#[test]
fn mistakes_are_refused_before_anything_is_written() {
    let study = "version: 1\nscenario: two.yaml\nvary: {network.latncy: [1ms]}\n";
    let place = Place::with(&[
        ("two.yaml", TWO_GROUPS),
        ("bad.yaml", BAD),
        ("study.yaml", study),
    ]);
    for (arguments, told) in [
        ("sweep two.yaml", "this is a scenario, not a study"),
        ("sweep missing.yaml", "no such file"),
        ("sweep study.yaml", "error: vary network.latncy=1ms: "),
        (
            "sweep two.yaml --vary network.latncy=1ms,2ms",
            "error: --vary network.latncy=1ms: ",
        ),
        (
            "sweep two.yaml --set network.latncy=1ms --vary run.seed=1,2",
            "error: --set network.latncy=1ms: ",
        ),
        ("sweep bad.yaml --vary run.seed=1,2", "conditons"),
        (
            "sweep two.yaml --vary bidding.strategy=classic,clasic",
            "clasic",
        ),
        ("sweep two.yaml --vary run.seed=5..1", "lower"),
        (
            "sweep two.yaml --vary network.loss=0.0..0.5",
            "a range without steps",
        ),
        ("sweep two.yaml --vary run.seed=1,2 --shard 3/2", "2/8"),
        (
            "sweep two.yaml --vary run.seed",
            "expected a field and its values",
        ),
        (
            "sweep two.yaml --vary network.latency=1ms,2ms --vary network={},{loss:0}",
            "would replace",
        ),
        (
            "compare two.yaml --with coalition --vary bidding.strategy=cbba,classic",
            "would replace",
        ),
        (
            "sweep two.yaml --set network.latency=1ms --vary network={},{loss:0}",
            "would replace it",
        ),
        (
            "sweep two.yaml --vary bidding.bid_boost=1,2 --vary \
             bidding.strategy.classic.bid_boost=3,4",
            "twice",
        ),
        ("sweep --merge nowhere", "nowhere"),
    ] {
        let ended = place.run(arguments);
        assert_eq!(ended.code, Some(2), "{arguments}: {ended:?}");
        assert!(
            ended.error.contains(told),
            "`{told}` is missing: {}",
            ended.error
        );
        assert!(
            !place.path("output").exists(),
            "{arguments} wrote something"
        );
    }
}

#[test]
fn relative_paths_can_vary() {
    let scenario = "\
version: 1
name: files
container: {file: ../graphs/a.csv, attributes: {type: {constant: a}}}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
";
    let pair = "source,target\nA,B\n";
    let path = "source,target\nA,B\nB,C\n";
    let place = Place::with(&[]);
    for folder in ["graphs", "scenarios"] {
        std::fs::create_dir(place.path(folder)).unwrap();
    }
    for (file, text) in [
        ("graphs/a.csv", pair),
        ("graphs/b.csv", path),
        ("scenarios/files.yaml", scenario),
    ] {
        std::fs::write(place.path(file), text).unwrap();
    }
    let vary = "--vary container.file=../graphs/a.csv,../graphs/b.csv";
    let ended = place.run(&format!("sweep scenarios/files.yaml {vary} --no-charts"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let runs = std::fs::read_to_string(place.path("output/files-by-file/sweep/runs.csv")).unwrap();
    assert!(
        runs.contains("../graphs/a.csv") && runs.contains("../graphs/b.csv"),
        "{runs}"
    );
    // The runs of the journal are of no use once any of these files has changed.
    std::fs::write(place.path("graphs/b.csv"), pair).unwrap();
    let ended = place.run(&format!("sweep scenarios/files.yaml {vary} --no-charts"));
    assert!(
        ended.code == Some(2) && ended.error.contains("--fresh"),
        "{ended:?}"
    );
}

#[test]
fn a_changed_study_does_not_reuse_old_runs() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    assert_eq!(
        place
            .run(&format!("sweep two.yaml {VARY} --quiet --seeds 2"))
            .code,
        Some(0)
    );
    let before = tables(&place, "output");
    let changed = format!("sweep two.yaml {VARY} --quiet --seeds 2 --set network.latency=9ms");
    let ended = place.run(&changed);
    assert_eq!(ended.code, Some(2), "{ended:?}");
    assert!(ended.error.contains("--fresh"), "{ended:?}");
    assert!(tables(&place, "output") == before, "the old results stay");
    assert_eq!(place.run(&format!("{changed} --fresh")).code, Some(0));
    assert!(tables(&place, "output") != before);
}

#[test]
fn a_single_part_is_merged_like_several_and_a_part_keeps_its_number_of_seeds() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let sweep = |more| {
        place.run(&format!(
            "sweep two.yaml --vary network.loss=0 --name it {more}"
        ))
    };
    assert_eq!(sweep("--shard 1/1").code, Some(0));
    assert_eq!(
        place
            .run("sweep --merge --no-charts output/it/journal-1of1")
            .code,
        Some(0)
    );
    assert_eq!(sweep("--shard 1/2 --seeds 2").code, Some(0));
    assert!(
        sweep("--shard 1/2 --seeds 3")
            .error
            .contains("use --seeds 2 to go on")
    );
}

#[test]
fn more_seeds_extend_a_finished_sweep_to_the_tables_of_a_larger_one() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let sweep = |options: &str| place.run(&format!("sweep two.yaml {VARY} --quiet {options}"));
    assert_eq!(sweep("--seeds 2").code, Some(0));
    assert_eq!(sweep("--seeds 3").code, Some(0));
    assert_eq!(sweep("--seeds 3 --output whole").code, Some(0));
    assert!(
        tables(&place, "output") == tables(&place, "whole"),
        "the tables differ"
    );
}

#[test]
fn a_sweep_says_that_it_keeps_runs_of_an_earlier_build() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let tells = || {
        let ended =
            place.run("sweep two.yaml --vary network.loss=0 --seeds 2 --name it --no-charts");
        ended.error.contains("has 2 runs of an earlier build")
    };
    assert!(!tells() && !tells());
    let journal = fs::File::options()
        .append(true)
        .open(place.path("output/it/journal/runs.journal"));
    journal
        .unwrap()
        .set_modified(std::time::UNIX_EPOCH)
        .unwrap();
    assert!(tells());
}

#[test]
fn a_step_that_comes_from_acknowledgements_is_not_said_to_come_from_losses() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let screen = place
        .run("sweep two.yaml --vary network.loss=0,0.000001 --seeds 5 --name loss")
        .output;
    let chart = fs::read_to_string(place.path("output/loss/sweep/study.svg")).unwrap();
    for text in [screen, chart] {
        assert!(
            text.contains("so all use `network.transport: reliable`"),
            "{text}"
        );
    }
}

#[test]
fn warnings_of_runs_are_not_lost_when_a_sweep_is_merged_or_repeated() {
    let place = Place::with(&[("apart.yaml", APART)]);
    let sweep = "sweep apart.yaml --no-charts --name z --vary bidding.strategy=coalition,cbba";
    for part in ["", "", "--shard 1/2", "--shard 2/2"] {
        let screen = place.run(&format!("{sweep} {part}")).output;
        assert_eq!(
            screen.contains("ignores `diff`"),
            part.is_empty(),
            "{screen}"
        );
    }
    let screen = place
        .run("sweep --merge --no-charts output/z/journal-1of2 output/z/journal-2of2")
        .output;
    assert_eq!(screen.matches("ignores `diff`").count(), 1, "{screen}");
}

#[test]
fn a_sweep_does_not_resume_after_a_file_has_changed_that_only_one_variant_reads() {
    let scenario = "{version: 1, name: it, container: {file: one.edgelist, attributes: {type: \
                    {cycle: [host]}}},
        request: {nodes: {r: {type: job}}}, mapping: {job: host}}";
    let place = Place::with(&[
        ("it.yaml", scenario),
        ("one.edgelist", "a b\n"),
        ("two.edgelist", "a b\nb c\n"),
    ]);
    let sweep = "sweep it.yaml --no-charts --vary container.file=one.edgelist,two.edgelist";
    assert_eq!([place.run(sweep).code, place.run(sweep).code], [Some(0); 2]);
    fs::write(place.path("two.edgelist"), "a b\na c\n").unwrap();
    let refused = place.run(sweep);
    assert!(
        refused.code == Some(2) && refused.error.contains("--fresh"),
        "{refused:?}"
    );
}

#[test]
fn parts_of_a_sweep_are_not_merged_if_a_file_has_changed_that_only_one_variant_of_a_later_scenario_reads()
 {
    let scenario = "{version: 1, name: it, container: {file: one.edgelist, attributes: {type: \
                    {cycle: [host]}}},
        request: {nodes: {r: {type: job}}}, mapping: {job: host}}";
    let study = "{version: 1, scenario: [a/it.yaml, b/it.yaml], vary: {container.file: \
                 [one.edgelist, two.edgelist]}}";
    let place = Place::with(&[("study.yaml", study)]);
    for folder in ["a", "b"].map(|folder| place.path(folder)) {
        fs::create_dir(&folder).unwrap();
        for (name, text) in [
            ("it.yaml", scenario),
            ("one.edgelist", "a b\n"),
            ("two.edgelist", "a b\nb c\n"),
        ] {
            fs::write(folder.join(name), text).unwrap();
        }
    }
    assert_eq!(place.run("sweep study.yaml --shard 1/2").code, Some(0));
    fs::write(place.path("b/two.edgelist"), "a b\na c\n").unwrap();
    assert_eq!(place.run("sweep study.yaml --shard 2/2").code, Some(0));
    let refused = place.run("sweep --merge output/study/journal-1of2 output/study/journal-2of2");
    assert!(
        refused.code == Some(2) && refused.error.contains("different studies"),
        "{refused:?}"
    );
}

/// What a sweep of a scenario prints, in one line.
fn swept(text: &str, options: &str) -> String {
    let ended =
        Place::with(&[("it.yaml", text)]).run(&format!("sweep it.yaml --no-charts {options}"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    Vec::from_iter(ended.output.split_whitespace()).join(" ")
}

#[test]
fn a_difference_in_welfare_is_told_if_no_share_of_the_optimum_stands_for_it() {
    let text = swept(APART, "--vary container.nodes.left.cores=8,800 --seeds 8");
    assert!(
        text.contains("cores 800 instead of 8: welfare +792"),
        "{text}"
    );
}

#[test]
fn differences_that_cancel_are_not_called_no_difference() {
    let text = "{version: 1, name: it, container: {nodes: {A: {type: a, k: 1}}}, request: {nodes: \
                {x: {type: t}}},
        mapping: {t: a}, conditions: [{eq: {node: x, attribute: k, value: 1}}]}";
    let text = swept(
        text,
        "--vary container.nodes.A.k=1,2 --vary conditions[0].eq.value=1,2 --seeds 3",
    );
    assert!(
        text.contains("k 2 instead of 1: complete in 0 of 3 runs instead of 3 with value 1, but in 3 of 3 runs instead of 0 with value 2"),
        "{text}"
    );
}

#[test]
fn a_small_study_is_refused_before_its_first_run_if_it_cannot_be_finished_or_counts_runs_twice() {
    let jobs = "{version: 1, name: jobs, container: {nodes: {A: {cpu: 1}}}, resources: {cpu: {}},
        workload: {order: listed, jobs: {web: {demand: {cpu: 1}}}}}";
    let ends =
        "{'network.latency.uniform[0]': [1ms, 5ms], 'network.latency.uniform[1]': [9ms, 3ms]}";
    for (study, expected) in [
        (format!("scenario: it.yaml, vary: {ends}"), "uniform"),
        (
            "scenario: [it.yaml, ./it.yaml], vary: {network.loss: [0, 0.1]}".to_owned(),
            "is given twice",
        ),
        (
            "scenario: [it.yaml, jobs.yaml], vary: {network.loss: [0, 0.1]}".to_owned(),
            "others jobs",
        ),
    ] {
        let study = format!("{{version: 1, {study}}}");
        let place = Place::with(&[
            ("it.yaml", APART),
            ("jobs.yaml", jobs),
            ("study.yaml", &study),
        ]);
        let ended = place.run("sweep study.yaml");
        assert!(
            ended.code == Some(2) && ended.error.contains(expected),
            "{ended:?}"
        );
        assert!(!place.path("output").exists(), "{study}");
    }
}

#[test]
fn a_sweep_counts_no_makespan_of_a_mission_that_is_cut_short_and_says_so() {
    let mission = "version: 1
name: far
container: {nodes: {r: {type: r, x: 0, y: 0, speed: 1}}}
request: {nodes: {near: {type: t, x: 10, y: 0}, far: {type: t, x: 1000, y: 0}}}
mapping: {t: r}
routes: {objective: makespan}
mission: {}
";
    let place = Place::with(&[("far.yaml", mission)]);
    let sweep = "sweep far.yaml --vary run.until.time=500s,2000s --seeds 3 --name it --no-charts";
    let screen = place.run(sweep).output;
    let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    for told in [
        "time tasks done distance makespan tasks missed",
        "500s 1 500 – 1",
        "2000s 2 1,000 16.7 min 0",
        "no makespan in 3 of 3 runs with 500s",
    ] {
        assert!(screen.contains(told), "`{told}` is missing: {screen}");
    }
    let study = fs::read(place.path("output/it/sweep/study.json")).unwrap();
    let study: serde_json::Value = serde_json::from_slice(&study).unwrap();
    assert!(study["variants"][0]["metrics"]["makespan_ms"].is_null());
    assert!(study["contrasts"][0]["metrics"]["makespan_ms"].is_null());
}

#[test]
fn a_sweep_does_not_take_split_brain_that_never_ends_for_a_short_one() {
    let pair = "version: 1
name: pair
container: {nodes: {A: {type: h}, B: {type: h}}, edges: [[A, B]]}
request: {nodes: {db: {type: s}}}
mapping: {s: h}
events: [{at: 1s, partition: [A], lasts: 10s}]
run: {until: {time: 20s}}
";
    let place = Place::with(&[("pair.yaml", pair)]);
    let compares = |lasts: &str| {
        let sweep =
            format!("sweep pair.yaml --vary events[0].lasts={lasts} --no-charts --format json");
        let study = &place
            .run(&format!("{sweep} -o {}", lasts.len()))
            .json_lines()[0];
        let metrics = &study["study"]["contrasts"][0]["metrics"];
        assert!(metrics["converged"].is_object(), "{study}");
        metrics["held_twice_ms"].is_object()
    };
    assert!(compares("5s,10s"));
    assert!(!compares("5s,100s"));
}

#[test]
fn a_study_of_missions_shows_the_channel_and_counts_a_broadcast_once() {
    let place = Place::with(&[]);
    let ended = place.run(&format!(
        "sweep {}/scenarios/missions/shared-channel.yaml --name it --no-charts --seeds 2 \
         --set request.nodes.task.replicas=8 --vary network.channel=none,{{}}",
        env!("CARGO_MANIFEST_DIR")
    ));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let study = std::fs::read_to_string(place.path("output/it/sweep/study.json")).unwrap();
    let study: serde_json::Value = serde_json::from_str(&study).unwrap();
    let is_main = |key: &str| {
        study["main_metrics"]
            .as_array()
            .unwrap()
            .contains(&key.into())
    };
    assert!(is_main("transmitted_bytes") && is_main("channel_busy") && !is_main("bytes"));
    assert!(ended.output.contains("busy share"), "{ended:?}");
}
