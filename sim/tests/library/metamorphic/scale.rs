//! Units decide nothing. With ten times the money, the placements stay and the welfare grows tenfold.
//! With ten times the lengths and speeds, the times stay.
//!
//! Credits are rounded to millionths and times to nanoseconds, so this needs problems without ties.

use serde_json::Value;

use super::scenario::{Results, Scenario, Work};
use super::{Checked, close, equal, faults, for_random_scenarios, generate};

const FACTOR: f64 = 10.0;

/// The keys whose values are in a unit, and the metrics that are.
struct Unit {
    keys: &'static [&'static str],
    metrics: &'static [&'static str],
}

const MONEY: Unit = Unit {
    keys: &["scores", "weight", "value", "cost"],
    metrics: &["welfare", "reward"],
};

const MONEY_IN_A_MARKET: Unit = Unit {
    keys: &["cost", "worth", "weight", "link_cost"],
    metrics: &[
        "welfare",
        "welfare_per_s",
        "spending",
        "mean_price",
        "owner_surplus",
    ],
};

const LENGTH: Unit = Unit {
    keys: &["x", "y", "speed"],
    metrics: &["distance", "longest_distance"],
};

/// Multiplies all numbers under the keys of a unit.
fn multiply(value: &mut Value, unit: &Unit, is_in_unit: bool) {
    match value {
        Value::Number(number) if is_in_unit => {
            *value = (number.as_f64().expect("numbers are small") * FACTOR).into();
        }
        Value::Array(items) => {
            for item in items {
                multiply(item, unit, is_in_unit);
            }
        }
        Value::Object(entries) => {
            for (key, entry) in entries {
                multiply(entry, unit, is_in_unit || unit.keys.contains(&key.as_str()));
            }
        }
        _ => {}
    }
}

fn check(scenario: &Scenario, unit: &Unit) -> Checked {
    let mut scaled = scenario.clone();
    multiply(&mut scaled.keys, unit, false);
    assert_ne!(scaled.keys, scenario.keys);
    scenario.blame(compare(&scenario.run(), &scaled.run(), unit))
}

fn compare(plain: &Results, scaled: &Results, unit: &Unit) -> Checked {
    equal("verdict", plain.verdict(), scaled.verdict())?;
    equal("holders", &plain.holders, &scaled.holders)?;
    equal("preempted", &plain.preempted, &scaled.preempted)?;
    for (name, time) in &plain.times_ms {
        close(name, Some(*time), scaled.times_ms.get(name).copied())?;
    }
    let makespans = [plain, scaled].map(|results| results.metric("makespan_ms"));
    close("makespan", makespans[0], makespans[1])?;
    for key in unit.metrics {
        let expected = plain.metric(key).map(|value| value * FACTOR);
        close(key, expected, scaled.metric(key))?;
    }
    Ok(())
}

/// Money counts for robots only under the objective `reward`.
fn check_robots(scenario: &Scenario) -> Checked {
    if scenario.keys["routes"]["objective"] == "reward" {
        check(scenario, &MONEY)?;
    }
    check(scenario, &LENGTH)
}

#[test]
fn the_unit_of_money_changes_no_stitching() {
    for_random_scenarios(300, |dice| {
        let strategies = ["coalition", "contract_net", "cbba", "ascending"];
        check(&generate::any(dice, Work::Request, &strategies), &MONEY)
    });
}

#[test]
fn the_unit_of_money_changes_no_node_and_no_start_of_a_job() {
    for_random_scenarios(300, |dice| {
        let strategies = ["central", "central with at", "contract_net"];
        check(&generate::any(dice, Work::Jobs, &strategies), &MONEY)
    });
}

/// Two tasks share a surplus in whole millionths, and pay that for up to 1,000 s. So the amounts are
/// compared in hundreds.
fn compare_money(plain: &Results, scaled: &Results) -> Checked {
    equal("holders", &plain.holders, &scaled.holders)?;
    equal("preempted", &plain.preempted, &scaled.preempted)?;
    equal("times", &plain.times_ms, &scaled.times_ms)?;
    for (name, payment) in &plain.payments {
        close(
            name,
            Some(payment * FACTOR),
            scaled.payments.get(name).copied(),
        )?;
    }
    for key in MONEY_IN_A_MARKET.metrics {
        let expected = plain.metric(key).map(|value| value * FACTOR / 100.0);
        close(key, expected, scaled.metric(key).map(|value| value / 100.0))?;
    }
    Ok(())
}

#[test]
fn ten_times_the_money_gives_ten_times_the_payments_also_under_faults() {
    for_random_scenarios(300, |dice| {
        let mut market = generate::market(dice);
        if dice.one_in(2) {
            market = faults::apply(&market, &faults::random(dice, &market));
        }
        for market in generate::per_job_and_second(&market) {
            let mut scaled = market.clone();
            multiply(&mut scaled.keys, &MONEY_IN_A_MARKET, false);
            market.blame(compare_money(&market.run(), &scaled.run()))?;
        }
        Ok(())
    });
}

#[test]
fn the_units_of_length_and_money_change_no_route() {
    for_random_scenarios(150, |dice| {
        check_robots(&generate::any(
            dice,
            Work::Routes,
            &["cbba", "ssi", "exchange"],
        ))
    });
}

#[test]
fn the_units_of_length_and_money_change_no_time_of_a_mission() {
    for_random_scenarios(150, |dice| {
        let strategies = ["exchange", "cbba", "ssi", "nearest", "central"];
        let mut scenario = generate::any(dice, Work::Mission, &strategies);
        // The members of a team end at one place, from which all their distances are ties.
        if scenario.keys["routes"]["objective"] == "distance" {
            generate::remove_from_tasks(&mut scenario, "robots");
        }
        check_robots(&scenario)
    });
}
