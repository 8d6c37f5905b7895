//! Jobs that are abandoned if they wait too long. `deadlines/faults.rs` has them under faults.

use huddle_sim::plan::SECOND;
use huddle_sim::workload::outcome::JobState;
use itertools::Itertools;

use crate::deadlines::{diagnostics, star};
use crate::outages::run;
use crate::support::quick_or_thorough;

const STRATEGIES: [&str; 4] = [
    "central",
    "{central: {at: user}}",
    "contract_net",
    "{contract_net: {deadline: 50ms}}",
];

/// The share of abandoned jobs in the queue M/M/n+M, from the steady state of its birth-death process.
/// Each server completes one job a second.
fn erlang_a(servers: u32, rate: f64, mean_patience: f64) -> f64 {
    let mut weight = 1.0;
    let mut total = 1.0;
    let mut abandonments = 0.0;
    for jobs in 1..1_000_u32 {
        let leaving = f64::from(jobs.saturating_sub(servers)) / mean_patience;
        weight *= rate / (f64::from(jobs.min(servers)) + leaving);
        total += weight;
        abandonments += weight * leaving;
    }
    abandonments / total / rate
}

#[test]
fn the_share_of_abandoned_jobs_follows_the_erlang_a_formula() {
    let jobs = quick_or_thorough(30_000, 300_000);
    for rate in [2.0, 4.0, 5.0, 7.0, 10.0] {
        let text = format!(
            "container: {{nodes: {{A: {{cpu: 5}}}}}}
resources: {{cpu: {{}}}}
workload:
  jobs: {{job: {{demand: {{cpu: 1}}}}}}
  arrivals: {{rate: {rate}}}
  lifetime: {{exponential: {{mean: 1s}}}}
  patience: {{exponential: {{mean: 500ms}}}}
  when_full: wait
  until: {{jobs: {jobs}}}
"
        );
        let abandoned = run(&text, 0).0.jobs().counts.abandoned;
        let share = abandoned.expect("jobs have a patience") as f64 / f64::from(jobs);
        let expected = erlang_a(5, rate, 0.5);
        println!("{rate} jobs a second: {share:.4} for {expected:.4}");
        assert!((share - expected).abs() < 0.01, "{rate}: {share}");
    }
}

/// The state of each job on one provider of 9 CPUs, and when it started or was abandoned, in seconds.
fn fates(strategy: &str, workload: &str, rest: &str) -> Vec<(JobState, Option<u64>)> {
    let text = format!(
        "{}workload: {{{workload}, order: listed, arrivals: {{interval: 1s}}}}
bidding: {{strategy: {strategy}{rest}",
        star(1)
    );
    let (summary, outcome) = run(&text, 0);
    assert_eq!(summary.verdict, "completed");
    let fates = outcome.jobs.iter().map(|it| {
        let at = it.started.or(it.ended);
        assert!(at <= Some(outcome.ended_at), "{strategy}");
        (it.state, at.map(|at| at / SECOND))
    });
    fates.collect()
}

#[test]
fn a_run_lasts_until_the_patience_of_a_job_ends_that_never_fits() {
    let jobs =
        "jobs: {a: {demand: {cpu: 9}}, b: {demand: {cpu: 9}, patience: 1h}}, when_full: wait";
    for strategy in STRATEGIES {
        let expected = [
            (JobState::Running, Some(0)),
            (JobState::Abandoned, Some(3_601)),
        ];
        assert_eq!(fates(strategy, jobs, "}"), expected, "{strategy}");
    }
}

#[test]
fn a_job_that_is_abandoned_holds_up_no_others_and_takes_no_capacity() {
    let jobs = "jobs: {a: {demand: {cpu: 5}, lifetime: 60s}, b: {demand: {cpu: 9}, patience: 9s}, \
                c: {demand: {cpu: 4}}}";
    for (queue, start) in [
        ("wait", 10),
        ("wait, overtaking: true", 2),
        ("backfill", 10),
    ] {
        let found = fates("central", &format!("{jobs}, when_full: {queue}"), "}");
        let expected = [
            (JobState::Abandoned, Some(10)),
            (JobState::Running, Some(start)),
        ];
        assert_eq!(found[1..], expected, "{queue}");
    }
}

#[test]
fn a_job_may_start_in_the_last_moment_of_its_patience() {
    let state = |patience: &str| {
        let jobs = format!(
            "jobs: {{a: {{demand: {{cpu: 9}}, lifetime: 5s}}, b: {{demand: {{cpu: 9}}}}}}, \
             patience: {patience}, when_full: wait"
        );
        fates("central", &jobs, "}")[1].0
    };
    assert_eq!(state("4s"), JobState::Running);
    assert_eq!(state("3999ms"), JobState::Abandoned);
}

#[test]
fn a_job_that_has_started_once_runs_again_after_its_patience() {
    let jobs = "jobs: {a: {demand: {cpu: 9}}}, patience: 5s";
    for strategy in STRATEGIES {
        let found = fates(
            strategy,
            jobs,
            "}\nevents: [{at: 20s, crash: p0, lasts: 30s}]",
        );
        assert_eq!(found[0].0, JobState::Running, "{strategy}");
        assert!(found[0].1 >= Some(50), "{strategy}");
    }
}

#[test]
fn a_job_that_waits_for_a_lower_price_is_abandoned_too() {
    let jobs = "jobs: {a: {demand: {cpu: 1}, worth: 1}, b: {demand: {cpu: 1}, worth: 9}}, \
                patience: 30s, when_full: wait";
    for strategy in STRATEGIES {
        let found = fates(strategy, jobs, ", payment: vcg}\ncredits: -2");
        let states = found.iter().map(|(state, _)| *state).collect_vec();
        assert_eq!(
            states,
            [JobState::Abandoned, JobState::Running],
            "{strategy}"
        );
    }
}

#[test]
fn a_patience_must_be_positive() {
    for workload in [
        "jobs: {a: {demand: {cpu: 1}}}, patience: 0s",
        "jobs: {a: {demand: {cpu: 1}, patience: {uniform: [0s, 0s]}}}",
    ] {
        let found = diagnostics(&format!(
            "{}workload: {{{workload}, until: {{jobs: 1}}}}",
            star(1)
        ));
        assert!(
            found.contains("a patience must be longer than 0"),
            "{found}"
        );
    }
}
