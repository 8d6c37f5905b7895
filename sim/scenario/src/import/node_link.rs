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
//! object as an attribute is left out with a warning. Other keys are ignored.
//!
//! Cytoscape holds both lists under `elements`, or one list of all, and each element's keys under
//! `data`. Graphology calls the id of a node `key`, holds attributes under `attributes`, and says
//! in `options.type` whether edges are directed.

use jsonc_parser::ast::{Object, Value as Json};
use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, ParseOptions, parse_to_ast};
use rustc_hash::FxHashSet;

use super::elements::{self, ENDS, Element, Property, RawValue};
use super::{Draft, Mistake, untyped};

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

/// Reads a text into a draft.
pub(super) fn read(text: &str, draft: &mut Draft) -> Result<(), Mistake> {
    let parsed = parse_to_ast(text, &CollectOptions::default(), &STRICT).map_err(|error| {
        let reason = error.kind().to_string().to_lowercase();
        Mistake::new(
            error.range().start,
            format!("this is not valid JSON: {reason}"),
        )
    })?;
    let json = parsed
        .value
        .ok_or_else(|| Mistake::new(0, "there is no JSON value"))?;
    let Json::Object(root) = &json else {
        let message = format!(
            "found {}, but a graph is an object with `nodes` and `links`",
            kind(&json)
        );
        return Err(Mistake::new(json.start(), message)
            .with_hint("networkx.node_link_data makes such an object"));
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
    let (nodes, (key, edges)) = if let Some(all) = root.get_array("elements") {
        let is_edge =
            |json: &&Json| unwrapped(json).is_some_and(|object| object.get("source").is_some());
        let (edges, nodes) = all.elements.iter().partition(is_edge);
        (nodes, ("elements", edges))
    } else {
        let lists = root.get_object("elements").unwrap_or(root);
        (list(lists, "nodes", draft), edge_list(lists, draft))
    };
    let count = nodes.len();
    let mut nodes = read_elements(nodes, "nodes", "a node is an object with an `id`", draft);
    let edges = read_elements(
        edges,
        key,
        "an edge is an object with `source` and `target`",
        draft,
    );
    if nodes
        .iter()
        .all(|node| node.get("id").or(node.get("key")).is_none())
    {
        let is_misleading = |(position, node): (usize, &Element)| {
            let number = node
                .get("name")
                .and_then(|name| name.name().ok()?.parse().ok());
            number.is_some_and(|number: usize| number < count && number != position)
        };
        if !edges.is_empty() && nodes.iter().enumerate().any(is_misleading) {
            let warning = "nodes have no `id`, so the ends of edges are read as positions in the \
                          list of nodes; if they are names, rename `name` to `id`";
            draft.warnings.push(warning.to_owned());
        }
        for (position, Element { at, properties, .. }) in nodes.iter_mut().enumerate() {
            let value = RawValue::Text(position.to_string().into());
            properties.push(Property {
                key: "id",
                at: *at,
                value,
                value_at: *at,
            });
        }
    }
    let ids: FxHashSet<&str> = nodes
        .iter()
        .filter_map(|node| node.get("id")?.name().ok())
        .collect();
    let is_position =
        |end: &str| end.parse().is_ok_and(|position: usize| position < count) && !ids.contains(end);
    let mut ends = edges.iter().flat_map(|edge| ENDS.map(|key| edge.get(key)));
    let by_position =
        ends.all(|end| matches!(end, Some(RawValue::Number(end)) if is_position(end)));
    elements::add_all(draft, &nodes, &edges, by_position)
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
            format!("found {}, but it is a list", kind(other)),
        ),
        None => draft.refuse(root.start(), "", format!("there is no list `{key}`")),
    }
    Vec::new()
}

/// The key under which the edges are listed, and the edges.
fn edge_list<'a>(root: &'a Object, draft: &mut Draft) -> (&'static str, Vec<&'a Json<'a>>) {
    const BOTH: &str = "edges are also listed under `links`; only one of the two is allowed";
    match (root.get("links"), root.get("edges")) {
        (Some(_), None) => return ("links", list(root, "links", draft)),
        (None, Some(_)) => return ("edges", list(root, "edges", draft)),
        (Some(_), Some(edges)) => draft.refuse(edges.start(), "edges", BOTH),
        (None, None) => draft.refuse(
            root.start(),
            "",
            "there is neither a list `links` nor a list `edges`",
        ),
    }
    ("links", Vec::new())
}

/// The nodes or edges that are listed under a key. Items that are no objects are reported.
fn read_elements<'a>(
    list: Vec<&'a Json>,
    key: &str,
    expected: &str,
    draft: &mut Draft,
) -> Vec<Element<'a>> {
    let mut elements = Vec::new();
    for (position, json) in list.into_iter().enumerate() {
        let field = format!("{key}[{position}]");
        match unwrapped(json) {
            Some(object) => {
                elements.push(Element {
                    at: object.start(),
                    properties: properties(object, None, &field, draft),
                    field,
                });
            }
            None => draft.refuse(
                json.start(),
                &field,
                format!("found {}, but {expected}", kind(json)),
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
            ("id" | "source" | "target" | "key", json) if let Some(name) = tuple(json) => {
                RawValue::Text(name.into())
            }
            (_, Json::StringLit(text)) => RawValue::Text(text.value.as_ref().into()),
            (_, Json::BooleanLit(flag)) => RawValue::Boolean(flag.value),
            (_, Json::NumberLit(number)) => RawValue::Number(number.value),
            (_, Json::NullKeyword(_)) => RawValue::Null,
            (_, nested) => RawValue::Nested(kind(nested)),
        };
        let key = if key == "key" && owner.is_none() && !has_id_or_source(object) {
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
            format!("the key `{}` is given twice", property.name.as_str()),
        );
    }
}

fn has_id_or_source(object: &Object) -> bool {
    object.get("id").or(object.get("source")).is_some()
}

/// A node or an edge itself: Cytoscape holds it under `data`.
fn unwrapped<'a>(element: &'a Json) -> Option<&'a Object<'a>> {
    let object = element.as_object()?;
    Some(
        object
            .get_object("data")
            .filter(|_| !has_id_or_source(object))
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
