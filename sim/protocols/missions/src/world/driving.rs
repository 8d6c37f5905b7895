//! How robots follow their routes, and what they do without one.

use std::sync::Arc;

use huddle_model::random::{Purpose, draw, unit};
use huddle_model::route::{Place, Robot};
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{ContainerId, RequestId};

use super::homecoming::Phase;
use super::{Change, MissionWorld};
use crate::Idle;
use crate::leg::Leg;
use crate::log::{GivenUp, MAX_WAYPOINTS, RouteChange, Visit, VisitOutcome, Waypoint};
use crate::percept::{Stay, TaskState};

/// A journey may exceed what a robot has left by this share of its whole range, which comes from
/// rounding.
const ROUNDING: f64 = 1e-11;

/// What a robot is after.
#[derive(Clone, Copy, PartialEq)]
pub enum Goal {
    Task(RequestId),
    Waypoint(Place),
    Home(Place),
    /// The beginning of its shift.
    Shift,
}

impl MissionWorld {
    pub(super) fn set_route(&mut self, node: ContainerId, route: Vec<RequestId>) {
        let body = &mut self.bodies[node.index()];
        if body.route != route {
            if !body.planned.ends_with(&route) {
                body.planned = route.as_slice().into();
            }
            self.log.routes.push(RouteChange {
                at: self.now,
                robot: node,
                planned: Arc::clone(&body.planned),
                passed: body.planned.len() - route.len(),
            });
            body.route = route;
            self.doubt_the_rest();
        }
        self.steer(node);
    }

    /// Changes the course of a robot, unless it is already after the right thing.
    pub(super) fn steer(&mut self, node: ContainerId) {
        let Some(robot) = self.body(node).robot else {
            return;
        };
        let goal = self.next_goal(node, robot);
        if goal == self.body(node).goal {
            return;
        }
        self.interrupt(node);
        self.body(node).goal = goal;
        match goal {
            Some(Goal::Task(task)) => {
                self.drive(node, robot, self.briefing.tasks[task.index()].place);
            }
            Some(Goal::Waypoint(place)) => self.drive(node, robot, place),
            Some(Goal::Home(place)) => {
                self.drive(node, robot, place);
                self.body(node).is_homeward = robot.end.is_some();
            }
            Some(Goal::Shift) => {
                let course = self.halt(node);
                self.schedule(
                    robot.earliest,
                    Change::Due {
                        robot: node,
                        course,
                    },
                );
            }
            None => _ = self.halt(node),
        }
    }

    fn next_goal(&self, node: ContainerId, robot: Robot) -> Option<Goal> {
        let body = &self.bodies[node.index()];
        if !body.is_up || robot.is_off_duty(self.now) {
            return None;
        }
        if self.now < robot.earliest {
            return Some(Goal::Shift);
        }
        if let Some(task) = body.route.first() {
            return Some(Goal::Task(*task));
        }
        let mission = &self.briefing.mission;
        let rest = body.status.leg.robot_at(robot, self.now);
        let way_home = self.way_home(node).map(Goal::Home);
        if self.phase == Phase::Recalled {
            return way_home;
        }
        if let (Idle::Explore, Some(area)) = (mission.idle, mission.area) {
            let share = |axis| {
                unit(draw(
                    self.seed,
                    Purpose::Waypoints,
                    node.0.into(),
                    2 * body.waypoints + axis,
                ))
            };
            let waypoint = area.point([share(0), share(1)], robot.place.z);
            // A robot with an end point must still get there.
            if robot.end.is_none() || can_pass(rest, waypoint) {
                return Some(Goal::Waypoint(waypoint));
            }
        }
        if mission.idle == Idle::Return && robot.end.is_none() {
            return Some(Goal::Home(robot.place));
        }
        way_home
    }

    /// Sets off for a place, and gets as far as the robot's range and shift allow.
    fn drive(&mut self, node: ContainerId, robot: Robot, target: Place) {
        let mut leg = self.bodies[node.index()].status.leg.stopped(self.now);
        let distance = leg.from.distance(target);
        let mut length = distance;
        if let Some(max) = robot.max_length
            && leg.driven + distance > max * (1.0 + ROUNDING)
        {
            length = (max - leg.driven).max(0.0);
        }
        leg.arrives = self.now.saturating_add(robot.travel_time(length));
        if let Some(latest) = robot.latest
            && leg.arrives > latest
        {
            leg.arrives = latest;
            length = robot.speed * (latest - self.now) as f64 / SECOND as f64;
        }
        leg.to = if length < distance {
            leg.from.towards(target, length / distance)
        } else {
            target
        };
        let course = self.set_leg(node, leg);
        self.schedule(
            leg.arrives,
            Change::Due {
                robot: node,
                course,
            },
        );
    }

    /// Stops a robot where it is. Returns the number of its new course.
    pub(super) fn halt(&mut self, node: ContainerId) -> u64 {
        let leg = self.bodies[node.index()].status.leg.stopped(self.now);
        self.set_leg(node, leg)
    }

    fn set_leg(&mut self, node: ContainerId, leg: Leg) -> u64 {
        if leg.is_moving() || self.body(node).status.leg.is_moving() {
            self.add_waypoint(node);
        }
        let body = self.body(node);
        body.status.leg = leg;
        body.is_homeward = false;
        body.course += 1;
        self.notify(node);
        self.watch_links(node);
        for task in self.briefing.instance.request.ids() {
            self.watch_task(node, task);
        }
        self.body(node).course
    }

    pub(super) fn add_waypoint(&mut self, node: ContainerId) {
        let body = &self.bodies[node.index()];
        let place = body.status.leg.place(self.now);
        if body.is_homeward && place != body.status.leg.from {
            self.homeward_until = self.now;
        }
        let trajectory = &mut self.log.trajectories[node.index()];
        // A leg of less than a nanosecond still counts towards the distance.
        let is_new = |last: &Waypoint| last.at < self.now || last.place != place;
        if trajectory.last().is_none_or(is_new) {
            trajectory.push(Waypoint {
                at: self.now,
                place,
            });
        }
    }

    /// The leg, the stay or the wait of a robot is over.
    pub(super) fn go_on(&mut self, node: ContainerId) {
        if let Some(stay) = self.body(node).status.stay {
            return self.end_stay(node, stay);
        }
        if self.team_task(node).is_some() {
            // Its shift is over.
            return self.interrupt(node);
        }
        let body = &self.bodies[node.index()];
        let is_at_team =
            matches!(body.goal, Some(Goal::Task(task)) if self.briefing.needs_team(task));
        if is_at_team || !self.is_in_area(node, body.status.leg.from) {
            self.doubt_the_rest();
        }
        self.halt(node);
        let place = self.body(node).status.leg.to;
        match self.bodies[node.index()].goal {
            Some(Goal::Task(task)) if self.briefing.tasks[task.index()].place == place => {
                self.arrive(node, task);
            }
            Some(Goal::Waypoint(waypoint)) if waypoint == place => {
                self.body(node).waypoints += 1;
                if self.body(node).waypoints == MAX_WAYPOINTS {
                    self.log.given_up = Some(GivenUp::Explored(node));
                    self.ended_at = Some(self.now);
                    return;
                }
                self.steer(node);
            }
            Some(Goal::Shift) => self.steer(node),
            // It is at home, or stranded.
            _ => {}
        }
    }

    fn arrive(&mut self, node: ContainerId, id: RequestId) {
        let state = self.tasks[id.index()];
        self.begin_visit(node, id);
        if state != TaskState::Open {
            if state.is_closed() && self.briefing.needs_team(id) {
                // Teams form only once their robots have found out which tasks are left.
                self.patience.note_progress(self.now);
            }
            self.show(node, id, state);
            self.pass(node);
        } else if self.briefing.needs_team(id) {
            self.join(node, id);
        } else {
            self.begin_work(id, &[node]);
        }
    }

    /// Logs a visit. It is in vain, unless [`leave`](Self::leave) says otherwise.
    pub(super) fn begin_visit(&mut self, node: ContainerId, id: RequestId) {
        let state = self.tasks[id.index()];
        self.has_milestone = true;
        self.body(node).visit = self.log.visits.len();
        self.log.visits.push(Visit {
            task: id,
            robot: node,
            arrived: self.now,
            started: None,
            ended: self.now,
            outcome: match state {
                TaskState::Expired => VisitOutcome::Late,
                _ => VisitOutcome::Duplicate,
            },
        });
    }

    /// Gives a task to all the robots that it needs. They stay until the slowest is done.
    pub(super) fn begin_work(&mut self, task: RequestId, members: &[ContainerId]) {
        let container = &self.briefing.instance.container;
        let duration = |node: &ContainerId| self.briefing.duration(container.host(*node), task);
        let longest = members.iter().filter_map(duration).max().unwrap_or(0);
        let starts = self.now.max(self.briefing.tasks[task.index()].earliest);
        let ends = starts.saturating_add(longest);
        self.patience.note_progress(ends);
        for node in members {
            self.body(*node).status.stay = Some(Stay { task, starts, ends });
            self.stay_until(*node, Some(ends));
        }
        self.set_state(task, TaskState::InWork(ends));
    }

    /// Ends the stay of a robot at some time or never, but with its shift at the latest.
    pub(super) fn stay_until(&mut self, node: ContainerId, until: Option<Nanos>) {
        let body = self.body(node);
        let course = body.course;
        let shift_ends = body.robot.and_then(|robot| robot.latest);
        if let Some(leaves) = until.into_iter().chain(shift_ends).min() {
            self.schedule(
                leaves,
                Change::Due {
                    robot: node,
                    course,
                },
            );
        }
    }

    fn end_stay(&mut self, node: ContainerId, stay: Stay) {
        if self.now < stay.ends {
            // Its shift is over.
            return self.interrupt(node);
        }
        let mut members = std::mem::take(&mut self.gathered[stay.task.index()]);
        if members.is_empty() {
            members.push(node);
        }
        for member in &members {
            self.leave(*member, VisitOutcome::Done);
            let status = &mut self.bodies[member.index()].status;
            status.has_done_a_task = true;
            if !self.briefing.instance.resources.is_empty() {
                status.served = status.served.iter().copied().chain([stay.task]).collect();
            }
        }
        self.set_state(stay.task, TaskState::Done);
        for member in members {
            self.pass(member);
        }
    }

    /// Goes on to the next task of the route.
    pub(super) fn pass(&mut self, node: ContainerId) {
        let rest = self.body(node).route[1..].to_vec();
        self.set_route(node, rest);
    }

    /// Ends the stay of a robot at a task, if it has one. Its work is lost.
    pub(super) fn interrupt(&mut self, node: ContainerId) {
        if let Some(task) = self.team_task(node) {
            self.leave_team(node, task);
        } else if let Some(task) = self.leave(node, VisitOutcome::Interrupted) {
            self.reopen(task);
        }
    }

    /// Takes a task back from the robots that had it.
    pub(super) fn reopen(&mut self, task: RequestId) {
        let latest = self.briefing.tasks[task.index()].latest;
        if latest.is_some_and(|latest| self.now > latest) {
            self.set_state(task, TaskState::Expired);
        } else {
            self.set_state(task, TaskState::Open);
        }
    }

    /// Ends the visit of a robot that waits or works, and returns its task.
    pub(super) fn leave(&mut self, node: ContainerId, outcome: VisitOutcome) -> Option<RequestId> {
        let body = &mut self.bodies[node.index()];
        if !body.status.is_at_task() {
            return None;
        }
        let visit = &mut self.log.visits[body.visit];
        body.status.end_visit(visit, self.now, outcome);
        body.status.stay = None;
        body.status.company = Arc::default();
        Some(visit.task)
    }
}

/// Whether a robot can go to a place, and from there to its end point.
fn can_pass(robot: Robot, place: Place) -> bool {
    let length = robot.place.distance(place) + robot.end.map_or(0.0, |end| place.distance(end));
    robot.reaches(length)
        && !robot.is_off_duty(robot.earliest.saturating_add(robot.travel_time(length)))
}
