//! Random scenarios can be read and repeated, are feasible when asked to be, and refuse recipes
//! that do not fit.

use std::path::Path;

use huddle_problem::model::{Credits, Enforce};
use huddle_problem::plan::Plan;
use huddle_solver::{Limits, exact};

use super::*;
use crate::tests::strategies;
use crate::{Overrides, load_text};

fn recipe() -> Recipe {
    Recipe {
        seed: 7,
        nodes: 30,
        topology: "barabasi-albert".to_owned(),
        requests: 4,
        types: 3,
        groups: 4,
        conditions: 3,
        tests: TestKind::ALL.map(|kind| (kind, 1)).to_vec(),
        soft: 0.5,
        compositions: vec![CompositionKind::Share, CompositionKind::Diff],
        capacity: None,
        feasible: false,
    }
}

fn generated(recipe: &Recipe) -> String {
    generate_scenario(recipe, "drawn", "huddle new --random", &strategies())
        .unwrap_or_else(|message| panic!("{recipe:?}: {message}"))
}

fn plan(text: &str) -> Plan {
    let specs = strategies();
    load_text(text, Path::new("drawn.yaml"), &Overrides::default(), &specs).expect("a scenario")
}

#[test]
fn a_random_scenario_as_people_read_it() {
    insta::assert_snapshot!(generated(&recipe()));
    insta::assert_snapshot!(generated(&Recipe {
        feasible: true,
        capacity: Some(2),
        ..recipe()
    }));
}

#[test]
fn a_recipe_gives_the_same_text_and_another_seed_another() {
    let feasible = Recipe {
        feasible: true,
        ..recipe()
    };
    assert_eq!(generated(&feasible), generated(&feasible));
    assert_ne!(
        generated(&feasible),
        generated(&Recipe {
            seed: 8,
            ..feasible.clone()
        })
    );
}

#[test]
fn every_topology_has_about_the_size_asked_for_and_one_part() {
    for name in topology_names() {
        for nodes in [6, 25, 97, 400] {
            let plan = plan(&generated(&Recipe {
                topology: name.to_owned(),
                nodes,
                ..recipe()
            }));
            let container = &plan.instance.container;
            assert_eq!(container.components().len(), 1, "{name}");
            let found = container.len() as f64 / f64::from(nodes);
            let max = if name == "fat_tree" { 4.0 } else { 1.7 };
            assert!(
                (1.0 / max..=max).contains(&found),
                "{name}: {} for {nodes}",
                container.len()
            );
            assert!((0..3).all(|kind| {
                container
                    .nodes()
                    .any(|node| container.kind(node) == Some(&instances::type_name(kind)))
            }));
        }
    }
}

#[test]
fn the_mix_is_what_was_asked_for() {
    let only = |kind| Recipe {
        conditions: 6,
        tests: vec![(kind, 2)],
        compositions: Vec::new(),
        ..recipe()
    };
    for kind in TestKind::ALL {
        let plan = plan(&generated(&only(kind)));
        let keys: Vec<_> = plan
            .instance
            .attribute_conditions()
            .map(|(_, condition)| condition.test.key())
            .collect();
        assert_eq!(keys, [kind.key(); 6]);
    }
    for (soft, enforce) in [(0.0, Enforce::Hard), (1.0, Enforce::Soft(Credits::ZERO))] {
        let plan = plan(&generated(&Recipe {
            soft,
            ..only(TestKind::Gte)
        }));
        assert!(
            plan.instance
                .attribute_conditions()
                .all(|(_, condition)| { condition.enforce == enforce })
        );
    }
    let all = CompositionKind::ALL
        .into_iter()
        .chain([CompositionKind::Diff])
        .collect();
    let plan = plan(&generated(&Recipe {
        compositions: all,
        conditions: 0,
        ..recipe()
    }));
    let keys: Vec<_> = plan
        .instance
        .composition_conditions()
        .map(|(_, condition)| condition.composition.key())
        .collect();
    assert_eq!(keys, ["same", "diff", "share", "nshare", "diff"]);
}

#[test]
fn the_exact_solver_finds_a_complete_stitching_of_feasible_scenarios() {
    for seed in 0..40 {
        let compositions = CompositionKind::ALL
            .into_iter()
            .cycle()
            .skip(seed as usize % 4)
            .take(3)
            .collect();
        let recipe = Recipe {
            seed,
            feasible: true,
            nodes: 8 + seed as u32,
            requests: 3 + seed as u32 % 4,
            capacity: (seed % 3 == 0).then_some(3),
            compositions,
            ..recipe()
        };
        let plan = plan(&generated(&recipe));
        let best = exact::solve(&plan.instance, Limits::NONE);
        assert!(best.stitching().is_complete(), "seed {seed}");
    }
}

#[test]
fn a_feasible_scenario_is_found_although_each_node_takes_one_request_node() {
    let recipe = Recipe {
        feasible: true,
        nodes: 200,
        requests: 40,
        capacity: Some(1),
        ..recipe()
    };
    generated(&Recipe {
        conditions: 0,
        compositions: Vec::new(),
        ..recipe
    });
}

#[test]
fn invalid_recipes_are_refused_with_a_reason() {
    let refused = [
        Recipe {
            topology: "barabasi".to_owned(),
            ..recipe()
        },
        Recipe {
            nodes: 2,
            ..recipe()
        },
        Recipe {
            nodes: 0,
            types: 1,
            ..recipe()
        },
        Recipe {
            nodes: u32::MAX,
            ..recipe()
        },
        Recipe {
            topology: "complete".to_owned(),
            nodes: 1_000_000,
            ..recipe()
        },
        Recipe {
            topology: "ring".to_owned(),
            nodes: 2,
            types: 1,
            ..recipe()
        },
        Recipe {
            requests: 0,
            ..recipe()
        },
        Recipe {
            requests: 1,
            ..recipe()
        },
        Recipe {
            types: 27,
            ..recipe()
        },
        Recipe {
            soft: f64::NAN,
            ..recipe()
        },
        Recipe {
            tests: vec![(TestKind::Eq, 0)],
            ..recipe()
        },
        Recipe {
            feasible: true,
            groups: 1,
            compositions: vec![CompositionKind::Nshare],
            ..recipe()
        },
    ];
    let reported = refused.map(|recipe| {
        generate_scenario(&recipe, "drawn", "huddle new --random", &strategies())
            .expect_err("refused")
            .to_string()
            .to_string()
    });
    insta::assert_snapshot!(reported.join("\n"));
}
