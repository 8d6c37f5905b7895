//! What the page shows of a request. Times are in microseconds since the start of the run.

use huddle_record::{Recording, RequestSeries};
use itertools::Itertools;
use serde_json::{Value, json};

use super::graph::Graph;
use super::{micros, traffic};
use crate::chart::captions::Captions;
use crate::chart::holders::{bands, unseen_reassignments};
use crate::shape::SHAPES;
use crate::style;

/// Steps of the colour scale.
const STEPS: usize = 33;

/// The data for the scripts.
pub(super) fn data(recording: &Recording) -> Value {
    let mut graph = recording
        .graph
        .as_ref()
        .map(|graph| Graph::of(graph, &recording.summary));
    let requests = recording.time_series.iter().flat_map(|time_series| {
        time_series
            .requests
            .iter()
            .map(move |one| (time_series, one))
    });
    let holders = requests
        .map(|(time_series, request)| holders(request, &time_series.time_ms, graph.as_mut()))
        .collect_vec();
    let traffic = graph
        .as_mut()
        .and_then(|graph| traffic::data(recording, graph));
    json!({
        "stitching": stitching(recording),
        "graph": graph,
        "captions": Captions::of(&[&recording.summary]),
        "limits": recording.summary.request().limits_reached(),
        "time_series": time_series(recording),
        "holders": holders,
        "traffic": traffic,
        "shapes": SHAPES,
        // Colours from the lowest rank to the highest.
        "scale": style::sequential_steps(STEPS).map(style::css).collect_vec(),
        // Why bids did not win, by request node and bidder.
        "reasons": recording.reasons,
    })
}

/// Every request node with its holder, in request order, or, if the graph was not recorded, with
/// stitched ones first. This is a list because JavaScript objects sort keys that are numbers.
pub(super) fn stitching(recording: &Recording) -> Vec<(&String, Option<&String>)> {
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
        .sorted_by_key(|(request, _)| positions.get(request).copied().unwrap_or(usize::MAX))
        .collect()
}

/// The curves of a run; `None` without samples.
pub(super) fn time_series(recording: &Recording) -> Option<Value> {
    let time_series = recording.time_series.as_ref()?;
    Some(json!({
        "at": time_series.time_ms.iter().copied().map(micros).collect_vec(),
        "agreement": time_series.agreement,
        "welfare": time_series.welfare,
        "stitched": time_series.stitched,
        "messages": time_series.messages,
        "in_flight": time_series.in_flight,
        // Whether that is the maximum since the previous sample, and not the number at the sample.
        "watches_all_in_flight": recording.summary.watches_all_in_flight(),
    }))
}

/// The reassignments of a request node, and the number of those that no sample shows. Each has its
/// time and the new holder: a position among the named nodes, a name that the graph does not have,
/// or `null`.
fn holders(request: &RequestSeries, time_ms: &[f64], mut graph: Option<&mut Graph<'_>>) -> Value {
    let held = bands(request, time_ms, f64::INFINITY)
        .into_iter()
        .skip_while(|band| band.holder.is_none());
    let changes = held.map(|band| {
        let named = band.holder.and_then(|name| graph.as_mut()?.named(name));
        (
            micros(band.start_ms),
            named.map_or_else(|| json!(band.holder), Value::from),
        )
    });
    let changes = changes.collect_vec();
    let between = unseen_reassignments(request).sum::<u64>();
    json!({"request": request.name, "changes": changes, "between": between})
}
