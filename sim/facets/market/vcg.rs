//! The payments of Vickrey, Clarke and Groves: a node pays its bid, less what it adds to the
//! welfare. That is the welfare of the outcome, less the best one without its bids. If the outcome is
//! the best for the bids, no node can gain by bidding anything but its credits.
//!
//! A pure assignment has all those optima in one solution. Any other problem is solved again for each
//! holder, by the search of the strategies and by the exact solver in turn. Each of the two proves
//! optima that the other cannot.
//!
//! A holder that is needed for the number of request nodes can be a supplier of [`last_resort`].

mod last_resort;

use std::cell::OnceCell;
use std::sync::Arc;

use huddle_agent::strategy::coalition::Problem;
use huddle_catalogue::requests::numbered_bids;
use huddle_problem::model::{
    ContainerId, Credits, Instance, Limit, Objective, Stitching, TYPE_ATTRIBUTE, interruption,
};
use huddle_solver::{Budget, Limits, exact};
use itertools::Itertools;

use self::last_resort::LastResorts;
use super::holder::{Charge, Holder};

/// The work of the searches for one holder, and of those for all together.
const WORK_PER_HOLDER: u64 = 4 * Budget::SECOND;
pub const WORK: u64 = 60 * Budget::SECOND;

/// The attempts at one optimum, each with its percentage of the work. Most problems need only the
/// first.
const ATTEMPTS: [(Method, u64); 3] = [
    (Method::Search, 5),
    (Method::Exact, 70),
    (Method::Search, 25),
];

const TOO_LARGE: &str =
    "the problem is too large to be solved again without each holder, as the rule needs";
const INTERRUPTED: &str = "the searches for the margins of the holders were interrupted";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    /// The search that the strategies share. It knows no routes.
    Search,
    /// The solver `exact`.
    Exact,
}

/// What is known of the best stitching without a holder.
#[derive(Clone, Copy, Default)]
struct Optimum {
    /// The value of the best one that was found.
    found: Objective,
    /// The most welfare that it can have; `None` if it may even stitch more request nodes.
    bound: Option<Credits>,
}

impl Optimum {
    fn proven(found: Objective) -> Self {
        Self {
            found,
            bound: Some(found.welfare),
        }
    }

    fn at_least(found: Objective) -> Self {
        Self { found, bound: None }
    }

    fn is_proven(self) -> bool {
        self.bound == Some(self.found.welfare)
    }

    /// What two attempts show together.
    fn merged(self, other: Self) -> Self {
        Self {
            found: self.found.max(other.found),
            bound: self.bound.into_iter().chain(other.bound).min(),
        }
    }
}

/// The criteria that come before the welfare.
fn counts(objective: Objective) -> [usize; 2] {
    [objective.required, objective.non_optional]
}

/// The charges of the holders of a stitching, after about this much work. The credits of the problem
/// are the bids.
///
/// # Errors
/// Why there are none.
pub fn charges(
    as_bid: &Arc<Instance>,
    stitching: &Stitching,
    holders: &[Holder],
    work: u64,
) -> Result<Vec<Charge>, &'static str> {
    let problem = as_bid.undivided();
    let outcome = problem.objective(stitching);
    let nodes = holders.iter().map(|holder| holder.node).collect_vec();
    let optima = match exact::assignments_without(&problem, &nodes, limits(work)) {
        Some(assignments) => Optima {
            with_all: assignments.with_all,
            without: assignments
                .without
                .into_iter()
                .map(Optimum::proven)
                .collect(),
        },
        None => solve_without_each(&problem, stitching, holders, work)?,
    };

    let all = || holders.iter().zip(&optima.without);
    let last_resorts = LastResorts::new(&problem, stitching).charges(all(), work)?;

    let charge = |(holder, without): (&Holder, &Optimum)| {
        if let Some(charge) = last_resorts.get(&holder.node) {
            return *charge;
        }
        let amount_at = |welfare| holder.bid - (outcome.welfare - welfare);
        // The others would have more without it than even the best outcome gives to all.
        let is_pivotal = counts(without.found) < counts(outcome)
            && without.found.welfare > optima.with_all.welfare;
        Charge {
            amount: amount_at(without.found.welfare),
            at_most: without.bound.map(amount_at),
            excess: if is_pivotal {
                Limit::Pivotal
            } else {
                Limit::NotOptimal
            },
            limit: None,
        }
    };
    Ok(all().map(charge).collect())
}

fn work_per_holder(work: u64, holders: usize) -> u64 {
    WORK_PER_HOLDER.min(work / holders.max(1) as u64)
}

/// The best stitchings that the payments rest on.
struct Optima {
    /// The best that is known with all nodes. It only tells why a payment is limited.
    with_all: Objective,
    /// In the order of the holders.
    without: Vec<Optimum>,
}

fn solve_without_each(
    problem: &Arc<Instance>,
    stitching: &Stitching,
    holders: &[Holder],
    work: u64,
) -> Result<Optima, &'static str> {
    let work = work_per_holder(work, holders.len());
    if !holders.is_empty() && !exact::can_begin(problem, &Limits::work(Budget::new(work))) {
        return Err(TOO_LARGE);
    }
    let mut searches = Searches::new(Arc::clone(problem), work);
    let mut without = Vec::with_capacity(holders.len());
    for holder in holders {
        let rest = rest_of_outcome(problem, stitching, holder);
        without.push(searches.optimum(Some(holder.node), rest)?);
    }

    let mut with_all = problem.objective(stitching);
    let may_be_pivotal =
        |it: &Optimum| counts(it.found) < counts(with_all) && it.found.welfare > with_all.welfare;
    if without.iter().any(may_be_pivotal) {
        with_all = searches.optimum(None, Optimum::at_least(with_all))?.found;
    }
    Ok(Optima { with_all, without })
}

/// The others can at least keep what they hold, unless a condition needs the holder.
fn rest_of_outcome(problem: &Instance, stitching: &Stitching, holder: &Holder) -> Optimum {
    let mut rest = stitching.clone();
    rest.remove(holder.requests, &problem.request);
    if !problem.is_valid(&rest) {
        return Optimum::default();
    }
    Optimum::at_least(problem.objective(&rest))
}

/// Solves one problem again and again, with one node absent or none.
struct Searches {
    problem: Arc<Instance>,
    /// The table of all bids, from which the strategies' search chooses.
    bids: OnceCell<Problem>,
    /// For one optimum.
    work: u64,
}

impl Searches {
    fn new(problem: Arc<Instance>, work: u64) -> Self {
        Self {
            problem,
            bids: OnceCell::new(),
            work,
        }
    }

    /// Improves on what is known of an optimum, until it is proven or the work is spent.
    fn optimum(
        &mut self,
        absent: Option<ContainerId>,
        mut known: Optimum,
    ) -> Result<Optimum, &'static str> {
        for (method, percent) in ATTEMPTS {
            let work = self.work / 100 * percent;
            let attempt = match method {
                Method::Search if self.problem.routes.is_some() => continue,
                Method::Search => self.search(absent, work),
                Method::Exact => self.solve_exactly(absent, work),
            };
            if interruption::is_requested() {
                return Err(INTERRUPTED);
            }
            if attempt.is_proven() {
                return Ok(attempt);
            }
            known = known.merged(attempt);
        }
        Ok(known)
    }

    fn search(&self, absent: Option<ContainerId>, work: u64) -> Optimum {
        let problem = &self.problem;
        let bids = self.bids.get_or_init(|| numbered_bids(problem));
        let is_live = |node| problem.container.component_of(node).is_some();
        let decision = bids.decide_centrally(|node| Some(node) != absent && is_live(node), work);
        let found = problem.objective(&decision.stitching);
        let bound = match decision.gap {
            Some(gap) if gap.required == 0 && gap.non_optional == 0 => {
                Some(found.welfare + gap.welfare)
            }
            _ => None,
        };
        Optimum { found, bound }
    }

    fn solve_exactly(&mut self, absent: Option<ContainerId>, work: u64) -> Optimum {
        let solved = match absent {
            None => exact::any_optimum(&self.problem, limits(work)),
            Some(node) => {
                // A node without a type takes nothing, but its links stay.
                let problem = Arc::make_mut(&mut self.problem);
                let kind = problem.container.attribute(node, TYPE_ATTRIBUTE).cloned();
                problem.container.set_attribute(node, TYPE_ATTRIBUTE, None);
                let solved = exact::any_optimum(problem, limits(work));
                problem.container.set_attribute(node, TYPE_ATTRIBUTE, kind);
                solved
            }
        };
        let found = solved.objective();
        let bound = match solved.bound() {
            Some(bound) if counts(bound) == counts(found) => Some(bound.welfare),
            _ => None,
        };
        Optimum { found, bound }
    }
}

/// This much work, or less if it is interrupted.
fn limits(work: u64) -> Limits {
    Limits {
        cancelled: interruption::flag(),
        ..Limits::work(Budget::new(work))
    }
}
