//! Which robots are left for a team, and what keeps the others away.

use huddle_model::route::Route;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};

use super::MissionWorld;
use crate::log::{Hindrance, Obstacle, Shortage};

impl MissionWorld {
    /// Logs who is missing for the team of a task, if anybody is. That is done when the task expires or
    /// the mission ends, since what happens to robots afterwards explains nothing.
    pub(super) fn note_shortage(&mut self, task: RequestId) {
        if !self.briefing.needs_team(task) {
            return;
        }
        let shortage = self.shortage(task, None);
        if let Some(shortage) = shortage.or_else(|| self.shortage(task, Some(self.now))) {
            self.log.shortages.insert(task, shortage);
        }
    }

    /// `at` is the present, or `None` for the start.
    fn shortage(&self, task: RequestId, at: Option<Nanos>) -> Option<Shortage> {
        let mut able = Vec::new();
        let mut hindered = Vec::new();
        for node in self.briefing.instance.container.nodes() {
            let is_robot = self.bodies[node.index()].robot.is_some();
            if !is_robot || self.briefing.role(node, task).is_none() {
                continue;
            }
            let mut hindrance = self.hindrance_from_the_start(node, task);
            if hindrance.is_none() && at.is_some() {
                hindrance = self.present_hindrance(node, task);
            }
            match hindrance {
                Some(hindrance) => hindered.push(hindrance),
                None => able.push(node),
            }
        }
        let (_, vacancies) = self.fill_team(task, able.iter().copied());
        if vacancies.iter().all(|places| *places == 0) {
            return None;
        }
        hindered.retain(|it| {
            let role = self.briefing.role(it.robot, task);
            role.is_some_and(|role| vacancies[role] > 0)
        });
        Some(Shortage { at, able, hindered })
    }

    fn hindrance_from_the_start(&self, node: ContainerId, task: RequestId) -> Option<Hindrance> {
        let obstacle = self.obstacle_from_the_start(node, task)?;
        let route = match obstacle {
            Obstacle::OutOfReach => self.briefing.route_to(node, task),
            _ => None,
        };
        Some(Hindrance {
            robot: node,
            obstacle,
            route,
            served: Vec::new(),
        })
    }

    fn present_hindrance(&self, node: ContainerId, task: RequestId) -> Option<Hindrance> {
        let host = self.briefing.instance.container.host(node);
        let mut task = self.briefing.task(host, task)?;
        // A window that has just closed would rule out every robot, and hide all other causes.
        task.latest.take_if(|latest| *latest < self.now);
        let body = &self.bodies[node.index()];
        let mut hindrance = Hindrance {
            robot: node,
            obstacle: self.obstacle_of_body(node, task)?,
            route: None,
            served: Vec::new(),
        };
        match hindrance.obstacle {
            Obstacle::UsedUp => hindrance.served = body.status.served_when_free(self.now),
            Obstacle::NoLongerInReach => {
                let robot = body.status.when_free(body.robot?, self.now);
                hindrance.route = Some(Route::new(self.briefing.travel(), robot, [task]));
            }
            _ => {}
        }
        Some(hindrance)
    }
}
