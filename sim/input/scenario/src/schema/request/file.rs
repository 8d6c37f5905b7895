//! A request that is read from a graph file.
//!
//! The graph becomes the `nodes` and `edges` that a scenario would have in its place. So one reader
//! checks both, and every key of a request node can be in a file.

use huddle_problem::model::{ContainerBuilder, TYPE_ATTRIBUTE};

use super::attributes;
use crate::schema::container::{self, GraphFile};
use crate::schema::overlay;
use crate::schema::prelude::*;
use crate::tree::{self, Mark};

/// The keys under which a list or a mapping must not be left out: it has a meaning there, or is a
/// mistake that would change the result.
pub const NESTED: &[&str] = &[
    "demand", "scores", "only", "latency", "type", "earliest", "latest", "duration", "reserve",
    "robots",
];

/// The key of a request edge that limits the latency of its path.
pub const LATENCY: &str = "latency";

/// The `nodes` and `edges` of the file that the section at `at` names. Diagnostics on them point at
/// the name of the file.
pub fn read(at: &Cursor) -> Option<Node> {
    let source = GraphFile {
        path: at.field::<Option<String>>("file")??,
        format: at.field_by("format", container::read_format)?,
        options: crate::import::Options {
            keys: at.field("keys")?,
            nested: NESTED,
            // As in a scenario, an edge leads from its first end to its second.
            directed: true,
            is_request: true,
            totals: at.field("totals")?,
            ..Default::default()
        },
    };
    let imported = source.import(at)?;
    let mut graph = imported.builder;
    let file = at.get("file")?;
    give_types(at, &file, &mut graph)?;
    if at.document().has("routes")
        && at.context.tables.borrow().contains_key(at.key())
        && let Some(depot) = graph
            .names()
            .iter()
            .find(|it| it.eq_ignore_ascii_case("depot"))
    {
        at.context.warn(format!(
            "request: the row `{depot}` is a task; `skip: [{depot}]` leaves it out"
        ));
    }
    let resources = &at.links?.resources;
    let attributes = graph.edges().iter().flat_map(|edge| edge.attributes.keys());
    let is_resource = |name: &str| resources.iter().any(|resource| **resource == *name);
    let unread: Vec<_> = attributes
        .filter(|name| !is_resource(name) && *name != LATENCY)
        .unique()
        .collect();
    for name in &unread {
        if let Some((message, hint)) = misspelt_key_of_edge(name, resources.iter().map(|it| &**it))
        {
            return file.fail(message, Some(hint));
        }
    }
    if let Some(name) = unread.first() {
        at.context.warn(format!(
            "{}: attributes of request edges, such as {}, are left out unless they are `latency` or \
             named like a resource of edges",
            source.path,
            quoted(name)
        ));
    }

    let mut nodes = vec![Vec::new(); graph.len()];
    for name in graph.attributes() {
        for (node, value) in graph.values(name) {
            nodes[node.index()].push((name.to_owned(), Node::new(value.into())));
        }
    }
    for (node, key, value) in imported.nested {
        nodes[node.index()].push((key, value));
    }
    let nodes = graph.names().iter().zip(nodes.into_iter().map(Node::map));
    let name = |node| Node::new(Content::Text(graph.name(node).to_owned()));
    let mut nested = vec![Vec::new(); graph.edges().len()];
    for (edge, key, value) in imported.nested_of_edges {
        nested[edge].push((key, value));
    }
    let edges = graph.edges().iter().zip(nested).map(|(edge, mut fields)| {
        fields.push(("from".to_owned(), name(edge.from)));
        fields.push(("to".to_owned(), name(edge.to)));
        fields.push((
            "directed".to_owned(),
            Node::new(Content::Boolean(edge.directed)),
        ));
        let mut demands = Vec::new();
        for (name, value) in edge.attributes.iter() {
            if is_resource(name) {
                demands.push((name.clone(), Node::new(value.into())));
            } else if name == LATENCY {
                fields.push((name.clone(), Node::new(value.into())));
            }
        }
        if !demands.is_empty() {
            fields.push(("demand".to_owned(), Node::map(demands)));
        }
        Node::map(fields)
    });
    let mut section = Node::map([
        ("nodes", Node::map(nodes)),
        ("edges", Node::new(Content::List(edges.collect()))),
    ]);
    locate(&mut section, file.mark);
    Some(section)
}

/// A message and a hint if an unread attribute of a request edge was meant as a demand or a limit.
pub fn misspelt_key_of_edge<'n>(
    name: &str,
    resources: impl Iterator<Item = &'n str>,
) -> Option<(String, String)> {
    let meant = crate::schema::formula::misspelt(name, resources.chain([LATENCY, "demand"]))?;
    Some((
        format!(
            "nothing reads the attribute {} of request edges",
            quoted(name)
        ),
        format!(
            "did you mean {}? If not, remove or rename it",
            quoted(meant)
        ),
    ))
}

/// A request node cannot be read without a type, so `attributes.type` comes before all others.
fn give_types(at: &Cursor, file: &Cursor, graph: &mut ContainerBuilder) -> Option<()> {
    if let Some(overlays) = at.get("attributes")
        && let Some(overlay) = overlays.get(TYPE_ATTRIBUTE)
    {
        overlay::lay(&overlay, Some(graph), attributes::seed(at))?;
    }
    match graph.nodes().find(|node| graph.kind(*node).is_none()) {
        None => Some(()),
        Some(node) => file.fail(
            format!("the node {} has no `type`", quoted(graph.name(node))),
            "`attributes: {type: {constant: task}}` under `request` gives all nodes one",
        ),
    }
}

/// Makes diagnostics on any part of a node point at one place.
pub fn locate(node: &mut Node, mark: Mark) {
    node.mark = mark;
    match &mut node.content {
        Content::List(items) => {
            for item in items {
                locate(item, mark);
            }
        }
        Content::Map(entries) => {
            for (tree::Key { mark: of_key, .. }, value) in entries {
                *of_key = mark;
                locate(value, mark);
            }
        }
        _ => {}
    }
}
