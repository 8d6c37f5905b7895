//! A new release that needs the same as the old one: each new pod takes the place of an old one, if
//! its node would still accept it.
//!
//! Kubernetes checks the rules of a pod only when it places it. So a pod can run for months beside
//! a cache that has long moved away.

use huddle_problem::wording::counted;
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use super::node_bound::is_node_bound;
use crate::import::api::{Affinity, Pod, PodAffinityTerm};
use crate::import::cluster::Cluster;
use crate::import::objects::{Identity, Objects};
use crate::import::volumes::claims_allow;
use crate::import::warnings::Warnings;
use crate::import::workloads::Workload;

/// A pod, and the position of its node.
type Placed<'o> = (&'o Pod, usize);

/// Removes the restarted pods that cannot return to their nodes, and says so. New ones then look
/// for a node.
pub(super) fn restart(
    workloads: &mut IndexMap<Identity, Workload>,
    objects: &Objects,
    cluster: &Cluster,
    warnings: &mut Warnings,
) {
    let [staying, replaced] = [false, true].map(|is_replaced| {
        let pods = workloads
            .values()
            .filter(|it| it.is_replaced == is_replaced)
            .flat_map(|it| &it.pods);
        pods.filter_map(|pod| Some((*pod, cluster.node_of(&pod.spec)?)))
            .collect_vec()
    });
    let neighbours = Neighbours {
        staying: alike(&staying),
        replaced: alike(&replaced),
        objects,
        cluster,
    };
    for ([kind, _, name], workload) in workloads.iter_mut().filter(|(_, it)| it.is_restarted()) {
        let Some(controller) = workload.controller.filter(|_| !is_node_bound(kind)) else {
            continue;
        };
        let template = &controller.spec.template;
        let neighbours_allow = neighbours.allow(template);
        (workload.pods, workload.moved) = workload.pods.iter().partition(|pod| {
            cluster.node_of(&pod.spec).is_none_or(|position| {
                let node = &cluster.nodes[position];
                node.is_open_to(&template.spec)
                    && claims_allow(pod, node, objects)
                    && neighbours_allow((pod, position))
            })
        });
        if !workload.moved.is_empty() {
            let place = &template.place;
            let pods = counted(workload.moved.len() as u64, "pod");
            warnings.push(format!(
                "{place}: the manifest restarts {name}, and {pods} cannot return to the same node"
            ));
        }
    }
}

/// Groups of pods that affinities cannot tell apart.
fn alike<'p, 'o>(pods: &'p [Placed<'o>]) -> Vec<&'p [Placed<'o>]> {
    let traits = |pod: &'o Pod| {
        (
            pod.metadata.namespace(),
            &pod.metadata.labels,
            &pod.spec.affinity.pod_anti_affinity,
        )
    };
    pods.chunk_by(|one, other| traits(one.0) == traits(other.0))
        .collect()
}

/// The pods that run now, in groups that are [`alike`].
struct Neighbours<'p> {
    staying: Vec<&'p [Placed<'p>]>,
    /// Those that a manifest replaces. They are still there for pods that need them, but keep
    /// nobody away.
    replaced: Vec<&'p [Placed<'p>]>,
    objects: &'p Objects,
    cluster: &'p Cluster<'p>,
}

impl<'p> Neighbours<'p> {
    /// Whether the required affinities of a new pod, and those of the others against it, let it
    /// take the place of an old one. The rules are those of the scheduler's plugin
    /// `InterPodAffinity`.
    fn allow(&self, new: &'p Pod) -> impl Fn(Placed) -> bool {
        let Self {
            staying,
            replaced,
            objects,
            cluster,
        } = self;
        let selects = |term: &PodAffinityTerm, owner: &Pod, pod: &Pod| {
            objects.selects(
                term,
                owner.metadata.namespace(),
                pod.metadata.namespace(),
                &pod.metadata.labels,
            )
        };
        let Affinity {
            pod_affinity: near,
            pod_anti_affinity: apart,
            ..
        } = &new.spec.affinity;
        let is_needed =
            |pod| !near.required.is_empty() && near.required.iter().all(|it| selects(it, new, pod));
        let needed = chain(staying, replaced)
            .filter(|pods| is_needed(pods[0].0))
            .flat_map(|pods| *pods)
            .collect_vec();
        let excluded = staying.iter().flat_map(|&pods| {
            let own = apart
                .required
                .iter()
                .filter(move |term| selects(term, new, pods[0].0));
            let theirs = pods[0].0.spec.affinity.pod_anti_affinity.required.iter();
            chain(
                own,
                theirs.filter(move |term| selects(term, pods[0].0, new)),
            )
            .cartesian_product(pods)
        });
        let excluded = excluded.collect_vec();
        let needs_its_like = is_needed(new);
        move |(old, node)| {
            let domain = |term: &PodAffinityTerm, node: usize| {
                cluster.nodes[node].labels.get(&term.topology_key)
            };
            let is_near = |term, &(pod, at): &Placed| {
                pod.number != old.number
                    && domain(term, node).is_some_and(|own| Some(own) == domain(term, at))
            };
            // The first of some pods that need each other may start alone.
            let is_first = needs_its_like && needed.iter().all(|(pod, _)| pod.number == old.number);
            let is_met = |term| {
                is_first && domain(term, node).is_some()
                    || needed.iter().any(|it| is_near(term, it))
            };
            near.required.iter().all(is_met)
                && !excluded.iter().any(|(term, other)| is_near(term, other))
        }
    }
}
