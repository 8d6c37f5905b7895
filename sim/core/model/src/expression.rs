//! The `credits` expression of a scenario: replaces the base credits of bids by a formula over the
//! node's attributes.
//!
//! [`syntax`] turns the text into instructions and locates errors; [`operation`] has the
//! operators and functions; [`bounds`] says which values a formula can have.

mod bounds;
mod operation;
mod syntax;
#[cfg(test)]
mod tests;

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use smallvec::SmallVec;

pub use self::bounds::Bounds;
use self::operation::Operation;
use crate::{AttributesRef, Value};

/// A parsed credits expression.
///
/// `base` is the base credits that the expression replaces. Any other name is a [`Variable`]; one
/// with other characters is written in braces, such as `{free space}`.
/// Operators are + − * / % and comparisons, which give 1 or 0. Functions are `abs`, `ceil`, `exp`,
/// `floor`, `ln`, `log2`, `log10`, `round`, `sqrt`, `pow(x, y)`, `min` and `max` of two or more,
/// `if(condition, x, y)`, and the Euclidean `distance(x1, y1, x2, y2)`. Only
/// [`parse_with_draws`](Self::parse_with_draws) accepts `uniform(low, high)`.
///
/// If an attribute is missing or not a number, so is the result, and the node does not bid.
/// `or(x, y)` (or `coalesce`) gives a default. If a result is not finite, for example after a
/// division by zero, the scenario is refused. The branch that
/// `if` does not choose may be infinite.
///
/// ```
/// use huddle_model::{Attributes, Expression};
///
/// let node = Attributes::from_iter([("cpu", 4.into())]);
/// let value = |source| Expression::parse(source).unwrap().evaluate(node.as_ref(), 1.0);
/// assert_eq!(value("base + 0.25 * cpu"), Some(2.0));
/// assert_eq!(value("base + gpu"), None);
/// assert_eq!(value("base + or(gpu, 0)"), Some(1.0));
/// assert_eq!(value("base / (cpu - 4)"), Some(f64::INFINITY));
/// ```
#[derive(Clone)]
pub struct Expression {
    source: String,
    attributes: Vec<String>,
    instructions: Vec<Instruction>,
}

/// An expression is serialized as its source.
impl Serialize for Expression {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.source)
    }
}

impl<'de> Deserialize<'de> for Expression {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::parse_with_draws(&String::deserialize(deserializer)?).map_err(de::Error::custom)
    }
}

/// What a name in a formula stands for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Variable<'n> {
    /// `NAME`: this attribute of the container node.
    Host(&'n str),
    /// `request.NAME`: this attribute of the request node.
    Request(&'n str),
    /// `demand.NAME`: what the request node needs of this resource on the container node.
    Demand(&'n str),
}

impl<'n> Variable<'n> {
    /// The variable that one of [`Expression::attributes`] stands for.
    pub fn of(name: &'n str) -> Self {
        match name.split_once('.') {
            Some(("request", attribute)) => Self::Request(attribute),
            Some(("demand", resource)) => Self::Demand(resource),
            _ => Self::Host(name),
        }
    }
}

/// What is put on the stack next.
#[derive(Clone, Copy)]
enum Instruction {
    Number(f64),
    Base,
    /// By its position among the attributes of the expression.
    Attribute(usize),
    /// A random number in [0, 1), by its position among the draws of the expression.
    Draw(usize),
    /// The result for so many operands, which are taken from the stack.
    Apply(Operation, usize),
}

/// Why an expression is not valid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ExpressionError {
    /// What is wrong, and what would fit.
    pub message: String,
    /// The place as a byte offset, if known.
    pub offset: Option<usize>,
}

impl Expression {
    /// Parses an expression over `base` and container attributes.
    ///
    /// # Errors
    /// When the text is not an expression, calls an unknown function, is longer than 4,096 bytes,
    /// or has more than 64 nested parentheses.
    pub fn parse(source: &str) -> Result<Self, ExpressionError> {
        syntax::parse(source, false)
    }

    /// The same for an expression that may also call `uniform(low, high)`.
    ///
    /// # Errors
    /// As [`parse`](Self::parse).
    pub fn parse_with_draws(source: &str) -> Result<Self, ExpressionError> {
        syntax::parse(source, true)
    }

    /// How often it calls `uniform`.
    pub fn draws(&self) -> usize {
        let is_draw = |instruction: &&Instruction| matches!(instruction, Instruction::Draw(_));
        self.instructions.iter().filter(is_draw).count()
    }

    /// Whether this name occurs in it.
    pub fn reads(&self, name: &str) -> bool {
        self.attributes.iter().any(|own| own == name)
    }

    /// The text of the expression.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// The attributes that it uses, in order of first use.
    pub fn attributes(&self) -> &[String] {
        &self.attributes
    }

    /// Whether it uses `base`.
    pub fn uses_base(&self) -> bool {
        self.instructions
            .iter()
            .any(|instruction| matches!(instruction, Instruction::Base))
    }

    /// Its value for a container node, in credits; `None` if a necessary attribute is missing or
    /// not a number.
    ///
    /// The value may be infinite or NaN, for example after a division by zero.
    pub fn evaluate(&self, node: AttributesRef, base: f64) -> Option<f64> {
        self.evaluate_with(base, |name| node.get(name).and_then(Value::in_formula))
    }

    /// The value of the formula, where `value` says what each name stands for. `None` as in
    /// [`evaluate`](Self::evaluate). Each `uniform` gives its mean.
    pub fn evaluate_with(&self, base: f64, value: impl Fn(&str) -> Option<f64>) -> Option<f64> {
        self.evaluate_with_draws(base, value, |_| 0.5)
    }

    /// The same, where `draw` has a random number in [0, 1) for the position of each `uniform`.
    pub fn evaluate_with_draws(
        &self,
        base: f64,
        value: impl Fn(&str) -> Option<f64>,
        draw: impl Fn(usize) -> f64,
    ) -> Option<f64> {
        // The values of the attributes stay at the bottom.
        let mut stack: SmallVec<Option<f64>, 16> =
            self.attributes.iter().map(|name| value(name)).collect();
        for instruction in &self.instructions {
            let (result, first) = match *instruction {
                Instruction::Number(number) => (Some(number), stack.len()),
                Instruction::Base => (Some(base), stack.len()),
                Instruction::Attribute(position) => (stack[position], stack.len()),
                Instruction::Draw(position) => (Some(draw(position)), stack.len()),
                Instruction::Apply(operation, count) => (
                    operation.apply(&stack[stack.len() - count..]),
                    stack.len() - count,
                ),
            };
            stack.truncate(first);
            stack.push(result);
        }
        stack.pop()?
    }
}

impl fmt::Debug for Expression {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_tuple("Expression")
            .field(&self.source)
            .finish()
    }
}
