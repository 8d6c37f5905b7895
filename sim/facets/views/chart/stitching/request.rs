//! The request nodes in the `stitching` chart: in rows above the container, with their edges and
//! stitches.

use std::collections::BTreeSet;

use huddle_problem::model::order::OrderSlice;
use huddle_record::GraphRecord;
use itertools::Itertools;
use plotters::style::Color as _;

use super::Stitches;
use super::container::Drawing;
use super::labels::Labels;
use super::traffic::Traffic;
use crate::geometry::{Area, Point, point};
use crate::scene::Scene;
use crate::style::{self, LABEL, NOTE};

/// Maximum number of request nodes drawn.
pub const MAX_DRAWN: usize = 56;
/// Minimum width of a request node with its name.
const MIN_SLOT: f64 = 65.0;
/// Height of a row.
const ROW: f64 = 58.0;
/// Maximum height of arcs over a row.
const ARCS: f64 = 34.0;
/// Half the side of a request node.
const RADIUS: f64 = 7.0;
/// Up to this number of container nodes, stitches avoid them; in larger graphs they cannot.
const CROWD: usize = 200;
/// Distances of a stitch's middle from the straight line, in the order in which they are tried.
const BENDS: [f64; 11] = [
    0.0, 12.0, -12.0, 24.0, -24.0, 40.0, -40.0, 60.0, -60.0, 85.0, -85.0,
];
/// Number of straight pieces of a bent line.
const PIECES: u32 = 16;

/// The request nodes that are drawn.
pub struct Rows<'a> {
    graph: &'a GraphRecord,
    /// Their positions in the graph, from left to right, with those of their holders.
    order: Vec<(usize, Vec<usize>)>,
    rows: usize,
    /// The width that each has for itself.
    slot: f64,
    /// The left end of the first row.
    start: Point,
}

impl<'a> Rows<'a> {
    /// Adds room for the request nodes. If there are too many, those that are not stitched get
    /// their share of it.
    pub fn reserve(
        scene: &mut Scene,
        graph: &'a GraphRecord,
        stitches: &Stitches,
        withdrawn: &BTreeSet<usize>,
    ) -> Self {
        let requested = stitches
            .0
            .iter()
            .cloned()
            .enumerate()
            .filter(|(request, _)| !withdrawn.contains(request));
        let (stitched, others): (Vec<_>, Vec<_>) =
            requested.partition(|(_, holders)| !holders.is_empty());
        let others_drawn =
            (others.len() * MAX_DRAWN).div_ceil((stitched.len() + others.len()).max(MAX_DRAWN));
        let order: Vec<_> = stitched
            .into_iter()
            .take(MAX_DRAWN - others_drawn)
            .chain(others)
            .take(MAX_DRAWN)
            .collect();
        let per_row = (scene.inner_width() / MIN_SLOT).max(1.0) as usize;
        let rows = order.len().div_ceil(per_row);
        let arcs = if order.len() > 2 && !graph.request_edges.is_empty() {
            ARCS
        } else {
            0.0
        };
        let area = scene.row(if rows == 0 {
            0.0
        } else {
            arcs + rows as f64 * ROW + 40.0
        });
        let slots = order.len().div_ceil(rows.max(1)) as f64 + if rows > 1 { 0.5 } else { 0.0 };
        Self {
            graph,
            order,
            rows,
            slot: area.width() / slots,
            start: point(area.left, area.top + arcs + 34.0),
        }
    }

    /// Puts the request nodes into the order of their holders, so that few stitches cross. Those
    /// without one are on the right.
    pub fn arrange(&mut self, drawing: &Drawing<'_>) {
        let across = |holders: &[usize]| {
            holders
                .first()
                .and_then(|it| drawing.node(*it))
                .map_or(f64::MAX, |node| node.at.x)
        };
        self.order
            .order_by(|one, other| across(&one.1).total_cmp(&across(&other.1)));
    }

    /// Neighbours are in different rows, so that each row spans the whole width.
    fn place(&self, position: usize) -> Point {
        let row = (position % self.rows) as f64;
        let column = (position / self.rows) as f64;
        let shift = if self.rows > 1 {
            (row + 0.5) / self.rows as f64 / 2.0
        } else {
            0.0
        };
        self.start + point(self.slot * (column + 0.5 + shift), row * ROW)
    }

    /// Draws request edges: as arcs above the names of the nodes in between if both ends are in one
    /// row, and else around other nodes. Each has the colour of its path.
    pub fn draw_edges(&self, scene: &mut Scene, traffic: &Traffic<'_>) {
        let position = |request: u32| {
            self.order
                .iter()
                .position(|(drawn, _)| *drawn == request as usize)
        };
        for (edge, (from, to)) in self.graph.request_edges.iter().enumerate() {
            let Some((from, to)) = position(*from).zip(position(*to)) else {
                continue;
            };
            let [left, right] = [from.min(to), from.max(to)].map(|end| self.place(end));
            let apart = from.abs_diff(to);
            let up = point(0.0, RADIUS + 20.0);
            // Arcs of a lower row must stay below the nodes of the row above.
            let highest = if from % self.rows == 0 {
                ARCS
            } else {
                ROW - 2.0 * RADIUS - 24.0
            };
            let line = if apart % self.rows == 0 && apart > self.rows {
                bent(
                    left - up,
                    right - up,
                    -highest.min(12.0 + 6.0 * (apart / self.rows) as f64),
                )
            } else {
                let others = (0..self.order.len()).filter(|other| ![from, to].contains(other));
                let obstacles = others.map(|other| Area::around(self.place(other), RADIUS + 2.0));
                avoiding(left, right, &obstacles.collect_vec())
            };
            match traffic.color_of(edge) {
                Some(color) => scene.line(line, 2.0, color),
                None => scene.line(line, 1.5, style::FRAME),
            }
        }
    }

    /// Draws the stitches, which labels must then avoid.
    pub fn draw_stitches(&self, scene: &mut Scene, drawing: &Drawing<'_>, labels: &mut Labels) {
        let stitches = self
            .order
            .iter()
            .enumerate()
            .flat_map(|(position, (_, holders))| {
                holders.iter().map(move |holder| (position, *holder))
            });
        for (position, holder) in stitches {
            let Some(holder) = drawing.node(holder) else {
                continue;
            };
            let others = drawing
                .nodes
                .iter()
                .filter(|node| drawing.nodes.len() <= CROWD && node.at != holder.at);
            // Passing close to a node counts once, and crossing it twice.
            let obstacles = others
                .flat_map(|node| [6.0, 0.0].map(|by| Area::around(node.at, node.radius + by)));
            let path = avoiding(
                self.place(position) + point(0.0, RADIUS + 2.0),
                holder.at,
                &obstacles.collect_vec(),
            );
            draw_dots(scene, &path, holder.radius + 3.0);
            labels
                .stitches
                .extend(path.windows(2).map(|piece| [piece[0], piece[1]]));
        }
    }

    /// Draws the request nodes and their names.
    pub fn draw_nodes(&self, scene: &mut Scene) {
        let names: Vec<&String> = self
            .order
            .iter()
            .map(|(request, _)| &self.graph.request[*request].name)
            .collect();
        for (position, (_, holders)) in self.order.iter().enumerate() {
            let is_stitched = !holders.is_empty();
            draw_node(scene, self.place(position), is_stitched);
            let face = if is_stitched { LABEL.bold() } else { NOTE }.centred();
            let name = face.shorten_among(names[position], &names, (self.slot - 8.0).min(220.0));
            let at = self.place(position) - point(0.0, RADIUS + 10.0);
            scene.fill(face.area(&name, at).grown(1.0), style::PAPER.mix(0.9));
            scene.text(&name, at, face);
        }
    }
}

/// Draws a request node: a square, filled if it is stitched.
pub fn draw_node(scene: &mut Scene, place: Point, is_stitched: bool) {
    scene.fill(
        Area::around(place, RADIUS),
        if is_stitched {
            style::VERMILLION
        } else {
            style::FRAME
        },
    );
    if !is_stitched {
        scene.fill(Area::around(place, RADIUS - 1.5), style::PAPER);
    }
}

/// Draws a dotted line that ends `before` points before the end of its path.
pub fn draw_dots(scene: &mut Scene, path: &[Point], before: f64) {
    const PITCH: f64 = 5.0;
    let mut next = 0.0;
    for (from, to) in path.iter().copied().tuple_windows() {
        while next <= (to - from).length() {
            let at = from.towards(to, next);
            if (path[path.len() - 1] - at).length() >= before {
                scene.disc(at, 1.25, style::VERMILLION);
            }
            next += PITCH;
        }
        next -= (to - from).length();
    }
}

/// The path between two places that crosses the fewest obstacles: straight if possible.
fn avoiding(from: Point, to: Point, obstacles: &[Area]) -> Vec<Point> {
    let crossed = |path: &Vec<Point>| {
        obstacles
            .iter()
            .filter(|area| {
                path.windows(2)
                    .any(|piece| area.meets_line(piece[0], piece[1]))
            })
            .count()
    };
    let paths = BENDS
        .into_iter()
        .map(|bend| bent(from, to, bend))
        .map(|path| (crossed(&path), path));
    let tried = paths.take_while_inclusive(|(crossed, _)| *crossed > 0);
    tried
        .min_by_key(|(crossed, _)| *crossed)
        .map(|(_, path)| path)
        .unwrap_or_default()
}

/// A parabola between two places; `bend` is the distance of its middle from the straight line.
fn bent(from: Point, to: Point, bend: f64) -> Vec<Point> {
    let offset = to - from;
    let pieces = if bend == 0.0 { 1 } else { PIECES };
    let aside = point(-offset.y, offset.x) * (4.0 * bend / offset.length().max(1e-9));
    let shares = (0..=pieces).map(|piece| f64::from(piece) / f64::from(pieces));
    shares
        .map(|share| from + offset * share + aside * (share * (1.0 - share)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stitch_is_straight_unless_a_node_is_in_its_way() {
        let from = point(0.0, 0.0);
        let to = point(0.0, 200.0);
        let around = |node: Point| avoiding(from, to, &[Area::around(node, 10.0)]);
        assert_eq!(around(point(50.0, 100.0)), [from, to]);
        let bent = around(point(0.0, 100.0));
        assert_eq!((bent[0], bent[PIECES as usize]), (from, to));
        assert!(bent[PIECES as usize / 2].x.abs() > 10.0);
    }
}
