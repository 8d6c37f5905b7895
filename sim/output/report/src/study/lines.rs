//! Metrics over one parameter: a panel for each metric, with a line and its 95% band for each
//! series.

use itertools::Itertools;
use plotters::style::Color as _;

use super::{StudyChart, Words, columns_in};
use crate::axis::{Axis, is_far_apart};
use crate::geometry::{self, Area, greatest, point, range};
use crate::plot::{HEADING_HEIGHT, KEY_WIDTH, Plot, SeriesEnd, below_heading};
use crate::scene::Scene;
use crate::shape;
use crate::style::{self, LABEL};

/// The height of a plot.
pub(super) const HEIGHT: f64 = 150.0;
/// Maximum width of the names of series.
pub(super) const NAME_WIDTH: f64 = 70.0;
/// Distance between the marks of series at the same name, if there is space.
const BESIDE: f64 = 9.0;
/// Lines that are closer than this hide each other.
const LINE_WIDTH: f64 = 1.8;
/// Where lines coincide, each has this length in turn.
const TURN: f64 = 6.0;

/// How much larger a mark is than the next one at the same place.
const RING: f64 = 1.7;

/// How the values of a panel are spaced.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum YScale {
    /// From 0, so that heights can be compared.
    Linear,
    /// Equal ratios have equal lengths.
    Logarithmic,
}

/// The places of the parameter's values.
#[derive(Clone, PartialEq, Debug)]
pub enum Places {
    /// By number.
    Numbers(Vec<f64>),
    /// Side by side, in order.
    Names(Vec<String>),
}

/// A mean with its interval.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Point {
    /// The mean.
    pub mean: f64,
    /// The ends of its 95% interval, if it has one.
    pub interval: Option<(f64, f64)>,
}

/// A line.
#[derive(Clone, PartialEq, Debug)]
pub struct Series {
    /// Its name; empty if there is only one.
    pub name: String,
    /// One for each value of the parameter; `None` without a measurement.
    pub points: Vec<Option<Point>>,
}

/// One metric.
#[derive(Clone, PartialEq, Debug)]
pub struct Panel {
    /// What is measured, with its unit.
    pub name: String,
    /// Whether it is a share, which is drawn from 0 to 100%.
    pub is_share: bool,
    /// The lines, in the same order in every panel.
    pub series: Vec<Series>,
}

/// The chart: two panels in each row; a single one takes all of it.
#[derive(Clone, PartialEq, Debug)]
pub struct Lines {
    /// The texts around it.
    pub words: Words,
    /// The name of the parameter.
    pub parameter: String,
    /// Its values.
    pub places: Places,
    /// One panel for each metric.
    pub panels: Vec<Panel>,
}

impl StudyChart for Lines {
    fn compose_at(&self, width: f64) -> Scene {
        self.words.around(width, |scene| {
            scene.grid(
                &self.panels,
                self.panels.len().clamp(1, columns_in(width)),
                HEADING_HEIGHT + HEIGHT,
                |scene, panel, cell| {
                    let area = below_heading(scene, cell, &panel.name);
                    self.draw_panel(scene, panel, area, NAME_WIDTH, YScale::Linear);
                },
            );
        })
    }
}

impl Lines {
    /// Draws a panel with its labels into an area, and the parameter below it. Names of series have
    /// at most this width.
    pub(super) fn draw_panel(
        &self,
        scene: &mut Scene,
        panel: &Panel,
        area: Area,
        name_width: f64,
        scale: YScale,
    ) {
        let all: Vec<&String> = panel.series.iter().map(|series| &series.name).collect();
        let names: Vec<String> = all
            .iter()
            .map(|name| LABEL.shorten_among(name, &all, name_width))
            .collect();
        let left = greatest(
            self.panels
                .iter()
                .map(|panel| panel.axis(scale).label_width(HEIGHT)),
        );
        let right = if all.len() > 1 {
            KEY_WIDTH + LABEL.widest(&names)
        } else {
            8.0
        };
        let (x_axis, values) = match &self.places {
            Places::Names(names) => (
                Axis::names(names),
                (0..names.len()).map(|position| position as f64).collect(),
            ),
            Places::Numbers(values) => match range(values.iter().copied()).unwrap_or_default() {
                (low, high) if is_far_apart(low, high) => {
                    (Axis::logarithmic([low, high]), values.clone())
                }
                (low, high) if values.iter().all(|value| value.fract() == 0.0) => {
                    (Axis::whole([low, high]), values.clone())
                }
                (low, high) => (Axis::over([low, high]), values.clone()),
            },
        };
        let area = Area {
            left: area.left + left,
            right: area.right - right,
            ..area
        };
        let plot = Plot::new(
            scene,
            area,
            x_axis.titled(&self.parameter),
            panel.axis(scale),
        );
        plot.draw_axis_below(scene);
        // Unordered values are not connected; marks of series are side by side.
        let is_joined = matches!(self.places, Places::Numbers(_));
        let beside = if is_joined {
            0.0
        } else {
            BESIDE.min(area.width() / (values.len() * (all.len() + 1)) as f64)
        };
        let placed = |kind: usize| -> Vec<Placed> {
            let shift = beside * (kind as f64 - (all.len() - 1) as f64 / 2.0);
            values
                .iter()
                .map(|value| plot.x(*value) + shift)
                .zip(panel.series[kind].points.iter().copied())
                .collect()
        };
        for kind in 0..all.len() {
            draw_intervals(scene, &plot, &placed(kind), kind, is_joined);
        }
        let mean = |(x, found): Placed| Some(point(x, plot.y(found?.mean)));
        let means = (0..all.len()).map(|kind| placed(kind).into_iter().map(mean).collect());
        let means = Means(means.collect());
        if is_joined {
            means.draw_lines(scene);
        }
        means.draw_marks(scene);
        if all.len() > 1 {
            let ends = names.into_iter().enumerate().filter_map(|(kind, name)| {
                let points = &panel.series[kind].points;
                Some(SeriesEnd {
                    kind,
                    name,
                    value: points.iter().flatten().next_back()?.mean,
                })
            });
            plot.name_series(scene, ends.collect());
        }
    }
}

impl Panel {
    /// The means of all its series.
    pub(super) fn means(&self) -> impl Iterator<Item = f64> {
        let points = self.series.iter().flat_map(|series| &series.points);
        points.flatten().map(|point| point.mean)
    }

    fn axis(&self, scale: YScale) -> Axis {
        let points = self
            .series
            .iter()
            .flat_map(|series| series.points.iter().flatten());
        let ends = points.flat_map(|point| point.interval.map_or([point.mean; 2], Into::into));
        if scale == YScale::Logarithmic {
            // An interval that reaches 0 runs into the lower edge.
            let means = self.means();
            return Axis::logarithmic(ends.chain(means).filter(|end| *end > 0.0));
        }
        // Amounts start at 0, so that their heights can be compared.
        let top = if ends.clone().all(|end| end == 0.0) {
            1.0
        } else {
            0.0
        };
        if self.is_share {
            Axis::shares()
        } else {
            Axis::rounded(ends.chain([0.0, top]), 5)
        }
    }
}

/// A place across, and the measurement there.
type Placed = (f64, Option<Point>);

/// Draws the intervals of a series: a band through neighbours that are joined, and an error bar for
/// each other one.
fn draw_intervals(scene: &mut Scene, plot: &Plot, series: &[Placed], kind: usize, is_joined: bool) {
    let interval = |(x, found): &Placed| Some((*x, found.as_ref()?.interval?));
    for stretch in
        series.chunk_by(|one, next| is_joined && interval(one).and(interval(next)).is_some())
    {
        let intervals: Vec<_> = stretch.iter().filter_map(interval).collect();
        match intervals.as_slice() {
            [] => {}
            [(x, ends)] => plot.error_bar(scene, *x, *ends, style::kind(kind)),
            band => {
                let lower = band.iter().map(|(x, (low, _))| point(*x, plot.y(*low)));
                let upper = band
                    .iter()
                    .rev()
                    .map(|(x, (_, high))| point(*x, plot.y(*high)));
                scene.polygon(lower.chain(upper), style::kind(kind).mix(0.22));
            }
        }
    }
}

/// The place of each mean, by series and then by value of the parameter.
///
/// All series have lines of one width, since a thicker line would favour its contender. Where they
/// coincide, the lines take turns, and each mark lies inside that of the series before it.
struct Means(Vec<Vec<Option<geometry::Point>>>);

impl Means {
    /// How many series before this one coincide with it at all these values, and how many do in
    /// all, with itself.
    fn rank(&self, kind: usize, values: &[usize]) -> (usize, usize) {
        let coincides = |other: &Vec<Option<geometry::Point>>| {
            values.iter().all(|&value| {
                let both = self.0[kind][value].zip(other[value]);
                both.is_some_and(|(one, other)| (one - other).length() < LINE_WIDTH)
            })
        };
        let sharing = self.0.iter().positions(coincides).collect_vec();
        let before = sharing.iter().filter(|other| **other < kind).count();
        (before, sharing.len())
    }

    fn draw_lines(&self, scene: &mut Scene) {
        for (kind, places) in self.0.iter().enumerate() {
            let color = style::kind(kind);
            for (value, (from, to)) in places.iter().tuple_windows().enumerate() {
                let Some((from, to)) = from.zip(*to) else {
                    continue;
                };
                let (rank, sharing) = self.rank(kind, &[value, value + 1]);
                if rank == 0 {
                    scene.line([from, to], LINE_WIDTH, color);
                    continue;
                }
                // Turns count from the edge of the scene, so that short pieces get theirs too.
                let end = from.x + (to - from).length();
                let turns = (from.x / TURN) as usize..=(end / TURN) as usize;
                for turn in turns.filter(|turn| turn % sharing == rank) {
                    let ends = [turn, turn + 1].map(|it| (it as f64 * TURN).min(end).max(from.x));
                    let ends = ends.map(|along| from.towards(to, along - from.x));
                    scene.line(ends, LINE_WIDTH, color);
                }
            }
        }
    }

    fn draw_marks(&self, scene: &mut Scene) {
        for (kind, places) in self.0.iter().enumerate() {
            let radius = if places.len() > 30 { 1.8 } else { 3.0 };
            for (value, place) in places.iter().enumerate() {
                let Some(place) = place else { continue };
                let (rank, sharing) = self.rank(kind, &[value]);
                let radius = radius + RING * (sharing - 1 - rank) as f64;
                shape::mark_series(scene, kind, *place, radius);
            }
        }
    }
}
