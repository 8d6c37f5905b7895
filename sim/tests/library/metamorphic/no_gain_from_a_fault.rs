//! A fault does not raise the welfare of a market.
//!
//! Without faults, each job must get the cheapest nodes, and be worth running. So capacity is ample,
//! auctions reach all nodes, bids are true, the worth is above every cost, and nothing but the bids
//! decides.

use super::scenario::Scenario;
use super::{faults, for_random_scenarios, generate};
use crate::support::Dice;

fn efficient_market(dice: &mut Dice) -> Scenario {
    let mut market = generate::market(dice);
    market.keys["link_cost"] = 0.into();
    for node in market.nodes() {
        market.keys["container"]["nodes"][node]["cpu"] = 100.into();
    }
    for kind in generate::kinds_of(&mut market) {
        kind.remove("where");
        kind["worth"] = (410 + dice.below(500)).into();
        kind.entry("lifetime").or_insert("50s".into());
    }
    market
}

#[test]
fn no_crash_and_no_partition_raises_the_welfare() {
    for_random_scenarios(300, |dice| {
        let market = efficient_market(dice);
        let faults = faults::random(dice, &market);
        for market in generate::per_job_and_second(&market) {
            let faulty = faults::apply(&market, &faults);
            let [without, with] = [&market, &faulty].map(|it| it.run().metric("welfare").unwrap());
            if with > without + 1e-3 {
                return faulty.blame(Err(format!("the welfare rises from {without} to {with}")));
            }
        }
        Ok(())
    });
}
