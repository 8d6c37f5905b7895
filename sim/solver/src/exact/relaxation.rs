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
use microlp::{ComparisonOp, OptimizationDirection, Problem, Solution, Variable};

use super::program::{Program, Row};
use crate::limits::Meter;

/// Multipliers are multiples of 1/840 of the objective's unit, so that halves to eighths are exact.
const UNIT: i128 = 840;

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
    /// The largest absolute value in the objective, at least 1. The floating-point program uses it
    /// as its unit.
    scale: f64,
    /// For each column, whether it is in the floating-point program.
    pool: Vec<bool>,
    /// Tells how much time is left. One floating-point program can take seconds.
    meter: Meter,
}

/// An upper bound with the multipliers that prove it.
#[derive(Clone, Debug)]
pub struct DualBound {
    /// No choice of the subproblem is worth more; `None` if it has no choice.
    pub value: Option<i64>,
    /// The multiplier of each row, in 1/840 of the objective's unit.
    multipliers: Vec<i128>,
    /// The most that each item adds, in the same unit.
    most: Vec<i128>,
    /// The bound in the same unit, before it is rounded down.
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
        Self {
            program,
            pool: vec![false; objective.len()],
            objective,
            scale,
            meter: meter.clone(),
        }
    }

    /// The value of a choice.
    pub fn value(&self, choice: &[Option<usize>]) -> i64 {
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
            let Some((multipliers, assumed)) = self.suggest_multipliers(subproblem) else {
                break;
            };
            // The best columns of each item that add more than the floating-point program assumed.
            let missing = assumed.iter().enumerate().flat_map(|(item, assumed)| {
                let outside = subproblem
                    .columns(program, item)
                    .filter(|column| !self.pool[*column]);
                let adding =
                    outside.map(|column| (Reverse(self.reduced(column, &multipliers)), column));
                adding
                    .filter(|(adds, _)| adds.0 > *assumed)
                    .k_smallest(ADDED_AT_ONCE)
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
        best
    }

    /// For each column, whether a choice of the subproblem with it may reach a value.
    pub fn columns_that_reach(&mut self, subproblem: &Subproblem, value: i64) -> Vec<bool> {
        let DualBound {
            total,
            most,
            multipliers,
            ..
        } = self.bound(subproblem, value);
        let columns = self.program.columns.iter().enumerate();
        columns
            .map(|(at, column)| {
                whole(total - most[column.item] + self.reduced(at, &multipliers)) >= value
            })
            .collect()
    }

    /// The optimum of the relaxation over the pool: for each column, its share from 0 to 1.
    pub fn fractional(&self, subproblem: &Subproblem) -> Option<Vec<f64>> {
        let mut problem = Problem::new(OptimizationDirection::Maximize);
        let mut variables = vec![None; self.pool.len()];
        let mut rows: Vec<Vec<(Variable, f64)>> = vec![Vec::new(); self.program.rows.len()];
        let mut items: Vec<Vec<(Variable, f64)>> = vec![Vec::new(); self.program.items.len()];
        for column in self.pooled(subproblem) {
            let variable = *variables[column]
                .insert(problem.add_var(self.objective[column] as f64 / self.scale, (0.0, 1.0)));
            items[self.program.columns[column].item].push((variable, 1.0));
            for (row, coefficient) in &self.program.columns[column].rows {
                rows[*row].push((variable, *coefficient as f64));
            }
        }
        let operator = |equal| {
            if equal {
                ComparisonOp::Eq
            } else {
                ComparisonOp::Le
            }
        };
        for (terms, may_be_left_out) in items.into_iter().zip(&subproblem.may_be_left_out) {
            problem.add_constraint(terms, operator(!may_be_left_out), 1.0);
        }
        for (terms, row) in rows.into_iter().zip(&self.program.rows) {
            if !terms.is_empty() || row.bound != 0 {
                problem.add_constraint(terms, operator(row.equal), row.bound as f64);
            }
        }
        let solution = self.solve(problem)?;
        Some(
            variables
                .into_iter()
                .map(|variable| variable.map_or(0.0, |it| solution.var_value(it)))
                .collect(),
        )
    }

    /// The optimum of a floating-point program; `None` if there is no optimum, or the time is up.
    fn solve(&self, mut problem: Problem) -> Option<Solution> {
        if let Some(time) = self.meter.time_left() {
            problem.set_time_limit(time);
        }
        problem.solve().ok()?.into_solution().ok()
    }

    fn pooled(&self, subproblem: &Subproblem) -> impl Iterator<Item = usize> {
        (0..self.pool.len()).filter(|column| self.pool[*column] && subproblem.open[*column])
    }

    /// The reduced cost of a column: what it adds to the bound with these multipliers.
    fn reduced(&self, column: usize, multipliers: &[i128]) -> i128 {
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
        let rows = self
            .program
            .rows
            .iter()
            .zip(&multipliers)
            .map(|(row, multiplier)| i128::from(row.bound) * multiplier);
        let total = rows.sum::<i128>() + most.iter().sum::<i128>();
        DualBound {
            value: is_possible.then(|| whole(total)),
            multipliers,
            most,
            total,
        }
    }

    /// Solves the dual of the relaxation over the pool. Returns the multipliers, and the amount
    /// that each item adds.
    ///
    /// All variables are bounded, so that there is an optimum even if the subproblem has no choice.
    /// Its bound is then far below every choice.
    fn suggest_multipliers(&self, subproblem: &Subproblem) -> Option<(Vec<i128>, Vec<i128>)> {
        let most = 100.0 * (self.program.items.len() + 1) as f64;
        let range = |free: bool| if free { (-most, most) } else { (0.0, most) };
        let mut problem = Problem::new(OptimizationDirection::Minimize);
        let items = subproblem
            .may_be_left_out
            .iter()
            .map(|may_be_left_out| problem.add_var(1.0, range(!may_be_left_out)))
            .collect_vec();
        let mut is_needed = self
            .program
            .rows
            .iter()
            .map(|row| row.equal && row.bound != 0)
            .collect_vec();
        let touched = self
            .pooled(subproblem)
            .flat_map(|column| &self.program.columns[column].rows);
        for (row, _) in touched {
            is_needed[*row] = true;
        }
        let rows = self.program.rows.iter().zip(is_needed);
        let rows = rows.map(|(row, is_needed)| {
            is_needed.then(|| problem.add_var(row.bound as f64, range(row.equal)))
        });
        let rows = rows.collect_vec();
        for position in self.pooled(subproblem) {
            let column = &self.program.columns[position];
            let mut terms = vec![(items[column.item], 1.0)];
            terms.extend(
                column
                    .rows
                    .iter()
                    .filter_map(|(row, coefficient)| Some((rows[*row]?, *coefficient as f64))),
            );
            problem.add_constraint(
                terms,
                ComparisonOp::Ge,
                self.objective[position] as f64 / self.scale,
            );
        }
        let solution = self.solve(problem)?;
        let value =
            |variable| (solution.var_value(variable) * self.scale * UNIT as f64).round() as i128;
        let multiplier = |(row, variable): (&Row, Option<Variable>)| {
            variable
                .map(value)
                .filter(|multiplier| row.equal || *multiplier > 0)
                .unwrap_or(0)
        };
        Some((
            self.program.rows.iter().zip(rows).map(multiplier).collect(),
            items.into_iter().map(value).collect(),
        ))
    }
}

/// Whole units of the objective, rounded down. Saturates at 64 bits.
fn whole(amount: i128) -> i64 {
    amount
        .div_euclid(UNIT)
        .clamp(i128::from(i64::MIN), i128::from(i64::MAX)) as i64
}

#[cfg(test)]
mod tests;
