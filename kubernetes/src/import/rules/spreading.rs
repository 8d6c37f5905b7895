//! Copies that are spread over zones, hosts or other places.

use itertools::Itertools;

use super::{Writer, condition};
use crate::import::api::{Labels, SOFT, TopologySpreadConstraint, has_all};
use crate::import::cluster::{HOSTNAME, Node, ZONE};
use crate::import::kinds::Kind;
use huddle_scenario::writing::text;

/// How the scheduler spreads the copies of a controller or service that says nothing about it: the
/// topologies, and their skews.
const SPREAD_BY_DEFAULT: [(&str, usize); 2] = [(ZONE, 5), (HOSTNAME, 3)];

/// The controllers whose pods it spreads in this way.
const SPREAD_CONTROLLERS: [&str; 4] = [
    "deployment",
    "replicaset",
    "replicationcontroller",
    "statefulset",
];

impl Writer<'_, '_> {
    /// Topology spread constraints, the hard ones first; and what the scheduler does without.
    pub fn spreading(&mut self) {
        let Kind { spec, owner, .. } = self.kind;
        if spec.topology_spread_constraints.is_empty() {
            return self.spread_by_default();
        }
        let (soft, hard): (Vec<_>, Vec<_>) = spec
            .topology_spread_constraints
            .iter()
            .partition(|spread| !spread.is_hard());
        for constraints in [hard, soft] {
            let labels = constraints
                .iter()
                .map(|constraint| constraint.topology_key.as_str())
                .collect_vec();
            for constraint in constraints {
                // Unlike elsewhere, an empty selector counts no pods.
                let selector = constraint
                    .label_selector
                    .as_ref()
                    .filter(|selector| !selector.is_empty());
                let selects =
                    |labels: &Labels| selector.is_some_and(|selector| selector.matches(labels));
                let kinds = self.kinds_where(|kind| {
                    kind.owner.namespace == owner.namespace && selects(&kind.owner.labels)
                });
                let mut node_bound = self
                    .all_pods
                    .node_bound
                    .iter()
                    .map(|(pod, _)| &pod.metadata);
                if node_bound.any(|pod| pod.namespace() == owner.namespace && selects(&pod.labels))
                {
                    self.warn(
                        "its topology spread constraint also counts pods of a DaemonSet; here, \
                         they are left out",
                    );
                }
                self.spread(constraint, &kinds, &labels, false);
            }
        }
    }

    /// The scheduler spreads the pods that the controller and all services of a pod have in common.
    fn spread_by_default(&mut self) {
        let Kind {
            owner, workload, ..
        } = self.kind;
        let services = self
            .objects
            .services
            .values()
            .filter(|service| service.metadata.namespace() == owner.namespace);
        let selectors = services
            .map(|service| &service.spec.selector)
            .filter(|wanted| has_all(&owner.labels, wanted));
        let common: Labels = selectors.flat_map(Labels::clone).collect();
        let is_controlled = SPREAD_CONTROLLERS.contains(&owner.kind.as_str());
        if !is_controlled && common.is_empty() {
            return;
        }
        let kinds = self.kinds_where(|other| {
            let is_related = (!is_controlled || other.workload == *workload)
                && other.owner.namespace == owner.namespace;
            is_related && has_all(&other.owner.labels, &common)
        });
        let copies: usize = kinds
            .iter()
            .map(|kind| self.all_pods.kinds[*kind].replicas)
            .sum();
        let lacks_zone = self.some_node_lacks(ZONE);
        // A single copy goes anywhere, but for nodes without a zone, which the scheduler finds
        // better.
        if copies > 1 || (lacks_zone && self.cluster.attribute(ZONE).is_some()) {
            for (label, max_skew) in SPREAD_BY_DEFAULT {
                let topology_key = label.to_owned();
                let when_unsatisfiable = SOFT.to_owned();
                let constraint = TopologySpreadConstraint {
                    topology_key,
                    max_skew,
                    when_unsatisfiable,
                    ..TopologySpreadConstraint::default()
                };
                self.spread(&constraint, &kinds, &[], lacks_zone);
            }
        }
    }

    fn some_node_lacks(&self, label: &str) -> bool {
        !self.common.contains(label)
    }

    /// A condition on how many copies more than elsewhere a place has. Places are those of the
    /// nodes that count: by default, those that selectors and affinity allow, whatever their
    /// taints. They also need all of these `labels`.
    fn spread(
        &mut self,
        constraint: &TopologySpreadConstraint,
        kinds: &[usize],
        labels: &[&str],
        anywhere: bool,
    ) {
        let label = constraint.topology_key.as_str();
        let is_soft = !constraint.is_hard();
        let labels = labels
            .iter()
            .copied()
            .filter(|label| self.some_node_lacks(label))
            .collect_vec();
        let counts = |(node, is_selected): (&Node, &bool)| {
            (constraint.node_affinity_policy == "Ignore" || *is_selected)
                && (constraint.counts_tainted_nodes() || node.is_tolerated_by(self.kind.spec))
                && labels.iter().all(|label| node.labels.contains_key(*label))
        };
        let counted = self
            .cluster
            .nodes
            .iter()
            .zip(self.selected)
            .map(counts)
            .collect_vec();
        // Without any pod or place to count, nodes still need the label, or are better with it.
        let has_pods = !kinds.is_empty() || (is_soft && self.some_node_lacks(label));
        let has_places = (label == HOSTNAME || self.cluster.attribute(label).is_some())
            && counted.contains(&true);
        if has_pods && has_places {
            let mut fields = self.scope(kinds, false, label);
            fields.push(format!("skew: {}", constraint.max_skew.max(1)));
            if !self.is_as_usual(label, kinds, &counted, is_soft) {
                fields.push(format!(
                    "over: {}",
                    text(&self.cluster.mark("counts", &counted))
                ));
            }
            let places = constraint.min_domains.filter(|places| *places > 1);
            fields.extend(places.map(|places| format!("places: {places}")));
            fields.extend((anywhere && label != HOSTNAME).then(|| "anywhere: true".to_owned()));
            self.rules
                .conditions
                .push(condition("spread", fields, is_soft.then_some(1.0)));
        } else if !is_soft && label != HOSTNAME {
            self.needs_label(&constraint.topology_key);
        }
    }

    /// Whether it makes no difference if the nodes that count are those on which copies may run.
    /// For a rule that must hold, these must be the same nodes, since a place can lose all of its
    /// open ones. Otherwise it is enough that no pod is where only one of the two holds.
    fn is_as_usual(&self, label: &str, kinds: &[usize], counted: &[bool], is_soft: bool) -> bool {
        let nodes = &self.cluster.nodes;
        let place = |node: usize| nodes[node].labels.get(label);
        let differ = (0..nodes.len())
            .filter(|node| counted[*node] != self.open[*node] && place(*node).is_some())
            .collect_vec();
        let may_be_there = |kind: &Kind| {
            differ
                .iter()
                .any(|node| kind.running.contains(node) || nodes[*node].is_open_to(kind.spec))
        };
        (differ.is_empty() || is_soft)
            && !kinds
                .iter()
                .any(|kind| may_be_there(&self.all_pods.kinds[*kind]))
    }
}
