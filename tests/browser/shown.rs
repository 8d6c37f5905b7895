//! A page shows what the files of its run have: nothing more, in words, and rounded.

use itertools::Itertools;
use serde_json::Value as Json;

use crate::browser::Browser;
use crate::charts::tooltip;
use crate::runs::Run;

/// Its loads are random, so they have 16 digits.
const LOADS: &str = "\
version: 1
name: loads
container:
  generate: {topology: random_regular, nodes: 6, degree: 3}
  attributes: {type: {constant: host}, load: {uniform: [0.0, 50.0]}}
request: {nodes: {x: {type: part}}}
mapping: {part: host}
conditions: [{lt: {node: x, attribute: load, value: 80}}]
network: {latency: {uniform: [1ms, 9ms]}}
";

/// `B` never hears that `A` holds the only request node.
const UNHEARD: &str = "\
version: 1
name: unheard
container:
  nodes: {A: {type: host, rank: 2}, B: {type: other, rank: 1}}
  edges: [[A, B]]
request: {nodes: {x: {type: part}}}
mapping: {part: host}
credits: rank
bidding: {strategy: classic}
network: {latency: 1ms, loss: 0.99, transport: raw}
";

#[test]
#[ignore = "needs a browser"]
fn messages_by_kind_end_with_the_last_delivery() {
    // Its last message comes 300 ms before its end.
    let prices = include_str!("../../scenarios/strategies/prices.yaml");
    let tables = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/strategies/tables/");
    let run = Run::of(&prices.replace("tables/", tables), "--record-format csv");
    let events = run.table("events.csv");
    let delivered = events.iter().filter(|row| row["kind"] == "delivered");
    let mut tab = Browser::shared().open(&run.page());
    // The area below the lines, in deliveries.
    let drawn = tab.value(
        "(async () => {
            const {AXIS, CHARTS} = await import('huddle/charts.js');
            const chart = CHARTS.find(it => it.title.textContent.startsWith('Messages by kind'));
            chart.lane.id = 'kinds';
            const count = time => chart.tooltips.map(describe => describe(time))
                .reduce((sum, text) => sum + Number(text.match(/: (\\d+) in/)[1]), 0);
            const [, number, unit] = chart.small.textContent.match(/([\\d.]+) (\\S+)$/);
            const interval = number * {'µs': 1, ms: 1e3}[unit];
            let sum = 0;
            for (let time = interval / 2; time < AXIS.end + interval / 2; time += interval) {
                sum += count(Math.min(time, AXIS.end));
            }
            return sum;
        })()",
    );
    assert_eq!(drawn, delivered.count());
    assert!(tooltip(&mut tab, "#kinds", 0.99).contains("bids: 0 in"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_run_that_never_settles_says_what_repeats() {
    let quiet = Run::of(include_str!("../../scenarios/never-settles.yaml"), "");
    assert_eq!(quiet.summary()["cycle"]["view_changes"], 0);
    let text = Browser::shared().open(&quiet.page()).text("#outcome");
    assert!(
        text.starts_with("No view changes") && text.contains("same messages"),
        "{text}"
    );

    let restless = Run::of(
        include_str!("../../scenarios/robots/needs-bid-warping.yaml"),
        "",
    );
    let text = Browser::shared().open(&restless.page()).text("#outcome");
    let (repeats, _) = text.split_once(". ").unwrap();
    let summary = restless.summary();
    let changes = summary["cycle"]["changes"].as_array().unwrap();
    assert!(
        !changes.is_empty() && repeats.contains("ach period"),
        "{text}"
    );
    for change in changes {
        assert!(
            repeats.contains(change["request"].as_str().unwrap()),
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs a browser"]
fn valid_under_disagreement_is_said_of_the_holdings() {
    let run = Run::of(UNHEARD, "");
    let summary = run.summary();
    assert_eq!(summary["verdict"], "disagreement");
    assert_eq!(summary["valid"], true);
    let mut tab = Browser::shared().open(&run.page());
    assert!(tab.text("#verdict").contains("Disagreement"));
    assert!(tab.text("#outcome").contains("These holdings are valid"));
    let printed = run
        .place
        .run("run scenario.yaml --no-charts -o again")
        .output;
    assert!(printed.contains("holdings complete, valid"), "{printed}");
}

#[test]
#[ignore = "needs a browser"]
fn long_fractions_are_rounded_and_short_times_have_a_unit_of_their_own() {
    let run = Run::of(LOADS, "");
    let holder = run.summary()["stitching"]["x"].clone();
    let graph = run.json("graph.json");
    let mut nodes = graph["container"].as_array().unwrap().iter();
    let node: &Json = nodes.find(|node| node["name"] == holder).unwrap();
    let load = node["attributes"]["load"].as_f64().unwrap();
    assert!(load.to_string().len() > 12, "{load}");

    let mut tab = Browser::shared().open(&run.page());
    tab.choose("#look", holder.as_str().unwrap());
    for part in ["#inspector", "#conditions"] {
        let text = tab.text(part);
        let words = text.split_whitespace().tuple_windows();
        let mut loads = words.filter(|(word, _)| *word == "load");
        let shown = loads.find_map(|(_, next)| next.parse::<f64>().ok());
        let shown = shown.unwrap_or_else(|| panic!("{text}"));
        assert!(
            (shown - load).abs() < 1e-4 && shown.to_string().len() <= 8,
            "{text}"
        );
    }
    let times = tab.value(
        "import('huddle/format.js').then(({formatDuration}) =>
            [52.3e6, 90e6].map(time => formatDuration(time, 1800e6, 4)))",
    );
    assert_eq!(times, serde_json::json!(["52.3 s", "1.5 min"]));
}
