//! Jobs that may only run where others do, or do not. The judge below is written from the rules
//! alone, and looks only at where jobs ran.

use huddle_sim::Registry;
use huddle_sim::model::{
    Composition, Container, ContainerBuilder, ContainerId, Credits, Enforce, Expression, Instance,
    Places, Value,
};
use huddle_sim::plan::faults::{Churn, ChurnKind, Fault, FaultEvent};
use huddle_sim::plan::{Bidding, Distribution, Latency, MILLISECOND, Plan, SECOND};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::workload::outcome::{JobState, JobsOutcome};
use huddle_sim::workload::{
    Kind, Listed, Relation, Resource, Rule, Source, Until, WHOLE, Workload,
};

use crate::support::cases;

const STRATEGIES: [&str; 2] = ["central", "contract_net"];

/// Random numbers that do not change with the library.
struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % limit
    }
}

/// Nodes in zones, of which each has so many cores.
fn container(nodes: usize, zones: usize, cores: usize) -> Container {
    let mut builder = ContainerBuilder::default();
    for number in 0..nodes {
        let node = builder.node(format!("n{number}"));
        builder.attribute(node, "cpu", cores as i64);
        builder.attribute(node, "zone", (number % zones) as i64);
        builder.attribute(node, "rank", ((number * 7) % nodes) as i64);
    }
    for (from, step) in (0..nodes).flat_map(|number| [1, 2].map(|step| (number, step))) {
        let to = (from + step) % nodes;
        if to != from && !(nodes < 5 && step == 2) {
            builder.undirected(ContainerId::at(from), ContainerId::at(to));
        }
    }
    builder.build()
}

/// All kinds arrive once, in their order, at the same time.
fn plan(container: Container, kinds: Vec<Kind>, strategy: &str) -> Plan {
    let listed = |kind| Listed {
        kind,
        ..Listed::default()
    };
    let workload = Workload {
        resources: vec![Resource {
            name: "cpu".into(),
            in_units: false,
        }],
        source: Source::Listed((0..kinds.len() as u32).map(listed).collect()),
        kinds,
        until: Until::default(),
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
            .insert("reach".to_owned(), Value::text("all"));
    }
    plan.network.latency = Latency::Sampled(Distribution::Uniform(MILLISECOND, 10 * MILLISECOND));
    plan.run.until.time = u64::MAX;
    plan
}

fn run(plan: &Plan, seed: u64) -> JobsOutcome {
    let outcome = Registry::default().run(plan, seed, None, &Control::default());
    let outcome = outcome.expect("the plan can be run");
    let summary = summarise(plan, seed, &outcome, Measured::default());
    let broken: Vec<_> = summary
        .invariants
        .iter()
        .filter(|invariant| invariant.is_violated())
        .collect();
    assert!(broken.is_empty(), "seed {seed}: {broken:?}");
    outcome.into_jobs()
}

fn kind(name: &str, replicas: u32, relations: Vec<Relation>) -> Kind {
    Kind {
        replicas,
        relations,
        ..Kind::single(name, [WHOLE])
    }
}

fn hard(kinds: &[u32], composition: Composition) -> Relation {
    Relation {
        kinds: kinds.to_vec(),
        composition,
        enforce: Enforce::Hard,
    }
}

fn spread(skew: u32) -> Composition {
    Composition::Spread {
        attribute: Some("zone".to_owned()),
        skew,
        values: Vec::new(),
        among: Places::default(),
    }
}

/// How many random schedules to try: `HUDDLE_SCHEDULES`, or a few.
fn schedules() -> u64 {
    std::env::var("HUDDLE_SCHEDULES")
        .ok()
        .and_then(|number| number.parse().ok())
        .unwrap_or(60)
}

/// How many jobs run in each of so many zones at the end.
fn zones(outcome: &JobsOutcome, zones: usize) -> Vec<usize> {
    let running = outcome
        .jobs
        .iter()
        .filter(|record| record.state == JobState::Running);
    let mut counts = vec![0; zones];
    for record in running {
        counts[record.places[0].node.index() % zones] += 1;
    }
    counts
}

#[test]
fn replicas_spread_over_zones_and_stop_where_a_full_zone_holds_them_up() {
    for strategy in STRATEGIES {
        let spread_out = kind("web", 7, vec![hard(&[0], spread(1))]);
        let mut counts = zones(
            &run(
                &plan(container(9, 3, 4), vec![spread_out.clone()], strategy),
                1,
            ),
            3,
        );
        counts.sort_unstable();
        assert_eq!(counts, [2, 2, 3], "{strategy}");

        // Zone 0 has capacity for one job. The others may have two each, and no more.
        let mut builder = ContainerBuilder::default();
        for number in 0..6 {
            let node = builder.node(format!("n{number}"));
            builder.attribute(
                node,
                "cpu",
                if number == 0 {
                    1
                } else if number == 3 {
                    0
                } else {
                    8
                },
            );
            builder.attribute(node, "zone", number % 3);
            builder.attribute(node, "rank", number);
        }
        for node in 1..6 {
            builder.undirected(ContainerId::at(node - 1), ContainerId::at(node));
        }
        let outcome = run(&plan(builder.build(), vec![spread_out], strategy), 1);
        assert_eq!(zones(&outcome, 3), [1, 2, 2], "{strategy}");
        let refused = outcome
            .jobs
            .iter()
            .filter(|record| record.state == JobState::NoCapacity)
            .count();
        assert_eq!(refused, 2, "{strategy}");
    }
}

#[test]
fn jobs_that_need_each_other_share_a_zone_and_the_first_one_may_go_anywhere() {
    for strategy in STRATEGIES {
        let together = kind(
            "web",
            5,
            vec![hard(&[0], Composition::Share("zone".to_owned()))],
        );
        let mut counts = zones(
            &run(&plan(container(9, 3, 4), vec![together], strategy), 1),
            3,
        );
        counts.sort_unstable();
        assert_eq!(counts, [0, 0, 5], "{strategy}");

        // A job that needs one of another kind finds no place before that one runs.
        let follower = kind("log", 1, vec![hard(&[1], Composition::Same)]);
        let leader = kind("web", 1, Vec::new());
        let outcome = run(
            &plan(container(6, 3, 2), vec![follower, leader], strategy),
            1,
        );
        assert_eq!(outcome.jobs[0].state, JobState::NoCapacity, "{strategy}");
        assert_eq!(outcome.jobs[1].state, JobState::Running, "{strategy}");
    }
}

#[test]
fn four_copies_on_three_nodes_leave_one_without_a_place_unless_the_condition_is_soft() {
    for strategy in STRATEGIES {
        let apart = |enforce| Relation {
            enforce,
            ..hard(&[0], Composition::Diff)
        };
        let outcome = run(
            &plan(
                container(3, 3, 4),
                vec![kind("web", 4, vec![apart(Enforce::Hard)])],
                strategy,
            ),
            1,
        );
        assert_eq!(
            outcome
                .jobs
                .iter()
                .filter(|record| record.state == JobState::Running)
                .count(),
            3
        );
        let soft = apart(Enforce::Soft(Credits::from_micros(100_000_000)));
        let outcome = run(
            &plan(
                container(3, 3, 4),
                vec![kind("web", 4, vec![soft])],
                strategy,
            ),
            1,
        );
        let mut counts = zones(&outcome, 3);
        counts.sort_unstable();
        assert_eq!(counts, [1, 1, 2], "{strategy}");
    }
}

#[test]
fn copies_that_spread_softly_over_zones_pass_over_a_node_without_one() {
    for strategy in STRATEGIES {
        let mut builder = ContainerBuilder::default();
        for (number, rank) in [0, 0, 1].into_iter().enumerate() {
            let node = builder.node(format!("n{number}"));
            builder.attribute(node, "cpu", 4);
            builder.attribute(node, "rank", rank);
            if number < 2 {
                builder.attribute(node, "zone", number as i64);
            }
            for other in 0..number {
                builder.undirected(ContainerId::at(other), node);
            }
        }
        let weight = Enforce::Soft(Credits::from_f64(2.0).expect("it is in range"));
        let soft = Relation {
            enforce: weight,
            ..hard(&[0], spread(1))
        };
        let outcome = run(
            &plan(builder.build(), vec![kind("web", 4, vec![soft])], strategy),
            1,
        );
        let on = |node| {
            outcome
                .jobs
                .iter()
                .filter(|job| job.places[0].node == ContainerId(node))
                .count()
        };
        assert_eq!([0, 1, 2].map(on), [2, 2, 0], "{strategy}");
    }
}

/// Whether a job may run on a node while others run, by the rules.
fn may_run(
    container: &Container,
    kinds: &[Kind],
    others: &[(usize, ContainerId)],
    job: (usize, ContainerId),
) -> bool {
    let zone = |node: ContainerId| {
        container
            .attribute(node, "zone")
            .expect("every node has one")
    };
    kinds[job.0].relations.iter().all(|relation| {
        let counts = |other: &&(usize, ContainerId)| relation.kinds.contains(&(other.0 as u32));
        let there = |near: &dyn Fn(ContainerId) -> bool| {
            others
                .iter()
                .filter(counts)
                .filter(|(_, node)| near(*node))
                .count()
        };
        let here = there(&|node| node == job.1);
        let in_zone = there(&|node| zone(node) == zone(job.1));
        let own = usize::from(relation.kinds.contains(&(job.0 as u32)));
        let is_first = own == 1 && there(&|_| true) == 0;
        match &relation.composition {
            Composition::Same => here > 0 || is_first,
            Composition::Share(_) => in_zone > 0 || is_first,
            Composition::Diff => here == 0,
            Composition::Nshare(_) => in_zone == 0,
            Composition::AtMost { count, .. } => in_zone + own <= *count as usize,
            Composition::Spread { skew, .. } => {
                let least = container
                    .nodes()
                    .map(|other| there(&|node| zone(node) == zone(other)))
                    .min();
                in_zone + own <= least.unwrap_or(0) + *skew as usize
            }
            _ => true,
        }
    })
}

#[test]
fn every_job_starts_where_the_rules_allow_it_and_is_refused_only_where_none_do() {
    let mut started = 0;
    let mut refused = 0;
    for seed in 0..400 {
        let mut dice = Dice(seed);
        let nodes = 3 + dice.below(8);
        let zone_count = 1 + dice.below(4);
        let container = container(nodes, zone_count, 1 + dice.below(3));
        let kind_count = 1 + dice.below(3);
        let kinds: Vec<Kind> = (0..kind_count)
            .map(|number| {
                let relations = (0..dice.below(3)).map(|_| {
                    let zone = || "zone".to_owned();
                    let composition = match dice.below(6) {
                        0 => Composition::Same,
                        1 => Composition::Share(zone()),
                        2 => Composition::Diff,
                        3 => Composition::Nshare(zone()),
                        4 => Composition::AtMost {
                            attribute: Some(zone()),
                            count: 1 + dice.below(3) as u32,
                        },
                        _ => spread(1 + dice.below(2) as u32),
                    };
                    hard(&[dice.below(kind_count) as u32], composition)
                });
                let relations = relations.collect();
                kind(&format!("k{number}"), 1 + dice.below(5) as u32, relations)
            })
            .collect();
        for strategy in STRATEGIES {
            let plan = plan(container.clone(), kinds.clone(), strategy);
            let outcome = run(&plan, seed);
            let mut order: Vec<usize> = (0..outcome.jobs.len()).collect();
            order.sort_by_key(|job| (outcome.jobs[*job].started, *job));
            let mut running: Vec<(usize, ContainerId)> = Vec::new();
            for record in order
                .iter()
                .map(|job| &outcome.jobs[*job])
                .filter(|record| record.started.is_some())
            {
                let job = (record.job.kind as usize, record.places[0].node);
                assert!(
                    may_run(&container, &kinds, &running, job),
                    "seed {seed} under {strategy}: {job:?} after {running:?}"
                );
                running.push(job);
                started += 1;
            }
            if strategy == "central" {
                // Jobs were placed in this order, so the place of one that was refused can be
                // looked for in the same moment.
                let mut before: Vec<(usize, ContainerId)> = Vec::new();
                for record in &outcome.jobs {
                    let kind = record.job.kind as usize;
                    if let Some(place) = record.places.first() {
                        before.push((kind, place.node));
                        continue;
                    }
                    refused += 1;
                    let is_free = |node: &ContainerId| {
                        let used = before.iter().filter(|(_, other)| other == node).count();
                        container
                            .attribute(*node, "cpu")
                            .and_then(Value::number)
                            .expect("it has cores")
                            > used as f64
                    };
                    let fits = container
                        .nodes()
                        .filter(is_free)
                        .find(|node| may_run(&container, &kinds, &before, (kind, *node)));
                    assert_eq!(fits, None, "seed {seed}: a job of kind {kind} was refused");
                }
            }
        }
    }
    assert!(started > 3_000 && refused > 300, "{started}, {refused}");
}

#[test]
fn jobs_run_from_the_start_where_the_workload_says() {
    for strategy in STRATEGIES {
        let nodes = [2, 5].map(ContainerId);
        let mut web = kind("web", 3, vec![hard(&[0], Composition::Diff)]);
        web.running = nodes.to_vec();
        let outcome = run(&plan(container(6, 3, 1), vec![web], strategy), 1);
        assert_eq!(
            [0, 1].map(|job| outcome.jobs[job].places[0].node),
            nodes,
            "{strategy}"
        );
        assert_eq!(
            [0, 1].map(|job| outcome.jobs[job].started),
            [Some(0); 2],
            "{strategy}"
        );
        assert!(
            !nodes.contains(&outcome.jobs[2].places[0].node),
            "{strategy}"
        );
    }
}

#[test]
fn kinds_that_run_already_arrive_at_the_start_whenever_the_others_do() {
    let mut web = kind("web", 2, Vec::new());
    web.running = vec![ContainerId(2)];
    let kinds = vec![
        kind("first", 1, Vec::new()),
        kind("later", 1, Vec::new()),
        web,
    ];
    let mut plan = plan(container(6, 3, 1), kinds, "central");
    let workload = plan.workload_mut();
    workload.arrivals = Some(Distribution::Constant(SECOND));
    let mut arrivals: Vec<_> = run(&plan, 1)
        .jobs
        .iter()
        .map(|record| (record.job.arrives, record.job.kind))
        .collect();
    arrivals.sort_unstable();
    assert_eq!(arrivals, [(0, 0), (0, 2), (0, 2), (SECOND, 1)]);
}

#[test]
fn when_a_zone_is_lost_with_the_home_of_its_jobs_only_those_that_ran_there_move() {
    for seed in 0..cases("HUDDLE_SCHEDULES", 100) {
        let lost = seed as usize % 3;
        let kinds = vec![
            kind(
                "web",
                6,
                vec![hard(&[0], spread(1)), hard(&[0], Composition::Diff)],
            ),
            kind("db", 3, vec![hard(&[1], Composition::Diff)]),
        ];
        let mut plan = plan(container(18, 3, 4), kinds, "contract_net");
        let crash = |node| FaultEvent {
            at: 60 * SECOND,
            fault: Fault::Crash(ContainerId::at(node)),
            lasts: None,
        };
        plan.faults
            .events
            .extend((0..18).filter(|node| node % 3 == lost).map(crash));
        let outcome = run(&plan, seed);
        for (number, record) in outcome.jobs.iter().enumerate() {
            assert_eq!(record.state, JobState::Running, "seed {seed}: job {number}");
            assert_ne!(
                record.places[0].node.index() % 3,
                lost,
                "seed {seed}: job {number}"
            );
        }
        assert!(!outcome.interrupted.is_empty());
        for execution in &outcome.interrupted {
            assert_eq!(
                execution.places[0].node.index() % 3,
                lost,
                "seed {seed}: job {} moved for nothing",
                execution.job
            );
        }
        let mut nodes: Vec<ContainerId> = outcome.jobs[..6]
            .iter()
            .map(|record| record.places[0].node)
            .collect();
        nodes.sort_unstable();
        nodes.dedup();
        assert_eq!(
            nodes.len(),
            6,
            "seed {seed}: two of six copies share a node"
        );
    }
}

#[test]
fn related_jobs_keep_their_invariants_when_nodes_come_and_go() {
    let mut moved = 0;
    let mut running = 0;
    for seed in 0..schedules() {
        let mut dice = Dice(seed << 8);
        let nodes = 9 + dice.below(12);
        let kinds: Vec<Kind> = (0..1 + dice.below(3) as u32)
            .map(|number| {
                let composition = [Composition::Diff, spread(1), spread(2)][dice.below(3)].clone();
                let enforce = [Enforce::Hard, Enforce::Soft(Credits::ONE)][dice.below(2)];
                let relation = Relation {
                    kinds: vec![number],
                    composition,
                    enforce,
                };
                kind(
                    &format!("k{number}"),
                    1 + dice.below(6) as u32,
                    vec![relation],
                )
            })
            .collect();
        let mut plan = plan(
            container(nodes, 3, 2 + dice.below(4)),
            kinds,
            "contract_net",
        );
        plan.faults.churn.push(Churn {
            per_second: nodes as f64 * [0.02, 0.1, 0.3][dice.below(3)] / 60.0,
            from: 10 * SECOND,
            until: 150 * SECOND,
            kind: if dice.below(2) == 0 {
                ChurnKind::Leave
            } else {
                ChurnKind::Crash {
                    memory: dice.below(3) == 0,
                }
            },
            lasts: Some(Distribution::Uniform(SECOND, 60 * SECOND)),
            nodes: Vec::new(),
        });
        let outcome = run(&plan, seed);
        moved += outcome.interrupted.len() as u64;
        running += outcome
            .jobs
            .iter()
            .filter(|record| record.state == JobState::Running)
            .count() as u64;
    }
    assert!(
        moved > schedules() && running > 3 * schedules(),
        "{moved} moved, {running} ran on"
    );
}
