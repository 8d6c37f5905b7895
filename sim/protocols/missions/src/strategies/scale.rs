//! How long things take in a mission. Time-outs and weights follow from that, so that they suit any
//! unit of length and any speed.

use huddle_model::RequestId;
use huddle_model::route::{Map, Place, Robot, Task, Travel};
use huddle_model::time::{Nanos, SECOND};

use crate::territory::Territory;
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
        let tasks = tasks.inspect(|task| has_teams |= briefing.needs_team(*task));
        let span = briefing.fleet.span(briefing, tasks);
        Self {
            crossing: (span / briefing.fleet.least_speed * SECOND as f64) as Nanos,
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
    /// The longest trips on a map.
    spans: Option<Spans>,
}

/// The longest trips on a map, of those that have a way. Tasks are given by their positions.
#[derive(Debug)]
struct Spans {
    /// Between the places of the fleet.
    fleet: f64,
    /// Between a task and these places, or from a waypoint to it.
    to_fleet: Vec<f64>,
    /// Between a task and any other one.
    to_tasks: Vec<f64>,
    /// By how much the coordinates of a robot change at most, for each unit that it drives.
    stretch: f64,
}

impl Fleet {
    pub fn new(robots: impl Iterator<Item = Robot>, area: Option<Area>) -> Self {
        let mut fleet = Self {
            places: area.iter().flat_map(|area| area.corners()).collect(),
            least_speed: f64::INFINITY,
            spans: None,
        };
        for robot in robots {
            fleet.places.push(robot.place);
            fleet.places.extend(robot.end);
            fleet.least_speed = fleet.least_speed.min(robot.speed);
        }
        fleet
    }

    /// The same fleet on a map.
    pub fn on_map(self, travel: &Travel, tasks: &[Task], territory: Option<&Territory>) -> Self {
        let to_fleet = |task: &Task| {
            let explored = territory.into_iter().flat_map(Territory::places);
            let starts = self.places.iter().copied().chain(explored);
            let there = starts.map(|from| travel.distance(from, task.place));
            let ends = self.places.iter();
            let back = ends.map(|to| travel.distance(task.last_place(), *to));
            longest(there.chain(back).chain([travel.carried(task)]))
        };
        let to_tasks = |task| longest(tasks.iter().flat_map(|other| trips(travel, task, other)));
        let spans = Spans {
            fleet: travel.span(&self.places),
            to_fleet: tasks.iter().map(to_fleet).collect(),
            to_tasks: tasks.iter().map(to_tasks).collect(),
            stretch: travel.map().map_or(1.0, |map| stretch(map)),
        };
        Self {
            spans: Some(spans),
            ..self
        }
    }

    /// No trip between its places and some tasks is longer, unless it has no way. That does not depend
    /// on any other task.
    pub fn span(&self, briefing: &Briefing, tasks: impl Iterator<Item = RequestId>) -> f64 {
        let tasks = tasks.map(|task| &briefing.tasks[task.index()]);
        let Some(spans) = &self.spans else {
            let places = tasks.flat_map(Task::places);
            return Place::diagonal(places.chain(self.places.iter().copied()));
        };
        let tasks: Vec<&Task> = tasks.collect();
        let to_fleet = tasks.iter().map(|it| spans.to_fleet[it.request.index()]);
        let mut span = to_fleet.fold(spans.fleet, f64::max);
        for task in &tasks {
            // This spares most of the pairs.
            if spans.to_tasks[task.request.index()] > span {
                let trips = tasks
                    .iter()
                    .flat_map(|it| trips(briefing.travel(), task, it));
                span = span.max(longest(trips));
            }
        }
        span
    }

    /// How far a robot gets at most in a straight line, while it drives some length.
    pub fn displacement(&self, length: f64) -> f64 {
        self.spans.as_ref().map_or(length, |it| it.stretch * length)
    }
}

/// The lengths of the trips from the end of each task to the other.
fn trips(travel: &Travel, one: &Task, other: &Task) -> [f64; 2] {
    [(one, other), (other, one)].map(|(from, to)| travel.distance(from.last_place(), to.place))
}

fn longest(lengths: impl Iterator<Item = f64>) -> f64 {
    lengths.filter(|it| it.is_finite()).fold(0.0, f64::max)
}

/// The largest ratio of the drawn length of an edge to its own.
fn stretch(map: &Map) -> f64 {
    let ratios = map.edges().map(|edge| {
        let corners = map.polyline(&[edge.from, edge.to]);
        let pieces = corners.array_windows().map(|[from, to]| from.distance(*to));
        pieces.sum::<f64>() / edge.length
    });
    ratios.fold(0.0, f64::max)
}
