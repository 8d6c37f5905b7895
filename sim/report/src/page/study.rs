//! The page of a study: a sweep, a comparison or repeated runs.
//!
//! It has the layout of the report of a run: the result in one line, three numbers, the main
//! picture with a panel beside it, and then the details.

use huddle_problem::metric::{self, Unit};
use huddle_results::experiment::StudySummary;
use itertools::{Itertools, MinMaxResult};
use serde::Serialize;
use serde_json::json;

use super::{Sheet, composed};
use crate::study::which;

/// How many large numbers the page begins with.
const KEY_NUMBERS: usize = 3;

/// A chart from the folder of a study.
#[derive(Clone, Debug, Serialize)]
pub struct ChartFile {
    /// The stem of its file, such as `ecdf`.
    pub name: String,
    /// The SVG document. The page shows it as an image, so scripts in it do not run.
    pub svg: String,
}

#[derive(Serialize)]
struct KeyNumber {
    label: String,
    value: String,
}

/// The page as an HTML document. The first chart is the main one.
pub fn html(summary: &StudySummary, charts: &[ChartFile]) -> String {
    let table = summary.means_table(true);
    let notes = summary
        .legend()
        .into_iter()
        .map(|(sign, meaning)| format!("{sign}: {meaning}"));
    let warnings = summary.about.warnings.iter().cloned();
    let data = json!({
        "name": summary.name,
        "description": summary.description,
        "headline": summary.headline,
        "which": which(summary),
        "numbers": key_numbers(summary),
        "conclusions": summary.conclusions,
        "tests": summary.tests,
        "warnings": warnings.chain(summary.limits_reached()).collect_vec(),
        "violated": summary.variants.iter().flat_map(|it| &it.broken).unique().collect_vec(),
        "interrupted": summary.interrupted,
        "has_intervals": summary.is_random,
        "rows": table.rows,
        "constant": table.constant,
        "notes": notes.collect_vec(),
        "charts": charts,
    });
    let sheet = Sheet {
        title: "Huddle study",
        body: include_str!("study.html"),
        style: include_str!("study.css"),
        script: include_str!("study.js"),
        modules: &[],
    };
    composed(&sheet, &data, "")
}

/// The range of the means of the main metrics in which variants differ most. A success rate below
/// 100% comes first.
fn key_numbers(summary: &StudySummary) -> Vec<KeyNumber> {
    let ranges = summary.main_metrics.iter().filter_map(|key| {
        let metric = metric::find(key)?;
        let shown = summary.variants.iter().filter(|variant| variant.shows(key));
        let (low, high) = match shown.filter_map(|variant| variant.mean(key)).minmax() {
            MinMaxResult::NoElements => return None,
            MinMaxResult::OneElement(mean) => (mean, mean),
            MinMaxResult::MinMax(low, high) => (low, high),
        };
        let weight = match metric.unit {
            Unit::Boolean if low < 1.0 => f64::INFINITY,
            Unit::Boolean => -1.0,
            _ => (high - low) / high.abs().max(low.abs()).max(f64::MIN_POSITIVE),
        };
        let value = [low, high]
            .map(|mean| metric.unit.text(mean))
            .iter()
            .dedup()
            .join(" to ");
        let label = metric.label(key);
        Some((weight, KeyNumber { label, value }))
    });
    ranges
        .sorted_by(|(one, _), (other, _)| other.total_cmp(one))
        .map(|(_, number)| number)
        .take(KEY_NUMBERS)
        .collect()
}
