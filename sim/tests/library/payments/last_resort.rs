//! The supplier of last resort, judged by brute force.

use huddle_sim::facets::market::{Limit, Payments};
use itertools::Itertools;

use super::auction::{Auction, Reserves, Tie, position};
use super::{market, payments, random_values};
use crate::support::{Dice, cases, from_environment, plan_of_text, run, sample_size};

#[test]
fn a_supplier_that_is_needed_is_compared_with_the_stitching_that_needs_it_least() {
    let ties = [
        Tie::None,
        Tie::None,
        Tie::Diff,
        Tie::Nshare,
        Tie::Same,
        Tie::Share,
        Tie::Together,
    ];
    let mut above_bid = 0;
    for seed in 0..cases("HUDDLE_CASES", 1_000) {
        let dice = &mut Dice { seed, thrown: 0 };
        let auction = Auction::random(dice, Reserves::None, &ties);
        let text = auction.text("bidding: {payment: vcg}");
        let (count, welfare) = auction.best(None);
        for account in payments(&text).payments {
            let supplier = position(&account.node);
            if !auction.is_last_resort(supplier, count) {
                continue;
            }
            let margin = welfare - auction.best_with_fewest(supplier);
            assert_eq!(account.utility, margin as f64, "{account:?}: {text}");
            assert_eq!(account.limit, Some(Limit::Pivotal), "{text}");
            assert!(!account.estimated, "{text}");
            above_bid += usize::from(margin > 0);
        }
    }
    assert!(above_bid > 5, "{above_bid}");
}

#[test]
fn an_assignment_has_the_same_payments_as_the_search_for_any_problem_finds() {
    let mut needed = 0;
    for seed in 0..from_environment("HUDDLE_CASES", sample_size(300)) {
        let dice = &mut Dice { seed, thrown: 0 };
        let [nodes, lots] = [2 + dice.below(5), 3 + dice.below(6)];
        let values = random_values(dice, nodes, lots, [-1_000, -500][seed as usize % 2]);
        let mut text = market(&values, "credits", "payment: vcg").replace("slots: 2", "slots: 4");
        for _ in 0..dice.below(nodes) {
            text = text.replacen("slots: 1", "slots: 2", 1);
        }
        for value in values
            .iter()
            .flatten()
            .filter(|it| it.abs() > 9 && dice.below(3) == 0)
        {
            text = text.replace(&format!(": {value},"), ": forbidden,");
        }
        for keys in ["required: true", "optional: true", "reserve: -300"] {
            if dice.below(2) == 0 {
                text = text.replacen("task, scores", &format!("task, {keys}, scores"), 1);
            }
        }
        let books = |text: &str| {
            let accounts = payments(text).payments.into_iter();
            accounts.map(|it| (it.payment, it.limit)).collect_vec()
        };
        let found = books(&text);
        needed += found
            .iter()
            .filter(|it| it.1 == Some(Limit::Pivotal))
            .count();
        // This restricts nothing, but the problem is then no pure assignment.
        let general = format!("{text}conditions: [at_most: {{nodes: [r0, r1], count: 2}}]");
        assert_eq!(found, books(&general), "{text}");
    }
    assert!(needed > 20, "{needed}");
}

/// `n0` has two slots, and is the only one that can take the second lot.
fn two_lots(bidding: &str) -> String {
    let values = [vec![-10, -5], vec![-50, -99], vec![-60, -99]];
    market(&values, "credits", bidding).replace("-99", "forbidden")
}

#[test]
fn a_supplier_is_paid_its_bid_for_what_only_it_can_do_and_the_second_price_for_the_rest() {
    for bidding in ["payment: vcg", "strategy: ascending, payment: price"] {
        let summary = run(&plan_of_text("market", &two_lots(bidding)));
        let payments: Payments = summary.sections.get().unwrap();
        assert_eq!(payments.revenue, Some(-55.0));
        let warning = &summary.warnings[0];
        assert!(warning.contains("in part to the bid for n0"), "{warning}");
    }
}

#[test]
fn nobody_is_paid_for_a_lot_that_a_heuristic_has_left_out() {
    // `cbba` gives r1 to `n1`, so r0 stays out. Only `n0` can take r2, without which r4 is lost too.
    // The second price of r3 is 30.
    let values = [
        vec![-99, -99, -5, -10, -99],
        vec![-70, -1, -99, -99, -99],
        vec![-99, -2, -99, -99, -99],
        vec![-99, -99, -99, -30, -99],
        vec![-99, -99, -99, -99, -3],
    ];
    let text = market(&values, "credits", "strategy: cbba, payment: vcg");
    let text = text.replace("-99", "forbidden")
        + "conditions: [share: {nodes: [r2, r4], attribute: type}]";
    let summary = run(&plan_of_text("market", &text));
    assert_eq!(summary.request().unstitched, ["r0"]);
    let payments: Payments = summary.sections.get().unwrap();
    assert_eq!(payments.payments[0].payment, -35.0);
}
