//! Finds good prices for a large problem in a few passes over its offers.
//!
//! The subgradient method needs hundreds of steps, and each looks at all tasks. But a random batch
//! of tasks tells about as well which rows are overused, so the prices move after each batch: A.
//! Nedić and D. P. Bertsekas, "Incremental subgradient methods for nondifferentiable optimization",
//! SIAM Journal on Optimization 12(1), 2001. The steps shrink at the rate at which the budget is
//! spent, so the prices settle whatever its size. Blocks and edges are ignored, which does no harm
//! to the bound: that is evaluated afterwards, and holds for any prices.

use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::random::mix;
use itertools::Itertools;

use super::{Relaxation, add_usage, fill, price_candidates};
use crate::branch::Branch;
use crate::budget::Budget;

/// A batch has this many tasks for each priced row, unless the budget asks for smaller ones.
const TASKS_PER_ROW: usize = 4;

/// The number of steps that the prices need, and beyond which they gain little.
const MIN_ITERATIONS: usize = 400;
const MAX_ITERATIONS: usize = 4_000;

/// By how much of the mean stake a price moves if its row is used twice over, at first and at last.
const FIRST_STEP: f64 = 0.05;
const LAST_STEP: f64 = 0.000_03;

impl Relaxation<'_> {
    /// Moves the prices of a branch close to the best ones.
    pub fn estimate_prices(&mut self, branch: &mut Branch, budget: &mut Budget) {
        if self.windows.is_empty() || branch.open.is_empty() {
            return;
        }
        let steps_per_task = 1 + branch.candidates.len() / branch.open.len();
        let affordable = budget.left() as usize / MIN_ITERATIONS / steps_per_task;
        let batch = affordable
            .min(TASKS_PER_ROW * self.windows.len())
            .clamp(1, branch.open.len());
        let steps = batch * steps_per_task + branch.prices.len();
        let iterations = (budget.left() as usize / steps).min(MAX_ITERATIONS);
        budget.spend(iterations * steps);

        let order = (0..branch.open.len()).ordered_by_key(|position| mix(*position as u64));
        let mut order = order.cycle();
        let tasks_per_sample = branch.open.len() as f64 / batch as f64;
        let stake = mean_stake(branch);
        for iteration in 0..iterations {
            self.usage.fill(0.0);
            for position in order.by_ref().take(batch) {
                let open = &branch.open[position];
                let candidates = &mut branch.candidates[open.candidates.clone()];
                price_candidates(self.component, open, candidates, &branch.prices);
                fill(candidates, open.copies, open.is_needed);
                add_usage(self.component, open, candidates, &mut self.usage);
            }
            let remaining = 1.0 - iteration as f64 / iterations as f64;
            let squared = remaining * remaining;
            let step = stake * (LAST_STEP + FIRST_STEP * squared * squared);
            for window in &self.windows {
                let price = &mut branch.prices[window.row];
                let usage = self.usage[window.row] * tasks_per_sample;
                let slope = window.slope(*price, usage) / window.size();
                *price = window.clamp(*price + step * slope / window.scale);
            }
        }
        restore_cells(branch);
    }
}

/// By how much the best and the worst choice of a task differ, on average. Prices must be of this
/// size to change its mind.
fn mean_stake(branch: &Branch) -> f64 {
    let mut total = 0.0;
    for open in &branch.open {
        let gains = branch.candidates_of(open).iter().map(|it| it.gain);
        let left_out = (!open.is_needed).then_some(0.0);
        if let Some((worst, best)) = gains.chain(left_out).minmax().into_option() {
            total += best - worst;
        }
    }
    total / branch.open.len() as f64
}

/// Filling has sorted the candidates of a task by value, but blocks need them cell by cell.
fn restore_cells(branch: &mut Branch) {
    for open in branch.open.iter().filter(|open| open.copies > 1) {
        branch.candidates[open.candidates.clone()].order_by_key(|candidate| candidate.cell);
    }
}
