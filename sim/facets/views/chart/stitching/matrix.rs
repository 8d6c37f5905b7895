//! A stitching as a matrix: a row for each holder, a column for each request node, and a mark for
//! each stitch. It replaces the graphs where so many stitches would cross that none could be followed.

use std::collections::BTreeMap;

use huddle_record::{GraphRecord, Summary};

use super::Stitches;
use crate::font::Face;
use crate::geometry::{Area, point};
use crate::legend::Legend;
use crate::scene::Scene;
use crate::style;

/// Up to so many holders, the stitches are drawn between the graphs.
const MAX_HOLDERS_IN_GRAPH: usize = 15;

/// The space for the names of rows.
const NAME_WIDTH: f64 = 90.0;

const NAME: Face = Face::new(8.0).color(style::MUTED);

/// Whether a matrix shows the stitching better. It has no place for edges, paths or routes.
pub fn suits(graph: &GraphRecord, summary: &Summary, stitches: &Stitches) -> bool {
    stitches.holders().len() > MAX_HOLDERS_IN_GRAPH
        && graph.request_edges.is_empty()
        && !summary.has_routes()
}

/// Draws the matrix and its legend.
pub fn draw(scene: &mut Scene, graph: &GraphRecord, summary: &Summary, stitches: &Stitches) {
    let rows: BTreeMap<usize, usize> = stitches.holders().into_iter().zip(0..).collect();
    let width = scene.inner_width() - NAME_WIDTH;
    let cell = point(
        width / stitches.0.len() as f64,
        (width / rows.len() as f64).min(12.0),
    );
    let above = scene.row(16.0);
    let row = scene.row(cell.y * rows.len() as f64);
    let area = Area::new(row.left + NAME_WIDTH, row.top, row.right, row.bottom);
    let x = |column: usize| area.left + (column as f64 + 0.5) * cell.x;
    let y = |row: usize| area.top + (row as f64 + 0.5) * cell.y;

    // Where names would overlap, only every so many get theirs, and a line.
    for (&node, &row) in rows.iter().step_by((8.0 / cell.y).ceil() as usize) {
        let name = NAME.shorten(&graph.container[node].name, NAME_WIDTH - 8.0);
        scene.text(&name, point(area.left - 6.0, y(row)), NAME.right_aligned());
        scene.line(
            [point(area.left, y(row)), point(area.right, y(row))],
            0.5,
            style::GRID,
        );
    }
    let names = graph.request.iter().map(|node| &node.name);
    let pitch = NAME.widest(names.clone()).min(NAME_WIDTH) + 8.0;
    for (column, name) in names.enumerate().step_by((pitch / cell.x).ceil() as usize) {
        let name = NAME.shorten(name, NAME_WIDTH);
        let centre = x(column).min(scene.width - pitch / 2.0);
        scene.text(&name, point(centre, above.centre().y), NAME.centred());
        scene.line(
            [point(x(column), area.top), point(x(column), area.bottom)],
            0.5,
            style::GRID,
        );
    }

    let radius = (cell.x.min(cell.y) / 2.0).max(1.2);
    let below = scene.row(14.0);
    let mut is_any_unstitched = false;
    for (column, holders) in stitches.0.iter().enumerate() {
        for holder in holders {
            scene.fill(
                Area::around(point(x(column), y(rows[holder])), radius),
                style::BLUE,
            );
        }
        if holders.is_empty()
            && !summary
                .request()
                .withdrawn
                .contains(&graph.request[column].name)
        {
            is_any_unstitched = true;
            scene.fill(
                Area::around(point(x(column), below.centre().y), radius),
                style::VERMILLION,
            );
        }
    }
    let mut legend = Legend::below(scene, below);
    legend.add_color("stitch", style::BLUE);
    if is_any_unstitched {
        legend.add_color("unstitched", style::VERMILLION);
    }
}
