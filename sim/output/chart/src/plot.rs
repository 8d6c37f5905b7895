//! A plot: an area with two axes. Charts give it values, and it knows their places.

use huddle_problem::model::order::OrderSlice;

use crate::axis::{Axis, Scale};
use crate::geometry::{Area, Point, point};
use crate::scene::Scene;
use crate::shape;
use crate::style::{self, Color, HEADING, LABEL, NOTE};

/// The height of the heading of a panel.
pub const HEADING_HEIGHT: f64 = 34.0;
/// The space right of a plot for the key of a series, besides its name.
pub const KEY_WIDTH: f64 = 26.0;

/// An area with two axes.
pub struct Plot {
    /// Where it is in its scene.
    pub area: Area,
    /// The horizontal axis.
    pub x_axis: Axis,
    /// The vertical axis.
    pub y_axis: Axis,
}

/// Writes a heading into the cell of a panel. Returns the area below it.
pub fn below_heading(scene: &mut Scene, cell: Area, heading: &str) -> Area {
    scene.text(
        &HEADING.cut(heading, cell.width()),
        point(cell.left, cell.top + 16.0),
        HEADING,
    );
    Area {
        top: cell.top + HEADING_HEIGHT,
        ..cell
    }
}

/// Adds a panel over the whole width. Returns the area for its plot, which is in line with those
/// above and below.
pub fn wide_panel(scene: &mut Scene, heading: &str, height: f64) -> Area {
    let row = scene.row(HEADING_HEIGHT + height);
    Area {
        left: row.left + 68.0,
        right: row.right - 12.0,
        ..below_heading(scene, row, heading)
    }
}

impl Plot {
    /// Starts a plot: draws the labels at its left and their grid lines.
    pub fn new(scene: &mut Scene, area: Area, x_axis: Axis, y_axis: Axis) -> Self {
        let plot = Self {
            area,
            x_axis,
            y_axis,
        };
        for (value, label) in plot.y_axis.ticks(area.height(), true) {
            let y = plot.y(value);
            let is_base = value == 0.0 && !matches!(plot.y_axis.scale, Scale::Names(_));
            let (width, color) = if is_base {
                (1.0, style::FRAME)
            } else {
                (0.5, style::GRID)
            };
            scene.line([point(area.left, y), point(area.right, y)], width, color);
            scene.text(&label, point(area.left - 8.0, y), NOTE.right_aligned());
        }
        plot
    }

    /// Draws the axis below the plot, with its labels and its title. Returns where they end.
    pub fn draw_axis_below(&self, scene: &mut Scene) -> f64 {
        let Self { area, x_axis, .. } = self;
        let face = NOTE.centred();
        scene.line(
            [
                point(area.left, area.bottom),
                point(area.right, area.bottom),
            ],
            1.0,
            style::FRAME,
        );
        let below = |row: usize| area.bottom + 13.0 * (row + 1) as f64;
        let rows = x_axis.rows(area.width());
        for ((value, label), row) in x_axis
            .ticks(area.width(), false)
            .into_iter()
            .zip((0..rows).cycle())
        {
            let x = self.x(value);
            let half = face.width(&label) / 2.0;
            if matches!(
                x_axis.scale,
                Scale::Linear | Scale::Counts | Scale::Logarithmic
            ) {
                scene.line(
                    [point(x, area.top), point(x, area.bottom - 1.0)],
                    0.5,
                    style::GRID,
                );
            }
            scene.line(
                [point(x, area.bottom), point(x, area.bottom + 4.0)],
                1.0,
                style::FRAME,
            );
            scene.text(
                &label,
                point(x.min(scene.width - half - 1.0).max(half), below(row)),
                face,
            );
        }
        let mut at = point(area.centre().x, below(rows) + 3.0);
        if !x_axis.title.is_empty() {
            scene.text(&face.shorten(&x_axis.title, area.width()), at, face);
        }
        if x_axis.scale == Scale::Logarithmic {
            at.y += 14.0;
            scene.text(&face.cut("(log scale)", area.width()), at, face);
        }
        at.y + 8.0
    }

    /// The horizontal position of a value.
    pub fn x(&self, value: f64) -> f64 {
        self.area.left + self.area.width() * self.x_axis.share(value)
    }

    /// The vertical position of a value.
    pub fn y(&self, value: f64) -> f64 {
        self.area.bottom - self.area.height() * self.y_axis.share(value)
    }

    /// The position of a pair of values.
    pub fn at(&self, x: f64, y: f64) -> Point {
        point(self.x(x), self.y(y))
    }

    /// The area between two x values and two y values.
    pub fn between(&self, (from, to): (f64, f64), (low, high): (f64, f64)) -> Area {
        Area::new(self.x(from), self.y(high), self.x(to), self.y(low))
    }

    /// The corners of a line on which each value holds until the next sample, and the last one
    /// until `end`. Samples that are not finite are left out.
    pub fn steps(&self, samples: impl Iterator<Item = (f64, f64)>, end: f64) -> Vec<Point> {
        let mut corners: Vec<Point> = Vec::new();
        for (x, y) in samples.filter(|(x, y)| x.is_finite() && y.is_finite()) {
            let place = self.at(x, y);
            match corners.last().copied() {
                Some(before) if before.y == place.y => {}
                Some(before) => corners.extend([point(place.x, before.y), place]),
                None => corners.push(place),
            }
        }
        corners.extend(corners.last().map(|last| point(self.x(end), last.y)));
        corners
    }

    /// Draws an error bar between two values, at a horizontal position.
    pub fn error_bar(&self, scene: &mut Scene, x: f64, (low, high): (f64, f64), color: Color) {
        let ends = [low, high].map(|end| point(x, self.y(end)));
        scene.line(ends, 1.5, color);
        for end in ends {
            scene.line([end - point(3.0, 0.0), end + point(3.0, 0.0)], 1.5, color);
        }
    }

    /// Writes the names of series right of the plot, at the heights at which their lines end. The
    /// mark of each follows its name: next to the line, it would look like one more measurement.
    pub fn name_series(&self, scene: &mut Scene, mut series: Vec<SeriesEnd>) {
        series.order_by(|one, other| other.value.total_cmp(&one.value));
        let ends: Vec<f64> = series.iter().map(|end| self.y(end.value)).collect();
        let left = self.area.right + KEY_WIDTH / 2.0;
        for (end, y) in series.iter().zip(spread(&ends, 14.0, self.area.bottom)) {
            scene.text(&end.name, point(left, y), LABEL);
            let key = point(left + LABEL.width(&end.name) + 8.0, y);
            shape::mark_series(scene, end.kind, key, 3.8);
        }
    }
}

/// Where the line of a series ends.
pub struct SeriesEnd {
    /// Its position among the series.
    pub kind: usize,
    /// Its label.
    pub name: String,
    /// Its last value.
    pub value: f64,
}

/// Heights for labels that are at least `pitch` apart and above `bottom`, and as close as possible
/// to the heights in `named`, which rise.
fn spread(named: &[f64], pitch: f64, bottom: f64) -> Vec<f64> {
    let mut heights = named.to_vec();
    for label in 1..heights.len() {
        heights[label] = heights[label].max(heights[label - 1] + pitch);
    }
    let mut limit = bottom;
    for height in heights.iter_mut().rev() {
        *height = height.min(limit);
        limit = *height - pitch;
    }
    heights
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_keep_apart_and_stay_above_the_bottom() {
        assert_eq!(spread(&[10.0, 50.0], 13.0, 100.0), [10.0, 50.0]);
        assert_eq!(spread(&[10.0, 10.0, 12.0], 13.0, 100.0), [10.0, 23.0, 36.0]);
        assert_eq!(
            spread(&[95.0, 100.0, 100.0], 13.0, 100.0),
            [74.0, 87.0, 100.0]
        );
        assert!(spread(&[], 13.0, 100.0).is_empty());
    }
}
