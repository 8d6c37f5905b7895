//! The picture of a grid: its blocked cells, joined to rectangles. Where these would be too many,
//! squares of several cells are shaded by the share that is blocked.

use std::collections::BTreeMap;

use huddle_problem::model::route::Grid;
use itertools::Itertools;

use super::{Ground, Wall};

/// This keeps an SVG file below 1 MB.
const MAX_WALLS: usize = 8_000;

/// The number of shades of a square that is not free.
const SHADES: usize = 8;

pub fn ground(grid: &Grid) -> Ground {
    let mut side = 1;
    let walls = loop {
        match walls(grid, side) {
            Some(walls) => break walls,
            None => side += side.div_ceil(2),
        }
    };
    let note = (side > 1).then(|| {
        format!(
            "The grid is large, so each square of {side} × {side} cells is shaded by the share of \
             them that is blocked."
        )
    });
    let size = [grid.width, grid.is_free.len() / grid.width];
    Ground {
        bounds: [[0, 0], size].map(|corner| corner.map(|cells| border(grid, cells))),
        is_grid: true,
        streets: Vec::new(),
        walls,
        note,
    }
}

/// The coordinate at which a row or a column begins. Its nodes are in its middle.
fn border(grid: &Grid, cells: usize) -> f64 {
    (cells as f64 - 0.5) * grid.cell
}

/// The rectangles of squares of this side; `None` if they are too many.
fn walls(grid: &Grid, side: usize) -> Option<Vec<Wall>> {
    let mut walls: Vec<Wall> = Vec::new();
    // The rectangles that reach down to the present row, by their columns and their shade.
    let mut growing = BTreeMap::new();
    for (row, cells) in grid.is_free.chunks(side * grid.width).enumerate() {
        let top = row * side;
        let bottom = border(grid, top + cells.len() / grid.width);
        let mut grown = BTreeMap::new();
        let mut left = 0;
        for (squares, shade) in shades(cells, grid.width, side).dedup_with_count() {
            let right = (left + squares * side).min(grid.width);
            if shade > 0 {
                let run = (left, right, shade);
                let wall = growing.get(&run).copied().unwrap_or(walls.len());
                if wall == walls.len() {
                    let from = [left, top].map(|cells| border(grid, cells));
                    let share = shade as f64 / SHADES as f64;
                    walls.push((from, [border(grid, right), bottom], share));
                }
                walls[wall].1[1] = bottom;
                grown.insert(run, wall);
            }
            left = right;
        }
        growing = grown;
        if walls.len() > MAX_WALLS {
            return None;
        }
    }
    Some(walls)
}

/// The shade of each square in some rows of cells.
fn shades(cells: &[bool], width: usize, side: usize) -> impl Iterator<Item = usize> {
    (0..width).step_by(side).map(move |left| {
        let columns = left..(left + side).min(width);
        let all = columns.len() * (cells.len() / width);
        let square = cells.chunks(width).flat_map(|row| &row[columns.clone()]);
        let blocked = square.filter(|is_free| !**is_free).count();
        (blocked * SHADES + all / 2) / all
    })
}
