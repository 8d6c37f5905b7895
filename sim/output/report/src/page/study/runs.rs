//! The table of all runs, as the page of a study embeds it. What many rows share is stored once.

use huddle_problem::metric::Unit;
use huddle_results::experiment::{StoredRun, StoredStudy};
use indexmap::IndexSet;
use itertools::Itertools;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;

use super::Links;
use crate::page::FILE_NAME;

/// With more runs than this, the table has only the main metrics.
const MAX_RUNS_WITH_ALL_METRICS: usize = 20_000;

/// The runs, column by column.
#[derive(Default, Serialize)]
pub(super) struct Runs {
    /// Number of runs of the study; the table may have fewer.
    total: u64,
    has_problems: bool,
    /// The short names of the fields that vary, and their whole paths.
    fields: Vec<String>,
    paths: Vec<String>,
    /// The names of the values of each variant.
    variants: IndexSet<Vec<String>>,
    verdicts: IndexSet<String>,
    /// The parts of commands.
    parts: IndexSet<String>,
    /// The scenario files that commands name.
    scenarios: Vec<String>,
    /// Whether a command gives the same result again.
    is_exact: bool,
    run: Vec<u64>,
    problem: Vec<u64>,
    /// As text, because numbers in a script are not exact enough for all seeds.
    seed: Vec<String>,
    /// Positions in `variants`.
    variant: Vec<usize>,
    /// Positions in `verdicts`.
    verdict: Vec<usize>,
    /// Positions in `parts`; none if no command repeats the run.
    command: Vec<Vec<usize>>,
    /// What the addresses of the runs' own pages begin with, and the rest of each.
    link_prefix: String,
    link: Vec<Option<String>>,
    metrics: Vec<MetricColumn>,
}

#[derive(Serialize)]
struct MetricColumn {
    key: String,
    label: String,
    /// Empty for plain numbers.
    unit: &'static str,
    /// That of the values also where the label says it.
    base_unit: &'static str,
    is_boolean: bool,
    is_main: bool,
    /// In that unit, so shares are in percent.
    values: Vec<Option<f64>>,
}

impl Runs {
    pub fn of(study: &StoredStudy, links: Links<'_>) -> Self {
        let summary = &study.summary;
        let scenarios = study.recipe.iter().flat_map(|it| &it.study.scenarios);
        let mut runs = Self {
            total: summary.runs,
            has_problems: summary.problems > 1,
            fields: summary
                .fields
                .keys()
                .map(|field| summary.short_field(field).to_owned())
                .collect(),
            paths: summary.fields.keys().cloned().collect(),
            scenarios: scenarios.map(|path| path.display().to_string()).collect(),
            is_exact: summary.about.runtime == "virtual",
            link_prefix: match links {
                Links::Served(id) => format!("/study?run={}&row=", encoded(id)),
                Links::Beside(_) | Links::None => "../".to_owned(),
            },
            metrics: metric_columns(study),
            ..Self::default()
        };
        for run in &study.runs {
            runs.push(study, run, links);
        }
        runs
    }

    fn push(&mut self, study: &StoredStudy, run: &StoredRun, links: Links<'_>) {
        let names = run.variant.iter();
        let names = names.map(|value| study.summary.short_name(value).to_owned());
        self.run.push(run.run);
        self.problem.push(run.problem);
        self.seed.push(run.seed.to_string());
        self.variant
            .push(self.variants.insert_full(names.collect()).0);
        self.verdict
            .push(self.verdicts.insert_full(run.verdict.clone()).0);

        let recipe = study.recipe.as_ref();
        let rerun = recipe.and_then(|recipe| recipe.rerun(run.run, run.seed));
        let parts = rerun
            .iter()
            .flat_map(|rerun| [rerun.command_head(), rerun.command_tail()]);
        let parts = parts.map(|part| self.parts.insert_full(part).0).collect();
        self.command.push(parts);

        let folder = recipe.and_then(|recipe| recipe.folder(run.run));
        self.link.push(match links {
            Links::None => None,
            Links::Beside(own) => folder
                .filter(|name| own.with_file_name(name).join(FILE_NAME).is_file())
                .map(|name| format!("{}/{FILE_NAME}", encoded(name))),
            Links::Served(_) => {
                let can_rerun = self.is_exact && rerun.is_some_and(|it| it.is_built_in_strategy());
                (folder.is_some() || can_rerun).then(|| run.run.to_string())
            }
        });
    }
}

fn encoded(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}

/// The metrics that some run has.
fn metric_columns(study: &StoredStudy) -> Vec<MetricColumn> {
    let summary = &study.summary;
    let columns = study.metrics.iter().enumerate().filter_map(|(at, key)| {
        let metric = summary.facets.metrics().find(key)?;
        let is_main = summary.main_metrics.contains(key)
            && summary.variants.iter().any(|variant| variant.shows(key));
        if !is_main && study.runs.len() > MAX_RUNS_WITH_ALL_METRICS {
            return None;
        }
        let scale = if metric.unit == Unit::Share {
            100.0
        } else {
            1.0
        };
        let values = study.runs.iter().map(|run| Some(run.values[at]? * scale));
        let values = values.collect_vec();
        values.iter().any(Option::is_some).then(|| MetricColumn {
            key: key.clone(),
            label: metric.label(key),
            unit: match metric.unit {
                Unit::Boolean | Unit::Bytes | Unit::Credits => "",
                other => other.symbol(),
            },
            base_unit: metric.unit.symbol(),
            is_boolean: metric.unit == Unit::Boolean,
            is_main,
            values,
        })
    });
    columns.collect()
}
