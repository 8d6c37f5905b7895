//! No option is ignored: for every kind of run, each option of each command has an effect, or is
//! refused with a reason.
//!
//! The options come from `--help`, so a new one fails these tests until it has a row in the table
//! of its command. Unless tests are thorough, each row is only tried on one kind, in turns.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;
use std::sync::LazyLock;

use huddle_samples::effort::{is_thorough, quick_or_thorough};
use serde_json::{Value as Json, json};

use crate::check::unstable_pair;
use crate::place::{Ended, Place, files_below};
use crate::serving::Serving;

/// Two nodes that can take one request node each, and three of these.
const REQUEST: &str = "\
container:
  generate: {topology: path, nodes: 2}
  attributes: {type: {constant: a}, zone: {cycle: [a, b]}, rank: {uniform: [1, 9]}}
request: {nodes: {x: {type: a}, y: {type: a}, z: {type: a}}}
mapping: {a: a}
conditions: [diff: {nodes: [x, y, z]}, gte: {node: x, attribute: rank, value: 0}]
";

/// Two robots, and three tasks of which one is out of reach.
const ROUTES: &str = "\
container: {nodes: {a: {type: r, x: 0, y: 0, speed: 9, zone: a}, b: {type: r, x: 9, y: 0, speed: 9, \
                      zone: b}}, edges: [[a, b]]}
request: {nodes: {x: {type: t, x: 1, y: 5}, y: {type: t, x: 8, y: 5}, z: {type: t, x: 99, y: 5}}}
mapping: {t: r}
routes: {discount: 0.9, max_length: 20}
";

/// More jobs than fit.
const JOBS: &str = "\
container: {nodes: {a: {cpu: 2, zone: a}, b: {cpu: 1, zone: b}}, edges: [[a, b]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {rate: 100}, until: {jobs: 4}}
";

/// Two jobs, which need two of three nodes.
const FEW: &str = "\
version: 1
name: few
container: {nodes: {a: {cpu: 1, zone: a}, b: {cpu: 1, zone: b}, c: {cpu: 1, zone: c}}, edges: [[a, \
                   b], [b, c]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {rate: 100}, until: {jobs: 2}}
";

/// A queue that takes hosts from a cluster.
const FRAMEWORKS: &str = "\
container: {nodes: {a: {cpu: 2, zone: a}, b: {cpu: 1, zone: b}}, edges: [[a, b]]}
resources: {cpu: {}}
frameworks:
  web:
    workload: {jobs: {task: {demand: {cpu: 1}, lifetime: {uniform: [20s, 40s]}}}, arrivals: \
                          {interval: 10s}, until: {jobs: 3}}
    host: {cpu: 1}
    control: greedy
run: {until: {time: 5min}}
";

/// A car that obeys the leaders of two clusters.
const ENTITIES: &str = "\
container: {nodes: {a: {x: 0, y: 0, zone: a}, b: {x: 500, y: 0, zone: b}}, edges: [[a, b]]}
entities: {car: {type: car, way: [[0s, 0, 0], [16.667s, 500, 0]]}}
clusters: {leaders: [a, b]}
";

/// A cluster with a deployment and a pod that do not fit, as `kubectl` prints it.
const OBJECTS: &str = "\
{apiVersion: v1, kind: Node, metadata: {name: a, labels: {zone: a}}, status: {allocatable: {cpu: \
                       2, memory: 8Gi, pods: 9}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b, labels: {zone: b}}, status: {allocatable: {cpu: \
                       1, memory: 8Gi, pods: 9}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 4
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web, resources: {requests: {cpu: 1}}}]}
---
{apiVersion: v1, kind: Pod, metadata: {name: large}, spec: {containers: [{name: large, resources: \
                       {requests: {cpu: 9}}}]}}
";

/// What `perf script` prints, with two kinds of events.
const TRACE: &str =
    "fn 1 [000] 1.5: cycles:\n\t1 main (/fn)\n\nfn 1 [000] 1.6: faults:\n\t1 other (/fn)\n";

/// The files of a folder, by their paths in it.
type Files = BTreeMap<PathBuf, Vec<u8>>;

/// A kind of run.
struct Kind {
    name: &'static str,
    /// One of its container nodes.
    node: String,
    /// Its scenario `s.yaml`, its run in `runs/s`, the journal of a sweep in `swept`, and other
    /// files that options name.
    files: Files,
}

static KINDS: LazyLock<[Kind; 8]> = LazyLock::new(|| {
    let scenario = |text: &str| format!("version: 1\nname: s\n{text}");
    let imported = Place::with(&[("objects.yaml", OBJECTS)])
        .run("import objects.yaml --name s")
        .output;
    [
        Kind::new("request", &scenario(REQUEST)),
        Kind::new(
            "central",
            &scenario(&format!("{JOBS}bidding: {{strategy: central}}\n")),
        ),
        Kind::new(
            "contract_net",
            &scenario(&format!("{JOBS}bidding: {{strategy: contract_net}}\n")),
        ),
        Kind::new("frameworks", &scenario(FRAMEWORKS)),
        Kind::new("entities", &scenario(ENTITIES)),
        Kind::new("cluster", &imported),
        Kind::new("mission", &scenario(&format!("{ROUTES}mission: {{}}\n"))),
        Kind::new("routes", &scenario(ROUTES)),
    ]
});

impl Kind {
    fn new(name: &'static str, scenario: &str) -> Self {
        // A test only shows what a run did if that is not as expected.
        let unmet = format!(
            "{}\nexpect: {{messages: 999}}\n",
            scenario.split("\nexpect:").next().unwrap()
        );
        let place = Place::with(&[
            ("s.yaml", scenario),
            ("unmet.yaml", &unmet),
            ("few.yaml", FEW),
            ("objects.yaml", OBJECTS),
            ("pair.yaml", &unstable_pair()),
            ("trace.txt", TRACE),
            ("hosts", "localhost:1\n"),
            (
                "graph.json",
                r#"{"nodes": [{"id": "A", "type": "a", "rank": 1}], "links": []}"#,
            ),
            (
                "two.tsp",
                "DIMENSION: 2\nEDGE_WEIGHT_TYPE: EUC_2D\nNODE_COORD_SECTION\n1 0 0\n2 3 4\n",
            ),
            ("gap.txt", "2\n1 1 3 1 1\n1 1 4 1 1\n"),
            ("mapping.json", r#"{"a": "a"}"#),
            (
                "conditions.py",
                "{'attributes': [('lg', ('A', ('rank', 0)))]}",
            ),
        ]);
        fs::create_dir(place.path("learned.svg"))
            .and_then(|()| fs::write(place.path("learned.svg/in-the-way"), ""))
            .unwrap();
        let ran = place.run("run --no-charts --format json --output runs s.yaml");
        assert_eq!(ran.code, Some(0), "{name}: {ran:?}");
        let swept = place
            .run("sweep s.yaml --vary network.latency=1ms,2ms --name s --no-charts --output swept");
        assert_eq!(swept.code, Some(0), "{name}: {swept:?}");
        let node = if name == "request" { "n0" } else { "a" }.to_owned();
        let steps = json!([{"node": node, "start": true}]);
        let schedule = json!({"version": 1, "scenario": "s", "strategy": ran.json_lines()[0]["strategy"], "steps": steps});
        fs::write(place.path("schedule.yaml"), schedule.to_string()).unwrap();
        fs::write(
            place.path("answer.json"),
            place.run("ask pending -f s.yaml --format json").output,
        )
        .unwrap();
        Self {
            name,
            node,
            files: read(&place),
        }
    }

    /// A new folder with its files.
    fn place(&self) -> Place {
        let place = Place::with(&[]);
        for (file, bytes) in &self.files {
            let file = place.path(file.to_str().unwrap());
            fs::create_dir_all(file.parent().unwrap())
                .and_then(|()| fs::write(file, bytes))
                .unwrap();
        }
        place
    }

    /// Runs command lines that are separated by `;` in a new folder, and returns what the last one
    /// did.
    fn did(&self, lines: &str) -> Done {
        let place = self.place();
        let lines = lines.replace("NODE", &self.node);
        // Without a `PATH`, no browser opens, and `--open` says so.
        let run = |line| Ended::from(place.huddle(line).env("PATH", "").output().unwrap());
        let Ended {
            code,
            output,
            error,
        } = lines.split(';').map(run).collect::<Vec<_>>().pop().unwrap();
        let mut files = read(&place);
        files.retain(|file, bytes| self.files.get(file) != Some(bytes));
        let steady = |(file, bytes): (PathBuf, Vec<u8>)| match file
            .extension()
            .and_then(|ending| ending.to_str())
        {
            Some("json") if file.ends_with(".huddle-files.json") => (file, Vec::new()),
            Some("json") => (file, steady(&String::from_utf8_lossy(&bytes)).into_bytes()),
            Some("html" | "xml" | "journal") => (file, Vec::new()),
            _ => (file, bytes),
        };
        Done {
            code,
            output: self::steady(&output),
            error,
            files: files.into_iter().map(steady).collect(),
        }
    }
}

fn read(place: &Place) -> Files {
    let root = place.path("");
    // Without its manifest, the files of the sweep would not be Huddle's to replace.
    let manifest = PathBuf::from("swept/s/sweep/.huddle-files.json");
    files_below(&root)
        .into_iter()
        .chain(root.join(&manifest).exists().then_some(manifest))
        .map(|file| (file.clone(), fs::read(root.join(file)).unwrap()))
        .collect()
}

/// A screen or JSON without what depends on the machine.
fn steady(text: &str) -> String {
    fn strip(value: &mut Json) {
        if let Some(object) = value.as_object_mut() {
            object.remove("measured");
            for value in object.values_mut() {
                strip(value);
            }
        }
    }
    if let Ok(mut values) = serde_json::Deserializer::from_str(text)
        .into_iter()
        .collect::<Result<Vec<Json>, _>>()
    {
        for value in &mut values {
            strip(value);
        }
        return Json::from(values).to_string();
    }
    let is_timed = |line: &&str| {
        ["took ", "s)", "episodes in", "states"]
            .iter()
            .any(|word| line.contains(word))
    };
    let (timed, others): (Vec<&str>, Vec<&str>) = text.lines().partition(is_timed);
    let timed = timed
        .iter()
        .map(|line| line.split(['(', ';']).next().unwrap());
    let timed = timed.map(|line| {
        line.split("took ")
            .next()
            .unwrap()
            .split(" in ")
            .next()
            .unwrap()
    });
    others
        .into_iter()
        .chain(timed)
        .collect::<Vec<_>>()
        .join("\n")
}

/// What a command printed and wrote.
#[derive(PartialEq)]
struct Done {
    code: Option<i32>,
    output: String,
    error: String,
    files: Files,
}

impl Done {
    /// Whether the command was refused, which it must explain in words of its own.
    fn is_refusal(&self, what: &str) -> bool {
        let said = format!("{}{}", self.error, self.output);
        assert!(matches!(self.code, Some(0..=3)), "{what}: {said}");
        assert!(
            !said.contains("For more information, try"),
            "{what} is not understood: {said}"
        );
        assert!(
            self.code != Some(2)
                || (said.contains("error") || said.contains("refused")) && said.len() > 30,
            "{what}: {said}"
        );
        self.code == Some(2)
    }
}

/// What an option does.
#[derive(Clone, Copy, PartialEq)]
enum Effect {
    /// It changes what is printed or written for each kind that does not refuse it, and some kind
    /// does not.
    Changes,
    /// The same for some kind. The scenarios of the others are too small, or have nothing that it
    /// applies to.
    ChangesSome,
    /// It only says how the work is done, and results stay the same.
    Keeps,
    /// No kind gets charts. They take long to paint, so only the first kind is also tried without
    /// the option.
    OmitsCharts,
    /// It is always refused.
    Refused,
}

use Effect::{Changes, ChangesSome, Keeps, OmitsCharts, Refused};

/// The options of every command, which are about the program.
const COMMON: [&str; 2] = ["--help", "--verbose"];

fn help(command: &str) -> String {
    Place::with(&[]).run(&format!("{command} --help")).output
}

/// The options that the help of a command lists.
fn options(command: &str) -> BTreeSet<String> {
    let help = help(command);
    let lines = help
        .lines()
        .take_while(|line| *line != "Examples:")
        .filter(|line| !line.starts_with("        "));
    let lines = lines
        .map(str::trim_start)
        .filter(|line| line.starts_with('-'));
    let names =
        lines.filter_map(|line| line.split_whitespace().find(|word| word.starts_with("--")));
    names
        .map(|name| name.trim_end_matches('.').to_owned())
        .filter(|name| !COMMON.contains(&&**name))
        .collect()
}

/// Tries each row of a table on each kind. A row has the arguments that follow the `command`, and
/// after `+` the option that is tried; the command runs without it and with it. What stands before
/// a `;` prepares the folder.
fn try_all(command: &str, kinds: &[Kind], table: &[(&str, Effect)]) {
    let split = |row: &'_ str| {
        row.split_once('+')
            .map(|(given, option)| (given.to_owned(), option.to_owned()))
            .unwrap()
    };
    let tried = table
        .iter()
        .map(|(row, _)| split(row).1.split_whitespace().next().unwrap().to_owned());
    assert_eq!(
        tried.collect::<BTreeSet<_>>(),
        options(command),
        "the table and the help of `{command}`"
    );
    let mut known = BTreeMap::new();
    let mut wrong = Vec::new();
    for (position, &(row, effect)) in table.iter().enumerate() {
        let (given, option) = split(row);
        let line = match given.rsplit_once(';') {
            Some((before, given)) => format!("{before}; {command} {given}"),
            None => format!("{command} {given}"),
        };
        let mut changed = Vec::new();
        let mut kept = Vec::new();
        let one = std::slice::from_ref(&kinds[position % kinds.len()]);
        for kind in quick_or_thorough(one, kinds) {
            let what = format!("{}: {line} {option}", kind.name);
            let with = kind.did(&format!("{line} {option}"));
            if effect == OmitsCharts && kind.name != kinds[0].name {
                let has_chart = with
                    .files
                    .keys()
                    .any(|file| file.extension() == Some("png".as_ref()));
                assert!(with.code == Some(0) && !has_chart, "{what}");
            } else if !with.is_refusal(&what) {
                let without = known
                    .entry((kind.name, line.clone()))
                    .or_insert_with(|| kind.did(&line));
                if with == *without {
                    &mut kept
                } else {
                    &mut changed
                }
                .push(kind.name);
            }
        }
        // The kinds that were tried may all refuse the option, or have nothing that it applies to.
        let may_be_none = !is_thorough() && kinds.len() > 1;
        let is_right = match effect {
            Changes | OmitsCharts => (may_be_none || !changed.is_empty()) && kept.is_empty(),
            ChangesSome => may_be_none || !changed.is_empty(),
            Keeps => changed.is_empty() && (may_be_none || !kept.is_empty()),
            Refused => changed.is_empty() && kept.is_empty(),
        };
        wrong.extend(
            (!is_right).then(|| format!("{command} {row}: changes {changed:?}, keeps {kept:?}")),
        );
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn every_command_has_a_table_and_the_common_options() {
    let huddle = huddle::command_line();
    let ask = huddle.find_subcommand("ask").unwrap();
    let commands = huddle.get_subcommands().map(|it| it.get_name().to_owned());
    let questions = ask
        .get_subcommands()
        .map(|it| format!("ask {}", it.get_name()));
    for command in commands.chain(questions).filter(|it| it != "ask") {
        let is_tried = include_str!("options.rs").contains(&format!("\"{command}\","));
        assert!(
            is_tried && COMMON.iter().all(|option| help(&command).contains(option)),
            "{command}"
        );
    }
    assert!(KINDS.iter().all(|kind| {
        kind.did("validate s.yaml --verbose")
            .error
            .contains("scenario read")
    }));
}

#[test]
fn options_of_run() {
    let table = [
        ("s.yaml --no-charts +--output other", Changes),
        ("s.yaml --no-charts +--format json", Changes),
        ("s.yaml --no-charts +--quiet", Changes),
        ("s.yaml +--no-charts", OmitsCharts),
        ("s.yaml +--open", Changes),
        ("s.yaml --no-charts +--record summary", Changes),
        ("s.yaml --no-charts +--record-format csv", Changes),
        (
            "s.yaml --no-charts --record summary +--record-format csv",
            Refused,
        ),
        ("s.yaml --no-charts +--record-node NODE", Changes),
        ("s.yaml --no-charts +--record-sample 1", Changes),
        ("s.yaml --no-charts +--schedule schedule.yaml", Changes),
        ("s.yaml --no-charts +--seed 77", Changes),
        (
            "s.yaml --no-charts --set run.until.time=50ms +--runtime live",
            Changes,
        ),
        ("s.yaml --no-charts +--strategy cbba", Changes),
        ("s.yaml --no-charts +--threads-per-run 2", Changes),
        ("s.yaml --no-charts +--seeds 2", Changes),
        ("s.yaml --no-charts +--set network.latency=7ms", Changes),
        // `processes.rs` shows what these do.
        ("s.yaml --no-charts +--processes 2", Keeps),
        ("s.yaml --no-charts --processes 1 +--checkpoint 1ms", Keeps),
        ("s.yaml --no-charts +--hosts hosts --rank 0", Keeps),
        ("s.yaml --no-charts +--rank 1 --hosts hosts", Refused),
        (
            "s.yaml --no-charts +--connect-timeout 1s --hosts hosts --rank 0",
            Keeps,
        ),
    ];
    try_all("run", &*KINDS, &table);
    for kind in &KINDS[1..7] {
        let divided = kind.did("run s.yaml --processes 2");
        assert_eq!(divided.code, Some(2), "{}", kind.name);
        assert!(divided.error.contains("huddle sweep --shard"));
    }
    for alone in [
        "--connect-timeout 1s",
        "--connect-timeout 1s --processes 2",
        "--checkpoint 1s",
    ] {
        assert_eq!(
            KINDS[0].did(&format!("run s.yaml {alone}")).code,
            Some(2),
            "{alone}"
        );
    }
}

#[test]
fn options_of_test_and_validate() {
    let table = [
        ("unmet.yaml s.yaml +--filter unmet", Changes),
        ("unmet.yaml +--parallel-runs 1", Keeps),
        (
            "unmet.yaml --seeds 2 --parallel-runs 1 +--fail-fast",
            Changes,
        ),
        ("unmet.yaml +--bless", Changes),
        ("unmet.yaml +--junit report.xml", Changes),
        ("unmet.yaml +--format json", Changes),
        ("unmet.yaml +--quiet", Changes),
        ("unmet.yaml +--seed 77", Changes),
        (
            "unmet.yaml --set run.until.time=50ms +--runtime live",
            Changes,
        ),
        ("unmet.yaml +--strategy cbba", Changes),
        ("unmet.yaml +--threads-per-run 2", Changes),
        ("unmet.yaml +--seeds 2", Changes),
        ("unmet.yaml +--set network.latency=7ms", Changes),
    ];
    try_all("test", &*KINDS, &table);
    let table = [
        ("s.yaml +--format json", Changes),
        ("s.yaml +--quiet", Changes),
        ("s.yaml +--runtime live", Changes),
        ("s.yaml +--strategy cbba", Changes),
        ("s.yaml +--set name=other", Changes),
        // These are checked as a part of the scenario, and every seed is valid.
        ("s.yaml +--threads-per-run 4000000000", Refused),
        ("s.yaml +--seeds 4000000000", Refused),
        ("s.yaml +--seed 77", Keeps),
    ];
    try_all("validate", &*KINDS, &table);
}

#[test]
fn options_of_compare() {
    let given = "s.yaml --vary network.latency=1ms,2ms --no-charts";
    let rows = [
        ("--seeds 1 +--with contract_net", Changes),
        ("--seeds 1 +--with cbba", Changes),
        ("--seeds 1 +--vary network.loss=0,0.1", Changes),
        ("+--seeds 2", Changes),
        ("--seeds 1 +--seed 77", Changes),
        ("--seeds 1 +--problems 2", Changes),
        (
            "--problems 2 --seed 2 +--reseed container.generate.nodes",
            Changes,
        ),
        ("--problems 1 +--reseed run.seed", Refused),
        ("--seeds 1 +--exact-limit 0s", Changes),
        ("--seeds 1 +--conflict-limit 0s", Changes),
        ("--problems 2 +--conflict-limit 0s", Refused),
        ("--seeds 1 --with exhaustive +--candidates 1", Changes),
        ("--seeds 1 +--candidates 1", Refused),
        ("--seeds 1 +--parallel-runs 1", Keeps),
        ("--seeds 1 +--set name=other", Changes),
        ("--seeds 1 +--output other", Changes),
        ("--seeds 1 +--format json", Changes),
        ("--seeds 1 +--quiet", Changes),
    ];
    let rows = rows.map(|(row, effect)| (format!("{given} {row}"), effect));
    let mut table: Vec<_> = rows
        .iter()
        .map(|(row, effect)| (row.as_str(), *effect))
        .collect();
    table.push((
        "s.yaml --vary network.latency=1ms,2ms --seeds 1 +--no-charts",
        OmitsCharts,
    ));
    table.push((
        "s.yaml --vary network.latency=1ms,2ms --seeds 1 +--open",
        Changes,
    ));
    try_all("compare", &*KINDS, &table);
}

#[test]
fn planned_routes_and_a_mission_are_compared_in_one_command() {
    let routes = format!("version: 1\nname: planned\n{ROUTES}");
    let mission = format!("version: 1\nname: driven\n{ROUTES}mission: {{}}\n");
    let place = Place::with(&[("a.yaml", &routes), ("b.yaml", &mission)]);
    let ended = place.run("compare a.yaml b.yaml --seeds 1 --no-charts --format json");
    assert_eq!(
        (ended.code, ended.json_lines().len()),
        (Some(0), 2),
        "{ended:?}"
    );
}

#[test]
fn options_of_sweep() {
    let given = "s.yaml --vary network.latency=1ms,2ms --no-charts";
    let rows = [
        ("+--vary network.loss=0,0.1", Changes),
        ("+--seeds 2", Changes),
        ("+--seed 77", Changes),
        ("+--problems 2", Changes),
        ("+--random-points 3", Changes),
        ("+--latin-hypercube 3", Changes),
        ("--random-points 3 +--design-seed 5", Changes),
        ("+--set run.seed=77", Changes),
        ("+--name other", Changes),
        ("+--exact-limit 1s", Changes),
        ("+--shard 1/2", Changes),
        (
            "--name s --output swept --set run.seed=77 +--fresh",
            Changes,
        ),
        ("+--parallel-runs 1", Keeps),
        ("+--output other", Changes),
        ("+--format json", Changes),
        ("+--quiet", Changes),
    ];
    let rows = rows.map(|(row, effect)| (format!("{given} {row}"), effect));
    let mut table: Vec<_> = rows
        .iter()
        .map(|(row, effect)| (row.as_str(), *effect))
        .collect();
    table.push((
        "s.yaml --vary network.latency=1ms,2ms +--no-charts",
        OmitsCharts,
    ));
    table.extend([
        ("s.yaml --vary network.latency=1ms,2ms +--open", Changes),
        ("swept/s/journal --no-charts +--merge", Changes),
        ("--merge swept/s/journal +--no-charts", OmitsCharts),
        (
            "--merge swept/s/journal --no-charts +--output other",
            Changes,
        ),
        (
            "--merge swept/s/journal --no-charts +--format json",
            Changes,
        ),
        ("--merge swept/s/journal --no-charts +--quiet", Changes),
    ]);
    try_all("sweep", &*KINDS, &table);
}

#[test]
fn options_of_check() {
    let table = [
        (
            "pair.yaml --strategy classic --max-states 2000 +--output other",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--format json",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--quiet",
            ChangesSome,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--delivery fifo",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--losses 1",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--crashes 1",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 --crashes 1 +--restarts",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--false-alarms 1",
            Changes,
        ),
        ("s.yaml --random-schedules 1 +--max-states 1", Changes),
        ("s.yaml --max-states 1 +--random-schedules 2", ChangesSome),
        (
            "s.yaml --max-states 1 --random-schedules 1 +--seed 77",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--strategy cbba",
            Changes,
        ),
        (
            "s.yaml --max-states 50 --random-schedules 1 +--set name=other",
            Changes,
        ),
    ];
    try_all("check", &*KINDS, &table);
}

#[test]
fn options_of_learn() {
    // Learning ends with its table, because a folder is in the way of the first picture, which
    // takes long to paint.
    let table = [
        ("s.yaml +--episodes 4", Changes),
        ("s.yaml --episodes 4 +--seed 77", Changes),
        ("s.yaml --episodes 4 +--output learned.other", Changes),
        (
            "learn s.yaml --episodes 4; s.yaml --episodes 4 +--from learned.json",
            Changes,
        ),
        ("s.yaml --episodes 4 +--set name=other", Changes),
        ("s.yaml --episodes 4 +--parallel-runs 1", Keeps),
        ("s.yaml --episodes 4 +--quiet", ChangesSome),
    ];
    try_all("learn", &*KINDS, &table);
    let [told, quiet] = ["", "--quiet"]
        .map(|quiet| KINDS[1].did(&format!("learn s.yaml --episodes 4 -o table.json {quiet}")));
    assert!(
        told.output.contains("Learning")
            && quiet.code == Some(0)
            && !quiet.output.contains("Learning")
    );
}

#[test]
fn options_of_ask() {
    let ask = |command: &str, given: &str, own: &[(&str, Effect)]| {
        let against = format!("-f s.yaml {given} +--against answer.json");
        let rows = [
            (format!("{given} +--file s.yaml"), Changes),
            (format!("-f s.yaml {given} +--format json"), Changes),
            (format!("-f s.yaml {given} +--quiet"), Changes),
            (format!("-f s.yaml {given} +--page page.html"), Changes),
            (
                against,
                if command == "ask pending" {
                    Changes
                } else {
                    Refused
                },
            ),
        ];
        let common = rows.iter().map(|(row, effect)| (row.as_str(), *effect));
        try_all(
            command,
            &*KINDS,
            &common.chain(own.iter().copied()).collect::<Vec<_>>(),
        );
    };
    let pods = [
        ("-f s.yaml +--namespace default", ChangesSome),
        ("-f s.yaml +--selector app=other", Refused),
        ("-f objects.yaml +--selector app=web", Changes),
    ];
    ask("ask pending", "", &pods);
    ask(
        "ask fit",
        "web",
        &[("-f s.yaml web +--namespace other", Refused)],
    );
    ask(
        "ask lose",
        "NODE",
        &[
            ("-f s.yaml +--selector zone=b", Changes),
            ("-f s.yaml +--each zone", Changes),
        ],
    );
    ask("ask shrink", "", &[("-f few.yaml +--keep zone", Changes)]);
}

#[test]
fn options_of_commands_that_read_a_run() {
    let table = [
        ("runs/s +--rivals 0", Changes),
        ("runs/s 0 +--rivals 0", Changes),
        ("runs/s +--alternatives 0", Changes),
        ("runs/s 0 +--alternatives 0", Refused),
        ("runs/s +--exact-limit 0s", Changes),
        ("runs/s 0 +--exact-limit 0s", Refused),
        ("runs/s +--format json", Changes),
        ("runs/s 0 +--format json", Changes),
        ("s.yaml 0 +--set credits=first_fit", Changes),
        ("runs/s 0 +--set credits=first_fit", Refused),
        // It prints nothing but its result.
        ("runs/s +--quiet", Keeps),
    ];
    try_all("explain", &*KINDS, &table);
    let page = [
        ("runs/s +--output page.html", Changes),
        ("runs/s --output s.yaml +--force", Changes),
        ("runs/s +--open", Changes),
        ("runs/s +--quiet", Changes),
    ];
    try_all("report", &*KINDS, &page);
    let table = [
        ("runs/s +--folded", Changes),
        ("runs/s +--format json", Changes),
        ("runs/s +--perf-event faults", Refused),
        ("trace.txt --folded +--perf-event faults", Changes),
    ];
    try_all("profile", &*KINDS, &[page, table].concat());
}

#[test]
fn options_of_figure() {
    let chart = "run s.yaml --record summary; output/s/seed0-coalition-virtual/stitching.svg";
    let title = format!("{chart} +--no-title");
    let metric = format!("{chart} +--metric messages");
    let table = [
        ("swept/s/sweep/study.json +--width 90mm", Changes),
        ("swept/s/sweep/study.json +--metric bytes", Changes),
        ("swept/s/sweep/study.json +--metric messages,bytes", Changes),
        ("swept/s/sweep/study.json +--font-size 6", Changes),
        ("swept/s/sweep/study.json +--log-y", Changes),
        ("swept/s/sweep/study.json +--baseline 1ms", Changes),
        (
            "swept/s/sweep/study.json +--rename network.latency=delay",
            Changes,
        ),
        ("swept/s/sweep/study.json +--format latex", Changes),
        (
            "swept/s/sweep/study.json --format latex +--width 90mm",
            Refused,
        ),
        ("swept/s/sweep/study.json +--no-title", Refused),
        ("swept/s/sweep/study.json +--quiet", Changes),
    ];
    try_all("figure", &*KINDS, &table);
    let [plain, untitled, refused] = [chart, &title, &metric]
        .map(|row| KINDS[0].did(&row.replace(';', "; figure").replace('+', "")));
    assert!(
        plain.code == Some(0)
            && untitled.code == Some(0)
            && plain != untitled
            && refused.is_refusal(&metric)
    );
}

#[test]
fn options_of_commands_that_take_no_scenario() {
    let any = &KINDS[..1];
    let table = [
        ("--random +--nodes 9", Changes),
        ("--random +--topology ring", Changes),
        ("--random +--request-nodes 2", Changes),
        ("--random +--types 2", Changes),
        ("--random +--groups 2", Changes),
        ("--random +--attribute-conditions 1", Changes),
        ("--random +--condition-kinds gte", Changes),
        ("--random +--soft 1", Changes),
        ("--random +--compositions diff", Changes),
        ("--random +--capacity 2", Changes),
        ("--random +--feasible", Changes),
        ("--random +--seed 77", Changes),
        ("+--random", Changes),
        ("+--name other", Changes),
        ("s.yaml +--force", Changes),
        ("+--quiet", Changes),
    ];
    try_all("new", any, &table);
    let table = [
        (
            "graph.json graph.json mapping.json +--conditions conditions.py",
            Changes,
        ),
        ("objects.yaml +--conditions conditions.py", Refused),
        ("gap.txt +--instance 2", Changes),
        ("gap.txt +--minimise", Changes),
        ("two.tsp +--robots 2", Changes),
        ("two.tsp --robots 2 +--minimise", Refused),
        ("gap.txt +--robots 2", Refused),
        ("objects.yaml +--instance 2", Refused),
        ("objects.yaml +--minimise", Refused),
        ("objects.yaml +--name other", Changes),
        ("objects.yaml +--output other.yaml", Changes),
        ("objects.yaml --output s.yaml +--force", Changes),
        ("objects.yaml --output other.yaml +--quiet", Changes),
    ];
    try_all("import", any, &table);
    // These print nothing but their result.
    try_all(
        "schema",
        any,
        &[("+--format markdown", Changes), ("+--quiet", Keeps)],
    );
    try_all("completions", any, &[("bash +--quiet", Keeps)]);
}

#[test]
fn options_of_serve() {
    // The server ends at once, because no browser opens.
    let table = [
        ("--port 0 --open +--quiet", Changes),
        ("--port 0 --open +--bind no.such.host.invalid", Refused),
        ("--port 0 --open +--scenario absent", Refused),
        ("--bind no.such.host.invalid +--open", Refused),
        ("--open +--port 0", Changes),
        ("--port 0 --open +--token é", Refused),
    ];
    try_all("serve", &KINDS[..1], &table);
    assert!(
        KINDS[0]
            .did("serve --port 0 --open --quiet")
            .error
            .contains(".html with ")
    );
    for kind in &*KINDS {
        let place = kind.place();
        let serving = Serving::of(&place, "runs --scenario s.yaml");
        let run = serving.start(&json!({"scenario": "s.yaml", "paused": true}));
        assert!(
            serving.follow(&run).next()["phase"].is_string(),
            "{}",
            kind.name
        );
        assert!(
            serving
                .get(&format!("/live?run={run}"))
                .body
                .contains("\"isLive\":true"),
            "{}",
            kind.name
        );
    }
}

#[test]
fn a_strategy_takes_settings_after_its_name_in_every_command() {
    let text = "version: 1
name: it
container: {nodes: {A: {type: h}, B: {type: h}}, edges: [[A, B]]}
request: {nodes: {x: {type: t, scores: {A: 2}}}}
mapping: {t: h}
bidding: {strategy: {classic: {assigned_boost: 3}}}
expect: {stitched: 1}
";
    let place = Place::with(&[("it.yaml", text)]);
    for command in ["run --no-charts", "test", "validate", "check"] {
        let with = |strategy: &str| place.run(&format!("{command} it.yaml --strategy {strategy}"));
        let ended = with("classic:bid_boost=2:gossip_interval=7ms");
        assert_eq!(ended.code, Some(0), "{ended:?}");
        for (strategy, expected) in [
            ("classic:bid_boots=2", "`bid_boost`"),
            (
                "classic:bid_boost=much",
                "--strategy classic:bid_boost=much",
            ),
            ("classic:bid_boost=1..3", "several"),
            ("exact:x=1", "possible values"),
        ] {
            let ended = with(strategy);
            assert!(
                ended.code == Some(2)
                    && format!("{}{}", ended.output, ended.error).contains(expected),
                "{ended:?}"
            );
        }
    }
    let folder = "output/it/seed0-classic-virtual";
    assert!(!place.path(folder).exists(), "settings name another folder");
    let runs = fs::read_dir(place.path("output/it")).unwrap().flatten();
    let recorded: String = runs
        .flat_map(|run| fs::read_to_string(run.path().join("scenario.yaml")))
        .collect();
    for setting in ["bid_boost: 2", "assigned_boost: 3", "gossip_interval: 7ms"] {
        assert!(recorded.contains(setting), "{recorded}");
    }
}
