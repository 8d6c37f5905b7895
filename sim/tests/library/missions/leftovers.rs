//! A mission in which only impossible tasks are left is completed, and has its makespan.

use huddle_sim::outcome::Verdict;
use huddle_sim::plan::SECOND;
use huddle_sim::random::combine;
use serde_json::json;

use super::{load, log, run, seeds};

/// `near` does the delivery, which takes it out of sight of the task for a team. That expires before
/// `far` can be there. Nobody does `rest`: `far` crashes, and the shift of `near` is too short.
fn with_leftovers(seed: u64) -> String {
    let choose = |number, values: &[u64]| values[combine(seed, number) as usize % values.len()];
    let strategy = ["nearest", "ssi", "central"][seed as usize % 3];
    let idle = ["wait", "return", "explore"][choose(0, &[0, 1, 2]) as usize];
    let scenario = json!({
        "version": 1,
        "name": "leftovers",
        "container": {"range": choose(1, &[5, 500]), "nodes": {
            "far": {"type": "r", "x": 300, "y": 0, "speed": choose(2, &[1, 2])},
            "near": {"type": "r", "x": 0, "y": 0, "speed": 1, "latest": choose(3, &[41, 90, 200])},
        }},
        "request": {"nodes": {
            "load": {"type": "t", "x": 0, "y": 0, "duration": 5, "to_x": 0, "to_y": choose(4, &[12, 30])},
            "rest": {"type": "t", "x": 350, "y": 0},
            "team": {"type": "t", "x": choose(5, &[0, 60]), "y": 0, "robots": 2, "latest": choose(6, &[8, 17])},
        }},
        "mapping": {"t": "r"},
        "routes": {"objective": "makespan"},
        "mission": {"idle": idle, "area": [50, 50]},
        "bidding": {"strategy": strategy},
        "events": [{"at": format!("{}s", choose(7, &[3, 10, 20])), "crash": "far"}],
    });
    scenario.to_string()
}

#[test]
fn a_task_for_a_team_that_expires_unseen_does_not_keep_a_mission_going() {
    for seed in seeds(60) {
        let text = with_leftovers(seed);
        let (outcome, _) = run(&load(&text));
        assert_eq!(outcome.verdict, Verdict::Completed, "{text}");
        let done = Vec::from_iter(log(&outcome).done());
        assert_eq!(done.len(), 1, "{text}");
        assert_eq!(log(&outcome).makespan, Some(done[0].ended), "{text}");
    }
}

#[test]
fn explorers_stop_once_the_only_robot_for_a_task_has_no_time_left() {
    for strategy in super::STRATEGIES {
        // B is too slow to find `b`, which it could do if it went straight there.
        let text = format!(
            "version: 1\nname: late\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\n\
             container: {{range: 1, nodes: {{A: {{type: r, speed: 1, x: 0, y: 0}}, \
             B: {{type: r, speed: 0.01, x: 90, y: 90, latest: 1001}}}}}}\n\
             request: {{nodes: {{a: {{type: t, x: 0, y: 0}}, b: {{type: t, x: 90, y: 100, only: [B]}}}}}}\n\
             mission: {{tasks: discovered, sensing: 1, idle: explore, area: [100, 100]}}\n\
             bidding: {{strategy: {strategy}}}"
        );
        let (outcome, _) = run(&load(&text));
        assert_eq!(outcome.verdict, Verdict::Completed, "{strategy}");
        assert!(log(&outcome).makespan.is_some(), "{strategy}");
        assert!(outcome.ended_at < 1200 * SECOND, "{strategy}");
    }
}
