//! The operators and functions of expressions.
//!
//! Unless an operation says otherwise, a missing operand makes the result missing, and an operand
//! that is not finite makes the result NaN. (`f64::min` and `f64::max` would ignore a NaN.)
//!
//! Results do not depend on the machine: +, −, ×, ÷, %, square roots and rounding are exact in IEEE
//! 754, and exponentials and logarithms come from `libm`.

use Operation::{Distance, If, Irregular, Many, One, Or, Two, Uniform};

/// What an operator or a function does with its operands.
#[derive(Clone, Copy)]
pub(super) enum Operation {
    /// A function of one operand, which is monotonic on either side of 0.
    One(fn(f64) -> f64),
    /// A function of two, which is monotonic in each of them on either side of 0.
    Two(fn(f64, f64) -> f64),
    /// Any other function of two.
    Irregular(fn(f64, f64) -> f64),
    /// A function of two that is applied to two or more, from left to right.
    Many(fn(f64, f64) -> f64),
    /// The first of two or more that is not missing, even if it is NaN.
    Or,
    /// The second of three, or the third if the first is 0. The one that is not chosen may be
    /// infinite, so that `if(load > 0, 1 / load, 9)` works, but it must not be missing.
    If,
    /// The Euclidean distance between two points in the plane, each given by two operands.
    Distance,
    /// A number between two operands. The parser adds a third, which is drawn from [0, 1).
    Uniform,
}

/// The name of the function that draws a number. Most formulas may not call it.
pub(super) const UNIFORM: &str = "uniform";

/// All functions, in the order of messages.
pub(super) const FUNCTIONS: &[(&str, Operation)] = &[
    ("abs", One(f64::abs)),
    ("ceil", One(f64::ceil)),
    ("coalesce", Or),
    ("distance", Distance),
    ("exp", One(libm::exp)),
    ("floor", One(f64::floor)),
    ("if", If),
    ("ln", One(libm::log)),
    ("log10", One(libm::log10)),
    ("log2", One(libm::log2)),
    ("max", Many(f64::max)),
    ("min", Many(f64::min)),
    ("or", Or),
    ("pow", Irregular(libm::pow)),
    ("round", One(f64::round)),
    ("sqrt", One(f64::sqrt)),
];

/// The precedence of comparisons, which is the lowest. They cannot be chained.
pub(super) const COMPARISON: u8 = 1;

/// All operators with their precedences; higher ones bind more tightly. `<=` must come before `<`,
/// and so on.
pub(super) const OPERATORS: &[(&str, u8, Operation)] = &[
    ("<=", COMPARISON, Two(|a, b| f64::from(a <= b))),
    (">=", COMPARISON, Two(|a, b| f64::from(a >= b))),
    ("==", COMPARISON, Irregular(|a, b| f64::from(a == b))),
    ("!=", COMPARISON, Irregular(|a, b| f64::from(a != b))),
    ("<", COMPARISON, Two(|a, b| f64::from(a < b))),
    (">", COMPARISON, Two(|a, b| f64::from(a > b))),
    ("+", 2, Two(|a, b| a + b)),
    ("-", 2, Two(|a, b| a - b)),
    ("*", 3, Two(|a, b| a * b)),
    ("/", 3, Two(|a, b| a / b)),
    ("%", 3, Irregular(|a, b| a % b)),
];

impl Operation {
    /// The result for as many operands as it takes; `None` stands for what is missing.
    pub fn apply(self, operands: &[Option<f64>]) -> Option<f64> {
        let first = operands[0];
        match self {
            One(apply) => first.map(|a| if a.is_finite() { apply(a) } else { f64::NAN }),
            Two(apply) | Irregular(apply) | Many(apply) => {
                operands[1..].iter().try_fold(first?, |a, b| {
                    b.map(|b| {
                        if a.is_finite() && b.is_finite() {
                            apply(a, b)
                        } else {
                            f64::NAN
                        }
                    })
                })
            }
            Uniform => {
                let drawn = first? + (operands[1]? - first?) * operands[2]?;
                Some(if drawn.is_finite() { drawn } else { f64::NAN })
            }
            Or => operands.iter().find_map(|operand| *operand),
            If => Some(match (first?, operands[1]?, operands[2]?) {
                (0.0, _, otherwise) => otherwise,
                (condition, chosen, _) if condition.is_finite() => chosen,
                _ => f64::NAN,
            }),
            Distance => {
                let across = operands[2]? - first?;
                let along = operands[3]? - operands[1]?;
                let is_finite = across.is_finite() && along.is_finite();
                Some(if is_finite {
                    libm::hypot(across, along)
                } else {
                    f64::NAN
                })
            }
        }
    }

    /// How many arguments it takes, in words, if that is not `count`.
    pub fn takes_other_than(self, count: usize) -> Option<&'static str> {
        match self {
            One(_) => (count != 1).then_some("1 argument"),
            Two(_) | Irregular(_) | Uniform => (count != 2).then_some("2 arguments"),
            Many(_) | Or => (count < 2).then_some("2 or more arguments"),
            If => (count != 3).then_some("3 arguments"),
            Distance => (count != 4).then_some("4 arguments"),
        }
    }
}
