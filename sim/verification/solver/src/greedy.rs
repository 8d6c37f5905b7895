//! Greedy and random growth: adds one request node after the other, if that causes no conflict with
//! those before it.
//!
//! The result is always valid: request nodes that must be stitched all or none are removed at the
//! end if some are missing. Choices are never revised, so the result may be far from the best, or
//! even empty although a complete stitching exists. Edges must find paths, but what these cost plays
//! no part in the choice of nodes.

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Credits, Instance, RequestId, Stitching};
use itertools::Itertools;
use rand_chacha::ChaCha8Rng;

use super::bidders::{Bidders, below, solve_components};
use super::limits::{Limits, Meter};
use super::solved::Solved;

/// Takes request nodes in order, each with its highest bidder that fits. With a seed, both the
/// order and the bidders are random. Required request nodes always come first, and optional ones
/// last; these take only bids with a surplus, unless they are judged as a group.
///
/// A step is one request node; at a limit, the others are left out.
pub fn solve(instance: &Instance, seed: Option<u64>, limits: Limits) -> Solved {
    solve_components(
        instance,
        seed.unwrap_or(0),
        limits,
        |bidders, source, meter| grow(bidders, seed.map(|_| source), meter),
    )
}

/// Grows a stitching of one part: at random if there is a source of random numbers, otherwise
/// greedily.
pub(super) fn grow(
    bidders: &Bidders<'_>,
    mut source: Option<&mut ChaCha8Rng>,
    meter: &mut Meter,
) -> Stitching {
    let mut stitching = Stitching::empty(bidders.bids.len());
    let order = shuffled((0..bidders.bids.len()).map(RequestId::at), &mut source);
    let order = order.ordered_by_key(|request| bidders.necessity(*request));
    for request in order {
        if !meter.step() {
            break;
        }
        let needs_gain = bidders.needs_gain(request);
        let bids = bidders.bids[request.index()]
            .iter()
            .filter(|(_, credits)| !needs_gain || *credits > Credits::ZERO);
        let nodes = shuffled(bids.map(|(node, _)| *node), &mut source);
        let allows = bidders.allows(&stitching, request);
        // To try one bidder can take a search for every path.
        let chosen = nodes.take_while(|_| !meter.is_spent()).find(allows);
        stitching.set(request, chosen);
    }
    // Removing the request nodes of one composition can break another.
    while let Some(requests) = bidders.broken(&stitching).first() {
        for request in requests {
            stitching.set(*request, None);
        }
    }
    stitching
}

/// A Fisher–Yates shuffle. Without a source, the
/// order stays.
fn shuffled<T>(
    items: impl Iterator<Item = T>,
    source: &mut Option<&mut ChaCha8Rng>,
) -> std::vec::IntoIter<T> {
    let mut items = items.collect_vec();
    if let Some(source) = source {
        for last in (1..items.len()).rev() {
            items.swap(last, below(last + 1, source));
        }
    }
    items.into_iter()
}
