//! The `convergence` chart: who agrees with whom, what they agree on, and what that costs.
//!
//! ```text
//! maps      the container at a few moments, each node in the colour of its view
//! progress  in an auction with standing bids, their sum
//! views     the shares of these views over time, and the agreement
//! welfare   of the leading view, beside the optimum
//! messages  sent per interval
//! ```

pub mod animation;
mod maps;

use huddle_record::{Recording, Summary, TimeSeriesRecord};
use itertools::Itertools;

use self::maps::Maps;
use super::captions::{CAPTIONS, Caption};
use super::headline::Headline;
use super::markers::Markers;
use super::message_rate::MessageRate;
use super::rising_bids::RisingBids;
use super::view_colors::{Frame, ViewColors};
use crate::axis::Axis;
use crate::geometry::{Area, Point, point};
use crate::legend::Legend;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style::{self, Color, HEADING, LABEL};
use crate::views::chart::Panel;
use crate::views::chart::heading;
use crate::wording::{amount, count, milliseconds};

/// The background of times at which the leading view is invalid.
const INVALID: Color = style::rgb(0xfbdccb);
/// The space left of a plot, for the labels of its axis.
const AXIS_WIDTH: f64 = 44.0;

/// The chart with these panels, in a scene of this width; `None` without a time series.
pub fn compose(recording: &Recording, width: f64, panels: &[Panel]) -> Option<Scene> {
    let series = recording
        .time_series
        .as_ref()
        .filter(|series| !series.time_ms.is_empty())?;
    let summary = &recording.summary;
    let headline = Headline::of(recording);
    let scene = heading::begin_run(summary, width, &headline.title, &headline.stitching);
    let mut chart = Composer::new(scene, series, summary);
    let mut notes = Vec::new();
    // Nodes that know only their own part never have equal views, so colours would show nothing.
    let has_local_views = summary.request().has_local_views();
    let is_about_views = |panel| matches!(panel, Panel::Maps | Panel::Agreement);
    let is_shown = |panel| panels.contains(&panel) && !(has_local_views && is_about_views(panel));
    if is_shown(Panel::Maps) || is_shown(Panel::Agreement) {
        chart.draw_legend(is_shown(Panel::Agreement));
    }
    let bids = RisingBids::of(recording);
    if let Some(graph) = recording.graph.as_ref().filter(|_| is_shown(Panel::Maps)) {
        let maps = Maps::new(graph, series, summary.seed);
        maps.draw(
            &mut chart.scene,
            series,
            summary,
            &chart.colors,
            bids.as_ref(),
        );
        notes.extend(maps.note());
    }
    // Agreement and welfare would look as if such an auction were over after its first round.
    if let Some(bids) = &bids
        && (is_shown(Panel::Agreement) || is_shown(Panel::Welfare))
    {
        chart.draw_rising_bids(bids);
        if is_shown(Panel::Agreement) {
            notes.extend(bids.note());
        }
    }
    if is_shown(Panel::Agreement) {
        chart.draw_views(130.0);
    }
    if is_shown(Panel::Welfare) {
        chart.draw_welfare(has_local_views);
    }
    if is_shown(Panel::Messages) {
        chart.draw_messages();
    }

    let Composer {
        mut scene,
        markers,
        plots,
        ..
    } = chart;
    for plot in &plots {
        markers.draw_lines(&mut scene, plot);
    }
    if let Some(lowest) = plots.last() {
        lowest.draw_axis_below(&mut scene);
        notes.extend(markers.notes());
        notes.extend(time_notes(summary));
    }
    Some(heading::end(scene, notes))
}

/// The chart while its panels are added from the top down.
struct Composer<'a> {
    scene: Scene,
    series: &'a TimeSeriesRecord,
    colors: ViewColors<'a>,
    markers: Markers,
    end_ms: f64,
    /// The space that panels leave free at their left.
    indent: f64,
    /// The panels over time so far.
    plots: Vec<Plot>,
}

impl<'a> Composer<'a> {
    fn new(scene: Scene, series: &'a TimeSeriesRecord, summary: &Summary) -> Self {
        Self {
            scene,
            series,
            colors: ViewColors::new(series, Some(summary)),
            markers: Markers::of(summary),
            end_ms: series.end_ms(summary.ended_at_ms),
            indent: 0.0,
            plots: Vec::new(),
        }
    }

    fn write_heading(&mut self, heading: &str) {
        self.scene.row(8.0);
        let row = self.scene.row(HEADING.size * 1.5);
        let width = row.width() - self.indent;
        let face = if HEADING.width(heading) <= width {
            HEADING
        } else {
            LABEL.bold()
        };
        self.scene.text(
            &face.cut(heading, width),
            point(row.left + self.indent, row.centre().y),
            face,
        );
    }

    /// Reserves the area of a plot over time. The first one has the labels of the markers above it.
    fn begin_plot(&mut self, height: f64, y_axis: Axis) -> Plot {
        let scene = &mut self.scene;
        let row = scene.row(0.0);
        let left = row.left
            + self.indent
            + y_axis
                .label_width(height)
                .clamp(AXIS_WIDTH, 2.0 * AXIS_WIDTH);
        let own = Area {
            left,
            right: row.right - 4.0,
            ..row
        };
        // All panels share the time axis, so they have the same extent.
        let extent = self.plots.first().map_or(own, |first| first.area);
        let mut plot = Plot {
            area: extent,
            x_axis: Axis::time(self.end_ms),
            y_axis,
        };
        if self.plots.is_empty() {
            self.markers.write_labels(scene, &plot);
        }
        scene.row(6.0);
        let row = scene.row(height);
        plot.area = Area {
            top: row.top,
            bottom: row.bottom,
            ..extent
        };
        plot
    }

    /// Draws the grid and the labels of a panel, over its background.
    fn draw_grid(&mut self, plot: Plot) -> Plot {
        Plot::new(&mut self.scene, plot.area, plot.x_axis, plot.y_axis)
    }

    /// Lists the colours that occur.
    fn draw_legend(&mut self, has_agreement: bool) {
        let frames = self.colors.frames();
        let above = self.scene.row(0.0);
        let mut legend = Legend::below(&mut self.scene, above);
        for (position, class) in self.colors.classes.iter().enumerate() {
            if frames.iter().all(|frame| frame.nodes[position] == 0) {
                continue;
            }
            legend.add(
                &LABEL.shorten(&class.label, above.width() - 20.0),
                12.0,
                |scene, key| {
                    scene.disc(key.centre(), 6.0, style::MUTED);
                    scene.disc(key.centre(), 5.5, class.color);
                },
            );
        }
        if has_agreement {
            legend.add("agreement", 18.0, |scene, key| {
                let y = key.centre().y;
                scene.line([point(key.left, y), point(key.right, y)], 1.5, style::INK);
            });
        }
        self.scene.row(8.0);
    }

    /// The shares of the views as stacked areas, the final one at the bottom.
    fn draw_views(&mut self, height: f64) {
        self.write_heading(&in_words(CAPTIONS.views));
        let plot = self.begin_plot(height, Axis::shares());
        let plot = self.draw_grid(plot);
        // Of frames that fall on the same half point, only the last can be seen.
        let column = |frame: &Frame| (2.0 * plot.x(frame.at_ms)) as i64;
        let frames = self.colors.frames();
        let frames: Vec<&Frame> = frames
            .chunk_by(|one, other| column(one) == column(other))
            .filter_map(<[Frame]>::last)
            .collect();
        // Each area reaches down to the axis, and lower ones are painted over it: that leaves no seams.
        for (position, class) in self.colors.classes.iter().enumerate().rev() {
            let tops = frames
                .iter()
                .map(|frame| (frame.at_ms, frame.share_below(position + 1)));
            let mut corners = plot.steps(tops, self.end_ms);
            if let (Some(&first), Some(&last)) = (corners.first(), corners.last()) {
                corners.extend([last.x, first.x].map(|x| point(x, plot.area.bottom)));
                self.scene.polygon(corners, class.color);
            }
        }
        // A run that converges with its last message has the final view for no time at all.
        if let Some(last) = frames.last() {
            let x = plot.x(self.end_ms);
            for (position, class) in self.colors.classes.iter().enumerate() {
                let [bottom, top] =
                    [position, position + 1].map(|class| plot.y(last.share_below(class)));
                if top < bottom {
                    self.scene.fill(
                        Area::new(x - 0.5, top, plot.area.right, bottom),
                        class.color,
                    );
                }
            }
        }
        let corners = self.curve(&plot, &self.series.agreement);
        draw_curve(&mut self.scene, corners, 1.5);
        self.plots.push(plot);
    }

    fn draw_welfare(&mut self, has_local_views: bool) {
        let series = self.series;
        let optima = || {
            series
                .time_ms
                .iter()
                .zip(&series.optimum)
                .filter_map(|(at, optimum)| Some((*at, (*optimum)?)))
        };
        let values = series
            .welfare
            .iter()
            .copied()
            .chain(optima().map(|(_, optimum)| optimum));
        let y_axis = Axis::rounded(values, 3);
        let mut heading = in_words(if has_local_views {
            CAPTIONS.welfare_of_holdings
        } else {
            CAPTIONS.welfare
        });
        if y_axis.low != 0.0 {
            heading += &format!(" (axis from {})", amount(y_axis.low));
        }
        let optimum = optima().next();
        self.write_heading(&heading);
        self.draw_welfare_legend(optimum.map(|(_, optimum)| optimum));
        let plot = self.begin_plot(80.0, y_axis);
        let invalid = self.invalid_spans(&plot);
        for (left, right) in &invalid {
            self.scene.fill(
                Area {
                    left: *left,
                    right: *right,
                    ..plot.area
                },
                INVALID,
            );
        }
        let plot = self.draw_grid(plot);
        if let Some((since_ms, optimum)) = optimum {
            let y = plot.y(optimum);
            self.scene.dashes(
                [point(plot.x(since_ms), y), point(plot.area.right, y)],
                4.0,
                1.5,
                style::DARK_GREEN,
            );
        }
        let corners = self.curve(&plot, &series.welfare);
        draw_curve(&mut self.scene, corners, 1.5);
        self.plots.push(plot);
    }

    /// Explains the marks of the welfare panel, if it has any.
    fn draw_welfare_legend(&mut self, optimum: Option<f64>) {
        let mut above = self.scene.row(0.0);
        above.left += AXIS_WIDTH;
        let mut legend = Legend::below(&mut self.scene, above);
        if let Some(optimum) = optimum {
            legend.add(
                &format!("optimum: {}", amount(optimum)),
                18.0,
                |scene, key| {
                    let y = key.centre().y;
                    scene.dashes(
                        [point(key.left, y), point(key.right, y)],
                        4.0,
                        1.5,
                        style::DARK_GREEN,
                    );
                },
            );
        }
        if self.series.valid.contains(&false) {
            legend.add_color("invalid", INVALID);
        }
    }

    /// From where to where the leading view is invalid. Even a moment is wide enough to be seen.
    fn invalid_spans(&self, plot: &Plot) -> Vec<(f64, f64)> {
        let starts = self.series.time_ms.iter().map(|at| plot.x(*at));
        let spans = starts
            .chain([plot.area.right])
            .tuple_windows()
            .zip(&self.series.valid);
        spans
            .filter(|(_, is_valid)| !**is_valid)
            .map(|((left, right), _): ((f64, f64), _)| (left, right.max(left + 1.0)))
            .coalesce(|last, next| {
                if next.0 <= last.1 {
                    Ok((last.0, next.1))
                } else {
                    Err((last, next))
                }
            })
            .collect()
    }

    fn draw_rising_bids(&mut self, bids: &RisingBids) {
        self.write_heading(bids.heading());
        let plot = self.begin_plot(100.0, bids.axis());
        let plot = self.draw_grid(plot);
        bids.draw(&mut self.scene, &plot, self.end_ms);
        self.plots.push(plot);
    }

    fn draw_messages(&mut self) {
        let rate = MessageRate::of(&self.series.histogram, self.end_ms);
        self.write_heading(&rate.caption);
        let plot = self.begin_plot(60.0, Axis::counts(rate.sent.iter().copied()));
        let plot = self.draw_grid(plot);
        for (interval, sent) in rate.sent.iter().enumerate().filter(|(_, sent)| **sent > 0) {
            let from_ms = interval as f64 * rate.interval_ms;
            let mut bar = plot.between((from_ms, from_ms + rate.interval_ms), (0.0, *sent as f64));
            if bar.width() > 4.0 {
                bar.right -= 1.0;
            }
            self.scene.fill(bar, style::SKY);
        }
        self.plots.push(plot);
    }

    /// The corners of the line of one column of the samples.
    fn curve(&self, plot: &Plot, values: &[f64]) -> Vec<Point> {
        plot.steps(
            self.series
                .time_ms
                .iter()
                .copied()
                .zip(values.iter().copied()),
            self.end_ms,
        )
    }
}

/// Draws a curve with a dot at its end. A thin line keeps fast oscillations legible.
fn draw_curve(scene: &mut Scene, corners: Vec<Point>, width: f64) {
    if let Some(last) = corners.last() {
        scene.disc(*last, 2.5, style::INK);
    }
    let width = if corners.len() > 600 {
        width / 3.0
    } else {
        width
    };
    scene.line(corners, width, style::INK);
}

fn in_words((name, meaning): Caption) -> String {
    format!("{name}: {meaning}")
}

fn time_notes(summary: &Summary) -> Vec<String> {
    let request = summary.request();
    let mut notes = Vec::new();
    if let Some(at_ms) = request.quiescent_at_ms {
        notes.push(format!(
            "The run fell silent after {}.",
            milliseconds(at_ms)
        ));
    }
    if request.sampling_interval_ms > 0.0 {
        notes.push(format!(
            "Sampled at most every {}.",
            milliseconds(request.sampling_interval_ms)
        ));
    }
    if let Some(nodes) = request.sampled_nodes {
        notes.push(format!(
            "The curves cover a random sample of {} nodes: shares are accurate to about {:.1} \
             percentage points.",
            count(nodes),
            // Twice the standard error of a share of one half.
            100.0 / (nodes as f64).sqrt()
        ));
    }
    if request.has_local_views() {
        notes.push("Each node knows only its own part, so agreement is not measured.".to_owned());
    } else if summary.components > 1 {
        notes.push(format!(
            "The container ends with {} components. Agreement is measured within each of these, \
             and the leading view is that of the most nodes.",
            count(summary.components)
        ));
    }
    notes
}
