//! The positions of container nodes: in metres, or by latitude and longitude.

use huddle_mobility::mobility::Point;
use huddle_problem::model::ContainerId;

use huddle_scenario::projection::{MAX_STRETCH, Projection, corners};
use huddle_scenario::schema::prelude::*;

/// The largest coordinate of a node, in metres. Beyond it, rounding would decide handovers.
const MAX_METRES: f64 = 2e9;

/// How the attributes of nodes become positions on a plane.
pub struct Plane {
    /// Where each node stands, in metres.
    pub places: Vec<Option<Point>>,
    /// The rectangle around all nodes.
    pub corners: [Point; 2],
    /// If nodes have a latitude and a longitude.
    projection: Option<Projection>,
}

/// Refuses a coordinate that is stored as text, which would leave its node without a position.
fn check_coordinates(container: &Container, at: &Cursor) -> Option<()> {
    for attribute in ["x", "y", "latitude", "longitude"] {
        for (node, value) in container.values(attribute) {
            if let Some(text) = value.as_text()
                && text.contains(char::is_numeric)
            {
                let [node, text] = [container.name(node), text].map(quoted);
                return at.fail(
                    format!(
                        "`{attribute}` of the node {node} is the string {text}, expected a number"
                    ),
                    "write it without quotes or a unit, and with a decimal point",
                );
            }
        }
    }
    Some(())
}

impl Plane {
    /// The positions of all nodes, by their attributes `x` and `y` in units of `scale` metres, or
    /// by `latitude` and `longitude` in degrees. Adds a diagnostic to `at` if no node has a place.
    pub fn of(scale: f64, at: &Cursor) -> Option<Self> {
        let container = at.container()?;
        check_coordinates(container, at)?;
        let pairs = |[one, other]: [&str; 2]| {
            let pair = |node| {
                Some([
                    container.attribute(node, one)?.number()?,
                    container.attribute(node, other)?.number()?,
                ])
            };
            Some(container.nodes().map(pair).collect_vec())
                .filter(|pairs| pairs.iter().any(Option::is_some))
        };
        let mut plane = Self {
            places: Vec::new(),
            corners: [Point::default(); 2],
            projection: None,
        };
        if let Some(pairs) = pairs(["x", "y"]) {
            plane.places = pairs
                .iter()
                .map(|pair| {
                    pair.map(|[x, y]| Point {
                        x: x * scale,
                        y: y * scale,
                    })
                })
                .collect();
            let is_far = |Point { x, y }| x.abs().max(y.abs()) > MAX_METRES;
            if let Some(node) = plane.places.iter().position(|it| it.is_some_and(is_far)) {
                let node = quoted(container.name(ContainerId::at(node)));
                return at.fail(
                    format!("the node {node} is more than {MAX_METRES:e} m from the origin"),
                    "`x` and `y` are in metres, unless `clusters.scale` gives another unit",
                );
            }
        } else if let Some(degrees) = pairs(["latitude", "longitude"]) {
            if scale != 1.0 {
                let message =
                    "`scale` is for `x` and `y`, but nodes have `latitude` and `longitude`";
                return at
                    .get("scale")
                    .as_ref()
                    .unwrap_or(at)
                    .fail(message, "remove it");
            }
            if let Some(node) = degrees
                .iter()
                .position(|place| place.is_some_and(|[north, _]| north.abs() > 90.0))
            {
                let node = container.name(ContainerId::at(node));
                return at.fail(
                    format!("the `latitude` of the node {node} is not from -90 to 90"),
                    "is it swapped with `longitude`?",
                );
            }
            let places = degrees.iter().flatten().copied().collect_vec();
            let projection = Projection::around(&places);
            plane.projection = Some(projection);
            plane.places = degrees
                .iter()
                .map(|degrees| plane.project((*degrees)?))
                .collect();
            if projection.stretched_pair(&places).is_some() {
                at.context.warn(format!(
                    "the nodes span too large an area for a flat map projection: some distances \
                     are wrong by more than {}%",
                    MAX_STRETCH * 100.0
                ));
            }
        } else {
            let hint =
                "give nodes `x` and `y` in metres, or `latitude` and `longitude` in lower case";
            return at.fail(
                "no container node has a position, so entities cannot attach to any",
                hint,
            );
        }
        let has_part = |node: &ContainerId| {
            ["x", "y", "latitude", "longitude"]
                .iter()
                .any(|name| container.attribute(*node, name).is_some())
        };
        if let Some(node) = container
            .nodes()
            .filter(|node| plane.places[node.index()].is_none())
            .find(has_part)
        {
            let names = if plane.is_on_earth() {
                "`latitude` and `longitude`"
            } else {
                "`x` and `y`"
            };
            let node = container.name(node);
            at.context.warn(format!(
                "entities ignore nodes without numeric {names}, such as {node}"
            ));
        }
        let places = plane
            .places
            .iter()
            .flatten()
            .map(|place| [place.x, place.y]);
        plane.corners = corners(places).map(|[x, y]| Point { x, y });
        Some(plane)
    }

    /// The place at a latitude and a longitude; `None` if nodes have `x` and `y`.
    pub fn project(&self, degrees: [f64; 2]) -> Option<Point> {
        let [x, y] = self.projection?.project(degrees);
        Some(Point { x, y })
    }

    /// Whether positions are given by latitude and longitude.
    pub fn is_on_earth(&self) -> bool {
        self.projection.is_some()
    }
}
