//! What passes between the world and the pilot of a robot.

use std::sync::Arc;

use huddle_model::route::{Place, Robot};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};

use crate::leg::Leg;
use crate::log::{Visit, VisitOutcome, Waypoint};

/// All that a robot has perceived since its last step.
pub struct Percept {
    pub status: Status,
    pub observations: Vec<Observation>,
    /// `None` without a shared channel.
    pub queue: Option<Queue>,
}

/// What a robot knows of its radio on a shared channel.
#[derive(Clone, Copy, Debug)]
pub struct Queue {
    /// Its frames that wait, or are on the air.
    pub frames: usize,
    /// When they will have left, if no other robot sends.
    pub empty_at: Nanos,
    /// Whether it has just got the channel that it [asked](Action::asks_for_channel) for.
    pub is_clear_to_send: bool,
}

/// What a robot is doing.
#[derive(Clone, Debug)]
pub struct Status {
    pub leg: Leg,
    pub stay: Option<Stay>,
    /// The robots at the task of its team, with itself, in the order of their arrivals.
    pub company: Arc<[ContainerId]>,
    pub has_done_a_task: bool,
    /// The tasks that it has done, if tasks use up resources.
    pub served: Arc<[RequestId]>,
}

/// A robot is at a task that nobody else has taken, with its whole team if it needs one. It waits
/// for the window, works, or carries the load.
#[derive(Clone, Copy, Debug)]
pub struct Stay {
    pub task: RequestId,
    pub starts: Nanos,
    /// When the `duration` is over.
    pub leaves: Nanos,
    pub delivery: Option<Delivery>,
}

/// The trip from the place of a task to its destination.
#[derive(Clone, Copy, Debug)]
pub struct Delivery {
    /// The robot at the destination.
    pub end: Waypoint,
    /// From then on, the robot cannot turn away.
    pub has_begun: bool,
}

impl Stay {
    /// When the task will be done.
    pub fn ends(&self) -> Nanos {
        self.delivery.map_or(self.leaves, |it| it.end.at)
    }
}

impl Status {
    /// A robot at the start of a mission.
    pub fn at(place: Place) -> Self {
        Self {
            leg: Leg::standing(place),
            stay: None,
            company: Arc::default(),
            has_done_a_task: false,
            served: Arc::default(),
        }
    }

    /// The stay, if the work has begun.
    pub fn work(&self, now: Nanos) -> Option<Stay> {
        self.stay.filter(|stay| stay.starts <= now)
    }

    /// Puts the task whose load it carries at the front of a route, since a carrier cannot turn away.
    pub fn keep_load(&self, route: &mut Vec<RequestId>) {
        if let Some(Stay { task, delivery, .. }) = self.stay
            && delivery.is_some_and(|it| it.has_begun)
            && route.first() != Some(&task)
        {
            route.retain(|other| *other != task);
            route.insert(0, task);
        }
    }

    /// Whether it waits or works at a task.
    pub fn is_at_task(&self) -> bool {
        self.stay.is_some() || !self.company.is_empty()
    }

    /// Completes the entry of the visit at which it is.
    pub fn end_visit(&self, visit: &mut Visit, now: Nanos, outcome: VisitOutcome) {
        visit.started = self.work(now).map(|work| work.starts);
        visit.ended = now;
        visit.outcome = outcome;
    }

    /// The robot as it can set off anew: at once, at the end of its edge, or after its work.
    pub fn when_free(&self, robot: Robot, now: Nanos) -> Robot {
        let work = self.work(now);
        let free_at = work.map_or(now, |work| work.ends().max(now));
        let mut robot = match work.and_then(|work| work.delivery) {
            Some(delivery) => Leg::resting(delivery.end).robot_at(robot, free_at),
            None => self.leg.robot_at(robot, free_at),
        };
        // As on a planned route, a task at its very start sets it off, too.
        robot.has_set_off |= self.has_done_a_task || work.is_some();
        robot
    }

    /// The tasks that will have used up resources when it is free.
    pub fn served_when_free(&self, now: Nanos) -> Vec<RequestId> {
        let work = self.work(now).map(|work| work.task);
        self.served.iter().copied().chain(work).collect()
    }
}

#[derive(Clone, Copy, Debug)]
pub enum Observation {
    /// The robot is switched on, and has no route.
    Started,
    Task(RequestId, TaskState),
    /// A robot has come to the task at which this one waits for a team, or has left it.
    Company(RequestId),
    NeighbourUp(ContainerId),
    NeighbourDown(ContainerId),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TaskState {
    /// It has not appeared, or a robot has not seen it.
    Hidden,
    Open,
    /// A robot or its whole team is there, and will be done at this time.
    InWork(Nanos),
    Done,
    Expired,
}

impl TaskState {
    pub fn is_closed(self) -> bool {
        matches!(self, Self::Done | Self::Expired)
    }
}

/// What a robot has done in one step.
pub struct Action {
    /// Its route, if that has changed.
    pub route: Option<Vec<RequestId>>,
    /// Whether it wants to be told when it is clear to send.
    pub asks_for_channel: bool,
    /// For how long it holds a message back before it does so.
    pub jitter: Option<Nanos>,
    /// The tasks of which it has learned that they are done or expired, for the log alone.
    pub closed: Vec<RequestId>,
    /// The delay of a timer that it has set, if that is its longest so far.
    pub longest_timer: Option<Nanos>,
}
