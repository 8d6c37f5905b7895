//! Metamorphic relations of payments: two runs whose results must be related.
//!
//! They need a strategy that is exact, and amounts without ties. In an English auction, standing bids
//! depend on the order of raises, so its prices are only determined if each lot is an auction by itself.

use std::collections::BTreeMap;

use huddle_sim::facets::market::Payments;
use huddle_sim::model::Credits;

use super::graphs::{Graphs, Lot, Shape};
use crate::support::{Dice, cases, run};

const AMOUNTS: usize = 1_000_000;

/// The keys of `bidding`, and whether lots may be coupled.
const RULES: [(&str, bool); 3] = [
    ("payment: vcg", true),
    ("payment: first_price", true),
    ("strategy: ascending, payment: price", false),
];

/// Who holds each lot, and what each holder pays.
#[derive(PartialEq, Debug)]
struct Books {
    holders: BTreeMap<String, String>,
    payments: BTreeMap<String, Credits>,
}

fn books(graphs: &Graphs, bidding: &str) -> Books {
    let summary = run(&graphs.plan(bidding));
    let payments: Payments = summary.sections.get().unwrap();
    assert_eq!(payments.revenue_gap, Some(0.0), "{}", graphs.text(bidding));
    let accounts = payments.payments.into_iter();
    Books {
        holders: summary.request().stitching.clone().into_iter().collect(),
        payments: accounts
            .map(|it| (it.node, Credits::rounded(it.payment)))
            .collect(),
    }
}

/// Calls a test with random auctions, each with its shape and its keys of `bidding`.
fn for_random_auctions(mut test: impl FnMut(&mut Dice, &Shape, Graphs, &str)) {
    for seed in 0..cases("HUDDLE_CASES", 100) {
        for (bidding, is_coupled) in RULES {
            let dice = &mut Dice { seed, thrown: 0 };
            let shape = Shape::random(dice, is_coupled, AMOUNTS);
            let graphs = Graphs::random(dice, &shape, "a");
            test(dice, &shape, graphs, bidding);
        }
    }
}

#[test]
fn two_auctions_that_share_nothing_keep_their_payments_when_they_are_joined() {
    for_random_auctions(|dice, shape, one, bidding| {
        let shape = Shape::random(dice, shape.is_coupled, AMOUNTS);
        let other = Graphs::random(dice, &shape, "b");
        let mut apart = books(&one, bidding);
        let Books { holders, payments } = books(&other, bidding);
        apart.holders.extend(holders);
        apart.payments.extend(payments);
        let joined = one.joined(&other);
        assert_eq!(books(&joined, bidding), apart, "{}", joined.text(bidding));
    });
}

#[test]
fn a_lot_that_only_one_supplier_can_take_adds_its_cost_to_that_payment_and_changes_no_other() {
    for_random_auctions(|dice, _, mut graphs, bidding| {
        let (supplier, attributes) = &mut graphs.nodes[0];
        *attributes = "type: host, zone: 0, cpu: 1000".to_owned();
        let supplier = supplier.clone();
        // A node without any cost is no supplier, and is compared with a stitching without it.
        let values = graphs.lots[0].values.entry(supplier.clone());
        let cost = values.or_insert(-1 - dice.below(AMOUNTS) as i64);
        *cost = -cost.abs();
        graphs.lots[0].reserve = None;
        if !graphs.is_accepted() {
            return;
        }
        let mut expected = books(&graphs, bidding);

        let cost = [0, dice.below(AMOUNTS) as i64][dice.below(4).min(1)];
        graphs.lots.push(Lot {
            name: "sole".to_owned(),
            values: [(supplier.clone(), -cost)].into(),
            reserve: None,
            keys: String::new(),
        });
        expected.holders.insert("sole".to_owned(), supplier.clone());
        let payment = expected.payments.entry(supplier).or_default();
        *payment = *payment - Credits::rounded(cost as f64);
        assert_eq!(
            books(&graphs, bidding),
            expected,
            "{}",
            graphs.text(bidding)
        );
    });
}

#[test]
fn a_node_that_can_take_nothing_changes_no_payment() {
    let test = |mut graphs: Graphs, bidding: &str| {
        let expected = books(&graphs, bidding);
        let leaf = ("leaf".to_owned(), "type: relay".to_owned());
        graphs.nodes.push(leaf);
        assert_eq!(
            books(&graphs, bidding),
            expected,
            "{}",
            graphs.text(bidding)
        );
    };
    for_random_auctions(|_, shape, graphs, bidding| {
        // If all bids cross the network within a pause, the raises are the same under any condition.
        if shape.is_coupled && bidding.contains("vcg") {
            let english = "strategy: {ascending: {pause: 1s}}, payment: price";
            test(graphs.clone(), english);
        }
        test(graphs, bidding);
    });
}

#[test]
fn payments_grow_tenfold_with_all_money() {
    for_random_auctions(|_, _, graphs, bidding| {
        let small = books(&graphs, bidding);
        let large = books(&graphs.scaled(10), bidding);
        let text = graphs.text(bidding);
        assert_eq!(large.holders, small.holders, "{text}");
        for (node, payment) in small.payments {
            // The gains from a group are divided to the millionth.
            let error = large.payments[&node] - payment.times(10);
            assert!(error.micros().abs() <= 20, "{node}: {text}");
        }
    });
}
