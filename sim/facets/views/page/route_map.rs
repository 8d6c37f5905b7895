//! The map of routes on a page.

use huddle_record::{GraphNode, GraphRecord, Summary};
use itertools::Itertools;

use crate::geometry::{Area, Point, point};
use crate::layout::Layout;
use crate::routes::map::place;
use crate::routes::record::MapRecord;

/// The length of the longer side.
const SIZE: f64 = 100.0;

/// The places of container nodes, tasks and end points, to scale.
pub struct RouteMap {
    /// Nodes without a place, which only relay messages, are in a row below the others.
    pub layout: Layout,
    /// By request node.
    pub tasks: Vec<Point>,
    /// By container node, where it goes after its last task.
    pub ends: Vec<Option<Point>>,
    /// The `x` and `y` of the upper left corner, and the factors by which both are scaled.
    pub projection: [[f64; 2]; 2],
}

impl RouteMap {
    pub fn of(graph: &GraphRecord, summary: &Summary, map: Option<&MapRecord>) -> Self {
        let end_of = |(robot, position): (&GraphNode, u32)| {
            // Runs of 0.2.0 have only the end points of the robots that set off.
            let of_trip = || summary.request().trips.get(&robot.name)?.end;
            let [x, y] = graph.end_points.get(&position).copied().or_else(of_trip)?;
            Some(point(x, y))
        };
        let ends = graph.container.iter().zip(0..).map(end_of).collect_vec();
        let all = || graph.container.iter().chain(&graph.request).map(place);
        let places = all().chain(ends.iter().copied()).flatten();
        let places = places.chain(map.into_iter().flat_map(MapRecord::extent));
        let bounds = Area::of(&places.collect_vec());
        let scale = SIZE / bounds.width().max(bounds.height()).max(1e-300);
        let (top, down) = if map.is_some_and(MapRecord::is_flipped) {
            (bounds.top, scale)
        } else {
            (bounds.bottom, -scale)
        };
        // Adding 0 turns −0 into 0.
        let scaled = |at: Point| point((at.x - bounds.left) * scale, (at.y - top) * down + 0.0);
        let width = bounds.width() * scale;
        let mut height = bounds.height() * scale;

        let unplaced = all().filter(Option::is_none).count();
        if unplaced > 0 {
            height += SIZE / 10.0;
        }
        let mut row =
            (0..).map(|at| point((f64::from(at) + 0.5) / unplaced as f64 * width, height));
        let places = all().filter_map(|place| place.map(scaled).or_else(|| row.next()));
        let mut places = places.collect_vec();
        Self {
            tasks: places.split_off(graph.container.len()),
            ends: ends.into_iter().map(|end| end.map(scaled)).collect(),
            projection: [[bounds.left, top], [scale, down]],
            layout: Layout {
                places,
                width,
                height,
            },
        }
    }
}
