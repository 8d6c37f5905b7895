//! The sentences of a mission's page agree with its tables, whatever was recorded, and when it was
//! stopped.

use serde_json::json;

use crate::browser::Browser;
use crate::jobs::{go, numbers};
use crate::live_missions::follow;
use crate::missions::TEAMS;
use crate::place::Place;
use crate::runs::Run;
use crate::serve::{summary, wait_for_the_end};
use crate::serving::Serving;

/// `brief` expires after 5 s. `long` takes from 10 s to 210 s, far beyond the end of its window.
const WINDOWS: &str = "version: 1
name: windows
container: {nodes: {A: {type: r, speed: 1, x: 0, y: 0}}, range: 10}
request:
  nodes:
    brief: {type: t, x: -50, y: 0, latest: 5}
    long: {type: t, x: 10, y: 0, duration: 200, latest: 20}
    last: {type: t, x: 90, y: 0}
mapping: {t: r}
routes: {objective: makespan}
mission: {}
";

#[test]
#[ignore = "needs a browser"]
fn each_level_of_recording_has_the_reason_of_a_team_and_claims_no_lack_of_visits() {
    let scenario = TEAMS
        .replace("y: 0}", "y: 0, latest: 100}")
        .replace("x: 60, y: 10}", "x: 60, y: 10, earliest: 200}")
        .replace(
            "{nodes: {beam",
            "{nodes: {easy: {type: t, x: 1, y: 1}, beam",
        );
    let visits = Run::of(&scenario, "").table("visits.csv");
    assert!(visits.iter().any(|it| it["outcome"] == "done"));
    for level in ["summary", "metrics", "events"] {
        let run = Run::of(&scenario, &format!("--record {level}"));
        let mut tab = Browser::shared().open(&run.page());
        let reason = &tab.inspected("why")[0][1];
        let expected = "the shift of A ends at 100 s, before that of C begins at 200 s";
        assert!(reason.contains(expected), "{level}: {reason}");
        let details = tab.text("#inspector");
        assert!(!details.contains("No visits"), "{level}: {details}");
        assert_eq!(details.contains("has not recorded"), level == "summary");
        assert_eq!(numbers(&mut tab)[0].0, "1 of 2");
        tab.assert_no_errors();
    }
}

#[test]
#[ignore = "needs a browser"]
fn a_run_that_is_cut_short_tells_expired_tasks_from_open_ones_at_each_level_of_recording() {
    for level in ["summary", "metrics", "events"] {
        let options = format!("--record {level} --set run.until.time=100s");
        let mut tab = Browser::shared().open(&Run::of(WINDOWS, &options).page());
        let expected = ("2".to_owned(), "are open, 1 more expired".to_owned());
        assert_eq!(numbers(&mut tab)[1], expected, "{level}");
        let page = tab.text("body");
        assert!(
            page.contains("exhausted · 0 tasks done, 2 open, 1 expired"),
            "{page}"
        );
    }
}

#[test]
#[ignore = "needs a browser"]
fn a_stopped_mission_calls_no_expired_task_open_and_is_not_listed_as_done() {
    let place = Place::with(&[("windows.yaml", &WINDOWS.replace("x: 90,", "x: 9000,"))]);
    let serving = Serving::of(&place, "--scenario windows.yaml");
    let mut tab = follow(&serving, json!({"scenario": "windows.yaml"}));
    tab.choose("#pace", "100 s a second");
    tab.click("#pause");
    tab.wait_until("document.getElementById('numbers').innerText.includes('1 of 3')");
    tab.click_slowly("#stop");
    wait_for_the_end(&mut tab);
    assert_eq!(
        summary(&place, "windows/seed0-exchange-virtual")["tasks_expired"],
        1
    );
    let line = "– interrupted with 1 task open and 1 expired";
    assert!(tab.text("#phase").starts_with(line));

    tab.go_to(&serving.link("/"));
    let outcome = &tab.rows("#runs")[0][2];
    assert!(outcome.starts_with(line), "{outcome}");
    assert!(!outcome.contains("done after"), "{outcome}");
    tab.click("#runs a");
    let counts = "1 task done, 1 open, 1 expired";
    tab.wait_until(&format!(
        "document.getElementById('verdict')?.textContent.includes('{counts}')"
    ));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn with_shifts_the_details_keep_to_the_clock_and_tell_the_two_waits_apart() {
    // A and B come after 14 s, the window opens after 30 s, and C comes after 50 s.
    let scenario = TEAMS
        .replace("speed: 1,", "speed: 1, earliest: 9h,")
        .replace("robots: 3,", "robots: 3, earliest: 32430,");
    let run = Run::of(&scenario, "");
    let end = run.summary()["makespan_ms"].as_f64().unwrap() / 1e3;
    let mut tab = Browser::shared().open(&run.page());
    for (seconds, state) in [(20, "waits for the window"), (40, "waits for its team")] {
        go(&mut tab, f64::from(seconds) / end);
        let heading = tab.text("#inspector h3");
        assert!(
            heading.starts_with(&format!("At 09:00:{seconds}")),
            "{heading}"
        );
        let visit = &tab.inspected("arrived")[0];
        assert_eq!([&visit[0], &visit[3]], ["09:00:14", state]);
    }
    let charts = tab.text("#charts");
    assert!(charts.contains("waits for the window of beam"), "{charts}");
    assert!(charts.contains("waits at beam for its team"), "{charts}");
    let figure = std::fs::read_to_string(run.folder.join("visits.svg")).unwrap();
    assert!(figure.contains("waits for the window") && figure.contains("waits for its team"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_channel_is_on_the_live_page_while_the_mission_runs_and_on_the_stored_one() {
    let scenario = TEAMS.replace("x: 60,", "x: 6000,") + "network: {channel: {rate: 1kB/s}}\n";
    let place = Place::with(&[("teams.yaml", &scenario)]);
    let serving = Serving::of(&place, "--scenario teams.yaml");
    let mut tab = follow(&serving, json!({"scenario": "teams.yaml"}));
    tab.choose("#pace", "1 s a second");
    tab.click("#pause");
    // Its axis reaches beyond 50% once the first bids have been on the air.
    tab.wait_until(
        "[...document.querySelectorAll('[aria-label=\"Load of the channel\"] text:not(.tick)')]\
         .some(label => Number(label.textContent) >= 50)",
    );
    assert!(tab.text("#inspector").contains(", the channel is "));
    tab.assert_no_errors();

    let run = Run::of(&scenario, "");
    let mut tab = Browser::shared().open(&run.page());
    go(&mut tab, 0.0);
    let first = &run.table("channel.csv")[0];
    let busy = (first["busiest"].parse::<f64>().unwrap() * 1e3).round() / 10.0;
    let details = tab.text("#inspector");
    assert!(details.contains(&format!("up to {busy}% of")), "{details}");
    let destroyed = format!("destroy {} message", first["collisions"]);
    assert!(details.contains(&destroyed), "{details}");
    assert!(tab.text("#charts").contains("Messages lost in collisions"));
    tab.assert_no_errors();
}
