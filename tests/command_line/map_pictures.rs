//! What a run stores to draw its map is true to the map, small, and enough to draw it again.

use std::fmt::Write;
use std::fs;

use huddle_samples::effort::scaled;
use huddle_sim::random::{combine, unit};
use itertools::{Itertools, iproduct};
use serde_json::Value as Json;

use crate::place::Place;

const FOLDER: &str = "output/floor/seed0-exchange-virtual";

type Line = Vec<[f64; 2]>;

/// Three robots return from twelve deliveries, all at random places of a square.
fn scenario(map: &str, side: usize, more: &str) -> String {
    let anywhere = format!("{{uniform: [0, {}]}}", side - 1);
    format!(
        "version: 1\nname: floor\nmapping: {{t: r}}\n\
         container: {{pools: {{r: {{count: 3, type: r, speed: 1}}}}, range: 9999, \
         attributes: {{x: {anywhere}, y: {anywhere}}}}}\n\
         request: {{nodes: {{t: {{type: t, replicas: 12}}}}, \
         attributes: {{x: {anywhere}, y: {anywhere}, to_x: {anywhere}, to_y: {anywhere}}}}}\n\
         routes: {{objective: makespan, return: true, map: {map}}}\n{more}"
    )
}

fn random(seed: u64, x: usize, y: usize) -> f64 {
    unit(combine(combine(seed, x as u64), y as u64))
}

fn is_blocked(seed: u64, x: usize, y: usize) -> bool {
    random(seed, x, y) < 0.25
}

fn grid(seed: u64, side: usize) -> String {
    let symbol = |x, y| if is_blocked(seed, x, y) { '@' } else { '.' };
    let mut rows = (0..side).map(|y| (0..side).map(|x| symbol(x, y)).collect::<String>());
    format!(
        "type octile\nheight {side}\nwidth {side}\nmap\n{}\n",
        rows.join("\n")
    )
}

/// A distorted lattice with gaps, as GML, and the ends of its edges.
fn streets(seed: u64, side: usize) -> (String, Vec<[[f64; 2]; 2]>) {
    let place = |x: usize, y: usize| {
        [
            x as f64 + 0.4 * random(seed + 1, x, y),
            y as f64 + 0.4 * random(seed + 2, x, y),
        ]
    };
    let mut text = "graph [\n".to_owned();
    for (x, y) in iproduct!(0..side, 0..side) {
        let [across, up] = place(x, y);
        _ = writeln!(text, "node [ id {} x {across} y {up} ]", x * side + y);
    }
    let mut edges = Vec::new();
    for (x, y, up) in iproduct!(0..side, 0..side, 0..2) {
        let [to_x, to_y] = [x + 1 - up, y + up];
        if to_x.max(to_y) < side && !is_blocked(seed + 3 + up as u64, x, y) {
            let [from, to] = [x * side + y, to_x * side + to_y];
            _ = writeln!(text, "edge [ source {from} target {to} ]");
            edges.push([place(x, y), place(to_x, to_y)]);
        }
    }
    (text + "]\n", edges)
}

/// Runs a scenario on a map, and returns its `map.json`.
fn run(name: &str, map: &str, side: usize, more: &str) -> (Place, Json) {
    let place = Place::with(&[(name, map), ("floor.yaml", &scenario(name, side, more))]);
    let ended = place.run("run --record metrics floor.yaml");
    assert_eq!(ended.code, Some(0), "{}", ended.error);
    let record = read(&place, "map.json");
    (place, record)
}

fn read(place: &Place, name: &str) -> Json {
    serde_json::from_slice(&fs::read(place.path(FOLDER).join(name)).unwrap()).unwrap()
}

fn distance(one: [f64; 2], other: [f64; 2]) -> f64 {
    (one[0] - other[0]).hypot(one[1] - other[1])
}

fn length(line: &[[f64; 2]]) -> f64 {
    line.windows(2).map(|it| distance(it[0], it[1])).sum()
}

/// Checks that the legs of each route join up, and are together as long as the summary says.
fn assert_legs_are_routes(place: &Place, record: &Json) {
    let summary = read(place, "summary.json");
    let graph = read(place, "graph.json");
    let number = |part: &str, name: &str| {
        let mut nodes = graph[part].as_array().unwrap().iter();
        nodes.position(|node| node["name"] == name).unwrap()
    };
    for (name, tasks) in summary["routes"].as_object().unwrap() {
        let robot = number("container", name);
        let mut stops = vec![format!("r{robot}")];
        for task in tasks.as_array().unwrap() {
            let task = number("request", task.as_str().unwrap());
            stops.extend([format!("t{task}"), format!("d{task}")]);
        }
        stops.push(format!("e{robot}"));
        let legs = stops
            .windows(2)
            .map(|ends| record["legs"][ends.join(" ")].clone());
        let route: Line = legs
            .flat_map(|leg| serde_json::from_value::<Line>(leg).unwrap())
            .collect();
        let expected = summary["trips"][name]["length"].as_f64().unwrap();
        assert!((length(&route) / expected - 1.0).abs() < 1e-3, "{name}");
    }
}

#[test]
fn the_walls_of_a_grid_are_its_blocked_cells_and_the_legs_are_the_routes() {
    for seed in 0..scaled(4) {
        let (place, record) = run("floor.map", &grid(seed, 24), 24, "");
        let walls = record["ground"]["walls"].clone();
        let walls: Vec<([f64; 2], [f64; 2], f64)> = serde_json::from_value(walls).unwrap();
        for (x, y) in iproduct!(0..24, 0..24) {
            let covers = walls.iter().filter(|(from, to, _)| {
                (from[0]..to[0]).contains(&(x as f64)) && (from[1]..to[1]).contains(&(y as f64))
            });
            let shade: f64 = covers.map(|(.., share)| share).sum();
            assert_eq!(shade, f64::from(is_blocked(seed, x, y)), "{seed}: {x},{y}");
        }
        assert_legs_are_routes(&place, &record);
    }
}

#[test]
fn the_streets_of_a_graph_are_its_edges_each_once_and_the_legs_are_the_routes() {
    for seed in 0..scaled(4) {
        let (text, edges) = streets(10 * seed, 12);
        let (place, record) = run("town.gml", &text, 12, "");
        let drawn: Vec<Line> = serde_json::from_value(record["ground"]["streets"].clone()).unwrap();
        let pieces = || drawn.iter().flat_map(|street| street.windows(2));
        for [from, to] in &edges {
            let middle = [0, 1].map(|axis| from[axis].midpoint(to[axis]));
            let detour = |piece: &[[f64; 2]]| length(&[piece[0], middle, piece[1]]) - length(piece);
            assert!(
                pieces().any(|piece| detour(piece) < 1e-4),
                "{seed}: {middle:?}"
            );
        }
        let all: f64 = edges.iter().map(|edge| length(edge)).sum();
        assert!((pieces().map(length).sum::<f64>() - all).abs() < 0.05);
        assert_legs_are_routes(&place, &record);
    }
}

#[test]
fn a_folder_is_drawn_again_without_the_file_of_its_map() {
    for (more, chart) in [("", "routes.svg"), ("mission: {}", "trajectories.svg")] {
        let (place, _) = run("floor.map", &grid(1, 24), 24, more);
        let folder = place.path(FOLDER);
        let pictures = || {
            let figure = format!("figure {FOLDER}/{chart} --width 120mm");
            for command in [format!("report {FOLDER}"), figure] {
                let ended = place.run(&command);
                assert_eq!(ended.code, Some(0), "{}", ended.error);
            }
            [chart.replace(".svg", ".pdf"), "report.html".to_owned()].map(|name| {
                let file = folder.join(name);
                let picture = fs::read(&file).unwrap();
                fs::remove_file(file).unwrap();
                picture
            })
        };
        let page = fs::read(folder.join("report.html")).unwrap();
        let before = pictures();
        assert!(before[1] == page);
        assert!(
            fs::read_to_string(folder.join(chart))
                .unwrap()
                .contains("blocked cell")
        );
        fs::remove_file(place.path("floor.map")).unwrap();
        fs::remove_dir_all(folder.join("inputs")).unwrap();
        assert!(pictures() == before, "{chart}");

        fs::write(folder.join("map.json"), "{\"ground\": 1").unwrap();
        let damaged = place.run(&format!("report {FOLDER}"));
        assert_eq!(damaged.code, Some(2));
        assert!(damaged.error.contains("map.json"), "{}", damaged.error);
    }
}

#[test]
fn the_pictures_of_a_large_map_stay_small_and_say_what_they_leave_out() {
    for (name, map, side, note) in [
        ("floor.map", grid(1, 300), 300, "is shaded by the share"),
        (
            "town.gml",
            streets(1, 130).0,
            130,
            "streets of the map, the longest",
        ),
    ] {
        let (place, record) = run(name, &map, side, "");
        let size = |name| fs::metadata(place.path(FOLDER).join(name)).unwrap().len();
        assert!(size("routes.svg") < 1_200_000, "{name}");
        assert!(size("report.html") < 2_500_000, "{name}");
        let chart = fs::read_to_string(place.path(FOLDER).join("routes.svg")).unwrap();
        assert!(chart.contains(note), "{name}");
        assert_legs_are_routes(&place, &record);
    }
}
