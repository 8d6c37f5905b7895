//! Distributions of durations, for latencies, delays and starts: `5ms` or `{uniform: [1ms, 10ms]}`.

use super::prelude::*;

choice! {
    /// A distribution of durations, sampled on each use.
    Distribution("distribution") or Form::Duration => |at| at.duration().map(Distribution::Constant);
    /// uniform between two durations, inclusive
    "uniform" = Pair(&Duration).such_as(&["[1ms, 10ms]"]) => |at| match at.both(|end| end.duration())? {
        (least, most) if least > most => at.fail("the lower bound exceeds the upper bound", None),
        (least, most) => Some(Distribution::Uniform(least, most)),
    },
    /// normally distributed
    "normal" = NORMAL.form.such_as(&["{mean: 5ms, deviation: 1ms, least: 1ms}"]) => NORMAL.read,
    /// log-normally distributed
    "log_normal" = LOG_NORMAL.form.such_as(&["{median: 5ms, sigma: 0.5, least: 1ms}"]) => LOG_NORMAL.read,
    /// `least` plus an exponentially distributed duration
    "exponential" = EXPONENTIAL.form.such_as(&["{mean: 5ms, least: 1ms}"]) => EXPONENTIAL.read,
}

/// The distributions without the constant.
pub const RANDOM: &Section = Distribution::FORM.section();

const MEAN: Key = Form::Duration.required().such_as(&["5ms"]);

/// The lower bound of a distribution.
pub const LEAST: Key = Form::Duration
    .or("0ms")
    .named("least", "the minimum duration");

const NORMAL: Reader<Distribution> = reader! {
    /// A normal distribution; samples are clamped to at least `least`.
    Distribution::Normal("distribution.normal") {
        /// the mean
        mean = MEAN,
        /// the standard deviation
        deviation = Duration.required().such_as(&["1ms"]),
        least = LEAST,
    }
};

const LOG_NORMAL: Reader<Distribution> = reader! {
    /// A log-normal distribution; samples are clamped to at least `least`.
    Distribution::LogNormal("distribution.log_normal") {
        /// the median
        median = MEAN,
        /// the standard deviation of the logarithm
        sigma = Number(0.0, 100.0).required().such_as(&["0.5"]),
        least = LEAST,
    }
};

const EXPONENTIAL: Reader<Distribution> = reader! {
    /// An exponential distribution, shifted by `least`.
    Distribution::Exponential("distribution.exponential") {
        /// the mean
        mean = MEAN,
        least = LEAST,
    }
};
