//! Construction along the edges of the request.
//!
//! It starts with the task that has the widest edges, and goes on with the one that is most
//! strongly tied to those placed. That takes the offer which is worth most after the cost of its
//! paths. Its edges are routed at once, the widest first, on what the earlier ones have left. Each
//! offer of the first task is tried as the start.
//!
//! Of equally good offers, a task that has neighbours to come takes the host whose links have the
//! most free capacity. Any other task takes the one with the least, and so leaves well-connected
//! hosts to those that need them, in this request or a later one.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;

use huddle_model::order::OrderSlice;

use crate::assignment::Assignment;
use crate::branch::Branch;
use crate::budget::Budget;
use crate::component::{Component, EdgeId, OfferId, TaskId};
use crate::construct::{add_by_regret, merit};
use crate::incumbent::Incumbent;
use crate::network::{NO_PATH, Residual, Route, sum};
use crate::routing::cost_of;
use crate::score::{Level, Score};

/// The most offers of a task for which edges are routed in one pass.
const MAX_TRIALS: usize = 4;

/// Grows a solution from one start after the other, until one reaches the `bound` or the budget is
/// exhausted. `root` must have been narrowed.
pub fn grow(
    component: &Component,
    root: &Branch,
    bound: Score,
    incumbent: &mut Incumbent,
    budget: &mut Budget,
) {
    let steps = plan(component, root);
    let Some(first) = steps.first() else { return };
    let empty = Growth::new(component);
    let mut starts = empty.rank(first, budget);
    starts.order_by(|left, right| right.compare(left));

    for start in starts {
        budget.spend((component.offers.len() + component.hosts.len()) / 8);
        let mut growth = empty.clone();
        growth.assignment.place(start.offer);
        if growth.complete(&steps[1..], incumbent.score, budget) {
            growth.finish(root, incumbent, budget);
        }
        component.network.charge(budget);
        if incumbent.score >= bound || budget.is_exhausted() {
            break;
        }
    }
}

/// A task, when it is its turn.
struct Step {
    task: TaskId,
    /// Its offers, each with whether the links of its host can carry all its edges.
    offers: Vec<(OfferId, bool)>,
    /// What it and all later tasks can add to the score at most, if they are all placed.
    promise: Score,
}

/// The tasks that have edges, in the order in which they are placed.
fn plan(component: &Component, root: &Branch) -> Vec<Step> {
    // Edges without a demand tie their ends, too.
    let weight = |edge: EdgeId| u128::from(component.traffic_of(edge).width()) + 1;
    let mut waiting = vec![None; component.tasks.len()];
    let mut queue = BinaryHeap::new();
    for open in &root.open {
        let task = &component.tasks[open.task];
        if task.edges.is_empty() {
            continue;
        }
        // A task with few offers goes early, or else its neighbours would settle far from them.
        let total: u128 = task.edges.iter().map(|edge| weight(*edge)).sum();
        let urgency = (total << 20) / u128::from(task.offers.len().ilog2() + 1);
        let key = (task.counts.map(|count| count > 0), 0, urgency);
        waiting[open.task] = Some((open, key));
        queue.push((key, Reverse(open.task)));
    }

    let mut steps = Vec::new();
    let mut turns = vec![None; component.tasks.len()];
    while let Some((_, Reverse(task))) = queue.pop() {
        let Some((open, _)) = waiting[task].take() else {
            continue;
        };
        for &edge in &component.tasks[task].edges {
            let other = component.edges[edge].other_end(task);
            if let Some((_, key)) = &mut waiting[other] {
                key.1 += weight(edge);
                queue.push((*key, Reverse(other)));
            }
        }
        let needs = component.outflow(task, |_| true);
        let offers = root.candidates_of(open).iter().map(|candidate| {
            let vertex = component.vertex_of(candidate.offer);
            let is_wide_enough = component.network.has_throughput(vertex, &needs);
            (candidate.offer, is_wide_enough)
        });
        turns[task] = Some(steps.len());
        steps.push(Step {
            task,
            offers: offers.collect(),
            promise: Score::default(),
        });
    }

    // The tasks without edges come last.
    let mut promise = Score::default();
    let best_of = |task: TaskId| {
        let offers = component.tasks[task].offers.clone();
        let best = offers.map(|offer| component.score_of(offer)).max();
        best.unwrap_or_default().max(Score::default())
    };
    for open in root.open.iter().filter(|open| turns[open.task].is_none()) {
        promise += Score(best_of(open.task).0.map(|it| it * i128::from(open.copies)));
    }
    for (turn, step) in steps.iter_mut().enumerate().rev() {
        promise += best_of(step.task);
        let is_counted = |task: TaskId| !component.tasks[task].is_optional();
        for &edge in &component.tasks[step.task].edges {
            let other = component.edges[edge].other_end(step.task);
            let is_earlier = turns[other].is_some_and(|other| other < turn);
            if is_earlier && is_counted(other) && is_counted(step.task) {
                promise[Level::Welfare] -= i128::from(component.edges[edge].least_cost);
            }
        }
        step.promise = promise;
    }
    steps
}

/// An assignment with the routes of its edges.
#[derive(Clone)]
struct Growth<'c> {
    assignment: Assignment<'c>,
    residual: Residual,
    /// By edge, if both its ends are placed.
    routes: Vec<Route>,
    /// What the routes cost together.
    cost: i128,
}

/// An offer, and how good it is.
#[derive(Clone, Copy)]
struct Choice {
    offer: OfferId,
    /// Whether it keeps all hard `spread` rules, and its host's links can carry all its edges.
    is_promising: bool,
    /// Its credits, less the soft rules that it violates.
    value: f64,
    /// What its paths to placed neighbours cost, at least.
    cost: f64,
    /// What the links of its host have free; negative if less is better.
    preference: i128,
    /// That of its host among equally good ones.
    position: u64,
}

impl Choice {
    /// The better one is greater.
    fn compare(&self, other: &Self) -> Ordering {
        let by_promise = self.is_promising.cmp(&other.is_promising);
        by_promise
            .then_with(|| self.worth().total_cmp(&other.worth()))
            .then(self.preference.cmp(&other.preference))
            .then(other.position.cmp(&self.position))
    }

    fn worth(&self) -> f64 {
        self.value - self.cost
    }
}

impl<'c> Growth<'c> {
    fn new(component: &'c Component<'c>) -> Self {
        Self {
            assignment: Assignment::new(component),
            residual: component.network.residual(),
            routes: vec![Route::default(); component.edges.len()],
            cost: 0,
        }
    }

    /// Places the tasks of these steps as far as they fit. Returns `false` as soon as it cannot
    /// exceed the score `to_beat`.
    fn complete(&mut self, steps: &[Step], to_beat: Score, budget: &mut Budget) -> bool {
        let component = self.assignment.component;
        for step in steps {
            let mut at_best = self.assignment.score_with(self.cost);
            at_best += step.promise;
            if at_best <= to_beat {
                return false;
            }
            let task = &component.tasks[step.task];
            let is_free_to_go = task.is_optional() && task.block.is_none();
            match self.choose(step, budget) {
                Some((choice, _)) if is_free_to_go && choice.worth() <= 0.0 => {}
                Some((choice, routes)) => self.place(choice.offer, routes),
                // Nothing would be left of it.
                None if task.block.is_some() && component.is_one_block() => return false,
                None => {}
            }
        }
        true
    }

    /// The offers that a task can take, with the distances to its placed neighbours as their cost.
    fn rank(&self, step: &Step, budget: &mut Budget) -> Vec<Choice> {
        let assignment = &self.assignment;
        let component = assignment.component;
        let neighbours: Vec<_> = assignment.distances_to_neighbours(step.task).collect();
        budget.spend(step.offers.len() * (8 + neighbours.len()) / 4);
        let has_neighbours_to_come = neighbours.len() < component.tasks[step.task].edges.len();
        let sign = if has_neighbours_to_come { 1 } else { -1 };
        let mut choices = Vec::with_capacity(step.offers.len());
        'offers: for &(offer, is_wide_enough) in &step.offers {
            let vertex = component.vertex_of(offer);
            let mut cost = 0.0;
            for distances in &neighbours {
                if distances.costs[vertex] == NO_PATH {
                    continue 'offers;
                }
                cost += distances.costs[vertex] as f64;
            }
            if !assignment.admits_regardless_of_edges(offer) {
                continue;
            }
            let credits = component.offers[offer].credits as f64;
            let (is_balanced, value) = merit(assignment, offer, credits, Level::Welfare);
            choices.push(Choice {
                offer,
                is_promising: is_balanced && is_wide_enough,
                value,
                cost,
                preference: sign * i128::from(sum(component.network.throughput(vertex))),
                position: component.position_of(offer),
            });
        }
        choices
    }

    /// The best offer of a task, and the routes to its placed neighbours.
    fn choose(
        &mut self,
        step: &Step,
        budget: &mut Budget,
    ) -> Option<(Choice, Vec<(EdgeId, Route)>)> {
        let mut choices = self.rank(step, budget);
        let mut best: Option<(Choice, Vec<(EdgeId, Route)>)> = None;
        for trial in 0..MAX_TRIALS {
            let positions = 0..choices.len();
            let next = positions.max_by(|left, right| choices[*left].compare(&choices[*right]));
            let Some(next) = next else { break };
            let mut choice = choices.swap_remove(next);
            let beats = |choice: &Choice, (best, _): &(Choice, _)| choice.compare(best).is_gt();
            if !best.as_ref().is_none_or(|best| beats(&choice, best)) {
                break;
            }
            if let Some(routes) = self.try_routes(choice.offer) {
                let estimate = choice.cost;
                choice.cost = routes.iter().map(|(_, route)| route.cost as f64).sum();
                if best.as_ref().is_none_or(|best| beats(&choice, best)) {
                    best = Some((choice, routes));
                }
                if choice.cost <= estimate {
                    break;
                }
            }
            if trial == 0 {
                self.estimate_anew(step.task, &mut choices);
            }
        }
        best
    }

    /// Replaces the costs of choices by the distances over what the routes so far have left.
    fn estimate_anew(&self, task: TaskId, choices: &mut Vec<Choice>) {
        let component = self.assignment.component;
        for choice in choices.iter_mut() {
            choice.cost = 0.0;
        }
        for (edge, vertex) in self.assignment.placed_neighbours(task) {
            let demand = &component.traffic_of(edge).demand;
            let edge = &component.edges[edge];
            let distances = component.network.distances_over(
                edge.traffic,
                vertex,
                edge.towards(task),
                |link| self.residual.fits(link, demand),
            );
            choices.retain_mut(|choice| {
                let distance = distances.costs[component.vertex_of(choice.offer)];
                choice.cost += distance as f64;
                distance != NO_PATH
            });
        }
    }

    /// The routes from an offer to the placed neighbours of its task; `None` if one is blocked.
    fn try_routes(&mut self, offer: OfferId) -> Option<Vec<(EdgeId, Route)>> {
        let component = self.assignment.component;
        let task = component.offers[offer].task;
        let mut routes = Vec::new();
        let mut is_blocked = false;
        for (id, vertex) in self.assignment.placed_neighbours(task) {
            let edge = &component.edges[id];
            let demand = &component.traffic_of(id).demand;
            let own = component.vertex_of(offer);
            let ends = edge.ends.map(|end| if end == task { own } else { vertex });
            let is_open = |link| self.residual.fits(link, demand);
            let Some(route) = component
                .network
                .cheapest_route(edge.traffic, ends, is_open)
            else {
                is_blocked = true;
                break;
            };
            self.residual.take(&route, demand);
            routes.push((id, route));
        }
        for (edge, route) in &routes {
            let demand = &component.traffic_of(*edge).demand;
            self.residual.release(route, demand);
        }
        (!is_blocked).then_some(routes)
    }

    fn place(&mut self, offer: OfferId, routes: Vec<(EdgeId, Route)>) {
        let component = self.assignment.component;
        self.assignment.place(offer);
        for (edge, route) in routes {
            self.residual
                .take(&route, &component.traffic_of(edge).demand);
            self.cost += i128::from(route.cost);
            self.routes[edge] = route;
        }
    }

    /// Adds the tasks without edges, and offers the result to the incumbent.
    fn finish(mut self, root: &Branch, incumbent: &mut Incumbent, budget: &mut Budget) {
        let assignment = &mut self.assignment;
        let component = assignment.component;
        let has_no_edges = |task: TaskId| component.tasks[task].edges.is_empty();
        add_by_regret(assignment, root, has_no_edges, Level::Welfare, budget);

        let routes = assignment.connected_edges();
        let routes: Vec<Route> = routes.map(|edge| self.routes[edge].clone()).collect();
        if assignment.score_with(cost_of(&routes)) > incumbent.score {
            incumbent.adopt(assignment, routes);
            // Routed together, the edges may get cheaper paths.
            incumbent.consider(assignment, budget);
        }
    }
}
