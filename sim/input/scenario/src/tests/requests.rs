//! The keys of request nodes: attributes, demands by node, `only`, `required` and `optional`.

use std::fs;

use huddle_problem::model::{ContainerId, Instance, Necessity, NoBid, RequestId, WHOLE};
use itertools::Itertools;

use super::*;

/// A scenario in which a slow and a fast robot, at two places, can take tasks.
fn robots(sections: &str) -> String {
    let container = "container: {nodes: {A: {type: a, x: 0, y: 0, speed: 1, hours: 20, gpu: 4}, \
                     B: {type: a, x: 6, y: 0, speed: 4, hours: 20, gpu: 4}}, edges: [[A, B]]}";
    let resources = "resources: {hours: {}, gpu: {units: true}}";
    with(&format!(
        "{container}\n{resources}\nmapping: {{t: a, u: a}}\n{sections}"
    ))
}

fn plan(sections: &str) -> Plan {
    load(&robots(sections)).unwrap_or_else(|found| panic!("{found}"))
}

/// The bids of both robots on a request node.
fn bids(instance: &Instance, request: u32) -> [Result<f64, NoBid>; 2] {
    [0, 1].map(|node| {
        let credits = instance.base_credits(ContainerId(node), RequestId(request))?;
        Ok(credits.to_f64())
    })
}

/// The hours that a request node takes on both robots.
fn hours(instance: &Instance, request: u32) -> [u64; 2] {
    [0, 1].map(|node| instance.demand_on(ContainerId(node), RequestId(request))[0] / WHOLE)
}

fn column(plan: &Plan, attribute: &str) -> Vec<Option<Value>> {
    let nodes = plan.instance.request.nodes.iter();
    nodes
        .map(|node| node.attribute(attribute).cloned())
        .collect()
}

#[test]
fn credits_read_the_attributes_of_both_nodes_and_the_demand_on_the_bidder() {
    let plan = plan(
        "request: {nodes: {p: {type: t, pos: [6, 8], work: 2min, demand: {hours: request.work / \
         10 / speed}}}}\ncredits: 100 - distance(x, y, request.x, request.y) - demand.hours",
    );
    assert_eq!(hours(&plan.instance, 0), [12, 3]);
    assert_eq!(bids(&plan.instance, 0), [Ok(78.0), Ok(89.0)]);
    assert_eq!(plan.warnings, [""; 0]);
}

#[test]
fn a_node_that_only_or_a_table_leaves_out_does_not_bid() {
    let plan = plan(
        "request: {nodes: {p: {type: t, only: B}, q: {type: t, demand: {hours: {A: 0}}}, r: \
         {type: t, demand: {hours: {A: 21, B: 20}}}}}",
    );
    assert_eq!(bids(&plan.instance, 0), [Err(NoBid::NotListed), Ok(1.0)]);
    assert_eq!(bids(&plan.instance, 1), [Ok(1.0), Err(NoBid::NoDemand(0))]);
    assert_eq!(
        bids(&plan.instance, 2),
        [Err(NoBid::Insufficient(0)), Ok(1.0)]
    );
}

#[test]
fn an_attribute_named_like_a_resource_is_the_demand_unless_one_is_stated() {
    let plan = plan(
        "request: {nodes: {p: {type: t, hours: 8}, q: {type: t, hours: 8, demand: {hours: \
         request.hours / speed}}, r: {type: t, hours: 8, demand: {hours: 0}}}}",
    );
    let demands = [0, 1, 2].map(|request| hours(&plan.instance, request));
    assert_eq!(demands, [[8, 8], [8, 2], [0, 0]]);
}

#[test]
fn each_replica_samples_its_own_values_which_are_not_those_of_the_container() {
    let text = |seeds: &str| {
        with(&format!(
            "container: {{generate: {{topology: path, nodes: 9}}, attributes: {{type: {{constant: \
             a}}, x: {{uniform: [0, 1]}}}}}}\nmapping: {{t: a}}\nrequest: {{nodes: {{p: {{type: \
             t, replicas: 9}}}}, attributes: {{x: {{uniform: [0, 1]}}}}, {seeds}}}"
        ))
    };
    let with_seed = |text: &str, seed: u64| {
        let overrides = Overrides {
            set: vec![("container.seed".to_owned(), seed.to_string())],
            ..Overrides::default()
        };
        load_text(text, Path::new("a.yaml"), &overrides, &strategies()).unwrap()
    };
    let first = with_seed(&text(""), 1);
    let of_robots = first.instance.container.values("x");
    let of_robots = of_robots.map(|(_, value)| Some(value.clone()));
    assert_eq!(of_robots.chain(column(&first, "x")).unique().count(), 18);
    assert_ne!(column(&first, "x"), column(&with_seed(&text(""), 2), "x"));

    let fixed = [1, 2].map(|seed| column(&with_seed(&text("seed: 5"), seed), "x"));
    assert_eq!(fixed[0], fixed[1]);
}

#[test]
fn the_seed_of_a_run_leaves_random_request_nodes_as_they_are() {
    let text = robots("request: {nodes: {p: {type: t}}, attributes: {x: {uniform: [0, 1]}}}");
    let overrides = Overrides {
        seed: Some(9),
        ..Overrides::default()
    };
    let other = load_text(&text, Path::new("a.yaml"), &overrides, &strategies()).unwrap();
    assert_eq!(column(&load(&text).unwrap(), "x"), column(&other, "x"));
}

#[test]
fn sampled_attributes_can_be_types_demands_and_necessities_and_outlast_events() {
    let plan = plan(
        "request: {nodes: {p: {type: t, replicas: 2}}, attributes: {type: {cycle: [t, u]}, \
         optional: {cycle: [false, true]}, hours: {uniform_int: [1, 20]}}}\nevents: [{at: 1s, \
         request: {nodes: {p: {type: t, replicas: 3}}}}]",
    );
    let before = &plan.instance.request;
    assert_eq!(before.requested().count(), 2);
    assert_eq!(before.nodes[1].kind, "u".into());
    assert_eq!(before.non_optional().collect_vec(), [RequestId(0)]);
    let after = &plan.faults.requests().next().unwrap().request;
    assert_eq!(
        after.nodes[1].demand.fixed(),
        before.nodes[1].demand.fixed()
    );
    assert!(!after.nodes[2].demand.is_zero());
}

fn with_file(name: &str, content: &str, sections: &str) -> Result<Plan, Diagnostics> {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join(name), content).unwrap();
    let file = folder.path().join("a.yaml");
    load_text(
        &robots(sections),
        &file,
        &Overrides::default(),
        &strategies(),
    )
}

#[test]
fn the_nodes_of_a_file_have_all_keys_of_request_nodes() {
    let graph = r#"{"nodes": [
        {"id": "p", "type": "t", "hours": 3, "required": true, "only": ["B"], "pay": 2},
        {"id": "q", "type": "u", "demand": {"hours": {"A": 5, "B": 7}}, "scores": {"A": 4}, "pay": 1}
    ], "links": [{"source": "q", "target": "p"}]}"#;
    let sections = "request: {file: tasks.json}\ncredits: base + request.pay";
    let plan = with_file("tasks.json", graph, sections).unwrap();
    let instance = &plan.instance;
    assert_eq!(instance.request.nodes[0].necessity, Necessity::Required);
    let edges = instance.request.edges.iter();
    let ends: Vec<_> = edges.map(|edge| (edge.from, edge.to)).collect();
    assert_eq!(ends, [(RequestId(1), RequestId(0))]);
    assert_eq!([hours(instance, 0), hours(instance, 1)], [[3, 3], [5, 7]]);
    assert_eq!(bids(instance, 0), [Err(NoBid::NotListed), Ok(3.0)]);
    assert_eq!(bids(instance, 1), [Ok(5.0), Ok(2.0)]);
    assert_eq!(plan.warnings, [""; 0]);

    // The copy in the folder of a run still finds the file.
    let recorded = crate::tree::parse(&plan.source, 0).unwrap();
    let file = recorded
        .get("request")
        .and_then(|it| it.get("file")?.text());
    assert!(Path::new(file.unwrap()).is_absolute());
}

#[test]
fn a_file_without_types_gets_them_from_attributes() {
    let untyped = with_file("tasks.edges", "p q\nq r\n", "request: {file: tasks.edges}");
    let found = untyped.unwrap_err().to_string();
    assert!(found.contains("the node `p` has no `type`"), "{found}");

    let sections = "request: {file: tasks.edges, attributes: {type: {constant: t}}}";
    let plan = with_file("tasks.edges", "p q\nq r\n", sections).unwrap();
    assert_eq!(plan.instance.request.requested().count(), 3);
}

#[test]
fn mistakes_in_the_keys_of_request_nodes_are_refused() {
    let nodes = [
        "required: true, optional: true",
        "optional: yes",
        "only: []",
        "only: [A, BB]",
        "onyl: [A]",
        "x: {uniform: [0, 9]}",
        "hours: -1",
        "demand: {hours: [1, 2]}",
        "demand: {hours: {A: -1, C: 2}}",
        "demand: {gpu: {A: 1.5}}",
        "demand: {hours: 8 / sped}",
        "demand: {hours: base}",
        "demand: {hours: 2 * demand.gpu}",
    ];
    let nodes = nodes.map(|keys| format!("request: {{nodes: {{p: {{type: t, {keys}}}}}}}"));
    let overlays = [
        "demand: {constant: 1}",
        "required: {constant: 1}",
        "hours: {constant: many}",
        "type: {constant: v}",
        "x: {by_node: {A: 1}}",
        "x: {attribute: y}",
    ];
    let overlays = overlays
        .map(|keys| format!("request: {{nodes: {{p: {{type: t}}}}, attributes: {{{keys}}}}}"));
    let others = [
        "request: {together: true}",
        "request: {nodes: {p: {type: t}}, file: tasks.json}",
        "credits: demand.huors",
        "credits: distance(x, y)",
    ];
    let mut report = String::new();
    for sections in nodes
        .into_iter()
        .chain(overlays)
        .chain(others.map(str::to_owned))
    {
        report += &format!("{sections}\n");
        for found in load(&robots(&sections)).expect_err(&sections).as_slice() {
            let hint = found.hint.as_deref().unwrap_or("no hint");
            report += &format!("    {}: {} ({hint})\n", found.field, found.message);
        }
    }
    insta::assert_snapshot!(report);
}

#[test]
fn what_is_probably_not_meant_gets_a_warning() {
    let cases = [
        ("", "credits: request.weight"),
        ("weight: heavy", "credits: request.weight"),
        ("colour: red", ""),
        ("scores: {A: 2.0e-7, B: 1}", ""),
        ("scores: {A: -3}", ""),
        ("scores: {A: 3}", "credits: -base"),
    ];
    let mut report = String::new();
    for (keys, credits) in cases {
        let plan = plan(&format!(
            "request: {{nodes: {{p: {{type: t, {keys}}}}}}}\n{credits}"
        ));
        assert!(!plan.warnings.is_empty(), "{keys}");
        report += &format!("{keys}; {credits}\n    {}\n", plan.warnings.join("\n    "));
    }
    insta::assert_snapshot!(report);
}

#[test]
fn scores_that_count_as_written_get_no_warning() {
    for (keys, credits) in [
        ("scores: {A: 2.0e-7, B: 0}", "credits: 1000 * base"),
        ("scores: {A: -3}, only: A", ""),
        ("scores: {A: -3, B: -4}", ""),
        ("scores: {A: 1}", ""),
    ] {
        let plan = plan(&format!(
            "request: {{nodes: {{p: {{type: t, {keys}}}}}}}\n{credits}"
        ));
        assert_eq!(plan.warnings, [""; 0], "{keys}");
    }
}

#[test]
fn the_tasks_of_jobs_refuse_the_keys_of_single_requests_with_the_reason() {
    for (keys, reason) in [
        ("optional: true", "all of its tasks or none"),
        ("required: true", "all of its tasks or none"),
        ("only: [A]", "by their attributes"),
        ("demand: {cpu: {A: 1}}", "the same on every node"),
        ("demand: {cpu: cpu / 2}", "the same on every node"),
    ] {
        let found = reported(&format!(
            "version: 1\nname: jobs\ncontainer: {{nodes: {{A: {{cpu: 1}}}}}}\nresources: {{cpu: \
             {{}}}}\nworkload: {{jobs: {{web: {{request: {{nodes: {{p: {{{keys}}}}}}}}}}}, until: \
             {{jobs: 1}}}}"
        ));
        assert!(found.contains(reason), "{found}");
    }
}
