//! Files that are easily misread. Each gives the result that is worked out by hand, or is refused.

use super::load;
use super::reading::{assert_refused, distance, one_trip};

const FROM_A: &str = "place: a, speed: 1";

/// The lines about the files of a scenario.
fn described(sections: &str, file: (&str, &str)) -> String {
    load(sections, &[file]).unwrap().tables.join("")
}

/// Three nodes in a row, 10 apart, with these attributes on the two edges.
fn street(first: &str, second: &str) -> String {
    format!(
        "graph {{\na [x=0, y=0]\nb [x=10, y=0]\nc [x=20, y=0]\n\
         a -- b [{first}]\nb -- c [{second}]\n}}"
    )
}

#[test]
fn the_unit_in_the_corner_or_the_title_of_a_matrix_counts() {
    for (key, label, unit, size) in [
        ("times", "minutes", "min", 60.0),
        ("times", "time_min", "min", 60.0),
        ("times", "Travel time (h)", "h", 3_600.0),
        ("times", "Trips by van in seconds", "s", 1.0),
        ("distances", "distance (km)", "km", 1e3),
        ("distances", "metres", "m", 1.0),
    ] {
        for top in [format!("{label},a,b"), format!("{label},,\r\nplace,a,b")] {
            let table = format!("{top}\na,0,4\nb,5,0\n");
            let (routes, file) = (format!("{key}: m.csv, time_unit: ms"), ("m.csv", &*table));
            assert_eq!(
                distance(FROM_A, "place: b", &routes, file),
                4.0 * size,
                "{top}"
            );
            let line = described(&one_trip(FROM_A, "place: b", &routes), file);
            assert!(line.contains(&format!("numbers in {unit}")), "{line}");
        }
    }
    for (table, seconds) in [
        ("minutes,a,b\na,0,90s\nb,5,0\n", 90.0),
        ("Trips (Oslo)\nminutes,a,b\na,0,2\nb,5,0\n", 120.0),
        // Here, it is the name of a place.
        ("hours,a,b\n0,1,1\n1,0,4\n1,5,0\n", 4.0),
    ] {
        assert_eq!(
            distance(FROM_A, "place: b", "times: m.csv", ("m.csv", table)),
            seconds
        );
    }
}

#[test]
fn a_doubtful_unit_of_a_matrix_is_refused() {
    for (key, top) in [
        ("times", "distance (m)"),
        ("times", "km"),
        ("times", "h"),
        ("times", "speed (km/h)"),
        ("times", "Minutes by van\nplace"),
        ("times", "Tours of 3 days\nplace"),
        ("times", "Time (h)\nminutes"),
        ("distances", "minutes"),
        ("distances", "distance (px)"),
    ] {
        let table = format!("{top},a,b\na,0,4\nb,5,0\n");
        let sections = one_trip(FROM_A, "place: b", &format!("{key}: m.csv"));
        assert_refused(
            &sections,
            &[("m.csv", &table)],
            &["replace it by", "m.csv:"],
        );
    }
}

#[test]
fn numbers_that_may_be_names_or_placeholders_are_refused() {
    let sections = one_trip("place: 1", "place: 2", "times: m.csv");
    for (table, expected) in [
        ("0,2,1\n2,0,4\n1,5,0\n", "the line `0,1,2` above"),
        ("0,1,2,3\n1,0,4,7\n2,4,0,2\n3,7,2,0\n", "write `place` into"),
        ("1,2,3\n0,4,7\n5,0,2\n7,9,0\n", "make it `place,1,2,3`"),
        ("1,0,4,7\n2,5,0,2\n3,7,9,0\n", "the line `place,1,2,3`"),
        ("from,to,time\n1,2,5\n2,1,6\n1,1,0\n", "a list of trips"),
        ("origin_id,destination_id,s\na,b,5\n", "a list of trips"),
        ("1,2,5\n2,1,6\n1,1,0\n", "may be no matrix"),
        ("place,1,2\n1,9999,4\n2,5,0\n", "placeholder"),
    ] {
        assert_refused(&sections, &[("m.csv", table)], &[expected, "m.csv:"]);
    }
    let listed = one_trip("place: 0", "place: 1", "times: [[0, 4], [5, 99]]");
    assert_refused(&listed, &[], &["placeholder", "s.yaml:6:"]);

    // What the hints ask for, and tables that only resemble those above.
    for (table, seconds) in [
        ("place,2,1\n2,0,4\n1,5,0\n", 5.0),
        ("0,1,2\n0,2,1\n2,0,4\n1,5,0\n", 4.0),
        ("0,4,5\n4,0,3\n5,3,0\n", 3.0),
        ("place,1,2\n1,1,4\n2,5,1\n", 4.0),
        (
            ",from,to,1,2\nfrom,0,1,1,1\nto,1,0,1,1\n1,1,1,0,6\n2,1,1,1,0\n",
            6.0,
        ),
    ] {
        let found = distance("place: 1", "place: 2", "times: m.csv", ("m.csv", table));
        assert_eq!(found, seconds, "{table}");
    }
}

#[test]
fn the_length_of_an_edge_may_have_a_unit_or_follow_from_its_curve() {
    let curve = "geometry=\"LINESTRING (10 0, 10 50, 0 50, 0 0)\"";
    for (first, length, remark) in [
        ("length_m=500", 500.0, "lengths in m"),
        ("length_km=2, weight=1", 2e3, "converted from km to m"),
        (curve, 110.0, "the length is its `geometry`"),
        (
            "lanes=2",
            10.0,
            "for 1 of the 2 edges in the file, the length is the distance",
        ),
    ] {
        let graph = street(first, "Length=100");
        let file = ("s.dot", &*graph);
        assert_eq!(
            distance(FROM_A, "place: c", "map: s.dot", file),
            length + 100.0
        );
        let line = described(&one_trip(FROM_A, "place: c", "map: s.dot"), file);
        assert!(line.contains(remark), "{line}");
    }
    let sections = one_trip(FROM_A, "place: c", "map: s.dot");
    for (first, expected) in [
        ("weight=100", "has `weight`, but no `length`"),
        ("length_px=100", "has `length_px`, but no `length`"),
        (
            "geometry=\"LINESTRING (24 60, 25 61, 26 60)\"",
            "no line between its ends",
        ),
        ("oneway=true", "but is undirected"),
    ] {
        let graph = street(first, "length=100");
        assert_refused(&sections, &[("s.dot", &graph)], &[expected, "s.dot:5:"]);
    }
}

#[test]
fn a_table_of_edges_may_have_one_way_streets() {
    for (one_way, there, back) in [("true", 1.0, 9.0), ("no", 1.0, 1.0), ("-1", 9.0, 1.0)] {
        let table = format!("from,to,length,oneway\na,b,1,{one_way}\na,b,9,false\n");
        let file = ("e.csv", &*table);
        for map in ["map: e.csv", "map: {file: e.csv, directed: true}"] {
            assert_eq!(distance(FROM_A, "place: b", map, file), there);
            assert_eq!(distance("place: b, speed: 1", "place: a", map, file), back);
        }
    }
}

#[test]
fn a_map_in_degrees_must_say_so() {
    let graph = "graph {\na [x=24.99, y=60]\nb [x=25, y=60]\na -- b [length=700]\n}";
    let sections = one_trip(FROM_A, "place: b", "map: s.dot");
    assert_refused(
        &sections,
        &[("s.dot", graph)],
        &["seem to be degrees", "s.dot:2:"],
    );
    let renamed = graph.replace("x=", "longitude=").replace("y=", "latitude=");
    assert_eq!(
        distance(FROM_A, "place: b", "map: s.dot", ("s.dot", &renamed)),
        700.0
    );
}

#[test]
fn places_in_other_units_than_the_map_are_refused() {
    let town = "graph {\na [x=0, y=0, lat=60, lon=25]\nb [x=556, y=1112, lat=60.01, lon=25.01]\n\
                c [x=-556, y=-1112, lat=59.99, lon=24.99]\na -- b\na -- c\n}";
    let file = ("s.dot", town);
    for (robot, task, expected) in [
        (
            "x: 0.1, y: -0.3",
            "x: 0.5, y: 0.6",
            "in other units than the map",
        ),
        (
            "x: 11.01, y: 48",
            "x: 11.02, y: 48.01",
            "in other units than the map",
        ),
        (
            "place: a",
            "x: 25.005, y: 60.005",
            "`latitude: 60.005, longitude: 25.005`",
        ),
        (
            "place: a",
            "x: 60.005, y: 25.005",
            "`latitude: 60.005, longitude: 25.005`",
        ),
    ] {
        let sections = one_trip(&format!("{robot}, speed: 1"), task, "map: s.dot");
        assert_refused(&sections, &[file], &[expected, "s.yaml:"]);
    }
    assert_eq!(
        distance("x: 10, y: 20, speed: 1", "x: -30, y: 5", "map: s.dot", file),
        0.0
    );

    let sections = one_trip(FROM_A, "latitude: 60.011, longitude: 25.01", "map: s.dot");
    let line = described(&sections, file);
    assert!(
        line.contains("by at most 111.") && line.contains(" m, for `stop`"),
        "{line}"
    );
}

#[test]
fn a_place_in_a_room_without_a_door_is_said_to_be_cut_off() {
    let files = [(
        "g.map",
        "type octile\nheight 2\nwidth 5\nmap\n...@.\n...@.\n",
    )];
    let sections = |task| one_trip("x: 0, y: 0, speed: 1", task, "map: g.map");
    let expected = ["`4,1`, is cut off", "`place: \"4,1\"`"];
    assert_refused(&sections("x: 3.9, y: 1"), &files, &expected);
    load(&sections("x: 3.9, y: 1, place: \"4,1\""), &files).unwrap();
}
