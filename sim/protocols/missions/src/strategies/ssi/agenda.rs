//! The awards of one robot, as a route with times.

use huddle_model::RequestId;
use huddle_model::route::{OpenRoute, Robot, Task, Visit};
use huddle_model::time::Nanos;
use itertools::chain;

use super::leeway::LazyLeeway;
use super::sheet::Award;
use crate::Onboard;
use crate::strategies::auction::{Offer, last_start};

pub struct Agenda {
    /// The first may be the task on which it works.
    pub awards: Vec<Award>,
    /// Those after its work. The start of a team is fixed, so that no insertion delays it.
    route: OpenRoute,
    /// When the robot stops waiting for its next team.
    pub gives_up_at: Option<Nanos>,
}

impl Agenda {
    /// The agenda of a robot that is `free` after its work, with those awards that it can keep. A team
    /// may start up to `slack` late.
    pub fn new(
        robot: &Onboard,
        free: Robot,
        awards: impl IntoIterator<Item = Award>,
        slack: Nanos,
    ) -> Self {
        let mut kept: Vec<Award> = Vec::new();
        let mut visits: Vec<Visit> = Vec::new();
        let mut gives_up_at = None;
        for mut award in awards {
            if kept.iter().any(|other| other.task == award.task) {
                continue;
            }
            if robot.working_on() == Some(award.task) {
                kept.insert(0, award);
                continue;
            }
            let Some(task) = robot.task(award.task) else {
                continue;
            };
            let mut visit = free.visit(robot.travel(), visits.last(), task);
            let mut until = Nanos::MAX;
            if award.is_shared() {
                let starts = visit.starts.max(award.starts);
                let fixed = Task {
                    earliest: starts,
                    latest: Some(task.latest.map_or(starts, |latest| latest.min(starts))),
                    duration: award.duration,
                    ..task
                };
                visit = free.visit(robot.travel(), visits.last(), fixed);
                until = last_start(robot.travel(), &free, &fixed)
                    .min(award.starts.saturating_add(slack));
            } else {
                award.starts = visit.starts;
            }
            let tasks = kept.iter().map(|it| it.task).chain([award.task]);
            let is_in_time = !visit.is_late() && visit.starts < until;
            if is_in_time && free.allows(free.finish(robot.travel(), &visit)) && robot.holds(tasks)
            {
                if award.is_shared() {
                    gives_up_at.get_or_insert(until);
                }
                visits.push(visit);
                kept.push(award);
            }
        }
        let tasks = visits.iter().map(|visit| visit.task);
        Self {
            awards: kept,
            route: OpenRoute::new(robot.objective(), robot.travel(), free, tasks),
            gives_up_at,
        }
    }

    pub fn tasks(&self) -> impl Iterator<Item = RequestId> {
        self.awards.iter().map(|award| award.task)
    }

    /// Where and when the robot sets off after its work.
    pub fn robot(&self) -> &Robot {
        &self.route.route().robot
    }

    /// When it is done with all awards.
    pub fn free_at(&self) -> Nanos {
        let last = self.route.route().visits.last();
        last.map_or(self.robot().earliest, Visit::ends)
    }

    /// Whether it has no award but that of its work.
    pub fn is_idle(&self) -> bool {
        self.route.route().visits.is_empty()
    }

    /// What it can offer for a task. That of a team goes to the end of the route, and any other to the
    /// best position at which it delays no team, unless it would then miss its window.
    pub fn offer(&self, robot: &Onboard, id: RequestId, leeway: &LazyLeeway) -> Option<Offer> {
        let task = robot.task(id)?;
        let visits = &self.route.route().visits;
        let harmless = if robot.briefing.needs_team(id) {
            Offer::at_the_end(
                robot.objective(),
                robot.travel(),
                self.robot(),
                visits,
                task,
            )
        } else {
            Offer::anywhere(robot.objective(), &self.route, task)
        };
        let offer = harmless.or_else(|| {
            let offers = self.urgent_offers(robot, task, leeway);
            offers
                .into_iter()
                .min_by(|one, other| one.detour.total_cmp(&other.detour))
        })?;
        robot.holds(self.tasks().chain([id])).then_some(offer)
    }

    /// For a task that would be late at the end of the route, all positions before which it is in time,
    /// and after which all routes stay feasible.
    fn urgent_offers(&self, robot: &Onboard, task: Task, leeway: &LazyLeeway) -> Vec<Offer> {
        let (free, visits) = (self.robot(), &self.route.route().visits);
        let needs_team = |task: Task| robot.briefing.needs_team(task.request);
        let concerns_team = needs_team(task) || visits.iter().any(|it| needs_team(it.task));
        if !concerns_team || !free.visit(robot.travel(), visits.last(), task).is_late() {
            return Vec::new();
        }
        let offer = |(position, next): (usize, &Visit)| {
            let mut offer = Offer::at_the_end(
                robot.objective(),
                robot.travel(),
                free,
                &visits[..position],
                task,
            )?;
            let way = robot.travel().distance(task.last_place(), next.task.place);
            let latest = leeway.latest_start(next.task.request);
            let leaves_by = latest.saturating_sub(free.travel_time(way));
            offer.leaves_by = Some(leaves_by);
            let before = next.travelled - robot.travel().carried(&next.task);
            offer.detour = offer.visit.travelled + way - before;
            let length = self.route.finish().length + offer.detour;
            (offer.visit.ends() < leaves_by && free.reaches(length)).then_some(offer)
        };
        visits.iter().enumerate().filter_map(offer).collect()
    }

    /// Its awards, and one that it has won; `None` if it has driven on since it bid, and the task no
    /// longer fits.
    pub fn with(&self, robot: &Onboard, award: Award, leeway: &LazyLeeway) -> Option<Vec<Award>> {
        let task = robot.task(award.task)?;
        let visits = &self.route.route().visits;
        let position = if !award.is_shared() {
            self.offer(robot, award.task, leeway)?.position
        } else if self
            .robot()
            .visit(robot.travel(), visits.last(), task)
            .is_late()
        {
            let agreed = Task {
                earliest: award.starts,
                duration: award.duration,
                ..task
            };
            // The last position at which it does not keep the team waiting.
            let offers = self.urgent_offers(robot, agreed, leeway).into_iter().rev();
            offers.min_by_key(|offer| offer.visit.starts)?.position
        } else {
            visits.len()
        };
        let at_work = self.awards.len() - visits.len();
        let (before, after) = self.awards.split_at(at_work + position);
        // All robots join their teams in the order of the agreed starts, so nobody waits in a circle. A
        // team that would be out of order needs a new start.
        let is_in_order = |later: &&Award| {
            !award.is_shared() || !later.is_shared() || award.starts < later.starts
        };
        let after = after.iter().filter(is_in_order);
        Some(chain!(before, [&award], after).cloned().collect())
    }
}
