//! Motion in straight lines, without time steps.
//!
//! The squared distance of two points at constant velocities is a polynomial of second degree in the
//! time. So the moments at which a distance crosses a radius are solved for.

use std::ops::Range;

use smallvec::SmallVec;

/// Seconds from the start of a leg, without gaps.
pub type Span = (f64, f64);

/// Spans in ascending order.
pub type Spans = SmallVec<Span, 2>;

/// Spans that are shorter, in seconds, come from rounding.
pub const SHORTEST: f64 = 1e-9;

/// Coefficients of this size can be multiplied with each other.
const MODERATE: Range<f64> = 1e-100..1e100;

/// `square`·t² + `slope`·t + `start`, for a time t in seconds.
#[derive(Clone, Copy, Debug)]
pub struct Quadratic {
    /// The coefficient of t².
    pub square: f64,
    /// The coefficient of t.
    pub slope: f64,
    /// Its value at time 0.
    pub start: f64,
}

impl Quadratic {
    /// The squared distance of two points, given the position and the velocity of one relative to
    /// the other.
    pub fn squared_distance(offset: [f64; 3], velocity: [f64; 3]) -> Self {
        let dot = |one: [f64; 3], other: [f64; 3]| {
            one[0] * other[0] + one[1] * other[1] + one[2] * other[2]
        };
        Self {
            square: dot(velocity, velocity),
            slope: 2.0 * dot(offset, velocity),
            start: dot(offset, offset),
        }
    }

    /// Its value after some seconds.
    pub fn at(self, after: f64) -> f64 {
        (self.square * after + self.slope) * after + self.start
    }

    /// When a node at this squared distance is within a range, which may be infinite.
    pub fn within(self, range: f64, seconds: f64) -> Spans {
        let Self {
            square,
            slope,
            start,
        } = self;
        if square == 0.0 && start == range * range && seconds > SHORTEST {
            // It stands on the edge, which belongs to the range.
            return SmallVec::from([(0.0, seconds)]);
        }
        Self {
            square: -square,
            slope: -slope,
            start: range * range - start,
        }
        .above_zero(seconds)
    }

    /// A polynomial with the same signs, whose discriminant neither overflows nor vanishes.
    fn moderated(self) -> Self {
        if self.start.is_infinite() {
            return Self {
                square: 0.0,
                slope: 0.0,
                start: self.start.signum(),
            };
        }
        let largest = self
            .square
            .abs()
            .max(self.slope.abs())
            .max(self.start.abs());
        if largest == 0.0 || MODERATE.contains(&largest) {
            return self;
        }
        Self {
            square: self.square / largest,
            slope: self.slope / largest,
            start: self.start / largest,
        }
    }

    /// When it is above 0, from 0 to `seconds`.
    pub fn above_zero(self, seconds: f64) -> Spans {
        let Self {
            square,
            slope,
            start,
        } = self.moderated();
        let discriminant = slope * slope - 4.0 * square * start;
        let spans: Spans = if square == 0.0 && slope == 0.0 || discriminant <= 0.0 {
            if start > 0.0 {
                SmallVec::from([(0.0, seconds)])
            } else {
                SmallVec::new()
            }
        } else if square == 0.0 {
            let root = -start / slope;
            if slope > 0.0 {
                SmallVec::from([(root, seconds)])
            } else {
                SmallVec::from([(0.0, root)])
            }
        } else {
            // Adds numbers of the same sign only, so that no digits are lost.
            let sum = -0.5 * (slope + discriminant.sqrt().copysign(slope));
            let one = sum / square;
            let other = if sum == 0.0 { 0.0 } else { start / sum };
            let first = one.min(other);
            let last = one.max(other);
            if square < 0.0 {
                SmallVec::from([(first, last)])
            } else {
                SmallVec::from([(0.0, first), (last, seconds)])
            }
        };
        let cut = spans
            .into_iter()
            .map(|(from, to)| (from.max(0.0), to.min(seconds)));
        cut.filter(|(from, to)| to - from > SHORTEST).collect()
    }
}
