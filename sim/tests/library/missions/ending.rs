//! When a mission ends, and what it then says.

use serde_json::json;

use super::{STRATEGIES, on_a_line, summary};

const TASK: &str = "a: {type: t, x: 30, y: 0}";

/// The two robots cannot hear each other. Only A does tasks, and it returns.
fn with_return(tasks: &str, more: &str) -> String {
    on_a_line(tasks, more)
        .replace("objective: makespan", "objective: makespan, return: true")
        .replace("B: {type: r", "B: {end_x: 0, end_y: 0, type: other")
}

#[test]
fn the_way_home_counts_and_a_robot_that_never_moved_stays() {
    for strategy in STRATEGIES {
        for idle in ["wait", "return"] {
            let more = format!("mission: {{idle: {idle}}}\nbidding: {{strategy: {strategy}}}");
            let found = summary(&with_return(TASK, &more));
            assert_eq!(found["makespan_ms"], 60_000.0, "{more}");
            assert_eq!(found["distance"], 60.0, "{more}");
        }
    }
}

#[test]
fn the_way_home_lasts_through_a_pause_and_ends_with_a_crash() {
    for (outage, makespan_ms, distance) in [(", lasts: 7s", 67_000.0, 60.0), ("", 40_000.0, 40.0)] {
        let more = format!("mission: {{}}\nevents: [{{at: 40s, crash: A{outage}}}]");
        let found = summary(&with_return(TASK, &more));
        assert_eq!(found["verdict"], "completed");
        assert_eq!(found["makespan_ms"], makespan_ms);
        assert_eq!(found["distance"], distance);
        let names_it = found["notices"].to_string().contains("`A` is not at");
        assert_eq!(names_it, outage.is_empty());
    }
}

#[test]
fn robots_stop_exploring_when_only_impossible_tasks_are_left() {
    let explore = "idle: explore, sensing: 40, area: {x: [0, 50], y: [-9, 9]}";
    for strategy in STRATEGIES {
        for (other, tasks) in [
            ("x: 30, y: 1, only: [B]", "announced"),
            ("x: 40, y: 0, gas: 1", "discovered"),
            ("x: 0, y: 900", "discovered"),
        ] {
            let more = format!(
                "mission: {{tasks: {tasks}, {explore}}}\nresources: {{gas: {{}}}}\n\
                 bidding: {{strategy: {strategy}}}"
            );
            let tasks = format!("a: {{type: t, x: 30, y: 0, gas: 1}}, b: {{type: t, {other}}}");
            let text = with_return(&tasks, &more)
                .replace("A: {", "A: {gas: 1, ")
                .replace("other, speed: 1", "other");
            if strategy == "central" && other.contains("900") {
                // The oracle needs no discovery.
                continue;
            }
            let found = summary(&text);
            assert_eq!(found["verdict"], "completed", "{text}");
            assert_eq!(found["makespan_ms"], 60_000.0, "{text}");
        }
    }
}

#[test]
fn a_mission_that_does_no_task_has_no_makespan_but_a_distance() {
    let found = summary(&with_return(
        TASK,
        "mission: {}\nevents: [{at: 9s, crash: A}]",
    ));
    assert_eq!(found["makespan_ms"], json!(null));
    assert_eq!(found["distance"], 9.0);
}

#[test]
fn a_robot_learns_of_a_task_that_appears_at_the_moment_of_its_pause() {
    for strategy in STRATEGIES {
        for mission in ["{}", "{tasks: discovered, sensing: 40}"] {
            let more = format!(
                "mission: {mission}\nbidding: {{strategy: {strategy}}}\n\
                 events: [{{at: 3s, crash: A, lasts: 2s, memory: true}}]"
            );
            let found = summary(&with_return(
                "a: {type: t, x: 30, y: 0, appears: 3s}",
                &more,
            ));
            assert_eq!(found["makespan_ms"], 65_000.0, "{more}");
        }
    }
}

#[test]
fn a_mission_waits_for_the_claims_of_a_crashed_robot_to_lapse() {
    let tasks = "a: {type: t, x: 3, y: 0, duration: 20h, only: [A]}, b: {type: t, x: 9, y: 0, duration: 50h}";
    for strategy in STRATEGIES {
        for latency in ["1ms", "30min"] {
            let more = format!(
                "mission: {{}}\nbidding: {{strategy: {strategy}}}\n\
                 network: {{latency: {latency}}}\nevents: [{{at: 2s, crash: A}}]"
            );
            let found = summary(&on_a_line(tasks, &more).replace("range: 5", "range: 500"));
            assert_eq!(found["verdict"], "completed", "{more}");
            assert_eq!(found["tasks_done"], 1, "{more}");
        }
    }
    for strategy in STRATEGIES {
        let more = format!(
            "mission: {{}}\nbidding: {{strategy: {strategy}}}\nevents: [{{at: 2s, crash: A}}]"
        );
        let text = on_a_line("b: {type: t, x: 9, y: 0, duration: 50h}", &more);
        let found = summary(&text.replace("range: 5", "range: 500"));
        assert_eq!(found["tasks_done"], 1, "{strategy}");
    }
}

#[test]
fn each_task_that_is_not_done_has_its_reason() {
    let until = "mission: {}\nrun: {until: {time: 5s}}";
    for (task, more, reason) in [
        ("appears: 1h", until, "had not appeared"),
        ("duration: 1", until, "still on the route"),
        (
            "only: [B]",
            "mission: {}\nconditions: [{gt: {node: a, attribute: speed, value: 2}}]",
            "no robot bids",
        ),
        (
            "latest: 20",
            "mission: {}",
            "no robot can reach it in time: at best, A would be there at 30 s",
        ),
        (
            "latest: 20, duration: 5",
            "mission: {}",
            "it takes 5 s, and may start from 0 s to 20 s",
        ),
        (
            "duration: 1",
            "mission: {tasks: discovered, sensing: 9}",
            "no robot came within",
        ),
        (
            "duration: 1",
            "mission: {tasks: discovered, sensing: 9, idle: explore, area: {x: [0, 100], y: [90, 99]}}",
            "out of sight from `mission.area`",
        ),
        (
            "only: [A], latest: 40",
            "mission: {}\nevents: [{at: 1s, crash: A, lasts: 20s}]",
            "expired",
        ),
        (
            "only: [A]",
            "mission: {}\nevents: [{at: 1s, crash: A}]",
            "are down",
        ),
    ] {
        let found = summary(&on_a_line(
            &format!("a: {{type: t, x: 30, y: 0, {task}}}"),
            more,
        ));
        let found = found["not_done"]["a"].as_str().unwrap();
        assert!(found.contains(reason), "{task}, {more}: {found}");
    }
    let both = "a: {type: t, x: 30, y: 0, only: [A], gas: 1}, b: {type: t, x: -40, y: 0, only: [A], gas: 1}";
    let text = on_a_line(both, "mission: {}\n").replace("speed: 1,", "speed: 1, gas: 1,");
    for (text, reason) in [
        (format!("{text}resources: {{gas: {{}}}}"), "resources left"),
        (
            text.replace("makespan", "makespan, max_length: 50"),
            "no longer in reach",
        ),
        (
            text.replace("makespan", "reward") + "credits: 35 + request.x",
            "more than 0",
        ),
    ] {
        let found = summary(&text);
        assert!(
            found["not_done"]["b"].as_str().unwrap().contains(reason),
            "{found}"
        );
    }
}

#[test]
fn tasks_that_appear_after_the_last_robot_is_lost_are_missed_for_that_reason() {
    let text = "version: 1
name: lost
container: {pools: {r: {count: 2, type: r, speed: 1, x: 0, y: 0}}, range: 1000}
request: {nodes: {early: {type: t, x: 100, y: 0}, late: {type: t, x: 5, y: 0, appears: 30s}}}
mapping: {t: r}
routes: {objective: makespan}
mission: {}
events: [{at: 20s, crash: {type: r}}]
";
    let alone = super::summary(text);
    assert_eq!(alone["not_done"]["late"], alone["not_done"]["early"]);
    assert_eq!(alone["tasks_missed"], 2);
    // The mission ends as soon as no team can form.
    let teams = super::summary(&text.replace("x: 100,", "x: 100, robots: 2,"));
    assert_eq!(teams["tasks_missed"], 2);
}
