//! Gives each view a colour, so that nodes which agree look alike in every chart and on every page.
//!
//! The final view has the strongest colour. The views that were held longest, among those that a
//! tenth of the nodes held at once, get one each. All others are grey, and a node that has no
//! stitching in mind yet is white.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_problem::model::order::OrderItems;
use huddle_problem::outcome::ViewHistory;
use huddle_record::{RecordedView, RequestSeries, Summary, TimeSeriesRecord, ViewsRecord};
use itertools::Itertools;

use super::headline::{has_converged, stitch};
use crate::geometry::range;
use crate::style::{self, Color, rgb};
use crate::wording::{amount, count};

/// The colour of the view that a run ends with, and of the final holders.
pub const FINAL: Color = style::BLUE;
/// The colour of rare views, and of earlier holders.
pub const OTHER: Color = rgb(0xbfbfbf);
/// The colour of the empty view: nearly that of the paper.
const EMPTY: Color = rgb(0xf6f6f6);
/// Tints of the palette of Okabe and Ito and two more, all lighter than [`FINAL`].
const LARGE: [Color; 7] = [
    rgb(0xeeb240),
    rgb(0x4dbb9d),
    rgb(0xd99bbd),
    rgb(0xe08650),
    rgb(0xf0e66a),
    rgb(0xa695d6),
    rgb(0xa08a68),
];

/// A view is large if one in this many nodes held it at once.
const LARGE_SHARE: usize = 10;
/// A label names at most this many request nodes.
const MAX_NAMED: usize = 3;

/// The views that share one colour: one large view, all rare ones, or the empty one.
#[derive(Clone, Debug)]
pub struct Class {
    /// What a legend says.
    pub label: String,
    /// Its colour.
    pub color: Color,
    /// Whether it is a single view that breaks a hard condition.
    pub is_invalid: bool,
}

/// How many nodes are in each class from some moment on.
#[derive(Clone, Debug)]
pub struct Frame {
    /// When.
    pub at_ms: f64,
    /// By class. Nodes that are down are in none.
    pub nodes: Vec<u32>,
    /// How many nodes have changed their class at this moment.
    pub changes: u32,
}

impl Frame {
    /// The share of the live nodes that are in the classes before this one.
    pub fn share_below(&self, class: usize) -> f64 {
        let live: u32 = self.nodes.iter().sum();
        f64::from(self.nodes[..class].iter().sum::<u32>()) / f64::from(live.max(1))
    }
}

/// The colours of the views of one run.
pub struct ViewColors<'a> {
    record: &'a ViewsRecord,
    /// The large views, the final one first; then the rare views; then the empty one.
    pub classes: Vec<Class>,
    /// The numbers of the large views, in the same order.
    large: Vec<u32>,
}

impl<'a> ViewColors<'a> {
    /// Chooses the colours. A run in progress has no `summary`, and so no final view.
    pub fn new(series: &'a TimeSeriesRecord, summary: Option<&Summary>) -> Self {
        let record = &series.views;
        let last = summary.and_then(|summary| final_view(series, summary));
        let others = large_views(record, series.end_ms(0.0))
            .filter(|view| last.is_none_or(|last| last.number != view.number))
            .take(LARGE.len())
            // Colours follow the order of appearance, so they rarely change while a run goes on.
            .ordered_by_key(|view| view.number);

        let mut colors = Self {
            record,
            classes: Vec::new(),
            large: Vec::new(),
        };
        if let Some(last) = last {
            // Unless all nodes share it, the view is not the outcome, and needs a name of its own.
            let name = if summary.is_some_and(|it| has_converged(it) && it.components == 1) {
                "final view".to_owned()
            } else if series.requests.len() <= MAX_NAMED && last.number != ViewHistory::EMPTY {
                describe(series, last, None)
            } else {
                "last leading view".to_owned()
            };
            colors.add(series, last, &name, FINAL);
        }
        for (view, color) in others.zip(LARGE) {
            colors.add(series, view, &describe(series, view, last), color);
        }
        for (label, color) in [("other views", OTHER), ("nothing stitched", EMPTY)] {
            colors.classes.push(Class {
                label: label.to_owned(),
                color,
                is_invalid: false,
            });
        }
        colors
    }

    fn add(&mut self, series: &TimeSeriesRecord, view: &RecordedView, name: &str, color: Color) {
        let invalid = if view.valid { "" } else { ", invalid" };
        self.large.push(view.number);
        self.classes.push(Class {
            label: format!(
                "{name} (welfare {}{invalid})",
                welfare_in_words(series, view)
            ),
            color,
            is_invalid: !view.valid,
        });
    }

    /// The position in `classes` of the view with a number.
    pub fn class_of(&self, view: u32) -> usize {
        match self.large.iter().position(|large| *large == view) {
            Some(class) => class,
            None if view == ViewHistory::EMPTY => self.large.len() + 1,
            None => self.large.len(),
        }
    }

    /// The class of each recorded node at a moment; `None` if it is down.
    pub fn classes_at(&self, at_ms: f64) -> Vec<Option<usize>> {
        let mut classes = vec![None; self.record.nodes.len()];
        for change in self
            .record
            .changes
            .iter()
            .take_while(|change| change.at_ms <= at_ms)
        {
            classes[change.node] = change.view.map(|view| self.class_of(view));
        }
        classes
    }

    /// One frame for each moment at which a node changes its class.
    pub fn frames(&self) -> Vec<Frame> {
        let mut classes: Vec<Option<usize>> = vec![None; self.record.nodes.len()];
        let mut nodes = vec![0; self.classes.len()];
        let mut frames = Vec::new();
        for moment in self
            .record
            .changes
            .chunk_by(|one, other| one.at_ms == other.at_ms)
        {
            let mut changes = 0;
            for change in moment {
                let after = change.view.map(|view| self.class_of(view));
                let before = std::mem::replace(&mut classes[change.node], after);
                if let Some(class) = before {
                    nodes[class] -= 1;
                }
                if let Some(class) = after {
                    nodes[class] += 1;
                }
                changes += u32::from(before != after);
            }
            if changes > 0 {
                frames.push(Frame {
                    at_ms: moment[0].at_ms,
                    nodes: nodes.clone(),
                    changes,
                });
            }
        }
        frames
    }
}

/// The view that leads at the end; `None` if there is none, or it was not recorded.
fn final_view<'a>(series: &'a TimeSeriesRecord, summary: &Summary) -> Option<&'a RecordedView> {
    let holders = || {
        let requests = series.requests.iter();
        requests.map(|request| request.holder.last().and_then(Option::as_ref))
    };
    if holders().flatten().next().is_none() && !has_converged(summary) {
        return None;
    }
    // Views with the same holders can differ in their routes, their paths or their welfare.
    let changes = series.views.changes.iter();
    let last_views: BTreeMap<_, _> = changes.map(|change| (change.node, change.view)).collect();
    let nodes = last_views.into_values().flatten().counts();
    let views = series.views.views.iter().rev();
    views
        .filter(|view| view.holders.iter().map(Option::as_ref).eq(holders()))
        .max_by_key(|view| nodes.get(&view.number))
}

/// The large views that stitch anything, those that nodes held longest first.
fn large_views(record: &ViewsRecord, end_ms: f64) -> impl Iterator<Item = &RecordedView> {
    #[derive(Default)]
    struct Usage {
        nodes: usize,
        peak: usize,
        held_ms: f64,
    }

    let mut held: Vec<Option<u32>> = vec![None; record.nodes.len()];
    let mut usage: BTreeMap<u32, Usage> = BTreeMap::new();
    for moment in record
        .changes
        .chunk_by(|one, other| one.at_ms == other.at_ms)
    {
        for change in moment {
            // A node is credited with the rest of the run, and debited again if it moves on.
            let rest_ms = end_ms - change.at_ms;
            if let Some(before) = std::mem::replace(&mut held[change.node], change.view) {
                let before = usage.entry(before).or_default();
                before.nodes -= 1;
                before.held_ms -= rest_ms;
            }
            if let Some(after) = change.view {
                let after = usage.entry(after).or_default();
                after.nodes += 1;
                after.held_ms += rest_ms;
            }
        }
        for view in moment.iter().filter_map(|change| change.view) {
            let view = usage.entry(view).or_default();
            view.peak = view.peak.max(view.nodes);
        }
    }
    usage
        .into_iter()
        .filter(|(number, usage)| {
            *number != ViewHistory::EMPTY && usage.peak * LARGE_SHARE >= record.nodes.len()
        })
        .ordered_by_key(|(_, usage)| Reverse((usage.held_ms * 1e6) as u128))
        .filter_map(|(number, _)| record.view(number))
}

/// What a view is worth. That is a range if the problem changed while it was leading.
fn welfare_in_words(series: &TimeSeriesRecord, view: &RecordedView) -> String {
    // Samples with the same holders may be those of a view with other paths.
    if !view.paths.is_empty() {
        return amount(view.welfare);
    }
    let is_leading = |sample: &usize| {
        let holders = series
            .requests
            .iter()
            .map(|request| request.holder.get(*sample));
        holders.eq(view.holders.iter().map(Some))
    };
    let worth = (0..series.welfare.len())
        .filter(is_leading)
        .map(|sample| series.welfare[sample]);
    let (low, high) = range(worth.chain([view.welfare])).unwrap_or_default();
    [amount(low), amount(high)].iter().dedup().join(" to ")
}

/// A view in a few words: all its holders if the request is small, and otherwise how it differs
/// from the final view.
fn describe(series: &TimeSeriesRecord, view: &RecordedView, last: Option<&RecordedView>) -> String {
    let holders = series.requests.iter().zip(&view.holders);
    let in_words = |(request, holder): (&RequestSeries, &Option<String>)| {
        stitch(&request.name, holder.as_ref())
    };
    let stitched = |view: &RecordedView| view.holders.iter().flatten().count();
    if let Some(last) = last
        && last.holders == view.holders
    {
        // Otherwise it has other routes, or was held while the problem had other credits.
        let has_other_paths = last.paths != view.paths;
        return if has_other_paths {
            "with other paths"
        } else {
            "the same holders"
        }
        .to_owned();
    }
    if series.requests.len() <= MAX_NAMED {
        return holders
            .filter(|(_, holder)| holder.is_some())
            .map(in_words)
            .join(", ");
    }
    if last.is_some_and(|last| stitched(view) < stitched(last)) {
        return format!(
            "{} of {} stitched",
            count(stitched(view)),
            count(series.requests.len())
        );
    }
    let Some(last) = last else {
        return format!("view {}", view.number);
    };
    let differing: Vec<_> = holders
        .zip(&last.holders)
        .filter(|((_, own), other)| own != other)
        .map(|(own, _)| own)
        .collect();
    if differing.len() < MAX_NAMED {
        format!("with {}", differing.into_iter().map(in_words).join(", "))
    } else {
        format!("with {} other holders", count(differing.len()))
    }
}
