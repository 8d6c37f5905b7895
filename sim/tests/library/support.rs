//! Shared by all tests: finding, reading and running scenarios, and changing containers.

pub mod faulty;
pub mod mistakes;
pub mod sketch;

use std::collections::BTreeSet;
use std::hash::Hasher;
use std::io;
use std::path::{Path, PathBuf};

pub use huddle_samples::effort::{is_thorough, quick_or_thorough, sample_size, scaled};
use huddle_sim::Registry;
use huddle_sim::event::{Event, Observer};
use huddle_sim::model::{Container, ContainerBuilder, ContainerId};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{Distribution, Latency, MILLISECOND, Plan};
use huddle_sim::random::{Purpose, below, draw};
use huddle_sim::record::{Measured, Summary};
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{self, Overrides};

/// The folder of the workspace.
pub fn workspace() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("the library lies in the workspace")
        .to_owned()
}

/// Random numbers of one instance.
pub struct Dice {
    pub seed: u64,
    pub thrown: u64,
}

impl Dice {
    /// A random whole number from 0 to below the bound.
    pub fn below(&mut self, bound: usize) -> usize {
        self.thrown += 1;
        below(
            bound as u64,
            draw(self.seed, Purpose::Sampling, self.thrown, 0),
        ) as usize
    }
}

/// A whole number from the environment, or its default.
pub fn from_environment(name: &str, default: u64) -> u64 {
    std::env::var(name)
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or(default)
}

/// How many random cases a test tries: as many as this variable says, or else a [`scaled`] share
/// of `thorough`.
pub fn cases(name: &str, thorough: u64) -> u64 {
    from_environment(name, scaled(thorough))
}

/// The files with an extension in a folder, in alphabetical order.
pub fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("the folder exists");
    let mut files: Vec<PathBuf> = entries
        .map(|entry| entry.expect("the folder can be read").path())
        .collect();
    files.retain(|path| path.extension().is_some_and(|end| end == extension));
    files.sort();
    files
}

/// The paths of the shipped scenarios, in alphabetical order.
pub fn shipped() -> Vec<PathBuf> {
    let top = workspace().join("scenarios");
    let mut paths = files(&top, "yaml");
    for entry in std::fs::read_dir(&top).expect("the folder exists") {
        let topic = entry.expect("the folder can be read").path();
        if topic.is_dir() {
            paths.extend(files(&topic, "yaml"));
        }
    }
    paths.sort_by(|one, other| one.file_name().cmp(&other.file_name()));
    paths
}

/// The path of a shipped scenario, in whichever folder. Any other name is at the top.
pub fn shipped_file(name: &str) -> PathBuf {
    let found = shipped().into_iter().find(|path| stem(path) == name);
    found.unwrap_or_else(|| workspace().join("scenarios").join(format!("{name}.yaml")))
}

/// The file's name without folder and extension.
pub fn stem(path: &Path) -> &str {
    path.file_stem()
        .and_then(|stem| stem.to_str())
        .expect("scenario files have plain names")
}

/// Whether a scenario has jobs in place of a request.
pub fn has_workload(path: &Path) -> bool {
    std::fs::read_to_string(path)
        .expect("the file can be read")
        .contains("\nworkload:")
}

/// Whether something moves in a scenario.
pub fn has_entities(path: &Path) -> bool {
    std::fs::read_to_string(path)
        .expect("the file can be read")
        .contains("\nentities:")
}

/// Whether a scenario has frameworks.
pub fn has_frameworks(path: &Path) -> bool {
    std::fs::read_to_string(path)
        .expect("the file can be read")
        .contains("\nframeworks:")
}

fn is_mission(path: &Path) -> bool {
    std::fs::read_to_string(path)
        .expect("the file can be read")
        .contains("\nmission:")
}

/// The shipped scenarios that have a request. `robot-fleet` takes seconds, so it is left to the tests
/// of routes, which run it once. So does `ten-thousand`, which only thorough tests get.
pub fn with_a_request() -> impl Iterator<Item = PathBuf> {
    let has_one = |path: &PathBuf| {
        !has_workload(path) && !has_entities(path) && !has_frameworks(path) && !is_mission(path)
    };
    let is_quick = |path: &PathBuf| match stem(path) {
        "robot-fleet" => false,
        "ten-thousand" => is_thorough(),
        _ => true,
    };
    shipped().into_iter().filter(has_one).filter(is_quick)
}

/// The plan of a scenario file, with `--set` edits.
pub fn plan_with(path: &Path, set: &[(&str, &str)]) -> Plan {
    let set = set
        .iter()
        .map(|(path, value)| ((*path).to_owned(), (*value).to_owned()))
        .collect();
    let overrides = Overrides {
        set,
        ..Overrides::default()
    };
    scenario::load(path, &overrides, &Registry::default().specs())
        .unwrap_or_else(|diagnostics| panic!("{}: {diagnostics}", path.display()))
}

/// The plan of a scenario text. Its relative paths start at the folder of shipped scenarios.
pub fn plan_of_text(name: &str, text: &str) -> Plan {
    let file = shipped_file(name);
    scenario::load_text(
        text,
        &file,
        &Overrides::default(),
        &Registry::default().specs(),
    )
    .unwrap_or_else(|diagnostics| panic!("{name}, edited: {diagnostics}"))
}

/// Runs a plan with its own seed.
pub fn run(plan: &Plan) -> Summary {
    summed_up(plan, &outcome(plan, None))
}

/// Runs a plan with its own seed under an observer.
pub fn outcome(plan: &Plan, observer: Option<&mut dyn Observer>) -> Outcome {
    outcome_of_seed(plan, plan.run.seed, observer)
}

/// Runs a plan with another seed under an observer.
pub fn outcome_of_seed(plan: &Plan, seed: u64, observer: Option<&mut dyn Observer>) -> Outcome {
    Registry::default()
        .run(plan, seed, observer, &Control::default())
        .expect("the run is possible")
}

/// Latencies that vary so much that every seed gives another message order.
pub fn varied_latency() -> Latency {
    Latency::Sampled(Distribution::Uniform(MILLISECOND / 10, 10 * MILLISECOND))
}

/// A new container with copies of some nodes and their attributes, in the same order and without
/// edges.
pub fn copy_nodes(
    container: &Container,
    is_kept: impl Fn(&ContainerId) -> bool,
) -> ContainerBuilder {
    let mut builder = ContainerBuilder::default();
    for node in container.nodes().filter(is_kept) {
        let copy = builder.node(container.name(node));
        for attribute in container.attributes() {
            if let Some(value) = container.attribute(node, attribute) {
                builder.attribute(copy, attribute, value.clone());
            }
        }
    }
    builder
}

/// A container without the nodes that are `gone` and the links that are `cut`. Shortcuts become
/// edges.
pub fn without(
    container: &Container,
    gone: &BTreeSet<ContainerId>,
    cut: &BTreeSet<(ContainerId, ContainerId)>,
) -> Container {
    let mut smaller = copy_nodes(container, |node| !gone.contains(node));
    let left: Vec<ContainerId> = container
        .nodes()
        .filter(|node| !gone.contains(node))
        .collect();
    let position = |node: ContainerId| left.binary_search(&node).ok().map(ContainerId::at);
    let edges = container
        .edges()
        .iter()
        .map(|edge| (edge.from.min(edge.to), edge.from.max(edge.to)));
    for pair in edges
        .chain(container.shortcuts())
        .filter(|pair| !cut.contains(pair))
    {
        if let (Some(from), Some(to)) = (position(pair.0), position(pair.1)) {
            smaller.undirected(from, to);
        }
    }
    smaller.build()
}

/// The summary of an outcome, without measured times.
pub fn summed_up(plan: &Plan, outcome: &Outcome) -> Summary {
    summarise(plan, plan.run.seed, outcome, Measured::default())
}

/// The stitching of a summary as pairs of names.
pub fn stitches(summary: &Summary) -> Vec<(&str, &str)> {
    summary
        .request()
        .stitching
        .iter()
        .map(|(request, node)| (request.as_str(), node.as_str()))
        .collect()
}

/// Hashes all events in their order.
#[derive(Default)]
pub struct EventHash {
    hasher: std::hash::DefaultHasher,
    /// Number of events seen.
    pub events: u64,
}

impl EventHash {
    /// The hash so far.
    pub fn value(&self) -> u64 {
        self.hasher.finish()
    }
}

impl Observer for EventHash {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        self.hasher.write(format!("{event:?}").as_bytes());
        self.events += 1;
        Ok(())
    }
}
