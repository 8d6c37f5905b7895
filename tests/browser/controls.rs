//! The controls of markets and studies, under a slow mouse and the keyboard.

use itertools::Itertools;
use serde_json::json;

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::place::{Place, ROW};
use crate::runs::Run;
use crate::tab::Tab;

/// Two nodes ask 3 and 5, and some jobs are worth less.
const MARKET: &str = "\
version: 1
name: market
container: {nodes: {cheap: {cpu: 9, cost: 3}, dear: {cpu: 9, cost: 5}}, edges: [[cheap, dear]]}
resources: {cpu: {}}
workload:
  jobs: {job: {demand: {cpu: 1}, worth: {uniform: [1, 4]}}}
  arrivals: {interval: 1s}
  lifetime: 2s
  until: {jobs: 12}
credits: -cost
bidding: {strategy: central, payment: first_price}
";

/// Saves the page at both widths, in light and dark.
fn save_screenshots(tab: &mut Tab, name: &str) {
    for (width, scheme) in [
        (390, "dark"),
        (390, "light"),
        (1280, "dark"),
        (1280, "light"),
    ] {
        tab.resize(width, 800);
        tab.prefer(scheme);
        tab.save_screenshot(&format!("{name}-{width}-{scheme}"));
    }
}

/// The numbers of the jobs in a state, from `jobs.csv`.
fn jobs_in(run: &Run, state: &str) -> Vec<String> {
    let jobs = run.table("jobs.csv").into_iter();
    let jobs = jobs.filter(|job| job["state"] == state);
    jobs.map(|job| job["job"].clone()).sorted().collect()
}

/// The first cells of the table of the inspector that has a column.
fn listed(tab: &mut Tab, heading: &str) -> Vec<String> {
    let rows = tab.inspected(heading).into_iter();
    rows.map(|row| row[0].clone()).sorted().collect()
}

#[test]
#[ignore = "needs a browser"]
fn the_tooltip_of_a_job_goes_when_the_job_is_chosen() {
    let mut tab = Browser::shared().open(&Run::of(MARKET, "").page());
    tab.press("End");
    let link = "#inspector table button";
    let (x, y, width, height) = tab.bounds(link);
    let point = |tab: &mut Tab| {
        tab.point_at((0.0, 0.0));
        tab.point_at((x + width / 2.0, y + height / 2.0));
        tab.wait_until("!document.getElementById('tip').hidden");
    };
    // A key, too, can take away what is under the pointer.
    point(&mut tab);
    tab.press("n");
    tab.wait_until("document.getElementById('tip').hidden");
    tab.press("Escape");
    point(&mut tab);
    tab.click_slowly(link);
    assert!(tab.text("#inspector").contains("too expensive by"));
    assert_eq!(tab.value("document.getElementById('tip').hidden"), true);
    save_screenshots(&mut tab, "too-expensive");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn waiting_jobs_that_are_too_expensive_are_listed_and_can_be_chosen() {
    let run = Run::of(MARKET, "--set workload.when_full=wait");
    let waiting = jobs_in(run, "waiting");
    assert!(waiting.len() > 1);
    let mut tab = Browser::shared().open(&run.page());
    tab.press("End");
    assert_eq!(listed(&mut tab, "last ask"), waiting);
    assert_eq!(listed(&mut tab, "arrived"), waiting);
    let total = format!("still waiting: {} jobs.", waiting.len());
    assert!(tab.text("#paid").ends_with(&total));
    assert_accessible(&mut tab);
    save_screenshots(&mut tab, "priced-out");
    tab.click_slowly("#inspector table button");
    assert!(tab.text("#inspector").contains("too expensive by"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn abandoned_jobs_are_listed_from_the_end_of_their_patience_on() {
    let run = Run::of(
        MARKET,
        "--set workload.when_full=wait --set workload.patience=3s",
    );
    let abandoned = jobs_in(run, "abandoned");
    assert!(abandoned.len() > 1);
    let mut tab = Browser::shared().open(&run.page());
    tab.press("Home");
    assert!(!tab.text("#inspector").contains("Abandoned"));
    tab.press("End");
    assert_eq!(listed(&mut tab, "at"), abandoned);
    save_screenshots(&mut tab, "abandoned");
    tab.click_slowly("#inspector table button");
    assert!(tab.text("#inspector").contains("`patience` ended"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn any_of_many_jobs_can_be_chosen_by_its_number() {
    let run = Run::of(MARKET, "--set workload.until.jobs=2500");
    let mut tab = Browser::shared().open(&run.page());
    tab.click_slowly("#job-number");
    for key in ["2", "3", "4", "5"] {
        tab.press(key);
    }
    let details = tab.text("#inspector");
    let state = &run.table("jobs.csv")[2_345]["state"];
    assert!(
        details.starts_with("Job 2,345") && details.contains(state),
        "{details}"
    );
    let chosen = "document.getElementById('look').selectedOptions[0].text";
    assert_eq!(tab.value(chosen), "job 2345");
    assert_accessible(&mut tab);
    save_screenshots(&mut tab, "job-number");
    tab.choose("#look", "cheap");
    assert!(tab.text("#inspector").starts_with("Node cheap"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn prices_stay_in_the_panel_under_each_map() {
    let scenario = "version: 1
name: links
container:
  nodes: {a: {cpu: 1, cost: 3}, b: {cpu: 1, cost: 5}}
  edges: [{from: a, to: b, bw: 9}]
resources: {cpu: {}, bw: {of: edges}}
workload:
  jobs:
    pair:
      request:
        nodes: {x: {demand: {cpu: 1}}, y: {demand: {cpu: 1}}}
        edges: [{from: x, to: y, demand: {bw: 1}}]
      worth: 20
  until: {jobs: 1}
link_cost: 0
credits: -cost
bidding: {strategy: central, payment: first_price}
";
    let mut tab = Browser::shared().open(&Run::of(scenario, "").page());
    tab.choose("#look", "job 0");
    for (map, has_paths) in [("how full nodes are", false), ("how full links are", true)] {
        tab.choose("#map-of", map);
        let details = tab.text("#inspector");
        assert!(details.contains("its owner pays\n8\n"), "{details}");
        assert_eq!(details.contains("Paths of"), has_paths);
    }
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_command_of_a_run_is_copied_and_closed_without_leaving_the_keyboard() {
    let place = Place::with(&[("row.yaml", ROW)]);
    place.run("sweep row.yaml --name row --vary network.latency=1ms,2ms --seeds 30");
    let mut tab = Browser::shared().open(&place.path("output/row/sweep/report.html"));
    let first = "#runs-table tbody button";
    let is_focused = |tab: &mut Tab, selector: &str| {
        let selector = json!(selector);
        tab.value(&format!(
            "document.activeElement === document.querySelector({selector})"
        )) == true
    };
    let is_open = |tab: &mut Tab| tab.value("!document.getElementById('selected').hidden") == true;

    tab.click_slowly(first);
    assert!(is_open(&mut tab) && is_focused(&mut tab, "#copy"));
    tab.press("Escape");
    assert!(!is_open(&mut tab) && is_focused(&mut tab, first));

    tab.press("Enter");
    assert_eq!(tab.text("#copy"), "Copy");
    tab.press("Enter");
    assert_eq!(tab.text("#copy"), "Copied");
    save_screenshots(&mut tab, "study-copied");
    tab.click_slowly("#close");
    assert!(!is_open(&mut tab) && is_focused(&mut tab, first));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn split_brain_is_listed_and_leads_to_its_moment() {
    let run = Run::of(
        include_str!("../../scenarios/faults/partition-heals.yaml"),
        "",
    );
    let summary = run.summary();
    let spans = summary["split_brain"].as_array().unwrap();
    let mut tab = Browser::shared().open(&run.page());
    let rows = tab.rows("#tables");
    assert_eq!(rows.len(), spans.len());
    for (row, span) in rows.iter().zip(spans) {
        let mut holders = span["holders"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it.as_str().unwrap());
        assert!(
            span["request"] == row[0] && holders.join(", ") == row[1],
            "{row:?}"
        );
    }
    save_screenshots(&mut tab, "split-brain");
    tab.click_slowly("#tables button");
    let seconds = spans[0]["from_ms"].as_f64().unwrap() / 1e3;
    assert!(tab.text("#clock").starts_with(&seconds.to_string()));
    tab.assert_no_errors();
}
