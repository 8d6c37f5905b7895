//! Pods that belong to their node: those of DaemonSets, and static ones.
//!
//! They become no jobs. A node of 4 cores with such a pod of half a core has 3.5 cores here.

use std::collections::{BTreeSet, HashMap};

use huddle_problem::wording::counted;
use itertools::Itertools;

use super::demand;
use crate::kubernetes::cluster::{Cluster, Node};
use crate::kubernetes::object::{Pod, Taint};
use crate::kubernetes::owners::Family;
use crate::kubernetes::quantity::Amounts;

/// Takes what pods need off the nodes that they never leave. Returns those nodes, for each run of pods that are alike. `used` has the pods of
/// each node that has any.
pub(super) fn place_fixed<'o>(
    (name, family): (&str, &Family<'o>),
    used: &HashMap<usize, Vec<&Pod>>,
    cluster: &mut Cluster,
    notices: &mut Vec<String>,
) -> Vec<(&'o Pod, Vec<usize>)> {
    let template = family.model();
    // Such pods tolerate what Kubernetes itself finds wrong with a node, unless they need its network.
    let bears = |taint: &Taint| {
        let is_borne = match (taint.key.strip_prefix("node.kubernetes.io/"), &*taint.effect) {
            (Some("not-ready" | "unreachable"), "NoExecute") => true,
            (Some("disk-pressure" | "memory-pressure" | "pid-pressure" | "unschedulable"), "NoSchedule") => {
                true
            }
            (Some("network-unavailable"), "NoSchedule") => template.spec.host_network,
            _ => false,
        };
        is_borne || !taint.is_hard() || template.spec.tolerates(taint)
    };
    let needs = demand(template);
    // It can take the room of lower priorities only. That of pods like its own is taken off the node.
    let stays = |pod: &&&Pod| {
        pod.metadata.controller().is_none_or(|owner| !["DaemonSet", "Node"].contains(&&*owner.kind))
            && pod.spec.priority.unwrap_or(0) >= template.spec.priority.unwrap_or(0)
            && pod.metadata.deletion_timestamp.is_none()
    };
    let has_room = |node: &usize| {
        let others = used.get(node).into_iter().flatten().filter(stays).map(|pod| demand(pod)).collect_vec();
        needs.iter().all(|(name, amount)| {
            let of = |amounts: &Amounts| amounts.get(name).map_or(0, |has| has.0);
            (of(&cluster.nodes[*node].amounts) - others.iter().map(of).sum::<i128>()).max(0) >= amount.0
        })
    };
    let gets_one =
        |node: &Node| node.is_ready && node.is_selected_by(&template.spec) && node.taints.iter().all(bears);
    // A pod that was evicted or is being replaced is made again on its node.
    let nodes_of =
        |pods: &[&Pod]| BTreeSet::from_iter(pods.iter().filter_map(|pod| cluster.node_of(&pod.spec)));
    let emptied = &nodes_of(&family.gone) - &nodes_of(&family.pods);
    let lacks_one = |node: &usize| {
        let is_for_it = |pod: &&Pod| !pod.spec.is_bound() && cluster.nodes[*node].is_selected_by(&pod.spec);
        // A node without any pod was added to the files by hand.
        let is_new = family.controller.is_some() && !used.contains_key(node);
        let is_due = (is_new || emptied.contains(node)) && !family.pods.iter().any(is_for_it);
        template.spec.rejected.is_none() && (family.pods.is_empty() || is_due)
    };
    let nodes = cluster.nodes.iter().positions(gets_one).filter(lacks_one);
    let (open, full): (Vec<_>, Vec<_>) = nodes.partition(has_room);
    notices.extend(full.first().map(|first| {
        let (place, first) = (&template.place, cluster.nodes[*first].name);
        let more = if full.len() == 1 { String::new() } else { format!(" and {} more", full.len() - 1) };
        format!(
            "{place}: {name} has no room on the node {first}{more}: its pod would wait there, and is left out"
        )
    }));
    if family.pods.is_empty() && family.gone.is_empty() && !family.is_written() && !open.is_empty() {
        let (place, nodes) = (&template.place, counted(open.len() as u64, "node"));
        notices.push(format!("{place}: {name} has no pods in these files; here, it takes room on {nodes}"));
    }
    notices.extend(family.asks_for_more().then(|| {
        format!(
            "{}: pods of {name} request less than its template; here, they keep what they have",
            template.place
        )
    }));
    let made = family.pods.iter().filter_map(|pod| Some((*pod, cluster.node_of(&pod.spec)?)));
    let placed = made.chain(open.into_iter().map(|node| (template, node))).collect_vec();
    for (pod, node) in &placed {
        for (resource, amount) in demand(pod) {
            if let Some(free) = cluster.nodes[*node].amounts.get_mut(&resource) {
                free.0 = (free.0 - amount.0).max(0);
            }
        }
    }
    let traits = |pod: &'o Pod| (pod.metadata.namespace(), &pod.metadata.labels);
    let runs = placed.chunk_by(|one, other| traits(one.0) == traits(other.0));
    runs.map(|run| (run[0].0, run.iter().map(|(_, node)| *node).collect())).collect()
}
