//! A page that compares several runs: settings, results, differences and curves.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;

use huddle_facets::market::jobs::superseded_metrics;
use huddle_problem::diagnostic::Diagnostics;
use huddle_problem::model::order::OrderSlice;
use huddle_record::{ReadError, Recording};
use huddle_results::RunWriter;
use huddle_results::experiment::effect_size;
use huddle_scenario::{ScenarioDiff, diff, source};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::Serialize;
use serde_json::{Value, json};

use super::{Sheet, end, metrics, standalone};
use huddle_facets::views::chart::captions::CAPTIONS;
use huddle_facets::views::page::history::curves;
use huddle_facets::{Allocation, Facets};

/// Name of the file where none is given.
pub const FILE_NAME: &str = "comparison.html";

/// Maximum number of runs, limited by the number of distinguishable curves.
pub const MAX_RUNS: usize = 12;

/// How many runs are shown side by side.
const PANES: usize = 2;

/// Maximum number of rows in a table; the page gives the number of others.
const MAX_ROWS: usize = 500;

/// How many metrics the page leads with.
const MAX_DIFFERENCES: usize = 3;

/// A metric is only worth leading with if its [`effect_size`] is at least this.
const MIN_EFFECT_SIZE: f64 = 1.05;

const BODY: &str = include_str!("comparison.html");

/// A run to be compared.
#[derive(Clone, Debug)]
pub struct Compared {
    /// Its unique name.
    pub name: String,
    /// Its recording; events are not needed.
    pub recording: Recording,
}

/// The page as an HTML document. `settings` are those that differ, or `None` if a scenario is
/// missing.
///
/// # Panics
/// When there are no runs.
pub fn html(runs: &[Compared], settings: Option<&ScenarioDiff>) -> String {
    assert!(!runs.is_empty(), "there is something to compare");
    let recordings = || runs.iter().map(|run| &run.recording);
    // Only requests have conditions that are judged, and curves of their views.
    let are_requests = recordings().all(|recording| recording.summary.request.is_some());
    let requests = || recordings().filter(|_| are_requests);
    // A condition is met, not met, `null` if it does not apply, or absent from the run.
    let conditions = requests().map(|run| {
        let all = run.summary.request().conditions.iter();
        all.map(|one| {
            (
                format!("{}: {}", one.condition, one.nodes.join(", ")),
                json!(one.ok),
            )
        })
        .collect()
    });
    let mut conditions = side_by_side(conditions.collect(), &json!("absent"));
    conditions.retain(|row| !row.values.iter().all_equal());
    let settings = settings.map(|ScenarioDiff { fields, more }| {
        let rows = fields
            .iter()
            .map(|field| json!({"name": field.field, "values": field.values}));
        json!({"rows": rows.collect_vec(), "more": more})
    });
    let data = json!({
        "runs": runs.iter().map(run).collect_vec(),
        "differences": differences(runs),
        "are_requests": are_requests,
        "settings": settings,
        "captions": CAPTIONS,
        "stitching": allocations(runs),
        "conditions": bounded(conditions),
        "panes": recordings().take(PANES).map(super::html).collect_vec(),
    });
    standalone(
        &Sheet {
            title: "Huddle comparison",
            body: BODY,
            style: "",
            script: include_str!("comparison.js"),
            modules: &[],
        },
        &data,
    )
}

/// Who has got which part of the work in each run; `None` unless all runs have the same kind of parts.
fn allocations(runs: &[Compared]) -> Option<Value> {
    let allocation = |Compared { recording, .. }: &Compared| {
        let mut facets = Facets::of(&recording.sections).found_in(&recording.summary);
        facets.find_map(|facet| facet.allocation(recording))
    };
    let all: Vec<Allocation> = runs.iter().map(allocation).collect::<Option<_>>()?;
    let mut words = all.iter().map(|it| (it.name, it.noun, it.verb));
    let (name, noun, verb) = words.all_equal_value().ok()?;
    // A holder is `null` if nobody has the part, and `false` if the run has no such part.
    let column = |allocation: Allocation| {
        let holders = allocation.holders.into_iter();
        holders
            .map(|(part, holder)| (part, json!(holder)))
            .collect()
    };
    let mut table = bounded(side_by_side(
        all.into_iter().map(column).collect(),
        &json!(false),
    ));
    table["words"] = json!({"name": name, "noun": noun, "verb": verb});
    Some(table)
}

/// What the page shows of one run. Times are in microseconds since its start.
fn run(Compared { name, recording }: &Compared) -> Value {
    let summary = &recording.summary;
    let verdict = if summary.partial {
        "interrupted"
    } else {
        &summary.verdict
    };
    json!({
        "name": name,
        "scenario": summary.scenario,
        "strategy": summary.strategy_in_words(),
        "runtime": format!("{}, seed {}", summary.runtime, summary.seed),
        "release": summary.version,
        "verdict": verdict,
        "metrics": metrics(recording),
        "job_noun": Facets::of(&recording.sections).job_role(summary).noun(),
        "end": end(recording).max(1),
        "time_series": recording.time_series.as_ref().map(|series| curves(series, series.end_ms(recording.summary.ended_at_ms))),
    })
}

/// A main metric, and the positions of the runs in which it is highest and lowest.
#[derive(Serialize)]
struct Difference {
    key: String,
    highest: usize,
    lowest: usize,
    #[serde(skip)]
    size: f64,
}

/// The main metrics that differ most, ranked as in the conclusions of a study.
fn differences(runs: &[Compared]) -> Vec<Difference> {
    let mut values: IndexMap<String, Vec<(usize, f64)>> = IndexMap::new();
    for (position, run) in runs.iter().enumerate() {
        for found in metrics(&run.recording) {
            if let (Some(key), Some(value)) = (found["key"].as_str(), found["value"].as_f64()) {
                let known = values.entry(key.to_owned()).or_default();
                known.push((position, value));
            }
        }
    }
    let superseded = superseded_metrics(|key| {
        let of_runs = values.get(key).into_iter().flatten();
        of_runs.map(|(_, value)| *value).collect()
    });
    let mut differences = Vec::new();
    for (key, values) in values {
        let extremes = values
            .iter()
            .minmax_by(|one, other| one.1.total_cmp(&other.1));
        let metric = Facets::of(&runs[0].recording.sections)
            .metrics()
            .find(&key)
            .filter(|metric| metric.is_main && !superseded.contains(&metric.key));
        if let Some((metric, (lowest, highest))) = metric.zip(extremes.into_option()) {
            differences.push(Difference {
                size: effect_size(&key, metric, lowest.1, highest.1),
                key,
                highest: highest.0,
                lowest: lowest.0,
            });
        }
    }
    differences.retain(|difference| difference.size >= MIN_EFFECT_SIZE);
    differences.order_by(|one, other| other.size.total_cmp(&one.size));
    // A total and the same per job differ by the same factor, and would say one thing twice.
    differences.dedup_by(|later, earlier| earlier.size / later.size < 1.001);
    differences.truncate(MAX_DIFFERENCES);
    differences
}

/// A row of a table with a column for each run.
#[derive(Serialize)]
struct Row {
    name: String,
    values: Vec<Value>,
}

/// One row for each name in any run, in order of appearance.
fn side_by_side(columns: Vec<Vec<(String, Value)>>, absent: &Value) -> Vec<Row> {
    let names = columns
        .iter()
        .flatten()
        .map(|(name, _)| name.clone())
        .unique()
        .collect_vec();
    let columns = columns.into_iter().map(BTreeMap::from_iter).collect_vec();
    let values = |name: &String| {
        columns
            .iter()
            .map(|column| column.get(name).unwrap_or(absent).clone())
            .collect()
    };
    names
        .iter()
        .map(|name| Row {
            name: name.clone(),
            values: values(name),
        })
        .collect()
}

/// A table with the number of rows left out; those that differ are kept.
fn bounded(mut rows: Vec<Row>) -> Value {
    let more = rows.len().saturating_sub(MAX_ROWS);
    rows.order_by_key(|row| more > 0 && row.values.iter().all_equal());
    json!({"rows": rows[..rows.len() - more], "more": more})
}

/// Why runs cannot be compared.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CompareError {
    /// The scenario in a run's folder cannot be read.
    #[error(transparent)]
    Scenario(#[from] Diagnostics),
    /// A recording cannot be read.
    #[error(transparent)]
    Recording(#[from] ReadError),
}

/// The page of the runs in these folders, each under its own name.
///
/// # Errors
/// The first file that cannot be read.
pub fn html_of_folders(folders: &[PathBuf], names: Vec<String>) -> Result<String, CompareError> {
    let settings = settings(folders)?;
    let read = |(folder, name): (&PathBuf, String)| {
        Facets::default()
            .read_outline(folder)
            .map(|recording| Compared { name, recording })
    };
    let runs: Vec<Compared> = folders
        .iter()
        .zip(names)
        .map(read)
        .collect::<Result<_, _>>()?;
    Ok(html(&runs, settings.as_ref()))
}

/// The settings that differ between the runs; `None` if a run has no scenario file.
fn settings(folders: &[PathBuf]) -> Result<Option<ScenarioDiff>, Diagnostics> {
    let mut texts = Vec::new();
    for folder in folders {
        let file = folder.join(RunWriter::SCENARIO_FILE_NAME);
        if matches!(file.symlink_metadata(), Err(error) if error.kind() == ErrorKind::NotFound) {
            return Ok(None);
        }
        let text =
            source::read_text(&file).map_err(|diagnostic| Diagnostics::new(vec![diagnostic]))?;
        texts.push((file, text));
    }
    let documents: Vec<_> = texts
        .iter()
        .map(|(file, text)| (file.as_path(), text.as_str()))
        .collect();
    diff(&documents).map(Some)
}
