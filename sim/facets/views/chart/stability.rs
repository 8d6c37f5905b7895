//! The `stability` chart: the holder of each request node over time, and the number of
//! reassignments.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_problem::model::order::OrderItems;
use huddle_problem::outcome::SplitBrain;
use huddle_problem::wording::list;
use huddle_record::{
    HeldTwiceSummary, PriceSummary, Recording, RequestSeries, Summary, TimeSeriesRecord,
};
use itertools::Itertools;

use super::headline::{Headline, has_converged, is_failure};
use super::holders::{Band, bands, reassigned, shares, unseen_reassignments};
use super::markers::Markers;
use super::rising_bids::RisingBids;
use super::view_colors::{FINAL, OTHER};
use crate::axis::Axis;
use crate::font::Face;
use crate::geometry::{Area, point};
use crate::legend::Legend;
use crate::plot::{Plot, wide_panel};
use crate::scene::Scene;
use crate::style::{self, Color, LABEL, NOTE};
use crate::views::chart::heading;
use crate::wording::{count, counted, milliseconds, percent};

/// Maximum number of request nodes drawn.
const MAX_ROWS: usize = 40;

/// A row with more bands than this is drawn in slices, as its bands would be only a few points
/// wide.
const MAX_BANDS: usize = 150;
/// Number of slices in such a row.
const SLICES: usize = 96;
/// The colour of the times at which a request node is held twice.
const HELD_TWICE: Color = style::VERMILLION;
/// From the start of any run to its end.
const ALWAYS: (f64, f64) = (0.0, f64::MAX);

/// A request node and its holders.
struct Row<'a> {
    request: &'a RequestSeries,
    bands: Vec<Band<'a>>,
    /// Its holder in the reported stitching.
    final_holder: Option<&'a str>,
    /// When it has holders in several partitions.
    held_twice: Vec<&'a HeldTwiceSummary>,
}

/// The chart; `None` without a time series.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let series = recording
        .time_series
        .as_ref()
        .filter(|series| !series.time_ms.is_empty())?;
    let summary = &recording.summary;
    let end_ms = series.end_ms(summary.ended_at_ms);
    let reassignments = reassignments_in_words(summary, series);
    let bands = "Each band is a request node, with its holder in the leading view.";
    let rising_bids = RisingBids::of(recording);
    // How a run failed matters more than how often its holders changed.
    let (title, reading) = if is_failure(summary) {
        (
            Headline::of(recording).title,
            format!("{reassignments}. {bands}"),
        )
    } else if summary.sections.get::<PriceSummary>().is_some() {
        let title = format!("An auction that came to rest. {reassignments}");
        let reading = if rising_bids.is_some() {
            "Request nodes change hands for as long as bids rise."
        } else {
            "Request nodes change hands with every bid; the prices chart shows the progress."
        };
        (title, format!("{reading} {bands}"))
    } else {
        (reassignments, bands.to_owned())
    };
    let mut scene = heading::begin_run(summary, width, &title, &reading);
    let rows = rows(series, summary, end_ms);
    let holders: Vec<&str> = rows
        .iter()
        .flat_map(|row| &row.bands)
        .filter_map(|band| band.holder)
        .unique()
        .collect();
    draw_legend(&mut scene, summary);
    let names: Vec<&str> = rows.iter().map(|row| row.request.name.as_str()).collect();
    let of_usual = width / style::WIDTH;
    let name_width = LABEL
        .widest(&names)
        .clamp(118.0 * of_usual, 320.0 * of_usual);
    let left = scene.margin() + 8.0 + name_width;
    let plot_in = |area: Area| Plot {
        area: Area {
            left,
            right: area.right - 12.0,
            bottom: area.bottom - 4.0,
            ..area
        },
        x_axis: Axis::time(end_ms),
        y_axis: Axis::shares(),
    };
    let pitch = match rows.len() {
        ..=12 if rows.iter().any(Row::is_sliced) => 44.0,
        ..=20 => 26.0,
        _ => 16.0,
    };
    let mut markers = Markers::of(summary);
    let above = scene.row(8.0);
    markers.write_labels(&mut scene, &plot_in(above));
    let above = scene.row(6.0);
    for row in &rows {
        let plot = plot_in(scene.row(pitch));
        row.write_name(&mut scene, plot.area, &names, &holders);
        if row.is_sliced() {
            row.draw_slices(&mut scene, &plot);
        } else {
            row.draw_bands(&mut scene, &plot, &holders);
        }
        row.underline(&mut scene, &plot, &series.time_ms);
        if !row.held_twice.is_empty() {
            let area = scene.row(pitch.min(26.0));
            row.draw_held_twice(&mut scene, &plot_in(area), end_ms);
        }
    }
    let all_rows = plot_in(Area {
        top: above.bottom,
        bottom: scene.height,
        ..above
    });
    markers.draw_lines(&mut scene, &all_rows);
    if let Some(bids) = rising_bids {
        let area = Area {
            left,
            ..wide_panel(&mut scene, bids.heading(), 80.0)
        };
        let plot = Plot::new(&mut scene, area, Axis::time(end_ms), bids.axis());
        bids.draw(&mut scene, &plot, end_ms);
        markers.draw_lines(&mut scene, &plot);
    }
    draw_reassignments(&mut scene, series, &markers, end_ms, left);
    let notes = markers
        .notes()
        .into_iter()
        .chain(notes(series, summary, &rows));
    Some(heading::end(scene, notes))
}

fn reassignments_in_words(summary: &Summary, series: &TimeSeriesRecord) -> String {
    let requests = &series.requests;
    if requests.is_empty() {
        return "There are no request nodes".to_owned();
    }
    if requests
        .iter()
        .all(|request| request.holder.iter().all(Option::is_none))
    {
        return "No request node ever had a holder".to_owned();
    }
    let total = summary.request().reassignments;
    let last = reassignments(series)
        .map(|(at_ms, _)| at_ms)
        .max_by(f64::total_cmp);
    let reassigned = match (total, last.map(milliseconds)) {
        (0, _) | (_, None) => "No reassignments".to_owned(),
        (1, Some(last)) => format!("1 reassignment, at {last}"),
        (_, Some(last)) => format!("{}, the last at {last}", counted(total, "reassignment")),
    };
    let reassigned = match summary.request().held_twice_ms {
        Some(time) if time > 0.0 && summary.request().is_any_held_twice() => {
            format!("{reassigned}; split brain until the end")
        }
        Some(time) if time > 0.0 => format!("{reassigned}; split brain for {}", milliseconds(time)),
        _ => reassigned,
    };
    // Losing a holder for good is no reassignment, but the run was not stable either.
    match requests.iter().filter(|it| has_lost_its_holder(it)).count() {
        0 => reassigned,
        1 => format!("{reassigned}; 1 request node lost its holder"),
        lost => format!(
            "{reassigned}; {} lost their holder",
            counted(lost, "request node")
        ),
    }
}

/// Whether a request node had a holder, and ends without one.
fn has_lost_its_holder(request: &RequestSeries) -> bool {
    request.holder.last().is_some_and(Option::is_none) && request.holder.iter().any(Option::is_some)
}

fn notes(series: &TimeSeriesRecord, summary: &Summary, rows: &[Row<'_>]) -> Vec<String> {
    let mut notes = vec![
        "The leading view is the stitching that the most live nodes believe in. In a \
         reassignment, a request node passes from one holder to another in that view."
            .to_owned(),
    ];
    if summary.components > 1 {
        notes.push(
            "The container ends with several components, and each has its own holders.".to_owned(),
        );
    }
    let split_brain = &summary.request().split_brain;
    if !split_brain.is_empty() {
        notes.push(
            "Held twice (split brain): live nodes in different partitions hold the request node \
             above, each by its own view."
                .to_owned(),
        );
    }
    if split_brain.len() >= SplitBrain::MAX_SPANS {
        let most = count(SplitBrain::MAX_SPANS);
        notes.push(format!(
            "Only the {most} longest of these times are recorded."
        ));
    }
    if series.requests.len() > MAX_ROWS {
        let all = counted(series.requests.len(), "request node");
        let which = if split_brain.is_empty() {
            "those"
        } else {
            "first those that are held twice, then those"
        };
        notes.push(format!(
            "{} of {all} are drawn: {which} with the most reassignments. The bars count all.",
            count(MAX_ROWS)
        ));
    }
    if rows.iter().any(Row::is_sliced) {
        notes.push(
            "Where holders change too fast to be drawn one by one, the height of a colour is its \
             share of the time."
                .to_owned(),
        );
    }
    if rows
        .iter()
        .flat_map(|row| unseen_reassignments(row.request))
        .any(|unseen| unseen > 0)
    {
        notes.push(
            "Underlined: there were more reassignments between samples than the band shows. The \
             bars count all."
                .to_owned(),
        );
    }
    notes
}

/// The request nodes to draw: all, or the least stable ones, in request order.
fn rows<'a>(time_series: &'a TimeSeriesRecord, summary: &'a Summary, end_ms: f64) -> Vec<Row<'a>> {
    let split_brain = summary.request().split_brain.iter();
    let mut split_brain = split_brain.into_group_map_by(|span| &span.request);
    let rows = time_series.requests.iter().map(|request| Row {
        request,
        held_twice: split_brain.remove(&request.name).unwrap_or_default(),
        bands: bands(request, &time_series.time_ms, end_ms),
        final_holder: summary
            .request()
            .stitching
            .get(&request.name)
            .map(String::as_str),
    });
    let most = rows
        .enumerate()
        .ordered_by_key(|(_, row)| (row.held_twice.is_empty(), Reverse(row.bands.len())))
        .take(MAX_ROWS);
    most.ordered_by_key(|(position, _)| *position)
        .map(|(_, row)| row)
        .collect()
}

fn draw_legend(scene: &mut Scene, summary: &Summary) {
    let above = scene.row(0.0);
    let mut legend = Legend::below(scene, above);
    let (last, others) = if summary.components > 1 {
        ("holder in the best component", "other holders")
    } else if has_converged(summary) {
        ("final holder", "earlier holders")
    } else {
        ("last holder", "other holders")
    };
    legend.add_color(last, FINAL);
    legend.add_color(others, OTHER);
    legend.add("nobody", 12.0, hatch);
    if !summary.request().split_brain.is_empty() {
        legend.add_color("held twice", HELD_TWICE);
    }
}

impl Row<'_> {
    fn is_sliced(&self) -> bool {
        self.bands.len() > MAX_BANDS
    }

    /// The colour of a holder in this row; `None` for nobody.
    fn color(&self, holder: Option<&str>) -> Option<Color> {
        holder.map(|holder| {
            if Some(holder) == self.final_holder {
                FINAL
            } else {
                OTHER
            }
        })
    }

    /// Draws each band with the name of its holder. The last one runs on to the edge of the plot,
    /// since a run may end with the message that decides it.
    fn draw_bands(&self, scene: &mut Scene, plot: &Plot, holders: &[&str]) {
        for (position, band) in self.bands.iter().enumerate() {
            let mut area = plot.between((band.start_ms, band.end_ms), (0.0, 1.0));
            if position + 1 == self.bands.len() {
                area.right = plot.area.right;
            }
            let Some((holder, color)) = band.holder.zip(self.color(band.holder)) else {
                hatch(scene, area);
                continue;
            };
            // A gap separates neighbours of the same colour.
            let gap = if area.width() > 2.0 { 1.0 } else { 0.0 };
            scene.fill(
                Area {
                    right: area.right - gap,
                    ..area
                },
                color,
            );
            let face =
                Face::new(LABEL.size.min(area.height() - 2.0)).color(style::readable_on(color));
            let name = face.shorten_among(holder, holders, (area.width() - 8.0).min(260.0));
            if !name.contains('…') || area.width() > 60.0 {
                scene.text(&name, point(area.left + 4.0, area.centre().y), face);
            }
        }
    }

    /// Draws the times at which it is held twice, each with its holders, in a row of their own.
    fn draw_held_twice(&self, scene: &mut Scene, plot: &Plot, end_ms: f64) {
        let beside = point(plot.area.left - 8.0, plot.area.centre().y);
        scene.text("held twice", beside, NOTE.right_aligned());
        for span in &self.held_twice {
            let mut area = plot.between((span.from_ms, span.until_ms), (0.0, 1.0));
            // As the last band of a holder does, it runs on if the run ends with it.
            if span.until_ms >= end_ms {
                area.right = plot.area.right;
            }
            area.right = area.right.max(area.left + 1.0);
            scene.fill(area, HELD_TWICE);
            let size = LABEL.size.min(area.height() - 2.0);
            let face = Face::new(size).color(style::readable_on(HELD_TWICE));
            let holders = face.cut(&list(&span.holders), area.width() - 8.0);
            if !holders.contains('…') || area.width() > 60.0 {
                scene.text(&holders, point(area.left + 4.0, area.centre().y), face);
            }
        }
    }

    /// Writes the name beside the row and, if there is room, the main holders' shares of the time.
    fn write_name(&self, scene: &mut Scene, area: Area, names: &[&str], holders: &[&str]) {
        let mut at = point(area.left - 8.0, area.centre().y);
        let width = area.left - scene.margin() - 8.0;
        if self.is_sliced() && area.height() >= 30.0 {
            let mut main =
                shares(&self.bands, ALWAYS)
                    .into_iter()
                    .take(2)
                    .map(|(holder, share)| {
                        let holder =
                            NOTE.shorten_among(holder.unwrap_or("nobody"), holders, width * 0.3);
                        format!("{holder} {}", percent(share))
                    });
            scene.text(
                &NOTE.cut(&main.join(", "), width),
                at + point(0.0, 8.0),
                NOTE.right_aligned(),
            );
            at.y -= 8.0;
        }
        scene.text(
            &LABEL.shorten_among(&self.request.name, names, width),
            at,
            LABEL.right_aligned(),
        );
    }

    /// Draws equal slices of time. In each, the final holder is at the bottom and the others above
    /// it, as high as their shares of the time.
    fn draw_slices(&self, scene: &mut Scene, plot: &Plot) {
        let start_ms = self.bands[0].start_ms;
        let end_ms = self.bands[self.bands.len() - 1].end_ms;
        let edges =
            (0..=SLICES).map(|edge| start_ms + (end_ms - start_ms) * edge as f64 / SLICES as f64);
        for slice in edges.tuple_windows() {
            let shares = shares(&self.bands, slice);
            let mut below = 0.0;
            for color in [Some(FINAL), Some(OTHER), None] {
                let own = shares
                    .iter()
                    .filter(|(holder, _)| self.color(*holder) == color);
                let share: f64 = own.map(|(_, share)| share).sum();
                let area = plot.between(slice, (below, below + share));
                match color {
                    _ if share == 0.0 => {}
                    Some(color) => scene.fill(area, color),
                    None => hatch(scene, area),
                }
                below += share;
            }
        }
    }

    /// Underlines the row where samples miss reassignments; merges lines with narrow gaps.
    fn underline(&self, scene: &mut Scene, plot: &Plot, time_ms: &[f64]) {
        let stretches = time_ms
            .windows(2)
            .zip(unseen_reassignments(self.request))
            .filter(|(_, unseen)| *unseen > 0);
        let lines = stretches.map(|(times, _)| (plot.x(times[0]), plot.x(times[1])));
        let merge = |last: (f64, f64), next: (f64, f64)| {
            if next.0 - last.1 < 2.0 {
                Ok((last.0, next.1))
            } else {
                Err((last, next))
            }
        };
        for (left, right) in lines.coalesce(merge) {
            scene.fill(
                Area::new(left, plot.area.bottom, right, plot.area.bottom + 2.0),
                style::INK,
            );
        }
    }
}

/// Hatches an area: no holder.
fn hatch(scene: &mut Scene, area: Area) {
    const PITCH: f64 = 5.0;
    scene.fill(
        Area {
            top: area.bottom - 0.5,
            ..area
        },
        style::FRAME,
    );
    scene.fill(
        Area {
            bottom: area.top + 0.5,
            ..area
        },
        style::FRAME,
    );
    for line in (area.left / PITCH) as i64..=((area.right + area.height()) / PITCH) as i64 {
        // The line falls from (x, top) to (x - height, bottom), clipped to the area.
        let x = line as f64 * PITCH;
        let above = (x - area.right).max(0.0);
        let below = (x - area.left).min(area.height());
        if above < below {
            scene.line(
                [above, below].map(|down| point(x - down, area.top + down)),
                0.5,
                style::FRAME,
            );
        }
    }
}

/// The times of reassignments, each with their number.
fn reassignments(series: &TimeSeriesRecord) -> impl Iterator<Item = (f64, u64)> {
    let samples = series
        .time_ms
        .iter()
        .enumerate()
        .filter(|(_, at)| at.is_finite());
    series
        .requests
        .iter()
        .cartesian_product(samples)
        .map(|(request, (sample, at))| (*at, reassigned(request, sample)))
        .filter(|(_, reassignments)| *reassignments > 0)
}

/// Draws the number of reassignments in each of some 75 intervals.
fn draw_reassignments(
    scene: &mut Scene,
    series: &TimeSeriesRecord,
    markers: &Markers,
    end_ms: f64,
    left: f64,
) {
    let x_axis = Axis::time(end_ms);

    let interval_ms = x_axis.step(75) * x_axis.unit;
    let mut counts: BTreeMap<u64, u64> = BTreeMap::new();
    for (at_ms, changes) in reassignments(series) {
        let sum = counts.entry((at_ms / interval_ms) as u64).or_default();
        *sum = sum.saturating_add(changes);
    }
    let heading = if counts.is_empty() {
        "Reassignments: none".to_owned()
    } else {
        format!("Reassignments per {}", milliseconds(interval_ms))
    };
    let area = Area {
        left,
        ..wide_panel(scene, &heading, 80.0)
    };
    let plot = Plot::new(scene, area, x_axis, Axis::counts(counts.values().copied()));
    for (interval, changes) in counts {
        let from = interval as f64 * interval_ms;
        let bar = plot.between((from, from + interval_ms), (0.0, changes as f64));
        scene.fill(
            Area {
                right: bar.right - if bar.width() > 4.0 { 1.0 } else { 0.0 },
                ..bar
            },
            style::MUTED,
        );
    }
    markers.draw_lines(scene, &plot);
    plot.draw_axis_below(scene);
}
