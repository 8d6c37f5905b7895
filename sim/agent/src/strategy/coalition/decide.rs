//! Turns a retained set into a stitching, by the search of `huddle-search`.

use huddle_model::{Composition, Enforce, Necessity, Stitching};
use huddle_search::search;
use itertools::Itertools;

use super::problem::{BidId, Item, Problem};
use super::retain::Retained;
use crate::strategy::Decision;

/// The best stitching of a retained set, or the best one found within `budget` search steps.
pub fn decide(problem: &Problem, retained: &Retained, budget: u64) -> Decision {
    let tender = problem.tender();
    let bid = |id: BidId| {
        let bid = problem.bid(id);
        huddle_search::Bid {
            node: bid.node,
            credits: bid.credits,
            demands: problem.bidders.demands(bid.node, &problem.items[bid.item]),
        }
    };
    let bids = (0..problem.items.len())
        .map(|item| retained.bids_for(item).map(bid).collect_vec())
        .collect_vec();
    let links = retained.links(problem).cloned().collect_vec();

    let mut items = Vec::with_capacity(problem.items.len());
    for (item, own) in problem.items.iter().zip(&bids) {
        let count = |item: &Item, necessity| {
            let nodes = item
                .requests
                .iter()
                .map(|id| &tender.request.nodes[id.index()]);
            nodes.filter(|node| node.necessity == necessity).count()
        };
        items.push(huddle_search::Item {
            requests: &item.requests,
            required: count(item, Necessity::Required),
            non_optional: item.requests.len() - count(item, Necessity::Optional),
            bids: own,
        });
    }
    // What a hard `same` asks for is met by items.
    let conditions = tender
        .composition_conditions()
        .map(|(_, condition)| condition)
        .filter(|it| it.composition != Composition::Same || it.enforce != Enforce::Hard);

    let solution = search(
        &huddle_search::Problem {
            items: &items,
            conditions: &conditions.collect_vec(),
            hosts: &problem.bidders,
            capacity: &|node| problem.bidders.capacity(node),
            edges: &tender.request.edges,
            links: &links,
        },
        budget,
    );
    let mut stitching = Stitching::empty(tender.request.len());
    for (item, node) in problem.items.iter().zip(solution.nodes) {
        for request in &item.requests {
            stitching.set(*request, node);
        }
    }
    stitching.set_paths(solution.paths);
    if tender.orphans(&stitching).is_some() {
        stitching = Stitching::empty(tender.request.len());
    }
    Decision {
        stitching,
        gap: Some(solution.gap.unwrap_or_default()),
        steps: solution.steps,
    }
}
