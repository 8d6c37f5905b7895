//! Finds the optimum and proves it: the greatest [`Objective`], then the fewest stitches, then the
//! lowest container positions.
//!
//! ```text
//! instance ──▶ compile ──▶ program ──▶ search ◀──┬──▶ relaxation ◀──▶ microlp
//!              rules to     0/1 linear  branch    │    linear bounds    simplex method
//!              rows         program     and bound └──▶ knapsack         in floating point
//!                                                      Lagrangian bounds
//! ```
//!
//! Credits are whole millionths, and so are all bounds. The simplex method only *suggests* the
//! multipliers from which a bound is computed. So its rounding errors can make a bound weaker, but
//! never wrong.
//!
//! A pure assignment takes a shorter way: see `assignment`.
//!
//! Request nodes that no condition connects are solved separately. For each group, the criteria are
//! optimised one after the other, and each optimum becomes a constraint for the next. A step is one
//! subproblem. At a limit, the result is the best stitching so far, with a proven bound. If a
//! [`Budget`](crate::Budget) does not even cover the set-up, nothing is stitched and nothing proven.
//!
//! Edges that need paths are part of the program (`edges`). If they have more than a million pairs
//! of hosts, the result is a greedy stitching with a bound, and never called optimal.

mod assignment;
mod compile;
mod edges;
mod knapsack;
mod program;
mod relaxation;
mod search;
mod simplex;

use std::rc::Rc;

use huddle_problem::model::{
    ContainerId, Credits, Instance, Necessity, Objective, RequestId, Stitching,
};
use itertools::Itertools;

use self::assignment::Assignment;
pub use self::assignment::PinnedOptima;
use self::edges::{PathOracle, TooLarge};
use self::program::{Choice, Item, Program};
use self::relaxation::{Relaxation, Subproblem};
use self::search::{Reached, maximise, reach};
use super::bidders::Bidders;
use super::greedy;
use super::limits::{Limits, Meter};
use super::solved::{Solved, SolvedComponent, Status};

/// The work to find out what a container node bids on a request node.
const WORK_PER_BID: usize = 12;

/// The work to make a column of that bid.
const WORK_PER_COLUMN: usize = 100;

/// The best stitching of every component. The limits are for all components together.
pub fn solve(instance: &Instance, limits: Limits) -> Solved {
    solve_components(instance, limits, true)
}

/// The same for callers that need only the value: of equally good stitchings with as many stitches,
/// any will do. To find the lowest often takes longer than the proof.
pub fn any_optimum(instance: &Instance, limits: Limits) -> Solved {
    solve_components(instance, limits, false)
}

/// The values of the optima of a pure assignment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Assignments {
    /// With all container nodes.
    pub with_all: Objective,
    /// Without each of those that were asked about, in their order.
    pub without: Vec<Objective>,
}

/// For a pure assignment, the value of the optimum without each of these container nodes in turn.
/// That takes little longer than one optimum.
///
/// `None` for any other problem, for a container with several components, or at a limit.
pub fn assignments_without(
    instance: &Instance,
    absent: &[ContainerId],
    limits: Limits,
) -> Option<Assignments> {
    let meter = Meter::new(limits);
    pure_assignment(instance, &meter)?.optima_without(instance, absent, &meter)
}

/// For a pure assignment and each of these container nodes in turn, the value of the best stitching
/// that has as many request nodes as `target`, of which this node has as few as possible. Only those
/// request nodes count whose number comes first. Each bid of the node is lowered by its `discount`.
///
/// `None` as for [`assignments_without`].
pub fn assignments_with_fewest(
    instance: &Instance,
    needed: &[ContainerId],
    target: Objective,
    discount: impl Fn(ContainerId, RequestId) -> Credits,
    limits: Limits,
) -> Option<Vec<Objective>> {
    let meter = Meter::new(limits);
    let assignment = pure_assignment(instance, &meter)?;
    assignment.optima_with_fewest(instance, needed, target, discount, &meter)
}

fn pure_assignment(instance: &Instance, meter: &Meter) -> Option<Assignment> {
    let [nodes] = instance.container.components() else {
        return None;
    };
    if instance.routes.is_some() || !pay(meter, set_up_work(instance)) {
        return None;
    }
    Assignment::of(instance, nodes)
}

/// Whether the limits allow even the set-up of a search.
pub fn can_begin(instance: &Instance, limits: &Limits) -> bool {
    Meter::new(limits.clone()).can_afford(set_up_work(instance))
}

fn solve_components(instance: &Instance, limits: Limits, wants_lowest: bool) -> Solved {
    let meter = Meter::new(limits.clone());
    if !pay(&meter, set_up_work(instance)) {
        return Solved::by_component(&instance.container, meter, |_, _, _| {
            SolvedComponent::judged(instance, Stitching::empty(instance.request.len()))
        });
    }
    if instance.routes.is_some() {
        return crate::routes::exact::solve(instance, limits);
    }
    let oracle = PathOracle::of(instance, &meter);
    Solved::by_component(&instance.container, meter, |_, nodes, meter| {
        let (stitching, status) = match Assignment::of(instance, nodes) {
            Some(assignment) => assignment.solve(meter),
            None => branch_and_bound(instance, nodes, oracle.as_ref(), wants_lowest, meter),
        };
        SolvedComponent {
            objective: instance.objective(&stitching),
            stitching,
            status,
            violations: Vec::new(),
        }
    })
}

/// Charges work in advance, if the budget covers it. Returns whether it does.
fn pay(meter: &Meter, work: usize) -> bool {
    let can_afford = meter.can_afford(work);
    if can_afford {
        meter.charge(work);
    }
    can_afford
}

/// The work to read all bids. With routes, that of a greedy solution, which tries each task in each
/// position again and again.
fn set_up_work(instance: &Instance) -> usize {
    let requests = instance.request.len();
    let nodes = instance.container.len();
    let per_request = if instance.routes.is_some() {
        (nodes + requests).saturating_mul(requests)
    } else {
        nodes * WORK_PER_BID
    };
    per_request.saturating_mul(requests)
}

/// The work to compile the programs of these container nodes, without edges.
fn compilation_work(instance: &Instance, nodes: &[ContainerId]) -> usize {
    let requests = instance.request.len();
    // Each request node is also looked for in conditions, and among the others.
    let listed: usize = instance
        .composition_conditions()
        .map(|(_, it)| it.nodes.len())
        .sum();
    requests * (nodes.len() * WORK_PER_COLUMN + listed) + listed * nodes.len() * WORK_PER_BID
}

fn branch_and_bound(
    instance: &Instance,
    nodes: &[ContainerId],
    oracle: Option<&Rc<PathOracle>>,
    wants_lowest: bool,
    meter: &mut Meter,
) -> (Stitching, Status) {
    if !pay(meter, compilation_work(instance, nodes)) {
        return (Stitching::empty(instance.request.len()), Status::Valid);
    }
    let bidders = Bidders::new(instance, nodes, oracle.map(|it| &it.router));
    let mut start = greedy::grow(&bidders, None, &mut meter.of_work_alone());
    let programs = match compile::compile(instance, nodes, oracle) {
        Ok(programs) => programs,
        Err(TooLarge { bound }) => {
            bidders.add_paths(&mut start);
            return (start, Status::Bounded(bound));
        }
    };

    let mut stitching = Stitching::empty(instance.request.len());
    let mut bound = Objective::default();
    let mut proof = Proof::Lowest;
    for program in &programs {
        let (choice, most, proven) = solve_program(program.clone(), &start, wants_lowest, meter);
        program.stitch(&choice, &mut stitching);
        bound = bound + most;
        proof = proof.min(proven);
    }
    if instance.orphans(&stitching).is_some() {
        stitching = Stitching::empty(instance.request.len());
    }
    if oracle.is_some_and(|it| it.is_unsure()) && !instance.is_valid(&stitching) {
        // The oracle has forgotten the paths of the best choice, and does not search any more.
        bidders.add_paths(&mut start);
        stitching = start;
    }
    let status = match proof {
        _ if oracle.is_some_and(|it| it.is_unsure()) => {
            Status::Bounded(programs.iter().map(Program::most).sum())
        }
        Proof::Bound => Status::Bounded(bound),
        _ => Status::Optimal {
            lowest: proof == Proof::Lowest,
        },
    };
    (stitching, status)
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
    mut program: Program,
    start: &Stitching,
    wants_lowest: bool,
    meter: &mut Meter,
) -> (Choice, Objective, Proof) {
    let mut choice = program
        .choice_of(start)
        .unwrap_or_else(|| program.nothing());
    let mut bound = program.most();
    let mut left = Subproblem::everything(&program);

    for necessity in [Necessity::Required, Necessity::Normal] {
        let count = |item: &Item| item.count(Necessity::Required..=necessity);
        let all = program.total(count);
        let mut relaxation = Relaxation::new(&program, program.counts(count), meter);
        let most = maximise(&mut relaxation, &left, choice, all, meter);
        choice = most.choice;
        if necessity == Necessity::Required {
            bound.required = most.bound as usize;
        } else {
            bound.non_optional = most.bound as usize;
        }
        if most.value < most.bound {
            return (choice, bound, Proof::Bound);
        }
        if most.value == all {
            left.require(&program, |item| count(item) > 0 && !item.columns.is_empty());
        } else {
            let terms = program.terms(count);
            program.add_equation(most.value, terms);
        }
    }

    let mut relaxation = Relaxation::of_welfare(&program, meter);
    let best = maximise(
        &mut relaxation,
        &left,
        choice,
        bound.welfare.micros(),
        meter,
    );
    choice = best.choice;
    bound.welfare = Credits::from_micros(best.bound);
    if best.value < best.bound {
        return (choice, bound, Proof::Bound);
    }

    let linear = relaxation.bound(&left, best.value);
    relaxation.close_columns(&mut left, &linear, best.value - 1);
    let is_lowest = thin_out(&mut program, &left, best.value, &mut choice, meter)
        && wants_lowest
        && lower(&program, left, best.value, &mut choice, meter);
    let proof = if is_lowest {
        Proof::Lowest
    } else {
        Proof::Optimal
    };
    (choice, bound, proof)
}

/// Breaks ties: changes an optimal choice with this welfare into one with the fewest optional
/// request nodes, and adds a row that allows no more. Returns whether the limits were enough.
fn thin_out(
    program: &mut Program,
    left: &Subproblem,
    welfare: i64,
    choice: &mut Choice,
    meter: &mut Meter,
) -> bool {
    let count = |item: &Item| item.count(Necessity::Optional..=Necessity::Optional);
    let terms = program.terms(count);
    if terms.is_empty() {
        return true;
    }
    let counts = program.counts(count);
    let row = program.add_row(0, terms);
    loop {
        let stitched: i64 = choice.iter().flatten().map(|column| counts[*column]).sum();
        let mut fewer = Reached::Never;
        if stitched > 0 {
            program.rows[row].bound = stitched - 1;
            let mut relaxation = Relaxation::of_welfare(program, meter);
            fewer = reach(&mut relaxation, left.clone(), welfare, meter);
        }
        program.rows[row].bound = stitched;
        match fewer {
            Reached::By(thinner) => *choice = thinner,
            Reached::Never => return true,
            Reached::Unknown => return false,
        }
    }
}

/// Breaks ties: changes an optimal choice with this welfare into the one with the lowest container
/// positions. Returns whether the limits were enough.
///
/// Goes through the items in order. For each item, one search checks whether any lower column is
/// possible with the same welfare. If so, bisection finds the lowest one.
fn lower(
    program: &Program,
    mut left: Subproblem,
    welfare: i64,
    choice: &mut Choice,
    meter: &mut Meter,
) -> bool {
    let mut relaxation = Relaxation::of_welfare(program, meter);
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
            let below = left.with_only(program, item, &tried);
            match reach(&mut relaxation, below, welfare, meter) {
                Reached::By(lower) => {
                    *choice = lower;
                    lower_exists = true;
                }
                Reached::Never => {
                    for column in tried {
                        left.open[column] = false;
                    }
                }
                Reached::Unknown => return false,
            }
        }
        left = left.with_only(program, item, choice[item].as_slice());
    }
    true
}

/// Whether all request nodes can be stitched that are not optional.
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
    if instance.request.non_optional().next().is_none() {
        return Completion::Possible(Stitching::empty(instance.request.len()));
    }
    let oracle = PathOracle::of(instance, meter);
    let mut known = true;
    for nodes in instance.container.components() {
        if !pay(meter, compilation_work(instance, nodes)) {
            return Completion::Unknown;
        }
        let completion = match compile::compile(instance, nodes, oracle.as_ref()) {
            Ok(programs) => complete_component(instance, &programs, meter),
            Err(TooLarge { .. }) => Completion::Unknown,
        };
        match completion {
            Completion::Possible(stitching) => return Completion::Possible(stitching),
            Completion::Impossible => {}
            Completion::Unknown => known = false,
        }
    }
    if known && oracle.is_none_or(|it| !it.is_unsure()) {
        Completion::Impossible
    } else {
        Completion::Unknown
    }
}

fn complete_component(instance: &Instance, programs: &[Program], meter: &mut Meter) -> Completion {
    let count = |item: &Item| item.count(Necessity::Required..=Necessity::Normal);
    let is_wanted = |item: &Item| count(item) > 0;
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
    for program in programs {
        let mut start = Subproblem::everything(program);
        start.require(program, is_wanted);
        let mut relaxation = Relaxation::new(program, program.counts(count), meter);
        match reach(&mut relaxation, start, program.total(count), meter) {
            Reached::By(choice) => program.stitch(&choice, &mut stitching),
            Reached::Never => return Completion::Impossible,
            Reached::Unknown => known = false,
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
