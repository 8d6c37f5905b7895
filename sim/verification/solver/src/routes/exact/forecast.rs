//! Foresees that a search would outgrow its limits, before any table is filled.
//!
//! Each subset of a feasible set of tasks is feasible. So the feasible sets form a tree, whose size
//! can be estimated from random walks (D. E. Knuth, "Estimating the efficiency of backtrack
//! programs", Mathematics of Computation 29, 1975): a walk adds one task after another, and
//! multiplies the numbers of its choices.
//!
//! The forecast errs towards searching. A walk only inserts tasks into routes, and so misses sets
//! that need another order; and an estimate must exceed a limit by several standard errors. Without
//! windows, ranges and capacities, all walks are alike, and the count is exact. In a matrix with
//! shortcuts, a subset need not be feasible; walks then miss further sets.

use huddle_problem::model::Instance;
use huddle_problem::model::route::{OpenRoute, RouteObjective, Score};
use huddle_problem::random::{Purpose, stream};
use itertools::Itertools;
use rand_chacha::ChaCha8Rng;

use super::{Bidder, MAX_KEPT, MAX_TRIED, Set};
use crate::bidders::below;
use crate::limits::Meter;

/// The number of walks of one estimate.
const WALKS: u32 = 24;

/// An estimate must exceed a limit by this many standard errors.
const STANDARD_ERRORS: f64 = 3.0;

/// A walk ends when it has counted this many times the limit. That saves time, and keeps a few
/// walks from inflating the standard error.
const MAX_EXCESS: f64 = 3.0;

/// Whether a table of the search is almost certain to reach its limit, or the meter has reached one.
/// `contested` has, for each robot, the tasks that later ones can serve.
///
/// Its work is not charged, so that it takes no proof from a small budget.
pub(super) fn is_hopeless(
    instance: &Instance,
    bidders: &[Bidder],
    contested: &[Set],
    meter: &Meter,
) -> bool {
    let exceeds = |groups: &[Group], limit| has_more_choices(instance, groups, limit);
    let mut served = 0;
    let mut allocations = Group {
        robots: &[],
        tasks: 0,
    };
    for (position, bidder) in bidders.iter().enumerate() {
        if bidder.servable() == 0 {
            continue;
        }
        let orders = Group {
            robots: &bidders[position..=position],
            tasks: bidder.servable(),
        };
        // `add_robot` tries each allocation so far with each order that is disjoint from it.
        if exceeds(&[orders], MAX_KEPT as f64) || exceeds(&[allocations, orders], MAX_TRIED as f64)
        {
            return true;
        }
        served |= orders.tasks;
        allocations = Group {
            robots: &bidders[..=position],
            tasks: served & contested[position],
        };
        if exceeds(&[allocations], MAX_KEPT as f64) || meter.is_over() {
            return true;
        }
    }
    false
}

/// Robots that choose a set of tasks together. It does not matter which of them serves which.
#[derive(Clone, Copy)]
struct Group<'a> {
    robots: &'a [Bidder],
    /// What they choose from.
    tasks: Set,
}

/// Whether there are clearly more than `limit` ways to give each group a feasible set of its own.
fn has_more_choices(instance: &Instance, groups: &[Group], limit: f64) -> bool {
    // A task goes to one of the groups that have it, or to none.
    let ways = |task| 1 + groups.iter().filter(|it| it.tasks >> task & 1 == 1).count();
    let at_most: f64 = (0..Set::BITS).map(|task| ways(task) as f64).product();
    if at_most <= limit {
        return false;
    }

    let mut source = stream(0, Purpose::Solving, 0);
    let mut counts = Vec::new();
    for _ in 0..WALKS {
        counts.push(walk(instance, groups, MAX_EXCESS * limit, &mut source));
    }
    let walks = f64::from(WALKS);
    let mean = counts.iter().sum::<f64>() / walks;
    let squares = counts.iter().map(|count| (count - mean) * (count - mean));
    let variance = squares.sum::<f64>() / (walks - 1.0);
    mean - STANDARD_ERRORS * (variance / walks).sqrt() > limit
}

/// A task that a group can still take.
struct Choice {
    group: usize,
    /// The position of its bit.
    task: u8,
    /// The first robot of the group that may be able to insert it. Routes only grow, so earlier
    /// ones need not be tried again.
    robot: usize,
}

/// Estimates the number of ways from one random walk, up to `most`.
fn walk(instance: &Instance, groups: &[Group], most: f64, source: &mut ChaCha8Rng) -> f64 {
    let mut routes = Vec::new();
    let mut choices = Vec::new();
    for (group, Group { robots, tasks }) in groups.iter().enumerate() {
        let empty = |bidder: &Bidder| {
            OpenRoute::new(RouteObjective::Distance, &bidder.travel, bidder.robot, [])
        };
        routes.push(robots.iter().map(empty).collect_vec());
        let tasks = (0..Set::BITS as u8).filter(|task| tasks >> task & 1 == 1);
        choices.extend(tasks.map(|task| Choice {
            group,
            task,
            robot: 0,
        }));
    }

    let mut count = 1.0;
    let mut of_this_size = 1.0;
    for size in 1..=Set::BITS {
        choices.retain_mut(|choice| {
            let robots = groups[choice.group].robots;
            let fits = |robot: &usize| {
                let route = &routes[choice.group][*robot];
                position_for(instance, &robots[*robot], route, choice.task).is_some()
            };
            let robot = (choice.robot..robots.len()).find(fits);
            robot.inspect(|robot| choice.robot = *robot).is_some()
        });
        // A set of this size is reached from as many smaller ones.
        of_this_size *= choices.len() as f64 / f64::from(size);
        count += of_this_size;
        if choices.is_empty() || count >= most {
            break;
        }

        let Choice { group, task, robot } = choices[below(choices.len(), source)];
        let bidder = &groups[group].robots[robot];
        let route = &mut routes[group][robot];
        let position = position_for(instance, bidder, route, task).expect("it has just fitted");
        route.insert(position, bidder.tasks[usize::from(task)].expect("it fits"));
        choices.retain(|choice| choice.task != task);
    }
    count.min(most)
}

/// Where a task lengthens the route of a robot least; `None` if it does not fit.
fn position_for(
    instance: &Instance,
    bidder: &Bidder,
    route: &OpenRoute,
    task: u8,
) -> Option<usize> {
    let task = bidder.tasks[usize::from(task)]?;
    let insertion = route.best_insertion(task, Score::NOTHING)?;
    let held = route.route().visits.iter().map(|visit| visit.task.request);
    let together = held.chain([task.request]);
    instance
        .holds(bidder.node, together)
        .then_some(insertion.position)
}
