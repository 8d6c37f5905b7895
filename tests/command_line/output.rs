//! The folder of a run.

use std::fs;
use std::path::{Path, PathBuf};

use crate::place::{Place, TWO_GROUPS, files_below};

const RUN: &str = "two-groups/seed42-coalition-virtual";

fn names(folder: &Path) -> Vec<String> {
    files_below(folder)
        .iter()
        .map(|file| file.display().to_string())
        .collect()
}

/// The content of a file; of a summary, all but what stands under `measured`.
fn comparable(file: &Path) -> Vec<u8> {
    let bytes = fs::read(file).expect("a readable file");
    if file.file_name().is_none_or(|name| name != "summary.json") {
        return bytes;
    }
    let mut summary: serde_json::Value = serde_json::from_slice(&bytes).expect("JSON");
    summary
        .as_object_mut()
        .expect("an object")
        .remove("measured")
        .expect("what was measured");
    serde_json::to_vec(&summary).expect("JSON")
}

#[test]
fn the_same_seed_gives_the_same_bytes_in_every_file() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let [one, other]: [PathBuf; 2] = ["one", "other"].map(|output| {
        assert_eq!(
            place.run(&format!("run --output {output} two.yaml")).code,
            Some(0)
        );
        place.path(output).join(RUN)
    });
    let files = files_below(&one);
    assert_eq!(files, files_below(&other));
    assert!(files.len() >= 9, "{files:?}");
    for file in files {
        assert_eq!(
            comparable(&one.join(&file)),
            comparable(&other.join(&file)),
            "{} differs",
            file.display()
        );
    }
}

#[test]
fn different_seeds_give_different_events_in_separate_folders() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts --record-format csv --seeds 2 two.yaml");
    let events = |seed: u32| {
        fs::read(place.path(&format!(
            "output/two-groups/seed{seed}-coalition-virtual/events.csv"
        )))
    };
    assert_ne!(events(42).unwrap(), events(43).unwrap());
}

#[test]
fn one_of_several_runs_can_be_repeated_by_its_seed_on_the_same_random_container() {
    let container = "container: {generate: {topology: erdos_renyi, nodes: 20, probability: 0.3, \
                     connected: true}, attributes: {type: {choice: [a, b]}, rank: {uniform_int: \
                     [0, 9]}}}";
    let drawn = format!(
        "version: 1\nname: drawn\n{container}\nrequest: {{nodes: {{x: {{type: t}}}}}}\nmapping: \
         {{t: [a, b]}}\nnetwork: {{latency: {{uniform: [1ms, 9ms]}}}}\nrun: {{seed: 42}}\n"
    );
    let place = Place::with(&[("drawn.yaml", &drawn)]);
    assert_eq!(
        place
            .run("run --no-charts --seeds 2 --output repeated drawn.yaml")
            .code,
        Some(0)
    );
    assert_eq!(
        place
            .run("run --no-charts --seed 43 --output replayed drawn.yaml")
            .code,
        Some(0)
    );
    let run = "drawn/seed43-coalition-virtual";
    for file in [
        "graph.json",
        "events.parquet",
        "timeline.csv",
        "view_changes.csv",
        "views.csv",
        "summary.json",
    ] {
        let [one, other] = ["repeated", "replayed"]
            .map(|output| comparable(&place.path(output).join(run).join(file)));
        assert_eq!(one, other, "{file} differs");
    }
    let recorded = place.path("replayed").join(run).join("scenario.yaml");
    fs::copy(recorded, place.path("recorded.yaml")).expect("a copy");
    assert_eq!(
        place
            .run("run --no-charts --output again recorded.yaml")
            .code,
        Some(0)
    );
    let [one, other] = ["replayed", "again"]
        .map(|output| comparable(&place.path(output).join(run).join("summary.json")));
    assert_eq!(one, other);
}

#[test]
fn parallel_runs_write_the_same_bytes_as_single_runs() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let runs = |output: &str| {
        let ended = place.run(&format!(
            "run --no-charts --seeds 12 --output {output} two.yaml"
        ));
        assert_eq!(ended.code, Some(0));
        ended.output.replace(output, "")
    };
    assert_eq!(
        runs("alpha"),
        runs("omega"),
        "the order of the seeds is that of the lines"
    );
    for seed in [42, 47, 53] {
        assert_eq!(
            place
                .run(&format!(
                    "run --no-charts --seed {seed} --output single two.yaml"
                ))
                .code,
            Some(0)
        );
        let run = format!("two-groups/seed{seed}-coalition-virtual");
        for file in ["events.parquet", "timeline.csv", "summary.json"] {
            let [one, other] = ["alpha", "single"]
                .map(|output| comparable(&place.path(output).join(&run).join(file)));
            assert_eq!(one, other, "{file} of seed {seed} differs");
        }
    }
    let repetition = "two-groups/repeat-seed42to53-coalition-virtual";
    assert_eq!(
        names(&place.path("alpha").join(repetition)),
        [
            "recipe.json",
            "runs.csv",
            "runs.parquet",
            "study.json",
            "variants.csv"
        ]
    );
    for file in ["runs.csv", "variants.csv"] {
        let [one, other] = ["alpha", "omega"]
            .map(|output| comparable(&place.path(output).join(repetition).join(file)));
        assert_eq!(one, other, "{file} differs");
    }
}

#[test]
fn repeated_runs_have_charts_that_fit_the_recording_level() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    assert_eq!(
        place.run("run --record summary --seeds 2 two.yaml").code,
        Some(0)
    );
    let left = names(&place.path("output/two-groups/repeat-seed42to43-coalition-virtual"));
    assert_eq!(
        left,
        [
            "ecdf.png",
            "ecdf.svg",
            "recipe.json",
            "report.html",
            "runs.csv",
            "runs.parquet",
            "study.json",
            "variants.csv"
        ]
    );
    assert_eq!(
        place.run("run --record metrics --seeds 2 two.yaml").code,
        Some(0)
    );
    let left = names(&place.path("output/two-groups/repeat-seed42to43-coalition-virtual"));
    let all = [
        "ecdf.png",
        "ecdf.svg",
        "recipe.json",
        "report.html",
        "runs.csv",
        "runs.parquet",
        "seeds.png",
        "seeds.svg",
        "study.json",
        "variants.csv",
    ];
    assert_eq!(left, all, "with their time series");
}

#[test]
fn options_choose_the_recording_level_and_the_charts() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let left = |options: &str| {
        assert_eq!(
            place.run(&format!("run {options} two.yaml")).code,
            Some(0),
            "{options}"
        );
        names(&place.path("output").join(RUN))
    };
    let always = ["graph.json", "scenario.yaml", "summary.json"].map(str::to_owned);
    assert_eq!(left("--no-charts --record summary"), always);
    let mut metrics = always.to_vec();
    metrics.extend(
        [
            "messages.csv",
            "timeline.csv",
            "view_changes.csv",
            "views.csv",
        ]
        .map(str::to_owned),
    );
    metrics.sort();
    assert_eq!(left("--no-charts --record metrics"), metrics);
    let mut events = metrics.clone();
    events.insert(0, "events.csv".to_owned());
    events.insert(3, "reasons.json".to_owned());
    assert_eq!(left("--no-charts --record-format csv"), events);
    let charted = left("--record events");
    for chart in [
        "convergence.svg",
        "convergence.png",
        "stitching.svg",
        "stability.png",
        "events.parquet",
    ] {
        assert!(
            charted.contains(&chart.to_owned()),
            "{chart} is missing from {charted:?}"
        );
    }
}

#[test]
fn events_of_a_large_container_are_not_recorded_by_default() {
    let large = TWO_GROUPS.replace("seed: 42", "seed: 42, until: {messages: 100}");
    let nodes = "container:\n  generate: {topology: ring, nodes: 20001}\n  attributes: {type: \
                 {cycle: [a, b]}, group: {constant: g}, rank: {constant: 3}}\n";
    let start = large.find("container:").unwrap();
    let end = large.find("request:").unwrap();
    let large = format!(
        "{}{nodes}{}",
        &large[..start],
        &large[end..large.find("expect:").unwrap()]
    );
    let place = Place::with(&[("large.yaml", &large)]);
    let ended = place.run("run --no-charts large.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(
        ended
            .output
            .contains("events are not recorded, as the container has more than 20,000 nodes")
    );
    assert!(!names(&place.path("output").join(RUN)).contains(&"events.parquet".to_owned()));
    place.run("run --no-charts --record events large.yaml");
    assert!(names(&place.path("output").join(RUN)).contains(&"events.parquet".to_owned()));
}

#[test]
fn very_many_events_are_recorded_only_on_request_but_always_checked() {
    let auction = "
version: 1
name: long
container:
  generate: {topology: random_regular, nodes: 100, degree: 4}
  attributes: {type: {constant: bidder}, x: {uniform: [0, 700]}, y: {uniform: [0, 700]}}
request:
  nodes: {item: {type: item, replicas: 100}}
  attributes: {x: {uniform: [0, 700]}, y: {uniform: [0, 700]}}
mapping: {item: bidder}
capacity: 1
credits: 1000 - distance(x, y, request.x, request.y)
bidding: {strategy: prices}
network: {latency: {uniform: [1ms, 10ms]}}
";
    let place = Place::with(&[("long.yaml", auction)]);
    let folder = place.path("output/long/seed0-prices-virtual");
    let summary = || -> serde_json::Value {
        serde_json::from_slice(&fs::read(folder.join("summary.json")).unwrap()).unwrap()
    };
    place.run("run --no-charts long.yaml");
    let by_default = summary();
    // Each message is sent and delivered.
    assert!(by_default["messages"].as_u64().unwrap() > 250_000);
    assert!(
        by_default["notices"]
            .to_string()
            .contains("more than 500,000")
    );
    assert!(!folder.join("events.parquet").exists());
    assert!(folder.join("timeline.csv").exists());

    place.run("run --no-charts --record events long.yaml");
    assert!(folder.join("events.parquet").exists());
    assert!(!summary()["notices"].to_string().contains("500,000"));
    assert_eq!(summary()["invariants"], by_default["invariants"]);
}

#[test]
fn events_can_be_recorded_for_some_nodes_which_the_summary_names() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let rows = |output: &str| -> Vec<String> {
        let text = fs::read_to_string(place.path(output).join(RUN).join("events.csv")).unwrap();
        text.lines().map(str::to_owned).collect()
    };
    let json = |output: &str, file: &str| -> serde_json::Value {
        serde_json::from_slice(&fs::read(place.path(output).join(RUN).join(file)).unwrap()).unwrap()
    };
    place.run("run --no-charts --record-format csv --output all two.yaml");
    let ended = place
        .run("run --no-charts --record-format csv --output some --record-node X --record-node X two.yaml");
    assert_eq!(ended.code, Some(0));
    let nodes = json("all", "graph.json")["container"]
        .as_array()
        .unwrap()
        .clone();
    let position = nodes
        .iter()
        .position(|node| node["name"] == "X")
        .unwrap()
        .to_string();
    let is_wanted = |row: &String| {
        let fields: Vec<&str> = row.split(',').collect();
        let is_of_a_message = ["sent", "delivered"].contains(&fields[2]);
        fields[0] == "time_ns" || fields[1] == position || is_of_a_message && fields[3] == position
    };
    let all = rows("all");
    let some = rows("some");
    assert_eq!(
        some,
        all.iter()
            .filter(|row| is_wanted(row))
            .cloned()
            .collect::<Vec<_>>()
    );
    assert!(some.len() > 5 && some.len() < all.len());
    assert_eq!(
        json("some", "summary.json")["event_nodes"],
        serde_json::json!(["X"])
    );
    assert_eq!(json("all", "summary.json").get("event_nodes"), None);
    assert!(
        ended.output.contains("recorded for 1 of "),
        "{}",
        ended.output
    );

    place.run("run --no-charts --record-format csv --output drawn --record-sample 2 two.yaml");
    assert_eq!(
        json("drawn", "summary.json")["event_nodes"]
            .as_array()
            .unwrap()
            .len(),
        2
    );
    let explained = place.run("explain some/two-groups").output;
    assert!(
        explained.contains("Bids were recorded for 1 of "),
        "{explained}"
    );
}

#[test]
fn wrong_event_options_are_refused_before_anything_is_run() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let refused = |options: &str| {
        let ended = place.run(&format!("run --no-charts {options} two.yaml"));
        assert_eq!(
            (ended.code, ended.output.as_str()),
            (Some(2), ""),
            "{options}"
        );
        assert!(!place.path("output").exists(), "{options}");
        ended.error
    };
    let unknown = refused("--record-node Q");
    assert!(
        unknown.contains("two.yaml: unknown container node `Q`; expected one of "),
        "{unknown}"
    );
    assert!(refused("--record-node X --record metrics").contains("only work with --record events"));
    assert!(refused("--record-sample 0").contains("0 is not in 1.."));
}

#[test]
fn no_temporary_files_are_left_behind() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    place.run("run --no-charts --record summary two.yaml");
    let left: Vec<String> = names(&place.path("output"))
        .into_iter()
        .filter(|file| !file.contains(RUN))
        .collect();
    assert!(left.iter().all(|file| file.ends_with(".lock")), "{left:?}");
}

/// Of two request nodes one is not requested any more from a moment on.
const GONE: &str = "\
version: 1
name: gone
container: {generate: {topology: ring, nodes: 6}, attributes: {type: {constant: a}}}
request: {nodes: {x: {type: t}, y: {type: t}}}
mapping: {t: a}
events: [{at: 2s, request: {nodes: {y: {type: t}}}}]
";

#[test]
fn a_run_whose_request_loses_a_node_is_recorded_with_all_nodes_and_can_be_read() {
    let place = Place::with(&[("gone.yaml", GONE)]);
    let ended = place.run("run gone.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let folder = place.path("output/gone/seed0-coalition-virtual");
    let summary: serde_json::Value =
        serde_json::from_slice(&fs::read(folder.join("summary.json")).unwrap()).unwrap();
    assert_eq!(
        (
            &summary["request_nodes"],
            summary["withdrawn"].as_array().map(Vec::len)
        ),
        (&1.into(), Some(1))
    );
    for command in ["report", "explain"] {
        let ended = place.run(&format!("{command} output/gone/seed0-coalition-virtual"));
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_run_does_not_report_the_peak_memory_of_an_earlier_one() {
    let scenario = |name: &str, nodes: u32| {
        format!(
            "{{version: 1, name: {name}, request: {{nodes: {{x: {{type: t}}}}}}, mapping: {{t: a}},
              container: {{generate: {{topology: star, nodes: {nodes}}}, attributes: {{type: {{constant: a}}}}}}}}"
        )
    };
    let place = Place::with(&[
        ("large.yaml", &scenario("large", 1_000)),
        ("small.yaml", &scenario("small", 2)),
    ]);
    let summaries = place
        .run("run --no-charts --format json large.yaml small.yaml")
        .json_lines();
    let peak = |run: usize| summaries[run]["measured"]["peak_memory_bytes"].as_u64();
    assert!(peak(0).is_some());
    assert_eq!(peak(1), None);
}

#[test]
fn the_stitching_of_many_holders_is_a_matrix() {
    for (holders, is_matrix) in [(15, false), (16, true)] {
        let requests: Vec<String> = (0..holders)
            .map(|it| format!("r{it}: {{type: t}}"))
            .collect();
        let scenario = format!(
            "version: 1
name: many
container: {{generate: {{topology: star, nodes: {holders}}}, attributes: {{type: {{constant: c}}}}}}
request: {{nodes: {{{}}}}}
mapping: {{t: c}}
capacity: 1
bidding: {{strategy: prices}}",
            requests.join(", ")
        );
        let place = Place::with(&[("many.yaml", &scenario)]);
        place.run("run many.yaml");
        let chart = place.path("output/many/seed0-prices-virtual/stitching.svg");
        let chart = std::fs::read_to_string(chart).unwrap();
        assert_eq!(chart.contains("A row for each holder"), is_matrix);
    }
}

#[test]
fn the_stitching_chart_takes_no_reserve_for_a_resource() {
    let scenario = "version: 1\nname: lot\nmapping: {t: c}\nresources: {cpu: {}}\ncredits: 9\n\
        container: {nodes: {A: {type: c, cpu: 4}}}\n\
        request: {nodes: {x: {type: t, reserve: 7, weight: 2, demand: {cpu: 3}}}}";
    let place = Place::with(&[("lot.yaml", scenario)]);
    place.run("run --record summary lot.yaml");
    let chart = place.path("output/lot/seed0-coalition-virtual/stitching.svg");
    let chart = std::fs::read_to_string(chart).unwrap();
    assert!(chart.lines().any(|line| line == "cpu 3 of 4"), "{chart}");
}
