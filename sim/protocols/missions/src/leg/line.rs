//! Motion in a straight line, and when two such points come close to each other.

use huddle_model::motion::Quadratic;
use huddle_model::route::Place;
use huddle_model::time::{Nanos, SECOND};

/// Crossings that are further ahead, in seconds, lie beyond the end of any run.
const HORIZON: f64 = 1e10;

/// A straight line at a constant speed, after which the point stands.
#[derive(Clone, Copy)]
pub struct Line {
    pub from: Place,
    pub to: Place,
    pub departs: Nanos,
    pub arrives: Nanos,
}

/// Where one point is relative to a sphere around another.
pub struct Proximity {
    pub is_within: bool,
    /// When that changes, if it does before either point arrives.
    pub changes_at: Option<Nanos>,
}

impl Line {
    /// Its part up to a moment.
    pub fn until(self, end: Nanos) -> Self {
        Self {
            to: self.place(end),
            arrives: self.arrives.min(end),
            ..self
        }
    }

    pub fn place(&self, now: Nanos) -> Place {
        if now >= self.arrives {
            return self.to;
        }
        // A line that begins later may take no time at all.
        if now < self.departs {
            return self.from;
        }
        let elapsed = now - self.departs;
        self.from.towards(
            self.to,
            elapsed as f64 / (self.arrives - self.departs) as f64,
        )
    }

    /// The velocity per second; `None` while it stands.
    fn velocity(&self, now: Nanos) -> Option<[f64; 3]> {
        if now >= self.arrives {
            return None;
        }
        let seconds = (self.arrives - self.departs) as f64 / SECOND as f64;
        Some(difference(self.to, self.from).map(|length| length / seconds))
    }

    /// The least difference that coordinates on this line can show.
    fn resolution(&self) -> f64 {
        let coordinates = [self.from, self.to].map(|Place { x, y, z, .. }| [x, y, z]);
        let sizes = coordinates.as_flattened().iter().map(|it| it.abs());
        sizes.fold(0.0, f64::max) * f64::EPSILON
    }

    /// Whether the points on two lines are within a distance of each other, and until when.
    pub fn proximity(&self, other: &Self, radius: f64, now: Nanos) -> Proximity {
        let offset = difference(self.place(now), other.place(now));
        let mut velocity = [0.0; 3];
        let mut until = Nanos::MAX;
        for (line, sign) in [(self, 1.0), (other, -1.0)] {
            if let Some(own) = line.velocity(now) {
                velocity = std::array::from_fn(|axis| velocity[axis] + sign * own[axis]);
                until = until.min(line.arrives);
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
