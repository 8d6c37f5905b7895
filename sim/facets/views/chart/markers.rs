//! Labelled moments on charts over time: faults, convergence, and one period of an oscillation.

use huddle_record::{Disruption, Summary};
use itertools::Itertools;

use crate::geometry::{Area, point};
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::wording::{count, milliseconds};

/// The height of a row of labels.
const ROW: f64 = 15.0;
/// Labels that do not fit into this many rows are left out.
const MAX_ROWS: usize = 4;
/// The space between a label and its line.
const PADDING: f64 = 4.0;

/// A vertical line with a label.
struct Marker {
    at_ms: f64,
    label: String,
    color: Color,
    is_dashed: bool,
}

/// Where a label stands.
struct Placement {
    /// Counted upwards.
    row: usize,
    /// The place of its line.
    x: f64,
    left: f64,
    right: f64,
}

impl Placement {
    /// Whether the labels would overlap, or the line of the upper one would cross the lower one.
    fn collides(&self, other: &Self) -> bool {
        let covers = |label: &Self, x: f64| label.left - PADDING < x && x < label.right + PADDING;
        match self.row.cmp(&other.row) {
            std::cmp::Ordering::Equal => {
                self.left - 2.0 * PADDING < other.right && other.left - 2.0 * PADDING < self.right
            }
            std::cmp::Ordering::Less => covers(self, other.x),
            std::cmp::Ordering::Greater => covers(other, self.x),
        }
    }
}

/// The moments of a run that all its charts over time mark.
pub struct Markers {
    /// The most important first: these get their labels first.
    markers: Vec<Marker>,
    /// The last period of an oscillation, from and until.
    period_ms: Option<(f64, f64)>,
    /// The number of lines that had no space for their label.
    unlabelled: usize,
    /// Whether the run had more faults than its summary lists.
    is_truncated: bool,
}

impl Markers {
    /// Those of a run.
    pub fn of(summary: &Summary) -> Self {
        let request = summary.request();
        let mut markers = Vec::new();
        if let Some(at_ms) = request.converged_at_ms {
            let label = format!("converged at {}", milliseconds(at_ms));
            markers.push(Marker {
                at_ms,
                label,
                color: style::DARK_GREEN,
                is_dashed: false,
            });
        }
        for moment in summary
            .disruptions
            .chunk_by(|one, other| one.at_ms == other.at_ms)
        {
            markers.push(Marker {
                at_ms: moment[0].at_ms,
                label: describe(moment),
                color: style::MUTED,
                is_dashed: !moment.iter().any(|one| one.what.is_loss()),
            });
        }
        markers.retain(|marker| marker.at_ms.is_finite());
        Self {
            markers,
            period_ms: last_period(summary),
            unlabelled: 0,
            is_truncated: summary.disruptions.len() >= Summary::MAX_DISRUPTIONS,
        }
    }

    /// Adds rows with the labels to a scene, for a plot that follows directly below them. Only the
    /// horizontal extent and axis of `plot` matter.
    pub fn write_labels(&mut self, scene: &mut Scene, plot: &Plot) {
        // The label of convergence chooses first, unless that keeps others out and it fits later.
        let mut placed = place_labels(self.markers.iter(), scene, plot);
        let rotated = self.markers.iter().skip(1).chain(self.markers.first());
        let other = place_labels(rotated, scene, plot);
        if other.len() == self.markers.len() && placed.len() < other.len() {
            placed = other;
        }
        self.unlabelled = self.markers.len() - placed.len();

        let rows = placed
            .iter()
            .map(|(placement, _)| placement.row + 1)
            .max()
            .unwrap_or(0);
        let area = scene.row(ROW * rows as f64);
        for (placement, marker) in placed {
            let y = area.bottom - (placement.row as f64 + 0.5) * ROW;
            scene.text(
                &marker.label,
                point(placement.left, y),
                LABEL.color(marker.color),
            );
            marker.draw(scene, placement.x, y - 5.0, area.bottom);
        }
        if let Some((from_ms, until_ms)) = self.period_ms {
            let row = scene.row(ROW + 8.0);
            let span = Area {
                left: plot.x(from_ms),
                right: plot.x(until_ms),
                ..row
            };
            write_period(scene, span, until_ms - from_ms);
        }
    }

    /// Draws the lines through a plot.
    pub fn draw_lines(&self, scene: &mut Scene, plot: &Plot) {
        let Area { top, bottom, .. } = plot.area;
        // Lines that would touch are one line.
        for marker in self
            .markers
            .iter()
            .dedup_by(|last, next| (plot.x(next.at_ms) - plot.x(last.at_ms)).abs() < 1.5)
        {
            marker.draw(scene, plot.x(marker.at_ms), top - 6.0, bottom);
        }
        if let Some((from_ms, until_ms)) = self.period_ms {
            for x in [plot.x(from_ms), plot.x(until_ms)] {
                scene.dashes(
                    [point(x, top - 6.0), point(x, bottom)],
                    4.0,
                    1.5,
                    style::VERMILLION,
                );
            }
        }
    }

    /// Says what the labels leave out.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.unlabelled > 0 {
            notes.push(
                "Vertical lines without a label are further faults (solid) and recoveries \
                 (dashed); summary.json lists them."
                    .to_owned(),
            );
        }
        if self.is_truncated {
            notes.push(format!(
                "Only the first {} are drawn.",
                count(Summary::MAX_DISRUPTIONS)
            ));
        }
        notes
    }
}

impl Marker {
    fn draw(&self, scene: &mut Scene, x: f64, top: f64, bottom: f64) {
        let ends = [point(x, top), point(x, bottom)];
        if self.is_dashed {
            scene.dashes(ends, 3.0, 1.0, self.color);
        } else {
            scene.line(ends, 1.0, self.color);
        }
    }
}

/// Gives each marker in turn the lowest free place beside its line, if there is one.
fn place_labels<'a>(
    markers: impl Iterator<Item = &'a Marker>,
    scene: &Scene,
    plot: &Plot,
) -> Vec<(Placement, &'a Marker)> {
    let mut placed: Vec<(Placement, &Marker)> = Vec::new();
    for marker in markers {
        let x = plot.x(marker.at_ms);
        let width = LABEL.width(&marker.label);
        let sides = [x + PADDING, x - PADDING - width];
        let placement = (0..MAX_ROWS)
            .cartesian_product(sides)
            .map(|(row, left)| Placement {
                row,
                x,
                left,
                right: left + width,
            })
            .filter(|own| own.left >= scene.margin() && own.right <= scene.width - scene.margin())
            .find(|own| placed.iter().all(|(other, _)| !own.collides(other)));
        placed.extend(placement.map(|placement| (placement, marker)));
    }
    placed
}

/// The last whole period of a run that oscillates: from and until, in milliseconds.
pub fn last_period(summary: &Summary) -> Option<(f64, f64)> {
    let period_ms = summary.request().cycle.as_ref()?.period_ms;
    Some((
        (summary.ended_at_ms - period_ms).max(0.0),
        summary.ended_at_ms,
    ))
}

/// What happens at one moment.
fn describe(moment: &[Disruption]) -> String {
    let first = LABEL.shorten(&moment[0].to_string(), 160.0);
    match moment.len() - 1 {
        0 => first,
        more => format!("{first}, and {} more", count(more)),
    }
}

/// Draws a bracket over one period, with its length.
fn write_period(scene: &mut Scene, span: Area, period_ms: f64) {
    let y = span.bottom - 5.0;
    let bracket = [
        point(span.left, span.bottom),
        point(span.left, y),
        point(span.right, y),
        point(span.right, span.bottom),
    ];
    scene.line(bracket, 1.5, style::VERMILLION);
    let face = LABEL.bold().color(style::VERMILLION).centred();
    let label = format!("one period: {}", milliseconds(period_ms));
    let half = face.width(&label) / 2.0;
    let x = span
        .centre()
        .x
        .min(scene.width - scene.margin() - half)
        .max(half);
    scene.text(&label, point(x, y - 10.0), face);
}
