//! Request graphs as jobs. Each graph is a kind of its own, of which one job arrives.
//!
//! An attribute of a node or an edge that is named like a resource is the demand for it, unless
//! `demand` gives one. `only` lists the container nodes that may run a node, and `type` names
//! their type. The `latency` of an edge limits that of its path.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::model::{
    Composition, CompositionCondition, Condition, Edge, Enforce, Request, RequestEdge, RequestId,
    RequestNode, TYPE_ATTRIBUTE,
};
use huddle_problem::workload::{Demand, Kind, Resource};

use super::kind::{TooManyTasks, count_tasks};
use super::table::JobList;
use crate::context::Context;
use crate::import::Imported;
use crate::schema::duration;
use crate::schema::links::LinkTerms;
use crate::schema::prelude::*;
use crate::schema::request::MAX_REQUEST_NODES;
use crate::schema::request::attributes::not_for_tasks;
use crate::schema::request::file::LATENCY;

const DEMAND: &str = "demand";
const ONLY: &str = "only";

/// What a scenario says about all of its request graphs.
pub struct GraphTerms<'a> {
    pub node_resources: &'a [Resource],
    pub link_resources: Vec<Resource>,
    links: &'a LinkTerms,
    container: &'a Container,
    /// The types that container nodes have or may get, by their text.
    types: BTreeMap<String, Vec<Value>>,
    context: &'a Context<'a>,
    apart: bool,
}

/// Why a graph is not a valid request.
#[derive(Debug, thiserror::Error)]
pub enum GraphError {
    #[error("the request has {0} nodes, the limit is {MAX_REQUEST_NODES}")]
    TooManyNodes(usize),
    #[error(transparent)]
    TooManyTasks(#[from] TooManyTasks),
    #[error("{message}")]
    Invalid {
        /// Where it is in node-link data, such as `edges[2].bw`.
        field: String,
        message: String,
        hint: Option<String>,
    },
}

/// A node or an edge of a graph, with all its keys.
struct Element<'g> {
    /// `nodes` or `edges`.
    list: &'static str,
    position: usize,
    keys: BTreeMap<&'g str, Cow<'g, Node>>,
}

impl<'a> GraphTerms<'a> {
    /// `at` is the section `workload`.
    pub fn of(at: &Cursor<'a>) -> Option<Self> {
        let of_links = |name: &Arc<str>| Resource {
            name: Arc::clone(name),
            in_units: false,
        };
        let links = at.links?;
        Some(Self {
            node_resources: at.resources?,
            link_resources: links.resources.iter().map(of_links).collect(),
            links,
            container: at.container()?,
            types: at.types()?.possible(&at.document()),
            context: at.context,
            apart: at.field("apart")?,
        })
    }

    /// Adds the kind of a graph to a list, and returns its position.
    pub fn add(&self, imported: &Imported, list: &mut JobList) -> Result<u32, GraphError> {
        let graph = &imported.builder;
        if graph.len() > MAX_REQUEST_NODES {
            return Err(GraphError::TooManyNodes(graph.len()));
        }
        count_tasks(&mut list.tasks, graph.len())?;
        let number = list.kinds.len();
        let mut kind = Kind {
            // A stream can have millions of small kinds, which must take no spare capacity.
            request: Request {
                nodes: Vec::with_capacity(graph.len()),
                edges: Vec::with_capacity(graph.edges().len()),
            },
            demands: Vec::with_capacity(graph.len()),
            ..Kind::single(&format!("request-{number}"), [])
        };
        for (node, element) in graph.nodes().zip(Element::nodes(imported)) {
            kind.demands
                .push(element.demand(self.node_resources, self.context)?);
            kind.request
                .nodes
                .push(self.task(graph.name(node), &element)?);
        }
        for (edge, element) in graph.edges().iter().zip(Element::edges(imported)) {
            let wanted = self.edge(edge, &element)?;
            let back = if edge.directed {
                None
            } else {
                self.links.way_back(&wanted)
            };
            kind.request.edges.push(wanted);
            kind.request.edges.extend(back);
        }
        if self.apart && graph.len() > 1 {
            let condition = CompositionCondition {
                nodes: kind.request.ids().collect(),
                composition: Composition::Diff,
                enforce: Enforce::Hard,
            };
            kind.conditions.push(Condition::Composition(condition));
        }
        list.kinds.push(kind);
        Ok(number as u32)
    }

    fn task(&self, name: &str, node: &Element) -> Result<RequestNode, GraphError> {
        let mut task = RequestNode {
            name: name.into(),
            kind: Value::text(""),
            ..RequestNode::default()
        };
        for (&key, value) in &node.keys {
            match key {
                DEMAND => {}
                ONLY => task.only = Some(Arc::new(self.only(node, value)?)),
                TYPE_ATTRIBUTE => {
                    task.kind = node.scalar(key, value)?;
                    let text = task.kind.to_string();
                    let Some(fits) = self.types.get(&text) else {
                        let message = format!("no container node has the type {}", quoted(&text));
                        let hint = self
                            .context
                            .hint(&text, self.types.keys().map(String::as_str));
                        return Err(node.error(key, message, hint));
                    };
                    task.fits.clone_from(fits);
                }
                _ => {
                    if let Some(why) = not_for_tasks(key) {
                        let message = format!("the tasks of a job do not take `{key}`");
                        return Err(node.error(key, message, Some(why.to_owned())));
                    }
                    task.attributes
                        .insert(key.to_owned(), node.scalar(key, value)?);
                }
            }
        }
        Ok(task)
    }

    /// The container nodes that a name or a list of names stands for.
    fn only(&self, node: &Element, names: &Node) -> Result<BTreeSet<ContainerId>, GraphError> {
        let names = match &names.content {
            Content::List(items) if items.is_empty() => {
                return Err(node.error(
                    ONLY,
                    "found an empty list, expected container nodes",
                    None,
                ));
            }
            Content::List(items) => items,
            _ => std::slice::from_ref(names),
        };
        let find = |name| {
            let name = node.scalar(ONLY, name)?.to_string();
            self.container.find(&name).ok_or_else(|| {
                let hint = self.context.hint(&name, self.container.names().iter());
                node.error(
                    ONLY,
                    format!("unknown container node {}", quoted(&name)),
                    hint,
                )
            })
        };
        names.iter().map(find).collect()
    }

    fn edge(&self, ends: &Edge, edge: &Element) -> Result<RequestEdge, GraphError> {
        let mut wanted = RequestEdge::plain(RequestId(ends.from.0), RequestId(ends.to.0));
        wanted.link_cost.clone_from(&self.links.cost);
        if edge
            .keys
            .keys()
            .any(|key| *key == DEMAND || self.is_link_resource(key))
        {
            wanted.demand = edge.demand(&self.link_resources, self.context)?;
        }
        if let Some(limit) = edge.keys.get(LATENCY)
            && !self.is_link_resource(LATENCY)
        {
            let limit = match limit.entries() {
                [(key, most)] if key.text == "at_most" => most,
                _ => limit,
            };
            let Some(text) = limit.text() else {
                let message = format!(
                    "found {}, expected a duration with a unit",
                    limit.describe()
                );
                let hint = r#"write `"10ms"` or `{"at_most": "10ms"}`"#;
                return Err(edge.error(LATENCY, message, Some(hint.to_owned())));
            };
            let limit = duration::parse(text).map_err(|why| edge.error(LATENCY, why, None))?;
            wanted.max_latency = Some(limit);
        }
        Ok(wanted)
    }

    fn is_link_resource(&self, name: &str) -> bool {
        self.link_resources.iter().any(|it| *it.name == *name)
    }

    /// The keys of the edges of a graph that are neither demands nor limits.
    pub fn unused_edge_attributes<'g>(&self, imported: &'g Imported) -> BTreeSet<&'g str> {
        let edges = imported.builder.edges().iter();
        let names = edges.flat_map(|it| it.attributes.keys());
        let nested = imported.nested_of_edges.iter().map(|(_, key, _)| key);
        let is_unused =
            |name: &&str| ![DEMAND, LATENCY].contains(name) && !self.is_link_resource(name);
        names
            .chain(nested)
            .map(String::as_str)
            .filter(is_unused)
            .collect()
    }
}

impl<'g> Element<'g> {
    fn nodes(imported: &'g Imported) -> Vec<Self> {
        let graph = &imported.builder;
        let mut nodes = Self::list("nodes", graph.len());
        for name in graph.attributes() {
            for (node, value) in graph.values(name) {
                nodes[node.index()]
                    .keys
                    .insert(name, Cow::Owned(Node::new(value.into())));
            }
        }
        for (node, key, value) in &imported.nested {
            nodes[node.index()].keys.insert(key, Cow::Borrowed(value));
        }
        nodes
    }

    fn edges(imported: &'g Imported) -> Vec<Self> {
        let all = imported.builder.edges();
        let mut edges = Self::list("edges", all.len());
        for (element, edge) in edges.iter_mut().zip(all) {
            for (name, value) in edge.attributes.iter() {
                element
                    .keys
                    .insert(name, Cow::Owned(Node::new(value.into())));
            }
        }
        for (edge, key, value) in &imported.nested_of_edges {
            edges[*edge].keys.insert(key, Cow::Borrowed(value));
        }
        edges
    }

    fn list(list: &'static str, count: usize) -> Vec<Self> {
        let element = |position| Self {
            list,
            position,
            keys: BTreeMap::new(),
        };
        (0..count).map(element).collect()
    }

    /// What it needs of each of these resources.
    fn demand(&self, resources: &[Resource], context: &Context) -> Result<Demand, GraphError> {
        let stated = self.keys.get(DEMAND);
        if let Some(stated) = stated {
            let Content::Map(entries) = &stated.content else {
                let message = format!("found {}, expected amounts by resource", stated.describe());
                return Err(self.error(DEMAND, message, None));
            };
            let known = resources.iter().map(|resource| &*resource.name);
            if let Some((key, _)) = entries
                .iter()
                .find(|(key, _)| !known.clone().contains(&&*key.text))
            {
                let message = format!("unknown resource of {}: {}", self.list, quoted(&key.text));
                return Err(self.error(DEMAND, message, context.hint(&key.text, known)));
            }
        }

        let mut demand = Demand::new();
        for resource in resources {
            let name = &*resource.name;
            let attribute = self.keys.get(name).map(|value| &**value);
            let Some(value) = stated.and_then(|stated| stated.get(name)).or(attribute) else {
                demand.push(0);
                continue;
            };
            let value = self.scalar(name, value)?;
            let amount = resource.demand(value.number().unwrap_or(f64::NAN));
            demand.push(amount.map_err(|reason| {
                let found = match &value {
                    Value::Text(text) => format!("{}, which is a string", quoted(text)),
                    _ => quoted(&value.to_string()),
                };
                self.error(name, format!("invalid demand {found}: {reason}"), None)
            })?);
        }
        Ok(demand)
    }

    /// What it has under a key, which must be a single value.
    fn scalar(&self, key: &str, value: &Node) -> Result<Value, GraphError> {
        value.content.value().ok_or_else(|| {
            self.error(
                key,
                format!("found {}, expected a single value", value.describe()),
                None,
            )
        })
    }

    fn error(&self, key: &str, message: impl ToString, hint: Option<String>) -> GraphError {
        GraphError::Invalid {
            field: format!("{}[{}].{key}", self.list, self.position),
            message: message.to_string(),
            hint,
        }
    }
}
