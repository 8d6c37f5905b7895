//! The nodes, and the names that their labels, taints and resources have as attributes.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;
use itertools::Itertools;

use super::api::{
    Labels, NodeObject, NodeSelector, NodeSelectorTerm, Object, PORT, Pod, PodSpec, Taint, has_all,
    is_not_ready,
};
use super::objects::Objects;
use super::quantity::{Amounts, Quantity, is_bytes};
use super::warnings::Warnings;

pub(super) const HOSTNAME: &str = "kubernetes.io/hostname";
pub(super) const ZONE: &str = "topology.kubernetes.io/zone";
pub(super) const REGION: &str = "topology.kubernetes.io/region";

/// The resources that always count, in the order in which people read them.
pub(super) const STANDARD_RESOURCES: [&str; 3] = ["cpu", "memory", "pods"];

const UNSCHEDULABLE: &str = "node.kubernetes.io/unschedulable";
pub(super) const NOT_READY: &str = "node.kubernetes.io/not-ready";
pub(super) const UNREACHABLE: &str = "node.kubernetes.io/unreachable";

/// The taints of nodes that are about to be removed.
const LEAVING: [&str; 4] = [
    "ToBeDeletedByClusterAutoscaler",
    "karpenter.sh/disrupted",
    "node.kubernetes.io/out-of-service",
    "node.cloudprovider.kubernetes.io/shutdown",
];

/// A node.
pub(super) struct Node<'o> {
    pub name: &'o str,
    pub labels: Labels,
    pub taints: Vec<Taint>,
    /// A node that is not ready runs no pods, but topology spread constraints still count it.
    pub is_ready: bool,
    /// What pods may request; what those take that belong to the node is taken off.
    pub amounts: Amounts,
    /// Attributes beside labels and resources, with their values as they are written.
    pub marks: Vec<(String, String)>,
}

impl<'o> Node<'o> {
    fn new(
        Object {
            metadata,
            spec,
            status,
            ..
        }: &'o NodeObject,
    ) -> Self {
        let mut labels = metadata.labels.clone();
        labels
            .entry(HOSTNAME.to_owned())
            .or_insert_with(|| metadata.name.clone());
        let mut taints = spec.taints.clone();
        let is_ready = !is_not_ready(&status.conditions);
        // The cluster adds these taints by itself, but a file may lack them.
        let has = |key: &str| spec.taints.iter().any(|taint| taint.key == key);
        // A node that is being deleted will not keep new pods.
        let is_closed = spec.unschedulable || metadata.deletion_timestamp.is_some();
        let implied = [
            (UNSCHEDULABLE, is_closed),
            (NOT_READY, !is_ready && !has(UNREACHABLE)),
        ];
        for (key, _) in implied
            .into_iter()
            .filter(|(key, holds)| *holds && !has(key))
        {
            taints.push(Taint {
                key: key.into(),
                value: String::new(),
                effect: "NoSchedule".into(),
            });
        }
        let amounts = if status.allocatable.is_empty() {
            &status.capacity
        } else {
            &status.allocatable
        };
        let amounts = if is_ready {
            amounts.clone()
        } else {
            Amounts::new()
        };
        Self {
            name: &metadata.name,
            labels,
            taints,
            is_ready,
            amounts,
            marks: Vec::new(),
        }
    }

    /// Sets aside what a pod needs that never leaves it.
    pub fn take(&mut self, needs: &Amounts) {
        for (resource, free) in &mut self.amounts {
            free.0 = (free.0 - needs.get(resource).map_or(0, |amount| amount.0)).max(0);
        }
    }

    /// Whether it takes no new pods, or is about to be removed.
    pub fn is_cordoned(&self) -> bool {
        self.taints
            .iter()
            .any(|taint| taint.key == UNSCHEDULABLE || LEAVING.contains(&&*taint.key))
    }

    /// The labels that it has by their old names only.
    fn only_old_labels(&self) -> impl Iterator<Item = &String> {
        self.labels
            .keys()
            .filter(|label| !self.labels.contains_key(current(label)))
    }

    /// Its zone or region, by the present or the old name of that label.
    pub fn place(&self, label: &str) -> Option<&String> {
        let old = || {
            self.labels
                .iter()
                .find(|(own, _)| current(own) == label)
                .map(|(_, value)| value)
        };
        self.labels.get(label).or_else(old)
    }

    /// Whether it meets all of a term. A term without any demand fits no node.
    pub fn meets(
        &self,
        NodeSelectorTerm {
            match_expressions,
            match_fields,
        }: &NodeSelectorTerm,
    ) -> bool {
        let fields = || Labels::from([("metadata.name".to_owned(), self.name.to_owned())]);
        !(match_expressions.is_empty() && match_fields.is_empty())
            && match_expressions
                .iter()
                .all(|expression| expression.matches(&self.labels))
            && match_fields
                .iter()
                .all(|expression| expression.matches(&fields()))
    }

    /// Whether it meets one of the terms, if any are required.
    pub fn meets_any(&self, required: &Option<NodeSelector>) -> bool {
        required.as_ref().is_none_or(|terms| {
            terms
                .node_selector_terms
                .iter()
                .any(|term| self.meets(term))
        })
    }

    /// Whether the selector and the required affinity of a pod allow it.
    pub fn is_selected_by(&self, pod: &PodSpec) -> bool {
        has_all(&self.labels, &pod.node_selector)
            && self.meets_any(&pod.affinity.node_affinity.required)
    }

    /// Whether a pod tolerates all taints that would keep it away.
    pub fn is_tolerated_by(&self, pod: &PodSpec) -> bool {
        pod.tolerates_all(&self.taints)
    }

    /// Whether a pod may run on it, however full it is.
    pub fn is_open_to(&self, pod: &PodSpec) -> bool {
        self.is_selected_by(pod) && self.is_tolerated_by(pod)
    }
}

/// All nodes.
#[derive(Default)]
pub(super) struct Cluster<'o> {
    pub nodes: Vec<Node<'o>>,
    /// The position of each node that is ready, by name.
    positions: BTreeMap<&'o str, usize>,
    /// The pods that a DaemonSet has preempted, by their numbers.
    pub preempted: BTreeSet<usize>,
    /// The labels that become attributes, with their names as such.
    pub labels: BTreeMap<String, String>,
    /// The same for resources.
    pub resources: BTreeMap<String, String>,
    /// The resources that are counted in bytes.
    pub in_bytes: BTreeSet<String>,
    /// Attributes that only some nodes have, by the prefix of their names and the positions of
    /// these nodes.
    marks: BTreeMap<(String, Vec<usize>), String>,
    mark_names: BTreeSet<String>,
}

impl<'o> Cluster<'o> {
    pub fn new(objects: &'o Objects, warnings: &mut Warnings) -> Self {
        let not_ready = objects
            .nodes
            .values()
            .filter(|node| is_not_ready(&node.status.conditions));
        if let [
            Object {
                metadata, place, ..
            },
            more @ ..,
        ] = &not_ready.collect_vec()[..]
        {
            let more = if more.is_empty() {
                String::new()
            } else {
                format!(", like {} more", more.len())
            };
            warnings.push(format!(
                "{place}: the node {} is not ready{more}: it runs no pods",
                metadata.name
            ));
        }
        let leaving = objects
            .nodes
            .values()
            .find(|node| node.metadata.deletion_timestamp.is_some());
        warnings.extend(leaving.map(
            |Object {
                 metadata, place, ..
             }| {
                format!(
                    "{place}: nodes that are being deleted, such as {}, count as cordoned",
                    metadata.name
                )
            },
        ));
        let mut cluster = Self {
            nodes: objects.nodes.values().map(Node::new).collect(),
            ..Self::default()
        };
        let hosts = cluster
            .nodes
            .iter()
            .map(|node| &node.labels[HOSTNAME])
            .zip(objects.nodes.values());
        warnings.extend(hosts.duplicates_by(|(host, _)| *host).next().map(
            |(host, Object { place, .. })| {
                format!(
                    "{place}: several nodes have the label {HOSTNAME}={host}; Kubernetes treats \
                     them as one host in affinities and spread constraints, but here they are \
                     separate"
                )
            },
        ));
        let requests = objects
            .pods_and_templates()
            .flat_map(|pod| pod.spec.requests());
        let max_requested = Amounts::from_iter(requests.into_grouping_map().max());
        for (position, node) in cluster
            .nodes
            .iter_mut()
            .enumerate()
            .filter(|(_, node)| node.is_ready)
        {
            let ports = max_requested
                .keys()
                .filter(|resource| resource.starts_with(PORT));
            node.amounts
                .extend(ports.map(|port| (port.clone(), Quantity::ONE)));
            cluster.positions.insert(node.name, position);
        }
        // Beside what pods request: cores, memory and pods, and what nodes have of their own kinds,
        // such as GPUs.
        let offered = cluster
            .nodes
            .iter()
            .flat_map(|node| node.amounts.keys())
            .unique();
        let offered = offered.filter(|name| {
            STANDARD_RESOURCES.contains(&name.as_str()) || (name.contains('/') && cluster.has(name))
        });
        cluster.resources = names(
            offered
                .chain(max_requested.keys())
                .map(String::as_str)
                .collect(),
            &[],
        );
        // A request may be a typo, so it counts only for what no node has.
        let only_requested = max_requested
            .iter()
            .filter(|(resource, _)| !cluster.has(resource));
        let amounts = cluster
            .nodes
            .iter()
            .flat_map(|node| &node.amounts)
            .chain(only_requested);
        let in_bytes = amounts
            .filter(|(resource, amount)| is_bytes(resource, **amount))
            .map(|(resource, _)| resource);
        cluster.in_bytes = in_bytes.unique().cloned().collect();
        let taken = cluster.resources.values().map(String::as_str).collect_vec();
        cluster.labels = names(cluster.useful_labels(objects), &taken);
        cluster.warn_about_old_labels(warnings);
        cluster.warn_about_annotations(objects, warnings);
        cluster
    }

    /// Labels that pods ask for, zones and regions, and those that divide the nodes into groups.
    fn useful_labels(&self, objects: &Objects) -> BTreeSet<&str> {
        let asked = objects
            .pods_and_templates()
            .flat_map(|pod| pod.spec.labels_of_nodes());
        let asked: BTreeSet<&str> = asked.map(String::as_str).collect();
        let only_old: BTreeSet<&String> =
            self.nodes.iter().flat_map(Node::only_old_labels).collect();
        let mut values: BTreeMap<&str, Vec<&String>> = BTreeMap::new();
        for (label, value) in self.nodes.iter().flat_map(|node| &node.labels) {
            values.entry(label).or_default().push(value);
        }
        values.retain(|label, values| {
            let divides = !values.iter().all_unique()
                && (values.len() < self.nodes.len() || !values.iter().all_equal());
            let is_copy = current(label) != *label && !only_old.iter().any(|old| old == label);
            let is_telling = !is_copy && (divides || [ZONE, REGION].contains(&current(label)));
            *label != HOSTNAME && (is_telling || asked.contains(label))
        });
        values.into_keys().collect()
    }

    /// Tells of annotations that look like requests: some schedulers beside that of Kubernetes
    /// count them.
    fn warn_about_annotations(&self, objects: &Objects, warnings: &mut Warnings) {
        let mut like_requests: IndexMap<&String, (&String, usize)> = IndexMap::new();
        for Object {
            metadata, place, ..
        } in objects.pods_and_templates()
        {
            for (name, value) in &metadata.annotations {
                let is_resource = self.resources.contains_key(name) || short(name).contains("gpu");
                if is_resource && Quantity::parse(value).is_some() {
                    like_requests.entry(name).or_insert((place, 0)).1 += 1;
                }
            }
        }
        for (name, (place, count)) in like_requests {
            let more = if count == 1 {
                String::new()
            } else {
                format!(", here and in {} more", count - 1)
            };
            let advice = "Kubernetes does not count it; if your scheduler does, add it to `demand`";
            warnings.push(format!(
                "{place}: the annotation {name} looks like a request{more}. {advice}"
            ));
        }
    }

    /// Tells of nodes that a choice by the present name of a label would miss.
    fn warn_about_old_labels(&self, warnings: &mut Warnings) {
        let old = self
            .nodes
            .iter()
            .flat_map(|node| node.only_old_labels().map(|label| (label, node.name)));
        for (label, node) in old
            .unique_by(|(label, _)| *label)
            .filter(|(label, _)| self.labels.contains_key(current(label)))
        {
            let present = current(label);
            warnings.push(format!(
                "nodes such as {node} have the old label {label}, but not {present}; choices and \
                 rules by that label leave them out"
            ));
        }
    }

    /// The attribute that a label became; `None` for the name of the node itself.
    pub fn attribute(&self, label: &str) -> Option<&str> {
        self.labels.get(label).map(String::as_str)
    }

    /// The same or, if no node has the label, a name that stands for nothing else.
    pub fn name_of(&self, label: &str) -> String {
        let taken = self
            .labels
            .values()
            .chain(self.resources.values())
            .map(String::as_str)
            .collect_vec();
        self.attribute(label).map_or_else(
            || names([label].into(), &taken)[label].clone(),
            str::to_owned,
        )
    }

    /// The position of the node on which a pod runs, if that node is there and ready.
    pub fn node_of(&self, pod: &PodSpec) -> Option<usize> {
        self.positions.get(&*pod.node_name).copied()
    }

    /// The same, unless the pod was preempted there.
    pub fn runs(&self, pod: &Pod) -> Option<usize> {
        self.node_of(&pod.spec)
            .filter(|_| !self.preempted.contains(&pod.number))
    }

    /// Whether any node has some of a resource.
    pub fn has(&self, resource: &str) -> bool {
        self.nodes.iter().any(|node| {
            node.amounts
                .get(resource)
                .is_some_and(|amount| amount.0 > 0)
        })
    }

    /// Whether something holds, for each node.
    pub fn which(&self, holds: impl Fn(&Node) -> bool) -> Vec<bool> {
        self.nodes.iter().map(holds).collect()
    }

    /// Gives some nodes an attribute, and returns its name: this one, or another if it has a
    /// different meaning already.
    ///
    /// If just these nodes have `fits:web` already, it also stands for `fits:cart`. Otherwise
    /// thousands of workloads with the same affinity would make a scenario too large to read.
    pub fn mark(&mut self, name: &str, nodes: &[bool]) -> String {
        let prefix = name.split_once(':').map_or(name, |(prefix, _)| prefix);
        let key = (
            prefix.to_owned(),
            nodes.iter().positions(|holds| *holds).collect_vec(),
        );
        if let Some(known) = self.marks.get(&key) {
            return known.clone();
        }
        let mut names = [name.to_owned()]
            .into_iter()
            .chain((2..).map(|number| format!("{name}-{number}")));
        let name = names
            .find(|name| self.mark_names.insert(name.clone()))
            .expect("there are many numbers");
        for node in &key.1 {
            self.nodes[*node]
                .marks
                .push((name.clone(), "true".to_owned()));
        }
        self.marks.insert(key, name.clone());
        name
    }
}

/// The present name of a label. Only for volumes does Kubernetes take both for the same.
pub(super) fn current(label: &str) -> &str {
    match label {
        "beta.kubernetes.io/arch" => "kubernetes.io/arch",
        "beta.kubernetes.io/instance-type" => "node.kubernetes.io/instance-type",
        "beta.kubernetes.io/os" => "kubernetes.io/os",
        "failure-domain.beta.kubernetes.io/region" => REGION,
        "failure-domain.beta.kubernetes.io/zone" => ZONE,
        _ => label,
    }
}

/// What follows the last `/`.
pub(super) fn short(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

/// For each full name the short one where that is clear and not taken, otherwise the full one. The
/// old name of a label gives way to the present one.
pub(super) fn names(full: BTreeSet<&str>, taken: &[&str]) -> BTreeMap<String, String> {
    let is_current = |name: &str| current(name) == name || !full.contains(current(name));
    let uses = full
        .iter()
        .filter(|name| is_current(name))
        .map(|name| short(name))
        .counts();
    let shown = |name: &str| match short(name) {
        brief if is_current(name) && uses[brief] == 1 && !taken.contains(&brief) => {
            brief.to_owned()
        }
        _ if taken.contains(&name) => format!("label:{name}"),
        _ => name.to_owned(),
    };
    full.iter()
        .map(|name| ((*name).to_owned(), shown(name)))
        .collect()
}
