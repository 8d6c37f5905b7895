//! What single objects of Kubernetes mean for the answers: pods, limits, volumes and disruption
//! budgets.

use serde_json::Value;

use super::{Cluster, answer, cores};
use crate::place::Place;

/// The first line of `ask pending` for a cluster and some more objects, and all that it prints.
fn pending_with(cluster: Cluster, objects: &str) -> (String, String) {
    let (all, _) = ask_about(cluster, objects, "pending");
    (all.lines().next().unwrap_or_default().to_owned(), all)
}

/// A pod in the namespace `shop` that `kubectl` has printed.
fn made_pod(metadata: &str, cores: u32, spec: &str, status: &str) -> String {
    format!(
        "---\n{{apiVersion: v1, kind: Pod, metadata: {{namespace: shop, creationTimestamp: \
         '2026-01-02T00:00:00Z', {metadata}}}, spec: {{containers: [{{name: c, resources: \
         {{requests: {{cpu: {cores}}}}}}}], {spec}}}, status: {{{status}}}}}\n"
    )
}

#[test]
fn every_list_of_a_file_is_read_or_refused() {
    let nodes = Cluster::with(&["a"], 1);
    let pods = Cluster::default().deploy("web", cores("3"), &["a-0"]);
    let list = |items| serde_json::json!({"apiVersion": "v1", "items": items, "kind": "List", "metadata": {"resourceVersion": ""}});
    let [nodes, pods] = [nodes.items, pods.items].map(list);
    let place = Place::with(&[("cluster.json", &format!("{nodes:#}\n{pods:#}\n"))]);
    assert_eq!(answer(&place, "lose node/a-0").1, Some(1));

    let place = Place::with(&[(
        "cluster.json",
        &format!("{nodes:#}\n{}{}", pods["items"][0], pods["items"][1]),
    )]);
    assert_eq!(answer(&place, "lose node/a-0").1, Some(1));

    let as_yaml = |list: &Value| format!("apiVersion: v1\nitems: {}\nkind: List\n", list["items"]);
    let refused = Place::with(&[("two.yaml", &(as_yaml(&nodes) + &as_yaml(&pods)))])
        .run("ask pending -f two.yaml");
    assert!(
        refused.code == Some(2) && refused.error.contains("two.yaml:6:1"),
        "{refused:?}"
    );
}

#[test]
fn workloads_that_fit_the_same_nodes_share_one_attribute() {
    let on = |node: &str| {
        let mut spec = cores("1");
        spec["nodeSelector"] = serde_json::json!({"kubernetes.io/hostname": node});
        spec
    };
    let workloads = [("cart", "a-0"), ("mail", "a-1"), ("web", "a-0")].into_iter();
    let cluster = workloads.fold(Cluster::with(&["a"], 2), |all, (name, node)| {
        all.deploy(name, on(node), &[node])
    });
    let place = cluster.place();
    let scenario = place.run("import cluster.json").output;
    assert_eq!(
        ["fits:cart", "fits:mail", "fits:web"].map(|name| scenario.matches(name).count()),
        [3, 2, 0],
        "{scenario}"
    );
    assert_eq!(super::lost(&place, "node/a-0"), 2);
}

#[test]
fn pods_keep_their_priority_if_its_class_is_not_in_the_files() {
    let mut cluster = Cluster::with(&["a"], 1).deploy("web", cores("4"), &["a-0"]);
    cluster.items[1]["status"] = serde_json::json!({"updatedReplicas": 1});
    cluster.items[2]["spec"]["priority"] = 1000.into();
    let (_, all) = pending_with(cluster, &made_pod("name: low", 4, "priority: 10", ""));
    assert!(
        all.contains("pod/low -n shop: 1 of 1 waiting") && !all.contains("deployment/web"),
        "{all}"
    );
}

#[test]
fn what_a_shrinking_pod_still_has_does_not_move_with_it() {
    let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("1"), &["a-0"]);
    cluster.items[3]["status"] = serde_json::json!({"containerStatuses": cores("3")["containers"]});
    let (text, _) = answer(&cluster.place(), "fit deployment/web -n shop");
    assert!(text.contains(" 5 more"), "{text}");
}

#[test]
fn a_deployment_does_not_adopt_a_pod_without_its_hash() {
    let cluster = Cluster::with(&["a"], 1).deploy("web", cores("1"), &["a-0"]);
    // `kubectl` prints this commit without quotes.
    let pod = made_pod(
        "name: debug, labels: {app: web, commit: 1234e567}",
        1,
        "nodeSelector: {disk: ssd}",
        "",
    );
    let (first, all) = pending_with(cluster, &pod);
    assert!(
        first == "1 of 2 pods waits." && !all.contains("container node"),
        "{all}"
    );
}

#[test]
fn a_pod_that_is_resized_counts_with_the_larger_amount_unless_its_node_has_refused() {
    let waits = |wanted, has, condition| {
        let status = format!(
            "containerStatuses: [{{name: c, resources: {{requests: {{cpu: {has}}}}}}}], \
             conditions: [{condition}]"
        );
        let pods = made_pod("name: old", wanted, "nodeName: a-0", &status)
            + &made_pod("name: new", 1, "", "");
        pending_with(Cluster::with(&["a"], 1), &pods)
            .0
            .contains("1 of 2 pods waits")
    };
    let refused = "{type: PodResizePending, status: 'True', reason: Infeasible}";
    assert_eq!(
        [
            waits(1, 1, ""),
            waits(1, 4, ""),
            waits(4, 1, ""),
            waits(100, 1, refused)
        ],
        [false, true, true, false]
    );
}

#[test]
fn pods_beyond_the_limits_of_their_namespace_are_not_made() {
    let with_limit = |limit: &str| {
        let mut cluster = Cluster::with(&["a"], 1).deploy("web", cores("1"), &[]);
        cluster.items[1]["spec"]["replicas"] = 1.into();
        let head = "apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: shop}";
        pending_with(
            cluster,
            &format!("{{{head}, spec: {{limits: [{{type: Container, {limit}}}]}}}}"),
        )
        .1
    };
    let limits = [
        "default: {cpu: 500m}",
        "max: {cpu: 500m}",
        "min: {cpu: 2}",
        "default: {cpu: 1}, min: {cpu: 1}",
    ];
    assert_eq!(
        limits.map(|limit| with_limit(limit).contains("rejects its cpu")),
        [true, true, true, false]
    );
}

#[test]
fn a_daemon_set_takes_room_on_new_nodes_but_not_where_it_cannot_run() {
    let daemon_set = |requests: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: DaemonSet, metadata: {{name: agent, namespace: shop}}, \
             spec: {{selector: {{matchLabels: {{app: agent}}}}, template: {{spec: {{containers: \
             [{{name: c, resources: {{requests: {{{requests}}}}}}}]}}}}}}}}\n"
        )
    };
    let cluster = || Cluster::with(&["a"], 2).deploy("web", cores("3"), &[""]);
    let on_first = made_pod(
        "name: agent-1, labels: {app: agent}",
        2,
        "nodeName: a-0",
        "",
    );
    assert_eq!(
        pending_with(cluster(), &(daemon_set("cpu: 2") + &on_first)).0,
        "1 of 3 pods waits."
    );
    let (line, _) = pending_with(cluster(), &daemon_set("cpu: 2, nvidia.com/gpu: 1"));
    assert_eq!(
        line,
        "2 of 3 pods wait. 1 other pod has no node yet, but will get one."
    );
}

#[test]
fn resources_of_other_makers_may_be_counted_in_bytes() {
    let mut spec = cores("1");
    spec["containers"][0]["resources"]["requests"]["kubernetes.io/batch-memory"] = "400Gi".into();
    let mut cluster = Cluster::with(&["a"], 2);
    for node in &mut cluster.items {
        node["status"]["allocatable"]["kubernetes.io/batch-memory"] = "600Gi".into();
    }
    let ended = cluster
        .deploy("web", spec, &["a-0", "a-1", ""])
        .place()
        .run("ask pending -f cluster.json");
    assert!(
        ended.output.contains("MiB of batch-memory") && ended.code == Some(1),
        "{ended:?}"
    );
}

/// An object in the namespace `shop`, with more fields in YAML.
pub(super) fn object(version: &str, kind: &str, name: &str, fields: &str) -> String {
    format!(
        "---\n{{apiVersion: {version}, kind: {kind}, metadata: {{name: {name}, namespace: shop}}, \
         {fields}}}\n"
    )
}

/// All that a question prints about a cluster and some more objects, and its exit code.
pub(super) fn ask_about(cluster: Cluster, objects: &str, question: &str) -> (String, Option<i32>) {
    let place = cluster.place();
    std::fs::write(place.path("more.yaml"), objects).unwrap();
    let more = if objects.is_empty() {
        ""
    } else {
        " -f more.yaml"
    };
    let ended = place.run(&format!("ask {question} -f cluster.json{more}"));
    assert!(ended.error.is_empty(), "{ended:?}");
    (ended.output, ended.code)
}

/// The same answer in JSON.
pub(super) fn json_about(cluster: Cluster, objects: &str, question: &str) -> Value {
    let (line, _) = ask_about(cluster, objects, &format!("{question} --format json"));
    serde_json::from_str(&line).unwrap()
}

/// How many pods do not run again if these nodes are lost.
pub(super) fn lost_with(cluster: Cluster, objects: &str, nodes: &str) -> u64 {
    let answer = json_about(cluster, objects, &format!("lose {nodes}"));
    answer["cases"][0]["numbers"]["lost"].as_u64().unwrap()
}

/// Whether disruption budgets let every node be drained.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Drain {
    Allowed,
    Blocked,
}

pub(super) fn drain(cluster: Cluster, objects: &str) -> Drain {
    let groups = json_about(cluster, objects, "shrink")["cases"][0]["groups"].to_string();
    if groups.contains("allows no eviction") {
        Drain::Blocked
    } else {
        Drain::Allowed
    }
}

#[test]
fn a_job_without_a_retry_does_not_run_again() {
    let code = |retries: u32| {
        let job = object(
            "batch/v1",
            "Job",
            "once",
            &format!("spec: {{backoffLimit: {retries}}}"),
        );
        let pod = made_pod(
            "name: once-1, ownerReferences: [{kind: Job, name: once, controller: true}]",
            1,
            "nodeName: a-0",
            "",
        );
        ask_about(Cluster::with(&["a"], 2), &(job + &pod), "lose node/a-0").1
    };
    assert_eq!([code(0), code(1)], [Some(1), Some(0)]);
}

#[test]
fn a_claim_takes_only_a_volume_that_suits_it() {
    let waits = |claim: &str, volume: &str| {
        let class = object(
            "storage.k8s.io/v1",
            "StorageClass",
            "local",
            "provisioner: kubernetes.io/no-provisioner",
        );
        let claim = object(
            "v1",
            "PersistentVolumeClaim",
            "data",
            &format!("spec: {{storageClassName: local, {claim}}}"),
        );
        let volume = object(
            "v1",
            "PersistentVolume",
            "disk",
            &format!("spec: {{storageClassName: local}}, {volume}"),
        );
        let pod = made_pod(
            "name: db",
            1,
            "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]",
            "",
        );
        ask_about(
            Cluster::with(&["a"], 2),
            &[class, claim, volume, pod].concat(),
            "pending",
        )
        .1 == Some(1)
    };
    assert!(!waits("volumeMode: Filesystem", ""));
    assert!(waits("volumeMode: Block", "") && waits("selector: {matchLabels: {fast: 'yes'}}", ""));
    assert!(waits("", "status: {phase: Released}"));
}

#[test]
fn an_ephemeral_volume_does_not_keep_its_pod_on_a_node_but_a_lost_claim_stops_it() {
    let code = |volume: &str, phase: &str| {
        let claim = format!("spec: {{volumeName: disk}}, status: {{phase: {phase}}}");
        let only_first = "nodeAffinity: {required: {nodeSelectorTerms: [{matchFields: [{key: \
                          metadata.name, operator: In, values: [a-0]}]}]}}";
        let is_local = phase != "Lost";
        let disk = object(
            "v1",
            "PersistentVolume",
            "disk",
            &format!(
                "spec: {{{}}}, status: {{phase: Bound}}",
                if is_local { only_first } else { "" }
            ),
        );
        let pod = made_pod(
            "name: db, ownerReferences: [{kind: Database, name: db, controller: true}]",
            1,
            &format!("nodeName: a-0, volumes: [{{name: v, {volume}}}]"),
            "",
        );
        let objects = [
            object("v1", "PersistentVolumeClaim", "db-v", &claim),
            disk.replace(", namespace: shop", ""),
            pod,
        ];
        ask_about(Cluster::with(&["a"], 2), &objects.concat(), "lose node/a-0").1
    };
    let named = "persistentVolumeClaim: {claimName: db-v}";
    let ephemeral = "ephemeral: {volumeClaimTemplate: {spec: {storageClassName: fast}}}";
    assert_eq!(
        [
            code(named, "Bound"),
            code(ephemeral, "Bound"),
            code(named, "Lost")
        ],
        [Some(1), Some(0), Some(1)]
    );
}

#[test]
fn a_stateful_set_can_grow_although_kubectl_prints_its_template_of_claims_as_pending() {
    let class = object(
        "storage.k8s.io/v1",
        "StorageClass",
        "fast",
        "provisioner: ebs.csi.aws.com",
    );
    let claim =
        "{metadata: {name: data}, spec: {storageClassName: fast}, status: {phase: Pending}}";
    let spec = format!(
        "spec: {{replicas: 0, template: {{spec: {}}}, volumeClaimTemplates: [{claim}]}}",
        cores("2")
    );
    let objects = class + &object("apps/v1", "StatefulSet", "db", &spec);
    let (text, _) = ask_about(
        Cluster::with(&["a"], 2),
        &objects,
        "fit statefulset/db -n shop",
    );
    assert!(text.starts_with("Yes: 4 more"), "{text}");
}

#[test]
fn budgets_that_allow_no_eviction_block_a_drain() {
    let with = |bound: &str, has_other| {
        let cluster = Cluster::with(&["a"], 3).deploy("web", cores("1"), &["a-0", "a-1", "a-2"]);
        let budget = format!("spec: {{selector: {{matchLabels: {{app: web}}}}, {bound}}}");
        let cluster = if has_other {
            cluster.with_budget("web", 1)
        } else {
            cluster
        };
        drain(
            cluster,
            &object("policy/v1", "PodDisruptionBudget", "more", &budget),
        )
    };
    assert_eq!(with("minAvailable: 1", false), Drain::Allowed);
    assert_eq!(
        [with("minAvailable: 1", true), with("", false)],
        [Drain::Blocked; 2]
    );
}

/// A budget for the pods of `web`, with these fields.
pub(super) fn budget_of_web(fields: &str) -> String {
    object(
        "policy/v1",
        "PodDisruptionBudget",
        "web",
        &format!("spec: {{selector: {{matchLabels: {{app: web}}}}, {fields}}}"),
    )
}

/// Three pods of `web`, of which one at most is down at a time. They are the items from 4 on.
fn one_on_each_node() -> Cluster {
    Cluster::with(&["a"], 3).deploy("web", cores("3"), &["a-0", "a-1", "a-2"])
}

/// The answers here and in the next three tests are those of the API for evictions in Kubernetes
/// 1.34.
#[test]
fn a_pod_without_a_scale_blocks_a_relative_budget_also_after_its_end() {
    let code = |owner: &str, phase: &str, bound: &str| {
        let owner = format!("ownerReferences: [{{kind: {owner}, name: x, controller: true}}]");
        let pod = made_pod(
            &format!("name: x-1, labels: {{app: web}}, {owner}"),
            1,
            "nodeName: a-0",
            &format!("phase: {phase}"),
        );
        drain(one_on_each_node(), &(pod + &budget_of_web(bound)))
    };
    assert_eq!(
        code("Job", "Succeeded", "maxUnavailable: 1"),
        Drain::Blocked
    );
    assert_eq!(
        code("DaemonSet", "Running", "maxUnavailable: 1"),
        Drain::Blocked
    );
    assert_eq!(code("Job", "Succeeded", "minAvailable: 2"), Drain::Allowed);
}

#[test]
fn a_relative_budget_refers_to_what_controllers_ask_for() {
    let single = made_pod("name: debug, labels: {app: web}", 1, "nodeName: a-0", "");
    assert_eq!(
        drain(
            one_on_each_node(),
            &(single + &budget_of_web("maxUnavailable: 1"))
        ),
        Drain::Allowed
    );

    let mut cluster = one_on_each_node();
    for pod in &mut cluster.items[5..] {
        pod["metadata"]["labels"]["role"] = "replica".into();
    }
    cluster.items[3]["status"]["updatedReplicas"] = 3.into();
    let (text, _) = ask_about(
        cluster,
        &budget_of_web("maxUnavailable: 1").replace("app: web", "role: replica"),
        "lose a-1",
    );
    assert!(
        text.contains("1 of 2 pods, below its disruption budget of 2"),
        "{text}"
    );
}

#[test]
fn the_pod_of_a_suspended_job_does_not_block_a_budget() {
    use super::controllers::{job, pod, saved};
    let running = pod(
        "work-0",
        ("Job", "work"),
        (1, "a-0"),
        ["labels: {app: web},", "Running"],
    );
    let dump = saved(&job(["", "", ""])) + &running + &budget_of_web("maxUnavailable: 1");
    let blocks =
        |manifest: &str| drain(one_on_each_node(), &(dump.clone() + manifest)) == Drain::Blocked;
    assert!(blocks("") && !blocks(&job(["", "suspend: true", ""])));
}

#[test]
fn a_budget_covers_pods_by_their_hash_but_no_cron_job_between_its_runs() {
    let budget = budget_of_web("minAvailable: 3");
    let by_hash = |hash| {
        drain(
            one_on_each_node(),
            &budget.replace("app: web", &format!("pod-template-hash: {hash}")),
        )
    };
    assert_eq!(
        [by_hash("5d"), by_hash("6e")],
        [Drain::Blocked, Drain::Allowed]
    );

    let template = "spec: {jobTemplate: {spec: {template: {metadata: {labels: {app: report}}}}}}";
    let objects = object("batch/v1", "CronJob", "report", template)
        + &budget.replace("app: web", "app: report");
    assert_eq!(drain(one_on_each_node(), &objects), Drain::Allowed);
}

#[test]
fn pods_of_which_none_is_ready_block_a_drain_unless_their_budget_lets_them_go() {
    let with = |policy: &str| {
        let mut cluster = one_on_each_node();
        let status = serde_json::json!({"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}]});
        for pod in &mut cluster.items[4..] {
            pod["status"] = status.clone();
        }
        let fields = format!("maxUnavailable: 1, unhealthyPodEvictionPolicy: {policy}");
        drain(cluster, &budget_of_web(&fields))
    };
    assert_eq!(
        ["IfHealthyBudget", "AlwaysAllow"].map(with),
        [Drain::Blocked, Drain::Allowed]
    );
}

#[test]
fn a_manifest_without_replicas_does_not_loosen_a_budget() {
    let mut cluster = one_on_each_node();
    cluster.items[3]["spec"]["replicas"] = Value::Null;
    assert_eq!(
        drain(cluster, &budget_of_web("maxUnavailable: 0")),
        Drain::Blocked
    );
}

#[test]
fn rules_that_compare_revisions_tell_stateful_sets_apart() {
    let term = "{labelSelector: {matchLabels: {app: db}}, topologyKey: pool, matchLabelKeys: \
                [controller-revision-hash]}";
    let apart = format!(
        "{{affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: \
         [{term}]}}}}}}"
    );
    let code = |replicas: u32| {
        let spec = format!(
            "spec: {{replicas: {replicas}, template: {{metadata: {{labels: {{app: db}}}}, spec: \
             {apart}}}}}"
        );
        let sets = ["one", "other"].map(|name| object("apps/v1", "StatefulSet", name, &spec));
        ask_about(Cluster::with(&["a"], 2), &sets.concat(), "pending").1
    };
    assert_eq!([code(1), code(2)], [Some(0), Some(1)]);
}

#[test]
fn a_job_fails_if_it_loses_more_pods_than_it_has_retries() {
    let ask = |spec: &str, question| {
        let pod = |number| {
            let owner = "ownerReferences: [{kind: Job, name: sum, controller: true}]";
            made_pod(
                &format!("name: sum-{number}, {owner}"),
                1,
                "nodeName: a-0",
                "",
            )
        };
        let objects = object(
            "batch/v1",
            "Job",
            "sum",
            &format!("spec: {{parallelism: 3, {spec}}}"),
        );
        ask_about(
            Cluster::with(&["a"], 2),
            &(objects + &[0, 1, 2].map(pod).concat()),
            question,
        )
    };
    let lose = |spec| ask(spec, "lose node/a-0");
    let (text, code) = lose("backoffLimit: 2");
    assert!(
        code == Some(1) && text.contains("3 of 3 pods") && text.contains("more than 2 pods"),
        "{text}"
    );
    let codes = [
        "backoffLimit: 3",
        "backoffLimitPerIndex: 0",
        "backoffLimitPerIndex: 1",
    ]
    .map(|it| lose(it).1);
    assert_eq!(codes, [Some(0), Some(1), Some(0)]);
}

#[test]
fn pods_that_the_cluster_refuses_to_create_wait_and_shrink_says_that_it_leaves_them_out() {
    let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("1"), &["a-0"]);
    cluster.items[2]["spec"]["replicas"] = 3.into();
    cluster.items[2]["status"] = serde_json::json!({"conditions": [{"type": "ReplicaFailure", "status": "True", "reason": "FailedCreate"}]});
    let place = cluster.place();
    assert_eq!(
        answer(&place, "pending"),
        ("2 of 3 pods wait.".to_owned(), Some(1))
    );
    let ended = place.run("ask shrink -q -f cluster.json");
    assert!(
        ended.output.contains("leaves out 2 waiting pods"),
        "{ended:?}"
    );
}

#[test]
fn a_mistyped_namespace_is_an_error() {
    let place = Cluster::with(&["a"], 1)
        .deploy("web", cores("9"), &[""])
        .place();
    let ended = place.run("ask pending -n shpo -f cluster.json");
    assert!(
        ended.code == Some(2) && ended.error.contains("shop"),
        "{ended:?}"
    );
}

#[test]
fn pods_of_an_older_cluster_spread_only_among_those_with_the_same_label_keys() {
    let pod = |name: &str, revision: &str, spec: &str| {
        let spread = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: \
                      topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, \
                      labelSelector: {matchLabels: {app: web}}, matchLabelKeys: [revision]}]";
        let cores = if spec.contains("b-0") { 4 } else { 1 };
        made_pod(
            &format!("name: {name}, labels: {{app: web, revision: {revision}}}"),
            cores,
            &format!("{spread}, {spec}"),
            "",
        )
    };
    let old = [
        pod("one", "old", "nodeName: a-0"),
        pod("two", "old", "nodeName: a-0"),
        pod("big", "old", "nodeName: b-0"),
    ];
    let code = |revision| {
        ask_about(
            Cluster::with(&["a", "b"], 1),
            &(old.concat() + &pod("next", revision, "")),
            "pending",
        )
        .1
    };
    assert_eq!([code("old"), code("new")], [Some(1), Some(0)]);
}

#[test]
fn the_next_pod_has_the_requests_of_its_template_and_what_was_added_to_the_newest_pod() {
    let fits = |template: &str, has_sidecar: bool| {
        let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("2"), &["a-0", "a-1"]);
        cluster.items[2]["spec"]["template"]["spec"] = cores(template);
        cluster.items[3]["metadata"]["creationTimestamp"] = "2026-02-01T00:00:00Z".into();
        let sidecar = serde_json::json!({"name": "proxy", "resources": {"requests": {"cpu": "1"}}});
        cluster.items[3]["spec"]["containers"]
            .as_array_mut()
            .unwrap()
            .extend(has_sidecar.then_some(sidecar));
        answer(&cluster.place(), "fit deployment/web -n shop").0
    };
    // The nodes have 2 cores free, or 1 beside the sidecar.
    for (template, has_sidecar, copies) in [
        ("500m", false, "Yes: 8 "),
        ("500m", true, "Yes: 1 "),
        ("2", true, "No"),
    ] {
        let answer = fits(template, has_sidecar);
        assert!(
            answer.starts_with(copies),
            "{template}, {has_sidecar}: {answer}"
        );
    }
}

#[test]
fn what_the_cluster_says_of_a_budget_or_of_a_pod_is_not_passed_over() {
    let failed = budget_of_web("maxUnavailable: 1}, status: {conditions: [{reason: SyncFailed}]");
    assert_eq!(
        drain(one_on_each_node(), &budget_of_web("maxUnavailable: 1")),
        Drain::Allowed
    );
    assert_eq!(drain(one_on_each_node(), &failed), Drain::Blocked);
    let status = "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]";
    let (line, _) = pending_with(one_on_each_node(), &made_pod("name: stuck", 1, "", status));
    assert!(
        line.starts_with("Cannot tell") && line.contains("pod/stuck -n shop"),
        "{line}"
    );
}

#[test]
fn a_new_daemon_set_has_no_room_where_other_pods_hold_it() {
    let fields = format!("spec: {{template: {{spec: {}}}}}", cores("2"));
    let (_, all) = pending_with(
        one_on_each_node(),
        &object("apps/v1", "DaemonSet", "agent", &fields),
    );
    assert!(
        all.contains("does not fit on the node a-0 (too little cpu), nor on 2 other nodes"),
        "{all}"
    );
}

#[test]
fn of_a_key_that_a_manifest_repeats_the_last_one_counts() {
    let pod = made_pod("name: twice", 9, "", "")
        .replace("cpu: 9}}", "cpu: 9}}, resources: {requests: {cpu: 1}}");
    assert!(
        pending_with(one_on_each_node(), &pod)
            .0
            .starts_with("No pod has to wait")
    );
}

#[test]
fn fit_says_that_more_copies_could_preempt_others() {
    let fit = |priority: i32| {
        let mut pause = cores("2");
        pause["priority"] = priority.into();
        let cluster = Cluster::with(&["a"], 3)
            .deploy("web", cores("3"), &["a-0"])
            .deploy("pause", pause, &["a-1"]);
        answer(&cluster.place(), "fit deploy/web").0
    };
    assert!(!fit(0).contains("preempting"));
    assert!(fit(-10).ends_with("More may fit by preempting pods of a lower priority."));
}

#[test]
fn a_zone_of_which_only_a_tainted_node_is_left_holds_back_pods_that_must_spread() {
    let mut cluster = Cluster::with(&["a", "b"], 2).deploy(
        "web",
        super::spreading("Ignore"),
        &["a-0", "a-1", "b-0", "b-0"],
    );
    cluster.items[3]["spec"] =
        serde_json::json!({"taints": [{"key": "gpu", "effect": "NoSchedule"}]});
    assert_eq!(lost_with(cluster, "", "node/b-0"), 2);
}

#[test]
fn pending_pods_are_placed_under_the_scheduler_of_gke_but_not_under_an_unknown_one() {
    let code = |scheduler: &str| {
        let mut spec = cores("1");
        spec["schedulerName"] = scheduler.into();
        answer(
            &Cluster::with(&["a"], 2).deploy("web", spec, &[""]).place(),
            "pending",
        )
        .1
    };
    assert_eq!(
        ["gke.io/optimize-utilization-scheduler", "volcano"].map(code),
        [Some(0), Some(1)]
    );
}

/// A class that makes volumes in one zone when their pods start.
fn default_class(zone: &str, year: u32) -> String {
    format!(
        "---\n{{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: ebs.csi.aws.com, \
         volumeBindingMode: WaitForFirstConsumer, metadata: {{name: in-{zone}, creationTimestamp: \
         '{year}-01-01T00:00:00Z', annotations: {{storageclass.kubernetes.io/is-default-class: \
         'true'}}}}, allowedTopologies: [{{matchLabelExpressions: [{{key: \
         topology.kubernetes.io/zone, values: [{zone}]}}]}}]}}\n"
    )
}

pub(super) const USES_DATA: &str = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]";

#[test]
fn the_newest_default_class_makes_a_volume_and_the_answer_says_that_it_ties_no_pod() {
    let claim = object("v1", "PersistentVolumeClaim", "data", "spec: {}");
    let objects = [
        default_class("x", 2024),
        default_class("a", 2025),
        claim,
        made_pod("name: db", 1, USES_DATA, ""),
    ];
    let (first, all) = pending_with(Cluster::with(&["a"], 1), &objects.concat());
    assert!(
        first.starts_with("No pod has to wait") && all.contains("claims without a volume"),
        "{all}"
    );
}

#[test]
fn a_manifest_of_a_bound_claim_leaves_it_its_volume() {
    let only_first = "nodeAffinity: {required: {nodeSelectorTerms: [{matchFields: [{key: \
                      metadata.name, operator: In, values: [a-0]}]}]}}";
    let objects = [
        default_class("a", 2025),
        object(
            "v1",
            "PersistentVolume",
            "disk",
            &format!("spec: {{{only_first}}}"),
        )
        .replace(", namespace: shop", ""),
        object(
            "v1",
            "PersistentVolumeClaim",
            "data",
            "spec: {volumeName: disk}",
        ),
        object("v1", "PersistentVolumeClaim", "data", "spec: {}"),
        made_pod(
            "name: db, ownerReferences: [{kind: Database, name: db, controller: true}]",
            1,
            &format!("nodeName: a-0, {USES_DATA}"),
            "",
        ),
    ];
    let (text, code) = ask_about(Cluster::with(&["a"], 2), &objects.concat(), "lose node/a-0");
    assert!(
        code == Some(1) && text.contains("its disk is on node a-0"),
        "{text}"
    );
}

#[test]
fn whether_pods_can_move_whose_disks_are_not_provisioned_yet_is_open() {
    let is_open = |mode: &str, question: &str| {
        let claim = format!("{{metadata: {{name: data}}, spec: {{accessModes: [{mode}]}}}}");
        let spec = format!(
            "spec: {{replicas: 2, template: {{spec: {}}}, volumeClaimTemplates: [{claim}]}}",
            cores("1")
        );
        let (_, code) = ask_about(
            Cluster::with(&["a", "b"], 1),
            &(object("apps/v1", "StatefulSet", "db", &spec)
                + &default_class("a, b", 2025).replace("in-a, b", "any")),
            question,
        );
        code == Some(4)
    };
    assert!(is_open("ReadWriteOnce", "lose --each zone") && is_open("ReadWriteOnce", "shrink"));
    assert!(!is_open("ReadWriteMany", "lose --each zone") && !is_open("ReadWriteOnce", "pending"));
}

#[test]
fn a_stateful_set_does_not_replace_a_pod_that_is_being_deleted_on_a_silent_node() {
    let code = |ready: &str| {
        let mut cluster = Cluster::with(&["a"], 2);
        cluster.items[0]["status"]["conditions"] =
            serde_json::json!([{"type": "Ready", "status": ready}]);
        let set = object(
            "apps/v1",
            "StatefulSet",
            "db",
            &format!("spec: {{template: {{spec: {}}}}}", cores("1")),
        );
        let pod = made_pod(
            "name: db-0, deletionTimestamp: '2026-01-03T00:00:00Z'",
            1,
            "nodeName: a-0",
            "",
        );
        ask_about(cluster, &(set + &pod), "pending").1
    };
    assert_eq!(["True", "Unknown"].map(code), [Some(0), Some(1)]);
}

#[test]
fn a_limit_range_for_whole_pods_adds_up_their_containers() {
    let is_made = |bound: &str, resources: &str| {
        let range = object(
            "v1",
            "LimitRange",
            "range",
            &format!("spec: {{limits: [{{type: Pod, {bound}}}]}}"),
        );
        let containers =
            format!("[{{name: a, resources: {resources}}}, {{name: b, resources: {resources}}}]");
        let pod = object(
            "v1",
            "Pod",
            "two",
            &format!("spec: {{containers: {containers}}}"),
        );
        ask_about(Cluster::with(&["a"], 1), &(range + &pod), "pending").1 == Some(0)
    };
    assert!(
        is_made("max: {cpu: 2}", "{limits: {cpu: 1}}")
            && is_made("min: {cpu: 2}", "{requests: {cpu: 1}}")
    );
    assert!(!is_made(
        "max: {cpu: 3}",
        "{requests: {cpu: 1}, limits: {cpu: 2}}"
    ));
    assert!(
        !is_made("max: {cpu: 3}", "{requests: {cpu: 1}}")
            && !is_made("min: {cpu: 3}", "{requests: {cpu: 1}}")
    );
}

#[test]
fn shrink_says_that_pods_which_must_spread_wait_until_the_nodes_are_deleted() {
    let cluster = Cluster::with(&["a", "b", "c"], 1).deploy(
        "web",
        super::spreading("Ignore"),
        &["a-0", "b-0", "c-0"],
    );
    let (text, _) = answer(&cluster.place(), "shrink");
    assert!(
        text.starts_with("2 of 3 nodes can go") && text.contains("hold back 2 pods"),
        "{text}"
    );
}

#[test]
fn a_manifest_may_spell_values_in_all_ways_that_kubectl_takes() {
    let spec = "hostNetwork: yes, containers: [{name: c, ports: [{containerPort: 80.0}], \
                resources: {requests: {cpu: '1 '}}}]";
    let set = object(
        "apps/v1",
        "Deployment",
        "web",
        &format!("spec: {{replicas: 2.0, template: {{spec: {{{spec}}}}}}}"),
    );
    assert!(
        pending_with(Cluster::with(&["a"], 1), &set)
            .0
            .starts_with("1 of 2 pods waits.")
    );
}

#[test]
fn a_selector_tells_pods_of_one_owner_apart() {
    let pod = |role: &str, spec| {
        made_pod(
            &format!(
                "name: {role}, labels: {{role: {role}}}, ownerReferences: [{{kind: Database, \
                 name: db, controller: true}}]"
            ),
            3,
            spec,
            "",
        )
    };
    let pods = pod("primary", "nodeName: a-0") + &pod("replica", "");
    let code = |role| {
        ask_about(
            Cluster::with(&["a"], 1),
            &pods,
            &format!("pending -l role={role}"),
        )
        .1
    };
    assert_eq!(["primary", "replica"].map(code), [Some(0), Some(1)]);
}

#[test]
fn the_daemon_set_of_the_higher_priority_gets_the_room() {
    let set = |name, needs, priority: u32| {
        let mut spec = cores(needs);
        spec["priority"] = priority.into();
        object(
            "apps/v1",
            "DaemonSet",
            name,
            &format!("spec: {{template: {{spec: {spec}}}}}"),
        )
    };
    let (_, all) = pending_with(
        Cluster::with(&["a"], 1),
        &(set("low", "3", 0) + &set("high", "2", 9)),
    );
    assert!(
        all.contains("low does not fit") && !all.contains("high does not fit"),
        "{all}"
    );
}

#[test]
fn what_an_operator_owns_keeps_its_own_rules() {
    let mut bound = cores("1");
    bound["nodeSelector"] = serde_json::json!({"topology.kubernetes.io/zone": "a"});
    let mut cluster = Cluster::with(&["a", "b"], 1)
        .deploy("db", bound, &["a-0"])
        .deploy("operator", cores("1"), &["b-0"]);
    cluster.items[2]["metadata"]["ownerReferences"] =
        serde_json::json!([{"kind": "Deployment", "name": "operator", "controller": true}]);
    let all = cluster
        .place()
        .run("ask lose node/a-0 -f cluster.json")
        .output;
    assert!(all.contains("deployment/db -n shop: 1 of 1 lost"), "{all}");
}

#[test]
fn the_limit_of_a_whole_pod_is_its_request_whatever_its_containers_get() {
    let whole =
        serde_json::json!({"resources": {"limits": {"cpu": "2"}}, "containers": [{"name": "c"}]});
    let mut cluster = Cluster::with(&["a"], 1).deploy("web", whole, &["", "", ""]);
    cluster.items.truncate(2);
    let range = "{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: shop}, spec: \
                 {limits: [{type: Container, defaultRequest: {cpu: 500m}}]}}";
    let (_, all) = pending_with(cluster, range);
    assert!(
        all.contains("deployment/web -n shop: 1 of 3 waiting"),
        "{all}"
    );
}

/// The template of `web` tolerates the taint of the second node, but its pod does not.
fn moving_to_spot() -> Cluster {
    let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("1"), &["a-0"]);
    cluster.items[1]["spec"] =
        serde_json::json!({"taints": [{"key": "spot", "effect": "NoSchedule"}]});
    cluster.items[2]["spec"]["template"]["spec"]["tolerations"] =
        serde_json::json!([{"key": "spot", "operator": "Exists"}]);
    cluster
}

#[test]
fn a_rollout_that_tolerates_other_nodes_is_reported() {
    let cluster = moving_to_spot();
    let all = cluster
        .place()
        .run("ask lose node/a-0 -f cluster.json --format json")
        .output;
    assert!(all.contains("selects or tolerates other nodes"), "{all}");
}

#[test]
fn pods_of_a_paused_rollout_start_again_with_their_own_rules() {
    let mut cluster = moving_to_spot();
    cluster.items[2]["spec"]["paused"] = true.into();
    assert_eq!(answer(&cluster.place(), "lose node/a-0").1, Some(1));
}

#[test]
fn a_pod_that_was_made_larger_than_its_template_is_reported() {
    let is_reported = |has| {
        let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("1"), &["a-0"]);
        cluster.items[2]["status"]["updatedReplicas"] = 1.into();
        cluster.items[3]["spec"]["containers"] = cores(has)["containers"].take();
        cluster
            .place()
            .run("import cluster.json")
            .error
            .contains("request more than its")
    };
    assert_eq!([is_reported("1"), is_reported("3")], [false, true]);
}

#[test]
fn selecting_pods_by_their_hash_does_not_change_whether_they_wait() {
    let mut spec = cores("1");
    spec["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"] = serde_json::json!([{
        "topologyKey": "kubernetes.io/hostname",
        "labelSelector": {"matchLabels": {"app": "web"}},
        "matchLabelKeys": ["pod-template-hash"],
    }]);
    let mut cluster = Cluster::with(&["a"], 1).deploy("web", spec, &["a-0", ""]);
    cluster.items[1]["status"]["updatedReplicas"] = 2.into();
    assert_eq!(
        answer(&cluster.place(), "pending -l pod-template-hash=5d").0,
        "1 of 2 pods waits."
    );
}

#[test]
fn the_page_of_an_answer_has_the_warnings_that_the_screen_leaves_out() {
    let others: String = (0..9)
        .map(|kind| object("example.com/v1", &format!("Kind{kind}"), "x", ""))
        .collect();
    let place = Cluster::with(&["a"], 1).place();
    std::fs::write(place.path("more.yaml"), others).unwrap();
    let screen = place
        .run("ask pending -f cluster.json -f more.yaml --page page.html")
        .output;
    let page = std::fs::read_to_string(place.path("page.html")).unwrap();
    assert!(
        !screen.contains("Kind8") && page.contains("Kind8"),
        "{screen}"
    );
}

#[test]
fn a_suspended_cron_job_takes_no_room() {
    let code = |suspend: bool| {
        let spec = format!(
            "spec: {{suspend: {suspend}, jobTemplate: {{spec: {{template: {{spec: {}}}}}}}}}",
            cores("9")
        );
        ask_about(
            Cluster::with(&["a"], 1),
            &object("batch/v1", "CronJob", "nightly", &spec),
            "pending",
        )
        .1
    };
    assert_eq!([code(true), code(false)], [Some(0), Some(1)]);
}

/// The answers here and in the next test are those of Kubernetes 1.34, too.
#[test]
fn pods_that_a_stateful_set_cannot_make_do_not_count_for_its_budget() {
    // Each pod has its node, and whether it is ready. The node a-0 is not.
    let code = |pods: &[(&str, &str)], available: u32, policy: &str| {
        let mut cluster = Cluster::with(&["a"], 4);
        cluster.items[0]["status"]["conditions"] =
            serde_json::json!([{"type": "Ready", "status": "Unknown"}]);
        let template = format!(
            "template: {{metadata: {{labels: {{app: web}}}}, spec: {}}}",
            cores("3")
        );
        let spec = format!("spec: {{replicas: 3, podManagementPolicy: {policy}, {template}}}");
        let pod = |(number, (node, ready)): (usize, &(&str, &str))| {
            let owner = "ownerReferences: [{kind: StatefulSet, name: db, controller: true}]";
            let status =
                format!("phase: Running, conditions: [{{type: Ready, status: '{ready}'}}]");
            made_pod(
                &format!("name: db-{number}, labels: {{app: web}}, {owner}"),
                3,
                &format!("nodeName: {node}"),
                &status,
            )
        };
        let objects = object("apps/v1", "StatefulSet", "db", &spec)
            + &budget_of_web(&format!("minAvailable: {available}"))
            + &pods.iter().enumerate().map(pod).collect::<String>();
        drain(cluster, &objects)
    };
    let first = ("a-1", "True");
    let second = ("a-2", "True");
    assert_eq!(
        code(&[first, second, ("a-3", "True")], 2, "Parallel"),
        Drain::Allowed
    );
    assert_eq!(
        code(&[first, second, ("a-0", "False")], 2, "Parallel"),
        Drain::Blocked
    );
    assert_eq!(
        ["Parallel", "OrderedReady"].map(|policy| code(&[first, ("a-2", "False")], 1, policy)),
        [Drain::Allowed, Drain::Blocked]
    );
}

#[test]
fn the_manifest_of_a_daemon_set_blocks_a_relative_budget() {
    let code = |app: &str, pool: &str| {
        let spec = format!(
            "spec: {{template: {{metadata: {{labels: {{app: {app}}}}}, spec: {{nodeSelector: \
             {{pool: {pool}}}}}}}}}"
        );
        let objects =
            object("apps/v1", "DaemonSet", "agent", &spec) + &budget_of_web("maxUnavailable: 1");
        drain(one_on_each_node(), &objects)
    };
    assert_eq!(
        [
            code("agent", "all"),
            code("web", "all"),
            code("web", "none")
        ],
        [Drain::Allowed, Drain::Blocked, Drain::Allowed]
    );
}

#[test]
fn nodes_that_only_run_etcd_stay_and_decide_about_the_majority() {
    let mut cluster = Cluster::with(&["a"], 6).deploy("web", cores("1"), &["a-5"]);
    for (node, role) in
        cluster
            .items
            .iter_mut()
            .zip(["etcd", "etcd", "etcd", "control-plane", "control-plane"])
    {
        node["metadata"]["labels"][format!("node-role.kubernetes.io/{role}")] = "true".into();
    }
    let place = cluster.place();
    assert!(answer(&place, "shrink").0.contains("keeps its 5 nodes"));
    let stops = |nodes| answer(&place, &format!("lose {nodes}")).0;
    assert!(
        ["a-0", "a-3"]
            .into_iter()
            .all(|node| !stops(node).contains("control plane"))
    );
    assert!(
        stops("a-0 a-1").contains("no etcd quorum") && stops("a-3 a-4").contains("no API server")
    );
}

/// Three pods of `web` have the old version, and two have the new one of the template.
fn rolling_out(replicas: u32) -> Cluster {
    let mut cluster =
        Cluster::with(&["a"], 5).deploy("web", cores("3"), &["a-0", "a-1", "a-2", "a-3", "a-4"]);
    cluster.items[5]["spec"]["template"]["metadata"]["labels"]["version"] = "new".into();
    cluster.items[5]["spec"]["replicas"] = replicas.into();
    cluster.items[5]["metadata"]["creationTimestamp"] = "2026-01-01T00:00:00Z".into();
    for (pod, version) in cluster.items[6..]
        .iter_mut()
        .zip(["old", "old", "old", "new", "new"])
    {
        pod["metadata"]["labels"]["version"] = version.into();
    }
    cluster
}

#[test]
fn during_a_rollout_each_version_counts_for_its_own_budget() {
    let code = |old: u32| {
        let budget = |version: &str, least: u32| {
            let selector = format!("selector: {{matchLabels: {{version: {version}}}}}");
            object(
                "policy/v1",
                "PodDisruptionBudget",
                version,
                &format!("spec: {{{selector}, minAvailable: {least}}}"),
            )
        };
        drain(rolling_out(5), &(budget("old", old) + &budget("new", 1)))
    };
    assert_eq!([code(2), code(3)], [Drain::Allowed, Drain::Blocked]);
}

#[test]
fn the_extra_pods_of_a_paused_rollout_do_not_raise_what_a_budget_asks_for() {
    let mut cluster = rolling_out(4);
    cluster.items[5]["spec"]["paused"] = true.into();
    let (text, code) = ask_about(cluster, &budget_of_web("maxUnavailable: 1"), "lose a-0 a-1");
    assert_eq!(code, Some(0), "{text}");
}

#[test]
fn a_budget_covers_all_pods_of_a_manifest_that_gives_them_its_label() {
    let mut cluster = rolling_out(5);
    cluster.items[5]["metadata"]["creationTimestamp"].take();
    let budget = budget_of_web("minAvailable: 4").replace("app: web", "version: new");
    assert_eq!(drain(cluster, &budget), Drain::Allowed);
}

#[test]
fn a_statefulset_whose_new_revision_is_not_ready_is_pointed_out() {
    let tells = |ready: &str| {
        let pod = |number: usize, status: &str| {
            let metadata = format!(
                "name: db-{number}, labels: {{controller-revision-hash: r{number}}}, \
                 ownerReferences: [{{kind: StatefulSet, name: db, controller: true}}]"
            );
            made_pod(
                &metadata,
                1,
                "nodeName: a-0",
                &format!("conditions: [{{type: Ready, status: '{status}'}}]"),
            )
        };
        let set = object(
            "apps/v1",
            "StatefulSet",
            "db",
            "spec: {replicas: 2}, status: {updateRevision: r1, updatedReplicas: 1}",
        );
        let (text, _) = ask_about(
            Cluster::with(&["a"], 2),
            &(set + &pod(0, "True") + &pod(1, ready)),
            "lose a-0",
        );
        text.contains("no pod of the new revision of db is ready")
    };
    assert!(tells("False") && !tells("True"));
}
