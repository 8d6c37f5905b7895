//! A straight leg of a trajectory, and the times on it at which one node is nearer than another.
//!
//! The square of the distance to a node is a polynomial of second degree in the time, and so is
//! everything that is compared here. So handovers come at exact times, however long a leg is.

use crate::mobility::{Point, Signal};
pub use huddle_model::motion::{Quadratic, SHORTEST, Span, Spans};
use huddle_model::order::OrderSlice;
use huddle_problem::plan::{Nanos, SECOND};
use itertools::Itertools;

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
        Quadratic::squared_distance([x, y, 0.0], [self.speed.x, self.speed.y, 0.0])
    }
}

impl Margin {
    /// When a node at one squared distance leads before one at another distance.
    pub fn leads(self, one: Quadratic, other: Quadratic, seconds: f64) -> Spans {
        match self {
            Self::Ratio(ratio) => Quadratic {
                square: other.square - ratio * one.square,
                slope: other.slope - ratio * one.slope,
                start: other.start - ratio * one.start - GRAIN,
            }
            .above_zero(seconds),
            Self::Metres(metres) => {
                // other > one + m, in squares: other² − one² − m² > 2m·one. The left side is a
                // line.
                let line = Quadratic {
                    square: 0.0,
                    slope: other.slope - one.slope,
                    start: other.start - one.start - metres * metres - GRAIN,
                };
                let ahead = line.above_zero(seconds);
                if metres == 0.0 || ahead.is_empty() {
                    return ahead;
                }
                let twice = 4.0 * metres * metres;
                let squares = Quadratic {
                    square: line.slope * line.slope - twice * one.square,
                    slope: 2.0 * line.slope * line.start - twice * one.slope,
                    start: line.start * line.start - twice * one.start,
                };
                both(&ahead, &squares.above_zero(seconds))
            }
        }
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
    spans.order_by(|one, other| one.0.total_cmp(&other.0));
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
                        has(metres.leads(near, far, seconds)),
                    ),
                    (far_off - own * factor, has(ratio.leads(near, far, seconds))),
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
