//! `huddle import` of Kubernetes objects. Small clusters are compared with what the scheduler of
//! Kubernetes made of them; `tests/kubernetes` has their manifests, its answers, and how they were
//! asked for.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use huddle_samples::effort::quick_or_thorough;
use serde_json::Value;

use crate::place::{Ended, Place};

fn tests() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/kubernetes")
}

/// Imports files as `made.yaml`.
fn import(place: &Place, files: &[&Path]) -> Ended {
    let mut command = place.huddle("import -o made.yaml --force");
    Ended::from(command.args(files).output().expect("huddle starts"))
}

/// Runs `made.yaml`, and returns the folder of the run.
fn run(place: &Place, strategy: &str) -> PathBuf {
    let ended = place.run(&format!(
        "run made.yaml --no-charts --format json --strategy {strategy}"
    ));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    place.path(ended.json_lines()[0]["output"].as_str().expect("a folder"))
}

/// The nodes of the copies of each kind in order, `-` for those that did not run.
fn outcome(folder: &Path) -> BTreeMap<String, String> {
    let table = fs::read_to_string(folder.join("jobs.csv")).expect("a table of jobs");
    let mut nodes: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for row in table.lines().skip(1) {
        let row: Vec<&str> = row.split(',').collect();
        let node = if row[6] == "running" { row[7] } else { "-" };
        nodes.entry(row[1].to_owned()).or_default().push(node);
    }
    let sorted = |(kind, mut nodes): (String, Vec<&str>)| {
        nodes.sort_unstable();
        (kind, nodes.join(" "))
    };
    nodes.into_iter().map(sorted).collect()
}

/// A Python that can read manifests. `python3` is often a script that looks for it, which takes
/// longer than a check.
static PYTHON: LazyLock<String> = LazyLock::new(|| {
    let ended = Command::new("python3")
        .args(["-c", "import sys, yaml; print(sys.executable, end='')"])
        .output()
        .expect("python3 starts");
    assert!(ended.status.success(), "python3 lacks PyYAML: {ended:?}");
    String::from_utf8(ended.stdout).expect("its path is UTF-8")
});

/// What a program of `tests/kubernetes` prints if it finds something wrong.
pub fn judged(program: &str, arguments: &[&Path]) -> Option<String> {
    let script = tests().join(program);
    let checked = Command::new(&*PYTHON)
        .arg(script)
        .args(arguments)
        .output()
        .expect("Python starts");
    let told = String::from_utf8_lossy(&checked.stdout) + String::from_utf8_lossy(&checked.stderr);
    (!checked.status.success()).then(|| told.into_owned())
}

#[test]
#[ignore = "needs python3 with PyYAML"]
fn the_independent_checker_allows_what_the_scheduler_of_kubernetes_does_and_nothing_else() {
    assert_eq!(
        judged(
            "check_placements.py",
            &[Path::new("--compare-with-scheduler")]
        ),
        None
    );
}

#[test]
#[ignore = "needs python3 with PyYAML"]
fn pods_run_where_the_scheduler_of_kubernetes_puts_them() {
    let answers = fs::read_to_string(tests().join("answers.json")).expect("its answers");
    let answers: BTreeMap<String, Vec<BTreeMap<String, String>>> =
        serde_json::from_str(&answers).expect("they are JSON");
    let mut different = Vec::new();
    for (name, possible) in answers {
        let case = tests().join("cases").join(format!("{name}.yaml"));
        let place = Place::with(&[]);
        let imported = import(&place, &[&case]);
        assert_eq!(imported.code, Some(0), "{name}: {imported:?}");
        for strategy in ["contract_net", "central"] {
            let folder = run(&place, strategy);
            let found = outcome(&folder);
            if !possible.contains(&found) {
                different.push(format!(
                    "{name}, {strategy}: {found:?} is none of {possible:?}"
                ));
            }
            // One is enough to see whether it agrees with the answers.
            let wrong = if strategy == "central" {
                None
            } else {
                judged("check_placements.py", &[&folder, &case])
            };
            different.extend(wrong.map(|wrong| format!("{name}, {strategy}: {wrong}")));
        }
    }
    assert!(different.is_empty(), "{}", different.join("\n"));
}

/// Each line of `random_clusters.jsonl` is a cluster with the pods that always wait there, see
/// `random_clusters.py`.
#[test]
fn the_same_pods_wait_in_random_clusters_as_under_the_scheduler_of_kubernetes() {
    let stored = fs::read_to_string(tests().join("random_clusters.jsonl")).expect("its answers");
    let mut different = Vec::new();
    for line in stored.lines().step_by(quick_or_thorough(4, 1)) {
        let case: Value = serde_json::from_str(line).expect("it is JSON");
        let objects =
            serde_json::json!({"apiVersion": "v1", "kind": "List", "items": case["objects"]});
        let place = Place::with(&[("objects.json", &objects.to_string())]);
        let imported = import(&place, &[&place.path("objects.json")]);
        assert_eq!(imported.code, Some(0), "{imported:?}");
        // Where nodes bid, others may wait, but no rule is broken.
        run(&place, "contract_net");
        let mut waiting: BTreeMap<String, usize> = BTreeMap::new();
        for (kind, nodes) in outcome(&run(&place, "central")) {
            let owner = kind.split('.').next().unwrap_or_default().to_owned();
            *waiting.entry(owner).or_default() +=
                nodes.split(' ').filter(|node| *node == "-").count();
        }
        waiting.retain(|_, number| *number > 0);
        if serde_json::json!(waiting) != case["waiting"] {
            different.push(format!(
                "seed {}: {waiting:?} wait, and not {}",
                case["seed"], case["waiting"]
            ));
        }
    }
    assert!(different.is_empty(), "{}", different.join("\n"));
}

#[test]
fn a_running_cluster_becomes_a_scenario_to_read_and_edit() {
    let place = Place::with(&[]);
    fs::copy(tests().join("cluster.yaml"), place.path("cluster.yaml")).expect("it can be copied");
    let printed = place.run("import cluster.yaml");
    assert_eq!(printed.code, Some(0), "{printed:?}");
    insta::assert_snapshot!(printed.output);
    insta::assert_snapshot!(printed.error);
    let text = fs::read_to_string(place.path("cluster.yaml")).expect("it is there");
    let piped = place
        .huddle("import -")
        .write_stdin(text)
        .output()
        .expect("huddle starts");
    let piped = Ended::from(piped)
        .output
        .replace("standard input", "cluster.yaml");
    assert_eq!(piped, printed.output);
}

#[test]
fn mistakes_in_objects_are_located() {
    let place = Place::with(&[(
        "bad.yaml",
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: \
         many\n---\napiVersion: v1\nkind: Pod\nmetadata: {labels: {a: b}}\n---\napiVersion: \
         v1\nkind: Node\nmetadata: {name: n1}\nstatus:\n  allocatable:\n    cpu: 2 cores\n---\n- \
         kind\n",
    )]);
    let ended = place.run("import bad.yaml");
    assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""));
    insta::assert_snapshot!(ended.error);
}

#[test]
fn too_many_pods_are_refused_where_they_are_asked_for() {
    let error = |group: &str, kind: &str, spec: &str| {
        let object = format!(
            "apiVersion: {group}/v1\nkind: {kind}\nmetadata: {{name: many}}\nspec: {{{spec}}}\n"
        );
        let ended =
            Place::with(&[("many.yaml", &(object + &zones()))]).run("ask pending -f many.yaml");
        assert_eq!(ended.code == Some(2), !ended.error.is_empty(), "{ended:?}");
        ended.error
    };
    for (group, kind, field) in [
        ("apps", "Deployment", "replicas"),
        ("autoscaling", "HorizontalPodAutoscaler", "minReplicas"),
    ] {
        let error = error(group, kind, &format!("{field}: 4294967296"));
        assert!(error.contains("many.yaml:4:"), "{error}");
        assert!(
            error.contains(&format!(
                "spec.{field}: expected a whole number from 0 to 65535"
            )),
            "{error}"
        );
    }
    let job = error("batch", "Job", "parallelism: 2147483647");
    assert!(
        job.contains("many.yaml:1:1") && job.contains("2147483647 pods at once"),
        "{job}"
    );
    assert_eq!(
        error("batch", "Job", "parallelism: 2147483647, completions: 3"),
        ""
    );
}

/// 200 nodes in three zones.
fn zones() -> String {
    let node = |number: usize| {
        let zone = ["a", "b", "c"][number % 3];
        format!(
            "---\napiVersion: v1\nkind: Node\nmetadata: {{name: {zone}-{number}, labels: \
             {{topology.kubernetes.io/zone: {zone}}}}}\nstatus: {{allocatable: {{cpu: 4, memory: \
             16Gi, pods: 110}}}}\n"
        )
    };
    (1..=200).map(node).collect()
}

#[test]
#[ignore = "needs HUDDLE_DATA and python3 with PyYAML"]
fn real_clusters_and_a_real_shop_run() {
    let data = huddle_samples::real_data("kubernetes");
    let place = Place::with(&[("zones.yaml", &zones())]);
    let [small, large, shop] = [
        "test-cluster.yaml",
        "openb-nodes.yaml",
        "kubernetes-manifests.yaml",
    ]
    .map(|name| data.join(name));
    for (files, pods) in [
        (vec![small], 3),
        (vec![large], 100),
        (vec![place.path("zones.yaml"), shop], 12),
    ] {
        let files: Vec<&Path> = files.iter().map(PathBuf::as_path).collect();
        let imported = import(&place, &files);
        assert_eq!(imported.code, Some(0), "{imported:?}");
        let folder = run(&place, "contract_net");
        let placed = outcome(&folder).into_values().collect::<Vec<_>>().join(" ");
        assert_eq!(
            placed.split(' ').filter(|node| *node != "-").count(),
            pods,
            "{files:?}: {placed}"
        );
        // The 100 pods of the large cluster are made up.
        if pods < 100 {
            let arguments: Vec<&Path> = [folder.as_path()].into_iter().chain(files).collect();
            assert_eq!(judged("check_placements.py", &arguments), None);
        }
    }
}

#[test]
fn a_large_cluster_is_imported_with_a_scheduler_in_place_of_bidding() {
    let imported = |replicas: usize| {
        let node = |number| {
            format!(
                "{{apiVersion: v1, kind: Node, metadata: {{name: n{number}}},
                  status: {{allocatable: {{cpu: 64, memory: 64Gi, pods: 110}}}}}}\n---\n"
            )
        };
        let nodes: String = (0..60).map(node).collect();
        let objects = format!(
            "{nodes}{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}},
              spec: {{replicas: {replicas}, template: {{spec: {{containers: [{{name: web}}]}}}}}}}}"
        );
        let place = Place::with(&[("cluster.yaml", &objects)]);
        let ended = place.run("import cluster.yaml");
        assert_eq!(ended.code, Some(0), "{ended:?}");
        ended.output
    };
    assert!(imported(100).contains("bidding: {strategy: {contract_net: {reach: all}}}"));
    assert!(imported(3_000).contains("bidding: {strategy: central}"));
}
