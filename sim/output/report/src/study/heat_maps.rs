//! Heat maps: a map per metric over a grid of two parameters.

use huddle_problem::wording::whole_percent;

use super::{StudyChart, Words};
use crate::axis::Axis;
use crate::font::Face;
use crate::geometry::{Area, point, range};
use crate::legend;
use crate::plot::{HEADING_HEIGHT, Plot, below_heading};
use crate::scene::Scene;
use crate::style::{self, NOTE};
use crate::wording::brief;

/// The space above a map for the name of the vertical parameter.
const NAME_HEIGHT: f64 = 14.0;

/// Two parameters and their values.
#[derive(Clone, PartialEq, Debug)]
pub struct Grid {
    /// The horizontal parameter and its values, from left to right.
    pub x_axis: (String, Vec<String>),
    /// The vertical parameter and its values, from bottom to top.
    pub y_axis: (String, Vec<String>),
}

/// A metric over the grid.
#[derive(Clone, PartialEq, Debug)]
pub struct HeatMap {
    /// What is measured, with its unit.
    pub name: String,
    /// Whether it is a share of runs, with colours from 0 to 100%. Other maps have a scale of their
    /// own.
    pub is_share: bool,
    /// The cells of the grid, row by row from the bottom, each from left to right; `None` without a
    /// measurement.
    pub cells: Vec<Option<f64>>,
}

/// The chart: two maps in each row.
#[derive(Clone, PartialEq, Debug)]
pub struct HeatMaps {
    /// The texts around it.
    pub words: Words,
    /// The grid.
    pub grid: Grid,
    /// The maps.
    pub maps: Vec<HeatMap>,
}

impl StudyChart for HeatMaps {
    fn compose_at(&self, width: f64) -> Scene {
        let Grid {
            x_axis: (parameter, columns),
            y_axis: (upwards_name, rows),
        } = &self.grid;
        let x_axis = Axis::names(columns).titled(parameter);
        let y_axis = Axis::names(rows);
        let left = y_axis.label_width(f64::INFINITY);
        let aspect = (rows.len() as f64 / columns.len().max(1) as f64).min(1.5);
        let across = super::columns_in(width);
        self.words.around(width, |scene| {
            let height = ((scene.column_width(across) - left) * aspect)
                .max(rows.len() as f64 * NOTE.size * 1.6);
            scene.grid(
                &self.maps,
                across,
                HEADING_HEIGHT + NAME_HEIGHT + height,
                |scene, map, cell| {
                    let top = map.draw_heading(scene, cell) + NAME_HEIGHT;
                    scene.text(upwards_name, point(cell.left, top - 13.0), NOTE);
                    let plot = Plot::new(
                        scene,
                        Area {
                            left: cell.left + left,
                            top,
                            ..cell
                        },
                        x_axis.clone(),
                        y_axis.clone(),
                    );
                    map.draw_cells(scene, &plot, columns.len());
                    plot.draw_axis_below(scene);
                },
            );
        })
    }
}

impl HeatMap {
    /// The lowest and the highest value of the scale. They differ by at least a tenth, so that
    /// values that are nearly equal look so.
    fn range(&self) -> Option<(f64, f64)> {
        let (low, high) = if self.is_share {
            (0.0, 1.0)
        } else {
            range(self.cells.iter().flatten().copied())?
        };
        let more = (low.abs().max(high.abs()) / 10.0 - (high - low)).max(0.0) / 2.0;
        Some((low - more, high + more))
    }

    /// A value in a cell or at the end of the scale.
    fn text(&self, value: f64) -> String {
        if self.is_share {
            whole_percent(value)
        } else {
            brief(value)
        }
    }

    /// Draws the name and the scale. Returns where they end.
    fn draw_heading(&self, scene: &mut Scene, mut cell: Area) -> f64 {
        if let Some((low, high)) = self.range() {
            let ends = [self.text(low), self.text(high)];
            legend::draw_scale(
                scene,
                Area {
                    bottom: cell.top + 32.0,
                    ..cell
                },
                &ends,
            );
            cell.right -= legend::scale_width(&ends) + 12.0;
        }
        below_heading(scene, cell, &self.name).top
    }

    /// Draws the cells and their values. If there is little space, only every second cell of every
    /// second row has one.
    fn draw_cells(&self, scene: &mut Scene, plot: &Plot, columns: usize) {
        let range = self.range().unwrap_or_default();
        let mut values = Vec::new();
        for (position, value) in self.cells.iter().enumerate() {
            let column = position % columns;
            let row = position / columns;
            let around = |position: usize| (position as f64 - 0.5, position as f64 + 0.5);
            let cell = plot.between(around(column), around(row));
            let (color, text) = match value.filter(|value| value.is_finite()) {
                Some(value) => (style::sequential(value, range), self.text(value)),
                None => (style::GRID, "–".to_owned()),
            };
            // Reaches slightly under the cells drawn next, as viewers that smooth edges would
            // otherwise show seams.
            scene.fill(
                Area {
                    right: cell.right + 0.5,
                    top: cell.top - 0.5,
                    ..cell
                },
                color,
            );
            let size = if cell.width() >= 34.0 && cell.height() >= 16.0 {
                10.0
            } else {
                8.0
            };
            let face = Face::new(size).centred().color(style::readable_on(color));
            let fits = |space: f64| face.width(&text) + 2.0 <= space;
            // If neighbours have no value, a value may be wider than its cell.
            let is_alone =
                column.is_multiple_of(2) && row.is_multiple_of(2) && fits(2.0 * cell.width());
            if is_alone || (cell.width() >= 25.0 && fits(cell.width())) {
                values.push((text, cell.centre(), face));
            }
        }
        for (text, at, face) in values {
            scene.text(&text, at, face);
        }
    }
}
