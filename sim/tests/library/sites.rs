//! Work that belongs to a site, under `contract_net`: a fault elsewhere does not stop it, a site that
//! is cut off looks after it, and it does not wait beside free capacity.

mod invariants;
mod random;

use huddle_sim::plan::SECOND;
use huddle_sim::workload::outcome::JobsOutcome;

use crate::outages::{TRIANGLE, run};
use crate::support::scaled;

fn seeds() -> std::ops::Range<u64> {
    0..scaled(20)
}

/// Two plants of three nodes, which a gateway joins.
const PLANTS: &str = "
container:
  nodes:
    gateway: {site: gateway, cpu: 4}
    east-0: {site: east, cpu: 4}
    east-1: {site: east, cpu: 4}
    east-2: {site: east, cpu: 4}
    west-0: {site: west, cpu: 4}
    west-1: {site: west, cpu: 4}
    west-2: {site: west, cpu: 4}
  edges:
    [[east-0, east-1], [east-1, east-2], [east-0, east-2], [east-0, gateway],
     [west-0, west-1], [west-1, west-2], [west-0, west-2], [west-0, gateway]]
resources: {cpu: {}}
bidding: {strategy: contract_net}
";

/// The positions of the nodes of the eastern plant.
const EAST: std::ops::Range<u32> = 1..4;

/// The node of each stay of a job, and the second in which that began.
fn stays(outcome: &JobsOutcome) -> Vec<(u32, u64)> {
    let all = outcome.reservations.iter();
    all.map(|it| (it.node.0, it.from / SECOND)).collect()
}

#[test]
fn a_job_that_may_run_at_most_once_goes_on_whatever_happens_to_other_sites() {
    for start in ["running: [east-1]", "entry: {site: west}"] {
        for fault in [
            "partition: {site: west}",
            "partition: {site: east}",
            "crash: {site: [west, gateway]}",
        ] {
            let text = format!(
                "{PLANTS}
workload:
  order: listed
  when_full: wait
  jobs: {{control: {{demand: {{cpu: 1}}, where: {{site: east}}, at_most_once: true, {start}}}}}
events: [{{at: 1min, {fault}, lasts: 10min}}]"
            );
            for seed in seeds() {
                let (summary, outcome) = run(&text, seed);
                let found = (summary.jobs().counts.running, stays(&outcome).len());
                assert_eq!(found, (1, 1), "seed {seed}: {start}, {fault}");
            }
        }
    }
}

#[test]
fn the_crash_of_a_zone_stops_only_the_replica_in_that_zone() {
    let text = "
container:
  generate: {topology: complete, nodes: 6}
  attributes: {cpu: {constant: 4}, zone: {cycle: [a, b, c]}}
resources: {cpu: {}}
workload:
  order: listed
  jobs:
    store:
      {replicas: 3, demand: {cpu: 1}, at_most_once: true, where: [{spread: {attribute: zone, skew: 1}}]}
bidding: {strategy: contract_net}
events: [{at: 1min, crash: {zone: a}, lasts: 5min}]";
    for seed in seeds() {
        let (summary, outcome) = run(text, seed);
        assert_eq!(summary.jobs().counts.running, 3, "seed {seed}");
        let [stopped] = &outcome.interrupted[..] else {
            panic!("seed {seed}: {:?}", outcome.interrupted);
        };
        // The price: it is not started elsewhere while its whole zone is down.
        assert!(stopped.resumed() > Some(360 * SECOND), "seed {seed}");
    }
}

#[test]
fn a_job_that_has_moved_no_longer_depends_on_the_site_that_it_came_from() {
    let text = format!(
        "{PLANTS}
workload:
  order: listed
  jobs:
    control: {{demand: {{cpu: 1}}, where: {{site: [east, west]}}, at_most_once: true, running: [east-0]}}
events:
  - {{at: 20s, crash: east-2, lasts: 100s, memory: true}}
  - {{at: 30s, drain: {{site: east}}, lasts: 10s}}
  - {{at: 50s, crash: [east-0, east-1], lasts: 10s}}
  - {{at: 55s, partition: {{site: east}}, lasts: 5min}}"
    );
    // The node that has slept through the move finds two members that have forgotten it.
    for seed in seeds() {
        let (_, outcome) = run(&text, seed);
        let stays = stays(&outcome);
        let has_moved_once = matches!(stays[..], [_, (node, 30)] if !EAST.contains(&node));
        assert!(has_moved_once, "seed {seed}: {stays:?}");
        assert_eq!(outcome.reservations[1].to, None, "seed {seed}");
    }
}

#[test]
fn a_site_that_is_cut_off_replaces_its_own_jobs() {
    for at_most_once in [false, true] {
        for apart in ["", ", {diff: {}}"] {
            for fault in ["crash", "drain"] {
                let text = format!(
                    "{PLANTS}
workload:
  order: listed
  jobs:
    till:
      replicas: 2
      demand: {{cpu: 1}}
      where: [{{eq: {{attribute: site, value: east}}}}{apart}]
      at_most_once: {at_most_once}
      running: [east-0, east-1]
events: [{{at: 1min, partition: {{site: east}}, lasts: 10min}}, {{at: 2min, {fault}: east-1}}]"
                );
                for seed in seeds() {
                    let (_, outcome) = run(&text, seed);
                    let stays = stays(&outcome);
                    let is_replaced = matches!(stays[..], [_, _, (_, 120..=160)]);
                    assert!(is_replaced, "seed {seed}: {stays:?}\n{text}");
                }
            }
        }
    }
}

#[test]
fn a_site_that_is_cut_off_keeps_the_place_of_its_replica_from_those_of_other_sites() {
    for fault in ["crash", "drain"] {
        for second in [61, 70, 75, 85, 150] {
            let text = format!(
                "{PLANTS}
workload:
  order: listed
  jobs:
    store:
      {{replicas: 2, demand: {{cpu: 1}}, running: [gateway, east-1], where: [{{nshare: {{attribute: site}}}}]}}
events: [{{at: 1min, partition: {{site: east}}, lasts: 10min}}, {{at: {second}s, {fault}: east-1}}]"
            );
            for seed in 0..5 {
                let (_, outcome) = run(&text, seed);
                let mut own = outcome.reservations.iter().filter(|it| it.job == 1);
                let soon = second * SECOND..(second + 45) * SECOND;
                let is_replaced =
                    own.any(|it| EAST.contains(&it.node.0) && soon.contains(&it.from));
                assert!(is_replaced, "seed {seed}: {:?}\n{text}", stays(&outcome));
            }
        }
    }
}

#[test]
fn a_replica_whose_quorum_is_out_of_reach_does_not_keep_another_one_from_its_site() {
    for outage in ["crash", "partition"] {
        for apart in ["nshare: {attribute: site}", "diff: {}"] {
            let text = format!(
                "{PLANTS}
workload:
  order: listed
  jobs:
    store:
      replicas: 2
      demand: {{cpu: 1}}
      at_most_once: true
      running: [west-0, east-1]
      where: [{{{apart}}}]
events:
  - {{at: 10s, drain: [gateway, east-0]}}
  - {{at: 1min, {outage}: {{site: west}}}}
  - {{at: 150s, drain: east-1}}"
            );
            for seed in seeds() {
                let (_, outcome) = run(&text, seed);
                let stays = stays(&outcome);
                let is_replaced = matches!(stays[..], [_, _, (3, 150..=210)]);
                assert!(is_replaced, "seed {seed}: {stays:?}\n{text}");
            }
        }
    }
}

#[test]
fn a_job_avoids_a_node_whose_quorum_is_down() {
    let plants = PLANTS.replace("west, cpu: 4", "west, cpu: 8");
    let text = format!(
        "{plants}
credits: cpu
workload:
  order: listed
  jobs: {{control: {{demand: {{cpu: 1}}, at_most_once: true, running: [east-0]}}}}
events: [{{at: 10s, crash: [west-1, west-2]}}, {{at: 1min, drain: east-0}}]"
    );
    for seed in seeds() {
        let (_, outcome) = run(&text, seed);
        let stays = stays(&outcome);
        assert!(matches!(stays[..], [_, (0..4, 60..=70)]), "{stays:?}");
    }
}

/// A ring on which only `n0` and some other nodes can run a job that runs on `n0`.
fn ring(nodes: usize, others: &str, conditions: &str, event: &str) -> String {
    format!(
        "container:
  generate: {{topology: ring, nodes: {nodes}}}
  attributes: {{cpu: {{constant: 4}}, disk: {{by_node: {{n0: ssd, {others}}}}}}}
resources: {{cpu: {{}}}}
workload:
  order: listed
  jobs:
    store: {{demand: {{cpu: 1}}, running: [n0], where: [{{eq: {{attribute: disk, value: ssd}}}}{conditions}]}}
bidding: {{strategy: contract_net}}
events: [{{at: 1min, {event}}}]"
    )
}

#[test]
fn a_job_of_a_group_is_announced_from_where_it_ran_wherever_its_coordinator_is() {
    for (event, latest) in [("drain: n0", 63), ("crash: n0", 80)] {
        let others = "n2: ssd, n8: ssd, n15: ssd, n22: ssd";
        let text = ring(24, others, ", {diff: {}}", event);
        for seed in seeds() {
            let (_, outcome) = run(&text, seed);
            let stays = stays(&outcome);
            let is_near = matches!(stays[..], [_, (2 | 22, second)] if second <= latest);
            assert!(is_near, "seed {seed}, {event}: {stays:?}");
        }
    }
}

#[test]
fn a_job_that_waits_searches_further_until_it_finds_the_only_node_that_fits() {
    for conditions in ["", ", {diff: {}}"] {
        for transport in ["raw", "reliable"] {
            let text = ring(100, "n50: ssd", conditions, "drain: n0")
                + &format!("\nnetwork: {{transport: {transport}}}");
            for seed in 0..3 {
                let (_, outcome) = run(&text, seed);
                let stays = stays(&outcome);
                assert!(matches!(stays[..], [_, (50, _)]), "{stays:?}\n{text}");
            }
        }
    }
}

#[test]
fn a_job_that_was_lost_with_all_that_knew_it_keeps_no_other_one_from_its_node() {
    let text = "
container:
  generate: {topology: path, nodes: 4}
  attributes: {cpu: {by_node: {n3: 2}}}
resources: {cpu: {}}
workload:
  order: listed
  when_full: wait
  jobs: {store: {replicas: 2, demand: {cpu: 1}, entry: n0, where: [{diff: {}}]}}
bidding: {strategy: contract_net}
events: [{at: 1min, crash: [n1, n2, n3], lasts: 5s}]";
    for seed in seeds() {
        let (summary, _) = run(text, seed);
        let counts = &summary.jobs().counts;
        assert_eq!((counts.running, counts.waiting), (1, 1), "seed {seed}");
    }
}

#[test]
fn a_new_job_that_may_be_refused_is_announced_within_reach_only() {
    let running = |when_full: &str| {
        let text = format!(
            "container:
  generate: {{topology: ring, nodes: 20}}
  attributes: {{cpu: {{by_node: {{n0: 100}}}}}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{web: {{demand: {{cpu: 1}}}}}}, until: {{jobs: 40}}, when_full: {when_full}}}
bidding: {{strategy: contract_net}}"
        );
        let (summary, outcome) = run(&text, 0);
        let entries = outcome.jobs.iter().map(|record| record.job.entry.0);
        let near = entries.filter(|entry| !(4..17).contains(entry)).count();
        (summary.jobs().counts.running, near as u64)
    };
    let (without_waiting, near) = running("refuse");
    assert_eq!((without_waiting, running("wait").0), (near, 40));
}

#[test]
fn a_new_job_that_must_first_reach_its_coordinator_is_placed_at_once_or_refused() {
    for transport in ["raw", "reliable"] {
        let text = format!(
            "{PLANTS}
workload:
  order: listed
  arrivals: {{interval: 5s}}
  jobs:
    till:
      {{replicas: 4, demand: {{cpu: 1}}, entry: {{site: east}}, where: [{{eq: {{attribute: site, value: east}}}}, {{diff: {{}}}}]}}
    scale:
      {{replicas: 4, demand: {{cpu: 1}}, entry: {{site: west}}, where: [{{eq: {{attribute: site, value: west}}}}, {{diff: {{jobs: [till, scale]}}}}]}}
network: {{transport: {transport}}}
events: [{{at: 1h, drain: gateway}}]
run: {{until: {{time: 2h}}}}"
        );
        for seed in 0..5 {
            let (summary, _) = run(&text, seed);
            let jobs = summary.jobs();
            assert_eq!((jobs.counts.running, jobs.counts.refused), (6, 2), "{text}");
            assert!(jobs.time_to_place_ms.unwrap().p99 < 1_000.0, "{text}");
        }
    }
}

/// The middle of a path goes down, and both ends start its job. One of them is busy at first.
const TWO_REPLACEMENTS: &str = "
container:
  nodes: {left: {cpu: 1}, middle: {cpu: 1}, right: {cpu: 1}}
  edges: [[left, middle], [middle, right]]
resources: {cpu: {}}
workload:
  order: listed
  jobs:
    render: {demand: {cpu: 1}, lifetime: 600s, running: [middle]}
    backup: {demand: {cpu: 1}, lifetime: 540s, running: [BUSY]}
bidding: {strategy: contract_net}
events: [{at: 10s, crash: middle, lasts: 600s}]";

#[test]
fn of_two_replacements_the_one_that_has_run_longer_stays() {
    for busy in ["left", "right"] {
        for seed in seeds() {
            let (_, outcome) = run(&TWO_REPLACEMENTS.replace("BUSY", busy), seed);
            let ended = outcome.jobs[0].ended;
            assert!(ended.is_some_and(|at| at < 630 * SECOND), "seed {seed}");
        }
    }
}

/// Jobs arrive at a node that is cut off, and it crashes some time after the cut has healed.
fn crash_after_cut(second: u64) -> String {
    format!(
        "{TRIANGLE}
workload: {{jobs: {{web: {{demand: {{cpu: 0.1}}}}}}, arrivals: {{interval: 2s}}, until: {{jobs: 12}}}}
events: [{{at: 5s, partition: [A], lasts: 26s}}, {{at: {second}s, crash: A, lasts: 9s}}]"
    )
}

#[test]
fn a_job_is_at_risk_only_for_half_a_lease_after_a_cut_has_healed() {
    let lost = |second| {
        let runs = seeds().map(|seed| run(&crash_after_cut(second), seed).0);
        runs.map(|it| it.jobs().counts.lost).sum::<u64>()
    };
    assert!(lost(32) > 0);
    assert_eq!(lost(37), 0);
}

/// A job of two tasks ends after about a second, and one of its nodes is drained.
fn drain_after_end(milliseconds: u64) -> String {
    format!(
        "{TRIANGLE}
workload:
  order: listed
  jobs: {{payment: {{replicas: 2, together: true, demand: {{cpu: 4}}, at_most_once: true, lifetime: 1s}}}}
network: {{latency: 5ms}}
events: [{{at: {milliseconds}ms, drain: B, lasts: 4s}}]"
    )
}

#[test]
fn a_finished_job_runs_again_only_if_a_node_is_drained_before_it_has_confirmed_the_end() {
    let mut repeated = 0;
    for milliseconds in 1_000..1_150 {
        let (summary, outcome) = run(&drain_after_end(milliseconds), 0);
        if summary.jobs().disruptions.as_ref().unwrap().repeated > 0 {
            repeated += 1;
            let ended = outcome.jobs[0].ended.unwrap() / 1_000_000;
            assert!(
                (ended..=ended + 5).contains(&milliseconds),
                "{milliseconds}"
            );
        }
    }
    assert!(repeated > 0);
}
