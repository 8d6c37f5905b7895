//! The values that a formula can have, by interval arithmetic. Bounds are never too narrow, but
//! they can be too wide: `x - x` is not known to be 0.

use super::operation::Operation;
use super::{Expression, Instruction};

/// The numbers from `low` to `high`, both included. An end that is not known is infinite.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Bounds {
    /// No value is less.
    pub low: f64,
    /// No value is greater.
    pub high: f64,
}

impl Bounds {
    /// Those of a value of which nothing is known.
    pub const UNKNOWN: Self = Self {
        low: f64::NEG_INFINITY,
        high: f64::INFINITY,
    };

    /// Those of a value that is always missing.
    pub const EMPTY: Self = Self {
        low: f64::INFINITY,
        high: f64::NEG_INFINITY,
    };

    /// The narrowest ones that contain these numbers.
    pub fn of(numbers: impl IntoIterator<Item = f64>) -> Self {
        let each = numbers.into_iter().map(|number| Self {
            low: number,
            high: number,
        });
        each.fold(Self::EMPTY, Self::union)
    }

    /// The narrowest ones that contain both.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self {
            low: self.low.min(other.low),
            high: self.high.max(other.high),
        }
    }

    /// Whether a number lies within them.
    pub fn contains(self, number: f64) -> bool {
        (self.low..=self.high).contains(&number)
    }

    fn is_empty(self) -> bool {
        self.low > self.high
    }

    /// Where a function that is monotonic on either side of 0 can have its extremes.
    fn turning_points(self) -> [f64; 3] {
        [self.low, 0.0_f64.clamp(self.low, self.high), self.high]
    }

    /// The bounds of a function that has these results at its turning points.
    fn of_results(results: &[Option<f64>]) -> Self {
        let results = results.iter().flatten().copied();
        if results.clone().all(f64::is_finite) {
            Self::of(results)
        } else {
            Self::UNKNOWN
        }
    }
}

impl Expression {
    /// The bounds of its finite values, where `bounds` has those of each name.
    pub fn bounds(&self, base: Bounds, bounds: impl Fn(&str) -> Bounds) -> Bounds {
        let mut stack = Vec::new();
        for instruction in &self.instructions {
            let result = match *instruction {
                Instruction::Number(number) => Bounds::of([number]),
                Instruction::Base => base,
                Instruction::Attribute(position) => bounds(&self.attributes[position]),
                Instruction::Draw(_) => Bounds::of([0.0, 1.0]),
                Instruction::Apply(operation, count) => {
                    let operands = stack.split_off(stack.len() - count);
                    result_of(operation, &operands)
                }
            };
            stack.push(result);
        }
        stack.pop().expect("a formula has a value")
    }
}

fn result_of(operation: Operation, operands: &[Bounds]) -> Bounds {
    let any_of = |operands: &[Bounds]| operands.iter().copied().fold(Bounds::EMPTY, Bounds::union);
    let of_two = |one: Bounds, other: Bounds| {
        let with = |a| other.turning_points().map(|b| [Some(a), Some(b)]);
        let pairs = one.turning_points().map(with).concat();
        let results: Vec<_> = pairs.iter().map(|pair| operation.apply(pair)).collect();
        Bounds::of_results(&results)
    };
    match operation {
        Operation::Or => any_of(operands),
        _ if operands.iter().any(|it| it.is_empty()) => Bounds::EMPTY,
        Operation::If => any_of(&operands[1..]),
        Operation::Uniform => any_of(&operands[..2]),
        Operation::One(_) => {
            let points = operands[0].turning_points();
            Bounds::of_results(&points.map(|point| operation.apply(&[Some(point)])))
        }
        Operation::Two(_) | Operation::Many(_) => {
            operands[1..].iter().copied().fold(operands[0], of_two)
        }
        Operation::Irregular(_) | Operation::Distance => {
            let is_constant = operands.iter().all(|it| it.low == it.high);
            if !is_constant {
                return Bounds::UNKNOWN;
            }
            let constants: Vec<_> = operands.iter().map(|it| Some(it.low)).collect();
            Bounds::of_results(&[operation.apply(&constants)])
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::operation::{FUNCTIONS, OPERATORS};
    use super::*;

    fn bounds_of(formula: &Expression, x: Bounds, y: Bounds) -> Bounds {
        formula.bounds(Bounds::UNKNOWN, |name| match name {
            "x" => x,
            "y" => y,
            _ => Bounds::EMPTY,
        })
    }

    #[test]
    fn no_operator_or_function_leaves_its_bounds() {
        let operators = OPERATORS.iter().map(|(sign, ..)| format!("x {sign} y"));
        let calls = FUNCTIONS.iter().flat_map(|(name, _)| {
            ["x", "x, y", "x, y, -x", "x, 1, y, 2"].map(|arguments| format!("{name}({arguments})"))
        });
        let formulas = operators.chain(calls);
        let grid = [-3.0, -2.0, -0.5, 0.0, 0.5, 1.0, 2.0, 3.0];
        let ranges: Vec<&[f64]> = (1..=grid.len()).flat_map(|it| grid.windows(it)).collect();
        let both = || {
            ranges
                .iter()
                .flat_map(|xs| ranges.iter().map(move |ys| (*xs, *ys)))
        };
        for formula in formulas.filter_map(|text| Expression::parse(&text).ok()) {
            for (xs, ys) in both() {
                let bounds = bounds_of(&formula, Bounds::of(xs.to_vec()), Bounds::of(ys.to_vec()));
                for (x, y) in xs.iter().flat_map(|x| ys.iter().map(move |y| (*x, *y))) {
                    let named = |name: &str| Some(if name == "x" { x } else { y });
                    let value = formula.evaluate_with(1.0, named).unwrap();
                    assert!(
                        !value.is_finite() || bounds.contains(value),
                        "{formula:?} is {value} at {x}, {y}, outside {bounds:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn bounds_are_tight_if_each_name_occurs_once() {
        let formula = Expression::parse("-x * y / 2 + or(missing, 1)").unwrap();
        let bounds = bounds_of(&formula, Bounds::of([1.0, 3.0]), Bounds::of([-2.0, 4.0]));
        assert_eq!(bounds, Bounds::of([-5.0, 4.0]));
    }
}
