//! Volumes and classes that keep pods waiting.

use super::Cluster;
use super::controllers::{all_fit, controller, saved, web_on};
use super::objects::{USES_DATA, ask_about, object};

/// An object without a namespace.
fn global(version: &str, kind: &str, name: &str, fields: &str) -> String {
    object(version, kind, name, fields).replacen(", namespace: shop", "", 1)
}

/// A class that makes volumes when their pods start.
fn class(name: &str, more: &str) -> String {
    let fields =
        format!("provisioner: example.com, volumeBindingMode: WaitForFirstConsumer, {more}");
    global("storage.k8s.io/v1", "StorageClass", name, &fields)
}

/// The volume `disk` in the zone b.
fn disk(spec: &str, phase: &str) -> String {
    let zone =
        "{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [b]}]}";
    let spec = format!("{{nodeAffinity: {{required: {{nodeSelectorTerms: [{zone}]}}}}, {spec}}}");
    global(
        "v1",
        "PersistentVolume",
        "disk",
        &format!("spec: {spec}, status: {{phase: {phase}}}"),
    )
}

/// The claim `data`.
fn claim(annotations: &str, spec: &str) -> String {
    object(
        "v1",
        "PersistentVolumeClaim",
        "data",
        &format!("spec: {{{spec}}}"),
    )
    .replace(
        "metadata: {",
        &format!("metadata: {{annotations: {{{annotations}}}, "),
    )
}

/// Whether a pod with the claim `data` can run in the zone a, and in the zone b.
fn zones(objects: &[&str]) -> [bool; 2] {
    ["a", "b"].map(|zone| {
        let spec = format!("{USES_DATA}, nodeSelector: {{topology.kubernetes.io/zone: {zone}}}");
        all_fit(
            Cluster::with(&["a", "b"], 1),
            &[
                &objects.concat(),
                &controller("Deployment", "db", "cpu: 1", ["", &spec]),
            ],
        )
    })
}

const FOR_DATA: &str = "claimRef: {namespace: shop, name: data}";

#[test]
fn a_claim_cannot_have_a_volume_that_another_claim_has_or_had() {
    let with = |spec, phase| zones(&[&claim("", "volumeName: disk"), &disk(spec, phase)]);
    assert_eq!(
        [with("", "Available"), with(FOR_DATA, "Bound")],
        [[false, true]; 2]
    );
    assert_eq!(
        [
            with(FOR_DATA, "Released"),
            with("claimRef: {name: other}", "Bound")
        ],
        [[false; 2]; 2]
    );
}

#[test]
fn a_class_that_makes_volumes_also_uses_those_that_are_reserved_or_free() {
    let in_a = class(
        "fast",
        "allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: \
         [a]}]}]",
    );
    let with = |disk: &str| zones(&[&in_a, &claim("", "storageClassName: fast"), disk]);
    assert_eq!(with(""), [true, false]);
    assert_eq!(
        with(&disk("storageClassName: fast", "Available")),
        [true, true]
    );
    assert_eq!(
        with(&disk(
            &format!("storageClassName: fast, {FOR_DATA}"),
            "Available"
        )),
        [false, true]
    );
}

#[test]
fn annotations_of_a_claim_can_name_its_class_and_its_node() {
    let with = |annotations| zones(&[&saved(&class("fast", "")), &claim(annotations, "")]);
    let fast = "volume.beta.kubernetes.io/storage-class: fast";
    assert_eq!(with(fast), [true, true]);
    assert_eq!(
        with(&format!("{fast}, volume.kubernetes.io/selected-node: b-0")),
        [false, true]
    );
}

#[test]
fn a_class_is_missing_only_if_a_dump_has_others_of_its_kind() {
    let other = class("other", "");
    for spec in ["storageClassName: fast", ""] {
        let with = |class: &str| zones(&[class, &claim("", spec)]);
        assert_eq!(
            [with(""), with(&other), with(&saved(&other))],
            [[true; 2], [true; 2], [false; 2]]
        );
    }
    for (version, kind, field) in [
        ("scheduling.k8s.io/v1", "PriorityClass", "priorityClassName"),
        ("node.k8s.io/v1", "RuntimeClass", "runtimeClassName"),
    ] {
        let web = web_on(&["a-0"]).replace("containers:", &format!("{field}: gold, containers:"));
        let code =
            |class: &str| ask_about(Cluster::with(&["a"], 2), &(web.clone() + class), "lose a-0").1;
        let [gold, other] = ["gold", "other"].map(|name| saved(&global(version, kind, name, "")));
        assert_eq!(
            [code(""), code(&gold), code(&other)],
            [Some(0), Some(0), Some(1)],
            "{kind}"
        );
    }
}

#[test]
fn new_pods_of_a_daemonset_need_their_volumes() {
    let logs = controller("DaemonSet", "logs", "cpu: 1", ["", USES_DATA]);
    let all = [
        &*logs,
        &claim("", "volumeName: disk"),
        &disk(FOR_DATA, "Bound"),
    ];
    assert!(all_fit(Cluster::with(&["b"], 2), &all));
    assert!(
        !all_fit(Cluster::with(&["a", "b"], 1), &all)
            && !all_fit(Cluster::with(&["b"], 2), &[&logs])
    );
}
