//! The controls of a mission, under clicks that take as long as those of a person.

use serde_json::json;

use crate::browser::Browser;
use crate::jobs::go;
use crate::live_missions::{follow, wait_for_details};
use crate::missions::TEAMS;
use crate::place::Place;
use crate::runs::Run;
use crate::serving::Serving;
use crate::tab::Tab;

/// Where the page last painted the square of each robot, in the window.
const SQUARES: &str = "(async () => {
    const squares = [];
    const {fillRect} = CanvasRenderingContext2D.prototype;
    const map = document.getElementById('map');
    const {requestRepaint} = await import('huddle/time.js');
    CanvasRenderingContext2D.prototype.fillRect = function (x, y, width, height) {
        const {left, top} = map.getBoundingClientRect();
        if (this.canvas === map && width === 13) squares.push([left + x + 6.5, top + y + 6.5]);
        fillRect.call(this, x, y, width, height);
    };
    requestRepaint();
    await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
    CanvasRenderingContext2D.prototype.fillRect = fillRect;
    return squares;
})()";

fn square_of_first_robot(tab: &mut Tab) -> (f64, f64) {
    serde_json::from_value(tab.value(SQUARES)[0].take()).unwrap()
}

fn heading(tab: &mut Tab) -> String {
    tab.text("#inspector h3")
}

#[test]
#[ignore = "needs a browser"]
fn a_link_beside_the_map_takes_a_slow_click_while_the_mission_runs_or_is_replayed() {
    let scenario = TEAMS.replace("x: 60,", "x: 60000,");
    let link = "#inspector tbody tr:first-child td:nth-child(3) button";
    let place = Place::with(&[("teams.yaml", &scenario)]);
    let serving = Serving::of(&place, "--scenario teams.yaml");
    let mut live = follow(&serving, json!({"scenario": "teams.yaml"}));
    live.choose("#pace", "100 s a second");
    live.click("#pause");
    live.wait_until("document.querySelectorAll('#inspector tbody tr').length === 2");

    let mut replay = Browser::shared().open(&Run::of(&scenario, "").page());
    go(&mut replay, 0.01);
    replay.choose("#speed", "whole run in 60 min");
    replay.click("#play");

    for tab in [&mut live, &mut replay] {
        tab.call("Page.bringToFront", json!({}));
        for _ in 0..3 {
            tab.choose("#look", "everything");
            wait_for_details(tab, "Click a robot");
            tab.click_slowly(link);
            assert_eq!(tab.value("document.getElementById('look').value"), "r0");
            wait_for_details(tab, "Task beam");
        }
        // The inspector follows the mission again.
        let before = json!(tab.text("#inspector"));
        tab.wait_until(&format!(
            "document.getElementById('inspector').innerText !== {before}"
        ));
        tab.assert_no_errors();
    }
}

#[test]
#[ignore = "needs a browser"]
fn a_task_can_be_clicked_while_robots_wait_work_or_rest_on_it() {
    let run = Run::of(TEAMS, "");
    let mut tab = Browser::shared().open(&run.page());
    for (share, is_visited) in [(0.4, true), (0.9, true), (1.0, false)] {
        go(&mut tab, share);
        tab.choose("#look", "everything");
        let (x, y) = square_of_first_robot(&mut tab);
        let mut seen = Vec::new();
        for _ in 0..2 {
            tab.click_slowly_at((x, y));
            seen.push(heading(&mut tab));
        }
        assert!(seen[0].starts_with("Robot"), "{seen:?}");
        assert_eq!(seen[1], "Task beam");
        if is_visited {
            tab.choose("#look", "everything");
            tab.click_slowly_at((x - 12.0, y));
            assert_eq!(heading(&mut tab), "Task beam", "its halo");
        }
    }
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_slow_click_selects_a_robot_that_has_moved_on_by_the_release() {
    let mut tab = Browser::shared().open(&Run::of(TEAMS, "").page());
    go(&mut tab, 0.0);
    let (x, y) = square_of_first_robot(&mut tab);
    let button = |kind| json!({"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1});
    tab.call("Input.dispatchMouseEvent", button("mousePressed"));
    go(&mut tab, 0.1);
    tab.call("Input.dispatchMouseEvent", button("mouseReleased"));
    tab.settle();
    assert_eq!(heading(&mut tab), "Robot A");
}

#[test]
#[ignore = "needs a browser"]
fn a_replay_steps_through_the_arrivals_of_a_team() {
    let run = Run::of(&TEAMS.replace("y: 20}", "y: 30}"), "");
    let mut tab = Browser::shared().open(&run.page());
    go(&mut tab, 0.0);
    tab.choose("#look", "beam");
    let mut teams = Vec::new();
    for _ in run.table("visits.csv") {
        tab.click_slowly("#forward");
        let details = tab.text("#inspector");
        let line = details.lines().skip_while(|line| *line != "there").nth(1);
        teams.push(line.unwrap().to_owned());
    }
    assert_eq!(teams, ["1 of 3: A", "2 of 3: A, B", "3 of 3: A, B, C"]);
    tab.click_slowly("#back");
    assert!(tab.text("#inspector").contains("2 of 3: A, B"));
    tab.assert_no_errors();
}
