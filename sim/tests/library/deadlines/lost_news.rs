//! Messages that are lost after an auction: requests for capacity, releases, and what the coordinator of
//! a group must hear.

use huddle_sim::workload::outcome::JobState;
use itertools::Itertools;

use super::missing_answers::line;
use crate::outages::run;
use crate::support::{Dice, cases};

/// Three tasks that need a node each.
const GANG: &str = "request: {nodes: {a: {demand: {cpu: 1}}, b: {demand: {cpu: 1}}, c: {demand: {cpu: 1}}}}, \
                    conditions: [{diff: {nodes: [a, b]}}, {diff: {nodes: [b, c]}}, {diff: {nodes: [a, c]}}]";

#[test]
fn a_gang_whose_node_does_not_answer_never_lacks_capacity() {
    let mut unanswered = 0;
    for seed in 0..cases("HUDDLE_SCHEDULES", 300) {
        let dice = &mut Dice { seed, thrown: 0 };
        // There are just enough nodes, so no other one can stand in, and a reservation that is left over
        // from one attempt is in the way of the next. The entry may have none of the tasks.
        let mut cpus = vec![0; dice.below(3)];
        cpus.extend([1; 3]);
        let text = format!(
            "{}workload:
  jobs: {{job: {{{GANG}, entry: n0}}}}
  arrivals: {{interval: 10min}}
  lifetime: 500ms
  until: {{jobs: 100}}
network: {{latency: 10ms, loss: {}, transport: raw}}
bidding: {{strategy: {{contract_net: {{reach: all, deadline: {}, attempts: {}}}}}}}
",
            line(&cpus),
            dice.pick(&[0.1, 0.3]),
            dice.pick(&["200ms", "10s"]),
            dice.pick(&[1, 2, 3]),
        );
        let (_, outcome) = run(&text, seed);
        for record in &outcome.jobs {
            assert!(
                matches!(record.state, JobState::Finished | JobState::NoAnswer),
                "seed {seed}: {record:?}\n{text}"
            );
            unanswered += usize::from(record.state == JobState::NoAnswer);
        }
    }
    assert!(unanswered > 0);
}

#[test]
fn a_run_lasts_until_the_last_release_has_arrived_and_blames_no_short_deadline() {
    let text = format!(
        "{}workload: {{jobs: {{job: {{{GANG}}}}}, lifetime: 2s, until: {{jobs: 1}}}}
network: {{latency: 2ms, loss: 0.5, transport: raw}}
bidding: {{strategy: {{contract_net: {{reach: all, deadline: 20s}}}}}}
",
        line(&[1; 3])
    );
    for seed in 0..50 {
        let (summary, outcome) = run(&text, seed);
        let mut reservations = outcome.reservations.iter();
        assert!(reservations.all(|it| it.to.is_some()), "seed {seed}");
        let mut warnings = summary.warnings.iter();
        assert!(!warnings.any(|it| it.contains("round trip")), "seed {seed}");
    }
}

#[test]
fn the_coordinator_of_a_group_hears_of_every_job_and_of_its_end() {
    for seed in 0..cases("HUDDLE_SCHEDULES", 300) {
        let dice = &mut Dice { seed, thrown: 0 };
        let count = 3 + dice.below(4);
        // The two kinds enter at different nodes, so one of them must go to the coordinator. Each job
        // needs a node of its own, so a missed end would keep that from all later ones.
        let kind = |entry: usize| {
            format!("{{demand: {{cpu: 1}}, entry: n{entry}, where: [{{diff: {{jobs: [a, b]}}}}]}}")
        };
        let text = format!(
            "{}workload:
  jobs: {{a: {}, b: {}, urgent: {{demand: {{cpu: 1}}, priority: {}}}}}
  arrivals: {{rate: 2}}
  lifetime: {{exponential: {{mean: 1s}}}}
  until: {{jobs: 30}}
  when_full: wait
network: {{latency: {{uniform: [1ms, 10ms]}}, loss: 0.3, transport: raw, duplication: {}}}
bidding: {{strategy: {{contract_net: {{reach: {}, deadline: {}}}}}}}
",
            line(&vec![1; count]),
            kind(0),
            kind(count - 1),
            dice.below(2),
            dice.pick(&[0.0, 0.2]),
            dice.pick(&["1", "all"]),
            dice.pick(&["60ms", "1s"]),
        );
        let (summary, outcome) = run(&text, seed);
        let counts = summary.jobs().counts;
        assert_eq!(counts.finished, 30, "seed {seed}: {counts:?}\n{text}");
        let again = outcome.reruns.iter().map(|it| it.job).collect_vec();
        assert_eq!(again, [0; 0], "seed {seed}\n{text}");
    }
}
