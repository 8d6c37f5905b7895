//! What people call the nodes and jobs of a cluster: the labels of nodes, and what pods belong to.
//! Names and selectors are those of `kubectl`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::Value;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Plan;
use huddle_problem::wording::counted;
use huddle_problem::workload::Kind;
use itertools::Itertools;

use crate::import::Selector;
use huddle_scenario::{hint, labels};

/// The roles of nodes that run the API server, and the role of those that run etcd.
const SERVER_ROLES: [&str; 3] = ["control-plane", "controlplane", "master"];
const ETCD: &str = "etcd";

/// Why a pod does not run again as long as this node is in the cluster.
pub fn awaits(node: &str) -> String {
    format!("is not replaced while its node {node} is not ready")
}

/// Why a bare pod does not run again.
pub const NO_CONTROLLER: &str = "no controller recreates it";

/// The labels that name the group of a node, as managed clusters and provisioners set them. The
/// instance type is the last resort.
const NODE_GROUP_LABELS: [&str; 11] = [
    "eks.amazonaws.com/nodegroup",
    "alpha.eksctl.io/nodegroup-name",
    "cloud.google.com/gke-nodepool",
    "kubernetes.azure.com/agentpool",
    "kops.k8s.io/instancegroup",
    "agentpool",
    "nodegroup",
    "node-group",
    "nodepool",
    "pool",
    "instance-type",
];

/// The ordinal at the end of the name of a StatefulSet's pod.
pub fn ordinal(name: &str) -> Option<u64> {
    name.rsplit('-').next()?.parse().ok()
}

/// Labels with their values.
pub type Labels = BTreeMap<String, String>;

/// The names behind a plan.
#[derive(Clone, Debug, Default)]
pub struct Directory {
    /// The labels of each container node, by position.
    pub nodes: Vec<Labels>,
    /// The positions of the nodes that are not ready.
    pub not_ready: BTreeSet<usize>,
    /// The positions of the nodes that are cordoned.
    pub cordoned: BTreeSet<usize>,
    /// Each DaemonSet, as it is given to `kubectl`, with the positions of the nodes on which it has
    /// pods.
    pub daemons: BTreeMap<String, BTreeSet<usize>>,
    /// What the jobs of each kind belong to, by the name of the kind.
    pub owners: BTreeMap<String, Owner>,
    /// The namespaces that are declared, or have pods or controllers.
    pub namespaces: BTreeSet<String>,
    /// The pods of DaemonSets and the static pods that have a node. They are no jobs.
    pub node_bound: Vec<NodeBoundPods>,
    /// The positions of the nodes that may have more free capacity here than the real scheduler
    /// saw: they were added to the files, or pods on them are terminating or replaced.
    pub changed_nodes: BTreeSet<usize>,
    /// For the nodes with a CSINode object: how many volumes each driver can attach.
    pub attach_limits: BTreeMap<usize, BTreeMap<String, usize>>,
    /// Up to so many volumes of one driver, other nodes are trusted to attach them.
    pub assumed_attach_limit: usize,
    /// Whether these are Kubernetes objects without any PodDisruptionBudget.
    pub lacks_budgets: bool,
    /// The resources that are known to be counted in MiB.
    pub in_mebibytes: BTreeSet<String>,
}

/// Pods with the same labels that never leave their nodes.
#[derive(Clone, Debug)]
pub struct NodeBoundPods {
    /// Their namespace.
    pub namespace: String,
    /// Their labels.
    pub labels: Labels,
    /// How many have a node.
    pub count: usize,
}

/// The pods that `-n` and `-l` select. The default selects all.
#[derive(Clone, Default)]
pub struct PodFilter {
    namespace: Option<String>,
    selector: Selector,
}

impl PodFilter {
    /// Whether it selects pods with this namespace and these labels.
    pub fn matches(&self, namespace: &str, labels: &Labels) -> bool {
        self.namespace.as_ref().is_none_or(|own| own == namespace) && self.selector.matches(labels)
    }
}

/// Something about the pods of a workload that the simulation leaves out or has to assume.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Caveat {
    /// The file and line of the object.
    pub place: String,
    /// What is found, and what becomes of it here.
    pub text: String,
    /// Whether the text names the workload. Those about volumes and classes do not.
    pub names_owner: bool,
    /// When it makes an answer doubtful; `None` if it is only worth knowing.
    pub doubt: Option<Doubt>,
}

impl fmt::Display for Caveat {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.place, self.text)
    }
}

/// What must happen to a pod in a run for a [`Caveat`] to matter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Doubt {
    /// It gets a node, which the cluster might refuse.
    IfPlaced,
    /// It gets a node after it had another one.
    IfMoved,
    /// It gets no node, although the cluster might find one.
    IfPending,
}

/// How many more pods the ResourceQuotas of a namespace admit.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuotaHeadroom {
    /// The number under the tightest quota.
    pub pods: u64,
    /// Why the next one is rejected.
    pub reason: String,
}

/// The nodes that can use the persistent volumes of a pod.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DiskLocation {
    /// Such as `in zone a` or `on node a-1`.
    pub name: String,
    /// Their positions.
    pub nodes: Vec<usize>,
}

/// What pods belong to, such as a Deployment.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Owner {
    /// Its kind in small letters; empty for a kind of job of a scenario.
    pub kind: String,
    /// Its namespace; empty for a kind of job.
    pub namespace: String,
    /// Its name; empty for the kind that stands in for pods if there are none.
    pub name: String,
    /// The labels of its pods.
    pub labels: Labels,
    /// The names of its pods, as far as they have any. Those that run come first, in the order of
    /// [`Kind::running`](huddle_problem::workload::Kind).
    pub pods: Vec<String>,
    /// The names of the pods that a manifest has replaced with these.
    pub replaced: Vec<String>,
    /// The positions of those that are not ready, even if they have a node here.
    pub not_ready: Vec<usize>,
    /// The positions of those for which the real scheduler has found no node, with its message.
    pub unschedulable: Vec<(usize, String)>,
    /// The positions of those whose node is not ready or is in no file, with its name. Here, they
    /// look for another one.
    pub stranded: Vec<(usize, String)>,
    /// The disruption budgets that cover these pods. One that covers this object and no other has
    /// the name of the object.
    pub budgets: BTreeMap<String, Budget>,
    /// How many more pods it can lose, if it is a Job that fails with the next one.
    pub retries: Option<Retries>,
    /// Whether there are no such pods yet: the one job of this kind only says what the next one
    /// would be like.
    pub is_planned: bool,
    /// Where their disks are, if that restricts them to a zone or a node.
    pub disk: Option<DiskLocation>,
    /// The CSI driver of each volume that one of these pods attaches to its node.
    pub csi_drivers: Vec<String>,
    /// How many more of them quotas admit. Only known for the workload that `fit` is about.
    pub quota: Option<QuotaHeadroom>,
    /// What is not simulated for them.
    pub caveats: Vec<Caveat>,
    /// Why a pod on an unreachable node only runs again once that node is deleted, if that is so.
    pub awaits_node_deletion: Option<&'static str>,
    /// Whether it is a StatefulSet with `podManagementPolicy: OrderedReady`.
    pub is_ordered: bool,
    /// Whether these pods must spread, and count lost nodes as empty places until they are deleted.
    pub counts_lost_nodes: bool,
    /// The attributes of those topology spread constraints that do not count such nodes; `None`
    /// stands for the node itself.
    pub honours_taints: Vec<Option<String>>,
}

/// How many more pods a Job can lose.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Retries {
    /// The Job fails if it loses more than this.
    pub left: usize,
    /// The field of the Job that says so, such as `backoffLimit`.
    pub field: &'static str,
    /// Its pods that have lost their place already, such as those on nodes that are not ready. It
    /// has not counted them as lost yet.
    pub stranded: usize,
}

impl Retries {
    /// Whether the Job fails if it loses so many pods besides the stranded ones.
    pub fn is_exceeded(&self, lost: usize) -> bool {
        self.stranded + lost > self.left
    }
}

impl fmt::Display for Retries {
    /// As the reason why a pod does not run again.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.left as u64, self.field) {
            (0, field) => write!(formatter, "its Job has no retry left ({field})"),
            (left, field) => {
                write!(
                    formatter,
                    "its Job fails if it loses more than {} ({field})",
                    counted(left, "pod")
                )
            }
        }
    }
}

/// What a disruption budget asks for.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Budget {
    /// How many of all its pods must stay ready.
    pub min_available: u64,
    /// Whether it allows no eviction, however many pods are ready.
    pub blocks_evictions: bool,
    /// Whether some of its pods run but are not ready, and may only be evicted while enough others
    /// are.
    pub keeps_unhealthy: bool,
}

impl Owner {
    /// Whether it is a pod without a controller.
    pub fn is_bare(&self) -> bool {
        self.kind == "pod"
    }

    /// Whether the pod at a position is bound to a node that is not ready, or is in no file.
    pub fn is_stranded(&self, position: usize) -> bool {
        self.stranded.iter().any(|(own, _)| *own == position)
    }

    /// Whether both are the same object: the pods of a Deployment can be of several kinds.
    pub fn is(&self, other: &Self) -> bool {
        (&self.kind, &self.namespace, &self.name) == (&other.kind, &other.namespace, &other.name)
    }
}

impl fmt::Display for Owner {
    /// As it is given to `kubectl`: `deployment/checkout -n shop`.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind.as_str() {
            "" => write!(formatter, "{}", self.name),
            kind => write!(formatter, "{kind}/{} -n {}", self.name, self.namespace),
        }
    }
}

/// A name, label or selector in a question that means nothing in this cluster. Hints are empty, or
/// begin with a semicolon.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[expect(
    missing_docs,
    reason = "the messages say what each variant and field is"
)]
pub enum LookupError {
    #[error("there is no node {}{hint}", quoted(.name))]
    UnknownNode { name: String, hint: String },
    #[error("there is no label {}{hint}", quoted(.name))]
    UnknownLabel { name: String, hint: String },
    #[error("the label {} can be {one} or {other}", quoted(.name))]
    AmbiguousLabel {
        name: String,
        one: String,
        other: String,
    },
    #[error(
        "invalid selector {}; expected one such as `zone=b`, `zone!=b`, `zone in (a, b)`, `gpu` \
         or `!gpu`",
        quoted(.0)
    )]
    InvalidSelector(String),
    #[error("no node has these labels")]
    NoMatchingNode,
    #[error("no pod has these labels")]
    NoMatchingPod,
    #[error(
        "nothing is in the namespace {}{hint}; if it is empty, add `namespaces` to `kubectl get`",
        quoted(.name)
    )]
    UnknownNamespace { name: String, hint: String },
    #[error("{} is not a kind of object that has pods", quoted(.0))]
    UnknownKind(String),
    #[error("a DaemonSet has one pod on each of its nodes, and no more")]
    DaemonSet,
    #[error("there is no {}{context}{hint}", quoted(.name))]
    UnknownWorkload {
        name: String,
        context: String,
        hint: String,
    },
    #[error("{} can be {one} or {other}", quoted(.name))]
    AmbiguousWorkload {
        name: String,
        one: String,
        other: String,
    },
}

impl Directory {
    /// The names in a scenario: attributes are labels, and each kind of job belongs to itself.
    pub fn of_plan(plan: &Plan) -> Self {
        let container = &plan.instance.container;
        let labels = |node| {
            let value = |name: &str| {
                Some((
                    name.to_owned(),
                    container.attribute(node, name).map(Value::to_string)?,
                ))
            };
            container.attributes().filter_map(value).collect()
        };
        let kinds = plan
            .workload()
            .into_iter()
            .flat_map(|workload| &workload.kinds);
        let owner = |kind: &Kind| {
            let budget = Budget {
                min_available: kind.available.into(),
                ..Budget::default()
            };
            let budget = (kind.available > 0).then(|| (kind.name.to_string(), budget));
            Owner {
                name: kind.name.to_string(),
                budgets: BTreeMap::from_iter(budget),
                ..Owner::default()
            }
        };
        Self {
            nodes: container.nodes().map(labels).collect(),
            owners: kinds
                .map(|kind| (kind.name.to_string(), owner(kind)))
                .collect(),
            ..Self::default()
        }
    }

    /// Whether a node belongs to the control plane, without which there is no cluster.
    pub fn is_control_plane(&self, node: usize) -> bool {
        self.has_role(node, &SERVER_ROLES) || self.has_role(node, &[ETCD])
    }

    /// What the control plane lacks because these nodes are lost, if it then stops. It needs more
    /// than half of the members of etcd, and one server. Unless nodes have the role `etcd`, each
    /// server is taken for a member.
    pub fn lacks_without(&self, lost: &[usize]) -> Option<&'static str> {
        let with = |roles| {
            (0..self.nodes.len())
                .filter(|node| self.has_role(*node, roles))
                .collect_vec()
        };
        let fails = |nodes: &[usize], needed: usize| {
            let ready = nodes.iter().filter(|node| !self.not_ready.contains(node));
            let (gone, left): (Vec<&usize>, Vec<_>) = ready.partition(|node| lost.contains(node));
            !gone.is_empty() && left.len() < needed
        };
        let servers = with(&SERVER_ROLES);
        let etcd = with(&[ETCD]);
        let members = if etcd.is_empty() { &servers } else { &etcd };
        let quorum = fails(members, members.len() / 2 + 1).then_some("etcd quorum");
        quorum.or(fails(&servers, 1).then_some("API server"))
    }

    fn has_role(&self, node: usize, roles: &[&str]) -> bool {
        roles
            .iter()
            .any(|role| self.nodes[node].contains_key(&format!("node-role.kubernetes.io/{role}")))
    }

    /// The node group (node pool) of a node, if one of its labels names it.
    pub fn node_group(&self, node: usize) -> Option<&str> {
        let labels = &self.nodes[node];
        NODE_GROUP_LABELS.iter().find_map(|name| {
            let label = *labels::meant(name, labels.keys().map(String::as_str)).first()?;
            Some(labels[label].as_str())
        })
    }

    /// The nodes with each value of a label, which may be named by its end.
    ///
    /// # Errors
    /// When no node has it, or the name can mean several labels.
    pub fn nodes_by(&self, label: &str) -> Result<BTreeMap<&str, Vec<usize>>, LookupError> {
        let label = known(label, self.nodes.iter())?;
        let nodes = self
            .nodes
            .iter()
            .enumerate()
            .filter_map(|(node, labels)| Some((&**labels.get(label)?, node)));
        Ok(nodes.into_group_map().into_iter().collect())
    }

    /// The nodes that a selector such as `zone=b,!gpu` means.
    ///
    /// # Errors
    /// When it is no selector, or no node fits.
    pub fn nodes_with(&self, selector: &str) -> Result<Vec<usize>, LookupError> {
        let selector = parse_selector(selector, self.nodes.iter())?;
        let nodes = self
            .nodes
            .iter()
            .positions(|it| selector.matches(it))
            .collect_vec();
        if nodes.is_empty() {
            return Err(LookupError::NoMatchingNode);
        }
        Ok(nodes)
    }

    /// The pods of a namespace that match a selector.
    ///
    /// # Errors
    /// When there is no such namespace, the selector is invalid, or no pod matches it.
    pub fn pod_filter(
        &self,
        namespace: Option<&str>,
        selector: Option<&str>,
    ) -> Result<PodFilter, LookupError> {
        if let Some(name) =
            namespace.filter(|it| *it != "default" && !self.namespaces.contains(*it))
        {
            return Err(LookupError::UnknownNamespace {
                name: name.to_owned(),
                hint: advice(name, self.namespaces.iter()),
            });
        }
        let mut filter = PodFilter {
            namespace: namespace.map(str::to_owned),
            ..PodFilter::default()
        };
        if let Some(selector) = selector {
            let node_bound = self.node_bound.iter().map(|pods| &pods.labels);
            let mut all = self.owners.values().map(|it| &it.labels).chain(node_bound);
            filter.selector = parse_selector(selector, all.clone())?;
            if !all.any(|labels| filter.selector.matches(labels)) {
                return Err(LookupError::NoMatchingPod);
            }
        }
        Ok(filter)
    }

    /// The kinds of jobs of one object, given as `deployment/checkout` or by its name alone. A pod
    /// stands for its controller.
    ///
    /// # Errors
    /// When there is none, or several objects have this name.
    pub fn kinds_of(
        &self,
        object: &str,
        namespace: Option<&str>,
    ) -> Result<BTreeSet<&str>, LookupError> {
        // The name of a kind of job may have a slash of its own.
        let parts = object
            .split_once('/')
            .filter(|_| self.owners.values().all(|owner| owner.name != object));
        let (word, name) = parts.map_or((None, object), |(word, name)| (Some(word), name));
        let unknown = |word: &str| match word.to_lowercase().split('.').next() {
            Some("ds" | "daemonset" | "daemonsets") => LookupError::DaemonSet,
            _ => LookupError::UnknownKind(word.to_owned()),
        };
        // Custom resources own pods, too.
        let custom = |word: &str| {
            let word = word.split('.').next()?.to_lowercase();
            self.owners
                .values()
                .map(|it| &*it.kind)
                .find(|kind| *kind == word || word.strip_suffix('s') == Some(kind))
        };
        let wanted = word
            .map(|word| kind(word).or(custom(word)).ok_or_else(|| unknown(word)))
            .transpose()?;
        let is_selected = |owner: &Owner| match wanted {
            _ if namespace.is_some_and(|namespace| owner.namespace != namespace) => false,
            Some("pod")
                if owner
                    .pods
                    .iter()
                    .chain(&owner.replaced)
                    .any(|pod| pod == name) =>
            {
                true
            }
            _ => {
                owner.name == name
                    && wanted.is_none_or(|kind| owner.kind == kind || owner.kind.is_empty())
            }
        };
        let found = self.owners.iter().filter(|(_, owner)| is_selected(owner));
        let Some((_, first)) = found.clone().next() else {
            let place = namespace.map_or(String::new(), |namespace| {
                format!(" in the namespace {namespace}")
            });
            let hint = advice(
                name,
                self.owners
                    .values()
                    .map(|owner| &owner.name)
                    .filter(|it| !it.is_empty()),
            );
            let ended = match wanted {
                Some("job") => ", or it is suspended or has ended",
                Some("cronjob") => ", or it is suspended, or `cronjobs` was not in `kubectl get`",
                _ => "",
            };
            return Err(LookupError::UnknownWorkload {
                name: object.to_owned(),
                context: place + ended,
                hint,
            });
        };
        match found.clone().find(|(_, owner)| !owner.is(first)) {
            Some((_, other)) => Err(LookupError::AmbiguousWorkload {
                name: object.to_owned(),
                one: first.to_string(),
                other: other.to_string(),
            }),
            None => Ok(self
                .owners
                .iter()
                .filter(|(_, it)| it.is(first))
                .map(|(kind, _)| kind.as_str())
                .collect()),
        }
    }
}

/// The kind that a word stands for, such as `deploy`, `deployments` or `deployments.apps`.
pub fn kind(word: &str) -> Option<&'static str> {
    Some(match word.to_lowercase().split('.').next()? {
        "cj" | "cronjob" | "cronjobs" => "cronjob",
        "deploy" | "deployment" | "deployments" => "deployment",
        "job" | "jobs" => "job",
        "no" | "node" | "nodes" => "node",
        "po" | "pod" | "pods" => "pod",
        "rc" | "replicationcontroller" | "replicationcontrollers" => "replicationcontroller",
        "rs" | "replicaset" | "replicasets" => "replicaset",
        "sts" | "statefulset" | "statefulsets" => "statefulset",
        _ => return None,
    })
}

/// The end of a message about an unknown name: what would fit.
pub(crate) fn advice<'n>(name: &str, known: impl Iterator<Item = &'n String>) -> String {
    hint(name, known.map(String::as_str).ordered().dedup())
        .map_or(String::new(), |hint| format!("; {hint}"))
}

/// The label that a name means.
fn known<'l>(
    name: &str,
    all: impl Iterator<Item = &'l Labels> + Clone,
) -> Result<&'l str, LookupError> {
    let keys = all.flat_map(Labels::keys);
    match labels::meant(name, keys.clone().map(String::as_str))[..] {
        [label] => Ok(label),
        [] => Err(LookupError::UnknownLabel {
            name: name.to_owned(),
            hint: advice(name, keys),
        }),
        [one, other, ..] => Err(LookupError::AmbiguousLabel {
            name: name.to_owned(),
            one: one.to_owned(),
            other: other.to_owned(),
        }),
    }
}

/// Parses a selector whose labels may be short names of those in `all`.
fn parse_selector<'l>(
    selector: &str,
    all: impl Iterator<Item = &'l Labels> + Clone,
) -> Result<Selector, LookupError> {
    Selector::parse(selector, |name| known(name, all.clone()).map(str::to_owned))
}
