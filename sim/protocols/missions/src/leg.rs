//! The motion of a robot between two changes of course.

use huddle_model::motion::Quadratic;
use huddle_model::route::{Place, Robot};
use huddle_model::time::{Nanos, SECOND};
use serde::{Deserialize, Serialize};

/// Crossings that are further ahead, in seconds, lie beyond the end of any run.
const HORIZON: f64 = 1e10;

/// A straight line at a constant speed, after which the robot stands.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Leg {
    pub from: Place,
    pub to: Place,
    pub departs: Nanos,
    pub arrives: Nanos,
    /// How far the robot had driven before.
    pub driven: f64,
}

/// Where one point is relative to a sphere around another.
pub struct Proximity {
    pub is_within: bool,
    /// When that changes, if it does before either point arrives.
    pub changes_at: Option<Nanos>,
}

impl Leg {
    /// Standing at a place from the beginning.
    pub fn standing(place: Place) -> Self {
        Self {
            from: place,
            to: place,
            departs: 0,
            arrives: 0,
            driven: 0.0,
        }
    }

    /// The leg of a robot that stops at a moment of this one.
    pub fn stopped(&self, now: Nanos) -> Self {
        let place = self.place(now);
        Self {
            from: place,
            to: place,
            departs: now,
            arrives: now,
            driven: self.driven + self.from.distance(place),
        }
    }

    pub fn is_moving(&self) -> bool {
        self.from != self.to
    }

    pub fn place(&self, now: Nanos) -> Place {
        if now >= self.arrives {
            return self.to;
        }
        let elapsed = now.saturating_sub(self.departs);
        self.from.towards(
            self.to,
            elapsed as f64 / (self.arrives - self.departs) as f64,
        )
    }

    /// A robot on this leg, as it can set off anew at a moment.
    pub fn robot_at(&self, robot: Robot, now: Nanos) -> Robot {
        let stop = self.stopped(now);
        Robot {
            place: stop.to,
            has_set_off: robot.has_set_off || stop.driven > 0.0,
            earliest: robot.earliest.max(now),
            max_length: robot.max_length.map(|max| (max - stop.driven).max(0.0)),
            ..robot
        }
    }

    /// The velocity per second; `None` while it stands.
    fn velocity(&self, now: Nanos) -> Option<[f64; 3]> {
        if now >= self.arrives {
            return None;
        }
        let seconds = (self.arrives - self.departs) as f64 / SECOND as f64;
        Some(difference(self.to, self.from).map(|length| length / seconds))
    }

    /// The least difference that coordinates on this leg can show.
    fn resolution(&self) -> f64 {
        let coordinates = [self.from, self.to].map(|Place { x, y, z, .. }| [x, y, z]);
        let sizes = coordinates.as_flattened().iter().map(|it| it.abs());
        sizes.fold(0.0, f64::max) * f64::EPSILON
    }

    /// Whether the points on two legs are within a distance of each other, and until when.
    pub fn proximity(&self, other: &Self, radius: f64, now: Nanos) -> Proximity {
        let offset = difference(self.place(now), other.place(now));
        let mut velocity = [0.0; 3];
        let mut until = Nanos::MAX;
        for (leg, sign) in [(self, 1.0), (other, -1.0)] {
            if let Some(own) = leg.velocity(now) {
                velocity = std::array::from_fn(|axis| velocity[axis] + sign * own[axis]);
                until = until.min(leg.arrives);
            }
        }
        let distance = Quadratic::squared_distance(offset, velocity);
        // Robots that drive in formation at exactly this distance must not flicker by rounding.
        let radius = radius * (1.0 + 1e-12);
        let is_within = distance.start <= radius * radius;
        if distance.square == 0.0 || radius == 0.0 {
            return Proximity {
                is_within,
                changes_at: None,
            };
        }
        let seconds = match (distance.within(radius, HORIZON).first(), is_within) {
            (Some((enters, _)), false) => Some(*enters),
            (Some((_, leaves)), true) => Some(*leaves),
            // It is on the edge, and leaves at once.
            (None, true) => Some(0.0),
            (None, false) => None,
        };
        // Far from the origin, places change in steps. To look again before the next one would
        // find the same, once in every nanosecond.
        let step = self.resolution().max(other.resolution()) / distance.square.sqrt();
        // Rounded up, so that the change has happened by then.
        let after = |seconds: f64| {
            let nanos = (seconds.max(step) * SECOND as f64).ceil() as Nanos;
            now.saturating_add(nanos.max(1))
        };
        Proximity {
            is_within,
            changes_at: seconds.map(after).filter(|at| *at <= until),
        }
    }
}

fn difference(one: Place, other: Place) -> [f64; 3] {
    [one.x - other.x, one.y - other.y, one.z - other.z]
}
