//! What runs: each controller, and each pod without one, becomes a kind of job.

mod differences;
mod node_bound;
mod restart;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use huddle_problem::model::order::OrderSlice;
use huddle_problem::wording::counted;
use indexmap::IndexMap;
use itertools::Itertools;

use super::Interest;
use super::api::{Claim, Object, PORT, Pod, PodSpec, StatusCondition, Taint};
use super::budgets;
use super::cluster::{Cluster, NOT_READY, UNREACHABLE};
use super::objects::{Identity, Objects, identity};
use super::quantity::{Amounts, Quantity, combined};
use super::quotas::{self, Quotas};
use super::volumes::{Claimant, DISK, VolumeConstraints, Volumes};
use super::warnings::{Warning, Warnings};
use super::workloads::{
    self, Workload, is_ordered, misplaced, without_effect, without_hash, workloads,
};
use crate::directory::{NO_CONTROLLER, Owner, awaits, ordinal};
use differences::{
    about_template, differences, displaced, unsimulated_control, unsimulated_devices,
    unsimulated_needs,
};
use node_bound::{add_missing, is_node_bound, keep_running};
use restart::restart;

/// All pods.
#[derive(Default)]
pub(super) struct Pods<'o> {
    pub kinds: Vec<Kind<'o>>,
    /// Pods that never leave their nodes (those of a DaemonSet, and static pods): one of each sort,
    /// and the nodes with such pods.
    pub node_bound: Vec<(&'o Pod, Vec<usize>)>,
    /// See [`Directory::daemons`](crate::directory::Directory).
    pub daemons: BTreeMap<String, BTreeSet<usize>>,
}

/// Pods that are alike.
pub(super) struct Kind<'o> {
    pub name: String,
    /// What they belong to, with their namespace, labels and names.
    pub owner: Owner,
    pub spec: &'o PodSpec,
    pub requests: Amounts,
    /// What the scheduler counts in scores.
    pub scored: Amounts,
    pub replicas: usize,
    /// The positions of the nodes on which copies run.
    pub running: Vec<usize>,
    /// Kinds with the same number are pods of one controller.
    pub workload: usize,
    /// How many pods that controller asks for; 0 for a single pod.
    pub scale: usize,
    pub reach: VolumeConstraints,
    /// Whether they will be replaced by those of a manifest.
    pub is_manifest: bool,
    /// So many copies should keep running when others preempt them.
    pub available: usize,
    /// Where it is described.
    pub place: &'o str,
}

/// A pod that runs, waits, or has not been created yet.
struct Replica<'o> {
    /// The pod, or the template if it has not been created.
    pod: &'o Pod,
    state: State,
    requests: Amounts,
    node: Option<usize>,
    reach: VolumeConstraints,
    /// Whether it is ready when it has a node here.
    is_ready: bool,
    /// During a rollout, the positions of the budgets that select it. They go by its own labels,
    /// not by those of the template.
    budgets: Vec<usize>,
    /// Whether more pods would be like this one.
    is_model: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Exists,
    Wanted,
    /// It would be created if one more were wanted.
    Next,
}

/// Makes the kinds. What pods request that belong to their node is taken off what the node has.
pub(super) fn gather<'o>(
    objects: &'o Objects,
    interest: Interest,
    cluster: &mut Cluster,
    warnings: &mut Warnings,
) -> Pods<'o> {
    let mut workloads = workloads(objects);
    let selected = selected_labels(objects, interest);
    let scaled = autoscalers(objects);
    // Questions about lost nodes compare with what runs now, so there the old pods stay.
    for it in workloads.values_mut() {
        it.is_replaced = it.is_changed() && interest != Interest::Moves;
    }
    for (owner, workload) in &mut workloads {
        apply_scale(
            owner,
            workload,
            scaled.get(owner),
            objects,
            cluster,
            warnings,
        );
    }
    if interest != Interest::Moves {
        restart(&mut workloads, objects, cluster, warnings);
    }
    if let Some(warning) = misplaced(objects).or_else(|| without_effect(objects)) {
        warnings.prepend(warning);
    }
    warnings.extend(displaced(objects, cluster));
    let is_single = |([kind, ..], workload): &(&Identity, &Workload)| {
        kind == "Pod" && workload.model().spec.is_bound()
    };
    if let Some(([.., name], workload)) = workloads.iter().find(is_single) {
        warnings.push(Warning::OfScenario(format!(
            "{}: pods without a controller, such as {name}, start again here if their node is \
             lost; in a cluster they do not",
            workload.model().place
        )));
    }
    let mut all_pods = Pods::default();
    let mut unplaced = place_node_bound(&workloads, objects, cluster, &mut all_pods, warnings);
    let [running, replaced] = [false, true].map(|is_replaced| {
        let pods = workloads
            .values()
            .filter(|it| it.is_replaced == is_replaced)
            .flat_map(|it| &it.pods);
        let moved = workloads
            .values()
            .filter(|_| is_replaced)
            .flat_map(|it| &it.moved);
        pods.chain(moved)
            .copied()
            .filter(|pod| cluster.runs(pod).is_some())
            .collect_vec()
    });
    let mut volumes = Volumes::new(&running, &replaced, objects);
    let staying = workloads
        .values()
        .filter(|it| !it.is_replaced)
        .flat_map(|it| &it.pods);
    let staying: BTreeSet<usize> = staying.map(|pod| pod.number).collect();
    let mut quotas = Quotas::new(objects, |pod| !staying.contains(&pod.number));
    // The kinds of which more copies are asked for, with what each copy is charged.
    let mut growing = Vec::new();
    let Pods {
        kinds, node_bound, ..
    } = &mut all_pods;
    for (number, (owner, mut workload)) in workloads.into_iter().enumerate() {
        let owner @ [kind, _, name] = &owner;
        if is_node_bound(kind) {
            if !matches!(interest, Interest::Waiting(_)) {
                continue;
            }
            let unplaced = unplaced.remove(owner).unwrap_or_default();
            kinds.extend(kinds_of(
                &workload,
                owner,
                (number, 0),
                unplaced,
                &selected,
                cluster,
            ));
            // Those that wait are like any other pods. Their affinity names their node.
            workload
                .pods
                .retain(|pod| !pod.spec.is_bound() && !workload.is_replaced);
            workload.controller = None;
            workload.wanted = 0;
            if workload.pods.is_empty() {
                continue;
            }
        }
        count_uncounted_failures(owner, &mut workload, objects, cluster);
        let wanted = workload.wanted;
        // Without `replicas`, something else may have scaled it.
        let is_given = workload
            .controller
            .is_some_and(|it| it.spec.replicas.is_some());
        let scale = if is_given || kind == "Pod" {
            wanted
        } else {
            wanted.max(workload.pods.len())
        };
        if !is_node_bound(kind) {
            warnings.extend(
                about_template(&workload, name)
                    .map(|it| format!("{}: {it}", workload.model().place)),
            );
        }
        // While a rollout is paused, the ReplicaSet of each pod makes another like it, whatever the
        // template says.
        if workload.has_outdated_pods(kind) && wanted <= workload.pods.len() {
            workload
                .controller
                .take_if(|it| it.spec.paused == Some(true));
        }
        let with_next = interest
            == Interest::More(without_hash(name, workload.model()).unwrap_or(name))
            || workload
                .pods
                .iter()
                .any(|pod| interest == Interest::More(&pod.metadata.name));
        let mut replicas = replicas(
            (owner, &workload),
            with_next,
            objects,
            cluster,
            &mut volumes,
            &mut quotas,
        );
        // Other questions are about what happens once such a node is gone, unless the cluster has
        // tried to replace the pod.
        let is_held = |Replica { pod, state, .. }: &&mut Replica| match interest {
            _ if *state != State::Exists => false,
            Interest::Waiting(_) => {
                (kind == "StatefulSet"
                    || workload.waits_for_old_pods(kind)
                    || is_never_evicted(pod, objects))
                    && is_on_unready_node(pod, objects, cluster)
            }
            _ => kind == "StatefulSet" && is_stuck(pod, objects, cluster),
        };
        for it in replicas.iter_mut().filter(is_held) {
            it.reach.held = Some(awaits(&it.pod.spec.node_name));
        }
        if kind == "Pod" && interest == Interest::Moves {
            for it in replicas.iter_mut().filter(|it| it.pod.spec.is_bound()) {
                it.reach.held = Some(NO_CONTROLLER.to_owned());
            }
        }
        // Without a template, more pods are like the one that is named.
        let is_named = |it: &Replica| {
            workload.controller.is_none() && interest == Interest::More(&it.pod.metadata.name)
        };
        for it in &mut replicas {
            it.is_model |= is_named(it);
        }
        let mut made = kinds_of(
            &workload,
            owner,
            (number, scale),
            replicas,
            &selected,
            cluster,
        );
        let (general, mut caveats) =
            differences(&workload, owner, with_next, &made, &selected, cluster);
        if !is_node_bound(kind) {
            caveats.extend(unsimulated_needs(&workload, name));
        }
        caveats.extend(unsimulated_devices(&workload, name, objects));
        warnings.extend(caveats.iter().map(Warning::from).dedup().chain(general));
        caveats.extend(unsimulated_control(
            &workload, owner, interest, objects, &quotas,
        ));
        for (position, it) in (kinds.len()..).zip(&mut made) {
            it.owner.caveats.extend(caveats.iter().cloned());
            if with_next {
                let usage = quota_usage(&workload, kind, it.spec, &it.requests, |_| true);
                growing.push((position, workload.model(), usage));
            }
        }
        kinds.extend(made);
    }
    for (position, model, usage) in growing {
        kinds[position].owner.quota = quotas.headroom(model, &usage);
    }
    volumes.finish(cluster, warnings);
    // Ports that only pods on each node need are taken, and nobody else asks for them.
    let is_asked = |resource: &str| {
        kinds
            .iter()
            .any(|kind| kind.requests.contains_key(resource))
    };
    cluster
        .resources
        .retain(|resource, _| !resource.starts_with(PORT) || is_asked(resource));
    budgets::keep(objects, kinds, node_bound, warnings);
    warnings.extend(fit_nodes_to_their_pods(kinds, cluster));
    disambiguate_names(kinds);
    all_pods
}

/// Enters the pods that never leave their nodes. Returns those that are yet to be created and
/// cannot start, for each workload of such pods.
fn place_node_bound<'o>(
    workloads: &IndexMap<Identity, Workload<'o>>,
    objects: &Objects,
    cluster: &mut Cluster,
    Pods {
        node_bound,
        daemons,
        ..
    }: &mut Pods<'o>,
    warnings: &mut Warnings,
) -> HashMap<Identity, Vec<Replica<'o>>> {
    let (on_each_node, movable): (Vec<_>, Vec<_>) = workloads
        .iter()
        .partition(|([kind, ..], _)| is_node_bound(kind));
    let movable = movable
        .iter()
        .filter(|(_, it)| !it.is_replaced)
        .flat_map(|(_, it)| &it.pods);
    let mut others = movable
        .filter_map(|pod| Some((cluster.node_of(&pod.spec)?, *pod)))
        .into_group_map();
    let bound = objects.pods.values().filter(|pod| !pod.has_ended());
    for node in bound.filter_map(|pod| cluster.node_of(&pod.spec)) {
        others.entry(node).or_default();
    }
    // Those that run keep their requests. Where it is short, those of a higher priority get the
    // rest.
    let mut all = on_each_node
        .into_iter()
        .map(|(owner, it)| (owner, it, keep_running(it, cluster)))
        .collect_vec();
    all.order_by_key(|(_, workload, _)| Reverse(workload.model().spec.priority.unwrap_or(0)));
    let mut waiting = HashMap::new();
    for (owner @ [kind, namespace, name], workload, mut placed) in all {
        let (open, unplaced) = add_missing((owner, workload), &others, objects, cluster, warnings);
        placed.extend(open.into_iter().map(|node| (workload.model(), node)));
        if kind == "DaemonSet" && !placed.is_empty() {
            daemons.insert(
                format!("daemonset/{name} -n {namespace}"),
                placed.iter().map(|it| it.1).collect(),
            );
        }
        let traits = |pod: &'o Pod| (pod.metadata.namespace(), &pod.metadata.labels);
        let runs = placed.chunk_by(|one, other| traits(one.0) == traits(other.0));
        node_bound.extend(runs.map(|run| (run[0].0, run.iter().map(|(_, node)| *node).collect())));
        waiting.insert(owner.clone(), unplaced);
    }
    waiting
}

/// Enters how many pods a workload wants, within the `limits` of its autoscaler. If that is fewer
/// than before, it deletes the others.
fn apply_scale(
    [kind, _, name]: &Identity,
    workload: &mut Workload,
    limits: Option<&(usize, usize, bool)>,
    objects: &Objects,
    cluster: &Cluster,
    warnings: &mut Warnings,
) {
    let own = workload.asks_for(kind);
    let place = &workload.model().place;
    // An autoscaler leaves alone what was scaled to 0. One that cannot scale may only lack the
    // target that a manifest brings.
    let limits = limits.filter(|(.., is_able)| own > 0 && (*is_able || workload.is_manifest()));
    // After a manifest, it goes back to as many pods as there are now.
    let needed = if workload.saved.is_some() {
        own.max(workload.pods.len())
    } else {
        own
    };
    workload.wanted = limits.map_or(own, |(least, most, _)| needed.clamp(*least, *most));
    if workload.wanted != own && !workload.is_manifest() {
        let wanted = workload.wanted;
        warnings.push(format!(
            "{place}: {name} has `replicas: {own}`, but gets {wanted} here, as its \
             HorizontalPodAutoscaler says"
        ));
    }
    let before = workload
        .saved
        .filter(|_| kind != "CronJob")
        .map_or(own, |saved| workloads::wanted(kind, saved));
    if workload.wanted < before && !workload.is_replaced {
        let surplus = workload.surplus(kind, before, |pod| {
            is_on_unready_node(pod, objects, cluster)
        });
        warnings.extend(surplus.first().map(|first| {
            let pods = counted(surplus.len() as u64, "pod");
            let first = &first.metadata.name;
            format!("{place}: {name} is scaled down; here, it deletes {pods}, such as {first}")
        }));
        let surplus = BTreeSet::from_iter(surplus.iter().map(|pod| pod.number));
        workload.pods.retain(|pod| !surplus.contains(&pod.number));
    }
}

/// Gives a workload back the stuck pods that it cannot replace, and enters how many pods it has
/// lost but not yet counted.
fn count_uncounted_failures<'o>(
    [kind, namespace, name]: &Identity,
    workload: &mut Workload<'o>,
    objects: &'o Objects,
    cluster: &Cluster,
) {
    let waits_for_old_pods = workload.waits_for_old_pods(kind);
    // A StatefulSet cannot create a pod while another one has its name.
    let numbers = if kind == "StatefulSet" {
        workload.ordinals()
    } else {
        0..0
    };
    let duplicates = numbers.filter_map(|it| {
        objects
            .pods
            .get(&identity("Pod", namespace, &format!("{name}-{it}")))
    });
    workload
        .pods
        .extend(duplicates.filter(|pod| !pod.has_ended() && is_stuck(pod, objects, cluster)));
    // A Job that waits for its old pods counts them only when they have ended.
    let awaited = workload.terminating().filter(|_| waits_for_old_pods);
    let (stuck, ending): (Vec<_>, Vec<_>) =
        awaited.partition(|pod| is_stuck(pod, objects, cluster));
    workload.pods.extend(stuck);
    workload.stranded = workload
        .pods
        .iter()
        .filter(|pod| is_stranded(pod, cluster))
        .count()
        + ending.len();
}

/// For the target of each autoscaler: the fewest and the most pods, and whether it is able to
/// scale.
fn autoscalers(objects: &Objects) -> HashMap<Identity, (usize, usize, bool)> {
    let cannot_scale =
        |state: &StatusCondition| state.r#type == "AbleToScale" && state.status == "False";
    let autoscalers = objects.autoscalers.values().map(
        |Object {
             metadata,
             spec,
             status,
             ..
         }| {
            let target = &spec.scale_target_ref;
            let least = spec.min_replicas.map_or(1, usize::from);
            let most = spec.max_replicas.unwrap_or(usize::MAX).max(least);
            let is_able = !status.conditions.iter().any(cannot_scale);
            (
                identity(&target.kind, metadata.namespace(), &target.name),
                (least, most, is_able),
            )
        },
    );
    autoscalers.collect()
}

/// The labels of pods that budgets, rules and the question look at, with the values that they name.
fn selected_labels<'o>(
    objects: &'o Objects,
    interest: Interest,
) -> BTreeMap<&'o String, BTreeSet<&'o String>> {
    let mut selected = objects.selected_labels();
    if let Interest::Waiting(selector) = interest {
        let words = selector.split([',', '=', '!', ' ', '(', ')']).collect_vec();
        let is_named = |key: &str| {
            words
                .iter()
                .any(|word| key == *word || key.rsplit('/').next() == Some(word))
        };
        for (key, value) in objects
            .pods
            .values()
            .flat_map(|pod| &pod.metadata.labels)
            .filter(|(key, _)| is_named(key))
        {
            selected
                .entry(key)
                .or_default()
                .extend(words.contains(&value.as_str()).then_some(value));
        }
    }
    selected
}

/// The requests of a pod and the pod itself, of which a node takes a limited number.
fn demand(pod: &Pod) -> Amounts {
    let mut requests = pod.spec.requests();
    requests.insert("pods".to_owned(), Quantity::ONE);
    requests
}

/// All pods: those that there are, and as many more as are wanted. These request what
/// [`next_requests`] says, if that is more than the template does.
fn replicas<'o>(
    ([kind, _, name], workload): (&Identity, &Workload<'o>),
    with_next: bool,
    objects: &Objects,
    cluster: &Cluster,
    volumes: &mut Volumes,
    quotas: &mut Quotas,
) -> Vec<Replica<'o>> {
    let pods = &workload.pods;
    let wanted = workload.wanted;
    let model = workload.model();
    let claims = workload.controller.map_or(&[][..], |controller| {
        &controller.spec.volume_claim_templates
    });
    let bound = workload.all_pods().filter(|pod| pod.spec.is_bound());
    let some_run = bound.clone().next().is_some();
    let no_replacement = workload.no_replacement(kind);
    let serving: BTreeSet<_> = bound.filter_map(|pod| pod.spec.other_scheduler()).collect();
    let mut replica = |pod: &'o Pod, name: &str, state| {
        let node = cluster.runs(pod);
        let claimant = Claimant {
            pod,
            name,
            place: &model.place,
            runs: node.is_some(),
            lacks_node: state == State::Exists && node.is_none(),
            some_run,
            is_planned: state == State::Next,
        };
        let mut reach = volumes.reach(&claimant, claims, objects, cluster);
        let rejected = match state {
            State::Exists if is_stranded(pod, cluster) => no_replacement(pod, 0),
            State::Exists if pod.spec.is_bound() => no_replacement(pod, 1),
            State::Exists => pod.spec.rejected.clone(),
            State::Wanted | State::Next => {
                pod.spec.rejected.clone().or_else(|| workload.no_more(kind))
            }
        };
        // Another scheduler that has placed some of these pods will place more, but it has its
        // reasons for those that wait.
        let waits = state == State::Exists && !pod.spec.is_bound();
        // A StatefulSet recreates each pod from its template.
        let next = if kind == "StatefulSet" && workload.controller.is_some() && !waits {
            model
        } else {
            pod
        };
        let scheduler = next
            .spec
            .other_scheduler()
            .filter(|name| waits || !serving.contains(name));
        let unscheduled = held(&pod.spec, scheduler);
        reach.is_rejected = unscheduled.is_none() && rejected.is_some();
        reach.held = unscheduled.or(rejected).or(reach.held);
        let mut requests = demand(pod);
        for disk in &reach.takes {
            requests.entry(disk.clone()).or_default().0 += Quantity::ONE.0;
        }
        // Other controllers replace a pod whose node is not ready.
        let stays = node.is_some()
            || (kind == "StatefulSet" && pod.spec.is_bound())
            || is_never_evicted(pod, objects);
        let is_ready = !stays || pod.is_ready();
        let budgets = if workload.has_outdated_pods(kind) && !workload.is_manifest() {
            objects
                .budgets
                .values()
                .positions(|budget| budgets::selects(budget, pod))
                .collect()
        } else {
            Vec::new()
        };
        Replica {
            pod,
            state,
            requests,
            node,
            reach,
            is_ready,
            budgets,
            is_model: state == State::Next,
        }
    };
    let is_in_order = workload
        .controller
        .is_some_and(|controller| is_ordered(kind, controller));
    let is_awaited = |pod: &Pod| is_in_order || workload.wants(pod);
    // A StatefulSet cannot replace a pod whose node does not answer. If it goes in order, it also
    // waits for one that it no longer wants.
    let stays = |pod: &&Pod| {
        !workload.is_replaced
            || kind == "StatefulSet" && is_on_unready_node(pod, objects, cluster) && is_awaited(pod)
    };
    let pods = pods.iter().copied().filter(stays).collect_vec();
    let mut replicas = pods
        .iter()
        .map(|pod| replica(pod, &pod.metadata.name, State::Exists))
        .collect_vec();
    if workload.controller.is_none() {
        return replicas;
    }
    let next = next_requests(workload, kind).unwrap_or_default();
    let names = (workload.ordinals().start..).map(|number| format!("{name}-{number}"));
    let free = names.filter(|name| pods.iter().all(|pod| pod.metadata.name != *name));
    let states = std::iter::repeat_n(State::Wanted, wanted.saturating_sub(pods.len()));
    let not_ready = replicas.iter().filter(|it| !it.is_ready && is_in_order);
    let first_not_ready = not_ready
        .filter_map(|it| ordinal(&it.pod.metadata.name))
        .min();
    for (state, name) in states.chain(with_next.then_some(State::Next)).zip(free) {
        let mut missing = replica(model, &name, state);
        missing.is_ready = first_not_ready.is_none_or(|first| ordinal(&name) < Some(first));
        missing.requests = combined(missing.requests, &next, i128::max);
        if state == State::Wanted && missing.reach.held.is_none() {
            let is_new = |claim: &Claim| {
                let claim = format!("{}-{name}", claim.metadata.name);
                let namespace = model.metadata.namespace();
                !objects
                    .claims
                    .contains_key(&identity("PersistentVolumeClaim", namespace, &claim))
            };
            let usage = quota_usage(workload, kind, &model.spec, &missing.requests, is_new);
            missing.reach.held = quotas
                .admit(model, &usage)
                .map(|why| format!("is not created: {why}"));
            missing.reach.is_rejected = missing.reach.held.is_some();
        }
        replicas.push(missing);
    }
    replicas
}

/// What quotas charge for a new pod, with those claims of its StatefulSet for which `is_new` holds.
fn quota_usage(
    workload: &Workload,
    kind: &str,
    spec: &PodSpec,
    requests: &Amounts,
    is_new: impl Fn(&Claim) -> bool,
) -> Amounts {
    let of_set = workload
        .controller
        .iter()
        .flat_map(|it| &it.spec.volume_claim_templates);
    let ephemeral = spec.volumes.iter().flat_map(|volume| &volume.ephemeral);
    let claims = of_set
        .filter(|claim| is_new(claim))
        .chain(ephemeral.map(|it| &it.volume_claim_template))
        .collect_vec();
    let usage = quotas::usage(spec, requests, &claims);
    // The limits of injected sidecars only show in pods that are up to date.
    let is_current =
        workload.controller.is_some() && !workload.has_outdated_pods(kind) && !workload.is_replaced;
    match workload.pods.last().filter(|_| is_current) {
        Some(pod) => combined(usage, &quotas::usage(&pod.spec, requests, &[]), i128::max),
        None => usage,
    }
}

/// Whether a pod is being deleted on a node that is not ready. That goes on until the node answers,
/// or is deleted itself.
fn is_stuck(pod: &Pod, objects: &Objects, cluster: &Cluster) -> bool {
    pod.metadata.deletion_timestamp.is_some() && is_on_unready_node(pod, objects, cluster)
}

/// Whether a pod is on a node that is not ready, and tolerates that without a limit.
fn is_never_evicted(pod: &Pod, objects: &Objects) -> bool {
    let node = objects
        .nodes
        .get(&identity("Node", "default", &pod.spec.node_name));
    let ready = node.and_then(|node| {
        node.status
            .conditions
            .iter()
            .find(|state| state.r#type == "Ready")
    });
    let key = match ready.map(|state| state.status.as_str()) {
        None | Some("True") => return false,
        Some("False") => NOT_READY,
        Some(_) => UNREACHABLE,
    };
    tolerates_for_ever(&pod.spec, key)
}

/// Whether a pod is never evicted from a node with this `NoExecute` taint.
fn tolerates_for_ever(pod: &PodSpec, key: &str) -> bool {
    let taint = Taint {
        key: key.to_owned(),
        effect: "NoExecute".to_owned(),
        ..Taint::default()
    };
    pod.toleration(&taint)
        .is_some_and(|it| it.toleration_seconds.is_none())
}

/// Whether a pod has lost its place before anything is asked: its node is gone or not ready, or a
/// DaemonSet preempts it.
fn is_stranded(pod: &Pod, cluster: &Cluster) -> bool {
    pod.spec.is_bound() && cluster.runs(pod).is_none()
}

/// Whether the node of a pod is there, but not ready.
fn is_on_unready_node(Object { spec, .. }: &Pod, objects: &Objects, cluster: &Cluster) -> bool {
    cluster.node_of(spec).is_none()
        && objects
            .nodes
            .contains_key(&identity("Node", "default", &spec.node_name))
}

/// What the cluster will make of the requests of a template, as far as its pods tell. It adds what
/// it added to the newest one. If all are up to date and none is like that or like the template, it
/// changes amounts too, and most of them show how.
fn next_requests(workload: &Workload, kind: &str) -> Option<Amounts> {
    let newest = workload
        .all_pods()
        .max_by_key(|pod| &pod.metadata.creation_timestamp)?;
    let template = &workload.model().spec;
    let counts = workload
        .all_pods()
        .map(|pod| pod.spec.renewed().requests())
        .counts();
    let is_new = workload.has_outdated_pods(kind) && !workload.controller?.status.keeps_requests;
    let is_known = |requests: &Amounts| is_new || counts.contains_key(requests);
    let like = workload.requests_like(newest).filter(is_known);
    let is_changed = !is_new && !counts.contains_key(&template.requests());
    let usual = counts
        .into_iter()
        .map(|(requests, count)| (count, requests))
        .max()
        .filter(|_| is_changed);
    like.or(usual.map(|(_, requests)| requests))
}

/// Why the scheduler does not look at a pod, which may be left to another `scheduler`.
fn held(spec: &PodSpec, scheduler: Option<&str>) -> Option<String> {
    let gate = spec.scheduling_gates.first();
    let gate =
        gate.map(|gate| format!("waits for the scheduling gate {} to be removed", gate.name));
    gate.or(scheduler.map(|other| format!("left to the scheduler {other}")))
}

/// Why these replicas do not run elsewhere while their node is unreachable, if they do not.
fn awaits_node_deletion(
    workload: &Workload,
    kind: &str,
    replicas: &[Replica],
) -> Option<&'static str> {
    if kind == "StatefulSet"
        || workload.waits_for_old_pods(kind)
        || tolerates_for_ever(&replicas[0].pod.spec, UNREACHABLE)
    {
        Some("a pod on an unreachable node is not replaced")
    } else if replicas.iter().any(|it| it.reach.has_exclusive_disk) {
        // The old pod never finishes terminating, so the new one gets a Multi-Attach error.
        Some("its disk stays attached to the unreachable node")
    } else {
        None
    }
}

/// A kind for all replicas that are alike: first those like the next one, or else as in the
/// template, then the most. No selector may tell them apart: `selected` has the labels and values
/// that selectors name.
fn kinds_of<'o>(
    workload: &Workload<'o>,
    [kind, _, name]: &Identity,
    (number, scale): (usize, usize),
    replicas: Vec<Replica<'o>>,
    selected: &BTreeMap<&String, BTreeSet<&String>>,
    cluster: &Cluster,
) -> Vec<Kind<'o>> {
    let template = workload
        .controller
        .map(|controller| &controller.spec.template);
    // Pods of an earlier revision count as those of the present one, so they only add labels to the
    // template.
    let labels = |pod: &'o Pod| -> BTreeMap<&String, &String> {
        let own = pod
            .metadata
            .labels
            .iter()
            .filter(|(key, _)| selected.contains_key(key));
        let mut labels = BTreeMap::from_iter(&template.unwrap_or(pod).metadata.labels);
        for (key, value) in own {
            if !(workload.has_outdated_pods(kind) && labels.contains_key(key)) {
                labels.insert(key, value);
            }
        }
        labels
    };
    let selected_labels_of = |pod: &'o Pod| {
        let named = |(key, value)| Some((key, selected.get(key)?.get(value)));
        labels(pod).into_iter().filter_map(named).collect_vec()
    };
    let mut alike: Vec<Vec<Replica>> = Vec::new();
    for replica in replicas {
        // Without a template, each pod has its own rules.
        let is_alike = |other: &Replica<'o>| {
            other.requests == replica.requests
                && other.reach.is_like(&replica.reach)
                && other.budgets == replica.budgets
                && selected_labels_of(other.pod) == selected_labels_of(replica.pod)
                && (workload.controller.is_some() || other.pod.spec.has_rules_of(&replica.pod.spec))
        };
        match alike.iter_mut().find(|replicas| is_alike(&replicas[0])) {
            Some(replicas) => replicas.push(replica),
            None => alike.push(vec![replica]),
        }
    }
    let written = template.map(demand);
    alike.order_by_key(|replicas| {
        let has_model = replicas.iter().any(|replica| replica.is_model);
        (
            !has_model,
            Some(&replicas[0].requests) != written.as_ref(),
            Reverse(replicas.len()),
        )
    });
    let kinds = (1..)
        .zip(alike)
        .map(|(position, mut replicas): (usize, Vec<Replica<'o>>)| {
            replicas.order_by_key(|replica| replica.node.unwrap_or(usize::MAX));
            let pod = template.unwrap_or(replicas[0].pod);
            let deployment = without_hash(name, pod);
            let name = deployment.unwrap_or(name);
            let kind = if kind == "ReplicaSet" && deployment.is_some() {
                "Deployment"
            } else {
                kind
            };
            let made = replicas
                .iter()
                .filter(|replica| replica.state == State::Exists);
            let count = replicas
                .iter()
                .filter(|replica| replica.state != State::Next)
                .count();
            let labels = labels(replicas[0].pod).into_iter();
            let spreads = pod
                .spec
                .topology_spread_constraints
                .iter()
                .filter(|spread| spread.is_hard());
            let (counting, honouring): (Vec<_>, Vec<_>) =
                spreads.partition(|spread| spread.counts_tainted_nodes());
            let stranded = made.clone().enumerate().filter(|(_, it)| {
                it.pod.spec.is_bound() && cluster.node_of(&it.pod.spec).is_none()
            });
            let owner = Owner {
                kind: kind.to_lowercase(),
                namespace: workload.model().metadata.namespace().to_owned(),
                name: name.to_owned(),
                labels: labels
                    .map(|(key, value)| (key.clone(), value.clone()))
                    .collect(),
                pods: made
                    .map(|replica| replica.pod.metadata.name.clone())
                    .collect(),
                replaced: workload
                    .pods
                    .iter()
                    .filter(|_| workload.is_replaced)
                    .map(|pod| pod.metadata.name.clone())
                    .collect(),
                not_ready: replicas
                    .iter()
                    .positions(|it| !it.is_ready && it.state != State::Next)
                    .collect(),
                unschedulable: replicas
                    .iter()
                    .enumerate()
                    .filter(|(_, it)| it.node.is_none())
                    .filter_map(|(position, it)| {
                        Some((position, it.pod.unschedulable()?.to_owned()))
                    })
                    .collect(),
                stranded: stranded
                    .map(|(position, it)| (position, it.pod.spec.node_name.clone()))
                    .collect(),
                budgets: BTreeMap::new(),
                retries: workload.retries(kind),
                is_planned: count == 0,
                disk: replicas[0].reach.location(cluster),
                csi_drivers: replicas[0].reach.csi_drivers.clone(),
                quota: None,
                caveats: replicas
                    .iter()
                    .flat_map(|it| &it.reach.caveats)
                    .dedup()
                    .cloned()
                    .collect(),
                awaits_node_deletion: awaits_node_deletion(workload, kind, &replicas),
                is_ordered: workload.controller.is_some_and(|it| is_ordered(kind, it)),
                counts_lost_nodes: !counting.is_empty(),
                honours_taints: honouring
                    .iter()
                    .map(|it| cluster.attribute(&it.topology_key).map(str::to_owned))
                    .collect(),
            };
            // Webhooks add containers to pods, but not to their template.
            let mut scored = replicas[0].pod.spec.scored();
            for (resource, amount) in &mut scored {
                amount.0 = amount.0.max(
                    replicas[0]
                        .requests
                        .get(resource)
                        .map_or(0, |requested| requested.0),
                );
            }
            Kind {
                name: match (position, kind, &owner.pods[..]) {
                    (1, ..) => name.to_owned(),
                    // With a number alone, it would be the name of another pod.
                    (_, "StatefulSet", [only]) if count == 1 => only.clone(),
                    (_, "StatefulSet", _) => format!("{name}-group-{position}"),
                    _ => format!("{name}-{position}"),
                },
                scored,
                owner,
                spec: &pod.spec,
                requests: replicas[0].requests.clone(),
                replicas: count,
                running: replicas.iter().filter_map(|replica| replica.node).collect(),
                workload: number,
                scale,
                reach: replicas[0].reach.clone(),
                is_manifest: workload.is_manifest(),
                available: 0,
                place: &workload.model().place,
            }
        });
    kinds.collect()
}

/// Running pods must fit: where the amounts say otherwise, the node has shrunk since. Returns a
/// warning about the first such node.
fn fit_nodes_to_their_pods(kinds: &[Kind], cluster: &mut Cluster) -> Option<String> {
    let mut used = HashMap::<(usize, &String), i128>::new();
    let mut first = None;
    for kind in kinds {
        for (node, (resource, amount)) in kind.running.iter().cartesian_product(&kind.requests) {
            let used = used.entry((*node, resource)).or_default();
            *used += amount.0;
            let has = cluster.nodes[*node]
                .amounts
                .entry(resource.clone())
                .or_default();
            if has.0 < *used {
                has.0 = *used;
                // A pod that runs has its volume already.
                first = first.or((!resource.starts_with(DISK)).then_some((
                    kind.place,
                    cluster.nodes[*node].name,
                    resource,
                )));
            }
        }
    }
    first.map(|(place, node, resource)| {
        format!(
            "{place}: the pods on the node {node} request more {resource} than it has; here, such \
             nodes have as much as their pods request"
        )
    })
}

/// Adds the namespace to names that several kinds have, and a number where that is not enough.
fn disambiguate_names(kinds: &mut [Kind]) {
    for (_, kind) in duplicates(kinds) {
        kind.name = format!("{}.{}", kind.name, kind.owner.namespace);
    }
    // With its number, a name may be that of a kind in another namespace.
    while duplicates(kinds).next().is_some() {
        for (number, kind) in duplicates(kinds) {
            kind.name = format!("{}-{number}", kind.name);
        }
    }
}

/// The kinds that share their name with another, each with its number among them, from 1.
fn duplicates<'k, 'o>(
    kinds: &'k mut [Kind<'o>],
) -> impl Iterator<Item = (usize, &'k mut Kind<'o>)> {
    let by_name = kinds.iter_mut().into_group_map_by(|kind| kind.name.clone());
    by_name
        .into_values()
        .filter(|same| same.len() > 1)
        .flat_map(|same| (1..).zip(same))
}
