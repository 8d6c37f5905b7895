//! Finds the best stitching in which a rival holds a request node.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use huddle_problem::model::{ContainerId, Instance, Objective, RequestId, Stitching};
use huddle_solver::exact::{self, PinnedOptima};
use huddle_solver::{Budget, Limits, Status};
use serde::Serialize;

use super::{Explainer, WORK_FOR_ALTERNATIVES};

/// The value of another stitching.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Alternative {
    /// Number of request nodes stitched.
    pub stitched: usize,
    /// Welfare, in credits.
    pub welfare: f64,
    /// Whether it stitches the request node.
    pub holds: bool,
    /// Whether it is proven to be the best.
    pub proven: bool,
    /// What it is compared by.
    #[serde(skip)]
    pub objective: Objective,
}

/// A stitching that a search has found.
struct Found {
    stitching: Stitching,
    objective: Objective,
    is_proven: bool,
}

impl Explainer<'_> {
    /// The best stitching in which only this container node may hold the request node.
    pub(super) fn best_with(
        &self,
        request: RequestId,
        node: ContainerId,
        budget: &Budget,
    ) -> Option<Alternative> {
        let limits = self.limits(budget);
        let found = match self.assignment() {
            Some(optima) => {
                let mut optima = optima.lock().expect("no search panics");
                optima
                    .best_with(request, node, limits)
                    .map(|(stitching, objective)| Found {
                        stitching,
                        objective,
                        is_proven: true,
                    })
            }
            None => search(&self.instance, request, node, limits),
        };
        if !found.as_ref().is_some_and(|found| found.is_proven) {
            self.cut_short.fetch_add(1, Ordering::Relaxed);
        }
        found.map(|found| Alternative {
            stitched: found.stitching.stitched(),
            welfare: found.objective.welfare.to_f64(),
            objective: found.objective,
            holds: found.stitching.get(request) == Some(node),
            proven: found.is_proven,
        })
    }

    fn assignment(&self) -> Option<&Mutex<PinnedOptima>> {
        let solve = || {
            let work = || Limits::work(Budget::new(WORK_FOR_ALTERNATIVES));
            let limits = self.settings.time.map_or_else(work, Limits::time);
            PinnedOptima::of(self.instance.undivided(), limits).map(Mutex::new)
        };
        self.assignment.get_or_init(solve).as_ref()
    }
}

/// Solves the whole problem again; `None` if the limits do not even allow a bound.
fn search(
    instance: &Instance,
    request: RequestId,
    node: ContainerId,
    limits: Limits,
) -> Option<Found> {
    if !exact::can_begin(instance, &limits) {
        return None;
    }
    let pinned = Arc::new(pinned(instance, request, node)).undivided();
    let mut solved = exact::any_optimum(&pinned, limits.clone());
    if solved.stitching().get(request) != Some(node) {
        // That may only be a tie, which the rule of runs would break the other way.
        let lowest = exact::solve(&pinned, limits);
        if matches!(lowest.status(), Status::Optimal { .. }) {
            solved = lowest;
        }
    }
    let solved = solved.components.into_iter().next()?;
    let is_proven = matches!(solved.status, Status::Optimal { .. });
    (is_proven || matches!(solved.status, Status::Bounded(_))).then_some(Found {
        stitching: solved.stitching,
        objective: solved.objective,
        is_proven,
    })
}

/// The instance in which only one container node, which bids on it, can take a request node.
pub fn pinned(instance: &Instance, request: RequestId, node: ContainerId) -> Instance {
    let mut pinned = instance.clone();
    pinned.request.nodes[request.index()].only = Some(Arc::new([node].into()));
    pinned
}
