//! What the page shows of a request. Times are in microseconds since the start of the run.

pub(crate) mod graph;
pub mod history;
mod route_map;
pub(super) mod traffic;

use huddle_problem::model::order::OrderItems;
use huddle_record::Recording;
use itertools::Itertools;
use serde_json::{Value, json};

use self::graph::Graph;
use self::history::History;
use crate::views::chart::captions::CAPTIONS;
use crate::views::chart::headline::Headline;
use crate::views::explanation::reasons;

use crate::shape::SHAPES;
use crate::style;

/// Steps of the colour scale.
const STEPS: usize = 33;

/// The data for the scripts.
pub(super) fn data(recording: &Recording) -> Value {
    let mut graph = recording
        .graph
        .as_ref()
        .map(|graph| Graph::of(graph, &recording.summary, recording.sections.get()));
    let summary = &recording.summary;
    let series = recording.time_series.as_ref();
    let history = History::new(recording);
    let over_time = series
        .map(|series| history.data(series, series.end_ms(summary.ended_at_ms), Some(summary)));
    let traffic = graph
        .as_mut()
        .and_then(|graph| traffic::data(recording, graph));
    json!({
        "stitching": stitching(recording),
        "graph": graph,
        "captions": CAPTIONS,
        "limits": recording.summary.request().limits_reached(),
        "headline": Headline::of(recording),
        "history": over_time,
        "final_paths": history.final_paths(summary),
        "traffic": traffic,
        "shapes": SHAPES,
        // Colours from the lowest rank to the highest.
        "scale": style::sequential_steps(STEPS).map(style::css).collect_vec(),
        // Why bids did not win, by request node and bidder.
        "reasons": reasons::of_recording(recording),
        "unstitched": recording.unstitched,
    })
}

/// Every request node with its holder, in request order, or, if the graph was not recorded, with
/// stitched ones first. This is a list because JavaScript objects sort keys that are numbers.
pub fn stitching(recording: &Recording) -> Vec<(&String, Option<&String>)> {
    let summary = recording.summary.request();
    let held = summary
        .stitching
        .iter()
        .map(|(request, holder)| (request, Some(holder)));
    let free = summary.unstitched.iter().map(|request| (request, None));
    let requests = recording.graph.iter().flat_map(|graph| &graph.request);
    let positions: std::collections::BTreeMap<_, _> =
        requests.map(|node| &node.name).zip(0..).collect();
    held.chain(free)
        .ordered_by_key(|(request, _)| positions.get(request).copied().unwrap_or(usize::MAX))
        .collect()
}
