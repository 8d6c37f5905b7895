//! Runs in which faults begin new auctions. What an earlier one has raised is judged by the run
//! without the later faults.

use huddle_sim::facets::market::Payments;
use itertools::Itertools;

use super::auction::{Auction, Reserves, Tie};
use super::payments;
use crate::support::{Dice, cases};

const BIDDINGS: [&str; 5] = [
    "strategy: ascending, payment: price",
    "strategy: ascending, payment: first_price",
    "strategy: prices, payment: price",
    "strategy: coalition, payment: vcg",
    "strategy: cbba, payment: first_price",
];

fn with_events(auction: &Auction, bidding: &str, events: &[String]) -> (Payments, String) {
    let text = auction.text(&format!(
        "bidding: {{{bidding}}}\nnetwork: {{latency: 5ms, transport: reliable}}\nevents: [{}]",
        events.join(", ")
    ));
    (payments(&text), text)
}

#[test]
fn each_auction_that_came_to_rest_has_raised_what_a_run_pays_that_ends_with_it() {
    for seed in 0..cases("HUDDLE_CASES", 100) {
        let dice = &mut Dice { seed, thrown: 0 };
        let reserves = [Reserves::None, Reserves::Some][dice.below(2)];
        let auction = Auction::random(dice, reserves, &[Tie::None, Tie::Diff, Tie::Same]);
        let bidding = BIDDINGS[dice.below(BIDDINGS.len())];
        let stop = ["crash", "leave"][dice.below(2)];
        let events = [
            format!("{{at: 60s, {stop}: n1}}"),
            "{at: 120s, restart: n1}".to_owned(),
        ];
        let (whole, text) = with_events(&auction, bidding, &events);
        if whole.payments.is_empty() {
            // Nobody can bid, so there is no auction to speak of.
            continue;
        }
        let last = whole.last_auction.expect(&text);
        assert_eq!((last.number, last.after_ms), (3, 120_000.0), "{text}");
        let found = last.earlier.iter().map(|it| it.revenue).collect_vec();
        let expected =
            [0, 1].map(|count| with_events(&auction, bidding, &events[..count]).0.revenue);
        assert_eq!(found, expected, "{text}");
    }
}

#[test]
fn an_auction_that_a_fault_interrupts_has_raised_nothing() {
    let [mut at_rest, mut interrupted] = [0; 2];
    for seed in 0..cases("HUDDLE_CASES", 300) {
        let dice = &mut Dice { seed, thrown: 0 };
        let auction = Auction::random(dice, Reserves::None, &[Tie::None, Tie::Diff]);
        let bidding = BIDDINGS[dice.below(BIDDINGS.len())];
        let stop = ["crash", "leave"][dice.below(2)];
        let latest = [40, 400][dice.below(2)];
        let event = format!("{{at: {}ms, {stop}: n1}}", 1 + dice.below(latest));
        let (whole, text) = with_events(&auction, bidding, &[event]);
        match whole.last_auction.as_ref().map(|last| &last.earlier[..]) {
            Some([first]) => {
                at_rest += 1;
                let (undisturbed, _) = with_events(&auction, bidding, &[]);
                assert_eq!(first.revenue, undisturbed.revenue, "{text}");
                assert!(undisturbed.last_auction.is_none());
            }
            _ => interrupted += 1,
        }
    }
    assert!(at_rest > 5 && interrupted > 5, "{at_rest}, {interrupted}");
}
