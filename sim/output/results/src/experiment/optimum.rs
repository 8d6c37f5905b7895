//! What is proven about the best stitching of a problem, and how runs are judged by it. An optimum
//! is proven, or it is not called one: without a proof there is only a bound, and the best known.

mod best_routes;

use std::fmt;

use huddle_problem::model::route::RouteObjective;
use huddle_problem::model::{Credits, Instance, Objective, Request};
use huddle_problem::wording::{counted, decimal};
use huddle_solver::{Solved, Status};
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};

use super::{Run, Study};
pub use best_routes::BestRoutes;

/// The value of the best stitching, or an upper bound on it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct OptimumSummary {
    /// Number of required request nodes stitched; left out if 0.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub required: usize,
    /// Number of request nodes stitched that are not optional.
    pub stitched: usize,
    /// Number of optional request nodes in the best stitching found; left out if 0.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub optional: usize,
    /// Welfare of a best stitching of this many request nodes, in credits.
    pub welfare: f64,
    /// Whether it is proven; otherwise it is an upper bound.
    pub proven: bool,
    /// Without a proof: the highest welfare of a valid stitching of this many request nodes that any
    /// solver or run has found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub best_known: Option<f64>,
    /// With routes: the best ones; without a proof, the best known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub routes: Option<BestRoutes>,
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

impl OptimumSummary {
    /// The bound that the exact solver has proven.
    pub(crate) fn of(problem: &Instance, solved: &Solved) -> Option<Self> {
        let bound = solved.bound()?;
        let found = solved.objective();
        let proven = matches!(solved.status(), Status::Optimal { .. });
        let as_many = found.required == bound.required && found.non_optional == bound.non_optional;
        Some(Self {
            required: bound.required,
            stitched: bound.non_optional,
            optional: solved.stitching().stitched() - found.non_optional,
            welfare: bound.welfare.to_f64(),
            proven,
            best_known: (as_many && !proven).then(|| found.welfare.to_f64()),
            routes: BestRoutes::of(problem, solved.stitching()),
        })
    }

    /// Adds `optimal` and `optimality` to the summary of a run. Welfare is compared in whole
    /// millionths of a credit.
    ///
    /// Without a proof, the first is only known for an invalid stitching. The second is `null`
    /// unless the optimum is proven, and the stitching is valid and has as many
    /// required and non-optional request nodes.
    pub(crate) fn judge(&self, request: &Request, summary: &mut Json) {
        let found = summary["welfare"].as_f64().unwrap_or_default();
        let [found, best] = [found, self.welfare].map(|credits| (credits * 1e6).round());
        let counts: Objective = request
            .nodes
            .iter()
            .filter(|node| summary["stitching"].get(&*node.name).is_some())
            .map(|node| node.necessity.objective(Credits::ZERO))
            .sum();
        let as_many = counts.required == self.required && counts.non_optional == self.stitched;
        let valid = summary["valid"].as_bool();
        let mut is_best = as_many && found == best;
        let mut share = as_many.then(|| share_of_optimum(found, best));
        if let Some(best) = self.routes {
            let found = best.of_summary(summary);
            is_best = found.is_some_and(|found| !best.beats(&found));
            if best.objective != RouteObjective::Reward {
                share = found.and_then(|found| found.share_of(&best));
            }
        }
        summary["optimal"] = match valid {
            Some(false) => json!(false),
            Some(true) if self.proven => json!(is_best),
            _ => Json::Null,
        };
        let is_comparable = self.proven && valid == Some(true);
        summary["optimality"] = json!(if is_comparable { share } else { None });
    }

    /// Takes the best known welfare from these runs, if one of them has found more than the solver.
    pub(super) fn raise_best_known(&mut self, study: &Study, runs: &[Run]) {
        if self.proven {
            return;
        }
        let is = |run: &Run, key: &str| study.value(run, key) == Some(1.0);
        // A stitching of fewer request nodes is worse, whatever its welfare.
        let welfares = runs
            .iter()
            .filter(|run| is(run, "valid") && (self.stitched == 0 || is(run, "complete")))
            .filter_map(|run| study.value(run, "welfare"));
        self.best_known = welfares.chain(self.best_known).reduce(f64::max);
        if let Some(best) = &mut self.routes {
            for run in runs.iter().filter(|run| is(run, "valid")) {
                if let Some(found) = best.with_values(|key| study.value(run, key))
                    && found.beats(best)
                {
                    *best = found;
                }
            }
        }
    }
}

/// A welfare as a share of the optimum. If that is a cost, the least cost as a share of the one found.
fn share_of_optimum(found: f64, best: f64) -> f64 {
    if best > 0.0 {
        found / best
    } else if found < best {
        best.abs() / found.abs()
    } else {
        1.0
    }
}

/// The optimum if it is proven, or else what is known of it.
impl fmt::Display for OptimumSummary {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let welfare = decimal(self.welfare, 6);
        let nodes = |stitched: usize| counted(stitched as u64, "request node");
        match self.routes {
            Some(best) if self.proven => return write!(formatter, "optimum: {best}"),
            Some(best) => {
                write!(formatter, "no optimum is proven; best known: {best}")?;
                if best.objective == RouteObjective::Reward {
                    write!(formatter, "; upper bound on the welfare {welfare}")?;
                }
                return Ok(());
            }
            None => {}
        }
        if self.proven {
            let nodes = nodes(self.stitched + self.optional);
            return write!(formatter, "optimum {welfare} with {nodes} stitched");
        }
        write!(formatter, "no optimum is proven: ")?;
        if let Some(best) = self.best_known {
            write!(formatter, "best known welfare {}, ", decimal(best, 6))?;
        }
        write!(formatter, "upper bound {welfare}")?;
        if self.stitched > 0 {
            write!(formatter, " with {} stitched", nodes(self.stitched))?;
        }
        Ok(())
    }
}
