//! One request whose edges need paths: strategies, solvers, faults, and what is reported.
//! `brute_force` has the independent judge.
//!
//! `HUDDLE_INSTANCES` sets the number of random problems.

use std::ops::Range;

use huddle_samples::instances::{self, Mix};
use huddle_sim::Registry;
use huddle_sim::facets::views::explanation::{Explainer, Explanation, Settings, Shortfall};
use huddle_sim::model::{ContainerId, EdgeId, Path, Paths};
use huddle_sim::outcome::Verdict;
use huddle_sim::parameter::WorkKinds;
use huddle_sim::plan::faults::{Fault, FaultEvent};
use huddle_sim::plan::{Auction, MILLISECOND, Nanos, Plan, SECOND, Start};
use huddle_sim::record::{Recording, Summary};
use huddle_sim::solver::conflict::{self, Feasibility};
use huddle_sim::solver::{self, Limits, Status, exact, exhaustive};
use itertools::Itertools;

use crate::support::{
    Dice, cases, outcome, outcome_of_seed, plan_of_text, run, summed_up, varied_latency,
};

/// From A to C, the direct link has room for one of two streams. The way over B has room for both.
const TRIANGLE: &str = "version: 1
name: triangle
container:
  nodes: {A: {type: mast}, B: {type: switch}, C: {type: room}}
  edges: [{from: A, to: C, bw: 10}, {from: A, to: B, bw: 20}, {from: B, to: C, bw: 20}]
resources: {bw: {of: edges}}
request:
  nodes: {camera: {type: source}, store: {type: sink}, detect: {type: sink}}
  edges: [{from: camera, to: store, demand: {bw: 8}}, {from: camera, to: detect, demand: {bw: 6}}]
mapping: {source: mast, sink: room}
network: {latency: 1ms}
";

fn seeds() -> Range<u64> {
    0..cases("HUDDLE_INSTANCES", 300)
}

fn paths(summary: &Summary) -> Vec<String> {
    let paths = summary.request().paths.iter().flatten();
    paths.map(|path| path.path.join(" ")).collect()
}

fn explain(plan: &Plan, request: &str) -> Explanation {
    let recording = Recording {
        summary: run(plan),
        ..Recording::default()
    };
    let explainer = Explainer::new(plan, &recording, Settings::default()).unwrap();
    explainer.explain(explainer.find(request).unwrap())
}

#[test]
fn every_strategy_finds_the_paths_or_names_those_that_do() {
    let registry = Registry::default();
    for spec in registry.specs().of(WorkKinds::Request) {
        let mut plan = plan_of_text("triangle", TRIANGLE);
        plan.bidding.strategy.clone_from(&spec.name);
        if let Err(refusal) = registry.can_run(&plan) {
            let refusal = refusal.to_string();
            let able = "these can: `ascending`, `cbba`, `coalition`, `contract_net`";
            assert!(refusal.ends_with(able), "{refusal}");
            continue;
        }
        let summary = run(&plan);
        assert_eq!(paths(&summary), ["A C", "A B C"], "{}", spec.name);
        assert_eq!(summary.request().welfare, 3.0 - 8.0 - 12.0);
        let loads = summary.request().link_loads.iter().map(|it| it.load);
        assert_eq!(loads.collect_vec(), [8.0, 6.0, 6.0]);
    }
}

#[test]
fn exact_is_as_good_as_trying_everything_and_no_solver_is_wrong_about_its_paths() {
    for seed in seeds() {
        let instance = instances::random(seed, &Mix::paths());
        let best = exhaustive::best(&instance);
        for solver in solver::all().into_iter().filter(|it| !it.needs_routes) {
            let solved = solver.solve(&instance, seed, Limits::NONE);
            let name = solver.name;
            let is_valid = instance.is_valid(solved.stitching());
            assert_eq!(
                solved.status() != Status::Invalid,
                is_valid,
                "{name} {seed}"
            );
            assert_eq!(solved.objective(), instance.objective(solved.stitching()));
            assert!(!is_valid || solved.objective() <= best.objective());
            if name == "exact" {
                assert_eq!(solved.status(), Status::Optimal { lowest: true }, "{seed}");
                assert_eq!(solved.objective(), best.objective(), "{seed}");
            }
        }
        let is_complete = instance.request.is_complete(best.stitching());
        let has_required = instance.request.nodes.iter().map(|it| it.necessity);
        if has_required.dedup().count() == 1 {
            let is_feasible = conflict::find(&instance, Limits::NONE) == Feasibility::Feasible;
            assert_eq!(is_feasible, is_complete, "{seed}");
        }
    }
}

#[test]
fn exact_claims_no_optimum_where_edges_have_too_many_pairs_of_hosts() {
    let text = "version: 1
name: ring
container:
  generate: {topology: ring, nodes: 1500}
  attributes: {type: {constant: host}}
request: {nodes: {x: {type: task}, y: {type: task}}, edges: [[x, y]]}
mapping: {task: host}
capacity: 1
link_cost: 1";
    let instance = plan_of_text("ring", text).instance;
    let solved = exact::solve(&instance, Limits::NONE);
    assert!(matches!(solved.status(), Status::Bounded(_)));
    assert!(instance.is_valid(solved.stitching()));
}

/// A random problem in which nodes and links fail, some of them for good.
fn plan_with_faults(seed: u64, strategy: &str) -> Plan {
    let mut dice = Dice { seed, thrown: 0 };
    let mut instance = instances::random(seed, &Mix::paths());
    if strategy == "cbba" {
        instance.conditions.retain(|it| it.as_attribute().is_some());
    }
    let mut plan = Plan::new("faults", instance);
    plan.bidding.strategy = strategy.to_owned();
    plan.network.latency = varied_latency();
    plan.run.until.time = 3_600 * SECOND;
    match dice.below(4) {
        0 => plan.bidding.start = Start::Nodes(vec![ContainerId(0)]),
        1 => {
            plan.bidding.auction = Auction::Dutch {
                duration: 100 * MILLISECOND,
                start: None,
            };
        }
        _ => {}
    }
    let container = &plan.instance.container;
    for _ in 0..dice.below(4) {
        let node = ContainerId::at(dice.below(container.len()));
        let fault = match (dice.below(6), container.neighbours(node).first()) {
            (0..3, Some(neighbour)) => Fault::LinkDown(node, *neighbour),
            (3, _) => Fault::Pause(node),
            (4, _) => Fault::Leave(node),
            _ => Fault::Crash(node),
        };
        let lasts = dice.below(5_000) as Nanos * MILLISECOND;
        plan.faults.events.push(FaultEvent {
            at: dice.below(3) as Nanos * dice.below(100) as Nanos * MILLISECOND,
            fault,
            lasts: (dice.below(2) == 0).then_some(lasts),
        });
    }
    plan
}

#[test]
fn after_faults_coalition_has_the_best_paths_over_the_links_that_are_left() {
    for seed in seeds() {
        let outcome = outcome_of_seed(&plan_with_faults(seed, "coalition"), seed, None);
        assert_eq!(outcome.verdict, Verdict::Converged, "{seed}");
        let request = outcome.request();
        let best = exhaustive::best(&request.problem);
        for (found, best) in request.components.iter().zip(&best.components) {
            assert_eq!(request.problem.violations(&found.stitching), [], "{seed}");
            let objective = request.problem.objective(&found.stitching);
            assert_eq!(objective, best.objective, "{seed}");
        }
    }
}

#[test]
fn after_faults_cbba_agrees_on_paths_that_overload_no_link() {
    let mut with_paths = 0;
    for seed in seeds() {
        let outcome = outcome_of_seed(&plan_with_faults(seed, "cbba"), seed, None);
        assert_eq!(outcome.verdict, Verdict::Converged, "{seed}");
        let request = outcome.request();
        for found in &request.components {
            assert_eq!(request.problem.violations(&found.stitching), [], "{seed}");
        }
        let mut paths = outcome.stitching().paths().values();
        with_paths += u64::from(paths.any(|path| !path.links.is_empty()));
    }
    assert!(with_paths >= seeds().end / 10, "{with_paths}");
}

#[test]
fn a_view_is_invalid_from_the_failure_of_its_link_until_it_has_another_path() {
    let text = format!("{TRIANGLE}events: [{{at: 1s, link_down: [A, C]}}]");
    let plan = plan_of_text("triangle", &text);
    let outcome = outcome(&plan, None);
    let summary = summed_up(&plan, &outcome);
    assert_eq!(paths(&summary), ["A B C", "A B C"]);
    assert!(summary.request().longest_recovery_ms > Some(0.0));

    let samples = &outcome.request().time_series.samples;
    let (before, after) = samples.split_at(samples.partition_point(|it| it.at < SECOND));
    let before = before.last().unwrap();
    assert_eq!((before.is_valid, before.welfare.to_f64()), (true, -17.0));
    assert_eq!((after[0].is_valid, &after[0].paths), (false, &before.paths));
}

#[test]
fn the_invariants_fail_if_a_link_is_overloaded_or_a_path_too_slow() {
    let text = TRIANGLE.replace("{bw: 8}", "{bw: 8}, latency: {at_most: 1ms}");
    let plan = plan_of_text("triangle", &text);
    let verdicts = |nodes: &[u32], links: &[u32]| {
        let path = Path {
            nodes: nodes.iter().copied().map(ContainerId).collect(),
            links: links.iter().copied().map(EdgeId).collect(),
        };
        let mut outcome = outcome(&plan, None);
        let stitching = &mut outcome.request_mut().components[0].leading_view;
        stitching.set_paths(Paths::from([(0, path.clone()), (1, path)]));
        let invariants = summed_up(&plan, &outcome).invariants;
        let checked = invariants.iter().filter(|it| it.ok.is_some());
        checked.map(|it| it.ok).collect_vec()
    };
    assert_eq!(verdicts(&[0, 2], &[0]), [Some(false), Some(true)]);
    assert_eq!(verdicts(&[0, 1, 2], &[1, 2]), [Some(true), Some(false)]);
}

#[test]
fn an_explanation_names_the_link_that_is_full() {
    let detour = explain(&plan_of_text("triangle", TRIANGLE), "detect");
    let full = "the link A–C is full (bw 2 of 10 left)";
    assert_eq!(detour.paths[0].detour.as_deref(), Some(full));

    // No other edge is to blame if the link could not carry this one alone.
    let text = TRIANGLE.replace("bw: 10", "bw: 7");
    let narrow = explain(&plan_of_text("triangle", &text), "store");
    let too_narrow = "the link A–C is too narrow (bw 7)";
    assert_eq!(narrow.paths[0].detour.as_deref(), Some(too_narrow));

    let text = TRIANGLE
        .replace("bw: 20", "bw: 1")
        .replace("store: {type: sink", "store: {required: true, type: sink")
        .replace("camera: {type", "camera: {required: true, type");
    let blocked = explain(&plan_of_text("triangle", &text), "detect");
    let why = &blocked.rivals[0].why;
    let expected = format!("leaves camera → detect (bw 6) without a path, since {full}");
    assert!(why.starts_with(&expected), "{why}");
    let Some(Shortfall::Conflict { demands, .. }) = blocked.shortfall else {
        panic!("{:?}", blocked.shortfall)
    };
    assert!(demands.contains(&"a path for camera → detect (bw 6)".to_owned()));
}

#[test]
fn a_link_that_only_a_move_would_fill_is_not_called_full() {
    let text = include_str!("../../../scenarios/paths/service-chain.yaml");
    let firewall = explain(&plan_of_text("chain", text), "firewall");
    let west = firewall.rivals.iter().find(|it| it.node == "west").unwrap();
    let link = "the link west–south would have to carry ingress → firewall as well";
    assert!(west.why.contains(link), "{}", west.why);
    assert!(!west.why.contains("is full"), "{}", west.why);
}

#[test]
fn expected_paths_are_compared() {
    let is_met = |paths: &str| {
        let text = format!("{TRIANGLE}expect: {{paths: {{camera: {paths}}}}}");
        run(&plan_of_text("triangle", &text)).meets_expectations()
    };
    assert!(is_met("{store: [A, C], detect: [A, B, C]}"));
    assert!(!is_met("{detect: [A, C]}"));
    assert!(!is_met("{store: null}"));
}
