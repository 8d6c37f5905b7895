//! The sections `request` and `mapping`: the nodes that are bid on, and which container types fit
//! each.

pub mod attributes;
pub mod file;
pub mod reserves;
mod scores;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{
    Composition, CompositionCondition, Condition, Demand, DemandSpec, Enforce,
};
use huddle_problem::model::{Request, RequestEdge, RequestId, RequestNode};
use huddle_problem::plan::faults::{Faults, RequestChange};
use indexmap::{IndexMap, IndexSet};

use super::event::time_of;
use super::links;
use super::lookup::{NODE_LIST, VALUES, read_listed};
use super::prelude::*;
use crate::context::FieldLocation;
use crate::import::matrix::{Layout, Repeats};
use crate::import::{Format, Keys, Totals};

/// The container types that fit each request type, which is found by its text.
pub type Mapping = IndexMap<String, Vec<Value>>;

/// The section `mapping`.
/// With an empty list, nodes of that type stay unstitched.
pub const MAPPING: Form = Form::Map(&by(
    "request types",
    Form::Any(&[Form::Value, Form::List(&Form::Value, 0)]),
    0,
));

/// The `mapping` of a job. A task without container types would run anywhere, so no list is empty.
pub const TASK_MAPPING: Form =
    Form::Map(&by("request types", Form::Any(&[Form::Value, VALUES]), 0));

/// The section `request`.
pub const REQUEST: Form = declare! {
    /// The graph whose nodes are bid on: written here, or read from a file.
    ("request") {
        "nodes" = NODES,
        "edges" = EDGES,
        /// a graph file, relative to the scenario; its nodes have the keys of `request.nodes`
        "file" = Text.such_as(&["graphs/tasks.json"]),
        /// the file format; by default inferred from the extension
        "format" = Word(Format::NAMES),
        /// the keys of node-link JSON, if the file does not use those of networkx; for a table, its
        /// column of ids; for GML and GraphML, the attribute with the names of nodes
        "keys" = Keys::FORM.such_as(&["{id: name}"]),
        /// a CSV table of scores, relative to the scenario: a row for each container node and a
        /// column for each request node, or a row for each bid. Without `nodes` or `file`, it also
        /// gives the request nodes
        "scores" = Text.such_as(&["values.csv"]),
        /// how that table is laid out, where it does not show that itself
        "layout" = Layout::FORM.such_as(&["{header: false}"]),
        /// what becomes of a row or a column of a table that may be the sum of the others; by default it is
        /// refused
        "totals" = Totals::FORM,
        /// which of several bids of one bidder on one lot counts, in a list of bids; `last` is the
        /// last row; by default they are refused
        "repeats" = Repeats::FORM,
        /// the names of rows of a table of nodes that are left out
        "skip" = super::container::SKIP,
        /// node attributes, sampled or listed; each replica gets its own value
        "attributes" = Map(&by("attributes", super::overlay::OF_NODES, 0))
            .such_as(&["{x: {uniform: [0, 100]}, cpu: {uniform_int: [1, 4]}}"]),
        /// the seed of sampled attributes; by default `container.seed`, or else `run.seed`
        "seed" = u64::FORM,
        /// all or nothing: whether a stitching must be complete or empty; `optional` nodes may be
        /// left out of a complete one
        "together" = Boolean.or("false"),
    }
    Some(&["nodes", "file", "scores"]);
    Without("nodes", &["file"]);
    With("edges", &["nodes"]);
    With("format", &["file"]);
    With("keys", &["file"]);
    With("layout", &["scores"]);
    With("repeats", &["scores"]);
    With("skip", &["file"]);
    With("totals", &["file", "scores"]);
    With("seed", &["attributes"]);
};

shared_keys! {
    /// the request nodes and their types
    pub NODES: "nodes" = Form::Map(&by("node names", NODE.form, 1)).such_as(&["{x: {type: t1}, y: {type: t2}}"]),
    /// the edges; one with a `demand`, a `latency` or a `link_cost` is stitched to a path
    pub EDGES: "edges" = Form::List(&Form::Any(&[Form::Pair(&NODE_NAME), WrittenEdge::FORM]), 0)
        .such_as(&["[[x, y], {from: y, to: z, latency: {at_most: 10ms}}]", "[{from: x, to: y, demand: {bw: 20}}]"]),
    /// the number of replicas: `web` becomes `web-1`, `web-2` and so on, and refers to all of them
    /// elsewhere
    pub REPLICAS: "replicas" = Form::Integer(1, MAX_REQUEST_NODES as i128).such_as(&["3"]),
    /// its position; two or three coordinates become the attributes `x`, `y` and `z`
    pub POS: "pos" = Form::Any(&[Form::Value, Form::List(&f64::FORM, 2)]).such_as(&["[300, 90]"]),
}

/// A request node without its name, type and attributes.
pub const NODE: Reader<RequestNode> = reader! {
    /// A request node. Any other key is an attribute, which formulas read as `request.NAME`; a
    /// duration counts in seconds. An attribute that is named like a resource is the demand for it,
    /// unless `demand` gives one.
    RequestNode("request.nodes", others: Value) {
        /// a key of the mapping
        "type" = Value.required(),
        // The largest score is `Credits::LIMIT`.
        /// its value to individual container nodes, in credits; 1 for all other compatible nodes.
        /// `forbidden` rules a node out
        scores = Map(&by("container nodes", Any(&[Number(-1e9, 1e9), Word(&[FORBIDDEN])]), 0)).such_as(&["{A: 5, B: 2.5}"]) => read_scores,
        /// its demand for each of the `resources`: a number, a formula, or a table by container
        /// node; a node that is missing from the table cannot take it. A plain number is the demand
        /// for the only resource
        demand = DemandSpec::FORM
            .such_as(&["{cpu: 2, gpu: 0.5}", "{hours: request.work / speed}", "{hours: {A: 8, B: 15}}"])
            => DemandSpec::read,
        /// the only container nodes that may take it, if their type fits; a text such as `A|B` lists
        /// several
        only = Any(&[ContainerId::FORM, NODE_LIST]).such_as(&["[A, B]"]) => read_only,
        /// whether it is never left out in favour of request nodes that are not required
        "required" = Boolean.or("false"),
        /// whether it is stitched only if that raises the welfare; a stitching is complete without
        /// it
        "optional" = Boolean.or("false"),
        /// the lowest bid that its owner accepts: 50 for a sale, -45 for a purchase of at most 45.
        /// The node adds its credits less this to the welfare, and a stitching is complete without it
        "reserve" = Number(-1e9, 1e9).such_as(&["50", "-45"]),
        /// in a `mission`, the team that it needs at once: a number of robots, or a number for each
        /// type. In a table, types are the columns `robots.TYPE`
        "robots" = Any(&[Value, Map(&by("container types", Integer(0, u32::MAX as i128), 1))])
            .such_as(&["3", "{drone: 1, rover: 2}"]),
        "pos" = POS,
        "replicas" = REPLICAS,
        ..RequestNode::default()
    }
};

section! {
    /// An edge with a demand or a limit. It is stitched to a path from the container node of `from`
    /// to that of `to`, which takes directed container edges only forwards.
    struct WrittenEdge("request.edges") {
        /// the request node at its start
        from: Vec<RequestId> = NODE_NAME.required() => read_named,
        /// the request node at its end
        to: Vec<RequestId> = NODE_NAME.required() => read_named,
        /// what it takes of each link on its path, for each of the `resources` of edges
        demand: Demand = links::DEMAND.such_as(&["{bw: 20}"]) => links::read_demand,
        /// the limit on the latency of its path; a random latency counts with its upper bound
        latency: Option<Nanos> = Any(&[Duration, LIMIT]).such_as(&["10ms", "{at_most: 10ms}"]) => read_limit,
        /// if not, it also needs a path back, where container edges are directed or latencies
        /// differ by direction
        directed: bool = Boolean.or("true"),
    }
}

fn read_limit(at: &Cursor) -> Option<Nanos> {
    if at.is_mapping() {
        at.declared_fields()?.field("at_most")
    } else {
        at.duration()
    }
}

const LIMIT: Form = declare! {
    /// A limit on a latency.
    ("request.edges.latency") {
        /// the maximum latency
        "at_most" = Duration.required().such_as(&["10ms"]),
    }
};

/// The score that rules a container node out.
const FORBIDDEN: &str = "forbidden";

/// A name of a request node.
pub const NODE_NAME: Form = Form::Name("a request node");

/// The maximum number of request nodes of a scenario: bids number them in 16 bits.
pub const MAX_REQUEST_NODES: usize = u16::MAX as usize;

/// The maximum number of container types that fit request nodes, summed over all nodes: each node
/// has its own list.
const MAX_MAPPED_TYPES: usize = 5_000_000;

/// The maximum number of attributes and scores of all request nodes: each replica has its own.
pub const MAX_VALUES: usize = 10_000_000;

/// The maximum number of edges of a request, and the most request nodes in all conditions together.
/// Copies can make many from few words.
pub const MAX_RELATED: usize = 5_000_000;

/// The names of request nodes.
#[derive(Clone, Default)]
pub struct RequestNames {
    /// By position.
    pub names: IndexSet<String>,
    /// Names that stand for several replicas, with their number.
    pub copies: BTreeMap<String, u32>,
}

impl RequestNames {
    /// The same with the numbers of replicas that the last change of the request leaves. A node
    /// that is gone by then keeps its first number.
    pub fn at_the_end(&self, faults: &Faults) -> Self {
        let mut names = self.clone();
        let last = faults.requests().last().map(|change| &change.request);
        let is_there = |copy: &String| {
            last.zip(self.names.get_index_of(copy))
                .is_some_and(|(last, node)| last.nodes[node].is_requested())
        };
        for (name, count) in &mut names.copies {
            if let left @ 1.. = replica_names(name, Some(u32::MAX))
                .take_while(is_there)
                .count()
            {
                *count = left as u32;
            }
        }
        names
    }
}

/// The request nodes that a value names, or a diagnostic.
pub fn read_named(at: &Cursor) -> Option<Vec<RequestId>> {
    Some(resolve(&at.name()?, at))
}

/// The request nodes of that name; none after a diagnostic.
pub fn resolve(name: &str, at: &Cursor) -> Vec<RequestId> {
    let Some(RequestNames { names, copies }) = at.requests else {
        return Vec::new();
    };
    let position = |name: &str| names.get_index_of(name).map(RequestId::at);
    let of_copies = || {
        Some(
            replica_names(name, Some(*copies.get(name)?))
                .filter_map(|copy| position(&copy))
                .collect(),
        )
    };
    let unknown = || {
        at.unknown(
            "unknown request node",
            name,
            names.iter().chain(copies.keys()).map(String::as_str),
        )
    };
    position(name)
        .map(|node| vec![node])
        .or_else(of_copies)
        .or_else(unknown)
        .unwrap_or_default()
}

/// The names of the replicas of a node; its own if there is no number.
fn replica_names(name: &str, replicas: Option<u32>) -> impl Iterator<Item = String> {
    (1..=replicas.unwrap_or(1))
        .map(move |copy| replicas.map_or(name.to_owned(), |_| format!("{name}-{copy}")))
}

/// Reads `request` with the conditions that it contains, and the names of its nodes. It includes
/// the nodes that `events` add later; nothing fits them until then.
pub fn read(at: &Cursor) -> Option<(RequestChange, RequestNames)> {
    let at = &at.declared_fields()?;
    let together = at.field("together")?;
    let imported;
    let graph = match at.get("file") {
        Some(file) => {
            imported = file::read(at)?;
            let graph = Cursor {
                node: &imported,
                form: REQUEST,
                ..file
            };
            graph.refuse_duplicate_keys();
            graph
        }
        None if !at.has("nodes") => {
            imported = scores::nodes(at)?;
            Cursor {
                node: &imported,
                form: REQUEST,
                ..at.get("scores")?
            }
        }
        None => *at,
    };
    let (mut nodes, RequestNames { mut names, copies }) =
        graph.optional("nodes", |at| read_nodes(at, NODE))?;
    let mut lists = vec![(0..names.len()).collect_vec()];
    let mut left = MAX_RELATED;
    let mut copied = copies.keys().collect::<BTreeSet<_>>();
    // Whether the nodes of events fit is checked when those are read.
    let events = at
        .document()
        .node
        .get("events")
        .map(Node::items)
        .unwrap_or_default();
    for listed in events
        .iter()
        .ordered_by_cached_key(|event| time_of(event))
        .filter_map(|event| event.get("request")?.get("nodes"))
    {
        let mut list = Vec::new();
        for (key, node) in listed.entries() {
            let replicas = node
                .get("replicas")
                .and_then(|count| count.content.number());
            let replicas = replicas.map(|count| count.min(MAX_REQUEST_NODES as f64) as u32);
            copied.extend(replicas.map(|_| &key.text));
            if copied.contains(&key.text) && (replicas.is_none() || names.contains(&key.text)) {
                let message = format!(
                    "{} has `replicas` in one request, but not in another",
                    quoted(&key.text)
                );
                let location = FieldLocation {
                    mark: key.mark,
                    field: "events".to_owned(),
                };
                at.context.refuse(
                    &location,
                    message,
                    Some("write `replicas: 1` for a single replica".to_owned()),
                );
                return None;
            }
            for name in replica_names(&key.text, replicas).take(left - list.len()) {
                if !names.contains(&name) {
                    let kind = node
                        .get("type")
                        .and_then(|kind| kind.content.value())
                        .unwrap_or_default();
                    nodes.push(RequestNode {
                        name: name.as_str().into(),
                        kind,
                        ..RequestNode::default()
                    });
                }
                list.push(names.insert_full(name).0);
            }
            if names.len() > MAX_REQUEST_NODES {
                let message = format!("there are more than {MAX_REQUEST_NODES} request nodes");
                at.context.refuse(
                    &FieldLocation {
                        mark: key.mark,
                        field: "events".to_owned(),
                    },
                    message,
                    None,
                );
                return None;
            }
        }
        left -= list.len();
        lists.push(list);
    }
    let order = order(names.len(), lists);
    let mut request = Request {
        nodes: order.iter().map(|node| nodes[*node].clone()).collect(),
        edges: Vec::new(),
    };
    attributes::complete(at, &mut request.nodes)?;
    let names = RequestNames {
        names: order.iter().map(|node| names[*node].clone()).collect(),
        copies,
    };
    // Edges are also those of replicas that events add.
    let mut all = names.clone();
    for (name, count) in &mut all.copies {
        while all.names.contains(&format!("{name}-{}", *count + 1)) {
            *count += 1;
        }
    }
    read_edges(&graph, &mut request, &all);
    let mut conditions = Vec::new();
    if together {
        conditions.push(composed(
            request.non_optional().collect(),
            Composition::Together,
        ));
    }
    Some((
        RequestChange {
            request,
            conditions,
        },
        names,
    ))
}

fn composed(nodes: Vec<RequestId>, composition: Composition) -> Condition {
    Condition::Composition(CompositionCondition {
        nodes,
        composition,
        enforce: Enforce::Hard,
    })
}

/// The order of all request nodes, which decides ties: that of the latest list, because the end of
/// a run is judged by it. Nodes that are gone by then stay before those that followed them.
fn order(end: usize, lists: Vec<Vec<usize>>) -> Vec<usize> {
    // The node before each one that is placed so far. The first one follows `end`.
    let mut before: Vec<Option<usize>> = vec![None; end + 1];
    before[end] = Some(end);
    for list in lists.into_iter().rev() {
        let mut next = end;
        for node in list.into_iter().rev() {
            if before[node].is_none() {
                before[node] = before[next].replace(node);
            }
            next = node;
        }
    }
    let backwards =
        std::iter::successors(before[end], |node| before[*node]).take_while(|node| *node != end);
    backwards.collect_vec().into_iter().rev().collect()
}

/// Reads request nodes or the tasks of a job, with the container types that fit them. Nothing fits
/// a node that has diagnostics; it keeps its position.
pub fn read_nodes(
    at: &Cursor,
    reader: Reader<RequestNode>,
) -> Option<(Vec<RequestNode>, RequestNames)> {
    let entries = at.entries()?;
    if entries.len() > MAX_REQUEST_NODES {
        return at.fail(
            format!(
                "too many request nodes: {}, the limit is {MAX_REQUEST_NODES}",
                entries.len()
            ),
            None,
        );
    }
    let mut nodes = Vec::new();
    let mut names = RequestNames::default();
    let mut total = 0;
    let mut values = 0;
    let mut is_copy = HashMap::new();
    for entry in entries {
        let typed = |node| {
            entry
                .field_by("type", read_type)
                .map(|(kind, fits): (Value, Vec<Value>)| RequestNode {
                    kind,
                    is_unmapped: fits.is_empty(),
                    fits,
                    ..node
                })
        };
        let mut node = (reader.read)(&entry).and_then(typed).unwrap_or_default();
        if entry.is_mapping() {
            attributes::read_written(&entry, &mut node);
        }
        values += rule_out_forbidden(&entry, &mut node).unwrap_or(0);
        let replicas = entry.optional("replicas", Cursor::integer);
        let key = entry.on_key();
        total += node.fits.len();
        values += (node.attributes.len() + node.scores.len()) * replicas.unwrap_or(1) as usize;
        if values > MAX_VALUES {
            return key.fail(
                format!(
                    "including replicas, there are more than {MAX_VALUES} attributes and scores"
                ),
                None,
            );
        }
        if total > MAX_MAPPED_TYPES {
            return key.fail(
                format!(
                    "the mapping expands to more than {MAX_MAPPED_TYPES} pairs of request node \
                     and container type"
                ),
                None,
            );
        }
        if nodes.len() + replicas.unwrap_or(1) as usize > MAX_REQUEST_NODES {
            return key.fail(
                format!(
                    "including replicas, there are more than {MAX_REQUEST_NODES} request nodes"
                ),
                None,
            );
        }
        for name in replica_names(entry.key(), replicas) {
            match is_copy.insert(name.clone(), replicas.is_some()) {
                None => nodes.push(RequestNode {
                    name: name.as_str().into(),
                    ..node.clone()
                }),
                // Two equal keys have a diagnostic already.
                Some(false) if replicas.is_none() => {}
                Some(_) => {
                    return key.fail(
                        format!(
                            "the name of the request node {} collides with that of a replica",
                            quoted(&name)
                        ),
                        None,
                    );
                }
            }
            names.names.insert(name);
        }
        names
            .copies
            .extend(replicas.map(|count| (entry.key().to_owned(), count)));
    }
    Some((nodes, names))
}

fn read_scores(at: &Cursor) -> Option<BTreeMap<ContainerId, f64>> {
    at.read_entries(|entry| {
        let node = entry.on_key().node_named(entry.key());
        if entry.node.text() == Some(FORBIDDEN) {
            return None;
        }
        node.zip(entry.number())
    })
}

/// Leaves the container nodes whose score is `forbidden` out of the `only` of the request node at
/// `at`. Returns how many nodes it then lists.
fn rule_out_forbidden(at: &Cursor, node: &mut RequestNode) -> Option<usize> {
    let container = at.container()?;
    let forbidden: BTreeSet<ContainerId> = at
        .node
        .get("scores")?
        .entries()
        .iter()
        .filter(|(_, score)| score.text() == Some(FORBIDDEN))
        .filter_map(|(name, _)| container.find(&name.text))
        .collect();
    if forbidden.is_empty() {
        return None;
    }
    let allowed = container
        .nodes()
        .filter(|it| node.admits(*it) && !forbidden.contains(it));
    let allowed: BTreeSet<ContainerId> = allowed.collect();
    let count = allowed.len();
    node.only = Some(Arc::new(allowed));
    Some(count)
}

fn read_only(at: &Cursor) -> Option<Arc<BTreeSet<ContainerId>>> {
    let (Some(text), Some(nodes)) = (at.node.text(), at.nodes) else {
        return Some(Arc::new(read_listed(at)?.into_iter().collect()));
    };
    // pandas writes a column of whole numbers with `.0` once it has a gap.
    let find = |name: &str| {
        nodes
            .find(name)
            .or_else(|| nodes.find(name.strip_suffix(".0")?))
    };
    if let Some(node) = find(text) {
        return Some(Arc::new([node].into()));
    }
    // A cell of a table has no list, but may have what Python prints for one.
    let listed = text.trim_matches(['[', ']']);
    let separators: &[char] = if listed.contains(['|', ';', ',']) {
        &['|', ';', ',']
    } else {
        &[' ']
    };
    let names = listed.split(separators);
    let names = names.map(|name| name.trim().trim_matches(['\'', '"']));
    let names = names.filter(|name| !name.is_empty()).collect_vec();
    if names.iter().all(|name| find(name).is_none()) {
        return at.node_named(text).map(|node| Arc::new([node].into()));
    }
    let found = names
        .iter()
        .filter_map(|name| find(name).or_else(|| at.node_named(name)));
    Some(Arc::new(found.collect()))
}

/// A request type, and the container types that fit it.
fn read_type(at: &Cursor) -> Option<(Value, Vec<Value>)> {
    let kind = at.value()?;
    let fits = types_for(at, &kind).unwrap_or_default();
    Some((kind, fits))
}

/// The container types that fit a request type; a diagnostic if the mapping lacks it.
fn types_for(at: &Cursor, kind: &Value) -> Option<Vec<Value>> {
    let mapping = at.mapping?;
    let text = kind.to_string();
    let known = mapping.keys().map(String::as_str);
    mapping
        .get(&text)
        .cloned()
        .or_else(|| at.unknown("no mapping for the request type", &text, known))
}

/// Reads the `edges` at `at` into a request with these names.
pub fn read_edges(at: &Cursor, request: &mut Request, names: &RequestNames) {
    let at = Cursor {
        requests: Some(names),
        ..*at
    };
    let link_cost = at.links.and_then(|links| links.cost.as_ref());
    for item in at.get("edges").iter().flat_map(Cursor::items) {
        let of_pair = || {
            item.both(read_named).map(|(from, to)| WrittenEdge {
                from,
                to,
                demand: Demand::new(),
                latency: None,
                directed: true,
            })
        };
        let edge = if item.is_mapping() {
            WrittenEdge::read(&item)
        } else {
            of_pair()
        };
        let Some(WrittenEdge {
            from,
            to,
            demand,
            latency,
            directed,
        }) = edge
        else {
            continue;
        };
        if request.edges.len() + from.len() * to.len() > MAX_RELATED {
            item.refuse(
                format!("including replicas, there are more than {MAX_RELATED} edges"),
                None,
            );
            break;
        }
        for (from, to) in from.into_iter().cartesian_product(to) {
            let edge = RequestEdge {
                from,
                to,
                demand: demand.clone(),
                max_latency: latency,
                link_cost: link_cost.cloned(),
            };
            let back = match at.links {
                Some(links) if !directed => links.way_back(&edge),
                _ => None,
            };
            request.edges.push(edge);
            request.edges.extend(back);
        }
    }
}

/// Reads `mapping`.
pub fn read_mapping(at: &Cursor) -> Option<Mapping> {
    at.read_entries(|entry| Some((entry.key_of_value(), entry.one_or_more_values())))
}
