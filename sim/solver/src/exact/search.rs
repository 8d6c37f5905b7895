//! Branch and bound: finds the best choice of a program, and proves that none is better.
//!
//! The search examines the subproblem with the highest bound next; of equal ones, the deepest, then
//! the newest. If its bound is not above the best known choice, it is done. Otherwise it is split
//! in two: an item takes one of some columns, or one of the others. A subproblem that cannot be
//! split is a single choice. As no choice is skipped, the end of the search is a proof.

use std::collections::BTreeMap;
use std::ops::Range;

use itertools::Itertools;

use super::program::{Choice, Program};
use super::relaxation::{Relaxation, Subproblem};
use crate::limits::Meter;

/// The result of a search.
pub struct Found {
    /// The best known choice with its value.
    pub best: Option<(i64, Choice)>,
    /// If a limit was reached: an upper bound on the choices that were not examined.
    pub unexplored: Option<i64>,
}

/// Searches a subproblem until the best choice is proven, or a limit is reached. It begins with a
/// choice that is `known`. Other choices count only above the start of `values`, and one that
/// reaches its end is enough.
pub fn search(
    relaxation: &mut Relaxation<'_>,
    start: Subproblem,
    known: Option<Choice>,
    values: Range<i64>,
    meter: &mut Meter,
) -> Found {
    let program = relaxation.program;
    let mut best = known.map(|choice| (relaxation.value(&choice), choice));
    // Subproblems whose bound does not exceed the incumbent are pruned.
    let cut = |best: &Option<(i64, Choice)>| {
        best.as_ref()
            .map_or(values.start, |(value, _)| values.start.max(*value))
    };
    // By bound, depth and number.
    let mut open = BTreeMap::from([((i64::MAX, 0, 0_u64), start)]);
    let mut number = 0;
    while let Some(((bound, depth, _), subproblem)) = open
        .pop_last()
        .filter(|((bound, ..), _)| *bound > cut(&best))
    {
        if !meter.step() {
            return Found {
                best,
                unexplored: Some(bound),
            };
        }
        let own = relaxation.bound(&subproblem, cut(&best)).value;
        let Some(bound) = own
            .map(|own| own.min(bound))
            .filter(|bound| *bound > cut(&best))
        else {
            continue;
        };
        let shares = relaxation
            .fractional(&subproblem)
            .unwrap_or_else(|| vec![0.0; program.columns.len()]);
        let offer = |choice: Choice, best: &mut Option<(i64, Choice)>| {
            let value = relaxation.value(&choice);
            if value > cut(best) && subproblem.allows(&choice) && program.admits(&choice) {
                *best = Some((value, choice));
            }
        };
        // A primal heuristic: round the fractional solution, and keep it if it is feasible.
        let rounded = program
            .items
            .iter()
            .map(|item| item.columns.clone().rfind(|column| shares[*column] > 0.5));
        offer(rounded.collect(), &mut best);
        if bound > cut(&best) {
            let halves = split(program, &subproblem, &shares);
            if halves.is_none() {
                offer(
                    (0..program.items.len())
                        .map(|item| subproblem.columns(program, item).next())
                        .collect(),
                    &mut best,
                );
            }
            for half in halves.into_iter().flatten() {
                number += 1;
                open.insert((bound, depth + 1, number), half);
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
