//! Affinity to pods, and against them: conditions on where copies of other kinds run.

use std::collections::BTreeSet;

use super::{Writer, condition};
use crate::directory::Owner;
use crate::import::api::{Affinity, Labels, PodAffinityTerm, WeightedPodAffinityTerm};
use crate::import::cluster::{HOSTNAME, short};

impl Writer<'_, '_> {
    /// Affinity to pods, and against them.
    pub fn pods(&mut self) {
        let Affinity {
            pod_affinity: near,
            pod_anti_affinity: apart,
            ..
        } = &self.kind.spec.affinity;
        // Only pods that all terms select count for any of them.
        let all: Vec<&PodAffinityTerm> = near.required.iter().collect();
        for term in &near.required {
            let (kinds, node_bound) = self.selected(&all, term);
            let Some(nodes) = node_bound else {
                self.relate(true, term, &kinds, None);
                continue;
            };
            self.marked("beside", &nodes, None);
            if !kinds.is_empty() {
                self.warn(
                    "pods of a DaemonSet count as those that it has to run near, and the others \
                     that do are left out",
                );
            }
        }
        for term in &apart.required {
            let (kinds, node_bound) = self.selected(&[term], term);
            if let Some(nodes) = node_bound {
                self.keep_from(&nodes);
            }
            self.relate(false, term, &kinds, None);
        }
        // Pods that never leave their nodes can keep others away, too.
        let Owner {
            namespace, labels, ..
        } = &self.kind.owner;
        for (pod, nodes) in &self.all_pods.node_bound {
            for term in &pod.spec.affinity.pod_anti_affinity.required {
                if self
                    .objects
                    .selects(term, pod.metadata.namespace(), namespace, labels)
                    && let Some(near) = self.near(nodes, term)
                {
                    self.keep_from(&near);
                }
            }
        }
        for (is_near, terms) in [(true, near), (false, apart)] {
            for WeightedPodAffinityTerm {
                weight,
                pod_affinity_term: term,
            } in &terms.preferred
            {
                let (kinds, node_bound) = self.selected(&[term], term);
                if node_bound.is_some() {
                    self.warn("what it prefers about pods of a DaemonSet is left out");
                }
                self.relate(is_near, term, &kinds, Some(*weight));
            }
        }
    }

    fn keep_from(&mut self, nodes: &[bool]) {
        self.marked(
            "apart",
            &nodes.iter().map(|is_near| !is_near).collect::<Vec<_>>(),
            None,
        );
    }

    pub(super) fn warn(&mut self, sentence: &str) {
        let warning = format!("{}: {}: {sentence}", self.kind.place, self.kind.name);
        self.warnings.push_once(warning);
    }

    /// The kinds that all of these terms select. If they also select pods that never leave their
    /// nodes: whether each node is near one of those, by the topology of `term`.
    fn selected(
        &mut self,
        all: &[&PodAffinityTerm],
        term: &PodAffinityTerm,
    ) -> (Vec<usize>, Option<Vec<bool>>) {
        let own = &self.kind.owner.namespace;
        let is_selected = |namespace: &str, labels: &Labels| {
            all.iter()
                .all(|term| self.objects.selects(term, own, namespace, labels))
        };
        let kinds = self.kinds_where(|kind| is_selected(&kind.owner.namespace, &kind.owner.labels));
        let node_bound = self.all_pods.node_bound.iter();
        let node_bound = node_bound
            .filter(|(pod, _)| is_selected(pod.metadata.namespace(), &pod.metadata.labels));
        let nodes: Vec<usize> = node_bound.flat_map(|(_, nodes)| nodes).copied().collect();
        (kinds, self.near(&nodes, term))
    }

    /// Whether each node is near one of these, by the topology of a term; `None` if none is.
    fn near(&mut self, nodes: &[usize], term: &PodAffinityTerm) -> Option<Vec<bool>> {
        let label = &term.topology_key;
        let domains: BTreeSet<_> = nodes
            .iter()
            .filter_map(|node| self.cluster.nodes[*node].labels.get(label))
            .collect();
        if domains.is_empty() {
            return None;
        }
        let near = self.cluster.which(|node| {
            node.labels
                .get(label)
                .is_some_and(|domain| domains.contains(domain))
        });
        let own: BTreeSet<&usize> = nodes.iter().collect();
        if near
            .iter()
            .enumerate()
            .any(|(node, is_near)| *is_near && !own.contains(&node))
        {
            self.warn(&format!(
                "its place depends on pods of a DaemonSet in the same {}; here, they still count \
                 after their nodes are lost",
                short(label)
            ));
        }
        Some(near)
    }

    /// A condition to run near these kinds, or apart from them: on the nodes themselves, or on an
    /// attribute.
    fn relate(
        &mut self,
        is_near: bool,
        PodAffinityTerm {
            topology_key: label,
            ..
        }: &PodAffinityTerm,
        kinds: &[usize],
        weight: Option<f64>,
    ) {
        let must_be_near = is_near && weight.is_none();
        let [near, apart] = match self.cluster.attribute(label) {
            _ if kinds.is_empty() && !must_be_near => return,
            _ if label == HOSTNAME => ["same", "diff"],
            Some(_) => ["share", "nshare"],
            None if must_be_near => return self.needs_label(label),
            None => return,
        };
        let fields = self.scope(kinds, is_near, label);
        self.rules.conditions.push(condition(
            if is_near { near } else { apart },
            fields,
            weight,
        ));
    }
}
