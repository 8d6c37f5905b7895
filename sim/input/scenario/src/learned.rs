//! Learned value functions of free capacity, as files: written by `huddle learn`, named by
//! `credits: {learned: FILE}`.
//!
//! Rows name kinds of jobs and what these need, so that a table fits another scenario only if its
//! jobs and its nodes are the same.

use std::path::Path;

use huddle_problem::diagnostic::Diagnostic;
use huddle_problem::model::Container;
use huddle_problem::workload::{Learned, Row, WHOLE, Workload};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::source;

/// The largest file that is read, in bytes.
const MAX_BYTES: u64 = 16 << 20;

/// The version of the format.
const VERSION: u32 = 1;

/// The least share of a workload's jobs that a table must know.
const MIN_COVERAGE: f64 = 0.9;

/// What a table was trained on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TrainedOn {
    /// The name of the scenario.
    pub scenario: String,
    /// Episodes, including those of the table from which learning went on.
    pub episodes: u64,
    /// The seed of the last training.
    pub seed: u64,
    /// What the episodes were to raise, in words.
    pub reward: String,
    /// The largest amount of each resource on any node.
    pub nodes: IndexMap<String, f64>,
}

#[derive(Deserialize)]
struct Version {
    version: u32,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    about: String,
    version: u32,
    trained_on: TrainedOn,
    exponent: f64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    price: Option<f64>,
    together: IndexMap<String, f64>,
    kinds: Vec<FileRow>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileRow {
    kind: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    part: Option<String>,
    needs: IndexMap<String, f64>,
    worth: f64,
}

/// Words near the beginning of every table's file.
pub const MARK: &str = "What free room is worth";

const ABOUT: &str = "What free room is worth to a node. Room for n jobs of a kind: worth * n ^ \
                     exponent. Much of two resources free together: their entry in `together`, \
                     times both shares of the largest amount on any node. Credits for a job are \
                     the drop in the sum.";

/// The largest amount of each resource on any node.
pub fn largest(workload: &Workload, container: &Container) -> IndexMap<String, f64> {
    let largest = |(position, resource): (usize, &huddle_problem::workload::Resource)| {
        let amounts = container
            .nodes()
            .map(|node| workload.amount(position, container, node));
        (
            resource.name.to_string(),
            amounts.max().unwrap_or(0) as f64 / WHOLE as f64,
        )
    };
    workload.resources.iter().enumerate().map(largest).collect()
}

/// The text of a table's file.
pub fn write(table: &Learned, workload: &Workload, trained_on: TrainedOn) -> String {
    let together = pairs(workload)
        .map(|pair| pair.join(" "))
        .zip(table.together.iter().flatten().copied().map(round));
    let row = |row: &Row| FileRow {
        kind: workload.kinds[row.kind as usize].name.to_string(),
        part: task_name(workload, row.kind as usize, row.task),
        needs: needs(workload, row.kind as usize, row.task),
        worth: round(row.worth),
    };
    let file = File {
        about: ABOUT.to_owned(),
        version: VERSION,
        trained_on,
        exponent: round(table.exponent),
        price: table.price.map(round),
        together: together.collect(),
        kinds: table.rows.iter().map(row).collect(),
    };
    serde_json::to_string_pretty(&file).expect("the table has only names and finite numbers") + "\n"
}

/// The names of all pairs of resources, in the order of [`Learned::together`].
fn pairs(workload: &Workload) -> impl Iterator<Item = [&str; 2]> {
    let name = |resource: usize| &*workload.resources[resource].name;
    let with_earlier = move |one| (0..=one).map(move |other| [name(other), name(one)]);
    (0..workload.resources.len()).flat_map(with_earlier)
}

/// Six digits are enough, and keep the file readable.
fn round(number: f64) -> f64 {
    format!("{number:.5e}").parse().unwrap_or(number)
}

/// The name of a task, if its kind has several.
fn task_name(workload: &Workload, kind: usize, task: u16) -> Option<String> {
    let nodes = &workload.kinds[kind].request.nodes;
    (nodes.len() > 1).then(|| nodes[usize::from(task)].name.to_string())
}

fn needs(workload: &Workload, kind: usize, task: u16) -> IndexMap<String, f64> {
    let demand = workload.kinds[kind].demands[usize::from(task)]
        .iter()
        .zip(&workload.resources);
    let wanted = demand.filter(|(amount, _)| **amount > 0);
    wanted
        .map(|(amount, resource)| (resource.name.to_string(), *amount as f64 / WHOLE as f64))
        .collect()
}

/// Why a file is not a learned table for a workload.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TableError {
    /// The file cannot be read as text.
    #[error("{}", .0.message)]
    Unreadable(Diagnostic),
    /// The text is not JSON, or has other fields.
    #[error("not a learned table: {0}")]
    Malformed(#[from] serde_json::Error),
    /// The table has this format version.
    #[error("the table has version {0}, expected {VERSION}; a later release of Huddle may read it")]
    Version(u32),
    /// The table was trained on nodes of other sizes.
    #[error("the table was trained on `{}`, where nodes have up to {}; here they have up to {}",
        .trained_on.scenario, amounts(&.trained_on.nodes), amounts(.nodes))]
    OtherNodes {
        /// The origin of the table.
        trained_on: Box<TrainedOn>,
        /// The largest amount of each resource in this scenario.
        nodes: IndexMap<String, f64>,
    },
    /// The table covers too few of the jobs.
    #[error(
        "the table was trained on `{scenario}` and covers only {:.0}% of {} here, but must cover \
         {:.0}%",
        (.coverage * 100.0).floor(),
        if *.by_worth { "the worth of all jobs" } else { "the jobs" },
        MIN_COVERAGE * 100.0
    )]
    LowCoverage {
        /// The scenario on which it was trained.
        scenario: String,
        /// The fraction that it covers, from 0 to 1.
        coverage: f64,
        /// Whether jobs are weighted by their worth.
        by_worth: bool,
    },
    /// The kind of this name has this negative worth.
    #[error("the worth of `{0}` is {1}, expected a number of at least 0")]
    NegativeWorth(String, f64),
    /// `exponent` or `price` is out of range.
    #[error("`exponent` must be from 0 to 2, and `price` above 0")]
    Parameter,
    /// `together` has an unknown or a repeated pair of resources.
    #[error(
        "`together` has `{}`; expected at most one entry for each of `{}`",
        .found.join("`, `"),
        .expected.join("`, `")
    )]
    ResourcePairs {
        /// The pairs in the file.
        found: Vec<String>,
        /// The pairs of the workload.
        expected: Vec<String>,
    },
}

impl TableError {
    /// What to do about any of these errors.
    pub const HINT: &str = "`huddle learn` makes a table for this scenario";
}

fn amounts(by_resource: &IndexMap<String, f64>) -> String {
    by_resource
        .iter()
        .map(|(name, amount)| format!("{amount} {name}"))
        .join(", ")
}

/// Reads the table in a file for a workload.
///
/// # Errors
/// If the file is not a table, or was trained on other nodes or jobs.
pub fn read(
    path: &Path,
    workload: &Workload,
    container: &Container,
) -> Result<(Learned, TrainedOn), TableError> {
    let text = source::read_text_up_to(path, MAX_BYTES).map_err(TableError::Unreadable)?;
    parse(&text, workload, container)
}

fn parse(
    text: &str,
    workload: &Workload,
    container: &Container,
) -> Result<(Learned, TrainedOn), TableError> {
    // A later version may have other keys, so its number is read first.
    if let Ok(Version { version }) = serde_json::from_str(text)
        && version != VERSION
    {
        return Err(TableError::Version(version));
    }
    let File {
        trained_on,
        exponent,
        price,
        together: worths,
        kinds,
        ..
    } = serde_json::from_str(text)?;
    let nodes = largest(workload, container);
    if trained_on.nodes != nodes {
        return Err(TableError::OtherNodes {
            trained_on: Box::new(trained_on),
            nodes,
        });
    }
    // JSON has no numbers that are not finite.
    if let Some(FileRow { kind, worth, .. }) = kinds.iter().find(|row| row.worth < 0.0) {
        return Err(TableError::NegativeWorth(kind.clone(), *worth));
    }
    let rows = kinds.iter().filter_map(|row| {
        let kind = workload
            .kinds
            .iter()
            .position(|kind| *kind.name == row.kind)?;
        let fits = |task: &u16| {
            task_name(workload, kind, *task) == row.part
                && needs(workload, kind, *task) == row.needs
        };
        let task = (0..workload.kinds[kind].demands.len() as u16).find(fits)?;
        Some(Row {
            kind: kind as u32,
            task,
            worth: row.worth,
        })
    });
    let rows = rows.collect_vec();
    let shares = workload.importance();
    let tasks = rows
        .iter()
        .map(|row| (row.kind as usize, row.task))
        .unique();
    let known = tasks.fold(0.0, |sum, (kind, _)| {
        sum + shares[kind] / workload.kinds[kind].demands.len() as f64
    });
    if known < MIN_COVERAGE {
        return Err(TableError::LowCoverage {
            scenario: trained_on.scenario,
            coverage: known,
            by_worth: workload.has_worth(),
        });
    }
    if !(0.0..=2.0).contains(&exponent) || price.is_some_and(|price| price <= 0.0) {
        return Err(TableError::Parameter);
    }
    let mut together = workload.untrained_table().together;
    // The table may have the resources in another order.
    let worth = |[one, other]: [&str; 2]| {
        worths
            .get(&format!("{one} {other}"))
            .or(worths.get(&format!("{other} {one}")))
    };
    if pairs(workload).filter_map(worth).count() < worths.len() {
        return Err(TableError::ResourcePairs {
            found: worths.keys().cloned().collect(),
            expected: pairs(workload).map(|pair| pair.join(" ")).collect(),
        });
    }
    together
        .iter_mut()
        .flatten()
        .set_from(pairs(workload).map(|pair| worth(pair).copied().unwrap_or(0.0)));
    // Without `worth`, no job is better than another, so there is nothing to reserve capacity for.
    let price = price.filter(|_| workload.has_worth());
    Ok((
        Learned {
            rows,
            exponent,
            together,
            price,
        },
        trained_on,
    ))
}
