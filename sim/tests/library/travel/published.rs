//! Real maps, and the instances of TSPLIB that have no straight lines.

use std::fs::read_to_string;
use std::path::PathBuf;

use huddle_sim::scenario::tsplib;
use serde_json::{Map, Value, json};

use super::{load, summary};
use crate::support::plan_of_text;

fn data(name: &str) -> PathBuf {
    let folder = std::env::var_os("HUDDLE_DATA").expect("HUDDLE_DATA is set");
    PathBuf::from(folder).join("maps").join(name)
}

/// The summary of a run in which one robot visits all cities of an instance.
fn tour(text: &str) -> Value {
    let problem = tsplib::parse(text, "tour.tsp".as_ref()).unwrap();
    summary(&plan_of_text("tour", &problem.scenario("tour", 1)))
}

#[test]
fn an_import_chooses_a_speed_at_which_the_tour_ends_in_time() {
    let wide = "DIMENSION: 4\nEDGE_WEIGHT_TYPE: EUC_2D\nNODE_COORD_SECTION\n\
                1 0 0\n2 3e9 0\n3 3e9 3e9\n4 0 3e9\n";
    assert_eq!(tour(wide)["distance"], 12e9);
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn one_robot_ends_within_5_percent_of_the_optimal_tours_of_tsplib() {
    let optima = read_to_string(data("tsplib/optima.csv")).unwrap();
    for (name, optimum) in optima.lines().skip(1).filter_map(|it| it.split_once(',')) {
        let text = read_to_string(data(&format!("tsplib/{name}.tsp"))).unwrap();
        let ratio = tour(&text)["distance"].as_f64().unwrap() / optimum.parse::<f64>().unwrap();
        println!("{name}: {ratio:.4}");
        assert!((1.0..=1.05).contains(&ratio), "{name}: {ratio}");
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn exchange_comes_close_to_the_best_known_routes_on_real_maps() {
    let problems = read_to_string(data("problems.jsonl")).unwrap();
    for (objective, metric, best, least) in [
        ("distance", "distance", "best_distance", 0.98),
        ("makespan", "longest_distance", "best_longest", 0.93),
    ] {
        let mut shares = Vec::new();
        for line in problems.lines() {
            let problem: Value = serde_json::from_str(line).unwrap();
            let nodes = |key: &str, attributes: Value| -> Map<_, _> {
                let node = |(number, place): (usize, &Value)| {
                    let mut node = place.as_object().unwrap().clone();
                    node.extend(attributes.as_object().unwrap().clone());
                    (format!("{key}-{number:03}"), node.into())
                };
                problem[key]
                    .as_array()
                    .unwrap()
                    .iter()
                    .enumerate()
                    .map(node)
                    .collect()
            };
            let robots =
                json!({"nodes": nodes("robots", json!({"type": "r", "speed": 1})), "range": 1e9});
            let tasks = nodes("tasks", json!({"type": "t"}));
            let (count, tasks) = (tasks.len(), json!({"nodes": tasks}));
            let routes =
                json!({"objective": objective, "map": data(problem["map"].as_str().unwrap())});
            let sections = format!("container: {robots}\nrequest: {tasks}\nroutes: {routes}");
            let summary = summary(&load(&sections, &[]).unwrap());
            assert_eq!(summary["stitching"].as_object().unwrap().len(), count);
            shares.push(problem[best].as_f64().unwrap() / summary[metric].as_f64().unwrap());
        }
        let mean = shares.iter().sum::<f64>() / shares.len() as f64;
        println!("{objective}: {mean:.4} of {shares:.3?}");
        assert!(mean >= least, "{objective}: {mean}");
    }
}
