//! Attribute values, and when two of them are equal.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{UNLIMITED, WHOLE};

/// The value of one attribute of one node.
///
/// `1` equals `1.0`, but not `"1"`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Value {
    /// An integer.
    Integer(i64),
    /// A floating-point number. Scenario checks refuse numbers that are not finite.
    Float(f64),
    /// A string.
    Text(Arc<str>),
    /// `true` or `false`.
    Boolean(bool),
}

/// The floating-point numbers that fit into a 64-bit integer: from −2⁶³ to below 2⁶³.
const WHOLE_RANGE: std::ops::Range<f64> = -9_223_372_036_854_775_808.0..9_223_372_036_854_775_808.0;

impl Value {
    /// The word for a resource or a capacity without a limit.
    pub const UNLIMITED: &str = "unlimited";

    /// The value as an amount of a resource, in millionths; 0 if it is not an amount.
    pub fn amount(&self) -> u64 {
        if self.is_unlimited() {
            return UNLIMITED;
        }
        (self.number().unwrap_or(0.0) * WHOLE as f64).round() as u64
    }

    /// Whether this is the word [`UNLIMITED`](Self::UNLIMITED).
    pub fn is_unlimited(&self) -> bool {
        self.as_text() == Some(Self::UNLIMITED)
    }

    /// A string value.
    pub fn text(text: impl Into<Arc<str>>) -> Self {
        Self::Text(text.into())
    }

    /// The value as a number; `None` for strings and booleans.
    pub fn number(&self) -> Option<f64> {
        match self {
            Self::Integer(number) => Some(*number as f64),
            Self::Float(number) => Some(*number),
            Self::Text(_) | Self::Boolean(_) => None,
        }
    }

    /// The value as a formula reads it: true is 1 and false is 0; `None` for strings.
    pub fn in_formula(&self) -> Option<f64> {
        if let Self::Boolean(is) = self {
            Some(f64::from(*is))
        } else {
            self.number()
        }
    }

    /// The value as text; `None` if it is not a string.
    pub fn as_text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The name of its type in the scenario format.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Integer(_) => "integer",
            Self::Float(_) => "float",
            Self::Text(_) => "string",
            Self::Boolean(_) => "boolean",
        }
    }

    /// The integer that the value equals, such as 1 for `1` and `1.0`; `None` if it equals
    /// none.
    pub(crate) fn whole(&self) -> Option<i64> {
        match self {
            Self::Integer(number) => Some(*number),
            Self::Float(number) if *number == number.trunc() && WHOLE_RANGE.contains(number) => {
                Some(*number as i64)
            }
            _ => None,
        }
    }
}

/// The empty string.
impl Default for Value {
    fn default() -> Self {
        Self::text("")
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Text(left), Self::Text(right)) => left == right,
            (Self::Boolean(left), Self::Boolean(right)) => left == right,
            (Self::Float(left), Self::Float(right)) => {
                left == right || (left.is_nan() && right.is_nan())
            }
            _ => {
                matches!((self.whole(), other.whole()), (Some(left), Some(right)) if left == right)
            }
        }
    }
}

impl Eq for Value {}

impl Hash for Value {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match (self, self.whole()) {
            (_, Some(whole)) => (0_u8, whole).hash(state),
            (Self::Float(number), None) if number.is_nan() => 1_u8.hash(state),
            (Self::Float(number), None) => (2_u8, number.to_bits()).hash(state),
            (Self::Text(text), _) => (3_u8, text).hash(state),
            (Self::Boolean(flag), _) => (4_u8, flag).hash(state),
            (Self::Integer(_), None) => unreachable!("an integer is a whole number"),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Integer(number) => write!(formatter, "{number}"),
            Self::Float(number) => write!(formatter, "{number}"),
            Self::Text(text) => write!(formatter, "{text}"),
            Self::Boolean(flag) => write!(formatter, "{flag}"),
        }
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Self::Integer(number)
    }
}

impl From<f64> for Value {
    fn from(number: f64) -> Self {
        Self::Float(number)
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Self {
        Self::Boolean(flag)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::text(text)
    }
}
