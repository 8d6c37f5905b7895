//! Missions under `huddle serve`: their live page, their line in the list, and their comparison.

use std::fs;

use serde_json::{Value as Json, json};

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::jobs::numbers;
use crate::missions::TEAMS;
use crate::place::Place;
use crate::serve::{summary, wait_for_the_end};
use crate::serving::Serving;
use crate::tab::Tab;

/// The shift begins after an hour. The robot is at the first task 100 s later, and at the second
/// 1,010 s later.
const ERRANDS: &str = "version: 1
name: errands
container: {nodes: {A: {type: r, speed: 1, x: 0, y: 0, earliest: 3600}}, range: 10}
request:
  nodes:
    near: {type: t, x: 100, y: 0, duration: 10}
    far: {type: t, x: 1000, y: 0, duration: 10}
mapping: {t: r}
routes: {objective: makespan}
mission: {}
expect: {verdict: completed}
";

pub fn wait_for_phase(tab: &mut Tab, phase: &str) {
    tab.wait_until(&format!(
        "document.getElementById('phase').textContent === '{phase}'"
    ));
    tab.settle();
}

pub fn wait_for_details(tab: &mut Tab, text: &str) {
    tab.wait_until(&format!(
        "document.getElementById('inspector').innerText.includes('{text}')"
    ));
}

/// Starts a paused run, and opens its page.
pub fn follow(serving: &Serving, mut request: Json) -> Tab {
    request["paused"] = json!(true);
    let run = serving.start(&request);
    let mut tab = Browser::shared().visit(&serving.link(&format!("/live?run={run}")));
    wait_for_phase(&mut tab, "paused");
    tab
}

/// The `x` of the selected robot.
const SHOWN_X: &str =
    "parseFloat(/position\\s+(\\S+)/.exec(document.getElementById('inspector').innerText)[1])";

#[test]
#[ignore = "needs a browser"]
fn a_robot_moves_live_under_every_control_and_a_stopped_mission_is_no_failure() {
    let place = Place::with(&[("errands.yaml", ERRANDS)]);
    let serving = Serving::of(&place, "--scenario errands.yaml");
    let mut tab = follow(&serving, json!({"scenario": "errands.yaml"}));
    tab.choose("#look", "A");

    // Between two events, the robot is seen on its way.
    tab.choose("#pace", "10 s a second");
    tab.click("#pause");
    tab.wait_until(&format!("{SHOWN_X} > 1"));
    tab.click("#pause");
    wait_for_phase(&mut tab, "paused");
    let x = tab.value(SHOWN_X).as_f64().unwrap();
    assert!(1.0 < x && x < 100.0, "{x}");

    tab.click("#step");
    wait_for_details(&mut tab, "at work");
    assert_eq!(tab.value(SHOWN_X), 100);
    tab.click("#step");
    wait_for_details(&mut tab, "done");
    assert_eq!(numbers(&mut tab)[0].0, "1 of 2");
    assert_accessible(&mut tab);

    // It ends where it was last seen.
    tab.click("#pause");
    tab.wait_until(&format!("{SHOWN_X} > 101"));
    tab.click("#pause");
    wait_for_phase(&mut tab, "paused");
    let x = tab.value(SHOWN_X).as_f64().unwrap();
    tab.click("#stop");
    wait_for_the_end(&mut tab);
    let recorded = summary(&place, "errands/seed0-exchange-virtual");
    assert!((recorded["ended_at_ms"].as_f64().unwrap() / 1e3 - 3610.0 - x).abs() < 0.06);
    assert_eq!(recorded["tasks_done"], 1);
    let line = "– interrupted with 1 task open";
    assert!(tab.text("#phase").starts_with(line));
    tab.assert_no_errors();

    tab.go_to(&serving.link("/"));
    let outcome = &tab.rows("#runs")[0][2];
    assert!(outcome.starts_with(line), "{outcome}");
    assert!(outcome.contains("1 of 2 tasks done"), "{outcome}");
    tab.click("#runs a");
    tab.wait_until("document.getElementById('verdict')?.textContent.includes('1 task done')");
    assert!(!tab.text("#verdict").contains('✗'));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_team_fills_up_live_and_its_run_is_that_of_the_command_line() {
    let place = Place::with(&[("teams.yaml", &TEAMS.replace("x: 60,", "x: 6000,"))]);
    let serving = Serving::of(&place, "--scenario teams.yaml");
    let mut tab = follow(&serving, json!({"scenario": "teams.yaml"}));
    tab.choose("#look", "beam");
    tab.choose("#pace", "100 s a second");
    tab.click("#pause");
    wait_for_details(&mut tab, "2 of 3: A, B");
    let visits = tab.inspected("arrived");
    assert_eq!([&visits[0][3], &visits[1][3]], ["waits for its team"; 2]);
    assert_eq!(numbers(&mut tab)[2].0, "0", "to wait is no duplicate visit");
    tab.choose("#pace", "as fast as possible");
    wait_for_the_end(&mut tab);
    assert!(
        tab.text("#phase")
            .starts_with("✓ completed · 1 of 1 task done")
    );
    tab.assert_no_errors();

    place.run("run --no-charts --output alone teams.yaml");
    let record = |output: &str| {
        let file = format!("{output}/teams/seed0-ssi-virtual/mission.json");
        fs::read_to_string(place.path(&file)).unwrap()
    };
    assert_eq!(record("output"), record("alone"));
}

#[test]
#[ignore = "needs a browser"]
fn a_comparison_of_missions_says_who_did_which_task() {
    let place = Place::with(&[("errands.yaml", ERRANDS)]);
    place.run("run --no-charts errands.yaml");
    place.run("run --no-charts --output output/short --set run.until.time=4000s errands.yaml");
    let serving = Serving::of(&place, "");
    let mut tab = Browser::shared().visit(&serving.link("/"));
    let mut order = Vec::new();
    for row in [2, 1] {
        tab.click(&format!("#runs tbody tr:nth-child({row}) input"));
        order.push(tab.rows("#runs")[row - 1][2].clone());
    }
    assert!(order[0].starts_with("✓ completed"), "{order:?}");
    assert!(
        order[1].starts_with("✗ exhausted with 1 task open"),
        "{order:?}"
    );
    tab.click("#compare");
    tab.wait_until("location.pathname === '/compare' && document.querySelector('#stitching td')");
    assert_eq!(tab.rows("#stitching"), [["far", "A", "≠ ✗ not done"]]);
    let text = tab.text("main");
    assert!(text.contains("1 of 2 tasks is done differently"), "{text}");
    assert!(
        !text.contains("request node") && !text.contains("samples"),
        "{text}"
    );
    tab.assert_no_errors();
}
