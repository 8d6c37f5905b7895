//! Lines with no more corners and digits than a picture can show.

use super::Corner;
use crate::geometry::{Area, Point};

/// The pixels across a map at the highest zoom of a page.
pub const FINE: f64 = 20_000.0;

/// By how much a line may be off.
#[derive(Clone, Copy)]
pub struct Resolution {
    /// In the unit of `x` and `y`.
    pub tolerance: f64,
    /// Coordinates are whole multiples of the inverse of this power of ten.
    scale: f64,
}

impl Resolution {
    /// One of this many pixels across the longer side of a map.
    pub fn new(bounds: Area, pixels: f64) -> Self {
        let extent = bounds.width().max(bounds.height());
        let tolerance = (extent / pixels).max(1e-12);
        Self {
            tolerance,
            scale: libm::exp10((-libm::log10(tolerance)).ceil().max(0.0)),
        }
    }

    /// Simplifies a line by the algorithm of Douglas and Peucker (Cartographica 10(2), 1973).
    pub fn simplify(self, line: &[Point]) -> Vec<Corner> {
        let Some(last) = line.len().checked_sub(1) else {
            return Vec::new();
        };
        let mut corners = vec![self.round(line[0])];
        let mut from = 0;
        // The corners that stay and are yet to be reached, the next one last.
        let mut ahead = vec![last];
        while let Some(&to) = ahead.last() {
            let offsets = (from + 1..to).map(|at| (at, offset(line[at], line[from], line[to])));
            // Of equally far ones the most central, or a zigzag would take quadratic time.
            let centrality = |at: usize| (at - from).min(to - at);
            let farthest = offsets.max_by(|one, other| {
                let by_offset = one.1.total_cmp(&other.1);
                by_offset.then(centrality(one.0).cmp(&centrality(other.0)))
            });
            match farthest {
                Some((at, offset)) if offset > self.tolerance => ahead.push(at),
                _ => {
                    corners.push(self.round(line[to]));
                    from = to;
                    ahead.pop();
                }
            }
        }
        corners
    }

    fn round(self, at: Point) -> Corner {
        [at.x, at.y].map(|it| (it * self.scale).round() / self.scale)
    }
}

/// The distance of a point from the straight line between two others.
pub fn offset(at: Point, from: Point, to: Point) -> f64 {
    let (along, aside) = (to - from, at - from);
    let square = dot(along, along);
    if square == 0.0 {
        return aside.length();
    }
    let share = (dot(aside, along) / square).clamp(0.0, 1.0);
    (aside - along * share).length()
}

pub fn dot(one: Point, other: Point) -> f64 {
    one.x * other.x + one.y * other.y
}
