//! Upper bounds for subproblems, from a Lagrangian relaxation that keeps capacities whole.
//!
//! A linear relaxation fills every container node to the brim with fractions of items. Here, each
//! item has a *price* instead of its rule to take one column, and the problem falls apart into one
//! 0/1 knapsack problem per container node. No choice is worth more than
//!
//! ```text
//! Σ over other rows  y·bound  +  Σ over items  price  +  Σ over knapsacks  best load
//! ```
//!
//! where a column in a load is worth its reduced cost less the price of its item. This is true for
//! all prices, except that those of items that may be left out must not be negative. Subgradient
//! steps look for prices with a low bound, and dynamic programming finds the loads exactly.
//!
//! Sources: Fisher, Jaikumar and Van Wassenhove, "A multiplier adjustment method for the
//! generalized assignment problem", Management Science 32, 1986; for closing columns, Posta,
//! Ferland and Michelon, "An exact method with variable fixing for solving the generalized
//! assignment problem", Computational Optimization and Applications 52, 2012.

use itertools::Itertools;

use super::program::Program;
use super::relaxation::{Prices, Relaxation, Subproblem};

/// The largest bound of a row that is treated as a knapsack. Time and memory grow with it.
const MAX_CAPACITY: i64 = 2_400;

/// The most subgradient steps for one subproblem. Its halves go on from its prices.
const MAX_STEPS: usize = 40;

/// The step size is halved after this many steps without a better bound.
const PATIENCE: usize = 5;

/// So many cells of dynamic programming are one unit of work.
const CELLS_PER_UNIT: usize = 5;

/// A row that is kept whole.
struct Knapsack {
    row: usize,
    /// Its columns, each with its coefficient.
    columns: Vec<(usize, usize)>,
}

/// The knapsacks of a program. No two of them share a column.
pub struct Knapsacks {
    knapsacks: Vec<Knapsack>,
    /// The columns that are in none of them.
    others: Vec<usize>,
}

/// The optimum of the relaxation for some prices. Amounts are in the unit of [`Prices`].
struct Loads {
    /// The upper bound.
    total: i128,
    /// For each item, how many of its columns are in a load.
    taken: Vec<i64>,
    /// For each open column, how much the bound falls at least if the column must be taken.
    losses: Vec<i128>,
    /// The size of the tables that it took.
    cells: usize,
}

impl Knapsacks {
    /// Picks the rows that are worth keeping whole, the tightest first; `None` if there are none.
    pub fn of(program: &Program) -> Option<Self> {
        let mut terms = vec![Vec::new(); program.rows.len()];
        for (position, column) in program.columns.iter().enumerate() {
            for (row, coefficient) in &column.rows {
                terms[*row].push((position, *coefficient));
            }
        }

        let mut candidates = Vec::new();
        for (position, row) in program.rows.iter().enumerate() {
            let coefficients = terms[position].iter().map(|(_, coefficient)| *coefficient);
            let is_knapsack = !row.equal
                && (1..=MAX_CAPACITY).contains(&row.bound)
                && coefficients.clone().all(|coefficient| coefficient > 0);
            // A row that only counts columns gives no better bound than its linear relaxation.
            if is_knapsack && !coefficients.clone().all_equal() {
                let overload = coefficients.sum::<i64>() as f64 / row.bound as f64;
                candidates.push((overload, position));
            }
        }
        candidates.sort_by(|(left, _), (right, _)| right.total_cmp(left));

        let mut knapsacks = Vec::new();
        let mut is_covered = vec![false; program.columns.len()];
        for (_, row) in candidates {
            if terms[row].iter().any(|(column, _)| is_covered[*column]) {
                continue;
            }
            let mut columns = Vec::new();
            for (column, coefficient) in &terms[row] {
                is_covered[*column] = true;
                columns.push((*column, *coefficient as usize));
            }
            knapsacks.push(Knapsack { row, columns });
        }
        let others = is_covered.iter().positions(|covered| !covered).collect();
        (!knapsacks.is_empty()).then_some(Self { knapsacks, others })
    }

    /// An upper bound for a subproblem; `None` if it has no choice. Improves the prices until the
    /// bound is at most `cut`, and closes the columns with which no choice is worth more than that.
    pub fn tighten(
        &self,
        relaxation: &Relaxation<'_>,
        subproblem: &mut Subproblem,
        prices: &mut Prices,
        cut: i64,
    ) -> Option<i64> {
        let program = relaxation.program;
        for knapsack in &self.knapsacks {
            prices.rows[knapsack.row] = 0;
        }
        let reduced = (0..program.columns.len())
            .map(|column| relaxation.reduced(column, &prices.rows))
            .collect_vec();
        let of_rows = relaxation.priced_bounds(&prices.rows);

        let mut trial = prices.items.clone();
        let mut best = i128::MAX;
        let mut halvings = 0;
        let mut fruitless = 0;
        for _ in 0..MAX_STEPS {
            let loads = self.loads(program, subproblem, &reduced, &trial)?;
            relaxation
                .meter
                .charge(reduced.len() + loads.cells / CELLS_PER_UNIT);
            let total = of_rows + loads.total;
            if total < best {
                best = total;
                prices.items.clone_from(&trial);
                fruitless = 0;
            } else {
                fruitless += 1;
                if fruitless % PATIENCE == 0 {
                    halvings += 1;
                }
            }
            if relaxation.rounded(best) <= cut || relaxation.meter.is_spent() {
                break;
            }
            for (open, loss) in subproblem.open.iter_mut().zip(&loads.losses) {
                *open = *open && relaxation.rounded(total - loss) > cut;
            }

            // An item in two loads is too cheap, and one in none too dear.
            let mut excess = loads.taken.iter().map(|taken| taken - 1).collect_vec();
            for (item, excess) in excess.iter_mut().enumerate() {
                if subproblem.may_be_left_out[item] && trial[item] == 0 {
                    *excess = (*excess).max(0);
                }
            }
            let norm: i64 = excess.iter().map(|excess| excess * excess).sum();
            if norm == 0 {
                break;
            }
            // Polyak's step size: as far as would bring the bound down to the cut.
            let step = (relaxation.above(best, cut) / i128::from(norm)) >> halvings;
            for (item, price) in trial.iter_mut().enumerate() {
                *price += step * i128::from(excess[item]);
                if subproblem.may_be_left_out[item] {
                    *price = (*price).max(0);
                }
            }
        }
        Some(relaxation.rounded(best))
    }

    /// Solves the relaxation for these prices of items; `None` if the subproblem has no choice.
    fn loads(
        &self,
        program: &Program,
        subproblem: &Subproblem,
        reduced: &[i128],
        prices: &[i128],
    ) -> Option<Loads> {
        let mut is_forced = Vec::new();
        for (item, may_be_left_out) in subproblem.may_be_left_out.iter().enumerate() {
            let open = subproblem.columns(program, item).count();
            if open == 0 && !may_be_left_out {
                return None;
            }
            is_forced.push(open == 1 && !may_be_left_out);
        }
        let item_of = |column: usize| program.columns[column].item;
        let profit = |column: usize| reduced[column] - prices[item_of(column)];

        let mut loads = Loads {
            total: prices.iter().sum(),
            taken: vec![0; prices.len()],
            losses: vec![0; reduced.len()],
            cells: 0,
        };
        for &column in self.others.iter().filter(|it| subproblem.open[**it]) {
            if is_forced[item_of(column)] || profit(column) > 0 {
                loads.total += profit(column);
                loads.taken[item_of(column)] += 1;
            } else {
                loads.losses[column] = -profit(column);
            }
        }
        for knapsack in &self.knapsacks {
            let mut capacity = program.rows[knapsack.row].bound as usize;
            let mut free = Vec::new();
            for &(column, weight) in &knapsack.columns {
                if !subproblem.open[column] {
                    continue;
                }
                if is_forced[item_of(column)] {
                    capacity = capacity.checked_sub(weight)?;
                    loads.total += profit(column);
                    loads.taken[item_of(column)] += 1;
                } else {
                    free.push((column, weight, profit(column)));
                }
            }
            let (values, load) = pack(&free, capacity);
            let profitable = free.iter().filter(|(_, _, profit)| *profit > 0);
            loads.cells += (profitable.count() + 1) * values.len();
            loads.total += values[capacity];
            for column in load {
                loads.taken[item_of(column)] += 1;
            }
            for (column, weight, profit) in free {
                loads.losses[column] = match capacity.checked_sub(weight) {
                    Some(rest) => (values[capacity] - values[rest] - profit).max(0),
                    None => i128::MAX / 2,
                };
            }
        }
        Some(loads)
    }
}

/// Solves a 0/1 knapsack problem over columns with their weights and profits. Returns the highest
/// profit for each capacity up to the given one, and the columns that reach the last of these.
fn pack(columns: &[(usize, usize, i128)], capacity: usize) -> (Vec<i128>, Vec<usize>) {
    let profitable = columns
        .iter()
        .filter(|(_, _, profit)| *profit > 0)
        .collect_vec();
    let mut values = vec![0; capacity + 1];
    let mut is_taken = vec![false; profitable.len() * (capacity + 1)];
    for (is_taken, (_, weight, profit)) in is_taken.chunks_mut(capacity + 1).zip(&profitable) {
        for room in (*weight..capacity + 1).rev() {
            let with = values[room - weight] + profit;
            if with > values[room] {
                values[room] = with;
                is_taken[room] = true;
            }
        }
    }

    let mut load = Vec::new();
    let mut room = capacity;
    for (is_taken, (column, weight, _)) in is_taken.chunks(capacity + 1).zip(&profitable).rev() {
        if is_taken[room] {
            load.push(*column);
            room -= weight;
        }
    }
    (values, load)
}
