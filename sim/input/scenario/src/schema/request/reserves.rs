//! Checks that the reserves of a request fit the rest of its scenario.

use std::sync::Arc;

use huddle_problem::model::route::{RouteObjective, Routes};
use huddle_problem::model::{
    Composition, Condition, Credits, Necessity, RESERVE_ATTRIBUTE, Request, RequestId, Tender,
};
use huddle_problem::plan::faults::{Fault, Faults};

use crate::schema::prelude::*;

/// What is wrong with the reserve of a request node.
struct Mistake {
    node: RequestId,
    message: String,
    hint: &'static str,
}

/// Checks the reserves of a request, also as events change it, and makes the nodes that have one
/// optional. `at` is the scenario.
///
/// This comes after `together` has taken in all nodes that are not optional.
pub fn prepare(at: &Cursor, tender: &mut Tender, faults: &mut Faults) {
    let Tender {
        request,
        conditions,
        routes,
        ..
    } = tender;
    let routes = routes.as_ref();
    // Many nodes, and all later requests, often have the same mistake.
    if let Err(mistake) = prepare_request(request, conditions, routes) {
        return refuse(
            at,
            request.name(mistake.node),
            mistake.message,
            mistake.hint,
        );
    }
    for event in &mut faults.events {
        if let Fault::Request(change) = &mut event.fault
            && change.request.has_reserves()
        {
            let change = Arc::make_mut(change);
            if let Err(mistake) = prepare_request(&mut change.request, &change.conditions, routes) {
                let events = at.get("events").unwrap_or(*at);
                return events.on_key().refuse(mistake.message, mistake.hint);
            }
        }
    }
}

/// Points at the `reserve` of a request node, or at the request if it is not written on that node.
/// `at` is the scenario.
pub fn refuse(at: &Cursor, node: &str, message: String, hint: &'static str) {
    let request = at.get("request").unwrap_or(*at);
    let nodes = request.get("nodes");
    let node = nodes.as_ref().and_then(|nodes| nodes.get(node));
    let written = node.as_ref().and_then(|node| node.get(RESERVE_ATTRIBUTE));
    written.unwrap_or(request.on_key()).refuse(message, hint);
}

fn prepare_request(
    request: &mut Request,
    conditions: &[Condition],
    routes: Option<&Routes>,
) -> Result<(), Mistake> {
    if !request.has_reserves() {
        return Ok(());
    }
    for node in request.requested() {
        check_node(request, node, routes)?;
    }
    for group in Condition::groups(conditions, request, Composition::all_or_none) {
        check_group(request, &group, conditions)?;
    }
    check_together(request, conditions)?;
    for node in &mut request.nodes {
        if node.reserve().is_some() {
            node.necessity = Necessity::Optional;
        }
    }
    Ok(())
}

fn check_node(request: &Request, node: RequestId, routes: Option<&Routes>) -> Result<(), Mistake> {
    let Some(reserve) = request.reserve(node) else {
        return Ok(());
    };
    let fail = |why: &str, hint| {
        let name = quoted(request.name(node));
        let message = format!("{name} has a `reserve`, {why}");
        Err(Mistake {
            node,
            message,
            hint,
        })
    };
    if request.nodes[node.index()].necessity == Necessity::Required {
        return fail(
            "so it cannot be `required`",
            "it stays unstitched if no bid meets the reserve; remove one of the two",
        );
    }
    match routes {
        Some(routes) if routes.objective != RouteObjective::Reward => fail(
            &format!(
                "but credits do not count under the objective `{}`",
                routes.objective.name()
            ),
            "set `routes.objective` to `reward`, or remove the reserve",
        ),
        Some(routes) if routes.discount < 1.0 && reserve < Credits::ZERO => fail(
            "which is negative, but under a `discount` a cost would shrink by being late",
            "remove `routes.discount`; `latest` limits the delay of a task",
        ),
        _ => Ok(()),
    }
}

/// Checks request nodes that are stitched all or none.
fn check_group(
    request: &Request,
    group: &[RequestId],
    conditions: &[Condition],
) -> Result<(), Mistake> {
    let has_reserve = |node: &&RequestId| request.reserve(**node).is_some();
    let Some(&node) = group.iter().find(has_reserve) else {
        return Ok(());
    };
    let name = quoted(request.name(node));
    if let Some(other) = group.iter().find(|other| !has_reserve(other)) {
        let other = quoted(request.name(*other));
        return Err(Mistake {
            node,
            message: format!(
                "{name} has a `reserve` and {other} has none, but they are stitched all or none"
            ),
            hint: "give all of them one; only their sum counts",
        });
    }
    if group.len() == 1 {
        return Ok(());
    }

    // Only under `spread` can a group that misses its reserves still raise the welfare.
    let is_member = |node: &RequestId| group.binary_search(node).is_ok();
    for condition in conditions.iter().filter_map(Condition::as_composition) {
        if !condition.composition.stays_broken()
            && condition.nodes.iter().any(is_member)
            && let Some(other) = condition.nodes.iter().find(|other| !is_member(other))
        {
            let other = quoted(request.name(*other));
            return Err(Mistake {
                node,
                message: format!(
                    "the group of {name} is judged by the sum of its reserves, so no `spread` can \
                     tie it to {other}"
                ),
                hint: "spread the group by itself, or use `at_most`",
            });
        }
    }
    Ok(())
}

/// Under `together`, optional nodes need all others. Searches rely on it that those come first in
/// the objective, which they do not with reserves.
fn check_together(request: &Request, conditions: &[Condition]) -> Result<(), Mistake> {
    let mut compositions = conditions.iter().filter_map(Condition::as_composition);
    let together = compositions.find(|it| it.composition == Composition::Together);
    let is_optional =
        |node: &RequestId| request.nodes[node.index()].necessity == Necessity::Optional;
    if let Some(&node) = together.and_then(|together| together.nodes.first())
        && request.reserve(node).is_some()
        && let Some(optional) = request.requested().find(is_optional)
    {
        let optional = quoted(request.name(optional));
        return Err(Mistake {
            node,
            message: format!(
                "under `together`, the request is judged by the sum of its reserves, so {optional} \
                 cannot be `optional`"
            ),
            hint: "make it a part of the whole, with a reserve of its own",
        });
    }
    Ok(())
}
