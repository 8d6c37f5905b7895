//! Finds the optimum and proves it: most request nodes stitched, then most welfare, then the lowest
//! container positions.
//!
//! ```text
//! instance ──▶ compile ──▶ program ──▶ search ◀──────▶ relaxation ◀──▶ microlp
//!              rules to     0/1 linear  branch           upper bounds     simplex method
//!              rows         program     and bound        in whole numbers in floating point
//! ```
//!
//! Credits are whole millionths, and so are all bounds. The simplex method only *suggests* the
//! multipliers from which a bound is computed. So its rounding errors can make a bound weaker, but
//! never wrong.
//!
//! Request nodes that no condition connects are solved separately. For each group, three searches
//! follow each other: for the most request nodes, for the most welfare with this many, and for the
//! lowest container nodes with this welfare. A step is one subproblem. At a limit, the result is
//! the best stitching so far, with a proven bound.

mod compile;
mod program;
mod relaxation;
mod search;

use huddle_problem::model::{ContainerId, Credits, Instance, RequestNode, Stitching};
use itertools::Itertools;

use self::program::{Choice, Item, Program};
use self::relaxation::{Relaxation, Subproblem};
use self::search::{Found, search};
use super::bidders::Bidders;
use super::greedy;
use super::limits::{Limits, Meter};
use super::solved::{Bound, Solved, SolvedComponent, Status};

/// The best stitching of every component. The limits are for all components together.
pub fn solve(instance: &Instance, limits: Limits) -> Solved {
    Solved::by_component(
        &instance.container,
        Meter::new(limits),
        |_, nodes, meter| {
            let start = greedy::grow(
                &Bidders::new(instance, nodes),
                None,
                &mut Meter::new(Limits::NONE),
            );
            let mut stitching = Stitching::empty(instance.request.len());
            let mut bound = Bound {
                stitched: 0,
                welfare: Credits::ZERO,
            };
            let mut proof = Proof::Lowest;
            for program in compile::compile(instance, nodes) {
                let (choice, most, proven) = solve_program(&program, &start, meter);
                program.stitch(&choice, &mut stitching);
                bound = Bound {
                    stitched: bound.stitched + most.stitched,
                    welfare: bound.welfare + most.welfare,
                };
                proof = proof.min(proven);
            }
            let status = match proof {
                Proof::Bound => Status::Bounded(bound),
                _ => Status::Optimal {
                    lowest: proof == Proof::Lowest,
                },
            };
            SolvedComponent {
                welfare: instance.welfare(&stitching),
                stitching,
                status,
                violations: Vec::new(),
            }
        },
    )
}

/// How much is proven about a choice.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Proof {
    Bound,
    Optimal,
    Lowest,
}

/// The best choice that is found from a valid stitching, and an upper bound on all choices.
fn solve_program(
    program: &Program,
    start: &Stitching,
    meter: &mut Meter,
) -> (Choice, Bound, Proof) {
    let best_of = |item: &Item| {
        item.columns
            .clone()
            .map(|column| program.columns[column].credits)
            .fold(0, i64::max)
    };
    let most_welfare: i64 = program.items.iter().map(best_of).sum();
    let bound = |stitched: i64, welfare: i64| Bound {
        stitched: stitched as usize,
        welfare: Credits::from_micros(welfare.min(most_welfare)),
    };
    let improve = |relaxation: &mut Relaxation<'_>, known: Choice, floor, meter: &mut Meter| {
        let found = search(
            relaxation,
            Subproblem::everything(program),
            Some(known),
            floor..i64::MAX,
            meter,
        );
        let Found {
            best: Some((value, choice)),
            unexplored,
        } = found
        else {
            unreachable!("a choice is known")
        };
        (value, choice, unexplored)
    };

    let known = program
        .choice_of(start)
        .unwrap_or_else(|| program.nothing());
    let (count, choice, unexplored) = improve(
        &mut Relaxation::new(program, program.counts(), meter),
        known,
        -1,
        meter,
    );
    if let Some(most) = unexplored {
        let all: usize = program.items.iter().map(|item| item.members.len()).sum();
        return (choice, bound(most.min(all as i64), i64::MAX), Proof::Bound);
    }

    let counted = program.with_count(count);
    let mut relaxation = Relaxation::new(&counted, program.credits(), meter);
    let (welfare, mut choice, unexplored) = improve(&mut relaxation, choice, i64::MIN, meter);
    let proof = if unexplored.is_some() {
        Proof::Bound
    } else {
        lower(&mut relaxation, welfare, &mut choice, meter)
    };
    (choice, bound(count, unexplored.unwrap_or(welfare)), proof)
}

/// Breaks ties: changes an optimal choice with this welfare into the one with the lowest container
/// positions.
///
/// Goes through the items in order. For each item, one search checks whether any lower column is
/// possible with the same welfare. If so, bisection finds the lowest one.
fn lower(
    relaxation: &mut Relaxation<'_>,
    welfare: i64,
    choice: &mut Choice,
    meter: &mut Meter,
) -> Proof {
    let program = relaxation.program;
    let mut left = Subproblem::everything(program);
    left.open = relaxation.columns_that_reach(&left, welfare);
    for item in program
        .items
        .iter()
        .positions(|item| !item.members.is_empty())
    {
        let mut lower_exists = false;
        loop {
            let below = left
                .columns(program, item)
                .filter(|column| choice[item].is_none_or(|taken| *column < taken));
            let mut tried = below.collect_vec();
            tried.truncate(tried.len().div_ceil(if lower_exists { 2 } else { 1 }));
            if tried.is_empty() {
                break;
            }
            match search(
                relaxation,
                left.with_only(program, item, &tried),
                None,
                welfare - 1..welfare,
                meter,
            ) {
                Found {
                    best: Some((_, lower)),
                    ..
                } => {
                    *choice = lower;
                    lower_exists = true;
                }
                Found {
                    unexplored: Some(_),
                    ..
                } => return Proof::Optimal,
                Found { .. } => {
                    for column in tried {
                        left.open[column] = false;
                    }
                }
            }
        }
        left = left.with_only(program, item, choice[item].as_slice());
    }
    Proof::Lowest
}

/// Whether all request nodes can be stitched.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Completion {
    /// Yes, by this valid stitching.
    Possible(Stitching),
    /// No.
    Impossible,
    /// A limit was reached before the answer was known.
    Unknown,
}

/// Looks for a complete valid stitching of any component, whatever its welfare.
pub fn complete(instance: &Instance, meter: &mut Meter) -> Completion {
    if !instance.request.nodes.iter().any(RequestNode::is_requested) {
        return Completion::Possible(Stitching::empty(instance.request.len()));
    }
    let mut known = true;
    for nodes in instance.container.components() {
        match complete_component(instance, nodes, meter) {
            Completion::Possible(stitching) => return Completion::Possible(stitching),
            Completion::Impossible => {}
            Completion::Unknown => known = false,
        }
    }
    if known {
        Completion::Impossible
    } else {
        Completion::Unknown
    }
}

fn complete_component(instance: &Instance, nodes: &[ContainerId], meter: &mut Meter) -> Completion {
    let programs = compile::compile(instance, nodes);
    let is_wanted = |item: &Item| {
        item.members
            .iter()
            .any(|it| instance.request.nodes[it.index()].is_requested())
    };
    // An item without columns cannot be stitched.
    if programs
        .iter()
        .flat_map(|program| &program.items)
        .any(|item| item.columns.is_empty() && is_wanted(item))
    {
        return Completion::Impossible;
    }
    let mut stitching = Stitching::empty(instance.request.len());
    let mut known = true;
    for program in &programs {
        let may_be_left_out = program.items.iter().map(|item| !is_wanted(item)).collect();
        let all: i64 = program
            .items
            .iter()
            .filter(|it| is_wanted(it))
            .map(|item| item.members.len() as i64)
            .sum();
        let start = Subproblem {
            may_be_left_out,
            ..Subproblem::everything(program)
        };
        match search(
            &mut Relaxation::new(program, program.counts(), meter),
            start,
            None,
            all - 1..all,
            meter,
        ) {
            Found {
                best: Some((_, choice)),
                ..
            } => program.stitch(&choice, &mut stitching),
            Found {
                unexplored: Some(_),
                ..
            } => known = false,
            Found { .. } => return Completion::Impossible,
        }
    }
    if known {
        Completion::Possible(stitching)
    } else {
        Completion::Unknown
    }
}

#[cfg(test)]
mod tests;
