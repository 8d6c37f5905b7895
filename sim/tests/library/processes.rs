//! A run that several processes simulate together has the same outcome and the same events as with
//! one process, also if it is stopped and resumed. The processes are threads here.
//!
//! `HUDDLE_SCENARIO` selects shipped scenarios by a part of their name. `HUDDLE_SCHEDULES` sets the
//! number of random runs, from `HUDDLE_FIRST_SCHEDULE` on.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use huddle_samples::effort::some_of;
use huddle_sim::Registry;
use huddle_sim::event::{Event, Observer};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{Plan, RuntimeKind};
use huddle_sim::runtime::{
    Checkpointed, Checkpoints, Control, PeerError, Peers, RuntimeError, ThreadPeers, Unsupported,
};

use crate::support::faulty::{Case, case};
use crate::support::{
    cases, from_environment, is_thorough, plan_with, quick_or_thorough, shipped, shipped_file, stem,
};

/// For `ten-thousand`: still enough nodes for windows.
const FEWER_NODES: [(&str, &str); 2] = [
    ("container.generate.nodes", "3000"),
    ("expect", "{verdict: converged}"),
];

/// The outcome of a run in words, and its events if it is observed.
fn run(
    plan: &Plan,
    seed: u64,
    control: &Control,
    is_observed: bool,
) -> Result<(String, Vec<Event>), RuntimeError> {
    let mut events = Vec::new();
    let observer = is_observed.then_some(&mut events as &mut dyn Observer);
    let registry = Registry::default();
    // How many nodes share what they hold depends on who simulates them.
    let outcome = Outcome {
        bytes_per_node: 0.0,
        ..registry.run(plan, seed, observer, control)?
    };
    Ok((format!("{outcome:?}"), events))
}

fn run_alone(plan: &Plan, seed: u64) -> (String, Vec<Event>) {
    run(plan, seed, &Control::default(), true).expect("the run is possible")
}

/// Compares a run without other processes with runs among up to three, of which only the first
/// records.
fn compare(plan: &Plan, seed: u64, name: &str) {
    let alone = run_alone(plan, seed);
    for count in quick_or_thorough(2..=2, 1..=3) {
        let all = ThreadPeers::run(count, |process| {
            let is_first = process.own() == 0;
            run(
                plan,
                seed,
                &Control::default().with_peers(Arc::new(process)),
                is_first,
            )
            .expect("nobody is lost")
        });
        assert!(
            all[0].1 == alone.1,
            "{name}: {count} processes report other events"
        );
        for (process, (outcome, _)) in all.iter().enumerate() {
            assert!(
                *outcome == alone.0,
                "{name}: process {process} of {count} has another outcome"
            );
        }
    }
}

#[test]
fn shipped_scenarios_end_alike_with_several_processes() {
    let part = std::env::var("HUDDLE_SCENARIO").unwrap_or_default();
    for path in some_of(shipped().iter().filter(|path| stem(path).contains(&part))) {
        let plan = match stem(path) {
            "ten-thousand" => plan_with(path, &FEWER_NODES),
            "robot-fleet" if !is_thorough() => continue,
            _ => plan_with(path, &[]),
        };
        if plan.run.runtime == RuntimeKind::Virtual && plan.work.has_views() {
            compare(&plan, plan.run.seed, stem(path));
        }
    }
}

#[test]
fn random_runs_with_faults_end_alike_with_several_processes() {
    let strategies = ["coalition", "cbba", "classic", "classic_sync"];
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    // In case 5112, equal bids mean something else after the request has changed.
    for seed in (first..first + cases("HUDDLE_SCHEDULES", 100)).chain([5112]) {
        let Case { mut plan, dead, .. } = case(seed);
        if dead.len() == plan.instance.container.len() {
            continue;
        }
        plan.bidding.strategy = strategies[seed as usize % strategies.len()].to_owned();
        // The low limit stops runs early, so that all processes must find the same last message.
        for limit in [2_000, 1 + seed % 100] {
            plan.run.until.messages = limit;
            compare(
                &plan,
                seed,
                &format!(
                    "{} in case {seed}, up to {limit} messages",
                    plan.bidding.strategy
                ),
            );
        }
    }
}

#[test]
fn jobs_are_refused_by_every_process() {
    for name in ["zones-fail", "frameworks"] {
        let plan = plan_with(&shipped_file(name), &[]);
        let ends = ThreadPeers::run(2, |process| {
            let control = Control::default().with_peers(Arc::new(process));
            run(&plan, 1, &control, false)
        });
        for end in ends {
            let is_refused = matches!(
                end,
                Err(RuntimeError::Unsupported(
                    Unsupported::JobsInSeveralProcesses
                ))
            );
            assert!(is_refused, "{name}");
        }
    }
}

/// A process that is lost after so many exchanges.
struct Mortal {
    process: ThreadPeers,
    left: AtomicU64,
}

impl Peers for Mortal {
    fn own(&self) -> usize {
        self.process.own()
    }

    fn count(&self) -> usize {
        self.process.count()
    }

    fn exchange(&self, given: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, PeerError> {
        match self.left.fetch_sub(1, Ordering::Relaxed) {
            0 => Err(PeerError::Closed),
            _ => self.process.exchange(given),
        }
    }
}

#[test]
fn nodes_that_are_not_watched_count_with_several_processes_too() {
    // The first run ends before most nodes agree, and so before any sample has looked at all of
    // them.
    let runs = [("15ms", "Exhausted"), ("1s", "Converged")];
    for (time, verdict) in runs.into_iter().take(quick_or_thorough(1, 2)) {
        let settings = [
            ("container.generate.nodes", "17000"),
            ("request", "{nodes: {front: {type: task}}}"),
            ("conditions", "[]"),
            ("run.until.time", time),
            ("expect", "{}"),
        ];
        let plan = plan_with(&shipped_file("ten-thousand"), &settings);
        let (outcome, _) = run(&plan, 1, &Control::default(), false).expect("the run is possible");
        assert!(
            outcome.contains(verdict) && outcome.contains("watched: Some("),
            "{time}"
        );
        compare(&plan, 1, time);
        compare_stopped(&plan, time);
    }
}

#[test]
fn near_the_limit_processes_need_fewer_exchanges_than_messages() {
    let smaller = [
        ("container.generate.nodes", "500"),
        ("expect", "{}"),
        ("run.until.messages", "3000"),
    ];
    let plan = plan_with(&shipped_file("ten-thousand"), &smaller);
    let ends = ThreadPeers::run(2, |process| {
        let peers = Arc::new(Mortal {
            process,
            left: AtomicU64::new(300),
        });
        run(&plan, 1, &Control::default().with_peers(peers), true)
            .expect("300 exchanges are enough")
    });
    assert!(ends[0].0.contains("delivered: 3000,"));
    assert!(ends[0] == run_alone(&plan, 1));
}

/// Compares a run without other processes with one of two processes that are stopped and resumed
/// again and again.
fn compare_stopped(plan: &Plan, name: &str) {
    let alone = run_alone(plan, 1);
    let folder = tempfile::tempdir().expect("there is room");
    let attempt = |exchanges: u64| {
        ThreadPeers::run(2, |process| {
            let own = process.own();
            // The second process is lost first.
            let peers = Arc::new(Mortal {
                process,
                left: AtomicU64::new(exchanges + 1 - own as u64),
            });
            let checkpoints = Checkpoints::open(
                &folder.path().join(own.to_string()),
                Duration::ZERO,
                &*peers,
            )?;
            let control =
                Control::default().with_peers(Arc::new(Checkpointed { peers, checkpoints }));
            run(plan, 1, &control, own == 0)
        })
    };
    let mut attempts = (1..).map(|number| attempt(number * number * 4));
    let mut stops = 0;
    let mut ends = Vec::new();
    while ends.len() < 2 {
        ends = attempts
            .next()
            .into_iter()
            .flatten()
            .filter_map(Result::ok)
            .collect();
        stops += 1;
    }
    assert!(stops > 2, "{name}: it was hardly ever stopped");
    assert!(
        ends.iter().all(|(outcome, _)| *outcome == alone.0),
        "{name}: another outcome"
    );
    assert!(ends[0].1 == alone.1, "{name}: other events");
}

#[test]
fn a_run_that_is_stopped_again_and_again_ends_as_if_it_never_was() {
    for (name, plan) in [
        (
            "a large run",
            plan_with(&shipped_file("ten-thousand"), &FEWER_NODES),
        ),
        ("faults", case(7).plan),
        ("a cycle", plan_with(&shipped_file("never-settles"), &[])),
    ] {
        compare_stopped(&plan, name);
    }
}

#[test]
fn a_run_that_is_cancelled_when_a_checkpoint_is_due_can_be_resumed() {
    let plan = plan_with(&shipped_file("triangle"), &[]);
    let folder = tempfile::tempdir().expect("there is room");
    let attempt = |is_cancelled: bool| {
        let mut ends = ThreadPeers::run(1, |peers| {
            let checkpoints = Checkpoints::open(folder.path(), Duration::ZERO, &peers)?;
            let control = Control::default().with_peers(Arc::new(Checkpointed {
                peers: Arc::new(peers),
                checkpoints,
            }));
            if is_cancelled {
                control.cancel();
            }
            run(&plan, 1, &control, true)
        });
        ends.remove(0).expect("the plan can be run")
    };
    let alone = run_alone(&plan, 1);
    assert!(attempt(true) != alone);
    assert!(attempt(false) == alone);
}

#[test]
fn paths_are_the_same_in_several_processes_also_after_a_link_fails() {
    for strategy in ["coalition", "ascending", "cbba"] {
        let set = [
            ("bidding.strategy", strategy),
            ("events", "[{at: 1s, link_down: [core, vault]}]"),
        ];
        let plan = plan_with(&shipped_file("service-chain"), &set);
        compare(&plan, 0, strategy);
    }
}
