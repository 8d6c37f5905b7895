//! When an answer is yes, no or "Cannot tell", and what its first line names.

use serde_json::{Value, json};

use super::controllers::{RUNS, controller, pod, saved, web_on};
use super::objects::{USES_DATA, ask_about, budget_of_web, json_about, object};
use super::{Cluster, answer, cores, spreading};

const UNDECIDED: Option<i32> = Some(4);

/// The first line of an answer, and its exit code.
fn verdict(cluster: Cluster, objects: &str, question: &str) -> (String, Option<i32>) {
    let (text, code) = ask_about(cluster, objects, question);
    (text.lines().next().unwrap_or_default().to_owned(), code)
}

/// An object without a namespace.
fn global(version: &str, kind: &str, name: &str, fields: &str) -> String {
    object(version, kind, name, fields).replacen(", namespace: shop", "", 1)
}

/// The StatefulSet `db` with a pod on each of these nodes. Each has a disk in the zone of its node.
fn database_on(nodes: &[&str]) -> String {
    let own = format!(
        "replicas: {}, podManagementPolicy: Parallel, volumeClaimTemplates: [{{metadata: {{name: \
         data}}}}]",
        nodes.len()
    );
    let mut objects = saved(&controller("StatefulSet", "db", "cpu: 1", [&own, ""]));
    for (number, node) in nodes.iter().enumerate() {
        let name = format!("db-{number}");
        let zone = &node[..1];
        let labels = ["labels: {app: db},", "Running"];
        objects += &pod(&name, ("StatefulSet", "db"), (1, node), labels);
        let claim = format!("spec: {{volumeName: {name}}}, status: {{phase: Bound}}");
        objects += &object(
            "v1",
            "PersistentVolumeClaim",
            &format!("data-{name}"),
            &claim,
        );
        let volume = format!(
            "spec: {{csi: {{driver: disks.test}}, nodeAffinity: {{required: {{nodeSelectorTerms: \
             [{{matchExpressions: [{{key: topology.kubernetes.io/zone, operator: In, values: \
             [{zone}]}}]}}]}}}}}}"
        );
        objects += &global("v1", "PersistentVolume", &name, &volume);
    }
    objects
}

fn budget_of_db(minimum: u32) -> String {
    budget_of_web(&format!("minAvailable: {minimum}")).replace("web", "db")
}

#[test]
fn zonal_disks_make_a_no_only_if_a_workload_falls_to_zero_or_below_its_budget() {
    let lose = |objects: String| {
        verdict(
            Cluster::with(&["a", "b", "c"], 2),
            &objects,
            "lose --each zone",
        )
    };
    let spread = database_on(&["a-0", "b-0", "c-0"]);
    let (line, code) = lose(spread.clone() + &budget_of_db(2));
    assert_eq!(
        line,
        "Yes: whichever zone is lost, no workload falls to zero or below its disruption budget. \
         Up to 1 pod does not run again."
    );
    assert_eq!(code, Some(0));

    let (line, code) = lose(database_on(&["a-0", "a-1", "c-0"]) + &budget_of_db(2));
    let expected = "No: if zone a is lost, statefulset/db -n shop falls to 1 of 3 pods, below its \
                    disruption budget of 2 (its disk is in zone a).";
    assert!(line.starts_with(expected) && code == Some(1), "{line}");

    let (line, code) = lose(database_on(&["b-0"]));
    let expected = "No: if zone b is lost, statefulset/db -n shop falls to 0 of 1 pod (its disk \
                    is in zone b).";
    assert!(line.starts_with(expected) && code == Some(1), "{line}");
}

#[test]
fn against_an_earlier_answer_it_is_a_no_only_if_something_got_worse() {
    let cluster = || Cluster::with(&["a", "b"], 2);
    let earlier = json_about(cluster(), &database_on(&["a-0"]), "lose --each zone");
    let against = |objects: String| {
        let place = cluster().place();
        std::fs::write(place.path("more.yaml"), objects).unwrap();
        std::fs::write(place.path("earlier.json"), earlier.to_string()).unwrap();
        let ended =
            place.run("ask lose --each zone -f cluster.json -f more.yaml --against earlier.json");
        (ended.output, ended.code)
    };
    for node in ["a-0", "b-0"] {
        let (text, code) = against(database_on(&[node]));
        assert!(
            text.starts_with("Yes: nothing got worse.") && code == Some(0),
            "{text}"
        );
    }
    let bare = pod("debug", ("None", "none"), (1, "a-1"), RUNS).replace("controller: true", "");
    let (text, code) = against(database_on(&["a-0"]) + &bare);
    let expected = "No, worse than before: if zone a is lost, pod/debug -n shop falls to 0 of 1 \
                    pod (no controller recreates it).\n";
    assert!(text.starts_with(expected) && code == Some(1), "{text}");
}

#[test]
fn pods_of_a_statefulset_are_held_back_until_their_node_is_deleted() {
    let lose = |nodes| json_about(Cluster::with(&["a"], 3), &database_on(nodes), "lose a-0");
    let answer = lose(&["a-0", "a-1"]);
    let case = &answer["cases"][0];
    assert_eq!(
        (&answer["yes"], &case["numbers"]["held_back"]),
        (&json!(true), &json!(1))
    );
    assert_eq!(case["groups"][0]["names"], json!(["db-0"]));
    let words = |answer: &Value| answer["answer"].as_str().unwrap().to_owned();
    assert!(words(&answer).ends_with("1 pod of statefulset/db -n shop is held back."));

    let alone = lose(&["a-0"]);
    assert_eq!(alone["yes"], false);
    assert!(words(&alone).contains("falls to 0 of 1 pod until the lost nodes are deleted"));
}

#[test]
fn pods_that_a_spread_constraint_holds_back_are_named() {
    let cluster = Cluster::with(&["a", "b", "c"], 1).deploy(
        "web",
        spreading("Ignore"),
        &["a-0", "b-0", "c-0"],
    );
    let group = &json_about(cluster, "", "lose -l zone=b")["cases"][0]["groups"][0];
    assert_eq!(
        [&group["of"], &group["state"], &group["names"]],
        [
            &json!("deployment/web -n shop"),
            &json!("held back"),
            &json!(["web-5d-1"])
        ]
    );
}

/// With the important pod first, all three always fit. But it is not created first.
#[test]
fn a_pod_of_a_low_priority_can_come_back_before_one_of_a_high_priority() {
    let mut important = cores("1");
    important["priority"] = 100.into();
    let mut cluster = Cluster::with(&["a"], 3)
        .deploy("resident", cores("1"), &["a-1"])
        .deploy("cart", cores("2"), &["a-2"])
        .deploy("login", important, &["a-2"])
        .deploy("search", cores("3"), &["a-2"]);
    cluster.items[2]["status"]["allocatable"]["cpu"] = "6".into();
    let (line, code) = answer(&cluster.place(), "lose a-2");
    assert!(
        line.contains(" of 10 orders deployment/search -n shop falls to 0"),
        "{line}"
    );
    assert_eq!(code, Some(1));
}

#[test]
fn claimed_devices_leave_open_only_the_questions_about_their_pods() {
    let mut train = cores("1");
    train["resourceClaims"] = json!([{"name": "gpu", "resourceClaimTemplateName": "one"}]);
    let place = Cluster::with(&["a"], 3)
        .deploy("train", train, &["a-0"])
        .deploy("web", cores("1"), &["a-1"])
        .place();
    for question in ["lose a-0", "fit train"] {
        let (line, code) = answer(&place, question);
        assert!(
            line.starts_with("Cannot tell") && line.contains("train claims devices"),
            "{line}"
        );
        assert_eq!(code, UNDECIDED);
    }
    for question in ["lose a-1", "fit web", "pending"] {
        let ended = place.run(&format!("ask {question} -f cluster.json"));
        assert!(
            ended.code == Some(0) && !ended.output.contains("devices"),
            "{ended:?}"
        );
    }
    let shrunk = &place
        .run("ask shrink -f cluster.json --format json")
        .json_lines()[0];
    assert_eq!(
        shrunk["cases"][0]["groups"][0]["names"],
        json!(["a-1", "a-2"])
    );
}

#[test]
fn a_doubt_does_not_hide_an_outage_that_is_certain() {
    let train = controller(
        "Deployment",
        "train",
        "cpu: 1",
        ["replicas: 2", "resourceClaims: [{name: gpu}]"],
    );
    let lose = |objects: String| verdict(Cluster::with(&["a", "b"], 1), &objects, "lose a-0").1;
    assert_eq!(lose(train.clone()), UNDECIDED);
    assert_eq!(lose(train + &database_on(&["a-0"])), Some(1));
}

#[test]
fn a_pod_that_the_real_scheduler_refuses_for_no_known_reason_leaves_all_questions_open() {
    let cluster = || {
        let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("1"), &["a-0", ""]);
        cluster.items[4]["status"] = json!({"phase": "Pending", "conditions": [{
            "type": "PodScheduled", "status": "False", "reason": "Unschedulable",
            "message": "2 node(s) exceed max volume count.",
        }]});
        cluster
    };
    for question in ["pending", "lose a-0", "fit web", "shrink"] {
        let (line, code) = verdict(cluster(), "", question);
        assert!(
            line.contains("exceed max volume count") && code == UNDECIDED,
            "{line}"
        );
    }
}

#[test]
fn a_node_that_was_added_to_a_dump_explains_why_an_unschedulable_pod_fits() {
    let mut cluster = Cluster::with(&["a"], 2).deploy("web", cores("3"), &["a-0", ""]);
    cluster.items[0]["metadata"]["creationTimestamp"] = "2026-01-01T00:00:00Z".into();
    cluster.items[4]["status"]["conditions"] =
        json!([{"type": "PodScheduled", "reason": "Unschedulable"}]);
    assert_eq!(answer(&cluster.place(), "pending").1, Some(0));
}

#[test]
fn volumes_beyond_an_attach_limit_leave_the_answer_open() {
    let lose = |limit: u32| {
        let drivers =
            format!("spec: {{drivers: [{{name: disks.test, allocatable: {{count: {limit}}}}}]}}");
        let objects =
            database_on(&["a-0", "a-1"]) + &global("storage.k8s.io/v1", "CSINode", "a-1", &drivers);
        verdict(Cluster::with(&["a"], 2), &objects, "lose a-0")
    };
    assert_eq!(lose(2).1, Some(0));
    let (line, code) = lose(1);
    assert!(
        line.contains("a-1 would have 2 volumes") && code == UNDECIDED,
        "{line}"
    );
}

#[test]
fn a_volume_that_is_in_no_file_leaves_open_whether_its_pod_can_move() {
    let web = web_on(&["a-0"]).replace("containers:", &format!("{USES_DATA}, containers:"));
    let lose = |node| verdict(Cluster::with(&["a", "b"], 1), &web, &format!("lose {node}")).1;
    assert_eq!([lose("a-0"), lose("b-0")], [UNDECIDED, Some(0)]);
}

#[test]
fn an_operator_is_trusted_to_recreate_a_service_but_not_a_pod_that_runs_once() {
    let lose = |policy: &str| {
        let step = pod("step", ("Workflow", "nightly"), (1, "a-0"), RUNS)
            .replace("nodeName", &format!("restartPolicy: {policy}, nodeName"));
        verdict(Cluster::with(&["a"], 2), &step, "lose a-0").1
    };
    assert_eq!([lose("Always"), lose("Never")], [Some(0), UNDECIDED]);
}

#[test]
fn an_ordered_statefulset_may_not_replace_a_pod_behind_one_that_is_not_ready() {
    let lose = |policy| {
        let objects = database_on(&["a-0", "a-1", "a-2"])
            .replace("Parallel", policy)
            .replacen(
                "phase: Running",
                "phase: Running, conditions: [{type: Ready, status: 'False'}]",
                1,
            );
        verdict(Cluster::with(&["a"], 3), &objects, "lose a-2").1
    };
    assert_eq!(
        [lose("Parallel"), lose("OrderedReady")],
        [Some(0), UNDECIDED]
    );
}

fn quota(fields: &str) -> String {
    object("v1", "ResourceQuota", "team", fields)
}

#[test]
fn no_more_copies_fit_than_a_quota_admits() {
    let fit = |fields: &str| {
        verdict(
            Cluster::with(&["a"], 2),
            &(web_on(&["a-0", "a-1"]) + &quota(fields)),
            "fit web",
        )
    };
    let expected = "Yes: 3 more copies of deployment/web -n shop fit. Then the ResourceQuota team \
                    has too little requests.cpu left.";
    assert_eq!(
        fit("spec: {hard: {requests.cpu: 5500m}}"),
        (expected.to_owned(), Some(0))
    );
    for (fields, beginning) in [
        ("spec: {hard: {pods: 50}}", "Yes: 6 more"),
        (
            "spec: {hard: {pods: 6}}, status: {used: {pods: 5}}",
            "Yes: 1 more",
        ),
        ("spec: {hard: {cpu: 2}}", "No: "),
        ("spec: {hard: {limits.memory: 9Gi}}", "No: "),
        (
            "spec: {hard: {pods: 0}, scopes: [BestEffort]}",
            "Yes: 6 more",
        ),
        (
            "spec: {hard: {pods: 4}, scopes: [NotTerminating]}",
            "Yes: 2 more",
        ),
        (
            "spec: {hard: {pods: 0}, scopeSelector: {matchExpressions: [{scopeName: \
             PriorityClass, operator: In, values: [high]}]}}",
            "Yes: 6 more",
        ),
    ] {
        let (line, _) = fit(fields);
        assert!(line.starts_with(beginning), "{fields}: {line}");
    }
}

#[test]
fn replicas_beyond_a_quota_are_not_created() {
    let web = controller("Deployment", "web", "cpu: 1", ["replicas: 5", ""]);
    for status in ["", ", status: {used: {cpu: 2}}"] {
        let objects = web.clone() + &quota(&format!("spec: {{hard: {{cpu: 3}}}}{status}"));
        let (text, _) = ask_about(Cluster::with(&["a"], 2), &objects, "pending");
        assert!(
            text.starts_with("2 of 5 pods wait.") && text.contains("ResourceQuota team"),
            "{text}"
        );
    }
}

#[test]
fn a_copy_that_only_fits_by_preemption_is_no_reason_for_a_no() {
    let mut important = cores("2");
    important["priority"] = 100.into();
    let cluster = Cluster::with(&["a"], 1)
        .deploy("web", important, &["a-0"])
        .deploy("batch", cores("2"), &["a-0"]);
    let (line, code) = answer(&cluster.place(), "fit web");
    assert!(
        line.contains("only by preempting") && code == Some(0),
        "{line}"
    );
}

#[test]
fn the_pods_of_a_daemonset_count_whether_they_wait_or_not() {
    let mut cluster = Cluster::with(&["a"], 3);
    cluster.items[0]["status"]["allocatable"]["cpu"] = "1".into();
    let objects = controller("DaemonSet", "logs", "cpu: 2", ["", ""])
        + &controller("Deployment", "web", "cpu: 1", ["", ""]);
    let (text, _) = ask_about(cluster, &objects, "pending");
    let expected = "1 of 4 pods waits. 1 other pod has no node yet, but will get one.\n";
    assert!(
        text.starts_with(expected) && text.contains("daemonset/logs -n shop: 1 of 3 waiting"),
        "{text}"
    );
}

#[test]
fn shrink_skips_a_node_that_a_budget_keeps_from_being_drained() {
    let cluster = Cluster::with(&["a"], 2)
        .deploy("billing", cores("1"), &["a-0"])
        .deploy("web", cores("2"), &["a-1"])
        .with_budget("billing", 1);
    let groups = &json_about(cluster, "", "shrink")["cases"][0]["groups"];
    assert_eq!(
        [&groups[0]["names"], &groups[1]["names"]],
        [&json!(["a-1"]), &json!(["a-0"])]
    );
    assert_eq!(
        groups[1]["why"],
        "the disruption budget of deployment/billing -n shop allows no eviction"
    );
}

#[test]
fn shrink_answers_by_node_group() {
    let mut cluster = Cluster::with(&["a"], 5).deploy("web", cores("3"), &["a-0", "a-3"]);
    for (node, group) in cluster
        .items
        .iter_mut()
        .zip(["main", "main", "main", "spot", "spot"])
    {
        node["metadata"]["labels"]["eks.amazonaws.com/nodegroup"] = group.into();
    }
    let (line, _) = answer(&cluster.place(), "shrink");
    let expected = "3 of 5 nodes can go (2 of 3 in node group main and 1 of 2 in node group spot)";
    assert!(line.starts_with(expected), "{line}");
}

#[test]
fn shrink_says_whether_a_zone_can_still_be_lost() {
    let shrink = |cluster: Cluster| answer(&cluster.place(), "shrink --keep zone").0;
    let replicated = || Cluster::with(&["a", "b"], 2).deploy("web", cores("3"), &["a-0", "b-0"]);
    assert!(shrink(replicated()).contains("Afterwards, any one zone can still be lost."));
    let line = shrink(replicated().deploy("mail", cores("1"), &["a-0"]).deploy(
        "cart",
        cores("1"),
        &["b-0"],
    ));
    assert!(
        line.contains("Afterwards, a zone cannot be lost: if zone a is lost, deployment/mail"),
        "{line}"
    );
}

#[test]
fn in_tree_disks_count_against_the_attach_limit_of_their_csi_driver() {
    for (source, driver) in [
        ("awsElasticBlockStore", "ebs.csi.aws.com"),
        ("gcePersistentDisk", "pd.csi.storage.gke.io"),
        ("azureDisk", "disk.csi.azure.com"),
    ] {
        let drivers = format!("spec: {{drivers: [{{name: {driver}, allocatable: {{count: 1}}}}]}}");
        let objects = database_on(&["a-0", "a-1"])
            .replace("csi: {driver: disks.test}", &format!("{source}: {{}}"))
            + &global("storage.k8s.io/v1", "CSINode", "a-1", &drivers);
        let (line, code) = verdict(Cluster::with(&["a"], 2), &objects, "lose a-0");
        assert!(
            line.contains(&format!("2 volumes of {driver}")) && code == UNDECIDED,
            "{line}"
        );
    }
}

/// The claim `data`, and its volume with these fields.
fn bound_data(mode: &str, fields: &str) -> String {
    let claim =
        format!("spec: {{volumeName: data, accessModes: [{mode}]}}, status: {{phase: Bound}}");
    let volume = format!("spec: {{accessModes: [{mode}], {fields}}}");
    object("v1", "PersistentVolumeClaim", "data", &claim)
        + &global("v1", "PersistentVolume", "data", &volume)
}

fn web_with_data() -> String {
    web_on(&["a-0"]).replace("containers:", &format!("{USES_DATA}, containers:"))
}

#[test]
fn a_disk_for_one_node_holds_back_the_pod_of_a_deployment() {
    let lose = |mode, source| {
        let objects = web_with_data() + &bound_data(mode, source);
        verdict(Cluster::with(&["a"], 2), &objects, "lose a-0")
    };
    let disk = "csi: {driver: disks.test}";
    let (line, code) = lose("ReadWriteOnce", disk);
    let expected = "falls to 0 of 1 pod until the lost nodes are deleted (its disk stays attached \
                    to the unreachable node)";
    assert!(line.contains(expected) && code == Some(1), "{line}");
    assert_eq!(lose("ReadWriteMany", disk).1, Some(0));
    assert_eq!(lose("ReadWriteOnce", "nfs: {server: files}").1, Some(0));
}

#[test]
fn pods_that_the_cluster_refuses_may_not_be_replaced_unless_a_known_quota_is_why() {
    let cluster = |message: &str| {
        let mut cluster = Cluster::with(&["a"], 2)
            .deploy("web", cores("1"), &["a-0"])
            .deploy("api", cores("1"), &["a-1", "a-1"]);
        cluster.items[2]["spec"]["replicas"] = 2.into();
        cluster.items[2]["status"] = json!({"conditions": [{
            "type": "ReplicaFailure", "status": "True", "reason": "FailedCreate",
            "message": message,
        }]});
        cluster
    };
    let forbidden = "violates PodSecurity";
    let (line, code) = verdict(cluster(forbidden), "", "lose a-0");
    assert!(
        line.contains("refuses to create pods of web") && code == UNDECIDED,
        "{line}"
    );
    let groups = &json_about(cluster(forbidden), "", "shrink")["cases"][0]["groups"];
    assert_eq!(
        [&groups[1]["state"], &groups[1]["names"]],
        [&json!("not tried"), &json!(["a-0"])]
    );

    let exceeded = "exceeded quota: team, requested: pods=1";
    let lose = |objects: &str| verdict(cluster(exceeded), objects, "lose a-0").1;
    assert_eq!(lose(""), UNDECIDED);
    assert_eq!(lose(&quota("spec: {hard: {pods: 3}}")), Some(0));
}

/// The first line and the exit code of a question about the objects `now`, against its answer
/// about those `before`.
fn verdict_against(
    cluster: impl Fn() -> Cluster,
    [before, now]: [&str; 2],
    question: &str,
) -> (String, Option<i32>) {
    let earlier = json_about(cluster(), before, question);
    let place = cluster().place();
    std::fs::write(place.path("more.yaml"), now).unwrap();
    std::fs::write(place.path("earlier.json"), earlier.to_string()).unwrap();
    let ended = place.run(&format!(
        "ask {question} -f cluster.json -f more.yaml --against earlier.json"
    ));
    let line = ended.output.lines().next().unwrap_or_default();
    (line.to_owned(), ended.code)
}

#[test]
fn a_lasting_outage_does_not_hide_a_deeper_one_before_the_nodes_are_deleted() {
    let cluster = || Cluster::with(&["a"], 2);
    let with_budget = |nodes| database_on(nodes) + &budget_of_db(3);
    let held = with_budget(&["a-0"; 3]);
    let both = held.clone() + &web_on(&["a-1"; 2]);
    let lasting = with_budget(&["a-0", "a-1", "a-1"]) + &web_on(&["a-1"; 2]);

    let (line, _) = verdict(cluster(), &both, "lose a-0");
    let expected = "falls to 0 of 3 pods until the lost nodes are deleted (a pod on an \
                    unreachable node is not replaced); statefulset/db -n shop falls to 2 of 3";
    assert!(line.contains(expected), "{line}");

    for (before, now, expected) in [
        (&lasting, &both, 1),
        (&held, &both, 1),
        (&both, &both, 0),
        (&both, &held, 0),
        (&both, &lasting, 0),
    ] {
        let (line, code) = verdict_against(cluster, [before, now], "lose a-0");
        assert_eq!(code, Some(expected), "{line}");
    }
}

#[test]
fn a_no_is_not_called_worse_than_an_answer_that_could_not_tell() {
    let before = web_with_data();
    let now = before.clone() + &bound_data("ReadWriteOnce", "csi: {driver: disks.test}");
    let (line, code) = verdict_against(|| Cluster::with(&["a"], 2), [&before, &now], "lose a-0");
    assert!(
        line.starts_with("No: if node a-0") && line.ends_with("This was undecided before."),
        "{line}"
    );
    assert_eq!(code, Some(1));
}
