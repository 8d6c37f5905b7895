//! Pods that belong to their node: those of DaemonSets, and static ones.
//!
//! They become no jobs. A node of 4 cores with such a pod of half a core has 3.5 cores here.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use huddle_problem::model::order::OrderItems;
use huddle_problem::wording::counted;
use itertools::Itertools;

use super::differences::{about_template, unsimulated_needs};
use super::{Replica, State, demand, held, next_requests};
use crate::import::api::{Affinity, PORT, Pod, PodSpec, Taint};
use crate::import::cluster::{Cluster, Node};
use crate::import::objects::{Identity, Objects};
use crate::import::quantity::{Amounts, combined};
use crate::import::volumes::{Claimant, VolumeConstraints, Volumes};
use crate::import::warnings::Warnings;
use crate::import::workloads::Workload;

/// Whether the pods of this kind of owner never leave their nodes.
pub(super) fn is_node_bound(kind: &str) -> bool {
    kind == "DaemonSet" || kind == "Node"
}

/// Takes what the pods of a workload need off their nodes, and returns them with these nodes.
pub(super) fn keep_running<'o>(
    workload: &Workload<'o>,
    cluster: &mut Cluster,
) -> Vec<(&'o Pod, usize)> {
    let pods = workload.pods.iter().filter(|_| !workload.is_replaced);
    let running = pods
        .filter_map(|pod| Some((*pod, cluster.node_of(&pod.spec)?)))
        .collect_vec();
    for (pod, node) in &running {
        cluster.nodes[*node].take(&demand(pod));
    }
    running
}

/// Creates the pods that a DaemonSet lacks, and takes what they need off their nodes. Returns those
/// nodes, and the pods that cannot start. `others` has an entry for each node with any pod, and in
/// it those that could run elsewhere.
pub(super) fn add_missing<'o>(
    ([kind, _, name], workload): (&Identity, &Workload<'o>),
    others: &HashMap<usize, Vec<&'o Pod>>,
    objects: &Objects,
    cluster: &mut Cluster,
    warnings: &mut Warnings,
) -> (Vec<usize>, Vec<Replica<'o>>) {
    let template = workload.model();
    // A pod that was evicted or is being replaced is recreated on its node.
    let nodes_of = |pods: &[&Pod]| {
        BTreeSet::from_iter(pods.iter().filter_map(|pod| cluster.node_of(&pod.spec)))
    };
    let emptied = &nodes_of(&workload.gone) - &nodes_of(&workload.pods);
    let lacks_one = |node: &usize| {
        let is_for_it =
            |pod: &&Pod| !pod.spec.is_bound() && cluster.nodes[*node].is_selected_by(&pod.spec);
        // A node without any pod was added to the files by hand.
        let is_new = workload.controller.is_some() && !others.contains_key(node);
        let is_due = (is_new || emptied.contains(node)) && !workload.pods.iter().any(is_for_it);
        workload.pods.is_empty() || workload.is_replaced || is_due
    };
    let nodes = cluster
        .nodes
        .iter()
        .positions(|node| gets_daemon_pod(node, &template.spec))
        .filter(lacks_one);
    let next = workload
        .controller
        .and_then(|_| next_requests(workload, kind))
        .unwrap_or_default();
    let needs = combined(demand(template), &next, i128::max);
    let some_run = workload.pods.iter().any(|pod| pod.spec.is_bound());
    let claimant = Claimant {
        pod: template,
        name,
        place: "",
        runs: false,
        lacks_node: false,
        some_run,
        is_planned: true,
    };
    let reach = Volumes::new(&[], &workload.pods, objects).reach(&claimant, &[], objects, cluster);
    let without_volume = reach.held.map(|why| format!("cannot start: {why}"));
    let unscheduled = held(&template.spec, None);
    let is_rejected = unscheduled.is_none() && template.spec.rejected.is_some();
    let rejection = unscheduled
        .or(template.spec.rejected.clone())
        .or(without_volume);
    let mut open = Vec::new();
    let mut full = Vec::new();
    let mut preempted = Vec::new();
    for node in nodes.collect_vec() {
        let here = others
            .get(&node)
            .into_iter()
            .flatten()
            .copied()
            .filter(|pod| cluster.runs(pod).is_some());
        let free = match &rejection {
            Some(why) => Err(why.clone()),
            None if reach.nodes.get(node) == Some(&false) => Err(format!(
                "cannot use its volumes on the node {}",
                cluster.nodes[node].name
            )),
            None => victims(&template.spec, &needs, &cluster.nodes[node], here),
        };
        match free {
            Ok(victims) => {
                cluster.nodes[node].take(&needs);
                preempted.extend(victims);
                open.push(node);
            }
            Err(why) => full.push(why),
        }
    }
    cluster
        .preempted
        .extend(preempted.iter().map(|pod| pod.number));
    let reason = full.first().map(|why| match full.len() as u64 - 1 {
        more @ 1.. if rejection.is_none() => {
            format!("{why}, nor on {}", counted(more, "other node"))
        }
        _ => why.clone(),
    });
    let is_unseen = workload.pods.is_empty() && workload.gone.is_empty() && !workload.is_manifest();
    let Affinity {
        pod_affinity,
        pod_anti_affinity,
        ..
    } = &template.spec.affinity;
    let looks_at_pods = !pod_affinity.required.is_empty() || !pod_anti_affinity.required.is_empty();
    let remarks = [
        (looks_at_pods && (!open.is_empty() || workload.is_restarted())).then(|| {
            format!(
                "new pods of {name} start here whatever their affinity to other pods says; in the \
                 cluster, some may wait"
            )
        }),
        reason
            .as_ref()
            .map(|reason| format!("the pod of {name} {reason}")),
        preempted.first().map(|first| {
            let pods = counted(preempted.len() as u64, "pod");
            let first = &first.metadata.name;
            format!(
                "{name} preempts {pods} of a lower priority, such as {first}; here, preempted \
                 pods look for another node"
            )
        }),
        (is_unseen && !open.is_empty()).then(|| {
            let nodes = counted(open.len() as u64, "node");
            format!("{name} has no pods in these files; here, it takes capacity on {nodes}")
        }),
        (workload.asks_for_more() && !workload.is_replaced).then(|| {
            format!("pods of {name} request less than its template; here, they keep what they have")
        }),
    ];
    let remarks = about_template(workload, name)
        .chain(
            unsimulated_needs(workload, name)
                .into_iter()
                .map(|it| it.text),
        )
        .chain(remarks.into_iter().flatten());
    warnings.extend(remarks.map(|remark| format!("{}: {remark}", template.place)));
    let waiting = full.iter().map(|_| Replica {
        pod: template,
        state: State::Wanted,
        requests: needs.clone(),
        node: None,
        reach: VolumeConstraints {
            held: reason.clone(),
            is_rejected,
            ..VolumeConstraints::default()
        },
        is_ready: true,
        budgets: Vec::new(),
        is_model: false,
    });
    (open, waiting.collect())
}

/// Whether a DaemonSet creates a pod for a node. Such pods tolerate what Kubernetes itself finds
/// wrong with it, unless they need its network.
fn gets_daemon_pod(node: &Node, pod: &PodSpec) -> bool {
    let bears = |taint: &Taint| {
        let is_borne = match (
            taint.key.strip_prefix("node.kubernetes.io/"),
            &*taint.effect,
        ) {
            (Some("not-ready" | "unreachable"), "NoExecute") => true,
            (
                Some("disk-pressure" | "memory-pressure" | "pid-pressure" | "unschedulable"),
                "NoSchedule",
            ) => true,
            (Some("network-unavailable"), "NoSchedule") => pod.host_network,
            _ => false,
        };
        is_borne || !taint.is_hard() || pod.tolerates(taint)
    };
    node.is_ready && node.is_selected_by(pod) && node.taints.iter().all(bears)
}

/// The pods that leave a node so that another one fits, or why it does not even then. The more
/// important and the older ones stay as long as they fit. The scheduler does the same in
/// `SelectVictimsOnNode`, but also looks at budgets.
fn victims<'o>(
    pod: &PodSpec,
    needs: &Amounts,
    node: &Node,
    others: impl Iterator<Item = &'o Pod>,
) -> Result<Vec<&'o Pod>, String> {
    let priority = |pod: &PodSpec| pod.priority.unwrap_or(0);
    let lack = |left: &Amounts| {
        let mut needed = needs.iter().filter(|(_, amount)| amount.0 > 0);
        needed
            .find(|(resource, amount)| left.get(*resource) < Some(amount))
            .map(|it| it.0.clone())
    };
    let mut free = node.amounts.clone();
    let mut victims = Vec::new();
    for other in
        others.ordered_by_key(|it| (Reverse(priority(&it.spec)), &it.metadata.creation_timestamp))
    {
        let left = combined(free.clone(), &demand(other), i128::saturating_sub);
        if priority(&other.spec) < priority(pod)
            && pod.preemption_policy != "Never"
            && lack(&left).is_some()
        {
            victims.push(other);
        } else {
            free = left;
        }
    }
    let Some(resource) = lack(&free) else {
        return Ok(victims);
    };
    let why = resource
        .strip_prefix(PORT)
        .map_or(format!("too little {resource}"), |port| {
            format!("port {port} is taken")
        });
    Err(format!("does not fit on the node {} ({why})", node.name))
}
