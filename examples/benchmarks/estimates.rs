//! Means over problems, and their 95% confidence intervals as the page shows them.

use huddle_sim::results::experiment::{Estimate, Ratio};

/// The mean of some values, of which there is at least one.
pub fn mean(values: impl IntoIterator<Item = f64>) -> f64 {
    estimate(values).mean
}

/// The mean and half the width of its t interval, such as `12.3 ± 0.4`.
pub fn with_margin(values: impl IntoIterator<Item = f64>, decimals: usize) -> String {
    let estimate = estimate(values);
    let (_, high) = estimate.interval().expect("there are several problems");
    let (mean, margin) = (estimate.mean, high - estimate.mean);
    format!("{mean:.decimals$} ± {margin:.decimals$}")
}

/// The ratio of two means over the same problems with its Fieller interval, such as
/// `0.91 (0.88 to 0.94)`.
pub fn ratio(numerators: &[f64], denominators: &[f64]) -> Result<String, &'static str> {
    match Ratio::of(numerators, denominators, true) {
        Some(Ratio {
            value,
            low: Some(low),
            high: Some(high),
        }) => Ok(format!("{value:.3} ({low:.3} to {high:.3})")),
        _ => Err("there are too few problems for the interval of a ratio"),
    }
}

fn estimate(values: impl IntoIterator<Item = f64>) -> Estimate {
    Estimate::mean(&Vec::from_iter(values), true).expect("there is a problem")
}
