//! JSON with a list of nodes and one of edges: node-link data of networkx and D3, and the files of
//! Cytoscape and Graphology.
//!
//! ```json
//! {"directed": true, "multigraph": false, "graph": {},
//!  "nodes": [{"id": "A", "type": "a", "rank": 3}, {"id": 2}],
//!  "links": [{"source": "A", "target": 2, "latency": 5}]}
//! ```
//!
//! Edges are listed under `links` or `edges`. An id is a string, a number or, for a tuple of
//! Python, a list; a number is the same name as the string of its digits. Nodes without ids go by
//! their position from 0, and so do the ends of edges where they are integers of which none is an
//! id (networkx before 2.0, D3). `null` and `NaN` mean that an attribute is missing; a list or an
//! object as an attribute is left out with a warning. Other keys are ignored. Files that
//! use other words for these keys, as those of YAFS and iFogSim do, are read with [`Keys`].
//!
//! Cytoscape holds both lists under `elements`, or one list of all, and each element's keys under
//! `data`. Graphology calls the id of a node `key`, holds attributes under `attributes`, and says
//! in `options.type` whether edges are directed.

use huddle_problem::diagnostic::quoted;
use itertools::Itertools;
use rustc_hash::FxHashSet;

use super::draft::MAX_KEYS;
use super::elements::{Element, Elements, IdKeys, Property, RawValue, Start};
use super::json::{self, Json, Member, Object, Root, Unread};
use super::position::AXES;
use super::{Draft, Options, ParseError};
use crate::tree::Node;

/// The maximum number of keys that an error lists.
const MAX_LISTED: usize = 12;

const KEYS_HINT: &str = "name the keys of the file beside `file`, as in `keys: {id: name, \
                         target: destination}` for iFogSim, or `keys: {nodes: entity, edges: \
                         link, source: s, target: d}` for YAFS";

/// The keys under which a file has its nodes, its edges and their ids.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Keys {
    /// The list of nodes.
    pub nodes: String,
    /// The list of edges; `None` for `links` or `edges`.
    pub edges: Option<String>,
    /// The id of a node; `None` for `id`.
    pub id: Option<String>,
    /// The node at which an edge starts.
    pub source: String,
    /// The node at which an edge ends.
    pub target: String,
}

impl Default for Keys {
    fn default() -> Self {
        Self {
            nodes: "nodes".to_owned(),
            edges: None,
            id: None,
            source: "source".to_owned(),
            target: "target".to_owned(),
        }
    }
}

impl Keys {
    fn ids(&self) -> IdKeys<'_> {
        IdKeys {
            id: self.id.as_deref().unwrap_or("id"),
            ends: [&self.source, &self.target],
        }
    }
}

/// Reads a text into a draft.
pub(super) fn read(text: &str, options: &Options, draft: &mut Draft) -> Result<(), ParseError> {
    let root = match json::root(text)? {
        Root::Object(root) => root,
        Root::Other(at, json) => {
            let expected = "an object with `nodes` and `links`";
            let error = ParseError::unexpected(at, json.kind(), expected);
            return Err(error.with_hint("see networkx.node_link_data"));
        }
    };
    refuse_repeated_keys(&root, "", draft);
    read_direction(&root, draft);
    draft.graph = graph_attributes(&root, options.of_graph, draft)?;

    let ids = options.keys.ids();
    let reader = ElementReader {
        text,
        ids,
        nested: options.nested,
    };
    let [nodes, edges] = lists(&root, &options.keys, draft)?;
    let count = nodes.count;
    let [mut nodes, edges] = [nodes, edges].map(|list| {
        Elements::new(list.objects, move |start, draft| {
            reader.read(list.key, start, draft)
        })
    });
    check_keys(&nodes, &edges, ids)?;
    if nodes.iter().all(|node| node.get(ids.id).is_none()) {
        let is_misleading = |(position, node): (usize, Element)| {
            let number = node.text("name").and_then(|name| name.parse().ok());
            number.is_some_and(|number: usize| number < count && number != position)
        };
        if !edges.is_empty() && nodes.iter().enumerate().any(is_misleading) {
            let warning = "nodes have no `id`, so the ends of edges are read as positions in the \
                           list of nodes; if they are names, add `keys: {id: name}`";
            draft.warnings.push(warning.to_owned());
        }
        nodes =
            nodes.changed(move |node, position| node.imply(ids.id, position.to_string().into()));
    }
    nodes.add_nodes(draft, ids)?;

    let is_position = |end: Option<&RawValue>| match end {
        Some(RawValue::Number(end)) => {
            end.parse().is_ok_and(|position: usize| position < count) && draft.find(end).is_none()
        }
        _ => false,
    };
    let by_position = edges
        .iter()
        .all(|edge| ids.ends.iter().all(|key| is_position(edge.get(key))));
    edges.add_edges(draft, ids, by_position)
}

/// Reads whether edges are directed.
fn read_direction(root: &Object, draft: &mut Draft) {
    // Other tools have `options`, too.
    let options = root
        .inner("options", draft)
        .filter(|it| ["type", "multi"].iter().any(|key| it.get(key).is_some()));
    let of_graphology = options.map(|options| {
        let kind = options.get("type").map(|member| &member.value);
        !matches!(kind, Some(Json::Text(kind)) if kind == "undirected")
    });
    draft.directed = flag(root, "directed", draft)
        .or(of_graphology)
        .unwrap_or(draft.directed);
    flag(root, "multigraph", draft);
}

/// What the graph as a whole has under the `wanted` keys.
fn graph_attributes(
    root: &Object,
    wanted: &[&str],
    draft: &mut Draft,
) -> Result<Option<Node>, ParseError> {
    let Some(Json::Object(graph)) = root.get("graph").map(|member| &member.value) else {
        return Ok(None);
    };
    let mut entries = Vec::new();
    for key in wanted {
        if let Some(member) = graph.members().find(|member| member.key == *key) {
            entries.push((*key, member.value.to_node(member.value_at, draft)?));
        }
    }
    Ok(Some(Node::map(entries)))
}

/// The list of nodes or of edges.
struct List<'k> {
    /// Its name in diagnostics.
    key: &'k str,
    /// The number of its items.
    count: usize,
    /// Those that are objects.
    objects: Vec<Start>,
}

impl<'k> List<'k> {
    fn new(key: &'k str) -> Self {
        Self {
            key,
            count: 0,
            objects: Vec::new(),
        }
    }

    /// Appends an item; one that is no object is reported.
    fn push(&mut self, at: usize, item: &Json, draft: &mut Draft) {
        let position = self.count;
        self.count += 1;
        if matches!(item, Json::Object(_)) {
            self.objects.push(Start { position, at });
        } else {
            let message = format!("found {}, expected an object", item.kind());
            draft.refuse(at, &format!("{}[{position}]", self.key), message);
        }
    }
}

/// Finds the nodes and the edges. Fails if there are too many.
fn lists<'k>(
    root: &Object,
    keys: &'k Keys,
    draft: &mut Draft,
) -> Result<[List<'k>; 2], ParseError> {
    let mut nodes = List::new(&keys.nodes);
    if let Some(Json::List(all)) = root.get("elements").map(|member| &member.value) {
        let mut edges = List::new("elements");
        for (at, item) in all.items() {
            if let Json::Object(object) = item
                && unwrapped(object, keys.ids(), &mut Draft::default())
                    .get(&keys.source)
                    .is_some()
            {
                edges.push(at, &item, draft);
                draft.check_edges(edges.count, at)?;
            } else {
                nodes.push(at, &item, draft);
                draft.check_nodes(nodes.count, at)?;
            }
        }
        return Ok([nodes, edges]);
    }

    let inner = root.inner("elements", draft);
    let lists = inner.as_ref().unwrap_or(root);
    let mut edges = List::new(edges_key(lists, keys)?);
    for (at, item) in list(lists, nodes.key, draft)
        .into_iter()
        .flat_map(Unread::items)
    {
        nodes.push(at, &item, draft);
        draft.check_nodes(nodes.count, at)?;
    }
    for (at, item) in list(lists, edges.key, draft)
        .into_iter()
        .flat_map(Unread::items)
    {
        edges.push(at, &item, draft);
        draft.check_edges(edges.count, at)?;
    }
    Ok([nodes, edges])
}

/// Refuses a file that uses other keys for ids, with one error in place of one for each element.
fn check_keys(nodes: &Elements, edges: &Elements, ids: IdKeys) -> Result<(), ParseError> {
    let lacks = |elements: &Elements, key| elements.iter().all(|it| it.get(key).is_none());
    let keys_of = |element: &Element| {
        element
            .properties
            .iter()
            .take(MAX_LISTED)
            .map(|it| quoted(&it.key))
            .join(", ")
    };
    // Nodes need no ids if edges refer to them by position.
    let is_position = |end: &RawValue| {
        let position = end
            .name()
            .ok()
            .and_then(|name| name.trim_suffix(".0").parse().ok());
        position.is_some_and(|position: usize| position < nodes.len())
    };
    let has_positions = |edge: Element| {
        ids.ends
            .iter()
            .filter_map(|key| edge.get(key))
            .all(is_position)
    };
    let mut problems = Vec::new();
    if let Some(node) = nodes.iter().next()
        && lacks(nodes, ids.id)
        && (ids.id != IdKeys::STANDARD.id || !edges.iter().all(has_positions))
    {
        problems.push((node, "nodes", quoted(ids.id)));
    }
    let missing = ids.ends.into_iter().filter(|key| lacks(edges, key));
    let missing = missing.map(quoted).join(" or ");
    if let Some(edge) = edges.iter().next()
        && !missing.is_empty()
    {
        problems.push((edge, "edges", missing));
    }
    let Some((first, ..)) = problems.first() else {
        return Ok(());
    };
    let mut described = problems.iter().map(|(element, what, key)| {
        if element.properties.is_empty() {
            return format!("{what} have no key {key}");
        }
        format!("{what} have no key {key} (found {})", keys_of(element))
    });
    Err(ParseError::new(first.at, described.join(", and ")).with_hint(KEYS_HINT))
}

fn flag(root: &Object, key: &str, draft: &mut Draft) -> Option<bool> {
    let Member {
        value, value_at, ..
    } = root.get(key)?;
    match value {
        Json::Boolean(flag) => return Some(*flag),
        Json::Null => {}
        other => draft.refuse(
            *value_at,
            key,
            format!("found {}, expected true or false", other.kind()),
        ),
    }
    None
}

fn list<'t>(root: &Object<'t>, key: &str, draft: &mut Draft) -> Option<Unread<'t>> {
    let Member {
        value, value_at, ..
    } = root.get(key)?;
    if let Json::List(list) = value {
        return Some(*list);
    }
    draft.refuse(
        *value_at,
        key,
        format!("found {}, expected a list", value.kind()),
    );
    None
}

/// The key of the list of edges. Fails unless there is one such list, and one of nodes.
fn edges_key<'k>(root: &Object, keys: &'k Keys) -> Result<&'k str, ParseError> {
    let has = |key: &str| root.get(key).is_some();
    let (found, expected) = match (&keys.edges, root.get("edges")) {
        (Some(key), _) => (has(key).then_some(key.as_str()), quoted(key)),
        (None, Some(edges)) if has("links") => {
            let hint = "remove one, or choose with `keys: {edges: links}` beside `file`";
            let message = "edges are listed under both `links` and `edges`";
            return Err(ParseError::new(edges.at, message).with_hint(hint));
        }
        (None, _) => {
            let found = ["links", "edges"].into_iter().find(|key| has(key));
            (found, "`links` or `edges`".to_owned())
        }
    };
    let missing = match (has(&keys.nodes), found) {
        (true, Some(key)) => return Ok(key),
        (true, None) => expected,
        (false, Some(_)) => quoted(&keys.nodes),
        (false, None) => format!("{}, and no {expected}", quoted(&keys.nodes)),
    };
    let mut message = format!("the graph has no {missing}");
    if !root.members.is_empty() {
        let present = root.members.iter().take(MAX_LISTED);
        let present = present.map(|it| quoted(&it.key)).join(", ");
        message += &format!(" (found {present})");
    }
    Err(ParseError::new(root.at, message).with_hint(KEYS_HINT))
}

/// Reads single nodes and edges.
#[derive(Clone, Copy)]
struct ElementReader<'t> {
    text: &'t str,
    ids: IdKeys<'t>,
    /// The keys under which they may have a list or an object.
    nested: &'static [&'static str],
}

impl<'t> ElementReader<'t> {
    /// An element of the list with this key.
    fn read(&self, key: &str, Start { position, at }: Start, draft: &mut Draft) -> Element<'t> {
        let object = unwrapped(
            Unread {
                text: self.text,
                at,
            },
            self.ids,
            draft,
        );
        let field = format!("{key}[{position}]");
        let mut properties = Vec::with_capacity(object.members.len());
        let mut keys_left = MAX_KEYS - object.members.len();
        self.add_properties(
            (&object, None),
            &field,
            &mut keys_left,
            &mut properties,
            draft,
        );
        Element {
            at: object.at,
            field,
            properties,
        }
    }

    /// Adds all keys of an object, with those under `attributes`. These have the node or edge as
    /// their `owner`.
    fn add_properties(
        &self,
        (object, owner): (&Object<'t>, Option<&Object<'t>>),
        field: &str,
        keys_left: &mut usize,
        all: &mut Vec<Property<'t>>,
        draft: &mut Draft,
    ) {
        refuse_repeated_keys(object, field, draft);
        for Member {
            key,
            at,
            value,
            value_at,
        } in &object.members
        {
            if let ("attributes", Json::Object(inside)) = (&**key, value) {
                let inside = inside.object(*keys_left, draft);
                *keys_left -= inside.members.len();
                let field = format!("{field}.attributes");
                self.add_properties((&inside, Some(object)), &field, keys_left, all, draft);
                continue;
            }
            let is_taken = |owner: &Object| {
                owner.get(key).is_some() || key == "id" && owner.get("key").is_some()
            };
            if owner.is_some_and(is_taken) {
                draft.leave_out(format!("the key `{key}` under `attributes`"));
                continue;
            }
            // Graphology calls the id of a node `key`.
            let is_id = key == "key"
                && self.ids.id == "id"
                && owner.is_none()
                && !has_id_or_source(object, self.ids);
            all.push(Property {
                key: if is_id { "id".into() } else { key.clone() },
                at: *at,
                value: self.raw_value(key, value),
                value_at: *value_at,
            });
        }
    }

    fn raw_value(&self, key: &str, json: &Json<'t>) -> RawValue<'t> {
        let names_node = key == self.ids.id || key == "key" || self.ids.ends.contains(&key);
        // One in another case is kept too, so that it can be refused and is not just left out.
        let is_kept = || self.nested.iter().any(|it| it.eq_ignore_ascii_case(key));
        match json {
            Json::Text(text) => RawValue::Text(text.clone()),
            Json::Boolean(flag) => RawValue::Boolean(*flag),
            Json::Number(number) => RawValue::Number(number),
            Json::Null => RawValue::Null,
            Json::List(list) if names_node && let Some(name) = tuple(*list) => {
                RawValue::Text(name.into())
            }
            _ if is_kept() => RawValue::Kept(json.clone()),
            Json::List(list) if let Some(numbers) = coordinates(*list) => {
                RawValue::Numbers(numbers)
            }
            nested => RawValue::Nested(nested.kind()),
        }
    }
}

fn refuse_repeated_keys(object: &Object, field: &str, draft: &mut Draft) {
    let mut seen = FxHashSet::default();
    for Member { key, at, .. } in &object.members {
        if !seen.insert(key) {
            draft.refuse(*at, field, format!("duplicate key `{key}`"));
        }
    }
}

/// The numbers of a list that could be a position.
fn coordinates(list: Unread<'_>) -> Option<Vec<&str>> {
    let numbers = list
        .items()
        .enumerate()
        .map(|(axis, (_, item))| match item {
            Json::Number(number) if axis < AXES.len() => Some(number),
            _ => None,
        });
    numbers.collect()
}

fn has_id_or_source(object: &Object, ids: IdKeys) -> bool {
    object.get(ids.id).or(object.get(ids.ends[0])).is_some()
}

/// A node or an edge itself: Cytoscape holds it under `data`.
fn unwrapped<'t>(element: Unread<'t>, ids: IdKeys, draft: &mut Draft) -> Object<'t> {
    let object = element.object(MAX_KEYS, draft);
    if has_id_or_source(&object, ids) {
        return object;
    }
    object.inner("data", draft).unwrap_or(object)
}

/// A list as Python writes a tuple, so that a node has the same name in all files of networkx.
fn tuple(list: Unread) -> Option<String> {
    let mut name = "(".to_owned();
    let mut count = 0;
    for (_, item) in list.items() {
        if count > 0 {
            name += ", ";
        }
        count += 1;
        match item {
            Json::Text(text) => name.extend(["'", &text, "'"]),
            Json::Number(number) => name += number,
            Json::List(inner) => name += &tuple(inner)?,
            _ => return None,
        }
    }
    Some(name + if count == 1 { ",)" } else { ")" })
}
