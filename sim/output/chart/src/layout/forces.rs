//! Relaxing a drawing by forces: edges pull by the square of their length, all nodes push each
//! other away by the inverse of their distance (Fruchterman and Reingold, "Graph drawing by
//! force-directed placement", Software: Practice and Experience 21(11), 1991), far nodes by groups
//! (Barnes and Hut, Nature 324, 1986).

use huddle_problem::random::{Purpose, draw, unit};

use crate::adjacency::Adjacency;
use crate::geometry::{Area, Point, point};

/// Number of steps for small graphs; larger ones have fewer, but at least [`MIN_STEPS`].
const MAX_STEPS: usize = 300;
const MIN_STEPS: usize = 70;
/// A group is distant if the side of its square, divided by its distance, is less than this.
const FAR: f64 = 0.9;
/// Squares are not divided below this side, which also ends the division of nodes at the same
/// place.
const MIN_SIDE: f64 = 1e-6;

/// Moves the nodes of a connected graph to a balance of forces. Edges then have a length of about
/// 1.
pub fn relax(graph: &Adjacency, mut places: Vec<Point>, seed: u64) -> Vec<Point> {
    // Each node moves slightly, so that no two are at the same place.
    for (node, place) in places.iter_mut().enumerate() {
        let aside = |axis| 0.5 * (unit(draw(seed, Purpose::Layout, node as u64, axis)) - 0.5);
        *place = *place + point(aside(0), aside(1));
    }
    let pairs = graph.pairs();
    let steps = (60_000 / places.len()).clamp(MIN_STEPS, MAX_STEPS);
    let hottest = 0.3 + 0.05 * (places.len() as f64).sqrt();
    for step in 0..steps {
        let area = Area::of(&places);
        let side = area.width().max(area.height()) * 1.000_001;
        let tree = Quadtree::of(&places, point(area.left, area.top), side);
        let mut pushes: Vec<Point> = places
            .iter()
            .map(|place| tree.push(*place, Point::default()))
            .collect();
        for &(from, to) in &pairs {
            let offset = places[to] - places[from];
            let pull = offset * offset.length();
            (pushes[from], pushes[to]) = (pushes[from] + pull, pushes[to] - pull);
        }
        // The maximum movement of a node shrinks with each step.
        let heat = hottest * (1.0 - step as f64 / steps as f64) + 0.01;
        for (place, push) in places.iter_mut().zip(pushes) {
            *place = *place + push * (heat / push.length()).min(1.0);
        }
    }
    places
}

/// The nodes in a square, and in those of its quarters that have any.
struct Quadtree {
    side: f64,
    nodes: f64,
    /// The mean of their places.
    centre: Point,
    quarters: Vec<Quadtree>,
}

impl Quadtree {
    fn of(places: &[Point], corner: Point, side: f64) -> Self {
        let half = side / 2.0;
        let nodes = places.len() as f64;
        let mut sum = Point::default();
        let mut divided = <[Vec<Point>; 4]>::default();
        for place in places {
            sum = sum + *place;
            if nodes > 1.0 && side > MIN_SIDE {
                let is_right = place.x >= corner.x + half;
                let is_below = place.y >= corner.y + half;
                divided[is_right as usize + 2 * is_below as usize].push(*place);
            }
        }
        let quarters = divided
            .iter()
            .zip([(0.0, 0.0), (half, 0.0), (0.0, half), (half, half)])
            .rev();
        let quarters = quarters.filter(|(within, _)| !within.is_empty());
        let quarters = quarters
            .map(|(within, (x, y))| Self::of(within, corner + point(x, y), half))
            .collect();
        Self {
            side,
            nodes,
            centre: point(sum.x / nodes, sum.y / nodes),
            quarters,
        }
    }

    /// Adds to a force the push of these nodes on a place.
    fn push(&self, place: Point, mut force: Point) -> Point {
        let dx = place.x - self.centre.x;
        let dy = place.y - self.centre.y;
        let distance_squared = dx * dx + dy * dy;
        if self.side * self.side < FAR * FAR * distance_squared || self.quarters.is_empty() {
            // The node itself has distance 0 and pushes nothing.
            let strength = self.nodes / distance_squared.max(1e-4);
            return Point {
                x: force.x + dx * strength,
                y: force.y + dy * strength,
            };
        }
        for quarter in &self.quarters {
            force = quarter.push(place, force);
        }
        force
    }
}
