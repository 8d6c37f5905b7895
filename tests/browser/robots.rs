//! Routes, their times, and tasks that stay undone.

use std::collections::BTreeMap;

use huddle_problem::wording::{amount, milliseconds};
use serde_json::{Value as Json, json};

use crate::accessible::assert_accessible;
use crate::browser::{Browser, address_of};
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

/// One van returns, and the other has an end point of its own. `roof` is near, but takes too long.
const VANS: &str = "\
version: 1
name: vans
container:
  range: 5000
  nodes:
    north: {type: van, x: 100.123456789012, y: 900, speed: 1, latest: 1h}
    south: {type: van, x: 700, y: 100, speed: 1, end_x: 1500, end_y: 700, latest: 2h}
request:
  nodes:
    bakery: {type: t, x: 0, y: 600, only: north}
    school: {type: t, x: 900, y: 400, duration: 1min, only: south}
    roof: {type: t, x: 700, y: 110, duration: 3h, earliest: 30min, latest: 90min}
mapping: {t: van}
routes: {objective: distance, return: true}
";

/// Notes the last point of each last leg on the map, before the page does anything.
const WATCH: &str = "window.dashed = [];
    const {lineTo, stroke} = CanvasRenderingContext2D.prototype;
    Object.assign(CanvasRenderingContext2D.prototype, {
        lineTo(x, y) {
            this.last = [x, y];
            lineTo.call(this, x, y);
        },
        stroke(...path) {
            if (this.canvas.id === 'map' && this.getLineDash().join() === '7,4') dashed.push(this.last);
            stroke.apply(this, path);
        },
    });";

/// The places of the scenario at which these lines end, by the scale that the two vans give.
const DASHED_ENDS: &str = "import('huddle/places.js').then(({screenPosition}) => {
    const [north, south] = [0, 1].map(screenPosition), scale = (south[1] - north[1]) / 800;
    return dashed.map(([x, y]) => [700 + (x - south[0]) / scale, 100 - (y - south[1]) / scale].map(Math.round));
})";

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

#[test]
#[ignore = "needs a browser"]
fn the_last_leg_of_each_route_is_on_the_map_and_in_the_tables() {
    let run = Run::of(VANS, "");
    let summary = run.summary();
    let mut tab = Browser::shared().watched(&address_of(&run.page()), WATCH);
    let ends = tab.value(DASHED_ENDS);
    let schedule = tab.rows("#tables");
    let routes = tab.rows("#placed");
    for (position, robot) in ["north", "south"].into_iter().enumerate() {
        let trip = &summary["trips"][robot];
        let end = [0, 1].map(|axis| trip["end"][axis].as_f64().unwrap().round() as i64);
        assert!(
            ends.as_array().unwrap().contains(&json!(end)),
            "{end:?} in {ends}"
        );

        let arrives = milliseconds(trip["ends_s"].as_f64().unwrap() * 1e3);
        let length = amount(trip["length"].as_f64().unwrap());
        let last = schedule.iter().rfind(|row| row[0] == robot).unwrap();
        assert_eq!(
            [&last[1], &last[2], &last[6]],
            ["(end point)", &arrives, &length]
        );
        assert!(
            routes[position][1].ends_with(" → (end point)"),
            "{routes:?}"
        );
        tab.choose("#look", robot);
        assert_eq!(tab.inspected("stop")[1][1..3], ["(end point)", &arrives]);
    }
    tab.choose("#look", "north");
    assert!(tab.text("#inspector").contains("\n100.123\n"));
    assert_accessible(&mut tab);
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_task_that_fits_no_shift_has_its_window_and_its_duration() {
    let run = Run::of(VANS, "");
    let mut tab = Browser::shared().open(&run.page());
    tab.choose("#look", "roof");
    let why = tab.text("#inspector .why");
    assert!(
        why.starts_with("it fits no shift: at best, south would be done at"),
        "{why}"
    );
    assert!(
        why.ends_with("it takes 3 h, and may start from 30 min to 90 min"),
        "{why}"
    );
    assert_eq!(run.json("unstitched.json")["roof"], why);
    assert_eq!(run.explained("roof")[0]["undone"], why);
}
