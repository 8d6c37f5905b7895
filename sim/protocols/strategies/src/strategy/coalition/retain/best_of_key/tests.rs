//! Compares counting and vertex covers with trying all orders of ties, on random items.

mod orders;

use std::sync::Arc;

use huddle_problem::model::{ContainerBuilder, Instance};
use huddle_samples::instances::{self, CompositionWeights, Mix};

use self::orders::Orders;
use super::*;
use crate::strategy::coalition::problem::AttributeId;

fn compile(Instance { container, tender }: Instance) -> Problem {
    let names = container.names().clone();
    Problem::new(Arc::new(tender), names, |node| container.host(node), &[])
}

/// The rivals that an item keeps under some value ties.
fn kept(
    problem: &Problem,
    item: &Item,
    value_ties: &[(AttributeId, usize)],
    rivals: &[Bid],
) -> Vec<Bid> {
    let mut item = item.clone();
    item.value_ties = value_ties.to_vec();
    let ids = (0..problem.bids.len() as u32)
        .map(BidId)
        .filter(|id| rivals.contains(problem.bid(*id)));
    let mut kept = Ids::new();
    keep_best_of_keys(
        problem,
        &item,
        &ids.collect::<Vec<_>>(),
        Part::EMPTY,
        &mut kept,
    );
    problem.look_up(&kept)
}

/// The rivals that are best for some order of spending the ties: the definition.
fn kept_by_orders(
    problem: &Problem,
    item: &Item,
    ties: &[(AttributeId, usize)],
    rivals: &[Bid],
) -> Vec<Bid> {
    let marks = Orders::new(problem, item.node_ties, ties, rivals).kept();
    rivals
        .iter()
        .zip(marks)
        .filter(|(_, kept)| *kept)
        .map(|(bid, _)| *bid)
        .collect()
}

/// Calls `check` with random items that have `nshare` ties, and with all bids for each, best first.
fn with_tied_items(mut check: impl FnMut(u64, &Problem, &Item, &[Bid])) {
    let kinds = CompositionWeights {
        same: 0,
        diff: 1,
        share: 0,
        nshare: 3,
    };
    let mix = Mix {
        nodes: 12..=16,
        groupings: 2..=8,
        compositions: 3..=5,
        kinds,
        ..Mix::coupled()
    };
    for seed in 0..300 {
        let problem = compile(instances::random(5_000_000 + seed, &mix));
        for (position, item) in problem.items.iter().enumerate() {
            let bids: Vec<Bid> = problem
                .bids
                .iter()
                .filter(|bid| bid.item == position)
                .copied()
                .collect();
            if !item.value_ties.is_empty() {
                check(seed, &problem, item, &bids);
            }
        }
    }
}

#[test]
fn counting_keeps_what_trying_all_orders_keeps_for_one_attribute() {
    let mut compared = 0;
    with_tied_items(|seed, problem, item, bids| {
        let by_orders = kept_by_orders(problem, item, &item.nshare[..1], bids);
        assert_eq!(
            kept(problem, item, &item.nshare[..1], bids),
            by_orders,
            "seed {seed}"
        );
        compared += usize::from(by_orders.len() < bids.len());
    });
    assert!(compared > 100, "bids were dropped in {compared} cases only");
}

#[test]
fn a_cover_keeps_what_trying_all_orders_keeps_for_two_attributes() {
    let mut compared = 0;
    with_tied_items(|seed, problem, item, bids| {
        let ties @ [_, _] = &*item.value_ties else {
            return;
        };
        let by_orders = kept_by_orders(problem, item, ties, bids);
        assert_eq!(kept(problem, item, ties, bids), by_orders, "seed {seed}");
        compared += usize::from(by_orders.len() < bids.len());
    });
    assert!(compared > 50, "bids were dropped in {compared} cases only");
}

#[test]
fn counting_beside_another_attribute_keeps_all_that_trying_all_orders_keeps() {
    let mut compared = 0;
    with_tied_items(|seed, problem, item, bids| {
        let ties @ [_, _] = &*item.value_ties else {
            return;
        };
        let tried = kept_by_orders(problem, item, ties, bids);
        for (counted, (beside, _)) in [(ties[0], ties[1]), (ties[1], ties[0])] {
            let value = |bid: &Bid| problem.symbol(bid, beside);
            let mut rivals = bids.to_vec();
            rivals.sort_by_key(value);
            let keys = rivals.chunk_by(|left, right| value(left) == value(right));
            let counted: Vec<Bid> = keys
                .flat_map(|key| kept(problem, item, &[counted], key))
                .collect();
            assert!(tried.iter().all(|bid| counted.contains(bid)), "seed {seed}");
            compared += 1;
        }
    });
    assert!(compared > 50, "{compared} cases only");
}

#[test]
fn the_sums_of_keys_begin_at_nothing_each_time() {
    with_tied_items(|_, problem, _, bids| {
        with_key_sums(problem, bids.iter(), |sums| {
            assert!(bids.iter().all(|bid| sums[bid.key as usize].bids == 0));
            for bid in bids {
                sums[bid.key as usize].add(bid);
            }
        });
    });
}

#[test]
fn the_first_bids_of_each_key_are_kept_with_few_and_with_many_keys() {
    let kinds = CompositionWeights {
        same: 0,
        diff: 0,
        share: 1,
        nshare: 0,
    };
    let without_links = || {
        let mut graph = ContainerBuilder::default();
        for number in 0..2000 {
            graph.node(format!("n{number}"));
        }
        graph
    };
    let mut max_keys = 0;
    for (seed, groups) in (0..).zip([2, 30, 254, 255, 256, 400].repeat(4)) {
        let mix = Mix {
            groupings: groups..=groups,
            compositions: 1..=1,
            kinds,
            ..Mix::coupled()
        };
        let problem = compile(instances::over(seed, &mix, without_links()));
        max_keys = problem.keys.max(max_keys);
        for (position, item) in problem.items.iter().enumerate() {
            let ids: Vec<BidId> = problem.numbers_of_part(position).map(BidId).collect();
            for node_ties in [0, 2, 254, 255] {
                let mut seen = vec![0; problem.keys];
                let is_early = |id: &BidId| {
                    let count = &mut seen[problem.bid(*id).key as usize];
                    *count += 1;
                    *count <= node_ties + 1
                };
                let expected: Ids = ids.iter().copied().filter(is_early).collect();
                let mut kept = Ids::new();
                let mut item = item.clone();
                item.node_ties = node_ties;
                keep_best_of_keys(&problem, &item, &ids, Part::EMPTY, &mut kept);
                assert_eq!(kept, expected, "seed {seed}, {node_ties} ties");
            }
        }
    }
    assert!(max_keys > 300, "{max_keys}");
}
