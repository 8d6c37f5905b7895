//! Ctrl-C.
#![cfg(unix)]

use std::io::{BufRead, BufReader};
use std::process::Stdio;
use std::time::Duration;

use itertools::Itertools;

use crate::place::{LONG, Place, Running, TWO_GROUPS};

/// Starts a long run and waits until it is under way.
fn start(place: &Place, arguments: &str) -> Running {
    run_until(place, arguments, "run begins")
}

/// Starts a command and waits until shortly after it has logged these words.
fn run_until(place: &Place, arguments: &str, words: &str) -> Running {
    wait_for(
        place.huddle_process(arguments).stdout(Stdio::piped()),
        words,
    )
}

/// The same for a process that is set up already.
fn wait_for(process: &mut std::process::Command, words: &str) -> Running {
    let mut running = Running(process.stderr(Stdio::piped()).spawn().unwrap());
    let mut error = BufReader::new(running.0.stderr.take().unwrap());
    let mut line = String::new();
    while !line.contains(words) {
        line.clear();
        assert!(
            error.read_line(&mut line).unwrap() > 0,
            "huddle ended before it said `{words}`"
        );
    }
    std::thread::spawn(move || std::io::copy(&mut error, &mut std::io::sink()));
    std::thread::sleep(Duration::from_millis(300));
    running
}

#[test]
fn an_interrupted_run_leaves_a_result_marked_as_partial() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let running = start(
        &place,
        "run -v --no-charts --format json --seeds 500 long.yaml",
    );
    running.interrupt();
    let ended = running.ended();
    assert_eq!(ended.code, Some(130));
    let lines: Vec<&str> = ended.output.lines().collect();
    let cores = std::thread::available_parallelism().map_or(1, |cores| cores.get());
    assert!(
        (1..=cores).contains(&lines.len()),
        "{} runs were begun, none of them later",
        lines.len()
    );
    let summary: serde_json::Value = serde_json::from_str(lines[0]).unwrap();
    assert_eq!(
        (&summary["partial"], &summary["verdict"]),
        (&true.into(), &"exhausted".into())
    );
    let folder = place.path("output/long/seed0-coalition-virtual");
    for file in ["summary.json", "timeline.csv", "scenario.yaml"] {
        assert!(folder.join(file).exists(), "{file} is missing");
    }
}

/// A folder with `hard.yaml`, whose run is short and whose optimum takes long to find.
fn hard() -> Place {
    let scenario = "version: 1\nname: hard\ncontainer:\n  generate: {topology: random_regular, \
                    degree: 4, nodes: 300}\n  attributes: {type: {constant: a}, load: {uniform: \
                    [0.0, 100.0]}}\nmapping: {t: a}\nexpect: {optimal: true}\n";
    let parts = Vec::from_iter((0..12).map(|part| format!("p{part}")));
    let nodes = parts
        .iter()
        .map(|part| format!("{part}: {{type: t}}"))
        .join(", ");
    let loads = parts
        .iter()
        .map(|part| format!("lt: {{node: {part}, attribute: load, value: 90}}"));
    let apart = parts
        .iter()
        .array_combinations()
        .map(|[one, other]| format!("diff: {{nodes: [{one}, {other}]}}"));
    let scenario = format!(
        "{scenario}request: {{nodes: {{{nodes}}}}}\nconditions: [{}]\n",
        loads.chain(apart).join(", ")
    );
    Place::with(&[("hard.yaml", &scenario)])
}

#[test]
fn an_interrupted_search_for_the_optimum_neither_fails_a_test_nor_is_blessed() {
    let place = hard();
    let text = || std::fs::read_to_string(place.path("hard.yaml")).unwrap();
    let before = text();
    let arguments = "test -v --bless --junit results.xml hard.yaml";
    let running = run_until(&place, arguments, "search for the optimum begins");
    running.interrupt();
    assert_eq!(running.ended().code, Some(130));
    let results = std::fs::read_to_string(place.path("results.xml")).unwrap();
    assert!(!results.contains("<failure"), "{results}");
    assert_eq!(text(), before);
}

/// Interrupts a comparison in its second run, and checks that only the first one counts.
fn keeps_one_of_two_runs(running: Running) {
    running.interrupt();
    let ended = running.ended();
    let study = &serde_json::from_str::<serde_json::Value>(&ended.output).unwrap()["study"];
    assert_eq!(
        (ended.code, &study["runs"], &study["interrupted"]),
        (Some(130), &1.into(), &1.into())
    );
}

#[test]
fn a_comparison_that_is_interrupted_in_the_search_for_an_optimum_keeps_the_finished_runs() {
    let place = hard();
    let easy = std::fs::read_to_string(place.path("hard.yaml"))
        .unwrap()
        .replace("diff:", "same:")
        .replace("nodes: 300", "nodes: 10");
    std::fs::write(place.path("easy.yaml"), easy).unwrap();
    let arguments =
        "compare -v -j 1 --no-charts --format json --with exact --problems 1 easy.yaml hard.yaml";
    keeps_one_of_two_runs(run_until(&place, arguments, "nodes=300"));
}

#[test]
fn an_interrupt_ends_a_heuristic_and_its_result_does_not_count() {
    // Three parts that must be apart never fit on two nodes, so evolution goes on.
    let scenario = "version: 1\nname: tight\ncontainer: {generate: {topology: path, nodes: 2}, \
                    attributes: {type: {constant: a}}}\nmapping: {t: a}\nrequest: {nodes: {x: \
                    {type: t}, y: {type: t}, z: {type: t}}}\nconditions: [{diff: {nodes: [x, y, \
                    z]}}]\n";
    let place = Place::with(&[("tight.yaml", scenario)]);
    let arguments = "compare -v -j 1 --no-charts --format json --seeds 1 --with \
                     coalition,evolutionary:max_steps=1000000 tight.yaml";
    keeps_one_of_two_runs(run_until(&place, arguments, "solver begins"));
}

#[test]
fn a_run_is_saved_if_the_search_for_its_optimum_is_interrupted() {
    let place = hard();
    let running = run_until(
        &place,
        "run -v --no-charts --format json hard.yaml",
        "run ended",
    );
    running.interrupt();
    let ended = running.ended();
    let summary: serde_json::Value = serde_json::from_str(&ended.output).unwrap();
    assert_eq!(
        (ended.code, &summary["verdict"]),
        (Some(130), &"converged".into())
    );
    assert!(
        summary["partial"] == true
            && summary["notices"]
                .to_string()
                .contains("optimum was interrupted")
    );
}

#[test]
fn an_interrupted_run_replaces_no_earlier_result() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let earlier = place.path("output/long/seed0-coalition-virtual");
    std::fs::create_dir_all(&earlier).unwrap();
    std::fs::write(earlier.join("summary.json"), "earlier").unwrap();
    let running = start(&place, "run -v --no-charts long.yaml");
    running.interrupt();
    assert_eq!(running.ended().code, Some(130));
    assert_eq!(
        std::fs::read_to_string(earlier.join("summary.json")).unwrap(),
        "earlier"
    );
    assert!(
        place
            .path("output/long/seed0-coalition-virtual-interrupted/summary.json")
            .exists()
    );
}

#[test]
fn a_second_interrupt_exits_immediately_without_an_incomplete_folder() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let running = start(&place, "run -v --no-charts long.yaml");
    running.interrupt();
    std::thread::sleep(Duration::from_millis(150));
    running.interrupt();
    assert_eq!(running.ended().code, Some(130));
    let folder = place.path("output/long/seed0-coalition-virtual");
    assert!(!folder.exists() || folder.join("summary.json").exists());
}

#[test]
fn two_signals_at_once_count_as_one() {
    let place = Place::with(&[("long.yaml", LONG)]);
    let running = start(&place, "run -v --no-charts long.yaml");
    // A stopped process gets both when it goes on, however slowly they are sent.
    for signal in ["STOP", "INT", "TERM", "CONT"] {
        running.signal(signal);
    }
    assert_eq!(running.ended().code, Some(130));
    assert!(
        place
            .path("output/long/seed0-coalition-virtual/summary.json")
            .exists()
    );
}

#[test]
fn runs_that_have_not_begun_count_as_missing_and_replace_no_earlier_study() {
    let place = Place::with(&[("it.yaml", TWO_GROUPS)]);
    for command in [
        "run --seeds 100000 --record summary",
        "compare --with greedy --seeds 100000",
    ] {
        let interrupted = || {
            let mut process =
                place.huddle_process(&format!("{command} -v --no-charts --format json it.yaml"));
            let output = place.path("printed");
            process.stdout(std::fs::File::create(&output).unwrap());
            let running = wait_for(&mut process, "begins");
            running.interrupt();
            assert_eq!({ running }.wait().code(), Some(130));
            let printed = std::fs::read_to_string(output).unwrap();
            serde_json::from_str::<serde_json::Value>(printed.lines().last().unwrap()).unwrap()
        };
        let first = interrupted();
        let second = interrupted();
        let runs = |key: &str| first["study"][key].as_u64().unwrap();
        assert_eq!(runs("runs") + runs("interrupted"), 100_000, "{command}");
        assert!(
            second["output"].as_str().unwrap().ends_with("-interrupted"),
            "{}",
            second["output"]
        );
    }
}
