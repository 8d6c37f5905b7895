//! Prices on the live page, and the line of frameworks that were stopped.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::json;

use crate::browser::Browser;
use crate::place::Place;
use crate::serve::{summary, wait_for_the_end};
use crate::serving::Serving;
use crate::tab::Tab;

const PRICES: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/scenarios/strategies/prices.yaml"
);

/// The first job goes to the node that asks 3, for 5; all later ones to that which asks 5, for 8.
const MARKET: &str = "version: 1
name: market
container:
  nodes: {cheap: {cpu: 1, cost: 3}, fair: {cpu: 9, cost: 5}, dear: {cpu: 9, cost: 8}}
  edges: [[cheap, fair], [fair, dear]]
resources: {cpu: {}}
workload:
  jobs: {job: {demand: {cpu: 1}, worth: 10}}
  arrivals: {interval: 10s}
  until: {jobs: 3}
credits: -cost
bidding: {strategy: {contract_net: {reach: all}}, payment: vcg}
";

/// Opens the page of a scenario's run, which is paused. Returns the id of that run, too.
fn follow(serving: &Serving, scenario: &str) -> (String, Tab) {
    let run = serving.start(&json!({"scenario": scenario, "paused": true}));
    let mut tab = Browser::shared().visit(&serving.link(&format!("/live?run={run}")));
    tab.wait_until("document.getElementById('phase').textContent === 'paused'");
    (run, tab)
}

fn last_row(file: &Path) -> BTreeMap<String, String> {
    let table = csv::Reader::from_path(file).expect("the run has this file");
    let last = table.into_deserialize().last();
    last.expect("it has rows").expect("it is CSV")
}

#[test]
#[ignore = "needs a browser"]
fn a_live_auction_shows_the_prices_that_it_has_reached() {
    let place = Place::with(&[]);
    let serving = Serving::of(&place, &format!("--scenario {PRICES}"));
    let (run, mut tab) = follow(&serving, PRICES);
    let mut followed = serving.follow(&run);
    followed.until_phase("paused");
    for _ in 0..6 {
        serving.step(&run, &mut followed);
    }
    tab.wait_until("document.querySelector('#charts figure')?.textContent.includes('Prices')");
    tab.wait_until("document.querySelector('#charts figure path')");
    assert!(tab.text("#inspector").contains(", bid by "));
    tab.click("#stop");
    wait_for_the_end(&mut tab);

    let last = last_row(&place.path("output/prices/seed0-prices-virtual/prices.csv"));
    tab.choose("#look", &last["request"]);
    let details = tab.text("#inspector");
    let (shown, holder) = details.split_once(", bid by ").expect(&details);
    let shown = shown.lines().last().unwrap();
    let [shown, price] = [shown, &last["price"]].map(|it| it.parse::<f64>().unwrap());
    assert!((shown - price).abs() < 0.01, "{shown} for {price}");
    assert!(holder.starts_with(&last["holder"]), "{holder}");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_live_purchase_shows_its_prices_as_positive_amounts() {
    let purchase = "version: 1
name: purchase
container: {nodes: {Ann: {type: c}, Bob: {type: c}}, edges: [[Ann, Bob]]}
request: {nodes: {road: {type: t, reserve: -60, scores: {Ann: -20, Bob: -45}}}}
mapping: {t: c}
bidding: {strategy: ascending, payment: first_price}
";
    let place = Place::with(&[("purchase.yaml", purchase)]);
    let serving = Serving::of(&place, "--scenario purchase.yaml");
    let (run, mut tab) = follow(&serving, "purchase.yaml");
    let mut followed = serving.follow(&run);
    followed.until_phase("paused");
    for _ in 0..6 {
        serving.step(&run, &mut followed);
    }
    tab.wait_until("document.getElementById('inspector').innerText.includes(', bid by ')");
    let shown = &tab.inspected("price")[0][1];
    let price: f64 = shown.split(',').next().unwrap().parse().expect(shown);
    assert!((20.0..=60.0).contains(&price), "{shown}");
    tab.save_screenshot("live-purchase");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_live_market_of_jobs_shows_the_price_of_its_latest_jobs() {
    let place = Place::with(&[("market.yaml", MARKET)]);
    let serving = Serving::of(&place, "--scenario market.yaml");
    let (_, mut tab) = follow(&serving, "market.yaml");
    assert!(tab.text("#inspector").contains("None so far."));
    tab.click("#step");
    let details = "document.getElementById('inspector').innerText";
    tab.wait_until(&format!("{details}.includes('price\\n5\\ntrue cost\\n3')"));
    tab.wait_until("document.querySelector('#charts figure path')");
    assert!(tab.text("#charts figure").starts_with("Price of a job"));
    tab.click("#pause");
    wait_for_the_end(&mut tab);
    let last = last_row(&place.path("output/market/seed0-contract_net-virtual/market.csv"));
    let paid = -last["mean_payment"].parse::<f64>().unwrap();
    tab.wait_until(&format!(
        "{details}.includes('price\\n{paid}\\ntrue cost\\n5')"
    ));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_live_market_counts_the_jobs_that_were_abandoned() {
    let market = MARKET.replace(
        "worth: 10}}",
        "worth: 1}}\n  when_full: wait\n  patience: 2s",
    );
    let place = Place::with(&[("market.yaml", &market)]);
    let serving = Serving::of(&place, "--scenario market.yaml");
    let (_, mut tab) = follow(&serving, "market.yaml");
    tab.click_slowly("#pause");
    wait_for_the_end(&mut tab);
    tab.wait_until("document.getElementById('inspector').innerText.includes('jobs abandoned\\n3')");
    tab.save_screenshot("live-abandoned");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn frameworks_that_are_stopped_say_how_many_jobs_wait() {
    let file = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/frameworks/step-response.yaml"
    );
    let place = Place::with(&[]);
    let serving = Serving::of(&place, &format!("--scenario {file}"));
    let (run, mut tab) = follow(&serving, file);
    let mut followed = serving.follow(&run);
    tab.choose("#pace", "100 s a second");
    tab.click("#pause");
    followed.until(|message| message["scene"]["at"].as_u64() > Some(50_000_000));
    tab.click("#stop");
    wait_for_the_end(&mut tab);
    let ended = followed.until_phase("recorded");
    let recorded = summary(&place, ended["ended"]["run"].as_str().unwrap());
    let frameworks = recorded["frameworks"].as_object().unwrap().values();
    let waiting: u64 = frameworks
        .map(|it| it["jobs"]["waiting"].as_u64().unwrap())
        .sum();
    assert!(waiting > 0);
    let line = format!("– interrupted with {waiting} job");
    assert!(
        tab.text("#phase").starts_with(&line),
        "{}",
        tab.text("#phase")
    );
    tab.go_to(&serving.link("/"));
    assert!(tab.rows("#runs")[0][2].starts_with(&line));
    tab.assert_no_errors();
}
