//! What an experiment consists of: variants of scenarios, problems and seeds.

use std::path::PathBuf;

use huddle_problem::metric::{self, METRICS, Metric, Section};
use huddle_problem::plan::Plan;
use huddle_scenario::parameter_name;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::CONTENDER;
use super::design::Design;
use super::factor::{Factor, StudyError, refuse};
use super::run::Run;
use crate::expectation::OF_OPTIMUM;

/// The most runs of one study.
pub const MAX_RUNS: u64 = 1_000_000_000;

/// What a random container is drawn from.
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
    /// Number of problems that are drawn from each scenario; `None` for the scenario as it is.
    pub problems: Option<u64>,
    /// The fields that get a new seed for each problem, besides `run.seed`.
    pub draw: Vec<String>,
    /// Number of runs of each variant on each problem, with different seeds.
    pub seeds: u64,
    /// The keys of all metrics that some run may have. They are found out from the plans.
    #[serde(default)]
    pub metrics: Vec<String>,
    /// Whether some runs have no share of the optimum: their stitching is of fewer request nodes,
    /// or the optimum is not above 0. This is known once they are done.
    #[serde(skip)]
    pub lacks_optimality: bool,
}

/// What a run is about.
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

/// The short name of a field: `bidding.reach` for `bidding.strategy.contract_net.reach`.
fn plain(field: &str) -> String {
    let parameter = field
        .strip_prefix("bidding.strategy.")
        .and_then(|rest| rest.split_once('.'));
    let short = parameter.map(|(_, name)| format!("bidding.{name}"));
    short
        .filter(|short| parameter_name(short).is_some())
        .unwrap_or_else(|| field.to_owned())
}

impl Study {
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

    /// What a run is about.
    pub fn place(&self, run: u64) -> RunIndex {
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
    pub fn seed_offset(&self, place: RunIndex) -> u64 {
        let offset = place.repetition * self.all_problems();
        if self.design == Design::Grid {
            offset
        } else {
            offset * self.variants() + place.variant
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
        let all = all.filter_map(|(position, key)| Some((position, &**key, metric::find(key)?)));
        all.filter(|(.., metric)| self.is_main(metric))
    }

    /// Whether tables, charts and sentences show a metric. They show welfare, too, unless its share
    /// of the optimum says the same.
    pub fn is_main(&self, metric: &Metric) -> bool {
        let is_contest = |factor: &Factor| factor.field == CONTENDER;
        let has_share = || {
            self.position("optimality").is_some()
                && !self.lacks_optimality
                && self.factors.iter().all(is_contest)
        };
        metric.is_main || (metric.key == "welfare" && !has_share())
    }

    /// The last keys of a field: as few as tell it from the other fields that vary.
    pub fn short<'f>(&self, field: &'f str) -> &'f str {
        let others = self
            .factors
            .iter()
            .map(|factor| &factor.field)
            .filter(|other| *other != field);
        let mut ends = field.rmatch_indices('.').map(|(dot, _)| &field[dot..]);
        ends.find(|end| !others.clone().any(|other| other.ends_with(end)))
            .map_or(field, |end| &end[1..])
    }

    /// Checks the fields together.
    ///
    /// # Errors
    /// When a scenario is given twice, a field varies twice, is replaced or changes nothing, a grid
    /// has a range without steps, or there are too many runs.
    pub fn check(&self) -> Result<(), StudyError> {
        if let Some(path) = self
            .scenarios
            .iter()
            .duplicates_by(|path| path.canonicalize().unwrap_or((*path).clone()))
            .next()
        {
            return refuse(format!(
                "{} is given twice, so its runs would count twice",
                path.display()
            ));
        }
        for (position, Factor { field, levels }) in self.factors.iter().enumerate() {
            if self.factors[..position]
                .iter()
                .any(|other| plain(&other.field) == plain(field))
            {
                return refuse(format!("`{field}` varies twice"));
            }
            let is_within = |outer: &str| lies_within(field, outer);
            // A strategy that is set still says which parameters there are.
            for (set, _) in self
                .set
                .iter()
                .filter(|(set, _)| set != field || set != "bidding.strategy")
            {
                if plain(set) == plain(field) {
                    return refuse(format!("`{field}` is set, but it also varies"));
                } else if lies_within(set, field) && parameter_name(set).is_none() {
                    return refuse(format!(
                        "`{set}` is set, but the values of `{field}` would replace it"
                    ));
                }
            }
            let later = self.factors[position + 1..]
                .iter()
                .map(|other| other.field.as_str());
            let contenders = self
                .factors
                .iter()
                .find(|other| other.field == super::CONTENDER);
            let mut settings = contenders
                .and_then(|it| it.levels.listed())
                .into_iter()
                .flatten();
            let parameter = field
                .strip_prefix("bidding.")
                .or(field.strip_prefix("solvers."))
                .and_then(|path| path.rsplit('.').next());
            let sets = |contender: &&String| {
                parameter.is_some_and(|name| contender.contains(&format!(":{name}=")))
            };
            let drawn = self
                .draw
                .iter()
                .filter(|_| self.problems.is_some_and(|problems| problems > 1));
            if let Some(outer) = later
                .filter(|other| other != field)
                .find(|other| is_within(other))
            {
                return refuse(format!(
                    "`{outer}` would replace the values of `{field}`; let it vary first"
                ));
            } else if contenders.is_some() && field == "bidding.strategy" {
                return refuse(format!(
                    "the contenders would replace the values of `{field}`; list these strategies \
                     among them"
                ));
            } else if let Some(contender) = settings.find(sets) {
                return refuse(format!(
                    "the contender `{contender}` would replace the values of `{field}`"
                ));
            } else if drawn.map(String::as_str).any(is_within) {
                return refuse(format!(
                    "`{field}` varies, but it is also drawn anew for each problem"
                ));
            }
            let mut names = contenders
                .and_then(|it| it.levels.listed())
                .into_iter()
                .flatten();
            let is_used = names.any(|name| {
                field
                    .split('.')
                    .nth(1)
                    .is_none_or(|solver| name.contains(solver))
            });
            if UNREAD.iter().any(|unread| is_within(unread)) || is_within("solvers") && !is_used {
                return refuse(format!(
                    "`{field}` changes nothing in an experiment, so every value would give the \
                     same runs; `seeds` is the number of runs of each combination"
                ));
            }
            if self.design == Design::Grid && levels.listed().is_none() {
                return refuse(format!(
                    "`{field}` has a range without steps, which a grid cannot cover; add a step, \
                     or use a random or latin hypercube design"
                ));
            }
        }
        let is_drawn =
            |field| self.draw.contains(field) && self.problems.is_some_and(|problems| problems > 1);
        if let Some((field, _)) = self.set.iter().find(|(field, _)| is_drawn(field)) {
            return refuse(format!(
                "`{field}` is set, but it is also drawn anew for each problem"
            ));
        }
        match self.runs() {
            0..=MAX_RUNS => Ok(()),
            runs => refuse(format!(
                "{runs} runs are too many; at most {MAX_RUNS} are allowed"
            )),
        }
    }
}

/// The keys of all metrics that a run of this plan may have. With frameworks, the metrics of jobs
/// would be about hosts.
pub fn metrics_of(plan: &Plan, has_optimum: bool) -> Vec<String> {
    let jobs = plan
        .workload()
        .filter(|jobs| !jobs.kinds.is_empty() && plan.frameworks().is_empty());
    let resources = jobs
        .into_iter()
        .flat_map(|jobs| &jobs.resources)
        .map(|resource| &*resource.name);
    let resources: Vec<&str> = resources.collect();
    let frameworks: Vec<&str> = plan
        .frameworks()
        .iter()
        .map(|framework| &*framework.name)
        .collect();
    let keys = METRICS.iter().flat_map(|metric| {
        let (is_there, names) = match metric.section {
            Section::Run => (true, &resources),
            Section::Request => (plan.jobs().is_none(), &resources),
            Section::Jobs => (jobs.is_some(), &resources),
            Section::Frameworks => (true, &frameworks),
            Section::Clusters => (plan.mobility().is_some(), &resources),
        };
        match metric.key.contains('*') {
            true => names
                .iter()
                .map(|name| metric.key.replacen('*', name, 1))
                .collect(),
            false if is_there => vec![metric.key.to_string()],
            false => Vec::new(),
        }
    });
    keys.filter(|key: &String| has_optimum || !OF_OPTIMUM.contains(&key.as_str()))
        .collect()
}
