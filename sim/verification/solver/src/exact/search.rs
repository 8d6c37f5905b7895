//! Branch and bound: finds the best choice of a program, and proves that none is better.
//!
//! If the bound of a subproblem is not above the best known choice, it is done. Otherwise it is
//! split in two: an item takes one of some columns, or one of the others. A subproblem that cannot
//! be split is a single choice. As no choice is skipped, the end of the search is a proof.
//!
//! The search dives into the more promising half, which finds good choices early. At the end of a
//! dive, it goes on with the highest bound; of equal ones, with the deepest, then the newest.

use std::collections::BTreeMap;
use std::ops::Range;

use itertools::Itertools;

use super::knapsack::Knapsacks;
use super::program::{Choice, Program};
use super::relaxation::{Prices, Relaxation, Subproblem};
use crate::limits::Meter;

/// The first target of [`maximise`] is this fraction of the gap below the bound.
const FIRST_TARGET: i64 = 256;

/// The work for each item to round a solution, and to choose a split.
const WORK_PER_ITEM: usize = 50;

/// The best choice that [`maximise`] has found.
pub struct Maximum {
    pub choice: Choice,
    pub value: i64,
    /// No choice is worth more. Unless a limit was reached, it equals the value.
    pub bound: i64,
}

/// Improves a choice of a subproblem until it is proven to be the best, or a limit is reached.
///
/// A search is fastest if it looks only for choices close to the bound, since it can then close
/// most columns at once. So after one dive, which gives a fair choice in case of a limit, searches
/// aim at targets that fall from the bound in doubling steps, until one is reached.
pub fn maximise(
    relaxation: &mut Relaxation<'_>,
    start: &Subproblem,
    known: Choice,
    bound: i64,
    meter: &mut Meter,
) -> Maximum {
    let mut best = Maximum {
        value: relaxation.value(&known),
        choice: known,
        bound,
    };
    let granularity = relaxation.granularity;
    let mut run = |best: &mut Maximum, floor: i64, extent: Extent| {
        let known = Some((best.value, best.choice.clone()));
        let values = floor..best.bound;
        let found = search(relaxation, start.clone(), known, values, extent, meter);
        (best.value, best.choice) = found.best.expect("a choice is known");
        let proven = found.unexplored.unwrap_or(floor).max(best.value);
        best.bound = best.bound.min(proven);
        found.unexplored.is_none()
    };

    if best.value < best.bound {
        run(&mut best, i64::MIN, Extent::OneDive);
    }
    // Whole multiples of the granularity, so that no two searches have the same target.
    let gap = best.bound.saturating_sub(best.value) / granularity;
    let mut step = (gap / FIRST_TARGET).max(1) * granularity;
    while best.value < best.bound {
        let floor = best.bound.saturating_sub(step).max(best.value);
        if !run(&mut best, floor, Extent::Whole) {
            break;
        }
        step = step.saturating_mul(2);
    }
    best
}

/// Whether a subproblem has a choice of some value.
pub enum Reached {
    /// Yes, this one.
    By(Choice),
    Never,
    /// A limit was reached before the answer was known.
    Unknown,
}

/// Looks for any choice of a subproblem that is worth at least `target`.
pub fn reach(
    relaxation: &mut Relaxation<'_>,
    start: Subproblem,
    target: i64,
    meter: &mut Meter,
) -> Reached {
    let values = target - 1..target;
    let found = search(relaxation, start, None, values, Extent::Whole, meter);
    match (found.best, found.unexplored) {
        (Some((_, choice)), _) => Reached::By(choice),
        (None, Some(_)) => Reached::Unknown,
        (None, None) => Reached::Never,
    }
}

/// How much of the tree a search visits.
#[derive(Clone, Copy, PartialEq)]
enum Extent {
    OneDive,
    Whole,
}

/// The result of a search.
struct Found {
    /// The best known choice with its value.
    best: Option<(i64, Choice)>,
    /// If the search ended early: an upper bound on the choices that were not examined.
    unexplored: Option<i64>,
}

/// Searches a subproblem for a better choice than `best`. It skips those that are worth no more
/// than the start of `values`, and one that reaches its end is enough.
fn search(
    relaxation: &mut Relaxation<'_>,
    start: Subproblem,
    mut best: Option<(i64, Choice)>,
    values: Range<i64>,
    extent: Extent,
    meter: &mut Meter,
) -> Found {
    let program = relaxation.program;
    // Subproblems whose bound does not exceed the incumbent are pruned.
    let cut = |best: &Option<(i64, Choice)>| {
        best.as_ref()
            .map_or(values.start, |(value, _)| values.start.max(*value))
    };
    let knapsacks = Knapsacks::of(program);
    // By bound, depth and number.
    let mut open: BTreeMap<_, Node> = BTreeMap::new();
    let mut number = 0_u64;
    let mut next = Some(Node {
        bound: i64::MAX,
        depth: 0,
        subproblem: start,
        prices: None,
    });
    loop {
        let is_diving = next.is_some();
        let Some(node) = next.take().or_else(|| Some(open.pop_last()?.1)) else {
            break;
        };
        if node.bound <= cut(&best) {
            continue;
        }
        if (extent == Extent::OneDive && !is_diving) || !meter.step() {
            let others = open.last_key_value().map(|(_, other)| other.bound);
            return Found {
                best,
                unexplored: others.max(Some(node.bound)),
            };
        }
        let Some((node, shares)) = node.tightened(relaxation, knapsacks.as_ref(), cut(&best))
        else {
            continue;
        };
        meter.charge(WORK_PER_ITEM * program.items.len() + program.columns.len());
        let subproblem = &node.subproblem;
        let offer = |choice: Choice, best: &mut Option<(i64, Choice)>| {
            let to_beat = best.as_ref().map_or(values.start, |(value, _)| *value);
            // The sum comes first, since the other tests may have to look for paths.
            if relaxation.sum(&choice) > to_beat
                && subproblem.allows(&choice)
                && program.admits(&choice)
            {
                let value = relaxation.value(&choice);
                if value > to_beat {
                    *best = Some((value, choice));
                }
            }
        };
        // A primal heuristic: round the fractional solution, and keep it if it is feasible.
        let rounded = program
            .items
            .iter()
            .map(|item| item.columns.clone().rfind(|column| shares[*column] > 0.5));
        offer(rounded.collect(), &mut best);
        if node.bound > cut(&best) {
            if let Some(halves) = split(program, subproblem, &shares) {
                let [later, first] = halves.map(|subproblem| Node {
                    bound: node.bound,
                    depth: node.depth + 1,
                    subproblem,
                    prices: node.prices.clone(),
                });
                number += 1;
                open.insert((later.bound, later.depth, number), later);
                next = Some(first);
            } else {
                let only =
                    (0..program.items.len()).map(|item| subproblem.columns(program, item).next());
                offer(only.collect(), &mut best);
            }
        }
        if cut(&best) >= values.end {
            break;
        }
    }
    Found {
        best,
        unexplored: None,
    }
}

/// A subproblem in the search tree.
struct Node {
    /// No choice of it is worth more.
    bound: i64,
    depth: usize,
    subproblem: Subproblem,
    /// Where the search for a bound from knapsacks begins.
    prices: Option<Prices>,
}

impl Node {
    /// This node with a bound of its own and without columns that cannot lead above `cut`, and the
    /// share of each column in its linear relaxation; `None` if no choice is worth more than `cut`.
    fn tightened(
        mut self,
        relaxation: &mut Relaxation<'_>,
        knapsacks: Option<&Knapsacks>,
        cut: i64,
    ) -> Option<(Self, Vec<f64>)> {
        let mut packed = i64::MAX;
        if let (Some(knapsacks), Some(prices)) = (knapsacks, &mut self.prices) {
            packed = knapsacks.tighten(relaxation, &mut self.subproblem, prices, cut)?;
            if packed <= cut {
                return None;
            }
        }
        let linear = relaxation.bound(&self.subproblem, cut);
        let fractional = linear.value.filter(|value| *value > cut)?;
        relaxation.close_columns(&mut self.subproblem, &linear, cut);
        // Knapsacks leave the multipliers of other rows as they are, so these grow stale.
        if knapsacks.is_some() && fractional < packed {
            self.prices = Some(linear.prices);
        }
        self.bound = self.bound.min(packed).min(fractional);
        Some((self, linear.shares))
    }
}

/// What a split decides about an item. Earlier kinds are decided first.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum SplitKind {
    LeftOut,
    /// Whether it is in a row such as those of a `share`.
    Equation,
    Inequality,
    Column,
    /// Whether it takes a column that may have no share.
    FirstColumn,
}

/// Two halves of a subproblem, the one with the larger share of the relaxation last; `None` if it
/// is a single choice.
///
/// Splits of the share come first, then the earlier kind, then the split whose share is nearest to
/// one half.
fn split(program: &Program, subproblem: &Subproblem, shares: &[f64]) -> Option<[Subproblem; 2]> {
    let share_of = |columns: &[usize]| columns.iter().map(|column| shares[*column]).sum::<f64>();
    let splits = (0..program.items.len()).flat_map(|item| {
        splits_of(program, subproblem, shares, item)
            .into_iter()
            .map(move |(kind, side)| (item, kind, side))
    });
    let ranked = splits.map(|(item, kind, side)| {
        let distance = if kind == SplitKind::FirstColumn {
            0.5
        } else {
            (share_of(&side) - 0.5).abs()
        };
        ((distance > 0.499_999, kind, distance), item, side)
    });
    let ((_, kind, _), item, side) =
        ranked.reduce(|best, next| if next.0 < best.0 { next } else { best })?;
    let inside = subproblem.with_only(program, item, &side);
    let mut outside = subproblem.clone();
    for column in &side {
        outside.open[*column] = false;
    }
    let is_inside = if kind == SplitKind::LeftOut {
        share_of(&side) > 0.5
    } else {
        share_of(&side) >= 0.5
    };
    Some(if is_inside {
        [outside, inside]
    } else {
        [inside, outside]
    })
}

/// The ways to split the choices of an item, each with the columns of one half.
fn splits_of(
    program: &Program,
    subproblem: &Subproblem,
    shares: &[f64],
    item: usize,
) -> Vec<(SplitKind, Vec<usize>)> {
    let open = subproblem.columns(program, item).collect_vec();
    let mut splits = Vec::new();
    if subproblem.may_be_left_out[item] && !open.is_empty() {
        splits.push((SplitKind::LeftOut, open.clone()));
    }
    if open.len() > 1 {
        let rows_of = |column: &usize| program.columns[*column].rows.iter().map(|(row, _)| *row);
        let shared = open.iter().filter(|column| shares[**column] > 0.0);
        for row in shared.clone().flat_map(rows_of).unique() {
            let side = open
                .iter()
                .copied()
                .filter(|column| rows_of(column).contains(&row))
                .collect_vec();
            let kind = if program.rows[row].equal {
                SplitKind::Equation
            } else {
                SplitKind::Inequality
            };
            splits.extend((side.len() > 1 && side.len() < open.len()).then_some((kind, side)));
        }
        splits.extend(shared.map(|column| (SplitKind::Column, vec![*column])));
        splits.push((SplitKind::FirstColumn, vec![open[0]]));
    }
    splits
}
