//! Paired tests between two variants that differ in a single field.
//!
//! ```text
//! runs ──▶ pairs ──▶ differences by problem or seed ──▶ test ──▶ Holm-adjusted p-value
//! ```
//!
//! The runs of a pair have the same problem and seed, so the difficulty of a problem adds no noise.
//! A contrast never averages over other fields: a strategy that wins at one latency and loses at
//! another would come out as a tie. Each combination of the other fields has its own contrast.
//! So has each scenario, unless the scenarios themselves are the larger sample.

use huddle_problem::metric::{self, Metric, Unit};
use huddle_problem::outcome::Verdict;
use indexmap::IndexMap;
use itertools::Itertools;
use serde::Serialize;

use super::results::{by_unit, is_sample};
use super::statistics::{Difference, Estimate, Ratio, hedges, holm};
use super::{CONTENDER, Design, Factor, Run, Study};

/// The most contrasts of one study. Nobody reads more, and after the adjustment for so many tests
/// few would be significant.
pub(super) const MAX_CONTRASTS: usize = 1_000;

/// The most numbers of a field that are all tested. Of a longer range, neighbours say much the
/// same, and each further test costs the others power.
const MAX_NUMBERS_TESTED: usize = 5;

/// The key in [`Contrast::at`] that names the scenario.
pub(super) const SCENARIO: &str = "scenario";

/// The effect of one value of a field, against its baseline.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Contrast {
    /// The dotted path of the field.
    pub field: String,
    /// The baseline: its first value, or the first contender that is not a solver.
    pub from: String,
    /// The other value.
    pub to: String,
    /// The values of all other fields, which both variants share; and the `scenario`, if each of
    /// several is tested on its own.
    pub at: IndexMap<String, String>,
    /// Number of scenarios that the means are over.
    #[serde(skip)]
    pub(super) scenarios: usize,
    /// Number of pairs of runs.
    pub pairs: u64,
    /// Number of pairs in which a run stopped at a limit, unless both did after the same number of
    /// jobs.
    pub cut_pairs: u64,
    /// Each metric that at least one pair has.
    pub metrics: IndexMap<String, MetricContrast>,
}

/// The difference in one metric.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct MetricContrast {
    /// Number of pairs in which both runs have the metric.
    pub compared: u64,
    /// Whether no other run of the two variants has it. Only then are `from` and `to` the means of
    /// the variants, as in tables and charts.
    pub same_runs: bool,
    /// The mean of the baseline over the compared pairs.
    pub from: f64,
    /// The mean of the other variant over the compared pairs.
    pub to: f64,
    /// `to` minus `from`, with its test.
    #[serde(flatten)]
    pub difference: Difference,
    /// `to` divided by `from`; `null` unless both are significantly above 0.
    pub ratio: Option<Ratio>,
    /// The p-value, Holm-adjusted for the main metrics of all contrasts; `null` for other metrics.
    #[serde(rename = "p_corrected")]
    pub p_adjusted: Option<f64>,
    /// The effect size: Hedges' g.
    pub effect: Option<f64>,
    /// Whether the metric is a waiting time that is censored, because jobs still wait at the end of
    /// a run.
    pub has_waiting: bool,
    /// Whether the runs of some pair differ. The means can still be equal.
    #[serde(skip)]
    pub(super) differs: bool,
    /// In how many units of the sample the difference has the sign of its mean.
    #[serde(skip)]
    pub(super) agreeing: u64,
}

impl MetricContrast {
    /// Whether the difference is significant after the Holm adjustment.
    pub fn is_significant(&self) -> bool {
        let adjusted = Difference {
            p: self.p_adjusted,
            ..self.difference
        };
        adjusted.is_significant()
    }
}

/// Two variants that differ only in the factor at this position.
struct VariantPair {
    factor: usize,
    baseline: u64,
    other: u64,
}

/// All contrasts of a grid; none for other designs, whose variants differ in all fields at once.
/// `runs` are sorted by number. Returns `None` if there would be more than [`MAX_CONTRASTS`].
pub(super) fn contrasts(study: &Study, runs: &[Run]) -> Option<Vec<Contrast>> {
    if study.design != Design::Grid || runs.is_empty() {
        return Some(Vec::new());
    }
    let pairs = variant_pairs(study, runs)
        .take(MAX_CONTRASTS + 1)
        .collect_vec();
    if pairs.len() > MAX_CONTRASTS {
        return None;
    }
    let mut contrasts = if is_tested_by_scenario(study, pairs.len()) {
        contrasts_by_scenario(study, runs, &pairs)
    } else {
        pairs
            .iter()
            .map(|pair| Contrast::of(study, runs, pair))
            .collect()
    };
    // A metric that is equal in all pairs is no hypothesis, and must not cost the others power.
    let p_values = contrasts
        .iter_mut()
        .flat_map(|contrast| contrast.metrics.values_mut())
        .filter(|metric| metric.differs)
        .filter_map(|metric| metric.p_adjusted.as_mut());
    holm(p_values);
    Some(contrasts)
}

/// Whether each scenario has its own contrasts. Many scenarios with a few runs each are a sample of
/// problems instead: on their own, they would show nothing.
fn is_tested_by_scenario(study: &Study, pairs: usize) -> bool {
    let scenarios = study.scenarios.len();
    let sample_size = match study.problems {
        Some(problems @ 2..) => problems,
        _ => study.seeds,
    };
    scenarios > 1 && sample_size >= scenarios as u64 && pairs * scenarios <= MAX_CONTRASTS
}

fn contrasts_by_scenario(study: &Study, runs: &[Run], pairs: &[VariantPair]) -> Vec<Contrast> {
    let parts = (0..study.scenarios.len())
        .map(|scenario| only_scenario(study, runs, scenario))
        .zip(scenario_names(study))
        .collect_vec();
    pairs
        .iter()
        .cartesian_product(&parts)
        .map(|(pair, ((study, runs), name))| {
            let mut contrast = Contrast::of(study, runs, pair);
            contrast.at.insert(SCENARIO.to_owned(), name.clone());
            contrast
        })
        .collect()
}

/// The study and its runs, as if it had only the scenario at this position.
fn only_scenario(study: &Study, runs: &[Run], scenario: usize) -> (Study, Vec<Run>) {
    let part = Study {
        scenarios: vec![study.scenarios[scenario].clone()],
        ..study.clone()
    };
    let each = part.runs_each();
    let own = runs
        .iter()
        .filter(|run| run.run % study.runs_each() / each == scenario as u64)
        .map(|run| Run {
            run: study.index(run.run).variant * each + run.run % each,
            ..run.clone()
        })
        .collect();
    (part, own)
}

/// The names of the scenario files, with their folders if two would be equal.
fn scenario_names(study: &Study) -> Vec<String> {
    let paths = study.scenarios.iter();
    let stems = paths
        .clone()
        .map(|path| path.file_stem().unwrap_or_default().display().to_string())
        .collect_vec();
    if stems.iter().all_unique() {
        stems
    } else {
        paths.map(|path| path.display().to_string()).collect()
    }
}

fn variant_pairs(study: &Study, runs: &[Run]) -> impl Iterator<Item = VariantPair> {
    (0..study.factors.len()).flat_map(move |factor| {
        let levels = study.design.points(&study.factors[factor..=factor]);
        // The last factor varies fastest.
        let stride = study.design.points(&study.factors[factor + 1..]);
        let level_of = move |variant: u64| variant / stride % levels;

        // A solver has no costs, so against it those of the strategies would never be tested.
        // Only the runs of strategies say whether they have converged.
        let first_strategy = runs
            .iter()
            .filter(|run| study.value(run, "converged").is_some())
            .map(|run| level_of(study.index(run.run).variant));
        let baseline = match study.factors[factor].field.as_str() {
            CONTENDER => first_strategy.min().unwrap_or(0),
            _ => 0,
        };

        let at_first_level = (0..study.variants()).filter(move |variant| level_of(*variant) == 0);
        compared_levels(&study.factors[factor], baseline as usize)
            .into_iter()
            .cartesian_product(at_first_level)
            .map(move |(level, variant)| VariantPair {
                factor,
                baseline: variant + baseline * stride,
                other: variant + level as u64 * stride,
            })
    })
}

/// The levels that are compared with the baseline: all others, or the farthest of many numbers.
fn compared_levels(factor: &Factor, baseline: usize) -> Vec<usize> {
    let others = (0..factor.levels.len().unwrap_or(0)).filter(|level| *level != baseline);
    let many_numbers = factor
        .quantities()
        .filter(|(numbers, _)| numbers.len() > MAX_NUMBERS_TESTED);
    let Some((numbers, _)) = many_numbers else {
        return others.collect();
    };
    let distance = |level: &usize| (numbers[*level] - numbers[baseline]).abs();
    others
        .max_by(|one, other| distance(one).total_cmp(&distance(other)))
        .into_iter()
        .collect()
}

/// The runs of one variant. After an interrupt, some are missing.
fn runs_of<'r>(study: &Study, runs: &'r [Run], variant: u64) -> &'r [Run] {
    let start = |variant| runs.partition_point(|run| study.index(run.run).variant < variant);
    &runs[start(variant)..start(variant + 1)]
}

/// The differences of the second of two variants from the first, by metric, whichever fields they
/// differ in. `runs` are sorted by number. The p-values are not adjusted.
pub fn paired_tests(
    study: &Study,
    runs: &[Run],
    variants: [u64; 2],
) -> IndexMap<String, MetricContrast> {
    PairedRuns::new(study, runs, variants).tests()
}

impl Contrast {
    fn of(study: &Study, runs: &[Run], variants: &VariantPair) -> Self {
        let sample = PairedRuns::new(study, runs, [variants.baseline, variants.other]);
        let fields = study.factors.iter().map(|factor| factor.field.clone());
        let mut at = fields.zip(study.values(variants.baseline)).collect_vec();
        let (field, from) = at.remove(variants.factor);
        Self {
            field,
            from,
            to: study.values(variants.other).swap_remove(variants.factor),
            at: at.into_iter().collect(),
            scenarios: study.scenarios.len(),
            pairs: sample.pairs.len() as u64,
            cut_pairs: sample.cut_pairs(),
            metrics: sample.tests(),
        }
    }
}

/// The runs of two variants.
struct PairedRuns<'a> {
    study: &'a Study,
    /// The runs of the baseline, and those of the other variant.
    sides: [&'a [Run]; 2],
    /// Those with the same problem and seed, if both have a result.
    pairs: Vec<(&'a Run, &'a Run)>,
    is_sample: bool,
}

impl<'a> PairedRuns<'a> {
    fn new(study: &'a Study, runs: &'a [Run], variants: [u64; 2]) -> Self {
        let [baseline, other] = variants.map(|variant| runs_of(study, runs, variant));
        let each = study.runs_each();
        let pairs = baseline.iter().filter_map(|run| {
            let partner = other.binary_search_by_key(&(run.run % each), |run| run.run % each);
            Some((run, &other[partner.ok()?]))
        });
        let pairs = pairs.filter(|(from, to)| from.has_result() && to.has_result());
        // All runs of jobs claim to be random, even those that cannot differ. For a request the
        // claim is exact, so equal results are equal by chance.
        let both = || baseline.iter().chain(other);
        let is_random_request =
            study.position("valid").is_some() && both().any(|run| run.is_random);
        Self {
            study,
            sides: [baseline, other],
            pairs: pairs.collect(),
            is_sample: is_random_request || is_sample(study, both()),
        }
    }

    /// Tests each metric that some pair has.
    fn tests(&self) -> IndexMap<String, MetricContrast> {
        let test = |(position, key): (usize, &String)| {
            let metric = self.study.facets.metrics().find(key)?;
            Some((key.clone(), self.test(position, metric)?))
        };
        let keys = self.study.metrics.iter().enumerate();
        keys.filter_map(test).collect()
    }

    /// Tests the metric at this position; `None` if no pair has it, or it cannot be compared.
    fn test(&self, position: usize, metric: &Metric) -> Option<MetricContrast> {
        // Split brain that never ends is cut off as soon as the nodes fall silent, and would look short.
        if metric.key == "held_twice_ms" && self.has_waiting(metric.key) {
            return None;
        }
        let values = self
            .pairs
            .iter()
            .filter_map(|(from, to)| Some((from.run, from.values[position]?, to.values[position]?)))
            .collect_vec();
        let from = by_unit(self.study, values.iter().map(|&(run, from, _)| (run, from)));
        let to = by_unit(self.study, values.iter().map(|&(run, _, to)| (run, to)));
        let differences = to.iter().zip(&from).map(|(to, from)| to - from);
        let differences = differences.collect_vec();

        let is_proportion = metric.unit == Unit::Boolean;
        // McNemar's test needs one pair per unit. The means of several are tested as numbers.
        let mut difference = if is_proportion && differences.len() == values.len() {
            let count = |wanted| differences.iter().filter(|it| **it == wanted).count() as u64;
            Difference::of_proportions(count(1.0), count(-1.0), values.len() as u64, self.is_sample)
        } else {
            Difference::of_numbers(&differences, self.is_sample)
        }?;
        if is_proportion {
            let Estimate { low, high, .. } = &mut difference.estimate;
            for end in low.iter_mut().chain(high) {
                *end = end.clamp(-1.0, 1.0);
            }
        }

        let same_runs = self.sides.iter().all(|runs| {
            let with_metric = runs.iter().filter(|run| run.values[position].is_some());
            with_metric.count() == values.len()
        });
        let (from_by_run, to_by_run): (Vec<f64>, Vec<f64>) =
            values.iter().map(|&(_, from, to)| (from, to)).unzip();
        Some(MetricContrast {
            compared: values.len() as u64,
            same_runs,
            from: Estimate::mean(&from, false)?.mean,
            to: Estimate::mean(&to, false)?.mean,
            difference,
            ratio: Ratio::of(&to, &from, self.is_sample).filter(|_| !is_proportion),
            p_adjusted: difference.p.filter(|_| self.study.is_main(metric)),
            effect: hedges(&from_by_run, &to_by_run).filter(|_| self.is_sample && !is_proportion),
            has_waiting: self.has_waiting(&self.study.metrics[position]),
            differs: from_by_run != to_by_run,
            agreeing: differences
                .iter()
                .filter(|it| **it * difference.estimate.mean > 0.0)
                .count() as u64,
        })
    }

    fn has_waiting(&self, key: &str) -> bool {
        metric::censored_by(key).iter().any(|jobs| {
            let mut runs = self.sides.into_iter().flatten();
            runs.any(|run| self.study.value(run, jobs) > Some(0.0))
        })
    }

    fn cut_pairs(&self) -> u64 {
        // Each queue of jobs has such a metric, in place of that of the whole run.
        let arrived = self
            .study
            .metrics
            .iter()
            .positions(|key| key.ends_with("jobs.arrived"))
            .collect_vec();
        let jobs = |run: &Run| {
            let counts = arrived.iter().filter_map(|position| run.values[*position]);
            counts.sum1::<f64>()
        };
        let is_cut = |run: &Run| run.verdict == Verdict::Exhausted.name();
        let cut = self.pairs.iter().filter(|(from, to)| {
            // Two runs that stopped after the same jobs have done the same work.
            let is_fair =
                is_cut(from) && is_cut(to) && jobs(from).is_some() && jobs(from) == jobs(to);
            (is_cut(from) || is_cut(to)) && !is_fair
        });
        cut.count() as u64
    }
}
