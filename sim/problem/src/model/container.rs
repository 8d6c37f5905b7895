//! The container graph: the nodes that bid, their attributes, and the links along which they gossip.
//!
//! ```
//! use huddle_problem::model::ContainerBuilder;
//!
//! let mut builder = ContainerBuilder::default();
//! let [a, b, c] = ["A", "B", "C"].map(|name| builder.node(name));
//! builder.attribute(a, "type", "server");
//! builder.undirected(a, b);
//! let container = builder.build();
//! assert_eq!(container.neighbours(a), [b]);
//! assert_eq!(container.parts(), [vec![a, b], vec![c]]); // two connected parts
//! ```
//!
//! Attributes are stored in columns and links in flat arrays, so that a million nodes fit into memory.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use indexmap::IndexMap;
use petgraph::unionfind::UnionFind;

use super::column::Column;
use super::id::ContainerId;
use super::names::Names;
use super::value::Value;
use crate::plan::Nanos;

/// The attribute with a node's type.
pub const TYPE_ATTRIBUTE: &str = "type";

/// Position of a directed gossip link. The link to the k-th neighbour of a node is `links(node).start + k`.
pub type LinkId = u32;

/// An edge of the scenario or graph file. Parallel edges and self-loops are allowed.
#[derive(Clone, Debug, PartialEq)]
pub struct Edge {
    /// The node at its start.
    pub from: ContainerId,
    /// The node at its end. A directed edge is an incoming edge only here.
    pub to: ContainerId,
    /// Whether it is directed. Gossip travels both ways in any case.
    pub directed: bool,
    /// Its attributes, such as `latency` and `weight`.
    pub attributes: EdgeAttributes,
}

/// The attributes of an edge, by name.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(clippy::box_collection, reason = "most edges have no attributes, and should be small")]
pub struct EdgeAttributes(Option<Box<BTreeMap<String, Value>>>);

static NO_ATTRIBUTES: BTreeMap<String, Value> = BTreeMap::new();

impl From<BTreeMap<String, Value>> for EdgeAttributes {
    fn from(attributes: BTreeMap<String, Value>) -> Self {
        Self((!attributes.is_empty()).then(|| Box::new(attributes)))
    }
}

impl<const N: usize> From<[(String, Value); N]> for EdgeAttributes {
    fn from(attributes: [(String, Value); N]) -> Self {
        BTreeMap::from(attributes).into()
    }
}

impl Deref for EdgeAttributes {
    type Target = BTreeMap<String, Value>;

    fn deref(&self) -> &Self::Target {
        self.0.as_deref().unwrap_or(&NO_ATTRIBUTES)
    }
}

/// The container graph.
#[derive(Clone, Debug, Default)]
pub struct Container {
    names: Names,
    columns: IndexMap<String, Column>,
    edges: Vec<Edge>,
    offsets: Vec<LinkId>,
    neighbours: Vec<ContainerId>,
    reverse: Vec<LinkId>,
    shortcut: Vec<bool>,
    part_of: Vec<Option<u32>>,
    parts: Vec<Vec<ContainerId>>,
    incoming: Vec<u32>,
    latencies: Option<Arc<Latencies>>,
}

/// The latencies between container nodes.
#[derive(Debug)]
struct Latencies {
    /// Of each directed link; `None` if nothing but gossip takes it.
    links: Box<[Option<Nanos>]>,
    /// From each node to all others, once someone asks; `Nanos::MAX` without a way.
    from: Box<[OnceLock<Box<[Nanos]>>]>,
}

impl Container {
    /// Number of nodes.
    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// Whether there are no nodes.
    pub fn is_empty(&self) -> bool {
        self.names.len() == 0
    }

    /// All node ids in order.
    pub fn nodes(&self) -> impl ExactSizeIterator<Item = ContainerId> + use<> {
        (0..self.names.len() as u32).map(ContainerId)
    }

    /// A node's name.
    pub fn name(&self, node: ContainerId) -> &str {
        self.names.at(node.index())
    }

    /// The first node with this name. Searches all nodes: for many names, build a table.
    pub fn find(&self, name: &str) -> Option<ContainerId> {
        self.names.iter().position(|known| known == name).map(ContainerId::at)
    }

    /// The value of a node's attribute, if it has one.
    pub fn attribute(&self, node: ContainerId, attribute: &str) -> Option<&Value> {
        self.columns.get(attribute)?.get(node)
    }

    /// The values of an attribute for all nodes; `None` if no node has it.
    pub fn column(&self, attribute: &str) -> Option<&Column> {
        self.columns.get(attribute)
    }

    /// The names of all attributes, in order of first appearance.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        self.columns.keys().map(String::as_str)
    }

    /// A node's type, if it has one.
    pub fn kind(&self, node: ContainerId) -> Option<&Value> {
        self.attribute(node, TYPE_ATTRIBUTE)
    }

    /// Sets or removes an attribute of a node.
    pub fn set_attribute(&mut self, node: ContainerId, attribute: &str, value: Option<Value>) {
        let nodes = self.names.len();
        let column = self.columns.entry(attribute.to_owned()).or_insert_with(|| Column::lacking(nodes));
        column.set(node, value);
    }

    /// The edges in the order of the scenario or file.
    pub fn edges(&self) -> &[Edge] {
        &self.edges
    }

    /// Number of pairs of nodes that gossip: each has an edge or a shortcut.
    pub fn link_pairs(&self) -> usize {
        self.neighbours.len() / 2
    }

    /// Number of directed gossip links: two per pair.
    pub fn directed_links(&self) -> usize {
        self.neighbours.len()
    }

    /// A node's outgoing gossip links, one per neighbour.
    pub fn links(&self, node: ContainerId) -> std::ops::Range<LinkId> {
        self.offsets[node.index()]..self.offsets[node.index() + 1]
    }

    /// A node's neighbours in ascending order, each once, without the node itself.
    pub fn neighbours(&self, node: ContainerId) -> &[ContainerId] {
        let links = self.links(node);
        &self.neighbours[links.start as usize..links.end as usize]
    }

    /// The node at the end of a directed link.
    pub fn target(&self, link: LinkId) -> ContainerId {
        self.neighbours[link as usize]
    }

    /// The link in the opposite direction.
    #[inline]
    pub fn reverse(&self, link: LinkId) -> LinkId {
        self.reverse[link as usize]
    }

    /// The link from one node to another; `None` if they are no neighbours.
    pub fn link(&self, from: ContainerId, to: ContainerId) -> Option<LinkId> {
        let slot = self.neighbours(from).binary_search(&to).ok()?;
        Some(self.links(from).start + slot as LinkId)
    }

    /// Whether a link is a shortcut: it carries gossip, but has no edge.
    pub fn is_shortcut(&self, link: LinkId) -> bool {
        self.shortcut[link as usize]
    }

    /// The shortcuts in ascending order, each once, with the lower node first.
    pub fn shortcuts(&self) -> impl Iterator<Item = (ContainerId, ContainerId)> {
        let ends = |link| (self.target(self.reverse(link)), self.target(link));
        (0..self.directed_links() as LinkId)
            .filter(|link| self.is_shortcut(*link))
            .map(ends)
            .filter(|(from, to)| from < to)
    }

    /// The same graph with additional gossip links. Shortcuts are not edges, so they change neither parts nor incoming edges.
    /// Pairs that already have a link are ignored.
    ///
    /// # Panics
    /// When a pair belongs to different parts.
    pub fn with_shortcuts(mut self, pairs: impl IntoIterator<Item = (ContainerId, ContainerId)>) -> Self {
        let mut shortcuts: Vec<(ContainerId, ContainerId)> = self.shortcuts().collect();
        shortcuts.extend(pairs);
        let within = |(from, to): &(ContainerId, ContainerId)| self.part_of(*from) == self.part_of(*to);
        assert!(shortcuts.iter().all(within), "a shortcut joins nodes of one part");
        (self.offsets, self.neighbours, self.shortcut) = adjacency(self.names.len(), &self.edges, &shortcuts);
        self.reverse = reverse_links(&self.offsets, &self.neighbours);
        self
    }

    /// The same graph without what was lost for good: only these parts are left, and nodes in none of them take nothing.
    pub fn reduced_to(mut self, parts: &[Vec<ContainerId>]) -> Self {
        self.part_of.fill(None);
        for (part, nodes) in parts.iter().enumerate() {
            nodes.iter().for_each(|node| self.part_of[node.index()] = Some(part as u32));
        }
        self.parts = parts.to_vec();
        self
    }

    /// Sets how long each directed link takes, for [`Container::latency`]; of the two directions, the longer one counts. Shortcuts take
    /// part in no way.
    pub fn set_latencies(&mut self, of_link: impl Fn(LinkId) -> Nanos) {
        let links = 0..self.directed_links() as LinkId;
        let longer = |link| of_link(link).max(of_link(self.reverse(link)));
        let links = links.map(|link| (!self.is_shortcut(link)).then(|| longer(link))).collect();
        let from = self.nodes().map(|_| OnceLock::new()).collect();
        self.latencies = Some(Arc::new(Latencies { links, from }));
    }

    /// The time that the fastest way along edges takes between two nodes; `None` if there is no way, or if latencies were
    /// not set.
    pub fn latency(&self, from: ContainerId, to: ContainerId) -> Option<Nanos> {
        if from == to {
            return Some(0);
        }
        let latencies = self.latencies.as_ref()?;
        let found = latencies.from[from.index()].get_or_init(|| self.latencies_from(from, &latencies.links));
        Some(found[to.index()]).filter(|latency| *latency < Nanos::MAX)
    }

    /// Dijkstra's algorithm.
    fn latencies_from(&self, from: ContainerId, links: &[Option<Nanos>]) -> Box<[Nanos]> {
        let mut least = vec![Nanos::MAX; self.len()].into_boxed_slice();
        least[from.index()] = 0;
        let mut next = BinaryHeap::from([Reverse((0, from))]);
        while let Some(Reverse((latency, node))) = next.pop() {
            if latency > least[node.index()] {
                continue;
            }
            for link in self.links(node) {
                let target = self.target(link);
                let through =
                    links[link as usize].map_or(Nanos::MAX, |of_link| latency.saturating_add(of_link));
                if through < least[target.index()] {
                    least[target.index()] = through;
                    next.push(Reverse((through, target)));
                }
            }
        }
        least
    }

    /// The connected parts, each with its nodes in ascending order; parts are ordered by their lowest node.
    pub fn parts(&self) -> &[Vec<ContainerId>] {
        &self.parts
    }

    /// The part of a node: an index into [`Container::parts`]; `None` if the node was lost.
    pub fn part_of(&self, node: ContainerId) -> Option<usize> {
        self.part_of[node.index()].map(|part| part as usize)
    }

    /// The nodes that can be reached from one over links that are open, each with its number of hops; the nearest first.
    pub fn by_hops(
        &self,
        from: ContainerId,
        is_open: impl Fn(LinkId) -> bool,
    ) -> impl Iterator<Item = (ContainerId, u32)> {
        let mut known = rustc_hash::FxHashSet::from_iter([from]);
        let mut next = std::collections::VecDeque::from([(from, 0)]);
        std::iter::from_fn(move || {
            let (node, hops) = next.pop_front()?;
            let targets = self.links(node).filter(|link| is_open(*link)).map(|link| self.target(link));
            next.extend(targets.filter(|target| known.insert(*target)).map(|target| (target, hops + 1)));
            Some((node, hops))
        })
    }

    /// Number of incoming edges of a node, without stitches: directed edges that end there, and undirected edges. A self-loop
    /// counts once.
    pub fn incoming(&self, node: ContainerId) -> u32 {
        self.incoming[node.index()]
    }
}

/// Collects nodes, attributes and edges for a [`Container`].
#[derive(Clone, Debug, Default)]
pub struct ContainerBuilder {
    names: Names,
    columns: IndexMap<String, Column>,
    edges: Vec<Edge>,
}

impl ContainerBuilder {
    /// Adds a node. Readers of files check that names are unique.
    pub fn node(&mut self, name: impl AsRef<str>) -> ContainerId {
        self.names.push(name.as_ref());
        self.columns.values_mut().for_each(Column::push_lacking);
        ContainerId::at(self.names.len() - 1)
    }

    /// Sets an attribute of a node.
    pub fn attribute(&mut self, node: ContainerId, attribute: &str, value: impl Into<Value>) {
        if let Some(column) = self.columns.get_mut(attribute) {
            column.set(node, Some(value.into()));
            return;
        }
        let mut column = Column::lacking(self.names.len());
        column.set(node, Some(value.into()));
        self.columns.insert(attribute.to_owned(), column);
    }

    /// Adds an edge.
    pub fn edge(&mut self, edge: Edge) {
        self.edges.push(edge);
    }

    /// Adds an undirected edge without attributes.
    pub fn undirected(&mut self, from: ContainerId, to: ContainerId) {
        self.edge(Edge { from, to, directed: false, attributes: EdgeAttributes::default() });
    }

    /// Number of nodes added so far.
    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// Whether no node was added.
    pub fn is_empty(&self) -> bool {
        self.names.len() == 0
    }

    /// The name of a node.
    pub fn name(&self, node: ContainerId) -> &str {
        self.names.at(node.index())
    }

    /// The values of an attribute for all nodes added so far; `None` if no node has it.
    pub fn column(&self, attribute: &str) -> Option<&Column> {
        self.columns.get(attribute)
    }

    /// The names of all attributes, in order of first appearance.
    pub fn attributes(&self) -> impl Iterator<Item = &str> + Clone {
        self.columns.keys().map(String::as_str)
    }

    /// Builds the container, with its links and connected parts.
    pub fn build(mut self) -> Container {
        self.names.shrink();
        self.edges.shrink_to_fit();
        let count = self.names.len();
        let (offsets, neighbours, shortcut) = adjacency(count, &self.edges, &[]);
        let reverse = reverse_links(&offsets, &neighbours);
        let (part_of, parts) = parts(count, &self.edges);
        let incoming = incoming(count, &self.edges);
        Container {
            names: self.names,
            columns: self.columns.into_iter().map(|(name, column)| (name, column.compact())).collect(),
            edges: self.edges,
            offsets,
            neighbours,
            reverse,
            shortcut,
            part_of,
            parts,
            incoming,
            latencies: None,
        }
    }
}

fn adjacency(
    count: usize,
    edges: &[Edge],
    shortcuts: &[(ContainerId, ContainerId)],
) -> (Vec<LinkId>, Vec<ContainerId>, Vec<bool>) {
    let mut ends: Vec<(ContainerId, ContainerId, bool)> =
        Vec::with_capacity((edges.len() + shortcuts.len()) * 2);
    let edges = edges.iter().map(|edge| (edge.from, edge.to, false));
    let shortcuts = shortcuts.iter().map(|(from, to)| (*from, *to, true));
    for (from, to, is_shortcut) in edges.chain(shortcuts).filter(|(from, to, _)| from != to) {
        ends.push((from, to, is_shortcut));
        ends.push((to, from, is_shortcut));
    }
    // Keeps a shortcut only if there is no edge.
    ends.sort_unstable();
    ends.dedup_by_key(|(from, to, _)| (*from, *to));
    let mut offsets = vec![0; count + 1];
    for (from, _, _) in &ends {
        offsets[from.index() + 1] += 1;
    }
    for node in 0..count {
        offsets[node + 1] += offsets[node];
    }
    let (neighbours, shortcut) = ends.into_iter().map(|(_, to, is_shortcut)| (to, is_shortcut)).unzip();
    (offsets, neighbours, shortcut)
}

fn reverse_links(offsets: &[LinkId], neighbours: &[ContainerId]) -> Vec<LinkId> {
    let mut reverse = vec![0; neighbours.len()];
    for node in 0..offsets.len() - 1 {
        let links = offsets[node] as usize..offsets[node + 1] as usize;
        for link in links {
            let target = neighbours[link].index();
            let back = offsets[target] as usize..offsets[target + 1] as usize;
            let slot = neighbours[back.clone()]
                .binary_search(&ContainerId::at(node))
                .expect("links are made in pairs");
            reverse[link] = (back.start + slot) as LinkId;
        }
    }
    reverse
}

fn parts(count: usize, edges: &[Edge]) -> (Vec<Option<u32>>, Vec<Vec<ContainerId>>) {
    let mut union = UnionFind::<u32>::new(count);
    for edge in edges {
        union.union(edge.from.0, edge.to.0);
    }
    let mut part_of_root = vec![u32::MAX; count];
    let mut part_of = Vec::with_capacity(count);
    let mut parts: Vec<Vec<ContainerId>> = Vec::new();
    for node in 0..count as u32 {
        let root = union.find_mut(node) as usize;
        if part_of_root[root] == u32::MAX {
            part_of_root[root] = parts.len() as u32;
            parts.push(Vec::new());
        }
        part_of.push(Some(part_of_root[root]));
        parts[part_of_root[root] as usize].push(ContainerId(node));
    }
    (part_of, parts)
}

fn incoming(count: usize, edges: &[Edge]) -> Vec<u32> {
    let mut incoming = vec![0; count];
    for edge in edges {
        incoming[edge.to.index()] += 1;
        if !edge.directed && edge.from != edge.to {
            incoming[edge.from.index()] += 1;
        }
    }
    incoming
}
