//! Missions: what robots do is judged from the tables of their runs.

mod channel;
mod ending;
mod judge;
mod leftovers;
mod magnitudes;
mod planned;
mod radio;
mod random;
mod reasons;
mod searching;
mod teams;

use huddle_sim::Registry;
use huddle_sim::event::Event;
use huddle_sim::missions::log::{MissionLog, VisitOutcome};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::{Plan, SECOND};
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::Settings;
use huddle_sim::scenario::{Overrides, load_text};

use self::random::{Case, Task};

const STRATEGIES: [&str; 5] = ["exchange", "cbba", "nearest", "central", "ssi"];

fn try_load(text: &str) -> Result<Plan, String> {
    let specs = Registry::default().specs();
    load_text(text, "mission.yaml".as_ref(), &Overrides::default(), &specs)
        .map_err(|it| it.to_string())
}

fn load(text: &str) -> Plan {
    try_load(text).unwrap_or_else(|found| panic!("{found}\n{text}"))
}

fn run(plan: &Plan) -> (Outcome, Vec<Event>) {
    let mut events = Vec::new();
    let outcome = Registry::default().run(plan, 1, Some(&mut events), &Control::default());
    (outcome.unwrap(), events)
}

fn log(outcome: &Outcome) -> &MissionLog {
    outcome.sections.get().unwrap()
}

/// The summary of a mission, as in `summary.json`.
fn summary(text: &str) -> serde_json::Value {
    serde_json::to_value(crate::support::run(&load(text))).unwrap()
}

/// The seeds of random missions; `HUDDLE_MISSIONS` asks for more.
fn seeds(default: u64) -> std::ops::Range<u64> {
    0..std::env::var("HUDDLE_MISSIONS").map_or(default, |count| count.parse().unwrap())
}

/// Two robots on a line, at a speed of 1.
fn on_a_line(tasks: &str, more: &str) -> String {
    format!(
        "version: 1\nname: line\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\n\
         container: {{range: 5, nodes: {{A: {{type: r, speed: 1, x: 0, y: 0}}, B: {{type: r, speed: 1, x: 100, y: 0}}}}}}\n\
         request: {{nodes: {{{tasks}}}}}\n{more}"
    )
}

/// The robot, the seconds of its arrival and the outcome of each visit.
fn visits(text: &str) -> Vec<(u32, u64, VisitOutcome)> {
    let (outcome, _) = run(&load(text));
    let visits = log(&outcome).visits.iter();
    visits
        .map(|it| (it.robot.0, it.arrived / SECOND, it.outcome))
        .collect()
}

#[test]
fn a_judge_confirms_random_missions_with_limits_loss_and_crashes() {
    for seed in seeds(60) {
        let case = Case::random(seed, STRATEGIES[seed as usize % 5])
            .with_limits()
            .with_crashes();
        judge::confirm(&case);
    }
}

#[test]
fn without_limits_all_tasks_get_done_whatever_is_lost_and_whoever_crashes() {
    for seed in seeds(60) {
        let mut case = Case::random(seed, STRATEGIES[seed as usize % 5]);
        if seed % 10 < 5 {
            case = case.with_crashes();
        }
        let (outcome, _) = run(&load(&case.text()));
        assert_eq!(outcome.verdict, Verdict::Completed, "{}", case.text());
        assert_eq!(
            log(&outcome).done().count(),
            case.tasks.len(),
            "{}",
            case.text()
        );
    }
}

#[test]
fn a_task_changes_nothing_before_a_robot_could_know_of_it() {
    for seed in seeds(24) {
        let case = Case::random(seed, STRATEGIES[seed as usize % 5]).with_crashes();
        let (outcome, events) = run(&load(&case.text()));
        let half = outcome.ended_at / SECOND / 2;
        let mut added = vec![Task {
            appears: half as f64,
            ..case.tasks[0]
        }];
        if case.is_discovered && case.strategy != "central" {
            added.push(Task {
                x: 1e6,
                appears: 0.0,
                ..case.tasks[0]
            });
        }
        let mut other = case.clone();
        other.tasks.extend(added);
        let text = format!("{}run: {{until: {{time: {}s}}}}", other.text(), half + 1);
        let (changed, changed_events) = run(&load(&text));

        let past = |outcome: &Outcome, events: Vec<Event>| {
            let is_past = |at: u64| at < half * SECOND;
            let routes = log(outcome).routes.iter().filter(|it| is_past(it.at));
            let routes: Vec<_> = routes
                .map(|it| (it.at, it.robot, it.tasks().to_vec()))
                .collect();
            (
                routes,
                Vec::from_iter(events.into_iter().filter(|it| is_past(it.at))),
            )
        };
        assert!(
            past(&outcome, events) == past(&changed, changed_events),
            "{text}"
        );
    }
}

#[test]
fn the_same_seed_gives_the_same_mission() {
    for (strategy, seed) in STRATEGIES.into_iter().zip(0..) {
        let plan = load(&Case::random(seed, strategy).with_crashes().text());
        let [(one, events), (other, same_events)] = [run(&plan), run(&plan)];
        assert_eq!(log(&one).trajectories, log(&other).trajectories);
        assert_eq!(events, same_events);
    }
}

#[test]
fn a_robot_that_cannot_know_makes_a_duplicate_visit_and_one_that_sees_does_not() {
    use VisitOutcome::{Done, Duplicate};
    let task = "a: {type: t, x: 30, y: 0}, b: {type: t, x: 0, y: 500, appears: 80}";
    // The first robot leaves before the second one comes into range.
    let text = |sensing| {
        on_a_line(
            task,
            &format!(
                "bidding: {{strategy: nearest}}\nmission: {{idle: return, sensing: {sensing}}}"
            ),
        )
    };
    assert_eq!(visits(&text(0))[..2], [(0, 30, Done), (1, 70, Duplicate)]);
    assert!(
        visits(&text(10))
            .iter()
            .all(|(.., outcome)| *outcome == Done)
    );
}

#[test]
fn the_task_of_a_crashed_robot_starts_again_from_the_beginning() {
    let more = "mission: {}\nbidding: {strategy: central}\nevents: [{at: 15s, crash: A}]";
    let text = on_a_line("a: {type: t, x: 10, y: 0, duration: 20}", more);
    assert_eq!(
        visits(&text),
        [
            (0, 10, VisitOutcome::Interrupted),
            (1, 105, VisitOutcome::Done)
        ]
    );
    assert_eq!(run(&load(&text)).0.ended_at, 125 * SECOND);
}

#[test]
fn a_mission_without_progress_is_given_up_and_one_without_events_is_complete() {
    let text = |mission| on_a_line("a: {type: t, x: 0, y: 1000}", mission);
    let (roaming, _) = run(&load(&text(
        "mission: {tasks: discovered, sensing: 1, idle: explore, area: [100, 100]}",
    )));
    assert_eq!(roaming.verdict, Verdict::Exhausted);
    // The diagonal of 100 by 1,000 a hundred times, and two beacons.
    assert_eq!(roaming.ended_at / SECOND, 100_500);
    let (waiting, _) = run(&load(&text("mission: {tasks: discovered, sensing: 1}")));
    assert_eq!(waiting.verdict, Verdict::Completed);
    assert_eq!(log(&waiting).done().count(), 0);
}

#[test]
fn a_long_wait_costs_no_messages() {
    let messages = |appears: &str| {
        let tasks =
            format!("a: {{type: t, x: 50, y: 0}}, b: {{type: t, x: 50, y: 9, appears: {appears}}}");
        let (outcome, _) = run(&load(&on_a_line(
            &tasks,
            "mission: {}\nnetwork: {loss: 0.01}",
        )));
        assert_eq!(log(&outcome).done().count(), 2);
        outcome.messages
    };
    assert!(messages("10000h") < 2 * messages("1h"));
}

#[test]
fn live_actors_carry_out_a_short_mission() {
    for strategy in STRATEGIES {
        let tasks = "a: {type: t, x: 0.2, y: 0}, b: {type: t, x: 99.9, y: 0, appears: 100ms, duration: 50ms}";
        let more =
            format!("mission: {{}}\nrun: {{runtime: live}}\nbidding: {{strategy: {strategy}}}");
        // Who takes which task depends on who starts first, so even the far robot must be quick.
        let text = on_a_line(tasks, &more).replace("range: 5", "range: 500");
        let text = text.replace("speed: 1,", "speed: 200,");
        let (outcome, _) = run(&load(&text));
        assert_eq!(outcome.verdict, Verdict::Completed);
        let mut done = Vec::from_iter(log(&outcome).done().map(|it| it.task.0));
        done.sort_unstable();
        assert_eq!(done, [0, 1], "{strategy}");
    }
}

#[test]
fn fading_loses_messages_by_the_distance_whether_nodes_move_or_not() {
    let fading = "network: {fading: {range: 100, path_loss: 3}, transport: raw}";
    let text = on_a_line("a: {type: t, x: 0, y: 0}", fading).replace("range: 5", "range: 500");
    let loss = load(&text).network.impairment.loss_on(0);
    assert!((loss - (1.0 - (-1.0_f64).exp())).abs() < 1e-12);

    // Both robots stand still at their tasks, and repeat the news of each one that appears.
    let tasks: Vec<_> = (0..100)
        .map(|it| {
            format!(
                "t{it}: {{type: t, x: {}, y: 0, appears: {}}}",
                it % 2 * 100,
                it * 20
            )
        })
        .collect();
    let more = format!("mission: {{}}\nbidding: {{strategy: cbba}}\n{fading}");
    let text = on_a_line(&tasks.join(", "), &more)
        .replace("range: 5", "range: 500")
        .replace("speed: 1", "speed: 0.0001");
    let (outcome, _) = run(&load(&text));
    let share = outcome.lost as f64 / outcome.messages as f64;
    assert!(
        outcome.messages > 1_000 && (share - loss).abs() < 0.05,
        "{share} of {}",
        outcome.messages
    );
}

#[test]
fn what_a_mission_cannot_do_is_refused_with_the_reason() {
    let task = "a: {type: t, x: 1, y: 0}";
    let registry = Registry::default();
    for (tasks, more, reason) in [
        (
            task,
            "mission: {tasks: discovered}",
            "no task is ever discovered",
        ),
        (task, "mission: {idle: explore}", "need an area"),
        (
            task,
            "mission: {area: {x: [5, -5], y: [0, 1]}}",
            "must exceed the first",
        ),
        (
            task,
            "mission: {}\nbidding: {bid: credits / 2}",
            "a bid has no effect",
        ),
        (task, "bidding: {strategy: nearest}", "is for a mission"),
        (
            task,
            "mission: {}\nbidding: {strategy: coalition}",
            "`cbba`, `central`",
        ),
        (
            task,
            "mission: {}\nnetwork: {transport: reliable}",
            "use `raw`",
        ),
        (
            task,
            "mission: {}\nexpect: {welfare: {at_least: 1}}",
            "does not apply to a mission",
        ),
        (
            task,
            "mission: {}\nbidding: {payment: first_price}",
            "`bidding.payment` does not apply to a mission",
        ),
        (
            task,
            "mission: {}\nexpect: {revenue: 0}",
            "`revenue` does not apply",
        ),
        (
            task,
            "mission: {}\nsolvers: {repair: {}}",
            "`repair` does not apply",
        ),
        (
            task,
            "mission: {}\nbidding: {start: 1s}",
            "all robots start at once",
        ),
        (
            task,
            "expect: {tasks_done: {at_least: 1}}",
            "requires `mission`",
        ),
        (
            "a: {type: t, x: 1, y: 0, appears: 5s}",
            "",
            "add `mission: {}`",
        ),
        (
            "a: {type: t, x: 1, y: 0, appears: soon}",
            "mission: {}",
            "must be a duration",
        ),
        (
            "a: {type: t, x: 1, y: 0, appears: 5, latest: 4}",
            "mission: {}",
            "before it appears",
        ),
    ] {
        let plan = try_load(&on_a_line(tasks, more));
        let found = plan
            .and_then(|plan| registry.can_run(&plan).map_err(|it| it.to_string()))
            .unwrap_err();
        assert!(found.contains(reason), "{found}");
    }
    let refusal = registry.can_check(&load(&on_a_line(task, "mission: {}")), &Settings::default());
    assert!(refusal.unwrap_err().to_string().contains("without a clock"));
}

#[test]
fn a_robot_that_would_drive_for_centuries_is_refused() {
    let far = "a: {type: t, x: 1e6, y: 0}";
    let near = "a: {type: t, x: 1, y: 0}";
    let long: String = (0..6)
        .map(|task| format!("t{task}: {{type: t, x: 1, y: 0, duration: 3000000000}}, "))
        .collect();
    for (tasks, more, reason) in [
        (far, "", "more than 250 years"),
        (long.as_str(), "", "more than 250 years"),
        (far, "mission: {}", "more than 250 years"),
        (
            near,
            "mission: {idle: explore, area: [1e6, 1]}",
            "more than 100 years",
        ),
    ] {
        let text = on_a_line(tasks, more).replace("speed: 1,", "speed: 0.00001,");
        let specs = Registry::default().specs();
        let read = load_text(&text, "m.yaml".as_ref(), &Overrides::default(), &specs);
        let refusal = read.unwrap_err().render(false);
        assert!(refusal.contains(reason), "{refusal}");
    }

    // A limit on the length keeps the same robots away from the far task.
    let text = on_a_line(far, "").replace("speed: 1,", "speed: 0.00001,");
    let (outcome, _) = run(&load(
        &text.replace("objective: makespan", "max_length: 10"),
    ));
    assert_eq!(outcome.stitching().routes().len(), 0);
}

#[test]
fn a_robot_that_explores_in_no_time_does_not_hang_the_run() {
    let mission = "mission: {idle: explore, area: [100, 100]}";
    let text = on_a_line("a: {type: t, x: 1, y: 0, appears: 10s}", mission);
    let text = text
        .replace("range: 5,", "")
        .replace("speed: 1,", "speed: 1e15,");
    let (outcome, _) = run(&load(&text));
    assert_eq!(outcome.verdict, Verdict::Exhausted);
    assert!(outcome.warnings.concat().contains("`A` had explored"));
}

#[test]
fn a_journey_of_less_than_a_nanosecond_has_its_length() {
    let text = on_a_line("a: {type: t, x: 30, y: 0}", "mission: {}");
    let (outcome, _) = run(&load(&text.replace("speed: 1,", "speed: 1e15,")));
    let log = log(&outcome);
    let robot = log.done().next().unwrap().robot;
    let start = [0.0_f64, 100.0][robot.index()];
    assert_eq!(
        log.distance(robot, log.makespan.unwrap()),
        (start - 30.0).abs()
    );
}
