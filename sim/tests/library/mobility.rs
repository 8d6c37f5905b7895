//! Entities and the cluster heads to which they attach, against formulas, brute force and an
//! independent program.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use huddle_samples::real_data;
use huddle_sim::Registry;
use huddle_sim::mobility::record::MobilitySummary;
use huddle_sim::mobility::{
    ClusterHeads, Clusters, ElectionPolicy, Entity, Handover, HandoverPolicy, Mobility,
    MobilityOutcome, Point, Signal, Waypoint, add_mobility, mobility_of,
};
use huddle_sim::model::{Container, ContainerBuilder, ContainerId, Instance, Tender};
use huddle_sim::plan::faults::{Fault, FaultEvent};
use huddle_sim::plan::{Distribution, Latency, MILLISECOND, Nanos, Plan, SECOND};
use huddle_sim::random::{Purpose, draw, unit};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{Conclusion, FaultBudget, Settings};
use huddle_sim::scenario::{Overrides, load, load_text};
use proptest::prelude::*;

use crate::support::{quick_or_thorough, sample_size};

const STRAIGHT_DRIVE: &str = "\
version: 1
name: straight-drive
container:
  nodes: {west: {type: mast, x: 0, y: 0}, east: {type: mast, x: 500, y: 0}}     # metres
  edges: [[west, east]]
entities:
  car: {type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}                        # time, x, y
clusters:
  leaders: [west, east]                         # without this line they are elected
  signal: {path_loss: 3.76}                     # exponent; or: distance
  hysteresis: 3 dB                              # or metres
  time_to_trigger: 256ms
";

fn random(seed: u64, number: u64) -> f64 {
    unit(draw(seed, Purpose::Sampling, number, 0))
}

fn point(x: f64, y: f64) -> Point {
    Point { x, y }
}

fn rule(signal: Signal, hysteresis: f64) -> HandoverPolicy {
    HandoverPolicy {
        signal,
        range: f64::INFINITY,
        relay: None,
        hysteresis,
        time_to_trigger: 0,
        rest: 0,
    }
}

fn entity(trajectory: &[(f64, Point)]) -> Entity {
    let trajectory = trajectory.iter().map(|(seconds, place)| Waypoint {
        at: (seconds * 1e9) as Nanos,
        place: *place,
    });
    Entity {
        name: "car".into(),
        kind: "car".into(),
        trajectory: trajectory.collect(),
        longest_leg: Nanos::MAX,
    }
}

/// A plan in which these entities move among nodes at these places.
fn plan(
    container: Container,
    places: &[Point],
    entities: Vec<Entity>,
    leaders: ClusterHeads,
    handover: HandoverPolicy,
) -> Plan {
    let instance = Instance {
        container,
        tender: Tender {
            request: Mobility::role(),
            ..Tender::default()
        },
    };
    let mut plan = Plan::new("moves", instance);
    let places = places.iter().copied().map(Some).collect();
    let mobility = Mobility {
        entities,
        places,
        heads: leaders,
        handover,
        jobs_follow: false,
        is_truncated: false,
    };
    add_mobility(&mut plan, mobility);
    plan.bidding.strategy = "central".to_owned();
    plan.run.until.time = Nanos::MAX;
    plan
}

/// Nodes with edges between some of them, by position.
fn linked(count: usize, edges: impl Iterator<Item = (usize, usize)>) -> Container {
    let mut builder = ContainerBuilder::default();
    for number in 0..count {
        builder.node(format!("n{number}"));
    }
    for (one, other) in edges {
        builder.undirected(ContainerId::at(one), ContainerId::at(other));
    }
    builder.build()
}

fn nodes(count: usize) -> Container {
    linked(count, std::iter::empty())
}

fn path(count: usize) -> Container {
    linked(count, (1..count).map(|node| (node - 1, node)))
}

fn all(container: &Container) -> ClusterHeads {
    ClusterHeads::Given(container.nodes().collect())
}

fn run(plan: &Plan, seed: u64) -> MobilityOutcome {
    let outcome = Registry::default()
        .run(plan, seed, None, &Control::default())
        .expect("the plan can be run");
    outcome
        .sections
        .get()
        .cloned()
        .expect("the plan has entities")
}

fn handovers(plan: &Plan) -> Vec<Handover> {
    run(plan, 0).handovers(&mobility_of(plan).expect("the plan has entities").entities)
}

fn of_text(text: &str) -> Plan {
    let specs = Registry::default().specs();
    load_text(text, Path::new("test.yaml"), &Overrides::default(), &specs)
        .expect("the scenario is valid")
}

#[test]
fn the_straight_drive_is_handed_off_at_280_58_metres_or_300_43_in_free_space() {
    for (exponent, metres) in [("3.76", 280.58), ("2", 300.43)] {
        let plan = of_text(&STRAIGHT_DRIVE.replace("3.76", exponent));
        let outcome = Registry::default()
            .run(&plan, 0, None, &Control::default())
            .expect("it can be run");
        let summary = summarise(&plan, 0, &outcome, Measured::default());
        let text = serde_json::to_value(&summary).expect("it is JSON");
        let [hand_off] = text["hand_offs"]
            .as_array()
            .expect("it is a list")
            .as_slice()
        else {
            panic!("{:?}", text["hand_offs"])
        };
        assert_eq!(
            [&hand_off["entity"], &hand_off["from"], &hand_off["to"]],
            ["car", "west", "east"]
        );
        let x = hand_off["x"].as_f64().expect("it is a number");
        assert!((x - metres).abs() < 0.01, "{x}");
        let at_ms = hand_off["at_ms"].as_f64().expect("it is a number");
        assert!(
            (at_ms / 16_667.0 * 500.0 - x).abs() < 1e-6 && hand_off["y"] == 0.0,
            "{hand_off}"
        );
    }
}

#[test]
fn handovers_between_two_masts_come_where_the_formula_says() {
    for number in 0..500 {
        let between = |which: u64, low: f64, high: f64| low + random(number, which) * (high - low);
        let distance = between(0, 100.0, 5_000.0);
        let speed = between(1, 1.0, 60.0);
        let exponent = between(2, 2.0, 5.0);
        let hysteresis = between(3, 0.0, 6.0);
        let trigger = between(4, 0.0, 1.0);
        let ratio = 10_f64.powf(hysteresis / (10.0 * exponent));
        let expected = distance * ratio / (1.0 + ratio) + speed * trigger;
        let car = entity(&[
            (0.0, point(0.0, 0.0)),
            (distance / speed, point(distance, 0.0)),
        ]);
        let mut rule = rule(Signal::PathLoss(exponent), hysteresis);
        rule.time_to_trigger = (trigger * 1e9) as Nanos;
        let container = nodes(2);
        let leaders = all(&container);
        let found = handovers(&plan(
            container,
            &[point(0.0, 0.0), point(distance, 0.0)],
            vec![car],
            leaders,
            rule,
        ));
        if expected < distance {
            assert!(
                (found[0].place.x - expected).abs() < 1e-4,
                "{number}: {found:?}, expected {expected}"
            );
        } else {
            assert!(found.is_empty(), "{number}: {found:?}");
        }
    }
}

/// J. Møller, "Lectures on random Voronoi tessellations", 1994: a line crosses 4√ρ/π borders per
/// unit of length.
#[test]
fn a_straight_line_crosses_as_many_borders_among_random_sites_as_theory_says() {
    const SITES: usize = 20_000;
    let side = 100_000.0;
    let places: Vec<Point> = (0..SITES as u64)
        .map(|site| point(random(1, 2 * site) * side, random(1, 2 * site + 1) * side))
        .collect();
    let lines = (1..100).map(|line| {
        let y = f64::from(line) * side / 100.0;
        entity(&[(0.0, point(0.05 * side, y)), (1e4, point(0.95 * side, y))])
    });
    let lines: Vec<Entity> = lines.collect();
    let metres: f64 = lines.iter().map(Entity::metres).sum();
    let container = nodes(SITES);
    let leaders = all(&container);
    let found = handovers(&plan(
        container,
        &places,
        lines,
        leaders,
        rule(Signal::Distance, 0.0),
    ))
    .len() as f64;
    let expected = 4.0 * (SITES as f64).sqrt() / side / std::f64::consts::PI * metres;
    // About 16,000 borders; the deviation of their number is below 1%.
    assert!(
        (found / expected - 1.0).abs() < 0.02,
        "{found} borders, expected {expected}"
    );
}

/// Looks at every entity 1,000 times per second, by the rule as it is written in the standard.
#[test]
fn handovers_are_those_that_small_steps_find() {
    const STEP: f64 = 0.001;
    let mut compared = 0;
    let mut lost = 0;
    for number in 0..sample_size(120) {
        let between =
            |which: u64, low: f64, high: f64| low + random(1_000 + number, which) * (high - low);
        let places: Vec<Point> = (0..9)
            .map(|site| point(between(site, 0.0, 1e3), between(site + 10, 0.0, 1e3)))
            .collect();
        let stops: Vec<(f64, Point)> = (0..5)
            .map(|stop| {
                let place = point(between(stop + 20, 0.0, 1e3), between(stop + 30, 0.0, 1e3));
                (stop as f64 * between(50, 5.0, 20.0), place)
            })
            .collect();
        let signal = if number % 2 == 0 {
            Signal::Distance
        } else {
            Signal::PathLoss(3.0)
        };
        let rule = HandoverPolicy {
            signal,
            range: if number % 3 == 0 {
                350.0
            } else {
                f64::INFINITY
            },
            relay: None,
            hysteresis: if number % 2 == 0 {
                60.0 * (number % 4) as f64
            } else {
                3.0
            },
            time_to_trigger: (number % 5) * 300 * MILLISECOND,
            rest: (number % 7 / 3) * SECOND,
        };
        // Three clusters of three nodes.
        let container = linked(9, (3..9).map(|node| (node, node % 3)));
        let leaders = ClusterHeads::Given((0..3).map(ContainerId).collect());
        let plan = plan(
            container,
            &places,
            vec![entity(&stops)],
            leaders,
            rule.clone(),
        );
        let attachments = run(&plan, 0).attachments.remove(0);

        let car = entity(&stops);
        let loss = |distance: f64| match signal {
            Signal::Distance => distance,
            Signal::PathLoss(exponent) => 10.0 * exponent * distance.log10(),
        };
        let mut better_since: [Option<f64>; 3] = [None; 3];
        let mut leader = None;
        let mut last = None;
        let mut rests = 0.0;
        let mut found = Vec::new();
        let end = stops[4].0;
        for step in 0.. {
            let now = step as f64 * STEP;
            if now >= end {
                break;
            }
            let place = car.place((now * 1e9) as Nanos);
            let best: [Option<f64>; 3] = std::array::from_fn(|cluster| {
                let members = (0..3).map(|row| place.distance(places[cluster + 3 * row]));
                members
                    .filter(|distance| *distance <= rule.range)
                    .map(loss)
                    .min_by(f64::total_cmp)
            });
            let is_heard = leader.is_some_and(|leader: usize| best[leader].is_some());
            if !is_heard {
                let new = (0..3)
                    .filter(|cluster| best[*cluster].is_some())
                    .min_by(|one, other| best[*one].partial_cmp(&best[*other]).expect("numbers"));
                if new != leader {
                    found.push((now, new));
                }
                leader = new;
                better_since = [None; 3];
                if new.is_some() && last.replace(new).is_some_and(|last| last != new) {
                    rests = now + rule.rest as f64 / 1e9;
                }
                continue;
            }
            let own = leader.expect("it is heard");
            let mut next = None;
            for cluster in (0..3).filter(|cluster| *cluster != own) {
                let is_better = best[cluster]
                    .is_some_and(|loss| loss + rule.hysteresis < best[own].expect("it is heard"));
                better_since[cluster] = is_better.then(|| better_since[cluster].unwrap_or(now));
                let trigger = rule.time_to_trigger as f64 / 1e9;
                let is_ready = better_since[cluster]
                    .is_some_and(|since| since + trigger <= now && rests <= now);
                if is_ready && next.is_none_or(|other: usize| best[cluster] < best[other]) {
                    next = Some(cluster);
                }
            }
            if next.is_some() {
                leader = next;
                better_since = [None; 3];
                rests = now + rule.rest as f64 / 1e9;
                last = Some(next);
                found.push((now, next));
            }
        }
        let mut expected: Vec<(f64, Option<usize>)> = Vec::new();
        for (position, term) in attachments.iter().enumerate() {
            expected.push((term.from as f64 / 1e9, Some(term.head.index())));
            let next = attachments
                .get(position + 1)
                .map_or((end * 1e9) as Nanos, |next| next.from);
            if term.to < next {
                expected.push((term.to as f64 / 1e9, None));
            }
        }
        lost += expected
            .iter()
            .filter(|(_, leader)| leader.is_none())
            .count();
        assert_eq!(
            found.len(),
            expected.len(),
            "{number}: {found:?}, not {expected:?}"
        );
        for (one, other) in found.iter().zip(&expected) {
            assert!(
                (one.0 - other.0).abs() < 3.0 * STEP && one.1 == other.1,
                "{number}: {one:?}, not {other:?}"
            );
            compared += 1;
        }
    }
    assert!(
        compared > sample_size(400) && lost > quick_or_thorough(1, 12),
        "{compared} compared, {lost} lost"
    );
}

#[test]
fn an_entity_out_of_range_has_a_cluster_head_exactly_while_another_one_near_it_hears_a_cluster() {
    let mut relayed = 0;
    let mut alone = 0;
    for seed in 0..40 {
        let between = |which: u64, high: f64| random(2_000 + seed, which) * high;
        let places: Vec<Point> = (0..3)
            .map(|site| point(between(site, 2e3), between(site + 10, 2e3)))
            .collect();
        let entities: Vec<Entity> = (0..6)
            .map(|car| {
                let stop = |stop: u64| {
                    point(
                        between(100 * car + stop, 2e3),
                        between(100 * car + stop + 50, 2e3),
                    )
                };
                entity(&[
                    (between(car, 5.0), stop(20)),
                    (30.0 + car as f64, stop(21)),
                    (60.0, stop(22)),
                ])
            })
            .collect();
        let mut rule = rule(Signal::Distance, 0.0);
        rule.range = 400.0;
        rule.relay = Some(300.0);
        let container = nodes(3);
        let leaders = all(&container);
        let attachments = run(
            &plan(container, &places, entities.clone(), leaders, rule),
            0,
        )
        .attachments;
        for step in 0..6_000_u64 {
            let at = step * 10 * MILLISECOND + 1;
            let hears = |car: &Entity, margin: f64| {
                places
                    .iter()
                    .any(|site| car.place(at).distance(*site) < 400.0 + margin)
            };
            for (car, attachments) in entities
                .iter()
                .zip(&attachments)
                .filter(|(car, _)| car.is_present(at))
            {
                let has_leader = attachments
                    .iter()
                    .any(|term| term.from <= at && at < term.to);
                // Right at a border, rounding decides.
                let [surely, perhaps] = [-0.1, 0.1].map(|margin| {
                    let others = entities
                        .iter()
                        .filter(|other| *other != car && other.is_present(at));
                    let mut near = others
                        .filter(|other| car.place(at).distance(other.place(at)) < 300.0 + margin);
                    hears(car, margin) || near.any(|other| hears(other, margin))
                });
                assert!(has_leader || !surely, "seed {seed}: no leader at {at}");
                assert!(!has_leader || perhaps, "seed {seed}: a leader at {at}");
                relayed += u32::from(has_leader && !hears(car, 0.1));
                alone += u32::from(!has_leader);
            }
        }
    }
    assert!(
        relayed > 10_000 && alone > 10_000,
        "{relayed} relayed, {alone} alone"
    );
}

/// Who leads whom when all is quiet, by the definition: see `huddle_agent::election`.
fn by_definition(container: &Container, hops: usize) -> Vec<Option<ContainerId>> {
    let distances = |from: ContainerId| {
        let mut hops = vec![usize::MAX; container.len()];
        hops[from.index()] = 0;
        let mut next = vec![from];
        while let Some(node) = next.pop() {
            for neighbour in container.neighbours(node) {
                if hops[neighbour.index()] > hops[node.index()] + 1 {
                    hops[neighbour.index()] = hops[node.index()] + 1;
                    next.push(*neighbour);
                }
            }
        }
        hops
    };
    let mut leaders: Vec<(ContainerId, Vec<usize>)> = Vec::new();
    for node in container.nodes() {
        if leaders.iter().all(|(_, reach)| reach[node.index()] > hops) {
            leaders.push((node, distances(node)));
        }
    }
    let nearest = |node: ContainerId| leaders.iter().min_by_key(|(_, reach)| reach[node.index()]);
    container
        .nodes()
        .map(|node| nearest(node).map(|(leader, _)| *leader))
        .collect()
}

fn graph(seed: u64, count: usize) -> Container {
    let below = |number: usize, end: usize| (random(seed, number as u64) * end as f64) as usize;
    let tree = (1..count).map(|number| (number, below(number, number)));
    let others = (0..count / 3).map(|extra| {
        (
            below(1_000 + 2 * extra, count),
            below(1_001 + 2 * extra, count),
        )
    });
    linked(
        count,
        tree.chain(others.filter(|(one, other)| one != other)),
    )
}

fn elected(container: Container, hops: u8) -> Plan {
    let places = vec![point(0.0, 0.0); container.len()];
    let car = entity(&[(0.0, point(1.0, 0.0)), (60.0, point(2.0, 0.0))]);
    let leaders = ClusterHeads::Elected(ElectionPolicy {
        hops,
        attribute: None,
    });
    let mut plan = plan(
        container,
        &places,
        vec![car],
        leaders,
        rule(Signal::Distance, 0.0),
    );
    plan.network.latency = Latency::Sampled(Distribution::Uniform(MILLISECOND, 5 * MILLISECOND));
    plan.faults.detector.interval = Some(100 * MILLISECOND);
    plan.faults.detector.lost_after = Some(500 * MILLISECOND);
    plan
}

#[test]
fn the_nodes_elect_the_cluster_heads_that_the_definition_names() {
    for seed in 0..200 {
        let count = 2 + (random(seed, 99) * 60.0) as usize;
        let container = graph(seed, count);
        let hops = 1 + seed as u8 % 4;
        let expected = by_definition(&container, hops.into());
        let outcome = run(&elected(container, hops), seed);
        let [Clusters { head_of, .. }] = outcome.clusters.as_slice() else {
            panic!("{seed}: nothing fails")
        };
        assert_eq!(
            **head_of, *expected,
            "seed {seed}, {count} nodes, {hops} hops"
        );
    }
}

#[test]
fn two_time_outs_after_a_partition_heals_each_cluster_has_one_cluster_head() {
    for seed in 0..60 {
        let count = 4 + (random(seed, 99) * 30.0) as usize;
        let container = graph(seed, count);
        let hops = 1 + seed as u8 % 3;
        let expected = by_definition(&container, hops.into());
        let mut plan = elected(container, hops);
        plan.network.impairment.loss = if seed % 2 == 0 { 0.0 } else { 0.05 };
        let cut: Vec<ContainerId> = plan
            .instance
            .container
            .nodes()
            .filter(|node| random(seed, 500 + u64::from(node.0)) < 0.4)
            .collect();
        let healed = 10 * SECOND + (random(seed, 7) * 1e9) as Nanos;
        let at = 5 * SECOND;
        plan.faults.events = vec![FaultEvent {
            at,
            fault: Fault::Partition(cut),
            lasts: Some(healed - at),
        }];
        let outcome = run(&plan, seed);
        let after = outcome
            .clusters
            .iter()
            .rfind(|clusters| clusters.from <= healed + SECOND);
        assert_eq!(
            *after.expect("there are clusters").head_of,
            *expected,
            "seed {seed}"
        );
        if seed % 2 == 0 {
            assert!(outcome.under_two_heads <= SECOND, "seed {seed}");
            assert!(
                outcome.clusters.last().expect("there are clusters").from <= healed + SECOND,
                "seed {seed}"
            );
        }
    }
}

/// A small network whose links all take 2 ms, with four outages within the first 40 s.
fn elected_with_outages(seed: u64) -> Plan {
    let count = 4 + (random(seed, 99) * 8.0) as usize;
    let mut plan = elected(graph(seed, count), 1 + seed as u8 % 3);
    plan.network.latency = Latency::Sampled(Distribution::Constant(2 * MILLISECOND));
    for number in 0..4 {
        let node = ContainerId::at((random(seed, 200 + number) * count as f64) as usize);
        let fault = match (seed + number) % 3 {
            0 => Fault::Crash(node),
            1 => Fault::Pause(node),
            _ => Fault::Partition(vec![node]),
        };
        plan.faults.events.push(FaultEvent {
            at: number * 10 * SECOND + (random(seed, 300 + number) * 3e9) as Nanos,
            fault,
            lasts: Some(1 + (random(seed, 400 + number) * 6e9) as Nanos),
        });
    }
    plan
}

#[test]
fn skipping_the_quiet_periods_of_an_election_changes_no_cluster() {
    let mut changes = 0;
    for seed in 0..20 {
        let mut plan = elected_with_outages(seed);
        let skipped = run(&plan, seed).clusters;
        // No message is ever duplicated, but all heartbeats are simulated.
        plan.network.impairment.duplication = f64::MIN_POSITIVE;
        assert_eq!(skipped, run(&plan, seed).clusters, "seed {seed}");
        changes += skipped.len() - 1;
    }
    assert!(changes > 100, "{changes}");
}

#[test]
fn a_later_fault_changes_no_earlier_cluster() {
    for seed in 0..20 {
        let mut plan = elected_with_outages(seed);
        let mut with_it = run(&plan, seed).clusters;
        let last = plan.faults.events.pop().expect("there are faults");
        with_it.retain(|clusters| clusters.from < last.at);
        let mut without_it = run(&plan, seed).clusters;
        without_it.retain(|clusters| clusters.from < last.at);
        assert_eq!(with_it, without_it, "seed {seed}");
    }
}

#[test]
fn where_entities_go_later_changes_no_earlier_attachment() {
    for seed in 0..200 {
        let place = |which: u64| point(random(seed, which) * 1e3, random(seed, which + 500) * 1e3);
        let places: Vec<Point> = (0..4).map(place).collect();
        let heads_until_the_turn = |destination: u64| {
            let mut entities = Vec::new();
            for car in 1..9 {
                let stop = |number: u64| place(10 * car + number);
                entities.push(entity(&[
                    (0.0, stop(0)),
                    (30.0, stop(1)),
                    (60.0, stop(destination)),
                ]));
            }
            let mut rule = rule(Signal::Distance, 20.0);
            rule.range = 200.0;
            rule.relay = Some(400.0);
            let plan = plan(nodes(4), &places, entities, all(&nodes(4)), rule);
            let mut attachments = run(&plan, 0).attachments;
            for of_entity in &mut attachments {
                of_entity.retain(|attachment| attachment.from < 30 * SECOND);
                for attachment in of_entity {
                    attachment.to = attachment.to.min(30 * SECOND);
                }
            }
            attachments
        };
        assert_eq!(
            heads_until_the_turn(2),
            heads_until_the_turn(3),
            "seed {seed}"
        );
    }
}

#[test]
fn a_dead_cluster_head_keeps_its_entities_for_400_to_500_ms() {
    let mut times = Vec::new();
    for seed in 0..200 {
        // A path: n0 leads all.
        let mut plan = elected(path(3), 2);
        if seed % 2 == 0 {
            let mut mobility = mobility_of(&plan).expect("there are entities").clone();
            mobility.heads = ClusterHeads::Given(vec![ContainerId(0), ContainerId(2)]);
            plan.sections.insert(mobility);
        }
        let at = 20 * SECOND + (random(seed, 0) * 1e9) as Nanos;
        plan.faults.events = vec![FaultEvent {
            at,
            fault: Fault::Crash(ContainerId(0)),
            lasts: None,
        }];
        let outcome = run(&plan, seed);
        let attachments = &outcome.attachments[0];
        assert_eq!(attachments[0].head, ContainerId(0), "seed {seed}");
        assert!(
            attachments.len() == 2 && attachments[0].to == attachments[1].from,
            "seed {seed}: {attachments:?}"
        );
        times.push(outcome.under_dead_head as f64 / 1e6);
    }
    assert!(
        times.iter().all(|time| (400.0..=500.0).contains(time)),
        "{times:?}"
    );
    let (least, most) = times
        .iter()
        .fold((f64::MAX, 0.0_f64), |(least, most), time| {
            (least.min(*time), most.max(*time))
        });
    assert!(least < 410.0 && most > 490.0, "from {least} to {most}");
}

#[test]
fn every_interleaving_of_a_small_election_ends_alike_also_with_losses_and_crashes() {
    let cases = [
        (path(4), 1, FaultBudget::default()),
        (path(4), 2, FaultBudget::default()),
        (
            path(3),
            1,
            FaultBudget {
                losses: 1,
                ..FaultBudget::default()
            },
        ),
        (
            path(3),
            1,
            FaultBudget {
                crashes: 1,
                ..FaultBudget::default()
            },
        ),
    ];
    for (container, hops, faults) in cases {
        let expected = by_definition(&container, hops.into());
        let settings = Settings {
            faults,
            ..Settings::default()
        };
        let checked = Registry::default()
            .check(&elected(container, hops), &settings, &Control::default())
            .expect("it can be explored");
        assert_eq!(
            checked.conclusion,
            Conclusion::Converges,
            "{hops} hops, {faults:?}: {:?}",
            checked.warnings
        );
        let whole = checked
            .outcomes
            .iter()
            .find(|end| end.crashed().next().is_none())
            .expect("none crashes");
        let leaders: Vec<Option<ContainerId>> = whole
            .survivors()
            .map(|(_, view)| view.entries()[0])
            .collect();
        assert_eq!(leaders, expected, "{hops} hops, {faults:?}");
    }
}

/// The first points of every real taxi, in files of its own in this folder.
fn real_taxis(folder: &Path) -> Vec<PathBuf> {
    let mut cabs = Vec::new();
    for entry in std::fs::read_dir(real_data("mobility")).expect("it can be listed") {
        let path = entry.expect("it can be listed").path();
        let text = std::fs::read_to_string(&path).expect("it can be read");
        let some: Vec<&str> = text.lines().take(5_000).collect();
        cabs.push(folder.join(path.file_name().expect("it is a file")));
        std::fs::write(cabs.last().expect("there is one"), some.join("\n")).expect("there is room");
    }
    cabs.sort();
    cabs
}

/// Compares with `mobility/taxis.py`, which shares nothing with Huddle.
#[test]
#[ignore = "needs HUDDLE_DATA and python3"]
fn real_taxis_are_handed_off_as_an_independent_program_says() {
    let folder = tempfile::tempdir().expect("there is room");
    let cabs = real_taxis(folder.path());
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/library/mobility/taxis.py");
    let sites = real_data("sites/cell_towers_san_francisco.csv");
    let output = Command::new("python3")
        .arg(script)
        .arg(&sites)
        .args(&cabs)
        .output()
        .expect("python3 starts");
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let expected: serde_json::Value =
        serde_json::from_slice(&output.stdout).expect("it prints JSON");

    let mut trace = "time,entity,latitude,longitude\n".to_owned();
    for (number, cab) in cabs.iter().enumerate() {
        for line in std::fs::read_to_string(cab)
            .expect("it can be read")
            .lines()
        {
            let cells: Vec<&str> = line.split_whitespace().collect();
            writeln!(trace, "{},{number},{},{}", cells[3], cells[0], cells[1]).expect("it is text");
        }
    }
    std::fs::write(folder.path().join("cabs.csv"), trace).expect("there is room");
    let mut nodes = String::new();
    for (number, site) in expected["sites"]
        .as_array()
        .expect("it is a list")
        .iter()
        .enumerate()
    {
        writeln!(
            nodes,
            "    s{number}: {{latitude: {}, longitude: {}}}",
            site[0], site[1]
        )
        .expect("it is text");
    }
    for (hysteresis, figures) in expected["found"].as_object().expect("it is a mapping") {
        let scenario = format!(
            "version: 1\nname: taxis\ncontainer:\n  nodes:\n{nodes}entities: {{cab: {{trace: \
             {{file: cabs.csv}}}}}}\nclusters: {{leaders: all, hysteresis: {hysteresis} m}}\n"
        );
        let file = folder.path().join("taxis.yaml");
        std::fs::write(&file, scenario).expect("there is room");
        let plan =
            load(&file, &Overrides::default(), &Registry::default().specs()).expect("it is valid");
        let outcome = Registry::default()
            .run(&plan, 0, None, &Control::default())
            .expect("it can be run");
        let summary = summarise(&plan, 0, &outcome, Measured::default());
        let summary = summary
            .sections
            .get::<MobilitySummary>()
            .expect("there are taxis");
        assert_eq!(
            summary.handovers.len() as u64,
            figures["hand_offs"].as_u64().expect("a number")
        );
        let close = |one: Option<f64>, other: &str| {
            let one = one.expect("a number");
            let other = figures[other].as_f64().expect("a number");
            assert!(
                (one - other).abs() < 1e-9 * other.max(1.0),
                "{hysteresis} m: {one}, not {other}"
            );
        };
        close(summary.handovers_per_km, "per_km");
        close(summary.ping_pong_rate, "undone");
    }
}

/// The summary of entities between two masts that lead.
fn between_masts(entities: &str, rest: &str) -> MobilitySummary {
    let text = format!(
        "version: 1\nname: masts\ncontainer: {{nodes: {{e: {{x: 400, y: 0}}, w: {{x: 0, y: \
         0}}}}}}\nentities: {entities}\n{rest}"
    );
    let summary = crate::support::run(&crate::support::plan_of_text("masts", &text));
    summary.sections.get().expect("there are entities")
}

#[test]
fn a_point_on_a_straight_trajectory_changes_no_relay() {
    let handovers = |point: &str| {
        let entities = format!(
            "{{a: {{way: [[0s, 50, 0], [100s, 50, 0]]}}, b: {{way: [[10s, 350, 0], [100s, 350, \
             0]]}}, c: {{way: [[0s, 200, 0], {point}[100s, 200, 10]]}}}}"
        );
        between_masts(
            &entities,
            "clusters: {leaders: [e, w], range: 100 m, relay: 200 m}",
        )
        .handovers
        .len()
    };
    assert_eq!(["", "[50s, 200, 5], "].map(handovers), [0, 0]);
}

#[test]
fn a_limit_while_an_entity_is_away_adds_nothing_to_its_trajectory() {
    let trajectory = [(0, 0.0), (60, 10.0), (700, 10_000.0)];
    let trajectory = trajectory
        .map(|(at, x)| Waypoint {
            at: at * SECOND,
            place: Point { x, y: 0.0 },
        })
        .to_vec();
    let mut car = Entity {
        name: "car".into(),
        kind: "car".into(),
        trajectory,
        longest_leg: 600 * SECOND,
    };
    car.stop(600 * SECOND);
    assert_eq!(car.metres(), 10.0);
}

#[test]
fn the_few_entities_that_are_present_share_the_jobs_evenly() {
    let gone = (0..500).map(|number| format!("gone{number}: {{way: [[0s, 0, 0], [1ms, 0, 0]]}}, "));
    let text = format!(
        "version: 1\nname: few\ncontainer: {{nodes: {{e: {{x: 400, y: 0, cpu: 999}}, w: {{x: 0, y: 0, cpu: 999}}}}}}
entities: {{{}a: {{way: [[0s, 0, 0], [999s, 0, 0]]}}, b: {{way: [[0s, 400, 0], [999s, 400, 0]]}}}}
clusters: {{leaders: all}}\nresources: {{cpu: {{}}}}
workload: {{jobs: {{x: {{demand: {{cpu: 1}}}}}}, arrivals: {{interval: 1s}}, until: {{jobs: 400}}}}",
        gone.collect::<String>()
    );
    let jobs = crate::support::outcome(&crate::support::plan_of_text("few", &text), None)
        .into_jobs()
        .jobs;
    let east = jobs.iter().filter(|record| record.job.entry.0 == 0).count();
    assert!((160..240).contains(&east), "{east} of 400");
}

#[test]
fn what_does_not_fit_is_reported_where_it_stands() {
    let folder = tempfile::tempdir().expect("there is room");
    let write = |name: &str, text: &str| {
        std::fs::write(folder.path().join(name), text).expect("there is room");
    };
    write("short.csv", "time,entity,x\n1,a,2\n");
    write("wrong.csv", "time,entity,x,y\n1,a,2,3\n2,a,2,north\n");
    write("twice.csv", "time,entity,x,y,entity\n1,a,2,3,b\n");
    write("far.csv", "time,x,y\n1,2,3\n2,1e300,3\n");
    write("late.csv", "time,x,y\n1,2,3\n1e10,2,3\n");
    write("stray.csv", "time,x,y,entity\n1,2,3,\"a\n2,2,3,a\n");
    write(
        "empty.xml",
        "<fcd-export>\n<timestep time=\"0\"/>\n</fcd-export>",
    );
    write(
        "cut.xml",
        "<fcd-export>\n<timestep time=\"0\">\n<vehicle id=\"a\" x=\"1\" ",
    );
    let trace = |file: &str| format!("{{trace: {{file: {file}}}}}");
    let cases = [
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &*trace("stray.csv"),
            "stray.csv:2:7",
            "unterminated string",
        ),
        (
            "x: 0, y: 0}, east: {type: mast, x: 500, y: 0}",
            "latitude: 139, longitude: 35}, east: {latitude: 35, longitude: 139}",
            "test.yaml:7:3",
            "the `latitude` of the node west is not from -90 to 90",
        ),
        (
            "hysteresis: 3 dB",
            "hysteresis: 3 m",
            "test.yaml:11:15",
            "a path loss requires a hysteresis in `dB`",
        ),
        (
            "hysteresis: 3 dB",
            "hysteresis: much",
            "test.yaml:11:15",
            "expected a length or a number of dB",
        ),
        (
            "16.667s, 500",
            "0s, 500",
            "test.yaml:7:39",
            "the times of waypoints must be strictly increasing",
        ),
        (
            "16.667s, 500",
            "16.667, 500",
            "test.yaml:7:39",
            "expected a duration",
        ),
        (
            "leaders: [west, east]",
            "leaders: [west, est]",
            "test.yaml:9:19",
            "unknown container node `est`",
        ),
        (
            "x: 0, y: 0}, east: {type: mast, x: 500, y: 0}",
            "}, east: {}",
            "test.yaml:7:3",
            "no container node has a position",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("short.csv"),
            "short.csv:1:1",
            "no column `y`",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("twice.csv"),
            "twice.csv:1:1",
            "2 columns named `entity`",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("wrong.csv"),
            "wrong.csv:3:7",
            "found `north`",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("far.csv"),
            "far.csv:3:3",
            "found `1e300` in the column `x`, expected a number from -2000000000 to 2000000000",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("late.csv"),
            "late.csv:3:1",
            "found `1e10` in the column `time`",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("empty.xml"),
            "empty.xml:1:1",
            "no <timestep>",
        ),
        (
            "{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}",
            &trace("cut.xml"),
            "cut.xml:3:",
            "may be truncated",
        ),
    ];
    for (right, wrong, place, message) in cases {
        assert!(STRAIGHT_DRIVE.contains(right), "{right}");
        let file = folder.path().join("test.yaml");
        write("test.yaml", &STRAIGHT_DRIVE.replace(right, wrong));
        let found = load(&file, &Overrides::default(), &Registry::default().specs())
            .expect_err("it is wrong");
        let text: Vec<String> = found
            .as_slice()
            .iter()
            .map(|diagnostic| {
                let place = diagnostic.place.expect("it has a place");
                format!(
                    "{}:{}:{} {}",
                    diagnostic.file.display(),
                    place.line,
                    place.column,
                    diagnostic.message
                )
            })
            .collect();
        assert!(
            text.iter()
                .any(|text| text.contains(place) && text.contains(message)),
            "{wrong}: {text:?}"
        );
    }
}

/// The straight drive with a recorded trajectory in its place. The first file is the trace, and a
/// second XML file that of a person. The texts are more fields of the trace and of the scenario.
fn traced(files: &[(&str, &str)], [own, more]: [&str; 2]) -> Result<Plan, String> {
    let folder = tempfile::tempdir().expect("there is room");
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).expect("there is room");
    }
    let mut trace = format!("{{trace: {{file: {}, {own}}}}}", files[0].0);
    for (name, _) in files[1..].iter().filter(|(name, _)| name.ends_with(".xml")) {
        trace += &format!("\n  person: {{trace: {{file: {name}}}}}");
    }
    let text = STRAIGHT_DRIVE
        .replace("{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}", &trace)
        .replace("mast,", "mast, cpu: 1,")
        + more;
    load_text(
        &text,
        &folder.path().join("a.yaml"),
        &Overrides::default(),
        &Registry::default().specs(),
    )
    .map_err(|error| error.to_string())
}

fn entities_in(file: &str, text: &str) -> Vec<Entity> {
    mobility_of(&traced(&[(file, text)], ["", ""]).unwrap())
        .expect("there are entities")
        .entities
        .clone()
}

#[test]
fn sumos_export_gives_the_same_trajectories_as_a_table() {
    let table =
        "time,entity,x,y\n12,b,7,8\n10,b,5,6\n11.5,c,1,2\n13,b,-1073741824.00,-1073741824.00\n";
    let export = "<fcd-export><timestep time=\"10\"><vehicle id=\"b\" x=\"5\" y=\"6\" \
                  speed=\"1\"/></timestep><timestep time=\"11.5\"><person id=\"c\" x=\"1\" \
                  y=\"2\"/></timestep><timestep time=\"12\"><vehicle id=\"b\" x=\"7\" \
                  y=\"8\"/></timestep><timestep time=\"13\"><vehicle id=\"b\" \
                  x=\"-1073741824.00\" y=\"-1073741824.00\"/></timestep></fcd-export>";
    let entities = entities_in("a.csv", table);
    assert_eq!(entities, entities_in("a.xml", export));
    let [b, c] = entities.as_slice() else {
        panic!("{entities:?}")
    };
    assert_eq!([&*b.name, &*c.name], ["car-b", "car-c"]);
    // At 13 s it has no position.
    assert_eq!(
        b.trajectory.last(),
        Some(&Waypoint {
            at: 2 * SECOND,
            place: point(7.0, 8.0)
        })
    );
}

#[test]
fn times_of_sumo_count_from_its_first_step_even_if_that_is_empty() {
    let step =
        |time| format!("<timestep time='{time}'><vehicle id='b' x='{time}' y='0'/></timestep>");
    let export = format!(
        "<fcd-export><timestep time='0'/>{}{}</fcd-export>",
        step(5),
        step(6)
    );
    assert_eq!(
        entities_in("a.xml", &export)[0].trajectory[0].at,
        5 * SECOND
    );
}

/// An export of SUMO with the vehicle `b` at some times, and with empty steps at those that begin
/// with `-`.
fn export(times: &[&str]) -> String {
    let step = |time: &&str| match time.strip_prefix('-') {
        Some(time) => format!("<timestep time='{time}'/>"),
        None => format!("<timestep time='{time}'><vehicle id='b' x='1' y='0'/></timestep>"),
    };
    format!(
        "<?xml version='1.0'?><fcd-export>{}</fcd-export>",
        times.iter().map(step).collect::<String>()
    )
}

#[test]
fn the_other_forms_of_sumos_export_give_the_same_trajectories() {
    let plain = entities_in("a.xml", &export(&["86399", "86400.5"]));
    assert_eq!(
        entities_in("a.out", &export(&["23:59:59", "1:00:00:00.50"])),
        plain
    );
    assert_eq!(
        entities_in(
            "a.csv",
            "time;entity;x;y\n86399;b;1;0\n86400.5;b;1;0\n86401;;;\n"
        ),
        plain
    );
}

#[test]
fn a_vehicle_that_leaves_and_returns_gets_a_warning_unless_there_is_a_gap() {
    let warnings = |times, own| {
        traced(&[("a.xml", &export(times))], [own, ""])
            .unwrap()
            .warnings
            .join("\n")
    };
    assert!(warnings(&["0", "1", "-2", "3"], "").contains("`b` is missing from some time steps"));
    assert_eq!(warnings(&["0", "1", "-2", "3"], "gap: 1s"), "");
    assert_eq!(warnings(&["-0", "1", "2", "-3"], ""), "");
}

#[test]
fn two_files_of_sumo_keep_their_common_clock() {
    let files = [
        ("a.xml", &*export(&["10", "11"])),
        ("b.xml", &export(&["110", "111"])),
    ];
    let plan = traced(&files, ["", ""]).unwrap();
    let starts: Vec<_> = mobility_of(&plan)
        .unwrap()
        .entities
        .iter()
        .map(|it| it.trajectory[0].at)
        .collect();
    assert_eq!(starts, [0, 100 * SECOND]);
}

const SAME_IDS: &str = "<fcd-export><timestep time='0'><vehicle id='0' x='0' y='0'/><person \
                        id='0' x='9' y='0'/></timestep></fcd-export>";

#[test]
fn a_vehicle_and_a_person_with_the_same_id_are_two_entities() {
    let names: Vec<_> = entities_in("a.xml", SAME_IDS)
        .iter()
        .map(|it| it.name.to_string())
        .collect();
    assert_eq!(names, ["car-0", "car-person-0"]);
}

#[test]
fn a_trace_that_would_be_misread_is_refused() {
    let in_degrees = format!("<!-- <fcd-output.geo value=\"true\"/> -->{SAME_IDS}");
    let with_metadata = SAME_IDS.replacen(
        '>',
        "><metadata><fcd-output.geo value=\"True\"/></metadata>",
        1,
    );
    let without_x = SAME_IDS.replace("x='0' ", "");
    for (file, own, message) in [
        (("a.xml", &*in_degrees), "", "the positions are in degrees"),
        (
            ("a.xml", &with_metadata),
            "",
            "the positions are in degrees",
        ),
        (("a.xml", &without_x), "", "<vehicle> has no `x`"),
        (
            ("a.xml", SAME_IDS),
            "columns: {entity: type}",
            "has no columns",
        ),
        (
            ("a.csv", "time,entity,x,y\n0,a,0,0\n1,,0,0\n"),
            "",
            "a.csv:3:3",
        ),
    ] {
        let error = traced(&[file], [own, ""]).expect_err("it is refused");
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn points_far_from_all_nodes_and_entities_that_are_never_there_get_a_warning() {
    let warnings = |x: u32, own| {
        let table = format!("time,x,y\n0,0,0\n60,{x},0\n");
        traced(&[("a.csv", &table)], [own, ""])
            .unwrap()
            .warnings
            .join("\n")
    };
    assert_eq!(warnings(50_000, "gap: 60s"), "");
    assert!(warnings(5_000_000, "").contains("1 point far from all nodes, up to 5,000 km"));
    assert!(warnings(500, "gap: 59s").contains("never present: 1 of 1"));
}

#[test]
fn a_table_of_jobs_and_a_trace_keep_the_distance_of_their_dates() {
    let planned = |job: &str, limit: &str| {
        let trace = "time,x,y\n2024-05-01 08:00,0,0\n2024-05-01 09:00,500,0\n";
        let columns = "{demand: {cpu: '1'}, arrival: start}";
        let more = format!(
            "resources: {{cpu: {{}}}}\nworkload: {{file: jobs.csv, columns: {columns}, {limit}}}"
        );
        traced(
            &[("a.csv", trace), ("jobs.csv", &format!("start\n{job}\n"))],
            ["", &more],
        )
        .unwrap()
    };
    let starts = |job: &str| {
        let plan = planned(job, "");
        let jobs = plan
            .workload()
            .expect("there are jobs")
            .jobs(&plan.instance.container, 0);
        [
            mobility_of(&plan).expect("there are entities").entities[0].trajectory[0].at / SECOND,
            jobs[0].arrives / SECOND,
        ]
    };
    assert_eq!(starts("2024-05-01 08:45"), [0, 2_700]);
    assert_eq!(starts("2024-05-01 07:59"), [60, 0]);
    assert_eq!(starts("2019-05-01 08:45"), [0, 0]);
    let warnings = planned("2024-05-01 08:45", "until: {time: 10min}")
        .warnings
        .join("\n");
    assert!(
        warnings.contains("this is before the first job arrives"),
        "{warnings}"
    );
}

#[test]
fn a_run_names_settings_and_nodes_that_entities_cannot_use() {
    let warnings = |from, to| {
        of_text(&STRAIGHT_DRIVE.replace(from, to))
            .warnings
            .join("\n")
    };
    assert!(
        warnings("x: 500, y: 0}", "x: 500}").contains("without numeric `x` and `y`, such as east")
    );
    assert!(
        warnings("time_to_trigger: 256ms", "relay: 50 m").contains("has no effect without `range`")
    );
}

#[test]
fn another_seed_of_the_run_keeps_the_walks() {
    let text = "version: 1\nname: walk\ncontainer: {nodes: {a: {x: 0, y: 0}, b: {x: 900, y: 900}}}
entities: {car: {walk: {speed: [5, 20], time: 10min}}}\nclusters: {leaders: all}";
    let [one, other] = [None, Some(7)].map(|seed| {
        let overrides = Overrides {
            seed,
            ..Overrides::default()
        };
        let plan = load_text(
            text,
            Path::new("walk.yaml"),
            &overrides,
            &Registry::default().specs(),
        );
        mobility_of(&plan.expect("it is valid"))
            .expect("there are entities")
            .entities
            .clone()
    });
    assert_eq!(one, other);
}

/// A car that is parked at the end of a path of 100 nodes. The first election takes seconds.
const PARKED: &str = "version: 1
name: parked
container:
  generate: {topology: grid, rows: 1, columns: 100}
  attributes: {x: {attribute: column}, y: {attribute: row}}
entities: {car: {way: [[0s, 99, 0], [60s, 99, 0]]}}
clusters: {hops: 1}
network: {latency: 40ms}
";

#[test]
fn the_first_election_is_over_before_entities_set_out() {
    let calm = run(&of_text(PARKED), 0).clusters;
    let early = format!("{PARKED}events: [{{at: 1ms, crash: n1, lasts: 1ms}}]");
    let short = format!("{PARKED}run: {{until: {{time: 1s}}}}");
    for text in [
        early,
        short,
        PARKED.replace("40ms", "40ms, duplication: 0.000001"),
    ] {
        let plan = of_text(&text);
        assert_eq!(run(&plan, 0).clusters[0].head_of, calm[0].head_of, "{text}");
        assert_eq!(handovers(&plan).len(), 0, "{text}");
    }
}

#[test]
fn a_short_outage_of_a_follower_causes_no_handover() {
    let parked = PARKED
        .replace("100}", "4}")
        .replace("99, 0", "1.2, 0")
        .replace("hops: 1", "hops: 2");
    for at in [5_000, 5_020, 5_070] {
        let plan = of_text(&format!(
            "{parked}events: [{{at: {at}ms, crash: n1, lasts: 10ms}}]"
        ));
        assert_eq!(handovers(&plan).len(), 0, "at {at} ms");
    }
}

#[test]
fn a_trajectory_in_degrees_is_short_on_both_sides_of_the_earth() {
    let folder = tempfile::tempdir().expect("there is a place for temporary files");
    for ([a, b, c], [from, to]) in [([179, -179, 178], [179, -179]), ([-88, 0, 140], [91, 93])] {
        let trace = format!("time,latitude,longitude\n0,0,{from}\n9,0,{to}\n");
        std::fs::write(folder.path().join("way.csv"), trace).expect("there is room");
        let node = |east| format!("n{east}: {{latitude: 0, longitude: {east}}}");
        let text = format!(
            "version: 1\nname: earth\ncontainer: {{nodes: {{{}}}}}\nentities: {{ship: {{trace: \
             {{file: way.csv}}}}}}\nclusters: {{leaders: all}}",
            [a, b, c].map(node).join(", ")
        );
        let plan = load_text(
            &text,
            &folder.path().join("earth.yaml"),
            &Overrides::default(),
            &Registry::default().specs(),
        );
        let metres = mobility_of(&plan.expect("it is valid"))
            .expect("there are entities")
            .entities[0]
            .metres();
        assert!(
            (metres - 222_390.0).abs() < 10.0,
            "{metres} m from {from}° to {to}°"
        );
    }
}

#[test]
fn the_node_with_most_bytes_leads_also_while_a_follower_restarts() {
    let plan = of_text(
        "version: 1
name: bytes
container: {nodes: {a: {x: 0, y: 0, memory: 8.0e9}, b: {x: 9, y: 0, memory: 64.0e9}, c: {x: 20, y: \
         0, memory: 5.0e8}}, edges: [[a, b], [b, c]]}
entities: {car: {way: [[0s, 20, 0], [60s, 20, 0]]}}
clusters: {hops: 2, prefer: memory}
network: {latency: 1ms}
events: [{at: 30s, crash: c, lasts: 1s}]",
    );
    assert_eq!(
        Vec::from_iter(run(&plan, 0).attachments[0].iter().map(|term| term.head)),
        [ContainerId(1)]
    );
}

#[test]
fn an_entity_rests_after_a_change_also_if_it_had_lost_its_cluster_head() {
    let places = [point(0.0, 0.0), point(160.0, 0.0), point(240.0, 0.0)];
    let car = entity(&[(0.0, point(0.0, 0.0)), (33.0, point(330.0, 0.0))]);
    let changes = |rest: u64| {
        let container = nodes(3);
        let leaders = all(&container);
        let rule = HandoverPolicy {
            range: 100.0,
            rest: rest * SECOND,
            ..rule(Signal::Distance, 60.0)
        };
        let found = handovers(&plan(container, &places, vec![car.clone()], leaders, rule));
        found
            .iter()
            .map(|change| change.at / SECOND)
            .collect::<Vec<_>>()
    };
    // It loses the first node at 10 s. The last one is 60 m nearer than the second from 23 s on,
    // and that one is lost at 26 s.
    assert_eq!(changes(0), [10, 23]);
    assert_eq!(changes(10), [10, 23]);
    assert_eq!(changes(30), [10, 26]);
}

#[test]
fn entities_that_cross_all_borders_within_a_nanosecond_arrive() {
    let places: Vec<Point> = (0..50).map(|site| point(f64::from(site), 0.0)).collect();
    for range in [f64::INFINITY, 3.0] {
        let far = 1e12;
        let container = nodes(places.len());
        let car = entity(&[
            (0.0, point(-far, 0.0)),
            (1e-6, point(far, 0.0)),
            (1e4, point(-far, 1.0)),
        ]);
        let leaders = all(&container);
        let rule = HandoverPolicy {
            range,
            ..rule(Signal::Distance, 0.0)
        };
        let attachments = run(&plan(container, &places, vec![car], leaders, rule), 0)
            .attachments
            .remove(0);
        assert!(
            attachments
                .windows(2)
                .all(|pair| pair[0].to <= pair[1].from),
            "{attachments:?}"
        );
    }
}

/// What may stand where a trace has a number.
const NUMBERS: [&str; 14] = [
    "0",
    "1",
    "2.5",
    "500",
    "-500",
    "1e9",
    "-1e9",
    "1e-9",
    "-1073741824.00",
    "1e300",
    "3e9",
    "1e12",
    "nan",
    "",
];

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]
    #[test]
    fn any_file_of_positions_is_followed_or_refused(
        is_fcd: bool,
        rows in prop::collection::vec(prop::array::uniform3(0..NUMBERS.len()), 1..12),
        numbers in 4..=NUMBERS.len(),
    ) {
        let folder = tempfile::tempdir().expect("there is room");
        let row = |row: &[usize; 3]| {
            let [time, x, y] = row.map(|cell| NUMBERS[cell % numbers]);
            if is_fcd {
                format!(
                    "<timestep time=\"{time}\"><vehicle id=\"a\" x=\"{x}\" y=\"{y}\"/></timestep>\n"
                )
            } else {
                format!("{time},{x},{y}\n")
            }
        };
        let rows: String = rows.iter().map(row).collect();
        let (name, text) = if is_fcd {
            ("way.xml", format!("<fcd-export>{rows}</fcd-export>"))
        } else {
            ("way.csv", format!("time,x,y\n{rows}"))
        };
        std::fs::write(folder.path().join(name), text).expect("there is room");
        let trace = format!("{{trace: {{file: {name}}}}}");
        let text =
            STRAIGHT_DRIVE.replace("{type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}", &trace);
        let read = load_text(
            &text,
            &folder.path().join("test.yaml"),
            &Overrides::default(),
            &Registry::default().specs(),
        );
        if let Ok(plan) = read {
            for attachments in run(&plan, 0).attachments {
                prop_assert!(
                    attachments
                        .windows(2)
                        .all(|pair| pair[0].to <= pair[1].from),
                    "{attachments:?}"
                );
            }
        }
    }
}

#[test]
fn a_node_that_is_up_only_between_two_heartbeats_is_not_heard() {
    let plan = of_text(
        "version: 1\nname: flap\ncontainer: {nodes: {a: {x: 0, y: 0}, b: {x: 1000, y: 0}}, edges: \
         [[a, b]]}
entities: {car: {way: [[0s, 900, 0], [100s, 900, 0]]}}\nclusters: {leaders: all}
events: [{at: 10s, crash: b, lasts: 11s}, {at: 22s, crash: b}]\nnetwork: {detector: {interval: 5s, \
         lost_after: 10s}}",
    );
    let outcome = Registry::default()
        .run(&plan, 0, None, &Control::default())
        .expect("it can be run");
    let summary = serde_json::to_value(summarise(&plan, 0, &outcome, Measured::default()))
        .expect("it is JSON");
    assert_eq!(summary["hand_offs"].as_array().map(Vec::len), Some(1));
}
