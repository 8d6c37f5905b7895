//! Checks the bids on pairs of a container node and a request node, where a valid scenario probably
//! does not say what was meant.

use huddle_problem::model::{
    Amount, Credits, Instance, MAX_DEMAND, NoBid, Request, RequestId, WHOLE,
};
use huddle_problem::plan::Plan;

use super::prelude::*;

/// The most bids that are computed for a warning; of larger problems only the first container
/// nodes are checked.
const MAX_BIDS: usize = 20_000_000;

/// The most pairs whose types fit. Strategies and solvers keep a table of the bids on them.
const MAX_PAIRS: usize = 30_000_000;

/// Refuses a request with too many possible bids, before any is computed. `at` is the scenario.
pub fn check_number(at: &Cursor, plan: &Plan) -> Option<()> {
    let container = &plan.instance.container;
    let types = container
        .nodes()
        .filter_map(|node| container.attributes_of(node).kind());
    let nodes_by_type = types.counts();
    let count_pairs = |request: &Request| {
        let mut pairs = 0;
        for wanted in &request.nodes {
            let of_its_types = wanted.fits.iter().filter_map(|it| nodes_by_type.get(it));
            let listed = wanted.only.as_ref().map_or(usize::MAX, |only| only.len());
            pairs += listed.min(of_its_types.sum());
        }
        pairs
    };
    let later = plan.faults.requests().map(|change| &change.request);
    let pairs = later
        .chain([&plan.instance.request])
        .map(count_pairs)
        .max()?;
    if pairs > MAX_PAIRS {
        return at.get("request").unwrap_or(*at).on_key().fail(
            format!(
                "too many pairs of a request node and a container node that may take it: \
                 {pairs}, the limit is {MAX_PAIRS}"
            ),
            "narrow them down with `mapping` or `only`, or place them as the jobs of a `workload`",
        );
    }
    Some(())
}

/// Reports each kind of mistake once, for the first pair that shows it. `at` is the scenario.
pub fn check(at: &Cursor, instance: &Instance) {
    let first = |check: fn(&Instance, RequestId) -> Option<String>| {
        let mut requests = instance.request.requested();
        requests.find_map(|request| check(instance, request))
    };
    let request = at.get("request").unwrap_or(*at).on_key();
    if let Some(message) = first(vanishing_score) {
        let mut scores = instance
            .request
            .nodes
            .iter()
            .flat_map(|node| node.scores.values());
        if scores.all(|score| Credits::from_f64(*score) == Some(Credits::ZERO)) {
            // Nothing is left of the scores, and positions would decide.
            request.refuse(message, None);
        } else {
            at.context.warn(message);
        }
    }
    if let Some(message) = first(beaten_scores) {
        at.context.warn(message);
    }
    if let Some(message) = first(invalid_demand) {
        request.refuse(message, "`max`, `ceil` and `if` keep a formula valid");
    }
}

/// The container nodes that a warning may go through for each request node.
fn checked_nodes(instance: &Instance) -> impl Iterator<Item = ContainerId> {
    let affordable = MAX_BIDS / instance.request.len().max(1);
    instance.container.nodes().take(affordable.max(1))
}

/// Credits are whole millionths, so smaller scores are all alike, unless a formula scales them.
fn vanishing_score(instance: &Instance, request: RequestId) -> Option<String> {
    let wanted = &instance.request.nodes[request.index()];
    let (node, score) = wanted.scores.iter().find(|(node, score)| {
        **score != 0.0
            && Credits::from_f64(**score) == Some(Credits::ZERO)
            && (instance.credits.is_none()
                || instance.base_credits(**node, request) == Ok(Credits::ZERO))
    })?;
    Some(format!(
        "scores: {score:e} of {} for {} is rounded to 0, since credits are whole millionths; use \
         a smaller unit",
        quoted(&wanted.name),
        quoted(instance.container.name(*node))
    ))
}

/// A pair without a score is worth 1, which beats every cost and every probability.
fn beaten_scores(instance: &Instance, request: RequestId) -> Option<String> {
    let wanted = &instance.request.nodes[request.index()];
    let ignores_scores = instance.credits.as_ref().is_some_and(|it| !it.uses_base());
    let has_all_scores = wanted.scores.len() == instance.container.len();
    if wanted.scores.is_empty() || has_all_scores || ignores_scores {
        return None;
    }
    if instance.credits.is_none() && wanted.scores.values().any(|score| *score >= 1.0) {
        return None;
    }
    // A formula such as `-base` turns the order around, so bids are compared, and not scores.
    let credits = instance.base_credits_for(request);
    let unscored = checked_nodes(instance).filter(|node| !wanted.scores.contains_key(node));
    let (worst, node) = unscored
        .filter_map(|node| Some((credits(node).ok()?, node)))
        .min()?;
    let scored = wanted.scores.keys().filter_map(|node| credits(*node).ok());
    (worst > scored.max()?).then(|| {
        format!(
            "scores: {} has no score for {}, which counts as 1 and beats all nodes that have one; \
             `only` rules nodes out",
            quoted(&wanted.name),
            quoted(instance.container.name(node))
        )
    })
}

/// A formula can give what would be refused as a number.
fn invalid_demand(instance: &Instance, request: RequestId) -> Option<String> {
    let wanted = &instance.request.nodes[request.index()];
    wanted.demand.formulas().next()?;
    let credits = instance.base_credits_for(request);
    instance.container.nodes().find_map(|node| {
        let Err(NoBid::InvalidDemand(resource, why)) = credits(node) else {
            return None;
        };
        let Some(Amount::Formula(formula)) = wanted.demand.get(resource) else {
            return None;
        };
        let attributes = instance.container.attributes_of(node);
        let value = |name: &str| wanted.variable(name, attributes, &[], &[]);
        let amount = formula.evaluate_with(f64::NAN, value)?;
        let resource = &instance.resources[resource].name;
        if amount > MAX_DEMAND && amount * WHOLE as f64 > attributes.amount(resource) as f64 {
            // The node has too little anyway, as with `work / speed` at a speed of 0.
            return None;
        }
        Some(format!(
            "the demand of {} for {} on {} is {amount}, but {why}",
            quoted(&wanted.name),
            quoted(resource),
            quoted(instance.container.name(node))
        ))
    })
}
