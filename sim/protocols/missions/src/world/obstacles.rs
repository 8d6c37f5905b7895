//! Why tasks are not done.

use huddle_model::route::Task;
use huddle_model::{ContainerId, RequestId};

use super::MissionWorld;
use crate::Discovery;
use crate::log::Obstacle;
use crate::percept::TaskState;
use crate::strategies::planning::{alone, is_worthwhile};

impl MissionWorld {
    /// The tasks that are not done by now, each with its obstacle.
    pub(super) fn undone(&self) -> Vec<(RequestId, Obstacle)> {
        let mut is_planned = vec![false; self.tasks.len()];
        for task in self.bodies.iter().flat_map(|body| &body.route) {
            is_planned[task.index()] = true;
        }
        let mut undone = Vec::new();
        for task in self.briefing.instance.request.ids() {
            let obstacle = match self.tasks[task.index()] {
                TaskState::Done => continue,
                TaskState::Hidden => Obstacle::NotAppeared,
                TaskState::InWork(_) => Obstacle::Planned,
                TaskState::Open | TaskState::Expired => match self.obstacle_of_fleet(task) {
                    Obstacle::NotTaken if is_planned[task.index()] => Obstacle::Planned,
                    obstacle => obstacle,
                },
            };
            undone.push((task, obstacle));
        }
        undone
    }

    /// The obstacle of the robot that came closest.
    fn obstacle_of_fleet(&self, task: RequestId) -> Obstacle {
        let nodes = self.briefing.instance.container.nodes();
        let least = nodes.map(|node| self.obstacle(node, task)).max();
        least.unwrap_or(Obstacle::NoBid)
    }

    /// Whether some robots can fill all places in the team of a task.
    fn suffice(&self, task: RequestId, mut robots: impl Iterator<Item = ContainerId>) -> bool {
        if !self.briefing.needs_team(task) {
            return robots.next().is_some();
        }
        let (members, _) = self.fill_team(task, robots);
        members.len() == self.briefing.teams[task.index()].size()
    }

    /// Whether a robot could still do an open task, if it knew of it.
    pub(super) fn can_do(&self, node: ContainerId, task: RequestId) -> bool {
        self.obstacle_from_the_start(node, task).is_none()
            && self.present_obstacle(node, task).is_none()
    }

    /// Whether a task may yet be done.
    pub(super) fn is_possible(&self, task: RequestId) -> bool {
        match self.tasks[task.index()] {
            TaskState::Done | TaskState::Expired => return false,
            TaskState::InWork(_) => return true,
            TaskState::Hidden | TaskState::Open => {}
        }
        let able = self.briefing.instance.container.nodes().filter(|&node| {
            let body = &self.bodies[node.index()];
            let is_gone = !body.is_up && body.restarts.is_empty();
            if is_gone || self.obstacle_from_the_start(node, task).is_some() {
                return false;
            }
            // On its way into the area, a robot may see what lies outside.
            let is_hidden = self.obstacle_to_discovery(node, task) == Some(Obstacle::OutsideArea)
                && self.tasks[task.index()] == TaskState::Open
                && self.is_in_area(node, body.status.leg.turning_point(self.now).place);
            !is_hidden
                && matches!(
                    self.present_obstacle(node, task),
                    None | Some(Obstacle::Down)
                )
        });
        self.suffice(task, able)
    }

    fn obstacle(&self, node: ContainerId, task: RequestId) -> Obstacle {
        self.obstacle_from_the_start(node, task)
            .or_else(|| self.obstacle_to_discovery(node, task))
            .or_else(|| self.present_obstacle(node, task))
            .unwrap_or(Obstacle::NotTaken)
    }

    pub(super) fn obstacle_from_the_start(
        &self,
        node: ContainerId,
        task: RequestId,
    ) -> Option<Obstacle> {
        let instance = &self.briefing.instance;
        let task = self.briefing.task(instance.container.host(node), task);
        let (Some(robot), Some(task)) = (self.bodies[node.index()].robot, task) else {
            return Some(Obstacle::NoBid);
        };
        let objective = instance.route_objective();
        if !is_worthwhile(objective, &task) {
            return Some(Obstacle::Worthless);
        }
        let visit = alone(objective, instance.travel(), robot, task);
        visit.is_none().then_some(Obstacle::OutOfReach)
    }

    fn obstacle_to_discovery(&self, node: ContainerId, task: RequestId) -> Option<Obstacle> {
        let mission = &self.briefing.mission;
        // A task is announced even if no robot is up to hear of it.
        let is_known = mission.tasks == Discovery::Announced || self.oracle.is_some();
        if is_known || self.discovered.contains(task.index()) {
            return None;
        }
        match self.would_find(node, task) {
            Some(false) => Some(Obstacle::OutsideArea),
            _ => Some(Obstacle::Undiscovered),
        }
    }

    /// For a robot that had no obstacle from the start.
    fn present_obstacle(&self, node: ContainerId, task: RequestId) -> Option<Obstacle> {
        if self.tasks[task.index()] == TaskState::Expired {
            return Some(Obstacle::Expired);
        }
        let host = self.briefing.instance.container.host(node);
        self.obstacle_of_body(node, self.briefing.task(host, task)?)
    }

    /// What the state of a robot puts in the way of a task.
    pub(super) fn obstacle_of_body(&self, node: ContainerId, task: Task) -> Option<Obstacle> {
        let instance = &self.briefing.instance;
        let host = instance.container.host(node);
        let body = &self.bodies[node.index()];
        if !body.is_up {
            return Some(Obstacle::Down);
        }
        let served = body.status.served_when_free(self.now);
        if !self.briefing.holds(host, &served, &[task.request]) {
            return Some(Obstacle::UsedUp);
        }
        let robot = body.status.when_free(body.robot?, self.now);
        if instance
            .travel()
            .distance(robot.place, task.place)
            .is_infinite()
        {
            return Some(Obstacle::NoWayLeft);
        }
        let visit = alone(instance.route_objective(), instance.travel(), robot, task);
        visit.is_none().then_some(Obstacle::NoLongerInReach)
    }
}
