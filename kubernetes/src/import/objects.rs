//! All objects of all files, by what they are.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::diagnostic::{Diagnostic, escaped};
use indexmap::IndexMap;
use itertools::{Itertools, chain};
use serde::de::IgnoredAny;

use super::Source;
use super::admission::HASH;
use super::api::*;
use super::document::{self, DecodeError, Document, Head};
use super::manifest::{apply, apply_budget, keeps_requests};
use super::volumes::IS_DEFAULT;
use super::warnings::{Warning, Warnings};
use super::workloads::{left_out, wanted};

/// The label that each namespace has.
pub(super) const NAMESPACE_NAME: &str = "kubernetes.io/metadata.name";

/// How objects are told apart: by kind, namespace and name.
pub(super) type Identity = [String; 3];

pub(super) fn identity(kind: &str, namespace: &str, name: &str) -> Identity {
    [kind, namespace, name].map(str::to_owned)
}

/// Objects in the order of the files. Of two with the same identity, the later one counts. A
/// manifest also counts if it comes before the saved object, unless that is a node, a pod, a volume
/// or a claim.
#[derive(Default)]
pub(super) struct Objects {
    pub nodes: IndexMap<Identity, NodeObject>,
    pub pods: IndexMap<Identity, Pod>,
    pub controllers: IndexMap<Identity, Controller>,
    /// The labels of namespaces.
    pub namespaces: BTreeMap<String, Labels>,
    pub autoscalers: IndexMap<Identity, Object<Autoscaler, PhaseStatus>>,
    pub services: IndexMap<Identity, Plain<Service>>,
    pub budgets: IndexMap<Identity, Object<Budget, BudgetStatus>>,
    pub priorities: IndexMap<Identity, Plain<PriorityClass>>,
    pub limits: IndexMap<Identity, Plain<LimitRange>>,
    pub runtimes: IndexMap<Identity, Plain<RuntimeClass>>,
    pub claims: IndexMap<Identity, Claim>,
    pub volumes: IndexMap<Identity, Volume>,
    pub storage: IndexMap<Identity, Plain<StorageClass>>,
    pub csi_nodes: IndexMap<Identity, Plain<CsiNode>>,
    pub csi_drivers: IndexMap<Identity, Plain<CsiDriver>>,
    /// The extended resources that a DeviceClass offers, as its object or the status of a pod says.
    device_resources: BTreeSet<String>,
    pub quotas: IndexMap<Identity, ResourceQuota>,
    /// The namespaces that are being deleted, and since when.
    leaving: BTreeMap<String, String>,
    /// How many there are of all kinds.
    count: usize,
    /// Other kinds: the place of the first one, and how many there are.
    others: IndexMap<String, (String, usize)>,
}

/// An object that is about to be kept.
struct Incoming<'t> {
    document: &'t Document<'t>,
    number: usize,
    place: String,
    file_bytes: usize,
}

impl Incoming<'_> {
    /// People also edit what `kubectl get` has printed, and apply that. So of two saved versions
    /// that differ, this makes the one in the smaller file a manifest.
    fn recognise_edit<Spec: Field, Status: Field>(
        &self,
        earlier: &mut Object<Spec, Status>,
        own: &mut Object<Spec, Status>,
    ) {
        let are_saved = !earlier.metadata.is_manifest() && !own.metadata.is_manifest();
        let is_default = |it: &Object<Spec, Status>| {
            IS_DEFAULT.map(|key| it.metadata.annotations.get(key).cloned())
        };
        let differ = || earlier.spec != own.spec || is_default(earlier) != is_default(own);
        if are_saved && self.file_bytes != earlier.file_bytes && differ() {
            let edited = if self.file_bytes < earlier.file_bytes {
                own
            } else {
                earlier
            };
            (edited.metadata.creation_timestamp, edited.status) = Default::default();
        }
    }

    /// Puts the object among those of its kind.
    fn keep<Spec: Field, Status: Field>(
        self,
        mut object: Object<Spec, Status>,
        kept: &mut IndexMap<Identity, Object<Spec, Status>>,
    ) -> Result<(), DecodeError> {
        let kind = self.document.head.kind;
        let metadata = &mut object.metadata;
        if metadata.name.is_empty() && !metadata.generate_name.is_empty() {
            metadata.name = format!("{}{}", metadata.generate_name, self.number);
        }
        if metadata.name.is_empty() {
            return Err(DecodeError::new(
                Some(self.document.place),
                format!("this {kind} has no `metadata.name`"),
            ));
        }
        let identity = identity(kind, metadata.namespace(), &metadata.name);
        if let Some(earlier) = kept.get_mut(&identity)
            && !["Node", "Pod", "PersistentVolume", "PersistentVolumeClaim"].contains(&kind)
        {
            self.recognise_edit(earlier, &mut object);
            match (
                earlier.metadata.is_manifest(),
                object.metadata.is_manifest(),
            ) {
                (true, false) => {
                    earlier.saved = Some(Box::new(object));
                    return Ok(());
                }
                (false, true) => object.saved = Some(Box::new(std::mem::take(earlier))),
                _ => object.saved = earlier.saved.take(),
            }
        }
        kept.insert(
            identity,
            Object {
                number: self.number,
                place: self.place,
                file_bytes: self.file_bytes,
                ..object
            },
        );
        Ok(())
    }

    /// The same for a controller. The type of `replicas` limits its pods, but a Job may have any
    /// `parallelism` if it has few `completions`.
    fn keep_controller(
        self,
        mut controller: Controller,
        objects: &mut Objects,
    ) -> Result<(), DecodeError> {
        let Document {
            head: Head { kind, .. },
            place,
            ..
        } = *self.document;
        let pods = wanted(kind, &controller);
        let most = u16::MAX;
        if pods > most.into() {
            let message = format!(
                "the `parallelism` of this {kind} asks for {pods} pods at once, at most {most} fit"
            );
            return Err(DecodeError::new(Some(place), message));
        }
        let id = identity(
            kind,
            controller.metadata.namespace(),
            &controller.metadata.name,
        );
        if let Some(earlier) = objects.controllers.get_mut(&id) {
            self.recognise_edit(earlier, &mut controller);
            if earlier.metadata.is_manifest() == controller.metadata.is_manifest() {
                controller.status.keeps_requests = keeps_requests(kind, &controller, earlier);
            }
        }
        self.keep(controller, &mut objects.controllers)
    }
}

/// Reads a class, which has its fields beside `metadata` and not under `spec`.
fn read_class<Spec: Field>(document: &Document) -> Result<Plain<Spec>, DecodeError> {
    let Object { metadata, .. }: Plain<IgnoredAny> = document.read()?;
    Ok(Object {
        metadata,
        spec: document.read()?,
        ..Object::default()
    })
}

/// Whether objects of a group and a kind say nothing about where pods go.
fn is_irrelevant(group: &str, kind: &str) -> bool {
    const GROUPS: &str = "admissionregistration apiextensions apiregistration authentication \
                          authorization coordination discovery events networking \
                          rbac.authorization";
    const KINDS: &str = "ComponentStatus ConfigMap ControllerRevision Endpoints Event Secret \
                         ServiceAccount VolumeAttachment";
    GROUPS
        .split(' ')
        .any(|known| group.strip_suffix(".k8s.io") == Some(known))
        || KINDS.split(' ').contains(&kind)
}

impl Objects {
    /// Reads all files, applies manifests to the saved objects, and deletes what is in a namespace
    /// that is being deleted.
    pub fn read(sources: &[Source]) -> Result<Self, Vec<Diagnostic>> {
        let mut objects = Self::as_written(sources)?;
        let selected = if objects.controllers.values().all(|it| it.saved.is_none()) {
            Vec::new()
        } else {
            objects.selected_labels().into_keys().cloned().collect()
        };
        for (id, manifest) in &mut objects.controllers {
            let Some(saved) = manifest.saved.take() else {
                continue;
            };
            let mut ranges = objects.limits.values().map(|range| &range.metadata);
            let mut classes = objects.runtimes.values().map(|class| &class.metadata);
            let own_class = &manifest.spec.template.spec.runtime_class_name;
            let has_new_defaults = ranges
                .any(|range| range.is_manifest() && range.namespace() == id[1])
                || classes.any(|class| class.is_manifest() && class.name == *own_class);
            apply(&id[0], manifest, &saved, has_new_defaults, &selected);
            manifest.saved = Some(saved);
        }
        for budget in objects.budgets.values_mut() {
            apply_budget(budget);
        }
        let controllers = objects.controllers.values_mut().map(|it| &mut it.metadata);
        for metadata in objects
            .pods
            .values_mut()
            .map(|it| &mut it.metadata)
            .chain(controllers)
        {
            if let Some(since) = objects.leaving.get(metadata.namespace()) {
                metadata.deletion_timestamp = Some(since.clone());
            }
        }
        Ok(objects)
    }

    /// Only reads them.
    pub fn as_written(sources: &[Source]) -> Result<Self, Vec<Diagnostic>> {
        let mut objects = Self::default();
        let mut diagnostics = Vec::new();
        for Source { file, text } in sources {
            let shown = escaped(&file.display().to_string());
            for DecodeError {
                place,
                field,
                message,
            } in document::visit(text, |document| objects.add(document, &shown, text.len()))
            {
                let field = field.trim_start_matches('.').to_owned();
                diagnostics.push(Diagnostic {
                    file: file.clone(),
                    place,
                    field,
                    message,
                    hint: None,
                });
            }
        }
        if diagnostics.is_empty() {
            Ok(objects)
        } else {
            Err(diagnostics)
        }
    }

    fn add(
        &mut self,
        document: Document,
        file: &str,
        file_bytes: usize,
    ) -> Result<(), DecodeError> {
        self.count += 1;
        let Head { version, kind } = document.head;
        // Without its group, a Deployment would be left out as an unknown kind.
        if version.is_empty() {
            let message = format!(
                "this {} has no `apiVersion`; expected one such as `v1` for a Pod or `apps/v1` \
                 for a Deployment",
                escaped(kind)
            );
            return Err(DecodeError::new(Some(document.place), message));
        }
        let new = Incoming {
            document: &document,
            number: self.count,
            place: format!("{file}:{}", document.place.line),
            file_bytes,
        };
        match (version.split_once('/').map_or("", |(group, _)| group), kind) {
            ("", "Node") => new.keep(document.read()?, &mut self.nodes),
            ("", "Pod") => {
                let pod: Pod = document.read()?;
                let requests = &pod.status.extended_resource_claim_status.request_mappings;
                let resources = requests.iter().map(|it| it.resource_name.clone());
                self.device_resources.extend(resources);
                new.keep(pod, &mut self.pods)
            }
            ("resource.k8s.io", "DeviceClass") => {
                let class: Plain<DeviceClass> = document.read()?;
                self.device_resources
                    .insert(class.spec.extended_resource_name);
                self.leave_out(kind, new.place);
                Ok(())
            }
            ("storage.k8s.io", "CSIDriver") => new.keep(document.read()?, &mut self.csi_drivers),
            ("", "Service") => new.keep(document.read()?, &mut self.services),
            ("", "ResourceQuota") => new.keep(document.read()?, &mut self.quotas),
            ("storage.k8s.io", "CSINode") => new.keep(document.read()?, &mut self.csi_nodes),
            ("", "LimitRange") => new.keep(document.read()?, &mut self.limits),
            ("", "PersistentVolumeClaim") => {
                let claim: Claim = document.read()?;
                let known = self.claims.get(&identity(
                    kind,
                    claim.metadata.namespace(),
                    &claim.metadata.name,
                ));
                // A manifest that is applied over a claim does not take its volume away.
                let stays = known.is_some_and(|it| !it.spec.volume_name.is_empty())
                    && claim.spec.volume_name.is_empty();
                if stays {
                    Ok(())
                } else {
                    new.keep(claim, &mut self.claims)
                }
            }
            ("", "PersistentVolume") => new.keep(document.read()?, &mut self.volumes),
            ("autoscaling", "HorizontalPodAutoscaler") => {
                new.keep(document.read()?, &mut self.autoscalers)
            }
            ("policy", "PodDisruptionBudget") => new.keep(document.read()?, &mut self.budgets),
            ("scheduling.k8s.io", "PriorityClass") => {
                new.keep(read_class(&document)?, &mut self.priorities)
            }
            ("node.k8s.io", "RuntimeClass") => new.keep(read_class(&document)?, &mut self.runtimes),
            ("storage.k8s.io", "StorageClass") => {
                new.keep(read_class(&document)?, &mut self.storage)
            }
            ("apps", "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet")
            | ("batch", "Job") => new.keep_controller(document.read()?, self),
            // One run of it counts as a Job that goes on.
            ("batch", "CronJob") => {
                let Object {
                    metadata, mut spec, ..
                }: Plain<CronJob> = document.read()?;
                spec.job_template.spec.suspend = spec.job_template.spec.suspend.max(spec.suspend);
                new.keep_controller(
                    Object {
                        metadata,
                        ..spec.job_template
                    },
                    self,
                )
            }
            // It is like a ReplicaSet, but for its selector.
            ("", "ReplicationController") => {
                let Object { metadata, spec, .. }: Plain<ReplicationController> =
                    document.read()?;
                let ReplicationController {
                    replicas,
                    selector,
                    template,
                } = spec;
                let selector = Selector {
                    match_labels: selector,
                    ..Selector::default()
                };
                let spec = ControllerSpec {
                    replicas,
                    selector,
                    template,
                    ..ControllerSpec::default()
                };
                new.keep_controller(
                    Object {
                        metadata,
                        spec,
                        ..Object::default()
                    },
                    self,
                )
            }
            ("", "Namespace") => {
                document
                    .read()
                    .map(|Object { metadata, .. }: Plain<IgnoredAny>| {
                        // A manifest adds to the saved labels, whichever comes first.
                        let labels = self.namespaces.entry(metadata.name.clone()).or_default();
                        let mut added = metadata.labels.clone();
                        added.retain(|key, _| metadata.is_manifest() || !labels.contains_key(key));
                        labels.extend(added);
                        self.leaving.extend(
                            metadata
                                .deletion_timestamp
                                .map(|since| (metadata.name, since)),
                        );
                    })
            }
            (group, kind) if is_irrelevant(group, kind) => Ok(()),
            _ => {
                self.leave_out(kind, new.place);
                Ok(())
            }
        }
    }

    fn leave_out(&mut self, kind: &str, place: String) {
        self.others.entry(kind.to_owned()).or_insert((place, 0)).1 += 1;
    }

    /// Whether devices of a DeviceClass can provide a resource. Nodes then need not list it.
    pub fn is_device_resource(&self, resource: &str) -> bool {
        self.device_resources.contains(resource)
            || resource.starts_with("deviceclass.resource.kubernetes.io/")
    }

    /// The settings of a CSI driver, if the files have them.
    pub fn csi_driver(&self, name: &str) -> Option<&CsiDriver> {
        let driver = self
            .csi_drivers
            .get(&identity("CSIDriver", "default", name));
        driver.map(|driver| &driver.spec)
    }

    /// Whether the files have all classes of one kind, so that a missing one does not exist. If a
    /// dump has any of them, it has all.
    pub fn are_all_listed<Spec: Field>(classes: &IndexMap<Identity, Plain<Spec>>) -> bool {
        classes
            .values()
            .any(|class| !class.metadata.is_manifest() || class.saved.is_some())
    }

    /// The LimitRanges of a namespace.
    pub fn limit_ranges(
        &self,
        namespace: &str,
    ) -> impl Iterator<Item = &Plain<LimitRange>> + Clone {
        self.limits
            .values()
            .filter(move |range| range.metadata.namespace() == namespace)
    }

    /// Whether a term of a pod in the namespace `own` selects pods of a namespace that have these
    /// labels.
    pub fn selects(
        &self,
        term: &PodAffinityTerm,
        own: &str,
        namespace: &str,
        labels: &Labels,
    ) -> bool {
        let by_label = |selector: &Selector| {
            let mut labels = self.namespaces.get(namespace).cloned().unwrap_or_default();
            labels.insert(NAMESPACE_NAME.to_owned(), namespace.to_owned());
            selector.matches(&labels)
        };
        let is_in_scope = match (&term.namespaces[..], &term.namespace_selector) {
            ([], None) => namespace == own,
            (names, selector) => {
                names.iter().any(|name| name == namespace)
                    || selector.as_ref().is_some_and(by_label)
            }
        };
        is_in_scope
            && term
                .label_selector
                .as_ref()
                .is_some_and(|selector| selector.matches(labels))
    }

    /// All pods, and then the templates of all controllers.
    pub fn pods_and_templates(&self) -> impl Iterator<Item = &Pod> + Clone {
        self.pods.values().chain(
            self.controllers
                .values()
                .map(|controller| &controller.spec.template),
        )
    }

    /// The labels of pods that budgets and rules look at, with the values that they name. Revisions
    /// are not told apart.
    pub fn selected_labels(&self) -> BTreeMap<&String, BTreeSet<&String>> {
        let specs = self.pods_and_templates().map(|pod| &pod.spec);
        let spreads = specs
            .clone()
            .flat_map(|spec| &spec.topology_spread_constraints);
        let selectors = chain!(
            specs
                .flat_map(PodSpec::pod_terms)
                .map(|term| &term.label_selector),
            spreads.map(|spread| &spread.label_selector),
            self.budgets.values().map(|budget| &budget.spec.selector),
        );
        let mut all: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for (key, values) in selectors
            .flatten()
            .flat_map(Selector::labels)
            .filter(|(key, _)| *key != HASH)
        {
            all.entry(key).or_default().extend(values);
        }
        all
    }

    /// Whether there are objects of a kind that is not read.
    pub fn has_other(&self, kind: &str) -> bool {
        self.others.contains_key(kind)
    }

    /// What was left out and what that changes, except for objects that have nothing to do with
    /// pods.
    pub fn warnings(&self) -> Warnings {
        let others = self.others.iter().map(|(kind, (place, count))| {
            let more = if *count > 1 {
                format!(" and {} more", count - 1)
            } else {
                String::new()
            };
            let left_out = format!("{place}: the {kind}{more} is left out");
            let consequence = match kind.as_str() {
                "CSIStorageCapacity" => "storage capacity is unlimited here",
                "DeviceClass" | "ResourceClaim" | "ResourceClaimTemplate" | "ResourceSlice" => {
                    "devices that pods claim are not counted here"
                }
                "KubeSchedulerConfiguration" => {
                    "nodes are scored by the default plugins here; `credits: most_allocated` packs \
                     them instead"
                }
                _ if *count == 1 => {
                    return format!("{left_out}: if it starts pods, import these").into();
                }
                _ => {
                    return Warning::General(format!(
                        "{place}: this {kind}{more} are left out: if they start pods, import these"
                    ));
                }
            };
            Warning::OfScenario(format!("{left_out}: {consequence}"))
        });
        let leaving = self.leaving.keys().map(|name| {
            format!("the namespace {name} is being deleted, so all that is in it is left out")
        });
        let attach_limits = self.csi_nodes.values().next().map(|first| {
            Warning::OfScenario(format!(
                "{}: CSINode objects are left out: a node can attach any number of volumes here",
                first.place
            ))
        });
        let mut warnings = Warnings::default();
        warnings.extend(chain(others, attach_limits));
        warnings.extend(chain!(leaving, left_out(self), self.one_namespace()));
        warnings
    }

    /// Says so if the files look like those of `kubectl get` without `-A`.
    fn one_namespace(&self) -> Option<String> {
        self.nodes
            .values()
            .next()?
            .metadata
            .creation_timestamp
            .as_ref()?;
        let namespace = self
            .pods
            .values()
            .map(|pod| pod.metadata.namespace())
            .all_equal_value()
            .ok()?;
        let place = &self.pods[0].place;
        Some(format!(
            "{place}: all pods are in the namespace {namespace}; if the cluster has others, nodes \
             look emptier here than they are"
        ))
    }
}
