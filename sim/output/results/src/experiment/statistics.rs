//! Estimates with 95% confidence intervals, and paired tests.
//!
//! | of | estimate | paired difference | paired ratio |
//! |---|---|---|---|
//! | numbers | mean, t interval | paired t-test; signed-rank test if outliers dominate | Fieller interval |
//! | yes or no | proportion, Wilson interval | McNemar's exact test, Bonett–Price interval | |
//!
//! The p-values of several tests are [Holm-adjusted](holm). Special functions come from the crate
//! `special`, which gives the same results on every machine. Tests compare them with SciPy.

mod signed_rank;

use itertools::Itertools;
use serde::{Deserialize, Serialize};
use special::Beta;

use self::signed_rank::SignedRanks;
use huddle_facets::percentile;
use huddle_problem::model::order::OrderItems;

/// The confidence level of every interval.
pub const CONFIDENCE: f64 = 0.95;

/// The significance level for Holm-adjusted p-values.
pub const SIGNIFICANCE: f64 = 0.05;

/// The 97.5% quantile of the standard normal distribution.
const NORMAL_QUANTILE: f64 = 1.959_963_984_540_054;

/// A p-value that stays significant after the adjustment for 5,000 tests.
const DECISIVE: f64 = 1e-5;

/// A mean or a share, with its interval.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Estimate {
    /// Size of the sample.
    pub runs: u64,
    /// The mean, or the share of runs.
    pub mean: f64,
    /// Lower end of the 95% interval; `null` for a single run, or if runs do not depend on their
    /// seeds.
    pub low: Option<f64>,
    /// Upper end of the interval.
    pub high: Option<f64>,
}

impl Estimate {
    /// The ends of the confidence interval, if there is one.
    pub fn interval(&self) -> Option<(f64, f64)> {
        self.low.zip(self.high)
    }

    /// The mean with its t interval; `None` without values.
    pub fn mean(values: &[f64], is_sample: bool) -> Option<Self> {
        let (mean, error) = mean_and_error(values)?;
        let margin = error
            .filter(|_| is_sample)
            .map(|error| error * t_quantile(values.len() as f64 - 1.0));
        let (low, high) = margin.map(|margin| (mean - margin, mean + margin)).unzip();
        Some(Self {
            runs: values.len() as u64,
            mean,
            low,
            high,
        })
    }

    /// The proportion with its Wilson interval ("Probable inference, the law of succession, and
    /// statistical inference", JASA 22, 1927), which is also right for small samples and for shares
    /// of 0 and 1. `None` without runs. If a unit of the sample has several runs, its share of them
    /// goes into `count`, and the interval is conservative.
    pub fn share(count: f64, runs: u64, is_sample: bool) -> Option<Self> {
        let share = count / runs as f64;
        let size = runs as f64;
        let square = NORMAL_QUANTILE * NORMAL_QUANTILE;
        let scale = 1.0 + square / size;
        let centre = (share + square / (2.0 * size)) / scale;
        let spread = share * (1.0 - share) / size + square / (4.0 * size * size);
        let margin = NORMAL_QUANTILE * spread.sqrt() / scale;
        // For shares of 0 and 1 the interval ends exactly there; rounding must not change that.
        let low = if count == 0.0 {
            0.0
        } else {
            (centre - margin).max(0.0)
        };
        let high = if count == size {
            1.0
        } else {
            (centre + margin).min(1.0)
        };
        let (low, high) = is_sample.then_some((low, high)).unzip();
        (runs > 0).then_some(Self {
            runs,
            mean: share,
            low,
            high,
        })
    }
}

/// The distribution of a number over runs. Percentiles are by nearest rank, so that they are values
/// of actual runs.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Spread {
    /// The minimum.
    #[serde(rename = "least")]
    pub min: f64,
    /// The 10th percentile.
    #[serde(rename = "first_decile")]
    pub p10: f64,
    /// The median; for an even number of runs, the mean of the two in the middle.
    pub median: f64,
    /// The 90th percentile.
    #[serde(rename = "ninth_decile")]
    pub p90: f64,
    /// The maximum.
    #[serde(rename = "most")]
    pub max: f64,
}

impl Spread {
    /// The distribution of these numbers; `None` if there are none.
    pub fn of(numbers: impl Iterator<Item = f64>) -> Option<Self> {
        let numbers = numbers.ordered_by(f64::total_cmp).collect_vec();
        let at = |percent| percentile(&numbers, percent);
        let median = f64::midpoint(at(50)?, numbers[numbers.len() / 2]);
        Some(Self {
            min: at(0)?,
            p10: at(10)?,
            median,
            p90: at(90)?,
            max: at(100)?,
        })
    }
}

/// The ratio of two paired means.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Ratio {
    /// The ratio of the means, not the mean of the ratios.
    pub value: f64,
    /// Lower end of the 95% interval; `null` for a single pair, or if runs do not depend on their
    /// seeds.
    pub low: Option<f64>,
    /// Upper end of the interval.
    pub high: Option<f64>,
}

impl Ratio {
    /// The ratio with its Fieller interval ("Some problems in interval estimation", JRSS B 16,
    /// 1954): all r for which the paired t-test accepts that `numerator − r × denominator` has a
    /// mean of 0. So it excludes 1 exactly if that test finds a difference.
    ///
    /// `None` unless both means are significantly above 0; the interval would reach 0 or infinity.
    pub fn of(numerators: &[f64], denominators: &[f64], is_sample: bool) -> Option<Self> {
        let (y, y_error) = mean_and_error(numerators)?;
        let (x, x_error) = mean_and_error(denominators)?;
        if x <= 0.0 || y <= 0.0 {
            return None;
        }
        let value = y / x;
        let Some((x_error, y_error)) = x_error.zip(y_error).filter(|_| is_sample) else {
            return Some(Self {
                value,
                low: None,
                high: None,
            });
        };
        let size = numerators.len() as f64;
        let products = denominators
            .iter()
            .zip(numerators)
            .map(|(a, b)| (a - x) * (b - y));
        let covariance = products.sum::<f64>() / (size - 1.0) / size;
        // The ends are the roots of a r² − 2 b r + c.
        let t = t_quantile(size - 1.0);
        let a = x * x - t * t * x_error * x_error;
        let b = x * y - t * t * covariance;
        let c = y * y - t * t * y_error * y_error;
        let root = (b * b - a * c).max(0.0).sqrt();
        (a > 0.0 && c > 0.0).then(|| Self {
            value,
            low: Some((b - root) / a),
            high: Some((b + root) / a),
        })
    }

    /// The same with numerator and denominator exchanged.
    pub fn inverse(self) -> Self {
        Self {
            value: self.value.recip(),
            low: self.high.map(f64::recip),
            high: self.low.map(f64::recip),
        }
    }
}

/// A paired difference with its test.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Difference {
    /// The mean difference of all pairs with its interval.
    #[serde(flatten)]
    pub estimate: Estimate,
    /// The two-sided p-value; `null` if there is nothing to
    /// test, as with a single pair.
    pub p: Option<f64>,
    /// The test that gave `p`.
    pub test: Test,
}

/// How a difference was tested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Test {
    /// The paired t-test.
    PairedT,
    /// Wilcoxon's signed-rank test, if outliers would keep the t-test from showing even that all
    /// pairs differ in the same direction.
    SignedRank,
    /// The sign test, if all differences are equal and not 0: the t statistic is then undefined.
    Sign,
    /// McNemar's exact test of the discordant pairs.
    McNemar,
    /// None: the runs do not depend on their seeds, so that they are no sample.
    None,
}

impl Difference {
    /// The mean of paired differences; `None` without pairs.
    pub fn of_numbers(differences: &[f64], is_sample: bool) -> Option<Self> {
        let estimate = Estimate::mean(differences, is_sample)?;
        if !is_sample {
            return Some(Self {
                estimate,
                p: None,
                test: Test::None,
            });
        }
        let (mean, error) = mean_and_error(differences)?;
        let freedom = differences.len() as i32 - 1;
        let (p, test) = match error {
            Some(0.0) if mean == 0.0 => (Some(1.0), Test::PairedT),
            Some(0.0) => (Some(0.5_f64.powi(freedom)), Test::Sign),
            Some(error) => match rank_test_p(differences, mean) {
                Some(p) => (Some(p), Test::SignedRank),
                None => (Some(t_test_p(mean / error, freedom.into())), Test::PairedT),
            },
            None => (None, Test::PairedT),
        };
        Some(Self { estimate, p, test })
    }

    /// The difference of two paired proportions. Only the second run succeeds in `gained` pairs,
    /// and only the first in `lost` pairs. The interval is that of Bonett and Price ("Adjusted Wald
    /// confidence interval for a difference of binomial proportions based on paired data", Journal
    /// of Educational and Behavioral Statistics 37, 2012).
    pub fn of_proportions(gained: u64, lost: u64, pairs: u64, is_sample: bool) -> Option<Self> {
        let mean = (gained as f64 - lost as f64) / pairs as f64;
        let share = |count: u64| (count as f64 + 1.0) / (pairs as f64 + 2.0);
        let up = share(gained);
        let down = share(lost);
        let margin = NORMAL_QUANTILE
            * ((up + down - (up - down) * (up - down)) / (pairs as f64 + 2.0)).sqrt();
        let ends = (
            (up - down - margin).max(-1.0).min(mean),
            (up - down + margin).min(1.0).max(mean),
        );
        let (low, high) = is_sample.then_some(ends).unzip();
        let estimate = Estimate {
            runs: pairs,
            mean,
            low,
            high,
        };
        let p = is_sample.then(|| binomial_test_p(gained.min(lost), gained + lost));
        let test = if is_sample { Test::McNemar } else { Test::None };
        (pairs > 0).then_some(Self { estimate, p, test })
    }

    /// Whether the p-value is below [`SIGNIFICANCE`]. Between deterministic runs, any difference
    /// counts.
    pub fn is_significant(&self) -> bool {
        self.estimate.mean != 0.0
            && (self.test == Test::None || self.p.is_some_and(|p| p < SIGNIFICANCE))
    }
}

/// The p-value of the signed-rank test, if that suits these differences better than the t-test.
///
/// Under the null hypothesis, the signs of the differences are independent of their sizes. So to
/// choose the test by the sizes alone does not raise the rate of false claims.
fn rank_test_p(differences: &[f64], mean: f64) -> Option<f64> {
    let sizes = differences.iter().map(|it| it.abs()).collect_vec();
    let (size, error) = mean_and_error(&sizes)?;
    // What each test would give if all pairs differed in the same direction.
    let least_of_t = t_test_p(size / error?, sizes.len() as f64 - 1.0);
    if least_of_t <= DECISIVE || least_of_t <= SignedRanks::of(&sizes).p() {
        return None;
    }
    let ranks = SignedRanks::of(differences);
    // A claim is about the means, so ranks that point the other way are no evidence for it.
    (ranks.sum() * mean >= 0.0).then(|| ranks.p())
}

/// Adjusts p-values by the Holm–Bonferroni method, which bounds the family-wise error rate.
///
/// Source: S. Holm, "A simple sequentially rejective multiple test procedure", Scandinavian Journal
/// of Statistics 6 (1979).
pub fn holm<'p>(values: impl Iterator<Item = &'p mut f64>) {
    let values = values.ordered_by(|one, other| one.total_cmp(other));
    let count = values.len();
    let mut least = 0.0_f64;
    for (rank, value) in values.enumerate() {
        least = least.max((*value * (count - rank) as f64).min(1.0));
        *value = least;
    }
}

/// Hedges' g: the difference between the means of two groups of equal size, in units of their
/// pooled standard deviation. `None` if neither varies.
///
/// Source: L. V. Hedges, "Distribution theory for Glass's estimator of effect size and related
/// estimators", Journal of Educational Statistics 6 (1981).
pub fn hedges(first: &[f64], second: &[f64]) -> Option<f64> {
    let (first_mean, first_error) = mean_and_error(first)?;
    let (second_mean, second_error) = mean_and_error(second)?;
    let size = first.len() as f64;
    let variance = (first_error?.powi(2) + second_error?.powi(2)) * size / 2.0;
    let freedom = 2.0 * (size - 1.0);
    let bias_correction = 1.0 - 3.0 / (4.0 * freedom - 1.0);
    (variance > 0.0).then(|| bias_correction * (second_mean - first_mean) / variance.sqrt())
}

/// The mean and its standard error, which a single value does not have. Equal values have exactly
/// their mean, and no error.
fn mean_and_error(values: &[f64]) -> Option<(f64, Option<f64>)> {
    let first = *values.first()?;
    let size = values.len() as f64;
    // Differences of equal times may differ in their last digits.
    if values
        .iter()
        .all(|value| (value - first).abs() <= 1e-9 * first.abs())
    {
        return Some((first, (values.len() > 1).then_some(0.0)));
    }
    let mean = values.iter().sum::<f64>() / size;
    let squares: f64 = values
        .iter()
        .map(|value| (value - mean) * (value - mean))
        .sum();
    Some((mean, Some((squares / (size - 1.0) / size).sqrt())))
}

/// The two-sided p-value of a t statistic with so many degrees of freedom.
fn t_test_p(t: f64, freedom: f64) -> f64 {
    let a = freedom / 2.0;
    let b = 0.5;
    (freedom / (freedom + t * t)).inc_beta(a, b, a.ln_beta(b))
}

/// The 97.5% quantile of the t distribution.
fn t_quantile(freedom: f64) -> f64 {
    let a = freedom / 2.0;
    let b = 0.5;
    let x = (1.0 - CONFIDENCE).inv_inc_beta(a, b, a.ln_beta(b));
    (freedom * (1.0 / x - 1.0)).sqrt()
}

/// The two-sided p-value of the exact binomial test against a probability of one half.
fn binomial_test_p(rarer: u64, all: u64) -> f64 {
    if 2 * rarer >= all {
        return 1.0;
    }
    let a = (all - rarer) as f64;
    let b = (rarer + 1) as f64;
    (2.0 * 0.5.inc_beta(a, b, a.ln_beta(b))).min(1.0)
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    /// What SciPy says; `statistics/tests/known.py` writes the file.
    #[derive(Deserialize)]
    struct Known {
        paired: Vec<Paired>,
        shares: Vec<KnownShare>,
        mcnemar: Vec<McNemar>,
        quantiles: Vec<Quantile>,
        heavy_tails: Vec<Ranked>,
    }

    #[derive(Deserialize)]
    struct Ranked {
        differences: Vec<f64>,
        p: f64,
    }

    #[derive(Deserialize)]
    struct Paired {
        differences: Vec<f64>,
        mean: f64,
        p: f64,
        rank_p: f64,
        low: f64,
        high: f64,
    }

    #[derive(Deserialize)]
    struct KnownShare {
        count: u64,
        runs: u64,
        low: f64,
        high: f64,
    }

    #[derive(Deserialize)]
    struct McNemar {
        gained: u64,
        lost: u64,
        p: f64,
    }

    #[derive(Deserialize)]
    struct Quantile {
        freedom: f64,
        t: f64,
    }

    fn known() -> Known {
        serde_json::from_str(include_str!("statistics/tests/known.json")).expect("it is JSON")
    }

    fn near(found: f64, known: f64) {
        assert!(
            (found - known).abs() <= 1e-7 * known.abs().max(1e-3),
            "{found} is not {known}"
        );
    }

    #[test]
    fn tests_and_intervals_are_those_of_scipy() {
        let known = known();
        for paired in &known.paired {
            let found = Difference::of_numbers(&paired.differences, true).unwrap();
            near(found.estimate.mean, paired.mean);
            let p = match found.test {
                Test::SignedRank => paired.rank_p,
                _ => paired.p,
            };
            near(found.p.unwrap(), p);
            near(found.estimate.low.unwrap(), paired.low);
            near(found.estimate.high.unwrap(), paired.high);
        }
        for share in &known.shares {
            let found = Estimate::share(share.count as f64, share.runs, true).unwrap();
            near(found.low.unwrap(), share.low);
            near(found.high.unwrap(), share.high);
        }
        for test in &known.mcnemar {
            near(
                Difference::of_proportions(test.gained, test.lost, 500, true)
                    .unwrap()
                    .p
                    .unwrap(),
                test.p,
            );
        }
        for quantile in &known.quantiles {
            near(t_quantile(quantile.freedom), quantile.t);
        }
    }

    #[test]
    fn differences_with_heavy_tails_get_the_signed_rank_test_of_scipy() {
        for known in known().heavy_tails {
            let found = Difference::of_numbers(&known.differences, true).unwrap();
            assert_eq!(found.test, Test::SignedRank, "{:?}", known.differences);
            near(found.p.unwrap() / known.p, 1.0);
        }
    }

    #[test]
    fn twenty_differences_of_one_sign_are_decisive_whatever_their_sizes() {
        for growth in [1.0_f64, 1.01, 1.1, 1.2, 1.5, 2.0, 10.0] {
            let differences = (0..20).map(|pair| -growth.powi(pair)).collect_vec();
            let found = Difference::of_numbers(&differences, true).unwrap();
            assert!(found.p.unwrap() <= DECISIVE, "{growth}: {found:?}");
        }
    }

    #[test]
    fn ranks_that_contradict_the_means_establish_nothing() {
        let differences = (1..20).map(f64::from).chain([-1e6]).collect_vec();
        let found = Difference::of_numbers(&differences, true).unwrap();
        assert!(!found.is_significant(), "{found:?}");
    }

    #[test]
    fn the_interval_of_paired_shares_is_the_one_computed_by_hand() {
        // Of 56 pairs, 14 have the property only in the second run and 7 only in the first: with
        // one more of each, 15/58 less 8/58.
        let found = Difference::of_proportions(14, 7, 56, true)
            .unwrap()
            .estimate;
        let centre = 7.0 / 58.0;
        let margin = 1.959_963_985 * ((23.0 / 58.0 - centre * centre) / 58.0_f64).sqrt();
        near(found.low.unwrap(), centre - margin);
        near(found.high.unwrap(), centre + margin);
        assert_eq!(found.mean, 0.125);
    }

    #[test]
    fn p_values_are_adjusted_as_by_hand() {
        // Smallest times 4, next times 3, ..., never below the one before.
        let mut values = [0.02, 0.01, 0.03, 0.5];
        holm(values.iter_mut());
        let expected = [0.06, 0.04, 0.06, 0.5];
        for (found, expected) in values.iter().zip(expected) {
            near(*found, expected);
        }
    }

    #[test]
    fn the_effect_size_is_the_one_computed_by_hand() {
        // The means differ by 2, and each group has a variance of 1.
        let found = hedges(&[1.0, 2.0, 3.0], &[3.0, 4.0, 5.0]).unwrap();
        near(found, 2.0 * (1.0 - 3.0 / 15.0));
        assert_eq!(hedges(&[1.0, 1.0], &[2.0, 2.0]), None, "no group varies");
    }

    #[test]
    fn at_the_ends_of_the_interval_of_a_ratio_the_paired_t_test_has_a_p_of_five_percent() {
        let slow = [41.0, 95.0, 60.0, 130.0, 77.0, 52.0];
        let fast = [12.0, 20.0, 19.0, 31.0, 15.0, 16.0];
        let ratio = Ratio::of(&slow, &fast, true).unwrap();
        near(ratio.value, 455.0 / 113.0);
        assert!(ratio.low < Some(ratio.value) && Some(ratio.value) < ratio.high);
        for end in [ratio.low.unwrap(), ratio.high.unwrap()] {
            let residuals = slow.iter().zip(fast).map(|(slow, fast)| slow - end * fast);
            let (mean, error) = mean_and_error(&residuals.collect_vec()).unwrap();
            near(t_test_p(mean / error.unwrap(), 5.0), 0.05);
        }
        let inverse = Ratio::of(&fast, &slow, true).unwrap();
        near(inverse.low.unwrap(), ratio.inverse().low.unwrap());
        let may_be_zero = [0.0, 0.0, 0.0, 9.0, 0.0, 1.0];
        assert_eq!(Ratio::of(&slow, &may_be_zero, true), None);
    }

    #[test]
    fn only_a_sample_has_an_interval_and_a_test() {
        assert_eq!(Estimate::share(20.0, 20, false).unwrap().low, None);
        assert_eq!(
            (Estimate::share(0.0, 0, true), Estimate::mean(&[], true)),
            (None, None)
        );
        assert_eq!(Estimate::mean(&[3.5], true).unwrap().low, None);
        let exact = Difference::of_numbers(&[2.0, 2.0], false).unwrap();
        assert!(
            exact.is_significant() && exact.p.is_none(),
            "nothing is random, so nothing is uncertain"
        );
        // Five equal differences of either sign have a chance of 1 in 16.
        let equal = Difference::of_numbers(&[2.0; 5], true).unwrap();
        assert_eq!((equal.p, equal.test), (Some(0.0625), Test::Sign));
    }

    #[test]
    fn percentiles_are_values_of_actual_runs_and_the_median_is_in_the_middle() {
        let spread = Spread::of((1..=10).rev().map(f64::from)).unwrap();
        assert_eq!(
            (spread.min, spread.median, spread.p90, spread.max),
            (1.0, 5.5, 9.0, 10.0)
        );
        let one = Spread::of([7.0].into_iter()).unwrap();
        assert_eq!(
            (one.min, one.median, one.p90, one.max),
            (7.0, 7.0, 7.0, 7.0)
        );
        assert_eq!(Spread::of(std::iter::empty()), None);
    }
}
