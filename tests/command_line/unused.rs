//! Fields that have no effect get a warning.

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
    let warnings = |options: &str| summary(JOBS, options)["notices"].to_string();
    assert_eq!(warnings(""), "[]");
    let fast = "--set workload.jobs.web.where=[{\"gte\":{\"attribute\":\"speed\",\"value\":5,\"\
                enforce\":\"soft\"}}]";
    assert_eq!(warnings(&format!("{fast} --set credits=base")), "[]");
    let event = |what: &str| format!("--set events=[{{\"at\":\"1s\",{what}}}]");
    for (options, expected) in [
        (fast, "only counts in a formula with `base`"),
        (&format!("{fast} --set credits=speed"), "as part of `base`"),
        ("--set credits=least_allocated", "`cpu` and `memory`"),
        ("--set workload.jobs.web.weight=9", "regardless of `weight`"),
        ("--strategy contract_net", "no message can travel"),
        (
            "--set workload.jobs.web.where.speed=fast",
            "compares `speed` with strings",
        ),
        (
            "--set container.nodes.A.speed=2GHz",
            "while other nodes have numbers",
        ),
        (
            &event(r#""crash":{"zone":["a","bb"]}"#),
            "no container node has `bb` as its `zone`",
        ),
        (
            &event(r#""attributes":{"node":"A","values":{"core":0}}"#),
            "did you mean `cores`?",
        ),
        (
            r#"--set network.latency=5ms --set network={"loss":0}"#,
            "removes `network.latency`",
        ),
    ] {
        assert!(
            warnings(options).contains(expected),
            "{options}: {}",
            warnings(options)
        );
    }
}

#[test]
fn a_study_is_not_read_as_a_scenario() {
    let study = "version: 1\nscenario: it.yaml\nvary: {credits: [spread, random]}";
    let place = Place::with(&[("it.yaml", JOBS), ("study.yaml", study)]);
    let error = place.run("run study.yaml").error;
    assert!(
        error.contains("huddle sweep") && !error.contains("container"),
        "{error}"
    );
}

#[test]
fn the_mapping_of_a_job_must_name_types_that_nodes_have() {
    let job = "{request: {nodes: {x: {type: t, demand: {cores: 1}}}}, mapping: {t: [edge, clud]}}";
    let text = JOBS
        .replace("zone: a", "type: edge")
        .replace("zone: b", "type: cloud");
    let text = text.replacen("{demand: {cores: 1}}", job, 1);
    let error = Place::with(&[("it.yaml", &text)]).run("run it.yaml").error;
    assert!(
        error.contains("unknown container type `clud`") && error.contains("`cloud`"),
        "{error}"
    );
    summary(
        &format!("{text}events: [{{at: 1s, attributes: {{node: B, values: {{type: clud}}}}}}]"),
        "",
    );
}

#[test]
fn nested_fields_of_a_study_get_one_error_with_their_path() {
    let study = "version: 1\nscenario: it.yaml\nvary: {network: {latency: [1ms, 2ms]}}";
    let error = Place::with(&[("it.yaml", JOBS), ("study.yaml", study)])
        .run("sweep study.yaml")
        .error;
    assert!(
        error.matches("error:").count() == 1 && error.contains("`network.latency`"),
        "{error}"
    );
}

#[test]
fn an_event_that_ends_no_outage_is_refused() {
    let errors = |events: &str| {
        let text = JOBS.replace("zone: b}}", "zone: b}}, edges: [[A, B]]")
            + &format!("events: [{events}]");
        let ended = Place::with(&[("it.yaml", &text)]).run("run --no-charts it.yaml");
        ended.error
    };
    for (outage, other, end) in [
        ("crash: A", "crash: B", "restart: A"),
        ("link_down: [B, A]", "partition: A", "link_up: [A, B]"),
        ("partition: A", "link_down: [A, B]", "heal: true"),
    ] {
        let is_idle = |first: &str| {
            errors(&format!("{{at: 2s, {end}}}, {{{first}}}")).contains("has no effect")
        };
        assert!(
            is_idle(&format!("at: 1s, {other}")) && is_idle(&format!("at: 3s, {outage}")),
            "{end}"
        );
        assert!(!is_idle(&format!("at: 1s, {outage}")), "{end}");
    }
    assert!(
        !errors("{at: 2s, restart: A}, {rate: 1, until: 1s, crash: any}").contains("has no effect")
    );
}

#[test]
fn a_setting_that_the_strategy_does_not_read_is_named() {
    let warnings = |text, options: &str| summary(text, options)["notices"].to_string();
    for (text, options, expected) in [
        (
            JOBS,
            "--set network.latency=1s",
            "`central` without `at` does not use `network`",
        ),
        (
            JOBS,
            "--set workload.guards.over=zone",
            "does not use `workload.guards`",
        ),
        (
            REQUEST,
            "--strategy classic_sync --set bidding.gossip_interval=1s",
            "`bidding.gossip_interval`",
        ),
        (
            REQUEST,
            "--strategy contract_net --set bidding.auction.dutch.duration=1s",
            "`bidding.auction`",
        ),
    ] {
        assert!(
            warnings(text, options).contains(expected),
            "{options}: {}",
            warnings(text, options)
        );
    }
    assert_eq!(warnings(REQUEST, "--set bidding.gossip_interval=1s"), "[]");
}

#[test]
fn a_setting_for_another_kind_of_work_is_refused() {
    let net = "--set bidding.strategy.contract_net";
    for (text, options, expected) in [
        (
            JOBS,
            &*format!("{net}.decision_budget=9"),
            "`decision_budget` for jobs",
        ),
        (REQUEST, &format!("{net}.reach=1"), "`reach` for a request"),
        (JOBS, "--threads-per-run 2", "one thread simulates jobs"),
    ] {
        let ended = Place::with(&[("it.yaml", text)]).run(&format!("run it.yaml {options}"));
        assert!(
            ended.code == Some(2) && ended.error.contains(expected),
            "{ended:?}"
        );
    }
    // Defaults ask for nothing that does not happen.
    summary(JOBS, "--threads-per-run 1 --set bidding.payment=none");
}

const REQUEST: &str = "{version: 1, name: it, container: {nodes: {A: {type: a, zone: east, cpu: \
                       8}, B: {type: a, cpu: 9}}, edges: [[A, B]]},
    request: {nodes: {web: {type: t}}}, mapping: {t: a}, conditions: [eq: {node: web, attribute: \
                       zone, value: east, enforce: soft, weight: 50}]}";

#[test]
fn a_wish_that_a_formula_leaves_out_is_named_and_adds_nothing() {
    let [with, without] =
        ["base", "0-cpu"].map(|it| summary(REQUEST, &format!("--set credits={it}")).to_string());
    assert!(
        with.contains("it adds 50") && !with.contains("as part of `base`"),
        "{with}"
    );
    assert!(
        !without.contains("it adds 50") && without.contains("as part of `base`"),
        "{without}"
    );
}

#[test]
fn a_priority_that_cannot_preempt_is_named() {
    let db = "--set workload.jobs.db";
    let found = summary(
        JOBS,
        &format!("{db}.replicas=2 {db}.together=true {db}.priority=9"),
    );
    assert!(
        found["notices"]
            .to_string()
            .contains("`db` has several tasks"),
        "{found}"
    );
}

#[test]
fn weights_that_the_order_of_a_framework_overrides_are_named() {
    let text = "{version: 1, name: it, container: {nodes: {A: {cpu: 4}}}, resources: {cpu: {}}, \
                frameworks: {f: {host: {cpu: 1},
        workload: {jobs: {small: {weight: 9, demand: {cpu: 1}}, big: {demand: {cpu: 4}}}, order: \
                listed, lifetime: 2s}}}}";
    assert!(
        summary(text, "")["notices"]
            .to_string()
            .contains("frameworks.f.workload.order: all kinds")
    );
}
