//! The way of a robot on a map, with its times.

use std::iter::once;

use huddle_model::route::{Map, Place, Robot};
use huddle_model::time::{Nanos, SECOND};
use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};

use crate::log::Waypoint;

/// The nodes and bends that a robot passes. It may begin on an edge, and ends at a node.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Path {
    /// Times and distances count from the first one.
    waypoints: Vec<Waypoint>,
    /// How fast its coordinates change at most, per second. That is more than the speed of the robot
    /// where an edge is shorter than it looks, and infinite if one has the length 0.
    top_speed: f64,
}

impl Path {
    /// A path that only has its first place.
    pub fn at(place: Place) -> Self {
        let start = Waypoint {
            at: 0,
            place,
            driven: 0.0,
        };
        Self {
            waypoints: vec![start],
            top_speed: 0.0,
        }
    }

    /// Goes on along a shortest path to a node, if there is one.
    ///
    /// Each node is timed backwards from the target. So a robot that plans anew at any of them finds
    /// the same time of arrival, to the nanosecond.
    pub fn extend(&mut self, map: &Map, robot: &Robot, target: Place) {
        let start = self.end();
        let ends = start.place.node.zip(target.node);
        let (from, to) = ends.expect("trips begin and end at nodes");
        let nodes = map.path_once(from, to).unwrap_or_default();
        let mut edges = Vec::with_capacity(nodes.len());
        let mut total = 0.0;
        for &[from, to] in nodes.array_windows().rev() {
            edges.push((from, to, total));
            total += map.edge(from, to).expect("a path follows edges").length;
        }
        let arrives = start.at.saturating_add(robot.travel_time(total));
        for (from, to, left) in edges.into_iter().rev() {
            let node = Waypoint {
                at: arrives - robot.travel_time(left),
                place: map.place(to),
                driven: start.driven + (total - left),
            };
            self.add_bends(map.bends(from, to), node);
            self.push(node);
        }
    }

    /// Spreads the time and the length of an edge evenly over its bends.
    fn add_bends(&mut self, bends: &[Place], to: Waypoint) {
        let from = self.end();
        let corners = chain!(once(&from.place), bends, once(&to.place));
        let pieces = corners.tuple_windows().map(|(a, b)| a.distance(*b));
        let whole: f64 = pieces.clone().sum();
        let mut passed = 0.0;
        for (place, piece) in bends.iter().zip(pieces) {
            passed += piece;
            let share = if whole > 0.0 { passed / whole } else { 0.0 };
            let time = to.at - from.at;
            self.push(Waypoint {
                at: from.at + time.min((share * time as f64).round() as Nanos),
                place: *place,
                driven: from.driven + share * (to.driven - from.driven),
            });
        }
    }

    fn push(&mut self, waypoint: Waypoint) {
        let last = self.end();
        let seconds = (waypoint.at - last.at) as f64 / SECOND as f64;
        // `max` ignores the 0/0 of two waypoints at one place and time.
        let speed = last.place.distance(waypoint.place) / seconds;
        self.top_speed = self.top_speed.max(speed);
        self.waypoints.push(waypoint);
    }

    pub fn top_speed(&self) -> f64 {
        self.top_speed
    }

    pub fn end(&self) -> Waypoint {
        self.waypoints[self.waypoints.len() - 1]
    }

    /// The waypoints that it has passed after some time; at least the first.
    pub fn until(&self, elapsed: Nanos) -> &[Waypoint] {
        &self.waypoints[..self.waypoints.partition_point(|it| it.at <= elapsed)]
    }

    /// The waypoints between which it is, before its end.
    pub fn piece(&self, elapsed: Nanos) -> [Waypoint; 2] {
        let next = self.until(elapsed).len();
        [self.waypoints[next - 1], self.waypoints[next]]
    }

    pub fn waypoint(&self, elapsed: Nanos) -> Waypoint {
        Waypoint::on(&self.waypoints, elapsed)
    }

    /// The waypoints after some time, up to the next node. At a node, that is the only one.
    fn up_to_node(&self, elapsed: Nanos) -> &[Waypoint] {
        let next = self.until(elapsed).len();
        let last = &self.waypoints[next - 1..next];
        if next == self.waypoints.len() || last[0].at == elapsed && last[0].place.node.is_some() {
            return last;
        }
        let mut edges = self.waypoints[next..].split_inclusive(|it| it.place.node.is_some());
        edges.next().expect("a path ends at a node")
    }

    pub fn next_node(&self, elapsed: Nanos) -> Waypoint {
        let way = self.up_to_node(elapsed);
        way[way.len() - 1]
    }

    /// The path from where it is after some time to the end of that edge; `None` at a node.
    pub fn rest_of_edge(&self, elapsed: Nanos) -> Option<Self> {
        let here = self.waypoint(elapsed);
        if here.place.node.is_some() {
            return None;
        }
        let mut rest = Self::at(here.place);
        for waypoint in self.up_to_node(elapsed) {
            rest.push(Waypoint {
                at: waypoint.at - elapsed,
                place: waypoint.place,
                driven: waypoint.driven - here.driven,
            });
        }
        Some(rest)
    }

    /// For how long a robot drives that has some range left. It still reaches a waypoint that is
    /// further by the `tolerance`.
    pub fn time_for(&self, range: f64, tolerance: f64) -> Nanos {
        let range = range.max(0.0);
        let is_reached = |it: &Waypoint| it.driven <= range + tolerance;
        let reached = self.waypoints.partition_point(is_reached);
        let last = self.waypoints[reached - 1];
        match self.waypoints.get(reached) {
            Some(next) if range > last.driven + tolerance => {
                let share = (range - last.driven) / (next.driven - last.driven);
                last.at + (share * (next.at - last.at) as f64) as Nanos
            }
            _ => last.at,
        }
    }
}
