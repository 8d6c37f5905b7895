//! The best routes of a problem, and how others compare with them under its objective.

use std::fmt;

use huddle_problem::model::route::RouteObjective;
use huddle_problem::model::{Instance, Stitching};
use huddle_problem::plan::MILLISECOND;
use huddle_problem::wording::{counted, decimal, milliseconds};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

/// The totals of some routes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct BestRoutes {
    /// What they are the best by.
    pub objective: RouteObjective,
    /// The number of tasks on them.
    pub tasks: usize,
    /// In credits.
    pub welfare: f64,
    /// The distance of all robots together.
    pub distance: f64,
    /// When the last robot is done.
    pub makespan_ms: f64,
}

impl BestRoutes {
    /// The totals of a stitching; `None` if the problem has no routes.
    pub(super) fn of(problem: &Instance, stitching: &Stitching) -> Option<Self> {
        let mut totals = Self {
            objective: problem.routes.as_ref()?.objective,
            tasks: stitching.stitched(),
            welfare: problem.welfare(stitching).to_f64(),
            distance: 0.0,
            makespan_ms: 0.0,
        };
        for (_, route) in problem.scheduled(stitching) {
            let ends = route
                .finish()
                .ends
                .saturating_sub(problem.start_of_routes());
            let ends_ms = ends as f64 / MILLISECOND as f64;
            totals.distance += route.length();
            totals.makespan_ms = totals.makespan_ms.max(ends_ms);
        }
        Some(totals)
    }

    /// The totals of another run, from the values of its metrics.
    pub(super) fn with_values(&self, value: impl Fn(&str) -> Option<f64>) -> Option<Self> {
        Some(Self {
            objective: self.objective,
            tasks: value("stitched")? as usize,
            welfare: value("welfare")?,
            distance: value("distance")?,
            makespan_ms: value("makespan_ms")?,
        })
    }

    /// The same from its `summary.json`.
    pub(super) fn of_summary(&self, summary: &Json) -> Option<Self> {
        self.with_values(|key| match key {
            "stitched" => Some(summary["stitching"].as_object()?.len() as f64),
            // A run that is cut short has none, but can be compared under the other objectives.
            "makespan_ms" if self.objective != RouteObjective::Makespan => Some(self.makespan_ms),
            _ => summary[key].as_f64(),
        })
    }

    /// Whether these routes are better by more than rounding explains.
    pub(super) fn beats(&self, other: &Self) -> bool {
        let criteria = |it: &Self| match self.objective {
            RouteObjective::Reward => [(it.welfare * 1e6).round(), 0.0, -it.distance],
            RouteObjective::Distance => [it.tasks as f64, 0.0, -it.distance],
            RouteObjective::Makespan => [it.tasks as f64, -it.makespan_ms, -it.distance],
        };
        // The length of each route is rounded to millionths, and each journey to nanoseconds.
        let rounding = 1e-6 * self.tasks as f64;
        let tolerances = [0.0, rounding, rounding + 1e-12 * self.distance];
        let pairs = criteria(self).into_iter().zip(criteria(other));
        let mut leads = pairs.map(|(own, theirs)| own - theirs).zip(tolerances);
        let decisive = leads.find(|(lead, tolerance)| lead.abs() > *tolerance);
        decisive.is_some_and(|(lead, _)| lead > 0.0)
    }

    /// Under `distance` or `makespan`, the best value as a share of this one; `None` for fewer tasks.
    pub(super) fn share_of(&self, best: &Self) -> Option<f64> {
        let (own, least) = match self.objective {
            RouteObjective::Makespan => (self.makespan_ms, best.makespan_ms),
            _ => (self.distance, best.distance),
        };
        let share = if best.beats(self) && own > 0.0 {
            least / own
        } else {
            1.0
        };
        (self.tasks == best.tasks).then_some(share.min(1.0))
    }
}

impl fmt::Display for BestRoutes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} with ", counted(self.tasks as u64, "task"))?;
        match self.objective {
            RouteObjective::Reward => {
                write!(formatter, "a welfare of {} and ", decimal(self.welfare, 6))?;
            }
            RouteObjective::Makespan => {
                write!(
                    formatter,
                    "a makespan of {} and ",
                    milliseconds(self.makespan_ms)
                )?;
            }
            RouteObjective::Distance => {}
        }
        write!(formatter, "a distance of {}", decimal(self.distance, 3))
    }
}
