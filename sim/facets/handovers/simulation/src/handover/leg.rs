//! A straight leg of a trajectory, and the times on it at which one node is nearer than another.
//!
//! The square of the distance to a node is a polynomial of second degree in the time, and so is
//! everything that is compared here. So handovers come at exact times, however long a leg is.

use crate::mobility::{Point, Signal};
use huddle_problem::plan::{Nanos, SECOND};
use itertools::Itertools;
use smallvec::{SmallVec, smallvec};

/// Seconds from the start of a leg, without gaps.
pub type Span = (f64, f64);

/// Spans in ascending order.
pub type Spans = SmallVec<[Span; 2]>;

/// Spans that are shorter, in seconds, come from rounding.
pub const SHORTEST: f64 = 1e-9;

/// Differences of squared distances up to this come from rounding, in square metres.
const GRAIN: f64 = 1e-6;

/// A leg at a constant speed.
#[derive(Clone, Copy, Debug)]
pub struct Leg {
    /// Where it starts.
    pub start: Point,
    /// Metres per second in both directions.
    pub speed: Point,
    /// How long it takes.
    pub seconds: f64,
}

/// By how much a node must be better than another.
#[derive(Clone, Copy, Debug)]
pub enum Margin {
    /// So many metres nearer.
    Metres(f64),
    /// The squared distance times this is less.
    Ratio(f64),
}

impl Margin {
    /// The margin that a hysteresis asks for, in metres or dB.
    ///
    /// A signal loses 10·n·log10(d) dB on a distance d, so H dB are a factor 10^(H/10n) of
    /// distance.
    pub fn of(signal: Signal, hysteresis: f64) -> Self {
        match signal {
            Signal::Distance => Self::Metres(hysteresis),
            // No distances differ by more than the bound, and a larger ratio could overflow when it
            // is squared.
            Signal::PathLoss(exponent) => {
                Self::Ratio(libm::pow(10.0, 2.0 * hysteresis / (10.0 * exponent)).min(1e60))
            }
        }
    }
}

/// `square`·t² + `slope`·t + `start`, for a time t in seconds.
#[derive(Clone, Copy, Debug)]
pub struct Quadratic {
    square: f64,
    slope: f64,
    start: f64,
}

impl Leg {
    /// The leg from one place to another.
    pub fn between(start: Point, end: Point, time: Nanos) -> Self {
        let seconds = seconds(time);
        Self {
            start,
            speed: Point {
                x: (end.x - start.x) / seconds,
                y: (end.y - start.y) / seconds,
            },
            seconds,
        }
    }

    pub fn middle(&self) -> Point {
        self.place(self.seconds / 2.0)
    }

    /// The place after some seconds.
    pub fn place(&self, after: f64) -> Point {
        Point {
            x: self.start.x + after * self.speed.x,
            y: self.start.y + after * self.speed.y,
        }
    }

    /// The squared distance to a node.
    pub fn squared_distance(&self, node: Point) -> Quadratic {
        let x = self.start.x - node.x;
        let y = self.start.y - node.y;
        Quadratic {
            square: self.speed.x * self.speed.x + self.speed.y * self.speed.y,
            slope: 2.0 * (x * self.speed.x + y * self.speed.y),
            start: x * x + y * y,
        }
    }
}

impl Quadratic {
    /// Its value after some seconds.
    pub fn at(self, after: f64) -> f64 {
        (self.square * after + self.slope) * after + self.start
    }

    /// When a node at this squared distance is within a range.
    pub fn within(self, range: f64, seconds: f64) -> Spans {
        let Self {
            square,
            slope,
            start,
        } = self;
        Self {
            square: -square,
            slope: -slope,
            start: range * range - start,
        }
        .above_zero(seconds)
    }

    /// When a node at this squared distance leads before one at another distance.
    pub fn leads(self, other: Self, margin: Margin, seconds: f64) -> Spans {
        match margin {
            Margin::Ratio(ratio) => Self {
                square: other.square - ratio * self.square,
                slope: other.slope - ratio * self.slope,
                start: other.start - ratio * self.start - GRAIN,
            }
            .above_zero(seconds),
            Margin::Metres(metres) => {
                // other > self + m, in squares: other² − self² − m² > 2m·self. The left side is a
                // line.
                let line = Self {
                    square: 0.0,
                    slope: other.slope - self.slope,
                    start: other.start - self.start - metres * metres - GRAIN,
                };
                let ahead = line.above_zero(seconds);
                if metres == 0.0 || ahead.is_empty() {
                    return ahead;
                }
                let twice = 4.0 * metres * metres;
                let squares = Self {
                    square: line.slope * line.slope - twice * self.square,
                    slope: 2.0 * line.slope * line.start - twice * self.slope,
                    start: line.start * line.start - twice * self.start,
                };
                both(&ahead, &squares.above_zero(seconds))
            }
        }
    }

    /// When it is above 0, from 0 to `seconds`.
    fn above_zero(self, seconds: f64) -> Spans {
        let Self {
            square,
            slope,
            start,
        } = self;
        let discriminant = slope * slope - 4.0 * square * start;
        let spans: Spans = if square == 0.0 && slope == 0.0 || discriminant <= 0.0 {
            if start > 0.0 {
                smallvec![(0.0, seconds)]
            } else {
                smallvec![]
            }
        } else if square == 0.0 {
            let root = -start / slope;
            if slope > 0.0 {
                smallvec![(root, seconds)]
            } else {
                smallvec![(0.0, root)]
            }
        } else {
            // Adds numbers of the same sign only, so that no digits are lost.
            let sum = -0.5 * (slope + discriminant.sqrt().copysign(slope));
            let one = sum / square;
            let other = if sum == 0.0 { 0.0 } else { start / sum };
            let first = one.min(other);
            let last = one.max(other);
            if square < 0.0 {
                smallvec![(first, last)]
            } else {
                smallvec![(0.0, first), (last, seconds)]
            }
        };
        let cut = spans
            .into_iter()
            .map(|(from, to)| (from.max(0.0), to.min(seconds)));
        cut.filter(|(from, to)| to - from > SHORTEST).collect()
    }
}

/// What two lists of spans have in common.
pub fn both(one: &[Span], other: &[Span]) -> Spans {
    let pairs = one
        .iter()
        .flat_map(|one| other.iter().map(move |other| (one, other)));
    let common = pairs.map(|(one, other)| (one.0.max(other.0), one.1.min(other.1)));
    common.filter(|(from, to)| to - from > SHORTEST).collect()
}

/// Joins the spans that touch.
pub fn joined(spans: impl IntoIterator<Item = Span>) -> Spans {
    let mut spans: Spans = spans.into_iter().collect();
    spans.sort_by(|one, other| one.0.total_cmp(&other.0));
    let join = |one: Span, next: Span| {
        if next.0 <= one.1 + SHORTEST {
            Ok((one.0, one.1.max(next.1)))
        } else {
            Err((one, next))
        }
    };
    spans.into_iter().coalesce(join).collect()
}

/// Until when spans cover the time from 0 without a gap.
pub fn covered_until(spans: impl Iterator<Item = Span>) -> f64 {
    joined(spans)
        .first()
        .filter(|(from, _)| *from <= SHORTEST)
        .map_or(0.0, |(_, to)| *to)
}

pub fn seconds(time: Nanos) -> f64 {
    time as f64 / SECOND as f64
}

pub fn nanos(seconds: f64) -> Nanos {
    (seconds * SECOND as f64).round() as Nanos
}

#[cfg(test)]
mod tests {
    use huddle_problem::random::{Purpose, draw, unit};

    use super::*;

    /// Compares every span with the distances themselves, at many times.
    #[test]
    fn spans_are_the_times_at_which_distances_say_so() {
        let seconds = 50.0;
        for number in 0..2_000 {
            let random = |which| unit(draw(7, Purpose::Sampling, number, which)) * 200.0 - 100.0;
            let [from, speed, one, other] = [0, 2, 4, 6].map(|which| Point {
                x: random(which),
                y: random(which + 1),
            });
            let speed = Point {
                x: speed.x / 10.0,
                y: if number % 3 == 0 { 0.0 } else { speed.y / 10.0 },
            };
            let leg = Leg {
                start: from,
                speed,
                seconds,
            };
            let hysteresis = f64::from(number as u32 % 5) * 7.0;
            let metres = Margin::of(Signal::Distance, hysteresis);
            let ratio = Margin::of(Signal::PathLoss(2.0), hysteresis / 4.0);
            let factor = 10_f64.powf(hysteresis / 4.0 / 20.0);
            let [near, far] = [one, other].map(|node| leg.squared_distance(node));
            for step in 1..200 {
                let time = f64::from(step) * seconds / 200.0;
                let [own, far_off] = [one, other].map(|node| leg.place(time).distance(node));
                let has =
                    |spans: Spans| spans.iter().any(|(from, to)| (*from..=*to).contains(&time));
                let cases = [
                    (
                        far_off - own - hysteresis,
                        has(near.leads(far, metres, seconds)),
                    ),
                    (far_off - own * factor, has(near.leads(far, ratio, seconds))),
                    (60.0 - own, has(near.within(60.0, seconds))),
                ];
                for (margin, found) in cases {
                    assert!(
                        margin.abs() < 1e-5 || found == (margin > 0.0),
                        "{number}: {margin} at {time}"
                    );
                }
            }
        }
    }
}
