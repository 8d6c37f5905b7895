//! Workloads: which pods belong to which controller, and how many it wants.
//!
//! A dump rarely has all owners. `kubectl get pods,deployments` prints no ReplicaSets, and pods of
//! custom resources have no known controller at all. So owner references are followed where they
//! can be, and names and selectors decide otherwise.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::ops::Range;

use huddle_problem::model::order::OrderItems;
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use super::admission::HASH;
use super::api::{
    Controller, ControllerStatus, Metadata, Object, Pod, StatusCondition, is_not_ready,
};
use super::objects::{Identity, Objects, identity};
use super::quantity::{Amounts, exceeds};
use crate::directory::{Retries, ordinal};

/// A controller with its pods. Without an object of its own it is known from its pods alone.
#[derive(Default)]
pub(super) struct Workload<'o> {
    pub controller: Option<&'o Controller>,
    /// If the controller is a manifest, the saved one whose place it has taken. That one has
    /// created the pods.
    pub saved: Option<&'o Controller>,
    pub pods: Vec<&'o Pod>,
    /// Pods that have ended or are being deleted, if their owner is known.
    pub gone: Vec<&'o Pod>,
    /// Pods that a manifest restarts, and that cannot return to their nodes.
    pub moved: Vec<&'o Pod>,
    /// The Jobs of a CronJob that have not ended.
    pub jobs: Vec<&'o Controller>,
    /// Whether the owner of its pods is being deleted, but a finalizer holds it.
    is_deleted: bool,
    /// Whether the question is about the time after a manifest has replaced its pods.
    pub is_replaced: bool,
    /// How many pods it wants here, after manifests and autoscalers.
    pub wanted: usize,
    /// How many of its pods have lost their place, although it has not counted them as failed yet.
    pub stranded: usize,
}

impl<'o> Workload<'o> {
    /// The template of its pods, or else the first of them.
    pub fn model(&self) -> &'o Pod {
        self.controller
            .map_or_else(|| self.pods[0], |controller| &controller.spec.template)
    }

    /// Its pods, including those that have [`moved`](Self::moved). They all show what the cluster
    /// makes of its template.
    pub fn all_pods(&self) -> impl Iterator<Item = &'o Pod> + Clone {
        chain(&self.pods, &self.moved).copied()
    }

    /// The template from which the cluster has created its latest pods.
    pub fn origin(&self) -> &'o Pod {
        self.saved
            .map_or_else(|| self.model(), |saved| &saved.spec.template)
    }

    /// What its next pods request if the cluster adds what it has added to this one.
    pub fn requests_like(&self, pod: &Pod) -> Option<Amounts> {
        self.model()
            .spec
            .requests_like(pod.spec.renewed(), &self.origin().spec)
    }

    /// How many pods its controller asks for at once.
    pub fn asks_for(&self, kind: &str) -> usize {
        let own = self.controller.filter(|_| self.jobs.is_empty());
        chain(own, self.jobs.iter().copied())
            .map(|controller| wanted(kind, controller))
            .sum()
    }

    /// The pods that it deletes if it wants fewer than it did `before`. A StatefulSet goes by their
    /// numbers. The others first delete those that have no node or are not ready, then go by the
    /// deletion cost, the pods per node and the age (`ActivePodsWithRanks` of Kubernetes).
    pub fn surplus(
        &self,
        kind: &str,
        before: usize,
        is_unreachable: impl Fn(&Pod) -> bool,
    ) -> Vec<&'o Pod> {
        let pods = self.pods.iter().copied();
        if let Some(set) = self.controller.filter(|_| kind == "StatefulSet") {
            let (kept, surplus): (Vec<_>, Vec<_>) = pods.partition(|pod| self.wants(pod));
            let surplus = surplus
                .into_iter()
                .ordered_by_key(|pod| Reverse(ordinal(&pod.metadata.name)));
            if !is_ordered(kind, set) {
                return surplus.filter(|pod| !is_unreachable(pod)).collect();
            }
            // It waits for every pod that is missing or not ready, but deletes the lowest of these
            // if that is not wanted.
            let is_unready = |pod: &&Pod| !pod.is_ready();
            let is_whole = kept.len() == self.wanted && !kept.iter().any(is_unready);
            let lowest = surplus.clone().rfind(is_unready).map(|pod| pod.number);
            let may_go = |pod: &&Pod| {
                is_whole && !is_unreachable(pod) && (!is_unready(pod) || Some(pod.number) == lowest)
            };
            return surplus.take_while(may_go).collect();
        }
        let neighbours = pods
            .clone()
            .filter(|_| kind != "Job")
            .counts_by(|pod| &pod.spec.node_name);
        let pods = pods.ordered_by_key(
            |Object {
                 metadata,
                 spec,
                 status,
                 ..
             }| {
                let cost = metadata
                    .annotations
                    .get("controller.kubernetes.io/pod-deletion-cost");
                let cost = cost.and_then(|cost| cost.parse().ok()).unwrap_or(0_i32);
                let health = (
                    spec.is_bound(),
                    status.phase != "Pending",
                    !is_not_ready(&status.conditions),
                );
                (
                    health,
                    cost,
                    Reverse((
                        neighbours.get(&spec.node_name),
                        &metadata.creation_timestamp,
                    )),
                )
            },
        );
        // A rollout keeps its extra pods, up to the usual `maxSurge` of a quarter.
        let extra = self
            .pods
            .len()
            .saturating_sub(before)
            .min(self.wanted.div_ceil(4));
        pods.take(self.pods.len().saturating_sub(self.wanted + extra))
            .collect()
    }

    /// The numbers of the pods that it wants, if it is a StatefulSet.
    pub fn ordinals(&self) -> Range<u64> {
        let start = self
            .controller
            .map_or(0, |set| u64::from(set.spec.ordinals.start));
        start..start + self.wanted as u64
    }

    /// Whether the number of a StatefulSet's pod is low enough for it to stay.
    pub fn wants(&self, pod: &Pod) -> bool {
        ordinal(&pod.metadata.name) < Some(self.ordinals().end)
    }

    /// Its pods that are being deleted, and have not ended yet.
    pub fn terminating(&self) -> impl Iterator<Item = &'o Pod> {
        self.gone.iter().copied().filter(|pod| !pod.has_ended())
    }

    /// Whether its template requests more of something than one of its pods does.
    pub fn asks_for_more(&self) -> bool {
        let Some(requests) = self.controller.map(|it| it.spec.template.spec.requests()) else {
            return false;
        };
        self.pods
            .iter()
            .any(|pod| exceeds(&requests, &pod.spec.requests()))
    }

    /// Whether all its pods were made smaller than their template says. That is the work of a
    /// webhook, which will do the same to new ones.
    fn is_lowered(&self) -> bool {
        let written = self.origin().spec.requests();
        self.pods
            .iter()
            .all(|pod| pod.metadata.generation <= 1 && exceeds(&written, &pod.spec.requests()))
    }

    /// The Job that has created its pods. Each Job of a CronJob has retries of its own, so there is
    /// none if several have pods.
    fn job(&self, kind: &str) -> Option<&'o Controller> {
        let pods = self
            .pods
            .iter()
            .copied()
            .chain(self.terminating().filter(|_| self.pods.is_empty()));
        let mut jobs = pods.map(|pod| pod.metadata.controller().map(|owner| &owner.name));
        let is_job = kind.ends_with("Job") && jobs.all_equal_value().is_ok();
        self.jobs
            .iter()
            .copied()
            .exactly_one()
            .ok()
            .or(self.controller)
            .filter(|_| is_job)
    }

    /// Whether it replaces a pod that is being deleted only when that has ended.
    pub fn waits_for_old_pods(&self, kind: &str) -> bool {
        let waits = |job: &Controller| {
            job.spec.pod_replacement_policy == "Failed" || job.spec.pod_failure_policy.is_some()
        };
        kind.ends_with("Job") && chain(self.controller, self.jobs.iter().copied()).any(waits)
    }

    /// How many more pods it can lose before it fails; `None` if there is no limit.
    pub fn retries(&self, kind: &str) -> Option<Retries> {
        let job @ Object { spec, status, .. } = self.job(kind)?;
        let left = |limit: usize, used, field| Retries {
            left: limit.saturating_sub(used),
            field,
            stranded: self.stranded,
        };
        match action_on_loss(job) {
            "Ignore" => return None,
            "FailJob" => return Some(left(0, 0, "podFailurePolicy")),
            _ => {}
        }
        let of_pods = spec
            .backoff_limit
            .or(spec.backoff_limit_per_index.is_none().then_some(6));
        let of_indexes = spec
            .max_failed_indexes
            .filter(|_| self.pods.iter().all(|pod| is_last_try(job, pod)));
        let of_pods = of_pods.map(|limit| left(limit, status.failed, "backoffLimit"));
        let of_indexes =
            of_indexes.map(|limit| left(limit, failed_indexes(status), "maxFailedIndexes"));
        chain(of_pods, of_indexes).min_by_key(|retries| retries.left)
    }

    /// Why no pod would be created in place of this one, if so many are lost besides the stranded
    /// ones.
    pub fn no_replacement(&self, kind: &str) -> impl Fn(&Pod, usize) -> Option<String> {
        let job = self.job(kind);
        let retries = self.retries(kind);
        move |pod, lost| {
            let why = match (job, retries) {
                (_, Some(retries)) if retries.is_exceeded(lost) => retries.to_string(),
                (Some(job), _) if is_last_try(job, pod) => "its index has no retry left".to_owned(),
                (Some(job), _) if is_ending(job) => {
                    "another pod has succeeded, and its Job has no `completions`".to_owned()
                }
                _ if self.is_deleted => "its controller is being deleted".to_owned(),
                _ => return self.controller?.spec.template.spec.rejected.clone(),
            };
            Some(format!("is not recreated: {why}"))
        }
    }

    /// Why the pods that it lacks are not created: its Job is about to fail, or the cluster has
    /// refused them, as it does when a quota is used up.
    pub fn no_more(&self, kind: &str) -> Option<String> {
        let why = match self.retries(kind).filter(|retries| retries.is_exceeded(0)) {
            Some(retries) => &retries.to_string(),
            None if is_refused(self.controller?) => {
                "the cluster refuses to create it (ReplicaFailure; `kubectl describe` says why)"
            }
            None => return None,
        };
        Some(format!("is not created: {why}"))
    }

    /// Whether its controller is a manifest that the cluster has yet to carry out.
    pub fn is_manifest(&self) -> bool {
        self.controller.is_some_and(|it| it.metadata.is_manifest())
    }

    /// Whether a manifest restarts its pods, which need the same as before.
    pub fn is_restarted(&self) -> bool {
        !self.is_replaced && self.controller.is_some_and(|it| it.status.restarts_pods)
    }

    /// Whether a manifest replaces its pods with other ones. Even with the same template, the
    /// cluster may now make other ones, or none.
    pub fn is_changed(&self) -> bool {
        // Without a manifest that lowers the defaults, it may be a webhook that has created the old
        // pods larger.
        let has_new_defaults = self.controller.is_some_and(|it| it.status.has_new_defaults);
        let is_renewed = |Object { spec, .. }: &&Pod| {
            spec.renewed
                .as_ref()
                .is_some_and(|new| has_new_defaults || exceeds(&new.requests(), &spec.requests()))
        };
        // A rollout whose extra pod finds no node stays stuck.
        let ends_rollout = || {
            self.was_rolled_out() == Some(false) && self.pods.iter().all(|pod| pod.spec.is_bound())
        };
        let new_pods_differ = || {
            self.model().spec.rejected.is_some()
                || self.pods.iter().any(is_renewed)
                || ends_rollout()
                || self
                    .model()
                    .spec
                    .volumes
                    .iter()
                    .any(|volume| volume.ephemeral.is_some())
                || self.asks_for_more() && !self.is_lowered()
        };
        !self.pods.is_empty()
            && self.controller.is_some_and(|it| {
                it.status.replaces_pods || it.status.restarts_pods && new_pods_differ()
            })
    }

    /// Whether all pods are up to date with the saved controller; `None` if no manifest has taken
    /// its place.
    pub fn was_rolled_out(&self) -> Option<bool> {
        self.saved
            .map(|saved| saved.status.updated_replicas >= self.pods.len())
    }

    /// Whether some pods may be of an earlier revision than the template. Jobs and ReplicaSets have
    /// no revisions.
    pub fn has_outdated_pods(&self, kind: &str) -> bool {
        !["Job", "ReplicaSet"].contains(&kind)
            && self
                .controller
                .is_some_and(|it| it.status.updated_replicas < self.pods.len())
    }
}

/// Controllers and their pods, in the order in which the scheduler would look at them.
pub(super) fn workloads<'o>(objects: &'o Objects) -> IndexMap<Identity, Workload<'o>> {
    let active = objects
        .controllers
        .iter()
        .filter(|(_, controller)| !is_over(controller));
    let roots = active.clone().filter(|(id, _)| root(objects, id) == **id);
    let by_namespace = roots
        .clone()
        .into_group_map_by(|&([_, namespace, _], _)| namespace);
    let childless = |controller: &'o Controller| Workload {
        controller: Some(controller),
        saved: controller.saved.as_deref(),
        ..Workload::default()
    };
    let mut workloads: IndexMap<_, _> = roots
        .map(|(id, controller)| (id.clone(), childless(controller)))
        .collect();
    for (id, job) in active.filter(|(id, _)| id[0] == "Job" && root(objects, id) != **id) {
        workloads[&root(objects, id)].jobs.push(job);
    }
    for (own @ [_, namespace, _], pod) in objects
        .pods
        .iter()
        .filter(|(_, pod)| !pod.metadata.is_idle_hook())
    {
        let owner = pod.metadata.controller();
        if pod.has_ended() || pod.metadata.deletion_timestamp.is_some() {
            let workload = owner.and_then(|it| {
                workloads.get_mut(&root(objects, &identity(&it.kind, namespace, &it.name)))
            });
            for workload in workload.into_iter().filter(|it| it.controller.is_some()) {
                workload.gone.push(pod);
            }
            continue;
        }
        // `kubectl get pods,deployments` prints no ReplicaSets, which are the owners of most pods.
        // So where the owner is unknown, it is the Deployment that the owner is named after, or
        // else the controller whose selector matches.
        let named = owner.map(|owner| {
            let namespace = if owner.kind == "Node" { "" } else { namespace };
            root(objects, &identity(&owner.kind, namespace, &owner.name))
        });
        let deployment = owner.and_then(|owner| {
            Some(identity(
                "Deployment",
                namespace,
                without_hash(&owner.name, pod)?,
            ))
        });
        let mut owners = chain(&named, &deployment);
        let known = owners
            .clone()
            .find(|id| workloads.contains_key(*id))
            .cloned();
        if known.is_none()
            && owners.any(|id| {
                objects
                    .controllers
                    .get(id)
                    .is_some_and(|it| deletes_its_pods(&id[0], it))
            })
        {
            continue;
        }
        let owner = named.as_ref().and_then(|id| objects.controllers.get(id));
        let is_deleted =
            known.is_none() && owner.is_some_and(|it| it.metadata.deletion_timestamp.is_some());
        let mut here = by_namespace.get(namespace).into_iter().flatten();
        let selecting = || {
            Some(
                here.find(|([kind, ..], controller)| may_own(kind, controller, pod))?
                    .0
                    .clone(),
            )
        };
        let owner = known
            .or_else(selecting)
            .or(named)
            .unwrap_or_else(|| own.clone());
        let workload = workloads.entry(owner).or_default();
        workload.is_deleted |= is_deleted && workload.controller.is_none();
        workload.pods.push(pod);
    }
    // Of the pods that wait already, the scheduler looks at the most important ones first, and then
    // at those that were created first.
    let urgency = |pod: &Pod| {
        Some((
            Reverse(pod.spec.priority.unwrap_or(0)),
            pod.metadata.creation_timestamp.clone()?,
        ))
    };
    workloads.sort_by_cached_key(
        |_,
         Workload {
             controller, pods, ..
         }| {
            let waiting = pods
                .iter()
                .filter(|pod| !pod.spec.is_bound())
                .filter_map(|pod| urgency(pod));
            (
                waiting.min(),
                controller.map_or_else(|| pods[0].number, |controller| controller.number),
            )
        },
    );
    workloads
}

/// The name of a ReplicaSet without the hash of its pod's template: that of its Deployment. `None`
/// if it does not end with the hash.
pub(super) fn without_hash<'n>(name: &'n str, pod: &Pod) -> Option<&'n str> {
    name.strip_suffix(pod.metadata.labels.get(HASH)?)?
        .strip_suffix('-')
}

/// The Deployment of a ReplicaSet, or the CronJob of a Job unless that is suspended; otherwise the
/// controller itself. Operators own controllers too, but their pods are not alike.
fn root(objects: &Objects, own @ [kind, namespace, _]: &Identity) -> Identity {
    let owner = objects
        .controllers
        .get(own)
        .and_then(|controller| controller.metadata.controller());
    let owner = owner
        .filter(|owner| {
            matches!(
                (&**kind, &*owner.kind),
                ("ReplicaSet", "Deployment") | ("Job", "CronJob")
            )
        })
        .map(|owner| identity(&owner.kind, namespace, &owner.name));
    let is_active = |owner: &Identity| {
        objects
            .controllers
            .get(owner)
            .is_some_and(|it| !is_over(it))
    };
    owner.filter(is_active).unwrap_or_else(|| own.clone())
}

/// Whether a controller creates no more pods.
fn is_over(controller @ Object { metadata, spec, .. }: &Controller) -> bool {
    has_ended(controller)
        || spec.suspend == Some(true)
        || is_managed_elsewhere(controller)
        || metadata.is_idle_hook()
}

/// Whether the cluster refuses to create the pods of a controller.
pub(super) fn is_refused(controller: &Controller) -> bool {
    refusal(controller).is_some()
}

/// The message with which the cluster refuses to create the pods of a controller, if it does.
pub(super) fn refusal(controller: &Controller) -> Option<&str> {
    let mut failures = controller
        .status
        .conditions
        .iter()
        .filter(|state| state.r#type == "ReplicaFailure");
    failures
        .find(|state| state.status == "True" && state.reason == "FailedCreate")
        .map(|state| state.message.as_str())
}

/// Whether a controller creates and deletes a pod only when all with lower numbers are ready.
pub(super) fn is_ordered(kind: &str, controller: &Controller) -> bool {
    kind == "StatefulSet" && controller.spec.pod_management_policy != "Parallel"
}

/// Whether a controller is being deleted, or a Job has its result.
fn has_ended(controller: &Controller) -> bool {
    controller.metadata.deletion_timestamp.is_some() || has_result(controller)
}

fn has_result(job: &Controller) -> bool {
    const RESULTS: [&str; 4] = ["Complete", "Failed", "SuccessCriteriaMet", "FailureTarget"];
    job.status
        .conditions
        .iter()
        .any(|state| RESULTS.contains(&&*state.r#type) && state.status == "True")
}

/// Whether the pods of a controller are about to be deleted. They run on as long as a finalizer
/// holds it, unless they go first.
fn deletes_its_pods(kind: &str, controller @ Object { metadata, spec, .. }: &Controller) -> bool {
    let is_held = !metadata.finalizers.is_empty()
        && !metadata
            .finalizers
            .iter()
            .any(|it| it == "foregroundDeletion");
    let is_suspended = kind == "Job" && spec.suspend == Some(true);
    has_result(controller) || is_suspended || metadata.deletion_timestamp.is_some() && !is_held
}

/// Without `completions`, a Job creates no more pods once one has succeeded.
fn is_ending(job: &Controller) -> bool {
    job.spec.completions.is_none() && job.status.succeeded > 0
}

/// What the `podFailurePolicy` of a Job says about a pod that is evicted or loses its node. Exit
/// codes cannot be known.
fn action_on_loss(job: &Controller) -> &str {
    let is_loss = |state: &StatusCondition| {
        state.r#type == "DisruptionTarget" && ["", "True"].contains(&&*state.status)
    };
    let mut rules = job
        .spec
        .pod_failure_policy
        .iter()
        .flat_map(|policy| &policy.rules);
    rules
        .find(|rule| rule.on_pod_conditions.iter().any(is_loss))
        .map_or("Count", |rule| &rule.action)
}

/// Whether the index of a pod fails if the pod is lost.
fn is_last_try(job: &Controller, pod: &Pod) -> bool {
    let failures = pod
        .metadata
        .annotations
        .get("batch.kubernetes.io/job-index-failure-count");
    let failures = failures.and_then(|count| count.parse().ok()).unwrap_or(0);
    match action_on_loss(job) {
        "Count" => job
            .spec
            .backoff_limit_per_index
            .is_some_and(|limit| limit <= failures),
        action => action == "FailIndex",
    }
}

/// How many indexes of a Job have failed.
fn failed_indexes(status: &ControllerStatus) -> usize {
    let count = |indexes: &str| {
        let (first, last) = indexes.split_once('-').unwrap_or((indexes, indexes));
        Some((first.parse::<u32>().ok()?..=last.parse().ok()?).count())
    };
    status.failed_indexes.split(',').filter_map(count).sum()
}

/// Whether Kubernetes leaves a Job to another controller, such as MultiKueue, which runs its pods
/// in other clusters.
fn is_managed_elsewhere(job: &Controller) -> bool {
    job.spec
        .managed_by
        .as_ref()
        .is_some_and(|name| name != "kubernetes.io/job-controller")
}

/// Warnings on objects that get no pods here, although they have not ended.
pub(super) fn left_out(objects: &Objects) -> impl Iterator<Item = String> {
    let jobs = objects
        .controllers
        .iter()
        .filter(|([kind, ..], job)| kind == "Job" && !has_ended(job));
    let job = |is_selected: fn(&Controller) -> bool| {
        jobs.clone()
            .find(|(_, job)| is_selected(job))
            .map(|(_, job)| (&job.place, &job.metadata))
    };
    let controllers = objects
        .controllers
        .values()
        .map(|it| (&it.place, &it.metadata));
    let mut all = chain(
        controllers,
        objects.pods.values().map(|pod| (&pod.place, &pod.metadata)),
    );
    let sorts = [
        ("suspended Jobs", job(|job| job.spec.suspend == Some(true))),
        (
            "Jobs that another controller manages (managedBy)",
            job(is_managed_elsewhere),
        ),
        (
            "Helm hooks for tests, deletions and rollbacks",
            all.find(|(_, metadata)| metadata.is_idle_hook()),
        ),
    ];
    sorts.into_iter().filter_map(|(sort, first)| {
        first.map(|(place, metadata)| {
            format!(
                "{place}: {sort}, such as {}, get no new pods here",
                metadata.name
            )
        })
    })
}

/// How many pods a controller wants to run at once.
pub(super) fn wanted(kind: &str, controller @ Object { spec, status, .. }: &Controller) -> usize {
    let all = spec
        .completions
        .unwrap_or(if is_ending(controller) { 0 } else { usize::MAX });
    let left = all
        .saturating_sub(status.succeeded)
        .saturating_sub(failed_indexes(status));
    match kind {
        "Job" | "CronJob" => spec.parallelism.unwrap_or(1).min(left),
        _ => spec.replicas.map_or(1, usize::from),
    }
}

/// Whether a controller of this kind selects a pod, and can be what the pod names as its owner.
fn may_own(kind: &str, controller: &Controller, pod: &Pod) -> bool {
    let selector = &controller.spec.selector;
    let owner = pod.metadata.controller();
    // The ReplicaSets of a Deployment also select by the hash. A running pod that was written by
    // hand needs none.
    let is_by_hand = pod.metadata.is_manifest() && pod.spec.is_bound();
    // Charts give their test pods the same labels. A StatefulSet knows its pods by name, and a
    // DaemonSet creates each for one node.
    let is_like_its_own = match kind {
        "Deployment" => pod.metadata.labels.contains_key(HASH),
        "StatefulSet" => {
            let (set, number) = pod.metadata.name.rsplit_once('-').unwrap_or_default();
            set == controller.metadata.name && number.parse::<u32>().is_ok()
        }
        "DaemonSet" => owner.is_some() || pod.spec.is_bound(),
        _ => true,
    };
    (is_like_its_own || is_by_hand)
        && owner.is_none_or(|owner| {
            owner.kind == kind || (owner.kind == "ReplicaSet" && kind == "Deployment")
        })
        && !selector.is_empty()
        && selector.matches(&pod.metadata.labels)
}

/// A warning on a manifest without a namespace that seems to be meant for an object in another one.
pub(super) fn misplaced(objects: &Objects) -> Option<String> {
    let (written, saved): (Vec<_>, Vec<_>) = objects
        .controllers
        .iter()
        .partition(|(_, it)| it.metadata.is_manifest());
    let saved: HashMap<_, _> = saved
        .into_iter()
        .map(|([kind, namespace, name], _)| ((kind, name), namespace))
        .collect();
    let mut written = written
        .into_iter()
        .filter(|(_, it)| it.metadata.namespace.is_none() && it.saved.is_none());
    written.find_map(|([kind, _, name], Object { place, .. })| {
        let other = saved.get(&(kind, name))?;
        Some(format!(
            "{place}: {name} has no `metadata.namespace`, so it is a new {kind} in default, and \
             does not replace the one in {other}"
        ))
    })
}

/// A warning on a manifest without a namespace that only acts on pods, although there are none in
/// `default`.
pub(super) fn without_effect(objects: &Objects) -> Option<String> {
    let mut all = chain!(
        objects
            .autoscalers
            .values()
            .map(|it| (&it.place, &it.metadata)),
        objects.budgets.values().map(|it| (&it.place, &it.metadata)),
        objects.limits.values().map(|it| (&it.place, &it.metadata)),
    );
    let (place, Metadata { name, .. }) = all.find(|(_, metadata)| metadata.namespace.is_none())?;
    let is_empty = objects
        .pods_and_templates()
        .all(|pod| pod.metadata.namespace() != "default");
    is_empty.then(|| {
        format!(
            "{place}: {name} has no `metadata.namespace`, so it is in default, which has no pods"
        )
    })
}
