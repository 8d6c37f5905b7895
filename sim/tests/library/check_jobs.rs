//! Explores small runs of jobs that the nodes place themselves, with lost messages and crashes.

use huddle_sim::Registry;
use huddle_sim::model::{Container, ContainerBuilder, ContainerId, Expression, Instance};
use huddle_sim::plan::{Bidding, Distribution, Plan, SECOND};
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{CheckResult, Conclusion, FaultBudget, Settings};
use huddle_sim::workload::{Kind, Resource, Rule, Source, Until, WHOLE, WhenFull, Workload};

use crate::support::{quick_or_thorough, scaled};

/// Nodes with one core each.
fn container(nodes: usize, links: &[(usize, usize)]) -> Container {
    let mut builder = ContainerBuilder::default();
    for number in 0..nodes {
        let node = builder.node(format!("n{number}"));
        builder.attribute(node, "cpu", 1);
        builder.attribute(node, "rank", number as i64);
    }
    for (one, other) in links {
        builder.undirected(ContainerId::at(*one), ContainerId::at(*other));
    }
    builder.build()
}

fn plan(container: Container, parts: usize, jobs: u64) -> Plan {
    let mut kind = Kind::single("job", []);
    kind.request.nodes = vec![kind.request.nodes[0].clone(); parts];
    kind.demands = vec![[WHOLE].into_iter().collect(); parts];
    let workload = Workload {
        resources: vec![Resource {
            name: "cpu".into(),
            in_units: false,
        }],
        kinds: vec![kind],
        source: Source::Kinds,
        arrivals: Some(Distribution::Constant(SECOND)),
        lifetime: Some(Distribution::Constant(20 * SECOND)),
        until: Until {
            jobs: Some(jobs),
            ..Until::default()
        },
        rule: Rule::Formula(Box::new(
            Expression::parse("rank").expect("it is a formula"),
        )),
        ..Workload::default()
    };
    let mut plan = Plan::new(
        "small",
        Instance {
            container,
            ..Instance::default()
        },
    );
    plan.work = workload.into();
    plan.bidding = Bidding {
        strategy: "contract_net".to_owned(),
        ..Bidding::default()
    };
    plan
}

const TRIANGLE: [(usize, usize); 3] = [(0, 1), (1, 2), (2, 0)];

/// Checks runs in which all nodes are in reach of each other in one hop.
fn check(parts: usize, jobs: u64, faults: FaultBudget) -> CheckResult {
    check_up_to(Settings::DEFAULT_STATES, parts, jobs, faults)
}

/// Checks at most so many states.
fn check_up_to(states: u64, parts: usize, jobs: u64, faults: FaultBudget) -> CheckResult {
    check_plan(plan(container(3, &TRIANGLE), parts, jobs), states, faults)
}

fn check_plan(mut plan: Plan, states: u64, faults: FaultBudget) -> CheckResult {
    plan.bidding.parameters.insert("reach".to_owned(), 1.into());
    let settings = Settings {
        faults,
        states,
        ..Settings::default()
    };
    let checked = Registry::default()
        .check(&plan, &settings, &Control::default())
        .expect("it can be checked");
    println!("{faults:?}: {:?} {:?}", checked.conclusion, checked.stats);
    for line in &checked.trace {
        println!("  {line}");
    }
    checked
}

#[test]
fn two_jobs_on_three_nodes_are_placed_whole_or_not_at_all_in_every_order_of_messages() {
    for parts in 1..=2 {
        assert_eq!(
            check(parts, 2, FaultBudget::default()).conclusion,
            Conclusion::Holds
        );
    }
}

#[test]
fn a_job_may_wait_for_ever_in_a_full_cluster_if_the_workload_says_so() {
    let mut plan = plan(container(2, &[(0, 1)]), 1, 3);
    plan.workload_mut().when_full = WhenFull::Wait;
    plan.workload_mut().lifetime = None;
    let checked = Registry::default().check(&plan, &Settings::default(), &Control::default());
    assert_eq!(
        checked.expect("it can be checked").conclusion,
        Conclusion::Holds
    );
}

#[test]
fn lost_messages_break_no_promise() {
    for (parts, jobs, losses) in [(1, 2, 1), (2, 1, 1), (1, 1, 2)] {
        let faults = FaultBudget {
            losses,
            ..FaultBudget::default()
        };
        let pair = plan(container(2, &[(0, 1)]), parts, jobs);
        let found = check_plan(pair, Settings::DEFAULT_STATES, faults).conclusion;
        assert_eq!(found, Conclusion::Holds);
        // Any heartbeat may be the one that is lost, so three nodes have too many states.
        let found = check_up_to(scaled(100_000), parts, jobs, faults).conclusion;
        assert!(
            matches!(found, Conclusion::Holds | Conclusion::Undecided),
            "{found:?}"
        );
    }
}

#[test]
fn no_crash_among_the_first_states_breaks_a_promise() {
    for (parts, restarts) in [(1, false), (1, true), (2, false)] {
        let faults = FaultBudget {
            crashes: 1,
            restarts,
            ..FaultBudget::default()
        };
        // Nodes that greet each other have too many states to explore all.
        let found = check_up_to(scaled(50_000), parts, 1, faults).conclusion;
        assert!(
            matches!(found, Conclusion::Holds | Conclusion::Undecided),
            "{found:?}"
        );
    }
}

/// The job arrives at either node, and the other one can get it before the first hello.
#[test]
fn a_crash_loses_no_job_that_was_handed_over() {
    let mut plan = plan(container(2, &[(0, 1)]), 1, 1);
    for rule in ["rank", "0 - rank"] {
        plan.workload_mut().rule =
            Rule::Formula(Box::new(Expression::parse(rule).expect("it is a formula")));
        let settings = Settings {
            faults: FaultBudget {
                crashes: 1,
                ..FaultBudget::default()
            },
            ..Settings::default()
        };
        let checked = Registry::default().check(&plan, &settings, &Control::default());
        let checked = checked.expect("it can be checked");
        assert_eq!(
            checked.conclusion,
            Conclusion::Holds,
            "{:#?}",
            checked.trace
        );
    }
}

#[test]
fn the_coordinator_of_a_group_can_move_without_breaking_a_promise() {
    let text = "version: 1\nname: group\ncontainer: {nodes: {A: {cpu: 0}, B: {cpu: 2}}, edges: \
                [[A, B]]}
resources: {cpu: {}}\nbidding: {strategy: {contract_net: {reach: 1}}}\nrun: {seed: 1}
workload: {jobs: {j: {demand: {cpu: 1}, where: [{diff: {}}]}}, arrivals: {interval: 0ms}, until: \
                {jobs: 2}}";
    let faults = FaultBudget {
        losses: 1,
        crashes: 1,
        restarts: true,
        ..FaultBudget::default()
    };
    let settings = Settings {
        faults,
        seed: 1,
        ..Settings::default()
    };
    let checked = Registry::default().check(
        &crate::support::plan_of_text("group", text),
        &settings,
        &Control::default(),
    );
    assert_eq!(
        checked.expect("it can be checked").conclusion,
        Conclusion::Holds
    );
}

#[test]
fn after_a_restart_has_joined_two_sides_they_keep_one_copy_of_a_job() {
    for &at_most_once in quick_or_thorough(&[false][..], &[false, true]) {
        let mut plan = plan(container(3, &[(0, 1), (1, 2)]), 1, 1);
        plan.workload_mut().kinds[0].at_most_once = at_most_once;
        plan.workload_mut().lifetime = None;
        let faults = FaultBudget {
            crashes: 1,
            restarts: true,
            ..FaultBudget::default()
        };
        let settings = Settings {
            faults,
            ..Settings::default()
        };
        let checked = Registry::default().check(&plan, &settings, &Control::default());
        let checked = checked.expect("it can be checked");
        assert_eq!(
            checked.conclusion,
            Conclusion::Holds,
            "{:#?}",
            checked.trace
        );
    }
}

#[test]
fn false_alarms_are_refused_since_they_are_not_explored_for_jobs() {
    let faults = FaultBudget {
        false_alarms: 1,
        ..FaultBudget::default()
    };
    let settings = Settings {
        faults,
        ..Settings::default()
    };
    let plan = plan(container(3, &TRIANGLE), 1, 1);
    let error = Registry::default().check(&plan, &settings, &Control::default());
    let error = error.expect_err("it would prove nothing about false alarms");
    assert!(
        error.to_string().contains("not explored for jobs"),
        "{error}"
    );
}

/// A node on which two jobs have swapped their holders once had the same hash.
#[test]
fn two_jobs_that_share_a_node_are_told_apart() {
    let text = "version: 1\nname: shared\ncontainer: {nodes: {A: {cpu: 1}, B: {cpu: 1}, C: {cpu: \
                3}}, edges: [[A, B], [B, C]]}
resources: {cpu: {}}\nbidding: {strategy: contract_net}
workload: {jobs: {v: {demand: {cpu: 1}, lifetime: 1s, replicas: 2, together: true}}, arrivals: \
                {interval: 0ms}, until: {jobs: 2}}";
    let plan = crate::support::plan_of_text("shared", text);
    let checked = Registry::default().check(&plan, &Settings::default(), &Control::default());
    assert!(checked.expect("it can be checked").trace.is_empty());
}

#[test]
fn a_job_may_wait_if_the_only_room_is_out_of_reach_or_on_a_node_that_does_not_bid() {
    let evicted = "container: {nodes: {A: {cpu: 1}, B: {cpu: 0}, C: {cpu: 1, disk: ssd}}, edges: \
                   [[A, B], [B, C]]}
workload:
  order: listed
  jobs: {low: {demand: {cpu: 1}, running: [C]}, high: {demand: {cpu: 1}, priority: 1, where: \
                   {disk: ssd}}}";
    let without_rank = "container: {nodes: {A: {cpu: 1, rank: 1}, B: {cpu: 1}}, edges: [[A, \
                        B]]}\ncredits: rank
workload: {order: listed, when_full: wait, jobs: {web: {demand: {cpu: 1}, replicas: 2}}}";
    let common = "version: 1\nname: waits\nresources: {cpu: {}}\nbidding: {strategy: \
                  {contract_net: {reach: 1}}}";
    for own in [evicted, without_rank] {
        let plan = crate::support::plan_of_text("waits", &format!("{common}\n{own}"));
        for seed in 0..8 {
            let checked = Registry::default().check(
                &plan,
                &Settings {
                    seed,
                    ..Settings::default()
                },
                &Control::default(),
            );
            let checked = checked.expect("it can be checked");
            assert_eq!(
                checked.conclusion,
                Conclusion::Holds,
                "seed {seed}: {:#?}",
                checked.trace
            );
        }
    }
}
