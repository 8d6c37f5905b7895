//! ResourceQuotas: how many more pods the API server admits to a namespace.
//!
//! See <https://kubernetes.io/docs/concepts/policy/resource-quotas/>. Quotas on pods, on their
//! requests and limits, and on the claims that are created for them are counted.

use itertools::{Itertools, chain};

use super::api::{Claim, Labels, Pod, PodSpec, Requirement, ResourceQuota};
use super::objects::Objects;
use super::quantity::{Amounts, Quantity, combined};
use crate::directory::QuotaHeadroom;

/// The resources that every container must specify if a quota limits them.
const MANDATORY: [&str; 6] = [
    "cpu",
    "memory",
    "requests.cpu",
    "requests.memory",
    "limits.cpu",
    "limits.memory",
];

/// What is left of all quotas.
pub(super) struct Quotas<'o> {
    /// Amounts are negative where a quota was lowered below what is in use.
    left: Vec<(&'o ResourceQuota, Amounts)>,
    /// If the files have no pods at all, what the status of each quota reports as used. The pods
    /// that controllers get here stand for the ones that were counted there.
    prepaid: Vec<Amounts>,
}

impl<'o> Quotas<'o> {
    /// Subtracts what is in use, except by the pods that a manifest `deletes`.
    pub fn new(objects: &'o Objects, deletes: impl Fn(&Pod) -> bool) -> Self {
        let left = objects.quotas.values().map(|quota| {
            let pods = objects
                .pods
                .values()
                .filter(|pod| !pod.has_ended() && covers(quota, pod));
            let mut of_pods = Amounts::new();
            let mut released = Amounts::new();
            for pod in pods {
                let usage = usage(&pod.spec, &pod.spec.requests(), &[]);
                if deletes(pod) {
                    released = combined(released, &usage, i128::saturating_add);
                }
                of_pods = combined(of_pods, &usage, i128::saturating_add);
            }
            let claims = objects
                .claims
                .values()
                .filter(|claim| claim.metadata.namespace() == quota.metadata.namespace());
            let in_files = claims.fold(of_pods, |sum, claim| {
                combined(sum, &claim_usage(claim), i128::saturating_add)
            });
            // The status also knows objects that are in no file, but a manifest has none.
            let used = combined(in_files, &quota.status.used, i128::max);
            let used = combined(used, &released, i128::saturating_sub);
            let hard = if quota.spec.hard.is_empty() {
                &quota.status.hard
            } else {
                &quota.spec.hard
            };
            let mut left = hard.clone();
            subtract(&mut left, &used);
            (quota, left)
        });
        let prepaid = objects.quotas.values().filter(|_| objects.pods.is_empty());
        Self {
            left: left.collect(),
            prepaid: prepaid.map(|quota| quota.status.used.clone()).collect(),
        }
    }

    /// How many more pods with this usage are admitted; `None` if no quota limits them.
    pub fn headroom(&self, pod: &Pod, usage: &Amounts) -> Option<QuotaHeadroom> {
        let quotas = self.left.iter().filter(|(quota, _)| covers(quota, pod));
        let limits = quotas.flat_map(|(quota, left)| {
            let name = &quota.metadata.name;
            left.iter().filter_map(move |(resource, left)| {
                if lacks(&pod.spec, resource) {
                    return Some(QuotaHeadroom {
                        pods: 0,
                        reason: format!(
                            "the ResourceQuota {name} requires every container to specify \
                             {resource}"
                        ),
                    });
                }
                let pods = left.0.max(0).checked_div(usage.get(resource)?.0)?;
                Some(QuotaHeadroom {
                    pods: pods.try_into().unwrap_or(u64::MAX),
                    reason: format!("the ResourceQuota {name} has too little {resource} left"),
                })
            })
        });
        limits.min_by_key(|headroom| headroom.pods)
    }

    /// Charges a new pod to its quotas, or says why one of them rejects it.
    pub fn admit(&mut self, pod: &Pod, usage: &Amounts) -> Option<String> {
        for ((quota, left), prepaid) in self.left.iter_mut().zip(&mut self.prepaid) {
            for (resource, prepaid) in prepaid.iter_mut().filter(|_| covers(quota, pod)) {
                let refund = usage.get(resource).map_or(0, |it| it.0.min(prepaid.0));
                prepaid.0 -= refund;
                if let Some(left) = left.get_mut(resource) {
                    left.0 += refund;
                }
            }
        }
        if let Some(exhausted) = self.headroom(pod, usage).filter(|it| it.pods == 0) {
            return Some(exhausted.reason);
        }
        for (quota, left) in &mut self.left {
            if covers(quota, pod) {
                subtract(left, usage);
            }
        }
        None
    }

    /// Whether the API server has refused a pod with this message because a quota is used up that
    /// is counted here.
    pub fn explains(&self, pod: &Pod, message: &str) -> bool {
        let Some((_, rest)) = message.split_once("exceeded quota: ") else {
            return false;
        };
        let name = rest.split_once(',').map_or(rest, |(name, _)| name);
        self.left
            .iter()
            .any(|(quota, _)| quota.metadata.name == name && covers(quota, pod))
    }

    /// A quota that would reject the replacement of a pod even after that pod is gone.
    pub fn exceeded_by(&self, pod: &Pod) -> Option<&'o str> {
        let mut quotas = self.left.iter().filter(|(quota, _)| covers(quota, pod));
        let (quota, _) = quotas.find(|(_, left)| {
            let usage = usage(&pod.spec, &pod.spec.requests(), &[]);
            left.iter().any(|(resource, left)| {
                left.0 < 0 && usage.contains_key(resource) || lacks(&pod.spec, resource)
            })
        })?;
        Some(&quota.metadata.name)
    }
}

/// Subtracts those amounts that a quota limits.
fn subtract(left: &mut Amounts, used: &Amounts) {
    for (resource, left) in left {
        left.0 = left
            .0
            .saturating_sub(used.get(resource).map_or(0, |it| it.0));
    }
}

/// What a pod with these requests and new claims is charged, by the names that quotas use.
pub(super) fn usage(pod: &PodSpec, requests: &Amounts, new_claims: &[&Claim]) -> Amounts {
    let mut usage = Amounts::new();
    for (resource, amount) in requests {
        usage.insert(resource.clone(), *amount);
        usage.insert(format!("requests.{resource}"), *amount);
    }
    for (resource, amount) in pod.limits() {
        usage.insert(format!("limits.{resource}"), amount);
    }
    for count in ["pods", "count/pods"] {
        usage.insert(count.to_owned(), Quantity::ONE);
    }
    new_claims.iter().fold(usage, |sum, claim| {
        combined(sum, &claim_usage(claim), i128::saturating_add)
    })
}

fn claim_usage(claim: &Claim) -> Amounts {
    let storage = claim.spec.resources.requests.get("storage");
    let amounts = [
        ("persistentvolumeclaims", Quantity::ONE),
        ("requests.storage", storage.copied().unwrap_or_default()),
    ];
    let class = claim.spec.storage_class_name.iter();
    let prefixes = class.map(|class| format!("{class}.storageclass.storage.k8s.io/"));
    let named = chain([String::new()], prefixes)
        .cartesian_product(amounts)
        .map(|(prefix, (resource, amount))| (prefix + resource, amount));
    let count = ("count/persistentvolumeclaims".to_owned(), Quantity::ONE);
    named.chain([count]).collect()
}

/// Whether a container does not specify a resource, although it must if a quota limits that.
fn lacks(pod: &PodSpec, resource: &str) -> bool {
    let (side, name) = resource.split_once('.').unwrap_or(("requests", resource));
    let has_pod_level = !pod.resources.requests.is_empty() || !pod.resources.limits.is_empty();
    MANDATORY.contains(&resource)
        && !has_pod_level
        && chain(&pod.containers, &pod.init_containers).any(|container| {
            // A limit is also the default of the request.
            let own = &container.resources;
            !own.limits.contains_key(name) && (side == "limits" || !own.requests.contains_key(name))
        })
}

/// Whether a pod is in the namespace and in all scopes of a quota.
fn covers(quota: &ResourceQuota, pod: &Pod) -> bool {
    if quota.metadata.namespace() != pod.metadata.namespace() {
        return false;
    }
    let spec = &pod.spec;
    let is_in = |scope: &str, operator: &str, values: &[String]| {
        let is_best_effort = || {
            let requests = spec.requests();
            ["cpu", "memory"]
                .iter()
                .all(|it| !requests.contains_key(*it))
        };
        match scope {
            "BestEffort" => is_best_effort(),
            "NotBestEffort" => !is_best_effort(),
            "Terminating" => spec.active_deadline_seconds.is_some(),
            "NotTerminating" => spec.active_deadline_seconds.is_none(),
            "CrossNamespacePodAffinity" => spec
                .pod_terms()
                .any(|term| !term.namespaces.is_empty() || term.namespace_selector.is_some()),
            "PriorityClass" => {
                let class = Some(&spec.priority_class_name).filter(|name| !name.is_empty());
                let labels: Labels = class
                    .map(|it| (scope.to_owned(), it.clone()))
                    .into_iter()
                    .collect();
                Requirement::new(scope, operator, values).matches(&labels)
            }
            _ => false,
        }
    };
    let mut selectors = quota.spec.scope_selector.match_expressions.iter();
    quota
        .spec
        .scopes
        .iter()
        .all(|scope| is_in(scope, "Exists", &[]))
        && selectors.all(|it| is_in(&it.scope_name, &it.operator, &it.values))
}
