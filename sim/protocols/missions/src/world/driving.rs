//! How robots follow their routes, and what they do without one.

use std::sync::Arc;

use huddle_model::route::{Place, Robot};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};

use super::homecoming::Phase;
use super::{Change, MissionWorld};
use crate::Idle;
use crate::leg::Leg;
use crate::log::{RouteChange, Visit, VisitOutcome};
use crate::percept::{Stay, TaskState};

/// What a robot is after.
#[derive(Clone, Copy, PartialEq)]
pub enum Goal {
    Task(RequestId),
    Waypoint(Place),
    Home(Place),
    /// A node of the map at which it stays, such as the end of its edge.
    Stop(Place),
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
                self.drive(node, self.briefing.tasks[task.index()].place);
            }
            Some(Goal::Waypoint(place) | Goal::Stop(place)) => self.drive(node, place),
            Some(Goal::Home(place)) => {
                self.drive(node, place);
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
        self.goal_when_idle(node, robot).or_else(|| {
            let leg = &body.status.leg;
            let is_on_edge = self.briefing.is_on_map() && leg.place(self.now).node.is_none();
            is_on_edge.then(|| Goal::Stop(leg.turning_point(self.now).place))
        })
    }

    fn goal_when_idle(&self, node: ContainerId, robot: Robot) -> Option<Goal> {
        let way_home = self.way_home(node).map(Goal::Home);
        if self.phase == Phase::Recalled {
            return way_home;
        }
        if self.briefing.mission.idle == Idle::Return && robot.end.is_none() {
            return Some(Goal::Home(robot.place));
        }
        self.next_waypoint(node, robot).or(way_home)
    }

    /// Sets off for a place, and gets as far as the robot's range and shift allow.
    pub(super) fn drive(&mut self, node: ContainerId, target: Place) {
        let body = &self.bodies[node.index()];
        let robot = body.robot.as_ref().expect("only robots have goals");
        let travel = self.briefing.travel();
        let leg = body.status.leg.turned(travel, robot, target, self.now);
        let arrives = leg.arrives;
        let course = self.set_leg(node, leg);
        self.schedule(
            arrives,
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
        let leg = &body.status.leg;
        if body.is_homeward && leg.has_moved(self.now) {
            self.homeward_until = self.now;
        }
        leg.trace(self.now, &mut self.log.trajectories[node.index()]);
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
            Some(Goal::Waypoint(waypoint)) if waypoint == place => self.reach_waypoint(node),
            Some(Goal::Shift) => self.steer(node),
            // It is at home, stranded, or has no way.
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
            left: None,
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
        let details = &self.briefing.tasks[task.index()];
        let starts = self.now.max(details.earliest);
        let leaves = starts.saturating_add(longest);
        let stay = Stay {
            task,
            starts,
            leaves,
            // A delivery has no team.
            delivery: self.delivery(members[0], details, leaves),
        };
        self.patience.note_progress(stay.ends());
        for node in members {
            self.body(*node).status.stay = Some(stay);
            self.stay_until(*node, Some(leaves));
        }
        self.set_state(task, TaskState::InWork(stay.ends()));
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
        if self.now < stay.leaves {
            // Its shift is over.
            return self.interrupt(node);
        }
        match stay.delivery {
            Some(delivery) => self.go_on_with_load(node, stay, delivery),
            None => self.complete(node, stay.task),
        }
    }

    /// A robot has done a task, with its team if that needs one.
    pub(super) fn complete(&mut self, node: ContainerId, task: RequestId) {
        let mut members = std::mem::take(&mut self.gathered[task.index()]);
        if members.is_empty() {
            members.push(node);
        }
        for member in &members {
            self.leave(*member, VisitOutcome::Done);
            let status = &mut self.bodies[member.index()].status;
            status.has_done_a_task = true;
            if !self.briefing.instance.resources.is_empty() {
                status.served = status.served.iter().copied().chain([task]).collect();
            }
        }
        self.set_state(task, TaskState::Done);
        if self.body(node).seen[task.index()] != TaskState::Done {
            // A carrier need not see the place of its task any more.
            self.show(node, task, TaskState::Done);
        }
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
