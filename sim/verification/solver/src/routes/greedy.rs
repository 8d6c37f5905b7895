//! The sequential greedy algorithm (Choi, Brunet and How, 2009, algorithm 4): repeatedly gives a free
//! task to the robot whose route gains the most by it, at the best position of that route.
//!
//! A gain is a [`Score`] under the objective, so of equal credits the shorter detour wins. Of equal
//! scores it takes the lower node, then the earlier request node, then the earlier position. Under
//! `reward`, it stops when nothing gains a millionth of a credit.

use std::cmp::Reverse;

use huddle_problem::model::route::{Finish, Robot, Route, Score, Task};
use huddle_problem::model::{ContainerId, Credits, Instance, Stitching};

use crate::limits::{Limits, Meter};
use crate::solved::{Solved, SolvedComponent};

/// Solves each connected component. A step is one task; at a limit, the others are left out.
pub fn solve(instance: &Instance, limits: Limits) -> Solved {
    super::by_component(instance, limits, |nodes, meter| {
        SolvedComponent::judged(instance, assign(instance, nodes, meter))
    })
}

/// The routes of some container nodes.
pub(super) fn assign(instance: &Instance, nodes: &[ContainerId], meter: &mut Meter) -> Stitching {
    let mut plans: Vec<RobotPlan> = nodes
        .iter()
        .filter_map(|node| RobotPlan::new(instance, *node))
        .collect();
    loop {
        let extensions = plans.iter().enumerate().flat_map(|(robot, plan)| {
            let extensions = plan.extensions.iter();
            extensions.map(move |extension| (robot, *extension))
        });
        // The first of equal ones is taken.
        let best = extensions.min_by_key(|(_, extension)| Reverse(extension.gain));
        let Some((robot, Extension { task, position, .. })) = best.filter(|_| meter.step()) else {
            break;
        };

        for plan in &mut plans {
            plan.free.retain(|other| other.request != task.request);
            plan.extensions
                .retain(|other| other.task.request != task.request);
        }
        plans[robot].route.insert(position, task);
        plans[robot].find_extensions(instance);
    }

    let routes = plans.iter().map(|plan| {
        let requests = plan.route.iter().map(|task| task.request);
        (plan.node, requests.collect())
    });
    Stitching::from_routes(instance.request.len(), routes)
}

/// The route of a robot so far, and how it can grow.
struct RobotPlan {
    node: ContainerId,
    robot: Robot,
    route: Vec<Task>,
    /// The tasks that it bids on and that nobody has, in the order of the request.
    free: Vec<Task>,
    /// The best insertion of each of these, if it gains anything.
    extensions: Vec<Extension>,
}

#[derive(Clone, Copy)]
struct Extension {
    task: Task,
    position: usize,
    gain: Score,
}

impl RobotPlan {
    fn new(instance: &Instance, node: ContainerId) -> Option<Self> {
        let host = instance.container.host(node);
        let tasks = instance.request.ids();
        let mut plan = Self {
            node,
            robot: instance.tender.robot(host)?,
            route: Vec::new(),
            free: tasks
                .filter_map(|it| instance.tender.task(host, it))
                .collect(),
            extensions: Vec::new(),
        };
        plan.find_extensions(instance);
        Some(plan)
    }

    fn find_extensions(&mut self, instance: &Instance) {
        let worth = |route: &Route| route.visits.iter().map(|visit| visit.worth).sum::<f64>();
        let before = Route::new(instance.travel(), self.robot, self.route.iter().copied());
        let objective = instance.route_objective();
        self.extensions.clear();
        for &task in &self.free {
            let together = self.route.iter().chain([&task]).map(|task| task.request);
            if !instance.holds(self.node, together) {
                continue;
            }
            let feasible = (0..=self.route.len()).filter_map(|position| {
                let mut tasks = self.route.clone();
                tasks.insert(position, task);
                let route = Route::new(instance.travel(), self.robot, tasks);
                route.check().ok()?;
                let gain = Credits::rounded(worth(&route) - worth(&before)) - task.threshold;
                let added = Finish {
                    length: route.length() - before.length(),
                    ..route.finish()
                };
                Some((Reverse(objective.score_of(1, gain, added)), position))
            });
            if let Some((Reverse(gain), position)) = feasible.min()
                && gain > Score::NOTHING
            {
                self.extensions.push(Extension {
                    task,
                    position,
                    gain,
                });
            }
        }
    }
}
