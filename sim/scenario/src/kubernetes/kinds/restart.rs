//! A new release that needs the same as the old one: each new pod takes the place of an old one, if its node would still accept it.
//!
//! Kubernetes checks the rules of a pod only when it places it. So a pod can run for months beside a cache that has long moved away.

use huddle_problem::wording::counted;
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use super::fixed::is_fixed;
use crate::kubernetes::cluster::Cluster;
use crate::kubernetes::object::{Affinity, Pod, PodTerm};
use crate::kubernetes::objects::{Identity, Objects};
use crate::kubernetes::owners::Family;
use crate::kubernetes::volumes::{Claimant, Volumes};

/// A pod, and the position of its node.
type Placed<'o> = (&'o Pod, usize);

/// Removes the restarted pods that cannot return to their nodes, and says so. New ones then look for a node.
pub(super) fn restart(
    families: &mut IndexMap<Identity, Family>,
    objects: &Objects,
    cluster: &Cluster,
    notices: &mut Vec<String>,
) {
    let staying = families.values().filter(|it| !it.is_replaced).flat_map(|it| &it.pods);
    let staying = staying.filter_map(|pod| Some((*pod, cluster.node_of(&pod.spec)?))).collect_vec();
    for ([kind, _, name], family) in families.iter_mut().filter(|(_, it)| it.is_restarted()) {
        let Some(controller) = family.controller.filter(|_| !is_fixed(kind)) else { continue };
        let template = &controller.spec.template;
        let has_fitting_neighbours = neighbours_allow(template, &staying, objects, cluster);
        let mut volumes = Volumes::new(&[], &family.pods, objects);
        let mut may_return = |old @ (pod, node): Placed| {
            let claimant =
                Claimant { runs: true, some_run: true, ..Claimant::new(template, &pod.metadata.name) };
            let reach = volumes.reach(&claimant, &controller.spec.volume_claim_templates, objects, cluster);
            // A dump without claims does not tell which volumes the pod has.
            let has_volumes =
                objects.claims.is_empty() || reach.held.is_none() && reach.nodes.get(node) != Some(&false);
            cluster.nodes[node].is_open_to(&template.spec) && has_volumes && has_fitting_neighbours(old)
        };
        (family.pods, family.moved) = family
            .pods
            .iter()
            .partition(|pod| cluster.node_of(&pod.spec).is_none_or(|node| may_return((pod, node))));
        if !family.moved.is_empty() {
            let (place, pods) = (&template.place, counted(family.moved.len() as u64, "pod"));
            notices.push(format!(
                "{place}: the manifest restarts {name}, and {pods} cannot return to the same node"
            ));
        }
    }
}

/// Whether the required affinities of a new pod, and those of the others against it, let it take the place of an old one. The rules are those
/// of the scheduler's plugin `InterPodAffinity`.
fn neighbours_allow<'o>(
    new: &'o Pod,
    others: &[Placed<'o>],
    objects: &'o Objects,
    cluster: &Cluster,
) -> impl Fn(Placed) -> bool {
    let selects = |term: &PodTerm, owner: &Pod, pod: &Pod| {
        objects.selects(term, owner.metadata.namespace(), pod.metadata.namespace(), &pod.metadata.labels)
    };
    let Affinity { pod_affinity: near, pod_anti_affinity: apart, .. } = &new.spec.affinity;
    let is_needed = |pod| !near.required.is_empty() && near.required.iter().all(|it| selects(it, new, pod));
    let needed = others.iter().copied().filter(|(pod, _)| is_needed(pod)).collect_vec();
    let excluded = others.iter().flat_map(|&other @ (pod, _)| {
        let own = apart.required.iter().filter(move |term| selects(term, new, pod));
        let theirs = pod.spec.affinity.pod_anti_affinity.required.iter();
        chain(own, theirs.filter(move |term| selects(term, pod, new))).map(move |term| (term, other))
    });
    let (excluded, needs_its_like) = (excluded.collect_vec(), is_needed(new));
    move |(old, node)| {
        let domain = |term: &PodTerm, node: usize| cluster.nodes[node].labels.get(&term.topology_key);
        let is_near = |term, &(pod, at): &Placed| {
            pod.number != old.number && domain(term, node).is_some_and(|own| Some(own) == domain(term, at))
        };
        // The first of some pods that need each other may start alone.
        let is_first = needs_its_like && needed.iter().all(|(pod, _)| pod.number == old.number);
        let is_met =
            |term| is_first && domain(term, node).is_some() || needed.iter().any(|it| is_near(term, it));
        near.required.iter().all(is_met) && !excluded.iter().any(|(term, other)| is_near(term, other))
    }
}
