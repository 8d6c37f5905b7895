//! Routes, their times, and tasks that stay undone.

use std::collections::BTreeMap;

use huddle_problem::wording::milliseconds;
use serde_json::{Value as Json, json};

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::runs::Run;

const ROBOTS: &str = include_str!("../../scenarios/robots/robots.yaml");

/// Two robots that never hear of each other, so that each takes both tasks.
const APART: &str = "\
version: 1
name: apart
container:
  nodes: {west: {type: r, x: 0, y: 0, speed: 1}, east: {type: r, x: 9, y: 0, speed: 1}}
request:
  nodes: {near: {type: t, x: 1, y: 1}, far: {type: t, x: 7, y: 2}}
mapping: {t: r}
routes: {discount: 0.9}
bidding: {strategy: cbba}
";

fn schedules(run: &Run) -> BTreeMap<String, Vec<Json>> {
    serde_json::from_value(run.summary()["schedules"].clone()).expect("there are routes")
}

/// The task of a visit, and its three times.
fn cells(visit: &Json) -> Vec<String> {
    let time = |key: &str| milliseconds(visit[key].as_f64().expect("a time") * 1e3);
    let task = visit["task"].as_str().expect("a name").to_owned();
    vec![task, time("arrives_s"), time("starts_s"), time("ends_s")]
}

#[test]
#[ignore = "needs a browser"]
fn each_robot_shows_its_route_in_order_with_its_times_and_the_page_has_the_schedule() {
    for run in [Run::of(ROBOTS, ""), Run::of(APART, "")] {
        let mut tab = Browser::shared().open(&run.page());
        let table = tab.rows("#tables");
        let chart = tab.text("#charts");
        assert!(chart.contains("Schedule"), "{chart}");
        for (robot, visits) in schedules(run) {
            let expected: Vec<_> = visits.iter().map(cells).collect();
            tab.choose("#look", &robot);
            let route = tab.inspected("stop");
            assert_eq!(
                route.iter().map(|row| &row[1..]).collect::<Vec<_>>(),
                expected
            );
            let own = table.iter().filter(|row| row[0] == robot);
            assert_eq!(own.map(|row| &row[1..5]).collect::<Vec<_>>(), expected);
            let tasks: Vec<_> = expected.iter().map(|visit| visit[0].as_str()).collect();
            let label = format!("{robot}: {}", tasks.join(" → "));
            assert!(chart.contains(&label), "{label} in {chart}");
        }
        assert_accessible(&mut tab);
        tab.assert_no_errors();
    }
}

#[test]
#[ignore = "needs a browser"]
fn an_undone_task_has_its_recorded_reason() {
    let run = Run::of(ROBOTS, "--set capacity=1");
    let recorded: BTreeMap<String, String> =
        serde_json::from_value(run.json("unstitched.json")).unwrap();
    let undone = run.summary()["unstitched"].clone();
    assert_eq!(undone.as_array().map(Vec::len), Some(recorded.len()));
    assert!(recorded.len() > 1, "{recorded:?}");
    let mut tab = Browser::shared().open(&run.page());
    for (task, why) in &recorded {
        tab.choose("#look", task);
        assert_eq!(&tab.text("#inspector .why"), why);
        assert!(tab.text("#placed").contains(why));
    }
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_task_on_two_routes_has_both_holders_and_the_first_screen_says_invalid() {
    let run = Run::of(APART, "");
    let summary = run.summary();
    assert_eq!(summary["valid"], false);
    let mut tab = Browser::shared().open(&run.page());
    assert!(tab.text("#verdict").contains("invalid"));
    for row in tab.inspected("holder") {
        let mut holders: Vec<_> = row[1].split(", ").collect();
        holders.sort_by_key(|name| *name != "west");
        assert_eq!(json!(holders), summary["held_elsewhere"][&row[0]]);
    }
    assert_eq!(tab.inspected("holder").len(), 2);
    tab.assert_no_errors();
}
