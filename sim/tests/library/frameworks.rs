//! Frameworks on small random clusters, with and without faults, whoever places their hosts; and on
//! a real log.

use std::collections::BinaryHeap;
use std::sync::Arc;

use huddle_samples::real_data;
use huddle_sim::Registry;
use huddle_sim::framework::{
    Backlog, Controller, Fixed, Framework, FrameworkOutcome, Greedy, Pid, Proportional,
    add_frameworks, frameworks_of, outcomes_of,
};
use huddle_sim::model::{Container, ContainerBuilder, ContainerId, Instance, Value};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::faults::{Fault, FaultEvent};
use huddle_sim::plan::{Bidding, Distribution, Nanos, Plan, SECOND};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{self, Overrides};
use huddle_sim::workload::outcome::{Execution, JobState};
use huddle_sim::workload::{Kind, Resource, Until, WHOLE, Workload};

use crate::support::{Dice, plan_of_text};

fn container(dice: &mut Dice, nodes: usize) -> Container {
    let mut builder = ContainerBuilder::default();
    for number in 0..nodes {
        let node = builder.node(format!("n{number}"));
        builder.attribute(node, "cpu", 1 + dice.below(3) as i64);
        if number > 0 {
            builder.undirected(node, ContainerId::at(dice.below(number)));
        }
    }
    builder.build()
}

fn cpu() -> Vec<Resource> {
    vec![Resource {
        name: "cpu".into(),
        in_units: false,
    }]
}

/// A framework whose jobs need 1 to 4 hosts of one core.
fn framework(
    name: &str,
    entry: ContainerId,
    jobs: u64,
    controller: Arc<dyn Controller>,
) -> Framework {
    let kinds = (1..=4).map(|size| Kind::single(&format!("{size} cpu"), [size * WHOLE]));
    let workload = Workload {
        resources: cpu(),
        kinds: kinds.collect(),
        arrivals: Some(Distribution::Exponential {
            mean: 20 * SECOND,
            least: 0,
        }),
        lifetime: Some(Distribution::Exponential {
            mean: 60 * SECOND,
            least: SECOND,
        }),
        until: Until {
            jobs: Some(jobs),
            ..Until::default()
        },
        ..Workload::default()
    };
    Framework {
        name: name.into(),
        workload: Arc::new(workload),
        entry,
        host: [WHOLE].into_iter().collect(),
        idle: 30 * SECOND,
        startup: Distribution::Constant(0),
        controller,
    }
}

fn plan(container: Container, frameworks: Vec<Framework>, strategy: &str) -> Plan {
    let mut plan = Plan::new(
        "small",
        Instance {
            container,
            ..Instance::default()
        },
    );
    add_frameworks(&mut plan, frameworks, &cpu());
    plan.bidding = Bidding {
        strategy: strategy.to_owned(),
        ..Bidding::default()
    };
    if strategy == "contract_net" {
        plan.bidding
            .parameters
            .insert("reach".to_owned(), Value::text("all"));
    }
    plan.run.until.time = Nanos::MAX;
    plan
}

fn random_plan(dice: &mut Dice, strategy: &str) -> Plan {
    let nodes = 3 + dice.below(8);
    let container = container(dice, nodes);
    let controllers: [Arc<dyn Controller>; 5] = [
        Arc::new(Greedy),
        Arc::new(Fixed(1 + dice.below(6) as u32)),
        Arc::new(Proportional { gain: 0.5 }),
        Arc::new(Backlog {
            maximum: 1 + dice.below(12) as u32,
        }),
        Arc::new(Pid {
            gains: [1.0, 0.5, 0.0],
            ..Pid::default()
        }),
    ];
    let frameworks = (0..1 + dice.below(3)).map(|number| {
        let controller = controllers[dice.below(5)].clone();
        let entry = ContainerId::at(dice.below(nodes));
        let mut framework = framework(
            &format!("f{number}"),
            entry,
            1 + dice.below(30) as u64,
            controller,
        );
        framework.startup = Distribution::Constant(dice.below(20) as u64 * SECOND);
        framework
    });
    let frameworks = frameworks.collect();
    plan(container, frameworks, strategy)
}

/// Runs a plan, and checks what must hold for every run.
fn run(plan: &Plan, seed: u64) -> Outcome {
    let outcome = Registry::default()
        .run(plan, seed, None, &Control::default())
        .expect("it can be run");
    let summary = summarise(plan, seed, &outcome, Measured::default());
    for invariant in summary.invariants {
        let strategy = &plan.bidding.strategy;
        assert!(
            !invariant.is_violated(),
            "{strategy}, seed {seed}: {}: {}",
            invariant.name,
            invariant.message
        );
    }
    for node in plan.instance.container.nodes() {
        let has = plan
            .instance
            .container
            .attribute(node, "cpu")
            .and_then(Value::number)
            .unwrap_or(0.0);
        let free = outcome.jobs().free_capacities[node.index()].amount(0) as f64 / WHOLE as f64;
        assert_eq!(
            free, has,
            "{}, seed {seed}: node {node:?} misses a host",
            plan.bidding.strategy
        );
    }
    outcome
}

#[test]
fn every_job_finishes_or_is_too_large_and_every_host_is_released() {
    for strategy in ["central", "contract_net"] {
        for seed in 0..80 {
            let plan = random_plan(&mut Dice { seed, thrown: 0 }, strategy);
            for (framework, found) in frameworks_of(&plan)
                .iter()
                .zip(outcomes_of(&run(&plan, seed)))
            {
                let most = framework.controller.max_hosts().unwrap_or(u32::MAX);
                for job in &found.jobs {
                    let is_right = match job.state {
                        JobState::Finished => job.needs <= most,
                        state => state == JobState::TooLarge,
                    };
                    assert!(
                        is_right,
                        "{strategy}, seed {seed}: {} has {job:?}",
                        framework.name
                    );
                }
            }
        }
    }
}

#[test]
fn jobs_that_no_framework_takes_are_counted_and_a_limit_before_the_last_one_is_reported() {
    use JobState::{EntryDown, Finished, TooLarge};
    for strategy in ["central", "contract_net"] {
        let ends = |cpu: u32, rest: &str| {
            let text = format!(
                "version: 1\nname: small\ncontainer: {{nodes: {{A: {{cpu: 5}}, B: {{cpu: 5}}}}, \
                 edges: [[A, B]]}}
resources: {{cpu: {{}}}}
frameworks:
  batch:
    workload: {{jobs: {{x: {{demand: {{cpu: {cpu}}}, lifetime: 5s}}}}, arrivals: {{interval: \
                 100s}}, until: {{jobs: 3}}}}
    host: {{cpu: 1}}
    idle: 1s
    entry: A
bidding: {{strategy: {strategy}}}
{rest}"
            );
            let plan = plan_of_text("small", &text);
            let summary = crate::support::run(&plan);
            assert!(summary.has_no_violations(), "{strategy}, {rest}");
            let jobs = outcomes_of(&crate::support::outcome(&plan, None))[0]
                .clone()
                .jobs;
            (
                summary.verdict == "completed",
                Vec::from_iter(jobs.iter().map(|job| job.state)),
            )
        };
        assert_eq!(ends(11, ""), (true, vec![TooLarge; 3]), "{strategy}");
        assert_eq!(
            ends(1, "events: [{at: 50s, crash: A}]"),
            (true, vec![Finished, EntryDown, EntryDown])
        );
        assert_eq!(
            ends(1, "events: [{at: 0s, crash: A}]"),
            (true, vec![EntryDown; 3]),
            "{strategy}"
        );
        assert_eq!(
            ends(1, "run: {until: {time: 60s}}"),
            (false, vec![Finished]),
            "{strategy}"
        );
    }
}

#[test]
fn no_host_stays_reserved_whichever_nodes_and_entries_fail() {
    let mut lost = 0;
    let mut interrupted = 0;
    for strategy in ["central", "contract_net"] {
        for seed in 0..80 {
            let mut dice = Dice {
                seed,
                thrown: 1 << 20,
            };
            let mut plan = random_plan(&mut dice, strategy);
            let nodes = plan.instance.container.len();
            for _ in 0..1 + dice.below(4) {
                let node = ContainerId::at(dice.below(nodes));
                let fault = if dice.below(3) == 0 {
                    Fault::Pause(node)
                } else {
                    Fault::Crash(node)
                };
                let at = dice.below(600) as u64 * SECOND;
                plan.faults.events.push(FaultEvent {
                    at,
                    fault,
                    lasts: Some((1 + dice.below(200) as u64) * SECOND),
                });
            }
            plan.faults.events.sort_by_key(|event| event.at);
            let outcome = run(&plan, seed);
            for FrameworkOutcome {
                jobs, executions, ..
            } in outcomes_of(&outcome)
            {
                for (number, job) in jobs
                    .iter()
                    .enumerate()
                    .filter(|(_, job)| job.ended.is_some())
                {
                    let last = executions
                        .iter()
                        .rfind(|stint| stint.job as usize == number)
                        .expect("it ran");
                    // A host that was lost during the job, as the cluster saw it.
                    let is_cut = |execution: &&Execution| {
                        let crashes = |event: &FaultEvent| {
                            let (Fault::Pause(node) | Fault::Crash(node)) = event.fault else {
                                return false;
                            };
                            (node, event.at) == (execution.places[0].node, execution.ended)
                        };
                        last.hosts.contains(&execution.job)
                            && (last.from + 1..job.ended.unwrap_or(0)).contains(&execution.ended)
                            && execution.started < execution.ended
                            && plan.faults.events.iter().any(crashes)
                    };
                    let cut = outcome.jobs().interrupted.iter().find(is_cut);
                    assert!(
                        cut.is_none(),
                        "{strategy}, seed {seed}: {job:?} finishes although {cut:?}"
                    );
                }
                lost += jobs
                    .iter()
                    .filter(|job| job.state == JobState::Lost)
                    .count();
                interrupted +=
                    executions.len() - jobs.iter().filter(|job| job.started.is_some()).count();
                let waits = jobs
                    .iter()
                    .find(|job| matches!(job.state, JobState::Waiting | JobState::Running));
                assert_eq!(waits, None, "{strategy}, seed {seed}");
            }
        }
    }
    assert!(
        lost > 20 && interrupted > lost,
        "{lost} jobs lost their entry, {interrupted} a host"
    );
}

#[test]
fn no_job_finishes_on_a_host_that_is_gone_or_cut_off() {
    for strategy in ["central", "contract_net"] {
        let ends = |startup: &str, event: &str| {
            let text = format!(
                "version: 1\nname: small\ncontainer: {{nodes: {{A: {{cpu: 0}}, B: {{cpu: 1}}}}, \
                 edges: [[A, B]]}}
resources: {{cpu: {{}}}}
frameworks:
  batch:
    workload: {{jobs: {{x: {{demand: {{cpu: 1}}, lifetime: 3s}}}}, until: {{jobs: 3}}}}
    host: {{cpu: 1}}
    control: {{fixed: 1}}
    startup: {startup}
    entry: A
bidding: {{strategy: {strategy}}}
events: [{{at: 1s, {event}}}]
run: {{until: {{time: 5min}}}}"
            );
            let outcome = crate::support::outcome(&plan_of_text("small", &text), None);
            Vec::from_iter(
                outcomes_of(&outcome)[0]
                    .clone()
                    .jobs
                    .iter()
                    .filter_map(|job| Some(job.ended? / SECOND)),
            )
        };
        assert_eq!(ends("0s", "crash: B"), [0; 0], "{strategy}");
        let later = ends("0s", "crash: B, lasts: 29s");
        assert!(later.len() == 3 && later[0] >= 33, "{strategy}: {later:?}");
        if strategy == "contract_net" {
            assert_eq!(
                ends("0s", "link_down: [A, B]"),
                [3],
                "only the job that was there before the cut"
            );
            let blips =
                "link_down: [A, B], lasts: 2100ms}, {at: 5950ms, link_down: [A, B], lasts: 100ms";
            assert_eq!(
                ends("0s", blips),
                [3, 6, 9],
                "the link works for most of the second job"
            );
            let later = ends("1200ms", "crash: B, lasts: 100ms");
            assert!(
                later.len() == 3 && later[0] > 4,
                "the host was destroyed while it started: {later:?}"
            );
        }
    }
}

#[test]
fn an_event_after_the_time_limit_does_not_happen() {
    let text = "version: 1\nname: late\ncontainer: {nodes: {A: {cpu: 1}, B: {cpu: 1}}, edges: \
                [[A, B]]}\nresources: {cpu: {}}
frameworks: {batch: {workload: {jobs: {x: {demand: {cpu: 1}, lifetime: 3s}}, until: {jobs: 3}}, \
                host: {cpu: 1}}}
bidding: {strategy: contract_net}\nevents: [{at: 10h, crash: B}]\nrun: {until: {time: 1min}}";
    assert!(run(&plan_of_text("late", text), 0).ended_at <= 60 * SECOND);
}

#[test]
fn the_means_of_a_long_bursty_run_are_those_of_its_jobs() {
    // Each burst has many changes and a high ratio; the long time after it has few changes and a
    // low one.
    let text = "version: 1\nname: bursts\ncontainer: {nodes: {A: {cpu: 8}}}\nresources: {cpu: {}}
frameworks:
  batch:
    workload: {jobs: {x: {demand: {cpu: 1}, replicas: 30, lifetime: {exponential: {mean: 10s}}}}, \
                arrivals: {interval: 1000s}, until: {jobs: 9000}}
    host: {cpu: 1}
    control: {pid: {target: 3}}";
    let outcome = run(&plan_of_text("bursts", text), 0);
    let FrameworkOutcome {
        jobs,
        time_series,
        ratio,
        ..
    } = &outcomes_of(&outcome)[0];
    assert!(time_series.len() < jobs.len());
    let drawn: f64 = time_series
        .windows(2)
        .map(|rows| (rows[1].at - rows[0].at) as f64 * rows[0].means[1])
        .sum();
    let work: Nanos = jobs.iter().filter_map(|job| job.job.runs).sum();
    assert!(
        (drawn / work as f64 - 1.0).abs() < 1e-9,
        "{drawn} and {work}"
    );
    let changes = jobs.iter().flat_map(|job| {
        [
            (job.job.arrives, 1, 0),
            (job.started.unwrap(), -1, 1),
            (job.ended.unwrap(), 0, -1),
        ]
    });
    let mut changes: Vec<(Nanos, i32, i32)> = changes.collect();
    changes.sort_unstable();
    let mut waiting = 0;
    let mut running = 0;
    let mut sum = 0.0;
    let mut time = 0.0;
    for pair in changes.windows(2) {
        waiting += pair[0].1;
        running += pair[0].2;
        let passed = pair[1]
            .0
            .saturating_sub(pair[0].0.max(outcome.ended_at / 4 * 3)) as f64;
        if waiting > 0 {
            sum += passed * f64::from(running) / f64::from(waiting);
            time += passed;
        }
    }
    assert!(
        (ratio.late.unwrap() - sum / time).abs() < 1e-9,
        "{ratio:?} and {}",
        sum / time
    );
}

/// When jobs start that are served in order on so many hosts: the shortest program that can say so.
fn in_order(jobs: &[(Nanos, Nanos, u32)], hosts: u32) -> Vec<Nanos> {
    let mut free = hosts;
    let mut now = 0;
    let mut ends = BinaryHeap::new();
    let start = |(arrives, runs, needs): &(Nanos, Nanos, u32)| {
        now = now.max(*arrives);
        while let Some(std::cmp::Reverse((end, given_back))) = ends.peek().copied()
            && (end <= now || free < *needs)
        {
            ends.pop();
            now = now.max(end);
            free += given_back;
        }
        free -= needs;
        ends.push(std::cmp::Reverse((now + runs, *needs)));
        now
    };
    jobs.iter().map(start).collect()
}

#[test]
fn jobs_of_a_greedy_framework_start_as_on_a_cluster_of_their_own() {
    for seed in 0..100 {
        let mut dice = Dice {
            seed,
            thrown: 2 << 20,
        };
        let container = container(&mut dice, 6);
        let greedy = framework("greedy", ContainerId(0), 200, Arc::new(Greedy));
        let cores = container
            .nodes()
            .filter_map(|node| container.attribute(node, "cpu")?.number());
        let hosts: f64 = cores.sum();
        for (strategy, late) in [("central", 0), ("contract_net", SECOND)] {
            let plan = plan(container.clone(), vec![greedy.clone()], strategy);
            let jobs = &outcomes_of(&run(&plan, seed))[0].jobs.clone();
            let described: Vec<_> = jobs
                .iter()
                .map(|job| (job.job.arrives, job.job.runs.expect("it ends"), job.needs))
                .collect();
            for (job, start) in jobs.iter().zip(in_order(&described, hosts as u32)) {
                let started = job.started.expect("it ran");
                if strategy == "central" {
                    assert_eq!(started, start, "seed {seed}");
                } else {
                    assert!(
                        started.abs_diff(start) <= late,
                        "seed {seed}: {started} and {start}"
                    );
                }
            }
        }
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn a_fortnight_of_a_real_log_starts_in_order_with_greedy_and_ends_with_every_controller() {
    let log = real_data("workloads/KTH-SP2-1996-2.1-cln.swf.gz");
    let mean_wait = |control: &str| {
        let text = format!(
            "version: 1\nname: kth\ncontainer: {{pools: {{node: {{count: 100, cpu: \
             1}}}}}}\nresources: {{cpu: {{}}}}\nframeworks:\n  batch:\n    workload: {{file: \
             {log:?}, until: {{time: 14d}}}}\n    host: {{cpu: 1}}\n    control: {control}\n"
        );
        let plan = plan_of_text("frameworks", &text);
        let outcome = run(&plan, 0);
        let jobs = &outcomes_of(&outcome)[0].jobs;
        assert!(
            jobs.len() == 1_162 && jobs.iter().all(|job| job.state == JobState::Finished),
            "{control}"
        );
        let starts: Vec<Nanos> = jobs.iter().filter_map(|job| job.started).collect();
        if control == "greedy" {
            let described: Vec<_> = jobs
                .iter()
                .map(|job| (job.job.arrives, job.job.runs.expect("it ends"), job.needs))
                .collect();
            assert_eq!(starts, in_order(&described, 100));
        }
        let waits = jobs
            .iter()
            .zip(starts)
            .map(|(job, start)| (start - job.job.arrives) as f64 / SECOND as f64);
        waits.sum::<f64>() / 1_162.0
    };
    let greedy = mean_wait("greedy");
    assert_eq!(greedy.round(), 20_109.0);
    assert_eq!(mean_wait("{fixed: 100}"), greedy);
    assert_eq!(mean_wait("{backlog: {maximum: 100}}"), greedy);
    assert!(mean_wait("{pid: {interval: 10s}}") > 1.5 * greedy);
}

/// The outcome of a scenario with these lines on three nodes, whoever places the jobs.
fn under_both_strategies(lines: &str) -> [Outcome; 2] {
    ["central", "{contract_net: {reach: all}}"].map(|strategy| {
        let text = format!(
            "version: 1\nname: small\ncontainer: {{pools: {{n: {{count: 3, cpu: 1}}}}, generate: \
             {{topology: ring}}}}
resources: {{cpu: {{}}}}\nbidding: {{strategy: {strategy}}}\n{lines}"
        );
        crate::support::outcome(&plan_of_text("small", &text), None)
    })
}

#[test]
fn a_run_that_is_cut_short_lasts_until_its_limit() {
    let workload = "{jobs: {j: {demand: {cpu: 1}, lifetime: 10h}}, arrivals: {interval: 1min}, \
                    until: {jobs: 3}}";
    let framework = format!(
        "frameworks: {{a: {{workload: {workload}, host: {{cpu: 1}}, control: {{fixed: 2}}}}}}"
    );
    for work in [format!("workload: {workload}"), framework] {
        for outcome in under_both_strategies(&format!("{work}\nrun: {{until: {{time: 5h}}}}")) {
            assert_eq!(outcome.ended_at, 5 * 3_600 * SECOND, "{work}");
        }
    }
}

#[test]
fn the_hosts_of_a_framework_that_has_crashed_do_not_wait() {
    let lines = "frameworks: {a: {host: {cpu: 1}, control: {fixed: 2},
  workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 150s}}, arrivals: {interval: 200s}, until: \
                 {jobs: 10}}}}
events: [{at: 100s, crash: n-0, lasts: 50s}]\nrun: {until: {time: 1900s}}";
    for outcome in under_both_strategies(lines) {
        assert!(
            outcome
                .jobs()
                .jobs
                .iter()
                .all(|host| host.state != JobState::Waiting),
            "{:?}",
            outcome.jobs().jobs
        );
        assert!(
            outcome
                .jobs()
                .time_series
                .iter()
                .all(|load| load.at < 200 * SECOND || load.waiting == 0)
        );
    }
}

#[test]
fn a_job_that_arrives_at_the_time_limit_of_a_live_run_is_not_refused() {
    let text = "version: 1\nname: limit\ncontainer: {nodes: {a: {cpu: 1}, b: {cpu: 1}}, edges: \
                [[a, b]]}\nresources: {cpu: {}}
frameworks:
  t:
    workload: {jobs: {task: {demand: {cpu: 1}, lifetime: 50ms}}, arrivals: {interval: 100ms}, \
                until: {jobs: 30}}
    host: {cpu: 1}
    control: greedy
bidding: {strategy: contract_net}
run: {runtime: live, until: {time: 200ms}}";
    let outcome =
        Registry::default().run(&plan_of_text("limit", text), 0, None, &Control::default());
    let jobs = &outcomes_of(outcome.as_ref().expect("the plan can be run"))[0].jobs;
    assert!(
        !jobs.is_empty() && jobs.iter().all(|job| job.state != JobState::EntryDown),
        "{jobs:?}"
    );
}

/// A framework whose jobs need so many hosts of one core, and run for 100 s.
fn framework_of(jobs: u32, hosts: u32, more: &str) -> String {
    let workload = format!(
        "{{jobs: {{j: {{demand: {{cpu: {hosts}}}, lifetime: 100s}}}}, arrivals: {{interval: 1s}}, \
         until: {{jobs: {jobs}}}}}"
    );
    format!("frameworks: {{a: {{workload: {workload}, host: {{cpu: 1}}{more}}}}}\n")
}

#[test]
fn a_framework_waits_for_a_node_that_returns_after_more_than_a_day() {
    let lines = framework_of(1, 3, "") + "events: [{at: 10s, drain: n-1, lasts: 25h}]";
    let text = format!(
        "version: 1\nname: small\ncontainer: {{pools: {{n: {{count: 3, cpu: 1}}}}}}\nresources: \
         {{cpu: {{}}}}\n{lines}"
    );
    assert_eq!(
        outcomes_of(&run(&plan_of_text("small", &text), 0))[0].jobs[0].state,
        JobState::Finished
    );
}

#[test]
fn jobs_that_lose_their_hosts_together_start_again_in_their_order() {
    let lines = framework_of(2, 1, ", control: {fixed: 3}")
        + "events: [{at: 10s, drain: [n-0, n-1, n-2], lasts: 10s}, {at: 15s, crash: [n-1, n-2]}]";
    for outcome in under_both_strategies(&lines) {
        let ends = Vec::from_iter(
            outcomes_of(&outcome)[0]
                .jobs
                .iter()
                .filter_map(|job| job.ended),
        );
        assert!(ends.len() == 2 && ends.is_sorted(), "{ends:?}");
    }
}

#[test]
fn a_job_is_finished_if_a_host_crashes_in_the_moment_of_its_end() {
    let [central, _] = under_both_strategies(
        &(framework_of(1, 3, "") + "events: [{at: 100s, crash: n-1, lasts: 10s}]"),
    );
    assert_eq!(outcomes_of(&central)[0].jobs[0].ended, Some(100 * SECOND));
}

#[test]
fn capacity_on_a_node_that_is_cut_off_is_no_leak_while_its_lease_lasts() {
    let judged = |limit| {
        let plan = plan_of_text(
            "leak",
            &format!(
                "version: 1
name: leak
container: {{nodes: {{a: {{type: t, cpu: 1}}, b: {{type: t, cpu: 1}}}}, edges: [[a, b]]}}
resources: {{cpu: {{}}}}
frameworks:
  f:
    workload: {{jobs: {{j: {{demand: {{cpu: 1}}, lifetime: 100ms}}}}, arrivals: {{interval: \
                 10ms}}, until: {{jobs: 3}}}}
    host: {{cpu: 1}}
    control: {{fixed: 2}}
bidding: {{strategy: contract_net}}
events: [{{at: 50ms, partition: a}}]
run: {{until: {{time: {limit}}}}}
"
            ),
        );
        let outcome = Registry::default()
            .run(&plan, 0, None, &Control::default())
            .expect("it can be run");
        let invariants = summarise(&plan, 0, &outcome, Measured::default()).invariants;
        invariants
            .iter()
            .find(|invariant| invariant.name == "nothing_leaks")
            .expect("it applies to every run of jobs")
            .ok
    };
    assert_eq!(["2s", "10s", "2min"].map(judged), [None, None, Some(true)]);
}

/// What is reported of a scenario whose framework has these settings besides its jobs.
fn mistakes(settings: &str, rest: &str) -> String {
    let jobs =
        "{jobs: {a: {demand: {cpu: 1}, lifetime: 1s}}, arrivals: {rate: 1}, until: {jobs: 9}}";
    let text = format!(
        "version: 1\nname: hosts\ncontainer: {{nodes: {{A: {{cpu: 4}}}}}}\nresources: {{cpu: \
         {{}}}}\nframeworks: {{f: {{workload: {jobs}, {settings}}}}}\n{rest}"
    );
    let specs = Registry::default().specs();
    let plan = scenario::load_text(&text, "hosts.yaml".as_ref(), &Overrides::default(), &specs);
    plan.expect_err("it has a mistake").to_string()
}

#[test]
fn a_controller_with_too_many_steps_is_refused() {
    let found = mistakes("host: {cpu: 1}, control: {pid: {interval: 0s}}", "");
    let expected = "interval: found the string `0s`, expected a duration of at least `1ms`";
    assert!(found.contains(expected), "{found}");
    let found = mistakes(
        "host: {cpu: 1}, control: {pid: {interval: 1ms}}",
        "run: {until: {time: 365d}}",
    );
    let expected = "frameworks.f.control: too many control steps: 31536000000";
    assert!(found.contains(expected), "{found}");
}

#[test]
fn a_mistake_in_the_host_of_a_framework_is_reported_only_once() {
    for (host, error) in [
        ("host: {cpu: 2e9}", "cpu: found the float"),
        ("host: {cpus: 1}", "cpus: unknown resource"),
    ] {
        let found = mistakes(host, "");
        assert!(
            found.contains(error) && found.matches("frameworks.f").count() == 1,
            "{found}"
        );
    }
}
