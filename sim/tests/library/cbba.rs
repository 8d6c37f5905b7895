//! Compares `cbba` with a sequential greedy assignment, brute force and the exhaustive solver,
//! which share no code with it.
//!
//! `HUDDLE_INSTANCES` and `HUDDLE_ORDERS` set the number of instances and of message orders per
//! instance. A failure names the seed and the order.

mod termination;

use std::cmp::Reverse;

use huddle_samples::instances::{self, Mix};
use huddle_sim::model::{ContainerId, Credits, Instance, Necessity, RequestId, Stitching};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::{Auction, Distribution, Latency, Limits, MILLISECOND, Plan, SECOND, Start};
use huddle_sim::solver::exhaustive;

use crate::support::{cases, from_environment, outcome_of_seed, varied_latency};

/// A plan in which every `order` gives another message order, with different latencies, auctions
/// and starts.
fn plan(instance: &Instance, order: u64) -> Plan {
    let mut plan = Plan::new("random", instance.clone());
    plan.bidding.strategy = "cbba".to_owned();
    plan.network.latency = match order % 7 {
        0 => Latency::Sampled(Distribution::Constant(5 * MILLISECOND)),
        _ => varied_latency(),
    };
    plan.bidding.gossip_interval = [0, MILLISECOND, 5 * MILLISECOND][order as usize % 3];
    if order % 4 == 1 {
        plan.bidding.auction = Auction::Dutch {
            duration: 50 * MILLISECOND,
            start: None,
        };
    }
    plan.bidding.start = match order % 5 {
        2 => Start::Nodes(vec![ContainerId(
            order as u32 % plan.instance.container.len() as u32,
        )]),
        3 => Start::All(Distribution::Uniform(0, 80 * MILLISECOND)),
        _ => Start::default(),
    };
    plan.run.until = Limits {
        time: 600 * SECOND,
        messages: 50_000,
    };
    plan
}

fn run(instance: &Instance, order: u64) -> Outcome {
    outcome_of_seed(&plan(instance, order), order, None)
}

/// Instances without compositions, which the paper's model does not have.
fn plain() -> Mix {
    Mix {
        compositions: 0..=0,
        requests: 2..=6,
        disconnected: 0.2,
        ..Mix::small()
    }
}

/// The sequential greedy assignment: repeatedly takes the highest bid on a free request node. Of
/// equal bids it takes the lower node's, then the one on the earlier request node. Required
/// request nodes come first, and optional ones last, if they add anything.
fn greedy(instance: &Instance, nodes: &[ContainerId]) -> Stitching {
    let mut stitching = Stitching::empty(instance.request.len());
    let mut bids: Vec<(Credits, ContainerId, RequestId)> = Vec::new();
    for node in nodes {
        let bid = |request| Some((instance.base_credits(*node, request).ok()?, *node, request));
        bids.extend(instance.request.ids().filter_map(bid));
    }
    let necessity = |request: RequestId| instance.request.nodes[request.index()].necessity;
    bids.sort_by_key(|&(credits, node, request)| {
        (necessity(request), Reverse(credits), node, request)
    });
    for (credits, node, request) in bids {
        let is_useless = necessity(request) == Necessity::Optional && credits <= Credits::ZERO;
        if is_useless || stitching.get(request).is_some() {
            continue;
        }
        let held = stitching
            .stitches()
            .filter(|(_, holder)| *holder == node)
            .map(|(held, _)| held);
        if instance.holds(node, held.chain([request])) {
            stitching.set(request, Some(node));
        }
    }
    stitching
}

/// The highest welfare of any stitching within the nodes' capacities, however few request nodes it
/// stitches.
fn most_welfare(instance: &Instance, nodes: &[ContainerId]) -> Credits {
    fn from(
        instance: &Instance,
        nodes: &[ContainerId],
        request: usize,
        held: &mut [u32],
    ) -> Credits {
        if request == instance.request.len() {
            return Credits::ZERO;
        }
        let mut best = from(instance, nodes, request + 1, held);
        for (position, node) in nodes.iter().enumerate() {
            let Ok(credits) = instance.base_credits(*node, RequestId::at(request)) else {
                continue;
            };
            if instance
                .slots(*node)
                .is_none_or(|slots| held[position] < slots)
            {
                held[position] += 1;
                best = best.max(credits + from(instance, nodes, request + 1, held));
                held[position] -= 1;
            }
        }
        best
    }
    from(instance, nodes, 0, &mut vec![0; nodes.len()])
}

fn check(seed: u64, mix: &Mix, mut judge: impl FnMut(&Instance, &Outcome, &str)) {
    let instance = instances::random(seed, mix);
    for order in 0..from_environment("HUDDLE_ORDERS", 8) {
        let case = format!("seed {seed}, order {order}");
        let outcome = run(&instance, order);
        assert_eq!(outcome.verdict, Verdict::Converged, "{case}");
        judge(&instance, &outcome, &case);
    }
}

#[test]
fn every_message_order_ends_in_the_sequential_greedy_assignment() {
    let mix = Mix {
        capacity: 0.8,
        demands: 0.5,
        promoted: 0.2,
        expression: 0.2,
        only: 0.2,
        necessities: 0.3,
        pair_demands: 0.3,
        task_attributes: 0.3,
        ..plain()
    };
    for seed in 0..cases("HUDDLE_INSTANCES", 400) {
        check(seed, &mix, |instance, outcome, case| {
            for (part, nodes) in outcome
                .request()
                .components
                .iter()
                .zip(instance.container.components())
            {
                assert!(
                    instance.is_valid(&part.stitching),
                    "{case}: {:?}",
                    instance.violations(&part.stitching)
                );
                assert_eq!(part.stitching, greedy(instance, nodes), "{case}");
            }
        });
    }
}

#[test]
fn welfare_is_at_least_half_of_the_highest_if_no_bid_is_negative() {
    let mut judged = 0;
    let mut less = 0;
    let mix = Mix {
        nodes: 4..=7,
        requests: 3..=4,
        soft: 0.0,
        attribute_conditions: 2..=5,
        capacity: 1.0,
        ..plain()
    };
    for seed in 1_000_000..1_000_000 + from_environment("HUDDLE_INSTANCES", 300) {
        let instance = instances::random(seed, &mix);
        let outcome = run(&instance, seed);
        for (part, nodes) in outcome
            .request()
            .components
            .iter()
            .zip(instance.container.components())
        {
            let most = most_welfare(&instance, nodes);
            let twice = part.welfare + part.welfare;
            assert!(twice >= most, "seed {seed}: {} of {most}", part.welfare);
            judged += u64::from(most > Credits::ZERO);
            less += u64::from(part.welfare < most);
        }
    }
    assert!(judged > 100, "only {judged} parts had anything to win");
    assert!(
        less > 0,
        "no run missed the highest welfare, so the bound was not tested"
    );
}

#[test]
fn without_capacities_every_request_node_goes_to_its_best_bidder() {
    for seed in 2_000_000..2_000_000 + cases("HUDDLE_INSTANCES", 200) {
        check(seed, &plain(), |instance, outcome, case| {
            let best = exhaustive::best(instance);
            let found = outcome.request().components.iter().map(|it| &it.stitching);
            assert!(
                found.eq(best.components.iter().map(|it| &it.stitching)),
                "{case}"
            );
        });
    }
}

#[test]
fn no_node_of_capacity_1_gets_two_request_nodes() {
    let mix = Mix {
        capacity: 1.0,
        missing: 0.0,
        ..plain()
    };
    for seed in 3_000_000..3_000_000 + cases("HUDDLE_INSTANCES", 100) {
        let mut instance = instances::random(seed, &mix);
        instance.capacity = Some(huddle_sim::model::Capacity::Uniform(1));
        let outcome = run(&instance, seed);
        assert_eq!(outcome.verdict, Verdict::Converged, "seed {seed}");
        let mut holders: Vec<ContainerId> = outcome
            .stitching()
            .stitches()
            .map(|(_, node)| node)
            .collect();
        let stitched = holders.len();
        holders.sort();
        holders.dedup();
        assert_eq!(holders.len(), stitched, "seed {seed}");
    }
}

#[test]
fn compositions_are_ignored_with_a_warning_and_may_be_broken() {
    let mut broken = 0;
    for seed in 0..60 {
        let instance = instances::feasible(seed, &Mix::coupled());
        let outcome = run(&instance, 0);
        assert_eq!(outcome.verdict, Verdict::Converged, "seed {seed}");
        let warning = &outcome.warnings[0];
        assert!(warning.starts_with("cbba ignores `"), "{warning}");
        broken += u64::from(!instance.is_valid(outcome.stitching()));
    }
    assert!(
        broken > 10,
        "only {broken} of 60 stitchings break a composition"
    );
}

#[test]
fn larger_graphs_end_in_the_greedy_assignment_under_scarce_capacity() {
    let mix = Mix {
        nodes: 40..=60,
        requests: 8..=12,
        edge_density: 0.02,
        capacity: 1.0,
        missing: 0.0,
        ..plain()
    };
    for seed in 4_000_000..4_000_000 + cases("HUDDLE_INSTANCES", 20) {
        check(seed, &mix, |instance, outcome, case| {
            for (part, nodes) in outcome
                .request()
                .components
                .iter()
                .zip(instance.container.components())
            {
                assert_eq!(part.stitching, greedy(instance, nodes), "{case}");
            }
        });
    }
}
