//! The section `container`: the graph whose nodes bid, built from what the scenario lists, names or
//! generates.

pub mod links;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use huddle_problem::model::route::Place;
use huddle_problem::model::{ContainerBuilder, Edge};

use super::lookup::BuiltContainer;
use super::mentions;
use super::node_table::{self, NodeTable};
use super::overlay::{self, lay, lay_on_edges};
use super::prelude::*;
use super::topology::{self, Generate};
use crate::attributes::Overlay;
use crate::generate::{Limits, has_more_pairs_than, within_range};
use crate::import::position::{self, POSITION};
use crate::import::{self, Format, Imported, Keys, Options, Totals};
use links::DefaultLinks;

words!(Totals { Skip, Keep });

section! {
    /// The graph whose nodes bid: written here, read from a file, or generated.
    pub struct Source("container") {
        /// the nodes and their attributes
        nodes: Option<ContainerBuilder> = Map(&by("node names", NODE, 1))
            .such_as(&["{A: {type: a, rank: 2}}"]) => read_nodes,
        /// the edges, or further ones beside those of a `file`; gossip travels in both directions, even
        /// on directed edges
        "edges" = List(&Any(&[Pair(&ContainerId::FORM), LINK]), 0)
            .such_as(&["[[A, B], {from: B, to: C, delay: 3ms}]"]),
        /// a graph file, relative to the scenario
        file: Option<String> = Text.such_as(&["graphs/cities.json"]),
        /// the file format; by default inferred from the extension
        format: Option<Format> = Word(Format::NAMES) => read_format,
        /// whether edges are directed if the file does not specify it
        directed: bool = Boolean.or("false"),
        /// the keys of node-link JSON, if the file does not use those of networkx; for a table, its
        /// column of ids; for GML and GraphML, the attribute with the names of nodes
        keys: Keys = Keys::FORM.such_as(&["{nodes: entity, edges: link, source: s, target: d}"]),
        /// what becomes of a row of a table of nodes that may be the sum of the others; by default it is
        /// refused
        totals: Option<Totals> = Totals::FORM,
        /// the names of rows of a table of nodes that are left out
        "skip" = SKIP,
        /// a generated graph; beside `file` or `pools`, only its edges count
        "generate" = Generate::FORM.such_as(&["{topology: barabasi_albert, nodes: 100, m: 2}"]),
        /// groups of identical nodes, each with a count and attributes; `generate` adds the edges
        pools: Vec<Pool> = Map(&by("names of pools", POOL, 1))
            .such_as(&["{small: {count: 20, cpu: 8}, large: {count: 5, cpu: 64}}"]) => read_pools,
        /// node attributes, sampled or listed
        "attributes" = Map(&by("attributes", overlay::OF_NODES, 0))
            .such_as(&["{type: {choice: [a, b]}, rank: {uniform_int: [0, 9]}}"]),
        /// edge attributes, sampled or listed
        "edge_attributes" = Map(&by("attributes", Overlay::FORM, 0))
            .such_as(&["{bw: {uniform_int: [50, 100]}}"]),
        /// a radio range: adds an edge between any two nodes whose `x` and `y` are at most this far
        /// apart; with `routes`, `z` counts too. 0 is no radio, and adds no edge. A table of nodes
        /// without `range`, `edges` or `generate` gets links by default
        range: Option<f64> = Number(0.0, f64::MAX).such_as(&["800"]),
        /// the seed of generated graphs and attributes; by default `run.seed`
        seed: Option<u64> = u64::FORM,
    }
    Some(&["nodes", "file", "generate", "pools"]);
    Without("nodes", &["file", "generate", "pools"]);
    Without("file", &["pools"]);
    With("edges", &["nodes", "file"]);
    With("skip", &["file"]);
    With("format", &["file"]);
    With("directed", &["file"]);
    With("keys", &["file"]);
    With("totals", &["file"]);
}

section! {
    /// The keys under which node-link JSON has its nodes, its edges and their ids.
    Keys("container.keys") {
        /// the list of nodes
        nodes = Text.or("nodes"),
        /// the list of edges; by default `links` or `edges`
        edges = Text,
        /// the name of a node, by default `id`; also for GML, such as `label`, and for the
        /// column of a table
        id = Text,
        /// the node at which an edge starts
        source = Text.or("source"),
        /// the node at which an edge ends
        target = Text.or("target"),
    }
}

/// The key `skip` of a section with a table of nodes.
pub const SKIP: Key = Form::List(&Form::Name("a row"), 1).such_as(&["[depot]"]);

const NODE: Form = declare! {
    /// The attributes of a container node.
    ("container.nodes", others: Value) {
        /// the node's type; `mapping` determines which request nodes it can host
        "type" = Value,
        /// its position; two or three coordinates become the attributes `x`, `y` and `z`
        "pos" = Any(&[Value, List(&f64::FORM, 2)]).such_as(&["[13.4, 52.5]"]),
    }
};

const LINK: Form = declare! {
    /// An edge with attributes.
    ("container.edges", others: Value) {
        /// the source node
        "from" = ContainerId::FORM.required(),
        /// the target node
        "to" = ContainerId::FORM.required(),
        /// whether paths take it only forwards, and validators count it as incoming at its end only
        "directed" = Boolean.or("false"),
    }
};

const POOL: Form = declare! {
    /// Nodes with the same attributes. Those of the pool `a` are called `a-0`, `a-1`, ...
    ("container.pools", others: Value) {
        /// the number of nodes
        "count" = Integer(1, Limits::DEFAULT.nodes as i128).required().such_as(&["20"]),
    }
};

/// The name of a pool, the number of its nodes, and their attributes by name.
type Pool = (String, u64, BTreeMap<String, Value>);

/// The most nodes of a container whose nodes move.
const MAX_MOVING_NODES: usize = 2_500;

/// Builds the graph; `None` when it cannot be built. Edges and values that are invalid are skipped.
///
/// Generators and distributions draw from the section's seed or else the run's.
/// If nodes move, a range links all of them, and their world says which links exist when.
pub fn read(at: &Cursor, run_seed: u64, nodes_move: bool) -> Option<BuiltContainer> {
    let source = Source::read(at)?;
    let seed = source.seed.unwrap_or(run_seed);
    let mut range = source.range;
    let own_seed = source.seed.unwrap_or(0);
    let mut builder = read_graph(at, source, seed).and_then(|builder| {
        if builder.is_empty() {
            at.fail("the container graph has no nodes", None)
        } else {
            Some(builder)
        }
    });
    let written = ["nodes", "pools"]
        .iter()
        .filter_map(|key| at.node.get(key))
        .flat_map(Node::entries);
    let unfit = written
        .flat_map(|(_, node)| node.entries())
        .filter(|(_, value)| value.content.value().is_none());
    let mut invalid_attributes: BTreeSet<String> =
        unfit.map(|(name, _)| name.text.clone()).collect();
    for attribute in at.get("attributes").iter().flat_map(Cursor::each_entry) {
        if attribute
            .strictly(|at| lay(at, builder.as_mut(), seed))
            .is_none()
        {
            invalid_attributes.insert(attribute.key().to_owned());
        }
    }
    let mut builder = builder?;
    if nodes_move && builder.len() > MAX_MOVING_NODES {
        return at.on_key().fail(
            format!(
                "too many robots for a mission: {}, the limit is {MAX_MOVING_NODES}",
                builder.len()
            ),
            "any two robots may meet, so memory grows with the square of their number",
        );
    }
    let mut projection = None;
    let mut locator = None;
    if at.document().has("routes") {
        super::routes::clock::Clock::of(at).convert_shifts(&mut builder);
        super::routes::fleet::fill_capacities(at, &mut builder);
        super::routes::fleet::convert_max_length(at, &mut builder);
        if super::routes::travel::is_given(at) {
            locator = Some(super::routes::travel::read(at, &mut builder)?);
        }
        projection = super::routes::places::place_robots(at, locator.as_ref(), &mut builder)?;
    }
    let given_edges = builder.edges().len();
    let default_links = links::add_default(at, &mut builder, own_seed);
    let has_place = |node| Place::of(builder.attributes_of(node)).is_some();
    if default_links == Some(DefaultLinks::UnlimitedRange) && builder.nodes().all(has_place) {
        range = Some(f64::MAX);
    }
    if let Some((at, range)) = at.get("range").zip(range)
        && !["x", "y"].iter().any(|it| invalid_attributes.contains(*it))
    {
        link_within_range(&at, &mut builder, range, nodes_move);
    }
    for attribute in at
        .get("edge_attributes")
        .iter()
        .flat_map(Cursor::each_entry)
    {
        attribute.strictly(|at| lay_on_edges(at, &mut builder, seed));
    }
    let container = builder.build();
    super::comparable::warn_about_lookalikes(&container, at);
    let has_latencies = || {
        container
            .edges()
            .iter()
            .any(|edge| edge.attributes.contains_key("latency"))
    };
    if !at
        .document()
        .get("network")
        .is_some_and(|network| network.has("latency"))
        && has_latencies()
    {
        let how = "it is used only with `network: {latency: {attribute: latency}}`";
        at.context.warn(format!(
            "{}: edges have the attribute `latency`, but {how}",
            at.path()
        ));
    }
    Some(BuiltContainer {
        invalid_attributes,
        seed,
        given_edges,
        range,
        default_links,
        projection,
        locator,
        ..container.into()
    })
}

fn read_graph(at: &Cursor, source: Source, seed: u64) -> Option<ContainerBuilder> {
    if let Some(path) = source.file {
        let file = GraphFile {
            path,
            format: source.format,
            options: Options {
                directed: source.directed,
                keys: source.keys,
                totals: source.totals,
                ..Options::default()
            },
        };
        let mut builder = file.import(at)?.builder;
        if let Some(generate) = at.get("generate") {
            links::add_generated(&generate, &mut builder, seed)?;
        }
        add_listed_edges(at, &mut builder);
        return Some(builder);
    }
    if let Some(mut builder) = source.nodes {
        add_listed_edges(at, &mut builder);
        return Some(builder);
    }
    let nodes = || {
        source
            .pools
            .iter()
            .flat_map(|pool @ (_, count, _)| (0..*count).map(move |number| (pool, number)))
    };
    let names = nodes()
        .map(|((name, ..), number)| format!("{name}-{number}"))
        .collect_vec();
    let mut builder = ContainerBuilder::default();
    match at.get("generate") {
        Some(generate) => builder = topology::generate(&generate, names, seed)?,
        None if names.is_empty() => return None,
        None => {
            for name in names {
                builder.node(name);
            }
        }
    }
    for (node, ((.., attributes), _)) in builder.nodes().zip(nodes()) {
        for (name, value) in attributes {
            builder.attribute(node, name, value.clone());
        }
    }
    Some(builder)
}

fn add_listed_edges(at: &Cursor, builder: &mut ContainerBuilder) {
    let at = Cursor {
        nodes: Some(builder.names()),
        ..*at
    };
    let edges = at
        .get("edges")
        .iter()
        .flat_map(Cursor::items)
        .filter_map(|item| read_edge(&item))
        .collect_vec();
    for edge in edges {
        builder.edge(edge);
    }
}

/// Adds an edge between any two nodes within range that have none yet.
fn link_within_range(
    at: &Cursor,
    builder: &mut ContainerBuilder,
    range: f64,
    nodes_move: bool,
) -> Option<()> {
    if range == 0.0 {
        // There is no radio, even for nodes at the same place.
        return Some(());
    }
    let mut points = Vec::with_capacity(builder.len());
    for node in builder.nodes() {
        let coordinate = |name| Container::attribute(builder, node, name)?.number();
        let Some((x, y)) = coordinate("x").zip(coordinate("y")) else {
            let name = quoted(builder.name(node));
            let axis = if coordinate("x").is_none() { "x" } else { "y" };
            if let Some(value) = Container::attribute(builder, node, axis)
                && let Some(table) = at.context.tables.borrow().get("container")
            {
                let found = super::resources::described(value);
                let message = format!("found {found}, expected a number");
                at.report(table.diagnostic(builder.name(node), axis, &message, None)?);
                return None;
            }
            let hint = node_table::missing_column(at, "container", axis);
            return at.fail(
                format!("a range needs the position of every node, but {name} has none"),
                hint.as_deref().unwrap_or("give it the numbers `x` and `y`"),
            );
        };
        points.push([x, y]);
    }

    if nodes_move {
        // Any two of them may meet.
        points.fill(Default::default());
    }
    let linked: BTreeSet<_> = builder
        .edges()
        .iter()
        .map(|edge| (edge.from.min(edge.to), edge.from.max(edge.to)))
        .collect();
    let max = at.context.limits.edges;
    let too_many = || {
        at.fail(
            format!("too many edges: the limit is {max}"),
            "use a shorter range",
        )
    };
    if has_more_pairs_than(&points, range, max) {
        return too_many();
    }
    let has_heights =
        !nodes_move && at.document().has("routes") && builder.values("z").next().is_some();
    for (from, to) in within_range(&points, range).filter(|pair| !linked.contains(pair)) {
        let place = |node: ContainerId| {
            let [x, y] = points[node.index()];
            let z = Container::attribute(builder, node, "z").and_then(Value::number);
            let z = z.unwrap_or(0.0);
            Place::new(x, y, z)
        };
        if has_heights && place(from).distance(place(to)) > range {
            continue;
        }
        if builder.edges().len() as u64 >= max {
            // The listed edges have made the difference.
            return too_many();
        }
        builder.undirected(from, to);
    }
    Some(())
}

fn read_pools(at: &Cursor) -> Option<Vec<Pool>> {
    let pools: Vec<Pool> = at.read_entries(|pool| {
        let count = pool.declared_fields()?.field("count");
        let attributes = pool.attributes().collect();
        Some((pool.key().to_owned(), count?, attributes))
    })?;
    match (
        pools.iter().map(|(_, count, _)| count).sum::<u64>(),
        at.context.limits.nodes,
    ) {
        (nodes, max) if nodes > max => {
            at.fail(format!("too many nodes: {nodes}, the limit is {max}"), None)
        }
        _ => Some(pools),
    }
}

/// Reads the name of a format of graph files.
pub fn read_format(at: &Cursor) -> Option<Format> {
    Format::from_name(at.word()?)
}

/// The graph file that a section names, and how to read it.
pub struct GraphFile {
    /// As it is written: relative to the scenario.
    pub path: String,
    /// `None` infers it from the extension.
    pub format: Option<Format>,
    pub options: Options,
}

impl GraphFile {
    /// Reads the file of the section at `at`. Diagnostics without a place in the graph file are
    /// reported where the scenario names it; the others where they are.
    pub fn import(&self, at: &Cursor) -> Option<Imported> {
        let path = &self.path;
        let format = self
            .format
            .or_else(|| Format::from_extension(Path::new(path)));
        if let Some(keys) = at.get("keys") {
            let has_only_id = keys.each_entry().all(|entry| entry.key() == "id");
            match format {
                None | Some(Format::NodeLinkJson) => {}
                Some(Format::Gml | Format::GraphMl | Format::Csv) if has_only_id => {}
                Some(_) => keys.on_key().refuse(
                    "`keys` applies only to the format `node_link`, and `keys.id` also to `gml`, \
                     `graphml` and `csv`",
                    None,
                ),
            }
        }
        let mut options = self.options.clone();
        // Earlier releases had no such limits, and what they stored must open.
        options.limits = if at.context.is_stored {
            Limits::NONE
        } else {
            at.context.limits
        };
        if format == Some(Format::Csv) {
            options.has_routes = at.document().has("routes");
            options.mentioned = mentions::of(at.document().node);
            options.overlaid = overlay::given(at);
            options.skip = at.optional("skip", Cursor::all).unwrap_or_default();
        }
        let file = at.context.file(path);
        match import::read(&file, format, &options) {
            Ok(mut imported) => {
                if !imported.rows.is_empty() {
                    let table = NodeTable::new(file, &mut imported, options.skip);
                    let mut tables = at.context.tables.borrow_mut();
                    tables.insert(at.key().to_owned(), table);
                } else if let Some(skip) = at.get("skip") {
                    skip.on_key()
                        .refuse("`skip` applies only to a table of nodes", None);
                } else if format == Some(Format::Csv) {
                    let edges = imported.builder.edges().len();
                    let line = node_table::description::of_edges(edges, &imported.headings);
                    at.context.describe_table(&file, &line);
                }
                for warning in &imported.warnings {
                    at.context.warn(format!("{path}: {warning}"));
                }
                Some(imported)
            }
            Err(found) => {
                let file = at.get("file")?;
                for diagnostic in found {
                    file.report(diagnostic);
                }
                None
            }
        }
    }
}

fn read_nodes(at: &Cursor) -> Option<ContainerBuilder> {
    let max = at.context.limits.nodes;
    let count = at.node.entries().len();
    if count as u64 > max && !at.context.is_stored {
        return at.fail(format!("too many nodes: {count}, the limit is {max}"), None);
    }
    let mut builder = ContainerBuilder::default();
    for entry in at.entries()? {
        let node = builder.node(entry.key());
        for attribute in entry.each_entry() {
            if attribute.key() == POSITION && attribute.is_list() {
                for (axis, coordinate) in read_position(&attribute).unwrap_or_default() {
                    builder.attribute(node, &axis, coordinate);
                }
            } else if let Some(value) = attribute.value() {
                builder.attribute(node, attribute.key(), value);
            }
        }
    }
    Some(builder)
}

/// Reads the coordinates of a `pos` as the attributes `x`, `y` and `z`.
pub fn read_position(at: &Cursor) -> Option<Vec<(String, Value)>> {
    at.all::<f64>()?;
    position::named(at.all()?, |axis| at.sibling(axis).is_some()).or_else(|| {
        let message = "expected two or three coordinates, on a node without `x`, `y` and `z`";
        at.fail(message, None)
    })
}

fn read_edge(at: &Cursor) -> Option<Edge> {
    if at.is_list() {
        let (from, to) = at.both(ContainerId::read)?;
        return Some(Edge {
            from,
            to,
            directed: false,
            attributes: Default::default(),
        });
    }
    let at = at.declared_fields()?;
    let from = at.field("from");
    let to = at.field("to");
    let attributes = BTreeMap::from_iter(at.attributes()).into();
    Some(Edge {
        directed: at.field("directed")?,
        from: from?,
        to: to?,
        attributes,
    })
}
