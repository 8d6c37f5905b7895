//! The page of a study: a sweep, a comparison or repeated runs. It is drawn from its folder alone.
//!
//! It has the layout of the report of a run: the result in one line, three numbers, the main
//! picture with a panel beside it, and then the details, down to each run.

mod runs;

use std::path::Path;
use std::{fs, io};

use huddle_facets::Facets;
use huddle_problem::metric::Unit;
use huddle_problem::model::order::OrderSlice;
use huddle_results::experiment::{StoredStudy, StudySummary, VariantSummary, rank_of, read_text};
use itertools::Itertools;
use serde::Serialize;
use serde_json::{Value as Json, json};

use self::runs::Runs;
use super::{Module, Sheet, standalone};
use crate::study::which;

/// The most runs in the table of a page.
pub const MAX_RUNS: usize = 200_000;

/// How many large numbers the page begins with.
const KEY_NUMBERS: usize = 3;

/// The charts that a study can have, the results before the costs.
const CHARTS: [&str; 5] = ["study", "seeds", "ecdf", "candidates", "layers"];

const SHEET: Sheet<'static> = Sheet {
    title: "Huddle study",
    body: include_str!("study.html"),
    style: include_str!("study.css"),
    script: include_str!("study.js"),
    modules: &[
        Module {
            name: "huddle/study-data.js",
            source: include_str!("study-data.js"),
        },
        Module {
            name: "huddle/amounts.js",
            source: include_str!("amounts.js"),
        },
        Module {
            name: "huddle/study-filter.js",
            source: include_str!("study-filter.js"),
        },
        Module {
            name: "huddle/study-runs.js",
            source: include_str!("study-runs.js"),
        },
        Module {
            name: "huddle/study-spread.js",
            source: include_str!("study-spread.js"),
        },
    ],
};

/// Where a page is shown, which decides how it can lead to the pages of its runs.
#[derive(Clone, Copy, Debug)]
pub enum Links<'a> {
    /// In a file anywhere.
    None,
    /// In a file in this folder of the study. The folders of its runs may be beside that.
    Beside(&'a Path),
    /// By a server that knows the study by this id.
    Served(&'a str),
}

#[derive(Serialize)]
struct Data {
    #[serde(flatten)]
    overview: Json,
    runs: Runs,
}

#[derive(Serialize)]
struct ChartFile {
    /// The stem of its file, such as `ecdf`.
    name: &'static str,
    /// The SVG document. The page shows it as an image, so scripts in it do not run.
    svg: String,
}

#[derive(Serialize)]
struct KeyNumber {
    label: String,
    value: String,
    /// Which variants are at the ends of the range.
    ends: String,
}

/// The page of the study in a folder, as an HTML document.
///
/// # Errors
/// When a file of the study cannot be read; the error names it.
pub fn html(folder: &Path, links: Links<'_>) -> io::Result<String> {
    let mut study = StoredStudy::read(folder, Facets::default(), MAX_RUNS)?;
    // The last columns of a wide table are out of sight, so the outcome comes before the costs.
    let metrics = study.summary.facets.metrics();
    let rank = |key: &String| metrics.find(key).map(|metric| rank_of(key, metric));
    study.summary.main_metrics.order_by_key(rank);
    let summary = &study.summary;
    let table = summary.means_table(true);
    let notes = summary
        .legend()
        .into_iter()
        .map(|(sign, meaning)| format!("{sign}: {meaning}"));
    let warnings = summary.about.warnings.iter().cloned();
    let optimum = summary.problem.as_ref().and_then(|problem| problem.optimum);
    let overview = json!({
        "is_served": matches!(links, Links::Served(_)),
        "name": summary.name,
        "description": summary.description,
        "headline": summary.headline,
        "which": which(summary),
        "numbers": key_numbers(summary),
        "optimum": optimum.map(|optimum| optimum.to_string()),
        "conclusions": summary.conclusions,
        "tests": summary.tests,
        "warnings": warnings.chain(summary.limits_reached()).collect_vec(),
        "violated": summary.variants.iter().flat_map(|it| &it.broken).unique().collect_vec(),
        "interrupted": summary.interrupted,
        "has_intervals": summary.is_random,
        "rows": table.rows,
        "variants": summary.variants_total,
        "constant": table.constant,
        "notes": notes.collect_vec(),
        "short_names": summary.short_names.iter().collect_vec(),
        "charts": charts(folder)?,
    });
    let runs = Runs::of(&study, links);
    Ok(standalone(&SHEET, &Data { overview, runs }))
}

fn charts(folder: &Path) -> io::Result<Vec<ChartFile>> {
    let mut charts = Vec::new();
    for name in CHARTS {
        let path = folder.join(name).with_extension("svg");
        // A link could lead to a file that the page must not show.
        if fs::symlink_metadata(&path).is_ok_and(|found| found.is_file()) {
            charts.push(read_text(&path, |svg| Ok(ChartFile { name, svg }))?);
        }
    }
    Ok(charts)
}

/// The range of the means of the main metrics in which variants differ most. The most basic success
/// rate below 100% comes first. The other rates often say the same, and come last.
fn key_numbers(summary: &StudySummary) -> Vec<KeyNumber> {
    let mut has_rate = false;
    let mut ranked = Vec::new();
    for key in &summary.main_metrics {
        let Some(metric) = summary.facets.metrics().find(key) else {
            continue;
        };
        let shown = summary.variants.iter().filter(|variant| variant.shows(key));
        let means = shown
            .filter_map(|variant| Some((variant, variant.mean(key)?)))
            .collect_vec();
        let range = means.iter().map(|(_, mean)| *mean).minmax();
        let Some((low, high)) = range.into_option() else {
            continue;
        };
        let weight = match metric.unit {
            Unit::Boolean if low < 1.0 && !has_rate => {
                has_rate = true;
                f64::INFINITY
            }
            Unit::Boolean => -1.0,
            _ => (high - low) / high.abs().max(low.abs()).max(f64::MIN_POSITIVE),
        };
        let texts = [low, high].map(|mean| metric.unit.text(mean));
        let ends = if texts[0] == texts[1] {
            String::new()
        } else {
            let [lowest, highest] = [low, high].map(|end| variants_at(summary, &means, end));
            format!("lowest: {lowest}; highest: {highest}")
        };
        let number = KeyNumber {
            label: metric.label(key),
            value: texts.iter().dedup().join(" to "),
            ends,
        };
        ranked.push((weight, number));
    }
    ranked.order_by(|(one, _), (other, _)| other.total_cmp(one));
    let numbers = ranked.into_iter().map(|(_, number)| number);
    numbers.take(KEY_NUMBERS).collect()
}

/// The name of the variant with this mean, or how many have it.
fn variants_at(summary: &StudySummary, means: &[(&VariantSummary, f64)], mean: f64) -> String {
    let found = means.iter().filter(|(_, own)| *own == mean);
    let variant = match found.exactly_one() {
        Ok((variant, _)) => variant,
        Err(several) => return format!("{} variants", several.count()),
    };
    let fields = summary.fields.keys().map(|it| summary.short_field(it));
    let mut names = fields.zip(&variant.values).map(|(field, value)| {
        let name = summary.short_name(value);
        // A number does not speak for itself.
        if name.starts_with(char::is_alphabetic) {
            name.to_owned()
        } else {
            format!("{field} {name}")
        }
    });
    names.join(", ")
}
