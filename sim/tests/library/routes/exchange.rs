//! The promises of `exchange`, judged by the checker of routes and by the model checker.

use huddle_samples::missions::{Benchmark, Robot, Task};
use huddle_sim::plan::MILLISECOND;
use huddle_sim::runtime::explore::FaultBudget;

use super::*;

const RAW: &str = "network: {latency: {uniform: [1ms, 30ms]}, loss: 0.3, duplication: 0.2, \
                   reordering: {share: 0.3, delay: 80ms}, transport: raw}";

/// Checks that a run comes to rest with routes that can be driven, and that leave out no task.
fn keeps_its_promises(mission: &Mission, plan: &Plan, seed: u64, case: &str) -> Routes {
    let (routes, _) = agree(mission, plan, seed, case);
    assert_eq!(mission.left_out(&routes), None, "{case}: {routes:?}");
    routes
}

#[test]
fn it_comes_to_rest_on_any_network_and_no_task_is_lost_or_held_twice() {
    let bursts = "network: {latency: 3ms, burst: {enter: 0.1, leave: 0.2}, transport: raw}";
    let slow = "network: {bandwidth: 20kB/s, loss: 0.1, transport: raw}";
    let biddings = [
        "",
        ", gossip_interval: 0ms",
        ", start: r1",
        ", start: {uniform: [0s, 1s]}",
    ];
    for seed in 0..cases("HUDDLE_INSTANCES", 60) {
        let mission = Mission::varied(seed, 2 + seed as usize % 6, 1 + seed as usize % 17);
        for (number, network) in ["", RAW, LOSSY, bursts, slow].into_iter().enumerate() {
            let bidding = biddings[(seed as usize + number) % biddings.len()];
            let strategy = format!("{{exchange: {{effort: 10}}}}{bidding}");
            let case = format!("seed {seed}, network {number}");
            keeps_its_promises(
                &mission,
                &plan_under(&strategy, &mission, network),
                seed,
                &case,
            );
        }
    }
}

#[test]
fn one_or_two_robots_nearly_always_find_the_optimum_and_report_their_travel() {
    let missions = from_environment("HUDDLE_INSTANCES", 60);
    let mut optimal = 0;
    for seed in 0..missions {
        let mission = Mission::varied(seed, 1 + seed as usize % 2, 5);
        let plan = plan_under("exchange", &mission, "");
        let routes = keeps_its_promises(&mission, &plan, 0, &format!("seed {seed}"));
        let totals = mission.totals(&routes).expect("they can be driven");
        optimal += u64::from(!mission.prefers(mission.optimum(), totals));

        let summary = serde_json::to_value(run(&plan)).expect("it is JSON");
        let reported = |key: &str| summary[key].as_f64().expect("it is reported");
        assert!(
            (reported("distance") - totals.distance).abs() < 1e-3,
            "seed {seed}"
        );
        let shifts = mission.robots.iter().map(|robot| robot.earliest);
        let makespan = (totals.makespan - shifts.fold(f64::INFINITY, f64::min)).max(0.0);
        assert!(
            (reported("makespan_ms") - 1e3 * makespan).abs() < 1e-2,
            "seed {seed}"
        );
    }
    assert!(optimal * 20 >= missions * 19, "{optimal} of {missions}");
}

#[test]
fn whenever_a_run_is_cut_short_every_task_is_on_a_route() {
    for seed in 0..6 {
        let random = Mission::random(seed, 5, 12);
        let mission = Mission {
            robots: random
                .robots
                .iter()
                .map(|it| Robot::at([it.x, it.y], 1.0))
                .collect(),
            tasks: random
                .tasks
                .iter()
                .map(|it| Task::at([it.x, it.y], 1.0))
                .collect(),
            objective: "makespan",
            ..Mission::default()
        };
        let mut plan = plan_under("{exchange: {effort: 10}}", &mission, RAW);
        for step in 1..25 {
            plan.run.until.time = step * 97 * MILLISECOND;
            let outcome = outcome_of_seed(&plan, seed, None);
            assert_eq!(
                outcome.stitching().stitched(),
                12,
                "seed {seed}, step {step}"
            );
        }
    }
}

#[test]
fn the_tasks_of_a_robot_that_crashes_go_to_the_others() {
    for seed in 0..cases("HUDDLE_INSTANCES", 15) {
        let mut mission = Mission::varied(seed, 4, 8);
        let events = format!("{LOSSY}\nevents: [{{at: {}ms, crash: r3}}]", 40 * seed + 10);
        let plan = plan_under("exchange", &mission, &events);
        mission.robots.pop();
        keeps_its_promises(&mission, &plan, seed, &format!("seed {seed}"));
    }
}

#[test]
fn robots_trade_through_a_node_that_is_no_robot_unless_their_reach_is_one_hop() {
    let holders = |reach: u32| {
        let text = format!(
            "version: 1\nname: base\nmapping: {{t: robot}}\nroutes: {{objective: makespan}}\n\
             container:\n  edges: [[a, base], [base, b]]\n  nodes: {{base: {{type: mast}}, \
             a: {{type: robot, x: 0, y: 0, speed: 1}}, b: {{type: robot, x: 9, y: 0, speed: 1}}}}\n\
             request: {{nodes: {{t: {{type: t, x: 1, y: 0, duration: 60s, replicas: 2}}}}}}\n\
             bidding: {{strategy: {{exchange: {{reach: {reach}}}}}}}"
        );
        outcome(&plan_of_text("base", &text), None)
            .stitching()
            .routes()
            .len()
    };
    assert_eq!([holders(1), holders(2)], [1, 2]);
}

#[test]
fn its_promises_are_proven_for_three_robots_and_three_tasks_with_a_loss() {
    // Without timers for batching, the check has far fewer states.
    let plan = plan_with(
        &shipped_file("three-traders"),
        &[("bidding.gossip_interval", "0ms")],
    );
    let settings = Settings {
        faults: FaultBudget {
            losses: 1,
            ..FaultBudget::default()
        },
        ..Settings::default()
    };
    let checked = Registry::default().check(&plan, &settings, &Control::default());
    let checked = checked.expect("it can be checked");
    assert_eq!(
        checked.conclusion,
        Conclusion::Holds,
        "{:?}",
        checked.warnings
    );

    // The judge of the ends does notice a task that has vanished.
    let mut end = checked.outcomes[0].clone();
    assert_eq!(end.flaw(&plan.instance), None);
    end.views.fill(Some(Stitching::empty(3)));
    assert!(
        end.flaw(&plan.instance)
            .is_some_and(|it| it.contains("could add"))
    );
}

#[test]
#[ignore = "needs HUDDLE_DATA, a folder with published data"]
fn it_comes_close_to_the_best_known_routes_of_published_problems() {
    let mean = |benchmarks: Vec<Benchmark>, every: usize| {
        let share = |it: &Benchmark| {
            let text = it.scenario(it.range).replace("cbba", "exchange") + RAW;
            let plan = plan_of_text("mission", &text);
            let (routes, _) = agree(&it.mission, &plan, 0, "published");
            it.share(&routes).expect("all tasks are done")
        };
        let shares: Vec<f64> = benchmarks.iter().step_by(every).map(share).collect();
        shares.iter().sum::<f64>() / shares.len() as f64
    };
    let data = published_data();
    let tours = |objective| missions::tours(&data, objective).expect("it can be read");
    let orienteering = missions::orienteering(&data).expect("it can be read");
    assert!(mean(tours("distance"), 1) > 0.98);
    assert!(mean(tours("makespan"), 2) > 0.87);
    assert!(mean(orienteering, 8) > 0.97);
}
