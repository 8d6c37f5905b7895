//! Upper bounds for subproblems, from the linear relaxation.
//!
//! The simplex method of `microlp` computes in floating point, so its results are not exact. It
//! only suggests a multiplier y for each row, which is rounded to a whole number. By weak duality,
//! no choice is worth more than
//!
//! ```text
//! Σ over rows  y·bound  +  Σ over items  max over columns (objective − Σ y·coefficient), or 0 if the item may be left out
//! ```
//!
//! This is true for all multipliers, except that those of inequalities must not be negative. The
//! sum is computed exactly over *all* columns, so bad multipliers give a weak bound, but never a
//! wrong one. Source: Neumaier and Shcherbina, "Safe bounds in linear and mixed-integer linear
//! programming", Mathematical Programming 99, 2004, with whole numbers instead of directed
//! rounding.
//!
//! The floating-point program starts with few columns, and gets only those that can improve the
//! bound (column generation). So it stays small.

use std::cmp::Reverse;

use itertools::Itertools;
use microlp::{ComparisonOp, OptimizationDirection, Problem};

use super::program::{Item, Program, gcd};
use super::simplex;
use crate::limits::Meter;

/// Multipliers count in this fraction of the objective's unit, so that halves to eighths are exact.
const UNIT: i128 = 840 * 1_024;

/// The most rounds in which columns are added. More could only improve a bound that is already
/// valid.
const MAX_ROUNDS: usize = 200;

/// The most columns of an item that are added in one round.
const ADDED_AT_ONCE: usize = 3;

/// A program with some choices removed.
#[derive(Clone, Debug)]
pub struct Subproblem {
    /// For each column, whether it may be chosen.
    pub open: Vec<bool>,
    /// For each item, whether it may be left out.
    pub may_be_left_out: Vec<bool>,
}

impl Subproblem {
    /// All choices of a program.
    pub fn everything(program: &Program) -> Self {
        Self {
            open: vec![true; program.columns.len()],
            may_be_left_out: vec![true; program.items.len()],
        }
    }

    /// Removes the choices that leave out any of some items.
    pub fn require(&mut self, program: &Program, is_required: impl Fn(&Item) -> bool) {
        for item in program.items.iter().positions(is_required) {
            self.may_be_left_out[item] = false;
        }
    }

    /// The columns that an item may take.
    pub fn columns(&self, program: &Program, item: usize) -> impl Iterator<Item = usize> {
        program.items[item]
            .columns
            .clone()
            .filter(|column| self.open[*column])
    }

    /// Whether a choice of open columns leaves out only items that may be left out.
    pub fn allows(&self, choice: &[Option<usize>]) -> bool {
        choice
            .iter()
            .zip(&self.may_be_left_out)
            .all(|(taken, may_be_left_out)| taken.is_some() || *may_be_left_out)
    }

    /// The subproblem in which an item takes one of these ascending columns, or is left out if
    /// there are none.
    pub fn with_only(&self, program: &Program, item: usize, columns: &[usize]) -> Self {
        let mut only = self.clone();
        for column in self.columns(program, item) {
            only.open[column] = columns.binary_search(&column).is_ok();
        }
        only.may_be_left_out[item] = columns.is_empty();
        only
    }
}

/// A program with an objective, and the columns of its floating-point program.
pub struct Relaxation<'a> {
    pub program: &'a Program,
    /// The value of each column.
    objective: Vec<i64>,
    /// Whether the objective is the welfare, which detours lower.
    is_welfare: bool,
    /// The largest absolute value in the objective, at least 1. The floating-point program uses it
    /// as its unit.
    scale: f64,
    /// The sum of every choice is a multiple of this.
    pub granularity: i64,
    /// For each column, whether it is in the floating-point program.
    pool: Vec<bool>,
    /// The number of columns and their coefficients.
    size: usize,
    /// Counts the work, and tells what is left. One floating-point program can take seconds.
    pub meter: Meter,
}

/// Lagrange multipliers, in a small fraction of the objective's unit.
#[derive(Clone, Debug)]
pub struct Prices {
    /// The multiplier of each row.
    pub rows: Vec<i128>,
    /// What each item adds to the bound.
    pub items: Vec<i128>,
}

/// An upper bound with the multipliers that prove it.
#[derive(Clone, Debug)]
pub struct DualBound {
    /// No choice of the subproblem is worth more; `None` if it has no choice.
    pub value: Option<i64>,
    pub prices: Prices,
    /// For each column, its share from 0 to 1 in the optimum of the floating-point program.
    pub shares: Vec<f64>,
    /// The bound in the unit of the prices, before it is rounded down.
    total: i128,
}

impl<'a> Relaxation<'a> {
    /// The relaxation of a program. `objective` is the value of each column.
    pub fn new(program: &'a Program, objective: Vec<i64>, meter: &Meter) -> Self {
        let scale = objective
            .iter()
            .map(|value| value.unsigned_abs())
            .max()
            .unwrap_or(0)
            .max(1) as f64;
        let divisor = objective.iter().map(|it| it.unsigned_abs()).fold(0, gcd);
        Self {
            program,
            granularity: divisor.max(1) as i64,
            pool: vec![false; objective.len()],
            size: program.columns.iter().map(|it| 1 + it.rows.len()).sum(),
            objective,
            is_welfare: false,
            scale,
            meter: meter.clone(),
        }
    }

    /// The relaxation of a program whose objective is the welfare.
    pub fn of_welfare(program: &'a Program, meter: &Meter) -> Self {
        Self {
            is_welfare: true,
            ..Self::new(program, program.credits(), meter)
        }
    }

    /// The value of a choice that the program admits.
    pub fn value(&self, choice: &[Option<usize>]) -> i64 {
        if self.is_welfare {
            self.sum(choice) - self.program.detours(choice)
        } else {
            self.sum(choice)
        }
    }

    /// The sum of the columns of a choice. Its value is not above that.
    pub fn sum(&self, choice: &[Option<usize>]) -> i64 {
        choice
            .iter()
            .flatten()
            .map(|column| self.objective[*column])
            .sum()
    }

    /// An upper bound for a subproblem. Stops improving it when it is at most `enough`.
    pub fn bound(&mut self, subproblem: &Subproblem, enough: i64) -> DualBound {
        let program = self.program;
        let mut best = self.evaluate(subproblem, vec![0; program.rows.len()]);
        let mut shares = vec![0.0; program.columns.len()];
        self.meter.charge(self.size);
        for _ in 0..MAX_ROUNDS {
            if best.value.is_none_or(|value| value <= enough) {
                break;
            }
            for item in 0..program.items.len() {
                let first_best = subproblem
                    .columns(program, item)
                    .min_by_key(|column| Reverse(self.objective[*column]));
                if let Some(column) = first_best {
                    self.pool[column] = true;
                }
            }
            let Some((suggested, optimum)) = self.suggest(subproblem) else {
                break;
            };
            self.meter.charge(self.size);
            shares = optimum;
            let multipliers = suggested.rows;
            // The best columns of each item that add more than the floating-point program assumed.
            let missing = suggested
                .items
                .iter()
                .enumerate()
                .flat_map(|(item, assumed)| {
                    let outside = subproblem
                        .columns(program, item)
                        .filter(|column| !self.pool[*column]);
                    let adding =
                        outside.map(|column| (Reverse(self.reduced(column, &multipliers)), column));
                    adding
                        .filter(|(adds, _)| adds.0 > *assumed)
                        .k_smallest(added_at_once(program, item))
                });
            let missing = missing.collect_vec();
            for (_, column) in &missing {
                self.pool[*column] = true;
            }
            best = std::cmp::min_by_key(best, self.evaluate(subproblem, multipliers), |bound| {
                bound.total
            });
            if missing.is_empty() {
                break;
            }
        }
        DualBound { shares, ..best }
    }

    /// Closes the columns with which no choice is worth more than `cut` (reduced-cost fixing).
    pub fn close_columns(&self, subproblem: &mut Subproblem, bound: &DualBound, cut: i64) {
        let Prices { rows, items } = &bound.prices;
        for (position, column) in self.program.columns.iter().enumerate() {
            if subproblem.open[position] {
                let with = bound.total - items[column.item] + self.reduced(position, rows);
                subproblem.open[position] = self.rounded(with) > cut;
            }
        }
        for (may_be_left_out, adds) in subproblem.may_be_left_out.iter_mut().zip(items) {
            *may_be_left_out &= self.rounded(bound.total - adds) > cut;
        }
    }

    /// The highest value of a choice that is at most this amount in the unit of prices. Saturates
    /// at 64 bits.
    pub fn rounded(&self, amount: i128) -> i64 {
        let granularity = i128::from(self.granularity);
        let value = amount.div_euclid(UNIT * granularity) * granularity;
        value.clamp(i128::from(i64::MIN), i128::from(i64::MAX)) as i64
    }

    /// How far an amount in the unit of prices is above a value, but at most what a column is worth.
    pub fn above(&self, amount: i128, value: i64) -> i128 {
        let value = self.rounded(i128::from(value) * UNIT);
        (amount - i128::from(value) * UNIT).min(self.scale as i128 * UNIT)
    }

    /// The sum of the bounds of all rows, each times its multiplier.
    pub fn priced_bounds(&self, multipliers: &[i128]) -> i128 {
        let rows = self.program.rows.iter().zip(multipliers);
        rows.map(|(row, multiplier)| i128::from(row.bound) * multiplier)
            .sum()
    }

    fn pooled(&self, subproblem: &Subproblem) -> impl Iterator<Item = usize> {
        (0..self.pool.len()).filter(|column| self.pool[*column] && subproblem.open[*column])
    }

    /// The reduced cost of a column: what it adds to the bound with these multipliers.
    pub fn reduced(&self, column: usize, multipliers: &[i128]) -> i128 {
        let rows = self.program.columns[column].rows.iter();
        let paid: i128 = rows
            .map(|(row, coefficient)| multipliers[*row] * i128::from(*coefficient))
            .sum();
        UNIT * i128::from(self.objective[column]) - paid
    }

    /// The upper bound that these multipliers prove.
    fn evaluate(&self, subproblem: &Subproblem, multipliers: Vec<i128>) -> DualBound {
        let mut most = Vec::new();
        let mut is_possible = true;
        for (item, may_be_left_out) in subproblem.may_be_left_out.iter().enumerate() {
            let open = subproblem
                .columns(self.program, item)
                .map(|column| self.reduced(column, &multipliers));
            let adds = open.chain(may_be_left_out.then_some(0)).max();
            is_possible &= adds.is_some();
            most.push(adds.unwrap_or(0));
        }
        let total = self.priced_bounds(&multipliers) + most.iter().sum::<i128>();
        DualBound {
            value: is_possible.then(|| self.rounded(total)),
            prices: Prices {
                rows: multipliers,
                items: most,
            },
            shares: Vec::new(),
            total,
        }
    }

    /// Solves the relaxation over the pool. Returns its dual values, and the share of each column;
    /// `None` if the simplex method fails, or a limit is reached.
    ///
    /// Every constraint may be violated at a high penalty, so that there is an optimum even if the
    /// subproblem has no choice. Its bound is then far below every choice.
    fn suggest(&self, subproblem: &Subproblem) -> Option<(Prices, Vec<f64>)> {
        let program = self.program;
        let mut problem = Problem::new(OptimizationDirection::Maximize);
        let mut variables = Vec::new();
        let mut item_terms = vec![Vec::new(); program.items.len()];
        let mut row_terms = vec![Vec::new(); program.rows.len()];
        for position in self.pooled(subproblem) {
            let column = &program.columns[position];
            let value = self.objective[position] as f64 / self.scale;
            let variable = problem.add_var(value, (0.0, f64::INFINITY));
            variables.push((position, variable));
            item_terms[column.item].push((variable, 1.0));
            for (row, coefficient) in &column.rows {
                row_terms[*row].push((variable, *coefficient as f64));
            }
        }

        let coefficients = item_terms.iter().chain(&row_terms).map(Vec::len).sum();
        let penalty = 100.0 * (program.items.len() + 1) as f64;
        let mut constrain = |mut terms: Vec<_>, equal: bool, bound: i64| {
            if terms.is_empty() && !(equal && bound != 0) {
                return None;
            }
            terms.push((problem.add_var(-penalty, (0.0, f64::INFINITY)), -1.0));
            let mut operator = ComparisonOp::Le;
            if equal {
                terms.push((problem.add_var(-penalty, (0.0, f64::INFINITY)), 1.0));
                operator = ComparisonOp::Eq;
            }
            Some(problem.add_constraint(terms, operator, bound as f64))
        };
        let mut items = Vec::new();
        for (terms, may_be_left_out) in item_terms.into_iter().zip(&subproblem.may_be_left_out) {
            items.push(constrain(terms, !may_be_left_out, 1));
        }
        let mut rows = Vec::new();
        for (terms, row) in row_terms.into_iter().zip(&program.rows) {
            rows.push(constrain(terms, row.equal, row.bound));
        }

        let constraints = items.iter().chain(&rows).flatten().count();
        let solution = simplex::solve(problem, constraints, coefficients, &self.meter)?;

        let price = |constraint: Option<_>| {
            let dual = constraint.and_then(|it| solution.dual(it)).unwrap_or(0.0);
            (dual.clamp(-penalty, penalty) * self.scale * UNIT as f64).round() as i128
        };
        let mut prices = Prices {
            rows: rows.into_iter().map(price).collect(),
            items: items.into_iter().map(price).collect(),
        };
        for (multiplier, row) in prices.rows.iter_mut().zip(&program.rows) {
            if !row.equal {
                *multiplier = (*multiplier).max(0);
            }
        }
        let mut shares = vec![0.0; program.columns.len()];
        for (column, variable) in variables {
            shares[column] = solution.var_value(variable);
        }
        Some((prices, shares))
    }
}

/// The most columns of an item that are added in one round. An edge has a column for each pair of
/// hosts and a row for each host, so it needs about one column per host to set all its prices.
fn added_at_once(program: &Program, item: usize) -> usize {
    let columns = &program.columns[program.items[item].columns.clone()];
    match columns.first().and_then(|column| column.connection) {
        Some(_) => columns.len().isqrt().max(ADDED_AT_ONCE),
        None => ADDED_AT_ONCE,
    }
}

#[cfg(test)]
mod tests;
