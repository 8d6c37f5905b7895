//! The results of a test: for the screen, as lines of JSON, and as JUnit XML for continuous
//! integration.

use std::time::Duration;

use anstream::adapter::strip_str;
use anstyle::Style;
use huddle_sim::plan::Quota;
use itertools::Itertools;
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};
use serde_json::json;

use super::case::{Case, Ending};
use crate::console::{
    self, FAINT, GOOD, REMARKABLE, STRONG, WRONG, json_line, printable, styled, styled_name,
};
use crate::exit::Exit;
use crate::expectation;
use crate::load::diagnostic_json;
use crate::options::Printing;
use crate::table::Rows;
use crate::wording::{count, counted, decimal, milliseconds, only_if};

/// The totals: the endings that each counts, of which the first is its key in JSON, and its words
/// and style on the screen.
const TOTALS: [(&[&str], &str, Style); 7] = [
    (&["passed"], "passed", GOOD),
    (&["failed"], "failed", WRONG),
    (&["blessed"], "blessed", REMARKABLE),
    (&["not_blessed"], "not blessed", WRONG),
    (&["no_expectations"], "without expectations", REMARKABLE),
    (&["bad", "refused"], "invalid", WRONG),
    (&["not_run", "interrupted"], "not finished", REMARKABLE),
];

/// The name of an ending in JSON, and its label and style on the screen.
fn names(ending: &Ending) -> (&'static str, &'static str, Style) {
    match ending {
        Ending::Passed => ("passed", "ok", GOOD),
        Ending::Failed => ("failed", "failed", WRONG),
        Ending::Blessed(_) => ("blessed", "blessed", REMARKABLE),
        Ending::NotBlessed(_) => ("not_blessed", "unblessed", WRONG),
        Ending::NoExpectations => ("no_expectations", "none", REMARKABLE),
        Ending::Invalid(_) => ("bad", "invalid", WRONG),
        Ending::Refused(_) => ("refused", "refused", WRONG),
        Ending::Interrupted => ("interrupted", "stopped", REMARKABLE),
        Ending::NotRun => ("not_run", "not run", FAINT),
    }
}

/// What is printed of a scenario: one line, which on the screen is followed by the problems or
/// changes.
pub fn text(case: &Case, printing: Printing, is_coloured: bool) -> String {
    let (status, label, style) = names(&case.ending);
    match printing {
        Printing::Json => json_line(&json!({
            "file": case.file.display().to_string(),
            "scenario": case.scenario,
            "status": status,
            "message": message(case),
            "expectations": case.expectations,
            "runs": case.tally.runs(),
            "runs_met": case.tally.met(),
            "failures": case.failures,
            "not_checked": case.not_checked,
            "notices": case.warnings,
            "findings": match &case.ending {
                Ending::Invalid(diagnostics) => diagnostics.as_slice().iter().map(diagnostic_json).collect(),
                _ => Vec::new(),
            },
            "difference": if let Ending::Blessed(difference) = &case.ending { Some(difference) } else { None },
            "measured": {"wall_seconds": case.wall.as_secs_f64()},
        })),
        Printing::Problems if case.ending.exit() == Exit::Done => String::new(),
        Printing::Problems | Printing::Screen => {
            let label = styled(style, format!("{label:<9}"));
            let file = console::printable_path(&case.file);
            let result =
                printable(&message(case)) + &only_if(case.tally.runs() > 0, took(case.wall));
            format!(
                "{label} {}: {result}\n{}",
                styled(STRONG, file),
                details(case, is_coloured) + &not_checked(case)
            )
        }
    }
}

/// The last line, with the number of scenarios by ending.
pub fn total(cases: &[Case], wall: Duration, printing: Printing) -> String {
    let mut json =
        json!({"scenarios": cases.len(), "measured": {"wall_seconds": wall.as_secs_f64()}});
    let mut shown = Vec::new();
    for (endings, words, style) in TOTALS {
        let number = cases
            .iter()
            .filter(|case| endings.contains(&names(&case.ending).0))
            .count() as u64;
        json[endings[0]] = number.into();
        shown.extend((number > 0).then(|| styled(style, format!("{} {words}", count(number)))));
    }
    let scenarios = counted(cases.len() as u64, "scenario");
    match printing {
        Printing::Json => json_line(&json!({"total": json})),
        Printing::Problems => String::new(),
        Printing::Screen => format!("{scenarios}: {}{}\n", shown.join(", "), took(wall)),
    }
}

fn took(wall: Duration) -> String {
    styled(
        FAINT,
        format!(" ({})", milliseconds(wall.as_secs_f64() * 1e3)),
    )
}

/// The result in a few words.
fn message(case: &Case) -> String {
    let expectations = counted(case.expectations as u64, "expectation");
    match &case.ending {
        Ending::Passed | Ending::Failed if case.tally.runs() != 1 => {
            let [met, runs] = [case.tally.met(), case.tally.runs()].map(count);
            let required = match case.quota {
                Quota::All => String::new(),
                Quota::Share(share) => {
                    format!(
                        ", at least {}% required",
                        decimal(f64::from(share) / 1e4, 4)
                    )
                }
            };
            format!("{expectations} met in {met} of {runs} runs{required}")
        }
        Ending::Passed | Ending::Failed => {
            case.failures
                .first()
                .map_or(expectations + " met", |failure| {
                    let met = failure
                        .expectations
                        .iter()
                        .filter(|expectation| expectation.ok)
                        .count();
                    format!(
                        "{} of {} met",
                        count(met as u64),
                        counted(failure.expectations.len() as u64, "expectation")
                    )
                })
        }
        Ending::Blessed(difference) if difference.is_empty() => "no changes needed".to_owned(),
        Ending::Blessed(_) => "now expects these results".to_owned(),
        Ending::NotBlessed(failure) | Ending::Refused(failure) => failure.to_string(),
        Ending::NoExpectations => "no expectations, so nothing was tested".to_owned(),
        Ending::Invalid(diagnostics) => {
            counted(diagnostics.as_slice().len() as u64, "error") + "; not run"
        }
        Ending::Interrupted => "interrupted".to_owned(),
        Ending::NotRun => "not run, because another scenario failed".to_owned(),
    }
}

/// The problems or changes, below the line.
fn details(case: &Case, is_coloured: bool) -> String {
    let changed = |line: &str| match line.chars().next() {
        Some('-') => styled_name(WRONG, line),
        Some('+') => styled_name(GOOD, line),
        _ => printable(line),
    };
    // They may say why a result is not what it should be.
    let mut warnings = Rows::default();
    warnings.add(
        "warnings",
        case.warnings.iter().map(|warning| printable(warning)),
    );
    match &case.ending {
        Ending::Failed | Ending::NotBlessed(_) => failed_runs(case) + &warnings.text,
        Ending::Blessed(difference) => {
            difference
                .lines()
                .map(|line| format!("  {}\n", changed(line)))
                .join("")
                + &warnings.text
        }
        Ending::Invalid(diagnostics) => diagnostics.render(is_coloured),
        // The test may have passed only because these events never happened.
        Ending::Passed => {
            let mut rows = Rows::default();
            rows.add("warnings", case.cut_off.as_deref().map(printable));
            rows.text
        }
        _ => String::new(),
    }
}

/// The invariants about which the result says nothing.
fn not_checked(case: &Case) -> String {
    let mut rows = Rows::default();
    rows.add("not checked", expectation::not_checked(&case.not_checked));
    rows.text
}

fn failed_runs(
    Case {
        failures, tally, ..
    }: &Case,
) -> String {
    let mut rows = Rows::default();
    for failure in failures {
        rows.add(
            "seed",
            (tally.runs() > 1).then(|| styled(STRONG, failure.seed)),
        );
        for expectation in failure
            .expectations
            .iter()
            .filter(|expectation| !expectation.ok)
        {
            rows.add(&expectation.name, expectation::rows(expectation));
        }
        rows.add("replay", [printable(&failure.replay)]);
    }
    let more = (tally.runs() - tally.met()).saturating_sub(failures.len() as u64);
    rows.add(
        "",
        (more > 0).then(|| format!("and {}", counted(more, "more run"))),
    );
    rows.text
}

/// One suite with a case for each scenario.
pub fn junit(cases: &[Case], wall: Duration) -> String {
    let mut report = Report::new("huddle");
    let mut suite = TestSuite::new("huddle test");
    suite
        .set_time(wall)
        .add_test_cases(cases.iter().map(junit_case));
    report
        .set_time(wall)
        .add_test_suite(suite)
        .to_string()
        .expect("writing UTF-8 to memory cannot fail")
}

fn junit_case(case: &Case) -> TestCase {
    // XML allows neither control characters nor the noncharacters of Unicode.
    let valid =
        |text: &str| console::printable_lines(text).replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
    let mut status = match &case.ending {
        Ending::Passed | Ending::Blessed(_) => TestCaseStatus::success(),
        Ending::Failed => TestCaseStatus::non_success(NonSuccessKind::Failure),
        Ending::NoExpectations | Ending::Interrupted | Ending::NotRun => TestCaseStatus::skipped(),
        _ => TestCaseStatus::non_success(NonSuccessKind::Error),
    };
    // A success takes neither of these.
    status.set_message(valid(&message(case)));
    let details = details(case, false);
    if !details.is_empty() {
        status.set_description(valid(&strip_str(&details).to_string()));
    }
    let mut test = TestCase::new(valid(&console::printable_path(&case.file)), status);
    test.set_classname(valid(case.scenario.as_deref().unwrap_or("unreadable")));
    test.set_time(case.wall).set_assertions(case.expectations);
    test
}

#[cfg(test)]
mod tests {
    use huddle_sim::record::ExpectationSummary;

    use super::*;
    use crate::commands::test::case::FailedRun;

    #[test]
    fn hostile_names_come_back_escaped_and_the_report_is_valid() {
        let hostile = "a\u{1b}[31m<&\"']]>\u{0}\u{202e}\u{ffff}";
        let expectation = ExpectationSummary {
            name: "stitching".to_owned(),
            ok: false,
            expected: serde_json::json!({ hostile: hostile }),
            found: serde_json::json!({ hostile: null }),
        };
        let failure = FailedRun {
            seed: 1,
            verdict: "converged".to_owned(),
            expectations: vec![expectation],
            replay: format!("huddle run {hostile}"),
        };
        let result = Case {
            file: hostile.into(),
            scenario: Some(hostile.to_owned()),
            ending: Ending::Failed,
            expectations: 1,
            failures: vec![failure],
            wall: Duration::from_millis(1500),
            ..Case::default()
        };
        let text = junit(&[result], Duration::from_secs(2));
        let read = Report::deserialize_from_str(&text).expect("the report can be read back");
        let case = &read.test_suites[0].test_cases[0];
        assert!(
            case.name
                .as_str()
                .starts_with("a\\u{1b}[31m<&\"']]>\\u{0}\\u{202e}"),
            "{:?}",
            case.name
        );
        let allowed = |character: char| {
            character == '\n' || !character.is_control() && character != '\u{ffff}'
        };
        assert!(text.chars().all(allowed), "{text:?}");
    }
}
