//! The motion of a robot between two changes of course: a straight [`Line`], or a [`Path`] on a map.

mod line;
mod path;

use std::sync::Arc;

use huddle_model::route::{Map, Place, Robot, Travel};
use huddle_model::time::{Nanos, SECOND};
use serde::{Deserialize, Serialize};

use self::line::Line;
pub use self::line::Proximity;
use self::path::Path;
use crate::log::Waypoint;

/// A journey may exceed what a robot has left by this share of its whole range, which comes from
/// rounding.
const ROUNDING: f64 = 1e-11;

/// A journey at a constant speed, after which the robot stands.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Leg {
    pub from: Place,
    pub to: Place,
    pub departs: Nanos,
    pub arrives: Nanos,
    /// How far the robot had driven before.
    pub driven: f64,
    /// Its way on a map, unless it stands on a node. The path goes on after `to` if the robot stops
    /// short of its target.
    path: Option<Arc<Path>>,
}

impl Leg {
    /// Standing at a place from the beginning.
    pub fn standing(place: Place) -> Self {
        Self::resting(Waypoint {
            at: 0,
            place,
            driven: 0.0,
        })
    }

    /// Standing at a waypoint from its time on. On a map, it must be a node.
    pub fn resting(Waypoint { at, place, driven }: Waypoint) -> Self {
        Self {
            from: place,
            to: place,
            departs: at,
            arrives: at,
            driven,
            path: None,
        }
    }

    /// The leg of a robot that stops at a moment of this one.
    pub fn stopped(&self, now: Nanos) -> Self {
        let rest = |path: &Arc<Path>| path.rest_of_edge(self.elapsed(now)).map(Arc::new);
        Self {
            path: self.path.as_ref().and_then(rest),
            ..Self::resting(self.waypoint(now))
        }
    }

    /// The leg of a robot that turns towards a place, and gets as far as its range and its shift allow.
    /// On a map, it first finishes its edge, and stays at the end of that if there is no way.
    pub fn turned(&self, travel: &Travel, robot: &Robot, target: Place, now: Nanos) -> Self {
        let stop = self.stopped(now);
        match travel.map() {
            Some(map) => stop.along(map, robot, target),
            None => stop.straight(robot, target),
        }
    }

    fn straight(mut self, robot: &Robot, target: Place) -> Self {
        let distance = self.from.distance(target);
        let mut length = distance;
        if let Some(max) = robot.max_length
            && self.driven + distance > max * (1.0 + ROUNDING)
        {
            length = (max - self.driven).max(0.0);
        }
        self.arrives = self.departs.saturating_add(robot.travel_time(length));
        if let Some(latest) = robot.latest
            && self.arrives > latest
        {
            self.arrives = latest;
            length = robot.speed * (latest - self.departs) as f64 / SECOND as f64;
        }
        self.to = if length < distance {
            self.from.towards(target, length / distance)
        } else {
            target
        };
        self
    }

    fn along(self, map: &Map, robot: &Robot, target: Place) -> Self {
        let start = self.path.map(Arc::unwrap_or_clone);
        let mut path = start.unwrap_or_else(|| Path::at(self.from));
        path.extend(map, robot, target);
        let mut time = path.end().at;
        if let Some(max) = robot.max_length {
            time = path.time_for(max - self.driven, max * ROUNDING);
        }
        let arrives = self.departs.saturating_add(time);
        let arrives = arrives.min(robot.latest.unwrap_or(Nanos::MAX));
        Self {
            to: path.waypoint(arrives - self.departs).place,
            arrives,
            path: Some(Arc::new(path)),
            ..self
        }
    }

    pub fn is_moving(&self) -> bool {
        // A path can lead back to where it began.
        self.from != self.to || self.path.is_some() && self.departs < self.arrives
    }

    /// Whether the robot has left the beginning of the leg by some moment.
    pub fn has_moved(&self, now: Nanos) -> bool {
        self.place(now) != self.from || self.path.is_some() && self.elapsed(now) > 0
    }

    /// For how long it has driven on this leg.
    fn elapsed(&self, now: Nanos) -> Nanos {
        now.min(self.arrives).saturating_sub(self.departs)
    }

    #[inline]
    pub fn place(&self, now: Nanos) -> Place {
        match &self.path {
            Some(path) => path.waypoint(self.elapsed(now)).place,
            // It stands on a node.
            None if self.to.node.is_some() => self.to,
            None => self.chord().place(now),
        }
    }

    /// Where the robot is, and how far it has driven in all.
    #[inline]
    pub fn waypoint(&self, now: Nanos) -> Waypoint {
        let (place, length) = if let Some(path) = &self.path {
            let waypoint = path.waypoint(self.elapsed(now));
            (waypoint.place, waypoint.driven)
        } else {
            let place = self.place(now);
            (place, self.from.distance(place))
        };
        Waypoint {
            at: now,
            place,
            driven: self.driven + length,
        }
    }

    /// Where and when the robot can turn next: at once, or on a map at the end of its edge.
    #[inline]
    pub fn turning_point(&self, now: Nanos) -> Waypoint {
        let Some(path) = &self.path else {
            return self.waypoint(now);
        };
        let elapsed = self.elapsed(now);
        let node = path.next_node(elapsed);
        Waypoint {
            at: now.saturating_add(node.at.saturating_sub(elapsed)),
            place: node.place,
            driven: self.driven + node.driven,
        }
    }

    /// A robot on this leg, as it can set off anew at a moment. If its range ends before the end of its
    /// edge, its `max_length` is negative.
    #[inline]
    pub fn robot_at(&self, robot: Robot, now: Nanos) -> Robot {
        let Waypoint { at, place, driven } = self.turning_point(now);
        let is_on_map = place.node.is_some();
        let left = |max: f64| {
            if is_on_map && driven > max * (1.0 + ROUNDING) {
                return max - driven;
            }
            (max - driven).max(0.0)
        };
        Robot {
            place,
            // An edge can have the length 0.
            has_set_off: robot.has_set_off || driven > 0.0 || place.node != robot.place.node,
            earliest: robot.earliest.max(at),
            max_length: robot.max_length.map(left),
            ..robot
        }
    }

    /// Adds the way up to a moment to a trajectory that reaches to the beginning of this leg.
    pub fn trace(&self, now: Nanos, trajectory: &mut Vec<Waypoint>) {
        let mut add = |mut waypoint: Waypoint| {
            let last = trajectory.last().expect("a trajectory has its start");
            if self.path.is_none() {
                waypoint.driven = last.driven + last.place.distance(waypoint.place);
            }
            // A leg of less than a nanosecond still counts towards the distance.
            if last.at < waypoint.at || last.place != waypoint.place {
                trajectory.push(waypoint);
            }
        };
        if let Some(path) = &self.path {
            for corner in &path.until(self.elapsed(now))[1..] {
                add(Waypoint {
                    at: self.departs + corner.at,
                    place: corner.place,
                    driven: self.driven + corner.driven,
                });
            }
        }
        add(self.waypoint(now));
    }

    #[inline]
    fn chord(&self) -> Line {
        Line {
            from: self.from,
            to: self.to,
            departs: self.departs,
            arrives: self.arrives,
        }
    }

    /// The straight piece on which the robot is at a moment.
    fn line(&self, now: Nanos) -> Line {
        let path = match &self.path {
            Some(path) if now < self.arrives => path,
            _ => return self.chord(),
        };
        let [from, to] = path.piece(self.elapsed(now));
        Line {
            from: from.place,
            to: to.place,
            departs: self.departs + from.at,
            arrives: self.departs.saturating_add(to.at),
        }
        .until(self.arrives)
    }

    /// Whether the points on two legs are within a distance of each other, and until when.
    #[inline]
    pub fn proximity(&self, other: &Self, radius: f64, now: Nanos) -> Proximity {
        if self.path.is_none() && other.path.is_none() {
            return self.chord().proximity(&other.chord(), radius, now);
        }
        self.proximity_on_map(other, radius, now)
    }

    /// The same, piece by piece.
    fn proximity_on_map(&self, other: &Self, radius: f64, now: Nanos) -> Proximity {
        let top_speed = |leg: &Self| leg.path.as_ref().map_or(0.0, |path| path.top_speed());
        let speed = top_speed(self) + top_speed(other);
        let mut at = now;
        let mut lines = [self.line(at), other.line(at)];
        let first = lines[0].proximity(&lines[1], radius, at);
        let mut changes_at = first.changes_at;
        while changes_at.is_none() && radius > 0.0 {
            let corners = lines.iter().map(|line| line.arrives);
            let Some(corner) = corners.filter(|corner| *corner > at).min() else {
                break;
            };
            // Far from the edge of the sphere, many pieces can be skipped (conservative advancement).
            let gap = (lines[0].place(at).distance(lines[1].place(at)) - radius).abs();
            let safe = (0.99 * gap / speed * SECOND as f64) as Nanos;
            at = corner.max(at.saturating_add(safe));
            lines = [self.line(at), other.line(at)];
            let there = lines[0].proximity(&lines[1], radius, at);
            changes_at = if there.is_within == first.is_within {
                there.changes_at
            } else {
                Some(at)
            };
        }
        Proximity {
            changes_at,
            ..first
        }
    }
}
