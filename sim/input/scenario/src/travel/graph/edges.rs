//! The length, the curve and the direction of each edge of a map.

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::route::{MapBuilder, MapEdge, Place};
use huddle_problem::model::{Container, Edge, Value};
use huddle_problem::wording::count;
use indexmap::IndexSet;
use itertools::Itertools;

use super::{LENGTH, MAX_NUMBER, number};
use crate::import::scanner::ParseError;
use crate::import::table::units::{self, Quantity, Unit};
use crate::import::table::words;
use crate::import::{Format, Imported};
use crate::projection::Projection;

/// Words in the names of attributes that may be meant as the length of an edge.
const LIKE_LENGTH: [&str; 7] = [
    "length", "weight", "distance", "dist", "len", "cost", "time",
];

/// The ends of a curve may miss those of its edge by this share of its length.
const MAX_GAP: f64 = 0.01;

/// What is wrong with an edge, as the end of a sentence about it, and a hint.
type Mistake = (String, Option<&'static str>);

/// The attributes of the edges of a file that matter.
#[derive(Default)]
struct Names<'g> {
    /// Such as `Length` or `length_km`. Those without a unit come first.
    lengths: Vec<(&'g str, Option<&'static Unit>)>,
    like_lengths: Vec<&'g str>,
    one_way: Vec<&'g str>,
}

/// Where the lengths of the edges came from.
#[derive(Default)]
pub struct Lengths {
    edges: u64,
    curved: u64,
    straight: u64,
    units: IndexSet<&'static str>,
    /// The sum of the lengths that are written.
    written: f64,
    /// That of the distances between the ends of the same edges.
    spanned: f64,
}

impl Lengths {
    /// How long a step of 1 in the coordinates is; not finite if that is unknown.
    pub fn per_coordinate(&self) -> f64 {
        self.written / self.spanned
    }

    /// What the line about the file says of them.
    pub fn remarks(&self) -> Vec<String> {
        let mut remarks = Vec::new();
        if self.units.iter().any(|unit| *unit != "m") {
            let units = self.units.iter().join(" and ");
            remarks.push(format!("lengths converted from {units} to m"));
        } else if !self.units.is_empty() {
            remarks.push("lengths in m".to_owned());
        }
        for (edges, measure) in [
            (self.curved, "its `geometry`"),
            (self.straight, "the distance of its ends"),
        ] {
            if edges == self.edges {
                remarks.push(format!("each is as long as {measure}"));
            } else if edges > 0 {
                let [some, all] = [edges, self.edges].map(count);
                remarks.push(format!(
                    "for {some} of the {all} edges in the file, the length is {measure}"
                ));
            }
        }
        remarks
    }
}

/// Adds the edges of a graph to a map whose nodes are at these `places`, if they have any.
pub fn add(
    imported: &Imported,
    format: Format,
    places: &[Place],
    projection: Option<Projection>,
    map: &mut MapBuilder,
) -> Result<Lengths, ParseError> {
    let graph: &Container = &imported.builder;
    let names = Names::of(graph);
    let mut lengths = Lengths::default();
    for (edge, at) in graph.edges().iter().zip(&imported.offsets.edges) {
        let refuse = |(problem, hint): Mistake| {
            let [from, to] = [edge.from, edge.to].map(|node| quoted(graph.name(node)));
            ParseError {
                hint: hint.map(str::to_owned),
                ..ParseError::new(*at, format!("the edge from {from} to {to} {problem}"))
            }
        };
        let [start, end] = [edge.from, edge.to].map(|node| places.get(node.index()).copied());
        let ends = start.zip(end);
        let curve = ends.and_then(|ends| curve(edge, ends, projection));
        let length = names.length(edge, ends, curve.as_deref(), &mut lengths);
        let length = length.map_err(refuse)?;
        let [is_forward, is_backward] = names.directions(edge, format).map_err(refuse)?;
        let bends = curve.map_or_else(Vec::new, |it| it[1..it.len() - 1].to_vec());
        let (from, to) = (edge.from.0, edge.to.0);
        if is_backward {
            let back = MapEdge {
                from: to,
                to: from,
                length,
            };
            map.edge(back, bends.iter().rev().copied().collect());
        }
        if is_forward {
            map.edge(MapEdge { from, to, length }, bends);
        }
    }
    Ok(lengths)
}

impl<'g> Names<'g> {
    fn of(graph: &'g Container) -> Self {
        let all = graph.edges().iter().flat_map(|edge| edge.attributes.keys());
        let mut names = Self::default();
        for name in all.map(String::as_str).unique() {
            if name.eq_ignore_ascii_case(LENGTH) {
                names.lengths.insert(0, (name, None));
            } else if let Some((stem, unit)) = units::split(name, Quantity::Length)
                && stem == LENGTH
            {
                names.lengths.push((name, Some(unit)));
            } else if words::has_any(name, &LIKE_LENGTH) {
                names.like_lengths.push(name);
            } else if words::of(name).concat() == "oneway" {
                names.one_way.push(name);
            }
        }
        names
    }

    /// The length of an edge, which is noted in `lengths`.
    fn length(
        &self,
        edge: &Edge,
        ends: Option<(Place, Place)>,
        curve: Option<&[Place]>,
        lengths: &mut Lengths,
    ) -> Result<f64, Mistake> {
        lengths.edges += 1;
        let straight = ends.map(|(from, to)| from.distance(to));
        for &(name, unit) in &self.lengths {
            if let Some(value) = edge.attributes.get(name) {
                let written = written_length(name, value)?;
                let length = unit.map_or(written, |unit| unit.convert(written));
                lengths.units.extend(unit.map(|unit| unit.name));
                lengths.written += length;
                lengths.spanned += straight.unwrap_or(0.0);
                return Ok(length);
            }
        }
        let has = |name: &str| edge.attributes.contains_key(name);
        if let Some(name) = self.like_lengths.iter().find(|name| has(name)) {
            let hint =
                "rename it to `length` if it is that; otherwise remove it, or add a `length`";
            return Err((format!("has {}, but no `length`", quoted(name)), Some(hint)));
        }
        let Some((from, to)) = ends else {
            let problem = "has no `length`, and its ends have no coordinates";
            let hint = "give each edge a `length`, or each node `x` and `y`";
            return Err((problem.to_owned(), Some(hint)));
        };
        if !has("geometry") {
            lengths.straight += 1;
            return Ok(from.distance(to));
        }
        lengths.curved += 1;
        curve
            .and_then(|it| length_along(it, from, to))
            .ok_or_else(|| {
                let problem = "has no `length`, and its `geometry` is no line between its ends";
                let hint = "add a `length`, or write such as `LINESTRING (0 0, 3 1, 5 0)` in the \
                        coordinates of the nodes";
                (problem.to_owned(), Some(hint))
            })
    }

    /// Whether robots may take an edge forwards, and backwards.
    fn directions(&self, edge: &Edge, format: Format) -> Result<[bool; 2], Mistake> {
        let as_declared = [true, !edge.directed];
        let mut names = self.one_way.iter();
        let Some((name, value)) = names.find_map(|it| Some((*it, edge.attributes.get(it)?))) else {
            return Ok(as_declared);
        };
        // Only a row keeps its ends in order. In a directed graph, the way back is another edge.
        let is_row = matches!(format, Format::Csv);
        if edge.directed && !is_row {
            return Ok(as_declared);
        }
        let text = value.to_string();
        let (problem, hint) = match &*text.to_lowercase() {
            "false" | "no" | "0" => return Ok([true, true]),
            "true" | "yes" | "1" if is_row => return Ok([true, false]),
            "-1" if is_row => return Ok([false, true]),
            _ if is_row => ("expected `true` or `false`", None),
            _ => (
                "but is undirected",
                Some("save the graph as a directed one, or remove this attribute"),
            ),
        };
        Err((
            format!("has the {} {}, {problem}", quoted(name), quoted(&text)),
            hint,
        ))
    }
}

fn written_length(name: &str, value: &Value) -> Result<f64, Mistake> {
    match number(value) {
        // The sign of -0 would upset the order of distances.
        Some(length) if (0.0..=MAX_NUMBER).contains(&length) => Ok(length.abs()),
        _ => {
            let [name, found] = [quoted(name), quoted(&value.to_string())];
            let problem =
                format!("has the {name} {found}, expected a number from 0 to {MAX_NUMBER:e}");
            Err((problem, None))
        }
    }
}

/// The two or more corners of an edge whose `geometry` is such as `LINESTRING (0 0, 3 1, 5 0)`.
fn curve(
    edge: &Edge,
    (from, to): (Place, Place),
    projection: Option<Projection>,
) -> Option<Vec<Place>> {
    let geometry = edge.attributes.get("geometry")?.as_text()?;
    let points = geometry.strip_prefix("LINESTRING")?;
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
    (corners.len() >= 2).then_some(corners)
}

/// The length of the way over the bends of a curve; `None` if that has other ends.
fn length_along(curve: &[Place], from: Place, to: Place) -> Option<f64> {
    let [first, bends @ .., last] = curve else {
        return None;
    };
    let corners = [from].into_iter().chain(bends.iter().copied()).chain([to]);
    let steps = corners
        .tuple_windows()
        .map(|(one, next)| one.distance(next));
    let length: f64 = steps.sum();
    let gap = first.distance(from) + Place::new(last.x, last.y, to.z).distance(to);
    (gap <= MAX_GAP * length).then_some(length)
}
