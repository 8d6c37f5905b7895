//! The measure of the whole fleet, which every trade improves.
//!
//! | first | then, under `makespan` | then |
//! |---|---|---|
//! | the most credits, or tasks | the earliest end of the last robot, of the last but one, and so on | the least distance |
//!
//! A few robots can judge a trade by themselves: what is better for them by this measure is better
//! for the fleet, whatever the other routes are. The objective itself lacks that property. By it, one
//! pair could lengthen a route to relieve the later of the two, and another shorten it again to save
//! distance, for ever.

use std::cmp::Reverse;

use huddle_model::order::OrderItems;
use huddle_model::route::{Bidder, Route, Score};
use huddle_model::{Credits, Tender};

/// How good some routes are.
pub struct Measure {
    credits: Credits,
    /// What the least valuable task on them adds; 0 without any.
    least_credits: f64,
    /// The ends from the last to the first, and then the distance. Less is better.
    costs: Vec<u64>,
}

impl Measure {
    /// That of one route for each bidder.
    pub fn of(tender: &Tender, bidders: &[Bidder], routes: &[Vec<usize>]) -> Self {
        let objective = tender.route_objective();
        let mut scores = Vec::new();
        let mut worths = Vec::new();
        for (bidder, route) in bidders.iter().zip(routes) {
            let tasks = route.iter().filter_map(|task| bidder.tasks[*task]);
            let route = Route::new(tender.travel(), bidder.robot, tasks);
            scores.push(objective.score(&route));
            for visit in &route.visits {
                let surplus = Credits::rounded(visit.worth) - visit.task.threshold;
                worths.push(objective.score_of(1, surplus, route.finish()).credits);
            }
        }
        let total: Score = scores.iter().copied().sum();
        let start = tender.start_of_routes();
        let ends = scores.iter().map(|it| it.makespan.saturating_sub(start));
        let ends = ends.ordered_by_key(|end| Reverse(*end));
        Self {
            credits: total.credits,
            least_credits: worths.into_iter().min().map_or(0.0, Credits::to_f64),
            costs: ends.chain([total.distance]).collect(),
        }
    }

    /// Whether one criterion has improved by more than a `share`, and none before it is worse. For
    /// credits, that is a share of the least valuable task, so that no task is too small to add.
    pub fn gains_on(&self, before: &Self, share: f64) -> bool {
        if self.credits < before.credits {
            return false;
        }
        if (self.credits - before.credits).to_f64() > share * before.least_credits.max(0.0) {
            return true;
        }
        for (cost, before) in self.costs.iter().zip(&before.costs) {
            if cost > before {
                return false;
            }
            if (before - cost) as f64 > share * *before as f64 {
                return true;
            }
        }
        false
    }
}
