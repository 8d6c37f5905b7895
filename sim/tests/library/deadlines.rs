//! Auctions of jobs that close at a deadline, against probability theory and against cases that can be
//! worked out by hand.

mod faults;
mod lost_news;
mod missing_answers;

use huddle_sim::Registry;
use huddle_sim::plan::MILLISECOND;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{Conclusion, FaultBudget, Settings};
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::workload::outcome::{JobRecord, JobState};
use itertools::Itertools;

use crate::outages::run;
use crate::support::{plan_of_text, sample_size};

/// What is wrong with a scenario.
pub fn diagnostics(text: &str) -> String {
    let text = format!("version: 1\nname: wrong\n{text}");
    let specs = Registry::default().specs();
    match load_text(&text, "wrong.yaml".as_ref(), &Overrides::default(), &specs) {
        Ok(_) => panic!("this is accepted:\n{text}"),
        Err(diagnostics) => diagnostics.to_string(),
    }
}

/// A user without capacity, and providers that are one hop away.
pub fn star(providers: usize) -> String {
    let nodes = (0..providers).map(|it| format!("p{it}: {{cpu: 9}}"));
    let edges = (0..providers).map(|it| format!("[user, p{it}]"));
    format!(
        "container: {{nodes: {{user: {{cpu: 0}}, {}}}, edges: [{}]}}\nresources: {{cpu: {{}}}}\n",
        nodes.format(", "),
        edges.format(", ")
    )
}

pub fn price(record: &JobRecord) -> f64 {
    -record.deal.as_ref().expect("it has run").payment().to_f64()
}

#[test]
fn the_bids_in_time_are_binomial_and_the_second_lowest_sets_the_price() {
    const PROVIDERS: usize = 5;
    // The binomial coefficients. An auction without any answer is repeated.
    const WAYS: [f64; 6] = [0.0, 5.0, 10.0, 10.0, 5.0, 1.0];
    let jobs = sample_size(10_000);
    // In each of these, an announcement and its answer make it with a probability of a half.
    for network in [
        "latency: 1ms, loss: 0.292893, transport: raw",
        "latency: {uniform: [0ms, 10ms]}, transport: raw",
        "latency: {uniform: [0ms, 10ms]}, transport: reliable",
    ] {
        let text = format!(
            "{}workload:
  jobs: {{job: {{demand: {{cpu: 1}}, entry: user, worth: 1}}}}
  arrivals: {{interval: 50ms}}
  lifetime: 1ms
  until: {{jobs: {jobs}}}
credits: -uniform(0, 1)
network: {{{network}}}
bidding: {{strategy: {{contract_net: {{deadline: 10ms, attempts: 20}}}}, payment: vcg}}
",
            star(PROVIDERS)
        );
        let (summary, outcome) = run(&text, 1);
        assert_eq!(summary.jobs().counts.finished, jobs, "{network}");
        let by_bids = outcome.jobs.iter().into_group_map_by(|it| it.bids_received);
        for bids in 1..=PROVIDERS {
            let records = &by_bids[&Some(bids as u32)];
            let count = records.len() as f64;
            let share = count / jobs as f64;
            let chance = WAYS[bids] / 31.0;
            let error = (chance * (1.0 - chance) / jobs as f64).sqrt();
            assert!(
                (share - chance).abs() < 3.5 * error,
                "{network}, {bids}: {share}"
            );

            // The second of k uniform numbers has the distribution Beta(2, k − 1).
            let mean = records.iter().map(|it| price(it)).sum::<f64>() / count;
            let expected = 2.0 / (bids + 1) as f64;
            let error = (expected * (1.0 - expected) / (bids + 2) as f64 / count).sqrt();
            println!(
                "{network}, {bids} bids: {share:.4} for {chance:.4}; {mean:.4} for {expected:.4}"
            );
            assert!(
                (mean - expected).abs() <= 3.5 * error,
                "{network}, {bids}: {mean}"
            );
        }
    }
}

/// Jobs on a grid of 5 by 5 nodes, whose `credits` say how far they are from the entry.
fn grid(credits: &str, network: &str, deadline: &str) -> String {
    format!(
        "container: {{generate: {{topology: grid, rows: 5, columns: 5}}, attributes: {{cpu: {{constant: 99}}}}}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{job: {{demand: {{cpu: 1}}}}}}, arrivals: {{rate: 50}}, until: {{jobs: 40}}}}
credits: {credits}
network: {{{network}}}
bidding: {{strategy: {{contract_net: {{reach: all{deadline}}}}}}}
run: {{until: {{time: 3s}}}}
"
    )
}

#[test]
fn every_bid_counts_whose_round_trip_is_shorter_than_the_deadline() {
    for transport in ["raw", "reliable"] {
        for (deadline, farthest) in [
            (", deadline: 10ms", 0),
            (", deadline: 11ms", 1),
            (", deadline: 29ms", 2),
            (", deadline: 51ms", 5),
            ("", 8),
        ] {
            let network = format!("latency: 5ms, transport: {transport}");
            let (_, outcome) = run(&grid("job.hops", &network, deadline), 0);
            for (job, record) in (0..).zip(&outcome.jobs) {
                let entry = record.job.entry.0;
                let hops =
                    |node: u32| (node % 5).abs_diff(entry % 5) + (node / 5).abs_diff(entry / 5);
                let in_time = (0..25).map(hops).filter(|hops| *hops <= farthest);
                let case = format!("{transport}{deadline}, job {job}");
                assert_eq!(
                    record.bids_received,
                    Some(in_time.clone().count() as u32),
                    "{case}"
                );
                assert_eq!(Some(hops(record.places[0].node.0)), in_time.max(), "{case}");

                // The next nodes hear of the job in any case.
                let late = outcome.late_bidders.get(&job).cloned().unwrap_or_default();
                assert!(late.iter().all(|node| hops(node.0) > farthest), "{case}");
                let next = (0..25).filter(|node| hops(*node) == farthest + 1).count();
                let listed = late.iter().filter(|node| hops(node.0) == farthest + 1);
                assert_eq!(listed.count(), next, "{case}");
            }
        }
    }
}

#[test]
fn no_auction_stays_open_beyond_its_deadline_under_any_loss() {
    for transport in ["raw", "reliable"] {
        for loss in [0.0, 0.3, 0.6, 0.9] {
            // The entry wins, so a job starts in the moment in which its auction closes.
            let network = format!(
                "latency: {{exponential: {{mean: 4ms}}}}, loss: {loss}, transport: {transport}"
            );
            let (_, outcome) = run(&grid("-job.hops", &network, ", deadline: 30ms"), 0);
            let waits = outcome
                .jobs
                .iter()
                .map(|it| it.started.map(|at| at - it.job.arrives));
            let longest = waits.map(|wait| wait.expect("all jobs start")).max();
            assert_eq!(longest, Some(30 * MILLISECOND), "{network}");
        }
    }
}

#[test]
fn silence_is_no_answer_but_a_full_cluster_is_a_lack_of_capacity() {
    let fate = |cpu: u32, deadline: &str, workload: &str| {
        let text = format!(
            "{}workload: {{jobs: {{job: {{demand: {{cpu: {cpu}}}, entry: user}}}}, until: {{jobs: 1}}{workload}}}
network: {{latency: 5ms}}
bidding: {{strategy: {{contract_net: {{deadline: {deadline}, attempts: 3}}}}}}
",
            star(2)
        );
        let (summary, outcome) = run(&text, 0);
        let record = &outcome.jobs[0];
        let no_answer = u64::from(record.state == JobState::NoAnswer);
        assert_eq!(summary.jobs().refused.no_answer, Some(no_answer));
        (record.state, record.ended.map(|at| at / MILLISECOND))
    };
    assert_eq!(fate(1, "8ms", ""), (JobState::NoAnswer, Some(24)));
    assert_eq!(
        fate(1, "8ms", ", when_full: wait"),
        (JobState::Waiting, None)
    );
    assert_eq!(fate(10, "12ms", ""), (JobState::NoCapacity, Some(10)));
    assert_eq!(fate(1, "12ms", ""), (JobState::Running, None));
}

#[test]
fn an_entry_that_pauses_during_an_auction_still_places_its_job() {
    let text = format!(
        "{}workload: {{jobs: {{job: {{demand: {{cpu: 1}}, entry: user}}}}, until: {{jobs: 1}}}}
network: {{latency: 5ms}}
events: [{{at: 2ms, crash: user, lasts: 100ms, memory: true}}]
bidding: {{strategy: {{contract_net: {{deadline: 50ms}}}}}}
",
        star(2)
    );
    assert_eq!(run(&text, 0).1.jobs[0].state, JobState::Running);
}

#[test]
fn the_checker_finds_no_violation_with_a_deadline_and_a_patience() {
    let text = format!(
        "version: 1\nname: checked\n{}workload:
  jobs: {{job: {{demand: {{cpu: 9}}, entry: user, lifetime: 3s, patience: 200ms}}}}
  until: {{jobs: 1}}
  when_full: wait
bidding: {{strategy: {{contract_net: {{deadline: 100ms, attempts: 2}}}}}}
",
        star(1)
    );
    let plan = plan_of_text("checked", &text);
    for (losses, crashes) in [(0, 0), (1, 0), (0, 1)] {
        let settings = Settings {
            faults: FaultBudget {
                losses,
                crashes,
                ..FaultBudget::default()
            },
            ..Settings::default()
        };
        let result = Registry::default().check(&plan, &settings, &Control::default());
        let result = result.expect("it can be checked");
        assert_eq!(result.conclusion, Conclusion::Holds, "{:?}", result.trace);
    }
}

#[test]
fn a_deadline_must_be_positive_and_is_only_for_jobs() {
    let jobs = star(1) + "workload: {jobs: {job: {demand: {cpu: 1}}}, until: {jobs: 1}}\n";
    for deadline in ["0ms", "-5ms", "0"] {
        let bidding = format!("bidding: {{strategy: {{contract_net: {{deadline: {deadline}}}}}}}");
        let found = diagnostics(&(jobs.clone() + &bidding));
        assert!(found.contains("expected a duration"), "{found}");
    }
    let found = diagnostics(
        "container: {nodes: {A: {type: a}}}
request: {nodes: {x: {type: a}}}
bidding: {strategy: {contract_net: {deadline: 5ms}}}",
    );
    assert!(
        found.contains("no parameter `deadline` for a request"),
        "{found}"
    );
}
