//! Says why no robot has a task on its route.

use std::collections::BTreeMap;

use huddle_problem::model::route::{Infeasible, Route, RouteObjective};
use huddle_problem::model::{ContainerId, Credits, RequestId};
use huddle_problem::wording::{count, counted};
use huddle_screen::wording::only_if;
use itertools::Itertools;

use super::Unstitched;
use crate::routes::limits::RouteLimits;

impl Unstitched<'_> {
    /// Those of the `robots` that could do a task if it were their only one. If none could, or only
    /// for nothing, that is why it stays undone, however the run has ended.
    pub(super) fn able_alone(
        &self,
        robots: &[ContainerId],
        task: RequestId,
    ) -> Result<Vec<ContainerId>, String> {
        let mut best = None;
        let mut able = Vec::new();
        for &robot in robots {
            let host = self.problem.container.host(robot);
            if let Ok(alone) = self.problem.tender.route(host, &[task]) {
                best = best.max(Some(alone.worth()));
                able.push(robot);
            }
        }
        match best {
            None => Err(self.why_infeasible_alone(robots, task)),
            Some(Credits::ZERO) if self.problem.route_objective() == RouteObjective::Reward => {
                Err(format!(
                    "{} could do it alone, but its discounted worth rounds to 0 credits; give it \
                     more `credits`, or set `routes.discount` nearer to 1",
                    counted(able.len() as u64, "robot")
                ))
            }
            Some(_) => Ok(able),
        }
    }

    /// Why none of the robots that are [able](Self::able_alone) to do a task has it on its route.
    pub(super) fn why_undone(&self, robots: &[ContainerId], task: RequestId) -> String {
        let mut obstacles: BTreeMap<Insertion, u64> = BTreeMap::new();
        for &robot in robots {
            *obstacles
                .entry(self.best_insertion(robot, task))
                .or_default() += 1;
        }
        let is_timed = obstacles
            .keys()
            .any(|it| matches!(it, Insertion::Late | Insertion::Overtime));
        let mut obstacles = obstacles.into_iter().map(|(insertion, robots)| {
            let expiry = if insertion == Insertion::Late {
                self.limits().expiry()
            } else {
                ""
            };
            format!("{} {}{expiry}", count(robots), insertion.words())
        });
        let able = counted(robots.len() as u64, "robot");
        let obstacles = obstacles.join(", ");
        let times = only_if(is_timed, self.limits().times_of(task));
        format!("{able} could do it alone, but none added it to its route: {obstacles}{times}")
    }

    /// Why a task fits on no route, even if it is the only one.
    fn why_infeasible_alone(&self, robots: &[ContainerId], task: RequestId) -> String {
        let alone = robots.iter().filter_map(|&node| {
            let host = self.problem.container.host(node);
            let robot = self.problem.robot(host)?;
            Some((
                node,
                Route::new(
                    self.problem.travel(),
                    robot,
                    [self.problem.task(host, task)?],
                ),
            ))
        });
        let why = self.limits().why_infeasible(task, alone);
        match why {
            // It might still be done by way of other tasks.
            Some(why) if self.problem.travel().has_shortcuts() => {
                format!("on a route of its own, {why}")
            }
            Some(why) => why,
            None => "no node that bids on it is a robot".to_owned(),
        }
    }

    /// What keeps robots from tasks, in words.
    pub(crate) fn limits(&self) -> RouteLimits<'_> {
        RouteLimits {
            problem: &self.problem,
        }
    }

    /// The best that a robot gets by inserting a task anywhere into its route.
    fn best_insertion(&self, robot: ContainerId, task: RequestId) -> Insertion {
        let route = self.routes.get(self.problem.container.name(robot));
        let route = route.map_or(&[][..], Vec::as_slice);
        match self.problem.best_addition(robot, route, task) {
            Ok(addition) if addition.is_a_gain() => Insertion::Gain,
            Ok(_) => Insertion::NoGain,
            Err(Infeasible::Late(_)) => Insertion::Late,
            Err(Infeasible::TooLong) => Insertion::TooLong,
            Err(Infeasible::Overtime) => Insertion::Overtime,
            Err(Infeasible::Capacity) => Insertion::Full,
            Err(Infeasible::NoWay) => Insertion::NoWay,
            Err(_) => Insertion::InvalidRoute,
        }
    }
}

/// What comes of inserting a task into a route, from the worst to the best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Insertion {
    InvalidRoute,
    NoWay,
    Full,
    Late,
    TooLong,
    Overtime,
    NoGain,
    Gain,
}

impl Insertion {
    /// In words that follow a number of robots.
    fn words(self) -> &'static str {
        match self {
            Self::InvalidRoute => "with an invalid route",
            Self::NoWay => "would have no way between this task and the rest of the route",
            Self::Full => "with no free capacity",
            Self::Late => "would be late for a task",
            Self::TooLong => "would exceed `max_length`",
            Self::Overtime => "would end after the shift",
            Self::NoGain => "would gain nothing, as other tasks start later",
            Self::Gain => "could add it at a gain",
        }
    }
}
