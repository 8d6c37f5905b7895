//! Runs with lost messages and nodes that come and go. Once faults stop, the run must fall silent,
//! and every part of the remaining graph must hold the stitching that brute force finds for it.
//!
//! `HUDDLE_SCHEDULES` sets the number of cases, from `HUDDLE_FIRST_SCHEDULE` on;
//! `just faults 100000` runs many. A failure names the case.

use huddle_samples::instances::{self, Mix};
use huddle_sim::Registry;
use huddle_sim::model::{ContainerId, Credits, Stitching};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::faults::{Detector, Fault, FaultEvent};
use huddle_sim::plan::{
    Auction, Distribution, Latency, MILLISECOND, Nanos, Plan, RuntimeKind, SECOND,
};
use huddle_sim::record::{InvariantSummary, Summary};
use huddle_sim::runtime::Control;
use huddle_sim::solver::exhaustive;

use crate::support::faulty::{Case, case};
use crate::support::{
    cases, from_environment, outcome_of_seed, plan_of_text, scaled, shipped_file, summed_up,
};

/// Runs a plan and checks the invariants that the strategy guarantees.
fn watched(plan: &Plan, seed: u64, replay: &str) -> Outcome {
    let registry = Registry::default();
    let mut run = registry.resolve(plan, seed).expect("a node is left");
    run.checks_events = true;
    let outcome = registry.execute(run, None, &Control::default()).unwrap();
    for InvariantSummary { name, ok, message } in summed_up(plan, &outcome).invariants {
        assert_ne!(ok, Some(false), "{name}: {message}; {replay}");
    }
    outcome
}

#[test]
fn once_faults_stop_every_remaining_part_finds_its_best_stitching_and_falls_silent() {
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    let mut judged = 0;
    for seed in first..first + cases("HUDDLE_SCHEDULES", 2_000) {
        let Case { plan, left, dead } = case(seed);
        if dead.len() == left.container.len() {
            continue;
        }
        let replay = format!("HUDDLE_FIRST_SCHEDULE={seed} just faults 1");
        let outcome = watched(&plan, seed, &replay);
        assert_eq!(outcome.verdict, Verdict::Converged, "{replay}");
        // Dead nodes are parts of their own here.
        let parts = left
            .container
            .components()
            .iter()
            .zip(exhaustive::best(&left).components);
        let best: Vec<(Stitching, Credits)> = parts
            .filter(|(nodes, _)| !dead.contains(&nodes[0]))
            .map(|(_, best)| (best.stitching, best.objective.welfare))
            .collect();
        let found: Vec<(Stitching, Credits)> = outcome
            .request()
            .components
            .iter()
            .map(|part| (part.stitching.clone(), part.welfare))
            .collect();
        assert_eq!(found, best, "{replay}");
        judged += 1;
    }
    assert!(judged > 0, "every node died in every run");
}

#[test]
fn every_strategy_keeps_its_invariants_under_faults() {
    for seed in 0..scaled(60) {
        for strategy in ["ascending", "cbba", "classic", "classic_sync", "coalition"] {
            let Case { mut plan, .. } = case(70_000 + seed);
            plan.bidding.strategy = strategy.to_owned();
            plan.bidding.auction = Auction::English;
            plan.run.until.messages = 20_000;
            watched(&plan, seed, &format!("{strategy}, case {}", 70_000 + seed));
        }
    }
}

#[test]
fn the_live_runtime_finds_the_best_stitching_despite_losses_and_crashes() {
    for seed in 0..3 {
        let instance = instances::feasible(80_000 + seed, &Mix::small());
        let best = exhaustive::best(&instance);
        let mut plan = Plan::new("live", instance);
        plan.run.runtime = RuntimeKind::Live;
        plan.network.injected = true;
        plan.network.latency =
            Latency::Sampled(Distribution::Uniform(MILLISECOND, 3 * MILLISECOND));
        plan.network.impairment.loss = 0.2;
        plan.network.impairment.duplication = 0.2;
        let interval = Some(20 * MILLISECOND);
        plan.faults.detector = Detector {
            interval,
            lost_after: Some(150 * MILLISECOND),
        };
        let crash = |at, node, lasts| FaultEvent {
            at,
            fault: Fault::Crash(node),
            lasts: Some(lasts),
        };
        let first = ContainerId(0);
        let second = ContainerId(3);
        plan.faults.events = vec![
            crash(20 * MILLISECOND, first, 400 * MILLISECOND),
            crash(100 * MILLISECOND, second, 30 * MILLISECOND),
        ];
        let outcome = watched(&plan, seed, &format!("seed {seed}"));
        assert_eq!(outcome.verdict, Verdict::Converged, "seed {seed}");
        assert_eq!(outcome.stitching(), best.stitching(), "seed {seed}");
        assert!(
            outcome.lost > 0 && outcome.duplicated > 0,
            "seed {seed}: no message was lost or none was duplicated"
        );
    }
}

#[test]
fn a_run_without_faults_sends_no_acknowledgement_and_no_probe() {
    let plan = Plan::new("smooth", instances::feasible(1, &Mix::small()));
    assert!(!plan.has_faults());
    let smooth = outcome_of_seed(&plan, 1, None);
    let mut resilient = plan;
    resilient.network.impairment.duplication = 1e-12;
    let acknowledged = outcome_of_seed(&resilient, 1, None);
    assert_eq!(acknowledged.stitching(), smooth.stitching());
    assert_eq!(
        (smooth.acknowledgements, smooth.heartbeats_per_second),
        (0, 0.0)
    );
    assert!(acknowledged.acknowledgements > 0 && acknowledged.heartbeats_per_second > 0.0);
}

#[test]
fn survivors_of_a_crash_agree_although_they_settle_on_something_else_than_in_the_end() {
    let text = "\
version: 1
name: away
container: {nodes: {A: {type: n, worth: 9}, B: {type: n, worth: 2}, C: {type: n, worth: 1}}, \
                edges: [[A, B], [B, C], [C, A]]}
request: {nodes: {r: {type: p}}}
mapping: {p: n}
credits: worth
events: [{at: 1s, crash: A, lasts: 3s}]
";
    let plan = crate::support::plan_of_text("away", text);
    let outcome = outcome_of_seed(&plan, 1, None);
    let at = |time: Nanos| {
        outcome
            .request()
            .time_series
            .samples
            .iter()
            .rfind(|sample| sample.at <= time)
            .expect("it was sampled")
    };
    let holder =
        |time| at(time).holders[0].map(|node| plan.instance.container.name(node).to_owned());
    assert_eq!(
        ["A", "B", "A"].map(str::to_owned).map(Some),
        [SECOND / 2, 3 * SECOND, Nanos::MAX].map(holder)
    );
    assert_eq!(
        [SECOND / 2, 3 * SECOND, Nanos::MAX].map(|time| at(time).agreement.unwrap()),
        [1.0; 3]
    );
    assert!(
        outcome
            .request()
            .time_series
            .samples
            .iter()
            .any(|sample| sample.at > SECOND && sample.agreement < Some(1.0))
    );
}

#[test]
fn copies_of_messages_that_wait_for_a_slow_node_do_not_swamp_it() {
    let text = "version: 1
name: slow
container: {generate: {topology: random_regular, degree: 8, nodes: 200}, attributes: {type: \
                {constant: host}, cpu: {uniform: [1, 900]}}}
request: {nodes: {a: {type: job}, b: {type: job}, c: {type: job}}}
mapping: {job: host}
capacity: 1
conditions: [{gte: {node: a, attribute: cpu, value: 1}}, {gte: {node: b, attribute: cpu, value: \
                1}}, {gte: {node: c, attribute: cpu, value: 1}}]
network: {latency: 1ms, processing: 5ms, loss: LOSS}
";
    let messages = |loss| {
        outcome_of_seed(&plan_of_text("slow", &text.replace("LOSS", loss)), 0, None).messages
    };
    let [plain, acknowledged] = ["0", "0.000000001"].map(messages);
    assert!(acknowledged < 4 * plain, "{plain} and {acknowledged}");
}

/// The outcome and the summary of a request for `x` on a path of nodes that bid 9, 5 and 2, with
/// these further sections.
fn on_a_path(sections: &str) -> (Outcome, Summary) {
    let text = format!(
        "version: 1
name: path
container: {{nodes: {{A: {{type: h, c: 9}}, B: {{type: h, c: 5}}, C: {{type: h, c: 2}}}}, edges: \
         [[A, B], [B, C]]}}
request: {{nodes: {{x: {{type: s}}}}}}
mapping: {{s: h}}
conditions: [{{gte: {{node: x, attribute: c, value: 1}}}}]
network: {{latency: 5ms}}
{sections}"
    );
    let plan = plan_of_text("path", &text);
    let outcome = outcome_of_seed(&plan, 0, None);
    let summary = summed_up(&plan, &outcome);
    (outcome, summary)
}

#[test]
fn a_run_is_judged_by_the_nodes_that_are_there_at_its_time_limit() {
    let judged = |event: &str, limit: &str| {
        let text = format!(
            "events: [{event}]\nrun: {{until: {{time: {limit}}}}}\nexpect: {{optimal: true}}"
        );
        let (_, summary) = on_a_path(&text);
        (
            summary
                .request()
                .stitching
                .get("x")
                .cloned()
                .unwrap_or_default(),
            summary.request().is_valid(),
            summary.expectations[0].ok,
        )
    };
    assert_eq!(
        judged("{at: 100s, crash: A}", "10s"),
        ("A".to_owned(), true, true)
    );
    assert_eq!(
        judged("{at: 100s, join: A}", "10s"),
        ("B".to_owned(), true, true)
    );
    assert_eq!(
        judged("{at: 1s, crash: A}", "1010ms"),
        // The others still give it to A, so nobody holds it.
        (String::new(), true, false)
    );
}

#[test]
fn the_time_series_before_a_change_is_that_of_the_problem_of_its_time() {
    let (outcome, summary) = on_a_path("events: [{at: 1s, attributes: {node: A, values: {c: 0}}}]");
    let samples = &outcome.request().time_series.samples;
    let before = samples
        .iter()
        .rfind(|sample| sample.at < SECOND)
        .expect("there are samples");
    assert_eq!(
        (
            before.welfare.to_f64(),
            before.agreement.unwrap(),
            summary.request().welfare
        ),
        (9.0, 1.0, 5.0)
    );
    assert_eq!(summary.disruptions[0].to_string(), "the problem changes");
}

#[test]
fn a_learned_route_avoids_links_and_nodes_that_are_down() {
    let way = |event: &str| {
        let text = std::fs::read_to_string(shipped_file("way-to-the-goal")).expect("it is shipped");
        let plan = plan_of_text("way", &format!("{text}\nevents: [{{at: 1s, {event}}}]"));
        summed_up(&plan, &outcome_of_seed(&plan, 0, None))
            .request()
            .stitching
            .get("5")
            .cloned()
    };
    assert_eq!(
        [way("link_down: ['1', '5']"), way("crash: '5'")],
        [Some("4".to_owned()), None]
    );
}
