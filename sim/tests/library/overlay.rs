//! Shortcuts in addition to the container's edges: gossip needs fewer hops, and the outcome stays
//! the same.

use std::collections::BTreeSet;
use std::io;

use huddle_samples::instances::{self, Mix};
use huddle_sim::Registry;
use huddle_sim::event::{Event, EventKind, Observer};
use huddle_sim::model::{ContainerId, Instance};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::Plan;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{Conclusion, Settings};
use huddle_sim::scenario::generate;

use crate::support::{
    outcome_of_seed, plan_of_text, plan_with, shipped_file, summed_up, varied_latency,
};

fn overlaid(instance: &Instance, degree: u32, seed: u64) -> Instance {
    let container = instance.container.clone();
    let shortcuts = generate::shortcuts(&container, degree, seed);
    Instance {
        container: container.with_shortcuts(shortcuts),
        ..instance.clone()
    }
}

/// A plan in which every seed gives another message order.
fn plan(instance: Instance, strategy: &str) -> Plan {
    let mut plan = Plan::new("random", instance);
    plan.network.latency = varied_latency();
    plan.bidding.strategy = strategy.to_owned();
    plan
}

fn run(plan: &Plan, seed: u64) -> Outcome {
    outcome_of_seed(plan, seed, None)
}

#[test]
fn strategies_with_one_outcome_find_the_same_outcome_with_and_without_shortcuts() {
    let mut used = 0;
    for seed in 0..150 {
        let instance = instances::random(6_000_000 + seed, &Mix::everything());
        for strategy in ["coalition", "cbba"] {
            let bare = run(&plan(instance.clone(), strategy), seed);
            for degree in 1..=3 {
                let over = overlaid(&instance, degree, seed);
                used += over.container.shortcuts().count();
                let outcome = run(&plan(over, strategy), seed);
                assert_eq!(
                    outcome.verdict,
                    Verdict::Converged,
                    "{strategy}, seed {seed}, degree {degree}"
                );
                let stitchings = |outcome: &Outcome| {
                    outcome
                        .request()
                        .components
                        .iter()
                        .map(|part| (part.stitching.clone(), part.welfare))
                        .collect::<Vec<_>>()
                };
                assert_eq!(
                    stitchings(&outcome),
                    stitchings(&bare),
                    "{strategy}, seed {seed}, degree {degree}"
                );
            }
        }
    }
    assert!(used > 1_000, "only {used} shortcuts were added");
}

/// The pairs of nodes that exchanged messages.
#[derive(Default)]
struct Pairs(BTreeSet<(ContainerId, ContainerId)>);

impl Observer for Pairs {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if let EventKind::Sent { to, .. } = event.kind {
            self.0.insert((event.node.min(to), event.node.max(to)));
        }
        Ok(())
    }
}

#[test]
fn gossip_uses_exactly_the_edges_and_the_shortcuts() {
    let instance = overlaid(&instances::feasible(3, &Mix::small()), 1, 3);
    let container = &instance.container;
    let edges = container.edges().iter().filter(|edge| edge.from != edge.to);
    let edges: BTreeSet<_> = edges
        .map(|edge| (edge.from.min(edge.to), edge.from.max(edge.to)))
        .collect();
    let shortcuts: BTreeSet<_> = container.shortcuts().collect();
    assert!(!shortcuts.is_empty() && shortcuts.is_disjoint(&edges));
    let mut pairs = Pairs::default();
    let plan = plan(instance.clone(), "coalition");
    outcome_of_seed(&plan, 1, Some(&mut pairs));
    assert_eq!(pairs.0, &edges | &shortcuts);
}

/// A plan with two request nodes on a generated container, with or without an overlay.
fn laid(topology: &str, overlay: &str) -> Plan {
    plan_of_text(
        "laid",
        &format!(
            "version: 1
name: laid
container:
  generate: {{{topology}}}
  attributes: {{type: {{constant: a}}, load: {{uniform: [0.0, 1.0]}}}}
request: {{nodes: {{x: {{type: t}}, y: {{type: t}}}}}}
mapping: {{t: a}}
conditions: [{{lte: {{node: x, attribute: load, value: 1}}}}, {{gte: {{node: y, attribute: load, \
             value: 0}}}}]
network: {{latency: {{uniform: [1ms, 10ms]}}{overlay}}}
run: {{seed: 3}}
"
        ),
    )
}

#[test]
fn shortcuts_make_agreement_many_times_faster_on_a_long_ring_and_a_large_grid() {
    for (topology, links, times) in [
        ("topology: ring, nodes: 600", 600, 10.0),
        ("topology: grid, rows: 30, columns: 30", 1_740, 2.0),
    ] {
        let plan = laid(topology, "");
        let bare = summed_up(&plan, &run(&plan, 3));
        assert_eq!((bare.edges, bare.shortcuts), (links, 0));
        let plan = laid(topology, ", overlay: {topology: random_regular, degree: 2}");
        let over = summed_up(&plan, &run(&plan, 3));
        assert_eq!(
            (
                over.edges,
                &over.request().stitching,
                over.request().welfare
            ),
            (links, &bare.request().stitching, bare.request().welfare)
        );
        assert!(
            (over.shortcuts as i64 - over.nodes as i64).abs() < 10,
            "{} shortcuts",
            over.shortcuts
        );
        let per_link = over.messages as f64 / (over.edges + over.shortcuts) as f64;
        assert!((over.request().messages_per_edge.unwrap() - per_link).abs() < 1e-9);
        let [bare, over] = [&bare, &over].map(|summary| summary.request().converged_at_ms.unwrap());
        assert!(
            bare > times * over,
            "{topology}: {bare} ms without shortcuts, {over} ms with them"
        );
    }
}

#[test]
fn shortcuts_do_not_count_as_incoming_edges_for_validators() {
    let plan_of = |overlay: &str| {
        plan_of_text(
            "watched",
            &format!(
                "version: 1
name: watched
container: {{nodes: {{A: {{type: a}}, B: {{type: a}}, C: {{type: a}}, D: {{type: a}}, E: {{type: \
                 a}}}},
            edges: [[A, B], [B, C], [C, D], [D, E]]}}
request: {{nodes: {{x: {{type: t}}}}}}
mapping: {{t: a}}
network: {{{overlay}}}
validate: {{max_incoming_edges: {{a: {{edges: 2, promote: true}}}}}}
"
            ),
        )
    };
    let bare = plan_of("");
    let over = plan_of("overlay: {topology: random_regular, degree: 4, seed: 1}");
    assert!(over.instance.container.shortcuts().count() >= 4);
    let [bare, over] = [&bare, &over].map(|plan| summed_up(plan, &run(plan, 1)));
    assert_eq!(
        bare.request().stitching.clone()["x"],
        "A",
        "A has one incoming edge and room for one stitch"
    );
    assert_eq!(
        (
            over.request().stitching.clone(),
            over.request().validators.clone()
        ),
        (
            bare.request().stitching.clone(),
            bare.request().validators.clone()
        )
    );
}

#[test]
fn every_message_order_over_edges_and_shortcuts_is_proven_to_converge() {
    let overlay = (
        "network.overlay",
        "{topology: random_regular, degree: 2, seed: 5}",
    );
    // On the path c1 - c2 - a1, a random cycle adds one shortcut, between the ends.
    let plan = plan_with(&shipped_file("first-node-cannot-bid"), &[overlay]);
    assert_eq!(plan.instance.container.shortcuts().count(), 1);
    let check = |plan: &Plan| {
        let checked = Registry::default().check(plan, &Settings::default(), &Control::default());
        checked.expect("the strategy is registered")
    };
    let checked = check(&plan);
    assert_eq!(checked.conclusion, Conclusion::Converges);
    assert!(checked.stats.is_complete);
    let bare = check(&plan_with(&shipped_file("first-node-cannot-bid"), &[]));
    assert!(
        checked.stats.states > bare.stats.states,
        "shortcuts must allow more message orders"
    );
}
