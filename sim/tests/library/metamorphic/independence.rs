//! Two problems that share no node, condition or capacity have the results of their own runs if they are
//! joined by a link, and their totals add up.
//!
//! That holds for strategies that are exact or greedy, and for jobs that do not wait in one queue
//! and whose auctions do not overlap.

use serde_json::Value;

use super::scenario::{Results, Scenario, Work};
use super::{Checked, close, equal, for_random_scenarios, generate};
use crate::support::Dice;

/// The keys that hold for all of a scenario, so that both problems must agree on them.
const SHARED: [&str; 3] = ["routes", "credits", "capacity"];

/// Joins mappings and lists. Of other values, the first stays.
fn merge(one: &mut Value, other: &Value) {
    match (one, other) {
        (Value::Object(one), Value::Object(other)) => {
            for (key, value) in other {
                match one.get_mut(key) {
                    Some(own) => merge(own, value),
                    None => drop(one.insert(key.clone(), value.clone())),
                }
            }
        }
        (Value::Array(one), Value::Array(other)) => one.extend(other.iter().cloned()),
        _ => {}
    }
}

/// Two problems, and both as one.
fn problems(dice: &mut Dice, work: Work, strategies: &[&str]) -> [Scenario; 3] {
    let strategy = dice.pick(strategies);
    let [one, mut other] = ["a", "b"].map(|prefix| generate::of(work)(dice, prefix, strategy));
    let keys = other.keys.as_object_mut().expect("a scenario is a mapping");
    for key in SHARED {
        keys.remove(key);
        keys.extend(one.keys.get(key).map(|it| (key.to_owned(), it.clone())));
    }
    let mut joined = one.clone();
    merge(&mut joined.keys, &other.keys);
    joined.link(&dice.pick(&one.nodes()), &dice.pick(&other.nodes()));
    [one, other, joined]
}

/// `totals` are the metrics that add up.
fn check(problems: &[Scenario; 3], totals: &[&str]) -> Checked {
    let [one, other, joined] = problems.each_ref().map(Scenario::run);
    problems[2].blame(compare([one, other], &joined, totals))
}

fn compare([mut one, other]: [Results; 2], joined: &Results, totals: &[&str]) -> Checked {
    for key in totals {
        let sum = one.metric(key).zip(other.metric(key));
        let sum = sum.map(|(one, other)| one + other);
        close(key, Some(sum.expect("both have it")), joined.metric(key))?;
    }
    one.done.extend(other.done);
    one.holders.extend(other.holders);
    one.preempted.extend(other.preempted);
    equal("done", &one.done, &joined.done)?;
    equal("holders", &one.holders, &joined.holders)?;
    equal("preempted", &one.preempted, &joined.preempted)
}

#[test]
fn two_requests_keep_their_stitchings_and_their_welfare_adds_up() {
    for_random_scenarios(200, |dice| {
        let problems = problems(dice, Work::Request, &["coalition", "contract_net", "cbba"]);
        check(&problems, &["welfare"])
    });
}

#[test]
fn two_greedy_fleets_keep_their_routes_and_their_distances_add_up() {
    for_random_scenarios(150, |dice| {
        let problems = problems(dice, Work::Routes, &["cbba", "ssi"]);
        check(&problems, &["welfare", "distance"])
    });
}

#[test]
fn two_clusters_keep_their_jobs_on_the_same_nodes() {
    for_random_scenarios(200, |dice| {
        let mut problems = problems(dice, Work::Jobs, &["central", "contract_net"]);
        for scenario in &mut problems {
            generate::separate_auctions(scenario);
        }
        check(&problems, &["jobs.finished", "jobs.running"])
    });
}

/// Robots move while they bid, so an auction depends on when messages arrive, and news of the other fleet
/// makes a robot choose again. Teams meet in a random order of all tasks. So the robots stay the same
/// only without auctions, later tasks and teams.
#[test]
fn two_fleets_that_take_the_nearest_tasks_do_each_with_the_same_robot() {
    for_random_scenarios(100, |dice| {
        let mut problems = problems(dice, Work::Mission, &["nearest"]);
        for scenario in &mut problems {
            generate::remove_from_tasks(scenario, "appears");
            generate::remove_from_tasks(scenario, "robots");
        }
        check(&problems, &["tasks_done", "tasks_missed"])
    });
}

#[test]
fn two_fleets_on_missions_do_the_same_tasks_if_none_expires() {
    for_random_scenarios(100, |dice| {
        let strategies = ["exchange", "cbba", "ssi", "nearest", "central"];
        let mut problems = problems(dice, Work::Mission, &strategies);
        for scenario in &mut problems {
            generate::remove_from_tasks(scenario, "latest");
        }
        let [mut one, other, joined] = problems.each_ref().map(Scenario::run);
        one.done.extend(other.done);
        problems[2].blame(equal("done", one.done, joined.done))
    });
}
