//! Wilcoxon's signed-rank test ("Individual comparisons by ranking methods", Biometrics Bulletin 1,
//! 1945). It looks only at the order of the differences' sizes, so no outlier can hide the others.

use huddle_problem::model::order::OrderItems;
use itertools::Itertools;
use special::Error;

/// The most differences for which the p-value is exact. For more, the sum of ranks is about normal.
const MAX_EXACT: usize = 50;

/// The ranks of the differences that are not 0. Equal sizes share their mean rank, so all ranks are
/// doubled to keep them whole.
pub(super) struct SignedRanks {
    ranks: Vec<usize>,
    /// The sum of the ranks of positive differences.
    positive: usize,
    /// The same of negative ones.
    negative: usize,
}

impl SignedRanks {
    pub fn of(differences: &[f64]) -> Self {
        let sorted = differences
            .iter()
            .filter(|difference| **difference != 0.0)
            .ordered_by(|one, other| one.abs().total_cmp(&other.abs()))
            .collect_vec();
        let mut ranks = Vec::new();
        let mut positive = 0;
        let mut negative = 0;
        for tied in sorted.chunk_by(|one, other| one.abs() == other.abs()) {
            let rank = 2 * ranks.len() + tied.len() + 1;
            for difference in tied {
                ranks.push(rank);
                if **difference > 0.0 {
                    positive += rank;
                } else {
                    negative += rank;
                }
            }
        }
        Self {
            ranks,
            positive,
            negative,
        }
    }

    /// The sum of the ranks, each with the sign of its difference.
    pub fn sum(&self) -> f64 {
        self.positive as f64 - self.negative as f64
    }

    /// The two-sided p-value: the chance of so large a sum if all signs are random.
    pub fn p(&self) -> f64 {
        if self.ranks.len() > MAX_EXACT {
            let variance: f64 = self.ranks.iter().map(|rank| (*rank as f64).powi(2)).sum();
            return (self.sum().abs() / (2.0 * variance).sqrt()).compl_error();
        }
        // By sum, the number of ways to choose ranks with it.
        let smaller = self.positive.min(self.negative);
        let mut ways = vec![0_u64; smaller + 1];
        ways[0] = 1;
        for &rank in &self.ranks {
            for sum in (rank..=smaller).rev() {
                ways[sum] += ways[sum - rank];
            }
        }
        let all = 1_u64 << self.ranks.len();
        (2.0 * ways.iter().sum::<u64>() as f64 / all as f64).min(1.0)
    }
}
