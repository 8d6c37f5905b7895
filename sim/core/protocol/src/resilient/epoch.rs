//! Epochs: after each fault, the strategy starts over, and what was said before no longer counts.
//!
//! The parent module explains why no bid of a dead node survives the last epoch.

use serde::{Deserialize, Serialize};

/// Identifies a run of the inner protocol. Epochs are ordered by problem, then by number; the
/// latest one wins.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
pub struct Epoch {
    /// The problem that is being solved, as [`Input::ProblemChanged`](crate::Input) names it.
    pub problem: u32,
    /// How often the protocol was restarted for this problem.
    pub number: u32,
}

impl Epoch {
    /// A number of 28 bits that rises with the epoch, in all but the very longest runs.
    pub(super) fn rank(self) -> u64 {
        const MAX: u32 = (1 << 14) - 1;
        u64::from(self.problem.min(MAX) << 14 | self.number.min(MAX))
    }

    /// The next epoch of the same problem.
    pub(super) fn next(self) -> Self {
        Self {
            number: self.number + 1,
            ..self
        }
    }
}
