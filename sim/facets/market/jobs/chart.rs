//! The `market` chart: the price of jobs over time, above the load.

use huddle_problem::plan::Per;
use huddle_problem::wording::percent;
use huddle_record::Recording;
use itertools::Itertools;

use super::series::{Interval, Series};
use super::totals::{Totals, rounded_mean};
use crate::axis::Axis;
use crate::legend::Legend;
use crate::plot::{Plot, wide_panel};
use crate::scene::Scene;
use crate::style::{self, Color};
use crate::views::chart::heading;
use crate::wording::{count, credits};

const PRICE: Color = style::VERMILLION;
const RANGE: Color = style::rgb(0xf7dcc6);
const VALUE: Color = style::SKY;
const LOAD: Color = style::BLUE;
const TOO_EXPENSIVE: Color = style::INK;
const REFUSED: Color = style::DARK_GREEN;

/// Reads a number of jobs from an interval.
type Count = fn(&Interval) -> u64;

/// The chart; `None` if no job was placed or too expensive.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let series = recording.sections.get::<Series>()?;
    let summary = &recording.summary;
    let totals = summary.sections.get::<Totals>()?;
    let end_ms = series.0.last()?.until_ms;
    let jobs = summary.jobs();
    let too_expensive = jobs.refused.too_expensive.unwrap_or(0);
    let is_rate = totals.payment_per == Per::Second.name();
    let whole = if is_rate { "whole " } else { "" };
    let mut title = match totals.mean_payment.map(rounded_mean) {
        Some(mean) if mean <= 0.0 => {
            format!("A {whole}job costs {} on average", credits(mean.abs()))
        }
        Some(mean) => format!("Nodes pay {} for a {whole}job on average", credits(mean)),
        None => "No measured job has paid".to_owned(),
    };
    if too_expensive > 0 {
        let share = percent(too_expensive as f64 / jobs.counts.arrived as f64);
        title += &format!("; {share} of all were too expensive");
    }
    let reading = format!(
        "Prices under {}, as they were agreed for the jobs that started in each of {} intervals.",
        totals.payment_rule,
        count(series.0.len())
    );
    let mut scene = heading::begin_run(summary, width, &title, &reading);
    draw_prices(&mut scene, series, end_ms, is_rate);
    draw_load(&mut scene, recording, series, end_ms);
    Some(heading::end(scene, None::<&str>))
}

fn draw_prices(scene: &mut Scene, series: &Series, end_ms: f64, is_rate: bool) {
    // The sum turns −0 into 0.
    let sign = if series.is_purchase() { -1.0 } else { 1.0 };
    let shown = |amount: Option<f64>| Some(sign * amount? + 0.0);
    let unit = if is_rate {
        "credits per second"
    } else {
        "credits"
    };
    let area = wide_panel(scene, &format!("Price of a job, in {unit}"), 230.0);
    let amounts = series.0.iter();
    let amounts = amounts.flat_map(|it| [it.lowest_payment, it.highest_payment, it.mean_value]);
    let axis = Axis::rounded(amounts.filter_map(shown).chain([0.0]), 5);
    let plot = Plot::new(scene, area, Axis::time(end_ms), axis);
    scene.height = plot.draw_axis_below(scene);
    for it in &series.0 {
        if let Some((one, other)) = shown(it.lowest_payment).zip(shown(it.highest_payment)) {
            let range = (one.min(other), one.max(other));
            scene.fill(plot.between((it.from_ms, it.until_ms), range), RANGE);
        }
    }
    draw_steps(scene, &plot, series, VALUE, 3.0, |it| shown(it.mean_value));
    draw_steps(scene, &plot, series, PRICE, 1.5, |it| {
        shown(it.mean_payment)
    });

    let above = scene.row(4.0);
    let mut legend = Legend::below(scene, above);
    legend.add_color("mean price", PRICE);
    legend.add_color("lowest to highest", RANGE);
    let value = if sign < 0.0 {
        "mean true cost"
    } else {
        "mean true value"
    };
    legend.add_color(value, VALUE);
}

fn draw_load(scene: &mut Scene, recording: &Recording, series: &Series, end_ms: f64) {
    let jobs = recording.summary.jobs();
    let scarcest = jobs
        .scarcest()
        .and_then(|name| jobs.requested.get_full(name));
    let area = wide_panel(scene, "Load and refusals, in %", 150.0);
    let plot = Plot::new(scene, area, Axis::time(end_ms), Axis::shares());
    scene.height = plot.draw_axis_below(scene);
    if let Some((resource, ..)) = scarcest {
        draw_steps(scene, &plot, series, LOAD, 1.5, |it| {
            mean_load(recording, resource, it)
        });
    }
    let reasons: [(&str, Color, Count); 2] = [
        ("jobs that are too expensive", TOO_EXPENSIVE, |it| {
            it.too_expensive
        }),
        ("jobs that are refused otherwise", REFUSED, |it| {
            it.refused_otherwise
        }),
    ];
    let occurs = |(.., count): &(_, _, Count)| series.0.iter().any(|it| count(it) > 0);
    let reasons = reasons.into_iter().filter(occurs).collect_vec();
    for (_, color, count) in &reasons {
        draw_steps(scene, &plot, series, *color, 1.2, |it| {
            let decided = it.started + it.too_expensive + it.refused_otherwise;
            (decided > 0).then(|| count(it) as f64 / decided as f64)
        });
    }

    let above = scene.row(4.0);
    let mut legend = Legend::below(scene, above);
    if let Some((_, name, _)) = scarcest {
        legend.add_color(&format!("{name} in use"), LOAD);
    }
    for (label, color, _) in reasons {
        legend.add_color(label, color);
    }
}

/// The share of a resource that jobs hold, on average over an interval.
fn mean_load(recording: &Recording, resource: usize, interval: &Interval) -> Option<f64> {
    let rows = &recording.jobs.time_series;
    let ends = rows.iter().skip(1).map(|row| row.at_ms).chain([f64::MAX]);
    let mut sum = 0.0;
    for (row, end_ms) in rows.iter().zip(ends) {
        let overlap = end_ms.min(interval.until_ms) - row.at_ms.max(interval.from_ms);
        sum += overlap.max(0.0) * row.means.get(resource)?;
    }
    Some(sum / (interval.until_ms - interval.from_ms))
}

/// A line of steps, with gaps where an interval has no number.
fn draw_steps(
    scene: &mut Scene,
    plot: &Plot,
    series: &Series,
    color: Color,
    width: f64,
    number: impl Fn(&Interval) -> Option<f64>,
) {
    let step = |it: &Interval| {
        let number = number(it)?;
        Some([it.from_ms, it.until_ms].map(|at| plot.at(at, number)))
    };
    let steps = series.0.iter().map(step).collect_vec();
    for run in steps.split(Option::is_none).filter(|run| !run.is_empty()) {
        let corners = run.iter().flatten().flatten().copied();
        scene.line(corners.collect_vec(), width, color);
    }
}
