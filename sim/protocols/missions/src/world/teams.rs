//! Robots that wait for each other at a task.
//!
//! ```text
//!          the last member comes            its time is over
//!  Open ────────────────────────▶ InWork ─────────────────────▶ Done
//!       ◀────────────────────────
//!          any member leaves
//! ```
//!
//! A robot for which the team has no place waits as well, since a member may give up. Its visit is a
//! duplicate once the team is complete without it.

use std::sync::Arc;

use huddle_model::route::Role;
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;

use super::MissionWorld;
use crate::log::{Standstill, VisitOutcome};
use crate::percept::{Observation, TaskState};

impl MissionWorld {
    /// The task at which a robot waits for a team, or works in one.
    pub(super) fn team_task(&self, node: ContainerId) -> Option<RequestId> {
        let body = &self.bodies[node.index()];
        (!body.status.company.is_empty()).then(|| self.log.visits[body.visit].task)
    }

    /// The tasks that wait for a team.
    pub(super) fn open_team_tasks(&self) -> impl Iterator<Item = RequestId> {
        let tasks = self.briefing.instance.request.ids();
        tasks.filter(|task| {
            self.tasks[task.index()] == TaskState::Open && self.briefing.needs_team(*task)
        })
    }

    /// Gives the places in the team of a task to some robots, in their order. Returns those that get
    /// one, and the places that are left in each role.
    pub(super) fn fill_team(
        &self,
        task: RequestId,
        robots: impl Iterator<Item = ContainerId>,
    ) -> (Vec<ContainerId>, Vec<usize>) {
        let roles = &self.briefing.teams[task.index()].roles;
        let mut vacancies = roles.iter().map(|role| role.robots).collect_vec();
        let mut members = Vec::new();
        for robot in robots {
            if let Some(role) = self.briefing.role(robot, task)
                && vacancies[role] > 0
            {
                vacancies[role] -= 1;
                members.push(robot);
            }
        }
        (members, vacancies)
    }

    /// A robot has come to an open task.
    pub(super) fn join(&mut self, node: ContainerId, task: RequestId) {
        self.gathered[task.index()].push(node);
        self.tell_company(task);
        let present = self.gathered[task.index()].clone();
        let (members, _) = self.fill_team(task, present.iter().copied());
        if members.len() < self.briefing.teams[task.index()].size() {
            return self.stay_until(node, None);
        }

        let surplus = present.into_iter().filter(|it| !members.contains(it));
        let surplus = surplus.collect_vec();
        for robot in &surplus {
            self.leave(*robot, VisitOutcome::Duplicate);
        }
        self.gathered[task.index()].clone_from(&members);
        self.tell_company(task);
        for member in &members {
            // This takes the end of its wait off the agenda.
            self.halt(*member);
        }
        self.begin_work(task, &members);
        for robot in surplus {
            self.pass(robot);
        }
    }

    /// A robot leaves before the task is done. If the team was complete, the others wait again.
    pub(super) fn leave_team(&mut self, node: ContainerId, task: RequestId) {
        let body = &self.bodies[node.index()];
        let was_complete = body.status.stay.is_some();
        let had_begun = body.status.work(self.now).is_some();
        let shift_ends = body.robot.and_then(|robot| robot.latest);
        let has_choice = body.is_up && shift_ends.is_none_or(|at| self.now < at);
        if has_choice && !had_begun {
            self.leave(node, VisitOutcome::GaveUp);
        } else {
            self.leave(node, VisitOutcome::Interrupted);
        }
        self.notify(node);
        self.gathered[task.index()].retain(|other| *other != node);
        if !was_complete {
            return self.tell_company(task);
        }

        for other in self.gathered[task.index()].clone() {
            if had_begun {
                self.leave(other, VisitOutcome::Interrupted);
            }
            self.body(other).status.stay = None;
        }
        // If its window has closed meanwhile, this disperses them.
        self.reopen(task);
        for other in self.gathered[task.index()].clone() {
            if had_begun {
                self.begin_visit(other, task);
            }
            // This takes the end of the work off the agenda.
            self.halt(other);
            self.stay_until(other, None);
        }
        self.tell_company(task);
    }

    /// Sends the robots on that wait at a task whose window has closed.
    pub(super) fn disperse(&mut self, task: RequestId) {
        for robot in std::mem::take(&mut self.gathered[task.index()]) {
            self.leave(robot, VisitOutcome::GaveUp);
            self.pass(robot);
        }
    }

    fn tell_company(&mut self, task: RequestId) {
        let company: Arc<[ContainerId]> = self.gathered[task.index()].as_slice().into();
        for robot in company.iter() {
            self.body(*robot).status.company = Arc::clone(&company);
            self.notify(*robot).push(Observation::Company(task));
        }
    }

    /// Who waits where, and for whom.
    pub(super) fn standstills(&self) -> Vec<Standstill> {
        let tasks = self.open_team_tasks();
        let tasks = tasks.filter(|task| !self.gathered[task.index()].is_empty());
        let tasks = tasks.collect_vec();
        let standstill = |&task: &RequestId| {
            let waiting = self.gathered[task.index()].clone();
            let (_, vacancies) = self.fill_team(task, waiting.iter().copied());
            let is_awaited = |robot: ContainerId| {
                let role = self.briefing.role(robot, task);
                role.is_some_and(|role| vacancies[role] > 0) && self.can_do(robot, task)
            };
            let mut elsewhere = Vec::new();
            for other in tasks.iter().filter(|other| **other != task) {
                let robots = self.gathered[other.index()].iter();
                elsewhere.extend(robots.filter(|it| is_awaited(**it)).map(|it| (*it, *other)));
            }
            let roles = self.briefing.teams[task.index()].roles.iter();
            let missing = roles.zip(&vacancies).map(|(role, robots)| Role {
                kind: role.kind.clone(),
                robots: *robots,
            });
            Standstill {
                task,
                waiting,
                missing: missing.filter(|role| role.robots > 0).collect(),
                elsewhere,
            }
        };
        tasks.iter().map(standstill).collect()
    }
}
