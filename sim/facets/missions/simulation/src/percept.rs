//! What passes between the world and the pilot of a robot.

use huddle_model::route::Robot;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};

use crate::leg::Leg;

/// All that a robot has perceived since its last step.
pub struct Percept {
    pub status: Status,
    pub observations: Vec<Observation>,
}

/// What a robot is doing.
#[derive(Clone, Copy, Debug)]
pub struct Status {
    pub leg: Leg,
    pub stay: Option<Stay>,
}

/// A robot is at a task that nobody else has taken, and waits or works.
#[derive(Clone, Copy, Debug)]
pub struct Stay {
    pub task: RequestId,
    pub starts: Nanos,
    pub ends: Nanos,
}

impl Status {
    /// The stay, if the work has begun.
    pub fn work(&self, now: Nanos) -> Option<Stay> {
        self.stay.filter(|stay| stay.starts <= now)
    }

    /// The robot as it can set off anew: at once, or after its work.
    pub fn when_free(&self, robot: Robot, now: Nanos) -> Robot {
        self.leg
            .robot_at(robot, self.work(now).map_or(now, |work| work.ends.max(now)))
    }
}

#[derive(Clone, Copy, Debug)]
pub enum Observation {
    /// The robot is switched on, and has no route.
    Started,
    Task(RequestId, TaskState),
    NeighbourUp(ContainerId),
    NeighbourDown(ContainerId),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TaskState {
    /// It has not appeared, or a robot has not seen it.
    Hidden,
    Open,
    /// A robot is there, and will be done at this time.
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
    pub transmissions: u64,
}
