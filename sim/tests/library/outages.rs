//! Jobs without a scheduler, while nodes fail and networks are cut: none is lost, and none runs
//! twice in the end.

use std::collections::BTreeSet;

use huddle_sim::Registry;
use huddle_sim::record::{Measured, Summary};
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::workload::outcome::{JobState, JobsOutcome};

use crate::support::{Dice, cases, from_environment, plan_of_text, plan_with, shipped_file};

/// Three nodes that are all neighbours.
pub const TRIANGLE: &str = "container: {nodes: {A: {cpu: 4}, B: {cpu: 4}, C: {cpu: 4}}, edges: \
                            [[A, B], [A, C], [B, C]]}
resources: {cpu: {}}
bidding: {strategy: contract_net}
";

/// Runs a scenario that must keep all invariants.
pub fn run(text: &str, seed: u64) -> (Summary, JobsOutcome) {
    let (summary, outcome) = run_unchecked(text, seed);
    let broken: Vec<_> = summary
        .invariants
        .iter()
        .filter(|invariant| invariant.is_violated())
        .collect();
    assert!(broken.is_empty(), "seed {seed}: {broken:?}\n{text}");
    (summary, outcome)
}

/// Runs a scenario, whatever invariants it breaks.
pub fn run_unchecked(text: &str, seed: u64) -> (Summary, JobsOutcome) {
    let plan = plan_of_text("outages", &format!("version: 1\nname: outages\n{text}"));
    let outcome = Registry::default().run(&plan, seed, None, &Control::default());
    let outcome = outcome.expect("the plan can be run");
    (
        summarise(&plan, seed, &outcome, Measured::default()),
        outcome.into_jobs(),
    )
}

#[test]
fn a_node_that_is_cut_off_or_returns_takes_no_job_from_the_others() {
    let apart = "{demand: {cpu: 1}, replicas: 2, where: [{diff: {}}]}";
    for event in [
        "partition: A, lasts: 15s",
        "partition: B, lasts: 150s",
        "crash: C, lasts: 15s, memory: true",
        "crash: C, lasts: 60s, memory: true",
        "crash: A, lasts: 60s",
    ] {
        for seed in 0..6 {
            let text = format!(
                "{TRIANGLE}workload: {{jobs: {{web: {apart}}}, until: {{jobs: 2}}}}\nevents: \
                 [{{at: 20s, {event}}}]\n"
            );
            let (summary, _) = run(&text, seed);
            assert_eq!(
                (summary.jobs().counts.running, summary.jobs().counts.lost),
                (2, 0),
                "seed {seed}: {event}"
            );
        }
    }
}

#[test]
fn a_node_that_crashes_again_right_after_its_restart_loses_no_job() {
    let text = "container: {nodes: {A: {cpu: 2}, B: {cpu: 0}}, edges: [[A, B]]}
network: {latency: {uniform: [1ms, 50ms]}}
resources: {cpu: {}}
workload: {jobs: {a: {demand: {cpu: 0.001}}}, arrivals: {interval: 20ms}, until: {jobs: 150}}
bidding: {strategy: {contract_net: {reach: 1}}}
events: [{at: 2s, crash: A, lasts: 100ms}, {at: 2200ms, crash: A, lasts: 1s}]";
    for seed in 0..30 {
        run(text, seed);
    }
}

#[test]
fn after_a_long_cut_each_job_runs_once_and_where_it_ran_before() {
    for seed in 0..10 {
        let text = format!(
            "{TRIANGLE}workload: {{jobs: {{web: {{demand: {{cpu: 1}}}}}}, until: {{jobs: \
             3}}}}\nevents: [{{at: 20s, partition: A, lasts: 150s}}]\n"
        );
        let (summary, cut) = run(&text, seed);
        assert_eq!(
            (summary.verdict.as_str(), summary.jobs().counts.running),
            ("completed", 3),
            "seed {seed}"
        );
        let (_, whole) = run(
            &text.replace("partition: A, lasts: 150s", "drain: A, lasts: 0s"),
            seed,
        );
        let places = |outcome: &JobsOutcome| -> Vec<_> {
            outcome.jobs.iter().map(|job| job.places[0].node).collect()
        };
        if whole.interrupted.is_empty() {
            assert_eq!(places(&cut), places(&whole), "seed {seed}");
        }
    }
}

#[test]
fn jobs_with_an_end_start_again_and_run_as_long_as_they_should() {
    let once = "container: {nodes: {A: {cpu: 1}, B: {cpu: 1}, C: {cpu: 1}}, edges: [[A, B], [B, \
                C]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 30s, where: [{diff: {}}]}}, until: {jobs: 3}}
bidding: {strategy: contract_net}
events: [{at: 1s, crash: B, lasts: 1s}]\n";
    let short = "container: {nodes: {A: {cpu: 0}, B: {cpu: 1}, C: {cpu: 1}}, edges: [[A, B], [B, \
                 C], [C, A]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 10s}}, until: {jobs: 1}}
bidding: {strategy: {contract_net: {reach: all}}}
events: [{at: 3s, crash: B}]\n";
    for (text, finished) in [(once, 3), (short, 1)] {
        for seed in 0..6 {
            let (summary, outcome) = run(text, seed);
            // A job whose node crashes in the moment of its arrival was never accepted.
            let refused = outcome
                .jobs
                .iter()
                .filter(|job| job.state == JobState::EntryDown)
                .count() as u64;
            assert_eq!(
                summary.jobs().counts.finished + refused,
                finished,
                "seed {seed}\n{text}"
            );
        }
    }
}

#[test]
fn groups_survive_cuts_and_far_nodes_survive_losses() {
    let groups = "container: {pools: {a: {count: 12, cpu: 8}}, generate: {topology: \
                  random_regular, degree: 4}}
resources: {cpu: {}}
workload:
  order: listed
  jobs:
    web: {demand: {cpu: 1}, replicas: 5, where: [{diff: {}}]}
    cache: {demand: {cpu: 1}, replicas: 3, where: [{same: {jobs: [web]}}]}
bidding: {strategy: {contract_net: {reach: all}}}
network: {latency: {uniform: [1ms, 10ms]}}
events: [{at: 60s, partition: [a-0, a-1, a-2], lasts: 30s}]\n";
    let ring = "container: {pools: {a: {count: 40, cpu: 8}}, generate: {topology: ring}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {interval: 100ms}, until: {jobs: 50}}
bidding: {strategy: {contract_net: {reach: all}}}
network: {latency: {uniform: [1ms, 10ms]}, loss: 0.1}
events: [{at: 60s, drain: a-0, lasts: 1s}]\n";
    for (text, running) in [(groups, 8), (ring, 50)] {
        for seed in 0..5 {
            let (summary, _) = run(text, seed);
            assert_eq!(
                (summary.jobs().counts.running, summary.jobs().counts.lost),
                (running, 0),
                "seed {seed}\n{text}"
            );
        }
    }
}

#[test]
fn jobs_run_where_they_ran_before_once_zones_are_in_reach_again() {
    let cuts = "[{at: 20s, partition: {zone: a}, lasts: 40s}, {at: 80s, partition: {zone: b}, \
                lasts: 40s}, {at: 140s, partition: {zone: c}, lasts: 40s}]";
    let ends = |events: &str| {
        let plan = plan_with(
            &shipped_file("zones-fail"),
            &[("events", events), ("expect", "{jobs: {running: 24}}")],
        );
        let outcome = Registry::default()
            .run(&plan, 1, None, &Control::default())
            .expect("it can be run");
        let summary = summarise(&plan, 1, &outcome, Measured::default());
        assert!(
            summary.meets_expectations() && summary.has_no_violations(),
            "{:?}",
            summary.invariants
        );
        outcome
            .into_jobs()
            .jobs
            .into_iter()
            .map(|job| job.places[0].node)
            .collect::<Vec<_>>()
    };
    assert_eq!(
        ends(cuts),
        ends("[{at: 300s, partition: {zone: a}, lasts: 1s}]")
    );
}

#[test]
fn an_upgrade_loses_no_job_even_if_a_node_goes_down_with_all_its_neighbours() {
    for (at_once, seed) in (7..12).flat_map(|at_once| (0..4).map(move |seed| (at_once, seed))) {
        let events = format!(
            "[{{at: 10s, upgrade: {{nodes: {{zone: [a, b, c]}}, at_once: {at_once}, takes: \
             10s}}}}]"
        );
        let plan = plan_with(&shipped_file("rolling-upgrade"), &[("events", &events)]);
        let outcome = Registry::default()
            .run(&plan, seed, None, &Control::default())
            .expect("it can be run");
        let summary = summarise(&plan, seed, &outcome, Measured::default());
        assert!(
            summary.has_no_violations(),
            "{at_once} at once, seed {seed}: {:?}",
            summary.invariants
        );
        assert_eq!(
            summary.jobs().counts.running,
            24,
            "{at_once} at once, seed {seed}"
        );
    }
}

#[test]
fn a_drained_node_tells_of_a_job_that_waits_there_for_a_quorum() {
    let text = "container: {generate: {topology: ring, nodes: 4}, attributes: {cpu: {constant: \
                1}}}
resources: {cpu: {}}
workload: {jobs: {db: {demand: {cpu: 1}, running: [n0], at_most_once: true}}, order: listed, \
                when_full: wait}
bidding: {strategy: {contract_net: {reach: all}}}
events: [{at: 20s, drain: n0, lasts: 100s}, {at: 21s, upgrade: {nodes: [n0, n1, n2], at_once: 3, \
                takes: 10s}}]\n";
    for seed in 0..6 {
        assert_eq!(run(text, seed).0.jobs().counts.running, 1, "seed {seed}");
    }
}

#[test]
fn a_job_is_lost_if_its_node_goes_down_without_notice_and_without_neighbours() {
    let text = format!(
        "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}, running: [A]}}}}, order: listed, \
         when_full: wait}}
events: [{{at: 19s, leave: [B, C], lasts: 30s}}, {{at: 20s, upgrade: {{nodes: A, notice: 0s, \
         takes: 10s}}}}]\n"
    );
    assert_eq!(run(&text, 1).0.jobs().counts.lost, 1);
}

#[test]
fn on_a_slow_network_a_job_may_be_lost_before_any_neighbour_has_heard_of_it() {
    let text = format!(
        "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}}}}}, order: listed}}
network: {{latency: 1ms, reordering: {{share: 0.001, delay: 10s}}}}
events: [{{at: 2s, crash: NODE, lasts: 10s}}]\nrun: {{until: {{time: 100h}}}}\n"
    );
    let running =
        ["A", "B", "C"].map(|node| run(&text.replace("NODE", node), 0).0.jobs().counts.running);
    assert_eq!(
        running.iter().sum::<u64>(),
        2,
        "only the crash of its entry loses it"
    );
}

#[test]
fn a_job_that_loses_its_node_waits_for_capacity_even_where_new_jobs_are_refused() {
    for strategy in ["contract_net", "central", "{central: {at: C}}"] {
        let text = format!(
            "{}workload: {{jobs: {{db: {{demand: {{cpu: 4}}, running: [A, B, C], replicas: 3}}}}, \
             order: listed}}
events: [{{at: 20s, crash: A, lasts: 30s}}]\n",
            TRIANGLE.replace("contract_net", strategy)
        );
        assert_eq!(run(&text, 1).0.jobs().counts.running, 3, "{strategy}");
    }
}

#[test]
fn a_job_of_two_tasks_that_returns_to_its_nodes_runs_its_whole_time_there() {
    let text = "container: {nodes: {A: {cpu: 1}, B: {cpu: 1}, C: {cpu: 0}}, edges: [[A, B], [A, \
                C], [B, C]]}
resources: {cpu: {}}
workload: {jobs: {pair: {request: {nodes: {a: {demand: {cpu: 1}}, b: {demand: {cpu: 1}}}}, \
                lifetime: 30s}}, order: listed}
bidding: {strategy: contract_net}
events: [{at: 20s, drain: B, lasts: 1s}]\n";
    let job = &run(text, 1).1.jobs[0];
    assert!(
        job.state == JobState::Finished && job.ended > Some(51_000_000_000),
        "{job:?}"
    );
}

#[test]
fn a_node_that_joins_at_time_0_is_there_from_the_start() {
    for strategy in ["contract_net", "central", "{central: {at: A}}"] {
        let triangle = TRIANGLE.replace("contract_net", strategy);
        let workload = "workload: {jobs: {db: {demand: {cpu: 1}}}, until: {jobs: 6}}";
        let (summary, _) = run(
            &format!("{triangle}{workload}\nevents: [{{at: 0s, join: B}}]\n"),
            0,
        );
        assert_eq!(summary.jobs().counts.running, 6, "{strategy}");
    }
}

#[test]
fn jobs_wait_for_capacity_without_a_common_queue() {
    let text = "container: {nodes: {A: {cpu: 2}, B: {cpu: 2}}, edges: [[A, B]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 2}, lifetime: 20s}}, arrivals: {interval: 1s}, until: {jobs: \
                12}, when_full: wait}
bidding: {strategy: contract_net}\n";
    for seed in 0..5 {
        assert_eq!(run(text, seed).0.jobs().counts.finished, 12, "seed {seed}");
        // Jobs that can never run wait, and do not keep the run from ending.
        let (summary, _) = run(&text.replace("demand: {cpu: 2}", "demand: {cpu: 3}"), seed);
        assert_eq!(
            (summary.verdict.as_str(), summary.jobs().counts.waiting),
            ("completed", 12),
            "seed {seed}"
        );
    }
}

#[test]
fn a_job_that_may_run_at_most_once_stands_still_on_the_smaller_side_of_a_cut() {
    for seed in 0..10 {
        let text = format!(
            "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}, at_most_once: true}}}}, \
             until: {{jobs: 3}}}}\nevents: [{{at: 20s, partition: A, lasts: 100s}}]\n"
        );
        // The invariants of the run say that no two copies ran at the same time.
        assert_eq!(run(&text, seed).0.jobs().counts.running, 3, "seed {seed}");
    }
}

#[test]
fn beyond_a_cut_that_never_heals_a_job_runs_again_unless_it_may_run_at_most_once() {
    for (at_most_once, copies) in [(false, 2), (true, 1)] {
        for node in ["A", "B", "C"] {
            let text = format!(
                "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}, at_most_once: \
                 {at_most_once}}}}}, until: {{jobs: 1}}}}
events: [{{at: 20s, partition: {node}}}]\n"
            );
            let (_, outcome) = run(&text, 1);
            let has_room = outcome
                .reservations
                .iter()
                .filter(|it| it.to.is_none())
                .count();
            assert_eq!(
                (outcome.jobs[0].state, has_room),
                (JobState::Running, copies),
                "{text}"
            );
        }
    }
}

#[test]
fn a_second_copy_that_is_left_after_a_cut_has_healed_is_noticed() {
    let plan = |lasts: &str| {
        let workload = "workload: {jobs: {db: {demand: {cpu: 1}}}, until: {jobs: 1}}";
        let events = format!("events: [{{at: 20s, partition: A{lasts}}}]");
        plan_of_text(
            "outages",
            &format!("version: 1\nname: outages\n{TRIANGLE}{workload}\n{events}\n"),
        )
    };
    let still_cut = Registry::default().run(&plan(""), 1, None, &Control::default());
    let mut still_cut = still_cut.expect("the plan can be run");
    still_cut.run = Registry::default()
        .resolve(&plan(", lasts: 60s"), 1)
        .unwrap()
        .into();
    let summary = summarise(&still_cut.run.plan, 1, &still_cut, Measured::default());
    let broken: Vec<_> = summary
        .invariants
        .iter()
        .filter(|it| it.is_violated())
        .map(|it| &it.name)
        .collect();
    assert_eq!(broken, ["nothing_leaks", "never_twice"]);
}

#[test]
fn jobs_that_may_run_at_most_once_also_start_long_after_the_last_fault() {
    let text = format!(
        "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}, at_most_once: true}}}}, \
         arrivals: {{rate: 0.002}}, until: {{jobs: 6}}}}
events: [{{at: 20s, partition: A, lasts: 1s}}]\nrun: {{until: {{time: 10h}}}}\n"
    );
    assert_eq!(run(&text, 1).0.jobs().counts.running, 6);
}

#[test]
fn a_job_that_may_run_at_most_once_and_runs_from_the_start_does_not_wait_for_a_quorum() {
    let text = format!(
        "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}, at_most_once: true, running: \
         [A]}}}}, until: {{jobs: 1}}}}
events: [{{at: 200s, link_down: [B, C]}}]\n"
    );
    assert_eq!(run(&text, 1).1.interrupted.len(), 0);
}

#[test]
fn related_jobs_that_may_run_at_most_once_keep_their_condition_and_all_get_their_turn() {
    let text = "container: {generate: {topology: path, nodes: 6}, attributes: {cpu: {constant: \
                1}, zone: {constant: a}}}
resources: {cpu: {}}
workload:
  jobs: {db: {demand: {cpu: 1}, at_most_once: true, lifetime: 100s, replicas: 3, where: [{at_most: \
                {attribute: zone, count: 2}}]}}
  arrivals: {rate: 0.01}
  until: {jobs: 12}
  when_full: wait
events: [{at: 1s, link_down: [n0, n1], lasts: 10ms}]
network: {latency: {uniform: [1ms, 10ms]}, loss: 0.05}
bidding: {strategy: contract_net}
run: {until: {time: 10h}}
";
    for seed in 0..20 {
        assert_eq!(run(text, seed).0.jobs().counts.finished, 12, "seed {seed}");
    }
}

#[test]
fn live_nodes_take_the_jobs_of_time_0_and_may_be_drained_while_they_run_them() {
    let text = format!(
        "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 4}}, replicas: 3}}}}, until: {{jobs: \
         3}}, when_full: wait}}
events: [{{at: 200ms, drain: B}}]\nrun: {{runtime: live, until: {{time: 400ms}}}}\n"
    );
    assert_eq!(run(&text, 1).0.jobs().counts.refused, 0);
}

/// A wake-up is about a millisecond late, and several jobs arrive in that time.
#[test]
fn a_live_node_takes_exactly_the_jobs_that_arrive_while_it_is_up() {
    let text = format!(
        "{}workload: {{jobs: {{j: {{demand: {{cpu: 0.001}}}}}}, arrivals: {{interval: 0.13ms}}, \
         until: {{jobs: 600}}, lifetime: 5ms}}
events: [{{at: 0ms, crash: A, lasts: 50ms}}]\n",
        TRIANGLE
    );
    let refused = |runtime: &str| {
        run(
            &format!("{text}run: {{runtime: {runtime}, until: {{time: 300ms}}}}\n"),
            1,
        )
        .0
        .jobs()
        .counts
        .refused
    };
    assert!(refused("virtual") > 0 && refused("live") == refused("virtual"));
}

#[test]
fn faults_in_the_moment_of_a_start_or_an_arrival_violate_no_invariant() {
    for strategy in ["contract_net", "{central: {at: A}}"] {
        let triangle = TRIANGLE.replace("contract_net", strategy);
        let running =
            "{jobs: {db: {demand: {cpu: 4}, running: [B]}}, until: {jobs: 3}, when_full: wait}";
        run(
            &format!(
                "{triangle}workload: {running}\nevents: [{{at: 0s, crash: B, lasts: 50ms}}]\n"
            ),
            1,
        );
        let arriving =
            "{jobs: {db: {demand: {cpu: 1}}}, arrivals: {interval: 1s}, until: {jobs: 8}}";
        for seed in 0..5 {
            run(
                &format!(
                    "{triangle}workload: {arriving}\nevents: [{{at: 2s, crash: [B, C], lasts: \
                     3s}}]\n"
                ),
                seed,
            );
        }
    }
}

#[test]
fn a_run_of_jobs_may_end_without_any_node() {
    for strategy in ["contract_net", "central", "{central: {at: A}}"] {
        let text = format!(
            "{}workload: {{jobs: {{db: {{demand: {{cpu: 1}}}}}}, until: {{jobs: 2}}}}\nevents: \
             [{{at: 20s, crash: [A, B, C]}}]\n",
            TRIANGLE.replace("contract_net", strategy)
        );
        assert_eq!(run(&text, 1).0.jobs().counts.running, 0, "{strategy}");
    }
}

/// A small cluster with two kinds of jobs, and a few faults. Half of the faults last forever. With
/// odd seeds, latencies are constant and everything happens at whole seconds, so that timers tie.
fn random_scenario(seed: u64, strategy: &str) -> String {
    let has_ties = seed % 2 == 1;
    let milliseconds = |time: usize| {
        if has_ties {
            time.next_multiple_of(1_000)
        } else {
            time
        }
    };
    let mut dice = Dice { seed, thrown: 0 };
    let count = 4 + dice.below(5);
    let nodes: Vec<_> = (0..count)
        .map(|node| format!("n{node}: {{cpu: {}}}", 1 + dice.below(4)))
        .collect();
    let links = (1..count)
        .chain(2..count)
        .map(|node| format!("[n{}, n{node}]", dice.below(node)));
    let links = Vec::from_iter(BTreeSet::from_iter(links));
    let mut kind = || {
        let task = format!("demand: {{cpu: {}}}", 1 + dice.below(2));
        let tasks = match dice.below(4) {
            0 if strategy == "contract_net" => {
                format!("request: {{nodes: {{a: {{{task}}}, b: {{{task}}}}}}}")
            }
            1 => format!("{task}, where: [{{diff: {{}}}}]"),
            _ => task,
        };
        let lifetime = ["", ", lifetime: 5s", ", lifetime: 100s"][dice.below(3)];
        format!(
            "{{{tasks}, at_most_once: {}, priority: {}{lifetime}}}",
            dice.below(2) == 0,
            dice.below(4) / 3
        )
    };
    let kinds = format!("a: {}, b: {}", kind(), kind());
    let rate: f64 = [1.0, 0.2, 0.02][dice.below(3)];
    let jobs = 1 + dice.below(12);
    let events = (0..=dice.below(3)).map(|_| {
        let fault = ["partition", "partition", "crash", "drain"][dice.below(4)];
        let lasts = [
            String::new(),
            format!(", lasts: {}ms", milliseconds(100 + dice.below(60_000))),
        ];
        format!(
            "{{at: {}ms, {fault}: n{}{}}}",
            milliseconds(1 + dice.below(40_000)),
            dice.below(count),
            lasts[dice.below(2)]
        )
    });
    let [nodes, links, events] = [nodes, links, events.collect()].map(|list| list.join(", "));
    let mut arrivals = format!("rate: {rate}");
    let mut latency = "{uniform: [1ms, 10ms]}";
    let mut heartbeat = 10;
    if has_ties {
        arrivals = format!("interval: {}s", 1.0 / rate);
        // Nodes report at multiples of a 64th of the heartbeat.
        latency = ["0ms", "1ms", "15625us", "1s"][dice.below(4)];
        heartbeat = [1, 2, 10, 32][dice.below(4)];
    }
    let strategy = strategy.replace("at: ", &format!("heartbeat: {heartbeat}, at: "));
    format!(
        "container: {{nodes: {{{nodes}}}, edges: [{links}]}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{{kinds}}}, arrivals: {{{arrivals}}}, until: {{jobs: {jobs}}}, when_full: \
         wait}}
events: [{events}]
network: {{latency: {latency}}}
bidding: {{strategy: {strategy}}}
run: {{until: {{time: 1000h, messages: 1000000}}}}
"
    )
}

#[test]
fn random_runs_end_and_keep_all_invariants_also_if_faults_last_forever() {
    // In case 1736, a list of all jobs overtakes an earlier one on its way to a server.
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    for seed in (first..first + cases("HUDDLE_SCHEDULES", 100)).chain([1736]) {
        for strategy in [
            "contract_net",
            "{central: {at: n0}}",
            "{central: {at: [n0, n1, n2]}}",
        ] {
            let text = random_scenario(seed, strategy);
            assert_eq!(
                run(&text, seed).0.verdict,
                "completed",
                "seed {seed}\n{text}"
            );
        }
    }
}

/// How many jobs run at the end.
fn running(text: &str) -> u64 {
    run(&format!("resources: {{cpu: {{}}}}\n{text}"), 0)
        .0
        .jobs()
        .counts
        .running
}

#[test]
fn the_crash_of_a_deep_zone_loses_no_job_also_soon_after_the_start() {
    for at in ["3s", "100s"] {
        let text = format!(
            "container: {{pools: {{a: {{count: 30, cpu: 1, zone: a}}, b: {{count: 30, cpu: 4, \
             zone: b}}}}, generate: {{topology: ring}}}}
workload: {{jobs: {{j: {{demand: {{cpu: 1}}, replicas: 2, running: [a-14, a-15]}}}}, order: \
             listed}}
bidding: {{strategy: {{contract_net: {{reach: all}}}}}}\nevents: [{{at: {at}, crash: {{zone: a}}, \
             lasts: 30s}}]"
        );
        assert_eq!(running(&text), 2, "at {at}");
    }
}

#[test]
fn a_zone_that_is_drained_counts_for_a_spread_and_one_that_is_down_does_not() {
    for strategy in [
        "central",
        "{contract_net: {reach: all}}",
        "{central: {at: n0}}",
    ] {
        for (fault, expected) in [("crash", 12), ("leave", 12), ("drain", 2)] {
            let text = format!(
                "container: {{generate: {{topology: complete, nodes: 6}}, attributes: {{cpu: \
                 {{constant: 9}}, zone: {{cycle: [a, b, c]}}}}}}
workload:
  jobs: {{web: {{demand: {{cpu: 1}}, where: [{{spread: {{attribute: zone, skew: 1}}}}]}}}}
  arrivals: {{interval: 300s}}
  until: {{jobs: 12}}
  when_full: wait
bidding: {{strategy: {strategy}}}
events: [{{at: 1s, {fault}: {{zone: c}}}}]
run: {{until: {{time: 10h}}}}"
            );
            assert_eq!(running(&text), expected, "{strategy}, {fault}");
        }
    }
}

#[test]
fn a_job_that_runs_from_the_start_survives_a_crash_at_time_0() {
    for rest in ["", ", lasts: 5s", ", lasts: 5s, memory: true"] {
        let workload = "workload: {jobs: {db: {demand: {cpu: 1}, running: [A]}}, order: listed}";
        let (summary, _) = run(
            &format!("{TRIANGLE}{workload}\nevents: [{{at: 0s, crash: A{rest}}}]"),
            0,
        );
        assert_eq!(summary.jobs().counts.running, 1, "{rest}");
    }
}

#[test]
fn a_job_that_may_run_at_most_once_does_not_run_twice_after_a_node_has_left() {
    let start = "container: {nodes: {A: {cpu: 4}, B: {cpu: 4}, C: {cpu: 0}}, edges: [[A, C], [B, \
                 C]]}
workload: {jobs: {db: {demand: {cpu: 1}, at_most_once: true, running: [B]}}, order: listed}";
    for (strategy, events) in [
        ("contract_net", "{at: 100ms, leave: C, lasts: 30s}"),
        (
            "{central: {at: C}}",
            "{at: 20s, leave: B}, {at: 21s, partition: B, lasts: 60s}, {at: 30s, restart: B, \
             memory: true}",
        ),
        (
            "{central: {at: C}}",
            "{at: 19s, partition: B, lasts: 20s}, {at: 20s, leave: B}, {at: 30s, restart: B, \
             memory: true}",
        ),
    ] {
        assert_eq!(
            running(&format!(
                "{start}\nbidding: {{strategy: {strategy}}}\nevents: [{events}]"
            )),
            1,
            "{events}"
        );
    }
}

#[test]
fn a_job_that_may_run_at_most_once_survives_the_loss_of_an_entry_with_one_neighbour() {
    let text = "container: {nodes: {A: {cpu: 0}, B: {cpu: 4}, C: {cpu: 4}, D: {cpu: 4}}, edges: \
                [[A, B], [B, C], [B, D], [C, D]]}
workload: {jobs: {db: {demand: {cpu: 1}, at_most_once: true}}, order: listed}
bidding: {strategy: contract_net}\nevents: [{at: 20s, crash: A}]";
    let (summary, outcome) = run(&format!("resources: {{cpu: {{}}}}\n{text}"), 0);
    assert_eq!(
        (outcome.jobs[0].job.entry.0, summary.jobs().counts.running),
        (0, 1)
    );
}

#[test]
fn a_node_that_returns_and_stops_again_at_once_keeps_no_reservation() {
    for memory in [false, true] {
        let text = format!(
            "container: {{nodes: {{S: {{cpu: 0}}, A: {{cpu: 1}}}}, edges: [[S, A]]}}
workload: {{jobs: {{j: {{demand: {{cpu: 1}}}}}}, order: listed}}\nbidding: {{strategy: {{central: \
             {{at: S}}}}}}
events: [{{at: 10s, crash: A, lasts: 10s, memory: true}}, {{at: 20s, crash: A, lasts: 10s, memory: \
             {memory}}}]"
        );
        assert_eq!(running(&text), 1);
    }
}

#[test]
fn the_heartbeats_of_a_quiet_network_do_not_depend_on_when_its_last_fault_comes() {
    let per_node = |events: &str| {
        let text = format!(
            "container: {{generate: {{topology: ring, nodes: 6}}, attributes: {{cpu: {{constant: \
             1}}}}}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{web: {{demand: {{cpu: 1}}, lifetime: 10h}}}}, until: {{jobs: 1}}}}
run: {{until: {{time: 20h}}}}
events: [{events}]
bidding: {{strategy: contract_net}}
"
        );
        run(&text, 0).0.heartbeats_per_node_s
    };
    // The job never gets to its end, but its timer does.
    let drain_at = |at: &str| {
        (0..6)
            .map(|node| format!("{{at: {at}, drain: n{node}}}"))
            .collect::<Vec<_>>()
            .join(", ")
    };
    let ratio = per_node(&drain_at("1s")) / per_node(&drain_at("100s"));
    assert!((0.9..1.1).contains(&ratio), "{ratio}");
}

#[test]
fn under_the_raw_transport_faults_cost_jobs_but_violate_no_invariant() {
    let jobs =
        "workload: {jobs: {web: {demand: {cpu: 0.01}}}, arrivals: {rate: 10}, until: {jobs: 30}}";
    let counts = |rest: &str| {
        let (summary, _) = run(&format!("{TRIANGLE}{jobs}\n{rest}\n"), 0);
        let counts = &summary.jobs().counts;
        (counts.refused, counts.waiting > 0, counts.lost > 0)
    };
    // A job whose message is lost hangs at its entry.
    assert_eq!(
        counts("network: {transport: raw, loss: 0.2}"),
        (0, true, false)
    );
    assert_eq!(
        counts("network: {transport: raw}\nevents: [{at: 60s, crash: [A, B]}]"),
        (0, false, true)
    );
}

#[test]
fn a_node_that_has_returned_is_not_called_down() {
    let text = "container: {nodes: {a: {cpu: 1}, server: {cpu: 0}}, edges: [[a, server]]}
resources: {cpu: {}}
workload: {order: listed, jobs: {web: {demand: {cpu: 1}, running: [a]}}}
events: [{at: 5s, partition: [server]}, {at: 10s, crash: a, lasts: 1s, memory: true}]
bidding: {strategy: {central: {at: server}}}
";
    let (summary, _) = run(text, 0);
    let why = &summary.jobs().unplaced[0].why;
    assert!(
        why.contains("out of reach") && !why.contains("down"),
        "{why}"
    );
}

#[test]
fn a_scheduler_on_a_node_refuses_new_jobs_while_one_waits_that_has_lost_its_node() {
    let text = TRIANGLE.replace("contract_net", "{central: {at: A}}")
        + "workload: {jobs: {web: {demand: {cpu: 4}}}, arrivals: {interval: 1s}, until: {jobs: \
           20}}
events: [{at: 5s, drain: B}]";
    let (summary, _) = run(&text, 0);
    let counts = &summary.jobs().counts;
    assert_eq!((counts.running, counts.waiting, counts.refused), (2, 1, 17));
}

#[test]
fn a_node_that_has_lost_a_label_since_its_bid_does_not_take_the_job() {
    let text = TRIANGLE.replace("cpu: 4", "cpu: 40, disk: hdd")
        + "workload: {jobs: {db: {demand: {cpu: 1}, where: {disk: hdd}}}, arrivals: {interval: \
           50ms}, until: {jobs: 60}}
network: {latency: 50ms}
events: [{at: 2s, attributes: {node: {disk: hdd}, values: {disk: ssd}}}]";
    let (_, outcome) = run(&text, 0);
    let last = outcome
        .reservations
        .iter()
        .map(|reservation| reservation.from)
        .max();
    assert!(
        last.is_some_and(|last| (1_500_000_000..=2_000_000_000).contains(&last)),
        "{last:?}"
    );
}

#[test]
fn a_node_that_is_given_up_by_mistake_shortly_before_the_end_still_stops_its_copies() {
    let text = TRIANGLE.replace(
        "contract_net",
        "{central: {at: A, not_ready_after: 12, evict_after: 1}}",
    ) + "workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {interval: 30s}, until: \
                    {jobs: 4}}
credits: spread
network: {loss: 0.4}";
    let duplicated = (0..20).filter(|seed| {
        run(&text, *seed)
            .0
            .jobs()
            .disruptions
            .as_ref()
            .is_some_and(|it| it.duplicated > 0)
    });
    assert!(duplicated.count() >= 5);
}

#[test]
fn a_job_that_may_run_at_most_once_leaves_a_drained_node_within_a_second() {
    // The first of these times is also one at which it renews its quorum lease.
    for at in ["20s", "21s"] {
        let text = format!(
            "{TRIANGLE}workload: {{jobs: {{db: {{demand: {{cpu: 1}}, running: [A], at_most_once: \
             true}}}}, order: listed}}
events: [{{at: {at}, drain: A, lasts: 100s}}]\n"
        );
        let disturbed = run(&text, 0)
            .0
            .jobs()
            .disruptions
            .clone()
            .expect("a node was drained");
        assert!(
            disturbed.resumed == 1 && disturbed.longest_outage_ms < Some(1_000.0),
            "{at}: {disturbed:?}"
        );
    }
}

#[test]
fn a_job_does_not_run_again_if_its_node_is_drained_in_the_moment_of_its_end() {
    let text = "container: {nodes: {A: {cpu: 1}}}\nresources: {cpu: {}}\nbidding: {strategy: \
                contract_net}
workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 10s}}, order: listed}\nevents: [{at: 10s, drain: \
                A, lasts: 1s}]\n";
    assert_eq!(run(text, 0).1.reservations.len(), 1);
}

#[test]
fn a_job_ran_twice_whichever_of_its_tasks_did() {
    for [one, other] in [[1, 2], [2, 1]] {
        let text = format!(
            "container: {{nodes: {{A: {{cpu: 1}}, B: {{cpu: 2}}, C: {{cpu: 0}}}}, edges: [[A, B], \
             [A, C], [B, C]]}}
resources: {{cpu: {{}}}}\nbidding: {{strategy: contract_net}}\ncredits: spread
workload: {{jobs: {{j: {{request: {{nodes: {{x: {{demand: {{cpu: {one}}}}}, y: {{demand: {{cpu: \
             {other}}}}}}}}}}}}}, order: listed}}
events: [{{at: 10s, attributes: {{node: C, values: {{cpu: 3}}}}}}, {{at: 20s, leave: A}}]\n"
        );
        assert_eq!(
            run(&text, 0)
                .0
                .jobs()
                .disruptions
                .as_ref()
                .map(|it| it.duplicated),
            Some(1),
            "{one}, {other}"
        );
    }
}
