//! Warnings on pods that fare otherwise here than in their cluster.
//!
//! Each says what is found, and what becomes of it: "web is a CronJob: one run of it is counted".

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::wording::counted;
use itertools::{Itertools, chain};

use super::{Kind, is_on_unready_node, is_stuck, next_requests};
use crate::directory::{Caveat, Doubt};
use crate::import::Interest;
use crate::import::admission::{HASH, REVISION};
use crate::import::api::{Object, Pod, PodSpec, Selector, is_not_ready, named};
use crate::import::cluster::Cluster;
use crate::import::objects::NAMESPACE_NAME;
use crate::import::objects::{Identity, Objects, identity};
use crate::import::quantity::exceeds;
use crate::import::quotas::Quotas;
use crate::import::warnings::Warning;
use crate::import::workloads::{Workload, is_ordered, is_refused, refusal};

/// The labels that tell the pods of a StatefulSet apart.
const POD_NAMES: [&str; 2] = [
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
];

/// Warnings on pods that have a node in the cluster, or are about to get one, and fare otherwise
/// here.
pub(super) fn displaced(
    objects: &Objects,
    cluster: &Cluster,
) -> impl Iterator<Item = Warning> + use<> {
    let mut bound = objects
        .pods
        .values()
        .filter(|pod| pod.spec.is_bound() && !pod.has_ended());
    let is_away = |pod: &&Pod| {
        !objects
            .nodes
            .contains_key(&identity("Node", "default", &pod.spec.node_name))
    };
    let away = bound.clone().find(is_away).map(
        |Object {
             place,
             spec: PodSpec { node_name, .. },
             ..
         }| {
            format!(
                "{place}: pods on nodes that are in no file, such as {node_name}, look for \
                 another node here, unless their Job fails"
            )
        },
    );
    let foreign = bound.clone().find_map(
        |Object {
             place,
             metadata,
             spec,
             ..
         }| {
            let name = &metadata.name;
            let other = spec.other_scheduler()?;

            Some(Warning::OfScenario(format!(
                "{place}: pods that the scheduler {other} has placed, such as {name}, follow the \
                 rules of the default scheduler here, which knows no gangs or queues"
            )))
        },
    );
    let keeps_others_away = |pod: &&Pod| {
        !pod.spec.affinity.pod_anti_affinity.required.is_empty()
            || pod.spec.claims().next().is_some()
    };
    let stuck = bound
        .clone()
        .filter(|pod| is_stuck(pod, objects, cluster))
        .find(keeps_others_away)
        .map(
            |Object {
                 place, metadata, ..
             }| {
                let consequence = "may keep other pods waiting until that node is deleted, by \
                                   their anti-affinity or their volumes; here, they do not";
                format!(
                    "{place}: pods that are being deleted on a node that is not ready, such as \
                     {}, {consequence}",
                    metadata.name
                )
            },
        );
    let leaving = bound
        .find(|pod| {
            pod.metadata.deletion_timestamp.is_some() && !is_on_unready_node(pod, objects, cluster)
        })
        .map(
            |Object {
                 place, metadata, ..
             }| {
                let consequence =
                    "count as gone; in the cluster they keep their requests until they are";
                format!(
                    "{place}: pods that are being deleted, such as {}, {consequence}",
                    metadata.name
                )
            },
        );
    let is_nominated =
        |pod: &&Pod| !pod.spec.is_bound() && !pod.status.nominated_node_name.is_empty();
    let nominated = objects.pods.values().find(is_nominated).map(
        |Object {
             place, metadata, ..
         }| {
            let consequence =
                "may go to any node here; in the cluster, capacity is reserved for them";
            format!(
                "{place}: pods that are nominated for a node, such as {}, {consequence}",
                metadata.name
            )
        },
    );
    let others = chain!(stuck, leaving, nominated).map(Warning::General);
    chain!(away.map(Warning::General), foreign, others)
}

/// If no pod is of the saved template, a container that only the pods have. A webhook may have
/// added it, or the template has dropped it.
fn doubtful_container<'o>(workload: &Workload<'o>, kind: &str) -> Option<&'o str> {
    let saved = workload
        .saved
        .or(workload.controller)
        .filter(|it| !it.metadata.is_manifest())?;
    let is_unused =
        ["Deployment", "StatefulSet"].contains(&kind) && saved.status.updated_replicas == 0;
    let mut containers = workload
        .pods
        .iter()
        .filter(|_| is_unused)
        .flat_map(|pod| &pod.spec.containers);
    let lacks = |template: &Pod, name| named(&template.spec.containers, name).is_none();
    containers
        .find(|it| lacks(workload.origin(), &it.name) && lacks(workload.model(), &it.name))
        .map(|it| &*it.name)
}

/// What becomes of the pods that a manifest changes. This also holds for DaemonSets.
pub(super) fn about_template(
    workload: &Workload,
    name: &str,
) -> impl Iterator<Item = String> + use<> {
    let specs = chain(workload.pods.iter().copied(), [workload.model()]).map(|pod| &pod.spec);
    let warnings = [
        workload
            .controller
            .is_some_and(|it| it.status.is_rollout_held && !workload.pods.is_empty())
            .then(|| {
                format!(
                    "the pods of {name} are not as its manifest says; here, they all stay, since \
                     it has `paused`, a `partition` or `OnDelete`"
                )
            }),
        workload
            .controller
            .is_some_and(|it| it.status.is_forbidden)
            .then(|| {
                format!(
                    "the cluster refuses the manifest of {name}, since the template of a Job \
                     cannot be changed; here, it is left out"
                )
            }),
        (workload.saved.is_some_and(is_refused) && !workload.controller.is_some_and(is_refused))
            .then(|| {
                format!(
                    "the cluster has refused pods of {name} (ReplicaFailure); here, it accepts \
                     those of the manifest"
                )
            }),
        workload.is_changed().then(|| {
            if workload.is_replaced {
                format!(
                    "the manifest changes the pods of {name}; here, they are all replaced at once"
                )
            } else {
                format!(
                    "the manifest changes the pods of {name}; here, the old ones stay. `ask \
                     pending` says whether the new ones fit"
                )
            }
        }),
        workload
            .controller
            .is_some_and(|it| it.status.is_guessed && workload.is_changed())
            .then(|| {
                format!(
                    "what the manifest of {name} leaves out is removed here, as Helm does it; if \
                     `kubectl create` has created {name}, `kubectl apply` keeps that"
                )
            }),
        (specs.clone().any(|spec| spec.renewed.is_some())
            && !workload
                .controller
                .is_some_and(|it| it.status.has_new_defaults))
        .then(|| {
            format!(
                "pods of {name} do not have the present defaults or overhead; here, new ones do, \
                 although a webhook may change that"
            )
        }),
    ];
    warnings.into_iter().flatten()
}

/// What is not as the objects say: warnings that bear on all answers, and caveats that only matter
/// if these pods need a node.
pub(super) fn differences(
    workload: &Workload,
    [kind, _, name]: &Identity,
    has_next: bool,
    kinds: &[Kind],
    selected: &BTreeMap<&String, BTreeSet<&String>>,
    cluster: &Cluster,
) -> (Vec<Warning>, Vec<Caveat>) {
    let is_controlled = workload.controller.is_some();
    let pods = workload.pods.len();
    let wanted = workload.wanted;
    let spec = &workload.model().spec;
    let tells_revisions = spec.label_keys().any(|key| key == HASH || key == REVISION);
    let made = workload
        .pods
        .iter()
        .filter(|pod| is_controlled && !pod.metadata.is_manifest());
    let made = made
        .map(|pod| &pod.spec)
        .dedup_by(|one, other| one.has_rules_of(other));
    let tolerates_more = |one: &PodSpec, other: &PodSpec| {
        cluster
            .nodes
            .iter()
            .any(|node| node.is_tolerated_by(one) && !node.is_tolerated_by(other))
    };
    let has_more = |one: &PodSpec, other: &PodSpec| {
        one.node_selector
            .iter()
            .any(|(key, value)| other.node_selector.get(key) != Some(value))
            || tolerates_more(one, other)
    };
    let is_rolled_out = (workload.has_outdated_pods(kind) || kind == "ReplicaSet")
        && made.clone().any(|own| {
            has_more(own, spec)
                || has_more(spec, own)
                || own.affinity.node_affinity != spec.affinity.node_affinity
        });
    let rules = |spec: &PodSpec| {
        let of_nodes = usize::from(spec.affinity.node_affinity.required.is_some());
        spec.pod_terms().count() + spec.topology_spread_constraints.len() + of_nodes
    };
    let has_more_rules = is_controlled
        && !workload.has_outdated_pods(kind)
        && workload
            .pods
            .iter()
            .any(|pod| rules(&pod.spec) > rules(spec));
    let gains_rules = workload.has_outdated_pods(kind)
        && !workload.is_manifest()
        && workload
            .pods
            .iter()
            .any(|pod| rules(&pod.spec) < rules(spec));
    let makes_pods = wanted > pods || kinds.iter().any(|kind| kind.owner.is_planned);
    let is_lowered = makes_pods
        && !workload.is_replaced
        && next_requests(workload, kind).is_some_and(|next| {
            workload
                .all_pods()
                .all(|pod| exceeds(&pod.spec.requests(), &next))
        });
    let has_grown = |pod: &&Pod| {
        workload
            .requests_like(pod)
            .is_some_and(|like| exceeds(&pod.spec.renewed().requests(), &like))
    };
    let is_raised =
        is_controlled && !workload.has_outdated_pods(kind) && workload.pods.iter().any(has_grown);
    let names_pods = selected
        .keys()
        .any(|label| POD_NAMES.contains(&label.as_str()));
    let ordered = workload.controller.filter(|it| is_ordered(kind, it));
    let last = ordered.map(|_| format!("{name}-{}", workload.ordinals().end.saturating_sub(1)));
    let holds_up = |pod: &Pod| {
        last.as_ref()
            .is_some_and(|last| *last != pod.metadata.name || has_next)
            && (!pod.is_ready() || pod.metadata.deletion_timestamp.is_some())
    };
    let revision = workload
        .controller
        .and_then(|it| it.status.update_revision.as_ref());
    let (updated, outdated): (Vec<&Pod>, Vec<&Pod>) = workload
        .pods
        .iter()
        .filter(|_| revision.is_some())
        .partition(|pod| pod.metadata.labels.get(REVISION) == revision);
    let is_unready = !updated.is_empty()
        && updated
            .iter()
            .all(|pod| is_not_ready(&pod.status.conditions));
    let has_shrunk = workload.has_outdated_pods(kind)
        && outdated
            .iter()
            .any(|pod| exceeds(&pod.spec.requests(), &spec.requests()));
    let caveats = [
        (
            None,
            (is_unready && !outdated.is_empty()).then(|| {
                format!(
                    "no pod of the new revision of {name} is ready; in the cluster, its other \
                     pods may start again with that revision, but here they are ready"
                )
            }),
        ),
        (
            Some(Doubt::IfPending),
            has_shrunk.then(|| {
                format!(
                    "old pods of {name} request more than its template; here, they keep their \
                     requests if they start again, and new pods follow the template whatever the \
                     `partition`"
                )
            }),
        ),
        (
            None,
            workload
                .pods
                .iter()
                .copied()
                .chain(workload.terminating())
                .any(holds_up)
                .then(|| {
                    format!(
                        "a pod of {name} is not ready, so in the cluster none with a higher \
                         number is recreated (OrderedReady); here, all are"
                    )
                }),
        ),
        (
            Some(Doubt::IfMoved),
            (is_rolled_out && !workload.is_replaced).then(|| {
                format!(
                    "{name} is being rolled out, and its template selects or tolerates other \
                     nodes than some of its pods; here, all follow the template if they start \
                     again"
                )
            }),
        ),
        (
            Some(Doubt::IfPlaced),
            (!is_rolled_out && made.clone().any(|own| has_more(own, spec))).then(|| {
                format!(
                    "only some pods of {name} have a node selector or a toleration that its \
                     template lacks, as if the cluster adds it; here, none has it when it starts \
                     again"
                )
            }),
        ),
        (
            None,
            made.clone()
                .any(|own| {
                    own.priority
                        .is_some_and(|own| own != spec.priority.unwrap_or(0))
                })
                .then(|| {
                    format!(
                        "pods of {name} have another priority than new ones would get; here, all \
                         have that of new ones"
                    )
                }),
        ),
        (
            None,
            doubtful_container(workload, kind)
                .filter(|_| makes_pods || workload.is_replaced)
                .map(|container| {
                    format!(
                        "the old pods of {name} have a container {container}, which its template \
                         lacks; here, new pods get it too, as if the cluster adds it"
                    )
                }),
        ),
        (
            None,
            is_lowered.then(|| {
                format!(
                    "the template of {name} requests less than its pods, and so do new pods here; \
                     if a VPA raises their requests, fewer fit"
                )
            }),
        ),
        (
            Some(Doubt::IfPlaced),
            has_more_rules.then(|| {
                format!(
                    "pods of {name} have more affinities or spread constraints than its template, \
                     as if a webhook adds them; here, only those of the template hold"
                )
            }),
        ),
        (
            Some(Doubt::IfPlaced),
            (kind == "StatefulSet" && wanted > pods && names_pods).then(|| {
                format!(
                    "pods of {name} that are not created yet have no labels with their names or \
                     numbers here, so rules that select by these miss them"
                )
            }),
        ),
        (
            Some(Doubt::IfPending),
            (is_controlled && spec.label_keys().any(|key| POD_NAMES.contains(&key))).then(|| {
                format!(
                    "the rules of {name} compare the names or numbers of pods; here, they hold \
                     for pods with any name or number, so other pods may wait"
                )
            }),
        ),
        (
            Some(Doubt::IfPending),
            (workload.has_outdated_pods(kind) && tells_revisions && !workload.is_replaced).then(
                || {
                    format!(
                        "{name} is being rolled out, and its rules tell revisions apart; here, \
                         all its pods count as one revision, so too many may wait"
                    )
                },
            ),
        ),
        (
            Some(Doubt::IfMoved),
            (workload.asks_for_more() && !workload.is_replaced).then(|| {
                format!(
                    "pods of {name} request less than its template; here, they still do if they \
                     start again"
                )
            }),
        ),
        (
            Some(Doubt::IfPending),
            (is_raised && !is_lowered).then(|| {
                format!(
                    "pods of {name} request more than its template, as after a resize; here, they \
                     still do if they start again"
                )
            }),
        ),
    ];
    let general = [
        gains_rules.then(|| {
            format!(
                "{name} is being rolled out, and its new pods have more affinities or spread \
                 constraints; the rollout may need more nodes than its pods do here"
            )
        }),
        (kind == "CronJob" && pods == 0 && workload.jobs.is_empty())
            .then(|| format!("{name} is a CronJob: one run of it is counted")),
        (is_controlled && pods > wanted && !workload.is_replaced).then(|| {
            format!(
                "{name} asks for {} and has {pods}: all are imported",
                counted(wanted as u64, "pod")
            )
        }),
    ];
    let of_scenario = [
        (kinds.len() > 1).then(|| {
            format!("the pods of {name} differ in what they need, and become a kind for each")
        }),
        (is_controlled && kind.ends_with("Job"))
            .then(|| format!("{name} runs on for ever, unless you give it a `lifetime`")),
    ];
    let place = &workload.model().place;
    let placed = |text: Option<String>| Some(format!("{place}: {}", text?));
    let warnings = chain(
        general.into_iter().filter_map(placed).map(Warning::General),
        of_scenario
            .into_iter()
            .filter_map(placed)
            .map(Warning::OfScenario),
    );
    (warnings.collect(), located(place, caveats))
}

/// The caveats that have a text, which names their workload.
fn located(
    place: &str,
    caveats: impl IntoIterator<Item = (Option<Doubt>, Option<String>)>,
) -> Vec<Caveat> {
    let caveats = caveats.into_iter().filter_map(|(doubt, text)| {
        Some(Caveat {
            place: place.to_owned(),
            text: text?,
            names_owner: true,
            doubt,
        })
    });
    caveats.collect()
}

/// What pods need of a node, but is not simulated. This also holds for DaemonSets.
pub(super) fn unsimulated_needs(workload: &Workload, name: &str) -> Vec<Caveat> {
    let specs = chain(workload.pods.iter().copied(), [workload.model()]).map(|pod| &pod.spec);
    let has_devices = specs.clone().any(|spec| !spec.resource_claims.is_empty());
    let mut volumes = specs.clone().flat_map(|spec| &spec.volumes);
    let has_inline_disk = volumes.any(|volume| volume.inline_disk.is_some());
    let mut ports = specs
        .flat_map(|spec| &spec.containers)
        .flat_map(|it| &it.ports);
    let has_host_ip = ports.any(|port| !["", "0.0.0.0", "::"].contains(&port.host_ip.as_str()));
    let caveats = [
        (
            Some(Doubt::IfPlaced),
            has_devices.then(|| format!("{name} claims devices, which are not simulated")),
        ),
        (
            Some(Doubt::IfPlaced),
            has_inline_disk.then(|| {
                format!(
                    "{name} names a disk without a claim, whose zone and conflicts are not \
                     simulated"
                )
            }),
        ),
        (
            Some(Doubt::IfPending),
            has_host_ip.then(|| {
                format!(
                    "{name} needs ports of one address of its node; here, they are taken for all \
                     addresses"
                )
            }),
        ),
    ];
    located(&workload.model().place, caveats)
}

/// Says so if pods request an extended resource that devices of a class provide. Whether they get a
/// node here or not, the cluster may decide otherwise.
pub(super) fn unsimulated_devices(
    workload: &Workload,
    name: &str,
    objects: &Objects,
) -> Vec<Caveat> {
    let pods = chain(workload.pods.iter().copied(), [workload.model()]);
    let containers = pods.flat_map(|pod| chain(&pod.spec.containers, &pod.spec.init_containers));
    let mut amounts = containers.flat_map(|it| chain(&it.resources.requests, &it.resources.limits));
    let text = amounts
        .find(|(resource, amount)| amount.0 > 0 && objects.is_device_resource(resource))
        .map(|(resource, _)| {
            format!("{name} gets {resource} from a DeviceClass, whose devices are not simulated")
        });
    let doubts = [Doubt::IfPlaced, Doubt::IfPending].map(|doubt| (Some(doubt), text.clone()));
    located(&workload.model().place, doubts)
}

/// Doubts about whether pods are created and scheduled as they are here. The import has its own
/// warnings about these, one for the whole cluster.
pub(super) fn unsimulated_control(
    workload: &Workload,
    [kind, _, name]: &Identity,
    interest: Interest,
    objects: &Objects,
    quotas: &Quotas,
) -> Vec<Caveat> {
    let model = workload.model();
    let scheduler = model.spec.other_scheduler().map(|scheduler| {
        format!("{name} is left to the scheduler {scheduler}, which is not simulated")
    });
    let is_configured = objects.has_other("KubeSchedulerConfiguration");
    let configuration = is_configured.then(|| Caveat {
        place: model.place.clone(),
        text: "the KubeSchedulerConfiguration is not simulated".to_owned(),
        names_owner: false,
        doubt: Some(Doubt::IfPlaced),
    });
    // Operators keep their services running, but pods that run to completion may be left failed.
    let is_custom =
        workload.controller.is_none() && kind != "Pod" && crate::directory::kind(kind).is_none();
    let runs_once = ["Never", "OnFailure"].contains(&model.spec.restart_policy.as_str());
    let controller = (is_custom && runs_once)
        .then(|| format!("whether the {kind} {name} recreates a lost pod is up to its operator"));
    let quota = workload
        .pods
        .first()
        .and_then(|pod| quotas.exceeded_by(pod))
        .map(|quota| {
            format!(
                "the ResourceQuota {quota} is violated already, and may reject new pods of {name}"
            )
        });
    // A lost pod frees its share of a quota, but any other refusal may hit its replacement.
    let refused = workload
        .controller
        .and_then(refusal)
        .filter(|message| !quotas.explains(model, message))
        .map(|_| {
            format!(
                "the cluster refuses to create pods of {name} (ReplicaFailure; `kubectl describe` \
                 says why), so it may not replace them"
            )
        });
    let namespace_selectors = model
        .spec
        .pod_terms()
        .flat_map(|term| &term.namespace_selector);
    let mut labels = namespace_selectors.flat_map(Selector::labels);
    let namespaces = (objects.namespaces.is_empty()
        && labels.any(|(label, _)| label != NAMESPACE_NAME))
    .then(|| {
        format!("{name} selects namespaces by their labels (add `namespaces` to `kubectl get`)")
    });
    // A pod that another scheduler has not placed yet does wait, whatever its reasons are.
    let is_about_now = matches!(interest, Interest::Waiting(_));
    let of_scheduler = [
        (
            Some(Doubt::IfPending),
            scheduler.clone().filter(|_| !is_about_now),
        ),
        (Some(Doubt::IfPlaced), scheduler),
    ];
    let others = [
        (Some(Doubt::IfMoved), controller),
        (Some(Doubt::IfMoved), quota),
        (Some(Doubt::IfMoved), refused),
        (Some(Doubt::IfPlaced), namespaces.clone()),
        (Some(Doubt::IfPending), namespaces),
    ];
    let mut caveats = located(&model.place, of_scheduler);
    caveats.extend(configuration);
    caveats.extend(located(&model.place, others));
    for caveat in &model.spec.caveats {
        // Running pods show what their RuntimeClass adds.
        let is_shown = caveat.doubt == Some(Doubt::IfPlaced) && !workload.pods.is_empty();
        caveats.push(Caveat {
            doubt: caveat.doubt.filter(|_| !is_shown),
            ..caveat.clone()
        });
    }
    caveats
}
