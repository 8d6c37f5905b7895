//! Compares the placement of jobs with brute force, on thousands of small random problems.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use huddle_sim::Registry;
use huddle_sim::model::{
    Composition, CompositionCondition, Condition, Container, ContainerBuilder, ContainerId,
    Enforce, Expression, Instance, RequestId, Value,
};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::faults::{Churn, ChurnKind, Fault, FaultEvent};
use huddle_sim::plan::{Bidding, Distribution, Latency, MILLISECOND, Plan, RuntimeKind, SECOND};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::workload::outcome::{Auction, AuctionStep, JobRecord, JobState, JobsOutcome};
use huddle_sim::workload::{Kind, Resource, Rule, Source, Until, WHOLE, Workload};

use crate::support::{Dice, cases, scaled};

/// A connected random graph; nodes have cores, a zone and a rank, which is what they bid.
fn container(dice: &mut Dice, nodes: usize) -> Container {
    let mut builder = ContainerBuilder::default();
    for number in 0..nodes {
        let node = builder.node(format!("n{number}"));
        builder.attribute(node, "cpu", dice.below(5) as i64);
        builder.attribute(node, "zone", dice.below(3) as i64);
        builder.attribute(node, "rank", dice.below(1_000) as i64);
        if number > 0 {
            builder.undirected(node, ContainerId::at(dice.below(number)));
        }
    }
    for _ in 0..nodes {
        let one = dice.below(nodes);
        let other = dice.below(nodes);
        if one != other {
            builder.undirected(ContainerId::at(one), ContainerId::at(other));
        }
    }
    builder.build()
}

fn plan(container: Container, kinds: Vec<Kind>, jobs: u64, strategy: &str, reach: i64) -> Plan {
    let workload = Workload {
        resources: vec![Resource {
            name: "cpu".into(),
            in_units: false,
        }],
        kinds,
        source: Source::Kinds,
        // Every job is gone before the next one arrives.
        arrivals: Some(Distribution::Constant(100 * SECOND)),
        lifetime: Some(Distribution::Constant(SECOND)),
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
        strategy: strategy.to_owned(),
        ..Bidding::default()
    };
    if strategy == "contract_net" {
        plan.bidding
            .parameters
            .insert("reach".to_owned(), Value::Integer(reach));
    }
    plan.network.latency = Latency::Sampled(Distribution::Uniform(MILLISECOND, 30 * MILLISECOND));
    plan.run.until.time = u64::MAX;
    plan
}

fn run(plan: &Plan, seed: u64) -> Outcome {
    Registry::default()
        .run(plan, seed, None, &Control::default())
        .expect("the plan can be run")
}

fn rank(container: &Container, node: ContainerId) -> i64 {
    container
        .attribute(node, "rank")
        .and_then(Value::number)
        .expect("every node has a rank") as i64
}

/// The nodes up to so many hops from the entry.
fn within(container: &Container, entry: ContainerId, reach: usize) -> Vec<ContainerId> {
    let mut hops = vec![None; container.len()];
    hops[entry.index()] = Some(0);
    let mut queue = VecDeque::from([entry]);
    while let Some(node) = queue.pop_front() {
        let next = hops[node.index()].expect("it was reached") + 1;
        for neighbour in container.neighbours(node) {
            if next <= reach && hops[neighbour.index()].is_none() {
                hops[neighbour.index()] = Some(next);
                queue.push_back(*neighbour);
            }
        }
    }
    container
        .nodes()
        .filter(|node| hops[node.index()].is_some())
        .collect()
}

#[test]
fn every_node_in_reach_is_asked_and_no_other_however_messages_overtake_each_other() {
    for seed in 0..300 {
        let mut dice = Dice { seed, thrown: 0 };
        let nodes = 2 + dice.below(40);
        let reach = 1 + dice.below(5);
        let container = container(&mut dice, nodes);
        let plan = plan(
            container,
            vec![Kind::single("job", [WHOLE])],
            12,
            "contract_net",
            reach as i64,
        );
        let container = &plan.instance.container;
        let outcome = run(&plan, seed);
        assert_eq!(outcome.jobs().auctions.len(), JobsOutcome::MAX_AUCTIONS);
        for Auction { job, messages } in &outcome.jobs().auctions {
            let entry = outcome.jobs().jobs[*job as usize].job.entry;
            assert!(
                messages.iter().all(|said| said.received > Some(said.sent)),
                "nothing is lost"
            );
            let asked = messages
                .iter()
                .filter(|said| said.step == AuctionStep::Announce)
                .map(|said| said.to);
            let asked: BTreeSet<ContainerId> = asked.chain([entry]).collect();
            assert_eq!(
                Vec::from_iter(asked),
                within(container, entry, reach),
                "seed {seed}, {entry:?}, reach {reach}"
            );
        }
        for JobRecord { job, places, .. } in outcome.into_jobs().jobs {
            let has_core =
                |node: &ContainerId| container.attribute(*node, "cpu") != Some(&Value::Integer(0));
            let in_reach = within(container, job.entry, reach)
                .into_iter()
                .filter(has_core);
            let best = in_reach.map(|node| rank(container, node)).max();
            let found = places.first().map(|place| rank(container, place.node));
            assert_eq!(
                found, best,
                "seed {seed}, entry {:?}, reach {reach}",
                job.entry
            );
        }
    }
}

#[test]
fn nodes_that_forget_auctions_early_do_the_same_as_nodes_that_remember_them() {
    let latencies = [
        Distribution::Constant(MILLISECOND),
        Distribution::Uniform(1, 30 * MILLISECOND),
    ];
    for seed in 0..100 {
        let mut dice = Dice { seed, thrown: 0 };
        let nodes = 2 + dice.below(30);
        let reach = 1 + dice.below(5) as i64;
        let job = Kind::single("job", [WHOLE]);
        let mut early = plan(
            container(&mut dice, nodes),
            vec![job],
            40,
            "contract_net",
            reach,
        );
        let workload = early.workload().expect("it has jobs");
        // Auctions overlap, so nodes have many occasions to forget.
        let arrivals = Some(Distribution::Uniform(0, 10 * MILLISECOND));
        early.work = Workload {
            arrivals,
            ..Workload::clone(workload)
        }
        .into();
        early.network.latency = Latency::Sampled(latencies[dice.below(2)]);
        // Nodes cannot know that this limit delays nothing.
        let mut late = early.clone();
        late.network.impairment.bandwidth = Some(u64::MAX);
        let [early, late] = [early, late].map(|plan| run(&plan, seed));
        assert_eq!(
            (early.messages, early.bytes),
            (late.messages, late.bytes),
            "seed {seed}"
        );
        assert_eq!(
            format!("{:?}", early.jobs().jobs),
            format!("{:?}", late.jobs().jobs),
            "seed {seed}"
        );
    }
}

/// A kind of up to four parts with random conditions.
fn kind(dice: &mut Dice) -> Kind {
    let parts = 1 + dice.below(4);
    let mut kind = Kind::single("job", []);
    kind.request.nodes = vec![kind.request.nodes[0].clone(); parts];
    kind.demands = (0..parts)
        .map(|_| [dice.below(3) as u64 * WHOLE].into_iter().collect())
        .collect();
    for _ in 0..dice.below(3) {
        let one = dice.below(parts);
        let other = dice.below(parts);
        if one == other {
            continue;
        }
        let zone = "zone".to_owned();
        let composition = [
            Composition::Same,
            Composition::Diff,
            Composition::Share(zone.clone()),
            Composition::Nshare(zone),
        ];
        let composition = composition[dice.below(4)].clone();
        let nodes = vec![RequestId::at(one), RequestId::at(other)];
        kind.conditions
            .push(Condition::Composition(CompositionCondition {
                nodes,
                composition,
                enforce: Enforce::Hard,
            }));
    }
    kind
}

/// The most credits of a placement of all parts, by trying every combination of nodes.
fn most_credits(container: &Container, kind: &Kind) -> Option<i64> {
    let nodes = container.len();
    let parts = kind.demands.len();
    let fits = |chosen: &[ContainerId]| {
        let has_room = container.nodes().all(|node| {
            let wanted = chosen
                .iter()
                .zip(&kind.demands)
                .filter(|(on, _)| **on == node);
            let wanted: u64 = wanted.map(|(_, demand)| demand[0]).sum();
            let has = container
                .attribute(node, "cpu")
                .and_then(Value::number)
                .unwrap_or(0.0);
            wanted as f64 <= has * WHOLE as f64
        });
        let zone = |part: RequestId| container.attribute(chosen[part.index()], "zone");
        has_room
            && kind.conditions.iter().all(|condition| {
                let Condition::Composition(CompositionCondition {
                    nodes, composition, ..
                }) = condition
                else {
                    return true;
                };
                let one = nodes[0];
                let other = nodes[1];
                match composition {
                    Composition::Same => chosen[one.index()] == chosen[other.index()],
                    Composition::Diff => chosen[one.index()] != chosen[other.index()],
                    Composition::Share(_) => zone(one) == zone(other),
                    Composition::Nshare(_) => zone(one) != zone(other),
                    other => unreachable!("{other:?} is not drawn"),
                }
            })
    };
    let combinations = (0..nodes.pow(parts as u32)).map(|mut number| {
        let chosen = (0..parts).map(|_| {
            let node = ContainerId::at(number % nodes);
            number /= nodes;
            node
        });
        chosen.collect::<Vec<_>>()
    });
    let valid = combinations.filter(|chosen| fits(chosen));
    valid
        .map(|chosen| chosen.iter().map(|node| rank(container, *node)).sum())
        .max()
}

#[test]
fn jobs_of_several_parts_get_the_best_nodes_that_meet_all_conditions_or_none() {
    let mut placed = 0;
    for seed in 0..1_500 {
        let mut dice = Dice {
            seed,
            thrown: 1 << 20,
        };
        let nodes = 1 + dice.below(6);
        let container = container(&mut dice, nodes);
        let kind = kind(&mut dice);
        let best = most_credits(&container, &kind);
        for strategy in ["central", "contract_net"] {
            let plan = plan(container.clone(), vec![kind.clone()], 1, strategy, 6);
            let outcome = run(&plan, seed);
            let places = &outcome.jobs().jobs[0].places;
            let found: i64 = places
                .iter()
                .map(|place| rank(&container, place.node))
                .sum();
            let found = (!places.is_empty()).then_some(found);
            assert_eq!(found, best, "seed {seed} under {strategy}: {kind:#?}");
            placed += usize::from(found.is_some());
        }
    }
    assert!(placed > 1_000, "{placed}");
}

#[test]
fn jobs_that_want_the_same_capacity_at_once_never_get_more_than_there_is_and_leave_nothing_behind()
{
    let mut refused = 0;
    let mut finished = 0;
    for seed in 0..scaled(200) {
        let mut dice = Dice {
            seed,
            thrown: 2 << 20,
        };
        let nodes = 3 + dice.below(15);
        let container = container(&mut dice, nodes);
        let kinds = (0..3).map(|_| kind(&mut dice)).collect();
        let mut plan = plan(container, kinds, 60, "contract_net", 3);
        let workload = plan.workload_mut();
        workload.arrivals = Some(Distribution::Exponential {
            mean: 5 * MILLISECOND,
            least: 0,
        });
        workload.lifetime = Some(Distribution::Uniform(0, 200 * MILLISECOND));
        let outcome = run(&plan, seed);
        let summary = summarise(&plan, seed, &outcome, Measured::default());
        let broken: Vec<_> = summary
            .invariants
            .iter()
            .filter(|invariant| invariant.is_violated())
            .collect();
        assert!(broken.is_empty(), "seed {seed}: {broken:?}");
        assert_eq!(
            summary.jobs().counts.finished + summary.jobs().counts.refused,
            60,
            "seed {seed}: every job ends"
        );
        refused += summary.jobs().awards.refused;
        finished += summary.jobs().counts.finished;
    }
    assert!(
        refused > scaled(100) && finished > scaled(1_000),
        "jobs met {refused} times, and {finished} ran"
    );
}

/// A plan in which jobs with several parts want the same capacity, on a network that loses
/// messages.
fn disturbed(dice: &mut Dice, loss: f64) -> Plan {
    let nodes = 10 + dice.below(40);
    let container = container(dice, nodes);
    let kinds = (0..3).map(|_| kind(dice)).collect();
    let mut plan = plan(container, kinds, 60, "contract_net", 3);
    let workload = plan.workload_mut();
    workload.arrivals = Some(Distribution::Exponential {
        mean: SECOND,
        least: 0,
    });
    workload.lifetime = Some(Distribution::Uniform(0, 60 * SECOND));
    plan.network.impairment.loss = loss;
    plan.network.impairment.duplication = loss / 2.0;
    plan
}

/// Runs a plan, and returns what must hold and does not.
fn broken(plan: &Plan, seed: u64) -> (JobsOutcome, Vec<String>) {
    let outcome = run(plan, seed);
    let summary = summarise(plan, seed, &outcome, Measured::default());
    let broken = summary
        .invariants
        .into_iter()
        .filter(|invariant| invariant.is_violated());
    let mut broken: Vec<String> = broken
        .map(|it| format!("{}: {}", it.name, it.message))
        .collect();
    let outcome = outcome.into_jobs();
    let ended = outcome
        .jobs
        .iter()
        .all(|record| record.state != JobState::Waiting && record.state != JobState::Running);
    if !ended {
        broken.push("a job never ends".to_owned());
    }
    (outcome, broken)
}

/// How many random schedules to try: `HUDDLE_SCHEDULES`, or a few.
fn schedules() -> u64 {
    cases("HUDDLE_SCHEDULES", 100)
}

#[test]
fn crashes_and_lost_messages_violate_no_invariant() {
    let mut interrupted = 0;
    let mut finished = 0;
    for seed in 0..schedules() {
        let mut dice = Dice {
            seed,
            thrown: 3 << 20,
        };
        let mut plan = disturbed(&mut dice, 0.1);
        let nodes = plan.instance.container.len() as f64;
        // From 1% to 30% of the nodes crash per minute.
        let share = [0.01, 0.1, 0.3][dice.below(3)];
        plan.faults.churn.push(Churn {
            per_second: nodes * share / 60.0,
            from: 0,
            until: 90 * SECOND,
            kind: ChurnKind::Crash {
                memory: dice.below(4) == 0,
            },
            lasts: Some(Distribution::Uniform(0, 60 * SECOND)),
            nodes: Vec::new(),
        });
        let (outcome, broken) = broken(&plan, seed);
        assert!(broken.is_empty(), "seed {seed}: {broken:#?}");
        interrupted += outcome.interrupted.len();
        finished += outcome
            .jobs
            .iter()
            .filter(|record| record.state == JobState::Finished)
            .count() as u64;
    }
    assert!(
        interrupted as u64 > schedules() / 2 && finished > 20 * schedules(),
        "{interrupted}, {finished}"
    );
}

#[test]
fn partitions_and_smaller_nodes_leave_nothing_behind() {
    for seed in 0..schedules() {
        let mut dice = Dice {
            seed,
            thrown: 4 << 20,
        };
        let mut plan = disturbed(&mut dice, 0.05);
        let churn = |per_second, kind| Churn {
            per_second,
            from: 0,
            until: 90 * SECOND,
            kind,
            lasts: Some(Distribution::Uniform(0, 40 * SECOND)),
            nodes: Vec::new(),
        };
        let values = (0..5).map(Value::Integer).collect();
        plan.faults
            .churn
            .push(churn(0.02, ChurnKind::Partition { hops: 1 }));
        plan.faults.churn.push(churn(
            0.05,
            ChurnKind::Attribute {
                name: "cpu".to_owned(),
                values,
            },
        ));
        let (_, broken) = broken(&plan, seed);
        assert!(broken.is_empty(), "seed {seed}: {broken:#?}");
    }
}

#[test]
fn zones_that_fail_one_after_the_other_move_only_the_jobs_that_ran_there() {
    // A ring of thirty nodes in three zones, which stays connected without any one of them.
    let mut builder = ContainerBuilder::default();
    for number in 0..30 {
        let node = builder.node(format!("n{number}"));
        builder.attribute(node, "cpu", 4);
        builder.attribute(node, "rank", number);
    }
    for (number, step) in (0..30).flat_map(|number| [1, 2, 4].map(|step| (number, step))) {
        builder.undirected(
            ContainerId::at(number),
            ContainerId::at((number + step) % 30),
        );
    }
    let mut plan = disturbed(
        &mut Dice {
            seed: 0,
            thrown: 5 << 20,
        },
        0.0,
    );
    Arc::make_mut(&mut plan.instance).container = builder.build();
    let workload = plan.workload_mut();
    workload.kinds = vec![Kind::single("job", [WHOLE])];
    workload.lifetime = None;
    let zone = |zone| {
        (0..30)
            .filter(move |number| number % 3 == zone)
            .map(ContainerId::at)
    };
    // Each zone is back half a minute before the next one fails.
    for turn in 0..3 {
        let at = (100 + 60 * turn as u64) * SECOND;
        let crash = |node| FaultEvent {
            at,
            fault: Fault::Crash(node),
            lasts: Some(30 * SECOND),
        };
        plan.faults.events.extend(zone(turn).map(crash));
    }
    let (outcome, broken) = broken(&plan, 0);
    assert_eq!(broken, ["a job never ends"], "jobs run on");
    assert!(outcome.interrupted.len() > 10);
    for execution in &outcome.interrupted {
        let turn = (execution.ended / SECOND - 100) / 60;
        let ran_there = execution
            .places
            .iter()
            .any(|place| place.node.index() % 3 == turn as usize);
        assert!(
            ran_there,
            "job {} moved although zone {turn} did not run it",
            execution.job
        );
    }
}

#[test]
fn actors_in_real_time_keep_the_invariants_too() {
    for seed in 0..3 {
        let mut dice = Dice {
            seed,
            thrown: 6 << 20,
        };
        let mut plan = disturbed(&mut dice, 0.0);
        let workload = plan.workload_mut();
        workload.arrivals = Some(Distribution::Constant(5 * MILLISECOND));
        workload.lifetime = Some(Distribution::Uniform(0, 200 * MILLISECOND));
        plan.network.latency =
            Latency::Sampled(Distribution::Uniform(MILLISECOND, 3 * MILLISECOND));
        plan.run.runtime = RuntimeKind::Live;
        plan.run.until.time = 20 * SECOND;
        let (outcome, broken) = broken(&plan, seed);
        assert!(broken.is_empty(), "seed {seed}: {broken:#?}");
        assert_eq!(outcome.jobs.len(), 60);
        assert!(
            outcome
                .jobs
                .iter()
                .any(|record| record.state == JobState::Finished)
        );
    }
}
