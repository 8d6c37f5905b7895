//! Imports Kubernetes objects as one scenario: the nodes, and a kind of job for everything whose
//! pods run on them.
//!
//! ```text
//! files ──▶ documents ──▶ objects ──▶ admission ──┬──▶ cluster (nodes, labels, taints)
//!                                                 └──▶ workloads ──▶ kinds (with volumes, quotas)
//!                                                                      │
//!                                     plan ◀── scenario text ◀── rules ◀┘
//! ```
//!
//! Objects are those that `kubectl get -o json` or `-o yaml` prints, and manifests. Selectors of
//! pods are resolved to the kinds that they match, since all of them are known here. What a
//! scenario cannot express becomes a warning.

mod admission;
mod api;
mod budgets;
mod cluster;
mod document;
mod kinds;
mod manifest;
mod network;
mod objects;
mod quantity;
mod quotas;
mod rules;
mod scenario;
mod selector;
mod volumes;
mod warnings;
mod workloads;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use huddle_problem::diagnostic::{Diagnostic, Diagnostics};
use huddle_problem::plan::Plan;
use huddle_scenario::{Overrides, Specs};
use itertools::Itertools;

use crate::directory::{Directory, NodeBoundPods, Owner};
pub(crate) use api::Selector;
use cluster::Cluster;
use huddle_scenario::graph_stitcher::Converted;
use huddle_scenario::{source, writing};
use objects::Objects;
use warnings::Warnings;

/// The largest file of objects: some 400,000 pods.
const MAX_FILE_BYTES: u64 = 4 << 30;

/// Without CSINode objects, a node is trusted to attach so many volumes of a driver, or as many as
/// some node has now.
const ASSUMED_ATTACH_LIMIT: usize = 8;

/// What a plan is needed for. It decides whether manifests replace running pods, and which pods
/// count as alike.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Interest<'a> {
    /// Where pods go that have no node yet. Pending pods of a DaemonSet are jobs, too. Pods are of
    /// different kinds if this selector, which may be empty, could tell them apart.
    Waiting(&'a str),
    /// Where pods go if their nodes are taken away.
    Moves,
    /// Where more pods of the controller with this name would go. Its first kind is that of its
    /// next pod, even if no pod is like that yet.
    More(&'a str),
}

/// A file of objects.
#[derive(Clone, Debug)]
pub struct Source {
    /// Its name in diagnostics and warnings.
    pub file: PathBuf,
    /// Its content: JSON, or one or several YAML documents.
    pub text: String,
}

impl Source {
    /// Reads a file.
    ///
    /// # Errors
    /// When it is no text, or too large.
    pub fn read(path: &Path) -> Result<Self, Diagnostic> {
        Ok(Self {
            file: path.to_owned(),
            text: source::read_text_up_to(path, MAX_FILE_BYTES)?,
        })
    }

    /// Whether there are Kubernetes objects in it: they have an `apiVersion`, or at least a `kind`
    /// at the top level.
    pub fn has_objects(&self) -> bool {
        self.text.contains("apiVersion")
            || self.text.lines().any(|line| line.starts_with("kind:"))
            || document::in_json(&self.text).is_some_and(|objects| !objects.is_empty())
    }
}

/// Makes a scenario of this name from the objects of all files. Its text was read back as a
/// scenario before it is returned.
///
/// # Errors
/// Everything that is wrong with the files, each with its place.
pub fn adopt(sources: &[Source], name: &str, specs: &Specs) -> Result<Converted, Diagnostics> {
    let (text, warnings, _) = convert(sources, name, Interest::Waiting(""))?;
    let warnings = warnings.sentences().collect();
    Converted { text, warnings }.checked(specs)
}

/// The plan of the scenario that [`adopt`] makes, and what its nodes and jobs are called in the
/// cluster. Warnings for those who edit the scenario are left out.
///
/// # Errors
/// As for [`adopt`].
pub fn read(
    sources: &[Source],
    name: &str,
    interest: Interest,
    specs: &Specs,
) -> Result<(Plan, Directory), Diagnostics> {
    let (text, warnings, directory) = convert(sources, name, interest)?;
    let overrides = Overrides {
        // The answer says which labels are missing.
        may_lack_attributes: true,
        ..Overrides::default()
    };
    let mut plan = writing::read_back_with(&text, &overrides, specs)?;
    plan.warnings
        .splice(..0, warnings.for_questions(&directory));
    Ok((plan, directory))
}

/// The text of the scenario, and all that goes with it.
fn convert(
    sources: &[Source],
    name: &str,
    interest: Interest,
) -> Result<(String, Warnings, Directory), Diagnostics> {
    let located = |found| {
        let with_source =
            |found: Diagnostics, source: &Source| found.with_source(&source.file, &source.text);
        sources.iter().fold(Diagnostics::new(found), with_source)
    };
    let mut objects = Objects::read(sources).map_err(located)?;
    let mut warnings = objects.warnings();
    admission::admit(&mut objects, &mut warnings);
    let mut cluster = Cluster::new(&objects, &mut warnings);
    if !cluster.has("pods") {
        let message = "no Node is ready and says how many `pods` it can run (`status.allocatable`)";
        let hint = "add what `kubectl get nodes -o yaml` prints".to_owned();
        let file = sources.first().map_or(Path::new(""), |source| &source.file);
        return Err(located(vec![Diagnostic::new(
            file,
            None,
            message,
            Some(hint),
        )]));
    }
    let all_pods = kinds::gather(&objects, interest, &mut cluster, &mut warnings);
    let rules = rules::of_all(&all_pods, &mut cluster, &objects, &mut warnings);
    let text = scenario::write(
        name,
        sources,
        &cluster,
        &all_pods.kinds,
        &rules,
        &mut warnings,
    );
    let changed_nodes = changed_nodes(&objects, &cluster);
    let attach_limits = attach_limits(&objects, &cluster);
    let attached = all_pods.kinds.iter().flat_map(|kind| {
        kind.running
            .iter()
            .cartesian_product(&kind.owner.csi_drivers)
    });
    let most_attached = attached.counts().into_values().max().unwrap_or(0);
    let node_bound = all_pods
        .node_bound
        .iter()
        .map(|(pod, nodes)| NodeBoundPods {
            namespace: pod.metadata.namespace().to_owned(),
            labels: pod.metadata.labels.clone(),
            count: nodes.len(),
        });
    let bytes = cluster
        .resources
        .into_iter()
        .filter(|(resource, _)| cluster.in_bytes.contains(resource));
    let used = objects
        .pods
        .keys()
        .chain(objects.controllers.keys())
        .map(|[_, namespace, _]| namespace);
    let mut directory = Directory {
        namespaces: used.chain(objects.namespaces.keys()).cloned().collect(),
        in_mebibytes: bytes.map(|(_, name)| name).collect(),
        not_ready: cluster
            .nodes
            .iter()
            .positions(|node| !node.is_ready)
            .collect(),
        cordoned: cluster
            .nodes
            .iter()
            .positions(cluster::Node::is_cordoned)
            .collect(),
        daemons: all_pods.daemons,
        nodes: cluster.nodes.into_iter().map(|node| node.labels).collect(),
        owners: all_pods
            .kinds
            .into_iter()
            .map(|kind| (kind.name, kind.owner))
            .collect(),
        node_bound: node_bound.collect(),
        changed_nodes,
        attach_limits,
        assumed_attach_limit: most_attached.max(ASSUMED_ATTACH_LIMIT),
        lacks_budgets: objects.budgets.is_empty(),
    };
    if directory.owners.is_empty() {
        directory.owners.insert(
            scenario::EXAMPLE.to_owned(),
            Owner {
                is_planned: true,
                ..Owner::default()
            },
        );
    }
    Ok((text, warnings, directory))
}

/// See [`Directory::changed_nodes`].
fn changed_nodes(objects: &Objects, cluster: &Cluster) -> BTreeSet<usize> {
    // A manifest that is applied over the dump can free capacity anywhere.
    if objects.controllers.values().any(|it| it.saved.is_some()) {
        return (0..cluster.nodes.len()).collect();
    }
    let nodes = objects.nodes.values();
    let is_dump = nodes.clone().any(|node| !node.metadata.is_manifest());
    let added = nodes.positions(|node| is_dump && node.metadata.is_manifest());
    let pods = objects.pods.values();
    let terminating =
        pods.filter(|pod| pod.metadata.deletion_timestamp.is_some() && !pod.has_ended());
    added
        .chain(terminating.filter_map(|pod| cluster.node_of(&pod.spec)))
        .collect()
}

/// See [`Directory::attach_limits`].
fn attach_limits(objects: &Objects, cluster: &Cluster) -> BTreeMap<usize, BTreeMap<String, usize>> {
    let limits = cluster
        .nodes
        .iter()
        .enumerate()
        .filter_map(|(position, node)| {
            let csi_node = objects
                .csi_nodes
                .get(&objects::identity("CSINode", "default", node.name))?;
            let drivers = csi_node.spec.drivers.iter();
            let limits = drivers.filter_map(|it| Some((it.name.clone(), it.allocatable.count?)));
            Some((position, limits.collect()))
        });
    limits.collect()
}
