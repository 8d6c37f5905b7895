//! Jobs under `contract_net` on networks that are slow, lose messages, or deliver them twice.

use serde_json::Value;

use crate::place::{Place, summary};

/// A row of nodes, of which only the two ends have room. `rest` has the workload and the network.
fn row(between: u32, rest: &str) -> String {
    format!(
        "version: 1
name: it
container:
  pools: {{a: {{count: 1, cpu: 1, end: a}}, way: {{count: {between}, cpu: 0}}, b: {{count: 1, cpu: 1, end: b}}}}
  generate: {{topology: path}}
resources: {{cpu: {{}}}}
bidding: {{strategy: {{contract_net: {{reach: all}}}}}}
{rest}"
    )
}

fn number(summary: &Value, pointer: &str) -> f64 {
    summary.pointer(pointer).and_then(Value::as_f64).unwrap_or_else(|| panic!("no {pointer} in {summary}"))
}

#[test]
fn a_bad_link_elsewhere_does_not_delay_the_job_of_a_node_that_crashes() {
    let text = "version: 1
name: it
container:
  nodes: {a: {cpu: 4}, b: {cpu: 4}, c: {cpu: 4}, d: {cpu: 4}, e: {cpu: 4}}
  edges: [[a, b], [b, c], [a, c], [c, d], [b, d], [d, e], [c, e]]
resources: {cpu: {}}
workload: {order: listed, jobs: {web: {demand: {cpu: 1}, running: [a]}}}
bidding: {strategy: {contract_net: {reach: all}}}
network: {latency: 15ms, links: [{from: e, to: d, loss: 0.9}]}
events: [{at: 20s, crash: a}]";
    // The guide promises six leases.
    assert!(number(&summary(text, ""), "/disturbed/longest_outage_ms") < 60_000.0);
}

#[test]
fn duplicates_do_not_multiply_with_every_hop() {
    let text =
        row(20, "workload: {jobs: {j: {demand: {cpu: 0.1}}}, arrivals: {interval: 10s}, until: {jobs: 10}}");
    let [without, with] =
        [0.0, 0.3].map(|share| summary(&text, &format!("--set network.duplication={share}")));
    assert!(number(&with, "/messages") < 3.0 * number(&without, "/messages"), "{with}");
}

#[test]
fn a_loss_that_never_happens_lets_no_job_wait_longer() {
    let rest = "workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 10s}}, arrivals: {interval: 1s}, until: {jobs: 8}, when_full: wait}
network: {latency: 1s}";
    let [without, with] =
        ["0", "0.000001"].map(|loss| summary(&row(1, rest), &format!("--set network.loss={loss}")));
    assert!(number(&with, "/ended_at_ms") < 2.0 * number(&without, "/ended_at_ms"), "{with}");
}

#[test]
fn a_job_gets_the_room_that_a_gang_gives_back_after_more_than_a_lease() {
    let rest = "workload:
  order: listed
  when_full: wait
  arrivals: {interval: {uniform: [1ms, 40s]}}
  jobs:
    gang: {demand: {cpu: 1}, replicas: 2, together: true}
    one: {demand: {cpu: 1}, where: {end: b}}
    two: {demand: {cpu: 1}, where: {end: a}}
network: {latency: 1s}
run: {repeat: 100}
expect: {allocated: {cpu: {at_least: 1}}}";
    // Whoever comes first, both nodes end up full.
    let ended = Place::with(&[("it.yaml", &row(9, rest))]).run("test it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_late_copy_of_a_refused_award_does_not_start_a_job_twice() {
    let text = "version: 1
name: it
container: {pools: {a: {count: 10, cpu: 1}}, generate: {topology: ring}}
resources: {cpu: {}}
workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 600s, at_most_once: true}}, arrivals: {interval: 5s}, until: {jobs: 150}, when_full: wait}
bidding: {strategy: {contract_net: {reach: all}}}
network: {latency: 10ms, processing: 1s, loss: 0.1}";
    // A broken property would fail the run.
    assert!(summary(text, "--seed 1")["notices"].to_string().contains("A lease lasts"));
}
