//! The Lagrangian relaxation: rows have prices in place of limits.
//!
//! At given prices, each task simply takes the offer of the highest *value*: its gain, less the
//! price of what it uses. The sum of these values, plus the price of all that the rows still hold,
//! is an upper bound, whatever the prices are. The subgradient method lowers it: rows that are
//! overused get dearer, and rows with capacity to spare get cheaper. See M. L. Fisher, "The
//! Lagrangian relaxation method for solving integer programming problems", Management Science
//! 27(1), 1981.
//!
//! The tasks of a block choose together: they take the domain, or *cell*, with the highest sum.
//! Tasks with an edge between them choose together, too: see `edges`.

mod edges;
mod incremental;
mod windows;

use self::edges::Forest;
use self::windows::{Window, Windows};
use crate::assignment::Assignment;
use crate::branch::{Branch, Candidate, DeadEnd, Open};
use crate::budget::Budget;
use crate::component::{Component, RowId};
use crate::score::{Goal, Level};

/// A generous limit on the rounding errors of a bound, relative to the size of its terms.
const ROUNDING: f64 = 1e-13;

/// The relaxation of one branch.
pub struct Relaxation<'c> {
    component: &'c Component<'c>,
    /// What the assignment is worth already.
    base: f64,
    windows: Vec<Window>,
    /// By row and then by quota, what the relaxed solution uses.
    usage: Vec<f64>,
    /// By row, for the cells of blocks: the sum of values, and how many tasks fit in.
    cells: Vec<(f64, usize)>,
    /// By rule.
    blocks: Vec<Block>,
    forest: Forest,
}

/// The open tasks that choose a domain of one rule together.
#[derive(Clone, Default)]
struct Block {
    tasks: usize,
    is_needed: bool,
    /// The cell that it takes; `None` if it stays out.
    cell: Option<RowId>,
    total: f64,
}

/// The step size of the subgradient method, as a multiple of Polyak's. It shrinks whenever the
/// bound has stalled: M. Held, P. Wolfe and H. P. Crowder, "Validation of subgradient
/// optimization", Mathematical Programming 6, 1974.
pub struct StepSize {
    factor: f64,
    patience: u32,
    stalled: u32,
}

impl StepSize {
    /// It is halved after `patience` steps without a better bound.
    pub fn new(factor: f64, patience: u32) -> Self {
        Self {
            factor,
            patience,
            stalled: 0,
        }
    }

    pub fn factor(&self) -> f64 {
        self.factor
    }

    /// Notes whether a step has led to a better bound.
    pub fn record(&mut self, has_improved: bool) {
        self.stalled = if has_improved { 0 } else { self.stalled + 1 };
        if self.stalled == self.patience {
            self.factor /= 2.0;
            self.stalled = 0;
        }
    }
}

/// When a bound is low enough, and what the steps aim at.
#[derive(Clone, Copy)]
pub struct Target {
    /// The least value of a solution that is of interest.
    pub wanted: f64,
    /// A lower value, towards which the bound is pushed.
    pub aim: f64,
}

impl<'c> Relaxation<'c> {
    /// The relaxation of a narrowed branch. Rows that cannot bind any more lose their price.
    pub fn new(
        assignment: &Assignment<'c>,
        branch: &mut Branch,
        goal: Goal,
        budget: &mut Budget,
    ) -> Result<Self, DeadEnd> {
        let component = assignment.component;
        budget.spend(branch.candidates.len() + branch.prices.len() + component.rules.len());
        let Windows { windows, mut base } = Windows::new(assignment, branch, goal)?;
        if goal.level == Level::Welfare {
            base -= edges::least_cost(component, branch) as f64;
        }

        let old_prices = std::mem::replace(
            &mut branch.prices,
            vec![0.0; component.rows.len() + Level::COUNTS.len()],
        );
        for window in &windows {
            branch.prices[window.row] = window.clamp(old_prices[window.row]);
        }
        let mut blocks = Vec::new();
        for open in &branch.open {
            if let Some(rule) = component.tasks[open.task].block {
                blocks.resize(component.rules.len(), Block::default());
                blocks[rule].tasks += 1;
                blocks[rule].is_needed |= open.is_needed;
            }
        }
        let cells = if blocks.is_empty() {
            0
        } else {
            component.rows.len()
        };
        Ok(Self {
            component,
            base,
            windows,
            usage: old_prices,
            cells: vec![(0.0, 0); cells],
            blocks,
            forest: Forest::new(assignment, branch, goal.level, budget),
        })
    }

    /// Takes up to `iterations` subgradient steps, and returns the lowest bound. The branch is left
    /// with the prices, values and losses of that bound.
    pub fn tighten(
        &mut self,
        branch: &mut Branch,
        target: Target,
        iterations: usize,
        step_size: &mut StepSize,
        budget: &mut Budget,
    ) -> f64 {
        let mut bound = self.evaluate(branch, budget);
        let mut lowest = bound;
        let mut best_prices = Vec::new();
        for _ in 0..iterations {
            if lowest < target.wanted || budget.is_exhausted() {
                break;
            }
            if bound == lowest {
                best_prices.clone_from(&branch.prices);
            }
            if !self.step(&mut branch.prices, step_size.factor * (bound - target.aim)) {
                break;
            }
            bound = self.evaluate(branch, budget);
            step_size.record(bound < lowest);
            lowest = lowest.min(bound);
        }
        if bound > lowest {
            branch.prices = best_prices;
            self.evaluate(branch, budget);
        }
        lowest
    }

    /// Moves the prices so far that the bound would fall by `descent` if it were linear. Returns
    /// `false` if they are optimal already.
    fn step(&self, prices: &mut [f64], descent: f64) -> bool {
        let slope =
            |window: &Window, price| window.slope(price, self.usage[window.row]) / window.scale;
        let slopes = self
            .windows
            .iter()
            .map(|window| slope(window, prices[window.row]));
        let norm: f64 = slopes.map(|slope| slope * slope).sum();
        if norm == 0.0 {
            return false;
        }
        for window in &self.windows {
            let price = &mut prices[window.row];
            *price = window.clamp(*price + descent / norm * slope(window, *price) / window.scale);
        }
        true
    }

    /// Solves the relaxation at the prices of the branch. Returns the bound, which is −∞ if tasks
    /// that are needed fit nowhere.
    pub fn evaluate(&mut self, branch: &mut Branch, budget: &mut Budget) -> f64 {
        budget.spend(branch.candidates.len() + branch.open.len() + branch.prices.len());
        let mut bound = Sum::default();
        bound.add(self.base);
        for window in &self.windows {
            bound.add(window.worth(branch.prices[window.row]));
        }
        for open in &branch.open {
            let candidates = &mut branch.candidates[open.candidates.clone()];
            price_candidates(self.component, open, candidates, &branch.prices);
        }
        if self.forest.propagate(branch, budget).is_err() {
            return f64::NEG_INFINITY;
        }
        self.choose_offers(branch, &mut bound);
        if !self.blocks.is_empty() && self.choose_cells(branch, &mut bound).is_err() {
            return f64::NEG_INFINITY;
        }
        self.usage.fill(0.0);
        for open in &branch.open {
            add_usage(
                self.component,
                open,
                branch.candidates_of(open),
                &mut self.usage,
            );
        }
        bound.total + ROUNDING * bound.magnitude
    }

    /// Lets each task take its best offers; a task of a block does so in each cell.
    fn choose_offers(&mut self, branch: &mut Branch, bound: &mut Sum) {
        self.cells.fill((0.0, 0));
        for open in &mut branch.open {
            let candidates = &mut branch.candidates[open.candidates.clone()];
            if self.component.tasks[open.task].block.is_none() {
                let filling = fill(candidates, open.copies, open.is_needed);
                open.loss_if_left_out = filling.cutoff;
                bound.add(filling.total);
                continue;
            }
            for in_cell in candidates.chunk_by_mut(|left, right| left.cell == right.cell) {
                let filling = fill(in_cell, open.copies, true);
                let (total, tasks) = &mut self.cells[in_cell[0].cell];
                *total += filling.total;
                *tasks += usize::from(filling.copies == open.copies);
            }
        }
    }

    /// Lets each block take its best cell, and charges other cells with what they fall short.
    fn choose_cells(&mut self, branch: &mut Branch, bound: &mut Sum) -> Result<(), DeadEnd> {
        for (block, rule) in self.blocks.iter_mut().zip(&self.component.rules) {
            if block.tasks == 0 {
                continue;
            }
            block.cell = None;
            block.total = if block.is_needed {
                f64::NEG_INFINITY
            } else {
                0.0
            };
            for cell in rule.rows.clone() {
                let (total, tasks) = &mut self.cells[cell];
                if *tasks < block.tasks {
                    *total = f64::NEG_INFINITY;
                } else if *total > block.total {
                    block.cell = Some(cell);
                    block.total = *total;
                }
            }
            if block.is_needed && block.cell.is_none() {
                return Err(DeadEnd);
            }
            bound.add(block.total);
        }
        for open in &mut branch.open {
            let Some(rule) = self.component.tasks[open.task].block else {
                continue;
            };
            let block = &self.blocks[rule];
            open.loss_if_left_out = block.total;
            for candidate in &mut branch.candidates[open.candidates.clone()] {
                if block.cell != Some(candidate.cell) {
                    let shortfall = block.total - self.cells[candidate.cell].0;
                    candidate.taken = 0;
                    candidate.value -= shortfall;
                    candidate.loss += shortfall;
                }
            }
        }
        Ok(())
    }
}

/// Gives the candidates of a task their values at the prices of rows and quotas.
#[inline]
fn price_candidates(
    component: &Component,
    open: &Open,
    candidates: &mut [Candidate],
    prices: &[f64],
) {
    let (row_prices, quota_prices) = prices.split_at(component.rows.len());
    let counts = component.tasks[open.task].counts;
    let for_quotas = quota_prices[0] * counts[0] as f64 + quota_prices[1] * counts[1] as f64;
    for candidate in candidates {
        candidate.value = candidate.gain - for_quotas;
        for used in component.uses(candidate.offer) {
            candidate.value -= row_prices[used.row] * used.amount as f64;
        }
    }
}

/// Adds what a task takes in the relaxed solution to the usage of rows and quotas.
#[inline]
fn add_usage(component: &Component, open: &Open, candidates: &[Candidate], usage: &mut [f64]) {
    let (of_rows, of_quotas) = usage.split_at_mut(component.rows.len());
    let counts = component.tasks[open.task].counts;
    for candidate in candidates.iter().filter(|it| it.taken > 0) {
        let copies = f64::from(candidate.taken);
        for used in component.uses(candidate.offer) {
            of_rows[used.row] += copies * used.amount as f64;
        }
        for (usage, count) in of_quotas.iter_mut().zip(counts) {
            *usage += copies * count as f64;
        }
    }
}

/// A sum, and the sum of the absolute values of its terms.
#[derive(Default)]
struct Sum {
    total: f64,
    magnitude: f64,
}

impl Sum {
    fn add(&mut self, term: f64) {
        self.total += term;
        self.magnitude += term.abs();
    }
}

/// The best way to put the copies of a task on some candidates.
#[derive(Default)]
struct Filling {
    copies: u32,
    total: f64,
    /// The value of the worst copy; 0 if one is left out.
    cutoff: f64,
}

/// Puts up to `copies` on the candidates of the highest value, and notes what each takes and loses.
/// Unless they are needed, copies stay out rather than take a negative value.
fn fill(candidates: &mut [Candidate], copies: u32, is_needed: bool) -> Filling {
    let mut best = 0;
    if copies == 1 {
        for (position, candidate) in candidates.iter().enumerate() {
            if candidate.value > candidates[best].value {
                best = position;
            }
        }
    } else {
        candidates.sort_by(|left, right| right.value.total_cmp(&left.value));
    }
    let mut filling = Filling::default();
    let mut end = best;
    for candidate in &mut candidates[best..] {
        if filling.copies == copies {
            break;
        }
        if !is_needed && candidate.value <= 0.0 {
            break;
        }
        candidate.taken = candidate.room.min(copies - filling.copies);
        filling.copies += candidate.taken;
        filling.total += f64::from(candidate.taken) * candidate.value;
        filling.cutoff = candidate.value;
        end += 1;
    }
    if filling.copies < copies {
        filling.cutoff = 0.0;
    }
    for (position, candidate) in candidates.iter_mut().enumerate() {
        candidate.loss = (filling.cutoff - candidate.value).max(0.0);
        if !(best..end).contains(&position) {
            candidate.taken = 0;
        }
    }
    filling
}
