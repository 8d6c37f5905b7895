//! Auctions that close while answers are missing, on lines whose capacity is at the far end.

use huddle_sim::plan::SECOND;
use huddle_sim::workload::outcome::JobState;
use itertools::Itertools;

use crate::outages::run;
use crate::support::{Dice, cases};

/// Nodes with these CPUs, in a line that begins at `n0`.
pub fn line(cpus: &[usize]) -> String {
    let nodes = cpus.iter().enumerate();
    let nodes = nodes.map(|(node, cpu)| format!("n{node}: {{cpu: {cpu}}}"));
    let edges = (1..cpus.len()).map(|node| format!("[n{}, n{node}]", node - 1));
    format!(
        "container: {{nodes: {{{}}}, edges: [{}]}}\nresources: {{cpu: {{}}}}\n",
        nodes.format(", "),
        edges.format(", ")
    )
}

#[test]
fn no_job_is_left_waiting_or_lacks_capacity_beside_an_idle_node() {
    for seed in 0..cases("HUDDLE_SCHEDULES", 200) {
        let dice = &mut Dice { seed, thrown: 0 };
        // The entry may have room for a part of a job with two tasks.
        let mut cpus = vec![0; 3 + dice.below(4)];
        cpus[0] = dice.below(2);
        *cpus.last_mut().expect("there are nodes") = 100;
        let tasks = dice.pick(&[
            "demand: {cpu: 2}",
            "request: {nodes: {a: {demand: {cpu: 1}}, b: {demand: {cpu: 1}}}}",
        ]);
        let when_full = dice.pick(&["wait", "refuse"]);
        let text = format!(
            "{}workload:
  jobs: {{job: {{{tasks}, entry: n0}}}}
  arrivals: {{interval: 1s}}
  lifetime: 500ms
  until: {{jobs: 10}}
  when_full: {when_full}
network: {{latency: 10ms, loss: 0.3, transport: raw}}
bidding: {{strategy: {{contract_net: {{reach: all, deadline: {}, attempts: {}}}}}}}
",
            line(&cpus),
            dice.pick(&["200ms", "1s"]),
            dice.pick(&[1, 8]),
        );
        for record in run(&text, seed).1.jobs {
            let is_unanswered = when_full == "refuse" && record.state == JobState::NoAnswer;
            assert!(
                record.state == JobState::Finished || is_unanswered,
                "seed {seed}: {record:?}\n{text}"
            );
        }
    }
}

#[test]
fn the_empty_answer_of_a_relay_is_no_lack_of_capacity_and_runs_still_end() {
    let fate = |cpu: usize, deadline: &str, when_full: &str, events: &str| {
        let text = format!(
            "{}workload: {{jobs: {{job: {{demand: {{cpu: 1}}, entry: n0}}}}, until: {{jobs: 1}}, when_full: {when_full}}}
network: {{latency: 10ms, transport: raw}}
events: [{events}]
bidding: {{strategy: {{contract_net: {{reach: all, deadline: {deadline}, attempts: 3}}}}}}
",
            line(&[0, 0, 0, cpu])
        );
        let (summary, outcome) = run(&text, 0);
        assert_eq!(summary.verdict, "completed", "{text}");
        outcome.jobs[0].state
    };
    let crash = "{at: 1ms, crash: n3}";
    assert_eq!(fate(1, "50ms", "refuse", ""), JobState::NoAnswer);
    assert_eq!(fate(0, "70ms", "refuse", ""), JobState::NoCapacity);
    assert_eq!(fate(1, "50ms", "wait", ""), JobState::Waiting);
    assert_eq!(fate(1, "70ms", "wait", crash), JobState::Waiting);
}

#[test]
fn a_job_stays_too_expensive_if_its_last_auction_has_no_bid() {
    let text = format!(
        "{}workload: {{jobs: {{job: {{demand: {{cpu: 1}}, entry: n0, worth: 1}}}}, until: {{jobs: 3}}, when_full: wait}}
credits: -2
network: {{latency: 10ms, loss: 0.3, transport: raw}}
bidding: {{strategy: {{contract_net: {{reach: all, deadline: 50ms}}}}, payment: first_price}}
",
        line(&[0, 0, 9, 0])
    );
    let jobs = (0..3)
        .flat_map(|seed| run(&text, seed).1.jobs)
        .collect_vec();
    assert!(jobs.iter().any(|it| it.bids_received == Some(0)));
    assert!(jobs.iter().all(|it| it.is_priced_out()));
}

#[test]
fn a_job_gets_a_last_try_before_its_patience_ends() {
    for strategy in ["contract_net", "{contract_net: {deadline: 100ms}}"] {
        for seconds in [2, 5, 9, 30, 100] {
            let text = format!(
                "{}workload:
  jobs: {{job: {{demand: {{cpu: 1}}, entry: n0}}}}
  arrivals: {{interval: 1s}}
  lifetime: {seconds}s
  patience: {seconds}s
  until: {{jobs: 2}}
  when_full: wait
network: {{latency: 10ms}}
bidding: {{strategy: {strategy}}}
",
                line(&[0, 0, 1])
            );
            // The node is free for the last second of the patience of the second job.
            let started = run(&text, 0).1.jobs[1].started;
            assert!(started > Some(seconds * SECOND), "{text}");
        }
    }
}

#[test]
fn late_bids_never_break_a_hard_spread() {
    let mut started = 0;
    for seed in 0..cases("HUDDLE_SCHEDULES", 300) {
        let dice = &mut Dice { seed, thrown: 0 };
        let count = 2 + dice.below(4);
        let zones = 2 + dice.below(count - 1);
        let nodes = (0..count).map(|node| format!("n{node}: {{cpu: 99, zone: z{}}}", node % zones));
        let edges = (1..count).map(|node| format!("[n0, n{node}]"));
        let skew = 1 + dice.below(2);
        let text = format!(
            "container: {{nodes: {{{}}}, edges: [{}]}}
resources: {{cpu: {{}}}}
credits: -1
workload:
  jobs: {{job: {{demand: {{cpu: 1}}, entry: n0, where: [{{spread: {{attribute: zone, skew: {skew}}}}}]}}}}
  arrivals: {{interval: 20s}}
  until: {{jobs: 8}}
network: {{latency: {{uniform: [5ms, 40ms]}}, loss: {}}}
bidding: {{strategy: {{contract_net: {{reach: all, deadline: 50ms}}}}, payment: {}}}
",
            nodes.format(", "),
            edges.format(", "),
            dice.pick(&[0.0, 0.3]),
            dice.pick(&["none", "vcg"]),
        );
        let mut counts = vec![0; zones];
        for record in run(&text, seed).1.jobs {
            let Some(place) = record.places.first() else {
                assert_eq!(record.state, JobState::NoAnswer, "seed {seed}\n{text}");
                continue;
            };
            counts[place.node.index() % zones] += 1;
            let (least, most) = counts
                .iter()
                .minmax()
                .into_option()
                .expect("there are zones");
            assert!(most - least <= skew, "seed {seed}: {counts:?}\n{text}");
            started += 1;
        }
    }
    assert!(started > 0);
}

#[test]
fn a_deadline_that_no_bid_meets_gets_a_warning_also_if_jobs_wait() {
    for when_full in ["refuse", "wait"] {
        let text = format!(
            "{}workload: {{jobs: {{job: {{demand: {{cpu: 1}}, entry: n0}}}}, until: {{jobs: 1}}, when_full: {when_full}}}
network: {{latency: 30ms}}
bidding: {{strategy: {{contract_net: {{deadline: 50ms}}}}}}
",
            line(&[0, 1])
        );
        let warnings = run(&text, 0).0.warnings;
        assert!(
            warnings.iter().any(|it| it.contains("round trip")),
            "{text}"
        );
    }
}
