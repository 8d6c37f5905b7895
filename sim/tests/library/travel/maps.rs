//! Shortest paths, against the algorithm of Floyd and Warshall.

use huddle_sim::model::route::{MapBuilder, MapEdge};
use itertools::iproduct;

use super::{load, summary};
use crate::support::{Dice, cases};

#[test]
fn paths_are_the_shortest_whatever_the_range_of_lengths() {
    for seed in 0..cases("HUDDLE_INSTANCES", 2_500) {
        let dice = &mut Dice { seed, thrown: 0 };
        let nodes = 1 + dice.below(20);
        let mut builder = MapBuilder::default();
        let mut shortest = vec![vec![f64::INFINITY; nodes]; nodes];
        for (node, row) in shortest.iter_mut().enumerate() {
            builder.node(&node.to_string(), None);
            row[node] = 0.0;
        }
        for _ in 0..dice.below(4 * nodes) {
            let [from, to] = [0; 2].map(|_| dice.below(nodes));
            let length = dice.below(30) as f64 * [1.0, 1.0, 0.1, 1e-30, 1e9, 1e30][dice.below(6)];
            shortest[from][to] = shortest[from][to].min(length);
            let [from, to] = [from, to].map(|node| node as u32);
            builder.edge(MapEdge { from, to, length }, Vec::new());
        }
        for (via, from, to) in iproduct!(0..nodes, 0..nodes, 0..nodes) {
            shortest[from][to] = shortest[from][to].min(shortest[from][via] + shortest[via][to]);
        }

        let map = builder.build();
        let pairs = || iproduct!(0..nodes as u32, 0..nodes as u32);
        let once: Vec<_> = pairs().map(|(from, to)| map.path_once(from, to)).collect();
        assert_eq!(map.searches(), 0);
        for ((from, to), once) in pairs().zip(once) {
            let expected = shortest[from as usize][to as usize];
            let is_right =
                |length: f64| length == expected || (length / expected - 1.0).abs() < 1e-12;
            assert!(is_right(map.distance(from, to)), "seed {seed}");
            let path = map.path(from, to);
            assert_eq!(path, once, "seed {seed}");
            let length = path.map_or(f64::INFINITY, |path| {
                assert_eq!([path[0], path[path.len() - 1]], [from, to], "seed {seed}");
                let edges = path.windows(2).map(|ends| map.edge(ends[0], ends[1]));
                edges.map(|edge| edge.expect("it is an edge").length).sum()
            });
            assert!(is_right(length), "seed {seed}");
        }
        assert_eq!(map.searches(), nodes);
    }
}

#[test]
fn larger_cells_and_faster_robots_change_lengths_but_no_times() {
    let grid = "type octile\nheight 4\nwidth 5\nmap\n..@..\n..@..\n.....\n.@...\n";
    let run = |scale: u32| {
        let sections = format!(
            "container: {{pools: {{r: {{count: 2, type: r, place: '0,0', speed: {scale}}}}}, range: 1}}\n\
             request: {{nodes: {{p: {{type: t, place: '4,0', to_place: '0,3'}}, q: {{type: t, place: '3,0'}}}}}}\n\
             routes: {{objective: makespan, map: {{file: g.map, cell: {scale}}}}}"
        );
        summary(&load(&sections, &[("g.map", grid)]).unwrap())
    };
    let [small, large] = [1, 8].map(run);
    assert_eq!(small["makespan_ms"], large["makespan_ms"]);
    assert_eq!(small["routes"], large["routes"]);
    assert_eq!(small["distance"].as_f64().unwrap() * 8.0, large["distance"]);
}
