//! The picture of a graph. Edges that continue each other are joined to strokes, and a large map
//! keeps its longest ones (Thomson and Richardson, International Cartographic Conference, 1999).

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::Map;
use itertools::Itertools;
use rustc_hash::FxHashSet;

use super::polyline::{FINE, Resolution, dot};
use super::{Corner, Ground, bounds_of, flat};
use crate::geometry::Point;
use crate::wording::count;

/// These keep an SVG file below 1 MB.
const MAX_STROKES: usize = 5_000;
const MAX_CORNERS: usize = 40_000;

/// The pixels across a map that is shown whole.
const COARSE: f64 = 1_000.0;

/// The cosine of the sharpest turn within a stroke.
const MIN_STRAIGHTNESS: f64 = 0.5;

/// No stroke passes a node with more edges, since all pairs of them are compared.
const MAX_DEGREE: usize = 16;

pub fn ground(map: &Map) -> Ground {
    let bounds = bounds_of(map);
    let strokes = strokes(map).into_iter().map(|line| (length(&line), line));
    let strokes = strokes.ordered_by(|one, other| other.0.total_cmp(&one.0));
    let strokes = strokes.map(|(_, line)| line).collect_vec();
    let simplified = |pixels| {
        let resolution = Resolution::new(bounds, pixels);
        let longest = strokes.iter().take(MAX_STROKES);
        longest.map(|line| resolution.simplify(line)).collect_vec()
    };
    let mut streets: Vec<Vec<Corner>> = simplified(FINE);
    let is_large = streets.iter().map(Vec::len).sum::<usize>() > MAX_CORNERS;
    if is_large {
        streets = simplified(COARSE);
    }
    let mut corners = 0;
    streets.retain(|line| {
        corners += line.len();
        corners <= MAX_CORNERS
    });
    let note = if streets.len() < strokes.len() {
        Some(format!(
            "Of the {} streets of the map, the longest {} are drawn.",
            count(strokes.len()),
            count(streets.len())
        ))
    } else {
        is_large.then(|| "The map is large, so its streets are straightened.".to_owned())
    };
    Ground {
        bounds: [[bounds.left, bounds.top], [bounds.right, bounds.bottom]],
        is_grid: false,
        streets,
        walls: Vec::new(),
        note,
    }
}

fn length(line: &[Point]) -> f64 {
    let pieces = line.array_windows();
    pieces.map(|[from, to]| (*to - *from).length()).sum()
}

/// The edges of a map, without those that only lead back along another.
fn undirected(map: &Map) -> Vec<[u32; 2]> {
    let all: FxHashSet<[u32; 2]> = map.edges().map(|edge| [edge.from, edge.to]).collect();
    let leads_back = |[from, to]: [u32; 2]| {
        let back = map.bends(to, from).iter().rev();
        from > to && all.contains(&[to, from]) && back.eq(map.bends(from, to))
    };
    let edges = map.edges().map(|edge| [edge.from, edge.to]);
    edges.filter(|ends| !leads_back(*ends)).collect()
}

/// Edge `n` has the ends `2n` and `2n + 1`. Its corners, seen from one of them.
fn corners_from(map: &Map, edges: &[[u32; 2]], end: usize) -> Vec<Point> {
    let mut corners = map.polyline(&edges[end / 2]).iter().map(flat).collect_vec();
    if end % 2 == 1 {
        corners.reverse();
    }
    corners
}

/// For each end of an edge, the end of the edge that continues it, if any does.
fn continuations(map: &Map, edges: &[[u32; 2]]) -> Vec<Option<usize>> {
    let mut ends_at = vec![Vec::new(); map.node_count()];
    for (end, node) in edges.as_flattened().iter().enumerate() {
        ends_at[*node as usize].push(end);
    }
    let mut continuations = vec![None; 2 * edges.len()];
    for ends in ends_at.iter().filter(|ends| ends.len() <= MAX_DEGREE) {
        let directions = ends.iter().map(|end| {
            let corners = corners_from(map, edges, *end);
            let step = corners[1] - corners[0];
            (*end, step * (1.0 / step.length().max(f64::MIN_POSITIVE)))
        });
        let pairs = directions.collect_vec().into_iter().array_combinations();
        let pairs = pairs.map(|[one, other]| (-dot(one.1, other.1), one.0, other.0));
        let pairs = pairs.filter(|(straightness, ..)| *straightness >= MIN_STRAIGHTNESS);
        for (_, one, other) in pairs.ordered_by(|one, other| other.0.total_cmp(&one.0)) {
            if continuations[one].is_none() && continuations[other].is_none() {
                continuations[one] = Some(other);
                continuations[other] = Some(one);
            }
        }
    }
    continuations
}

fn strokes(map: &Map) -> Vec<Vec<Point>> {
    let edges = undirected(map);
    let continuations = continuations(map, &edges);
    let ends = 0..continuations.len();
    let loose_ends = ends.clone().filter(|end| continuations[*end].is_none());
    let mut is_drawn = vec![false; edges.len()];
    let mut strokes = Vec::new();
    // What is left after the loose ends are rings.
    for first in loose_ends.chain(ends) {
        let mut stroke = Vec::new();
        let mut next = Some(first);
        while let Some(end) = next
            && !is_drawn[end / 2]
        {
            is_drawn[end / 2] = true;
            stroke.pop();
            stroke.extend(corners_from(map, &edges, end));
            next = continuations[end ^ 1];
        }
        if !stroke.is_empty() {
            strokes.push(stroke);
        }
    }
    strokes
}
