use huddle_problem::model::{
    Amount, AttributeCondition, Capacity, Composition, CompositionCondition, Condition,
    ContainerBuilder, Enforce, Ordering, Request, RequestId, RequestNode, Resource, Test, Value,
    WHOLE,
};

use huddle_problem::model::Tender;

use huddle_problem::random::{Purpose, draw};

use super::*;
use crate::{Budget, exhaustive};
use huddle_samples::effort::scaled;
use huddle_samples::instances::{Mix, random};

/// Compares the exact solution of every part with brute force.
fn check(seed: u64, mix: &Mix) {
    let instance = random(seed, mix);
    let solved = solve(&instance, Limits::NONE);
    let best = exhaustive::best(&instance);
    assert_eq!(solved.headline, best.headline, "seed {seed}");
    for (part, best) in solved.components.iter().zip(&best.components) {
        assert_eq!(part.status, Status::Optimal { lowest: true }, "seed {seed}");
        assert_eq!(
            (&part.stitching, part.objective),
            (&best.stitching, best.objective),
            "seed {seed}"
        );
    }
}

fn check_all(seeds: std::ops::Range<u64>) {
    for mix in [
        Mix::small(),
        Mix::coupled(),
        Mix::everything(),
        Mix::further(),
        Mix::pairs(),
    ] {
        for seed in seeds.clone() {
            check(seed, &mix);
        }
    }
}

#[test]
fn the_optimum_equals_brute_force_stitch_by_stitch() {
    check_all(0..scaled(350));
}

#[test]
#[ignore = "takes minutes; run by `just solvers`"]
fn the_optimum_equals_brute_force_on_thousands_of_instances() {
    check_all(10_000..12_000);
}

/// A path of hosts with ranks, spread over racks, and request nodes that fit all of them.
fn hosts(ranks: &[f64], racks: u32, requests: u32, compositions: &[Composition]) -> Instance {
    let mut container = ContainerBuilder::default();
    for (position, rank) in ranks.iter().enumerate() {
        let node = container.node(format!("n{position}"));
        container.attribute(node, "type", "host");
        container.attribute(node, "rank", *rank);
        container.attribute(node, "rack", i64::from(position as u32 % racks));
        if position > 0 {
            container.undirected(ContainerId::at(position - 1), node);
        }
    }
    let node = |position| RequestNode {
        name: format!("x{position}").into(),
        kind: Value::text("task"),
        fits: vec![Value::text("host")],
        ..RequestNode::default()
    };
    let nodes: Vec<RequestId> = (0..requests).map(RequestId).collect();
    let soft = |node: &RequestId| {
        let test = Test::Compare {
            ordering: Ordering::Gt,
            threshold: 0.0,
        };
        Condition::Attribute(AttributeCondition {
            node: *node,
            attribute: "rank".to_owned(),
            test,
            enforce: Enforce::Soft(Credits::ZERO),
        })
    };
    let mut conditions: Vec<Condition> = nodes.iter().map(soft).collect();
    conditions.extend(compositions.iter().map(|composition| {
        let composition = composition.clone();
        Condition::Composition(CompositionCondition {
            nodes: nodes.clone(),
            composition,
            enforce: Enforce::Hard,
        })
    }));
    Instance {
        container: container.build(),
        tender: Tender {
            request: Request {
                nodes: (0..requests).map(node).collect(),
                edges: Vec::new(),
            },
            conditions,
            ..Tender::default()
        },
    }
}

fn share_rack() -> Composition {
    Composition::Share("rack".to_owned())
}

#[test]
fn a_difference_of_one_millionth_in_a_hundred_million_counts() {
    for seed in 0..20_u64 {
        let offset = |node| draw(seed, Purpose::Sampling, node, 0) % 4;
        let ranks: Vec<f64> = (0..9)
            .map(|node| 1e8 + offset(node) as f64 * 1e-6)
            .collect();
        let instance = hosts(&ranks, 2, 4, &[share_rack(), Composition::Diff]);
        let solved = solve(&instance, Limits::steps(20_000));
        let best = exhaustive::best(&instance);
        assert_eq!(
            solved.status(),
            Status::Optimal { lowest: true },
            "seed {seed}"
        );
        assert_eq!(
            (solved.stitching(), solved.welfare()),
            (best.stitching(), best.welfare()),
            "seed {seed}"
        );
    }
}

#[test]
fn the_lowest_of_many_equal_hosts_are_found_in_few_steps() {
    let instance = hosts(&[1.0; 400], 20, 14, &[share_rack(), Composition::Diff]);
    let solved = solve(&instance, Limits::steps(2_000));
    assert_eq!(solved.status(), Status::Optimal { lowest: true });
    let lowest: Vec<_> = (0..14)
        .map(|position| Some(ContainerId(position * 20)))
        .collect();
    assert_eq!(solved.stitching().entries(), lowest);
}

#[test]
fn the_optimum_is_proven_in_few_steps_if_request_nodes_would_rather_share_a_host_but_cannot() {
    let mut instance = Instance {
        tender: Tender {
            capacity: Some(Capacity::Uniform(1)),
            ..hosts(&[1.0; 15], 1, 6, &[]).tender
        },
        ..hosts(&[1.0; 15], 1, 6, &[])
    };
    let nodes = (0..6).map(RequestId).collect();
    let enforce = Enforce::Soft(Credits::ONE);
    instance
        .conditions
        .push(Condition::Composition(CompositionCondition {
            nodes,
            composition: Composition::Same,
            enforce,
        }));
    assert_eq!(
        solve(&instance, Limits::steps(2_000)).status(),
        Status::Optimal { lowest: true }
    );
}

#[test]
fn request_nodes_without_a_rack_of_their_own_are_proven_to_be_left_out() {
    let ranks: Vec<f64> = (0..600).map(|node| f64::from(node % 97)).collect();
    let instance = hosts(
        &ranks,
        7,
        18,
        &[Composition::Nshare("rack".to_owned()), Composition::Diff],
    );
    let solved = solve(&instance, Limits::steps(5_000));
    assert_eq!(solved.stitching().stitched(), 7);
    assert_eq!(solved.status(), Status::Optimal { lowest: true });
}

/// A generalised assignment problem of type C (Martello and Toth): profits from 15 to 25, demands
/// from 5 to 25, and capacities of 80% of an even share.
fn assignment(seed: u64, agents: usize, tasks: u32) -> Instance {
    let mut instance = hosts(&vec![0.0; agents], 1, tasks, &[]);
    let drawn = |task: usize, agent: ContainerId, least: u64| {
        let pair = (task * agents + agent.index()) as u64;
        least + draw(seed, Purpose::Sampling, pair, least) % (26 - least)
    };
    let mut container = ContainerBuilder::default();
    for agent in instance.container.nodes() {
        let all: u64 = (0..tasks as usize).map(|task| drawn(task, agent, 5)).sum();
        container.node(instance.container.name(agent));
        container.attribute(agent, "type", "host");
        container.attribute(agent, "hours", (all * 4 / 5 / agents as u64) as i64);
        if agent.index() > 0 {
            container.undirected(ContainerId(0), agent);
        }
    }
    instance.container = container.build();
    instance.conditions.clear();
    instance.resources.push(Resource {
        name: "hours".into(),
        in_units: false,
    });
    for (task, node) in instance.tender.request.nodes.iter_mut().enumerate() {
        let mut hours = std::collections::BTreeMap::new();
        for agent in instance.container.nodes() {
            node.scores.insert(agent, drawn(task, agent, 15) as f64);
            hours.insert(agent, drawn(task, agent, 5) * WHOLE);
        }
        node.demand.set(0, Amount::ByNode(hours.into()));
    }
    instance
}

#[test]
fn tight_assignment_problems_have_the_optimum_of_brute_force() {
    const NECESSITIES: [Necessity; 3] =
        [Necessity::Optional, Necessity::Required, Necessity::Normal];
    for seed in 0..60 {
        let mut instance = assignment(seed, 3, 9);
        if seed % 2 == 1 {
            for (node, necessity) in instance.request.nodes.iter_mut().zip(NECESSITIES.repeat(2)) {
                node.necessity = necessity;
            }
        }
        let solved = solve(&instance, Limits::NONE);
        let best = exhaustive::best(&instance);
        assert_eq!(solved.components, best.components, "seed {seed}");
    }
}

#[test]
fn every_budget_gives_a_valid_stitching_a_true_bound_and_no_false_proof() {
    for mix in [Mix::everything(), Mix::pairs()] {
        for seed in 0..40 {
            let instance = random(seed, &mix);
            let best = exhaustive::best(&instance).objective();
            for work in [0, 3_000, 10_000, 30_000, 100_000, u64::MAX] {
                let solved = any_optimum(&instance, Limits::work(Budget::new(work)));
                assert!(instance.is_valid(solved.stitching()), "seed {seed}");
                assert!(solved.bound().is_none_or(|it| it >= best), "seed {seed}");
                if work == u64::MAX || matches!(solved.status(), Status::Optimal { .. }) {
                    assert_eq!(solved.objective(), best, "seed {seed}");
                }
            }
        }
    }
}

#[test]
fn a_hard_problem_ends_close_to_its_budget() {
    let budget = Budget::new(2_000_000);
    let solved = solve(&assignment(0, 10, 60), Limits::work(budget.clone()));
    assert!(matches!(solved.status(), Status::Bounded(_)));
    assert!(budget.spent() < 2_200_000, "{}", budget.spent());
}

#[test]
fn an_assignment_of_24_tasks_to_8_agents_is_proven_in_few_steps() {
    for seed in 0..3 {
        let solved = solve(&assignment(seed, 8, 24), Limits::steps(1_000));
        let lowest = Status::Optimal { lowest: true };
        assert_eq!(solved.status(), lowest, "seed {seed}");
    }
}
