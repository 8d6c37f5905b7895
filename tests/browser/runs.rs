//! Recorded runs for tests of their pages.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock};

use serde_json::Value as Json;

use crate::browser::Browser;
use crate::place::{Ended, Place};

/// Names that look like markup, and one that would end a script.
pub const HOSTILE: &str = "\
version: 1
name: hostile
description: Names that a page must show as text
container:
  nodes:
    A: {type: a, group: g1, rank: 2}
    B: {type: b, group: g1, rank: 3}
    C: {type: a, group: g2, rank: 5}
    \"<img src=x onerror=alert(1)>\": {type: b, group: g2, rank: 1}
  edges: [[A, B], [B, C], [C, \"<img src=x onerror=alert(1)>\"]]
request: {nodes: {\"</script><b>y\": {type: t2}, x: {type: t1}, \"1\": {type: t1}, \"$x$ \
                           %{x}&amp;\": {type: t1}}}
mapping: {t1: a, t2: [b, a]}
conditions:
  - gt: {node: x, attribute: rank, value: 2, enforce: soft}
  - diff: {nodes: [x, \"</script><b>y\"]}
  - share: {nodes: [x, \"</script><b>y\"], attribute: group}
expect: {verdict: [converged, oscillating], welfare: {at_least: 1}, messages: {at_most: 1}, \
                           stitching: {x: C, \"</script><b>y\": \"<img src=x onerror=alert(1)>\"}}
";

/// Sixty nodes that bid on four request nodes, with message loss and a crash.
pub const SIXTY: &str = "\
version: 1
name: sixty
container:
  generate: {topology: barabasi_albert, nodes: 60, m: 2}
  attributes: {type: {choice: [a, b, c]}, rank: {uniform_int: [0, 99]}, group: {uniform_int: [0, \
                         20]}}
request: {nodes: {w: {type: t1}, x: {type: t2}, y: {type: t1}, z: {type: t3}}, edges: [[w, x], [x, \
                         y], [y, z]]}
mapping: {t1: a, t2: [b, c], t3: c}
conditions:
  - gt: {node: w, attribute: rank, value: 10}
  - share: {nodes: [w, x], attribute: group}
  - diff: {nodes: [w, y]}
network: {latency: {uniform: [1ms, 10ms]}, loss: 0.05}
events: [{at: 40ms, crash: n3}, {at: 400ms, restart: n3}]
expect: {optimality: 1}
";

/// Two components; the smaller one has the better stitching.
pub const PARTS: &str = "\
version: 1
name: parts
container:
  nodes: {A: {type: a, rank: 1}, B: {type: a, rank: 2}, C: {type: a, rank: 1}, D: {type: a, rank: \
                         7}, E: {type: a, rank: 1}}
  edges: [[A, B], [B, C], [D, E]]
request: {nodes: {x: {type: t}}}
mapping: {t: a}
conditions: [gt: {node: x, attribute: rank, value: 0, enforce: soft}]
network: {latency: 10ms}
";

/// A request with paths on 60 nodes, with more than a hundred bids.
pub const EDGE_CITY: &str = include_str!("../../scenarios/edge-city.yaml");

/// Jobs of several tasks whose edges need bandwidth.
pub const EMBEDDING: &str = include_str!("../../scenarios/paths/network-embedding.yaml");

/// A single node, so no message is ever sent.
pub const ALONE: &str = "\
version: 1
name: alone
container: {nodes: {A: {type: a}}, edges: []}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
";

/// More nodes than a page shows individually.
pub const MANY: &str = "\
version: 1
name: many
container:
  generate: {topology: barabasi_albert, nodes: 1500, m: 2}
  attributes: {type: {choice: [a, b, c]}, rank: {uniform_int: [0, 99]}}
request: {nodes: {x: {type: t1}, y: {type: t1}}}
mapping: {t1: a}
conditions: [diff: {nodes: [x, y]}]
network: {latency: {uniform: [1ms, 10ms]}}
";

/// A recorded run.
pub struct Run {
    /// The temporary folder that contains the run.
    pub place: Place,
    /// Its folder.
    pub folder: PathBuf,
}

/// The runs that tests share, by scenario and options.
static SHARED: Mutex<BTreeMap<(String, String), &'static OnceLock<Run>>> =
    Mutex::new(BTreeMap::new());

impl Run {
    /// A scenario run with further options, once for all tests; its expectations need not be met.
    pub fn of(scenario: &str, options: &str) -> &'static Self {
        let key = (scenario.to_owned(), options.to_owned());
        let run = *SHARED
            .lock()
            .expect("no test fails here")
            .entry(key)
            .or_insert_with(|| Box::leak(Box::default()));
        run.get_or_init(|| Self::own(scenario, options))
    }

    /// The same in a folder of its own, for tests that write into it.
    pub fn own(scenario: &str, options: &str) -> Self {
        let place = Place::within(folder_of_all(), &[("scenario.yaml", scenario)]);
        let folder = recorded(&place, options, Path::new("scenario.yaml"));
        Self { place, folder }
    }

    /// Runs a scenario that lies elsewhere.
    pub fn of_file(file: &Path) -> Self {
        let place = Place::within(folder_of_all(), &[]);
        let folder = recorded(&place, "", file);
        Self { place, folder }
    }

    /// The page of the run.
    pub fn page(&self) -> PathBuf {
        self.folder.join("report.html")
    }

    /// Runs the scenario again with other options, and returns the folder.
    pub fn again(&self, options: &str) -> PathBuf {
        recorded(&self.place, options, Path::new("scenario.yaml"))
    }

    /// Time in milliseconds and agreement of each sample of `timeline.csv`.
    pub fn agreement(&self) -> Vec<(f64, f64)> {
        let text = fs::read_to_string(self.folder.join("timeline.csv"))
            .expect("a run has its time series");
        let row = |line: &str| {
            let mut cells = line
                .split(',')
                .map(|cell| cell.parse().expect("time and agreement are numbers"));
            (
                cells.next().expect("a time"),
                cells.next().expect("an agreement"),
            )
        };
        text.lines().skip(1).map(row).collect()
    }

    /// The answers of `huddle explain` for these names, without a search for other stitchings.
    pub fn explained(&self, names: &str) -> Vec<Json> {
        let summary = self.summary();
        let has_searches = summary["stitching"].is_object() && summary["routes"].is_null();
        let options = if has_searches { "--alternatives 0" } else { "" };
        let mut command = self
            .place
            .huddle(&format!("explain --format json --rivals 100 {options}"));
        let ended = command
            .arg(&self.folder)
            .args(names.split_whitespace())
            .output();
        Ended::from(ended.expect("huddle starts and ends in time")).json_lines()
    }

    /// `summary.json`.
    pub fn summary(&self) -> Json {
        self.json("summary.json")
    }

    /// A JSON file of the run.
    pub fn json(&self, name: &str) -> Json {
        let text = fs::read_to_string(self.folder.join(name)).expect("the run has this file");
        serde_json::from_str(&text).expect("it is JSON")
    }

    /// The rows of a CSV file of the run, each with its cells by column.
    pub fn table(&self, name: &str) -> Vec<BTreeMap<String, String>> {
        let table = csv::Reader::from_path(self.folder.join(name)).expect("the run has this file");
        let rows = table.into_deserialize();
        rows.map(|row| row.expect("it is CSV")).collect()
    }
}

fn folder_of_all() -> &'static Path {
    &Browser::shared().folder
}

fn recorded(place: &Place, options: &str, scenario: &Path) -> PathBuf {
    let ended = place
        .huddle(&format!("run --format json {options}"))
        .arg(scenario)
        .output();
    let ended = Ended::from(ended.expect("huddle starts and ends in time"));
    assert!(ended.code <= Some(1), "{}", ended.error);
    place.path(
        ended.json_lines()[0]["output"]
            .as_str()
            .expect("the folder is shown"),
    )
}
