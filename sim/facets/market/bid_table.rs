//! A problem whose bids are listed pair by pair, so that payments can rest on other bids than those
//! that its formulas give.

use std::sync::Arc;

use huddle_problem::model::{ContainerId, Credits, Instance, RequestId};

/// The same problem with exactly these bids. Each must be that of a node which can take its request
/// node.
pub fn with_bids(
    problem: &Instance,
    bids: impl Iterator<Item = (RequestId, ContainerId, Credits)>,
) -> Instance {
    let mut listed = problem.clone();
    // The listed bids have all that formulas and attribute conditions would add.
    listed.credits = None;
    listed.bid = None;
    listed.conditions.retain(|it| it.as_attribute().is_none());

    let requests = &mut listed.request.nodes;
    for request in requests.iter_mut() {
        request.scores.clear();
    }
    for (request, node, bid) in bids {
        requests[request.index()].scores.insert(node, bid.to_f64());
    }
    for request in requests {
        let bidders = request.scores.keys().copied().collect();
        request.only = Some(Arc::new(bidders));
    }
    listed
}

/// All bids of the live nodes.
pub fn bids(problem: &Instance) -> impl Iterator<Item = (RequestId, ContainerId, Credits)> {
    problem.request.requested().flat_map(|request| {
        let credits = problem.base_credits_for(request);
        let live = problem.container.components().iter().flatten();
        live.filter_map(move |node| Some((request, *node, credits(*node).ok()?)))
    })
}
