//! Durations as the scenario format writes them: a number and a unit, `5ms`. And shares as
//! percentages, such as `95%`.

use super::prelude::*;

/// What a duration looks like, for messages.
pub const FORM: &str =
    "a number with a unit (`ns`, `us`, `ms`, `s`, `min`, `h` or `d`), such as `5ms`";

/// The names of the units.
pub const UNITS: [&str; 7] = ["ns", "us", "ms", "s", "min", "h", "d"];

/// The length of a unit in nanoseconds.
pub fn nanos_of(unit: &str) -> Option<f64> {
    Some(
        [1.0, 1e3, 1e6, 1e9, 60e9, 3_600e9, 86_400e9]
            [UNITS.iter().position(|known| *known == unit)?],
    )
}

/// The length of a unit in seconds.
pub fn seconds_of(unit: &str) -> Option<f64> {
    Some(nanos_of(unit)? / SECOND as f64)
}

/// What [`parse`] takes, as a regular expression; it also takes some durations that are too small
/// or too large.
pub const PATTERN: &str = r"^\s*(\+?([0-9]+\.?[0-9]*|\.[0-9]+)|-[0.]+)\s*(ns|us|ms|s|min|h|d)\s*$";

/// The longest duration, in nanoseconds: 100 years, so that sums of a few stay far from overflow.
const MAX_NANOS: f64 = 100.0 * 365.25 * 86_400.0 * 1e9;

/// Why a text is not a valid duration.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DurationError {
    /// The text does not start with a number.
    #[error("found the string {}, expected a duration: {FORM}", quoted(.0))]
    Malformed(String),
    /// The text is a bare number.
    #[error("the duration {} has no unit, expected {FORM}", quoted(.0))]
    MissingUnit(String),
    /// The number is followed by this word.
    #[error("unknown time unit {}, expected {FORM}", quoted(.0))]
    UnknownUnit(String),
    /// The duration is negative, rounds to zero, or exceeds 100 years.
    #[error("the duration {} is out of range, expected 0 or 1 ns to 100 years", quoted(.0))]
    OutOfRange(String),
}

/// Reads a duration, rounded to whole nanoseconds.
///
/// # Errors
/// When the text is not a number with a unit, or out of range.
pub fn parse(text: &str) -> Result<Nanos, DurationError> {
    in_nanos(parse_unrounded(text)?).ok_or_else(|| DurationError::OutOfRange(text.to_owned()))
}

/// Reads a duration in nanoseconds, without rounding and without a check of its range.
pub fn parse_unrounded(text: &str) -> Result<f64, DurationError> {
    let unit_start = text
        .find(|character: char| character.is_alphabetic())
        .unwrap_or(text.len());
    let number = text[..unit_start].trim();
    let unit = text[unit_start..].trim();
    let number: f64 = number
        .parse()
        .map_err(|_| DurationError::Malformed(text.to_owned()))?;
    if unit.is_empty() {
        return Err(DurationError::MissingUnit(text.to_owned()));
    }
    let nanos = nanos_of(unit).ok_or_else(|| DurationError::UnknownUnit(unit.to_owned()))?;
    Ok(number * nanos)
}

/// A duration such as `30s` as its number of seconds, which formulas can read. Any other value
/// stays as it is.
pub fn in_seconds(value: Value) -> Value {
    match value.as_text().map(parse) {
        Some(Ok(nanos)) => Value::Float(nanos as f64 / SECOND as f64),
        _ => value,
    }
}

/// The duration that a value is, if it is one.
pub fn of(node: &Node) -> Option<Nanos> {
    parse(node.text()?).ok()
}

/// A number of nanoseconds as a duration; `None` when it is negative, not finite, beyond the
/// longest duration, or more than nothing and yet less than a nanosecond.
pub fn in_nanos(nanos: f64) -> Option<Nanos> {
    let rounded = nanos.round();
    let vanishes = nanos > 0.0 && rounded == 0.0;
    ((0.0..=MAX_NANOS).contains(&rounded) && !vanishes).then_some(rounded as Nanos)
}

/// The regular expression of percentages up to 999%.
pub const PERCENT: &str = r"^[0-9]{1,3}(\.[0-9]{1,4})?\s*%$";

/// A percentage with up to six digits and four decimals, in millionths; `None` if the text is
/// something else.
pub fn millionths(text: &str) -> Option<u64> {
    let digits = text.strip_suffix('%')?.trim_end();
    let (whole, decimals) = digits.split_once('.').unwrap_or((digits, "0"));
    let fits = |digits: &str, max| {
        (1..=max).contains(&digits.len()) && digits.bytes().all(|digit| digit.is_ascii_digit())
    };
    format!("{whole}{decimals:0<4}")
        .parse()
        .ok()
        .filter(|_| fits(whole, 6) && fits(decimals, 4))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_numbers_with_a_unit() {
        for (text, nanos) in [
            ("0s", 0),
            ("5ms", 5_000_000),
            ("1.5us", 1_500),
            ("2 min", 120_000_000_000),
            ("14d", 336 * 3_600_000_000_000),
            ("1.5 h", 5_400_000_000_000),
        ] {
            assert_eq!(parse(text), Ok(nanos), "{text}");
        }
    }

    #[test]
    fn anything_else_is_refused_with_the_form_that_fits() {
        for text in [
            "5", "ms", "5 hours", "-1s", "0.1ns", "1e30s", "nans", "infs", "", "5ms5",
        ] {
            assert!(parse(text).is_err(), "{text}");
        }
        assert_eq!(parse("5"), Err(DurationError::MissingUnit("5".into())));
    }

    #[test]
    fn every_duration_matches_the_pattern() {
        let pattern = regex::Regex::new(PATTERN).unwrap();
        for number in [
            "5", "0", "1.5", ".5", "5.", "+5", "-5", "-0", "-0.0", "1e3", "", ".", "+", "-.0",
            "inf",
        ] {
            for unit in UNITS {
                for text in [
                    format!("{number}{unit}"),
                    format!(" {number} {unit} "),
                    format!("{number}{unit}x"),
                ] {
                    assert!(parse(&text).is_err() || pattern.is_match(&text), "{text}");
                }
            }
        }
        assert!(
            !pattern.is_match("5") && !pattern.is_match("-5ms") && !pattern.is_match("5 hours")
        );
    }

    #[test]
    fn percentages_have_up_to_four_decimals() {
        let read = |text: &str| millionths(text);
        assert_eq!(
            ["95%", "130%", "0.0001%", "99.95%"].map(read),
            [950_000, 1_300_000, 1, 999_500].map(Some)
        );
        assert_eq!(
            ["95", "1e2%", "-5%", "%", ".5%", "5. %", "1.23456%"].map(read),
            [None; 7]
        );
    }
}
