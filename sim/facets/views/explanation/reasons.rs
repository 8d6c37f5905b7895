//! The reasons that a run keeps for its page. They are those of `huddle explain`, without a search for
//! better stitchings.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::RequestId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Plan;
use huddle_problem::run::Characteristics;
use huddle_record::{LastBids, PriceTable, Reasons, Recording, Summary};
use itertools::Itertools;

use super::auction::{Auctions, with_drop_out};
use super::{Explainer, Settings};

/// So many rivals of each request node get a reason, however long each takes.
const MIN_RIVALS: usize = 40;

/// More get one if all of them take no more steps than this. A step is a look at a request node or
/// at a link.
const MAX_STEPS: usize = 1_000_000;

/// The most pairs of a container node and a request node for which a page says why they are not
/// stitched.
const MAX_PAIRS: usize = 20_000;

/// The same for request nodes. Each pair judges the whole stitching, so the time grows with their
/// square.
const MAX_REQUESTS: usize = 500;

/// Why bids did not win in a run of a request, for its page. Nothing for large problems, where it
/// would take long, with routes, where a task has no bid of its own, or where nodes find a route
/// to a goal, and do not compete.
pub fn to_record(plan: &Plan, protocol: &Characteristics, summary: &Summary) -> Reasons {
    let requests = plan.instance.request.len();
    let is_large = plan.instance.container.len() * requests > MAX_PAIRS || requests > MAX_REQUESTS;
    // Each rival needs new paths for its edges, and each search may cover the container.
    let edges = plan.instance.request.edges_with_paths().count();
    let links = plan.instance.container.link_offers().len();
    let has_auctions = !summary.has_routes() && protocol.goal.is_none();
    if is_large || edges * links > MAX_PAIRS || !has_auctions {
        return Reasons::default();
    }
    let steps_per_rival = requests + edges * links;
    let max_rivals = MIN_RIVALS.max(MAX_STEPS / (requests * steps_per_rival).max(1));
    let recording = Recording {
        summary: summary.clone(),
        ..Recording::default()
    };
    let Ok(explainer) = Explainer::new(plan, &recording, Settings::default()) else {
        return Reasons::default();
    };
    let instance = explainer.problem();
    let of = |request: RequestId| {
        let why = |node| explainer.why(request, node, &explainer.swap(request, node), None);
        let rivals = explainer.rivals(request).0.into_iter().take(max_rivals);
        let named = rivals.map(|node| (instance.container.name(node).to_owned(), why(node)));
        (instance.request.name(request).to_owned(), named.collect())
    };
    explainer.requests().map(of).collect()
}

/// The recorded reasons, each with the price at which the node dropped out. Where none are recorded,
/// the losers that stayed longest get that price alone.
pub fn of_recording(recording: &Recording) -> Reasons {
    let mut reasons = recording.reasons.clone();
    let sections = &recording.sections;
    if sections.get::<PriceTable>().is_none() && sections.get::<LastBids>().is_none() {
        return reasons;
    }
    let result = recording.summary.request();
    let series = recording.time_series.iter().flat_map(|it| &it.requests);
    let names = series.map(|request| request.name.as_str()).collect_vec();
    let auctions = Auctions::of(recording);
    let mut bidders: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (request, node) in auctions.bidders(&names) {
        bidders.entry(request).or_default().insert(node);
    }

    let max_losers = MIN_RIVALS.max(MAX_PAIRS / names.len().max(1));
    for &name in &names {
        let drop_out = |node: &str| auctions.drop_out(name, node);
        let own = reasons.entry(name.to_owned()).or_default();
        for (node, why) in own.iter_mut() {
            *why = with_drop_out(drop_out(node), Some(std::mem::take(why)));
        }

        let others = result.held_elsewhere.get(name).into_iter().flatten();
        let holders = others.chain(result.stitching.get(name)).collect_vec();
        let losers = bidders.remove(name).into_iter().flatten();
        let losers = losers.filter(|node| holders.iter().all(|holder| holder != node));
        let losers = losers.filter_map(|node| Some((node, drop_out(node)?)));
        let losers = losers.ordered_by(|(_, one), (_, other)| other.amount.total_cmp(&one.amount));
        for (node, drop_out) in losers.take(max_losers) {
            own.entry(node.to_owned())
                .or_insert_with(|| drop_out.to_string());
        }
    }
    reasons
}
