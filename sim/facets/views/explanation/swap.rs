//! Moves one request node to another container node, and compares the result with the stitching
//! before.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::*;

use super::Explainer;
use super::obstacle::together;
use super::traffic::{Rerouted, reroute};
use super::unstitched::some_names;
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

/// What is known of the stitching before any move.
pub struct Baseline {
    violations: Vec<Violation>,
    welfare: Credits,
    /// What each node holds. `None` if a move can have effects anywhere: on links, or through
    /// request nodes that are stitched all or none.
    held: Option<BTreeMap<ContainerId, Vec<RequestId>>>,
}

impl Baseline {
    pub fn of(instance: &Instance, stitching: &Stitching) -> Self {
        let mut compositions = instance.composition_conditions();
        let has_groups = compositions.any(|(_, it)| it.composition.all_or_none());
        let is_local = !has_groups && !instance.request.has_paths() && instance.routes.is_none();
        Self {
            violations: instance.violations(stitching),
            welfare: instance.welfare(stitching),
            held: is_local.then(|| stitching.routes()),
        }
    }

    /// The stitches on which the effects of a move depend: those of its two container nodes, and
    /// of its compositions. To judge only these keeps a move from taking time for every other one.
    fn surroundings(
        &self,
        instance: &Instance,
        whole: &Stitching,
        moved: RequestId,
        node: ContainerId,
    ) -> Option<Stitching> {
        let held = self.held.as_ref()?;
        let hosts = whole.get(moved).into_iter().chain([node]);
        let neighbours = hosts.filter_map(|host| held.get(&host));
        let compositions = instance.composition_conditions().map(|(_, it)| &it.nodes);
        let compositions = compositions.filter(|members| members.contains(&moved));
        let mut part = Stitching::empty(instance.request.len());
        for request in neighbours.chain(compositions).flatten() {
            part.set(*request, whole.get(*request));
        }
        Some(part)
    }
}

impl Explainer<'_> {
    /// Moves `request`, and all request nodes that must be on the same node, to `node`. Their edges
    /// get new paths.
    pub(super) fn swap(&self, request: RequestId, node: ContainerId) -> Swap {
        let instance = &*self.instance;
        let baseline = &self.baseline;
        let part = baseline.surroundings(instance, &self.stitching, request, node);
        let (stitching, mut fixed, welfare) = match &part {
            Some(part) => (part, instance.violations(part), instance.welfare(part)),
            None => (
                &self.stitching,
                baseline.violations.clone(),
                baseline.welfare,
            ),
        };

        let mut swapped = stitching.clone();
        let moved = together(instance, request);
        for moved in &moved {
            swapped.set(*moved, Some(node));
        }
        let Rerouted { blocked, detours } = match &self.router {
            Some(router) => reroute(instance, router, &mut swapped, &moved),
            None => Rerouted::default(),
        };
        let mut after = instance.violations(&swapped);
        // The reason why an edge has no path says more than the violation.
        after.retain(|violation| blocked.is_empty() || violation.rule != Violation::PATH);

        let mut breaks = blocked;
        for violation in after {
            if !self.remove_same(&mut fixed, &violation, &swapped) {
                breaks.push(self.describe_break(&violation, &swapped, request, &moved));
            }
        }
        let mut still_broken = baseline.violations.clone();
        for violation in &fixed {
            self.remove_same(&mut still_broken, violation, stitching);
        }
        let in_words = |all: &[Violation]| all.iter().map(|it| named(instance, it)).collect();
        Swap {
            gain: breaks
                .is_empty()
                .then(|| instance.welfare(&swapped) - welfare),
            breaks,
            fixes: in_words(&fixed),
            still_broken: in_words(&still_broken),
            detours,
        }
    }

    /// Removes a violation of another stitching from those of the run. Returns whether it was there.
    fn remove_same(
        &self,
        own: &mut Vec<Violation>,
        violation: &Violation,
        other: &Stitching,
    ) -> bool {
        let is_same = |old: &Violation| {
            demand(old, &self.stitching) == demand(violation, other)
                && old.condition == violation.condition
        };
        let position = own.iter().position(is_same);
        position.map(|position| own.remove(position)).is_some()
    }

    /// A rule that a move breaks, and why.
    fn describe_break(
        &self,
        violation: &Violation,
        swapped: &Stitching,
        request: RequestId,
        moved: &BTreeSet<RequestId>,
    ) -> String {
        let instance = &*self.instance;
        let condition = composition(instance, violation);
        if let Some(condition) = condition
            && condition.composition.all_or_none()
            && condition.nodes.iter().any(|it| moved.contains(it))
            && condition
                .nodes
                .iter()
                .all(|it| self.stitching.get(*it).is_none())
            && condition.nodes.iter().any(|it| !moved.contains(it))
        {
            // That each lacks the others would explain nothing.
            let others = condition.nodes.iter().filter(|it| !moved.contains(it));
            let others = some_names(instance, others.copied());
            let cause = self.unstitched().cause(request);
            let cause = cause
                .as_deref()
                .unwrap_or("no node took them, although no conflict was found");
            return format!("needs {others} under `{}`, but {cause}", violation.rule);
        }
        let because = condition.and_then(|it| reason(instance, swapped, it, request));
        let because = because.as_ref().unwrap_or(&violation.message);
        format!("breaks {} ({because})", named(instance, violation))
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
