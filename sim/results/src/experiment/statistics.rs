//! Estimates with 95% intervals, and tests of differences in pairs.
//!
//! | of | estimate | difference of pairs |
//! |---|---|---|
//! | numbers | mean, interval after Student | t-test |
//! | yes or no | share, interval after Wilson | exact test after McNemar, interval after Bonett and Price |
//!
//! Several tests together are corrected after [Holm](holm). Special functions come from the crate
//! `special`, which computes alike on every machine. Tests compare everything with SciPy.

use itertools::Itertools;
use serde::{Deserialize, Serialize};
use special::Beta;

use crate::percentile;

/// The confidence of every interval.
pub const CONFIDENCE: f64 = 0.95;

/// A difference is claimed if its corrected p-value is below this.
pub const SIGNIFICANCE: f64 = 0.05;

/// The 97.5% quantile of the standard normal distribution.
const QUANTILE: f64 = 1.959_963_984_540_054;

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
    /// The mean with its interval after Student; `None` without figures.
    pub fn mean(figures: &[f64], is_sample: bool) -> Option<Self> {
        let (mean, error) = mean_and_error(figures)?;
        let half = error
            .filter(|_| is_sample)
            .map(|error| error * student_quantile(figures.len() as f64 - 1.0));
        let (low, high) = half.map(|half| (mean - half, mean + half)).unzip();
        Some(Self {
            runs: figures.len() as u64,
            mean,
            low,
            high,
        })
    }

    /// The share with the score interval of Wilson ("Probable inference, the law of succession, and
    /// statistical inference", JASA 22, 1927), which is also right for small samples and for shares
    /// of 0 and 1. `None` without runs. If a unit of the sample has several runs, its share of them
    /// goes into `count`, and the interval is rather too wide.
    pub fn share(count: f64, runs: u64, is_sample: bool) -> Option<Self> {
        let share = count / runs as f64;
        let size = runs as f64;
        let square = QUANTILE * QUANTILE;
        let scale = 1.0 + square / size;
        let centre = (share + square / (2.0 * size)) / scale;
        let spread = share * (1.0 - share) / size + square / (4.0 * size * size);
        let half = QUANTILE * spread.sqrt() / scale;
        // For shares of 0 and 1 the interval ends exactly there; rounding must not change that.
        let low = if count == 0.0 {
            0.0
        } else {
            (centre - half).max(0.0)
        };
        let high = if count == size {
            1.0
        } else {
            (centre + half).min(1.0)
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

/// The distribution of a number over runs. Deciles are by nearest rank, so that they are numbers of
/// actual runs.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Spread {
    /// The smallest one.
    pub least: f64,
    /// One in ten runs has at most this.
    pub first_decile: f64,
    /// The median; for an even number of runs, the mean of the two in the middle.
    pub median: f64,
    /// Nine in ten runs have at most this.
    pub ninth_decile: f64,
    /// The largest one.
    pub most: f64,
}

impl Spread {
    /// The distribution of these numbers; `None` if there are none.
    pub fn of(numbers: impl Iterator<Item = f64>) -> Option<Self> {
        let numbers = numbers.sorted_by(f64::total_cmp).collect_vec();
        let at = |percent| percentile(&numbers, percent);
        let median = f64::midpoint(at(50)?, numbers[numbers.len() / 2]);
        Some(Self {
            least: at(0)?,
            first_decile: at(10)?,
            median,
            ninth_decile: at(90)?,
            most: at(100)?,
        })
    }
}

/// A difference between pairs, and how certain it is.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Difference {
    /// The mean difference of all pairs with its interval.
    #[serde(flatten)]
    pub estimate: Estimate,
    /// The chance of a difference at least as large if there is none; `null` if there is nothing to
    /// test, as with a single pair.
    pub p: Option<f64>,
    /// The test.
    pub test: Test,
}

/// How a difference was tested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Test {
    /// Student's t-test of the differences.
    PairedT,
    /// The sign test, if all differences are equal and not 0: their spread is then unknown.
    Sign,
    /// McNemar's exact test of the pairs in which only one has a property.
    McNemar,
    /// None: the runs do not depend on their seeds, so that they are no sample.
    None,
}

impl Difference {
    /// Of numbers; `None` without pairs.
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
            _ => (
                error.map(|error| student_p(mean / error, freedom.into())),
                Test::PairedT,
            ),
        };
        Some(Self { estimate, p, test })
    }

    /// Of a property that only the second of a pair has in `gained` pairs, and only the first in
    /// `lost` of them. The interval is after Bonett and Price ("Adjusted Wald confidence interval
    /// for a difference of binomial proportions based on paired data", Journal of Educational and
    /// Behavioral Statistics 37, 2012).
    pub fn of_property(gained: u64, lost: u64, pairs: u64, is_sample: bool) -> Option<Self> {
        let mean = (gained as f64 - lost as f64) / pairs as f64;
        let share = |count: u64| (count as f64 + 1.0) / (pairs as f64 + 2.0);
        let up = share(gained);
        let down = share(lost);
        let half =
            QUANTILE * ((up + down - (up - down) * (up - down)) / (pairs as f64 + 2.0)).sqrt();
        let ends = (
            (up - down - half).max(-1.0).min(mean),
            (up - down + half).min(1.0).max(mean),
        );
        let (low, high) = is_sample.then_some(ends).unzip();
        let estimate = Estimate {
            runs: pairs,
            mean,
            low,
            high,
        };
        let p = is_sample.then(|| even_odds_p(gained.min(lost), gained + lost));
        let test = if is_sample { Test::McNemar } else { Test::None };
        (pairs > 0).then_some(Self { estimate, p, test })
    }

    /// Whether it may be claimed, by its corrected p-value. Without a sample there is nothing
    /// uncertain about it.
    pub fn is_certain(&self) -> bool {
        self.estimate.mean != 0.0
            && (self.test == Test::None || self.p.is_some_and(|p| p < SIGNIFICANCE))
    }
}

/// Corrects p-values of tests that are told together, so that a wrong one among them is as rare as
/// in a single test.
///
/// Source: S. Holm, "A simple sequentially rejective multiple test procedure", Scandinavian Journal
/// of Statistics 6 (1979).
pub fn holm<'p>(values: impl Iterator<Item = &'p mut f64>) {
    let values = values.sorted_by(|one, other| one.total_cmp(other));
    let count = values.len();
    let mut least = 0.0_f64;
    for (rank, value) in values.enumerate() {
        least = least.max((*value * (count - rank) as f64).min(1.0));
        *value = least;
    }
}

/// Hedges' g: the mean difference between two groups in units of the standard deviation within
/// groups. Several pairs of groups have one standard deviation in common, so that what differs
/// between pairs does not count as spread. `None` if no group varies.
///
/// Source: L. V. Hedges, "Distribution theory for Glass's estimator of effect size and related
/// estimators", Journal of Educational Statistics 6 (1981).
pub fn hedges<'g>(pairs: impl Iterator<Item = (&'g [f64], &'g [f64])>) -> Option<f64> {
    let mut sum = 0.0;
    let mut runs = 0.0;
    let mut squares = 0.0;
    let mut freedom = 0.0;
    for (first, second) in pairs {
        let [one, other] = [first, second].map(|group| {
            let (mean, error) = mean_and_error(group).unwrap_or_default();
            let size = group.len() as f64;
            squares += error.map_or(0.0, |error| error * error * size * (size - 1.0));
            freedom += size - 1.0;
            mean
        });
        sum += (other - one) * first.len() as f64;
        runs += first.len() as f64;
    }
    let spread = (squares / freedom).sqrt();
    (freedom > 0.0 && spread > 0.0)
        .then(|| (1.0 - 3.0 / (4.0 * freedom - 1.0)) * sum / runs / spread)
}

/// The mean and its standard error, which a single figure does not have. Equal figures have exactly
/// their mean, and no error.
fn mean_and_error(figures: &[f64]) -> Option<(f64, Option<f64>)> {
    let first = *figures.first()?;
    let size = figures.len() as f64;
    // Differences of equal times may differ in their last digits.
    if figures
        .iter()
        .all(|figure| (figure - first).abs() <= 1e-9 * first.abs())
    {
        return Some((first, (figures.len() > 1).then_some(0.0)));
    }
    let mean = figures.iter().sum::<f64>() / size;
    let squares: f64 = figures
        .iter()
        .map(|figure| (figure - mean) * (figure - mean))
        .sum();
    Some((mean, Some((squares / (size - 1.0) / size).sqrt())))
}

/// The chance that Student's t is at least as far from 0.
fn student_p(t: f64, freedom: f64) -> f64 {
    let a = freedom / 2.0;
    let b = 0.5;
    (freedom / (freedom + t * t)).inc_beta(a, b, a.ln_beta(b))
}

/// The 97.5% quantile of Student's t.
fn student_quantile(freedom: f64) -> f64 {
    let a = freedom / 2.0;
    let b = 0.5;
    let x = (1.0 - CONFIDENCE).inv_inc_beta(a, b, a.ln_beta(b));
    (freedom * (1.0 / x - 1.0)).sqrt()
}

/// The chance that in `all` tosses of a coin the rarer side comes up at most `rarer` times.
fn even_odds_p(rarer: u64, all: u64) -> f64 {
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
    }

    #[derive(Deserialize)]
    struct Paired {
        differences: Vec<f64>,
        mean: f64,
        p: f64,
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
            near(found.p.unwrap(), paired.p);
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
                Difference::of_property(test.gained, test.lost, 500, true)
                    .unwrap()
                    .p
                    .unwrap(),
                test.p,
            );
        }
        for quantile in &known.quantiles {
            near(student_quantile(quantile.freedom), quantile.t);
        }
    }

    #[test]
    fn the_interval_of_paired_shares_is_the_one_computed_by_hand() {
        // Of 56 pairs, 14 have the property only in the second run and 7 only in the first: with
        // one more of each, 15/58 less 8/58.
        let found = Difference::of_property(14, 7, 56, true).unwrap().estimate;
        let centre = 7.0 / 58.0;
        let half = 1.959_963_985 * ((23.0 / 58.0 - centre * centre) / 58.0_f64).sqrt();
        near(found.low.unwrap(), centre - half);
        near(found.high.unwrap(), centre + half);
        assert_eq!(found.mean, 0.125);
    }

    #[test]
    fn p_values_are_corrected_as_by_hand() {
        // Smallest times 4, next times 3, ..., never below the one before.
        let mut values = [0.02, 0.01, 0.03, 0.5];
        holm(values.iter_mut());
        let expected = [0.06, 0.04, 0.06, 0.5];
        for (found, expected) in values.iter().zip(expected) {
            near(*found, expected);
        }
    }

    #[test]
    fn what_differs_between_pairs_of_groups_is_no_spread() {
        // Both pairs differ by 2 with a variance of 1 in each group; their levels are far apart.
        let groups = [
            ([1.0, 2.0, 3.0], [3.0, 4.0, 5.0]),
            ([101.0, 102.0, 103.0], [103.0, 104.0, 105.0]),
        ];
        let found = hedges(
            groups
                .iter()
                .map(|(one, other)| (one.as_slice(), other.as_slice())),
        )
        .unwrap();
        near(found, 2.0 * (1.0 - 3.0 / 31.0));
        assert_eq!(
            hedges([([1.0, 1.0].as_slice(), [2.0, 2.0].as_slice())].into_iter()),
            None,
            "no group varies"
        );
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
            exact.is_certain() && exact.p.is_none(),
            "nothing was drawn, so nothing is uncertain"
        );
        // Five equal differences of either sign have a chance of 1 in 16.
        let equal = Difference::of_numbers(&[2.0; 5], true).unwrap();
        assert_eq!((equal.p, equal.test), (Some(0.0625), Test::Sign));
    }

    #[test]
    fn deciles_are_figures_of_actual_runs_and_the_median_is_in_the_middle() {
        let spread = Spread::of((1..=10).rev().map(f64::from)).unwrap();
        assert_eq!(
            (
                spread.least,
                spread.median,
                spread.ninth_decile,
                spread.most
            ),
            (1.0, 5.5, 9.0, 10.0)
        );
        let one = Spread::of([7.0].into_iter()).unwrap();
        assert_eq!(
            (one.least, one.median, one.ninth_decile, one.most),
            (7.0, 7.0, 7.0, 7.0)
        );
        assert_eq!(Spread::of(std::iter::empty()), None);
    }
}
