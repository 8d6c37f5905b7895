//! A mission in which nothing unforeseen happens is its planned routes.

use std::collections::BTreeMap;

use huddle_sim::model::{ContainerId, RequestId};
use huddle_sim::solver::{self, Limits};

use super::{STRATEGIES, load, log, run, seeds, summary};

/// Random places. Depending on the seed, robots have end points, resources, both or neither.
fn instant(seed: u64, strategy: &str, more: &str) -> String {
    let place = "{uniform: [0, 100]}";
    let ends = ["", &format!(", end_x: {place}, end_y: {place}")][seed as usize % 2].to_owned();
    let resources = ["", "resources: {kg: {}}\n"][seed as usize / 2 % 2];
    let objective = [
        "discount: 0.99",
        "objective: distance",
        "objective: makespan",
    ];
    let objective = objective[seed as usize % 3];
    format!(
        "version: 1\nname: still\nmapping: {{t: r}}\nroutes: {{{objective}}}\n{resources}\
         container: {{pools: {{r: {{count: 3, type: r, speed: 2, kg: 9}}}}, range: 1000, \
         seed: {seed}, attributes: {{x: {place}, y: {place}{ends}}}}}\n\
         request: {{nodes: {{t: {{type: t, replicas: 9, duration: 3}}}}, \
         attributes: {{x: {place}, y: {place}, kg: {{uniform_int: [1, 6]}}}}}}\n\
         network: {{latency: 0ms}}\nbidding: {{strategy: {strategy}, gossip_interval: 0ms}}\n\
         solvers: {{local_search: {{effort: 20}}}}\n{more}"
    )
}

#[test]
fn with_instant_messages_and_nothing_new_robots_drive_the_static_plan() {
    for seed in seeds(24) {
        let still = load(&instant(seed, "cbba", ""));
        let solver = solver::with_parameters("local_search", &still.solvers["local_search"]);
        let solved = solver.unwrap().solve(&still.instance, 1, Limits::NONE);
        for (strategy, planned) in [
            ("central", solved.stitching().routes()),
            ("cbba", run(&still).0.stitching().routes()),
        ] {
            let (outcome, _) = run(&load(&instant(seed, strategy, "mission: {bundle: 9}")));
            let mut driven: BTreeMap<ContainerId, Vec<RequestId>> = BTreeMap::new();
            for visit in &log(&outcome).visits {
                driven.entry(visit.robot).or_default().push(visit.task);
            }
            assert_eq!(driven, planned, "{strategy}, seed {seed}");
        }
    }
}

#[test]
fn such_a_mission_has_the_makespan_and_the_distances_of_the_plan() {
    for seed in seeds(12) {
        let planned = summary(&instant(seed, "cbba", ""));
        let driven = summary(&instant(seed, "cbba", "mission: {bundle: 9}"));
        for key in ["makespan_ms", "distance", "longest_distance"] {
            let [planned, driven] = [&planned, &driven].map(|it| it[key].as_f64().unwrap());
            assert!((planned - driven).abs() < 1e-3, "{key}, seed {seed}");
        }
    }
}

#[test]
fn a_later_shift_changes_no_plan_that_is_made_on_the_way() {
    for seed in [2, 5, 8, 11] {
        let with_shift = |begins: u32| {
            let text = instant(seed, "central", "mission: {}")
                .replace("speed: 2,", &format!("speed: 2, earliest: {begins},"))
                .replace(
                    "duration: 3",
                    &format!("duration: 3, appears: {}", begins + 10),
                );
            summary(&text)["makespan_ms"].as_f64().unwrap()
        };
        assert!((with_shift(0) - with_shift(30_000)).abs() < 1e-3, "{seed}");
    }
}

fn two_robots(strategy: &str, keys: &str) -> String {
    format!(
        "version: 1\nname: two\nmapping: {{t: r}}\nmission: {{}}\n\
         container: {{range: 500, nodes: {{A: {{type: r, speed: 1, x: 0, y: 0, share: 0.1, gas: 5}}, \
         B: {{type: r, speed: 1, x: 60, y: 0, share: 1, gas: 0}}}}}}\n{keys}"
    )
    .replace("STRATEGY", strategy)
}

#[test]
fn robots_act_on_their_bids_and_earn_their_credits() {
    for strategy in ["exchange", "cbba", "central"] {
        let found = summary(&two_robots(
            strategy,
            "request: {nodes: {a: {type: t, x: 20, y: 0}}}\nroutes: {discount: 0.99}\n\
             bidding: {strategy: STRATEGY, bid: 3 * credits * share}",
        ));
        // B drives for 40 s, and sets off within milliseconds.
        let reward = found["reward"].as_f64().unwrap();
        assert!((reward - 0.99_f64.powi(40)).abs() < 1e-3, "{strategy}");
        assert!(found.get("revenue").is_none());
    }
}

#[test]
fn credits_do_not_count_under_makespan() {
    for strategy in STRATEGIES {
        let found = summary(&two_robots(
            strategy,
            "request: {nodes: {a: {type: t, x: 20, y: 0}}}\nroutes: {objective: makespan}\n\
             credits: -x\nbidding: {strategy: STRATEGY}",
        ));
        assert_eq!(found["tasks_done"], 1, "{strategy}");
    }
}

#[test]
fn a_restart_does_not_refill_resources_but_lost_work_uses_none() {
    for strategy in STRATEGIES {
        // A has gas for two tasks. It crashes during the second one.
        let found = summary(&two_robots(
            strategy,
            "request: {nodes: {a: {type: t, x: 0, y: 0, duration: 10, gas: 2, replicas: 4}}}\n\
             routes: {objective: makespan}\nresources: {gas: {}}\n\
             events: [{at: 15s, crash: A, lasts: 1s}]\nbidding: {strategy: STRATEGY}",
        ));
        assert_eq!(found["tasks_done"], 2, "{strategy}");
    }
}
