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
