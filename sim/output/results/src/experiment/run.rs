//! One run of an experiment: a row of `runs.csv`.
//!
//! A row has the metrics of its run's `summary.json`, whatever the verdict: a mean that left out the
//! runs that fail would say nothing where they do. The exceptions are what would only reflect the
//! moment at which a run was stopped:
//!
//! | the run | its row |
//! |---|---|
//! | never stops sending | has no cost |
//! | oscillates | is not `optimal` and has no `optimality`, even if its cycle passes the optimum |

use std::collections::BTreeMap;

use super::Study;
use huddle_facets::Facets;
use huddle_problem::metric::Metrics;
use huddle_problem::model::order::OrderItems;
use huddle_problem::outcome::Verdict;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

/// The metrics that add up traffic. A run that is stopped earlier has less.
pub const TRAFFIC: [&str; 7] = [
    "messages",
    "bytes",
    "messages_per_edge",
    "hops",
    "transmissions",
    "transmitted_bytes",
    "frame_collisions",
];

/// The keys of a summary which say that a search reached its limit.
const LIMITS: [&str; 2] = ["decision_budget_exhausted", "retention_capped"];

/// The result of a run. Its variant and its problem follow from its number.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Run {
    /// Its number, from 0.
    pub run: u64,
    /// The seed with which `huddle run` repeats it.
    pub seed: u64,
    /// Whether the result depends on the seed.
    pub is_random: bool,
    /// The verdict of a run, or the status of a solver.
    pub verdict: String,
    /// A hash of the stitching; `None` for jobs.
    pub outcome: Option<u32>,
    /// Whether all expectations of the scenario were met; `None` if it has none.
    pub expectations_met: Option<bool>,
    /// Whether a search reached its limit, so that there may be a better stitching or fewer
    /// messages.
    pub limit_reached: bool,
    /// The invariants that it violated, separated by spaces.
    pub broken: String,
    /// The warnings that no earlier run of its process gave, separated by tabs.
    pub warnings: String,
    /// Wall-clock seconds. Other runs may have used the machine at the same time.
    pub wall_seconds: f64,
    /// The means that its nodes have recorded, by name, as JSON. No plan says which there will be.
    pub recorded: String,
    /// The metrics of its [`Study`], in their order.
    pub values: Vec<Option<f64>>,
}

impl Run {
    /// The row of a run, from the contents of its `summary.json`. `keys` are the metrics of the
    /// study, which these facets declare.
    pub fn of(summary: &Json, keys: &[String], facets: Facets) -> Self {
        let list = |key: &str| summary[key].as_array().into_iter().flatten();
        let broken = list("properties")
            .filter(|invariant| invariant["ok"] == false)
            .filter_map(|invariant| invariant["name"].as_str())
            .join(" ");
        // The stitching names only one holder of each request node.
        let holders: String = ["stitching", "held_elsewhere"]
            .iter()
            .filter_map(|key| Some(summary.get(key)?.to_string()))
            .collect();
        let metrics = facets.metrics().read(summary);
        Self {
            run: 0,
            seed: summary["seed"].as_u64().unwrap_or_default(),
            is_random: true,
            verdict: summary["verdict"].as_str().unwrap_or_default().to_owned(),
            outcome: summary
                .get("stitching")
                .map(|_| crc32fast::hash(holders.as_bytes())),
            expectations_met: list("expectations")
                .map(|expectation| expectation["ok"] == true)
                .reduce(|all, ok| all && ok),
            limit_reached: LIMITS.into_iter().any(|limit| summary[limit] == true),
            broken,
            warnings: String::new(),
            wall_seconds: summary["measured"]["wall_seconds"]
                .as_f64()
                .unwrap_or_default(),
            recorded: summary
                .get("recorded")
                .map(Json::to_string)
                .unwrap_or_default(),
            values: keys
                .iter()
                .map(|key| comparable_value(summary, &metrics, key))
                .collect(),
        }
    }

    /// Whether it has any metric. A solver that gave up has none.
    pub(super) fn has_result(&self) -> bool {
        self.values.iter().any(Option::is_some)
    }
}

/// The study with a metric for each name that any of its runs has recorded. The runs get their values.
pub(super) fn with_recorded(study: &Study, runs: &mut [Run]) -> Study {
    let means = |run: &Run| -> BTreeMap<String, f64> {
        let means: BTreeMap<String, f64> = serde_json::from_str(&run.recorded).unwrap_or_default();
        means
            .into_iter()
            .map(|(name, mean)| (format!("recorded.{name}"), mean))
            .collect()
    };
    let means = runs.iter().map(means).collect_vec();
    let keys = means.iter().flat_map(BTreeMap::keys).unique().ordered();
    let keys = keys
        .filter(|key| study.position(key).is_none())
        .cloned()
        .collect_vec();
    for (run, means) in runs.iter_mut().zip(&means) {
        run.values
            .extend(keys.iter().map(|key| means.get(key).copied()));
    }
    let mut study = study.clone();
    study.metrics.extend(keys);
    study
}

/// A metric by the rules in the head of this module.
fn comparable_value(summary: &Json, metrics: &Metrics, key: &str) -> Option<f64> {
    let value = |key: &str| metrics.get(key).copied().flatten();
    // Solvers and runs of jobs have no such metric. After a disagreement the nodes are quiescent, so
    // the traffic is final.
    let never_stops =
        value("converged") == Some(0.0) && summary["verdict"] != Verdict::Disagreement.name();
    if never_stops && TRAFFIC.contains(&key) {
        return None;
    }
    if summary["verdict"] == Verdict::Oscillating.name() {
        match key {
            "optimal" => return Some(0.0),
            "optimality" => return None,
            _ => {}
        }
    }
    // If no job was interrupted, none was lost or down. Only the median outage is undefined.
    let is_undisrupted =
        summary["jobs"].is_object() && value("disturbed.interrupted").unwrap_or(0.0) == 0.0;
    let is_zero =
        is_undisrupted && key.starts_with("disturbed.") && key != "disturbed.median_outage_ms";
    value(key).or(is_zero.then_some(0.0))
}
