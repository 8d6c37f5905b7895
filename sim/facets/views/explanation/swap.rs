//! Moves one request node to another container node, and compares the result with the stitching
//! before.

use std::sync::Arc;

use huddle_problem::model::*;
use huddle_solver::router::Router;

use super::obstacle::together;
use super::traffic::{Rerouted, reroute};
use crate::views::summary::names;

/// The difference that the move makes.
pub struct Swap {
    /// Rules that are broken only after it, in words.
    pub breaks: Vec<String>,
    /// Rules that were broken only before it.
    pub fixes: Vec<String>,
    /// Rules that are broken before and after it.
    pub still_broken: Vec<String>,
    /// Edges that must avoid a full link after it, in words.
    pub detours: Vec<String>,
    /// The welfare that it adds; `None` if it breaks a rule.
    pub gain: Option<Credits>,
}

impl Swap {
    /// Whether the stitching is valid after the move.
    pub fn is_valid(&self) -> bool {
        self.breaks.is_empty() && self.still_broken.is_empty()
    }
}

/// Moves `request`, and all request nodes that must be on the same node, to `node`. Their edges
/// get new paths from the router of the instance.
pub fn of(
    instance: &Instance,
    router: Option<&Router>,
    stitching: &Stitching,
    request: RequestId,
    node: ContainerId,
) -> Swap {
    let mut swapped = stitching.clone();
    let moved = together(instance, request);
    for moved in &moved {
        swapped.set(*moved, Some(node));
    }
    let Rerouted { blocked, detours } = router
        .map(|router| reroute(instance, router, &mut swapped, &moved))
        .unwrap_or_default();
    let mut after = instance.violations(&swapped);
    // The reason why an edge has no path says more than the violation.
    after.retain(|violation| blocked.is_empty() || violation.rule != Violation::PATH);
    let mut before = instance.violations(stitching);
    let mut breaks = blocked;
    let mut still_broken = Vec::new();
    for violation in after {
        let is_same = |old: &Violation| {
            demand(old, stitching) == demand(&violation, &swapped)
                && old.condition == violation.condition
        };
        match before.iter().position(is_same) {
            Some(position) => still_broken.push(named(instance, &before.remove(position))),
            None => {
                let condition = composition(instance, &violation);
                let because =
                    condition.and_then(|condition| reason(instance, &swapped, condition, request));
                let because = because.as_ref().unwrap_or(&violation.message);
                breaks.push(format!(
                    "breaks {} ({because})",
                    named(instance, &violation)
                ));
            }
        }
    }
    let fixes = before
        .iter()
        .map(|violation| named(instance, violation))
        .collect();
    let gain = breaks
        .is_empty()
        .then(|| instance.welfare(&swapped) - instance.welfare(stitching));
    Swap {
        breaks,
        fixes,
        still_broken,
        detours,
        gain,
    }
}

/// Distinguishes violations without a condition: by their rule and, for limits of one container
/// node, by that node.
fn demand<'v>(violation: &'v Violation, stitching: &Stitching) -> (&'v str, Option<ContainerId>) {
    let limited = violation
        .nodes
        .first()
        .filter(|_| violation.condition.is_none());
    (
        &violation.rule,
        limited.and_then(|request| stitching.get(*request)),
    )
}

/// The condition that is broken, if it is over several request nodes.
fn composition<'i>(
    instance: &'i Instance,
    violation: &Violation,
) -> Option<&'i CompositionCondition> {
    let Condition::Composition(condition) = &instance.conditions[violation.condition?] else {
        return None;
    };
    Some(condition)
}

/// The rule that is broken, with the request nodes of a composition.
fn named(instance: &Instance, violation: &Violation) -> String {
    let nodes =
        composition(instance, violation).map(|it| names(instance, it.nodes.clone()).join(", "));
    nodes.map_or_else(
        || violation.rule.clone(),
        |nodes| format!("`{}` over {nodes}", violation.rule),
    )
}

/// The other request node with which a moved one breaks a composition condition, and why.
fn reason(
    instance: &Instance,
    swapped: &Stitching,
    condition: &CompositionCondition,
    moved: RequestId,
) -> Option<String> {
    let container = &instance.container;
    let node = swapped.get(moved)?;
    let others = condition.nodes.iter().filter(|other| **other != moved);
    let mut held = others.map(|other| (instance.request.name(*other), swapped.get(*other)));
    let unstitched = held.clone().find(|(_, holder)| holder.is_none());
    if let Some((other, _)) = unstitched.filter(|_| condition.composition.all_or_none()) {
        return Some(format!("{other} is unstitched"));
    }
    held.find_map(|(other, holder)| {
        let holder = holder?;
        let name = container.name(holder);
        let own_name = container.name(node);
        let values = |attribute| {
            container
                .attribute(node, attribute)
                .zip(container.attribute(holder, attribute))
        };
        match &condition.composition {
            Composition::Diff => (holder == node).then(|| format!("{name} holds {other}")),
            Composition::Share(attribute) => {
                let (own, theirs) = values(attribute).filter(|(own, theirs)| own != theirs)?;
                Some(format!(
                    "{own_name} has {own}; {name}, which holds {other}, has {theirs}"
                ))
            }
            Composition::Nshare(attribute) => {
                let (_, theirs) = values(attribute).filter(|(own, theirs)| own == theirs)?;
                Some(format!("{name}, which holds {other}, has {theirs} too"))
            }
            _ => None,
        }
    })
}

/// The instance in which only one container node, which bids on it, can take a request node.
pub fn pinned(instance: &Instance, request: RequestId, node: ContainerId) -> Instance {
    let mut pinned = instance.clone();
    pinned.request.nodes[request.index()].only = Some(Arc::new([node].into()));
    pinned
}
