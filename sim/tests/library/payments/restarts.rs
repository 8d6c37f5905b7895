//! Runs in which faults begin new auctions. What an earlier one has raised is judged by the run
//! without the later faults.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use huddle_sim::facets::market::{Limit, Payments};
use huddle_sim::record::Measured;
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::summarise_by;
use itertools::Itertools;

use super::auction::{Auction, Reserves, Tie};
use super::payments;
use crate::support::{Dice, cases, from_environment, outcome, plan_of_text, run, sample_size};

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
    for seed in 0..from_environment("HUDDLE_CASES", sample_size(300)) {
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

/// What each holder pays.
fn amounts(payments: &Payments) -> Vec<(&str, f64)> {
    let accounts = payments.payments.iter();
    accounts.map(|it| (it.node.as_str(), it.payment)).collect()
}

#[test]
fn a_fault_that_no_node_has_noticed_changes_no_price() {
    let mut compared = 0;
    let auctions = cases("HUDDLE_CASES", 1_000);
    for seed in 0..auctions {
        let dice = &mut Dice { seed, thrown: 0 };
        let reserves = [Reserves::None, Reserves::Some][dice.below(2)];
        let auction = Auction::random(dice, reserves, &[Tie::None, Tie::Diff]);
        let strategy = ["ascending", "prices"][dice.below(2)];
        let (transport, end) = [("raw", "1h"), ("reliable", "120001ms")][dice.below(2)];
        let text = |events: &str| {
            auction.text(&format!(
                "bidding: {{strategy: {strategy}, payment: price}}
network: {{latency: 5ms, transport: {transport}}}
run: {{until: {{time: {end}}}}}
events: [{events}]"
            ))
        };
        // After this, the auction that is paid for is not the first one.
        let earlier = match transport {
            "reliable" if auction.values.len() > 2 && dice.below(2) == 0 => "{at: 60s, crash: n2},",
            _ => "",
        };
        let undisturbed = payments(&text(earlier));
        let holds = |node: &&str| undisturbed.payments.iter().any(|it| it.node == *node);
        let Some(loser) = ["n0", "n1"].into_iter().find(|node| !holds(node)) else {
            continue;
        };
        let text = text(&format!("{earlier} {{at: 120s, crash: {loser}}}"));
        assert_eq!(amounts(&payments(&text)), amounts(&undisturbed), "{text}");
        compared += 1;
    }
    assert!(compared > auctions / 5, "{compared}");
}

/// One lot, which is worth 100, 40, 10 and 25.
fn one_lot(rest: &str) -> String {
    format!(
        "version: 1
name: lot
container:
  nodes: {{A: {{type: h, v: 100}}, B: {{type: h, v: 40}}, C: {{type: h, v: 10}}, D: {{type: h, v: 25}}}}
  edges: [[A, B], [B, C], [C, D], [A, C], [D, A]]
request: {{nodes: {{lot: {{type: s}}}}}}
mapping: {{s: h}}
credits: v
network: {{latency: 10ms}}
bidding: {{strategy: {{ascending: {{increment: 5}}}}, payment: price}}
{rest}"
    )
}

#[test]
fn bids_that_no_live_node_holds_raise_no_price() {
    for (events, price) in [
        ("{at: 5s, crash: B}", 25.0),
        (
            "{at: 5s, partition: [B, D]}, {at: 20s, crash: [B, D]}",
            10.0,
        ),
    ] {
        let payments = payments(&one_lot(&format!("events: [{events}]")));
        assert_eq!(amounts(&payments), [("A", price)], "{events}");
    }
}

#[test]
fn an_auction_is_named_by_the_last_event_before_its_first_bid() {
    for (events, after_ms) in [
        ("{at: 5s, crash: [A, B, C, D], lasts: 5s}", 10_000.0),
        ("{at: 5s, crash: B}, {at: 5001ms, leave: D}", 5_001.0),
        ("{at: 100ms, crash: B}, {at: 101ms, leave: D}", 101.0),
    ] {
        let payments = payments(&one_lot(&format!("events: [{events}]")));
        let last = payments.last_auction.expect(events);
        assert_eq!(last.after_ms, after_ms, "{events}");
    }
}

#[test]
fn after_an_interrupt_an_earlier_auction_says_that_its_payments_were_not_computed() {
    let plan = plan_of_text("lot", &one_lot("events: [{at: 5s, leave: B}]"));
    let judge = Judge::new(&plan).until(Arc::new(AtomicBool::new(true)));
    let summary = summarise_by(&judge, &plan, 0, &outcome(&plan, None), Measured::default());
    let payments: Payments = summary.sections.get().unwrap();
    let first = &payments.last_auction.unwrap().earlier[0];
    assert_eq!(first.revenue, None);
    assert!(first.not_computed.as_ref().unwrap().contains("interrupted"));
    assert!(summary.partial);
}

#[test]
fn a_run_that_is_cut_short_does_not_blame_the_rule_for_its_outcome() {
    let mut limited = 0;
    for end_ms in (20..430).step_by(20) {
        let text = one_lot(&format!("run: {{until: {{time: {end_ms}ms}}}}"));
        let summary = run(&plan_of_text("lot", &text));
        let payments: Payments = summary.sections.get().unwrap();
        let mut limits = payments.payments.iter().map(|it| it.limit);
        if limits.contains(&Some(Limit::NotOptimal)) {
            limited += 1;
            let warnings = summary.warnings.join(" ");
            assert!(warnings.contains("the run was cut short"), "{warnings}");
            assert!(!warnings.contains("lying"), "{warnings}");
        }
    }
    assert!(limited > 0);
}
