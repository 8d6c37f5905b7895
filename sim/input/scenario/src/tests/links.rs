//! Resources of edges, the demands of request edges, and `link_cost`.

use huddle_problem::model::{
    ContainerId, Credits, EdgeId, Instance, Path, Paths, Stitching, WHOLE,
};
use huddle_problem::plan::MILLISECOND;

use super::{load, reported, strategies};
use crate::{Overrides, load_text};

const TRIANGLE: &str = "version: 1
name: triangle
container:
  nodes: {A: {type: h, cpu: 1}, B: {type: h, cpu: 1}, C: {type: h, cpu: 1}}
  edges:
    - {from: C, to: A, bw: 5, toll: 7}
    - {from: A, to: B, bw: 10, toll: 1}
    - {from: B, to: C, bw: 10, toll: 2, directed: true}
    - {from: A, to: A, bw: 10}
    - [A, C]
resources: {bw: {of: edges}, cpu: {}}
request:
  nodes: {x: {type: t}, y: {type: t}}
  edges: [{from: x, to: y, demand: {bw: 8}, latency: {at_most: 4ms}}]
mapping: {t: h}
network: {latency: 2ms}
";

/// Stitches `x` and `y` to the ends of a path.
fn along(nodes: &[u32], links: &[u32]) -> Stitching {
    let path = Path {
        nodes: nodes.iter().copied().map(ContainerId).collect(),
        links: links.iter().copied().map(EdgeId).collect(),
    };
    let ends = [path.nodes.first(), path.nodes.last()];
    let mut stitching = Stitching::from(ends.map(Option::<&_>::copied).to_vec());
    stitching.set_paths(Paths::from([(0, path)]));
    stitching
}

fn violations(instance: &Instance, stitching: &Stitching) -> Vec<String> {
    let all = instance.violations(stitching).into_iter();
    all.map(|it| format!("{}: {}", it.rule, it.message))
        .collect()
}

#[test]
fn each_container_edge_but_a_loop_is_a_link_of_its_start_or_its_lower_end() {
    let plan = load(TRIANGLE).unwrap();
    let container = &plan.instance.container;
    let offers = container.link_offers().iter();
    let offers: Vec<_> = offers
        .map(|link| (link.id.0, link.owner().0, link.free[0] / WHOLE))
        .collect();
    assert_eq!(offers, [(0, 0, 5), (1, 0, 10), (2, 1, 10), (4, 0, 0)]);
    assert_eq!(container.link_offers()[0].latency, 2 * MILLISECOND);
    assert_eq!(plan.instance.resources.len(), 1);

    let local = plan.network.local(container, ContainerId(1));
    assert_eq!(local.offers.len(), 2);
    assert_eq!(local.owned_links().count(), 1);
}

#[test]
fn a_path_must_join_its_ends_along_links_that_can_carry_it() {
    let instance = load(TRIANGLE).unwrap().instance;
    assert!(instance.is_valid(&along(&[0, 1, 2], &[1, 2])));
    assert!(instance.is_valid(&along(&[0], &[])));

    let mut without = along(&[0, 1], &[1]);
    without.set_paths(Paths::new());
    let invalid = [
        (without, "path: the edge has no path from A to B"),
        (along(&[2, 1], &[2]), "path: no link leads from C to B"),
        (
            along(&[0, 2], &[0]),
            "bw: the link from A to C has 5 bw, its paths need 8",
        ),
    ];
    for (stitching, expected) in invalid {
        assert_eq!(violations(&instance, &stitching), [expected]);
    }

    let slow = load(&TRIANGLE.replace("latency: 2ms", "latency: 3ms"))
        .unwrap()
        .instance;
    assert_eq!(
        violations(&slow, &along(&[0, 1, 2], &[1, 2])),
        ["latency: the path from A to C takes 6ms, at most 4ms is allowed"]
    );
}

#[test]
fn the_welfare_is_the_credits_less_the_cost_of_each_link() {
    for (line, cost) in [
        ("", 16.0),
        ("link_cost: 1", 2.0),
        ("link_cost: latency", 4.0),
        ("link_cost: toll * demand.bw", 24.0),
        ("link_cost: demand.bw / free.bw", 1.6),
    ] {
        let instance = load(&format!("{TRIANGLE}{line}")).unwrap().instance;
        let welfare = instance.welfare(&along(&[0, 1, 2], &[1, 2]));
        assert_eq!(welfare, Credits::rounded(2.0 - cost), "{line}");
    }
}

#[test]
fn mistakes_about_links_are_located() {
    let changes = [
        ("of: edges", "of: links"),
        ("of: edges", "of: edges, units: true"),
        ("bw: 5,", "bw: wide,"),
        ("cpu: {}}", "cpu: {}, tol: {of: edges}}"),
        ("demand: {bw: 8}", "demand: {cpu: 8}"),
        ("demand: {bw: 8}", "demand: {bww: 8}"),
        ("demand: {bw: 8}", "demand: {bw: -8}"),
        ("x: {type: t}", "x: {type: t, demand: {bw: 1}}"),
        ("latency: 2ms", "latency: {exponential: {mean: 2ms}}"),
        ("mapping:", "link_cost: toll - 2\nmapping:"),
        ("mapping:", "link_cost: tol\nmapping:"),
        ("mapping:", "link_cost: free.cpu\nmapping:"),
        ("mapping:", "link_cost: base\nmapping:"),
    ];
    let all = changes.map(|(from, to)| reported(&TRIANGLE.replace(from, to)));
    insta::assert_snapshot!(all.join("\n"));
}

#[test]
fn a_cost_that_turns_negative_as_jobs_fill_a_link_is_refused() {
    let text = "version: 1
name: jobs
container: {nodes: {A: {cpu: 1}, B: {cpu: 1}}, edges: [{from: A, to: B, bw: 10}]}
resources: {cpu: {}, bw: {of: edges}}
link_cost: free.bw - 5
workload:
  until: {jobs: 2}
  jobs:
    pair: {request: {nodes: {x: {cpu: 1}, y: {cpu: 1}}, edges: [{from: x, to: y, demand: {bw: 2}}]}}
";
    assert!(reported(text).contains("when that is nearly full"));
}

#[test]
fn attributes_of_edges_in_a_file_are_demands_if_they_are_named_like_a_resource() {
    let graph = r#"{"nodes": [{"id": "x", "type": "t"}, {"id": "y", "type": "t"}],
        "edges": [{"source": "y", "target": "x", "bw": 8, "colour": "red"}]}"#;
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("request.json"), graph).unwrap();
    let (container, _) = TRIANGLE.split_once("request:").unwrap();
    let text = format!("{container}request: {{file: request.json}}\nmapping: {{t: h}}");
    let file = folder.path().join("scenario.yaml");
    let plan = load_text(&text, &file, &Overrides::default(), &strategies()).unwrap();

    let edge = &plan.instance.request.edges[0];
    assert_eq!((edge.from.0, edge.to.0, edge.demand[0]), (1, 0, 8 * WHOLE));
    assert!(plan.warnings[0].contains("`colour`"), "{:?}", plan.warnings);
}

#[test]
fn parallel_edges_and_the_two_directions_of_one_keep_their_own_latencies() {
    let text = "version: 1
name: parallel
container:
  nodes: {A: {type: h}, B: {type: h}, C: {type: h}}
  edges: [{from: A, to: B, ms: 1}, {from: A, to: B, ms: 9}, {from: B, to: C, ms: 2}]
request: {nodes: {x: {type: t}, y: {type: t}}, edges: [[x, y]]}
mapping: {t: h}
link_cost: latency
network: {latency: {attribute: ms, unit: ms}, links: [{from: C, to: B, latency: 5ms}]}
";
    let plan = load(text).unwrap();
    let offers = plan.instance.container.link_offers().iter();
    let latencies: Vec<_> = offers
        .map(|link| [link.latency, link.reverse_latency].map(|it| it / MILLISECOND))
        .collect();
    assert_eq!(latencies, [[1, 1], [9, 9], [2, 5]]);
}
