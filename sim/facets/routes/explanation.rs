//! Explains for each task what it costs its robot, and what it would have cost each other one.
//!
//! The problem and the final routes are enough, so this holds for any strategy. A rival inserts the
//! task at its best position, and nothing else changes.

use std::cmp::{Ordering, Reverse};
use std::collections::BTreeMap;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::{Infeasible, Route, RouteObjective, Score};
use huddle_problem::model::{Addition, ContainerId, Credits, Instance, RequestId};
use huddle_problem::wording::{decimal, milliseconds};
use huddle_record::Summary;
use serde::Serialize;

use super::summary::seconds;
use crate::views::explanation::{Mismatch, RuledOut, Unstitched, rule_out};

/// Why one task is done as it is, or not at all.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct TaskExplanation {
    /// The name of the task.
    pub request: String,
    /// Whether the routes as a whole are valid.
    pub valid: bool,
    /// Its robot; `None` if it stays undone.
    pub holder: Option<Holder>,
    /// Why it stays undone.
    pub undone: Option<String>,
    /// Why some nodes cannot do it at all, the most frequent reason first.
    pub ruled_out: Vec<RuledOut>,
    /// The other robots that bid on it, the best first.
    pub rivals: Vec<Rival>,
    /// Number of rivals that are not listed.
    pub rivals_more: usize,
}

/// The robot that does a task.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Holder {
    /// Its name.
    pub node: String,
    /// What the task adds to the rest of its route.
    pub cost: Cost,
}

/// A robot that does not do a task.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Rival {
    /// Its name.
    pub node: String,
    /// What the task would add to its route; `None` if it fits nowhere.
    pub cost: Option<Cost>,
    /// Why it does not do the task, in one sentence.
    pub why: String,
}

/// What a task adds to a route.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Cost {
    /// Its position on the route, from 1.
    pub stop: usize,
    /// When it starts, in seconds.
    pub starts_s: f64,
    /// The distance that it adds. That of a shortcut is negative, and infinite if the other tasks
    /// have no way without it.
    pub detour: f64,
    /// Its own worth, less its reserve and what later tasks lose by the delay, in credits.
    pub gain: f64,
    /// When the robot is done with all its tasks, in seconds.
    pub ends_s: f64,
}

impl From<Addition> for Cost {
    fn from(addition: Addition) -> Self {
        Self {
            stop: addition.position + 1,
            starts_s: seconds(addition.starts),
            detour: addition.detour,
            gain: addition.gain.to_f64(),
            ends_s: seconds(addition.ends),
        }
    }
}

/// Explains the tasks of one run.
pub struct TaskExplainer<'a> {
    problem: &'a Instance,
    summary: &'a Summary,
    routes: BTreeMap<ContainerId, Route>,
    unstitched: Unstitched<'a>,
}

impl<'a> TaskExplainer<'a> {
    /// For the run with this summary, and the problem as it was at its end.
    ///
    /// # Errors
    /// When the recorded routes would have other times or another worth in this problem.
    pub fn new(problem: &'a Instance, summary: &'a Summary) -> Result<Self, Mismatch> {
        let mut routes = BTreeMap::new();
        for (name, visits) in &summary.request().schedules {
            let robot = problem.container.find(name);
            let robot = robot.ok_or_else(|| Mismatch::ContainerNode(name.clone()))?;
            let tasks = visits.iter().map(|visit| problem.request.find(&visit.task));
            let tasks: Vec<_> = tasks.collect::<Option<_>>().ok_or(Mismatch::RequestNodes)?;
            let route = problem
                .schedule(robot, &tasks)
                .ok_or(Mismatch::Routes)?
                .drivable();
            let is_close = |one: f64, other: f64| (one - other).abs() <= 1e-6 + one.abs() * 1e-12;
            let is_same = route.visits.iter().zip(visits).all(|(now, then)| {
                is_close(seconds(now.starts), then.starts_s) && is_close(now.worth, then.worth)
            });
            if !is_same || route.visits.len() != visits.len() {
                return Err(Mismatch::Routes);
            }
            routes.insert(robot, route);
        }
        Ok(Self {
            problem,
            summary,
            routes,
            unstitched: Unstitched::new(problem, summary),
        })
    }

    /// Explains one task, with at most so many rivals.
    pub fn explain(&self, task: RequestId, max_rivals: usize) -> TaskExplanation {
        let container = &self.problem.container;
        let name = self.problem.request.name(task);
        let holder = self.summary.request().stitching.get(name);
        let holder = holder.and_then(|holder| container.find(holder));
        let live = container.components().iter().flatten().copied();
        let as_bid = Some(self.unstitched.as_bid());
        let (robots, ruled_out) = rule_out(self.problem, as_bid, live.ordered(), task);

        let others = robots.into_iter().filter(|robot| Some(*robot) != holder);
        let tried = others.map(|it| (it, self.problem.best_addition(it, &self.tasks_of(it), task)));
        let tried = tried.ordered_by_key(|(_, addition)| Reverse(addition.ok().map(|it| it.bid)));
        let rivals_more = tried.len().saturating_sub(max_rivals);
        let rival = |(robot, addition): (ContainerId, Result<Addition, Infeasible>)| {
            let is_on_route = self.tasks_of(robot).contains(&task);
            Rival {
                node: container.name(robot).to_owned(),
                cost: if is_on_route {
                    None
                } else {
                    addition.ok().map(Cost::from)
                },
                why: match addition {
                    _ if is_on_route => "it does the task, too".to_owned(),
                    Ok(addition) => self.compare(task, holder, robot, addition),
                    Err(reason) => self.obstacle(task, reason),
                },
            }
        };
        TaskExplanation {
            request: name.to_owned(),
            valid: self.summary.request().is_valid(),
            holder: holder.and_then(|robot| self.holder(robot, task)),
            undone: holder.is_none().then(|| self.unstitched.why(task)),
            ruled_out,
            rivals: tried.take(max_rivals).map(rival).collect(),
            rivals_more,
        }
    }

    fn tasks_of(&self, robot: ContainerId) -> Vec<RequestId> {
        let visits = self
            .routes
            .get(&robot)
            .into_iter()
            .flat_map(|it| &it.visits);
        visits.map(|visit| visit.task.request).collect()
    }

    fn holder(&self, robot: ContainerId, task: RequestId) -> Option<Holder> {
        let with = self.routes.get(&robot)?;
        let position = with.visits.iter().position(|it| it.task.request == task)?;
        let rest = without(with, task);
        Some(Holder {
            node: self.problem.container.name(robot).to_owned(),
            cost: Cost {
                stop: position + 1,
                starts_s: seconds(with.visits[position].starts),
                detour: with.travel.detour(rest.length(), with.length()),
                gain: (self.problem.welfare_of_route(with) - self.problem.welfare_of_route(&rest))
                    .to_f64(),
                ends_s: seconds(with.finish().ends),
            },
        })
    }

    fn obstacle(&self, task: RequestId, reason: Infeasible) -> String {
        let expiry = self.unstitched.limits().expiry();
        match reason {
            Infeasible::Late(late) if late == task => {
                format!("it would be too late for this task{expiry}")
            }
            Infeasible::Late(late) => {
                format!(
                    "it would be too late for this task, or for {}{expiry}",
                    self.problem.request.name(late)
                )
            }
            Infeasible::NoWay => "it would have no way to this task, or on from it".to_owned(),
            Infeasible::TooLong => "its route would exceed `max_length`".to_owned(),
            Infeasible::Overtime => "its route would end after its shift".to_owned(),
            Infeasible::Capacity => "it has no free capacity".to_owned(),
            other => other.to_string(),
        }
    }

    /// What moving a task to a rival does to the first criterion of the objective that it changes.
    fn compare(
        &self,
        task: RequestId,
        holder: Option<ContainerId>,
        rival: ContainerId,
        addition: Addition,
    ) -> String {
        let objective = self.problem.route_objective();
        let before: Score = self.routes.values().map(|it| objective.score(it)).sum();
        let mut routes = self.routes.clone();
        if let Some(route) = holder.and_then(|holder| routes.get_mut(&holder)) {
            let is_feasible = route.check().is_ok();
            *route = without(route, task);
            if is_feasible && route.check().is_err() {
                return "the route of the holder would not be feasible without the task".to_owned();
            }
        }
        let mut added = addition.bid;
        if self.problem.travel().has_shortcuts() {
            // A bid does not say by how much a route gets shorter or faster.
            let mut tasks = self.tasks_of(rival);
            tasks.insert(addition.position, task);
            routes.extend(self.problem.schedule(rival, &tasks).map(|it| (rival, it)));
            added = Score::NOTHING;
        }
        let after = routes.values().map(|it| objective.score(it)).sum::<Score>() + added;

        // Each route is rounded to millionths by itself.
        let gain = match holder {
            Some(_) => after.credits - before.credits,
            None if objective == RouteObjective::Reward => addition.gain,
            None => addition.bid.credits,
        };
        let detour = (after.distance as f64 - before.distance as f64) / 1e6;
        let (effect, order) = if objective != RouteObjective::Reward && holder.is_none() {
            ("one more task would be done".to_owned(), Ordering::Greater)
        } else if gain.micros().abs() > 1 {
            let word = if gain > Credits::ZERO {
                "higher"
            } else {
                "lower"
            };
            let amount = decimal(gain.to_f64().abs(), 6);
            (
                format!("the welfare would be {amount} {word}"),
                gain.cmp(&Credits::ZERO),
            )
        } else if after.makespan != before.makespan {
            let word = if after.makespan < before.makespan {
                "sooner"
            } else {
                "later"
            };
            let time = milliseconds(seconds(after.makespan.abs_diff(before.makespan)) * 1e3);
            (
                format!("the last robot would be done {time} {word}"),
                before.makespan.cmp(&after.makespan),
            )
        } else if detour.abs() > 2e-6 {
            let word = if detour < 0.0 { "shorter" } else { "longer" };
            let amount = decimal(detour.abs(), 3);
            (
                format!("the routes would be {amount} {word}"),
                before.distance.cmp(&after.distance),
            )
        } else {
            ("the routes would be as good".to_owned(), Ordering::Equal)
        };

        let container = &self.problem.container;
        let is_cut_off = |holder| container.component_of(holder) != container.component_of(rival);
        match order {
            Ordering::Greater if holder.is_some_and(is_cut_off) => {
                format!("{effect}, but it cannot hear the holder")
            }
            Ordering::Greater => format!("{effect}: these routes are not the best"),
            _ => effect,
        }
    }
}

fn without(route: &Route, task: RequestId) -> Route {
    let tasks = route.visits.iter().map(|visit| visit.task);
    Route::new(
        &route.travel,
        route.robot,
        tasks.filter(|it| it.request != task),
    )
}
