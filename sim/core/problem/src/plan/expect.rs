//! The outcome that a scenario expects of its runs.

use std::collections::BTreeMap;

use crate::model::{ContainerId, RequestId, Stitching};

/// The expected outcome; absent fields are not checked.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Expectations {
    /// One of these verdicts, by name.
    pub verdict: Option<Vec<String>>,
    /// One of these stitchings.
    pub stitching: Option<Vec<ExpectedStitching>>,
    /// The routes of some container nodes; others are not checked.
    pub routes: Option<BTreeMap<ContainerId, Vec<RequestId>>>,
    /// The paths of some edges; others are not checked.
    pub paths: Option<ExpectedPaths>,
    /// The verdicts of the validators.
    pub validators: Option<ExpectedValidators>,
    /// Metrics by key, such as `jobs.refused`.
    pub metrics: Vec<(String, Expected)>,
    /// How many of repeated runs must meet all of the above.
    pub runs: Quota,
}

impl Expectations {
    /// Number of expectations of each run.
    pub fn len(&self) -> usize {
        let given = [
            self.verdict.is_some(),
            self.stitching.is_some(),
            self.routes.is_some(),
            self.paths.is_some(),
            self.validators.is_some(),
        ];
        given.into_iter().filter(|given| *given).count() + self.metrics.len()
    }

    /// Whether nothing is expected.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// The expected container node of some request nodes; `None` for unstitched. Other request nodes
/// are not checked.
pub type ExpectedStitching = BTreeMap<RequestId, Option<ContainerId>>;

/// By the start and the end of an edge, the container nodes on its path; `None` for no path.
pub type ExpectedPaths = BTreeMap<(RequestId, RequestId), Option<Vec<ContainerId>>>;

/// Expects exactly this stitching.
pub fn expect_exactly(stitching: &Stitching) -> ExpectedStitching {
    let entries = stitching.entries().iter().enumerate();
    entries
        .map(|(position, node)| (RequestId::at(position), *node))
        .collect()
}

/// The expected verdicts of validators.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExpectedValidators {
    /// Whether all of them pass.
    All(bool),
    /// Whether each of these passes, by name.
    Named(BTreeMap<String, bool>),
}

/// What a metric should be.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Expected {
    /// True or false.
    Is(bool),
    /// The run has the number, within these bounds.
    Within(Range),
    /// The run does not have the number.
    Absent,
}

impl Expected {
    /// Whether the value found is as expected; 1 is true, and 0 is false.
    pub fn is_met(&self, found: Option<f64>) -> bool {
        match self {
            Self::Is(truth) => found == Some(f64::from(*truth)),
            Self::Within(range) => found.is_some_and(|found| range.contains(found)),
            Self::Absent => found.is_none(),
        }
    }
}

/// Bounds on a number, both inclusive.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Range {
    /// At least this.
    pub at_least: Option<f64>,
    /// At most this.
    pub at_most: Option<f64>,
}

impl Range {
    /// Whether a number is within the bounds.
    pub fn contains(&self, number: f64) -> bool {
        self.at_least.is_none_or(|min| number >= min)
            && self.at_most.is_none_or(|max| number <= max)
    }
}

/// How many of repeated runs must be as expected.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Quota {
    /// All of them.
    #[default]
    All,
    /// At least this share, in millionths. Whole numbers avoid rounding: 95% of 20 runs are exactly
    /// 19.
    Share(u32),
}

impl Quota {
    /// All runs, in millionths.
    pub const WHOLE: u32 = 1_000_000;

    /// Whether `met` out of `runs` are enough.
    pub fn is_met(self, met: u64, runs: u64) -> bool {
        let share = match self {
            Self::All => Self::WHOLE,
            Self::Share(share) => share,
        };
        u128::from(met) * u128::from(Self::WHOLE) >= u128::from(share) * u128::from(runs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ninety_five_per_cent_of_twenty_runs_are_nineteen() {
        let quota = Quota::Share(950_000);
        assert!(quota.is_met(19, 20) && !quota.is_met(18, 20));
        assert!(
            !quota.is_met(0, 1) && quota.is_met(1, 1),
            "a single run must be as expected"
        );
        assert!(Quota::All.is_met(20, 20) && !Quota::All.is_met(19, 20));
    }

    #[test]
    fn a_quota_alone_expects_nothing() {
        let quota = Expectations {
            runs: Quota::Share(1),
            ..Expectations::default()
        };
        assert!(quota.is_empty());
        assert!(
            !Expectations {
                metrics: vec![("converged_at_ms".to_owned(), Expected::Absent)],
                ..quota
            }
            .is_empty()
        );
    }
}
