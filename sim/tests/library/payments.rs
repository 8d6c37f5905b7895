//! Payments, judged by auction theory and by brute force.

mod auction;
mod english;
mod graphs;
mod jobs;
mod last_resort;
mod limits;
mod relations;
mod reserves;
mod restarts;
mod routes;

use std::fmt::Write;

use huddle_sim::Registry;
use huddle_sim::facets::market::{Limit, Payments};
use itertools::Itertools;

use crate::support::{Dice, from_environment, plan_of_text, run, sample_size};

/// A problem of nodes with one slot, or two for `n0`, which bids by the formula `lie`.
fn market(values: &[Vec<i64>], lie: &str, bidding: &str) -> String {
    let mut text = "version: 1\nname: market\ncontainer:\n  nodes:\n".to_owned();
    for node in 0..values.len() {
        let slots = slots(node);
        let _ = writeln!(
            text,
            "    n{node}: {{type: host, slots: {slots}, number: {node}}}"
        );
    }
    let edges = (1..values.len())
        .map(|it| format!("[n0, n{it}]"))
        .join(", ");
    let _ = writeln!(text, "  edges: [{edges}]\nrequest:\n  nodes:");
    for request in 0..values[0].len() {
        let scores = values.iter().enumerate();
        let scores = scores
            .map(|(node, row)| format!("n{node}: {}", row[request]))
            .join(", ");
        let _ = writeln!(text, "    r{request}: {{type: task, scores: {{{scores}}}}}");
    }
    text + &format!(
        "mapping: {{task: host}}
capacity: {{attribute: slots}}
bidding: {{bid: 'if(number == 0, {lie}, credits)', {bidding}}}\n"
    )
}

fn slots(node: usize) -> usize {
    if node == 0 { 2 } else { 1 }
}

fn payments(text: &str) -> Payments {
    run(&plan_of_text("market", text))
        .sections
        .get()
        .expect("there are payments")
}

fn is_limited(payments: &Payments) -> bool {
    payments.payments.iter().any(|it| it.limit.is_some())
}

/// Asserts that the mean of some revenues is within three standard errors of what theory says.
fn assert_mean(revenues: &[f64], expected: f64, what: &str) {
    let count = revenues.len() as f64;
    let mean = revenues.iter().sum::<f64>() / count;
    let variance = revenues.iter().map(|it| (it - mean).powi(2)).sum::<f64>() / (count - 1.0);
    let error = (variance / count).sqrt();
    assert!((mean - expected).abs() < 3.0 * error, "{what}: {mean}");
}

fn random_values(dice: &mut Dice, nodes: usize, requests: usize, lowest: i64) -> Vec<Vec<i64>> {
    let mut row = |_| {
        (0..requests)
            .map(|_| lowest + dice.below(1_000) as i64)
            .collect()
    };
    (0..nodes).map(&mut row).collect()
}

/// The welfare of the best assignment, in which one node may take nothing.
fn best(values: &[Vec<i64>], absent: Option<usize>) -> i64 {
    let choices = (0..values[0].len()).map(|_| 0..=values.len());
    let worths = choices.multi_cartesian_product().filter_map(|holders| {
        let held = holders
            .iter()
            .enumerate()
            .filter(|(_, node)| **node < values.len());
        let fits = |(node, count): (&usize, usize)| Some(*node) != absent && count <= slots(*node);
        let counts = held.clone().map(|(_, node)| node).counts();
        let welfare: i64 = held
            .clone()
            .map(|(request, node)| values[*node][request])
            .sum();
        counts
            .into_iter()
            .all(fits)
            .then(|| (held.count(), welfare))
    });
    worths.max().unwrap().1
}

#[test]
fn vcg_charges_what_the_others_lose_and_no_lie_pays() {
    for seed in 0..from_environment("HUDDLE_CASES", 20) {
        let dice = &mut Dice { seed, thrown: 0 };
        let [nodes, requests] = [2 + dice.below(3), 1 + dice.below(4)];
        let values = random_values(dice, nodes, requests, [1, -500][seed as usize % 2]);
        let honest = payments(&market(&values, "credits", "payment: vcg"));
        assert_eq!(honest.revenue_gap, Some(0.0));
        for account in &honest.payments {
            let node: usize = account.node[1..].parse().unwrap();
            if account.limit == Some(Limit::Pivotal) && values[node].iter().any(|it| *it < 0) {
                // `last_resort` judges these.
                continue;
            }
            let others = best(&values, None) as f64 - account.value;
            let expected = best(&values, Some(node)) as f64 - others;
            assert_eq!(
                account.payment,
                expected.min(account.bid),
                "{node} in {values:?}"
            );
            assert_eq!(account.limit.is_some(), expected > account.bid);
        }
        for lie in [
            "credits / 2",
            "credits * 3",
            "credits - 300",
            "500 - credits",
            "0",
        ] {
            let lying = payments(&market(&values, lie, "payment: vcg"));
            assert!(
                lying.utility["n0"] <= honest.utility["n0"] || is_limited(&lying),
                "{lie} in {values:?}"
            );
        }
    }
}

#[test]
fn first_price_and_vcg_earn_what_theory_says_for_one_item() {
    for nodes in [2, 4] {
        let bidders = f64::from(nodes);
        let shading = (bidders - 1.0) / bidders;
        for bidding in [
            "payment: vcg".to_owned(),
            format!("payment: first_price, bid: credits * {shading}"),
        ] {
            let revenue = |seed| {
                let text = format!(
                    "version: 1
name: item
container:
  generate: {{topology: path, nodes: {nodes}}}
  attributes: {{type: {{constant: host}}, value: {{uniform: [0, 1]}}}}
  seed: {seed}
request: {{nodes: {{x: {{type: task}}}}}}
mapping: {{task: host}}
credits: value
bidding: {{strategy: prices, {bidding}}}"
                );
                payments(&text).revenue.unwrap()
            };
            let revenues = (0..sample_size(200)).map(revenue).collect_vec();
            let expected = (bidders - 1.0) / (bidders + 1.0);
            assert_mean(&revenues, expected, &format!("{nodes}, {bidding}"));
        }
    }
}

#[test]
fn prices_without_jumps_end_close_to_vcg_and_have_no_offset() {
    let without_jumps = "strategy: {prices: {jump_bids: false}}, payment: price";
    for seed in 0..6 {
        let mut values = random_values(&mut Dice { seed, thrown: 0 }, 5, 3, 1);
        // With two slots, a node would not pay one price for each.
        values[0].fill(1);
        // A request node that is required needs the offset.
        let necessity = ["task,", "task, required: true,"][seed as usize % 2];
        let revenue = |bidding| {
            let text = market(&values, "credits", bidding).replacen("task,", necessity, 1)
                + "run: {until: {messages: 20000}}";
            payments(&text).revenue.unwrap()
        };
        let [by_prices, by_vcg] = [without_jumps, "payment: vcg"].map(revenue);
        assert!(
            (by_prices - by_vcg).abs() < 5.0,
            "{by_prices}, {by_vcg}: {values:?}"
        );
    }
}

#[test]
fn utility_is_true_worth_less_payment_and_can_be_expected() {
    let text = market(&[vec![4], vec![10]], "credits * 3", "payment: first_price")
        + "expect: {revenue: 12, utility: {n0: -8, n1: 0}}";
    let summary = run(&plan_of_text("market", &text));
    assert_eq!(summary.expectations.len(), 3);
    assert!(
        summary.expectations.iter().all(|it| it.ok),
        "{:?}",
        summary.expectations
    );
}

#[test]
fn an_invalid_outcome_has_no_payments() {
    let text = market(&[vec![4], vec![10]], "credits", "payment: first_price");
    let apart = payments(&text.replace("[[n0, n1]]", "[]"));
    assert_eq!((apart.revenue, apart.utility["n0"]), (None, None));
}

#[test]
fn a_strategy_without_prices_cannot_charge_them() {
    let plan = plan_of_text("market", &market(&[vec![1]], "credits", "payment: price"));
    let refusal = Registry::default().can_run(&plan).unwrap_err();
    assert_eq!(refusal.field(), "bidding.payment");
}

#[test]
fn no_part_of_the_offset_is_paid() {
    let by_price = "strategy: prices, payment: price";
    // The lead over the request node that is left is more than the others are worth.
    let alone = payments(&market(&[vec![10, 7, -50]], "credits", by_price));
    assert_eq!(alone.revenue, Some(17.0));

    for seed in 0..24 {
        let dice = &mut Dice { seed, thrown: 0 };
        let nodes = 1 + dice.below(3);
        let values = random_values(dice, nodes, 5, [1, -500][seed as usize % 2]);
        let mut text = market(&values, "credits", by_price);
        if seed % 4 > 1 {
            text = text
                .replace("host,", "host, cpu: 4,")
                .replacen("task,", "task, demand: {cpu: 3},", 2)
                .replace("task, scores", "task, demand: {cpu: 2}, scores")
                + "resources: {cpu: {}}";
        }
        for account in payments(&text).payments {
            assert!(account.payment <= account.value, "{account:?}: {text}");
            // Half an offset is 6,000 or more.
            assert!(account.payment > -6_000.0, "{account:?}: {text}");
        }
    }
}
