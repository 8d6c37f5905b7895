//! Which pods the controllers of Kubernetes make and own, and where these may run.

use super::objects::{ask_about, object};
use super::{Cluster, cores};

/// A controller whose pods have the label `app: NAME` and one container, with more fields of its own and of its pods.
fn controller(kind: &str, name: &str, requests: &str, [own, of_pods]: [&str; 2]) -> String {
    let pods = format!("{{containers: [{{name: c, resources: {{requests: {{{requests}}}}}}}], {of_pods}}}");
    let labels = format!("{{app: {name}}}");
    let template = format!("{{metadata: {{labels: {labels}}}, spec: {pods}}}");
    let version = if kind == "Job" { "batch/v1" } else { "apps/v1" };
    object(
        version,
        kind,
        name,
        &format!("spec: {{selector: {{matchLabels: {labels}}}, template: {template}, {own}}}"),
    )
}

/// Whether `ask pending` finds room for all pods.
fn all_fit(cluster: Cluster, objects: &[&str]) -> bool {
    ask_about(cluster, &objects.concat(), "pending").1 == Some(0)
}

#[test]
fn the_test_pod_of_a_chart_belongs_to_no_statefulset_or_daemonset() {
    let test = "---\n{apiVersion: v1, kind: Pod, metadata: {name: it-test, namespace: shop, labels: {app: it}}, spec: {containers: [{name: c}]}}\n";
    let set = controller("StatefulSet", "it", "cpu: 3", ["replicas: 2", ""]);
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&set, test]));
    let (agent, web) = (
        controller("DaemonSet", "it", "cpu: 2", ["", ""]),
        controller("Deployment", "web", "cpu: 3", ["", ""]),
    );
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&agent, test, &web]));
}

#[test]
fn a_daemonset_tolerates_only_the_taints_that_its_controller_names() {
    let agent = controller("DaemonSet", "agent", "cpu: 2", ["", ""]);
    let web = controller("Deployment", "web", "cpu: 3", ["", "tolerations: [{operator: Exists}]"]);
    let fits = |taint: &str| {
        let mut cluster = Cluster::with(&["a"], 1);
        cluster.items[0]["spec"] = serde_json::json!({"taints": [{"key": format!("node.kubernetes.io/{taint}"), "effect": "NoSchedule"}]});
        all_fit(cluster, &[&agent, &web])
    };
    assert!(fits("lifecycle") && !fits("disk-pressure"));
}

#[test]
fn no_pod_is_made_if_the_defaults_of_its_containers_exceed_its_own_resources() {
    let fits = |defaults: &str| {
        let range = object(
            "v1",
            "LimitRange",
            "all",
            &format!("spec: {{limits: [{{type: Container, {defaults}}}]}}"),
        );
        let web =
            controller("Deployment", "web", "", ["", "resources: {requests: {cpu: 500m}, limits: {cpu: 1}}"]);
        all_fit(Cluster::with(&["a"], 1), &[&range, &web])
    };
    assert!(fits("default: {cpu: 1}, defaultRequest: {cpu: 500m}"));
    assert!(!fits("default: {cpu: 2}, defaultRequest: {cpu: 500m}") && !fits("defaultRequest: {cpu: 1}"));
}

#[test]
fn jobs_tell_their_pods_apart_by_their_uid() {
    let term = "{topologyKey: kubernetes.io/hostname, labelSelector: {}, matchLabelKeys: [batch.kubernetes.io/controller-uid]}";
    let apart = format!(
        "affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"
    );
    let job = |name, pods: u32| controller("Job", name, "cpu: 1", [&format!("parallelism: {pods}"), &apart]);
    assert!(all_fit(Cluster::with(&["a"], 2), &[&job("one", 2), &job("other", 2)]));
    assert!(!all_fit(Cluster::with(&["a"], 2), &[&job("one", 3)]));
}

#[test]
fn a_request_of_one_counts_even_if_another_node_has_a_billion() {
    let mut cluster = Cluster::with(&["a", "b"], 1);
    cluster.items[0]["status"]["allocatable"]["example.com/fuse"] = "1G".into();
    let web = controller(
        "Deployment",
        "web",
        "example.com/fuse: 1",
        ["", "nodeSelector: {topology.kubernetes.io/zone: b}"],
    );
    assert!(!all_fit(cluster, &[&web]));
}

#[test]
fn the_old_label_of_a_zone_counts_for_volumes_and_for_choices_unless_other_nodes_have_the_present_one() {
    let with_old = |nodes: usize| {
        let mut cluster = Cluster::with(&["a", "b"], 1).deploy("web", cores("3"), &["a-0"]);
        for (node, zone) in cluster.items.iter_mut().zip(["a", "b"]).take(nodes) {
            node["metadata"]["labels"] = serde_json::json!({"failure-domain.beta.kubernetes.io/zone": zone});
        }
        cluster
    };
    let place = with_old(2).place();
    let imported = place.run("import cluster.json").output;
    assert!(imported.contains("zone: a") && !imported.contains("have the old label"), "{imported}");
    assert!(with_old(1).place().run("ask pending -f cluster.json").output.contains("have the old label"));
    let pod = controller(
        "Deployment",
        "db",
        "cpu: 1",
        ["", "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"],
    );
    let claim = object("v1", "PersistentVolumeClaim", "data", "spec: {volumeName: disk}");
    let volume = "---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk, labels: {topology.kubernetes.io/zone: c}}}\n";
    assert!(!all_fit(with_old(2), &[&pod, &claim, volume]));
}
