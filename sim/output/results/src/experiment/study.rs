//! What an experiment consists of: variants of scenarios, problems and seeds.

use std::path::PathBuf;

use huddle_facets::market::jobs::superseded_metrics;
use huddle_facets::{Facets, best_known};
use huddle_problem::metric::{Aspect, Metric, Unit};
use huddle_problem::plan::Plan;
use huddle_scenario::parameter_name;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::CONTENDER;
use super::design::Design;
use super::error::StudyError;
use super::factor::Factor;
use super::run::Run;
use crate::expectation::OF_OPTIMUM;

/// The most runs of one study.
pub const MAX_RUNS: u64 = 1_000_000_000;

/// The field with the seed of a random container.
pub const CONTAINER_SEED: &str = "container.seed";

/// Fields that an experiment does not read. Their values would give the same runs again.
const UNREAD: [&str; 4] = ["name", "description", "run.repeat", "expect.runs"];

/// The fields of scenarios that vary, and how often each variant runs. Run number
/// `(variant × problems + problem) × seeds + k` is the k-th run of a variant on a problem.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Study {
    /// Its name, and that of its folder.
    pub name: String,
    /// One line for its readers.
    pub description: String,
    /// The scenario files. Each has a problem of its own.
    pub scenarios: Vec<PathBuf>,
    /// Fields with the same new value in all runs, and these values as YAML.
    pub set: Vec<(String, String)>,
    /// The first seed, in place of that of the scenario.
    pub seed: Option<u64>,
    /// The fields that vary. [`CONTENDER`](super::CONTENDER) is a strategy or a solver.
    pub factors: Vec<Factor>,
    /// Which combinations of values to run.
    pub design: Design,
    /// Number of problems that are generated from each scenario; `None` for the scenario as it is.
    pub problems: Option<u64>,
    /// The fields that get a new seed for each problem, besides `run.seed`.
    pub draw: Vec<String>,
    /// Number of runs of each variant on each problem, with different seeds.
    pub seeds: u64,
    /// The keys of all metrics that some run may have. They are found out from the plans.
    #[serde(default)]
    pub metrics: Vec<String>,
    /// Whether its runs differ in the metrics that have best known values. That, too, is found out from
    /// the plans.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ratios_differ: bool,
    /// Whether some runs have no optimality: they are invalid or stitch fewer request nodes than the
    /// optimum, or that is not proven or not above 0. This is known once they are done.
    #[serde(skip)]
    pub lacks_optimality: bool,
    /// Those of [`Study::SHOWN_UNLESS_ZERO`] that are above 0 in some run. This, too, is known once
    /// they are done.
    #[serde(skip)]
    pub nonzero: Vec<&'static str>,
    /// The main metrics that others replace in this study, as `spending` replaces `revenue` in a
    /// purchase. This is known at the same time.
    #[serde(skip)]
    pub superseded: Vec<&'static str>,
    /// The facets that declare its metrics.
    #[serde(skip)]
    pub facets: Facets,
}

/// The coordinates of a run in its study.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct RunIndex {
    /// Number of the variant, from 0.
    pub variant: u64,
    /// Number of the problem, from 0.
    pub problem: u64,
    /// Number of the run on this problem, from 0.
    pub repetition: u64,
}

/// Whether a field is another one, or a part of it.
fn lies_within(field: &str, outer: &str) -> bool {
    field
        .strip_prefix(outer)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

/// The canonical name of a field: `bidding.reach` for `bidding.strategy.contract_net.reach`.
fn canonical(field: &str) -> String {
    let parameter = field
        .strip_prefix("bidding.strategy.")
        .and_then(|rest| rest.split_once('.'));
    let short = parameter.map(|(_, name)| format!("bidding.{name}"));
    short
        .filter(|short| parameter_name(short).is_some())
        .unwrap_or_else(|| field.to_owned())
}

impl Study {
    /// The metrics that are main ones only in the studies in which they are not always 0.
    pub const SHOWN_UNLESS_ZERO: [&str; 4] = [
        "held_twice",
        "held_twice_ms",
        "frame_collisions",
        "channel_busy",
    ];

    /// The [`nonzero`](Self::nonzero) metrics of a study with these results.
    pub fn nonzero_in(variants: &[super::VariantSummary]) -> Vec<&'static str> {
        let mut keys = Self::SHOWN_UNLESS_ZERO.to_vec();
        keys.retain(|key| variants.iter().any(|it| it.mean(key) > Some(0.0)));
        keys
    }

    /// The [`superseded`](Self::superseded) metrics of a study with these results.
    pub fn superseded_in(variants: &[super::VariantSummary]) -> Vec<&'static str> {
        superseded_metrics(|key| variants.iter().filter_map(|it| it.mean(key)).collect())
    }

    /// Number of variants, that is, combinations of values.
    pub fn variants(&self) -> u64 {
        self.design.points(&self.factors)
    }

    /// Number of problems of each variant.
    pub fn all_problems(&self) -> u64 {
        (self.scenarios.len().max(1) as u64).saturating_mul(self.problems.unwrap_or(1))
    }

    /// Number of runs of each variant.
    pub fn runs_each(&self) -> u64 {
        self.all_problems().saturating_mul(self.seeds)
    }

    /// Number of runs.
    pub fn runs(&self) -> u64 {
        self.variants().saturating_mul(self.runs_each())
    }

    /// The variant, problem and repetition of a run.
    pub fn index(&self, run: u64) -> RunIndex {
        let variant = run / self.runs_each();
        let rest = run % self.runs_each();
        RunIndex {
            variant,
            problem: rest / self.seeds,
            repetition: rest % self.seeds,
        }
    }

    /// What to add to the seed of a problem for a run. All combinations of a grid have the same
    /// seeds. Random ones may have the same values by chance, so each has seeds of its own:
    /// otherwise the same run could count twice.
    pub fn seed_offset(&self, index: RunIndex) -> u64 {
        let offset = index.repetition * self.all_problems();
        if self.design == Design::Grid {
            offset
        } else {
            offset * self.variants() + index.variant
        }
    }

    /// The values of a variant as YAML, one per factor.
    pub fn values(&self, variant: u64) -> Vec<String> {
        self.design.values(&self.factors, variant)
    }

    /// The position of a metric among the values of a run.
    pub fn position(&self, metric: &str) -> Option<usize> {
        self.metrics.iter().position(|key| key == metric)
    }

    /// A metric of a run.
    pub fn value(&self, run: &Run, metric: &str) -> Option<f64> {
        run.values[self.position(metric)?]
    }

    /// The metrics that tables and charts show, with their positions and keys.
    pub fn main_metrics(&self) -> impl Iterator<Item = (usize, &str, &'static Metric)> {
        let all = self.metrics.iter().enumerate();
        let all = all.filter_map(|(position, key)| {
            Some((position, &**key, self.facets.metrics().find(key)?))
        });
        all.filter(|(.., metric)| self.is_main(metric))
    }

    /// Whether tables, charts and sentences show a metric. They show welfare, too, unless its share
    /// of the optimum says the same, and what is held twice if anything is. Over several scenarios,
    /// ratios to the best known values replace the amounts that grow with a problem.
    pub fn is_main(&self, metric: &Metric) -> bool {
        let is_contest = |factor: &Factor| factor.field == CONTENDER;
        let has_share = || {
            self.position("optimality").is_some()
                && !self.lacks_optimality
                && self.factors.iter().all(is_contest)
        };
        let is_replaced = || {
            let is_amount = matches!(metric.aspect, Aspect::Quality | Aspect::Effort)
                && metric.unit != Unit::Share;
            let mut compared = self.compared_metrics();
            self.scenarios.len() > 1
                && !self.ratios_differ
                && compared.any(|key| is_amount || key == metric.key)
        };
        match metric.key {
            key if Self::SHOWN_UNLESS_ZERO.contains(&key) => self.nonzero.contains(&key),
            key if is_replaced() || self.superseded.contains(&key) => false,
            "welfare" => !has_share(),
            // A radio sends a broadcast once, however many robots receive it.
            "bytes" if self.position("transmitted_bytes").is_some() => false,
            _ => metric.is_main,
        }
    }

    /// Whether any of its scenarios states best known values.
    pub(super) fn has_ratios(&self) -> bool {
        self.compared_metrics().next().is_some()
    }

    /// Warnings if its mean ratios may not say what they seem to.
    pub(super) fn doubts_about_ratios(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.ratios_differ {
            warnings.push(
                "Not all scenarios state `best_known` for the same metrics, so a mean ratio covers \
                 only those that do."
                    .to_owned(),
            );
        }
        let varied = |sections: &[&str]| {
            let mut fields = self.factors.iter().map(|factor| &factor.field);
            fields.find(|field| sections.iter().any(|it| lies_within(field, it)))
        };
        if self.has_ratios()
            && varied(&["best_known"]).is_none()
            && let Some(field) = varied(&["container", "request", "routes", "workload"])
        {
            warnings.push(format!(
                "All values of `{field}` are compared with the same `best_known`, which holds for \
                 one problem only."
            ));
        }
        warnings
    }

    /// The keys of the metrics that have such values.
    fn compared_metrics(&self) -> impl Iterator<Item = &str> {
        let keys = self.metrics.iter();
        keys.filter_map(|key| best_known::compared_metric(key))
    }

    /// Checks that the scenarios, the settings and the factors go together.
    ///
    /// # Errors
    /// When runs would count twice, the values of a field would be overwritten or ignored, or there
    /// are too many runs.
    pub fn check(&self) -> Result<(), StudyError> {
        let mut duplicates = self
            .scenarios
            .iter()
            .duplicates_by(|path| path.canonicalize().unwrap_or((*path).clone()));
        if let Some(path) = duplicates.next() {
            return Err(StudyError::DuplicateScenario(path.clone()));
        }
        for (position, factor) in self.factors.iter().enumerate() {
            self.check_against_factors(position)?;
            self.check_against_settings(&factor.field)?;
            self.check_against_contenders(&factor.field)?;
            if self.design == Design::Grid && factor.levels.listed().is_none() {
                return Err(StudyError::RangeInGrid(factor.field.clone()));
            }
        }
        let mut set = self.set.iter().map(|(field, _)| field);
        if let Some(field) = set.find(|field| self.problem_seeds().contains(field)) {
            return Err(StudyError::SetProblemSeed(field.clone()));
        }
        match self.runs() {
            0..=MAX_RUNS => Ok(()),
            runs => Err(StudyError::TooManyRuns(runs)),
        }
    }

    /// The fields that get a new seed for each problem; none if a scenario is only one problem.
    pub(super) fn problem_seeds(&self) -> &[String] {
        match self.problems {
            Some(2..) => &self.draw,
            _ => &[],
        }
    }

    fn check_against_factors(&self, position: usize) -> Result<(), StudyError> {
        let field = &self.factors[position].field;
        // Values are applied in the order of the factors.
        for Factor { field: later, .. } in &self.factors[position + 1..] {
            if canonical(later) == canonical(field) {
                return Err(StudyError::DuplicateFactor(later.clone()));
            }
            if lies_within(field, later) {
                return Err(StudyError::FactorReplaced(later.clone(), field.clone()));
            }
        }
        Ok(())
    }

    fn check_against_settings(&self, field: &str) -> Result<(), StudyError> {
        for (set, _) in &self.set {
            // A strategy that is set and varies still says which parameters there are.
            if set == field && set == "bidding.strategy" {
                continue;
            }
            if canonical(set) == canonical(field) {
                return Err(StudyError::SetAndVaried(field.to_owned()));
            }
            if lies_within(set, field) && parameter_name(set).is_none() {
                return Err(StudyError::SettingReplaced(set.clone(), field.to_owned()));
            }
        }
        let mut seeds = self.problem_seeds().iter();
        if seeds.any(|seed| lies_within(field, seed)) {
            return Err(StudyError::VariedProblemSeed(field.to_owned()));
        }
        if UNREAD.iter().any(|unread| lies_within(field, unread)) {
            return Err(StudyError::NoEffect(field.to_owned()));
        }
        Ok(())
    }

    fn check_against_contenders(&self, field: &str) -> Result<(), StudyError> {
        let contenders = self
            .factors
            .iter()
            .find(|factor| factor.field == CONTENDER)
            .and_then(|factor| factor.levels.listed())
            .unwrap_or_default();
        if !contenders.is_empty() && field == "bidding.strategy" {
            return Err(StudyError::StrategyAndContenders);
        }
        let parameter = field
            .strip_prefix("bidding.")
            .or(field.strip_prefix("solvers."))
            .and_then(|path| path.rsplit('.').next());
        if let Some(name) = parameter
            && let Some(contender) = contenders
                .iter()
                .find(|it| it.contains(&format!(":{name}=")))
        {
            return Err(StudyError::ContenderSetsFactor(
                contender.clone(),
                field.to_owned(),
            ));
        }
        // The settings of a solver matter only if it takes part.
        let solver = field.split('.').nth(1).unwrap_or_default();
        if lies_within(field, "solvers") && !contenders.iter().any(|it| it.contains(solver)) {
            return Err(StudyError::NoEffect(field.to_owned()));
        }
        Ok(())
    }
}

/// The last keys of a field: as few as tell it from the other `fields`.
pub(super) fn short_field<'f, 'o>(
    field: &'f str,
    fields: impl Iterator<Item = &'o String> + Clone,
) -> &'f str {
    let others = fields.filter(|other| *other != field);
    let mut suffixes = field.rmatch_indices('.').map(|(dot, _)| &field[dot..]);
    suffixes
        .find(|suffix| !others.clone().any(|other| other.ends_with(suffix)))
        .map_or(field, |suffix| &suffix[1..])
}

/// The keys of all metrics that a run of this plan may have.
pub fn metrics_of(plan: &Plan, has_optimum: bool) -> Vec<String> {
    let declared = Facets::of(&plan.sections).metrics().all();
    let keys = declared.iter().flat_map(|metric| metric.keys_in(plan));
    keys.filter(|key: &String| has_optimum || !OF_OPTIMUM.contains(&key.as_str()))
        .collect()
}
