//! How variants differ: pairs of runs in which everything but one field is equal, also the problem
//! and the seed.
//!
//! ```text
//! runs ──▶ pairs ──▶ differences by problem or seed ──▶ test ──▶ corrected p-value ──▶ sentence
//! ```
//!
//! What makes a problem hard for all variants, and what other fields change, is then no noise. Only
//! valid stitchings are compared with each other, except for how often they are valid. A sentence
//! states what a test has shown, or that there is no difference.

use std::collections::HashSet;

use huddle_problem::metric::{self, Metric, Unit};
use huddle_problem::outcome::Verdict;
use huddle_problem::wording::{count, counted, decimal, list};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::Serialize;

use super::results::{StudySummary, by_unit, do_seeds_matter};
use super::statistics::{Difference, Estimate, Spread, Test, hedges, holm};
use super::{CONTENDER, Design, Run, Study};

/// What runs spend. One that stops early spends less.
pub const SPENT: [&str; 2] = ["messages", "bytes"];

/// What a title about jobs names before all else: whether they run at all, and how soon.
const FIRST_OF_JOBS: [&str; 6] = [
    "disturbed.lost",
    "jobs.waiting",
    "earned",
    "refused_share",
    "time_to_place_ms.",
    "allocated.",
];

/// Whether a metric is only compared because runs spend it whether their result is valid or not. To
/// spend less on invalid results is no merit.
fn is_only_spent(key: &str, valid_pairs: Option<u64>) -> bool {
    valid_pairs == Some(0) && SPENT.contains(&key)
}

/// What a value of a field changes.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Contrast {
    /// The field.
    pub field: String,
    /// What sentences call it.
    #[serde(skip)]
    pub short: String,
    /// Its first value.
    pub from: String,
    /// The other value.
    pub to: String,
    /// Number of pairs.
    pub pairs: u64,
    /// Number of pairs in which both stitchings are valid; `null` for jobs.
    pub valid_pairs: Option<u64>,
    /// Number of pairs in which a run stopped at a limit, unless both did after the same number of
    /// jobs.
    pub cut_pairs: u64,
    /// The other fields that vary among the valid pairs. All figures are means over their values.
    #[serde(skip)]
    pub others: Vec<String>,
    /// The values of other fields at which no pair is valid, each with its field.
    #[serde(skip)]
    pub left_out: Vec<String>,
    /// Each metric that at least one pair has.
    pub metrics: IndexMap<String, MetricContrast>,
}

/// The difference in one metric.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct MetricContrast {
    /// Number of pairs in which both runs have it.
    pub compared: u64,
    /// Its mean with the first value, over these pairs.
    pub from: f64,
    /// Its mean with the other value.
    pub to: f64,
    /// The second minus the first, with its test.
    #[serde(flatten)]
    pub difference: Difference,
    /// The p-value, corrected after Holm for all metrics in tables and charts together; `null` for
    /// other metrics.
    pub p_corrected: Option<f64>,
    /// The difference in units of the standard deviation of runs that have all fields in common
    /// (Hedges' g).
    pub effect: Option<f64>,
    /// The least and the greatest such effect at any combination of the other fields, if others
    /// vary.
    pub effect_range: Option<(f64, f64)>,
    /// Whether it is a time of waiting, and some jobs still wait at the end of a run. The true
    /// difference can then be another.
    pub has_waiting: bool,
    /// Whether the runs of some pair differ. The means can still be equal.
    #[serde(skip)]
    differs: bool,
    /// Whether sentences speak of its metric.
    #[serde(skip)]
    is_main: bool,
}

impl MetricContrast {
    /// The name of its metric in a sentence.
    fn name(&self, metric: &Metric, key: &str) -> String {
        metric.label(key) + if self.has_waiting { " so far" } else { "" }
    }

    /// Whether the difference may be claimed.
    pub fn is_certain(&self) -> bool {
        Difference {
            p: self.p_corrected,
            ..self.difference
        }
        .is_certain()
    }
}

/// Compares each value of a field with the first one, or only the farthest if they are numbers.
/// Empty unless all combinations of values ran, and if there are too many runs to keep them.
pub fn contrasts(study: &Study, runs: &[Run]) -> Vec<Contrast> {
    if study.design != Design::Grid || runs.is_empty() {
        return Vec::new();
    }
    let mut contrasts = Vec::new();
    let mut step = study.variants();
    for factor in &study.factors {
        let Some(levels) = factor.levels.listed() else {
            continue;
        };
        step /= levels.len() as u64;
        let is_first =
            |run: &&Run| (study.place(run.run).variant / step).is_multiple_of(levels.len() as u64);
        let firsts = runs.iter().filter(is_first).collect_vec();
        let farthest = factor.quantities().and_then(|(numbers, _)| {
            numbers
                .iter()
                .map(|number| (number - numbers[0]).abs())
                .position_max_by(f64::total_cmp)
        });
        for (level, value) in levels
            .iter()
            .enumerate()
            .skip(1)
            .filter(|(level, _)| farthest.is_none_or(|it| it == *level))
        {
            let pairs = firsts.iter().filter_map(|&first| {
                let other = first.run + level as u64 * step * study.runs_each();
                Some((
                    first,
                    &runs[runs.binary_search_by_key(&other, |run| run.run).ok()?],
                ))
            });
            contrasts.push(contrast(
                study,
                [&factor.field, &levels[0], value],
                &pairs.collect_vec(),
            ));
        }
    }
    let tested = contrasts
        .iter_mut()
        .flat_map(|contrast| contrast.metrics.values_mut());
    // What never differs needs no test.
    let differing = tested.filter(|found| found.differs);
    holm(differing.filter_map(|found| found.p_corrected.as_mut()));
    contrasts
}

/// Compares pairs of runs. `names` are the field and its two values.
fn contrast(study: &Study, names: [&String; 3], pairs: &[(&Run, &Run)]) -> Contrast {
    let valid = study.position("valid");
    let are_valid = |pair: &&(&Run, &Run)| {
        valid.is_none_or(|valid| {
            pair.0.values[valid] == Some(1.0) && pair.1.values[valid] == Some(1.0)
        })
    };
    let valid_pairs = valid.map(|_| pairs.iter().filter(are_valid).count() as u64);
    // All runs of jobs count as drawn, also those that cannot differ. Runs of requests that are
    // drawn can only be equal by chance.
    let is_sample = (valid.is_some()
        && pairs
            .iter()
            .any(|(first, second)| first.drawn || second.drawn))
        || do_seeds_matter(study, pairs.iter().flat_map(|(one, other)| [*one, *other]));
    let metrics = study
        .metrics
        .iter()
        .enumerate()
        .filter_map(|(position, key)| {
            let metric = metric::find(key)?;
            let counts_always = metric.unit == Unit::Boolean || is_only_spent(key, valid_pairs);
            let found = pairs.iter().filter(|pair| counts_always || are_valid(pair));
            let found = found.filter_map(|(one, other)| {
                Some((one.run, one.values[position]?, other.values[position]?))
            });
            let found = difference(study, metric, &found.collect_vec(), is_sample)?;
            let waiting = metric::waiting_jobs(key)
                .iter()
                .filter_map(|jobs| study.position(jobs))
                .collect_vec();
            let waits = |run: &Run| {
                waiting
                    .iter()
                    .any(|position| run.values[*position] > Some(0.0))
            };
            let has_waiting = pairs.iter().any(|(one, other)| waits(one) || waits(other));
            Some((
                key.clone(),
                MetricContrast {
                    has_waiting,
                    ..found
                },
            ))
        });
    let [field, from, to] = names.map(String::clone);
    let is_cut = |run: &Run| run.verdict == Verdict::Exhausted.name();
    // Frameworks each have such a metric, in place of that of the whole run.
    let arrived = study
        .metrics
        .iter()
        .positions(|key| key.ends_with("jobs.arrived"))
        .collect_vec();
    let jobs = |run: &Run| {
        arrived
            .iter()
            .filter_map(|position| run.values[*position])
            .sum1::<f64>()
    };
    let cut_at = |run: &Run| is_cut(run).then(|| jobs(run));
    let is_unfair =
        |(one, other): &&(&Run, &Run)| cut_at(one) != cut_at(other) || cut_at(one) == Some(None);
    let cut_pairs = pairs.iter().filter(is_unfair).count() as u64;
    let counted = pairs
        .iter()
        .filter(|pair| valid_pairs == Some(0) || are_valid(pair));
    let variants = counted
        .map(|(first, _)| study.place(first.run).variant)
        .dedup();
    let seen: HashSet<_> = variants
        .flat_map(|variant| study.values(variant).into_iter().enumerate())
        .collect();
    let mut others = Vec::new();
    let mut left_out = Vec::new();
    for (position, factor) in study
        .factors
        .iter()
        .enumerate()
        .filter(|(_, it)| it.field != field)
    {
        let levels = factor.levels.listed().unwrap_or_default();
        let short = study.short(&factor.field);
        let missing = levels
            .iter()
            .filter(|value| !seen.contains(&(position, (*value).clone())))
            .collect_vec();
        others.extend((levels.len() - missing.len() > 1).then(|| short.to_owned()));
        left_out.extend(missing.iter().map(|value| format!("{short} {value}")));
    }
    Contrast {
        short: study.short(&field).to_owned(),
        field,
        from,
        to,
        pairs: pairs.len() as u64,
        valid_pairs,
        cut_pairs,
        others,
        left_out,
        metrics: metrics.collect(),
    }
}

/// The number of the first run of a pair, and the values of both runs.
type Pair = (u64, f64, f64);

fn difference(
    study: &Study,
    metric: &Metric,
    pairs: &[Pair],
    is_sample: bool,
) -> Option<MetricContrast> {
    let units = |of: fn(&Pair) -> f64| by_unit(study, pairs.iter().map(|pair| (pair.0, of(pair))));
    let differences = units(|(_, first, second)| second - first);
    let count = |wanted: f64| differences.iter().filter(|found| **found == wanted).count() as u64;
    let mut difference = match metric.unit {
        // Each pair is then a unit of its own.
        Unit::Boolean if differences.len() == pairs.len() => {
            Difference::of_property(count(1.0), count(-1.0), pairs.len() as u64, is_sample)
        }
        _ => Difference::of_numbers(&differences, is_sample),
    }?;
    if metric.unit == Unit::Boolean {
        let Estimate { low, high, .. } = &mut difference.estimate;
        for end in low.iter_mut().chain(high) {
            *end = end.clamp(-1.0, 1.0);
        }
    }
    let mean = |values: Vec<f64>| Estimate::mean(&values, false).map(|found| found.mean);
    let mut alike: IndexMap<u64, (Vec<f64>, Vec<f64>)> = IndexMap::new();
    for (run, first, second) in pairs
        .iter()
        .filter(|_| is_sample && metric.unit != Unit::Boolean)
    {
        let (firsts, seconds) = alike.entry(study.place(*run).variant).or_default();
        firsts.push(*first);
        seconds.push(*second);
    }
    let groups = alike
        .values()
        .map(|(firsts, seconds)| (firsts.as_slice(), seconds.as_slice()));
    let effects = groups
        .clone()
        .filter_map(|pair| hedges(std::iter::once(pair)));
    let range = Spread::of(effects).filter(|_| alike.len() > 1);
    Some(MetricContrast {
        compared: pairs.len() as u64,
        from: mean(units(|pair| pair.1))?,
        to: mean(units(|pair| pair.2))?,
        difference,
        p_corrected: difference.p.filter(|_| study.is_main(metric)),
        effect: hedges(groups),
        effect_range: range.map(|range| (range.least, range.most)),
        has_waiting: false,
        differs: pairs.iter().any(|(_, first, second)| first != second),
        is_main: study.is_main(metric),
    })
}

impl Contrast {
    /// Whether all pairs have the same problem and seed, so that nothing can be tested.
    fn is_single(&self) -> bool {
        self.pairs > 0
            && self
                .metrics
                .values()
                .all(|found| found.difference.estimate.runs == 1)
    }

    /// The other value and the first one, as a reader knows them.
    pub fn names(&self) -> (String, String) {
        let name = |value: &str| match self.field.as_str() {
            CONTENDER | "bidding.strategy" => value.to_owned(),
            _ => format!("{} {value}", self.short),
        };
        (name(&self.to), name(&self.from))
    }

    /// What tests have shown, in one sentence: `b instead of a: messages +105 ± 6; no difference
    /// shown in time to converge (p = 0.26)`.
    pub fn sentence(&self) -> String {
        let (to, from) = self.names();
        if self.pairs == 0 {
            return format!(
                "{to} and {from} are not compared: there is no seed for which both have a result"
            );
        }
        if let (Some(0), Some(valid)) = (self.valid_pairs, self.metrics.get("valid")) {
            let often = |share: f64| match (share * self.pairs as f64).round() as u64 {
                0 => format!("none of {}", counted(self.pairs, "run")),
                runs => of_runs(runs, self.pairs),
            };
            let valid = format!(
                "{to} is valid in {}, {from} in {}",
                often(valid.to),
                often(valid.from)
            );
            let shown = self
                .metrics
                .iter()
                .filter(|(key, found)| *key != "valid" && found.is_certain());
            let shares = shown.filter_map(|(key, found)| {
                let metric = metric::find(key).filter(|metric| metric.unit == Unit::Boolean)?;
                Some(format!(
                    "{} {}",
                    metric.label(key),
                    change(metric.unit, &found.difference)
                ))
            });
            let rest = match { shares }.join(", ") {
                shares if shares.is_empty() => "nothing else is compared".to_owned(),
                shares => format!("only shares of runs are compared: {shares}"),
            };
            return format!("{valid}: there is no run in which both are, so {rest}");
        }
        let mut certain = Vec::new();
        let mut open = Vec::new();
        let mut untested = Vec::new();
        for (key, found) in self
            .metrics
            .iter()
            .filter(|(_, found)| found.differs && found.is_main)
        {
            let Some(metric) = metric::find(key) else {
                continue;
            };
            let mut name = found.name(metric, key);
            let all = self
                .valid_pairs
                .filter(|_| metric.unit != Unit::Boolean)
                .unwrap_or(self.pairs);
            // A run that did not converge has no time until then.
            if found.compared < all {
                name = format!("{name} in {}", of_runs(found.compared, all));
            }
            match found.p_corrected {
                _ if found.is_certain() => {
                    certain.push(format!("{name} {}", change(metric.unit, &found.difference)));
                }
                Some(p) => open.push(format!("{name} (p = {})", decimal(p, 2))),
                None if found.difference.estimate.runs == 1 => untested.push(name),
                None => open.push(name),
            }
        }
        if certain.len() > MAX_NAMED {
            let more = certain.split_off(MAX_NAMED - 1).len();
            certain.push(format!("and differences in {more} more figures"));
        }
        let about = |words: &str, names: &[String]| match names.len() {
            0 => None,
            1..=MAX_NAMED => Some(format!("{words} {}", list(names))),
            many => Some(format!("{words} {many} figures")),
        };
        let parts = [
            (!certain.is_empty()).then(|| certain.join(", ")),
            about("no difference shown in", &open),
            about("one run of each is too few to test", &untested),
        ];
        let shown = match parts.into_iter().flatten().join("; ") {
            nothing if nothing.is_empty() => {
                let others_differ = self.metrics.values().any(|found| found.differs);
                format!(
                    "no difference{}",
                    if others_differ {
                        " in the main figures"
                    } else {
                        ""
                    }
                )
            }
            shown => shown,
        };
        let valid = self
            .valid_pairs
            .filter(|valid| *valid < self.pairs)
            .map(|valid| of_runs(valid, self.pairs));
        let without = match &self.left_out[..] {
            [] => String::new(),
            all if all.len() > MAX_NAMED => {
                format!(", which leaves out {} values of other fields", all.len())
            }
            all => format!(", which leaves out {}", list(all)),
        };
        let valid =
            valid.map(|runs| format!("; compared in the {runs} in which both are valid{without}"));
        let cut = (self.cut_pairs > 0).then(|| of_runs(self.cut_pairs, self.pairs));
        let cut = cut.map(|runs| {
            format!("; in {runs}, at least one of the two stopped at a limit before it was done")
        });
        let pooled = if self.others.is_empty() {
            String::new()
        } else {
            format!(", on average over {}", list(&self.others))
        };
        format!(
            "{to} instead of {from}{pooled}: {shown}{}{}",
            valid.unwrap_or_default(),
            cut.unwrap_or_default()
        )
    }
}

/// So many figures are named in a sentence. Each framework adds several.
const MAX_NAMED: usize = 12;

/// `3 of 20 runs`.
fn of_runs(some: u64, all: u64) -> String {
    format!("{} of {}", count(some), counted(all, "run"))
}

/// A difference with half of its interval, to two digits of that: `+105 ± 6`, `−3.7 ± 1.2 ms`. The
/// interval of a difference between shares of runs has different halves, so its ends are given:
/// `−100 [−100, −59] points`.
pub fn change(unit: Unit, difference: &Difference) -> String {
    let Estimate {
        mean, low, high, ..
    } = difference.estimate;
    let half = low
        .zip(high)
        .map(|(low, high)| (high - low) / 2.0)
        .filter(|half| *half > 0.0);
    let (scale, sign) = if unit.is_share() {
        (100.0, " points")
    } else {
        (1.0, "")
    };
    let finest = half.unwrap_or(mean.abs()) * scale;
    let places = (0..6)
        .find(|places| finest * 10_f64.powi(*places) >= 9.5)
        .unwrap_or(6) as usize;
    let text = |value: f64| match (unit, places) {
        (Unit::Milliseconds | Unit::Seconds | Unit::Bytes, _) => unit.text(value),
        (_, 0) => format!("{}{sign}", count((value * scale).round() as u64)),
        _ => format!("{}{sign}", decimal(value * scale, places)),
    };
    let signed = |value: f64| {
        let size = text(value.abs());
        format!(
            "{}{size}",
            if value < 0.0 && size != text(0.0) {
                "−"
            } else {
                "+"
            }
        )
    };
    if let (Unit::Boolean, Some(low), Some(high), Some(_)) = (unit, low, high, half) {
        let [mean, low, high] = [mean, low, high].map(|value| signed(value).replace(sign, ""));
        return format!("{mean} [{low}, {high}]{sign}");
    }
    let mean = signed(mean);
    let Some(half) = half.map(text) else {
        return mean;
    };
    match (mean.split_once(' '), half.split_once(' ')) {
        (Some((number, one)), Some((_, other))) if one == other => format!("{number} ± {half}"),
        _ => format!("{mean} ± {half}"),
    }
}

impl StudySummary {
    /// The most important thing that tests have shown, for the title of a chart; with `keys` only
    /// about these metrics.
    pub fn headline(&self, keys: &[&str]) -> String {
        let is_asked = |key: &str| keys.is_empty() || keys.contains(&key);
        let shown = self.contrasts.iter().flat_map(|contrast| {
            let metrics = contrast
                .metrics
                .iter()
                .enumerate()
                .map(move |(rank, (key, found))| {
                    let urgency = FIRST_OF_JOBS
                        .iter()
                        .position(|first| key.starts_with(first));
                    ((urgency.unwrap_or(usize::MAX), rank), key, found, contrast)
                });
            metrics.filter(|(_, key, found, contrast)| {
                let is_cut = contrast.cut_pairs > 0 && SPENT.contains(&key.as_str());
                is_asked(key)
                    && found.is_certain()
                    && !is_only_spent(key, contrast.valid_pairs)
                    && !is_cut
            })
        });
        // The largest difference in the first metric.
        let size = |found: &MetricContrast| found.difference.estimate.mean.abs();
        let most = shown.min_by(|one, other| {
            one.0
                .cmp(&other.0)
                .then(size(other.2).total_cmp(&size(one.2)))
        });
        if let Some((_, key, found, contrast)) = most
            && let Some(metric) = metric::find(key)
        {
            let (to, from) = contrast.names();
            let [one, other] = [found.to, found.from].map(|value| metric.unit.text(value));
            let some =
                (found.compared < contrast.pairs).then(|| of_runs(found.compared, contrast.pairs));
            let some = some.map(|runs| format!(" in {runs}")).unwrap_or_default();
            let pooled = if contrast.others.is_empty() {
                ""
            } else {
                ", on average"
            };
            return format!(
                "{}{some}: {one} with {to}, {other} with {from}{pooled}",
                found.name(metric, key)
            );
        }
        if let [only] = self.variants.as_slice() {
            let main = only.metrics.iter().filter_map(|(key, found)| {
                let is_telling = |metric: &Metric| {
                    metric.unit != Unit::Count || found.estimate.mean != 0.0 || !keys.is_empty()
                };
                let metric = metric::find(key)
                    .filter(|metric| metric.is_main && is_asked(key) && is_telling(metric))?;
                Some(format!(
                    "{}: {}",
                    metric.label(key),
                    metric.unit.text(found.estimate.mean)
                ))
            });
            return main.take(2).join("; ");
        }
        let values = self.fields.values().filter_map(|values| values.as_array());
        let others: usize = values.map(|values| values.len().saturating_sub(1)).sum();
        let tests = match &self.contrasts[..] {
            [] => "",
            all if self.drawn && all.iter().all(Contrast::is_single) => {
                ": one run of each is too few for a test"
            }
            all if all.iter().any(|it| it.valid_pairs == Some(0)) => {
                ": not all were compared, for lack of valid runs"
            }
            all if all.iter().any(|it| it.cut_pairs > 0) => ": some runs stopped at a limit",
            all if all.len() < others => {
                ": no test shows a difference, but not all values were tested"
            }
            _ => ": no test shows a difference",
        };
        format!("{}{tests}", counted(self.variants_total, "variant"))
    }

    /// The tests behind the contrasts, for a note; `None` without any.
    pub fn tests(&self) -> Option<String> {
        let tested = self
            .contrasts
            .iter()
            .flat_map(|contrast| contrast.metrics.values());
        let has = |test| {
            tested
                .clone()
                .any(|found| found.difference.test == test && found.difference.p.is_some())
        };
        let tests = match (has(Test::PairedT) || has(Test::Sign), has(Test::McNemar)) {
            (_, true) => "Tests: Student's t for numbers, McNemar's for shares",
            (true, false) => "All tests are Student's t",
            (false, false) => return None,
        };
        let but = if has(Test::Sign) {
            " (the sign test where all differences are equal)"
        } else {
            ""
        };
        Some(format!(
            "Pairs with the same problem and seed, and with all other fields equal. {tests}{but}; \
             p-values corrected after Holm."
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_between_shares_of_runs_has_the_ends_of_its_interval() {
        let difference = Difference::of_property(0, 12, 12, true).expect("there are pairs");
        assert_eq!(
            change(Unit::Boolean, &difference),
            "−100 [−100, −59] points"
        );
    }
}
