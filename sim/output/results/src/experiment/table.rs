//! The tables of a study: `runs.csv` and `runs.parquet` with a row for each run, `variants.csv`
//! with one for each variant.

use std::io;
use std::path::Path;

use huddle_problem::metric::Unit;
use huddle_record::table::{Columns, Table};

use super::{Factor, Levels, Run, Study, VariantSummary};

/// Creates the table of runs in a folder.
pub fn runs<'s>(folder: &Path, study: &'s Study) -> io::Result<Table<'s, Run>> {
    let mut columns = Columns::<Run>::new();
    columns.integer("run", |run| run.run);
    columns.integer("variant", |run| study.index(run.run).variant);
    columns.integer("problem", |run| study.index(run.run).problem);
    if study.scenarios.len() > 1 {
        let number = |run: &Run| study.index(run.run).problem / study.problems.unwrap_or(1);
        columns.text("scenario", move |run| {
            study.scenarios[number(run) as usize].display()
        });
    }
    columns.seed(|run| run.seed);
    for (position, Factor { field, levels }) in study.factors.iter().enumerate() {
        let value = move |run: &Run| {
            study
                .values(study.index(run.run).variant)
                .swap_remove(position)
        };
        let is_number = levels.numbers().is_some()
            || matches!(levels, Levels::Between { unit, .. } if unit.is_empty());
        if is_number {
            columns.literal(field, value);
        } else {
            columns.text(field, value);
        }
    }
    columns.text("verdict", |run| run.verdict.clone());
    for (at, key) in study.metrics.iter().enumerate() {
        match study.facets.metrics().find(key).map(|metric| metric.unit) {
            Some(Unit::Boolean) => {
                columns.boolean(key, move |run| run.values[at].map(|value| value == 1.0));
            }
            Some(Unit::Count | Unit::Bytes) => {
                columns.integer(key, move |run| Some(run.values[at]? as u64));
            }
            _ => columns.number(key, move |run| run.values[at]),
        }
    }
    columns.integer("outcome", |run| run.outcome.map(u64::from));
    columns.boolean("expectations_met", |run| run.expectations_met);
    columns.boolean("limit_reached", |run| run.limit_reached);
    columns.boolean("drawn", |run| run.is_random);
    columns.csv_and_parquet(folder, "runs")
}

/// Creates the table of numbered variants in a folder: the mean of each metric with the ends of its
/// interval.
pub fn variants<'s>(
    folder: &Path,
    study: &'s Study,
) -> io::Result<Table<'s, (u64, VariantSummary)>> {
    let mut columns = Columns::<(u64, VariantSummary)>::new();
    columns.integer("variant", |(number, _)| *number);
    for (position, factor) in study.factors.iter().enumerate() {
        columns.text(&factor.field, move |(_, variant)| {
            variant.values[position].clone()
        });
    }
    columns.integer("runs", |(_, variant)| variant.runs);
    for key in &study.metrics {
        columns.number(key, move |(_, variant)| {
            Some(variant.metrics.get(key)?.estimate.mean)
        });
        columns.number(&format!("{key}_low"), move |(_, variant)| {
            variant.metrics.get(key)?.estimate.low
        });
        columns.number(&format!("{key}_high"), move |(_, variant)| {
            variant.metrics.get(key)?.estimate.high
        });
    }
    columns.csv(folder.join("variants.csv"))
}
