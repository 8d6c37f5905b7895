//! Runs of one plan with different seeds, as `huddle run --seeds` makes them: a study with a
//! single variant.

use std::io;
use std::path::Path;

use huddle_facets::Facets;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Plan;
use indexmap::IndexMap;
use serde::Serialize;
use serde_json::Value as Json;

use super::results::{About, Results, StudySummary};
use super::run::Run;
use super::study::{Study, metrics_of};

/// The most different outcomes, and the most cycles, that are kept.
const MAX_OUTCOMES: usize = 1_000;
const MAX_CYCLES: usize = 10;

/// The runs so far.
#[derive(Clone, Debug)]
pub struct Repetition {
    study: Study,
    /// What is known beside the runs.
    known: StudySummary,
    is_random: bool,
    runs: Vec<Run>,
    outcomes: IndexMap<u32, OutcomeCount>,
}

/// A stitching, and how often runs ended with it.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OutcomeCount {
    /// The same number as in `runs.csv`.
    pub outcome: u32,
    /// Number of runs.
    pub runs: u64,
    /// The lowest seed.
    pub first_seed: u64,
    /// The headline stitching.
    pub stitching: Json,
    /// Its welfare, in credits.
    pub welfare: Json,
    /// Whether all request nodes but the optional ones are stitched.
    pub complete: Json,
    /// Whether every hard condition is met.
    pub valid: Json,
}

impl Repetition {
    /// No runs yet, of so many.
    pub fn new(plan: &Plan, runs: u64) -> Self {
        let metrics = metrics_of(plan, false);
        let study = Study {
            facets: Facets::of(&plan.sections),
            name: plan.name.clone(),
            seeds: runs,
            metrics,
            ..Study::default()
        };
        let about = About {
            strategy: Some(plan.bidding.strategy.clone()),
            ..About::of(plan)
        };
        let known = StudySummary {
            about,
            ..StudySummary::default()
        };
        Self {
            study,
            known,
            is_random: plan.depends_on_seed(),
            runs: Vec::new(),
            outcomes: IndexMap::new(),
        }
    }

    /// Adds a run, by the contents of its `summary.json`. An interrupted one is left out.
    pub fn add(&mut self, summary: &impl Serialize) {
        let summary = serde_json::to_value(summary).unwrap_or_default();
        if summary["partial"] == true {
            return;
        }
        let run = Run::of(&summary, &self.study.metrics, self.study.facets);
        if let Some(outcome) = run.outcome {
            let count = self
                .outcomes
                .entry(outcome)
                .or_insert_with(|| OutcomeCount {
                    outcome,
                    runs: 0,
                    first_seed: run.seed,
                    stitching: summary["stitching"].clone(),
                    welfare: summary["welfare"].clone(),
                    complete: summary["complete"].clone(),
                    valid: summary["valid"].clone(),
                });
            count.runs += 1;
        }
        let cycle = serde_json::from_value(summary["cycle"].clone());
        if let Some(cycle) = cycle.ok().filter(|_| self.known.cycles.len() < MAX_CYCLES) {
            self.known.cycles.insert(run.seed, cycle);
        }
        let number = run.seed.wrapping_sub(self.known.about.first_seed);
        self.runs.push(Run {
            run: number,
            is_random: self.is_random,
            ..run
        });
    }

    /// The name of the scenario.
    pub fn name(&self) -> &str {
        &self.study.name
    }

    /// Whether no run has finished.
    pub fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// The statistics of all runs. With a folder, also writes their tables.
    ///
    /// # Errors
    /// When a file cannot be written; the error names it.
    pub fn results(&self, folder: Option<&Path>) -> io::Result<Results> {
        let outcomes = self
            .outcomes
            .values()
            .ordered_by_key(|outcome| std::cmp::Reverse(outcome.runs));
        let outcomes = outcomes.take(MAX_OUTCOMES).cloned().collect();
        let interrupted = self.study.seeds.saturating_sub(self.runs.len() as u64);
        let known = StudySummary {
            outcomes,
            interrupted,
            ..self.known.clone()
        };
        Results::of(
            &self.study,
            self.runs.iter().cloned().map(Ok),
            known,
            folder,
        )
    }
}
