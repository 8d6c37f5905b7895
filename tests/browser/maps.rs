//! Routes and missions on a map, stored and live, and routes without coordinates.

use serde_json::json;

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::jobs::go;
use crate::live_missions::{follow, wait_for_details, wait_for_phase};
use crate::place::Place;
use crate::serve::wait_for_the_end;
use crate::serving::Serving;
use crate::tab::Tab;

/// Each straight line between two places crosses a wall.
const FLOOR: &str = "type octile\nheight 5\nwidth 9\nmap
..@...@..
..@.@.@..
..@.@.@..
..@.@.@..
....@....
";

/// The parcel is picked up after 11 s, and delivered after 24 s.
const ON_THE_FLOOR: &str = "version: 1
name: floor
container: {nodes: {A: {type: r, speed: 1, x: 0, y: 0}}, range: 10}
request:
  nodes:
    parcel: {type: t, x: 3, y: 0, to_x: 8, to_y: 0}
    last: {type: t, x: 5, y: 1, earliest: 100}
mapping: {t: r}
routes: {objective: makespan, map: {file: floor.map, neighbours: 4}}
";

/// The length of its route: 11 to the parcel, 13 with it, and 10 to the last task.
const LENGTH: f64 = 34.0;

/// Paints the map anew, and returns the number of walls, the length in cells of the lines in the
/// colour of the first robot, and how many of their points lie in walls.
const ROUTE: &str = "(async () => {
    const {RUN} = await import('huddle/run.js');
    const {requestRepaint} = await import('huddle/time.js');
    const {COLORS} = await import('huddle/basics.js');
    const [color] = RUN.robot_colors ?? RUN.graph.route_colors;
    const context = CanvasRenderingContext2D.prototype;
    const {beginPath, moveTo, lineTo, stroke, rect, clearRect} = context;
    let walls = [], lines = [], path = [];
    Object.assign(context, {
        clearRect(...box) { if (this.canvas.id === 'map') lines = []; clearRect.apply(this, box); },
        beginPath() { path = []; beginPath.call(this); },
        moveTo(...at) { path.push([at]); moveTo.apply(this, at); },
        lineTo(...at) { path.at(-1)?.push(at); lineTo.apply(this, at); },
        rect(...box) { if (!this.canvas.isConnected) walls.push(box); rect.apply(this, box); },
        stroke() {
            const isRoute = this.strokeStyle === color && this.lineWidth < 8;
            if (this.canvas.id === 'map' && isRoute) lines.push(...path);
            stroke.call(this);
        },
    });
    // Another colour makes it paint the walls again.
    COLORS.edge = COLORS.edge === '#bbbbbb' ? '#cccccc' : '#bbbbbb';
    requestRepaint();
    await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
    Object.assign(context, {beginPath, moveTo, lineTo, stroke, rect, clearRect});
    const pieces = lines.flatMap(line => line.slice(1).map((to, at) => [line[at], to]));
    const points = pieces.flatMap(([from, to]) => Array.from({length: 50}, (_, step) =>
        from.map((start, axis) => start + (step / 50) * (to[axis] - start))));
    const isIn = ([x, y]) => walls.some(([left, top, wide, high]) =>
        left < x && x < left + wide && top < y && y < top + high);
    const length = pieces.reduce((sum, [a, b]) => sum + Math.hypot(a[0] - b[0], a[1] - b[1]), 0);
    const cell = walls[0][2];
    return [walls.length, Math.round(10 * length / cell) / 10, points.filter(isIn).length];
})()";

/// Checks that the route on the map has this length, and goes around the walls.
fn assert_route(tab: &mut Tab, cells: f64) {
    let found: (u32, f64, u32) = serde_json::from_value(tab.value(ROUTE)).unwrap();
    assert_eq!(found, (3, cells, 0));
}

fn stored(place: &Place, name: &str) -> Tab {
    let ended = place.run(&format!("run {name}.yaml"));
    assert_eq!(ended.code, Some(0), "{}", ended.error);
    let page = format!("output/{name}/seed0-exchange-virtual/report.html");
    Browser::shared().open(&place.path(&page))
}

#[test]
#[ignore = "needs a browser"]
fn a_planned_route_goes_around_the_walls_on_the_stored_page_and_the_live_one() {
    let place = Place::with(&[("floor.map", FLOOR), ("floor.yaml", ON_THE_FLOOR)]);
    let mut tab = stored(&place, "floor");
    assert_route(&mut tab, LENGTH);
    assert!(tab.text("#legend").contains("carries a delivery"));
    assert!(tab.text("#charts").contains("carries parcel"));
    assert_accessible(&mut tab);
    tab.assert_no_errors();

    let serving = Serving::of(&place, "--scenario floor.yaml");
    let mut tab = follow(&serving, json!({"scenario": "floor.yaml"}));
    tab.click("#pause");
    wait_for_the_end(&mut tab);
    assert_route(&mut tab, LENGTH);
    tab.wait_until("document.getElementById('charts').innerText.includes('carries parcel')");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_mission_shows_the_rest_of_the_way_along_the_map_and_who_carries_a_delivery() {
    let scenario = format!("{ON_THE_FLOOR}mission: {{}}\n");
    let place = Place::with(&[("floor.map", FLOOR), ("floor.yaml", &scenario)]);
    let mut tab = stored(&place, "floor");
    for (seconds, state) in [(2.5, "open"), (15.5, "carried"), (26.5, "done")] {
        go(&mut tab, seconds / 100.0);
        assert_route(&mut tab, LENGTH - seconds);
        tab.choose("#look", "parcel");
        assert!(tab.text("#inspector").contains(&format!("state\n{state}")));
    }
    assert_accessible(&mut tab);
    tab.assert_no_errors();

    // A live page has no trajectory beyond the present.
    let serving = Serving::of(&place, "--scenario floor.yaml");
    let mut tab = follow(&serving, json!({"scenario": "floor.yaml"}));
    tab.choose("#pace", "10 s a second");
    tab.click("#pause");
    wait_for_details(&mut tab, "carries it");
    tab.click("#pause");
    wait_for_phase(&mut tab, "paused");
    let now = tab.value("import('huddle/time.js').then(({CLOCK}) => CLOCK.time / 1e6)");
    let left = (LENGTH - now.as_f64().unwrap()).max(0.0);
    let (_, cells, in_walls): (u32, f64, u32) = serde_json::from_value(tab.value(ROUTE)).unwrap();
    assert!(
        (cells - left).abs() < 0.1 && in_walls == 0,
        "{cells}, not {left}"
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn without_coordinates_the_schedule_takes_the_place_of_the_map() {
    let scenario = "version: 1
name: table
container: {nodes: {van: {type: r}}}
request: {nodes: {shop: {type: t, duration: 5}, farm: {type: t, duration: 5}}}
mapping: {t: r}
routes: {objective: makespan, times: times.csv}
";
    let times = ",van,shop,farm\nvan,0,4,9\nshop,5,0,3\nfarm,9,7,0\n";
    let place = Place::with(&[("times.csv", times), ("table.yaml", scenario)]);
    let stored = stored(&place, "table");
    let folder = place.path("output/table/seed0-exchange-virtual");
    assert!(folder.join("schedule.svg").exists() && !folder.join("routes.svg").exists());

    let serving = Serving::of(&place, "--scenario table.yaml");
    let mut live = follow(&serving, json!({"scenario": "table.yaml"}));
    assert!(live.text(".picture").contains("when the run has ended"));
    live.click("#pause");
    wait_for_the_end(&mut live);
    for mut tab in [live, stored] {
        tab.wait_until("document.querySelector('.picture').innerText.includes('van: shop → farm')");
        assert_eq!(tab.value("document.getElementById('map').clientHeight"), 0);
        tab.choose("#look", "van");
        assert!(tab.text("#inspector").contains("Its route"));
        assert_accessible(&mut tab);
        tab.assert_no_errors();
    }
}

#[test]
#[ignore = "needs a browser"]
fn each_click_on_a_node_of_the_map_selects_the_next_of_those_that_share_it() {
    let scenario = ON_THE_FLOOR
        .replace("x: 3, y: 0", "x: 0, y: 0")
        .replace("x: 5, y: 1", "x: 0, y: 0");
    let place = Place::with(&[("floor.map", FLOOR), ("floor.yaml", &scenario)]);
    let mut tab = stored(&place, "floor");
    let (left, top, ..) = tab.bounds("#map");
    let at = tab.value("import('huddle/places.js').then(it => it.screenPosition(0))");
    let (x, y): (f64, f64) = serde_json::from_value(at).unwrap();
    for chosen in ["n0", "r0", "r1", "n0"] {
        tab.click_slowly_at((left + x, top + y));
        assert_eq!(tab.value("document.getElementById('look').value"), chosen);
    }
    tab.assert_no_errors();
}
