//! A field that varies, and its values: a list, a range with steps, or a range to sample from.

use huddle_scenario::{parse_bandwidth, parse_duration};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::error::LevelsError;

/// The most values of one field.
pub(super) const MAX_LEVELS: i128 = 1_000_000;

/// Decimal places that a sampled value has in addition to those of its range.
const SAMPLED_DIGITS: u32 = 4;

/// The most decimal places of a number.
const MAX_DIGITS: u32 = 12;

/// A field that varies, and its levels.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Factor {
    /// The dotted path of the field, such as `network.latency`.
    pub field: String,
    /// The values that it takes.
    pub levels: Levels,
}

/// The values of a field.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Levels {
    /// These values, as YAML.
    List(Vec<String>),
    /// Any number in a range, both ends included. Only whole numbers if both ends are written
    /// without a decimal point.
    Between {
        /// The lowest number.
        low: Decimal,
        /// The highest number.
        high: Decimal,
        /// The unit, such as `ms`; may be empty.
        unit: String,
    },
}

/// A decimal number without binary rounding, so that 1.0 plus 20 steps of 0.05 is exactly 2.0.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Decimal {
    mantissa: i64,
    digits: u32,
}

impl Factor {
    /// Whether it lists contenders, of which one is the solver `exhaustive`.
    pub fn has_exhaustive(&self) -> bool {
        let mut names = self.levels.listed().into_iter().flatten();
        self.field == super::CONTENDER && names.any(|name| name.starts_with("exhaustive"))
    }

    /// Whether the field is a seed.
    pub fn is_seed(&self) -> bool {
        self.field.rsplit('.').next() == Some("seed")
    }

    /// The values as numbers on an axis, with its unit: plain numbers, durations in milliseconds,
    /// or bandwidths in kB/s. `None` for other values, for a range to sample from, and for seeds: a
    /// higher seed is not more of anything.
    pub fn quantities(&self) -> Option<(Vec<f64>, &'static str)> {
        let values = self.levels.absolute().filter(|_| !self.is_seed())?;
        let milliseconds = |value: &String| Some(parse_duration(value).ok()? as f64 / 1e6);
        let times = || {
            values
                .iter()
                .map(milliseconds)
                .collect::<Option<Vec<f64>>>()
        };
        let rates = || {
            values
                .iter()
                .map(|value| Some(parse_bandwidth(value)? / 1e3))
                .collect::<Option<Vec<f64>>>()
        };
        let numbers = self.levels.numbers().map(|numbers| (numbers, ""));
        numbers
            .or_else(|| Some((times()?, "ms")))
            .or_else(|| Some((rates()?, "kB/s")))
    }
}

impl Levels {
    /// Reads the values of a field:
    ///
    /// ```
    /// use huddle_results::experiment::Levels;
    ///
    /// let count = |text| Levels::parse(text).unwrap().len();
    /// assert_eq!(count("1ms..5ms/1ms"), Some(5)); // a range with steps
    /// assert_eq!(count("10kB/s..30kB/s/10kB/s"), Some(3));
    /// assert_eq!(count("0.0..0.5"), None); // a range to sample from
    /// assert_eq!(count("{uniform: [1ms, 9ms]},5ms"), Some(2)); // a list
    /// assert_eq!(count("../a.csv,../b.csv"), Some(2)); // a range needs a number on both sides of the dots
    /// ```
    ///
    /// # Errors
    /// When the text is none of these, a value is repeated, or the range is empty.
    pub fn parse(text: &str) -> Result<Self, LevelsError> {
        let text = text.trim();
        let range = text
            .split_once("..")
            .filter(|(low, rest)| is_numeric(low) && is_numeric(rest));
        if let Some((low, rest)) = range {
            // A unit can have a slash, too: `kB/s`.
            let slash = rest
                .match_indices('/')
                .map(|(at, _)| at)
                .find(|at| !rest[at + 1..].starts_with('s'));
            let (high, step) =
                slash.map_or((rest, None), |at| (&rest[..at], Some(&rest[at + 1..])));
            return Self::range(low, high, step);
        }
        let list = split(text, ',').map(str::to_owned).collect_vec();
        if list.iter().any(String::is_empty) {
            return Err(LevelsError::EmptyValue(text.to_owned()));
        }
        Self::list(list)
    }

    /// A list of values as YAML.
    ///
    /// # Errors
    /// When a value is repeated, or a negative one stands beside one that adds, as if it
    /// subtracted.
    pub fn list(values: Vec<String>) -> Result<Self, LevelsError> {
        let [sets, adds] =
            ['-', '+'].map(|sign| values.iter().find(|value| value.starts_with(sign)));
        if let Some((sets, adds)) = sets.zip(adds) {
            return Err(LevelsError::MixedSigns {
                adds: adds.clone(),
                sets: sets.clone(),
            });
        }
        match values.iter().duplicates().min() {
            Some(value) => Err(LevelsError::Duplicate(value.clone())),
            None => Ok(Self::List(values)),
        }
    }

    /// A range with steps, or to sample from if there is no step.
    ///
    /// # Errors
    /// When the ends or the step are not numbers of the same unit, or the range is empty or too
    /// long.
    pub fn range(low: &str, high: &str, step: Option<&str>) -> Result<Self, LevelsError> {
        if low.trim_start().starts_with('+') {
            return Err(LevelsError::RelativeRange);
        }
        let (low, unit) = quantity(low)?;
        let (high, high_unit) = quantity(high)?;
        if unit != high_unit {
            return Err(LevelsError::MixedUnits(unit, high_unit));
        }
        let Some(step) = step else {
            return if low.at(MAX_DIGITS) < high.at(MAX_DIGITS) {
                Ok(Self::Between { low, high, unit })
            } else {
                Err(LevelsError::EmptyRange)
            };
        };
        let (step, step_unit) = quantity(step)?;
        if !step_unit.is_empty() && step_unit != unit {
            return Err(LevelsError::StepUnit(unit, step_unit));
        }
        let digits = low.digits.max(high.digits).max(step.digits);
        let [low, high, step] = [low, high, step].map(|number| number.at(digits));
        if step <= 0 || high < low {
            return Err(LevelsError::InvalidStep);
        }
        let count = (high - low) / step + 1;
        if count > MAX_LEVELS {
            return Err(LevelsError::TooMany(count));
        }
        let level = |number: i128| format!("{}{unit}", format_decimal(low + number * step, digits));
        Ok(Self::List((0..count).map(level).collect()))
    }

    /// Number of values; `None` for a range to sample from.
    pub fn len(&self) -> Option<usize> {
        self.listed().map(<[String]>::len)
    }

    /// The values; `None` for a range to sample from.
    pub fn listed(&self) -> Option<&[String]> {
        let Self::List(values) = self else {
            return None;
        };
        Some(values)
    }

    /// Whether there is no value.
    pub fn is_empty(&self) -> bool {
        self.len() == Some(0)
    }

    /// The value at a share of the way from the first to the last; `share` is at least 0 and below
    /// 1.
    pub fn along(&self, share: f64) -> String {
        match self {
            Self::List(all) => {
                all[((share * all.len() as f64) as usize).min(all.len() - 1)].clone()
            }
            Self::Between { low, high, unit } => {
                let digits = low.digits.max(high.digits);
                let digits = if digits == 0 {
                    0
                } else {
                    (digits + SAMPLED_DIGITS).min(MAX_DIGITS)
                };
                let low = low.at(digits);
                let high = high.at(digits);
                let width = high - low + 1;
                let offset = ((share * width as f64) as i128).min(width - 1);
                format!("{}{unit}", format_decimal(low + offset, digits))
            }
        }
    }

    /// The listed values, unless one of them adds to the value in the scenario: `+1` is not the
    /// number 1.
    fn absolute(&self) -> Option<&[String]> {
        self.listed()
            .filter(|values| !values.iter().any(|value| value.starts_with('+')))
    }

    /// The values as numbers; `None` if any is not a number, or for a range to sample from.
    pub fn numbers(&self) -> Option<Vec<f64>> {
        let number = |value: &String| {
            let number = value
                .parse()
                .ok()
                .filter(|number: &f64| number.is_finite())?;
            // `07` is a name, and a seed may have more digits than a float.
            let is_whole = value.bytes().all(|digit| digit.is_ascii_digit());
            (!is_whole || format!("{number:.0}") == *value).then_some(number)
        };
        self.absolute()?.iter().map(number).collect()
    }
}

impl Decimal {
    /// The number times 10 to the power of `digits`, which are at least its own.
    fn at(self, digits: u32) -> i128 {
        i128::from(self.mantissa) * 10_i128.pow(digits - self.digits)
    }
}

/// Whether a text starts like a number.
fn is_numeric(text: &str) -> bool {
    let text = text.trim().trim_start_matches(['-', '+']);
    text.trim_prefix('.')
        .starts_with(|character: char| character.is_ascii_digit())
}

/// Reads a number and its unit, which may be empty.
fn quantity(text: &str) -> Result<(Decimal, String), LevelsError> {
    let text = text.trim();
    let end = text
        .find(|character: char| !matches!(character, '0'..='9' | '.' | '-' | '+'))
        .unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits = u32::try_from(fraction.len()).unwrap_or(u32::MAX);
    let fits = digits <= MAX_DIGITS && !fraction.contains(['-', '+']);
    match format!("{whole}{fraction}").parse() {
        Ok(mantissa) if fits && !unit.contains(|character: char| character.is_ascii_digit()) => {
            Ok((Decimal { mantissa, digits }, unit.trim().to_owned()))
        }
        _ => Err(LevelsError::NotANumber(text.to_owned())),
    }
}

/// Writes `mantissa` divided by 10 to the power of `digits`, without trailing zeros.
fn format_decimal(mantissa: i128, digits: u32) -> String {
    let sign = if mantissa < 0 { "-" } else { "" };
    let scale = 10_i128.pow(digits);
    let whole = mantissa.abs() / scale;
    let fraction = mantissa.abs() % scale;
    let width = digits as usize;
    format!("{sign}{whole}.{fraction:0width$}")
        .trim_end_matches('0')
        .trim_end_matches('.')
        .to_owned()
}

/// Splits a text at a separator, except inside brackets, parentheses and quotes. The pieces are
/// trimmed.
pub(super) fn split(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut depth = 0_usize;
    let mut quote = None;
    let mut last = separator;
    let separates = move |character: char| {
        let is_in_word = std::mem::replace(&mut last, character).is_alphanumeric();
        match (quote, character) {
            (Some(open), _) => quote = Some(open).filter(|open| *open != character),
            (None, '"' | '\'') if !is_in_word => quote = Some(character),
            (None, '{' | '[' | '(') => depth += 1,
            (None, '}' | ']' | ')') => depth = depth.saturating_sub(1),
            (None, _) => return character == separator && depth == 0,
        }
        false
    };
    text.split(separates).map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(text: &str) -> Vec<String> {
        match Levels::parse(text) {
            Ok(Levels::List(values)) => values,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn names_stay_apart_and_are_no_numbers() {
        assert_eq!(list("o'hare,'a,b',y"), ["o'hare", "'a,b'", "y"]);
        let are_numbers = |text| Levels::parse(text).unwrap().numbers().is_some();
        assert_eq!(
            ["0,0.5,70", "07,7", "1,9007199254740993"].map(are_numbers),
            [true, false, false]
        );
    }

    #[test]
    fn values_that_add_are_not_on_an_axis_and_do_not_subtract() {
        let factor = |text| Factor {
            field: "field".to_owned(),
            levels: Levels::parse(text).unwrap(),
        };
        let are_places = |text| factor(text).quantities().is_some();
        assert_eq!(
            ["10,30", "+10,+30", "1ms,+3ms"].map(are_places),
            [true, false, false]
        );
        assert!(Levels::parse("-2,+0,+2").is_err() && Levels::parse("-2,0,2").is_ok());
    }

    #[test]
    fn steps_are_decimal_and_reach_the_end_exactly() {
        let values = list("1.0..2.0/0.05");
        assert_eq!(
            (values.len(), values[3].as_str(), values[20].as_str()),
            (21, "1.15", "2")
        );
        assert_eq!(list("-1..1/0.5"), ["-1", "-0.5", "0", "0.5", "1"]);
        assert_eq!(list("1ms..4ms/1.5"), ["1ms", "2.5ms", "4ms"]);
        assert_eq!(list("0..1/0.3"), ["0", "0.3", "0.6", "0.9"]);
    }

    #[test]
    fn commas_in_brackets_and_quotes_do_not_split_a_list() {
        assert_eq!(list("classic,coalition"), ["classic", "coalition"]);
        assert_eq!(
            list("{uniform: [1ms, 2ms]}, 3ms"),
            ["{uniform: [1ms, 2ms]}", "3ms"]
        );
        assert_eq!(list("\"a,b\",c"), ["\"a,b\"", "c"]);
    }

    #[test]
    fn two_dots_make_a_range_only_between_numbers() {
        assert_eq!(list("../t/a.csv,../t/b.csv"), ["../t/a.csv", "../t/b.csv"]);
        assert_eq!(list("2024/../a.csv"), ["2024/../a.csv"]);
        assert_eq!(list("a..b"), ["a..b"]);
        assert_eq!(list("-.5..+.5/.5"), ["-0.5", "0", "0.5"]);
    }

    #[test]
    fn values_that_do_not_fit_are_refused_with_the_reason() {
        for (text, reason) in [
            ("1..2ms", "same unit"),
            ("2..1", "empty"),
            ("1..2/0", "above 0"),
            ("1..2,3..4", "not a decimal number"),
            ("1..2/x", "not a decimal number"),
            ("a,,b", "empty value"),
            ("a,a", "twice"),
            ("0..1/0.0000001", "too many"),
            ("1e5..2e5/3", "not a decimal number"),
        ] {
            let error = Levels::parse(text).expect_err(text).to_string();
            assert!(error.contains(reason), "{text}: {error}");
        }
    }

    #[test]
    fn sampled_values_stay_within_their_range_and_whole_ones_stay_whole() {
        let levels = Levels::parse("3..5").unwrap();
        let sampled: std::collections::BTreeSet<String> = (0..100)
            .map(|number| levels.along(f64::from(number) / 100.0))
            .collect();
        assert_eq!(sampled.into_iter().collect::<Vec<_>>(), ["3", "4", "5"]);
        let levels = Levels::parse("0.5ms..0.6ms").unwrap();
        assert_eq!(
            (levels.along(0.0), levels.along(0.999_999_9)),
            ("0.5ms".to_owned(), "0.6ms".to_owned())
        );
    }
}
