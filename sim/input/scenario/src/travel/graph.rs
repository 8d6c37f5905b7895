//! Makes a map of a graph file.
//!
//! Nodes have `x` and `y`, `latitude` and `longitude`, both pairs, or neither. OSMnx writes degrees
//! as `x` and `y`, and says so in the graph's `crs`; it writes all numbers as strings.

use std::path::Path;

use huddle_problem::diagnostic::{Diagnostic, quoted};
use huddle_problem::model::route::{MapBuilder, MapEdge, Place};
use huddle_problem::model::{Container, ContainerId, Edge, Value};
use itertools::Itertools;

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

/// What other tools call the length of an edge.
const LIKE_LENGTH: [&str; 5] = ["weight", "distance", "dist", "len", "cost"];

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
    convert(imported).map_err(|error| ParseError::locate([error], path, text))
}

fn convert(imported: Imported) -> Result<MapFile, ParseError> {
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
    let mut has_lengths = false;
    for (edge, at) in graph.edges().iter().zip(&imported.offsets.edges) {
        let ends = [edge.from, edge.to].map(|node| places.get(node.index()).copied());
        let refuse = |problem: String| {
            let [from, to] = [edge.from, edge.to].map(|node| quoted(graph.name(node)));
            ParseError::new(*at, format!("the edge from {from} to {to} {problem}"))
        };
        let written = written_length(edge).map_err(refuse)?;
        has_lengths |= written.is_some();
        let straight = ends[0].zip(ends[1]).map(|(from, to)| from.distance(to));
        let length = written.or(straight).ok_or_else(|| {
            refuse("has no `length`, and its ends have no coordinates".to_owned())
                .with_hint("give each edge a `length`, or each node `x` and `y`")
        })?;
        let bends = bends(edge, ends, projection).unwrap_or_default();
        let (from, to) = (edge.from.0, edge.to.0);
        if !edge.directed {
            let back = MapEdge {
                from: to,
                to: from,
                length,
            };
            map.edge(back, bends.iter().rev().copied().collect());
        }
        map.edge(MapEdge { from, to, length }, bends);
    }

    let mut remarks = Vec::new();
    let mut warnings = imported.warnings.clone();
    if projection.is_some() {
        remarks.push("coordinates in degrees, lengths in m");
    }
    if !has_lengths {
        remarks.push("each is as long as the distance of its ends");
        let first = &graph.edges()[0].attributes;
        if let Some(name) = LIKE_LENGTH.iter().find(|it| first.contains_key(**it)) {
            warnings.push(format!(
                "nothing reads the `{name}` of edges; if it is their length, call it `{LENGTH}`"
            ));
        }
    }
    Ok(MapFile {
        map: map.build(),
        degrees,
        remarks,
        warnings,
    })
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

/// The `length` of an edge, in any case. An error completes a sentence about the edge.
fn written_length(edge: &Edge) -> Result<Option<f64>, String> {
    let mut attributes = edge.attributes.iter();
    let Some((_, value)) = attributes.find(|(name, _)| name.eq_ignore_ascii_case(LENGTH)) else {
        return Ok(None);
    };
    match number(value) {
        // The sign of -0 would upset the order of distances.
        Some(length) if (0.0..=MAX_NUMBER).contains(&length) => Ok(Some(length.abs())),
        _ => Err(format!(
            "has the `length` {}, expected a number from 0 to {MAX_NUMBER:e}",
            quoted(&value.to_string())
        )),
    }
}

fn number(value: &Value) -> Option<f64> {
    value
        .number()
        .or_else(|| value.as_text()?.trim().parse().ok())
}

/// The corners between the ends of an edge whose `geometry` is such as `LINESTRING (0 0, 3 1, 5 0)`.
fn bends(
    edge: &Edge,
    [from, to]: [Option<Place>; 2],
    projection: Option<Projection>,
) -> Option<Vec<Place>> {
    let geometry = edge.attributes.get("geometry")?.as_text()?;
    let points = geometry.strip_prefix("LINESTRING")?;
    let (from, to) = (from?, to?);
    let mut corners = Vec::new();
    for point in points.trim_matches([' ', '(', ')']).split(',') {
        let numbers = point.split_whitespace().map(str::parse::<f64>);
        let [x, y] = numbers
            .flatten()
            .filter(|it| it.abs() <= MAX_NUMBER)
            .collect_array()?;
        let [x, y] = projection.map_or([x, y], |it| it.project([y, x]));
        corners.push(Place::new(x, y, from.z));
    }
    // That of an undirected edge may run either way.
    if corners[0].distance(to) < corners[0].distance(from) {
        corners.reverse();
    }
    Some(corners.get(1..corners.len() - 1)?.to_vec())
}
