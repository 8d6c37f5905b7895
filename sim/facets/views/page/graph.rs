//! The layout of both graphs on a page. A large container is shown as groups of nodes.

use std::collections::BTreeMap;
use std::ops::Range;

use huddle_problem::model;
use huddle_problem::model::order::OrderItems;
use huddle_record::{GraphNode, GraphRecord, Recording, Summary};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use super::route_map::RouteMap;
use crate::adjacency::{evenly_sampled, renumbered};
use crate::geometry::Point;
use crate::layout;
use crate::paths::page::PathData;
use crate::routes::map::robot_color;
use crate::routes::record::MapRecord;
use crate::shape::Types;
use crate::views::chart::stitching::{cuts_note, positions};
use crate::{groups, style};

/// Up to this number of nodes, a container is shown node by node.
const MAX_NODES: usize = 1_200;
/// Maximum number of edges painted.
const MAX_EDGES: usize = 12_000;
/// The absolute values of fractions that are written without an exponent.
const PLAIN: Range<f64> = 1e-9..1e21;
/// Preferred ratio of width to height.
const ASPECT: f64 = 1.9;

/// The graphs. A place in the picture is a node, or a group of nodes.
#[derive(Debug, Serialize)]
pub struct Graph<'r> {
    #[serde(flatten)]
    picture: Value,
    /// Container nodes that the page names, each with its place. Other data refers to them by
    /// position.
    #[serde(serialize_with = "serialize_named")]
    named: IndexMap<&'r str, u32>,
    #[serde(skip)]
    place_of: Vec<u32>,
    #[serde(skip)]
    positions: BTreeMap<&'r str, usize>,
}

fn serialize_named<S: Serializer>(
    named: &IndexMap<&str, u32>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(
        named
            .iter()
            .map(|(name, place)| json!({"name": name, "place": place})),
    )
}

/// An attribute of a place. Its value is text as in conditions, since JavaScript numbers are not
/// exact enough.
#[derive(Serialize)]
struct Attribute {
    name: String,
    value: String,
}

/// The place of each container node, and the central node of each place.
pub fn divide(graph: &GraphRecord, summary: &Summary) -> (Vec<u32>, Vec<usize>) {
    let nodes = graph.container.len();
    if nodes <= MAX_NODES {
        return ((0..nodes as u32).collect(), (0..nodes).collect());
    }
    let positions = positions(graph);
    let holders = summary
        .request()
        .stitching
        .values()
        .filter_map(|name| positions.get(name.as_str()));
    groups::divide(graph, holders.copied().collect(), summary.seed)
}

impl<'r> Graph<'r> {
    /// Lays the graphs out.
    pub fn of(graph: &'r GraphRecord, summary: &Summary, map: Option<&MapRecord>) -> Self {
        let nodes = &graph.container;
        let positions = positions(graph);
        let request = summary.request();
        let holders = request.stitching.values();
        let holders = holders.chain(request.held_elsewhere.values().flatten());
        let position = |name: &String| positions.get(name.as_str()).copied();
        let is_grouped = nodes.len() > MAX_NODES;
        let (place_of, centres) = divide(graph, summary);
        let centres: Vec<&GraphNode> = centres.into_iter().map(|centre| &nodes[centre]).collect();
        let [edges, shortcuts] = [&graph.container_edges, &graph.container_shortcuts]
            .map(|edges| renumbered(edges, |node| place_of.get(node as usize).copied()));
        let map = (summary.has_routes() && !is_grouped).then(|| RouteMap::of(graph, summary, map));
        let layout = match &map {
            Some(map) => map.layout.clone(),
            None => layout::of(&centres, &edges, ASPECT, summary.seed),
        };
        let types = Types::of(nodes.iter().map(|node| node.kind.as_str()));
        let recorded = summary
            .event_nodes
            .iter()
            .flatten()
            .filter_map(position)
            .counts_by(|node| place_of[node]);
        let sizes = place_of.iter().counts();
        let mut joined = is_grouped.then(|| joined_attributes(nodes, &place_of));
        let places = centres
            .iter()
            .zip(&layout.places)
            .zip(0_u32..)
            .map(|((node, at), place)| {
                let of_group = joined
                    .as_mut()
                    .map(|joined| joined.remove(&place).unwrap_or_default());
                json!({
                    "name": node.name,
                    "kind": types.shape(&node.kind),
                    "x": rounded(at.x),
                    "y": rounded(at.y),
                    "nodes": sizes[&place],
                    // How many of its nodes had their events recorded, if not all nodes had.
                    "recorded": recorded.get(&place).unwrap_or(&0),
                    "attributes": of_group.unwrap_or_else(|| attributes(node)),
                })
            });
        // A line between groups stands for many links, of which some may work.
        let cuts = graph
            .cut_links()
            .filter(|_| !is_grouped)
            .map(|(ends, from, until)| json!({"ends": ends, "from": from, "until": until}));
        let kinds = types
            .own
            .iter()
            .map(|(name, nodes)| json!({"name": name, "nodes": nodes}));
        let requests = graph
            .request
            .iter()
            .map(|node| json!({"name": node.name, "kind": node.kind}));
        let shortcuts =
            (!shortcuts.is_empty()).then(|| evenly_sampled(&shortcuts, MAX_EDGES).collect_vec());
        let mut picture = json!({
            "grouped": is_grouped,
            "places": places.collect_vec(),
            "size": [rounded(layout.width), rounded(layout.height)],
            "edges": evenly_sampled(&edges, MAX_EDGES).collect_vec(),
            "edges_total": edges.len(),
            "shortcuts": shortcuts,
            "cuts": cuts.collect_vec(),
            "cuts_note": cuts_note(graph),
            "requests": requests.collect_vec(),
            "request_edges": graph.request_edges,
            "kinds": kinds.collect_vec(),
            "other_kinds": types.others,
            "problems": problems(graph, is_grouped),
        });
        if let Some(RouteMap {
            tasks,
            ends,
            projection,
            ..
        }) = map
        {
            picture["projection"] = json!(projection);
            let colors = (0..nodes.len()).map(robot_color).map(style::css);
            picture["route_colors"] = colors.collect();
            let pair = |at: Point| [rounded(at.x), rounded(at.y)];
            picture["tasks"] = json!(tasks.into_iter().map(pair).collect_vec());
            picture["ends"] = json!(ends.into_iter().map(|end| end.map(pair)).collect_vec());
        }
        if let Some(paths) = PathData::new(graph, &place_of).outline(graph, summary) {
            picture["paths"] = paths;
        }
        let mut shown = Self {
            picture,
            named: IndexMap::new(),
            place_of,
            positions,
        };
        // The final holders are named even without samples.
        for name in nodes
            .iter()
            .filter(|_| !is_grouped)
            .map(|node| &node.name)
            .chain(holders)
        {
            shown.named(name);
        }
        shown
    }

    /// The position of a container node among the named ones, to which it is added; `None` if the
    /// graph has no such node.
    pub fn named(&mut self, name: &str) -> Option<usize> {
        let (name, position) = self.positions.get_key_value(name)?;
        Some(self.named.insert_full(name, self.place_of[*position]).0)
    }

    /// The place of a container node.
    pub fn place(&self, position: u32) -> Option<u32> {
        self.place_of.get(position as usize).copied()
    }
}

/// The problem at the start and after each change: when, what is not requested, and the attributes
/// that places have from then on. Those of groups do not follow the changes.
fn problems(graph: &GraphRecord, is_grouped: bool) -> Vec<Value> {
    let problems = graph.problems.iter().map(|problem| {
        let mut changed = BTreeMap::new();
        if !is_grouped {
            let nodes = problem.nodes.iter();
            changed.extend(nodes.map(|(place, node)| (place, attributes(node))));
        }
        json!({"at": problem.at, "unrequested": problem.unrequested, "attributes": changed})
    });
    problems.collect()
}

/// The places of the nodes in a run of jobs that need paths; `None` for other jobs, and if the
/// container is too large to be shown node by node.
pub fn network_map(recording: &Recording) -> Option<Value> {
    let graph = recording.graph.as_ref()?;
    if recording.jobs.replay.links.is_empty() || graph.container.len() > MAX_NODES {
        return None;
    }
    let nodes = graph.container.iter().collect_vec();
    let edges = renumbered(&graph.container_edges, Some);
    let layout = layout::of(&nodes, &edges, ASPECT, recording.summary.seed);
    let places = layout.places.iter();
    Some(json!({
        "size": [rounded(layout.width), rounded(layout.height)],
        "places": places.map(|at| [rounded(at.x), rounded(at.y)]).collect_vec(),
    }))
}

/// The attributes of a node without its type, `rank` first.
fn attributes(node: &GraphNode) -> Vec<Attribute> {
    let attribute = |name: &str, value: &Value| Attribute {
        name: name.to_owned(),
        value: value_text(value),
    };
    let rank = node.rank.map(|rank| attribute("rank", &rank.into()));
    let others = node
        .attributes
        .iter()
        .map(|(name, value)| attribute(name, value));
    rank.into_iter().chain(others).collect()
}

fn value_text(value: &Value) -> String {
    match (value.as_i64(), value.as_f64(), value) {
        (Some(number), ..) => model::Value::Integer(number).to_string(),
        // Avoid numbers with hundreds of digits.
        (None, Some(number), _) if !PLAIN.contains(&number.abs()) && number != 0.0 => {
            format!("{number:e}")
        }
        (None, Some(number), _) => model::Value::Float(number).to_string(),
        (None, None, Value::String(text)) => text.clone(),
        (None, None, value) => value.to_string(),
    }
}

/// The attributes of groups: the mean of each one whose values are all numbers, and the most common
/// value of the others.
fn joined_attributes(nodes: &[GraphNode], place_of: &[u32]) -> BTreeMap<u32, Vec<Attribute>> {
    let mut columns: BTreeMap<String, BTreeMap<u32, Vec<String>>> = BTreeMap::new();
    for (node, place) in nodes.iter().zip(place_of) {
        for Attribute { name, value } in attributes(node) {
            columns
                .entry(name)
                .or_default()
                .entry(*place)
                .or_default()
                .push(value);
        }
    }
    let number = |value: &String| value.parse::<f64>().ok().filter(|value| value.is_finite());
    let mut joined: BTreeMap<u32, Vec<_>> = BTreeMap::new();
    for (name, groups) in columns {
        let is_number = groups
            .values()
            .flatten()
            .all(|value| number(value).is_some());
        for (place, values) in groups {
            joined.entry(place).or_default().push(if is_number {
                let mean = values.iter().filter_map(number).sum::<f64>() / values.len() as f64;
                Attribute {
                    name: format!("mean {name}"),
                    value: value_text(&rounded(mean).into()),
                }
            } else {
                let (_, most_common) = values
                    .into_iter()
                    .ordered()
                    .dedup_with_count()
                    .max()
                    .unwrap_or_default();
                Attribute {
                    name: format!("most common {name}"),
                    value: most_common,
                }
            });
        }
    }
    joined
}

/// Rounds to thousandths, which is enough for a picture.
fn rounded(value: f64) -> f64 {
    (value * 1e3).round() / 1e3
}
