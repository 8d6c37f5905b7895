//! Which tasks a robot sees, and which robots it hears.

use std::sync::Arc;

use huddle_model::time::SECOND;
use huddle_model::{ContainerId, RequestId};
use huddle_problem::model::LinkId;

use super::{Change, MissionWorld};
use crate::leg::Leg;
use crate::log::LinkChange;
use crate::percept::{Observation, TaskState};

impl MissionWorld {
    /// Shows a robot a task that has changed since it last saw it: at once, or when it comes into
    /// view.
    #[inline]
    pub(super) fn watch_task(&mut self, node: ContainerId, task: RequestId) {
        let body = &self.bodies[node.index()];
        let state = self.tasks[task.index()];
        let is_news = state != TaskState::Hidden && body.seen[task.index()] != state;
        if !is_news || !body.is_up || body.robot.is_none() {
            return;
        }
        if body.status.stay.is_some_and(|stay| stay.task == task) {
            // Its status says so.
            return;
        }
        let site = Leg::standing(self.briefing.tasks[task.index()].place);
        let proximity = body
            .status
            .leg
            .proximity(&site, self.briefing.mission.sensing, self.now);
        if proximity.is_within {
            self.show(node, task, state);
        } else if let Some(at) = proximity.changes_at {
            let course = body.course;
            self.schedule(
                at,
                Change::Sight {
                    robot: node,
                    course,
                    task,
                },
            );
        }
    }

    /// Tells a node the state of a task, if it is up.
    pub(super) fn show(&mut self, node: ContainerId, task: RequestId, state: TaskState) {
        let body = self.body(node);
        if body.is_up {
            let is_new = body.seen[task.index()] == TaskState::Hidden;
            body.seen[task.index()] = state;
            self.discovered.insert(task.index());
            if is_new && state == TaskState::Open {
                self.patience.note_progress(self.now);
            }
            self.notify(node).push(Observation::Task(task, state));
        }
    }

    pub(super) fn watch_links(&mut self, node: ContainerId) {
        for link in self.briefing.instance.container.links(node) {
            self.watch_link(link);
        }
    }

    /// Brings a link up to date, and schedules its next change.
    pub(super) fn watch_link(&mut self, link: LinkId) {
        let Some(mut range) = self.briefing.mission.range else {
            return;
        };
        if self.fixed.contains(link as usize) {
            return;
        }
        let [one, other] = self.ends(link);
        if self.log.is_on_map {
            // The time at each node is rounded, and robots that follow each other at exactly this
            // distance must not lose their link by that.
            let robots = [one, other].map(|node| self.bodies[node.index()].robot);
            range += robots.iter().flatten().map(|it| it.speed).sum::<f64>() / SECOND as f64;
        }
        let leg = |node: ContainerId| &self.bodies[node.index()].status.leg;
        let proximity = leg(one).proximity(leg(other), range, self.now);
        if let Some(at) = proximity.changes_at {
            let courses = self.courses_at(link);
            self.schedule(at, Change::Range { link, courses });
        }
        if proximity.is_within == self.linked.contains(link as usize) {
            return;
        }
        self.linked.toggle(link as usize);
        self.linked
            .toggle(self.briefing.instance.container.reverse(link) as usize);
        self.log.links.push(LinkChange {
            at: self.now,
            ends: [one, other],
        });
        if proximity.is_within {
            self.tell_ends(link, Observation::NeighbourUp);
        } else {
            self.tell_ends(link, Observation::NeighbourDown);
        }
    }

    /// Tells a node of all that it can hear, and them of it.
    pub(super) fn tell_neighbours(
        &mut self,
        node: ContainerId,
        news: fn(ContainerId) -> Observation,
    ) {
        let briefing = Arc::clone(&self.briefing);
        for link in briefing.instance.container.links(node) {
            if self.linked.contains(link as usize) {
                self.tell_ends(link, news);
            }
        }
    }

    /// Tells the ends of a link of each other. A node that is down is nobody's neighbour.
    fn tell_ends(&mut self, link: LinkId, news: fn(ContainerId) -> Observation) {
        let [one, other] = self.ends(link);
        if self.body(one).is_up && self.body(other).is_up {
            self.notify(one).push(news(other));
            self.notify(other).push(news(one));
        }
    }

    fn ends(&self, link: LinkId) -> [ContainerId; 2] {
        let container = &self.briefing.instance.container;
        [
            container.target(container.reverse(link)),
            container.target(link),
        ]
    }

    /// A number that rises whenever an end of a link changes its course.
    pub(super) fn courses_at(&self, link: LinkId) -> u64 {
        self.ends(link)
            .iter()
            .map(|node| self.bodies[node.index()].course)
            .sum()
    }
}
