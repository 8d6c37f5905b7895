//! The prices of `ascending`, which only rivals raise.

use huddle_sim::facets::market::Payments;
use huddle_sim::record::Summary;
use itertools::Itertools;

use super::auction::Reserves;
use super::graphs::{Graphs, Lot, Shape, Trade};
use crate::support::{Dice, cases, run};

fn payments(summary: &Summary) -> Payments {
    summary.sections.get().expect("there are payments")
}

#[test]
fn a_bidder_without_rivals_pays_its_reserves_and_is_paid_its_costs_where_there_are_none() {
    let mut has_raised = 0;
    let auctions = cases("HUDDLE_CASES", 300);
    for seed in 0..auctions {
        let dice = &mut Dice { seed, thrown: 0 };
        let (trade, reserves) = [
            (Trade::Sale, Reserves::None),
            (Trade::Sale, Reserves::Some),
            (Trade::Sale, Reserves::All),
            (Trade::Purchase, Reserves::None),
            (Trade::Purchase, Reserves::All),
            (Trade::Mixed, Reserves::All),
        ][dice.below(6)];
        let shape = Shape {
            bidders: 1,
            lots: 2 + dice.below(9),
            trade,
            reserves,
            is_coupled: true,
            amounts: 100,
        };
        let graphs = Graphs::random(dice, &shape, "");
        let bidding = "strategy: ascending, payment: price";
        let summary = run(&graphs.plan(bidding));

        let is_held = |lot: &&Lot| summary.request().stitching.contains_key(&lot.name);
        let due = |lot: &Lot| lot.reserve.unwrap_or(lot.values["n0"].min(0));
        let due: i64 = graphs.lots.iter().filter(is_held).map(due).sum();
        let payments = payments(&summary);
        assert_eq!(
            payments.revenue,
            Some(due as f64),
            "{}",
            graphs.text(bidding)
        );
        has_raised += u64::from(payments.payments.iter().any(|it| it.bid > it.payment));
    }
    assert!(
        has_raised > auctions / 10,
        "{has_raised} bidders have raised a bid"
    );
}

#[test]
fn each_price_lies_between_the_payment_of_vcg_and_the_standing_bids() {
    let mut compared = 0;
    let auctions = cases("HUDDLE_CASES", 300);
    for seed in 0..auctions {
        let dice = &mut Dice { seed, thrown: 0 };
        let shape = Shape::random(dice, true, [12, 1_000][seed as usize % 2]);
        let graphs = Graphs::random(dice, &shape, "");
        let text = graphs.text("strategy: ascending, payment: price");
        let runs = ["price", "first_price", "vcg", "none"]
            .map(|rule| run(&graphs.plan(&format!("strategy: ascending, payment: {rule}"))));
        assert!(
            runs.iter().map(|it| &it.request().stitching).all_equal(),
            "{text}"
        );

        let [prices, bids, vcg] = [0, 1, 2].map(|rule| payments(&runs[rule]).payments);
        for ((price, bid), vcg) in prices.iter().zip_eq(&bids).zip_eq(&vcg) {
            assert_eq!([price.bid, vcg.bid], [bid.payment; 2], "{text}");
            assert!(
                price.payment <= price.bid && price.bid <= price.value,
                "{text}"
            );
            assert!(!price.estimated, "{text}");
        }
        if prices.iter().chain(&vcg).all(|it| it.limit.is_none()) {
            compared += 1;
            let mut pairs = prices.iter().zip(&vcg);
            assert!(
                pairs.all(|(price, vcg)| vcg.payment <= price.payment),
                "{text}"
            );
        }
    }
    println!("no payment is limited in {compared} of {auctions} auctions");
    assert!(compared > auctions / 2);
}

#[test]
fn independent_lots_cost_their_second_prices_or_the_cost_of_their_only_supplier() {
    for seed in 0..cases("HUDDLE_CASES", 300) {
        let dice = &mut Dice { seed, thrown: 0 };
        // With few amounts, many costs are 0.
        let shape = Shape::random(dice, false, [4, 1_000][seed as usize % 2]);
        let graphs = Graphs::random(dice, &shape, "");
        for strategy in ["coalition, payment: vcg", "ascending, payment: price"] {
            let bidding = format!("strategy: {strategy}");
            let summary = run(&graphs.plan(&bidding));
            for account in payments(&summary).payments {
                let holders = &summary.request().stitching;
                let is_held = |lot: &&Lot| holders.get(&lot.name) == Some(&account.node);
                let held = graphs.lots.iter().filter(is_held);
                let due: i64 = held.map(|lot| second_price(lot, &account.node)).sum();
                let text = graphs.text(&bidding);
                assert_eq!(account.payment, due as f64, "{account:?}: {text}");
            }
        }
    }
}

fn second_price(lot: &Lot, holder: &str) -> i64 {
    let rivals = lot.values.iter().filter(|(node, _)| *node != holder);
    let best = rivals.map(|(_, value)| *value).chain(lot.reserve).max();
    best.unwrap_or(lot.values[holder].min(0))
}
