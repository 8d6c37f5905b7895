//! What topologies from other tools need: named keys, positions, scaled latencies and unlimited
//! resources.

use huddle_problem::model::{ContainerId, RequestId, UNLIMITED, WHOLE};

use super::*;

const FOG: &str = r#"{"entity": [{"id": 1, "RAM": 8}, {"id": 2, "RAM": 9999999999999999}],
  "link": [{"s": 1, "d": 2, "km": 300}]}"#;

/// A scenario on [`FOG`], with further attributes and sections.
fn on_fog(attributes: &str, sections: &str) -> Result<Plan, String> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("fog.json");
    std::fs::write(&file, FOG).unwrap();
    let text = with(&format!(
        "container: {{file: {file:?}, keys: {{nodes: entity, edges: link, source: s, target: d}}, \
         attributes: {{type: {{cycle: [a, b]}}, {attributes}}}}}\n{sections}"
    ));
    load(&text).map_err(|errors| errors.to_string())
}

#[test]
fn a_latency_is_a_multiple_of_an_edge_attribute() {
    let latency = |unit: &str| {
        let network = format!("network: {{latency: {{attribute: km, unit: {unit}}}}}");
        on_fog("", &network).map(|plan| plan.network.max_latency(0).unwrap())
    };
    assert_eq!(latency("5us"), Ok(1_500_000));
    assert_eq!(latency("ms"), Ok(300_000_000));
    // The unit is not rounded to whole nanoseconds.
    assert_eq!(latency("0.5ns"), Ok(150));
    for unit in ["0s", "-1ms", "5", "5km", "km"] {
        assert!(
            latency(unit).unwrap_err().contains("network.latency.unit"),
            "{unit}"
        );
    }
}

#[test]
fn a_huge_amount_is_one_error_whose_hint_makes_the_resource_unlimited() {
    let resources = "resources: {RAM: {}}";
    let error = on_fog("", resources).unwrap_err();
    assert_eq!(error.lines().count(), 1, "{error}");
    let (_, hint) = error.split_once("`attributes: {").expect("a hint");
    let (attributes, _) = hint.split_once("}` under").expect("a hint");
    let instance = on_fog(attributes, resources).unwrap().instance;
    let amounts = [0, 1].map(|node| instance.capacity(ContainerId(node)).amount(0));
    assert_eq!(amounts, [8 * WHOLE, UNLIMITED]);

    let inline = "container: {nodes: {A: {type: a, RAM: 1e15}, B: {type: b}}}";
    let error = reported(&with(&format!("{inline}\n{resources}")));
    assert!(
        error.contains("for no limit, write `unlimited`") && !error.contains('\n'),
        "{error}"
    );
}

#[test]
fn a_capacity_can_be_unlimited_but_a_resource_in_units_cannot() {
    let container = "container: {nodes: {A: {type: a, n: unlimited}, B: {type: b, n: 1}}}";
    let plan = load(&with(&format!("{container}\ncapacity: {{attribute: n}}"))).unwrap();
    let slots = [0, 1].map(|node| plan.instance.slots(ContainerId(node)));
    assert_eq!(slots, [None, Some(1)]);
    let error = reported(&with(&format!(
        "{container}\nresources: {{n: {{units: true}}}}"
    )));
    assert!(error.contains("number of units"), "{error}");
}

#[test]
fn an_inline_pos_becomes_x_and_y() {
    let scenario = |pos: &str| {
        with(&format!(
            "container: {{nodes: {{A: {{type: a, pos: {pos}}}, B: {{type: b}}}}}}"
        ))
    };
    let instance = load(&scenario("[3, 4.5]")).unwrap().instance;
    let found = ["x", "y"].map(|name| instance.container.attribute(ContainerId(0), name).cloned());
    assert_eq!(found, [Some(3.into()), Some(4.5.into())]);
    for invalid in ["[3]", "[1, 2, 3, 4]", "[3, east]", "[3, 4], x: 1"] {
        assert!(reported(&scenario(invalid)).contains("A.pos"), "{invalid}");
    }
}

#[test]
fn keys_are_refused_for_other_formats() {
    let error = reported(&with("container: {file: graph.dot, keys: {id: label}}"));
    assert!(error.contains("`keys` applies only to"), "{error}");
}

#[test]
fn a_type_that_is_mapped_to_nothing_is_requested_until_an_event_removes_it() {
    let plan = load(&with(
        "mapping: {t: a, u: []}\nevents: [{at: 1s, request: {nodes: {x: {type: t}}}}]",
    ))
    .unwrap();
    let initial: Vec<RequestId> = plan.instance.request.requested().collect();
    assert_eq!(initial.len(), 2);
    let change = plan.faults.requests().next().unwrap();
    assert_eq!(change.request.requested().count(), 1);
}

#[test]
fn a_range_links_the_nodes_within_it_that_have_no_edge_yet() {
    let scenario = |c: &str| {
        with(&format!(
            "container: {{nodes: {{A: {{type: a, x: 0, y: 0}}, B: {{type: b, x: 3, y: 4}}, \
             C: {{type: b, {c}}}}}, edges: [[B, A]], range: 5}}"
        ))
    };
    let instance = load(&scenario("x: 3, y: 9")).unwrap().instance;
    let edges = instance.container.edges().iter();
    let ends: Vec<_> = edges.map(|edge| (edge.from.0, edge.to.0)).collect();
    assert_eq!(ends, [(1, 0), (1, 2)]);

    let error = reported(&scenario("x: 3"));
    assert!(error.contains("container.range"), "{error}");
    assert!(error.contains("`C` has none"), "{error}");
}
