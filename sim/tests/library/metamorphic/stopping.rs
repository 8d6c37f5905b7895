//! A run that is cut short gets no makespan and no time to recover that is better than that of the
//! finished run, under any strategy and any faults.

use huddle_sim::plan::{MILLISECOND, Nanos};
use serde_json::json;

use super::scenario::{Results, Scenario, Work};
use super::{Checked, faults, for_random_scenarios, generate};
use crate::support::Dice;

/// Runs a scenario to its end, and again until a random time or number of messages.
fn finished_and_cut(dice: &mut Dice, scenario: &mut Scenario) -> [Results; 2] {
    let finished = scenario.run();
    let end = finished.metric("ended_at_ms").expect("runs end") * MILLISECOND as f64;
    let messages = finished.metric("messages").expect("they are counted") as usize;
    scenario.keys["run"]["until"] = if messages > 0 && dice.one_in(4) {
        json!({"messages": 1 + dice.below(messages)})
    } else {
        let time = (end * dice.below(1_100) as f64 / 1_000.0) as Nanos;
        json!({"time": format!("{}ns", time.max(1))})
    };
    [finished, scenario.run()]
}

fn is_no_better(key: &str, finished: &Results, cut: &Results) -> Checked {
    match (cut.metric(key), finished.metric(key)) {
        (None, _) => Ok(()),
        (Some(time), Some(real)) if time >= real => Ok(()),
        (Some(time), real) => Err(format!("{key} is {time}, but {real:?} if the run goes on")),
    }
}

fn check(dice: &mut Dice, mut scenario: Scenario) -> Checked {
    if scenario.work == Work::Request || dice.one_in(2) {
        scenario = faults::apply(&scenario, &faults::random(dice, &scenario));
    }
    let [finished, cut] = finished_and_cut(dice, &mut scenario);
    for key in ["makespan_ms", "longest_recovery_ms", "converged_at_ms"] {
        scenario.blame(is_no_better(key, &finished, &cut))?;
    }
    Ok(())
}

#[test]
fn a_request_does_not_recover_sooner() {
    for_random_scenarios(200, |dice| {
        let scenario = generate::any(dice, Work::Request, &["coalition", "cbba", "ascending"]);
        check(dice, scenario)
    });
}

#[test]
fn routes_do_not_end_sooner() {
    for_random_scenarios(150, |dice| {
        let scenario = generate::any(dice, Work::Routes, &["cbba", "ssi", "exchange"]);
        check(dice, scenario)
    });
}

#[test]
fn a_mission_does_not_end_sooner() {
    for_random_scenarios(200, |dice| {
        let strategies = ["exchange", "cbba", "ssi", "nearest", "central"];
        let scenario = generate::any(dice, Work::Mission, &strategies);
        check(dice, scenario)
    });
}

/// Streams of jobs are often meant to be stopped, so their outages count so far. Such a time must be
/// marked as a lower bound, by a job that waits or is lost, unless further outages were yet to begin.
#[test]
fn an_outage_of_jobs_is_no_shorter_unless_it_is_marked_as_unfinished() {
    for_random_scenarios(100, |dice| {
        let strategies = ["central", "central with at", "contract_net"];
        let scenario = generate::any(dice, Work::Jobs, &strategies);
        let mut scenario = faults::apply(&scenario, &faults::random(dice, &scenario));
        let [finished, cut] = finished_and_cut(dice, &mut scenario);
        let is_any = |key| cut.metric(key) > Some(0.0);
        let is_marked = is_any("disturbed.waiting") || is_any("disturbed.lost");
        let interrupted = "disturbed.interrupted";
        if is_marked || cut.metric(interrupted) < finished.metric(interrupted) {
            return Ok(());
        }
        scenario.blame(is_no_better("disturbed.longest_outage_ms", &finished, &cut))
    });
}
