//! Compares the counted ceiling with the searched one on random bundles.

use std::sync::Arc;

use huddle_samples::instances::{self, CompositionWeights, Mix};

use super::*;
use crate::strategy::coalition::Bid;

#[test]
fn what_is_counted_to_withstand_all_ties_is_never_better_than_what_does() {
    let mut compared = 0;
    let mut equal = 0;
    let kinds = CompositionWeights {
        same: 1,
        diff: 3,
        share: 4,
        nshare: 2,
    };
    for seed in 0..1_500 {
        let mix = if seed % 3 == 0 {
            Mix::everything()
        } else {
            Mix::coupled()
        };
        let mix = Mix {
            nodes: 20..=40,
            requests: 3..=5,
            compositions: 2..=4,
            kinds,
            ..mix
        };
        let problem = Problem::new(
            &Arc::new(instances::random(8_000_000 + seed, &mix)),
            4096,
            u64::MAX,
        );
        for bundle in problem
            .bundles
            .iter()
            .filter(|bundle| bundle.items.len() > 1)
        {
            let of_item = |item: &usize| {
                problem
                    .bids
                    .iter()
                    .filter(|bid| bid.item == *item)
                    .copied()
                    .collect()
            };
            let bids: Vec<Vec<Bid>> = bundle.items.iter().map(of_item).collect();
            let bids: Lists = bids.iter().map(Vec::as_slice).collect();
            let counting =
                Counting::new(&problem, bundle).expect("two attributes of four values are counted");
            let Some(counted) = counting.ceiling(&problem, bundle, &bids) else {
                continue;
            };
            let searched =
                adversary::ceiling(&problem, bundle, bids, None, &mut Steps::new(u64::MAX));
            let searched = searched
                .unwrap_or_else(|| panic!("seed {seed}: nothing withstands, but {counted:?}"));
            assert!(
                counted <= searched.total,
                "seed {seed}: {counted:?} {searched:?}"
            );
            compared += 1;
            equal += usize::from(counted == searched.total);
        }
    }
    assert!(
        compared > 200 && equal < compared,
        "{compared} compared, {equal} equal"
    );
}
