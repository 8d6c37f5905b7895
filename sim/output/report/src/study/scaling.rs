//! Growth with size: panels with the same log-log axes, and a power law through each series.

use super::power_law::PowerLaw;
use super::{StudyChart, Words};
use crate::axis::Axis;
use crate::geometry::{Area, point};
use crate::legend::Legend;
use crate::plot::{HEADING_HEIGHT, Plot, below_heading};
use crate::scene::Scene;
use crate::style::{self, LABEL};

/// The height of a plot.
const HEIGHT: f64 = 230.0;

/// Space for the half of the last label that stands out beyond the plot.
const RIGHT_MARGIN: f64 = 24.0;

/// The measurements at one size.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Measured {
    /// The size.
    pub size: f64,
    /// The median.
    pub median: f64,
    /// The lowest and the highest value.
    pub range: (f64, f64),
}

/// One series, with a power law through a part of it.
#[derive(Clone, PartialEq, Debug)]
pub struct Growth {
    /// Its name.
    pub name: String,
    /// The measurements by rising size.
    pub points: Vec<Measured>,
    /// The power law and the sizes between which it was fitted; `None` with too few measurements.
    pub law: Option<(PowerLaw, (f64, f64))>,
}

/// The series of one case, such as a kind of graph.
#[derive(Clone, PartialEq, Debug)]
pub struct ScalingPanel {
    /// What is measured, with its unit.
    pub name: String,
    /// The lines; the first six are drawn.
    pub series: Vec<Growth>,
}

/// The chart: two panels in each row.
#[derive(Clone, PartialEq, Debug)]
pub struct Scaling {
    /// The texts around it.
    pub words: Words,
    /// The name of the size, such as `nodes`.
    pub size: String,
    /// The cases. They share both axes, so all must have the same unit.
    pub panels: Vec<ScalingPanel>,
}

impl StudyChart for Scaling {
    fn compose_at(&self, width: f64) -> Scene {
        let draw = |scene: &mut Scene, panel: &ScalingPanel, cell| panel.draw(scene, cell, self);
        self.words.around(width, |scene| {
            let columns = super::columns_in(width);
            scene.grid(&self.panels, columns, HEADING_HEIGHT + HEIGHT, draw);
        })
    }
}

impl ScalingPanel {
    fn draw(&self, scene: &mut Scene, cell: Area, chart: &Scaling) {
        let points = || {
            chart
                .panels
                .iter()
                .flat_map(|panel| &panel.series)
                .flat_map(|series| &series.points)
        };
        let x_axis = Axis::logarithmic(points().map(|point| point.size)).titled(&chart.size);
        let y_axis = Axis::logarithmic(
            points().flat_map(|point| [point.range.0, point.median, point.range.1]),
        );
        let left = cell.left + y_axis.label_width(HEIGHT);
        let right = cell.right - RIGHT_MARGIN;
        let area = Area {
            left,
            right,
            ..below_heading(scene, cell, &self.name)
        };
        let plot = Plot::new(scene, area, x_axis, y_axis);
        let bottom = plot.draw_axis_below(scene);
        let drawn = || self.series.iter().zip(style::KINDS).take(style::MAX_SERIES);
        for (series, color) in drawn() {
            if let Some((law, (from, to))) = series.law {
                scene.dashes(
                    [from, to].map(|size| plot.at(size, law.at(size))),
                    5.0,
                    1.0,
                    color,
                );
            }
            for found in &series.points {
                plot.error_bar(scene, plot.x(found.size), found.range, color);
                scene.disc(plot.at(found.size, found.median), 3.2, color);
            }
        }
        let mut legend = Legend::below(scene, Area { bottom, ..cell });
        for (series, color) in drawn() {
            let slope = series.law.map_or(String::new(), |(law, _)| {
                format!(": slope {:.2}", law.slope)
            });
            let name = LABEL.shorten(&series.name, cell.width() - 28.0 - LABEL.width(&slope));
            legend.add(&(name + &slope), 21.0, |scene, key| {
                scene.dashes(
                    [key.left, key.right].map(|x| point(x, key.centre().y)),
                    5.0,
                    1.0,
                    color,
                );
                scene.disc(key.centre(), 3.2, color);
            });
        }
    }
}
