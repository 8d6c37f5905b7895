//! The chart of prices, as a run writes it.

use crate::place::Place;

/// Costs of 3, 6 and 7 for two copies. Both holders are paid 7.
const PURCHASE: &str = "version: 1
name: copies
container:
  nodes: {A: {type: host, cost: 3}, B: {type: host, cost: 6}, C: {type: host, cost: 7}}
  edges: [[A, B], [B, C], [C, A]]
request: {nodes: {copy1: {type: service}, copy2: {type: service}}}
mapping: {service: host}
credits: -cost
conditions: [{diff: {nodes: [copy1, copy2]}}]
bidding: {strategy: {ascending: {increment: 1}}, payment: price}
";

#[test]
fn the_chart_of_a_purchase_has_positive_costs_and_says_what_is_paid() {
    let place = Place::with(&[("copies.yaml", PURCHASE)]);
    assert_eq!(place.run("run copies.yaml").code, Some(0));
    let file = place.path("output/copies/seed0-ascending-virtual/prices.svg");
    let chart = std::fs::read_to_string(file).unwrap();
    assert!(chart.contains("between 3 and 6 credits"), "{chart}");
    assert!(
        chart.contains("is paid") && !chart.contains("pays"),
        "{chart}"
    );
}
