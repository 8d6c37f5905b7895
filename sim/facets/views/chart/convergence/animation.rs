//! The convergence chart as an animation: a map on which the nodes change their colours, beside the
//! shares of the views, which a cursor uncovers.
//!
//! What stands still is an ordinary scene. What moves is added to its SVG document with SMIL, which
//! browsers also play in an `<img>`, where scripts do not run.

use std::fmt::Write;

use huddle_record::Recording;
use itertools::Itertools;

use super::Composer;
use super::maps::Maps;
use crate::geometry::{Area, Point};
use crate::scene::Scene;
use crate::style::{self, Color};
use crate::views::chart::headline::Headline;

/// The length of one loop, in seconds.
const DURATION: f64 = 9.0;
/// The run takes this share of a loop; its result is shown for the rest.
const RUNNING: f64 = 0.8;
/// The side of the map.
const SIDE: f64 = 330.0;

/// The still scene, and SVG elements to put over it, in the units of the scene.
pub fn compose(recording: &Recording) -> Option<(Scene, String)> {
    let series = recording
        .time_series
        .as_ref()
        .filter(|series| !series.time_ms.is_empty())?;
    let maps = Maps::new(recording.graph.as_ref()?, series, recording.summary.seed);
    let title = Headline::of(recording).title;
    let scene = Scene {
        title,
        width: style::WIDTH,
        ..Scene::default()
    };
    let mut chart = Composer::new(scene, series, &recording.summary);
    chart.indent = SIDE + style::GAP;
    chart.draw_views(SIDE - 100.0);
    let plot = &chart.plots[0];
    chart.markers.draw_lines(&mut chart.scene, plot);
    plot.draw_axis_below(&mut chart.scene);
    chart.scene.height = chart.scene.height.max(SIDE + 12.0);

    let square = Area::new(style::MARGIN, 6.0, style::MARGIN + SIDE, 6.0 + SIDE);
    let radius = maps.radius(SIDE).min(7.0);
    let places = maps.places(square.grown(-radius - 2.0));
    maps.draw_edges(&mut chart.scene, &places, 0.0);

    let mut moving = String::new();
    let changes = series
        .views
        .changes
        .iter()
        .into_group_map_by(|change| change.node);
    for (place, node) in places.iter().zip(maps.recorded()) {
        let Some(changes) = node.and_then(|node| changes.get(&node)) else {
            continue;
        };
        let colors = changes.iter().map(|change| {
            let class = change
                .view
                .map(|view| &chart.colors.classes[chart.colors.class_of(view)]);
            (
                change.at_ms / chart.end_ms.max(1e-9),
                class.map_or(style::INK, |class| class.color),
            )
        });
        moving += &node_element(*place, radius, colors);
    }
    moving += &curtain(plot.area, plot.x(chart.end_ms));
    chart.indent = 0.0;
    chart.draw_legend(true);
    Some((chart.scene, moving))
}

/// A disc that takes each colour from some share of the run on.
fn node_element(
    Point { x, y }: Point,
    radius: f64,
    colors: impl Iterator<Item = (f64, Color)>,
) -> String {
    let colors: Vec<_> = colors.dedup_by(|last, next| last.1 == next.1).collect();
    let times = colors
        .iter()
        .map(|(share, _)| format!("{:.4}", share.min(1.0) * RUNNING))
        .join(";");
    let values = colors.iter().map(|(_, color)| style::css(*color)).join(";");
    // A viewer that does not animate shows the result.
    let last = colors.last().map_or(style::PAPER, |(_, color)| *color);
    format!(
        "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"{radius:.1}\" fill=\"{}\" stroke=\"{}\" \
         stroke-width=\"0.7\"><animate attributeName=\"fill\" calcMode=\"discrete\" \
         dur=\"{DURATION}s\" repeatCount=\"indefinite\" keyTimes=\"{times}\" \
         values=\"{values}\"/></circle>\n",
        style::css(last),
        style::css(style::MUTED),
    )
}

/// A veil over the future of a plot, with a cursor at its edge. The run ends at `end`.
fn curtain(plot: Area, end: f64) -> String {
    let Area {
        left, top, right, ..
    } = plot;
    let height = plot.height();
    let mut elements = String::new();
    let cursor = (style::VERMILLION, 1.0, [(left, 2.0), (end, 2.0)]);
    let veil = (
        style::PAPER,
        0.75,
        [(left, right - left), (end, right - end)],
    );
    for (color, opacity, [(from_x, from_width), (to_x, to_width)]) in [veil, cursor] {
        let animate = |attribute: &str, from: f64, to: f64| {
            format!(
                "<animate attributeName=\"{attribute}\" dur=\"{DURATION}s\" \
                 repeatCount=\"indefinite\" keyTimes=\"0;{RUNNING};1\" \
                 values=\"{from:.1};{to:.1};{to:.1}\"/>"
            )
        };
        _ = writeln!(
            elements,
            "<rect x=\"{to_x:.1}\" y=\"{top:.1}\" width=\"0\" height=\"{height:.1}\" fill=\"{}\" \
             opacity=\"{opacity}\">{}{}</rect>",
            style::css(color),
            animate("x", from_x, to_x),
            animate("width", from_width, to_width),
        );
    }
    elements
}
