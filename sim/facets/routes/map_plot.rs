//! The plot on which charts draw robots and tasks: to scale, and with the map behind them.

use itertools::Itertools;

use super::record::{Corner, Ground, MapRecord, as_point};
use crate::axis::Axis;
use crate::geometry::{Area, Point, point};
use crate::legend::Legend;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style::{self, Color, NOTE};

/// The greatest height of the plot.
const MAX_HEIGHT: f64 = 640.0;

/// The colour of streets, which stay behind the routes.
pub(crate) const STREET: Color = style::rgb(0xc8c8c8);

/// The grey of cells of which this share is blocked.
pub(crate) fn wall_color(share: f64) -> Color {
    let grey = 255 - (share.clamp(0.0, 1.0) * 60.0) as u32;
    style::rgb(grey * 0x01_01_01)
}

/// A plot with the same scale on both axes.
pub(crate) struct MapPlot {
    /// Where it is in the scene.
    pub area: Area,
    /// If `y` points down, its area is upside down.
    plot: Plot,
}

impl MapPlot {
    /// Adds a plot that holds these places and the map, and draws that.
    pub fn begin(
        scene: &mut Scene,
        places: impl Iterator<Item = Point>,
        map: Option<&MapRecord>,
    ) -> Self {
        let ground = map.and_then(|map| map.ground.as_ref());
        let places = places.chain(map.into_iter().flat_map(MapRecord::extent));
        let places = Area::of(&places.collect_vec());
        let extent = places.width().max(places.height());
        let margin = extent * if ground.is_some() { 0.02 } else { 0.06 };
        let places = places.grown(if extent > 0.0 { margin } else { 1.0 });
        let width = scene.inner_width() - 80.0;
        let scale = (width / places.width()).min(MAX_HEIGHT / places.height());

        let row = scene.row(places.height() * scale + 8.0);
        let left = row.left + 68.0 + (width - places.width() * scale) / 2.0;
        let area = Area::new(
            left,
            row.top + 8.0,
            left + places.width() * scale,
            row.bottom,
        );
        let x_axis = Axis::over([places.left, places.right]).titled("x");
        let y_axis = Axis::over([places.top, places.bottom]);
        let Some(ground) = ground else {
            let plot = Plot::new(scene, area, x_axis, y_axis);
            scene.height = plot.draw_axis_below(scene);
            return Self { area, plot };
        };

        let mut plot = Plot {
            area,
            x_axis,
            y_axis,
        };
        scene.height = plot.draw_axis_below(scene);
        // Grid lines would be taken for streets.
        let bottom = area.bottom - 0.5;
        scene.fill(
            Area {
                bottom,
                ..area.grown(0.5)
            },
            style::PAPER,
        );
        if ground.is_grid {
            std::mem::swap(&mut plot.area.top, &mut plot.area.bottom);
        }
        for (value, label) in plot.y_axis.ticks(area.height(), true) {
            let y = plot.y(value);
            scene.line(
                [4.0, 0.0].map(|it| point(area.left - it, y)),
                1.0,
                style::FRAME,
            );
            scene.text(&label, point(area.left - 8.0, y), NOTE.right_aligned());
        }
        let plot = Self { area, plot };
        plot.draw_ground(scene, ground);
        plot
    }

    /// The position of a place.
    pub fn at(&self, x: f64, y: f64) -> Point {
        self.plot.at(x, y)
    }

    /// The positions of the corners of a line.
    pub fn line(&self, corners: &[Corner]) -> Vec<Point> {
        corners.iter().map(|[x, y]| self.at(*x, *y)).collect()
    }

    fn draw_ground(&self, scene: &mut Scene, ground: &Ground) {
        for (from, to, share) in &ground.walls {
            scene.fill(Area::of(&self.line(&[*from, *to])), wall_color(*share));
        }
        if ground.is_grid {
            let [low, high] = ground.bounds.each_ref().map(as_point);
            let xs = [low.x, high.x, high.x, low.x, low.x];
            let ys = [low.y, low.y, high.y, high.y, low.y];
            let frame = xs.into_iter().zip(ys).map(|(x, y)| self.at(x, y));
            scene.line(frame.collect_vec(), 1.0, STREET);
        }
        // Many lines together are as dark as few.
        let width = if ground.note.is_some() { 0.5 } else { 1.0 };
        for street in &ground.streets {
            scene.line(self.line(street), width, STREET);
        }
    }
}

/// Draws a diamond in the colour of its robot, or a hollow one.
pub(crate) fn draw_destination(scene: &mut Scene, at: Point, radius: f64, color: Option<Color>) {
    let diamond = |size: f64| {
        let corners = [(0.0, -1.0), (1.0, 0.0), (0.0, 1.0), (-1.0, 0.0)];
        corners.map(|(x, y)| at + point(x, y) * size)
    };
    scene.polygon(diamond(radius + 2.5), style::INK);
    scene.polygon(diamond(radius + 1.2), color.unwrap_or(style::PAPER));
}

/// Adds the keys of the map and of destinations, as far as there are any.
pub(crate) fn add_keys(legend: &mut Legend, map: Option<&MapRecord>) {
    let Some(map) = map else {
        return;
    };
    if !map.destinations.is_empty() {
        legend.add("destination of a delivery", 12.0, |scene, key| {
            draw_destination(scene, key.centre(), 3.5, Some(style::FRAME));
        });
    }
    match &map.ground {
        Some(ground) if ground.is_grid => legend.add_color("blocked cell", wall_color(1.0)),
        Some(_) => add_line(legend, "street", 1.0, STREET),
        None => {}
    }
}

/// Adds the key of a line.
pub(crate) fn add_line(legend: &mut Legend, name: &str, width: f64, color: Color) {
    legend.add(name, 28.0, |scene, key| {
        let ends = [key.left, key.right].map(|x| point(x, key.centre().y));
        scene.line(ends, width, color);
    });
}

/// What a reader must know about the map, below the legend.
pub(crate) fn note(map: Option<&MapRecord>) -> Option<&str> {
    if map?.is_matrix {
        return Some(
            "Trips come from a matrix: a line shows the order of the stops, and not the way.",
        );
    }
    map?.ground.as_ref()?.note.as_deref()
}
