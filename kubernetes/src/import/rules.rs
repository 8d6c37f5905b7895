//! Where the copies of each kind may run, and where they would rather: selectors, affinity, taints
//! and spreading, as conditions.
//!
//! Conditions are in the order in which the scheduler checks them. Preferences have the weights of
//! Kubernetes, which `least_allocated` counts as it does.

mod affinity;
mod spreading;

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::order::OrderItems;
use huddle_problem::workload::refusal::{TAINT, VOLUMES};
use itertools::Itertools;

use super::api::{NodeSelectorTerm, PreferredSchedulingTerm, Requirement, Taint};
use super::cluster::{Cluster, HOSTNAME, ZONE, names};
use super::kinds::{Kind, Pods};
use super::objects::Objects;
use super::warnings::Warnings;
use huddle_scenario::writing::{braces, brackets, text, texts};

/// The conditions of one kind, as they are written.
#[derive(Default)]
pub(super) struct Rules {
    /// Taints that keep copies away.
    pub taints: Vec<String>,
    /// Attributes with the list of values that fit.
    pub fits: BTreeMap<String, String>,
    /// Other conditions.
    pub conditions: Vec<String>,
}

/// The conditions of all kinds.
pub(super) fn of_all(
    all_pods: &Pods,
    cluster: &mut Cluster,
    objects: &Objects,
    warnings: &mut Warnings,
) -> Vec<Rules> {
    let taints = [true, false]
        .into_iter()
        .flat_map(|is_hard| mark_taints(cluster, is_hard))
        .collect_vec();
    // Most kinds select the same nodes and ask for the same labels. Looking at these once saves up
    // to a third of a large import.
    let mut selections = Vec::new();
    let is_common = |label: &&String| {
        cluster
            .nodes
            .iter()
            .all(|node| node.labels.contains_key(*label))
    };
    let common = &cluster.nodes[0]
        .labels
        .keys()
        .filter(is_common)
        .cloned()
        .collect();
    let rules = all_pods.kinds.iter().enumerate().map(|(own, kind)| {
        let asks = (
            &kind.spec.node_selector,
            &kind.spec.affinity.node_affinity.required,
        );
        let known = selections
            .iter()
            .position(|(other, _)| *other == asks)
            .unwrap_or_else(|| {
                selections.push((asks, cluster.which(|node| node.is_selected_by(kind.spec))));
                selections.len() - 1
            });
        let selected = &selections[known].1;
        let open = cluster
            .nodes
            .iter()
            .zip(selected)
            .map(|(node, is_selected)| *is_selected && node.is_tolerated_by(kind.spec))
            .collect();
        let mut writer = Writer {
            own,
            kind,
            all_pods,
            objects,
            common,
            selected,
            open,
            cluster,
            warnings,
            rules: Rules::default(),
        };
        for attribute in &taints {
            writer.taints(attribute);
        }
        writer.nodes();
        // Affinity to pods is checked last, but closes nodes that a spread would count.
        let count = writer.rules.conditions.len();
        writer.pods();
        let last = writer.rules.conditions.split_off(count);
        writer.spreading();
        writer.rules.conditions.extend(last);
        writer.rules
    });
    rules.collect()
}

/// The attribute of nodes that stands for the hard taints of one key, or for those that only advise
/// against a node.
struct TaintAttribute {
    name: String,
    is_hard: bool,
    /// Its values, each with the taints that it stands for on some node.
    values: Vec<(String, Vec<Taint>)>,
}

/// Writes hard taints, or the others, into the attributes of nodes.
fn mark_taints(cluster: &mut Cluster, is_hard: bool) -> Vec<TaintAttribute> {
    let all = cluster
        .nodes
        .iter()
        .flat_map(|node| &node.taints)
        .filter(|taint| taint.is_hard() == is_hard);
    let all = all.cloned().collect_vec();
    let attributes = names(all.iter().map(|taint| &*taint.key).collect(), &[])
        .into_iter()
        .map(|(key, name)| {
            let name = format!("{}{name}", if is_hard { TAINT } else { "avoid:" });
            let is_selected = |taint: &&Taint| taint.key == key && taint.is_hard() == is_hard;
            let has_one_effect = all
                .iter()
                .filter(is_selected)
                .map(|taint| &taint.effect)
                .all_equal();
            // The effect stands for a missing value, and beside the value where the key occurs with
            // several effects.
            let value = |Taint { value, effect, .. }: &Taint| match value.as_str() {
                "" => effect.clone(),
                _ if has_one_effect => value.clone(),
                _ => format!("{value}:{effect}"),
            };
            let mut values = Vec::new();
            for node in &mut cluster.nodes {
                let taints = node
                    .taints
                    .iter()
                    .filter(is_selected)
                    .cloned()
                    .collect_vec();
                let Some(first) = taints.first() else {
                    continue;
                };
                let shown = text(&if is_hard {
                    taints.iter().map(value).join(",")
                } else {
                    value(first)
                });
                node.marks.push((name.clone(), shown.clone()));
                if is_hard {
                    values.push((shown, taints));
                } else {
                    values.extend(taints.into_iter().map(|taint| (value(&taint), vec![taint])));
                }
            }
            TaintAttribute {
                name,
                is_hard,
                values,
            }
        });
    attributes.collect()
}

/// Writes the conditions of one kind.
struct Writer<'w, 'c> {
    /// The position of the kind.
    own: usize,
    kind: &'w Kind<'w>,
    all_pods: &'w Pods<'w>,
    objects: &'w Objects,
    /// The labels that all nodes have.
    common: &'w BTreeSet<String>,
    /// Whether the selector and the required affinity of the kind allow each node.
    selected: &'w [bool],
    /// Whether copies may run on each node, however full it is.
    open: Vec<bool>,
    cluster: &'w mut Cluster<'c>,
    warnings: &'w mut Warnings,
    rules: Rules,
}

/// A condition; with a weight it is a preference.
fn condition(key: &str, fields: impl IntoIterator<Item = String>, weight: Option<f64>) -> String {
    let soft = weight.map(|_| "enforce: soft".to_owned());
    let weight = weight
        .filter(|weight| *weight != 1.0)
        .map(|weight| format!("weight: {weight}"));
    format!(
        "{key}: {}",
        braces(fields.into_iter().chain(soft).chain(weight))
    )
}

/// A condition on an attribute of nodes.
pub(super) fn test(key: &str, attribute: &str, value: Option<&str>, weight: Option<f64>) -> String {
    let fields = [
        Some(format!("attribute: {}", text(attribute))),
        value.map(|value| format!("value: {value}")),
    ];
    condition(key, fields.into_iter().flatten(), weight)
}

impl Writer<'_, '_> {
    fn add_test(&mut self, key: &str, attribute: &str, value: Option<&str>, weight: Option<f64>) {
        self.rules
            .conditions
            .push(test(key, attribute, value, weight));
    }

    /// Taints that the kind does not tolerate.
    fn taints(
        &mut self,
        TaintAttribute {
            name,
            is_hard,
            values,
        }: &TaintAttribute,
    ) {
        let is_tolerated =
            |taints: &[Taint]| taints.iter().all(|taint| self.kind.spec.tolerates(taint));
        let (tolerated, refused): (Vec<_>, Vec<_>) =
            values.iter().partition(|(_, taints)| is_tolerated(taints));
        let refused: BTreeSet<&String> = refused.into_iter().map(|(value, _)| value).collect();
        let (list, weight) = if *is_hard {
            (&mut self.rules.taints, None)
        } else {
            (&mut self.rules.conditions, Some(1.0))
        };
        list.extend(match (refused.len(), tolerated.len()) {
            (0, _) => None,
            (_, 0) => Some(test("not_exists", name, None, weight)),
            _ => Some(test(
                "not_in",
                name,
                Some(&if *is_hard {
                    brackets(refused)
                } else {
                    texts(refused)
                }),
                weight,
            )),
        });
    }

    /// Node selectors, node affinity, and the nodes that can use its volumes.
    fn nodes(&mut self) {
        let Kind { spec, reach, .. } = self.kind;
        let affinity = &spec.affinity.node_affinity;
        for (key, value) in &spec.node_selector {
            self.label(&Requirement::new(key, "In", [value]), None);
        }
        match affinity
            .required
            .as_ref()
            .map(|terms| &terms.node_selector_terms[..])
        {
            None => {}
            Some(
                [
                    NodeSelectorTerm {
                        match_expressions,
                        match_fields,
                    },
                ],
            ) if match_fields.is_empty() && !match_expressions.is_empty() => {
                for expression in match_expressions {
                    self.label(expression, None);
                }
            }
            Some(_) => self.marked(
                "fits",
                &self
                    .cluster
                    .which(|node| node.meets_any(&affinity.required)),
                None,
            ),
        }
        for PreferredSchedulingTerm { weight, preference } in &affinity.preferred {
            match (
                &preference.match_expressions[..],
                &preference.match_fields[..],
            ) {
                ([], []) => {}
                // Soft conditions that something is missing count as taints do.
                ([only], []) if !["NotIn", "DoesNotExist"].contains(&&*only.operator) => {
                    self.label(only, Some(*weight));
                }
                _ => self.marked(
                    "suits",
                    &self.cluster.which(|node| node.meets(preference)),
                    Some(*weight),
                ),
            }
        }
        if !reach.nodes.is_empty() {
            // Each pod of a StatefulSet is a kind, and most have their disks in one of a few zones.
            // So the attribute is named after that.
            let nodes = self
                .cluster
                .nodes
                .iter()
                .zip(&reach.nodes)
                .filter(|(_, is_reached)| **is_reached);
            let place = match nodes.map(|(node, _)| node).exactly_one() {
                Ok(only) => Some(only.name),
                Err(nodes) => nodes
                    .map(|node| node.labels.get(ZONE).map(String::as_str))
                    .all_equal_value()
                    .ok()
                    .flatten(),
            };
            self.marked_as(
                &format!("{VOLUMES}{}", place.unwrap_or(&self.kind.name)),
                &reach.nodes,
                None,
            );
        }
    }

    /// For what no condition can express: an attribute of the nodes for which it holds.
    fn marked(&mut self, what: &str, nodes: &[bool], weight: Option<f64>) {
        self.marked_as(&format!("{what}:{}", self.kind.name), nodes, weight);
    }

    fn marked_as(&mut self, name: &str, nodes: &[bool], weight: Option<f64>) {
        for (open, holds) in self.open.iter_mut().zip(nodes) {
            *open &= *holds || weight.is_some();
        }
        let attribute = self.cluster.mark(name, nodes);
        self.add_test("exists", &attribute, None, weight);
    }

    /// A condition on a label.
    fn label(
        &mut self,
        expression @ Requirement {
            key,
            operator,
            values,
        }: &Requirement,
        weight: Option<f64>,
    ) {
        if key == HOSTNAME {
            return self.marked(
                "fits",
                &self.cluster.which(|node| expression.matches(&node.labels)),
                weight,
            );
        }
        let is_known = self.cluster.attribute(key).is_some();
        let name = self.cluster.name_of(key);
        let values = match operator.as_str() {
            "NotIn" | "DoesNotExist" if !is_known => return,
            "NotIn" => return self.add_test("not_in", &name, Some(&texts(values)), weight),
            "DoesNotExist" => return self.add_test("not_exists", &name, None, weight),
            "Exists" => return self.add_test("exists", &name, None, weight),
            // What no node has fits none.
            _ if !is_known => {
                return self.add_test(
                    "exists",
                    &format!("{name}={}", values.join("|")),
                    None,
                    weight,
                );
            }
            "In" => values.clone(),
            // Labels are text, so that the numbers that fit are listed.
            _ => {
                let fitting = self
                    .cluster
                    .nodes
                    .iter()
                    .filter(|node| expression.matches(&node.labels));
                fitting
                    .filter_map(|node| node.labels.get(key))
                    .ordered()
                    .dedup()
                    .cloned()
                    .collect()
            }
        };
        match &values[..] {
            [] if operator != "In" => self.marked("fits", &self.cluster.which(|_| false), weight),
            _ if weight.is_none() && !self.rules.fits.contains_key(&name) => {
                self.rules.fits.insert(name, texts(&values));
            }
            [value] => self.add_test("eq", &name, Some(&text(value)), weight),
            _ => self.add_test("in", &name, Some(&texts(&values)), weight),
        }
    }

    /// Rules out nodes without a label.
    fn needs_label(&mut self, label: &str) {
        for (open, node) in self.open.iter_mut().zip(&self.cluster.nodes) {
            *open &= node.labels.contains_key(label);
        }
        self.rules
            .conditions
            .push(test("exists", &self.cluster.name_of(label), None, None));
    }

    /// The positions of the kinds for which something holds.
    fn kinds_where(&self, holds: impl Fn(&Kind) -> bool) -> Vec<usize> {
        self.all_pods.kinds.iter().positions(holds).collect()
    }

    /// The fields that say which pods count and by which label. `jobs` is left out where it names
    /// this kind alone and need not be there.
    fn scope(&self, kinds: &[usize], needs_jobs: bool, label: &str) -> Vec<String> {
        let names = kinds.iter().map(|kind| &self.all_pods.kinds[*kind].name);
        let jobs = (needs_jobs || kinds != [self.own]).then(|| format!("jobs: {}", texts(names)));
        jobs.into_iter()
            .chain(
                self.cluster
                    .attribute(label)
                    .map(|name| format!("attribute: {}", text(name))),
            )
            .collect()
    }
}
