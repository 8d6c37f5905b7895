//! Values of formats that write everything as text: what looks like a number or a boolean is one.
//!
//! - `-12`: an integer. Leading zeros (`007`), a plus sign and whatever does not fit 64 bits leave
//!   it a string: these are rather codes than amounts.
//! - `0.5`, `.5`, `1.`, `-2e3`: a float, if it is finite.
//! - `true`, `false`, `True`, `False`, `TRUE`, `FALSE`: a boolean.
//! - Nothing at all, or `nan`: the attribute is missing.
//! - Anything else is a string.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::Value;

use super::draft::Draft;

/// Whether a word is "not a number", by which tools write a missing number.
pub(super) fn is_nan(word: &str) -> bool {
    matches!(word.trim_prefix(['+', '-']), "nan" | "NaN" | "NAN")
}

/// Whether a word spells infinity, as networkx does for an edge without a limit.
pub(crate) fn is_infinite(word: &str) -> bool {
    let word = word.trim_prefix(['+', '-']);
    ["inf", "infinity"]
        .iter()
        .any(|spelling| word.eq_ignore_ascii_case(spelling))
}

/// Whether a number can start with a character.
pub(super) fn starts_number(first: char) -> bool {
    matches!(first, '0'..='9' | '+' | '-' | '.')
}

/// The value that a text stands for; `None` when it is missing.
pub(super) fn value(text: &str, draft: &mut Draft) -> Option<Value> {
    let unsigned = text.trim_prefix('-').as_bytes();
    let is_amount = matches!(
        unsigned,
        [b'1'..=b'9' | b'.', ..] | [b'0'] | [b'0', b'.' | b'e' | b'E', ..]
    );
    match text {
        _ if text.is_empty() || is_nan(text) => None,
        "true" | "True" | "TRUE" => Some(Value::Boolean(true)),
        "false" | "False" | "FALSE" => Some(Value::Boolean(false)),
        _ if is_amount && let Ok(number) = number(text) => Some(number),
        _ => Some(draft.text(text)),
    }
}

/// A word that is not a value of the required type.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ValueError {
    #[error("{} is not a signed 64-bit integer", quoted(.0))]
    Integer(String),
    #[error("{} is not a finite decimal number", quoted(.0))]
    Float(String),
    #[error("invalid boolean {}, expected `true` or `false`", quoted(.0))]
    Boolean(String),
}

/// Parses a number: an integer if the word has only digits, otherwise a float.
pub(crate) fn number(word: &str) -> Result<Value, ValueError> {
    let digits = word.trim_prefix(['+', '-']);
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return float(word);
    }
    word.parse()
        .map(Value::Integer)
        .map_err(|_| ValueError::Integer(word.to_owned()))
}

/// Parses a finite float.
pub(super) fn float(word: &str) -> Result<Value, ValueError> {
    let finite = word.parse().ok().filter(|number: &f64| number.is_finite());
    finite
        .map(Value::Float)
        .ok_or_else(|| ValueError::Float(word.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<Value> {
        value(text, &mut Draft::default())
    }

    #[test]
    fn numbers_and_truth_values_are_recognised_and_everything_else_is_a_string() {
        for (text, number) in [
            ("0", 0),
            ("-0", 0),
            ("-12", -12),
            ("9223372036854775807", i64::MAX),
        ] {
            assert!(
                matches!(read(text), Some(Value::Integer(found)) if found == number),
                "{text}"
            );
        }
        for (text, number) in [
            ("0.5", 0.5),
            (".5", 0.5),
            ("1.", 1.0),
            ("-2e3", -2000.0),
            ("1E-2", 0.01),
            ("2e+1", 20.0),
        ] {
            assert!(
                matches!(read(text), Some(Value::Float(found)) if found == number),
                "{text}"
            );
        }
        for text in ["true", "True", "TRUE", "false", "False", "FALSE"] {
            assert!(
                matches!(read(text), Some(Value::Boolean(found)) if found == text.eq_ignore_ascii_case("true"))
            );
        }
        for text in [
            "007",
            "+5",
            "1e",
            "e5",
            ".",
            "-",
            "1.2.3",
            "0x1f",
            "1_000",
            "9223372036854775808",
            "1e999",
            "inf",
            "Nan",
            "tRUE",
            "10.0.0.1",
            " 1",
            "1e+-5",
            "--1",
            "٣",
        ] {
            assert!(
                matches!(read(text), Some(Value::Text(found)) if *found == *text),
                "{text}"
            );
        }
        assert!(
            ["", "nan", "NaN", "-nan"]
                .into_iter()
                .all(|text| read(text).is_none())
        );
    }
}
