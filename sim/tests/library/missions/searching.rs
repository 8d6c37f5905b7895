//! Where robots explore, and for how long.

use super::{load, log, run, summary, try_load};

fn scout(start: &str, tasks: &str, mission: &str) -> String {
    format!(
        "version: 1\nname: scout\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\n\
         container: {{nodes: {{A: {{type: r, speed: 5, {start}}}}}}}\n\
         request: {{nodes: {{{tasks}}}}}\nmission: {{tasks: discovered, idle: explore, {mission}}}"
    )
}

#[test]
fn waypoints_fill_the_given_rectangle() {
    let text = scout(
        "x: -300, y: 5000",
        "a: {type: t, x: 0, y: 0}",
        "sensing: 1, area: {x: [-400, -200], y: [4950, 5050]}",
    );
    let (outcome, _) = run(&load(&text));
    let waypoints = &log(&outcome).trajectories[0];
    let xs = waypoints.iter().map(|it| it.place.x + 300.0);
    let ys = waypoints.iter().map(|it| 2.0 * (it.place.y - 5000.0));
    for offsets in [Vec::from_iter(xs), Vec::from_iter(ys)] {
        assert!(offsets.iter().all(|it| it.abs() <= 100.0));
        assert!(offsets.iter().any(|it| *it < -95.0) && offsets.iter().any(|it| *it > 95.0));
    }
}

#[test]
fn with_latitudes_the_area_lies_around_the_robots() {
    let tasks = "north: {type: t, latitude: -33.896, longitude: 151.203}, \
                 south: {type: t, latitude: -33.904, longitude: 151.196}";
    let start = "latitude: -33.9, longitude: 151.2";
    let found = summary(&scout(start, tasks, "sensing: 50, area: [1000, 1000]"));
    assert_eq!(found["tasks_done"], 2);
}

#[test]
fn a_size_alone_is_refused_if_all_robots_are_far_from_the_origin() {
    let text = |x| {
        let task = "a: {type: t, x: 0, y: 0}";
        scout(&format!("x: {x}, y: 0"), task, "sensing: 5, area: [30, 40]")
    };
    assert!(try_load(&text(80)).is_ok());
    let refusal = try_load(&text(81)).unwrap_err();
    assert!(refusal.contains("{x: [66, 96], y: [-20, 20]}"), "{refusal}");
}

#[test]
fn a_search_goes_on_for_as_long_as_it_can_find_a_task() {
    // A hundred crossings sweep a twentieth of this area.
    let tasks = "a: {type: t, x: 700, y: 150}, b: {type: t, x: 200, y: 900}";
    let found = summary(&scout(
        "x: 0, y: 0",
        tasks,
        "sensing: 0.2, area: [1000, 1000]",
    ));
    assert_eq!(found["verdict"], "completed");
    assert_eq!(found["tasks_done"], 2);
}
