use huddle_problem::model::{
    Capacity, ContainerBuilder, Credits, Instance, Necessity, RequestNode, Value,
};

use super::evolutionary::Evolution;
use super::repair::Repair;
use super::*;
use huddle_samples::effort::{sample_size, scaled};
use huddle_samples::instances::{Mix, feasible, random};

fn mixes() -> [Mix; 5] {
    [
        Mix::small(),
        Mix::coupled(),
        Mix::everything(),
        Mix::further(),
        Mix::pairs(),
    ]
}

/// The solvers for problems without routes.
fn general() -> Vec<Solver> {
    all().into_iter().filter(|it| !it.needs_routes).collect()
}

#[test]
fn a_stitching_that_a_solver_calls_valid_breaks_no_rule_and_stays_in_its_part() {
    for mix in mixes() {
        for seed in 0..scaled(40) {
            let instance = random(seed, &mix);
            for solver in general() {
                let solved = solver.solve(&instance, seed, Limits::steps(100_000));
                for (number, part) in solved.components.iter().enumerate() {
                    let case = format!("{} on seed {seed}, part {number}", solver.name);
                    assert_eq!(
                        part.violations,
                        instance.violations(&part.stitching),
                        "{case}"
                    );
                    assert_eq!(
                        part.status == Status::Invalid,
                        !part.violations.is_empty(),
                        "{case}"
                    );
                    assert_eq!(
                        part.objective,
                        instance.objective(&part.stitching),
                        "{case}"
                    );
                    let inside = |node| instance.container.component_of(node) == Some(number);
                    assert!(
                        part.stitching.stitches().all(|(_, node)| inside(node)),
                        "{case}"
                    );
                }
            }
        }
    }
}

#[test]
fn no_solver_is_better_than_the_optimum_and_no_bound_is_below_it() {
    let mixes = [Mix::everything(), Mix::further(), Mix::pairs()];
    for (seed, mix) in (0..scaled(180)).zip(mixes.iter().cycle()) {
        let instance = random(seed, mix);
        let best = exhaustive::best(&instance);
        for solver in general() {
            for steps in [0, 1, 5, 100_000] {
                let solved = solver.solve(&instance, seed, Limits::steps(steps));
                assert!(
                    solved.steps <= steps,
                    "{} takes more than {steps} steps",
                    solver.name
                );
                for (part, best) in solved.components.iter().zip(&best.components) {
                    let case = format!("{} on seed {seed} in {steps} steps", solver.name);
                    let optimum = best.objective;
                    match part.status {
                        Status::Optimal { .. } => assert_eq!(part.objective, optimum, "{case}"),
                        Status::Bounded(bound) => {
                            assert!(bound >= optimum, "{case}: {bound:?}");
                            assert!(part.objective <= optimum, "{case}");
                        }
                        Status::Valid => assert!(part.objective <= optimum, "{case}"),
                        Status::Invalid => {}
                    }
                }
            }
        }
    }
}

#[test]
fn the_same_seed_gives_the_same_result_and_another_seed_another() {
    let instances: Vec<Instance> = (0..sample_size(20))
        .map(|seed| random(seed, &Mix::everything()))
        .collect();
    for solver in general() {
        let solve = |seed| -> Vec<Solved> {
            instances
                .iter()
                .map(|instance| solver.solve(instance, seed, Limits::NONE))
                .collect()
        };
        assert_eq!(solve(1), solve(1), "{}", solver.name);
        let random = ["evolutionary", "repair", "random"].contains(&solver.name);
        assert_eq!(solve(1) != solve(2), random, "{}", solver.name);
    }
}

#[test]
fn repair_and_evolution_complete_most_feasible_instances() {
    let complete = |solver: &Solver| {
        let solves = |seed: &u64| {
            let solved = solver.solve(&feasible(*seed, &Mix::small()), *seed, Limits::NONE);
            solved.stitching().is_complete() && solved.status() == Status::Valid
        };
        (0..100).filter(solves).count()
    };
    for solver in &["repair", "evolutionary"].map(|name| by_name(name).unwrap()) {
        let count = complete(solver);
        assert!(count > 70, "{} completes {count} of 100", solver.name);
    }
}

#[test]
fn solvers_accept_an_instance_without_nodes() {
    for solver in general() {
        let solved = solver.solve(&Instance::default(), 0, Limits::NONE);
        assert_eq!(
            (solved.stitching().stitched(), solved.welfare()),
            (0, Credits::ZERO),
            "{}",
            solver.name
        );
    }
}

#[test]
fn every_solver_is_found_by_its_name() {
    for solver in general() {
        assert_eq!(
            by_name(solver.name).map(|found| found.name),
            Some(solver.name)
        );
    }
    assert!(by_name("perfect").is_none());
}

#[test]
fn extreme_parameters_cause_no_panic() {
    let instance = random(5, &Mix::small());
    let least = Evolution {
        population: 0,
        cutoff: -1.0,
        diversity: 9.0,
        growth: -3.0,
        ..Evolution::default()
    };
    let most = Evolution {
        population: 5,
        cutoff: 1.0,
        growth: 50.0,
        max_steps: 4,
        ..Evolution::default()
    };
    for evolution in [
        least,
        most,
        Evolution {
            stabiliser: true,
            ..Evolution::default()
        },
    ] {
        assert_eq!(
            evolution.solve(&instance, 1, Limits::NONE).components.len(),
            1
        );
    }
    let repair = Repair {
        noise: 7.0,
        bidders: 0,
        max_steps: 50,
    };
    assert_eq!(repair.solve(&instance, 1, Limits::NONE).components.len(), 1);
}

#[test]
fn a_stitching_is_optimal_only_if_no_other_part_can_have_a_better_one() {
    let value = |credits| Necessity::Normal.objective(Credits::from_micros(credits));
    let part = |status, credits| SolvedComponent {
        stitching: vec![Some(huddle_problem::model::ContainerId(0))].into(),
        objective: value(credits),
        status,
        violations: Vec::new(),
    };
    let bounded = |credits| Status::Bounded(value(credits));
    let optimal = Status::Optimal { lowest: true };
    let solved = Solved::new(vec![part(optimal, 5), part(bounded(7), 3)], 0);
    assert_eq!((solved.headline, solved.status()), (0, bounded(7)));
    let solved = Solved::new(vec![part(optimal, 5), part(bounded(4), 3)], 0);
    assert_eq!(solved.status(), optimal);
    assert_eq!(
        Solved::new(vec![part(Status::Valid, 5)], 0).status(),
        Status::Valid
    );
}

#[test]
fn no_solver_stitches_an_optional_request_node_that_adds_nothing() {
    let mut optional = 0;
    for seed in 0..scaled(100) {
        let instance = random(seed, &Mix::pairs());
        for solver in general() {
            let solved = solver.solve(&instance, seed, Limits::NONE);
            for (request, _) in solved.stitching().stitches() {
                if instance.request.nodes[request.index()].necessity != Necessity::Optional {
                    continue;
                }
                optional += 1;
                let mut without = solved.stitching().clone();
                without.set(request, None);
                let is_needed =
                    instance.welfare(&without) < solved.welfare() || !instance.is_valid(&without);
                assert!(is_needed, "{} on seed {seed}", solver.name);
            }
        }
    }
    assert!(
        optional > scaled(50),
        "only {optional} optional ones are stitched"
    );
}

#[test]
fn a_required_request_node_is_preferred_to_a_more_valuable_one() {
    let mut container = ContainerBuilder::default();
    let host = container.node("host");
    container.attribute(host, "type", "host");
    let mut instance = Instance {
        container: container.build(),
        ..Instance::default()
    };
    instance.capacity = Some(Capacity::Uniform(1));
    for (necessity, score) in [(Necessity::Normal, 9.0), (Necessity::Required, -1.0)] {
        instance.request.nodes.push(RequestNode {
            fits: vec![Value::text("host")],
            scores: [(host, score)].into(),
            necessity,
            ..RequestNode::default()
        });
    }
    // `repair` stops at the first valid stitching, whatever its value.
    for solver in general().iter().filter(|solver| solver.name != "repair") {
        let solved = solver.solve(&instance, 0, Limits::NONE);
        let entries = solved.stitching().entries();
        assert_eq!(entries, [None, Some(host)], "{}", solver.name);
    }
}
