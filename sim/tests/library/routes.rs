//! Robots on routes: strategies and solvers against each other, against a checker and a brute force
//! that share no code with them, and against published results.
//!
//! `HUDDLE_INSTANCES` sets the number of random missions. A failure names the seed.

mod exchange;
mod scenarios;
mod tables;

use std::collections::BTreeMap;
use std::path::PathBuf;

use huddle_samples::missions::{self, Mission, Published, Routes};
use huddle_sim::Registry;
use huddle_sim::event::{Event, EventKind};
use huddle_sim::model::{ContainerId, RequestId, Stitching};
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::Plan;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{CheckResult, Conclusion, Settings};
use huddle_sim::scenario::{self, Overrides};
use huddle_sim::solver::{Limits, Solved, Status, by_name};

use crate::support::{
    cases, from_environment, outcome, outcome_of_seed, plan_of_text, plan_with, quick_or_thorough,
    run, shipped_file, summed_up,
};

/// Welfare is rounded to millionths for each route, and times to nanoseconds.
const TOLERANCE: f64 = 2e-5;

const RANDOM_LATENCY: &str = "network: {latency: {uniform: [1ms, 50ms]}}";
const LOSSY: &str = "network: {latency: {uniform: [1ms, 50ms]}, loss: 0.3}";

fn plan(mission: &Mission, sections: &str) -> Plan {
    plan_of_text("mission", &format!("{}{sections}", mission.scenario()))
}

fn plan_under(strategy: &str, mission: &Mission, sections: &str) -> Plan {
    let text = mission.scenario().replace("cbba", strategy);
    plan_of_text("mission", &format!("{text}{sections}"))
}

fn solve(solver: &str, plan: &Plan) -> Solved {
    let solver = by_name(solver).expect("it is there");
    solver.solve(&plan.instance, 0, Limits::NONE)
}

/// The routes on which a run converges, and their welfare by the checker.
fn agree(mission: &Mission, plan: &Plan, seed: u64, case: &str) -> (Routes, f64) {
    let outcome = outcome_of_seed(plan, seed, None);
    assert_eq!(outcome.verdict, Verdict::Converged, "{case}");
    let routes = mission.routes_of(outcome.stitching());
    let Some(welfare) = mission.welfare(&routes) else {
        panic!("{case}: {routes:?} cannot be flown");
    };
    let reported = outcome.request().components[0].welfare.to_f64();
    assert!(
        (welfare - reported).abs() < TOLERANCE,
        "{case}: {welfare} is not {reported}"
    );
    (routes, welfare)
}

fn check(plan: &Plan) -> CheckResult {
    Registry::default()
        .check(plan, &Settings::default(), &Control::default())
        .expect("it can be checked")
}

fn published_data() -> PathBuf {
    std::env::var_os("HUDDLE_DATA")
        .expect("HUDDLE_DATA is set")
        .into()
}

#[test]
fn cbba_and_ssi_end_with_the_routes_of_sequential_greedy_on_any_network() {
    let networks = [
        "",
        RANDOM_LATENCY,
        LOSSY,
        "network: {duplication: 0.3, reordering: {share: 0.3, delay: 80ms}, transport: raw}",
        "network: {latency: {uniform: [1ms, 9ms]}, burst: {enter: 0.1, leave: 0.3}}",
    ];
    let mut with_rising_gains = 0;
    let missions = cases("HUDDLE_INSTANCES", 150);
    for seed in 0..missions.max(150) {
        let mission = Mission::varied(seed, 2 + seed as usize % 5, 1 + seed as usize % 14);
        let gains_rise = has_rising_gains(&mission);
        // Such missions are rare, so even the quick test has all of them.
        if seed >= missions && !gains_rise {
            continue;
        }
        let greedy = mission.routes_of(solve("greedy", &plan(&mission, "")).stitching());
        with_rising_gains += usize::from(gains_rise);
        for (number, network) in (0..).zip(networks) {
            let strategy = if (seed + number) % 3 == 0 {
                "ssi"
            } else {
                "cbba"
            };
            let mut plan = plan_under(strategy, &mission, network);
            if (seed + number).is_multiple_of(2) {
                plan.bidding.gossip_interval = 0;
            }
            let case = format!("seed {seed}, {strategy}, network {number}");
            assert_eq!(agree(&mission, &plan, seed, &case).0, greedy, "{case}");
        }
    }
    assert!(with_rising_gains > 0, "bid warping was never needed");
}

/// Whether some task adds more to a route of two tasks than to one with only the first of them.
fn has_rising_gains(mission: &Mission) -> bool {
    let gain = |route: &[usize], task| {
        let with = (0..=route.len()).filter_map(|position| {
            mission.fly(
                0,
                &[&route[..position], &[task], &route[position..]].concat(),
            )
        });
        Some(with.reduce(f64::max)? - mission.fly(0, route)?)
    };
    let mut others = 2..mission.tasks.len();
    others.any(|task| {
        let gains = gain(&[0], task).zip(gain(&[0, 1], task));
        gains.is_some_and(|(before, after)| before > 0.0 && after > before + 1e-3)
    })
}

#[test]
fn cbba_ends_with_the_same_routes_under_a_dutch_clock_and_from_a_single_start() {
    for seed in 0..from_environment("HUDDLE_INSTANCES", 40) {
        let mission = Mission::random(seed, 4, 9);
        let greedy = mission.routes_of(solve("greedy", &plan(&mission, "")).stitching());
        for bidding in ["auction: {dutch: {duration: 300ms}}", "start: r2"] {
            let text = mission
                .scenario()
                .replace("cbba}", &format!("cbba, {bidding}}}"));
            let plan = plan_of_text("mission", &format!("{text}{RANDOM_LATENCY}"));
            let case = format!("seed {seed}, {bidding}");
            assert_eq!(agree(&mission, &plan, seed, &case).0, greedy, "{case}");
        }
    }
}

#[test]
fn the_tasks_of_a_robot_that_crashes_go_to_the_others() {
    let mut moved = 0;
    for seed in 0..from_environment("HUDDLE_INSTANCES", 20) {
        let mission = Mission::random(seed, 4, 8);
        let mut without = mission.clone();
        without.robots.pop();
        let mut greedy = without.routes_of(solve("greedy", &plan(&without, "")).stitching());
        greedy.push(Vec::new());

        let case = format!("seed {seed}");
        let crash = plan(
            &mission,
            &format!("{LOSSY}\nevents: [{{at: 5s, crash: r3}}]"),
        );
        assert_eq!(agree(&mission, &crash, seed, &case).0, greedy, "{case}");
        moved += agree(&mission, &plan(&mission, ""), seed, &case).0[3].len();
    }
    assert!(moved > 0, "the robot never had a task");
}

#[test]
fn exact_finds_what_a_brute_force_finds() {
    let mut better = 0;
    for seed in 0..cases("HUDDLE_INSTANCES", 120) {
        let mission = Mission::varied(seed, 1 + seed as usize % 3, 1 + seed as usize % 7);
        let plan = plan(&mission, "");
        let exact = solve("exact", &plan);
        assert!(
            matches!(exact.status(), Status::Optimal { .. }),
            "seed {seed}"
        );
        let totals = |solved: &Solved| {
            let totals = mission.totals(&mission.routes_of(solved.stitching()));
            totals.expect("they can be driven")
        };
        let found = totals(&exact);
        let optimum = mission.optimum();
        assert!(
            !mission.prefers(optimum, found) && !mission.prefers(found, optimum),
            "seed {seed}: {found:?} is not {optimum:?}"
        );
        assert!((exact.welfare().to_f64() - found.welfare).abs() < TOLERANCE);
        better += usize::from(mission.prefers(optimum, totals(&solve("greedy", &plan))));
    }
    assert!(better > 0, "greedy was always optimal");
}

#[test]
fn local_search_comes_close_to_the_optimum_and_claims_nothing() {
    let missions = from_environment("HUDDLE_INSTANCES", 40);
    let mut optimal = 0;
    for seed in 0..missions {
        let mission = Mission::varied(seed, 3, 8);
        let plan = plan(&mission, "");
        let solved = solve("local_search", &plan);
        assert_eq!(solved.status(), Status::Valid, "seed {seed}");
        let [found, best] = [solved, solve("exact", &plan)].map(|solved| {
            let totals = mission.totals(&mission.routes_of(solved.stitching()));
            totals.expect("they can be driven")
        });
        assert!(!mission.prefers(found, best), "seed {seed}");
        optimal += u64::from(!mission.prefers(best, found));
    }
    assert!(optimal * 10 >= missions * 9, "{optimal} of {missions}");
}

#[test]
fn routes_that_do_all_tasks_are_not_optimal_unless_their_distance_is_proven() {
    let mission = Mission {
        robots: vec![missions::Robot::at([0.0, 0.0], 1.0)],
        tasks: (0..130)
            .map(|x| missions::Task::at([f64::from(x), 1.0], 1.0))
            .collect(),
        ..Mission::default()
    };
    let solved = solve("exact", &plan(&mission, ""));
    assert_eq!(solved.stitching().stitched(), 130);
    assert!(matches!(solved.status(), Status::Bounded(_)));
}

#[test]
fn cbba_rebroadcasts_by_default_and_so_agrees_over_a_radio_that_loses_messages() {
    let raw = "network: {latency: 5ms, loss: 0.4, transport: raw}";
    let mut silent_too_early = 0;
    for seed in 0..20 {
        let mission = Mission::varied(seed, 5, 10);
        let repeating = plan(&mission, raw);
        let greedy = mission.routes_of(solve("greedy", &repeating).stitching());
        let plain = plan_under("{cbba: {rebroadcasts: 0}}", &mission, raw);
        assert_eq!(
            agree(&mission, &repeating, seed, &format!("seed {seed}")).0,
            greedy
        );
        let verdict = outcome_of_seed(&plain, seed, None).verdict;
        silent_too_early += usize::from(verdict == Verdict::Disagreement);
    }
    assert!(silent_too_early > 10, "{silent_too_early}");
}

#[test]
fn exact_claims_no_optimum_for_many_tasks_or_at_a_limit() {
    let exact = by_name("exact").expect("it is there");
    for (tasks, limits) in [
        (quick_or_thorough(60, 200), Limits::NONE),
        (10, Limits::steps(2)),
    ] {
        let mut mission = Mission::random(1, 3, tasks);
        mission.discount = 0.9;
        let plan = plan(&mission, "");
        let solved = exact.solve(&plan.instance, 0, limits);
        let Status::Bounded(bound) = solved.status() else {
            panic!("{tasks} tasks: {:?}", solved.status());
        };
        assert!(bound.welfare > solve("exact", &plan).welfare());
        assert_eq!(solved.stitching(), solve("greedy", &plan).stitching());
    }
}

#[test]
fn exact_fills_no_table_for_a_proof_that_cannot_end() {
    let mission = |robots: u32, tasks: u32, capacity| Mission {
        robots: (0..robots)
            .map(|x| missions::Robot::at([f64::from(x), 0.0], 1.0))
            .collect(),
        tasks: (0..tasks)
            .map(|x| missions::Task::at([f64::from(x), 1.0], 1.0))
            .collect(),
        capacity,
        ..Mission::default()
    };
    // One robot has 2²⁰ sets, two have 3¹⁷ pairs of sets, and three robots with three tasks each can
    // take more than a million sets of 30 tasks.
    for (robots, tasks, capacity) in [(1, 20, None), (2, 17, None), (10, 30, Some(3))] {
        let solved = solve("exact", &plan(&mission(robots, tasks, capacity), ""));
        assert!(
            matches!(solved.status(), Status::Bounded(_)),
            "{tasks} tasks"
        );
        assert_eq!(solved.steps, 0, "{tasks} tasks");
    }

    // Many tasks are no obstacle if few sets of them are feasible.
    let solved = solve("exact", &plan(&mission(3, 40, Some(1)), ""));
    assert!(matches!(solved.status(), Status::Optimal { .. }));
}

#[test]
fn three_robots_are_proven_to_agree_on_three_tasks_in_every_order_of_messages() {
    for seed in 0..from_environment("HUDDLE_INSTANCES", 6) {
        let plan = plan(&Mission::random(seed, 3, 3), "");
        let checked = check(&plan);
        assert_eq!(checked.conclusion, Conclusion::Converges, "seed {seed}");
        let greedy = solve("greedy", &plan);
        for (_, view) in checked.outcomes[0].survivors() {
            assert_eq!(view, greedy.stitching(), "seed {seed}");
        }
    }
}

#[test]
fn the_fleet_meets_its_expectations_with_the_routes_of_sequential_greedy() {
    let plan = plan_with(&shipped_file("robot-fleet"), &[]);
    let outcome = outcome(&plan, None);
    assert!(summed_up(&plan, &outcome).meets_expectations());
    assert_eq!(outcome.stitching(), solve("greedy", &plan).stitching());
}

#[test]
fn only_bid_warping_lets_two_robots_settle_in_every_order_of_messages() {
    let file = shipped_file("needs-bid-warping");
    assert_eq!(
        check(&plan_with(&file, &[])).conclusion,
        Conclusion::Livelock
    );
    let warped = plan_with(&file, &[("bidding.strategy", "{cbba: {warping: true}}")]);
    assert_eq!(check(&warped).conclusion, Conclusion::Converges);
}

#[test]
fn the_last_recorded_route_of_each_robot_is_the_one_that_all_agree_on() {
    let outcome = outcome(&plan_with(&shipped_file("robots"), &[]), None);
    let changes = &outcome.request().time_series.routes;
    let last = BTreeMap::from_iter(changes.iter().map(|it| (it.node, it.route.clone())));
    assert_eq!(last, outcome.stitching().routes());
    assert!(changes.len() > last.len(), "no robot was outbid");
}

#[test]
fn after_a_split_the_summary_has_the_route_that_each_robot_plans_for_itself() {
    let plan = plan_with(&shipped_file("robots"), &[("container.range", "500")]);
    let outcome = outcome(&plan, None);
    let summary = summed_up(&plan, &outcome);
    let request = summary.request();
    let routes = request.routes.as_ref().expect("it has routes");
    assert_eq!((summary.components, routes.len()), (5, 5));
    assert!(request.schedules.keys().eq(routes.keys()));

    let changes = &outcome.request().time_series.routes;
    let last = BTreeMap::from_iter(changes.iter().map(|it| (it.node, &it.route)));
    for (robot, route) in last {
        let tasks = route.iter().map(|task| plan.instance.request.name(*task));
        assert!(tasks.eq(&routes[plan.instance.container.name(robot)]));
    }
}

#[test]
fn bursts_have_the_length_and_the_share_of_their_markov_chain() {
    // Heartbeats go on until the last event, so each link carries thousands of messages.
    let network = "network: {burst: {enter: 0.05, leave: 0.25}, \
                   detector: {interval: 10ms, lost_after: 5s}}\n\
                   events: [{at: 200s, leave: r2}]\nrun: {until: {time: 1h}}";
    let mut events: Vec<Event> = Vec::new();
    outcome_of_seed(
        &plan(&Mission::random(1, 3, 1), network),
        0,
        Some(&mut events),
    );
    let [from, to] = [0, 1].map(ContainerId);
    let fates: Vec<bool> = events
        .iter()
        .filter_map(|event| match event.kind {
            EventKind::Lost { to: end, .. } if (event.node, end) == (from, to) => Some(true),
            EventKind::Delivered { from: end, .. } if (end, event.node) == (from, to) => {
                Some(false)
            }
            _ => None,
        })
        .collect();
    assert!(fates.len() > 9_000, "{}", fates.len());

    let lost = fates.iter().filter(|is_lost| **is_lost).count() as f64;
    let bursts = fates.chunk_by(PartialEq::eq).filter(|run| run[0]).count() as f64;
    // Independent losses of the same share would come in runs of 1.2.
    let share = lost / fates.len() as f64;
    assert!((share - 0.05 / 0.3).abs() < 0.03, "{share}");
    assert!((lost / bursts - 4.0).abs() < 0.5, "{}", lost / bursts);
}

#[test]
fn a_route_that_cannot_be_flown_is_a_violation() {
    let mut mission = Mission::random(1, 1, 2);
    mission.robots[0] = missions::Robot::at([0.0, 0.0], 1.0);
    let task = |x, latest| missions::Task {
        x,
        latest,
        value: 1.0,
        ..Default::default()
    };
    mission.tasks = vec![task(3.0, Some(4.0)), task(5.0, None)];
    mission.max_length = Some(6.0);
    mission.capacity = None;
    let instance = plan(&mission, "").instance;
    let broken = |route: [u32; 2]| -> Vec<String> {
        let route = route.map(RequestId).to_vec();
        let stitching = Stitching::from_routes(2, [(ContainerId(0), route)]);
        let violations = instance.violations(&stitching).into_iter();
        violations
            .map(|it| format!("{}: {}", it.rule, it.message))
            .collect()
    };
    assert!(broken([0, 1]).is_empty());
    assert_eq!(
        broken([1, 0]),
        [
            "latest: r0 starts it at 7 s, after 4 s",
            "max_length: the route of r0 has a length of 7, at most 6 is allowed"
        ]
    );
}

#[test]
fn expected_routes_are_compared_in_their_order() {
    let is_met = |expected: &str| {
        let expect = format!("{{routes: {expected}}}");
        run(&plan_with(&shipped_file("robots"), &[("expect", &expect)])).meets_expectations()
    };
    let summary = run(&plan_with(&shipped_file("robots"), &[]));
    let mut routes = summary.request().routes.iter().flatten();
    let (robot, route) = routes
        .find(|(_, route)| route.len() > 1)
        .expect("one has several");
    let reversed: Vec<_> = route.iter().rev().cloned().collect();
    assert!(is_met(&format!("{{{robot}: [{}]}}", route.join(", "))));
    assert!(!is_met(&format!("{{{robot}: [{}]}}", reversed.join(", "))));
    assert!(!is_met(&format!("{{{robot}: []}}")));
}

#[test]
fn what_routes_cannot_do_is_refused_with_the_reason() {
    const VALID: &str = "version: 1\nname: refused\nmapping: {visit: drone}\n\
        container: {nodes: {A: {type: drone, x: 0, y: 0, speed: 4}, B: {type: relay}}}\n\
        request: {nodes: {p: {type: visit, x: 1, y: 1, latest: 9s}, q: {type: visit, x: 2, y: 2}}}\n\
        routes: {discount: 0.9}\nbidding: {strategy: cbba}\n";
    let load = |text: &str| {
        let specs = Registry::default().specs();
        scenario::load_text(
            text,
            &shipped_file("refused"),
            &Overrides::default(),
            &specs,
        )
    };
    assert_eq!(load(VALID).expect("it is valid").warnings, [""; 0]);
    let cases = [
        ("cbba", "coalition", "`coalition` cannot plan routes"),
        (
            "y: 2}}}",
            "y: 2}}, edges: [[p, q]]}",
            "edges between tasks, such as from `p` to `q`",
        ),
        (
            "speed: 4",
            "speed: 4, end_x: 1",
            "its `end_y` must be a number",
        ),
        ("speed: 4", "speed: 4, z: high", "its `z` must be a number"),
        (
            "speed: 4",
            "speed: 4, earliest: 2min, latest: 100",
            "no earlier than its `earliest`",
        ),
        (
            "x: 1, y: 1",
            "latitude: 1, longitude: 1",
            "only if the robots have that",
        ),
        (
            "routes:",
            "events: [{at: 1s, request: {nodes: {n: {type: visit, x: 0, y: 0}}}}]\nroutes:",
            "events[0]: this event adds the task `n`",
        ),
        (
            "routes:",
            "events: [{at: 1s, request: {nodes: {q: {type: visit, x: 9, y: 2}}}}]\nroutes:",
            "changes the task `q`",
        ),
        (
            "routes:",
            "events: [{at: 1s, attributes: {node: A, values: {x: 5}}}]\nroutes:",
            "changes the `x` of a robot",
        ),
        (
            "routes:",
            "events: [{rate: 1, until: 5s, attributes: {attribute: y, values: [1]}}]\nroutes:",
            "changes the `y` of a robot",
        ),
        (
            "routes:",
            "events: [{at: 1s, attributes: {node: A, values: {speed: 9}}}]\nroutes:",
            "changes the `speed` of a robot",
        ),
        (
            "routes:",
            "events: [{at: 9s, join: A}]\nroutes:",
            "the robot `A` joins after its shift has begun",
        ),
        ("cbba", "classic", "one that can: `cbba`"),
        (
            "speed: 4",
            "speed: 0",
            "container.nodes.A.speed: the container node `A` is a robot, so its `speed` must be a \
             number above 0",
        ),
        (
            "x: 1, ",
            "",
            "request.nodes.p: the request node `p` is a task, so its `x` must be a number",
        ),
        ("latest: 9s", "latest: soon", "`latest` must be a duration"),
        (
            "latest: 9s",
            "latest: 9s, earliest: 10s",
            "request.nodes.p.latest: the `latest` of `p` is before its `earliest`",
        ),
        ("latest: 9s", "required: true", "`p` is `required`"),
        ("0.9", "0", "routes.discount"),
        (
            "0.9",
            "0.9, max_length: {attribute: sped}",
            "did you mean `speed`",
        ),
        (
            "routes:",
            "conditions: [diff: {nodes: [p, q]}]\nroutes:",
            "conditions between tasks",
        ),
        (
            "routes: {discount: 0.9}",
            "expect: {routes: {A: [p]}}",
            "requires `routes`",
        ),
        (
            "routes:",
            "events: [{at: 1s, request: {nodes: {n: {type: visit}}}}]\nroutes:",
            "`n` is a task",
        ),
    ];
    for (from, to, expected) in cases {
        let error = load(&VALID.replace(from, to)).expect_err(to).to_string();
        assert!(error.contains(expected), "{to}: {error}");
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA, a folder with published data"]
fn discounted_missions_end_with_the_published_greedy_routes_near_the_published_optimum() {
    let missions = missions::discounted(&published_data()).expect("it can be read");
    let mut shares = 0.0;
    for (number, published) in missions.iter().enumerate() {
        let Published {
            mission,
            routes,
            optimum,
        } = published;
        let optimum = optimum.expect("it is given");
        let plan = plan(mission, LOSSY);
        for seed in 0..10 {
            let case = format!("mission {number}, seed {seed}");
            let (found, welfare) = agree(mission, &plan, seed, &case);
            assert_eq!(found, *routes, "{case}");
            shares += welfare / optimum / 10.0;
        }
        let exact = solve("exact", &plan).welfare().to_f64();
        assert!(
            (exact - optimum).abs() < TOLERANCE,
            "mission {number}: {exact} is not {optimum}"
        );
    }
    let mean = shares / missions.len() as f64;
    assert!(mean >= 0.975, "{mean}");
}

#[test]
#[ignore = "needs HUDDLE_DATA, a folder with published data"]
fn missions_with_windows_can_be_flown_and_are_worth_as_much_as_the_published_routes() {
    let missions = missions::with_windows(&published_data()).expect("it can be read");
    let mut shares = 0.0;
    for (seed, published) in (0..).zip(&missions) {
        let Published {
            mission, routes, ..
        } = published;
        let case = format!("mission {seed}");
        let (_, welfare) = agree(mission, &plan(mission, LOSSY), seed, &case);
        shares += welfare / mission.welfare(routes).expect("they can be flown");
    }
    let mean = shares / missions.len() as f64;
    assert!(mean >= 0.99, "{mean}");
}
