//! What manifests do to the controllers and pods of a dump.

use serde_json::{Value, json};

use super::Cluster;
use super::controllers::{RUNS, all_fit, controller, job, pod, saved, web_on};
use super::objects::{Drain, ask_about, drain, object};

/// A saved Deployment `web` with two pods of one core each.
fn saved_web() -> String {
    let pods = ["one", "two"].map(|name| pod(name, ("Deployment", "web"), (1, "a-0"), RUNS));
    saved(&controller(
        "Deployment",
        "web",
        "cpu: 1",
        ["replicas: 2", ""],
    )) + &pods.concat()
}

#[test]
fn a_manifest_replaces_the_pods_whose_requests_it_changes_whichever_file_comes_first() {
    let fits = |requests, own| {
        let manifest = controller("Deployment", "web", requests, [own, ""]);
        [[&*saved_web(), &manifest], [&manifest, &saved_web()]]
            .map(|both| all_fit(Cluster::with(&["a"], 1), &both))
    };
    assert_eq!(fits("cpu: 2", ""), [true; 2]);
    assert_eq!(fits("cpu: 3", ""), [false; 2]);
    assert_eq!(fits("cpu: 3", "replicas: 1"), [true; 2]);
    assert_eq!(fits("cpu: 3", "paused: true"), [true; 2]);
    let large = controller("Deployment", "web", "cpu: 3", ["", ""]);
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&large, &saved_web(), &large]
    ));
    let (text, _) = ask_about(
        Cluster::with(&["a"], 1),
        &(saved_web() + &large),
        "lose a-0",
    );
    assert!(
        text.starts_with("No") && text.contains("old ones stay"),
        "{text}"
    );
}

#[test]
fn a_manifest_without_a_namespace_is_said_not_to_replace_an_object_in_another_one() {
    let manifest =
        controller("Deployment", "web", "cpu: 1", ["", ""]).replace("namespace: shop", "");
    let (text, _) = ask_about(
        Cluster::with(&["a"], 1),
        &(saved_web() + &manifest),
        "pending",
    );
    assert!(text.contains("has no `metadata.namespace`"), "{text}");
}

#[test]
fn a_manifest_starts_a_finished_job_again_only_as_a_hook_of_helm() {
    let done = saved(&job([
        "",
        "",
        "conditions: [{type: Complete, status: 'True'}]",
    ]));
    let fits = |metadata| all_fit(Cluster::with(&["a"], 1), &[&done, &job([metadata, "", ""])]);
    assert!(fits("") && !fits("annotations: {helm.sh/hook: pre-upgrade}"));
}

#[test]
fn a_replaced_pod_leaves_its_volume_and_its_room_and_can_still_be_named() {
    let claim = "spec: {accessModes: [ReadWriteOncePod], volumeName: disk}";
    let disk = "---\n{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}}\n";
    let claim = object("v1", "PersistentVolumeClaim", "data", claim) + disk;
    let volumes = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]";
    let web = |requests, own| controller("Deployment", "web", requests, [own, volumes]);
    let old = pod("old", ("Deployment", "web"), (4, "a-0"), RUNS)
        .replace("nodeName", &format!("{volumes}, nodeName"));
    let agent = controller("DaemonSet", "agent", "cpu: 1", ["", ""]);
    let objects = [
        claim,
        saved(&web("cpu: 4", "paused: true")),
        old,
        web("cpu: 3", "paused: false"),
        agent,
    ]
    .concat();
    let (text, code) = ask_about(Cluster::with(&["a"], 1), &objects, "pending");
    assert!(
        code == Some(0) && text.contains("changes the pods") && !text.contains("does not fit on"),
        "{text}"
    );
    assert_eq!(
        ask_about(Cluster::with(&["a"], 1), &objects, "fit pod/old").1,
        Some(1)
    );
}

/// Adds a container before the first one of a pod or a template.
fn beside(object: &str, name: &str, cores: u32) -> String {
    object.replace(
        "containers: [",
        &format!("containers: [{{name: {name}, resources: {{requests: {{cpu: {cores}}}}}}}, "),
    )
}

/// A Deployment `web` that is up to date, from its manifest, and its one pod with one core.
fn rolled_out(manifest: &str) -> [String; 2] {
    let saved = saved(manifest).replacen("spec: {", "status: {updatedReplicas: 1}, spec: {", 1);
    [saved, pod("old", ("Deployment", "web"), (1, "a-0"), RUNS)]
}

#[test]
fn new_pods_get_the_containers_that_the_cluster_adds_but_not_those_that_a_manifest_removes() {
    let web = |replicas: u32| {
        controller(
            "Deployment",
            "web",
            "cpu: 1",
            [&format!("replicas: {replicas}"), ""],
        )
    };
    let fits = |objects: &[&str]| all_fit(Cluster::with(&["a"], 1), objects);
    let [plain, old] = rolled_out(&web(1));
    let with_proxy = beside(&old, "proxy", 1);
    assert!(fits(&[&plain, &with_proxy, &beside(&web(1), "log", 2)]));
    assert!(
        !fits(&[&plain, &with_proxy, &beside(&web(2), "log", 1)]),
        "the proxy is injected"
    );
    assert!(
        fits(&[&beside(&plain, "proxy", 1), &with_proxy, &web(4)]),
        "the proxy is removed"
    );
    let renamed = web(8)
        .replace("name: c,", "name: app,")
        .replace("cpu: 1", "cpu: 500m");
    assert!(fits(&[&plain, &old, &renamed]));
}

#[test]
fn new_pods_do_not_need_the_port_or_the_memory_that_a_manifest_removes() {
    let web = controller("Deployment", "web", "cpu: 1", ["", ""]);
    let other = controller("Deployment", "other", "cpu: 1", ["", ""]);
    for needs in [
        "ports: [{containerPort: 80, hostPort: 80}], resources: {",
        "resources: {limits: {memory: 10Gi}, ",
    ] {
        let before = rolled_out(&web).concat() + &other;
        let before = before.replace("resources: {", needs);
        assert!(!all_fit(Cluster::with(&["a"], 1), &[&before]), "{needs}");
        assert!(
            all_fit(Cluster::with(&["a"], 1), &[&before, &web]),
            "{needs}"
        );
    }
}

#[test]
fn a_manifest_replaces_the_pods_if_it_lets_a_paused_rollout_go_on_and_not_if_it_says_nothing() {
    let web = |own| controller("Deployment", "web", "cpu: 3", [own, ""]);
    let paused = saved_web() + &saved(&web("replicas: 2, paused: true"));
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&paused, &web("paused: false")]
    ));
    let (text, code) = ask_about(Cluster::with(&["a"], 1), &(paused + &web("")), "fit web");
    assert!(code == Some(0) && text.contains("2 more"), "{text}");
}

#[test]
fn a_manifest_that_says_nothing_leaves_a_job_suspended() {
    let job = |own| controller("Job", "it", "cpu: 5", [own, ""]);
    assert!(all_fit(
        Cluster::with(&["a"], 1),
        &[&saved(&job("suspend: true")), &job("")]
    ));
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&saved(&job("suspend: true")), &job("suspend: false")]
    ));
}

#[test]
fn a_manifest_replaces_the_pods_whose_claim_it_changes() {
    let claim = object(
        "v1",
        "PersistentVolumeClaim",
        "data",
        "spec: {volumeName: disk}",
    );
    let web = |claim: &str| {
        let volumes =
            format!("volumes: [{{name: it, persistentVolumeClaim: {{claimName: {claim}}}}}]");
        controller("Deployment", "web", "cpu: 1", ["", &volumes])
    };
    let before = claim + &rolled_out(&web("data")).concat();
    assert!(all_fit(Cluster::with(&["a"], 1), &[&before, &web("data")]));
    assert!(!all_fit(Cluster::with(&["a"], 1), &[&before, &web("typo")]));
}

#[test]
fn new_pods_get_the_tolerations_that_the_cluster_adds_but_not_those_that_a_manifest_changes() {
    let tolerates = |key| format!("tolerations: [{{key: {key}, operator: Exists}}]");
    let fits = |written: &str, (requests, wanted): (&str, &str)| {
        let mut cluster = Cluster::with(&["a"], 1);
        cluster.items[0]["spec"] = json!({"taints": [{"key": "gpu", "effect": "NoSchedule"}]});
        let [saved, old] = rolled_out(&controller("Deployment", "web", "cpu: 1", ["", written]));
        let old = old.replace("nodeName", &format!("{}, nodeName", tolerates("gpu")));
        all_fit(
            cluster,
            &[
                &saved,
                &old,
                &controller("Deployment", "web", requests, ["", wanted]),
            ],
        )
    };
    assert!(fits("", ("cpu: 2", "")));
    assert!(!fits(&tolerates("gpu"), ("cpu: 1", &tolerates("other"))));
}

#[test]
fn a_new_pod_can_have_the_local_disk_of_the_ephemeral_claim_that_it_replaces() {
    const RECLAIMED: &str = "persistentVolumeReclaimPolicy: Delete";
    let spec = "storageClassName: local, accessModes: [ReadWriteOnce]";
    let disks = [
        object(
            "storage.k8s.io/v1",
            "StorageClass",
            "local",
            "provisioner: kubernetes.io/no-provisioner",
        ),
        object(
            "v1",
            "PersistentVolume",
            "disk",
            &format!("spec: {{{spec}, {RECLAIMED}}}, status: {{phase: Bound}}"),
        )
        .replace("namespace: shop", ""),
        object(
            "v1",
            "PersistentVolumeClaim",
            "old-it",
            &format!("spec: {{{spec}, volumeName: disk}}"),
        ),
    ];
    let volumes = format!(
        "volumes: [{{name: it, ephemeral: {{volumeClaimTemplate: {{spec: {{{spec}}}}}}}}}]"
    );
    let web = |requests, own| controller("Deployment", "web", requests, [own, &volumes]);
    let before = disks.concat()
        + &rolled_out(&web("cpu: 1", ""))
            .concat()
            .replace("nodeName", &format!("{volumes}, nodeName"));
    assert!(all_fit(
        Cluster::with(&["a"], 1),
        &[&before, &web("cpu: 2", "")]
    ));
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&before, &web("cpu: 2", "replicas: 2")]
    ));
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&before.replace("Delete", "Retain"), &web("cpu: 2", "")]
    ));
}

#[test]
fn a_statefulset_that_shrinks_waits_for_a_surplus_pod_on_a_silent_node_only_if_it_goes_in_order() {
    let fits = |policy: &str| {
        let mut cluster = Cluster::with(&["a"], 2);
        cluster.items[1]["status"]["conditions"] = json!([{"type": "Ready", "status": "Unknown"}]);
        let set = |requests, pods: u32| {
            controller(
                "StatefulSet",
                "db",
                requests,
                [
                    &format!("replicas: {pods}, podManagementPolicy: {policy}"),
                    "",
                ],
            )
        };
        let pods = [("db-0", "a-0"), ("db-1", "a-1")]
            .map(|(name, node)| pod(name, ("StatefulSet", "db"), (1, node), RUNS));
        all_fit(
            cluster,
            &[&saved(&set("cpu: 1", 2)), &pods.concat(), &set("cpu: 3", 1)],
        )
    };
    assert!(fits("Parallel") && !fits("OrderedReady"));
}

/// A saved controller with the `spec` of the manifest that `kubectl apply` has applied last.
fn applied(saved: &str, spec: Value) -> String {
    let last = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "it"}, "spec": spec});
    let last = json!(last.to_string());
    let annotation =
        format!("annotations: {{kubectl.kubernetes.io/last-applied-configuration: {last}}}");
    saved.replacen("metadata: {", &format!("metadata: {{{annotation}, "), 1)
}

#[test]
fn what_a_manifest_leaves_out_is_removed_only_if_the_previous_one_had_it() {
    let fits = |objects: &[&str]| all_fit(Cluster::with(&["a"], 1), objects);
    let plain = controller("Job", "it", "cpu: 5", ["", ""]);
    for (field, value) in [("suspend", json!(true)), ("parallelism", json!(0))] {
        let stopped = saved(&controller(
            "Job",
            "it",
            "cpu: 5",
            [&format!("{field}: {value}"), ""],
        ));
        assert!(fits(&[&applied(&stopped, json!({})), &plain]), "{field}");
        assert!(
            !fits(&[&applied(&stopped, json!({field: value})), &plain]),
            "{field}"
        );
    }

    let [one, four] =
        ["", "replicas: 4"].map(|own| controller("Deployment", "web", "cpu: 1", [own, ""]));
    let [saved, old] = rolled_out(&one).map(|object| beside(&object, "proxy", 1));
    let with = |containers| {
        applied(
            &saved,
            json!({"template": {"spec": {"containers": containers}}}),
        )
    };
    assert!(
        !fits(&[&with(json!([{"name": "c"}])), &old, &four]),
        "the proxy was added with `kubectl patch`"
    );
    assert!(fits(&[
        &with(json!([{"name": "c"}, {"name": "proxy"}])),
        &old,
        &four
    ]));
    let is_guessed = |saved: &str| {
        ask_about(
            Cluster::with(&["a"], 1),
            &[saved, &old, &four].concat(),
            "pending",
        )
        .0
        .contains("leaves out")
    };
    assert!(is_guessed(&saved) && !is_guessed(&with(json!([{"name": "proxy"}]))));
}

#[test]
fn a_partition_that_was_patched_in_goes_with_the_strategy_that_a_manifest_drops() {
    let set = |requests, own| controller("StatefulSet", "db", requests, [own, ""]);
    let partitioned = saved(&set(
        "cpu: 1",
        "updateStrategy: {rollingUpdate: {partition: 1}}",
    ));
    let old = pod("db-0", ("StatefulSet", "db"), (1, "a-0"), RUNS);
    let fits = |last| {
        all_fit(
            Cluster::with(&["a"], 1),
            &[&applied(&partitioned, last), &old, &set("cpu: 5", "")],
        )
    };
    assert!(fits(json!({})) && !fits(json!({"updateStrategy": {"type": "RollingUpdate"}})));
}

#[test]
fn a_new_init_container_runs_before_the_sidecar_that_comes_after_it() {
    let sidecar = "{name: proxy, restartPolicy: Always, resources: {requests: {cpu: 1}}}";
    let init = |before: &str| format!("initContainers: [{before} {sidecar}]");
    let web = |before| controller("Deployment", "web", "cpu: 1", ["", &init(before)]);
    let [saved, old] = rolled_out(&web(""));
    let old = old.replace("nodeName", &format!("{}, nodeName", init("")));
    let manifest = web("{name: migrate, resources: {requests: {cpu: 4}}},");
    assert!(all_fit(
        Cluster::with(&["a"], 1),
        &[&saved, &old, &manifest]
    ));
}

#[test]
fn a_manifest_whose_rollout_is_held_up_gets_a_warning() {
    let manifest = controller("Deployment", "web", "cpu: 3", ["paused: true", ""]);
    let (text, _) = ask_about(
        Cluster::with(&["a"], 1),
        &(saved_web() + &manifest),
        "pending",
    );
    assert!(text.contains("not as its manifest"), "{text}");
}

#[test]
fn a_container_that_only_outdated_pods_have_gets_a_warning() {
    let web = |own| controller("Deployment", "web", "cpu: 1", [own, ""]);
    let [up_to_date, old] = rolled_out(&web(""));
    let told = |saved: &str| {
        let objects = [
            saved,
            &beside(&old, "proxy", 1),
            &web("replicas: 2, paused: false"),
        ]
        .concat();
        ask_about(Cluster::with(&["a"], 1), &objects, "pending")
            .0
            .contains("a container proxy")
    };
    assert!(told(&saved(&web("paused: true"))) && !told(&up_to_date));
}

#[test]
fn a_manifest_replaces_the_pods_of_a_daemonset() {
    let agent = |requests, of_pods| controller("DaemonSet", "agent", requests, ["", of_pods]);
    let before = saved(&agent("cpu: 2", ""))
        + &pod("agent-1", ("DaemonSet", "agent"), (2, "a-0"), RUNS)
        + &web_on(&["a-0"; 2]);
    let more = controller("Deployment", "more", "cpu: 1", ["", ""]);
    let fits = |objects: &[&str]| all_fit(Cluster::with(&["a"], 1), &[&before, &objects.concat()]);
    assert!(fits(&[&agent("cpu: 2", "")]) && !fits(&[&agent("cpu: 2", ""), &more]));
    assert!(!fits(&[&agent("cpu: 3", "")]));
    assert!(fits(&[&agent("cpu: 1", ""), &more]));
    assert!(fits(&[
        &agent("cpu: 2", "nodeSelector: {gpu: a100}"),
        &more
    ]));
}

#[test]
fn a_controller_that_is_scaled_down_deletes_the_pods_that_wait_and_then_the_crowded_ones() {
    let before = web_on(&["a-1", "a-0", "a-0", "a-0", "''"]);
    let wide = controller("Deployment", "wide", "cpu: 3", ["replicas: 2", ""]);
    let fits = |manifest: &str| all_fit(Cluster::with(&["a"], 2), &[&before, manifest, &wide]);
    let web = |own| controller("Deployment", "web", "cpu: 1", [own, ""]);
    assert!(fits(&web("replicas: 2")) && !fits(&web("replicas: 3")));
    let limit = |most: u32| {
        let spec = format!(
            "spec: {{scaleTargetRef: {{kind: Deployment, name: web}}, maxReplicas: {most}}}"
        );
        object("autoscaling/v2", "HorizontalPodAutoscaler", "web", &spec)
    };
    assert!(fits(&limit(2)) && !fits(&(limit(9) + &web("replicas: 2"))));
}

#[test]
fn a_statefulset_that_is_scaled_down_deletes_the_pods_with_the_highest_numbers() {
    let set = |own| controller("StatefulSet", "db", "cpu: 3", [own, ""]);
    let fits = |nodes: [&str; 2]| {
        let pods = [0, 1].map(|n| {
            pod(
                &format!("db-{n}"),
                ("StatefulSet", "db"),
                (5 - 2 * u32::from(nodes[n] == "a-0"), nodes[n]),
                RUNS,
            )
        });
        all_fit(
            Cluster::with(&["a"], 1),
            &[
                &saved(&set("replicas: 2")),
                &pods.concat(),
                &set("replicas: 1"),
            ],
        )
    };
    assert!(fits(["a-0", "''"]) && !fits(["''", "a-0"]));
}

#[test]
fn a_job_that_is_suspended_gives_up_its_room() {
    let job = |own| controller("Job", "it", "cpu: 3", [own, ""]);
    let before = saved(&job("")) + &pod("it-1", ("Job", "it"), (3, "a-0"), RUNS);
    let web = controller("Deployment", "web", "cpu: 3", ["", ""]);
    let fits = |own| all_fit(Cluster::with(&["a"], 1), &[&before, &job(own), &web]);
    assert!(fits("suspend: true") && !fits(""));
}

#[test]
fn a_manifest_gets_past_what_the_cluster_has_refused_but_not_past_a_quota_with_the_same_pods() {
    let web = |requests| controller("Deployment", "web", requests, ["", ""]);
    let ask = |message: &str, requests| {
        let state = format!(
            "{{type: ReplicaFailure, status: 'True', reason: FailedCreate, message: {message}}}"
        );
        let saved = saved(&web("cpu: 2")).replacen(
            "spec:",
            &format!("status: {{conditions: [{state}]}}, spec:"),
            1,
        );
        let (text, code) = ask_about(
            Cluster::with(&["a"], 1),
            &(saved + &web(requests)),
            "pending",
        );
        (code, text.contains("has refused"))
    };
    for (message, requests) in [
        ("exceeded quota", "cpu: 2"),
        ("exceeded quota", "cpu: 3"),
        ("failed quota", "cpu: 2"),
    ] {
        assert_eq!(
            ask(message, requests),
            (Some(1), false),
            "{message}, {requests}"
        );
    }
    assert_eq!(ask("failed quota", "cpu: 2, memory: 1Mi"), (Some(0), true));
    assert_eq!(
        [
            ask("exceeded quota", "cpu: 1"),
            ask("violates PodSecurity", "cpu: 2")
        ],
        [(Some(0), true); 2]
    );
}

#[test]
fn the_extra_pod_of_a_rollout_and_the_pods_behind_a_sick_one_survive_a_scale_down() {
    let more = |cores: &str| controller("Deployment", "more", cores, ["", ""]);
    let surged = web_on(&["a-0"; 4]).replace("replicas: 4", "replicas: 3");
    let web = controller("Deployment", "web", "cpu: 1", ["replicas: 1", ""]);
    let fits = |objects: &[&str]| all_fit(Cluster::with(&["a"], 1), objects);
    assert!(fits(&[&surged, &web, &more("cpu: 2")]) && !fits(&[&surged, &web, &more("cpu: 3")]));
    assert!(fits(&[
        &surged,
        &web.replace("replicas: 1", "replicas: 0"),
        &more("cpu: 4")
    ]));

    let set = |own| controller("StatefulSet", "db", "cpu: 1", [own, ""]);
    let shrinks = |sick: &[u32]| {
        let phase = |n| {
            if sick.contains(&n) {
                "Running, conditions: [{type: Ready, status: 'False'}]"
            } else {
                "Running"
            }
        };
        let pods = [0, 1, 2].map(|n| {
            pod(
                &format!("db-{n}"),
                ("StatefulSet", "db"),
                (1, "a-0"),
                ["", phase(n)],
            )
        });
        fits(&[
            &saved(&set("replicas: 3")),
            &pods.concat(),
            &set("replicas: 1"),
            &more("cpu: 3"),
        ])
    };
    assert!(shrinks(&[]) && shrinks(&[1]) && !shrinks(&[0]) && !shrinks(&[1, 2]));
}

#[test]
fn the_manifest_of_a_limit_range_counts_before_the_dump_too() {
    let range = |cores: u32| {
        object(
            "v1",
            "LimitRange",
            "all",
            &format!("spec: {{limits: [{{type: Container, defaultRequest: {{cpu: {cores}}}}}]}}"),
        )
    };
    let web = controller("Deployment", "web", "", ["", ""]);
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&range(5), &saved(&range(1)), &web]
    ));
}

#[test]
fn a_budget_without_a_namespace_gets_a_warning_if_default_has_no_pods() {
    let budget = object(
        "policy/v1",
        "PodDisruptionBudget",
        "web",
        "spec: {minAvailable: 1}",
    );
    let says = |budget: &str| {
        ask_about(
            Cluster::with(&["a"], 1),
            &(web_on(&["a-0"]) + budget),
            "pending",
        )
        .0
        .contains("has no `metadata.namespace`")
    };
    assert!(says(&budget.replace("namespace: shop", "")) && !says(&budget));
}

#[test]
fn a_saved_controller_that_was_edited_is_a_manifest_whichever_file_comes_first() {
    let web = |requests| controller("Deployment", "web", requests, ["", ""]);
    let place = Cluster::with(&["a"], 1).place();
    std::fs::write(place.path("dump.yaml"), rolled_out(&web("cpu: 1")).concat()).unwrap();
    for (requests, is_changed) in [("cpu: 1", false), ("cpu: 5", true)] {
        std::fs::write(place.path("web.yaml"), &rolled_out(&web(requests))[0]).unwrap();
        for files in ["-f dump.yaml -f web.yaml", "-f web.yaml -f dump.yaml"] {
            let ended = place.run(&format!("ask pending -f cluster.json {files}"));
            assert_eq!(ended.code, Some(is_changed.into()), "{ended:?}");
            assert_eq!(
                ended.output.contains("changes the pods"),
                is_changed,
                "{ended:?}"
            );
        }
    }
}

#[test]
fn a_manifest_replaces_the_pods_if_it_changes_the_template_but_not_if_it_only_lacks_defaults() {
    let web = |[metadata, spec, image]: [&str; 3]| {
        controller("Deployment", "web", "cpu: 1", ["", spec])
            .replace("metadata: {labels: {", &format!("metadata: {{{metadata}"))
            .replace("name: c,", &format!("name: c, image: {image},"))
    };
    let scratch = |class: &str, more: &str| {
        format!(
            "volumes: [{{name: v, ephemeral: {{volumeClaimTemplate: {{spec: {{storageClassName: \
             {class}, {more}}}}}}}}}],"
        )
    };
    let defaults = scratch("fast", "volumeMode: Filesystem") + "schedulerName: default-scheduler";
    let said = |saved: &str, parts: [&str; 3], cordoned: bool| {
        let before = rolled_out(&web([
            "annotations: {restartedAt: noon}, labels: {patched: in, ",
            saved,
            "old",
        ]))
        .concat();
        let mut cluster = Cluster::with(&["a"], 1);
        cluster.items[0]["spec"] = json!({"unschedulable": cordoned});
        let (text, code) = ask_about(cluster, &(before + &web(parts)), "pending");
        (text.contains("changes the pods"), code == Some(1))
    };
    let labels = "labels: {";
    let fast = &*scratch("fast", "");
    assert_eq!(said(&defaults, [labels, fast, "old"], true), (false, false));
    // Such pods can take the place of the old ones, unless their node is closed.
    let releases = [
        [labels, "", "new"],
        ["labels: {version: two, ", "", "old"],
        ["annotations: {checksum: abc}, labels: {", "", "old"],
    ];
    for parts in releases {
        assert_eq!(
            [said("", parts, false), said("", parts, true)],
            [(false, false), (false, true)],
            "{parts:?}"
        );
        // New pods need new ephemeral volumes.
        let answers =
            [false, true].map(|cordoned| said(&defaults, [parts[0], fast, parts[2]], cordoned));
        assert_eq!(answers, [(true, false), (true, true)], "{parts:?}");
    }
    assert!(said(&defaults, [labels, &scratch("slow", ""), "old"], false).0);
    assert!(
        said(
            &defaults,
            [labels, &format!("{fast} schedulerName: volcano"), "old"],
            false
        )
        .0
    );
}

#[test]
fn a_new_label_replaces_the_pods_if_a_rule_looks_at_it() {
    let web = controller("Deployment", "web", "cpu: 1", ["", ""]);
    let apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                 [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {tier: \
                 front}}}]}}";
    let before = rolled_out(&web).concat() + &controller("Deployment", "db", "cpu: 1", ["", apart]);
    let front = web.replace("{labels: {", "{labels: {tier: front, ");
    let fits = |manifest| all_fit(Cluster::with(&["a"], 1), &[&before, manifest]);
    assert!(fits(&web) && !fits(&front));
}

/// A pod whose request is the default of a LimitRange.
fn with_default_cpu(pod: &str) -> String {
    let told = "kubernetes.io/limit-ranger: 'LimitRanger plugin set: cpu request for container c'";
    pod.replace(
        "namespace: shop,",
        &format!("namespace: shop, annotations: {{{told}}},"),
    )
}

fn limit_range(limits: &str) -> String {
    object(
        "v1",
        "LimitRange",
        "usual",
        &format!("spec: {{limits: [{{type: Container, {limits}}}]}}"),
    )
}

fn with_new_image(manifest: &str) -> String {
    manifest.replace("name: c,", "name: c, image: new,")
}

#[test]
fn a_default_for_one_resource_does_not_hide_what_a_webhook_does_to_another() {
    let [web, old] = rolled_out(&controller(
        "Deployment",
        "web",
        "cpu: 100m",
        ["replicas: 5", ""],
    ));
    let old = with_default_cpu(&old).replace("set: cpu", "set: memory");
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&web, &old, &limit_range("defaultRequest: {memory: 1Mi}")]
    ));
}

#[test]
fn pods_that_a_webhook_has_made_smaller_stay_after_a_new_image() {
    let web = controller("Deployment", "web", "cpu: 5", ["", ""]);
    let [saved, old] = rolled_out(&web);
    let fits = |old: &str| {
        all_fit(
            Cluster::with(&["a"], 1),
            &[&saved, old, &with_new_image(&web)],
        )
    };
    let resized = old.replace("namespace: shop,", "namespace: shop, generation: 2,");
    assert!(fits(&old) && !fits(&resized));
}

#[test]
fn a_new_container_gets_the_defaults_of_its_namespace() {
    let web = controller("Deployment", "web", "cpu: 1", ["", ""]);
    let before = rolled_out(&web).concat();
    let after = web.replace("containers: [", "containers: [{name: new}, ");
    let fits = |cpu| {
        let limits = limit_range(&format!("defaultRequest: {{cpu: {cpu}}}"));
        all_fit(Cluster::with(&["a"], 1), &[&before, &limits, &after])
    };
    assert!(fits(3) && !fits(4));
}

#[test]
fn what_others_have_added_to_a_template_is_no_change_of_its_manifest() {
    for (kind, field, added) in [
        ("Deployment", "resources: {", "limits: {cpu: 2}, "),
        ("Job", "containers: [", ""),
    ] {
        let web = controller(kind, "web", "cpu: 1", ["", ""]);
        let selector = if added.is_empty() {
            "nodeSelector: {kubernetes.io/hostname: a-0}, "
        } else {
            ""
        };
        let before = rolled_out(&web.replace(field, &format!("{selector}{field}{added}"))).concat();
        let mut cluster = Cluster::with(&["a"], 1);
        cluster.items[0]["spec"] = json!({"unschedulable": true});
        let (text, code) = ask_about(
            cluster,
            &(before.replace("Deployment", kind) + &web),
            "pending",
        );
        assert!(code == Some(0) && !text.contains("refuses"), "{text}");
    }
}

#[test]
fn after_a_new_image_pods_have_the_present_defaults() {
    for kind in ["Deployment", "DaemonSet"] {
        let web = controller(kind, "web", "", ["", ""]);
        let [saved, old] = rolled_out(&web);
        // With two ranges, the annotation names the defaults of only one.
        let old = with_default_cpu(&old)
            .replace("set: cpu", "set: memory")
            .replace("Deployment", kind);
        let fits = |default: &str, other: &str| {
            let limits = limit_range(&format!("defaultRequest: {{cpu: {default}}}"));
            let other = controller("Deployment", "other", &format!("cpu: {other}"), ["", ""]);
            all_fit(
                Cluster::with(&["a"], 1),
                &[&saved, &old, &limits, &other, &with_new_image(&web)],
            )
        };
        assert!(
            fits("500m", "3500m") && fits("2", "2") && !fits("2", "3"),
            "{kind}"
        );
    }
}

/// Whether all pods fit on two nodes before and after a new image for `web`, whose pod runs on
/// `a-0`, and whether that pod must move.
fn after_a_new_image(of_pods: &str, others: &str) -> [bool; 3] {
    let web = controller("Deployment", "web", "cpu: 1", ["", of_pods]);
    let [saved, old] = rolled_out(&web);
    let old = if of_pods.is_empty() {
        old
    } else {
        old.replace("nodeName:", &format!("{of_pods}, nodeName:"))
    };
    let old = old.replace("namespace: shop,", "namespace: shop, labels: {app: web},");
    let [before, after] = [&web, &with_new_image(&web)].map(|manifest| {
        ask_about(
            Cluster::with(&["a"], 2),
            &[&saved, &old, others, manifest].concat(),
            "pending",
        )
    });
    [
        before.1 == Some(0),
        after.1 == Some(0),
        after.0.contains("cannot return"),
    ]
}

#[test]
fn after_a_new_image_a_pod_keeps_its_node_only_if_affinities_still_allow_it() {
    let rule = |sort, app| {
        let term = format!(
            "{{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: \
             {app}}}}}}}"
        );
        format!(
            "affinity: {{{sort}: {{requiredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"
        )
    };
    let cache = |cores, node| {
        let cache = pod("cache", ("Deployment", "cache"), (cores, node), RUNS);
        cache.replace("namespace: shop,", "namespace: shop, labels: {app: cache},")
    };
    let stays = [true, true, false];
    let moves = [true; 3];
    let waits = [true, false, true];
    let near = rule("podAffinity", "cache");
    assert_eq!(after_a_new_image(&near, &cache(1, "a-0")), stays);
    assert_eq!(after_a_new_image(&near, &cache(1, "a-1")), moves);
    assert_eq!(after_a_new_image(&near, &cache(4, "a-1")), waits);
    assert_eq!(after_a_new_image(&near, ""), waits);
    assert_eq!(after_a_new_image(&rule("podAffinity", "web"), ""), stays);
    assert_eq!(
        after_a_new_image(&rule("podAntiAffinity", "web"), ""),
        stays
    );
    assert_eq!(
        after_a_new_image(&rule("podAntiAffinity", "cache"), &cache(1, "a-0")),
        moves
    );
    let hostile = |node| {
        cache(1, node).replace(
            "nodeName:",
            &format!("{}, nodeName:", rule("podAntiAffinity", "web")),
        )
    };
    assert_eq!(after_a_new_image("", &hostile("a-0")), moves);
    assert_eq!(after_a_new_image("", &hostile("a-1")), stays);
}

#[test]
fn after_a_new_image_a_pod_may_need_one_that_is_replaced_and_keeps_its_sidecar_if_it_moves() {
    let near = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: \
                cache}}}]}}";
    let cache = |cores| controller("Deployment", "cache", &format!("cpu: {cores}"), ["", ""]);
    let cache_on = |node| {
        let pod = pod(
            "cache",
            ("Deployment", "cache"),
            (2, node),
            ["labels: {app: cache},", "Running"],
        );
        saved(&cache(2)) + &pod
    };
    assert_eq!(
        after_a_new_image(near, &(cache_on("a-0") + &cache(1))),
        [true, true, false]
    );
    let web = controller("Deployment", "web", "cpu: 1", ["", near]);
    let [saved, old] = rolled_out(&web);
    let fits = |old: &str| {
        all_fit(
            Cluster::with(&["a"], 2),
            &[&saved, old, &cache_on("a-1"), &with_new_image(&web)],
        )
    };
    assert!(fits(&old) && !fits(&beside(&old, "proxy", 2)));
}

#[test]
fn after_a_new_image_a_pod_waits_if_its_claim_is_being_deleted() {
    let volumes = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]";
    let claim = object(
        "v1",
        "PersistentVolumeClaim",
        "data",
        "spec: {volumeName: disk}",
    );
    let deleted = claim.replace(
        "name: data,",
        "name: data, deletionTimestamp: '2026-01-01T00:00:00Z',",
    );
    assert_eq!(after_a_new_image(volumes, ""), [true, true, false]);
    assert_eq!(after_a_new_image(volumes, &claim), [true, true, false]);
    assert_eq!(after_a_new_image(volumes, &deleted), [true, false, true]);
}

#[test]
fn after_a_new_image_a_pod_waits_if_it_gets_no_new_ephemeral_volume() {
    let volumes = "volumes: [{name: data, ephemeral: {volumeClaimTemplate: {spec: \
                   {storageClassName: fast}}}}]";
    let fits = |provisioner| {
        let class = format!("provisioner: {provisioner}");
        let [before, after, _] = after_a_new_image(
            volumes,
            &object("storage.k8s.io/v1", "StorageClass", "fast", &class),
        );
        [before, after]
    };
    assert_eq!(
        [fits("disks.example"), fits("kubernetes.io/no-provisioner")],
        [[true, true], [true, false]]
    );
}

#[test]
fn a_new_limit_can_break_the_maximum_of_a_namespace() {
    let web = |cpu| {
        controller("Deployment", "web", "cpu: 1", ["", ""]).replace(
            "resources: {",
            &format!("resources: {{limits: {{cpu: {cpu}}}, "),
        )
    };
    let fits = |cpu| {
        all_fit(
            Cluster::with(&["a"], 1),
            &[
                &rolled_out(&web(1)).concat(),
                &limit_range("max: {cpu: 2}"),
                &web(cpu),
            ],
        )
    };
    assert!(fits(2) && !fits(3));
}

#[test]
fn a_new_release_removes_the_extra_pod_of_a_stuck_rollout() {
    let web = controller("Deployment", "web", "cpu: 1", ["", ""]);
    let stuck = rolled_out(&web).concat() + &pod("extra", ("Deployment", "web"), (1, "a-0"), RUNS);
    let other = controller("Deployment", "other", "cpu: 3", ["", ""]);
    let fits = |manifest: &str| all_fit(Cluster::with(&["a"], 1), &[&stuck, &other, manifest]);
    assert!(fits(&with_new_image(&web)) && !fits(&web));
    let without_room =
        rolled_out(&web).concat() + &pod("extra", ("Deployment", "web"), (4, "''"), RUNS);
    assert!(!all_fit(
        Cluster::with(&["a"], 1),
        &[&without_room, &with_new_image(&web)]
    ));
}

#[test]
fn the_template_of_a_job_cannot_be_changed() {
    let once = |requests| controller("Job", "once", requests, ["", ""]);
    let (text, code) = ask_about(
        Cluster::with(&["a"], 1),
        &(saved(&once("cpu: 5")) + &once("cpu: 1")),
        "pending",
    );
    assert!(
        code == Some(1) && text.contains("the cluster refuses the manifest of once"),
        "{text}"
    );
}

#[test]
fn a_class_is_missing_also_if_a_manifest_replaces_the_only_saved_one() {
    let class = object("node.k8s.io/v1", "RuntimeClass", "gvisor", "handler: it");
    let fits = |name: &str| {
        let web = controller(
            "Deployment",
            "web",
            "cpu: 1",
            ["", &format!("runtimeClassName: {name}")],
        );
        all_fit(Cluster::with(&["a"], 1), &[&saved(&class), &class, &web])
    };
    assert!(fits("gvisor") && !fits("gvsior"));
}

#[test]
fn a_budget_that_cannot_count_its_pods_needs_a_manifest_with_a_minimum() {
    let budget = |spec: &str, more: &str| {
        let fields = format!("spec: {{selector: {{matchLabels: {{app: web}}}}, {spec}}}, {more}");
        object("policy/v1", "PodDisruptionBudget", "web", &fields)
    };
    let before = controller("Deployment", "web", "cpu: 3", ["replicas: 2", ""])
        + &saved(&budget(
            "maxUnavailable: 1",
            "status: {conditions: [{reason: SyncFailed}]}",
        ));
    let code = |spec| {
        drain(
            Cluster::with(&["a"], 3),
            &(before.clone() + &budget(spec, "")),
        )
    };
    assert_eq!(
        [code("maxUnavailable: 2"), code("minAvailable: 1")],
        [Drain::Blocked, Drain::Allowed]
    );
}

#[test]
fn new_pods_get_the_present_defaults_of_their_namespace() {
    let [web, old] = rolled_out(&controller("Deployment", "web", "", ["replicas: 7", ""]));
    let old = with_default_cpu(&old);
    let fits = |cpu| {
        let limits =
            format!("spec: {{limits: [{{type: Container, defaultRequest: {{cpu: {cpu}}}}}]}}");
        all_fit(
            Cluster::with(&["a"], 1),
            &[&web, &old, &object("v1", "LimitRange", "usual", &limits)],
        )
    };
    assert!(fits("500m") && !fits("1"));
}

#[test]
fn the_manifest_of_a_namespace_leaves_it_the_saved_labels() {
    let namespace = |more| {
        format!("---\n{{apiVersion: v1, kind: Namespace, metadata: {{name: shop, {more}}}}}\n")
    };
    let before = saved(&namespace("labels: {team: red}"));
    let manifest = namespace("");
    let apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                 [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}, \
                 namespaceSelector: {matchLabels: {team: red}}}]}}";
    let web = controller("Deployment", "web", "cpu: 1", ["replicas: 2", apart]);
    let fits = |objects: &[&str]| all_fit(Cluster::with(&["a"], 1), objects);
    assert!(
        fits(&[&manifest, &web])
            && !fits(&[&before, &manifest, &web])
            && !fits(&[&manifest, &before, &web])
    );
}
