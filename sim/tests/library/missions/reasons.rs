//! Why the task of a team is not done.

use std::collections::BTreeSet;

use huddle_samples::effort::scaled;

use super::random::Case;
use super::{judge, seeds, summary};

const FOR_TEAMS: [&str; 3] = ["ssi", "nearest", "central"];

/// The robots `a` and `b` are 50 away from `beam`. `job` is a task for `b` alone, if it is given.
fn scenario([a, b]: [&str; 2], beam: &str, job: &str, more: &str) -> String {
    let job = match job {
        "" => String::new(),
        _ => format!(", job: {{type: t, x: 100, y: 40, only: [b], {job}}}"),
    };
    format!(
        "version: 1\nname: reasons\nmapping: {{t: [rover, drone]}}\nmission: {{}}\n\
         routes: {{objective: makespan, max_length: {{attribute: battery}}}}\n\
         container:\n  range: 500\n  nodes:\n    a: {{type: rover, speed: 1, battery: 999, x: 0, y: 0, {a}}}\n    \
         b: {{type: drone, speed: 1, x: 100, y: 0, {b}}}\n\
         request: {{nodes: {{beam: {{type: t, x: 50, y: 0, duration: 30, {beam}}}{job}}}}}\n{more}\n"
    )
}

#[test]
fn the_reason_names_the_robots_and_their_limit() {
    let two = "robots: 2";
    let later = "robots: 2, appears: 100";
    for (robots, beam, job, more, expected) in [
        (
            ["latest: 100", "earliest: 200"],
            two,
            "",
            "",
            "the shift of a ends at 100 s, before that of b begins at 200 s",
        ),
        (
            ["latest: 100", "earliest: 30"],
            two,
            "",
            "",
            "b cannot be there before 80 s, and a must start by 70 s, since its shift ends at 100 s",
        ),
        (
            ["latest: 60", ""],
            two,
            "",
            "",
            "only b can do it: a would be done at 80 s, and its shift ends at 60 s",
        ),
        (
            ["", "battery: 45"],
            two,
            "",
            "",
            "only a can do it: b would travel 50, and its `max_length` is 45",
        ),
        (
            ["", "battery: 70"],
            later,
            "duration: 1",
            "",
            "b would travel 64.0312, and has 30 of its `max_length` left",
        ),
        (
            ["glue: 1", "glue: 1"],
            "robots: 2, appears: 100, glue: 1",
            "glue: 1",
            "resources: {glue: {}}",
            "only a could still do it: b has too little `glue` left",
        ),
        (
            ["", "earliest: 20"],
            "robots: 2, latest: 60",
            "",
            "",
            "only a can do it: b would be there at 70 s; it takes 30 s, and may start from 0 s to 60 s",
        ),
        (
            ["", ""],
            two,
            "",
            "events: [{at: 10s, crash: b}]",
            "only a could still do it: b went down at 10 s",
        ),
        (
            ["", ""],
            "robots: {rover: 1, drone: 1}",
            "",
            "events: [{at: 10s, crash: b}]",
            "it needs 1 robot of the type drone, but at 10 s, none could still do it: b went down at 10 s",
        ),
    ] {
        for strategy in FOR_TEAMS {
            let more = format!("{more}\nbidding: {{strategy: {strategy}}}");
            let summary = summary(&scenario(robots, beam, job, &more));
            let reason = summary["not_done"]["beam"].as_str().unwrap();
            assert!(reason.contains(expected), "{strategy}: {reason}");
        }
    }
}

/// The reason for `beam` under the default strategy.
fn reason(scenario: &str) -> String {
    let summary = summary(scenario);
    summary["not_done"]["beam"].as_str().unwrap().to_owned()
}

#[test]
fn a_stopped_run_says_what_the_robots_were_doing() {
    let carried = "to_x: 50, to_y: 100";
    for (b, beam, until, expected) in [
        ("", "robots: 2", 60, "being worked on by a and b since 50 s"),
        ("earliest: 99", "", 60, "being worked on by a since 50 s"),
        (
            "earliest: 999",
            carried,
            60,
            "being worked on by a since 50 s",
        ),
        (
            "earliest: 999",
            carried,
            90,
            "being carried by a since 80 s",
        ),
        (
            "earliest: 999",
            "earliest: 100",
            70,
            "a waits there for its window, which opens at 100 s",
        ),
        (
            "",
            "robots: 2, earliest: 100",
            70,
            "a and b wait there for its window, which opens at 100 s",
        ),
        (
            "earliest: 30",
            "robots: 2, earliest: 100",
            70,
            "a waits there for its window, which opens at 100 s; the team still lacks 1 robot",
        ),
        (
            "earliest: 30",
            "robots: 2",
            70,
            "a waits there for 1 more robot",
        ),
    ] {
        let more = format!("run: {{until: {{time: {until}s}}}}");
        assert_eq!(reason(&scenario(["", b], beam, "", &more)), expected);
    }
}

#[test]
fn a_robot_that_comes_back_is_told_from_one_that_is_gone() {
    let back = ", lasts: 30s";
    for (beam, lasts, expected) in [
        (
            "robots: 2",
            back,
            "at 30 s, only a was available: b went down at 20 s, and is back at 50 s",
        ),
        (
            "robots: 2",
            "",
            "only a could still do it: b went down at 20 s",
        ),
        ("only: [b]", back, "are down, but b is back at 50 s"),
        ("only: [b]", "", "are down"),
    ] {
        let more = format!("events: [{{at: 20s, crash: b{lasts}}}]\nrun: {{until: {{time: 30s}}}}");
        let reason = reason(&scenario(["", ""], beam, "", &more));
        assert!(reason.ends_with(expected), "{reason}");
    }
}

#[test]
fn the_reason_names_what_has_used_up_the_time() {
    let free = ["", ""];
    let two = "robots: 2";
    let crash = "events: [{at: 10s, crash: b, lasts: 200s}]";
    let crashes = "events: [{at: 5s, crash: b, lasts: 1s}, {at: 30s, crash: b, lasts: 30s}]";
    let returning =
        |robots| scenario(robots, two, "", "").replace("makespan", "makespan, return: true");
    let first = "first: {type: t, x: 50, y: 0, robots: 2, duration: 30, latest: 50}, beam";
    for (text, expected) in [
        (
            scenario(["latest: 100", ""], two, "", crash),
            "the shift of a ended at 100 s; b was down from 10 s to 210 s",
        ),
        (
            scenario(free, "robots: 2, latest: 70", "", crashes),
            "b would be there at 81 s, and the window closes at 70 s; \
             b was down from 5 s to 6 s and from 30 s to 60 s",
        ),
        (
            returning(["latest: 100", ""]),
            "a would be done at 130 s, with 50 s for the way home, and its shift ends at 100 s",
        ),
        (
            returning(["latest: 150", "earliest: 50"]),
            "a must start by 70 s, since its shift ends at 150 s, and it needs 50 s for the way home",
        ),
        (
            scenario(free, "robots: 2, earliest: 55, latest: 60", "", "").replace("beam", first),
            "no robot came in time; a and b were busy with first from 50 s to 80 s",
        ),
    ] {
        let reason = reason(&text);
        assert!(reason.contains(expected), "{reason}");
    }
}

#[test]
fn the_tables_confirm_each_reason_of_random_missions_also_if_they_are_stopped() {
    let kinds = [
        "shifts do not allow",
        "would be done at",
        "would be there at",
        "`max_length` is",
        "`max_length` left",
        "too little",
        "went down at",
        "of the type",
        "came in time",
    ];
    let mut unseen = BTreeSet::from(kinds);
    for seed in seeds(scaled(300).max(150)) {
        let mut case = Case::random(seed, FOR_TEAMS[seed as usize % 3]);
        case = case.with_teams().with_limits().with_crashes();
        if seed % 2 == 0 {
            case = case.stopped();
        }
        let summary = judge::confirm(&case);
        let reasons = summary["not_done"].as_object().into_iter().flatten();
        for reason in reasons.filter_map(|(_, reason)| reason.as_str()) {
            unseen.retain(|kind| !(reason.contains(kind) && reason.contains("it needs")));
        }
    }
    assert!(unseen.is_empty(), "{unseen:?}");
}
