//! The positions of container nodes: in metres, or by latitude and longitude.

use huddle_mobility::mobility::Point;
use huddle_problem::model::ContainerId;

use huddle_scenario::schema::prelude::*;

/// The mean radius of the Earth, in metres.
const EARTH_RADIUS: f64 = 6_371_008.8;

/// A map that stretches distances by a larger share gets a warning.
const MAX_STRETCH: f64 = 0.02;

/// How the attributes of nodes become positions on a plane.
pub struct Plane {
    /// Where each node stands, in metres.
    pub places: Vec<Option<Point>>,
    /// The rectangle around all nodes.
    pub corners: [Point; 2],
    /// The latitude and longitude in the middle, in degrees, if nodes have these.
    middle: Option<[f64; 2]>,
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
            middle: None,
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
            // The map is centred on Greenwich, unless nodes are closer together across the date
            // line.
            let around = |middle| {
                corners(
                    degrees
                        .iter()
                        .flatten()
                        .map(|[north, east]| [*north, near(*east, middle)]),
                )
            };
            let width = |[low, high]: [[f64; 2]; 2]| high[1] - low[1];
            let [low, high] = around(if width(around(180.0)) < width(around(0.0)) {
                180.0
            } else {
                0.0
            });
            plane.middle = Some([0, 1].map(|axis| (low[axis] + high[axis]) / 2.0));
            plane.places = degrees
                .iter()
                .map(|degrees| plane.project((*degrees)?))
                .collect();
            if stretch(low, high) > MAX_STRETCH {
                let percent = MAX_STRETCH * 100.0;
                at.context.warn(format!(
                    "the nodes span too large an area for a flat map projection: some distances \
                     are wrong by more than {percent}%"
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
    ///
    /// An equirectangular projection around the middle of all nodes. In a city it is wrong by less
    /// than a metre per kilometre.
    pub fn project(&self, [latitude, longitude]: [f64; 2]) -> Option<Point> {
        let [north, east] = self.middle?;
        let metres = |degrees: f64| degrees.to_radians() * EARTH_RADIUS;
        let x = metres(near(longitude, east) - east) * libm::cos(north.to_radians());
        Some(Point {
            x,
            y: metres(latitude - north),
        })
    }

    /// Whether positions are given by latitude and longitude.
    pub fn is_on_earth(&self) -> bool {
        self.middle.is_some()
    }
}

/// The largest share by which a flat map gets distances wrong, between its corners in degrees.
fn stretch(low: [f64; 2], high: [f64; 2]) -> f64 {
    let [south, west] = low.map(f64::to_radians);
    let [north, east] = high.map(f64::to_radians);
    let error = |latitude| (libm::cos(south.midpoint(north)) / libm::cos(latitude) - 1.0).abs();
    // A line of latitude is longer than the great circle between its ends, by about this share.
    let detour = ((east - west) * libm::sin(north.abs().max(south.abs()))).powi(2) / 24.0;
    error(south).max(error(north)).max(detour)
}

/// A longitude that means the same, and differs from another one by at most 180 degrees.
fn near(longitude: f64, other: f64) -> f64 {
    longitude - 360.0 * ((longitude - other) / 360.0).round()
}

/// The lowest and the highest coordinates of some positions.
fn corners(places: impl Iterator<Item = [f64; 2]>) -> [[f64; 2]; 2] {
    places.fold(
        [[f64::MAX; 2], [f64::MIN; 2]],
        |[low, high], [one, other]| {
            [
                [low[0].min(one), low[1].min(other)],
                [high[0].max(one), high[1].max(other)],
            ]
        },
    )
}
