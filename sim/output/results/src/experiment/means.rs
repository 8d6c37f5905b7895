//! The table of a study that people read: the mean of each main metric for each variant.

use huddle_problem::metric::{Aspect, Metric};
use huddle_problem::outcome::Verdict;
use huddle_problem::wording::{count, counted, list, with_interval};
use itertools::{Itertools, chain};

use super::{StudySummary, VariantSummary};

/// The most variants that a warning names.
const MAX_NAMED: usize = 5;

/// The means of all variants as text, for a terminal or a page.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MeansTable {
    /// A header row with the fields and the metrics, and a row for each variant.
    pub rows: Vec<Vec<String>>,
    /// The metrics that have no column because all variants are equal in them: `valid 100%`.
    pub constant: Vec<String>,
}

impl StudySummary {
    /// The table of means, with or without their confidence intervals.
    pub fn means_table(&self, with_intervals: bool) -> MeansTable {
        let metrics = self
            .main_metrics
            .iter()
            .filter(|key| self.variants.iter().any(|variant| variant.shows(key)))
            .filter_map(|key| Some((key.as_str(), self.facets.metrics().find(key)?)));
        let (mut constant, mut differing): (Vec<_>, Vec<_>) = metrics.partition(|(key, _)| {
            let means = self.variants.iter().map(|variant| {
                let found = variant.metrics.get(*key)?;
                Some((found.estimate.mean, found.missing))
            });
            means.into_iter().all_equal()
        });
        if differing.is_empty() {
            std::mem::swap(&mut constant, &mut differing);
        }
        self.order_by_importance(&mut differing, |(key, metric)| (*key, *metric));

        let fields = self.fields.keys().map(|it| self.short_field(it)).join(", ");
        let labels = differing.iter().map(|(key, metric)| metric.label(key));
        let mut rows = vec![chain([fields], labels).collect_vec()];
        for variant in &self.variants {
            let cells = differing
                .iter()
                .map(|(key, metric)| variant.mean_text(key, metric, with_intervals));
            rows.push(chain([variant.name.clone()], cells).collect());
        }
        let constant = constant.iter().map(|(key, metric)| {
            let mean = self.variants[0].mean_text(key, metric, false);
            format!("{} {mean}", metric.label(key))
        });
        MeansTable {
            rows,
            constant: constant.collect(),
        }
    }

    /// Explains the signs in the cells of [`means_table`](Self::means_table), each with its sign.
    pub fn legend(&self) -> Vec<(&'static str, &'static str)> {
        let any_cell = |has_sign: &dyn Fn(&VariantSummary, &str) -> bool| {
            let mut cells = self.variants.iter().cartesian_product(&self.main_metrics);
            cells.any(|(variant, key)| variant.shows(key) && has_sign(variant, key))
        };
        let mut legend = Vec::new();
        if any_cell(&|variant, key| variant.part_with(key).is_some()) {
            legend.push(("(n=…)", "only so many runs have the metric"));
        }
        if any_cell(&|variant, key| key == "held_twice_ms" && variant.has_waiting(key)) {
            legend.push((
                "≥",
                "some request nodes are still held twice, and count with their time so far",
            ));
        } else if any_cell(&VariantSummary::has_waiting) {
            legend.push((
                "≥",
                "some jobs still wait, and count with their wait so far",
            ));
        }
        let fails = |variant: &VariantSummary| variant.mean("valid").is_some_and(|it| it < 1.0);
        if self.variants.iter().any(fails) {
            legend.push((
                "failures",
                "means include invalid runs, whose welfare can exceed the optimum; only valid runs \
                 have a share of the optimum, and one that never stops has no cost",
            ));
        }
        let disagrees =
            |it: &VariantSummary| it.verdicts.contains_key(Verdict::Disagreement.name());
        if self.variants.iter().any(disagrees) {
            legend.push((
                "valid",
                "means what the nodes hold, also in runs in which their views disagree",
            ));
        }
        legend
    }

    /// Says how many runs lack a main metric such as the makespan. Unlike the time to converge, it has no
    /// share of successful runs beside it, and a variant whose runs all lack it has no mean at all.
    pub(super) fn lacking_efforts(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        for key in &self.main_metrics {
            let metric = self.facets.metrics().find(key);
            let Some(metric) = metric.filter(|metric| metric.aspect == Aspect::Effort) else {
                continue;
            };
            let missing =
                |it: &VariantSummary| it.metrics.get(key).map_or(it.runs, |it| it.missing);
            let lacking = self.variants.iter().filter(|it| missing(it) > 0);
            let lacking = lacking.collect_vec();
            if lacking.is_empty() || metric.absent.is_none() {
                continue;
            }
            let share = |missing, all| format!("{} of {}", count(missing), counted(all, "run"));
            let runs = if self.variants.len() == 1 || lacking.len() > MAX_NAMED {
                let all = self.variants.iter().map(|it| it.runs).sum::<u64>();
                share(self.variants.iter().map(missing).sum::<u64>(), all)
            } else {
                let named = |it: &&VariantSummary| {
                    format!("{} with {}", share(missing(it), it.runs), it.name)
                };
                list(&lacking.iter().map(named).collect_vec())
            };
            let label = metric.label(key);
            warnings.push(format!(
                "there is no {label} in {runs}, so no mean of it counts them"
            ));
        }
        warnings
    }
}

impl VariantSummary {
    /// Whether it has a metric that is worth showing. Those about outages are not if no job was
    /// interrupted.
    pub fn shows(&self, key: &str) -> bool {
        let is_undisrupted = self.mean("disturbed.interrupted") == Some(0.0);
        self.metrics.contains_key(key) && !(is_undisrupted && key.starts_with("disturbed."))
    }

    /// The mean of a metric, and how many runs have it unless all do: `60 [55–65] ms (n=7)`.
    pub fn mean_text(&self, key: &str, metric: &Metric, with_intervals: bool) -> String {
        let Some(found) = self.metrics.get(key) else {
            return "–".to_owned();
        };
        let estimate = found.estimate;
        let interval = estimate
            .interval()
            .filter(|_| with_intervals)
            .map(|interval| metric.within_bounds(estimate.mean, interval));
        let mut text = with_interval(estimate.mean, interval, |value| metric.unit.text(value));
        if self.has_waiting(key) {
            text.insert_str(0, "≥ ");
        }
        if found.missing > 0 {
            text += &format!(" (n={})", count(self.runs.saturating_sub(found.missing)));
        }
        text
    }
}
