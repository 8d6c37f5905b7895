//! Disruption budgets: how many pods must stay up when nodes are drained.
//!
//! The rules are those of `getExpectedPodCount` in the disruption controller of Kubernetes, and of
//! its API for evictions.

use std::collections::HashSet;

use itertools::Itertools;

use super::admission::{HASH, REVISION};
use super::api::{Budget, BudgetStatus, IntOrPercent, Object, Pod, Selector, is_not_ready};
use super::kinds::Kind;
use super::objects::{Objects, identity};
use super::warnings::{Warning, Warnings};
use crate::directory::{Caveat, Owner};

/// The owners of pods that have no number of replicas. Static pods belong to their node.
const WITHOUT_SCALE: [&str; 3] = ["Job", "DaemonSet", "Node"];

/// Whether a budget selects a pod.
pub(super) fn selects(
    Object { metadata, spec, .. }: &Object<Budget, BudgetStatus>,
    pod: &Pod,
) -> bool {
    metadata.namespace() == pod.metadata.namespace()
        && spec
            .selector
            .as_ref()
            .is_some_and(|selector| selector.matches(&pod.metadata.labels))
}

/// Enters what the budgets say about each kind. `node_bound` are the pods that never leave their
/// nodes.
pub(super) fn keep(
    objects: &Objects,
    kinds: &mut [Kind],
    node_bound: &[(&Pod, Vec<usize>)],
    warnings: &mut Warnings,
) {
    let staying = objects
        .pods
        .values()
        .filter(|pod| !is_suspended(pod, objects));
    let by_namespace = staying.into_group_map_by(|pod| pod.metadata.namespace());
    let replaced =
        kinds
            .iter()
            .filter(|kind| kind.is_manifest)
            .flat_map(|Kind { owner, .. }| {
                owner
                    .pods
                    .iter()
                    .filter_map(|name| objects.pods.get(&identity("Pod", &owner.namespace, name)))
            });
    let replaced: HashSet<usize> = replaced.map(|pod| pod.number).collect();
    let mut taken = HashSet::new();
    for budget @ Object {
        metadata,
        spec,
        place,
        ..
    } in objects.budgets.values()
    {
        let Some(selector) = &spec.selector else {
            continue;
        };
        let here = by_namespace
            .get(metadata.namespace())
            .into_iter()
            .flatten()
            .copied();
        let selected = here
            .filter(|pod| selector.matches(&pod.metadata.labels))
            .collect_vec();
        let names: HashSet<&String> = selected.iter().map(|pod| &pod.metadata.name).collect();
        let is_covered = |kind: &Kind| {
            kind.owner.namespace == metadata.namespace() && covers(selector, kind, &names)
        };
        let first = kinds
            .iter()
            .find(|kind| is_covered(kind))
            .map(|kind| &kind.owner);
        let whole = first.filter(|first| {
            kinds
                .iter()
                .all(|kind| is_covered(kind) == kind.owner.is(first))
        });
        let about = whole.map_or_else(
            || format!("pdb/{} -n {}", metadata.name, metadata.namespace()),
            Owner::to_string,
        );
        let covered = kinds
            .iter_mut()
            .filter(|kind| is_covered(kind))
            .collect_vec();
        let live = selected
            .iter()
            .filter(|pod| !pod.has_ended() && !replaced.contains(&pod.number));
        let is_to_come = |kind: &Kind| kind.is_manifest || kind.owner.pods.len() < kind.replicas;
        let is_shared = live.filter(|pod| !taken.insert(pod.number)).count() > 0
            || covered
                .iter()
                .any(|kind| is_to_come(kind) && !kind.owner.budgets.is_empty());
        let pods: usize = covered.iter().map(|kind| kind.replicas).sum();
        let wanted = wanted(spec, &covered).unwrap_or(pods);
        let blocks = why_blocked(budget, &covered, &selected, node_bound);
        let blocks = blocks
            .or(is_shared.then_some("another budget covers the same pods"))
            .filter(|_| pods > 0);
        let spare = pods.saturating_sub(wanted);
        let caveat = |remark: String| Caveat {
            place: place.clone(),
            text: format!("the budget {} {remark}", metadata.name),
            names_owner: false,
            doubt: None,
        };
        let mut caveats = Vec::from_iter(no_eviction(budget, blocks, spare).map(caveat));
        warnings.extend(&caveats);
        if covered.len() > 1 {
            let is_split = covered.iter().map(|kind| kind.workload).all_equal();
            let several = caveat(several_kinds(is_split, spare));
            if is_split {
                // Answers count the pods of a controller together.
                warnings.push(Warning::OfScenario(several.to_string()));
            } else {
                warnings.push(&several);
                caveats.push(several);
            }
        }
        let keeps_unhealthy = (is_shared || spec.unhealthy_pod_eviction_policy != "AlwaysAllow")
            && selected.iter().any(|pod| is_unhealthy(pod));
        for kind in covered {
            kind.owner.caveats.extend_from_slice(&caveats);
            let known = kind.owner.budgets.entry(about.clone()).or_default();
            let has_minimum = spec.min_available.is_some() || spec.max_unavailable.is_some();
            if has_minimum {
                known.min_available = known.min_available.max(wanted as u64);
            }
            known.blocks_evictions |= blocks.is_some();
            known.keeps_unhealthy |= keeps_unhealthy;
            kind.available = kind.available.max(kind.replicas.saturating_sub(spare));
        }
    }
}

/// Whether a pod has not ended, and its Job is suspended. The Job then deletes it.
fn is_suspended(pod: &Pod, objects: &Objects) -> bool {
    let owner = pod
        .metadata
        .controller()
        .filter(|owner| owner.kind == "Job" && !pod.has_ended());
    let job = owner.and_then(|it| {
        objects
            .controllers
            .get(&identity("Job", pod.metadata.namespace(), &it.name))
    });
    job.is_some_and(|job| job.spec.suspend == Some(true))
}

/// How many pods must stay up; `None` if the budget names no number.
fn wanted(budget: &Budget, covered: &[&mut Kind]) -> Option<usize> {
    // What the controllers ask for counts, also if the budget covers only some of their pods. One
    // whose pods are all refused is unknown to it.
    let known = covered
        .iter()
        .filter(|kind| !kind.owner.pods.is_empty() || !kind.reach.is_rejected);
    let scale: usize = known
        .unique_by(|kind| kind.workload)
        .map(|kind| kind.scale)
        .sum();
    let least = budget.min_available.as_ref().map(|least| least.of(scale));
    least.or_else(|| Some(scale.saturating_sub(budget.max_unavailable.as_ref()?.of(scale))))
}

/// What a reader should know about a budget that `blocks` all evictions, or can `spare` so many
/// pods.
fn no_eviction(
    Object {
        metadata, status, ..
    }: &Object<Budget, BudgetStatus>,
    blocks: Option<&str>,
    spare: usize,
) -> Option<String> {
    let was_used_up = !metadata.is_manifest() && status.disruptions_allowed == Some(0);
    blocks
        .map(|why| format!("allows no eviction at all: {why}"))
        .or_else(|| {
            (was_used_up && spare > 0).then(|| {
                format!(
                    "allowed no eviction when it was saved; here, it can spare {spare} once all \
                     its pods are ready"
                )
            })
        })
}

/// The same for a budget that covers several kinds, into which one controller may be split.
fn several_kinds(is_split: bool, spare: usize) -> String {
    let covers = if is_split {
        "covers pods of one controller that became several kinds"
    } else {
        "covers several kinds of pods"
    };
    format!(
        "{covers}; where pods preempt others, and in an imported scenario, each kind alone can \
         spare {spare}"
    )
}

/// Whether a pod runs, but is not ready.
fn is_unhealthy(pod: &Pod) -> bool {
    pod.status.phase == "Running"
        && pod.metadata.deletion_timestamp.is_none()
        && is_not_ready(&pod.status.conditions)
}

/// Whether a selector matches the pods of a kind. `names` are those of all pods that it matches.
/// Pods that are yet to be created or replaced go by their template, but only the pods themselves
/// know its hash.
fn covers(
    selector: &Selector,
    Kind {
        owner, is_manifest, ..
    }: &Kind,
    names: &HashSet<&String>,
) -> bool {
    let has_hash = || {
        selector
            .labels()
            .any(|(label, _)| label == HASH || label == REVISION)
    };
    if !owner.pods.is_empty() && (!is_manifest || has_hash()) {
        return owner.pods.iter().any(|name| names.contains(name));
    }
    let is_idle = owner.kind == "cronjob" && owner.pods.is_empty();
    !is_idle && selector.matches(&owner.labels)
}

/// Why a budget allows no eviction, however many pods are up. Its `selected` pods include those
/// that have ended.
fn why_blocked(
    budget @ Object { spec, status, .. }: &Object<Budget, BudgetStatus>,
    covered: &[&mut Kind],
    selected: &[&Pod],
    node_bound: &[(&Pod, Vec<usize>)],
) -> Option<&'static str> {
    let mut owners = selected.iter().filter_map(|pod| pod.metadata.controller());
    let has_no_scale = owners.any(|owner| WITHOUT_SCALE.contains(&&*owner.kind))
        || node_bound.iter().any(|(pod, _)| selects(budget, pod))
        || covered.iter().any(|kind| kind.owner.kind == "job")
        || covered.iter().all(|kind| kind.owner.kind == "pod");
    if spec.min_available.is_none() && spec.max_unavailable.is_none() {
        Some("it says neither `minAvailable` nor `maxUnavailable`")
    } else if has_no_scale && !matches!(spec.min_available, Some(IntOrPercent::Number(_))) {
        Some(
            "single pods and those of Jobs and DaemonSets need a number in `minAvailable`, also \
             after they have ended",
        )
    } else if status
        .conditions
        .iter()
        .any(|condition| condition.reason == "SyncFailed")
    {
        Some("the cluster cannot count its pods (SyncFailed; `kubectl describe` says why)")
    } else {
        None
    }
}
