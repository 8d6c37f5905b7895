//! The `prices` chart: the price of each request node over time, how far all are from where they end,
//! and any other values that the strategy has recorded.

use std::ops::RangeInclusive;

use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::plan::Payment;
use huddle_problem::wording::amount;
use huddle_record::{LastBid, LastBids, Recording};
use huddle_screen::wording::only_if;
use indexmap::IndexMap;
use itertools::Itertools;

use super::side::Side;
use super::{Payments, PriceRow, PriceTable};
use crate::axis::Axis;
use crate::geometry::{Area, Point, greatest, point, range};
use crate::legend::Legend;
use crate::plot::{Plot, wide_panel};
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::views::chart::heading;
use crate::views::chart::headline::has_converged;
use crate::wording::{count, counted, credits, milliseconds};

/// So many request nodes get a colour and a name. Further ones are grey.
pub(super) const MAX_NAMED: usize = 6;

/// The most request nodes that get a line.
pub(super) const MAX_LINES: usize = 60;

/// The most other values that get a panel.
const MAX_VALUES: usize = 6;

/// The most losers of one request node that get a cross.
const MAX_LOSERS: usize = 30;

/// A line has at most one step in each of so many parts of the run.
const RESOLUTION: f64 = 1_500.0;

/// Prices on the way may span so many times the range of the final ones before the axis is cut.
const MAX_EXCURSION: f64 = 5.0;

/// Rings whose centres are closer than this, in points, are drawn around each other.
const RING_GAP: f64 = 3.0;

/// The chart; `None` if nothing was recorded.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let recorded = recording.sections.get::<PriceTable>()?;
    let side = Side::of(recording, recorded);
    let table = &*side.table(recorded);
    let summary = &recording.summary;
    let rows = || table.requests.values().flatten();
    let last_ms = greatest(rows().map(|row| row.at_ms));
    let end_ms = summary.ended_at_ms.max(last_ms);
    let finals = range(table.requests.keys().filter_map(|it| table.final_price(it)));
    let last_bids = recording.sections.get::<LastBids>();
    // A holder need not pay its standing bid.
    let (subject, panel) = match last_bids {
        Some(_) => ("Bids", "Standing bid of the holder, in credits"),
        None => ("Prices", "Price, in credits"),
    };
    let title = match finals {
        None => "What the nodes have recorded".to_owned(),
        Some(_) if !has_converged(summary) => {
            format!("The {} did not settle", subject.to_lowercase())
        }
        Some((low, high)) if low == high => {
            format!(
                "{subject} settled after {}, at {}",
                milliseconds(last_ms),
                credits(high)
            )
        }
        Some((low, high)) => format!(
            "{subject} settled after {}, between {} and {}",
            milliseconds(last_ms),
            amount(low),
            credits(high)
        ),
    };
    let reading = if last_bids.is_some() && summary.is_bidding_open() {
        "Each line is a request node, at the bid of its holder. At a dot it changes hands, and a cross \
         is the latest bid of another bidder."
    } else if last_bids.is_some() {
        "Each line is a request node, at the bid of its holder. At a dot it changes hands, and at a \
         cross another bidder has stopped."
    } else {
        "Each line is a request node. A dot is a bid by which it changes hands."
    };
    let losers = last_bids.map_or_else(Vec::new, |bids| losers(table, bids));
    let paid = paid(recording, recorded, side);
    let ring = match side {
        Side::Sale => " A ring marks what the holder pays.",
        Side::Purchase => " A ring marks what the holder is paid.",
    };
    let ring = only_if(!paid.is_empty(), ring);
    let mut scene = heading::begin_run(summary, width, &title, &format!("{reading}{ring}"));
    draw_legend(&mut scene, table);

    let cut = match (finals, range(rows().filter_map(|row| row.price))) {
        (Some(finals), Some(all)) if has_converged(summary) && last_bids.is_none() => {
            cut_axis(finals, all)
        }
        _ => None,
    };
    if finals.is_some() {
        let area = wide_panel(&mut scene, panel, 300.0);
        let (low, high) = cut.unwrap_or((f64::MIN, f64::MAX));
        let shown = |row: &PriceRow| row.price.map(|price| price.clamp(low, high));
        let bids = losers.iter().map(|(_, loser)| side.shown(loser.bid));
        let marks = bids.chain(paid.values().copied()).collect_vec();
        let plot = draw_lines(&mut scene, area, table, end_ms, &marks, shown);
        draw_crosses(&mut scene, &plot, &losers, side);
        draw_changes_of_holder(&mut scene, &plot, table, low..=high);
        draw_rings(&mut scene, &plot, table, &paid, end_ms);
        draw_distance(&mut scene, table, end_ms, subject);
    }
    for (column, name) in table.value_names.iter().enumerate().take(MAX_VALUES) {
        let area = wide_panel(&mut scene, name, 130.0);
        draw_lines(&mut scene, area, table, end_ms, &[], |row| {
            row.values[column]
        });
    }

    let mut notes = Vec::new();
    if let Some((low, high)) = cut {
        notes.push(format!(
            "Prices are cut off below {} and above {}; prices.csv has them all.",
            amount(low),
            amount(high)
        ));
    }
    if table.requests.len() > MAX_LINES {
        let all = counted(table.requests.len(), "request node");
        notes.push(format!("{} of {all} have a line.", count(MAX_LINES)));
    }
    if table.value_names.len() > MAX_VALUES {
        notes.push("prices.csv has further values.".to_owned());
    }
    if last_bids.is_some() {
        let why = "A black cross stands for several request nodes; last_bids.csv names the \
                   bidders. A request node that nobody holds is at its reserve, or at 0.";
        notes.push(why.to_owned());
    }
    if !paid.is_empty() && !summary.request().stitching.values().all_unique() {
        let why = "A holder has one payment for all its request nodes. Their rings add up to it: each \
                   is off its line in proportion to its lead over the next bid.";
        notes.push(why.to_owned());
    }
    notes.extend(why_prices_fall(recording, recorded, side));
    Some(heading::end(scene, notes))
}

/// What is paid for each request node that has a line. A holder makes one payment. What it pays less
/// than its last prices is divided by their leads, so that independent lots get their second prices.
pub(super) fn paid<'t>(
    recording: &Recording,
    table: &'t PriceTable,
    side: Side,
) -> IndexMap<&'t str, f64> {
    let summary = &recording.summary;
    let payments = summary.sections.get::<Payments>();
    let Some(payments) = payments.filter(|it| it.payment_rule != Payment::None.name()) else {
        return IndexMap::new();
    };
    let stitching = &summary.request().stitching;
    let price = |request: &str| table.final_price(request).unwrap_or(0.0);
    let rivals = recording.sections.get::<LastBids>().into_iter();
    let rivals = rivals.flat_map(|bids| &bids.0).filter(|it| !it.holds);
    let rivals = rivals
        .map(|it| (it.request.as_str(), it.bid))
        .into_grouping_map();
    let best_rivals = rivals.reduce(|best, _, bid| best.max(bid));
    let lead = |request: &str| {
        let opening = || table.requests.get(request)?.first()?.price;
        let next_best = best_rivals.get(request).copied().or_else(opening);
        next_best.map_or(0.0, |next_best| (price(request) - next_best).max(0.0))
    };
    let by_holder = stitching.iter().map(|(request, node)| (node, request));
    let by_holder = by_holder.into_group_map();

    let share = |request: &str| {
        let holder = stitching.get(request)?;
        let account = payments.payments.iter().find(|it| it.node == *holder)?;
        let held = &by_holder[holder];
        let discount = held.iter().map(|it| price(it)).sum::<f64>() - account.payment;
        let leads: f64 = held.iter().map(|it| lead(it)).sum();
        let part = if leads > 0.0 {
            lead(request) / leads
        } else {
            1.0 / held.len() as f64
        };
        Some(side.shown(price(request) - part * discount))
    };
    let drawn = table.requests.keys().take(MAX_LINES);
    drawn
        .filter_map(|request| Some((request.as_str(), share(request)?)))
        .collect()
}

/// Why recorded prices fall, if any does. In a purchase, their lines then rise.
pub(super) fn why_prices_fall(
    recording: &Recording,
    table: &PriceTable,
    side: Side,
) -> Option<String> {
    let (mut on_offer, mut held) = (false, false);
    for rows in table.requests.values() {
        let priced = rows.iter().filter(|row| row.price.is_some());
        for (before, after) in priced.tuple_windows() {
            if after.price < before.price {
                on_offer |= after.holder.is_none();
                held |= after.holder.is_some();
            }
        }
    }
    if !on_offer && !held {
        return None;
    }
    let [falls, lower, higher, below, cut] = match side {
        Side::Sale => ["falls", "lower", "higher", "below", "cut"],
        Side::Purchase => ["rises", "higher", "lower", "above", "raised"],
    };
    let mut reasons = Vec::new();
    if recording.sections.get::<LastBids>().is_some() {
        reasons.push(format!(
            "Within an auction, no bid {falls}, but a line can while views change: a {lower} bid may \
             fit the other holders better, or its node has not yet heard of a {higher} one."
        ));
    } else {
        reasons.extend(on_offer.then_some(format!(
            "A price {falls} when its request node is on offer again: a phase with another increment \
             begins, or nobody takes what its holder has released."
        )));
        reasons.extend(held.then_some(format!(
            "A bid can be {below} the last price if that has just been {cut}, if its node has not yet \
             heard of it, or while a subsidy is bid away."
        )));
    }
    if !recording.summary.disruptions.is_empty() {
        reasons.push("After a fault or a change, a new auction begins.".to_owned());
    }
    Some(reasons.join(" "))
}

/// Marks what is paid for each request node, at the end of its line.
fn draw_rings(
    scene: &mut Scene,
    plot: &Plot,
    table: &PriceTable,
    paid: &IndexMap<&str, f64>,
    end_ms: f64,
) {
    let mut rings: Vec<(Point, f64, Color)> = Vec::new();
    for (position, request) in table.requests.keys().enumerate() {
        let Some(payment) = paid.get(request.as_str()) else {
            continue;
        };
        let centre = plot.at(end_ms, *payment);
        // A ring goes around those that would hide it. All grey ones share the outermost place.
        let named = rings.iter().take(MAX_NAMED);
        let inner = named.filter(|(other, ..)| (*other - centre).length() < RING_GAP);
        let radius = inner.map(|(_, radius, _)| radius + 2.5).fold(5.0, f64::max);
        rings.push((centre, radius, color(position)));
    }
    for (centre, radius, color) in rings.into_iter().rev() {
        scene.disc(centre, radius, color);
        scene.disc(centre, radius - 1.8, style::PAPER);
    }
}

/// The highest last bids of nodes on the named request nodes that they do not hold, each with the
/// position of its request node.
fn losers<'b>(table: &PriceTable, bids: &'b LastBids) -> Vec<(usize, &'b LastBid)> {
    let mut losers = Vec::new();
    for (position, request) in table.requests.keys().enumerate().take(MAX_NAMED) {
        let lost = bids
            .0
            .iter()
            .filter(|it| it.request == *request && !it.holds);
        let highest = lost.ordered_by(|one, other| other.bid.total_cmp(&one.bid));
        losers.extend(highest.take(MAX_LOSERS).map(|loser| (position, loser)));
    }
    losers
}

/// Marks where losers have stopped. A cross that stands for several request nodes is black.
fn draw_crosses(scene: &mut Scene, plot: &Plot, losers: &[(usize, &LastBid)], side: Side) {
    for (position, loser) in losers {
        let is_shared = losers.iter().any(|(other_position, other)| {
            other_position != position && (other.time_ms, other.bid) == (loser.time_ms, loser.bid)
        });
        let color = if is_shared {
            style::INK
        } else {
            color(*position)
        };
        let centre = plot.at(loser.time_ms, side.shown(loser.bid));
        for arm in [point(4.0, 4.0), point(4.0, -4.0)] {
            scene.line([centre - arm, centre + arm], 1.2, color);
        }
    }
}

/// The lowest and the highest price to draw, if the others would flatten the final ones. That
/// happens while nodes bid a subsidy away.
fn cut_axis(finals: (f64, f64), all: (f64, f64)) -> Option<(f64, f64)> {
    let low = finals.0.min(0.0);
    let high = finals.1.max(0.0);
    let span = high - low;
    let is_flattened = span > 0.0 && all.1 - all.0 > MAX_EXCURSION * span;
    is_flattened.then_some((low - span / 2.0, high + span / 2.0))
}

pub(super) fn color(position: usize) -> Color {
    if position < MAX_NAMED {
        style::kind(position)
    } else {
        style::rgb(0xc4c4c4)
    }
}

fn draw_legend(scene: &mut Scene, table: &PriceTable) {
    let above = scene.row(0.0);
    let mut legend = Legend::below(scene, above);
    for (position, (request, rows)) in table.requests.iter().enumerate().take(MAX_NAMED) {
        let mut name = LABEL.shorten(request, 150.0);
        if let Some(holder) = rows.last().and_then(|row| row.holder.as_ref()) {
            name += &format!(" → {}", LABEL.shorten(holder, 100.0));
        }
        legend.add_color(&name, color(position));
    }
    if table.requests.len() > MAX_NAMED {
        legend.add_color("others", color(MAX_NAMED));
    }
}

/// The last of the samples in each part of the run.
pub(super) fn thinned<T>(samples: impl Iterator<Item = (f64, T)>, end_ms: f64) -> Vec<(f64, T)> {
    let part = |at_ms: f64| (at_ms / end_ms * RESOLUTION) as u32;
    let mut kept: Vec<(f64, T)> = Vec::new();
    for sample in samples {
        kept.pop_if(|last| part(last.0) == part(sample.0));
        kept.push(sample);
    }
    kept
}

/// Draws one column of the table, with a line for each request node. The axis also spans `others`.
fn draw_lines(
    scene: &mut Scene,
    area: Area,
    table: &PriceTable,
    end_ms: f64,
    others: &[f64],
    cell: impl Fn(&PriceRow) -> Option<f64>,
) -> Plot {
    let line = |rows: &Vec<PriceRow>| {
        thinned(
            rows.iter().filter_map(|row| Some((row.at_ms, cell(row)?))),
            end_ms,
        )
    };
    let lines = table
        .requests
        .values()
        .take(MAX_LINES)
        .map(line)
        .collect_vec();
    let values = lines.iter().flatten().map(|(_, value)| *value);
    let values = values.chain(others.iter().copied());
    let plot = Plot::new(scene, area, Axis::time(end_ms), Axis::rounded(values, 5));
    scene.height = plot.draw_axis_below(scene);
    for (position, line) in lines.iter().enumerate().rev() {
        let width = if position < MAX_NAMED { 1.5 } else { 0.8 };
        scene.line(
            plot.steps(line.iter().copied(), end_ms),
            width,
            color(position),
        );
    }
    plot
}

fn draw_changes_of_holder(
    scene: &mut Scene,
    plot: &Plot,
    table: &PriceTable,
    shown: RangeInclusive<f64>,
) {
    for (position, rows) in table.requests.values().enumerate().take(MAX_NAMED) {
        let held = rows.iter().filter(|row| row.holder.is_some());
        let mut last: Option<Point> = None;
        for row in held.dedup_by(|one, next| one.holder == next.holder) {
            let Some(price) = row.price.filter(|price| shown.contains(price)) else {
                continue;
            };
            // Dots that overlap would only thicken the line.
            let place = plot.at(row.at_ms, price);
            if last.is_none_or(|last| (place - last).length() > 7.0) {
                scene.disc(place, 2.4, color(position));
                last = Some(place);
            }
        }
    }
}

/// Holders change all the time in an auction. This shows whether it gets anywhere.
fn draw_distance(scene: &mut Scene, table: &PriceTable, end_ms: f64, subject: &str) {
    // By how much the sum of all distances changes at each time. A price counts as its first until then.
    let mut steps: Vec<(f64, f64)> = Vec::new();
    for (request, rows) in &table.requests {
        let Some(last) = table.final_price(request) else {
            continue;
        };
        let mut before = None;
        for row in rows {
            let Some(price) = row.price else { continue };
            let distance = (price - last).abs();
            steps.push(match before.replace(distance) {
                None => (0.0, distance),
                Some(before) => (row.at_ms, distance - before),
            });
        }
    }
    steps.order_by(|one, other| one.0.total_cmp(&other.0));
    let requests = table.requests.len() as f64;
    let means = steps.into_iter().scan(0.0, |sum, (at_ms, change)| {
        *sum += change;
        Some((at_ms, f64::max(*sum / requests, 0.0)))
    });
    let means = thinned(means, end_ms);

    let area = wide_panel(
        scene,
        &format!(
            "Mean distance from the last {}, in credits",
            subject.to_lowercase()
        ),
        110.0,
    );
    let values = means.iter().map(|(_, mean)| *mean).chain([0.0]);
    let plot = Plot::new(scene, area, Axis::time(end_ms), Axis::rounded(values, 3));
    scene.height = plot.draw_axis_below(scene);
    scene.line(plot.steps(means.into_iter(), end_ms), 1.8, style::INK);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_axis_is_cut_only_if_prices_on_the_way_would_flatten_the_final_ones() {
        assert_eq!(cut_axis((20.0, 80.0), (0.0, 95.0)), None);
        assert_eq!(cut_axis((0.0, 0.0), (0.0, 95.0)), None);
        let subsidised = (-15_000.0, 130_000.0);
        assert_eq!(cut_axis((400.0, 2e3), subsidised), Some((-1e3, 3e3)));
        assert_eq!(cut_axis((-2e3, -400.0), subsidised), Some((-3e3, 1e3)));
    }
}
