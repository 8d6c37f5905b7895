//! No holder pays more than it bid, no owner gets less than its reserve, and no subsidy is paid.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use huddle_sim::Registry;
use huddle_sim::facets::market::{Limit, Payments};
use huddle_sim::record::{Measured, Summary};
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::summarise_by;

use super::auction::{Auction, Reserves, Tie, position};
use super::{market, payments};
use crate::support::{Dice, cases, outcome, plan_of_text, run};

const TIES: [Tie; 7] = [
    Tie::None,
    Tie::None,
    Tie::Diff,
    Tie::Nshare,
    Tie::Same,
    Tie::Share,
    Tie::Together,
];

const FAULTS: [&str; 4] = [
    "",
    "network: {loss: 0.2, latency: {uniform: [1ms, 20ms]}}",
    "events: [{at: 12ms, crash: n1}]",
    "events: [{at: 14ms, leave: n0}]",
];

const STRATEGIES: [&str; 8] = [
    "ascending",
    "coalition",
    "contract_net",
    "cbba",
    "classic",
    "classic_sync",
    "prices",
    "{prices: {jump_bids: false}}",
];

#[test]
fn no_truthful_node_loses_and_no_owner_gets_less_than_its_reserve() {
    let mut paid = 0;
    let auctions = cases("HUDDLE_CASES", 100);
    for seed in 0..auctions {
        let dice = &mut Dice { seed, thrown: 0 };
        let reserves = [Reserves::None, Reserves::Some, Reserves::All][dice.below(3)];
        let auction = Auction::random(dice, reserves, &TIES);
        let faults = FAULTS[dice.below(FAULTS.len())];
        for strategy in STRATEGIES {
            for rule in ["first_price", "vcg", "price"] {
                // These two need an answer from every node.
                let faults = match strategy {
                    "contract_net" | "classic_sync" if faults.starts_with("events") => "",
                    _ => faults,
                };
                let text = auction.text(&format!(
                    "bidding: {{strategy: {strategy}, payment: {rule}}}\n{faults}\n\
                     run: {{until: {{messages: 20000}}}}"
                ));
                let plan = plan_of_text("auction", &text);
                if Registry::default().can_run(&plan).is_ok() {
                    paid += u64::from(is_fair(&auction, &run(&plan), &text));
                }
            }
        }
    }
    assert!(paid > 8 * auctions, "only {paid} runs have payments");
}

/// Asserts what both sides can rely on. Returns whether there are payments.
fn is_fair(auction: &Auction, summary: &Summary, text: &str) -> bool {
    let payments: Payments = summary.sections.get().unwrap();
    let result = summary.request();
    let mut violations = result.violations.iter();
    assert!(violations.all(|it| it.condition != "reserve"), "{text}");
    let Some(revenue) = payments.revenue else {
        return false;
    };

    let mut values = auction.values.iter().flatten().flatten();
    let has_costs = values.any(|value| *value < 0);
    let reserve_of = |lot: &String| auction.reserves[position(lot)];
    for account in &payments.payments {
        assert!(account.utility >= 0.0, "{account:?}: {text}");
        if payments.payment_rule == "price" && !has_costs {
            assert!(account.payment >= 0.0, "{account:?}: {text}");
        }
        let held = result.stitching.iter().filter(|it| *it.1 == account.node);
        let reserves: Option<i64> = held.map(|(lot, _)| reserve_of(lot)).sum();
        if let Some(reserves) = reserves
            && auction.group().is_empty()
        {
            assert!(account.payment >= reserves as f64, "{account:?}: {text}");
        }
    }
    if let Some(reserves) = result.stitching.keys().map(reserve_of).sum::<Option<i64>>() {
        assert!(revenue >= reserves as f64, "{revenue}: {text}");
    }
    true
}

/// Only `edge` can run the gateway, and each of the others has a rival.
fn application(reserve: &str) -> String {
    format!(
        "version: 1
name: application
container:
  nodes: {{edge: {{cost: 2}}, near: {{cost: 5}}, far: {{cost: 9}}}}
  edges: [[edge, near], [near, far]]
  attributes: {{type: {{constant: site}}}}
request:
  nodes: {{gateway: {{type: part, only: edge{reserve}}}, store: {{type: part{reserve}}}}}
  together: true
mapping: {{part: site}}
capacity: 1
credits: -cost
bidding: {{payment: vcg}}"
    )
}

fn limited(payments: &Payments) -> Vec<(f64, Option<Limit>)> {
    let accounts = payments.payments.iter();
    accounts.map(|it| (it.payment, it.limit)).collect()
}

#[test]
fn a_provider_without_a_rival_is_paid_its_cost_and_is_named() {
    let summary = run(&plan_of_text("application", &application("")));
    assert_eq!(
        limited(&summary.sections.get().unwrap()),
        [(-2.0, Some(Limit::Pivotal)), (-9.0, None)]
    );
    let [warning] = &summary.warnings[..] else {
        panic!("{:?}", summary.warnings);
    };
    assert!(
        warning.contains("to the bid for edge, since fewer"),
        "{warning}"
    );
}

#[test]
fn the_gains_from_a_group_shrink_by_one_factor_until_its_reserves_are_met() {
    // The buyer has 12 to spare. VCG would give all of it to `edge`, and 4 more to `near`.
    let payments = payments(&application(", reserve: -9.5"));
    let limit = Some(Limit::GroupReserve);
    assert_eq!(
        limited(&payments),
        [(-2.0 - 9.0, limit), (-5.0 - 3.0, limit)]
    );
    assert_eq!(payments.revenue, Some(-19.0));
}

#[test]
fn a_holder_pays_its_bid_where_a_poor_outcome_would_make_vcg_ask_more() {
    // `cbba` gives `n1` its favourite, which leaves `n2` the lot that `n1` would value more.
    let values = [vec![-99, -99], vec![10, 9], vec![9, 1], vec![8, 0]];
    let payments = payments(&market(&values, "credits", "strategy: cbba, payment: vcg"));
    assert_eq!(limited(&payments)[1], (1.0, Some(Limit::NotOptimal)));
}

#[test]
fn a_lone_bidder_gets_no_subsidy() {
    let without_jumps = "strategy: {prices: {jump_bids: false}}, payment: price";
    for (value, lowest) in [(7, 0.0), (-7, -7.0)] {
        // A request node that is required opens with a subsidy.
        let text = market(
            &[vec![value, 300], vec![-900, 200]],
            "credits",
            without_jumps,
        )
        .replace("n1: -900", "n1: forbidden")
        .replace("slots: 2", "slots: 1")
        .replacen("task,", "task, required: true,", 1);
        let payment = payments(&text).payments[0].payment;
        assert!((lowest..=value as f64).contains(&payment), "{payment}");
    }
}

#[test]
fn an_interrupted_search_for_payments_keeps_the_auction() {
    let plan = plan_of_text("application", &application(""));
    let judge = Judge::new(&plan).until(Arc::new(AtomicBool::new(true)));
    let outcome = outcome(&plan, None);
    let summary = summarise_by(&judge, &plan, 0, &outcome, Measured::default());
    assert_eq!(summary.request().stitching.len(), 2);
    assert!(summary.partial);
    assert_eq!(summary.sections.get::<Payments>().unwrap().revenue, None);
    assert!(summary.warnings[0].contains("interrupted"));
}

#[test]
fn the_optimality_of_a_purchase_is_the_least_cost_as_a_share_of_the_cost_found() {
    let values = [vec![-99, -99], vec![-1, -2], vec![-2, -15]];
    let text = market(&values, "credits", "strategy: cbba") + "expect: {optimality: 0.25}";
    let summary = run(&plan_of_text("purchase", &text));
    assert!(summary.meets_expectations(), "{:?}", summary.expectations);
}
