//! One run of an experiment: a row of `runs.csv`.

use huddle_problem::metric;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

/// The result of a run. What was varied follows from its number.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Run {
    /// Its number, from 0.
    pub run: u64,
    /// The seed.
    pub seed: u64,
    /// Whether the result depends on the seed.
    pub drawn: bool,
    /// The verdict of a run, or the status of a solver.
    pub verdict: String,
    /// The same number for all runs with the same stitching; empty for jobs.
    pub outcome: Option<u32>,
    /// Whether all expectations of the scenario were met; empty if there is none.
    pub expectations_met: Option<bool>,
    /// Whether a search reached its limit, so that there may be a better stitching or fewer
    /// messages.
    pub limit_reached: bool,
    /// The properties that it did not keep, separated by spaces.
    pub broken: String,
    /// The warnings that no earlier run of its process gave, separated by tabs.
    #[serde(rename = "notices")]
    pub warnings: String,
    /// Wall-clock seconds. Other runs may have used the machine at the same time.
    pub wall_seconds: f64,
    /// The metrics of its [`Study`](super::Study), in their order.
    pub values: Vec<Option<f64>>,
}

impl Run {
    /// The row of a run, from the contents of its `summary.json`. `metrics` are the keys of the
    /// values.
    pub fn of(summary: &Json, metrics: &[String]) -> Self {
        let found = metric::read(summary);
        let list = |key: &str| {
            summary[key]
                .as_array()
                .map(Vec::as_slice)
                .unwrap_or_default()
        };
        let limits = [
            "decision_budget_exhausted",
            "retention_capped",
            "ceiling_budget_exhausted",
        ];
        let broken = list("properties")
            .iter()
            .filter(|property| property["ok"] == false);
        let broken: Vec<&str> = broken
            .filter_map(|property| property["name"].as_str())
            .collect();
        // Two outcomes are equal only if the stitchings of all parts are.
        let parts: String = list("parts")
            .iter()
            .map(|part| part["stitching"].to_string())
            .sorted()
            .collect();
        let expectations = list("expectations");
        // Where nothing disturbed jobs, none was lost or down. Only the median of their outages is
        // missing.
        let interrupted = summary["disturbed"]["interrupted"].as_u64().unwrap_or(0);
        let is_calm = summary["jobs"].is_object() && interrupted == 0;
        let is_zero = |key: &str| {
            is_calm && key.starts_with("disturbed.") && key != "disturbed.median_outage_ms"
        };
        Self {
            run: 0,
            seed: summary["seed"].as_u64().unwrap_or_default(),
            drawn: true,
            verdict: summary["verdict"].as_str().unwrap_or_default().to_owned(),
            outcome: summary
                .get("parts")
                .map(|_| crc32fast::hash(parts.as_bytes())),
            expectations_met: (!expectations.is_empty()).then(|| {
                expectations
                    .iter()
                    .all(|expectation| expectation["ok"] == true)
            }),
            limit_reached: limits.into_iter().any(|limit| summary[limit] == true),
            broken: broken.join(" "),
            warnings: String::new(),
            wall_seconds: summary["measured"]["wall_seconds"]
                .as_f64()
                .unwrap_or_default(),
            values: metrics
                .iter()
                .map(|key| {
                    found
                        .get(key)
                        .copied()
                        .flatten()
                        .or(is_zero(key).then_some(0.0))
                })
                .collect(),
        }
    }
}
