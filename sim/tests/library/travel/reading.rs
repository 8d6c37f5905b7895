//! Maps and matrices as people save them, with results that are worked out by hand.

use serde_json::json;

use super::{load, summary};

/// One robot and one task with these attributes, and these keys under `routes`.
pub fn one_trip(robot: &str, task: &str, routes: &str) -> String {
    format!(
        "container: {{nodes: {{van: {{type: r, {robot}}}}}}}\n\
         request: {{nodes: {{stop: {{type: t, {task}}}}}}}\nroutes: {{{routes}}}\n"
    )
}

pub fn distance(robot: &str, task: &str, routes: &str, file: (&str, &str)) -> f64 {
    let plan = load(&one_trip(robot, task, routes), &[file]);
    let plan = plan.unwrap_or_else(|error| panic!("{}: {error}", file.1));
    assert_eq!(plan.warnings, [""; 0]);
    summary(&plan)["distance"].as_f64().unwrap()
}

pub fn assert_refused(sections: &str, files: &[(&str, &str)], expected: &[&str]) {
    let error = load(sections, files).map(drop).expect_err(expected[0]);
    let words = error.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in expected {
        assert!(words.contains(part), "no {part:?} in {error}");
    }
}

const GRID: &str = "type octile\nheight 3\nwidth 3\nmap\n.@.\n.T.\nGSE\n";

/// A ring of one-way streets, with a dead end at `d`.
const RING: &str = "digraph {\na [x=0, y=0]\nb [x=10, y=0]\nc [x=10, y=10]\nd [x=20, y=0]\n\
                    a -> b\nb -> c [length=30]\nc -> a [length=15]\nb -> d\n}";

#[test]
fn a_matrix_may_have_names_above_its_columns_before_its_rows_at_both_or_nowhere() {
    let named = [
        "place,a,b,c\na,0,4,7\nb,5,0,2.5\nc,9,,0\n",
        ",c,b,a\nb,2.5,,5\na,7,4,\nc,,,9\n",
        "a,b,c\n0,4,7\n5,0,2.5\n9,inf,0\n",
        "a,0,4,7\nb,5,0,2.5\nc,9,NaN,0\n",
        "\u{feff}Distances;;;\r\n;;;\r\n;a;b;c;\r\na;0;4;7;\r\nb;5;0;2,5;\r\nc;9;;0;\r\n;;;;\r\n",
    ];
    let numbered = [
        "0,4,7\n5,0,2.5\n9,,0\n",
        ",4,7\n5,,2.5\n9,,\n",
        "0,4,\n5,0,2.5\n9,,0\n",
        ",0,1,2\n0,0,4,7\n1,5,0,2.5\n2,9,,0\n",
        "0,1,2\n0,4,7\n5,0,2.5\n9,,0\n",
        "0.0e+00 4.0e+00 7.0e+00\n5.0e+00 0.0e+00 2.5e+00\n9.0e+00 inf 0.0e+00\n",
    ];
    for (tables, [a, b, c]) in [
        (&named[..], ["a", "b", "c"]),
        (&numbered[..], ["0", "1", "2"]),
    ] {
        let robot = format!("place: {a}, end_place: {a}");
        let task = format!("place: {b}, to_place: {c}");
        for table in tables {
            let found = distance(&robot, &task, "distances: m.csv", ("m.csv", table));
            assert_eq!(found, 4.0 + 2.5 + 9.0, "{table}");
        }
    }
}

#[test]
fn with_one_matrix_the_other_follows_from_the_speed_and_rows_are_found_by_name() {
    let files = [
        ("m.csv", "place,van,stop\nvan,0,6\nstop,1,0\n"),
        ("t.csv", "place,stop,van\nstop,0,1\nvan,00:00:50,0\n"),
    ];
    for (robot, routes, length, seconds) in [
        ("", "distances: m.csv", 6.0, 6.0),
        ("speed: 2", "distances: m.csv", 6.0, 3.0),
        ("speed: 2", "times: m.csv, time_unit: min", 720.0, 360.0),
        ("speed: 2", "distances: m.csv, times: t.csv", 6.0, 50.0),
    ] {
        let summary = summary(&load(&one_trip(robot, "", routes), &files).unwrap());
        assert_eq!(summary["distance"], length, "{routes}");
        assert_eq!(summary["makespan_ms"], seconds * 1e3, "{routes}");
    }
}

#[test]
fn diagonal_steps_cut_no_corners() {
    let across = |grid: &str, keys: &str| {
        let routes = format!("map: {{file: g.map, {keys}}}");
        distance(
            "x: 0, y: 0, speed: 1",
            "place: '2,0'",
            &routes,
            ("g.map", grid),
        )
    };
    assert_eq!(across(GRID, ""), 6.0);
    assert_eq!(across(&GRID.replace('\n', "\r\n"), "cell: 0.5"), 3.0);
    let open = GRID.replace('T', ".");
    assert_eq!(across(&open, ""), 4.0);
    let corner = |keys| {
        let routes = format!("map: {{file: g.map, {keys}}}");
        distance(
            "x: 0, y: 1, speed: 1",
            "x: 1, y: 2",
            &routes,
            ("g.map", &open),
        )
    };
    assert_eq!([corner(""), corner("neighbours: 4")], [2f64.sqrt(), 2.0]);
}

#[test]
fn a_place_stays_on_its_node_and_any_other_moves_to_where_robots_can_leave_again() {
    let to = |task| distance("place: a, speed: 1", task, "map: r.dot", ("r.dot", RING));
    assert_eq!(to("x: 20, y: 0"), 20.0);
    assert_eq!(to("place: d"), 20.0);
    assert_eq!(to("x: 19, y: 0"), 10.0);
    assert_eq!(to("place: c, to_x: 9, to_y: 1"), 40.0 + 25.0);

    let sections = one_trip("place: a, speed: 1", "x: 19, y: 0", "map: r.dot");
    let tables = load(&sections, &[("r.dot", RING)]).unwrap().tables.join("");
    assert!(
        tables.contains("1 place moved to the nearest node, by at most 9"),
        "{tables}"
    );
}

#[test]
fn only_sampled_places_may_lie_far_from_the_map() {
    let sections = |overlay| {
        format!(
            "container: {{nodes: {{van: {{type: r, place: a, speed: 1}}}}}}\nroutes: {{map: r.dot}}\n\
             request: {{nodes: {{stop: {{type: t, y: 9}}}}, attributes: {{x: {overlay}}}}}"
        )
    };
    let files = [("r.dot", RING)];
    let plan = load(&sections("{uniform: [500, 600]}"), &files).unwrap();
    assert_eq!(summary(&plan)["distance"], 40.0);
    assert_refused(
        &sections("{constant: 500}"),
        &files,
        &["the longest edge of the map is 30"],
    );
}

#[test]
fn the_degrees_and_the_strings_of_osmnx_are_read() {
    let node =
        |id, x| format!("<node id='{id}'><data key='x'>{x}</data><data key='y'>60</data></node>");
    let graph = format!(
        "<graphml><key id='x' for='node' attr.name='x' attr.type='string'/>\
         <key id='y' for='node' attr.name='y' attr.type='string'/>\
         <key id='l' for='edge' attr.name='length' attr.type='string'/>\
         <key id='c' for='graph' attr.name='crs' attr.type='string'/><graph edgedefault='directed'>{}{}\
         <edge source='1' target='2'><data key='l'>700.5</data></edge>\
         <edge source='1' target='2'><data key='l'>900</data></edge>\
         <edge source='2' target='1'/><data key='c'>epsg:4326</data></graph></graphml>",
        node(1, "24.99"),
        node(2, "25.0")
    );
    let file = ("city.graphml", &*graph);
    for task in [
        "latitude: 60.0001, longitude: 25",
        "x: 25, y: 60",
        "place: 2",
    ] {
        let found = distance(
            "place: 1, speed: 1",
            task,
            "map: city.graphml, return: true",
            file,
        );
        // At 60 degrees north, a degree of longitude is half of 111,195 m.
        assert!((found - 700.5 - 555.975).abs() < 0.01, "{task}: {found}");
    }
    for task in ["x: 270, y: 3", "x: 385000, y: 6670000"] {
        let sections = one_trip("place: 1, speed: 1", task, "map: city.graphml");
        assert_refused(&sections, &[file], &["s.yaml:5:", "degrees"]);
    }
}

#[test]
fn a_delivery_needs_no_map_and_its_window_is_for_its_start() {
    let task = "x: 3, y: 4, to_x: 3, to_y: 104, duration: 2, latest: 5";
    let summary = summary(&load(&one_trip("x: 0, y: 0, speed: 1", task, ""), &[]).unwrap());
    assert_eq!(summary["routes"], json!({"van": ["stop"]}));
    assert_eq!(summary["distance"], 105.0);
    assert_eq!(summary["makespan_ms"], 107e3);

    let tasks = (
        "t.csv",
        "name,type,lat,lon,to_lat,to_lon\nbox,t,60,25,60,25.01\n",
    );
    let sections = "container: {nodes: {van: {type: r, latitude: 60, longitude: 25, speed: 1}}}\n\
                    request: {file: t.csv}\nroutes: {}";
    let found = super::summary(&load(sections, &[tasks]).unwrap())["distance"].as_f64();
    assert!((found.unwrap() - 555.975).abs() < 0.01, "{found:?}");
}

#[test]
fn mistakes_in_files_are_reported_with_their_lines() {
    let grid = |from, to| ("g.map", "map", GRID.replace(from, to));
    let ring = |from, to| ("r.dot", "map", RING.replace(from, to));
    let matrix = |text: &str| ("m.csv", "distances", text.to_owned());
    for ((name, key, text), line, expected) in [
        (grid(".T.", ".T"), 6, "the row has 2 cells"),
        (grid(".T.", ".#."), 6, "expected a free cell"),
        (grid("GSE\n", ""), 6, "the grid has 2 rows"),
        (grid("GSE", "GSE\n..."), 8, "more rows"),
        (grid("width 3", "width -3"), 3, "a whole number from 1"),
        (
            ring("30", "-30"),
            7,
            "from `b` to `c` has the `length` `-30`",
        ),
        (ring("30", "far"), 7, "expected a number from 0"),
        (ring("x=10, y=10", "x=10"), 4, "the node `c` has no `y`"),
        (matrix("0,1,2\n1,0,3\n"), 1, "not square"),
        (matrix("0,5\n1,0\n2,3\n"), 1, "not square"),
        (matrix("from,0,1,2\n0,0,5,6\n1,5,0,7\n"), 1, "not square"),
        (matrix("0,5,2\n1,0\n2,3,0\n"), 2, "not square"),
        (matrix(",a,b,c\na,0,1,2\nb,1,0,3\n"), 1, "not square"),
        (
            matrix(",a,b\na,0,1\nb,-1,0\n"),
            3,
            "expected a distance from 0",
        ),
        (
            matrix(",a,b\na,0,1\nc,1,0\n"),
            3,
            "the row `c` has no column",
        ),
        (matrix(",a,a\na,0,1\na,1,0\n"), 1, "duplicate place `a`"),
        (matrix(",5,7\n5,,3\n7,3,\n"), 1, "may be names"),
    ] {
        let sections = one_trip("place: a, speed: 1", "place: b", &format!("{key}: {name}"));
        assert_refused(
            &sections,
            &[(name, &text)],
            &[expected, &format!("{name}:{line}:")],
        );
    }
}

#[test]
fn places_that_do_not_fit_are_reported_with_their_lines() {
    let files = [("r.dot", RING), ("m.csv", ",a,b\na,0,1\nb,1,0\n")];
    for (task, routes, expected) in [
        ("place: e", "map: r.dot", "`e`, is no node of the map"),
        (
            "place: a, to_place: e",
            "distances: m.csv",
            "`e`, is no row of the matrix",
        ),
        (
            "x: 1, y: 1",
            "distances: m.csv",
            "`place` must be the name of a row",
        ),
        (
            "place: a, to_latitude: 1, to_longitude: 1",
            "distances: m.csv",
            "needs `to_place`",
        ),
        ("x: 10000, y: 0", "map: r.dot", "whose `x` is from 0 to 20"),
        ("place: a, x: 500, y: 0", "map: r.dot", "from its `place`"),
        (
            "latitude: 5, longitude: 5",
            "map: r.dot",
            "the map have no degrees",
        ),
        ("place: a, to_x: 1", "map: r.dot", "`to_y` must be a number"),
        ("x: 1, y: 1, to_place: a", "", "no map and no matrix"),
        ("x: 1, y: 1, to_x: 1", "", "`to_y` must be a number"),
        (
            "x: 1, y: 1, to_x: 1, to_y: 1, robots: 2",
            "",
            "one robot alone",
        ),
    ] {
        let sections = one_trip("place: a, x: 0, y: 0, speed: 1", task, routes);
        assert_refused(&sections, &files, &[expected, "s.yaml:5:"]);
    }
    let sections = "container: {nodes: {a: {type: r}, b: {type: r, speed: 2}}}\n\
                    request: {nodes: {stop: {type: t, place: a}}}\nroutes: {times: m.csv}\n";
    assert_refused(sections, &files, &["`times` holds for every robot"]);
    assert_refused(
        &format!("{sections}mission: {{}}"),
        &files,
        &["no position on the way"],
    );
}

#[test]
fn too_many_places_for_a_map_are_refused_before_any_path_is_searched() {
    let rows = format!("{}\n", ".".repeat(250)).repeat(200);
    let grid = format!("type octile\nheight 200\nwidth 250\nmap\n{rows}");
    let tasks = (1..=4_000).map(|task| format!("t{task},t,\"{},{}\"\n", task % 250, task / 250));
    let tasks = format!("name,type,place\n{}", tasks.collect::<String>());
    let sections = "container: {nodes: {van: {type: r, place: '0,0', speed: 1}}}\n\
                    request: {file: t.csv}\nroutes: {map: g.map}";
    let expected = ["at most 4,000 different places", "t.csv:4001:"];
    assert_refused(sections, &[("g.map", &grid), ("t.csv", &tasks)], &expected);
}
