//! The results of a study: statistics of each variant, and how variants differ. `study.json`,
//! `variants.csv` and `runs.csv`.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use huddle_facets::Facets;
use huddle_problem::metric::{self, Unit};
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Plan;
use huddle_problem::wording::{count, counted};
use huddle_record::file::write_json;
use huddle_record::table::Table;
use huddle_record::{CycleSummary, FormatVersion};
use indexmap::IndexMap;
use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};

use super::contrast::{Contrast, MAX_CONTRASTS, contrasts};
use super::names::short_names;
use super::study::short_field;
use super::{
    CONFIDENCE, CandidatesSummary, Estimate, Factor, Levels, OptimumSummary, OutcomeCount, Run,
    Spread, Study, table,
};

/// The most runs that are kept for pairs and charts.
const MAX_RUNS_KEPT: u64 = 200_000;

/// The most variants that `study.json` and the screen list. `variants.csv` has all.
const MAX_VARIANTS_LISTED: usize = 10_000;

const ALL_EQUAL: &str = "all runs of a variant came out equal, so there are no intervals. Either \
                         nothing depends on the seed, or too few seeds were tried. For random \
                         latencies, use `--set network.latency=\"{uniform: [1ms, 10ms]}\"`; for \
                         other graphs or walks, `compare --problems`";

/// The results of a study.
#[derive(Clone, Debug)]
pub struct Results {
    /// What was varied, and how often it ran.
    pub study: Study,
    /// The statistics of all runs.
    pub summary: StudySummary,
    /// All runs in the order of their numbers; empty if there are more than 200,000.
    pub runs: Vec<Run>,
}

/// What the runs of a study have in common.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct About {
    /// The version of Huddle.
    pub version: String,
    /// Name of the strategy, if all runs have the same.
    pub strategy: Option<String>,
    /// `virtual`, `live`, or `virtual and live`.
    pub runtime: String,
    /// Number of container nodes; of the first problem, if there are several.
    pub nodes: usize,
    /// Number of edges of the container.
    pub edges: usize,
    /// The first seed.
    pub first_seed: u64,
    /// The transport of all runs that name none, if some would have another one on their own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transport: Option<String>,
    /// Warnings for the user, one sentence each.
    #[serde(rename = "notices")]
    pub warnings: Vec<String>,
}

/// `study.json`: the statistics of all runs. It can be read back without the contrasts, outcomes
/// and cycles; what a file of an earlier version lacks is then empty.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct StudySummary {
    /// The format of the files in its folder.
    #[serde(default = "FormatVersion::unstated")]
    pub format_version: FormatVersion,
    /// Name of the study, or of its scenario.
    pub name: String,
    /// One line for readers.
    pub description: String,
    /// The largest significant difference, as the title of a chart.
    pub headline: String,
    /// What the tests have shown, in a few sentences; the most important effect first.
    pub conclusions: Vec<String>,
    /// The names of these tests; `null` if nothing was tested.
    pub tests: Option<String>,
    /// The keys of the metrics that sentences, tables and charts show.
    pub main_metrics: Vec<String>,
    /// What all runs have in common.
    #[serde(flatten)]
    pub about: About,
    /// The fields that vary, with their values or the ends of their range.
    pub fields: IndexMap<String, Json>,
    /// By value, the short names that stand for long values in names and sentences.
    #[serde(skip_serializing_if = "IndexMap::is_empty")]
    pub short_names: IndexMap<String, String>,
    /// Number of problems of each variant.
    pub problems: u64,
    /// Number of runs of each variant on each problem.
    pub seeds: u64,
    /// Number of finished runs; all statistics are over these.
    pub runs: u64,
    /// Number of runs that are missing after an interrupt: they were cut short, or had not begun.
    pub interrupted: u64,
    /// Whether any run depends on its seed. If none does, there are no intervals.
    #[serde(rename = "drawn")]
    pub is_random: bool,
    /// The confidence level of intervals.
    pub confidence: f64,
    /// Number of variants.
    pub variants_total: u64,
    /// The variants; the first 10,000 if there are more.
    pub variants: Vec<VariantSummary>,
    /// Whether a run has violated an invariant, also one of a variant that is not listed.
    #[serde(skip)]
    pub is_broken: bool,
    /// The facets that declare its metrics.
    #[serde(skip)]
    pub facets: Facets,
    /// Each value of a field against its baseline, at each combination of the other fields.
    #[serde(skip_deserializing)]
    pub contrasts: Vec<Contrast>,
    /// The different stitchings of repeated runs, the most frequent first; at most 1,000.
    #[serde(skip_serializing_if = "Vec::is_empty", skip_deserializing)]
    pub outcomes: Vec<OutcomeCount>,
    /// The cycles of oscillating runs, by seed; at most 10.
    #[serde(skip_serializing_if = "IndexMap::is_empty", skip_deserializing)]
    pub cycles: IndexMap<u64, CycleSummary>,
    /// What is known of the problem, if all runs have the same and it was solved.
    #[serde(flatten)]
    pub problem: Option<ProblemSummary>,
    /// Wall-clock seconds per run, by variant. Other runs may have used the machine at the same
    /// time.
    pub measured: IndexMap<String, Spread>,
}

/// The results of a variant.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct VariantSummary {
    /// Its values or their short names, separated by commas.
    pub name: String,
    /// The values of the fields that vary.
    pub values: Vec<String>,
    /// Number of runs.
    pub runs: u64,
    /// Number of runs by verdict.
    pub verdicts: BTreeMap<String, u64>,
    /// Number of different outcomes; 0 for jobs.
    pub outcomes: usize,
    /// Number of runs that met all expectations; `null` if there are none.
    pub expectations_met: Option<u64>,
    /// Number of runs in which a search reached its limit.
    pub limit_reached: u64,
    /// The invariants that some run violated.
    pub broken: BTreeSet<String>,
    /// Each metric that at least one run has.
    pub metrics: IndexMap<String, MetricSummary>,
}

/// A metric over some runs.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct MetricSummary {
    /// The mean with its interval. If there are several problems, these are the sample: more runs
    /// on one problem are much alike.
    #[serde(flatten)]
    pub estimate: Estimate,
    /// The distribution over all runs.
    #[serde(flatten)]
    pub spread: Spread,
    /// Number of runs that lack it, such as those without a time to converge.
    pub missing: u64,
}

/// What is known of a problem.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ProblemSummary {
    /// The value of the best stitching, or a bound on it.
    pub optimum: Option<OptimumSummary>,
    /// Why no stitching is complete; `null` if one is, or if no reason was found in time.
    pub conflict: Option<ConflictSummary>,
    /// The candidates, if the solver `exhaustive` takes part.
    #[serde(skip_serializing_if = "Option::is_none", skip_deserializing)]
    pub candidates: Option<CandidatesSummary>,
}

/// Demands that no complete stitching can meet together.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ConflictSummary {
    /// The demands, in the words of the scenario format.
    pub demands: Vec<String>,
    /// Whether it is proven that the others can be met without any one of them.
    pub minimal: bool,
    /// Whether it is proven that no smaller set of demands conflicts.
    pub smallest: bool,
    /// Every conflict is proven to have at least this many demands.
    pub at_least: usize,
}

impl StudySummary {
    /// Name of its file.
    pub const FILE_NAME: &str = "study.json";

    /// The shortest suffix of a field that tells it from the other fields that vary.
    pub fn short_field<'f>(&self, field: &'f str) -> &'f str {
        short_field(field, self.fields.keys())
    }

    /// What stands for a value of a field in names and sentences.
    pub fn short_name<'v>(&'v self, value: &'v str) -> &'v str {
        self.short_names.get(value).map_or(value, String::as_str)
    }

    /// Puts short names into the texts of a summary that was written without them.
    pub(super) fn shorten_names(&mut self) {
        let lists = self.fields.values().map(Vec::<String>::deserialize);
        let lists = lists.filter_map(Result::ok).collect_vec();
        self.short_names = short_names(lists.iter().map(Vec::as_slice));
        let names = self.variants.iter_mut().map(|variant| &mut variant.name);
        let texts = chain!([&mut self.headline], &mut self.conclusions, names);
        // A value can be a part of a longer one.
        let longest_first = self
            .short_names
            .iter()
            .ordered_by_key(|(value, _)| Reverse(value.len()))
            .collect_vec();
        for text in texts {
            for (value, name) in &longest_first {
                *text = text.replace(*value, name);
            }
        }
    }

    /// In how many runs, and of which variants, a search reached its limit, as a sentence; `None`
    /// if none did.
    pub fn limits_reached(&self) -> Option<String> {
        let limited = self
            .variants
            .iter()
            .filter(|variant| variant.limit_reached > 0)
            .collect_vec();
        let runs = counted(
            limited.iter().map(|variant| variant.limit_reached).sum1()?,
            "run",
        );
        let which = match limited.len() {
            _ if self.variants.len() == 1 => String::new(),
            ..=3 => format!(
                " with {}",
                limited.iter().map(|variant| &variant.name).join("; ")
            ),
            many => format!(" of {many} variants"),
        };
        Some(format!(
            "A search reached its limit, such as `decision_budget`, in {runs}{which}. Results may \
             be worse than without it."
        ))
    }

    /// Adds a variant with its runs.
    fn add(&mut self, study: &Study, variant: VariantSummary, runs: &[Run]) {
        self.runs += variant.runs;
        for run in runs {
            for warning in run.warnings.split_terminator('\t') {
                let own = gist(warning);
                if self
                    .about
                    .warnings
                    .iter()
                    .any(|known| gist(known).starts_with(&own))
                {
                    continue;
                }
                // Its numbers can be different in other runs.
                let which = match study.variants() {
                    _ if !warning.contains(|it: char| it.is_ascii_digit()) => String::new(),
                    1 => format!(" (first seen with seed {})", run.seed),
                    _ => format!(" (first seen with {}, seed {})", variant.name, run.seed),
                };
                self.about.warnings.push(format!("{warning}{which}"));
            }
        }
        self.is_random |= is_sample(study, runs.iter());
        let walls = Spread::of(runs.iter().map(|run| run.wall_seconds))
            .filter(|_| self.measured.len() < 100);
        self.measured
            .extend(walls.map(|walls| (variant.name.clone(), walls)));
        let was_broken = self.is_broken;
        self.is_broken |= !variant.broken.is_empty();
        if self.variants.len() < MAX_VARIANTS_LISTED {
            self.variants.push(variant);
        } else if self.is_broken && !was_broken {
            let properties = variant.broken.iter().join(", ");
            self.about.warnings.push(format!(
                "runs with {} break {properties}; runs.csv has all runs",
                variant.name
            ));
        }
    }
}

/// A warning without its amounts. Of all with the same gist, only the first is shown.
pub(super) fn gist(warning: &str) -> String {
    let is_digit = |character: char| character.is_ascii_digit();
    // A further amount is often left out if it is 0: `…, and full queues dropped 3 frames`.
    let clauses = warning
        .split(". ")
        .flat_map(|sentence| sentence.split(", "));
    let clauses = clauses.filter(|it| !(it.starts_with("and ") && it.contains(is_digit)));
    let mut words = Vec::new();
    let mut follows_number = false;
    for word in clauses.flat_map(str::split_whitespace) {
        let is_number = word.starts_with(is_digit);
        // The unit or the plural after a number changes with it.
        if !is_number && !follows_number {
            words.push(word.trim_end_matches('.').replace(is_digit, ""));
        }
        follows_number = is_number;
    }
    words.join(" ")
}

impl About {
    /// What is known from the plan of the first variant.
    pub fn of(plan: &Plan) -> Self {
        Self {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            strategy: None,
            runtime: plan.run.runtime.name().to_owned(),
            nodes: plan.instance.container.len(),
            edges: plan.instance.container.edges().len(),
            first_seed: plan.run.seed,
            transport: None,
            warnings: huddle_scenario::shareable_warnings(plan),
        }
    }
}

impl Results {
    /// Reads all runs once, in the order of their numbers. With a folder, also writes `runs.csv`,
    /// `runs.parquet` and `variants.csv`. `known` has what is known beside the runs.
    ///
    /// # Errors
    /// What reading a run or writing a file refuses.
    pub fn of<E: From<io::Error>>(
        study: &Study,
        runs: impl Iterator<Item = Result<Run, E>>,
        known: StudySummary,
        folder: Option<&Path>,
    ) -> Result<Self, E> {
        // Tables need their columns first. The runs of a larger study are not kept, so it has only those
        // that `expect` names.
        let mut runs = runs;
        let mut first = Vec::new();
        if study.runs() <= MAX_RUNS_KEPT {
            first = runs.by_ref().collect::<Result<_, E>>()?;
        }
        let study = &super::run::with_recorded(study, &mut first).shareable();
        let runs = first.into_iter().map(Ok).chain(runs);
        let mut table = folder
            .map(|folder| table::runs(folder, study))
            .transpose()?;
        let mut variants = folder
            .map(|folder| table::variants(folder, study))
            .transpose()?;
        let mut summary = known;
        summary.short_names = short_names(study.factors.iter().filter_map(|it| it.levels.listed()));
        let mut kept = Vec::new();
        for (variant, own) in
            &runs.chunk_by(|run| run.as_ref().map_or(0, |run| study.index(run.run).variant))
        {
            let own: Vec<Run> = own.try_collect()?;
            let row = (variant, VariantSummary::of(study, variant, &own, &summary));
            if let (Some(table), Some(variants)) = (&mut table, &mut variants) {
                for run in &own {
                    table.push(run)?;
                }
                variants.push(&row)?;
            }
            summary.add(study, row.1, &own);
            if study.runs() <= MAX_RUNS_KEPT {
                kept.extend(own);
            }
        }
        table.map(Table::finish).transpose()?;
        variants.map(Table::finish).transpose()?;
        if let Some(optimum) = summary.problem.as_mut().and_then(|it| it.optimum.as_mut()) {
            optimum.raise_best_known(study, &kept);
        }
        let lacks_optimality = kept
            .iter()
            .filter(|run| study.value(run, "welfare").is_some())
            .any(|run| study.value(run, "optimality").is_none());
        let study = &Study {
            lacks_optimality,
            nonzero: Study::nonzero_in(&summary.variants),
            superseded: Study::superseded_in(&summary.variants),
            ..study.clone()
        };
        let fields = study
            .factors
            .iter()
            .map(|Factor { field, levels }| match levels {
                Levels::List(values) => (field.clone(), json!(values)),
                Levels::Between { .. } => (field.clone(), json!(levels)["between"].take()),
            });
        let contrasts = contrasts(study, &kept);
        if contrasts.is_none() {
            summary.about.warnings.push(format!(
                "there are more than {} pairs of variants, so no differences are tested; \
                 runs.parquet has all runs",
                count(MAX_CONTRASTS as u64)
            ));
        }
        let mut summary = StudySummary {
            facets: study.facets,
            name: study.name.clone(),
            description: study.description.clone(),
            fields: fields.collect(),
            problems: study.all_problems(),
            seeds: study.seeds,
            confidence: CONFIDENCE,
            variants_total: study.variants(),
            main_metrics: study
                .main_metrics()
                .map(|(_, key, _)| key.to_owned())
                .collect(),
            contrasts: contrasts.unwrap_or_default(),
            ..summary
        };
        let lacking = summary.lacking_efforts();
        summary.about.warnings.extend(lacking);
        if !summary.is_random && summary.seeds > 1 {
            summary.about.warnings.push(ALL_EQUAL.to_owned());
        }
        if study.runs() > MAX_RUNS_KEPT {
            let most = count(MAX_RUNS_KEPT);
            let warning = format!(
                "with more than {most} runs, no differences are tested and no `ecdf` is drawn; \
                 runs.parquet has all runs"
            );
            summary.about.warnings.push(warning);
        }
        summary.headline = summary.headline(&[]);
        summary.conclusions = summary.conclude();
        summary.tests = summary.describe_tests();
        Ok(Self {
            study: study.clone(),
            summary,
            runs: kept,
        })
    }

    /// Writes `study.json` into a folder.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, folder: &Path) -> io::Result<()> {
        write_json(&folder.join(StudySummary::FILE_NAME), &self.summary)
    }
}

impl VariantSummary {
    /// The mean of a metric, if some run has it.
    pub fn mean(&self, key: &str) -> Option<f64> {
        Some(self.metrics.get(key)?.estimate.mean)
    }

    /// How many runs have a metric: `2 of 12`. `None` if all do, or none. A run that does not
    /// converge has no time to converge, so the mean is that of the others.
    pub fn part_with(&self, key: &str) -> Option<String> {
        let missing = self.metrics.get(key)?.missing;
        (missing > 0).then(|| {
            format!(
                "{} of {}",
                count(self.runs.saturating_sub(missing)),
                count(self.runs)
            )
        })
    }

    /// Whether a metric is a censored time, and so a lower bound: for instance, some jobs still wait.
    pub fn has_waiting(&self, key: &str) -> bool {
        let waits = |jobs| {
            self.metrics
                .get(jobs)
                .is_some_and(|waiting| waiting.spread.max > 0.0)
        };
        metric::censored_by(key).iter().any(waits)
    }

    fn of(study: &Study, variant: u64, runs: &[Run], summary: &StudySummary) -> Self {
        let values = study.values(variant);
        let mut verdicts = BTreeMap::new();
        for run in runs {
            *verdicts.entry(run.verdict.clone()).or_default() += 1;
        }
        let expects = runs.iter().any(|run| run.expectations_met.is_some());
        let count =
            |judge: &dyn Fn(&Run) -> bool| runs.iter().filter(|run| judge(run)).count() as u64;
        let metric = |(position, key): (usize, &String)| {
            Some((key.clone(), metric_of(study, runs, position)?))
        };
        Self {
            name: values.iter().map(|it| summary.short_name(it)).join(", "),
            values,
            runs: runs.len() as u64,
            verdicts,
            outcomes: runs
                .iter()
                .filter_map(|run| run.outcome)
                .collect::<BTreeSet<_>>()
                .len(),
            expectations_met: expects.then(|| count(&|run| run.expectations_met == Some(true))),
            limit_reached: count(&|run| run.limit_reached),
            broken: runs
                .iter()
                .flat_map(|run| run.broken.split_whitespace())
                .map(str::to_owned)
                .collect(),
            metrics: study
                .metrics
                .iter()
                .enumerate()
                .filter_map(metric)
                .collect(),
        }
    }
}

/// A metric over the runs that have it; `None` if their mean would mislead.
fn metric_of(study: &Study, runs: &[Run], position: usize) -> Option<MetricSummary> {
    let metric = study.facets.metrics().find(&study.metrics[position])?;
    let values = runs
        .iter()
        .filter_map(|run| Some((run.run, run.values[position]?)))
        .collect_vec();
    let units = by_unit(study, values.iter().copied());
    let is_sample = is_sample(study, runs.iter());
    let problems = runs.iter().map(|run| study.index(run.run).problem).dedup();
    let estimate = match metric.unit {
        // The runs for which it is known would be a biased sample.
        Unit::Boolean if values.len() < runs.len() => return None,
        Unit::Boolean => Estimate::share(units.iter().sum(), units.len() as u64, is_sample),
        // Problems differ in what they are worth. A strategy that only solves the rich ones would
        // seem to beat the optimum.
        Unit::Credits if units.len() < problems.count() => return None,
        _ => Estimate::mean(&units, is_sample),
    };
    Some(MetricSummary {
        estimate: estimate?,
        spread: Spread::of(values.iter().map(|(_, value)| *value))?,
        missing: (runs.len() - values.len()) as u64,
    })
}

/// Whether runs are a random sample, which they are if those of a variant differ. The plan cannot
/// tell: jobs from a file give equal runs, and a strategy may have random numbers of its own. With
/// one run of each variant nothing can differ, so the answer is whether any run claims to be
/// random. Several problems are always a sample.
pub(super) fn is_sample<'r>(study: &Study, mut runs: impl Iterator<Item = &'r Run>) -> bool {
    let mut first = BTreeMap::new();
    let mut count = 0;
    let mut is_random = false;
    let differ = runs.any(|run| {
        count += 1;
        is_random |= run.is_random;
        *first
            .entry(study.index(run.run).variant)
            .or_insert(&run.values)
            != &run.values
    });
    differ || study.all_problems() > 1 || (is_random && count == first.len())
}

/// The mean of each unit of the sample: the problems or, if there is only one, the seeds.
pub(super) fn by_unit(study: &Study, values: impl Iterator<Item = (u64, f64)>) -> Vec<f64> {
    let mut units: BTreeMap<u64, (f64, f64)> = BTreeMap::new();
    for (run, value) in values {
        let place = study.index(run);
        let unit = if study.all_problems() > 1 {
            place.problem
        } else {
            place.repetition
        };
        let (sum, size) = units.entry(unit).or_default();
        *sum += value;
        *size += 1.0;
    }
    units.into_values().map(|(sum, size)| sum / size).collect()
}
