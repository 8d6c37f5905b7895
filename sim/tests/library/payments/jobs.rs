//! Markets of jobs, against auction and queueing theory, and against cases that can be worked out by
//! hand.

mod awards;

use huddle_sim::record::Summary;
use huddle_sim::workload::outcome::{JobState, JobsOutcome};
use itertools::Itertools;
use serde_json::json;

use crate::outages::run;
use crate::support::sample_size;

const STRATEGIES: [&str; 3] = ["central", "{central: {at: n-0}}", "contract_net"];

fn metric(summary: &Summary, key: &str) -> f64 {
    let value = json!(summary)[key].as_f64();
    value.unwrap_or_else(|| panic!("there is no {key}"))
}

/// Three nodes at which a CPU costs 1, 2 and 4. `workload` has the keys of that section.
fn three_nodes(strategy: &str, bidding: &str, workload: &str) -> (Summary, JobsOutcome) {
    let text = format!(
        "container:
  pools: {{n: {{count: 3, cpu: 2}}}}
  generate: {{topology: complete}}
  attributes: {{cost: {{cycle: [1, 2, 4]}}}}
resources: {{cpu: {{}}}}
workload: {{{workload}}}
credits: -cost * demand.cpu
bidding: {{strategy: {strategy}, {bidding}}}
"
    );
    run(&text, 0)
}

/// For each job, what each of its nodes is paid.
fn paid(outcome: &JobsOutcome) -> Vec<Vec<f64>> {
    let deals = outcome
        .jobs
        .iter()
        .map(|it| it.started.and(it.deal.as_ref()));
    let shares = deals.map(|deal| deal.into_iter().flat_map(|deal| &deal.shares));
    shares
        .map(|shares| shares.map(|it| -it.payment.to_f64()).collect())
        .collect()
}

#[test]
fn the_winner_is_paid_the_order_statistics_of_uniform_costs() {
    let problems = sample_size(500);
    for (strategy, providers) in STRATEGIES.into_iter().zip([2, 4, 7]) {
        for (rule, rank) in [("first_price", 1.0), ("vcg", 2.0)] {
            let price = |problem: u64| {
                let text = format!(
                    "container:
  pools: {{n: {{count: {providers}, cpu: 1}}}}
  generate: {{topology: complete}}
  attributes: {{cost: {{uniform: [0, 1]}}}}
  seed: {problem}
resources: {{cpu: {{}}}}
workload: {{jobs: {{job: {{demand: {{cpu: 1}}}}}}, until: {{jobs: 1}}}}
credits: -cost
bidding: {{strategy: {strategy}, payment: {rule}}}
"
                );
                -metric(&run(&text, 0).0, "mean_payment")
            };
            let mean = (0..problems).map(price).sum::<f64>() / problems as f64;
            // The k-th of n uniform numbers has the distribution Beta(k, n + 1 − k).
            let expected = rank / f64::from(providers + 1);
            let variance = expected * (1.0 - expected) / f64::from(providers + 2);
            let error = (variance / problems as f64).sqrt();
            println!("{strategy}, {providers} providers, {rule}: {mean} for {expected}");
            assert!(
                (mean - expected).abs() < 3.5 * error,
                "{strategy}, {rule}: {mean}"
            );
        }
    }
}

#[test]
fn one_provider_at_a_fixed_price_is_erlangs_loss_system_for_the_thinned_stream() {
    const SERVERS: u32 = 5;
    let jobs = sample_size(40_000);
    // Of 4 jobs a second, those that are worth at least 4 of 10 stay for 2 s.
    let load = 4.0 * 0.6 * 2.0;
    let blocked = (1..=SERVERS).fold(1.0, |blocked, servers| {
        load * blocked / (f64::from(servers) + load * blocked)
    });
    let acceptance = 0.6 * (1.0 - blocked);
    for (strategy, per) in STRATEGIES.into_iter().zip(["job", "job", "second"]) {
        let text = format!(
            "container: {{pools: {{n: {{count: 1, cpu: {SERVERS}}}}}}}
resources: {{cpu: {{}}}}
workload:
  jobs: {{job: {{demand: {{cpu: 1}}, worth: {{uniform: [0, 10]}}}}}}
  arrivals: {{rate: 4}}
  lifetime: {{exponential: {{mean: 2s}}}}
  until: {{jobs: {jobs}}}
credits: -1
bidding: {{strategy: {strategy}, bid: -4, payment: first_price, per: {per}}}
"
        );
        let (summary, _) = run(&text, 1);
        let accepted = summary.jobs().counts.finished as f64 / jobs as f64;
        let price = if per == "second" { 8.0 } else { 4.0 };
        let revenue = -metric(&summary, "revenue") / jobs as f64;
        println!(
            "{strategy}: {accepted} for {acceptance}, {revenue} for {}",
            price * acceptance
        );
        let tolerance = 5.0 / (jobs as f64).sqrt();
        assert!(
            (accepted / acceptance - 1.0).abs() < tolerance,
            "{strategy}: {accepted}"
        );
        assert!(
            (revenue / price / acceptance - 1.0).abs() < tolerance,
            "{strategy}: {revenue}"
        );
    }
}

#[test]
fn the_second_price_is_limited_by_the_worth_and_a_dearer_job_is_refused() {
    let workload =
        "jobs: {job: {demand: {cpu: 2}, worth: 6}}, arrivals: {interval: 5s}, until: {jobs: 3}";
    for strategy in STRATEGIES {
        let (summary, outcome) = three_nodes(strategy, "payment: vcg", workload);
        assert_eq!(paid(&outcome), [vec![4.0], vec![6.0], vec![]], "{strategy}");
        assert_eq!(outcome.jobs[2].state, JobState::TooExpensive, "{strategy}");
        assert_eq!(summary.jobs().refused.too_expensive, Some(1), "{strategy}");
        let totals = ["revenue", "welfare", "owner_surplus"].map(|key| metric(&summary, key));
        assert_eq!(totals, [-10.0, 6.0, 2.0], "{strategy}");
    }
}

#[test]
fn a_job_that_is_too_expensive_waits_for_a_lower_price_and_holds_up_no_other() {
    let workload =
        "order: listed, arrivals: {interval: 5s}, lifetime: 60s, when_full: wait, jobs: {
      first: {demand: {cpu: 2}, worth: 9},
      never: {demand: {cpu: 2}, worth: 1},
      later: {demand: {cpu: 2}, worth: 3},
      last: {demand: {cpu: 2}, worth: 9}}";
    for strategy in STRATEGIES {
        let (_, outcome) = three_nodes(strategy, "payment: first_price", workload);
        assert_eq!(
            paid(&outcome),
            [vec![2.0], vec![], vec![2.0], vec![4.0]],
            "{strategy}"
        );
        let [first, never, later, last] = outcome.jobs.iter().collect_array().unwrap();
        assert!(
            last.started < first.ended && first.ended <= later.started,
            "{strategy}"
        );
        assert_eq!(never.state, JobState::Waiting, "{strategy}");
        let why = outcome.refusal(1).unwrap().to_string();
        assert!(why.starts_with("too expensive"), "{strategy}: {why}");
    }
}

#[test]
fn the_nodes_of_a_job_of_several_tasks_share_what_its_worth_leaves() {
    // Each of the two cheapest nodes would get the third one's price of 8. Under a worth of 11, their
    // margins are 5 and 4, of which 5 are left.
    for (worth, expected) in [(20, [8.0, 8.0]), (11, [4.777_777, 6.222_223])] {
        let workload = format!(
            "jobs: {{pair: {{demand: {{cpu: 2}}, replicas: 2, together: true, worth: {worth}}}}}, until: {{jobs: 1}}"
        );
        for strategy in ["central", "contract_net"] {
            let (_, outcome) = three_nodes(strategy, "payment: vcg", &workload);
            assert_eq!(paid(&outcome), [expected], "{strategy}");
        }
    }
}

#[test]
fn a_job_preempts_only_where_its_owner_can_pay() {
    let workload = "order: listed, arrivals: {interval: 5s}, jobs: {
      low: {demand: {cpu: 2}, replicas: 3},
      poor: {demand: {cpu: 2}, priority: 1, worth: 1},
      rich: {demand: {cpu: 2}, priority: 1, worth: 5}}";
    for strategy in ["central", "contract_net"] {
        let (summary, outcome) = three_nodes(strategy, "payment: vcg", workload);
        assert_eq!(outcome.jobs[3].state, JobState::TooExpensive, "{strategy}");
        assert_eq!(paid(&outcome)[4], [4.0], "{strategy}");
        assert_eq!(summary.jobs().disruptions.as_ref().unwrap().preempted, 1);
    }
}

#[test]
fn bids_follow_the_load_and_the_worth_while_values_stay_true() {
    let bidding = "payment: first_price, bid: 'credits - (cpu - free.cpu) * job.worth / 4'";
    let workload =
        "jobs: {job: {demand: {cpu: 1}, worth: 8}}, arrivals: {interval: 5s}, until: {jobs: 4}";
    for strategy in STRATEGIES {
        let (summary, outcome) = three_nodes(strategy, bidding, workload);
        assert_eq!(paid(&outcome).concat(), [1.0, 2.0, 3.0, 4.0], "{strategy}");
        assert_eq!(metric(&summary, "welfare"), 32.0 - 6.0, "{strategy}");
    }
}

#[test]
fn the_bid_that_sets_the_price_counts_in_the_bytes() {
    let bytes = |bidding: &str| {
        let text = format!(
            "container:
  pools: {{n: {{count: 4, cpu: 1}}}}
  generate: {{topology: path}}
  attributes: {{cost: {{cycle: [4, 3, 2, 1]}}}}
resources: {{cpu: {{}}}}
workload: {{jobs: {{job: {{demand: {{cpu: 1}}, entry: n-0}}}}, until: {{jobs: 1}}}}
credits: -cost
bidding: {{strategy: contract_net, payment: {bidding}}}
"
        );
        run(&text, 0).0.bytes
    };
    // The payment travels over three links, and the third bid over the last one.
    assert_eq!(bytes("first_price") - bytes("none"), 3 * 8);
    assert_eq!(bytes("vcg") - bytes("first_price"), 16);
}

/// One node with 4 CPUs, which asks by this formula. `workload` has the keys of that section.
fn one_node(strategy: &str, bid: &str, workload: &str) -> (Summary, JobsOutcome) {
    let text = format!(
        "container: {{pools: {{n: {{count: 1, cpu: 4}}}}}}
resources: {{cpu: {{}}}}
workload: {{arrivals: {{interval: 1s}}, {workload}}}
credits: -1
bidding: {{strategy: {strategy}, payment: first_price, bid: '{bid}'}}
"
    );
    run(&text, 0)
}

#[test]
fn a_job_that_was_too_expensive_keeps_its_priority() {
    // `cheap` is affordable as soon as `first` has ended, while `large` still waits for `second`.
    for (priority, is_ahead) in [(0, false), (5, true), (7, true)] {
        for when_full in ["wait", "backfill"] {
            let workload = format!(
                "order: listed, when_full: {when_full}, jobs: {{
  first: {{demand: {{cpu: 2}}, priority: 9, lifetime: 10s}},
  second: {{demand: {{cpu: 1}}, priority: 9, lifetime: 20s}},
  cheap: {{demand: {{cpu: 1}}, priority: {priority}, lifetime: 1000s, worth: 2.5}},
  large: {{demand: {{cpu: 4}}, priority: 5, lifetime: 10s, preempts: false}}}}"
            );
            let (_, outcome) = one_node("central", "free.cpu - 5", &workload);
            let [cheap, large] = [2, 3].map(|job| outcome.jobs[job].started.unwrap());
            assert_eq!(cheap < large, is_ahead, "{priority}, {when_full}");
        }
    }
}

#[test]
fn where_bids_read_the_worth_a_job_that_is_worth_less_may_be_the_affordable_one() {
    // The empty node asks too much of jobs that are worth more than 20, and the busy one of all.
    let bid = "(free.cpu - 4) * 20 - job.worth * job.worth / 20";
    let workload = "when_full: wait, lifetime: 3s, until: {jobs: 20}, \
                    jobs: {job: {demand: {cpu: 1}, worth: {uniform: [1, 40]}}}";
    for strategy in STRATEGIES {
        for record in one_node(strategy, bid, workload).1.jobs {
            let is_affordable = record.job.worth.unwrap().to_f64() <= 20.0;
            assert_eq!(record.started.is_some(), is_affordable, "{strategy}");
        }
    }
}

#[test]
fn a_job_without_a_worth_earns_nothing() {
    let workload =
        "order: listed, jobs: {plain: {demand: {cpu: 4}}, dear: {demand: {cpu: 4}, worth: 3}}";
    let (summary, _) = one_node("central", "credits", workload);
    assert_eq!(summary.jobs().earned, Some(0.0));
}

#[test]
fn a_job_that_ran_from_the_start_is_restarted_for_free_where_it_was() {
    let text = "container: {nodes: {S: {cpu: 0}, A: {cpu: 1}}, edges: [[S, A]]}
resources: {cpu: {}}
workload: {jobs: {old: {demand: {cpu: 1}, running: [A], lifetime: 20s}}, until: {jobs: 1}}
credits: -1
bidding: {strategy: {central: {at: S}}, payment: first_price}
events: [{at: 2s, lasts: 3s, crash: A}]
";
    let (summary, outcome) = run(text, 0);
    assert_eq!(outcome.interrupted.len(), 1);
    assert!(summary.has_no_violations());
    assert_eq!(metric(&summary, "revenue"), 0.0);
}
