use huddle_problem::plan::{Expectations, Expected, Quota, Range};
use huddle_record::{Measured, Summary};
use huddle_samples as samples;

use super::*;
use crate::summarise;

const TEXT: &str = "name: x\nexpect: {complete: true, reassignments: 3, converged_at_ms: \
                    {at_most: 9}, stitching: {x: A}}\n";

fn plan(expect: Expectations) -> Plan {
    Plan {
        expect,
        ..samples::plan()
    }
}

fn expecting() -> Expectations {
    let three = Range {
        at_least: Some(3.0),
        at_most: Some(3.0),
    };
    Expectations {
        metrics: vec![
            ("complete".to_owned(), Expected::Is(true)),
            ("reassignments".to_owned(), Expected::Within(three)),
            (
                "converged_at_ms".to_owned(),
                Expected::Within(Range {
                    at_least: None,
                    at_most: Some(9.0),
                }),
            ),
        ],
        stitching: Some(vec![
            [(
                huddle_problem::model::RequestId(0),
                Some(huddle_problem::model::ContainerId(0)),
            )]
            .into(),
        ]),
        ..Expectations::default()
    }
}

/// The summary of the sample run, changed.
fn run(plan: &Plan, change: impl Fn(&mut huddle_problem::outcome::Outcome)) -> Summary {
    let mut outcome = samples::outcome();
    change(&mut outcome);
    summarise(plan, 0, &outcome, Measured::default())
}

fn tally(runs: &[Summary]) -> Tally {
    let mut tally = Tally::default();
    for run in runs {
        tally.add(run);
    }
    tally
}

#[test]
fn a_number_that_some_runs_lack_is_refused_and_one_that_all_lack_becomes_null() {
    let plan = plan(expecting());
    let none =
        |outcome: &mut huddle_problem::outcome::Outcome| outcome.request_mut().converged_at = None;
    let five = |outcome: &mut huddle_problem::outcome::Outcome| {
        outcome.request_mut().converged_at = Some(5_000_000);
    };
    let blessed = bless(TEXT, &plan, &tally(&[run(&plan, none), run(&plan, none)]))
        .unwrap()
        .unwrap();
    assert!(blessed.contains("converged_at_ms: null"), "{blessed}");
    let error = bless(TEXT, &plan, &tally(&[run(&plan, none), run(&plan, five)])).unwrap_err();
    assert!(
        error
            .to_string()
            .contains("`converged_at_ms` fits all runs: 1 of 2 runs have none"),
        "{error}"
    );
    let blessed = bless(TEXT, &plan, &tally(&[run(&plan, five), run(&plan, five)]))
        .unwrap()
        .unwrap();
    assert!(
        blessed.contains("converged_at_ms: {at_most: 9}"),
        "{blessed}"
    );
}

#[test]
fn runs_that_differ_in_a_yes_or_no_are_refused_by_name() {
    let plan = plan(expecting());
    let short = |outcome: &mut huddle_problem::outcome::Outcome| {
        samples::agree_on(outcome, &huddle_problem::model::Stitching::empty(2));
    };
    let error = bless(
        TEXT,
        &plan,
        &tally(&[run(&plan, short), run(&plan, |_| {})]),
    )
    .unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("no value of `complete` fits all runs: the 2 runs differ"),
        "{error}"
    );
}

#[test]
fn nothing_changes_when_enough_runs_are_as_expected() {
    let share = Expectations {
        runs: Quota::Share(500_000),
        ..expecting()
    };
    let plan = plan(share);
    let good = |outcome: &mut huddle_problem::outcome::Outcome| {
        outcome.request_mut().reassignments = 3;
        outcome.request_mut().converged_at = Some(1);
    };
    let runs = [
        run(&plan, good),
        run(&plan, |outcome| outcome.request_mut().reassignments = 0),
    ];
    assert_eq!(bless(TEXT, &plan, &tally(&runs)).unwrap(), None);
}

#[test]
fn a_scenario_without_expectations_gets_those_that_do_not_depend_on_timing() {
    let plan = plan(Expectations::default());
    let blessed = bless("name: x\n", &plan, &tally(&[run(&plan, |_| {})]))
        .unwrap()
        .unwrap();
    let section = "expect:\n  verdict: converged\n  complete: true\n  valid: true\n  stitching: \
                   {x: A, y: C}\n  welfare: 2\n";
    assert_eq!(blessed, format!("name: x\n{section}"));
    let oscillating = |outcome: &mut huddle_problem::outcome::Outcome| {
        outcome.verdict = huddle_problem::outcome::Verdict::Oscillating;
    };
    let blessed = bless("name: x\n", &plan, &tally(&[run(&plan, oscillating)]))
        .unwrap()
        .unwrap();
    assert_eq!(blessed, "name: x\nexpect:\n  verdict: oscillating\n");
}
