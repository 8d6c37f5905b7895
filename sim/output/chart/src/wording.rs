//! Labels of axes. Numbers and durations in sentences are written by [`huddle_problem::wording`].
//!
//! The last bit of logarithms and powers differs between machines. So powers of ten are parsed from
//! text.

use huddle_problem::wording::{self, decimal};
pub use huddle_problem::wording::{amount, milliseconds, percent};

/// Milliseconds in an hour.
const HOUR: f64 = 3_600e3;

/// A count with grouped thousands.
pub fn count(number: impl TryInto<u64>) -> String {
    wording::count(number.try_into().unwrap_or_default())
}

/// `1 node`, `2 nodes`.
pub fn counted(number: impl TryInto<u64>, noun: &str) -> String {
    wording::counted(number.try_into().unwrap_or_default(), noun)
}

/// `1 credit`, `2.5 credits`.
pub fn credits(welfare: f64) -> String {
    format!(
        "{} {}",
        amount(welfare),
        if welfare == 1.0 { "credit" } else { "credits" }
    )
}

/// The label of a tick: with as many decimals as the step needs and grouped thousands, or as a
/// power of ten if huge or tiny.
pub fn number(value: f64, step: f64) -> String {
    let size = value.abs().max(step.abs());
    if !value.is_finite() || size >= 1e9 || (size > 0.0 && size < 1e-6) {
        return exponential(value);
    }
    grouped(&format!(
        "{value:.*}",
        (-exponent(step)).clamp(0, 9) as usize
    ))
}

/// A mean with half of its interval, both with as many decimals as two digits of the interval need:
/// `89.4 ± 3.8`. Without an interval, it has three digits, and up to six if it takes these to show
/// how far it is from the nearest of the `others`.
pub fn with_half(mean: f64, half: Option<f64>, others: impl IntoIterator<Item = f64>) -> String {
    match half.filter(|half| *half > 0.0) {
        Some(half) => [mean, half]
            .map(|value| number(value, power_of_ten(exponent(half) - 1)))
            .join(" ± "),
        None if mean.fract() == 0.0 => number(mean, 1.0),
        None => {
            let gaps = others.into_iter().map(|other| (other - mean).abs());
            let finest = gaps
                .filter(|gap| *gap > mean.abs() * 1e-6)
                .map(|gap| exponent(gap) - 1)
                .min();
            number(
                mean,
                power_of_ten(
                    finest
                        .unwrap_or(i32::MAX)
                        .clamp(exponent(mean) - 5, exponent(mean) - 2),
                ),
            )
        }
    }
}

/// A mean with an interval whose halves differ: `−37 [−81 to 21]`. It has the decimals of
/// [`with_half`], or more if an end would look like 0 and so hide its sign.
pub fn with_ends(mean: f64, (low, high): (f64, f64)) -> String {
    let usual = exponent((high - low) / 2.0) - 1;
    let ends = [low, high].into_iter().filter(|end| *end != 0.0);
    let finest = ends.map(exponent).fold(usual, i32::min).max(usual - 4);
    let [mean, low, high] = [mean, low, high].map(|value| number(value, power_of_ten(finest)));
    format!("{mean} [{low} to {high}]")
}

/// An amount with three digits and a suffix: `1.23k`.
pub fn brief(amount: f64) -> String {
    let (scaled, suffix) = match amount.abs() {
        999_950_000.0.. => return format!("{amount:.0e}"),
        999_950.0.. => (amount / 1e6, "M"),
        999.5.. => (amount / 1e3, "k"),
        _ => (amount, ""),
    };
    let decimals = [99.95, 9.995, 0.0995]
        .into_iter()
        .filter(|limit| scaled.abs() < *limit)
        .count();
    let decimals = if amount != 0.0 && amount.abs() < 0.001 {
        (1 - exponent(amount)).min(9) as usize
    } else {
        decimals
    };
    decimal(scaled, decimals).replace('-', "−") + suffix
}

/// The sign of the unit for times up to this number of milliseconds, and the milliseconds in it.
pub fn time_unit(max_ms: f64) -> (&'static str, f64) {
    match max_ms {
        ..1.0 => ("µs", 1e-3),
        ..1_000.0 => ("ms", 1.0),
        max if max < 2.0 * HOUR => ("s", 1e3),
        max if max < 100.0 * HOUR => ("h", HOUR),
        _ => ("days", 24.0 * HOUR),
    }
}

/// The exponent of the power of ten at or below the size of a number.
pub fn exponent(number: f64) -> i32 {
    format!("{number:e}")
        .split_once('e')
        .and_then(|(_, digits)| digits.parse().ok())
        .unwrap_or(0)
}

/// Ten to this power.
pub fn power_of_ten(exponent: i32) -> f64 {
    format!("1e{exponent}").parse().unwrap_or(1.0)
}

/// `2.5e12`.
fn exponential(value: f64) -> String {
    let text = format!("{value:.2e}");
    let Some((digits, exponent)) = text.split_once('e') else {
        return text;
    };
    format!(
        "{}e{exponent}",
        digits.trim_end_matches('0').trim_end_matches('.')
    )
}

/// A decimal number with grouped thousands and a real minus sign, which 0 does not have.
fn grouped(decimal: &str) -> String {
    let digits = decimal.trim_start_matches('-');
    let is_negative = digits != decimal && digits.contains(|digit| ('1'..='9').contains(&digit));
    let (whole, fraction) = digits.split_at(digits.find('.').unwrap_or(digits.len()));
    format!(
        "{}{}{fraction}",
        if is_negative { "−" } else { "" },
        count(whole.parse::<u64>().unwrap_or(0))
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_of_an_interval_keeps_its_sign() {
        assert_eq!(with_ends(-37.4, (-81.2, 21.3)), "−37 [−81 to 21]");
        assert_eq!(
            with_ends(-62.5, (-99.97, -0.03)),
            "−62.50 [−99.97 to −0.03]"
        );
    }

    #[test]
    fn numbers_have_the_decimals_that_their_step_needs() {
        assert_eq!(number(0.30000000000000004, 0.1), "0.3");
        assert_eq!(number(-0.0, 0.5), "0.0");
        assert_eq!(number(25_000.0, 5_000.0), "25,000");
        assert_eq!(number(2.5e12, 5e11), "2.5e12");

        assert_eq!(
            [
                with_half(2_243.2, Some(34.1), []),
                with_half(89.36, Some(3.81), [])
            ],
            ["2,243 ± 34", "89.4 ± 3.8"]
        );
        assert_eq!(
            [with_half(100.0, None, []), with_half(0.12345, None, [])],
            ["100", "0.123"]
        );
        assert_eq!(
            [
                with_half(170.43, None, [167.9, 170.43]),
                with_half(170.43, None, [20.0])
            ],
            ["170.4", "170"]
        );
    }
}
