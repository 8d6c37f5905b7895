//! The best solution found so far.
//!
//! An [`Assignment`] charges each edge with its distance, as if it had the links to itself. Before
//! it becomes the incumbent, its edges are routed together, which may cost more or fail.

use crate::assignment::Assignment;
use crate::budget::Budget;
use crate::component::OfferId;
use crate::network::Route;
use crate::routing::{FIRST_TURN, Routed, Router, Wanted, cost_of};
use crate::score::{Level, Score};

/// Routing one assignment may take this part of the whole budget.
const ROUTING_SHARE: u64 = 32;

/// The best solution so far. It begins as the empty one, which is always valid.
pub struct Incumbent {
    /// The offer of each placed copy.
    pub offers: Vec<OfferId>,
    /// The routes of the edges whose ends are both placed, in the order of the edges.
    pub routes: Vec<Route>,
    pub score: Score,
    routing_steps: u64,
    /// The latest routing that took long. It goes on if the same edges are routed again.
    router: Option<Router>,
    /// A routing that has found nothing although it was [persisted](Self::persist) in. It gets no
    /// further allowances, which other assignments need more.
    suspended: Option<Router>,
}

/// How an assignment compares with the incumbent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Verdict {
    pub is_adopted: bool,
    /// If routing was cut short, so that the assignment may be worth more than was found: its score
    /// at best.
    pub undecided: Option<Score>,
}

impl Incumbent {
    /// The empty solution, in a search with this budget.
    pub fn new(budget: &Budget) -> Self {
        Self {
            offers: Vec::new(),
            routes: Vec::new(),
            score: Score::default(),
            routing_steps: budget.left() / ROUTING_SHARE,
            router: None,
            suspended: None,
        }
    }

    /// Adopts an assignment if it is valid and, with its paths, better.
    pub fn consider(&mut self, assignment: &Assignment, budget: &mut Budget) -> Verdict {
        let mut least = self.score;
        least[Level::Welfare] += 1;
        self.adopt_if_at_least(least, assignment, budget)
    }

    /// Adopts an assignment if it is valid and, with its paths, has at least this score.
    pub fn adopt_if_at_least(
        &mut self,
        least: Score,
        assignment: &Assignment,
        budget: &mut Budget,
    ) -> Verdict {
        let score = assignment.score();
        if !assignment.is_valid() || score < least {
            return Verdict {
                is_adopted: false,
                undecided: None,
            };
        }
        let has_same_counts = score.counts() == least.counts();
        let wanted = Wanted {
            at_most: if has_same_counts {
                assignment.distance() + (score[Level::Welfare] - least[Level::Welfare])
            } else {
                i128::MAX
            },
            good_enough: assignment.distance(),
        };
        let routed = self.route(assignment, wanted, budget);
        let verdict = Verdict {
            is_adopted: routed.routes.is_some(),
            undecided: routed
                .is_truncated
                .then(|| assignment.score_with(routed.least_cost)),
        };
        if let Some(routes) = routed.routes {
            self.adopt(assignment, routes);
        }
        verdict
    }

    /// Becomes a valid assignment with these routes.
    pub fn adopt(&mut self, assignment: &Assignment, routes: Vec<Route>) {
        self.offers = assignment.offers();
        self.score = assignment.score_with(cost_of(&routes));
        self.routes = routes;
    }

    /// Routes the edges of an assignment. That has an allowance of its own, so that the outcome does
    /// not depend on how much of a turn is left.
    pub fn route(
        &mut self,
        assignment: &Assignment,
        wanted: Wanted,
        budget: &mut Budget,
    ) -> Routed {
        let connections = assignment.connections();
        if connections.is_empty() {
            return Routed {
                routes: Some(Vec::new()),
                is_truncated: false,
                least_cost: 0,
            };
        }
        let is_same = |router: &Router| router.connections() == connections;
        if self.suspended.as_ref().is_some_and(is_same) {
            budget.spend(connections.len());
            return Routed {
                routes: None,
                is_truncated: true,
                least_cost: assignment.distance(),
            };
        }
        let network = assignment.component.network;
        network.charge(budget);
        let known = self.router.take_if(|it| is_same(it));
        let is_resumed = known.is_some();
        let mut router = known.unwrap_or_else(|| Router::new(connections));
        let mut allowance = Budget::new(self.routing_steps);
        let routed = router.route(network, wanted, &mut allowance);
        budget.spend(allowance.spent() as usize);
        // What has not got beyond its first turn is as quick to repeat.
        if is_resumed || allowance.spent().min(self.routing_steps) > FIRST_TURN {
            self.router = Some(router);
        }
        routed
    }

    /// Lets a routing that was cut short go on with this whole budget, until the edges of a
    /// valid assignment have any routes. Adopts the assignment if it is then better.
    pub fn persist(&mut self, assignment: &Assignment, budget: &mut Budget) {
        let connections = assignment.connections();
        let is_same = |router: &mut Router| router.connections() == connections;
        let known = self.suspended.take_if(is_same);
        let Some(mut router) = known.or_else(|| self.router.take_if(is_same)) else {
            return;
        };
        let any = Wanted {
            at_most: i128::MAX,
            good_enough: i128::MAX,
        };
        let routed = router.route(assignment.component.network, any, budget);
        if routed.is_truncated {
            self.suspended = Some(router);
            return;
        }
        self.router = Some(router);
        if let Some(routes) = routed.routes
            && assignment.score_with(cost_of(&routes)) > self.score
        {
            self.adopt(assignment, routes);
        }
    }
}
