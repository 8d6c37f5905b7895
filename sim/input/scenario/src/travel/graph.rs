//! Makes a map of a graph file.
//!
//! Nodes have `x` and `y`, `latitude` and `longitude`, both pairs, or neither. OSMnx writes degrees
//! as `x` and `y`, and says so in the graph's `crs`; it writes all numbers as strings.

mod edges;

use std::path::Path;

use huddle_problem::diagnostic::{Diagnostic, quoted};
use huddle_problem::model::route::{MapBuilder, Place};
use huddle_problem::model::{Container, ContainerId, Value};

use super::{Degrees, MapFile};
use crate::import::scanner::ParseError;
use crate::import::{self, Format, Imported, Options};
use crate::projection::Projection;
use crate::tree::Node;

/// The attribute of edges with their length.
pub const LENGTH: &str = "length";

/// The attribute of the graph that names its coordinate reference system.
const CRS: &str = "crs";

/// What a `crs` in degrees has in its name, in lower case.
const GEOGRAPHIC: [&str; 4] = ["epsg:4326", "longlat", "latlong", "crs84"];

/// The names of a latitude and a longitude.
const DEGREES: [[&str; 2]; 3] = [["latitude", "longitude"], ["lat", "lon"], ["lat", "lng"]];

/// The largest coordinate and the longest edge. Their squares and sums stay finite.
const MAX_NUMBER: f64 = 1e100;

/// Reads a map from the text of a graph file. Many nodes or edges often have the same mistake, so only
/// the first is reported.
pub fn parse(
    path: &Path,
    text: &str,
    format: Format,
    options: Options,
) -> Result<MapFile, Vec<Diagnostic>> {
    let options = Options {
        is_map: true,
        of_graph: &[CRS],
        ..options
    };
    let imported = import::parse(path, text, format, &options)?;
    convert(imported, format).map_err(|error| ParseError::locate([error], path, text))
}

fn convert(imported: Imported, format: Format) -> Result<MapFile, ParseError> {
    let graph: &Container = &imported.builder;
    if graph.edges().is_empty() {
        return Err(ParseError::new(None, "the map has no edges"));
    }
    let has = |name: &str| graph.column(name).is_some();
    let crs = imported.graph.as_ref().and_then(|it| it.get(CRS));
    let crs = crs.and_then(Node::text).unwrap_or_default().to_lowercase();
    let is_geographic = has("x") && GEOGRAPHIC.iter().any(|name| crs.contains(name));
    let has_plane = has("x") && !is_geographic;
    let of_degrees = if is_geographic {
        Some(["y", "x"])
    } else {
        DEGREES
            .into_iter()
            .find(|names| names.iter().all(|it| has(it)))
    };

    let mut degrees = None;
    if let Some(names) = of_degrees {
        match read_degrees(&imported, names, !has_plane) {
            Ok(read) => degrees = Some(read),
            // Beside `x` and `y`, older versions of OSMnx give degrees only to some nodes.
            Err(_) if has_plane => {}
            Err(error) => return Err(error),
        }
    }
    let mut map = MapBuilder::default();
    let mut places = Vec::new();
    for node in graph.nodes() {
        let place = if has_plane {
            let [x, y] = ["x", "y"].map(|axis| coordinate(&imported, node, axis, MAX_NUMBER));
            Some(Place::new(x?, y?, height(&imported, node)?))
        } else {
            degrees.as_ref().map(|it| it.places[node.index()])
        };
        map.node(graph.name(node), place);
        places.extend(place);
    }

    let projection = degrees.as_ref().filter(|it| it.are_coordinates);
    let projection = projection.map(|it| it.projection);
    let mut remarks = Vec::new();
    if projection.is_some() {
        remarks.push("coordinates in degrees, lengths in m".to_owned());
    }
    let lengths = edges::add(&imported, format, &places, projection, &mut map)?;
    if has_plane {
        check_not_in_degrees(&imported, &places, lengths.per_coordinate())?;
    }
    remarks.extend(lengths.remarks());
    Ok(MapFile {
        map: map.build(),
        degrees,
        remarks,
        warnings: imported.warnings.clone(),
    })
}

/// Refuses coordinates that may be degrees, if a step of 1 is about as long as a degree in metres.
fn check_not_in_degrees(
    imported: &Imported,
    places: &[Place],
    step: f64,
) -> Result<(), ParseError> {
    let fits = |place: &Place| place.x.abs() <= 360.0 && place.y.abs() <= 360.0;
    if !(20_000.0..500_000.0).contains(&step) || !places.iter().all(fits) {
        return Ok(());
    }
    let message = "`x` and `y` seem to be degrees beside lengths in metres, but the `crs` of the \
                   graph is not `epsg:4326`";
    Err(ParseError::new(imported.offsets.nodes[0], message).with_hint(
        "rename them to `longitude` and `latitude`, or set `graph.graph[\"crs\"] = \"epsg:4326\"` in \
         networkx; if they are no degrees, give them in the unit of the lengths",
    ))
}

fn read_degrees(
    imported: &Imported,
    [latitude, longitude]: [&str; 2],
    are_coordinates: bool,
) -> Result<Degrees, ParseError> {
    let graph = &imported.builder;
    let mut degrees = Vec::new();
    for node in graph.nodes() {
        degrees.push([
            coordinate(imported, node, latitude, 90.0)?,
            coordinate(imported, node, longitude, 360.0)?,
        ]);
    }
    let projection = Projection::around(&degrees);
    if let Some([node, _]) = projection.stretched_pair(&degrees) {
        let message = "the map spans too large an area to be flat";
        return Err(
            ParseError::new(imported.offsets.nodes[node], message).with_hint(
                "nodes within 1,500 km of its middle always fit; or give them `x` and `y`",
            ),
        );
    }
    let mut places = Vec::new();
    for (node, degrees) in graph.nodes().zip(degrees) {
        let [x, y] = projection.project(degrees);
        places.push(Place::new(x, y, height(imported, node)?));
    }
    Ok(Degrees {
        projection,
        places,
        are_coordinates,
    })
}

fn height(imported: &Imported, node: ContainerId) -> Result<f64, ParseError> {
    match Container::attribute(&imported.builder, node, "z") {
        Some(_) => coordinate(imported, node, "z", MAX_NUMBER),
        None => Ok(0.0),
    }
}

/// An attribute of a node that is at most `max` from 0.
fn coordinate(
    imported: &Imported,
    node: ContainerId,
    name: &str,
    max: f64,
) -> Result<f64, ParseError> {
    let value = Container::attribute(&imported.builder, node, name);
    if let Some(number) = value.and_then(number).filter(|it| it.abs() <= max) {
        return Ok(number);
    }
    let owner = quoted(imported.builder.name(node));
    let message = match value {
        None => format!("the node {owner} has no `{name}`"),
        Some(value) => {
            let found = quoted(&value.to_string());
            let limit = if max < MAX_NUMBER {
                max.to_string()
            } else {
                format!("{max:e}")
            };
            format!("the `{name}` of {owner} is {found}, expected a number within ±{limit}")
        }
    };
    Err(ParseError::new(
        imported.offsets.nodes[node.index()],
        message,
    ))
}

fn number(value: &Value) -> Option<f64> {
    value
        .number()
        .or_else(|| value.as_text()?.trim().parse().ok())
}
