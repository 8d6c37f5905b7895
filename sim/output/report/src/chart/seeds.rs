//! The `seeds` chart of a repetition: a small panel for each of the first seeds, with agreement
//! over time and a tick for each reassignment. All panels have the same axes.

use std::collections::BTreeMap;

use huddle_record::TimeSeriesRecord;
use huddle_results::experiment::{Results, Run};
use itertools::Itertools;

use crate::axis::Axis;
use crate::geometry::{Area, greatest, point, range};
use crate::heading;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::study::which;
use crate::style::{self, LABEL, NOTE};
use crate::wording::{count, counted, milliseconds};
use huddle_facets::views::chart::holders::reassigned;

/// Maximum number of panels.
pub const MAX_PANELS: usize = 12;

const COLUMNS: usize = 3;
/// The height of the strip of ticks below a curve, with the space above it.
const STRIP: f64 = 13.0;
/// If some run continues without converging, time is cut off at this multiple of the longest time
/// to converge.
const TIMES_LONGEST: f64 = 2.0;

/// A run and its samples.
struct Seed<'a> {
    run: &'a Run,
    time_series: &'a TimeSeriesRecord,
    converged_at_ms: Option<f64>,
    end_ms: f64,
    reassignments: Option<f64>,
}

/// The chart; `None` if no complete run has samples. `all_series` has them by seed.
pub fn compose(results: &Results, all_series: &BTreeMap<u64, TimeSeriesRecord>) -> Option<Scene> {
    let seeds = results.runs.iter().filter_map(|run| {
        let time_series = all_series
            .get(&run.seed)
            .filter(|time_series| !time_series.time_ms.is_empty())?;
        let value = |metric| results.study.value(run, metric);
        let end_ms = time_series.end_ms(value("ended_at_ms").unwrap_or_default());
        Some(Seed {
            run,
            time_series,
            converged_at_ms: value("converged_at_ms"),
            end_ms,
            reassignments: value("reassignments"),
        })
    });
    let seeds: Vec<Seed<'_>> = seeds.take(MAX_PANELS).collect();
    let (_, longest_ms) = range(seeds.iter().map(|seed| seed.end_ms))?;
    let needed = seeds
        .iter()
        .filter_map(|seed| Some(seed.end_ms.max(TIMES_LONGEST * seed.converged_at_ms?)));
    let end_ms = Some(greatest(needed))
        .filter(|needed| *needed > 0.0)
        .map_or(longest_ms, |end| end.min(longest_ms));
    let reading = "Each panel is a seed. The curve is the agreement, and each tick a reassignment.";
    let mut scene = heading::begin(&title(results), &which(&results.summary), reading);
    scene.grid(
        &seeds,
        COLUMNS.min(seeds.len()),
        112.0,
        |scene, seed, cell| seed.draw(scene, cell, end_ms),
    );
    let below = scene.row(8.0).centre();
    scene.text(&Axis::time(end_ms).title, below, NOTE.centred());

    let mut notes = Vec::new();
    let runs = results.runs.len();
    let interrupted = results.summary.interrupted;
    if seeds.len() < runs {
        let drawn = seeds.len();
        let all = counted(runs, "run");
        let rest = count(runs - seeds.len());
        notes.push(format!(
            "{drawn} of {all} drawn: those with the lowest seeds; {rest} left out."
        ));
    }
    if longest_ms > end_ms {
        notes.push(format!(
            "The time axis ends at {}. Panels that name a later time have runs that continued \
             without converging.",
            milliseconds(end_ms)
        ));
    }
    if interrupted > 0 {
        notes.push(format!(
            "The command was interrupted before {} more had ended.",
            count(interrupted)
        ));
    }
    Some(heading::end(scene, notes))
}

/// How many runs converge and how long that takes, in one sentence.
fn title(results: &Results) -> String {
    let times = results
        .runs
        .iter()
        .filter_map(|run| results.study.value(run, "converged_at_ms"));
    let (min, max) = range(times.clone()).unwrap_or_default();
    let when = [milliseconds(min), milliseconds(max)]
        .iter()
        .dedup()
        .join(" to ");
    let outcomes = match results.summary.outcomes.len() {
        0 | 1 => String::new(),
        many => format!("; {} different outcomes", count(many)),
    };
    let all = counted(results.runs.len(), "run");
    match (times.count(), results.runs.len()) {
        (0, 1) => "The run does not converge".to_owned(),
        (1, 1) => format!("The run converges after {when}"),
        (0, _) => format!("None of {all} converges{outcomes}"),
        (1, _) => format!("1 of {all} converges, after {when}{outcomes}"),
        (some, runs) if some == runs => format!("All {all} converge, after {when}{outcomes}"),
        (some, _) => format!("{} of {all} converge, after {when}{outcomes}", count(some)),
    }
}

impl Seed<'_> {
    /// Draws its panel, with a time axis that ends at `end_ms`.
    fn draw(&self, scene: &mut Scene, cell: Area, end_ms: f64) {
        self.write_heading(scene, cell, end_ms);
        let area = Area::new(
            cell.left + 42.0,
            cell.top + 28.0,
            cell.right,
            cell.bottom - STRIP,
        );
        let plot = Plot::new(scene, area, Axis::time(end_ms).titled(""), Axis::shares());
        let time_series = self.time_series;
        let until = self.end_ms.min(end_ms);
        let samples = time_series
            .time_ms
            .iter()
            .copied()
            .zip(time_series.agreement.iter().copied());
        let corners = plot.steps(samples.filter(|(at, _)| *at <= until), until);
        // A thin line keeps fast oscillations legible.
        let width = if corners.len() > 300 { 0.7 } else { 1.8 };
        scene.line(corners, width, style::BLUE);
        if let Some(converged) = self.converged_at_ms.filter(|at| *at <= end_ms) {
            scene.disc(plot.at(converged, 1.0), 3.2, style::DARK_GREEN);
        }
        let is_change = |(sample, at): &(usize, &f64)| {
            **at <= end_ms
                && time_series
                    .requests
                    .iter()
                    .any(|request| reassigned(request, *sample) > 0)
        };
        let changes = time_series
            .time_ms
            .iter()
            .enumerate()
            .skip(1)
            .filter(is_change)
            .map(|(_, at)| plot.x(*at));
        for x in changes.dedup_by(|last, next| next - last < 1.0) {
            scene.line(
                [point(x, area.bottom + 4.0), point(x, cell.bottom)],
                1.0,
                style::VERMILLION,
            );
        }
        Plot {
            area: Area {
                bottom: cell.bottom,
                ..area
            },
            ..plot
        }
        .draw_axis_below(scene);
    }

    /// Writes the seed and the result of its run.
    fn write_heading(&self, scene: &mut Scene, cell: Area, end_ms: f64) {
        let name = format!("seed {}", self.run.seed);
        let at = point(cell.left, cell.top + 12.0);
        scene.text(&name, at, LABEL.bold());
        let ended = match self.converged_at_ms {
            Some(converged) => format!("converged {}", milliseconds(converged)),
            None if self.end_ms > end_ms => {
                format!("{}, until {}", self.run.verdict, milliseconds(self.end_ms))
            }
            None => self.run.verdict.clone(),
        };
        let result = [ended]
            .into_iter()
            .chain(
                self.reassignments
                    .map(|reassignments| counted(reassignments as u64, "reassignment")),
            )
            .join(", ");
        let at = at + point(LABEL.bold().width(&name) + 8.0, 0.0);
        scene.text(
            &NOTE.cut(&result, cell.right + style::GAP / 2.0 - at.x),
            at,
            NOTE,
        );
    }
}
