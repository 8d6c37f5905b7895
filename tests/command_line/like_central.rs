//! Where all nodes are in reach and nothing fails, nodes that bid place jobs about as well as a
//! scheduler.

use serde_json::Value as Json;

use crate::place::summary;

/// The summary of a workload under `contract_net`, on three zones with so many nodes of eight cores
/// each.
fn by_bidding(nodes: u32, workload: &str, options: &str) -> Json {
    let pools = ["a", "b", "c"]
        .map(|zone| format!("{zone}: {{count: {nodes}, zone: {zone}, cpu: 8}}"))
        .join(", ");
    let text = format!(
        "{{version: 1, name: it, container: {{pools: {{{pools}}}, generate: {{topology: \
         random_regular, degree: 4}}}}, resources: {{cpu: {{}}}},
        bidding: {{strategy: {{contract_net: {{reach: all}}}}}}, workload: {{{workload}}}}}"
    );
    summary(&text, options)
}

#[test]
fn a_job_is_not_preempted_while_less_important_ones_of_a_sampled_kind_could_go() {
    let text = "{version: 1, name: it, container: {nodes: {a: {cpu: 8}, b: {cpu: 0}}, edges: [[a, \
                b]]}, resources: {cpu: {}},
        network: {latency: 10us}, workload: {arrivals: {interval: 1s}, until: {jobs: 8}, jobs: \
                {batch: {weight: 4, demand: {cpu: 1}},
        db: {demand: {cpu: 2}, priority: 5}, urgent: {demand: {cpu: 2}, priority: 10}}}}";
    for seed in 0..10 {
        let preempted = |strategy| {
            summary(text, &format!("--seed {seed} --strategy {strategy}"))["disturbed"]["preempted"]
                .clone()
        };
        assert_eq!(
            preempted("contract_net"),
            preempted("central"),
            "seed {seed}"
        );
    }
}

#[test]
fn jobs_that_spread_over_zones_preempt_nobody_while_nodes_are_empty() {
    let full = Vec::from_iter((0..10).map(|node| format!("c-{node}"))).join(", ");
    let urgent = (0..8).map(|kind| {
        format!(
            "s{kind}: {{demand: {{cpu: 8}}, priority: 10, where: [spread: {{attribute: zone, \
             skew: 1}}]}}"
        )
    });
    let urgent = Vec::from_iter(urgent).join(", ");
    let jobs = format!(
        "order: listed, jobs: {{batch: {{replicas: 10, demand: {{cpu: 8}}, running: [{full}]}}, \
         {urgent}}}"
    );
    let summary = by_bidding(10, &jobs, "");
    assert_eq!(summary["jobs"]["running"], 18);
    assert_eq!(summary["disturbed"]["preempted"].as_u64().unwrap_or(0), 0);
}

#[test]
fn a_burst_of_jobs_with_a_wish_is_not_refused_beside_free_nodes() {
    let jobs = "jobs: {web: {demand: {cpu: 4}, where: [eq: {attribute: zone, value: a, enforce: \
                soft}]}},
        arrivals: {interval: 1us}, until: {jobs: 240}";
    assert_eq!(
        by_bidding(50, jobs, "--set credits=least_allocated")["jobs"]["refused"],
        0
    );
}

#[test]
fn a_long_queue_does_not_keep_a_new_job_of_its_group_from_its_turn() {
    let jobs = "when_full: wait, order: listed, arrivals: {interval: 200s}, jobs: {
        batch: {replicas: 100, demand: {cpu: 7}, lifetime: 1h, where: [diff: {jobs: [db]}]},
        web: {demand: {cpu: 1}, where: [diff: {jobs: [db]}]}, db: {demand: {cpu: 9}}}";
    let summary = by_bidding(
        2,
        jobs,
        "--set network.latency=100ms --set run.until.time=205s",
    );
    assert_eq!(summary["jobs"]["running"], 7);
}

#[test]
fn a_job_starts_beside_a_short_one_that_it_waits_for() {
    let jobs = "when_full: wait, order: listed, arrivals: {interval: 40s}, jobs: {other: {demand: \
                {cpu: 1}, lifetime: 1h},
        cache: {demand: {cpu: 1}, lifetime: 5s, where: [same: {jobs: [web]}]}, web: {demand: {cpu: \
                1}, lifetime: 1s}}";
    assert_eq!(by_bidding(2, jobs, "")["jobs"]["finished"], 3);
}

#[test]
fn jobs_that_arrive_together_do_not_all_sleep_at_the_same_time() {
    // If all tried every 20 s, twelve would start each time, and the last ones would wait for six
    // minutes.
    let jobs = "when_full: wait, lifetime: 2s, jobs: {short: {demand: {cpu: 4}}}, arrivals: \
                {interval: 1us}, until: {jobs: 240}";
    let waited = by_bidding(2, jobs, "")["time_to_place_ms"]["p99"]
        .as_f64()
        .unwrap();
    assert!(waited < 120_000.0, "{waited} ms");
}

#[test]
fn a_short_job_that_is_woken_by_its_partner_starts_once() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 12, cpu: 4}}, generate: \
                {topology: ring}}, resources: {cpu: {}},
        network: {latency: 50ms}, bidding: {strategy: {contract_net: {reach: all}}},
        workload: {when_full: wait, arrivals: {rate: 0.4}, until: {jobs: 1000}, jobs: {web: \
                {demand: {cpu: 2}, lifetime: 3s},
        probe: {demand: {cpu: 1}, lifetime: 20ms, where: [same: {jobs: [web]}]}}}}";
    let summary = summary(text, "--seed 1");
    assert_eq!(summary["awards"]["made"], summary["jobs"]["finished"]);
}

#[test]
fn a_job_that_has_lost_its_node_has_its_turn_before_new_ones() {
    let jobs = "order: listed, arrivals: {interval: 1s}, jobs: {db: {replicas: 3, running: [a-0, \
                b-0, c-0], demand: {cpu: 2}, where: [diff: {}]},
        task: {replicas: 100, demand: {cpu: 0.1}, where: [diff: {jobs: [db]}]}}";
    let summary = by_bidding(
        4,
        jobs,
        r#"--set network.latency=15ms --set events=[{"at":"5s","drain":"a-0"}]"#,
    );
    assert!(
        summary["disturbed"]["median_outage_ms"].as_f64().unwrap() < 4_000.0,
        "{}",
        summary["disturbed"]
    );
}

#[test]
fn a_zone_that_is_down_counts_for_no_spread_although_a_node_there_could_not_run_the_job() {
    let text = "{version: 1, name: it, resources: {cpu: {}}, bidding: {strategy: contract_net},
        container: {nodes: {b: {zone: b, cpu: 8, any: 1}, c: {zone: c, cpu: 8, any: 1}, a: {zone: \
                a, cpu: 8, any: 1}, gpu: {zone: a, any: 1, taint: 1}},
        edges: [[a, b], [b, c], [a, c], [gpu, a], [gpu, b]]}, workload: {order: listed, when_full: \
                wait, jobs: {web: {replicas: 6,
        running: [a, a, b, b, c, c], demand: {cpu: 1}, where: [not_exists: {attribute: taint}, \
                spread: {attribute: zone, skew: 1, over: any}]}}}}";
    for (crash, waiting) in [(r#"{"zone":"a"}"#, 0), (r#""a""#, 2)] {
        for strategy in ["central", "contract_net"] {
            let options =
                format!(r#"--strategy {strategy} --set events=[{{"at":"5s","crash":{crash}}}]"#);
            assert_eq!(
                summary(text, &options)["jobs"]["waiting"],
                waiting,
                "{options}"
            );
        }
    }
}
