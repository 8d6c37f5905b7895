//! Tasks that need several robots at once.

use huddle_samples::effort::scaled;
use huddle_sim::Registry;
use huddle_sim::missions::log::VisitOutcome::{self, Done, Duplicate, GaveUp, Interrupted};
use huddle_sim::missions::{self, MissionEvent, MissionStrategy, Onboard, Radio};
use huddle_sim::model::RequestId;
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::SECOND;
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};

use super::random::Case;
use super::{judge, load, log, run, seeds, summary, try_load};

const FOR_TEAMS: [&str; 3] = ["ssi", "nearest", "central"];

/// Two rovers and a drone on a line, at 0, 10 and 40, with a speed of 1.
fn fleet(tasks: &str, more: &str) -> String {
    format!(
        "version: 1\nname: teams\nmapping: {{t: [rover, drone]}}\nroutes: {{objective: makespan}}\n\
         container:\n  range: 500\n  nodes:\n    A: {{type: rover, speed: 1, x: 0, y: 0, power: 2}}\n    \
         B: {{type: rover, speed: 1, x: 10, y: 0, power: 4}}\n    \
         C: {{type: drone, speed: 1, x: 40, y: 0, power: 1}}\n\
         request: {{nodes: {{{tasks}}}}}\nmission: {{}}\n{more}"
    )
}

/// Each robot drives a given route, and turns to another at 25 s if it has one.
#[derive(Clone, Copy)]
struct Scripted {
    routes: [&'static [u32]; 3],
    later: [Option<&'static [u32]>; 3],
}

impl MissionStrategy for Scripted {
    type Memory = ();
    type Message = ();

    fn memory(&self, _: &Onboard) {}

    fn step(
        &self,
        (): &mut (),
        robot: &mut Onboard,
        event: MissionEvent<()>,
        radio: &mut Radio<()>,
    ) {
        let number = robot.id().index();
        let route = match event {
            MissionEvent::Start => {
                radio.wake_after(25 * SECOND, 0);
                Some(self.routes[number])
            }
            MissionEvent::Timer(_) => self.later[number],
            _ => None,
        };
        assert!(robot.waiting().is_empty() || robot.waiting().contains(&robot.id()));
        if let Some(route) = route {
            robot
                .set_route(route.iter().copied().map(RequestId).collect())
                .unwrap();
        }
    }

    fn wire_bytes(&self, (): &()) -> u32 {
        0
    }
}

impl Scripted {
    fn all_along(routes: [&'static [u32]; 3]) -> Self {
        Self {
            routes,
            later: [None; 3],
        }
    }

    /// It takes the place of `nearest`.
    fn run(self, tasks: &str, more: &str) -> (Outcome, serde_json::Value) {
        let plan = load(&fleet(
            tasks,
            &format!("bidding: {{strategy: nearest}}\n{more}"),
        ));
        let mut registry = Registry::default();
        let specs = registry.specs();
        let spec = specs.strategies.iter().find(|it| it.name == "nearest");
        missions::register(&mut registry, spec.unwrap().clone(), move |_| self);
        let outcome = registry.run(&plan, 1, None, &Control::default()).unwrap();
        let summary = summarise(&plan, 1, &outcome, Measured::default());
        (outcome, serde_json::to_value(summary).unwrap())
    }
}

/// The robot, the seconds at which it comes and goes, and the outcome of each visit.
fn stays(outcome: &Outcome) -> Vec<(u32, u64, u64, VisitOutcome)> {
    let visits = log(outcome).visits.iter();
    visits
        .map(|it| {
            (
                it.robot.0,
                it.arrived / SECOND,
                it.ended / SECOND,
                it.outcome,
            )
        })
        .collect()
}

#[test]
fn a_judge_confirms_random_missions_with_teams_limits_loss_and_crashes() {
    for seed in seeds(scaled(90)) {
        let case = Case::random(seed, FOR_TEAMS[seed as usize % 3]);
        judge::confirm(&case.with_teams().with_limits().with_crashes());
    }
}

#[test]
fn every_task_gets_done_for_which_enough_robots_live_whatever_the_radio() {
    for seed in seeds(scaled(120)) {
        let mut case = Case::random(seed, FOR_TEAMS[seed as usize % 3]).with_teams();
        if seed % 2 == 0 {
            case = case.with_crashes();
        }
        if seed % 4 < 2 {
            // Of all limits, only windows, a capacity and the way home stay.
            case = case.with_limits();
            (case.max_length, case.payload) = (None, None);
            for robot in &mut case.robots {
                robot.shift = None;
            }
        }
        let summary = judge::confirm(&case);
        for (number, task) in case.tasks.iter().enumerate() {
            let reason = &summary["not_done"][format!("t{number:02}")];
            let is_possible = task.window.is_none() && task.team.is_among(&case.survivors());
            assert!(reason.is_null() || !is_possible, "t{number:02}: {reason}");
            assert!(!reason.to_string().contains("there for"), "{reason}");
        }
    }
}

#[test]
fn the_earliest_of_each_type_work_for_as_long_as_the_slowest_needs() {
    let task = "a: {type: t, x: 8, y: 0, robots: {rover: 1, drone: 1}, work: 12, \
                duration: request.work / power}";
    let (outcome, summary) = Scripted::all_along([&[0]; 3]).run(task, "credits: power");
    assert_eq!(
        stays(&outcome),
        [(1, 2, 44, Done), (0, 8, 32, Duplicate), (2, 32, 44, Done)]
    );
    assert_eq!(summary["tasks_done"], 1);
    assert_eq!(summary["team_wait_ms"], 15_000.0);
    assert_eq!(summary["reward"], 2.5);
}

#[test]
fn the_wait_for_a_window_is_no_wait_for_the_team() {
    // B comes after 2 s, and C after 32 s.
    for (earliest, for_window, for_team) in [(0, 0.0, 15.0), (12, 5.0, 10.0), (100, 83.0, 0.0)] {
        let task = format!("a: {{type: t, x: 8, y: 0, robots: 2, earliest: {earliest}}}");
        let (_, summary) = Scripted::all_along([&[], &[0], &[0]]).run(&task, "");
        assert_eq!(summary["window_wait_ms"], for_window * 1e3);
        assert_eq!(summary["team_wait_ms"], for_team * 1e3);
    }
}

#[test]
fn a_spare_robot_moves_up_when_a_member_gives_up() {
    let script = Scripted {
        routes: [&[0]; 3],
        later: [None, Some(&[]), None],
    };
    let (outcome, _) = script.run("a: {type: t, x: 8, y: 0, robots: {rover: 1, drone: 1}}", "");
    assert_eq!(
        stays(&outcome),
        [(1, 2, 25, GaveUp), (0, 8, 32, Done), (2, 32, 32, Done)]
    );
}

#[test]
fn a_task_starts_again_when_a_member_crashes() {
    let task = "a: {type: t, x: 8, y: 0, robots: 2, duration: 30}";
    let (outcome, _) = Scripted::all_along([&[0]; 3]).run(task, "events: [{at: 20s, crash: B}]");
    let expected = [
        (1, 2, 20, Interrupted),
        (0, 8, 20, Interrupted),
        (0, 20, 62, Done),
        (2, 32, 62, Done),
    ];
    assert_eq!(stays(&outcome), expected);
}

#[test]
fn robots_that_wait_for_each_other_end_the_mission_and_are_named() {
    let tasks = "a: {type: t, x: 5, y: 0, robots: 3}, b: {type: t, x: 30, y: 0, robots: {rover: 1, drone: 1}}";
    let (outcome, summary) = Scripted::all_along([&[0, 1], &[0], &[1, 0]]).run(tasks, "");
    assert_eq!(outcome.verdict, Verdict::Exhausted);
    assert!(outcome.warnings[0].contains("ended in a deadlock"));
    assert_eq!(
        summary["not_done"]["a"],
        "A and B wait there for 1 more robot, while C waits at b"
    );
    assert_eq!(
        summary["not_done"]["b"],
        "C waits there for 1 more robot of the type rover, while A and B wait at a"
    );
}

#[test]
fn a_team_that_can_no_longer_form_blocks_no_other_task() {
    let tasks = "a: {type: t, x: 20, y: 0, robots: 3}, b: {type: t, x: 90, y: 0, robots: 2}";
    for strategy in FOR_TEAMS {
        let more = format!("bidding: {{strategy: {strategy}}}\nevents: [{{at: 1s, crash: C}}]");
        let summary = summary(&fleet(tasks, &more));
        assert_eq!(summary["verdict"], "completed", "{strategy}");
        assert_eq!(summary["tasks_done"], 1, "{strategy}");
        let reason = summary["not_done"]["a"].as_str().unwrap();
        assert!(
            reason.ends_with("only A and B could still do it: C went down at 1 s"),
            "{reason}"
        );
    }
}

#[test]
fn a_team_that_met_without_a_radio_moves_on_when_a_member_crashes() {
    let tasks = "a: {type: t, x: 20, y: 0, robots: 3, duration: 1000}, \
                 b: {type: t, x: 90, y: 0, robots: 2, appears: 600}";
    for strategy in FOR_TEAMS {
        let more = format!("bidding: {{strategy: {strategy}}}\nevents: [{{at: 500s, crash: C}}]");
        let summary = summary(&fleet(tasks, &more).replace("range: 500", "range: 0"));
        assert_eq!(summary["verdict"], "completed", "{strategy}");
        assert_eq!(summary["tasks_done"], 1, "{strategy}");
    }
}

#[test]
fn a_mission_is_complete_when_a_robot_restarts_that_can_do_no_more() {
    let tasks = "a: {type: t, x: 0, y: 0, only: [A], demand: {power: 2}}, \
                 b: {type: t, x: 50, y: 0, only: [B]}, \
                 c: {type: t, x: 900, y: 0, robots: 3, demand: {power: 1}}";
    let more = "bidding: {strategy: nearest}\nresources: {power: {}}\n\
                events: [{at: 20s, crash: A, lasts: 1h}]";
    let summary = summary(&fleet(tasks, more));
    assert_eq!(summary["verdict"], "completed");
    assert_eq!(summary["tasks_done"], 2);
}

#[test]
fn ssi_is_the_default_for_teams_and_sets_off_within_a_few_round_trips() {
    let tasks =
        "a: {type: t, x: 5, y: 0, robots: 2, duration: 9}, b: {type: t, x: 30, y: 0, robots: 3}";
    let plan = load(&fleet(tasks, "network: {latency: 10ms}"));
    assert_eq!(plan.bidding.strategy, "ssi");
    let (outcome, _) = run(&plan);
    // A and B do the near task, and then join C.
    assert_eq!(log(&outcome).makespan.unwrap() / (SECOND / 10), 390);
    assert_eq!(log(&outcome).visits.len(), 5);
    let alone = load(&fleet("a: {type: t, x: 5, y: 0, robots: 1}", ""));
    assert_eq!(alone.bidding.strategy, "exchange");
}

#[test]
fn members_that_hear_different_robots_do_not_void_each_others_awards_for_ever() {
    let places = "x: {uniform: [0, 1000]}, y: {uniform: [0, 1000]}";
    for seed in 10..10 + scaled(10) {
        let text = format!(
            "version: 1\nname: crowd\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\nmission: {{}}\n\
             container: {{pools: {{r: {{count: 12, type: r, speed: 2}}}}, range: 400, attributes: {{{places}}}}}\n\
             request: {{nodes: {{t: {{type: t, replicas: 25, duration: 200}}}}, \
             attributes: {{{places}, robots: {{uniform_int: [1, 5]}}}}}}\n\
             network: {{latency: 10ms}}\nevents: [{{at: 400s, crash: r-1}}]\nrun: {{seed: {seed}}}"
        );
        let summary = summary(&text);
        assert_eq!(summary["tasks_done"], 25, "{seed}");
        let transmissions = summary["transmissions"].as_u64().unwrap();
        assert!(transmissions < 6_000, "{seed}: {transmissions}");
    }
}

#[test]
fn under_nearest_a_fleet_does_not_change_places_after_every_task() {
    let places = "attributes: {x: {uniform: [0, 1000]}, y: {uniform: [0, 1000]}}";
    let messages = |strategy: &str| {
        let text = format!(
            "version: 1\nname: crowd\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\nmission: {{}}\n\
             container: {{pools: {{r: {{count: 30, type: r, speed: 2}}}}, range: 400, {places}}}\n\
             request: {{nodes: {{t: {{type: t, replicas: 60, duration: 60, robots: 2}}}}, {places}}}\n\
             bidding: {{strategy: {strategy}}}"
        );
        let summary = summary(&text);
        assert_eq!(summary["tasks_done"], 60, "{strategy}");
        summary["messages"].as_u64().unwrap()
    };
    let [nearest, ssi] = ["nearest", "ssi"].map(messages);
    assert!(nearest < 4 * ssi, "{nearest} against {ssi}");
}

#[test]
fn teams_come_from_the_columns_of_a_table() {
    let folder = tempfile::tempdir().unwrap();
    let table = "name,type,x,y,robots,robots.rover,Robots.drone\n\
                 a,t,5,0,3.0,,\nb,t,6,0,,2,0\nc,t,7,0,,1,1\nd,t,8,0,,,\n";
    std::fs::write(folder.path().join("tasks.csv"), table).unwrap();
    let text = fleet("", "").replace("{nodes: {}}", "{file: tasks.csv}");
    let file = folder.path().join("teams.yaml");
    let plan = load_text(
        &text,
        &file,
        &Overrides::default(),
        &Registry::default().specs(),
    )
    .unwrap();
    assert_eq!(plan.warnings, [""; 0]);
    let (outcome, _) = run(&plan);
    let team = |task| {
        let members = log(&outcome).done().filter(|it| it.task == RequestId(task));
        let mut robots = Vec::from_iter(members.map(|it| it.robot.0));
        robots.sort_unstable();
        robots
    };
    assert_eq!((team(0), team(1)), (vec![0, 1, 2], vec![0, 1]));
    assert_eq!((team(2).len(), team(2)[1], team(3).len()), (2, 2, 1));
}

#[test]
fn a_team_or_a_duration_that_cannot_be_is_refused_with_the_reason() {
    let task = |keys: &str| fleet(&format!("a: {{type: t, x: 5, y: 0, {keys}}}"), "");
    let planned = |keys| task(keys).replace("mission: {}", "");
    let under = |strategy| format!("{}bidding: {{strategy: {strategy}}}", task("robots: 2"));
    for (text, expected) in [
        (task("robots: 4"), "needs 4 robots, but only 3 can do it"),
        (task("robots: 3, only: [A, B]"), "but only 2 can"),
        (task("robots: {drone: 2}"), "2 robots of the type `drone`"),
        (task("robots: {boat: 1}"), "`boat`, but no robot has"),
        (task("robots: {Rover: 2.0}"), "did you mean `rover`"),
        (
            task("work: 5, duration: request.wrk"),
            "did you mean `work`",
        ),
        (task("robots: 0"), "a whole number from 1"),
        (task("robots: 1.5"), "a whole number from 1"),
        (task("robots: many"), "a whole number from 1"),
        (task("robots: [1, 2]"), "not a list"),
        (task("robots: {}"), "at least one robot"),
        (task("robots: {drone: 0}"), "at least 1"),
        (task("robots: {drone: -1}"), "robots.drone"),
        (task("robots: 3, robots.drone: 1"), "the sum"),
        (task("duration: 9 / powr"), "`powr`, which no robot has"),
        (task("duration: 1 - power"), "is -1 s for `A`"),
        (task("duration: 9 / (power - 1)"), "is inf s for `C`"),
        (task("duration: 9 * (power"), "is no formula"),
        (task("duration: long"), "must be a duration"),
        (planned("robots: 2"), "add `mission: {}`"),
        (planned("duration: 9 / power"), "add `mission: {}`"),
        (under("exchange"), "use `ssi`"),
        (under("cbba"), "use `ssi`"),
    ] {
        let can_run = |plan| {
            Registry::default()
                .can_run(&plan)
                .map_err(|it| it.to_string())
        };
        let error = try_load(&text).and_then(can_run).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn all_strategies_follow_durations_and_types_of_single_robots() {
    let tasks = "a: {type: t, x: 5, y: 0, robots: {drone: 1}, duration: 8 / power}";
    for strategy in super::STRATEGIES {
        let text = fleet(tasks, &format!("bidding: {{strategy: {strategy}}}"));
        assert_eq!(
            stays(&run(&load(&text)).0),
            [(2, 35, 43, Done)],
            "{strategy}"
        );
    }
}

#[test]
fn under_nearest_a_robot_takes_the_place_of_a_neighbour_that_has_crashed() {
    // `A` and `B` have the two places. `C` stands still, or drives to its end point after `near`.
    let lift = "lift: {type: t, x: -20, y: 0, robots: 2}";
    let near = format!("{lift}, near: {{type: t, x: 41, y: 0, only: [C]}}");
    for (tasks, end) in [(lift, ""), (&near, ", end_x: 60, end_y: 0")] {
        for (crashed, at) in [("A", 5), ("A", 25), ("B", 5), ("B", 25)] {
            let more = format!(
                "bidding: {{strategy: nearest}}\nevents: [{{at: {at}s, crash: {crashed}}}]"
            );
            let text = fleet(tasks, &more).replace("power: 1", &format!("power: 1{end}"));
            let (outcome, _) = run(&load(&text));
            let lifted = log(&outcome).done().find(|it| it.task == RequestId(0));
            // `C` is at most 80 from the task.
            let seconds = lifted.unwrap().ended / SECOND;
            assert!(seconds <= at + 80, "{seconds} s\n{text}");
        }
    }
}
