//! The supplier of last resort: a holder with costs, without which fewer request nodes would be
//! stitched.
//!
//! VCG would compare the outcome with a smaller stitching, and take the costs that this saves off the
//! holder's other payments. So the outcome is compared with the best stitching of its own size in
//! which the holder has as few request nodes as possible.
//!
//! ```text
//! costs    roof  wall
//! Alder      10     5    Alder holds both. It is only needed for the wall, and that stitching
//! Birch      50     -    costs 55. So it is paid its bid for the wall, and 50 for the roof.
//! ```
//!
//! A pure assignment has all those stitchings in one solution. In any other problem, that number is
//! found by bisection on the holder's capacity, which every solver understands.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::model::{
    Capacity, ContainerId, Credits, Enforce, Instance, Limit, Necessity, Objective, RequestId,
    Stitching, Value,
};
use huddle_solver::exact;
use itertools::Itertools;

use super::{Optimum, Searches, counts, limits, work_per_holder};
use crate::market::bid_table;
use crate::market::holder::{Charge, Holder};

/// The attribute that has the capacity of each node, so that one of them can be changed.
const CAPACITY: &str = "capacity as a last resort";

/// The outcome whose suppliers of last resort are charged.
pub struct LastResorts<'a> {
    /// Its credits are the bids.
    problem: &'a Instance,
    stitching: &'a Stitching,
    outcome: Objective,
    /// The same problem, in which the bids and the capacity of one node can be changed.
    editable: OnceCell<Instance>,
}

/// The stitching with which the outcome is compared.
struct Comparison {
    best: Optimum,
    /// Whether it is proven that the holder cannot have fewer request nodes.
    has_fewest: bool,
}

impl<'a> LastResorts<'a> {
    pub fn new(problem: &'a Instance, stitching: &'a Stitching) -> Self {
        Self {
            problem,
            stitching,
            outcome: problem.objective(stitching),
            editable: OnceCell::new(),
        }
    }

    /// Whether a holder is one. `without` is the best stitching without it.
    fn includes(&self, holder: &Holder, without: &Optimum) -> bool {
        let is_cost = |request| {
            let bid = self.problem.base_credits(holder.node, request);
            bid.is_ok_and(|bid| bid < Credits::ZERO)
        };
        counts(without.found) < counts(self.outcome)
            && self.problem.request.requested().any(is_cost)
    }

    /// The charges of those holders that are one, after about this much work. Each holder comes with
    /// the best stitching without it.
    ///
    /// # Errors
    /// If a search is interrupted.
    pub fn charges<'h>(
        &self,
        holders: impl Iterator<Item = (&'h Holder<'h>, &'h Optimum)>,
        work: u64,
    ) -> Result<BTreeMap<ContainerId, Charge>, &'static str> {
        let mut charges = BTreeMap::new();
        let mut open = Vec::new();
        for (holder, without) in holders.filter(|(holder, without)| self.includes(holder, without))
        {
            // As in a purchase without spare capacity: no stitching can ask for less than the bid.
            let is_needed_for_all = self.least_needed(without.found) >= holder.requests.len();
            if is_needed_for_all && self.as_counted(holder) == self.outcome {
                let comparison = Comparison {
                    best: Optimum::proven(self.outcome),
                    has_fewest: without.bound.is_some(),
                };
                charges.insert(holder.node, self.charge(holder, &comparison));
            } else {
                open.push((holder, without));
            }
        }
        if open.is_empty() {
            return Ok(charges);
        }

        let nodes = open.iter().map(|(holder, _)| holder.node).collect_vec();
        let discount = |node, request| {
            let bid = self.problem.base_credits(node, request).unwrap_or_default();
            bid - self.counted(request, bid)
        };
        let assignments = exact::assignments_with_fewest(
            self.problem,
            &nodes,
            self.outcome,
            discount,
            limits(work),
        );
        let work = work_per_holder(work, open.len());
        for (position, (holder, without)) in open.into_iter().enumerate() {
            let mut comparison = match &assignments {
                Some(optima) => Comparison {
                    best: Optimum::proven(optima[position]),
                    has_fewest: true,
                },
                None => self.compare(holder, without, work, false)?,
            };
            if counts(comparison.best.found) > counts(self.outcome) {
                // A heuristic has left out request nodes that could be stitched. Nobody is paid for those.
                comparison = self.compare(holder, without, work, true)?;
            }
            charges.insert(holder.node, self.charge(holder, &comparison));
        }
        Ok(charges)
    }

    fn charge(&self, holder: &Holder, Comparison { best, has_fewest }: &Comparison) -> Charge {
        let amount_at = |welfare| holder.bid - (self.outcome.welfare - welfare);
        Charge {
            amount: amount_at(best.found.welfare),
            at_most: best.bound.filter(|_| *has_fewest).map(amount_at),
            excess: Limit::NotOptimal,
            limit: Some(Limit::Pivotal),
        }
    }

    /// If it `keeps_to_outcome`, no request node counts that the outcome has failed to stitch.
    fn compare(
        &self,
        holder: &Holder,
        without: &Optimum,
        work: u64,
        keeps_to_outcome: bool,
    ) -> Result<Comparison, &'static str> {
        let mut enough = holder.requests.len();
        let mut least = self.least_needed(without.found).min(enough);
        let work = work / u64::from(1 + (enough - least + 1).ilog2());
        let solve = |slots, known| self.optimum(holder.node, slots, keeps_to_outcome, known, work);

        let mut has_fewest = without.bound.is_some();
        let mut best = None;
        // The lower bound is usually the answer.
        let mut slots = least;
        while least < enough {
            let attempt = solve(slots, Optimum::default())?;
            if counts(attempt.found) >= counts(self.outcome) {
                enough = slots;
                best = Some(attempt);
            } else {
                least = slots + 1;
                has_fewest &= attempt.bound.is_some();
            }
            slots = least.midpoint(enough);
        }
        let best = match best {
            Some(best) => best,
            // It is needed for as many as it holds, so the outcome is one of the candidates.
            None => solve(enough, Optimum::at_least(self.as_counted(holder)))?,
        };
        Ok(Comparison { best, has_fewest })
    }

    /// The value of the outcome, with the bids of a holder as they [count](Self::counted).
    fn as_counted(&self, holder: &Holder) -> Objective {
        let counted = |it: &RequestId| self.counted(*it, holder.bid_on(*it));
        let counted: Credits = holder.requests.iter().map(counted).sum();
        Objective {
            welfare: self.outcome.welfare - holder.bid + counted,
            ..self.outcome
        }
    }

    /// A lower bound on the request nodes for which a holder is needed. `without` is the best
    /// stitching without it.
    fn least_needed(&self, without: Objective) -> usize {
        // Under these, one request node can make way for any number of others.
        let has_ties = self.problem.composition_conditions().any(|(_, condition)| {
            let composition = &condition.composition;
            condition.enforce == Enforce::Hard
                && (composition.all_or_none() || !composition.stays_broken())
        });
        if has_ties {
            1
        } else if self.outcome.required > 0 {
            (self.outcome.required - without.required).max(1)
        } else {
            self.outcome.non_optional - without.non_optional
        }
    }

    /// What a bid of the holder counts for. A positive one would charge it for what no rival wants,
    /// so it counts as 0, or as the reserve that the owner gets anyway.
    fn counted(&self, request: RequestId, bid: Credits) -> Credits {
        let reserve = self.problem.request.reserve(request).unwrap_or_default();
        bid.min(reserve.max(Credits::ZERO))
    }

    /// The best stitching in which a node has at most this many request nodes.
    fn optimum(
        &self,
        node: ContainerId,
        slots: usize,
        keeps_to_outcome: bool,
        known: Optimum,
        work: u64,
    ) -> Result<Optimum, &'static str> {
        // The copy and each attempt read all bids, which must remain a small part of the work.
        if !exact::can_begin(self.problem, &limits(work / 10)) {
            return Ok(known);
        }
        let mut problem = self.editable.get_or_init(|| editable(self.problem)).clone();
        let capacity = Some(Value::Integer(slots as i64));
        problem.container.set_attribute(node, CAPACITY, capacity);
        for request in self.problem.request.ids() {
            let wanted = &mut problem.request.nodes[request.index()];
            if let Some(bid) = wanted.scores.get_mut(&node) {
                *bid = self.counted(request, Credits::rounded(*bid)).to_f64();
            }
            let is_missing =
                wanted.necessity != Necessity::Optional && self.stitching.get(request).is_none();
            if keeps_to_outcome && is_missing {
                wanted.only = Some(Arc::default());
            }
        }
        Searches::new(Arc::new(problem), work).optimum(None, known)
    }
}

/// The problem with a score for each bid, and an attribute for each capacity.
fn editable(problem: &Instance) -> Instance {
    let mut editable = bid_table::with_bids(problem, bid_table::bids(problem));
    for node in problem.container.nodes() {
        if let Some(slots) = problem.capacity_of(problem.container.host(node)) {
            let slots = Some(Value::Integer(slots.into()));
            editable.container.set_attribute(node, CAPACITY, slots);
        }
    }
    editable.capacity = Some(Capacity::Attribute(CAPACITY.to_owned()));
    editable
}
