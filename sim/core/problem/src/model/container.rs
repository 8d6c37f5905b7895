//! The container graph: the nodes that bid, their attributes, and the links along which they
//! gossip.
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
//! assert_eq!(container.components(), [vec![a, b], vec![c]]); // two connected components
//! ```
//!
//! Attributes are stored in columns and links in flat arrays, so that a million nodes fit into
//! memory.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use petgraph::unionfind::UnionFind;

use super::components::Components;
use super::edge_attributes::{EdgeAttributes, SharedNames};
use super::links::LinkOffers;
use super::{
    AttributeTable, Attributes, AttributesRef, Column, ContainerId, EdgeId, Host, Hosts, LinkOffer,
    NodeNames, TYPE_ATTRIBUTE, Value,
};
use crate::grouping::group_by_index;
use crate::plan::Nanos;

/// Position of a directed gossip link. The link to the k-th neighbour of a node is
/// `links(node).start + k`.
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

/// The container graph.
#[derive(Clone, Default)]
pub struct Container {
    names: NodeNames,
    attributes: Arc<AttributeTable>,
    edges: Vec<Edge>,
    offsets: Vec<LinkId>,
    neighbours: Vec<ContainerId>,
    reverse: Vec<LinkId>,
    shortcut: Vec<bool>,
    components: Components,
    incoming: Vec<u32>,
    offers: Option<Arc<LinkOffers>>,
}

/// Problems are compared by a [fingerprint](crate::random::fingerprint) of this text. So it is
/// short, and leaves out what follows from the rest, such as links.
impl fmt::Debug for Container {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        // All fields are named, so that a new one cannot be forgotten here.
        let Self {
            names,
            attributes,
            edges,
            components,
            offers,
            shortcut: _,
            offsets: _,
            neighbours: _,
            reverse: _,
            incoming: _,
        } = self;
        write!(formatter, "nodes {names:?} {attributes:?}, edges")?;
        for Edge {
            from,
            to,
            directed,
            attributes,
        } in edges
        {
            write!(
                formatter,
                " {}{}{}",
                from.0,
                if *directed { '>' } else { '-' },
                to.0
            )?;
            if !attributes.is_empty() {
                attributes.fmt(formatter)?;
            }
        }
        let shortcuts: Vec<_> = self.shortcuts().collect();
        write!(
            formatter,
            ", shortcuts {shortcuts:?}, components {:?}",
            components.all()
        )?;
        match offers {
            Some(links) => write!(
                formatter,
                ", offers {:?} {:?}",
                links.resources, links.offers
            ),
            None => Ok(()),
        }
    }
}

impl Container {
    /// Number of nodes.
    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// Whether there are no nodes.
    pub fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// All node ids in order.
    pub fn nodes(&self) -> impl ExactSizeIterator<Item = ContainerId> + use<> {
        (0..self.names.len() as u32).map(ContainerId)
    }

    /// A node's name.
    pub fn name(&self, node: ContainerId) -> &str {
        self.names.of(node)
    }

    /// The names of all nodes.
    pub fn names(&self) -> &NodeNames {
        &self.names
    }

    /// The first node with this name.
    pub fn find(&self, name: &str) -> Option<ContainerId> {
        self.names.find(name)
    }

    /// The value of a node's attribute, if it has one.
    pub fn attribute(&self, node: ContainerId, attribute: &str) -> Option<&Value> {
        self.column(attribute)?.get(node)
    }

    /// The attributes of a node.
    pub fn attributes_of(&self, node: ContainerId) -> AttributesRef<'_> {
        self.attributes.of(node)
    }

    /// The attributes of a node, for the node to keep.
    pub fn shared_attributes(&self, node: ContainerId) -> Attributes {
        Attributes::in_table(Arc::clone(&self.attributes), node)
    }

    /// All that the bids of a node depend on.
    pub fn host(&self, node: ContainerId) -> Host<'_> {
        Host {
            id: node,
            attributes: self.attributes_of(node),
            incoming: self.incoming(node),
        }
    }

    /// The values of an attribute for all nodes; `None` if no node has it.
    pub fn column(&self, attribute: &str) -> Option<&Column> {
        self.attributes.column(attribute)
    }

    /// The names of all attributes, in order of first appearance.
    pub fn attributes(&self) -> impl Iterator<Item = &str> + Clone {
        self.attributes.names()
    }

    /// The nodes that have an attribute, each with its value.
    pub fn values(&self, attribute: &str) -> impl Iterator<Item = (ContainerId, &Value)> + use<'_> {
        let values = self.column(attribute).into_iter().flat_map(Column::iter);
        self.nodes()
            .zip(values)
            .filter_map(|(node, value)| Some((node, value?)))
    }

    /// A node's type, if it has one.
    pub fn kind(&self, node: ContainerId) -> Option<&Value> {
        self.attribute(node, TYPE_ATTRIBUTE)
    }

    /// Sets or removes an attribute of a node.
    pub fn set_attribute(&mut self, node: ContainerId, attribute: &str, value: Option<Value>) {
        Arc::make_mut(&mut self.attributes).set(node, attribute, value);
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
    #[inline]
    pub fn links(&self, node: ContainerId) -> std::ops::Range<LinkId> {
        self.offsets[node.index()]..self.offsets[node.index() + 1]
    }

    /// A node's neighbours in ascending order, each once, without the node itself.
    #[inline]
    pub fn neighbours(&self, node: ContainerId) -> &[ContainerId] {
        let links = self.links(node);
        &self.neighbours[links.start as usize..links.end as usize]
    }

    /// The node at the end of a directed link.
    #[inline]
    pub fn target(&self, link: LinkId) -> ContainerId {
        self.neighbours[link as usize]
    }

    /// The link in the opposite direction.
    #[inline]
    pub fn reverse(&self, link: LinkId) -> LinkId {
        self.reverse[link as usize]
    }

    /// The link from one node to another; `None` if they are not neighbours.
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
        let shortcuts = (0..self.directed_links() as LinkId).filter(|link| self.is_shortcut(*link));
        shortcuts
            .map(|link| (self.target(self.reverse(link)), self.target(link)))
            .filter(|(from, to)| from < to)
    }

    /// The same graph with additional gossip links. Shortcuts are not edges, so they change neither
    /// components nor incoming edges. Pairs that already have a link are ignored.
    ///
    /// # Panics
    /// When a pair belongs to different components.
    pub fn with_shortcuts(
        mut self,
        pairs: impl IntoIterator<Item = (ContainerId, ContainerId)>,
    ) -> Self {
        let shortcuts: Vec<(ContainerId, ContainerId)> = self.shortcuts().chain(pairs).collect();
        let within = |(from, to): &(ContainerId, ContainerId)| {
            self.component_of(*from) == self.component_of(*to)
        };
        assert!(
            shortcuts.iter().all(within),
            "a shortcut joins nodes of one component"
        );
        self.lay_links(shortcuts);
        self
    }

    /// Makes a link in each direction for the edges and these shortcuts.
    fn lay_links(&mut self, shortcuts: Vec<(ContainerId, ContainerId)>) {
        let edges = self.edges.iter().map(|edge| (edge.from, edge.to, false));
        let pairs = edges.chain(shortcuts.iter().map(|(from, to)| (*from, *to, true)));
        let links = pairs
            .filter(|(from, to, _)| from != to)
            .flat_map(|(from, to, is_shortcut)| {
                [(from.0, (to, is_shortcut)), (to.0, (from, is_shortcut))]
            });
        let (starts, mut ends) = group_by_index(self.len(), links);
        self.offsets = vec![0];
        self.neighbours = Vec::new();
        self.shortcut = Vec::new();
        for range in starts.windows(2) {
            let own = &mut ends[range[0] as usize..range[1] as usize];
            // Keeps a shortcut only if there is no edge.
            own.sort_unstable();
            for equal in own.chunk_by(|one, other| one.0 == other.0) {
                self.neighbours.push(equal[0].0);
                self.shortcut.push(equal[0].1);
            }
            self.offsets.push(self.neighbours.len() as LinkId);
        }
        // The links to a node come in the order of its neighbours.
        let mut next = self.offsets.clone();
        let back = self.neighbours.iter().map(|to| {
            next[to.index()] += 1;
            next[to.index()] - 1
        });
        self.reverse = back.collect();
    }

    /// Finds the connected components, and counts incoming edges.
    fn follow_edges(&mut self) {
        let mut components = UnionFind::<u32>::new(self.len());
        self.incoming = vec![0; self.len()];
        for Edge {
            from, to, directed, ..
        } in &self.edges
        {
            components.union(from.0, to.0);
            self.incoming[to.index()] += 1;
            self.incoming[from.index()] += u32::from(!directed && from != to);
        }
        self.components = Components::new(components, self.nodes());
    }

    /// The same graph without permanently failed nodes: only these components are left, and nodes
    /// in none of them take nothing.
    pub fn reduced_to(self, components: Components) -> Self {
        Self { components, ..self }
    }

    /// Lets the edges carry paths. Each offers its amounts of the `resources` (0 without the
    /// attribute), and tells these `attributes`. `latency` is the upper bound for an edge in
    /// the direction of a gossip link. Self-loops and shortcuts offer nothing.
    pub fn offer_links(
        &mut self,
        resources: Vec<Arc<str>>,
        attributes: &[&str],
        latency: impl Fn(&Edge, LinkId) -> Nanos,
    ) {
        let offers = LinkOffers::of(self, resources, attributes, latency);
        self.offers = Some(Arc::new(offers));
    }

    /// Whether edges [can carry paths](Self::offer_links).
    pub fn has_link_offers(&self) -> bool {
        self.offers.is_some()
    }

    /// The names of the resources of links.
    pub fn link_resources(&self) -> &[Arc<str>] {
        self.offers.as_ref().map_or(&[], |links| &links.resources)
    }

    /// What all links offer at full capacity, in ascending order of their ids.
    pub fn link_offers(&self) -> &[LinkOffer] {
        self.offers.as_ref().map_or(&[], |links| &links.offers)
    }

    /// What one edge offers at full capacity; `None` if it cannot carry paths, or has failed.
    pub fn link_offer(&self, edge: EdgeId) -> Option<&LinkOffer> {
        let offers = self.link_offers();
        let position = offers.binary_search_by_key(&edge, |offer| offer.id).ok()?;
        Some(&offers[position])
    }

    /// The names of the ends of an edge, for messages: `A–B`, or `A→B` if it is directed.
    pub fn link_name(&self, edge: EdgeId) -> String {
        let edge = &self.edges[edge.index()];
        let dash = if edge.directed { '→' } else { '–' };
        format!("{}{dash}{}", self.name(edge.from), self.name(edge.to))
    }

    /// The offers of the links that have an end at a node, in ascending order of their ids.
    pub fn link_offers_at(&self, node: ContainerId) -> impl Iterator<Item = &LinkOffer> {
        self.offers.iter().flat_map(move |links| links.at(node))
    }

    /// Withdraws the offers of edges unless their links are left in both directions.
    pub fn retain_link_offers(&mut self, is_left: impl Fn(LinkId) -> bool) {
        let Some(all) = &self.offers else { return };
        let is_kept = |offer: &&LinkOffer| {
            let link = self.link(offer.from, offer.to);
            link.is_some_and(|link| is_left(link) && is_left(self.reverse(link)))
        };
        let kept = all.offers.iter().filter(is_kept).cloned().collect();
        let offers = LinkOffers::new(self.len(), all.resources.clone(), kept);
        self.offers = Some(Arc::new(offers));
    }

    /// The connected components, each with its nodes in ascending order; components are ordered by
    /// their lowest node.
    pub fn components(&self) -> &[Vec<ContainerId>] {
        self.components.all()
    }

    /// The same, together with the component of each node.
    pub fn division(&self) -> &Components {
        &self.components
    }

    /// The component of a node: an index into [`Container::components`]; `None` if the node was
    /// lost.
    pub fn component_of(&self, node: ContainerId) -> Option<usize> {
        self.components.of(node)
    }

    /// The nodes that can be reached from one over links that are open, each with its number of
    /// hops; the nearest first.
    pub fn by_hops(
        &self,
        from: ContainerId,
        is_open: impl Fn(LinkId) -> bool,
    ) -> impl Iterator<Item = (ContainerId, u32)> {
        let mut known = rustc_hash::FxHashSet::from_iter([from]);
        let mut next = std::collections::VecDeque::from([(from, 0)]);
        std::iter::from_fn(move || {
            let (node, hops) = next.pop_front()?;
            let targets = self
                .links(node)
                .filter(|link| is_open(*link))
                .map(|link| self.target(link));
            next.extend(
                targets
                    .filter(|target| known.insert(*target))
                    .map(|target| (target, hops + 1)),
            );
            Some((node, hops))
        })
    }

    /// Number of incoming edges of a node, without stitches: directed edges that end there, and
    /// undirected edges. A self-loop counts once.
    pub fn incoming(&self, node: ContainerId) -> u32 {
        self.incoming[node.index()]
    }
}

impl Hosts for Container {
    fn attribute(&self, node: ContainerId, name: &str) -> Option<&Value> {
        Self::attribute(self, node, name)
    }
}

/// Collects nodes, attributes and edges for a [`Container`].
#[derive(Clone, Debug, Default)]
pub struct ContainerBuilder {
    container: Container,
    edge_attribute_names: SharedNames,
}

impl ContainerBuilder {
    /// Adds a node. Readers of files check that names are unique.
    pub fn node(&mut self, name: impl AsRef<str>) -> ContainerId {
        Arc::make_mut(&mut self.container.attributes).push_node();
        self.container.names.push(name.as_ref())
    }

    /// Sets an attribute of a node.
    pub fn attribute(&mut self, node: ContainerId, attribute: &str, value: impl Into<Value>) {
        self.container
            .set_attribute(node, attribute, Some(value.into()));
    }

    /// Adds an edge.
    pub fn edge(&mut self, mut edge: Edge) {
        self.edge_attribute_names.share(&mut edge.attributes);
        self.container.edges.push(edge);
    }

    /// Sets an attribute of the edge at a position.
    pub fn edge_attribute(&mut self, edge: usize, attribute: &str, value: Value) {
        let attributes = &mut self.container.edges[edge].attributes;
        attributes.insert(attribute, value);
        self.edge_attribute_names.share(attributes);
    }

    /// How many different attributes the edges have.
    pub fn edge_attribute_count(&self) -> usize {
        self.edge_attribute_names.len()
    }

    /// Adds an undirected edge without attributes.
    pub fn undirected(&mut self, from: ContainerId, to: ContainerId) {
        self.edge(Edge {
            from,
            to,
            directed: false,
            attributes: EdgeAttributes::default(),
        });
    }

    /// Builds the container, with its links and connected components.
    pub fn build(self) -> Container {
        let mut container = self.container;
        container.edges.shrink_to_fit();
        Arc::make_mut(&mut container.attributes).compact();
        container.lay_links(Vec::new());
        container.follow_edges();
        container
    }
}

/// The nodes, attributes and edges added so far. There are no links and no components yet: asking
/// for those of a node panics.
impl Deref for ContainerBuilder {
    type Target = Container;

    fn deref(&self) -> &Container {
        &self.container
    }
}

#[cfg(test)]
mod tests {
    use itertools::Itertools;

    use super::*;
    use crate::random::fingerprint;

    /// A path of three nodes, which is changed before it is built.
    fn path(change: impl FnOnce(&mut Container)) -> Container {
        let mut builder = ContainerBuilder::default();
        let [a, b, c] = ["A", "B", "C"].map(|name| builder.node(name));
        builder.undirected(a, b);
        builder.undirected(b, c);
        change(&mut builder.container);
        builder.build()
    }

    fn path_with_latency(latency: Nanos) -> Container {
        let mut path = path(|_| ());
        path.offer_links(Vec::new(), &[], |_, _| latency);
        path
    }

    #[test]
    fn containers_that_differ_in_anything_have_different_fingerprints() {
        let first = ContainerId(0);
        let last = ContainerId(2);
        let all = [
            path(|_| ()),
            path(|it| {
                it.names.push("D");
                Arc::make_mut(&mut it.attributes).push_node();
            }),
            path(|it| it.set_attribute(first, "rank", Some(Value::Integer(1)))),
            path(|it| it.edges[0].to = last),
            path(|it| it.edges[0].directed = true),
            path(|it| it.edges[0].attributes = [("weight".to_owned(), Value::Integer(1))].into()),
            path(|_| ()).with_shortcuts([(first, last)]),
            path(|_| ()).reduced_to(Components::default()),
            path_with_latency(1),
            path_with_latency(2),
        ];
        assert!(all.iter().map(fingerprint).all_unique(), "{all:#?}");
    }
}
