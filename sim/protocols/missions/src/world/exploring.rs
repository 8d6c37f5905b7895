//! Where idle robots explore: in a rectangle, or on the nodes of a map.

use huddle_model::random::{Purpose, draw, unit};
use huddle_model::route::{Place, Robot};
use huddle_model::{ContainerId, RequestId};

use super::MissionWorld;
use super::driving::Goal;
use crate::Idle;
use crate::leg::Leg;
use crate::log::{GivenUp, MAX_CORNERS, MAX_WAYPOINTS};

impl MissionWorld {
    /// Where a robot without a route explores next, if it does.
    pub(super) fn next_waypoint(&self, node: ContainerId, robot: Robot) -> Option<Goal> {
        let mission = &self.briefing.mission;
        if mission.idle != Idle::Explore {
            return None;
        }
        let body = &self.bodies[node.index()];
        let share = |axis| {
            let number = 2 * body.waypoints + axis;
            unit(draw(self.seed, Purpose::Waypoints, node.0.into(), number))
        };
        let rest = body.status.leg.robot_at(robot, self.now);
        let travel = self.briefing.travel();
        let Some((territory, map)) = self.briefing.territory.as_ref().zip(travel.map()) else {
            let waypoint = mission.area?.point([share(0), share(1)], robot.place.z);
            let fits = self.can_pass(rest, waypoint, || rest.place.distance(waypoint));
            return fits.then_some(Goal::Waypoint(waypoint));
        };

        let nodes = territory.waypoints(rest.place);
        let waypoint = map.place(*nodes.get((share(0) * nodes.len() as f64) as usize)?);
        // At its only waypoint, a robot would reach one after another in no time. It stays there,
        // unless it is expected at its end point.
        let goal = match nodes.len() {
            1 if self.way_home(node).is_some() => return None,
            1 => Goal::Stop(waypoint),
            _ => Goal::Waypoint(waypoint),
        };
        // The map must not keep the shortest paths to every waypoint.
        let way = || {
            let unlimited = Robot::new(rest.place, rest.speed);
            let leg = Leg::standing(rest.place).turned(travel, &unlimited, waypoint, 0);
            leg.waypoint(leg.arrives).driven
        };
        (body.goal == Some(goal) || self.can_pass(rest, waypoint, way)).then_some(goal)
    }

    /// Whether a robot that has an end point still gets there after its way to a place.
    fn can_pass(&self, robot: Robot, place: Place, way: impl FnOnce() -> f64) -> bool {
        let Some(end) = robot.end else {
            return true;
        };
        let travel = self.briefing.travel();
        let (way, way_home) = (way(), travel.distance(place, end));
        let time = if travel.is_euclidean() {
            robot.travel_time(way + way_home)
        } else {
            // A robot that is a nanosecond short of a node cannot do anything there.
            let times = [way, way_home].map(|length| robot.travel_time(length));
            times[0].saturating_add(times[1])
        };
        robot.reaches(way + way_home) && !robot.is_off_duty(robot.earliest.saturating_add(time))
    }

    pub(super) fn reach_waypoint(&mut self, node: ContainerId) {
        self.body(node).waypoints += 1;
        // Shifts and ranges run out while robots explore.
        self.doubt_the_rest();
        let corners = self.log.trajectories[node.index()].len();
        if self.body(node).waypoints == MAX_WAYPOINTS {
            self.log.given_up = Some(GivenUp::Explored(node));
        } else if self.briefing.territory.is_some() && corners >= MAX_CORNERS {
            self.log.given_up = Some(GivenUp::Roamed(node));
        } else {
            if self.briefing.is_on_map() {
                // The next waypoint may be the same node.
                self.body(node).goal = None;
            }
            return self.steer(node);
        }
        self.ended_at = Some(self.now);
    }

    /// Whether a robot can pass a place while it explores.
    pub(super) fn is_in_area(&self, node: ContainerId, place: Place) -> bool {
        if let Some(territory) = &self.briefing.territory {
            // One without waypoints will not get any closer.
            let has_none = place.node.is_some() && territory.waypoints(place).is_empty();
            return has_none || territory.contains(place);
        }
        let area = self.briefing.mission.area;
        area.is_some_and(|area| area.distance(self.briefing.start(node).z, place) == 0.0)
    }

    /// Whether a robot that explores for long enough sees a task; `None` if robots do not explore.
    pub(super) fn would_find(&self, node: ContainerId, task: RequestId) -> Option<bool> {
        let mission = &self.briefing.mission;
        let task = &self.briefing.tasks[task.index()];
        if let Some(territory) = &self.briefing.territory {
            let here = self.bodies[node.index()].status.leg.turning_point(self.now);
            return Some(territory.shows(here.place, task));
        }
        let distance = mission
            .area?
            .distance(self.briefing.start(node).z, task.place);
        (mission.idle == Idle::Explore).then_some(distance < mission.sensing)
    }
}
