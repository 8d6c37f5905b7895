//! Fields that have no effect get a notice.

use crate::place::{Place, summary};

const JOBS: &str = "\
version: 1
name: it
container: {nodes: {A: {cores: 2, speed: 1, zone: a}, B: {cores: 2, speed: 9, zone: b}}}
resources: {cores: {}}
workload: {jobs: {web: {demand: {cores: 1}}, db: {demand: {cores: 1}}}, order: listed}
";

#[test]
fn a_field_without_effect_is_named() {
    let notices = |options: &str| summary(JOBS, options)["notices"].to_string();
    assert_eq!(notices(""), "[]");
    let fast = "--set workload.jobs.web.where=[{\"gte\":{\"attribute\":\"speed\",\"value\":5,\"enforce\":\"soft\"}}]";
    assert_eq!(notices(&format!("{fast} --set credits=base")), "[]");
    let event = |what: &str| format!("--set events=[{{\"at\":\"1s\",{what}}}]");
    for (options, expected) in [
        (fast, "only counts in a formula with `base`"),
        (&format!("{fast} --set credits=speed"), "as part of `base`"),
        ("--set credits=least_allocated", "`cpu` and `memory`"),
        ("--set workload.jobs.web.weight=9", "whatever its `weight`"),
        ("--strategy contract_net", "no message can travel"),
        ("--set workload.jobs.web.where.speed=fast", "compares `speed` with strings"),
        ("--set container.nodes.A.speed=2GHz", "while other nodes have numbers"),
        (&event(r#""crash":{"zone":["a","bb"]}"#), "no container node has `bb` as its `zone`"),
        (&event(r#""attributes":{"node":"A","values":{"core":0}}"#), "did you mean `cores`?"),
        (r#"--set network.latency=5ms --set network={"loss":0}"#, "removes `network.latency`"),
    ] {
        assert!(notices(options).contains(expected), "{options}: {}", notices(options));
    }
}

#[test]
fn a_study_is_not_read_as_a_scenario() {
    let study = "version: 1\nscenario: it.yaml\nvary: {credits: [spread, random]}";
    let place = Place::with(&[("it.yaml", JOBS), ("study.yaml", study)]);
    let error = place.run("run study.yaml").error;
    assert!(error.contains("huddle sweep") && !error.contains("container"), "{error}");
}

#[test]
fn the_mapping_of_a_job_must_name_types_that_nodes_have() {
    let job = "{request: {nodes: {x: {type: t, demand: {cores: 1}}}}, mapping: {t: [edge, clud]}}";
    let text = JOBS.replace("zone: a", "type: edge").replace("zone: b", "type: cloud");
    let text = text.replacen("{demand: {cores: 1}}", job, 1);
    let error = Place::with(&[("it.yaml", &text)]).run("run it.yaml").error;
    assert!(error.contains("unknown container type `clud`") && error.contains("`cloud`"), "{error}");
    summary(&format!("{text}events: [{{at: 1s, attributes: {{node: B, values: {{type: clud}}}}}}]"), "");
}

#[test]
fn nested_fields_of_a_study_get_one_error_with_their_path() {
    let study = "version: 1\nscenario: it.yaml\nvary: {network: {latency: [1ms, 2ms]}}";
    let error = Place::with(&[("it.yaml", JOBS), ("study.yaml", study)]).run("sweep study.yaml").error;
    assert!(error.matches("error:").count() == 1 && error.contains("`network.latency`"), "{error}");
}

#[test]
fn an_event_that_ends_no_outage_is_named() {
    let notices = |events: &str| {
        let text = JOBS.replace("zone: b}}", "zone: b}}, edges: [[A, B]]") + &format!("events: [{events}]");
        summary(&text, "")["notices"].to_string()
    };
    for (outage, other, end) in [
        ("crash: A", "crash: B", "restart: A"),
        ("link_down: [B, A]", "partition: A", "link_up: [A, B]"),
        ("partition: A", "link_down: [A, B]", "heal: true"),
    ] {
        let is_idle =
            |first: &str| notices(&format!("{{at: 2s, {end}}}, {{{first}}}")).contains("has no effect");
        assert!(is_idle(&format!("at: 1s, {other}")) && is_idle(&format!("at: 3s, {outage}")), "{end}");
        assert!(!is_idle(&format!("at: 1s, {outage}")), "{end}");
    }
    assert!(!notices("{at: 2s, restart: A}, {rate: 1, until: 1s, crash: any}").contains("has no effect"));
}
