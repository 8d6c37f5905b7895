//! Formulas that read the distance and the lifetime of a job, or draw private values.

use huddle_sim::plan::SECOND;
use huddle_sim::workload::outcome::JobsOutcome;
use itertools::Itertools;

use crate::deadlines::{diagnostics, price, star};
use crate::outages::run;
use crate::support::sample_size;

const STRATEGIES: [&str; 3] = ["central", "{central: {at: user}}", "contract_net"];

/// Jobs that arrive one by one at the user of a container.
fn market(container: &str, jobs: u64, credits: &str, bidding: &str) -> JobsOutcome {
    let text = format!(
        "{container}workload:
  jobs: {{job: {{demand: {{cpu: 1}}, entry: user}}}}
  arrivals: {{interval: 4s}}
  lifetime: {{uniform: [1s, 3s]}}
  until: {{jobs: {jobs}}}
credits: {credits}
bidding: {{strategy: {bidding}}}
"
    );
    run(&text, 0).1
}

#[test]
fn hops_and_latency_are_each_those_of_their_own_shortest_path() {
    // The direct link is slow, and the island is out of reach.
    let container = "container:
  nodes: {user: {cpu: 0}, router: {cpu: 0}, far: {cpu: 1}, island: {cpu: 1}}
  edges: [[user, far], [user, router], [router, far]]
resources: {cpu: {}}
network: {latency: {uniform: [1ms, 5ms]}, links: [{from: user, to: far, latency: 20ms}]}
";
    for strategy in STRATEGIES {
        let bidding = format!("{strategy}, payment: first_price");
        let outcome = market(container, 3, "-100 * job.hops - job.latency", &bidding);
        let prices = outcome.jobs.iter().map(price).collect_vec();
        assert_eq!(prices, [106.0; 3], "{strategy}");
    }
}

#[test]
fn a_cost_can_grow_with_the_lifetime() {
    for strategy in STRATEGIES {
        let bidding = format!("{strategy}, payment: first_price, bid: credits - job.lifetime");
        for record in market(&star(2), 5, "-2 * job.lifetime", &bidding).jobs {
            let seconds = record.job.runs.expect("it ends") as f64 / SECOND as f64;
            assert!((price(&record) - 3.0 * seconds).abs() < 1e-5, "{strategy}");
        }
    }
}

#[test]
fn draws_are_independent_of_each_other_and_of_the_strategy() {
    let [first, others @ ..] = STRATEGIES.map(|strategy| {
        let bidding = format!("{strategy}, payment: vcg");
        let outcome = market(&star(4), 30, "uniform(2, 3) - uniform(4, 5)", &bidding);
        let awards = outcome.jobs.iter().map(|it| (it.places[0].node, price(it)));
        awards.collect_vec()
    });
    assert!(others.iter().all(|other| *other == first));
    assert_eq!(first.iter().map(|(node, _)| node).unique().count(), 4);
    assert!(first.iter().all(|(_, price)| (1.0..3.0).contains(price)));
    assert!(first.iter().map(|(_, price)| price.to_bits()).all_unique());
}

#[test]
fn equilibrium_asks_under_the_first_price_cost_as_much_as_true_costs_under_the_second() {
    let jobs = sample_size(5_000);
    for (strategy, providers) in STRATEGIES.into_iter().zip([2, 4, 7]) {
        let prices = |bidding: String| {
            let bidding = format!("{strategy}, {bidding}");
            let outcome = market(&star(providers), jobs, "-uniform(0, 1)", &bidding);
            outcome.jobs.iter().map(price).collect_vec()
        };
        let first = prices(format!(
            "payment: first_price, bid: credits - (1 + credits) / {providers}"
        ));
        let second = prices("payment: vcg".to_owned());
        let [first_mean, second_mean] =
            [&first, &second].map(|it| it.iter().sum::<f64>() / jobs as f64);
        // Both runs have the same costs, so their differences are paired.
        let squares = first
            .iter()
            .zip(&second)
            .map(|(one, other)| (one - other).powi(2));
        let error = squares.sum::<f64>().sqrt() / jobs as f64;
        println!("{strategy}, {providers} providers: {first_mean:.4} and {second_mean:.4}");
        assert!((first_mean - second_mean).abs() < 3.5 * error, "{strategy}");
        assert!(
            (second_mean - 2.0 / (providers + 1) as f64).abs() < 0.03,
            "{strategy}"
        );
    }
}

#[test]
fn formulas_that_cannot_have_a_value_are_refused() {
    let jobs = star(1) + "workload: {jobs: {job: {demand: {cpu: 1}}}, until: {jobs: 1}}\n";
    for (keys, expected) in [
        (
            "credits: job.lifetime",
            "the jobs of `job` have no `lifetime`",
        ),
        ("credits: 10 / job.hops", "if the job arrives there"),
        ("credits: job.hop", "did you mean `job.hops`"),
        (
            "credits: uniform(1)",
            "`uniform` takes 2 arguments, found 1",
        ),
        (
            "credits: 1\nbidding: {bid: 'uniform(0, 1)'}",
            "only the `credits` of jobs can call `uniform`",
        ),
    ] {
        let found = diagnostics(&(jobs.clone() + keys));
        assert!(found.contains(expected), "{found}");
    }
}
