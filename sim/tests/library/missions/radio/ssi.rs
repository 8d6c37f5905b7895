//! `ssi` does not wait for its rounds, and revises their awards.

use huddle_samples::effort::sample_size;
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::SECOND;
use huddle_sim::random::{combine, unit};

use crate::missions::{load, log, run, seeds, summary};

/// Eight robots, and 20 tasks with some keys, at random places in a square of 1,000.
fn square(seed: u64, strategy: &str, range: u32, network: &str, keys: &str) -> String {
    let places = "x: {uniform: [0, 1000]}, y: {uniform: [0, 1000]}";
    format!(
        "version: 1\nname: square\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\nmission: {{}}\n\
         container: {{pools: {{r: {{count: 8, type: r, speed: 5}}}}, range: {range}, \
         attributes: {{{places}}}}}\n\
         request: {{nodes: {{t: {{type: t, replicas: 20, duration: 5}}}}, attributes: {{{places}, {keys}}}}}\n\
         bidding: {{strategy: {strategy}}}\nnetwork: {{latency: 10ms, {network}}}\nrun: {{seed: {seed}}}\n"
    )
}

/// The sum of the makespans of some missions, all of which must be completed.
fn total_seconds(missions: u64, text: impl Fn(u64) -> String) -> f64 {
    let makespan = |seed| {
        let (outcome, _) = run(&load(&text(seed)));
        assert_eq!(outcome.verdict, Verdict::Completed, "{}", text(seed));
        log(&outcome).makespan.unwrap() as f64 / SECOND as f64
    };
    seeds(missions).map(makespan).sum()
}

/// Robots with a speed of 1 that all hear each other.
fn in_touch(robots: &str, tasks: &str, routes: &str) -> String {
    format!(
        "version: 1\nname: touch\nmapping: {{t: r}}\nroutes: {{{routes}}}\nmission: {{}}\n\
         container: {{range: 10000, nodes: {{{robots}}}, attributes: {{speed: {{constant: 1}}}}}}\n\
         request: {{nodes: {{{tasks}}}}}\nbidding: {{strategy: ssi}}\n"
    )
}

#[test]
fn a_bad_radio_is_no_slower_than_none() {
    for keys in ["", "robots: {uniform_int: [1, 3]}"] {
        let total = |range, network| {
            total_seconds(sample_size(6), |it| square(it, "ssi", range, network, keys))
        };
        let without = total(0, "");
        for network in [
            "loss: 0.25, bandwidth: 69B/s",
            "bandwidth: 30B/s",
            "loss: 0.99",
        ] {
            let with = total(1500, network);
            assert!(
                with <= without,
                "{network}, {keys}: {with} against {without}"
            );
        }
    }
}

#[test]
fn with_a_short_radio_it_takes_about_as_long_as_cbba() {
    let [ssi, cbba] = ["ssi", "cbba"]
        .map(|strategy| total_seconds(sample_size(12), |seed| square(seed, strategy, 300, "", "")));
    assert!(ssi <= 1.3 * cbba, "{ssi} against {cbba}");
}

#[test]
fn an_idle_robot_takes_over_a_task_only_if_that_improves_the_objective() {
    // `A` has won both tasks when `B` is switched on, 20 from the second.
    let robots = "A: {type: r, x: 0, y: 0}, B: {type: r, x: 300, y: 20}";
    let tasks = "one: {type: t, x: 100, y: 0}, two: {type: t, x: 300, y: 0}";
    let on_the_way = format!("{tasks}, three: {{type: t, x: 400, y: 0, only: [A]}}");
    for (tasks, routes, is_taken_over) in [
        (tasks, "objective: makespan", true),
        (tasks, "discount: 0.999", true),
        (tasks, "discount: 1", false),
        (tasks, "objective: distance", true),
        (&on_the_way, "objective: distance", false),
    ] {
        let text = in_touch(robots, tasks, routes) + "events: [{at: 0s, crash: B, lasts: 50s}]";
        let (outcome, _) = run(&load(&text));
        let by_b = log(&outcome).done().filter(|it| it.robot.0 == 1).count();
        assert_eq!(by_b, usize::from(is_taken_over), "{text}");
    }
}

#[test]
fn an_urgent_team_goes_first_unless_an_awarded_task_would_be_missed() {
    let robots = "A: {type: r, x: 0, y: 0}, B: {type: r, x: 0, y: 0}, C: {type: r, x: 1000, y: 0}";
    let not_done = |tasks: &str, duration: u32| {
        let urgent = "urgent: {type: t, x: 20, y: 0, robots: 2, appears: 5, latest: 200";
        let tasks = format!("{urgent}, duration: {duration}}}, {tasks}");
        let summary = summary(&in_touch(robots, &tasks, "objective: makespan"));
        let names = summary["not_done"].as_object().into_iter().flatten();
        Vec::from_iter(names.map(|(name, _)| name.clone()))
    };
    let far = "far: {type: t, x: 1000, y: 0, robots: 3}";
    for duration in [0, 50, 500] {
        assert_eq!(not_done(far, duration), [""; 0], "{duration}");
    }
    // Only `C`, which is not asked for the urgent task, has the one that a delay would cost.
    let after = format!(
        "{far}, after: {{type: t, x: 1100, y: 0, only: [C], appears: 2, earliest: 1090, latest: 1150}}"
    );
    assert_eq!(not_done(&after, 30), [""; 0]);
    assert_eq!(not_done(&after, 100), ["urgent"]);
}

#[test]
fn with_teams_arrivals_and_windows_it_misses_no_more_tasks_than_nearest() {
    let text = |seed: u64, strategy: &str| {
        let random = |node: u64, purpose: u64, bound: f64| {
            (unit(combine(combine(combine(seed, node), purpose), 0)) * bound) as u32
        };
        let place = |node| {
            format!(
                "x: {}, y: {}",
                random(node, 0, 200.0),
                random(node, 1, 200.0)
            )
        };
        let robots = (0..6).map(|robot| format!("r{robot}: {{type: r, {}}}, ", place(robot)));
        let tasks = (6..26).map(|task| {
            let appears = random(task, 2, 2.0) * random(task, 3, 600.0);
            let latest = appears + 150 + random(task, 4, 2.0) * 2_000 + random(task, 5, 250.0);
            format!(
                "t{task}: {{type: t, {}, duration: 20, robots: {}, appears: {appears}, latest: {latest}}}, ",
                place(task),
                1 + random(task, 6, 3.0)
            )
        });
        let [robots, tasks] = [String::from_iter(robots), String::from_iter(tasks)];
        in_touch(&robots, &tasks, "objective: makespan").replace("ssi}", &format!("{strategy}}}"))
    };
    let [ssi, nearest] = ["ssi", "nearest"].map(|strategy| {
        let missed = |seed| summary(&text(seed, strategy))["tasks_missed"].as_u64();
        seeds(sample_size(15))
            .map(|seed| missed(seed).unwrap())
            .sum::<u64>()
    });
    assert!(ssi <= nearest, "{ssi} against {nearest}");
}

#[test]
fn a_robot_without_an_award_misses_no_window_for_a_task_that_can_wait() {
    // Tasks that `A` could end sooner appear before it sets off for `due`, on its way, or while it waits.
    for (appears, seed) in itertools::iproduct!([0, 4, 10, 14], seeds(4)) {
        for network in ["loss: 0.99", "loss: 0.9, bandwidth: 50B/s"] {
            let robots = "A: {type: r, x: 0, y: 0}, B: {type: r, x: 500, y: 0}";
            let tasks = format!(
                "due: {{type: t, x: 5, y: 0, earliest: 15, latest: 15, duration: 40}}, \
                 near: {{type: t, x: 6, y: 0, appears: {appears}}}, \
                 far: {{type: t, x: 0, y: 20, appears: {appears}}}"
            );
            let text = in_touch(robots, &tasks, "objective: makespan")
                + &format!("network: {{{network}}}\nrun: {{seed: {seed}}}");
            assert_eq!(summary(&text)["tasks_done"], 3, "{text}");
        }
    }
}
