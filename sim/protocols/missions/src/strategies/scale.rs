//! How long things take in a mission. Time-outs and weights follow from that, so that they suit any
//! unit of length and any speed.

use huddle_model::RequestId;
use huddle_model::route::{Place, Robot};
use huddle_model::time::{Nanos, SECOND};

use crate::{Area, Briefing, Onboard};

/// A time slot lasts at least this many beacons.
const SLOT_BEACONS: u64 = 16;

/// Robots that know the same tasks have the same scale.
#[derive(Clone, Copy)]
pub struct Scale {
    /// The longest time that a robot needs from one place to another.
    pub crossing: Nanos,
    /// Whether any of the tasks needs a team.
    pub has_teams: bool,
    beacon: Nanos,
}

impl Scale {
    /// The scale of the fleet with some tasks.
    pub fn of(briefing: &Briefing, tasks: impl Iterator<Item = RequestId>) -> Self {
        let mut has_teams = false;
        let places = tasks.map(|task| {
            has_teams |= briefing.needs_team(task);
            briefing.tasks[task.index()].place
        });
        let diagonal = Place::diagonal(places.chain(briefing.fleet.places.iter().copied()));
        Self {
            crossing: (diagonal / briefing.fleet.least_speed * SECOND as f64) as Nanos,
            has_teams,
            beacon: briefing.mission.beacon,
        }
    }

    /// The scale of the tasks that a robot has learned of.
    pub fn known_to(robot: &Onboard) -> Self {
        Self::of(&robot.briefing, robot.known_tasks())
    }

    /// A time in which all robots can get to any task. It is rounded up to a power of two, so that it
    /// is mostly the same for robots that know different tasks.
    pub fn slot(self) -> Nanos {
        let least = self.beacon.saturating_mul(SLOT_BEACONS);
        let length = self.crossing.saturating_mul(2).max(least);
        length.checked_next_power_of_two().unwrap_or(Nanos::MAX)
    }
}

/// What all robots know of their fleet before they set off.
#[derive(Debug)]
pub struct Fleet {
    /// Where robots may be without a task: their starts, their end points, and the corners of the area.
    places: Vec<Place>,
    least_speed: f64,
}

impl Fleet {
    pub fn new(robots: impl Iterator<Item = Robot>, area: Option<Area>) -> Self {
        let mut fleet = Self {
            places: area.iter().flat_map(|area| area.corners()).collect(),
            least_speed: f64::INFINITY,
        };
        for robot in robots {
            fleet.places.push(robot.place);
            fleet.places.extend(robot.end);
            fleet.least_speed = fleet.least_speed.min(robot.speed);
        }
        fleet
    }
}
