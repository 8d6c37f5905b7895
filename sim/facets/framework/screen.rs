//! What became of frameworks, on the screen of a run.

use huddle_screen::console::printable;
use huddle_screen::table::{Rows, aligned_within, heads, row_width};
use huddle_screen::wording::{count, decimal, milliseconds, only_if, percent};
use itertools::Itertools;

use super::record::{FrameworkSummary, FrameworksSummary};
use crate::jobs::screen::counts;

/// Adds the rows about frameworks.
pub fn add(rows: &mut Rows, FrameworksSummary { frameworks }: &FrameworksSummary) {
    let mut table = vec![heads(&[
        "",
        "finished",
        "mean wait",
        "p99 wait",
        "hosts",
        "acquired per day",
        "host hours",
    ])];
    table.extend(
        frameworks
            .iter()
            .map(|(name, framework)| framework_row(name, framework)),
    );
    let table = aligned_within(&table, 1, row_width());
    rows.add(
        "frameworks",
        table.lines().map(|line| line.trim().to_owned()),
    );
    let not_run = frameworks
        .iter()
        .filter_map(|(name, FrameworkSummary { jobs, .. })| {
            let states = counts(
                [jobs.waiting, jobs.refused, jobs.lost],
                ["still waiting", "refused", "lost"],
            )
            .join(", ");
            (!states.is_empty()).then(|| format!("jobs of {}: {states}", printable(name)))
        });
    rows.add("not done", not_run);
    rows.add(
        "ratio",
        frameworks
            .iter()
            .filter_map(|(name, framework)| ratio(name, framework)),
    );
}

/// The result in a line.
pub fn line(summary: &FrameworksSummary) -> String {
    let mut frameworks = summary.frameworks.iter().map(|(name, framework)| {
        let wait = framework
            .wait_s
            .map_or("–".to_owned(), |waits| milliseconds(waits.mean * 1e3));
        format!(
            "jobs of {} wait {wait} with {} hosts",
            printable(name),
            decimal(framework.hosts.mean, 1)
        )
    });
    frameworks.join(", ")
}

fn framework_row(
    name: &str,
    FrameworkSummary {
        jobs,
        hosts,
        wait_s,
        ..
    }: &FrameworkSummary,
) -> Vec<String> {
    // Jobs that still wait count with their wait so far.
    let wait = |seconds: f64| only_if(jobs.waiting > 0, "≥ ") + &milliseconds(seconds * 1e3);
    let [mean, p99] = wait_s.map_or(["–"; 2].map(String::from), |waits| {
        [waits.mean, waits.p99].map(wait)
    });
    let finished = format!("{} of {}", count(jobs.finished), count(jobs.arrived));
    let taken = count(hosts.taken_per_day.round() as u64);
    vec![
        printable(name),
        finished,
        mean,
        p99,
        decimal(hosts.mean, 1),
        taken,
        decimal(hosts.hours, 1),
    ]
}

/// How well a controller reaches its target; `None` if it has none.
fn ratio(name: &str, FrameworkSummary { ratio, .. }: &FrameworkSummary) -> Option<String> {
    let target = decimal(ratio.target?, 3);
    let mean = ratio.mean.map_or("nothing was pending".to_owned(), |mean| {
        format!("mean {}", decimal(mean, 3))
    });
    let overshoot = ratio.overshoot.map_or(String::new(), |share| {
        format!(", overshoot {}", percent(share))
    });
    let settled = ratio
        .settling_s
        .map(|seconds| format!("settled after {}", milliseconds(seconds * 1e3)));
    let settled = settled.as_deref().unwrap_or("never settled");
    Some(format!(
        "{}: {mean}, target {target}{overshoot}, {settled}",
        printable(name)
    ))
}
