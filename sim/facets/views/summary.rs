//! What became of a request, by name, with a verdict on every condition and validator.

use std::cmp::Reverse;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Bid, ContainerId, Instance, RequestId, Stitching, Violation};
use huddle_problem::outcome::{
    ComponentOutcome, Cycle, HeldTwice, Holdings, Outcome, RequestOutcome,
};
use huddle_problem::plan::{Auction, Plan};
use huddle_problem::run::Run;
use huddle_record::*;
use indexmap::IndexMap;
use itertools::chain;

use super::conditions::judge_conditions;
use super::recovery;
use crate::milliseconds;

/// The name of the auction that a run holds. Without a Dutch clock, all bids are made at once.
pub(super) fn auction(run: &Run) -> String {
    let held = if run.protocol.lacks_dutch_clock {
        Auction::English
    } else {
        run.plan.bidding.auction
    };
    held.name().to_owned()
}

/// Summarises what became of the request of a run.
pub(crate) fn summarise(plan: &Plan, outcome: &Outcome) -> RequestSummary {
    let (run, messages) = (&outcome.run, outcome.messages);
    let outcome = outcome.request();
    let instance = &*outcome.problem;
    let links = outcome.problem.container.link_pairs();
    let holdings = &outcome.holdings;
    let stitching = &holdings.stitching;
    let violations = violations(instance, plan.bidding.bid.as_ref(), holdings);
    // Of the steps of a route, only that to the goal must be taken. If there is none, all count.
    let last_step = run.protocol.goal.as_ref().and_then(|goal| {
        let mut steps = instance.request.requested();
        steps.find(|step| instance.request.name(*step) == goal)
    });
    let is_needed = |request: &RequestId| last_step.is_none_or(|last| last == *request);
    let unstitched = instance
        .request
        .requested()
        .filter(|request| stitching.get(*request).is_none());
    let unstitched = names(instance, unstitched.filter(is_needed));
    let complete = !instance.request.missing(stitching).any(|it| is_needed(&it));
    let is_withdrawn =
        |request: &RequestId| !instance.request.nodes[request.index()].is_requested();
    RequestSummary {
        auction: auction(run),
        request_nodes: instance.request.requested().count(),
        withdrawn: names(instance, instance.request.ids().filter(is_withdrawn)),
        complete,
        valid: outcome.is_checked.then_some(violations.is_empty()),
        stitching: by_name(instance, stitching),
        unstitched,
        welfare: holdings.welfare.to_f64(),
        conditions: judge_conditions(instance, stitching),
        violations,
        validators: validators(instance, stitching),
        messages_per_edge: (links > 0).then(|| messages as f64 / links as f64),
        hops: outcome.hops,
        reassignments: outcome.reassignments,
        held_twice: outcome.is_checked.then_some(holdings.held_twice.len()),
        held_twice_ms: (outcome.is_checked).then(|| milliseconds(outcome.split_brain.duration)),
        split_brain: split_brain(instance, &outcome.split_brain.spans),
        held_elsewhere: held_elsewhere(instance, holdings),
        agreement: outcome.agreement,
        sampling_interval_ms: milliseconds(outcome.time_series.interval),
        sampled_nodes: outcome.time_series.watched,
        converged_at_ms: outcome.converged_at.map(milliseconds),
        quiescent_at_ms: outcome.quiescent_at.map(milliseconds),
        longest_recovery_ms: recovery::longest_ms(&outcome.recoveries),
        retained_max: outcome.retained_max,
        retention_capped: outcome.retention_capped,
        decision_budget_exhausted: outcome.decision_budget_exhausted,
        stitched_gap: outcome.gap.map(|gap| gap.required.max(gap.non_optional)),
        welfare_gap: outcome.gap.map(|gap| gap.welfare.to_f64()),
        cycle: outcome
            .cycle
            .as_ref()
            .map(|cycle| cycle_summary(instance, cycle)),
        parts: parts(instance, &outcome.components),
        // Routes and paths fill in their own keys.
        ..RequestSummary::default()
    }
}

fn cycle_summary(instance: &Instance, cycle: &Cycle) -> CycleSummary {
    let name =
        |node: Option<ContainerId>| node.map(|node| instance.container.name(node).to_owned());
    let changes = cycle
        .changes
        .iter()
        .take(CycleSummary::MAX_CHANGES)
        .map(|change| CycleChange {
            at_ms: milliseconds(change.at),
            request: instance.request.name(change.request).to_owned(),
            from: name(change.from),
            to: name(change.to),
        });
    CycleSummary {
        period_ms: milliseconds(cycle.period),
        view_changes: cycle.view_changes,
        changes: changes.collect(),
        changes_total: cycle.changes.len(),
    }
}

/// The names of request nodes.
pub fn names(instance: &Instance, nodes: impl IntoIterator<Item = RequestId>) -> Vec<String> {
    nodes
        .into_iter()
        .map(|node| instance.request.name(node).to_owned())
        .collect()
}

/// The container node of each stitched request node, by name.
pub fn by_name(instance: &Instance, stitching: &Stitching) -> IndexMap<String, String> {
    let request = &instance.request;
    let container = &instance.container;
    stitching
        .stitches()
        .map(|(id, node)| (request.name(id).into(), container.name(node).into()))
        .collect()
}

/// The rules that holdings break, with the names of request nodes. `bid` is the formula by which
/// nodes have bid, if not by their credits.
pub fn violations(
    instance: &Instance,
    bid: Option<&Bid>,
    holdings: &Holdings,
) -> Vec<ViolationSummary> {
    let named = |Violation {
                     rule,
                     nodes,
                     message,
                     ..
                 }| ViolationSummary {
        condition: rule,
        nodes: names(instance, nodes),
        message,
    };
    holdings
        .violations_as_bid(instance, bid)
        .into_iter()
        .map(named)
        .collect()
}

/// The verdict of each validator on a stitching.
pub fn validators(instance: &Instance, stitching: &Stitching) -> Vec<ValidatorSummary> {
    let verdicts = instance.validators.iter().map(|validator| {
        let broken = instance.limit_exceeded(validator, stitching);
        ValidatorSummary {
            name: validator.name(),
            ok: broken.is_none(),
            message: broken.unwrap_or_default(),
        }
    });
    verdicts.collect()
}

/// The request nodes that have several holders, with these.
fn held_elsewhere(instance: &Instance, holdings: &Holdings) -> IndexMap<String, Vec<String>> {
    let mut held = IndexMap::new();
    for (request, holders) in &holdings.held_twice {
        let holders = holders.iter().take(RequestSummary::MAX_PARTS);
        let holders = holders.map(|holder| instance.container.name(*holder).to_owned());
        held.insert(
            instance.request.name(*request).to_owned(),
            holders.collect(),
        );
    }
    held
}

fn split_brain(instance: &Instance, spans: &[HeldTwice]) -> Vec<HeldTwiceSummary> {
    let name = |holder: &ContainerId| instance.container.name(*holder).to_owned();
    let named = spans.iter().map(|span| HeldTwiceSummary {
        request: instance.request.name(span.request).to_owned(),
        from_ms: milliseconds(span.from),
        until_ms: milliseconds(span.until),
        holders: span.holders.iter().map(name).collect(),
    });
    named.collect()
}

/// The largest parts; of equal size, those with the lower lowest node first.
fn parts(instance: &Instance, parts: &[ComponentOutcome]) -> Vec<ComponentSummary> {
    let order = parts
        .iter()
        .ordered_by_key(|part| (Reverse(part.nodes), part.lowest));
    let summary = |part: &ComponentOutcome| ComponentSummary {
        lowest: instance.container.name(part.lowest).to_owned(),
        nodes: part.nodes,
        stitching: by_name(instance, &part.stitching),
        welfare: part.welfare.to_f64(),
        agreement: part.agreement,
    };
    order.take(RequestSummary::MAX_PARTS).map(summary).collect()
}

/// What the user should know about the result of a request.
pub(super) fn warnings_of(outcome: &RequestOutcome, plan: &Plan) -> Vec<String> {
    let max_parts = RequestSummary::MAX_PARTS;
    let max_conditions = RequestSummary::MAX_CONDITIONS;
    let parts = outcome.components.len();
    let cut = (parts > max_parts)
        .then(|| format!("`parts` lists the {max_parts} largest of {parts} parts"));
    let conditions = outcome.problem.conditions.len();
    let few = (conditions > max_conditions).then(|| {
        format!("`conditions` lists the first {max_conditions} of {conditions} conditions")
    });
    let is_dead = parts == 0 && !outcome.problem.container.is_empty();
    let dead = is_dead
        .then(|| "No container node is alive at the end, so nothing is stitched.".to_owned());
    let is_exposed = plan.has_unrepaired_faults();
    let is_split = outcome.quiescent_at.is_some() && outcome.converged_at.is_none();
    let unrepaired = (is_exposed && is_split).then(|| {
        "The nodes fell silent without agreeing. Under `network.transport: raw`, it is up to the \
         strategy to repeat lost messages, and nodes are not told of failures."
            .to_owned()
    });
    chain!(cut, few, dead, unrepaired).collect()
}

#[cfg(test)]
mod tests {
    use huddle_problem::model::Credits;
    use huddle_samples as samples;

    use super::*;

    #[test]
    fn the_largest_parts_are_listed_and_ties_go_to_the_lowest_node() {
        let names: Vec<String> = (0..150).map(|node| format!("n{node}")).collect();
        let instance = samples::named_instance(&names, &[]);
        let part = |node: u32| ComponentOutcome {
            lowest: ContainerId(node),
            nodes: if node == 149 { 2 } else { 1 },
            stitching: Stitching::empty(0),
            welfare: Credits::ZERO,
            leading_view: Stitching::empty(0),
            agreement: Some(1.0),
        };
        let listed = parts(&instance, &(0..150).map(part).collect::<Vec<_>>());
        let lowest: Vec<&str> = listed.iter().map(|part| &*part.lowest).collect();
        assert_eq!(lowest.len(), RequestSummary::MAX_PARTS);
        assert_eq!(lowest[..3], ["n149", "n0", "n1"]);
    }
}
