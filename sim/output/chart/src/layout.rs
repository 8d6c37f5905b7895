//! A deterministic layout for graphs, which is the same on every machine.
//!
//! Nodes with coordinates stand where these say ([`map`]); all others are laid out by forces. Each
//! connected component starts from a pivot embedding (`pivot`), which unfolds paths, grids and
//! trees at once, and is then relaxed by forces (`forces`), which keep nodes apart. The
//! components are packed side by side, with all isolated nodes in one block. The only operations
//! are additions, multiplications, divisions and square roots, which IEEE 754 rounds the same way
//! everywhere, and a cosine of `libm`.

mod forces;
pub mod map;
mod pivot;

use huddle_problem::model::order::OrderSlice;
use huddle_record::GraphNode;

use crate::adjacency::{Adjacency, Edge};
use crate::geometry::{Area, Point, greatest, point};

/// Space between blocks, in edge lengths.
const GAP: f64 = 1.5;
/// Widths of rows of blocks to try, relative to that of a rectangle of the same area.
const WIDTHS: [f64; 10] = [0.7, 0.8, 0.9, 1.0, 1.1, 1.25, 1.4, 1.6, 1.8, 2.2];

/// Nodes in the plane, in units of the ideal length of an edge.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Layout {
    /// The place of each node, from (0, 0) to (`width`, `height`).
    pub places: Vec<Point>,
    /// The width of the box around all nodes.
    pub width: f64,
    /// Its height.
    pub height: f64,
}

impl Layout {
    /// Shifts places so that they start at (0, 0).
    fn shifted(places: &[Point]) -> Self {
        let area = Area::of(places);
        let places = places
            .iter()
            .map(|place| *place - point(area.left, area.top))
            .collect();
        Self {
            places,
            width: area.width(),
            height: area.height(),
        }
    }
}

/// Lays out nodes by their own coordinates or, if some have none, by forces, as [`arrange`] does.
pub fn of(nodes: &[&GraphNode], edges: &[Edge], aspect: f64, seed: u64) -> Layout {
    map::arrange(nodes).unwrap_or_else(|| arrange(nodes.len(), edges, aspect, seed))
}

/// Lays out a graph by forces. `edges` may have self-loops and parallel edges. `aspect` is the
/// preferred ratio of width to height; `seed` breaks symmetries.
pub fn arrange(nodes: usize, edges: &[Edge], aspect: f64, seed: u64) -> Layout {
    let graph = Adjacency::of(nodes, edges);
    let mut reached = vec![false; nodes];
    let mut number = vec![0; nodes];
    let mut blocks = Vec::new();
    let mut isolated = Vec::new();
    for start in 0..nodes {
        let component: Vec<usize> = graph
            .search(&[start], &mut reached)
            .iter()
            .map(|(node, _)| *node)
            .collect();
        if component.len() < 2 {
            isolated.extend(component);
            continue;
        }
        for (position, node) in component.iter().enumerate() {
            number[*node] = position as u32;
        }
        let edges = component
            .iter()
            .flat_map(|from| graph.0[*from].iter().map(|to| (number[*from], number[*to])));
        let own = Adjacency::of(component.len(), &Vec::from_iter(edges));
        let places = upright(forces::relax(&own, pivot::embed(&own), seed));
        blocks.push((component, Layout::shifted(&places)));
    }
    if !isolated.is_empty() {
        let columns = (isolated.len() as f64 * aspect).sqrt().ceil().max(1.0) as usize;
        let places =
            (0..isolated.len()).map(|node| point((node % columns) as f64, (node / columns) as f64));
        blocks.push((isolated, Layout::shifted(&Vec::from_iter(places))));
    }
    side_by_side(nodes, blocks, aspect)
}

/// Rotates a drawing so that it is widest horizontally (the principal axis of its places).
fn upright(places: Vec<Point>) -> Vec<Point> {
    let mean = places
        .iter()
        .fold(Point::default(), |sum, place| sum + *place)
        * (1.0 / places.len() as f64);
    let mut xx = 0.0;
    let mut xy = 0.0;
    let mut yy = 0.0;
    for Point { x, y } in places.iter().map(|place| *place - mean) {
        xx += x * x;
        xy += x * y;
        yy += y * y;
    }
    // The larger eigenvector of the covariance matrix [[xx, xy], [xy, yy]].
    let larger = (xx + yy) / 2.0 + ((xx - yy) * (xx - yy) / 4.0 + xy * xy).sqrt();
    let axis = if xx >= yy {
        point(larger - yy, xy)
    } else {
        point(xy, larger - xx)
    };
    if axis.length() < 1e-9 {
        return places;
    }
    let Point { x: cosine, y: sine } = axis * (1.0 / axis.length());
    places
        .iter()
        .map(|Point { x, y }| point(x * cosine + y * sine, y * cosine - x * sine))
        .collect()
}

/// Arranges blocks of nodes in rows, the highest first, as close as possible to the preferred ratio
/// of width to height.
fn side_by_side(nodes: usize, mut blocks: Vec<(Vec<usize>, Layout)>, aspect: f64) -> Layout {
    blocks.order_by(|one, other| {
        other
            .1
            .height
            .total_cmp(&one.1.height)
            .then(one.0[0].cmp(&other.0[0]))
    });
    let area: f64 = blocks
        .iter()
        .map(|(_, block)| (block.width + GAP) * (block.height + GAP))
        .sum();
    let widest = greatest(blocks.iter().map(|(_, block)| block.width));
    let in_rows = |factor: f64| {
        let mut all = Layout::default();
        let mut corner = Point::default();
        all.places.resize(nodes, corner);
        for (members, block) in &blocks {
            if corner.x > 0.0
                && corner.x + block.width > widest.max((area * aspect).sqrt() * factor) + 1e-9
            {
                corner = point(0.0, all.height + GAP);
            }
            for (node, place) in members.iter().zip(&block.places) {
                all.places[*node] = corner + *place;
            }
            (all.width, all.height) = (
                all.width.max(corner.x + block.width),
                all.height.max(corner.y + block.height),
            );
            corner.x += block.width + GAP;
        }
        all
    };
    let need = |layout: &Layout| (layout.width / aspect).max(layout.height);
    WIDTHS
        .into_iter()
        .map(in_rows)
        .min_by(|one, other| need(one).total_cmp(&need(other)))
        .unwrap_or_default()
}

#[cfg(test)]
mod tests;
