//! A deadline or a patience that is never reached changes no placement, no time and no payment.
//!
//! Auctions must not overlap, since larger messages and other answers may change their order.

use serde_json::json;

use super::scenario::{Scenario, Work};
use super::{Checked, equal, for_random_scenarios, generate};

fn compare(scenario: &Scenario, limited: &Scenario) -> Checked {
    let (one, other) = (scenario.run(), limited.run());
    limited.blame(equal("done", &one.done, &other.done))?;
    limited.blame(equal("holders", &one.holders, &other.holders))?;
    limited.blame(equal("times", &one.times_ms, &other.times_ms))?;
    limited.blame(equal("payments", &one.payments, &other.payments))
}

#[test]
fn a_deadline_that_every_bid_meets_changes_nothing() {
    for_random_scenarios(300, |dice| {
        let mut scenario = generate::any(dice, Work::Jobs, &["contract_net"]);
        generate::separate_auctions(&mut scenario);
        scenario.keys["bidding"]["strategy"] = json!({"contract_net": {"reach": "all"}});
        let mut limited = scenario.clone();
        limited.keys["bidding"]["strategy"]["contract_net"]["deadline"] = "1min".into();
        compare(&scenario, &limited)
    });
}

#[test]
fn a_patience_that_no_job_needs_changes_nothing() {
    for_random_scenarios(300, |dice| {
        let mut scenario = generate::any(dice, Work::Jobs, &["central", "contract_net"]);
        generate::separate_auctions(&mut scenario);
        let mut limited = scenario.clone();
        limited.keys["workload"]["patience"] = "1h".into();
        compare(&scenario, &limited)
    });
}
