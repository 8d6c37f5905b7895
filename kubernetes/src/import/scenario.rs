//! The text of the scenario: first what people change, last the long list of nodes.

use huddle_problem::diagnostic::escaped;
use huddle_problem::model::order::OrderItems;
use itertools::{Itertools, chain};

use super::Source;
use super::cluster::{Cluster, Node, REGION, STANDARD_RESOURCES, ZONE};
use super::kinds::Kind;
use super::network::{self, WITHIN_ZONE};
use super::quantity::{Amounts, Quantity};
use super::rules::{self, Rules};
use super::warnings::{Warning, Warnings};
use huddle_problem::model::MAX_DEMAND;
use huddle_scenario::MAX_TOTAL_AMOUNT;
use huddle_scenario::writing::{self, MAX_WIDTH, braces, brackets, lines, text};

/// The most units of a resource that a node can have.
const MAX_UNITS: i128 = 1_024_000;

/// Every node bids on every pod up to so many pairs of them. Beyond that, the messages would take
/// far longer to simulate than the placement.
const MAX_BIDS: usize = 100_000;

const BY_BIDDING: &str = "\
# No scheduler places the jobs: nodes bid for them, as much as the scheduler of Kubernetes would give them points.
credits: least_allocated
bidding: {strategy: {contract_net: {reach: all}}}
";

const BY_A_SCHEDULER: &str = "\
# One scheduler places the jobs, by the points that the scheduler of Kubernetes would give to nodes. To let the nodes
# bid instead, write {contract_net: {reach: 2}}; with `reach: all`, a cluster of this size takes long.
credits: least_allocated
bidding: {strategy: central}
";

/// The kind that stands in for pods if there are none.
pub(super) const EXAMPLE: &str = "example";

pub(super) fn write(
    name: &str,
    sources: &[Source],
    cluster: &Cluster,
    kinds: &[Kind],
    rules: &[Rules],
    warnings: &mut Warnings,
) -> String {
    let mut jobs: String = kinds
        .iter()
        .zip(rules)
        .map(|(kind, rules)| job(kind, rules, cluster))
        .collect();
    if kinds.is_empty() {
        warnings.push(Warning::OfScenario(format!(
            "there are no pods in these files: the kind `{EXAMPLE}` stands in for them"
        )));
        let replicas = cluster.nodes.len().min(100);
        jobs = format!(
            "    {EXAMPLE}: {{replicas: {replicas}, demand: {{cpu: 1, memory: 1024, pods: 1}}}}\n"
        );
    }
    warnings.extend(
        kinds
            .iter()
            .filter_map(|kind| warn_about_huge_request(kind, cluster)),
    );
    let files = sources
        .iter()
        .map(|source| escaped(&source.file.display().to_string()))
        .join(", ");
    let notes = lines(
        "# Note: ",
        warnings.sentences().map(|warning| escaped(&warning)),
    );
    let resources = braces(resources(cluster).map(|(resource, attribute)| {
        let mut amounts = cluster
            .nodes
            .iter()
            .filter_map(|node| node.amounts.get(resource));
        let in_units = resource.contains('/')
            && !cluster.in_bytes.contains(resource)
            && amounts.all(|amount| amount.0 <= MAX_UNITS);
        format!(
            "{}: {}",
            text(attribute),
            braces(in_units.then_some("units: true"))
        )
    }));
    let pods: usize = kinds.iter().map(|kind| kind.replicas).sum();
    let placement = if pods.saturating_mul(cluster.nodes.len()) <= MAX_BIDS {
        BY_BIDDING
    } else {
        BY_A_SCHEDULER
    };
    let title = writing::name(name);
    let container = container(cluster);
    format!(
        "# Made by `huddle import` of Kubernetes objects in {files}.\n# Run it:  huddle run \
         {name}.yaml\n{notes}version: 1\nname: {title}\n\n# Cores, memory in MiB, and the number \
         of pods; of each what a node has for pods.\nresources: {resources}\n\n# Each Deployment, \
         StatefulSet, Job or single pod is a kind of job. They are placed one after another. \
         Those without a place wait.\nworkload:\n  order: listed\n  arrivals: {{interval: \
         10ms}}\n  when_full: wait\n  overtaking: true\n  jobs:\n{jobs}\n{placement}\n# How nodes reach each other is not in the files. These links are made up: \
         a few between the nodes of a zone, and slower ones\n# from zone to zone. Replace them, \
         or the latencies, with your own.\n{container}"
    )
}

/// A kind of job: on one line if it fits there and has only simple rules.
fn job(
    kind: &Kind,
    Rules {
        taints,
        fits,
        conditions,
    }: &Rules,
    cluster: &Cluster,
) -> String {
    let Kind {
        replicas,
        running,
        requests,
        scored,
        spec,
        available,
        ..
    } = kind;
    let counts_as_other = scored
        .iter()
        .any(|(resource, amount)| requests.get(resource) != Some(amount));
    let nodes = running
        .iter()
        .map(|node| writing::name(cluster.nodes[*node].name));
    let is_simple = conditions.is_empty() && taints.is_empty();
    let simple = fits
        .iter()
        .map(|(attribute, values)| format!("{}: {values}", text(attribute)));
    let fields = [
        (*replicas > 1).then(|| format!("replicas: {replicas}")),
        (!running.is_empty()).then(|| format!("running: {}", brackets(nodes))),
        Some(format!(
            "demand: {}",
            braces(amounts(requests, cluster, false))
        )),
        counts_as_other.then(|| format!("counts_as: {}", braces(amounts(scored, cluster, false)))),
        spec.priority
            .filter(|priority| *priority != 0)
            .map(|priority| format!("priority: {priority}")),
        (spec.preemption_policy == "Never").then(|| "preempts: false".to_owned()),
        (*available > 0).then(|| format!("available: {available}")),
        kind.reach
            .held
            .as_ref()
            .map(|held| format!("held: {}", text(held))),
        (is_simple && !fits.is_empty()).then(|| format!("where: {}", braces(simple))),
    ];
    let name = writing::name(&kind.name);
    let fields = fields.iter().flatten();
    let line = format!("    {name}: {}\n", braces(fields.clone()));
    let block = format!("    {name}:\n{}", lines("      ", fields));
    if is_simple {
        return if line.chars().count() <= MAX_WIDTH {
            line
        } else {
            block
        };
    }
    let fits = fits
        .iter()
        .map(|(attribute, values)| rules::test("in", attribute, Some(values), None))
        .collect_vec();
    format!(
        "{block}      where:\n{}",
        lines("        - ", chain!(taints, &fits, conditions))
    )
}

/// The resources that count, with their names as attributes; the usual ones first.
fn resources<'c>(cluster: &'c Cluster) -> impl Iterator<Item = (&'c String, &'c String)> {
    cluster
        .resources
        .iter()
        .ordered_by_key(|(resource, _)| !STANDARD_RESOURCES.contains(&resource.as_str()))
}

/// Amounts of the resources that count. What a node has none of is left out, unless no node has
/// any: then all say so, since some pod asks for it.
fn amounts(amounts: &Amounts, cluster: &Cluster, is_supply: bool) -> impl Iterator<Item = String> {
    resources(cluster).filter_map(move |(resource, attribute)| {
        let amount = amounts.get(resource).copied().unwrap_or_default();
        let is_shown = amount.0 != 0 || (is_supply && !cluster.has(resource));
        // Virtual nodes say that they have exabytes. A request that is cut down must still not fit.
        let max_supply = (MAX_TOTAL_AMOUNT / cluster.nodes.len() as f64)
            .floor()
            .min(MAX_DEMAND - 1.0);
        let most = if is_supply { max_supply } else { MAX_DEMAND };
        let amount = amount
            .shown(cluster.in_bytes.contains(resource), is_supply)
            .min(most);
        is_shown.then(|| format!("{}: {amount}", text(attribute)))
    })
}

/// A warning if pods request more than a scenario can say, as after a typo in a unit.
fn warn_about_huge_request(
    Kind {
        requests,
        place,
        name,
        ..
    }: &Kind,
    cluster: &Cluster,
) -> Option<String> {
    let is_beyond = |(resource, amount): &(&String, &Quantity)| {
        amount.shown(cluster.in_bytes.contains(*resource), false) > MAX_DEMAND
    };
    let (resource, _) = requests.iter().find(is_beyond)?;
    Some(format!(
        "{place}: {name} requests more {resource} than can be counted here, so it gets no node, \
         and what it lacks is not exact"
    ))
}

/// The sections `network` and `container`.
fn container(cluster: &Cluster) -> String {
    let links = network::links(cluster);
    let latency = if links.iter().any(|(_, latency)| latency.is_some()) {
        format!("{{attribute: delay, default: {WITHIN_ZONE}}}")
    } else {
        WITHIN_ZONE.to_owned()
    };
    let edges = writing::edges(links.iter().map(|(ends, latency)| {
        let [from, to] = ends.map(|node| writing::name(cluster.nodes[node].name));
        latency.map_or_else(
            || brackets([&from, &to]),
            |delay| format!("{{from: {from}, to: {to}, delay: {delay}}}"),
        )
    }));
    let labels = cluster
        .labels
        .iter()
        .ordered_by_key(|(label, _)| ![REGION, ZONE].contains(&label.as_str()));
    let line = |node: &Node| {
        let labels = labels
            .clone()
            .filter_map(|(label, attribute)| Some((attribute, text(node.labels.get(label)?))));
        let marks = node
            .marks
            .iter()
            .map(|(attribute, value)| (attribute, value.clone()));
        let attributes = labels
            .chain(marks)
            .map(|(attribute, value)| format!("{}: {value}", text(attribute)));
        format!(
            "{}: {}",
            writing::name(node.name),
            braces(attributes.chain(amounts(&node.amounts, cluster, true)))
        )
    };
    format!(
        "network: {{latency: {latency}}}\ncontainer:\n  nodes:\n{}{edges}",
        lines("    ", cluster.nodes.iter().map(line))
    )
}
