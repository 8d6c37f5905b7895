//! `comparison.html` in a browser.

use std::path::{Path, PathBuf};

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::charts::{drag, tooltip};
use crate::runs::{HOSTILE, Run, SIXTY};

/// A run, other runs of its scenario, and the page that compares them.
fn compared(scenario: &str, others: &[&str]) -> (Run, PathBuf) {
    let run = Run::own(scenario, "");
    let mut folders = vec![run.folder.clone()];
    folders.extend(others.iter().map(|options| run.again(options)));
    let named: Vec<String> = folders
        .iter()
        .map(|folder| folder.display().to_string())
        .collect();
    let ended = run.place.run(&format!("report {}", named.join(" ")));
    assert_eq!(ended.code, Some(0), "{}", ended.error);
    let page = run.place.path(ended.output.trim_end());
    (run, page)
}

#[test]
#[ignore = "needs a browser"]
fn a_comparison_says_that_its_runs_are_from_different_releases() {
    let browser = Browser::shared();
    let run = Run::own(SIXTY, "");
    let earlier = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/command_line/stored/0.1.0/output/request/seed0-coalition-virtual");
    let (earlier, later) = (earlier.display(), run.folder.display());
    let ended = run
        .place
        .run(&format!("report {earlier} {later} --output both.html"));
    assert_eq!(ended.code, Some(0), "{}", ended.error);
    let mut tab = browser.open(&run.place.path("both.html"));
    let note = tab.text("#releases");
    let releases = concat!("A from 0.1.0, B from ", env!("CARGO_PKG_VERSION"));
    assert!(note.contains(releases), "{note}");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_comparison_shows_differences_in_settings_and_metrics() {
    let browser = Browser::shared();
    let others = [
        "--seed 9 --set name=sixty",
        "--strategy classic --set network.loss=0",
    ];
    let (run, page) = compared(SIXTY, &others);
    let mut tab = browser.open(&page);
    assert_eq!(tab.text("h1"), "Comparison of 3 runs");
    assert_eq!(tab.text("#releases"), "");
    let settings = tab.rows("#settings");
    let row = |field: &str| {
        settings
            .iter()
            .find(|row| row[0] == field)
            .unwrap_or_else(|| panic!("{field}: {settings:?}"))
    };
    assert_eq!(row("network.loss")[1..], ["0.05", "0.05", "≠ 0"]);
    assert_eq!(row("run.seed")[1..], ["not set", "≠ 9", "not set"]);
    let metrics = tab.rows("#metrics");
    let messages = metrics
        .iter()
        .find(|row| row[0] == "messages")
        .expect("messages are a metric");
    let shown = run.summary()["messages"].as_u64().unwrap();
    assert_eq!(messages[1].replace(',', ""), shown.to_string());
    assert!(
        messages[2].starts_with("≠ ") && messages[2].ends_with("%)"),
        "{messages:?}"
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn two_runs_side_by_side_show_the_same_moment() {
    let browser = Browser::shared();
    let (_run, page) = compared(SIXTY, &["--seed 9"]);
    let mut tab = browser.open(&page);
    // Each clock says "MOMENT of END", and the runs end at different times.
    let clock = "[...document.querySelectorAll('iframe')].map(pane => \
                 pane.contentDocument.getElementById('clock').textContent.split(' of ')[0])";
    // The comparison names the panes when it gives them their common axis.
    tab.wait_until(
        "[...document.querySelectorAll('iframe')].filter(pane => \
         pane.contentDocument?.querySelector('h1')?.textContent === pane.title).length === 2",
    );
    let end = tab.value(clock);
    tab.value(
        "(time => { time.value = 300000; time.dispatchEvent(new Event('input')); \
         })(document.querySelector('iframe').contentDocument.getElementById('time')); 1",
    );
    tab.wait_until(&format!(
        "(([one, other]) => one === other && one !== {})({clock})",
        end[0]
    ));
    tab.assert_no_errors();
}

/// Jobs that come and go, with each seed at other times.
const FLEETING: &str = "\
version: 1
name: fleeting
container: {generate: {topology: path, nodes: 8}, attributes: {cpu: {constant: 2}}}
resources: {cpu: {}}
workload:
  jobs: {web: {demand: {cpu: 1}}}
  arrivals: {rate: 0.5}
  lifetime: {uniform: [5s, 60s]}
  until: {jobs: 40}
bidding: {strategy: central}
";

#[test]
#[ignore = "needs a browser"]
fn runs_of_jobs_side_by_side_begin_at_the_same_moment() {
    let browser = Browser::shared();
    let (_run, page) = compared(FLEETING, &["--seed 9"]);
    let mut tab = browser.open(&page);
    // Alone, each page would begin where its own cluster is fullest.
    let slider = "[...document.querySelectorAll('iframe')].map(pane => \
                  pane.contentDocument?.getElementById('time')?.value)";
    tab.wait_until(&format!(
        "(([one, other]) => one && one === other && one !== '1000000')({slider})"
    ));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_comparison_lists_request_nodes_with_different_holders_first() {
    let browser = Browser::shared();
    let (run, page) = compared(SIXTY, &["--set name=other --set container.seed=3"]);
    let mut tab = browser.open(&page);
    tab.click("#all");
    let rows = tab.rows("#stitching");
    let stitching = run.summary()["stitching"].clone();
    assert_eq!(rows.len(), 4);
    for row in &rows {
        assert_eq!(row[1], stitching[&row[0]], "{}", row[0]);
        assert_eq!(
            row[2].starts_with("≠ "),
            row[2].trim_start_matches("≠ ") != row[1],
            "{row:?}"
        );
    }
    let differing = rows.iter().filter(|row| row[2].starts_with("≠ ")).count();
    assert!(
        tab.text("#stitching-note")
            .starts_with(&format!("{differing} of 4 request nodes"))
    );
    tab.click("#all");
    assert_eq!(tab.rows("#stitching").len(), differing);
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_curves_of_all_visible_runs_have_values_and_zoom_together() {
    let browser = Browser::shared();
    let (_run, page) = compared(SIXTY, &["--seed 9"]);
    let mut tab = browser.open(&page);
    let shown = tooltip(&mut tab, "#charts .lane", 0.3);
    assert!(
        shown.contains("\nA: ") && shown.contains("\nB: "),
        "{shown}"
    );
    tab.click("#shown input");
    let shown = tooltip(&mut tab, "#charts .lane", 0.3);
    assert!(
        !shown.contains("\nA: ") && shown.contains("\nB: "),
        "{shown}"
    );
    tab.press("Escape");
    drag(&mut tab, 0.2, 0.4);
    assert!(tab.text("#window").contains(" to "));
    tab.click("#chart-all");
    assert_eq!(tab.text("#window"), "the whole run");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_comparison_is_accessible_and_fits_a_narrow_window() {
    let browser = Browser::shared();
    for (scenario, others) in [
        (SIXTY, vec!["--seed 9", "--strategy classic"]),
        (HOSTILE, vec!["--record summary --seed 2"]),
    ] {
        let (_run, page) = compared(scenario, &others);
        let mut tab = browser.open(&page);
        assert_eq!(
            tab.value("document.querySelectorAll('img, main b').length"),
            0
        );
        assert_accessible(&mut tab);
        tab.resize(400, 800);
        assert_accessible(&mut tab);
        let wide = tab.value("document.documentElement.scrollWidth").as_f64();
        assert!(
            wide <= Some(400.0),
            "it is {wide:?} wide in a window of 400"
        );
        tab.assert_no_errors();
    }
}

/// Orders arrive in a region that is cut off from the scheduler from second 20 to second 50.
const CUT_OFF: &str = "\
version: 1
name: cut-off
container:
  nodes:
    c0: {region: cloud, cpu: 8}
    c1: {region: cloud, cpu: 8}
    c2: {region: cloud, cpu: 8}
    n0: {region: north, cpu: 32}
    n1: {region: north, cpu: 32}
  edges: [[c0, c1], [c1, c2], [c0, n0], [n0, n1]]
resources: {cpu: {}}
workload:
  jobs: {order: {demand: {cpu: 1}, entry: {region: north}, where: {region: north}, lifetime: 5s}}
  arrivals: {interval: 1s}
  until: {jobs: 100}
  when_full: wait
bidding: {strategy: {central: {at: n0}}}
events: [{at: 20s, partition: {region: north}, lasts: 30s}]
";

#[test]
#[ignore = "needs a browser"]
fn a_comparison_leads_with_what_differs_and_opens_at_the_worst_moment_of_a_fault() {
    let browser = Browser::shared();
    let (_run, page) = compared(CUT_OFF, &["--set bidding.strategy.central.at=c0"]);
    let mut tab = browser.open(&page);
    let first = tab.text("#differences li");
    assert!(first.starts_with("p99 time to place: "), "{first}");

    // Only in the second run do orders wait: all 30 that arrive during the partition.
    let pane = |position: usize| {
        format!("document.querySelectorAll('iframe')[{position}].contentDocument")
    };
    let label = |position| format!("{}?.getElementById('map')?.ariaLabel", pane(position));
    for position in 0..2 {
        tab.wait_until(&format!(
            "/at 49 s.*region north: [^;]*cut off/.test({})",
            label(position)
        ));
    }
    let text = |id: &str| format!("{}.getElementById('{id}').textContent", pane(1));
    let numbers = tab.value(&text("numbers")).to_string();
    assert!(numbers.contains("30 wait"), "{numbers}");
    let legend = tab.value(&text("legend")).to_string();
    assert!(legend.contains("cut off") && legend.contains("scheduler"));
    tab.assert_no_errors();
}
