//! A strip of small maps of the container, with each node in the colour of its view.

use std::collections::BTreeSet;

use huddle_problem::model::order::OrderItems;
use huddle_record::{GraphRecord, Summary, TimeSeriesRecord};
use itertools::Itertools;

use crate::adjacency::{Edge, evenly_sampled, renumbered};
use crate::geometry::{Area, Point, point};
use crate::groups;
use crate::layout::{self, Layout};
use crate::scene::Scene;
use crate::style::{self, Color, LABEL, NOTE, rgb};
use crate::views::chart::markers::last_period;
use crate::views::chart::rising_bids::RisingBids;
use crate::views::chart::stitching::positions;
use crate::views::chart::view_colors::{Frame, ViewColors};
use crate::wording::{count, counted, milliseconds, percent};

/// Up to this many nodes are drawn one by one. Of more, one stands for each group of neighbours.
const MAX_NODES: usize = 400;
/// Of more edges, an even sample is drawn.
const MAX_EDGES: usize = 800;
/// Up to this many nodes have their names below them.
const MAX_NAMED: usize = 6;
/// The narrowest map.
const MIN_WIDTH: f64 = 105.0;
const MAX_MAPS: usize = 6;
/// The space between two maps.
const GAP: f64 = 8.0;
/// The preferred ratio of width to height.
const ASPECT: f64 = 1.1;
/// A state that lasts for this share of the run always gets a map.
const LONG_LIVED: f64 = 0.1;
const EDGE: Color = rgb(0xc9ced3);

/// The container, or a coarse version of it, laid out once for all maps.
pub struct Maps<'a> {
    graph: &'a GraphRecord,
    /// For each mark, the position of its node among those whose views were recorded.
    recorded: Vec<Option<usize>>,
    /// For each mark, the position of its node in the graph.
    nodes: Vec<usize>,
    edges: Vec<Edge>,
    layout: Layout,
}

impl<'a> Maps<'a> {
    pub fn new(graph: &'a GraphRecord, series: &TimeSeriesRecord, seed: u64) -> Self {
        let all = graph.container.len();
        let (mark_of, nodes) = if all > MAX_NODES {
            groups::divide(graph, BTreeSet::new(), seed)
        } else {
            ((0..all as u32).collect(), (0..all).collect())
        };
        let edges = renumbered(&graph.container_edges, |node| {
            mark_of.get(node as usize).copied()
        });
        let records: Vec<_> = nodes.iter().map(|node| &graph.container[*node]).collect();
        let positions = positions(graph);
        let marks = series
            .views
            .nodes
            .iter()
            .map(|name| Some(mark_of[*positions.get(name.as_str())?]));
        let recorded = groups::representatives(marks, nodes.len());
        Self {
            graph,
            recorded,
            layout: layout::of(&records, &edges, ASPECT, seed),
            edges: evenly_sampled(&edges, MAX_EDGES).copied().collect(),
            nodes,
        }
    }

    /// Adds a row of maps to a scene. They follow the `bids`, if these rise.
    pub(super) fn draw(
        &self,
        scene: &mut Scene,
        series: &TimeSeriesRecord,
        summary: &Summary,
        colors: &ViewColors<'_>,
        bids: Option<&RisingBids>,
    ) {
        let fitting =
            (((scene.inner_width() + GAP) / (MIN_WIDTH + GAP)) as usize).clamp(1, MAX_MAPS);
        let width = (scene.inner_width() + GAP) / fitting as f64 - GAP;
        let padding = self.radius(width) + 6.0;
        let scale = (width - 2.0 * padding) / self.layout.width.max(self.layout.height).max(1e-9);
        let names = if self.nodes.len() <= MAX_NAMED {
            14.0
        } else {
            0.0
        };
        let caption = if bids.is_some() { 48.0 } else { 34.0 };
        let row = scene.row(caption + self.layout.height * scale + 2.0 * padding + names);

        let frames = colors.frames();
        let moments = match bids {
            Some(bids) => moments_of_bidding(&frames, bids, fitting),
            None => moments(
                &frames,
                summary,
                series.end_ms(summary.ended_at_ms),
                fitting,
            ),
        };
        for (column, at_ms) in moments.into_iter().enumerate() {
            let left = row.left + column as f64 * (width + GAP);
            let cell = Area {
                left,
                right: left + width,
                ..row
            };
            scene.fill(cell, rgb(0xf3f4f5));
            write_caption(scene, cell, series, at_ms);
            if let Some(bids) = bids {
                let at = point(cell.centre().x, cell.top + 39.0);
                scene.text(
                    &NOTE.cut(&bids.caption(at_ms), cell.width()),
                    at,
                    NOTE.centred(),
                );
            }
            let drawing = Area {
                top: cell.top + caption,
                bottom: cell.bottom - names,
                ..cell
            };
            let places = self.places(drawing.grown(-padding));
            self.draw_edges(scene, &places, at_ms);
            self.draw_nodes(scene, cell, &places, colors, at_ms);
        }
        scene.row(4.0);
    }

    /// Says that the maps show a sample; `None` if they show every node.
    pub fn note(&self) -> Option<String> {
        (!self.is_whole()).then(|| {
            format!(
                "The maps show a sample of {} of the {}: a random one from each group of \
                 neighbours.",
                count(self.recorded.iter().flatten().count()),
                counted(self.graph.container.len(), "node")
            )
        })
    }

    fn is_whole(&self) -> bool {
        self.nodes.len() == self.graph.container.len()
    }

    /// For each mark, the position of its node among those whose views were recorded.
    pub fn recorded(&self) -> &[Option<usize>] {
        &self.recorded
    }

    /// The places of the marks in a map that fills an area as far as its proportions allow.
    pub fn places(&self, area: Area) -> Vec<Point> {
        let Layout {
            places,
            width,
            height,
        } = &self.layout;
        let fitting = |space: f64, need: f64| {
            if need > 1e-9 {
                space / need
            } else {
                f64::INFINITY
            }
        };
        let scale = fitting(area.width(), *width).min(fitting(area.height(), *height));
        let scale = if scale.is_finite() { scale } else { 0.0 };
        let corner = area.centre() - point(*width, *height) * (scale / 2.0);
        places.iter().map(|place| corner + *place * scale).collect()
    }

    /// The radius of a mark in a map of this width.
    pub fn radius(&self, width: f64) -> f64 {
        (0.2 * width / (self.nodes.len() as f64).sqrt()).clamp(1.5, 8.0)
    }

    /// Draws the edges. One whose link is down is replaced by a cross.
    pub fn draw_edges(&self, scene: &mut Scene, places: &[Point], at_ms: f64) {
        let at_us = (at_ms * 1e3) as u64;
        let is_down = |(_, from, until): &(_, u64, Option<u64>)| {
            *from <= at_us && until.is_none_or(|until| at_us < until)
        };
        // A line between groups stands for many links, of which some may work.
        let cuts = self
            .graph
            .cut_links()
            .filter(|cut| self.is_whole() && is_down(cut));
        let down: BTreeSet<Edge> = cuts.map(|(link, ..)| link).collect();
        let width = if self.edges.len() <= 30 { 1.5 } else { 0.6 };
        for edge in &self.edges {
            let [from, to] = [edge.0, edge.1].map(|end| places[end as usize]);
            if down.contains(edge) {
                draw_cross(scene, (from + to) * 0.5, 1.5 + width, style::VERMILLION);
            } else {
                scene.line([from, to], width, EDGE);
            }
        }
    }

    fn draw_nodes(
        &self,
        scene: &mut Scene,
        cell: Area,
        places: &[Point],
        colors: &ViewColors<'_>,
        at_ms: f64,
    ) {
        let classes = colors.classes_at(at_ms);
        let radius = self.radius(cell.width());
        for (place, recorded) in places.iter().zip(&self.recorded) {
            match recorded.map(|node| classes[node]) {
                Some(Some(class)) => {
                    scene.disc(*place, radius + 0.5, style::MUTED);
                    scene.disc(*place, radius, colors.classes[class].color);
                }
                Some(None) => draw_cross(scene, *place, radius.max(2.5), style::INK),
                None => {}
            }
        }
        if self.nodes.len() > MAX_NAMED {
            return;
        }
        let mut taken: Vec<Area> = places
            .iter()
            .map(|place| Area::around(*place, radius))
            .collect();
        for (place, node) in places.iter().zip(&self.nodes) {
            let name = &self.graph.container[*node].name;
            let at = *place + point(0.0, radius + 9.0);
            let area = NOTE.centred().area(name, at);
            if cell.contains(&area) && !taken.iter().any(|other| other.overlaps(&area)) {
                scene.text(name, at, NOTE.centred());
                taken.push(area);
            }
        }
    }
}

fn draw_cross(scene: &mut Scene, at: Point, radius: f64, color: Color) {
    for arm in [point(radius, radius), point(radius, -radius)] {
        scene.line([at - arm, at + arm], 1.2, color);
    }
}

/// Writes the time of a map, and the agreement at that time.
fn write_caption(scene: &mut Scene, cell: Area, series: &TimeSeriesRecord, at_ms: f64) {
    let sample = series.time_ms.iter().rposition(|sampled| *sampled <= at_ms);
    let agreement = sample
        .and_then(|sample| series.agreement.get(sample))
        .copied()
        .unwrap_or(0.0);
    let at = point(cell.centre().x, cell.top + 11.0);
    scene.text(
        &LABEL.cut(&milliseconds(at_ms), cell.width() - 10.0),
        at,
        LABEL.bold().centred(),
    );
    let agree = NOTE.cut(&format!("{} agree", percent(agreement)), cell.width());
    scene.text(&agree, at + point(0.0, 14.0), NOTE.centred());
}

/// Chooses at most `wanted` moments at which bids or views change: the first, the last, and those
/// nearest to equal steps between them. Colours would not tell, since most views are rare ones.
fn moments_of_bidding(frames: &[Frame], bids: &RisingBids, wanted: usize) -> Vec<f64> {
    // The first frame only says where nodes begin.
    let of_views = frames.iter().skip(usize::from(frames.len() > 1));
    let changes = of_views.map(|frame| frame.at_ms).chain(bids.changes());
    let changes = changes.ordered_by(f64::total_cmp).collect_vec();
    let (Some(first), Some(last)) = (changes.first(), changes.last()) else {
        return Vec::new();
    };
    let mut chosen: Vec<f64> = Vec::new();
    for step in 0..wanted {
        let aim = last - (last - first) * step as f64 / (wanted - 1).max(1) as f64;
        // Two maps with the same time above them would look like a contradiction.
        let captions = chosen.iter().copied().map(milliseconds).collect_vec();
        let nearest = changes
            .iter()
            .ordered_by(|one, other| (*one - aim).abs().total_cmp(&(*other - aim).abs()))
            .find(|at_ms| !captions.contains(&milliseconds(**at_ms)));
        chosen.extend(nearest);
    }
    chosen.into_iter().ordered_by(f64::total_cmp).collect()
}

/// Chooses at most `wanted` moments that tell the story of a run: its last state, the states that
/// last long, and in between those at which equally many more nodes have changed their colour. Of
/// an oscillation in which views change, they cover one period.
fn moments(frames: &[Frame], summary: &Summary, end_ms: f64, wanted: usize) -> Vec<f64> {
    let from_ms = match last_period(summary) {
        Some((from_ms, _)) if frames.last().is_some_and(|last| last.at_ms > from_ms) => from_ms,
        _ => 0.0,
    };
    let frames = &frames[frames
        .partition_point(|frame| frame.at_ms < from_ms)
        .min(frames.len().saturating_sub(1))..];
    let Some(last) = frames.len().checked_sub(1) else {
        return Vec::new();
    };
    if frames.len() <= wanted {
        return frames.iter().map(|frame| frame.at_ms).collect();
    }
    let duration = |frame: usize| frames[frame + 1].at_ms - frames[frame].at_ms;
    let long_lived = (0..last)
        .filter(|frame| duration(*frame) >= LONG_LIVED * (end_ms - from_ms))
        .ordered_by(|one, other| duration(*other).total_cmp(&duration(*one)));
    let mut chosen: BTreeSet<usize> = std::iter::once(last)
        .chain(long_lived)
        .take(wanted)
        .collect();

    // The first frame only says where nodes begin, so its changes do not count.
    let mut total = 0;
    let changed: Vec<u64> = std::iter::once(0)
        .chain(frames[1..].iter().map(|frame| {
            total += u64::from(frame.changes);
            total
        }))
        .collect();
    let caption = |frame: usize| milliseconds(frames[frame].at_ms);
    let free = (wanted - chosen.len()) as u64;
    for step in 1..=free {
        let quantile = changed.partition_point(|changed| *changed * (free + 1) < total * step);
        // Two maps with the same time above them would look like a contradiction.
        let captions: Vec<String> = chosen.iter().copied().map(caption).collect();
        let nearest = (0..last)
            .ordered_by_key(|frame| frame.abs_diff(quantile))
            .find(|frame| !captions.contains(&caption(*frame)));
        chosen.extend(nearest);
    }
    chosen
        .into_iter()
        .map(|frame| frames[frame].at_ms)
        .collect()
}
