//! What `kubectl apply` makes of a manifest and the saved controller of the same name.
//!
//! A field that the manifest leaves out is removed if the previous manifest had it. Otherwise it
//! stays, as after `kubectl scale`. See
//! <https://kubernetes.io/docs/tasks/manage-kubernetes-objects/declarative-config/#merge-patch-calculation>.

use std::collections::BTreeMap;

use huddle_problem::model::order::OrderItems;
use itertools::{Itertools, chain};
use serde::de::IgnoredAny;

use super::Source;
use super::api::{
    Budget, BudgetStatus, ClaimSpec, Container, Controller, ControllerSpec, HOOK, IntOrPercent,
    Labels, Object, Pod, PodSpec, has_all, named,
};
use super::objects::Objects;
use super::quantity::{Amounts, combined, exceeds};
use super::workloads::wanted;

/// The annotation in which `kubectl apply` keeps the previous manifest.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Lets a manifest take the place of a saved controller. If another one gives the namespace new
/// defaults, a quota may accept its pods now. `selected` are the labels that rules look at.
pub(super) fn apply(
    kind: &str,
    manifest: &mut Controller,
    saved: &Controller,
    has_new_defaults: bool,
    selected: &[String],
) {
    let merged = |last: &ControllerSpec| {
        let mut spec = manifest.spec.clone();
        merge(&mut spec, &saved.spec, last);
        spec
    };
    let last = previous(saved);
    (manifest.spec, manifest.status.is_guessed) = match &last {
        Some(last) => (merged(last), false),
        // Helm and `--server-side` keep it elsewhere, and it had the template. After
        // `kubectl create`, there is none.
        None => {
            let spec = merged(&ControllerSpec {
                template: saved.spec.template.clone(),
                ..ControllerSpec::default()
            });
            let is_guessed = spec.template != merged(&ControllerSpec::default()).template;
            (spec, is_guessed)
        }
    };
    let new = &manifest.spec.template.spec;
    let old = &saved.spec.template.spec;
    let is_changed = needs_other_nodes(&manifest.spec.template, &saved.spec.template, selected);
    let was_held_up = !rolls(&saved.spec) && saved.status.updated_replicas < wanted(kind, saved);
    let has_revisions = ["Deployment", "StatefulSet", "DaemonSet"].contains(&kind);
    let is_due = (is_changed || was_held_up) && has_revisions;
    manifest.status.replaces_pods = is_due && rolls(&manifest.spec);
    manifest.status.is_rollout_held = is_due && !rolls(&manifest.spec);
    let last = last.as_ref().map(|it| &it.template);
    let is_released = is_new_release(&manifest.spec.template, &saved.spec.template, last);
    manifest.status.restarts_pods = has_revisions && rolls(&manifest.spec) && is_released;
    manifest.status.has_new_defaults = has_new_defaults;
    manifest.status.keeps_requests = keeps_requests(kind, manifest, saved);
    let refusals = saved
        .status
        .conditions
        .iter()
        .filter(|it| !has_new_defaults && is_still_over_quota(&it.message, new, old));
    manifest.status.conditions.extend(refusals.cloned());
    // A Job does not start again, unless Helm deletes it first.
    if kind == "Job" && !manifest.metadata.annotations.contains_key(HOOK) {
        let is_changed = is_released || is_changed && !manifest.status.is_guessed;
        manifest.status.clone_from(&saved.status);
        // Some fields of a suspended one can be changed.
        if is_changed && saved.spec.suspend != Some(true) {
            manifest.spec = saved.spec.clone();
            manifest.status.is_forbidden = true;
        }
    }
}

/// Gives the manifest of a budget what stays of the saved one: a policy that was set by hand, and
/// the condition `SyncFailed`.
pub(super) fn apply_budget(
    Object {
        spec,
        status,
        saved,
        ..
    }: &mut Object<Budget, BudgetStatus>,
) {
    let Some(saved) = saved else { return };
    let last = saved.metadata.annotations.get(LAST_APPLIED);
    if last.is_some_and(|last| !last.contains("unhealthyPodEvictionPolicy")) {
        keep(
            &mut spec.unhealthy_pod_eviction_policy,
            &saved.spec.unhealthy_pod_eviction_policy,
            &String::new(),
        );
    }
    if spec.selector == saved.spec.selector
        && !matches!(spec.min_available, Some(IntOrPercent::Number(_)))
    {
        status.conditions.clone_from(&saved.status.conditions);
    }
}

/// Whether the pods of a new template may need other nodes. `selected` are the labels that rules
/// look at.
fn needs_other_nodes(new: &Pod, old: &Pod, selected: &[String]) -> bool {
    let fields = |Object { spec, .. }: &Pod| {
        let claims = spec
            .volumes
            .iter()
            .flat_map(|volume| &volume.ephemeral)
            .map(|it| {
                let ClaimSpec {
                    storage_class_name,
                    resources,
                    ..
                } = &it.volume_claim_template.spec;
                (storage_class_name.clone(), resources.requests.clone())
            });
        let others = [
            &spec.node_name,
            &spec.priority_class_name,
            &spec.runtime_class_name,
            &spec.os.name,
        ]
        .map(String::clone);
        (spec.requests(), claims.ordered().collect_vec(), others)
    };
    fields(new) != fields(old)
        || selected
            .iter()
            .any(|key| new.metadata.labels.get(key) != old.metadata.labels.get(key))
        || !new.spec.has_rules_of(&old.spec)
        || new.spec.claims().ordered().ne(old.spec.claims().ordered())
        || new.spec.other_scheduler() != old.spec.other_scheduler()
        || new.spec.scheduling_gates != old.spec.scheduling_gates
}

/// Whether a new template has other images, limits, labels or annotations. Those that only the
/// saved one has may have been added in the cluster, so they count only if the `last` manifest had
/// them.
fn is_new_release(new: &Pod, old: &Pod, last: Option<&Pod>) -> bool {
    let differ = |of: fn(&Pod) -> &Labels| {
        let is_removed = |key| !of(new).contains_key(key) && of(old).contains_key(key);
        !has_all(of(old), of(new)) || last.is_some_and(|last| of(last).keys().any(is_removed))
    };
    let containers = |Object { spec, .. }: &Pod| {
        chain(&spec.containers, &spec.init_containers)
            .cloned()
            .ordered_by_key(|it| it.name.clone())
            .collect_vec()
    };
    let is_same = |(new, old): (&Container, &Container)| {
        let limits = &new.resources.limits;
        let before = &old.resources.limits;
        (&new.name, &new.image) == (&old.name, &old.image)
            && limits
                .iter()
                .all(|(resource, amount)| before.get(resource) == Some(amount))
            && (last.is_none() || limits.len() == before.len())
    };
    !containers(new)
        .iter()
        .zip_longest(&containers(old))
        .all(|pair| pair.both().is_some_and(is_same))
        || differ(|pod| &pod.metadata.labels)
        || differ(|pod| &pod.metadata.annotations)
}

/// Whether a quota that has refused the old pods with this message refuses the new ones, too. A
/// manifest may fix any other refusal.
fn is_still_over_quota(message: &str, new: &PodSpec, old: &PodSpec) -> bool {
    let all = |pod: &PodSpec| {
        chain(&pod.containers, &pod.init_containers)
            .map(|it| it.resources.clone())
            .collect_vec()
    };
    let limits = |pod| {
        all(pod).iter().fold(Amounts::new(), |sum, it| {
            combined(sum, &it.limits, i128::saturating_add)
        })
    };
    let needs_less =
        exceeds(&old.requests(), &new.requests()) || exceeds(&limits(old), &limits(new));
    // A quota fails if some container does not name the amounts that it counts.
    let names = |pod| {
        all(pod)
            .into_iter()
            .map(|it| [it.requests, it.limits].map(|amounts| amounts.into_keys().collect_vec()))
    };
    message.contains("exceeded quota") && !needs_less
        || message.contains("failed quota") && names(new).eq(names(old))
}

/// Whether the pods of an earlier controller are up to date, and request what the template of this
/// one does.
pub(super) fn keeps_requests(
    kind: &str,
    controller: &Controller,
    earlier @ Object { spec, status, .. }: &Controller,
) -> bool {
    let new = &controller.spec.template.spec;
    let old = &spec.template.spec;
    let is_rolled_out = status.keeps_requests || status.updated_replicas >= wanted(kind, earlier);
    is_rolled_out
        && new.requests() == old.requests()
        && new.runtime_class_name == old.runtime_class_name
}

/// Whether a controller replaces all pods that are not like its template.
fn rolls(
    ControllerSpec {
        paused,
        update_strategy,
        ..
    }: &ControllerSpec,
) -> bool {
    *paused != Some(true)
        && update_strategy.r#type.as_deref() != Some("OnDelete")
        && update_strategy.rolling_update.partition.unwrap_or(0) == 0
}

/// The manifest that was applied last, if the saved controller has it. It is always JSON.
fn previous(saved: &Controller) -> Option<ControllerSpec> {
    let text = saved.metadata.annotations.get(LAST_APPLIED)?.clone();
    serde_json::from_str::<IgnoredAny>(&text).ok()?;
    let mut objects = Objects::as_written(&[Source {
        file: LAST_APPLIED.into(),
        text,
    }])
    .ok()?;
    Some(objects.controllers.pop()?.1.spec)
}

/// Gives a new manifest what the cluster has, and neither it nor the last one sets.
fn merge(new: &mut ControllerSpec, saved: &ControllerSpec, last: &ControllerSpec) {
    macro_rules! keep {
        ($new:ident, $saved:ident, $last:ident: $($($field:ident).+),+) => {
            $(keep(&mut $new.$($field).+, &$saved.$($field).+, &$last.$($field).+);)+
        };
    }
    keep!(new, saved, last: replicas, parallelism, completions, backoff_limit);
    keep!(new, saved, last: ordinals, paused, suspend);
    if !is_dropped(&new.update_strategy, &last.update_strategy) {
        keep!(new, saved, last: update_strategy.r#type, update_strategy.rolling_update.partition);
    }
    let new = &mut new.template;
    let saved = &saved.template;
    let last = &last.template;
    keep_entries(
        &mut new.metadata.labels,
        &saved.metadata.labels,
        &last.metadata.labels,
    );
    let new = &mut new.spec;
    let saved = &saved.spec;
    let last = &last.spec;
    keep!(new, saved, last: node_name, tolerations, host_network, resources);
    keep!(new, saved, last: priority_class_name, runtime_class_name);
    if !is_dropped(&new.affinity, &last.affinity) {
        let new = &mut new.affinity;
        let saved = &saved.affinity;
        let last = &last.affinity;
        keep!(new, saved, last: node_affinity.required, pod_affinity.required);
        keep!(new, saved, last: pod_anti_affinity.required);
        keep!(new, saved, last: node_affinity.preferred, pod_affinity.preferred);
        keep!(new, saved, last: pod_anti_affinity.preferred);
    }
    keep_entries(
        &mut new.node_selector,
        &saved.node_selector,
        &last.node_selector,
    );
    keep_containers(&mut new.containers, &saved.containers, &last.containers);
    keep_containers(
        &mut new.init_containers,
        &saved.init_containers,
        &last.init_containers,
    );
    keep_items(&mut new.volumes, &saved.volumes, &last.volumes, |volume| {
        &volume.name
    });
    let [saved, last] = [saved, last].map(|spec| &spec.topology_spread_constraints);
    keep_items(
        &mut new.topology_spread_constraints,
        saved,
        last,
        |spread| &spread.topology_key,
    );
}

/// Whether a manifest leaves out a field that the last one had. That removes all that is in it.
fn is_dropped<T: Default + PartialEq>(new: &T, last: &T) -> bool {
    *new == T::default() && *last != T::default()
}

fn keep<T: Clone + Default + PartialEq>(new: &mut T, saved: &T, last: &T) {
    if *new == T::default() && *last == T::default() {
        new.clone_from(saved);
    }
}

fn keep_entries<T: Clone + PartialEq>(
    new: &mut BTreeMap<String, T>,
    saved: &BTreeMap<String, T>,
    last: &BTreeMap<String, T>,
) {
    if !is_dropped(new, last) {
        for (key, value) in saved.iter().filter(|(key, _)| !last.contains_key(*key)) {
            new.entry(key.clone()).or_insert_with(|| value.clone());
        }
    }
}

/// For lists that are merged by a key, and not replaced.
fn keep_items<T: Clone + PartialEq>(
    new: &mut Vec<T>,
    saved: &[T],
    last: &Vec<T>,
    key: fn(&T) -> &String,
) {
    if !is_dropped(new, last) {
        let is_unnamed = |item: &&T| new.iter().chain(last).all(|other| key(other) != key(item));
        new.extend(saved.iter().filter(is_unnamed).cloned().collect_vec());
    }
}

fn keep_containers(new: &mut Vec<Container>, saved: &[Container], last: &[Container]) {
    for (
        position,
        container @ Container {
            name,
            image,
            resources,
            ..
        },
    ) in saved.iter().enumerate()
    {
        match (
            new.iter_mut().find(|own| own.name == *name),
            named(last, name),
        ) {
            (Some(own), last) => {
                keep(&mut own.image, image, &String::new());
                let last = last.map(|it| it.resources.clone()).unwrap_or_default();
                keep_entries(
                    &mut own.resources.requests,
                    &resources.requests,
                    &last.requests,
                );
                keep_entries(&mut own.resources.limits, &resources.limits, &last.limits);
            }
            (None, None) => new.insert(position.min(new.len()), container.clone()),
            (None, Some(_)) => {}
        }
    }
}
