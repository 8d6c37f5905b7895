//! Questions about a cluster whose nodes, pods or namespaces are on their way out.

use serde_json::json;

use super::Cluster;
use super::controllers::{DELETED, RUNS, all_fit, controller, pod, saved, web_on};
use super::objects::{Drain, ask_about, drain, lost_with, object};

/// Three nodes of a zone, of which the first is not ready.
fn with_a_silent_node() -> Cluster {
    let mut cluster = Cluster::with(&["a"], 3);
    cluster.items[0]["status"]["conditions"] = json!([{"type": "Ready", "status": "Unknown"}]);
    cluster
}

#[test]
fn the_pod_of_a_statefulset_that_is_being_deleted_on_a_silent_node_is_made_again_only_if_that_is_lost()
 {
    let ask = |cores: u32, node| {
        let set = saved(&controller(
            "StatefulSet",
            "db",
            &format!("cpu: {cores}"),
            ["replicas: 2", ""],
        ));
        let db = |name, place, state| pod(name, ("StatefulSet", "db"), place, state);
        let pods = db("db-0", (cores, "a-0"), [DELETED, "Running"]) + &db("db-1", (3, "a-1"), RUNS);
        lost_with(with_a_silent_node(), &(set + &pods), node)
    };
    assert_eq!([ask(5, "node/a-0"), ask(3, "node/a-0")], [1, 0]);
    assert_eq!(ask(3, "node/a-1"), 0);
}

#[test]
fn the_loss_of_one_silent_node_does_not_free_the_pod_of_another() {
    let set = saved(&controller(
        "StatefulSet",
        "db",
        "cpu: 3",
        ["replicas: 2, podManagementPolicy: Parallel", ""],
    ));
    let pods = [0, 1].map(|n| {
        pod(
            &format!("db-{n}"),
            ("StatefulSet", "db"),
            (3, &format!("a-{n}")),
            [DELETED, "Running"],
        )
    });
    let mut cluster = with_a_silent_node();
    cluster.items[1]["status"] = cluster.items[0]["status"].clone();
    assert_eq!(lost_with(cluster, &(set + &pods.concat()), "a-1"), 0);
}

#[test]
fn a_pod_that_tolerates_a_silent_node_without_a_limit_is_not_replaced() {
    let moves = |more: &str| {
        let toleration =
            format!("tolerations: [{{operator: Exists, effect: NoExecute, {more}}}], nodeName");
        all_fit(
            with_a_silent_node(),
            &[&web_on(&["a-0"]).replace("nodeName", &toleration)],
        )
    };
    assert!(moves("tolerationSeconds: 300") && !moves(""));
    assert!(
        moves("key: node.kubernetes.io/not-ready") && !moves("key: node.kubernetes.io/unreachable")
    );
}

#[test]
fn pods_of_a_vanished_node_and_those_that_a_job_waits_for_use_up_its_retries() {
    let fits = |own: &str, node, state| {
        let job = saved(&controller("Job", "it", "cpu: 1", [own, ""]));
        let pods = ["one", "two"]
            .map(|name| pod(name, ("Job", "it"), (1, node), state))
            .concat();
        all_fit(Cluster::with(&["a"], 1), &[&job, &pods])
    };
    for (more, node, state) in [
        ("", "spot", RUNS),
        ("podReplacementPolicy: Failed", "a-0", [DELETED, "Running"]),
    ] {
        let with = |retries: u32| {
            fits(
                &format!("parallelism: 2, backoffLimit: {retries}, {more}"),
                node,
                state,
            )
        };
        assert!(with(2) && !with(1), "{node}");
    }
}

#[test]
fn shrink_removes_the_node_that_an_autoscaler_is_removing() {
    let mut cluster = Cluster::with(&["a"], 2);
    cluster.items[0]["spec"] =
        json!({"taints": [{"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"}]});
    let (line, _) = ask_about(cluster, &web_on(&["a-0"; 3]), "shrink --format json");
    assert!(line.contains(r#""names":["a-0"]"#), "{line}");
}

#[test]
fn a_pod_that_has_not_started_on_its_node_does_not_count_for_a_budget() {
    let budget = object(
        "policy/v1",
        "PodDisruptionBudget",
        "web",
        "spec: {selector: {}, minAvailable: 1}",
    );
    let code = |phase| {
        let pods = web_on(&["a-0", "a-1"]).replacen("Running", phase, 1);
        drain(Cluster::with(&["a"], 3), &(pods + &budget))
    };
    assert_eq!(
        ["Running", "Pending"].map(code),
        [Drain::Allowed, Drain::Blocked]
    );
}

#[test]
fn what_is_in_a_namespace_that_is_being_deleted_needs_no_node() {
    let code = |more: &str| {
        let namespace =
            format!("---\n{{apiVersion: v1, kind: Namespace, metadata: {{{more} name: shop}}}}\n");
        ask_about(
            Cluster::with(&["a"], 1),
            &(web_on(&["a-0"]) + &namespace),
            "lose node/a-0",
        )
        .1
    };
    assert_eq!(["", DELETED].map(code), [Some(1), Some(0)]);
}

#[test]
fn answers_in_an_incident_say_what_they_leave_out() {
    let says = |objects: &str, words: &str| {
        let (line, _) = ask_about(with_a_silent_node(), objects, "lose node/a-2 --format json");
        line.contains(words)
    };
    let apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                 [{topologyKey: zone}]}}";
    let stuck = pod(
        "old",
        ("Deployment", "web"),
        (1, "a-0"),
        [DELETED, "Running"],
    );
    let keeps = "may keep other pods waiting";
    assert!(
        says(
            &stuck.replace("nodeName", &format!("{apart}, nodeName")),
            keeps
        ) && !says(&stuck, keeps)
    );
    let web = |requests, of_pods| saved(&controller("Deployment", "web", requests, ["", of_pods]));
    assert!(
        says(&web("cpu: 9", ""), "1 pod waits already") && !says(&web("cpu: 1", ""), "already")
    );
    let rolled =
        |of_pods| web("cpu: 1", of_pods) + &pod("old", ("Deployment", "web"), (1, "a-1"), RUNS);
    assert!(
        says(&rolled(apart), "may need more nodes") && !says(&rolled(""), "may need more nodes")
    );
}

#[test]
fn the_pod_of_a_silent_node_does_not_make_up_for_another_lost_one() {
    let mut spec = super::cores("1");
    spec["topologySpreadConstraints"] = serde_json::json!([{
        "maxSkew": 1,
        "topologyKey": "topology.kubernetes.io/zone",
        "whenUnsatisfiable": "DoNotSchedule",
        "labelSelector": {"matchLabels": {"app": "web"}},
    }]);
    let mut cluster = Cluster::with(&["a"], 2);
    cluster.items.extend(Cluster::with(&["b"], 1).items);
    cluster.items[0]["status"]["allocatable"]["cpu"] = "1".into();
    cluster.items[1]["status"]["conditions"] =
        serde_json::json!([{"type": "Ready", "status": "Unknown"}]);
    cluster.items[2]["status"]["allocatable"]["cpu"] = "3".into();
    let place = cluster
        .deploy("web", spec, &["a-0", "a-1", "b-0", "b-0"])
        .place();
    let (text, _) = super::answer(&place, "lose a-0 a-1");
    assert!(text.contains("1 of 2 pods does not run again"), "{text}");
}

#[test]
fn a_pod_that_is_stuck_on_a_silent_node_is_not_lost_with_another_node() {
    let set = saved(&controller("StatefulSet", "db", "cpu: 3", ["", ""]));
    let stuck = pod("db-0", ("StatefulSet", "db"), (3, "a-0"), RUNS).replace(
        "phase: Running",
        "phase: Running, conditions: [{type: Ready, status: 'False'}]",
    );
    // The simulation moves it to the empty node, and from there to the other one if that has room.
    for web in [&["a-2"][..], &["a-2"; 2]] {
        let objects = [set.as_str(), &stuck, &web_on(web)].concat();
        let (text, _) = ask_about(with_a_silent_node(), &objects, "lose a-1");
        let expected = "Yes: if node a-1 is lost, no pod has to move. 1 pod waits already";
        assert!(text.starts_with(expected), "{text}");
    }
}
