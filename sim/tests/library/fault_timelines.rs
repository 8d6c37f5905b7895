use std::collections::BTreeMap;

use huddle_samples::instances::{self, Mix};
use huddle_sim::model::{ContainerBuilder, ContainerId, Instance, Value};
use huddle_sim::plan::faults::{Churn, ChurnKind, Fault, FaultEvent};
use huddle_sim::plan::{Distribution, Plan, SECOND};
use huddle_sim::workload::{Resource, Workload};

use huddle_problem::faults::{FaultError, FaultTimeline, Step, annotations, cut_off};

fn path(nodes: usize) -> Plan {
    let mut builder = ContainerBuilder::default();
    for position in 0..nodes {
        let node = builder.node(format!("n{position}"));
        if position > 0 {
            builder.undirected(ContainerId::at(position - 1), node);
        }
    }
    Plan::new(
        "path",
        Instance {
            container: builder.build(),
            ..Instance::default()
        },
    )
}

fn at(at: u64, fault: Fault) -> FaultEvent {
    FaultEvent {
        at,
        fault,
        lasts: None,
    }
}

const A: ContainerId = ContainerId(0);
const B: ContainerId = ContainerId(1);
const C: ContainerId = ContainerId(2);

#[test]
fn a_link_comes_back_only_when_every_fault_that_cut_it_is_over() {
    let mut plan = path(3);
    plan.faults.events = vec![
        at(1, Fault::LinkDown(A, B)),
        at(2, Fault::Partition(vec![A])),
        at(3, Fault::LinkUp(B, A)),
        at(5, Fault::Heal),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let container = &plan.instance.container;
    let link = container.links(A).start;
    let cut = |at| timeline.is_cut(container, link, at, at);
    assert_eq!([0, 1, 3, 4, 5].map(cut), [false, true, true, true, false]);
    assert!(
        timeline.is_cut(container, container.reverse(link), 0, 9),
        "both ways, messages in flight too"
    );
    assert_eq!(timeline.judged().all(), [[A, B, C]]);
}

fn lasting(from: u64, lasts: u64, fault: Fault) -> FaultEvent {
    FaultEvent {
        at: from,
        fault,
        lasts: Some(lasts),
    }
}

/// When a node goes down and comes up.
fn ups_and_downs(events: Vec<FaultEvent>, node: ContainerId) -> Vec<(u64, bool)> {
    let mut plan = path(3);
    plan.faults.events = events;
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let steps = timeline.steps().iter().filter(|step| step.node == node);
    steps
        .map(|step| (step.at, matches!(step.step, Step::Up { .. })))
        .collect()
}

#[test]
fn a_node_stays_down_while_any_of_its_outages_lasts() {
    let events = vec![
        lasting(1, 10, Fault::Crash(B)),
        lasting(2, 1, Fault::Leave(B)),
        lasting(11, 4, Fault::Crash(B)),
        lasting(20, 9, Fault::Crash(B)),
        lasting(21, 30, Fault::Crash(B)),
    ];
    let expected = [
        (1, false),
        (11, true),
        (11, false),
        (15, true),
        (20, false),
        (51, true),
    ];
    assert_eq!(ups_and_downs(events, B), expected);
    // A temporary outage does not end a permanent one.
    assert_eq!(
        ups_and_downs(
            vec![at(1, Fault::Crash(B)), lasting(2, 1, Fault::Crash(B))],
            B
        ),
        [(1, false)]
    );
}

#[test]
fn a_restart_ends_all_earlier_outages_of_a_node() {
    let events = vec![
        lasting(1, 10, Fault::Crash(B)),
        at(
            3,
            Fault::Restart {
                node: B,
                memory: true,
            },
        ),
        lasting(5, 20, Fault::Crash(B)),
    ];
    assert_eq!(
        ups_and_downs(events, B),
        [(1, false), (3, true), (5, false), (25, true)]
    );
}

#[test]
fn an_outage_without_duration_ends_at_once() {
    for fault in [Fault::Crash(A), Fault::Leave(A)] {
        assert_eq!(
            ups_and_downs(vec![lasting(4, 0, fault)], A),
            [(4, false), (4, true)]
        );
    }
    for fault in [Fault::LinkDown(A, B), Fault::Partition(vec![A])] {
        let mut plan = path(3);
        plan.faults.events = vec![lasting(4, 0, fault)];
        let timeline = huddle_sim::run::Run::new(&plan, 0)
            .map(|run| FaultTimeline::clone(run.timeline()))
            .unwrap();
        assert_eq!(timeline.judged().all(), [[A, B, C]]);
    }
}

#[test]
fn a_link_stays_down_while_any_of_its_outages_lasts() {
    let mut plan = path(3);
    plan.faults.events = vec![
        lasting(1, 9, Fault::LinkDown(A, B)),
        lasting(2, 1, Fault::LinkDown(B, A)),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let container = &plan.instance.container;
    let cut = |at| timeline.is_cut(container, container.links(A).start, at, at);
    assert_eq!([0, 1, 3, 9, 10].map(cut), [false, true, true, true, false]);
}

#[test]
fn a_node_loses_its_memory_if_any_of_its_overlapping_outages_erases_it() {
    let mut plan = Plan::new("churn", instances::random(3, &Mix::small()));
    let nodes = plan.instance.container.len() as u32;
    let crash = |memory| Churn {
        kind: ChurnKind::Crash { memory },
        per_second: 5.0,
        from: 0,
        until: 100 * SECOND,
        nodes: vec![ContainerId(0)],
        lasts: Some(Distribution::Constant(SECOND)),
    };
    assert!(nodes > 1);
    plan.faults.churn = vec![crash(true), crash(false)];
    let timeline = huddle_sim::run::Run::new(&plan, 1)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let steps = timeline.steps();
    let mut forgot = 0;
    let mut knew = 0;
    for pair in steps.windows(2) {
        let [down, up] = pair else { unreachable!() };
        if let (Step::Down { .. }, Step::Up { memory }) = (down.step, up.step) {
            assert!(up.at - down.at >= SECOND, "no outage ends early");
            if memory { knew += 1 } else { forgot += 1 }
        }
    }
    assert!(forgot > knew, "{forgot} forgot, {knew} did not");
}

#[test]
fn dead_nodes_are_not_judged_and_cut_off_nodes_form_parts_of_their_own() {
    let mut plan = path(5);
    plan.faults.events = vec![
        at(1, Fault::Crash(B)),
        at(2, Fault::LinkDown(ContainerId(3), ContainerId(4))),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    assert_eq!(
        timeline.judged().all(),
        [vec![A], vec![C, ContainerId(3)], vec![ContainerId(4)]]
    );
    assert_eq!(timeline.judged().of(B), None);
}

#[test]
fn a_node_whose_first_event_is_to_join_is_absent_until_then() {
    let mut plan = path(3);
    plan.faults.events = vec![
        at(7, Fault::Join(C)),
        at(9, Fault::Join(B)),
        at(8, Fault::Leave(B)),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    assert!(!timeline.is_present_at_start(C) && timeline.is_present_at_start(B));
    assert!(timeline.is_down(C, 6) && !timeline.is_down(C, 7));
    let steps: Vec<_> = timeline
        .steps()
        .iter()
        .map(|step| (step.at, step.node, step.step))
        .collect();
    let up = Step::Up { memory: false };
    assert_eq!(
        steps,
        [(7, C, up), (8, B, Step::Down { leaves: true }), (9, B, up)]
    );
}

#[test]
fn a_node_that_is_down_when_the_problem_changes_learns_of_it_when_it_returns() {
    let mut plan = path(2);
    let values = |rank: i64| {
        [("rank".to_owned(), Some(Value::Integer(rank)))]
            .into_iter()
            .collect()
    };
    plan.faults.events = vec![
        at(1, Fault::Crash(B)),
        at(
            2,
            Fault::Attributes {
                node: B,
                values: values(7),
            },
        ),
        at(
            3,
            Fault::Restart {
                node: B,
                memory: true,
            },
        ),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let steps: Vec<Step> = timeline.steps().iter().map(|step| step.step).collect();
    assert_eq!(
        steps,
        [
            Step::Down { leaves: false },
            Step::Up { memory: true },
            Step::ProblemChanged(1)
        ]
    );
    assert_eq!(
        timeline.final_problem().container.attribute(B, "rank"),
        Some(&Value::Integer(7))
    );
    assert_eq!(timeline.problems()[0].container.attribute(B, "rank"), None);
}

#[test]
fn a_drained_node_has_nothing_for_jobs_until_the_last_drain_ends() {
    let mut plan = path(3);
    let resources = vec![Resource {
        name: "cpu".into(),
        in_units: false,
    }];
    plan.work = Workload {
        resources,
        ..Workload::default()
    }
    .into();
    let cpu = |amount: i64| BTreeMap::from([("cpu".to_owned(), Some(Value::Integer(amount)))]);
    let drain = |from, node, lasts| FaultEvent {
        at: from,
        fault: Fault::Drain(node),
        lasts: Some(lasts),
    };
    plan.faults.events = vec![
        at(
            1,
            Fault::Attributes {
                node: A,
                values: cpu(4),
            },
        ),
        at(
            1,
            Fault::Attributes {
                node: B,
                values: cpu(5),
            },
        ),
        drain(2, A, 4),
        drain(2, B, 1),
        drain(4, A, 4),
        at(
            5,
            Fault::Attributes {
                node: A,
                values: cpu(7),
            },
        ),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let versions = timeline.problems().iter().map(|problem| {
        [A, B].map(|node| {
            problem
                .container
                .attribute(node, "cpu")
                .and_then(Value::number)
                .unwrap_or(0.0)
        })
    });
    let versions: Vec<[f64; 2]> = versions.collect();
    assert_eq!(
        versions,
        [[0.0, 0.0], [4.0, 5.0], [0.0, 0.0], [0.0, 5.0], [7.0, 5.0]]
    );
    let texts: Vec<String> = annotations(&timeline, &plan.instance.container, &["cpu"])
        .into_iter()
        .map(|news| format!("{} {}", news.at, news.text))
        .collect();
    assert_eq!(
        texts,
        [
            "1 n0, n1 take jobs again",
            "2 n0, n1 are drained",
            "3 n1 takes jobs again",
            "8 n0 takes jobs again"
        ]
    );
}

#[test]
fn a_schedule_with_more_restarts_than_incarnation_numbers_is_refused() {
    let crash = |memory, lives: u64| {
        let mut plan = path(2);
        let restart = |life| {
            [
                at(2 * life, Fault::Crash(B)),
                at(2 * life + 1, Fault::Restart { node: B, memory }),
            ]
        };
        plan.faults.events = (0..lives).flat_map(restart).collect();
        huddle_sim::run::Run::new(&plan, 0).map(|run| FaultTimeline::clone(run.timeline()))
    };
    assert!(crash(false, 65_535).is_ok() && crash(true, 65_536).is_ok());
    let error = crash(false, 65_536).unwrap_err();
    assert_eq!(error, FaultError::TooManyRestarts("n1".to_owned()));
    assert!(error.to_string().contains("`n1`"), "{error}");
}

#[test]
fn a_schedule_that_leaves_no_node_alive_is_refused() {
    let mut plan = path(2);
    plan.faults.events = vec![at(1, Fault::Crash(A)), at(1, Fault::Leave(B))];
    assert_eq!(
        huddle_sim::run::Run::new(&plan, 0)
            .map(|run| FaultTimeline::clone(run.timeline()))
            .unwrap_err(),
        FaultError::NoSurvivor
    );
}

#[test]
fn churn_keeps_to_its_rate_and_period_and_depends_only_on_the_seed() {
    let mut plan = Plan::new("churn", instances::random(3, &Mix::small()));
    let lasts = Some(Distribution::Constant(1));
    let from = 5 * SECOND;
    let until = 1005 * SECOND;
    plan.faults.churn = vec![Churn {
        per_second: 2.0,
        from,
        until,
        kind: ChurnKind::Leave,
        lasts,
        nodes: Vec::new(),
    }];
    let steps = |seed| {
        huddle_sim::run::Run::new(&plan, seed)
            .map(|run| FaultTimeline::clone(run.timeline()))
            .unwrap()
            .steps()
            .to_vec()
    };
    let leaves = steps(1).len() / 2;
    // 2,000 expected, with a standard deviation of 45.
    assert!((1_800..2_200).contains(&leaves), "{leaves}");
    assert!(
        steps(1)
            .iter()
            .all(|step| (from..=until).contains(&step.at))
    );
    assert_eq!(steps(1), steps(1));
    assert_ne!(steps(1), steps(2));
}

#[test]
fn the_smaller_side_of_a_partition_is_the_one_that_is_cut_off() {
    let mut plan = path(5);
    let larger_side = vec![C, ContainerId(3), ContainerId(4)];
    plan.faults.events = vec![
        at(10, Fault::Partition(larger_side)),
        at(20, Fault::LinkDown(A, B)),
        at(30, Fault::Heal),
    ];
    let timeline = huddle_sim::run::Run::new(&plan, 0)
        .map(|run| FaultTimeline::clone(run.timeline()))
        .unwrap();
    let container = &plan.instance.container;
    assert_eq!(
        cut_off(&timeline, container),
        BTreeMap::from([(10, vec![A, B]), (30, vec![A])])
    );
    let told = annotations(&timeline, container, &[]);
    let texts: Vec<&str> = told.iter().map(|it| it.text.as_str()).collect();
    assert_eq!(
        texts,
        ["n0, n1 are cut off", "1 link fails", "1 link works again"]
    );
}
