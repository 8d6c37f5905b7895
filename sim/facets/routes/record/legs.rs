//! The paths on a map between the stops of routes. Each is stored once, however many routes have it.

use std::collections::BTreeMap;
use std::fmt;

use huddle_problem::model::route::{Map, Place, Task};
use huddle_problem::model::{ContainerId, Instance};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::polyline::{FINE, Resolution, offset};
use super::{Corner, bounds_of, flat, tasks_of};

/// Beyond this many corners of all legs, only those of the outcome are added.
const MAX_CORNERS: usize = 60_000;

/// Where a leg begins or ends. Robots and tasks are given by their positions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stop {
    /// The start of a robot.
    Start(usize),
    /// The place of a task.
    Task(usize),
    /// The destination of a delivery.
    Destination(usize),
    /// The end point of a robot.
    End(usize),
    /// Where a robot of a mission last is under the route that has this position among its own.
    Underway(usize, usize),
}

impl fmt::Display for Stop {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Start(robot) => write!(formatter, "r{robot}"),
            Self::Task(task) => write!(formatter, "t{task}"),
            Self::Destination(task) => write!(formatter, "d{task}"),
            Self::End(robot) => write!(formatter, "e{robot}"),
            Self::Underway(robot, route) => write!(formatter, "r{robot}.{route}"),
        }
    }
}

/// The corners of each leg, by its two stops, such as `r0 t7`. A leg without a way has none.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Legs(BTreeMap<String, Vec<Corner>>);

impl Legs {
    /// The corners of a leg, if it is recorded.
    pub fn get(&self, from: Stop, to: Stop) -> Option<&[Corner]> {
        self.0.get(&key(from, to)).map(Vec::as_slice)
    }
}

fn key(from: Stop, to: Stop) -> String {
    format!("{from} {to}")
}

/// Collects the legs of routes, the most important first.
pub struct LegsBuilder<'a> {
    problem: &'a Instance,
    map: &'a Map,
    tasks: Vec<Option<Task>>,
    resolution: Resolution,
    corners: usize,
    legs: Legs,
}

impl<'a> LegsBuilder<'a> {
    /// `None` without a map that can be drawn.
    pub fn new(problem: &'a Instance) -> Option<Self> {
        let map = problem.travel().map().filter(|map| map.has_coordinates())?;
        Some(Self {
            problem,
            map,
            tasks: tasks_of(problem).collect(),
            resolution: Resolution::new(bounds_of(map), FINE),
            corners: 0,
            legs: Legs::default(),
        })
    }

    /// Whether routes that are not part of the outcome should be left out from now on.
    pub fn is_full(&self) -> bool {
        self.corners >= MAX_CORNERS
    }

    /// Adds the legs of a planned route, from the start of its robot to its end point.
    pub fn add_route(&mut self, robot: usize, tasks: &[usize]) {
        if let Some(first) = tasks.first() {
            self.add(Stop::Start(robot), Stop::Task(*first));
            if let Some(last) = self.add_tasks(tasks) {
                self.add(last, Stop::End(robot));
            }
        }
    }

    /// Adds the legs from the first of some tasks on. Returns the last stop.
    pub fn add_tasks(&mut self, tasks: &[usize]) -> Option<Stop> {
        let stops = tasks
            .iter()
            .flat_map(|it| [Stop::Task(*it), Stop::Destination(*it)]);
        let stops = stops
            .filter(|stop| self.node(*stop).is_some())
            .collect_vec();
        for [from, to] in stops.array_windows() {
            self.add(*from, *to);
        }
        stops.last().copied()
    }

    /// Adds the rest of the way of a robot, which begins with some corners up to a node.
    pub fn add_rest(&mut self, [from, to]: [Stop; 2], mut corners: Vec<Place>) {
        let next = corners.last().and_then(|place| place.node);
        let ends = next.zip(self.node(to));
        if let Some(path) = ends.and_then(|(next, goal)| self.map.path(next, goal)) {
            corners.extend(self.map.polyline(&path));
            self.insert(key(from, to), &corners);
        }
    }

    /// The same for a robot at a place after a node, if that lies on the shortest path from there.
    pub fn add_rest_after(&mut self, stops: [Stop; 2], passed: u32, place: Place) {
        let goal = self.node(stops[1]);
        let path = goal.and_then(|goal| self.map.path(passed, goal));
        let path = path.unwrap_or_default();
        let edge = self.map.polyline(&path[..path.len().min(2)]);
        let is_on = |[from, to]: &[Place; 2]| {
            offset(flat(&place), flat(from), flat(to)) <= self.resolution.tolerance
        };
        if let Some(behind) = edge.array_windows().position(is_on) {
            self.add_rest(stops, [&[place], &edge[behind + 1..]].concat());
        }
    }

    /// The legs.
    pub fn finish(self) -> Legs {
        self.legs
    }

    fn add(&mut self, from: Stop, to: Stop) {
        let key = key(from, to);
        if let Some((from, to)) = self.node(from).zip(self.node(to))
            && !self.legs.0.contains_key(&key)
        {
            let path = self.map.path(from, to).unwrap_or_default();
            self.insert(key, &self.map.polyline(&path));
        }
    }

    fn insert(&mut self, key: String, corners: &[Place]) {
        let corners = self
            .resolution
            .simplify(&corners.iter().map(flat).collect_vec());
        // Even a leg without corners takes space.
        self.corners += corners.len() + 1;
        self.legs.0.insert(key, corners);
    }

    fn node(&self, stop: Stop) -> Option<u32> {
        let robot = |robot| {
            let host = self.problem.container.host(ContainerId::at(robot));
            self.problem.robot(host)
        };
        match stop {
            Stop::Start(position) => robot(position)?.place.node,
            Stop::End(position) => robot(position)?.end?.node,
            Stop::Task(task) => self.tasks[task]?.place.node,
            Stop::Destination(task) => self.tasks[task]?.destination?.node,
            Stop::Underway(..) => None,
        }
    }
}
