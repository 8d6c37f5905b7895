//! Which nodes can use the volumes of a pod: a disk in the cloud stays in its zone, a local one on
//! its node.
//!
//! | the claim | the pod runs |
//! |---|---|
//! | has a volume | where the `nodeAffinity` of the volume and its labels allow it |
//! | waits for the first pod (`WaitForFirstConsumer`) | where its class can provision a volume (`allowedTopologies`), or has one that is free |
//! | is in no file | nowhere, unless pods with it run already, or the files have no claims at all |
//! | is being deleted, has lost its volume, or names one that another claim has or had | nowhere |
//! | is for one pod at a time (`ReadWriteOncePod`) | nowhere, if another pod has it |

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::order::OrderSlice;
use itertools::{Itertools, chain};

use super::api::{Claim, Object, Plain, Pod, Requirement, StorageClass, Volume};
use super::cluster::{Cluster, Node, REGION, ZONE, current};
use super::objects::{Identity, Objects, identity};
use super::quantity::Quantity;
use super::warnings::{Warning, Warnings};
use crate::directory::{Caveat, DiskLocation, Doubt};

/// What is assumed of a claim that gets its volume when its pod starts.
const UNPROVISIONED: &str = "claims without a volume do not tie their pods to a place here; in \
                             the cluster, a pod that has started can only move to nodes that \
                             reach its volume, such as those of its zone";

/// The provisioner of volumes that are provisioned by hand.
const NO_PROVISIONER: &str = "kubernetes.io/no-provisioner";

/// The beginning of the resources that stand for the free volumes of a node.
pub(super) const DISK: &str = "disk:";

/// The annotation of volumes that a provisioner has created.
const PROVISIONED: &str = "pv.kubernetes.io/provisioned-by";

/// The annotations of the class of claims that name none.
pub(super) const IS_DEFAULT: [&str; 2] = [
    "storageclass.kubernetes.io/is-default-class",
    "storageclass.beta.kubernetes.io/is-default-class",
];

/// The annotation that older claims and volumes have in place of `storageClassName`.
const OLD_CLASS: &str = "volume.beta.kubernetes.io/storage-class";

/// The annotation that names the node for which the volume of a claim is being provisioned.
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

/// What claims of volumes mean for a pod.
#[derive(Clone, Default)]
pub(super) struct VolumeConstraints {
    /// Whether each node can use all of its volumes; empty if all can.
    pub nodes: Vec<bool>,
    /// Why it cannot start anywhere.
    pub held: Option<String>,
    /// Whether it is held because the cluster does not create it.
    pub is_rejected: bool,
    /// For each free volume on a node that it takes, the resource that stands for those of its
    /// class.
    pub takes: Vec<String>,
    /// Whether it has a disk of its own, and nothing says where that is.
    pub is_unprovisioned: bool,
    /// The CSI driver of each volume that has to be attached to its node.
    pub csi_drivers: Vec<String>,
    /// The CSI drivers that its volumes have, or may get.
    pub needed_drivers: BTreeSet<String>,
    /// Whether its replacement needs a disk that has to be detached from its node first.
    pub has_exclusive_disk: bool,
    pub caveats: Vec<Caveat>,
}

impl VolumeConstraints {
    /// Whether the pods of both can be of one kind. Caveats name claims, so they do not count.
    pub fn is_like(&self, other: &Self) -> bool {
        (&self.nodes, &self.held, &self.takes, self.is_unprovisioned)
            == (
                &other.nodes,
                &other.held,
                &other.takes,
                other.is_unprovisioned,
            )
    }

    /// The zone or the node to which the volumes are tied, if there is one.
    pub fn location(&self, cluster: &Cluster) -> Option<DiskLocation> {
        let nodes = self.nodes.iter().positions(|it| *it).collect_vec();
        let first = &cluster.nodes[*nodes.first()?];
        let zone = first
            .place(ZONE)
            .filter(|zone| self.nodes == cluster.which(|node| node.place(ZONE) == Some(zone)));
        let name = match zone {
            Some(zone) => format!("in zone {zone}"),
            None if nodes.len() == 1 => format!("on node {}", first.name),
            None => return None,
        };
        Some(DiskLocation { name, nodes })
    }

    /// Counts a volume towards the limit of its driver on a node.
    fn count_volume_of(&mut self, driver: &str, objects: &Objects) {
        // A driver that attaches nothing has no limit, unless it states one.
        let mut installed = objects.csi_nodes.values().flat_map(|it| &it.spec.drivers);
        if attaches(driver, objects)
            || installed.any(|it| it.name == driver && it.allocatable.count.is_some())
        {
            self.csi_drivers.push(driver.to_owned());
        }
    }

    /// Says so if the scheduler may keep the pod off a node that lacks the driver of its latest
    /// volume.
    fn missing_driver(&mut self, objects: &Objects, cluster: &Cluster) -> Option<Assumption> {
        let needed = std::mem::take(&mut self.needed_drivers);
        let mut required = needed.iter().filter(|driver| {
            let settings = objects.csi_driver(driver);
            settings.is_some_and(|it| it.prevent_pod_scheduling_if_missing)
        });
        required.find_map(|driver| {
            let (_, node) = cluster.nodes.iter().enumerate().find(|(position, node)| {
                let known = objects
                    .csi_nodes
                    .get(&identity("CSINode", "default", node.name));
                let mut installed = known.iter().flat_map(|it| &it.spec.drivers);
                self.nodes.get(*position) != Some(&false) && installed.all(|it| it.name != *driver)
            })?;
            let text = format!(
                "the driver {driver} keeps pods off nodes that lack it, which is not simulated, \
                 and no CSINode says that {} has it",
                node.name
            );
            Some((text, Some(Doubt::IfPlaced)))
        })
    }

    fn restrict(&mut self, cluster: &Cluster, holds: impl Fn(&Node) -> bool) {
        let nodes = cluster.which(holds);
        if nodes.contains(&false) {
            self.nodes.resize(nodes.len(), true);
            for (reached, holds) in self.nodes.iter_mut().zip(nodes) {
                *reached &= holds;
            }
        }
    }
}

/// What had to be assumed about a claim, and when that makes an answer doubtful.
type Assumption = (String, Option<Doubt>);

/// A pod whose claims are resolved.
pub(super) struct Claimant<'c> {
    /// The pod or its template.
    pub pod: &'c Pod,
    pub name: &'c str,
    /// The place that warnings name.
    pub place: &'c str,
    pub runs: bool,
    /// Whether it is made, but has no node here.
    pub lacks_node: bool,
    /// Whether it runs, or another pod of its controller.
    pub some_run: bool,
    /// Whether it only stands for a pod that might be created, and so takes nothing from others.
    pub is_planned: bool,
}

/// Resolves the claims of pods.
#[derive(Default)]
pub(super) struct Volumes {
    /// What was assumed, with the place of the first object for which it was.
    assumed: BTreeMap<String, String>,
    /// Free volumes that are on one node each: the resource that stands for them, and the node of
    /// each by its number.
    local: BTreeMap<String, BTreeMap<usize, usize>>,
    /// Claims that a pod has. Those for one pod at a time are not for others.
    used: BTreeSet<Identity>,
    /// Claims of pods that run in the cluster, but that a manifest replaces here.
    released: BTreeSet<Identity>,
    /// The volumes of their ephemeral claims, by their numbers, unless they are retained. New pods
    /// can have them.
    freed: BTreeSet<usize>,
    /// Claims that several running pods name.
    shared: BTreeSet<Identity>,
    /// Claims that a pod has named so far.
    named: BTreeSet<Identity>,
    /// Free volumes that several nodes can use, each with the claim that gets it.
    given: BTreeMap<usize, Identity>,
}

impl Volumes {
    /// Starts with the claims of pods that run, and of those that are replaced.
    pub fn new(running: &[&Pod], replaced: &[&Pod], objects: &Objects) -> Self {
        let claim = |pod: &Pod, name: &str| {
            identity("PersistentVolumeClaim", pod.metadata.namespace(), name)
        };
        let [used, released] = [running, replaced].map(|pods| {
            pods.iter()
                .flat_map(|pod| pod.spec.claims().map(|name| claim(pod, name)))
                .collect()
        });
        let ephemeral = replaced.iter().flat_map(|pod| {
            let volumes = pod
                .spec
                .volumes
                .iter()
                .filter(|volume| volume.ephemeral.is_some());
            volumes.filter_map(|it| {
                objects
                    .claims
                    .get(&claim(pod, &format!("{}-{}", pod.metadata.name, it.name)))
            })
        });
        let volumes = ephemeral.filter_map(|it| {
            objects.volumes.get(&identity(
                "PersistentVolume",
                "default",
                &it.spec.volume_name,
            ))
        });
        let freed = volumes.filter(|it| {
            ["Delete", "Recycle"].contains(&&*it.spec.persistent_volume_reclaim_policy)
        });
        let freed = freed.map(|volume| volume.number).collect();
        let claims = running
            .iter()
            .flat_map(|pod| pod.spec.claims().unique().map(|name| claim(pod, name)));
        Self {
            shared: claims.duplicates().collect(),
            used,
            released,
            freed,
            ..Self::default()
        }
    }

    /// Resolves the claims of a pod. `of_set` are those that its StatefulSet creates for it.
    pub fn reach(
        &mut self,
        claimant: &Claimant,
        of_set: &[Claim],
        objects: &Objects,
        cluster: &Cluster,
    ) -> VolumeConstraints {
        let Claimant {
            pod,
            name: pod_name,
            place,
            runs,
            lacks_node,
            some_run,
            is_planned,
        } = *claimant;
        let before = is_planned.then(|| (self.used.clone(), self.given.clone()));
        let volumes = pod
            .spec
            .volumes
            .iter()
            .filter(|own| of_set.iter().all(|claim| claim.metadata.name != own.name));
        // With each claim its template, and whether the next pod gets a new one: a claim that is
        // ephemeral ends with its pod.
        let own = volumes.filter_map(|volume| {
            let named = volume
                .persistent_volume_claim
                .as_ref()
                .map(|claim| claim.claim_name.clone());
            let template = volume
                .ephemeral
                .as_ref()
                .map(|ephemeral| &ephemeral.volume_claim_template);
            Some((
                named.or(template.map(|_| format!("{pod_name}-{}", volume.name)))?,
                template,
                !lacks_node,
            ))
        });
        let made = of_set.iter().map(|claim| {
            (
                format!("{}-{pod_name}", claim.metadata.name),
                Some(claim),
                false,
            )
        });
        let mut reach = VolumeConstraints::default();
        for (name, template, is_renewed) in made.chain(own) {
            let key = identity("PersistentVolumeClaim", pod.metadata.namespace(), &name);
            let known = objects.claims.get(&key);
            let is_deleted = known.is_some_and(|claim| claim.metadata.deletion_timestamp.is_some());
            let claim = template
                .filter(|_| is_renewed || is_deleted)
                .or(known)
                .or(template);
            let is_excused = some_run
                && (objects.claims.is_empty()
                    || self.used.contains(&key)
                    || self.released.contains(&key));
            let is_exclusive = claim.is_some_and(|claim| {
                claim
                    .spec
                    .access_modes
                    .iter()
                    .any(|mode| mode == "ReadWriteOncePod")
            });
            if is_exclusive && !self.used.insert(key.clone()) && !runs {
                reach.held = Some(format!(
                    "another pod has the volume of {name}, which is for one at a time"
                ));
            }
            let volume = claim.and_then(|claim| {
                objects.volumes.get(&identity(
                    "PersistentVolume",
                    "default",
                    &claim.spec.volume_name,
                ))
            });
            let is_read_write_once = claim.is_some_and(|claim| {
                claim
                    .spec
                    .access_modes
                    .iter()
                    .any(|mode| mode.contains("Once"))
            });
            // Attaching is what keeps a volume on one node, unless it is for one pod.
            let driver = volume.and_then(csi_driver).or_else(|| {
                let class = class_of(claim?, objects)?;
                Some(&*class.spec.provisioner)
            });
            let is_for_one_node = is_exclusive
                || is_read_write_once && driver.is_none_or(|driver| attaches(driver, objects));
            // Only the template of an ephemeral claim has no name.
            let is_ephemeral = template.is_some_and(|it| it.metadata.name.is_empty());
            let mut assumed = None;
            let mut untied = None;
            match (claim, volume) {
                (None, _) if !is_excused => {
                    reach.held = Some(format!("the PersistentVolumeClaim {name} is in no file"));
                }
                (Some(claim), _) if is_gone(claim) => {
                    reach.held = Some(format!(
                        "the PersistentVolumeClaim {name} is being deleted, or has lost its volume"
                    ));
                }
                (Some(claim), _) if claim.spec.volume_name.is_empty() => {
                    assumed = self.bind((&key, claim), runs, &mut reach, objects, cluster);
                    let lasts = !is_ephemeral && reach.held.is_none();
                    reach.is_unprovisioned |= lasts && is_read_write_once;
                    untied = (lasts && !is_planned).then(|| {
                        (
                            UNPROVISIONED.to_owned(),
                            is_read_write_once.then_some(Doubt::IfMoved),
                        )
                    });
                }
                (Some(claim), Some(volume))
                    if claim.status.phase != "Bound" && !runs && is_of_another(volume, &key) =>
                {
                    let volume = &volume.metadata.name;
                    reach.held = Some(format!(
                        "the claim {name} names the volume {volume}, which another claim has or \
                         had"
                    ));
                }
                (_, Some(volume)) => {
                    reach.restrict(cluster, |node| reaches(node, volume));
                    let driver = csi_driver(volume);
                    reach.needed_drivers.extend(driver.map(str::to_owned));
                    // Volumes for many nodes are file systems, which are mounted but not attached.
                    if let Some(driver) = driver
                        && !is_for_many(&volume.spec.access_modes)
                    {
                        reach.count_volume_of(driver, objects);
                        reach.has_exclusive_disk |= is_for_one_node && !is_ephemeral;
                    }
                }
                _ => {
                    let text = format!(
                        "the volume of the claim {name} is in no file (add `pvc,pv` to `kubectl \
                         get`): here, its pods can use it on any node"
                    );
                    assumed = Some((text, Some(Doubt::IfPlaced)));
                }
            }
            let is_shared = template.is_none()
                && (self.shared.contains(&key) || !self.named.insert(key) || is_planned);
            let has_one_node = reach.nodes.iter().filter(|is_reached| **is_reached).count() == 1;
            let shared = (is_shared && is_for_one_node && !has_one_node && reach.held.is_none())
                .then(|| {
                    format!(
                        "the volume of {name} can be attached to one node only: here, pods that \
                         share it may run on several"
                    )
                });
            let is_retained = is_planned && !is_renewed && template.is_some() && known.is_some();
            let retained = is_retained.then(|| {
                format!(
                    "the next pod gets the claim {name}, which is still there: here, all new pods \
                     run where its volume is"
                )
            });
            let shared = shared.map(|text| (text, Some(Doubt::IfPlaced)));
            let retained = retained
                .filter(|_| !reach.nodes.is_empty())
                .map(|text| (text, Some(Doubt::IfPending)));
            let missing = reach.missing_driver(objects, cluster);
            for (text, doubt) in chain!(assumed, untied, shared, retained, missing) {
                self.assumed
                    .entry(text.clone())
                    .or_insert_with(|| place.to_owned());
                let place = place.to_owned();
                reach.caveats.push(Caveat {
                    place,
                    text,
                    names_owner: false,
                    doubt,
                });
            }
        }
        if let Some(before) = before {
            (self.used, self.given) = before;
        }
        reach
    }

    /// Resolves a claim that has no volume yet, and returns what had to be assumed.
    fn bind(
        &mut self,
        (key @ [_, _, name], claim): (&Identity, &Claim),
        runs: bool,
        reach: &mut VolumeConstraints,
        objects: &Objects,
        cluster: &Cluster,
    ) -> Option<Assumption> {
        let annotation = |key: &str| claim.metadata.annotations.get(key);
        let wanted = wanted_class(claim);
        if let Some(selected) = annotation(SELECTED_NODE)
            && cluster.nodes.iter().any(|node| node.name == selected)
        {
            reach.restrict(cluster, |node| node.name == selected);
        }
        let class = class_of(claim, objects);
        let class_name = wanted
            .or(class.map(|class| &*class.metadata.name))
            .unwrap_or_default();
        let mut of_class = objects.volumes.values().filter(|it| {
            it.metadata
                .annotations
                .get(OLD_CLASS)
                .unwrap_or(&it.spec.storage_class_name)
                == class_name
        });
        // A pod that runs with an ephemeral claim takes the volume that it has.
        let own = objects
            .claims
            .get(key)
            .filter(|_| runs)
            .map(|known| &known.spec.volume_name);
        let is_freed = |it: &Volume| self.freed.contains(&it.number);
        let is_free = |it: &&Volume| {
            own == Some(&it.metadata.name)
                || suits(it, claim) && (is_freed(it) || is_available(it, key))
        };
        let mut free: Vec<_> = of_class.clone().filter(is_free).collect();
        // A claim gets the volume that is reserved for it, or else the smallest.
        let is_reserved = |volume: &&Volume| volume.spec.claim_ref.is_some() && !is_freed(volume);
        let has_reserved = !runs && free.iter().any(is_reserved);
        if has_reserved {
            free.retain(is_reserved);
        }
        let drivers = free.iter().filter_map(|volume| csi_driver(volume));
        reach.needed_drivers.extend(drivers.map(str::to_owned));
        free.order_by_key(|volume| volume.spec.capacity.get("storage"));
        let only_node = |volume: &&Volume| {
            Some((
                volume.number,
                cluster
                    .nodes
                    .iter()
                    .positions(|node| reaches(node, volume))
                    .exactly_one()
                    .ok()?,
            ))
        };
        let waits =
            class.is_some_and(|class| class.spec.volume_binding_mode == "WaitForFirstConsumer");
        // Of a class that is in no file, only its volumes tell whether they are made by hand.
        let is_missing =
            class.is_none() && wanted != Some("") && Objects::are_all_listed(&objects.storage);
        let is_provisioned = !is_missing
            && (free.is_empty()
                || of_class.any(|it| it.metadata.annotations.contains_key(PROVISIONED)));
        let can_provision = class.map_or(is_provisioned, |class| {
            class.spec.provisioner != NO_PROVISIONER
        }) && wanted != Some("");
        let will_be_provisioned = can_provision && (waits || claim.status.phase != "Pending");
        // Where a new volume is provisioned only matters if there are several zones.
        let has_zones = !cluster
            .nodes
            .iter()
            .map(|node| node.place(ZONE))
            .all_equal();
        let in_any_zone = has_zones.then_some(Doubt::IfPlaced);
        match class {
            _ if !free.is_empty() && (!can_provision || has_reserved) => {
                reach.restrict(cluster, |node| {
                    free.iter().any(|volume| reaches(node, volume))
                });
                if let Some(local) = free.iter().map(only_node).collect::<Option<Vec<_>>>() {
                    let resource = format!("{DISK}{}", wanted.unwrap_or_default());
                    self.local
                        .entry(resource.clone())
                        .or_default()
                        .extend(local);
                    reach.takes.push(resource);
                    let text = format!(
                        "the StorageClass {class_name} is in no file: here, it provisions no \
                         volumes"
                    );
                    return (class.is_none() && !class_name.is_empty())
                        .then_some((text, Some(Doubt::IfPending)));
                } else if runs
                    || free
                        .iter()
                        .any(|it| self.given.entry(it.number).or_insert_with(|| key.clone()) == key)
                {
                    let consequence = "they are not counted by zone, nor for further copies";
                    let text =
                        format!("pods take free volumes of the class {class_name}: {consequence}");
                    return Some((text, Some(Doubt::IfPlaced)));
                } else {
                    reach.held = Some(format!(
                        "no volume is left for the PersistentVolumeClaim {name}"
                    ));
                }
            }
            _ if is_missing => {
                let class = wanted.map_or("default StorageClass".to_owned(), |name| {
                    format!("StorageClass {name}")
                });
                reach.held = Some(format!(
                    "the PersistentVolumeClaim {name} has no volume, and there is no {class}"
                ));
            }
            _ if !will_be_provisioned => {
                reach.held = Some(format!("the PersistentVolumeClaim {name} has no volume"));
            }
            None => {
                let class = wanted.map_or("the default StorageClass".to_owned(), |name| {
                    format!("the StorageClass {name}")
                });
                let text =
                    format!("{class} is in no file: its new volumes can be used on any node");
                return Some((text, in_any_zone));
            }
            Some(Object { spec, .. }) => {
                reach.restrict(cluster, |node| {
                    let holds = |test: &Requirement| {
                        node.labels
                            .get(&test.key)
                            .is_some_and(|value| test.values.contains(value))
                    };
                    let allowed = &spec.allowed_topologies;
                    allowed.is_empty()
                        || allowed
                            .iter()
                            .any(|term| term.match_label_expressions.iter().all(holds))
                        || free
                            .iter()
                            .any(|volume| is_available(volume, key) && reaches(node, volume))
                });
                reach.needed_drivers.insert(spec.provisioner.clone());
                if !is_for_many(&claim.spec.access_modes) {
                    reach.count_volume_of(&spec.provisioner, objects);
                }
                if objects.has_other("CSIStorageCapacity") {
                    let text = format!(
                        "the storage capacity for new volumes of the class {class_name} is not \
                         simulated"
                    );
                    return Some((text, Some(Doubt::IfPlaced)));
                }
                let text = format!(
                    "volumes of the class {class_name} are provisioned before their pods, in any \
                     zone: here, the pods may run in all of them"
                );
                return (!waits).then_some((text, in_any_zone));
            }
        }
        None
    }

    /// Gives nodes their free volumes as resources, and tells what was assumed.
    pub fn finish(self, cluster: &mut Cluster, warnings: &mut Warnings) {
        for (resource, volumes) in self.local {
            for node in volumes.into_values() {
                cluster.nodes[node]
                    .amounts
                    .entry(resource.clone())
                    .or_default()
                    .0 += Quantity::ONE.0;
            }
            cluster.resources.insert(resource.clone(), resource);
        }
        warnings.extend(
            self.assumed
                .into_iter()
                .map(|(text, place)| Warning::Caveat { place, text }),
        );
    }
}

/// Whether a new pod could use the claims of this one on its node. What is in no file is taken to
/// be as it was.
pub(super) fn claims_allow(pod: &Pod, node: &Node, objects: &Objects) -> bool {
    let claim = |name| {
        objects.claims.get(&identity(
            "PersistentVolumeClaim",
            pod.metadata.namespace(),
            name,
        ))
    };
    pod.spec.claims().filter_map(claim).all(|claim| {
        let volume = objects.volumes.get(&identity(
            "PersistentVolume",
            "default",
            &claim.spec.volume_name,
        ));
        !is_gone(claim) && volume.is_none_or(|volume| reaches(node, volume))
    })
}

/// The CSI driver of a volume. Kubernetes hands the in-tree disks of clouds to such drivers, too.
fn csi_driver(Object { spec, .. }: &Volume) -> Option<&str> {
    if spec.aws_elastic_block_store.is_some() {
        Some("ebs.csi.aws.com")
    } else if spec.gce_persistent_disk.is_some() {
        Some("pd.csi.storage.gke.io")
    } else if spec.azure_disk.is_some() {
        Some("disk.csi.azure.com")
    } else {
        Some(spec.csi.driver.as_str()).filter(|driver| !driver.is_empty())
    }
}

/// Whether the volumes of a driver are attached to a node before they are mounted.
fn attaches(driver: &str, objects: &Objects) -> bool {
    let settings = objects.csi_driver(driver);
    settings.and_then(|it| it.attach_required).unwrap_or(true)
}

/// The name of the class that a claim asks for; `None` for the default one.
fn wanted_class(claim: &Claim) -> Option<&str> {
    let old = claim.metadata.annotations.get(OLD_CLASS);
    old.or(claim.spec.storage_class_name.as_ref())
        .map(String::as_str)
}

/// The class of a claim, if the files have it.
fn class_of<'o>(claim: &Claim, objects: &'o Objects) -> Option<&'o Plain<StorageClass>> {
    let wanted = wanted_class(claim);
    let classes = objects
        .storage
        .values()
        .filter(|Object { metadata, .. }| match wanted {
            Some(wanted) => metadata.name == wanted,
            None => IS_DEFAULT.iter().any(|key| {
                metadata
                    .annotations
                    .get(*key)
                    .is_some_and(|flag| flag == "true")
            }),
        });
    // Of several default classes, the API server takes the newest, and then the first by name.
    classes.max_by_key(|it| (&it.metadata.creation_timestamp, Reverse(&it.metadata.name)))
}

/// Whether several nodes can mount a volume with these access modes at once.
fn is_for_many(access_modes: &[String]) -> bool {
    access_modes.iter().any(|mode| mode == "ReadWriteMany")
}

/// Whether a claim is being deleted, or has lost its volume.
fn is_gone(claim: &Claim) -> bool {
    claim.metadata.deletion_timestamp.is_some() || claim.status.phase == "Lost"
}

/// Whether a volume is not in use, and not reserved for another claim.
fn is_available(volume: &Volume, claim: &Identity) -> bool {
    volume.status.phase != "Bound" && !is_of_another(volume, claim)
}

/// Whether a volume belongs to another claim. One that is released still belongs to the deleted
/// claim, even if that had the same name.
fn is_of_another(Object { spec, status, .. }: &Volume, [_, namespace, name]: &Identity) -> bool {
    ["Released", "Failed"].contains(&status.phase.as_str())
        || spec
            .claim_ref
            .as_ref()
            .is_some_and(|claim| claim.namespace() != namespace || claim.name != *name)
}

/// Whether a volume of its class is what a claim asks for.
fn suits(
    Object {
        metadata,
        spec: volume,
        ..
    }: &Volume,
    Object { spec, .. }: &Claim,
) -> bool {
    let is_block = |mode: &Option<String>| mode.as_deref() == Some("Block");
    spec.selector.matches(&metadata.labels)
        && is_block(&spec.volume_mode) == is_block(&volume.volume_mode)
        && spec
            .resources
            .requests
            .iter()
            .all(|(what, amount)| volume.capacity.get(what) >= Some(amount))
        && spec
            .access_modes
            .iter()
            .all(|mode| volume.access_modes.contains(mode))
}

/// Older volumes have no `nodeAffinity`, but labels with their zones, as in `a__b`. Nodes without
/// any such label can use them all.
fn reaches(node: &Node, Object { metadata, spec, .. }: &Volume) -> bool {
    let mut places = metadata
        .labels
        .iter()
        .filter(|(label, _)| [ZONE, REGION].contains(&current(label)));
    let has_none = || {
        [ZONE, REGION]
            .iter()
            .all(|label| node.place(label).is_none())
    };
    let is_in = |(label, values): (&String, &String)| {
        let own = node.labels.get(label).or(node.labels.get(current(label)));
        own.map_or_else(has_none, |own| values.split("__").any(|value| value == own))
    };
    places.all(is_in) && node.meets_any(&spec.node_affinity.required)
}
