//! What jobs are worth to their owners.

use serde::{Deserialize, Serialize};

use crate::Credits;
use crate::random::{exponential, standard_normal, uniform_integer, unit};

/// The distribution of the worth of the jobs of a kind, in credits.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum Worth {
    /// The same for all.
    Constant(f64),
    /// Uniform between two numbers.
    Uniform(f64, f64),
    /// Uniform among the integers from one to the other.
    UniformInt(i64, i64),
    /// Normal. Samples below 0 count as 0.
    Normal {
        /// The mean.
        mean: f64,
        /// The standard deviation.
        deviation: f64,
    },
    /// Exponential.
    Exponential {
        /// The mean.
        mean: f64,
    },
}

impl Worth {
    /// The mean, as if no sample were cut off.
    pub fn mean(self) -> f64 {
        match self {
            Self::Constant(worth) => worth,
            Self::Uniform(least, most) => least.midpoint(most),
            Self::UniformInt(least, most) => (least as f64).midpoint(most as f64),
            Self::Normal { mean, .. } | Self::Exponential { mean } => mean,
        }
    }

    /// The worth of one job, from 64 random bits.
    pub fn sample(self, bits: u64) -> Credits {
        let worth = match self {
            Self::Constant(worth) => worth,
            Self::Uniform(least, most) => least + (most - least) * unit(bits),
            Self::UniformInt(least, most) => uniform_integer(least, most, bits) as f64,
            Self::Normal { mean, deviation } => mean + deviation * standard_normal(bits),
            Self::Exponential { mean } => mean * exponential(bits),
        };
        Credits::rounded(worth).clamp(Credits::ZERO, Credits::LIMIT)
    }
}
