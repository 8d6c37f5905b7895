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
use jsonc_parser::ast::{Object, Value as Json};
use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, ParseOptions, parse_to_ast};
use rustc_hash::FxHashSet;

use super::elements::{self, Element, IdKeys, Property, RawValue};
use super::{Draft, ParseError, untyped};
use crate::tree::{Content, Node};

/// JSON without the extensions that the parser knows, but for `NaN` and `Infinity`, which Python
/// writes.
const STRICT: ParseOptions = ParseOptions {
    allow_comments: false,
    allow_loose_object_property_names: false,
    allow_trailing_commas: false,
    allow_missing_commas: false,
    allow_single_quoted_strings: false,
    allow_hexadecimal_numbers: false,
    allow_unary_plus_numbers: false,
    allow_bare_decimal_point_numbers: false,
    allow_non_finite_numbers: true,
    allow_extended_string_escapes: false,
};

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
pub(super) fn read(text: &str, keys: &Keys, draft: &mut Draft) -> Result<(), ParseError> {
    let parsed = parse_to_ast(text, &CollectOptions::default(), &STRICT).map_err(|error| {
        let reason = error.kind().to_string().to_lowercase();
        ParseError::new(error.range().start, format!("invalid JSON: {reason}"))
    })?;
    let json = parsed
        .value
        .ok_or_else(|| ParseError::new(0, "there is no JSON value"))?;
    let Json::Object(root) = &json else {
        let message = format!(
            "found {}, expected an object with `nodes` and `links`",
            kind(&json)
        );
        return Err(ParseError::new(json.start(), message).with_hint("see networkx.node_link_data"));
    };
    refuse_repeated_keys(root, "", draft);
    // Other tools have `options`, too.
    let options = root
        .get_object("options")
        .filter(|it| ["type", "multi"].iter().any(|key| it.get(key).is_some()));
    let of_graphology = options.map(|it| {
        it.get_string("type")
            .is_none_or(|kind| kind.value != "undirected")
    });
    draft.directed = flag(root, "directed", draft)
        .or(of_graphology)
        .unwrap_or(draft.directed);
    flag(root, "multigraph", draft);
    draft.graph = root.get("graph").map(|graph| as_node(&graph.value));
    let ids = keys.ids();
    let (nodes, (key, edges)) = if let Some(all) = root.get_array("elements") {
        let is_edge = |json: &&Json| {
            unwrapped(json, ids).is_some_and(|object| object.get(&keys.source).is_some())
        };
        let (edges, nodes) = all.elements.iter().partition(is_edge);
        (nodes, ("elements", edges))
    } else {
        let lists = root.get_object("elements").unwrap_or(root);
        let edges_key = edges_key(lists, keys)?;
        (
            list(lists, &keys.nodes, draft),
            (edges_key, list(lists, edges_key, draft)),
        )
    };
    let count = nodes.len();
    let mut nodes = read_elements(nodes, &keys.nodes, ids, draft);
    let edges = read_elements(edges, key, ids, draft);
    check_keys(&nodes, &edges, ids)?;
    if nodes.iter().all(|node| node.get(ids.id).is_none()) {
        let is_misleading = |(position, node): (usize, &Element)| {
            let number = node
                .get("name")
                .and_then(|name| name.name().ok()?.parse().ok());
            number.is_some_and(|number: usize| number < count && number != position)
        };
        if !edges.is_empty() && nodes.iter().enumerate().any(is_misleading) {
            let warning = "nodes have no `id`, so the ends of edges are read as positions in the \
                           list of nodes; if they are names, add `keys: {id: name}`";
            draft.warnings.push(warning.to_owned());
        }
        for (position, Element { at, properties, .. }) in nodes.iter_mut().enumerate() {
            let value = RawValue::Text(position.to_string().into());
            properties.push(Property {
                key: ids.id,
                at: *at,
                value,
                value_at: *at,
            });
        }
    }
    let names: FxHashSet<&str> = nodes
        .iter()
        .filter_map(|node| node.get(ids.id)?.name().ok())
        .collect();
    let is_position = |end: &str| {
        end.parse().is_ok_and(|position: usize| position < count) && !names.contains(end)
    };
    let mut ends = edges
        .iter()
        .flat_map(|edge| ids.ends.map(|key| edge.get(key)));
    let by_position =
        ends.all(|end| matches!(end, Some(RawValue::Number(end)) if is_position(end)));
    elements::add_all(draft, &nodes, &edges, ids, by_position)
}

/// Refuses a file that uses other keys for ids, with one error in place of one for each element.
fn check_keys(nodes: &[Element], edges: &[Element], ids: IdKeys) -> Result<(), ParseError> {
    let lacks = |elements: &[Element], key| elements.iter().all(|it| it.get(key).is_none());
    let keys_of = |element: &Element| {
        element
            .properties
            .iter()
            .take(MAX_LISTED)
            .map(|it| quoted(it.key))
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
    let mut ends = edges
        .iter()
        .flat_map(|edge| ids.ends.map(|key| edge.get(key)))
        .flatten();
    let needs_ids = ids.id != IdKeys::STANDARD.id || !ends.all(is_position);
    let mut problems = Vec::new();
    if let Some(node) = nodes.first()
        && needs_ids
        && lacks(nodes, ids.id)
    {
        problems.push((node, "nodes", quoted(ids.id)));
    }
    let missing = ids.ends.into_iter().filter(|key| lacks(edges, key));
    let missing = missing.map(quoted).join(" or ");
    if let Some(edge) = edges.first()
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

/// What kind of value this is, with its article.
fn kind(value: &Json) -> &'static str {
    match value {
        Json::StringLit(_) => "a string",
        Json::NumberLit(number) if untyped::is_nan(number.value) => "NaN",
        Json::NumberLit(_) => "a number",
        Json::BooleanLit(_) => "a boolean",
        Json::Object(_) => "an object",
        Json::Array(_) => "a list",
        Json::NullKeyword(_) => "null",
    }
}

fn flag(root: &Object, key: &str, draft: &mut Draft) -> Option<bool> {
    match &root.get(key)?.value {
        Json::BooleanLit(flag) => return Some(flag.value),
        Json::NullKeyword(_) => {}
        other => draft.refuse(
            other.start(),
            key,
            format!("found {}, expected true or false", kind(other)),
        ),
    }
    None
}

fn list<'a>(root: &'a Object, key: &str, draft: &mut Draft) -> Vec<&'a Json<'a>> {
    match root.get(key).map(|property| &property.value) {
        Some(Json::Array(list)) => return list.elements.iter().collect(),
        Some(other) => draft.refuse(
            other.start(),
            key,
            format!("found {}, expected a list", kind(other)),
        ),
        None => {}
    }
    Vec::new()
}

/// The key of the list of edges. Fails unless there is one such list, and one of nodes.
fn edges_key<'k>(root: &Object, keys: &'k Keys) -> Result<&'k str, ParseError> {
    let has = |key: &str| root.get(key).is_some();
    let (found, expected) = match (&keys.edges, root.get("edges")) {
        (Some(key), _) => (has(key).then_some(key.as_str()), quoted(key)),
        (None, Some(edges)) if has("links") => {
            let hint = "remove one, or choose with `keys: {edges: links}` beside `file`";
            let message = "edges are listed under both `links` and `edges`";
            return Err(ParseError::new(edges.start(), message).with_hint(hint));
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
    if !root.properties.is_empty() {
        let present = root.properties.iter().take(MAX_LISTED);
        let present = present.map(|it| quoted(it.name.as_str())).join(", ");
        message += &format!(" (found {present})");
    }
    Err(ParseError::new(root.start(), message).with_hint(KEYS_HINT))
}

/// The nodes or edges that are listed under a key. Items that are no objects are reported.
fn read_elements<'a>(
    list: Vec<&'a Json>,
    key: &str,
    ids: IdKeys,
    draft: &mut Draft,
) -> Vec<Element<'a>> {
    let mut elements = Vec::new();
    for (position, json) in list.into_iter().enumerate() {
        let field = format!("{key}[{position}]");
        match unwrapped(json, ids) {
            Some(object) => {
                elements.push(Element {
                    at: object.start(),
                    properties: properties(object, None, &field, ids, draft),
                    field,
                });
            }
            None => draft.refuse(
                json.start(),
                &field,
                format!("found {}, expected an object", kind(json)),
            ),
        }
    }
    elements
}

/// All keys of an object, with those under `attributes`. These have the node or edge as their
/// `owner`.
fn properties<'a>(
    object: &'a Object,
    owner: Option<&Object>,
    field: &str,
    ids: IdKeys,
    draft: &mut Draft,
) -> Vec<Property<'a>> {
    refuse_repeated_keys(object, field, draft);
    let mut all = Vec::new();
    for property in &object.properties {
        let key = property.name.as_str();
        let value = match (key, &property.value) {
            ("attributes", Json::Object(inside)) => {
                all.extend(properties(
                    inside,
                    Some(object),
                    &format!("{field}.attributes"),
                    ids,
                    draft,
                ));
                continue;
            }
            _ if owner.is_some_and(|owner| {
                owner
                    .get(key)
                    .or(owner.get("key").filter(|_| key == "id"))
                    .is_some()
            }) =>
            {
                draft.leave_out(format!("the key `{key}` under `attributes`"));
                continue;
            }
            (_, json)
                if (key == ids.id || key == "key" || ids.ends.contains(&key))
                    && let Some(name) = tuple(json) =>
            {
                RawValue::Text(name.into())
            }
            (_, Json::StringLit(text)) => RawValue::Text(text.value.as_ref().into()),
            (_, Json::BooleanLit(flag)) => RawValue::Boolean(flag.value),
            (_, Json::NumberLit(number)) => RawValue::Number(number.value),
            (_, Json::NullKeyword(_)) => RawValue::Null,
            // One in another case is kept too, so that it can be refused and is not just left out.
            (_, Json::Array(_) | Json::Object(_))
                if draft
                    .nested_keys
                    .iter()
                    .any(|it| it.eq_ignore_ascii_case(key)) =>
            {
                RawValue::Kept(as_node(&property.value))
            }
            (_, Json::Array(list)) if let Some(numbers) = numbers(&list.elements) => {
                RawValue::Numbers(numbers)
            }
            (_, nested) => RawValue::Nested(kind(nested)),
        };
        let key = if key == "key"
            && ids.id == "id"
            && owner.is_none()
            && !has_id_or_source(object, ids)
        {
            "id"
        } else {
            key
        };
        all.push(Property {
            key,
            at: property.start(),
            value,
            value_at: property.value.start(),
        });
    }
    all
}

/// A value as a scenario would have it.
fn as_node(json: &Json) -> Node {
    Node::new(match json {
        Json::Object(object) => {
            let entries = object.properties.iter();
            return Node::map(entries.map(|it| (it.name.as_str(), as_node(&it.value))));
        }
        Json::Array(list) => Content::List(list.elements.iter().map(as_node).collect()),
        Json::StringLit(text) => Content::Text(text.value.to_string()),
        Json::NumberLit(number) => match untyped::number(number.value) {
            Ok(value) => Content::from(&value),
            Err(_) => Content::Float(f64::NAN),
        },
        Json::BooleanLit(flag) => Content::Boolean(flag.value),
        Json::NullKeyword(_) => Content::Null,
    })
}

fn refuse_repeated_keys(object: &Object, field: &str, draft: &mut Draft) {
    let mut seen = FxHashSet::default();
    for property in object
        .properties
        .iter()
        .filter(|property| !seen.insert(property.name.as_str()))
    {
        draft.refuse(
            property.start(),
            field,
            format!("duplicate key `{}`", property.name.as_str()),
        );
    }
}

fn numbers<'a>(list: &[Json<'a>]) -> Option<Vec<&'a str>> {
    list.iter()
        .map(|item| Some(item.as_number_lit()?.value))
        .collect()
}

fn has_id_or_source(object: &Object, ids: IdKeys) -> bool {
    object.get(ids.id).or(object.get(ids.ends[0])).is_some()
}

/// A node or an edge itself: Cytoscape holds it under `data`.
fn unwrapped<'a>(element: &'a Json, ids: IdKeys) -> Option<&'a Object<'a>> {
    let object = element.as_object()?;
    Some(
        object
            .get_object("data")
            .filter(|_| !has_id_or_source(object, ids))
            .unwrap_or(object),
    )
}

/// A list as Python writes a tuple, so that a node has the same name in all files of networkx.
fn tuple(list: &Json) -> Option<String> {
    let items = list.as_array()?.elements.iter().map(|item| match item {
        Json::StringLit(text) => Some(format!("'{}'", text.value)),
        Json::NumberLit(number) => Some(number.value.to_owned()),
        _ => tuple(item),
    });
    let items: Vec<String> = items.collect::<Option<_>>()?;
    Some(if items.len() == 1 {
        format!("({},)", items[0])
    } else {
        format!("({})", items.join(", "))
    })
}
