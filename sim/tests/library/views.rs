//! What a run records of the nodes' views is consistent: holders, welfare, agreement and
//! reassignments all follow from the same views.

use std::collections::BTreeMap;

use huddle_problem::faults::FaultTimeline;
use huddle_sim::event::{Event, EventKind, MessageKind, TrafficClass};
use huddle_sim::model::{ContainerId, Stitching};
use huddle_sim::outcome::{RequestOutcome, Sample, ViewHistory};
use huddle_sim::plan::{MILLISECOND, Nanos, Plan, RuntimeKind, SECOND};
use itertools::Itertools;

use crate::support::{outcome, plan_of_text, plan_with, run, shipped_file, stem, with_a_request};

/// The view of each sampled node at a moment; `None` if it is down.
fn views_at(history: &ViewHistory, at: Nanos) -> BTreeMap<ContainerId, Option<u32>> {
    let changes = history.changes.iter().take_while(|change| change.at <= at);
    changes.map(|change| (change.node, change.view)).collect()
}

fn sample_at(outcome: &RequestOutcome, at: Nanos) -> &Sample {
    let samples = &outcome.time_series.samples;
    samples
        .iter()
        .rfind(|sample| sample.at <= at)
        .expect("the first sample is at the start")
}

fn shipped_plan(name: &str, set: &[(&str, &str)]) -> Plan {
    plan_with(&shipped_file(name), set)
}

#[test]
fn in_every_row_of_every_shipped_scenario_the_welfare_is_the_worth_of_the_holders() {
    for path in with_a_request() {
        let plan = plan_with(&path, &[]);
        if plan.instance.routes.is_some() {
            // The worth of routes depends on their order, which a row does not have.
            continue;
        }
        let faults = huddle_sim::run::Run::new(&plan, plan.run.seed)
            .map(|run| FaultTimeline::clone(run.timeline()))
            .expect("its faults are possible");
        let outcome = outcome(&plan, None);
        let samples = &outcome.request().time_series.samples;
        assert!(!samples.is_empty(), "{}", stem(&path));
        for sample in samples {
            let problem = faults.problem(sample.at);
            let mut holders = Stitching::from(sample.holders[..problem.request.len()].to_vec());
            holders.set_paths(sample.paths.clone());
            assert_eq!(
                sample.welfare,
                problem.welfare(&holders),
                "{} at {}",
                stem(&path),
                sample.at
            );
            assert!(
                !sample.is_valid || problem.is_valid(&holders),
                "{} at {}",
                stem(&path),
                sample.at
            );
        }
    }
}

#[test]
fn holders_and_agreement_are_those_of_the_most_common_recorded_view() {
    let classic = [("bidding.strategy", "classic")];
    for (name, set) in [
        ("edge-city", &[][..]),
        ("for-the-greater-good", &[]),
        ("for-the-greater-good", &classic),
        ("partition-heals", &[]),
        ("crash-and-restart", &[]),
        ("never-settles", &[]),
    ] {
        let outcome = outcome(&shipped_plan(name, set), None);
        let series = &outcome.request().time_series;
        for sample in &series.samples {
            let live: Vec<u32> = views_at(&series.views, sample.at)
                .into_values()
                .flatten()
                .collect();
            let counts = live
                .iter()
                .filter(|view| **view != ViewHistory::EMPTY)
                .counts();
            let most = counts.values().copied().max().unwrap_or(0);
            let case = format!("{name} {set:?} at {}", sample.at);
            assert_eq!(
                sample.agreement.unwrap(),
                most as f64 / live.len() as f64,
                "{case}"
            );
            let leading = series.views.views.iter().find(|view| {
                view.stitching.entries() == sample.holders
                    && *view.stitching.paths() == sample.paths
            });
            let nodes = leading.map(|view| counts.get(&view.number).copied().unwrap_or(0));
            assert_eq!(nodes, Some(most), "{case}");
        }
    }
}

#[test]
fn nodes_that_all_hold_one_invalid_view_agree_and_the_view_is_marked() {
    let outcome = outcome(&shipped_plan("agreed-but-invalid", &[]), None);
    let samples = &outcome.request().time_series.samples;
    let unanimous = samples
        .iter()
        .find(|sample| sample.views == 1 && sample.at > 0)
        .expect("all agree early on");
    assert_eq!(
        (
            unanimous.agreement.unwrap(),
            unanimous.welfare.to_f64(),
            unanimous.is_valid
        ),
        (1.0, 6.0, false)
    );
}

#[test]
fn the_two_sides_of_a_partition_hold_two_views() {
    let outcome = outcome(&shipped_plan("partition-heals", &[]), None);
    let views = views_at(&outcome.request().time_series.views, 3 * SECOND);
    let views: Vec<_> = views.into_values().collect();
    assert!(
        views[0] == views[1] && views[1] != views[2] && views[2] == views[3],
        "{views:?}"
    );
    assert_eq!(
        sample_at(outcome.request(), 3 * SECOND).agreement.unwrap(),
        0.5
    );
}

const PAIRS: &str = "version: 1
name: pairs
container:
  nodes: {A: {type: host}, B: {type: host}, C: {type: host}, D: {type: host}}
  edges: [[A, B], [B, C], [C, D]]
request:
  nodes:
    both: {type: part, scores: {A: 9, C: 8}}
    left: {type: part, scores: {B: 7}}
mapping: {part: host}
";

#[test]
fn a_node_that_crashes_for_good_has_a_view_until_then() {
    let plan = plan_of_text("pairs", &format!("{PAIRS}events: [{{at: 1s, crash: A}}]"));
    let outcome = outcome(&plan, None);
    let history = &outcome.request().time_series.views;
    let before = views_at(history, 900 * MILLISECOND);
    assert!(
        before.values().all_equal() && before[&ContainerId(0)] > Some(ViewHistory::EMPTY),
        "{before:?}"
    );
    assert_eq!(views_at(history, SECOND)[&ContainerId(0)], None);
    let is_valid =
        [900 * MILLISECOND, SECOND, Nanos::MAX].map(|at| sample_at(outcome.request(), at).is_valid);
    assert_eq!(
        is_valid,
        [true, false, true],
        "a holder that is down makes a view invalid"
    );
}

#[test]
fn a_request_node_is_held_twice_only_while_the_network_stays_split() {
    let held_twice = |events: &str| {
        let summary = run(&plan_of_text(
            "pairs",
            &format!("{PAIRS}events: [{events}]"),
        ));
        let request = summary.request();
        (
            request.held_twice.unwrap(),
            request.held_elsewhere.get("both").cloned(),
        )
    };
    let split = "{at: 1s, partition: [A, B]}";
    assert_eq!(
        held_twice(split),
        (2, Some(vec!["A".to_owned(), "C".to_owned()]))
    );
    assert_eq!(
        held_twice(&format!("{split}, {{at: 2s, heal: true}}")),
        (0, None)
    );
}

#[test]
fn the_histogram_has_each_message_in_the_interval_in_which_it_was_sent() {
    for (name, runtime) in [
        ("edge-city", RuntimeKind::Virtual),
        ("partition-heals", RuntimeKind::Virtual),
        ("for-the-greater-good", RuntimeKind::Live),
    ] {
        let mut plan = shipped_plan(name, &[]);
        plan.run.runtime = runtime;
        let mut events: Vec<Event> = Vec::new();
        let outcome = outcome(&plan, Some(&mut events));
        let histogram = &outcome.request().time_series.messages;
        let mut expected = vec![0; histogram.sent.len()];
        let is_own = |kind: MessageKind| kind.class() == TrafficClass::Protocol;
        for event in events
            .iter()
            .filter(|event| matches!(event.kind, EventKind::Sent { kind, .. } if is_own(kind)))
        {
            expected[(event.at / histogram.width) as usize] += 1;
        }
        assert_eq!(histogram.sent, expected, "{name}");
        assert_eq!(expected.iter().sum::<u64>(), outcome.messages, "{name}");
    }
}
