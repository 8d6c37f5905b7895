//! Points and rectangles in a picture, with y downwards.

use std::ops::{Add, Mul, Sub};

/// A position, or a vector between two positions.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Point {
    /// The distance from the left edge, in points.
    pub x: f64,
    /// The distance from the top edge, in points.
    pub y: f64,
}

/// The point with these coordinates.
pub const fn point(x: f64, y: f64) -> Point {
    Point { x, y }
}

impl Point {
    /// The Euclidean length of a vector.
    pub fn length(self) -> f64 {
        (self.x * self.x + self.y * self.y).sqrt()
    }

    /// The point at this distance in the direction of another one.
    pub fn towards(self, target: Self, distance: f64) -> Self {
        self + (target - self) * (distance / (target - self).length().max(1e-9))
    }
}

impl Add for Point {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            x: self.x + other.x,
            y: self.y + other.y,
        }
    }
}

impl Sub for Point {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self {
            x: self.x - other.x,
            y: self.y - other.y,
        }
    }
}

impl Mul<f64> for Point {
    type Output = Self;

    fn mul(self, factor: f64) -> Self {
        Self {
            x: self.x * factor,
            y: self.y * factor,
        }
    }
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Area {
    /// The least `x`.
    pub left: f64,
    /// The least `y`.
    pub top: f64,
    /// The greatest `x`.
    pub right: f64,
    /// The greatest `y`.
    pub bottom: f64,
}

impl Area {
    /// The area with these edges.
    pub const fn new(left: f64, top: f64, right: f64, bottom: f64) -> Self {
        Self {
            left,
            top,
            right,
            bottom,
        }
    }

    /// The square around a centre.
    pub fn around(centre: Point, radius: f64) -> Self {
        Self::new(centre.x, centre.y, centre.x, centre.y).grown(radius)
    }

    /// The bounding box of some points.
    pub fn of(places: &[Point]) -> Self {
        let (left, right) = range(places.iter().map(|place| place.x)).unwrap_or_default();
        let (top, bottom) = range(places.iter().map(|place| place.y)).unwrap_or_default();
        Self {
            left,
            top,
            right,
            bottom,
        }
    }

    /// From its left to its right edge.
    pub fn width(&self) -> f64 {
        self.right - self.left
    }

    /// From its top to its bottom edge.
    pub fn height(&self) -> f64 {
        self.bottom - self.top
    }

    /// The place in its middle.
    pub fn centre(&self) -> Point {
        point(self.left + self.right, self.top + self.bottom) * 0.5
    }

    /// The area extended on every side.
    pub fn grown(&self, by: f64) -> Self {
        Self::new(
            self.left - by,
            self.top - by,
            self.right + by,
            self.bottom + by,
        )
    }

    /// Whether two areas share more than an edge.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.left.max(other.left) < self.right.min(other.right)
            && self.top.max(other.top) < self.bottom.min(other.bottom)
    }

    /// Whether another area lies within.
    pub fn contains(&self, other: &Self) -> bool {
        (self.left <= other.left && other.right <= self.right)
            && (self.top <= other.top && other.bottom <= self.bottom)
    }

    /// The point within that is nearest to another one.
    pub fn nearest(&self, place: Point) -> Point {
        point(
            place.x.clamp(self.left, self.right),
            place.y.clamp(self.top, self.bottom),
        )
    }

    /// Whether a line segment touches it, by the separating axis test.
    pub fn meets_line(&self, from: Point, to: Point) -> bool {
        let is_apart_across = from.x.max(to.x) < self.left || from.x.min(to.x) > self.right;
        if is_apart_across || from.y.max(to.y) < self.top || from.y.min(to.y) > self.bottom {
            return false;
        }
        let direction = to - from;
        let centre = self.centre() - from;
        let reach = (direction.x.abs() * self.height() + direction.y.abs() * self.width()) / 2.0;
        (direction.x * centre.y - direction.y * centre.x).abs() <= reach
    }
}

/// The least and the greatest of the finite values; `None` if there are none.
pub fn range(values: impl IntoIterator<Item = f64>) -> Option<(f64, f64)> {
    let ranges = values
        .into_iter()
        .filter(|value| value.is_finite())
        .map(|value| (value, value));
    ranges.reduce(|(low, high), (value, _)| (low.min(value), high.max(value)))
}

/// The greatest of some values, and at least 0.
pub fn greatest(values: impl IntoIterator<Item = f64>) -> f64 {
    values.into_iter().fold(0.0, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_passes_a_corner_does_not_meet_the_area() {
        let area = Area::new(0.0, 0.0, 10.0, 10.0);
        assert!(area.meets_line(point(-1.0, 5.0), point(5.0, -1.0)));
        assert!(!area.meets_line(point(-5.0, 4.0), point(4.0, -5.0)));
        assert!(!area.meets_line(point(11.0, 11.0), point(20.0, 20.0)));
        assert!(area.meets_line(point(5.0, 5.0), point(5.0, 5.0)));
    }
}
