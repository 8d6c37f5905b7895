//! Time and distributions of durations, in whole nanoseconds.

use serde::{Deserialize, Serialize};

/// Nanoseconds since the start of the run: simulated time, or wall-clock time in the live runtime.
pub type Nanos = u64;

/// Nanoseconds in a millisecond.
pub const MILLISECOND: Nanos = 1_000_000;

/// Nanoseconds in a second.
pub const SECOND: Nanos = 1_000_000_000;

/// A distribution of durations, in nanoseconds.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum Distribution {
    /// Always the same.
    Constant(Nanos),
    /// Uniform between two durations, both included.
    Uniform(Nanos, Nanos),
    /// Normal; shorter durations become `least`.
    Normal {
        /// Mean.
        mean: Nanos,
        /// Standard deviation.
        deviation: Nanos,
        /// The shortest duration.
        least: Nanos,
    },
    /// Log-normal; shorter durations become `least`.
    LogNormal {
        /// Median.
        median: Nanos,
        /// Standard deviation of the natural logarithm.
        sigma: f64,
        /// The shortest duration.
        least: Nanos,
    },
    /// `least` plus an exponential duration.
    Exponential {
        /// Mean of the exponential part.
        mean: Nanos,
        /// The shortest duration.
        least: Nanos,
    },
}

/// No time at all.
impl Default for Distribution {
    fn default() -> Self {
        Self::Constant(0)
    }
}

impl Distribution {
    /// The shortest possible duration.
    pub fn least(&self) -> Nanos {
        match self {
            Self::Constant(least)
            | Self::Uniform(least, _)
            | Self::Normal { least, .. }
            | Self::LogNormal { least, .. }
            | Self::Exponential { least, .. } => *least,
        }
    }

    /// The longest possible duration; `None` if any duration is possible.
    pub fn most(&self) -> Option<Nanos> {
        match self {
            Self::Constant(most) | Self::Uniform(_, most) => Some(*most),
            Self::Normal { .. } | Self::LogNormal { .. } | Self::Exponential { .. } => None,
        }
    }

    /// The mean, in nanoseconds.
    pub fn mean(&self) -> f64 {
        match *self {
            Self::Constant(always) => always as f64,
            Self::Uniform(least, most) => (least as f64 + most as f64) / 2.0,
            Self::Normal { mean, least, .. } => mean.max(least) as f64,
            Self::LogNormal {
                median,
                sigma,
                least,
            } => (median as f64 * libm::exp(sigma * sigma / 2.0)).max(least as f64),
            Self::Exponential { mean, least } => (mean + least) as f64,
        }
    }

    /// Whether all durations are equal.
    pub fn is_constant(&self) -> bool {
        self.most() == Some(self.least())
    }
}
