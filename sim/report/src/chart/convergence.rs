//! The `convergence` chart: agreement, welfare and messages in flight over time. Dashed lines mark
//! when the run converged and when it fell silent.

use huddle_problem::wording::percent;
use huddle_record::{Recording, Summary, TimeSeriesRecord};

use super::captions::Captions;
use super::disturbances;
use crate::axis::Axis;
use crate::font::Face;
use crate::geometry::{Area, point};
use crate::plot::{Plot, wide_panel};
use crate::scene::Scene;
use crate::style::Color;
use crate::wording::{amount, count, counted, credits, time};
use crate::{heading, style};

/// The height of the label of a moment.
const MOMENT_ROW: f64 = 18.0;

/// The chart; `None` without a time series.
pub fn compose(recording: &Recording) -> Option<Scene> {
    let time_series = recording
        .time_series
        .as_ref()
        .filter(|time_series| !time_series.time_ms.is_empty())?;
    let summary = &recording.summary;
    let mut scene = heading::begin_run(summary, &title(summary), &stitched(summary));
    let end_ms = time_series.end_ms(summary.ended_at_ms);
    let captions = Captions::of(&[summary]);
    let moments = moments(summary);
    let labels = scene.row(MOMENT_ROW * moments.len() as f64);
    let mut panel = |(name, meaning), height, upwards: Axis| {
        let from = if upwards.low == 0.0 {
            String::new()
        } else {
            format!(" (axis from {})", amount(upwards.low))
        };
        let area = wide_panel(&mut scene, &format!("{name}: {meaning}{from}"), height);
        Plot::new(&mut scene, area, Axis::time(end_ms), upwards)
    };
    let agreement = panel(captions.agreement, 170.0, Axis::shares());
    let welfare = panel(
        captions.welfare,
        120.0,
        Axis::rounded(time_series.welfare.iter().copied(), 3),
    );
    let in_flight = panel(
        captions.in_flight,
        80.0,
        Axis::counts(time_series.in_flight.iter().copied()),
    );
    let curves = [
        (&agreement, &time_series.agreement, style::BLUE),
        (&welfare, &time_series.welfare, style::VERMILLION),
    ];
    for (plot, values, color) in curves {
        let corners = plot.steps(
            time_series
                .time_ms
                .iter()
                .copied()
                .zip(values.iter().copied()),
            end_ms,
        );
        if let Some(last) = corners.last() {
            scene.disc(*last, 3.0, color);
        }
        scene.line(corners, 2.0, color);
    }
    if summary.watches_all_in_flight() {
        draw_in_flight(&mut scene, &in_flight, time_series);
    } else {
        // Nothing is known of the time between two samples.
        let samples = time_series.time_ms.iter().zip(&time_series.in_flight);
        for (at, messages) in samples.filter(|(at, messages)| at.is_finite() && **messages > 0) {
            let x = in_flight.x(*at);
            let top = in_flight.y(*messages as f64);
            scene.fill(
                Area::new(x - 1.0, top, x + 1.0, in_flight.area.bottom),
                style::SKY,
            );
        }
    }
    in_flight.draw_axis_below(&mut scene);
    let plots = [agreement, welfare, in_flight];
    for plot in &plots {
        disturbances::mark(&mut scene, plot, &summary.disruptions);
    }
    mark_moments(&mut scene, &plots, &moments, labels);
    Some(heading::end(scene, notes(summary)))
}

/// The result, in one sentence.
fn title(summary: &Summary) -> String {
    let request = summary.request();
    let ended = time(summary.ended_at_ms);
    let share = percent(request.agreement);
    match (
        summary.verdict.as_str(),
        request.converged_at_ms.map(time),
        request.quiescent_at_ms.map(time),
    ) {
        _ if summary.partial => format!("Interrupted after {ended}, at an agreement of {share}"),
        _ if summary.components == 0 => super::NO_NODE_LEFT.to_owned(),
        ("converged", Some(agreed), Some(silent)) => {
            format!("Agreement after {agreed}, silent after {silent}")
        }
        ("converged", Some(agreed), None) => format!("Agreement after {agreed}"),
        ("disagreement", _, Some(silent)) => {
            format!("No agreement: silent after {silent}, but only {share} hold the final view")
        }
        ("oscillating", ..) => format!("No agreement: oscillating until the end at {ended}"),
        ("exhausted", ..) => {
            format!("No verdict: still busy at the limit of {ended}, agreement {share}")
        }
        (verdict, ..) => format!("Run ended as {verdict} after {ended}, agreement {share}"),
    }
}

/// The number of stitched request nodes and the welfare, as a sentence.
fn stitched(summary: &Summary) -> String {
    let request = summary.request();
    let how_many = match (request.stitching.len(), request.request_nodes) {
        (_, 0) => "Nothing was requested".to_owned(),
        (1, 1) => "The request node is stitched".to_owned(),
        (2, 2) => "Both request nodes stitched".to_owned(),
        (stitched, all) if stitched == all => {
            format!("All {} stitched", counted(all, "request node"))
        }
        (stitched, all) => format!(
            "{} of {} stitched",
            count(stitched),
            counted(all, "request node")
        ),
    };
    let valid = if request.valid {
        ""
    } else {
        ", but the stitching is not valid"
    };
    format!("{how_many}, welfare {}{valid}.", credits(request.welfare))
}

fn notes(summary: &Summary) -> Vec<String> {
    let mut notes = Vec::from_iter(disturbances::note(summary));
    if summary.request().sampling_interval_ms > 0.0 {
        notes.push(format!(
            "Sampled at most every {}; agreement and welfare are drawn as constant between \
             samples.",
            time(summary.request().sampling_interval_ms)
        ));
    }
    if let Some(nodes) = summary.request().sampled_nodes {
        notes.push(format!(
            "The curves cover {} nodes, chosen at random: shares are accurate to about {:.1} \
             percentage points.",
            count(nodes),
            // Twice the standard error of a share of one half.
            100.0 / (nodes as f64).sqrt()
        ));
    }
    if summary.components > 1 {
        notes.push(format!(
            "The container ends with {} components. Agreement is measured within each; welfare is \
             that of the view that most nodes hold.",
            count(summary.components)
        ));
    }
    notes
}

/// Draws a bar from each sample to the next. Its height is the most messages that were in flight in
/// between. Bars narrower than a point are merged, with the greatest height.
fn draw_in_flight(scene: &mut Scene, plot: &Plot, time_series: &TimeSeriesRecord) {
    let mut bars = vec![plot.between((0.0, 0.0), (0.0, 0.0))];
    for (at, messages) in time_series
        .time_ms
        .iter()
        .zip(&time_series.in_flight)
        .filter(|(at, _)| at.is_finite())
    {
        let last = bars.last_mut().expect("there is a first bar");
        // Times only fall in damaged recordings.
        let left = last.right;
        let right = plot.x(*at).max(last.right);
        let top = plot.y(*messages as f64);
        if last.width() < 1.0 {
            last.right = right;
            last.top = last.top.min(top);
        } else {
            bars.push(Area::new(left, top, right, plot.area.bottom));
        }
    }
    bars.retain(|bar| bar.width() > 0.0 && bar.height() > 0.0);
    for bar in bars {
        scene.fill(bar, style::SKY);
    }
}

/// A moment that is marked over all panels.
struct Moment {
    at_ms: f64,
    name: &'static str,
    color: Color,
    /// The length of the dashes of its line.
    dash: f64,
}

fn moments(summary: &Summary) -> Vec<Moment> {
    let moment = |at: Option<f64>, name, color, dash| {
        at.filter(|at| at.is_finite()).map(|at_ms| Moment {
            at_ms,
            name,
            color,
            dash,
        })
    };
    let converged = moment(
        summary.request().converged_at_ms,
        "converged",
        style::DARK_GREEN,
        9.0,
    );
    converged
        .into_iter()
        .chain(moment(
            summary.request().quiescent_at_ms,
            "silent",
            style::INK,
            2.5,
        ))
        .collect()
}

/// Marks each moment by a dashed line through the plots, but not through their headings. The labels
/// above are in separate rows, in an order in which no line crosses a label.
fn mark_moments(scene: &mut Scene, plots: &[Plot], moments: &[Moment], labels: Area) {
    let leftwards = moments
        .iter()
        .any(|moment| plots[0].across.share(moment.at_ms) > 0.5);
    for (
        position,
        Moment {
            at_ms,
            name,
            color,
            dash,
        },
    ) in moments.iter().enumerate()
    {
        let row = if leftwards {
            moments.len() - 1 - position
        } else {
            position
        };
        let at = point(
            plots[0].x(*at_ms),
            labels.top + (row as f64 + 0.5) * MOMENT_ROW,
        );
        let through = plots
            .iter()
            .map(|plot| [plot.area.top - 4.0, plot.area.bottom]);
        for ends in through.chain([[at.y - 5.0, labels.bottom + 8.0]]) {
            scene.dashes(ends.map(|y| point(at.x, y)), *dash, 1.5, *color);
        }
        let label = format!("{name} {}", time(*at_ms));
        let face = Face::new(12.0).color(*color);
        if leftwards && at.x - face.width(&label) > style::MARGIN {
            scene.text(&label, at - point(4.0, 0.0), face.right_aligned());
        } else {
            scene.text(&label, at + point(4.0, 0.0), face);
        }
    }
}
