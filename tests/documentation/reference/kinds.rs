//! Each kind of work with each key of a scenario, and with each command: it takes effect, or is refused
//! with a reason. `tests/command_line/options.rs` does the same for the options of commands.
//!
//! The keys come from the format, so a new one fails here until it has a probe.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::{fs, io};

use huddle_sim::Registry;
use huddle_sim::event::{Event, Observer};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::format::shape::Form;
use huddle_sim::scenario::kinds::SHARED_SECTIONS;
use huddle_sim::scenario::{Overrides, load_text};
use serde_json::json;

use super::support::{REFUSED, YES, huddle};
use super::table;

const CONTAINER: &str = "\
version: 1
name: probe
container:
  nodes:
    A: {type: host, cpu: 2, rank: 9, x: 0, y: 0, speed: 5}
    B: {type: host, cpu: 2, rank: 5, x: 10, y: 0, speed: 5}
    C: {type: host, cpu: 2, rank: 4, x: 20, y: 0, speed: 5}
    D: {type: host, cpu: 2, rank: 3, x: 30, y: 0, speed: 5}
  edges: [[A, B], [B, C], [C, D]]
credits: rank
";

const TASKS: &str = "\
request: {nodes: {p: {type: task, x: 0, y: 10}, q: {type: task, x: 5, y: 10}}}
mapping: {task: host}
";

const JOBS: &str = "\
resources: {cpu: {}}
workload:
  jobs: {web: {demand: {cpu: 1}, lifetime: 3s}}
  arrivals: {rate: 2}
  until: {jobs: 4}
bidding: {strategy: contract_net}
";

/// The columns: a name, and the parts of a scenario.
const KINDS: [(&str, [&str; 2]); 4] = [
    ("request", [TASKS, ""]),
    (
        "… with `routes`",
        [
            TASKS,
            "routes: {discount: 0.9}\nbidding: {strategy: cbba}\n",
        ],
    ),
    ("jobs", [JOBS, ""]),
    ("mission", [TASKS, "routes: {discount: 0.9}\nmission: {}\n"]),
];

/// The keys that name a scenario, make it one of a kind, or only hold other keys.
const NOT_PROBED: [&str; 14] = [
    "version",
    "name",
    "description",
    "request",
    "workload",
    "frameworks",
    "entities",
    "clusters",
    "mission",
    "bidding",
    "network",
    "events",
    "run",
    // `options.rs` tries it as `--seeds`.
    "run.repeat",
];

/// The keys that no single run shows: they say how fast it is, or concern the solvers beside it.
const UNSEEN: [&str; 2] = ["run.threads", "solvers"];

/// A key, and the changes of a scenario as for `--set`, separated by `;`. The last one tries the key,
/// and the others prepare for it. One that begins with the name of a kind is only for that kind.
const PROBES: &[(&str, &str)] = &[
    ("container", "container.edges=[[A, B], [A, C], [A, D]]"),
    ("mapping", "mapping={task: []}"),
    (
        "resources",
        "request: request.nodes.p.cpu=3; routes: request.nodes.p.cpu=3; mission: request.nodes.p.cpu=3; \
         resources={cpu: {}, rank: {}}",
    ),
    (
        "conditions",
        "conditions=[lt: {node: p, attribute: rank, value: 5}]",
    ),
    ("credits", "credits=20 - rank * rank / 5"),
    (
        "link_cost",
        "request: request.edges=[[p, q]]; request: capacity=1; \
         jobs: workload.jobs.web={request: {nodes: {a: {demand: {cpu: 2}}, b: {demand: {cpu: 2}}}, edges: [[a, b]]}}; \
         link_cost=0.5",
    ),
    ("capacity", "mission: container.edges=[[C, D]]; capacity=1"),
    (
        "routes",
        "request: bidding.strategy=cbba; routes={discount: 0.5, max_length: 11}",
    ),
    ("solvers", "solvers={local_search: {}}"),
    ("validate", "validate={max_incoming_edges: {host: 1}}"),
    ("expect", "expect={messages: 0}"),
    ("best_known", "best_known={messages: 10}"),
    (
        "bidding.strategy",
        "request: bidding.strategy=cbba; jobs: bidding.strategy=central; routes: bidding.strategy=ssi; mission: bidding.strategy=nearest",
    ),
    ("bidding.auction", "bidding.auction={dutch: {duration: 1s}}"),
    ("bidding.gossip_interval", "bidding.gossip_interval=9ms"),
    ("bidding.start", "bidding.start=D"),
    ("bidding.bid", "bidding.bid=100 / credits"),
    ("bidding.payment", "bidding.payment=first_price"),
    (
        "bidding.per",
        "jobs: bidding.payment=first_price; bidding.per=second",
    ),
    ("network.latency", "network.latency=7ms"),
    ("network.processing", "network.processing=1ms"),
    ("network.loss", "network.loss=0.5"),
    ("network.burst", "network.burst={enter: 0.5, leave: 0.5}"),
    ("network.fading", "network.fading={range: 11}"),
    ("network.duplication", "network.duplication=0.5"),
    (
        "network.reordering",
        "network.reordering={share: 0.5, delay: 5ms}",
    ),
    ("network.bandwidth", "network.bandwidth=10kB/s"),
    ("network.channel", "network.channel={rate: 10kB/s}"),
    (
        "network.links",
        "network.links=[{from: A, to: B, latency: 7ms}]",
    ),
    (
        "network.overlay",
        "network.overlay={topology: random_regular, degree: 2}",
    ),
    ("network.transport", "network.transport=reliable"),
    (
        "network.retransmit_after",
        "network.loss=0.3; network.retransmit_after=77ms",
    ),
    (
        "network.detector",
        "events=[{at: 1s, crash: A}]; network.detector={lost_after: 3s}",
    ),
    ("events.at", "events=[{at: 1s, crash: A}]; events[0].at=1ms"),
    (
        "events.rate",
        "events=[{rate: 1, until: 2s, crash: [A, B], lasts: 1s}]; events[0].rate=5",
    ),
    (
        "events.from",
        "events=[{rate: 5, until: 2s, crash: [A, B], lasts: 1s}]; events[0].from=1s",
    ),
    (
        "events.until",
        "events=[{rate: 5, until: 2s, crash: [A, B], lasts: 1s}]; events[0].until=1ms",
    ),
    (
        "events.lasts",
        "events=[{at: 1ms, crash: A}]; events[0].lasts=1s",
    ),
    (
        "events.memory",
        "events=[{at: 1s, crash: A, lasts: 100ms}]; events[0].memory=true",
    ),
    (
        "events.crash",
        "network.transport=raw; events=[{at: 1ms, crash: A}]",
    ),
    (
        "events.restart",
        "events=[{at: 1ms, crash: A}]; events=[{at: 1ms, crash: A}, {at: 1s, restart: A}]",
    ),
    (
        "events.leave",
        "network.transport=raw; events=[{at: 1ms, leave: A}]",
    ),
    (
        "events.join",
        "routes: container.nodes.A.earliest=1; network.transport=raw; events=[{at: 1s, join: A}]",
    ),
    (
        "events.drain",
        "network.transport=raw; events=[{at: 1ms, drain: A}]",
    ),
    (
        "events.upgrade",
        "network.transport=raw; events=[{at: 0ms, upgrade: {nodes: [A], notice: 1ms, takes: 1s}}]",
    ),
    (
        "events.link_down",
        "network.transport=raw; events=[{at: 0ms, link_down: [A, B]}]",
    ),
    (
        "events.link_up",
        "events=[{at: 0ms, link_down: [A, B]}]; events=[{at: 0ms, link_down: [A, B]}, {at: 1s, link_up: [A, B]}]",
    ),
    (
        "events.partition",
        "network.transport=raw; events=[{at: 0ms, partition: A}]",
    ),
    (
        "events.heal",
        "events=[{at: 0ms, partition: A}]; events=[{at: 0ms, partition: A}, {at: 1s, heal: true}]",
    ),
    (
        "events.attributes",
        "events=[{at: 1ms, attributes: {node: D, values: {rank: 1}}}]; events[0].attributes.values.rank=99",
    ),
    (
        "events.request",
        "events=[{at: 1s, crash: D}]; events=[{at: 1s, crash: D}, {at: 1s, request: {nodes: {p: {type: task, x: 0, y: 10}}}}]",
    ),
    ("run.runtime", "run.until.time=20ms; run.runtime=live"),
    (
        "run.seed",
        "network.latency={uniform: [1ms, 9ms]}; run.seed=7",
    ),
    ("run.threads", "run.threads=2"),
    ("run.until", "run.until={messages: 1}"),
];

/// What the table calls a command, and its arguments. `PART` is a request node or a job.
const COMMANDS: &[(&str, &str)] = &[
    ("`test`", "test probe.yaml --set expect.messages=0"),
    ("`compare`", "compare probe.yaml --no-charts --seeds 1"),
    (
        "`compare` with solvers",
        "compare probe.yaml --no-charts --seeds 1 --with exact",
    ),
    (
        "`sweep`",
        "sweep probe.yaml --no-charts --seeds 1 --vary network.latency=1ms,2ms",
    ),
    (
        "`run --processes`",
        "run probe.yaml --no-charts --processes 2 --output other",
    ),
    (
        "`check`",
        "check probe.yaml --max-states 20 --random-schedules 1",
    ),
    ("`explain`", "explain output/probe PART"),
    ("`profile`", "profile output/probe --folded"),
];

pub fn tables() -> String {
    let probed = PROBES.iter().map(|(key, _)| *key).chain(NOT_PROBED);
    let probed: BTreeSet<String> = probed.map(str::to_owned).collect();
    assert_eq!(probed, declared_keys(), "each key needs a probe");

    let mut ignored = Vec::new();
    let mut rows = Vec::new();
    for (key, changes) in PROBES {
        let mut row = vec![format!("`{key}`")];
        for (kind, parts) in KINDS {
            let mut cell = try_key(&scenario(parts), key, &changes_for(kind, changes));
            if kind.contains("routes") && row[1] == YES {
                // Routes are a mode of a request, so they accept all that it reads.
                cell = cell.or(Some("unused"));
            }
            ignored.extend(cell.is_none().then(|| format!("{kind}: {key}")));
            row.push(cell.unwrap_or_default().to_owned());
        }
        rows.push(row);
    }
    assert!(
        ignored.is_empty(),
        "neither refused nor of any effect: {ignored:#?}"
    );
    rows.extend(try_commands());

    rows.retain(|row| row[1..].iter().any(|cell| cell != YES));
    for row in &rows {
        // Otherwise, a mistake in a probe would look like a refusal by all.
        assert!(row.iter().any(|cell| cell == YES), "{row:?}");
    }
    let head = [&[""][..], &KINDS.map(|(name, _)| name)].concat();
    table(&head, &rows)
}

fn scenario(parts: [&str; 2]) -> String {
    format!("{CONTAINER}{}", parts.concat())
}

/// The keys at the top level, and those of the sections that all kinds share.
fn declared_keys() -> BTreeSet<String> {
    let scenario = Registry::default().specs().format.scenario;
    let mut keys: BTreeSet<String> = scenario.names().map(str::to_owned).collect();
    for name in SHARED_SECTIONS {
        let mut form = Form::Section(scenario).under(name);
        if name == "events" {
            form = form.item();
        }
        keys.extend(form.section().names().map(|key| format!("{name}.{key}")));
    }
    keys
}

fn changes_for(kind: &str, changes: &str) -> Vec<(String, String)> {
    let mut set = Vec::new();
    for change in changes.split(';') {
        let (field, value) = change.trim().split_once('=').expect("it has a value");
        let (only_for, field) = field.split_once(": ").unwrap_or(("", field));
        if kind.contains(only_for) {
            set.push((field.to_owned(), value.to_owned()));
        }
    }
    set
}

/// The cell of a key; `None` if it is accepted, and has no effect.
fn try_key(scenario: &str, key: &str, changes: &[(String, String)]) -> Option<&'static str> {
    let with = match course(scenario, changes) {
        Ok(course) => course,
        Err(reason) => {
            // With `--nocapture`, this shows the reason for each refusal.
            eprintln!("{key}: {reason}");
            assert!(!reason.contains("unknown"), "{reason}");
            return Some(REFUSED);
        }
    };
    let without = course(scenario, &changes[..changes.len() - 1]).expect("so far, it is valid");
    (with != without || UNSEEN.contains(&key)).then_some(YES)
}

/// All that happens in a run and comes out of it, or why it is refused. A warning is no effect.
fn course(scenario: &str, changes: &[(String, String)]) -> Result<String, String> {
    struct Events(String);

    impl Observer for Events {
        fn observe(&mut self, event: &Event) -> io::Result<()> {
            write!(self.0, "{event:?}").map_err(io::Error::other)
        }
    }

    let registry = Registry::default();
    let overrides = Overrides {
        set: changes.to_vec(),
        ..Overrides::default()
    };
    let plan = load_text(
        scenario,
        "probe.yaml".as_ref(),
        &overrides,
        &registry.specs(),
    )
    .map_err(|found| found.to_string())?;
    let mut events = Events(String::new());
    let seed = plan.run.seed;
    let outcome = registry
        .run(&plan, seed, Some(&mut events), &Control::default())
        .map_err(|error| error.to_string())?;
    let mut summary = summarise(&plan, seed, &outcome, Measured::default());
    // These only repeat the scenario.
    summary.warnings.clear();
    summary.disruptions.clear();
    summary.seed = 0;
    Ok(events.0 + &json!(summary).to_string())
}

fn try_commands() -> Vec<Vec<String>> {
    let mut rows: Vec<Vec<String>> = COMMANDS.iter().map(|it| vec![it.0.to_owned()]).collect();
    for (kind, parts) in KINDS {
        let folder = tempfile::tempdir().expect("a folder can be made");
        fs::write(folder.path().join("probe.yaml"), scenario(parts)).expect("it can be written");
        huddle(folder.path(), "run probe.yaml --no-charts").expect("each kind can be run");
        let part = if kind == "jobs" { "0" } else { "p" };
        for ((_, command), row) in COMMANDS.iter().zip(&mut rows) {
            let printed = huddle(folder.path(), &command.replace("PART", part));
            row.push(printed.map_or(REFUSED, |_| YES).to_owned());
        }
    }
    rows
}
