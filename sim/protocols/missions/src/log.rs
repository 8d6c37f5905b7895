//! What happened in a mission.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::route::{Place, Role, Route};
use huddle_model::time::Nanos;
use huddle_model::wording::{counted, list};
use huddle_model::{ContainerId, RequestId};
use huddle_problem::model::Instance;
use huddle_runtime::world::Transmission;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::Briefing;

/// The section of an outcome.
#[derive(Clone, Debug, Default)]
pub struct MissionLog {
    /// When the mission ended.
    pub ended_at: Nanos,
    /// Whether it has ended by itself, since nothing more could be done.
    pub is_completed: bool,
    /// When the last task was done, or a robot last drove towards its end point, whichever is later;
    /// `None` if the mission was not completed, or no task was done.
    pub makespan: Option<Nanos>,
    /// The tasks that are not done, in the order of the request.
    pub undone: Vec<(RequestId, Obstacle)>,
    /// Those among them that need a team, and for which too few robots are left.
    pub shortages: BTreeMap<RequestId, Shortage>,
    /// The robots that have set off, and are not at their end points.
    pub away: Vec<ContainerId>,
    /// The tasks at which robots wait for their teams at the end, in the order of the request.
    pub standstills: Vec<Standstill>,
    /// Why it was given up, if it was.
    pub given_up: Option<GivenUp>,
    /// By node: a waypoint at the start, at every change of motion, and at the end. On a map, there is
    /// also one at every node and every bend that it passes.
    pub trajectories: Vec<Vec<Waypoint>>,
    /// Whether distances are those of the edges of a map, and not those of the coordinates.
    pub is_on_map: bool,
    /// By node, where and when it could turn after the end: on a map, at the end of its edge.
    pub turning_points: Vec<Waypoint>,
    /// In the order of their arrivals.
    pub visits: Vec<Visit>,
    /// The positions of the visits that only the end of the log has interrupted.
    pub under_way: Vec<usize>,
    /// Every change of a planned route, in the order of time.
    pub routes: Vec<RouteChange>,
    /// Every change of a link that is not fixed, in the order of time.
    pub links: Vec<LinkChange>,
    /// What robots have learned of closed tasks, in the order of time.
    pub learned: Vec<Learned>,
    /// Messages, of which one to all neighbours counts once.
    pub transmissions: u64,
    /// More about them.
    pub radio: RadioLog,
    /// The use of the shared channel, if there is one.
    pub channel: Option<ChannelLog>,
}

/// What the radios of a mission have sent, and what they have not. A broadcast counts once.
#[derive(Clone, Debug, Default)]
pub struct RadioLog {
    /// The transmissions that have left their queues, by sender.
    pub transmissions_by_node: Vec<u64>,
    /// Their bytes, without the overhead of frames.
    pub transmitted_bytes: u64,
    /// The bytes of those that never left: their queue was full, their robot went down, or the mission
    /// ended.
    pub unsent_bytes: u64,
    /// The frames for which a queue had no room.
    pub dropped_frames: u64,
    /// The longest that a message has spent in a jitter, in a queue and on the air together.
    pub longest_delay: Nanos,
    /// When each frame was queued that had to wait for the shared channel, by the number of its
    /// transmission.
    pub queued_at: BTreeMap<u32, Nanos>,
}

impl RadioLog {
    pub(crate) fn new(nodes: usize) -> Self {
        Self {
            transmissions_by_node: vec![0; nodes],
            ..Self::default()
        }
    }

    pub(crate) fn count(&mut self, transmission: Transmission) {
        self.transmissions_by_node[transmission.sender.index()] += 1;
        self.transmitted_bytes += u64::from(transmission.bytes);
    }

    pub(crate) fn note_delay(&mut self, delay: Nanos) {
        self.longest_delay = self.longest_delay.max(delay);
    }
}

/// The use of a shared channel.
#[derive(Clone, Debug, Default)]
pub struct ChannelLog {
    /// The receptions that were lost to other frames, also to those of the receiver.
    pub collisions: u64,
    /// The largest share of the time since the earliest shift in which a node heard or sent a frame.
    pub busy: f64,
    /// The same over time, in intervals of equal length; the last one ends with the mission.
    pub load: Vec<ChannelLoad>,
}

/// The use of a shared channel in one interval.
#[derive(Clone, Copy, Debug)]
pub struct ChannelLoad {
    /// When the interval begins.
    pub from: Nanos,
    /// The largest share of it in which a node heard or sent a frame.
    pub busiest: f64,
    /// The mean of these shares.
    pub mean: f64,
    /// The receptions that were lost to other frames.
    pub collisions: u64,
}

/// Two nodes come into range, or leave it if they were in range. Before the first change, they are not.
#[derive(Clone, Copy, Debug)]
pub struct LinkChange {
    /// When they do.
    pub at: Nanos,
    /// In any order.
    pub ends: [ContainerId; 2],
}

/// A robot sees or is told that a task is done or expired.
#[derive(Clone, Copy, Debug)]
pub struct Learned {
    /// When it does.
    pub at: Nanos,
    /// The robot.
    pub robot: ContainerId,
    /// The task.
    pub task: RequestId,
}

/// Robots wait at a task for the rest of its team.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Standstill {
    /// The task.
    pub task: RequestId,
    /// In the order of their arrivals.
    pub waiting: Vec<ContainerId>,
    /// How many robots of each type are missing.
    pub missing: Vec<Role>,
    /// The robots that could take these places but wait elsewhere, each with that task.
    pub elsewhere: Vec<(ContainerId, RequestId)>,
}

impl Standstill {
    /// Who waits for whom, such as `A waits there for 1 more robot, while B waits at lift`.
    pub fn describe(&self, instance: &Instance) -> String {
        let waiters = |robots: &[ContainerId]| {
            let names = robots
                .iter()
                .map(|it| instance.container.name(*it).to_owned());
            let verb = if robots.len() == 1 { "waits" } else { "wait" };
            format!("{} {verb}", list(&names.collect_vec()))
        };
        let missing = self.missing.iter().map(|role| {
            let robots = counted(role.robots as u64, "more robot");
            match &role.kind {
                Some(kind) => format!("{robots} of the type {kind}"),
                None => robots,
            }
        });
        let missing = list(&missing.collect_vec());
        let mut text = format!("{} there for {missing}", waiters(&self.waiting));
        let groups = self.elsewhere.chunk_by(|one, other| one.1 == other.1);
        let groups = groups.map(|group| {
            let robots = group.iter().map(|(robot, _)| *robot).collect_vec();
            format!(
                "{} at {}",
                waiters(&robots),
                instance.request.name(group[0].1)
            )
        });
        if !self.elsewhere.is_empty() {
            text += &format!(", while {}", groups.format("; "));
        }
        text
    }
}

/// Too few robots can take the places in the team of a task.
#[derive(Clone, Debug)]
pub struct Shortage {
    /// When the task expired, or else the mission ended; `None` if they were too few from the start.
    pub at: Option<Nanos>,
    /// The robots that could do the task then.
    pub able: Vec<ContainerId>,
    /// The other robots of the types that are short.
    pub hindered: Vec<Hindrance>,
}

/// What keeps one robot from a task.
#[derive(Clone, Debug)]
pub struct Hindrance {
    /// The robot.
    pub robot: ContainerId,
    /// What it is.
    pub obstacle: Obstacle,
    /// If it is out of reach: the route straight to the task, with what is left of the shift and of
    /// `max_length`.
    pub route: Option<Route>,
    /// If a resource is used up: the tasks that have used it.
    pub served: Vec<RequestId>,
}

/// Why the world ends a mission that has tasks left.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GivenUp {
    /// No task appeared, was found or was done any more.
    Stalled,
    /// This robot has explored [`MAX_WAYPOINTS`] random waypoints.
    Explored(ContainerId),
    /// This robot has explored a map, and passed [`MAX_CORNERS`] nodes and bends.
    Roamed(ContainerId),
}

/// What has kept a task from being done. Where robots have different ones, the last in this order
/// counts, since that robot came closest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Obstacle {
    /// The run ended before it appeared.
    NotAppeared,
    /// The robot does not bid on it.
    NoBid,
    /// Under `reward`, its bid is not above 0.
    Worthless,
    /// Even a direct route from the robot's start is infeasible.
    OutOfReach,
    /// Nobody has sensed it, and it cannot be sensed from where robots explore.
    OutsideArea,
    /// Nobody has sensed it.
    Undiscovered,
    /// Its window has closed.
    Expired,
    /// The robot is down at the end.
    Down,
    /// The robot has too little left of a resource.
    UsedUp,
    /// The map has no way to it from where the robot is at the end.
    NoWayLeft,
    /// A direct route from where the robot is at the end is infeasible.
    NoLongerInReach,
    /// The robot could still do it, but its strategy has not taken it.
    NotTaken,
    /// It is on the robot's route at the end.
    Planned,
}

/// The most random waypoints of one robot. The log has them all, and no limit on time or messages
/// bounds their number.
pub const MAX_WAYPOINTS: u64 = 100_000;

/// The most nodes and bends of a map in the trajectory of a robot that explores, for the same reason.
pub const MAX_CORNERS: usize = 1_000_000;

/// A corner of a trajectory.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Waypoint {
    /// When the robot is there.
    pub at: Nanos,
    /// Where it is.
    pub place: Place,
    /// How far it has driven by then.
    pub driven: f64,
}

impl Waypoint {
    /// The point of a trajectory at a moment. Of several waypoints at that moment, it is the last.
    pub(crate) fn on(trajectory: &[Self], at: Nanos) -> Self {
        let passed = trajectory.partition_point(|waypoint| waypoint.at <= at);
        let from = trajectory[passed.saturating_sub(1)];
        match trajectory.get(passed) {
            Some(to) if from.at < at => from.towards(to, at),
            _ => Self { at, ..from },
        }
    }

    /// The point at a moment between this waypoint and a later one.
    fn towards(&self, to: &Self, at: Nanos) -> Self {
        let share = (at - self.at) as f64 / (to.at - self.at) as f64;
        Self {
            at,
            place: self.place.towards(to.place, share),
            driven: self.driven + share * (to.driven - self.driven),
        }
    }

    /// Whether a robot that goes straight from one waypoint to another passes this one in time.
    fn lies_between(&self, from: &Self, to: &Self) -> bool {
        if from.at == self.at || self.at == to.at {
            return false;
        }
        // Each of the times is rounded to a nanosecond.
        let tolerance = 2.0 * from.place.distance(to.place) / (to.at - from.at) as f64;
        from.towards(to, self.at).place.distance(self.place) <= tolerance
    }
}

/// A robot comes to a task.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Visit {
    /// The task.
    pub task: RequestId,
    /// The robot.
    pub robot: ContainerId,
    /// When it is there.
    pub arrived: Nanos,
    /// When it begins to work, if it does.
    pub started: Option<Nanos>,
    /// When it sets off for the destination of a delivery, if it does.
    pub left: Option<Nanos>,
    /// When the visit is over; a delivery is done at its destination.
    pub ended: Nanos,
    /// What came of it.
    pub outcome: VisitOutcome,
}

named! {
    /// What came of a visit.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum VisitOutcome {
        /// The robot did the task.
        Done = "done",
        /// Another robot had come first, or a whole team.
        Duplicate = "duplicate",
        /// The robot or a member of its team crashed, left, was stranded with its load, or came to
        /// the end of its shift or of the run.
        Interrupted = "interrupted",
        /// The window of the task had closed.
        Late = "late",
        /// The robot waited for a team, and left before the work began.
        GaveUp = "gave_up",
    }
}

/// From some moment on, a robot plans another route.
#[derive(Clone, Debug)]
pub struct RouteChange {
    /// That moment.
    pub at: Nanos,
    /// The robot.
    pub robot: ContainerId,
    /// The route that it set out on. The changes in which it only passes tasks share that, or a long
    /// route would take memory in the square of its length.
    pub(crate) planned: Arc<[RequestId]>,
    pub(crate) passed: usize,
}

impl RouteChange {
    /// Its tasks in order, with the one at which it is.
    pub fn tasks(&self) -> &[RequestId] {
        &self.planned[self.passed..]
    }
}

impl MissionLog {
    /// The log of a mission that has not begun.
    pub fn new(briefing: &Briefing) -> Self {
        let container = &briefing.instance.container;
        let start = |node| {
            vec![Waypoint {
                at: 0,
                place: briefing.start(node),
                driven: 0.0,
            }]
        };
        Self {
            trajectories: container.nodes().map(start).collect(),
            is_on_map: briefing.is_on_map(),
            radio: RadioLog::new(container.len()),
            ..Self::default()
        }
    }

    /// For each task that was done, the visit of the robot that came first.
    pub fn tasks_done(&self) -> impl Iterator<Item = &Visit> {
        self.done().unique_by(|visit| visit.task)
    }

    /// The visits in which a task was done; one for each member of a team.
    pub fn done(&self) -> impl Iterator<Item = &Visit> {
        self.visits
            .iter()
            .filter(|visit| visit.outcome == VisitOutcome::Done)
    }

    /// Where a node is at a moment.
    pub fn place(&self, node: ContainerId, at: Nanos) -> Place {
        Waypoint::on(&self.trajectories[node.index()], at).place
    }

    /// How far a node has driven by a moment.
    pub fn distance(&self, node: ContainerId, until: Nanos) -> f64 {
        let trajectory = &self.trajectories[node.index()];
        let there = Waypoint::on(trajectory, until);
        if self.is_on_map {
            return there.driven;
        }
        let passed = trajectory.partition_point(|waypoint| waypoint.at <= until);
        let last = trajectory[passed.saturating_sub(1)];
        last.driven + last.place.distance(there.place)
    }

    /// The waypoints that it takes to draw a trajectory. On a map, these are not the nodes that a robot
    /// passes in a straight line.
    pub fn corners(&self, node: ContainerId) -> Vec<Waypoint> {
        let mut corners: Vec<Waypoint> = Vec::new();
        for next in &self.trajectories[node.index()] {
            if let [.., from, last] = corners.as_slice()
                && self.is_on_map
                && last.lies_between(from, next)
            {
                corners.pop();
            }
            corners.push(*next);
        }
        corners
    }
}
