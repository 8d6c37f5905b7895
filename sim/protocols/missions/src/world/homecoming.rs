//! The end of a mission: once no task is left that anybody can do, the robots go home.

use huddle_model::ContainerId;
use huddle_model::route::Place;

use super::{Body, MissionWorld};
use crate::Idle;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// Tasks are left.
    Working,
    /// The same, but something has happened after which none of them may be possible.
    InDoubt,
    /// The robots have been sent home.
    Recalled,
}

impl MissionWorld {
    /// Notes that a task has closed, or that a robot has lost its route, restarted, entered the area,
    /// reached a waypoint or driven to a team.
    pub(super) fn doubt_the_rest(&mut self) {
        if self.phase == Phase::Working {
            self.phase = Phase::InDoubt;
        }
    }

    /// Whether the last task is over.
    ///
    /// Robots that wait go home by themselves if only impossible tasks are left. Those that explore
    /// would go on until the mission is given up, and the makespan would measure that patience. So
    /// would those that wait for a team that can no longer form.
    pub(super) fn is_work_over(&mut self) -> bool {
        if self.unfinished == 0 || self.phase == Phase::Recalled {
            return true;
        }
        let is_in_doubt = std::mem::replace(&mut self.phase, Phase::Working) == Phase::InDoubt;
        let mut tasks = self.briefing.instance.request.ids();
        let is_idle = |body: &Body| {
            body.route.is_empty() || body.robot.is_some_and(|it| it.is_off_duty(self.now))
        };
        let do_all_explore = || {
            self.briefing.mission.idle == Idle::Explore
                && self.bodies.iter().all(is_idle)
                && self.bodies.iter().any(|body| body.status.has_done_a_task)
        };
        is_in_doubt
            && (do_all_explore() || self.open_team_tasks().next().is_some())
            && !tasks.any(|task| self.is_possible(task))
    }

    /// The end point of a robot that has set off.
    pub(super) fn way_home(&self, node: ContainerId) -> Option<Place> {
        let body = &self.bodies[node.index()];
        let robot = body.robot?;
        let end = robot.end?;
        let has_set_off = body.status.when_free(robot, self.now).has_set_off;
        has_set_off.then_some(end)
    }

    /// Whether a robot has set off, and is not at its end point.
    pub(super) fn is_away(&self, node: ContainerId) -> bool {
        let place = self.bodies[node.index()].status.leg.place(self.now);
        self.way_home(node).is_some_and(|end| place != end)
    }

    /// Whether a robot may yet get closer to its end point, once the work is over.
    pub(super) fn is_anybody_due_home(&self) -> bool {
        self.briefing.instance.container.nodes().any(|node| {
            let body = &self.bodies[node.index()];
            let can_drive = if body.is_up {
                // One that stands after the recall is stranded.
                self.phase != Phase::Recalled || body.status.leg.is_moving()
            } else {
                let next = body.robot.zip(body.restarts.front());
                next.is_some_and(|(robot, restart)| !robot.is_off_duty(*restart))
            };
            can_drive && self.is_away(node)
        })
    }

    /// Sends the robots home, also those that do not know that the work is over.
    pub(super) fn recall(&mut self) {
        self.phase = Phase::Recalled;
        for node in self.briefing.instance.container.nodes() {
            self.set_route(node, Vec::new());
        }
    }
}
