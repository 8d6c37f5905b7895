//! The unit disk model of radio: two nodes have a link if they are within range of each other.

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use itertools::iproduct;
use rustc_hash::FxHashMap;

/// Points by the square cell of the plane that they lie in.
struct Grid {
    width: f64,
    cells: FxHashMap<[i64; 2], Vec<usize>>,
}

impl Grid {
    fn new(points: &[[f64; 2]], width: f64) -> Self {
        let mut grid = Self {
            width,
            cells: FxHashMap::default(),
        };
        for (node, point) in points.iter().enumerate() {
            grid.cells.entry(grid.cell(point)).or_default().push(node);
        }
        grid
    }

    /// Points that are very far out share the outermost cells.
    fn cell(&self, point: &[f64; 2]) -> [i64; 2] {
        point.map(|coordinate| i64::from((coordinate / self.width).floor() as i32))
    }

    /// The points after `node` that are at most the width of a cell away from it.
    fn later_neighbours(&self, points: &[[f64; 2]], node: usize) -> impl Iterator<Item = usize> {
        let [x, y] = points[node];
        let [column, row] = self.cell(&points[node]);
        iproduct!(column - 1..=column + 1, row - 1..=row + 1)
            .filter_map(|(column, row)| self.cells.get(&[column, row]))
            .flat_map(move |cell| &cell[cell.partition_point(|other| *other <= node)..])
            .copied()
            .filter(move |other| {
                let [other_x, other_y] = points[*other];
                libm::hypot(other_x - x, other_y - y) <= self.width
            })
    }
}

/// All pairs of points that are at most `range` apart, each once and with the lower node first.
///
/// The plane is cut into cells as wide as the range, so that only nine cells are searched for each
/// point.
pub fn within_range(
    points: &[[f64; 2]],
    range: f64,
) -> impl Iterator<Item = (ContainerId, ContainerId)> {
    let grid = Grid::new(points, range);
    (0..points.len()).flat_map(move |node| {
        let others = grid.later_neighbours(points, node).ordered();
        others.map(move |other| (ContainerId::at(node), ContainerId::at(other)))
    })
}

/// Whether more than `max` pairs are [within range](within_range). It keeps none of them.
pub fn has_more_pairs_than(points: &[[f64; 2]], range: f64, max: u64) -> bool {
    let pairs_of = |count: usize| count as u64 * (count as u64).saturating_sub(1) / 2;
    if pairs_of(points.len()) <= max {
        return false;
    }
    // All points of such a small cell are within range, so dense graphs need no distances.
    let small = Grid::new(points, 0.7 * range);
    let is_inner = |cell: &[i64; 2]| cell.iter().all(|index| index.abs() < i32::MAX.into());
    let inner = small.cells.iter().filter(|(cell, _)| is_inner(cell));
    if inner.map(|(_, cell)| pairs_of(cell.len())).sum::<u64>() > max {
        return true;
    }
    let grid = Grid::new(points, range);
    let mut pairs = 0;
    (0..points.len()).any(|node| {
        pairs += grid.later_neighbours(points, node).count() as u64;
        pairs > max
    })
}

#[cfg(test)]
mod tests {
    use itertools::Itertools;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_pairs_are_those_that_a_comparison_of_all_pairs_finds(
            points in prop::collection::vec([-20..20_i32, -20..20_i32], 0..40),
            range in 1..30_i32,
        ) {
            let is_near = |[one, other]: &[usize; 2]| {
                let across = points[*one][0] - points[*other][0];
                let up = points[*one][1] - points[*other][1];
                across * across + up * up <= range * range
            };
            let expected = (0..points.len()).array_combinations().filter(is_near).map(<(_, _)>::from).collect_vec();
            let points = points.iter().map(|point| point.map(f64::from)).collect_vec();
            let found = within_range(&points, range.into()).map(|(a, b)| (a.index(), b.index()));
            let count = expected.len() as u64;
            prop_assert_eq!(found.collect_vec(), expected);
            for max in [0, count / 4, count.saturating_sub(1), count] {
                prop_assert_eq!(has_more_pairs_than(&points, range.into(), max), count > max);
            }
        }
    }
}
