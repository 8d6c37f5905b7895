//! Which strategy and solver supports what, found by trying each on a small scenario per feature.
//!
//! The scenarios are such that the highest bids alone would violate their feature. So a contender
//! that accepts a feature but does not enforce it ends with an invalid stitching.

use std::fs;
use std::path::Path;
use std::process::Command;

use huddle_sim::Registry;
use huddle_sim::results::experiment::Contender;
use itertools::Itertools;
use serde_json::Value as Json;

use super::table;
use crate::reader::updated;

/// Without further rules, A takes both request nodes.
const REQUEST: &str = "\
version: 1
name: probe
container:
  nodes:
    A: {type: host, zone: a, cores: 9, cpu: 1, x: 0, y: 0, speed: 1}
    B: {type: host, zone: b, cores: 5, cpu: 1, x: 1, y: 0, speed: 1}
    C: {type: host, zone: b, cores: 4, cpu: 1, x: 2, y: 0, speed: 1}
  edges: [[A, B], [B, C]]
request: {nodes: {p: {type: task}, q: {type: task}}}
mapping: {task: host}
credits: cores
network: {latency: 1ms}
run: {until: {time: 20s}}
";

/// The features of requests, each with the keys that it changes.
const OF_REQUESTS: &[(&str, &str)] = &[
    (
        "attribute conditions",
        "conditions: [lt: {node: p, attribute: cores, value: 6}]",
    ),
    (
        "`same`",
        "conditions: [same: {nodes: [p, q]}]\ncredits: base\nrequest: {nodes: {\
         p: {type: task, scores: {A: 9, B: 1}}, q: {type: task, scores: {A: 1, B: 9}}}}",
    ),
    ("`diff`", "conditions: [diff: {nodes: [p, q]}]"),
    (
        "`share`",
        "conditions: [lt: {node: p, attribute: cores, value: 6}, share: {nodes: [p, q], attribute: zone}]",
    ),
    (
        "`nshare`",
        "conditions: [nshare: {nodes: [p, q], attribute: zone}]",
    ),
    (
        "`spread`",
        "conditions: [spread: {nodes: [p, q], attribute: zone, skew: 1}]",
    ),
    ("`capacity`", "capacity: 1"),
    (
        "`resources`",
        "resources: {cpu: {}}\nrequest: {nodes: {p: {type: task, replicas: 2, demand: {cpu: 1}}}}",
    ),
    (
        "edges with paths",
        "capacity: 1\nlink_cost: 0.5\nrequest: {nodes: {p: {type: task}, q: {type: task}}, edges: [[p, q]]}",
    ),
    (
        "`routes`",
        "routes: {}\nbidding: {strategy: cbba}\nrequest: {nodes: {p: {type: task, x: 0, y: 1}, q: {type: task, x: 2, y: 1}}}\ncredits: base",
    ),
];

/// Two jobs, and capacity for three.
const JOBS: &str = "\
version: 1
name: probe
container: {nodes: {A: {cpu: 1, zone: a}, B: {cpu: 1, zone: b}, C: {cpu: 1, zone: b}}, edges: [[A, B], [B, C]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 2}}
";

const JOB_STRATEGIES: [(&str, &str); 3] = [
    ("`central`", "central"),
    ("`central` with `at`", "{central: {at: A}}"),
    ("`contract_net`", "contract_net"),
];

const OF_JOBS: &[(&str, &str)] = &[
    ("jobs of one task", ""),
    (
        "jobs of several tasks",
        "workload: {jobs: {shop: {request: {nodes: {web: {demand: {cpu: 1}}, db: {demand: {cpu: 1}}}}}}, until: {jobs: 1}}",
    ),
    (
        "edges with paths",
        "link_cost: 1\nworkload: {jobs: {shop: {request: {nodes: {web: {demand: {cpu: 1}}, db: {demand: {cpu: 1}}}, edges: [[web, db]]}}}, until: {jobs: 1}}",
    ),
    (
        "`when_full: wait`",
        "workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 1s}}, until: {jobs: 4}, when_full: wait}",
    ),
    (
        "`when_full: backfill`",
        "workload: {jobs: {web: {demand: {cpu: 1}, lifetime: 1s}}, until: {jobs: 4}, when_full: backfill}",
    ),
];

/// The ways to run a scenario: the keys that each changes, and its command.
const WAYS: &[(&str, &str, &str)] = &[
    ("message loss", "network: {loss: 0.1}", RUN),
    ("crashes", "events: [{at: 1s, crash: C, lasts: 1s}]", RUN),
    (
        "the live runtime",
        "network: {latency: 1ms}\nrun: {runtime: live, until: {time: 200ms}}",
        RUN,
    ),
    ("several processes", "", "run --no-charts --processes 2"),
    (
        "model checking",
        "",
        "check --max-states 20 --random-schedules 1",
    ),
    (
        "model checking with restarts",
        "",
        "check --max-states 20 --random-schedules 1 --crashes 1 --restarts",
    ),
];

const RUN: &str = "run --no-charts";

pub const YES: &str = "yes";
pub const REFUSED: &str = "–";
const VIOLATED: &str = "may violate";

pub fn tables() -> String {
    let registry = Registry::default();
    let mut strategies = Vec::new();
    let mut solvers = Vec::new();
    for (name, _) in Contender::all(&registry) {
        let name = name.to_string();
        if registry.specs().work_of(&name).is_none() {
            solvers.push(name);
        } else if name != "q_routing" && respects(REQUEST, &name) == YES {
            // The others only place jobs, or search for a route instead of a stitching.
            strategies.push(name);
        }
    }
    let mut text = format!(
        "## Strategies for a request\n\nA dash means that the scenario is refused with an error. *{VIOLATED}* means that \
         it runs, but that the rule is not enforced.\n\n"
    );
    let mut rows = of_requests(&strategies);
    rows.extend(ways(REQUEST, &strategies));
    text += &with_head(&as_code(&strategies), &rows);

    text += "## Solvers for a request\n\n";
    text += &of_solvers(&solvers);

    text += "## Strategies for jobs\n\n";
    let strategies = JOB_STRATEGIES.map(|(_, strategy)| strategy.to_owned());
    let mut rows = Vec::new();
    for (feature, keys) in OF_JOBS {
        let scenario = updated(JOBS, keys);
        rows.push(row(feature, &strategies, |it| accepts(&scenario, it, RUN)));
    }
    rows.extend(ways(JOBS, &strategies));
    text + &with_head(&JOB_STRATEGIES.map(|(name, _)| name.to_owned()), &rows)
}

fn as_code(names: &[String]) -> Vec<String> {
    names.iter().map(|name| format!("`{name}`")).collect()
}

/// A list of what all contenders support, and a table of the rest.
fn with_head(contenders: &[String], rows: &[Vec<String>]) -> String {
    let is_common = |row: &Vec<String>| row[1..].iter().all(|cell| cell == YES);
    let (common, others): (Vec<_>, Vec<_>) = rows.iter().cloned().partition(is_common);
    let (last, common) = common.split_last().expect("all support something");
    let common = common.iter().map(|row| &row[0]).join(", ");
    let mut head = vec![""];
    head.extend(contenders.iter().map(String::as_str));
    let others = table(&head, &others);
    format!("All support {common} and {}.\n\n{others}", last[0])
}

fn row(feature: &str, contenders: &[String], cell: impl Fn(&str) -> &'static str) -> Vec<String> {
    let mut row = vec![feature.to_owned()];
    row.extend(contenders.iter().map(|it| cell(it).to_owned()));
    row
}

fn of_requests(contenders: &[String]) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for (feature, keys) in OF_REQUESTS {
        let scenario = updated(REQUEST, keys);
        // Otherwise, a mistake in the scenario would look like a refusal by all.
        assert_eq!(respects(&scenario, "exact"), YES, "{scenario}");
        rows.push(row(feature, contenders, |it| respects(&scenario, it)));
    }
    rows
}

/// Solvers support nearly everything, so their table only has the exceptions.
fn of_solvers(solvers: &[String]) -> String {
    let features = of_requests(solvers);
    let mut rows = Vec::new();
    for (position, solver) in as_code(solvers).into_iter().enumerate() {
        let lacking = features.iter().filter(|row| row[position + 1] != YES);
        let lacking: Vec<&str> = lacking.map(|row| row[0].as_str()).collect();
        let supported = if lacking.is_empty() {
            "all".to_owned()
        } else if lacking.len() + 1 == features.len() && !lacking.contains(&"`routes`") {
            "only `routes`".to_owned()
        } else {
            format!("all but {}", lacking.join(", "))
        };
        rows.push(vec![solver, supported]);
    }
    table(&["Solver", "Supported conditions and rules"], &rows)
}

fn ways(scenario: &str, strategies: &[String]) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for (way, keys, command) in WAYS {
        let scenario = updated(scenario, keys);
        rows.push(row(way, strategies, |it| accepts(&scenario, it, command)));
    }
    rows
}

/// Whether a contender finds a valid stitching.
fn respects(scenario: &str, contender: &str) -> &'static str {
    let command = format!("compare --no-charts --format json --seeds 1 --with {contender}");
    let Some(printed) = output(scenario, &command) else {
        return REFUSED;
    };
    let printed: Json = serde_json::from_str(&printed).expect("it is JSON");
    let valid = &printed["study"]["variants"][0]["metrics"]["valid"]["mean"];
    if valid.as_f64().expect("a stitching is valid or not") == 1.0 {
        YES
    } else {
        VIOLATED
    }
}

fn accepts(scenario: &str, strategy: &str, command: &str) -> &'static str {
    let scenario = updated(scenario, &format!("bidding: {{strategy: {strategy}}}"));
    output(&scenario, command).map_or(REFUSED, |_| YES)
}

/// What a command prints for a scenario; `None` if it refuses the scenario.
fn output(scenario: &str, command: &str) -> Option<String> {
    let folder = tempfile::tempdir().expect("a folder can be made");
    fs::write(folder.path().join("probe.yaml"), scenario).expect("a file can be written");
    huddle(folder.path(), &format!("{command} probe.yaml"))
}

/// The same for a command line in a folder that has `probe.yaml`.
pub fn huddle(folder: &Path, command: &str) -> Option<String> {
    let ended = Command::new(env!("CARGO_BIN_EXE_huddle"))
        .args(command.split(' '))
        .current_dir(folder)
        .output()
        .expect("the program starts");
    let error = String::from_utf8_lossy(&ended.stderr);
    // With `--nocapture`, this shows the reason for each refusal.
    eprint!("{error}");
    match ended.status.code() {
        Some(0 | 1) => Some(String::from_utf8_lossy(&ended.stdout).into_owned()),
        Some(2) if !error.contains("unknown key") && !error.contains("Usage") => None,
        _ => {
            let scenario = fs::read_to_string(folder.join("probe.yaml")).unwrap_or_default();
            panic!("`huddle {command}` fails on\n{scenario}\n{error}")
        }
    }
}
