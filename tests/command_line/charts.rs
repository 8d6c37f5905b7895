//! What charts and figures show, against the tables of their runs.

use std::collections::BTreeMap;
use std::fs;

use itertools::Itertools;

use crate::place::Place;

type Row = BTreeMap<String, String>;

fn table(place: &Place, file: &str) -> Vec<Row> {
    let rows = csv::Reader::from_path(place.path(file))
        .unwrap()
        .into_deserialize();
    rows.map(Result::unwrap).collect()
}

/// The texts of a chart, in the order in which they are drawn.
fn texts(place: &Place, file: &str) -> Vec<String> {
    let svg = fs::read_to_string(place.path(file)).unwrap();
    let lines = svg.lines().tuple_windows();
    let texts = lines.filter(|(_, end)| *end == "</text>");
    texts.map(|(text, _)| text.to_owned()).collect()
}

/// Nodes in two zones. Without a condition, nothing but `age` would come first.
const ZONES: &str = "\
version: 1
name: it
container:
  generate: {topology: ring, nodes: 6}
  attributes:
    type: {constant: host}
    age: {uniform: [1, 9]}
    load: {cycle: [10, 70]}
    zone: {cycle: [east, west]}
request: {nodes: {x: {type: t}, y: {type: t}}}
mapping: {t: host}
network: {latency: {uniform: [1ms, 40ms]}}
";

#[test]
fn nodes_are_coloured_by_the_attribute_that_decides() {
    for (rest, key) in [
        (
            "conditions: [{lt: {node: x, attribute: load, value: 50}}]",
            "load 10",
        ),
        (
            "conditions: [{nshare: {nodes: [x, y], attribute: zone}}]\ncredits: load",
            "zone west",
        ),
        ("credits: load", "load 10"),
    ] {
        let place = Place::with(&[("it.yaml", &format!("{ZONES}{rest}"))]);
        place.run("run it.yaml");
        let texts = texts(&place, "output/it/seed0-coalition-virtual/stitching.svg");
        assert!(texts.iter().any(|text| text == key), "{texts:?}");
        assert!(!texts.iter().any(|text| text.starts_with("age")));
    }
}

#[test]
fn the_maps_of_an_english_auction_follow_its_bids_to_the_end() {
    let auction =
        "credits: 10 * age\ncapacity: 1\nbidding: {strategy: {ascending: {increment: 1}}}";
    let place = Place::with(&[("it.yaml", &format!("{ZONES}{auction}"))]);
    place.run("run it.yaml");
    let folder = "output/it/seed0-ascending-virtual";
    let texts = texts(&place, &format!("{folder}/convergence.svg"));
    let sums = texts.iter().filter_map(|text| text.strip_prefix("bids: "));
    let sums: Vec<f64> = sums.map(|sum| sum.parse().unwrap()).collect();
    let prices = table(&place, &format!("{folder}/prices.csv"));
    let finals = prices.iter().rev().unique_by(|row| &row["request"]);
    let total: f64 = finals.map(|row| row["price"].parse::<f64>().unwrap()).sum();
    assert_eq!(sums.len(), 6);
    assert!((sums[5] - total).abs() < 0.1, "{sums:?} for {total}");
    for (before, after) in sums.iter().tuple_windows() {
        assert!(
            (0.1 * total..0.35 * total).contains(&(after - before)),
            "{sums:?}"
        );
    }
    let heading = |name: &str| {
        texts
            .iter()
            .position(|text| text.starts_with(name))
            .unwrap()
    };
    assert!(heading("Progress:") < heading("Agreement:"));
}

fn swept() -> Place {
    let place = Place::with(&[("it.yaml", &format!("{ZONES}credits: age"))]);
    let ended = place.run(
        "sweep it.yaml --name it --no-charts --seeds 5 --vary network.loss=0,0.1 --vary \
         bidding.strategy=coalition,contract_net",
    );
    assert_eq!(ended.code, Some(0), "{ended:?}");
    place
}

#[test]
fn differences_from_a_baseline_are_those_within_pairs_of_runs() {
    let place = swept();
    let runs = table(&place, "output/it/sweep/runs.csv");
    let fields = ["network.loss", "bidding.strategy"];
    for (field, baseline) in [(1, "contract_net"), (0, "0.1")] {
        let line =
            format!("figure output/it/sweep/study.json --metric messages --baseline {baseline}");
        let ended = place.run(&format!("{line} --format markdown"));
        assert!(ended.output.contains("within pairs of runs"), "{ended:?}");
        let written =
            fs::read_to_string(place.path("output/it/sweep/study-difference.md")).unwrap();
        assert_eq!(written.lines().count(), 6);
        for row in written.lines().skip(2) {
            let cells = row
                .split('|')
                .skip(1)
                .map(|it| it.trim().replace(['\\', ','], ""))
                .collect_vec();
            let messages = |values: [&str; 2]| {
                let own = runs
                    .iter()
                    .filter(|run| fields.map(|it| run[it].as_str()) == values);
                own.map(|run| run["messages"].parse::<f64>().unwrap())
                    .collect_vec()
            };
            let own = [cells[0].as_str(), cells[1].as_str()];
            let mut base = own;
            base[field] = baseline;
            let differences = messages(own).into_iter().zip(messages(base));
            let differences = differences.map(|(own, base)| own - base).collect_vec();
            let mean = differences.iter().sum::<f64>() / 5.0;
            let squares: f64 = differences.iter().map(|it| (it - mean).powi(2)).sum();
            // The 97.5% quantile of Student's t with four degrees of freedom.
            let margin = 2.776_445 * (squares / 4.0 / 5.0).sqrt();
            for (shown, expected) in cells[2].replace('−', "-").split(" ± ").zip([mean, margin])
            {
                let decimals = shown.split_once('.').map_or(0, |(_, digits)| digits.len());
                let rounding = 0.501 / 10_f64.powi(decimals as i32);
                assert!(
                    (shown.parse::<f64>().unwrap() - expected).abs() <= rounding,
                    "{row}: {mean} ± {margin}"
                );
            }
            assert!(cells[2].contains('±') || margin == 0.0, "{row}");
        }
        assert_eq!(place.run(&format!("{line} --format svg")).code, Some(0));
        let texts = texts(&place, "output/it/sweep/messages-difference.svg");
        assert!(texts.iter().any(|text| text == "difference in messages"));
    }
}

#[test]
fn a_baseline_is_found_as_a_number() {
    let place = swept();
    let table = |baseline: &str| {
        let ended = place.run(&format!(
            "figure output/it/sweep/study.json --format markdown --baseline {baseline}"
        ));
        assert_eq!(ended.code, Some(0), "{ended:?}");
        fs::read_to_string(place.path("output/it/sweep/study-difference.md")).unwrap()
    };
    assert_eq!(table("network.loss=0.0"), table("0"));
    assert_eq!(table("1e-1"), table("0.1"));
    assert_ne!(table("0.0"), table("0.10"));
}

#[test]
fn a_difference_between_shares_of_runs_has_the_ends_of_its_interval() {
    let place = Place::with(&[("it.yaml", &format!("{ZONES}credits: age"))]);
    place.run("sweep it.yaml --name it --no-charts --seeds 8 --set network.loss=0.1 --vary run.until.time=1ms,1h");
    let ended = place.run(
        "figure output/it/sweep/study.json --baseline 1h --metric converged --format markdown",
    );
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let written = fs::read_to_string(place.path("output/it/sweep/study-difference.md")).unwrap();
    // Bonett and Price, for 8 of 8 pairs: −0.8 ± 1.96 √((1 − 0.64) / 10), cut off at −1.
    assert!(written.contains("| −100 [−100 to −43] |"), "{written}");
}

#[test]
fn prices_come_before_traffic_in_the_table_and_in_a_figure_of_differences() {
    let market = include_str!("../../scenarios/jobs/market.yaml");
    let place = Place::with(&[("it.yaml", market)]);
    let ended = place.run(
        "sweep it.yaml --name it --no-charts --seeds 2 --set workload.until.jobs=300 \
         --vary workload.arrivals.rate=1,2 --vary bidding.payment=vcg,first_price",
    );
    let (_, table) = ended.output.split_once("rate, payment").unwrap();
    let [price, messages] = ["mean price", "messages"].map(|name| table.find(name).unwrap());
    assert!(price < messages, "{table}");

    let ended = place.run("figure output/it/sweep/study.json --baseline vcg --format svg");
    assert!(
        ended.output.contains("mean_price-difference.svg"),
        "{ended:?}"
    );
}

#[test]
fn a_caption_says_that_a_log_scale_cuts_off_an_interval() {
    let place = Place::with(&[("it.yaml", &format!("{ZONES}credits: age"))]);
    place.run("sweep it.yaml --name it --no-charts --seeds 5 --vary network.loss=0,0.1");
    let file = place.path("output/it/sweep/study.json");
    let mut study: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    for (low, options, is_cut) in [
        (1, "--log-y", false),
        (-5, "--log-y", true),
        (-5, "", false),
    ] {
        study["variants"][1]["metrics"]["messages"]["low"] = low.into();
        fs::write(&file, study.to_string()).unwrap();
        let ended = place.run(&format!(
            "figure output/it/sweep/study.json --metric messages --format svg {options}"
        ));
        assert_eq!(ended.code, Some(0), "{ended:?}");
        assert_eq!(ended.output.contains("lower edge"), is_cut, "{ended:?}");
    }
}

#[test]
fn a_mission_that_is_cut_short_says_so_and_has_missed_no_open_task() {
    let mission = "version: 1
name: it
container: {nodes: {r: {type: r, x: 0, y: 0, speed: 1}}}
request: {nodes: {far: {type: t, x: 50, y: 0, duration: 30}}}
mapping: {t: r}
routes: {objective: makespan}
mission: {}
";
    for (time, is_stopped) in [("60s", true), ("90s", false)] {
        let place = Place::with(&[(
            "it.yaml",
            &format!("{mission}run: {{until: {{time: {time}}}}}"),
        )]);
        let screen = place.run("run it.yaml --strategy ssi").output;
        assert_eq!(
            screen.contains("exhausted with 1 task open"),
            is_stopped,
            "{screen}"
        );
        for chart in ["trajectories", "progress", "visits"] {
            let texts = texts(&place, &format!("output/it/seed0-ssi-virtual/{chart}.svg"));
            assert_eq!(
                texts[0].starts_with("Stopped early"),
                is_stopped,
                "{texts:?}"
            );
        }
    }
}

#[test]
fn a_log_scale_and_a_baseline_are_drawn_or_refused_with_a_reason() {
    let place = swept();
    let figure = |options: &str| place.run(&format!("figure output/it/sweep/study.json {options}"));
    assert_eq!(
        figure("--log-y --metric messages --format svg").code,
        Some(0)
    );
    let texts = texts(&place, "output/it/sweep/messages-log.svg");
    assert_eq!(texts[0], "messages (log scale)");
    assert!(
        texts.iter().any(|text| text == "100") && texts[1] != "0",
        "{texts:?}"
    );
    for (options, reason) in [
        ("--log-y --metric held_twice", "needs values above 0"),
        ("--log-y --metric valid", "a share of runs"),
        ("--log-y --format latex", "a table has no axes"),
        ("--log-y --baseline coalition", "cannot be used with"),
        ("--baseline cbba", "bidding.strategy=coalition"),
    ] {
        let ended = figure(options);
        assert!(
            ended.code == Some(2) && ended.error.contains(reason),
            "{ended:?}"
        );
    }
    fs::remove_file(place.path("output/it/sweep/runs.csv")).unwrap();
    assert!(figure("--baseline coalition").error.contains("runs.csv"));
}
