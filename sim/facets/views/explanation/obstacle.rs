//! Finds out why a container node cannot bid on a request node, whatever else is stitched.

use std::collections::BTreeSet;

use huddle_problem::model::*;
use itertools::Itertools;

type Requests = BTreeSet<RequestId>;

/// The first reason why a node cannot take a request node and those that must be [`together`] with it;
/// `None` if it can. Reasons do not name the node, so that many nodes can share one.
pub fn of(
    instance: &Instance,
    node: ContainerId,
    request: RequestId,
    together: &Requests,
) -> Option<String> {
    if let Err(reason) = instance.value(node, request) {
        return Some(describe(instance, node, request, &reason));
    }
    if let Some((attribute, key)) = missing_value(instance, node, request) {
        return Some(format!("no `{attribute}`, which `{key}` needs"));
    }
    let mut others = together.iter().filter(|other| **other != request);
    let unfit = others.find(|other| {
        instance.value(node, **other).is_err() || missing_value(instance, node, **other).is_some()
    });
    if let Some(other) = unfit {
        let name = instance.request.name(*other);
        return Some(format!(
            "cannot take {name}, which must be on the same node"
        ));
    }
    (!instance.holds(node, together.iter().copied())).then(|| {
        "insufficient capacity for all request nodes that must be on the same node".to_owned()
    })
}

/// The tender as nodes act on it, if they do not bid their credits.
pub fn as_bid(instance: &Instance, bid: Option<&Bid>) -> Option<Tender> {
    bid.map(|bid| Tender {
        bid: Some(bid.clone()),
        ..instance.tender.clone()
    })
}

/// Why a node that could take a request node does not bid on it. `as_bid` is the tender on which it
/// acts.
pub fn of_bid(
    instance: &Instance,
    as_bid: &Tender,
    node: ContainerId,
    request: RequestId,
) -> Option<String> {
    let host = instance.container.host(node);
    match as_bid.base_credits(host, request).err()? {
        NoBid::MissingInExpression => Some("lacks a number that `bid` needs".to_owned()),
        reason => Some(describe(instance, node, request, &reason)),
    }
}

/// This request node, and those that `same` conditions put on the same container node.
pub fn together(instance: &Instance, request: RequestId) -> Requests {
    tied(instance, BTreeSet::from([request]), |composition| {
        *composition == Composition::Same
    })
}

/// These request nodes, and all that some compositions tie to them, directly or through others.
pub fn tied(instance: &Instance, mut tied: Requests, ties: fn(&Composition) -> bool) -> Requests {
    let all = instance
        .composition_conditions()
        .map(|(_, condition)| condition);
    let mut open = all
        .filter(|it| it.enforce == Enforce::Hard && ties(&it.composition))
        .collect_vec();
    while let Some(next) = open
        .iter()
        .position(|it| it.nodes.iter().any(|node| tied.contains(node)))
    {
        tied.extend(&open.swap_remove(next).nodes);
    }
    tied
}

/// The first attribute that a composition over the request node needs and the container node lacks,
/// with the key of the condition.
fn missing_value(
    instance: &Instance,
    node: ContainerId,
    request: RequestId,
) -> Option<(&str, &'static str)> {
    instance
        .composition_conditions()
        .find_map(|(_, condition)| {
            let needs = condition.enforce == Enforce::Hard && condition.nodes.contains(&request);
            let attribute = condition.composition.attribute().filter(|_| needs)?;
            let is_missing = instance.container.attribute(node, attribute).is_none();
            is_missing.then(|| (attribute, condition.composition.key()))
        })
}

fn describe(instance: &Instance, node: ContainerId, request: RequestId, reason: &NoBid) -> String {
    match reason {
        NoBid::Type if instance.request.nodes[request.index()].is_unmapped => {
            "wrong type (none is mapped)".to_owned()
        }
        NoBid::Type => {
            format!(
                "wrong type (not {})",
                instance.request.nodes[request.index()]
                    .fits
                    .iter()
                    .join(" or ")
            )
        }
        NoBid::NotListed => "excluded by `only` or `scores`".to_owned(),
        NoBid::NoDemand(position) => {
            let resource = &instance.resources[*position].name;
            match instance.request.nodes[request.index()]
                .demand
                .get(*position)
            {
                Some(Amount::ByNode(_)) => format!("not in the table of its demand for {resource}"),
                _ => format!("lacks a number that the demand for {resource} needs"),
            }
        }
        NoBid::InvalidDemand(position, _) => {
            format!("invalid demand for {}", instance.resources[*position].name)
        }
        NoBid::Condition(position) => match &instance.conditions[*position] {
            Condition::Attribute(condition) => failed(instance, node, condition),
            Condition::Composition(_) => instance.describe_condition(*position),
        },
        NoBid::MissingInExpression => "lacks a number that `credits` needs".to_owned(),
        NoBid::Declined => "its bidder has made no bid".to_owned(),
        NoBid::OutOfRange => "credits out of range".to_owned(),
        NoBid::Insufficient(position) => {
            format!("too little {}", instance.resources[*position].name)
        }
        NoBid::NoCapacity => "capacity 0".to_owned(),
        NoBid::BelowReserve => {
            let reserve = instance.request.total_reserve([request]);
            format!("below the reserve of {reserve}")
        }
        NoBid::ValidatorLimit => "no free slot under a promoted validator".to_owned(),
    }
}

/// How a node fails an attribute condition.
fn failed(instance: &Instance, node: ContainerId, condition: &AttributeCondition) -> String {
    let attribute = &condition.attribute;
    let Some(value) = instance.container.attribute(node, attribute) else {
        return format!("no `{attribute}`");
    };
    match &condition.test {
        Test::Eq(wanted) => format!("{attribute} not {wanted}"),
        Test::Neq(unwanted) => format!("{attribute} is {unwanted}"),
        Test::Compare { .. } if value.number().is_none() => format!("{attribute} is not a number"),
        Test::Compare {
            ordering: Ordering::Lt,
            threshold,
        } => format!("{attribute} not below {threshold}"),
        Test::Compare {
            ordering: Ordering::Lte,
            threshold,
        } => format!("{attribute} above {threshold}"),
        Test::Compare {
            ordering: Ordering::Gt,
            threshold,
        } => format!("{attribute} not above {threshold}"),
        Test::Compare {
            ordering: Ordering::Gte,
            threshold,
        } => format!("{attribute} below {threshold}"),
        Test::Regex(_) if value.as_text().is_none() => format!("{attribute} is not a string"),
        Test::Regex(pattern) => format!("{attribute} does not match {pattern}"),
        Test::In(_) => format!("{attribute} not {}", condition.test),
        Test::NotIn(_) => format!("{attribute} is {value}"),
        Test::Exists => format!("no `{attribute}`"),
        Test::NotExists => format!("has `{attribute}`"),
    }
}
