//! Compares explanations of runs on random instances with brute force.

use std::time::Duration;

use huddle_record::{Measured, Recording};
use huddle_runtime::Control;
use huddle_samples::effort::{sample_size, scaled};
use huddle_samples::instances::{self, Mix};
use huddle_scenario as scenario;
use huddle_solver::exhaustive;

use super::*;
use crate::Registry;
use crate::views::summary::{by_name, violations};
use huddle_results::summarise;

fn run(plan: &Plan, seed: u64) -> Recording {
    let outcome = Registry::default()
        .run(plan, seed, None, &Control::default())
        .expect("nothing is recorded");
    let summary = summarise(plan, seed, &outcome, Measured::default());
    Recording {
        summary,
        ..Recording::default()
    }
}

fn settings() -> Settings {
    Settings {
        rivals: usize::MAX,
        alternatives: usize::MAX,
        after_valid_moves: true,
        time: Some(Duration::from_secs(20)),
    }
}

#[test]
fn every_container_node_of_the_part_is_explained_once() {
    for seed in 0..scaled(200) {
        let plan = Plan::new("random", instances::random(seed, &Mix::everything()));
        let recording = run(&plan, seed);
        let explainer = Explainer::new(
            &plan,
            &recording,
            Settings {
                alternatives: 0,
                ..settings()
            },
        );
        let explainer = explainer.expect("the recording is of this plan");
        for request in explainer.requests() {
            let explanation = explainer.explain(request);
            let ruled_out: usize = explanation
                .ruled_out
                .iter()
                .map(|ruled_out| ruled_out.nodes)
                .sum();
            let all = plan.instance.container.len();
            let bidders = explanation.rivals.len() + usize::from(explanation.holder.is_some());
            assert_eq!(bidders, explanation.bidders, "seed {seed}");
            assert_eq!(ruled_out + bidders, all, "seed {seed}: {explanation:?}");
        }
    }
}

#[test]
fn no_alternative_to_an_optimum_is_better_and_each_is_what_brute_force_finds() {
    let mut compared = 0;
    let mut left_out = 0;
    for seed in 0..scaled(120) {
        let plan = Plan::new("random", instances::random(900 + seed, &Mix::coupled()));
        let recording = run(&plan, seed);
        let explainer =
            Explainer::new(&plan, &recording, settings()).expect("the recording is of this plan");
        let run = (
            recording.summary.request().stitching.len(),
            recording.summary.request().welfare,
        );
        for request in explainer.requests() {
            for rival in explainer.explain(request).rivals {
                let found = rival.alternative.expect("all were asked for");
                assert!(found.proven, "seed {seed}");
                assert!(
                    (found.stitched, found.welfare) <= run,
                    "seed {seed}: {rival:?} beats {run:?}"
                );
                assert!(
                    !rival.why.contains("not the best"),
                    "seed {seed}: {rival:?}"
                );
                let node = plan
                    .instance
                    .container
                    .find(&rival.node)
                    .expect("it exists");
                let pinned = alternative::pinned(&plan.instance, request, node);
                let pinned = std::sync::Arc::new(pinned).undivided();
                let (best, welfare) =
                    exhaustive::best_of_part(&pinned, 0, u64::MAX).expect("no limit is set");
                assert_eq!(
                    (found.stitched, found.welfare),
                    (best.stitched(), welfare.to_f64()),
                    "seed {seed}"
                );
                // Of equally good stitchings, one in which the rival holds it may be shown.
                assert!(
                    found.holds || best.get(request) != Some(node),
                    "seed {seed}"
                );
                compared += 1;
                left_out += u64::from(!found.holds);
            }
        }
    }
    assert!(
        compared > scaled(500) && left_out > scaled(20),
        "{compared} compared, {left_out} left out"
    );
}

#[test]
fn a_swap_has_a_gain_exactly_if_it_breaks_nothing_and_it_is_the_difference_in_welfare() {
    let mut valid = 0;
    let mut broken = 0;
    for seed in 0..sample_size(150) {
        let plan = Plan::new(
            "random",
            instances::random(4_000 + seed, &Mix::everything()),
        );
        let recording = run(&plan, seed);
        let settings = Settings {
            alternatives: 0,
            ..settings()
        };
        let explainer =
            Explainer::new(&plan, &recording, settings).expect("the recording is of this plan");
        let before = plan.instance.violations(&explainer.stitching).len();
        for request in explainer.requests() {
            let together = obstacle::together(&plan.instance, request);
            for rival in explainer.explain(request).rivals {
                let node = plan
                    .instance
                    .container
                    .find(&rival.node)
                    .expect("it exists");
                let mut swapped = explainer.stitching.clone();
                for request in &together {
                    swapped.set(*request, Some(node));
                }
                let violations = plan.instance.violations(&swapped);
                assert_eq!(
                    rival.gain.is_some(),
                    violations.len() <= before,
                    "seed {seed}: {rival:?}"
                );
                match rival.gain {
                    None => broken += 1,
                    Some(gain) => {
                        let welfare = plan.instance.welfare(&swapped)
                            - plan.instance.welfare(&explainer.stitching);
                        assert_eq!(gain, welfare.to_f64(), "seed {seed}");
                        valid += 1;
                    }
                }
            }
        }
    }
    assert!(
        valid > sample_size(200) && broken > sample_size(200),
        "{valid} valid, {broken} broken"
    );
}

fn of_text(text: &str) -> Plan {
    let strategies = Registry::default().specs();
    let overrides = scenario::Overrides::default();
    let path = std::path::Path::new("memory.yaml");
    scenario::load_text(text, path, &overrides, &strategies).expect("the scenario is sound")
}

const COLLIDING: &str = "\
version: 1
name: colliding
container:
  nodes:
    A: {type: a, rank: 9, group: g}
    B: {type: a, rank: 2, group: g}
    C: {type: a, rank: 3}
    D: {type: b, rank: 9}
    E: {type: a}
  edges: [[A, B], [B, C], [C, D], [D, E]]
request: {nodes: {x: {type: t}, y: {type: t}, z: {type: t}}}
mapping: {t: a}
conditions:
  - gt: {node: x, attribute: rank, value: 5}
  - gt: {node: y, attribute: rank, value: 5}
  - gt: {node: z, attribute: rank, value: 10}
  - diff: {nodes: [x, y]}
";

#[test]
fn an_unstitched_request_node_lists_how_many_nodes_each_condition_rules_out_and_what_conflicts() {
    let plan = of_text(COLLIDING);
    let recording = run(&plan, 1);
    let explainer =
        Explainer::new(&plan, &recording, settings()).expect("the recording is of this plan");
    let z = explainer.explain(explainer.find("z").expect("it exists"));
    let reasons: Vec<(usize, &str)> = z
        .ruled_out
        .iter()
        .map(|ruled_out| (ruled_out.nodes, ruled_out.reason.as_str()))
        .collect();
    assert_eq!(
        reasons,
        [
            (3, "rank not above 10"),
            (1, "no `rank`"),
            (1, "wrong type (not a)")
        ]
    );
    let y = explainer.explain(explainer.find("y").expect("it exists"));
    assert_eq!(y.bidders, 1);
    let demands = [
        "mapping of x",
        "mapping of y",
        "rank gt 5 for x",
        "rank gt 5 for y",
        "diff over x, y",
    ];
    let demands = demands.map(str::to_owned).to_vec();
    assert_eq!(
        y.shortfall,
        Some(Shortfall::Conflict {
            demands,
            smallest: true,
            tied_to: Vec::new()
        })
    );
}

#[test]
fn a_boosted_bid_names_its_boosts() {
    let mut plan = of_text(COLLIDING);
    plan.bidding.strategy = "classic".to_owned();
    let boosts = auction::boosts(&plan);
    let bid = |credits| Bid {
        at_ms: 0.0,
        credits,
    };
    let boost = |credits, last: f64| {
        auction::boost(
            &boosts,
            credits,
            &[bid(Some(credits)), bid(Some(last)), bid(None)],
        )
    };
    assert_eq!(boost(4.0, 6.0).as_deref(), Some("1.5 (assigned_boost)"));
    assert_eq!(boost(4.0, 5.0).as_deref(), Some("1.25 (bid_boost)"));
    assert_eq!(
        boost(4.0, 7.5).as_deref(),
        Some("1.875 (assigned_boost and bid_boost)")
    );
    assert_eq!(
        boost(4.0, 9.0).as_deref(),
        Some("2.25 (assigned_boost, 2 times)")
    );
    assert_eq!(
        (boost(4.0, 4.0), auction::boost(&boosts, 4.0, &[])),
        (None, None)
    );
}

#[test]
fn a_request_node_that_does_not_exist_and_a_recording_of_another_run_are_refused() {
    let plan = of_text(COLLIDING);
    let recording = run(&plan, 1);
    let explainer =
        Explainer::new(&plan, &recording, settings()).expect("the recording is of this plan");
    let message = explainer.find("q").expect_err("there is none").to_string();
    assert_eq!(message, "no request node \"q\"; the request has x, y, z");
    let other = Plan::new("other", instances::random(3, &Mix::medium()));
    assert!(Explainer::new(&other, &recording, settings()).is_err());
    let mut with_other_credits = recording.clone();
    with_other_credits.summary.request_mut().welfare += 0.001;
    let error = Explainer::new(&plan, &with_other_credits, settings())
        .err()
        .expect("the welfare differs");
    assert!(
        error.to_string().contains("credits that give a welfare of"),
        "{error}"
    );
}

/// Replaces the run's stitching by one with random bidders, whatever that breaks.
fn restitch(plan: &Plan, recording: &mut Recording, seed: u64) -> Stitching {
    let instance = &plan.instance;
    let mut stitching = Stitching::empty(instance.request.len());
    for (position, request) in instance.request.ids().enumerate() {
        let bids = |node: &ContainerId| instance.base_credits(*node, request).is_ok();
        let bidders: Vec<ContainerId> = instance.container.nodes().filter(bids).collect();
        let drawn = huddle_problem::random::unit(huddle_problem::random::mix(
            1_000 * seed + position as u64,
        ));
        stitching.set(
            request,
            bidders
                .get((drawn * bidders.len() as f64) as usize)
                .copied(),
        );
    }
    recording.summary.request_mut().stitching = by_name(instance, &stitching);
    recording.summary.request_mut().welfare = instance.welfare(&stitching).to_f64();
    let holdings = huddle_problem::outcome::Holdings::agreed(instance, &stitching);
    recording.summary.request_mut().held_twice = Some(0);
    recording.summary.request_mut().held_elsewhere.clear();
    recording.summary.request_mut().violations = violations(instance, None, &holdings);
    recording.summary.request_mut().valid =
        Some(recording.summary.request_mut().violations.is_empty());
    stitching
}

#[test]
fn what_a_swap_fixes_and_breaks_agrees_with_the_violations_before_and_after_it() {
    let mut mended = 0;
    let mut kept = 0;
    let mut invalid = 0;
    for seed in 0..250 {
        let plan = Plan::new(
            "random",
            instances::random(9_000 + seed, &Mix::everything()),
        );
        let instance = &plan.instance;
        let mut recording = run(&plan, seed);
        let stitching = restitch(&plan, &mut recording, seed);
        let before = instance.violations(&stitching).len();
        let settings = Settings {
            alternatives: 0,
            ..settings()
        };
        let explainer =
            Explainer::new(&plan, &recording, settings).expect("the recording is of this plan");
        for request in explainer.requests() {
            let explanation = explainer.explain(request);
            assert_eq!(explanation.valid, before == 0, "seed {seed}");
            let parts = recording.summary.request().violations.iter();
            assert_eq!(
                explanation.violations.len(),
                parts
                    .filter(|part| part.nodes.contains(&explanation.request))
                    .count()
            );
            for rival in explanation.rivals {
                let node = instance.container.find(&rival.node).expect("it exists");
                let mut swapped = stitching.clone();
                let moved = obstacle::together(instance, request);
                for request in &moved {
                    swapped.set(*request, Some(node));
                }
                let after = instance.violations(&swapped).len();
                assert_eq!(rival.valid, after == 0, "seed {seed}: {rival:?}");
                assert_eq!(
                    before + rival.breaks.len(),
                    after + rival.fixes.len(),
                    "seed {seed}: {rival:?}"
                );
                assert_eq!(
                    rival.gain.is_some(),
                    rival.breaks.is_empty(),
                    "seed {seed}: {rival:?}"
                );
                if before == 0 {
                    continue;
                }
                invalid += 1;
                assert!(
                    !rival.why.contains("not the best"),
                    "beside an invalid one: {rival:?}"
                );
                assert_eq!(
                    rival.why.contains("be valid"),
                    rival.valid,
                    "seed {seed}: {rival:?}"
                );
                let stays = rival.breaks.is_empty() && after > 0;
                assert_eq!(
                    rival.why.contains("stays broken"),
                    stays,
                    "seed {seed}: {rival:?}"
                );
                mended += usize::from(rival.valid);
                kept += usize::from(stays);
            }
        }
    }
    assert!(
        mended > 50 && kept > 50 && invalid > 500,
        "{mended} mended, {kept} kept, {invalid} invalid"
    );
}

#[test]
fn unlisted_rivals_with_as_many_credits_as_the_last_listed_one_are_counted_separately() {
    let mut equal = 0;
    let mut fewer = 0;
    for seed in 0..100 {
        let plan = Plan::new("random", instances::random(500 + seed, &Mix::everything()));
        let recording = run(&plan, seed);
        let settings = Settings {
            rivals: 1,
            alternatives: 0,
            ..settings()
        };
        let explainer =
            Explainer::new(&plan, &recording, settings).expect("the recording is of this plan");
        let whole = Explainer::new(
            &plan,
            &recording,
            Settings {
                alternatives: 0,
                ..self::settings()
            },
        );
        let whole = whole.expect("the recording is of this plan");
        for request in explainer.requests() {
            let listed = explainer.explain(request);
            let all = whole.explain(request).rivals;
            let [last] = listed.rivals.as_slice() else {
                continue;
            };
            let as_much = all[1..]
                .iter()
                .filter(|rival| rival.credits == last.credits)
                .count();
            assert_eq!(
                (listed.rivals_more, listed.rivals_more_equal),
                (all.len() - 1, as_much),
                "seed {seed}"
            );
            equal += as_much;
            fewer += all.len() - 1 - as_much;
        }
    }
    assert!(equal > 20 && fewer > 20, "{equal} equal, {fewer} fewer");
}

const FEW_ZONES: &str = "\
version: 1
name: few-zones
container:
  nodes: {a: {type: n, zone: a}, b: {type: n, zone: b}, c: {type: n, zone: c}}
  edges: [[a, b], [b, c], [c, a]]
request: {nodes: {r: {type: p}, s: {type: p}, t: {type: p}}}
mapping: {p: n}
conditions: [nshare: {nodes: [r, s, t], attribute: zone}]
events: [{at: 1s, crash: a}]
";

#[test]
fn nodes_that_were_lost_neither_complete_a_stitching_nor_compete_for_it() {
    let plan = of_text(FEW_ZONES);
    let recording = run(&plan, 1);
    let explainer =
        Explainer::new(&plan, &recording, settings()).expect("the recording is of this plan");
    let left_out = explainer.explain(explainer.find("t").expect("it exists"));
    assert_eq!(
        (left_out.holder, left_out.nodes, left_out.bidders),
        (None, plan.instance.container.len(), 2)
    );
    assert!(
        matches!(left_out.shortfall, Some(Shortfall::Conflict { .. })),
        "{:?}",
        left_out.shortfall
    );
    let alternatives = left_out
        .rivals
        .iter()
        .map(|rival| rival.alternative.expect("it was sought").stitched);
    assert_eq!(alternatives.collect::<Vec<_>>(), [2, 2]);
}

#[test]
fn a_reason_names_the_request_nodes_that_would_move_too() {
    let plan = of_text(
        "version: 1\nname: same\ncontainer: {nodes: {A: {type: h}, B: {type: h}}, edges: [[A, \
         B]]}\nmapping: {t: h}
request: {nodes: {x: {type: t, scores: {A: 1, B: 5}}, y: {type: t, scores: {A: 10, B: \
         1}}}}\nconditions: [{same: {nodes: [x, y]}}]",
    );
    let recording = run(&plan, 1);
    let explainer =
        Explainer::new(&plan, &recording, settings()).expect("the recording is of this plan");
    let x = explainer.explain(explainer.find("x").expect("it exists"));
    assert_eq!(x.rivals[0].why, "together with y: worth 5 less");
}

/// The explanation of a request node in a stitching that a run is made to have ended with.
fn explained(plan: &Plan, holders: &[Option<u32>], request: &str) -> Explanation {
    let holders = holders.iter().map(|holder| holder.map(ContainerId));
    let stitching = Stitching::from(holders.collect_vec());
    let mut recording = run(plan, 1);
    let summary = recording.summary.request_mut();
    summary.stitching = by_name(&plan.instance, &stitching);
    summary.welfare = plan.instance.welfare(&stitching).to_f64();
    let explainer =
        Explainer::new(plan, &recording, settings()).expect("the recording is of this plan");
    explainer.explain(explainer.find(request).expect("it exists"))
}

#[test]
fn leaving_a_request_node_out_is_judged_by_how_necessary_it_is() {
    let plan = of_text(
        "version: 1\nname: necessity\ncontainer: {nodes: {A: {type: h}, B: {type: h}}, edges: \
         [[A, B]]}\nmapping: {t: h}\ncapacity: 1
request: {nodes: {vital: {type: t, only: A, required: true}, rich: {type: t, only: A, scores: {A: \
         9}}, loss: {type: t, only: B, optional: true, scores: {B: -2}}}}",
    );
    let best = [Some(0), None, None];
    let loss = explained(&plan, &best, "loss");
    assert_eq!(loss.shortfall, Some(Shortfall::Optional));
    assert_eq!(loss.ruled_out[0].reason, "excluded by `only` or `scores`");
    assert_eq!(
        loss.rivals[0].why,
        "optional, and with it the stitching is worth 2 less"
    );
    let Some(Shortfall::Conflict { demands, .. }) = explained(&plan, &best, "rich").shortfall
    else {
        panic!("both need the only slot of A");
    };
    assert_eq!(demands, ["`only` of vital", "`only` of rich", "capacity"]);

    let vital = explained(&plan, &[None, Some(0), None], "vital");
    assert_eq!(vital.shortfall, Some(Shortfall::Displaced));
    let why = &vital.rivals[0].why;
    assert!(
        why.ends_with("stitches 1 more of the required: this one is not the best"),
        "{why}"
    );
}

#[test]
fn no_explanation_of_an_optimum_with_required_and_optional_nodes_calls_it_not_the_best() {
    let mix = Mix {
        disconnected: 0.0,
        ..Mix::pairs()
    };
    let mut left_out = 0;
    for seed in 0..100 {
        let plan = Plan::new("random", instances::random(seed, &mix));
        let best = exhaustive::best(&plan.instance);
        let holders = best.stitching().entries().iter();
        let holders = holders
            .map(|holder| holder.map(|node| node.0))
            .collect_vec();
        for node in &plan.instance.request.nodes {
            let explanation = explained(&plan, &holders, &node.name);
            let shortfall = &explanation.shortfall;
            left_out += usize::from(shortfall.is_some());
            let is_beaten = matches!(shortfall, Some(Shortfall::Possible | Shortfall::Displaced));
            assert!(!is_beaten, "seed {seed}: {explanation:?}");
            for rival in &explanation.rivals {
                assert!(
                    !rival.why.contains("not the best"),
                    "seed {seed}: {rival:?}"
                );
            }
        }
    }
    assert!(left_out > 50, "{left_out}");
}
