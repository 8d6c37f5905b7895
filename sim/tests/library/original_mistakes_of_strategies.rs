//! Runs the cases that the original stitcher got wrong: `coalition` must find the correct outcome.
//! `classic`, which keeps the published rule, must at least end and respect the conditions on
//! single nodes.

use huddle_sim::model::{ContainerId, Instance};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::{Limits, Plan, SECOND, Start};

use crate::support::mistakes::{Case, cases, long_path};
use crate::support::{outcome_of_seed, quick_or_thorough};

fn run(instance: &Instance, strategy: &str, start: Start) -> Outcome {
    let mut plan = Plan::new("case", instance.clone());
    plan.bidding.strategy = strategy.to_owned();
    plan.bidding.start = start;
    plan.run.until = Limits {
        time: 60 * SECOND,
        messages: 20_000,
    };
    outcome_of_seed(&plan, 1, None)
}

#[test]
fn coalition_finds_the_correct_outcome_from_every_start_node() {
    for Case {
        name,
        instance,
        expected,
    } in cases()
    {
        let nodes: Vec<ContainerId> = instance.container.nodes().collect();
        // Unless tests are thorough, a large container starts from only some of its nodes.
        let stride = quick_or_thorough(nodes.len().div_ceil(10).max(1), 1);
        let starts = nodes
            .into_iter()
            .step_by(stride)
            .map(|node| Start::Nodes(vec![node]))
            .chain([Start::default()]);
        for start in starts {
            let outcome = run(&instance, "coalition", start.clone());
            assert_eq!(outcome.verdict, Verdict::Converged, "{name}, {start:?}");
            // Where the container is not connected, it is the result of the best component.
            let mut found = outcome.request().components.iter();
            assert!(
                found.any(|it| it.stitching == expected),
                "{name}, {start:?}"
            );
        }
    }
}

#[test]
fn classic_ends_in_every_case_and_respects_conditions_on_single_nodes() {
    for strategy in ["classic", "classic_sync"] {
        for Case { name, instance, .. } in cases() {
            let outcome = run(&instance, strategy, Start::default());
            for (request, node) in outcome
                .request()
                .components
                .iter()
                .flat_map(|part| part.stitching.stitches())
            {
                assert!(
                    instance.base_credits(node, request).is_ok(),
                    "{strategy}, {name}: {request} to {node}"
                );
            }
        }
    }
}

#[test]
fn a_path_of_a_thousand_nodes_is_stitched_by_coalition_and_classic_sync() {
    let Case {
        name,
        instance,
        expected,
    } = long_path(1_000);
    // The published walk ends at once if neither its start nor a neighbour of that bids.
    let at_bidder = Start::Nodes(vec![ContainerId(999)]);
    for (strategy, start) in [("coalition", Start::default()), ("classic_sync", at_bidder)] {
        let outcome = run(&instance, strategy, start);
        assert_eq!(outcome.verdict, Verdict::Converged, "{strategy}, {name}");
        assert_eq!(outcome.stitching(), &expected, "{strategy}, {name}");
    }
}
