//! Deadlines and patience in random runs with faults. `HUDDLE_SCHEDULES` sets how many there are, and
//! `HUDDLE_FIRST_SCHEDULE` the first seed.

use std::collections::BTreeSet;

use huddle_sim::workload::outcome::{JobState, JobsOutcome};
use itertools::Itertools;

use crate::outages::run;
use crate::support::{Dice, cases, from_environment};

fn seeds(thorough: u64) -> std::ops::Range<u64> {
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    first..first + cases("HUDDLE_SCHEDULES", thorough)
}

/// A connected container of this many nodes, each with `cpu` or up to two more.
fn container(dice: &mut Dice, count: usize, cpu: usize) -> String {
    let nodes = (0..count).map(|node| format!("n{node}: {{cpu: {}}}", cpu + dice.below(3)));
    let nodes = nodes.format(", ").to_string();
    let links = (1..count).chain(2..count);
    let links: BTreeSet<_> = links
        .map(|node| format!("[n{}, n{node}]", dice.below(node)))
        .collect();
    format!(
        "container: {{nodes: {{{nodes}}}, edges: [{}]}}\nresources: {{cpu: {{}}}}\n",
        links.iter().format(", ")
    )
}

/// What a kind needs: one task, one that avoids its like, or two tasks.
fn tasks(dice: &mut Dice, may_be_several: bool) -> &'static str {
    match dice.below(4) {
        0 if may_be_several => {
            "request: {nodes: {a: {demand: {cpu: 1}}, b: {demand: {cpu: 1}}}}, conditions: [{diff: {nodes: [a, b]}}]"
        }
        1 => "demand: {cpu: 1}, where: [{diff: {}}]",
        2 => "demand: {cpu: 2}",
        _ => "demand: {cpu: 1}",
    }
}

fn auctions(dice: &mut Dice, deadlines: &[&str]) -> String {
    let deadline = dice.pick(deadlines);
    let reach = dice.pick(&["1", "3", "all"]);
    format!("{{contract_net: {{reach: {reach}, deadline: {deadline}}}}}")
}

fn bidding(dice: &mut Dice, strategy: &str) -> String {
    let payment = dice.pick(&["none", "first_price", "vcg"]);
    format!(
        "credits: -uniform(0, 2) - job.hops\nbidding: {{strategy: {strategy}, payment: {payment}}}\n"
    )
}

#[test]
fn under_the_raw_transport_loss_strands_no_job_and_starts_none_twice() {
    for seed in seeds(300) {
        let dice = &mut Dice { seed, thrown: 0 };
        let count = 3 + dice.below(8);
        let container = container(dice, count, 2);
        let strategy = auctions(dice, &["25ms", "60ms", "2s"]);
        let bidding = bidding(dice, &strategy);
        let when_full = dice.pick(&["refuse", "wait"]);
        let text = format!(
            "{container}{bidding}workload:
  jobs: {{a: {{{}}}, b: {{{}}}}}
  arrivals: {{rate: 10}}
  lifetime: {{exponential: {{mean: 500ms}}}}
  until: {{jobs: 30}}
  when_full: {when_full}
network: {{latency: {{uniform: [1ms, 10ms]}}, loss: 0.3, transport: raw, duplication: {}}}
",
            tasks(dice, true),
            tasks(dice, true),
            dice.pick(&[0.0, 0.2])
        );
        let (summary, outcome) = run(&text, seed);
        let counts = summary.jobs().counts;
        let refused = if when_full == "wait" {
            0
        } else {
            counts.refused
        };
        assert_eq!(
            counts.finished + refused,
            30,
            "seed {seed}: {counts:?}\n{text}"
        );
        let again = outcome.interrupted.iter().chain(&outcome.reruns);
        assert_eq!(
            again.map(|it| it.job).collect_vec(),
            [0; 0],
            "seed {seed}\n{text}"
        );
    }
}

fn events(dice: &mut Dice, nodes: usize) -> String {
    let events = (0..=dice.below(3)).map(|_| {
        let fault = dice.pick(&["partition", "crash", "crash", "drain", "leave"]);
        // Jobs arrive at whole seconds, and most of these fall into their auctions.
        let at = 1_000 * dice.below(10) + dice.below(60);
        let lasts = match dice.below(4) {
            0 => String::new(),
            1 if fault == "crash" => format!(", lasts: {}ms, memory: true", 1 + dice.below(3_000)),
            _ => format!(", lasts: {}ms", 100 + dice.below(40_000)),
        };
        format!("{{at: {at}ms, {fault}: n{}{lasts}}}", dice.below(nodes))
    });
    format!("events: [{}]\n", events.format(", "))
}

/// Each job has either started within its patience, or has been given up by then.
fn judge_patience(outcome: &JobsOutcome) -> Result<(), String> {
    let executions = outcome.executions().chain(outcome.reruns.iter().cloned());
    let starts = executions.map(|it| (it.job as usize, it.started));
    let first_starts = starts.into_grouping_map().min();
    for (job, record) in outcome.jobs.iter().enumerate() {
        let last = record.job.arrives + record.job.patience.expect("all jobs have one");
        let is_right = match first_starts.get(&job) {
            Some(started) => *started <= last && record.state != JobState::Abandoned,
            None if record.state == JobState::Abandoned => record.ended == Some(last),
            None => record.state.is_refused() && record.ended <= Some(last),
        };
        if !is_right {
            return Err(format!("job {job}: {record:?}"));
        }
    }
    Ok(())
}

#[test]
fn with_faults_the_invariants_hold_and_no_job_starts_after_its_patience() {
    let mut abandoned = 0;
    // In case 1191, an entry pauses under the raw transport before its award is confirmed.
    for seed in seeds(1_000).chain([1_191]) {
        let dice = &mut Dice { seed, thrown: 0 };
        let count = 4 + dice.below(5);
        let container = container(dice, count, 1);
        let strategy = match dice.below(8) {
            0 => "central".to_owned(),
            1 => "{central: {at: n0}}".to_owned(),
            2 => "{central: {at: [n0, n1, n2]}}".to_owned(),
            3 => "contract_net".to_owned(),
            _ => auctions(dice, &["8ms", "25ms", "300ms", "20s"]),
        };
        let bidding = bidding(dice, &strategy);
        let mut kind = || {
            format!(
                "{{{}, at_most_once: {}, priority: {}, patience: {}{}}}",
                tasks(dice, !strategy.contains("at:")),
                dice.one_in(3),
                dice.below(4) / 3,
                dice.pick(&[
                    "{uniform: [1ms, 80ms]}",
                    "2s",
                    "{exponential: {mean: 20s}}",
                    "3min"
                ]),
                dice.pick(&["", ", lifetime: 3s", ", lifetime: 40s"])
            )
        };
        let kinds = format!("a: {}, b: {}", kind(), kind());
        let text = format!(
            "{container}{bidding}{}workload:
  jobs: {{{kinds}}}
  arrivals: {{interval: 1s}}
  until: {{jobs: 10}}
  when_full: {}
network: {{latency: {{uniform: [1ms, 10ms]}}, loss: {}, transport: {}}}
",
            events(dice, count),
            dice.pick(&["refuse", "wait", "wait"]),
            dice.pick(&[0.0, 0.0, 0.2]),
            dice.pick(&["reliable", "reliable", "reliable", "raw"])
        );
        let (summary, outcome) = run(&text, seed);
        assert_eq!(summary.verdict, "completed", "seed {seed}\n{text}");
        assert_eq!(judge_patience(&outcome), Ok(()), "seed {seed}\n{text}");
        abandoned += summary
            .jobs()
            .counts
            .abandoned
            .expect("jobs have a patience");
    }
    assert!(abandoned > 0);
}
