//! What the summary of a request says of faults: for how long a request node is held twice, and how long
//! the nodes take to recover.

use std::collections::BTreeSet;

use huddle_sim::model::{ContainerId, RequestId};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{MILLISECOND, Nanos, Plan, SECOND};
use huddle_sim::record::Summary;
use itertools::Itertools;

use crate::support::{Dice, outcome, plan_of_text, run, scaled, summed_up};

/// A line of four nodes, whose ends are the best holders of `db`.
const LINE: &str = "container:
  nodes: {A: {type: h, v: 9}, B: {type: h, v: 1}, C: {type: h, v: 2}, D: {type: h, v: 5}}
  edges: [[A, B], [B, C], [C, D]]
request: {nodes: {db: {type: s}}}
mapping: {s: h}
credits: v
";

fn plan(keys: &str) -> Plan {
    plan_of_text("split", &format!("version: 1\nname: split\n{keys}\n"))
}

fn line_with(keys: &str) -> Summary {
    run(&plan(&format!("{LINE}{keys}")))
}

#[test]
fn a_partition_is_held_twice_from_its_detection_to_its_end() {
    let summary = line_with("events: [{at: 1s, partition: [D], lasts: 10s}]");
    let request = summary.request();
    let [span] = &request.split_brain[..] else {
        panic!("{:?}", request.split_brain);
    };
    assert_eq!((&*span.request, span.until_ms), ("db", 11_000.0));
    assert_eq!(span.holders, ["A", "D"]);
    assert!((1_300.0..1_500.0).contains(&span.from_ms), "{span:?}");
    assert_eq!(request.held_twice_ms, Some(span.until_ms - span.from_ms));
    assert_eq!(request.held_twice, Some(0));
}

#[test]
fn nothing_is_held_twice_without_a_partition() {
    for keys in ["", "events: [{at: 1s, crash: A, lasts: 10s}]"] {
        assert_eq!(line_with(keys).request().held_twice_ms, Some(0.0), "{keys}");
    }
}

#[test]
fn split_brain_that_never_ends_meets_no_upper_bound() {
    let meets = |lasts: &str, bound: &str| {
        let events = format!("events: [{{at: 1s, partition: [D]{lasts}}}]");
        line_with(&format!("{events}\nexpect: {{held_twice_ms: {bound}}}")).meets_expectations()
    };
    assert!(meets(", lasts: 2s", "{at_most: 2000}"));
    assert!(!meets(", lasts: 3s", "{at_most: 2000}"));
    assert!(!meets("", "{at_most: 2000}"));
    assert!(meets("", "{at_least: 0}"));
}

/// An outage of a node, or of the link between it and the next one on a ring.
struct Outage {
    node: usize,
    is_of_link: bool,
    from: Nanos,
    until: Nanos,
}

/// The time held twice on a ring, from the recorded views of all nodes and the outages.
fn judged_time(outcome: &Outcome, nodes: usize, outages: &[Outage]) -> Nanos {
    let history = &outcome.request().time_series.views;
    let changes = history.changes.iter().map(|change| change.at);
    let ends = outages.iter().flat_map(|it| [it.from, it.until]);
    let moments = BTreeSet::from_iter(changes.chain(ends).chain([outcome.ended_at]));
    let is_split = |at: Nanos| {
        let is_out = |node: usize, is_of_link: bool| {
            let mut all = outages.iter();
            all.any(|it| {
                (it.node, it.is_of_link) == (node, is_of_link) && (it.from..it.until).contains(&at)
            })
        };
        // Whether one node reaches another if it goes round the ring in the order of the numbers.
        let reaches = |from: usize, to: usize| {
            let passed = (from..from + nodes).map(|node| node % nodes);
            let mut passed = passed.take_while(|node| *node != to);
            passed.all(|node| !is_out(node, true) && !is_out(node, false))
        };
        let holds = |node: usize, request: usize| {
            let node = ContainerId::at(node);
            let mut own = history.changes.iter();
            let number = own.rfind(|it| it.node == node && it.at <= at);
            let number = number.and_then(|change| change.view);
            let view = history.views.iter().find(|it| Some(it.number) == number);
            view.is_some_and(|it| it.stitching.get(RequestId::at(request)) == Some(node))
        };
        (0..2).any(|request| {
            let holders = (0..nodes)
                .filter(|node| holds(*node, request))
                .collect_vec();
            let mut pairs = holders.iter().cartesian_product(&holders);
            pairs.any(|(one, other)| !reaches(*one, *other) && !reaches(*other, *one))
        })
    };
    let spans = moments.into_iter().tuple_windows();
    let split = spans.filter(|(from, _)| is_split(*from));
    split.map(|(from, until)| until - from).sum()
}

#[test]
fn the_time_held_twice_is_what_the_recorded_views_give_under_random_outages() {
    let mut with_split_brain = 0;
    for seed in 0..scaled(200) {
        let dice = &mut Dice { seed, thrown: 0 };
        let nodes = 3 + dice.below(4);
        let mut outages = Vec::new();
        let mut events = Vec::new();
        for _ in 0..2 + dice.below(3) {
            let node = dice.below(nodes);
            let is_of_link = dice.below(3) > 0;
            let from = dice.below(2_000) as Nanos * MILLISECOND;
            let lasts = (1 + dice.below(3_000)) as Nanos * MILLISECOND;
            let fault = if is_of_link {
                format!("link_down: [n{node}, n{}]", (node + 1) % nodes)
            } else {
                format!("crash: n{node}, memory: {}", dice.below(2) == 0)
            };
            events.push(format!("{{at: {from}ns, {fault}, lasts: {lasts}ns}}"));
            outages.push(Outage {
                node,
                is_of_link,
                from,
                until: from + lasts,
            });
        }
        let text = format!(
            "container:
  generate: {{topology: ring, nodes: {nodes}}}
  attributes: {{type: {{constant: h}}, v: {{uniform: [1, 9]}}}}
request: {{nodes: {{x: {{type: s}}, y: {{type: s}}}}}}
mapping: {{s: h}}
credits: v
capacity: {}
bidding: {{strategy: {}}}
events: [{}]
run: {{seed: {seed}}}",
            1 + dice.below(2),
            ["coalition", "cbba"][dice.below(2)],
            events.join(", ")
        );
        let plan = plan(&text);
        let outcome = outcome(&plan, None);
        let judged = judged_time(&outcome, nodes, &outages);
        let summary = summed_up(&plan, &outcome);
        let judged_ms = judged as f64 / MILLISECOND as f64;
        assert_eq!(summary.request().held_twice_ms, Some(judged_ms), "{text}");
        let recoveries = summary.disruptions.iter().filter_map(|it| it.recovery_ms);
        let longest = recoveries.reduce(f64::max);
        assert_eq!(summary.request().longest_recovery_ms, longest, "{text}");
        with_split_brain += u64::from(judged > SECOND / 10);
    }
    assert!(with_split_brain > scaled(200) / 4, "{with_split_brain}");
}

#[test]
fn the_time_to_recover_does_not_depend_on_how_long_a_partition_lasts() {
    let [short, long] = ["2s", "200s"].map(|lasts| {
        let summary = line_with(&format!(
            "events: [{{at: 1s, partition: [D], lasts: {lasts}}}]"
        ));
        summary.request().longest_recovery_ms.expect("they recover")
    });
    assert!(short < 200.0 && long < 200.0, "{short} and {long}");
}

#[test]
fn recovery_from_a_lasting_change_counts_across_later_events() {
    let summary = line_with("events: [{at: 1s, crash: A}, {at: 1100ms, crash: B}]");
    let [first, second] = [0, 1].map(|it| summary.disruptions[it].recovery_ms.expect("they do"));
    assert!(
        (first - second - 100.0).abs() < 1e-6,
        "{first} and {second}"
    );
    assert_eq!(summary.request().longest_recovery_ms, Some(first));
}

#[test]
fn the_time_to_recover_holds_for_more_events_and_samples_than_are_listed() {
    let longest = |crashes: usize| {
        let crash = |number| format!("{{at: {}s, crash: A, lasts: 1s}}", 1 + 2 * number);
        let summary = line_with(&format!("events: [{}]", (0..crashes).map(crash).join(", ")));
        let times = summary.disruptions.iter().map(|it| it.recovery_ms);
        assert!(times.into_iter().all(|time| time > Some(0.0)));
        summary.request().longest_recovery_ms.expect("they recover")
    };
    // Heartbeats are 100 ms apart, and a crash can fall anywhere between two of them.
    let [few, many] = [3, 600].map(longest);
    assert!((many - few).abs() <= 100.0, "{few} and {many}");
}

#[test]
fn an_agreement_on_an_invalid_stitching_is_no_recovery() {
    let keys = LINE.replace("{db: {type: s}}", "{x: {type: s}, y: {type: s}}")
        + "conditions: [{diff: {nodes: [x, y]}}]
bidding: {strategy: cbba}
events: [{at: 1s, link_down: [C, D], lasts: 2s}]";
    let summary = run(&plan(&keys));
    let healed = &summary.disruptions[1];
    assert_eq!(summary.verdict, "converged");
    assert!(healed.invalid_after_ms > Some(0.0), "{healed:?}");
    assert_eq!(healed.recovery_ms, None);
    assert_eq!(summary.request().longest_recovery_ms, None);
}

#[test]
fn each_span_names_the_holders_of_all_its_time() {
    let summary = line_with("events: [{at: 1s, partition: [D], lasts: 10s}, {at: 8s, crash: A}]");
    let holders_at = |at_ms: f64| {
        let mut spans = summary.request().split_brain.iter();
        let span = spans.find(|it| (it.from_ms..it.until_ms).contains(&at_ms));
        span.expect("it is held twice").holders.join(" ")
    };
    assert_eq!([5_000.0, 10_000.0].map(holders_at), ["A D", "C D"]);
}

#[test]
fn partitions_that_never_heal_and_hold_the_same_have_not_recovered() {
    for later in ["", ", {at: 5s, leave: B}"] {
        let summary = line_with(&format!("events: [{{at: 1s, partition: [D]}}{later}]"));
        assert_eq!(summary.request().longest_recovery_ms, None, "{later}");
        let cut = &summary.disruptions[0];
        assert!(cut.recovery_ms.is_none() && cut.invalid_after_ms.is_some());
    }
}

#[test]
fn a_harmless_event_before_a_crash_is_noticed_does_not_shorten_its_recovery() {
    let longest = |further: &str| {
        let summary = line_with(&format!("events: [{{at: 5s, crash: D}}{further}]"));
        summary.request().longest_recovery_ms.expect("they recover")
    };
    for at_ms in [5_010, 5_150, 5_290] {
        let glitch = format!(", {{at: {at_ms}ms, link_down: [A, B], lasts: 1ms}}");
        assert_eq!(longest(&glitch), longest(""), "{at_ms}");
    }
}
