//! A drawing of the container graph: edges, nodes by shape and colour, their names, and the legend.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::order::OrderItems;
use huddle_record::{GraphNode, GraphRecord};
use itertools::Itertools;
use plotters::style::Color as _;

use super::coloring::{Coloring, amount_of};
use super::labels::Labels;
use super::traffic::Traffic;
use super::{Stitches, excerpt, request};
use crate::adjacency::{Edge, evenly_sampled, renumbered};
use crate::font::Face;
use crate::geometry::{Area, Point, point};
use crate::layout;
use crate::legend::Legend;
use crate::scene::Scene;
use crate::shape::{self, SHAPES, Types};
use crate::style::{self, Color, LABEL};
use crate::wording::{amount, count};

const EDGE: Color = style::rgb(0xbdc3c9);
/// The face of nodes that hold nothing, and of what a holder gives away.
const SMALL_NOTE: Face = Face::new(10.0).color(style::MUTED);
/// Maximum number of edges drawn.
const MAX_EDGES: usize = 6_000;

/// The maximum size of a drawing.
pub struct Format {
    /// Up to this number of nodes, a container is drawn as a whole.
    pub whole: usize,
    /// Number of nodes in an excerpt, unless the holders and the paths between them need more.
    pub excerpt: usize,
    /// Number of neighbours in an excerpt for each holder.
    pub neighbours: usize,
    /// Width and height.
    pub size: Point,
    /// Approximate length of an edge, so that a small graph stays small.
    pub longest_edge: f64,
    /// The factor by which the scales across and down may differ.
    pub stretch: f64,
    /// The size of nodes, relative to that in a picture of a single graph.
    pub node_scale: f64,
}

/// A container node in a drawing.
#[derive(Clone)]
pub struct Node<'a> {
    /// Its name and attributes.
    pub record: &'a GraphNode,
    /// Its position in the whole graph.
    position: usize,
    /// Its centre.
    pub at: Point,
    /// Its radius.
    pub radius: f64,
    /// If it is a holder: what it gives away of its resources, in words, which may be none.
    held: Option<String>,
    /// Whether it is down in the end.
    pub is_stopped: bool,
    has_loop: bool,
}

/// The container graph or an excerpt of it.
#[derive(Clone)]
pub struct Drawing<'a> {
    graph: &'a GraphRecord,
    /// The nodes that are drawn.
    pub nodes: Vec<Node<'a>>,
    /// Positions in `nodes`.
    pub edges: Vec<Edge>,
    /// The links that are down in the end, in rising order.
    cut: Vec<Edge>,
    /// Whether there were too many edges to draw all.
    pub lacks_edges: bool,
    /// From the highest node to the lowest.
    pub height: f64,
    /// The shapes of their types.
    pub types: Types<'a>,
    coloring: Option<Coloring<'a>>,
}

impl<'a> Drawing<'a> {
    /// Chooses nodes and lays them out, left and right of x = 0 and below y = 0. `holders` are
    /// never left out.
    pub fn new(
        graph: &'a GraphRecord,
        holders: &BTreeSet<usize>,
        format: &Format,
        seed: u64,
    ) -> Self {
        let chosen = excerpt::choose(graph, holders, format, seed);
        let records: Vec<&GraphNode> = chosen.iter().map(|node| &graph.container[*node]).collect();
        let number = |node: u32| Some(chosen.binary_search(&(node as usize)).ok()? as u32);
        let all_edges = renumbered(&graph.container_edges, number);
        let mut cut = renumbered(&graph.links_down(), number);
        let edges: Vec<Edge> = evenly_sampled(&all_edges, MAX_EDGES).copied().collect();
        cut.retain(|link| edges.binary_search(link).is_ok());
        let loops: BTreeSet<_> = graph
            .container_edges
            .iter()
            .filter(|(from, to)| from == to)
            .collect();
        let layout = layout::of(&records, &edges, format.size.x / format.size.y, seed);
        let fit = |space: f64, need: f64| (space / need.max(1e-9)).min(format.longest_edge);
        let fitting_x = fit(format.size.x, layout.width);
        let fitting_y = fit(format.size.y, layout.height);
        let across = fitting_x.min(fitting_y * format.stretch);
        let down = fitting_y.min(fitting_x * format.stretch);
        let radius = match chosen.len() {
            0..=12 => 10.0,
            13..=60 => 7.0,
            61..=200 => 5.0,
            201..=500 => 3.5,
            _ => 2.5,
        };
        let nodes = chosen
            .into_iter()
            .zip(&layout.places)
            .map(|(position, place)| Node {
                record: &graph.container[position],
                position,
                at: point((place.x - layout.width / 2.0) * across, place.y * down),
                radius: radius * format.node_scale,
                held: None,
                is_stopped: false,
                has_loop: loops.contains(&(position as u32, position as u32)),
            });
        Self {
            graph,
            nodes: nodes.collect(),
            lacks_edges: edges.len() < all_edges.len(),
            edges,
            cut,
            height: layout.height * down,
            types: Types::of(records.iter().map(|node| node.kind.as_str())),
            coloring: Coloring::choose(graph, &records),
        }
    }

    /// A copy with the holders of a stitching, in the middle of an area and so far below its top.
    pub fn stitched(&self, stitches: &Stitches, area: Area, below_top: f64) -> Self {
        let mut drawing = self.clone();
        let held = stitches
            .0
            .iter()
            .zip(&self.graph.request)
            .flat_map(|(holders, request)| holders.iter().map(move |holder| (*holder, request)))
            .into_group_map();
        for node in &mut drawing.nodes {
            node.at = node.at + point(area.centre().x, area.top + below_top);
            if let Some(held) = held.get(&node.position) {
                node.held = Some(in_use(node.record, held.iter().copied()));
                node.radius = (node.radius * 1.4).max(6.0);
            }
        }
        drawing
    }

    /// The node at a position in the whole graph; `None` if it is not in the excerpt.
    pub fn node(&self, position: usize) -> Option<&Node<'a>> {
        Some(
            &self.nodes[self
                .nodes
                .binary_search_by_key(&position, |node| node.position)
                .ok()?],
        )
    }

    /// Whether there is room for the names of all nodes.
    pub fn is_small(&self) -> bool {
        self.nodes.len() <= 60
    }

    fn lines(&self) -> impl Iterator<Item = [Point; 2]> {
        self.edges
            .iter()
            .map(|(from, to)| [from, to].map(|end| self.nodes[*end as usize].at))
    }

    /// Draws edges as lines and self-loops as small rings.
    pub fn draw_edges(&self, scene: &mut Scene) {
        let width = match self.edges.len() {
            _ if self.is_small() => 1.5,
            ..=600 => 1.0,
            _ => 0.5,
        };
        for (line, edge) in self.lines().zip(&self.edges) {
            match self.cut.binary_search(edge) {
                Ok(_) => draw_cut(scene, line, width),
                Err(_) => scene.line(line, width, EDGE),
            }
        }
        for Node { at, radius, .. } in self.nodes.iter().filter(|node| node.has_loop) {
            let centre = *at + point(*radius, -radius);
            scene.disc(centre, radius + width, EDGE);
            scene.disc(centre, (radius - width * 0.5).max(0.5), style::PAPER);
        }
    }

    /// Draws the nodes; holders come last.
    pub fn draw_nodes(&self, scene: &mut Scene) {
        for node in self.nodes.iter().ordered_by_key(|node| node.held.is_some()) {
            let color = Coloring::color(self.coloring.as_ref(), node.record);
            let shape = self.types.shape(&node.record.kind);
            if node.held.is_some() {
                draw_ring(scene, shape, node.at, node.radius);
            }
            let (outline, ink) = if node.radius >= 4.0 {
                (0.75, style::INK)
            } else {
                (0.5, style::PAPER)
            };
            shape::draw(scene, shape, node.at, node.radius + outline, ink);
            if node.is_stopped {
                draw_stopped(scene, shape, node.at, node.radius);
            } else {
                shape::draw(scene, shape, node.at, node.radius, color);
            }
        }
    }

    /// The obstacles for labels within an area.
    pub fn labels(&self, bounds: Area) -> Labels {
        // Labels avoid all nodes of a small graph, but only the holders in a large one.
        let (kept, free): (Vec<_>, Vec<_>) = self
            .nodes
            .iter()
            .partition(|node| self.is_small() || node.held.is_some());
        Labels {
            bounds,
            nodes: free
                .iter()
                .map(|node| Area::around(node.at, node.radius + 1.0))
                .collect(),
            taken: kept
                .iter()
                .map(|node| Area::around(node.at, node.radius + 4.0))
                .collect(),
            stitches: Vec::new(),
            edges: self.lines().collect(),
            is_crowded: !self.is_small(),
        }
    }

    /// Labels the holders.
    pub fn write_names_of_holders(&self, scene: &mut Scene, labels: &mut Labels) {
        let holders = self.by_degree().filter(|node| node.held.is_some());
        self.write_names(scene, labels, holders);
    }

    /// Labels other nodes where there is room.
    pub fn write_other_names(&self, scene: &mut Scene, labels: &mut Labels) {
        // In large graphs, many names would clutter the picture.
        let most = if self.nodes.len() <= 250 { 60 } else { 10 };
        let others = self.by_degree().filter(|node| node.held.is_none());
        self.write_names(scene, labels, others.take(most));
    }

    /// The nodes, those with the most edges first.
    fn by_degree(&self) -> impl Iterator<Item = &Node<'a>> {
        let edges = self
            .edges
            .iter()
            .flat_map(|(from, to)| [*from as usize, *to as usize])
            .counts();
        (0..self.nodes.len())
            .ordered_by_key(|node| Reverse(edges.get(node)))
            .map(|node| &self.nodes[node])
    }

    fn write_names<'n>(
        &'n self,
        scene: &mut Scene,
        labels: &mut Labels,
        nodes: impl Iterator<Item = &'n Node<'a>>,
    ) {
        let names: Vec<&str> = self
            .nodes
            .iter()
            .map(|node| node.record.name.as_str())
            .collect();
        for node in nodes {
            let (face, widths, in_use) = match &node.held {
                Some(in_use) => (LABEL.bold(), &[180.0, 100.0, 50.0][..], in_use.as_str()),
                None => (SMALL_NOTE, &[110.0][..], ""),
            };
            let height = face.size + if in_use.is_empty() { 3.0 } else { 15.0 };
            let tries = widths.iter().filter_map(|width| {
                let name = face.shorten_among(&node.record.name, &names, *width);
                let size = point(
                    face.width(&name).max(SMALL_NOTE.width(in_use)) + 4.0,
                    height,
                );
                Some((
                    name,
                    labels.find(node.at, node.radius + 2.0, size, node.held.is_some())?,
                ))
            });
            let Some((name, label)) = tries.find_or_last(|(_, label)| label.is_clear) else {
                continue;
            };
            labels.take(node.at, &label);
            if label.is_far {
                let end = label.area.nearest(node.at);
                scene.line(
                    [node.at.towards(end, node.radius + 4.0), end],
                    1.0,
                    style::INK,
                );
            }
            if node.held.is_some() {
                scene.fill(label.area, style::PAPER.mix(0.8));
            }
            let at = point(label.area.left + 2.0, label.area.top + 6.0);
            scene.text(&name, at, face);
            scene.text(in_use, at + point(0.0, 12.5), SMALL_NOTE);
        }
    }

    /// Adds the legend: paths, other lines and colours, then shapes.
    pub fn draw_legend(&self, scene: &mut Scene, traffic: &Traffic<'_>) {
        let above = scene.row(4.0);
        let mut legend = Legend::below(scene, above);
        traffic.add_keys(&mut legend);
        for (meaning, is_stitched) in [("stitched request node", true), ("not stitched", false)] {
            legend.add(meaning, 14.0, |scene, key| {
                request::draw_node(scene, key.centre(), is_stitched);
            });
        }
        legend.add("its container node", 14.0, |scene, key| {
            draw_ring(scene, 0, key.centre(), 3.0);
            scene.disc(key.centre(), 3.0, style::MUTED);
        });
        legend.add("stitch", 30.0, |scene, key| {
            request::draw_dots(
                scene,
                &[key.left, key.right].map(|x| point(x, key.centre().y)),
                0.0,
            );
        });
        if self.nodes.iter().any(|node| node.is_stopped) {
            legend.add("stopped", 14.0, |scene, key| {
                scene.disc(key.centre(), 6.75, style::INK);
                draw_stopped(scene, 0, key.centre(), 6.0);
            });
        }
        if !self.cut.is_empty() {
            legend.add("link is down", 30.0, |scene, key| {
                draw_cut(
                    scene,
                    [key.left, key.right].map(|x| point(x, key.centre().y)),
                    1.5,
                );
            });
        }
        if let Some(coloring) = &self.coloring {
            coloring.add_keys(&mut legend);
        }
        legend.break_line();
        let own = self.types.own.iter().map(|(name, nodes)| match *name {
            "" => format!("no type ({})", count(*nodes)),
            name => format!("{} ({})", LABEL.shorten(name, 150.0), count(*nodes)),
        });
        let others =
            (self.types.others > 0).then(|| format!("{} other types", count(self.types.others)));
        for (meaning, shape) in own.chain(others).zip(0..SHAPES.len()) {
            legend.add(&meaning, 12.0, |scene, key| {
                shape::draw(scene, shape, key.centre(), 5.0, style::MUTED);
            });
        }
    }
}

/// Draws a link that is down. It is black, since stitches are red.
fn draw_cut(scene: &mut Scene, line: [Point; 2], width: f64) {
    scene.dashes(line, 4.0, width, style::INK);
}

/// Draws the ring around a holder.
fn draw_ring(scene: &mut Scene, shape: usize, at: Point, radius: f64) {
    shape::draw(scene, shape, at, radius + 3.5, style::VERMILLION);
    shape::draw(scene, shape, at, radius + 1.5, style::PAPER);
}

/// Draws a node that is down: empty and crossed out.
fn draw_stopped(scene: &mut Scene, shape: usize, at: Point, radius: f64) {
    shape::draw(scene, shape, at, radius, style::PAPER);
    for corner in [point(radius, radius), point(radius, -radius)] {
        scene.line([at - corner, at + corner], 1.5, style::VERMILLION);
    }
}

/// What a holder gives away of its resources, such as `cpu 14 of 16`; nothing if its request nodes
/// have no demands.
fn in_use<'a>(holder: &GraphNode, held: impl Iterator<Item = &'a GraphNode>) -> String {
    let mut taken: BTreeMap<&str, f64> = BTreeMap::new();
    for request in held {
        // A place is no demand, and nor is what the holder does not have, such as a reserve.
        let is_task = request.attributes.contains_key("x") && holder.attributes.contains_key("x");
        let is_place = |name: &str| is_task && ["x", "y"].contains(&name);
        let is_demand = |name: &str| !is_place(name) && amount_of(holder, name).is_some();
        for (resource, demand) in &request.attributes {
            if let Some(demand) = demand.as_f64().filter(|_| is_demand(resource)) {
                *taken.entry(resource).or_default() += demand;
            }
        }
    }
    let in_words = |(resource, taken): (&str, f64)| {
        let has = amount_of(holder, resource).unwrap_or(0.0);
        format!("{resource} {} of {}", amount(taken), amount(has))
    };
    taken.into_iter().map(in_words).join(", ")
}
