//! Shapes that tell types of nodes and series apart, also in print without colours.

use std::cmp::Reverse;

use huddle_problem::model::order::OrderSlice;
use itertools::Itertools;

use crate::geometry::{Point, point};
use crate::scene::Scene;
use crate::style::{self, Color};

/// The corners of each shape for a radius of 1: ● ■ ▲ ◆ ▼ ✚ ★ ⬟. All are recognisable at a size of
/// a few points.
pub const SHAPES: [&[(f64, f64)]; 8] = [
    &[],
    &[(-0.88, -0.88), (0.88, -0.88), (0.88, 0.88), (-0.88, 0.88)],
    &[(0.0, -1.2), (1.12, 0.8), (-1.12, 0.8)],
    &[(0.0, -1.25), (1.25, 0.0), (0.0, 1.25), (-1.25, 0.0)],
    &[(0.0, 1.2), (1.12, -0.8), (-1.12, -0.8)],
    &[
        (-0.4, -1.15),
        (0.4, -1.15),
        (0.4, -0.4),
        (1.15, -0.4),
        (1.15, 0.4),
        (0.4, 0.4),
        (0.4, 1.15),
        (-0.4, 1.15),
        (-0.4, 0.4),
        (-1.15, 0.4),
        (-1.15, -0.4),
        (-0.4, -0.4),
    ],
    &[
        (0.0, -1.3),
        (0.34, -0.42),
        (1.24, -0.4),
        (0.54, 0.16),
        (0.76, 1.05),
        (0.0, 0.54),
        (-0.76, 1.05),
        (-0.54, 0.16),
        (-1.24, -0.4),
        (-0.34, -0.42),
    ],
    &[
        (0.0, -1.12),
        (1.07, -0.35),
        (0.66, 0.91),
        (-0.66, 0.91),
        (-1.07, -0.35),
    ],
];

/// Draws the shape at a position in [`SHAPES`].
pub fn draw(scene: &mut Scene, shape: usize, centre: Point, radius: f64, color: Color) {
    match SHAPES[shape % SHAPES.len()] {
        [] => scene.disc(centre, radius, color),
        corners => scene.polygon(
            corners.iter().map(|(x, y)| centre + point(*x, *y) * radius),
            color,
        ),
    }
}

/// Marks a measurement in the shape and the colour of its series.
pub fn mark_series(scene: &mut Scene, series: usize, centre: Point, radius: f64) {
    draw(scene, series, centre, radius, style::kind(series));
}

/// The types of container nodes and their shapes.
#[derive(Clone)]
pub struct Types<'a> {
    /// Types with their own shape, with the number of nodes, in the order of [`SHAPES`]: the most
    /// frequent first.
    pub own: Vec<(&'a str, usize)>,
    /// The number of the rarest types, which share the last shape if there are too many.
    pub others: usize,
}

impl<'a> Types<'a> {
    /// From the type of each node.
    pub fn of(types: impl Iterator<Item = &'a str>) -> Self {
        let mut own = Vec::from_iter(types.counts());
        own.order_by_key(|(name, nodes)| (Reverse(*nodes), *name));
        let others = if own.len() > SHAPES.len() {
            own.split_off(SHAPES.len() - 1).len()
        } else {
            0
        };
        Self { own, others }
    }

    /// The position of a type's shape.
    pub fn shape(&self, name: &str) -> usize {
        self.own
            .iter()
            .position(|(own, _)| *own == name)
            .unwrap_or(SHAPES.len() - 1)
    }
}
