//! Judges the routes of a stitching: when each task starts, and whether that is in time.

use std::collections::BTreeMap;

use huddle_model::route::{Finish, Infeasible, PlaceAttributes, Route, Score, Task, Travel};
use huddle_model::time::{Nanos, SECOND};

use super::{ContainerId, Credits, Instance, RequestId, Stitching, Violation};

/// What a task adds to a route at its best position.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Addition {
    /// The number of visits before it.
    pub position: usize,
    /// When it starts.
    pub starts: Nanos,
    /// Its own worth, less its reserve and what later tasks lose by the delay.
    pub gain: Credits,
    /// The distance that it adds. That of a shortcut is negative.
    pub detour: f64,
    /// When the robot is then done.
    pub ends: Nanos,
    /// The same under the objective.
    pub bid: Score,
}

impl Addition {
    /// Whether the route is better with the task.
    pub fn is_a_gain(&self) -> bool {
        self.bid > Score::NOTHING
    }
}

impl Instance {
    /// Whether all places of robots and tasks have coordinates. Those in a matrix need none, and
    /// neither do the nodes of a map.
    pub fn has_coordinates(&self) -> bool {
        let is_located = |names: PlaceAttributes, has: &dyn Fn(&str) -> bool| {
            !has(names.name) || has(names.axes[0])
        };
        match self.travel() {
            Travel::Straight => true,
            Travel::Map(map) => map.has_coordinates(),
            Travel::Matrix(_) => {
                let robots = self.container.nodes().all(|node| {
                    let has = |name: &str| self.container.attribute(node, name).is_some();
                    is_located(PlaceAttributes::OWN, &has) && is_located(PlaceAttributes::END, &has)
                });
                let tasks = self.request.nodes.iter().all(|task| {
                    let has = |name: &str| task.attribute(name).is_some();
                    is_located(PlaceAttributes::OWN, &has)
                        && is_located(PlaceAttributes::DESTINATION, &has)
                });
                robots && tasks
            }
        }
    }

    /// The score of the routes of a stitching.
    pub fn route_score(&self, stitching: &Stitching) -> Score {
        let routes = self.scheduled(stitching).into_iter();
        routes
            .map(|(_, it)| self.route_objective().score(&it))
            .sum()
    }

    /// What a task adds to the route of a robot at best. It tries every position and schedules the
    /// whole route anew, so it can judge strategies.
    ///
    /// # Errors
    /// Why the task fits nowhere. If positions fail for different reasons, a window is named after
    /// all others but a missing way.
    pub fn best_addition(
        &self,
        robot: ContainerId,
        route: &[RequestId],
        task: RequestId,
    ) -> Result<Addition, Infeasible> {
        let host = self.container.host(robot);
        let before = self.schedule(robot, route).ok_or(Infeasible::NoRobot)?;
        let added = self
            .tender
            .task(host, task)
            .ok_or(Infeasible::NoBid(task))?;
        if !self.holds(robot, route.iter().copied().chain([task])) {
            return Err(Infeasible::Capacity);
        }
        let worth = |route: &Route| route.visits.iter().map(|it| it.worth).sum::<f64>();
        // Unlike the tasks of a schedule, these expire at their reserves.
        let bid_on = |task: Task| self.tender.task(host, task.request).unwrap_or(task);
        let on_route: Vec<_> = before.visits.iter().map(|it| bid_on(it.task)).collect();
        let mut best: Result<Addition, Infeasible> = Err(Infeasible::NoWay);
        for position in 0..=before.visits.len() {
            let mut tasks = on_route.clone();
            tasks.insert(position, added);
            let after = Route::new(self.travel(), before.robot, tasks);
            if let Err(reason) = after.check() {
                if best == Err(Infeasible::NoWay)
                    || matches!(best, Err(Infeasible::Late(_))) && reason != Infeasible::NoWay
                {
                    best = Err(reason);
                }
                continue;
            }
            let gain = Credits::rounded(worth(&after) - worth(&before));
            let Finish { length, ends } = after.finish();
            let length = self.travel().detour(before.length(), length);
            let addition = Addition {
                position,
                starts: after.visits[position].starts,
                gain: gain - self.request.total_reserve([task]),
                detour: length,
                ends,
                bid: self.route_objective().score_of(
                    1,
                    gain - self.request.threshold(&[task]),
                    Finish { length, ends },
                ),
            };
            if !best.is_ok_and(|best| best.bid >= addition.bid) {
                best = Ok(addition);
            }
        }
        best
    }

    /// The routes of a stitching with their times, feasible or not; none if the problem has no
    /// routes. Nodes that are no robots and stitches without a bid are left out.
    pub fn scheduled(&self, stitching: &Stitching) -> Vec<(ContainerId, Route)> {
        if self.routes.is_none() {
            return Vec::new();
        }
        let routes = stitching.routes().into_iter();
        routes
            .filter_map(|(node, requests)| Some((node, self.schedule(node, &requests)?)))
            .collect()
    }

    /// The route of one node with its times, feasible or not; `None` if it is no robot.
    pub fn schedule(&self, node: ContainerId, requests: &[RequestId]) -> Option<Route> {
        let host = self.container.host(node);
        let task = |request: &RequestId| {
            let credits = self.value(node, *request).ok()?;
            Task::read(
                self.travel(),
                *request,
                &self.request.nodes[request.index()],
                credits,
            )
            .ok()
        };
        let tasks = requests.iter().filter_map(task);
        Some(Route::new(self.travel(), self.tender.robot(host)?, tasks))
    }

    /// What a route adds to the welfare: its worth, less the reserves of its tasks.
    pub fn welfare_of_route(&self, route: &Route) -> Credits {
        let tasks = route.visits.iter().map(|visit| visit.task.request);
        route.worth() - self.request.total_reserve(tasks)
    }

    /// A violation for each task that starts too late, each route that is too long or ends after the shift, and each holder
    /// that cannot travel.
    pub(super) fn route_violations(
        &self,
        routes: &BTreeMap<ContainerId, Vec<RequestId>>,
    ) -> Vec<Violation> {
        if self.routes.is_none() {
            return Vec::new();
        }
        let mut violations = Vec::new();
        let mut report = |rule: &str, nodes, message| {
            violations.push(Violation {
                condition: None,
                rule: rule.to_owned(),
                nodes,
                message,
            });
        };
        let seconds = |time: Nanos| time as f64 / SECOND as f64;
        for (&node, requests) in routes {
            let name = self.container.name(node);
            let Some(route) = self.schedule(node, requests) else {
                report(
                    "routes",
                    requests.clone(),
                    format!("{name} has no place or no speed"),
                );
                continue;
            };
            if route.check() == Err(Infeasible::NoWay) {
                let message = format!("there is no way for one of the trips of {name}");
                report("routes", requests.clone(), message);
                continue;
            }
            for visit in route.visits.iter().filter(|visit| visit.is_late()) {
                let starts = seconds(visit.starts);
                let latest = seconds(visit.task.latest.unwrap_or_default());
                let message = format!("{name} starts it at {starts} s, after {latest} s");
                report("latest", vec![visit.task.request], message);
            }
            let length = route.length();
            if let Some(max) = route.robot.max_length
                && !route.robot.reaches(length)
            {
                let message = format!(
                    "the route of {name} has a length of {length}, at most {max} is allowed"
                );
                report("max_length", requests.clone(), message);
            }
            let ends = route.finish().ends;
            if route.robot.is_off_duty(ends) {
                let ends = seconds(ends);
                let latest = seconds(route.robot.latest.unwrap_or_default());
                let message =
                    format!("{name} is done at {ends} s, but its shift ends at {latest} s");
                report("latest", requests.clone(), message);
            }
        }
        violations
    }
}
