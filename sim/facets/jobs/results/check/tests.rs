//! Each invariant notices when a correct outcome is changed.

use huddle_central as central;
use huddle_problem::model::{ContainerBuilder, Instance};
use huddle_problem::plan::faults::{Fault, FaultEvent};
use huddle_problem::plan::{Distribution, SECOND};
use huddle_problem::workload::outcome::Execution;
use huddle_problem::workload::{Kind, Resource, Until};
use huddle_runtime::Control;

use huddle_problem::model::ContainerId;
use itertools::Itertools;

use super::*;

/// Three nodes with two GPUs each, and jobs that take 0.6 of one for ten seconds.
fn plan() -> Plan {
    let mut container = ContainerBuilder::default();
    let nodes = ["A", "B", "C"].map(|name| container.node(name));
    for (position, node) in nodes.into_iter().enumerate() {
        container.attribute(node, "gpu", 2);
        container.undirected(node, nodes[(position + 1) % 3]);
    }
    let workload = Workload {
        resources: vec![Resource {
            name: "gpu".into(),
            in_units: true,
        }],
        kinds: vec![Kind::single("job", [600_000])],
        arrivals: Some(Distribution::Constant(SECOND)),
        lifetime: Some(Distribution::Constant(10 * SECOND)),
        until: Until {
            jobs: Some(20),
            ..Until::default()
        },
        ..Workload::default()
    };
    let mut plan = Plan::new(
        "gpus",
        Instance {
            container: container.build(),
            ..Instance::default()
        },
    );
    plan.work = workload.into();
    plan.bidding.strategy = central::spec().name;
    plan.run.until.time = Nanos::MAX;
    plan
}

fn with_crash(node: ContainerId) -> Plan {
    let mut plan = plan();
    plan.faults.events.push(FaultEvent {
        at: 4 * SECOND,
        fault: Fault::Crash(node),
        lasts: None,
    });
    plan
}

fn oracle(plan: &Plan) -> Run {
    let mut run = Run::new(plan, 1).expect("the faults are possible");
    run.protocol = central::characteristics();
    run
}

/// All verdicts on a changed outcome, in words.
fn verdicts(plan: &Plan, quiet_for: Nanos, change: impl Fn(&mut JobsOutcome)) -> String {
    let mut outcome = central::run(plan, 1, &Control::default())
        .expect("the faults are possible")
        .into_jobs();
    change(&mut outcome);
    let in_words = |invariant: &InvariantSummary| {
        let verdict = match invariant.ok {
            Some(true) => "ok",
            Some(false) => "violated",
            None => "not checked",
        };
        format!("{} {verdict}", invariant.name)
    };
    invariants(&oracle(plan), &outcome, quiet_for, true)
        .iter()
        .map(in_words)
        .join(", ")
}

/// The invariants that a changed outcome violates.
fn broken(plan: &Plan, change: impl Fn(&mut JobsOutcome)) -> Vec<String> {
    let mut outcome = central::run(plan, 1, &Control::default())
        .expect("the faults are possible")
        .into_jobs();
    change(&mut outcome);
    let found = invariants(&oracle(plan), &outcome, Nanos::MAX, true)
        .into_iter()
        .filter(|invariant| invariant.is_violated());
    found.map(|invariant| invariant.name).collect()
}

#[test]
fn only_invariants_that_apply_are_listed() {
    assert_eq!(
        verdicts(&plan(), Nanos::MAX, |_| {}),
        "not_oversubscribed ok, one_state ok, nothing_leaks ok, never_twice ok, stays_put ok, \
         none_is_lost ok"
    );
    // Under the oracle, nodes report no reservations.
    assert_eq!(
        verdicts(&with_crash(ContainerId(2)), Nanos::MAX, |_| {}),
        "not_oversubscribed ok, one_state ok, nothing_leaks ok, stays_put ok"
    );
}

#[test]
fn leaks_are_not_checked_in_a_run_that_is_not_at_rest() {
    assert!(verdicts(&plan(), 0, |_| {}).contains("nothing_leaks not checked"));
}

#[test]
fn two_copies_at_the_end_of_a_run_that_has_not_settled_are_not_reported_as_fine() {
    let copies = |outcome: &mut JobsOutcome| {
        outcome.ended_at = 5 * SECOND;
        let copy = |node| Reservation {
            job: 0,
            node: ContainerId(node),
            tasks: vec![(0, Default::default())],
            from: 4 * SECOND,
            to: None,
        };
        outcome.reservations = vec![copy(0), copy(1)];
    };
    let plan = with_crash(ContainerId(2));
    assert!(verdicts(&plan, 0, copies).contains("never_twice not checked"));
    assert!(verdicts(&plan, Nanos::MAX, copies).contains("never_twice violated"));
}

#[test]
fn two_jobs_on_one_unit_are_noticed_even_if_the_node_has_enough_in_all() {
    let crowd = |outcome: &mut JobsOutcome| {
        let first = outcome.jobs[0].places.clone();
        let second = outcome
            .jobs
            .iter_mut()
            .skip(1)
            .find(|job| job.state == JobState::Finished);
        second.expect("a second job runs").places = first;
    };
    assert_eq!(broken(&plan(), crowd), ["not_oversubscribed"]);
}

#[test]
fn a_job_that_ended_early_or_in_no_state_is_noticed() {
    let shorten = |outcome: &mut JobsOutcome| outcome.jobs[0].ended = Some(SECOND);
    let forget = |outcome: &mut JobsOutcome| outcome.jobs[0].state = JobState::NoCapacity;
    assert_eq!(broken(&plan(), shorten), ["one_state"]);
    assert_eq!(broken(&plan(), forget), ["one_state"]);
}

#[test]
fn capacity_that_is_not_released_is_noticed() {
    let keep = |outcome: &mut JobsOutcome| {
        outcome.free_capacities[2].take(&[600_000].into_iter().collect(), None);
    };
    assert_eq!(broken(&plan(), keep), ["nothing_leaks"]);
}

#[test]
fn a_job_may_leave_its_nodes_only_if_one_of_them_fails() {
    let first = central::run(&plan(), 1, &Control::default())
        .expect("nothing fails")
        .into_jobs()
        .jobs
        .remove(0);
    let moved = |outcome: &mut JobsOutcome| {
        let places = first.places.clone();
        let execution = Execution {
            job: 0,
            started: 0,
            ended: 5 * SECOND,
            turns: 0..1,
            places,
            ..Execution::default()
        };
        outcome.interrupted.push(execution);
    };
    assert!(broken(&plan(), moved).contains(&"stays_put".to_owned()));

    let place = first.places[0].node;
    let other = plan()
        .instance
        .container
        .nodes()
        .find(|node| ![place, first.job.entry].contains(node));
    let is_noticed = |node| broken(&with_crash(node), moved).contains(&"stays_put".to_owned());
    assert!(is_noticed(other.expect("there are three")) && !is_noticed(place));
}

#[test]
fn a_declared_quorum_that_leaves_out_its_node_or_has_too_few_members_is_noticed() {
    let plan = with_crash(ContainerId(0));
    let outcome = central::run(&plan, 1, &Control::default()).unwrap();
    let stays_put = |quorum_of_a: &[u32]| {
        let mut run = oracle(&plan);
        let quorums = [quorum_of_a, &[0, 1, 2], &[0, 1, 2]];
        let members = |quorum: &[u32]| quorum.iter().copied().map(ContainerId).collect();
        run.protocol.quorums = quorums.map(members).into();
        let found = invariants(&run, outcome.jobs(), Nanos::MAX, true);
        found.iter().find(|it| it.name == "stays_put").unwrap().ok
    };
    assert_eq!(stays_put(&[0, 1, 2]), Some(true));
    assert_eq!(stays_put(&[1, 2]), Some(false));
    assert_eq!(stays_put(&[0, 1, 1]), Some(false));
}
