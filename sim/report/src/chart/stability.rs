//! The `stability` chart: the holder of each request node over time, and the number of
//! reassignments.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_record::{Recording, RequestSeries, Summary, TimeSeriesRecord};
use itertools::Itertools;

use super::disturbances;
use super::holders::{Band, bands, is_reassigned, shares, unseen_reassignments};
use crate::axis::Axis;
use crate::font::Face;
use crate::geometry::{Area, point};
use crate::heading;
use crate::legend::Legend;
use crate::plot::{Plot, wide_panel};
use crate::scene::Scene;
use crate::style::{self, LABEL, NOTE};
use crate::wording::{count, counted, number, time};

/// Maximum number of request nodes drawn.
const MAX_ROWS: usize = 40;
/// Maximum number of holders in the legend.
const MAX_IN_LEGEND: usize = 21;
/// A row with more bands than this is drawn in slices, as its bands would be only a few points
/// wide.
const MAX_BANDS: usize = 150;
/// Number of slices in such a row.
const SLICES: usize = 96;
/// From the start of any run to its end.
const ALWAYS: (f64, f64) = (0.0, f64::MAX);

/// A request node and its holders.
struct Row<'a> {
    request: &'a RequestSeries,
    bands: Vec<Band<'a>>,
}

/// The chart; `None` without a time series.
pub fn compose(recording: &Recording) -> Option<Scene> {
    let time_series = recording
        .time_series
        .as_ref()
        .filter(|time_series| !time_series.time_ms.is_empty())?;
    let summary = &recording.summary;
    let end_ms = time_series.end_ms(summary.ended_at_ms);
    let reading = "Each band is a request node, coloured by the container node that most nodes \
                   name as its holder.";
    let mut scene = heading::begin_run(summary, &title(summary, time_series), reading);
    let rows = rows(time_series, end_ms);
    // The position of a holder is that of its colour.
    let held = shares(rows.iter().flat_map(|row| &row.bands), ALWAYS);
    let holders: Vec<&str> = held.iter().filter_map(|(holder, _)| *holder).collect();
    draw_legend(&mut scene, &holders, held.len() > holders.len());
    let names: Vec<&str> = rows.iter().map(|row| row.request.name.as_str()).collect();
    let left = style::MARGIN + 8.0 + LABEL.widest(&names).clamp(118.0, 320.0);
    let plot = |area: Area| Plot {
        area: Area {
            left,
            right: area.right - 12.0,
            bottom: area.bottom - 4.0,
            ..area
        },
        across: Axis::time(end_ms),
        upwards: Axis::shares(),
    };
    let pitch = match rows.len() {
        ..=12 if rows.iter().any(Row::is_sliced) => 44.0,
        ..=20 => 26.0,
        _ => 16.0,
    };
    let above = scene.row(10.0);
    for row in &rows {
        let plot = plot(scene.row(pitch));
        row.write_name(&mut scene, plot.area, &names, &holders);
        if row.is_sliced() {
            row.draw_slices(&mut scene, &plot, &holders);
        } else {
            for band in &row.bands {
                draw_band(&mut scene, &plot, band, &holders);
            }
        }
        row.underline(&mut scene, &plot, &time_series.time_ms);
    }
    let all_rows = plot(Area {
        top: above.bottom,
        bottom: scene.height,
        ..above
    });
    disturbances::mark(&mut scene, &all_rows, &summary.disruptions);
    draw_changes(&mut scene, time_series, summary, left);
    Some(heading::end(scene, notes(time_series, summary, &rows)))
}

fn title(summary: &Summary, time_series: &TimeSeriesRecord) -> String {
    let requests = &time_series.requests;
    if requests.is_empty() {
        return "There are no request nodes".to_owned();
    }
    if summary.components == 0 {
        return super::NO_NODE_LEFT.to_owned();
    }
    if requests
        .iter()
        .all(|request| request.holder.iter().all(Option::is_none))
    {
        return "No request node ever had a holder".to_owned();
    }
    let Some(reassignments) = summary.request().reassignments else {
        return "The request nodes never all had a holder at the same time".to_owned();
    };
    let changed = requests
        .iter()
        .filter(|request| request.reassignments.last() > Some(&0))
        .count();
    let last = changes(time_series, summary)
        .map(|(at_ms, _)| at_ms)
        .max_by(f64::total_cmp);
    let (times, at) = match reassignments {
        1 => ("once".to_owned(), "at"),
        _ => (format!("{} times", count(reassignments)), "the last at"),
    };
    let when = last.map_or(String::new(), |last| format!(", {at} {}", time(last)));
    let who = match (if reassignments == 0 { 0 } else { changed }, requests.len()) {
        (0, 1) => return "The request node was never reassigned".to_owned(),
        (0, _) => {
            return "No request node was reassigned after the first full placement".to_owned();
        }
        (_, 1) => return format!("The request node was reassigned {times}{when}"),
        (2, 2) => "Both".to_owned(),
        (changed, all) if changed == all => format!("All {}", count(all)),
        (changed, all) => format!("{} of {}", count(changed), count(all)),
    };
    format!("{who} request nodes were reassigned, {times} in all{when}")
}

fn notes(time_series: &TimeSeriesRecord, summary: &Summary, rows: &[Row<'_>]) -> Vec<String> {
    let all = counted(time_series.requests.len(), "request node");
    let left_out = format!(
        "{MAX_ROWS} of {all} drawn: those with the most reassignments. The bars below count all."
    );
    let sliced = "If holders change too fast to be drawn one by one, the height of a colour is \
                  the holder's share of the time, as sampled.";
    let unseen = "Underlined: there were more reassignments between samples than the band shows. \
                  The bars count all.";
    let never_placed =
        "There was never a full placement, so the bars count the reassignments between samples.";
    let placed = "Reassignments are counted after the first full placement, when every request \
                  node had a holder.";
    let apart = "The container ends with several components. Each has its own holders; the bands \
                 show those that most nodes name.";
    let notes = [
        (summary.components > 1, apart),
        (time_series.requests.len() > MAX_ROWS, left_out.as_str()),
        (rows.iter().any(Row::is_sliced), sliced),
        (
            rows.iter()
                .flat_map(|row| unseen_reassignments(row.request))
                .any(|unseen| unseen > 0),
            unseen,
        ),
        (summary.request().reassignments.is_none(), never_placed),
        (
            summary.request().reassignments.is_some() && !rows.is_empty(),
            placed,
        ),
    ];
    let notes = notes
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, note)| note.to_owned());
    disturbances::note(summary)
        .into_iter()
        .chain(notes)
        .collect()
}

/// The request nodes to draw: all, or those with the most reassignments, in request order.
fn rows(time_series: &TimeSeriesRecord, end_ms: f64) -> Vec<Row<'_>> {
    let rows = time_series.requests.iter().map(|request| Row {
        request,
        bands: bands(request, &time_series.time_ms, end_ms),
    });
    let most = rows
        .enumerate()
        .sorted_by_key(|(_, row)| Reverse(row.bands.len()))
        .take(MAX_ROWS);
    most.sorted_by_key(|(position, _)| *position)
        .map(|(_, row)| row)
        .collect()
}

fn draw_legend(scene: &mut Scene, holders: &[&str], has_nobody: bool) {
    let above = scene.row(0.0);
    let mut legend = Legend::below(scene, above);
    for (position, holder) in holders.iter().enumerate().take(MAX_IN_LEGEND) {
        legend.add_color(
            &LABEL.shorten_among(holder, holders, 190.0),
            style::kind(position),
        );
    }
    if has_nobody {
        legend.add("nobody", 12.0, hatch);
    }
    if holders.len() > MAX_IN_LEGEND {
        let more = counted(holders.len() - MAX_IN_LEGEND, "more holder");
        legend.add(
            &format!("and {more} with colours of their own"),
            0.0,
            |_, _| (),
        );
    }
}

impl Row<'_> {
    fn is_sliced(&self) -> bool {
        self.bands.len() > MAX_BANDS
    }

    /// Writes the name beside the row and, if there is room, the main holders' shares of the time.
    fn write_name(&self, scene: &mut Scene, area: Area, names: &[&str], holders: &[&str]) {
        let mut at = point(area.left - 8.0, area.centre().y);
        let width = area.left - style::MARGIN - 8.0;
        if self.is_sliced() && area.height() >= 30.0 {
            let mut main =
                shares(&self.bands, ALWAYS)
                    .into_iter()
                    .take(2)
                    .map(|(holder, share)| {
                        let holder =
                            NOTE.shorten_among(holder.unwrap_or("nobody"), holders, width * 0.3);
                        format!("{holder} {:.0}%", share * 100.0)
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

    /// Draws equal slices of time. In each, holders are stacked in the order of the legend, as high
    /// as their shares.
    fn draw_slices(&self, scene: &mut Scene, plot: &Plot, holders: &[&str]) {
        let start_ms = self.bands[0].start_ms;
        let end_ms = self.bands[self.bands.len() - 1].end_ms;
        let edges =
            (0..=SLICES).map(|edge| start_ms + (end_ms - start_ms) * edge as f64 / SLICES as f64);
        for slice in edges.tuple_windows() {
            let stack = shares(&self.bands, slice)
                .into_iter()
                .map(|(holder, share)| (position(holder, holders), share));
            let mut below = 0.0;
            for (holder, share) in stack.sorted_by_key(|(holder, _)| holder.unwrap_or(usize::MAX)) {
                match (holder, plot.between(slice, (below, below + share))) {
                    _ if share == 0.0 => {}
                    (Some(holder), area) => scene.fill(area, style::kind(holder)),
                    (None, area) => hatch(scene, area),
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

fn position(holder: Option<&str>, holders: &[&str]) -> Option<usize> {
    holders.iter().position(|known| Some(*known) == holder)
}

fn draw_band(scene: &mut Scene, plot: &Plot, band: &Band<'_>, holders: &[&str]) {
    let area = plot.between((band.start_ms, band.end_ms), (0.0, 1.0));
    let Some(holder) = position(band.holder, holders) else {
        return hatch(scene, area);
    };
    // A thin gap separates neighbours of similar colours.
    let color = style::kind(holder);
    let gap = if area.width() > 3.0 { 0.5 } else { 0.0 };
    scene.fill(
        Area {
            right: area.right - gap,
            ..area
        },
        color,
    );
    let face = Face::new(LABEL.size.min(area.height() - 2.0)).color(style::readable_on(color));
    let name = face.shorten_among(holders[holder], holders, (area.width() - 8.0).min(260.0));
    if !name.contains('…') || area.width() > 60.0 {
        scene.text(&name, point(area.left + 4.0, area.centre().y), face);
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

/// Times and numbers of reassignments: as recorded or, if there was never a full placement, those
/// between samples.
fn changes(time_series: &TimeSeriesRecord, summary: &Summary) -> impl Iterator<Item = (f64, u64)> {
    let samples = time_series
        .time_ms
        .iter()
        .enumerate()
        .skip(1)
        .filter(|(_, at)| at.is_finite());
    let changes =
        time_series
            .requests
            .iter()
            .cartesian_product(samples)
            .map(|(request, (sample, at))| {
                let reassignments =
                    |sample: usize| request.reassignments.get(sample).copied().unwrap_or(0);
                match summary.request().reassignments {
                    Some(_) => (
                        *at,
                        reassignments(sample).saturating_sub(reassignments(sample - 1)),
                    ),
                    None => (*at, u64::from(is_reassigned(request, sample))),
                }
            });
    changes.filter(|(_, changes)| *changes > 0)
}

/// Draws the number of reassignments in each of some 75 intervals.
fn draw_changes(scene: &mut Scene, time_series: &TimeSeriesRecord, summary: &Summary, left: f64) {
    let across = Axis::time(time_series.end_ms(summary.ended_at_ms));
    let step = across.step(75);
    let interval_ms = across.step(75) * across.unit;
    let mut counts: BTreeMap<u64, u64> = BTreeMap::new();
    for (at_ms, changes) in changes(time_series, summary) {
        let sum = counts.entry((at_ms / interval_ms) as u64).or_default();
        *sum = sum.saturating_add(changes);
    }
    let heading = if counts.is_empty() {
        "Reassignments: none".to_owned()
    } else {
        format!("Reassignments per {} {}", number(step, step), across.sign)
    };
    let area = Area {
        left,
        ..wide_panel(scene, &heading, 80.0)
    };
    let plot = Plot::new(scene, area, across, Axis::counts(counts.values().copied()));
    for (interval, changes) in counts {
        let from = interval as f64 * interval_ms;
        let bar = plot.between((from, from + interval_ms), (0.0, changes as f64));
        scene.fill(
            Area {
                right: bar.right - if bar.width() > 4.0 { 1.0 } else { 0.0 },
                ..bar
            },
            style::BLUE,
        );
    }
    disturbances::mark(scene, &plot, &summary.disruptions);
    plot.draw_axis_below(scene);
}
