//! Which pods the controllers of Kubernetes make and own, and where these may run.

use serde_json::json;

use super::objects::{ask_about, json_about, object};
use super::{Cluster, answer, cores};

/// A controller whose pods have the label `app: NAME` and one container, with more fields of its
/// own and of its pods.
pub fn controller(kind: &str, name: &str, requests: &str, [own, of_pods]: [&str; 2]) -> String {
    let pods = format!(
        "{{containers: [{{name: c, resources: {{requests: {{{requests}}}}}}}], {of_pods}}}"
    );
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
pub fn all_fit(cluster: Cluster, objects: &[&str]) -> bool {
    json_about(cluster, &objects.concat(), "pending")["cases"][0]["numbers"]["waiting"] == 0
}

#[test]
fn the_test_pod_of_a_chart_belongs_to_no_statefulset_or_daemonset() {
    let test = "---\n{apiVersion: v1, kind: Pod, metadata: {name: it-test, namespace: shop, \
                labels: {app: it}}, spec: {containers: [{name: c}]}}\n";
    let set = controller("StatefulSet", "it", "cpu: 3", ["replicas: 2", ""]);
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&set, test]));
    let agent = controller("DaemonSet", "it", "cpu: 2", ["", ""]);
    let web = controller("Deployment", "web", "cpu: 3", ["", ""]);
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&agent, test, &web]));
}

#[test]
fn a_daemonset_tolerates_only_the_taints_that_its_controller_names() {
    let agent = controller("DaemonSet", "agent", "cpu: 2", ["", ""]);
    let web = controller(
        "Deployment",
        "web",
        "cpu: 3",
        ["", "tolerations: [{operator: Exists}]"],
    );
    let fits = |taint: &str| {
        let mut cluster = Cluster::with(&["a"], 1);
        cluster.items[0]["spec"] = json!({"taints": [{"key": format!("node.kubernetes.io/{taint}"), "effect": "NoSchedule"}]});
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
        let web = controller(
            "Deployment",
            "web",
            "",
            ["", "resources: {requests: {cpu: 500m}, limits: {cpu: 1}}"],
        );
        all_fit(Cluster::with(&["a"], 1), &[&range, &web])
    };
    assert!(fits("default: {cpu: 1}, defaultRequest: {cpu: 500m}"));
    assert!(
        !fits("default: {cpu: 2}, defaultRequest: {cpu: 500m}")
            && !fits("defaultRequest: {cpu: 1}")
    );
}

#[test]
fn jobs_tell_their_pods_apart_by_their_uid() {
    let term = "{topologyKey: kubernetes.io/hostname, labelSelector: {}, matchLabelKeys: \
                [batch.kubernetes.io/controller-uid]}";
    let apart = format!(
        "affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: \
         [{term}]}}}}"
    );
    let job = |name, pods: u32| {
        controller(
            "Job",
            name,
            "cpu: 1",
            [&format!("parallelism: {pods}"), &apart],
        )
    };
    assert!(all_fit(
        Cluster::with(&["a"], 2),
        &[&job("one", 2), &job("other", 2)]
    ));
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
fn the_old_label_of_a_zone_counts_for_volumes_and_for_choices_unless_other_nodes_have_the_present_one()
 {
    let with_old = |nodes: usize| {
        let mut cluster = Cluster::with(&["a", "b"], 1).deploy("web", cores("3"), &["a-0"]);
        for (node, zone) in cluster.items.iter_mut().zip(["a", "b"]).take(nodes) {
            node["metadata"]["labels"] = json!({"failure-domain.beta.kubernetes.io/zone": zone});
        }
        cluster
    };
    let place = with_old(2).place();
    let imported = place.run("import cluster.json").output;
    assert!(
        imported.contains("zone: a") && !imported.contains("have the old label"),
        "{imported}"
    );
    assert!(
        with_old(1)
            .place()
            .run("ask pending -f cluster.json")
            .output
            .contains("have the old label")
    );
    let pod = controller(
        "Deployment",
        "db",
        "cpu: 1",
        [
            "",
            "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]",
        ],
    );
    let claim = object(
        "v1",
        "PersistentVolumeClaim",
        "data",
        "spec: {volumeName: disk}",
    );
    let volume = "---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk, labels: \
                  {topology.kubernetes.io/zone: c}}}\n";
    assert!(!all_fit(with_old(2), &[&pod, &claim, volume]));
}

/// A pod in a dump with so many cores on a node. `more` has further fields of its metadata, and its
/// phase.
pub fn pod(
    name: &str,
    (kind, owner): (&str, &str),
    (cores, node): (u32, &str),
    [more, phase]: [&str; 2],
) -> String {
    format!(
        "---\n{{apiVersion: v1, kind: Pod, status: {{phase: {phase}}}, metadata: {{name: {name}, \
         namespace: shop, {more}
          creationTimestamp: '2026-01-01T00:00:00Z', ownerReferences: [{{kind: {kind}, name: \
         {owner}, controller: true}}]}},
          spec: {{nodeName: {node}, containers: [{{name: c, resources: {{requests: {{cpu: \
         {cores}}}}}}}]}}}}\n"
    )
}

pub const RUNS: [&str; 2] = ["", "Running"];
pub const DELETED: &str = "deletionTimestamp: '2026-01-02T00:00:00Z',";

#[test]
fn more_copies_of_a_pod_of_a_custom_resource_are_like_that_pod() {
    let ray = |name, cores| pod(name, ("RayCluster", "ray"), (cores, "a-0"), RUNS);
    let pods = [ray("small-1", 1), ray("small-2", 1), ray("large", 2)].concat();
    for (object, copies) in [
        ("pod/small-1", 4),
        ("pod/large", 2),
        ("rayclusters.ray.io/ray", 4),
    ] {
        let (text, _) = ask_about(Cluster::with(&["a"], 2), &pods, &format!("fit {object}"));
        assert!(
            text.starts_with(&format!("Yes: {copies} more")),
            "{object}: {text}"
        );
    }
}

#[test]
fn a_pod_of_a_daemonset_that_was_evicted_or_is_being_replaced_keeps_its_room() {
    let agent = controller("DaemonSet", "agent", "cpu: 2", ["", ""]);
    let own = |name, node, state| pod(name, ("DaemonSet", "agent"), (2, node), state);
    let other = pod("other", ("Operator", "other"), (1, "a-1"), RUNS);
    let web = controller("Deployment", "web", "cpu: 3", ["", ""]);
    for state in [["", "Failed"], [DELETED, "Running"]] {
        let objects = [
            &*agent,
            &own("one", "a-0", RUNS),
            &own("two", "a-1", state),
            &other,
            &web,
        ];
        assert!(!all_fit(Cluster::with(&["a"], 2), &objects), "{state:?}");
    }
}

/// A Job of four pods with three cores each, with more fields of its metadata, its `spec` and its
/// `status`.
pub fn job([metadata, spec, status]: [&str; 3]) -> String {
    let template = "template: {spec: {containers: [{name: c, resources: {requests: {cpu: 3}}}]}}";
    format!(
        "---\n{{apiVersion: batch/v1, kind: Job, metadata: {{name: work, namespace: shop, \
         {metadata}}},
          spec: {{parallelism: 4, completions: 4, {template}, {spec}}}, status: {{{status}}}}}\n"
    )
}

#[test]
fn a_job_gets_no_pods_that_its_controller_would_not_make() {
    let ask = |fields| ask_about(Cluster::with(&["a"], 1), &job(fields), "pending");
    assert_eq!(ask(["", "", ""]).1, Some(1));
    assert_eq!(
        ask(["annotations: {helm.sh/hook: 'pre-install,test'}", "", ""]).1,
        Some(1)
    );
    for (fields, warning) in [
        ([DELETED, "", ""], ""),
        (["", "", "failedIndexes: '0,2-3'"], ""),
        (
            [
                "",
                "",
                "conditions: [{type: FailureTarget, status: 'True'}]",
            ],
            "",
        ),
        (["", "suspend: true", ""], "suspended Jobs, such as work"),
        (
            ["", "managedBy: kueue.x-k8s.io/multikueue", ""],
            "(managedBy)",
        ),
        (
            ["annotations: {helm.sh/hook: pre-delete}", "", ""],
            "Helm hooks",
        ),
    ] {
        let (text, code) = ask(fields);
        assert!(
            code == Some(0) && text.contains(warning),
            "{fields:?}: {text}"
        );
    }
}

#[test]
fn a_job_of_a_cronjob_keeps_its_progress() {
    let template = "template: {spec: {containers: [{name: c, resources: {requests: {cpu: 3}}}]}}";
    let spec =
        format!("spec: {{jobTemplate: {{spec: {{parallelism: 4, completions: 4, {template}}}}}}}");
    let nightly = object("batch/v1", "CronJob", "nightly", &spec);
    let work = job([
        "ownerReferences: [{kind: CronJob, name: nightly, controller: true}]",
        "",
        "succeeded: 3",
    ]);
    let last = pod("last", ("Job", "work"), (3, "a-0"), RUNS);
    assert!(all_fit(Cluster::with(&["a"], 1), &[&nightly, &work, &last]));
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&nightly]));
}

#[test]
fn what_another_scheduler_will_do_is_open_but_its_pending_pods_wait() {
    let mut spec = cores("1");
    spec["schedulerName"] = "volcano".into();
    let cluster = |nodes: &[&str]| Cluster::with(&["a"], 2).deploy("train", spec.clone(), nodes);
    let other = object("v1", "ConfigMap", "nothing", "");
    let (text, code) = ask_about(cluster(&["a-0"]), &other, "lose a-0");
    assert!(
        code == Some(4) && text.contains("scheduler volcano"),
        "{text}"
    );
    let (text, code) = ask_about(cluster(&["a-0", ""]), &other, "pending");
    assert!(
        code == Some(1) && text.contains("left to the scheduler volcano"),
        "{text}"
    );
}

#[test]
fn a_cluster_on_standard_input_may_be_in_utf_16() {
    let place = Cluster::with(&["a"], 1)
        .deploy("web", cores("1"), &["a-0"])
        .place();
    let text = format!(
        "\u{feff}{}",
        std::fs::read_to_string(place.path("cluster.json")).unwrap()
    );
    let bytes = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
    place
        .huddle("ask pending")
        .write_stdin(bytes)
        .assert()
        .success();
}

#[test]
fn the_pods_of_a_job_that_has_failed_leave_their_room_and_do_not_run_again() {
    let failed = job([
        "",
        "",
        "conditions: [{type: FailureTarget, status: 'True'}]",
    ]);
    let objects = failed + &pod("last", ("Job", "work"), (3, "a-0"), RUNS);
    let web = controller("Deployment", "web", "cpu: 3", ["", ""]);
    assert!(all_fit(Cluster::with(&["a"], 1), &[&objects, &web]));
}

#[test]
fn a_pod_with_a_typo_in_a_unit_waits_and_changes_nothing_for_others() {
    for request in ["cpu: 100M", "cpu: 2G", "memory: 1000Ti"] {
        let typo = controller("Deployment", "typo", request, ["", ""]);
        let mut cluster = Cluster::with(&["a"], 1).deploy("web", cores("100m"), &["a-0"]);
        cluster.items[0]["status"]["allocatable"]["example.com/disk"] = i64::MAX.to_string().into();
        let (text, _) = ask_about(cluster, &typo, "fit web");
        assert!(text.starts_with("Yes: 39 more"), "{request}: {text}");
        assert!(!all_fit(Cluster::with(&["a"], 1), &[&typo]), "{request}");
    }
}

#[test]
fn a_pod_on_a_dead_node_takes_no_room_elsewhere_if_its_job_has_no_retry_left() {
    let fits = |objects: &str| {
        let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("1"), &["a-0"]);
        cluster.items[1]["status"]["conditions"] = json!([{"type": "Ready", "status": "Unknown"}]);
        ask_about(cluster, objects, "fit web").0
    };
    let stranded = pod("last", ("Job", "work"), (3, "a-1"), RUNS);
    let with_retries =
        |retries| job(["", &format!("backoffLimit: {retries}"), "succeeded: 3"]) + &stranded;
    assert!(fits(&with_retries(6)).starts_with("No"));
    assert!(fits(&with_retries(0)).starts_with("Yes: 3 more"));
}

#[test]
fn a_node_that_is_being_deleted_gets_no_pods() {
    let mut cluster = Cluster::with(&["a"], 1);
    cluster.items[0]["metadata"]["deletionTimestamp"] = "2026-01-02T00:00:00Z".into();
    assert!(!all_fit(
        cluster,
        &[&controller("Deployment", "web", "cpu: 1", ["", ""])]
    ));
}

#[test]
fn an_autoscaler_that_cannot_scale_changes_nothing_until_a_manifest_brings_its_target() {
    let fits = |able: &str, manifest: &str| {
        let fields = format!(
            "spec: {{scaleTargetRef: {{kind: Deployment, name: web}}, minReplicas: 5}}, status: \
             {{conditions: [{{type: AbleToScale, status: '{able}'}}]}}"
        );
        let autoscaler = object("autoscaling/v2", "HorizontalPodAutoscaler", "web", &fields);
        let mut cluster = Cluster::with(&["a"], 1).deploy("web", cores("1"), &["a-0"]);
        cluster.items[1]["metadata"]["creationTimestamp"] = "2026-01-01T00:00:00Z".into();
        all_fit(cluster, &[&autoscaler, manifest])
    };
    assert!(fits("False", "") && !fits("True", ""));
    assert!(!fits(
        "False",
        &controller("Deployment", "web", "cpu: 1", ["", ""])
    ));
}

#[test]
fn a_toleration_may_compare_numbers() {
    let fits = |operator: &str| {
        let mut cluster = Cluster::with(&["a"], 1);
        cluster.items[0]["spec"] =
            json!({"taints": [{"key": "sla", "value": "990", "effect": "NoSchedule"}]});
        let toleration = format!("tolerations: [{{key: sla, operator: {operator}, value: '950'}}]");
        all_fit(
            cluster,
            &[&controller(
                "Deployment",
                "web",
                "cpu: 1",
                ["", &toleration],
            )],
        )
    };
    assert_eq!(["Gt", "Lt", "Equal"].map(fits), [true, false, false]);
}

/// What `question` says of the Job `work` with these fields, and of two of its pods, on three
/// nodes. The last node is not ready.
fn about_job(
    spec: &str,
    nodes: [&str; 2],
    (more, question): (&str, &str),
) -> (String, Option<i32>) {
    let mut cluster = Cluster::with(&["a"], 3);
    cluster.items[2]["status"]["conditions"] = json!([{"type": "Ready", "status": "Unknown"}]);
    let pods = [("one", nodes[0]), ("two", nodes[1])]
        .map(|(name, node)| pod(name, ("Job", "work"), (1, node), RUNS));
    let job = object(
        "batch/v1",
        "Job",
        "work",
        &format!("spec: {{parallelism: 2, {spec}}}"),
    );
    ask_about(cluster, &(job + &pods.concat() + more), question)
}

#[test]
fn pods_on_a_node_that_is_not_ready_use_up_the_retries_of_their_job() {
    let code = |retries, nodes, question| {
        about_job(&format!("backoffLimit: {retries}"), nodes, ("", question)).1
    };
    assert_eq!(
        [1, 2].map(|retries| code(retries, ["a-2", "a-2"], "lose a-2")),
        [Some(1), Some(0)]
    );
    assert_eq!(
        [1, 2].map(|retries| code(retries, ["a-0", "a-2"], "lose a-0")),
        [Some(1), Some(0)]
    );
}

#[test]
fn a_job_that_fails_loses_all_its_pods_and_leaves_their_room_to_others() {
    let web = pod("web", ("Operator", "web"), (3, "a-0"), RUNS)
        + &pod("db", ("Operator", "db"), (1, "a-1"), RUNS);
    let (text, code) = about_job("backoffLimit: 0", ["a-0", "a-1"], (&web, "lose a-0"));
    assert!(
        code == Some(1) && text.contains("2 of 3 pods do not run again"),
        "{text}"
    );
    assert!(!text.contains("operator/web"), "{text}");
}

#[test]
fn the_first_rule_about_disruptions_says_whether_a_job_survives_a_loss() {
    let lose = |spec: &str, rule: &str| {
        about_job(
            &format!("{spec}, podFailurePolicy: {{rules: [{{{rule}}}]}}"),
            ["a-0", "a-1"],
            ("", "lose a-0"),
        )
        .0
    };
    let on_loss =
        |action| format!("action: {action}, onPodConditions: [{{type: DisruptionTarget}}]");
    assert!(lose("backoffLimit: 0", &on_loss("Ignore")).starts_with("Yes"));
    assert!(lose("backoffLimit: 9", &on_loss("FailJob")).contains("(podFailurePolicy)"));
    let on_code = "action: Ignore, onExitCodes: {operator: In, values: [42]}";
    assert!(lose("backoffLimit: 0", on_code).contains("(backoffLimit)"));
    assert!(lose("backoffLimitPerIndex: 0", on_code).contains("1 of 1 pod does not"));
    assert!(
        lose("backoffLimitPerIndex: 0, maxFailedIndexes: 0", on_code)
            .contains("2 of 2 pods do not")
    );
}

#[test]
fn a_work_queue_makes_no_pod_again_once_one_has_succeeded() {
    let queue = object(
        "batch/v1",
        "Job",
        "work",
        "spec: {parallelism: 2}, status: {succeeded: 1}",
    );
    let objects = queue + &pod("last", ("Job", "work"), (1, "a-0"), RUNS);
    let (text, code) = ask_about(Cluster::with(&["a"], 2), &objects, "lose a-0");
    assert!(
        code == Some(1) && text.contains("another pod has succeeded"),
        "{text}"
    );
}

#[test]
fn a_job_may_wait_for_the_end_of_a_pod_whose_node_does_not_answer() {
    let fits = |spec| {
        let mut cluster = Cluster::with(&["a"], 2);
        cluster.items[1]["status"]["conditions"] = json!([{"type": "Ready", "status": "Unknown"}]);
        all_fit(
            cluster,
            &[
                &job(["", spec, "succeeded: 3"]),
                &pod("old", ("Job", "work"), (3, "a-1"), [DELETED, "Running"]),
            ],
        )
    };
    assert!(fits("") && !fits("podReplacementPolicy: Failed"));
}

#[test]
fn the_pods_of_a_deleted_controller_keep_their_room_while_a_finalizer_holds_it() {
    let fits = |finalizer: &str| {
        let deleted = job([&format!("{DELETED} finalizers: [{finalizer}]"), "", ""]);
        let web = controller("Deployment", "web", "cpu: 3", ["", ""]);
        all_fit(
            Cluster::with(&["a"], 1),
            &[
                &deleted,
                &pod("old", ("Job", "work"), (3, "a-0"), RUNS),
                &web,
            ],
        )
    };
    assert!(fits("foregroundDeletion") && !fits("example.com/backup"));
    let held = job([
        &format!("{DELETED} finalizers: [example.com/backup]"),
        "",
        "",
    ]);
    let objects = held + &pod("old", ("Job", "work"), (3, "a-0"), RUNS);
    let (text, _) = ask_about(Cluster::with(&["a"], 2), &objects, "lose a-0");
    assert!(text.contains("its controller is being deleted"), "{text}");
}

#[test]
fn a_statefulset_leaves_new_pods_to_the_scheduler_of_its_template() {
    let set = controller(
        "StatefulSet",
        "db",
        "cpu: 1",
        ["", "schedulerName: volcano"],
    );
    let objects = set + &pod("db-0", ("StatefulSet", "db"), (1, "a-0"), RUNS);
    let (text, code) = ask_about(Cluster::with(&["a"], 2), &objects, "lose a-0");
    assert!(
        code == Some(4) && text.contains("left to the scheduler volcano"),
        "{text}"
    );
}

#[test]
fn a_job_that_fails_with_a_node_that_is_not_ready_loses_its_other_pods_too() {
    let (text, _) = about_job("backoffLimit: 0", ["a-0", "a-2"], ("", "lose a-2"));
    assert!(text.contains("2 of 2 pods do not run again"), "{text}");
    assert_eq!(
        about_job("backoffLimit: 0", ["a-0", "a-2"], ("", "lose a-1")).1,
        Some(0)
    );
}

#[test]
fn a_job_without_retries_fails_when_the_node_of_a_pod_that_it_waits_for_is_deleted() {
    let old = pod("old", ("Job", "work"), (1, "a-2"), [DELETED, "Running"]);
    let code = |retries| {
        about_job(
            &format!("podReplacementPolicy: Failed, backoffLimit: {retries}"),
            ["a-0", "a-1"],
            (&old, "lose a-2"),
        )
        .1
    };
    assert_eq!([0, 1].map(code), [Some(1), Some(0)]);
}

#[test]
fn a_job_fails_by_preemption_only_if_the_room_of_those_that_fail_anyway_is_not_enough() {
    let lose = |cores_of_web| {
        let other = object("batch/v1", "Job", "other", "spec: {backoffLimit: 0}");
        let web = pod("web", ("Operator", "web"), (cores_of_web, "a-0"), RUNS)
            .replace("nodeName", "priority: 9, nodeName");
        let objects = other + &pod("other", ("Job", "other"), (2, "a-1"), RUNS) + &web;
        about_job("backoffLimit: 0", ["a-0", "a-1"], (&objects, "lose a-0")).0
    };
    assert!(!lose(2).contains("job/other"), "{}", lose(2));
    assert!(lose(3).contains("priority preempt some of"), "{}", lose(3));
}

/// The same object as if it was saved from a cluster.
pub fn saved(manifest: &str) -> String {
    manifest.replacen(
        "metadata: {",
        "metadata: {creationTimestamp: '2026-01-01T00:00:00Z', ",
        1,
    )
}

/// A Deployment in a dump whose pods have a core each, and run on these nodes.
pub fn web_on(nodes: &[&str]) -> String {
    let web = saved(&controller(
        "Deployment",
        "web",
        "cpu: 1",
        [&format!("replicas: {}", nodes.len()), ""],
    ));
    let pods = (0..)
        .zip(nodes)
        .map(|(n, node)| pod(&format!("web-{n}"), ("Deployment", "web"), (1, node), RUNS));
    web + &pods.collect::<String>()
}

#[test]
fn a_new_daemonset_waits_on_a_full_node_unless_it_may_preempt() {
    let waiting = |of_pods: &str| {
        let agent = controller("DaemonSet", "agent", "cpu: 500m", ["", of_pods]);
        let (text, code) = ask_about(
            Cluster::with(&["a"], 1),
            &(web_on(&["a-0"; 4]) + &agent),
            "pending",
        );
        assert_eq!(code, Some(1), "{text}");
        [
            "daemonset/agent -n shop: 1 of 1",
            "deployment/web -n shop: 1 of 4",
        ]
        .map(|group| text.contains(group))
    };
    assert_eq!(waiting(""), [true, false]);
    assert_eq!(
        waiting("priorityClassName: system-node-critical"),
        [false, true]
    );
    assert_eq!(
        waiting("priority: 9, preemptionPolicy: Never"),
        [true, false]
    );
}

#[test]
fn a_pod_that_a_daemonset_preempts_takes_room_on_another_node() {
    let agent = controller(
        "DaemonSet",
        "agent",
        "cpu: 1",
        ["", "priorityClassName: system-node-critical"],
    );
    let (text, _) = ask_about(
        Cluster::with(&["a"], 2),
        &(web_on(&["a-0"; 4]) + &agent),
        "fit deployment/web",
    );
    assert!(text.starts_with("Yes: 2 more"), "{text}");
}

#[test]
fn the_pod_of_a_daemonset_waits_if_a_limit_range_rejects_it() {
    let range = object(
        "v1",
        "LimitRange",
        "all",
        "spec: {limits: [{type: Container, max: {cpu: 1}}]}",
    );
    let agent = controller("DaemonSet", "agent", "cpu: 2", ["", ""]);
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&range, &agent]));
}

#[test]
fn pending_says_if_preemption_makes_a_job_fail() {
    let says = |retries: u32| {
        let job = saved(&controller(
            "Job",
            "it",
            "cpu: 2",
            [&format!("parallelism: 2, backoffLimit: {retries}"), ""],
        ));
        let pods = ["it-1", "it-2"]
            .map(|name| pod(name, ("Job", "it"), (2, "a-0"), RUNS))
            .concat();
        let urgent = controller("Deployment", "urgent", "cpu: 4", ["", "priority: 9"]);
        ask_about(
            Cluster::with(&["a"], 1),
            &[job, pods, urgent].concat(),
            "pending",
        )
        .0
        .contains("then fails")
    };
    assert!(says(1) && !says(2));
}

#[test]
fn pods_that_a_daemonset_preempts_count_against_the_retries_of_their_job() {
    let fits = |retries: u32, of_pods| {
        let job = saved(&controller(
            "Job",
            "it",
            "cpu: 1",
            [&format!("parallelism: 4, backoffLimit: {retries}"), ""],
        ));
        let pods = ["a", "b", "c", "d"]
            .map(|name| pod(name, ("Job", "it"), (1, "a-0"), RUNS))
            .concat();
        all_fit(
            Cluster::with(&["a"], 2),
            &[
                &job,
                &pods,
                &controller("DaemonSet", "agent", "cpu: 2", ["", of_pods]),
            ],
        )
    };
    assert!(fits(2, "priority: 9") && !fits(1, "priority: 9"));
    assert!(!fits(2, "priority: 9, schedulingGates: [{name: later}]"));
}

#[test]
fn an_earlier_answer_may_spell_the_kind_otherwise_and_the_page_says_what_has_changed() {
    let web = |nodes: &[&str]| {
        Cluster::with(&["a"], 1)
            .deploy("web", cores("1"), nodes)
            .place()
    };
    let earlier = web(&["a-0"])
        .run("ask fit deploy web -f cluster.json --format json")
        .output;
    let place = web(&["a-0", "a-0"]);
    std::fs::write(place.path("earlier.json"), earlier).expect("there is room");
    let ended =
        place.run("ask fit deployment/web -f cluster.json --against earlier.json --page it.html");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(
        std::fs::read_to_string(place.path("it.html"))
            .expect("it is written")
            .contains("before: Yes: 3 more")
    );
}

#[test]
fn the_kind_that_stands_in_for_pods_cannot_be_asked_about() {
    let ended = Cluster::with(&["a"], 1)
        .place()
        .run("ask fit example -f cluster.json");
    assert_eq!(ended.error, "error: there is no `example`\n");
}

/// Pods with the label `app: web` must be on different nodes.
const APART: &str = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                     [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: \
                     web}}}]}}";

#[test]
fn what_is_not_simulated_for_a_daemonset_is_reported() {
    let agent = controller("DaemonSet", "agent", "cpu: 1", ["", APART]).replace(
        "name: c,",
        "name: c, ports: [{hostPort: 53, hostIP: 169.254.20.10}],",
    );
    let (text, _) = ask_about(Cluster::with(&["a"], 1), &agent, "pending");
    assert!(
        text.contains("whatever their affinity") && text.contains("ports of one address"),
        "{text}"
    );
}

#[test]
fn a_spread_counts_a_tainted_node_of_another_system() {
    let fits = |replicas| {
        let mut cluster = Cluster::with(&["a"], 2);
        cluster.items[0]["metadata"]["labels"]["kubernetes.io/os"] = "linux".into();
        cluster.items[1]["metadata"]["labels"]["kubernetes.io/os"] = "windows".into();
        cluster.items[1]["spec"] =
            json!({"taints": [{"key": "os", "value": "windows", "effect": "NoSchedule"}]});
        let spread = "os: {name: linux}, topologySpreadConstraints: [{maxSkew: 1, topologyKey: \
                      kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: \
                      {matchLabels: {app: web}}}]";
        all_fit(
            cluster,
            &[&controller(
                "Deployment",
                "web",
                "cpu: 1",
                [replicas, spread],
            )],
        )
    };
    assert!(fits("replicas: 1") && !fits("replicas: 2"));
}

#[test]
fn a_waiting_pod_that_starts_after_a_loss_makes_up_for_a_lost_one_of_its_deployment() {
    // The one pod in the zone keeps the other one waiting.
    let apart = json!({"topologyKey": "topology.kubernetes.io/zone", "labelSelector": {"matchLabels": {"app": "web"}}});
    let mut spec = cores("1");
    spec["affinity"] =
        json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}});
    let place = Cluster::with(&["a"], 2)
        .deploy("web", spec, &["a-0", ""])
        .place();
    let codes = ["pending", "lose a-0", "lose a-0 a-1"].map(|question| answer(&place, question).1);
    assert_eq!(codes, [Some(1), Some(0), Some(1)]);
}
