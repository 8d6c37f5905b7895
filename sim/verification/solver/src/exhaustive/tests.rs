use super::*;
use huddle_samples::instances::{Mix, feasible, random};

/// The best stitching to these container nodes, by the model and without any shortcut.
fn naive(instance: &Instance, nodes: &[ContainerId]) -> (Stitching, Credits) {
    let mut all = vec![Stitching::empty(instance.request.len())];
    for request in instance.request.ids() {
        let choices = all.iter().flat_map(|stitching| {
            nodes.iter().map(move |node| {
                let mut larger = stitching.clone();
                larger.set(request, Some(*node));
                larger
            })
        });
        let choices: Vec<Stitching> = choices.collect();
        all.extend(choices);
    }
    all.into_iter()
        .filter(|stitching| instance.is_valid(stitching))
        .map(|stitching| (stitching.clone(), instance.welfare(&stitching)))
        .min_by_key(|(stitching, _)| stitching.rank(instance.objective(stitching)))
        .expect("stitching nothing is always valid")
}

#[test]
fn the_best_stitching_has_the_lowest_rank_of_all_valid_ones() {
    let small = Mix {
        nodes: 1..=6,
        requests: 1..=3,
        ..Mix::everything()
    };
    let further = Mix {
        nodes: 1..=6,
        requests: 1..=3,
        ..Mix::further()
    };
    let pairs = Mix {
        requests: 1..=3,
        ..Mix::pairs()
    };
    for (seed, mix) in (0..1_200).zip([small, further, pairs].iter().cycle()) {
        let instance = random(seed, mix);
        let best = best(&instance);
        for (nodes, found) in instance.container.components().iter().zip(&best.components) {
            assert_eq!(
                (found.stitching.clone(), found.objective.welfare),
                naive(&instance, nodes),
                "seed {seed}"
            );
        }
    }
}

#[test]
fn once_it_is_cancelled_it_claims_no_optimum() {
    let limits = Limits::NONE.until(std::sync::Arc::new(true.into()));
    let solved = solve(&feasible(0, &Mix::small()), limits);
    assert!(matches!(solved.status(), Status::Bounded(_)));
}

#[test]
fn it_judges_compositions_as_the_model_does() {
    for seed in 0..300 {
        let mix = if seed % 2 == 0 {
            Mix::everything()
        } else {
            Mix::further()
        };
        let instance = random(seed, &mix);
        let nodes = instance.container.len() as u64;
        for trial in 0..40 {
            let entry = |request: usize| {
                let bits = huddle_problem::random::draw(
                    seed,
                    huddle_problem::random::Purpose::Sampling,
                    trial,
                    request as u64,
                );
                (!bits.is_multiple_of(5)).then(|| ContainerId(((bits >> 8) % nodes) as u32))
            };
            let entries: Vec<Option<ContainerId>> =
                (0..instance.request.len()).map(entry).collect();
            let stitching = Stitching::from(entries.clone());
            for (_, condition) in instance.composition_conditions() {
                let keeps = condition
                    .broken_by(&stitching, &instance.container)
                    .is_none();
                let cost = condition.cost(&stitching, &instance.container);
                let found = breaches(condition, &entries, &instance.container);
                assert_eq!(
                    found.is_some(),
                    keeps,
                    "seed {seed}: {condition:?} {entries:?}"
                );
                if let Enforce::Soft(weight) = condition.enforce {
                    assert_eq!(
                        found.map(|count| weight.times(count)),
                        Some(cost),
                        "{condition:?} {entries:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn the_best_stitching_is_valid_and_has_the_right_welfare() {
    for seed in 0..500 {
        let instance = random(seed, &Mix::everything());
        for SolvedComponent {
            stitching,
            objective,
            ..
        } in best(&instance).components
        {
            assert!(
                instance.is_valid(&stitching),
                "seed {seed}: {:?}",
                instance.violations(&stitching)
            );
            assert_eq!(instance.objective(&stitching), objective, "seed {seed}");
        }
    }
}

#[test]
fn a_part_with_too_many_candidates_is_not_solved() {
    let instance = feasible(3, &Mix::small());
    let candidates = u64::try_from(
        BruteForce::new(&instance, &instance.container.components()[0], None).stitchings(),
    )
    .unwrap();
    assert_eq!(best_of_part(&instance, 0, candidates - 1), None);
    let best = best(&instance).components.remove(0);
    assert_eq!(
        best_of_part(&instance, 0, candidates),
        Some((best.stitching, best.objective.welfare))
    );
}

#[test]
fn the_headline_is_the_best_part_or_the_lowest_of_equal_ones() {
    let empty = (Stitching::empty(2), Credits::ZERO);
    let headline = |parts: &[(Stitching, Credits)]| {
        let part = |(stitching, welfare): (Stitching, Credits)| SolvedComponent {
            objective: Objective {
                required: 0,
                non_optional: stitching.stitched(),
                welfare,
            },
            stitching,
            status: Status::Valid,
            violations: Vec::new(),
        };
        Solved::new(parts.iter().cloned().map(part).collect(), 0).headline
    };
    let entries = |node| vec![Some(ContainerId(node)), None];
    let one = |node, credits| {
        (
            Stitching::from(entries(node)),
            Credits::from_micros(credits),
        )
    };
    assert_eq!(
        headline(&[empty.clone(), one(1, 5), one(3, 7), one(2, 7)]),
        3
    );
    assert_eq!(headline(&[one(1, -5), empty.clone()]), 0);
    assert_eq!(headline(&[empty.clone(), empty]), 0);
}

#[test]
fn an_instance_without_container_nodes_stitches_nothing() {
    assert_eq!(best(&Instance::default()).stitching(), &Stitching::empty(0));
}

#[test]
fn the_list_has_every_complete_stitching_of_fitting_types_once() {
    let small = Mix {
        nodes: 1..=6,
        requests: 1..=3,
        ..Mix::everything()
    };
    for seed in 0..300 {
        let instance = random(seed, &small);
        let listed: Vec<Candidate> = candidates(&instance).collect();
        assert_eq!(
            listed.len() as u128,
            count_candidates(&instance),
            "seed {seed}"
        );
        let distinct: std::collections::BTreeSet<&Stitching> = listed
            .iter()
            .map(|candidate| &candidate.stitching)
            .collect();
        assert_eq!(distinct.len(), listed.len(), "seed {seed}");
        assert!(
            listed
                .iter()
                .all(|candidate| candidate.stitching.is_complete())
        );
        let valid = listed.iter().filter(|candidate| candidate.is_valid);
        let listed_best = valid.min_by_key(|candidate| {
            candidate
                .stitching
                .rank(instance.objective(&candidate.stitching))
        });
        let best = best(&instance);
        let complete = best.stitching().is_complete().then(|| best.stitching());
        assert_eq!(
            listed_best.map(|candidate| &candidate.stitching),
            complete,
            "seed {seed}"
        );
    }
}

#[test]
fn the_list_has_the_verdicts_of_conditions_and_validators() {
    let mut instance = feasible(3, &Mix::small());
    let kind = instance
        .container
        .kind(ContainerId(0))
        .expect("every node has a type")
        .clone();
    instance.validators = vec![huddle_problem::model::Validator {
        kind: kind.clone(),
        edges: 0,
        rank: None,
        promote: false,
    }];
    for candidate in candidates(&instance).take(1_000) {
        let over = instance.container.nodes().any(|node| {
            let stitched = candidate
                .stitching
                .stitches()
                .any(|(_, holder)| holder == node);
            instance.container.kind(node) == Some(&kind)
                && (stitched || instance.container.incoming(node) > 0)
        });
        let is_valid = instance.is_valid(&candidate.stitching);
        assert_eq!(
            (candidate.is_valid, candidate.passes),
            (is_valid, is_valid && !over)
        );
    }
}
