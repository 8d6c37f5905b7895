//! The optimal routes, by dynamic programming over the sets of tasks that robots can serve.
//!
//! 1. For each robot and each feasible set of tasks, the best order. This is the recursion of Held
//!    and Karp (1962) over the set and its last task. Since worth depends on time, a state keeps all
//!    partial routes that no other one dominates, as in the labelling algorithms for time windows
//!    (Desrochers and Soumis, 1988).
//! 2. The best choice of disjoint sets, adding one robot at a time.
//!
//! Under `makespan`, a first search finds the earliest end, and a second one the shortest routes that
//! end by then.
//!
//! The work grows with the number of feasible sets, which windows, capacities and ranges keep small.
//! Without them, each further task takes about three times as long. A search that reaches a limit
//! has no routes of its own: the result is then that of sequential greedy, with a bound
//! on the welfare. A `forecast` spares most searches that would end like this.

mod forecast;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;

use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::route::{Finish, Robot, RouteObjective, Score, Task, Travel, Visit};
use huddle_problem::model::time::Nanos;
use huddle_problem::model::{ContainerId, Credits, Instance, Objective, RequestId, Stitching};
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::greedy;
use crate::limits::{Limits, Meter};
use crate::solved::{Solved, SolvedComponent, Status};

/// The most partial solutions that one table holds. This bounds the memory.
const MAX_KEPT: usize = 1_000_000;

/// The most partial solutions that are tried for one robot, so that a hopeless search ends within
/// seconds.
const MAX_TRIED: u64 = 100_000_000;

/// The number of tried partial solutions that count as one step.
const TRIED_PER_STEP: u64 = 1_024;

/// The work of such a step.
const WORK_PER_STEP: usize = 8_000;

/// A set of tasks, one bit each.
type Set = u128;

/// Solves each connected component. A step is 1,024 partial solutions.
pub fn solve(instance: &Instance, limits: Limits) -> Solved {
    super::by_component(instance, limits, |nodes, meter| {
        solve_component(instance, nodes, meter)
    })
}

fn solve_component(
    instance: &Instance,
    nodes: &[ContainerId],
    meter: &mut Meter,
) -> SolvedComponent {
    let mut requests = Vec::new();
    let mut bound = Objective::default();
    for request in instance.request.ids() {
        let prospects = nodes
            .iter()
            .filter_map(|node| prospect(instance, *node, request));
        if let Some(most) = prospects.map(|(_, most)| most).max() {
            requests.push(request);
            bound.welfare = bound.welfare + most.max(Credits::ZERO);
        }
    }

    let (stitching, status) = match optimum(instance, nodes, &requests, meter) {
        Some(stitching) => (stitching, Status::Optimal { lowest: false }),
        None => {
            let stitching = greedy::assign(instance, nodes, &mut meter.until_cancelled());
            (stitching, Status::Bounded(bound))
        }
    };
    SolvedComponent {
        status,
        ..SolvedComponent::judged(instance, stitching)
    }
}

/// A task that a robot may gain by, and the most that it adds to the surplus of a route.
fn prospect(instance: &Instance, node: ContainerId, request: RequestId) -> Option<(Task, Credits)> {
    let host = instance.container.host(node);
    if instance.travel().has_shortcuts() {
        // It may be in time only by way of others, or be worth nothing but the way to them.
        instance.tender.robot(host)?;
        let task = instance.tender.task(host, request)?;
        let most = task.credits.max(Credits::ZERO) - task.threshold;
        return instance.holds(node, [request]).then_some((task, most));
    }
    // A detour makes no task start earlier, so no visit is worth more than that on a route of its own.
    let visit = instance.tender.route(host, &[request]).ok()?.visits[0];
    let is_a_gain = visit.worth > visit.task.threshold.to_f64();
    let counts = instance.route_objective() != RouteObjective::Reward || is_a_gain;
    counts.then(|| (visit.task, worth_rounded_up(&visit)))
}

/// The most that a visit adds to the rounded surplus of a route.
fn worth_rounded_up(visit: &Visit) -> Credits {
    let above = Credits::rounded(visit.worth) + Credits::from_micros(1);
    above.min(visit.task.credits) - visit.task.threshold
}

/// The limits of the search for one robot.
struct Budget<'a> {
    meter: &'a mut Meter,
    tried: u64,
}

impl Budget<'_> {
    /// Counts one partial solution; `None` if a limit is reached.
    fn spend(&mut self) -> Option<()> {
        if self.tried.is_multiple_of(TRIED_PER_STEP) {
            self.meter.charge(WORK_PER_STEP);
            if !self.meter.step() {
                return None;
            }
        }
        self.tried += 1;
        (self.tried <= MAX_TRIED).then_some(())
    }
}

/// A robot, and the tasks that it can gain by.
struct Bidder {
    node: ContainerId,
    travel: Travel,
    robot: Robot,
    objective: RouteObjective,
    /// By the position of their bit.
    tasks: Vec<Option<Task>>,
}

/// The best routes for these request nodes; `None` if a limit is reached.
fn optimum(
    instance: &Instance,
    nodes: &[ContainerId],
    requests: &[RequestId],
    meter: &mut Meter,
) -> Option<Stitching> {
    if requests.len() > Set::BITS as usize {
        return None;
    }
    let mut bidders = nodes
        .iter()
        .filter_map(|node| Bidder::new(instance, *node, requests))
        .collect_vec();
    let best = search(instance, &bidders, requests, meter)?;
    if instance.route_objective() != RouteObjective::Makespan {
        return Some(best);
    }

    // A robot that is not the last may take a slower, but shorter route.
    let makespan = instance.route_score(&best).makespan;
    for Bidder {
        robot, objective, ..
    } in &mut bidders
    {
        *objective = RouteObjective::Distance;
        robot.latest = Some(robot.latest.map_or(makespan, |latest| latest.min(makespan)));
    }
    search(instance, &bidders, requests, meter)
}

/// The best routes of some robots by their objective; `None` if a limit is reached.
fn search(
    instance: &Instance,
    bidders: &[Bidder],
    requests: &[RequestId],
    meter: &mut Meter,
) -> Option<Stitching> {
    // For each robot, the tasks that those after it can serve.
    let mut contested: Vec<Set> = vec![0; bidders.len()];
    for position in (1..bidders.len()).rev() {
        contested[position - 1] = contested[position] | bidders[position].servable();
    }
    if forecast::is_hopeless(instance, bidders, &contested, meter) {
        return None;
    }

    let mut allocations = vec![Allocation::default()];
    for (bidder, contested) in bidders.iter().zip(contested) {
        let mut budget = Budget { meter, tried: 0 };
        let orders = bidder.best_orders(instance, &mut budget)?;
        allocations = add_robot(&allocations, bidder.node, &orders, contested, &mut budget)?;
    }

    // Nothing is contested after the last robot, so a single allocation is left.
    let last = allocations[0].routes.as_deref();
    let routes = std::iter::successors(last, |route| route.earlier.as_deref()).map(|route| {
        let order = route.order.iter().map(|task| requests[usize::from(*task)]);
        (route.node, order.collect())
    });
    Some(Stitching::from_routes(instance.request.len(), routes))
}

/// The best order of a set of tasks.
struct Order {
    set: Set,
    /// The positions of their bits.
    tasks: Vec<u8>,
    score: Score,
}

/// A feasible route that may go on.
struct Label {
    /// The positions of the bits of its tasks; never empty.
    tasks: Vec<u8>,
    /// When the last one starts.
    starts: Nanos,
    travelled: f64,
    /// Less the thresholds of its tasks.
    worth: f64,
}

impl Label {
    /// Whether this route is at least as good as another through the same tasks, however both go on.
    fn dominates(&self, other: &Self, bidder: &Bidder) -> bool {
        if self.tasks.last() != other.tasks.last() || self.starts > other.starts {
            return false;
        }
        let is_shorter = self.travelled <= other.travelled;
        if bidder.objective != RouteObjective::Reward {
            return is_shorter;
        }
        // Distance only breaks ties of the welfare, which is rounded to millionths.
        let is_richer = self.worth > other.worth + 2e-6 && bidder.robot.max_length.is_none();
        is_richer || is_shorter && self.worth >= other.worth
    }
}

/// The labels of all feasible sets of one size.
#[derive(Default)]
struct Level {
    labels: BTreeMap<Set, Vec<Label>>,
    size: usize,
}

impl Level {
    /// Keeps a label unless another one dominates it; `None` if there are too many.
    fn add(&mut self, set: Set, label: Label, bidder: &Bidder) -> Option<()> {
        let known = self.labels.entry(set).or_default();
        if !known.iter().any(|other| other.dominates(&label, bidder)) {
            self.size -= known.len();
            known.retain(|other| !label.dominates(other, bidder));
            known.push(label);
            self.size += known.len();
        }
        (self.size <= MAX_KEPT).then_some(())
    }
}

impl Bidder {
    fn new(instance: &Instance, node: ContainerId, requests: &[RequestId]) -> Option<Self> {
        let robot = instance.tender.robot(instance.container.host(node))?;
        let task = |request: &RequestId| Some(prospect(instance, node, *request)?.0);
        Some(Self {
            node,
            travel: instance.travel().clone(),
            robot,
            objective: instance.route_objective(),
            tasks: requests.iter().map(task).collect(),
        })
    }

    /// Its tasks within a set, each with the position of its bit.
    fn tasks_in(&self, set: Set) -> impl Iterator<Item = (u8, Task)> {
        let numbered = (0..=u8::MAX).zip(&self.tasks);
        numbered
            .filter(move |(position, _)| set >> position & 1 == 1)
            .filter_map(|(position, task)| Some((position, (*task)?)))
    }

    fn servable(&self) -> Set {
        let all = self.tasks_in(Set::MAX);
        all.fold(0, |set, (position, _)| set | 1 << position)
    }

    /// The best order of each feasible set of tasks, sorted by set; `None` if a limit is reached.
    fn best_orders(&self, instance: &Instance, budget: &mut Budget) -> Option<Vec<Order>> {
        let mut level = Level::default();
        for (position, task) in self.tasks_in(Set::MAX) {
            budget.spend()?;
            if let Some(label) = self.extended(None, position, task) {
                level.add(1 << position, label, self)?;
            }
        }
        let mut orders = Vec::new();
        while !level.labels.is_empty() {
            for (&set, labels) in &level.labels {
                let scored = labels
                    .iter()
                    .filter_map(|label| Some((self.score(label)?, label)));
                let best = scored.max_by_key(|(score, _)| *score);
                orders.extend(best.map(|(score, best)| Order {
                    set,
                    tasks: best.tasks.clone(),
                    score,
                }));
            }
            if orders.len() > MAX_KEPT {
                return None;
            }
            level = self.next_level(instance, &level, budget)?;
        }
        orders.order_by_key(|order| order.set);
        Some(orders)
    }

    /// The routes with one more task; `None` if a limit is reached.
    fn next_level(&self, instance: &Instance, level: &Level, budget: &mut Budget) -> Option<Level> {
        let mut next = Level::default();
        for (&set, labels) in &level.labels {
            for (position, task) in self.tasks_in(!set) {
                budget.spend()?;
                let larger = set | 1 << position;
                let together = self.tasks_in(larger).map(|(_, task)| task.request);
                // A set that has a label is known to fit.
                if !next.labels.contains_key(&larger) && !instance.holds(self.node, together) {
                    continue;
                }
                for label in labels {
                    budget.spend()?;
                    if let Some(longer) = self.extended(Some(label), position, task) {
                        next.add(larger, longer, self)?;
                    }
                }
            }
        }
        Some(next)
    }

    /// A route with one more task at its end, if that is feasible.
    fn extended(&self, route: Option<&Label>, position: u8, task: Task) -> Option<Label> {
        let previous = route.and_then(|route| self.last_visit(route));
        let visit = self.robot.visit(&self.travel, previous.as_ref(), task);
        let at_best = if self.travel.has_shortcuts() {
            Finish {
                length: visit.travelled,
                ends: visit.ends(),
            }
        } else {
            // Further tasks would only make the journey to the end point longer.
            self.robot.finish(&self.travel, &visit)
        };
        if visit.is_late() || !self.robot.allows(at_best) {
            return None;
        }
        let before = route.map_or(&[][..], |route| &route.tasks);
        Some(Label {
            tasks: [before, &[position]].concat(),
            starts: visit.starts,
            travelled: visit.travelled,
            worth: route.map_or(0.0, |route| route.worth) + visit.worth - task.threshold.to_f64(),
        })
    }

    /// The score of a route that goes no further; `None` if it must, to get to its end point.
    fn score(&self, route: &Label) -> Option<Score> {
        let finish = self.robot.finish(&self.travel, &self.last_visit(route)?);
        let worth = Credits::rounded(route.worth);
        let score = self.objective.score_of(route.tasks.len(), worth, finish);
        self.robot.allows(finish).then_some(score)
    }

    /// The last visit of a route, as far as the next one depends on it.
    fn last_visit(&self, route: &Label) -> Option<Visit> {
        let task = self.tasks[usize::from(*route.tasks.last()?)]?;
        Some(Visit {
            task,
            carries: self.robot.delivery(&self.travel, &task).time,
            arrives: route.starts,
            starts: route.starts,
            travelled: route.travelled,
            worth: 0.0,
        })
    }
}

/// Routes for the robots so far.
#[derive(Default)]
struct Allocation {
    /// Those of their tasks that a later robot could have served.
    taken: Set,
    value: Value,
    routes: Option<Rc<ChosenRoute>>,
}

/// What allocations are ranked by. Of equally good ones, none with a useless task is the greatest.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Value {
    score: Score,
    tasks: Reverse<usize>,
}

/// A route, and those of earlier robots. Many allocations share these.
struct ChosenRoute {
    node: ContainerId,
    order: Vec<u8>,
    earlier: Option<Rc<ChosenRoute>>,
}

/// An allocation, and what one more robot adds to it.
struct Extension<'a> {
    value: Value,
    before: &'a Allocation,
    order: Option<&'a Order>,
}

/// The best allocations with one more robot: one for each part of the `contested` tasks that they
/// take. `None` if a limit is reached.
fn add_robot(
    allocations: &[Allocation],
    node: ContainerId,
    orders: &[Order],
    contested: Set,
    budget: &mut Budget,
) -> Option<Vec<Allocation>> {
    let mut best: FxHashMap<Set, Extension> = FxHashMap::default();
    for before in allocations {
        let disjoint = disjoint_orders(orders, before.taken).map(Some);
        for order in std::iter::once(None).chain(disjoint) {
            budget.spend()?;
            let mut taken = before.taken;
            let mut value = before.value;
            if let Some(order) = order {
                taken |= order.set;
                value.score = value.score + order.score;
                value.tasks.0 += order.tasks.len();
            }
            let key = taken & contested;
            if best.get(&key).is_none_or(|known| value > known.value) {
                let extension = Extension {
                    value,
                    before,
                    order,
                };
                best.insert(key, extension);
            }
        }
        if best.len() > MAX_KEPT {
            return None;
        }
    }

    // The order of a hash table must not decide ties.
    let sorted = best.into_iter().ordered_by_key(|(taken, _)| *taken);
    let extended = sorted.map(|(taken, extension)| {
        let earlier = extension.before.routes.clone();
        let routes = match extension.order {
            Some(order) => Some(Rc::new(ChosenRoute {
                node,
                order: order.tasks.clone(),
                earlier,
            })),
            None => earlier,
        };
        Allocation {
            taken,
            value: extension.value,
            routes,
        }
    });
    Some(extended.collect())
}

/// The orders without any of the tasks that are `taken`. `orders` are sorted by set.
fn disjoint_orders(mut orders: &[Order], taken: Set) -> impl Iterator<Item = &Order> {
    std::iter::from_fn(move || {
        loop {
            let (first, rest) = orders.split_first()?;
            let Some(highest) = (first.set & taken).checked_ilog2() else {
                orders = rest;
                return Some(first);
            };
            // The sets that follow have the same conflict, until a bit from this one up changes.
            let last_alike = first.set | ((1 << highest) - 1);
            orders = &rest[rest.partition_point(|order| order.set <= last_alike)..];
        }
    })
}
