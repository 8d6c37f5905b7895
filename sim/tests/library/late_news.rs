//! Jobs whose nodes hear of something late, twice or not at all: while other jobs end, are
//! preempted, or fill the queues.

use huddle_sim::Registry;
use huddle_sim::record::Measured;
use huddle_sim::record::jobs::JobCounts;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::workload::outcome::JobState;

use crate::outages::{TRIANGLE, run, run_unchecked};
use crate::support::plan_of_text;

/// Checks that so many jobs end in a state, with each of the first `seeds`.
#[track_caller]
fn assert_count(text: &str, seeds: u64, state: fn(&JobCounts) -> u64, expected: u64) {
    for seed in 0..seeds {
        assert_eq!(
            state(&run(text, seed).0.jobs().counts),
            expected,
            "seed {seed}"
        );
    }
}

/// Checks that a run ends within its limits, with each of the first `seeds`.
#[track_caller]
fn assert_completes(text: &str, seeds: u64) {
    for seed in 0..seeds {
        assert_eq!(run(text, seed).0.verdict, "completed", "seed {seed}");
    }
}

/// Short jobs that must be spread over two zones.
const SPREAD: &str = "container: {generate: {topology: ring, nodes: 6}, attributes: {cpu: \
                      {constant: 3}, zone: {cycle: [a, b]}}}
resources: {cpu: {}}
workload:
  jobs: {web: {demand: {cpu: 1}, lifetime: 300ms, where: [{spread: {attribute: zone, skew: 1}}]}}
  arrivals: {rate: 10}
  until: {jobs: 200}
network: {latency: {uniform: [1ms, 10ms]}}
bidding: {strategy: {contract_net: {reach: all}}}
";

#[test]
fn a_job_that_ends_while_an_award_is_in_flight_breaks_no_spread() {
    assert_count(SPREAD, 5, |jobs| jobs.finished, 200);
}

/// Jobs of another kind take the capacity of a zone while an award is on its way there.
#[test]
fn a_zone_whose_node_refuses_an_award_still_counts_for_a_spread() {
    let text = "container: {generate: {topology: ring, nodes: 4}, attributes: {cpu: {constant: \
                4}, zone: {cycle: [a, b]}}}
resources: {cpu: {}}
workload:
  jobs:
    web: {demand: {cpu: 1}, where: [{spread: {attribute: zone, skew: 1}}]}
    large: {demand: {cpu: 4}, where: {zone: a}}
  arrivals: {rate: 40}
  until: {jobs: 12}
network: {latency: {uniform: [1ms, 10ms]}}
bidding: {strategy: {contract_net: {reach: all}}}
";
    let refused: u64 = (0..50).map(|seed| run(text, seed).1.awards.refused).sum();
    assert!(refused > 0);
}

#[test]
fn a_node_that_moves_to_another_zone_counts_there_for_a_spread() {
    let events = "events: [{at: 1s, attributes: {node: n1, values: {zone: c}}}]\n";
    let text = SPREAD.replace("rate: 10", "rate: 1").replace("300ms", "8s") + events;
    assert_eq!(run(&text, 1).0.verdict, "completed");
}

/// Once more heartbeats were in the queue than a node remembered, none was ever acknowledged again.
#[test]
fn nodes_fall_silent_again_after_a_slow_link_was_overloaded() {
    let text = "container: {generate: {topology: ring, nodes: 6}, attributes: {cpu: {constant: \
                3}}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 300ms, where: [{diff: {}}]}}, arrivals: {rate: \
                100}, until: {jobs: 80}, when_full: wait}
events: [{at: 300ms, crash: n1, lasts: 200ms}]
network: {latency: 1ms, bandwidth: 5kB/s}
bidding: {strategy: contract_net}
run: {until: {time: 10h, messages: 100000}}
";
    assert_completes(text, 5);
}

#[test]
fn heartbeats_with_long_lists_do_not_pile_up_on_a_slow_link() {
    let text = "container: {generate: {topology: star, nodes: 3}, attributes: {cpu: {constant: \
                2}}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 15s, where: [{diff: {}}]}}, arrivals: {rate: \
                1}, until: {jobs: 80}, when_full: wait}
events: [{at: 4s, crash: n2, lasts: 5s}]
network: {latency: {uniform: [1ms, 10ms]}, bandwidth: 300B/s}
bidding: {strategy: contract_net}
run: {until: {time: 100h, messages: 8000}}
";
    assert_completes(text, 5);
}

/// The links are so slow that some jobs lose their quorum leases on the way, which `stays_put` does
/// not excuse.
#[test]
fn repeated_lease_requests_do_not_keep_the_answers_from_arriving() {
    let text = "container: {generate: {topology: complete, nodes: 6}, attributes: {cpu: \
                {constant: 3}}}
resources: {cpu: {}}
workload:
  jobs: {db: {demand: {cpu: 2}, replicas: 2, together: true, at_most_once: true, lifetime: 60s}}
  arrivals: {rate: 5}
  until: {jobs: 20}
  when_full: wait
events: [{at: 20s, partition: n1, lasts: 30s}]
network: {latency: {uniform: [1ms, 10ms]}, bandwidth: 300B/s}
bidding: {strategy: {contract_net: {reach: all}}}
run: {until: {time: 100h, messages: 100000}}
";
    for seed in 0..3 {
        let (summary, _) = run_unchecked(text, seed);
        assert_eq!(summary.jobs().counts.finished, 20, "seed {seed}");
        assert!(
            summary
                .invariants
                .iter()
                .all(|it| !it.is_violated() || it.name == "stays_put"),
            "seed {seed}"
        );
    }
}

#[test]
fn only_a_run_that_stops_with_long_queues_says_that_its_network_is_overloaded() {
    let is_overloaded = |bandwidth: &str| {
        let text = format!(
            "{TRIANGLE}workload: {{jobs: {{web: {{demand: {{cpu: 1}}, lifetime: 1s}}}}, arrivals: \
             {{rate: 100}}, until: {{jobs: 1000}}}}
network: {{bandwidth: {bandwidth}}}\nrun: {{until: {{time: 5s}}}}\n"
        );
        run(&text, 1)
            .0
            .warnings
            .iter()
            .any(|warning| warning.contains("overloaded"))
    };
    assert!(is_overloaded("300B/s") && !is_overloaded("1MB/s"));
}

#[test]
fn a_coordinator_with_one_neighbour_still_places_jobs_long_after_the_last_fault() {
    let text = "container: {nodes: {n0: {cpu: 6}, n1: {cpu: 6}}, edges: [[n0, n1]]}
resources: {cpu: {}}
workload:
  jobs: {a: {demand: {cpu: 1}, where: [{diff: {}}], lifetime: 1s}}
  arrivals: {rate: 0.03}
  until: {jobs: 20}
  when_full: wait
bidding: {strategy: {contract_net: {reach: all}}}
events: [{at: 182s, lasts: 50s, crash: n0, memory: true}]
";
    assert_count(text, 10, |jobs| jobs.waiting, 0);
}

#[test]
fn a_new_leader_starts_no_job_on_a_node_that_has_ceased_to_fit() {
    let text = "container:
  nodes: {n0: {cpu: 1, zone: b}, n1: {cpu: 1, zone: b}, n2: {cpu: 1, zone: b}, n3: {cpu: 9, zone: \
                a}}
  edges: [[n0, n1], [n1, n2], [n0, n2], [n2, n3]]
resources: {cpu: {}}
workload:
  jobs: {a: {demand: {cpu: 1}, where: {zone: a}, lifetime: 1s}}
  arrivals: {rate: 0.1}
  until: {jobs: 6}
  when_full: wait
bidding: {strategy: {central: {at: [n0, n1, n2]}}}
events:
  - {at: 2s, attributes: {node: n3, values: {zone: b}}}
  - {at: 200s, crash: n0, lasts: 100s}
";
    let (_, outcome) = run(text, 0);
    assert!(
        outcome
            .jobs
            .iter()
            .any(|record| record.state == JobState::Waiting)
    );
    assert!(
        outcome
            .jobs
            .iter()
            .all(|record| record.started.is_none_or(|at| at < 2_000_000_000))
    );
}

#[test]
fn a_late_copy_of_its_orders_does_not_make_a_node_run_a_job_again() {
    let text = "container: {nodes: {n0: {cpu: 0}, n1: {cpu: 4}}, edges: [[n0, n1]]}
resources: {cpu: {}}
workload:
  jobs: {a: {demand: {cpu: 1}, lifetime: 3ms, at_most_once: true}}
  arrivals: {rate: 300}
  until: {jobs: 200}
  when_full: wait
bidding: {strategy: {central: {at: n0}}}
network: {latency: {exponential: {mean: 5ms}}, duplication: 0.1}
";
    assert_eq!(run(text, 0).1.reservations.len(), 200);
}

#[test]
fn auctions_end_also_if_messages_are_held_back_for_seconds() {
    let text = "container: {pools: {n: {count: 6, cpu: 4}}, generate: {topology: ring}}
resources: {cpu: {}}
workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 1s}}, arrivals: {interval: 1s}, until: {jobs: \
                30}}
network: {reordering: {share: 0.2, delay: {uniform: [0ms, 6s]}}}
bidding: {strategy: {contract_net: {reach: all}}}
";
    assert_count(text, 20, |jobs| jobs.finished, 30);
}

#[test]
fn announcements_that_wait_in_long_queues_do_not_start_their_auctions_again() {
    let text = "container: {pools: {n: {count: 36, cpu: 4}}, generate: {topology: grid, rows: 6, \
                columns: 6}}
resources: {cpu: {}}
workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 1s}}, arrivals: {interval: 100ms}, until: {jobs: \
                20}}
network: {processing: 200ms, duplication: 0.3}
bidding: {strategy: {contract_net: {reach: all}}}
run: {until: {messages: 50000}}
";
    assert_eq!(run(text, 0).0.verdict, "completed");
}

#[test]
fn a_late_refusal_of_a_duplicated_question_stops_no_job() {
    let text = "container: {pools: {n: {count: 3, cpu: 2}}, generate: {topology: path}}
resources: {cpu: {}}
workload: {jobs: {j: {demand: {cpu: 2}, replicas: 2, together: true, lifetime: 500ms}}, arrivals: \
                {rate: 2}, until: {jobs: 60}, when_full: wait}
network: {duplication: 0.5, reordering: {share: 0.2, delay: {uniform: [0ms, 1s]}}}
bidding: {strategy: {contract_net: {reach: all}}}
";
    for seed in 0..20 {
        assert_eq!(run(text, seed).1.interrupted.len(), 0, "seed {seed}");
    }
}

#[test]
fn a_job_is_announced_again_if_lost_messages_have_hidden_a_node() {
    let text = "container: {nodes: {n0: {cpu: 4, zone: a}, n1: {cpu: 2, zone: b}, n2: {cpu: 3, \
                zone: b}, n3: {cpu: 2, zone: b}}, edges: [[n0, n1], [n0, n3], [n1, n2], [n2, n3]]}
resources: {cpu: {}}
workload: {jobs: {a: {demand: {cpu: 1}, where: [{eq: {attribute: zone, value: a}}], lifetime: \
                80000ms}}, arrivals: {rate: 3}, until: {jobs: 100}, when_full: wait}
bidding: {strategy: {contract_net: {reach: all}}}
network: {loss: 0.05}
";
    assert_count(text, 8, |jobs| jobs.waiting, 0);
}

#[test]
fn a_job_is_announced_again_if_one_that_kept_it_out_ends_during_its_auction() {
    let text = "container: {nodes: {n0: {cpu: 4, zone: b}, n1: {cpu: 2, zone: a}, n2: {cpu: 3, \
                zone: a}, n3: {cpu: 3, zone: b}}, edges: [[n0, n1], [n1, n2], [n2, n3]]}
resources: {cpu: {}}
workload: {jobs: {b: {demand: {cpu: 2}, replicas: 2, where: [{eq: {attribute: zone, value: b}}, \
                {nshare: {attribute: zone}}], lifetime: 30ms}}, arrivals: {rate: 0.003}, until: \
                {jobs: 4}, when_full: wait}
bidding: {strategy: {contract_net: {reach: all}}}
events: [{at: 10000ms, crash: n2, lasts: 30000ms}]
network: {latency: 10ms}
";
    assert_count(text, 20, |jobs| jobs.waiting, 0);
}

#[test]
fn a_late_report_does_not_bring_back_a_node_that_has_left() {
    let text = "container: {nodes: {n0: {cpu: 1, zone: a}, n1: {cpu: 4, zone: a}}, edges: [[n0, \
                n1]]}
resources: {cpu: {}}
workload: {jobs: {a: {demand: {cpu: 1}, at_most_once: true, lifetime: 1000ms}}, arrivals: {rate: \
                0.5}, until: {jobs: 30}, when_full: wait}
bidding: {strategy: {central: {at: [n0]}}}
events: [{at: 20200ms, leave: n1}]
network: {reordering: {share: 0.3, delay: {uniform: [0ms, 500ms]}}}
";
    assert_count(text, 20, |jobs| jobs.waiting, 0);
}

#[test]
fn a_job_that_was_preempted_keeps_no_other_out_of_its_zone() {
    let text = "container: {nodes: {n0: {cpu: 4, zone: a}, n1: {cpu: 1, zone: a}}, edges: [[n0, \
                n1]]}
resources: {cpu: {}}
bidding: {strategy: {contract_net: {reach: all}}}
workload: {order: listed, arrivals: {interval: 60s}, when_full: wait, overtaking: true, jobs: {db: \
                {demand: {cpu: 4}}, big: {demand: {cpu: 4}, priority: 1}, web: {demand: {cpu: 1}, \
                where: [{nshare: {jobs: [db], attribute: zone}}]}}}
";
    assert_count(text, 10, |jobs| jobs.running, 2);
}

#[test]
fn a_waiting_job_finds_the_capacity_that_a_late_preemption_leaves() {
    let text = "container: {nodes: {n0: {cpu: 4}, n1: {cpu: 0}}, edges: [[n0, n1]]}
resources: {cpu: {}}
workload: {order: listed, jobs: {x: {demand: {cpu: 0.5}, priority: 2, lifetime: 100s}, v: {demand: \
                {cpu: 3.5}, priority: 0}, w: {demand: {cpu: 1}, priority: 0}, h: {demand: {cpu: \
                1}, priority: 1, where: [{diff: {jobs: [x]}}]}}, arrivals: {interval: 1s}, \
                when_full: wait}
bidding: {strategy: {contract_net: {reach: all}}}
";
    assert_count(text, 5, |jobs| jobs.running, 2);
}

#[test]
fn a_scheduler_on_a_node_places_a_waiting_job_once_its_partner_has_a_place() {
    let text =
        "container: {nodes: {n0: {cpu: 4, zone: a}, n1: {cpu: 4, zone: a}}, edges: [[n0, n1]]}
resources: {cpu: {}}
workload: {order: listed, arrivals: {interval: 30s}, when_full: wait, overtaking: true, jobs: \
         {cache: {demand: {cpu: 1}, where: [{same: {jobs: [web]}}]}, web: {demand: {cpu: 1}}}}
bidding: {strategy: {central: {at: n0}}}
";
    assert_count(text, 1, |jobs| jobs.running, 2);
}

/// The news of a preemption takes both routes around the ring.
#[test]
fn a_preempted_job_of_a_group_does_not_run_twice() {
    let text = "container: {generate: {topology: ring, nodes: 9}, attributes: {cpu: {constant: \
                2}}}
resources: {cpu: {}}
workload:
  jobs: {low: {demand: {cpu: 1}, where: [{at_most: {attribute: cpu, count: 9}}]}, high: {demand: \
                {cpu: 2}, priority: 1}}
  arrivals: {rate: 1}
  lifetime: 5s
  until: {jobs: 100}
  when_full: wait
bidding: {strategy: {contract_net: {reach: 1}}}
";
    let interrupted: usize = (0..10)
        .map(|seed| run(text, seed).1.interrupted.len())
        .sum();
    assert!(interrupted > 0);
}

#[test]
fn jobs_that_are_not_spread_as_they_should_are_noticed() {
    let plan = |skew| {
        plan_of_text(
            "outages",
            &format!(
                "version: 1\nname: outages\n{}",
                SPREAD.replace("skew: 1", skew)
            ),
        )
    };
    let uneven = Registry::default().run(&plan("skew: 3"), 1, None, &Control::default());
    let mut uneven = uneven.expect("the plan can be run");
    uneven.run = Registry::default()
        .resolve(&plan("skew: 1"), 1)
        .unwrap()
        .into();
    let summary = summarise(&uneven.run.plan, 1, &uneven, Measured::default());
    let broken: Vec<_> = summary
        .invariants
        .iter()
        .filter(|it| it.is_violated())
        .map(|it| &it.name)
        .collect();
    assert_eq!(broken, ["fits_others"]);
}

/// Asking the nodes one after the other would take two and a half leases.
#[test]
fn a_job_of_many_tasks_starts_although_its_nodes_are_far_apart() {
    let text = "container: {generate: {topology: ring, nodes: 50}, attributes: {cpu: {constant: \
                1}}}
resources: {cpu: {}}
workload: {jobs: {db: {demand: {cpu: 1}, replicas: 50, together: true, at_most_once: false, \
                lifetime: 20s}}, until: {jobs: 1}}
events: [{at: 40s, crash: n1, lasts: 1s}]
network: {latency: 20ms}
bidding: {strategy: {contract_net: {reach: all}}}
run: {until: {time: 39s}}
";
    for text in [text, &text.replace("false", "true")] {
        let (summary, outcome) = run(text, 0);
        assert_eq!(
            (summary.jobs().counts.finished, outcome.interrupted.len()),
            (1, 0),
            "{text}"
        );
    }
}

#[test]
fn a_run_says_if_nodes_are_beyond_the_greatest_reach() {
    let warnings = |nodes: u32| {
        let text = "container: {generate: {topology: ring, nodes: COUNT}, attributes: {cpu: \
                    {constant: 1}}}
resources: {cpu: {}}
workload: {jobs: {db: {demand: {cpu: 1}, replicas: COUNT, together: true}}, until: {jobs: 1}}
bidding: {strategy: {contract_net: {reach: all}}}
";
        run(&text.replace("COUNT", &nodes.to_string()), 0)
            .0
            .warnings
    };
    assert_eq!(warnings(65), [""; 0]);
    assert_eq!(
        warnings(67),
        ["Even `reach: all` ends after 32 hops, so job 0 was not announced to 2 nodes."]
    );
}

#[test]
fn a_job_that_ends_before_its_award_is_confirmed_keeps_no_other_away() {
    let text = "container: {generate: {topology: complete, nodes: 3}, attributes: {cpu: {cycle: \
                [0, 1, 0]}}}
resources: {cpu: {}}
workload: {jobs: {short: {demand: {cpu: 1}, lifetime: 1ms, where: [{diff: {}}]}}, arrivals: \
                {interval: 10s}, until: {jobs: 30}, when_full: wait}
network: {latency: 5ms, loss: 0.3}
bidding: {strategy: {contract_net: {reach: all}}}
";
    assert_count(text, 10, |jobs| jobs.finished, 30);
}

#[test]
fn a_job_may_start_beside_one_that_ended_while_its_orders_were_in_a_long_queue() {
    let text = "container: {generate: {topology: ring, nodes: 6}, attributes: {cpu: {constant: \
                4}}}
resources: {cpu: {}}
credits: random
workload:
  jobs: {a: {demand: {cpu: 1}, where: [{same: {jobs: [b]}}]}, b: {demand: {cpu: 1}}}
  arrivals: {rate: 2}
  lifetime: {exponential: {mean: 300ms}}
  until: {jobs: 80}
  when_full: wait
network: {latency: 0ms, bandwidth: 100B/s}
bidding: {strategy: {central: {at: n0}}}
";
    assert_completes(text, 5);
}

/// The only node with capacity is up to 15 hops away.
#[test]
fn losses_on_a_long_route_hide_no_node_from_an_auction() {
    let text = "container: {generate: {topology: ring, nodes: 30}, attributes: {cpu: {constant: \
                1}, number: {cycle: NUMBERS}}}
resources: {cpu: {}}
workload: {jobs: {a: {demand: {cpu: 0.001}, where: {number: 0}}}, arrivals: {interval: 60s}, \
                until: {jobs: 40}}
network: {latency: {uniform: [1ms, 10ms]}, loss: 0.2}
bidding: {strategy: {contract_net: {reach: all}}}
";
    assert_count(
        &text.replace("NUMBERS", &format!("{:?}", Vec::from_iter(0..30))),
        1,
        |jobs| jobs.running,
        40,
    );
}

#[test]
fn a_job_that_runs_out_of_reach_counts_for_its_zone() {
    let text = "container:
  nodes: {a: {cpu: 9, zone: one}, b: {cpu: 1, zone: two}, c: {cpu: 0, zone: two}, far: {cpu: 1, \
                zone: two}}
  edges: [[a, b], [b, c], [c, far]]
resources: {cpu: {}}
credits: spread
workload: {order: listed, jobs: {web: {demand: {cpu: 1}, replicas: 3, running: [far], where: \
                [{spread: {attribute: zone, skew: 1}}]}}}
bidding: {strategy: {contract_net: {reach: 1}}}
";
    let placed: u64 = (0..10)
        .map(|seed| run(text, seed).0.jobs().counts.running)
        .max()
        .unwrap_or(0);
    assert_eq!(placed, 3);
}

#[test]
fn lost_renewals_of_a_large_job_are_repeated_only_where_they_are_missing() {
    let text = "container: {pools: {n: {count: 54, cpu: 1}}, generate: {topology: random_regular, \
                degree: 4}}
resources: {cpu: {}}
workload: {order: listed, jobs: {db: {replicas: 32, together: true, demand: {cpu: 1}}}}
bidding: {strategy: {contract_net: {reach: all}}}
network: {latency: 10ms, loss: 0.05}
events: [{at: 30s, crash: n-53, lasts: 5s}]
run: {until: {messages: 300000}}
";
    assert_completes(text, 1);
}

/// The leader leaves together with its neighbours, so nobody hears it resign. All three servers are
/// up for only 20 s before the last one goes.
#[test]
fn servers_that_are_upgraded_one_at_a_time_keep_their_jobs() {
    let text = "container:
  pools: {a: {count: 18, zone: a, cpu: 8}, b: {count: 18, zone: b, cpu: 8}, c: {count: 18, zone: \
                c, cpu: 8}}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}}
network: {latency: 2ms}
bidding: {strategy: {central: {at: [a-0, b-0, c-0]}}}
workload: {order: listed, jobs: {web: {replicas: 10, demand: {cpu: 1}}}}
events: [{at: 60s, upgrade: {nodes: {zone: [a, b, c]}, at_once: 10, takes: 10s}}]
";
    assert_count(text, 1, |jobs| jobs.running, 10);
}

#[test]
fn a_run_says_if_jobs_are_refused_because_others_were_faster() {
    let text = "container: {generate: {topology: ring, nodes: 30}, attributes: {cpu: {constant: \
                1}}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 30}}
bidding: {strategy: {contract_net: {reach: all, attempts: 1}}}
";
    let (summary, _) = run(text, 0);
    let said = format!(
        "{} refused jobs still had bids",
        summary.jobs().counts.refused
    );
    assert!(
        summary.warnings[0].starts_with(&said),
        "{:?}",
        summary.warnings
    );
    let (summary, _) = run(&text.replace("attempts: 1", "attempts: 100"), 0);
    assert_eq!(
        (summary.jobs().counts.refused, summary.warnings.len()),
        (0, 0)
    );
}

#[test]
fn three_servers_send_bytes_in_proportion_to_a_burst_of_jobs() {
    let bytes = |count: u32| {
        let text = "container: {generate: {topology: random_regular, degree: 4, nodes: COUNT}, \
                    attributes: {cpu: {constant: 8}}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 0.1}}}, until: {jobs: COUNT0}}
bidding: {strategy: {central: {at: [n0, n1, n2]}}}
";
        run(&text.replace("COUNT", &count.to_string()), 0).0.bytes
    };
    let [small, large] = [50, 200].map(bytes);
    assert!(large < 8 * small, "{small} and {large}");
}

#[test]
fn a_few_losses_do_not_make_auctions_wait_for_one_crashed_node_after_the_other() {
    let outage = |loss: &str| {
        let text = "container: {pools: {a: {count: 60, zone: a, cpu: 8}, b: {count: 30, zone: b, \
                    cpu: 8}}, generate: {topology: random_regular, degree: 4}}
resources: {cpu: {}}
credits: random
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {rate: 10}, until: {jobs: 30}}
events: [{at: 30s, crash: {zone: b}, lasts: 60s}]
network: {latency: 20ms, loss: LOSS}
bidding: {strategy: {contract_net: {reach: all}}}
";
        let (summary, _) = run(&text.replace("LOSS", loss), 0);
        summary
            .jobs()
            .disruptions
            .as_ref()
            .and_then(|it| it.median_outage_ms)
            .expect("jobs lose their nodes")
    };
    let [without, with] = ["0", "0.0001"].map(outage);
    assert!(with < 1.3 * without, "{without} and {with}");
}

#[test]
fn losses_alone_do_not_stop_a_job_of_several_tasks_that_may_run_at_most_once() {
    let text = "container: {generate: {topology: ring, nodes: 8}, attributes: {cpu: {constant: \
                1}}}
resources: {cpu: {}}
workload: {order: listed, jobs: {db: {replicas: 6, together: true, at_most_once: true, demand: \
                {cpu: 1}}}}
events: [{at: 300s, link_down: [n0, n1], lasts: 1ms}]
network: {latency: 10ms, loss: 0.2}
bidding: {strategy: {contract_net: {reach: all}}}
";
    let stops: usize = (0..10)
        .map(|seed| run(text, seed).1.interrupted.len())
        .sum();
    assert_eq!(stops, 0);
}

/// Only the last of 30 nodes in a row has capacity, and a fifth of the messages get lost on each
/// link.
const FAR: &str = "container: {pools: {n: {count: 29, cpu: 0}, far: {count: 1, cpu: 1}}, \
                   generate: {topology: path}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 60s}}, until: {jobs: 1}}
network: {latency: 5ms, loss: 0.2}
bidding: {strategy: {contract_net: {reach: all}}}
";

#[test]
fn an_award_gets_over_many_links_that_lose_messages_within_a_lease() {
    for seed in 0..10 {
        let waited = run(FAR, seed)
            .0
            .jobs()
            .time_to_place_ms
            .as_ref()
            .map(|it| it.p99);
        assert!(
            waited.is_some_and(|ms| ms < 10_000.0),
            "seed {seed}: {waited:?}"
        );
    }
}

#[test]
fn a_job_finds_its_quorum_over_many_links_that_lose_messages() {
    let text = FAR.replace("lifetime:", "at_most_once: true, lifetime:")
        + "events: [{at: 90s, link_down: [n-0, n-1], lasts: 1ms}]";
    for seed in 0..5 {
        let (summary, outcome) = run(&text, seed);
        assert_eq!(
            (summary.jobs().counts.finished, outcome.interrupted.len()),
            (1, 0),
            "seed {seed}"
        );
    }
}

#[test]
fn jobs_that_arrive_together_find_capacity_although_all_prefer_the_same_nodes() {
    let text = "container: {generate: {topology: random_regular, degree: 4, nodes: 60}, \
                attributes: {cpu: {constant: 4}}}
resources: {cpu: {}}
credits: spread
workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 200}}
bidding: {strategy: {contract_net: {reach: all}}}
";
    assert_count(text, 2, |jobs| jobs.running, 200);
}

#[test]
fn jobs_that_may_wait_get_the_nodes_that_they_prefer_although_they_arrive_together() {
    let text = "container: {pools: {fast: {count: 20, ssd: true, cpu: 2}, slow: {count: 20, ssd: \
                false, cpu: 2}}, generate: {topology: random_regular, degree: 4}}
resources: {cpu: {}}
workload:
  jobs: {web: {demand: {cpu: 1}, where: [{eq: {attribute: ssd, value: true, enforce: soft, weight: \
                1000}}]}}
  until: {jobs: 40}
  when_full: wait
bidding: {strategy: {contract_net: {reach: all}}}
";
    let outcome = run(text, 0).1;
    let nodes = outcome.jobs.iter().map(|job| job.places[0].node);
    assert_eq!(nodes.collect::<std::collections::BTreeSet<_>>().len(), 20);
}

#[test]
fn copies_of_packets_do_not_fill_slow_links() {
    let text = "container: {generate: {topology: ring, nodes: 12}, attributes: {cpu: {constant: \
                4}}}
resources: {cpu: {}}
credits: spread
workload: {jobs: {db: {demand: {cpu: 1}, at_most_once: true}}, arrivals: {rate: 1}, lifetime: 60s, \
                until: {jobs: 30}}
network: {latency: 20ms, loss: 0.1, bandwidth: 1kB/s}
events: [{at: 100s, link_down: [n0, n1], lasts: 1ms}]
bidding: {strategy: {contract_net: {reach: all}}}
";
    // Most runs have no stop, and a few have many, so it takes a dozen to see the rate.
    let stops: usize = (0..12)
        .map(|seed| run(text, seed).1.interrupted.len())
        .sum();
    assert!(stops < 36, "{stops}");
}

#[test]
fn a_job_whose_entry_is_down_never_waits() {
    let text = "container: {generate: {topology: complete, nodes: 3}, attributes: {cpu: \
                {constant: 100}}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {interval: 1s}, until: {jobs: 30}}
events: [{at: 1500ms, crash: n0, lasts: 20s}]
bidding: {strategy: STRATEGY}
";
    for strategy in ["contract_net", "{central: {at: n1}}"] {
        let (summary, outcome) = run(&text.replace("STRATEGY", strategy), 0);
        assert!(
            summary.jobs().counts.refused > 3 && summary.jobs().unplaced.is_empty(),
            "{strategy}"
        );
        let load = outcome
            .time_series
            .iter()
            .rfind(|load| load.arrived == 25)
            .expect("jobs arrive one by one");
        assert_eq!(
            load.running + load.waiting + summary.jobs().counts.refused,
            25,
            "{strategy}"
        );
    }
}

#[test]
fn a_job_that_ran_from_the_start_is_not_lost_only_because_the_run_ends_early() {
    let text = "container: {generate: {topology: complete, nodes: 3}, attributes: {cpu: \
                {constant: 2}}}
resources: {cpu: {}}
workload: {order: listed, jobs: {web: {demand: {cpu: 1}, replicas: 3, running: [n0, n1, n2]}}}
events: [{at: 0s, crash: n0}]
bidding: {strategy: contract_net}
run: {until: {time: 3s}}
";
    assert_count(text, 5, |jobs| jobs.lost, 0);
}

#[test]
fn a_burst_of_jobs_that_may_wait_spreads_over_equal_nodes_without_long_pauses() {
    let text = "container: {pools: {n: {count: 60, cpu: 8}}, generate: {topology: random_regular, \
                degree: 4}}
resources: {cpu: {}}
credits: spread
workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 400}, when_full: wait}
network: {latency: 10ms}
bidding: {strategy: {contract_net: {reach: all}}}
";
    let (_, outcome) = run(text, 0);
    let last = outcome
        .jobs
        .iter()
        .map(|job| job.started.expect("there is room for all"))
        .max();
    assert!(last < Some(10_000_000_000), "{last:?}");
}

#[test]
fn a_refusal_is_explained_by_the_nodes_of_its_time() {
    let text = "container: {pools: {n: {count: 3, cpu: 1}}, generate: {topology: ring}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 60s}}, arrivals: {interval: 1s}, until: {jobs: \
                4}}
bidding: {strategy: contract_net}
";
    let (_, outcome) = run(text, 0);
    assert_eq!(
        outcome.refusal(3).unwrap().to_string(),
        "0 of 3 nodes: 3 with too little cpu"
    );
}

#[test]
fn of_two_copies_that_both_had_quorum_leases_one_stops_after_nodes_have_stopped_renewing_them() {
    let text = "container: {nodes: {A: {cpu: 1}, B: {cpu: 1}, C: {cpu: 1}, D: {cpu: 1}}, edges: \
                [[A, B], [A, C], [B, C], [C, D], [B, D]]}
resources: {cpu: {}}
workload: {jobs: {db: {demand: {cpu: 1}, running: [A], at_most_once: true}}, order: listed}
events: [{at: 200s, crash: D, lasts: 1s}, {at: 20s, crash: B, lasts: 5s}, {at: 80s, crash: C, \
                lasts: 5s}, {at: 140s, crash: B, lasts: 5s}]
network: {loss: 0.7}
bidding: {strategy: contract_net}
run: {until: {time: 1000s}}
";
    let (summary, outcome) = run_unchecked(text, 2);
    assert_eq!(summary.verdict, "completed");
    assert_eq!(
        outcome
            .reservations
            .iter()
            .filter(|it| it.to.is_none())
            .count(),
        1
    );
}

#[test]
fn a_neighbour_that_only_seemed_lost_is_found_again() {
    let text = "container: {nodes: {A: {cpu: 4}, B: {cpu: 4}, C: {cpu: 4}}, edges: [[A, B], [B, \
                C]]}
resources: {cpu: {}}
credits: spread
workload: {jobs: {a: {demand: {cpu: 1}}}, until: {jobs: 3}, when_full: wait}
events: [{at: 1s, drain: A, lasts: 1s}]
network: {latency: 1ms, loss: 0.7}
bidding: {strategy: {contract_net: {reach: all}}}
";
    assert_count(text, 60, |jobs| jobs.running, 3);
}

#[test]
fn a_job_leaves_its_zone_in_a_few_round_trips() {
    let zones = ["a"; 8].join(", ") + ", " + &["b"; 8].join(", ");
    let text = format!(
        "container: {{generate: {{topology: ring, nodes: 16}}, attributes: {{cpu: {{constant: \
         1}}, zone: {{cycle: [{zones}]}}}}}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{web: {{demand: {{cpu: 1}}, replicas: 16, where: [{{diff: {{}}}}]}}}}, order: \
         listed}}
events: [{{at: 60s, crash: n1, lasts: 1s}}]
bidding: {{strategy: {{contract_net: {{reach: all}}}}}}
run: {{until: {{time: 3s}}}}
"
    );
    assert_count(&text, 1, |jobs| jobs.running, 16);
}

#[test]
fn a_neighbour_that_is_gone_is_noticed_although_its_last_heartbeat_waits_in_a_long_queue() {
    for fault in ["crash", "partition"] {
        let text = format!(
            "container: {{nodes: {{A: {{cpu: 9000}}, B: {{cpu: 9000}}}}, edges: [[A, B]]}}
resources: {{cpu: {{}}}}
credits: spread
workload: {{jobs: {{a: {{demand: {{cpu: 1}}}}}}, arrivals: {{interval: 10ms}}, until: {{jobs: \
             1500}}, when_full: wait}}
events: [{{at: 20s, {fault}: A}}]
network: {{latency: 0ms, processing: 20ms}}
bidding: {{strategy: contract_net}}
run: {{until: {{time: 1h}}}}
"
        );
        assert_completes(&text, 1);
    }
}

#[test]
fn jobs_that_may_run_at_most_once_and_race_for_a_node_do_not_wait_for_quorum_leases_to_end() {
    let text = "container: {generate: {topology: random_regular, nodes: 24, degree: 6}, \
                attributes: {cpu: {constant: 4}}}
resources: {cpu: {}}
credits: spread
workload: {jobs: {db: {demand: {cpu: 2}, at_most_once: true}}, arrivals: {rate: 100}, until: \
                {jobs: 12}}
events: [{at: 200s, crash: n5, lasts: 1s}]
network: {latency: {uniform: [1ms, 5ms]}}
bidding: {strategy: {contract_net: {reach: 3}}}
run: {until: {time: 5s}}
";
    assert_count(text, 6, |jobs| jobs.running, 12);
}

#[test]
fn an_entry_that_restarts_in_the_first_moment_takes_the_job_that_arrives_then() {
    let workload =
        "workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {interval: 1s}, until: {jobs: 2}}";
    let events = "events: [{at: 0s, crash: [A, B, C], lasts: 0s}]";
    assert_count(
        &format!("{TRIANGLE}{workload}\n{events}\n"),
        3,
        |jobs| jobs.running,
        2,
    );
}
