//! What the API server fills in when pods are created, so that manifests become what
//! `kubectl get pods` would print: defaults of a namespace (`LimitRange`), of a class
//! (`PriorityClass`, `RuntimeClass`), and selectors that depend on the labels of the pod itself.
//!
//! Pods that `kubectl` printed have all that already.

use std::collections::{HashMap, HashSet};

use itertools::{Itertools, chain};

use super::api::*;
use super::objects::{Objects, identity};
use super::quantity::Amounts;
use super::warnings::Warnings;
use super::workloads::{Workload, workloads};
use crate::directory::{Caveat, Doubt};

/// The label that tells the revisions of a Deployment apart.
pub(super) const HASH: &str = "pod-template-hash";

/// The same for a StatefulSet.
pub(super) const REVISION: &str = "controller-revision-hash";

const OS: &str = "kubernetes.io/os";

/// The labels that have the name of a pod's Job.
const JOB_NAMES: [&str; 2] = ["job-name", "batch.kubernetes.io/job-name"];

/// Those that tell Jobs apart, also of the same name.
const JOB_IDS: [&str; 2] = ["controller-uid", "batch.kubernetes.io/controller-uid"];

/// Fills in what is missing in all templates, and in pods that nobody has created yet. Templates
/// get the namespace and the place of their controllers.
pub(super) fn admit(objects: &mut Objects, warnings: &mut Warnings) {
    learn_templates(objects);
    follow_resizing(objects);
    renew_pods(objects);
    let mut pods = std::mem::take(&mut objects.pods);
    let mut controllers = std::mem::take(&mut objects.controllers);
    let templates = controllers
        .iter_mut()
        .map(|([kind, namespace, name], controller)| {
            // `kubectl` prints these as pending, although no such claim exists yet.
            for claim in &mut controller.spec.volume_claim_templates {
                claim.status.phase.clear();
            }
            let template = &mut controller.spec.template;
            template.metadata.namespace = Some(namespace.clone());
            template.place = controller.place.clone();
            let revision = || {
                controller
                    .status
                    .update_revision
                    .clone()
                    .unwrap_or(format!("template of {name}"))
            };
            if kind == "Deployment" {
                template
                    .metadata
                    .labels
                    .entry(HASH.to_owned())
                    .or_insert_with(revision);
            }
            if kind == "StatefulSet" && template.spec.label_keys().any(|key| key == REVISION) {
                template
                    .metadata
                    .labels
                    .insert(REVISION.to_owned(), revision());
            }
            if kind == "Job" {
                template
                    .metadata
                    .labels
                    .extend(JOB_NAMES.map(|label| (label.to_owned(), name.clone())));
            }
            for label in chain(JOB_NAMES, JOB_IDS).filter(|_| kind == "Job" || kind == "CronJob") {
                if template.spec.label_keys().any(|key| key == label) {
                    template
                        .metadata
                        .labels
                        .entry(label.to_owned())
                        .or_insert_with(|| format!("{kind} {namespace}/{name}"));
                }
            }
            pin(&mut template.spec);
            template
        });
    let (made, written): (Vec<_>, Vec<_>) = pods
        .values_mut()
        .partition(|pod| !pod.metadata.is_manifest());
    for pod in made {
        merge_spread_keys(pod);
    }
    for pod in chain(written, templates) {
        merge_affinity_keys(pod);
        merge_spread_keys(pod);
        if !pod.spec.is_bound() {
            set_requests(pod, objects);
            let unknown = [
                (set_priority(&mut pod.spec, objects), Doubt::IfPending),
                (set_runtime(&mut pod.spec, objects), Doubt::IfPlaced),
            ];
            for (text, doubt) in unknown {
                let Some(text) = text else { continue };
                let caveat = Caveat {
                    place: pod.place.clone(),
                    text,
                    names_owner: false,
                    doubt: Some(doubt),
                };
                warnings.push(&caveat);
                pod.spec.caveats.push(caveat);
            }
        }
    }
    objects.pods = pods;
    objects.controllers = controllers;
    learn_from_pods(objects);
    select_os(objects);
}

/// Enters what the pods of controllers would request if they were recreated: defaults and overhead
/// may have changed since.
fn renew_pods(objects: &mut Objects) {
    let limited: HashSet<&str> = objects
        .limits
        .values()
        .map(|range| range.metadata.namespace())
        .collect();
    let renew = |pod: &Pod, origin: &PodSpec| {
        let is_limited = limited.contains(pod.metadata.namespace());
        let class = runtime_class(&pod.spec.runtime_class_name, objects);
        let mut again = (is_limited || class.is_some()).then(|| pod.clone())?;
        if is_limited {
            remove_defaults(&mut again, origin, objects);
            set_requests(&mut again, objects);
        }
        again.spec.overhead = class
            .map_or(&pod.spec.overhead, |class| &class.spec.overhead.pod_fixed)
            .clone();
        (again.spec.requests() != pod.spec.requests()).then(|| (pod.number, Box::new(again.spec)))
    };
    if limited.is_empty() && objects.runtimes.is_empty() {
        return;
    }
    let mut renewed = HashMap::new();
    for workload in workloads(objects)
        .values()
        .filter(|workload| workload.controller.is_some())
    {
        renewed.extend(
            workload
                .pods
                .iter()
                .filter_map(|pod| renew(pod, &workload.origin().spec)),
        );
    }
    for pod in objects.pods.values_mut() {
        pod.spec.renewed = renewed.remove(&pod.number);
    }
}

/// Removes the amounts that a LimitRange gave to a pod of the template `origin`. An annotation
/// names them: `LimitRanger plugin set: cpu, memory request for container web; cpu limit for
/// container web`.
fn remove_defaults(Object { metadata, spec, .. }: &mut Pod, origin: &PodSpec, objects: &Objects) {
    let Some(annotation) = metadata.annotations.get("kubernetes.io/limit-ranger") else {
        return;
    };
    let ranges = objects.limit_ranges(metadata.namespace());
    let limits = ranges
        .flat_map(|range| chain([range], range.saved.as_deref()))
        .flat_map(|it| &it.spec.limits);
    let defaults =
        limits.flat_map(|limit| chain(limit.default.keys(), limit.default_request.keys()));
    for Container {
        name, resources, ..
    } in chain(&mut spec.containers, &mut spec.init_containers)
    {
        let written = named(&origin.containers, name).or(named(&origin.init_containers, name));
        let parts = annotation
            .split("; ")
            .filter(|part| written.is_some() || part.ends_with(&format!(" {name}")));
        // The annotation only names the defaults that were set last. Others count, too, unless the
        // template sets them.
        let others = defaults
            .clone()
            .map(String::as_str)
            .filter(|_| written.is_some());
        let written = written.map(|it| it.resources.clone()).unwrap_or_default();
        for (amounts, written, what) in [
            (&mut resources.requests, written.requests, " request for "),
            (&mut resources.limits, written.limits, " limit for "),
        ] {
            let listed = parts
                .clone()
                .filter_map(|part| part.split_once(what))
                .flat_map(|it| it.0.split([' ', ',']));
            for resource in listed
                .chain(others.clone())
                .filter(|resource| !written.contains_key(*resource))
            {
                amounts.remove(resource);
            }
        }
    }
}

/// The scheduler does not look at `os`, but a node with another one rejects the pod.
fn select_os(
    Objects {
        nodes,
        pods,
        controllers,
        ..
    }: &mut Objects,
) {
    let systems = nodes
        .values()
        .filter_map(|node| Some((node.metadata.labels.get(OS)?, &node.spec.taints)));
    let systems = systems.dedup().collect_vec();
    let templates = controllers
        .values_mut()
        .map(|controller| &mut controller.spec.template);
    for Object { spec, .. } in chain(pods.values_mut(), templates) {
        // Where taints keep the pod away already, a selector would only change which nodes a spread
        // constraint counts.
        if !spec.os.name.is_empty()
            && systems
                .iter()
                .any(|(os, taints)| **os != spec.os.name && spec.tolerates_all(taints))
        {
            spec.node_selector
                .insert(OS.to_owned(), spec.os.name.clone());
        }
    }
}

/// Turns the `nodeName` of a template into rules: its pods run there or nowhere, and no taint keeps
/// them from being scheduled.
fn pin(spec: &mut PodSpec) {
    if spec.is_bound() {
        let name = Requirement::new("metadata.name", "In", [std::mem::take(&mut spec.node_name)]);
        let node_selector_terms = vec![NodeSelectorTerm {
            match_fields: vec![name],
            ..NodeSelectorTerm::default()
        }];
        spec.affinity.node_affinity.required = Some(NodeSelector {
            node_selector_terms,
        });
        let operator = "Exists".to_owned();
        let effect = "NoSchedule".to_owned();
        spec.tolerations.push(Toleration {
            operator,
            effect,
            ..Toleration::default()
        });
    }
}

/// Enters what only the pods of a controller tell about its template.
fn learn_templates(objects: &mut Objects) {
    let known = workloads(objects).into_iter().map(|(id, workload)| {
        (
            priority_of_pods(&id[0], &workload, objects),
            hash_of_pods(&id[0], &workload),
            id,
        )
    });
    for (priority, hash, id) in known.collect_vec() {
        let Some(Object { spec, status, .. }) = objects.controllers.get_mut(&id) else {
            continue;
        };
        if let Some((priority, policy)) = priority {
            spec.template.spec.priority = Some(priority);
            spec.template.spec.preemption_policy = policy;
        }
        if hash.is_some() {
            status.update_revision = hash;
        }
    }
}

/// If the class of a template is not in the files, its pods tell the priority and the policy for
/// preemption.
fn priority_of_pods(kind: &str, workload: &Workload, objects: &Objects) -> Option<(i64, String)> {
    let class = &workload.controller?.spec.template.spec.priority_class_name;
    // Pods name the default class, although their template does not.
    let is_default = class.is_empty() && !workload.has_outdated_pods(kind);
    let pod = workload
        .pods
        .iter()
        .find(|pod| is_default || pod.spec.priority_class_name == *class)?;
    let priority = pod
        .spec
        .priority
        .filter(|_| priority_class(class, objects).is_none())?;
    Some((priority, pod.spec.preemption_policy.clone()))
}

/// A Deployment does not tell the hash of its template, but its pods do if all are up to date.
fn hash_of_pods(kind: &str, workload: &Workload) -> Option<String> {
    workload
        .controller
        .filter(|_| kind == "Deployment" && !workload.has_outdated_pods(kind))?;
    workload.pods.first()?.metadata.labels.get(HASH).cloned()
}

/// While a pod is resized, the scheduler counts the larger of what it has and what it asks for;
/// only what it has if its node has refused. (`determineEffectiveRequests` of
/// k8s.io/component-helpers.) What it has too much is taken off its node, since it would not move
/// with the pod.
fn follow_resizing(Objects { pods, nodes, .. }: &mut Objects) {
    for Object { spec, status, .. } in pods.values_mut() {
        let has = |container: &Container| {
            let mut all = chain(&status.container_statuses, &status.init_container_statuses);
            let has = &all
                .find(|actual| actual.name == container.name)?
                .resources
                .requests;
            (!has.is_empty() && *has != container.resources.requests).then_some(has)
        };
        if chain(&spec.containers, &spec.init_containers).all(|container| has(container).is_none())
        {
            continue;
        }
        let mut actual = spec.clone();
        for container in chain(&mut actual.containers, &mut actual.init_containers) {
            let has = has(container).cloned();
            container
                .resources
                .requests
                .extend(has.into_iter().flatten());
        }
        if status
            .conditions
            .iter()
            .any(|it| it.r#type == "PodResizePending" && it.reason == "Infeasible")
        {
            *spec = actual;
        } else if let Some(node) = nodes.get_mut(&identity("Node", "default", &spec.node_name)) {
            let has = actual.requests();
            let wants = spec.requests();
            for (resource, free) in &mut node.status.allocatable {
                let [has, wants] = [&has, &wants]
                    .map(|amounts| amounts.get(resource).map_or(0, |amount| amount.0));
                free.0 = (free.0 - (has - wants).max(0)).max(0);
            }
        }
    }
}

/// Plugins and webhooks of a cluster add tolerations and selectors to pods. What all pods of a
/// controller have there, its next ones get, too.
fn learn_from_pods(objects: &mut Objects) {
    let shared = workloads(objects).into_iter().filter_map(|(id, workload)| {
        // Pods of an earlier revision say nothing about the next ones.
        workload.controller.filter(|_| {
            !workload.has_outdated_pods(&id[0]) || workload.was_rolled_out() == Some(true)
        })?;
        let origin = &workload.origin().spec;
        // A RuntimeClass adds some, too.
        let (first, others) = workload
            .pods
            .split_first()
            .filter(|_| origin.runtime_class_name == workload.model().spec.runtime_class_name)?;
        let mut tolerations = first.spec.tolerations.clone();
        let mut selector = first.spec.node_selector.clone();
        for Object { spec, .. } in others {
            tolerations.retain(|toleration| spec.tolerations.contains(toleration));
            selector.retain(|key, value| spec.node_selector.get(key) == Some(value));
        }
        tolerations.retain(|toleration| !origin.tolerations.contains(toleration));
        selector.retain(|key, _| !origin.node_selector.contains_key(key));
        if let Some(class) =
            runtime_class(&origin.runtime_class_name, objects).and_then(|it| it.saved.as_ref())
        {
            tolerations
                .retain(|toleration| !class.spec.scheduling.tolerations.contains(toleration));
            selector.retain(|key, _| !class.spec.scheduling.node_selector.contains_key(key));
        }
        Some((id, tolerations, selector))
    });
    for (id, tolerations, mut selector) in shared.collect_vec() {
        let spec = &mut objects.controllers[&id].spec.template.spec;
        spec.tolerations.extend(tolerations);
        selector.append(&mut spec.node_selector);
        spec.node_selector = selector;
    }
}

/// Where only a limit is set, it is the request. Otherwise the default of the namespace is. A pod
/// beyond the bounds of its namespace is rejected.
fn set_requests(Object { metadata, spec, .. }: &mut Pod, objects: &Objects) {
    // Of several amounts of a resource, the last one counts.
    let overlaid = |layers: &[&Amounts]| layers.iter().copied().flat_map(Amounts::clone).collect();
    let ranges = objects.limit_ranges(metadata.namespace());
    let of = |kind| {
        ranges
            .clone()
            .flat_map(|range| &range.spec.limits)
            .filter(move |limit| limit.r#type == kind)
    };
    // The API server does this before containers get any defaults.
    spec.resources.requests = spec.requests_as_a_whole();
    let of_containers = |spec: &PodSpec| {
        PodSpec {
            overhead: Amounts::new(),
            resources: Resources::default(),
            ..spec.clone()
        }
        .requests()
    };
    // A pod with limits of its own requests what its containers did until now, unless it says more.
    let mut derived = if spec.resources.limits.is_empty() {
        Amounts::new()
    } else {
        of_containers(spec)
    };
    derived.retain(|resource, _| ["cpu", "memory"].contains(&resource.as_str()));
    let most = overlaid(&[&derived, &spec.resources.requests]);
    let mut broken = Vec::new();
    for limit in of("Container") {
        let defaults = overlaid(&[
            &limit.min,
            &limit.max,
            &limit.default,
            &limit.default_request,
        ]);
        for own in
            chain(&mut spec.containers, &mut spec.init_containers).map(|each| &mut each.resources)
        {
            own.requests = overlaid(&[&defaults, &own.limits, &own.requests]);
            own.limits = overlaid(&[&limit.max, &limit.default, &own.limits]);
            broken.extend(above(&own.requests, &own.limits).or_else(|| out_of_bounds(own, limit)));
        }
        let mut limits = spec.containers.iter().map(|each| &each.resources.limits);
        broken.extend(limits.find_map(|own| above(own, &spec.resources.limits)));
        broken.extend(above(&of_containers(spec), &most));
    }
    for limit in of("Pod") {
        let mut whole = PodSpec {
            overhead: Amounts::new(),
            ..spec.clone()
        };
        let requests = whole.requests();
        let containers = chain(&mut whole.containers, &mut whole.init_containers)
            .map(|each| &mut each.resources);
        for own in containers.chain([&mut whole.resources]) {
            own.requests.clear();
        }
        // Without requests, limits count in their place.
        let limits = overlaid(&[&whole.requests(), &spec.resources.limits]);
        broken.extend(out_of_bounds(&Resources { requests, limits }, limit));
    }
    let why = |resource| {
        format!("is not created: the LimitRange of its namespace rejects its {resource}")
    };
    spec.rejected = spec.rejected.take().or(broken.first().map(why));
}

/// A resource of which the first amounts have more than the second ones, if these name it.
fn above(low: &Amounts, high: &Amounts) -> Option<String> {
    let found = low
        .iter()
        .find(|(resource, amount)| high.get(*resource).is_some_and(|most| *amount > most));
    found.map(|(resource, _)| resource.clone())
}

/// A resource for which a container or a pod breaks a bound. A maximum needs a limit, and a minimum
/// needs a request.
fn out_of_bounds(
    Resources { requests, limits }: &Resources,
    LimitRangeItem { min, max, .. }: &LimitRangeItem,
) -> Option<String> {
    let missing =
        |bound: &Amounts, own: &Amounts| bound.keys().find(|it| !own.contains_key(*it)).cloned();
    let broken = [
        above(limits, max),
        above(requests, max),
        above(min, requests),
        above(min, limits),
        missing(max, limits),
        missing(min, requests),
    ];
    broken.into_iter().flatten().next()
}

/// The class with this name; without a name, the default one.
fn priority_class<'o>(name: &str, objects: &'o Objects) -> Option<&'o Plain<PriorityClass>> {
    objects
        .priorities
        .values()
        .find(|class| class.metadata.name == name || (name.is_empty() && class.spec.global_default))
}

/// Sets a missing priority by its class. Returns a warning if the class is unknown.
fn set_priority(spec: &mut PodSpec, objects: &Objects) -> Option<String> {
    let name = spec.priority_class_name.as_str();
    match (priority_class(name, objects), name) {
        (None, _)
            if !name.is_empty()
                && !name.starts_with("system-")
                && Objects::are_all_listed(&objects.priorities) =>
        {
            spec.rejected
                .get_or_insert(format!("is not created: there is no PriorityClass {name}"));
        }
        _ if spec.priority.is_some() => {}
        (Some(class), _) => {
            spec.priority = Some(class.spec.value);
            if spec.preemption_policy.is_empty() {
                spec.preemption_policy
                    .clone_from(&class.spec.preemption_policy);
            }
        }
        // Each cluster has these two classes.
        (None, "system-node-critical") => spec.priority = Some(2_000_001_000),
        (None, "system-cluster-critical") => spec.priority = Some(2_000_000_000),
        (None, "") => {}
        (None, _) => {
            let consequence = "its pods have the priority 0 and preempt none";
            return Some(format!(
                "the PriorityClass {name} is not in these files: {consequence}"
            ));
        }
    }
    None
}

fn runtime_class<'o>(name: &str, objects: &'o Objects) -> Option<&'o Plain<RuntimeClass>> {
    objects
        .runtimes
        .values()
        .find(|class| class.metadata.name == name)
}

/// Adds what its RuntimeClass says. Returns a warning if the class is unknown.
fn set_runtime(spec: &mut PodSpec, objects: &Objects) -> Option<String> {
    let name = Some(&spec.runtime_class_name).filter(|name| !name.is_empty())?;
    let Some(class) = runtime_class(name, objects) else {
        if Objects::are_all_listed(&objects.runtimes) {
            spec.rejected
                .get_or_insert(format!("is not created: there is no RuntimeClass {name}"));
            return None;
        }
        let consequence = "what it adds to requests, and the nodes that it needs, count only if \
                           running pods show them";
        return Some(format!(
            "the RuntimeClass {name} is not in these files: {consequence}"
        ));
    };
    spec.overhead = class.spec.overhead.pod_fixed.clone();
    spec.node_selector
        .extend(class.spec.scheduling.node_selector.clone());
    spec.tolerations
        .extend(class.spec.scheduling.tolerations.clone());
    None
}

/// `matchLabelKeys` and `mismatchLabelKeys` become part of the selectors.
fn merge_affinity_keys(Object { metadata, spec, .. }: &mut Pod) {
    for Terms {
        required,
        preferred,
    } in [
        &mut spec.affinity.pod_affinity,
        &mut spec.affinity.pod_anti_affinity,
    ] {
        for term in chain(
            required,
            preferred.iter_mut().map(|term| &mut term.pod_affinity_term),
        ) {
            merge(
                &mut term.label_selector,
                &term.match_label_keys,
                "In",
                &metadata.labels,
            );
            merge(
                &mut term.label_selector,
                &term.mismatch_label_keys,
                "NotIn",
                &metadata.labels,
            );
        }
    }
}

/// The same for topology spread constraints. Before version 1.34, the cluster leaves this to the
/// scheduler, so pods that exist need it too.
fn merge_spread_keys(Object { metadata, spec, .. }: &mut Pod) {
    for spread in &mut spec.topology_spread_constraints {
        merge(
            &mut spread.label_selector,
            &spread.match_label_keys,
            "In",
            &metadata.labels,
        );
    }
}

fn merge(selector: &mut Option<Selector>, keys: &[String], operator: &str, labels: &Labels) {
    let Some(selector) = selector else { return };
    let expression = |key: &String| Some(Requirement::new(key, operator, [labels.get(key)?]));
    selector
        .match_expressions
        .extend(keys.iter().filter_map(expression));
}
