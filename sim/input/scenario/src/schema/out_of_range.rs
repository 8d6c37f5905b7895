//! Refuses credits that are not finite or too large. A node could not bid them, so the best
//! candidate might drop out unseen.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{
    Attributes, AttributesRef, Credits, Demand, Expression, Host, Instance, NoBid, RequestId,
    Tender, WHOLE,
};
use huddle_problem::plan::Plan;
use huddle_problem::plan::faults::{ChurnKind, Fault, Faults};
use huddle_problem::workload::{
    Distance, FREE, JOB_FACTS, JOB_HOPS, JOB_LATENCY, JobRef, Kind, Rule, Workload,
};

use super::prelude::*;

/// The most bids of jobs that are tried. A list can have millions of kinds, and a bid that is only
/// too large counts as the limit in a run.
const MAX_JOB_BIDS: usize = 2_000_000;

/// Checks the bids on a request: at the start, and after each event. `at` is the scenario.
pub fn check_request(at: &Cursor, instance: &Instance, faults: &Faults) {
    if let Some(pair) = first_ever(instance, faults) {
        refuse(at, &pair);
    }
}

/// The same for `bidding.bid`, if the credits themselves are in range.
pub fn check_bids(at: &Cursor, plan: &Plan) {
    if plan.bidding.formula().is_some()
        && at.context.is_empty()
        && let Some(pair) = first_ever(
            &plan.instance.as_bid(plan.bidding.bid.as_ref()),
            &plan.faults,
        )
    {
        refuse_bid(at, &pair);
    }
}

fn refuse_bid(scenario: &Cursor, pair: &str) {
    if let Some(bidding) = scenario.get("bidding")
        && let Some(formula) = bidding.get("bid")
    {
        let limit = Credits::LIMIT;
        let message = format!("the bid for {pair} is not finite, or beyond ±{limit}");
        formula.refuse(message, "limit it with `min` and `max`");
    }
}

fn first_ever(instance: &Instance, faults: &Faults) -> Option<String> {
    first_of(instance).or_else(|| {
        first_after_events(instance, faults).map(|pair| format!("{pair} after `events`"))
    })
}

/// The first pair of a problem whose credits are out of range, in words.
fn first_of(instance: &Instance) -> Option<String> {
    let out = instance.out_of_range()?;
    Some(describe(
        instance.request.name(out.request),
        &instance.container,
        out.node,
    ))
}

fn first_after_events(start: &Instance, faults: &Faults) -> Option<String> {
    let container = &start.container;
    let mut tender = start.tender.clone();
    let mut changed: BTreeMap<ContainerId, Attributes> = BTreeMap::new();
    // Changes at one moment make one version of the problem.
    let events = faults
        .events
        .iter()
        .ordered_by_key(|event| event.at)
        .collect_vec();
    for moment in events.chunk_by(|one, next| one.at == next.at) {
        let mut affected = BTreeSet::new();
        for event in moment {
            match &event.fault {
                Fault::Request(change) => {
                    tender.request.clone_from(&change.request);
                    tender.conditions.clone_from(&change.conditions);
                    affected.extend(container.nodes());
                }
                Fault::Attributes { node, values } => {
                    let before = changed
                        .get(node)
                        .map_or(container.attributes_of(*node), Attributes::as_ref);
                    let after = with_values(before, values);
                    changed.insert(*node, after);
                    affected.insert(*node);
                }
                _ => {}
            }
        }
        for node in affected {
            let attributes = changed
                .get(&node)
                .map_or(container.attributes_of(node), Attributes::as_ref);
            if let Some(pair) = first_on(&tender, container, node, attributes) {
                return Some(pair);
            }
        }
    }

    // Any of the nodes may get any of the values.
    for churn in &faults.churn {
        let ChurnKind::Attribute { name, values } = &churn.kind else {
            continue;
        };
        let nodes = if churn.nodes.is_empty() {
            container.nodes().collect()
        } else {
            churn.nodes.clone()
        };
        for (node, value) in nodes.into_iter().cartesian_product(values) {
            let change = BTreeMap::from([(name.clone(), Some(value.clone()))]);
            let attributes = with_values(container.attributes_of(node), &change);
            if let Some(pair) = first_on(&tender, container, node, attributes.as_ref()) {
                return Some(pair);
            }
        }
    }
    None
}

fn with_values(before: AttributesRef, values: &BTreeMap<String, Option<Value>>) -> Attributes {
    let kept = before
        .entries()
        .into_iter()
        .filter(|(name, _)| !values.contains_key(*name));
    let set = values
        .iter()
        .filter_map(|(name, value)| Some((name.as_str(), value.as_ref()?)));
    kept.chain(set)
        .map(|(name, value)| (name, value.clone()))
        .collect()
}

/// The first pair that is out of range on a container node if it has these attributes.
fn first_on(
    tender: &Tender,
    container: &Container,
    node: ContainerId,
    attributes: AttributesRef,
) -> Option<String> {
    let host = Host {
        attributes,
        ..container.host(node)
    };
    let is_out =
        |request: &RequestId| tender.base_credits(host, *request) == Err(NoBid::OutOfRange);
    let request = tender.request.requested().find(is_out)?;
    Some(describe(tender.request.name(request), container, node))
}

/// Checks the formula for the credits of jobs, on idle nodes and on those that a task just fits.
pub fn check_jobs(
    at: &Cursor,
    workload: &Workload,
    bid: Option<&Expression>,
    container: &Container,
) {
    let Rule::Formula(formula) = &workload.rule else {
        return;
    };
    let tasks = (0..)
        .zip(&workload.kinds)
        .flat_map(|(position, kind)| kind.request.ids().map(move |task| (position, kind, task)));
    let listed: BTreeSet<_> = workload.listed().iter().map(|job| job.entry).collect();
    let may_be_entry = |kind: u32, node: ContainerId| match workload.entries.get(&kind) {
        Some(entries) if !entries.is_empty() => entries.contains(&node),
        _ => listed.is_empty() || listed.contains(&None) || listed.contains(&Some(node)),
    };
    let reads_distance = |it: &Expression| it.reads(JOB_HOPS) || it.reads(JOB_LATENCY);
    let reads_distance = reads_distance(formula) || bid.is_some_and(reads_distance);
    let pairs = tasks.flat_map(|task| container.nodes().map(move |node| (task, node)));
    for ((position, kind, task), node) in pairs.take(MAX_JOB_BIDS) {
        let host = container.host(node);
        let is_entry = reads_distance && may_be_entry(position, node);
        let when = |bid| {
            let at =
                |distance| when_out_of_range(formula, bid, workload, kind, task, (host, distance));
            // A formula that divides by the distance has no value at the entry itself.
            let at_entry = || at(Distance::default()).and(Some(", if the job arrives there,"));
            at(Distance::TYPICAL).or_else(|| is_entry.then(at_entry)?)
        };
        let pair = || describe(&kind.name, container, node);
        if let Some(when) = when(None) {
            return refuse(at, &format!("{}{when}", pair()));
        }
        if let Some(when) = bid.and_then(|bid| when(Some(bid))) {
            return refuse_bid(at, &format!("{}{when}", pair()));
        }
    }
}

/// In which state of a node its credits for a task are out of range, or else its `bid`, as the end
/// of a sentence.
fn when_out_of_range(
    formula: &Expression,
    bid: Option<&Expression>,
    workload: &Workload,
    kind: &Kind,
    task: RequestId,
    (node, distance): (Host, Distance),
) -> Option<&'static str> {
    let resources = &workload.resources;
    let wanted = &kind.request.nodes[task.index()];
    let demand = &kind.demands[task.index()];
    let base = kind.base(node.attributes, task)?;
    let idle: Demand = resources
        .iter()
        .map(|it| node.attributes.amount(&it.name))
        .collect();
    if !wanted.admits(node.id) || demand.iter().zip(&idle).any(|(needs, has)| needs > has) {
        return None;
    }
    let is_out = |free: &Demand| {
        let value = |name: &str| match name.strip_prefix(FREE) {
            Some(name) => {
                let position = resources.iter().position(|it| *it.name == *name)?;
                Some(free[position] as f64 / WHOLE as f64)
            }
            None if JOB_FACTS.contains(&name) => JobRef::ANY.fact(name, kind, Some(distance)),
            None => wanted.variable(name, node.attributes, resources, demand),
        };
        let mut credits = formula.evaluate_with(base, value);
        if let Some(bid) = bid {
            let value = |name: &str| {
                if name == Tender::CREDITS {
                    credits
                } else {
                    value(name)
                }
            };
            credits = bid.evaluate_with(base, value);
        }
        credits.is_some_and(|credits| Credits::from_f64(credits).is_none())
    };
    if is_out(&idle) {
        return Some("");
    }
    let just_enough = demand
        .iter()
        .zip(&idle)
        .map(|(needs, has)| if *needs > 0 { *needs } else { *has });
    is_out(&just_enough.collect()).then_some(", when that is nearly full,")
}

fn describe(request: &str, container: &Container, node: ContainerId) -> String {
    format!("{} on {}", quoted(request), quoted(container.name(node)))
}

fn refuse(scenario: &Cursor, pair: &str) {
    // Without a formula, it is the terms of ordered comparisons that add up.
    let (key, hint) = if scenario.has("credits") {
        (
            "credits",
            "divide the formula by a constant, or keep a divisor from 0 with `max`",
        )
    } else {
        (
            "conditions",
            "a bid grows with the distance from the `value` of a comparison; use a larger unit, or `credits`",
        )
    };
    let limit = Credits::LIMIT;
    let message = format!("the credits for {pair} are not finite, or beyond ±{limit}");
    scenario.get(key).unwrap_or(*scenario).refuse(message, hint);
}
