//! Counts the candidate stitchings of the solver `exhaustive`, and lists the best valid and invalid
//! ones.

use huddle_problem::model::Instance;
use huddle_problem::outcome::Holdings;
use huddle_record::{ValidatorSummary, ViolationSummary};
use huddle_solver::exhaustive::{Candidate, candidates, count_candidates};
use indexmap::IndexMap;
use serde::Serialize;

use huddle_facets::views::summary::{by_name, validators, violations};

/// The most candidates to judge.
const MAX_JUDGED: usize = 100_000;

/// The most stitches that they may have together. Those of a large request would take too long
/// otherwise.
const MAX_STITCHES: usize = 1_000_000;

/// The candidates of a problem: all ways to stitch every request node to container nodes of fitting
/// types in one part.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct CandidatesSummary {
    /// Number of candidates (2⁶⁴ − 1 if there are more).
    pub all: u64,
    /// Number of candidates judged: all, or the first ones, at most 100,000.
    pub judged: u64,
    /// Number of judged candidates that break no condition and no hard limit.
    pub valid: u64,
    /// Number of valid candidates that pass every validator.
    pub passing: u64,
    /// Some candidates: first those that pass, then the others, each group by welfare.
    pub shown: Vec<CandidateSummary>,
}

/// A candidate with its verdicts.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct CandidateSummary {
    /// Request node → container node.
    pub stitching: IndexMap<String, String>,
    /// The sum of the base credits of its stitches; 0 for stitches without a bid.
    pub welfare: f64,
    /// The conditions and hard limits that it breaks.
    pub violations: Vec<ViolationSummary>,
    /// The verdicts of the validators.
    pub validators: Vec<ValidatorSummary>,
}

impl CandidateSummary {
    /// Whether it breaks no condition and no hard limit.
    pub fn is_valid(&self) -> bool {
        self.violations.is_empty()
    }

    /// Whether it is valid and passes every validator.
    pub fn passes(&self) -> bool {
        self.is_valid() && self.validators.iter().all(|validator| validator.ok)
    }
}

impl CandidatesSummary {
    /// Judges the candidates of a problem, and keeps `shown` of them, those with most welfare.
    ///
    /// A third of the places goes to candidates that break a condition or fail a validator, more if
    /// too few pass.
    pub fn of(instance: &Instance, shown: usize) -> Self {
        let all = u64::try_from(count_candidates(instance)).unwrap_or(u64::MAX);
        let mut judged = 0;
        let mut valid = 0;
        let mut passing = 0;
        // The failing and the passing ones with most welfare, the best first; of equal ones, the
        // earlier first.
        let mut best = [Vec::new(), Vec::new()];
        let limit = MAX_JUDGED.min(MAX_STITCHES / instance.request.len().max(1));
        for candidate in candidates(instance).take(limit) {
            judged += 1;
            valid += u64::from(candidate.is_valid);
            passing += u64::from(candidate.passes);
            let best = &mut best[usize::from(candidate.passes)];
            best.insert(
                best.partition_point(|other: &Candidate| other.welfare >= candidate.welfare),
                candidate,
            );
            best.truncate(shown);
        }
        let [others, good] = best;
        let of_others = others
            .len()
            .min((shown / 3).max(shown.saturating_sub(good.len())));
        let kept = good
            .iter()
            .take(shown - of_others)
            .chain(&others[..of_others]);
        let shown = kept.map(
            |Candidate {
                 stitching, welfare, ..
             }| CandidateSummary {
                stitching: by_name(instance, stitching),
                welfare: welfare.to_f64(),
                violations: violations(instance, None, &Holdings::agreed(instance, stitching)),
                validators: validators(instance, stitching),
            },
        );
        Self {
            all,
            judged,
            valid,
            passing,
            shown: shown.collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cmp::Reverse;

    use super::*;
    use huddle_problem::model::Credits;
    use huddle_samples::instances::{self, Mix};

    /// Whether each candidate passes, judged by the model, and its welfare.
    fn judged(instance: &Instance) -> Vec<(bool, Credits)> {
        candidates(instance)
            .map(|candidate| {
                let stitching = &candidate.stitching;
                let mut validators = instance.validators.iter();
                let passes = instance.is_valid(stitching)
                    && validators
                        .all(|validator| instance.limit_exceeded(validator, stitching).is_none());
                (passes, candidate.welfare)
            })
            .collect()
    }

    #[test]
    fn all_candidates_are_counted_and_those_shown_have_the_most_welfare_of_their_group() {
        for seed in 0..30 {
            let instance = instances::feasible(seed, &Mix::small());
            let summary = CandidatesSummary::of(&instance, 9);
            let all = judged(&instance);
            let passing = all.iter().filter(|(passes, _)| *passes).count() as u64;
            assert!(
                summary.judged == all.len().min(MAX_JUDGED) as u64
                    && summary.all == all.len() as u64
            );
            assert_eq!(summary.passing, passing, "seed {seed}");
            assert_eq!(summary.shown.len(), all.len().min(9), "seed {seed}");
            for passes in [true, false] {
                let mut worth: Vec<Credits> = all
                    .iter()
                    .filter(|(kind, _)| *kind == passes)
                    .map(|(_, welfare)| *welfare)
                    .collect();
                worth.sort_by_key(|welfare| Reverse(*welfare));
                let shown = summary
                    .shown
                    .iter()
                    .filter(|candidate| candidate.passes() == passes);
                let shown: Vec<f64> = shown.map(|candidate| candidate.welfare).collect();
                let expected: Vec<f64> = worth[..shown.len()]
                    .iter()
                    .map(|welfare| welfare.to_f64())
                    .collect();
                assert_eq!(shown, expected, "seed {seed}");
            }
            let kinds: Vec<bool> = summary.shown.iter().map(CandidateSummary::passes).collect();
            assert!(
                kinds.is_sorted_by_key(|passes| !passes),
                "those that pass come first"
            );
        }
    }
}
