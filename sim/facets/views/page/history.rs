//! What a page shows of a request over time: curves, holders, and the view of each node.
//!
//! A report has this once. A live page receives it again whenever the run has moved on, so both are
//! drawn from the same data. Times are in microseconds since the start of the run.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_record::{Recording, RequestSeries, Summary, TimeSeriesRecord};
use itertools::Itertools;
use serde_json::{Value, json};

use super::graph::divide;
use crate::groups::representatives;
use crate::page::micros;
use crate::paths::page::PathData;
use crate::style;
use crate::views::chart::holders::{bands, unseen_reassignments};
use crate::views::chart::message_rate::MessageRate;
use crate::views::chart::view_colors::{FINAL, Frame, OTHER, ViewColors};

/// The shares of the views are given for at most this many moments.
const MAX_FRAMES: usize = 4_000;

/// The holders are given for this many views: those that nodes adopted most often.
const MAX_DESCRIBED: usize = 500;

/// Turns the time series of one run into data for its page.
#[derive(Debug, Default)]
pub struct History {
    /// The place on the map of each container node: the node itself, or its group.
    places: BTreeMap<String, u32>,
    paths: PathData,
}

impl History {
    /// For the page of this recording, which may be that of a run that has not begun.
    pub fn new(recording: &Recording) -> Self {
        let Some(graph) = &recording.graph else {
            return Self::default();
        };
        let (place_of, _) = divide(graph, &recording.summary);
        let names = graph.container.iter().map(|node| node.name.clone());
        Self {
            paths: PathData::new(graph, &place_of),
            places: names.zip(place_of).collect(),
        }
    }

    /// The data of a run up to `end_ms`. While the run goes on, it has no `summary`.
    pub fn data(&self, series: &TimeSeriesRecord, end_ms: f64, summary: Option<&Summary>) -> Value {
        let holders = series
            .requests
            .iter()
            .map(|request| self.holders(request, &series.time_ms));
        json!({
            "routes": self.routes(series),
            "paths": self.paths.changes(&series.paths),
            "series": curves(series, end_ms),
            "holders": holders.collect_vec(),
            "views": self.views(series, end_ms, summary),
            "colors": {"final": style::css(FINAL), "other": style::css(OTHER)},
        })
    }

    /// The paths of the outcome of a run, which the map shows at its end.
    pub fn final_paths(&self, summary: &Summary) -> Value {
        let paths = summary.request().paths.iter().flatten().map(|path| {
            let places = path.path.iter().filter_map(|name| self.places.get(name));
            self.paths
                .path(0, path.edge, &places.collect_vec(), &path.links)
        });
        paths.collect()
    }

    /// The holders of a request node, each from some time on, and the number of reassignments that
    /// no sample shows.
    fn holders(&self, request: &RequestSeries, time_ms: &[f64]) -> Value {
        let bands = bands(request, time_ms, f64::INFINITY);
        let held = || bands.iter().skip_while(|band| band.holder.is_none());
        // The count only changes where a band begins, unless samples were dropped.
        let counted = time_ms
            .iter()
            .zip(&request.reassignments)
            .dedup_by(|last, next| last.1 == next.1);
        let (counted_at, count): (Vec<_>, Vec<_>) =
            counted.map(|(at, count)| (micros(*at), *count)).unzip();
        json!({
            "request": request.name,
            "at": held().map(|band| micros(band.start_ms)).collect_vec(),
            "name": held().map(|band| band.holder).collect_vec(),
            "place": held().map(|band| self.places.get(band.holder?)).collect_vec(),
            "reassignments": {"at": counted_at, "count": count},
            "between": unseen_reassignments(request).sum::<u64>(),
        })
    }

    /// By place, the routes that its robot planned: pairs of a time and a list of request nodes.
    fn routes(&self, series: &TimeSeriesRecord) -> BTreeMap<u32, Vec<Value>> {
        let mut routes: BTreeMap<u32, Vec<Value>> = BTreeMap::new();
        for change in &series.routes {
            if let Some(place) = self.places.get(&change.node) {
                let route = json!([micros(change.at_ms), change.route]);
                routes.entry(*place).or_default().push(route);
            }
        }
        routes
    }

    /// The colours of the views, their shares over time, and the views of one node for each place.
    fn views(&self, series: &TimeSeriesRecord, end_ms: f64, summary: Option<&Summary>) -> Value {
        let record = &series.views;
        let colors = ViewColors::new(series, summary);

        let places = record
            .nodes
            .iter()
            .map(|name| self.places.get(name).copied());
        let mut place_of = vec![None; record.nodes.len()];
        for (place, node) in representatives(places, self.places.len())
            .into_iter()
            .enumerate()
        {
            if let Some(node) = node {
                place_of[node] = Some(place);
            }
        }
        let changes = || {
            record
                .changes
                .iter()
                .filter(|change| place_of[change.node].is_some())
        };

        let adoptions = changes().filter_map(|change| change.view).counts();
        let most_adopted = adoptions
            .into_iter()
            .k_smallest_by_key(MAX_DESCRIBED, |(view, adoptions)| {
                (Reverse(*adoptions), *view)
            });
        let described = most_adopted
            .filter_map(|(number, _)| record.view(number))
            .map(|view| {
                let description = json!({
                    "holders": view.holders,
                    "paths": view.paths,
                    "welfare": view.welfare,
                    "is_valid": view.valid,
                });
                (view.number.to_string(), description)
            });

        let mut frames = colors.frames();
        if frames.len() > MAX_FRAMES {
            let span = |frame: &Frame| (frame.at_ms / end_ms * MAX_FRAMES as f64).ceil() as u64;
            frames = frames
                .chunk_by(|one, other| span(one) == span(other))
                .filter_map(<[Frame]>::last)
                .cloned()
                .collect();
        }
        let classes = colors.classes.iter().enumerate().map(|(position, class)| {
            json!({
                "label": class.label,
                "color": style::css(class.color),
                "is_invalid": class.is_invalid,
                "nodes": frames.iter().map(|frame| frame.nodes[position]).collect_vec(),
            })
        });
        json!({
            "at": frames.iter().map(|frame| micros(frame.at_ms)).collect_vec(),
            "classes": classes.collect_vec(),
            "changes": {
                "at": changes().map(|change| micros(change.at_ms)).collect_vec(),
                "place": changes().map(|change| place_of[change.node]).collect_vec(),
                "view": changes().map(|change| change.view).collect_vec(),
                "class": changes().map(|change| change.view.map(|view| colors.class_of(view))).collect_vec(),
            },
            "edges": record.edges,
            "described": serde_json::Map::from_iter(described),
        })
    }
}

/// The curves of a run that ends at `end_ms`.
pub fn curves(series: &TimeSeriesRecord, end_ms: f64) -> Value {
    json!({
        "at": series.time_ms.iter().copied().map(micros).collect_vec(),
        "agreement": series.agreement,
        "welfare": series.welfare,
        "is_valid": series.valid,
        "optimum": series.optimum,
        "stitched": series.stitched,
        "messages": series.messages,
        "rate": MessageRate::of(&series.histogram, end_ms),
    })
}
